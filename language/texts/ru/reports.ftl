# Reports.

# What is wrong with the answer of a node: «the answer …».

lacks-a-record = не содержит записи
has-a-time-zone-that-cannot-be-read-why = содержит часовой пояс, который не удаётся прочитать: { $why }
has-a-time-beyond-the-year-2999 = содержит время после 2999 года

# Under and in the tables.

all-of-it = всё время
nothing-happened-in-that-time = за это время ничего не было
nobody-was-there-in-that-time = за это время никого не было
no-contact-was-closed = закрытых обращений нет
nobody-is-to-be-called-back = перезванивать некому
times-of-zone = время по { $zone }
in-brackets-the-same-time-days-days-before = { $days ->
    [one] в скобках — то же время на { $days } день раньше
    [few] в скобках — то же время на { $days } дня раньше
   *[other] в скобках — то же время на { $days } дней раньше
}
calls-calls-to-customers-which-calls-shows = { $calls ->
    [one] { $calls } звонок клиенту: его показывает `--calls`
    [few] { $calls } звонка клиентам: их показывает `--calls`
   *[other] { $calls } звонков клиентам: их показывает `--calls`
}
contacts-behind-a-number-command-with-its-time-as-from-and-to = обращения, из которых складывается число: `{ $command }`, с его временем в --from и --to
Contacts-that-were-closed-before-time-are-deleted = Обращения, закрытые до { $time }, уже удалены.
There-may-be-earlier-contacts-a-larger-last-shows-them = Возможно, есть и более ранние обращения: их покажет большее число в `--last`.
There-may-be-more-a-day-or-more-digits-narrow-it-down = Возможно, есть ещё: сузьте поиск днём или большим числом цифр.
NOBODY-is-known-as-name-these-numbers-end-so = НИКОГО не знаем как { $name }: так заканчиваются эти номера.

# Options of `report contacts`, as the console suggests them.

Shows-the-interval-in-which-each-was-closed-such-as-30m-day-or-week = Показать, в какой промежуток закрыто каждое, например 30m, day (день) или week (неделя)
Only-those-behind-this-column-of-the-other-reports-such-as-answered-in-target-or-abandoned-from-and-to-are-then-the-time-of-the-report = Только те, из которых складывается этот столбец других отчётов, например answered, in-target или abandoned. Тогда --from и --to — время отчёта
For-columns-of-repeats-within-this-number-of-days-after-an-answer-default-7 = Для столбцов --repeats: в течение скольких дней после ответа [по умолчанию 7]

# Files.

file-rows-rows = { $file }: строк — { $rows }
file-could-not-be-written = не удалось записать { $file }
look-at-the-place-or-take-another-one-a-sheet-of-XLSX-has-1-048-576-rows-at-most-CSV-any-number = проверьте место или выберите другое; в листе XLSX не больше 1 048 576 строк, в CSV — сколько угодно

# Mail.

sent-to-recipients = отправлено: { $recipients }
the-mail-was-not-sent = письмо не отправлено
the-files-have-more-than-megabytes-MB-which-few-mail-systems-take = файлы вместе больше { $megabytes } МБ, а столько мало какая почта принимает
send-fewer-files-or-reports-with-longer-intervals = отправьте меньше файлов или отчёты с более длинными интервалами
program-cannot-be-run-error = не удалось запустить { $program }: { $error }
install-a-mail-system-that-has-it-such-as-msmtp-mta-or-postfix-or-name-it-with-sendmail = установите почтовую систему с этой программой, например msmtp-mta или postfix, или укажите программу через --sendmail
program-failed-status = { $program } не справился: { $status }
see-what-it-wrote-above-and-the-log-of-the-mail-system-then-send-it-again = посмотрите, что он написал выше, и журнал почтовой системы; затем отправьте ещё раз

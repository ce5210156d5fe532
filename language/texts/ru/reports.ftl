### Reports.

mail-address-invalid = напишите адрес так: noc@example.com
mail-not-sent = письмо не отправлено
mail-sendmail-failed-cause = { $program } не справился: { $status }
mail-sendmail-failed-remedy = посмотрите, что он написал выше, и журнал почтовой системы; затем отправьте ещё раз
mail-sendmail-missing-cause = не удалось запустить { $program }: { $error }
mail-sendmail-missing-remedy = установите почтовую систему с этой программой, например msmtp-mta или postfix, или укажите программу через --sendmail
mail-sent = отправлено: { $recipients }
mail-subject-invalid = это должна быть одна строка не длиннее 200 байт
mail-too-large-cause = файлы вместе больше { $megabytes } МБ, а столько мало какая почта принимает
mail-too-large-remedy = отправьте меньше файлов или отчёты с более длинными интервалами
report-comparison-note = { $days ->
    [one] в скобках — то же время на { $days } день раньше
    [few] в скобках — то же время на { $days } дня раньше
   *[other] в скобках — то же время на { $days } дней раньше
}
report-contacts-deleted = Обращения, закрытые до { $time }, уже удалены.
report-contacts-suffix-match = НИКОГО не знаем как { $name }: так заканчиваются эти номера.
report-contacts-truncated = Возможно, есть и более ранние обращения: их покажет большее число в `--last`.
report-drill-down-hint = обращения, из которых складывается число: `{ $command }`, с его временем в --from и --to
report-file-extension-invalid = имя файла должно заканчиваться на .csv, .xlsx или .parquet
report-interval-invalid = напишите week, day или 15m, 30m, 1h …: в сутках должно быть целое число интервалов
report-outbound-calls-note = { $calls ->
    [one] { $calls } звонок клиенту: его показывает `--calls`
    [few] { $calls } звонка клиентам: их показывает `--calls`
   *[other] { $calls } звонков клиентам: их показывает `--calls`
}
report-row-total = всё время
report-rows-written = { $file }: строк — { $rows }
report-time-invalid = напишите длительность (7d), день (2026-12-20) или время (2026-12-20T08:00)
report-time-zone = время по { $zone }
report-write-failed = не удалось записать { $file }
report-write-failed-remedy = проверьте место или выберите другое; в листе XLSX не больше 1 048 576 строк, в CSV — сколько угодно
response-lacks-record = не содержит записи
response-time-out-of-range = содержит время после 2999 года
response-time-zone-invalid = содержит часовой пояс, который не удаётся прочитать: { $why }

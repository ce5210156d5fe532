# Reports.

# What is wrong with the answer of a node: «the answer …».

lacks-a-record = не містить запису
has-a-time-zone-that-cannot-be-read-why = містить часовий пояс, який не вдається прочитати: { $why }
has-a-time-beyond-the-year-2999 = містить час після 2999 року

# Under and in the tables.

all-of-it = весь час
nothing-happened-in-that-time = за цей час нічого не було
nobody-was-there-in-that-time = за цей час нікого не було
no-contact-was-closed = закритих звернень немає
nobody-is-to-be-called-back = передзвонювати нікому
times-of-zone = час за { $zone }
in-brackets-the-same-time-days-days-before = { $days ->
    [one] у дужках — той самий час на { $days } день раніше
    [few] у дужках — той самий час на { $days } дні раніше
   *[other] у дужках — той самий час на { $days } днів раніше
}
calls-calls-to-customers-which-calls-shows = { $calls ->
    [one] { $calls } дзвінок клієнту: його показує `--calls`
    [few] { $calls } дзвінки клієнтам: їх показує `--calls`
   *[other] { $calls } дзвінків клієнтам: їх показує `--calls`
}
contacts-behind-a-number-command-with-its-time-as-from-and-to = звернення, з яких складається число: `{ $command }`, з його часом у --from і --to
Contacts-that-were-closed-before-time-are-deleted = Звернення, закриті до { $time }, вже видалено.
There-may-be-earlier-contacts-a-larger-last-shows-them = Можливо, є й давніші звернення: їх покаже більше число в `--last`.
There-may-be-more-a-day-or-more-digits-narrow-it-down = Можливо, є ще: звузьте пошук днем або більшою кількістю цифр.
NOBODY-is-known-as-name-these-numbers-end-so = НІКОГО не знаємо як { $name }: так закінчуються ці номери.

# Options of `report contacts`, as the console suggests them.

Shows-the-interval-in-which-each-was-closed-such-as-30m-day-or-week = Показати, у який проміжок закрито кожне, наприклад 30m, day (день) або week (тиждень)
Only-those-behind-this-column-of-the-other-reports-such-as-answered-in-target-or-abandoned-from-and-to-are-then-the-time-of-the-report = Лише ті, з яких складається цей стовпець інших звітів, наприклад answered, in-target або abandoned. Тоді --from і --to — час звіту
For-columns-of-repeats-within-this-number-of-days-after-an-answer-default-7 = Для стовпців --repeats: протягом скількох днів після відповіді [типово 7]

# Files.

file-rows-rows = { $file }: рядків — { $rows }
file-could-not-be-written = не вдалося записати { $file }
look-at-the-place-or-take-another-one-a-sheet-of-XLSX-has-1-048-576-rows-at-most-CSV-any-number = перевірте місце або виберіть інше; в аркуші XLSX не більше 1 048 576 рядків, у CSV — скільки завгодно

# Mail.

sent-to-recipients = надіслано: { $recipients }
the-mail-was-not-sent = листа не надіслано
the-files-have-more-than-megabytes-MB-which-few-mail-systems-take = файли разом більші за { $megabytes } МБ, а стільки мало яка пошта приймає
send-fewer-files-or-reports-with-longer-intervals = надішліть менше файлів або звіти з довшими інтервалами
program-cannot-be-run-error = не вдалося запустити { $program }: { $error }
install-a-mail-system-that-has-it-such-as-msmtp-mta-or-postfix-or-name-it-with-sendmail = встановіть поштову систему з цією програмою, наприклад msmtp-mta чи postfix, або вкажіть програму через --sendmail
program-failed-status = { $program } не впорався: { $status }
see-what-it-wrote-above-and-the-log-of-the-mail-system-then-send-it-again = подивіться, що він написав вище, і журнал поштової системи; потім надішліть ще раз

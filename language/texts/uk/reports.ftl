### Reports.

mail-address-invalid = напишіть адресу так: noc@example.com
mail-not-sent = листа не надіслано
mail-sendmail-failed-cause = { $program } не впорався: { $status }
mail-sendmail-failed-remedy = подивіться, що він написав вище, і журнал поштової системи; потім надішліть ще раз
mail-sendmail-missing-cause = не вдалося запустити { $program }: { $error }
mail-sendmail-missing-remedy = встановіть поштову систему з цією програмою, наприклад msmtp-mta чи postfix, або вкажіть програму через --sendmail
mail-sent = надіслано: { $recipients }
mail-subject-invalid = це має бути один рядок, не довший за 200 байтів
mail-too-large-cause = файли разом більші за { $megabytes } МБ, а стільки мало яка пошта приймає
mail-too-large-remedy = надішліть менше файлів або звіти з довшими інтервалами
report-comparison-note = { $days ->
    [one] у дужках — той самий час на { $days } день раніше
    [few] у дужках — той самий час на { $days } дні раніше
   *[other] у дужках — той самий час на { $days } днів раніше
}
report-contacts-deleted = Звернення, закриті до { $time }, вже видалено.
report-contacts-suffix-match = НІКОГО не знаємо як { $name }: так закінчуються ці номери.
report-contacts-truncated = Можливо, є й давніші звернення: їх покаже більше число в `--last`.
report-drill-down-hint = звернення, з яких складається число: `{ $command }`, з його часом у --from і --to
report-file-extension-invalid = назва файлу має закінчуватися на .csv, .xlsx або .parquet
report-interval-invalid = напишіть week, day або 15m, 30m, 1h …: у добі має бути ціле число інтервалів
report-outbound-calls-note = { $calls ->
    [one] { $calls } дзвінок клієнту: його показує `--calls`
    [few] { $calls } дзвінки клієнтам: їх показує `--calls`
   *[other] { $calls } дзвінків клієнтам: їх показує `--calls`
}
report-row-total = весь час
report-rows-written = { $file }: рядків — { $rows }
report-time-invalid = напишіть тривалість (7d), день (2026-12-20) або час (2026-12-20T08:00)
report-time-zone = час за { $zone }
report-write-failed = не вдалося записати { $file }
report-write-failed-remedy = перевірте місце або виберіть інше; в аркуші XLSX не більше 1 048 576 рядків, у CSV — скільки завгодно
response-lacks-record = не містить запису
response-time-out-of-range = містить час після 2999 року
response-time-zone-invalid = містить часовий пояс, який не вдається прочитати: { $why }

### Reports.

mail-address-invalid = очікується адреса на зразок noc@example.com
mail-not-sent = листа не надіслано
mail-sendmail-failed-cause = помилка { $program }: { $status }
mail-sendmail-failed-remedy = перевірте вивід вище й журнал поштової системи та повторіть спробу
mail-sendmail-missing-cause = не вдалося запустити { $program }: { $error }
mail-sendmail-missing-remedy = встановіть поштову систему з цією програмою, наприклад msmtp-mta чи postfix, або вкажіть програму через --sendmail
mail-sent = надіслано: { $recipients }
mail-subject-invalid = це має бути один рядок, не довший за 200 байтів
mail-too-large-cause = розмір вкладень перевищує { $megabytes } МБ — ліміт більшості поштових систем
mail-too-large-remedy = надішліть менше файлів або звіти з довшими інтервалами
report-comparison-note = { $days ->
    [one] у дужках — той самий час на { $days } день раніше
    [few] у дужках — той самий час на { $days } дні раніше
   *[other] у дужках — той самий час на { $days } днів раніше
}
report-contacts-deleted = Звернення, закриті до { $time }, вже видалено.
report-contacts-suffix-match = Точного збігу з { $name } немає: показано номери, що закінчуються цими цифрами.
report-contacts-truncated = Можливо, є й давніші звернення: їх покаже більше число в `--last`.
report-drill-down-hint = щоб побачити звернення, враховані в показнику, виконайте `{ $command }` з його періодом у --from і --to
report-file-extension-invalid = назва файлу має закінчуватися на .csv, .xlsx або .parquet
report-interval-invalid = очікується week, day або інтервал, на який доба ділиться без остачі, наприклад 15m, 30m чи 1h
report-outbound-calls-note = { $calls ->
    [one] { $calls } дзвінок клієнту: його показує `--calls`
    [few] { $calls } дзвінки клієнтам: їх показує `--calls`
   *[other] { $calls } дзвінків клієнтам: їх показує `--calls`
}
report-row-total = усього
report-rows-written = { $file }: рядків — { $rows }
report-time-invalid = очікується тривалість (7d), дата (2026-12-20) або час (2026-12-20T08:00)
report-time-zone = часовий пояс: { $zone }
report-write-failed = не вдалося записати { $file }
report-write-failed-remedy = перевірте шлях або виберіть інший; аркуш XLSX вміщує до 1 048 576 рядків, CSV не має обмежень
response-lacks-record = не містить запису
response-time-out-of-range = містить час після 2999 року
response-time-zone-invalid = містить часовий пояс, який не вдається прочитати: { $why }
report-period = період: з { $from } до { $to } (не включно)
report-scoped = показано лише рядки з вашої області доступу; поза нею активність могла бути
report-definition-service-level = рівень сервісу: прийняті вчасно / усі, що надійшли до відкритої черги
report-definition-abandon-rate = частка втрачених: (втрачено { $abandoned } − одразу { $short }) / надійшло { $offered } = { $rate }
report-definition-means = очікування: середнє для прийнятих (ASA); AHT: (розмова + утримання + постобробка) / оброблені
report-definition-occupancy = зайнятість: час обробки / (час обробки + час доступності)
report-definition-fcr = FCR: перші звернення без повторного протягом { $days } дн. / перші звернення
report-definition-responses = вирішено: з відповіддю й оброблені до кінця, з будь-яким результатом; час — середній від надходження
report-definition-surveys = CSAT: середня оцінка, 0–100; NPS: % прихильників − % критиків; ±: похибка за довірчої ймовірності 95 %
report-definition-containment = самообслуговування: сеанси, завершені без оператора / усі сеанси
report-open-contacts-note = ще відкриті звернення буде враховано після їх закриття
report-period-today = період підсумків: поточний звітний день, включно зі ще відкритими зверненнями
contact-event-agent-initiated = ініційовано оператором

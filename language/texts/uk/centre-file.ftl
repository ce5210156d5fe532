### Parsing, importing and applying centre.toml.

apply-centre-invalid = із { $file } не вийде контакт-центру
apply-change-failed = не внесено: { $object }
apply-change-partial = внесено лише частково: { $object }
apply-change-unknown = невідомо, чи внесено: { $object }
apply-changes-applied = { $count ->
    [one] внесено { $count } зміну
    [few] внесено { $count } зміни
   *[other] внесено { $count } змін
}
apply-changes-partly-applied = { $count ->
    [one] внесено { $count } зміну, не внесено { $not_done }
    [few] внесено { $count } зміни, не внесено { $not_done }
   *[other] внесено { $count } змін, не внесено { $not_done }
}
apply-confirm = Змінити { $cluster } ({ $summary })?
apply-confirm-removal = Введіть `{ $words }`, щоб змінити { $cluster } (ЗНИКНЕ { $removal }):
apply-conflict-remedy = це змінив хтось інший: перегляньте різницю ще раз, а тоді вирішуйте
apply-count-added = додати { $count }
apply-count-changed = змінити { $count }
apply-count-removed = вилучити { $count }
apply-count-renewed = продовжити { $count }
apply-file-empty-cause = у ньому нічого немає: ні міст, ні черг, ні операторів
apply-file-empty-remedy = перевірте, чи файл записано повністю: могло забракнути місця на диску
apply-file-invalid = { $file } — не centre.toml
apply-list-and-more = { $shown } і ще { $more }
apply-mass-removal-cause = план вилучає { $what }
apply-mass-removal-remedy = перевірте, чи файл повний, і перегляньте план через `quorumcall diff --prune`; якщо так і треба, додайте --removes { $count }
apply-no-changes = змін немає: центр такий, як у { $file }
apply-not-confirmed-remedy = виправте файл або дайте відповідь, якої просять
apply-object-agent = оператор { $id }
apply-object-break = перерва { $id }
apply-object-calendar = календар { $id }
apply-object-disposition = підсумок { $id }
apply-object-principal = користувач { $id }
apply-object-queue = черга { $id }
apply-object-site = місто { $id }
apply-object-skill = навичка { $id }
apply-outcome-skipped = не виконувалося
apply-overflow-loop-cause = черги переповнювалися б по колу: { $queues }
apply-overflow-loop-remedy = нехай одна з них переповнюється в іншу чергу або нікуди
apply-own-principal-kept = лишається { $object }, бо це ви
apply-partial-summary = внесено змін: { $done } із { $all }
apply-principal-loses-access = { $principal } БУДЕ ВІДРІЗАНО; якщо повернути цю назву, потрібен новий сертифікат
apply-rate-limit-cause = змін у плані: { $changes }, а до рівня функцій 5 кластер приймає за десять хвилин не більше { $max } адміністративних запитів
apply-rate-limit-remedy = спершу виконайте `quorumcall cluster finalize-upgrade` або застосовуйте менші файли з інтервалом у десять хвилин
apply-removal-count-mismatch = план вилучає об’єктів: { $count }, а не { $said }
apply-removed-agents = операторів — { $gone } із { $all }
apply-removed-breaks = перерв — { $gone } із { $all }
apply-removed-calendars = календарів — { $gone } із { $all }
apply-removed-dispositions = підсумків — { $gone } із { $all }
apply-removed-principals = користувачів — { $gone } із { $all }
apply-removed-queues = черг — { $gone } із { $all }
apply-removed-sites = міст — { $gone } із { $all }
apply-removed-skills = навичок — { $gone } із { $all }
apply-retry-remedy = потім застосуйте файл ще раз: внесені зміни не повторюються
apply-summary-mass-removal = { $summary }: ЗНИКНЕ { $most }
apply-too-many-objects = об’єктів більше, ніж може бути в контакт-центрі
apply-unconfirmed-remedy = перегляньте план через `quorumcall diff`, а тоді застосуйте його з --yes
calendar-date-conflict = calendar { $id }: { $date } — і вихідний, і особливий день
calendar-field-missing = calendar { $id }: для місцевого часу бракує { $field }
calendar-holiday-special-conflict = вихідний не може бути особливим днем
calendar-hours-missing = calendar { $id }: для місцевого часу напишіть time_zone і [calendar.weekly], для точних моментів — covers_until і open
calendar-hours-mixed = calendar { $id }: години задають або за місцевим часом (time_zone, weekly, holidays, special), або точними моментами (covers_until, open)
calendar-interval-reversed = проміжок { $number } закінчується раніше, ніж починається
calendar-intervals-overlap = проміжок { $second } починається раніше, ніж закінчується проміжок { $first }
calendar-opening-count = { $count ->
    [one] { $count } проміжок роботи
    [few] { $count } проміжки роботи
   *[other] { $count } проміжків роботи
}
config-duplicate-code-key = цей код уже має інший пункт
config-duplicate-entry = { $entry } повторюється
config-duplicate-entry-remedy = залиште один розділ { $entry }
config-expected-or-keyword = { $error }, або "{ $word }"
config-invalid-duration = { $text } — не тривалість: напишіть ціле число й одиницю (d, h, m, s, ms), наприклад "20s" або "1h30m"
config-invalid-entry-remedy = виправте розділ { $entry }
config-invalid-format = { $why }: напишіть { $form }
config-invalid-keyword = { $text } — не { $kind }: напишіть одне з { $words }
config-invalid-priority = { $text } — не пріоритет: напишіть число від 0 до 9
config-invalid-timestamp = { $text } — не момент часу: напишіть дату, час і зсув, наприклад "2027-02-01T07:00:00Z", не раніше 1970 року
config-limit-empty = обмеження нічого не називає
config-limit-without-roles = група без ролей має обмеження
config-object-not-serialisable = це неможливо записати у файл
config-reporting-days-conflict = звітні дні задає або time_zone, або day_starts, але не обидва разом
config-serialise-failed = контакт-центр не вдалося записати: { $what }
config-syntax-error = рядок { $line }, стовпець { $column }: { $message }
config-syntax-error-remedy = виправте рядок { $line }
config-too-many-values = рядок { $line }: у файлі більше значень, ніж може мати контакт-центр
config-undefined-reference = { $entry } посилається на { $kind } { $id }, а у файлі цього немає
config-undefined-reference-remedy = додайте [[{ $kind }]] з id = "{ $id }" або вкажіть те, що є
config-wrong-file-remedy = вкажіть файл контакт-центру
diff-found = центр не такий, як у файлі
diff-found-remedy = застосуйте файл: `quorumcall apply -f { $file }`, або виправте його
import-comments-hint = Що не вдалося перенести, написано в коментарях файлу.
import-file-line = { $file }, рядок { $line }
import-files-too-large = у файлах понад { $max } байтів
import-filter-invalid = +{ $filter } незрозуміло: напишіть name=value
import-forbidden-remedy = запустіть від імені користувача, якому можна читати файли Asterisk
import-include-depth = понад { $max } файлів включають один одного
import-include-missing = немає файлу { $file }, який треба включити
import-missing-bracket = бракує { $sign }
import-not-asterisk = у { $folder } немає конфігурації Asterisk
import-not-asterisk-cause = там немає queues.conf
import-not-asterisk-remedy = вкажіть теку, де він є, зазвичай /etc/asterisk
import-not-regular-file = це не звичайний файл
import-parse-failed = конфігурація Asterisk незрозуміла
import-parse-failed-remedy = виправте рядок: Asterisk такий файл теж не завантажить
import-render-failed = контакт-центр не вдалося записати
import-section-to-extend-missing = немає розділу [{ $name }], який можна продовжити
import-setting-outside-section = вище немає жодного [розділу]
import-summary = { $file }: черг — { $queues }, операторів — { $agents }; телефонів в Asterisk — { $phones }
import-template-missing = немає розділу [{ $name }], з якого його зробити
import-too-many-files = файлів понад { $max }
import-too-many-settings = параметрів понад { $max }
import-unreadable = не вдалося прочитати конфігурацію Asterisk
import-unreadable-remedy = перевірте файл і спробуйте ще раз
import-write-failed = { $file } не записано
import-write-failed-remedy = вкажіть файл у теці, куди вам можна писати
queue-card-requires-url = для card потрібне card_url
queue-lookup-requires-url = для lookup_within і lookup_addresses потрібне lookup_url
response-unknown-object = містить об’єкт, якого ця програма не знає

### Parsing, importing and applying centre.toml.

apply-centre-invalid = { $file } не описує коректний контакт-центр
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
apply-confirm-removal = Введіть `{ $words }`, щоб змінити { $cluster } (БУДЕ ВИЛУЧЕНО { $removal }):
apply-conflict-remedy = об’єкт змінив інший користувач: перегляньте відмінності, перш ніж повторювати
apply-count-added = додати { $count }
apply-count-changed = змінити { $count }
apply-count-removed = вилучити { $count }
apply-count-renewed = продовжити { $count }
apply-file-empty-cause = у файлі немає ні майданчиків, ні черг, ні операторів, ні інших об’єктів
apply-file-empty-remedy = перевірте, чи файл записано повністю: могло забракнути місця на диску
apply-file-invalid = { $file } — не centre.toml
apply-list-and-more = { $shown } і ще { $more }
apply-mass-removal-cause = план вилучає { $what }
apply-mass-removal-remedy = перевірте, чи файл повний, і перегляньте план через `quorumcall diff --prune`; якщо так і треба, додайте --removes { $count }
apply-no-changes = змін немає: поточна конфігурація відповідає { $file }
apply-no-file-owned-changes = змін в об’єктах, якими керує { $file }, немає
apply-no-listed-changes = змін немає: об’єкти з { $file } актуальні
apply-not-confirmed-remedy = виправте файл або введіть потрібне підтвердження
apply-object-agent = оператор { $id }
apply-object-break = перерва { $id }
apply-object-calendar = календар { $id }
apply-object-disposition = результат звернення { $id }
apply-object-principal = користувач { $id }
apply-object-queue = черга { $id }
apply-object-site = майданчик { $id }
apply-object-skill = навичка { $id }
apply-outcome-skipped = не виконувалося
apply-overflow-loop-cause = переповнення черг утворює цикл: { $queues }
apply-overflow-loop-remedy = змініть або приберіть ціль переповнення однієї з цих черг
apply-own-principal-kept = { $object } залишається: не можна вилучити себе
apply-partial-summary = внесено змін: { $done } із { $all }
apply-phone-shared = оператори { $agents } мають спільний телефон { $phone } у { $site }; код входу на ньому діє лише для одного з них
apply-principal-loses-access = { $principal } ВТРАТИТЬ ДОСТУП; у разі повторного додавання потрібен новий сертифікат
apply-rate-limit-cause = змін у плані: { $changes }, а до рівня функцій 5 кластер приймає за десять хвилин не більше { $max } адміністративних запитів
apply-rate-limit-remedy = спершу виконайте `quorumcall cluster finalize-upgrade` або застосовуйте менші файли з інтервалом у десять хвилин
apply-removal-count-mismatch = план вилучає об’єктів: { $count }, а не { $said }
apply-removed-agents = операторів — { $gone } із { $all }
apply-removed-breaks = перерв — { $gone } із { $all }
apply-removed-calendars = календарів — { $gone } із { $all }
apply-removed-dispositions = результатів звернень — { $gone } із { $all }
apply-removed-principals = користувачів — { $gone } із { $all }
apply-removed-queues = черг — { $gone } із { $all }
apply-removed-sites = майданчиків — { $gone } із { $all }
apply-removed-skills = навичок — { $gone } із { $all }
apply-retry-remedy = потім застосуйте файл ще раз: внесені зміни не повторюються
apply-summary-mass-removal = { $summary }: БУДЕ ВИЛУЧЕНО { $most }
apply-too-many-objects = об’єктів більше, ніж може бути в контакт-центрі
apply-unconfirmed-remedy = перегляньте план через `quorumcall diff`, а тоді застосуйте його з --yes
apply-unlisted-accounts = немає у файлі, але НЕ ВИДАЛЕНО: { $accounts }. Щоб припинити їхній доступ, застосуйте файл із --prune
calendar-date-conflict = calendar { $id }: { $date } — і вихідний, і особливий день
calendar-field-missing = calendar { $id }: для місцевого часу бракує { $field }
calendar-holiday-special-conflict = вихідний не може бути особливим днем
calendar-hours-missing = calendar { $id }: для місцевого часу задайте time_zone і [calendar.weekly], для абсолютного — covers_until і open
calendar-hours-mixed = calendar { $id }: години задають або за місцевим часом (time_zone, weekly, holidays, special), або за абсолютним (covers_until, open)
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
config-hourly-rate-invalid = очікується погодинна ставка від 0 до 10 000 000
config-invalid-duration = некоректна тривалість { $text }: очікується ціле число й одиниця (d, h, m, s, ms), наприклад "20s" або "1h30m"
config-invalid-entry-remedy = виправте розділ { $entry }
config-invalid-format = { $why }: вкажіть { $form }
config-invalid-keyword = { $text } — не { $kind }; допустимі значення: { $words }
config-invalid-priority = некоректний пріоритет { $text }: очікується число від 0 до 9
config-invalid-timestamp = некоректна позначка часу { $text }: очікується дата, час і зсув, наприклад "2027-02-01T07:00:00Z", не раніше 1970 року
config-limit-empty = обмеження порожнє
config-limit-without-roles = група без ролей не може мати обмеження
config-object-not-serialisable = об’єкт неможливо серіалізувати
config-reporting-days-conflict = звітні дні задає або time_zone, або day_starts, але не обидва разом
config-serialise-failed = не вдалося серіалізувати конфігурацію: { $what }
config-syntax-error = рядок { $line }, стовпець { $column }: { $message }
config-syntax-error-remedy = виправте рядок { $line }
config-too-many-values = рядок { $line }: у файлі забагато значень для конфігурації контакт-центру
config-undefined-reference = { $entry } посилається на { $kind } { $id }, але у файлі це не визначено
config-undefined-reference-remedy = додайте [[{ $kind }]] з id = "{ $id }", навіть якщо це вже є в кластері; `quorumcall config export` друкує повний файл
config-wrong-file-remedy = вкажіть файл конфігурації контакт-центру
diff-found = поточна конфігурація відрізняється від файлу
diff-found-remedy = застосуйте файл: `quorumcall apply -f { $file }`, або виправте його
import-comments-hint = Що не вдалося перенести, написано в коментарях файлу.
import-file-line = { $file }, рядок { $line }
import-files-too-large = у файлах понад { $max } байтів
import-filter-invalid = неприпустимий фільтр +{ $filter }: очікується name=value
import-forbidden-remedy = запустіть від імені користувача, якому можна читати файли Asterisk
import-include-depth = глибина вкладених включень перевищує { $max }
import-include-missing = немає файлу { $file }, який треба включити
import-missing-bracket = бракує { $sign }
import-not-asterisk = у { $folder } немає конфігурації Asterisk
import-not-asterisk-cause = там немає queues.conf
import-not-asterisk-remedy = вкажіть каталог із queues.conf, зазвичай /etc/asterisk
import-not-regular-file = це не звичайний файл
import-names-unmatched = у жодному рядку немає номера черги чи оператора
import-names-unmatched-remedy = укажіть у кожному рядку номер і назву через табуляцію, кому або крапку з комою
import-parse-failed = не вдалося розібрати конфігурацію Asterisk
import-parse-failed-remedy = виправте рядок: Asterisk такий файл теж не завантажить
import-render-failed = не вдалося створити centre.toml
import-section-to-extend-missing = немає розділу [{ $name }], який треба доповнити
import-setting-outside-section = параметр поза [розділом]
import-summary = { $file }: черг — { $queues }, операторів — { $agents }; телефонів в Asterisk — { $phones }
import-template-missing = немає розділу [{ $name }] для успадкування
import-too-many-files = файлів понад { $max }
import-too-many-settings = параметрів понад { $max }
import-unreadable = не вдалося прочитати конфігурацію Asterisk
import-unreadable-remedy = перевірте файл і спробуйте ще раз
import-write-failed = { $file } не записано
import-write-failed-remedy = вкажіть файл у каталозі, доступному для запису
queue-card-requires-url = для card потрібне card_url
queue-lookup-requires-url = для lookup_within і lookup_addresses потрібне lookup_url
response-unknown-object = містить об’єкт невідомого цьому клієнту типу
centre-unknown-country-code = попередження: { $entry }: жодна країна не має телефонного коду { $code }, тому номери можуть доповнюватися неправильно; перевірте `numbers.country`

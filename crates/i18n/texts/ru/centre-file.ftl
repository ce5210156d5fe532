### Parsing, importing and applying centre.toml.

apply-centre-invalid = { $file } не описывает корректный контакт-центр
apply-change-failed = не внесено: { $object }
apply-change-partial = внесено лишь частично: { $object }
apply-change-unknown = неизвестно, внесено ли: { $object }
apply-changes-applied = { $count ->
    [one] внесено { $count } изменение
    [few] внесено { $count } изменения
   *[other] внесено { $count } изменений
}
apply-changes-partly-applied = { $count ->
    [one] внесено { $count } изменение, не внесено { $not_done }
    [few] внесено { $count } изменения, не внесено { $not_done }
   *[other] внесено { $count } изменений, не внесено { $not_done }
}
apply-confirm = Изменить { $cluster } ({ $summary })?
apply-confirm-removal = Введите `{ $words }`, чтобы изменить { $cluster } (БУДЕТ УДАЛЕНО { $removal }):
apply-conflict-remedy = объект изменил другой пользователь: просмотрите различия, прежде чем повторять
apply-count-added = добавить { $count }
apply-count-changed = изменить { $count }
apply-count-removed = удалить { $count }
apply-count-renewed = продлить { $count }
apply-file-empty-cause = в файле нет ни площадок, ни очередей, ни операторов, ни других объектов
apply-file-empty-remedy = проверьте, записан ли файл целиком: могло не хватить места на диске
apply-file-invalid = { $file } — не centre.toml
apply-list-and-more = { $shown } и ещё { $more }
apply-mass-removal-cause = план удаляет { $what }
apply-mass-removal-remedy = проверьте, целый ли файл, и посмотрите план через `quorumcall diff --prune`; если так и нужно, добавьте --removes { $count }
apply-no-changes = изменений нет: текущая конфигурация соответствует { $file }
apply-no-file-owned-changes = изменений в объектах, которыми управляет { $file }, нет
apply-no-listed-changes = изменений нет: объекты из { $file } актуальны
apply-not-confirmed-remedy = исправьте файл или введите требуемое подтверждение
apply-object-agent = оператор { $id }
apply-object-break = перерыв { $id }
apply-object-calendar = календарь { $id }
apply-object-disposition = результат обращения { $id }
apply-object-principal = пользователь { $id }
apply-object-queue = очередь { $id }
apply-object-site = площадка { $id }
apply-object-skill = навык { $id }
apply-outcome-skipped = не выполнялось
apply-overflow-loop-cause = переполнение очередей образует цикл: { $queues }
apply-overflow-loop-remedy = измените или уберите цель переполнения одной из этих очередей
apply-own-principal-kept = { $object } остаётся: нельзя удалить самого себя
apply-partial-summary = внесено изменений: { $done } из { $all }
apply-phone-shared = у операторов { $agents } общий телефон { $phone } в { $site }; код входа на нём действует только для одного из них
apply-principal-loses-access = { $principal } ПОТЕРЯЕТ ДОСТУП; при повторном добавлении нужен новый сертификат
apply-rate-limit-cause = изменений в плане: { $changes }, а до уровня функций 5 кластер принимает за десять минут не более { $max } административных запросов
apply-rate-limit-remedy = сначала выполните `quorumcall cluster finalize-upgrade` или применяйте файлы поменьше с интервалом в десять минут
apply-removal-count-mismatch = план удаляет объектов: { $count }, а не { $said }
apply-removed-agents = операторов — { $gone } из { $all }
apply-removed-breaks = перерывов — { $gone } из { $all }
apply-removed-calendars = календарей — { $gone } из { $all }
apply-removed-dispositions = результатов обращений — { $gone } из { $all }
apply-removed-principals = пользователей — { $gone } из { $all }
apply-removed-queues = очередей — { $gone } из { $all }
apply-removed-sites = площадок — { $gone } из { $all }
apply-removed-skills = навыков — { $gone } из { $all }
apply-retry-remedy = затем примените файл ещё раз: внесённые изменения не повторяются
apply-summary-mass-removal = { $summary }: БУДЕТ УДАЛЕНО { $most }
apply-too-many-objects = объектов больше, чем может быть в контакт-центре
apply-unconfirmed-remedy = посмотрите план через `quorumcall diff`, а затем примените его с --yes
apply-unlisted-accounts = нет в файле, но НЕ УДАЛЕНЫ: { $accounts }. Чтобы прекратить их доступ, примените файл с --prune
calendar-date-conflict = calendar { $id }: { $date } — и выходной, и особый день
calendar-field-missing = calendar { $id }: для местного времени не хватает { $field }
calendar-holiday-special-conflict = выходной не может быть особым днём
calendar-hours-missing = calendar { $id }: для местного времени задайте time_zone и [calendar.weekly], для абсолютного — covers_until и open
calendar-hours-mixed = calendar { $id }: часы задают либо по местному времени (time_zone, weekly, holidays, special), либо по абсолютному (covers_until, open)
calendar-interval-reversed = промежуток { $number } заканчивается раньше, чем начинается
calendar-intervals-overlap = промежуток { $second } начинается раньше, чем заканчивается промежуток { $first }
calendar-opening-count = { $count ->
    [one] { $count } промежуток работы
    [few] { $count } промежутка работы
   *[other] { $count } промежутков работы
}
config-duplicate-code-key = этот код уже занят другим пунктом
config-duplicate-entry = { $entry } повторяется
config-duplicate-entry-remedy = оставьте один раздел { $entry }
config-expected-or-keyword = { $error }, или "{ $word }"
config-hourly-rate-invalid = ожидается почасовая ставка от 0 до 10 000 000
config-invalid-duration = некорректная длительность { $text }: ожидается целое число и единица (d, h, m, s, ms), например "20s" или "1h30m"
config-invalid-entry-remedy = исправьте раздел { $entry }
config-invalid-format = { $why }: укажите { $form }
config-invalid-keyword = { $text } — не { $kind }; допустимые значения: { $words }
config-invalid-priority = некорректный приоритет { $text }: ожидается число от 0 до 9
config-invalid-timestamp = некорректная метка времени { $text }: ожидаются дата, время и смещение, например "2027-02-01T07:00:00Z", не раньше 1970 года
config-limit-empty = ограничение пусто
config-limit-without-roles = у группы без ролей не может быть ограничения
config-object-not-serialisable = объект невозможно сериализовать
config-reporting-days-conflict = отчётные дни задаёт либо time_zone, либо day_starts, но не оба сразу
config-serialise-failed = не удалось сериализовать конфигурацию: { $what }
config-syntax-error = строка { $line }, столбец { $column }: { $message }
config-syntax-error-remedy = исправьте строку { $line }
config-too-many-values = строка { $line }: в файле слишком много значений для конфигурации контакт-центра
config-undefined-reference = { $entry } ссылается на { $kind } { $id }, но в файле это не определено
config-undefined-reference-remedy = добавьте [[{ $kind }]] с id = "{ $id }", даже если это уже есть в кластере; `quorumcall config export` печатает полный файл
config-wrong-file-remedy = укажите файл конфигурации контакт-центра
diff-found = текущая конфигурация отличается от файла
diff-found-remedy = примените файл: `quorumcall apply -f { $file }`, или исправьте его
import-comments-hint = Что не удалось перенести, написано в комментариях файла.
import-file-line = { $file }, строка { $line }
import-files-too-large = в файлах более { $max } байт
import-filter-invalid = недопустимый фильтр +{ $filter }: ожидается name=value
import-forbidden-remedy = запустите от имени пользователя, которому можно читать файлы Asterisk
import-include-depth = глубина вложенных включений превышает { $max }
import-include-missing = нет файла { $file }, который нужно включить
import-missing-bracket = не хватает { $sign }
import-not-asterisk = в { $folder } нет конфигурации Asterisk
import-not-asterisk-cause = там нет queues.conf
import-not-asterisk-remedy = укажите каталог с queues.conf, обычно /etc/asterisk
import-not-regular-file = это не обычный файл
import-names-unmatched = ни в одной строке нет номера очереди или оператора
import-names-unmatched-remedy = укажите в каждой строке номер и имя через табуляцию, запятую или точку с запятой
import-parse-failed = не удалось разобрать конфигурацию Asterisk
import-parse-failed-remedy = исправьте строку: Asterisk такой файл тоже не загрузит
import-render-failed = не удалось создать centre.toml
import-section-to-extend-missing = нет раздела [{ $name }], который нужно дополнить
import-setting-outside-section = параметр вне [раздела]
import-summary = { $file }: очередей — { $queues }, операторов — { $agents }; телефонов в Asterisk — { $phones }
import-template-missing = нет раздела [{ $name }] для наследования
import-too-many-files = файлов более { $max }
import-too-many-settings = параметров более { $max }
import-unreadable = не удалось прочитать конфигурацию Asterisk
import-unreadable-remedy = проверьте файл и попробуйте ещё раз
import-write-failed = { $file } не записан
import-write-failed-remedy = укажите файл в каталоге, доступном для записи
queue-card-requires-url = для card нужно card_url
queue-lookup-requires-url = для lookup_within и lookup_addresses нужно lookup_url
response-unknown-object = содержит объект неизвестного этому клиенту типа
centre-unknown-country-code = предупреждение: { $entry }: ни у одной страны нет телефонного кода { $code }, поэтому номера могут дополняться неверно; проверьте `numbers.country`

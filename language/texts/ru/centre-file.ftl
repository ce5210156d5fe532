### Parsing, importing and applying centre.toml.

apply-centre-invalid = из { $file } не получится контакт-центр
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
apply-confirm-removal = Введите `{ $words }`, чтобы изменить { $cluster } (ИСЧЕЗНЕТ { $removal }):
apply-conflict-remedy = это изменил кто-то другой: посмотрите разницу ещё раз, а затем решайте
apply-count-added = добавить { $count }
apply-count-changed = изменить { $count }
apply-count-removed = удалить { $count }
apply-count-renewed = продлить { $count }
apply-file-empty-cause = в нём ничего нет: ни городов, ни очередей, ни операторов
apply-file-empty-remedy = проверьте, записан ли файл целиком: могло не хватить места на диске
apply-file-invalid = { $file } — не centre.toml
apply-list-and-more = { $shown } и ещё { $more }
apply-mass-removal-cause = план удаляет { $what }
apply-mass-removal-remedy = проверьте, целый ли файл, и посмотрите план через `quorumcall diff --prune`; если так и нужно, добавьте --removes { $count }
apply-no-changes = изменений нет: центр такой, как в { $file }
apply-not-confirmed-remedy = исправьте файл или дайте ответ, который просят
apply-object-agent = оператор { $id }
apply-object-break = перерыв { $id }
apply-object-calendar = календарь { $id }
apply-object-disposition = итог { $id }
apply-object-principal = пользователь { $id }
apply-object-queue = очередь { $id }
apply-object-site = город { $id }
apply-object-skill = навык { $id }
apply-outcome-skipped = не выполнялось
apply-overflow-loop-cause = очереди переполнялись бы по кругу: { $queues }
apply-overflow-loop-remedy = пусть одна из них переполняется в другую очередь или никуда
apply-own-principal-kept = остаётся { $object }, потому что это вы
apply-partial-summary = внесено изменений: { $done } из { $all }
apply-principal-loses-access = { $principal } БУДЕТ ОТРЕЗАН; если вернуть это имя, нужен новый сертификат
apply-rate-limit-cause = изменений в плане: { $changes }, а до уровня функций 5 кластер принимает за десять минут не более { $max } административных запросов
apply-rate-limit-remedy = сначала выполните `quorumcall cluster finalize-upgrade` или применяйте файлы поменьше с интервалом в десять минут
apply-removal-count-mismatch = план удаляет объектов: { $count }, а не { $said }
apply-removed-agents = операторов — { $gone } из { $all }
apply-removed-breaks = перерывов — { $gone } из { $all }
apply-removed-calendars = календарей — { $gone } из { $all }
apply-removed-dispositions = итогов — { $gone } из { $all }
apply-removed-principals = пользователей — { $gone } из { $all }
apply-removed-queues = очередей — { $gone } из { $all }
apply-removed-sites = городов — { $gone } из { $all }
apply-removed-skills = навыков — { $gone } из { $all }
apply-retry-remedy = затем примените файл ещё раз: внесённые изменения не повторяются
apply-summary-mass-removal = { $summary }: ИСЧЕЗНЕТ { $most }
apply-too-many-objects = объектов больше, чем может быть в контакт-центре
apply-unconfirmed-remedy = посмотрите план через `quorumcall diff`, а затем примените его с --yes
calendar-date-conflict = calendar { $id }: { $date } — и выходной, и особый день
calendar-field-missing = calendar { $id }: для местного времени не хватает { $field }
calendar-holiday-special-conflict = выходной не может быть особым днём
calendar-hours-missing = calendar { $id }: для местного времени напишите time_zone и [calendar.weekly], для точных моментов — covers_until и open
calendar-hours-mixed = calendar { $id }: часы задают либо по местному времени (time_zone, weekly, holidays, special), либо точными моментами (covers_until, open)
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
config-invalid-duration = { $text } — не длительность: напишите целое число и единицу (d, h, m, s, ms), например "20s" или "1h30m"
config-invalid-entry-remedy = исправьте раздел { $entry }
config-invalid-format = { $why }: напишите { $form }
config-invalid-keyword = { $text } — не { $kind }: напишите одно из { $words }
config-invalid-priority = { $text } — не приоритет: напишите число от 0 до 9
config-invalid-timestamp = { $text } — не момент времени: напишите дату, время и смещение, например "2027-02-01T07:00:00Z", не раньше 1970 года
config-limit-empty = ограничение ничего не называет
config-limit-without-roles = у группы без ролей есть ограничение
config-object-not-serialisable = это невозможно записать в файл
config-reporting-days-conflict = отчётные дни задаёт либо time_zone, либо day_starts, но не оба сразу
config-serialise-failed = контакт-центр не удалось записать: { $what }
config-syntax-error = строка { $line }, столбец { $column }: { $message }
config-syntax-error-remedy = исправьте строку { $line }
config-too-many-values = строка { $line }: в файле больше значений, чем может быть у контакт-центра
config-undefined-reference = { $entry } ссылается на { $kind } { $id }, а в файле этого нет
config-undefined-reference-remedy = добавьте [[{ $kind }]] с id = "{ $id }" или укажите то, что есть
config-wrong-file-remedy = укажите файл контакт-центра
diff-found = центр не такой, как в файле
diff-found-remedy = примените файл: `quorumcall apply -f { $file }`, или исправьте его
import-comments-hint = Что не удалось перенести, написано в комментариях файла.
import-file-line = { $file }, строка { $line }
import-files-too-large = в файлах более { $max } байт
import-filter-invalid = +{ $filter } непонятно: напишите name=value
import-forbidden-remedy = запустите от имени пользователя, которому можно читать файлы Asterisk
import-include-depth = более { $max } файлов включают друг друга
import-include-missing = нет файла { $file }, который нужно включить
import-missing-bracket = не хватает { $sign }
import-not-asterisk = в { $folder } нет конфигурации Asterisk
import-not-asterisk-cause = там нет queues.conf
import-not-asterisk-remedy = укажите папку, где он есть, обычно /etc/asterisk
import-not-regular-file = это не обычный файл
import-parse-failed = конфигурация Asterisk непонятна
import-parse-failed-remedy = исправьте строку: Asterisk такой файл тоже не загрузит
import-render-failed = контакт-центр не удалось записать
import-section-to-extend-missing = нет раздела [{ $name }], который можно продолжить
import-setting-outside-section = выше нет ни одного [раздела]
import-summary = { $file }: очередей — { $queues }, операторов — { $agents }; телефонов в Asterisk — { $phones }
import-template-missing = нет раздела [{ $name }], из которого его сделать
import-too-many-files = файлов более { $max }
import-too-many-settings = параметров более { $max }
import-unreadable = не удалось прочитать конфигурацию Asterisk
import-unreadable-remedy = проверьте файл и попробуйте ещё раз
import-write-failed = { $file } не записан
import-write-failed-remedy = укажите файл в папке, куда вам можно писать
queue-card-requires-url = для card нужно card_url
queue-lookup-requires-url = для lookup_within и lookup_addresses нужно lookup_url
response-unknown-object = содержит объект, которого эта программа не знает

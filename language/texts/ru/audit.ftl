### Audit log commands.

audit-cursor-invalid-cause = это не курсор экспорта журнала аудита
audit-cursor-invalid-remedy = укажите другой файл курсора или удалите этот, чтобы экспортировать с начала
audit-cursor-unwritable-warning = предупреждение: не удаётся записать { $file } ({ $error }), поэтому после ротации экспорт начнётся сначала; используйте --cursor-file
audit-entries-expired = Действия до { $time } удалены.
audit-export-done = { $count ->
    [one] в { $file } добавлено { $count } действие
    [few] в { $file } добавлено { $count } действия
   *[other] в { $file } добавлено { $count } действий
}
audit-export-failed = действия не записаны
audit-export-foreign-file = его последняя строка — не действие из журнала действий
audit-export-incomplete-cause = у узлов, которые отвечают, нет части записей за то время
audit-export-incomplete-remedy = попробуйте позже или спросите другой узел, `--endpoint`; если их больше нет ни на одном узле, запишите то, что есть, в другой файл: `quorumcall audit export - > FILE`
audit-export-locked = его сейчас записывает другой экспорт
audit-export-outdated-remedy = установите здесь программу того же выпуска, что и в кластере
audit-gap = в журнале действий есть пробел
audit-gap-entries-missing = нет действий { $from }–{ $to }
audit-gap-entry-altered = действие { $number } не такое, каким его записали
audit-gap-entry-diverged = дальше идёт другое действие { $number }: кластер начал заново без своих последних действий
audit-gap-entry-missing = нет действия { $from }
audit-gap-remedy = если они удалены не из-за возраста, скопируйте журнал с другого узла, `--endpoint`, и сравните файлы
audit-invalid-request-id = напишите его шестнадцатеричными цифрами, как было показано
audit-outcome-rejected = ОТКАЗ { $code }
audit-retention-shortened = С { $since } действия хранятся лишь { $kept }: так установлено от имени { $principal }.
audit-syslog-send-failed = { $server } не принимает действий
audit-syslog-send-failed-remedy = проверьте адрес и сервер журналов; в следующий раз эти действия будут отправлены снова
audit-undo-confirm = { $count ->
    [one] Отменить { $count } действие?
    [few] Отменить { $count } действия?
   *[other] Отменить { $count } действий?
}
audit-undo-incomplete = отменено не всё
audit-undo-not-found = по запросу { $request } нет ничего, что можно отменить
audit-undo-not-found-remedy = в `quorumcall audit list` есть столбец ОТМЕНИТЬ; --since ищет дальше в прошлом
audit-undo-outcome-unknown = всё ли отменено
audit-undo-superseded = оставлено как есть: изменено от имени { $who }
audit-verify-compare-hint = Сравните последний хеш с хешем записи { $last } в `quorumcall audit list -o json`.
audit-verify-entries-missing = отсутствуют записи с { $from } по { $to }
audit-verify-entry-missing = отсутствует запись { $from }
audit-verify-failed = экспорт журнала аудита не прошёл проверку
audit-verify-failed-remedy = сохраните эти файлы, экспортируйте журнал аудита в новый файл и сравните
audit-verify-field-altered = поле { $field } записи { $number } изменено
audit-verify-hash-mismatch = запись { $number } не соответствует своему хешу
audit-verify-legacy-lines = строк без хешируемых байтов, как их записывали прежние версии: { $count }
audit-verify-malformed-line = строка не является экспортированной записью аудита
audit-verify-no-entries = в нём нет записей, которые можно проверить
audit-verify-no-hash = у записи нет хеша
audit-verify-out-of-order = запись { $number } повторяется или нарушает порядок
audit-verify-range-full = записи с 1 по { $last }
audit-verify-range-partial = записи с { $first } по { $last }; БОЛЕЕ РАННИХ ЗАПИСЕЙ ЗДЕСЬ НЕТ
audit-verify-two-hashes = запись { $number } встречается с двумя хешами, как после восстановления из резервной копии
audit-verify-undecodable = запись { $number } повреждена или создана более новой версией
response-empty-audit-entry = содержит действие, но не указывает, какое именно

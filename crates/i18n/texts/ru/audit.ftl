### Audit log commands.

action-agent-end-move = возврат: { $agents }
action-agent-move = перевод в { $queues }: { $agents }
action-agent-put = настройка { $agent }
action-alarm-acknowledge = подтверждение тревоги: { $object }
action-by = { $by }: { $action }
action-drill-run = учения: { $site }
action-identity-invite = приглашение для { $user }
action-node-add = новый узел в { $site }
action-queue-close = закрытие { $queue }
action-queue-put = настройка очереди { $queue }
action-queue-reopen = открытие { $queue }
action-settings-put = изменение настроек
action-several = { $first } и ещё { $more }
action-site-drain = вывод из работы { $site }
action-site-put = настройка площадки { $site }
audit-cursor-invalid-cause = это не курсор экспорта журнала аудита
audit-cursor-invalid-remedy = укажите другой файл курсора или удалите этот, чтобы экспортировать с начала
audit-cursor-unwritable-warning = предупреждение: не удаётся записать { $file } ({ $error }), поэтому после ротации экспорт начнётся сначала; используйте --cursor-file
audit-entries-expired = Записи до { $time } удалены.
audit-export-done = { $count ->
    [one] в { $file } добавлена { $count } запись аудита
    [few] в { $file } добавлены { $count } записи аудита
   *[other] в { $file } добавлено { $count } записей аудита
}
audit-export-failed = записи аудита не экспортированы
audit-export-foreign-file = его последняя строка не является записью аудита
audit-export-incomplete-cause = у узлов, которые отвечают, нет части записей за то время
audit-export-incomplete-remedy = попробуйте позже или спросите другой узел, `--endpoint`; если их больше нет ни на одном узле, запишите то, что есть, в другой файл: `quorumcall audit export - > FILE`
audit-export-locked = его сейчас записывает другой экспорт
audit-export-outdated-remedy = установите здесь программу того же выпуска, что и в кластере
audit-gap = в журнале аудита есть пропуск
audit-gap-entries-missing = отсутствуют записи аудита { $from }–{ $to }
audit-gap-entry-altered = запись аудита { $number } изменена после создания
audit-gap-entry-diverged = далее идёт другая запись { $number }: кластер восстановлен без последних записей аудита
audit-gap-entry-missing = отсутствует запись аудита { $from }
audit-gap-remedy = если записи удалены не по сроку хранения, экспортируйте журнал с другого узла (`--endpoint`) и сравните файлы
audit-invalid-request-id = ожидается шестнадцатеричный идентификатор запроса
audit-outcome-rejected = ОТКЛОНЕНО { $code }
audit-retention-shortened = С { $since } записи аудита хранятся только { $kept } (изменено от имени { $principal }).
audit-syslog-send-failed = не удалось отправить записи аудита на { $server }
audit-syslog-send-failed-remedy = проверьте адрес и сервер syslog; следующий экспорт отправит эти записи повторно
audit-undo-confirm = { $count ->
    [one] Отменить { $count } действие?
    [few] Отменить { $count } действия?
   *[other] Отменить { $count } действий?
}
audit-undo-incomplete = отменено не всё
audit-undo-not-found = по запросу { $request } нет ничего, что можно отменить
audit-undo-not-found-remedy = в `quorumcall audit list` есть столбец ОТМЕНИТЬ; --since ищет дальше в прошлом
audit-undo-outcome-unknown = всё ли отменено
audit-undo-partial = остальные изменения этого действия отменить нельзя, они остаются: { $number }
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
response-empty-audit-entry = содержит пустую запись аудита

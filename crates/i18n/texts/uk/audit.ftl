### Audit log commands.

action-agent-end-move = повернення: { $agents }
action-agent-move = переведення в { $queues }: { $agents }
action-agent-put = налаштування { $agent }
action-alarm-acknowledge = підтвердження тривоги: { $object }
action-by = { $by }: { $action }
action-drill-run = навчання: { $site }
action-identity-invite = запрошення для { $user }
action-node-add = новий вузол у { $site }
action-queue-close = закриття { $queue }
action-queue-put = налаштування черги { $queue }
action-queue-reopen = відкриття { $queue }
action-settings-put = зміна налаштувань
action-several = { $first } і ще { $more }
action-site-drain = виведення з роботи { $site }
action-site-put = налаштування майданчика { $site }
audit-cursor-invalid-cause = це не курсор експорту журналу аудиту
audit-cursor-invalid-remedy = вкажіть інший файл курсора або видаліть цей, щоб експортувати з початку
audit-cursor-unwritable-warning = попередження: не вдається записати { $file } ({ $error }), тож після ротації експорт почнеться з початку; скористайтеся --cursor-file
audit-entries-expired = Записи до { $time } видалено.
audit-export-done = { $count ->
    [one] у { $file } додано { $count } запис аудиту
    [few] у { $file } додано { $count } записи аудиту
   *[other] у { $file } додано { $count } записів аудиту
}
audit-export-failed = записи аудиту не експортовано
audit-export-foreign-file = його останній рядок не є записом аудиту
audit-export-incomplete-cause = вузли, що відповідають, не мають частини записів за той час
audit-export-incomplete-remedy = спробуйте пізніше або запитайте інший вузол, `--endpoint`; якщо їх більше немає на жодному вузлі, запишіть те, що є, в інший файл: `quorumcall audit export - > FILE`
audit-export-locked = його зараз записує інший експорт
audit-export-outdated-remedy = установіть тут програму того самого випуску, що й у кластері
audit-gap = у журналі аудиту є пропуск
audit-gap-entries-missing = бракує записів аудиту { $from }–{ $to }
audit-gap-entry-altered = запис аудиту { $number } змінено після створення
audit-gap-entry-diverged = далі йде інший запис { $number }: кластер відновлено без останніх записів аудиту
audit-gap-entry-missing = бракує запису аудиту { $from }
audit-gap-remedy = якщо записи видалено не через строк зберігання, експортуйте журнал з іншого вузла (`--endpoint`) і порівняйте файли
audit-invalid-request-id = очікується шістнадцятковий ідентифікатор запиту
audit-outcome-rejected = ВІДХИЛЕНО { $code }
audit-retention-shortened = Від { $since } записи аудиту зберігаються лише { $kept } (змінено від імені { $principal }).
audit-syslog-send-failed = не вдалося надіслати записи аудиту на { $server }
audit-syslog-send-failed-remedy = перевірте адресу й сервер syslog; наступний експорт надішле ці записи повторно
audit-undo-confirm = { $count ->
    [one] Скасувати { $count } дію?
    [few] Скасувати { $count } дії?
   *[other] Скасувати { $count } дій?
}
audit-undo-incomplete = скасовано не все
audit-undo-not-found = за запитом { $request } немає нічого, що можна скасувати
audit-undo-not-found-remedy = у `quorumcall audit list` є стовпець СКАСУВАТИ; --since шукає далі в минулому
audit-undo-outcome-unknown = чи все скасовано
audit-undo-partial = інші зміни цієї дії не можна скасувати, вони залишаються: { $number }
audit-undo-superseded = залишено, як є: змінено від імені { $who }
audit-verify-compare-hint = Порівняйте останній хеш із хешем запису { $last } у `quorumcall audit list -o json`.
audit-verify-entries-missing = бракує записів з { $from } по { $to }
audit-verify-entry-missing = бракує запису { $from }
audit-verify-failed = експорт журналу аудиту не пройшов перевірку
audit-verify-failed-remedy = збережіть ці файли, експортуйте журнал аудиту в новий файл і порівняйте
audit-verify-field-altered = поле { $field } запису { $number } змінено
audit-verify-hash-mismatch = запис { $number } не відповідає своєму хешу
audit-verify-legacy-lines = рядків без хешованих байтів, як їх записували попередні версії: { $count }
audit-verify-malformed-line = рядок не є експортованим записом аудиту
audit-verify-no-entries = у ньому немає записів, які можна перевірити
audit-verify-no-hash = запис не має хешу
audit-verify-out-of-order = запис { $number } повторюється або порушує порядок
audit-verify-range-full = записи з 1 по { $last }
audit-verify-range-partial = записи з { $first } по { $last }; ПОПЕРЕДНІХ ЗАПИСІВ ТУТ НЕМАЄ
audit-verify-two-hashes = запис { $number } трапляється з двома хешами, як після відновлення з резервної копії
audit-verify-undecodable = запис { $number } пошкоджено або створено новішою версією
response-empty-audit-entry = містить порожній запис аудиту

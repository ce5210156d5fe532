### Commands for contacts and customers.

contact-answered-by = { $agent }, через { $waited }
contact-answered-by-at-site = { $agent } ({ $site }), через { $waited }
contact-arrived-at-site = { $when }, площадка { $site }
contact-callback-requested = по просьбе клиента
contact-change-closed = невозможно изменить обращение { $contact }
contact-change-closed-cause = обращение уже закрыто
contact-change-closed-remedy = `quorumcall contact show { $contact }` покажет, чем оно закончилось
contact-channel-priority = { $channel }, приоритет { $priority }
contact-event-agent-ended = оператор завершил разговор
contact-event-callback = заменено обратным звонком: { $why }
contact-event-callback-due = наступило время обратного звонка
contact-event-callback-postponed = обратный звонок отложен
contact-event-conference = начата конференция: { $consult }
contact-event-consultation = консультация с коллегой: { $consult }
contact-event-customer-ended = клиент завершил разговор
contact-event-more = { $count ->
    [one] и ещё { $count } событие
    [few] и ещё { $count } события
   *[other] и ещё { $count } событий
}
contact-event-offer-failed = предложение не состоялось: { $why }
contact-event-offered = предложено: { $agent } ({ $site })
contact-event-orphaned = потеряна связь с оператором или шлюзом
contact-event-overflowed = переходит в очередь { $queue }: { $why }
contact-event-reconnected = связь восстановлена
contact-event-resumed = входной шлюз снова подключился
contact-event-stranded = входной шлюз отключился
contact-event-transferred = переведено в очередь { $queue }
contact-event-unknown = событие, которого эта программа не знает
contact-event-wrap-up = начата постобработка
contact-event-wrapped-up = постобработка завершена: { $agent }
contact-explain-ahead = { $count ->
    [one] впереди { $count } обращение
    [few] впереди { $count } обращения
   *[other] впереди { $count } обращений
}
contact-explain-arrived = поступило { $when }
contact-explain-closed = обращение { $contact } закрыто
contact-explain-closed-outcome = обращение { $contact } закрыто: { $outcome }, { $when }
contact-explain-cool-down = ещё { $duration } не получит его снова
contact-explain-exclusions = причины исключения операторов (всего { $agents })
contact-explain-failed = объяснить { $contact } невозможно
contact-explain-failed-offers = неудачные предложения
contact-explain-failed-remedy = проверьте идентификатор; с --linearizable узел сначала получит все изменения, а потом ответит
contact-explain-first-in-queue = впереди никого нет
contact-explain-origin = { $channel }, приоритет { $priority }, площадка { $site }, шлюз { $ingress }
contact-explain-orphaned = посреди разговора ПОТЕРЯНА СВЯЗЬ с оператором или шлюзом
contact-explain-past-offer = { $agent }: { $end }, через { $duration }
contact-explain-reason = причина: { $reason }
contact-explain-title = обращение { $contact } (очередь { $queue }): { $stage }
contact-explain-waited = в этой очереди { $waited }, шаг { $step }
contact-explain-waited-steps = в этой очереди { $waited }, шаг { $step } из { $steps }
contact-explain-with-agent = у оператора { $agent } ({ $site }), предложено { $when } (токен { $token })
contact-list-more = { $count ->
    [one] { $shown } из { $count } обращения; дальше — с --skip { $skip }
   *[other] { $shown } из { $count } обращений; дальше — с --skip { $skip }
}
contact-move-confirm = Перевести { $contact } в очередь { $to }?
contact-next-accepted = шлюз соединит клиента с оператором, иначе обращение вернётся на своё место в очереди
contact-next-connected = разговор завершит оператор или клиент
contact-next-cool-down = его снова можно будет предложить: { $agent }
contact-next-offer-timeout = вернётся на своё место в очереди, если { $agent } не ответит
contact-next-offered = оператор ответит или откажется, иначе оно вернётся на своё место в очереди
contact-next-preferred-ends = больше не будет ждать одного определённого оператора
contact-next-queued = освободится оператор, или клиент не дождётся
contact-next-scheduled = придёт его время, и оно встанет в очередь
contact-next-spill = его смогут взять и операторы других площадок
contact-next-step = перейдёт на шаг { $step }: { $agents }
contact-next-stranded = если шлюз вернётся вовремя, место в очереди сохранится, иначе — пропадёт
contact-next-wrap-up = оператор завершит постобработку, или истечёт её время
contact-not-found = обращение { $contact } не найдено
contact-not-found-cause = такого обращения сейчас нет, а у ответившего узла нет записи о нём
contact-not-found-remedy = проверьте идентификатор
contact-orphaned-flag = СВЯЗЬ ПОТЕРЯНА
contact-plan-already-answered = на него уже ответили: { $stage }
contact-plan-channel-accepted = очередь { $queue } принимает такие обращения: { $channel }
contact-plan-channel-rejected = очередь { $queue } не принимает такие обращения: { $channel }
contact-plan-closed-callback = очередь сейчас ЗАКРЫТА: клиенту перезвонят, когда она откроется
contact-plan-closed-overflow = очередь сейчас ЗАКРЫТА и передаёт его туда
contact-plan-closed-waits = очередь сейчас ЗАКРЫТА, но оно будет там ждать
contact-plan-current-queue = сейчас оно в очереди { $queue }
contact-plan-destination-load = там ждут: { $waiting }, свободных операторов: { $free }
contact-plan-keeps-arrival = будет ждать в очереди { $queue }, время поступления не изменится
contact-plan-move-name = перевести { $contact } в очередь { $queue }
contact-plan-offer-withdrawn = предложение для { $agent } будет отозвано
contact-plan-offered-immediately = его сразу предложат оператору
contact-plan-queue-closed = очередь закрыта и отклоняет такие обращения
contact-plan-rejected = обращение будет ОТКЛОНЕНО и потеряет место в очереди
contact-plan-remove-name = удалить { $contact } из очереди
contact-plan-steps-restart = шаги очереди начнутся сначала
contact-plan-summary = { $channel }, { $stage }, очередь { $queue }, площадка { $site }
contact-plan-unanswered = на него ещё не ответили: { $stage }
contact-position-by-arrival = место в очереди — по времени поступления
contact-position-head-start = место в очереди — как будто поступило на { $duration } раньше
contact-position-strict-priority = место в очереди — перед всеми без строгого приоритета
contact-remove-confirm = Удалить { $contact } из очереди?
contact-show-with-agent = { $agent } ({ $site }), предложено { $when } (токен { $token })
contact-step-any-agent = любой оператор очереди
contact-step-head-start = на { $duration } вперёд в очереди
contact-step-queues = также операторы, которые обслуживают { $queues }
contact-step-sites = операторы из { $sites }
contact-step-skills = навыки { $skills }
contact-survey-score = { $score } из 100
contact-unknown-agent = неизвестный оператор
contact-wrap-up-continues = { $agent } ещё выполняет постобработку; в отчётах учтено всё её время
customer-erase-active-contacts = обращения (переписки завершатся, остальные продолжатся), которые попадут в записи без данных клиента: { $contacts }
customer-erase-after-restore = кластер восстановлен { $time }: если звонка нет ни в резервной копии, ни в хранилище записей, его запись на АТС НЕ БУДЕТ СТЁРТА; найдите такие звонки в журнале АТС и удалите их файлы
customer-erase-backups-remain = в резервных копиях записи останутся: `quorumcall customer erased` показывает, кого не восстанавливать
customer-erase-callbacks-cancelled = обратные звонки, которые будут отменены: { $contacts }
customer-erase-confirm-action = стереть эти записи
customer-erase-damaged-records = части записей нет или они повреждены: если их нет ни на одном узле, записи разговоров, известные только из них, ОСТАНУТСЯ, как и повреждённые файлы
customer-erase-failed = ничего не стёрто
customer-erase-list-failed-remedy = записи о клиенте стёрты: сохраните вывод `quorumcall customer erased` в файле вне кластера
customer-erase-list-reminder = сохраните вывод `quorumcall customer erased` вне кластера: его запросит восстановление
customer-erase-list-written = { $file } содержит список всех, чьи записи стёрты; его запросит восстановление
customer-erase-number-remedy = напишите номер с + и кодом страны
customer-erase-plan-name = стереть записи о { $customer }
customer-erase-reports-kept = итоги в отчётах не изменятся, но записи об этих обращениях будут удалены
customer-erase-title = Стереть записи о { $customer }: обращений — { $contacts }, записанных разговоров — { $recordings }
customer-erased-audit-expired = да; срок хранения записи аудита истёк
customer-no-records = ЗАПИСИ об этом клиенте НЕ НАЙДЕНЫ; укажите номер с + и кодом страны или id точно так, как его передаёт входной шлюз
customer-no-records-suggestion = ЗАПИСИ об этом клиенте НЕ НАЙДЕНЫ; похожие номера: { $numbers }
customer-not-erased = записи о { $customer } не стирали
customer-not-erased-cause = ни одно стирание не касается этого номера или идентификатора
customer-not-erased-remedy = пишите его так, как это делает шлюз; `quorumcall customer show { $customer }` покажет, что записано
duration-after = через { $duration }
find-more-results = Возможно, есть ещё: сузьте поиск днём или большим числом цифр.
label-attribute = атрибут { $name }
overflow-cause-closed = очередь была закрыта
overflow-cause-full = очередь была заполнена
overflow-cause-unknown = причина этой программе неизвестна
plan-irreversible = отменить это невозможно
plan-irreversible-emphatic = ОТМЕНИТЬ ЭТО НЕВОЗМОЖНО
recording-playing = вызов { $phone } для воспроизведения записи разговора { $contact }
recording-playing-at-site = вызов { $phone } ({ $site }) для воспроизведения записи разговора { $contact }
response-invalid-hash = содержит неверный хеш

### Commands for agents and teams.

agent-change-failed = { $agent } не { $done }
agent-change-failed-many = { $agent } и ещё { $others }: не { $done }
agent-change-impossible-remedy = не указывайте этого оператора; кто на месте, показывает `quorumcall agent list`
agent-change-outcome-unknown = { $agent } { $done } или нет
agent-change-stale-remedy = проверьте оставшихся операторов, прежде чем повторять
agent-done-logged-out = выведен из системы
agent-done-moved-back = возвращён к своим очередям
agent-done-not-ready = переведён в состояние «не готов»
agent-done-ready = переведён в состояние «готов»
agent-end-move-confirm = { $count ->
    [one] Вернуть { $count } оператора к своим очередям?
   *[other] Вернуть { $count } операторов к своим очередям?
}
agent-end-move-failed = никто не возвращён к своим очередям
agent-history-ongoing = пока { $duration }
agent-id-lookup-hint = чтобы найти идентификатор по имени, выполните `quorumcall agent list --text NAME`
agent-id-suggestion = попробуйте `{ $id }`
agent-list-home-site = ОСН. ПЛОЩАДКА
agent-list-more = показано операторов: { $shown } из { $total }; дальше — с --after { $next }
agent-log-out-confirm = { $count ->
    [one] Вывести из системы { $count } оператора?
   *[other] Вывести из системы { $count } операторов?
}
agent-log-out-confirm-busy = { $count ->
    [one] Вывести из системы { $count } оператора (РАЗГОВАРИВАЮТ СЕЙЧАС: { $talking })?
   *[other] Вывести из системы { $count } операторов (РАЗГОВАРИВАЮТ СЕЙЧАС: { $talking })?
}
agent-log-out-failed = никто не выведен из системы
agent-monitor-ambiguous = { $agent } ведёт несколько разговоров ({ $count }): { $contacts }
agent-monitor-failed = невозможно начать прослушивание
agent-monitor-failed-remedy = укажите разговор через --contact; список показывает `quorumcall agent show`
agent-monitor-no-conversation = { $agent } сейчас ни с кем не разговаривает
agent-monitor-ringing-barge = телефон { $phone } ({ $site }) звонит: с него можно вступить в разговор { $contact } оператора { $agent }
agent-monitor-ringing-listen = телефон { $phone } ({ $site }) звонит: с него слышен разговор { $contact } оператора { $agent }
agent-monitor-ringing-whisper = телефон { $phone } ({ $site }) звонит: с него можно подсказывать оператору { $agent } в разговоре { $contact }
agent-monitor-wrong-contact = { $agent } разговаривает не с { $contact }, а с { $others }
agent-move-confirm = { $count ->
    [one] Перевести { $count } оператора в { $queues } { $span }?
   *[other] Перевести { $count } операторов в { $queues } { $span }?
}
agent-move-confirm-queues-site = { $count ->
    [one] Перевести { $count } оператора в { $queues } (в отчётах — в { $site }) { $span }?
   *[other] Перевести { $count } операторов в { $queues } (в отчётах — в { $site }) { $span }?
}
agent-move-confirm-site = { $count ->
    [one] Перевести { $count } оператора в отчётах в { $site } { $span }?
   *[other] Перевести { $count } операторов в отчётах в { $site } { $span }?
}
agent-move-failed = никто не переведён
agent-move-invalid-grade = напишите QUEUE=N, где N — ранг от 1 до 10
agent-move-not-in-queue = { $agent } не обслуживает { $queue }, так что заменять нечего
agent-move-not-in-queue-remedy = уберите --from, чтобы заменить все очереди, или не указывайте этого оператора
agent-move-replaces-existing = { $agent }: уже есть перевод до { $until }; новый его заменит
agent-move-summary = { $count ->
    [one] { $count } оператор переходит
    [few] { $count } оператора переходят
   *[other] { $count } операторов переходят
}
agent-move-summary-expiry = автоматический возврат { $until }
agent-move-summary-site = в отчётах относятся к { $site }
agent-not-ready-confirm = { $count ->
    [one] Перевести { $count } оператора в состояние «не готов»?
   *[other] Перевести { $count } операторов в состояние «не готов»?
}
agent-not-ready-failed = никто не переведён в состояние «не готов»
agent-plan-log-out-orphans = { $count ->
    [one] не в системе; { $count } разговор продолжится БЕЗ ОПЕРАТОРА
    [few] не в системе; { $count } разговора продолжатся БЕЗ ОПЕРАТОРА
   *[other] не в системе; { $count } разговоров продолжатся БЕЗ ОПЕРАТОРА
}
agent-plan-not-logged-in = не в системе
agent-plan-pending-not-ready = не готов, как только освободится
agent-plan-stale-conversation = { $agent } уже разговаривает: разговор начался после составления плана
agent-plan-unreachable = без связи; после переподключения вернётся в прежнее состояние
agent-ready-confirm = { $count ->
    [one] Перевести { $count } оператора в состояние «готов»?
   *[other] Перевести { $count } операторов в состояние «готов»?
}
agent-ready-failed = никто не переведён в состояние «готов»
agent-selection-too-large = подходит операторов: { $count }, а за раз можно изменить не больше { $max }
agent-selection-too-large-remedy = сузьте фильтр и сделайте это по частям
agent-show-moved = до { $until }; в отчётах пока { $site }
agent-show-phone = { $phone }, { $site }
agent-show-phone-only = { $phone }, { $site }; работает только с телефона
agent-show-session = { $site }, узел { $node }
agent-block-maintenance = сессия на выведенной площадке { $site }
agent-block-missed-offers = все каналы приостановлены после пропусков
agent-block-no-capacity = нулевая ёмкость
agent-block-no-queues = нет очередей
agent-block-no-softphone = софтфон не подключён
agent-block-off-duty = операторы { $site } сняты со смены
agent-block-phone-drained = телефон на выведенной АТС { $site }
agent-block-site-down = сессия на недоступной площадке { $site }
agent-block-site-returning = сессия на возвращающейся площадке { $site }
agent-state-no-calls = без вызовов: { $why }
agent-state-no-offers = без обращений: { $why }
agent-state-some-offers = только местные обращения: { $why }
agent-state-break = перерыв: { $reason }
agent-state-by-phone = с телефона { $phone } ({ $site })
agent-state-pending-not-ready = потом не готов: { $why }
duration-permanent = бессрочно
plan-stale-review-remedy = просмотрите новый план, прежде чем повторять
queue-not-found-cause = в кластере нет очереди с таким id
queue-not-found-remedy = какие очереди есть, показывает `quorumcall queue list`
response-agent-without-name = содержит оператора без имени
response-agent-without-site = содержит разговор оператора без площадки
response-invalid-agent-id = содержит оператора с неправильным id
response-invalid-agent-queues = содержит оператора с неправильными id очередей
response-invalid-contact-id = содержит обращение с неправильным id
response-invalid-site-id = содержит некорректный id площадки
response-missing-agent = не содержит данных оператора

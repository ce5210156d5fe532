### Commands for queues and calendars.

duration-on-average = в среднем { $time }
preview-contacts-stranded = обращения ({ $contacts }) потеряют входной шлюз: места в очереди сохранятся, но предлагать их не будут, пока шлюз не подключится к другой площадке
preview-for-now = пока что { $what }
preview-offered-immediately = { $count ->
    [one] { $count } обращение сразу предложат оператору
    [few] { $count } обращения сразу предложат операторам
   *[other] { $count } обращений сразу предложат операторам
}
preview-overflow-callback = новым клиентам перезвонят по очереди
preview-overflow-queue = новые обращения будут ждать в очереди { $queue }, пока она их принимает
preview-overflow-rejected = новые обращения будут ОТКЛОНЕНЫ
preview-queue-agents = очередь { $queue }, операторов в системе: { $before } → { $after }
preview-queue-reopens = снова принимает обращения
preview-unavailable = ни один узел сейчас не может спрогнозировать последствия
preview-would-be-rejected = сейчас команда была бы ОТКЛОНЕНА: { $why }
queue-close-confirm = Закрыть { $queue } до { $until }?
queue-close-plan-name = закрыть { $queue }
queue-flush-confirm-action = отклонить ожидающие обращения
queue-plan-accepts-again = снова будет принимать обращения по графику работы
queue-plan-agents-keep-contacts = обращения, которые уже у операторов, останутся у них
queue-plan-closed-until = очередь закрыта до { $until }
queue-plan-contacts-kept = { $count ->
    [one] { $count } обращение ждёт и сохранит своё место
    [few] { $count } обращения ждут и сохранят свои места
   *[other] { $count } обращений ждут и сохранят свои места
}
queue-plan-contacts-rejected = { $count ->
    [one] { $count } обращение будет ОТКЛОНЕНО
    [few] { $count } обращения будут ОТКЛОНЕНЫ
   *[other] { $count } обращений будут ОТКЛОНЕНЫ
}
queue-plan-not-closed = очередь не закрывали вручную; она работает по графику
queue-plan-reopens = следующее открытие: { $until }
queue-plan-replaces-closure = прежнее закрытие перестанет действовать (должно было длиться до: { $time })
queue-plan-waiting-longest = { $waiting }, дольше всех — { $time }
queue-read-not-found-cause = в контакт-центре нет очереди с таким id
queue-read-not-found-remedy = очереди показывает `quorumcall queue list`
queue-reopen-confirm = Снова открыть { $queue }?
queue-reopen-plan-name = снова открыть { $queue }
queue-show-abandoned = { $abandoned }, из них сразу { $short }
queue-show-closed-manually = закрыта вручную до { $until }
queue-show-configuration = настройки, как в centre.toml
queue-show-expected-wait = { $head } по первому в очереди, { $length } по длине очереди
queue-show-service-levels = { $offered } от всех, { $answered } от тех, кому ответили
queue-show-sl-target = { $share } % за { $time }
queue-show-waiting-unserved = { $waiting }; принять некому: { $count }

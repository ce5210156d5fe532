### Commands for queues and calendars.

duration-on-average = у середньому { $time }
preview-contacts-stranded = звернення ({ $contacts }) втратять вхідний шлюз: місця в черзі збережуться, але пропонувати їх не будуть, доки шлюз не під’єднається до іншого майданчика
preview-for-now = поки що { $what }
preview-offered-immediately = { $count ->
    [one] { $count } звернення відразу запропонують оператору
    [few] { $count } звернення відразу запропонують операторам
   *[other] { $count } звернень відразу запропонують операторам
}
preview-overflow-callback = новим клієнтам передзвонять по черзі
preview-overflow-queue = нові звернення чекатимуть у черзі { $queue }, поки вона їх приймає
preview-overflow-rejected = нові звернення буде ВІДХИЛЕНО
preview-queue-agents = черга { $queue }, операторів у системі: { $before } → { $after }
preview-queue-reopens = знову приймає звернення
preview-unavailable = жоден вузол зараз не може спрогнозувати наслідки
preview-would-be-rejected = зараз команду було б ВІДХИЛЕНО: { $why }
queue-close-confirm = Закрити { $queue } до { $until }?
queue-close-plan-name = закрити { $queue }
queue-flush-confirm-action = відхилити звернення, що очікують
queue-plan-accepts-again = знову прийматиме звернення за графіком роботи
queue-plan-agents-keep-contacts = звернення, які вже в операторів, залишаться в них
queue-plan-closed-until = чергу закрито до { $until }
queue-plan-contacts-kept = { $count ->
    [one] { $count } звернення чекає і збереже своє місце
    [few] { $count } звернення чекають і збережуть свої місця
   *[other] { $count } звернень чекають і збережуть свої місця
}
queue-plan-contacts-rejected = { $count ->
    [one] { $count } звернення буде ВІДХИЛЕНО
    [few] { $count } звернення буде ВІДХИЛЕНО
   *[other] { $count } звернень буде ВІДХИЛЕНО
}
queue-plan-not-closed = чергу не закривали вручну; вона працює за графіком
queue-plan-reopens = наступне відкриття: { $until }
queue-plan-replaces-closure = попереднє закриття вже не діятиме (мало тривати до: { $time })
queue-plan-waiting-longest = { $waiting }, найдовше — { $time }
queue-read-not-found-cause = у контакт-центрі немає черги з таким id
queue-read-not-found-remedy = черги показує `quorumcall queue list`
queue-reopen-confirm = Знову відкрити { $queue }?
queue-reopen-plan-name = знову відкрити { $queue }
queue-show-abandoned = { $abandoned }, із них одразу { $short }
queue-show-closed-manually = закрита вручну до { $until }
queue-show-configuration = налаштування, як у centre.toml
queue-show-expected-wait = { $head } за першим у черзі, { $length } за довжиною черги
queue-show-service-levels = { $offered } від усіх, { $answered } від тих, кому відповіли
queue-show-sl-target = { $share } % за { $time }
queue-show-waiting-unserved = { $waiting }; прийняти нікому: { $count }

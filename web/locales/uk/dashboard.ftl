## Views and filters

dashboard-view-overview = Дашборд
dashboard-view-agents = Оператори
dashboard-view-workforce = Планування
dashboard-view-incidents = Інциденти
dashboard-view-announcements = Оголошення
dashboard-live = Наживо
dashboard-not-live = Не оновлюється
dashboard-filter-queue = Черга
dashboard-filter-site = Майданчик
dashboard-filter-team = Команда
dashboard-filter-state = Статус
dashboard-all-queue = Усі черги
dashboard-all-site = Усі майданчики
dashboard-all-team = Усі команди
dashboard-all-state = Усі статуси
dashboard-of = із { $total }
dashboard-points = { $points } в. п.
dashboard-export = Експорт CSV
dashboard-column-id = Ідентифікатор
dashboard-column-customer = Клієнт
dashboard-column-address = Номер або адреса
dashboard-column-channel = Канал
dashboard-column-wait = Макс. очікування (с)
dashboard-search-contacts = Пошук звернень
dashboard-newest-first = Спочатку нові

## Key figures

dashboard-key-figures = Ключові показники за сьогодні
dashboard-today = Сьогодні
dashboard-service-level = Рівень сервісу
dashboard-rolling-level = SL (15 хв)
dashboard-in-queue = У черзі
dashboard-offered = Надійшло
dashboard-abandoned = Втрачено
dashboard-asa = ASA
dashboard-aht = AHT
dashboard-occupancy = Зайнятість
dashboard-all-agents-today = Усі оператори
dashboard-target-within = Ціль { $target } за { $threshold }
dashboard-longest-sampled-wait = Найдовше очікування у вибірці
dashboard-longest-wait = Макс. очікування
dashboard-longest-wait-is = Найдовше { $wait }
dashboard-none-waiting = Ніхто не чекає
dashboard-waiting-at-site = На цьому майданчику
dashboard-last-week-was = Тиждень тому: { $value }
dashboard-as-last-week = Як тиждень тому
dashboard-vs-last-week = за тиждень
dashboard-chart = Рівень сервісу та навантаження
dashboard-chart-intervals = Сьогодні, інтервали по 30 хв
dashboard-chart-team-queues = Черги команди
dashboard-chart-outdated = Не вдалося оновити
dashboard-no-contacts-today = Сьогодні звернень ще не було

## Queues and sites

dashboard-queue = Черга
dashboard-queues = Черги
dashboard-status = Статус
dashboard-available = Доступно
dashboard-urgent-first = Спочатку проблемні
dashboard-export-queues = Експортувати черги в CSV
dashboard-queue-report = Звіт за чергами
dashboard-no-queues = Немає черг
dashboard-expected-wait = Прогноз очікування
dashboard-queue-agents = Доступні: { $free }, зайняті: { $busy }, не готові: { $away }
dashboard-closed-until = Закрито до { $time }
dashboard-outside-hours = Неробочий час
dashboard-waiting-contacts = Звернення в черзі
dashboard-active-contacts = В обробці
dashboard-closed-contacts = Завершені звернення
dashboard-no-live-contacts = Немає звернень у черзі чи в обробці
dashboard-shown-of = Показано перші { $shown } із { $total }
dashboard-channel-voice = Дзвінок
dashboard-channel-chat = Чат
dashboard-channel-email = Ел. пошта
dashboard-channel-message = Повідомлення
dashboard-channel-callback = Зворотний дзвінок
dashboard-channel-outgoing = Вихідний дзвінок
dashboard-stage-scheduled = Заплановано
dashboard-stage-dialling = Набір номера
dashboard-stage-queued = Очікує
dashboard-stage-stranded = Немає зв’язку з каналом
dashboard-stage-offered = Виклик
dashboard-stage-accepted = З’єднання
dashboard-stage-connected = З’єднано
dashboard-stage-held = Утримання
dashboard-stage-wrap-up = Постобробка
dashboard-sites = Майданчики
dashboard-quorum = Кворум: вузлів { $up } із { $total }
dashboard-no-quorum = Немає кворуму: { $up } із { $total }
dashboard-leader = Лідер
dashboard-nodes = { $count ->
    [one] { $count } вузол
    [few] { $count } вузли
   *[other] { $count } вузлів
}
dashboard-nodes-up = Працює вузлів: { $up } із { $total }

## Agents

dashboard-agent = Оператор
dashboard-agent-count = { $count ->
    [one] { $count } оператор
    [few] { $count } оператори
   *[other] { $count } операторів
}
dashboard-agent-states = Статуси операторів
dashboard-all-agents = Усі оператори
dashboard-signed-in = У системі: { $count }
dashboard-signed-in-of = У системі { $count } із { $total }
dashboard-needs-attention = Потребують уваги
dashboard-longest-contacts = Найдовші звернення
dashboard-teams = Команди
dashboard-search-agents = Пошук операторів
dashboard-no-agents = Операторів не знайдено
dashboard-change-filters = Змініть пошук або фільтри.
dashboard-time-in-state = Час
dashboard-handled = Оброблено
dashboard-handled-today = Оброблено сьогодні
dashboard-handling = Обробляє
dashboard-timeline = Останні 4 години
dashboard-timeline-shares = Частки кожних 15 хвилин
dashboard-timeline-failed = Не завантажено. Повтор…
dashboard-actions = Дії
dashboard-moved-marker = Тимчасово переведено
dashboard-moved-until = Переведено до
dashboard-usual-queues = Основні черги
dashboard-set-by = Хто встановив
dashboard-state-report = Звіт за статусами
dashboard-states-today = Статуси за сьогодні
dashboard-ready-or-busy = На лінії
dashboard-not-signed-in-today = Сьогодні входу не було.
dashboard-agent-not-found = Такого оператора немає у вашій області доступу

## Alarms

dashboard-alarms = Тривоги
dashboard-acknowledge = Підтвердити
dashboard-acknowledged = Тривогу підтверджено
dashboard-details = Докладніше
dashboard-handover-note = Примітка для наступної зміни
dashboard-recommended = Рекомендація: { $action }
dashboard-recommendation-failed = Рекомендація недоступна
dashboard-review-move = Переглянути переведення
dashboard-review-change = Переглянути зміну
dashboard-find-agents = Знайти операторів
dashboard-open-incidents = Відкрити інциденти
dashboard-rescue-needs-operator = Запустити зворотні дзвінки може лише адміністратор кластера.
dashboard-rescue-review = Переглянути абонентів
dashboard-rescue-started = Зворотні дзвінки поставлено в чергу
dashboard-rescue-submit = Передзвонити їм
dashboard-rescue-title = Абоненти майданчика { $site }
dashboard-rescue-warning = Переконайтеся, що майданчик не працює. Якщо він лише ізольований, то може обслуговувати цих абонентів. На приховані номери передзвонити неможливо.
dashboard-open-settings = Відкрити налаштування
dashboard-more-alarms = Ще { $count }
dashboard-fewer-alarms = Згорнути

## Actions

dashboard-duration = Тривалість
dashboard-until-time = До певного часу…
dashboard-end-time = Час завершення ({ $zone })
dashboard-time-passed = Цей час уже минув.
dashboard-at-time = о { $time }
dashboard-in-span = через { $span }
dashboard-undo = Скасувати
dashboard-undo-reason = Скасовано з дашборда
dashboard-undone = Скасовано
dashboard-plan-unknown = Наслідки зараз неможливо передбачити: жоден майданчик не відповів.
dashboard-change-status = Змінити статус
dashboard-change-status-of = Змінити статус: { $name }
dashboard-new-status = Новий статус
dashboard-set-ready = Доступний
dashboard-set-not-ready = Не готовий
dashboard-set-log-out = Офлайн
dashboard-status-changed = { $name }: статус змінено
dashboard-plan-ready = Оператор отримуватиме звернення.
dashboard-plan-not-ready = Оператор не отримуватиме нових звернень і побачить вашу причину.
dashboard-plan-not-ready-later = Оператор спершу завершить поточні звернення й побачить вашу причину.
dashboard-plan-log-out = Оператор перейде в офлайн.
dashboard-plan-contacts-left = Розмов, що залишаться без оператора: { $count }.
dashboard-plan-no-session = Оператор офлайн або без зв’язку, тому статус змінити не можна.
dashboard-move = Перевести
dashboard-move-named = Перевести: { $name }
dashboard-move-to-queues = Перевести в інші черги
dashboard-move-agent = Перевести оператора
dashboard-moved = { $name }: переведено
dashboard-queue-priorities = Черги (першими обирають операторів із пріоритетом 1)
dashboard-priority = Пріоритет { $grade }
dashboard-not-assigned = Не призначено
dashboard-home-site = Основний майданчик
dashboard-permanently = Постійно
dashboard-end-move = Завершити переведення
dashboard-end-move-of = Завершити переведення: { $name }
dashboard-returned = { $name } знову в основних чергах
dashboard-plan-no-change = Нічого не зміниться.
dashboard-plan-serves = Обслуговуватиме: { $queues }.
dashboard-plan-serves-none = Не обслуговуватиме жодної черги.
dashboard-plan-staffing = { $queue }: операторів у системі { $before } → { $after }.
dashboard-plan-permanent = Переведення постійне.
dashboard-plan-returns = Повернеться до основних черг { $when }.
dashboard-plan-replaces-move = Замінює переведення, що триває до { $time }.
dashboard-supervise-named = Контроль розмови: { $name }
dashboard-mode = Режим
dashboard-read-along = Читати діалог
dashboard-read-along-named = Читати діалог: { $name }
dashboard-mode-listen = Слухати
dashboard-mode-whisper = Підказка
dashboard-mode-barge = Втручання
dashboard-heard-listen = Вас ніхто не чує
dashboard-heard-whisper = Вас чує лише оператор
dashboard-heard-barge = Вас чує і клієнт
dashboard-call = Дзвінок
dashboard-your-phone = Ваш телефон
dashboard-phone-site = Майданчик телефону
dashboard-call-my-phone = Зателефонувати мені
dashboard-plan-monitor = Ваш телефон задзвонить. Відповідайте, щоб приєднатися до розмови.
dashboard-plan-monitor-here = Цей комп’ютер автоматично відповість і приєднається до розмови.
dashboard-phone-ringing = Відповідайте на дзвінок, щоб приєднатися
dashboard-phone-unreachable = Цей телефон зайнятий або недоступний.
dashboard-close-queue = Закрити чергу
dashboard-close-named = Закрити чергу { $name }
dashboard-queue-closed = Чергу { $name } закрито
dashboard-reopen-queue = Відкрити чергу
dashboard-reopen-named = Відкрити чергу { $name }
dashboard-queue-reopened = Чергу { $name } відкрито
dashboard-waiting-keep = Залишити в черзі
dashboard-waiting-reject = Відхилити
dashboard-type-queue-name = Для підтвердження введіть назву черги
dashboard-wrong-queue-name = Введіть «{ $name }».
dashboard-plan-new-rejected = Нові звернення відхилятимуться.
dashboard-plan-new-callback = Новим клієнтам передзвонять.
dashboard-plan-new-accepted = Нові звернення прийматимуться.
dashboard-plan-new-overflow = Нові звернення йтимуть у чергу { $queue }, поки вона їх приймає.
dashboard-plan-rejected = Буде відхилено звернень із черги: { $count }.
dashboard-plan-kept = Збережуть місце в черзі: { $count }.
dashboard-plan-offered = Одразу буде запропоновано операторам: { $count }.
dashboard-plan-agents-keep = Оператори зберігають поточні звернення.
dashboard-plan-closure-ends = Черга відкриється { $when }.
dashboard-plan-replaces-closure = Замінює закриття, що триває до { $time }.
dashboard-plan-reopens = Черга знову працюватиме за своїм графіком.
dashboard-move-contact = Перевести звернення
dashboard-new-queue = Нова черга
dashboard-reject = Відхилити
dashboard-reject-named = Відхилити: { $name }
dashboard-reject-contact = Відхилити звернення
dashboard-rejected = { $name }: відхилено
dashboard-plan-choose-queue = Оберіть чергу.
dashboard-plan-no-queue = Жодна інша ваша черга не приймає цей канал.
dashboard-plan-waits-in = Звернення чекатиме в черзі { $queue } зі своїм часом надходження.
dashboard-plan-steps-restart = Кроки маршрутизації починаються спочатку.
dashboard-plan-target-load = У цій черзі чекають: { $waiting }, доступних операторів: { $available }.
dashboard-plan-target-overflows = Обрана черга закрита й переспрямовує звернення.
dashboard-plan-target-calls-back = Черга закрита: клієнтові передзвонять після відкриття.
dashboard-plan-offer-withdrawn = Пропозицію оператору { $name } буде відкликано.
dashboard-plan-reject = Клієнт втратить місце в черзі. Це неможливо скасувати.

## Rebalancing

dashboard-tab-rebalancing = Перерозподіл
dashboard-tab-plan = План змін
dashboard-tab-what-if = Що, якщо
dashboard-needs-whole-centre = Потрібен доступ до всього контакт-центру
dashboard-incomplete = На цьому вузлі бракує частини записів, тому навантаження може бути занижене.
dashboard-recommendations = Рекомендації
dashboard-options-for = Варіанти для черги { $queue }
dashboard-as-of = Станом на { $time }
dashboard-automatic-on = Автоматичний перерозподіл увімкнено
dashboard-no-options = Жоден варіант не допоможе цій черзі
dashboard-no-action-recovers = За прогнозом, ця черга досягне цілі без допомоги
dashboard-no-action-no-eligible-agents = Інші оператори на зміні не можуть обслуговувати цю чергу
dashboard-no-action-harms-donors = Кожен дієвий варіант шкодить іншій черзі
dashboard-no-action-gain-too-small = Жоден варіант не підвищує рівень обслуговування на 5 пунктів
dashboard-persistent-backlog = Накопичення
dashboard-outbound-agents = на вихідних: { $agents }
dashboard-ranges-hint = Інтервали містять результат з імовірністю 80%
dashboard-donor-outbound = { $queue } втрачає { $share } ресурсу вихідних дзвінків.
dashboard-donor-waiting = Очікують у черзі { $queue }: { $waiting }.
dashboard-routing-restored-automatically = Коли час мине, відновиться звичайна маршрутизація.
dashboard-temporary-routing = Черга { $queue } має тимчасову маршрутизацію до { $time }
dashboard-temporary-routings = Тимчасова маршрутизація
dashboard-all-on-target = За прогнозом, усі черги досягнуть цілі
dashboard-choose-queue-for-options = Оберіть чергу нижче, щоб побачити варіанти.
dashboard-option-move = { $count ->
    [one] Перевести { $count } оператора в чергу { $queue }
    [few] Перевести { $count } операторів у чергу { $queue }
   *[other] Перевести { $count } операторів у чергу { $queue }
}
dashboard-option-return = { $count ->
    [one] Повернути { $count } оператора в чергу { $queue }
    [few] Повернути { $count } операторів у чергу { $queue }
   *[other] Повернути { $count } операторів у чергу { $queue }
}
dashboard-option-widen = Одразу пропонувати чергу { $queue } усім майданчикам
dashboard-option-overflow = Залучити до черги { $queue } операторів черги { $helper }
dashboard-predicted-levels = Прогноз рівня сервісу: { $changes }
dashboard-verdict-meets-target = Досягає цілі
dashboard-verdict-helps = Допомагає
dashboard-verdict-ineffective = Малий ефект
dashboard-verdict-harms-donor = Шкодить іншій черзі
dashboard-review = Переглянути
dashboard-return-automatically = Коли час мине, вони повернуться до основних черг.
dashboard-move-agents = Перевести операторів
dashboard-end-moves = Повернути операторів
dashboard-change-routing = Змінити маршрутизацію
dashboard-select-agent = Оберіть хоча б одного оператора.
dashboard-plan-verdict = Прогноз: { $verdict }.
dashboard-plan-effect = { $queue }: рівень сервісу { $levels }, операторів { $from } → { $to }.
dashboard-plan-rerouting = Нова маршрутизація діє безстроково.
dashboard-plan-rerouting-file = Черги налаштовуються в centre.toml. Наступний apply скасує цю зміну, якщо спершу не експортувати конфігурацію.
dashboard-partly-moved = Переведено { $done } із { $total }. { $error }
dashboard-option-applied = Рекомендацію застосовано
dashboard-demand-capacity = Навантаження та ресурси
dashboard-horizon = Прогноз на найближчі { $span }
dashboard-arrivals = Звернень за хвилину
dashboard-required = Потрібно операторів
dashboard-allocated = Виділено операторів
dashboard-target = Ціль
dashboard-measured = Поточний SL
dashboard-predicted = Прогноз SL

## Staffing plan

dashboard-day = День
dashboard-interval = Інтервал
dashboard-shrinkage = Непродуктивний час, %
dashboard-learned = За минулий тиждень
dashboard-shrinkage-is = Непродуктивний час: { $share }
dashboard-no-shrinkage = Без непродуктивного часу
dashboard-forecast-contacts = Прогноз звернень
dashboard-history-days = Днів історії: { $count }
dashboard-current-rate = За поточним темпом
dashboard-peak-required = Пікова потреба
dashboard-shortfall-hint = Виділено: принаймні одна черга не досягає цілі
dashboard-expected-level = Очікуваний рівень сервісу
dashboard-short-intervals = Інтервали з нестачею
dashboard-scheduled = За графіком
dashboard-present = Очікується операторів
dashboard-understaffed = Нестача
dashboard-staffing = Потреба та наявність операторів
dashboard-staffing-summary = Потреба та наявність операторів за півгодини. Пік: { $peak } о { $time }. Інтервалів із нестачею: { $short }.
dashboard-slot = { $time }: потрібно { $required }, очікується { $present }
dashboard-by-half-hour = За півгодини
dashboard-no-forecast = На цей день не очікується ні звернень, ні змін
dashboard-shifts-schedule = Зміни за графіком
dashboard-shifts-actual = Фактичні зміни
dashboard-shifts-last-week = Зміни як минулого тижня
dashboard-shifts-logged-in = Графіка немає: враховано операторів, які зараз у системі

## What-if

dashboard-scenario = Сценарій
dashboard-scenario-hint = Минулий день відтворюється за записами, інші — за прогнозом
dashboard-busiest-period = За день очікується близько { $count } звернень, тому вибрано лише піковий період.
dashboard-from = З
dashboard-to = До
dashboard-end-before-start = Кінець має бути пізніше за початок.
dashboard-change-add = Додати операторів
dashboard-change-remove = Прибрати операторів
dashboard-change-lose-site = Втратити майданчик
dashboard-change-volume = Змінити навантаження
dashboard-change-handle-time = Змінити час обробки
dashboard-change-train = Навчити операторів
dashboard-change-skill = Запровадити навичку
dashboard-change-merge = Об’єднати черги
dashboard-add-change = Додати до сценарію
dashboard-remove-change = Вилучити зі сценарію: { $change }
dashboard-agent-number = Кількість операторів
dashboard-growth = Зміна, %
dashboard-skill-share = Звернення, що потребують навички, %
dashboard-absorbed-queue = Черга, яку приєднати
dashboard-choose-two-queues = Оберіть дві різні черги.
dashboard-simulate = Змоделювати
dashboard-simulation-timeout = Жоден майданчик не завершив симуляцію вчасно
dashboard-shorten-period = Виберіть коротший період або спробуйте ще раз.
dashboard-simulating = Симуляція триває до 45 с.
dashboard-simulation-too-large = Забагато звернень для симуляції за 45 с
dashboard-simulation-too-large-hint = Виберіть коротший або спокійніший період.
dashboard-simulated = Моделювання завершено.
dashboard-what-if-empty = Додайте зміни й запустіть моделювання
dashboard-what-if-hint = Моделювання використовує справжні правила маршрутизації й нічого не змінює.
dashboard-nothing-to-simulate = У цьому періоді немає звернень
dashboard-baseline-is = Без змін: { $value }
dashboard-margin = Похибка ±{ $points } в. п.
dashboard-actual-level = Фактичний рівень сервісу { $level }
dashboard-without-with = Без змін → зі змінами
dashboard-by-queue = За чергами
dashboard-by-hour = За годинами

## Incidents

dashboard-incident = Інцидент
dashboard-incident-number = Інцидент { $id }
dashboard-incident-log = Збої та порушення рівня сервісу
dashboard-all-incidents = Усі інциденти
dashboard-no-incidents = Інцидентів немає
dashboard-incidents-hint = Інциденти реєструються автоматично.
dashboard-show-earlier = Показати раніші інциденти
dashboard-incident-incomplete = Деяких записів може бракувати.
dashboard-incident-service-level = Нижче цілі: { $queues }
dashboard-incident-site-loss = Збій майданчика: { $sites }
dashboard-incident-island = Автономний режим: { $sites }
dashboard-incident-ingress-loss = { $sites }: збій АТС або шлюзу
dashboard-incident-quorum-loss = Втрата кворуму
dashboard-started = Початок
dashboard-severity = Критичність
dashboard-severity-critical = Критичний
dashboard-severity-warning = Попередження
dashboard-state-open = Відкритий
dashboard-state-resolved = Вирішений
dashboard-state-provisional = Попередній
dashboard-impact = Вплив
dashboard-lowest-level = Найнижчий SL
dashboard-missed-target = Без вчасної відповіді
dashboard-dropped = Обірвано
dashboard-agents-failed-over = Перемкнулося операторів
dashboard-agents-on-duty = Операторів на зміні
dashboard-likely-cause = Імовірна причина
dashboard-cause-volume = Навантаження: надійшло більше звернень, ніж раніше.
dashboard-cause-handle-time = Час обробки: звернення тривали довше, ніж раніше.
dashboard-cause-staffing = Персонал: на зміні було менше операторів, ніж раніше.
dashboard-cause-change = Зміна черги або її операторів незадовго до початку.
dashboard-cause-drain = Планове виведення з роботи: { $sites }.
dashboard-cause-drill = Навчання вивело з роботи { $sites }.
dashboard-cause-ingress = АТС або шлюз на { $sites } не працювали або були недоступні.
dashboard-cause-site = Збій майданчика: усі вузли { $sites } не працювали або були недоступні.
dashboard-cause-partition = Розрив мережі: вузли { $sites } працювали, але не мали зв’язку з кворумом.
dashboard-cause-quorum = Більшість вузлів із правом голосу не працювала або була недоступна.
dashboard-cause-undetermined = Не визначено: жоден показник, майданчик чи зміна не виділяється.
dashboard-cause-provisional = Кластер втратив кворум, або цей майданчик відрізано від нього.
dashboard-cause-out-of-scope = Не показано: показники охоплюють черги поза вашою областю доступу.
dashboard-incident-timeline = Хронологія
dashboard-event-site-suspect = Майданчик { $name } перестав відповідати
dashboard-event-site-lost = Майданчик { $name } визнано втраченим
dashboard-event-site-returning = Майданчик { $name } відновив зв’язок і синхронізувався
dashboard-event-site-active = Майданчик { $name } знову в роботі
dashboard-event-ingress-lost = { $name }: відмова АТС або шлюзу
dashboard-event-ingress-restored = { $name }: зв’язок з АТС або шлюзом відновлено
dashboard-event-site-withdrawn = Майданчик { $name } виведено з роботи або видалено
dashboard-event-leader-elected = Лідером обрано вузол майданчика { $name }
dashboard-event-quorum-lost = Кластер втратив кворум, маршрутизація зупинилася
dashboard-event-quorum-restored = Кворум відновлено через { $length }
dashboard-event-node-isolated = Вузол майданчика { $name } працював без кворуму { $length }
dashboard-event-node-down = Вузол майданчика { $name } не працював { $length }
dashboard-event-island-started = Майданчик { $name } перейшов в автономний режим
dashboard-event-island-merged = Дані автономного режиму { $name } злито; звернень: { $contacts }
dashboard-event-breach-started = Черга { $name } опустилася нижче цілі
dashboard-event-breach-ended = Черга { $name } знову досягла цілі
dashboard-notes = Нотатки
dashboard-note = Нотатка
dashboard-no-notes = Нотаток немає.
dashboard-add-note = Додати нотатку
dashboard-save-note = Зберегти нотатку
dashboard-note-hint = Нотатку не можна змінити чи стерти, тому не називайте клієнтів.
dashboard-note-too-long = Нотатка задовга. Розділіть її на кілька.
dashboard-download-post-mortem = Завантажити постмортем

## Announcements

dashboard-current-announcements = Чинні оголошення
dashboard-no-announcements = Оголошень немає
dashboard-announcements-hint = Оператори бачать оголошення на робочому місці, доки воно чинне.
dashboard-new-announcement = Нове оголошення
dashboard-audience = Одержувачі
dashboard-message = Текст
dashboard-post = Опублікувати
dashboard-expires = Чинне до { $time }
dashboard-announcement-posted = Оголошення опубліковано
dashboard-withdraw = Відкликати
dashboard-withdraw-announcement = Відкликати оголошення
dashboard-announcement-withdrawn = Оголошення відкликано
dashboard-abandoned-short = Втрачено (одразу)
dashboard-short-abandons = Втрачено одразу
dashboard-column-day = День
dashboard-figures-period = Сьогодні, від 00:00 ({ $zone }). До звітів звернення потрапляє лише після закриття.
dashboard-own-queues = У ваших чергах
dashboard-own-agents = Ваші оператори сьогодні
dashboard-own-agents-detail = Закриті звернення, в усіх чергах
dashboard-figure-answered = Прийнято
dashboard-figure-transferred = Переведено
dashboard-figure-missed = Пропущено (RONA)
dashboard-figure-dialled = Вихідні дзвінки
dashboard-more-teams = Ще команд: { $count }
dashboard-more-teams-hint = Оберіть у фільтрі
dashboard-no-agents-yet = Операторів ще немає

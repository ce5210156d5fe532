## Views and filters

dashboard-view-overview = Дашборд
dashboard-view-agents = Операторы
dashboard-view-workforce = Планирование
dashboard-view-incidents = Инциденты
dashboard-view-announcements = Объявления
dashboard-live = Онлайн
dashboard-not-live = Не обновляется
dashboard-filter-queue = Очередь
dashboard-filter-site = Площадка
dashboard-filter-team = Команда
dashboard-filter-state = Статус
dashboard-all-queue = Все очереди
dashboard-all-site = Все площадки
dashboard-all-team = Все команды
dashboard-all-state = Все статусы
dashboard-of = из { $total }
dashboard-points = { $points } п. п.
dashboard-export = Экспорт CSV
dashboard-column-id = Идентификатор
dashboard-column-customer = Клиент
dashboard-column-address = Номер или адрес
dashboard-column-channel = Канал
dashboard-column-wait = Макс. ожидание (с)
dashboard-search-contacts = Поиск обращений
dashboard-newest-first = Сначала новые

## Key figures

dashboard-key-figures = Ключевые показатели за сегодня
dashboard-today = Сегодня
dashboard-service-level = Уровень сервиса
dashboard-rolling-level = SL (15 мин)
dashboard-in-queue = В очереди
dashboard-offered = Поступило
dashboard-abandoned = Потеряно
dashboard-asa = ASA
dashboard-aht = AHT
dashboard-occupancy = Загрузка
dashboard-all-agents-today = Все операторы
dashboard-target-within = Цель { $target } за { $threshold }
dashboard-longest-sampled-wait = Самое долгое ожидание в выборке
dashboard-longest-wait = Макс. ожидание
dashboard-longest-wait-is = Дольше всех { $wait }
dashboard-none-waiting = Никто не ждёт
dashboard-waiting-at-site = На этой площадке
dashboard-last-week-was = Неделю назад: { $value }
dashboard-as-last-week = Как неделю назад
dashboard-vs-last-week = за неделю
dashboard-chart = Уровень сервиса и нагрузка
dashboard-chart-intervals = Сегодня, интервалы по 30 мин
dashboard-chart-team-queues = Очереди команды
dashboard-chart-outdated = Не удалось обновить
dashboard-no-contacts-today = Сегодня обращений ещё не было

## Queues and sites

dashboard-queue = Очередь
dashboard-queues = Очереди
dashboard-status = Статус
dashboard-available = Доступно
dashboard-urgent-first = Сначала проблемные
dashboard-export-queues = Экспортировать очереди в CSV
dashboard-queue-report = Отчёт по очередям
dashboard-no-queues = Нет очередей
dashboard-expected-wait = Прогноз ожидания
dashboard-queue-agents = Доступны: { $free }, заняты: { $busy }, не готовы: { $away }
dashboard-closed-until = Закрыта до { $time }
dashboard-outside-hours = Нерабочее время
dashboard-waiting-contacts = Обращения в очереди
dashboard-active-contacts = В обработке
dashboard-closed-contacts = Завершённые обращения
dashboard-no-live-contacts = Нет обращений в очереди и в обработке
dashboard-shown-of = Показаны первые { $shown } из { $total }
dashboard-channel-voice = Звонок
dashboard-channel-chat = Чат
dashboard-channel-email = Эл. почта
dashboard-channel-message = Сообщение
dashboard-channel-callback = Обратный звонок
dashboard-channel-outgoing = Исходящий звонок
dashboard-stage-scheduled = Запланировано
dashboard-stage-dialling = Набор номера
dashboard-stage-queued = Ожидает
dashboard-stage-stranded = Нет связи с каналом
dashboard-stage-offered = Вызов
dashboard-stage-accepted = Соединение
dashboard-stage-connected = Соединено
dashboard-stage-held = Удержание
dashboard-stage-wrap-up = Постобработка
dashboard-sites = Площадки
dashboard-quorum = Кворум: узлов { $up } из { $total }
dashboard-no-quorum = Нет кворума: { $up } из { $total }
dashboard-leader = Лидер
dashboard-nodes = { $count ->
    [one] { $count } узел
    [few] { $count } узла
   *[other] { $count } узлов
}
dashboard-nodes-up = Работает узлов: { $up } из { $total }

## Agents

dashboard-agent = Оператор
dashboard-agent-count = { $count ->
    [one] { $count } оператор
    [few] { $count } оператора
   *[other] { $count } операторов
}
dashboard-agent-states = Статусы операторов
dashboard-all-agents = Все операторы
dashboard-signed-in = В системе: { $count }
dashboard-signed-in-of = В системе { $count } из { $total }
dashboard-needs-attention = Требуют внимания
dashboard-longest-contacts = Самые долгие обращения
dashboard-teams = Команды
dashboard-search-agents = Поиск операторов
dashboard-no-agents = Операторы не найдены
dashboard-change-filters = Измените поиск или фильтры.
dashboard-time-in-state = Время
dashboard-handled = Обработано
dashboard-handled-today = Обработано сегодня
dashboard-handling = Обрабатывает
dashboard-timeline = Последние 4 часа
dashboard-timeline-shares = Доли каждых 15 минут
dashboard-timeline-failed = Не загружено. Повтор…
dashboard-actions = Действия
dashboard-moved-marker = Временно переведён
dashboard-moved-until = Переведён до
dashboard-usual-queues = Основные очереди
dashboard-set-by = Кто установил
dashboard-state-report = Отчёт по статусам
dashboard-states-today = Статусы за сегодня
dashboard-ready-or-busy = На линии
dashboard-not-signed-in-today = Сегодня входа не было.
dashboard-agent-not-found = Такого оператора нет в вашей области доступа

## Alarms

dashboard-alarms = Тревоги
dashboard-acknowledge = Подтвердить
dashboard-acknowledged = Тревога подтверждена
dashboard-details = Подробнее
dashboard-handover-note = Заметка для следующей смены
dashboard-recommended = Рекомендация: { $action }
dashboard-recommendation-failed = Рекомендация недоступна
dashboard-review-move = Проверить перевод
dashboard-review-change = Проверить изменение
dashboard-find-agents = Найти операторов
dashboard-open-incidents = Открыть инциденты
dashboard-rescue-needs-operator = Запустить обратные звонки может только администратор кластера.
dashboard-rescue-review = Просмотреть абонентов
dashboard-rescue-started = Обратные звонки поставлены в очередь
dashboard-rescue-submit = Перезвонить им
dashboard-rescue-title = Абоненты площадки { $site }
dashboard-rescue-warning = Убедитесь, что площадка не работает. Если она лишь изолирована, то может обслуживать этих абонентов. На скрытые номера перезвонить невозможно.
dashboard-open-settings = Открыть настройки
dashboard-more-alarms = Ещё { $count }
dashboard-fewer-alarms = Свернуть

## Actions

dashboard-duration = Длительность
dashboard-until-time = До определённого времени…
dashboard-end-time = Время окончания ({ $zone })
dashboard-time-passed = Это время уже прошло.
dashboard-at-time = в { $time }
dashboard-in-span = через { $span }
dashboard-undo = Отменить
dashboard-undo-reason = Отменено с дашборда
dashboard-undone = Отменено
dashboard-plan-unknown = Последствия сейчас нельзя предсказать: ни одна площадка не ответила.
dashboard-change-status = Изменить статус
dashboard-change-status-of = Изменить статус: { $name }
dashboard-new-status = Новый статус
dashboard-set-ready = Доступен
dashboard-set-not-ready = Не готов
dashboard-set-log-out = Офлайн
dashboard-status-changed = { $name }: статус изменён
dashboard-plan-ready = Оператор будет получать обращения.
dashboard-plan-not-ready = Оператор не будет получать новых обращений и увидит вашу причину.
dashboard-plan-not-ready-later = Оператор сначала завершит текущие обращения и увидит вашу причину.
dashboard-plan-log-out = Оператор перейдёт в офлайн.
dashboard-plan-contacts-left = Разговоров, которые останутся без оператора: { $count }.
dashboard-plan-no-session = Оператор офлайн или без связи, поэтому статус изменить нельзя.
dashboard-move = Перевести
dashboard-move-named = Перевести: { $name }
dashboard-move-to-queues = Перевести в другие очереди
dashboard-move-agent = Перевести оператора
dashboard-moved = { $name }: перевод выполнен
dashboard-queue-priorities = Очереди (первыми выбираются операторы с приоритетом 1)
dashboard-priority = Приоритет { $grade }
dashboard-not-assigned = Не назначена
dashboard-home-site = Основная площадка
dashboard-permanently = Постоянно
dashboard-end-move = Завершить перевод
dashboard-end-move-of = Завершить перевод: { $name }
dashboard-returned = { $name } снова в основных очередях
dashboard-plan-no-change = Ничего не изменится.
dashboard-plan-serves = Будет обслуживать: { $queues }.
dashboard-plan-serves-none = Не будет обслуживать ни одной очереди.
dashboard-plan-staffing = { $queue }: операторов в системе { $before } → { $after }.
dashboard-plan-permanent = Перевод постоянный.
dashboard-plan-returns = Вернётся в основные очереди { $when }.
dashboard-plan-replaces-move = Заменяет перевод, действующий до { $time }.
dashboard-supervise-named = Контроль разговора: { $name }
dashboard-mode = Режим
dashboard-read-along = Читать диалог
dashboard-read-along-named = Читать диалог: { $name }
dashboard-mode-listen = Слушать
dashboard-mode-whisper = Суфлёр
dashboard-mode-barge = Вмешаться
dashboard-heard-listen = Вас никто не слышит
dashboard-heard-whisper = Вас слышит только оператор
dashboard-heard-barge = Вас слышит и клиент
dashboard-call = Звонок
dashboard-your-phone = Ваш телефон
dashboard-phone-site = Площадка телефона
dashboard-call-my-phone = Позвонить мне
dashboard-plan-monitor = Ваш телефон зазвонит. Ответьте, чтобы подключиться к разговору.
dashboard-plan-monitor-here = Этот компьютер автоматически ответит и подключится к разговору.
dashboard-phone-ringing = Ответьте на звонок, чтобы подключиться
dashboard-phone-unreachable = Этот телефон занят или недоступен.
dashboard-close-queue = Закрыть очередь
dashboard-close-named = Закрыть очередь { $name }
dashboard-queue-closed = Очередь { $name } закрыта
dashboard-reopen-queue = Открыть очередь
dashboard-reopen-named = Открыть очередь { $name }
dashboard-queue-reopened = Очередь { $name } открыта
dashboard-waiting-keep = Оставить в очереди
dashboard-waiting-reject = Отклонить
dashboard-type-queue-name = Для подтверждения введите название очереди
dashboard-wrong-queue-name = Введите «{ $name }».
dashboard-plan-new-rejected = Новые обращения будут отклоняться.
dashboard-plan-new-callback = Новым клиентам перезвонят.
dashboard-plan-new-accepted = Новые обращения будут приниматься.
dashboard-plan-new-overflow = Новые обращения пойдут в очередь { $queue }, пока она их принимает.
dashboard-plan-rejected = Будет отклонено обращений из очереди: { $count }.
dashboard-plan-kept = Сохранят место в очереди: { $count }.
dashboard-plan-offered = Сразу будет предложено операторам: { $count }.
dashboard-plan-agents-keep = Операторы сохраняют текущие обращения.
dashboard-plan-closure-ends = Очередь откроется { $when }.
dashboard-plan-replaces-closure = Заменяет закрытие, действующее до { $time }.
dashboard-plan-reopens = Очередь снова будет работать по своему графику.
dashboard-move-contact = Перевести обращение
dashboard-new-queue = Новая очередь
dashboard-reject = Отклонить
dashboard-reject-named = Отклонить: { $name }
dashboard-reject-contact = Отклонить обращение
dashboard-rejected = { $name }: отклонено
dashboard-plan-choose-queue = Выберите очередь.
dashboard-plan-no-queue = Ни одна другая ваша очередь не принимает этот канал.
dashboard-plan-waits-in = Обращение будет ждать в очереди { $queue } со своим временем поступления.
dashboard-plan-steps-restart = Шаги маршрутизации начинаются заново.
dashboard-plan-target-load = В этой очереди ждут: { $waiting }, доступных операторов: { $available }.
dashboard-plan-target-overflows = Выбранная очередь закрыта и перенаправляет обращения.
dashboard-plan-target-calls-back = Очередь закрыта: клиенту перезвонят после открытия.
dashboard-plan-offer-withdrawn = Предложение оператору { $name } будет отозвано.
dashboard-plan-reject = Клиент потеряет место в очереди. Это нельзя отменить.

## Rebalancing

dashboard-tab-rebalancing = Перераспределение
dashboard-tab-plan = План смен
dashboard-tab-what-if = Что, если
dashboard-needs-whole-centre = Нужен доступ ко всему контакт-центру
dashboard-incomplete = На этом узле нет части записей, поэтому нагрузка может быть занижена.
dashboard-recommendations = Рекомендации
dashboard-options-for = Варианты для очереди { $queue }
dashboard-as-of = На { $time }
dashboard-automatic-on = Автоматическое перераспределение включено
dashboard-no-options = Ни один вариант не поможет этой очереди
dashboard-no-action-recovers = По прогнозу, эта очередь достигнет цели без помощи
dashboard-no-action-no-eligible-agents = Другие операторы на смене не могут обслуживать эту очередь
dashboard-no-action-harms-donors = Каждый действенный вариант вредит другой очереди
dashboard-no-action-gain-too-small = Ни один вариант не повышает уровень обслуживания на 5 пунктов
dashboard-persistent-backlog = Накопление
dashboard-outbound-agents = на исходящих: { $agents }
dashboard-ranges-hint = Интервалы содержат результат с вероятностью 80%
dashboard-donor-outbound = { $queue } теряет { $share } ресурса исходящих звонков.
dashboard-donor-waiting = Ожидают в очереди { $queue }: { $waiting }.
dashboard-routing-restored-automatically = Когда время истечёт, восстановится обычная маршрутизация.
dashboard-temporary-routing = В очереди { $queue } действует временная маршрутизация до { $time }
dashboard-temporary-routings = Временная маршрутизация
dashboard-all-on-target = По прогнозу, все очереди достигнут цели
dashboard-choose-queue-for-options = Выберите очередь ниже, чтобы увидеть варианты.
dashboard-option-move = { $count ->
    [one] Перевести { $count } оператора в очередь { $queue }
    [few] Перевести { $count } операторов в очередь { $queue }
   *[other] Перевести { $count } операторов в очередь { $queue }
}
dashboard-option-return = { $count ->
    [one] Вернуть { $count } оператора в очередь { $queue }
    [few] Вернуть { $count } операторов в очередь { $queue }
   *[other] Вернуть { $count } операторов в очередь { $queue }
}
dashboard-option-widen = Сразу предлагать очередь { $queue } всем площадкам
dashboard-option-overflow = Подключить к очереди { $queue } операторов очереди { $helper }
dashboard-predicted-levels = Прогноз уровня сервиса: { $changes }
dashboard-verdict-meets-target = Достигает цели
dashboard-verdict-helps = Помогает
dashboard-verdict-ineffective = Малый эффект
dashboard-verdict-harms-donor = Вредит другой очереди
dashboard-review = Проверить
dashboard-return-automatically = Когда время истечёт, они вернутся в основные очереди.
dashboard-move-agents = Перевести операторов
dashboard-end-moves = Вернуть операторов
dashboard-change-routing = Изменить маршрутизацию
dashboard-select-agent = Выберите хотя бы одного оператора.
dashboard-plan-verdict = Прогноз: { $verdict }.
dashboard-plan-effect = { $queue }: уровень сервиса { $levels }, операторов { $from } → { $to }.
dashboard-plan-rerouting = Новая маршрутизация действует бессрочно.
dashboard-plan-rerouting-file = Очереди настраиваются в centre.toml. Следующий apply отменит это изменение, если сначала не экспортировать конфигурацию.
dashboard-partly-moved = Переведено { $done } из { $total }. { $error }
dashboard-option-applied = Рекомендация применена
dashboard-demand-capacity = Нагрузка и ресурсы
dashboard-horizon = Прогноз на ближайшие { $span }
dashboard-arrivals = Обращений в минуту
dashboard-required = Требуется операторов
dashboard-allocated = Выделено операторов
dashboard-target = Цель
dashboard-measured = Текущий SL
dashboard-predicted = Прогноз SL

## Staffing plan

dashboard-day = День
dashboard-interval = Интервал
dashboard-shrinkage = Непродуктивное время, %
dashboard-learned = За прошлую неделю
dashboard-shrinkage-is = Непродуктивное время: { $share }
dashboard-no-shrinkage = Без непродуктивного времени
dashboard-forecast-contacts = Прогноз обращений
dashboard-history-days = Дней истории: { $count }
dashboard-current-rate = По текущему темпу
dashboard-peak-required = Пиковая потребность
dashboard-shortfall-hint = Выделено: хотя бы одна очередь не достигает цели
dashboard-expected-level = Ожидаемый уровень сервиса
dashboard-short-intervals = Интервалы с нехваткой
dashboard-scheduled = По графику
dashboard-present = Ожидается операторов
dashboard-understaffed = Нехватка
dashboard-staffing = Потребность и наличие операторов
dashboard-staffing-summary = Потребность и наличие операторов по получасам. Пик: { $peak } в { $time }. Интервалов с нехваткой: { $short }.
dashboard-slot = { $time }: требуется { $required }, ожидается { $present }
dashboard-by-half-hour = По получасам
dashboard-no-forecast = На этот день не ожидается ни обращений, ни смен
dashboard-shifts-schedule = Смены по графику
dashboard-shifts-actual = Фактические смены
dashboard-shifts-last-week = Смены как на прошлой неделе
dashboard-shifts-logged-in = Графика нет: учтены операторы, которые сейчас в системе

## What-if

dashboard-scenario = Сценарий
dashboard-scenario-hint = Прошедший день воспроизводится по записям, остальные — по прогнозу
dashboard-busiest-period = За день ожидается около { $count } обращений, поэтому выбран только пиковый период.
dashboard-from = С
dashboard-to = До
dashboard-end-before-start = Конец должен быть позже начала.
dashboard-change-add = Добавить операторов
dashboard-change-remove = Убрать операторов
dashboard-change-lose-site = Потерять площадку
dashboard-change-volume = Изменить нагрузку
dashboard-change-handle-time = Изменить время обработки
dashboard-change-train = Обучить операторов
dashboard-change-skill = Ввести навык
dashboard-change-merge = Объединить очереди
dashboard-add-change = Добавить в сценарий
dashboard-remove-change = Убрать из сценария: { $change }
dashboard-agent-number = Число операторов
dashboard-growth = Изменение, %
dashboard-skill-share = Обращения, требующие навыка, %
dashboard-absorbed-queue = Присоединяемая очередь
dashboard-choose-two-queues = Выберите две разные очереди.
dashboard-simulate = Смоделировать
dashboard-simulation-timeout = Ни одна площадка не завершила симуляцию вовремя
dashboard-shorten-period = Выберите более короткий период или повторите попытку.
dashboard-simulating = Симуляция длится до 45 с.
dashboard-simulation-too-large = Слишком много обращений для симуляции за 45 с
dashboard-simulation-too-large-hint = Выберите более короткий или спокойный период.
dashboard-simulated = Моделирование завершено.
dashboard-what-if-empty = Добавьте изменения и запустите моделирование
dashboard-what-if-hint = Моделирование использует настоящие правила маршрутизации и ничего не меняет.
dashboard-nothing-to-simulate = В этом периоде нет обращений
dashboard-baseline-is = Без изменений: { $value }
dashboard-margin = Погрешность ±{ $points } п. п.
dashboard-actual-level = Фактический уровень сервиса { $level }
dashboard-without-with = Без изменений → с изменениями
dashboard-by-queue = По очередям
dashboard-by-hour = По часам

## Incidents

dashboard-incident = Инцидент
dashboard-incident-number = Инцидент { $id }
dashboard-incident-log = Сбои и нарушения уровня сервиса
dashboard-all-incidents = Все инциденты
dashboard-no-incidents = Инцидентов нет
dashboard-incidents-hint = Инциденты регистрируются автоматически.
dashboard-show-earlier = Показать более ранние инциденты
dashboard-incident-incomplete = Некоторые записи могут отсутствовать.
dashboard-incident-service-level = Ниже цели: { $queues }
dashboard-incident-site-loss = Сбой площадки: { $sites }
dashboard-incident-island = Автономный режим: { $sites }
dashboard-incident-ingress-loss = { $sites }: сбой АТС или шлюза
dashboard-incident-quorum-loss = Потеря кворума
dashboard-started = Начало
dashboard-severity = Критичность
dashboard-severity-critical = Критический
dashboard-severity-warning = Предупреждение
dashboard-state-open = Открыт
dashboard-state-resolved = Решён
dashboard-state-provisional = Предварительный
dashboard-impact = Влияние
dashboard-lowest-level = Минимальный SL
dashboard-missed-target = Без своевременного ответа
dashboard-dropped = Оборвано
dashboard-agents-failed-over = Переключилось операторов
dashboard-agents-on-duty = Операторов на смене
dashboard-likely-cause = Вероятная причина
dashboard-cause-volume = Нагрузка: поступило больше обращений, чем раньше.
dashboard-cause-handle-time = Время обработки: обращения длились дольше, чем раньше.
dashboard-cause-staffing = Персонал: на смене было меньше операторов, чем раньше.
dashboard-cause-change = Изменение очереди или её операторов незадолго до начала.
dashboard-cause-drain = Плановый вывод из работы: { $sites }.
dashboard-cause-drill = Учения вывели из работы { $sites }.
dashboard-cause-ingress = АТС или шлюз на { $sites } не работали или были недоступны.
dashboard-cause-site = Сбой площадки: все узлы { $sites } не работали или были недоступны.
dashboard-cause-partition = Разрыв сети: узлы { $sites } работали, но не имели связи с кворумом.
dashboard-cause-quorum = Большинство голосующих узлов не работало или было недоступно.
dashboard-cause-undetermined = Не определена: ни один показатель, площадка или изменение не выделяется.
dashboard-cause-provisional = Кластер потерял кворум, или эта площадка отрезана от него.
dashboard-cause-out-of-scope = Не показана: показатели охватывают очереди вне вашей области доступа.
dashboard-incident-timeline = Хронология
dashboard-event-site-suspect = Площадка { $name } перестала отвечать
dashboard-event-site-lost = Площадка { $name } признана потерянной
dashboard-event-site-returning = Площадка { $name } восстановила связь и синхронизировалась
dashboard-event-site-active = Площадка { $name } снова в работе
dashboard-event-ingress-lost = { $name }: отказ АТС или шлюза
dashboard-event-ingress-restored = { $name }: связь с АТС или шлюзом восстановлена
dashboard-event-site-withdrawn = Площадка { $name } выведена из работы или удалена
dashboard-event-leader-elected = Лидером избран узел площадки { $name }
dashboard-event-quorum-lost = Кластер потерял кворум, маршрутизация остановилась
dashboard-event-quorum-restored = Кворум восстановлен через { $length }
dashboard-event-node-isolated = Узел площадки { $name } работал без кворума { $length }
dashboard-event-node-down = Узел площадки { $name } не работал { $length }
dashboard-event-island-started = Площадка { $name } перешла в автономный режим
dashboard-event-island-merged = Данные автономного режима { $name } слиты; обращений: { $contacts }
dashboard-event-breach-started = Очередь { $name } опустилась ниже цели
dashboard-event-breach-ended = Очередь { $name } снова достигла цели
dashboard-notes = Заметки
dashboard-note = Заметка
dashboard-no-notes = Заметок нет.
dashboard-add-note = Добавить заметку
dashboard-save-note = Сохранить заметку
dashboard-note-hint = Заметку нельзя изменить или стереть, поэтому не называйте клиентов.
dashboard-note-too-long = Заметка слишком длинная. Разделите её на несколько.
dashboard-download-post-mortem = Скачать постмортем

## Announcements

dashboard-current-announcements = Действующие объявления
dashboard-no-announcements = Объявлений нет
dashboard-announcements-hint = Операторы видят объявление на рабочем месте, пока оно действует.
dashboard-new-announcement = Новое объявление
dashboard-audience = Получатели
dashboard-message = Текст
dashboard-post = Опубликовать
dashboard-expires = Действует до { $time }
dashboard-announcement-posted = Объявление опубликовано
dashboard-withdraw = Отозвать
dashboard-withdraw-announcement = Отозвать объявление
dashboard-announcement-withdrawn = Объявление отозвано
dashboard-abandoned-short = Потеряно (сразу)
dashboard-short-abandons = Потеряно сразу
dashboard-column-day = День
dashboard-figures-period = Сегодня, с 00:00 ({ $zone }). В отчёты обращение попадает только после закрытия.
dashboard-own-queues = В ваших очередях
dashboard-own-agents = Ваши операторы сегодня
dashboard-own-agents-detail = Закрытые обращения, во всех очередях
dashboard-figure-answered = Принято
dashboard-figure-transferred = Переведено
dashboard-figure-missed = Пропущено (RONA)
dashboard-figure-dialled = Исходящие звонки
dashboard-more-teams = Ещё команд: { $count }
dashboard-more-teams-hint = Выберите в фильтре
dashboard-no-agents-yet = Операторов ещё нет

## Status

agent-available = Доступен
agent-not-ready = Не готов
agent-unreachable = Нет связи
agent-offline = Офлайн
agent-connecting = Подключение
agent-break = Перерыв
agent-status-menu = Изменить статус
agent-status-label = Статус:
agent-status-after-contacts = Вступит в силу после текущих обращений
agent-status-next = Далее: { $status }
agent-go-available = Стать доступным
agent-go-online = Выйти на линию
agent-go-offline = Уйти с линии
agent-connected-to = Подключено: { $site }
agent-reconnecting = Восстановление связи…
agent-extension-number = Внутр. { $phone }
agent-cause-rona = Вы пропустили звонок (RONA).
agent-cause-phone-off = Ваш телефон недоступен.
agent-cause-other-call = Ваш телефон занят другим звонком.
agent-cause-logged-in = Ваш сеанс только что начался.
agent-cause-set-by = Кто установил статус: { $name }.
agent-cause-supervisor = Статус установил супервизор.
agent-waiting = Ожидание следующего обращения
agent-waiting-detail = Новое обращение появится здесь со звуковым сигналом.
agent-enable-ring = Щёлкните в любом месте, чтобы включить сигнал.
agent-not-receiving = Вы не получаете обращений
agent-queue-unserved = В очереди «{ $queue }» ждут клиенты, а доступных операторов нет.
agent-offline-title = Вы не на линии
agent-taken-over = Ваш сеанс перенесён
agent-taken-over-detail = Вы вошли из другого браузера или с телефона.
agent-forced = Ваш сеанс завершён
agent-forced-by = Кто завершил сеанс: { $name }.
agent-forced-by-supervisor = Сеанс завершил супервизор.

## Interactions

agent-interactions = Обращения
agent-no-interactions = Активных обращений нет
agent-next-interaction = Выбрать следующее обращение
agent-previous-interaction = Выбрать предыдущее обращение
agent-unknown-customer = Неизвестный клиент
agent-visitor = Посетитель { $id }
agent-channel-voice = Входящий звонок
agent-channel-callback = Обратный звонок
agent-channel-outgoing = Исходящий звонок
agent-channel-chat = Чат
agent-channel-email = Эл. почта
agent-channel-message = Сообщение
agent-channel-voicemail = Голосовая почта
agent-voicemail-play = Воспроизвести
agent-voicemail-pause = Приостановить
agent-voicemail-call-back = Перезвонить
agent-voicemail-failed = Не удалось загрузить запись.
agent-voicemail-retry = Повторить
agent-ivr-flow = Сценарий IVR
agent-ivr-choices = Выбор в IVR
agent-consultation = Консультация
agent-state-offered = { $medium ->
    [voice] Новый звонок
    [chat] Новый чат
    [email] Новое письмо
   *[other] Новое сообщение
}
agent-state-connecting = Соединение
agent-state-connected = { $medium ->
    [voice] В разговоре
    [chat] В чате
   *[other] В работе
}
agent-state-held = На удержании
agent-state-wrap-up = Постобработка
agent-waited = Ожидание { $time }
agent-why-preferred = Вы — приоритетный оператор этого клиента.
agent-why-passed-on = Коллега перевёл обращение на вас.
agent-why-asked = Коллега просит консультацию по этому клиенту.
agent-why-callback = Клиент ожидает обратного звонка.
agent-redial-title = Повторный звонок, личность не подтверждена.
agent-redial-detail = С прерванным звонком совпадает только номер. Проверьте личность, прежде чем обсуждать заметки.
agent-unverified = Не подтверждён
agent-notes-so-far = Предыдущие заметки:
agent-offer-announcement = { $status }: { $customer }, { $queue }. Нажмите { $keys }, чтобы ответить.
agent-offer-timeout-call = Когда время истечёт, звонок вернётся в очередь как пропущенный.
agent-offer-timeout-other = Если время истечёт, обращение вернётся в очередь. Если у вас нет другой работы, этот канал для вас будет приостановлен.
agent-layout-changed = Страница только что изменилась. Проверьте и повторите.

## Controls

agent-controls = Управление
agent-answer = Ответить
agent-reply = Ответ
agent-decline = Отклонить
agent-mute = Выкл. микрофон
agent-unmute = Вкл. микрофон
agent-muted = Микрофон выключен
agent-hold = Удержать
agent-resume = Возобновить
agent-keypad = Клавиатура
agent-keypad-digits = Отправленные сигналы
agent-keypad-not-sent = Сигналы не отправлены. Введите их ещё раз.
agent-keypad-recipient = Получатель: { $party }
agent-record = Записывать
agent-pause-recording = Пауза записи
agent-recording = Идёт запись
agent-pause-unconfirmed = Пауза не подтверждена
agent-recording-unknown = Возможно, идёт запись
agent-mute-unconfirmed = Выключение микрофона не подтверждено
agent-unmute-unconfirmed = Включение микрофона не подтверждено
agent-hold-unconfirmed = Удержание не подтверждено
agent-recording-paused = Запись приостановлена
agent-consult = Консультация
agent-transfer = Перевести
agent-conference = Конференция
agent-complete-transfer = Завершить перевод
agent-end-consult = Завершить консультацию
agent-end = Завершить разговор
agent-end-contact = { $medium ->
    [voice] Завершить звонок
    [chat] Завершить чат
   *[other] Завершить
}
agent-colleague = Коллега
agent-consult-calling = Ожидание ответа
agent-consult-talking = Идёт консультация; клиент слышит музыку
agent-consult-writing = Идёт консультация
agent-consult-conference = В конференции с вами и клиентом

## Notes and disposition

agent-notes = Заметки
agent-notes-placeholder = Начните писать. Эти заметки видят и коллеги.
agent-notes-internal = Эти заметки видят коллеги, но не клиент.
agent-notes-saved = Сохранено
agent-notes-saving = Сохранение…
agent-notes-unsaved = Ещё не сохранено; текст есть в этом браузере
agent-notes-truncated = Заметки заполнены, поэтому конец удалён
agent-disposition = Результат обращения
agent-resolved = Вопрос закрыт
agent-complete = Готово
agent-complete-hint = Сначала завершите разговор

## Customer

agent-customer = Клиент
agent-phone = Телефон
agent-address = Адрес
agent-repeat-contact = Повторное обращение
agent-open-crm = Открыть в CRM
agent-crm-automatic = Открывать автоматически
agent-crm-page = Клиент в CRM
agent-crm-placeholder = Здесь откроется страница следующего клиента в CRM.
agent-history = История
agent-show-transcript = Показать переписку
agent-history-empty = Предыдущих обращений для показа нет.
agent-history-failed = Не удалось загрузить историю.
agent-history-more = Показать более ранние обращения ({ $count })
agent-loading = Загрузка…
agent-records-incomplete = На этой площадке есть не все записи, поэтому часть обращений может отсутствовать.
agent-you = Вы
agent-outcome = { $outcome ->
    [handled] Без результата
    [abandoned] Клиент не дождался
    [passed-out] Переведено на внешний номер
    [unreached] Не дозвонились
    [no-answer] Нет ответа
    [busy] Занято
    [wrong-number] Неверный номер
    [withdrawn] Отменено
    [discarded] Отброшено
    [redialled] Прервано, клиент перезвонил
   *[other] Не обработано
}

## Search and recent contacts

agent-search = Поиск клиентов
agent-search-label = Имя, номер или эл. почта
agent-search-submit = Найти
agent-search-audited = Поисковые запросы фиксируются в журнале аудита.
agent-search-short = Введите не менее { $count } букв или цифр.
agent-search-long = Запрос слишком длинный.
agent-search-results = Результаты
agent-search-empty = Обращения не найдены
agent-search-scope = Поиск охватывает закрытые обращения ваших и общих очередей.
agent-search-more = Более ранние обращения не показаны. По полному номеру или адресу поиск охватывает всю историю.
agent-recent = Мои последние обращения
agent-recent-empty = Обращений пока нет
agent-recent-empty-detail = Здесь появятся обращения, которые вы обработали.
agent-times-in = Часовой пояс: { $zone }
agent-call-customer = Позвонить: { $name }

## Queues and figures

agent-my-queues = Мои очереди
agent-in-queue = В очереди
agent-longest = Макс.
agent-more-queues = Других очередей: { $count }
agent-my-day = Мой день
agent-figure-handled = Обработано
agent-figure-aht = AHT
agent-figure-breaks = Перерывы, мин
agent-figure-csat = CSAT
agent-team-figure = команда { $value }
agent-figures-incomplete = На этой площадке есть не все записи, поэтому показатели могут быть занижены.

## Notices

agent-announcement = Объявление
agent-announcements = Объявления
agent-acknowledge = Прочитано
agent-dismiss = Закрыть
agent-no-offers = Обращения не поступают
agent-no-calls = Вызовы не поступают
agent-local-only = Только местные обращения
agent-block-off-duty = Операторы площадки «{ $site }» сняты со смены. Обращения будут поступать, когда она вернётся в работу.
agent-block-maintenance = Серверы площадки «{ $site }» на обслуживании. Ваша сессия перейдёт на другую площадку, как только такая будет работать, а вы завершите вызов.
agent-block-site-down = Ваша сессия на площадке «{ $site }», с которой у других площадок нет связи.
agent-block-site-returning = Ваша сессия на площадке «{ $site }», которая до возврата в работу принимает только свои обращения.
agent-block-no-quorum = Доступно слишком мало серверов центра, чтобы распределять обращения. Распределение возобновится автоматически.
agent-block-disconnected = У страницы нет связи ни с одной площадкой, она повторяет попытки.
agent-block-no-queues = Вас нет ни в одной очереди. Попросите супервизора добавить вас.
agent-block-no-capacity = Ваши настройки не разрешают ни одного канала. Попросите администратора изменить их.
agent-block-missed-offers = После пропущенных обращений все ваши каналы приостановлены. Возобновите хотя бы один.
agent-block-phone-drained = АТС площадки «{ $site }» на обслуживании. Чтобы принимать вызовы, выберите другой телефон в меню статуса.
agent-block-no-softphone = Софтфон не подключён. Разрешите доступ к микрофону или выберите другой телефон в меню статуса.
agent-site-down = Площадка «{ $site }» недоступна. Вы работаете через «{ $other }».
agent-site-returning = Площадка «{ $site }» восстановилась и скоро снова будет получать обращения.
agent-missed-offer = Вы пропустили обращение (RONA)
agent-medium-paused = Этот канал для вас приостановлен.
agent-resume-medium = { $medium ->
    [chat] Возобновить чаты
    [email] Возобновить письма
    [message] Возобновить сообщения
   *[other] Возобновить звонки
}
agent-reassigned-colleague = Вы были без связи с { $time }. Обращение теперь обрабатывает { $colleague }.
agent-reassigned-queue = Вы были без связи с { $time }. Обращение вернулось в очередь «{ $queue }».

## Dialogs

agent-dial = Набрать
agent-call = Позвонить
agent-number = Номер
agent-number-invalid = Введите номер телефона, например +380 44 123 45 67.
agent-queue = Очередь
agent-dial-queue-hint = В отчётах звонок будет учтён в этой очереди.
agent-schedule-callback = Запланировать звонок
agent-schedule = Запланировать
agent-date = Дата
agent-time = Время
agent-callback-routing = Обратный звонок поступит вам, а в ваше отсутствие — коллеге.
agent-callback-exists = Обратный звонок уже запланирован на { $time }. Новый на тот же номер заменит его.
agent-callback-past = Выберите время в будущем.
agent-callback-local = Время клиента: { $time } ({ $zone }).
agent-callback-hours = Часы звонков: { $hours }, { $days }.
agent-callback-note = Обратный звонок: { $time }
agent-callback-scheduled = Обратный звонок запланирован
agent-preview = Просмотр
agent-preview-call = Позвонить
agent-preview-skip = Пропустить
agent-campaign-call = Кампания { $campaign }, попытка { $attempt }
agent-attribute-campaign = Кампания
agent-attribute-attempt = Попытка
agent-attribute-consent = Согласие
agent-attribute-inbox = Ящик
agent-attribute-page = Страница
agent-attribute-customer = Клиент
agent-attribute-language = Язык
agent-attribute-requested_by = Источник
agent-attribute-abandoned_call = Потерянный звонок
agent-do-not-call = Больше не звонить
agent-do-not-call-effect = Кампании и операторы не смогут звонить на этот номер, пока не разрешит супервизор.
agent-do-not-call-reason = Просьба клиента
agent-do-not-call-late = Это обращение уже не назначено вам. Попросите супервизора добавить номер.
agent-do-not-call-done = Добавлен в стоп-лист
agent-my-phone = Мой телефон
agent-phone-scope = Действует, пока вы не уйдёте с линии.
agent-phone-in-use = Завершите звонок, прежде чем менять устройство.
agent-extension = Внутренний номер
agent-extension-hint = Оставьте пустым для своего обычного телефона.
agent-extension-invalid = Используйте до 64 латинских букв, цифр и знаков . _ + * # -
agent-site = Площадка
agent-home-site = Основная площадка
agent-answer-by-phone = Отвечать на звонки, поднимая трубку
agent-save = Сохранить
agent-target-search = Очередь, коллега или номер
agent-target-queues = Очереди
agent-target-agents = Коллеги
agent-target-external = Внешний номер
agent-target-waiting = В очереди: { $count }
agent-target-closed = Закрыта
agent-target-busy = Занят
agent-target-searching = Поиск…
agent-target-none = Совпадений нет.
agent-target-failed = Не удалось загрузить список.
agent-target-empty = Введите название или номер либо выберите из списка.
agent-target-several = Несколько совпадений. Уточните запрос или выберите из списка.
agent-target-changed = Список только что изменился. Проверьте и повторите.
agent-target-slow = Поиск занял много времени. Проверьте список и нажмите Enter ещё раз.

## Errors

agent-error-unknown = Ни одна площадка не ответила. Действие могло выполниться, поэтому проверьте, прежде чем повторять.
agent-error-not-loaded = Эта часть рабочего места не загрузилась. Обновите страницу: обращения и заметки сохранятся.
agent-error-too-late = Ни одна площадка не ответила вовремя. Действие не выполнено.
agent-error-stale-token = Это обращение уже не у вас.
agent-error-wrong-state = Текущее состояние обращения не допускает этого действия.
agent-error-unread-messages = Клиент написал ещё раз. Сначала прочитайте новое сообщение.
agent-error-agent-busy = Сначала завершите свои обращения.
agent-error-customer-busy = Этот клиент уже в очереди или в разговоре.
agent-error-cut-off = Это действие недоступно, пока площадка работает в автономном режиме.
agent-error-no-connector = АТС этой площадки недоступна.
agent-error-queue-closed = В это время очередь закрыта.
agent-error-outside-calling-hours = Выберите время в пределах часов звонков клиенту.
agent-error-channel-not-taken = Эта очередь не принимает обращения этого канала.
agent-error-not-permitted = Ваша роль не допускает этого действия.
agent-error-number-not-callable = Введите номер с кодом города или с + и кодом страны.
agent-error-needs-upgrade = Это действие недоступно, пока администратор не завершит обновление кластера.
agent-address-claimed = Этот адрес взят из формы или заголовка Reply-To, поэтому его история скрыта.
agent-park = Отложить
agent-inbox = Входящие
agent-error-conversation-taken = Эту переписку взял коллега, или в ней есть новое сообщение.
agent-identify = Назвать или связать клиента
agent-identify-name = Имя
agent-identify-link = Тот же клиент, что и
agent-identify-hint = Ищите по имени, телефону, почте или идентификатору. Сначала проверьте личность клиента: история, экспорт и стирание учитывают связь.
agent-identify-choose = Выберите клиента из результатов или очистите это поле.
agent-identify-matches = Найденные клиенты
agent-identify-unknown = В ваших очередях клиенты не найдены. Чтобы связать адрес или номер телефона, введите их полностью.
agent-identify-new = Предыдущих обращений нет
agent-identify-has-link = У этого обращения уже есть связь. Удалите её, чтобы выбрать другого клиента.
agent-linked = Связано
agent-linked-by = { $agent }, обращение { $contact }
agent-unlink = Удалить связь
agent-attribute-claimed_email = Почта (не подтверждена)
agent-sign-in = Вход
agent-signature-valid = Подтверждён сайтом
agent-signature-invalid = Не подтверждён: недействительный токен
agent-signature-expired = Не подтверждён: просроченный токен
agent-identify-save = Сохранить
agent-attribute-sender = Отправитель
agent-target-flows = Сценарии IVR и голосовая почта
agent-target-voicemail = Голосовая почта: { $name }
agent-target-returns = Вы остаётесь на линии
agent-flow-running = Абонент в сценарии { $flow }. Вы его не слышите, запись не ведётся. Возврат к разговору прервёт сценарий.
agent-flow-unavailable = Не удалось запустить сценарий { $flow }.
agent-flow-interrupted = Сценарий { $flow } не завершён. Проверьте результат, прежде чем повторять.
agent-flow-ended = Сценарий { $flow } завершился на шаге { $step }.
agent-attribute-exit_key = Выход из очереди клавишей
agent-do-not-call-marketing = Только рекламные звонки: звонки операторов и обратные звонки разрешены
agent-error-trunk-full = Все исходящие линии заняты. Попробуйте чуть позже.

## Status

agent-available = Доступний
agent-not-ready = Не готовий
agent-unreachable = Поза зв’язком
agent-offline = Офлайн
agent-connecting = З’єднання
agent-break = Перерва
agent-status-menu = Змінити статус
agent-status-label = Статус:
agent-status-after-contacts = Діятиме після поточних звернень
agent-status-next = Далі: { $status }
agent-go-available = Стати доступним
agent-go-online = Вийти на лінію
agent-go-offline = Піти з лінії
agent-connected-to = Підключено: { $site }
agent-reconnecting = Відновлення зв’язку…
agent-extension-number = Внутр. { $phone }
agent-cause-rona = Ви пропустили дзвінок (RONA).
agent-cause-phone-off = Ваш телефон недоступний.
agent-cause-other-call = Ваш телефон зайнятий іншим дзвінком.
agent-cause-logged-in = Ваш сеанс щойно розпочався.
agent-cause-set-by = Хто встановив статус: { $name }.
agent-cause-supervisor = Статус встановив супервізор.
agent-waiting = Очікування наступного звернення
agent-waiting-detail = Нове звернення з’явиться тут зі звуковим сигналом.
agent-enable-ring = Клацніть будь-де, щоб увімкнути сигнал.
agent-not-receiving = Ви не отримуєте звернень
agent-queue-unserved = У черзі «{ $queue }» чекають клієнти, а доступних операторів немає.
agent-offline-title = Ви не на лінії
agent-taken-over = Ваш сеанс перенесено
agent-taken-over-detail = Ви ввійшли з іншого браузера або з телефона.
agent-forced = Ваш сеанс завершено
agent-forced-by = Хто завершив сеанс: { $name }.
agent-forced-by-supervisor = Сеанс завершив супервізор.

## Interactions

agent-interactions = Звернення
agent-no-interactions = Активних звернень немає
agent-next-interaction = Вибрати наступне звернення
agent-previous-interaction = Вибрати попереднє звернення
agent-unknown-customer = Невідомий клієнт
agent-visitor = Відвідувач { $id }
agent-channel-voice = Вхідний дзвінок
agent-channel-callback = Зворотний дзвінок
agent-channel-outgoing = Вихідний дзвінок
agent-channel-chat = Чат
agent-channel-email = Ел. пошта
agent-channel-message = Повідомлення
agent-channel-voicemail = Голосова пошта
agent-voicemail-play = Відтворити
agent-voicemail-pause = Призупинити
agent-voicemail-call-back = Передзвонити
agent-voicemail-failed = Не вдалося завантажити запис.
agent-voicemail-retry = Спробувати ще раз
agent-ivr-flow = Сценарій IVR
agent-ivr-choices = Вибір в IVR
agent-consultation = Консультація
agent-state-offered = { $medium ->
    [voice] Новий дзвінок
    [chat] Новий чат
    [email] Новий лист
   *[other] Нове повідомлення
}
agent-state-connecting = З’єднання
agent-state-connected = { $medium ->
    [voice] У розмові
    [chat] У чаті
   *[other] В роботі
}
agent-state-held = На утриманні
agent-state-wrap-up = Постобробка
agent-waited = Очікування { $time }
agent-why-preferred = Ви — пріоритетний оператор цього клієнта.
agent-why-passed-on = Колега перевів звернення на вас.
agent-why-asked = Колега просить консультації щодо цього клієнта.
agent-why-callback = Клієнт очікує на зворотний дзвінок.
agent-redial-title = Повторний дзвінок, особу не підтверджено.
agent-redial-detail = З перерваним дзвінком збігається лише номер. Перевірте особу, перш ніж обговорювати нотатки.
agent-unverified = Не підтверджено
agent-notes-so-far = Попередні нотатки:
agent-offer-announcement = { $status }: { $customer }, { $queue }. Натисніть { $keys }, щоб відповісти.
agent-offer-timeout-call = Коли час мине, дзвінок повернеться в чергу як пропущений.
agent-offer-timeout-other = Якщо час спливе, звернення повернеться в чергу. Якщо у вас немає іншої роботи, цей канал для вас буде призупинено.
agent-layout-changed = Сторінка щойно змінилася. Перевірте й повторіть.

## Controls

agent-controls = Керування
agent-answer = Відповісти
agent-reply = Відповідь
agent-decline = Відхилити
agent-mute = Вимк. мікрофон
agent-unmute = Увімк. мікрофон
agent-muted = Мікрофон вимкнено
agent-hold = Утримати
agent-resume = Відновити
agent-keypad = Клавіатура
agent-keypad-digits = Надіслані сигнали
agent-keypad-not-sent = Сигнали не надіслано. Введіть їх ще раз.
agent-keypad-recipient = Отримувач: { $party }
agent-record = Записувати
agent-pause-recording = Пауза запису
agent-recording = Триває запис
agent-pause-unconfirmed = Паузу не підтверджено
agent-recording-unknown = Можливо, триває запис
agent-mute-unconfirmed = Вимкнення мікрофона не підтверджено
agent-unmute-unconfirmed = Увімкнення мікрофона не підтверджено
agent-hold-unconfirmed = Утримання не підтверджено
agent-recording-paused = Запис призупинено
agent-consult = Консультація
agent-transfer = Перевести
agent-conference = Конференція
agent-complete-transfer = Завершити переведення
agent-end-consult = Завершити консультацію
agent-end = Завершити розмову
agent-end-contact = { $medium ->
    [voice] Завершити дзвінок
    [chat] Завершити чат
   *[other] Завершити
}
agent-colleague = Колега
agent-consult-calling = Очікування відповіді
agent-consult-talking = Триває консультація; клієнт чує музику
agent-consult-writing = Триває консультація
agent-consult-conference = У конференції з вами та клієнтом

## Notes and disposition

agent-notes = Нотатки
agent-notes-placeholder = Почніть писати. Ці нотатки бачать і колеги.
agent-notes-internal = Ці нотатки бачать колеги, але не клієнт.
agent-notes-saved = Збережено
agent-notes-saving = Збереження…
agent-notes-unsaved = Ще не збережено; текст є в цьому браузері
agent-notes-truncated = Нотатки заповнено, тому кінець вилучено
agent-disposition = Результат звернення
agent-resolved = Питання закрито
agent-complete = Готово
agent-complete-hint = Спочатку завершіть розмову

## Customer

agent-customer = Клієнт
agent-phone = Телефон
agent-address = Адреса
agent-repeat-contact = Повторне звернення
agent-open-crm = Відкрити в CRM
agent-crm-automatic = Відкривати автоматично
agent-crm-page = Клієнт у CRM
agent-crm-placeholder = Тут відкриється сторінка наступного клієнта в CRM.
agent-history = Історія
agent-show-transcript = Показати листування
agent-history-empty = Попередніх звернень для показу немає.
agent-history-failed = Не вдалося завантажити історію.
agent-history-more = Показати давніші звернення ({ $count })
agent-loading = Завантаження…
agent-records-incomplete = На цьому майданчику є не всі записи, тому деяких звернень може бракувати.
agent-you = Ви
agent-outcome = { $outcome ->
    [handled] Без результату
    [abandoned] Клієнт не дочекався
    [passed-out] Переведено на зовнішній номер
    [unreached] Не додзвонилися
    [no-answer] Немає відповіді
    [busy] Зайнято
    [wrong-number] Неправильний номер
    [withdrawn] Скасовано
    [discarded] Відкинуто
    [redialled] Перервано, клієнт передзвонив
   *[other] Не оброблено
}

## Search and recent contacts

agent-search = Пошук клієнтів
agent-search-label = Ім’я, номер або ел. пошта
agent-search-submit = Знайти
agent-search-audited = Пошукові запити фіксуються в журналі аудиту.
agent-search-short = Введіть щонайменше { $count } літери або цифри.
agent-search-long = Запит задовгий.
agent-search-results = Результати
agent-search-empty = Звернень не знайдено
agent-search-scope = Пошук охоплює закриті звернення ваших і спільних черг.
agent-search-more = Давніші звернення не показано. За повним номером або адресою пошук охоплює всю історію.
agent-recent = Мої останні звернення
agent-recent-empty = Звернень ще немає
agent-recent-empty-detail = Тут з’являтимуться звернення, які ви обробили.
agent-times-in = Часовий пояс: { $zone }
agent-call-customer = Зателефонувати: { $name }

## Queues and figures

agent-my-queues = Мої черги
agent-in-queue = У черзі
agent-longest = Найдовше
agent-more-queues = Інших черг: { $count }
agent-my-day = Мій день
agent-figure-handled = Оброблено
agent-figure-aht = AHT
agent-figure-breaks = Перерви, хв
agent-figure-csat = CSAT
agent-team-figure = команда { $value }
agent-figures-incomplete = На цьому майданчику є не всі записи, тому показники можуть бути занижені.

## Notices

agent-announcement = Оголошення
agent-announcements = Оголошення
agent-acknowledge = Прочитано
agent-dismiss = Закрити
agent-no-offers = Звернення не надходять
agent-no-calls = Виклики не надходять
agent-local-only = Лише місцеві звернення
agent-block-off-duty = Операторів майданчика «{ $site }» знято зі зміни. Звернення надходитимуть, коли він повернеться в роботу.
agent-block-maintenance = Сервери майданчика «{ $site }» на обслуговуванні. Ваша сесія перейде на інший майданчик, щойно такий працюватиме, а ви завершите виклик.
agent-block-site-down = Ваша сесія на майданчику «{ $site }», з яким інші майданчики не мають зв’язку.
agent-block-site-returning = Ваша сесія на майданчику «{ $site }», який до повернення в роботу приймає лише власні звернення.
agent-block-no-quorum = Доступно замало серверів центру, щоб розподіляти звернення. Розподіл відновиться автоматично.
agent-block-disconnected = Сторінка не має зв’язку із жодним майданчиком і повторює спроби.
agent-block-no-queues = Вас немає в жодній черзі. Попросіть супервізора додати вас.
agent-block-no-capacity = Ваші налаштування не дозволяють жодного каналу. Попросіть адміністратора змінити їх.
agent-block-missed-offers = Після пропущених звернень усі ваші канали призупинено. Відновіть хоча б один.
agent-block-phone-drained = АТС майданчика «{ $site }» на обслуговуванні. Щоб приймати виклики, виберіть інший телефон у меню статусу.
agent-block-no-softphone = Софтфон не під’єднано. Дозвольте доступ до мікрофона або виберіть інший телефон у меню статусу.
agent-site-down = Майданчик «{ $site }» недоступний. Ви працюєте через «{ $other }».
agent-site-returning = Майданчик «{ $site }» відновився й незабаром знову отримуватиме звернення.
agent-missed-offer = Ви пропустили звернення (RONA)
agent-medium-paused = Цей канал для вас призупинено.
agent-resume-medium = { $medium ->
    [chat] Відновити чати
    [email] Відновити листи
    [message] Відновити повідомлення
   *[other] Відновити дзвінки
}
agent-reassigned-colleague = Ви були поза зв’язком з { $time }. Звернення тепер обробляє { $colleague }.
agent-reassigned-queue = Ви були поза зв’язком з { $time }. Звернення повернулося в чергу «{ $queue }».

## Dialogs

agent-dial = Набрати
agent-call = Зателефонувати
agent-number = Номер
agent-number-invalid = Введіть номер телефону, наприклад +380 44 123 45 67.
agent-queue = Черга
agent-dial-queue-hint = У звітах дзвінок буде зараховано до цієї черги.
agent-schedule-callback = Запланувати дзвінок
agent-schedule = Запланувати
agent-date = Дата
agent-time = Час
agent-callback-routing = Зворотний дзвінок надійде вам, а за вашої відсутності — колезі.
agent-callback-exists = Зворотний дзвінок уже заплановано на { $time }. Новий на той самий номер замінить його.
agent-callback-past = Виберіть час у майбутньому.
agent-callback-local = Час клієнта: { $time } ({ $zone }).
agent-callback-hours = Години дзвінків: { $hours }, { $days }.
agent-callback-note = Зворотний дзвінок: { $time }
agent-callback-scheduled = Зворотний дзвінок заплановано
agent-preview = Перегляд
agent-preview-call = Зателефонувати
agent-preview-skip = Пропустити
agent-campaign-call = Кампанія { $campaign }, спроба { $attempt }
agent-attribute-campaign = Кампанія
agent-attribute-attempt = Спроба
agent-attribute-consent = Згода
agent-attribute-inbox = Скринька
agent-attribute-page = Сторінка
agent-attribute-customer = Клієнт
agent-attribute-language = Мова
agent-attribute-requested_by = Джерело
agent-attribute-abandoned_call = Втрачений дзвінок
agent-do-not-call = Більше не телефонувати
agent-do-not-call-effect = Кампанії та оператори не зможуть телефонувати на цей номер, доки не дозволить супервізор.
agent-do-not-call-reason = Прохання клієнта
agent-do-not-call-late = Це звернення вже не призначено вам. Попросіть супервізора додати номер.
agent-do-not-call-done = Додано до стоп-листа
agent-my-phone = Мій телефон
agent-phone-scope = Діє, доки ви не підете з лінії.
agent-phone-in-use = Завершіть дзвінок, перш ніж змінювати пристрій.
agent-extension = Внутрішній номер
agent-extension-hint = Залиште порожнім для свого звичайного телефона.
agent-extension-invalid = Використовуйте до 64 латинських літер, цифр і знаків . _ + * # -
agent-site = Майданчик
agent-home-site = Основний майданчик
agent-answer-by-phone = Відповідати на дзвінки, піднімаючи слухавку
agent-save = Зберегти
agent-target-search = Черга, колега або номер
agent-target-queues = Черги
agent-target-agents = Колеги
agent-target-external = Зовнішній номер
agent-target-waiting = У черзі: { $count }
agent-target-closed = Зачинено
agent-target-busy = Зайнятий
agent-target-searching = Пошук…
agent-target-none = Збігів немає.
agent-target-failed = Не вдалося завантажити список.
agent-target-empty = Введіть назву чи номер або виберіть зі списку.
agent-target-several = Кілька збігів. Уточніть запит або виберіть зі списку.
agent-target-changed = Список щойно змінився. Перевірте й повторіть.
agent-target-slow = Пошук тривав довго. Перевірте список і натисніть Enter ще раз.

## Errors

agent-error-unknown = Жоден майданчик не відповів. Дію могло бути виконано, тож перевірте, перш ніж повторювати.
agent-error-not-loaded = Ця частина робочого місця не завантажилася. Оновіть сторінку: звернення та нотатки збережуться.
agent-error-too-late = Жоден майданчик не відповів вчасно. Дію не виконано.
agent-error-stale-token = Це звернення вже не у вас.
agent-error-wrong-state = Поточний стан звернення не дозволяє цієї дії.
agent-error-unread-messages = Клієнт написав ще раз. Спочатку прочитайте нове повідомлення.
agent-error-agent-busy = Спочатку завершіть свої звернення.
agent-error-customer-busy = Цей клієнт уже в черзі або в розмові.
agent-error-cut-off = Ця дія недоступна, доки майданчик працює в автономному режимі.
agent-error-no-connector = АТС цього майданчика недоступна.
agent-error-queue-closed = У цей час черга зачинена.
agent-error-outside-calling-hours = Виберіть час у межах годин дзвінків клієнту.
agent-error-channel-not-taken = Ця черга не приймає звернень цього каналу.
agent-error-not-permitted = Ваша роль не дозволяє цієї дії.
agent-error-number-not-callable = Введіть номер із кодом міста або з + і кодом країни.
agent-error-needs-upgrade = Ця дія недоступна, доки адміністратор не завершить оновлення кластера.
agent-address-claimed = Цю адресу взято з форми або заголовка Reply-To, тому її історію приховано.
agent-park = Відкласти
agent-inbox = Вхідні
agent-error-conversation-taken = Це листування взяв колега, або в ньому є нове повідомлення.
agent-identify = Назвати або пов’язати клієнта
agent-identify-name = Ім’я
agent-identify-link = Той самий клієнт, що й
agent-identify-hint = Шукайте за ім’ям, телефоном, поштою або ідентифікатором. Спершу перевірте особу клієнта: історія, експорт і стирання враховують зв’язок.
agent-identify-choose = Виберіть клієнта з результатів або очистьте це поле.
agent-identify-matches = Знайдені клієнти
agent-identify-unknown = У ваших чергах клієнтів не знайдено. Щоб пов’язати адресу або номер телефону, введіть їх повністю.
agent-identify-new = Попередніх звернень немає
agent-identify-has-link = Це звернення вже має зв’язок. Видаліть його, щоб вибрати іншого клієнта.
agent-linked = Пов’язано
agent-linked-by = { $agent }, звернення { $contact }
agent-unlink = Видалити зв’язок
agent-attribute-claimed_email = Пошта (не підтверджено)
agent-sign-in = Вхід
agent-signature-valid = Підтверджено сайтом
agent-signature-invalid = Не підтверджено: недійсний токен
agent-signature-expired = Не підтверджено: прострочений токен
agent-identify-save = Зберегти
agent-attribute-sender = Відправник
agent-target-flows = Сценарії IVR і голосова пошта
agent-target-voicemail = Голосова пошта: { $name }
agent-target-returns = Ви залишаєтеся на лінії
agent-flow-running = Абонент у сценарії { $flow }. Ви його не чуєте, запис не ведеться. Повернення до розмови перерве сценарій.
agent-flow-unavailable = Не вдалося запустити сценарій { $flow }.
agent-flow-interrupted = Сценарій { $flow } не завершено. Перевірте результат, перш ніж повторювати.
agent-flow-ended = Сценарій { $flow } завершився на кроці { $step }.
agent-attribute-exit_key = Вихід із черги клавішею
agent-do-not-call-marketing = Лише рекламні дзвінки: дзвінки операторів і зворотні дзвінки дозволено
agent-error-trunk-full = Усі вихідні лінії зайняті. Спробуйте трохи пізніше.

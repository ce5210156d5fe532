## Kinds

config-kind-agent = Оператор
config-kind-break = Причина перерви
config-kind-calendar = Календар
config-kind-disposition = Результат звернення
config-kind-script = Скрипт
config-kind-flow = IVR-сценарій
config-kind-principal = Користувач
config-kind-queue = Черга
config-kind-skill = Навичка
config-kinds-agent = оператори
config-kinds-break = причини перерв
config-kinds-calendar = години роботи та свята
config-kinds-disposition = результати звернень
config-kinds-script = скрипти розмов
config-kinds-flow = IVR-сценарії
config-kinds-principal = ролі й облікові записи
config-kinds-queue = черги
config-kinds-skill = навички
config-title-agent = Оператори
config-title-break = Причини перерв
config-title-calendar = Години роботи та свята
config-title-disposition = Результати звернень
config-title-script = Скрипти розмов
config-title-flow = IVR-сценарії
config-title-principal = Ролі й облікові записи
config-title-queue = Черги
config-title-skill = Навички

## Lists and editors

config-about-break = Оператор вибирає причину, коли не готовий
config-about-calendar = Черга працює за календарем, вибраним у її налаштуваннях
config-about-disposition = Оператор вибирає результат, завершуючи звернення
config-about-script = Що оператори кажуть і записують, крок за кроком
config-about-flow = Меню й самообслуговування, однакові на всіх майданчиках
config-about-queue = Канали, цілі й маршрутизація
config-about-skill = Оператори мають їх, а черги можуть їх вимагати
config-add-break = Додати причину
config-add-calendar = Додати календар
config-add-disposition = Додати результат
config-add-script = Додати скрипт
config-add-flow = Додати сценарій
config-add-queue = Додати чергу
config-add-skill = Додати навичку
config-delete-break = Видалити причину
config-delete-calendar = Видалити календар
config-delete-disposition = Видалити результат
config-delete-script = Видалити скрипт
config-delete-flow = Видалити сценарій
config-delete-queue = Видалити чергу
config-delete-skill = Видалити навичку
config-empty-break = Причин перерв ще немає
config-empty-calendar = Календарів ще немає, тому всі черги працюють цілодобово
config-empty-disposition = Результатів звернень ще немає
config-empty-script = Скриптів ще немає
config-empty-flow = Сценаріїв ще немає
config-empty-queue = Черг ще немає
config-empty-skill = Навичок ще немає
config-filter = Фільтр за назвою
config-no-matches = За фільтром нічого не знайдено
config-read-only = Лише перегляд: { $kinds }
config-file-owned = Ними керує centre.toml, і наступне застосування файлу скасувало б зміну, зроблену тут. Адміністратор може передати їх вебзастосунку.
config-needs-admin = Для змін потрібна роль адміністратора.
config-needs-supervisor = Для змін потрібна роль супервізора, яку надає адміністратор.
config-id-hint = Згодом змінити не можна
config-unsaved = Є зміни
config-discard = Відкинути
config-remove-named = Вилучити: { $name }
config-none = Немає
config-yes = Так
config-no = Ні

## Fields and values

config-field-auto-answer = Відповідати автоматично
config-field-call-back-abandoned = Передзвонювати за втраченими дзвінками
config-call-back-abandoned-hint = Потрібен канал зворотних дзвінків.
config-field-calendar = Години роботи
config-field-channels = Канали
config-field-closed = У неробочий час
config-field-holidays = Свято
config-field-home-site = Майданчик
config-field-id = Ідентифікатор
config-field-key = Клавіша телефону
config-field-length-max = Максимум у черзі
config-field-name = Назва
config-field-offer-timeout = Час виклику
config-field-only = Обмеження доступу
config-field-overflow = У разі переповнення
config-field-empty = Коли немає операторів на зміні
config-field-ring-all = Операторів в одночасному виклику
config-field-greeting = Привітання
config-field-music = Музика очікування
config-field-periodic-announcement = Періодичне оголошення
config-field-interval = Інтервал
config-field-phone = Телефон
config-field-queues = Черги
config-field-roles = Ролі
config-field-site = Майданчик
config-field-softphone = Софтфон
config-field-strategy = Вибір оператора
config-field-target-percent = Цільовий рівень сервісу
config-field-target-within = Поріг відповіді
config-field-teams = Команди
config-field-time-zone = Часовий пояс
config-field-wait-max = Найдовше очікування
config-field-web-owned = Керує вебзастосунок
config-field-resolves = Закриває питання
config-field-work = Робочий час
config-field-wrap-up = Постобробка
config-row-capacity = Одночасних звернень: { $name }
config-row-name = Назва ({ $language })
config-row-queue = Черга { $name }
config-row-skill = Навичка { $name }
config-row-special = Години роботи { $date }
config-in-percent = { $label } (%)
config-thresholds = Пороги рівня сервісу за каналами
config-thresholds-hint = Типово чати мають поріг дзвінків, повідомлення й голосова пошта — 4 години, а електронна пошта — 24 години.
config-threshold-chat = Поріг для чатів
config-threshold-message = Поріг для повідомлень і голосової пошти
config-threshold-email = Поріг для електронної пошти
config-in-hours = { $label } (год)
config-in-seconds = { $label } (с)
config-field-recording = Запис дзвінків
config-recording-share = Частка дзвінків для запису (%)
config-recording-keep = Строк зберігання (днів)
config-recording-hint = Якщо 0, оператори вмикають запис вручну. Порожня частка вимикає запис, а наявні записи зберігаються безстроково.
config-recording-summary = { $share }% дзвінків, зберігання: { $keep }
config-priority = Пріоритет { $number }
config-level = Рівень { $number }
config-not-assigned = Не призначено
config-channel-callback = Зворотний дзвінок
config-channel-chat = Чат
config-channel-email = Е-пошта
config-channel-message = Повідомлення
config-channel-voice = Голос
config-role-admin = Адміністратор
config-role-gateway = Шлюз
config-role-ingress = Джерело звернень
config-role-listener = Прослуховування записів
config-role-operator = Інженер з експлуатації
config-role-supervisor = Супервізор
config-role-viewer = Спостерігач
config-role-wallboard = Табло

## Queues

config-strategy-least-occupied = Найменш зайнятий
config-strategy-longest-idle = Найдовше вільний
config-strategy-most-skilled = Найкваліфікованіший
config-strategy-round-robin = По колу
config-treatment-callback = Передзвонити
config-treatment-queue = Передати в чергу { $name }
config-treatment-reject = Відхилити
config-always-open = Цілодобово
config-no-limit = Без обмеження
config-target = { $percent }% за { $time }
config-routing = Маршрутизація
config-limits = Обмеження й переповнення
config-keep-waiting = Залишити в черзі
config-pbx-music = Типова для АТС
config-prompt-every = { $prompt }, інтервал { $interval }
config-no-prompts = Завантажте аудіо в розділі «Аудіоповідомлення», щоб вибрати його тут.
config-prompts-unavailable = Не вдалося завантажити аудіоповідомлення. Оновіть сторінку.
config-skills-required = Мінімальні рівні
config-required-by = Потрібна в чергах
config-skills-first-step = Для першого кроку

## Hours and holidays

config-weekly = Тижневий графік
config-closed = Зачинено
config-copy-monday = Понеділок на всі будні
config-hours-hint = Наприклад, 9-13, 14-18. Уся доба: 0-24, ніч: 22-6.
config-hours-invalid = Введіть години, як-от 09:00-18:00, або лишіть поле порожнім для вихідного.
config-title-holiday = Свята
config-title-special = Особливі дні
config-hint-holiday = Зачинено весь день
config-hint-special = Замість графіка
config-add-holiday = Додати свято
config-add-special = Додати день
config-date-holiday = Свято { $number }
config-date-special = Особливий день { $number }
config-hours-special = Години особливого дня { $number }
config-date-missing = Укажіть дату для цих годин.
config-date-twice = Ця дата вже є в списку.
config-next-holiday = Найближче свято
config-more-holidays = і ще { $count }
config-unused = Не використовується
config-fixed-periods = Фіксовані періоди до { $date }
config-replaces-periods = Цей календар складається з фіксованих періодів. Збереження форми замінить їх тижневим графіком.

## Codes

config-translations = Переклади
config-translations-hint = Необов’язково
config-key-hint = Від 1 до 4 цифр, що вибирають код на телефоні. Необов’язково.
config-all-queues = Усі черги
config-queues-hint = Усі, якщо не вказано

## Review

config-review = Переглянути зміни
config-review-hint = До застосування нічого не зміниться.
config-plan = Заплановані зміни
config-setting = Параметр
config-current = Зараз
config-becomes = стане
config-new = Буде
config-change = Зміна
config-change-added = Додано
config-change-changed = Змінено
config-change-removed = Вилучено
config-more-objects = Інших об’єктів, що зміняться: { $count }
config-effect-arrivals = Нові звернення в черзі { $name } відтепер: { $action }.
config-effect-opens = Черга { $name } знову приймає звернення.
config-effect-staffing = Операторів у системі в черзі { $name }: зараз { $before }, буде { $after }.
config-reason = Причина (обов’язково)
config-reason-hint = Записується в журнал аудиту з вашим ім’ям і часом.
config-reason-missing = Укажіть причину.
config-merged = Поки ви редагували, це змінив інший користувач. Тепер план застосовує ваші правки до його версії. Перегляньте план перед застосуванням.
config-interrupted = Кластер підтвердив не всі зміни. Підтверджено: { $done } з { $count }. План містить решту: застосуйте ще раз, щоб завершити. Жодна зміна не застосовується двічі.
config-no-conflicts = Конфліктів немає
config-back = Назад
config-apply = { $count ->
    [one] Застосувати { $count } зміну
    [few] Застосувати { $count } зміни
   *[other] Застосувати { $count } змін
}
config-applied = { $count ->
    [one] Застосовано { $count } зміну
    [few] Застосовано { $count } зміни
   *[other] Застосовано { $count } змін
}
config-no-changes = Змінювати нічого
config-rejected = Ці зміни неможливо застосувати
config-unchanged = Нічого не змінено.

## Import

config-import = Імпорт працівників
config-import-help = Кожен рядок додає працівника або оновлює працівника з таким логіном. Порожні клітинки не змінюють значень; нікого не буде вилучено.
config-import-template = Завантажити шаблон
config-import-file = Файл CSV або книга
config-import-hint = Стовпці: логін, ПІБ, майданчик, черги, навички, команди, телефон, ролі.
config-import-too-large = Файл більший за { $megabytes } МБ. Поділіть його.
config-import-unreadable = Не вдалося прочитати файл. Виберіть його ще раз.
config-import-bad-rows = Нічого не імпортовано. Виправте ці рядки й виберіть файл ще раз.
config-import-row = Рядок
config-import-error = Помилка
config-import-people = Працівників у файлі: { $count }
config-import-ignored = Ці стовпці не імпортуються: { $columns }.
config-import-privileged = Ці працівники отримають права керувати кластером: { $grants }. Для тих, хто лише приймає дзвінки, пишіть «agent».

## Ownership and export

config-ownership = Хто чим керує
config-ownership-help = Кожен тип редагується в одному місці
config-kind = Тип
config-count = Об’єктів
config-owner = Керує
config-owner-file = centre.toml
config-owner-web = Вебзастосунок
config-hand-to-file = Передати файлу
config-hand-to-web = Передати вебзастосунку
config-hand-to-file-effect = Форми стануть доступні лише для перегляду. Експортуйте конфігурацію перед наступним застосуванням файлу, інакше воно скасує зміни, зроблені тут.
config-hand-to-web-effect = Форми можна буде редагувати, а quorumcall apply ігноруватиме ці об’єкти у файлі.
config-change-owner = Передати
config-owner-changed = Керування передано
config-owner-needs-admin = Передавати керування може лише адміністратор.
config-owner-needs-upgrade = Редагування у вебзастосунку стане доступним після завершення оновлення кластера.
config-always-file = Параметри майданчиків і більшість налаштувань задають у centre.toml.
config-export = Експорт
config-export-help = Збережіть поточну конфігурацію разом зі зробленими тут змінами в системі контролю версій. Файл не містить паролів і ключів.
config-download = Завантажити centre.toml
config-export-command = Те саме в командному рядку:

## Canned replies

config-canned-add = Додати шаблон
config-canned-copy = Скопіювати шаблони іншої черги
config-canned-hint = Оператори вставляють ці тексти в чати й листи. { $customer } і { $agent } замінюються іменами.
config-canned-invalid = Дозволено лише літери, цифри, - і _.
config-canned-row = Шаблон відповіді { $name }
config-canned-shortcut = Скорочення { $number }
config-canned-text = Текст { $number }
config-canned-title = Шаблони відповідей
config-canned-too-long = Текст задовгий. Ліміт — 4000 байтів.
config-canned-twice = Це скорочення вже має інший шаблон.
config-import-meaning-login = Логін
config-import-meaning-name = Повне ім’я
config-import-meaning-first-name = Ім’я
config-import-meaning-last-name = Прізвище
config-import-meaning-site = Майданчик
config-import-meaning-queues = Черги
config-import-meaning-skills = Навички
config-import-meaning-teams = Команди
config-import-meaning-phone = Телефон
config-import-meaning-roles = Ролі
config-kind-channel = Канал
config-kinds-channel = канали
config-delete-channel = Видалити канал
config-title-all = Усі типи
config-hand-all = Розблокувати все
config-field-pick = Дозволити операторам брати листування зі «Вхідних»
config-treatment-flow = Перейти до сценарію { $name }
config-treatment-voicemail = Записати голосове повідомлення для { $name }
config-exit-keys = Клавіші під час очікування
config-exit-keys-hint = Оголосіть їх у повідомленні
config-exit-key = Клавіша телефона
config-exit-target = Призначення
config-exit-key-repeated = Клавіша може мати лише одне призначення.
config-field-survey = Запитання опитування
config-field-survey-csat = Запитання опитування (1–5)
config-field-survey-nps = Запитання опитування (0–10)
config-exit-key-add = Додати клавішу

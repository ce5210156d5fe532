## Frame

admin-sections = Адміністрування
admin-section-people = Люди
admin-section-queues = Черги
admin-section-skills = Навички
admin-section-hours = Графіки та свята
admin-section-scripts = Скрипти
admin-section-flows = IVR-сценарії
admin-section-prompts = Аудіоповідомлення
admin-section-codes = Коди
admin-section-keys = Ключі
admin-section-webhooks = Вебхуки
admin-section-audit = Журнал аудиту
admin-section-erasure = Видалення даних
admin-section-backups = Резервні копії
admin-section-configuration = Конфігурація
admin-export = Експортувати конфігурацію
admin-last-change = Остання зміна: { $time } · { $user }

## Shared

admin-setting = Параметр
admin-before = Було
admin-after = Стане
admin-added = Додано
admin-edited = Змінено
admin-all = Усі
admin-none = Немає
admin-add = Додати
admin-id = Ідентифікатор
admin-name = Ім’я
admin-key-name = Назва
admin-actions = Дії
admin-review = Переглянути зміни
admin-discard = Відкинути
admin-copy = Копіювати
admin-copied = Скопійовано
admin-copy-failed = Браузер заборонив доступ до буфера обміну. Скопіюйте виділений текст вручну.
admin-link-local = Посилання працюють лише на цій машині. Щоб запросити колег, спочатку перезапустіть: quorumcall serve --domain YOUR-DOMAIN
admin-shown-once = Це показано лише один раз. Збережіть, перш ніж закрити вікно.
admin-secret-lost = Зміну застосовано, але відповідь із секретом втрачено. Створіть новий секрет.
admin-change-filters = Змініть фільтри, щоб побачити більше.
admin-remove-named = Вилучити { $name }
admin-choose-or-create = Виберіть зі списку або введіть нову назву.
admin-name-unusable = Введіть назву, що містить хоча б одну літеру або цифру.
admin-already-listed = Це вже є у списку.
admin-queue = Черга
admin-queues = Черги
admin-skill = Навичка
admin-skills = Навички
admin-team = Команда
admin-teams = Команди
admin-site = Майданчик
admin-sites = Майданчики
admin-role = Роль
admin-roles = Ролі
admin-add-queue = Додати чергу
admin-add-skill = Додати навичку
admin-add-team = Додати команду
admin-add-site = Додати майданчик

## Roles

admin-role-agent = Оператор
admin-role-admin = Адміністратор
admin-role-supervisor = Супервізор
admin-role-operator = Інженер кластера
admin-role-listener = Прослуховування записів
admin-role-viewer = Спостерігач
admin-role-ingress = Джерело звернень
admin-role-gateway = Шлюз
admin-role-wallboard = Табло
admin-role-admin-hint = Керує ролями, обліковими записами, ключами й налаштуваннями
admin-role-supervisor-hint = Керує операторами, чергами, графіками й кодами
admin-role-operator-hint = Керує майданчиками, аварійним перемиканням і навчаннями, переводить операторів
admin-role-listener-hint = Прослуховує записи розмов
admin-role-viewer-hint = Переглядає панелі, звіти, звернення, а без обмеження доступу — і журнал аудиту
admin-role-ingress-hint = Ставить звернення в чергу
admin-role-wallboard-hint = Бачить статистику й стани операторів, але не дані клієнтів

## People

admin-person = Людина
admin-filter-by-name = Фільтр за іменем
admin-status = Обліковий запис
admin-account = Обліковий запис
admin-status-active = Активний
admin-status-invited = Запрошено
admin-status-no-password = Без пароля
admin-status-deactivated = Деактивовано
admin-no-people = Нікого не знайдено
admin-people-count = { $count ->
    [one] { $count } людина
    [few] { $count } людини
   *[other] { $count } людей
}
admin-people-shown = Людей: { $shown } із { $count }
admin-select-named = Вибрати: { $name }
admin-select-all = Вибрати всіх
admin-select-none = Скасувати вибір
admin-selected = Вибрано: { $count }
admin-import = Імпорт CSV
admin-add-person = Додати людину
admin-remove-person = Видалити людину
admin-remove-people = Видалити людей
admin-tab-profile = Профіль
admin-tab-access = Доступ
admin-tab-history = Історія змін
admin-signed-in = Вхід: { $time }
admin-display-name = Ім’я та прізвище
admin-home-site = Основний майданчик
admin-login = Логін
admin-login-hint = Згодом змінити не можна.
admin-login-invalid = Використовуйте малі латинські літери, цифри, крапки, дефіси й підкреслення. Почніть із літери або цифри.
admin-login-taken = Це значення вже зайняте. Виберіть інше.
admin-is-agent = Обробляє звернення як оператор
admin-role-needed = Надайте цій людині роль або зробіть її оператором.
admin-queues-hint = Пріоритет 1 — найвищий
admin-skills-hint = Рівень від 1 до 10
admin-priority = Пріоритет { $level }
admin-level = Рівень { $level }
admin-queue-grade = Пріоритет
admin-skill-grade = Рівень
admin-level-of-queue = Пріоритет: { $name }
admin-level-of-skill = Рівень: { $name }
admin-channels = Канали
admin-phone = Внутрішній номер
admin-softphone = Приймає дзвінки у браузері (софтфон)
admin-chats = Одночасних чатів
admin-scope = Область доступу
admin-scope-hint = Обмежує ролі цими командами, чергами й майданчиками. Якщо списки порожні, ролі діють на весь центр.
admin-unsaved = { $count ->
    [one] { $count } зміна
    [few] { $count } зміни
   *[other] { $count } змін
}
admin-applies-from-next-contact = Зміни маршрутизації діють із наступного звернення. На поточні звернення вони не впливають.
admin-no-history = За останні { $days } днів змін немає
admin-open-in-audit = Відкрити в журналі аудиту
admin-bulk-actions = Дії
admin-edit-several = Змінити вибраних
admin-operation = Зміна
admin-assign-queue = Додати до черги
admin-remove-queue = Вилучити з черги
admin-assign-skill = Призначити навичку
admin-remove-skill = Вилучити навичку
admin-assign-team = Додати до команди
admin-remove-team = Вилучити з команди
admin-assign-site = Перевести на майданчик
admin-assign-role = Надати роль
admin-remove-role = Відкликати роль
admin-nobody-affected = Для вибраних людей це нічого не змінює.

## Accounts

admin-password-set = Пароль задано
admin-invited-until = Запрошення діє до
admin-open-sessions = Активних сеансів
admin-skipped = Пропущено
admin-and-more = { $names } і ще { $count }
admin-invite = Створити запрошення
admin-invite-effect = Кожна людина отримає посилання, щоб задати пароль або прив’язати єдиний вхід. Посилання одноразове, діє три дні й замінює попередні.
admin-reset = Скинути пароль
admin-reset-effect = Поточний пароль перестане діяти, а його сеанси завершаться. Ви отримаєте посилання для нового пароля.
admin-deactivate = Деактивувати
admin-deactivate-effect = Сеанси одразу завершаться, а паролі, ключі й сертифікати буде відкликано. Черги, ролі та історія збережуться.
admin-deactivate-done = Деактивовано облікових записів: { $count }
admin-unbind = Скинути прив’язку SSO
admin-unbind-effect = Сеанси єдиного входу завершаться, а обліковий запис можна буде прив’язати знову: під час наступного входу з цим іменем або, якщо запис захищено, за паролем чи запрошенням. Щоб повністю припинити доступ, деактивуйте обліковий запис.
admin-unbind-done = Скинуто прив’язок SSO: { $count }
admin-sso-identity = Користувач SSO
admin-sso-bound = SSO прив’язано
admin-reactivate = Активувати знову
admin-reactivate-effect = Єдиний вхід знову працюватиме. Відкликані облікові дані не відновлюються: створіть запрошення для нового пароля.
admin-reactivate-done = Активовано облікових записів: { $count }
admin-invitations-created = { $count ->
    [one] Створено { $count } запрошення
    [few] Створено { $count } запрошення
   *[other] Створено { $count } запрошень
}
admin-invitation-link = Посилання-запрошення
admin-invitation-usage = Надішліть посилання приватним каналом; отримувач — { $name }. Задати пароль зможе будь-хто, хто його має.
admin-invitations-usage = Надішліть кожному його посилання приватним каналом, а потім видаліть файл.
admin-download-links = Завантажити посилання

## Keys

admin-api-key = Ключ API
admin-api-keys = Ключі API
admin-api-keys-hint = Для інтеграцій. Ключ має ролі свого облікового запису.
admin-no-api-keys = Ключів API немає
admin-wallboard-keys = Ключі табло
admin-wallboard-keys-hint = Для екранів, що показують статистику без входу.
admin-no-wallboard-keys = Ключів табло немає
admin-create-key = Створити ключ API
admin-create-wallboard-key = Створити ключ табло
admin-add-service-account = Додати службовий обліковий запис
admin-edit-service-account = Змінити службовий обліковий запис
admin-service-accounts = Службові облікові записи
admin-service-accounts-hint = Кожній інтеграції — окремий обліковий запис.
admin-no-service-accounts = Службових облікових записів немає
admin-remove-service-account-effect = Ключі й сертифікати облікового запису одразу перестануть діяти.
admin-edit = Змінити
admin-edit-named = Змінити { $name }
admin-remove = Вилучити
admin-choose-role = Виберіть принаймні одну роль.
admin-key-name-hint = Що використовує ключ, наприклад «Імпорт із CRM».
admin-wallboard-name-hint = Де розташований екран, наприклад «Другий поверх».
admin-key-name-invalid = Введіть назву завдовжки до 200 байтів.
admin-validity = Термін дії
admin-days = { $days } днів
admin-until-revoked = До відкликання
admin-created = Створено
admin-expires = Діє до
admin-expired = Прострочено
admin-key-effect = Власник ключа зможе діяти з такими ролями: { $roles }.
admin-wallboard-key-effect = Ключ дає доступ до статистики та станів операторів, але не до даних клієнтів.
admin-key-created = Ключ створено
admin-key-usage = Передавайте ключ у заголовку «Authorization: Bearer KEY».
admin-wallboard-link = Посилання на табло
admin-wallboard-usage = Відкрийте це посилання один раз у браузері екрана. Браузер запам’ятає ключ.
admin-revoke = Відкликати
admin-revoke-named = Відкликати { $name }
admin-revoke-key = Відкликати ключ
admin-revoke-effect = Ключ одразу перестане діяти. Скасувати це неможливо.
admin-key-revoked = Ключ відкликано
admin-ssh-keys = Ключі SSH
admin-ssh-keys-hint = Для консолі: «ssh noc@SITE». Один раз виконайте «sudo quorumcall ssh set-up» на кожному майданчику.
admin-no-ssh-keys = Ключів SSH немає
admin-add-ssh-key = Додати ключ SSH
admin-ssh-public-key = Відкритий ключ
admin-ssh-public-key-hint = Вміст файлу .pub, наприклад ~/.ssh/id_ed25519.pub. Його коментар стане назвою ключа.
admin-ssh-fingerprint = Відбиток
admin-ssh-choose-account = Виберіть обліковий запис, до якого входитиме ключ.
admin-ssh-key-private = Це приватний ключ, який має лишатися таємним. Його не надіслано. Вставте вміст його файлу .pub.
admin-ssh-key-effect = Власник ключа зможе входити як { $principal } з такими ролями: { $roles }.
admin-ssh-key-taken = Ключ уже зареєстровано для { $principal }. Ту реєстрацію буде замінено.
admin-ssh-key-added = Ключ SSH додано
admin-ssh-revoke-effect = Ключ перестане діяти, а його сеанси одразу завершаться.

## Webhooks

admin-webhook = Вебхук
admin-webhooks-hint = Вебхуки доставляють у ваші системи підписані події звернень і операторів.
admin-no-webhooks = Вебхуків немає
admin-no-webhooks-hint = Додайте вебхук, щоб, наприклад, сповіщати CRM про завершені звернення.
admin-add-webhook = Додати вебхук
admin-save-webhook = Зберегти вебхук
admin-webhook-saved = Вебхук збережено
admin-remove-webhook = Видалити вебхук
admin-remove-webhook-effect = Події, що ще очікують, не буде доставлено.
admin-webhook-removed = Вебхук видалено
admin-webhook-effect = Шлюз надішле отримувачу тестову подію. Результат буде у списку.
admin-webhook-changed = Хтось інший змінив цей вебхук, відколи ви його відкрили. План показує, які поточні значення ви заміните.
admin-url = URL
admin-url-invalid = Введіть повну адресу, наприклад https://crm.example/hook.
admin-url-needs-https = Використайте HTTPS або дозвольте нижче приватну адресу отримувача.
admin-addresses = Дозволені приватні адреси
admin-addresses-hint = Потрібні лише для отримувача у приватній мережі.
admin-addresses-invalid = Введіть IP-адреси через кому, наприклад 10.0.0.5.
admin-events = Події
admin-events-default = Усі, крім оцінювання якості
admin-events-hint = Усі, крім оцінювання якості, якщо нічого не вибрано
admin-events-contact = Усі події звернень, крім оцінювання якості
admin-events-agent = Усі події операторів
admin-empty-is-all = Усі, якщо нічого не вибрано
admin-send-test = Надіслати тестову подію
admin-rotate-secret = Змінити секрет
admin-secret-rotated = Секрет замінено
admin-test-requested = Тестову подію поставлено в чергу
admin-rotate-effect = Отримувач не зможе перевіряти події, доки не матиме нового секрету.
admin-signing-secret = Секрет підпису
admin-signing-secret-usage = Отримувач перевіряє кожну подію цим секретом за специфікацією Standard Webhooks.
admin-delivery = Доставлення
admin-waiting = Очікують
admin-delivery-delivering = Працює
admin-delivery-failing = Помилка
admin-delivery-gone = Отримувач відписався
admin-delivery-no-gateway = Очікує на шлюз
admin-delivery-testing = Перевірка
admin-delivery-test-failed = Тест не пройдено

## Audit log

admin-search-audit = Пошук дій і причин
admin-kind = Тип
admin-kind-change = Зміни
admin-kind-data-access = Доступ до даних
admin-kind-sign-in = Входи
admin-kind-rejected = Відхилені
admin-period = Період
admin-period-1 = Сьогодні
admin-period-7 = 7 днів
admin-period-30 = 30 днів
admin-period-90 = 90 днів
admin-period-all = Увесь час
admin-period-custom = Інший
admin-from = З
admin-to = По
admin-only-object = Об’єкт: { $id }
admin-time = Час
admin-user = Користувач
admin-origin = Джерело
admin-action = Дія
admin-object = Об’єкт
admin-reason = Причина
admin-outcome = Результат
admin-applied = Виконано
admin-rejected = Відхилено
admin-changes = Зміни
admin-command = Команда
admin-action-id = Ідентифікатор дії
admin-entry-number = Номер запису
admin-hash = Хеш
admin-entries = { $count ->
    [one] { $count } запис
    [few] { $count } записи
   *[other] { $count } записів
}
admin-times-in = Часовий пояс: { $zone }
admin-no-entries = Записів не знайдено
admin-load-more = Показати давніші
admin-audit-incomplete = Деяких записів може бракувати: вузол ще завантажує дані або автономний майданчик ще не об’єднано.
admin-export-csv = Експорт CSV
admin-exported = Експортовано записів: { $count }
admin-undo = Скасувати дію
admin-undo-summary = Буде скасовано змін: { $pending } із { $count }.
admin-undo-superseded = Пропущено: відтоді це змінив користувач { $principal }.
admin-nothing-to-undo = Немає чого скасовувати.
admin-undone = Скасовано змін: { $undone } із { $count }

## Erasure

admin-erase-title = Експорт або видалення даних клієнта
admin-erase-hint = На запит згідно із законом про захист даних.
admin-customer = Клієнт
admin-customer-number = Номер телефону або ідентифікатор клієнта
admin-customer-hint = Укажіть код країни, наприклад +380441234567.
admin-find-data = Знайти дані
admin-closed-contacts = Завершених звернень
admin-recordings = Записів розмов
admin-live-contacts = Поточних звернень
admin-last-contact = Останнє звернення
admin-erasure-no-records = Записів не знайдено. Перевірте написання. Дані цього клієнта однаково буде видалено під час відновлення з резервної копії.
admin-erasure-similar = Записів саме з таким номером немає. Виберіть повний номер клієнта.
admin-erasure-linked = Експорт і видалення охоплюють також ці пов’язані ідентифікатори: { $ids }
admin-erasure-incomplete = Записів може бути більше, ніж пораховано тут. Їх теж буде видалено.
admin-erasure-recordings-may-remain = Записи, що втратили зв’язок із клієнтом, наприклад під час відновлення, не буде стерто. Щоб дізнатися більше, виконайте: quorumcall customer erase --dry-run
admin-erasure-live = Заплановані зворотні дзвінки буде скасовано. Поточні звернення буде збережено без даних клієнта.
admin-erasure-effect = Скасувати це неможливо. Номери, атрибути, нотатки, відповіді у сценаріях, записи розмов, розшифровки й коментарі до оцінок буде видалено на всіх майданчиках. Підсумки у звітах не зміняться.
admin-erase = Видалити дані клієнта
admin-erase-permanently = Видалити назавжди
admin-erasure-confirm = Для підтвердження введіть { $customer }
admin-erasure-mismatch = Значення не збігається з указаним клієнтом.
admin-export-customer = Експортувати дані
admin-export-saved = Дані клієнта збережено у файл JSON.
admin-export-unverified = Файл збережено. У його розділі «unverified» є звернення, відправник яких лише вказав цю адресу. Перегляньте їх, перш ніж надсилати файл.
admin-export-incomplete = Експорт був би неповним, тому файл не збережено.
admin-export-anyway = Експортувати неповні дані
admin-export-gap-records = Майданчик недоступний або втратив записи. Спробуйте пізніше.
admin-export-gap-scope = Ваші ролі охоплюють лише частину центру.
admin-export-gap-files = Файли клієнта перевищують 200 МіБ, або ви не маєте доступу до деяких із них.
admin-export-gap-transcripts = Для розшифровок дзвінків потрібна роль слухача.
admin-export-gap-campaign-rows = Для списків кампаній потрібні роль супервізора або адміністратора та оновлені вузли.
admin-export-gap-review-comments = Коментарі до оцінювання приховано, доки не завершиться калібрування.
admin-export-gap-country-code = Цей номер може зберігатися в іншій формі. Введіть його з + і кодом країни.
admin-erasure-conversation = Із цим клієнтом зараз триває листування. Видалення даних одразу його завершить, а недоставлені відповіді буде відкинуто. Варто зачекати, доки оператор закінчить.
admin-erased = Дані клієнта видалено
admin-erasure-next-step = Дані клієнта видалено. Якщо ви створюєте копії вручну, завантажте оновлений список видалень.
admin-erasure-backups-expire = Останню автоматичну копію з даними цього клієнта буде видалено до { $time }. Створені вручну копії зберігають ці дані, доки ви їх не видалите.
admin-erasure-backups-unknown = Давніші резервні копії зберігають дані цього клієнта, доки їх не видалено. Дата невідома.
admin-erasure-list = Список видалень
admin-erasure-list-hint = Давніші резервні копії ще містять видалених клієнтів, тому для відновлення потрібен цей список. Автоматичні копії оновлюють його самі. Для створених вручну копій завантажуйте його після кожного видалення та зберігайте в безпеці.
admin-download-list = Завантажити список
admin-erased-count = Видалено ідентифікаторів і форм номерів: { $count }
admin-delivery-rejected = Події відхилено
admin-replay = Повторити відхилені події
admin-replay-effect = Відхилені події буде надіслано ще раз із тими самими ідентифікаторами.
admin-replay-started = Повторне надсилання почалося

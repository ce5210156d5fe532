## Frame

admin-sections = Администрирование
admin-section-people = Люди
admin-section-queues = Очереди
admin-section-skills = Навыки
admin-section-hours = Графики и праздники
admin-section-scripts = Скрипты
admin-section-flows = IVR-сценарии
admin-section-prompts = Аудиосообщения
admin-section-codes = Коды
admin-section-keys = Ключи
admin-section-webhooks = Вебхуки
admin-section-audit = Журнал аудита
admin-section-erasure = Удаление данных
admin-section-backups = Резервные копии
admin-section-configuration = Конфигурация
admin-export = Экспортировать конфигурацию
admin-last-change = Последнее изменение: { $time } · { $user }

## Shared

admin-setting = Параметр
admin-before = Было
admin-after = Станет
admin-added = Добавлено
admin-edited = Изменено
admin-all = Все
admin-none = Нет
admin-add = Добавить
admin-id = Идентификатор
admin-name = Имя
admin-key-name = Название
admin-actions = Действия
admin-review = Проверить изменения
admin-discard = Сбросить
admin-copy = Копировать
admin-copied = Скопировано
admin-copy-failed = Браузер запретил доступ к буферу обмена. Скопируйте выделенный текст вручную.
admin-link-local = Ссылки работают только на этой машине. Чтобы пригласить коллег, сначала перезапустите: quorumcall serve --domain YOUR-DOMAIN
admin-shown-once = Это показано только один раз. Сохраните, прежде чем закрыть окно.
admin-secret-lost = Изменение применено, но ответ с секретом потерян. Создайте новый секрет.
admin-change-filters = Измените фильтры, чтобы увидеть больше.
admin-remove-named = Убрать { $name }
admin-choose-or-create = Выберите из списка или введите новое название.
admin-name-unusable = Введите название, содержащее хотя бы одну букву или цифру.
admin-already-listed = Это уже есть в списке.
admin-queue = Очередь
admin-queues = Очереди
admin-skill = Навык
admin-skills = Навыки
admin-team = Команда
admin-teams = Команды
admin-site = Площадка
admin-sites = Площадки
admin-role = Роль
admin-roles = Роли
admin-add-queue = Добавить очередь
admin-add-skill = Добавить навык
admin-add-team = Добавить команду
admin-add-site = Добавить площадку

## Roles

admin-role-agent = Оператор
admin-role-admin = Администратор
admin-role-supervisor = Супервизор
admin-role-operator = Инженер кластера
admin-role-listener = Прослушивание записей
admin-role-viewer = Наблюдатель
admin-role-ingress = Источник обращений
admin-role-gateway = Шлюз
admin-role-wallboard = Табло
admin-role-admin-hint = Управляет ролями, учётными записями, ключами и настройками
admin-role-supervisor-hint = Управляет операторами, очередями, графиками и кодами
admin-role-operator-hint = Управляет площадками, аварийным переключением и учениями, переводит операторов
admin-role-listener-hint = Прослушивает записи разговоров
admin-role-viewer-hint = Просматривает панели, отчёты, обращения, а без ограничения доступа — и журнал аудита
admin-role-ingress-hint = Ставит обращения в очередь
admin-role-wallboard-hint = Видит статистику и состояния операторов, но не данные клиентов

## People

admin-person = Человек
admin-filter-by-name = Фильтр по имени
admin-status = Учётная запись
admin-account = Учётная запись
admin-status-active = Активна
admin-status-invited = Приглашение
admin-status-no-password = Без пароля
admin-status-deactivated = Отключена
admin-no-people = Никого не найдено
admin-people-count = { $count ->
    [one] { $count } человек
    [few] { $count } человека
   *[other] { $count } человек
}
admin-people-shown = Людей: { $shown } из { $count }
admin-select-named = Выбрать: { $name }
admin-select-all = Выбрать всех
admin-select-none = Снять выбор
admin-selected = Выбрано: { $count }
admin-import = Импорт CSV
admin-add-person = Добавить человека
admin-remove-person = Удалить человека
admin-remove-people = Удалить людей
admin-tab-profile = Профиль
admin-tab-access = Доступ
admin-tab-history = История изменений
admin-signed-in = Вход: { $time }
admin-display-name = Имя и фамилия
admin-home-site = Основная площадка
admin-login = Логин
admin-login-hint = Позже изменить нельзя.
admin-login-invalid = Используйте строчные латинские буквы, цифры, точки, дефисы и подчёркивания. Начните с буквы или цифры.
admin-login-taken = Это значение уже занято. Выберите другое.
admin-is-agent = Обрабатывает обращения как оператор
admin-role-needed = Назначьте этому человеку роль или сделайте его оператором.
admin-queues-hint = Приоритет 1 — высший
admin-skills-hint = Уровень от 1 до 10
admin-priority = Приоритет { $level }
admin-level = Уровень { $level }
admin-queue-grade = Приоритет
admin-skill-grade = Уровень
admin-level-of-queue = Приоритет: { $name }
admin-level-of-skill = Уровень: { $name }
admin-channels = Каналы
admin-phone = Внутренний номер
admin-softphone = Принимает звонки в браузере (софтфон)
admin-chats = Одновременных чатов
admin-scope = Область доступа
admin-scope-hint = Ограничивает роли этими командами, очередями и площадками. Если списки пусты, роли действуют на весь центр.
admin-unsaved = { $count ->
    [one] { $count } изменение
    [few] { $count } изменения
   *[other] { $count } изменений
}
admin-applies-from-next-contact = Изменения маршрутизации действуют со следующего обращения. На текущие обращения они не влияют.
admin-no-history = За последние { $days } дней изменений нет
admin-open-in-audit = Открыть в журнале аудита
admin-bulk-actions = Действия
admin-edit-several = Изменить выбранных
admin-operation = Изменение
admin-assign-queue = Добавить в очередь
admin-remove-queue = Убрать из очереди
admin-assign-skill = Назначить навык
admin-remove-skill = Убрать навык
admin-assign-team = Добавить в команду
admin-remove-team = Убрать из команды
admin-assign-site = Перевести на площадку
admin-assign-role = Назначить роль
admin-remove-role = Отозвать роль
admin-nobody-affected = Для выбранных людей это ничего не меняет.

## Accounts

admin-password-set = Пароль задан
admin-invited-until = Приглашение действует до
admin-open-sessions = Активных сеансов
admin-skipped = Пропущены
admin-and-more = { $names } и ещё { $count }
admin-invite = Создать приглашение
admin-invite-effect = Каждый получит ссылку, чтобы задать пароль или привязать единый вход. Ссылка одноразовая, действует три дня и заменяет прежние.
admin-reset = Сбросить пароль
admin-reset-effect = Текущий пароль перестанет действовать, а его сеансы завершатся. Вы получите ссылку для нового пароля.
admin-deactivate = Отключить
admin-deactivate-effect = Сеансы сразу завершатся, а пароли, ключи и сертификаты будут отозваны. Очереди, роли и история сохранятся.
admin-deactivate-done = Отключено учётных записей: { $count }
admin-unbind = Сбросить привязку SSO
admin-unbind-effect = Сеансы единого входа завершатся, а учётную запись можно будет привязать снова: при следующем входе с этим именем или, если запись защищена, по паролю или приглашению. Чтобы полностью прекратить доступ, отключите учётную запись.
admin-unbind-done = Сброшено привязок SSO: { $count }
admin-sso-identity = Пользователь SSO
admin-sso-bound = SSO привязан
admin-reactivate = Включить снова
admin-reactivate-effect = Единый вход снова заработает. Отозванные учётные данные не восстанавливаются: создайте приглашение для нового пароля.
admin-reactivate-done = Включено учётных записей: { $count }
admin-invitations-created = { $count ->
    [one] Создано { $count } приглашение
    [few] Создано { $count } приглашения
   *[other] Создано { $count } приглашений
}
admin-invitation-link = Ссылка-приглашение
admin-invitation-usage = Отправьте ссылку по закрытому каналу; получатель — { $name }. Задать пароль сможет любой, у кого она есть.
admin-invitations-usage = Отправьте каждому его ссылку по закрытому каналу, затем удалите файл.
admin-download-links = Скачать ссылки

## Keys

admin-api-key = Ключ API
admin-api-keys = Ключи API
admin-api-keys-hint = Для интеграций. Ключ имеет роли своей учётной записи.
admin-no-api-keys = Ключей API нет
admin-wallboard-keys = Ключи табло
admin-wallboard-keys-hint = Для экранов, показывающих статистику без входа.
admin-no-wallboard-keys = Ключей табло нет
admin-create-key = Создать ключ API
admin-create-wallboard-key = Создать ключ табло
admin-add-service-account = Добавить служебную учётную запись
admin-edit-service-account = Изменить служебную учётную запись
admin-service-accounts = Служебные учётные записи
admin-service-accounts-hint = Каждой интеграции — отдельная учётная запись.
admin-no-service-accounts = Служебных учётных записей нет
admin-remove-service-account-effect = Ключи и сертификаты учётной записи сразу перестанут действовать.
admin-edit = Изменить
admin-edit-named = Изменить { $name }
admin-remove = Удалить
admin-choose-role = Выберите хотя бы одну роль.
admin-key-name-hint = Что использует ключ, например «Импорт из CRM».
admin-wallboard-name-hint = Где находится экран, например «Второй этаж».
admin-key-name-invalid = Введите название длиной до 200 байт.
admin-validity = Срок действия
admin-days = { $days } дней
admin-until-revoked = До отзыва
admin-created = Создан
admin-expires = Действует до
admin-expired = Истёк
admin-key-effect = Владелец ключа сможет действовать с такими ролями: { $roles }.
admin-wallboard-key-effect = Ключ даёт доступ к статистике и состояниям операторов, но не к данным клиентов.
admin-key-created = Ключ создан
admin-key-usage = Передавайте ключ в заголовке «Authorization: Bearer KEY».
admin-wallboard-link = Ссылка на табло
admin-wallboard-usage = Откройте эту ссылку один раз в браузере экрана. Браузер запомнит ключ.
admin-revoke = Отозвать
admin-revoke-named = Отозвать { $name }
admin-revoke-key = Отозвать ключ
admin-revoke-effect = Ключ сразу перестанет действовать. Отменить это нельзя.
admin-key-revoked = Ключ отозван
admin-ssh-keys = Ключи SSH
admin-ssh-keys-hint = Для консоли: «ssh noc@SITE». Один раз выполните «sudo quorumcall ssh set-up» на каждой площадке.
admin-no-ssh-keys = Ключей SSH нет
admin-add-ssh-key = Добавить ключ SSH
admin-ssh-public-key = Открытый ключ
admin-ssh-public-key-hint = Содержимое файла .pub, например ~/.ssh/id_ed25519.pub. Его комментарий станет названием ключа.
admin-ssh-fingerprint = Отпечаток
admin-ssh-choose-account = Выберите учётную запись, в которую будет входить ключ.
admin-ssh-key-private = Это закрытый ключ, который должен оставаться в тайне. Он не отправлен. Вставьте содержимое его файла .pub.
admin-ssh-key-effect = Владелец ключа сможет входить как { $principal } с такими ролями: { $roles }.
admin-ssh-key-taken = Ключ уже зарегистрирован для { $principal }. Эта регистрация будет заменена.
admin-ssh-key-added = Ключ SSH добавлен
admin-ssh-revoke-effect = Ключ перестанет действовать, а его сеансы сразу завершатся.

## Webhooks

admin-webhook = Вебхук
admin-webhooks-hint = Вебхуки доставляют в ваши системы подписанные события обращений и операторов.
admin-no-webhooks = Вебхуков нет
admin-no-webhooks-hint = Добавьте вебхук, чтобы, например, уведомлять CRM о завершённых обращениях.
admin-add-webhook = Добавить вебхук
admin-save-webhook = Сохранить вебхук
admin-webhook-saved = Вебхук сохранён
admin-remove-webhook = Удалить вебхук
admin-remove-webhook-effect = События, которые ещё ожидают, не будут доставлены.
admin-webhook-removed = Вебхук удалён
admin-webhook-effect = Шлюз отправит получателю тестовое событие. Результат появится в списке.
admin-webhook-changed = Кто-то другой изменил этот вебхук с тех пор, как вы его открыли. План показывает, какие текущие значения вы замените.
admin-url = URL
admin-url-invalid = Введите полный адрес, например https://crm.example/hook.
admin-url-needs-https = Используйте HTTPS или разрешите ниже частный адрес получателя.
admin-addresses = Разрешённые частные адреса
admin-addresses-hint = Нужны только для получателя в частной сети.
admin-addresses-invalid = Введите IP-адреса через запятую, например 10.0.0.5.
admin-events = События
admin-events-default = Все, кроме оценки качества
admin-events-hint = Все, кроме оценки качества, если ничего не выбрано
admin-events-contact = Все события обращений, кроме оценки качества
admin-events-agent = Все события операторов
admin-empty-is-all = Все, если ничего не выбрано
admin-send-test = Отправить тестовое событие
admin-rotate-secret = Сменить секрет
admin-secret-rotated = Секрет заменён
admin-test-requested = Тестовое событие поставлено в очередь
admin-rotate-effect = Получатель не сможет проверять события, пока не получит новый секрет.
admin-signing-secret = Секрет подписи
admin-signing-secret-usage = Получатель проверяет каждое событие этим секретом по спецификации Standard Webhooks.
admin-delivery = Доставка
admin-waiting = Ожидают
admin-delivery-delivering = Работает
admin-delivery-failing = Ошибка
admin-delivery-gone = Получатель отписался
admin-delivery-no-gateway = Ожидает шлюза
admin-delivery-testing = Проверка
admin-delivery-test-failed = Тест не пройден

## Audit log

admin-search-audit = Поиск действий и причин
admin-kind = Тип
admin-kind-change = Изменения
admin-kind-data-access = Доступ к данным
admin-kind-sign-in = Входы
admin-kind-rejected = Отклонённые
admin-period = Период
admin-period-1 = Сегодня
admin-period-7 = 7 дней
admin-period-30 = 30 дней
admin-period-90 = 90 дней
admin-period-all = Всё время
admin-period-custom = Другой
admin-from = С
admin-to = По
admin-only-object = Объект: { $id }
admin-time = Время
admin-user = Пользователь
admin-origin = Источник
admin-action = Действие
admin-object = Объект
admin-reason = Причина
admin-outcome = Результат
admin-applied = Выполнено
admin-rejected = Отклонено
admin-changes = Изменения
admin-command = Команда
admin-action-id = Идентификатор действия
admin-entry-number = Номер записи
admin-hash = Хеш
admin-entries = { $count ->
    [one] { $count } запись
    [few] { $count } записи
   *[other] { $count } записей
}
admin-times-in = Часовой пояс: { $zone }
admin-no-entries = Записей не найдено
admin-load-more = Показать более ранние
admin-audit-incomplete = Некоторых записей может не хватать: узел ещё загружает данные или автономная площадка ещё не объединена.
admin-export-csv = Экспорт CSV
admin-exported = Экспортировано записей: { $count }
admin-undo = Отменить действие
admin-undo-summary = Будет отменено изменений: { $pending } из { $count }.
admin-undo-superseded = Пропущено: с тех пор это изменил пользователь { $principal }.
admin-nothing-to-undo = Отменять нечего.
admin-undone = Отменено изменений: { $undone } из { $count }

## Erasure

admin-erase-title = Экспорт или удаление данных клиента
admin-erase-hint = По запросу согласно закону о защите данных.
admin-customer = Клиент
admin-customer-number = Номер телефона или идентификатор клиента
admin-customer-hint = Укажите код страны, например +380441234567.
admin-find-data = Найти данные
admin-closed-contacts = Завершённых обращений
admin-recordings = Записей разговоров
admin-live-contacts = Текущих обращений
admin-last-contact = Последнее обращение
admin-erasure-no-records = Записей не найдено. Проверьте написание. Данные этого клиента всё равно будут удалены при восстановлении из резервной копии.
admin-erasure-similar = Записей именно с таким номером нет. Выберите полный номер клиента.
admin-erasure-linked = Экспорт и удаление охватывают также эти связанные идентификаторы: { $ids }
admin-erasure-incomplete = Записей может быть больше, чем посчитано здесь. Они тоже будут удалены.
admin-erasure-recordings-may-remain = Записи, потерявшие связь с клиентом, например при восстановлении, не будут стёрты. Чтобы узнать больше, выполните: quorumcall customer erase --dry-run
admin-erasure-live = Запланированные обратные звонки будут отменены. Текущие обращения сохранятся без данных клиента.
admin-erasure-effect = Отменить это нельзя. Номера, атрибуты, заметки, ответы в сценариях, записи разговоров, расшифровки и комментарии к оценкам будут удалены на всех площадках. Итоги в отчётах не изменятся.
admin-erase = Удалить данные клиента
admin-erase-permanently = Удалить навсегда
admin-erasure-confirm = Для подтверждения введите { $customer }
admin-erasure-mismatch = Значение не совпадает с указанным клиентом.
admin-export-customer = Экспортировать данные
admin-export-saved = Данные клиента сохранены в файл JSON.
admin-export-unverified = Файл сохранён. В его разделе «unverified» есть обращения, отправитель которых лишь указал этот адрес. Просмотрите их перед отправкой файла.
admin-export-incomplete = Экспорт был бы неполным, поэтому файл не сохранён.
admin-export-anyway = Экспортировать неполные данные
admin-export-gap-records = Площадка недоступна или потеряла записи. Повторите позже.
admin-export-gap-scope = Ваши роли охватывают только часть центра.
admin-export-gap-files = Файлы клиента превышают 200 МиБ, или у вас нет доступа к некоторым из них.
admin-export-gap-transcripts = Для расшифровок звонков нужна роль слушателя.
admin-export-gap-campaign-rows = Для списков кампаний нужны роль супервизора или администратора и обновлённые узлы.
admin-export-gap-review-comments = Комментарии к оценке скрыты, пока не завершится калибровка.
admin-export-gap-country-code = Этот номер может храниться в другой форме. Введите его с + и кодом страны.
admin-erasure-conversation = С этим клиентом сейчас идёт переписка. Удаление данных сразу её завершит, а недоставленные ответы будут отброшены. Лучше подождать, пока оператор закончит.
admin-erased = Данные клиента удалены
admin-erasure-next-step = Данные клиента удалены. Если вы создаёте копии вручную, скачайте обновлённый список удалений.
admin-erasure-backups-expire = Последняя автоматическая копия с данными этого клиента будет удалена до { $time }. Созданные вручную копии хранят эти данные, пока вы их не удалите.
admin-erasure-backups-unknown = Прежние резервные копии хранят данные этого клиента, пока не будут удалены. Дата неизвестна.
admin-erasure-list = Список удалений
admin-erasure-list-hint = Прежние резервные копии ещё содержат удалённых клиентов, поэтому для восстановления нужен этот список. Автоматические копии обновляют его сами. Для созданных вручную копий скачивайте его после каждого удаления и храните в безопасности.
admin-download-list = Скачать список
admin-erased-count = Удалено идентификаторов и форм номеров: { $count }
admin-delivery-rejected = События отклонены
admin-replay = Повторить отклонённые события
admin-replay-effect = Отклонённые события будут отправлены ещё раз с теми же идентификаторами.
admin-replay-started = Повторная отправка началась

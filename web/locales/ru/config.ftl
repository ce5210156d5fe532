## Kinds

config-kind-agent = Оператор
config-kind-break = Причина перерыва
config-kind-calendar = Календарь
config-kind-disposition = Результат обращения
config-kind-script = Скрипт
config-kind-flow = IVR-сценарий
config-kind-principal = Пользователь
config-kind-queue = Очередь
config-kind-skill = Навык
config-kinds-agent = операторы
config-kinds-break = причины перерывов
config-kinds-calendar = часы работы и праздники
config-kinds-disposition = результаты обращений
config-kinds-script = скрипты разговоров
config-kinds-flow = IVR-сценарии
config-kinds-principal = роли и учётные записи
config-kinds-queue = очереди
config-kinds-skill = навыки
config-title-agent = Операторы
config-title-break = Причины перерывов
config-title-calendar = Часы работы и праздники
config-title-disposition = Результаты обращений
config-title-script = Скрипты разговоров
config-title-flow = IVR-сценарии
config-title-principal = Роли и учётные записи
config-title-queue = Очереди
config-title-skill = Навыки

## Lists and editors

config-about-break = Оператор выбирает причину, когда не готов
config-about-calendar = Очередь работает по календарю, выбранному в её настройках
config-about-disposition = Оператор выбирает результат, завершая обращение
config-about-script = Что операторы говорят и записывают, шаг за шагом
config-about-flow = Меню и самообслуживание, одинаковые на всех площадках
config-about-queue = Каналы, цели и маршрутизация
config-about-skill = Они есть у операторов, а очереди могут их требовать
config-add-break = Добавить причину
config-add-calendar = Добавить календарь
config-add-disposition = Добавить результат
config-add-script = Добавить скрипт
config-add-flow = Добавить сценарий
config-add-queue = Добавить очередь
config-add-skill = Добавить навык
config-delete-break = Удалить причину
config-delete-calendar = Удалить календарь
config-delete-disposition = Удалить результат
config-delete-script = Удалить скрипт
config-delete-flow = Удалить сценарий
config-delete-queue = Удалить очередь
config-delete-skill = Удалить навык
config-empty-break = Причин перерывов пока нет
config-empty-calendar = Календарей пока нет, поэтому все очереди работают круглосуточно
config-empty-disposition = Результатов обращений пока нет
config-empty-script = Скриптов пока нет
config-empty-flow = Сценариев пока нет
config-empty-queue = Очередей пока нет
config-empty-skill = Навыков пока нет
config-filter = Фильтр по названию
config-no-matches = По фильтру ничего не найдено
config-read-only = Только просмотр: { $kinds }
config-file-owned = Ими управляет centre.toml, и следующее применение файла отменило бы изменение, сделанное здесь. Администратор может передать их веб-приложению.
config-needs-admin = Для изменений нужна роль администратора.
config-needs-supervisor = Для изменений нужна роль супервизора, которую выдаёт администратор.
config-id-hint = Позже изменить нельзя
config-unsaved = Есть изменения
config-discard = Отменить
config-remove-named = Удалить: { $name }
config-none = Нет
config-yes = Да
config-no = Нет

## Fields and values

config-field-auto-answer = Отвечать автоматически
config-field-call-back-abandoned = Перезванивать по потерянным звонкам
config-call-back-abandoned-hint = Нужен канал обратных звонков.
config-field-calendar = Часы работы
config-field-channels = Каналы
config-field-closed = В нерабочее время
config-field-holidays = Праздник
config-field-home-site = Площадка
config-field-id = Идентификатор
config-field-key = Клавиша телефона
config-field-length-max = Максимум в очереди
config-field-name = Название
config-field-offer-timeout = Время вызова
config-field-only = Ограничение доступа
config-field-overflow = При переполнении
config-field-empty = Когда нет операторов на смене
config-field-ring-all = Операторов в одновременном вызове
config-field-greeting = Приветствие
config-field-music = Музыка ожидания
config-field-periodic-announcement = Периодическое объявление
config-field-interval = Интервал
config-field-phone = Телефон
config-field-queues = Очереди
config-field-roles = Роли
config-field-site = Площадка
config-field-softphone = Софтфон
config-field-strategy = Выбор оператора
config-field-target-percent = Целевой уровень сервиса
config-field-target-within = Порог ответа
config-field-teams = Команды
config-field-time-zone = Часовой пояс
config-field-wait-max = Наибольшее ожидание
config-field-web-owned = Управляет веб-приложение
config-field-resolves = Закрывает вопрос
config-field-work = Рабочее время
config-field-wrap-up = Постобработка
config-row-capacity = Одновременных обращений: { $name }
config-row-name = Название ({ $language })
config-row-queue = Очередь { $name }
config-row-skill = Навык { $name }
config-row-special = Часы работы { $date }
config-in-percent = { $label } (%)
config-thresholds = Пороги уровня сервиса по каналам
config-thresholds-hint = По умолчанию у чатов порог звонков, у сообщений и голосовой почты — 4 часа, у электронной почты — 24 часа.
config-threshold-chat = Порог для чатов
config-threshold-message = Порог для сообщений и голосовой почты
config-threshold-email = Порог для электронной почты
config-in-hours = { $label } (ч)
config-in-seconds = { $label } (с)
config-field-recording = Запись звонков
config-recording-share = Доля звонков для записи (%)
config-recording-keep = Срок хранения (дней)
config-recording-hint = Если 0, операторы включают запись вручную. Пустая доля отключает запись, а имеющиеся записи хранятся бессрочно.
config-recording-summary = { $share }% звонков, хранение: { $keep }
config-priority = Приоритет { $number }
config-level = Уровень { $number }
config-not-assigned = Не назначено
config-channel-callback = Обратный звонок
config-channel-chat = Чат
config-channel-email = Эл. почта
config-channel-message = Сообщения
config-channel-voice = Голос
config-role-admin = Администратор
config-role-gateway = Шлюз
config-role-ingress = Источник обращений
config-role-listener = Прослушивание записей
config-role-operator = Инженер по эксплуатации
config-role-supervisor = Супервизор
config-role-viewer = Наблюдатель
config-role-wallboard = Табло

## Queues

config-strategy-least-occupied = Наименее занятый
config-strategy-longest-idle = Дольше всех свободный
config-strategy-most-skilled = Самый квалифицированный
config-strategy-round-robin = По кругу
config-treatment-callback = Перезвонить
config-treatment-queue = Передать в очередь { $name }
config-treatment-reject = Отклонить
config-always-open = Круглосуточно
config-no-limit = Без ограничения
config-target = { $percent }% за { $time }
config-routing = Маршрутизация
config-limits = Ограничения и переполнение
config-keep-waiting = Оставить в очереди
config-pbx-music = По умолчанию АТС
config-prompt-every = { $prompt }, интервал { $interval }
config-no-prompts = Загрузите аудио в разделе «Аудиосообщения», чтобы выбрать его здесь.
config-prompts-unavailable = Не удалось загрузить аудиосообщения. Обновите страницу.
config-skills-required = Минимальные уровни
config-required-by = Требуется в очередях
config-skills-first-step = Для первого шага

## Hours and holidays

config-weekly = Недельный график
config-closed = Закрыто
config-copy-monday = Понедельник на все будни
config-hours-hint = Например, 9-13, 14-18. Все сутки: 0-24, ночь: 22-6.
config-hours-invalid = Введите часы, например 09:00-18:00, или оставьте поле пустым для выходного.
config-title-holiday = Праздники
config-title-special = Особые дни
config-hint-holiday = Закрыто весь день
config-hint-special = Вместо графика
config-add-holiday = Добавить праздник
config-add-special = Добавить день
config-date-holiday = Праздник { $number }
config-date-special = Особый день { $number }
config-hours-special = Часы особого дня { $number }
config-date-missing = Укажите дату для этих часов.
config-date-twice = Эта дата уже есть в списке.
config-next-holiday = Ближайший праздник
config-more-holidays = и ещё { $count }
config-unused = Не используется
config-fixed-periods = Фиксированные периоды до { $date }
config-replaces-periods = Этот календарь состоит из фиксированных периодов. Сохранение формы заменит их недельным графиком.

## Codes

config-translations = Переводы
config-translations-hint = Необязательно
config-key-hint = От 1 до 4 цифр, выбирающих код на телефоне. Необязательно.
config-all-queues = Все очереди
config-queues-hint = Все, если не указаны

## Review

config-review = Проверить изменения
config-review-hint = До применения ничего не изменится.
config-plan = Запланированные изменения
config-setting = Параметр
config-current = Сейчас
config-becomes = станет
config-new = Будет
config-change = Изменение
config-change-added = Добавлено
config-change-changed = Изменено
config-change-removed = Удалено
config-more-objects = Других объектов, которые изменятся: { $count }
config-effect-arrivals = Новые обращения в очереди { $name } с этого момента: { $action }.
config-effect-opens = Очередь { $name } снова принимает обращения.
config-effect-staffing = Операторов в системе в очереди { $name }: сейчас { $before }, будет { $after }.
config-reason = Причина (обязательно)
config-reason-hint = Записывается в журнал аудита с вашим именем и временем.
config-reason-missing = Укажите причину.
config-merged = Пока вы редактировали, это изменил другой пользователь. Теперь план применяет ваши правки к его версии. Проверьте план перед применением.
config-interrupted = Кластер подтвердил не все изменения. Подтверждено: { $done } из { $count }. В плане остальные: примените ещё раз, чтобы завершить. Ни одно изменение не применяется дважды.
config-no-conflicts = Конфликтов нет
config-back = Назад
config-apply = { $count ->
    [one] Применить { $count } изменение
    [few] Применить { $count } изменения
   *[other] Применить { $count } изменений
}
config-applied = { $count ->
    [one] Применено { $count } изменение
    [few] Применено { $count } изменения
   *[other] Применено { $count } изменений
}
config-no-changes = Изменять нечего
config-rejected = Эти изменения невозможно применить
config-unchanged = Ничего не изменено.

## Import

config-import = Импорт сотрудников
config-import-help = Каждая строка добавляет сотрудника или обновляет сотрудника с таким логином. Пустые ячейки не меняют значений; никто не будет удалён.
config-import-template = Скачать шаблон
config-import-file = Файл CSV или книга
config-import-hint = Столбцы: логин, ФИО, площадка, очереди, навыки, команды, телефон, роли.
config-import-too-large = Файл больше { $megabytes } МБ. Разделите его.
config-import-unreadable = Не удалось прочитать файл. Выберите его ещё раз.
config-import-bad-rows = Ничего не импортировано. Исправьте эти строки и выберите файл ещё раз.
config-import-row = Строка
config-import-error = Ошибка
config-import-people = Сотрудников в файле: { $count }
config-import-ignored = Эти столбцы не импортируются: { $columns }.
config-import-privileged = Эти сотрудники получат права на управление кластером: { $grants }. Для тех, кто только принимает звонки, пишите «agent».

## Ownership and export

config-ownership = Кто чем управляет
config-ownership-help = Каждый тип редактируется в одном месте
config-kind = Тип
config-count = Объектов
config-owner = Управляет
config-owner-file = centre.toml
config-owner-web = Веб-приложение
config-hand-to-file = Передать файлу
config-hand-to-web = Передать веб-приложению
config-hand-to-file-effect = Формы станут доступны только для просмотра. Экспортируйте конфигурацию перед следующим применением файла, иначе оно отменит сделанные здесь изменения.
config-hand-to-web-effect = Формы можно будет редактировать, а quorumcall apply будет игнорировать эти объекты в файле.
config-change-owner = Передать
config-owner-changed = Управление передано
config-owner-needs-admin = Передавать управление может только администратор.
config-owner-needs-upgrade = Редактирование в веб-приложении станет доступно после завершения обновления кластера.
config-always-file = Параметры площадок и большинство настроек задаются в centre.toml.
config-export = Экспорт
config-export-help = Сохраните текущую конфигурацию вместе со сделанными здесь изменениями в системе контроля версий. Файл не содержит паролей и ключей.
config-download = Скачать centre.toml
config-export-command = То же в командной строке:

## Canned replies

config-canned-add = Добавить шаблон
config-canned-copy = Скопировать шаблоны другой очереди
config-canned-hint = Операторы вставляют эти тексты в чаты и письма. { $customer } и { $agent } заменяются именами.
config-canned-invalid = Допустимы только буквы, цифры, - и _.
config-canned-row = Шаблон ответа { $name }
config-canned-shortcut = Сокращение { $number }
config-canned-text = Текст { $number }
config-canned-title = Шаблоны ответов
config-canned-too-long = Текст слишком длинный. Лимит — 4000 байт.
config-canned-twice = Это сокращение уже есть у другого шаблона.
config-import-meaning-login = Логин
config-import-meaning-name = Полное имя
config-import-meaning-first-name = Имя
config-import-meaning-last-name = Фамилия
config-import-meaning-site = Площадка
config-import-meaning-queues = Очереди
config-import-meaning-skills = Навыки
config-import-meaning-teams = Команды
config-import-meaning-phone = Телефон
config-import-meaning-roles = Роли
config-kind-channel = Канал
config-kinds-channel = каналы
config-delete-channel = Удалить канал
config-title-all = Все типы
config-hand-all = Разблокировать всё
config-field-pick = Разрешить операторам брать переписки из «Входящих»
config-treatment-flow = Перейти в сценарий { $name }
config-treatment-voicemail = Записать голосовое сообщение для { $name }
config-exit-keys = Клавиши во время ожидания
config-exit-keys-hint = Объявите их в сообщении
config-exit-key = Клавиша телефона
config-exit-target = Назначение
config-exit-key-repeated = У клавиши может быть только одно назначение.
config-field-survey = Вопросы опроса
config-field-survey-csat = Вопрос опроса (1–5)
config-field-survey-nps = Вопрос опроса (0–10)
config-exit-key-add = Добавить клавишу

### Supervisor announcements.

announcement-audience-queue = очередь { $queue }
announcement-audience-site = площадка { $site }
announcement-audience-team = команда { $team }
announcement-duration-range = длительность должна быть от 1s до 7d
announcement-post-plan = опубликовать объявление { $id } ({ $audience }) на { $duration }
announcement-response-invalid = содержит некорректное объявление
announcement-withdraw-plan = отозвать объявление { $id }

## Labels and parts of rejections, which are looked up by their English text.

announcement-column-audience = АДРЕСАТЫ
announcement-column-text = ТЕКСТ
announcement-control-characters = объявление не может содержать переводов строки или управляющих символов
announcement-id-holder = другое объявление
announcement-kind-team = команда
announcement-length = длина объявления в символах
announcement-limit-audience = объявления для одной команды, очереди или площадки
announcement-limit-total = действующие объявления
announcement-list-empty = объявлений нет
announcement-value-name = ОБЪЯВЛЕНИЕ

## Command-line help. The English must match the command's doc comment.

help-announcement = Публиковать, просматривать и отзывать объявления для операторов
help-announcement-duration = Срок действия объявления, от 1s до 7d. По умолчанию — 8h
help-announcement-id = Идентификатор объявления из `announcement list`
help-announcement-list = Показать действующие объявления
help-announcement-new-id = Идентификатор нового объявления. По умолчанию — случайный
help-announcement-post = Опубликовать короткое сообщение для операторов команды, очереди или площадки
help-announcement-queue = Адресовать операторам, которые обслуживают эту очередь
help-announcement-site = Адресовать операторам, для которых эта площадка основная
help-announcement-team = Адресовать участникам этой команды
help-announcement-text = Сообщение: одна строка до 280 символов
help-announcement-withdraw = Отозвать объявление до истечения срока действия

backups-needs-upgrade = Автоматическим резервным копиям нужен уровень функций 7. Завершите обновление командой quorumcall cluster finalize-upgrade.
backups-open = Управлять копиями
backups-protected = Резервные копии актуальны и хранятся на нескольких машинах.
backups-first-pending = Ожидание первой резервной копии.
backups-start = Создать копию сейчас
backups-remedy-start = Нажмите «Создать копию сейчас».
backups-started = Резервное копирование запрошено

backups-key = Ключ восстановления
backups-key-about = Расшифровывает резервные копии. Без него восстановление невозможно.
backups-key-show = Показать ключ восстановления
backups-key-fingerprint = Отпечаток { $fingerprint }
backups-key-advice = Храните этот ключ вне всех площадок и отдельно от копий: на бумаге или в менеджере паролей. Без него ни одну копию не восстановить.
backups-key-warning = Любой, у кого есть этот ключ и копия, может прочитать все данные клиентов и управлять центром. Просмотр ключа записан в журнал аудита.
backups-key-download = Скачать ключ
backups-key-stored = Ключ сохранён вне всех площадок
backups-key-confirm = Подтвердить сохранение
backups-key-confirmed = Сохранение ключа восстановления подтверждено
backups-key-confirmed-by = Подтверждено: { $user }, { $time }
backups-key-safe = Сохранение подтверждено
backups-key-unconfirmed = Сохранение не подтверждено
backups-key-reminder = Сохраните ключ восстановления: без него копии не восстановить.

backups-local = Копии на площадках
backups-local-about = Создаются дважды в сутки и хранятся три дня.
backups-node = Узел { $node }
backups-newest = Последняя копия
backups-oldest = Самая старая копия
backups-count = Число копий
backups-check = Проверка восстановления
backups-check-none = Здесь ещё не выполнялась
backups-check-passed = Успешна, { $time }
backups-check-failed = Не удалась, { $time }
backups-incomplete = В последней копии нет записей, которых не было ни на одном узле.
backups-state-ok = Копия создана
backups-state-pending = Копии ещё нет
backups-state-attention = Требует внимания
backups-state-skipped = Копирование пропущено
backups-state-failed = Сбой копирования
backups-state-unknown = Неизвестно

backups-off-site = Внешние копии
backups-no-destination = Внешнее хранилище не задано
backups-no-destination-help = Укажите бакет S3 или смонтированный каталог, чтобы копии уцелели при потере всех площадок.
backups-kept = { $count ->
    [one] Хранятся { $count } день
    [few] Хранятся { $count } дня
   *[other] Хранятся { $count } дней
}
backups-with-recordings = С записями разговоров
backups-uploader = Отправляет площадка { $site }
backups-destination = Внешнее хранилище
backups-set-destination = Задать хранилище
backups-edit-destination = Изменить хранилище
backups-field-destination = Адрес S3 или каталог
backups-destination-hint = s3://БАКЕТ/ПРЕФИКС или каталог, смонтированный на каждой площадке, например /mnt/backups.
backups-field-endpoint = Сервер S3
backups-endpoint-hint = Для AWS оставьте пустым.
backups-field-region = Регион
backups-field-access-key-id = Идентификатор ключа доступа
backups-access-key-hint = Оставьте пустым, чтобы узлы использовали собственную облачную идентичность.
backups-field-secret = Секретный ключ доступа
backups-secret-kept = Оставьте пустым, чтобы сохранить текущий, если не меняете хранилище или идентификатор ключа.
backups-secret-again = Хранилище или идентификатор ключа изменились, поэтому введите секретный ключ снова.
backups-field-keep = Срок хранения, дней
backups-field-recordings = Включать записи разговоров
backups-destination-moved = Копии в прежнем хранилище не будут удалены автоматически. Удалите их сами, поскольку они содержат данные клиентов.
backups-save = Сохранить и проверить
backups-saved-untested = Хранилище сохранено. { $failure }
backups-test = Проверить соединение
backups-test-passed = Соединение проверено.
backups-remove = Удалить хранилище
backups-remove-effect = Внешнее копирование прекратится, а секретный ключ будет удалён. Имеющиеся копии останутся в хранилище без автоматического удаления: удалите их сами.

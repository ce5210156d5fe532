backups-needs-upgrade = Автоматичні резервні копії потребують рівня функцій 7. Завершіть оновлення командою quorumcall cluster finalize-upgrade.
backups-open = Керувати копіями
backups-protected = Резервні копії актуальні й зберігаються на кількох машинах.
backups-first-pending = Очікування першої резервної копії.
backups-start = Створити копію зараз
backups-remedy-start = Натисніть «Створити копію зараз».
backups-started = Резервне копіювання запитано

backups-key = Ключ відновлення
backups-key-about = Розшифровує резервні копії. Без нього відновлення неможливе.
backups-key-show = Показати ключ відновлення
backups-key-fingerprint = Відбиток { $fingerprint }
backups-key-advice = Зберігайте цей ключ поза всіма майданчиками й окремо від копій: на папері або в менеджері паролів. Без нього жодну копію не відновити.
backups-key-warning = Кожен, хто має цей ключ і копію, може прочитати всі дані клієнтів і керувати центром. Перегляд ключа записано в журнал аудиту.
backups-key-download = Завантажити ключ
backups-key-stored = Ключ збережено поза всіма майданчиками
backups-key-confirm = Підтвердити збереження
backups-key-confirmed = Збереження ключа відновлення підтверджено
backups-key-confirmed-by = Підтверджено: { $user }, { $time }
backups-key-safe = Збереження підтверджено
backups-key-unconfirmed = Збереження не підтверджено
backups-key-reminder = Збережіть ключ відновлення: без нього копії не відновити.

backups-local = Копії на майданчиках
backups-local-about = Створюються двічі на добу й зберігаються три дні.
backups-node = Вузол { $node }
backups-newest = Найновіша копія
backups-oldest = Найдавніша копія
backups-count = Кількість копій
backups-check = Перевірка відновлення
backups-check-none = Тут ще не виконувалася
backups-check-passed = Успішна, { $time }
backups-check-failed = Невдала, { $time }
backups-incomplete = У найновішій копії бракує записів, яких не мав жоден вузол.
backups-state-ok = Копію створено
backups-state-pending = Копії ще немає
backups-state-attention = Потребує уваги
backups-state-skipped = Копіювання пропущено
backups-state-failed = Збій копіювання
backups-state-unknown = Невідомо

backups-off-site = Зовнішні копії
backups-no-destination = Зовнішнє сховище не задано
backups-no-destination-help = Укажіть бакет S3 або змонтований каталог, щоб копії вціліли після втрати всіх майданчиків.
backups-kept = { $count ->
    [one] Зберігаються { $count } день
    [few] Зберігаються { $count } дні
   *[other] Зберігаються { $count } днів
}
backups-with-recordings = Із записами розмов
backups-uploader = Надсилає майданчик { $site }
backups-destination = Зовнішнє сховище
backups-set-destination = Задати сховище
backups-edit-destination = Змінити сховище
backups-field-destination = Адреса S3 або каталог
backups-destination-hint = s3://БАКЕТ/ПРЕФІКС або каталог, змонтований на кожному майданчику, наприклад /mnt/backups.
backups-field-endpoint = Сервер S3
backups-endpoint-hint = Для AWS залиште порожнім.
backups-field-region = Регіон
backups-field-access-key-id = Ідентифікатор ключа доступу
backups-access-key-hint = Залиште порожнім, щоб вузли використовували власну хмарну ідентичність.
backups-field-secret = Секретний ключ доступу
backups-secret-kept = Залиште порожнім, щоб зберегти поточний, якщо не змінюєте сховище чи ідентифікатор ключа.
backups-secret-again = Сховище або ідентифікатор ключа змінилися, тому введіть секретний ключ знову.
backups-field-keep = Термін зберігання, днів
backups-field-recordings = Додавати записи розмов
backups-destination-moved = Копії в попередньому сховищі не буде видалено автоматично. Видаліть їх самі, бо вони містять дані клієнтів.
backups-save = Зберегти й перевірити
backups-saved-untested = Сховище збережено. { $failure }
backups-test = Перевірити з’єднання
backups-test-passed = З’єднання перевірено.
backups-remove = Вилучити сховище
backups-remove-effect = Зовнішнє копіювання припиниться, а секретний ключ буде видалено. Наявні копії залишаться у сховищі без автоматичного видалення: видаліть їх самі.

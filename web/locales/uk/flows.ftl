## Editor

flows-steps = Кроки
flows-step-count = { $count ->
    [one] { $count } крок
    [few] { $count } кроки
   *[other] { $count } кроків
}
flows-back = Назад до сценаріїв
flows-settings = Налаштування сценарію
flows-id-hint = На нього посилається план набору. Згодом змінити не можна.
flows-start-language = Початкова мова
flows-start-language-hint = Код, наприклад uk. Якщо порожньо, зберігається мова дзвінка.
flows-first-step = Перший крок
flows-add-step = Додати крок
flows-steps-full = Сценарій може мати до { $count } кроків
flows-start-here = Зробити першим
flows-delete-step = Видалити крок
flows-delete-effect = Дзвінки на номери, спрямовані в цей сценарій, потраплятимуть у резервну чергу.

## Graph

flows-graph = Схема
flows-graph-hint = Виберіть крок, щоб відкрити його
flows-graph-keys = Переходьте між кроками стрілками, а відкривайте крок клавішею Enter.
flows-tag-start = Початок
flows-tag-problem = Потребує уваги
flows-tag-unreachable = Недосяжний
flows-legend-step = Крок
flows-legend-final = Вихід зі сценарію
flows-legend-fallback = Резервний перехід

## Actions and their exits

flows-action-next = Відтворення
flows-action-menu = Меню
flows-action-input = Введення цифр
flows-action-calendar = Години роботи
flows-action-language = Зміна мови
flows-action-lookup = Запит до CRM
flows-action-branch = Розгалуження
flows-action-callback = Зворотний дзвінок
flows-action-voicemail = Голосова пошта
flows-action-queue = У чергу
flows-action-transfer = Переведення
flows-action-hang-up = Завершення
flows-exit-menu-otherwise = Немає вибору
flows-exit-input-next = Введено
flows-exit-input-otherwise = Не введено
flows-exit-lookup-next = Знайдено
flows-exit-lookup-otherwise = Не знайдено
flows-exit-branch-otherwise = Інше значення
flows-exit-callback-next = Замовлено
flows-exit-callback-otherwise = Неможливо
flows-exit-voicemail-next = Записано
flows-exit-voicemail-otherwise = Без повідомлення

## The keys of a step

flows-key-play = Мовлення
flows-key-invalid = Після хибного введення
flows-key-self-service = Вважати самообслуговуванням
flows-key-language = Мова
flows-key-calendar = Календар
flows-key-open = Відчинено
flows-key-closed = Зачинено
flows-key-input = Зберегти в атрибут
flows-key-digits = Кількість цифр
flows-key-min-digits = Мінімум цифр
flows-key-sensitive = Конфіденційні дані
flows-key-attempts = Спроби
flows-key-timeout = Тайм-аут
flows-key-lookup = CRM черги
flows-key-on-error = Помилка CRM
flows-key-branch = Атрибут
flows-key-callback = Черга зворотних дзвінків
flows-key-voicemail = Черга голосової пошти
flows-key-queue = Черга
flows-key-priority = Пріоритет
flows-key-transfer = Номер
flows-key-hang-up = Завершити дзвінок
flows-key-next = Наступний крок
flows-key-otherwise = Резервний крок
flows-menu-key = Клавіша { $value }
flows-branch-value = Значення { $value }

## The form of a step

flows-step-title = Крок { $id }
flows-step-id = Ідентифікатор кроку
flows-step-action = Дія
flows-exits = Переходи
flows-retry = Повтори
flows-choose = Виберіть…
flows-none-available = Немає доступних
flows-new-step = Додати новий крок
flows-as-not-found = Як «Не знайдено»
flows-add-key = Додати клавішу
flows-add-value = Додати значення
flows-add-speech = Додати елемент
flows-case-key = Клавіша варіанта { $number }
flows-case-value = Значення варіанта { $number }
flows-case-target = Крок варіанта { $number }
flows-case = Варіант { $number }
flows-part = { $list }, елемент { $number }
flows-part-kind = Тип: { $part }
flows-move-up = Перемістити вгору: { $name }
flows-speech-prompt = Аудіо
flows-speech-sound = Звук АТС
flows-speech-number = Число
flows-speech-digits = Цифри
flows-speech-amount = Сума
flows-speech-date = Дата
flows-unit = Аудіо для валюти
flows-subunit = Аудіо для сотих
flows-callback-hint = У списку — черги, що приймають зворотні дзвінки.
flows-voicemail-hint = У списку — черги, що приймають повідомлення.
flows-lookup-hint = У списку — черги, для яких задано lookup_url.
flows-transfer-hint = Номер у плані набору майданчика, на який надійшов дзвінок.
flows-sensitive-hint = Для PIN-коду: надсилається до CRM, але не зберігається й не озвучується.
flows-self-service-hint = Абоненти, які дійшли до цього кроку й обійшлися без оператора, вважаються обслуженими.

## Problems

flows-id-invalid = До 63 символів: малі латинські літери, цифри, крапки, дефіси й підкреслення. Перший символ — літера або цифра.
flows-id-taken = Інший крок має такий самий ідентифікатор.
flows-target-missing = Виберіть наступний крок.
flows-case-repeated = Уже є у списку.
flows-number-invalid = Введіть число від { $min } до { $max }.
flows-action-dial = Набрати внутрішній номер
flows-key-dial = Атрибут із внутрішнім номером
flows-key-range = Дозволені номери
flows-exit-dial-otherwise = Поза діапазоном
flows-speech-month = Місяць
flows-speech-unreadable = Атрибут відсутній або некоректний
flows-try = Спробувати
flows-try-hint = З незбереженими змінами. Без дзвінка та збереження даних.
flows-try-log = Що чує абонент
flows-try-attributes = Атрибути дзвінка та результатів пошуку
flows-try-open = У робочі години
flows-try-restart = Почати знову
flows-try-wait = Крок { $step } чекає на клавішу.
flows-try-lookup = Крок { $step } шукає клієнта. Виберіть результат.
flows-try-callback = Замовлено зворотний дзвінок із черги { $target }. Виберіть результат.
flows-try-voicemail = Абонент записує повідомлення для { $target }. Виберіть результат.
flows-try-queue = Абонент стає в чергу { $target }.
flows-try-transfer = Дзвінок переведено на { $target }.
flows-try-hang-up = Дзвінок завершується на кроці { $step }.
flows-try-event-timeout = Без відповіді
flows-try-event-found = Знайдено
flows-try-event-not-found = Не знайдено
flows-try-event-succeeded = Успішно
flows-try-event-failed = Помилка

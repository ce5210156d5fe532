conversation-typing = Пише…
conversation-is-typing = { $customer } пише
conversation-waiting = Чекає
conversation-draft = Чернетка: { $text }
conversation-unread = Непрочитаних: { $count }
conversation-new-from = Нове повідомлення: { $customer }
conversation-show-new = Показати нові повідомлення
conversation-left = Клієнт залишив чат
conversation-ended = Вашу участь у розмові завершено
conversation-load-failed = Деяких повідомлень може бракувати.
conversation-transcript = Листування
conversation-no-messages = Повідомлень для показу немає

conversation-placeholder = Напишіть відповідь або / для шаблонів
conversation-recipient = Кому: { $address }
conversation-send = Надіслати
conversation-too-long = Відповідь перевищує 16 КБ. Скоротіть її або надішліть частинами.
conversation-still-sending = Відповідь ще надсилається. Повторіть, коли біля неї з’явиться позначка.
conversation-lost-reply = Вашу останню відповідь не надіслано: { $customer }
conversation-discard-title = Видалити ненадіслану відповідь?
conversation-discard-detail = Клієнт її не отримав, а після виходу з розмови надіслати її буде неможливо.
conversation-discard = Видалити відповідь

conversation-attach = Прикріпити файл
conversation-uploading = Завантаження…
conversation-remove-file = Вилучити { $name }
conversation-attach-failed = Файл { $name } не прикріплено
conversation-attach-limit = Відповідь може містити до { $count } файлів, кожен до { $size }.
conversation-attach-again = Перед надсиланням прикріпіть файли ще раз.

conversation-canned = Шаблони відповідей
conversation-canned-select = Вибрати
conversation-canned-insert = Вставити
conversation-canned-none = Ця черга не має шаблонів відповідей.
conversation-canned-no-match = Збігів немає. Натисніть Esc, щоб залишити свій текст.

conversation-typing = Печатает…
conversation-is-typing = { $customer } печатает
conversation-waiting = Ждёт
conversation-draft = Черновик: { $text }
conversation-unread = Непрочитанных: { $count }
conversation-new-from = Новое сообщение: { $customer }
conversation-show-new = Показать новые сообщения
conversation-left = Клиент покинул чат
conversation-ended = Ваше участие в разговоре завершено
conversation-load-failed = Некоторые сообщения могут отсутствовать.
conversation-transcript = Переписка
conversation-no-messages = Сообщений для показа нет

conversation-placeholder = Напишите ответ или / для шаблонов
conversation-recipient = Кому: { $address }
conversation-send = Отправить
conversation-too-long = Ответ превышает 16 КБ. Сократите его или отправьте по частям.
conversation-still-sending = Ответ ещё отправляется. Повторите, когда рядом с ним появится галочка.
conversation-lost-reply = Ваш последний ответ не отправлен: { $customer }
conversation-discard-title = Удалить неотправленный ответ?
conversation-discard-detail = Клиент его не получил, а после выхода из разговора отправить его будет невозможно.
conversation-discard = Удалить ответ

conversation-attach = Прикрепить файл
conversation-uploading = Загрузка…
conversation-remove-file = Убрать { $name }
conversation-attach-failed = Файл { $name } не прикреплён
conversation-attach-limit = Ответ может содержать до { $count } файлов, каждый до { $size }.
conversation-attach-again = Перед отправкой прикрепите файлы ещё раз.

conversation-canned = Шаблоны ответов
conversation-canned-select = Выбрать
conversation-canned-insert = Вставить
conversation-canned-none = У этой очереди нет шаблонов ответов.
conversation-canned-no-match = Совпадений нет. Нажмите Esc, чтобы оставить свой текст.

demo-chat-link = Чат від імені клієнта: { $address }
gateway-check-chat-down = порт не відповідає. Запустіть шлюз або знайдіть причину в його журналі.
gateway-check-offline-mailbox-missing = у цьому файлі немає такої скриньки; відповіді на офлайн-повідомлення надсилаються, лише якщо вона є на іншому шлюзі
gateway-check-chat-ok = порт приймає підключення
gateway-check-inbox-ok = вхід виконано як { $address }
gateway-check-queue-ok = приймає канал { $channel }
gateway-check-queue-unsuitable = черга не існує або не приймає цей канал. Створіть її або додайте "{ $channel }" до її `channels`.
gateway-check-queues-unknown = черги не перевірено: { $error }

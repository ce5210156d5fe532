demo-chat-link = Чат от имени клиента: { $address }
gateway-check-chat-down = порт не отвечает. Запустите шлюз или найдите причину в его журнале.
gateway-check-offline-mailbox-missing = в этом файле нет такого ящика; ответы на офлайн-сообщения отправляются, только если он есть на другом шлюзе
gateway-check-chat-ok = порт принимает подключения
gateway-check-inbox-ok = вход выполнен как { $address }
gateway-check-queue-ok = принимает канал { $channel }
gateway-check-queue-unsuitable = очередь не существует или не принимает этот канал. Создайте её или добавьте "{ $channel }" в её `channels`.
gateway-check-queues-unknown = очереди не проверены: { $error }

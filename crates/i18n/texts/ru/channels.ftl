### Channels as configuration objects.

apply-object-channel = канал { $id }
apply-removed-channels = каналов — { $gone } из { $all }
channel-address-invalid = ящику нужен адрес электронной почты
channel-address-not-allowed = { $address } — частный адрес, которого нет в списке разрешённых
channel-connect-failed = не удалось соединиться с { $server }: { $why }
channel-has-no-secret = секрет есть только у ящиков и ботов
channel-host-unresolved = не удалось определить адрес хоста: { $error }
channel-imap-invalid = сервер IMAP имеет вид imaps://HOST[:PORT] или imap:// для STARTTLS
channel-kind-fixed = тип канала нельзя изменить
channel-kind-missing = канал должен иметь ровно одну из таблиц chat, mailbox, telegram и phone
channel-limit-addresses = частных адресов канала
channel-limit-origins = сайтов виджета
channel-limit-template = байтов автоматического текста
channel-login-rejected = { $server } отклонил вход, поэтому проверьте пользователя и учётные данные: { $why }
channel-no-chat-server = ни один шлюз не обслуживает виджеты: задайте `chat.address` в gateway.toml
channel-no-pbx = ни на одной площадке нет работающего Asterisk
channel-number-invalid = набранный номер должен состоять из цифр, возможно с + в начале
channel-origin-invalid = сайт должен быть URL без пути, например https://shop.example
channel-overridden = в gateway.toml есть ящик с таким именем, и он имеет приоритет
channel-private-address-invalid = частный адрес должен быть IP-адресом
channel-queue-unsuitable = очередь не принимает обращения этого типа; сначала включите их в очереди
channel-smtp-invalid = сервер SMTP имеет вид smtps://HOST[:PORT] или smtp:// для STARTTLS
channel-source-taken = канал «{ $name }» уже использует этот номер или ящик
channel-survey-invalid = опрос может содержать csat и nps, каждое один раз
channel-token-invalid = секрет должен содержать только токен от @BotFather
config-kind-channels = каналы

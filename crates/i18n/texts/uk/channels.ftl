### Channels as configuration objects.

apply-object-channel = канал { $id }
apply-removed-channels = каналів — { $gone } із { $all }
channel-address-invalid = скриньці потрібна адреса електронної пошти
channel-address-not-allowed = { $address } — приватна адреса, якої немає в списку дозволених
channel-connect-failed = не вдалося з’єднатися з { $server }: { $why }
channel-has-no-secret = секрет мають лише скриньки й боти
channel-host-unresolved = не вдалося визначити адресу хоста: { $error }
channel-imap-invalid = сервер IMAP має вигляд imaps://HOST[:PORT] або imap:// для STARTTLS
channel-kind-fixed = тип каналу не можна змінити
channel-kind-missing = канал повинен мати рівно одну з таблиць chat, mailbox, telegram і phone
channel-limit-addresses = приватних адрес каналу
channel-limit-origins = сайтів віджета
channel-limit-template = байтів автоматичного тексту
channel-login-rejected = { $server } відхилив вхід, тож перевірте користувача та облікові дані: { $why }
channel-no-chat-server = жоден шлюз не обслуговує віджети: задайте `chat.address` у gateway.toml
channel-no-pbx = на жодному майданчику немає робочого Asterisk
channel-number-invalid = набраний номер має складатися з цифр, можливо з + на початку
channel-origin-invalid = сайт має бути URL без шляху, наприклад https://shop.example
channel-overridden = у gateway.toml є скринька з такою назвою, і вона має перевагу
channel-private-address-invalid = приватна адреса має бути IP-адресою
channel-queue-unsuitable = черга не приймає звернень цього типу; спершу ввімкніть їх у черзі
channel-smtp-invalid = сервер SMTP має вигляд smtps://HOST[:PORT] або smtp:// для STARTTLS
channel-source-taken = канал «{ $name }» уже використовує цей номер або скриньку
channel-survey-invalid = опитування може містити csat і nps, кожне один раз
channel-token-invalid = секрет має містити лише токен від @BotFather
config-kind-channels = канали

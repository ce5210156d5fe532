### The health of gateways and external services.

advice-conversations-overdue = Їхні черги заповнені більш ніж наполовину, або жодна черга не приймає їхній канал. Додайте операторів або збільште `length_max`. Оператори також можуть відновити їх зі списку вхідних.
advice-pbx-feature-failing = Для `current-dial-plan` виконайте `quorumcall gateway setup`; якщо ви змінювали план набору, перенесіть у нього зміни зі зразка й перезавантажте його. Для `current-connector` оновіть шлюз майданчика; доти оператори не можуть входити там із чужих телефонів. Для `trunk-options` виконайте `quorumcall gateway setup` і перечитайте конфігурацію Asterisk або задайте для цього транка `allow_transfer = no`; доти клієнт може перевести оператора. Для `amd` завантажте app_amd і виконайте `quorumcall gateway setup`; доти кожна відповідь потрапляє до оператора. Для звуків установіть базові звуки Asterisk цією мовою; доти сценарії читають числа англійською. Для `rtp-filter` виконайте `nft --file stale-rtp.nft` від імені root у каталозі майданчика; доти новий дзвінок може отримати звук аварійно перерваного. Для `flow-transfer` виправте номер у сценарії IVR або дозвольте його префікс; доти абоненти потрапляють у резервну чергу.
advice-queue-exit-missing = Сценарію не існує, або черга голосової пошти не має каналу `message`. Виправте `closed`, `overflow` або `keys` черги.
advice-sent-folder-failing = Клієнти отримують відповіді, і вони є в листуванні. Перевірте квоту скриньки та `sent_folder`. Наступна скопійована відповідь зніме тривогу.
service-gateway-reporting = звітує
service-gateway-silent = НЕ ЗВІТУЄ
service-retire-confirm = Вивести шлюз з експлуатації?
service-retire-effect = його сервіси зникнуть зі списку, а відсутність звітів не спричинятиме тривоги, доки він знову не надішле звіт
service-retire-plan = вивести шлюз { $gateway } з експлуатації
service-state-failing = ЗБІЙ: { $cause }
service-state-healthy = справний

## Explanations of alarms.

advice-gateway-silent = Процес шлюзу не звітує вже 30 с, тож стан його сервісів невідомий. Запустіть його або відновіть мережу: `systemctl status quorumcall-gateway`. Якщо його навмисно вилучено чи повернуто до старої версії, виконайте `quorumcall service retire`.
advice-pbx-failing = Конектор не може керувати Asterisk, тож майданчик не приймає нових дзвінків. Запустіть або перезапустіть Asterisk і звірте [asterisk] у gateway.toml з ari.conf.
advice-site-trunk-failing = Абоненти цього майданчика не можуть з’єднатися з операторами іншого. Причину показує `quorumcall service list`. Відкрийте RTP-порти Asterisk (UDP) між двома майданчиками й виконайте `quorumcall gateway setup` на обох АТС.
advice-trunk-failing = Вихідні дзвінки не проходять через транк. Перевірте його реєстрацію й облікові дані в Asterisk та рахунок в оператора зв’язку. Тривога зникне, коли дзвінок пройде.
advice-inbox-receive-failing = Нові повідомлення чекають на поштовому сервері або в месенджері; Telegram видаляє їх через 24 години. Перевірте сервер і пароль або токен командою `quorumcall gateway check`.
advice-inbox-send-failing = Відповіді чекають у черзі надсилання, спроби повторюються. Перевірте квоту надсилання, а сервер і облікові дані — командою `quorumcall gateway check`.
advice-crm-failing = Звернення маршрутизуються без даних CRM. Перевірте CRM, lookup_url черги та секрет у [lookups]. Тривога зникне після успішного пошуку.
advice-webhook-failing = Події зберігаються три дні й будуть доставлені по черзі, коли отримувач відновиться. Перевірте, чи працює отримувач і чи має він секрет вебхука.
advice-transcription-failing = Записи зберігаються й будуть розпізнані, коли сервіс відновиться. Перевірте сервіс, його ключ API та квоту командою `quorumcall gateway check`.
advice-recording-files-failing = Не вдається вилучити звук, записаний під час пауз. Надайте користувачеві шлюзу право запису до каталогу записів Asterisk і його файлів. Якщо в лозі вказано пошкоджений файл журналу вивантаження, перевірте його запис на АТС і видаліть цей файл.

## Labels and parts of alarms, which are looked up by their English text.

service-column-backlog = ОЧІКУЮТЬ
service-column-error = ОСТАННЯ ПОМИЛКА
service-column-gateway = ШЛЮЗ
service-column-processes = ПРОЦЕСИ
service-failure-credentials = облікові дані відхилено
service-failure-rejected = запити відхиляються
service-failure-throttled = квоту вичерпано
service-failure-timeout = немає відповіді на запити
service-failure-unreachable = не вдається з’єднатися
service-limit-gateways = шлюзів під моніторингом
service-limit-services = сервісів шлюзу
service-list-empty = немає звітів про зовнішні сервіси
service-list-no-gateways = жоден шлюз не надіслав звіту

## Command-line help. The English must match the command's doc comment.

help-service = Стежити за шлюзами та їхніми зовнішніми сервісами
help-service-gateway = Обліковий запис шлюзу з `service list`
help-service-list = Показати стан шлюзів, АТС, транків, скриньок, CRM, вебхуків і сервісів розпізнавання
help-service-retire = Припинити моніторинг шлюзу, який вимкнено назавжди
advice-inbox-routing-failing = Листи за цим правилом чекають у власній черзі скриньки. Виправте правило або створіть його чергу чи навичку; `quorumcall gateway check` показує відсутні. Тривогу знімає наступний лист, спрямований правилом, або зміна правил.
advice-inbox-rerouted = Повідомлення чекають в іншій черзі. Створіть названу чергу з каналом `message` або виправте чергу адаптера чи бота. Після виправлення тривога зникає протягом трьох днів.
advice-inbox-import-offered = Оператори не побачать цих листів, доки адміністратор їх не імпортує. Ухваліть рішення в розділі «Канали» вебзастосунку або командою `quorumcall inbox import` чи `quorumcall inbox skip-import`.
advice-webhook-rejected = Отримувач годину відхиляв деякі події, хоча приймав інші. Виправте отримувача й надішліть події повторно. Через три дні повторне надсилання лише позначить їх як пропущені.

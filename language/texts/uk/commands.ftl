# What the commands of the command line do, for the help of the console.

# Nouns.

The-cluster-as-a-whole = Кластер загалом
Cities = Міста
Members-of-the-cluster-one-process-each = Вузли кластера, кожен — окремий процес
Where-contacts-wait = Де чекають звернення
People-who-take-contacts = Люди, які приймають звернення
Calls-chats-e-mails-messages-and-callbacks = Дзвінки, чати, листи, повідомлення і зворотні дзвінки
Recorded-conversations = Записи розмов
Current-alarms = Поточні тривоги
The-audit-trail-who-changed-what-and-why = Журнал дій: хто, що й навіщо змінив
Finds-contacts-agents-queues-cities-and-codes-by-what-somebody-remembers-of-them = Знаходить звернення, операторів, черги, міста й коди за тим, що про них пам’ятають
Reports-by-queue-agent-and-city-and-the-contacts-behind-them = Звіти за чергами, операторами й містами; звернення, що стоять за цифрами
Records-of-a-customer-show-export-erase = Записи про клієнта: показати, видати, стерти
Backups-the-whole-cluster-in-one-file = Резервні копії: увесь кластер в одному файлі
Certificates-keys-and-passwords-of-people-and-programs = Сертифікати, ключі й паролі людей і програм
Events-sent-to-your-programs-over-HTTP = Події, які надсилають вашим програмам через HTTP
Drills-rehearse-the-loss-of-a-city = Навчання: репетиція втрати міста
Clusters-by-name-each-with-your-identity-and-its-nodes = Кластери за назвою, кожен з вашим посвідченням і своїми вузлами
Changes-the-contact-centre-to-match-a-file-after-showing-the-changes = Приводить контакт-центр у відповідність до файлу, спершу показавши зміни
Shows-what-apply-would-change-and-changes-nothing = Показує, що змінив би `apply`, і нічого не змінює

# The cluster.

Shows-the-leader-the-progress-of-each-node-and-the-state-of-the-sites = Показує лідера, чи встигає кожен вузол і стан міст
Makes-a-join-token-for-one-node-and-prints-only-the-token = Створює токен, з яким приєднається один вузол, і друкує лише його
Lists-join-tokens-open-ones-and-those-that-ended-recently = Показує токени для вузлів: чинні й ті, що недавно закінчилися
Revokes-a-join-token-that-was-not-used = Відкликає невикористаний токен
Lets-another-node-lead-after-showing-what-that-means = Робить лідером інший вузол, спершу показавши наслідки
Ends-a-rolling-upgrade-after-showing-what-each-node-knows-new-rules-are-in-force-from-then-on = Завершує поступове оновлення, спершу показавши, що вміє кожен вузол: відтоді діють нові правила

# Cities.

Lists-the-cities-by-id = Показує міста за ідентифікатором
Shows-a-city-with-the-progress-of-its-drain = Показує місто і як іде його виведення
Gives-a-city-no-new-work-and-lets-it-finish-what-it-has = Не дає місту нової роботи, а почату дозволяє закінчити
Ends-a-drain-before-its-time = Достроково скасовує виведення
Moves-the-work-of-a-city-to-the-others-now-or-because-the-city-is-gone = Передає роботу міста іншим: зараз або тому, що місто вже втрачено
Puts-a-drained-or-returning-city-back-into-service = Повертає до роботи місто, яке вивели або яке відновлюється

# Nodes.

Lists-the-members-of-the-cluster-by-number = Показує вузли кластера за номером
Shows-a-member = Показує вузол
The-node-that-was-restarted-Default-all-are-waited-for = Вузол, який перезапустили. Типово чекає на всі
Lets-a-node-vote-as-soon-as-it-has-caught-up-and-there-is-room-for-its-vote = Дає вузлу голос, щойно він наздожене інші й для голосу буде місце
Takes-a-node-s-vote-it-goes-on-as-a-learner = Забирає у вузла голос; далі він працює без голосу
Makes-a-node-a-witness-it-votes-hands-the-leadership-over-when-it-can-and-accepts-no-agents-or-front-ends = Робить вузол свідком: він голосує, за першої нагоди передає лідерство і не приймає ні операторів, ні шлюзів
Retires-a-node-it-accepts-no-agents-or-front-ends-from-now-on-loses-its-vote-and-is-removed = Вилучає вузол: він більше не приймає ні операторів, ні шлюзів, втрачає голос і виходить із кластера
Cancels-the-retirement-of-a-node-while-it-is-still-a-member = Скасовує вилучення вузла, доки він ще в кластері
Moves-a-node-to-another-address-or-port-the-others-reach-it-there-as-soon-as-it-answers = Переводить вузол на іншу адресу або порт: інші звертаються туди, щойно він там відповідає
Islands-a-city-that-is-cut-off-from-the-majority-serves-its-own-callers = Острови: місто, відрізане від більшості, саме обслуговує своїх клієнтів
Lets-a-city-that-hears-no-majority-serve-its-own-callers-now = Дозволяє місту, яке не чує більшості, вже зараз самому обслуговувати своїх клієнтів
Keeps-a-city-that-hears-no-majority-from-serving-its-own-callers-whether-it-does-so-already-or-not = Не дає місту, яке не чує більшості, самому обслуговувати своїх клієнтів, хоч би воно вже це робило
Ends-it-the-city-waits-for-the-majority-and-then-hands-over-what-it-did-alone = Закінчує це: місто чекає на більшість, а тоді передає все, що робило саме
Where-the-other-nodes-reach-it-from-now-on = Де інші вузли відтепер його знаходять

# Queues.

Lists-the-queues-by-id = Показує черги за ідентифікатором
Shows-a-queue-with-its-configuration = Показує чергу та її налаштування
Closes-a-queue-at-once-for-a-while-then-it-opens-by-itself = Одразу закриває чергу на певний час; потім вона відкриється сама
Opens-a-queue-again-before-the-time-for-which-it-was-closed = Достроково відкриває закриту чергу

# Agents.

Lists-agents-by-id-a-page-at-a-time = Показує операторів за ідентифікатором, по сторінці
Shows-an-agent-with-skills-queues-and-contacts = Показує оператора, його навички, черги і звернення
Lets-agents-serve-another-queue-for-a-while-or-for-good = Переводить операторів до іншої черги, на час або назовсім
Ends-temporary-moves-before-their-time-agents-serve-what-they-usually-do = Достроково закінчує тимчасові переведення: оператори повертаються до своїх черг
Lets-agents-who-are-logged-in-be-offered-contacts = Робить операторів, які увійшли, готовими приймати звернення
Keeps-agents-from-being-offered-contacts-Busy-agents-finish-first = Операторам більше не пропонують звернень. Зайняті спершу закінчать розмову
Ends-the-sessions-of-agents-What-they-were-offered-goes-back-to-its-place-their-conversations-go-on-without-them-as-orphans = Завершує сеанси операторів. Запропоноване їм повертається на своє місце; розмови тривають без них
Listens-to-an-agent-s-conversation-from-a-phone-which-rings = Дає послухати розмову оператора: ваш телефон задзвонить

# Contacts, recordings, customers.

Lists-live-contacts-by-their-place-in-the-queue-a-page-at-a-time = Показує поточні звернення за місцем у черзі, по сторінці
Shows-a-contact-live-or-its-records = Показує звернення: поточне або записи про нього
Explains-why-a-contact-is-where-it-is-and-what-happens-next = Пояснює, чому звернення там, де воно є, і що буде далі
Lets-a-contact-that-nobody-has-answered-wait-in-another-queue-it-keeps-its-arrival = Переводить звернення без відповіді до іншої черги; час надходження зберігається
Turns-away-a-contact-that-nobody-has-answered = Прибирає з черги звернення, на яке ще не відповіли
Plays-the-recording-of-a-contact-to-a-phone = Відтворює запис розмови на телефоні
Lists-the-last-contacts-of-a-customer = Показує останні звернення клієнта
Prints-all-records-of-a-customer-as-JSON-to-answer-a-request-for-access = Друкує всі записи про клієнта в JSON, якщо він попросив свої дані
Erases-all-records-of-a-customer-until-now = Стирає всі дотеперішні записи про клієнта
Lists-erased-customers-as-hashes-for-a-file-outside-the-cluster = Показує стертих клієнтів як хеші, для файлу поза кластером

# Alarms, the audit trail, reports.

Lists-alarms-and-who-has-acknowledged-them = Показує тривоги і хто їх підтвердив
Acknowledges-an-alarm-until-its-condition-ends = Підтверджує тривогу, доки не зникне її причина
Shelves-an-alarm-for-a-while-it-is-listed-last-and-need-not-be-looked-at = Відкладає тривогу на час: вона в кінці списку, і зважати на неї не треба
Ends-the-shelving-of-an-alarm = Повертає відкладену тривогу
Lists-the-audit-trail-who-did-what-when-and-why-and-the-outcome-the-oldest-first = Показує журнал дій: хто, що, коли й навіщо зробив і що з того вийшло; спершу найдавніше
Copies-the-whole-audit-trail-into-a-file-and-checks-that-no-act-is-missing = Копіює весь журнал дій у файл і перевіряє, чи нічого не бракує
Takes-back-all-that-an-act-did-such-as-a-move-of-several-agents = Скасовує все, що зробила дія, наприклад переведення кількох операторів
Adds-up-what-happened-to-the-contacts-of-each-queue = Підсумовує звернення кожної черги
Adds-up-what-each-agent-did-and-when-they-were-ready-or-not = Підсумовує роботу кожного оператора: скільки зроблено і скільки часу він був готовий
Adds-up-what-happened-at-each-site = Підсумовує роботу кожного міста
Lists-the-closed-contacts-behind-the-figures-of-the-other-reports = Показує завершені звернення, з яких складаються цифри інших звітів
Sends-reports-that-are-in-files-by-mail = Надсилає поштою звіти з файлів

# Drills.

Rehearses-a-failure-after-showing-what-that-means-and-reports-what-was-measured = Проводить навчання зі збоєм, спершу показавши наслідки, і звітує про виміряне
Rehearses-the-loss-of-a-city-its-nodes-cut-themselves-off-for-a-set-time-then-return-by-themselves = Навчання «втрата міста»: його вузли від’єднуються на заданий час і повертаються самі
The-last-drills-the-oldest-first = Останні навчання, спершу найдавніші
The-report-of-a-drill-Markdown-or-JSON-with-o-json = Звіт про навчання: Markdown або JSON з `-o json`
Ends-the-failure-of-a-drill-before-its-time-its-city-comes-back-within-seconds = Достроково закінчує збій навчання: місто повертається за лічені секунди

# Identities, contexts, backups.

Issues-a-certificate-and-writes-the-identity-to-a-file = Видає сертифікат і записує посвідчення у файл
Lists-principals-with-roles-or-certificates-by-name = Показує за назвою, хто має ролі або сертифікати
Revokes-certificates-connections-that-use-them-end-at-once = Відкликає сертифікати: з’єднання з ними одразу обриваються
Issues-a-certificate-and-revokes-all-others-of-the-name = Видає сертифікат і відкликає всі інші на це ім’я
Makes-a-link-by-which-a-person-chooses-a-password-and-shows-it-only-once = Запрошує людину вибрати пароль: за посиланням, яке показано лише цього разу
Deletes-a-person-s-password-and-ends-the-sessions-that-began-by-it = Видаляє пароль людини й закінчує сеанси, відкриті з ним
Keys-by-which-programs-come-in-over-HTTP = Ключі, з якими програми заходять через HTTP
SSH-keys-by-which-people-come-in-on-the-machines-of-nodes = Ключі SSH, з якими люди заходять на машинах вузлів
Makes-a-key-with-which-a-program-uses-HTTP-and-shows-it-only-once = Створює ключ, з яким програма заходить через HTTP, і показує його лише цього разу
Lists-the-keys-with-their-owners = Показує ключі та їхніх власників
Revokes-a-key-the-next-request-with-it-is-refused = Відкликає ключ: уже наступному запиту з ним буде відмовлено
Registers-an-SSH-key-its-holder-can-log-in-as-this-person-on-every-machine-with-a-node = Реєструє ключ SSH: з ним можна увійти від імені цієї людини на кожній машині з вузлом
Revokes-an-SSH-key-its-connections-end-at-once = Відкликає ключ SSH: з’єднання з ним одразу обриваються
Saves-an-identity-and-the-addresses-of-nodes-under-a-name-those-of-identity-and-endpoint = Зберігає під назвою посвідчення й адреси вузлів, задані в --identity і --endpoint
Makes-a-context-the-default-of-all-commands = Робить контекст типовим для всіх команд
The-contexts-by-name-the-one-in-use-is-marked = Контексти за назвою; поточний позначено
Removes-a-context-The-file-of-its-identity-stays = Видаляє контекст. Файл посвідчення лишається
Writes-a-backup-of-the-whole-cluster-to-one-file-state-records-and-the-authority-s-key-sealed-by-a-passphrase = Записує резервну копію всього кластера в один файл: стан, записи і ключ центру сертифікації, захищений паролем
Checks-every-byte-of-a-backup-and-shows-what-is-in-it-Needs-no-cluster = Перевіряє кожен байт резервної копії й показує, що в ній. Кластер не потрібен
Starts-the-cluster-again-from-a-backup-with-one-new-node-on-this-machine-Needs-no-cluster = Запускає кластер із резервної копії, з одним новим вузлом на цій машині. Кластер не потрібен

# Webhooks.

Sends-events-to-a-URL-signed-with-a-secret-that-is-shown-only-once = Надсилає події на URL і показує секрет, яким їх підписано, лише цього разу
Lists-the-webhooks-and-how-far-their-events-have-come = Показує вебхуки і які події вони вже отримали
Sends-no-more-events-to-a-webhook = Більше не надсилає подій вебхуку
Sends-a-webhook-a-test-event-and-waits-for-the-answer = Надсилає вебхуку пробну подію і чекає на відповідь
Where-events-are-sent-as-https-crm-example-hook = Куди надсилати події, наприклад `https://crm.example/hook`
Only-these-contact-agent-or-a-type-such-as-contact-closed-repeatable = Лише ці: contact, agent або вид, наприклад contact.closed; можна кілька разів
Of-contacts-only-those-that-are-in-this-queue-or-were-repeatable = Зі звернень лише ті, що є або були в цій черзі; можна кілька разів
An-address-in-a-private-network-to-which-events-may-be-sent-repeatable = Адреса в приватній мережі, на яку можна надсилати події; можна кілька разів
Makes-a-new-secret-for-a-webhook-that-has-one = Створити новий секрет для вебхука, який уже має секрет

# Options, as the console suggests them: of many commands.

Why-for-the-audit-trail-1-to-200-bytes = Навіщо, для журналу дій: від 1 до 200 байтів
A-note-for-the-next-shift-which-the-audit-trail-keeps-too-1-to-200-bytes = Нотатка для наступної зміни, яку зберігає й журнал дій: від 1 до 200 байтів
Does-not-ask-for-confirmation = Не питати підтвердження
Shows-the-plan-and-changes-nothing = Показати план і нічого не змінювати
Waits-until-the-node-has-applied-everything-that-is-committed-by-now-a-round-trip-to-the-leader = Дочекатися, доки вузол застосує все, що вже прийнято: це один запит до лідера
Revision-of-the-plan-that-you-looked-at-Refused-if-the-object-has-changed-since = Ревізія плану, який ви бачили. Якщо відтоді щось змінилося, буде відмова

# Options of agents, contacts and recordings.

The-phone-to-listen-from-its-name-at-the-PBX-of-its-site-or-a-number-with = Телефон, з якого слухати: його назва на АТС міста або номер із `+`
The-phone-to-listen-at-its-name-at-the-PBX-of-its-site-or-a-number-with = Телефон, на якому слухати: його назва на АТС міста або номер із `+`
The-site-of-that-phone-Default-where-the-agent-works = Місто цього телефону. Типово те, де працює оператор
The-site-of-that-phone-Default-where-the-recording-is = Місто цього телефону. Типово те, де лежить запис
Which-conversation-if-the-agent-has-several = Яку розмову, якщо в оператора їх кілька
The-agent-hears-the-listener-the-customer-does-not = Оператор чує слухача, клієнт — ні
Agent-and-customer-hear-the-listener = Слухача чують і оператор, і клієнт
Only-agents-who-serve-this-queue-now = Лише оператори, які зараз обслуговують цю чергу
For-how-long-1s-to-400d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00-Without-it-the-move-is-permanent = На скільки, від 1s до 400d, або до якого часу: 18:00, 'tomorrow 8:00', 2027-02-01T12:00. Без цього — назовсім
Only-agents-whose-session-is-at-this-site-or-who-are-offline-and-have-it-as-their-home-site = Лише оператори, які увійшли в цьому місті, або не увійшли, але воно для них рідне
Only-agents-in-this-state = Лише оператори в цьому стані
What-is-remembered-the-last-digits-of-a-number-a-time-10-42-a-day-yesterday-2026-12-20-a-part-of-a-name-in-Cyrillic-or-Latin-letters-an-id-or-a-code-All-of-it-must-fit = Що відомо: останні цифри номера, час (10:42), день (yesterday, 2026-12-20), частина імені кирилицею чи латиницею, ідентифікатор або код. Має збігтися все
How-long-ago-contacts-may-have-been-closed-if-no-time-is-among-the-words = Як давно могли завершитися звернення, якщо серед слів немає часу
Only-agents-with-this-skill-at-any-level = Лише оператори з цією навичкою, будь-якого рівня
Only-agents-whose-id-or-name-contains-this-text-in-any-case = Лише оператори, в чиєму імені чи ідентифікаторі є цей текст, у будь-якому регістрі
Shows-the-page-after-this-id-which-the-previous-page-gave = Сторінка після цього ідентифікатора; його назвала попередня
The-most-on-a-page-1-to-1-000 = Скільки щонайбільше на сторінці: від 1 до 1000
The-reason-that-agents-and-boards-see-training-1-to-200-bytes-Default-reason = Причина, яку бачать оператори й табло: `training`, від 1 до 200 байтів. Типово --reason
Only-contacts-of-this-queue = Лише звернення цієї черги
Only-contacts-whose-media-is-at-this-site = Лише звернення, чий зв’язок іде через це місто
Only-contacts-in-this-stage = Лише звернення на цьому етапі
Only-contacts-whose-id-contains-this-text-in-any-case = Лише звернення, в чиєму ідентифікаторі є цей текст, у будь-якому регістрі
Skips-this-number-of-matching-contacts = Пропустити стільки знайдених звернень
Names-the-excluded-agents-up-to-1-000-each-with-the-first-rule-that-excludes-them = Назвати операторів, які не підходять, до 1000, кожного з першою причиною
The-queue-that-it-moves-to = Черга, до якої перевести
Shows-instead-when-this-customer-was-erased-by-whom-and-why = Натомість показати, коли, хто й чому стер записи про цього клієнта
Shows-at-most-this-number-of-contacts-the-latest-ones = Скільки щонайбільше показати звернень, від останніх

# Options of queues, alarms and the audit trail.

For-how-long-1s-to-400d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00-Then-it-opens-by-itself = На скільки, від 1s до 400d, або до якого часу: 18:00, 'tomorrow 8:00', 2027-02-01T12:00. Потім відкриється сама
Also-turns-waiting-contacts-away-Callbacks-stay-and-are-called = Також прибрати тих, хто чекає. Зворотні дзвінки лишаються, їм передзвонять
For-how-long-1m-to-7d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00 = На скільки, від 1m до 7d, або до якого часу: 18:00, 'tomorrow 8:00', 2027-02-01T12:00
The-id-of-a-request-of-the-act-or-the-beginning-that-all-of-them-have = Ідентифікатор запиту цієї дії або початок, спільний для всіх її запитів
How-far-back-to-look-for-it-by-the-cluster-s-time = За який час її шукати, за годинником кластера
How-far-back-by-the-cluster-s-time = За який час, за годинником кластера
Only-what-this-principal-did = Лише дії цієї людини чи програми
Only-the-acts-of-this-request-its-id-or-the-beginning-of-it = Лише дії цього запиту: його ідентифікатор або початок
Shows-at-most-this-number-of-acts-the-latest-ones = Скільки щонайбільше показати дій, від останніх
The-file-One-that-is-there-goes-on-where-it-ended-is-standard-output = Файл. Наявний буде продовжено; `-` — стандартний вивід
Writes-each-act-as-a-line-for-syslog = Писати кожну дію рядком для syslog
Also-sends-new-acts-to-this-log-server-dev-log-or-HOST-PORT-by-TCP = Також надсилати нові дії цьому серверу журналів: `/dev/log` або HOST:PORT через TCP

# Options of reports.

Only-those-that-were-in-this-queue = Лише ті, що були в цій черзі
Only-those-that-this-agent-answered-or-had-last = Лише ті, на які відповів або які останнім мав цей оператор
Only-those-whose-media-was-at-this-site = Лише ті, чий зв’язок ішов через це місто
Only-those-of-this-customer-a-number-or-an-id = Лише від цього клієнта: номер або ідентифікатор
Only-those-that-ended-so-such-as-abandoned-repeatable = Лише ті, що закінчилися так, наприклад abandoned; можна кілька разів
Only-customers-to-call-back-they-gave-up-and-no-agent-has-answered-them-since-Each-with-the-last-attempt = Лише клієнти, яким треба передзвонити: не дочекалися, і відтоді їм не відповіли. Кожен з останньою спробою
Only-contacts-of-this-kind-as-it-was-at-their-end = Лише звернення цього виду, яким він був наприкінці
The-beginning-how-long-ago-7d-a-day-2026-12-20-yesterday-today-or-a-time-2026-12-20T08-00-in-the-time-zone-of-the-centre-s-reporting-days-or-with-an-offset-from-UTC-Z-02 = Початок: як давно (7d), день (2026-12-20, yesterday, today) або час (2026-12-20T08:00) у часовому поясі звітних днів центру, або зі зсувом від UTC (Z, +02)
The-end-written-like-the-beginning-default-now = Кінець, пишеться так само [типово зараз]
A-row-for-each-interval-of-this-length-such-as-30m-day-or-week = Рядок на кожен такий проміжок, наприклад 30m, day (день) або week (тиждень)
Shows-the-same-time-so-many-days-before-too-a-week-if-no-number-is-given = Показати ще й той самий час стільки днів тому; без числа — тиждень
Shows-repeat-contacts-instead-within-this-number-of-days-after-an-answer-and-first-contact-resolution-7-if-no-number-is-given = Натомість повторні звернення за стільки днів після відповіді й частка вирішених з першого разу; без числа — 7
Shows-the-calls-that-agents-made-to-customers-instead = Натомість дзвінки операторів клієнтам
Writes-a-file-instead-CSV-or-XLSX-for-spreadsheets-or-Parquet-by-its-ending-CSV-to-standard-output = Записати у файл: CSV чи XLSX для таблиць або Parquet, за закінченням назви; `-`: CSV на стандартний вивід
What-stands-between-the-fields-of-a-CSV-file = Що стоїть між полями файлу CSV
Writes-1-5-instead-of-1-5-into-a-CSV-file = Писати у файл CSV 1,5 замість 1.5
Begins-a-CSV-file-with-a-byte-order-mark-by-which-Excel-knows-that-it-is-in-UTF-8 = Почати файл CSV з мітки BOM: за нею Excel розпізнає UTF-8
The-recipients-addresses-separated-by-commas = Одержувачі: адреси через кому
What-it-is-about = Тема листа
The-program-that-sends-it = Програма, яка надсилає

# Options of the cluster, of nodes, identities and backups.

The-node-s-city-created-when-it-joins-if-it-does-not-exist = Місто вузла; якщо його ще немає, з’явиться, коли вузол приєднається
What-the-node-will-be-voter-learner-or-witness-votes-and-has-no-agents = Ким буде вузол: voter (з голосом), learner (без голосу) або witness (свідок: з голосом, без операторів)
How-long-the-token-is-valid-1s-to-7d = Скільки діє токен: від 1s до 7d
Shows-what-the-token-would-permit-and-makes-none = Показати, що дозволив би токен, і не створювати його
Shows-the-token-and-leaves-it-as-it-is = Показати токен і нічого з ним не робити
The-node-that-should-lead-Default-another-node-than-now-in-the-city-with-the-highest-leader-priority = Вузол, який має стати лідером. Типово не теперішній, а з міста з найвищим пріоритетом лідера
The-city-that-should-have-the-leader = Місто, де має бути лідер
Allows-a-plan-that-leaves-fewer-voters-or-too-many-of-them-in-one-city = Дозволити план, після якого менше вузлів із голосом або забагато їх в одному місті
How-long-the-link-is-valid-5m-to-30d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00 = Скільки діє посилання, від 5m до 30d, або до якого часу: 18:00, 'tomorrow 8:00', 2027-02-01T12:00
The-address-of-the-pages-that-the-person-opens-such-as-https-kyiv-desk-example = Адреса сторінок, які відкриває людина, наприклад `https://kyiv.desk.example`
Shows-what-the-link-would-permit-and-makes-none = Показати, що дозволило б посилання, і не створювати його
What-the-key-is-for-the-audit-trail-names-it = Для чого ключ: так він названий у журналі дій
For-how-many-days-1-to-3650-default-until-it-is-revoked = На скільки днів: від 1 до 3650 [типово доки не відкличуть]
Shows-what-the-key-would-permit-and-adds-none = Показати, що відкрив би ключ, і не додавати його
The-public-key-the-line-in-a-pub-file = Відкритий ключ: рядок із файлу `.pub`
What-the-owner-calls-it-default-the-comment-of-the-key = Як його називає власник [типово коментар ключа]
A-file-whose-first-line-is-the-passphrase-that-seals-the-authority-s-key-Default-the-file-that-QUORUMCALL-PASSPHRASE-FILE-names-else-you-are-asked-Without-a-terminal-the-key-is-left-out = Файл, перший рядок якого — пароль до ключа центру сертифікації. Типово файл із QUORUMCALL_PASSPHRASE_FILE, інакше пароль спитають. Без термінала ключ не записується
Leaves-the-authority-s-key-out-after-a-restore-everybody-needs-a-new-identity = Не записувати ключ центру сертифікації: після відновлення всім потрібне нове посвідчення
Encrypts-the-whole-file-by-the-passphrase-which-you-need-to-read-anything-in-it = Зашифрувати весь файл паролем: без нього ніхто нічого в ньому не прочитає
A-file-whose-first-line-is-the-passphrase-of-an-encrypted-backup-Default-the-file-that-QUORUMCALL-PASSPHRASE-FILE-names-else-you-are-asked = Файл, перший рядок якого — пароль до зашифрованої копії. Типово файл із QUORUMCALL_PASSPHRASE_FILE, інакше пароль спитають
Replaces-the-file-if-it-exists = Замінити файл, якщо він є

# Options of `apply` and `diff`.

The-contact-centre-as-a-file-docs-centre-file-md-standard-input = Контакт-центр у файлі: docs/centre-file.md; `-`: стандартний ввід
Also-removes-what-the-file-does-not-name-agents-principals-queues-calendars-skills-and-sites-What-is-in-use-stays-and-is-named = Також вилучити те, чого немає у файлі: операторів, користувачів, черги, календарі, навички й міста. Те, що використовується, лишиться, і його буде названо
Changes-without-asking-Not-enough-if-prune-removes-more-than-half-of-the-objects-of-a-kind = Змінити без запитань. Не досить, якщо --prune вилучає більш як половину об’єктів одного виду
Confirms-a-plan-that-removes-exactly-this-number-of-objects = Підтвердити план, який вилучає саме стільки об’єктів
Shows-what-would-change-as-diff-does-and-changes-nothing = Показати, що зміниться, як `diff`, і нічого не змінювати
Also-shows-as-removed-what-the-file-does-not-name = Також показати як вилучене те, чого немає у файлі
Fails-exit-code-1-if-the-centre-is-not-as-the-file-says = Завершитися з кодом 1, якщо центр не такий, як у файлі

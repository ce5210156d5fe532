# What the commands of the command line do, for the help of the console.

# Nouns.

The-cluster-as-a-whole = Кластер в целом
Cities = Города
Members-of-the-cluster-one-process-each = Узлы кластера, каждый — отдельный процесс
Where-contacts-wait = Где ждут обращения
People-who-take-contacts = Люди, которые принимают обращения
Calls-chats-e-mails-messages-and-callbacks = Звонки, чаты, письма, сообщения и обратные звонки
Recorded-conversations = Записи разговоров
Current-alarms = Текущие тревоги
The-audit-trail-who-changed-what-and-why = Журнал действий: кто, что и зачем изменил
Finds-contacts-agents-queues-cities-and-codes-by-what-somebody-remembers-of-them = Находит обращения, операторов, очереди, города и коды по тому, что о них помнят
Reports-by-queue-agent-and-city-and-the-contacts-behind-them = Отчёты по очередям, операторам и городам; обращения, которые стоят за цифрами
Records-of-a-customer-show-export-erase = Записи о клиенте: показать, выдать, стереть
Backups-the-whole-cluster-in-one-file = Резервные копии: весь кластер в одном файле
Certificates-keys-and-passwords-of-people-and-programs = Сертификаты, ключи и пароли людей и программ
Events-sent-to-your-programs-over-HTTP = События, которые отправляют вашим программам через HTTP
Drills-rehearse-the-loss-of-a-city = Учения: репетиция потери города
Clusters-by-name-each-with-your-identity-and-its-nodes = Кластеры по названию, каждый с вашим удостоверением и своими узлами
Changes-the-contact-centre-to-match-a-file-after-showing-the-changes = Приводит контакт-центр в соответствие с файлом, сначала показав изменения
Shows-what-apply-would-change-and-changes-nothing = Показывает, что изменил бы `apply`, и ничего не меняет

# The cluster.

Shows-the-leader-the-progress-of-each-node-and-the-state-of-the-sites = Показывает лидера, успевает ли каждый узел и состояние городов
Makes-a-join-token-for-one-node-and-prints-only-the-token = Создаёт токен, с которым присоединится один узел, и печатает только его
Lists-join-tokens-open-ones-and-those-that-ended-recently = Показывает токены для узлов: действующие и недавно закончившиеся
Revokes-a-join-token-that-was-not-used = Отзывает неиспользованный токен
Lets-another-node-lead-after-showing-what-that-means = Делает лидером другой узел, сначала показав последствия
Ends-a-rolling-upgrade-after-showing-what-each-node-knows-new-rules-are-in-force-from-then-on = Завершает постепенное обновление, сначала показав, что умеет каждый узел: с этого момента действуют новые правила

# Cities.

Lists-the-cities-by-id = Показывает города по идентификатору
Shows-a-city-with-the-progress-of-its-drain = Показывает город и как идёт его вывод
Gives-a-city-no-new-work-and-lets-it-finish-what-it-has = Не даёт городу новой работы, а начатую позволяет закончить
Ends-a-drain-before-its-time = Досрочно отменяет вывод
Moves-the-work-of-a-city-to-the-others-now-or-because-the-city-is-gone = Передаёт работу города другим: сейчас или потому, что город уже потерян
Puts-a-drained-or-returning-city-back-into-service = Возвращает в работу город, который вывели или который восстанавливается

# Nodes.

Lists-the-members-of-the-cluster-by-number = Показывает узлы кластера по номеру
Shows-a-member = Показывает узел
The-node-that-was-restarted-Default-all-are-waited-for = Узел, который перезапустили. По умолчанию ждёт все
Lets-a-node-vote-as-soon-as-it-has-caught-up-and-there-is-room-for-its-vote = Даёт узлу голос, как только он догонит остальные и для голоса будет место
Takes-a-node-s-vote-it-goes-on-as-a-learner = Забирает у узла голос; дальше он работает без голоса
Makes-a-node-a-witness-it-votes-hands-the-leadership-over-when-it-can-and-accepts-no-agents-or-front-ends = Делает узел свидетелем: он голосует, при первой возможности передаёт лидерство и не принимает ни операторов, ни шлюзы
Retires-a-node-it-accepts-no-agents-or-front-ends-from-now-on-loses-its-vote-and-is-removed = Удаляет узел: он больше не принимает ни операторов, ни шлюзы, теряет голос и выходит из кластера
Cancels-the-retirement-of-a-node-while-it-is-still-a-member = Отменяет удаление узла, пока он ещё в кластере
Moves-a-node-to-another-address-or-port-the-others-reach-it-there-as-soon-as-it-answers = Переводит узел на другой адрес или порт: остальные обращаются туда, как только он там отвечает
Islands-a-city-that-is-cut-off-from-the-majority-serves-its-own-callers = Острова: город, отрезанный от большинства, сам обслуживает своих клиентов
Lets-a-city-that-hears-no-majority-serve-its-own-callers-now = Позволяет городу, который не слышит большинства, уже сейчас самому обслуживать своих клиентов
Keeps-a-city-that-hears-no-majority-from-serving-its-own-callers-whether-it-does-so-already-or-not = Не даёт городу, который не слышит большинства, самому обслуживать своих клиентов, даже если он уже это делает
Ends-it-the-city-waits-for-the-majority-and-then-hands-over-what-it-did-alone = Заканчивает это: город ждёт большинства, а затем передаёт всё, что делал сам
Where-the-other-nodes-reach-it-from-now-on = Где остальные узлы отныне его находят

# Queues.

Lists-the-queues-by-id = Показывает очереди по идентификатору
Shows-a-queue-with-its-configuration = Показывает очередь и её настройки
Closes-a-queue-at-once-for-a-while-then-it-opens-by-itself = Сразу закрывает очередь на время; потом она откроется сама
Opens-a-queue-again-before-the-time-for-which-it-was-closed = Досрочно открывает закрытую очередь

# Agents.

Lists-agents-by-id-a-page-at-a-time = Показывает операторов по идентификатору, по странице
Shows-an-agent-with-skills-queues-and-contacts = Показывает оператора, его навыки, очереди и обращения
Lets-agents-serve-another-queue-for-a-while-or-for-good = Переводит операторов в другую очередь, на время или насовсем
Ends-temporary-moves-before-their-time-agents-serve-what-they-usually-do = Досрочно заканчивает временные переводы: операторы возвращаются к своим очередям
Lets-agents-who-are-logged-in-be-offered-contacts = Делает вошедших операторов готовыми принимать обращения
Keeps-agents-from-being-offered-contacts-Busy-agents-finish-first = Операторам больше не предлагают обращений. Занятые сначала закончат разговор
Ends-the-sessions-of-agents-What-they-were-offered-goes-back-to-its-place-their-conversations-go-on-without-them-as-orphans = Завершает сеансы операторов. Предложенное им возвращается на своё место; разговоры продолжаются без них
Listens-to-an-agent-s-conversation-from-a-phone-which-rings = Даёт послушать разговор оператора: ваш телефон зазвонит

# Contacts, recordings, customers.

Lists-live-contacts-by-their-place-in-the-queue-a-page-at-a-time = Показывает текущие обращения по месту в очереди, по странице
Shows-a-contact-live-or-its-records = Показывает обращение: текущее или записи о нём
Explains-why-a-contact-is-where-it-is-and-what-happens-next = Объясняет, почему обращение там, где оно есть, и что будет дальше
Lets-a-contact-that-nobody-has-answered-wait-in-another-queue-it-keeps-its-arrival = Переводит обращение без ответа в другую очередь; время поступления сохраняется
Turns-away-a-contact-that-nobody-has-answered = Убирает из очереди обращение, на которое ещё не ответили
Plays-the-recording-of-a-contact-to-a-phone = Воспроизводит запись разговора на телефоне
Lists-the-last-contacts-of-a-customer = Показывает последние обращения клиента
Prints-all-records-of-a-customer-as-JSON-to-answer-a-request-for-access = Печатает все записи о клиенте в JSON, если он запросил свои данные
Erases-all-records-of-a-customer-until-now = Стирает все прежние записи о клиенте
Lists-erased-customers-as-hashes-for-a-file-outside-the-cluster = Показывает стёртых клиентов как хеши, для файла вне кластера

# Alarms, the audit trail, reports.

Lists-alarms-and-who-has-acknowledged-them = Показывает тревоги и кто их подтвердил
Acknowledges-an-alarm-until-its-condition-ends = Подтверждает тревогу, пока не исчезнет её причина
Shelves-an-alarm-for-a-while-it-is-listed-last-and-need-not-be-looked-at = Откладывает тревогу на время: она в конце списка, и обращать на неё внимание не нужно
Ends-the-shelving-of-an-alarm = Возвращает отложенную тревогу
Lists-the-audit-trail-who-did-what-when-and-why-and-the-outcome-the-oldest-first = Показывает журнал действий: кто, что, когда и зачем сделал и что из этого вышло; сначала самое давнее
Copies-the-whole-audit-trail-into-a-file-and-checks-that-no-act-is-missing = Копирует весь журнал действий в файл и проверяет, всё ли на месте
Takes-back-all-that-an-act-did-such-as-a-move-of-several-agents = Отменяет всё, что сделало действие, например перевод нескольких операторов
Adds-up-what-happened-to-the-contacts-of-each-queue = Суммирует обращения каждой очереди
Adds-up-what-each-agent-did-and-when-they-were-ready-or-not = Суммирует работу каждого оператора: сколько сделано и сколько времени он был готов
Adds-up-what-happened-at-each-site = Суммирует работу каждого города
Lists-the-closed-contacts-behind-the-figures-of-the-other-reports = Показывает завершённые обращения, из которых складываются цифры других отчётов
Sends-reports-that-are-in-files-by-mail = Отправляет почтой отчёты из файлов

# Drills.

Rehearses-a-failure-after-showing-what-that-means-and-reports-what-was-measured = Проводит учения со сбоем, сначала показав последствия, и отчитывается об измеренном
Rehearses-the-loss-of-a-city-its-nodes-cut-themselves-off-for-a-set-time-then-return-by-themselves = Учения «потеря города»: его узлы отключаются на заданное время и возвращаются сами
The-last-drills-the-oldest-first = Последние учения, сначала самые давние
The-report-of-a-drill-Markdown-or-JSON-with-o-json = Отчёт об учениях: Markdown или JSON с `-o json`
Ends-the-failure-of-a-drill-before-its-time-its-city-comes-back-within-seconds = Досрочно заканчивает сбой учений: город возвращается за считаные секунды

# Identities, contexts, backups.

Issues-a-certificate-and-writes-the-identity-to-a-file = Выдаёт сертификат и записывает удостоверение в файл
Lists-principals-with-roles-or-certificates-by-name = Показывает по имени, у кого есть роли или сертификаты
Revokes-certificates-connections-that-use-them-end-at-once = Отзывает сертификаты: соединения с ними сразу обрываются
Issues-a-certificate-and-revokes-all-others-of-the-name = Выдаёт сертификат и отзывает все остальные на это имя
Makes-a-link-by-which-a-person-chooses-a-password-and-shows-it-only-once = Приглашает человека выбрать пароль: по ссылке, которая показана только один раз
Deletes-a-person-s-password-and-ends-the-sessions-that-began-by-it = Удаляет пароль человека и завершает сеансы, открытые с ним
Keys-by-which-programs-come-in-over-HTTP = Ключи, с которыми программы заходят через HTTP
SSH-keys-by-which-people-come-in-on-the-machines-of-nodes = Ключи SSH, с которыми люди заходят на машинах узлов
Makes-a-key-with-which-a-program-uses-HTTP-and-shows-it-only-once = Создаёт ключ, с которым программа заходит через HTTP, и показывает его только в этот раз
Lists-the-keys-with-their-owners = Показывает ключи и их владельцев
Revokes-a-key-the-next-request-with-it-is-refused = Отзывает ключ: уже следующему запросу с ним будет отказано
Registers-an-SSH-key-its-holder-can-log-in-as-this-person-on-every-machine-with-a-node = Регистрирует ключ SSH: с ним можно войти от имени этого человека на каждой машине с узлом
Revokes-an-SSH-key-its-connections-end-at-once = Отзывает ключ SSH: соединения с ним сразу обрываются
Saves-an-identity-and-the-addresses-of-nodes-under-a-name-those-of-identity-and-endpoint = Сохраняет под названием удостоверение и адреса узлов, заданные в --identity и --endpoint
Makes-a-context-the-default-of-all-commands = Делает контекст основным для всех команд
The-contexts-by-name-the-one-in-use-is-marked = Контексты по названию; текущий отмечен
Removes-a-context-The-file-of-its-identity-stays = Удаляет контекст. Файл удостоверения остаётся
Writes-a-backup-of-the-whole-cluster-to-one-file-state-records-and-the-authority-s-key-sealed-by-a-passphrase = Записывает резервную копию всего кластера в один файл: состояние, записи и ключ центра сертификации, защищённый паролем
Checks-every-byte-of-a-backup-and-shows-what-is-in-it-Needs-no-cluster = Проверяет каждый байт резервной копии и показывает, что в ней. Кластер не нужен
Starts-the-cluster-again-from-a-backup-with-one-new-node-on-this-machine-Needs-no-cluster = Запускает кластер из резервной копии, с одним новым узлом на этой машине. Кластер не нужен

# Webhooks.

Sends-events-to-a-URL-signed-with-a-secret-that-is-shown-only-once = Отправляет события на URL и показывает секрет, которым они подписаны, только в этот раз
Lists-the-webhooks-and-how-far-their-events-have-come = Показывает вебхуки и какие события они уже получили
Sends-no-more-events-to-a-webhook = Больше не отправляет события вебхуку
Sends-a-webhook-a-test-event-and-waits-for-the-answer = Отправляет вебхуку пробное событие и ждёт ответа
Where-events-are-sent-as-https-crm-example-hook = Куда отправлять события, например `https://crm.example/hook`
Only-these-contact-agent-or-a-type-such-as-contact-closed-repeatable = Только эти: contact, agent или вид, например contact.closed; можно несколько раз
Of-contacts-only-those-that-are-in-this-queue-or-were-repeatable = Из обращений только те, что есть или были в этой очереди; можно несколько раз
An-address-in-a-private-network-to-which-events-may-be-sent-repeatable = Адрес в частной сети, на который можно отправлять события; можно несколько раз
Makes-a-new-secret-for-a-webhook-that-has-one = Создать новый секрет для вебхука, у которого он уже есть

# Options, as the console suggests them: of many commands.

Why-for-the-audit-trail-1-to-200-bytes = Зачем, для журнала действий: от 1 до 200 байт
A-note-for-the-next-shift-which-the-audit-trail-keeps-too-1-to-200-bytes = Заметка для следующей смены, которую хранит и журнал действий: от 1 до 200 байт
Does-not-ask-for-confirmation = Не спрашивать подтверждения
Shows-the-plan-and-changes-nothing = Показать план и ничего не менять
Waits-until-the-node-has-applied-everything-that-is-committed-by-now-a-round-trip-to-the-leader = Дождаться, пока узел применит всё, что уже принято: это один запрос к лидеру
Revision-of-the-plan-that-you-looked-at-Refused-if-the-object-has-changed-since = Ревизия плана, который вы видели. Если с тех пор что-то изменилось, будет отказ

# Options of agents, contacts and recordings.

The-phone-to-listen-from-its-name-at-the-PBX-of-its-site-or-a-number-with = Телефон, с которого слушать: его имя на АТС города или номер с `+`
The-phone-to-listen-at-its-name-at-the-PBX-of-its-site-or-a-number-with = Телефон, на котором слушать: его имя на АТС города или номер с `+`
The-site-of-that-phone-Default-where-the-agent-works = Город этого телефона. По умолчанию тот, где работает оператор
The-site-of-that-phone-Default-where-the-recording-is = Город этого телефона. По умолчанию тот, где лежит запись
Which-conversation-if-the-agent-has-several = Какой разговор, если у оператора их несколько
The-agent-hears-the-listener-the-customer-does-not = Оператор слышит слушателя, клиент — нет
Agent-and-customer-hear-the-listener = Слушателя слышат и оператор, и клиент
Only-agents-who-serve-this-queue-now = Только операторы, которые сейчас обслуживают эту очередь
For-how-long-1s-to-400d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00-Without-it-the-move-is-permanent = На сколько, от 1s до 400d, или до какого времени: 18:00, 'tomorrow 8:00', 2027-02-01T12:00. Без этого — насовсем
Only-agents-whose-session-is-at-this-site-or-who-are-offline-and-have-it-as-their-home-site = Только операторы, которые вошли в этом городе, или не вошли, но он для них родной
Only-agents-in-this-state = Только операторы в этом состоянии
What-is-remembered-the-last-digits-of-a-number-a-time-10-42-a-day-yesterday-2026-12-20-a-part-of-a-name-in-Cyrillic-or-Latin-letters-an-id-or-a-code-All-of-it-must-fit = Что известно: последние цифры номера, время (10:42), день (yesterday, 2026-12-20), часть имени кириллицей или латиницей, идентификатор или код. Совпасть должно всё
How-long-ago-contacts-may-have-been-closed-if-no-time-is-among-the-words = Как давно могли завершиться обращения, если среди слов нет времени
Only-agents-with-this-skill-at-any-level = Только операторы с этим навыком, любого уровня
Only-agents-whose-id-or-name-contains-this-text-in-any-case = Только операторы, в чьём имени или идентификаторе есть этот текст, в любом регистре
Shows-the-page-after-this-id-which-the-previous-page-gave = Страница после этого идентификатора; его назвала предыдущая
The-most-on-a-page-1-to-1-000 = Сколько самое большее на странице: от 1 до 1000
The-reason-that-agents-and-boards-see-training-1-to-200-bytes-Default-reason = Причина, которую видят операторы и табло: `training`, от 1 до 200 байт. По умолчанию --reason
Only-contacts-of-this-queue = Только обращения этой очереди
Only-contacts-whose-media-is-at-this-site = Только обращения, чья связь идёт через этот город
Only-contacts-in-this-stage = Только обращения на этом этапе
Only-contacts-whose-id-contains-this-text-in-any-case = Только обращения, в чьём идентификаторе есть этот текст, в любом регистре
Skips-this-number-of-matching-contacts = Пропустить столько найденных обращений
Names-the-excluded-agents-up-to-1-000-each-with-the-first-rule-that-excludes-them = Назвать операторов, которые не подходят, до 1000, каждого с первой причиной
The-queue-that-it-moves-to = Очередь, в которую перевести
Shows-instead-when-this-customer-was-erased-by-whom-and-why = Вместо этого показать, когда, кто и почему стёр записи об этом клиенте
Shows-at-most-this-number-of-contacts-the-latest-ones = Сколько самое большее показать обращений, с последних

# Options of queues, alarms and the audit trail.

For-how-long-1s-to-400d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00-Then-it-opens-by-itself = На сколько, от 1s до 400d, или до какого времени: 18:00, 'tomorrow 8:00', 2027-02-01T12:00. Потом откроется сама
Also-turns-waiting-contacts-away-Callbacks-stay-and-are-called = Также убрать тех, кто ждёт. Обратные звонки остаются, им перезвонят
For-how-long-1m-to-7d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00 = На сколько, от 1m до 7d, или до какого времени: 18:00, 'tomorrow 8:00', 2027-02-01T12:00
The-id-of-a-request-of-the-act-or-the-beginning-that-all-of-them-have = Идентификатор запроса этого действия или начало, общее для всех его запросов
How-far-back-to-look-for-it-by-the-cluster-s-time = За какое время его искать, по часам кластера
How-far-back-by-the-cluster-s-time = За какое время, по часам кластера
Only-what-this-principal-did = Только действия этого человека или программы
Only-the-acts-of-this-request-its-id-or-the-beginning-of-it = Только действия этого запроса: его идентификатор или начало
Shows-at-most-this-number-of-acts-the-latest-ones = Сколько самое большее показать действий, с последних
The-file-One-that-is-there-goes-on-where-it-ended-is-standard-output = Файл. Существующий будет продолжен; `-` — стандартный вывод
Writes-each-act-as-a-line-for-syslog = Писать каждое действие строкой для syslog
Also-sends-new-acts-to-this-log-server-dev-log-or-HOST-PORT-by-TCP = Также отправлять новые действия этому серверу журналов: `/dev/log` или HOST:PORT по TCP

# Options of reports.

Only-those-that-were-in-this-queue = Только те, что были в этой очереди
Only-those-that-this-agent-answered-or-had-last = Только те, на которые ответил или которые последним имел этот оператор
Only-those-whose-media-was-at-this-site = Только те, чья связь шла через этот город
Only-those-of-this-customer-a-number-or-an-id = Только от этого клиента: номер или идентификатор
Only-those-that-ended-so-such-as-abandoned-repeatable = Только те, что закончились так, например abandoned; можно несколько раз
Only-customers-to-call-back-they-gave-up-and-no-agent-has-answered-them-since-Each-with-the-last-attempt = Только клиенты, которым надо перезвонить: не дождались, и с тех пор им не ответили. Каждый с последней попыткой
Only-contacts-of-this-kind-as-it-was-at-their-end = Только обращения этого вида, каким он был в конце
The-beginning-how-long-ago-7d-a-day-2026-12-20-yesterday-today-or-a-time-2026-12-20T08-00-in-the-time-zone-of-the-centre-s-reporting-days-or-with-an-offset-from-UTC-Z-02 = Начало: как давно (7d), день (2026-12-20, yesterday, today) или время (2026-12-20T08:00) в часовом поясе отчётных дней центра, или со смещением от UTC (Z, +02)
The-end-written-like-the-beginning-default-now = Конец, пишется так же [по умолчанию сейчас]
A-row-for-each-interval-of-this-length-such-as-30m-day-or-week = Строка на каждый такой промежуток, например 30m, day (день) или week (неделя)
Shows-the-same-time-so-many-days-before-too-a-week-if-no-number-is-given = Показать ещё и то же время столько дней назад; без числа — неделю
Shows-repeat-contacts-instead-within-this-number-of-days-after-an-answer-and-first-contact-resolution-7-if-no-number-is-given = Вместо этого повторные обращения за столько дней после ответа и доля решённых с первого раза; без числа — 7
Shows-the-calls-that-agents-made-to-customers-instead = Вместо этого звонки операторов клиентам
Writes-a-file-instead-CSV-or-XLSX-for-spreadsheets-or-Parquet-by-its-ending-CSV-to-standard-output = Записать в файл: CSV или XLSX для таблиц или Parquet, по окончанию имени; `-`: CSV на стандартный вывод
What-stands-between-the-fields-of-a-CSV-file = Что стоит между полями файла CSV
Writes-1-5-instead-of-1-5-into-a-CSV-file = Писать в файл CSV 1,5 вместо 1.5
Begins-a-CSV-file-with-a-byte-order-mark-by-which-Excel-knows-that-it-is-in-UTF-8 = Начать файл CSV с метки BOM: по ней Excel распознаёт UTF-8
The-recipients-addresses-separated-by-commas = Получатели: адреса через запятую
What-it-is-about = Тема письма
The-program-that-sends-it = Программа, которая отправляет

# Options of the cluster, of nodes, identities and backups.

The-node-s-city-created-when-it-joins-if-it-does-not-exist = Город узла; если его ещё нет, появится, когда узел присоединится
What-the-node-will-be-voter-learner-or-witness-votes-and-has-no-agents = Кем будет узел: voter (с голосом), learner (без голоса) или witness (свидетель: с голосом, без операторов)
How-long-the-token-is-valid-1s-to-7d = Сколько действует токен: от 1s до 7d
Shows-what-the-token-would-permit-and-makes-none = Показать, что разрешил бы токен, и не создавать его
Shows-the-token-and-leaves-it-as-it-is = Показать токен и ничего с ним не делать
The-node-that-should-lead-Default-another-node-than-now-in-the-city-with-the-highest-leader-priority = Узел, который должен стать лидером. По умолчанию не нынешний, а из города с наивысшим приоритетом лидера
The-city-that-should-have-the-leader = Город, где должен быть лидер
Allows-a-plan-that-leaves-fewer-voters-or-too-many-of-them-in-one-city = Разрешить план, после которого меньше узлов с голосом или слишком много их в одном городе
How-long-the-link-is-valid-5m-to-30d-or-until-when-18-00-tomorrow-8-00-2027-02-01T12-00 = Сколько действует ссылка, от 5m до 30d, или до какого времени: 18:00, 'tomorrow 8:00', 2027-02-01T12:00
The-address-of-the-pages-that-the-person-opens-such-as-https-kyiv-desk-example = Адрес страниц, которые открывает человек, например `https://kyiv.desk.example`
Shows-what-the-link-would-permit-and-makes-none = Показать, что разрешила бы ссылка, и не создавать её
What-the-key-is-for-the-audit-trail-names-it = Для чего ключ: так он назван в журнале действий
For-how-many-days-1-to-3650-default-until-it-is-revoked = На сколько дней: от 1 до 3650 [по умолчанию пока не отзовут]
Shows-what-the-key-would-permit-and-adds-none = Показать, что открыл бы ключ, и не добавлять его
The-public-key-the-line-in-a-pub-file = Открытый ключ: строка из файла `.pub`
What-the-owner-calls-it-default-the-comment-of-the-key = Как его называет владелец [по умолчанию комментарий ключа]
A-file-whose-first-line-is-the-passphrase-that-seals-the-authority-s-key-Default-the-file-that-QUORUMCALL-PASSPHRASE-FILE-names-else-you-are-asked-Without-a-terminal-the-key-is-left-out = Файл, первая строка которого — пароль к ключу центра сертификации. По умолчанию файл из QUORUMCALL_PASSPHRASE_FILE, иначе пароль спросят. Без терминала ключ не записывается
Leaves-the-authority-s-key-out-after-a-restore-everybody-needs-a-new-identity = Не записывать ключ центра сертификации: после восстановления всем нужно новое удостоверение
Encrypts-the-whole-file-by-the-passphrase-which-you-need-to-read-anything-in-it = Зашифровать весь файл паролем: без него никто ничего в нём не прочитает
A-file-whose-first-line-is-the-passphrase-of-an-encrypted-backup-Default-the-file-that-QUORUMCALL-PASSPHRASE-FILE-names-else-you-are-asked = Файл, первая строка которого — пароль к зашифрованной копии. По умолчанию файл из QUORUMCALL_PASSPHRASE_FILE, иначе пароль спросят
Replaces-the-file-if-it-exists = Заменить файл, если он есть

# Options of `apply` and `diff`.

The-contact-centre-as-a-file-docs-centre-file-md-standard-input = Контакт-центр в файле: docs/centre-file.md; `-`: стандартный ввод
Also-removes-what-the-file-does-not-name-agents-principals-queues-calendars-skills-and-sites-What-is-in-use-stays-and-is-named = Также удалить то, чего нет в файле: операторов, пользователей, очереди, календари, навыки и города. То, что используется, останется, и оно будет названо
Changes-without-asking-Not-enough-if-prune-removes-more-than-half-of-the-objects-of-a-kind = Изменить без вопросов. Недостаточно, если --prune удаляет больше половины объектов одного вида
Confirms-a-plan-that-removes-exactly-this-number-of-objects = Подтвердить план, который удаляет ровно столько объектов
Shows-what-would-change-as-diff-does-and-changes-nothing = Показать, что изменится, как `diff`, и ничего не менять
Also-shows-as-removed-what-the-file-does-not-name = Также показать как удалённое то, чего нет в файле
Fails-exit-code-1-if-the-centre-is-not-as-the-file-says = Завершиться с кодом 1, если центр не такой, как в файле

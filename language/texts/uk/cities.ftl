# Cities, nodes, the cluster, drills.

# States: of nodes, of join tokens, of drills.
leading = лідер
silent = мовчить
halted = зупинився
joining = входить
used = використано
expired = прострочено
failing = триває збій
recovering = відновлення
over = завершено
aborted = перервано
aborted-recovering = перервано, відновлення
or = або

# Names of facts.
round-trip = час відповіді
clock-offset = різниця годинників
rules-known = знає правила
disk-free = вільно на диску
is-meant-to-be = роль за планом
losses-now = втрати зараз
losses-then = втрати потім
good-for = діє
asks-at = звертається до
state-hash = хеш стану
agents-there = оператори там
work-there = робота там
cut-off-with-it = відрізано разом із ним
in-service = повернеться в роботу
left-there = залишилося там
out-of-reach = недосяжні
leader-priority = пріоритет лідера
longest-wait-today = найдовше очікування сьогодні
lines = зв’язок між містами

# Empty lists.
no-nodes = немає вузлів
no-sites = немає міст
no-drills = навчань не було
no-tokens = немає токенів

# What an incomplete answer of a node lacks: “it does not describe the cluster”.
does-not-describe-the-cluster = не описує кластер
does-not-describe-the-site = не описує місто
does-not-say-what-is-left-of-the-quorum = не повідомляє, що лишиться від кворуму
does-not-describe-the-drill = не описує навчання
does-not-say-what-was-measured = не містить вимірів
does-not-say-what-is-rehearsed = не повідомляє, що відпрацьовують
has-a-drill-that-this-program-does-not-know = містить навчання, яких ця програма не знає
does-not-say-which-token-was-made = не повідомляє, який токен створено

# Nodes and the leader.
node-node-site = вузол { $node } ({ $site })
node-at-site = { $node }, місто { $site }
duration-ago = { $duration } тому
leader-term-term = { $leader }, терм { $term }
at-a-site-that-is-state = а його місто: { $state }
node-still-fetches-records-from-before-to = { $node } ще отримує від інших вузлів записи, давніші за { $to }
node-still-fetches-records-from-from-to-to = { $node } ще отримує від інших вузлів записи за час від { $from } до { $to }
NONE-term-term = НЕМАЄ, терм { $term }
NONE-known = НЕВІДОМИЙ
there-is-no-node-node = вузла { $node } немає
no-member-of-the-cluster-has-this-number-numbers-are-never-reused = у кластері немає вузла з цим номером; номери не використовують удруге
quorumcall-node-list-shows-the-members = `quorumcall node list` покаже вузли кластера
node-node-has-not-reported-since = вузол { $node } відтоді ще не озивався
node-node-has-applied-applied-of-wanted = вузол { $node } застосував { $applied } із { $wanted }
without-another-voter-the-cluster-would-stop-not-caught-up-names = без ще одного вузла з голосом кластер зупинився б; не наздогнали: { $names }

# The cluster.
hash-at-index = { $hash }, запис { $index }
moved-by-clients-this-cluster-is-for-replays-and-tests = його задають клієнти: цей кластер для відтворень і тестів
the-cluster-decides-nothing-now = зараз кластер нічого не вирішує
only-node-node-answers-and-it-has-stopped = відповідає лише вузол { $node }, а він зупинився
see-whether-its-nodes-run-and-reach-each-other-ask-others-with-endpoint = перевірте, чи працюють вузли та чи є між ними зв’язок; інші вузли можна запитати через --endpoint
count-CRITICAL = КРИТИЧНИХ: { $count }
count-to-be-seen = нових: { $count }
count-shelved = відкладених: { $count }
see-quorumcall-alarm-list = дивіться `quorumcall alarm list`

# Which losses the cluster survives.
any-one-city-may-be-lost = можна втратити будь-яке одне місто
any-one-city-may-be-lost-although-not-all-answer-silent = можна втратити будь-яке одне місто, хоча відповідають не всі: { $silent }
THE-CLUSTER-STOPS-IF-needed-IS-ALSO-LOST-silent = КЛАСТЕР ЗУПИНИТЬСЯ, ЯКЩО ВТРАТИТИ ЩЕ Й { $needed }: { $silent }
nodes-silent = не відповідає { $nodes }
nodes-catching-up = надолужує { $nodes }
NOTHING-IS-DECIDED-NOW-why = ЗАРАЗ НІЧОГО НЕ ВИРІШУЄТЬСЯ: { $why }
answer-of-voters-voters-answer-needed-are-needed = із { $voters } вузлів із голосом відповідає { $answer }, а треба { $needed }
answer-of-voters-voters-answer-and-none-leads-them = із { $voters } вузлів із голосом відповідає { $answer }, але лідера серед них немає
kept-without-it-answer-of-voters-voters-answer-elsewhere-needed-are-needed = збережеться й без цього міста: в інших відповідає { $answer } з { $voters } вузлів із голосом, треба { $needed }
LOST-without-it-answer-of-voters-voters-answer-elsewhere-needed-are-needed = ПРОПАДЕ без цього міста: в інших відповідає { $answer } з { $voters } вузлів із голосом, треба { $needed }
quorum-state = кворум { $state }
do-not-switch-off-what-is-drained-already-drained-with-both-off-THE-CLUSTER-STOPS = не вимикайте те, що вже виведено з роботи ({ $drained }): без обох КЛАСТЕР ЗУПИНИТЬСЯ
automatic-failover-between-one-and-other-is-impossible-whichever-of-them-is-left-cannot-tell-a-lost-city-from-a-broken-line-and-both-must-not-decide-It-needs-a-third-place-quorumcall-cluster-join-token-site-PLACE-role-witness-a-small-machine-without-agents-is-enough = автоматичне перемикання між { $one } та { $other } неможливе: те місто, що лишиться, не відрізнить втрату сусіда від обриву лінії, а вирішувати обом не можна. Потрібне третє місце: `quorumcall cluster join-token --site PLACE --role witness` (досить невеликої машини без операторів)

# The rules of the contact centre and their upgrade.
version-rules = версія { $rules }
version-next-is-ready-quorumcall-cluster-finalize-upgrade-puts-it-in-force = версія { $next } готова: `quorumcall cluster finalize-upgrade` уведе її в дію
version-next-waits-for-nodes = версія { $next } чекає на { $nodes }
version-next-of-the-rules-waits-for-nodes = версія правил { $next } чекає на { $nodes }
the-node-that-answers-does-not-say-what-programs-know = вузол, що відповів, не повідомляє, які версії знають програми
node-which-knows-version-known = { $node }, що знає версію { $known }
node-which-is-not-heard-of = { $node }, від якого немає звісток
rules-version-now = правила: версія { $now }
rules-version-now-next = правила: версія { $now } → { $next }
rules-version-now-next-There-is-no-way-back-a-program-that-does-not-know-version-next-stops-from-then-on = правила: версія { $now } → { $next }. Вороття не буде: програма, що не знає версії { $next }, відтоді зупиниться.
the-upgrade-is-not-finished-and-cannot-be-now = оновлення не завершено, і зараз завершити його не можна
the-node-that-answers-runs-a-program-that-does-not-know-of-upgrades = на вузлі, що відповів, стара програма: про оновлення вона не знає
upgrade-that-node-first-or-ask-one-that-runs-the-new-program-endpoint-HOST-PORT = спершу оновіть цей вузол або запитайте той, де вже нова програма: --endpoint HOST:PORT
install-the-new-program-there-and-start-it-if-it-is-gone-for-good-let-a-new-machine-join-first-then-quorumcall-node-remove-the-old-one-Then-ask-again = поставте там нову програму й запустіть її; якщо вузла більше не буде, спершу додайте нову машину, а потім приберіть старий вузол: `quorumcall node remove`. Тоді повторіть команду
shows-which-rules-are-in-force = показує, які правила діють
whether-the-upgrade-is-finished = чи завершено оновлення
version-now-of-the-rules-is-in-force-and-no-program-here-knows-a-later-one = діє версія правил { $now }, новішої тут не знає жодна програма
Put-version-next-of-the-rules-into-force = Увести в дію версію правил { $next }?

# Another leader.
Move-the-lead-of-cluster = Передати лідерство в кластері «{ $cluster }»?
a-node-of-site = вузол у місті { $site }
another-node-than-node = інший вузол, не { $node }
a-node-of-another-site-than-site = вузол в іншому місті, не { $site }
from-leads-in-term-term-choice-takes-over = Зараз лідер — { $from }, терм { $term }; його замінить { $choice }.
For-some-milliseconds-nothing-is-written-callers-and-agents-notice-nothing = Кілька мілісекунд нічого не записується; абоненти й оператори цього не помітять.
site-has-leader-priority-priority-which-is-higher-the-lead-goes-there-when-it-has-been-elsewhere-for-a-minute-To-keep-it-away-drain-site-or-lower-its-priority = У { $site } вищий пріоритет лідера: { $priority }. За хвилину лідерство перейде туди. Щоб цього не сталося, виведіть { $site } з роботи або знизьте пріоритет.
leader-leads-now-before-it-was-from = тепер лідер — { $leader }; до цього був { $from }
leader-leads-as-before = лідер — { $leader }, як і був
leader-leads-and-not-choice = лідер — { $leader }, а не { $choice }
the-lead-was-given-away-and-the-election-went-another-way-who-was-asked-to-take-it-was-lost-or-too-slow = лідерство передано, але вибори пішли інакше: той, кому його передавали, зник або забарився
look-at-quorumcall-cluster-status-then-ask-again = перевірте `quorumcall cluster status` і повторіть команду
whether-the-lead-has-moved = чи перейшло лідерство
no-node-leads-so-none-can-hand-over = лідера немає, тож передавати лідерство нікому
the-node-that-answers-knows-of-no-leader = вузол, що відповів, не знає лідера
see-with-quorumcall-cluster-status-whether-a-majority-of-the-nodes-is-up-ask-again-when-one-leads = перевірте через `quorumcall cluster status`, чи працює більшість вузлів; повторіть команду, коли з’явиться лідер
the-cluster-has-no-such-site = у кластері такого міста немає
the-cluster-has-no-such-node = у кластері такого вузла немає
quorumcall-site-list-shows-the-sites = `quorumcall site list` покаже міста
quorumcall-node-list-shows-what-there-is = які вузли є, показує `quorumcall node list`

# Members: who votes, who leaves.
let-it-vote-node-node = Дати голос вузлу { $node }?
take-its-vote-node-node = Забрати голос у вузла { $node }?
make-it-a-witness-node-node = Зробити вузол { $node } свідком?
keep-it-node-node = Залишити вузол { $node }?
remove-a-node-of-it = прибрати його вузол
node-node-was-not-changed = вузол { $node } не змінено
any-one-city-may-be-lost-now-and-then-losses = зараз можна втратити будь-яке одне місто, а потім: { $losses }
add-a-node-in-another-city-first-or-give-fewer-if-this-is-intended = спершу додайте вузол в іншому місті або вкажіть --fewer, якщо так і задумано
agents-who-are-logged-in-at-this-node-lose-their-session-at-once-and-log-in-at-another-one-what-they-were-offered-goes-back-to-its-place-quorumcall-site-drain-first-spares-them-that = оператори, що увійшли через цей вузол, одразу втратять сеанс і увійдуть через інший; звернення, які їм пропонувалися, повернуться на свої місця. Щоб цього уникнути, спершу виведіть місто з роботи: `quorumcall site drain`
this-node-has-had-the-key-of-the-cluster-s-authority-it-deletes-it-when-it-loses-its-vote-If-somebody-else-may-have-its-disk-they-can-act-as-anybody-in-this-cluster-run-quorumcall-snapshot-save-FILE-without-authority-stop-all-nodes-and-start-again-with-quorumcall-node-restore-FILE-new-authority = на цьому вузлі був ключ центру сертифікації кластера; утративши голос, вузол його видалить. Якщо диск може бути в чужих руках, той, хто його має, зможе діяти в кластері від будь-чийого імені: виконайте `quorumcall snapshot save FILE --without-authority`, зупиніть усі вузли й запустіть кластер знову через `quorumcall node restore FILE --new-authority …`
the-members-were-changed-after-the-plan-was-made = склад кластера змінився після складання плану
whether-node-node-was-changed = чи змінено вузол { $node }
node-node-has-the-address-address = адреса { $address } належить вузлу { $node }
only-the-machine-of-this-cluster-can-use-it-for-others-first-run-quorumcall-node-address-1-HOST-PORT-with-an-address-that-they-reach = він придатний лише на машині цього кластера: для інших спершу виконайте `quorumcall node address 1 HOST:PORT` з адресою, яка їм доступна
let-the-others-reach-node-node-at-address = Звертатися до вузла { $node } за адресою { $address }?
now-write-address-address-into-its-node-toml-and-listen-if-that-changes-and-restart-it-the-other-nodes-go-there-as-soon-as-it-answers = тепер запишіть у його node.toml `address = "{ $address }"` (і `listen`, якщо він інший) та перезапустіть вузол: щойно він там відповість, інші звертатимуться туди
the-leader-does-the-rest-step-by-step-quorumcall-node-list-shows-how-far-it-is = решту крок за кроком зробить лідер: `quorumcall node list` покаже, як просувається

# Join tokens.
a-token-that-lets-one-role-join-at-site = токен, за яким у місті { $site } приєднається один вузол, роль: { $role }
whether-a-token-was-made = чи створено токен
token-token-lets-one-role-join-at-site-in-the-next-time-it-is-shown-this-once = токен { $token }: у місті { $site } може приєднатися один вузол, роль: { $role }; діє { $time }; показується лише цього разу
whether-token-token-is-still-valid = чи ще діє токен { $token }
token-token-is-no-longer-valid = токен { $token } більше не діє
there-is-no-token-token = токена { $token } немає
no-token-has-this-number-or-it-ended-more-than-30-days-ago = токена з таким номером немає, або він закінчився понад 30 днів тому
quorumcall-cluster-tokens-shows-what-there-is = які токени є, показує `quorumcall cluster tokens`

# A city.
site-site = місто { $site }
site-is-state = { $site }: { $state }
it-is-state = стан міста: { $state }
when-an-operator-says-so = лише вручну
the-phones-of-site-tried-again-again = телефони міста { $site }; наступна спроба: { $again }
count-contacts-and-offers = { $count } (звернення та пропозиції)
count-with-their-media-there = { $count } на лінії цього міста
level-of-those-offered = { $level } усіх, що надійшли
count-contacts-of-front-ends-there = { $count } (звернення через шлюзи цього міста)
NOBODY = НІКОГО
offered-offered-talking-in-conversation-wrapping-up-in-wrap-up-waiting-wait-with-their-media-there = пропонується: { $offered }, розмовляють: { $talking }, підсумок: { $wrapping_up }; чекають на лінії цього міста: { $waiting }

# A city is drained.
deadline-time = строк: { $time }
deadline-has-passed = строк минув
the-deadline-has-passed = строк уже минув
who-waits-is-called-back-then = хто тоді ще чекатиме, тому передзвонять
conversations-are-cut-then = розмови тоді обірвуться
EXPIRED-while-the-site-was-not-well-its-cordon-stays = ЧАС ВИЙШОВ, але місто несправне: для нової роботи воно лишається закритим
cordon-lifts-time = знову відкриється: { $time }
the-drain-of-site-cannot-be-followed-it-continues = стежити за виведенням { $site } не вдається; воно триває
the-system-gives-this-program-no-signals-error = система не передає програмі сигналів: { $error }
quorumcall-site-show-site-shows-how-far-it-has-come = `quorumcall site show { $site }` покаже, як воно просувається
no-answer-asking-again-the-drain-continues-why = немає відповіді, питаємо ще раз; виведення триває: { $why }
the-drain-of-site-ended-before-the-site-was-drained = виведення { $site } припинилося раніше, ніж місто вийшло з роботи
the-site-is-state-somebody-cancelled-it-it-expired-or-the-site-was-lost = стан міста: { $state }; виведення хтось скасував, минув його час або місто втрачено
quorumcall-site-show-site-shows-what-is-true-now = `quorumcall site show { $site }` покаже, що є зараз
the-drain-of-site-continues-this-program-stopped-following-it = виведення { $site } триває; програма лише перестала за ним стежити
Ctrl-C-or-SIGTERM-ends-this-program-not-what-belongs-to-the-cluster = Ctrl-C або SIGTERM зупиняє програму, а не те, що виконує кластер
quorumcall-site-show-site-shows-how-far-it-has-come-quorumcall-site-cancel-drain-site-ends-it = `quorumcall site show { $site }` покаже, як воно просувається, `quorumcall site cancel-drain { $site }` його припинить

# Plans for a city. First what they do: “plan: drain kyiv”, “Write kyiv to drain it”.
drain-site = вивести { $site } з роботи
cancel-drain-site = скасувати виведення { $site }
failover-site = перемкнути { $site } на інші міста
failover-unplanned-site = визнати { $site } втраченим
return-site = повернути { $site } в роботу
drain-it = вивести його з роботи
end-its-drain = скасувати його виведення
move-its-work-elsewhere = перенести його роботу в інші міста
declare-it-lost = визнати його втраченим
put-it-back-into-service = повернути його в роботу

# The same in the middle of two sentences: “drain of kyiv is not possible now”.
drain-of-site = вивести { $site } з роботи
cancel-drain-of-site = скасувати виведення { $site }
failover-of-site = перемкнути { $site } на інші міста
failover-unplanned-of-site = визнати { $site } втраченим
return-of-site = повернути { $site } в роботу
change-is-not-possible-now-nothing-was-changed = зараз неможливо { $change }; нічого не змінено
whether-change-was-carried-out = чи вдалося { $change }

# What else is said of a plan.
quorumcall-site-show-site-shows-the-current-state = `quorumcall site show { $site }` покаже поточний стан
has-revision-revision-as-long-as-it-was-not = показує ревізію { $revision }, доки не виконано
site-site-was-changed-after-the-plan-was-made = місто { $site } змінилося після складання плану
revision-before-now = ревізія { $before } → { $now }
it-was-before-and-is-now = стан був: { $before }, тепер: { $now }
somebody-drains-it = хтось виводить місто з роботи
its-drain-is-over = виведення міста припинено
another-city-went-out-of-service-its-configuration-was-changed-or-it-was-drained-and-returned-meanwhile = інше місто вийшло з роботи, змінилися налаштування цього або його тим часом вивели й повернули

# Preconditions.
it-is-lost-it-has-no-work-that-it-could-finish = місто втрачено: завершувати там нічого
it-is-state-already-cancel-that-drain-first-or-return-the-site = стан міста вже: { $state }; спершу скасуйте те виведення або поверніть місто в роботу
the-cordon-stands-for-expiry-the-deadline-is-in-deadline = закрито для нової роботи на { $expiry }, строк — через { $deadline }
it-is-lost-already = місто вже визнано втраченим
its-nodes-do-not-answer = вузли міста не відповідають
its-nodes-answer = вузли міста відповідають
its-nodes-answer-fail-over-without-unplanned-which-moves-its-work-away = вузли міста відповідають: перемикайте без --unplanned, тоді робота перейде в інші міста
it-has-a-drain = місто виводять з роботи
it-has-no-drain = місто не виводять з роботи
it-is-lost-it-comes-back-when-its-nodes-answer-and-have-caught-up = місто втрачено: воно повернеться, коли вузли відповідатимуть і надолужать пропущене
it-is-state-there-is-nothing-to-return-from = стан міста: { $state }; повертати його нема звідки

# Consequences.
no-new-work-there-from-now-on = відтепер нової роботи там немає
the-leader-is-there-and-STAYS-no-voter-answers-elsewhere = лідер там і ЗАЛИШАЄТЬСЯ: в інших містах жоден вузол із голосом не відповідає
the-leader-is-there-the-lead-goes-to-another-city-first = лідер там: спершу лідерство перейде в інше місто
in-time-what-is-still-offered-there-goes-back-to-its-place-offered-now = через { $time } усе, що там ще пропонується, повернеться на свої місця (зараз { $offered })
in-time-the-cordon-is-lifted-by-itself-if-the-site-is-well = через { $time } місто саме відкриється для нової роботи, якщо буде справне
calls-and-chats-that-wait-then-with-their-media-there-are-called-back-count-wait-now = дзвінкам і чатам, що тоді ще чекатимуть на лінії цього міста, передзвонять (зараз чекають: { $count })
CONVERSATIONS-ARE-CUT-at-the-deadline-talking-now-and-wrapping-up-in-wrap-up = коли мине строк, РОЗМОВИ ОБІРВУТЬСЯ (зараз { $talking } і ще { $wrapping_up } на підсумку)
conversations-are-never-cut-and-go-on-after-the-deadline = розмови не обриваються й тривають навіть після строку
conversations-are-never-cut-once-it-is-drained-it-can-be-switched-off = розмови не обриваються: щойно місто вийде з роботи, його можна вимикати
it-comes-back-with-quorumcall-site-return-site = повернути його: `quorumcall site return { $site }`
it-comes-back-with-quorumcall-site-return-site-once-its-nodes-answer = повернути його, коли вузли відповідатимуть: `quorumcall site return { $site }`
if-its-nodes-answer-it-comes-back-by-itself-after-time-to-keep-it-out-drain-it = якщо вузли відповідатимуть, місто саме повернеться через { $time }; щоб цього не було, виведіть його з роботи
it-gets-work-again = місто знову отримує роботу
it-gets-work-again-at-once = місто одразу знову отримує роботу
free-free-agents-there-get-contacts-again = вільні оператори там знову отримують звернення: { $free }
its-agents-agents-are-unreachable-until-they-log-in-elsewhere = його оператори ({ $agents }) будуть недоступні, доки не увійдуть в іншому місті
offered-offers-go-back-to-their-places-at-once = звернення, що пропонуються ({ $offered }), одразу повернуться на свої місця
offered-offers-go-back-to-their-places = звернення, що пропонуються ({ $offered }), повернуться на свої місця
talking-conversations-go-on-if-their-talk-path-is-up = розмови ({ $talking }) триватимуть, якщо є зв’язок
talking-conversations-go-on-if-their-talk-path-is-up-and-count-as-orphans = розмови ({ $talking }) триватимуть, якщо є зв’язок, і рахуватимуться як розмови без оператора
contacts-contacts-lose-their-front-end-they-keep-their-places-and-are-not-offered-before-it-is-attached-elsewhere = звернення ({ $contacts }) втратять свій шлюз: місця за ними збережуться, але пропонувати їх не будуть, доки шлюз не під’єднається в іншому місті
another-city-calls-the-customers-whom-its-lost-connector-was-calling-back-FIRST-MAKE-SURE-THAT-ITS-ASTERISK-IS-OFF = клієнтам, яким передзвонював втрачений конектор міста, зателефонує інше місто: СПЕРШУ ПЕРЕКОНАЙТЕСЯ, ЩО ASTERISK ТАМ ВИМКНЕНО
NOBODY-IS-LEFT-who-serves-queues = НЕ ЛИШИТЬСЯ НІКОГО, хто обслуговує { $queues }

# Drills.
drill-of-site = навчання в місті { $site }
drill-drill-line = навчання { $drill }: { $line }
DRILL-id-site-COMES-BACK-it-was-lost-on-purpose = НАВЧАННЯ { $id }: { $site } ПОВЕРТАЄТЬСЯ; його вимкнули навмисно
DRILL-id-IS-RUNNING-site-is-lost-on-purpose-until-time-quorumcall-drill-abort-id-ends-it = НАВЧАННЯ { $id } ТРИВАЮТЬ: { $site } вимкнено навмисно, кінець: { $time }; `quorumcall drill abort { $id }` їх припинить
drill-id-of-site-begun-It-ends-by-itself-quorumcall-drill-show-id-reports = навчання { $id } в місті { $site } почалися. Вони закінчаться самі; звіт: `quorumcall drill show { $id }`
lose-it-for-the-drill = вимкнути його на час навчань
whether-the-drill-of-site-has-begun = чи почалися навчання в місті { $site }
a-drill-of-site-could-become-an-outage-nothing-was-changed = навчання в місті { $site } можуть стати справжньою аварією; нічого не змінено
docs-drills-md-says-what-a-drill-needs = що потрібно для навчань, написано в docs/drills.md
the-drill-was-not-started = навчання не розпочато
you-are-logged-in-by-SSH-at-site-and-would-be-cut-off-yourself = ви зайшли через SSH у місті { $site } і втратили б зв’язок самі
log-in-at-another-city-and-start-it-there = зайдіть в іншому місті й почніть навчання там
plan-drill-lose-site-for-time = план навчань: вимкнути { $site } на { $time }

# Before a drill: what has to be, and what will come.
no-drill-is-running = інших навчань немає
drill-drill-is-running = тривають навчання { $drill }
all-cities-are-in-service = усі міста в роботі
no-node-is-being-retired = жоден вузол не прибирають
node-node-is-being-retired = вузол { $node } саме прибирають
the-remaining-agents-can-do-the-work = решта операторів упорається з роботою
its-nodes-SERVE-NOBODY-and-talk-to-nobody-for-time-then-come-back-by-themselves = його вузли НІКОГО НЕ ОБСЛУГОВУЮТЬ і ні з ким не зв’язуються { $time }, а тоді повернуться самі
the-leader-is-there-another-city-elects-one-until-then-nothing-is-written = лідер там: інше місто обере нового, а доти нічого не записується
load-of-the-remaining-agents-load = навантаження на решту операторів: { $load }
it-is-aborted-when-another-voter-or-city-does-not-answer = навчання перервуться, якщо не відповість ще один вузол із голосом або місто
it-is-aborted-when-somebody-has-been-waiting-for-time = навчання перервуться, якщо хтось чекатиме вже { $time }
it-is-aborted-when-fewer-than-percent-are-answered-in-target-of-20-at-least = навчання перервуться, якщо вчасно відповідатимуть менш ніж на { $percent } % звернень (щойно їх набереться 20)
the-city-is-in-service-again-time-after-it-is-back = місто знову в роботі через { $time } після повернення
afterwards-it-takes-quorumcall-site-return-site-it-returns-by-hand = потім поверніть місто вручну: `quorumcall site return { $site }`

# How a drill goes.
site-is-not-heard-of-since-time = { $site } мовчить: зв’язок пропав через { $time }
site-counts-as-lost-since-time = { $site } визнано втраченим через { $time }
site-is-back-after-time-and-held = { $site } знову на зв’язку через { $time }, але ще не в роботі
site-is-in-service-again-after-time-counting-on-for-a-while = { $site } знову в роботі через { $time }; підрахунок ще трохи триватиме
ABORTED-by-by-why-site-comes-back = ПЕРЕРВАНО, { $by }: { $why }; { $site } повертається
no-answer-asking-again-why = немає відповіді, питаємо ще раз: { $why }
drill-drill-cannot-be-followed-it-continues = стежити за навчаннями { $drill } не вдається; вони тривають
drill-drill-continues-and-ends-by-itself-this-program-stopped-following-it = навчання { $drill } тривають і закінчаться самі; програма лише перестала за ними стежити
quorumcall-drill-show-drill-shows-how-far-it-is = `quorumcall drill show { $drill }` покаже, як вони йдуть
quorumcall-drill-show-drill-shows-how-far-it-is-quorumcall-drill-abort-drill-ends-it = `quorumcall drill show { $drill }` покаже, як вони йдуть, `quorumcall drill abort { $drill }` їх припинить

# The end of a drill.
drill-abort-drill-outcome = перервати навчання { $drill }: { $outcome }
there-is-nothing-to-abort-of-drill-drill-nothing-was-changed = у навчаннях { $drill } нема чого переривати; нічого не змінено
its-failure-is-over-it-is-state = збій уже закінчився; стан: { $state }
quorumcall-drill-show-drill-tells-how-far-it-is = `quorumcall drill show { $drill }` розкаже, як вони йдуть
drill-drill-site-is-lost-on-purpose-for-another-time-at-most = навчання { $drill }: { $site } вимкнено навмисно, лишилося щонайбільше { $time }.
Its-nodes-come-back-within-seconds-what-was-measured-so-far-is-kept = Його вузли повернуться за кілька секунд; усе вже виміряне збережеться.
Abort-drill-drill = Перервати навчання { $drill }?
whether-drill-drill-was-aborted = чи перервано навчання { $drill }
drill-drill-ended-before-its-time-its-city-is-called-back = навчання { $drill } закінчилися завчасно; місто повертають
see-what-it-was-then-rehearse-again-quorumcall-drill-show-drill = з’ясуйте причину й повторіть навчання: `quorumcall drill show { $drill }`
after-drill-drill-the-cluster-does-not-have-all-that-was-acknowledged = після навчань { $drill } у кластері немає частини підтверджених дій
count-nodes-of-site-had-applied-an-entry-where-the-log-has-another-one-or-none = вузли міста { $site } ({ $count }) застосували запис, на місці якого в журналі інший або жодного
this-must-not-happen-keep-the-folders-and-journals-of-these-nodes-and-report-it-with-quorumcall-drill-show-drill = такого не має бути: збережіть теки й журнали цих вузлів і повідомте про це, додавши звіт `quorumcall drill show { $drill }`

# The report of a drill.
Drill-drill-loss-of-site = # Навчання { $drill }: втрата міста { $site }
Objective-objective = - Мета: { $objective }
Objective-none-was-said = - Мета: не вказано
Scope-city-site-nodes-nodes-for-planned = - Обсяг: місто { $site }, вузли { $nodes }, на { $planned }
no-reason-was-given = причину не вказано
Run-by-who-reason = - Провів: { $who } ({ $reason })
Would-be-aborted-when = - Перервалися б: { $when }
State-state = - Стан: { $state }
Aborted-after-after-by-by-why = - **Перервано** через { $after }, { $by }: { $why }
Times = ## Час
what-when-after-the-fault-goal-verdict = | що | коли | після збою | ціль | висновок |
MISSED = НЕ ДОСЯГНУТО
met = досягнуто
met-for-profiles = досягнуто для { $profiles }
Recovery = ## Відновлення
Seen-by-clients-nothing-was-committed-for-still-at-the-longest-to-0-1-s-from-from = - Для клієнтів: найдовше нічого не записувалося { $still } (з точністю до 0,1 с), від { $from }
Nobody-could-be-heard-for-gap-before-the-new-leader = - Без лідера: { $gap }, до появи нового
Seen-by-this-terminal-no-node-of-another-city-answered-for-silent-at-the-longest = - З цього термінала: вузли інших міст найдовше не відповідали { $silent }
Seen-by-this-terminal-it-did-not-watch = - З цього термінала: він не стежив
Seen-by-this-terminal-it-watched-from-from-to-to-after-the-fault-and-no-node-answered-it-for-silent-at-the-longest = - З цього термінала: він стежив від { $from } до { $to } після збою; найдовше жоден вузол не відповідав { $silent }
For-how-long-from-10s-to-1h-Without-an-answer-for-2m = На скільки, від 10s до 1h? Без відповіді — на 2m:
What-should-the-drill-show-Its-report-begins-with-that = Що мають показати навчання? З цього починається звіт:
Acknowledged-operations-lost-lost = - Втрачено підтверджених дій: { $lost }
Work-that-moved = ## Робота, що перейшла
Offers-taken-back-offers = - Відкликано пропозицій: { $offers }
Contacts-without-their-front-end-stranded-of-which-came-back-resumed = - Звернень без шлюзу: { $stranded }, з них повернулося: { $resumed }
Conversations-without-agent-or-front-end-orphaned = - Розмов без оператора або шлюзу: { $orphaned }
Agents-unreachable-agents-log-ins-in-other-cities-meanwhile-elsewhere = - Операторів без зв’язку: { $agents }, входів в інших містах за цей час: { $elsewhere }
Service = ## Обслуговування
offered-answered-in-target-abandoned-service-level-longest-wait = | | надійшло | відповіли | вчасно | не дочекалися | рівень сервісу | найдовше очікування |
drill-before = до
drill-during = під час
drill-after = після
Deviations = ## Відхилення
when-another-voter-or-city-does-not-answer = якщо не відповість ще один вузол із голосом або місто
when-somebody-waits-for-longer-than-wait = якщо хтось чекатиме довше ніж { $wait }
when-fewer-than-level-are-answered-in-target = якщо вчасно відповідатимуть менш ніж на { $level } %
another-leader-node-node-site = інший лідер: вузол { $node } ({ $site })
another-leader-none-the-lead-was-elsewhere = інший лідер: не знадобився, лідер був в іншому місті
first-offer-elsewhere-of-what-agents-there-had-contact = перша пропозиція в іншому місті зі звернень тутешніх операторів: { $contact }
first-offer-elsewhere-of-what-agents-there-had = перша пропозиція в іншому місті зі звернень тутешніх операторів
drill-fault = збій
not-heard-of = мовчить
detected-lost = визнано втраченим
failure-over = збій закінчено
drill-back = знову на зв’язку
full-return-in-service = повністю повернулося: у роботі
account-closed = звіт закрито
node-node-verdict = вузол { $node }: { $verdict }
same = той самий
different = інший
entry-at-the-fault-in-the-cluster-s-log-logs = запис на мить збою в журналі кластера: { $logs }
AT-LEAST-least = ЩОНАЙМЕНШЕ { $least }

# Islands: cities that are cut off and serve their own callers.
island = острів
ISLAND-site = ОСТРІВ { $site }
ISLAND-of-site-since-time-progress = ОСТРІВ { $site } з { $time }: { $progress }
ONLY-site = ЛИШЕ { $site }
ONLY-site-it-is-cut-off-and-serves-its-own-callers-alone = ЛИШЕ { $site }: місто відрізане й саме обслуговує своїх клієнтів
site-is-no-island-any-more-progress = { $site } вже не острів: { $progress }
count-calls = { $count ->
    [one] { $count } дзвінок
    [few] { $count } дзвінки
   *[other] { $count } дзвінків
}
count-to-hand-back = передати ще { $count }
handed-back-calls-calls = { $calls ->
    [one] передано { $calls } дзвінок
    [few] передано { $calls } дзвінки
   *[other] передано { $calls } дзвінків
}
there-are-several-islands = островів кілька
name-the-node-of-one-quorumcall-cluster-status-shows-them = назвіть вузол одного з них: їх показує `quorumcall cluster status`
no-node-says-whether-it-is-cut-off = жоден вузол не каже, чи він відрізаний
none-answers-or-their-programs-are-of-an-earlier-release = жоден не відповідає, або їхні програми — з попереднього випуску
name-a-node-of-the-city-with-endpoint = назвіть вузол цього міста: --endpoint
node-runs-no-island = { $node }: острова тут немає
node-hears-a-majority-the-cluster-serves-its-city = { $node } чує більшість: його місто обслуговує кластер
node-has-heard-no-majority-for-time = { $node } не чує більшості вже { $time }
node-has-heard-no-majority-since-it-was-started = { $node } не чув більшості відтоді, як його запущено
Let-site-serve-its-own-callers = Нехай { $site } саме обслуговує своїх клієнтів?
forbid-its-island = заборонити його острів
plan-site-serves-nobody-alone = план: { $site } нікого не обслуговує саме
an-island-has-begun-and-may-serve = острів почався й, можливо, обслуговує клієнтів
end-its-island = закінчити його острів
who-waits-there-keeps-the-place-and-agents-who-work-there-get-the-calls = хто там чекає, зберігає місце, а дзвінки отримують оператори, які там працюють
nothing-else-is-done-there-no-e-mails-chats-callbacks-configuration = більше там нічого не роблять: ні листів, ні чатів, ні зворотних дзвінків, ні налаштувань
the-cluster-gets-all-of-it-when-the-city-hears-the-others-again = коли місто знову почує інших, кластер отримає все, що воно зробило
its-gateways-would-not-begin-it-now-why = його шлюзи зараз не почали б: { $why }
the-cluster-gets-all-that-it-did-alone-and-serves-the-city-again = кластер отримає все, що місто робило саме, і знову його обслуговує
NOBODY-SERVES-ITS-CALLERS-until-it-hears-a-majority-then-the-cluster-gets-all-of-it = НІХТО НЕ ОБСЛУГОВУЄ ЙОГО КЛІЄНТІВ, доки воно не почує більшість; тоді кластер отримає все
conversations-go-on = розмови тривають
plan-site-serves-its-own-callers-by-node-node = план: { $site } саме обслуговує своїх клієнтів, вузол { $node }
plan-end-the-island-of-site = план: закінчити острів { $site }
quorumcall-cluster-status-shows-the-current-state = поточний стан показує `quorumcall cluster status`

# Drills in which a city is cut off, and not lost.
cut-it-off-for-the-drill = відрізати його для навчань
plan-drill-cut-site-off-for-time = план: навчання: відрізати { $site } на { $time }
it-serves-its-own-callers-alone-and-then-hands-them-back = воно саме обслуговує своїх клієнтів, а потім їх передає
site-serves-its-own-callers-after-time-without-the-others = { $site } сам обслуговує своїх клієнтів після { $time } без інших міст
site-serves-its-own-callers-only-after-time-when-the-drill-is-over = { $site } сам обслуговує своїх клієнтів лише після { $time }, коли навчання вже скінчаться
site-would-serve-nobody-island-is-not-set-for-it = { $site } нікого не обслуговував би: для нього не задано `island`
What-site-did-alone = ## Що { $site } робив сам
It-served-its-own-callers-from-from-after-the-fault-on = - Сам обслуговував своїх клієнтів з { $from } після збою
It-has-handed-back-calls-calls-so-far = - Поки що передав дзвінків: { $calls }
Of-these-live-went-on-in-the-cluster = - З них у кластері тривали далі: { $live }
It-has-handed-back-nothing = - Нічого не передав
Parted-from-their-agent-or-front-end-for-good-parted = - Остаточно втратили оператора або шлюз: { $parted }

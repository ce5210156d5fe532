# What several parts of the command line and the console say.

# Units, times, plurals and errors.
count-agents = { $count ->
    [one] { $count } оператор
    [few] { $count } оператори
   *[other] { $count } операторів
}
ms = мс
s = с
m = хв
h = год
d = д
no-data = нема даних
time-duration-ago = { $time }, { $duration } тому
time-in-duration = { $time }, через { $duration }
time-due-now = { $time }, саме час
error-code-what = помилка { $code }: { $what }
why-why = чому: { $why }
do-remedy = дія:  { $remedy }

# Columns. In the console they are narrow: FREE has 4 cells, BUSY and STEP 5, AGENTS 6, TODAY and WAITING 7.
ABANDONED = ПІШЛИ
ABOUT = ДЕТАЛІ
ACT = ДІЯ
ADDRESS = АДРЕСА
AFTER = ЧЕРЕЗ
AGENT = ОПЕРАТОР
AGENTS = ОПЕР.
AGENTS-NOW = ОПЕРАТОРИ ЗАРАЗ
AGENTS-THEN = ОПЕРАТОРИ ПОТІМ
AGENTS-THERE = ОПЕР. ТАМ
AGO = ТОМУ
ALARM = ТРИВОГА
ANSWERED = ВІДПОВІЛИ
APPLIED = ЗАПИС
ARRIVED = НАДІЙШЛО
ASA = ASA
BEGAN = ПОЧАТОК
BUSY = ЗАЙН.
BY = ХТО
CALLED = ПОДЗВОНИЛИ
CAME-BY = ЗВІДКИ
CERTIFICATE = СЕРТИФІКАТ
CHANGES = ЗМІНИ
CHANNEL = КАНАЛ
CITY = МІСТО
CLOCK = ЧАС ±
CLOSED = ЗАКРИТО
CONNECTED = РОЗМОВИ
CONTACT = ЗВЕРНЕННЯ
CONTACTS = У РОБОТІ
CONTEXT = КОНТЕКСТ
CUSTOMER = КЛІЄНТ
DAY = ДЕНЬ
DECLINED = ВІДХИЛЕНО
DID = ДІЯ
DISK-FREE = ДИСК ВІЛ.
DOES = ЩО РОБИТЬ
DRILL = НАВЧАННЯ
ENDED = РЕЗУЛЬТАТ
ENDPOINTS = АДРЕСИ ВУЗЛІВ
ENDS = КІНЕЦЬ
ENGAGED = У РОБОТІ
EXCLUDED-BY = ЧОМУ НІ
EXPECTED = ПРОГНОЗ
EXPIRES = ДІЄ ДО
FIRST-CONTACTS = ПЕРШІ ЗВЕРНЕННЯ
FOR = ТРИВАЄ
FREE = ВІЛ.
# Of an interval: when it begins. Of a contact: its city.
FROM = ВІД
GAVE-UP = НЕ ДОЧЕКАВСЯ
HANDLED = У РОБОТІ
HANDLING = ОБРОБКА
HEARD = ВІДГУК
HOLD = УТРИМАННЯ
ID = ID
IDENTITY = ПОСВІДЧЕННЯ
IN-TARGET = ВЧАСНО
IN-USE = ОСНОВНИЙ
KIND = ТИП
KNOWN-TO = ХТО ЗНАЄ
NOTE = НОТАТКА
LAG = ЛАГ
LAST-4-HOURS = ЗА 4 ГОДИНИ
LASTED = ТРИВАЛО
LEADER = ЛІДЕР
LEADER-PRIORITY = ПРІОРИТЕТ ЛІДЕРА
LEFT = ЛИШИТЬСЯ
LEFT-FREE = ІЗ НИХ ВІЛЬНІ
LET-RING = ПРОПУСКИ
LEVEL-NOW = РІВЕНЬ
LOAD = НАВАНТАЖЕННЯ
LOAD-NOW = НАВАНТАЖЕННЯ ЗАРАЗ
LOAD-THEN = НАВАНТАЖЕННЯ ПОТІМ
LONGEST = НАЙДОВШЕ
# Agents whose session is lost.
LOST = ЗБІЙ
CLOSED-UNTIL = ЗАКРИТО ДО
MOVED-UNTIL = ПЕРЕВЕДЕНО
NAME = ІМ’Я
NODE = ВУЗОЛ
NODES = ВУЗЛИ
ONLY = ЛИШЕ
NOT-LISTED = ПОЗА СПИСКОМ
NOT-READY = НЕ ГОТОВІ
NUMBER = НОМЕР
OBJECTIVE = МЕТА
OCCUPANCY = ЗАЙНЯТІСТЬ
OFFERED = ЗАПРОПОНОВАНО
OFFLINE = ОФЛАЙН
OLDEST = НАЙДОВШЕ
OPEN = ПРИЙОМ
OPENS-IN = ВІДКРИТТЯ
OTHERWISE = ІНАКШЕ
OUTCOME = РЕЗУЛЬТАТ
PHASE = ЕТАП
PLACE = МІСЦЕ
PRESENCE = СТАН
PRINCIPAL = ХТО
PRIORITY = ПРІОР.
PROGRAM = ВЕРСІЯ
PROGRESS = ПЕРЕБІГ
QUEUE = ЧЕРГА
QUEUES = ЧЕРГИ
RANG-IN-VAIN = БЕЗ ВІДПОВІДІ
REACHED = ДОДЗВОНИЛИСЯ
READY = ГОТОВНІСТЬ
REASON = ПРИЧИНА
REMARK = ПРИМІТКА
REPEATS = ПОВТОРНІ
RESOLVED = ВИРІШЕНО
ROLE = РОЛЬ
ROLES = РОЛІ
ROUND-TRIP = ЧАС ВІДПОВІДІ
RTT = RTT
RULES = ПРАВИЛА
SERVES = ЧЕРГИ
SESSIONS = СЕАНСИ
SEVERITY = ВАЖЛИВІСТЬ
SHARE = ЧАСТКА
SHELVED = ВІДКЛАДЕНО
SINCE = ТРИВАЄ
SITE = МІСТО
STAGE = ЕТАП
STATE = СТАН
STEP = КРОК
STRANDED = БЕЗ ШЛЮЗУ
# The command that does it.
TAKEN-BACK-BY = СКАСУВАТИ
TALK = РОЗМОВА
THEN = ПОТІМ
THERE = ТАМ
TIME = ЧАС
# What somebody did something to.
TO = ОБ’ЄКТ
TODAY = ЗА ДЕНЬ
TOKEN = ТОКЕН
TOO-EARLY = ЗАРАНО
TRANSFERS = ПЕРЕДАНО
UNDO = СКАСУВАТИ
UNKNOWN = НЕВІДОМО
WAIT = ОЧІКУВАННЯ
WAITED = ЧЕКАННЯ
WAITING = ЧЕКАЮТЬ
WHAT = ЩО
WHAT-HAPPENED = ЩО СТАЛОСЯ
WHEN = КОЛИ
WHO = ХТО
WHY = ЧОМУ
WHY-IT-WAITS = ЧОМУ ЧЕКАЄ
WITH-AGENTS = У РОБОТІ
WRAP-UP = ПІДСУМОК

# Names of facts: a value stands beside each.
address = адреса
agents = оператори
alarms = тривоги
answered = відповіли
applied = останній запис
arrived = надійшло
authority = центр сертифікації
backup = резервна копія
certificate = сертифікат
channel = канал
cluster = кластер
code = код
contact = звернення
contacts = звернення
does = що робить
drain = виведення
drill = навчання
encrypted = зашифровано
ended = завершено
engaged = у роботі
heard = останній відгук
key = ключ
lag = відставання
listed = у списку
load = навантаження
losses = втрати
moved = переведено
name = ім’я
nodes = вузли
people = люди
phone = телефон
plan = план
presence = стан
principal = хто
program = програма
queue = черга
queues = черги
quorum = кворум
records = записи
resolved = вирішено
revision = ревізія
revokes = відкликає
role = роль
roles = ролі
rules = правила
serves = обслуговує
session = сеанс
since = відколи
site = місто
sites = міста
stage = етап
state = стан
step = крок
taken = створено
target = ціль
then = потім
transfers = передачі
voters = вузли з голосом
waited = очікування
waiting = чекають
with = з ким

# Yes or no. The first two begin the lines of a plan: whether a precondition holds.
ok = так
NO = НІ
yes = так
no = ні
question-y-N = { $question } [так/Ні]

# Roles of people, machines and nodes.
viewer = спостерігач
supervisor = супервізор
# Who is on duty for the cluster.
operator = черговий
admin = адміністратор
node = вузол
ingress = шлюз
agent = оператор
# A server that speaks for many agents or front ends.
gateway = посередник
listener = слухач
voter = з голосом
learner = без голосу
spare = запасний
witness = свідок
leader = лідер
follower = за лідером
following = за лідером
leaderless = без лідера
went-back = надолужує

# Kinds of contacts, and entries of lists that agents choose from.
voice = дзвінок
chat = чат
email = пошта
message = месенджер
callback = зворотний
outgoing = вихідний
break = перерва
disposition = підсумок

# States of cities and queues.
active = працює
suspect = не відповідає
lost = втрачено
returning = повертається
draining = виводиться
drained = виведено
open = відкрито
closed = закрито

# What agents do.
talking = говорить
writing = пише
connecting = з’єднується
ringing = викликають
on-hold = утримання
wrap-up = підсумок
ready = готовий
not-ready = не готовий
# Several of them, before or after their number.
several-not-ready = не готові
several-busy = зайняті
unreachable = без зв’язку
offline = не в системі
free-free-busy-busy-not-ready-not-ready-unreachable-unreachable-offline-offline = вільні { $free }, зайняті { $busy }, не готові { $not_ready }, без зв’язку { $unreachable }, не в системі { $offline }
words-count-out-of-service = { $words }, у містах поза роботою { $count }
calls-of-them-reached-reached = { $calls }, додзвонилися { $reached }

# Why an agent is not ready.
just-logged-in = щойно в системі
let-a-call-ring = не відповів на дзвінок
the-phone-is-off = телефон вимкнено
on-another-call = інша розмова
said-supervisor = { $said } (супервізор)
logged-in = щойно в системі
rona = без відповіді
phone-off = телефон вимкнено
other-call = інша розмова

# How far a contact is. Stranded: its front end is gone, and it keeps its place.
scheduled = заплановано
queued = у черзі
stranded = без шлюзу
offered = пропонується
accepted = прийнято
connected = у розмові
held = утримання

# How a contact ended: in a word for tables, and in a sentence.
handled = оброблено
abandoned = не дочекалися
the-customer-left-before-an-answer = клієнт не дочекався відповіді
waited-too-long = чекали надто довго
turned-away-after-waiting-too-long = відмовлено: чекання тривало надто довго
turned-away-closed = відмова: закрито
turned-away-the-queue-was-closed = відмовлено: черга була закрита
turned-away-full = відмова: черга повна
turned-away-the-queue-was-full = відмовлено: черга була повна
flushed = відмова при закритті
turned-away-when-the-queue-closed = відмовлено, коли закрили чергу
lost-ingress = зник шлюз
its-ingress-did-not-come-back-in-time = шлюз не повернувся вчасно
orphaned = зв’язок утрачено
its-agent-or-ingress-was-gone-for-too-long = оператора або шлюзу не було надто довго
removed = вилучено
a-supervisor-removed-it = вилучив супервізор
consult-over = консультація скінчилася
the-contact-it-was-a-consultation-for-ended-first = звернення, для якого була консультація, скінчилося раніше
cut = обірвано
a-drain-cut-it = обірвано виведенням міста з роботи
unreached = не додзвонилися
called-and-not-reached = передзвонили, але не додзвонилися
no-answer = немає відповіді
an-agent-called-and-the-customer-did-not-answer = оператор дзвонив, клієнт не відповів
busy = зайнято
an-agent-called-and-the-customer-was-busy = оператор дзвонив, у клієнта було зайнято
wrong-number = неправильний номер
an-agent-called-a-number-that-is-wrong = оператор дзвонив, номер неправильний
passed-out = передано на зовнішній номер
passed-on-to-a-number-outside = передано на зовнішній номер
withdrawn = відкликано
the-customer-did-not-want-to-be-called-back-any-more = клієнт більше не просить передзвонити

# How an offer ended.
declined = відхилено
rang-in-vain = дзвонили марно
the-agent-was-gone = оператор зник
the-two-could-not-be-connected = не вдалося з’єднати
the-two-were-not-connected-in-time = не вдалося з’єднати вчасно
the-customer-left = клієнт не дочекався
its-ingress-was-gone = зник шлюз
taken-back = відкликано
answered-and-passed-on = відповіли й передали далі

# Why an agent got an offer: “fits from step 1, grade 2 for the queue, any site would do, of equals the longest idle”.
the-agent-it-waited-for = саме цього оператора й чекали
fits-from-step-step = підходить із кроку { $step }
named-without-serving-the-queue = названий особисто, чергу не обслуговує
grade-grade-for-the-queue = ранг { $grade } для черги
any-site-would-do = місто байдуже
at-the-contact-s-own-site = у місті звернення
at-another-site-for-its-own-had-its-time = в іншому місті, бо час для свого минув
at-the-site-furthest-behind-its-share = у місті, що найбільше відстає від своєї частки
at-the-site-with-the-most-free-agents = у місті, де найбільше вільних операторів
of-equals-the-longest-idle-since-number-key = з рівних вільний найдовше (від запису { $key })
of-equals-the-least-occupied-share = з рівних найменш зайнятий ({ $share } %)
of-equals-the-most-skilled-levels-sum-to-key = з рівних найдосвідченіший (сума рівнів { $key })
of-equals-the-one-whose-last-offer-is-the-oldest-number-key = з рівних найдавніше отримував пропозицію (номер { $key })
of-equals-the-first-key-key = з рівних перший (ключ { $key })

# Why agents do not get a contact: in a word for tables.
site-out-of-service = місто не працює
waits-for-another = чекають на іншого
site-unreachable = місто недосяжне
site-not-allowed = інше місто
queue-not-served = інша черга
skill-missing = бракує навички
medium-not-taken = не бере таких звернень
medium-closed = закрито для таких звернень
cooling-down = щойно не взяв
none = немає

# The same for several agents. Their number stands before or after it, with a colon.
in-a-city-out-of-service = у місті, що не працює
in-site-out-of-service = у { $site }, де не працюють
unreachable-in-site = без зв’язку в { $site }
not-about-whom-it-waits-for = не { $about }, а чекають саме на цю людину
in-about-out-of-reach = недосяжні в { $about }
in-another-city = в іншому місті
not-of-this-queue = не з цієї черги
without-about = без { $about }
closed-for-its-kind = не беруть таких звернень
who-passed-it-on = щойно не взяли

# The same in full: “21 not logged in”.
not-logged-in = не в системі
session-lost = без зв’язку
at-a-site-that-gets-no-offers-now = у місті, яке зараз не отримує пропозицій
not-the-one-it-waits-for-about = не ті, на кого чекають: { $about }
at-about-whose-phones-cannot-be-reached-from-here-now = у { $about }: туди звідси зараз не додзвонитися
at-a-site-that-may-not-take-it-in-this-step-or-not-yet = у місті, якому на цьому кроці не можна його брати або ще рано
serving-neither-this-queue-nor-one-that-may-help = не обслуговують ні цю чергу, ні ту, що може допомогти
without-the-skill-about-or-with-too-little-of-it = без навички { $about } або з надто низьким її рівнем
taking-none-of-its-kind = не беруть таких звернень
closed-for-its-kind-after-one-that-rang-in-vain = закриті для таких звернень, бо на одне не відповіли
with-as-much-as-they-can-handle-at-once = уже ведуть стільки, скільки можуть
who-did-not-take-it-a-short-while-ago = щойно його не взяли
who-could-take-it-it-is-about-to-be-offered = можуть узяти: зараз його запропонують

# How old an answer is, and warnings. The first word of a warning is in capitals.
as-of-seconds-s-ago = давність { $seconds } с
as-of-duration-ago = давність { $duration }
of-unknown-age = давність невідома
age-lag-lag-part-node-node-site = { $age }, відставання { $lag }, вузол { $node } ({ $site }), { $part }
log-time-time-by-behind-this-machine-s-clock = час журналу { $time } (на { $by } відстає від годинника цього комп’ютера)
log-time-time-by-ahead-of-this-machine-s-clock = час журналу { $time } (на { $by } випереджає годинник цього комп’ютера)
NO-LEADER-that-node-node-knows-of = НЕМАЄ ЛІДЕРА, про якого знав би вузол { $node }
STALE-node-node-led-and-hears-no-majority = ЗАСТАРІЛО: вузол { $node } був лідером, але не чує більшості
warning-this-may-be-out-of-date = { $warning }; дані могли застаріти
HALTED-node-node-site-has-stopped-why-what-it-tells-is-not-to-be-trusted = ЗУПИНЕНО: вузол { $node } ({ $site }) не працює ({ $why }); його даним не можна вірити

# An answer that lacks something: “it does not describe the agent”.
the-answer-cannot-be-used = із відповіді вузла нічого не дізнатися
it-what = відповідь { $what }
does-not-say-how-current-it-is = не повідомляє, наскільки вона свіжа
the-node-and-this-program-may-be-of-different-releases-upgrade-the-older-one = можливо, вузол і ця програма різних випусків: оновіть старіше

# Plans, and the questions about them. The deed is what «to …» needs: “drain it”.
Write-name-to-deed = Введіть { $name }, щоб { $deed }:
Why-The-audit-trail-keeps-it = Чому? Причину збереже журнал дій:
Why-The-audit-trail-keeps-it-Enter-leaves-it-out = Чому? Причину збереже журнал дій; Enter — без неї:
Why-The-audit-trail-keeps-it-Enter-reason = Чому? Причину збереже журнал дій; Enter — { $reason }
Why-in-other-words-why = Чому, іншими словами ({ $why })?
nothing-was-changed = нічого не змінено
nothing-was-done = нічого не зроблено
end-has-passed-it-is-now-now = { $end } уже минуло: зараз { $now }
end-is-in-length-and-it-can-be-in-least-to-most = до { $end } ще { $length }, а можна від { $least } до { $most }
name-a-later-or-an-earlier-end-or-a-length-such-as-2h = назвіть пізніший чи раніший час або тривалість, як-от 2h
there-is-no-terminal-to-confirm-the-plan-at = немає термінала, щоб підтвердити план
look-at-the-plan-then-give-yes-and-reason-TEXT = перегляньте план, а тоді додайте --yes (і --reason TEXT)
the-plan-was-not-confirmed = план не підтверджено
run-the-command-again-or-give-yes-with-reason-TEXT = виконайте команду ще раз або додайте --yes із --reason TEXT
the-audit-trail-needs-a-reason-and-none-was-given = журналу дій потрібна причина, а її не вказано
give-reason-TEXT-with-yes = до --yes додайте --reason TEXT
the-terminal-could-not-be-asked-error = не вдалося запитати в терміналі: { $error }
it-is-not-UTF-8 = це не UTF-8
name-is-not-possible-nothing-was-changed = неможливо: { $name }; нічого не змінено
command-shows-the-current-state = поточний стан покаже `{ $command }`
object-was-changed-after-your-plan-was-made-nothing-was-done = { $object }: після складання вашого плану є зміни; нічого не зроблено
it-is-at-revision-revision-not-expected = зараз ревізія { $revision }, а не { $expected }
look-again-at-the-plan-that-is-printed-then-decide = перегляньте план, який виведено, і вирішіть знову
name-somebody-else-changed-it-first = { $name }: хтось інший устиг змінити це раніше
what-nothing-was-done = { $what }; нічого не зроблено
look-again-command-then-decide = перевірте ще раз: `{ $command }`, а тоді вирішуйте

# What became of a command. Refused, unknown and unavailable are shown in capitals.
planned = заплановано
unchanged = без змін
done = виконано
begun = розпочато
refused = відмова
unknown = невідомо
unavailable = немає зв’язку
not-tried = не виконувалося
revision-revision = ревізія { $revision }
# “Whether lviv was drained is not known yet”.
whether-is-not-known-yet = ще невідомо, { $whether }
name-whether-it-was-carried-out = чи виконано: { $name }
look-before-you-repeat-it-look-quorumcall-audit-list-request-request-names-it-once-it-is-done = перш ніж повторювати, перевірте: { $look }; щойно все буде виконано, це з’явиться в `quorumcall audit list --request { $request }`
# Agents: “whether anna was moved”, “anna and 3 more were not moved”.
whether-agent-was-done = чи { $done }: { $agent }
agent-was-not-done = { $agent }: не { $done }
agent-and-others-more-were-not-done = { $agent } і ще { $others }: не { $done }
look-again-at-the-agents-that-are-left-then-decide = перевірте операторів, що лишилися, а тоді вирішуйте
done-of-all = { $done } із { $all }

# What commands were about, in the audit trail.
node-node = вузол { $node }
version-version = версія { $version }
any-but-node-node = будь-який вузол, крім { $node }
anywhere-but-site = будь-де, крім { $site }
node-node-at-site = вузол { $node }, { $site }
node-node-to-role = вузол { $node }: { $role }
node-node-to-address = вузол { $node }: { $address }
from-node-node-with-the-authority-s-key = із вузла { $node }, з ключем центру сертифікації
from-node-node-without-the-authority-s-key = із вузла { $node }, без ключа центру сертифікації
contact-to-queue = { $contact } до { $queue }
contact-by-phone-at-site = { $contact } з телефону { $phone } ({ $site })
contact-to-phone-at-site = { $contact } на телефон { $phone } ({ $site })
agent-to-queues = { $agent } до { $queues }
agent-to-queues-for-duration = { $agent } до { $queues } на { $duration }
reporting-days = звітні дні
principal-certificate-serial = { $principal }, сертифікат { $serial }
for-duration = на { $duration }
until-time = до { $time }
from-elevation-elevation = дозвіл { $elevation }
alarm-for-duration = { $alarm } на { $duration }

# Calls to a cluster that fail.
no-node-was-asked = жодного вузла не запитано
name-nodes-with-endpoint-HOST-PORT-or-have-an-identity-issued-that-names-them = вкажіть вузли через --endpoint HOST:PORT або отримайте посвідчення, у якому вони є
the-cluster-does-not-answer = кластер не відповідає
see-whether-its-nodes-run-and-whether-a-majority-of-them-reach-each-other-ask-others-with-endpoint-or-wait-longer-with-timeout = перевірте, чи працюють вузли й чи має зв’язок їхня більшість; запитайте інші вузли через --endpoint або чекайте довше з --timeout
no-node-is-ready-for-this-yet = жоден вузол ще до цього не готовий
ask-others-with-endpoint-or-try-again-later = запитайте інші вузли через --endpoint або спробуйте пізніше
the-outcome-is-not-known = результат невідомий
check-whether-it-was-done-before-you-repeat-it = перш ніж повторювати, перевірте, чи це вже не зроблено
you-are-no-longer-logged-in = ваш вхід закінчився
log-in-again = увійдіть ще раз
you-may-not-do-this = у вас немає на це права
ask-an-admin-for-the-role-or-somebody-who-has-it-to-act = попросіть роль в адміністратора або зверніться до того, хто її має
it-does-not-exist = такого немає
check-the-spelling-with-linearizable-the-node-catches-up-before-it-answers = перевірте написання; з --linearizable вузол спершу надолужить пропущене, а тоді відповість
an-option-is-not-as-it-has-to-be = один із параметрів неправильний
correct-it-help-says-what-each-option-takes = виправте його; що приймає кожен параметр, пояснить `--help`
the-node-could-not-do-it = вузол не зміг цього зробити
see-the-node-s-log-it-and-this-program-may-be-of-different-releases = перегляньте журнал вузла; можливо, він і ця програма різних випусків
somebody-else-has-changed-it-since = тим часом це змінив хтось інший
check-its-current-state-then-decide-again = перевірте поточний стан і вирішіть знову
the-contact-centre-refused-it = контакт-центр відмовив
quorumcall-explain-code-says-what-to-do = що робити, пояснить `quorumcall explain { $code }`

# Identities and contexts.
the-identity-path-cannot-be-used = посвідченням { $path } не можна скористатися
name-the-file-with-identity-or-QUORUMCALL-IDENTITY-quorumcall-node-init-and-found-write-operator-identity-quorumcall-node-issue-makes-others = вкажіть файл через --identity або QUORUMCALL_IDENTITY; operator.identity пишуть `quorumcall node init` і `found`, інші посвідчення видає `quorumcall node issue`
run-as-the-user-it-belongs-to-or-use-your-own = запустіть програму від імені власника файла або візьміть своє посвідчення
check-the-disk-and-try-again = перевірте диск і спробуйте ще раз
chmod-600-it-if-others-use-this-machine-they-may-have-the-key-have-a-new-one-issued = виконайте для нього `chmod 600`; якщо цим комп’ютером користуються інші, ключ міг потрапити до них: отримайте нове посвідчення
restore-the-file-as-it-was-issued-or-have-a-new-one-issued = відновіть файл таким, яким його видали, або отримайте нове посвідчення
there-is-no-context-name = контексту { $name } немає
none-was-added-under-this-name = під цією назвою нічого не додавали
quorumcall-context-list-shows-what-there-is = які контексти є, покаже `quorumcall context list`
quorumcall-context-list-shows-what-there-is-quorumcall-context-add-makes-one = які контексти є, покаже `quorumcall context list`; новий додасть `quorumcall context add`
variable-names-no-context = { $variable } не вказує на контекст
write-a-z-0-9-and-at-most-63-beginning-with-a-letter-or-digit = дозволено a-z, 0-9, «.», «_» і «-», не більше 63 знаків, першою — літера або цифра
there-is-no-place-for-contexts = контексти немає де зберігати
neither-XDG-CONFIG-HOME-nor-HOME-names-a-folder = ні XDG_CONFIG_HOME, ні HOME не вказує на теку
set-one-of-them-or-name-the-identity-with-identity = задайте одну з цих змінних або вкажіть посвідчення через --identity
file-cannot-be-used-and-is-left-as-it-is = { $file } не годиться, тому лишився без змін
correct-it-or-move-it-away-and-add-the-contexts-again-identity-FILE-does-without-it = виправте його або приберіть і додайте контексти знову; з --identity FILE він не потрібен
it-has-more-than-bytes-bytes = у ньому понад { $bytes } байтів
file-was-not-changed = { $file } не змінено
check-the-folder-its-owner-and-the-room-on-the-disk = перевірте теку, її власника і вільне місце на диску
you-came-in-by-SSH-and-this-command-reads-or-writes-files-of-the-node-s-machine = ви зайшли через SSH, а ця команда читає або пише файли на машині вузла
use-for-standard-input-or-output-or-run-quorumcall-on-your-own-machine = вкажіть `-` для стандартного вводу чи виводу або запустіть quorumcall на своєму комп’ютері

# The program itself, its output, and `--watch`.
the-program-cannot-start = програма не може почати роботу
the-system-gives-it-no-thread-error = система не дає для цього потоку: { $error }
check-the-limits-of-your-user-ulimit-a = перевірте обмеження свого користувача (`ulimit -a`)
nothing-is-watched = стеження не почалося
the-system-gives-this-program-no-threads-or-signals-error = система не дає програмі потоків або сигналів: { $error }
hidden-more-lines = … ще рядків: { $hidden }
the-answer-could-not-be-written = не вдалося вивести відповідь
look-at-where-standard-output-goes-and-run-the-command-again = перевірте, куди спрямовано стандартний вивід, і виконайте команду ще раз
the-answer-could-not-be-put-into-words = не вдалося записати відповідь як JSON
report-this-with-the-command-that-led-to-it = повідомте про це й додайте команду, яка до цього призвела

# Said in several places.
occupancy-today = зайнятість сьогодні
answered-today = відповідей сьогодні
in-target-today = у межах цілі сьогодні
no-queue-would-notice = на черги це не вплине
not-known = невідомо
there-is-no-site-site = міста { $site } немає
the-cluster-has-no-site-with-this-id = у кластері немає міста з таким id
quorumcall-site-list-shows-what-there-is = які міста є, показує `quorumcall site list`
answered-of-offered = { $answered } із { $offered }
plan-plan = план: { $plan }
longest-wait = найдовше
log-time = час журналу
revoked = відкликано
nobody = нікого
known-to-nobody = ніхто
whole-hundredths-ms = { $whole },{ $hundredths }мс
site-is-cut-off = { $site } відрізано
the-failure-is-over-site-comes-back = збій закінчився, { $site } повертається

# The audit trail.

Acts-from-before-time-are-deleted = Дії до { $time } видалено.
Since-since-principal-has-acts-kept-for-kept-only = Від { $since } дії зберігаються лише { $kept }: так установлює { $principal }.
its-last-line-is-no-act-of-an-audit-trail = його останній рядок — не дія з журналу дій
another-export-writes-it-now = його зараз записує інший експорт
server-takes-no-acts = { $server } не приймає дій
check-the-address-and-the-log-server-these-acts-are-sent-again-the-next-time = перевірте адресу й сервер журналів; наступного разу ці дії буде надіслано знову
no-acts-are-written = дій не записано

# `audit undo`. “Whether all of it was taken back is not known yet”.
Take-count-acts-back = { $count ->
    [one] Скасувати { $count } дію?
    [few] Скасувати { $count } дії?
   *[other] Скасувати { $count } дій?
}
nothing-that-can-be-taken-back-was-done-under-request = за запитом { $request } немає нічого, що можна скасувати
quorumcall-audit-list-has-the-column-UNDO-since-looks-further-back = у `quorumcall audit list` є стовпець СКАСУВАТИ; --since шукає далі в минулому
whether-all-of-it-was-taken-back = чи все скасовано
not-all-of-it-was-taken-back = скасовано не все
left-as-who-has-it = залишено, як є: змінено від імені { $who }

# `audit export`.
the-nodes-that-answer-lack-some-records-of-that-time = вузли, що відповідають, не мають частини записів за той час
try-again-later-or-ask-another-node-endpoint-if-no-node-has-them-any-more-write-what-there-is-into-another-file-quorumcall-audit-export-FILE = спробуйте пізніше або запитайте інший вузол, `--endpoint`; якщо їх більше немає на жодному вузлі, запишіть те, що є, в інший файл: `quorumcall audit export - > FILE`
install-the-program-of-the-cluster-s-release-here = установіть тут програму того самого випуску, що й у кластері
count-acts-added-to-file = { $count ->
    [one] у { $file } додано { $count } дію
    [few] у { $file } додано { $count } дії
   *[other] у { $file } додано { $count } дій
}
act-from-is-missing = бракує дії { $from }
acts-from-to-to-are-missing = бракує дій { $from }–{ $to }
act-number-is-not-as-it-was-written = дія { $number } не така, як її записали
another-act-number-follows-the-cluster-began-anew-without-its-last-acts = далі йде інша дія { $number }: кластер почав наново без своїх останніх дій
the-audit-trail-has-a-gap = у журналі дій є прогалина
if-they-were-not-deleted-because-of-their-age-export-the-trail-from-another-node-endpoint-and-compare-the-files = якщо їх видалено не через вік, скопіюйте журнал з іншого вузла, `--endpoint`, і порівняйте файли

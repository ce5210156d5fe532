# What several parts of the command line and the console say.

# Units, times, plurals and errors.
count-agents = { $count ->
    [one] { $count } оператор
    [few] { $count } оператора
   *[other] { $count } операторов
}
ms = мс
s = с
m = мин
h = ч
d = д
no-data = нет данных
time-duration-ago = { $time }, { $duration } назад
time-in-duration = { $time }, через { $duration }
time-due-now = { $time }, как раз пора
error-code-what = ошибка { $code }: { $what }
why-why = почему: { $why }
do-remedy = что делать: { $remedy }

# Columns. In the console they are narrow: FREE has 4 cells, BUSY and STEP 5, AGENTS 6, TODAY and WAITING 7.
ABANDONED = УШЛИ
ABOUT = ДЕТАЛИ
ACT = ДЕЙСТВИЕ
ADDRESS = АДРЕС
AFTER = ЧЕРЕЗ
AGENT = ОПЕРАТОР
AGENTS = ОПЕР.
AGENTS-NOW = ОПЕРАТОРЫ СЕЙЧАС
AGENTS-THEN = ОПЕРАТОРЫ ПОТОМ
AGENTS-THERE = ОПЕР. ТАМ
AGO = НАЗАД
ALARM = ТРЕВОГА
ANSWERED = ОТВЕТИЛИ
APPLIED = ЗАПИСЬ
ARRIVED = ПОСТУПИЛО
ASA = ASA
BEGAN = НАЧАЛО
BUSY = ЗАН.
BY = КТО
CALLED = ПОЗВОНИЛИ
CAME-BY = ОТКУДА
CERTIFICATE = СЕРТИФИКАТ
CHANGES = ИЗМЕНЕНИЯ
CHANNEL = КАНАЛ
CITY = ГОРОД
CLOCK = ЧАСЫ ±
CLOSED = ЗАКРЫТО
CONNECTED = РАЗГОВОРЫ
CONTACT = ОБРАЩЕНИЕ
CONTACTS = В РАБОТЕ
CONTEXT = КОНТЕКСТ
CUSTOMER = КЛИЕНТ
DAY = ДЕНЬ
DECLINED = ОТКЛОНЕНО
DID = ДЕЙСТВИЕ
DISK-FREE = ДИСК СВОБ
DOES = ЧТО ДЕЛАЕТ
DRILL = УЧЕНИЯ
ENDED = РЕЗУЛЬТАТ
ENDPOINTS = АДРЕСА УЗЛОВ
ENDS = КОНЕЦ
ENGAGED = В РАБОТЕ
EXCLUDED-BY = ПОЧЕМУ НЕТ
EXPECTED = ПРОГНОЗ
EXPIRES = ДЕЙСТВУЕТ ДО
FIRST-CONTACTS = ПЕРВЫЕ ОБРАЩЕНИЯ
FOR = ДЛИТСЯ
FREE = СВОБ
# Of an interval: when it begins. Of a contact: its city.
FROM = ОТ
GAVE-UP = НЕ ДОЖДАЛСЯ
HANDLED = В РАБОТЕ
HANDLING = ОБРАБОТКА
HEARD = ОТКЛИК
HOLD = УДЕРЖАНИЕ
ID = ID
IDENTITY = УДОСТОВЕРЕНИЕ
IN-TARGET = ВОВРЕМЯ
IN-USE = ОСНОВНОЙ
KIND = ТИП
KNOWN-TO = КТО ЗНАЕТ
NOTE = ЗАМЕТКА
LAG = ЛАГ
LAST-4-HOURS = ЗА 4 ЧАСА
LASTED = ДЛИЛОСЬ
LEADER = ЛИДЕР
LEADER-PRIORITY = ПРИОРИТЕТ ЛИДЕРА
LEFT = ОСТАНЕТСЯ
LEFT-FREE = ИЗ НИХ СВОБОДНЫ
LET-RING = ПРОПУСКИ
LEVEL-NOW = УРОВЕНЬ
LOAD = НАГРУЗКА
LOAD-NOW = НАГРУЗКА СЕЙЧАС
LOAD-THEN = НАГРУЗКА ПОТОМ
LONGEST = ДОЛЬШЕ ВСЕХ
# Agents whose session is lost.
LOST = СБОЙ
CLOSED-UNTIL = ЗАКРЫТО ДО
MOVED-UNTIL = ПЕРЕВЕДЁН
NAME = ИМЯ
NODE = УЗЕЛ
NODES = УЗЛЫ
ONLY = ТОЛЬКО
NOT-LISTED = ВНЕ СПИСКА
NOT-READY = НЕ ГОТОВЫ
NUMBER = НОМЕР
OBJECTIVE = ЦЕЛЬ
OCCUPANCY = ЗАНЯТОСТЬ
OFFERED = ПРЕДЛОЖЕНО
OFFLINE = ОФЛАЙН
OLDEST = МАКСИМУМ
OPEN = ПРИЁМ
OPENS-IN = ОТКРЫТИЕ
OTHERWISE = ИНАЧЕ
OUTCOME = РЕЗУЛЬТАТ
PHASE = ЭТАП
PLACE = МЕСТО
PRESENCE = СТАТУС
PRINCIPAL = КТО
PRIORITY = ПРИОР.
PROGRAM = ВЕРСИЯ
PROGRESS = ХОД
QUEUE = ОЧЕРЕДЬ
QUEUES = ОЧЕРЕДИ
RANG-IN-VAIN = БЕЗ ОТВЕТА
REACHED = ДОЗВОНИЛИСЬ
READY = ГОТОВНОСТЬ
REASON = ПРИЧИНА
REMARK = ПРИМЕЧАНИЕ
REPEATS = ПОВТОРНЫЕ
RESOLVED = РЕШЕНО
ROLE = РОЛЬ
ROLES = РОЛИ
ROUND-TRIP = ВРЕМЯ ОТВЕТА
RTT = RTT
RULES = ПРАВИЛА
SERVES = ОЧЕРЕДИ
SESSIONS = СЕАНСЫ
SEVERITY = ВАЖНОСТЬ
SHARE = ДОЛЯ
SHELVED = ОТЛОЖЕНО
SINCE = ДЛИТСЯ
SITE = ГОРОД
STAGE = ЭТАП
STATE = СТАТУС
STEP = ШАГ
STRANDED = БЕЗ ШЛЮЗА
# The command that does it.
TAKEN-BACK-BY = ОТМЕНИТЬ
TALK = РАЗГОВОР
THEN = ПОТОМ
THERE = ТАМ
TIME = ВРЕМЯ
# What somebody did something to.
TO = ОБЪЕКТ
TODAY = ЗА ДЕНЬ
TOKEN = ТОКЕН
TOO-EARLY = СЛИШКОМ РАНО
TRANSFERS = ПЕРЕДАНО
UNDO = ОТМЕНИТЬ
UNKNOWN = НЕИЗВЕСТНО
WAIT = ОЖИДАНИЕ
WAITED = ОЖИДАНИЕ
WAITING = ЖДУТ
WHAT = ЧТО
WHAT-HAPPENED = ЧТО ПРОИЗОШЛО
WHEN = КОГДА
WHO = КТО
WHY = ПОЧЕМУ
WHY-IT-WAITS = ПОЧЕМУ ЖДЁТ
WITH-AGENTS = В РАБОТЕ
WRAP-UP = ИТОГ

# Names of facts: a value stands beside each.
address = адрес
agents = операторы
alarms = тревоги
answered = ответили
applied = последняя запись
arrived = поступило
authority = центр сертификации
backup = резервная копия
certificate = сертификат
channel = канал
cluster = кластер
code = код
contact = обращение
contacts = обращения
does = что делает
drain = вывод
drill = учения
encrypted = зашифровано
ended = завершено
engaged = в работе
heard = последний отклик
key = ключ
lag = отставание
listed = в списке
load = нагрузка
losses = потери
moved = переведён
name = имя
nodes = узлы
people = люди
phone = телефон
plan = план
presence = состояние
principal = кто
program = программа
queue = очередь
queues = очереди
quorum = кворум
records = записи
resolved = решено
revision = ревизия
revokes = отзывает
role = роль
roles = роли
rules = правила
serves = обслуживает
session = сеанс
since = с каких пор
site = город
sites = города
stage = этап
state = состояние
step = шаг
taken = создано
target = цель
then = потом
transfers = переводы
voters = узлы с голосом
waited = ожидание
waiting = ждут
with = с кем

# Yes or no. The first two begin the lines of a plan: whether a precondition holds.
ok = да
NO = НЕТ
yes = да
no = нет
question-y-N = { $question } [да/Нет]

# Roles of people, machines and nodes.
viewer = наблюдатель
supervisor = супервизор
# Who is on duty for the cluster.
operator = дежурный
admin = администратор
node = узел
ingress = шлюз
agent = оператор
# A server that speaks for many agents or front ends.
gateway = посредник
listener = слушатель
voter = с голосом
learner = без голоса
spare = запасной
witness = свидетель
leader = лидер
follower = за лидером
following = за лидером
leaderless = без лидера
went-back = навёрстывает

# Kinds of contacts, and entries of lists that agents choose from.
voice = звонок
chat = чат
email = почта
message = мессенджер
callback = обратный
outgoing = исходящий
break = перерыв
disposition = итог

# States of cities and queues.
active = работает
suspect = не отвечает
lost = потерян
returning = возвращается
draining = выводится
drained = выведен
open = открыто
closed = закрыто

# What agents do.
talking = говорит
writing = пишет
connecting = соединяется
ringing = вызывают
on-hold = удержание
wrap-up = итог
ready = готов
not-ready = не готов
# Several of them, before or after their number.
several-not-ready = не готовы
several-busy = заняты
unreachable = без связи
offline = не в системе
free-free-busy-busy-not-ready-not-ready-unreachable-unreachable-offline-offline = свободны { $free }, заняты { $busy }, не готовы { $not_ready }, без связи { $unreachable }, не в системе { $offline }
words-count-out-of-service = { $words }, в неработающих городах { $count }
calls-of-them-reached-reached = { $calls }, дозвонились { $reached }

# Why an agent is not ready.
just-logged-in = только что в системе
let-a-call-ring = не ответил на звонок
the-phone-is-off = телефон выключен
on-another-call = другой разговор
said-supervisor = { $said } (супервизор)
logged-in = только что в системе
rona = без ответа
phone-off = телефон выключен
other-call = другой разговор

# How far a contact is. Stranded: its front end is gone, and it keeps its place.
scheduled = запланировано
queued = в очереди
stranded = без шлюза
offered = предлагается
accepted = принято
connected = в разговоре
held = удержание

# How a contact ended: in a word for tables, and in a sentence.
handled = обработано
abandoned = не дождались
the-customer-left-before-an-answer = клиент не дождался ответа
waited-too-long = ждали слишком долго
turned-away-after-waiting-too-long = отказано: ожидание было слишком долгим
turned-away-closed = отказ: закрыто
turned-away-the-queue-was-closed = отказано: очередь была закрыта
turned-away-full = отказ: очередь полна
turned-away-the-queue-was-full = отказано: очередь была полна
flushed = отказ при закрытии
turned-away-when-the-queue-closed = отказано, когда закрыли очередь
lost-ingress = пропал шлюз
its-ingress-did-not-come-back-in-time = шлюз не вернулся вовремя
orphaned = связь потеряна
its-agent-or-ingress-was-gone-for-too-long = оператора или шлюза не было слишком долго
removed = удалено
a-supervisor-removed-it = удалил супервизор
consult-over = консультация закончилась
the-contact-it-was-a-consultation-for-ended-first = обращение, для которого была консультация, закончилось раньше
cut = оборвано
a-drain-cut-it = оборвано при выводе города из работы
unreached = не дозвонились
called-and-not-reached = перезвонили, но не дозвонились
no-answer = нет ответа
an-agent-called-and-the-customer-did-not-answer = оператор звонил, клиент не ответил
busy = занято
an-agent-called-and-the-customer-was-busy = оператор звонил, у клиента было занято
wrong-number = неправильный номер
an-agent-called-a-number-that-is-wrong = оператор звонил, номер неправильный
passed-out = передано на внешний номер
passed-on-to-a-number-outside = передано на внешний номер
withdrawn = отозвано
the-customer-did-not-want-to-be-called-back-any-more = клиент больше не просит перезвонить

# How an offer ended.
declined = отклонено
rang-in-vain = звонили напрасно
the-agent-was-gone = оператор пропал
the-two-could-not-be-connected = не удалось соединить
the-two-were-not-connected-in-time = не удалось соединить вовремя
the-customer-left = клиент не дождался
its-ingress-was-gone = пропал шлюз
taken-back = отозвано
answered-and-passed-on = ответили и передали дальше

# Why an agent got an offer: “fits from step 1, grade 2 for the queue, any site would do, of equals the longest idle”.
the-agent-it-waited-for = именно этого оператора и ждали
fits-from-step-step = подходит с шага { $step }
named-without-serving-the-queue = назван лично, очередь не обслуживает
grade-grade-for-the-queue = ранг { $grade } для очереди
any-site-would-do = город не важен
at-the-contact-s-own-site = в городе обращения
at-another-site-for-its-own-had-its-time = в другом городе, ведь время для своего вышло
at-the-site-furthest-behind-its-share = в городе, который больше всех отстаёт от своей доли
at-the-site-with-the-most-free-agents = в городе, где больше всего свободных операторов
of-equals-the-longest-idle-since-number-key = из равных свободен дольше всех (с записи { $key })
of-equals-the-least-occupied-share = из равных занят меньше всех ({ $share } %)
of-equals-the-most-skilled-levels-sum-to-key = из равных самый опытный (сумма уровней { $key })
of-equals-the-one-whose-last-offer-is-the-oldest-number-key = из равных дольше всех без предложений (номер { $key })
of-equals-the-first-key-key = из равных первый (ключ { $key })

# Why agents do not get a contact: in a word for tables.
site-out-of-service = город не работает
waits-for-another = ждут другого
site-unreachable = город недоступен
site-not-allowed = другой город
queue-not-served = другая очередь
skill-missing = не хватает навыка
medium-not-taken = не берёт такие обращения
medium-closed = закрыто для таких обращений
cooling-down = только что не взял
none = нет

# The same for several agents. Their number stands before or after it, with a colon.
in-a-city-out-of-service = в неработающем городе
in-site-out-of-service = в { $site }, где не работают
unreachable-in-site = без связи в { $site }
not-about-whom-it-waits-for = не { $about }, а ждут именно этого человека
in-about-out-of-reach = недоступны в { $about }
in-another-city = в другом городе
not-of-this-queue = не из этой очереди
without-about = без { $about }
closed-for-its-kind = не берут такие обращения
who-passed-it-on = только что не взяли

# The same in full: “21 not logged in”.
not-logged-in = не в системе
session-lost = без связи
at-a-site-that-gets-no-offers-now = в городе, который сейчас не получает предложений
not-the-one-it-waits-for-about = не те, кого ждут: { $about }
at-about-whose-phones-cannot-be-reached-from-here-now = в { $about }: туда отсюда сейчас не дозвониться
at-a-site-that-may-not-take-it-in-this-step-or-not-yet = в городе, которому на этом шаге нельзя его брать или ещё рано
serving-neither-this-queue-nor-one-that-may-help = не обслуживают ни эту очередь, ни ту, что может помочь
without-the-skill-about-or-with-too-little-of-it = без навыка { $about } или со слишком низким его уровнем
taking-none-of-its-kind = не берут такие обращения
closed-for-its-kind-after-one-that-rang-in-vain = закрыты для таких обращений, ведь на одно не ответили
with-as-much-as-they-can-handle-at-once = уже ведут столько, сколько могут
who-did-not-take-it-a-short-while-ago = только что его не взяли
who-could-take-it-it-is-about-to-be-offered = могут взять: сейчас его предложат

# How old an answer is, and warnings. The first word of a warning is in capitals.
as-of-seconds-s-ago = давность { $seconds } с
as-of-duration-ago = давность { $duration }
of-unknown-age = давность неизвестна
age-lag-lag-part-node-node-site = { $age }, отставание { $lag }, узел { $node } ({ $site }), { $part }
log-time-time-by-behind-this-machine-s-clock = время журнала { $time } (на { $by } отстаёт от часов этого компьютера)
log-time-time-by-ahead-of-this-machine-s-clock = время журнала { $time } (на { $by } опережает часы этого компьютера)
NO-LEADER-that-node-node-knows-of = НЕТ ЛИДЕРА, о котором знал бы узел { $node }
STALE-node-node-led-and-hears-no-majority = УСТАРЕЛО: узел { $node } был лидером, но не слышит большинства
warning-this-may-be-out-of-date = { $warning }; данные могли устареть
HALTED-node-node-site-has-stopped-why-what-it-tells-is-not-to-be-trusted = ОСТАНОВЛЕНО: узел { $node } ({ $site }) не работает ({ $why }); его данным нельзя верить

# An answer that lacks something: “it does not describe the agent”.
the-answer-cannot-be-used = из ответа узла ничего не узнать
it-what = ответ { $what }
does-not-say-how-current-it-is = не сообщает, насколько он свежий
the-node-and-this-program-may-be-of-different-releases-upgrade-the-older-one = возможно, узел и эта программа разных выпусков: обновите то, что старее

# Plans, and the questions about them. The deed is what «to …» needs: “drain it”.
Write-name-to-deed = Введите { $name }, чтобы { $deed }:
Why-The-audit-trail-keeps-it = Почему? Причину сохранит журнал действий:
Why-The-audit-trail-keeps-it-Enter-leaves-it-out = Почему? Причину сохранит журнал действий; Enter — без неё:
Why-The-audit-trail-keeps-it-Enter-reason = Почему? Причину сохранит журнал действий; Enter — { $reason }
Why-in-other-words-why = Почему, другими словами ({ $why })?
nothing-was-changed = ничего не изменено
nothing-was-done = ничего не сделано
end-has-passed-it-is-now-now = { $end } уже прошло: сейчас { $now }
end-is-in-length-and-it-can-be-in-least-to-most = до { $end } ещё { $length }, а можно от { $least } до { $most }
name-a-later-or-an-earlier-end-or-a-length-such-as-2h = назовите более позднее или раннее время или длительность, например 2h
there-is-no-terminal-to-confirm-the-plan-at = нет терминала, чтобы подтвердить план
look-at-the-plan-then-give-yes-and-reason-TEXT = просмотрите план, а затем добавьте --yes (и --reason TEXT)
the-plan-was-not-confirmed = план не подтверждён
run-the-command-again-or-give-yes-with-reason-TEXT = выполните команду ещё раз или добавьте --yes с --reason TEXT
the-audit-trail-needs-a-reason-and-none-was-given = журналу действий нужна причина, а она не указана
give-reason-TEXT-with-yes = к --yes добавьте --reason TEXT
the-terminal-could-not-be-asked-error = не удалось спросить в терминале: { $error }
it-is-not-UTF-8 = это не UTF-8
name-is-not-possible-nothing-was-changed = невозможно: { $name }; ничего не изменено
command-shows-the-current-state = текущее состояние покажет `{ $command }`
object-was-changed-after-your-plan-was-made-nothing-was-done = { $object }: после составления вашего плана есть изменения; ничего не сделано
it-is-at-revision-revision-not-expected = сейчас ревизия { $revision }, а не { $expected }
look-again-at-the-plan-that-is-printed-then-decide = просмотрите выведенный план и решите снова
name-somebody-else-changed-it-first = { $name }: кто-то другой успел изменить это раньше
what-nothing-was-done = { $what }; ничего не сделано
look-again-command-then-decide = проверьте ещё раз: `{ $command }`, а затем решайте

# What became of a command. Refused, unknown and unavailable are shown in capitals.
planned = запланировано
unchanged = без изменений
done = выполнено
begun = начато
refused = отказ
unknown = неизвестно
unavailable = нет связи
not-tried = не выполнялось
revision-revision = ревизия { $revision }
# “Whether lviv was drained is not known yet”.
whether-is-not-known-yet = ещё неизвестно, { $whether }
name-whether-it-was-carried-out = выполнено ли: { $name }
look-before-you-repeat-it-look-quorumcall-audit-list-request-request-names-it-once-it-is-done = прежде чем повторять, проверьте: { $look }; как только всё будет выполнено, это появится в `quorumcall audit list --request { $request }`
# Agents: “whether anna was moved”, “anna and 3 more were not moved”.
whether-agent-was-done = { $agent } { $done } или нет
agent-was-not-done = { $agent } не { $done }
agent-and-others-more-were-not-done = { $agent } и ещё { $others }: не { $done }
look-again-at-the-agents-that-are-left-then-decide = проверьте оставшихся операторов, а затем решайте
done-of-all = { $done } из { $all }

# What commands were about, in the audit trail.
node-node = узел { $node }
version-version = версия { $version }
any-but-node-node = любой узел, кроме { $node }
anywhere-but-site = где угодно, кроме { $site }
node-node-at-site = узел { $node }, { $site }
node-node-to-role = узел { $node }: { $role }
node-node-to-address = узел { $node }: { $address }
from-node-node-with-the-authority-s-key = с узла { $node }, с ключом центра сертификации
from-node-node-without-the-authority-s-key = с узла { $node }, без ключа центра сертификации
contact-to-queue = { $contact } в { $queue }
contact-by-phone-at-site = { $contact } с телефона { $phone } ({ $site })
contact-to-phone-at-site = { $contact } на телефон { $phone } ({ $site })
agent-to-queues = { $agent } в { $queues }
agent-to-queues-for-duration = { $agent } в { $queues } на { $duration }
reporting-days = отчётные дни
principal-certificate-serial = { $principal }, сертификат { $serial }
for-duration = на { $duration }
until-time = до { $time }
from-elevation-elevation = разрешение { $elevation }
alarm-for-duration = { $alarm } на { $duration }

# Calls to a cluster that fail.
no-node-was-asked = ни один узел не опрошен
name-nodes-with-endpoint-HOST-PORT-or-have-an-identity-issued-that-names-them = укажите узлы через --endpoint HOST:PORT или получите удостоверение, в котором они есть
the-cluster-does-not-answer = кластер не отвечает
see-whether-its-nodes-run-and-whether-a-majority-of-them-reach-each-other-ask-others-with-endpoint-or-wait-longer-with-timeout = проверьте, работают ли узлы и есть ли связь у их большинства; спросите другие узлы через --endpoint или ждите дольше с --timeout
no-node-is-ready-for-this-yet = ни один узел пока к этому не готов
ask-others-with-endpoint-or-try-again-later = спросите другие узлы через --endpoint или попробуйте позже
the-outcome-is-not-known = результат неизвестен
check-whether-it-was-done-before-you-repeat-it = прежде чем повторять, проверьте, не сделано ли это уже
you-are-no-longer-logged-in = ваш вход закончился
log-in-again = войдите ещё раз
you-may-not-do-this = у вас нет на это права
ask-an-admin-for-the-role-or-somebody-who-has-it-to-act = попросите роль у администратора или обратитесь к тому, у кого она есть
it-does-not-exist = такого нет
check-the-spelling-with-linearizable-the-node-catches-up-before-it-answers = проверьте написание; с --linearizable узел сначала догонит остальных, а затем ответит
an-option-is-not-as-it-has-to-be = один из параметров неправильный
correct-it-help-says-what-each-option-takes = исправьте его; что принимает каждый параметр, объяснит `--help`
the-node-could-not-do-it = узел не смог этого сделать
see-the-node-s-log-it-and-this-program-may-be-of-different-releases = посмотрите журнал узла; возможно, он и эта программа разных выпусков
somebody-else-has-changed-it-since = тем временем это изменил кто-то другой
check-its-current-state-then-decide-again = проверьте текущее состояние и решите снова
the-contact-centre-refused-it = контакт-центр отказал
quorumcall-explain-code-says-what-to-do = что делать, объяснит `quorumcall explain { $code }`

# Identities and contexts.
the-identity-path-cannot-be-used = удостоверением { $path } нельзя воспользоваться
name-the-file-with-identity-or-QUORUMCALL-IDENTITY-quorumcall-node-init-and-found-write-operator-identity-quorumcall-node-issue-makes-others = укажите файл через --identity или QUORUMCALL_IDENTITY; operator.identity пишут `quorumcall node init` и `found`, другие удостоверения выдаёт `quorumcall node issue`
run-as-the-user-it-belongs-to-or-use-your-own = запустите программу от имени владельца файла или возьмите своё удостоверение
check-the-disk-and-try-again = проверьте диск и попробуйте ещё раз
chmod-600-it-if-others-use-this-machine-they-may-have-the-key-have-a-new-one-issued = выполните для него `chmod 600`; если этим компьютером пользуются другие, ключ мог попасть к ним: получите новое удостоверение
restore-the-file-as-it-was-issued-or-have-a-new-one-issued = восстановите файл таким, каким его выдали, или получите новое удостоверение
there-is-no-context-name = контекста { $name } нет
none-was-added-under-this-name = под этим именем ничего не добавляли
quorumcall-context-list-shows-what-there-is = какие контексты есть, покажет `quorumcall context list`
quorumcall-context-list-shows-what-there-is-quorumcall-context-add-makes-one = какие контексты есть, покажет `quorumcall context list`; новый добавит `quorumcall context add`
variable-names-no-context = { $variable } не указывает на контекст
write-a-z-0-9-and-at-most-63-beginning-with-a-letter-or-digit = допустимы a-z, 0-9, «.», «_» и «-», не больше 63 знаков, первой — буква или цифра
there-is-no-place-for-contexts = контексты негде хранить
neither-XDG-CONFIG-HOME-nor-HOME-names-a-folder = ни XDG_CONFIG_HOME, ни HOME не указывает на папку
set-one-of-them-or-name-the-identity-with-identity = задайте одну из этих переменных или укажите удостоверение через --identity
file-cannot-be-used-and-is-left-as-it-is = { $file } не годится, поэтому остался без изменений
correct-it-or-move-it-away-and-add-the-contexts-again-identity-FILE-does-without-it = исправьте его или уберите и добавьте контексты снова; с --identity FILE он не нужен
it-has-more-than-bytes-bytes = в нём больше { $bytes } байт
file-was-not-changed = { $file } не изменён
check-the-folder-its-owner-and-the-room-on-the-disk = проверьте папку, её владельца и свободное место на диске
you-came-in-by-SSH-and-this-command-reads-or-writes-files-of-the-node-s-machine = вы зашли через SSH, а эта команда читает или пишет файлы на машине узла
use-for-standard-input-or-output-or-run-quorumcall-on-your-own-machine = укажите `-` для стандартного ввода или вывода или запустите quorumcall на своём компьютере

# The program itself, its output, and `--watch`.
the-program-cannot-start = программа не может начать работу
the-system-gives-it-no-thread-error = система не даёт для этого потока: { $error }
check-the-limits-of-your-user-ulimit-a = проверьте ограничения своего пользователя (`ulimit -a`)
nothing-is-watched = слежение не началось
the-system-gives-this-program-no-threads-or-signals-error = система не даёт программе потоков или сигналов: { $error }
hidden-more-lines = … ещё строк: { $hidden }
the-answer-could-not-be-written = не удалось вывести ответ
look-at-where-standard-output-goes-and-run-the-command-again = проверьте, куда направлен стандартный вывод, и выполните команду ещё раз
the-answer-could-not-be-put-into-words = не удалось записать ответ как JSON
report-this-with-the-command-that-led-to-it = сообщите об этом и приложите команду, которая к этому привела

# Said in several places.
occupancy-today = занятость сегодня
answered-today = ответов сегодня
in-target-today = в пределах цели сегодня
no-queue-would-notice = на очереди это не повлияет
not-known = неизвестно
there-is-no-site-site = города { $site } нет
the-cluster-has-no-site-with-this-id = в кластере нет города с таким id
quorumcall-site-list-shows-what-there-is = какие города есть, показывает `quorumcall site list`
answered-of-offered = { $answered } из { $offered }
plan-plan = план: { $plan }
longest-wait = дольше всех
log-time = время журнала
revoked = отозвано
nobody = никого
known-to-nobody = никто
whole-hundredths-ms = { $whole },{ $hundredths }мс
site-is-cut-off = { $site } отрезан
the-failure-is-over-site-comes-back = сбой закончился, { $site } возвращается

# The audit trail.

Acts-from-before-time-are-deleted = Действия до { $time } удалены.
Since-since-principal-has-acts-kept-for-kept-only = С { $since } действия хранятся лишь { $kept }: так установлено от имени { $principal }.
its-last-line-is-no-act-of-an-audit-trail = его последняя строка — не действие из журнала действий
another-export-writes-it-now = его сейчас записывает другой экспорт
server-takes-no-acts = { $server } не принимает действий
check-the-address-and-the-log-server-these-acts-are-sent-again-the-next-time = проверьте адрес и сервер журналов; в следующий раз эти действия будут отправлены снова
no-acts-are-written = действия не записаны

# `audit undo`. “Whether all of it was taken back is not known yet”.
Take-count-acts-back = { $count ->
    [one] Отменить { $count } действие?
    [few] Отменить { $count } действия?
   *[other] Отменить { $count } действий?
}
nothing-that-can-be-taken-back-was-done-under-request = по запросу { $request } нет ничего, что можно отменить
quorumcall-audit-list-has-the-column-UNDO-since-looks-further-back = в `quorumcall audit list` есть столбец ОТМЕНИТЬ; --since ищет дальше в прошлом
whether-all-of-it-was-taken-back = всё ли отменено
not-all-of-it-was-taken-back = отменено не всё
left-as-who-has-it = оставлено как есть: изменено от имени { $who }

# `audit export`.
the-nodes-that-answer-lack-some-records-of-that-time = у узлов, которые отвечают, нет части записей за то время
try-again-later-or-ask-another-node-endpoint-if-no-node-has-them-any-more-write-what-there-is-into-another-file-quorumcall-audit-export-FILE = попробуйте позже или спросите другой узел, `--endpoint`; если их больше нет ни на одном узле, запишите то, что есть, в другой файл: `quorumcall audit export - > FILE`
install-the-program-of-the-cluster-s-release-here = установите здесь программу того же выпуска, что и в кластере
count-acts-added-to-file = { $count ->
    [one] в { $file } добавлено { $count } действие
    [few] в { $file } добавлено { $count } действия
   *[other] в { $file } добавлено { $count } действий
}
act-from-is-missing = нет действия { $from }
acts-from-to-to-are-missing = нет действий { $from }–{ $to }
act-number-is-not-as-it-was-written = действие { $number } не такое, каким его записали
another-act-number-follows-the-cluster-began-anew-without-its-last-acts = дальше идёт другое действие { $number }: кластер начал заново без своих последних действий
the-audit-trail-has-a-gap = в журнале действий есть пробел
if-they-were-not-deleted-because-of-their-age-export-the-trail-from-another-node-endpoint-and-compare-the-files = если они удалены не из-за возраста, скопируйте журнал с другого узла, `--endpoint`, и сравните файлы

# The views of the console.

# The smallest screen, and the time before the first answer.

needed-cells-are-needed-there-are-present = Треба { $needed } клітинок, а є { $present }.
Keys-are-off-until-then-q-leaves = Клавіші поки не діють; q — вихід.
asking-the-cluster = запитуємо кластер …
you-may-not-look-at-it-why = немає права на перегляд: { $why }
no-node-answers-for-time-why = жоден вузол не відповідає вже { $time }: { $why }
It-is-tried-again-and-again-q-leaves = Спроби тривають; q — вихід.

# The header: node, person, time left to change something, age of the data. It has little room.

without-a-role = без ролі
MAY-CHANGE-left = ЗМІНИ: ще { $left }
read-only = лише читання
whole-tenths-s = { $whole },{ $tenths } с
age-old = { $age } тому
up-to-age-old = до { $age } тому
age-unknown = давність невідома

# The banner: each warning in a few words, and in full.

DRILL-drill = НАВЧАННЯ { $drill }
f-its-phases = f: етапи
node-node-HAS-STOPPED = вузол { $node } ЗУПИНИВСЯ
node-node-HAS-STOPPED-why = вузол { $node } ЗУПИНИВСЯ: { $why }
NOT-PERMITTED = НЕМАЄ ПРАВ
YOU-MAY-NOT-LOOK-ANY-MORE-why = ПРАВА НА ПЕРЕГЛЯД БІЛЬШЕ НЕМАЄ: { $why }
NO-ANSWER = НЕМАЄ ВІДПОВІДІ
NO-NODE-ANSWERS-for-time-why = ЖОДЕН ВУЗОЛ НЕ ВІДПОВІДАЄ вже { $time }: { $why }
OLD = ЗАСТАРІЛО
OLD-node-node-says-nothing-new = ЗАСТАРІЛО: від вузла { $node } нічого нового
NOBODY-SERVES-queue = НЕМА КОМУ ПРИЙМАТИ: { $queue }
FROZEN = ЗАМОРОЖЕНО
FROZEN-z-resumes = ЗАМОРОЖЕНО: z — продовжити
FROZEN-while-you-mark-z-resumes = ЗАМОРОЖЕНО, поки ви позначаєте: z — продовжити
UNKNOWN-OUTCOME-v = РЕЗУЛЬТАТ НЕВІДОМИЙ: v
NOBODY-KNOWS-whether-it-was-done-line-v = НЕВІДОМО, чи виконано: { $line } (v)

# The path of views, and the last line.

some-of-all = { $some } із { $all }
term-term = терм { $term }
read-age-ago = прочитано { $age } тому
marked-marked = позначено: { $marked }
marked-marked-before = позначено раніше: { $marked }
closed-opens-in-left = закрита, відкриється через { $left }
under-way-task = виконується: { $task }
in-full = повністю

# The dialog with a plan.

from-lines-above-below-below-up-and-down = рядків вище { $from }, нижче { $below }: ↑ і ↓
no-unless-you-press-y = ні, якщо не натиснути y
switch-to-Latin-letters-y-or-n = перемкніть на латиницю: y або n
too-long-by-surplus-bytes-use-fewer-words = зайвих байтів: { $surplus } — напишіть коротше
continues = далі
does-nothing = нічого не робити

# Help and other texts.

Boards-and-lists-come-from-one-node-s-copy-the-header-says-whose-and-how-old-it-is-Pages-say-it-themselves = Табло і списки показують копію одного вузла; угорі видно, якого саме і наскільки вона стара. На сторінках це написано окремо.
What-a-key-does-is-a-line-of-the-command-line-It-shows-its-plan-first-and-can-be-written-after-too = Клавіша виконує команду командного рядка. Спершу видно план; команду можна й набрати після `:`.
In-the-line-of-commands-Up-brings-back-those-that-were-typed-and-Tab-goes-on-to-what-is-missing-quotes-work-as-in-a-shell = У рядку команд ↑ повертає набрані раніше, а Tab переходить до того, чого бракує; лапки діють, як в оболонці.
anywhere = скрізь
in-lists = у списках
in-view = екран «{ $view }»
in-the-plan-of-a-command = у плані команди
all-rows = усі рядки
commands-after-Tab-completes = команди після `:` (Tab доповнює)
below-more-lines-j = ще рядків: { $below }, j
reading = читаємо …

# Lists without rows.

nothing-matches-the-filter = фільтр нічого не знайшов
nothing-was-found-a-day-looks-further-back-find-0138-2026-12-20 = нічого не знайдено; давніше шукайте за днем: `find 0138 2026-12-20`
the-list-cannot-be-sorted-by-this-column = за цим стовпцем список не сортується
no-agents-match = таких операторів немає
nothing-is-wrong = усе гаразд
what-is-wrong-now-is-not-known = що зараз не так, невідомо
nobody-has-changed-anything-since-yesterday = від учора ніхто нічого не змінював
nobody-waits-here = тут ніхто не чекає
the-cluster-has-no-members-yet = у кластері ще немає вузлів
the-cluster-has-no-cities-yet = у кластері ще немає міст
the-centre-has-no-queues-yet-quorumcall-apply-f-centre-toml-makes-them = черг ще немає: їх створює `quorumcall apply -f centre.toml`
nothing-is-running-no-drain-no-drill-no-closed-queue-no-move-no-node-that-joins = нічого не триває: ні виведення, ні навчання, ні закритої черги, ні переведення, ні приєднання вузла
nothing-since-yesterday = від учора нічого
nothing-is-kept-of-that-time-or-nothing-happened = про той час нічого не збережено, або нічого не сталося
no-node-tells-it = жоден вузол цього не повідомив

# Columns of queues that common.ftl lacks: at most 12 letters for the curves, 7 for the target.

LAST-3-HOURS = ЗА 3 ГОДИНИ
LAST-8-HOURS = ЗА 8 ГОДИН
TARGET = ЦІЛЬ

# Cells of lists. Their columns are narrow.

break-reason = перерва: { $reason }
# Of what an agent does: at most 5 letters.
long = довго
in-left = ще { $left }
shelved-for-left = відклали на { $left }
symbol-shelved = { $symbol } відкладено
symbol-act = { $symbol } дійте
symbol-look = { $symbol } гляньте
leads = лідер
# Contacts that agents of a lost city had.
was-count = було { $count }

# Why a contact waits: a number of agents, and what is in the way. The first one names them.

agents-agents-why = оператори { $why }: { $agents }
agents-why = { $why }: { $agents }
agents-free-why = вільні { $why }: { $agents }
its-front-end-is-gone-it-keeps-its-place-until-that-is-back = шлюз зник: місце в черзі збережено, доки він повернеться
Enter-explains-it = Enter пояснить
nobody-who-is-logged-in-serves-this-queue = з тих, хто увійшов, цю чергу ніхто не обслуговує

# The first screen.

no-alarms = немає тривог
queue-is-closed-newcomers = { $queue } закрито: { $newcomers }
last-known-value = останнє відоме: { $value }
in-count-unit = за { $count }{ $unit }
opens-when = відкр. { $when }
takes-no-new-contacts = не бере нових звернень
there-are-no-alarms-without-a-leader = без лідера тривог не буває
no-open-alarms-count-shelved = нових тривог немає, відкладено { $count }
count-alarms = { $count ->
    [one] { $count } тривога
    [few] { $count } тривоги
   *[other] { $count } тривог
}
count-more-alarms = { $count ->
    [one] ще { $count } тривога
    [few] ще { $count } тривоги
   *[other] ще { $count } тривог
}
# A lost city, in one line.
site-was-lost-time-ago-nobody-is-offered-anything-there = { $site } втрачено { $time } тому: там нікому нічого не пропонують
site-was-lost-time-ago-count-agents-there-are-unreachable = { $site } втрачено { $time } тому: операторів без зв’язку там { $count }
# A queue that misses its target, in one line: in full, and in at most 26 letters without the queue.
queue-level-answered-within-within-target-target = { $queue }: за { $within } відповіли на { $level } % звернень, ціль { $target } %
queue-level-in-within-target-target = { $queue }: { $level } % за { $within }, ціль { $target } %
# A queue that nobody serves, in full and in short.
queue-count-waiting-and-nobody-is-there-get-agents-ready-or-move-some-there = { $queue }: чекають: { $count }, а прийняти їх нікому: поверніть операторів до роботи або переведіть туди інших
queue-count-waiting-and-nobody-is-there = { $queue }: чекають: { $count }, а прийняти їх нікому
# Rows that a list has no room for.
count-more = ще { $count }
# The worst queue, and what Enter opens.
why-queue-waits-why = чому чекають у { $queue }: { $why }
who-waits-in-queue = хто чекає в { $queue }
what-it-is-about = про що це
open-name = відкрити { $name }
answered-in-time-in-the-last-8-hours-with-the-target-as-a-line = вчасно відповіли за останні 8 годин; лінія — ціль
# The lines between cities, with the age of what is known: “network, 1s ago: kyiv × dnipro, kyiv – 9ms – lviv”.
network-age-ago-line = мережа, { $age } тому: { $line }
from-cannot-reach-to = { $from } не бачить { $to }
# Agents by what they do, beside their bars.
count-talking = розмова { $count }
count-ringing = виклик { $count }
count-wrap-up = підсумок { $count }
count-ready = готові { $count }
count-not-ready = не готові { $count }
count-talking-or-wrap-up = розмова чи підсумок { $count }
count-unreachable = без зв’язку { $count }
count-out-of-service = { $count } поза роботою
what-refused-code = { $what }: відмова, { $code }
New-here-K-lose-a-city-Tab-next-list-Enter-open-it = Вперше тут?  `K`: втратити місто  `Tab`: далі  `Enter`: відкрити
New-here-Tab-and-arrows-choose-a-row-Enter-open-it-Esc-back = Вперше тут?  `Tab`, стрілки: вибрати рядок  `Enter`: відкрити  `Esc`: назад

# Kinds of operations: a node joins or is retired, a token for one that may join, a command of this console.

join = вхід
retire = вихід
token = токен
here = тут

# The past.

THE-PAST-time-ago-ago-n-back-to-now = МИНУЛЕ: { $time }, { $ago } тому · n — повернутися
PAST-clock-n-now = МИНУЛЕ { $clock }, n — тепер
no-node-has-kept-what-was-to-be-seen-then = жоден вузол не зберіг, що тоді було на екрані
level = рівень
cities = міста

# The phases of a drill or a failover: at most 21 letters.

site-is-not-heard-of = { $site } мовчить
node-node-leads = лідер: вузол { $node }
another-leader = інший лідер
first-offer-elsewhere = виклик в іншому місті
site-counts-as-lost = { $site } втрачено
its-calls-ring-elsewhere = його дзвінки передано
all-who-waited-are-served = усі дочекалися
the-failure-is-over = збій закінчився
site-is-back = { $site } на зв’язку
site-is-in-service = { $site } у роботі
the-report-is-complete = звіт готовий
another-city-leads = лідер в іншому місті
site-gets-no-new-calls = { $site }: нових немає
no-calls-ring-there = там уже не дзвонить

# When they were reached, and remarks: at most 35 letters.

never = не було
not-yet = ще ні
on-purpose-by-by = навмисно, { $by }
on-purpose-by-by-reason = навмисно, { $by }: { $reason }
nobody-led-for-gap = без лідера { $gap }
only-if-the-leader-was-there = лише якщо лідер був там
goal-goals = ціль { $goals }
another-city-led-offers-went-on = лідер був не там, пропозиції йшли
count-offers-taken-back = { $count ->
    [one] { $count } пропозицію відкликано
    [few] { $count } пропозиції відкликано
   *[other] { $count } пропозицій відкликано
}
at-the-latest-as-seen-from-here = не пізніше, як видно звідси
at-the-latest-as-nodes-noted-it = не пізніше, як помітили вузли
before-this-console-looked = ще до відкриття консолі
the-first-in-queue-wait = найдовше в { $queue }: { $wait }
count-contacts-without-front-end = { $count ->
    [one] { $count } звернення без шлюзу
    [few] { $count } звернення без шлюзу
   *[other] { $count } звернень без шлюзу
}
ended-early-by-by-why = достроково, { $by }: { $why }
then-offers-go-back-to-their-places = тоді дзвінки повернуться в чергу
engaged-left-there-waiting-wait = { $waiting ->
    [one] лишилося { $engaged }, чекає { $waiting }
   *[other] лишилося { $engaged }, чекають { $waiting }
}
c-ends-it-before = c — закінчити раніше
by-hand = вручну
r-in-cities-2 = r у містах (2)
r-shows-it = r — показати

# The lines above the phases.

site-was-not-in-service-for-lasted = { $site } не працювало { $lasted }
site-is-state-not-in-service-for-lasts = { $site } — { $state }: не працює вже { $lasts }
the-drill-is-over-and-went-as-it-should = навчання закінчено, усе пройшло як слід
the-drill-is-over-with-count-deviations-told = { $count ->
    [one] навчання закінчено, { $count } відхилення: { $told }
    [few] навчання закінчено, { $count } відхилення: { $told }
   *[other] навчання закінчено, { $count } відхилень: { $told }
}
waiting-wait-longest-wait = чекають: { $waiting }, найдовше { $wait }
answered-in-time-level = вчасно відповіли: { $level }
limit-ends-the-drill = { $limit } — кінець навчання
objective-text = мета: { $text }

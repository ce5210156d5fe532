# The views of the console.

# The smallest screen, and the time before the first answer.

needed-cells-are-needed-there-are-present = Нужно { $needed } ячеек, а есть { $present }.
Keys-are-off-until-then-q-leaves = Клавиши пока не действуют; q — выход.
asking-the-cluster = спрашиваем кластер …
you-may-not-look-at-it-why = нет права на просмотр: { $why }
no-node-answers-for-time-why = ни один узел не отвечает уже { $time }: { $why }
It-is-tried-again-and-again-q-leaves = Попытки продолжаются; q — выход.

# The header: node, person, time left to change something, age of the data. It has little room.

without-a-role = без роли
MAY-CHANGE-left = ИЗМЕНЕНИЯ: { $left }
read-only = только чтение
whole-tenths-s = { $whole },{ $tenths } с
age-old = { $age } назад
up-to-age-old = до { $age } назад
age-unknown = давность неизвестна

# The banner: each warning in a few words, and in full.

DRILL-drill = УЧЕНИЯ { $drill }
f-its-phases = f: этапы
node-node-HAS-STOPPED = узел { $node } ОСТАНОВИЛСЯ
node-node-HAS-STOPPED-why = узел { $node } ОСТАНОВИЛСЯ: { $why }
NOT-PERMITTED = НЕТ ПРАВ
YOU-MAY-NOT-LOOK-ANY-MORE-why = ПРАВА НА ПРОСМОТР БОЛЬШЕ НЕТ: { $why }
NO-ANSWER = НЕТ ОТВЕТА
NO-NODE-ANSWERS-for-time-why = НИ ОДИН УЗЕЛ НЕ ОТВЕЧАЕТ уже { $time }: { $why }
OLD = УСТАРЕЛО
OLD-node-node-says-nothing-new = УСТАРЕЛО: от узла { $node } ничего нового
NOBODY-SERVES-queue = НЕКОМУ ПРИНИМАТЬ: { $queue }
FROZEN = ЗАМОРОЖЕНО
FROZEN-z-resumes = ЗАМОРОЖЕНО: z — продолжить
FROZEN-while-you-mark-z-resumes = ЗАМОРОЖЕНО, пока вы отмечаете: z — продолжить
UNKNOWN-OUTCOME-v = РЕЗУЛЬТАТ НЕИЗВЕСТЕН: v
NOBODY-KNOWS-whether-it-was-done-line-v = НЕИЗВЕСТНО, выполнено ли: { $line } (v)

# The path of views, and the last line.

some-of-all = { $some } из { $all }
term-term = терм { $term }
read-age-ago = прочитано { $age } назад
marked-marked = отмечено: { $marked }
marked-marked-before = отмечено раньше: { $marked }
closed-opens-in-left = закрыта, откроется через { $left }
under-way-task = выполняется: { $task }
in-full = целиком

# The dialog with a plan.

from-lines-above-below-below-up-and-down = строк выше { $from }, ниже { $below }: ↑ и ↓
no-unless-you-press-y = нет, если не нажать y
switch-to-Latin-letters-y-or-n = переключитесь на латиницу: y или n
too-long-by-surplus-bytes-use-fewer-words = лишних байтов: { $surplus } — напишите короче
continues = дальше
does-nothing = ничего не делать

# Help and other texts.

Boards-and-lists-come-from-one-node-s-copy-the-header-says-whose-and-how-old-it-is-Pages-say-it-themselves = Табло и списки показывают копию одного узла; вверху видно, какого именно и насколько она стара. На страницах это написано отдельно.
What-a-key-does-is-a-line-of-the-command-line-It-shows-its-plan-first-and-can-be-written-after-too = Клавиша выполняет команду командной строки. Сначала виден план; команду можно и набрать после `:`.
In-the-line-of-commands-Up-brings-back-those-that-were-typed-and-Tab-goes-on-to-what-is-missing-quotes-work-as-in-a-shell = В строке команд ↑ возвращает набранные раньше, а Tab переходит к тому, чего не хватает; кавычки действуют, как в оболочке.
anywhere = везде
in-lists = в списках
in-view = экран «{ $view }»
in-the-plan-of-a-command = в плане команды
all-rows = все строки
commands-after-Tab-completes = команды после `:` (Tab дополняет)
below-more-lines-j = ещё строк: { $below }, j
reading = читаем …

# Lists without rows.

nothing-matches-the-filter = фильтр ничего не нашёл
nothing-was-found-a-day-looks-further-back-find-0138-2026-12-20 = ничего не найдено; раньше ищите по дню: `find 0138 2026-12-20`
the-list-cannot-be-sorted-by-this-column = по этому столбцу список не сортируется
no-agents-match = таких операторов нет
nothing-is-wrong = всё в порядке
what-is-wrong-now-is-not-known = что сейчас не так, неизвестно
nobody-has-changed-anything-since-yesterday = со вчерашнего дня никто ничего не менял
nobody-waits-here = здесь никто не ждёт
the-cluster-has-no-members-yet = в кластере ещё нет узлов
the-cluster-has-no-cities-yet = в кластере ещё нет городов
the-centre-has-no-queues-yet-quorumcall-apply-f-centre-toml-makes-them = очередей ещё нет: их создаёт `quorumcall apply -f centre.toml`
nothing-is-running-no-drain-no-drill-no-closed-queue-no-move-no-node-that-joins = ничего не происходит: ни вывода, ни учений, ни закрытой очереди, ни перевода, ни присоединения узла
nothing-since-yesterday = со вчерашнего дня ничего
nothing-is-kept-of-that-time-or-nothing-happened = о том времени ничего не сохранено, или ничего не случилось
no-node-tells-it = ни один узел этого не сообщил

# Columns of queues that common.ftl lacks: at most 12 letters for the curves, 7 for the target.

LAST-3-HOURS = ЗА 3 ЧАСА
LAST-8-HOURS = ЗА 8 ЧАСОВ
TARGET = ЦЕЛЬ

# Cells of lists. Their columns are narrow.

break-reason = перерыв: { $reason }
# Of what an agent does: at most 5 letters.
long = долго
in-left = ещё { $left }
shelved-for-left = отложено на { $left }
symbol-shelved = { $symbol } отложено
symbol-act = { $symbol } срочно
symbol-look = { $symbol } гляньте
leads = лидер
# Contacts that agents of a lost city had.
was-count = было { $count }

# Why a contact waits: a number of agents, and what is in the way. The first one names them.

agents-agents-why = операторы { $why }: { $agents }
agents-why = { $why }: { $agents }
agents-free-why = свободные { $why }: { $agents }
its-front-end-is-gone-it-keeps-its-place-until-that-is-back = шлюз пропал: место в очереди сохранено, пока он не вернётся
Enter-explains-it = Enter объяснит
nobody-who-is-logged-in-serves-this-queue = из вошедших эту очередь никто не обслуживает

# The first screen.

no-alarms = нет тревог
queue-is-closed-newcomers = { $queue } закрыта: { $newcomers }
last-known-value = последнее известное: { $value }
in-count-unit = +{ $count }{ $unit }
opens-when = откр. { $when }
takes-no-new-contacts = не берёт новых обращений
there-are-no-alarms-without-a-leader = без лидера тревог не бывает
no-open-alarms-count-shelved = новых тревог нет, отложено { $count }
count-alarms = { $count ->
    [one] { $count } тревога
    [few] { $count } тревоги
   *[other] { $count } тревог
}
count-more-alarms = { $count ->
    [one] ещё { $count } тревога
    [few] ещё { $count } тревоги
   *[other] ещё { $count } тревог
}
# A lost city, in one line.
site-was-lost-time-ago-nobody-is-offered-anything-there = { $site } потерян { $time } назад: там никому ничего не предлагают
site-was-lost-time-ago-count-agents-there-are-unreachable = { $site } потерян { $time } назад: операторов без связи там { $count }
# A queue that misses its target, in one line: in full, and in at most 26 letters without the queue.
queue-level-answered-within-within-target-target = { $queue }: за { $within } ответили на { $level } % обращений, цель { $target } %
queue-level-in-within-target-target = { $queue }: { $level } % за { $within }, цель { $target } %
# A queue that nobody serves, in full and in short.
queue-count-waiting-and-nobody-is-there-get-agents-ready-or-move-some-there = { $queue }: ждут: { $count }, а принять их некому: верните операторов к работе или переведите туда других
queue-count-waiting-and-nobody-is-there = { $queue }: ждут: { $count }, а принять их некому
# Rows that a list has no room for.
count-more = ещё { $count }
# The worst queue, and what Enter opens.
why-queue-waits-why = почему ждут в { $queue }: { $why }
who-waits-in-queue = кто ждёт в { $queue }
what-it-is-about = о чём это
open-name = открыть { $name }
answered-in-time-in-the-last-8-hours-with-the-target-as-a-line = вовремя ответили за последние 8 часов; линия — цель
# The lines between cities, with the age of what is known: “network, 1s ago: kyiv × dnipro, kyiv – 9ms – lviv”.
network-age-ago-line = сеть, { $age } назад: { $line }
from-cannot-reach-to = { $from } не видит { $to }
# Agents by what they do, beside their bars.
count-talking = говорят { $count }
count-ringing = вызов { $count }
count-wrap-up = итог { $count }
count-ready = готовы { $count }
count-not-ready = не готовы { $count }
count-talking-or-wrap-up = разговор или итог { $count }
count-unreachable = без связи { $count }
count-out-of-service = { $count } вне работы
what-refused-code = { $what }: отказ, { $code }
New-here-K-lose-a-city-Tab-next-list-Enter-open-it = Впервые здесь?  `K`: потерять город  `Tab`: дальше  `Enter`: открыть
New-here-Tab-and-arrows-choose-a-row-Enter-open-it-Esc-back = Впервые здесь?  `Tab`, стрелки: выбрать строку  `Enter`: открыть  `Esc`: назад

# Kinds of operations: a node joins or is retired, a token for one that may join, a command of this console.

join = вход
retire = выход
token = токен
here = здесь

# The past.

THE-PAST-time-ago-ago-n-back-to-now = ПРОШЛОЕ: { $time }, { $ago } назад · n — вернуться
PAST-clock-n-now = ПРОШЛОЕ { $clock }, n — сейчас
no-node-has-kept-what-was-to-be-seen-then = ни один узел не сохранил, что тогда было на экране
level = уровень
cities = города

# The phases of a drill or a failover: at most 21 letters.

site-is-not-heard-of = { $site } молчит
node-node-leads = лидер: узел { $node }
another-leader = другой лидер
first-offer-elsewhere = вызов в другом городе
site-counts-as-lost = { $site } потерян
its-calls-ring-elsewhere = его звонки переданы
all-who-waited-are-served = все дождались
the-failure-is-over = сбой закончился
site-is-back = { $site } на связи
site-is-in-service = { $site } в работе
the-report-is-complete = отчёт готов
another-city-leads = лидер в другом городе
site-gets-no-new-calls = { $site }: новых нет
no-calls-ring-there = там уже не звонит

# When they were reached, and remarks: at most 35 letters.

never = не было
not-yet = ещё нет
on-purpose-by-by = намеренно, { $by }
on-purpose-by-by-reason = намеренно, { $by }: { $reason }
nobody-led-for-gap = без лидера { $gap }
only-if-the-leader-was-there = только если лидер был там
goal-goals = цель { $goals }
another-city-led-offers-went-on = лидер был не там, предложения шли
count-offers-taken-back = { $count ->
    [one] { $count } предложение отозвано
    [few] { $count } предложения отозваны
   *[other] { $count } предложений отозвано
}
at-the-latest-as-seen-from-here = не позже, как видно отсюда
at-the-latest-as-nodes-noted-it = не позже, как заметили узлы
before-this-console-looked = ещё до открытия консоли
the-first-in-queue-wait = дольше всех в { $queue }: { $wait }
count-contacts-without-front-end = { $count ->
    [one] { $count } обращение без шлюза
    [few] { $count } обращения без шлюза
   *[other] { $count } обращений без шлюза
}
ended-early-by-by-why = досрочно, { $by }: { $why }
then-offers-go-back-to-their-places = тогда звонки вернутся в очередь
engaged-left-there-waiting-wait = { $waiting ->
    [one] осталось { $engaged }, ждёт { $waiting }
   *[other] осталось { $engaged }, ждут { $waiting }
}
c-ends-it-before = c — закончить раньше
by-hand = вручную
r-in-cities-2 = r в городах (2)
r-shows-it = r — показать

# The lines above the phases.

site-was-not-in-service-for-lasted = { $site } не работал { $lasted }
site-is-state-not-in-service-for-lasts = { $site } — { $state }: не работает уже { $lasts }
the-drill-is-over-and-went-as-it-should = учения закончены, всё прошло как надо
the-drill-is-over-with-count-deviations-told = { $count ->
    [one] учения закончены, { $count } отклонение: { $told }
    [few] учения закончены, { $count } отклонения: { $told }
   *[other] учения закончены, { $count } отклонений: { $told }
}
waiting-wait-longest-wait = ждут: { $waiting }, дольше всех { $wait }
answered-in-time-level = вовремя ответили: { $level }
limit-ends-the-drill = { $limit } — конец учений
objective-text = цель: { $text }

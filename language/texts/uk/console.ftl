# The console: keys, prompts, and what it reports.

# The console opens, and ends.

the-console-was-not-opened = консоль не відкрито
standard-input-and-output-are-no-terminal = стандартні ввід і вивід — не термінал
start-it-in-a-terminal-over-SSH-with-ssh-t-programs-use-o-json = запустіть її в терміналі, через SSH — з `ssh -t`; для програм є `-o json`
this-terminal-cannot-draw-TERM-is-dumb = цей термінал не вміє малювати: TERM — `dumb`
use-the-command-line-such-as-quorumcall-cluster-status-watch-or-another-terminal = скористайтеся командним рядком, наприклад `quorumcall cluster status --watch`, або іншим терміналом
the-console-ended = консоль завершилася
the-terminal-does-not-work-error = термінал не працює: { $error }
start-it-again-what-you-started-continues-in-the-cluster = запустіть її знову; розпочате триває в кластері
the-console-is-closed = консоль закрито
you-left-the-question = ви вийшли з питання
the-node-of-this-machine = вузол цієї машини
silent-was-silent-so-asked-was-asked = { $silent } мовчав, тому запитано { $asked }
log-in-at-another-machine-why = увійдіть на іншій машині ({ $why })
nobody-is-asked = запитати нікого

# Commands, and what became of them.

the-command-was-not-begun-nothing-was-changed = команду не запущено; нічого не змінено
the-command-broke-off-and-nobody-knows-whether-it-was-carried-out = команда обірвалася; чи її виконано, невідомо
this-program-has-a-bug = у програмі помилка
look-at-the-audit-trail-8-before-you-repeat-it-and-report-this = перш ніж повторити, перегляньте журнал дій (8); про помилку повідомте
nothing-was-done-the-line-is-not-understood = нічого не зроблено: рядок незрозумілий
shows-every-command = усі команди показує `?`
in-the-console-standard-input-is-your-keyboard = у консолі стандартний ввід — це клавіатура
name-a-file-or-run-the-command-outside-the-console = вкажіть файл або виконайте команду поза консоллю
done-line = виконано: { $line }
it-was-carried-out = виконано
it-was-refused-why = відмовлено: { $why }
it-was-not-carried-out-and-will-not-be = не виконано і вже не буде
looked-up-since-became = з’ясувалося згодом: { $became }
it-goes-on-what-it-says-comes-here = триває; нові повідомлення з’являться тут
count-under-way = виконується: { $count }

# Typed lines.

explain-CODE-what-an-error-means-and-what-to-do = explain КОД: що означає помилка й що робити
theme-light-for-a-light-background-others-are-default-and-mono = theme light: для світлого тла; є також default і mono
elevate-15m-REASON-the-right-to-change-something-for-a-while = elevate 15m ПРИЧИНА: дозвіл на зміни на певний час
read-only-again-before-that-time-is-over = знову лише читання, не чекаючи кінця цього часу
leaves-the-console = вийти з консолі
a-view = екран
a-quote-is-not-closed = лапки не закрито
write-a-command-or-the-name-of-a-view = напишіть команду або назву екрана
command-is-for-the-shell-leave-the-console-or-use-another-terminal = `{ $command }` — команда для оболонки: вийдіть з консолі або відкрийте інший термінал
this-console-speaks-to-one-cluster-as-one-person-open-another-one-for-others = ця консоль працює з одним кластером від імені однієї людини: для інших відкрийте ще одну
leave-yes-out-it-is-for-scripts-and-here-the-plan-comes-first = приберіть --yes: це для скриптів, а тут спершу видно план
leave-watch-out-what-is-looked-at-is-read-again-by-itself = приберіть --watch: відкрите й так оновлюється
write-explain-CODE-with-a-code-that-an-error-shows = напишіть `explain КОД` із кодом, який показує помилка
write-theme-light-theme-default-or-theme-mono = напишіть `theme light`, `theme default` або `theme mono`
write-elevate-15m-REASON-for-how-long-and-why-the-audit-trail-keeps-it = напишіть `elevate 15m ПРИЧИНА`: на скільки й навіщо; це лишиться в журналі дій
why-say-why-in-fewer-words = { $why }: напишіть причину коротше

# What keys report at the bottom.

read-only-again = знову лише читання
this-session-is-read-only-already = сеанс і так лише для читання
read-only-again-nobody-touched-a-key-for-5-minutes = знову лише читання: 5 хвилин не натискали жодної клавіші
read-only-again-the-time-is-over = знову лише читання: час вийшов
you-may-change-something-now-the-header-says-for-how-long = тепер можна вносити зміни; скільки часу лишилося, видно вгорі
this-session-is-read-only-E-asks-for-the-right-to-change-something = сеанс лише для читання: E просить дозвіл на зміни
this-session-is-read-only-E-asks-for-the-right-to-carry-out-this-plan = сеанс лише для читання: E просить дозвіл виконати цей план
that-is-under-way-already-its-plan-comes-as-soon-as-the-cluster-answers = це вже виконується: план з’явиться, щойно відповість кластер
no-row-is-selected-choose-one-if-there-is-any = рядок не вибрано: виберіть, якщо є з чого
the-list-is-not-there-yet-press-the-key-when-you-see-it = списку ще немає: натисніть клавішу, коли його побачите
that-row-has-left-the-list-the-cursor-is-on-the-next-one-now = цього рядка в списку вже немає: курсор тепер на наступному
total-rows-are-too-many-to-be-marked-filter-them-to-max = рядків { $total }: забагато, щоб позначити всі; залиште фільтром щонайбільше { $max }
the-row-that-was-marked-last-is-too-far-away-filter-the-list-and-marks-all-of-it = рядок, позначений останнім, задалеко: відфільтруйте список, і * позначить його весь
at-most-count-rows-can-be-marked = позначити можна щонайбільше рядків: { $count }
the-mouse-chooses-rows-P-leaves-it-to-the-terminal = миша вибирає рядки; P — віддати її терміналу
the-mouse-selects-text-as-elsewhere-P-takes-it-back = миша виділяє текст, як звичайно; P — повернути її консолі
no-command-was-carried-out-in-this-session-before-that = до цього в сеансі команд не було
nothing-is-there-yet = тут ще нічого немає
copied-if-this-terminal-lets-programs-do-that-lines-lines = скопійовано, якщо термінал це дозволяє; рядків: { $lines }
copied-if-this-terminal-lets-programs-do-that-text = скопійовано, якщо термінал це дозволяє: { $text }
nothing-takes-that-back = цього не скасувати
the-row-says-all-that-is-known = у рядку вже все, що відомо
count-under-way-what-has-begun-continues-the-rest-is-not-done-q-again-leaves = виконуються команди: { $count }; розпочате триватиме, решту не буде зроблено; ще раз q — вийти
the-audit-trail-is-not-read-why = журнал дій не прочитано: { $why }

# The views, as titles.

wallboard = табло
wall = великий екран
operations = операції
audit = журнал дій
timeline = хроніка
failover = перемикання
help = довідка
outcome-of-command-number = результат команди { $number }
drill-drill = навчання { $drill }
the-last-drill = останні навчання
the-drain-of-site = виведення міста { $site }
loss-of-site = втрата міста { $site }

# The key figures: at most 11 letters; 13 for shares. Then what their colour means, and their targets.

service-level = сервіс
agents-busy = зайняті
too-few-yet = ще замало
act = дійте
look = гляньте
well = добре
at-least-target = не менш як { $target } %
at-most-wait-in-queue = до { $wait } у { $queue }
no-rate-of-answers-yet = темп відповідей ще невідомий
at-most-can-wait-by-the-rate-of-answers = до { $can_wait } за темпом відповідей
at-most-5 = до 5 %
at-most-85 = до 85 %
all-in-service = усі працюють
a-line-between-them-is-broken = зв’язок між ними розірвано

# The contacts of a city that is out of service: `contacts via lviv: 9 with agents in kyiv, 5 in dnipro, 6 wait`.

contacts-via-site-contacts = звернення до { $site }: { $contacts }
count-with-agents-in-site = { $count } в операторів у { $site }
count-in-site = { $count } у { $site }
waiting-wait = { $waiting ->
    [one] { $waiting } чекає
   *[other] { $waiting } чекають
}

# Operations: their kinds (at most 10 letters), what is left (at most 26), and when they end (at most 24).

move = перевести
operation-move = перехід
command-number = команда { $number }
site-is-lost-on-purpose = { $site } навмисно відключено
site-comes-back = { $site } повертається
site-went-as-it-should = { $site }: усе як слід
count-deviations-in-site = { $count ->
    [one] { $count } відхилення в { $site }
   *[other] { $count } відхилень у { $site }
}
engaged-contacts-and-offers-left-there = лишилося { $engaged } (звернення та пропозиції)
lag-entries-behind = { $lag ->
    [one] ще { $lag } запис
    [few] ще { $lag } записи
   *[other] ще { $lag } записів
}
not-heard-of-yet = ще не озивався
a-node-may-join-at-site = для вузла в { $site }
in-time = через { $time }
deadline-in-time = строк через { $time }
cordon-lifts-in-time = закрито ще { $time }
expired-cordon-stays = закрито безстроково
back-in-time = назад через { $time }
when-the-city-serves = коли місто запрацює
DRILL-what-progress-ends-ends = НАВЧАННЯ { $what }: { $progress }, кінець — { $ends }

# What happened: cities, nodes, drills.

site-the-deadline-of-its-drain-live-go-on = { $site }: строк виведення минув, розмов триває: { $live }
over-alarm = минулося: { $alarm }
site-does-not-answer = { $site } не відповідає
site-answers-again = { $site } знову відповідає
node-node-leads-after-gap-without-a-leader = лідер: вузол { $node }, після { $gap } без лідера
node-node-is-a-member = вузол { $node } тепер у кластері
node-node-was-removed = вузол { $node } вилучено
node-node-is-lost-with-its-sessions = вузол { $node } втрачено разом із сеансами
drill-drill-began-site-is-lost-on-purpose = навчання { $drill } почалося: { $site } навмисно відключено
drill-drill-was-ended-before-its-time = навчання { $drill } закінчено достроково
drill-drill-is-over = навчання { $drill } закінчено
version-version-of-the-rules = правила версії { $version }

# What happened to a contact.

contact-waits-in-queue = { $contact } чекає в { $queue }
contact-waits-again-in-queue = { $contact } знову чекає в { $queue }
contact-is-offered-from-queue = { $contact } пропонують, із черги { $queue }
contact-the-offer-ended-how = { $contact }: пропозиція закінчилася, { $how }
contact-is-answered-after-wait = { $contact }: відповіли через { $wait }
contact-the-conversation-is-over = { $contact }: розмову закінчено
contact-is-passed-on-from-from-to-to = { $contact } передано з { $from } до { $to }
contact-goes-from-from-to-to = { $contact } переходить з { $from } до { $to }
contact-will-be-called-back = { $contact }: передзвонять
contact-has-lost-its-front-end = { $contact } без шлюзу
contact-has-lost-its-agent-or-front-end-while-they-talked = { $contact }: під час розмови зник оператор або шлюз
contact-is-over-how = { $contact } завершено: { $how }

# The loss of a city.

nothing-is-known-of-a-loss-of-site = про втрату міста { $site } нічого не відомо
there-was-no-drill-yet-D-in-cities-2-rehearses-the-loss-of-one = навчань ще не було: D у містах (2) відпрацьовує втрату міста
no-node-has-kept-that-site-was-lost-within-a-day = жоден вузол не зберіг, що { $site } було втрачено за останню добу
quorumcall-site-show-site-shows-how-it-is-now = як там зараз, покаже `quorumcall site show { $site }`

# Names of keys: at most 13 letters, and short, for they stand in one line.

next-list = інший список
cancel-drain = не виводити
return = повернути
fail-over = перемкнути
declare-lost = визнати збій
lead-here = лідер сюди
close = закрити
reopen = відкрити
remove = прибрати
move-back = повернути
log-out = вихід
mark = позначити
key-open = відкрити
carry-out = виконати
unmark = без позначок
mark-all = позначити всі
mark-to-here = до курсора
lead = лідер
promote = дати голос
demote = забрати голос
take-back = скасувати
acknowledge = підтвердити
do-it = виконати
shelve = відкласти
unshelve = повернути
report = звіт
end-the-drill = закінчити
find = знайти
filter = фільтр
sort = сортувати
reverse = навпаки
down = вниз
up = вгору
further = нижче
back-up = вище
first = перший
last = останній
copy = копіювати
copy-all = копіювати все
now = тепер
earlier = раніше
later = пізніше
much-earlier = ще раніше
much-later = ще пізніше
there = туди
wider = ширше
closer = ближче
command = команда
make-changes = внести зміни
freeze-screen = стоп-кадр
redraw = перемалювати
outcome = результат
back = назад
quit = вихід
mouse = миша
stop = призупинити

# What keys do, for the help.

Marks-the-row-or-takes-its-mark-away-agents-are-moved-together = Позначає рядок або знімає позначку: операторів переводять разом
Takes-all-marks-away = Знімає всі позначки
Marks-all-rows-that-the-list-shows-with-its-filter = Позначає всі рядки, які список показує з фільтром
Marks-the-rows-from-the-one-that-was-marked-last-to-this-one = Позначає рядки від останнього позначеного до цього
Ends-what-the-row-is-about-a-drain-a-drill-a-move-a-token = Закінчує те, про що рядок: виведення, навчання, переведення, токен
The-report-of-the-drill-as-the-command-line-prints-it-y-copies-it-there = Звіт про навчання, як його друкує командний рядок; y там копіює його
Prepares-the-command-that-ends-the-failure-of-a-drill-before-its-time = Готує команду, яка достроково закінчує збій навчання
Prepares-the-command-that-cancels-the-drain-of-the-city = Готує команду, яка скасовує виведення міста
Prepares-the-command-that-takes-back-what-the-row-is-about = Готує команду, яка скасовує те, про що рядок
Goes-to-the-next-list-of-the-first-screen = Переходить до наступного списку першого екрана
Looks-closer-at-the-row = Показує рядок докладніше
Asks-the-cluster-for-the-right-to-change-something-and-then-you-whether-to-carry-out-this-plan = Просить у кластера дозвіл на зміни, а тоді питає вас, чи виконати цей план
Looks-for-contacts-agents-queues-cities-and-codes-by-the-last-digits-of-a-number-a-time-10-42-a-name = Шукає звернення, операторів, черги, міста й коди: за останніми цифрами номера, часом (10:42), ім’ям
Shows-only-rows-or-lines-of-a-text-that-contain-something-agents-also-site-X-queue-X-is-ready = Лишає тільки рядки з набраним текстом, також у тексті; для операторів є ще site:X queue:X is:ready
Sorts-by-the-next-column = Сортує за наступним стовпцем
Turns-the-order-round = Змінює порядок на зворотний
One-row-down = На рядок нижче
One-row-up = На рядок вище
Half-a-screen-down = На пів екрана нижче
Half-a-screen-up = На пів екрана вище
The-first-row = Перший рядок
The-last-row = Останній рядок
Copies-what-the-row-is-about-again-its-next-field-In-a-text-copies-all-of-it = Копіює назву рядка; ще раз — його наступне поле. Текст копіює цілком
Copies-all-phases-with-their-times-as-a-table-in-Markdown = Копіює всі етапи з часом, таблицею в Markdown
Back-to-the-first-screen-as-it-is-now = Назад до першого екрана, яким він є тепер
One-cell-of-the-curve-back = На клітинку кривої назад
One-cell-on = На клітинку вперед
Ten-cells-back = На десять клітинок назад
Ten-cells-on = На десять клітинок вперед
Goes-to-the-moment-of-the-row = Переходить до моменту рядка
Lists-what-happened-to-contacts-or-to-everything-larger-again = Показує, що було зі зверненнями, а ще раз — знову великі події
More-time-on-the-curve-up-to-31-days = Більше часу на кривій: до 31 дня
Less-time-down-to-half-an-hour = Менше часу: до пів години
The-keys-of-this-view-and-of-the-row-then-all-others-and-every-command = Клавіші цього екрана й вибраного рядка, далі всі інші й усі команди
Takes-any-command-of-the-command-line-or-the-name-of-a-view-Tab-completes = Приймає будь-яку команду командного рядка або назву екрана. Tab доповнює
Asks-the-cluster-for-the-right-to-change-something-for-a-while-sessions-are-read-only = Просить у кластера дозвіл на зміни на певний час: сеанси лише для читання
Freezes-the-screen-or-resumes-it = Заморожує екран або знову його оновлює
Redraws-the-screen-after-something-else-wrote-on-it = Перемальовує екран, якщо на ньому написало щось інше
What-the-last-command-said-in-full-or-how-far-it-is = Відповідь останньої команди, повністю, або як далеко вона просунулася
Takes-the-filter-away-then-goes-back-to-the-view-before-and-at-last-to-the-first-screen = Прибирає фільтр, потім повертає до попереднього екрана і зрештою до першого
How-the-centre-does-and-what-just-happened = Як справи в центрі і що щойно сталося
Cities-with-their-nodes-and-agents = Міста з вузлами й операторами
Queues-and-how-they-do = Черги і як у них справи
Agents = Оператори
Nodes-and-how-Raft-does = Вузли і як справи в Raft
What-is-running-drains-drills-closed-queues-moves-nodes-that-join-below-it-the-last-drills = Що триває: виведення, навчання, закриті черги, переведення, приєднання вузлів; нижче — минулі навчання
Prepares-the-command-with-which-to-begin-on-the-alarm-under-the-cursor = Готує команду, з якої почати щодо тривоги під курсором
Prepares-the-command-with-which-to-begin-as-it-stands-below-the-alarms = Готує команду, з якої почати: вона стоїть під тривогами
Who-did-what = Хто що зробив
Leaves-the-console-What-you-started-continues-in-the-cluster = Вихід з консолі. Розпочате триває в кластері
The-mouse-chooses-rows-and-opens-the-one-that-is-chosen-or-it-is-left-to-the-terminal-to-select-text = Миша вибирає рядки й відкриває вибраний; або лишається терміналу, щоб виділяти текст
What-the-first-screen-showed-in-the-last-hours-and-what-happened = Що було на першому екрані в останні години і що сталося
For-a-screen-on-the-wall-nothing-moves-and-queues-are-read-from-four-metres = Для екрана на стіні: ніщо не рухається, а черги видно з чотирьох метрів
The-phases-of-the-drill-that-runs-of-the-loss-of-a-city-or-else-of-the-last-drill-with-their-times = Етапи навчання, яке триває, втрати міста або останніх навчань, з часом
Back-to-the-shell-for-a-while-fg-there-returns-to-the-console = Назад до оболонки на час; `fg` там повертає до консолі

# The demonstration.

lose-a-city = втратити місто
Kills-the-nodes-of-the-leader-s-city-with-kill-9-They-are-started-again-after-20-seconds = Вимикає командою kill -9 вузли міста, де лідер; за 20 секунд вони запускаються знову.
site-is-still-out = { $site } ще не працює
the-leader-s-city-is-being-killed = місто, де лідер, зараз вимикається…
cut-a-city-off = відрізати місто
Cuts-the-leader-s-city-off-from-the-others-for-40-seconds-It-serves-its-own-callers-meanwhile = Відрізає місто, де лідер, від інших на 40 секунд. Тим часом воно саме обслуговує своїх клієнтів.
the-leader-s-city-is-being-cut-off = місто, де лідер, зараз відрізається…
Press-K-to-lose-a-city-and-see-what-becomes-of-its-callers = Натисніть K, щоб втратити місто й побачити, що буде з тими, хто дзвонить

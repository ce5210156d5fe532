# The console: keys, prompts, and what it reports.

# The console opens, and ends.

the-console-was-not-opened = консоль не открыта
standard-input-and-output-are-no-terminal = стандартные ввод и вывод — не терминал
start-it-in-a-terminal-over-SSH-with-ssh-t-programs-use-o-json = запустите её в терминале, через SSH — с `ssh -t`; для программ есть `-o json`
this-terminal-cannot-draw-TERM-is-dumb = этот терминал не умеет рисовать: TERM — `dumb`
use-the-command-line-such-as-quorumcall-cluster-status-watch-or-another-terminal = используйте командную строку, например `quorumcall cluster status --watch`, или другой терминал
the-console-ended = консоль завершилась
the-terminal-does-not-work-error = терминал не работает: { $error }
start-it-again-what-you-started-continues-in-the-cluster = запустите её снова; начатое продолжается в кластере
the-console-is-closed = консоль закрыта
you-left-the-question = вы вышли из вопроса
the-node-of-this-machine = узел этой машины
silent-was-silent-so-asked-was-asked = { $silent } молчал, поэтому опрошен { $asked }
log-in-at-another-machine-why = войдите на другой машине ({ $why })
nobody-is-asked = спросить некого

# Commands, and what became of them.

the-command-was-not-begun-nothing-was-changed = команда не запущена; ничего не изменено
the-command-broke-off-and-nobody-knows-whether-it-was-carried-out = команда оборвалась; выполнена ли она, неизвестно
this-program-has-a-bug = в программе ошибка
look-at-the-audit-trail-8-before-you-repeat-it-and-report-this = прежде чем повторить, посмотрите журнал действий (8); об ошибке сообщите
nothing-was-done-the-line-is-not-understood = ничего не сделано: строка непонятна
shows-every-command = все команды показывает `?`
in-the-console-standard-input-is-your-keyboard = в консоли стандартный ввод — это клавиатура
name-a-file-or-run-the-command-outside-the-console = укажите файл или выполните команду вне консоли
done-line = выполнено: { $line }
it-was-carried-out = выполнено
it-was-refused-why = отказано: { $why }
it-was-not-carried-out-and-will-not-be = не выполнено и уже не будет
looked-up-since-became = выяснилось позже: { $became }
it-goes-on-what-it-says-comes-here = продолжается; новые сообщения появятся здесь
count-under-way = выполняется: { $count }

# Typed lines.

explain-CODE-what-an-error-means-and-what-to-do = explain КОД: что означает ошибка и что делать
theme-light-for-a-light-background-others-are-default-and-mono = theme light: для светлого фона; есть также default и mono
elevate-15m-REASON-the-right-to-change-something-for-a-while = elevate 15m ПРИЧИНА: разрешение на изменения на время
read-only-again-before-that-time-is-over = снова только чтение, не дожидаясь конца этого времени
leaves-the-console = выйти из консоли
a-view = экран
a-quote-is-not-closed = кавычки не закрыты
write-a-command-or-the-name-of-a-view = напишите команду или название экрана
command-is-for-the-shell-leave-the-console-or-use-another-terminal = `{ $command }` — команда для оболочки: выйдите из консоли или откройте другой терминал
this-console-speaks-to-one-cluster-as-one-person-open-another-one-for-others = эта консоль работает с одним кластером от имени одного человека: для других откройте ещё одну
leave-yes-out-it-is-for-scripts-and-here-the-plan-comes-first = уберите --yes: это для скриптов, а здесь сначала виден план
leave-watch-out-what-is-looked-at-is-read-again-by-itself = уберите --watch: открытое и так обновляется
write-explain-CODE-with-a-code-that-an-error-shows = напишите `explain КОД` с кодом, который показывает ошибка
write-theme-light-theme-default-or-theme-mono = напишите `theme light`, `theme default` или `theme mono`
write-elevate-15m-REASON-for-how-long-and-why-the-audit-trail-keeps-it = напишите `elevate 15m ПРИЧИНА`: на сколько и зачем; это останется в журнале действий
why-say-why-in-fewer-words = { $why }: напишите причину короче

# What keys report at the bottom.

read-only-again = снова только чтение
this-session-is-read-only-already = сеанс и так только для чтения
read-only-again-nobody-touched-a-key-for-5-minutes = снова только чтение: 5 минут не нажимали ни одной клавиши
read-only-again-the-time-is-over = снова только чтение: время вышло
you-may-change-something-now-the-header-says-for-how-long = теперь можно вносить изменения; сколько времени осталось, видно вверху
this-session-is-read-only-E-asks-for-the-right-to-change-something = сеанс только для чтения: E просит разрешение на изменения
this-session-is-read-only-E-asks-for-the-right-to-carry-out-this-plan = сеанс только для чтения: E просит разрешение выполнить этот план
that-is-under-way-already-its-plan-comes-as-soon-as-the-cluster-answers = это уже выполняется: план появится, как только ответит кластер
no-row-is-selected-choose-one-if-there-is-any = строка не выбрана: выберите, если есть из чего
the-list-is-not-there-yet-press-the-key-when-you-see-it = списка ещё нет: нажмите клавишу, когда увидите его
that-row-has-left-the-list-the-cursor-is-on-the-next-one-now = этой строки в списке уже нет: курсор теперь на следующей
total-rows-are-too-many-to-be-marked-filter-them-to-max = строк { $total }: слишком много, чтобы отметить все; оставьте фильтром самое большее { $max }
the-row-that-was-marked-last-is-too-far-away-filter-the-list-and-marks-all-of-it = строка, отмеченная последней, слишком далеко: отфильтруйте список, и * отметит его весь
at-most-count-rows-can-be-marked = отметить можно самое большее строк: { $count }
the-mouse-chooses-rows-P-leaves-it-to-the-terminal = мышь выбирает строки; P — отдать её терминалу
the-mouse-selects-text-as-elsewhere-P-takes-it-back = мышь выделяет текст, как обычно; P — вернуть её консоли
no-command-was-carried-out-in-this-session-before-that = до этого в сеансе команд не было
nothing-is-there-yet = здесь ещё ничего нет
copied-if-this-terminal-lets-programs-do-that-lines-lines = скопировано, если терминал это разрешает; строк: { $lines }
copied-if-this-terminal-lets-programs-do-that-text = скопировано, если терминал это разрешает: { $text }
nothing-takes-that-back = этого не отменить
the-row-says-all-that-is-known = в строке уже всё, что известно
count-under-way-what-has-begun-continues-the-rest-is-not-done-q-again-leaves = выполняются команды: { $count }; начатое продолжится, остальное сделано не будет; ещё раз q — выйти
the-audit-trail-is-not-read-why = журнал действий не прочитан: { $why }

# The views, as titles.

wallboard = табло
wall = большой экран
operations = операции
audit = журнал действий
timeline = хроника
failover = переключение
help = справка
outcome-of-command-number = результат команды { $number }
drill-drill = учения { $drill }
the-last-drill = последние учения
the-drain-of-site = вывод города { $site }
loss-of-site = потеря города { $site }

# The key figures: at most 11 letters; 13 for shares. Then what their colour means, and their targets.

service-level = сервис
agents-busy = заняты
too-few-yet = пока мало
act = действуйте
look = взгляните
well = хорошо
at-least-target = не меньше { $target } %
at-most-wait-in-queue = до { $wait } в { $queue }
no-rate-of-answers-yet = темп ответов пока неизвестен
at-most-can-wait-by-the-rate-of-answers = до { $can_wait } по темпу ответов
at-most-5 = до 5 %
at-most-85 = до 85 %
all-in-service = все работают
a-line-between-them-is-broken = связь между ними нарушена

# The contacts of a city that is out of service: `contacts via lviv: 9 with agents in kyiv, 5 in dnipro, 6 wait`.

contacts-via-site-contacts = обращения через { $site }: { $contacts }
count-with-agents-in-site = { $count } у операторов в { $site }
count-in-site = { $count } в { $site }
waiting-wait = { $waiting ->
    [one] { $waiting } ждёт
   *[other] { $waiting } ждут
}

# Operations: their kinds (at most 10 letters), what is left (at most 26), and when they end (at most 24).

move = перевод
operation-move = перевод
command-number = команда { $number }
site-is-lost-on-purpose = { $site } намеренно отключён
site-comes-back = { $site } возвращается
site-went-as-it-should = { $site }: всё как надо
count-deviations-in-site = { $count ->
    [one] { $count } отклонение в { $site }
   *[other] { $count } отклонений в { $site }
}
engaged-contacts-and-offers-left-there = осталось { $engaged } (обращения и предложения)
lag-entries-behind = { $lag ->
    [one] ещё { $lag } запись
    [few] ещё { $lag } записи
   *[other] ещё { $lag } записей
}
not-heard-of-yet = ещё не отзывался
a-node-may-join-at-site = для узла в { $site }
in-time = через { $time }
deadline-in-time = срок через { $time }
cordon-lifts-in-time = закрыт ещё { $time }
expired-cordon-stays = закрыт бессрочно
back-in-time = обратно через { $time }
when-the-city-serves = когда город заработает
DRILL-what-progress-ends-ends = УЧЕНИЯ { $what }: { $progress }, конец — { $ends }

# What happened: cities, nodes, drills.

site-the-deadline-of-its-drain-live-go-on = { $site }: срок вывода истёк, разговоров продолжается: { $live }
over-alarm = прошло: { $alarm }
site-does-not-answer = { $site } не отвечает
site-answers-again = { $site } снова отвечает
node-node-leads-after-gap-without-a-leader = лидер: узел { $node }, после { $gap } без лидера
node-node-is-a-member = узел { $node } теперь в кластере
node-node-was-removed = узел { $node } удалён
node-node-is-lost-with-its-sessions = узел { $node } потерян вместе с сеансами
drill-drill-began-site-is-lost-on-purpose = учения { $drill } начались: { $site } намеренно отключён
drill-drill-was-ended-before-its-time = учения { $drill } закончены досрочно
drill-drill-is-over = учения { $drill } закончены
version-version-of-the-rules = правила версии { $version }

# What happened to a contact.

contact-waits-in-queue = { $contact } ждёт в { $queue }
contact-waits-again-in-queue = { $contact } снова ждёт в { $queue }
contact-is-offered-from-queue = { $contact } предлагают, из очереди { $queue }
contact-the-offer-ended-how = { $contact }: предложение закончилось, { $how }
contact-is-answered-after-wait = { $contact }: ответили через { $wait }
contact-the-conversation-is-over = { $contact }: разговор закончен
contact-is-passed-on-from-from-to-to = { $contact } передано из { $from } в { $to }
contact-goes-from-from-to-to = { $contact } переходит из { $from } в { $to }
contact-will-be-called-back = { $contact }: перезвонят
contact-has-lost-its-front-end = { $contact } без шлюза
contact-has-lost-its-agent-or-front-end-while-they-talked = { $contact }: во время разговора пропал оператор или шлюз
contact-is-over-how = { $contact } завершено: { $how }

# The loss of a city.

nothing-is-known-of-a-loss-of-site = о потере города { $site } ничего не известно
there-was-no-drill-yet-D-in-cities-2-rehearses-the-loss-of-one = учений ещё не было: D в городах (2) отрабатывает потерю города
no-node-has-kept-that-site-was-lost-within-a-day = ни один узел не сохранил, что { $site } был потерян за последние сутки
quorumcall-site-show-site-shows-how-it-is-now = как там сейчас, покажет `quorumcall site show { $site }`

# Names of keys: at most 13 letters, and short, for they stand in one line.

next-list = другой список
cancel-drain = не выводить
return = вернуть
fail-over = переключить
declare-lost = объявить сбой
lead-here = лидер сюда
close = закрыть
reopen = открыть
remove = убрать
move-back = вернуть
log-out = выход
mark = отметить
key-open = открыть
carry-out = выполнить
unmark = без отметок
mark-all = отметить все
mark-to-here = до курсора
lead = лидер
promote = дать голос
demote = забрать голос
take-back = отменить
acknowledge = подтвердить
do-it = выполнить
shelve = отложить
unshelve = вернуть
report = отчёт
end-the-drill = закончить
find = найти
filter = фильтр
sort = сортировать
reverse = наоборот
down = вниз
up = вверх
further = ниже
back-up = выше
first = первая
last = последняя
copy = копировать
copy-all = копировать всё
now = сейчас
earlier = раньше
later = позже
much-earlier = ещё раньше
much-later = ещё позже
there = туда
wider = шире
closer = ближе
command = команда
make-changes = внести правки
freeze-screen = стоп-кадр
redraw = перерисовать
outcome = результат
back = назад
quit = выход
mouse = мышь
stop = приостановить

# What keys do, for the help.

Marks-the-row-or-takes-its-mark-away-agents-are-moved-together = Отмечает строку или снимает отметку: операторов переводят вместе
Takes-all-marks-away = Снимает все отметки
Marks-all-rows-that-the-list-shows-with-its-filter = Отмечает все строки, которые список показывает с фильтром
Marks-the-rows-from-the-one-that-was-marked-last-to-this-one = Отмечает строки от последней отмеченной до этой
Ends-what-the-row-is-about-a-drain-a-drill-a-move-a-token = Заканчивает то, о чём строка: вывод, учения, перевод, токен
The-report-of-the-drill-as-the-command-line-prints-it-y-copies-it-there = Отчёт об учениях, как его печатает командная строка; y там копирует его
Prepares-the-command-that-ends-the-failure-of-a-drill-before-its-time = Готовит команду, которая досрочно заканчивает сбой учений
Prepares-the-command-that-cancels-the-drain-of-the-city = Готовит команду, которая отменяет вывод города
Prepares-the-command-that-takes-back-what-the-row-is-about = Готовит команду, которая отменяет то, о чём строка
Goes-to-the-next-list-of-the-first-screen = Переходит к следующему списку первого экрана
Looks-closer-at-the-row = Показывает строку подробнее
Asks-the-cluster-for-the-right-to-change-something-and-then-you-whether-to-carry-out-this-plan = Просит у кластера разрешение на изменения, а затем спрашивает вас, выполнить ли этот план
Looks-for-contacts-agents-queues-cities-and-codes-by-the-last-digits-of-a-number-a-time-10-42-a-name = Ищет обращения, операторов, очереди, города и коды: по последним цифрам номера, времени (10:42), имени
Shows-only-rows-or-lines-of-a-text-that-contain-something-agents-also-site-X-queue-X-is-ready = Оставляет только строки с набранным текстом, также в тексте; для операторов есть ещё site:X queue:X is:ready
Sorts-by-the-next-column = Сортирует по следующему столбцу
Turns-the-order-round = Меняет порядок на обратный
One-row-down = На строку ниже
One-row-up = На строку выше
Half-a-screen-down = На пол-экрана ниже
Half-a-screen-up = На пол-экрана выше
The-first-row = Первая строка
The-last-row = Последняя строка
Copies-what-the-row-is-about-again-its-next-field-In-a-text-copies-all-of-it = Копирует имя строки; ещё раз — её следующее поле. Текст копирует целиком
Copies-all-phases-with-their-times-as-a-table-in-Markdown = Копирует все этапы с временем, таблицей в Markdown
Back-to-the-first-screen-as-it-is-now = Назад к первому экрану, каков он сейчас
One-cell-of-the-curve-back = На ячейку кривой назад
One-cell-on = На ячейку вперёд
Ten-cells-back = На десять ячеек назад
Ten-cells-on = На десять ячеек вперёд
Goes-to-the-moment-of-the-row = Переходит к моменту строки
Lists-what-happened-to-contacts-or-to-everything-larger-again = Показывает, что было с обращениями, а ещё раз — снова крупные события
More-time-on-the-curve-up-to-31-days = Больше времени на кривой: до 31 дня
Less-time-down-to-half-an-hour = Меньше времени: до получаса
The-keys-of-this-view-and-of-the-row-then-all-others-and-every-command = Клавиши этого экрана и выбранной строки, дальше все остальные и все команды
Takes-any-command-of-the-command-line-or-the-name-of-a-view-Tab-completes = Принимает любую команду командной строки или название экрана. Tab дополняет
Asks-the-cluster-for-the-right-to-change-something-for-a-while-sessions-are-read-only = Просит у кластера разрешение на изменения на время: сеансы только для чтения
Freezes-the-screen-or-resumes-it = Замораживает экран или снова его обновляет
Redraws-the-screen-after-something-else-wrote-on-it = Перерисовывает экран, если на нём написало что-то другое
What-the-last-command-said-in-full-or-how-far-it-is = Ответ последней команды, целиком, или как далеко она продвинулась
Takes-the-filter-away-then-goes-back-to-the-view-before-and-at-last-to-the-first-screen = Убирает фильтр, затем возвращает к предыдущему экрану и в конце концов к первому
How-the-centre-does-and-what-just-happened = Как дела в центре и что только что произошло
Cities-with-their-nodes-and-agents = Города с узлами и операторами
Queues-and-how-they-do = Очереди и как в них дела
Agents = Операторы
Nodes-and-how-Raft-does = Узлы и как дела у Raft
What-is-running-drains-drills-closed-queues-moves-nodes-that-join-below-it-the-last-drills = Что происходит: выводы, учения, закрытые очереди, переводы, присоединение узлов; ниже — прошлые учения
Prepares-the-command-with-which-to-begin-on-the-alarm-under-the-cursor = Готовит команду, с которой начать по тревоге под курсором
Prepares-the-command-with-which-to-begin-as-it-stands-below-the-alarms = Готовит команду, с которой начать: она стоит под тревогами
Who-did-what = Кто что сделал
Leaves-the-console-What-you-started-continues-in-the-cluster = Выход из консоли. Начатое продолжается в кластере
The-mouse-chooses-rows-and-opens-the-one-that-is-chosen-or-it-is-left-to-the-terminal-to-select-text = Мышь выбирает строки и открывает выбранную; или остаётся терминалу, чтобы выделять текст
What-the-first-screen-showed-in-the-last-hours-and-what-happened = Что было на первом экране в последние часы и что произошло
For-a-screen-on-the-wall-nothing-moves-and-queues-are-read-from-four-metres = Для экрана на стене: ничто не движется, а очереди видны с четырёх метров
The-phases-of-the-drill-that-runs-of-the-loss-of-a-city-or-else-of-the-last-drill-with-their-times = Этапы идущих учений, потери города или последних учений, со временем
Back-to-the-shell-for-a-while-fg-there-returns-to-the-console = Назад в оболочку на время; `fg` там возвращает в консоль

# The demonstration.

lose-a-city = потерять город
Kills-the-nodes-of-the-leader-s-city-with-kill-9-They-are-started-again-after-20-seconds = Отключает командой kill -9 узлы города, где лидер; через 20 секунд они запускаются снова.
site-is-still-out = { $site } ещё не работает
the-leader-s-city-is-being-killed = город, где лидер, сейчас отключается…
cut-a-city-off = отрезать город
Cuts-the-leader-s-city-off-from-the-others-for-40-seconds-It-serves-its-own-callers-meanwhile = Отрезает город, где лидер, от других на 40 секунд. Тем временем он сам обслуживает своих клиентов.
the-leader-s-city-is-being-cut-off = город, где лидер, сейчас отрезается…
Press-K-to-lose-a-city-and-see-what-becomes-of-its-callers = Нажмите K, чтобы потерять город и увидеть, что будет со звонящими

### The console.

console-age = { $age } тому
console-age-seconds = { $whole },{ $tenths } с
console-age-unknown = давність невідома
console-age-up-to = до { $age } тому
console-agents-not-ready = не готові { $count }
console-agents-out-of-service = { $count } не в роботі
console-agents-ready = готові { $count }
console-agents-ringing = виклик { $count }
console-agents-talking = розмова { $count }
console-agents-talking-or-wrap-up = розмова/обробка { $count }
console-agents-unreachable = без зв’язку { $count }
console-agents-wrap-up = обробка { $count }
console-alarm-count = { $count ->
    [one] { $count } тривога
    [few] { $count } тривоги
   *[other] { $count } тривог
}
console-alarm-count-more = { $count ->
    [one] ще { $count } тривога
    [few] ще { $count } тривоги
   *[other] ще { $count } тривог
}
console-alarm-kind-unknown = невідомий цій версії тип тривоги
console-alarm-no-owner = ніхто
console-alarm-not-acknowledged = не підтверджено
console-alarm-service-level = { $queue }: за { $within } відповіли на { $level } % звернень, ціль { $target } %
console-alarm-service-level-short = { $queue }: { $level } % за { $within }, ціль { $target } %
console-alarm-shelved-for = відкладено на { $left }
console-alarm-site-lost = { $site } втрачено { $time } тому: звернення туди не йдуть
console-alarm-site-lost-agents = { $site } втрачено { $time } тому: операторів без зв’язку: { $count }
console-alarm-unserved = { $queue }: чекають: { $count }, операторів немає
console-alarms-no-leader = немає лідера: тривоги невідомі
console-alarms-only-shelved = нових тривог немає, відкладено { $count }
console-already-read-only = сеанс уже лише для читання
console-audit-read-failed = журнал аудиту не прочитано: { $why }
console-banner-access-denied = НЕМАЄ ПРАВ
console-banner-access-denied-detail = ПРАВО НА ПЕРЕГЛЯД ВІДКЛИКАНО: { $why }
console-banner-drill = НАВЧАННЯ { $drill }
console-banner-frozen = ЗАМОРОЖЕНО
console-banner-frozen-detail = ЗАМОРОЖЕНО: z — продовжити
console-banner-frozen-marking = ЗАМОРОЖЕНО, поки ви позначаєте: z — продовжити
console-banner-halted = вузол { $node } ЗУПИНИВСЯ
console-banner-halted-detail = вузол { $node } ЗУПИНИВСЯ: { $why }
console-banner-history = ІСТОРІЯ { $clock }, n — тепер
console-banner-history-detail = ІСТОРІЯ: { $time }, { $ago } тому · n — повернутися
console-banner-island = АВТОНОМ. { $site }
console-banner-no-quorum = НЕМАЄ КВОРУМУ
console-banner-no-quorum-detail = НЕМАЄ КВОРУМУ: це дані вузла { $node }
console-banner-no-response = НЕМАЄ ВІДПОВІДІ
console-banner-no-response-detail = ЖОДЕН ВУЗОЛ НЕ ВІДПОВІДАЄ вже { $time }: { $why }
console-banner-phases-hint = f: етапи
console-banner-site-only = ЛИШЕ { $site }
console-banner-site-only-detail = ЛИШЕ { $site }: майданчик ізольовано, працює в автономному режимі
console-banner-stale = ЗАСТАРІЛО
console-banner-stale-detail = ЗАСТАРІЛО: вузол { $node } не надсилає даних
console-banner-unknown-outcome = РЕЗУЛЬТАТ НЕВІДОМИЙ: v
console-banner-unknown-outcome-detail = НЕВІДОМО, чи виконано: { $line } (v)
console-banner-unserved = НЕМАЄ ОПЕРАТОРІВ: { $queue }
console-cannot-undo = це незворотна дія
console-chart-service-level = рівень обслуговування за 8 годин; лінія — ціль
console-clear-filter = усі рядки
console-closed = консоль закрито
console-column-not-sortable = за цим стовпцем список не сортується
console-command-crashed = збій команди; результат невідомий
console-command-crashed-cause = внутрішня помилка
console-command-crashed-remedy = перед повтором перегляньте журнал аудиту (8); повідомте про помилку
console-command-done = виконано: { $line }
console-command-invalid = хибна команда; нічого не змінено
console-command-invalid-remedy = усі команди показує `?`
console-command-not-started = команду не запущено; нічого не змінено
console-command-running = триває; нові повідомлення з’являться тут
console-completion-view = екран
console-connecting = підключення …
console-copied-lines = скопійовано, якщо термінал це дозволяє; рядків: { $lines }
console-copied-text = скопійовано, якщо термінал це дозволяє: { $text }
console-count-of-total = { $some } із { $all }
console-demo-killing = зупинка майданчика лідера…
console-demo-partitioning = ізоляція майданчика лідера…
console-demo-site-still-down = { $site } ще не працює
console-dialog-cancel = скасувати
console-dialog-continue = далі
console-dialog-default-no = y — так; типово ні
console-dialog-latin-layout = перемкніть на латиницю: y або n
console-dialog-scroll = рядків вище { $from }, нижче { $below }: ↑ і ↓
console-dialog-too-long = зайвих байтів: { $surplus } — скоротіть текст
console-drain-deadline = строк через { $time }
console-drain-expired = діє безстроково
console-drain-expires = діє ще { $time }
console-drain-phase-leader = лідера перенесено
console-drain-phase-no-new-calls = { $site }: нових немає
console-drain-phase-no-offers = пропозицій немає
console-drain-phase-remaining = лишилося { $engaged } (звернення та пропозиції)
console-drain-phase-requeue = далі пропозиції — назад у чергу
console-drain-progress = { $count ->
    [one] лишилося { $engaged }, чекає { $count }
   *[other] лишилося { $engaged }, чекають { $count }
}
console-drill-abort-limit = { $limit } — кінець навчань
console-drill-deviations = { $count ->
    [one] { $count } відхилення в { $site }
   *[other] { $count } відхилень у { $site }
}
console-drill-finished = навчання завершено без відхилень
console-drill-finished-deviations = { $count ->
    [one] навчання завершено, { $count } відхилення: { $told }
    [few] навчання завершено, { $count } відхилення: { $told }
   *[other] навчання завершено, { $count } відхилень: { $told }
}
console-drill-objective = мета: { $text }
console-drill-passed = { $site }: без відхилень
console-drill-service-level = рівень обсл. { $level }
console-drill-site-down = { $site }: імітація відмови
console-drill-site-recovering = { $site } повертається
console-drill-summary = НАВЧАННЯ { $what }: { $progress }, кінець — { $ends }
console-drill-waiting = чекають: { $waiting }, найдовше { $wait }
console-dumb-terminal-cause = термінал не підтримується: TERM — `dumb`
console-dumb-terminal-remedy = скористайтеся командним рядком, наприклад `quorumcall cluster status --watch`, або іншим терміналом
console-elevate-usage = введіть `elevate 15m ПРИЧИНА`: тривалість і причина потраплять у журнал аудиту
console-ends-in = через { $time }
console-ends-on-recovery = після відновлення
console-explain-usage = введіть `explain КОД` із кодом помилки
console-feed-local-node = локальний вузол
console-feed-log-in-elsewhere = увійдіть на іншій машині ({ $why })
console-feed-no-response = немає відповіді
console-feed-switched = { $silent } не відповів; запитано { $asked }
console-figure-agents-busy = зайняті
console-figure-critical = критично
console-figure-few-samples = мало даних
console-figure-last-known = останнє відоме: { $value }
console-figure-no-data = без даних
console-figure-ok = норма
console-figure-service-level = рівень обсл.
console-figure-warning = увага
console-header-term = терм { $term }
console-help-command-list = команди після `:` (Tab доповнює)
console-help-commands = Клавіші дій виконують команди CLI і спершу показують план; команду можна й набрати після `:`.
console-help-freshness = Табло і списки показують копію одного вузла; у заголовку вказано вузол і давність даних. На сторінках це вказано окремо.
console-help-global = скрізь
console-help-in-lists = у списках
console-help-in-plan = у плані команди
console-help-in-view = екран «{ $view }»
console-help-prompt = У рядку команд ↑ повертає попередні команди, а Tab веде до пропущеного аргументу; лапки діють, як в оболонці.
console-island-merged = { $calls ->
    [one] злиття: { $calls } дзвінок
    [few] злиття: { $calls } дзвінки
   *[other] злиття: { $calls } дзвінків
}
console-list-loading = список ще завантажується: спробуйте трохи згодом
console-load-at-site = { $count } у { $site }
console-load-via-site = звернення через { $site }: { $contacts }
console-load-with-agents = { $count } у роботі в { $site }
console-mark-limit = позначити можна щонайбільше рядків: { $count }
console-mark-range-too-long = рядок, позначений останнім, задалеко: відфільтруйте список, і * позначить його весь
console-mark-too-many = забагато рядків ({ $total }): залиште фільтром щонайбільше { $max }
console-marked-count = позначено: { $marked }
console-marked-earlier = позначено раніше: { $marked }
console-more-lines = ще рядків: { $below }, j
console-mouse-selects-rows = миша вибирає рядки; P — виділяти текст
console-mouse-selects-text = миша виділяє текст; P — вибирати рядки
console-move-ends = назад через { $time }
console-network-status = мережа, { $age } тому: { $line }
console-no-details = інших подробиць немає
console-no-drills = навчань ще не було: D у списку майданчиків (2) імітує відмову
console-no-earlier-command = до цього в сеансі команд не було
console-no-response = жоден вузол не відповідає вже { $time }: { $why }
console-no-role = без ролі
console-no-row-selected = спершу виберіть рядок
console-no-site-failure = немає даних про відмову { $site }
console-no-site-failure-cause = за добу жоден вузол не зафіксував відмови { $site }
console-no-site-failure-remedy = поточний стан: `quorumcall site show { $site }`
console-no-terminal-cause = стандартні ввід і вивід — не термінал
console-no-terminal-remedy = запустіть її в терміналі, через SSH — з `ssh -t`; у скриптах — `-o json`
console-node-entries-behind = { $lag ->
    [one] ще { $lag } запис
    [few] ще { $lag } записи
   *[other] ще { $lag } записів
}
console-node-not-seen = ще не на зв’язку
console-nothing-to-copy = нічого копіювати
console-open-details = докладніше
console-open-failed = консоль не відкрито
console-open-item = відкрити { $name }
console-open-waiting = хто чекає в { $queue }
console-opens-in-short = за { $count }{ $unit }
console-operation-command = команда { $number }
console-operation-move = перехід
console-outage-lasted = { $site }: простій { $lasted }
console-outage-ongoing = { $site } — { $state }: не працює вже { $lasts }
console-page-age = прочитано { $age } тому
console-permission-denied = немає права на перегляд: { $why }
console-phase-abort-hint = c — закінчити раніше
console-phase-aborted = достроково, { $by }: { $why }
console-phase-backlog-cleared = усіх обслужено
console-phase-before-console = ще до відкриття консолі
console-phase-bound-console = не пізніше, за даними консолі
console-phase-bound-nodes = не пізніше, за даними вузлів
console-phase-goal = ціль { $goals }
console-phase-leader-elsewhere = лідер деінде, розподіл тривав
console-phase-leader-gap = без лідера { $gap }
console-phase-leader-remark = лише якщо лідер був там
console-phase-longest-wait = найдовше в { $queue }: { $wait }
console-phase-lost = { $site } втрачено
console-phase-manual = вручну
console-phase-new-leader = новий лідер
console-phase-offers-withdrawn = { $count ->
    [one] { $count } пропозицію відкликано
    [few] { $count } пропозиції відкликано
   *[other] { $count } пропозицій відкликано
}
console-phase-report = звіт готовий
console-phase-report-hint = r — показати
console-phase-rerouted = дзвінки передано
console-phase-return-hint = r на екрані 2
console-phase-simulated = імітація, { $by }
console-phase-simulated-reason = імітація, { $by }: { $reason }
console-phase-stranded = { $count ->
    [one] { $count } звернення без шлюзу
    [few] { $count } звернення без шлюзу
   *[other] { $count } звернень без шлюзу
}
console-phase-unreachable = { $site } без зв’язку
console-plan-pending = це вже виконується: план з’явиться, щойно відповість кластер
console-prompt-empty = введіть команду або назву екрана
console-prompt-unavailable = запит неможливий
console-queue-closed-note = { $queue } закрито: { $newcomers }
console-queue-closed-progress = не приймає звернень
console-queue-opens-in = закрита, відкриється через { $left }
console-quit-confirm = виконуються команди: { $count }; розпочате триватиме, решту не буде зроблено; ще раз q — вийти
console-read-only = сеанс лише для читання: E — право на зміни
console-read-only-badge = лише читання
console-read-only-plan = сеанс лише для читання: E — запросити право виконати план
console-read-write = ЗМІНИ: ще { $left }
console-reason-too-long = { $why }: скоротіть причину
console-retrying = Спроби тривають; q — вихід.
console-row-gone = цього рядка в списку вже немає: курсор тепер на наступному
console-severity-critical = { $symbol } крит.
console-severity-shelved = { $symbol } відкладено
console-severity-warning = { $symbol } увага
console-shell-only-command = `{ $command }` — команда для оболонки: вийдіть з консолі або відкрийте інший термінал
console-show-full = повністю
console-single-cluster = ця консоль працює з одним кластером і посвідченням: для інших відкрийте ще одну
console-site-last-count = було { $count }
console-site-leader = лідер
console-sites-all-in-service = усі працюють
console-sites-link-down = канал між ними не працює
console-stdin-unavailable-cause = у консолі стандартний ввід недоступний
console-stdin-unavailable-remedy = вкажіть файл або виконайте команду поза консоллю
console-target-abandoned = до 5 %
console-target-agents-busy = до 85 %
console-target-longest-wait = до { $wait } у { $queue }
console-target-no-answer-rate = темп відповідей ще невідомий
console-target-service-level = не менш як { $target } %
console-target-waiting = до { $can_wait } за темпом відповідей
console-task-running = виконується: { $task }
console-tasks-running = виконується: { $count }
console-terminal-failed = консоль завершилася
console-terminal-failed-cause = помилка термінала: { $error }
console-terminal-failed-remedy = перезапустіть консоль; операції в кластері тривають
console-theme-usage = введіть `theme light`, `theme default` або `theme mono`
console-time-left = ще { $left }
console-timeline-no-snapshot = жоден вузол не має знімка за цей час
console-timeline-sites = майд.
console-title-drain = виведення { $site }
console-title-drill = навчання { $drill }
console-title-last-drill = останні навчання
console-title-outcome = результат команди { $number }
console-title-site-loss = відмова { $site }
console-token-progress = для вузла в { $site }
console-too-small = Розмір { $present }, потрібно { $needed }.
console-too-small-hint = Збільште вікно; q — вихід.
console-trace-applied = виконано
console-trace-not-applied = не виконано і вже не буде
console-trace-rejected = відхилено: { $why }
console-trace-result = з’ясувалося згодом: { $became }
console-unclosed-quote = лапки не закрито
console-wait-reason = чому чекають у { $queue }: { $why }
console-wait-reason-agents = оператори { $why }: { $agents }
console-wait-reason-available = вільні { $why }: { $agents }
console-wait-reason-count = { $why }: { $agents }
console-wait-reason-hint = Enter — деталі
console-wait-reason-no-agents = з тих, хто увійшов, цю чергу ніхто не обслуговує
console-wait-reason-stranded = шлюз відключено: місце в черзі збережено до відновлення
console-waiting-count = { $count ->
    [one] { $count } чекає
   *[other] { $count } чекають
}
console-wall-opens = відкр. { $when }
console-watch-not-allowed = приберіть --watch: екран оновлюється сам
console-welcome = Вперше тут?  `Tab`, стрілки: вибрати рядок  `Enter`: відкрити  `Esc`: назад
console-welcome-demo = Вперше тут?  `K`: збій майданчика  `Tab`: далі  `Enter`: відкрити
console-write-access-dropped = знову лише читання
console-write-access-expired = знову лише читання: час вийшов
console-write-access-granted = право на зміни надано; залишок часу видно в заголовку
console-write-access-idle = знову лише читання: 5 хвилин бездіяльності
console-yes-not-allowed = приберіть --yes: консоль завжди спершу показує план
event-action-rejected = { $what }: відхилено, { $code }
event-alarm-cleared = усунено: { $alarm }
event-contact-answered = { $contact }: відповіли через { $wait }
event-contact-callback = { $contact }: передзвонять
event-contact-closed = { $contact } завершено: { $how }
event-contact-moved = { $contact } переведено з { $from } до { $to }
event-contact-offered = { $contact } запропоновано з { $queue }
event-contact-orphaned = { $contact }: під час розмови зник оператор або шлюз
event-contact-queued = { $contact } чекає в { $queue }
event-contact-requeued = { $contact } знову чекає в { $queue }
event-contact-stranded = { $contact } без шлюзу
event-contact-transferred = { $contact } передано з { $from } до { $to }
event-conversation-ended = { $contact }: розмову завершено
event-drain-deadline = { $site }: строк виведення минув, розмов триває: { $live }
event-drill-aborted = навчання { $drill } перервано
event-drill-ended = навчання { $drill } завершено
event-drill-started = навчання { $drill } почалися: імітація відмови { $site }
event-feature-level = рівень функцій { $version }
event-leader-elected = лідер: вузол { $node }
event-leader-elected-after-gap = лідер: вузол { $node }, після { $gap } без лідера
event-node-joined = вузол { $node } тепер у кластері
event-node-lost = вузол { $node } втрачено разом із сеансами
event-node-removed = вузол { $node } вилучено
event-offer-ended = { $contact }: пропозиція закінчилася, { $how }
event-site-reachable = { $site } знову на зв’язку
event-site-returning = { $site } на зв’язку
event-site-suspect = { $site } не відповідає
key-open = відкрити

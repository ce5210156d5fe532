### The console.

console-age = { $age } назад
console-age-seconds = { $whole },{ $tenths } с
console-age-unknown = давность неизвестна
console-age-up-to = до { $age } назад
console-agents-not-ready = не готовы { $count }
console-agents-out-of-service = { $count } не в работе
console-agents-ready = готовы { $count }
console-agents-ringing = вызов { $count }
console-agents-talking = разговор { $count }
console-agents-talking-or-wrap-up = разговор/постобр. { $count }
console-agents-unreachable = без связи { $count }
console-agents-wrap-up = постобр. { $count }
console-alarm-count = { $count ->
    [one] { $count } тревога
    [few] { $count } тревоги
   *[other] { $count } тревог
}
console-alarm-count-more = { $count ->
    [one] ещё { $count } тревога
    [few] ещё { $count } тревоги
   *[other] ещё { $count } тревог
}
console-alarm-kind-unknown = неизвестный этой версии тип тревоги
console-alarm-no-owner = никто
console-alarm-not-acknowledged = не подтверждена
console-alarm-service-level = { $queue }: за { $within } ответили на { $level } % обращений, цель { $target } %
console-alarm-service-level-short = { $queue }: { $level } % за { $within }, цель { $target } %
console-alarm-shelved-for = отложено на { $left }
console-alarm-site-lost = { $site } потеряна { $time } назад: обращения туда не идут
console-alarm-site-lost-agents = { $site } потеряна { $time } назад: операторов без связи: { $count }
console-alarm-unserved = { $queue }: ждут: { $count }, операторов нет
console-alarms-no-leader = нет лидера: тревоги неизвестны
console-alarms-only-shelved = новых тревог нет, отложено { $count }
console-already-read-only = сеанс уже только для чтения
console-audit-read-failed = журнал аудита не прочитан: { $why }
console-banner-access-denied = НЕТ ПРАВ
console-banner-access-denied-detail = ПРАВО НА ПРОСМОТР ОТОЗВАНО: { $why }
console-banner-drill = УЧЕНИЯ { $drill }
console-banner-frozen = ЗАМОРОЖЕНО
console-banner-frozen-detail = ЗАМОРОЖЕНО: z — продолжить
console-banner-frozen-marking = ЗАМОРОЖЕНО, пока вы отмечаете: z — продолжить
console-banner-halted = узел { $node } ОСТАНОВИЛСЯ
console-banner-halted-detail = узел { $node } ОСТАНОВИЛСЯ: { $why }
console-banner-history = ИСТОРИЯ { $clock }, n — сейчас
console-banner-history-detail = ИСТОРИЯ: { $time }, { $ago } назад · n — вернуться
console-banner-island = АВТОНОМ. { $site }
console-banner-no-quorum = НЕТ КВОРУМА
console-banner-no-quorum-detail = НЕТ КВОРУМА: это данные узла { $node }
console-banner-no-response = НЕТ ОТВЕТА
console-banner-no-response-detail = НИ ОДИН УЗЕЛ НЕ ОТВЕЧАЕТ уже { $time }: { $why }
console-banner-phases-hint = f: этапы
console-banner-site-only = ТОЛЬКО { $site }
console-banner-site-only-detail = ТОЛЬКО { $site }: площадка изолирована, автономный режим
console-banner-stale = УСТАРЕЛО
console-banner-stale-detail = УСТАРЕЛО: нет обновлений от узла { $node }
console-banner-unknown-outcome = РЕЗУЛЬТАТ НЕИЗВЕСТЕН: v
console-banner-unknown-outcome-detail = НЕИЗВЕСТНО, выполнено ли: { $line } (v)
console-banner-unserved = НЕТ ОПЕРАТОРОВ: { $queue }
console-cannot-undo = это необратимо
console-chart-service-level = уровень обслуживания за 8 часов; линия — цель
console-clear-filter = все строки
console-closed = консоль закрыта
console-column-not-sortable = по этому столбцу список не сортируется
console-command-crashed = сбой команды; результат неизвестен
console-command-crashed-cause = внутренняя ошибка
console-command-crashed-remedy = перед повтором проверьте журнал аудита (8); сообщите об ошибке
console-command-done = выполнено: { $line }
console-command-invalid = неверная команда; ничего не изменено
console-command-invalid-remedy = все команды показывает `?`
console-command-not-started = команда не запущена; ничего не изменено
console-command-running = продолжается; новые сообщения появятся здесь
console-completion-view = экран
console-connecting = подключение …
console-copied-lines = скопировано, если терминал это разрешает; строк: { $lines }
console-copied-text = скопировано, если терминал это разрешает: { $text }
console-count-of-total = { $some } из { $all }
console-demo-killing = остановка площадки лидера…
console-demo-partitioning = изоляция площадки лидера…
console-demo-site-still-down = { $site } ещё не работает
console-dialog-cancel = отмена
console-dialog-continue = дальше
console-dialog-default-no = y — да; иначе нет
console-dialog-latin-layout = переключитесь на латиницу: y или n
console-dialog-scroll = строк выше { $from }, ниже { $below }: ↑ и ↓
console-dialog-too-long = лишних байтов: { $surplus } — сократите текст
console-drain-deadline = срок через { $time }
console-drain-expired = действует бессрочно
console-drain-expires = ещё { $time }
console-drain-phase-leader = лидер перенесён
console-drain-phase-no-new-calls = { $site }: новых нет
console-drain-phase-no-offers = предложений нет
console-drain-phase-remaining = осталось { $engaged } (обращения и предложения)
console-drain-phase-requeue = затем предложения — в очередь
console-drain-progress = { $count ->
    [one] осталось { $engaged }, ждёт { $count }
   *[other] осталось { $engaged }, ждут { $count }
}
console-drill-abort-limit = { $limit } — конец учений
console-drill-deviations = { $count ->
    [one] { $count } отклонение в { $site }
   *[other] { $count } отклонений в { $site }
}
console-drill-finished = учения завершены без отклонений
console-drill-finished-deviations = { $count ->
    [one] учения завершены, { $count } отклонение: { $told }
    [few] учения завершены, { $count } отклонения: { $told }
   *[other] учения завершены, { $count } отклонений: { $told }
}
console-drill-objective = цель: { $text }
console-drill-passed = { $site }: без отклонений
console-drill-service-level = уровень обсл. { $level }
console-drill-site-down = { $site }: имитация отказа
console-drill-site-recovering = { $site } возвращается
console-drill-summary = УЧЕНИЯ { $what }: { $progress }, конец — { $ends }
console-drill-waiting = ждут: { $waiting }, дольше всех { $wait }
console-dumb-terminal-cause = терминал не поддерживается: TERM — `dumb`
console-dumb-terminal-remedy = используйте командную строку, например `quorumcall cluster status --watch`, или другой терминал
console-elevate-usage = введите `elevate 15m ПРИЧИНА`: срок и причина попадут в журнал аудита
console-ends-in = через { $time }
console-ends-on-recovery = после восстановления
console-explain-usage = введите `explain КОД` с кодом ошибки
console-feed-local-node = локальный узел
console-feed-log-in-elsewhere = войдите на другой машине ({ $why })
console-feed-no-response = нет ответа
console-feed-switched = { $silent } не ответил; опрошен { $asked }
console-figure-agents-busy = заняты
console-figure-critical = критично
console-figure-few-samples = мало данных
console-figure-last-known = последнее известное: { $value }
console-figure-no-data = нет данных
console-figure-ok = норма
console-figure-service-level = уровень обсл.
console-figure-warning = внимание
console-header-term = терм { $term }
console-help-command-list = команды после `:` (Tab дополняет)
console-help-commands = Клавиши действий выполняют команды CLI, сначала показав план; команду можно и набрать после `:`.
console-help-freshness = Табло и списки показывают копию одного узла; в заголовке указаны узел и давность данных. На страницах это указано отдельно.
console-help-global = везде
console-help-in-lists = в списках
console-help-in-plan = в плане команды
console-help-in-view = экран «{ $view }»
console-help-prompt = В строке команд ↑ возвращает прошлые команды, а Tab ведёт к недостающему аргументу; кавычки действуют, как в оболочке.
console-island-merged = { $calls ->
    [one] слияние: { $calls } звонок
    [few] слияние: { $calls } звонка
   *[other] слияние: { $calls } звонков
}
console-list-loading = список ещё загружается: попробуйте чуть позже
console-load-at-site = { $count } в { $site }
console-load-via-site = обращения через { $site }: { $contacts }
console-load-with-agents = { $count } в работе в { $site }
console-mark-limit = можно отметить строк: не более { $count }
console-mark-range-too-long = строка, отмеченная последней, слишком далеко: отфильтруйте список, и * отметит его весь
console-mark-too-many = слишком много строк ({ $total }): оставьте фильтром не более { $max }
console-marked-count = отмечено: { $marked }
console-marked-earlier = отмечено раньше: { $marked }
console-more-lines = ещё строк: { $below }, j
console-mouse-selects-rows = мышь выбирает строки; P — выделять текст
console-mouse-selects-text = мышь выделяет текст; P — выбирать строки
console-move-ends = обратно через { $time }
console-network-status = сеть, { $age } назад: { $line }
console-no-details = других подробностей нет
console-no-drills = учений ещё не было: D в списке площадок (2) имитирует отказ
console-no-earlier-command = до этого в сеансе команд не было
console-no-response = ни один узел не отвечает уже { $time }: { $why }
console-no-role = без роли
console-no-row-selected = сначала выберите строку
console-no-site-failure = нет данных об отказе { $site }
console-no-site-failure-cause = за сутки ни один узел не зафиксировал отказа { $site }
console-no-site-failure-remedy = текущее состояние: `quorumcall site show { $site }`
console-no-terminal-cause = стандартные ввод и вывод — не терминал
console-no-terminal-remedy = запустите её в терминале, через SSH — с `ssh -t`; в скриптах — `-o json`
console-node-entries-behind = { $lag ->
    [one] ещё { $lag } запись
    [few] ещё { $lag } записи
   *[other] ещё { $lag } записей
}
console-node-not-seen = ещё не на связи
console-nothing-to-copy = копировать пока нечего
console-open-details = подробнее
console-open-failed = консоль не открыта
console-open-item = открыть { $name }
console-open-waiting = кто ждёт в { $queue }
console-opens-in-short = +{ $count }{ $unit }
console-operation-command = команда { $number }
console-operation-move = перевод
console-outage-lasted = { $site }: простой { $lasted }
console-outage-ongoing = { $site } — { $state }: не работает уже { $lasts }
console-page-age = прочитано { $age } назад
console-permission-denied = нет права на просмотр: { $why }
console-phase-abort-hint = c — закончить раньше
console-phase-aborted = досрочно, { $by }: { $why }
console-phase-backlog-cleared = все обслужены
console-phase-before-console = ещё до открытия консоли
console-phase-bound-console = не позже, по данным консоли
console-phase-bound-nodes = не позже, по данным узлов
console-phase-goal = цель { $goals }
console-phase-leader-elsewhere = лидер вне площадки, без простоя
console-phase-leader-gap = без лидера { $gap }
console-phase-leader-remark = только если лидер был там
console-phase-longest-wait = дольше всех в { $queue }: { $wait }
console-phase-lost = { $site } потеряна
console-phase-manual = вручную
console-phase-new-leader = новый лидер
console-phase-offers-withdrawn = { $count ->
    [one] { $count } предложение отозвано
    [few] { $count } предложения отозваны
   *[other] { $count } предложений отозвано
}
console-phase-report = отчёт готов
console-phase-report-hint = r — показать
console-phase-rerouted = звонки переданы
console-phase-return-hint = r на экране 2
console-phase-simulated = имитация, { $by }
console-phase-simulated-reason = имитация, { $by }: { $reason }
console-phase-stranded = { $count ->
    [one] { $count } обращение без шлюза
    [few] { $count } обращения без шлюза
   *[other] { $count } обращений без шлюза
}
console-phase-unreachable = { $site } без связи
console-plan-pending = это уже выполняется: план появится, как только ответит кластер
console-prompt-empty = введите команду или название экрана
console-prompt-unavailable = запрос невозможен
console-queue-closed-note = { $queue } закрыта: { $newcomers }
console-queue-closed-progress = не принимает обращения
console-queue-opens-in = закрыта, откроется через { $left }
console-quit-confirm = выполняются команды: { $count }; начатое продолжится, остальное сделано не будет; ещё раз q — выйти
console-read-only = сеанс только для чтения: E — право на изменения
console-read-only-badge = только чтение
console-read-only-plan = сеанс только для чтения: E — запросить право выполнить план
console-read-write = ИЗМЕНЕНИЯ: { $left }
console-reason-too-long = { $why }: сократите причину
console-retrying = Попытки продолжаются; q — выход.
console-row-gone = этой строки в списке уже нет: курсор теперь на следующей
console-severity-critical = { $symbol } крит.
console-severity-shelved = { $symbol } отложено
console-severity-warning = { $symbol } внимание
console-shell-only-command = `{ $command }` — команда для оболочки: выйдите из консоли или откройте другой терминал
console-show-full = целиком
console-single-cluster = эта консоль работает с одним кластером и удостоверением: для других откройте ещё одну
console-site-last-count = было { $count }
console-site-leader = лидер
console-sites-all-in-service = все работают
console-sites-link-down = канал между ними не работает
console-stdin-unavailable-cause = в консоли стандартный ввод недоступен
console-stdin-unavailable-remedy = укажите файл или выполните команду вне консоли
console-target-abandoned = до 5 %
console-target-agents-busy = до 85 %
console-target-longest-wait = до { $wait } в { $queue }
console-target-no-answer-rate = темп ответов пока неизвестен
console-target-service-level = не меньше { $target } %
console-target-waiting = до { $can_wait } по темпу ответов
console-task-running = выполняется: { $task }
console-tasks-running = выполняется: { $count }
console-terminal-failed = консоль завершилась
console-terminal-failed-cause = ошибка терминала: { $error }
console-terminal-failed-remedy = перезапустите консоль; операции в кластере не прерваны
console-theme-usage = введите `theme light`, `theme default` или `theme mono`
console-time-left = ещё { $left }
console-timeline-no-snapshot = ни на одном узле нет снимка за это время
console-timeline-sites = площадки
console-title-drain = вывод { $site }
console-title-drill = учения { $drill }
console-title-last-drill = последние учения
console-title-outcome = результат команды { $number }
console-title-site-loss = отказ { $site }
console-token-progress = для узла в { $site }
console-too-small = Размер { $present }, нужно { $needed }.
console-too-small-hint = Увеличьте окно; q — выход.
console-trace-applied = выполнено
console-trace-not-applied = не выполнено и уже не будет
console-trace-rejected = отклонено: { $why }
console-trace-result = выяснилось позже: { $became }
console-unclosed-quote = кавычки не закрыты
console-wait-reason = почему ждут в { $queue }: { $why }
console-wait-reason-agents = операторы { $why }: { $agents }
console-wait-reason-available = свободные { $why }: { $agents }
console-wait-reason-count = { $why }: { $agents }
console-wait-reason-hint = Enter — детали
console-wait-reason-no-agents = из вошедших эту очередь никто не обслуживает
console-wait-reason-stranded = шлюз отключён: место в очереди сохранено до восстановления
console-waiting-count = { $count ->
    [one] { $count } ждёт
   *[other] { $count } ждут
}
console-wall-opens = откр. { $when }
console-watch-not-allowed = уберите --watch: экран обновляется сам
console-welcome = Впервые здесь?  `Tab`, стрелки: выбрать строку  `Enter`: открыть  `Esc`: назад
console-welcome-demo = Впервые здесь?  `K`: отказ площадки  `Tab`: дальше  `Enter`: открыть
console-write-access-dropped = снова только чтение
console-write-access-expired = снова только чтение: время вышло
console-write-access-granted = право на изменения выдано; остаток времени показан в заголовке
console-write-access-idle = снова только чтение: 5 минут бездействия
console-yes-not-allowed = уберите --yes: консоль всегда сначала показывает план
event-action-rejected = { $what }: отклонено, { $code }
event-alarm-cleared = снята: { $alarm }
event-contact-answered = { $contact }: ответили через { $wait }
event-contact-callback = { $contact }: перезвонят
event-contact-closed = { $contact } завершено: { $how }
event-contact-moved = { $contact } переведено из { $from } в { $to }
event-contact-offered = { $contact } предложено из { $queue }
event-contact-orphaned = { $contact }: во время разговора пропал оператор или шлюз
event-contact-queued = { $contact } ждёт в { $queue }
event-contact-requeued = { $contact } снова ждёт в { $queue }
event-contact-stranded = { $contact } без шлюза
event-contact-transferred = { $contact } передано из { $from } в { $to }
event-conversation-ended = { $contact }: разговор завершён
event-drain-deadline = { $site }: срок вывода истёк, разговоров продолжается: { $live }
event-drill-aborted = учения { $drill } прерваны
event-drill-ended = учения { $drill } завершены
event-drill-started = учения { $drill } начались: имитация отказа { $site }
event-feature-level = уровень функций { $version }
event-leader-elected = лидер: узел { $node }
event-leader-elected-after-gap = лидер: узел { $node }, после { $gap } без лидера
event-node-joined = узел { $node } теперь в кластере
event-node-lost = узел { $node } потерян вместе с сеансами
event-node-removed = узел { $node } удалён
event-offer-ended = { $contact }: предложение закончилось, { $how }
event-site-reachable = { $site } снова на связи
event-site-returning = { $site } на связи
event-site-suspect = { $site } не отвечает
key-open = открыть

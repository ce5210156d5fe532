### The console.

console-age = { $age } old
console-age-seconds = { $whole }.{ $tenths } s
console-age-unknown = age unknown
console-age-up-to = up to { $age } old
console-agents-not-ready = { $count } not ready
console-agents-out-of-service = { $count } out of service
console-agents-ready = { $count } ready
console-agents-ringing = { $count } ringing
console-agents-talking = { $count } talking
console-agents-talking-or-wrap-up = { $count } talking or wrap-up
console-agents-unreachable = { $count } unreachable
console-agents-wrap-up = { $count } wrap-up
console-alarm-count = { $count ->
    [one] { $count } alarm
   *[other] { $count } alarms
}
console-alarm-count-more = { $count ->
    [one] { $count } more alarm
   *[other] { $count } more alarms
}
console-alarm-kind-unknown = this release does not know such alarms
console-alarm-no-owner = nobody
console-alarm-not-acknowledged = nobody has it yet
console-alarm-service-level = { $queue }: { $level } % answered within { $within }, target { $target } %
console-alarm-service-level-short = { $queue }: { $level } % in { $within }, target { $target } %
console-alarm-shelved-for = shelved for { $left }
console-alarm-site-lost = { $site } was lost { $time } ago: nobody is offered anything there
console-alarm-site-lost-agents = { $count ->
    [one] { $site } was lost { $time } ago: { $count } agent there is unreachable
   *[other] { $site } was lost { $time } ago: { $count } agents there are unreachable
}
console-alarm-unserved = { $queue }: { $count } waiting, and nobody is there
console-alarms-no-leader = there are no alarms without a leader
console-alarms-only-shelved = no open alarms, { $count } shelved
console-already-read-only = this session is read-only already
console-audit-read-failed = the audit trail is not read: { $why }
console-banner-access-denied = NOT PERMITTED
console-banner-access-denied-detail = YOU MAY NOT LOOK ANY MORE: { $why }
console-banner-drill = DRILL { $drill }
console-banner-frozen = FROZEN
console-banner-frozen-detail = FROZEN: z resumes
console-banner-frozen-marking = FROZEN while you mark: z resumes
console-banner-halted = node { $node } HAS STOPPED
console-banner-halted-detail = node { $node } HAS STOPPED: { $why }
console-banner-history = PAST { $clock }, n: now
console-banner-history-detail = THE PAST: { $time }, { $ago } ago · n: back to now
console-banner-island = ISLAND { $site }
console-banner-no-quorum = NO QUORUM
console-banner-no-quorum-detail = NO QUORUM: this is what node { $node } has
console-banner-no-response = NO ANSWER
console-banner-no-response-detail = NO NODE ANSWERS for { $time }: { $why }
console-banner-phases-hint = f: its phases
console-banner-site-only = ONLY { $site }
console-banner-site-only-detail = ONLY { $site }: it is cut off, and serves its own callers alone
console-banner-stale = OLD
console-banner-stale-detail = OLD: node { $node } says nothing new
console-banner-unknown-outcome = UNKNOWN OUTCOME: v
console-banner-unknown-outcome-detail = NOBODY KNOWS whether it was done: { $line } (v)
console-banner-unserved = NOBODY SERVES { $queue }
console-cannot-undo = nothing takes that back
console-chart-service-level = answered in time in the last 8 hours, with the target as a line
console-clear-filter = all rows
console-closed = the console is closed
console-column-not-sortable = the list cannot be sorted by this column
console-command-crashed = the command broke off, and nobody knows whether it was carried out
console-command-crashed-cause = this program has a bug
console-command-crashed-remedy = look at the audit trail (8) before you repeat it, and report this
console-command-done = done: { $line }
console-command-invalid = nothing was done: the line is not understood
console-command-invalid-remedy = `?` shows every command
console-command-not-started = the command was not begun; nothing was changed
console-command-running = it goes on; what it says comes here
console-completion-view = a view
console-connecting = asking the cluster …
console-copied-lines = { $lines ->
    [one] copied, if this terminal lets programs do that: { $lines } line
   *[other] copied, if this terminal lets programs do that: { $lines } lines
}
console-copied-text = copied, if this terminal lets programs do that: { $text }
console-count-of-total = { $some } of { $all }
console-demo-killing = the leader's city is being killed …
console-demo-partitioning = the leader's city is being cut off …
console-demo-site-still-down = { $site } is still out
console-dialog-cancel = does nothing
console-dialog-continue = continues
console-dialog-default-no = no, unless you press y
console-dialog-latin-layout = switch to Latin letters: y or n
console-dialog-scroll = { $from ->
    [one] { $from } line above, { $below } below: up and down
   *[other] { $from } lines above, { $below } below: up and down
}
console-dialog-too-long = { $surplus ->
    [one] too long by { $surplus } byte: use fewer words
   *[other] too long by { $surplus } bytes: use fewer words
}
console-drain-deadline = deadline in { $time }
console-drain-expired = expired: cordon stays
console-drain-expires = cordon lifts in { $time }
console-drain-phase-leader = another city leads
console-drain-phase-no-new-calls = { $site } gets no new calls
console-drain-phase-no-offers = no calls ring there
console-drain-phase-remaining = { $engaged ->
    [one] { $engaged } contact or offer left there
   *[other] { $engaged } contacts and offers left there
}
console-drain-phase-requeue = then offers go back to their places
console-drain-progress = { $waiting ->
    [one] { $engaged } left there, { $waiting } waits
   *[other] { $engaged } left there, { $waiting } wait
}
console-drill-abort-limit = { $limit } ends the drill
console-drill-deviations = { $count ->
    [one] { $count } deviation in { $site }
   *[other] { $count } deviations in { $site }
}
console-drill-finished = the drill is over, and went as it should
console-drill-finished-deviations = { $count ->
    [one] the drill is over, with { $count } deviation: { $told }
   *[other] the drill is over, with { $count } deviations: { $told }
}
console-drill-objective = objective: { $text }
console-drill-passed = { $site }: went as it should
console-drill-service-level = answered in time { $level }
console-drill-site-down = { $site } is lost on purpose
console-drill-site-recovering = { $site } comes back
console-drill-summary = DRILL { $what }: { $progress }, ends { $ends }
console-drill-waiting = { $waiting ->
    [one] { $waiting } waits, longest { $wait }
   *[other] { $waiting } wait, longest { $wait }
}
console-dumb-terminal-cause = this terminal cannot draw: TERM is `dumb`
console-dumb-terminal-remedy = use the command line, such as `quorumcall cluster status --watch`, or another terminal
console-elevate-usage = write `elevate 15m REASON`: for how long, and why; the audit trail keeps it
console-ends-in = in { $time }
console-ends-on-recovery = when the city serves
console-explain-usage = write `explain CODE`, with a code that an error shows
console-feed-local-node = the node of this machine
console-feed-log-in-elsewhere = log in at another machine ({ $why })
console-feed-no-response = no answer
console-feed-switched = { $silent } was silent, so { $asked } was asked
console-figure-agents-busy = agents busy
console-figure-critical = act
console-figure-few-samples = too few yet
console-figure-last-known = last known: { $value }
console-figure-ok = well
console-figure-service-level = service level
console-figure-warning = look
console-header-term = term { $term }
console-help-command-list = commands, after `:` (Tab completes)
console-help-commands = What a key does is a line of the command line. It shows its plan first, and can be written after `:`, too.
console-help-freshness = Boards and lists come from one node's copy; the header says whose, and how old it is. Pages say it themselves.
console-help-global = anywhere
console-help-in-lists = in lists
console-help-in-plan = in the plan of a command
console-help-in-view = in { $view }
console-help-prompt = In the line of commands, Up brings back those that were typed, and Tab goes on to what is missing; quotes work as in a shell.
console-island-merged = { $calls ->
    [one] handed back { $calls } call
   *[other] handed back { $calls } calls
}
console-list-loading = the list is not there yet: press the key when you see it
console-load-at-site = { $count } in { $site }
console-load-via-site = contacts via { $site }: { $contacts }
console-load-with-agents = { $count } with agents in { $site }
console-mark-limit = at most { $count } rows can be marked
console-mark-range-too-long = the row that was marked last is too far away: filter the list, and * marks all of it
console-mark-too-many = { $total } rows are too many to be marked: filter them to { $max }
console-marked-count = { $marked } marked
console-marked-earlier = { $marked } marked before
console-more-lines = { $below ->
    [one] { $below } more line: j
   *[other] { $below } more lines: j
}
console-mouse-selects-rows = the mouse chooses rows; P leaves it to the terminal
console-mouse-selects-text = the mouse selects text, as elsewhere; P takes it back
console-move-ends = back in { $time }
console-network-status = network, { $age } ago: { $line }
console-no-details = the row says all that is known
console-no-drills = there was no drill yet: D in cities (2) rehearses the loss of one
console-no-earlier-command = no command was carried out in this session before that
console-no-response = no node answers for { $time }: { $why }
console-no-role = without a role
console-no-row-selected = no row is selected: choose one, if there is any
console-no-site-failure = nothing is known of a loss of { $site }
console-no-site-failure-cause = no node has kept that { $site } was lost within a day
console-no-site-failure-remedy = `quorumcall site show { $site }` shows how it is now
console-no-terminal-cause = standard input and output are no terminal
console-no-terminal-remedy = start it in a terminal, over SSH with `ssh -t`; programs use `-o json`
console-node-entries-behind = { $lag } entries behind
console-node-not-seen = not heard of yet
console-nothing-to-copy = nothing is there yet
console-open-details = what it is about
console-open-failed = the console was not opened
console-open-item = open { $name }
console-open-waiting = who waits in { $queue }
console-opens-in-short = in { $count }{ $unit }
console-operation-command = command { $number }
console-operation-move = move
console-outage-lasted = { $site } was not in service for { $lasted }
console-outage-ongoing = { $site } is { $state }: not in service for { $lasts }
console-page-age = read { $age } ago
console-permission-denied = you may not look at it: { $why }
console-phase-abort-hint = c ends it before
console-phase-aborted = ended early by { $by }: { $why }
console-phase-backlog-cleared = all who waited are served
console-phase-before-console = before this console looked
console-phase-bound-console = at the latest, as seen from here
console-phase-bound-nodes = at the latest, as nodes noted it
console-phase-goal = goal: { $goals }
console-phase-leader-elsewhere = another city led: offers went on
console-phase-leader-gap = nobody led for { $gap }
console-phase-leader-remark = only if the leader was there
console-phase-longest-wait = the first in { $queue }: { $wait }
console-phase-lost = { $site } counts as lost
console-phase-manual = by hand
console-phase-new-leader = another leader
console-phase-offers-withdrawn = { $count ->
    [one] { $count } offer taken back
   *[other] { $count } offers taken back
}
console-phase-report = the report is complete
console-phase-report-hint = r shows it
console-phase-rerouted = its calls ring elsewhere
console-phase-return-hint = r in cities (2)
console-phase-simulated = on purpose, by { $by }
console-phase-simulated-reason = on purpose, by { $by }: { $reason }
console-phase-stranded = { $count ->
    [one] { $count } contact without front end
   *[other] { $count } contacts without front end
}
console-phase-unreachable = { $site } is not heard of
console-plan-pending = that is under way already: its plan comes as soon as the cluster answers
console-prompt-empty = write a command, or the name of a view
console-prompt-unavailable = nobody is asked
console-queue-closed-note = { $queue } is closed: { $newcomers }
console-queue-closed-progress = takes no new contacts
console-queue-opens-in = closed, opens in { $left }
console-quit-confirm = { $count } under way: what has begun continues, the rest is not done; q again leaves
console-read-only = this session is read-only: E asks for the right to change something
console-read-only-badge = read-only
console-read-only-plan = this session is read-only: E asks for the right to carry out this plan
console-read-write = MAY CHANGE { $left }
console-reason-too-long = { $why }: say why in fewer words
console-retrying = It is tried again and again; q leaves.
console-row-gone = that row has left the list: the cursor is on the next one now
console-severity-critical = { $symbol } act
console-severity-shelved = { $symbol } shelved
console-severity-warning = { $symbol } look
console-shell-only-command = `{ $command }` is for the shell: leave the console, or use another terminal
console-show-full = in full
console-single-cluster = this console speaks to one cluster, as one person: open another one for others
console-site-last-count = was { $count }
console-site-leader = leads
console-sites-all-in-service = all in service
console-sites-link-down = a line between them is broken
console-stdin-unavailable-cause = in the console, standard input is your keyboard
console-stdin-unavailable-remedy = name a file, or run the command outside the console
console-target-abandoned = at most 5 %
console-target-agents-busy = at most 85 %
console-target-longest-wait = at most { $wait } in { $queue }
console-target-no-answer-rate = no rate of answers yet
console-target-service-level = at least { $target } %
console-target-waiting = at most { $can_wait }, by the rate of answers
console-task-running = under way: { $task }
console-tasks-running = { $count } under way
console-terminal-failed = the console ended
console-terminal-failed-cause = the terminal does not work: { $error }
console-terminal-failed-remedy = start it again; what you started continues in the cluster
console-theme-usage = write `theme light`, `theme default` or `theme mono`
console-time-left = in { $left }
console-timeline-no-snapshot = no node has kept what was to be seen then
console-title-drain = the drain of { $site }
console-title-drill = drill { $drill }
console-title-last-drill = the last drill
console-title-outcome = outcome of command { $number }
console-title-site-loss = loss of { $site }
console-token-progress = a node may join at { $site }
console-too-small = { $needed } cells are needed, there are { $present }.
console-too-small-hint = Keys are off until then; q leaves.
console-trace-applied = it was carried out
console-trace-not-applied = it was not carried out, and will not be
console-trace-rejected = it was refused: { $why }
console-trace-result = looked up since: { $became }
console-unclosed-quote = a quote is not closed
console-wait-reason = why { $queue } waits: { $why }
console-wait-reason-agents = { $agents ->
    [one] { $agents } agent { $why }
   *[other] { $agents } agents { $why }
}
console-wait-reason-available = { $agents } free { $why }
console-wait-reason-count = { $agents } { $why }
console-wait-reason-hint = Enter explains it
console-wait-reason-no-agents = nobody who is logged in serves this queue
console-wait-reason-stranded = its front end is gone: it keeps its place until that is back
console-waiting-count = { $waiting ->
    [one] { $waiting } waits
   *[other] { $waiting } wait
}
console-wall-opens = opens { $when }
console-watch-not-allowed = leave --watch out: what is looked at is read again by itself
console-welcome = New here?  `Tab` and arrows: choose a row  `Enter`: open it  `Esc`: back
console-welcome-demo = New here?  `K`: lose a city  `Tab`: next list  `Enter`: open it
console-write-access-dropped = read-only again
console-write-access-expired = read-only again: the time is over
console-write-access-granted = you may change something now; the header says for how long
console-write-access-idle = read-only again: nobody touched a key for 5 minutes
console-yes-not-allowed = leave --yes out: it is for scripts, and here the plan comes first
event-action-rejected = { $what }: refused, { $code }
event-alarm-cleared = over: { $alarm }
event-contact-answered = { $contact } is answered after { $wait }
event-contact-callback = { $contact } will be called back
event-contact-closed = { $contact } is over: { $how }
event-contact-moved = { $contact } goes from { $from } to { $to }
event-contact-offered = { $contact } is offered, from { $queue }
event-contact-orphaned = { $contact } has lost its agent or front end while they talked
event-contact-queued = { $contact } waits in { $queue }
event-contact-requeued = { $contact } waits again in { $queue }
event-contact-stranded = { $contact } has lost its front end
event-contact-transferred = { $contact } is passed on from { $from } to { $to }
event-conversation-ended = { $contact } the conversation is over
event-drain-deadline = { $site ->
    [one] { $site }: the deadline of its drain, { $live } goes on
   *[other] { $site }: the deadline of its drain, { $live } go on
}
event-drill-aborted = drill { $drill } was ended before its time
event-drill-ended = drill { $drill } is over
event-drill-started = drill { $drill } began: { $site } is lost on purpose
event-feature-level = version { $version } of the rules
event-leader-elected = node { $node } leads
event-leader-elected-after-gap = node { $node } leads, after { $gap } without a leader
event-node-joined = node { $node } is a member
event-node-lost = node { $node } is lost, with its sessions
event-node-removed = node { $node } was removed
event-offer-ended = { $contact } the offer ended: { $how }
event-site-reachable = { $site } answers again
event-site-returning = { $site } is back
event-site-suspect = { $site } does not answer
key-open = open

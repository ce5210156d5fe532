### The console.

console-age-seconds = { $whole }.{ $tenths }s
console-agents-available = { $count } available
console-agents-busy = { $count } busy
console-agents-logged-in = { $count } logged in
console-agents-not-ready = { $count } not ready
console-agents-out-of-service = { $count } out of service
console-agents-ringing = { $count } ringing
console-agents-talking = { $count } talking
console-agents-talking-or-wrap-up = { $count } talking or wrap-up
console-agents-unreachable = { $count } unreachable
console-agents-wrap-up = { $count } wrap-up
console-alarm-acked-by = acked by { $by }
console-alarm-kind-unknown = alarm type unknown to this release
console-alarm-no-owner = nobody
console-alarm-not-acknowledged = not acknowledged
console-alarm-service-level = { $queue }: { $level } % answered within { $within }, target { $target } %
console-alarm-service-level-short = { $queue }: { $level } % in { $within }, target { $target } %
console-alarm-shelved-for = shelved for { $left }
console-alarm-site-beyond-island = { $site } is unreachable from this island: its state is unknown
console-alarm-site-failed-over = { $site } went down { $time } ago: routing has failed over to { $sites }
console-alarm-site-lost = { $site } went down { $time } ago: no contacts are routed there
console-alarm-site-lost-agents = { $count ->
    [one] { $site } went down { $time } ago: { $count } agent is unreachable
   *[other] { $site } went down { $time } ago: { $count } agents are unreachable
}
console-alarm-unserved = { $queue }: { $count } waiting, no agents on duty
console-already-read-only = this session is already read-only
console-audit-read-failed = cannot read the audit log: { $why }
console-banner-access-denied = ACCESS DENIED
console-banner-access-denied-detail = READ ACCESS REVOKED: { $why }
console-banner-drill = DRILL { $drill }
console-banner-frozen = FROZEN
console-banner-frozen-detail = FROZEN: z resumes
console-banner-frozen-marking = FROZEN while marking: z resumes
console-banner-halted = node { $node } HALTED
console-banner-halted-detail = node { $node } HALTED: { $why }
console-banner-history = AS OF { $clock }, n: now
console-banner-history-detail = HISTORY: { $time }, { $ago } ago · n: back to live
console-banner-history-no-quorum = NO QUORUM at this time: showing the state at { $clock }
console-banner-island = ISLAND { $site }
console-banner-no-quorum = NO QUORUM
console-banner-no-quorum-detail = NO QUORUM: showing node { $node }'s data
console-banner-no-response = NO RESPONSE
console-banner-no-response-detail = NO RESPONSE for { $time }: { $why }
console-banner-phases-hint = f: phases
console-banner-site-only = { $site } ONLY
console-banner-site-only-detail = { $site } ONLY: partitioned, serving its own callers in island mode
console-banner-stale = STALE
console-banner-stale-detail = STALE: no updates from node { $node }
console-banner-unknown-outcome = OUTCOME UNKNOWN: v
console-banner-unknown-outcome-detail = OUTCOME UNKNOWN: { $line } (v for details)
console-banner-unserved = NO AGENTS FOR { $queue }
console-cannot-undo = this cannot be undone
console-chart-last-minutes = last { $minutes } min
console-chart-offered = offered
console-chart-per-minute = { $count }/min
console-chart-target = target
console-chart-waiting = waiting
console-clear-filter = all rows
console-closed = the console is closed
console-column-abandoned = ABAND
console-column-home = HOME
console-column-not-sortable = the list cannot be sorted by this column
console-command-crashed = the command crashed; its outcome is unknown
console-command-crashed-cause = internal error (a bug)
console-command-crashed-remedy = check the audit log (8) before retrying, and report this bug
console-command-done = done: { $line }
console-command-invalid = invalid command; nothing was changed
console-command-invalid-remedy = press `?` to list commands
console-command-not-started = the command did not start; nothing was changed
console-command-running = still running; output appears here
console-completion-view = a view
console-connecting = connecting …
console-contact-count = { $count ->
    [one] { $count } contact
   *[other] { $count } contacts
}
console-copied-lines = { $lines ->
    [one] copied { $lines } line, if the terminal allows it
   *[other] copied { $lines } lines, if the terminal allows it
}
console-copied-text = copied, if the terminal allows it: { $text }
console-count-of-total = { $some } of { $all }
console-demo-killing = killing the leader's site …
console-demo-partitioning = partitioning the leader's site …
console-demo-site-still-down = { $site } is still down
console-demo-suggestion = Press K to kill a site and watch it fail over, or B for a surge
console-dialog-cancel = cancel
console-dialog-continue = continue
console-dialog-default-no = [y/N]
console-dialog-edit = edit
console-dialog-latin-layout = use a Latin layout: y or n
console-dialog-reason = Reason
console-dialog-scroll = { $from ->
    [one] { $from } line above, { $below } below: Up/Down
   *[other] { $from } lines above, { $below } below: Up/Down
}
console-dialog-too-long = { $surplus ->
    [one] { $surplus } byte too long: shorten the text
   *[other] { $surplus } bytes too long: shorten the text
}
console-drain-deadline = deadline in { $time }
console-drain-expired = expired, still applies
console-drain-expires = expires in { $time }
console-drain-phase-leader = leader elsewhere
console-drain-phase-no-new-calls = { $site } gets no new calls
console-drain-phase-no-offers = no pending offers
console-drain-phase-remaining = { $engaged ->
    [one] { $engaged } contact or offer left
   *[other] { $engaged } contacts and offers left
}
console-drain-phase-requeue = offers are then requeued
console-drain-progress = { $engaged } active, { $count } waiting
console-drill-abort-limit = drill aborts at { $limit }
console-drill-deviations = { $count ->
    [one] { $count } deviation at { $site }
   *[other] { $count } deviations at { $site }
}
console-drill-finished = drill finished with no deviations
console-drill-finished-deviations = { $count ->
    [one] drill finished with { $count } deviation: { $told }
   *[other] drill finished with { $count } deviations: { $told }
}
console-drill-objective = objective: { $text }
console-drill-passed = { $site }: no deviations
console-drill-running = { $site }: simulated failure, { $some } of { $all }
console-drill-service-level = service level { $level }
console-drill-site-down = { $site }: simulated failure
console-drill-site-recovering = { $site } recovering
console-drill-summary = DRILL { $what }: { $progress }, ends { $ends }
console-drill-waiting = { $waiting } waiting, max { $wait }
console-dumb-terminal-cause = unsupported terminal: TERM is `dumb`
console-dumb-terminal-remedy = use another terminal, or a command such as `quorumcall cluster status --watch`
console-elevate-usage = usage: `elevate 15m REASON`; the duration and reason go in the audit log
console-ends-in = in { $time }
console-ends-on-recovery = when site recovers
console-event-agents-logged-out = logged out { $agents }
console-event-agents-not-ready = set { $agents } to not ready
console-event-agents-ready = set { $agents } to ready
console-event-alarm-shelved = shelved { $object }
console-event-alarm-unshelved = unshelved { $object }
console-event-automatic-move = automatic move { $what }
console-event-automatic-revert = reverted automatic move { $what }
console-event-callers-rescued = rescued callers at { $object }
console-event-campaign-ended = ended campaign { $object }
console-event-campaign-paused = paused campaign { $object }
console-event-campaign-resumed = started campaign { $object }
console-event-check-failed = a restore check failed: { $object }
console-event-drain-cancelled = cancelled the drain of { $object }
console-event-drill-skipped = skipped drill { $object }
console-event-emergency-message = changed the emergency message
console-event-island-began = { $object } entered island mode
console-event-island-ended = { $object } left island mode
console-event-leader-moved = moved the leader to { $object }
console-event-queue-deleted = deleted queue { $object }
console-event-queue-rerouted = rerouted { $object }
console-event-recovered = the cluster was recovered from { $object }
console-event-removed = removed { $object }
console-event-restored = the backup of { $object } was restored
console-event-resumed = resumed work after a restore
console-event-routing-restored = restored the routing of { $object }
console-event-site-declared-lost = declared { $object } lost
console-event-site-off-duty = took the agents of { $object } off duty
console-event-site-returned = returned { $object } to service
console-explain-usage = usage: `explain CODE`, with the code from an error
console-feed-local-node = the local node
console-feed-log-in-elsewhere = log in on another machine ({ $why })
console-feed-no-response = no response
console-feed-switched = { $silent } did not respond; tried { $asked }
console-figure-critical = critical
console-figure-no-data = no data
console-figure-ok = ok
console-figure-warning = warning
console-flows-agents = Agents: home site → connected at
console-flows-contacts = Contacts: entry site → handled at
console-header-term = term { $term }
console-help-command-list = commands, after `:` (Tab completes)
console-help-commands = Action keys run CLI commands and show the plan first. You can also type the command after `:`.
console-help-expand = Press ? for all keys and commands, or / to search them.
console-help-freshness = Dashboards and lists show one node's replica; the status line gives the data's age. Pages state their own.
console-help-global = global
console-help-in-lists = in lists
console-help-in-plan = in a command's plan
console-help-in-view = in { $view }
console-help-prompt = At the prompt, Up recalls earlier commands and Tab moves to the next missing argument. Quoting works as in a shell.
console-hint-complete = complete
console-hint-scroll = scroll sideways
console-incident-changes = Changes
console-incident-counts = changes: { $changes }, notes: { $notes }
console-incident-none = No incidents. Every site loss, island, loss of quorum and sustained service-level breach is listed here with its likely cause. Drills and drains are not incidents: press 6 for them.
console-incident-none-earlier = no earlier incident
console-incident-notes = Notes
console-incident-select = select
console-incident-today = today
console-island-merged = { $calls ->
    [one] merged { $calls } call
   *[other] merged { $calls } calls
}
console-island-unreachable = no island is reachable from this console
console-key-back-to-overview-help = Clear the filter, then go back one view at a time to the overview.
console-key-history-help = Show the overview at a past moment, with its events.
console-key-live-help = Return to the live overview.
console-key-markdown-report-help = Show the drill report; press y there to copy it as Markdown.
console-key-next-pane = next pane
console-key-next-pane-help = Go to the next pane of the overview.
console-key-next-queue = next queue
console-key-next-queue-help = Chart the next queue, and finally the whole centre.
console-key-previous-queue = previous queue
console-key-previous-queue-help = Chart the previous queue.
console-key-scroll-left = scroll left
console-key-scroll-left-help = Scroll a wide table to the left.
console-key-scroll-right = scroll right
console-key-scroll-right-help = Scroll a wide table to the right.
console-key-shorter-period-help = Show a shorter period: down to 5 minutes.
console-key-topology-help = Sites, their links and where contacts flow.
console-kpi-abandoned = Abandoned
console-kpi-in-queues = { $count ->
    [one] in { $count } queue
   *[other] in { $count } queues
}
console-kpi-limit = limit { $limit }
console-kpi-longest-wait = Longest wait
console-kpi-occupancy = Occupancy
console-kpi-service-level = Service level
console-kpi-target = target { $target }%
console-kpi-unserved = no agents
console-kpi-waiting = Waiting
console-level-window = SL { $window }
console-link-down = link down
console-link-down-short = down
console-links-up = { $some }/{ $all } links up, slowest { $slowest }
console-list-loading = the list is still loading: try again in a moment
console-load-at-site = { $count } at { $site }
console-load-via-site = contacts via { $site }: { $contacts }
console-load-with-agents = { $count } handled at { $site }
console-mark-limit = at most { $count } rows can be marked
console-mark-range-too-long = the last marked row is too far away: filter the list and press * to mark all
console-mark-too-many = too many rows to mark ({ $total }): filter to at most { $max }
console-marked-count = { $marked } marked
console-marked-earlier = { $marked } marked earlier
console-more-lines = { $below ->
    [one] { $below } more line: j
   *[other] { $below } more lines: j
}
console-mouse-selects-rows = mouse selects rows; press P to select text instead
console-mouse-selects-text = mouse selects text; press P to select rows instead
console-move-ends = back in { $time }
console-no-details = no further details for this row
console-no-drills = no drills yet: press D in the site list (2) to rehearse a failure
console-no-earlier-command = no earlier command in this session
console-no-quorum-effect = Conversations continue and callers keep their positions.
console-no-quorum-no-leader = { $available } of { $voters } voters respond, but none is the leader.
console-no-quorum-since = Routing stopped { $time } ago, as seen from { $site }.
console-no-quorum-since-start = Routing has not started, as seen from { $site }.
console-no-quorum-voters = Only { $available } of { $voters } voters respond; { $needed } are needed.
console-no-response = no response for { $time }: { $why }
console-no-role = no role
console-no-row-selected = no row is selected: select one first
console-no-site-failure = no failure of { $site } is on record
console-no-site-failure-cause = no node recorded a failure of { $site } in the last day
console-no-site-failure-remedy = run `quorumcall site show { $site }` for its status
console-no-terminal-cause = standard input and output are not a terminal
console-no-terminal-remedy = run it in a terminal (over SSH, use `ssh -t`); in scripts, use commands with `-o json`
console-node-entries-behind = { $lag ->
    [one] { $lag } entry behind
   *[other] { $lag } entries behind
}
console-node-not-seen = not seen yet
console-nothing-to-copy = nothing to copy yet
console-open-failed = cannot open the console
console-operation-command = command { $number }
console-operation-move = move
console-outage-began = began { $time }
console-outage-lasted = { $site } was out of service for { $lasted }
console-outage-ongoing = { $site } is { $state }: out of service for { $lasts }
console-page-age = read { $age } ago
console-pane-chart = Service level and traffic
console-pane-command = Command
console-pane-details = Details
console-pane-drain = Drain
console-pane-events = Events
console-pane-failover = Failover
console-pane-flows = Flows
console-pane-remedies = Restore quorum
console-pane-summary = Summary
console-pane-topology = Topology
console-permission-denied = permission denied: { $why }
console-phase-abort-hint = c to end early
console-phase-aborted = aborted by { $by }: { $why }
console-phase-agents = agents reconnected
console-phase-agents-remark = { $moved } of { $all } work at other sites
console-phase-awaiting-site = waiting for { $site }
console-phase-backlog-cleared = backlog cleared
console-phase-backlog-remark = no earlier caller still waits
console-phase-before-console = before the console opened
console-phase-carrier = calls arrive elsewhere
console-phase-carrier-remark = { $elsewhere } at other sites, { $here } at { $site }
console-phase-leader = { $node } is leader
console-phase-leader-elsewhere = not interrupted: the leader is elsewhere
console-phase-leader-gap = no leader for { $gap }
console-phase-leader-remark = only if it hosted the leader
console-phase-level = SL on target
console-phase-level-remark = { $level }% overall, target { $target }%
console-phase-link-down = { $site }~{ $other } is down
console-phase-longest-wait = oldest in { $queue }: { $wait }
console-phase-lost = { $site } marked as lost
console-phase-lost-remark = its ringing contacts are requeued
console-phase-manual = manual
console-phase-new-leader = new leader
console-phase-no-data-lost = no committed data lost
console-phase-offers-withdrawn = { $count ->
    [one] { $count } offer withdrawn
   *[other] { $count } offers withdrawn
}
console-phase-pbx-down = PBX at { $site } is down
console-phase-report = report finalised
console-phase-report-hint = r to view
console-phase-rerouted = calls rerouted
console-phase-return-hint = r in sites (2)
console-phase-return-to-service = return to service
console-phase-routing = routing resumed
console-phase-routing-remark = first offer at another site
console-phase-simulated = simulated by { $by }
console-phase-simulated-reason = simulated by { $by }: { $reason }
console-phase-stranded = { $count ->
    [one] { $count } contact without ingress
   *[other] { $count } contacts without ingress
}
console-phase-test-call = test call answered
console-phase-unreachable = { $site } is unreachable
console-plan-pending = already in progress: the plan appears when the cluster responds
console-prompt-empty = enter a command or a view name
console-prompt-unavailable = cannot prompt
console-queue-closed-note = { $queue } is closed: { $newcomers }
console-queue-closed-progress = takes no new contacts
console-queue-closed-until = closed until { $time }
console-queue-target = target { $percent }% in { $within }
console-quit-confirm = { $count } running: started steps continue, the rest are skipped; q again to quit
console-read-only = read-only session: press E to request write access
console-read-only-badge = read-only
console-read-only-plan = read-only session: press E for write access to execute this plan
console-read-write = READ-WRITE { $left }
console-reason-too-long = { $why }: shorten the reason
console-remedy-check = Check from another site
console-remedy-check-detail = The other sites may have a quorum without { $site }.
console-remedy-recover = Last resort: only if most voters are lost with their disks
console-remedy-recover-detail = Can lose recent commits, or split the cluster if they return. Read "Recover from quorum loss" in the manual first.
console-remedy-repair = Nodes running? Repair the links from { $site }
console-remedy-repair-detail = Check routes and firewalls. Routing then resumes by itself.
console-remedy-start = Nodes stopped? Start { $nodes }
console-remedy-start-any = Nodes stopped? Start them
console-remedy-start-detail = Do not wipe or remove any node.
console-remedy-voters-missing = { $count ->
    [one] { $count } more voter is enough
   *[other] { $count } more voters are enough
}
console-resilience-baseline = without a failure: SL { $now } now, { $peak } at the { $time } peak
console-resilience-baseline-no-forecast = without a failure: SL { $now } now; no forecast of the peak
console-resilience-drill-hint = measures this failure in a drill
console-resilience-incomplete = the node lacks some records: predictions may be off
console-resilience-level = SL
console-resilience-loading-pairs = assessing pairs of sites …
console-resilience-measured = measured
console-resilience-no-drill-kind = no drill simulates this failure
console-resilience-no-weakness = no weakness was found
console-resilience-not-drilled = not yet
console-resilience-pane-comparison = Prediction and drill
console-resilience-pause = pause
console-resilience-peak-level = SL at the peak
console-resilience-predicted = predicted
console-resilience-recovery = recovery
console-resilience-rescue = callers to rescue: { $count }
console-resilience-unlisted = not listed: { $count }
console-resilience-voters = voters left
console-retrying = Retrying; press q to quit.
console-row-gone = that row is no longer listed: the cursor moved to the next one
console-services-audit-incomplete = the node returned only part of the audit log
console-services-backup-verified = verified
console-services-check-failed = failed
console-services-check-passed = passed
console-services-no-gateway = none has reported
console-services-mirrored = mirrored
console-services-no-holder = no holder
console-services-none-recent = none in { $days } days
console-services-only-copy = holds the only copy
console-severity-critical = { $symbol } crit
console-severity-shelved = { $symbol } shelved
console-severity-warning = { $symbol } warn
console-shell-only-command = `{ $command }` runs only in a shell: quit the console or use another terminal
console-show-full = details
console-single-cluster = a console uses one cluster and identity: open another console to switch
console-site-agents-unreachable = { $count ->
    [one] { $count } agent unreachable
   *[other] { $count } agents unreachable
}
console-site-last-count = was { $count }
console-site-last-seen = seen { $time } ago
console-site-leader = leader
console-site-pbx-down = PBX down
console-site-up = up
console-site-witness = witness only
console-sites-reachable = { $some }/{ $all } reachable
console-sites-unknown = state unknown
console-sites-up = { $some }/{ $all } up
console-status-confirmed = confirmed
console-status-need = need { $needed }
console-status-no-leader = none
console-status-quorum = quorum
console-status-quorum-tolerates = quorum tolerates
console-status-quorum-tolerates-short = vote margin
console-status-seen-from = seen from { $node }
console-status-single-points-short = { $count } SPOF
console-status-tolerates = tolerates
console-status-via = via { $node }
console-stdin-unavailable-cause = standard input is not available in the console
console-stdin-unavailable-remedy = specify a file, or run the command outside the console
console-tab-operations-short = Ops
console-task-running = running: { $task }
console-tasks-running = { $count } running
console-terminal-failed = the console exited
console-terminal-failed-cause = terminal error: { $error }
console-terminal-failed-remedy = restart the console; operations you started continue in the cluster
console-theme-usage = use `theme light`, `theme default` or `theme mono`
console-time-left = in { $left }
console-timeline-no-snapshot = no node has a snapshot for this time
console-timeline-sites = sites
console-title-drain = drain of { $site }
console-title-drill = drill { $drill }
console-title-last-drill = last drill
console-title-outcome = result of command { $number }
console-title-site-loss = loss of { $site }
console-token-progress = a node may join at { $site }
console-tolerance-nodes = { $count ->
    [one] { $count } node
   *[other] { $count } nodes
}
console-tolerance-none = 0 failures
console-tolerance-site = 1 site
console-tolerance-site-loss = 1 site loss
console-too-small = Terminal is { $present }; { $needed } is required.
console-too-small-hint = Enlarge it, or press q to quit.
console-topology-failed-over = failed over
console-topology-legend = contacts handled at another site
console-topology-moved = moved
console-trace-applied = it was applied
console-trace-not-applied = it was not applied, and will not be
console-trace-rejected = it was rejected: { $why }
console-trace-result = checked later: { $became }
console-unclosed-quote = unclosed quote
console-verdict-critical = { $count } CRITICAL
console-verdict-degraded = DEGRADED
console-verdict-election = ELECTION
console-verdict-healthy = HEALTHY
console-verdict-island = ISLAND
console-verdict-maintenance = MAINTENANCE
console-verdict-warnings = { $count ->
    [one] { $count } WARNING
   *[other] { $count } WARNINGS
}
console-view-overview = overview
console-wait-reason = { $queue } wait reason:
console-wait-reason-agents = { $agents ->
    [one] { $agents } agent { $why }
   *[other] { $agents } agents { $why }
}
console-wait-reason-available = { $agents } idle { $why }
console-wait-reason-count = { $agents } { $why }
console-wait-reason-hint = Enter for details
console-wait-reason-no-agents = no logged-in agent serves this queue
console-wait-reason-stranded = ingress disconnected: position held until it reconnects
console-waiting-count = { $count } waiting
console-wall-longest = longest wait { $wait }
console-watch-not-allowed = omit --watch: the console refreshes automatically
console-write-access-dropped = now read-only
console-write-access-expired = write access has expired
console-write-access-granted = write access granted; the status line shows the time left
console-write-access-idle = write access ended after 5 minutes of inactivity
console-yes-not-allowed = omit --yes: the console always shows the plan first
event-action-rejected = { $what }: rejected, { $code }
event-alarm-cleared = cleared: { $alarm }
event-contact-answered = { $contact } answered after { $wait }
event-contact-callback = { $contact } will be called back
event-contact-closed = { $contact } closed: { $how }
event-contact-moved = { $contact } moved from { $from } to { $to }
event-contact-offered = { $contact } offered from { $queue }
event-contact-orphaned = { $contact } lost its agent or ingress mid-conversation
event-contact-queued = { $contact } queued in { $queue }
event-contact-requeued = { $contact } requeued in { $queue }
event-contact-stranded = { $contact } lost its ingress
event-contact-transferred = { $contact } transferred from { $from } to { $to }
event-conversation-ended = { $contact } conversation ended
event-drain-deadline = { $site }: drain deadline passed, { $live } still active
event-drill-aborted = drill { $drill } was aborted
event-drill-ended = drill { $drill } ended
event-drill-started = drill { $drill } started: simulated failure of { $site }
event-feature-level = feature level { $version } active
event-leader-elected = node { $node } is leader
event-leader-elected-after-gap = node { $node } is leader after { $gap } without one
event-node-high-latency = high latency to node { $node }
event-node-joined = node { $node } joined
event-node-lost = node { $node } and its sessions are lost
event-node-removed = node { $node } was removed
event-offer-ended = { $contact } offer ended: { $how }
event-queue-unserved = { $queue } has no agents
event-quorum-restored = quorum restored after { $gap }
event-site-reachable = { $site } is reachable
event-site-returning = { $site } is back
event-site-suspect = { $site } not responding
key-open = open

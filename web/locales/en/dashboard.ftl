## Views and filters

dashboard-view-overview = Dashboard
dashboard-view-agents = Agents
dashboard-view-workforce = Workforce
dashboard-view-incidents = Incidents
dashboard-view-announcements = Announcements
dashboard-live = Live
dashboard-not-live = Not live
dashboard-filter-queue = Queue
dashboard-filter-site = Site
dashboard-filter-team = Team
dashboard-filter-state = Status
dashboard-all-queue = All queues
dashboard-all-site = All sites
dashboard-all-team = All teams
dashboard-all-state = All statuses
dashboard-of = of { $total }
dashboard-points = { $points } pts
dashboard-export = Export CSV
dashboard-column-id = ID
dashboard-column-customer = Customer
dashboard-column-address = Number or address
dashboard-column-channel = Channel
dashboard-column-wait = Longest wait (s)
dashboard-search-contacts = Search contacts
dashboard-newest-first = Newest first

## Key figures

dashboard-key-figures = Key figures for today
dashboard-today = Today
dashboard-service-level = Service level
dashboard-rolling-level = SL (15 min)
dashboard-in-queue = In queue
dashboard-offered = Offered
dashboard-abandoned = Abandoned
dashboard-asa = ASA
dashboard-aht = AHT
dashboard-occupancy = Occupancy
dashboard-all-agents-today = All agents, today
dashboard-target-within = Target { $target } in { $threshold }
dashboard-longest-sampled-wait = Longest sampled wait
dashboard-longest-wait = Longest wait
dashboard-longest-wait-is = Longest wait { $wait }
dashboard-none-waiting = Nobody is waiting
dashboard-without-lost-site = Excludes a lost site
dashboard-stranded = Disconnected: { $count }
dashboard-waiting-at-site = At this site
dashboard-last-week-was = Last week: { $value }
dashboard-as-last-week = Same as last week
dashboard-vs-last-week = vs last week
dashboard-chart = Service level and volume
dashboard-chart-intervals = Today, 30-minute intervals
dashboard-chart-team-queues = The team’s queues
dashboard-chart-outdated = Could not be refreshed
dashboard-no-contacts-today = No contacts yet today

## Queues and sites

dashboard-queue = Queue
dashboard-queues = Queues
dashboard-status = Status
dashboard-available = Available
dashboard-urgent-first = Most urgent first
dashboard-export-queues = Export queues as CSV
dashboard-queue-report = Queue report
dashboard-no-queues = No queues
dashboard-expected-wait = Expected wait
dashboard-queue-agents = { $free } available, { $busy } busy, { $away } not ready
dashboard-closed-until = Closed until { $time }
dashboard-outside-hours = Outside opening hours
dashboard-waiting-contacts = Waiting contacts
dashboard-active-contacts = With agents
dashboard-closed-contacts = Closed contacts
dashboard-no-live-contacts = No waiting or active contacts
dashboard-shown-of = Showing the first { $shown } of { $total }
dashboard-channel-voice = Call
dashboard-channel-chat = Chat
dashboard-channel-email = E-mail
dashboard-channel-message = Message
dashboard-channel-callback = Callback
dashboard-channel-outgoing = Outbound call
dashboard-stage-scheduled = Scheduled
dashboard-stage-dialling = Dialling
dashboard-stage-queued = Waiting
dashboard-stage-stranded = Ingress disconnected
dashboard-stage-offered = Ringing
dashboard-stage-accepted = Connecting
dashboard-stage-connected = Connected
dashboard-stage-held = On hold
dashboard-stage-wrap-up = Wrap-up
dashboard-sites = Sites
dashboard-quorum = Quorum: { $up } of { $total } nodes
dashboard-no-quorum = No quorum: { $up } of { $total } nodes
dashboard-leader = Leader
dashboard-nodes = { $count ->
    [one] { $count } node
   *[other] { $count } nodes
}
dashboard-nodes-up = Nodes up: { $up } of { $total }

## Agents

dashboard-agent = Agent
dashboard-agent-count = { $count ->
    [one] { $count } agent
   *[other] { $count } agents
}
dashboard-agent-states = Agent states
dashboard-all-agents = All agents
dashboard-signed-in = { $count } signed in
dashboard-signed-in-of = { $count } of { $total } signed in
dashboard-needs-attention = Needs attention
dashboard-longest-contacts = Longest contacts
dashboard-teams = Teams
dashboard-search-agents = Search agents
dashboard-no-agents = No agents found
dashboard-change-filters = Change the search or the filters.
dashboard-time-in-state = Time
dashboard-handled = Handled
dashboard-handled-today = Handled today
dashboard-handling = Handling
dashboard-timeline = Last 4 hours
dashboard-timeline-shares = Shares of each 15 minutes
dashboard-timeline-failed = Failed to load. Retrying…
dashboard-actions = Actions
dashboard-moved-marker = Temporarily moved
dashboard-moved-until = Moved until
dashboard-usual-queues = Usual queues
dashboard-set-by = Set by
dashboard-state-report = State report
dashboard-states-today = States today
dashboard-ready-or-busy = Available or on contact
dashboard-not-signed-in-today = Not signed in today.
dashboard-agent-not-found = This agent does not exist or is outside your scope

## Alarms

dashboard-alarms = Alarms
dashboard-acknowledge = Acknowledge
dashboard-acknowledged = Alarm acknowledged
dashboard-details = Details
dashboard-handover-note = Handover note
dashboard-recommended = Recommended: { $action }
dashboard-recommendation-failed = No recommendation is available
dashboard-review-move = Review move
dashboard-review-change = Review change
dashboard-find-agents = Find agents
dashboard-open-incidents = Open incidents
dashboard-rescue-needs-operator = Only a cluster operator can start the callbacks.
dashboard-rescue-review = Review callers
dashboard-rescue-started = The callbacks are queued
dashboard-rescue-submit = Call them back
dashboard-rescue-title = Callers at { $site }
dashboard-rescue-warning = Confirm that the site is down. If it is only partitioned, it may be serving these callers. Withheld numbers cannot be called.
dashboard-open-settings = Open settings
dashboard-more-alarms = { $count } more
dashboard-fewer-alarms = Show fewer

## Actions

dashboard-duration = Duration
dashboard-until-time = Until a time…
dashboard-end-time = End time ({ $zone })
dashboard-time-passed = That time has passed.
dashboard-at-time = at { $time }
dashboard-in-span = in { $span }
dashboard-undo = Undo
dashboard-undo-reason = Undone from the dashboard
dashboard-undone = Undone
dashboard-plan-unknown = The effects cannot be predicted now, because no site responded.
dashboard-change-status = Change status
dashboard-change-status-of = Change status: { $name }
dashboard-new-status = New status
dashboard-set-ready = Available
dashboard-set-not-ready = Not ready
dashboard-set-log-out = Offline
dashboard-status-changed = { $name }: status changed
dashboard-plan-ready = The agent is available for contacts.
dashboard-plan-not-ready = The agent gets no new contacts, and sees your reason.
dashboard-plan-not-ready-later = The agent finishes the current contacts first, and sees your reason.
dashboard-plan-log-out = The agent goes offline.
dashboard-plan-contacts-left = { $count ->
    [one] { $count } conversation continues without the agent.
   *[other] { $count } conversations continue without the agent.
}
dashboard-plan-no-session = The agent is offline or unreachable, so the status cannot be changed.
dashboard-move = Move
dashboard-move-named = Move { $name }
dashboard-move-to-queues = Move to other queues
dashboard-move-agent = Move agent
dashboard-moved = { $name } moved
dashboard-queue-priorities = Queues (agents with priority 1 are chosen first)
dashboard-priority = Priority { $grade }
dashboard-not-assigned = Not assigned
dashboard-home-site = Home site
dashboard-permanently = Permanently
dashboard-end-move = End move
dashboard-end-move-of = End move: { $name }
dashboard-returned = { $name } serves the usual queues again
dashboard-plan-no-change = Nothing would change.
dashboard-plan-serves = Then serves: { $queues }.
dashboard-plan-serves-none = Then serves no queue.
dashboard-plan-staffing = { $queue }: signed-in agents { $before } → { $after }.
dashboard-plan-permanent = The move is permanent.
dashboard-plan-returns = Returns to the usual queues { $when }.
dashboard-plan-replaces-move = Replaces the move that lasts until { $time }.
dashboard-supervise-named = Supervise { $name }
dashboard-mode = Mode
dashboard-read-along = Read along
dashboard-read-along-named = Read along: { $name }
dashboard-mode-listen = Monitor
dashboard-mode-whisper = Whisper
dashboard-mode-barge = Barge
dashboard-heard-listen = Nobody hears you
dashboard-heard-whisper = Only the agent hears you
dashboard-heard-barge = The customer hears you too
dashboard-call = Call
dashboard-your-phone = Your phone
dashboard-phone-site = Site of the phone
dashboard-call-my-phone = Call my phone
dashboard-plan-monitor = Your phone rings. Answer it to join the call.
dashboard-plan-monitor-here = This computer answers automatically and joins the call.
dashboard-phone-ringing = Answer your phone to join the call
dashboard-phone-unreachable = This phone is busy or unreachable.
dashboard-close-queue = Close queue
dashboard-close-named = Close { $name }
dashboard-queue-closed = { $name } closed
dashboard-reopen-queue = Reopen queue
dashboard-reopen-named = Reopen { $name }
dashboard-queue-reopened = { $name } reopened
dashboard-waiting-keep = Keep them in the queue
dashboard-waiting-reject = Reject them
dashboard-type-queue-name = Type the queue’s name to confirm
dashboard-wrong-queue-name = Type “{ $name }”.
dashboard-plan-new-rejected = New contacts are rejected.
dashboard-plan-new-callback = New callers get a callback.
dashboard-plan-new-accepted = New contacts are accepted.
dashboard-plan-new-overflow = New contacts overflow to { $queue } while that queue accepts them.
dashboard-plan-rejected = { $count ->
    [one] { $count } waiting contact is rejected.
   *[other] { $count } waiting contacts are rejected.
}
dashboard-plan-kept = { $count ->
    [one] { $count } waiting contact keeps its position.
   *[other] { $count } waiting contacts keep their positions.
}
dashboard-plan-offered = { $count ->
    [one] { $count } contact is offered to an agent immediately.
   *[other] { $count } contacts are offered to agents immediately.
}
dashboard-plan-agents-keep = Agents keep their current contacts.
dashboard-plan-closure-ends = The queue reopens { $when }.
dashboard-plan-replaces-closure = Replaces the closure that lasts until { $time }.
dashboard-plan-reopens = The queue follows its opening hours again.
dashboard-move-contact = Move contact
dashboard-new-queue = New queue
dashboard-reject = Reject
dashboard-reject-named = Reject { $name }
dashboard-reject-contact = Reject contact
dashboard-rejected = { $name } rejected
dashboard-plan-choose-queue = Choose a queue.
dashboard-plan-no-queue = No other queue in your scope takes this channel.
dashboard-plan-waits-in = The contact waits in { $queue }, and keeps its arrival time.
dashboard-plan-steps-restart = Its routing steps restart.
dashboard-plan-target-load = Waiting in that queue: { $waiting }, available agents: { $available }.
dashboard-plan-target-overflows = The chosen queue is closed, and overflows.
dashboard-plan-target-calls-back = The queue is closed: the customer gets a callback when it opens.
dashboard-plan-offer-withdrawn = The offer to { $name } is withdrawn.
dashboard-plan-reject = The customer loses the queue position. This cannot be undone.

## Rebalancing

dashboard-tab-rebalancing = Rebalancing
dashboard-tab-plan = Staffing plan
dashboard-tab-what-if = What-if
dashboard-needs-whole-centre = This view needs access to the whole centre
dashboard-incomplete = Some records are missing on this node, so demand may be underestimated.
dashboard-recommendations = Recommendations
dashboard-options-for = Options for { $queue }
dashboard-as-of = As of { $time }
dashboard-automatic-on = Automatic rebalancing is on
dashboard-no-options = No option would help this queue
dashboard-no-action-recovers = This queue is predicted to meet its target without help
dashboard-no-action-no-eligible-agents = No other agent on duty can serve this queue
dashboard-no-action-harms-donors = Every option that would help harms another queue
dashboard-no-action-gain-too-small = No option raises the service level by 5 points
dashboard-persistent-backlog = Backlog
dashboard-outbound-agents = { $agents } outbound
dashboard-ranges-hint = Ranges contain the outcome with 80% probability
dashboard-donor-outbound = { $queue } loses { $share } of its outbound capacity.
dashboard-donor-waiting = Waiting in { $queue }: { $waiting }.
dashboard-routing-restored-automatically = The usual routing is restored when the time is up.
dashboard-temporary-routing = { $queue } has temporary routing until { $time }
dashboard-temporary-routings = Temporary routing
dashboard-all-on-target = All queues are predicted to meet their targets
dashboard-choose-queue-for-options = Select a queue below to see its options.
dashboard-option-move = { $count ->
    [one] Move { $count } agent to { $queue }
   *[other] Move { $count } agents to { $queue }
}
dashboard-option-return = { $count ->
    [one] Return { $count } moved agent to { $queue }
   *[other] Return { $count } moved agents to { $queue }
}
dashboard-option-widen = Offer { $queue } to all sites immediately
dashboard-option-overflow = Overflow { $queue } to the agents of { $helper }
dashboard-predicted-levels = Predicted service level: { $changes }
dashboard-verdict-meets-target = Meets the target
dashboard-verdict-helps = Helps
dashboard-verdict-ineffective = Little effect
dashboard-verdict-harms-donor = Harms another queue
dashboard-review = Review
dashboard-return-automatically = They return to their usual queues when the time is up.
dashboard-move-agents = Move agents
dashboard-end-moves = Return agents
dashboard-change-routing = Change routing
dashboard-select-agent = Select at least one agent.
dashboard-plan-verdict = Prediction: { $verdict }.
dashboard-plan-effect = { $queue }: service level { $levels }, agents { $from } → { $to }.
dashboard-plan-rerouting = The new routing does not expire.
dashboard-plan-rerouting-file = Queues are managed in centre.toml. The next apply undoes this change unless you export the configuration first.
dashboard-partly-moved = Moved so far: { $done } of { $total }. { $error }
dashboard-option-applied = Recommendation applied
dashboard-demand-capacity = Demand and capacity
dashboard-horizon = Predictions cover the next { $span }
dashboard-arrivals = Arrivals per minute
dashboard-required = Required agents
dashboard-allocated = Allocated agents
dashboard-target = Target
dashboard-measured = Recent SL
dashboard-predicted = Predicted SL

## Staffing plan

dashboard-day = Day
dashboard-interval = Interval
dashboard-shrinkage = Shrinkage, %
dashboard-learned = From last week
dashboard-shrinkage-is = With { $share } shrinkage
dashboard-no-shrinkage = Without shrinkage
dashboard-forecast-contacts = Forecast contacts
dashboard-history-days = { $count ->
    [one] From { $count } earlier day
   *[other] From { $count } earlier days
}
dashboard-current-rate = From the current rate
dashboard-peak-required = Peak requirement
dashboard-shortfall-hint = Highlighted: at least one queue is below target
dashboard-expected-level = Expected service level
dashboard-short-intervals = Understaffed intervals
dashboard-scheduled = Scheduled agents
dashboard-present = Expected agents
dashboard-understaffed = Shortfall
dashboard-staffing = Required and expected agents
dashboard-staffing-summary = Required and expected agents by half-hour. Peak requirement: { $peak } at { $time }. Understaffed intervals: { $short }.
dashboard-slot = { $time }: { $required } required, { $present } expected
dashboard-by-half-hour = By half-hour
dashboard-no-forecast = No contacts or shifts are expected on this day
dashboard-shifts-schedule = Shifts from the schedule
dashboard-shifts-actual = Shifts as worked
dashboard-shifts-last-week = Shifts as worked last week
dashboard-shifts-logged-in = No schedule: assumes the agents who are signed in now

## What-if

dashboard-scenario = Scenario
dashboard-scenario-hint = A past day is replayed; today and later days use the forecast
dashboard-busiest-period = The day has about { $count } contacts, so only a peak period is selected.
dashboard-from = From
dashboard-to = To
dashboard-end-before-start = The end must be after the start.
dashboard-change-add = Add agents
dashboard-change-remove = Remove agents
dashboard-change-lose-site = Lose a site
dashboard-change-volume = Change volume
dashboard-change-handle-time = Change handle time
dashboard-change-train = Train agents
dashboard-change-skill = Introduce a skill
dashboard-change-merge = Merge queues
dashboard-add-change = Add to scenario
dashboard-remove-change = Remove from scenario: { $change }
dashboard-agent-number = Number of agents
dashboard-growth = Change, %
dashboard-skill-share = Contacts that need the skill, %
dashboard-absorbed-queue = Queue to merge into it
dashboard-choose-two-queues = Choose two different queues.
dashboard-simulate = Simulate
dashboard-simulation-timeout = No site finished the simulation in time
dashboard-shorten-period = Choose a shorter period, or try again.
dashboard-simulating = A simulation takes up to 45 s.
dashboard-simulation-too-large = Too many contacts to simulate in 45 s
dashboard-simulation-too-large-hint = Choose a shorter or quieter period.
dashboard-simulated = The simulation has finished.
dashboard-what-if-empty = Add changes, then simulate
dashboard-what-if-hint = The simulation uses the real routing rules and changes nothing.
dashboard-nothing-to-simulate = There are no contacts in this period
dashboard-baseline-is = { $value } without the changes
dashboard-margin = Margin of error ±{ $points } pts
dashboard-actual-level = Actual service level { $level }
dashboard-without-with = Without → with the changes
dashboard-by-queue = By queue
dashboard-by-hour = By hour

## Incidents

dashboard-incident = Incident
dashboard-incident-number = Incident { $id }
dashboard-incident-log = Outages and service-level breaches
dashboard-all-incidents = All incidents
dashboard-no-incidents = No incidents
dashboard-incidents-hint = Incidents are recorded automatically.
dashboard-show-earlier = Show earlier incidents
dashboard-incident-incomplete = Some entries may be missing.
dashboard-incident-service-level = { $queues } below target
dashboard-incident-site-loss = { $sites } down
dashboard-incident-island = { $sites } in island mode
dashboard-incident-ingress-loss = PBX or gateway down at { $sites }
dashboard-incident-quorum-loss = Quorum lost
dashboard-started = Started
dashboard-severity = Severity
dashboard-severity-critical = Critical
dashboard-severity-warning = Warning
dashboard-state-open = Open
dashboard-state-resolved = Resolved
dashboard-state-provisional = Provisional
dashboard-impact = Impact
dashboard-lowest-level = Lowest service level
dashboard-missed-target = Missed the target
dashboard-dropped = Dropped
dashboard-agents-failed-over = Agents failed over
dashboard-agents-on-duty = Agents on duty
dashboard-likely-cause = Likely cause
dashboard-cause-volume = Volume: more contacts arrived than before.
dashboard-cause-handle-time = Handle time: contacts took longer than before.
dashboard-cause-staffing = Staffing: fewer agents were on duty than before.
dashboard-cause-change = A change to the queue or its agents shortly before the start.
dashboard-cause-drain = A drain took { $sites } out of service.
dashboard-cause-drill = A drill took { $sites } out of service.
dashboard-cause-ingress = A PBX or gateway at { $sites } was down or unreachable.
dashboard-cause-site = Site failure: all nodes at { $sites } were down or unreachable.
dashboard-cause-partition = Network partition: { $sites } kept running, but could not reach the quorum.
dashboard-cause-quorum = The cluster had no quorum: too many voters were down or unreachable.
dashboard-cause-undetermined = Undetermined: no figure, site or change stands out.
dashboard-cause-provisional = The cluster has lost its quorum, or this site is partitioned from it.
dashboard-cause-out-of-scope = Not shown: the figures include queues outside your scope.
dashboard-incident-timeline = Timeline
dashboard-event-site-suspect = { $name } stopped responding
dashboard-event-site-lost = { $name } was declared lost
dashboard-event-site-returning = { $name } reconnected and caught up
dashboard-event-site-active = { $name } returned to service
dashboard-event-ingress-lost = { $name }: a PBX or gateway failed
dashboard-event-ingress-restored = { $name }: the PBX or gateway reconnected
dashboard-event-site-withdrawn = { $name } was drained or deleted
dashboard-event-leader-elected = A node at { $name } was elected leader
dashboard-event-quorum-lost = The cluster lost its quorum, and routing stopped
dashboard-event-quorum-restored = The quorum was restored after { $length }
dashboard-event-node-isolated = A node at { $name } ran without a quorum for { $length }
dashboard-event-node-down = A node at { $name } was down for { $length }
dashboard-event-island-started = { $name } entered island mode
dashboard-event-island-merged = The island of { $name } was merged; contacts: { $contacts }
dashboard-event-breach-started = { $name } fell below target
dashboard-event-breach-ended = { $name } is back on target
dashboard-notes = Notes
dashboard-note = Note
dashboard-no-notes = No notes.
dashboard-add-note = Add note
dashboard-save-note = Save note
dashboard-note-hint = A note cannot be changed or erased, so do not name customers.
dashboard-note-too-long = The note is too long. Split it into several notes.
dashboard-download-post-mortem = Download post-mortem

## Announcements

dashboard-current-announcements = Current announcements
dashboard-no-announcements = No announcements
dashboard-announcements-hint = Agents see an announcement in their workspace until it expires.
dashboard-new-announcement = New announcement
dashboard-audience = Audience
dashboard-message = Message
dashboard-post = Post
dashboard-expires = Expires { $time }
dashboard-announcement-posted = Announcement posted
dashboard-withdraw = Withdraw
dashboard-withdraw-announcement = Withdraw announcement
dashboard-announcement-withdrawn = Announcement withdrawn
dashboard-abandoned-short = Abandoned (short)
dashboard-short-abandons = Short abandons
dashboard-column-day = Day
dashboard-figures-period = Today, since 00:00 ({ $zone }). Reports add a contact only once it has closed.
dashboard-own-queues = In your queues
dashboard-own-agents = Your agents today
dashboard-own-agents-detail = Closed contacts, in all queues
dashboard-figure-answered = Answered
dashboard-figure-transferred = Transfers
dashboard-figure-missed = Missed (RONA)
dashboard-figure-dialled = Outbound calls
dashboard-more-teams = More teams: { $count }
dashboard-more-teams-hint = Use the team filter
dashboard-no-agents-yet = No agents yet

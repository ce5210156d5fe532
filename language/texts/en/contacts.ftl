### Commands for contacts and customers.

contact-answered-by = by { $agent } after { $waited }
contact-answered-by-at-site = by { $agent } at { $site } after { $waited }
contact-arrived-at-site = { $when } at { $site }
contact-callback-requested = the customer asked for it
contact-change-closed = nothing can be done with { $contact }
contact-change-closed-cause = it is over
contact-change-closed-remedy = `quorumcall contact show { $contact }` shows what became of it
contact-channel-priority = { $channel }, priority { $priority }
contact-event-agent-ended = the agent ended the conversation
contact-event-callback = is to be called back: { $why }
contact-event-callback-due = it is time to call back
contact-event-callback-postponed = the call back is put off
contact-event-conference = the colleague talks with the customer, too: { $consult }
contact-event-consultation = a colleague is asked: { $consult }
contact-event-customer-ended = the customer ended the conversation
contact-event-more = { $count ->
    [one] and { $count } more moment
   *[other] and { $count } more moments
}
contact-event-offer-failed = comes to nothing: { $why }
contact-event-offered = offered to { $agent } at { $site }
contact-event-orphaned = agent or front end are gone
contact-event-overflowed = goes to { $queue }: { $why }
contact-event-reconnected = they are back
contact-event-resumed = its front end is back
contact-event-stranded = its front end is gone
contact-event-transferred = passed on to { $queue }
contact-event-unknown = something that this program does not know
contact-event-wrap-up = the agent wraps up
contact-event-wrapped-up = { $agent } has wrapped up
contact-explain-ahead = { $count ->
    [one] { $count } contact waits in an earlier place
   *[other] { $count } contacts wait in an earlier place
}
contact-explain-arrived = arrived { $when }
contact-explain-closed = contact { $contact }: closed
contact-explain-closed-outcome = contact { $contact }: closed: { $outcome }, { $when }
contact-explain-cool-down = not offered it again for another { $duration }
contact-explain-exclusions = why no agent has it, of { $agents }
contact-explain-failed = { $contact } cannot be explained
contact-explain-failed-offers = offers that failed
contact-explain-failed-remedy = check the id; with --linearizable the node catches up before it answers
contact-explain-first-in-queue = nobody waits in an earlier place
contact-explain-origin = { $channel }, priority { $priority }, at { $site }, by { $ingress }
contact-explain-orphaned = its agent or ingress is GONE in the middle of the conversation
contact-explain-past-offer = { $agent }: { $end } after { $duration }
contact-explain-reason = because: { $reason }
contact-explain-title = contact { $contact }: { $stage } in { $queue }
contact-explain-waited = in this queue for { $waited }, in step { $step }
contact-explain-waited-steps = in this queue for { $waited }, in step { $step } of { $steps }
contact-explain-with-agent = with { $agent } at { $site }, offered { $when } (token { $token })
contact-list-more = { $count ->
    [one] { $shown } of { $count } contact; more with --skip { $skip }
   *[other] { $shown } of { $count } contacts; more with --skip { $skip }
}
contact-move-confirm = Move { $contact } to { $to }?
contact-next-accepted = the front end connects the two, or it goes back to its place
contact-next-connected = the agent or the customer ends it
contact-next-cool-down = { $agent } may be offered it again
contact-next-offer-timeout = it goes back to its place, if { $agent } has not answered
contact-next-offered = the agent answers or declines, or it goes back to its place
contact-next-preferred-ends = it waits no longer for one agent alone
contact-next-queued = an agent becomes free, or the customer leaves
contact-next-scheduled = its time comes, and it begins to wait
contact-next-spill = agents of other sites may take it, too
contact-next-step = it reaches step { $step }: { $agents }
contact-next-stranded = its front end comes back and it keeps its place, or the place is given up
contact-next-wrap-up = the agent finishes, or wrap-up runs out
contact-not-found = nothing is known of { $contact }
contact-not-found-cause = it is not live, and the node that answered keeps no record of it
contact-not-found-remedy = check the id
contact-orphaned-flag = ORPHANED
contact-plan-already-answered = somebody has answered it: it is { $stage }
contact-plan-channel-accepted = { $queue } takes its kind, { $channel }
contact-plan-channel-rejected = { $queue } does not take its kind, { $channel }
contact-plan-closed-callback = the queue is CLOSED now: the customer is called back when it opens
contact-plan-closed-overflow = the queue is CLOSED now, and sends it there
contact-plan-closed-waits = the queue is CLOSED now: it waits there anyway
contact-plan-current-queue = it is in { $queue }
contact-plan-destination-load = waiting there: { $waiting }, free agents: { $free }
contact-plan-keeps-arrival = waits in { $queue } with its own arrival
contact-plan-move-name = move { $contact } to { $queue }
contact-plan-offer-withdrawn = the offer to { $agent } is taken back
contact-plan-offered-immediately = an agent is offered it at once
contact-plan-queue-closed = the queue is closed, and turns such contacts away
contact-plan-rejected = the customer is TURNED AWAY, and loses the place
contact-plan-remove-name = remove { $contact }
contact-plan-steps-restart = its steps begin anew
contact-plan-summary = { $channel }, { $stage } in { $queue }, at { $site }
contact-plan-unanswered = nobody has answered it: it is { $stage }
contact-position-by-arrival = its place is by its arrival
contact-position-head-start = its place is as if it had arrived { $duration } earlier
contact-position-strict-priority = its place is before all without strict priority
contact-remove-confirm = Turn { $contact } away?
contact-show-with-agent = { $agent } at { $site }, offered { $when } (token { $token })
contact-step-any-agent = any agent of the queue
contact-step-head-start = { $duration } ahead in the queue
contact-step-queues = also agents who serve { $queues }
contact-step-sites = agents of { $sites }
contact-step-skills = skills { $skills }
contact-survey-score = { $score } of 100
contact-unknown-agent = somebody
contact-wrap-up-continues = { $agent } still wraps up; reports count all of it
customer-erase-active-contacts = contacts that go on, and will be recorded without the customer: { $contacts }
customer-erase-backups-remain = backups still have them: `quorumcall customer erased` lists whom a restore is to leave out
customer-erase-callbacks-cancelled = callbacks that are not made: { $contacts }
customer-erase-confirm-action = erase them
customer-erase-damaged-records = some records are missing or damaged: if no node has them, recordings that only they name are KEPT, and so are damaged files
customer-erase-failed = nobody was erased
customer-erase-list-failed-remedy = the customer is erased: write what `quorumcall customer erased` prints into a file outside the cluster
customer-erase-list-reminder = keep what `quorumcall customer erased` prints outside the cluster; a restore asks for it
customer-erase-list-written = { $file } lists all who were erased; a restore asks for it
customer-erase-number-remedy = write the number with + and its country code
customer-erase-plan-name = erase { $customer }
customer-erase-reports-kept = reports keep their numbers, without these contacts behind them
customer-erase-title = { $customer ->
    [one] Erase { $customer }: { $contacts } contact, { $recordings } of them recorded
   *[other] Erase { $customer }: { $contacts } contacts, { $recordings } of them recorded
}
customer-erased-audit-expired = yes; the audit trail of that time is deleted
customer-no-records = NOTHING IS RECORDED under this name: write a number with + and its country code, and an id as the front end does
customer-no-records-suggestion = NOTHING IS RECORDED under this name: perhaps you mean { $numbers }
customer-not-erased = { $customer } was not erased
customer-not-erased-cause = no erased customer has this number or id
customer-not-erased-remedy = write it as the front end does; `quorumcall customer show { $customer }` lists what is recorded
duration-after = after { $duration }
find-more-results = There may be more: a day or more digits narrow it down.
label-attribute = attribute { $name }
overflow-cause-closed = the queue was closed
overflow-cause-full = the queue was full
overflow-cause-unknown = for a reason that this program does not know
plan-irreversible = this cannot be undone
plan-irreversible-emphatic = this CANNOT BE UNDONE
recording-playing = { $phone } rings, and plays the recording of { $contact }
recording-playing-at-site = { $phone } at { $site } rings, and plays the recording of { $contact }
response-invalid-hash = has a hash that is none

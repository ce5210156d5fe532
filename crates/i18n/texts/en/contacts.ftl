### Commands for contacts and customers.

contact-answered-by = by { $agent } after { $waited }
contact-answered-by-at-site = by { $agent } at { $site } after { $waited }
contact-arrived-at-site = { $when } at { $site }
contact-callback-requested = requested by the customer
contact-change-closed = cannot change contact { $contact }
contact-change-closed-cause = the contact is already closed
contact-change-closed-remedy = see its outcome with `quorumcall contact show { $contact }`
contact-channel-priority = { $channel }, priority { $priority }
contact-event-agent-ended = the agent ended the conversation
contact-event-callback = converted to a callback: { $why }
contact-event-callback-due = callback due
contact-event-callback-postponed = callback postponed
contact-event-conference = conference started: { $consult }
contact-event-consultation = consultation started: { $consult }
contact-event-customer-ended = the customer ended the conversation
contact-event-more = { $count ->
    [one] and { $count } more event
   *[other] and { $count } more events
}
contact-event-offer-failed = offer failed: { $why }
contact-event-offered = offered to { $agent } at { $site }
contact-event-orphaned = agent or ingress disconnected
contact-event-overflowed = moved to { $queue }: { $why }
contact-event-reconnected = connection restored
contact-event-resumed = ingress reconnected
contact-event-stranded = ingress disconnected
contact-event-transferred = transferred to { $queue }
contact-event-unknown = event not recognised by this client
contact-event-wrap-up = wrap-up started
contact-event-wrapped-up = { $agent } finished wrap-up
contact-explain-ahead = { $count ->
    [one] { $count } contact ahead in the queue
   *[other] { $count } contacts ahead in the queue
}
contact-explain-arrived = arrived { $when }
contact-explain-closed = contact { $contact }: closed
contact-explain-closed-outcome = contact { $contact }: closed ({ $outcome }), { $when }
contact-explain-cool-down = not offered to this agent for another { $duration }
contact-explain-exclusions = why agents are excluded ({ $agents })
contact-explain-failed = cannot explain contact { $contact }
contact-explain-failed-offers = unsuccessful offers
contact-explain-failed-remedy = check the id, or use --linearizable to read the latest state
contact-explain-first-in-queue = first in the queue
contact-explain-origin = { $channel }, priority { $priority }, at { $site }, via { $ingress }
contact-explain-orphaned = the agent or ingress DISCONNECTED during the conversation
contact-explain-past-offer = { $agent }: { $end } after { $duration }
contact-explain-reason = reason: { $reason }
contact-explain-title = contact { $contact }: { $stage } in { $queue }
contact-explain-waited = in this queue for { $waited }, at step { $step }
contact-explain-waited-steps = in this queue for { $waited }, at step { $step } of { $steps }
contact-explain-with-agent = with { $agent } at { $site }, offered { $when } (token { $token })
contact-list-more = { $count ->
    [one] showing { $shown } of { $count } contact; next page: --skip { $skip }
   *[other] showing { $shown } of { $count } contacts; next page: --skip { $skip }
}
contact-move-confirm = Move { $contact } to { $to }?
contact-next-accepted = the ingress connects the customer to the agent, or the contact returns to its queue position
contact-next-connected = the agent or the customer ends the conversation
contact-next-cool-down = the contact can be offered to { $agent } again
contact-next-offer-timeout = the contact returns to its queue position unless { $agent } answers
contact-next-offered = the agent answers or declines, or the contact returns to its queue position
contact-next-preferred-ends = the contact stops waiting for its preferred agent
contact-next-queued = an agent becomes available, or the customer abandons
contact-next-scheduled = the callback becomes due and enters the queue
contact-next-spill = agents at other sites become eligible
contact-next-step = routing widens to step { $step }: { $agents }
contact-next-stranded = the contact keeps its queue position if its ingress reconnects in time, and loses it otherwise
contact-next-wrap-up = the agent finishes wrap-up, or it times out
contact-not-found = contact { $contact } not found
contact-not-found-cause = the contact is not active, and the responding node has no record of it
contact-not-found-remedy = check the id
contact-orphaned-flag = ORPHANED
contact-plan-already-answered = the contact has already been answered: it is { $stage }
contact-plan-channel-accepted = { $queue } accepts { $channel } contacts
contact-plan-channel-rejected = { $queue } does not accept { $channel } contacts
contact-plan-closed-callback = the queue is CLOSED: the customer is called back when it opens
contact-plan-closed-overflow = the requested queue is CLOSED, so the contact overflows to that queue
contact-plan-closed-waits = the queue is CLOSED, but the contact will still wait in it
contact-plan-current-queue = the contact is in { $queue }
contact-plan-destination-load = waiting in that queue: { $waiting }, available agents: { $free }
contact-plan-keeps-arrival = the contact waits in { $queue } and keeps its arrival time
contact-plan-move-name = move { $contact } to { $queue }
contact-plan-offer-withdrawn = the offer to { $agent } is withdrawn
contact-plan-offered-immediately = the contact is offered to an agent immediately
contact-plan-queue-closed = the queue is closed and rejects such contacts
contact-plan-rejected = the contact is REJECTED and loses its queue position
contact-plan-remove-name = remove { $contact }
contact-plan-steps-restart = its routing steps restart
contact-plan-summary = { $channel }, { $stage } in { $queue }, at { $site }
contact-plan-unanswered = the contact has not been answered: it is { $stage }
contact-position-by-arrival = queued by arrival time
contact-position-head-start = queued with a head start of { $duration }
contact-position-strict-priority = queued ahead of all contacts without strict priority
contact-remove-confirm = Remove { $contact } from its queue?
contact-dismiss-plan = dismiss unserved customers: { $count }
contact-dismiss-more = older entries remain: run the command again
contact-dismiss-confirm = Dismiss them without a call or reply?
contact-dismiss-none = no closed contact matches
contact-dismiss-none-remedy = list the entries with quorumcall report contacts --call-back
outcome-left-flow = left the IVR
outcome-left-flow-detail = left an IVR flow unserved; not counted in the queue's statistics
outcome-no-quorum-detail = rejected because the site had no quorum
contact-show-with-agent = { $agent } at { $site }, offered { $when } (token { $token })
contact-step-any-agent = any agent serving the queue
contact-step-head-start = head start of { $duration }
contact-step-queues = also agents serving { $queues }
contact-step-sites = agents at { $sites }
contact-step-skills = skills { $skills }
contact-survey-score = { $score } out of 100
contact-unknown-agent = an unknown agent
contact-wrap-up-continues = { $agent } is still in wrap-up; reports include the full wrap-up time
customer-erase-active-contacts = active contacts (conversations from an inbox end, the others continue) that will be stored without customer data: { $contacts }
customer-erase-after-restore = the cluster was restored at { $time }: if the backup lacked a call and the recording store lacks it too, its recording on the PBX is NOT ERASED; find such calls in the PBX's call log, and delete their files
customer-erase-backups-remain = existing backups still contain the records: `quorumcall customer erased` lists the customers to exclude from a restore
customer-erase-callbacks-cancelled = callbacks to be cancelled: { $contacts }
customer-erase-confirm-action = erase this customer's records
customer-erase-damaged-records = some records are missing or corrupt: if no node has a copy, recordings referenced only by those records are KEPT, as are the corrupt files
customer-erase-failed = no records were erased
customer-erase-list-failed-remedy = the customer was erased; save the output of `quorumcall customer erased` to a file outside the cluster
customer-erase-list-reminder = save the output of `quorumcall customer erased` outside the cluster; it is required to restore a backup
customer-erase-list-written = the erasure list is in { $file }; it is required to restore a backup
customer-erase-number-remedy = enter the number with + and the country code
customer-erase-plan-name = erase { $customer }
customer-erase-reports-kept = report totals are unchanged, but the underlying contact records are deleted
customer-erase-title = { $contacts ->
    [one] Erase { $customer }: { $contacts } contact record; recorded calls: { $recordings }
   *[other] Erase { $customer }: { $contacts } contact records; recorded calls: { $recordings }
}
customer-erased-audit-expired = yes; the audit entry has expired
customer-no-records = NO RECORDS found for this customer; enter a number with + and the country code, or an id exactly as the ingress sends it
customer-no-records-suggestion = NO RECORDS found for this customer; similar numbers: { $numbers }
customer-not-erased = { $customer } has not been erased
customer-not-erased-cause = this number or id is not in the erasure list
customer-not-erased-remedy = enter it exactly as the ingress sends it; `quorumcall customer show { $customer }` lists the stored records
duration-after = after { $duration }
find-more-results = There may be more results. Add a day or more digits to narrow the search.
label-attribute = attribute { $name }
overflow-cause-closed = the queue was closed
overflow-cause-full = the queue was full
overflow-cause-unknown = reason not recognised by this client
plan-irreversible = this cannot be undone
plan-irreversible-emphatic = this CANNOT BE UNDONE
recording-playing = ringing { $phone } to play the recording of { $contact }
recording-playing-at-site = ringing { $phone } at { $site } to play the recording of { $contact }
response-invalid-hash = contains an invalid hash

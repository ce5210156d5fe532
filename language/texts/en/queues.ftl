### Commands for queues and calendars.

duration-on-average = { $time } on average
preview-contacts-stranded = { $contacts ->
    [one] { $contacts } contact loses its front end: it keeps its place, and is not offered before it is attached elsewhere
   *[other] { $contacts } contacts lose their front end: they keep their places, and are not offered before it is attached elsewhere
}
preview-for-now = { $what }, for now
preview-offered-immediately = { $count ->
    [one] { $count } contact is offered to an agent at once
   *[other] { $count } contacts are offered to agents at once
}
preview-overflow-callback = new callers are called back in their order
preview-overflow-queue = new contacts wait in { $queue } while that queue accepts them
preview-overflow-rejected = new contacts are TURNED AWAY
preview-queue-agents = queue { $queue }, agents logged in: { $before } → { $after }
preview-queue-reopens = takes contacts again
preview-unavailable = no node can tell now what follows
preview-would-be-rejected = it would be REFUSED now: { $why }
queue-close-confirm = Close { $queue } until { $until }?
queue-close-plan-name = close { $queue }
queue-flush-confirm-action = turn away those who wait
queue-plan-accepts-again = takes contacts again, as its opening hours say
queue-plan-agents-keep-contacts = agents keep the contacts that they have
queue-plan-closed-until = it is closed until { $until }
queue-plan-contacts-kept = { $count ->
    [one] { $count } contact waits, and keeps its place
   *[other] { $count } contacts wait, and keep their places
}
queue-plan-contacts-rejected = { $count ->
    [one] { $count } contact is TURNED AWAY
   *[other] { $count } contacts are TURNED AWAY
}
queue-plan-not-closed = nobody has closed it: its opening hours say when it is open
queue-plan-reopens = it would open again { $until }
queue-plan-replaces-closure = the closure until { $time } is over then
queue-plan-waiting-longest = { $waiting }, the longest for { $time }
queue-read-not-found-cause = the centre has no queue with this id
queue-read-not-found-remedy = `quorumcall queue list` shows the queues
queue-reopen-confirm = Reopen { $queue }?
queue-reopen-plan-name = reopen { $queue }
queue-show-abandoned = { $abandoned }, of them { $short } at once
queue-show-closed-manually = closed at once, until { $until }
queue-show-configuration = configuration, as centre.toml has it
queue-show-expected-wait = { $head } by the head of the line, { $length } by the length
queue-show-service-levels = { $offered } of those offered, { $answered } of those answered
queue-show-sl-target = { $share } % within { $time }
queue-show-waiting-unserved = { $waiting }, and nobody is there for { $count }

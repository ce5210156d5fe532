### Commands for queues and calendars.

duration-on-average = { $time } on average
preview-contacts-stranded = { $contacts ->
    [one] { $contacts } contact loses its ingress: it keeps its queue position, but is not offered until the ingress connects to another site
   *[other] { $contacts } contacts lose their ingress: they keep their queue positions, but are not offered until the ingress connects to another site
}
preview-for-now = { $what }, for now
preview-offered-immediately = { $count ->
    [one] { $count } contact is offered to an agent immediately
   *[other] { $count } contacts are offered to agents immediately
}
preview-overflow-callback = new callers are called back in order of arrival
preview-overflow-queue = new contacts overflow to { $queue } while that queue accepts them
preview-overflow-rejected = new contacts are REJECTED
preview-queue-agents = queue { $queue }, agents logged in: { $before } → { $after }
preview-queue-reopens = accepts contacts again
preview-unavailable = no node can preview the effect at the moment
preview-would-be-rejected = the command would currently be REJECTED: { $why }
queue-close-confirm = Close { $queue } until { $until }?
queue-close-plan-name = close { $queue }
queue-flush-confirm-action = reject the waiting contacts
queue-plan-accepts-again = the queue accepts contacts again during its opening hours
queue-plan-agents-keep-contacts = agents keep their current contacts
queue-plan-closed-until = the queue is closed until { $until }
queue-plan-contacts-kept = { $count ->
    [one] { $count } waiting contact keeps its position
   *[other] { $count } waiting contacts keep their positions
}
queue-plan-contacts-rejected = { $count ->
    [one] { $count } contact is REJECTED
   *[other] { $count } contacts are REJECTED
}
queue-plan-not-closed = the queue has not been closed manually; it follows its opening hours
queue-plan-reopens = the queue reopens { $until }
queue-plan-replaces-closure = this replaces the current closure until { $time }
queue-plan-waiting-longest = { $waiting }, longest wait { $time }
queue-read-not-found-cause = no queue has this id
queue-read-not-found-remedy = run `quorumcall queue list` to see the queues
queue-reopen-confirm = Reopen { $queue }?
queue-reopen-plan-name = reopen { $queue }
queue-show-abandoned = { $abandoned } (short abandons: { $short })
queue-show-closed-manually = closed manually until { $until }
queue-show-configuration = configuration, in centre.toml format
queue-show-expected-wait = { $head } by head of line, { $length } by queue length
queue-show-service-levels = { $offered } of offered, { $answered } of answered
queue-show-sl-target = { $share }% within { $time }
queue-show-waiting-unserved = { $waiting }, of which { $count } with no agent on duty

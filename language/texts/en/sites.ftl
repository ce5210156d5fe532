### Commands for sites.

drain-ended-early = the drain of { $site } ended before the site was drained
drain-ended-early-cause = the site is { $state }: somebody cancelled it, it expired, or the site was lost
drain-ended-early-remedy = `quorumcall site show { $site }` shows what is true now
drain-wait-deadline-passed = the deadline has passed
drain-wait-failed = the drain of { $site } cannot be followed; it continues
drain-wait-failed-remedy = `quorumcall site show { $site }` shows how far it has come
drain-wait-interrupted = the drain of { $site } continues; this program stopped following it
drain-wait-interrupted-remedy = `quorumcall site show { $site }` shows how far it has come, `quorumcall site cancel-drain { $site }` ends it
drain-wait-retrying = no answer, asking again; the drain continues: { $why }
response-lacks-quorum-impact = does not say what is left of the quorum
response-lacks-site-impact = does not describe the site
site-agents-restored = { $free ->
    [one] { $free } free agent there gets contacts again
   *[other] { $free } free agents there get contacts again
}
site-agents-unreachable = { $agents ->
    [one] its { $agents } agent is unreachable until they log in elsewhere
   *[other] its { $agents } agents are unreachable until they log in elsewhere
}
site-change-blocked = { $change } is not possible now; nothing was changed
site-change-blocked-remedy = `quorumcall site show { $site }` shows the current state
site-change-cancel-drain = cancel-drain of { $site }
site-change-drain = drain of { $site }
site-change-failover = failover of { $site }
site-change-in-doubt = whether { $change } was carried out
site-change-return = return of { $site }
site-change-unplanned-failover = failover-unplanned of { $site }
site-check-already-draining = it is { $state } already: cancel that drain first, or return the site
site-check-already-lost = it is lost already
site-check-drain-times = the cordon stands for { $expiry }, the deadline is in { $deadline }
site-check-has-drain = it has a drain
site-check-lost-cannot-drain = it is lost: it has no work that it could finish
site-check-lost-cannot-return = it is lost: it comes back when its nodes answer and have caught up
site-check-no-drain = it has no drain
site-check-nodes-reachable = its nodes answer
site-check-nodes-unreachable = its nodes do not answer
site-check-nothing-to-return = it is { $state }: there is nothing to return from
site-check-state = it is { $state }
site-check-use-planned-failover = its nodes answer: fail over without --unplanned, which moves its work away
site-confirm-cancel-drain = end its drain
site-confirm-declare-lost = declare it lost
site-confirm-drain = drain it
site-confirm-failover = move its work elsewhere
site-confirm-return = put it back into service
site-diff-drain-started = somebody drains it
site-diff-other = another city went out of service, its configuration was changed, or it was drained and returned meanwhile
site-diff-revision = revision { $before } → { $now }
site-diff-state = it was { $before }, and is { $now }
site-drain-ended = its drain is over
site-drained-quorum-warning = do not switch off what is drained already ({ $drained }): with both off, THE CLUSTER STOPS
site-effect-automatic-return = if its nodes answer, it comes back by itself after { $time }; to keep it out, drain it
site-effect-callbacks = { $count ->
    [one] calls and chats that wait then with their media there are called back ({ $count } waits now)
   *[other] calls and chats that wait then with their media there are called back ({ $count } wait now)
}
site-effect-callbacks-taken-over = another city calls the customers whom its lost connector was calling back: FIRST MAKE SURE THAT ITS ASTERISK IS OFF
site-effect-conversations-continue = conversations are never cut, and go on after the deadline
site-effect-deadline = in { $time } what is still offered there goes back to its place ({ $offered } now)
site-effect-disconnect = CONVERSATIONS ARE CUT at the deadline ({ $talking } now, and { $wrapping_up } in wrap-up)
site-effect-expiry = in { $time } the cordon is lifted by itself, if the site is well
site-effect-leader-moves = the leader is there: the lead goes to another city first
site-effect-leader-stays = the leader is there, and STAYS: no voter answers elsewhere
site-effect-manual-return = it comes back with `quorumcall site return { $site }`
site-effect-offers-requeued = { $offered ->
    [one] { $offered } offer goes back to its place at once
   *[other] { $offered } offers go back to their places at once
}
site-effect-orphans = { $talking ->
    [one] { $talking } conversation goes on if its talk path is up, and counts as an orphan
   *[other] { $talking } conversations go on if their talk path is up, and count as orphans
}
site-effect-overload = OVERLOAD at the other sites: { $loads }
site-effect-queues-unstaffed = NOBODY IS LEFT who serves { $queues }
site-effect-return-when-reachable = it comes back with `quorumcall site return { $site }`, once its nodes answer
site-effect-routing-resumes = it gets work again
site-effect-routing-resumes-now = it gets work again, at once
site-effect-routing-stops = no new work there from now on
site-effect-shut-down-when-drained = conversations are never cut: once it is drained, it can be switched off
site-engaged-count = { $count ->
    [one] { $count } contact or offer
   *[other] { $count } contacts and offers
}
site-ingress-contacts = { $count ->
    [one] { $count } contact of front ends there
   *[other] { $count } contacts of front ends there
}
site-leader-unknown = NONE known
site-load-no-agents = NOBODY
site-overload-load = load { $load }
site-phones-unreachable = the phones of { $site }; tried again { $again }
site-plan-cancel-drain = cancel-drain { $site }
site-plan-drain = drain { $site }
site-plan-failover = failover { $site }
site-plan-return = return { $site }
site-plan-stale = site { $site } was changed after the plan was made
site-plan-unplanned-failover = failover-unplanned { $site }
site-quorum-kept = kept without it: { $answer } of { $voters } voters answer elsewhere, { $needed } are needed
site-quorum-lost = LOST without it: { $answer } of { $voters } voters answer elsewhere, { $needed } are needed
site-return-manual = when an operator says so
site-revision-unchanged-hint = has revision { $revision } as long as it was not
site-service-level = { $level } of those offered
site-show-not-found-remedy = `quorumcall site list` shows the sites
site-two-sites-warning = automatic failover between { $one } and { $other } is impossible: whichever of them is left cannot tell a lost city from a broken line, and both must not decide. It needs a third place: `quorumcall cluster join-token --site PLACE --role witness` (a small machine without agents is enough)
site-waiting-count = { $count } with their media there
site-work-summary = { $offered ->
    [one] { $offered } offered, { $talking } in conversation, { $wrapping_up } in wrap-up; { $waiting } waits with its media there
   *[other] { $offered } offered, { $talking } in conversation, { $wrapping_up } in wrap-up; { $waiting } wait with their media there
}

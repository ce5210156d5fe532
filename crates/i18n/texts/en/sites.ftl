### Commands for sites.

drain-ended-early = the drain of { $site } ended before it was complete
drain-ended-early-cause = the site is { $state }: the drain was cancelled or expired, or the site was lost
drain-ended-early-remedy = run `quorumcall site show { $site }` to check the current state
drain-wait-deadline-passed = the deadline has passed
drain-wait-failed = cannot track the drain of { $site }; the drain continues
drain-wait-failed-remedy = run `quorumcall site show { $site }` to check its progress
drain-wait-interrupted = stopped waiting; the drain of { $site } continues
drain-wait-interrupted-remedy = check progress with `quorumcall site show { $site }`, or cancel with `quorumcall site cancel-drain { $site }`
drain-wait-retrying = no response, retrying; the drain continues: { $why }
response-lacks-quorum-impact = contains no quorum data
response-lacks-site-impact = contains no impact data for the site
site-agents-restored = { $free ->
    [one] { $free } available agent at the site receives contacts again
   *[other] { $free } available agents at the site receive contacts again
}
site-agents-unreachable = { $agents ->
    [one] the site's { $agents } agent is unreachable until logged in at another site
   *[other] the site's { $agents } agents are unreachable until they log in at another site
}
site-change-blocked = { $change } is not possible now; nothing was changed
site-change-blocked-remedy = run `quorumcall site show { $site }` to check the current state
site-change-cancel-drain = the cancellation of the drain of { $site }
site-change-drain = the drain of { $site }
site-change-failover = the failover of { $site }
site-change-in-doubt = whether { $change } was applied
site-change-return = the return of { $site } to service
site-change-unplanned-failover = the unplanned failover of { $site }
site-check-already-draining = the site is already { $state }: cancel that drain or return the site to service first
site-check-already-lost = the site is already marked as lost
site-check-drain-times = the drain expires in { $expiry }; its deadline is in { $deadline }
site-check-has-drain = the site has an active drain
site-check-lost-cannot-drain = the site is lost, so there is nothing to drain
site-check-lost-cannot-return = the site is lost: it can return once its nodes are reachable and have caught up
site-check-lost-use-unplanned = the site is lost, and its work has moved to the other sites; to release any calls and callbacks still held for it, add --unplanned
site-check-no-drain = the site has no active drain
site-check-nodes-reachable = the site's nodes are reachable
site-check-nodes-unreachable = the site's nodes are unreachable
site-check-nothing-to-return = the site is { $state }, so it does not need to be returned to service
site-check-state = the site is { $state }
site-check-use-planned-failover = the site's nodes are reachable: omit --unplanned to move its work to the other sites
site-confirm-cancel-drain = cancel the site's drain
site-confirm-declare-lost = declare the site lost
site-confirm-drain = drain the site
site-confirm-failover = fail over to the other sites
site-confirm-return = return the site to service
site-diff-drain-started = a drain has been started
site-diff-other = another site went out of service, or this site was reconfigured, or drained and returned, in the meantime
site-diff-revision = revision { $before } → { $now }
site-diff-state = state changed from { $before } to { $now }
site-drain-ended = the site's drain ends
site-drained-quorum-warning = keep the already drained sites ({ $drained }) running: with those and this site shut down, THE CLUSTER LOSES QUORUM
site-effect-automatic-return = the site returns to service automatically { $time } after its nodes become reachable; drain it to prevent this
site-effect-callbacks = calls and chats still waiting with media at the site then become callbacks ({ $count } waiting now)
site-effect-callbacks-taken-over = another site redials the callbacks that the lost connector had in progress: FIRST MAKE SURE THAT THIS SITE'S ASTERISK IS SHUT DOWN
site-effect-conversations-continue = conversations are not disconnected, even after the deadline
site-effect-deadline = in { $time }, pending offers return to their queue positions ({ $offered } now)
site-effect-disconnect = CONVERSATIONS ARE DISCONNECTED at the deadline ({ $talking } in progress now, { $wrapping_up } in wrap-up)
site-effect-expiry = in { $time }, the drain expires automatically if the site is healthy
site-effect-leader-moves = the leader is at this site: leadership moves to another site first
site-effect-leader-stays = the leader STAYS at this site: no voter is reachable elsewhere
site-effect-manual-return = to return the site to service, run `quorumcall site return { $site }`
site-effect-offers-requeued = { $offered ->
    [one] { $offered } offered contact returns to its queue position immediately
   *[other] { $offered } offered contacts return to their queue positions immediately
}
site-effect-orphans = { $talking ->
    [one] { $talking } conversation is marked as orphaned, and continues if its media path is up
   *[other] { $talking } conversations are marked as orphaned, and continue if their media path is up
}
site-effect-overload = OVERLOAD at the other sites: { $loads }
site-effect-queues-unstaffed = NO AGENTS REMAIN for { $queues }
site-effect-return-when-reachable = once the site's nodes are reachable, return it to service with `quorumcall site return { $site }`
site-effect-routing-resumes = routing to the site resumes
site-effect-routing-resumes-now = routing to the site resumes immediately
site-effect-agents-continue = the site's agents keep working through the other sites; to stop them too, add --off-duty
site-effect-desk-phones = agents with desk phones on the site's PBX get no calls until they select another phone ({ $desk_phones } now)
site-effect-off-duty = the site's agents get no new contacts, wherever they are logged in ({ $agents } now)
site-effect-queues-without-phones = NO AGENTS REMAIN for calls in { $queues }
site-effect-sessions-move = sessions on the site's servers move to other sites with their contacts, after any call in progress ({ $sessions } now)
site-effect-sessions-stay = NO OTHER SITE IS IN SERVICE: sessions on the site's servers get no new contacts ({ $sessions } now)
site-effect-routing-stops = no new contacts are routed to the site
site-effect-shut-down-when-drained = conversations are not disconnected; the site can be shut down once it is drained
site-engaged-count = { $count ->
    [one] { $count } contact or offer
   *[other] { $count } contacts and offers
}
site-ingress-contacts = { $count ->
    [one] { $count } contact from the site's ingresses
   *[other] { $count } contacts from the site's ingresses
}
site-leader-unknown = UNKNOWN
site-load-no-agents = NO AGENTS
site-overload-load = load { $load }
site-phones-unreachable = phones at { $site }; next retry { $again }
site-plan-cancel-drain = cancel the drain of { $site }
site-plan-drain = drain { $site }
site-plan-failover = fail over { $site }
site-plan-return = return { $site } to service
site-plan-stale = site { $site } has changed since the plan was made
site-plan-unplanned-failover = fail over { $site } (unplanned)
site-quorum-kept = holds without this site: { $answer } of { $voters } voters reachable, { $needed } required
site-quorum-lost = LOST without this site: { $answer } of { $voters } voters reachable elsewhere, { $needed } required
site-return-manual = manual return only
site-revision-unchanged-hint = still shows revision { $revision } if the change was not applied
site-service-level = { $level } of offered contacts
site-show-not-found-remedy = run `quorumcall site list` to see the sites
site-two-sites-warning = automatic failover between { $one } and { $other } is not possible: the surviving site cannot distinguish a site failure from a link failure, which risks split brain. Add a witness at a third site: `quorumcall cluster join-token --site PLACE --role witness` (a small machine without agents is enough)
site-waiting-count = { $count } with media at this site
site-work-summary = { $offered } offered, { $talking } in conversation, { $wrapping_up } in wrap-up; { $waiting } waiting with media at the site

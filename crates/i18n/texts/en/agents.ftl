### Commands for agents and teams.

agent-change-failed = { $agent } was not { $done }
agent-change-failed-many = { $agent } and { $others } more were not { $done }
agent-change-impossible-remedy = exclude this agent; `quorumcall agent list` shows who is logged in
agent-change-outcome-unknown = whether { $agent } was { $done }
agent-change-stale-remedy = review the remaining agents before retrying
agent-done-logged-out = logged out
agent-done-moved-back = moved back
agent-done-not-ready = set to not ready
agent-done-ready = set to ready
agent-end-move-confirm = { $count ->
    [one] Move { $count } agent back to the usual queues?
   *[other] Move { $count } agents back to their usual queues?
}
agent-end-move-failed = no agents were moved back
agent-history-ongoing = { $duration } so far
agent-id-lookup-hint = to find an id by name, run `quorumcall agent list --text NAME`
agent-id-suggestion = try `{ $id }`
agent-list-home-site = HOME SITE
agent-list-more = showing { $shown } of { $total } agents; next page: --after { $next }
agent-log-out-confirm = { $count ->
    [one] Log out { $count } agent?
   *[other] Log out { $count } agents?
}
agent-log-out-confirm-busy = { $count ->
    [one] Log out { $count } agent ({ $talking } IN CONVERSATION)?
   *[other] Log out { $count } agents ({ $talking } IN CONVERSATION)?
}
agent-log-out-failed = no agents were logged out
agent-monitor-ambiguous = { $agent } is in { $count } conversations: { $contacts }
agent-monitor-failed = cannot start monitoring
agent-monitor-failed-remedy = choose a contact with --contact; `quorumcall agent show` lists them
agent-monitor-no-conversation = { $agent } is not in a conversation
agent-monitor-ringing-barge = calling { $phone } at { $site }: answer to barge in on contact { $contact } with { $agent }
agent-monitor-ringing-listen = calling { $phone } at { $site }: answer to monitor { $agent } on contact { $contact }
agent-monitor-ringing-whisper = calling { $phone } at { $site }: answer to whisper to { $agent } on contact { $contact }
agent-monitor-wrong-contact = { $agent } is handling { $others }, not { $contact }
agent-move-confirm = { $count ->
    [one] Move { $count } agent to { $queues } { $span }?
   *[other] Move { $count } agents to { $queues } { $span }?
}
agent-move-confirm-queues-site = { $count ->
    [one] Move { $count } agent to { $queues } (reporting site { $site }) { $span }?
   *[other] Move { $count } agents to { $queues } (reporting site { $site }) { $span }?
}
agent-move-confirm-site = { $count ->
    [one] Move { $count } agent to reporting site { $site } { $span }?
   *[other] Move { $count } agents to reporting site { $site } { $span }?
}
agent-move-failed = no agents were moved
agent-move-invalid-grade = expected QUEUE=N, where N is a grade from 1 to 10
agent-move-not-in-queue = { $agent } does not serve { $queue }, so there is no queue to replace
agent-move-not-in-queue-remedy = omit --from to replace all queues, or exclude this agent
agent-move-replaces-existing = { $agent } already has a temporary move until { $until }, which this one replaces
agent-move-summary = { $count ->
    [one] { $count } agent to move
   *[other] { $count } agents to move
}
agent-move-summary-expiry = reverts automatically { $until }
agent-move-summary-site = reporting site { $site }
agent-not-ready-confirm = { $count ->
    [one] Set { $count } agent to not ready?
   *[other] Set { $count } agents to not ready?
}
agent-not-ready-failed = no agents were set to not ready
agent-plan-log-out-orphans = { $count ->
    [one] offline; { $count } conversation continues WITHOUT THE AGENT
   *[other] offline; { $count } conversations continue WITHOUT THE AGENT
}
agent-plan-not-logged-in = is not logged in
agent-plan-pending-not-ready = not ready after current contacts
agent-plan-stale-conversation = { $agent } started a conversation after the plan was made
agent-plan-unreachable = is unreachable, and resumes the previous state on reconnecting
agent-ready-confirm = { $count ->
    [one] Set { $count } agent to ready?
   *[other] Set { $count } agents to ready?
}
agent-ready-failed = no agents were set to ready
agent-selection-too-large = { $count } agents match, but at most { $max } can be changed at once
agent-selection-too-large-remedy = narrow the filter and apply the change in batches
agent-show-moved = until { $until }; reporting site { $site }
agent-show-phone = { $phone } at { $site }
agent-show-phone-only = { $phone } at { $site } (phone only)
agent-show-session = at { $site }, on node { $node }
agent-block-maintenance = session is on drained { $site }
agent-block-missed-offers = missed offers paused all media
agent-block-no-capacity = capacity is zero
agent-block-no-queues = in no queue
agent-block-no-softphone = softphone not connected
agent-block-off-duty = { $site } is off duty
agent-block-phone-drained = phone is on the drained PBX of { $site }
agent-block-site-down = session is on unreachable { $site }
agent-block-site-returning = session is on returning { $site }
agent-state-no-calls = no calls: { $why }
agent-state-no-offers = no offers: { $why }
agent-state-some-offers = local contacts only: { $why }
agent-state-break = break: { $reason }
agent-state-by-phone = on phone { $phone } at { $site }
agent-state-pending-not-ready = then not ready: { $why }
duration-permanent = permanently
plan-stale-review-remedy = review the new plan before retrying
queue-not-found-cause = the cluster has no queue with this id
queue-not-found-remedy = list queues with `quorumcall queue list`
response-agent-without-name = contains an agent without a name
response-agent-without-site = contains a conversation whose agent has no site
response-invalid-agent-id = contains an invalid agent id
response-invalid-agent-queues = contains an agent with invalid queue ids
response-invalid-contact-id = contains an invalid contact id
response-invalid-site-id = contains an invalid site id
response-missing-agent = does not include the agent

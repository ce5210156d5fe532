### Commands for agents and teams.

agent-change-failed = { $agent } was not { $done }
agent-change-failed-many = { $agent } and { $others } more were not { $done }
agent-change-impossible-remedy = leave this agent out; `quorumcall agent list` shows who is there
agent-change-outcome-unknown = whether { $agent } was { $done }
agent-change-stale-remedy = look again at the agents that are left, then decide
agent-done-logged-out = logged out
agent-done-moved-back = moved back
agent-done-not-ready = made not ready
agent-done-ready = made ready
agent-end-move-confirm = { $count ->
    [one] Move { $count } agent back?
   *[other] Move { $count } agents back?
}
agent-end-move-failed = nobody was moved back
agent-history-ongoing = { $duration } so far
agent-list-more = { $shown } of { $total } agents; more with --after { $next }
agent-log-out-confirm = { $count ->
    [one] Log out { $count } agent?
   *[other] Log out { $count } agents?
}
agent-log-out-confirm-busy = { $count ->
    [one] Log out { $count } agent, { $talking } IN CONVERSATION?
   *[other] Log out { $count } agents, { $talking } IN CONVERSATION?
}
agent-log-out-failed = nobody was logged out
agent-monitor-ambiguous = { $agent } is in { $count } conversations: { $contacts }
agent-monitor-failed = no phone rings
agent-monitor-failed-remedy = name one with --contact; `quorumcall agent show` lists them
agent-monitor-no-conversation = { $agent } is in no conversation
agent-monitor-ringing-barge = { $phone } at { $site } rings, to barge in { $contact } of { $agent }
agent-monitor-ringing-listen = { $phone } at { $site } rings, to listen in { $contact } of { $agent }
agent-monitor-ringing-whisper = { $phone } at { $site } rings, to whisper in { $contact } of { $agent }
agent-monitor-wrong-contact = { $agent } is not in conversation with { $contact }, but with { $others }
agent-move-confirm = { $count ->
    [one] Move { $count } agent to { $queues } { $span }?
   *[other] Move { $count } agents to { $queues } { $span }?
}
agent-move-confirm-queues-site = { $count ->
    [one] Move { $count } agent to { $queues }, counted for { $site }, { $span }?
   *[other] Move { $count } agents to { $queues }, counted for { $site }, { $span }?
}
agent-move-confirm-site = { $count ->
    [one] Move { $count } agent, counted for { $site }, { $span }?
   *[other] Move { $count } agents, counted for { $site }, { $span }?
}
agent-move-failed = nobody was moved
agent-move-invalid-grade = write QUEUE=N, with a grade from 1 to 10
agent-move-not-in-queue = { $agent } does not serve { $queue }, so that there is nothing to replace
agent-move-not-in-queue-remedy = leave --from out to replace all that they serve, or leave this agent out
agent-move-replaces-existing = { $agent } is moved until { $until }; this takes its place
agent-move-summary = { $count ->
    [one] { $count } agent moves
   *[other] { $count } agents move
}
agent-move-summary-expiry = back by themselves { $until }
agent-move-summary-site = counted for { $site }
agent-not-ready-confirm = { $count ->
    [one] Make { $count } agent not ready?
   *[other] Make { $count } agents not ready?
}
agent-not-ready-failed = nobody was made not ready
agent-plan-log-out-orphans = { $count ->
    [one] offline; { $count } conversation goes on WITHOUT THE AGENT
   *[other] offline; { $count } conversations go on WITHOUT THE AGENT
}
agent-plan-not-logged-in = is not logged in
agent-plan-pending-not-ready = not ready once free
agent-plan-stale-conversation = { $agent } has begun a conversation since the plan was made
agent-plan-unreachable = has lost the session, and is as before when it is back
agent-ready-confirm = { $count ->
    [one] Make { $count } agent ready?
   *[other] Make { $count } agents ready?
}
agent-ready-failed = nobody was made ready
agent-selection-too-large = { $count } agents match, and at most { $max } are changed at once
agent-selection-too-large-remedy = narrow the filter, and do it in parts
agent-show-moved = until { $until }; counts for { $site } meanwhile
agent-show-phone = { $phone } at { $site }
agent-show-phone-only = { $phone } at { $site }, and no desktop
agent-show-session = at { $site }, on node { $node }
agent-state-break = break: { $reason }
agent-state-by-phone = by phone { $phone } at { $site }
agent-state-pending-not-ready = then not ready: { $why }
duration-permanent = for good
plan-stale-review-remedy = look again, then decide
queue-not-found-cause = the cluster has no queue with this id
queue-not-found-remedy = `quorumcall queue list` shows what there is
response-agent-without-name = has an agent without a name
response-agent-without-site = has a conversation of an agent who works nowhere
response-invalid-agent-id = has an agent of no proper name
response-invalid-agent-queues = has an agent with queues of no proper name
response-invalid-contact-id = has a contact of no proper name
response-invalid-site-id = has a site of no name
response-missing-agent = does not describe the agent

### Failover drills.

drill-abort-confirm = Abort drill { $drill }?
drill-abort-on-service-level = when fewer than { $level } % are answered in target
drill-abort-on-unreachable = when another voter or city does not answer
drill-abort-on-wait = when somebody waits for longer than { $wait }
drill-abort-outcome = drill abort { $drill }: { $outcome }
drill-abort-outcome-unknown = whether drill { $drill } was aborted
drill-abort-plan-effect = Its nodes come back within seconds; what was measured so far is kept.
drill-abort-plan-remaining = drill { $drill }: { $site } is lost on purpose for another { $time } at most.
drill-abort-too-late = there is nothing to abort of drill { $drill }; nothing was changed
drill-abort-too-late-cause = its failure is over: it is { $state }
drill-abort-too-late-remedy = `quorumcall drill show { $drill }` tells how far it is
drill-aborted = drill { $drill } ended before its time; its city is called back
drill-aborted-remedy = see what it was, then rehearse again: `quorumcall drill show { $drill }`
drill-check-already-running = drill { $drill } is running
drill-check-capacity = the remaining agents can do the work
drill-check-island-delay = { $site } serves its own callers after { $time } without the others
drill-check-island-too-late = { $site } serves its own callers only after { $time }, when the drill is over
drill-check-no-retirement = no node is being retired
drill-check-none-running = no drill is running
drill-check-overload = OVERLOAD at the other sites (--accept-load): { $loads }
drill-check-overload-accepted = OVERLOAD accepted: { $loads }
drill-check-overload-existing = OVERLOAD with or without the drill: { $loads }
drill-check-sites-in-service = all cities are in service
drill-confirm-loss = lose it for the drill
drill-confirm-partition = cut it off for the drill
drill-data-lost = after drill { $drill } the cluster does not have all that was acknowledged
drill-data-lost-cause = { $count ->
    [one] { $count } node of { $site } had applied an entry where the log has another one, or none
   *[other] { $count } nodes of { $site } had applied an entry where the log has another one, or none
}
drill-data-lost-remedy = this must not happen: keep the folders and journals of these nodes, and report it with `quorumcall drill show { $drill }`
drill-duration-prompt = For how long, from 10s to 1h? Without an answer for 2m:
drill-effect-abort-service-level = it is aborted when fewer than { $percent } % are answered in target, of 20 at least
drill-effect-abort-unreachable = it is aborted when another voter or city does not answer
drill-effect-abort-wait = it is aborted when somebody has been waiting for { $time }
drill-effect-automatic-return = the city is in service again { $time } after it is back
drill-effect-conversations = { $talking ->
    [one] { $talking } conversation goes on if its talk path is up
   *[other] { $talking } conversations go on if their talk path is up
}
drill-effect-election = the leader is there: another city elects one; until then nothing is written
drill-effect-island = it serves its own callers alone, and then hands them back
drill-effect-load = load of the remaining agents: { $load }
drill-effect-loss = its nodes SERVE NOBODY and talk to nobody for { $time }, then come back by themselves
drill-effect-manual-return = afterwards it takes `quorumcall site return { $site }`: it returns by hand
drill-effect-offers = { $offered ->
    [one] { $offered } offer goes back to its place
   *[other] { $offered } offers go back to their places
}
drill-effect-partition = its nodes and gateways REACH NO OTHER SITE for { $time }
drill-effect-trunks = trunks between the PBXs stay up, so cross-site conversations continue
drill-event-declared-lost = detected: lost
drill-event-fault = fault
drill-event-fault-ended = failure over
drill-event-first-reoffer = first offer elsewhere of what agents there had
drill-event-first-reoffer-contact = first offer elsewhere of what agents there had: { $contact }
drill-event-in-service = full return: in service
drill-event-leader-unchanged = another leader: none, the lead was elsewhere
drill-event-new-leader = another leader: node { $node } ({ $site })
drill-event-reconnected = back
drill-event-report-finalised = account closed
drill-event-unreachable = not heard of
drill-failed = drill { $drill } failed
drill-follow-failed = drill { $drill } cannot be followed; it continues
drill-follow-failed-remedy = `quorumcall drill show { $drill }` shows how far it is
drill-follow-interrupted = drill { $drill } continues and ends by itself; this program stopped following it
drill-follow-interrupted-remedy = `quorumcall drill show { $drill }` shows how far it is, `quorumcall drill abort { $drill }` ends it
drill-goal-met = met
drill-goal-met-for = met for { $profiles }
drill-goal-missed = MISSED
drill-invalid-abort-rule = write `longest-wait=60s` or `service-level=80%`
drill-invalid-duration = write 10s to 1h
drill-no-island-cause = { $site } started no island, so its callers were not served
drill-no-island-remedy = check that the site's connector is running, then repeat the drill
drill-not-started = the drill was not started
drill-objective-prompt = What should the drill show? Its report begins with that:
drill-own-site-cause = you are logged in by SSH at { $site }, and would be cut off yourself
drill-own-site-remedy = log in at another city, and start it there
drill-period-after = after
drill-period-before = before
drill-period-during = during
drill-plan-name = drill of { $site }
drill-plan-title-loss = plan: drill: lose { $site } for { $time }
drill-plan-title-partition = plan: drill: cut { $site } off for { $time }
drill-progress-aborted = ABORTED by { $by }: { $why }; { $site } comes back
drill-progress-in-service = { $site } is in service again after { $time }; counting on for a while
drill-progress-line = drill { $drill }: { $line }
drill-progress-lost = { $site } counts as lost since { $time }
drill-progress-reconnected = { $site } is back after { $time }, and held
drill-progress-unreachable = { $site } is not heard of since { $time }
drill-report-abort-conditions = - Would be aborted: { $when }
drill-report-aborted = - **Aborted** after { $after } by { $by }: { $why }
drill-report-agents = - Agents unreachable: { $agents }, log-ins in other cities meanwhile: { $elsewhere }
drill-report-at-least = AT LEAST { $least }
drill-report-commit-stall = - Seen by clients: nothing was committed for { $still } at the longest (to 0.1 s), from { $from }
drill-report-deviations-heading = ## Deviations
drill-report-impact-heading = ## Work that moved
drill-report-island-began = - It served its own callers from { $from } after the fault on
drill-report-island-heading = ## What { $site } did alone
drill-report-island-live = - Of these, { $live } went on in the cluster
drill-report-island-merged = { $calls ->
    [one] - It had { $calls } call, answered or not; the merge ended { $at } after the fault
   *[other] - It had { $calls } calls, answered or not; the merge ended { $at } after the fault
}
drill-report-island-merging = - It has handed back { $calls } calls so far
drill-report-island-not-merged = - It has handed back nothing
drill-report-island-parted = - Parted from their agent or front end for good: { $parted }
drill-report-leaderless = - Nobody could be heard for { $gap }, before the new leader
drill-report-log-comparison = entry at the fault in the cluster's log: { $logs }
drill-report-no-objective = - Objective: none was said
drill-report-no-reason = no reason was given
drill-report-node-verdict = node { $node }: { $verdict }
drill-report-not-observed = - Seen by this terminal: it did not watch
drill-report-objective = - Objective: { $objective }
drill-report-observed-other-sites = - Seen by this terminal: no node of another city answered for { $silent } at the longest
drill-report-observed-partly = - Seen by this terminal: it watched from { $from } to { $to } after the fault, and no node answered it for { $silent } at the longest
drill-report-offers-withdrawn = - Offers taken back: { $offers }
drill-report-operations-lost = - Acknowledged operations lost: { $lost }
drill-report-orphaned = - Conversations without agent or front end: { $orphaned }
drill-report-recovery-heading = ## Recovery
drill-report-run-by = - Run by: { $who } ({ $reason })
drill-report-scope = - Scope: city { $site }, nodes { $nodes }, for { $planned }
drill-report-service-columns = | | offered | answered | in target | abandoned | service level | longest wait |
drill-report-service-heading = ## Service
drill-report-state = - State: { $state }
drill-report-stranded = - Contacts without their front end: { $stranded }, of which came back: { $resumed }
drill-report-timeline-columns = | what | when | after the fault | goal | verdict |
drill-report-timeline-heading = ## Times
drill-report-title-loss = # Drill { $drill }: loss of { $site }
drill-report-title-partition = # Drill { $drill }: partition of { $site }
drill-start-outcome-unknown = whether the drill of { $site } has begun
drill-started = drill { $id } of { $site }: begun. It ends by itself; `quorumcall drill show { $id }` reports
drill-unsafe = a drill of { $site } could become an outage; nothing was changed
drill-unsafe-remedy = docs/drills.md says what a drill needs
response-missing-drill = does not describe the drill
response-missing-drill-scenario = does not say what is rehearsed
response-unknown-drill-type = has a drill that this program does not know

### The failure matrix.

help-resilience = Predict the effect of every single failure, and list the remedies
help-resilience-check = Exit with 1 if a listed failure is critical
help-resilience-pairs = Also assess the loss of each pair of sites
resilience-baseline = Without a failure, the service level of the next { $horizon } is { $level }.
resilience-check-failed = the centre would not survive every listed failure
resilience-check-remedy = apply the remedies in the table
resilience-drilled = recovery { $recovery }, SL { $level }, { $age } ago
resilience-failure-gateway = gateway at { $site }
resilience-failure-link = link { $site } × { $other }
resilience-failure-node = node { $site }-{ $node }
resilience-failure-pbx = PBX at { $site }
resilience-failure-site = site { $site }
resilience-failure-site-and-agents = site { $site } with its agents
resilience-failure-site-pair = sites { $site } and { $other }
resilience-more-weaknesses = and { $count } more
resilience-new-weakness = New single point of failure: without { $site }, { $what }. To avoid it, { $remedy }.
resilience-no-baseline = There are too few recent contacts to predict the service level.
resilience-no-peak = The next 24 hours have no forecast contacts. A forecast needs an earlier day.
resilience-overdue-gateways = gateways without a recent heartbeat are assumed to work: { $gateways }
resilience-peak = At the forecast peak, from { $time }, it is { $level }.
resilience-remedy-add-site = add a site
resilience-remedy-add-sites = { $count ->
    [one] add a site or a witness
   *[other] add { $count } sites or witnesses
}
resilience-remedy-allow-site = add { $site } to a routing step of { $name }
resilience-remedy-assign = { $count ->
    [one] assign an agent at { $site } to { $name }
   *[other] assign { $count } agents at { $site } to { $name }
}
resilience-remedy-ca-key = copy authority.pem to a voter at { $site }
resilience-remedy-capacity = { $count ->
    [one] raise capacity.{ $medium } above 0 for an agent of { $name } at { $site }
   *[other] raise capacity.{ $medium } above 0 for { $count } agents of { $name } at { $site }
}
resilience-remedy-catch-up = let a node at { $site } finish copying the data
resilience-remedy-enable-island = enable island mode at { $site }
resilience-remedy-gateway = configure { $name } on a gateway at { $site }
resilience-remedy-on-duty = { $count ->
    [one] bring a suitable agent at { $site } on duty
   *[other] bring { $count } suitable agents at { $site } on duty
}
resilience-remedy-pbx = connect a PBX at { $site }
resilience-remedy-recordings = give a node at { $site } a recordings directory
resilience-remedy-repair-cluster = repair { $failures }
resilience-remedy-skill = { $count ->
    [one] give an agent at { $site } the skill { $name }
   *[other] give { $count } agents at { $site } the skill { $name }
}
resilience-remedy-spread-voters = move voters, so that the other sites have a majority
resilience-remedy-staff = { $count ->
    [one] staff { $name } with one more agent elsewhere
   *[other] staff { $name } with { $count } more agents elsewhere
}
resilience-remedy-trunk = configure an outbound trunk at { $site }
resilience-remedy-web-app = serve the web app from a gateway at { $site }
resilience-risk = Single point of failure, { $failure }: { $what }. Remedy: { $remedy }.
resilience-risk-unknown = Single points of failure were not assessed: { $why }
resilience-summary = { $count ->
    [one] { $count } single point of failure
   *[other] { $count } single points of failure
}
resilience-summary-none = No single point of failure
resilience-unknown = unknown to this release
resilience-verdict-critical = critical
resilience-verdict-degraded = degraded
resilience-verdict-tolerated = tolerated
resilience-weakness-assets = prompts, lists and voicemail have no other copy
resilience-weakness-below-target = { $name } misses its target now
resilience-weakness-below-target-at-peak = { $name } misses its target at the peak
resilience-weakness-ca-key = no other node has the CA key
resilience-weakness-inbound-calls = no PBX takes calls
resilience-weakness-inbox = the channel { $name } stops
resilience-weakness-integration = the integration { $name } stops
resilience-weakness-isolated-site = { $name } is partitioned, and serves no callers
resilience-weakness-outbound-calls = no trunk places calls or callbacks
resilience-weakness-queue = the queue { $name } is left without agents
resilience-weakness-queue-on-duty = the queue { $name } is left without agents on duty
resilience-weakness-quorum = no quorum remains, so routing stops
resilience-weakness-recordings = recordings have no other copy
resilience-weakness-records = records have no other copy
resilience-weakness-skill = the skill { $name } is left without agents
resilience-weakness-skill-on-duty = the skill { $name } is left without agents on duty
resilience-weakness-web-app = the web app stops
resilience-remedy-file = set { $name } in gateway.toml at { $site } too, with a copy of the file
resilience-remedy-name = add the address of { $site } to the DNS records of { $name }, and check that it has a certificate for that name
resilience-remedy-ssh-login = run `sudo quorumcall ssh set-up` at { $site }
resilience-weakness-file = no other gateway has the file of { $name }, and no backup has it
resilience-weakness-name = the name { $name } leads to no other site
resilience-weakness-setting = no other gateway has the setting { $name }
resilience-weakness-ssh-login = no other site accepts SSH log-ins

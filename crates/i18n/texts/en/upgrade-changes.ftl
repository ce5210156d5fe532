# The defaults that change at the finalisation of feature level 7.

upgrade-changes = These defaults change:
upgrade-change-outbound-gate = Calls to premium-rate and impossible numbers are rejected, and the do-not-call list also applies to transfers and consultations.
upgrade-change-incomplete-numbers = If the centre has no country, numbers of 7 or 8 digits must be written with + and the country code.
upgrade-change-campaign-limits = Campaigns call a number at most 3 times a day, and offer an opt-out key after an abandoned call.
upgrade-change-campaign-previews = Pausing a campaign withdraws its open previews, and a customer who has called back and been served is not dialled again.
upgrade-change-revoked-agents = Deactivated agents are logged out, and losing the last role ends all sessions and credentials.
upgrade-change-hot-desking = Logging in at another person's phone needs a PIN. Agents have none until they or an administrator set one.
upgrade-change-sign-in = Single sign-on binds each account to its identity at the provider, and only the newest invitation works.
upgrade-change-join-tokens = Deleting a site revokes its join tokens, and a new single-use token ends with its issuer's access.
upgrade-change-call-privacy = A recording's pause applies to the next agent, a mute lasts through a hold, and keypad digits are not stored.
upgrade-change-channel-targets = The service-level threshold becomes 24 hours for e-mail, and 4 hours for messages and voicemail. Queues without calls and chats keep a threshold that you changed.
upgrade-change-contact-files = Voicemails, screenshots and agents' files are kept as long as their contact's record, and the handling timeout requeues a voicemail.
upgrade-change-recordings = If a queue records calls, the cluster keeps new recordings at two sites: unencrypted in a node's data directory, where no `recordings_dir` is set. `default_holder = false` in node.toml exempts a node. Removing a node waits for the last copy.
upgrade-change-rescue = Callers who were lost with their PBX are called back automatically, unless their site has rescue_after = "never".
upgrade-change-island-mode = If no site has island mode, it is enabled at the sites of `quorumcall serve`.
upgrade-change-late-results = An outbound call or callback waits up to an hour for its disconnected connector. Without a report, an outbound call closes as lost-ingress instead of unreached.
upgrade-change-cookies = Browsers get separate cookies for each gateway. Users stay signed in, except at gateways of release 0.1.6.
upgrade-change-lookups = CRM lookups are signed.
upgrade-change-centre-name = Invitation links and widgets' script lines use the centre's DNS name, and a site that had only that name is also listed under its own.
upgrade-change-agents-work = Script answers are accepted for five minutes after wrap-up, and an erasure keeps the attachments of drafts to other customers.
upgrade-change-waiting-chats = A chat waits for an agent even if its visitor leaves or wait_max expires, and replies are e-mailed to a visitor who left an address. A parked conversation waits up to 8 hours for an owner who is at work.
upgrade-change-blocks = A block of a web form's mail applies only to its author. An existing block whose author is no longer known covers only mail that the sender wrote.
upgrade-change-fallback-queue = A messenger's message goes to another queue if its own is missing or does not take messages.
upgrade-change-erased-list = `customer erased` and `customer erase --erased` encrypt the list with the recovery key, unless you add --clear-text.
upgrade-change-agent-initiated = A conversation that an agent starts, reopens or resumes counts as handled, but not as offered or answered. The service level of written channels may fall.
upgrade-change-agent-time = Agents' handling and available time is split among the intervals and days that it spans. Earlier occupancy figures do not change.
upgrade-change-work-sites = Agents work at their home site, or at the site of a desk phone that they select, wherever they log in. Site policies, counts and reports follow, and pages move to the gateway of that site.
upgrade-change-drains = A drain or planned failover, even one in progress, moves sessions to other sites and keeps the site's agents working. Add --off-duty to stop them.
upgrade-change-voice-only = From their next login, agents who log in by phone are offered only calls.
upgrade-change-site-trunks = PBXs on which `gateway setup` has run again call each other through automatic trunks, unless they have hand-written ones. Open the RTP ports between their sites.
upgrade-change-local-access = The owner of a voter's directory can run commands there as an administrator, and the role operator can move agents. The second of two sites receives the CA key.

//! The feature level that introduced each feature.
//!
//! Compare the cluster's level with the constant of the feature in question, not with a number.
//! Released values never change. [`rules`](crate::rules) explains how to add a level.

/// The highest feature level that this binary supports.
pub const LATEST: u32 = 7;

// Level 1

/// The feature level of the behaviour that every cluster supports: routing, configuration,
/// membership and drains.
pub const BASE: u32 = 1;

// Level 2

/// The feature level that introduced alarms, which operators can acknowledge and shelve.
pub const ALARMS: u32 = 2;
/// The feature level that introduced backups and recovery from a single node.
pub const BACKUPS: u32 = 2;
/// The feature level that introduced issuing, rotating and revoking certificates.
pub const CERTIFICATES: u32 = 2;
/// The feature level that introduced failover drills.
pub const DRILLS: u32 = 2;
/// The feature level that introduced temporary write access (elevation).
pub const ELEVATION: u32 = 2;
/// The feature level from which a node's retirement can be cancelled.
pub const NODE_RETENTION: u32 = 2;
/// The feature level from which a site's drain waits for calls that are being bridged. From this
/// level, a site that goes out of service also increments the other sites' revisions, because
/// actions planned for them assumed its capacity.
pub const SAFE_DRAINS: u32 = 2;

// Level 3

/// The feature level that introduced agents' phones, whose calls survive the loss of the agent's
/// session.
pub const AGENT_PHONES: u32 = 3;
/// The feature level that introduced API keys and SSH keys, which every node checks.
pub const API_KEYS: u32 = 3;
/// The feature level that introduced agents' call controls: dialling, mute, notes, conferences,
/// consultations and transfers.
pub const CALL_CONTROL: u32 = 3;
/// The feature level from which callbacks outlive the customer's call, wait for opening hours, and
/// are retried after a pause.
pub const CALLBACK_RETRIES: u32 = 3;
/// The feature level from which a queue's `closed` rule also applies to transfers, consultations
/// and waiting contacts.
pub const CLOSED_QUEUE_RULES: u32 = 3;
/// The feature level that introduced break reason codes and disposition codes.
pub const CODE_LISTS: u32 = 3;
/// The feature level from which records include full contact histories and agent states.
pub const CONTACT_HISTORY: u32 = 3;
/// The feature level that introduced screen pops, CRM lookups and attributes that identify
/// customers.
pub const CRM_INTEGRATION: u32 = 3;
/// The feature level that introduced retention periods and the erasure of customer data.
pub const ERASURE: u32 = 3;
/// The feature level from which contacts survive the loss of an ingress, and another ingress takes
/// over its callbacks.
pub const INGRESS_FAILOVER: u32 = 3;
/// The feature level that introduced statistics per 15-minute interval.
pub const INTERVAL_STATISTICS: u32 = 3;
/// The feature level from which dispositions, notes, recording references and bridge failure
/// reports are still accepted after their offer has ended or their contact has closed.
pub const LATE_INPUT: u32 = 3;
/// The feature level from which routing prefers the less loaded of two equivalent agents.
pub const LOAD_BALANCING: u32 = 3;
/// The feature level that introduced call monitoring by supervisors.
pub const MONITORING: u32 = 3;
/// The feature level that introduced the current format of the record index, which makes the
/// previous format obsolete.
pub const RECORD_INDEX: u32 = 3;
/// The feature level that introduced call recording per queue, playback, and the `listener` role.
pub const RECORDING: u32 = 3;
/// The feature level from which a chat, e-mail or message is requeued when it loses its agent.
pub const REQUEUE_ABANDONED_WORK: u32 = 3;
/// The feature level from which an administrative request is recognised as a retry by its request
/// id, even if its timestamp differs from the first attempt's.
pub const RETRY_TIMESTAMPS: u32 = 3;
/// The feature level that introduced sign-in with passwords, SSH and OpenID Connect.
pub const SIGN_IN: u32 = 3;
/// The feature level that introduced teams, and roles scoped to teams, queues and sites.
pub const TEAMS: u32 = 3;
/// The feature level from which the cluster computes opening hours and reporting days from their
/// recurrence rules.
pub const TIMETABLES: u32 = 3;
/// The feature level that introduced webhook subscriptions.
pub const WEBHOOKS: u32 = 3;

// Level 4

/// The feature level that introduced per-agent wrap-up times.
pub const AGENT_WRAP_UP: u32 = 4;
/// The feature level from which an acknowledged alarm records the time of acknowledgement and a
/// handover note.
pub const ALARM_NOTES: u32 = 4;
/// The feature level from which audit entries form a hash chain and record a request's origin,
/// reads of customer data and deleted settings.
pub const AUDIT_CHAIN: u32 = 4;
/// The feature level from which busy and shared phones get one call at a time, and offers to them
/// do not count as missed.
pub const BUSY_PHONES: u32 = 4;
/// The feature level from which contacts that arrive while a queue is closed do not count in its
/// service level, and callbacks cannot be scheduled for times when it is closed.
pub const CLOSED_QUEUE_ACCOUNTING: u32 = 4;
/// The feature level from which a customer who is on a call or being dialled is not called again.
pub const CUSTOMER_BUSY: u32 = 4;
/// The feature level from which queues restrict which agents see a customer's earlier contacts.
pub const HISTORY_VISIBILITY: u32 = 4;
/// The feature level that introduced island mode, in which a partitioned site serves its own
/// callers and merges afterwards.
pub const ISLANDS: u32 = 4;
/// The feature level from which ingresses report whether a monitoring call reached the supervisor.
pub const MONITORING_OUTCOME: u32 = 4;
/// The feature level from which a node's address can be changed.
pub const NODE_ADDRESS: u32 = 4;
/// The feature level that introduced numbering plans, which expand customers' telephone numbers to
/// E.164.
pub const NUMBER_PLANS: u32 = 4;
/// The feature level that introduced the `put` command, which writes a configuration object with
/// all its fields.
pub const OBJECT_PUT: u32 = 4;
/// The feature level from which a recovery of the cluster from a single node records the last
/// sequence number that this node knew to be assigned.
pub const RECOVERY_SEQUENCE: u32 = 4;
/// The feature level from which a missed call (RONA) can leave the agent ready, and does not
/// override a pending break.
pub const RONA_OPTIONS: u32 = 4;
/// The feature level from which a sign-in session is extended while its agent has contacts.
pub const SESSION_EXTENSION: u32 = 4;
/// The feature level from which removed and revoked principals lose their certificates, and
/// machines cannot be invited to set a password.
pub const STRICT_CREDENTIALS: u32 = 4;
/// The feature level that introduced the `wallboard` role.
pub const WALLBOARDS: u32 = 4;

// Level 5

/// The feature level from which searches, opened records and exports of customer data are recorded
/// in the audit log.
pub const ACCESS_AUDIT: u32 = 5;
/// The feature level that introduced supervisor announcements.
pub const ANNOUNCEMENTS: u32 = 5;
/// The feature level from which an offer that fails because the agent's phone is in another call
/// starts no cool-down, so that the agent can get the same contact when that call ends.
pub const BUSY_PHONE_REOFFER: u32 = 5;
/// The feature level from which customer ids have a canonical form, and phone numbers are expanded
/// using libphonenumber's data.
pub const CANONICAL_CUSTOMERS: u32 = 5;
/// The feature level from which integrations can update, annotate and discard contacts.
pub const CONTACT_UPDATES: u32 = 5;
/// The feature level from which invalidating all of a principal's certificates also covers those
/// issued in the same second as the invalidation.
pub const CERTIFICATE_CUTOFF: u32 = 5;
/// The feature level from which gateways renew their certificates.
pub const CERTIFICATE_RENEWAL: u32 = 5;
/// The feature level that introduced redials, rescue callbacks, scheduled drills and recovery
/// objectives.
pub const CONTINUITY: u32 = 5;
/// The feature level from which a conversation with an agent at another site survives the start of
/// island mode.
pub const CROSS_SITE_CALLS: u32 = 5;
/// The feature level from which interval statistics count arrivals in the interval in which they
/// happened, and the waits of unanswered contacts.
pub const DEMAND_STATISTICS: u32 = 5;
/// The feature level that introduced scheduled drills, drills of PBXs and links, test calls, and
/// drill reports in the audit log.
pub const DRILL_SCHEDULES: u32 = 5;
/// The feature level from which agents can send DTMF tones from their desktops.
pub const DTMF: u32 = 5;
/// The feature level that introduced the `empty` rule, for queues that have no agent on duty.
pub const EMPTY_QUEUES: u32 = 5;
/// The feature level from which a call event that an ingress reports late is recorded at the time
/// when it happened, not when it was reported.
pub const EVENT_AGE: u32 = 5;
/// The feature level that introduced incidents.
pub const INCIDENTS: u32 = 5;
/// The feature level from which a drill's report includes the contacts that the drilled site served
/// in island mode.
pub const ISLAND_DRILL_REPORTS: u32 = 5;
/// The feature level that introduced IVR flows.
pub const IVR: u32 = 5;
/// The feature level that introduced voicemail.
pub const VOICEMAIL: u32 = 5;
/// The feature level that introduced campaigns, requested callbacks and the do-not-call list.
pub const CAMPAIGNS: u32 = 5;
/// The feature level that introduced inboxes and written conversations.
pub const CONVERSATIONS: u32 = 5;
/// The feature level from which a failed link between two sites raises an alarm.
pub const LINK_ALARMS: u32 = 5;
/// The feature level that introduced join tokens that replace a lost node.
pub const NODE_REPLACEMENT: u32 = 5;
/// The feature level that introduced call pickup, and closing or reopening a queue by phone.
pub const PHONE_FEATURES: u32 = 5;
/// The feature level from which the numbers of administrative requests and of elevations (grants of
/// write access) are limited per principal.
pub const PRINCIPAL_QUOTAS: u32 = 5;
/// The feature level that introduced prompts, the emergency message and assets.
pub const PROMPTS: u32 = 5;
/// The feature level that introduced score cards, reviews, the recording store and transcripts.
pub const QUALITY: u32 = 5;
/// The feature level from which a revoked principal can be reactivated without a certificate.
pub const REACTIVATION: u32 = 5;
/// The feature level from which each recovery skips a different number of sequence numbers, so that
/// two recoveries from similar states issue different offer tokens.
pub const RECOVERY_OFFSET: u32 = 5;
/// The feature level from which nodes can relay the agent sessions of a lost site to the cluster,
/// and the agents of a lost or returning site can still take that site's own calls.
pub const RELAYS: u32 = 5;
/// The feature level that introduced ring-all, in which a call is offered to several agents at once.
pub const RING_ALL: u32 = 5;
/// The feature level that introduced agent scripts.
pub const SCRIPTS: u32 = 5;
/// The feature level that introduced browser softphones and their call quality reports.
pub const SOFTPHONE: u32 = 5;
/// The feature level that introduced Net Promoter Score (NPS) answers and chat surveys.
pub const SURVEYS: u32 = 5;
/// The feature level from which a requeued contact closes if its ingress reports that it bridged an
/// earlier offer. Before, only stranded contacts and callbacks did.
pub const UNREPORTED_BRIDGES: u32 = 5;
/// The feature level from which verified backups are recorded in the audit log.
pub const VERIFIED_BACKUPS: u32 = 5;
/// The feature level from which the use of a wallboard's API key counts as a sign-in.
pub const WALLBOARD_SIGN_IN: u32 = 5;
/// The feature level from which the web app can own kinds of configuration object.
pub const WEB_OWNERSHIP: u32 = 5;
/// The feature level that introduced schedules, hourly rates and automatic rebalancing.
pub const WORKFORCE: u32 = 5;
/// The feature level from which a join token can admit several nodes of a site, and readmit a node
/// that has lost its disk.
pub const SITE_JOIN_TOKENS: u32 = 5;

// Level 6

/// The feature level from which a checkpoint carries the state hashes of all nodes.
pub const FULL_CHECKPOINTS: u32 = 6;
/// The feature level from which the limits on sign-in sessions, invitations, call leases, routing
/// requirements and schedules allow for 50,000 agents.
pub const LARGE_CENTRES: u32 = 6;
/// The feature level from which a disposition code can mark its contacts as resolved.
pub const RESOLVING_DISPOSITIONS: u32 = 6;
/// The feature level from which today's counters survive a change of the reporting time zone.
pub const DAY_CARRY_OVER: u32 = 6;
/// The feature level from which timers requeue unread conversations, undelivered replies return to
/// an agent, and notices are set aside instead of dropped.
pub const RELIABLE_MESSAGES: u32 = 6;
/// The feature level from which a missed written offer does not pause an agent who has other work.
pub const EXTRA_OFFERS: u32 = 6;
/// The feature level from which holders store each recording's customer and expiry with it.
pub const RECORDING_ATTRIBUTION: u32 = 6;
/// The feature level from which ingresses confirm a call's recording, mute and hold state.
pub const CONFIRMED_CONTROLS: u32 = 6;
/// The feature level that introduced the monitoring of gateways and external services.
pub const SERVICE_HEALTH: u32 = 6;
/// The feature level from which incidents cover PBXs and gateways, and start at the fault instead of
/// its detection.
pub const INGRESS_OUTAGES: u32 = 6;
/// The feature level that introduced the causes of unanswered calls, the suspension of campaigns,
/// the reset of their rows, and the postponement of promised callbacks.
pub const DIAL_RESULTS: u32 = 6;
/// The feature level from which a number has one pending callback per queue.
pub const SINGLE_CALLBACK: u32 = 6;
/// The feature level from which the contacts of a deleted connector or site move to another.
pub const SITE_REMOVAL: u32 = 6;
/// The feature level from which a restore holds outbound work, marks messages that are read again,
/// and watches for the old cluster's nodes.
pub const SAFE_RESTORES: u32 = 6;
/// The feature level from which a rescue belongs to its call, callers outside the queues are
/// counted, and chats and islands' conversations outlast a partition.
pub const CALLER_CONTINUITY: u32 = 6;
/// The feature level from which channels are configuration objects.
pub const CHANNELS: u32 = 6;
/// The feature level from which users change their own passwords, and nodes enrol their gateways.
pub const SELF_SERVICE_CREDENTIALS: u32 = 6;
/// The feature level that introduced incremental backups.
pub const INCREMENTAL_BACKUPS: u32 = 6;
/// The feature level from which the settings can rename the centre.
pub const CENTRE_NAME: u32 = 6;
/// The feature level from which a job can keep daily Parquet partitions up to date.
pub const DAILY_EXPORTS: u32 = 6;
/// The feature level that introduced routing changes that expire.
pub const TEMPORARY_ROUTING: u32 = 6;
/// The feature level from which nodes keep column files, which earlier releases would not erase.
pub const COLUMN_FILES: u32 = 6;
/// The feature level that introduced pending conversations, picking, internal notes, e-mail
/// recipients, blocked senders, screenshots and links between customer ids.
pub const SHARED_INBOX: u32 = 6;
/// The feature level that introduced flows as destinations of queues and transfers, survey prompts,
/// and dialling an extension from a flow.
pub const FLOW_DESTINATIONS: u32 = 6;
/// The feature level that introduced trunk limits, the marketing scope of the do-not-call list, the
/// frequency limit, answering-machine detection and additions to call lists.
pub const OUTBOUND_LIMITS: u32 = 6;

// Level 7

/// The feature level from which every outbound call passes one gate, which normalises its number,
/// rejects impossible and premium numbers, and applies the do-not-call list.
pub const OUTBOUND_GATE: u32 = 7;
/// The feature level from which campaigns have a default frequency limit and opt-out key, a pause
/// withdraws previews, a customer who called back is not dialled again, and script answers are
/// accepted after their contact has closed.
pub const CAMPAIGN_SAFEGUARDS: u32 = 7;
/// The feature level from which an account is bound to the issuer and subject of its SSO identity,
/// and only the newest invitation is valid.
pub const ACCOUNT_BINDING: u32 = 7;
/// The feature level from which a phone logs in only an active agent, and needs a PIN unless it is
/// the agent's own.
pub const PHONE_ACCESS: u32 = 7;
/// The feature level from which a recording's pause survives transfers, keypad digits are not
/// stored in readable form, and a draft's files belong to its conversation.
pub const CALL_PRIVACY: u32 = 7;
/// The feature level from which an unserved customer stays listed until served or dismissed.
pub const UNSERVED_CUSTOMERS: u32 = 7;
/// The feature level from which callers lost with their PBX are rescued by default, sites with a PBX
/// have island mode, and an island's late records are merged.
pub const DEFAULT_RESCUE: u32 = 7;
/// The feature level from which an accepted call waits for its unreachable connector's report, and
/// a call without a report is not recorded as unreached.
pub const LATE_CALL_RESULTS: u32 = 7;
/// The feature level from which a customer's message waits until an agent has read it.
pub const WAITING_MESSAGES: u32 = 7;
/// The feature level from which a contact's files last as long as its record.
pub const CONTACT_FILES: u32 = 7;
/// The feature level from which a block applies to a pair of sender and author, rejected webhook
/// events can be replayed, a mailbox offers its unread mail for import, and rejected rules raise an
/// alarm.
pub const RELIABLE_INTAKE: u32 = 7;
/// The feature level from which mail threads follow descent, and mailboxes have aliases.
pub const MAIL_DESCENT: u32 = 7;
/// The feature level from which each channel has its own service-level target.
pub const CHANNEL_TARGETS: u32 = 7;
/// The feature level from which an expired calendar stops campaigns.
pub const CALENDAR_EXPIRY: u32 = 7;
/// The feature level from which nodes take backups on a schedule, and upload them off-site.
pub const AUTOMATIC_BACKUPS: u32 = 7;
/// The feature level from which the cluster chooses holders of recordings, and the removal of a node
/// waits for their last copy.
pub const DEFAULT_HOLDERS: u32 = 7;
/// The feature level from which a conversation that an agent starts, reopens or resumes counts as
/// neither offered nor answered.
pub const AGENT_INITIATED: u32 = 7;
/// The feature level from which an agent who logs in by phone is offered only calls.
pub const VOICE_ONLY_SESSIONS: u32 = 7;
/// The feature level from which nodes relay the signalling of calls between sites.
pub const SITE_TRUNKS: u32 = 7;
/// The feature level from which an agent's time is split among the intervals that it spans.
pub const SPLIT_AGENT_TIME: u32 = 7;
/// The feature level from which the cluster records which gateways serve the centre's DNS name.
pub const SHARED_DNS_NAME: u32 = 7;
/// The feature level from which the owner of a node's directory is an implicit principal.
pub const LOCAL_OWNERS: u32 = 7;
/// The feature level from which the role `operator` can move agents.
pub const OPERATOR_MOVES: u32 = 7;
/// The feature level from which an agent works at their own site, whichever site carries their
/// session, and a drain takes agents off duty only on request.
pub const WORK_SITES: u32 = 7;

//! The feature level that introduced each feature.
//!
//! Compare the cluster's level with the constant of the feature in question, not with a number.
//! Released values never change. [`rules`](crate::rules) explains how to add a level.

/// The highest feature level that this binary supports.
pub const LATEST: u32 = 5;

// Level 1

/// The behaviour that every cluster supports: routing, configuration, membership and drains.
pub const BASE: u32 = 1;

// Level 2

/// Alarms, which operators can acknowledge and shelve.
pub const ALARMS: u32 = 2;
/// Backups and recovery from a single node.
pub const BACKUPS: u32 = 2;
/// Issuing, rotating and revoking certificates.
pub const CERTIFICATES: u32 = 2;
/// Failover drills.
pub const DRILLS: u32 = 2;
/// Temporary write access (elevation).
pub const ELEVATION: u32 = 2;
/// Cancelling a node's retirement.
pub const NODE_RETENTION: u32 = 2;
/// Drains wait for calls that are being bridged, and an outage changes the other sites' revisions.
pub const SAFE_DRAINS: u32 = 2;

// Level 3

/// Agents' phones, whose calls survive the loss of the agent's session.
pub const AGENT_PHONES: u32 = 3;
/// API keys and SSH keys, which every node checks.
pub const API_KEYS: u32 = 3;
/// Agents' commands during a call: dialling, mute, notes, conferences, consultations and transfers.
pub const CALL_CONTROL: u32 = 3;
/// Callbacks outlive the customer's call, wait for opening hours, and are retried after a pause.
pub const CALLBACK_RETRIES: u32 = 3;
/// A queue's `closed` rule also applies to transfers, consultations and waiting contacts.
pub const CLOSED_QUEUE_RULES: u32 = 3;
/// Break reasons and disposition codes.
pub const CODE_LISTS: u32 = 3;
/// Records with full contact histories and agent states.
pub const CONTACT_HISTORY: u32 = 3;
/// Screen pops, customer lookups and customer attributes.
pub const CRM_INTEGRATION: u32 = 3;
/// Retention periods and customer erasure.
pub const ERASURE: u32 = 3;
/// Contacts survive the loss of an ingress, and another ingress takes over its callbacks.
pub const INGRESS_FAILOVER: u32 = 3;
/// Statistics per 15-minute interval.
pub const INTERVAL_STATISTICS: u32 = 3;
/// Dispositions, notes, recording references and bridge failures are accepted late.
pub const LATE_INPUT: u32 = 3;
/// Routing prefers the less loaded of two equivalent agents.
pub const LOAD_BALANCING: u32 = 3;
/// Call monitoring by supervisors.
pub const MONITORING: u32 = 3;
/// The current record index, which makes the old one obsolete.
pub const RECORD_INDEX: u32 = 3;
/// Recording per queue, playback, and the role `listener`.
pub const RECORDING: u32 = 3;
/// A chat, e-mail or message is requeued when its agent abandons it.
pub const REQUEUE_ABANDONED_WORK: u32 = 3;
/// A retried request is recognised even if its timestamp differs.
pub const RETRY_TIMESTAMPS: u32 = 3;
/// Sign-in with passwords, SSH and OpenID Connect.
pub const SIGN_IN: u32 = 3;
/// Teams, and roles scoped to teams, queues and sites.
pub const TEAMS: u32 = 3;
/// The cluster evaluates opening hours and reporting days from their rules.
pub const TIMETABLES: u32 = 3;
/// Webhook subscriptions.
pub const WEBHOOKS: u32 = 3;

// Level 4

/// Wrap-up times per agent.
pub const AGENT_WRAP_UP: u32 = 4;
/// Acknowledged alarms carry the time and a note.
pub const ALARM_NOTES: u32 = 4;
/// Audit entries form a hash chain and record origins, reads and deleted settings.
pub const AUDIT_CHAIN: u32 = 4;
/// Busy and shared phones get one call at a time, and their offers do not count as missed.
pub const BUSY_PHONES: u32 = 4;
/// Closed periods do not count in the service level, and callbacks cannot be scheduled in them.
pub const CLOSED_QUEUE_ACCOUNTING: u32 = 4;
/// A customer who is on a call or being dialled is not called again.
pub const CUSTOMER_BUSY: u32 = 4;
/// Queues restrict which agents see a customer's earlier contacts.
pub const HISTORY_VISIBILITY: u32 = 4;
/// Island mode: a partitioned site serves its own callers and merges afterwards.
pub const ISLANDS: u32 = 4;
/// Ingresses report whether a monitoring call reached the supervisor.
pub const MONITORING_OUTCOME: u32 = 4;
/// Changing a node's address.
pub const NODE_ADDRESS: u32 = 4;
/// Numbering plans, which complete customers' telephone numbers.
pub const NUMBER_PLANS: u32 = 4;
/// One command, `put`, writes a whole configuration object.
pub const OBJECT_PUT: u32 = 4;
/// Recovery records the last sequence number that the surviving node knew.
pub const RECOVERY_SEQUENCE: u32 = 4;
/// A missed call (RONA) can leave the agent ready, and does not override a pending break.
pub const RONA_OPTIONS: u32 = 4;
/// A sign-in session is extended while its agent has contacts.
pub const SESSION_EXTENSION: u32 = 4;
/// Removed and revoked principals lose their certificates, and machines cannot be invited.
pub const STRICT_CREDENTIALS: u32 = 4;
/// The role `wallboard`.
pub const WALLBOARDS: u32 = 4;

// Level 5

/// Searches, opened records and exports of customer data are audit entries.
pub const ACCESS_AUDIT: u32 = 5;
/// Customer identifiers have a canonical form, and numbers are completed with libphonenumber's
/// data.
pub const CANONICAL_CUSTOMERS: u32 = 5;
/// Invalidating a principal's certificates includes those issued in the same second.
pub const CERTIFICATE_CUTOFF: u32 = 5;
/// Gateways renew their certificates.
pub const CERTIFICATE_RENEWAL: u32 = 5;
/// A conversation with an agent at another site survives the start of an island.
pub const CROSS_SITE_CALLS: u32 = 5;
/// Events that are reported late keep their real times.
pub const EVENT_AGE: u32 = 5;
/// A drill's report includes the contacts of the drilled site's island.
pub const ISLAND_DRILL_REPORTS: u32 = 5;
/// Join tokens that replace a lost node.
pub const NODE_REPLACEMENT: u32 = 5;
/// Requests and elevations are limited per principal.
pub const PRINCIPAL_QUOTAS: u32 = 5;
/// Nodes relay the sessions of a lost site, and a lost or returning site serves its own callers.
pub const RELAYS: u32 = 5;
/// The use of a wallboard's API key counts as a sign-in.
pub const WALLBOARD_SIGN_IN: u32 = 5;

//! The limits of the state machine, with their sizing rationale. Each [feature](crate::features)
//! defines its own limits in its directory.
//!
//! Limits apply to new arrivals. A contact that returns to a queue is never rejected.

use crate::level;
use crate::time::Millis;

// -- Text ---------------------------------------------------------------------------------

/// Maximum length in bytes of a slug (site, queue, agent or skill id). Matches a DNS label, so
/// slugs fit in host names and metric labels.
pub const SLUG_BYTES_MAX: usize = 63;
/// Maximum length in bytes of a contact id. Fits a SIP Call-ID or three UUIDs.
pub const CONTACT_ID_BYTES_MAX: usize = 128;
/// Maximum size of a thread's key, in bytes.
pub const THREAD_KEY_BYTES_MAX: usize = 128;
/// Maximum length in bytes of an alarm id: its kind, a colon, and a slug ([`SLUG_BYTES_MAX`]) or
/// number.
pub const ALARM_ID_BYTES_MAX: usize = 128;
/// Maximum length in bytes of a display name, reason, disposition or recording reference.
pub const LABEL_BYTES_MAX: usize = 200;
/// The maximum length in bytes of the notes that agents write on a contact, about 300 words.
///
/// Notes take at most 200,000 contacts × 2 KB = 400 MB, or twice that if agents who transferred the
/// contacts wrote all of them.
pub const NOTES_BYTES_MAX: usize = 2_000;
/// Maximum number of DTMF digits in one command.
pub const DTMF_DIGITS_MAX: usize = 32;
/// Maximum total size in bytes of a contact's attributes. The worst case, 200,000 contacts × 4
/// KiB = 800 MB, still fits a small server.
pub const ATTRIBUTES_BYTES_MAX: usize = 4_096;
/// Maximum number of attributes per contact.
pub const ATTRIBUTES_MAX: usize = 32;
/// Maximum length in bytes of an attribute name.
pub const ATTRIBUTE_NAME_BYTES_MAX: usize = 64;
/// Maximum length in bytes of a phone name. An E.164 number needs 16; custom names may be longer.
pub const PHONE_BYTES_MAX: usize = 64;
/// Maximum number of digits in a telephone number. E.164 allows 15, and some numbers are dialled
/// with a prefix.
pub const PHONE_DIGITS_MAX: usize = 32;

/// The maximum number of DTMF digits that an agent dials to select a break reason or disposition
/// code.
#[doc(alias = "CODE_DTMF_DIGITS_MAX")]
pub const CHOICE_KEY_DIGITS_MAX: usize = 4;
/// Maximum length in bytes of a language tag, as BCP 47 recommends supporting.
pub const LANGUAGE_BYTES_MAX: usize = 35;
/// Maximum length in bytes of a node address: a host name (253), a colon and a port.
pub const ADDRESS_BYTES_MAX: usize = 259;
/// Maximum length in bytes of a configured URL.
pub const URL_BYTES_MAX: usize = 1_000;
/// The maximum number of private IP addresses that a queue's CRM lookup may be configured to
/// connect to.
pub const LOOK_UP_ADDRESSES_MAX: usize = 16;
/// Maximum length in bytes of a URL after substituting attributes. Servers accept 8,000 (RFC 9110,
/// section 4.1).
pub const FILLED_URL_BYTES_MAX: usize = 8_000;

// -- Counts ---------------------------------------------------------------------------------------

/// The maximum number of live contacts, which take 200 MB at 1 KB per contact. Sized for the demand
/// from a city of ten million people in a crisis.
pub const CONTACTS_MAX: usize = 200_000;
/// Maximum number of waiting contacts per queue. A queue's `length_max` may be lower.
pub const QUEUE_LENGTH_MAX: u32 = 100_000;
/// The maximum number of configured agents, which take 128 MB at 1 KB per agent.
pub const AGENTS_MAX: usize = 131_072;
/// The maximum number of queues. Even with 5 channels and 8 routing steps per queue, the number of
/// distinct routing requirements stays far below [`DEMAND_CLASSES_MAX`] in practice.
pub const QUEUES_MAX: usize = 4_096;
/// Maximum number of sites.
pub const SITES_MAX: usize = 64;
/// The maximum number of nodes in a cluster.
pub const NODES_MAX: usize = 256;
/// Maximum number of voters. Five tolerate two simultaneous failures, and more would slow every
/// write.
pub const VOTERS_MAX: usize = 5;
/// The number of node ids that are skipped when a cluster is recovered from a single node. The old
/// cluster may have assigned them in log entries that were lost.
#[doc(alias = "NODE_IDS_SKIPPED")]
pub const NODES_LEFT_OUT: u64 = 1_000;
/// The number of sequence numbers that are skipped when a cluster is recovered from a single node,
/// because the old cluster may have assigned them in lost log entries. Covers eleven days at 100
/// numbers per second.
#[doc(alias = "SEQUENCE_NUMBERS_SKIPPED")]
pub const NUMBERS_LEFT_OUT: u64 = 100_000_000;
/// The exclusive upper bound of the random offset that a recovery adds to the sequence number. After
/// 8,000 recoveries, the numbers are still safe integers in JavaScript.
pub const RECOVERY_OFFSET_RANGE: u64 = 1 << 40;
/// Maximum number of outstanding node join tokens.
pub const TOKENS_OPEN_MAX: usize = 64;
/// The number of used, revoked or expired join tokens that are kept to distinguish them from
/// unknown tokens.
///
/// Together with the outstanding tokens, 320 tokens of at most 170 bytes take 54 KB in one snapshot
/// item ([`SNAPSHOT_ITEM_BYTES_MAX`]).
pub const TOKENS_ENDED_KEPT: usize = 256;
/// The maximum time for which a used, revoked or expired join token is kept.
#[doc(alias = "TOKEN_RETENTION")]
pub const TOKEN_KEPT: Millis = Millis::days(30);
/// Maximum validity of a site token, which equals that of the CA certificate.
pub const SITE_TOKEN_TTL_MAX: Millis = Millis::days(3_650);
/// Maximum validity of a single-use join token.
pub const TOKEN_TTL_MAX: Millis = Millis::days(7);
/// Maximum number of skills.
pub const SKILLS_MAX: usize = 4_096;
/// Maximum number of calendars.
pub const CALENDARS_MAX: usize = 256;
/// The maximum number of opening periods that a calendar lists, enough for 400 days with 8 periods
/// per day.
pub const CALENDAR_INTERVALS_MAX: usize = 3_200;
/// The maximum number of telephone numbers in one command that a node expands to their full
/// international form.
pub const COMPLETED_NUMBERS_MAX: usize = 16;
/// The maximum size in bytes of a timetable's recurrence rules. Fits a weekly schedule, 400
/// holidays and 400 special days.
pub const TIMETABLE_BYTES_MAX: usize = 32_768;
/// The maximum number of codes in the list of break reasons, and in the list of dispositions.
/// Agents could not use a longer list. A code takes at most 8 KB, and a list 2 MB.
#[doc(alias = "CODES_MAX")]
pub const CHOICES_MAX: usize = 256;
/// Maximum number of translations per reason or disposition code.
pub const LANGUAGES_MAX: usize = 16;
/// The maximum number of queues to which the use of one disposition code can be restricted.
#[doc(alias = "QUEUES_PER_CODE_MAX")]
pub const QUEUES_PER_CHOICE_MAX: usize = 64;
/// Maximum number of users and machines with manually assigned roles. Agents on the roster are
/// additional.
pub const PRINCIPALS_MAX: usize = 10_000;
/// The maximum number of teams, of queues or of sites to which a principal's access can be
/// restricted.
pub const SCOPE_NAMES_MAX: usize = 64;
/// The maximum number of principals, including agents, whose certificates the state tracks. They
/// take 22 MB at a typical 150 B per principal, and at most 1 KB per principal.
#[doc(alias = "SUBJECTS_MAX")]
pub const HOLDERS_MAX: usize = AGENTS_MAX + PRINCIPALS_MAX;
/// The maximum number of registered certificates per principal, which allows one for each of a
/// user's machines.
#[doc(alias = "CERTIFICATES_PER_SUBJECT_MAX")]
pub const CERTIFICATES_PER_HOLDER_MAX: usize = 8;
/// The maximum number of individually revoked certificates per principal among those issued
/// directly with the CA key. Beyond this, all such certificates must be revoked together.
#[doc(alias = "REVOKED_PER_SUBJECT_MAX")]
pub const REVOKED_PER_HOLDER_MAX: usize = 16;
/// Maximum number of scopes requested from the OpenID provider.
pub const SCOPES_MAX: usize = 16;
/// Maximum number of identity provider groups that are mapped to roles.
pub const GROUPS_MAX: usize = 64;
/// The maximum total number of teams, queues and sites to which the roles of identity provider
/// groups are restricted.
///
/// Their ids take 33 KB in a snapshot item ([`SNAPSHOT_ITEM_BYTES_MAX`]), and another 33 KB in the
/// largest IdP assertion.
pub const GROUP_NAMES_MAX: usize = 500;
/// The minimum time for which an expired certificate stays registered in the state. Exceeds any
/// clock skew.
#[doc(alias = "CERTIFICATE_RETENTION")]
pub const CERTIFICATE_KEPT: Millis = Millis::days(1);
/// Maximum number of skills per agent.
pub const SKILLS_PER_AGENT_MAX: usize = 64;
/// Maximum number of queues per agent.
pub const QUEUES_PER_AGENT_MAX: usize = 64;
/// Maximum number of teams per agent.
pub const TEAMS_PER_AGENT_MAX: usize = 16;
/// Maximum number of routing steps per queue.
pub const STEPS_PER_QUEUE_MAX: usize = 8;
/// Maximum number of skills required by one routing step or one contact.
pub const REQUIREMENTS_MAX: usize = 8;
/// The maximum length of each of a routing step's two lists: the eligible sites, and the other
/// queues whose agents become eligible.
pub const STEP_LIST_MAX: usize = 16;
/// Maximum number of concurrent contacts per agent and medium.
pub const CAPACITY_PER_CHANNEL_MAX: u8 = 20;
/// Maximum number of open consultations per contact.
pub const CONSULTS_PER_CONTACT_MAX: usize = 4;
/// The maximum number of transfers per contact; more would indicate a loop between queues.
/// Completing a transfer to a consulted agent is allowed even beyond this limit.
pub const TRANSFERS_PER_CONTACT_MAX: u8 = 50;
/// The maximum number of distinct sets of routing requirements (queue, channel, step, skills and
/// eligible sites) among waiting contacts.
///
/// The matcher maps requirements to eligible agents and back with bit sets. If all 131,072 agents
/// differ, these take 64 MB per direction. Applies up to feature level 5; see
/// [`demand_classes_max`].
pub const DEMAND_CLASSES_MAX: usize = 4_096;
/// The number of empty classes (groups of interchangeable agents or contacts) that the matcher
/// keeps for reuse. Without them, it would rebuild a class for every contact in quiet periods.
pub const EMPTY_CLASSES_KEPT: usize = 1_024;
/// The number of ended offers that each live contact remembers; the oldest is evicted first. They
/// are used to recognise a retried decline, to avoid re-offering the contact to the same agent too
/// soon, and in routing explanations.
pub const PAST_OFFERS_MAX: usize = 16;
/// The maximum number of agents who are offered one call at once.
pub const RING_ALL_MAX: u8 = 10;
/// Maximum length in bytes of a number or id that identifies a customer.
pub const CUSTOMER_BYTES_MAX: usize = 128;
/// The maximum number of contact attributes that can be configured to identify a customer, in
/// addition to `customer` and `from`.
///
/// Their values, of up to [`CUSTOMER_BYTES_MAX`] bytes each, take 1.2 KB in all and so fit within
/// [`ATTRIBUTES_BYTES_MAX`].
pub const CUSTOMER_ATTRIBUTES_MAX: usize = 8;
/// Maximum number of past reductions of the audit log's retention period that the state remembers.
#[doc(alias = "AUDIT_RETENTION_CUTS_MAX")]
pub const SHORTENED_TRAILS_MAX: usize = 32;
/// The maximum number of erased customer ids below feature level 6.
pub const ERASURES_MAX: usize = 100_000;
/// The maximum number of erased customer ids from feature level 6: over 1,000 a day for ten years.
/// They take 280 MB in a snapshot, and 460 MB in the list that a restore reads.
pub const LARGE_ERASURES_MAX: usize = 5_000_000;
/// The maximum number of customers erased by one command. Erasures are batched because restoring a
/// backup may require many to be repeated.
#[doc(alias = "ERASURE_BATCH_MAX")]
pub const ERASED_AT_ONCE_MAX: usize = 1_000;
/// The maximum number of call recordings that one customer's erasure lists for deletion. The list
/// takes up to 100 KB in a snapshot item.
pub const ERASED_RECORDINGS_MAX: usize = 500;
/// Maximum number of contacts listed in one customer erasure. An erasure lists the contacts that
/// are live or may still get a recording.
pub const ERASED_CONTACTS_MAX: usize = 100;
/// The maximum total number of recordings and contacts listed in all customer erasures, which take
/// 6 MB.
///
/// Connectors check these lists every ten minutes for recordings to delete. Beyond the limit, the
/// lists of the oldest erasures are dropped.
pub const ERASED_RECORDINGS_KEPT: usize = 100_000;
/// The number of accumulated statistics rows and agent states at which the interval statistics are
/// written to the records before their 15-minute interval ends. This bounds them to 6 MB of state.
#[doc(alias = "STATS_ROWS_MAX")]
pub const TALLY_MAX: usize = 10_000;
/// The maximum number of a queue's customers that a report tracks to detect repeat contacts. They
/// take about 100 MB while the report runs.
pub const REPEAT_CUSTOMERS_MAX: usize = 2_000_000;
/// The maximum number of rows in a report. A report of this size takes about 15 MB.
pub const REPORT_ROWS_MAX: usize = 100_000;
/// The maximum number of history events that a live contact keeps in the state. Older events are
/// moved to the records. A full history takes 3 KB per contact, or 600 MB if all contacts have one.
#[doc(alias = "HISTORY_ENTRIES_MAX")]
pub const MOMENTS_MAX: usize = 64;
/// The number of events that are moved at once, as one chunk, from a contact's full history in the
/// state to the records.
#[doc(alias = "HISTORY_CHUNK_ENTRIES")]
pub const PASSAGE_MOMENTS: usize = MOMENTS_MAX / 2;
/// The maximum number of queues, of agents and of sites listed in the summary of a long contact
/// history. More queues would indicate a routing loop. A full summary takes 20 KB in a snapshot
/// item ([`SNAPSHOT_ITEM_BYTES_MAX`]).
#[doc(alias = "CHUNK_SUMMARY_IDS_MAX")]
pub const PASSED_MAX: usize = 100;
/// The number of consecutive times that an ingress may time out connecting a contact to an agent
/// before the ingress is treated as gone and the contact is no longer offered. With 30 s connect
/// timeouts, this takes 90 s.
pub const BRIDGE_TIMEOUTS_MAX: usize = 3;
/// The maximum number of attempts per callback that a queue may be configured to make. More would
/// be a nuisance to the customer.
pub const CALLBACK_ATTEMPTS_MAX: u8 = 20;
/// The time for which one site's calls are not offered to another site's agents after that site's
/// phones were found to be unreachable. Afterwards, one call, or a few simultaneous ones, test the
/// link again.
#[doc(alias = "UNREACHABLE_SITE_BACKOFF")]
pub const CUT_OFF_FOR: Millis = Millis::minutes(1);
/// The time for which callbacks wait for their disconnected PBX connector before another connector
/// takes them over. Longer than an Asterisk restart or the detection of a lost connector.
#[doc(alias = "CALLBACK_TAKEOVER_DELAY")]
pub const CALLBACKS_LEFT_AFTER: Millis = Millis::seconds(30);
/// The time for which the callers of a lost site are kept so that an operator can rescue them.
pub const RESCUE_WITHIN: Millis = Millis::minutes(60);
/// The time for which a connector at a rescued site may reconnect before its newly interrupted
/// calls also become rescue callbacks.
pub const RESCUE_GRACE: Millis = Millis::seconds(10);
/// The default delay of a rescue after a connector has confirmed the call's loss. It leaves the
/// caller time to redial.
pub const RESCUE_CONFIRMED_AFTER: Millis = Millis::seconds(30);
/// The default delay of a rescue after a connector has fallen silent. It exceeds a gateway's
/// restart and a reboot.
pub const RESCUE_SILENT_AFTER: Millis = Millis::minutes(5);
/// The default time without a quorum before a site enters island mode.
pub const ISLAND_AFTER: Millis = Millis::seconds(10);
/// The head start of a customer whose conversation was interrupted. It exceeds any real wait, but
/// not the head start of a strict priority.
pub const INTERRUPTED_HEAD_START: Millis = DURATION_MAX;
/// Time for which a callback placed by a lost connector is assumed to be in conversation before
/// another connector retries it.
///
/// This keeps two sites from calling the same customer, since an unreachable connector may only be
/// partitioned while its Asterisk continues the call. Few conversations last longer, and a machine
/// failure should not delay a callback by more.
///
/// The wait ends early once the call is reported as over: by the connector, if only Asterisk was
/// lost; by another site's connector, when the leg to the agent's phone ends; or by an operator who
/// declares the site lost.
#[doc(alias = "ORPHANED_CALLBACK_TIMEOUT")]
pub const CALLED_BACK_FOR: Millis = Millis::hours(1);
/// The delay before a callback is retried if no trunk channel was free, or if the connector that
/// was lost during the previous attempt has reconnected.
#[doc(alias = "NO_TRUNK_RETRY_DELAY")]
pub const NO_LINE_FOR: Millis = Millis::minutes(1);
/// The interval at which a callback is rechecked while it is postponed because its customer is
/// already on a call with the centre. The end of that call usually makes the callback due sooner.
#[doc(alias = "BUSY_CUSTOMER_RECHECK_INTERVAL")]
pub const ON_THE_LINE_FOR: Millis = Millis::minutes(10);
/// Time for which a customer is not called back after an agent ends their conversation, to allow
/// for a post-call survey.
#[doc(alias = "SURVEY_GRACE_PERIOD")]
pub const SURVEY_FOR: Millis = Millis::minutes(1);
/// Duration of the lease by which an ingress reports that a customer is on a call. Connectors renew
/// it every minute, and one renewal may be lost.
#[doc(alias = "OPEN_LINE_LEASE")]
pub const OPEN_LINE_FOR: Millis = Millis(150_000);
/// The maximum number of calls that ingresses may report as in progress outside a queue or
/// conversation, so that those customers are not called back meanwhile. Enough for a few hundred
/// PBXs. Applies up to feature level 5; see [`call_leases_max`].
pub const OPEN_LINES_MAX: usize = 10_000;
/// The time allowed for first the agent and then the customer to answer an outbound call. Telephone
/// networks ring for one or two minutes.
#[doc(alias = "OUTBOUND_ANSWER_TIMEOUT")]
pub const CALLING_FOR: Millis = Millis::minutes(2);
/// The maximum number of contacts that a reconnecting ingress lists in one reattach command. At up
/// to 128 + 9 bytes per contact, 1,000 contacts fit in one message.
pub const REATTACH_CONTACTS_MAX: usize = 1_000;
/// Maximum number of commands per log entry.
pub const COMMANDS_PER_ENTRY_MAX: usize = 10_000;
/// The maximum number of votes in one checkpoint. A vote is the state hash that a voter or learner
/// reports, so that diverged replicas can be detected. Applies up to feature level 5; see
/// [`checkpoint_votes_max`].
pub const CHECKPOINT_VOTES_MAX: usize = 16;
/// The maximum number of reporting days whose start times the centre's settings may list.
pub const REPORTING_DAYS_MAX: usize = 800;
/// Maximum size in bytes of one snapshot item.
///
/// The largest item holds the cluster-wide data: 54 KB of join tokens, 6 KB of reporting days and
/// 50 KB of group permissions. A calendar takes up to 3,200 intervals × 18 bytes = 58 KB, and a
/// queue up to 34 KB.
pub const SNAPSHOT_ITEM_BYTES_MAX: usize = 128 * 1_024;

// -- Islands ------------------------------------------------------------------------------------

/// Maximum size in bytes of the items in one batch of an island merge, unless a single item is
/// larger.
///
/// Applying a batch blocks other commands for about 0.2 ms. Changing this value needs a new feature
/// level, because the state counts batches and a restarted node splits the data again.
pub const ISLAND_PART_BYTES: usize = 8 * 1_024;
/// The time for which the cluster keeps the queue positions of callers at a lost site that may be
/// serving them in island mode. Longer than it takes to repair a network link.
#[doc(alias = "ISLAND_HOLD_TIMEOUT")]
pub const ISLAND_FOR: Millis = Millis::hours(12);
/// The maximum time by which a call event is backdated when an ingress reports it late.
pub const EVENT_AGE_MAX: Millis = Millis::hours(1);
/// The time for which, after a site returns to service, the cluster still keeps the calls that the
/// site may have served in island mode. This leaves time to merge the island's data, which takes
/// less than a minute.
#[doc(alias = "ISLAND_MERGE_TIMEOUT")]
pub const ISLAND_BACK_WITHIN: Millis = Millis::minutes(10);
/// The interval by which the cluster postpones a call's timeout while the call's lost site may be
/// serving it in island mode.
#[doc(alias = "KEPT_CALL_RECHECK_INTERVAL")]
pub const KEPT_CALL_SEEN_AFTER: Millis = Millis::minutes(1);
/// The time within which a site that is being drained has either learned of the drain or been
/// declared lost. Failure detection takes three seconds, or twice that if the leader is lost too.
#[doc(alias = "DRAIN_PROPAGATION_TIMEOUT")]
pub const DRAIN_HEARD_WITHIN: Millis = Millis::seconds(15);
/// The time for which the cluster remembers that an island's data was merged. A node that was down
/// in the meantime may send the same data again, and it must not be merged twice.
#[doc(alias = "MERGE_RETENTION")]
pub const GIVEN_BACK_KEPT: Millis = Millis::days(400);
/// The maximum number of island merges that the cluster remembers in order to ignore repeats. They
/// take 100 KB at 100 B per merge.
#[doc(alias = "MERGES_MAX")]
pub const GIVEN_BACK_MAX: usize = 1_000;

// -- Deduplication --------------------------------------------------------------------------------

/// The maximum number of closed contacts that are remembered so that retried requests for them are
/// recognised. Covers 5 minutes at 330 contacts per second, and takes 20 MB at about 200 B per
/// contact.
#[doc(alias = "CLOSED_CONTACTS_MAX")]
pub const REMEMBERED_MAX: usize = 100_000;
/// The maximum time for which a closed contact is remembered so that retried requests for it are
/// recognised.
#[doc(alias = "CLOSED_CONTACT_RETENTION")]
pub const REMEMBERED_FOR: Millis = Millis::minutes(5);
/// The maximum number of replies to administrative requests that are stored for deduplication.
///
/// Below feature level 5 the limit applies to the whole cluster. From that level it applies per
/// principal, once to replies to urgent requests (such as drains and revocations) and once to
/// replies that may be evicted early.
pub const REQUESTS_MAX: usize = 10_000;
/// The maximum number of replies to one principal's routine administrative requests, such as
/// configuration changes, that are stored for deduplication. Enough for one command about every
/// agent and principal.
pub const ROUTINE_REQUESTS_MAX: usize = HOLDERS_MAX;
/// The total number of replies to administrative requests, stored for deduplication, beyond which
/// each principal's quotas of stored replies shrink to [`REQUESTS_RESERVED`].
pub const REQUESTS_SHARED: usize = 300_000;
/// The number of replies to administrative requests that a principal may still store under each of
/// its deduplication quotas once the total exceeds `REQUESTS_SHARED`.
pub const REQUESTS_RESERVED: usize = 64;
/// The total number of replies stored for deduplication beyond which only urgent administrative
/// requests, such as drains and revocations, are admitted.
pub const ROUTINE_REQUESTS_TOTAL_MAX: usize = 450_000;
/// The maximum total number of replies to administrative requests that are stored for
/// deduplication, which take 200 MB at 400 B per reply. Because of per-principal quotas, only
/// thousands of principals together can reach this limit.
pub const REQUESTS_TOTAL_MAX: usize = 500_000;
/// The time for which an administrative request can be retried with the same request id. Older
/// requests are rejected, because they can no longer be deduplicated.
pub const REQUEST_WINDOW: Millis = Millis::minutes(10);

// -- Versions ---------------------------------------------------------------------------------

/// The highest feature level that this binary supports ([`crate::rules`]). A new cluster starts at
/// this level, or at 1 if its first command names none.
#[doc(alias = "FEATURE_LEVEL_MAX")]
pub const CLUSTER_VERSION_MAX: u32 = level::LATEST;

// -- Time -------------------------------------------------------------------------------------

/// The longest retention period that can be configured for records, other than keeping them
/// forever.
#[doc(alias = "RECORD_RETENTION_MAX")]
pub const RECORDS_KEPT_MAX: Millis = Millis::days(36_600);

/// The maximum number of expired timers that the state machine handles in one log entry. The rest
/// are handled at the start of the next entry.
pub const DEADLINES_PER_ENTRY_MAX: u32 = 1_000;
/// The upper limit on durations in the configuration, such as timeouts.
pub const DURATION_MAX: Millis = Millis::days(400);
/// The longest timeout that can be configured for a CRM lookup. The caller hears only ringing
/// during the lookup.
#[doc(alias = "LOOKUP_TIMEOUT_MAX")]
pub const LOOK_UP_WITHIN_MAX: Millis = Millis::seconds(5);
/// Maximum retention period of recordings. Some laws require ten years.
#[doc(alias = "RECORDING_RETENTION_MAX")]
pub const RECORDINGS_KEPT_MAX: Millis = Millis::days(3_660);
/// The latest timestamp that the log accepts, in milliseconds since the Unix epoch. It falls in the
/// year 2999.
pub const STAMP_MAX: u64 = 32_472_144_000_000;
/// The time by which `strict` priority advances a contact's effective arrival in its queue: ten
/// years, which exceeds any real wait.
pub const HEAD_START_STRICT: Millis = Millis::days(3_650);
/// Length of a statistics interval.
pub const INTERVAL: Millis = Millis::minutes(15);

// -- Credentials and webhooks in commands -------------------------------------------------

/// Maximum size in bytes of an SSH key. An 8,192-bit RSA key takes 1,400.
pub const SSH_KEY_BYTES_MAX: usize = 2_048;

/// The maximum length in bytes of a password hash. A hash with the usual Argon2id parameters takes
/// 97 bytes.
pub const PASSWORD_HASH_BYTES_MAX: usize = 200;

/// The maximum number of event types in a webhook's filter. This is more than the number of types
/// that exist.
pub const WEBHOOK_EVENTS_MAX: usize = 64;

/// Maximum number of queues in a webhook's filter.
pub const WEBHOOK_QUEUES_MAX: usize = 64;

/// The maximum number of private IP addresses that one webhook may be configured to connect to.
pub const WEBHOOK_ADDRESSES_MAX: usize = 16;

/// Returns the maximum number of distinct sets of routing requirements among waiting contacts at a
/// feature level. A queue that prefers local agents has up to two per site, so 16,384 allow for 400
/// such queues at 20 sites.
pub const fn demand_classes_max(level: u32) -> usize {
    if level >= crate::level::LARGE_CENTRES { 16_384 } else { DEMAND_CLASSES_MAX }
}

/// Returns the maximum number of calls in progress outside a queue or conversation at a feature
/// level. At 400 calls per second, 100,000 allow for four minutes in IVR menus and surveys.
pub const fn call_leases_max(level: u32) -> usize {
    if level >= crate::level::LARGE_CENTRES { 100_000 } else { OPEN_LINES_MAX }
}

/// Returns the maximum number of votes in one checkpoint at a feature level.
pub const fn checkpoint_votes_max(level: u32) -> usize {
    if level >= crate::level::FULL_CHECKPOINTS { NODES_MAX } else { CHECKPOINT_VOTES_MAX }
}

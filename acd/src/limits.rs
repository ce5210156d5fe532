//! All limits of the state machine, with their sizing rationale.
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
/// Maximum length in bytes of an alarm id: its kind, a colon, and a slug ([`SLUG_BYTES_MAX`]) or
/// number.
pub const ALARM_ID_BYTES_MAX: usize = 128;
/// Maximum length in bytes of a display name, reason, disposition or recording reference.
pub const LABEL_BYTES_MAX: usize = 200;
/// Maximum length in bytes of a contact's notes, about 300 words.
///
/// The worst case is 200,000 contacts × 2 KB = 400 MB, or twice that if transferring agents wrote
/// all of it.
pub const NOTES_BYTES_MAX: usize = 2_000;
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

/// Maximum number of DTMF digits that select a reason or disposition code.
#[doc(alias = "CODE_DTMF_DIGITS_MAX")]
pub const CHOICE_KEY_DIGITS_MAX: usize = 4;
/// Maximum length in bytes of a language tag, as BCP 47 recommends supporting.
pub const LANGUAGE_BYTES_MAX: usize = 35;
/// Maximum length in bytes of a node address: a host name (253), a colon and a port.
pub const ADDRESS_BYTES_MAX: usize = 259;
/// Maximum length in bytes of a configured URL.
pub const URL_BYTES_MAX: usize = 1_000;
/// Maximum number of allowed private addresses for a queue's CRM lookup.
pub const LOOK_UP_ADDRESSES_MAX: usize = 16;
/// Maximum length in bytes of a URL after substituting attributes. Servers accept 8,000 (RFC 9110,
/// section 4.1).
pub const FILLED_URL_BYTES_MAX: usize = 8_000;

// -- Counts ---------------------------------------------------------------------------------------

/// Maximum number of live contacts: 200 MB at 1 KB each. Sized for a city of ten million in a
/// crisis.
pub const CONTACTS_MAX: usize = 200_000;
/// Maximum number of waiting contacts per queue. A queue's `length_max` may be lower.
pub const QUEUE_LENGTH_MAX: u32 = 100_000;
/// Maximum number of agents on the roster: 128 MB at 1 KB each.
pub const AGENTS_MAX: usize = 131_072;
/// Maximum number of queues. With 5 channels × 8 steps each, demand classes stay far below
/// [`DEMAND_CLASSES_MAX`] in practice.
pub const QUEUES_MAX: usize = 4_096;
/// Maximum number of sites.
pub const SITES_MAX: usize = 64;
/// Maximum number of member nodes.
pub const NODES_MAX: usize = 256;
/// Maximum number of voters. Five tolerate two simultaneous failures, and more would slow every
/// write.
pub const VOTERS_MAX: usize = 5;
/// Number of node ids that a recovery skips, because the previous epoch may have assigned them in
/// entries that were lost.
#[doc(alias = "NODE_IDS_SKIPPED")]
pub const NODES_LEFT_OUT: u64 = 1_000;
/// Number of sequence numbers that a recovery skips, because the previous epoch may have assigned
/// them. Covers eleven days at 100 per second.
#[doc(alias = "SEQUENCE_NUMBERS_SKIPPED")]
pub const NUMBERS_LEFT_OUT: u64 = 100_000_000;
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
/// Maximum validity of a join token.
pub const TOKEN_TTL_MAX: Millis = Millis::days(7);
/// Maximum number of skills.
pub const SKILLS_MAX: usize = 4_096;
/// Maximum number of calendars.
pub const CALENDARS_MAX: usize = 256;
/// Maximum number of open intervals per calendar: 400 days with 8 each.
pub const CALENDAR_INTERVALS_MAX: usize = 3_200;
/// Maximum number of telephone numbers that a node expands to their full form for one command.
pub const COMPLETED_NUMBERS_MAX: usize = 16;
/// The maximum size in bytes of a timetable's recurrence rules. Fits a weekly schedule, 400
/// holidays and 400 special days.
pub const TIMETABLE_BYTES_MAX: usize = 32_768;
/// Maximum number of codes in each reason or disposition list; longer lists are unusable. At most 8
/// KB per code and 2 MB per list.
#[doc(alias = "CODES_MAX")]
pub const CHOICES_MAX: usize = 256;
/// Maximum number of translations per reason or disposition code.
pub const LANGUAGES_MAX: usize = 16;
/// Maximum number of queues to which a disposition is restricted.
#[doc(alias = "QUEUES_PER_CODE_MAX")]
pub const QUEUES_PER_CHOICE_MAX: usize = 64;
/// Maximum number of webhooks, with room for test endpoints. Each takes up to 10 KB of state and 4
/// MiB of in-flight events in a gateway.
pub const WEBHOOKS_MAX: usize = 16;
/// The maximum number of event types in a webhook's filter. This is more than the number of types
/// that exist.
pub const WEBHOOK_EVENTS_MAX: usize = 64;
/// Maximum number of queues in a webhook's filter.
pub const WEBHOOK_QUEUES_MAX: usize = 64;
/// Maximum number of allowed private addresses per webhook.
pub const WEBHOOK_ADDRESSES_MAX: usize = 16;
/// Duration of a gateway's lease on a webhook. Outlasts an election, yet is short enough that
/// receivers hardly notice a site loss.
#[doc(alias = "WEBHOOK_LEASE")]
pub const WEBHOOK_RESERVED_FOR: Millis = Millis::seconds(20);
/// Maximum number of users and machines with manually assigned roles. Agents on the roster are
/// additional.
pub const PRINCIPALS_MAX: usize = 10_000;
/// Maximum number of teams, queues or sites in a principal's scope.
pub const SCOPE_NAMES_MAX: usize = 64;
/// Maximum number of certificate subjects, including agents: 22 MB at a typical 150 B each. A full
/// entry takes 1 KB.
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
/// Maximum total number of SSH and API keys, equal to the number of principals: 3 MB at 300 B each.
pub const SSH_KEYS_MAX: usize = PRINCIPALS_MAX;
/// Maximum size in bytes of an SSH key. An 8,192-bit RSA key takes 1,400.
pub const SSH_KEY_BYTES_MAX: usize = 2_048;
/// The maximum number of sign-in sessions per user, enough for several devices and concurrent
/// commands. The session that expires first is evicted.
pub const SESSIONS_PER_PERSON_MAX: usize = 20;
/// The maximum total number of sign-in sessions: 20 MB at 400 B each. Assumes that a third of
/// [`AGENTS_MAX`] work at once, some with two sessions.
pub const SESSIONS_MAX: usize = 50_000;
/// The maximum duration of a sign-in session, which covers a shift.
pub const SESSION_MAX: Millis = Millis::hours(12);
/// The increment by which a busy agent's expired session is extended, repeatedly for up to
/// [`SESSION_MAX`].
pub const SESSION_EXTENSION: Millis = Millis::minutes(1);
/// Maximum validity of an IdP assertion. A user disabled at the provider loses access within this
/// time.
#[doc(alias = "ASSERTION_TTL_MAX")]
pub const VOUCHER_MAX: Millis = Millis::minutes(1);
/// Maximum number of current and recent IdP assertions: 21 MB at 150 B each. One with a scope of
/// three teams takes 350 B.
#[doc(alias = "ASSERTIONS_MAX")]
pub const VOUCHERS_MAX: usize = HOLDERS_MAX;
/// Maximum number of scopes requested from the OpenID provider.
pub const SCOPES_MAX: usize = 16;
/// Maximum number of identity provider groups that are mapped to roles.
pub const GROUPS_MAX: usize = 64;
/// Maximum total number of teams, queues and sites in the scopes of all identity provider groups.
///
/// These names take 33 KB in a snapshot item ([`SNAPSHOT_ITEM_BYTES_MAX`]), and as much in the
/// largest IdP assertion.
pub const GROUP_NAMES_MAX: usize = 500;
/// Maximum number of passwords, one per principal: 50 MB at 350 B each.
pub const PASSWORDS_MAX: usize = HOLDERS_MAX;
/// Maximum length in bytes of a password hash. One with the usual parameters takes 97.
pub const PASSWORD_HASH_BYTES_MAX: usize = 200;
/// Maximum number of open invitations, enough to onboard a large centre in one day: 12 MB at 250 B
/// each.
pub const INVITATIONS_MAX: usize = 50_000;
/// The default validity of an invitation to choose a password, which covers a weekend.
#[doc(alias = "INVITATION_TTL")]
pub const INVITATION_FOR: Millis = Millis::days(3);
/// The maximum validity of an invitation to choose a password, which covers a holiday.
pub const INVITATION_MAX: Millis = Millis::days(30);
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
/// Maximum number of sites, and of extra queues, in one routing step.
pub const STEP_LIST_MAX: usize = 16;
/// Maximum number of concurrent contacts per agent and medium.
pub const CAPACITY_PER_CHANNEL_MAX: u8 = 20;
/// Maximum number of open consultations per contact.
pub const CONSULTS_PER_CONTACT_MAX: usize = 4;
/// Maximum number of transfers per contact; more indicates a loop between queues. A transfer to a
/// consulted colleague is always allowed.
pub const TRANSFERS_PER_CONTACT_MAX: u8 = 50;
/// The maximum number of distinct sets of routing requirements (queue, channel, step, skills and
/// site scope) among waiting contacts.
///
/// With 131,072 distinct agents, the bit sets that map these to eligible agents and back take 64 MB
/// each.
pub const DEMAND_CLASSES_MAX: usize = 4_096;
/// Number of empty routing classes that the matcher keeps, so that quiet periods do not rebuild a
/// class for every contact.
pub const EMPTY_CLASSES_KEPT: usize = 1_024;
/// Number of ended offers kept per live contact, for retried declines, cool-downs and `explain`.
/// The oldest is evicted first.
pub const PAST_OFFERS_MAX: usize = 16;
/// Maximum length in bytes of a number or id that identifies a customer.
pub const CUSTOMER_BYTES_MAX: usize = 128;
/// Maximum number of attributes that identify a customer, in addition to `customer` and `from`.
///
/// That many identifiers of [`CUSTOMER_BYTES_MAX`] bytes take 1.2 KB, which fits in a separate
/// attribute set ([`ATTRIBUTES_BYTES_MAX`]).
pub const CUSTOMER_ATTRIBUTES_MAX: usize = 8;
/// Maximum number of past reductions of the audit log's retention period that the state remembers.
#[doc(alias = "AUDIT_RETENTION_CUTS_MAX")]
pub const SHORTENED_TRAILS_MAX: usize = 32;
/// The maximum number of erased customers that the state remembers. Sized for 1 % of a base of ten
/// million customers: 5 MB at 50 B each.
pub const ERASURES_MAX: usize = 100_000;
/// Maximum number of customers erased by one command. A restore may have to erase many.
#[doc(alias = "ERASURE_BATCH_MAX")]
pub const ERASED_AT_ONCE_MAX: usize = 1_000;
/// Maximum number of recordings listed in one erasure: 100 KB in a snapshot item.
pub const ERASED_RECORDINGS_MAX: usize = 500;
/// Maximum number of contacts listed in one customer erasure. An erasure lists the contacts that
/// are live or may still get a recording.
pub const ERASED_CONTACTS_MAX: usize = 100;
/// The maximum total number of recordings and contacts listed in all customer erasures: 6 MB.
///
/// Connectors check every ten minutes for recordings to delete. Beyond the limit, the oldest
/// erasures lose their lists.
pub const ERASED_RECORDINGS_KEPT: usize = 100_000;
/// Number of accumulated statistics rows and agent states that triggers an early write of the
/// interval statistics. They take at most 6 MB.
#[doc(alias = "STATS_ROWS_MAX")]
pub const TALLY_MAX: usize = 10_000;
/// Maximum number of a queue's customers tracked to detect repeat contacts: about 100 MB while a
/// report runs.
pub const REPEAT_CUSTOMERS_MAX: usize = 2_000_000;
/// Maximum number of rows in a report: about 15 MB.
pub const REPORT_ROWS_MAX: usize = 100_000;
/// Maximum number of history events in the state per live contact: 3 KB each, 600 MB in the worst
/// case. Earlier events are in the records.
#[doc(alias = "HISTORY_ENTRIES_MAX")]
pub const MOMENTS_MAX: usize = 64;
/// Number of history events per chunk written to the records.
#[doc(alias = "HISTORY_CHUNK_ENTRIES")]
pub const PASSAGE_MOMENTS: usize = MOMENTS_MAX / 2;
/// Maximum number of queues, agents or sites in the summary of a contact's recorded history chunks;
/// more queues indicate a loop. Takes 20 KB in a snapshot item ([`SNAPSHOT_ITEM_BYTES_MAX`]).
#[doc(alias = "CHUNK_SUMMARY_IDS_MAX")]
pub const PASSED_MAX: usize = 100;
/// The number of consecutive bridge timeouts after which a contact's ingress is treated as gone and
/// the contact is no longer offered. With 30 s connect timeouts, this takes 90 s.
pub const BRIDGE_TIMEOUTS_MAX: usize = 3;
/// Maximum number of callback attempts that a queue may configure. More would be a nuisance.
pub const CALLBACK_ATTEMPTS_MAX: u8 = 20;
/// Time for which agents at a site with unreachable phones get no calls from the site that saw the
/// failure. One call, or a few simultaneous ones, then retry the link.
#[doc(alias = "UNREACHABLE_SITE_BACKOFF")]
pub const CUT_OFF_FOR: Millis = Millis::minutes(1);
/// Time for which callbacks wait for their connector before another takes over. Longer than an
/// Asterisk restart or the detection of a lost connector.
#[doc(alias = "CALLBACK_TAKEOVER_DELAY")]
pub const CALLBACKS_LEFT_AFTER: Millis = Millis::seconds(30);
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
/// Delay before a callback is retried when no trunk channel was free, or when a connector lost
/// during the call has returned.
#[doc(alias = "NO_TRUNK_RETRY_DELAY")]
pub const NO_LINE_FOR: Millis = Millis::minutes(1);
/// Interval at which a callback is rechecked while its customer is on another call. A hang-up
/// usually makes it due sooner.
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
/// Maximum number of tracked calls whose customers are connected but neither waiting nor talking to
/// an agent. Enough for a few hundred PBXs.
pub const OPEN_LINES_MAX: usize = 10_000;
/// Time for the agent and then the customer to answer an outbound call. Telephone networks ring for
/// one or two minutes.
#[doc(alias = "OUTBOUND_ANSWER_TIMEOUT")]
pub const CALLING_FOR: Millis = Millis::minutes(2);
/// Maximum number of contacts that an ingress lists in one reattach command. 1,000 × (128 + 9)
/// bytes fit in one message.
pub const REATTACH_CONTACTS_MAX: usize = 1_000;
/// Maximum number of commands per log entry.
pub const COMMANDS_PER_ENTRY_MAX: usize = 10_000;
/// Maximum number of votes per checkpoint, from the cluster's voters and learners.
pub const CHECKPOINT_VOTES_MAX: usize = 16;
/// Maximum number of listed reporting days.
pub const REPORTING_DAYS_MAX: usize = 800;
/// Maximum size in bytes of one snapshot item.
///
/// The largest item holds the cluster-wide data: 54 KB of join tokens, 6 KB of reporting days and
/// 50 KB of group permissions. A calendar takes up to 3,200 intervals × 18 bytes = 58 KB, and a
/// queue up to 34 KB.
pub const SNAPSHOT_ITEM_BYTES_MAX: usize = 128 * 1_024;

// -- Drills -----------------------------------------------------------------------------------

/// Number of drills kept, including a running one. Each has its own snapshot item of at most 4 KB
/// (256 nodes, a few labels and three sets of counters).
pub const DRILLS_KEPT: usize = 32;
/// Minimum drill duration, long enough for a site to be declared lost on any network.
pub const DRILL_MIN: Millis = Millis::seconds(10);
/// Maximum drill duration. For a longer outage, drain the site.
pub const DRILL_MAX: Millis = Millis::hours(1);
/// Maximum number of nodes whose logs a drill checks.
pub const DRILL_LOGS_MAX: usize = 16;
/// Minimum number of contacts that must have finished waiting before a drill's service level is
/// evaluated.
#[doc(alias = "DRILL_SAMPLE_SIZE_MIN")]
pub const DRILL_JUDGED_MIN: u32 = 20;

// -- Islands ------------------------------------------------------------------------------------

/// Maximum size in bytes of the items in one batch of an island merge, unless a single item is
/// larger.
///
/// Applying a batch blocks other commands for about 0.2 ms. Changing this value needs a new feature
/// level, because the state counts batches and a restarted node splits the data again.
pub const ISLAND_PART_BYTES: usize = 8 * 1_024;
/// Time for which the cluster keeps the queue positions of callers at a lost site that may be an
/// island. Longer than a link repair takes.
#[doc(alias = "ISLAND_HOLD_TIMEOUT")]
pub const ISLAND_FOR: Millis = Millis::hours(12);
/// The furthest that an event is backdated when an ingress reports it late.
pub const EVENT_AGE_MAX: Millis = Millis::hours(1);
/// How long the cluster keeps the calls that a site may have served in island mode after that site
/// returns to service. The merge takes less than a minute.
#[doc(alias = "ISLAND_MERGE_TIMEOUT")]
pub const ISLAND_BACK_WITHIN: Millis = Millis::minutes(10);
/// Interval at which the cluster rechecks each call that it keeps for a site that may be in island
/// mode.
#[doc(alias = "KEPT_CALL_RECHECK_INTERVAL")]
pub const KEPT_CALL_SEEN_AFTER: Millis = Millis::minutes(1);
/// The time within which a site that is being drained has either learned of the drain or been
/// declared lost. Failure detection takes three seconds, or twice that if the leader is lost too.
#[doc(alias = "DRAIN_PROPAGATION_TIMEOUT")]
pub const DRAIN_HEARD_WITHIN: Millis = Millis::seconds(15);
/// Time for which an island merge is remembered, because a node that was down in the meantime may
/// repeat it.
#[doc(alias = "MERGE_RETENTION")]
pub const GIVEN_BACK_KEPT: Millis = Millis::days(400);
/// Maximum number of island merges remembered: 100 KB at 100 B each.
#[doc(alias = "MERGES_MAX")]
pub const GIVEN_BACK_MAX: usize = 1_000;

// -- Elevations and alarms ------------------------------------------------------------------------

/// Maximum number of valid elevations, enough for a few consoles per site: 26 KB at 100 B each.
pub const ELEVATIONS_MAX: usize = 256;
/// Maximum number of elevations per principal from feature level 5, so that one client cannot use
/// up [`ELEVATIONS_MAX`].
pub const ELEVATIONS_PER_PRINCIPAL_MAX: usize = 32;
/// Minimum duration of an elevation.
pub const ELEVATION_MIN: Millis = Millis::minutes(1);
/// Maximum duration of an elevation, which covers a shift.
pub const ELEVATION_MAX: Millis = Millis::hours(8);
/// Maximum number of active alarms; more would be unreadable. 128 KB at 500 B each.
pub const ALARMS_MAX: usize = 256;
/// Minimum time for which an alarm is shelved.
pub const SHELVED_MIN: Millis = Millis::minutes(1);
/// Maximum time for which an alarm is shelved.
pub const SHELVED_MAX: Millis = Millis::days(7);

// -- Deduplication --------------------------------------------------------------------------------

/// Maximum number of closed contacts remembered for deduplication: 5 minutes at 330 per second, or
/// 20 MB at about 200 B each.
#[doc(alias = "CLOSED_CONTACTS_MAX")]
pub const REMEMBERED_MAX: usize = 100_000;
/// Maximum time for which a closed contact is remembered for deduplication.
#[doc(alias = "CLOSED_CONTACT_RETENTION")]
pub const REMEMBERED_FOR: Millis = Millis::minutes(5);
/// The maximum number of replies to administrative requests that are stored for deduplication.
///
/// Below feature level 5 the limit applies to the whole cluster. From that level it applies per
/// principal, separately to replies to urgent requests and to replies that may be evicted.
pub const REQUESTS_MAX: usize = 10_000;
/// The maximum number of replies to one principal's non-urgent administrative requests that are
/// stored for deduplication. Enough for one command about every agent and principal.
pub const ROUTINE_REQUESTS_MAX: usize = HOLDERS_MAX;
/// Total number of stored replies to administrative requests beyond which each principal's quotas
/// shrink to [`REQUESTS_RESERVED`].
pub const REQUESTS_SHARED: usize = 300_000;
/// The number of replies to administrative requests that a principal may still store under each of
/// its deduplication quotas once the total exceeds `REQUESTS_SHARED`.
pub const REQUESTS_RESERVED: usize = 64;
/// The total number of replies stored for deduplication beyond which only urgent administrative
/// requests are admitted.
pub const ROUTINE_REQUESTS_TOTAL_MAX: usize = 450_000;
/// The maximum total number of replies to administrative requests that are stored for
/// deduplication: 200 MB at 400 B each. Only thousands of principals together can reach it.
pub const REQUESTS_TOTAL_MAX: usize = 500_000;
/// Time in which an administrative request may be retried.
pub const REQUEST_WINDOW: Millis = Millis::minutes(10);

// -- Versions ---------------------------------------------------------------------------------

/// The highest feature level that this binary supports ([`crate::rules`]). A new cluster starts at
/// this level, or at 1 if its first command names none.
#[doc(alias = "FEATURE_LEVEL_MAX")]
pub const CLUSTER_VERSION_MAX: u32 = level::LATEST;

// -- Time -------------------------------------------------------------------------------------

/// Maximum finite retention period of records.
#[doc(alias = "RECORD_RETENTION_MAX")]
pub const RECORDS_KEPT_MAX: Millis = Millis::days(36_600);

/// Maximum number of deadlines fired per log entry. The rest fire at the start of the next entry.
pub const DEADLINES_PER_ENTRY_MAX: u32 = 1_000;
/// Maximum configurable duration.
pub const DURATION_MAX: Millis = Millis::days(400);
/// Maximum timeout of a CRM lookup, during which the caller hears only ringing.
#[doc(alias = "LOOKUP_TIMEOUT_MAX")]
pub const LOOK_UP_WITHIN_MAX: Millis = Millis::seconds(5);
/// Maximum retention period of recordings. Some laws require ten years.
#[doc(alias = "RECORDING_RETENTION_MAX")]
pub const RECORDINGS_KEPT_MAX: Millis = Millis::days(3_660);
/// Maximum log timestamp, in the year 2999.
pub const STAMP_MAX: u64 = 32_472_144_000_000;
/// The head start of `strict` priority: ten years, which exceeds any wait.
pub const HEAD_START_STRICT: Millis = Millis::days(3_650);
/// Length of a statistics interval.
pub const INTERVAL: Millis = Millis::minutes(15);

//! Every limit of the state machine, with the arithmetic behind it.
//!
//! Limits hold new arrivals back. What is already in and returns to a queue is never refused.

use crate::time::Millis;

// -- Text ---------------------------------------------------------------------------------

/// Bytes of a slug (sites, queues, agents, skills): a DNS label, so it fits host names and
/// metric labels.
pub const SLUG_BYTES_MAX: usize = 63;
/// Bytes of a contact id: a SIP Call-ID fits, a UUID fits three times.
pub const CONTACT_ID_BYTES_MAX: usize = 128;
/// Bytes of an alarm's id: its kind, a colon, a slug ([`SLUG_BYTES_MAX`]) or a number.
pub const ALARM_ID_BYTES_MAX: usize = 128;
/// Bytes of a display name, reason, disposition or recording reference.
pub const LABEL_BYTES_MAX: usize = 200;
/// Bytes of the notes on one contact: a page, 300 words. 200,000 contacts × 2 KB = 400 MB, if agents
/// wrote as much on each; twice that, if those who had passed them on wrote all of it.
pub const NOTES_BYTES_MAX: usize = 2_000;
/// Bytes of all attributes of one contact. 200,000 contacts × 4 KiB = 800 MB: the worst case
/// that still fits a small server.
pub const ATTRIBUTES_BYTES_MAX: usize = 4_096;
/// Attributes of one contact.
pub const ATTRIBUTES_MAX: usize = 32;
/// Bytes of an attribute's name.
pub const ATTRIBUTE_NAME_BYTES_MAX: usize = 64;
/// Bytes of a phone's name: an E.164 number has 16, a name that people made may be longer.
pub const PHONE_BYTES_MAX: usize = 64;
/// Digits of a telephone number: E.164 has 15, and some are dialled with more before them.
pub const PHONE_DIGITS_MAX: usize = 32;

/// Digits of a key that a phone dials to choose something.
pub const CHOICE_KEY_DIGITS_MAX: usize = 4;
/// Bytes of a language's name: what BCP 47 wants everybody to have room for.
pub const LANGUAGE_BYTES_MAX: usize = 35;
/// Bytes of a node's address: the longest host name (253), a colon, a port.
pub const ADDRESS_BYTES_MAX: usize = 259;
/// Bytes of a URL in the configuration.
pub const URL_BYTES_MAX: usize = 1_000;
/// Addresses in private networks that gateways may ask about the customers of one queue.
pub const LOOK_UP_ADDRESSES_MAX: usize = 16;
/// Bytes of a URL with a customer's attributes in it: servers take 8,000 (RFC 9110, section 4.1).
pub const FILLED_URL_BYTES_MAX: usize = 8_000;

// -- How many of each -----------------------------------------------------------------------

/// Live contacts in all. At 1 KB each 200 MB; a city of ten million in a crisis.
pub const CONTACTS_MAX: usize = 200_000;
/// Waiting contacts in one queue; a queue's own `length_max` may be lower.
pub const QUEUE_LENGTH_MAX: u32 = 100_000;
/// Agents on the roster. At 1 KB each 128 MB.
pub const AGENTS_MAX: usize = 131_072;
/// Queues. With 5 channels × 8 steps each stays far below [`DEMAND_CLASSES_MAX`] in practice.
pub const QUEUES_MAX: usize = 4_096;
/// Sites, which are cities.
pub const SITES_MAX: usize = 64;
/// Nodes that are members at one time.
pub const NODES_MAX: usize = 256;
/// Nodes that vote. More make every write slower and no failure more bearable than two at once.
pub const VOTERS_MAX: usize = 5;
/// Numbers of nodes that a new beginning leaves out: those that a life of the cluster which it knows
/// nothing of may have given meanwhile.
pub const NODES_LEFT_OUT: u64 = 1_000;
/// Numbers of offers and sessions that a new beginning leaves out, for the same reason: those of eleven
/// days at 100 a second.
pub const NUMBERS_LEFT_OUT: u64 = 100_000_000;
/// Tokens to join by that are open at one time.
pub const TOKENS_OPEN_MAX: usize = 64;
/// Tokens that ended and are still told apart from ones that never were. With the open ones 320 of
/// at most 170 bytes, 54 KB, in one item of a snapshot ([`SNAPSHOT_ITEM_BYTES_MAX`]).
pub const TOKENS_ENDED_KEPT: usize = 256;
/// Longest time for which an ended token is remembered.
pub const TOKEN_KEPT: Millis = Millis::days(30);
/// Longest validity of a token to join by.
pub const TOKEN_TTL_MAX: Millis = Millis::days(7);
/// Skills in the catalogue.
pub const SKILLS_MAX: usize = 4_096;
/// Calendars of opening hours.
pub const CALENDARS_MAX: usize = 256;
/// Open intervals of one calendar: 400 days with 8 openings a day.
pub const CALENDAR_INTERVALS_MAX: usize = 3_200;
/// Telephone numbers that a node completes for one command.
pub const COMPLETED_NUMBERS_MAX: usize = 16;
/// Bytes of the rules of a timetable: a week, 400 holidays and 400 special days.
pub const TIMETABLE_BYTES_MAX: usize = 32_768;
/// Breaks, and dispositions: in longer lists nobody finds anything. With all that each may have 8 KB, 2 MB a list.
pub const CHOICES_MAX: usize = 256;
/// Languages in which one of them has a name.
pub const LANGUAGES_MAX: usize = 16;
/// Queues to which one disposition is limited.
pub const QUEUES_PER_CHOICE_MAX: usize = 64;
/// Webhooks: systems that follow a centre, with some to try things on. Each has up to 10 KB here, and 4 MiB of events on their
/// way in a gateway.
pub const WEBHOOKS_MAX: usize = 16;
/// Types of events that are named for a webhook: there are fewer.
pub const WEBHOOK_EVENTS_MAX: usize = 64;
/// Queues to which a webhook is limited.
pub const WEBHOOK_QUEUES_MAX: usize = 64;
/// Addresses in private networks that are allowed for a webhook.
pub const WEBHOOK_ADDRESSES_MAX: usize = 16;
/// Time for which a gateway has a webhook without saying so again: longer than an election, and short enough that receivers
/// hardly notice the loss of a city.
pub const WEBHOOK_RESERVED_FOR: Millis = Millis::seconds(20);
/// Principals with roles (people and machines; agents come on top, from the roster).
pub const PRINCIPALS_MAX: usize = 10_000;
/// Teams, queues or sites to which one principal is limited.
pub const SCOPE_NAMES_MAX: usize = 64;
/// Principals of whom certificates were listed or revoked: agents and all others. At 150 B each
/// 22 MB; with everything a holder may have, 1 KB.
pub const HOLDERS_MAX: usize = AGENTS_MAX + PRINCIPALS_MAX;
/// Certificates of one principal that are listed: a person's machines.
pub const CERTIFICATES_PER_HOLDER_MAX: usize = 8;
/// Serial numbers of one principal that are revoked beside certificates that are not listed. Whoever
/// needs more revokes all that are not listed.
pub const REVOKED_PER_HOLDER_MAX: usize = 16;
/// SSH keys of all people, and keys of programs: as many as there are principals with roles. At 300 B each 3 MB.
pub const SSH_KEYS_MAX: usize = PRINCIPALS_MAX;
/// Bytes of one: RSA with 8,192 bits has 1,400.
pub const SSH_KEY_BYTES_MAX: usize = 2_048;
/// Sessions of one person: two machines, a phone, and commands that run at the same moment. The one that ends first makes
/// room.
pub const SESSIONS_PER_PERSON_MAX: usize = 20;
/// Sessions of all people: a third of [`AGENTS_MAX`] works at one time, and some have two. At 400 B each 20 MB.
pub const SESSIONS_MAX: usize = 50_000;
/// The longest session: a shift.
pub const SESSION_MAX: Millis = Millis::hours(12);
/// The time by which the session of an agent with a contact goes on after its end, again and again for up to [`SESSION_MAX`].
pub const SESSION_EXTENSION: Millis = Millis::minutes(1);
/// The longest word of the OpenID provider for a person: whoever is disabled there is out after it.
pub const VOUCHER_MAX: Millis = Millis::minutes(1);
/// People for whom it vouches, or did lately. At 150 B each 21 MB; with a limit to three teams 350 B.
pub const VOUCHERS_MAX: usize = HOLDERS_MAX;
/// Scopes for which it is asked.
pub const SCOPES_MAX: usize = 16;
/// Groups that have roles.
pub const GROUPS_MAX: usize = 64;
/// Teams, queues and sites to which all of these are limited: 33 KB in an item of a snapshot
/// ([`SNAPSHOT_ITEM_BYTES_MAX`]), and as much in the longest word of the provider for a person.
pub const GROUP_NAMES_MAX: usize = 500;
/// Passwords: everybody may have one. At 350 B each 50 MB.
pub const PASSWORDS_MAX: usize = HOLDERS_MAX;
/// Bytes of the hash of a password: one with the usual parameters has 97.
pub const PASSWORD_HASH_BYTES_MAX: usize = 200;
/// Invitations that are open: of a large centre where all begin on one day. At 250 B each 12 MB.
pub const INVITATIONS_MAX: usize = 50_000;
/// The usual time for which an invitation is good: a weekend.
pub const INVITATION_FOR: Millis = Millis::days(3);
/// The longest one: holidays.
pub const INVITATION_MAX: Millis = Millis::days(30);
/// Least time for which a certificate that has expired stays listed: longer than clocks differ.
pub const CERTIFICATE_KEPT: Millis = Millis::days(1);
/// Skills of one agent.
pub const SKILLS_PER_AGENT_MAX: usize = 64;
/// Queues one agent serves.
pub const QUEUES_PER_AGENT_MAX: usize = 64;
/// Teams of one agent.
pub const TEAMS_PER_AGENT_MAX: usize = 16;
/// Steps of one queue.
pub const STEPS_PER_QUEUE_MAX: usize = 8;
/// Skills required by one step or one contact.
pub const REQUIREMENTS_MAX: usize = 8;
/// Sites or extra queues named in one step.
pub const STEP_LIST_MAX: usize = 16;
/// Contacts of one channel one agent may handle at once.
pub const CAPACITY_PER_CHANNEL_MAX: u8 = 20;
/// Consultations that one contact may have open at once.
pub const CONSULTS_PER_CONTACT_MAX: usize = 4;
/// Transfers of one contact. More is a loop between queues. A colleague who already talks with its agent takes it over even
/// then.
pub const TRANSFERS_PER_CONTACT_MAX: u8 = 50;
/// Distinct demands (queue, channel, step, requirement, site scope) that wait at one time.
/// 4,096 × 131,072 agents that are all different = 64 MB of fit bits a direction.
pub const DEMAND_CLASSES_MAX: usize = 4_096;
/// Classes that are kept although they are empty, so that quiet hours do not build the same
/// class anew for each contact.
pub const EMPTY_CLASSES_KEPT: usize = 1_024;
/// Ended offers remembered with a live contact: the answers to repeated declines, the personal
/// exclusions, the reasons that `explain` shows. The oldest leaves first.
pub const PAST_OFFERS_MAX: usize = 16;
/// Bytes of a number or an id by which a customer is found.
pub const CUSTOMER_BYTES_MAX: usize = 128;
/// Attributes by which front ends name customers, besides `customer` and `from`. So many names of [`CUSTOMER_BYTES_MAX`] are
/// 1.2 KB, and have room in attributes of their own ([`ATTRIBUTES_BYTES_MAX`]).
pub const CUSTOMER_ATTRIBUTES_MAX: usize = 8;
/// Times that the audit trail was shortened, of which the state tells.
pub const SHORTENED_TRAILS_MAX: usize = 32;
/// Customers who were erased: of ten million one in a hundred asks for it. At 50 B each 5 MB.
pub const ERASURES_MAX: usize = 100_000;
/// Customers who are erased by one command: after a restore there may be many.
pub const ERASED_AT_ONCE_MAX: usize = 1_000;
/// Recordings of one customer that are named when they are erased: 100 KB in an item of a snapshot.
pub const ERASED_RECORDINGS_MAX: usize = 500;
/// Contacts of one customer that are named in one command when they are erased, because they are not over, or their
/// recordings may not have been named yet.
pub const ERASED_CONTACTS_MAX: usize = 100;
/// Recordings and contacts of all who were erased: 6 MB. Connectors look every ten minutes; of more, those of who was erased
/// first are not named any longer.
pub const ERASED_RECORDINGS_KEPT: usize = 100_000;
/// Rows and states after which a tally is written before its time: at most 6 MB.
pub const TALLY_MAX: usize = 10_000;
/// Customers of a queue who are remembered to find out whether they come again: some 100 MB, for as long as a report takes.
pub const REPEAT_CUSTOMERS_MAX: usize = 2_000_000;
/// Rows of a report: some 15 MB.
pub const REPORT_ROWS_MAX: usize = 100_000;
/// Moments on the way of a live contact that the state has: 3 KB, or 600 MB if all had so many. Those before them are in the
/// records.
pub const MOMENTS_MAX: usize = 64;
/// Moments that go to the records at once.
pub const PASSAGE_MOMENTS: usize = MOMENTS_MAX / 2;
/// Queues, agents or sites that a contact knows of the part of its way that is in the records: 20 KB in an item of a snapshot
/// ([`SNAPSHOT_ITEM_BYTES_MAX`]). Whoever was in more queues is in a loop.
pub const PASSED_MAX: usize = 100;
/// Times in a row that a front end may fail to say whether it connected a contact; then the
/// contact is stranded. With connect timeouts of 30 s that is after a minute and a half.
pub const BRIDGE_TIMEOUTS_MAX: usize = 3;
/// Times that a queue may let a customer be called back in vain. More is a nuisance.
pub const CALLBACK_ATTEMPTS_MAX: u8 = 20;
/// Time for which agents of a city whose phones could not be reached get no callers from where that was
/// seen. Then it is tried again: by one caller, or by a few who come at the same moment.
pub const CUT_OFF_FOR: Millis = Millis::minutes(1);
/// Time for which callbacks wait for their connector, before another one makes them: to start an Asterisk again takes
/// less, and so does it to notice that a connector is gone.
pub const CALLBACKS_LEFT_AFTER: Millis = Millis::seconds(30);
/// Time that a conversation may last with a customer whom a lost connector has called back, before another one calls. It
/// keeps two cities from calling the same customer: a connector that nobody hears may only be cut off, and then its Asterisk
/// goes on with the conversation. Few last longer, and nobody should wait longer for a call because a machine broke. Nobody
/// waits for this once somebody says that the two do not talk: the connector, if Asterisk alone is lost; that of another
/// city, where the line to the agent's phone has ended; or an operator, who declares the city lost.
pub const CALLED_BACK_FOR: Millis = Millis::hours(1);
/// Time after which a customer is called back again when there was no free line, or when the connector is back that was
/// lost during the call.
pub const NO_LINE_FOR: Millis = Millis::minutes(1);
/// Time after which a callback is looked at again whose customer is on another line. Mostly it is due sooner, as they hang up.
pub const ON_THE_LINE_FOR: Millis = Millis::minutes(10);
/// Time after a conversation that its agent has ended in which the customer is not called back: they may be asked how it was.
pub const SURVEY_FOR: Millis = Millis::minutes(1);
/// Time for which a customer counts as on the line after a front end has said so. Connectors repeat it every minute, and one
/// repeat may be lost.
pub const OPEN_LINE_FOR: Millis = Millis(150_000);
/// Lines on which customers are without waiting or talking there: those of some hundred telephone systems.
pub const OPEN_LINES_MAX: usize = 10_000;
/// Time for an agent's phone and then the customer's to be picked up when the agent calls: telephone networks let
/// ring for a minute or two.
pub const CALLING_FOR: Millis = Millis::minutes(2);
/// Contacts in one re-attachment: 1,000 × (128 + 9) bytes fits one message.
pub const REATTACH_CONTACTS_MAX: usize = 1_000;
/// Commands in one log entry.
pub const COMMANDS_PER_ENTRY_MAX: usize = 10_000;
/// Votes in one checkpoint: the voters and learners of a cluster.
pub const CHECKPOINT_VOTES_MAX: usize = 16;
/// Reporting days known in advance.
pub const REPORTING_DAYS_MAX: usize = 800;
/// Bytes of one item of a snapshot. The largest is what there is one of, with 54 KB of tokens to
/// join by, 6 KB of reporting days and 50 KB of what groups may do; a calendar has 3,200 intervals ×
/// 18 bytes, 58 KB; a queue with everything its limits let it have is 34 KB.
pub const SNAPSHOT_ITEM_BYTES_MAX: usize = 128 * 1_024;

// -- Drills -----------------------------------------------------------------------------------

/// Drills that are remembered, the one that goes on included: one of at most 4 KB each (256 nodes, a
/// few labels, three sets of counters) in an item of a snapshot of its own.
pub const DRILLS_KEPT: usize = 32;
/// The shortest drill: long enough that a city counts as lost, on any network.
pub const DRILL_MIN: Millis = Millis::seconds(10);
/// The longest one. What takes longer is to be done for good: drain the city.
pub const DRILL_MAX: Millis = Millis::hours(1);
/// Nodes of a city of which it is told what they had acknowledged.
pub const DRILL_LOGS_MAX: usize = 16;
/// Contacts whose waiting must have ended before a drill is judged by their service level.
pub const DRILL_JUDGED_MIN: u32 = 20;

// -- Islands ------------------------------------------------------------------------------------

/// Bytes of the items in a part that an island hands back, unless one item is longer. Other commands wait while a part is
/// applied: some 0.2 ms. Another size needs new rules: the state counts parts, and a node that starts again cuts them anew.
pub const ISLAND_PART_BYTES: usize = 8 * 1_024;
/// Time for which the cluster keeps the places of callers whose city is lost, and may serve them: longer than it takes to mend a
/// line.
pub const ISLAND_FOR: Millis = Millis::hours(12);
/// The furthest that an event is backdated when an ingress reports it late.
pub const EVENT_AGE_MAX: Millis = Millis::hours(1);
/// The same from when the city is in service again. It is handed back within a minute.
pub const ISLAND_BACK_WITHIN: Millis = Millis::minutes(10);
/// Time after which it looks at each of them again.
pub const KEPT_CALL_SEEN_AFTER: Millis = Millis::minutes(1);
/// Time from the drain of a city until it has heard of that, or counts as lost: that takes three seconds, and as long again if the
/// leader is lost with it.
pub const DRAIN_HEARD_WITHIN: Millis = Millis::seconds(15);
/// Time for which it is remembered what an island has handed back: a node that was off meanwhile may do so again.
pub const GIVEN_BACK_KEPT: Millis = Millis::days(400);
/// Islands of which that is remembered: at 100 B each 100 KB.
pub const GIVEN_BACK_MAX: usize = 1_000;

// -- Being on duty ----------------------------------------------------------------------------

/// Elevations that are good at one time: of a few consoles a city. At 100 B each 26 KB.
pub const ELEVATIONS_MAX: usize = 256;
/// Elevations of one principal, from feature level 5, so that one client cannot use up [`ELEVATIONS_MAX`].
pub const ELEVATIONS_PER_PRINCIPAL_MAX: usize = 32;
/// The shortest elevation.
pub const ELEVATION_MIN: Millis = Millis::minutes(1);
/// The longest one: a shift.
pub const ELEVATION_MAX: Millis = Millis::hours(8);
/// Alarms that stand at one time: more nobody reads. At 500 B each 128 KB.
pub const ALARMS_MAX: usize = 256;
/// The shortest time for which an alarm is shelved.
pub const SHELVED_MIN: Millis = Millis::minutes(1);
/// The longest one.
pub const SHELVED_MAX: Millis = Millis::days(7);

// -- Memory of what is over ------------------------------------------------------------------

/// Closed contacts whose ids are remembered: 5 minutes at 330 a second, ~200 B each, 20 MB.
pub const REMEMBERED_MAX: usize = 100_000;
/// Longest time for which a closed contact is remembered.
pub const REMEMBERED_FOR: Millis = Millis::minutes(5);
/// First answers to administrative requests: in the whole cluster before feature level 5. From that level, the most urgent
/// answers, and the most evictable answers, of one principal.
pub const REQUESTS_MAX: usize = 10_000;
/// First answers to one principal's routine requests: enough for one command per agent and principal.
pub const ROUTINE_REQUESTS_MAX: usize = HOLDERS_MAX;
/// First answers of all principals beyond which each quota shrinks to [`REQUESTS_RESERVED`].
pub const REQUESTS_SHARED: usize = 300_000;
/// First answers that a principal may still add to each of its quotas in a crowded table.
pub const REQUESTS_RESERVED: usize = 64;
/// First answers of all principals beyond which only urgent requests are admitted.
pub const ROUTINE_REQUESTS_TOTAL_MAX: usize = 450_000;
/// First answers of all principals: at 400 B each 200 MB. Only thousands of principals together can reach it.
pub const REQUESTS_TOTAL_MAX: usize = 500_000;
/// Time in which an administrative request may be retried.
pub const REQUEST_WINDOW: Millis = Millis::minutes(10);

// -- Versions ---------------------------------------------------------------------------------

/// The latest version of the rules that this program knows ([`crate::rules`]). A new cluster begins
/// with it; one whose first command names none, with 1.
pub const CLUSTER_VERSION_MAX: u32 = crate::rules::LEVEL_5;

// -- Time -------------------------------------------------------------------------------------

/// The longest time for which records are kept, unless it is for good.
pub const RECORDS_KEPT_MAX: Millis = Millis::days(36_600);

/// Deadlines that fire in one entry; the rest leads the next one.
pub const DEADLINES_PER_ENTRY_MAX: u32 = 1_000;
/// The longest duration anybody may configure.
pub const DURATION_MAX: Millis = Millis::days(400);
/// The longest time for which a contact waits for what a CRM says of its customer, who hears nothing but a ringing tone.
pub const LOOK_UP_WITHIN_MAX: Millis = Millis::seconds(5);
/// The longest time for which recordings are kept: some laws want ten years.
pub const RECORDINGS_KEPT_MAX: Millis = Millis::days(3_660);
/// The largest stamp: the year 2999.
pub const STAMP_MAX: u64 = 32_472_144_000_000;
/// The head start of `strict` priority: ten years, more than anybody waits.
pub const HEAD_START_STRICT: Millis = Millis::days(3_650);
/// A metrics interval.
pub const INTERVAL: Millis = Millis::minutes(15);

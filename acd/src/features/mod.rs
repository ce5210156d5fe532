//! Features: the parts of the state machine that keep their own state beside the routing core.
//!
//! ```text
//!             ┌─ core: contacts, agents, queues, sites, matching, timers, islands
//!  Centre ────┤        │ commands and hooks        ▲ queries, such as `Centre::failing_drill`
//!             │        ▼                           │
//!             └─ features: drills, elevations, alarms, SSH keys, sign-in, webhooks, …
//! ```
//!
//! A feature is one directory and one row in the `features!` list in this file. The directory
//! implements the `Feature` trait. The list generates everything else at compile time: the field in
//! [`Centre`], the [`Command`] and [`Rejection`] variants, command
//! dispatch, the state hash, the order of snapshot items, and the calls to the hooks.
//!
//! A feature's fields are private to its directory. The core changes them only through the trait,
//! and reads them only through the query methods that the feature adds to [`Centre`]. Handlers get
//! the whole centre, because they validate against the core and against other features.
//!
//! # Adding a feature
//!
//! 1. Define the commands and the stored state in a new file in `proto/quorumcall/stored/v1`. In
//!    `envelope.proto`, add one `oneof` arm each to `Submission`, `AnyCommand` and `SnapshotItem`,
//!    and regenerate the code.
//! 2. Create the directory. `drills` is a complete example:
//!
//!    | file | contents |
//!    |---|---|
//!    | `mod.rs` | the state, its queries and the `Feature` implementation |
//!    | `command.rs` | the command enum |
//!    | `apply.rs` | the command handlers |
//!    | `codec.rs` | the conversions to and from protobuf |
//!    | `limits.rs` | a named bound for every collection and duration |
//!    | `rejections.rs` | the feature's own rejections, if any |
//!    | `samples.rs` | one sample of each command, for the codec tests |
//!
//! 3. Declare the module and add its row in this file.

pub mod alarms;
pub mod announcements;
pub mod backups;
mod call_controls;
pub mod campaigns;
pub mod channels;
pub mod continuity;
pub mod conversations;
pub mod do_not_call;
pub mod drills;
pub mod elevations;
pub mod holders;
pub mod incidents;
pub mod ivr;
pub mod phone_access;
pub mod prompts;
pub mod quality;
pub mod restores;
pub mod scripts;
pub mod service_health;
pub mod sign_in;
pub mod ssh_keys;
pub mod voicemail;
pub mod webhooks;
pub mod workforce;

pub(crate) mod dispatch;
pub(crate) mod object_kind;
pub(crate) mod record_kind;
pub(crate) mod registry;

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::island_item::Item as IslandItem;
use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::asset::Asset;
use crate::collections::digest::Digest;
use crate::command::{Command, CommandMetadata};
use crate::contact::Contact;
use crate::event::ObjectKind;
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::{Island, IslandMerge};
use crate::metrics::QueueCounters;
use crate::record::{AuditRecord, ContactRecord};
use crate::rejection::Rejection;
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::text::Label;
use crate::time::{AttendedTime, LogTime};

// Hooks run in the order of the rows, which the order of events depends on: append new rows.
//
// `commands`    The feature's variant of `Command`, and its command enum.
// `shares`      Instead of `commands`: the variants that the feature handles in a released enum.
// `items`       The feature's arms of `SnapshotItem`. Snapshots are ordered by these field numbers.
// `objects`     The feature's variants of `Object`. Each type implements `FeatureObject`.
// `records`     The feature's variants of `Record`. Each type implements `FeatureRecord`.
// `rejections`  The macro in the feature's `rejections.rs`, if it has one.
registry::features! {
    drills::Drills {
        commands:
            /// A command that starts, aborts or ends a failure drill. Sent by operators and the
            /// leader.
            Drill(DrillCommand),
        items: [Drill = 16, DrillTracker = 37],
        rejections: drill_rejections,
    }
    elevations::Elevations {
        shares: Duty(OperationsCommand::{Elevate, StepDown}),
        items: [Elevation = 17],
        rejections: elevation_rejections,
    }
    alarms::Alarms {
        shares: Duty(OperationsCommand::{RaiseAlarm, ClearAlarm, AcknowledgeAlarm, ShelveAlarm}),
        items: [Alarm = 18],
    }
    ssh_keys::KeyRegistry {
        shares: Identity(IdentityCommand::{PutSshKey, DeleteSshKey}),
        items: [SshKey = 23],
    }
    sign_in::SignIn {
        commands:
            /// A command that issues a credential without an administrator. Sent by nodes.
            Credential(CredentialCommand),
        shares: Duty(OperationsCommand::{SignIn, SignOut, SetPassword}),
        shares: Identity(IdentityCommand::{Invite, DeletePassword, UnbindSso, Vouch}),
        items: [SignInSession = 24, Password = 25, Invitation = 26, Voucher = 28, SsoBinding = 115],
    }
    webhooks::Webhooks {
        shares: Config(ConfigCommand::{PutWebhook, DeleteWebhook, ReportWebhook, ReplayWebhook}),
        items: [Webhook = 27],
    }
    announcements::Announcements {
        commands:
            /// A command that posts or withdraws an announcement. Sent by supervisors.
            Announcement(AnnouncementCommand),
        items: [Announcement = 31],
    }
    incidents::Incidents {
        commands:
            /// A command that annotates, reports or records an incident. Sent by users and nodes.
            Incident(IncidentCommand),
        items: [IncidentTracker = 32, Incident = 33],
    }
    workforce::Workforce {
        commands:
            /// A command that imports a schedule, reroutes a queue temporarily, or makes an
            /// automatic move. Sent by supervisors and the leader.
            Workforce(WorkforceCommand),
        items: [AgentSchedule = 34, SchedulePart = 35, AutomaticMove = 36, TemporaryRouting = 98],
    }
    prompts::Prompts {
        commands:
            /// A command that changes a prompt or the emergency message, or that records or plays a
            /// prompt by phone. Sent by users and connectors.
            Prompt(PromptCommand),
        items: [Prompt = 43, EmergencyMessage = 44, PromptCall = 45],
    }
    ivr::Ivr {
        shares: Config(ConfigCommand::{DeleteFlow}),
        items: [Flow = 49, RecentIvrSessions = 50],
        objects: [
            /// An IVR flow.
            Flow,
        ],
    }
    voicemail::Voicemails {
        commands:
            /// A command that enqueues a voicemail. Sent by connectors.
            Voicemail(VoicemailCommand),
        items: [Voicemail = 51, DiscardedVoicemails = 52],
    }
    campaigns::Campaigns {
        commands:
            /// A command about a campaign, one of its calls, or a requested callback. Sent by
            /// supervisors, the leader, connectors and programs.
            Campaign(CampaignCommand),
        items: [
            Campaign = 53, CampaignProgress = 54, CampaignCall = 55, DiallerState = 56,
            RecentAttempts = 103
        ],
        rejections: campaign_rejections,
    }
    do_not_call::DoNotCall {
        commands:
            /// A command that changes the do-not-call list. Sent by users and nodes.
            DoNotCall(DoNotCallCommand),
        items: [DoNotCallState = 57, DoNotCallEntry = 58],
        rejections: do_not_call_rejections,
    }
    conversations::Conversations {
        commands:
            /// A command about an inbox or a written conversation. Sent by gateways, adapters and
            /// agents.
            Conversation(ConversationCommand),
        items: [
            Inbox = 59, Conversation = 60, OutboxEntry = 61, MessageReceipt = 62,
            InactiveThread = 99, BlockedSender = 100, CustomerLink = 101, Screenshot = 102
        ],
        records: [
            /// A message of a written conversation, or its delivery result.
            Message(MessageRecord) = "Record.message",
            /// A voicemail, a screenshot or a file that an agent sent.
            File(ContactFile) = "Record.file",
        ],
        rejections: conversation_rejections,
    }
    quality::Quality {
        commands:
            /// A command about a score card, a quality policy or a review. Sent by supervisors,
            /// agents and nodes.
            Quality(QualityCommand),
        items: [
            ReviewCounters = 63, ScoreCardRevision = 64, QualityPolicy = 65, SamplingCursor = 66,
            Review = 67
        ],
        objects: [
            /// A score card. Its `revision` field is ignored.
            ScoreCard,
            /// A queue's quality policy. Its `revision` field is ignored.
            QualityPolicy,
        ],
        records: [
            /// A closed quality review.
            Review(ReviewRecord) = "Record.review",
            /// Comments on a quality review.
            ReviewComments(ReviewComments) = "Record.review_comments",
        ],
        rejections: quality_rejections,
    }
    scripts::Scripts {
        shares: Config(ConfigCommand::{DeleteScript}),
        items: [ScriptRevision = 70],
        objects: [
            /// An agent script.
            Script,
        ],
    }
    service_health::MonitoredGateways {
        commands:
            /// A command that records a gateway's health, or retires a gateway. Sent by the leader
            /// and operators.
            ServiceHealth(ServiceHealthCommand),
        items: [GatewayHealth = 78],
    }
    call_controls::CallControls {
        shares: Contact(ContactCommand::{ReportControls, LeaveQueue, FinishFlow}),
        items: [ContactControls = 85],
    }
    continuity::Continuity {
        shares: Contact(ContactCommand::{ReportCaller, ScreenRescues}),
        items: [ContinuityEntry = 90],
    }
    restores::Restores {
        commands:
            /// A command about a restore or a restore check. Sent by operators and the restored
            /// node.
            Restore(RestoreCommand),
        items: [RestoreState = 95, ErasureTime = 96],
    }
    channels::ConfiguredChannels {
        commands:
            /// A command that deletes a channel or stores its secret. Sent by admins.
            Channel(ChannelCommand),
        items: [Channel = 97],
        objects: [
            /// A chat widget, mailbox, Telegram bot or dialled number.
            ChannelConfig,
        ],
    }
    phone_access::PhoneAccess {
        commands:
            /// A command about an agent's PIN. Sent by agents, admins and nodes.
            PhonePin(PhonePinCommand),
        items: [PhonePin = 120],
    }
    backups::Backups {
        commands:
            /// A command about automatic backups or the recovery key. Sent by admins, operators and
            /// nodes.
            Backup(BackupCommand),
        items: [BackupState = 130, NodeBackups = 131, SiteLaunchOptions = 132],
        objects: [
            /// The destination of off-site backups.
            BackupSettings,
        ],
    }
    holders::Holders {
        commands:
            /// A command about the holders of recordings. Sent by the leader and admins.
            Holder(HolderCommand),
        items: [HolderAssignments = 140],
    }
}

/// The replicated state of a feature, and everything that the core needs to know about it.
///
/// The lifecycle hooks have no default, so that a feature cannot overlook an island, an erasure, a
/// recovery or a deletion. An empty hook says in a comment why it has nothing to do.
///
/// Like the rest of the state machine, every method must be deterministic.
pub(crate) trait Feature: Clone + Default {
    /// An immutable copy of the state, from which another thread writes a snapshot.
    type Fork: Send + Sync;

    // -- Commands ---------------------------------------------------------------------------------
    //
    // These methods receive only the commands that the feature's row lists. They end their `match`
    // with `dispatch::misrouted`.

    /// Returns the command's audit name, feature level and required roles. The core checks the
    /// level and the roles, deduplicates retries and writes the audit entry.
    fn metadata(command: &Command) -> CommandMetadata<'_>;

    /// Applies an authorised command. Validates before mutating, so that a rejected command leaves
    /// no trace.
    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome;

    /// Returns the command that would undo `command` if it succeeded now, for the audit log.
    fn undo(centre: &Centre, command: &Command) -> Option<Command>;

    /// Returns a command that describes the state that `command` is about to change, for the audit
    /// log. Needed only if the undo command does not show that state.
    fn prior_state(_centre: &Centre, _command: &Command) -> Option<Command> {
        None
    }

    /// Removes secrets from a command before it is written to the audit log at feature `level`.
    fn redact(_command: &mut Command, _level: u32) {}

    /// Returns whether a principal that is restricted to `scope` may send `command`. Called only
    /// for commands whose metadata has `ScopeHandling::Within`.
    fn is_in_scope(centre: &Centre, scope: &Scope, command: &Command) -> bool {
        centre.covers_subject(scope, Self::metadata(command).subject)
    }

    /// Returns whether operators need `command` during an incident. Such requests have their own
    /// deduplication quota, which bulk work cannot exhaust.
    fn is_urgent(_command: &Command) -> bool {
        false
    }

    /// Returns at least one sample of each command, with optional fields both present and absent.
    #[cfg(test)]
    fn samples() -> Vec<Command>;

    // -- Hash and snapshots -----------------------------------------------------------------------

    /// Returns the wrapping sum of the hashes of the feature's entities. An empty state must give
    /// 0, so that the hashes of clusters that do not use the feature stay unchanged.
    ///
    /// Each kind of entity starts its digest with a unique tag. Tags up to 30 are taken; a new
    /// entity uses its `ItemKind`.
    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128;

    /// Updates the cached hashes of the feature's `Table`s, if it has any, after a log entry.
    fn update_cached_hashes(&mut self, _digest: &mut Digest) {}

    /// Forks the state for a snapshot. This blocks the state machine, so large state must be shared
    /// (`Table`, `Arc`) rather than copied.
    fn fork(&self) -> Self::Fork;

    /// Writes the snapshot items of one kind, in ascending order of their `ItemKey`.
    fn write(fork: &Self::Fork, kind: ItemKind, out: &mut impl FnMut(Item));

    /// Validates and restores one of the feature's snapshot items, and returns its sort key.
    /// Contacts, agents, queues, sites and principals have already been restored.
    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection>;

    /// Checks the feature's invariants, and describes the first violation. Tests call this after
    /// every command.
    fn check_invariants(centre: &Centre) -> Result<(), String>;

    /// Adds the [assets](crate::asset) that the feature's state names. Nodes replicate and back up
    /// these assets, and eventually delete all others.
    fn add_assets(&self, _assets: &mut BTreeSet<Asset>) {}

    // -- Lifecycle hooks (required) ---------------------------------------------------------------

    /// Returns whether a site in island mode accepts `command`. Its effect is lost when the island
    /// ends, unless [`Self::on_island_merge`] carries it over.
    fn is_allowed_on_island(command: &Command) -> bool;

    /// Called on a partitioned site's copy of the state when it enters island mode. Discards the
    /// state that only the cluster maintains.
    fn on_island_start(centre: &mut Centre);

    /// Called in the cluster for each item that it merges from `island`.
    fn on_island_merge(centre: &mut Centre, island: &Island, merged: Merged<'_>);

    /// Called when customers are erased, identified by keyed hashes of their ids and by their
    /// `contacts`. Removes their personal data.
    fn on_erasure(centre: &mut Centre, customers: &[u128], contacts: &[ContactId]);

    /// Called when the cluster is recovered from the single `node`, after quorum loss or from a
    /// backup. Later log entries may have been lost, including revocations.
    fn on_recovery(centre: &mut Centre, node: NodeId);

    /// Called after a queue, agent, site, principal or other configuration object was deleted. Its
    /// id may be reused.
    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str);

    /// Called when a principal is revoked or loses its last role. Removes its credentials, and
    /// returns whether any of them could have authenticated an open connection.
    fn on_revocation(centre: &mut Centre, principal: &PrincipalId) -> bool;

    // -- Timers and observers (optional) ----------------------------------------------------------

    /// Returns the log time at which [`Self::on_deadline`] is next due. It is derived from the
    /// state, so a restored replica has the same timer. Called for most commands: keep it O(1).
    fn next_deadline(&self) -> Option<LogTime> {
        None
    }

    /// Like [`Self::next_deadline`], for a timer that pauses while the cluster has no quorum.
    fn next_attended_deadline(&self) -> Option<AttendedTime> {
        None
    }

    /// Handles everything that is due at the current log time. Called at most once per log entry,
    /// before its commands, and only if one of the feature's deadlines has passed.
    fn on_deadline(_centre: &mut Centre) {}

    /// Called when a log entry begins, after log time has advanced.
    fn on_entry(_centre: &mut Centre) {}

    /// Called after each command, with the position of its first event in `Centre::events`.
    fn on_events(_centre: &mut Centre, _first: usize) {}

    /// Called when a contact closes, after it has been removed from the state.
    fn on_contact_closed(_centre: &mut Centre, _contact: &ContactId) {}

    /// Called when a contact's wait ends, with the update that was made to its queue's counters.
    fn on_wait_counted(_centre: &mut Centre, _count: &impl Fn(&mut QueueCounters)) {}

    /// Called in the cluster once, when the last part of an island has been merged.
    fn on_island_merged(_centre: &mut Centre, _merge: &IslandMerge) {}

    /// Appends the state that an ended island sends to the cluster, as [`Merged::FeatureItem`].
    fn export_from_island(&self, _island: &Island, _items: &mut Vec<IslandItem>) {}
}

/// The sender of a command.
#[derive(Clone, Copy)]
pub(crate) struct Sender<'a> {
    /// The authenticated principal.
    pub(crate) principal: &'a PrincipalId,
    /// The reason given for an administrative command.
    pub(crate) reason: Option<&'a Label>,
}

/// The sort key of a snapshot item among the items of its kind.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ItemKey {
    Number(u64),
    Text(String),
}

/// An item that the cluster is merging from an island.
#[derive(Clone, Copy)]
pub(crate) enum Merged<'a> {
    /// A contact that closed on the island. `copy` is the cluster's outdated version.
    ClosedContact { record: &'a ContactRecord, copy: Option<&'a Contact> },
    /// A contact that is still open. `copy` is the cluster's outdated version.
    LiveContact { contact: &'a Contact, copy: Option<&'a Contact> },
    /// An administrative command that the island applied or rejected.
    AuditEntry(&'a AuditRecord),
    /// An item from any feature's [`Feature::export_from_island`].
    FeatureItem(&'a IslandItem),
}

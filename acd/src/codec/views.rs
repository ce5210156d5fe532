//! Conversions between parts of the state and their stored form, for APIs and user interfaces.

use alloc::vec::Vec;

use proto::stored::v1;

use super::stored::Stored;
use crate::agent::{Presence, Session, TemporaryMove};
use crate::alarm::Alarm;
use crate::audit_log::AuditTrail;
use crate::channel::{Channel, Media};
use crate::command::Put;
use crate::config::DrillSchedule;
use crate::config::{
    AgentConfig, AgentOptions, Calendar, CallTreatment, CallbackRules, CodeEntry, NumberPlan,
    Overflow, Phone, Provider, QueueConfig, QueueOptions, RecordingRules, Retention,
    ScreenPopRules, Settings, SiteConfig,
};
use crate::contact::PastOffer;
use crate::dedup::ClosedContact;
use crate::drill::{Drill, Rehearsal, ScheduledRun};
use crate::elevation::Elevation;
use crate::erasure::Erasure;
use crate::event::{NotReadyReason, SiteState};
use crate::event_history::HistoryEntry;
use crate::identity::Certificate;
use crate::ids::SiteId;
use crate::island::{Island, IslandMerge};
use crate::members::JoinToken;
use crate::metrics::{AgentCounters, Block, OutgoingCounters, QueueCounters};
use crate::record::{AgentRecord, Amendment, AuditRecord, ContactRecord, Outcome};
use crate::rejection::Rejection;
use crate::roles::Roles;
use crate::scope::Scope;
use crate::site::{Drain, NodeRole};
use crate::ssh_key::SshKey;
use crate::state::contact::assigned_agent::AssignedAgent;
use crate::timetable::Timetable;
use crate::webhook::Webhook;

macro_rules! shown {
    ($($(#[$doc:meta])* $name:ident($type:ty) -> $form:ty;)+) => {$(
        $(#[$doc])*
        pub fn $name(value: &$type) -> $form {
            Stored::to_stored(value)
        }
    )+};
}
shown! {
    /// Converts a queue's configuration to its stored form.
    queue_config_to_stored(QueueConfig) -> v1::QueueConfig;
    /// Converts a queue's overflow handling (reject, move to another queue or call back) to its
    /// protobuf form.
    overflow_to_stored(Overflow) -> v1::Overflow;
    /// Converts an agent's roster entry to its protobuf form.
    agent_config_to_stored(AgentConfig) -> v1::AgentConfig;
    /// Converts a queue's options to their stored form, or `None` if all are default.
    queue_options_to_stored(QueueOptions) -> Option<v1::QueueOptions>;
    /// Converts a queue's call treatment to its stored form, or `None` if it is the default.
    call_treatment_to_stored(CallTreatment) -> Option<v1::CallTreatment>;
    /// Converts an agent's options to their stored form, or `None` if all are default.
    agent_options_to_stored(AgentOptions) -> Option<v1::AgentOptions>;
    /// Converts a `Put` command, which creates or updates a configuration object, to its protobuf
    /// form.
    put_to_stored(Put) -> v1::config_command::Put;
    /// Converts a site's configuration to its stored form.
    site_config_to_stored(SiteConfig) -> v1::SiteConfig;
    /// Converts a calendar to its stored form.
    calendar_to_stored(Calendar) -> v1::Calendar;
    /// Converts the centre's settings to their stored form.
    settings_to_stored(Settings) -> v1::Settings;
    /// Converts an audit entry to its stored form.
    audit_record_to_stored(AuditRecord) -> v1::AuditRecord;
    /// Converts the audit log's replicated state to its stored form.
    audit_trail_to_stored(AuditTrail) -> v1::AuditTrail;
    /// Converts a timetable (the recurrence rules for opening hours or reporting days) to its
    /// protobuf form.
    timetable_to_stored(Timetable) -> v1::Timetable;
    /// Converts a reason or disposition code to its stored form.
    choice_to_stored(CodeEntry) -> v1::ChoiceEntry;
    /// Converts a webhook to its stored form, including its secret.
    webhook_to_stored(Webhook) -> v1::Webhook;
    /// Converts a queue's callback retry policy to its protobuf form.
    callback_rules_to_stored(CallbackRules) -> v1::CallbackRules;
    /// Converts a queue's call recording policy to its protobuf form.
    recording_rules_to_stored(RecordingRules) -> v1::RecordingRules;
    /// Converts a queue's screen pop and CRM lookup configuration to its protobuf form.
    card_rules_to_stored(ScreenPopRules) -> v1::CardRules;
    /// Converts retention periods to their stored form.
    retention_to_stored(Retention) -> v1::Retention;
    /// Converts an OpenID provider to its stored form.
    provider_to_stored(Provider) -> v1::Provider;
    /// Converts an SSH or API key to its stored form.
    ssh_key_to_stored(SshKey) -> v1::SshKey;
    /// Converts a customer erasure to its stored form.
    erasure_to_stored(Erasure) -> v1::Erasure;
    /// Converts an access scope (the teams, queues and sites that a principal may view and manage)
    /// to its protobuf form.
    scope_to_stored(Scope) -> v1::Scope;
    /// Converts a numbering plan to its stored form.
    number_plan_to_stored(NumberPlan) -> v1::NumberPlan;
    /// Converts a phone to its stored form.
    phone_to_stored(Phone) -> v1::Phone;
    /// Converts a set of roles to its stored form.
    roles_to_stored(Roles) -> Vec<i32>;
    /// Converts a site's state to its stored form.
    site_state_to_stored(SiteState) -> v1::SiteState;
    /// Converts a node role to its stored form.
    node_role_to_stored(NodeRole) -> i32;
    /// Converts a join token to its stored form.
    token_to_stored(JoinToken) -> v1::JoinToken;
    /// Converts a registered client certificate to its stored form.
    certificate_to_stored(Certificate) -> v1::Certificate;
    /// Converts a failure drill to its protobuf form.
    drill_to_stored(Drill) -> v1::Drill;
    /// Converts a drill schedule to its stored form.
    drill_schedule_to_stored(DrillSchedule) -> v1::DrillSchedule;
    /// Converts a site's last rehearsal to its stored form.
    rehearsal_to_stored(Rehearsal) -> v1::Rehearsal;
    /// Converts a run of a drill schedule to its stored form.
    scheduled_run_to_stored(ScheduledRun) -> v1::ScheduledRun;
    /// Converts the description of an island (a site running on its own while partitioned) to its
    /// protobuf form.
    island_to_stored(Island) -> v1::Island;
    /// Converts the progress of an island's merge back into the cluster to its protobuf form.
    given_back_to_stored(IslandMerge) -> v1::GivenBack;
    /// Converts an alarm to its stored form.
    alarm_to_stored(Alarm) -> v1::Alarm;
    /// Converts an elevation (a grant of time-limited write access) to its protobuf form.
    elevation_to_stored(Elevation) -> v1::Elevation;
    /// Converts a site drain (a planned removal from service) to its protobuf form.
    drain_to_stored(Drain) -> v1::Drain;
    /// Converts an agent's presence to its stored form.
    presence_to_stored(Presence) -> v1::Presence;
    /// Converts a not-ready reason to its stored form.
    not_ready_reason_to_stored(NotReadyReason) -> v1::NotReadyReason;
    /// Converts an agent's temporary reassignment to other queues to its protobuf form.
    temporary_move_to_stored(TemporaryMove) -> v1::TemporaryMove;
    /// Converts a set of media to its stored form.
    media_to_stored(Media) -> Vec<i32>;
    /// Converts a channel to its stored form.
    channel_to_stored(Channel) -> i32;
    /// Converts a contact's outcome to its stored form.
    outcome_to_stored(Outcome) -> i32;
    /// Converts an ended offer of a contact to an agent to its protobuf form.
    past_offer_to_stored(PastOffer) -> v1::PastOffer;
    /// Converts the summary of a closed contact to its stored form.
    closed_contact_to_stored(ClosedContact) -> v1::ClosedContact;
    /// Converts a contact record to its stored form.
    contact_record_to_stored(ContactRecord) -> v1::ContactRecord;
    /// Converts an event in a contact's history to its protobuf form.
    moment_to_stored(HistoryEntry) -> v1::Moment;
    /// Converts an amendment of a contact record to its stored form.
    amendment_to_stored(Amendment) -> v1::Amendment;
    /// Converts an agent state record to its stored form.
    agent_record_to_stored(AgentRecord) -> v1::AgentRecord;
    /// Converts one period's queue or site counters to their stored form.
    queue_counters_to_stored(QueueCounters) -> v1::QueueCounters;
    /// Converts a queue's or site's counters for the current interval, the previous interval and
    /// the day to their protobuf form.
    queue_metrics_to_stored(Block<QueueCounters>) -> v1::QueueMetrics;
    /// Converts one period's outbound call counters to their stored form.
    outgoing_counters_to_stored(OutgoingCounters) -> v1::OutgoingCounters;
    /// Converts the outbound call counters for the current interval, the previous interval and the
    /// day to their protobuf form.
    outgoing_metrics_to_stored(Block<OutgoingCounters>) -> v1::OutgoingMetrics;
    /// Converts an agent's counters for the current interval, the previous interval and the day to
    /// their protobuf form.
    agent_metrics_to_stored(Block<AgentCounters>) -> v1::AgentMetrics;
}

/// Converts an agent's session to its stored form. `site_id` looks up a site's id.
pub fn session_to_stored<'a>(
    session: &Session,
    site_id: impl Fn(crate::table::Slot<crate::site::Site>) -> &'a SiteId,
) -> v1::Session {
    let Session { epoch, node, site, host } = *session;
    let host = (host != site).then(|| site_id(host).to_stored());
    v1::Session { epoch: epoch.0, node: node.0, site: site_id(site).to_stored(), host }
}

/// Converts a contact's assignment to an agent to its protobuf form.
pub fn engagement_to_stored(engagement: &AssignedAgent) -> v1::Engagement {
    let AssignedAgent { agent, site, token, offered, reason } = engagement;
    v1::Engagement {
        token: token.0,
        agent: agent.to_stored(),
        site: site.to_stored(),
        offered_ms: offered.0,
        reason: reason.to_stored(),
    }
}

/// Converts one period's queue or site counters from their stored form.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if the histogram has the wrong number of buckets.
pub fn queue_counters_from_stored(stored: v1::QueueCounters) -> Result<QueueCounters, Rejection> {
    Stored::from_stored(stored, "QueueCounters")
}

/// Validates and converts the stored form of a `Put` command.
///
/// # Errors
///
/// Fails like [`command_from_stored`](super::command_from_stored).
pub fn put_from_stored(stored: v1::config_command::Put) -> Result<Put, Rejection> {
    Stored::from_stored(stored, "Put")
}

/// Validates and converts the protobuf form of a queue's screen pop and CRM lookup configuration.
/// Used by ingresses.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] or the validation error of a URL or duration.
#[doc(alias = "screen_pop_rules_from_stored")]
pub fn card_rules_from_stored(stored: v1::CardRules) -> Result<ScreenPopRules, Rejection> {
    Stored::from_stored(stored, "CardRules")
}

/// Validates and converts the protobuf form of a telephone numbering plan. Used by ingresses.
///
/// # Errors
///
/// Fails like [`NumberPlan::normalise`].
pub fn number_plan_from_stored(stored: v1::NumberPlan) -> Result<NumberPlan, Rejection> {
    Stored::from_stored(stored, "NumberPlan")
}

/// Converts a calendar from its stored form.
///
/// # Errors
///
/// Fails if an id, name or time is invalid.
pub fn calendar_from_stored(stored: v1::Calendar) -> Result<Calendar, Rejection> {
    Stored::from_stored(stored, "Calendar")
}

/// Converts a channel from its stored form.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if the value is unknown.
pub fn channel_from_stored(stored: i32) -> Result<Channel, Rejection> {
    Stored::from_stored(stored, "channel")
}

/// Converts a contact's outcome from its stored form.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if the value is unknown.
pub fn outcome_from_stored(stored: i32) -> Result<Outcome, Rejection> {
    Stored::from_stored(stored, "outcome")
}

/// Validates and converts the protobuf description of an island (a site running on its own while
/// partitioned).
///
/// # Errors
///
/// Fails if the message is malformed.
pub fn island_from_stored(stored: v1::Island) -> Result<Island, Rejection> {
    Stored::from_stored(stored, "Island")
}

/// Validates and converts the protobuf message that describes the progress of an island's merge
/// back into the cluster.
///
/// # Errors
///
/// Fails if the message is malformed.
#[doc(alias = "island_merge_from_stored")]
pub fn given_back_from_stored(stored: v1::GivenBack) -> Result<IslandMerge, Rejection> {
    Stored::from_stored(stored, "GivenBack")
}

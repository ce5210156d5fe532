//! Parts of the state in their stored form, for those who show them.

use alloc::vec::Vec;

use proto::stored::v1;

use super::stored::Stored;
use crate::agent::{Presence, Session, TemporaryMove};
use crate::alarm::Alarm;
use crate::channel::{Channel, Media};
use crate::command::Put;
use crate::config::{
    AgentConfig, AgentOptions, Calendar, CallbackRules, CardRules, ChoiceEntry, NumberPlan,
    Overflow, Phone, Provider, QueueConfig, QueueOptions, RecordingRules, Retention, Settings,
    SiteConfig,
};
use crate::contact::PastOffer;
use crate::dedup::ClosedContact;
use crate::drill::Drill;
use crate::elevation::Elevation;
use crate::erasure::Erasure;
use crate::event::{NotReadyReason, SiteState};
use crate::explain::With;
use crate::identity::Certificate;
use crate::ids::SiteId;
use crate::island::{GivenBack, Island};
use crate::members::JoinToken;
use crate::metrics::{AgentCounters, Block, OutgoingCounters, QueueCounters};
use crate::record::{AgentRecord, Amendment, AuditRecord, ContactRecord, Outcome};
use crate::rejection::Rejection;
use crate::roles::Roles;
use crate::scope::Scope;
use crate::site::{Drain, NodeRole};
use crate::ssh_key::SshKey;
use crate::timetable::Timetable;
use crate::trail::AuditTrail;
use crate::way::Moment;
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
    /// The stored form of a queue's configuration.
    queue_config_to_stored(QueueConfig) -> v1::QueueConfig;
    /// The stored form of what becomes of a contact that cannot wait in a queue.
    overflow_to_stored(Overflow) -> v1::Overflow;
    /// The stored form of a roster entry.
    agent_config_to_stored(AgentConfig) -> v1::AgentConfig;
    /// The stored form of the latest fields of a queue; none: they are as by default.
    queue_options_to_stored(QueueOptions) -> Option<v1::QueueOptions>;
    /// The stored form of the latest fields of a roster entry; none: they are as by default.
    agent_options_to_stored(AgentOptions) -> Option<v1::AgentOptions>;
    /// The stored form of the command that puts an object.
    put_to_stored(Put) -> v1::config_command::Put;
    /// The stored form of a site's configuration.
    site_config_to_stored(SiteConfig) -> v1::SiteConfig;
    /// The stored form of opening hours.
    calendar_to_stored(Calendar) -> v1::Calendar;
    /// The stored form of the settings of the centre.
    settings_to_stored(Settings) -> v1::Settings;
    /// The stored form of an act in the audit trail.
    audit_record_to_stored(AuditRecord) -> v1::AuditRecord;
    /// The stored form of what the state has of the audit trail.
    audit_trail_to_stored(AuditTrail) -> v1::AuditTrail;
    /// The stored form of a timetable.
    timetable_to_stored(Timetable) -> v1::Timetable;
    /// The stored form of an entry of a list that agents choose from.
    choice_to_stored(ChoiceEntry) -> v1::ChoiceEntry;
    /// The stored form of a webhook, with its secret.
    webhook_to_stored(Webhook) -> v1::Webhook;
    /// The stored form of how customers are called back.
    callback_rules_to_stored(CallbackRules) -> v1::CallbackRules;
    /// The stored form of which conversations are recorded.
    recording_rules_to_stored(RecordingRules) -> v1::RecordingRules;
    /// The stored form of what a CRM adds to the customers of a queue.
    card_rules_to_stored(CardRules) -> v1::CardRules;
    /// The stored form of how long records are kept.
    retention_to_stored(Retention) -> v1::Retention;
    /// The stored form of an OpenID provider.
    provider_to_stored(Provider) -> v1::Provider;
    /// The stored form of an SSH key.
    ssh_key_to_stored(SshKey) -> v1::SshKey;
    /// The stored form of a customer who was erased.
    erasure_to_stored(Erasure) -> v1::Erasure;
    /// The stored form of a limit.
    scope_to_stored(Scope) -> v1::Scope;
    /// The stored form of how telephone numbers are dialled.
    number_plan_to_stored(NumberPlan) -> v1::NumberPlan;
    /// The stored form of a phone.
    phone_to_stored(Phone) -> v1::Phone;
    /// The stored form of roles.
    roles_to_stored(Roles) -> Vec<i32>;
    /// The stored form of a site's state.
    site_state_to_stored(SiteState) -> v1::SiteState;
    /// The stored form of what a node is meant to be.
    node_role_to_stored(NodeRole) -> i32;
    /// The stored form of a token to join by.
    token_to_stored(JoinToken) -> v1::JoinToken;
    /// The stored form of a certificate that is good.
    certificate_to_stored(Certificate) -> v1::Certificate;
    /// The stored form of a drill.
    drill_to_stored(Drill) -> v1::Drill;
    /// The stored form of an island.
    island_to_stored(Island) -> v1::Island;
    /// The stored form of what an island has handed back.
    given_back_to_stored(GivenBack) -> v1::GivenBack;
    /// The stored form of something that is wrong.
    alarm_to_stored(Alarm) -> v1::Alarm;
    /// The stored form of an elevation.
    elevation_to_stored(Elevation) -> v1::Elevation;
    /// The stored form of a drain.
    drain_to_stored(Drain) -> v1::Drain;
    /// The stored form of a presence.
    presence_to_stored(Presence) -> v1::Presence;
    /// The stored form of a reason not to be ready.
    not_ready_reason_to_stored(NotReadyReason) -> v1::NotReadyReason;
    /// The stored form of a temporary move.
    temporary_move_to_stored(TemporaryMove) -> v1::TemporaryMove;
    /// The stored form of media.
    media_to_stored(Media) -> Vec<i32>;
    /// The stored form of a channel.
    channel_to_stored(Channel) -> i32;
    /// The stored form of an outcome.
    outcome_to_stored(Outcome) -> i32;
    /// The stored form of an offer that came to nothing.
    past_offer_to_stored(PastOffer) -> v1::PastOffer;
    /// The stored form of what is remembered of a closed contact.
    closed_contact_to_stored(ClosedContact) -> v1::ClosedContact;
    /// The stored form of the record of a contact.
    contact_record_to_stored(ContactRecord) -> v1::ContactRecord;
    /// The stored form of one thing on the way of a contact.
    moment_to_stored(Moment) -> v1::Moment;
    /// The stored form of what became known of a contact beside its record.
    amendment_to_stored(Amendment) -> v1::Amendment;
    /// The stored form of the record of a state of an agent.
    agent_record_to_stored(AgentRecord) -> v1::AgentRecord;
    /// The stored form of one set of counters of a queue or a site.
    queue_counters_to_stored(QueueCounters) -> v1::QueueCounters;
    /// The stored form of counters of a queue or a site.
    queue_metrics_to_stored(Block<QueueCounters>) -> v1::QueueMetrics;
    /// The stored form of one set of counters of calls that agents made.
    outgoing_counters_to_stored(OutgoingCounters) -> v1::OutgoingCounters;
    /// The stored form of counters of calls that agents made.
    outgoing_metrics_to_stored(Block<OutgoingCounters>) -> v1::OutgoingMetrics;
    /// The stored form of counters of an agent.
    agent_metrics_to_stored(Block<AgentCounters>) -> v1::AgentMetrics;
}

/// The stored form of a session at a site.
pub fn session_to_stored(session: &Session, site: &SiteId) -> v1::Session {
    let Session { epoch, node, site: _ } = session;
    v1::Session { epoch: epoch.0, node: node.0, site: site.to_stored() }
}

/// The stored form of the offer by which a contact is with an agent.
pub fn engagement_to_stored(with: &With) -> v1::Engagement {
    let With { agent, site, token, offered, reason } = with;
    v1::Engagement {
        token: token.0,
        agent: agent.to_stored(),
        site: site.to_stored(),
        offered_ms: offered.0,
        reason: reason.to_stored(),
    }
}

/// Checks and takes over the command that puts an object.
///
/// # Errors
///
/// Those of [`command_from_stored`](super::command_from_stored).
pub fn put_from_stored(stored: v1::config_command::Put) -> Result<Put, Rejection> {
    Stored::from_stored(stored, "Put")
}

/// What a CRM adds to the customers of a queue, for front ends.
///
/// # Errors
///
/// Those of the URLs and times in it, and [`Rejection::Malformed`].
pub fn card_rules_from_stored(stored: v1::CardRules) -> Result<CardRules, Rejection> {
    Stored::from_stored(stored, "CardRules")
}

/// How telephone numbers are dialled, for front ends.
///
/// # Errors
///
/// Those of [`NumberPlan::normalise`].
pub fn number_plan_from_stored(stored: v1::NumberPlan) -> Result<NumberPlan, Rejection> {
    Stored::from_stored(stored, "NumberPlan")
}

/// A kind of contacts that somebody asks for.
///
/// # Errors
///
/// [`Rejection::Malformed`] if there is none of this number.
pub fn channel_from_stored(stored: i32) -> Result<Channel, Rejection> {
    Stored::from_stored(stored, "channel")
}

/// An outcome that somebody asks for.
///
/// # Errors
///
/// [`Rejection::Malformed`] if there is none of this number.
pub fn outcome_from_stored(stored: i32) -> Result<Outcome, Rejection> {
    Stored::from_stored(stored, "outcome")
}

/// An island, from its stored form.
///
/// # Errors
///
/// It is malformed.
pub fn island_from_stored(stored: v1::Island) -> Result<Island, Rejection> {
    Stored::from_stored(stored, "Island")
}

/// What an island has handed back, from its stored form.
///
/// # Errors
///
/// It is malformed.
pub fn given_back_from_stored(stored: v1::GivenBack) -> Result<GivenBack, Rejection> {
    Stored::from_stored(stored, "GivenBack")
}

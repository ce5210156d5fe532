//! Protobuf conversion of commands and submissions.

use alloc::format;
use alloc::vec::Vec;

use proto::stored::v1;
use proto::stored::v1::config_command::put;

use super::stored::{
    Stored, malformed, missing_oneof, required, stored_commands, stored_messages, stored_words,
};
use crate::channel::Channel;
use crate::command::{
    AccessKind, AgentCommand, BridgeFailure, CheckpointVote, ClusterCommand, Command,
    CompletedNumber, ConfigCommand, ContactCommand, Enqueue, HeldContact, IdentityCommand,
    LeaderChoice, ListenerPhone, MonitorMode as Overhearing, OperationsCommand as DutyCommand, Put,
    Request, SiteCommand, Submission, TransferTarget, WorkCommand,
};
use crate::config::{
    AgentOptions, CalendarOptions, ChoiceOptions, EditableKind, Interval, Object, PhoneNumber,
    PrincipalOptions, QueueOptions, Requirement, Requirements, SettingsOptions, SiteOptions,
    SkillOptions, in_range, limit, normalise_requirements,
};
use crate::event::ObjectKind;
use crate::features::scripts;
use crate::features::with_command_groups;
use crate::ids::{AgentId, ContactId, NodeId, QueueId, SiteId};
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// Converts a command to the protobuf message used in the API and the audit log.
pub fn command_to_stored(command: &Command) -> v1::AnyCommand {
    command.to_stored()
}

/// Validates a command's protobuf message and converts it to a `Command`.
///
/// # Errors
///
/// Fails like [`decode_submission`](super::decode_submission), which reads the same command from
/// bytes.
pub fn command_from_stored(stored: v1::AnyCommand) -> Result<Command, Rejection> {
    Stored::from_stored(stored, "AnyCommand")
}

stored_messages! {
    Submission { principal, session, request, reason, way, numbers => limited_numbers, screening, command; age as age_ms }
    CompletedNumber { written, full }
    Request { id, elevation; issued_at as issued_at_ms }
}

/// Implements the conversion between [`Command`] and a protobuf `oneof` that has one variant per
/// command group.
macro_rules! stored_groups {
    ($module:ident: $($(#[$doc:meta])* $group:ident $(($inner:ty))?,)+) => {
        impl Stored<Option<v1::$module::Command>> for Command {
            fn to_stored(&self) -> Option<v1::$module::Command> {
                Some(match self {
                    $(Self::$group(group) => {
                        v1::$module::Command::$group(group.to_stored())
                    })+
                })
            }

            fn from_stored(
                stored: Option<v1::$module::Command>,
                at: &'static str,
            ) -> Result<Self, Rejection> {
                Ok(match stored.ok_or_else(|| missing_oneof(at))? {
                    $(v1::$module::Command::$group(group) => {
                        Self::$group(Stored::from_stored(group, at)?)
                    })+
                })
            }
        }
    };
}
with_command_groups! { stored_groups! {
    submission: Cluster, Contact, Work, Agent, Site, Config, Identity, Duty,
}}
with_command_groups! { stored_groups! {
    any_command: Cluster, Contact, Work, Agent, Site, Config, Identity, Duty,
}}

// -- Leader commands ------------------------------------------------------------------------------

stored_commands! {
    ClusterCommand in cluster_command {
        Init { cluster, site, admin, replay, rules }
        Tick {}
        TermStarted { leader; gap as gap_ms => any_gap }
        SetTime { ; to as to_ms }
        AdvanceTo { ; to as to_ms }
        Checkpoint { about, votes => limited_votes }
        RaiseVersion { to }
        TransferLeader { to, stays }
        Recovered { epoch, node, site, address, incarnation, new_authority }
        BackUp { node, with_authority }
        ExtendCalendar { calendar, revision, open => limited_intervals; covers_until as covers_until_ms }
        ExtendDays { revision; day_starts as day_starts_ms => limited_days }
        Erase {
            key, customers => limited_customers, recordings => limited_recordings,
            contacts => limited_contact_ids
        }
        Isolated { epoch, node }
        EndIsland { site }
        Adopt { island, drawn, part, last, items }
    }
}

impl Stored<v1::LeaderChoice> for LeaderChoice {
    fn to_stored(&self) -> v1::LeaderChoice {
        use v1::leader_choice::Choice;
        let choice = match self {
            Self::Node(node) => Choice::Node(node.to_stored()),
            Self::Site(site) => Choice::Site(site.to_stored()),
            Self::NotNode(node) => Choice::NotNode(node.to_stored()),
            Self::NotSite(site) => Choice::NotSite(site.to_stored()),
        };
        v1::LeaderChoice { choice: Some(choice) }
    }

    fn from_stored(stored: v1::LeaderChoice, _: &'static str) -> Result<Self, Rejection> {
        use v1::leader_choice::Choice;
        Ok(match stored.choice.ok_or_else(|| missing_oneof("LeaderChoice.choice"))? {
            Choice::Node(node) => Self::Node(NodeId(node)),
            Choice::Site(site) => Self::Site(SiteId::new(&site)?),
            Choice::NotNode(node) => Self::NotNode(NodeId(node)),
            Choice::NotSite(site) => Self::NotSite(SiteId::new(&site)?),
        })
    }
}
required!(LeaderChoice);

stored_messages! {
    CheckpointVote { node, hash }
}

/// Converts the decoded length of a period without a leader to `Millis`, bypassing the usual limit
/// on durations. This lets a cluster start even after years of downtime.
fn any_gap(time_without_leader: LogTime) -> Result<Millis, Rejection> {
    Ok(Millis(time_without_leader.0))
}

fn limited_intervals(open: Vec<Interval>) -> Result<Vec<Interval>, Rejection> {
    limit("intervals of a calendar", open.len(), limits::CALENDAR_INTERVALS_MAX)?;
    Ok(open)
}

fn limited_days(days: Vec<LogTime>) -> Result<Vec<LogTime>, Rejection> {
    limit("reporting days", days.len(), limits::REPORTING_DAYS_MAX)?;
    Ok(days)
}

fn limited_numbers(numbers: Vec<CompletedNumber>) -> Result<Vec<CompletedNumber>, Rejection> {
    limit("completed telephone numbers", numbers.len(), limits::COMPLETED_NUMBERS_MAX)?;
    Ok(numbers)
}

fn limited_customers(customers: Vec<u128>) -> Result<Vec<u128>, Rejection> {
    limit("customers who are erased at once", customers.len(), limits::ERASED_AT_ONCE_MAX)?;
    Ok(customers)
}

pub(crate) fn limited_recordings(recordings: Vec<Label>) -> Result<Vec<Label>, Rejection> {
    limit("recordings of a customer", recordings.len(), limits::ERASED_RECORDINGS_MAX)?;
    Ok(recordings)
}

pub(crate) fn limited_contact_ids(contacts: Vec<ContactId>) -> Result<Vec<ContactId>, Rejection> {
    limit("contacts of a customer", contacts.len(), limits::ERASED_CONTACTS_MAX)?;
    Ok(contacts)
}

fn limited_votes(votes: Vec<CheckpointVote>) -> Result<Vec<CheckpointVote>, Rejection> {
    limit("votes in a checkpoint", votes.len(), limits::NODES_MAX)?;
    Ok(votes)
}

// -- Ingress commands -----------------------------------------------------------------------------

stored_commands! {
    ContactCommand in contact_command wraps Enqueue {
        HangUp { contact }
        Bridged { contact, token }
        BridgeFailed { contact, token }
        RequestCallback { contact; not_before as not_before_ms }
        SetRecording { contact, reference }
        RecordCsat { contact, score => score_in_range }
        Attach { ingress, node }
        Detach { ingress, node }
        Reattach { contacts => limited_contacts }
        Move { contact, to }
        Remove { contact }
        Dismiss { queue, contacts }
        BridgeFailedBecause { contact, token, why }
        WithdrawCallback { contact }
        Overhear { contact, phone, how }
        PlayRecording { contact, recording, phone }
        ListenerCalled { contact, phone, outcome }
        OnTheLine { contact, number, stays }
        Interrupted { contact }
        ReportIvrSession { session }
        ReportControls { contact, token, state }
        LeaveQueue { contact, key }
        FinishFlow { contact, id, result, attributes }
        ReportCaller { report }
        ScreenRescues { assets_revision, allowed, listed }
        PickUp { contact, token, agent }
        SetQueueOpen { queue, phone, open }
        Update { contact, priority, queue, attributes }
        Annotate { contact, notes, disposition, resolved }
        Discard { contact }
        RecordSurvey { contact, csat => csat_in_range, nps => nps_in_range }
    }
}

stored_messages! {
    Enqueue {
        contact, queue, channel => inbound_channel, priority, site, requirements => normalised, preferred,
        attributes, asked_for, can_ring_all;
        preferred_wait as preferred_wait_ms,
        not_before as not_before_ms,
    }
    HeldContact { contact, token }
}

stored_words! {
    BridgeFailure {
        AgentNoAnswer, AgentPhoneOff, AgentSiteUnreachable, CustomerNoAnswer, CustomerBusy,
        CustomerWrongNumber, NoLine
    }
    Overhearing { Listen, Whisper, Barge }
    ListenerPhone { Rings, Busy, Unreachable }
}

fn inbound_channel(channel: Channel) -> Result<Channel, Rejection> {
    super::stored::check_inbound_channel(channel, "Enqueue.channel")
}

fn normalised(list: Vec<Requirement>) -> Result<Requirements, Rejection> {
    // The shared empty list needs no allocation.
    let list = if list.is_empty() { Requirements::default() } else { list.into() };
    normalise_requirements(list)
}

fn score_in_range(score: u32) -> Result<u8, Rejection> {
    in_range("RecordCsat.score", score, 0, 100)
}

fn csat_in_range(score: Option<u32>) -> Result<Option<u8>, Rejection> {
    score.map(|score| in_range("CSAT score", score, 0, 100)).transpose()
}

fn nps_in_range(score: Option<u32>) -> Result<Option<u8>, Rejection> {
    score.map(|score| in_range("NPS answer", score, 0, 10)).transpose()
}

fn limited_contacts(contacts: Vec<HeldContact>) -> Result<Vec<HeldContact>, Rejection> {
    limit("contacts in a re-attachment", contacts.len(), limits::REATTACH_CONTACTS_MAX)?;
    Ok(contacts)
}

// -- Agent commands -------------------------------------------------------------------------------

stored_commands! {
    WorkCommand in work_command {
        Accept { contact, token }
        Decline { contact, token }
        Hold { contact, token }
        Retrieve { contact, token }
        End { contact, token }
        Complete { contact, token, disposition, resolved }
        SetDisposition { contact, token, disposition, resolved }
        Transfer { contact, token, to }
        Consult { contact, token, consult, to }
        Conference { contact, token, consult }
        Mute { contact, token, muted }
        Record { contact, token, on }
        SetNotes { contact, token, notes }
        CallBackAt { contact, token, callback, number; at as at_ms }
        EndConsult { contact, token, consult }
        SendDtmf { contact, token, digits, id }
        AnswerScript { contact, token, script, revision, answers => scripts::limited_values }
        ReportQuality { contact, token, quality }
    }
}

impl Stored<v1::TransferTarget> for TransferTarget {
    fn to_stored(&self) -> v1::TransferTarget {
        use v1::transfer_target as wire;
        let target = match self {
            Self::Queue(queue) => wire::Target::Queue(queue.to_stored()),
            Self::Flow(flow) => wire::Target::Flow(flow.to_stored()),
            Self::Agent(agent) => wire::Target::Agent(agent.to_stored()),
            Self::Number(number) => wire::Target::Number(number.to_stored()),
        };
        v1::TransferTarget { target: Some(target) }
    }

    fn from_stored(stored: v1::TransferTarget, _: &'static str) -> Result<Self, Rejection> {
        use v1::transfer_target as wire;
        Ok(match stored.target.ok_or_else(|| missing_oneof("TransferTarget.target"))? {
            wire::Target::Queue(queue) => Self::Queue(QueueId::new(&queue)?),
            wire::Target::Flow(flow) => {
                Self::Flow(Stored::from_stored(flow, "TransferTarget.flow")?)
            }
            wire::Target::Agent(agent) => Self::Agent(AgentId::new(&agent)?),
            wire::Target::Number(number) => Self::Number(PhoneNumber::new(&number)?),
        })
    }
}
required!(TransferTarget);

stored_commands! {
    AgentCommand in agent_command {
        LogIn { agent, node }
        LogOut { agent, epoch }
        Ready { agent, epoch }
        NotReady { agent, epoch, reason }
        OpenMedium { agent, epoch, medium }
        SessionLost { agent, epoch }
        SetReady { agent }
        SetNotReady { agent, reason }
        ForceLogOut { agent }
        UsePhone { agent, epoch, phone, alone }
        PhoneInUse { agent, in_use }
        Call { agent, epoch, contact, queue, number, attributes }
    }
}

// -- Operator and administrator commands ----------------------------------------------------------

stored_commands! {
    SiteCommand in site_command {
        Put { config, expected }
        Delete { site, expected }
        AddNode { site }
        IssueToken { hash, site, role; ttl as ttl_ms }
        IssueReplacementToken { hash, node; ttl as ttl_ms }
        RevokeToken { token }
        RedeemToken { hash, key, incarnation, address }
        IssueSiteToken { hash, site, role; ttl as ttl_ms => crate::snapshot::decode_unbounded_duration }
        RedeemSiteToken { hash, key, incarnation, address, replaces }
        AnnounceAddress { node, address }
        SetNodeRole { node, role, fewer, expected }
        RetireNode { node, fewer, expected }
        KeepNode { node, expected }
        MoveNode { node, address, expected }
        RemoveNode { node }
        NodeLost { node }
        Suspect { site }
        Heard { site }
        Lost { site }
        CaughtUp { site }
        DeclareLost { site, expected }
        Rescue { site, expected }
        Drain { site, callback, force, expected; deadline as deadline_ms, expiry as expiry_ms }
        DrainOffDuty { site, callback, force, expected; deadline as deadline_ms, expiry as expiry_ms }
        CancelDrain { site, expected }
        Return { site, expected }
    }
}

/// Implements the conversion between a configuration [`Object`] and the protobuf `oneof` of a
/// [`Put`] command. The core's kinds are listed with their options types; features' have none.
macro_rules! stored_objects {
    (
        core { $($object:ident with $options:ident,)+ }
        $($(#[$doc:meta])+ $feature:ident($type:ty),)+
    ) => {
        impl Stored<put::Object> for Object {
            fn to_stored(&self) -> put::Object {
                match self {
                    $(Self::$object(object) => put::Object::$object(object.to_stored()),)+
                    $(Self::$feature(object) => put::Object::$feature(object.to_stored()),)+
                }
            }

            fn from_stored(stored: put::Object, at: &'static str) -> Result<Self, Rejection> {
                Ok(match stored {
                    $(put::Object::$object(object) => {
                        Self::$object(Stored::from_stored(object, at)?)
                    })+
                    $(put::Object::$feature(object) => {
                        Self::$feature(Stored::from_stored(object, at)?)
                    })+
                })
            }
        }

        /// Clears the fields of a stored configuration object that were introduced after feature
        /// level `rules`.
        fn skip_later(stored: &mut put::Object, rules: u32) {
            match stored {
                $(put::Object::$object(object) => {
                    let options = object.options.iter_mut();
                    options.for_each(|options| $options::skip_later(options, rules));
                })+
                $(put::Object::$feature(_) => {})+
            }
            if let put::Object::Queue(v1::WholeQueue { treatment: Some(treatment), .. }) = stored {
                crate::config::CallTreatment::skip_later(treatment, rules);
            }
        }
    };
}
crate::features::with_object_kinds!(stored_objects! { core {
    Site with SiteOptions, Skill with SkillOptions, Calendar with CalendarOptions,
    Queue with QueueOptions, Agent with AgentOptions, Choice with ChoiceOptions,
    Principal with PrincipalOptions, Settings with SettingsOptions,
}});

impl Stored<v1::config_command::Put> for Put {
    fn to_stored(&self) -> v1::config_command::Put {
        let Self { rules: level, object, expected } = self;
        let (level, expected, object) = (*level, expected.to_stored(), Some(object.to_stored()));
        v1::config_command::Put { rules: level, expected, object }
    }

    fn from_stored(stored: v1::config_command::Put, at: &'static str) -> Result<Self, Rejection> {
        let v1::config_command::Put { rules: level, expected, object } = stored;
        // A lower level would silently ignore all newer fields.
        if level < Self::SINCE {
            return Err(malformed(format!(
                "Put.rules is {level}, must be at least {}",
                Self::SINCE
            )));
        }
        let mut object = object.ok_or_else(|| missing_oneof("Put.object"))?;
        skip_later(&mut object, level);
        let object = Stored::from_stored(object, at)?;
        Ok(Self { rules: level, object, expected: Stored::from_stored(expected, at)? })
    }
}

stored_commands! {
    ConfigCommand in config_command wraps Put {
        PutQueue { config, expected }
        DeleteQueue { queue, successor, expected }
        CloseQueue { queue, flush, expected; until as until_ms }
        ReopenQueue { queue, expected }
        PutCalendar { config, expected }
        DeleteCalendar { calendar, expected }
        PutSkill { skill, name, expected }
        DeleteSkill { skill, expected }
        PutAgent { config, expected }
        DeleteAgent { agent, expected }
        MoveAgent { agent, queues, home_site, expected; duration as duration_ms }
        EndMove { agent, expected }
        PutPrincipal { principal, roles, site, expected }
        DeletePrincipal { principal, expected }
        PutSettings { settings, expected }
        PutCallbacks { queue, rules, expected }
        PutTimetable { of, rules }
        PutRetention { keep, expected }
        PutProvider { provider, expected }
        PutCustomerAttributes { attributes, expected }
        PutPhone { agent, phone, expected }
        PutTeams { agent, teams, expected }
        PutScope { principal, scope, expected }
        PutChoice { config, expected }
        DeleteChoice { list, choice, expected }
        DeleteScript { script, expected }
        DeleteFlow { flow, expected }
        PutRecording { queue, rules, expected }
        PutCard { queue, rules, expected }
        PutWebhook { config, secret, expected }
        DeleteWebhook { webhook, expected }
        ReportWebhook { webhook, sender, progress }
        ReplayWebhook { webhook }
    }
}

stored_commands! {
    IdentityCommand in identity_command {
        Issue { principal, serial, instead, expected; expires as expires_ms }
        Revoke { principal, serial, expected }
        Reactivate { principal, expected }
        PutSshKey { principal, key, name; expires as expires_ms }
        DeleteSshKey { key }
        Invite { principal, invitation; expires as expires_ms }
        DeletePassword { principal }
        UnbindSso { principal }
        Renew { principal, serial; expires as expires_ms }
        Vouch { principal, roles, limits; until as until_ms }
    }
}

stored_commands! {
    DutyCommand in duty_command {
        Elevate { ; duration as duration_ms }
        StepDown { elevation }
        RaiseAlarm { alarm, text, critical }
        ClearAlarm { alarm }
        AcknowledgeAlarm { alarm }
        ShelveAlarm { alarm; duration as duration_ms }
        SignIn { way, session }
        SignOut { session }
        SetPassword { invitation, password }
        Read { contact, customer; at as at_ms }
        Access { kind, contact, filter => limited_criteria, count, key; at as at_ms }
        BackupVerified { index, read_back, has_ca_key, restored; taken as taken_ms }
    }
}

stored_words! {
    AccessKind { Record, Customer, Search, Export, Recording, Transcript, LookupSecret }
    ObjectKind {
        Queue, Agent, Site, Skill, Calendar, Principal, Settings, Break, Disposition, Webhook,
        Flow, Script
    }
    EditableKind { Skill, Calendar, Queue, Agent, Break, Disposition, Principal, Flow, Script }
}

fn limited_criteria(filter: Vec<Label>) -> Result<Vec<Label>, Rejection> {
    limit("criteria of a search", filter.len(), AccessKind::CRITERIA_MAX)?;
    Ok(filter)
}

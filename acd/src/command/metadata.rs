//! Per-command metadata: audit name, feature level, required roles, submission path, subject and
//! scope handling.
//!
//! Version checks, authorisation, scopes, deadlines, the audit log, the node API and the CLI all
//! use this table. A [feature](crate::features) declares the metadata of its own commands.

use super::{
    AccessKind, AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand,
    IdentityCommand, OperationsCommand, Put, SiteCommand, Subject, TransferTarget, WorkCommand,
};
use crate::command::feature_config_command;
use crate::config::{CodeList, Object, Phone, ScreenPopRules};
use crate::features::dispatch;
use crate::features::object_kind::{self, feature_object};
use crate::level;
use crate::roles::Role::{
    Admin, Agent, Gateway, Ingress, Listener, Node, Operator, Supervisor, Viewer, Wallboard,
};
use crate::roles::{AGENT_ACTION_ROLES, CUSTOMER_ACTION_ROLES, Role, Roles};

/// The properties of a command that do not depend on its sender, such as its audit name, feature
/// level and required roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandMetadata<'a> {
    /// The command's name in the audit log, which matches the CLI command if there is one. `None`
    /// if the command is not administrative and so not audited.
    pub name: Option<&'static str>,
    /// The feature level that introduced the command. Below this level, all nodes reject the
    /// command as if it were unknown, without recording it.
    pub since: u32,
    /// The roles that permit the command; any one suffices. The command's handler separately checks
    /// that the sender owns the contact or session concerned.
    pub roles: Roles,
    /// Whether the command is allowed for a principal whose access is restricted to certain teams,
    /// queues or sites.
    pub limit: ScopeHandling,
    /// Who may submit the command, and through which API.
    pub sent_by: SentBy,
    /// The object that the command targets.
    pub subject: Subject<'a>,
    /// Whether the command creates a new contact. Such commands are the first to be rejected under
    /// backpressure.
    pub is_arrival: bool,
    /// Whether the command advances log time, in which case it must be the first command of its log
    /// entry.
    pub moves_time: bool,
    /// Whether the elevation (time-limited write access, see [`crate::elevation`]) that the request
    /// names must be valid for the command to run.
    pub takes_elevation: bool,
    /// Whether clients may preview the command. Set for every command that they may stream, and for
    /// those whose dedicated method adds no check on which the preview depends.
    pub is_previewable: bool,
}

/// Whether a command is allowed for a principal that has the required role but is restricted to a
/// scope of teams, queues or sites ([`crate::scope`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScopeHandling {
    /// The command is always allowed, because it concerns the principal's own contacts, sessions or
    /// account.
    Own,
    /// The command is allowed for objects within the principal's scope.
    Within,
    /// The command is rejected for a scoped principal, because it affects the whole centre.
    Whole,
}

/// Who may submit a command, and through which API. A variant's string is the error message for a
/// submission made in any other way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(alias = "SubmissionPath")]
pub enum SentBy {
    /// Clients may submit the command either over the generic command stream or through the
    /// command's dedicated RPC method.
    Clients,
    /// Clients may submit the command only through its dedicated RPC method, which performs checks
    /// that the state machine cannot. The string is the error message for any other attempt.
    Method(&'static str),
    /// Only nodes may submit the command, on their own behalf or while serving a client's RPC. The
    /// string is the error message for a client that submits it directly.
    Nodes(&'static str),
}

impl SentBy {
    /// Returns the error message for a client that submits the command over the generic command
    /// stream, or `None` if that is allowed.
    #[doc(alias = "stream_rejection")]
    pub fn not_streamed(self) -> Option<&'static str> {
        match self {
            Self::Clients => None,
            Self::Method(why) | Self::Nodes(why) => Some(why),
        }
    }
}

const LEADER_ONLY_REASON: &str = "only the leader writes this";
const OFFLINE_BOOTSTRAP_REASON: &str = "a cluster begins offline";
const JOIN_TOKEN_REASON: &str = "nodes join by tokens, and go when they have been retired";
const ISLAND_API_REASON: &str = "islands begin by Islands.Begin, and end by Islands.End";
const LIVENESS_REPORT_REASON: &str = "what is heard of sites and nodes only the leader reports";

/// Returns the metadata of a high-volume, unaudited command from an ingress, agent, gateway or
/// node.
pub(crate) fn unaudited_metadata<'a>(since: u32, roles: Roles) -> CommandMetadata<'a> {
    CommandMetadata {
        name: None,
        since,
        roles,
        limit: ScopeHandling::Own,
        sent_by: SentBy::Clients,
        subject: Subject::Centre,
        is_arrival: false,
        moves_time: false,
        takes_elevation: true,
        is_previewable: true,
    }
}

/// Returns the metadata of a command that only nodes may submit. `why` is the error message for any
/// other sender.
pub(crate) fn node_only_metadata<'a>(since: u32, why: &'static str) -> CommandMetadata<'a> {
    CommandMetadata {
        limit: ScopeHandling::Whole,
        sent_by: SentBy::Nodes(why),
        is_previewable: false,
        ..unaudited_metadata(since, Roles::of(&[Node]))
    }
}

/// Returns the metadata of an administrative command that affects the whole centre.
pub(crate) fn centre_wide_metadata<'a>(
    name: &'static str,
    since: u32,
    roles: &[Role],
) -> CommandMetadata<'a> {
    CommandMetadata {
        name: Some(name),
        limit: ScopeHandling::Whole,
        ..unaudited_metadata(since, Roles::of(roles))
    }
}

/// Returns the metadata of an administrative command that a scoped principal may use on the queues,
/// agents and contacts within its scope.
pub(crate) fn scoped_admin_metadata<'a>(
    name: &'static str,
    since: u32,
    roles: &[Role],
) -> CommandMetadata<'a> {
    CommandMetadata { limit: ScopeHandling::Within, ..centre_wide_metadata(name, since, roles) }
}

/// Returns the metadata of an audited command that concerns only the sender's own account or reads.
pub(crate) fn own_account_metadata<'a>(name: &'static str, since: u32) -> CommandMetadata<'a> {
    // Wallboards have no sessions and read no customer data.
    let roles = [Viewer, Supervisor, Operator, Admin, Agent, Listener, Ingress, Gateway];
    let metadata = centre_wide_metadata(name, since, &roles).without_elevation();
    CommandMetadata { limit: ScopeHandling::Own, ..metadata }
}

impl<'a> CommandMetadata<'a> {
    /// Returns whether the command is administrative, and so is audited whether it succeeds or is
    /// rejected.
    pub fn is_administration(&self) -> bool {
        self.name.is_some()
    }

    /// Returns the error message for a client that previews the command, or `None` if that is
    /// allowed.
    pub fn preview_rejection(&self) -> Option<&'static str> {
        self.sent_by.not_streamed().filter(|_| !self.is_previewable)
    }

    pub(crate) fn with_subject(self, subject: impl Into<Subject<'a>>) -> Self {
        Self { subject: subject.into(), ..self }
    }

    pub(crate) fn via_dedicated_method(self, why: &'static str) -> Self {
        Self { sent_by: SentBy::Method(why), is_previewable: false, ..self }
    }

    /// Allows previews of a command that has a dedicated method.
    pub(crate) fn previewable(self) -> Self {
        Self { is_previewable: true, ..self }
    }

    pub(crate) fn nodes_only(self, why: &'static str) -> Self {
        Self { sent_by: SentBy::Nodes(why), is_previewable: false, ..self }
    }

    /// Exempts the command from the console's need for an elevation.
    pub(crate) fn without_elevation(self) -> Self {
        Self { takes_elevation: false, ..self }
    }

    fn advancing_time(self) -> Self {
        Self { moves_time: true, ..self }
    }
}

impl Command {
    /// Returns the command's metadata, such as its audit name, feature level and required roles.
    pub fn metadata(&self) -> CommandMetadata<'_> {
        match self {
            Self::Cluster(command) => cluster_metadata(command),
            Self::Contact(command) => contact_metadata(command),
            Self::Work(command) => work_metadata(command),
            Self::Agent(command) => agent_metadata(command).with_subject(command.subject()),
            Self::Site(command) => site_metadata(command).with_subject(command.subject()),
            _ if dispatch::is_feature_command(self) => dispatch::metadata(self),
            Self::Config(command) => config_metadata(command),
            Self::Identity(command) => certificate_metadata(command),
            Self::Duty(OperationsCommand::BackupVerified { restored, .. }) => {
                let name = if *restored { "snapshot check" } else { "snapshot verify" };
                centre_wide_metadata(name, level::VERIFIED_BACKUPS, &[Admin])
            }
            Self::Duty(command) => data_access_metadata(command),
            _ => dispatch::misrouted(),
        }
    }

    /// Returns the feature level that introduced the command.
    pub fn since(&self) -> u32 {
        self.metadata().since
    }
}

fn cluster_metadata(command: &ClusterCommand) -> CommandMetadata<'_> {
    use ClusterCommand as C;
    match command {
        C::Tick | C::Checkpoint { .. } => node_only_metadata(level::BASE, LEADER_ONLY_REASON),
        C::TermStarted { .. } => {
            node_only_metadata(level::BASE, LEADER_ONLY_REASON).advancing_time()
        }
        C::ExtendCalendar { .. } | C::ExtendDays { .. } => {
            node_only_metadata(level::TIMETABLES, LEADER_ONLY_REASON)
        }
        // `Recovered` is newer than level 1 but always accepted, because recovery starts from one
        // node whose binary knows it. The cluster then moves to at least the level that introduced
        // it, so that no binary that cannot read it joins.
        C::Init { .. } => {
            centre_wide_metadata("init", level::BASE, &[Node]).nodes_only(OFFLINE_BOOTSTRAP_REASON)
        }
        C::Recovered { .. } => centre_wide_metadata("recover", level::BASE, &[Node])
            .nodes_only(OFFLINE_BOOTSTRAP_REASON),
        C::SetTime { .. } => centre_wide_metadata("set time", level::BASE, &[Node])
            .nodes_only(LEADER_ONLY_REASON)
            .advancing_time(),
        C::AdvanceTo { .. } => {
            let terms = unaudited_metadata(level::BASE, Roles::of(&[Gateway, Operator, Node]))
                .advancing_time();
            CommandMetadata { limit: ScopeHandling::Whole, ..terms }
        }
        C::RaiseVersion { .. } => {
            centre_wide_metadata("cluster finalize-upgrade", level::BASE, &[Admin])
                .nodes_only("the version of the rules is raised by Administration.FinalizeUpgrade")
        }
        C::TransferLeader { .. } => {
            centre_wide_metadata("cluster transfer-leader", level::BASE, &[Operator, Admin])
                .nodes_only("the lead is moved by Administration.TransferLeader")
        }
        C::BackUp { .. } => centre_wide_metadata("snapshot save", level::BACKUPS, &[Admin])
            .nodes_only("backups are taken by Backups.Save"),
        C::Isolated { .. } => {
            let terms =
                centre_wide_metadata("node island begin", level::ISLANDS, &[Node, Operator, Admin]);
            terms.nodes_only(ISLAND_API_REASON).advancing_time()
        }
        C::EndIsland { site } => {
            let terms =
                centre_wide_metadata("node island end", level::ISLANDS, &[Node, Operator, Admin]);
            terms.nodes_only(ISLAND_API_REASON).with_subject(site)
        }
        C::Adopt { .. } => {
            node_only_metadata(level::ISLANDS, "the node of an island hands it back")
        }
        // Also submitted by a node that restores a backup.
        C::Erase { .. } => centre_wide_metadata("customer erase", level::ERASURE, &[Admin, Node])
            .nodes_only("customers are erased by Administration.EraseCustomer"),
    }
}

fn contact_metadata(command: &ContactCommand) -> CommandMetadata<'_> {
    use ContactCommand as C;
    match command {
        C::Enqueue(enqueue) => {
            let terms = CommandMetadata {
                limit: ScopeHandling::Within,
                is_arrival: true,
                ..unaudited_metadata(level::BASE, CUSTOMER_ACTION_ROLES)
            };
            terms.with_subject(&enqueue.queue)
        }
        C::HangUp { .. }
        | C::Bridged { .. }
        | C::BridgeFailed { .. }
        | C::RequestCallback { .. }
        | C::SetRecording { .. }
        | C::RecordCsat { .. }
        | C::Reattach { .. } => unaudited_metadata(level::BASE, CUSTOMER_ACTION_ROLES),
        C::BridgeFailedBecause { .. } | C::WithdrawCallback { .. } => {
            unaudited_metadata(level::CALLBACK_RETRIES, CUSTOMER_ACTION_ROLES)
        }
        C::ListenerCalled { phone, .. } => {
            unaudited_metadata(level::MONITORING_OUTCOME.max(phone.since()), CUSTOMER_ACTION_ROLES)
        }
        C::OnTheLine { .. } => unaudited_metadata(level::BUSY_PHONES, CUSTOMER_ACTION_ROLES),
        C::Interrupted { .. } => unaudited_metadata(level::CONTINUITY, CUSTOMER_ACTION_ROLES),
        C::ReportCaller { .. } => {
            unaudited_metadata(level::CALLER_CONTINUITY, Roles::of(&[Gateway]))
        }
        C::ScreenRescues { .. } => unaudited_metadata(level::CALLER_CONTINUITY, Roles::of(&[Node])),
        C::LeaveQueue { .. } | C::FinishFlow { .. } => {
            unaudited_metadata(level::FLOW_DESTINATIONS, CUSTOMER_ACTION_ROLES)
        }
        C::ReportControls { .. } => {
            unaudited_metadata(level::CONFIRMED_CONTROLS, CUSTOMER_ACTION_ROLES)
        }
        C::ReportIvrSession { .. } => unaudited_metadata(level::IVR, CUSTOMER_ACTION_ROLES),
        C::PickUp { .. } => unaudited_metadata(level::PHONE_FEATURES, Roles::of(&[Gateway])),
        // The handler audits the action under the name of the phone's owner.
        C::SetQueueOpen { queue, .. } => {
            unaudited_metadata(level::PHONE_FEATURES, Roles::of(&[Gateway])).with_subject(queue)
        }
        C::Update { queue: Some(queue), .. } => {
            let metadata = unaudited_metadata(level::CONTACT_UPDATES, CUSTOMER_ACTION_ROLES);
            CommandMetadata { limit: ScopeHandling::Within, ..metadata }.with_subject(queue)
        }
        C::RecordSurvey { .. } => unaudited_metadata(level::SURVEYS, CUSTOMER_ACTION_ROLES),
        C::Update { .. } | C::Discard { .. } => {
            unaudited_metadata(level::CONTACT_UPDATES, CUSTOMER_ACTION_ROLES)
        }
        // Only a node can look up the owner of a closed contact.
        C::Annotate { .. } => unaudited_metadata(level::CONTACT_UPDATES, CUSTOMER_ACTION_ROLES)
            .via_dedicated_method("this command must be sent with ContactUpdates.Annotate"),
        C::Attach { .. } | C::Detach { .. } => {
            unaudited_metadata(level::BASE, Roles::of(&[Node, Ingress, Gateway]))
        }
        C::Move { contact, .. } => {
            scoped_admin_metadata("contact move", level::BASE, &[Supervisor]).with_subject(contact)
        }
        C::Dismiss { queue, contacts } => {
            let metadata =
                scoped_admin_metadata("contact dismiss", level::UNSERVED_CUSTOMERS, &[Supervisor]);
            match &contacts[..] {
                [contact] => metadata.with_subject(contact),
                _ => metadata.with_subject(Subject::Queue(queue)),
            }
        }
        C::Remove { contact } => {
            scoped_admin_metadata("contact remove", level::BASE, &[Supervisor])
                .with_subject(contact)
        }
        C::Overhear { contact, phone, .. } => scoped_admin_metadata(
            "agent listen",
            level::MONITORING.max(phone.since()),
            &[Supervisor],
        )
        .with_subject(contact),
        // Only a node can look up a contact's recording.
        C::PlayRecording { contact, phone, .. } => scoped_admin_metadata(
            "recording play",
            level::RECORDING.max(phone.since()),
            &[Listener],
        )
        .nodes_only("recordings are played by Administration.PlayRecording")
        .with_subject(contact),
    }
}

fn work_metadata(command: &WorkCommand) -> CommandMetadata<'_> {
    use WorkCommand as W;
    let since = match command {
        // Older binaries cannot decode a number as the target.
        W::Transfer { to: TransferTarget::Number(_), .. }
        | W::Consult { to: TransferTarget::Number(_), .. }
        | W::Conference { .. }
        | W::Mute { .. }
        | W::Record { .. }
        | W::SetNotes { .. }
        | W::CallBackAt { .. }
        | W::EndConsult { .. } => level::CALL_CONTROL,
        W::Transfer { to: TransferTarget::Flow(_), .. }
        | W::Consult { to: TransferTarget::Flow(_), .. } => level::FLOW_DESTINATIONS,
        W::SendDtmf { .. } => level::DTMF,
        W::AnswerScript { .. } => level::SCRIPTS,
        W::ReportQuality { .. } => level::SOFTPHONE,
        W::Accept { .. }
        | W::Decline { .. }
        | W::Hold { .. }
        | W::Retrieve { .. }
        | W::End { .. }
        | W::Complete { .. }
        | W::SetDisposition { .. }
        | W::Transfer { .. }
        | W::Consult { .. } => level::BASE,
    };
    unaudited_metadata(since, AGENT_ACTION_ROLES)
}

fn agent_metadata(command: &AgentCommand) -> CommandMetadata<'_> {
    use AgentCommand as A;
    match command {
        A::LogIn { .. }
        | A::LogOut { .. }
        | A::Ready { .. }
        | A::NotReady { .. }
        | A::OpenMedium { .. } => unaudited_metadata(level::BASE, Roles::of(&[Agent, Gateway])),
        A::UsePhone { phone, .. } => {
            let since = phone.as_ref().map_or(level::AGENT_PHONES, Phone::since);
            unaudited_metadata(since, Roles::of(&[Agent, Gateway]))
        }
        A::Call { .. } => CommandMetadata {
            is_arrival: true,
            ..unaudited_metadata(level::CALL_CONTROL, Roles::of(&[Agent, Gateway]))
        },
        A::PhoneInUse { .. } => unaudited_metadata(level::AGENT_PHONES, Roles::of(&[Gateway])),
        A::SessionLost { .. } => unaudited_metadata(level::BASE, Roles::of(&[Node])),
        A::SetReady { .. } => scoped_admin_metadata("agent ready", level::BASE, &[Supervisor]),
        A::SetNotReady { .. } => {
            scoped_admin_metadata("agent not-ready", level::BASE, &[Supervisor])
        }
        A::ForceLogOut { .. } => scoped_admin_metadata("agent log-out", level::BASE, &[Supervisor]),
    }
}

/// Returns the metadata of a site command. Site commands affect all queues, so a principal with a
/// restricted scope may use none of them.
fn site_metadata(command: &SiteCommand) -> CommandMetadata<'_> {
    use SiteCommand as S;
    match command {
        S::Put { .. } => centre_wide_metadata("site put", level::BASE, &[Admin, Operator]),
        S::Delete { .. } => centre_wide_metadata("site delete", level::BASE, &[Admin]),
        S::AddNode { .. } => {
            centre_wide_metadata("node add", level::BASE, &[Admin]).nodes_only(JOIN_TOKEN_REASON)
        }
        S::IssueToken { .. } => centre_wide_metadata("cluster join-token", level::BASE, &[Admin]),
        S::IssueReplacementToken { .. } => {
            centre_wide_metadata("cluster join-token", level::NODE_REPLACEMENT, &[Admin])
        }
        S::IssueSiteToken { .. } => {
            centre_wide_metadata("cluster join-token", level::SITE_JOIN_TOKENS, &[Admin])
        }
        S::RedeemSiteToken { .. } => {
            centre_wide_metadata("node join", level::SITE_JOIN_TOKENS, &[Node])
                .nodes_only(JOIN_TOKEN_REASON)
        }
        S::AnnounceAddress { .. } => {
            centre_wide_metadata("node address", level::SITE_JOIN_TOKENS, &[Node])
                .nodes_only("only nodes announce their addresses")
        }
        S::RevokeToken { .. } => {
            centre_wide_metadata("cluster revoke-token", level::BASE, &[Admin])
        }
        S::SetNodeRole { .. } => centre_wide_metadata("node role", level::BASE, &[Admin]),
        S::RetireNode { .. } => centre_wide_metadata("node remove", level::BASE, &[Admin]),
        S::KeepNode { .. } => centre_wide_metadata("node keep", level::NODE_RETENTION, &[Admin])
            .via_dedicated_method("nodes are kept by Administration.SteerSite"),
        S::MoveNode { .. } => centre_wide_metadata("node address", level::NODE_ADDRESS, &[Admin]),
        S::DeclareLost { .. } => {
            centre_wide_metadata("site failover --unplanned", level::BASE, &[Operator])
        }
        S::Rescue { .. } => centre_wide_metadata(
            "site failover --unplanned --callback",
            level::CONTINUITY,
            &[Operator],
        )
        .via_dedicated_method("callers are rescued by Administration.SteerSite")
        .previewable(),
        S::Drain { .. } => centre_wide_metadata("site drain", level::BASE, &[Operator]),
        S::DrainOffDuty { .. } => {
            centre_wide_metadata("site drain --off-duty", level::WORK_SITES, &[Operator])
        }
        S::CancelDrain { .. } => {
            centre_wide_metadata("site cancel-drain", level::BASE, &[Operator])
        }
        S::Return { .. } => centre_wide_metadata("site return", level::BASE, &[Operator]),
        S::RedeemToken { .. } => {
            centre_wide_metadata("node join", level::BASE, &[Node]).nodes_only(JOIN_TOKEN_REASON)
        }
        S::RemoveNode { .. } => node_only_metadata(level::BASE, JOIN_TOKEN_REASON),
        S::NodeLost { .. }
        | S::Suspect { .. }
        | S::Heard { .. }
        | S::Lost { .. }
        | S::CaughtUp { .. } => node_only_metadata(level::BASE, LIVENESS_REPORT_REASON),
    }
}

/// Returns the metadata of a configuration command. Supervisors with a restricted scope may close
/// their queues and move their agents; all other configuration requires unrestricted access.
fn config_metadata(command: &ConfigCommand) -> CommandMetadata<'_> {
    use ConfigCommand as C;
    let steering = |name, roles| scoped_admin_metadata(name, level::BASE, roles);
    let first = |name, role| centre_wide_metadata(name, level::BASE, &[role]);
    let added = |name, since, role| centre_wide_metadata(name, since, &[role]);
    match command {
        C::CloseQueue { queue, .. } => {
            steering("queue close", &[Supervisor, Operator]).with_subject(queue)
        }
        C::ReopenQueue { queue, .. } => {
            steering("queue reopen", &[Supervisor, Operator]).with_subject(queue)
        }
        // See `roles::needed_at` for earlier feature levels.
        C::MoveAgent { agent, .. } => {
            steering("agent move", &[Supervisor, Operator]).with_subject(agent)
        }
        C::EndMove { agent, .. } => {
            steering("agent end-move", &[Supervisor, Operator]).with_subject(agent)
        }
        C::PutQueue { config, .. } => first("queue put", Supervisor).with_subject(&config.id),
        C::DeleteQueue { queue, .. } => first("queue delete", Supervisor).with_subject(queue),
        C::PutCalendar { config, .. } => first("calendar put", Supervisor).with_subject(&config.id),
        C::DeleteCalendar { calendar, .. } => {
            first("calendar delete", Supervisor).with_subject(calendar)
        }
        C::PutSkill { skill, .. } => first("skill put", Supervisor).with_subject(skill),
        C::DeleteSkill { skill, .. } => first("skill delete", Supervisor).with_subject(skill),
        C::PutAgent { config, .. } => first("agent put", Supervisor).with_subject(&config.id),
        C::DeleteAgent { agent, .. } => first("agent delete", Supervisor).with_subject(agent),
        C::PutPrincipal { principal, roles, .. } => {
            centre_wide_metadata("principal put", min_level_for_roles([*roles]), &[Admin])
                .with_subject(principal)
        }
        C::DeletePrincipal { principal, .. } => {
            first("principal delete", Admin).with_subject(principal)
        }
        C::PutSettings { .. } => first("settings put", Admin),
        C::Put(put) => {
            let (name, roles, subject): (_, &[Role], _) = match &put.object {
                Object::Site(site) => ("site put", &[Admin, Operator], (&site.config.id).into()),
                Object::Skill(skill) => ("skill put", &[Supervisor], (&skill.id).into()),
                Object::Calendar(calendar) => {
                    ("calendar put", &[Supervisor], (&calendar.config.id).into())
                }
                Object::Queue(queue) => ("queue put", &[Supervisor], (&queue.config.id).into()),
                Object::Agent(agent) => ("agent put", &[Supervisor], (&agent.config.id).into()),
                Object::Choice(choice) => (
                    put_code_audit_name(choice.config.list),
                    &[Supervisor],
                    (&choice.config.id).into(),
                ),
                Object::Principal(principal) => ("principal put", &[Admin], (&principal.id).into()),
                feature_object!() => {
                    let (kind, id) = object_kind::describe(&put.object);
                    (kind.put_name, kind.roles, Subject::Other(id))
                }
                Object::Settings(_) => ("settings put", &[Admin], Subject::Centre),
            };
            // Older binaries cannot decode these objects, whatever level the command states.
            let since = put.rules.max(match &put.object {
                feature_object!() => put.object.since(),
                Object::Agent(agent) if agent.has_softphone() => level::SOFTPHONE,
                _ => Put::SINCE,
            });
            centre_wide_metadata(name, since, roles).with_subject(subject)
        }
        C::PutCard { queue, rules, .. } => {
            // A CRM integration sends customer data outside the contact centre.
            let role = if *rules == ScreenPopRules::default() { Supervisor } else { Admin };
            added("queue card", level::CRM_INTEGRATION, role).with_subject(queue)
        }
        C::PutScope { principal, .. } => {
            added("principal limit", level::TEAMS, Admin).with_subject(principal)
        }
        C::PutRetention { .. } => added("settings keep", level::ERASURE, Admin),
        C::PutProvider { provider, .. } => {
            let groups = provider.iter().flat_map(|provider| &provider.roles);
            let since = min_level_for_roles(groups.map(|group| group.roles));
            centre_wide_metadata("settings sign-in", since.max(level::SIGN_IN), &[Admin])
        }
        C::PutCustomerAttributes { .. } => {
            added("settings customer-attributes", level::CRM_INTEGRATION, Admin)
        }
        C::PutTimetable { of: None, .. } => added("timetable put", level::TIMETABLES, Admin),
        C::PutTimetable { of: Some(calendar), .. } => {
            added("timetable put", level::TIMETABLES, Supervisor).with_subject(calendar)
        }
        C::PutCallbacks { queue, .. } => {
            added("queue callbacks", level::CALLBACK_RETRIES, Supervisor).with_subject(queue)
        }
        C::PutRecording { queue, .. } => {
            added("queue recording", level::RECORDING, Supervisor).with_subject(queue)
        }
        C::PutPhone { agent, phone, .. } => {
            let since = phone.as_ref().map_or(level::AGENT_PHONES, Phone::since);
            added("agent phone", since, Supervisor).with_subject(agent)
        }
        C::PutTeams { agent, .. } => {
            added("agent teams", level::TEAMS, Supervisor).with_subject(agent)
        }
        C::PutChoice { config, .. } => {
            added(put_code_audit_name(config.list), level::CODE_LISTS, Supervisor)
                .with_subject(&config.id)
        }
        C::DeleteChoice { list, choice, .. } => {
            let name = match list {
                CodeList::Breaks => "break delete",
                CodeList::Dispositions => "disposition delete",
            };
            added(name, level::CODE_LISTS, Supervisor).with_subject(choice)
        }
        feature_config_command!() => dispatch::misrouted(),
    }
}

/// Returns the lowest feature level that supports all of `roles`. Older binaries cannot decode
/// newer roles.
pub(crate) fn min_level_for_roles(roles: impl IntoIterator<Item = Roles>) -> u32 {
    let since = roles.into_iter().map(|roles| match roles {
        roles if roles.contains(Wallboard) => level::WALLBOARDS,
        roles if roles.contains(Listener) => level::RECORDING,
        _ => level::BASE,
    });
    since.max().unwrap_or(level::BASE)
}

fn put_code_audit_name(list: CodeList) -> &'static str {
    match list {
        CodeList::Breaks => "break put",
        CodeList::Dispositions => "disposition put",
    }
}

fn certificate_metadata(command: &IdentityCommand) -> CommandMetadata<'_> {
    use IdentityCommand as I;
    let by_admin = |name| centre_wide_metadata(name, level::CERTIFICATES, &[Admin]);
    match command {
        I::Issue { principal, instead, .. } => {
            by_admin(if *instead { "identity rotate" } else { "identity issue" })
                .with_subject(principal)
        }
        I::Renew { principal, .. } => {
            centre_wide_metadata("identity renew", level::CERTIFICATE_RENEWAL, &[Node])
                .nodes_only("certificates are renewed by GatewayCertificates.Renew")
                .with_subject(principal)
        }
        I::Reactivate { principal, .. } => {
            centre_wide_metadata("identity reactivate", level::REACTIVATION, &[Admin])
                .with_subject(principal)
        }
        I::Revoke { principal, .. } => by_admin("identity revoke").with_subject(principal),
        I::PutSshKey { .. }
        | I::DeleteSshKey { .. }
        | I::Invite { .. }
        | I::DeletePassword { .. }
        | I::UnbindSso { .. }
        | I::Vouch { .. } => dispatch::misrouted(),
    }
}

/// Returns the metadata of a command that records a read of customer data in the audit log.
fn data_access_metadata(command: &OperationsCommand) -> CommandMetadata<'_> {
    let (name, since, contact) = match command {
        OperationsCommand::Read { contact, customer, .. } => {
            let name = match contact {
                Some(_) if *customer => "customer show",
                Some(_) => "contact show",
                None => "report contacts",
            };
            (name, level::AUDIT_CHAIN, contact)
        }
        OperationsCommand::Access { kind, contact, .. } => {
            let name = match (kind, contact) {
                (AccessKind::Record, _) => "contact show",
                (AccessKind::Customer, _) => "customer show",
                (AccessKind::Search, _) => "report contacts",
                (AccessKind::Export, Some(_)) => "customer export",
                (AccessKind::Export, None) => "contact export",
                (AccessKind::Recording, _) => "recording download",
                (AccessKind::Transcript, Some(_)) => "recording transcript",
                (AccessKind::Transcript, None) => "recording search",
                (AccessKind::LookupSecret, _) => "webhook lookup-secret",
            };
            let is_secret = *kind == AccessKind::LookupSecret;
            (name, if is_secret { level::CALL_PRIVACY } else { level::ACCESS_AUDIT }, contact)
        }
        OperationsCommand::Elevate { .. }
        | OperationsCommand::StepDown { .. }
        | OperationsCommand::RaiseAlarm { .. }
        | OperationsCommand::ClearAlarm { .. }
        | OperationsCommand::AcknowledgeAlarm { .. }
        | OperationsCommand::ShelveAlarm { .. }
        | OperationsCommand::BackupVerified { .. }
        | OperationsCommand::SignIn { .. }
        | OperationsCommand::SignOut { .. }
        | OperationsCommand::SetPassword { .. } => dispatch::misrouted(),
    };
    own_account_metadata(name, since)
        .nodes_only("nodes tell who reads what")
        .with_subject(contact.as_ref().map_or(Subject::Centre, Subject::Contact))
}

//! Configuration commands.
//!
//! `expected` is the revision that a change replaces. 0 means that the object must not exist yet,
//! and `None` skips the check.

use alloc::vec::Vec;

use super::Put;
use crate::config::webhook::WebhookConfig;
use crate::config::webhook::WebhookProgress;
use crate::config::webhook::WebhookSecret;
use crate::config::{
    AgentConfig, Assignment, Calendar, CallbackRules, CodeConfig, CodeList, Phone, Provider,
    QueueConfig, RecordingRules, Retention, ScreenPopRules, Settings,
};
use crate::features::ivr::FlowId;
use crate::features::scripts::ScriptId;
use crate::ids::{
    AgentId, CalendarId, ChoiceId, PrincipalId, QueueId, Revision, SiteId, SkillId, TeamId,
    WebhookId,
};
use crate::roles::Roles;
use crate::scope::Scope;
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::timetable::Rules;

/// A command that changes configuration.
#[derive(Clone, Debug, PartialEq)]
pub enum ConfigCommand {
    /// Creates or updates a configuration object, such as a queue or agent, setting all its fields.
    Put(Put),
    /// Creates or updates a queue. Settings that have their own commands, such as recording and
    /// callback retries, are left unchanged.
    PutQueue {
        /// The queue's configuration, including its id.
        config: QueueConfig,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes a queue, first moving its contacts to `successor` if one is given. Without a
    /// successor, the command is rejected if the queue is in use, and the error names an object
    /// that refers to the queue.
    DeleteQueue {
        /// The queue to delete.
        queue: QueueId,
        /// The queue that takes over the deleted queue's contacts.
        successor: Option<QueueId>,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Closes a queue immediately, until a given time.
    CloseQueue {
        /// The queue to close.
        queue: QueueId,
        /// Time at which the queue reopens automatically.
        until: LogTime,
        /// Whether to reject the contacts that are already waiting in the queue, as well as new
        /// arrivals.
        flush: bool,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Reopens a closed queue early.
    ReopenQueue {
        /// The closed queue to reopen.
        queue: QueueId,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Creates or updates a calendar of opening hours.
    PutCalendar {
        /// The calendar, including its id.
        config: Calendar,
        /// The calendar's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes a calendar that no queue uses.
    DeleteCalendar {
        /// The calendar to delete.
        calendar: CalendarId,
        /// The calendar's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Creates or renames a skill.
    PutSkill {
        /// Id of the new or existing skill.
        skill: SkillId,
        /// The skill's display name.
        name: Label,
        /// The skill's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes an unused skill.
    DeleteSkill {
        /// The skill to delete.
        skill: SkillId,
        /// The skill's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Creates or updates an agent's roster entry. Settings that have their own commands, such as
    /// the phone and teams, are left unchanged.
    PutAgent {
        /// The roster entry, including the agent's id.
        config: AgentConfig,
        /// The expected revision of the agent's roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes an agent who is offline and has no contacts.
    DeleteAgent {
        /// The agent to delete.
        agent: AgentId,
        /// The expected revision of the agent's roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Moves an agent to other queues and optionally another home site, temporarily or permanently.
    MoveAgent {
        /// The agent to reassign to other queues.
        agent: AgentId,
        /// The queues that the agent serves after the move, each with the agent's routing priority.
        queues: Vec<Assignment>,
        /// The agent's new home site, or `None` to keep the current one.
        home_site: Option<SiteId>,
        /// How long the agent's reassignment lasts, or `None` if it is permanent.
        duration: Option<Millis>,
        /// The expected revision of the agent's roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Ends an agent's temporary reassignment early, restoring the queues in the agent's roster
    /// entry.
    EndMove {
        /// The agent whose temporary reassignment ends.
        agent: AgentId,
        /// The expected revision of the agent's roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets a principal's roles.
    PutPrincipal {
        /// The user or machine whose roles are set.
        principal: PrincipalId,
        /// The principal's new roles, which replace all its manually assigned roles.
        roles: Roles,
        /// If the principal is an ingress, the site that carries the media (such as call audio) of
        /// its contacts.
        site: Option<SiteId>,
        /// The principal's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Restricts what a principal may view and manage.
    PutScope {
        /// The user or machine whose scope is set.
        principal: PrincipalId,
        /// The new scope, which restricts what the principal may view and manage.
        scope: Scope,
        /// Expected revision of the principal, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Removes all of a principal's manually assigned roles.
    DeletePrincipal {
        /// The user or machine whose roles are removed.
        principal: PrincipalId,
        /// The principal's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Changes the settings of the centre.
    PutSettings {
        /// The new centre-wide settings, which replace the current ones.
        settings: Settings,
        /// The expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets a queue's retry policy for callbacks.
    PutCallbacks {
        /// The queue whose callback retry policy is set.
        queue: QueueId,
        /// The new retry policy for callbacks: the number of attempts and the pause between them.
        rules: CallbackRules,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Stores the recurrence rules from which the leader computes a calendar's opening hours or the
    /// reporting days. Later setting hours or days that contradict the rules invalidates the rules.
    PutTimetable {
        /// The calendar that the recurrence rules apply to, or `None` for the reporting days.
        of: Option<CalendarId>,
        /// The new recurrence rules for opening hours or reporting days, or `None` to remove them.
        rules: Option<Rules>,
    },
    /// Sets the retention periods of records.
    PutRetention {
        /// The new retention periods for contact records, audit entries and interval statistics.
        keep: Retention,
        /// Expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets the OpenID provider for single sign-on.
    PutProvider {
        /// The new OpenID provider for single sign-on, or `None` to remove the current one.
        provider: Option<Provider>,
        /// Expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets which contact attributes identify a customer, in addition to the built-in `customer`
    /// and `from`.
    PutCustomerAttributes {
        /// The new names of the attributes that identify a customer.
        attributes: Vec<Label>,
        /// Expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets the default phone in an agent's roster entry.
    PutPhone {
        /// The agent whose phone is set.
        agent: AgentId,
        /// The agent's new default phone, or `None` to remove it.
        phone: Option<Phone>,
        /// Expected revision of the roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets an agent's teams.
    PutTeams {
        /// The agent whose teams are set.
        agent: AgentId,
        /// The agent's new teams, which replace the current ones.
        teams: Vec<TeamId>,
        /// Expected revision of the roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Creates or updates a reason or disposition code.
    PutChoice {
        /// The reason or disposition code, including its list and id.
        config: CodeConfig,
        /// The expected revision of the reason or disposition code, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes a reason or disposition code. Records that use its id are unchanged.
    DeleteChoice {
        /// The list that contains the code to delete: reason codes or disposition codes.
        list: CodeList,
        /// The id of the reason or disposition code to delete.
        choice: ChoiceId,
        /// The expected revision of the reason or disposition code, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets which conversations of a queue are recorded.
    PutRecording {
        /// The queue whose call recording policy is set.
        queue: QueueId,
        /// The queue's new call recording policy, or `None` to disable recording.
        rules: Option<RecordingRules>,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets a queue's screen pop and CRM lookup.
    PutCard {
        /// The queue whose screen pop is set.
        queue: QueueId,
        /// The queue's new screen pop and CRM lookup configuration.
        rules: ScreenPopRules,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Creates or updates a webhook. An updated webhook keeps its position in the event stream and
    /// is sent a test event.
    PutWebhook {
        /// The webhook's configuration, including its id.
        config: WebhookConfig,
        /// The secret for signing the webhook's requests, or `None` to keep the current one.
        /// Omitted from the audit log.
        secret: Option<WebhookSecret>,
        /// The webhook's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes a webhook.
    DeleteWebhook {
        /// The webhook to delete.
        webhook: WebhookId,
        /// The webhook's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sends a webhook's rejected events again.
    ReplayWebhook {
        /// The webhook whose events are sent again.
        webhook: WebhookId,
    },
    /// Acquires or renews a gateway's exclusive lease to deliver a webhook's events, and reports
    /// its progress. The lease lasts for
    /// [`WEBHOOK_RESERVED_FOR`](crate::limits::WEBHOOK_RESERVED_FOR). Not audited.
    ReportWebhook {
        /// The webhook whose events the gateway delivers under the lease.
        webhook: WebhookId,
        /// The holder of the webhook's delivery lease: the gateway's name, with a number that is
        /// unique to each run of the gateway process.
        sender: Label,
        /// The gateway's progress in delivering the webhook's events, or `None` when it first
        /// acquires the lease.
        progress: Option<WebhookProgress>,
    },
    /// Deletes an agent script. Contacts that have started it keep it.
    DeleteScript {
        /// The script to delete.
        script: ScriptId,
        /// The script's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes an IVR flow. Callers who are in it complete it.
    DeleteFlow {
        /// The flow to delete.
        flow: FlowId,
        /// The flow's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
}

/// A pattern that matches the variants of [`ConfigCommand`] that features handle.
macro_rules! feature_config_command {
    () => {
        ConfigCommand::PutWebhook { .. }
            | ConfigCommand::DeleteWebhook { .. }
            | ConfigCommand::ReportWebhook { .. }
            | ConfigCommand::ReplayWebhook { .. }
            | ConfigCommand::DeleteScript { .. }
            | ConfigCommand::DeleteFlow { .. }
    };
}
pub(crate) use feature_config_command;

//! Configuration commands.
//!
//! `expected` is the revision that a change replaces. 0 means that the object must not exist yet,
//! and `None` skips the check.

use alloc::vec::Vec;

use super::Put;
use crate::config::{
    AgentConfig, Assignment, Calendar, CallbackRules, CodeConfig, CodeList, Phone, Provider,
    QueueConfig, RecordingRules, Retention, ScreenPopRules, Settings,
};
use crate::ids::{
    AgentId, CalendarId, ChoiceId, PrincipalId, QueueId, Revision, SiteId, SkillId, TeamId,
    WebhookId,
};
use crate::roles::Roles;
use crate::scope::Scope;
use crate::text::Label;
use crate::time::{LogTime, Millis};
use crate::timetable::Rules;
use crate::webhook::{WebhookConfig, WebhookProgress, WebhookSecret};

/// A command that changes configuration.
#[derive(Clone, Debug, PartialEq)]
pub enum ConfigCommand {
    /// Creates or updates an object with all its fields.
    Put(Put),
    /// Creates or updates a queue. Settings that have their own commands are left unchanged.
    PutQueue {
        /// The queue's configuration, including its id.
        config: QueueConfig,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Deletes a queue. With a successor, its contacts move there first. Without one, deleting a
    /// queue that is in use is rejected, naming an object that refers to it.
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
        /// The queue to open.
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
        /// The display name.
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
    /// Creates or updates an agent. Settings that have their own commands are left unchanged.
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
        /// The agent to move.
        agent: AgentId,
        /// The queues to serve.
        queues: Vec<Assignment>,
        /// The new home site, or `None` to keep the current one.
        home_site: Option<SiteId>,
        /// Duration of the move, or `None` for a permanent move.
        duration: Option<Millis>,
        /// The expected revision of the agent's roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Ends a temporary move early.
    EndMove {
        /// The agent who returns to the roster's queues.
        agent: AgentId,
        /// The expected revision of the agent's roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets a principal's roles.
    PutPrincipal {
        /// The user or machine whose roles are set.
        principal: PrincipalId,
        /// The complete new set of roles.
        roles: Roles,
        /// For an ingress, the site of its media.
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
        /// The complete new settings.
        settings: Settings,
        /// The expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets a queue's callback rules.
    PutCallbacks {
        /// The queue whose callback rules are set.
        queue: QueueId,
        /// The new callback rules.
        rules: CallbackRules,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Stores the recurrence rules from which opening hours or reporting days are computed.
    /// Changing the hours or days directly invalidates the recurrence rules.
    PutTimetable {
        /// The calendar that the recurrence rules apply to, or `None` for the reporting days.
        of: Option<CalendarId>,
        /// The new recurrence rules, or `None` to remove them.
        rules: Option<Rules>,
    },
    /// Sets the retention periods of records.
    PutRetention {
        /// The new retention periods.
        keep: Retention,
        /// Expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets the OpenID provider for single sign-on.
    PutProvider {
        /// The new provider, or `None` to remove it.
        provider: Option<Provider>,
        /// Expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets the attributes that identify a customer, in addition to `customer` and `from`.
    PutCustomerAttributes {
        /// The new names of the attributes that identify a customer.
        attributes: Vec<Label>,
        /// Expected revision of the settings, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets an agent's roster phone.
    PutPhone {
        /// The agent whose phone is set.
        agent: AgentId,
        /// The new phone, or `None` to remove it.
        phone: Option<Phone>,
        /// Expected revision of the roster entry, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets an agent's teams.
    PutTeams {
        /// The agent whose teams are set.
        agent: AgentId,
        /// The complete new list of teams.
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
        /// The queue whose recording rules are set.
        queue: QueueId,
        /// The new recording rules, or `None` to disable recording.
        rules: Option<RecordingRules>,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Sets a queue's screen pop and CRM lookup.
    PutCard {
        /// The queue whose screen pop is set.
        queue: QueueId,
        /// The new screen pop and CRM lookup rules.
        rules: ScreenPopRules,
        /// The queue's expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Creates or updates a webhook. An updated webhook keeps its cursor and gets a test event.
    PutWebhook {
        /// The webhook's configuration, including its id.
        config: WebhookConfig,
        /// The signing secret, or `None` to keep the current one. Omitted from the audit log.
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
    /// Takes or renews a gateway's exclusive lease on a webhook's delivery for
    /// [`WEBHOOK_RESERVED_FOR`](crate::limits::WEBHOOK_RESERVED_FOR). Not audited.
    ReportWebhook {
        /// The webhook whose delivery is leased.
        webhook: WebhookId,
        /// The gateway's name, with a number that is unique to each run of the gateway process.
        sender: Label,
        /// The delivery progress, or `None` when first taking the lease.
        progress: Option<WebhookProgress>,
    },
}

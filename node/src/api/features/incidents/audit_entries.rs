//! Reads recorded incidents, their notes and the changes around them from the audit log.

use std::sync::Arc;

use acd::codec::audit_record_to_stored;
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, OperationsCommand,
    Subject,
};
use acd::config::Assignment;
use acd::features::incidents::{IncidentCommand, is_outage};
use acd::ids::{AgentId, AlarmId, PrincipalId};
use acd::record::{AuditRecord, Record};
use acd::text::Label;
use acd::time::LogTime;
use proto::api::v1 as api;
use proto::stored::v1::{Incident, IncidentAnalysis, IncidentSubject};
use storage::StorageError;
use storage::records::{LoggedRecord, PAGE_MAX, RecordStore, SearchKey};

use crate::api::reads::service::pagination::{Page, PageRequest, read_page};
use crate::replica::ReplicaState;

/// How long before an incident a change is still listed.
pub(super) const CHANGES_LOOKBACK_MS: u64 = 30 * 60_000;
/// Maximum time between two commands of one batch.
const BATCH_GAP_MS: u64 = 2_000;
/// Maximum number of actions listed for an incident.
const ACTIONS_MAX: usize = 100;
/// Maximum number of pages read for an incident's actions. Each scans up to 10,000 audit entries.
const ACTION_PAGES_MAX: usize = 5;
/// Maximum number of notes listed for an incident. They take up to 1 MB.
const NOTES_MAX: usize = 500;

/// How a change could have lowered the service level of an incident's queues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ChangeEffect {
    RemovesAgents,
    ReconfiguresQueue,
}

/// The applied commands of one action of an operator.
pub(super) struct Action {
    pub at_ms: u64,
    pub change: api::IncidentChange,
    pub effect: Option<ChangeEffect>,
    /// The first half of the request id, which the commands of one action share.
    id: Option<u64>,
    /// The principal and the reason, if one was given.
    purpose: Option<(PrincipalId, Label)>,
    /// The time of the last command.
    last_ms: u64,
}

impl Action {
    /// Returns whether `next` belongs to this action. The commands of `quorumcall apply` have
    /// unrelated request ids, but follow each other closely with the same reason.
    fn includes(&self, next: &Self) -> bool {
        let is_batch = self.purpose.is_some()
            && self.purpose == next.purpose
            && self.change.is_alarm_response == next.change.is_alarm_response
            && next.at_ms.abs_diff(self.last_ms) <= BATCH_GAP_MS;
        is_batch || self.id.is_some() && self.id == next.id
    }
}

#[cfg(test)]
impl Action {
    pub(super) fn with_effect(at_ms: u64, index: u64, effect: ChangeEffect) -> Self {
        let entry = Some(api::AuditEntry { index, ..Default::default() });
        let change = api::IncidentChange { entry, ..Default::default() };
        Self { at_ms, change, effect: Some(effect), id: None, purpose: None, last_ms: at_ms }
    }
}

/// Searches the audit log on disk and in memory. All methods block.
pub(super) struct AuditReader<'a> {
    records: &'a RecordStore,
    state: &'a ReplicaState,
    recent: Vec<Arc<LoggedRecord>>,
}

impl<'a> AuditReader<'a> {
    pub(super) fn new(records: &'a RecordStore, state: &'a ReplicaState) -> Self {
        Self { records, state, recent: state.recent_records() }
    }

    /// Returns a page of the applied incident commands that `pick` selects, newest first.
    fn newest<T>(
        &self,
        (by, from_ms): (SearchKey, u64),
        limit: usize,
        after: Option<String>,
        pick: impl Fn(&AuditRecord, &IncidentCommand) -> Option<T>,
    ) -> Result<Page<T>, StorageError> {
        let (from, to) = (LogTime(from_ms), LogTime(u64::MAX));
        let request = PageRequest { by, from, to, limit, after, newest_first: true };
        read_page(self.records, &self.recent, request, |logged| {
            let entry = applied(logged)?;
            let Command::Incident(command) = &entry.command else { return None };
            pick(entry, command)
        })
    }

    /// Returns a page of the incidents recorded since `from_ms`, latest record first.
    pub(super) fn incidents(
        &self,
        from_ms: u64,
        limit: usize,
        after: Option<String>,
        is_wanted: impl Fn(&Incident) -> bool,
    ) -> Result<Page<Incident>, StorageError> {
        self.newest((SearchKey::Incidents, from_ms), limit, after, |_, command| match command {
            IncidentCommand::Record { incident, .. } if is_wanted(incident) => {
                Some(as_recorded(incident))
            }
            _ => None,
        })
    }

    /// Returns the latest record of an incident.
    pub(super) fn incident(
        &self,
        id: u64,
    ) -> Result<Option<(Incident, IncidentAnalysis)>, StorageError> {
        let page = self.newest((SearchKey::Incident(id), 0), 1, None, |_, command| match command {
            IncidentCommand::Record { incident, analysis } if incident.id == id => {
                Some((as_recorded(incident), (**analysis).clone()))
            }
            _ => None,
        });
        Ok(page?.0.pop())
    }

    /// Returns an incident's latest notes, oldest first, and whether there are earlier ones.
    pub(super) fn notes(&self, id: u64) -> Result<(Vec<api::IncidentNote>, bool), StorageError> {
        let pick = |entry: &AuditRecord, command: &IncidentCommand| match command {
            IncidentCommand::Note { incident, text } if *incident == id => {
                let (author, text) = (entry.principal.to_string(), text.as_str().to_owned());
                Some(api::IncidentNote { at_ms: entry.at.0, author, text })
            }
            _ => None,
        };
        let (mut notes, _) =
            self.newest((SearchKey::IncidentNotes(id), 0), NOTES_MAX + 1, None, pick)?;
        let has_more = notes.len() > NOTES_MAX;
        notes.truncate(NOTES_MAX);
        notes.reverse();
        Ok((notes, has_more))
    }

    /// Returns the actions shortly before and during an incident, oldest first, and whether there
    /// may be more.
    pub(super) fn actions(&self, incident: &Incident) -> Result<(Vec<Action>, bool), StorageError> {
        let from = LogTime(incident.started_ms.saturating_sub(CHANGES_LOOKBACK_MS));
        let to = LogTime(incident.ended_ms.map_or(u64::MAX, |ended_ms| ended_ms.saturating_add(1)));
        let (mut actions, mut after) = (Vec::<Action>::new(), None);
        for _ in 0..ACTION_PAGES_MAX {
            let (by, limit) = (SearchKey::Audit, PAGE_MAX);
            let request = PageRequest { by, from, to, limit, after, newest_first: false };
            let pick = |logged: &LoggedRecord| self.action(incident, logged);
            let (commands, next) = read_page(self.records, &self.recent, request, pick)?;
            for new in commands {
                let same = actions.iter().rposition(|old| old.includes(&new));
                match same {
                    Some(at) => {
                        actions[at].change.commands += 1;
                        actions[at].last_ms = new.at_ms;
                        actions[at].effect = actions[at].effect.or(new.effect);
                    }
                    None if actions.len() == ACTIONS_MAX => return Ok((actions, true)),
                    None => actions.push(new),
                }
            }
            after = next;
            if after.is_none() {
                break;
            }
        }
        Ok((actions, after.is_some()))
    }

    /// Converts an audit entry into an action of one command, if it is relevant to `incident`.
    fn action(&self, incident: &Incident, logged: &LoggedRecord) -> Option<Action> {
        let entry = applied(logged)?;
        let is_alarm_response = match &entry.command {
            Command::Duty(
                OperationsCommand::AcknowledgeAlarm { alarm }
                | OperationsCommand::ShelveAlarm { alarm, .. },
            ) if concerns(incident, alarm) => true,
            command if is_operational_change(command) => false,
            _ => return None,
        };
        let record = Some(audit_record_to_stored(entry));
        let stored = api::AuditEntry { index: logged.index, ordinal: logged.ordinal, record };
        Some(Action {
            at_ms: entry.at.0,
            change: api::IncidentChange { entry: Some(stored), commands: 1, is_alarm_response },
            effect: self.effect(&incident.queues, entry),
            id: entry.request.map(|request| (request.id.0 >> 64) as u64),
            purpose: entry.reason.clone().map(|reason| (entry.principal.clone(), reason)),
            last_ms: entry.at.0,
        })
    }

    fn effect(&self, queues: &[IncidentSubject], entry: &AuditRecord) -> Option<ChangeEffect> {
        let is_affected = |id: &str| queues.iter().any(|queue| queue.id == id);
        let serves =
            |assigned: &[Assignment]| assigned.iter().any(|it| is_affected(it.queue.as_str()));
        let is_rostered = |agent: &AgentId| {
            let view = self.state.view();
            view.centre().agent(agent).is_some_and(|agent| serves(&agent.config.to_config().queues))
        };
        let served_before = matches!(
            entry.inverse.as_deref(),
            Some(Command::Config(ConfigCommand::MoveAgent { queues, .. })) if serves(queues)
        );
        let removes_agent = match &entry.command {
            Command::Config(ConfigCommand::MoveAgent { agent, queues, .. }) => {
                !serves(queues) && (served_before || is_rostered(agent))
            }
            Command::Config(ConfigCommand::EndMove { agent, .. }) => {
                served_before && !is_rostered(agent)
            }
            Command::Agent(
                AgentCommand::SetNotReady { agent, .. } | AgentCommand::ForceLogOut { agent },
            ) => is_rostered(agent),
            _ => false,
        };
        match entry.command.metadata().subject {
            Subject::Queue(queue) if is_affected(queue.as_str()) => {
                Some(ChangeEffect::ReconfiguresQueue)
            }
            _ => removes_agent.then_some(ChangeEffect::RemovesAgents),
        }
    }
}

fn applied(logged: &LoggedRecord) -> Option<&AuditRecord> {
    match &logged.record {
        Record::Audit(entry) if entry.refused.is_none() => Some(entry),
        _ => None,
    }
}

fn as_recorded(incident: &Incident) -> Incident {
    Incident { recorded: true, ..incident.clone() }
}

/// Returns whether an alarm belongs to an incident: it names one of the incident's sites or queues,
/// or a node during an outage.
fn concerns(incident: &Incident, alarm: &AlarmId) -> bool {
    let Some((kind, subject)) = alarm.as_str().split_once(':') else { return false };
    let subjects = if kind.starts_with("queue-") { &incident.queues } else { &incident.sites };
    subjects.iter().any(|it| it.id == subject) || is_outage(incident) && kind.starts_with("node-")
}

/// Returns whether a command can affect routing or the cluster's availability, unlike sign-ins,
/// reads, credentials and backups.
fn is_operational_change(command: &Command) -> bool {
    use ClusterCommand::{EndIsland, RaiseVersion, Recovered, TransferLeader};
    use ConfigCommand::{DeleteWebhook, PutWebhook, ReplayWebhook};
    use acd::command::DrillCommand::{Record, SkipScheduled};
    match command {
        Command::Config(PutWebhook { .. } | DeleteWebhook { .. } | ReplayWebhook { .. }) => false,
        Command::Drill(Record { .. } | SkipScheduled { .. }) => false,
        Command::Config(_)
        | Command::Site(_)
        | Command::Agent(_)
        | Command::Drill(_)
        | Command::Contact(ContactCommand::Move { .. } | ContactCommand::Remove { .. })
        | Command::Cluster(
            EndIsland { .. } | RaiseVersion { .. } | Recovered { .. } | TransferLeader { .. },
        ) => true,
        _ => false,
    }
}

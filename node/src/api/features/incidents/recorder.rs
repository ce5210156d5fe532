//! The leader's task that reports breaches and ingress outages, and writes settled incidents to the
//! audit log.
//!
//! The task keeps no state, so a new leader continues where the last one stopped.

use std::time::Duration;

use acd::command::Submission;
use acd::features::incidents::IncidentCommand;
use acd::features::service_health::{ServiceKind, ServiceState};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::stored::v1::Incident;

use super::analysis::analyse;
use super::audit_entries::AuditReader;
use crate::node::{NORMAL_LAG_MAX, Node, Role};
use crate::peers::service_reports::ProcessReport;
use crate::submit::Answer;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Delay after a failed command. A rejected record still adds an audit entry.
const RETRY_DELAY: Duration = Duration::from_secs(10);

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    loop {
        RT::sleep(CHECK_INTERVAL).await;
        for command in due_commands(&node).await {
            let submission = Submission::new(node.principal().clone(), command.into());
            let answer = node.router().call_local(&submission).await;
            if !matches!(answer, Answer::Committed { .. }) {
                tracing::warn!(?answer, "failed to commit an incident update");
                RT::sleep(RETRY_DELAY).await;
                break;
            }
        }
    }
}

async fn due_commands<RT: AsyncRuntime>(node: &Node<RT>) -> Vec<IncidentCommand> {
    let freshness = node.freshness();
    if freshness.role != Role::Leader || freshness.lag > NORMAL_LAG_MAX || !node.is_serving() {
        return Vec::new();
    }
    let now = node.now();
    let heartbeats = node.own_vitals().service_reports.current();
    let (updates, settled) = {
        let view = node.state().view();
        let centre = view.centre();
        if !centre.tracks_incidents() {
            return Vec::new();
        }
        let mut updates = centre.due_ingress_commands(now, &|site, principal, after| {
            let age_max = Duration::from_millis(now.since(after).0);
            pbx_connected_since(heartbeats.get(&(site.clone(), principal.clone()))?, age_max)
        });
        updates.extend(centre.due_breach_commands(now));
        (updates, centre.settled_incident(now).cloned())
    };
    match settled {
        // An update may reopen the settled incident, so updates go first.
        Some(incident) if updates.is_empty() => {
            let node = node.clone();
            let record = RT::spawn_blocking(move || record_command(&node, incident));
            match record.await {
                Ok(Some(command)) => vec![command],
                // The audit log is unreadable, or the node is shutting down.
                _ => {
                    RT::sleep(RETRY_DELAY).await;
                    Vec::new()
                }
            }
        }
        _ => updates,
    }
}

/// Returns since when a connector has been connected to its PBX, according to the heartbeats that
/// are younger than `age_max`. A connector counts only once it has reported its backlog of rejected
/// callers, which it would lose by stopping.
fn pbx_connected_since(processes: &[ProcessReport], age_max: Duration) -> Option<LogTime> {
    let recent = processes.iter().filter(|process| process.age < age_max);
    let services = recent.flat_map(|process| process.services.iter());
    let services = services.filter(|it| it.backlog == Some(0)).map(|it| &it.health);
    let pbxs =
        services.filter(|it| it.kind == ServiceKind::Pbx && it.state == ServiceState::Healthy);
    pbxs.map(|pbx| pbx.since).max()
}

/// Builds the command that records an incident, or returns `None` if its changes cannot be read.
/// Blocks.
fn record_command<RT: AsyncRuntime>(
    node: &Node<RT>,
    incident: Incident,
) -> Option<IncidentCommand> {
    let actions = AuditReader::new(node.records(), node.state()).actions(&incident);
    let warn = |error: &_| {
        tracing::warn!(%error, incident = incident.id, "failed to read an incident's changes");
    };
    let (actions, _) = actions.inspect_err(warn).ok()?;
    let analysis = analyse(&incident, &actions, node.dashboard_snapshots(), node.now().0);
    Some(IncidentCommand::Record { incident: Box::new(incident), analysis: Box::new(analysis) })
}

#[cfg(test)]
mod tests {
    use acd::features::service_health::{ServiceHealth, ServiceName};

    use super::*;
    use crate::peers::service_reports::ReportedService;

    fn connector(since_ms: u64, backlog: u64) -> ProcessReport {
        let (name, since) = (ServiceName::new("kyiv").unwrap(), LogTime(since_ms));
        let health = ServiceHealth::new(ServiceKind::Pbx, name, ServiceState::Healthy, since);
        let services =
            [ReportedService { health, last_error: None, backlog: Some(backlog) }].into();
        ProcessReport {
            age: Duration::ZERO,
            known_for: Duration::ZERO,
            has_stopped: false,
            services,
            origins: Default::default(),
        }
    }

    #[test]
    fn outage_is_unknown_until_its_callers_are_reported() {
        let since = |processes: &[ProcessReport]| pbx_connected_since(processes, Duration::MAX);
        assert_eq!(since(&[connector(1, 3)]), None);
        assert_eq!(since(&[connector(1, 0)]), Some(LogTime(1)));
        assert_eq!(since(&[connector(1, 3), connector(9, 0)]), Some(LogTime(9)), "restarted");
    }
}

//! Raises the problems of the automatic backups as alarms, and keeps a reachable uploader assigned.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::features::backups::BackupCommand;
use acd::ids::{AlarmId, NodeId};
use openraft_rt::AsyncRuntime;

use super::rules::{NodeFacts, WantedAlarm};
use crate::leader::tasks::LeaderTasks;
use crate::submit::Answer;

/// How long the uploader may be unreachable. It outlasts a restart, and leaves its successor time to
/// update the off-site list of erasures within a minute.
const UPLOADER_TIMEOUT: Duration = Duration::from_secs(15);

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    pub(super) fn backup_alarms(&self) -> BTreeMap<AlarmId, WantedAlarm> {
        let view = self.state.view();
        let problems = view.centre().backup_problems(view.centre().now());
        let alarms = problems.into_iter().filter(|it| it.is_alarm).filter_map(|it| {
            let id = match it.subject.as_str() {
                "" => it.kind.to_owned(),
                subject => format!("{}:{subject}", it.kind),
            };
            Some((AlarmId::new(&id).ok()?, WantedAlarm::new(it.text, false)?))
        });
        alarms.collect()
    }

    pub(super) async fn assign_backup_uploader(&self, nodes: &[NodeFacts]) {
        let is_reachable = |node: NodeId| {
            nodes.iter().any(|it| it.node == node.0 && it.unreachable_for < UPLOADER_TIMEOUT)
        };
        let successor = {
            let view = self.state.view();
            let chosen = view.centre().choose_backup_uploader(is_reachable);
            chosen.filter(|node| view.centre().backup_uploader() != Some(*node))
        };
        let Some(node) = successor else { return };
        match self.submit_as_leader(BackupCommand::AssignUploader { node }).await {
            Answer::Committed { .. } => tracing::info!(node = node.0, "backup uploader assigned"),
            // The next check retries.
            answer => {
                tracing::warn!(node = node.0, ?answer, "failed to assign the backup uploader")
            }
        }
    }
}

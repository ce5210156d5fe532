//! Replicates a location's report whenever it differs from the state.

use std::sync::Arc;
use std::time::Duration;

use acd::command::Submission;
use acd::features::backups::BackupCommand;
use acd::ids::Revision;
use acd::text::Label;
use futures::future::BoxFuture;
use openraft_rt::AsyncRuntime;
use tokio::time::sleep;

use super::POLL_INTERVAL;
use super::location::Location;
use crate::node::Node;
use crate::submit::Answer;

/// The pause after a failed report.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// Runs until the future is dropped.
pub(super) async fn run(location: &Arc<Location>) {
    let node = &location.scheduler.node;
    loop {
        let mut pause = POLL_INTERVAL;
        if location.scheduler.is_current()
            && let Some(command) = due_report(location).await
        {
            let answer = submit(node, command).await;
            if !matches!(answer, Answer::Committed { .. }) {
                tracing::warn!(?answer, location = location.name(), "failed to report on backups");
                pause = RETRY_DELAY;
            }
        }
        sleep(pause).await;
    }
}

/// Submits a command as this node. Generic and boxed, so that rustc can prove it `Send`.
pub(super) fn submit<RT: AsyncRuntime>(
    node: &Node<RT>,
    command: BackupCommand,
) -> BoxFuture<'_, Answer> {
    let submission = Submission::new(node.principal().clone(), command.into());
    Box::pin(async move { node.call(&submission).await })
}

async fn due_report(location: &Location) -> Option<BackupCommand> {
    let scheduler = location.scheduler.clone();
    let (node, report) = (scheduler.id(), Box::new(location.report().clone()));
    if let Some(off_site) = &location.off_site {
        let stored = scheduler.read(|centre| {
            let mut all =
                centre.former_backup_destinations().iter().chain(centre.off_site_backups());
            all.find(|it| it.revision == off_site.revision).map(|it| it.report.clone())
        })?;
        let revision = Revision(off_site.revision);
        let is_due = stored.unwrap_or_default() != *report;
        return is_due.then_some(BackupCommand::ReportOffSite { revision, report });
    }
    let has_key = scheduler.has_key();
    let is_due = scheduler.read(|centre| {
        let stored = centre.node_backups(node).map(|it| (it.has_key, it.report.as_ref()));
        centre.node(node).is_some() && stored != Some((has_key, Some(&*report)))
    });
    if !is_due {
        return None;
    }
    let load = move || Label::new(&scheduler.backup_keys().ok()?.recovery.fingerprint()).ok();
    let fingerprint = tokio::task::spawn_blocking(load).await.ok()?;
    Some(BackupCommand::ReportLocal { node, fingerprint, report })
}

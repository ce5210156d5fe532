//! Builds the status of the automatic backups.

use std::time::Duration;

use acd::Centre;
use acd::features::backups::OffSiteBackups;
use acd::level;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;

use crate::node::Node;

/// The time without a response to probes after which no backup is expected from a node.
const UNREACHABLE_AFTER: Duration = Duration::from_secs(10);

fn without_secret(off_site: &OffSiteBackups) -> OffSiteBackups {
    OffSiteBackups { sealed_secret: None, ..off_site.clone() }
}

/// Returns the status, without its freshness.
pub(super) fn status(centre: &Centre, with_history: bool) -> api::BackupStatus {
    if centre.version() < level::AUTOMATIC_BACKUPS {
        return api::BackupStatus::default();
    }
    let nodes = centre.members().map(|(node, site)| api::NodeBackupStatus {
        node: node.id.0,
        site: site.to_string(),
        is_inactive: !centre.expects_backups_from(node),
        backups: centre.node_backups(node.id).cloned(),
    });
    let off_site = centre.off_site_backups();
    let (history, checks) = if with_history { centre.backup_history() } else { Default::default() };
    api::BackupStatus {
        freshness: None,
        is_enabled: true,
        nodes: nodes.collect(),
        off_site: off_site.map(without_secret),
        former: centre.former_backup_destinations().iter().map(without_secret).collect(),
        has_secret: off_site.is_some_and(|it| it.sealed_secret.is_some()),
        uploader: centre.backup_uploader().map(|node| node.0),
        key: centre.recovery_key().cloned(),
        problems: problems(centre),
        history: history.to_vec(),
        checks: checks.to_vec(),
        expire_by_ms: centre.backups_expire_by(centre.now()).map(|time| time.0),
    }
}

/// Marks the nodes that are down as inactive. The state knows only of whole sites.
pub(super) fn mark_unreachable_nodes<RT: AsyncRuntime>(
    status: &mut api::BackupStatus,
    node: &Node<RT>,
) {
    let readings = node.peer_probes().aged_readings();
    for peer in status.nodes.iter_mut().filter(|it| it.node != node.number()) {
        peer.is_inactive |=
            readings.get(&peer.node).is_none_or(|(_, age)| *age > UNREACHABLE_AFTER);
    }
}

/// Returns the current problems of the backups.
pub(crate) fn problems(centre: &Centre) -> Vec<api::BackupProblem> {
    let problems = centre.backup_problems(centre.now()).into_iter().map(|it| api::BackupProblem {
        kind: it.kind.to_owned(),
        subject: it.subject,
        text: it.text,
        is_alarm: it.is_alarm,
    });
    problems.collect()
}

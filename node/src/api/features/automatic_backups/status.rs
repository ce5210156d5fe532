//! Builds the status of the automatic backups.

use acd::Centre;
use acd::features::backups::OffSiteBackups;
use acd::level;
use proto::api::v1 as api;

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
        off_site: off_site.map(|it| OffSiteBackups { sealed_secret: None, ..it.clone() }),
        has_secret: off_site.is_some_and(|it| it.sealed_secret.is_some()),
        uploader: centre.backup_uploader().map(|node| node.0),
        key: centre.recovery_key().cloned(),
        problems: problems(centre),
        history: history.to_vec(),
        checks: checks.to_vec(),
        expire_by_ms: centre.backups_expire_by(centre.now()).map(|time| time.0),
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

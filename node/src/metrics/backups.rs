//! Backup metrics.

use std::fmt;
use std::path::Path;

use acd::features::backups::BackupReport;
use acd::ids::NodeId;
use monitoring::MetricsWriter;

use crate::backup::{LAST_BACKUP, LAST_RESTORE_CHECK};
use crate::environment::RealDisk;
use crate::node::Node;
use crate::runtime::TokioRuntime;

pub(super) fn write(
    page: &mut MetricsWriter<'_>,
    node: &Node<TokioRuntime>,
    data: &Path,
) -> fmt::Result {
    let (own, off_site) = {
        let view = node.state().view();
        let centre = view.centre();
        let own = centre.node_backups(NodeId(node.number())).and_then(|it| it.report.clone());
        let off_site = centre.off_site_backups().map(|it| it.report.clone().unwrap_or_default());
        (own.unwrap_or_default(), off_site)
    };
    let newest_ms = |report: &BackupReport| report.newest.map_or(0, |it| it.taken_ms);
    let checked_ms = own.check.as_ref().filter(|it| it.error.is_none()).map(|it| it.at_ms);
    let disk = RealDisk::new(data);
    let manual_ms = LAST_BACKUP.load(&disk).unwrap_or(0);
    page.write_gauge(
        "quorumcall_backup_last_timestamp_seconds",
        "Unix time of this node's last verified backup, automatic or manual; 0 if none. The \
         maximum over all nodes is the cluster's last backup.",
        Some(manual_ms.max(newest_ms(&own)) / 1_000),
    )?;
    page.write_gauge(
        "quorumcall_backup_manual_last_timestamp_seconds",
        "Unix time of the last `snapshot save` that was verified through this node, or sent by it \
         before feature level 5; 0 if none.",
        Some(manual_ms / 1_000),
    )?;
    page.write_gauge(
        "quorumcall_backup_off_site_last_timestamp_seconds",
        "Unix time of the last automatic off-site backup; 0 if none. Absent without a destination.",
        off_site.map(|report| newest_ms(&report) / 1_000),
    )?;
    page.write_gauge(
        "quorumcall_restore_check_last_timestamp_seconds",
        "Unix time of the last successful restore check that this node ran or recorded; 0 if none.",
        Some(LAST_RESTORE_CHECK.load(&disk).max(checked_ms).unwrap_or(0) / 1_000),
    )
}

//! The copies of data outside the replicated log: recordings and backups.

use cli::{ErrorCode, Failure};
use client::Client;
use client::backups::{BackupLocation, BackupOverview};
use i18n::tr;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::{duty_command, restore_command};

use super::services::ServiceRow;
use crate::components::theme::Tone;

/// How far back the audit log is searched for backups.
const LOOKBACK_DAYS: u64 = 31;
const PAGE_SIZE: u32 = 1_000;
const PAGES_MAX: usize = 10;
const RECORDINGS: &str = "recordings";
const BACKUP: &str = "backup";
const RESTORE_CHECK: &str = "restore-check";
const OFF_SITE: &str = "off-site";

/// The evidence of recordings and backups. An error says why a part could not be read.
#[derive(Debug)]
pub(crate) struct DataCopies {
    /// The nodes, with the data that only they have.
    pub nodes: Result<Vec<api::NodeStatus>, String>,
    /// The recent audit entries about continuity, oldest first.
    pub audit: Result<Vec<stored::AuditRecord>, String>,
    /// The automatic backups. Empty below their feature level.
    pub automatic: Result<Box<api::BackupStatus>, String>,
}

impl DataCopies {
    pub(crate) async fn read(client: &Client, now_ms: u64) -> Self {
        let nodes = match client.ask(api::GetClusterRequest::default()).await {
            Ok(response) => Ok(response.cluster.unwrap_or_default().nodes),
            Err(error) => Err(Failure::from(error).why),
        };
        let status = client.ask(api::GetBackupStatusRequest::default()).await;
        let automatic = match status.map_err(Failure::from) {
            // The only rejection is `needs-upgrade`.
            Err(Failure { code: ErrorCode::Refused, .. }) => Ok(api::BackupStatus::default()),
            status => status.map_err(|failure| failure.why),
        };
        Self { nodes, audit: read_audit(client, now_ms).await, automatic: automatic.map(Box::new) }
    }

    /// Returns the rows to show until the first read has finished.
    pub(super) fn loading_rows() -> Vec<ServiceRow> {
        let row =
            |kind| ServiceRow::new("", kind, "").with_state(Tone::Dim, tr!("console-loading"));
        [RECORDINGS, BACKUP, RESTORE_CHECK].map(row).into()
    }

    pub(super) fn rows(&self) -> Vec<ServiceRow> {
        let unknown = |kind, why: &String| ServiceRow {
            last_error: why.clone(),
            ..ServiceRow::new("", kind, "")
        };
        let mut rows = match &self.nodes {
            Ok(nodes) => recording_rows(nodes),
            Err(why) => vec![unknown(RECORDINGS, why)],
        };
        let manual = match &self.audit {
            Ok(records) => backup_rows(records),
            Err(why) => [BACKUP, RESTORE_CHECK].map(|kind| unknown(kind, why)),
        };
        match &self.automatic {
            Ok(status) if status.is_enabled => {
                rows.extend(automatic_rows(&(&**status).into()));
                // Manual backups are optional beside automatic ones.
                rows.extend(manual.into_iter().filter(|row| row.since_ms.is_some()));
            }
            Ok(_) => rows.extend(manual),
            Err(why) => {
                rows.push(ServiceRow { name: OFF_SITE.into(), ..unknown(BACKUP, why) });
                rows.extend(manual);
            }
        }
        rows
    }
}

/// Returns a row for the backups of each location, and one for each restore check.
fn automatic_rows(overview: &BackupOverview) -> Vec<ServiceRow> {
    let rows = |site: &str, name: &str, subject: &str, backups: &BackupLocation| {
        let has_alarm = |kind: &str| {
            let mut alarms = overview.problems.iter().filter(|it| it.is_alarm);
            alarms.any(|it| it.kind == kind && it.subject.as_deref() == Some(subject))
        };
        let (tone, state) = match backups.state {
            "skipped" => (Tone::Warning, tr!("backup-state-skipped")),
            "failed" => (Tone::Warning, tr!("backup-state-failed")),
            _ if has_alarm("backup-missing") || has_alarm("backup-old") => {
                (Tone::Warning, tr!("backup-state-overdue"))
            }
            _ if backups.list_error.is_some() => (Tone::Warning, tr!("backup-state-list-stale")),
            "pending" => (Tone::Dim, tr!("backup-state-pending")),
            _ => (Tone::Good, tr!("console-services-backup-verified")),
        };
        let row = |kind, since_ms, error: Option<&String>| ServiceRow {
            since_ms,
            last_error: error.cloned().unwrap_or_default(),
            ..ServiceRow::new(site, kind, name)
        };
        let error = backups.error.as_ref().or(backups.list_error.as_ref());
        let check = backups.checked_ms.map(|at_ms| {
            let row = row(RESTORE_CHECK, Some(at_ms), backups.check_error.as_ref());
            match backups.check_error {
                Some(_) => row.with_state(Tone::Warning, tr!("console-services-check-failed")),
                None => row.with_state(Tone::Good, tr!("console-services-check-passed")),
            }
        });
        [row(BACKUP, backups.newest_ms, error).with_state(tone, state)].into_iter().chain(check)
    };
    let mut all = Vec::new();
    for it in &overview.nodes {
        let (name, subject) = (format!("{}-{}", it.site, it.node), it.node.to_string());
        all.extend(rows(&it.site, &name, &subject, &it.backups));
    }
    match &overview.off_site {
        Some(off_site) => all.extend(rows("", OFF_SITE, OFF_SITE, &off_site.backups)),
        None => all.push(
            ServiceRow::new("", BACKUP, OFF_SITE).with_state(Tone::Dim, tr!("backup-state-unset")),
        ),
    }
    all
}

async fn read_audit(client: &Client, now_ms: u64) -> Result<Vec<stored::AuditRecord>, String> {
    let (mut records, mut after) = (Vec::new(), None);
    for _ in 0..PAGES_MAX {
        let request = api::ListAuditRequest {
            from_ms: now_ms.saturating_sub(LOOKBACK_DAYS * 86_400_000),
            continuity_only: true,
            page_size: PAGE_SIZE,
            after,
            ..Default::default()
        };
        let page = client.ask(request).await.map_err(|error| Failure::from(error).why)?;
        if page.incomplete {
            break;
        }
        records.extend(page.entries.into_iter().filter_map(|entry| entry.record));
        after = page.next;
        if after.is_none() {
            return Ok(records);
        }
    }
    Err(tr!("console-services-audit-incomplete").to_owned())
}

/// Returns a row for each node that is or may be a holder of recordings. If there is none, one row
/// says so.
fn recording_rows(nodes: &[api::NodeStatus]) -> Vec<ServiceRow> {
    let row = |node: &api::NodeStatus| {
        let row = ServiceRow::new(&node.site, RECORDINGS, &format!("{}-{}", node.site, node.node));
        match node.last_copies.as_ref().and_then(|copies| copies.recordings) {
            Some(true) => Some(row.with_state(Tone::Warning, tr!("console-services-only-copy"))),
            Some(false) if node.holds_recordings => {
                Some(row.with_state(Tone::Plain, tr!("console-services-mirrored")))
            }
            Some(false) => None,
            None => Some(row),
        }
    };
    let mut rows: Vec<_> = nodes.iter().filter_map(row).collect();
    if rows.is_empty() {
        let row = ServiceRow::new("", RECORDINGS, "");
        rows.push(row.with_state(Tone::Plain, tr!("console-services-no-holder")));
    }
    rows
}

/// Returns the rows of the most recent verified backup and of the latest restore check.
fn backup_rows(records: &[stored::AuditRecord]) -> [ServiceRow; 2] {
    let none = tr!("console-services-none-recent", days = LOOKBACK_DAYS);
    let mut backup = ServiceRow::new("", BACKUP, "").with_state(Tone::Warning, &none);
    let mut check = ServiceRow::new("", RESTORE_CHECK, "").with_state(Tone::Dim, none);
    for record in records.iter().filter(|record| record.refused.is_none()) {
        let row = |kind, at_ms: u64| ServiceRow {
            since_ms: Some(at_ms),
            ..ServiceRow::new("", kind, "")
        };
        match record.command.as_ref().and_then(|command| command.command.as_ref()) {
            Some(Group::Duty(stored::DutyCommand {
                command: Some(duty_command::Command::BackupVerified(verified)),
            })) => {
                // The time of taking is from a wall clock, which may be ahead of log time.
                let taken_ms = verified.taken_ms.min(record.at_ms);
                if verified.restored {
                    check = row(RESTORE_CHECK, record.at_ms)
                        .with_state(Tone::Good, tr!("console-services-check-passed"));
                } else if backup.since_ms < Some(taken_ms) {
                    backup = row(BACKUP, taken_ms)
                        .with_state(Tone::Good, tr!("console-services-backup-verified"));
                }
            }
            Some(Group::Restore(stored::RestoreCommand {
                command: Some(restore_command::Command::CheckFailed(failed)),
            })) => {
                check = ServiceRow {
                    last_error: failed.why.clone(),
                    ..row(RESTORE_CHECK, record.at_ms)
                }
                .with_state(Tone::Warning, tr!("console-services-check-failed"));
            }
            _ => {}
        }
    }
    [backup, check]
}

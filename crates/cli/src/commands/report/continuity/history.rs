//! The evidence in the audit log and the state: drills, backups, recoveries and former objectives.

use std::collections::{BTreeMap, BTreeSet};

use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::{
    cluster_command, config_command, drill_command, duty_command, restore_command,
};
use serde::Serialize;

use super::evidence::{Gaps, Objectives, PAGE_SIZE, PAGES_MAX};
use super::skipped_drills::SkippedDrill;
use crate::commands::snapshot::automatic::read_status_if_supported;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::ReadArgs;

/// A backup that a node, `snapshot save` or `snapshot check` verified.
#[derive(Clone, Debug, Serialize)]
pub(super) struct VerifiedBackup {
    pub taken_ms: u64,
    pub verified_ms: u64,
    /// The principal that verified the backup.
    pub by: String,
    /// The index of the last log entry in the backup.
    pub index: u64,
    /// Whether the stored file was read back. A stream is verified only in transit.
    pub read_back: bool,
    pub has_ca_key: bool,
}

impl VerifiedBackup {
    fn automatic(backup: stored::SavedBackup, verified_ms: u64) -> Self {
        let stored::SavedBackup { taken_ms, index, node, lacks_ca_key, .. } = backup;
        let by = format!("node-{node}");
        Self { taken_ms, verified_ms, by, index, read_back: true, has_ca_key: !lacks_ca_key }
    }
}

/// A restore check that failed.
#[derive(Clone, Debug, Serialize)]
pub(super) struct FailedCheck {
    pub at_ms: u64,
    pub why: String,
}

/// The drills, verified backups, recoveries and former objectives that are on record, in any period.
#[derive(Debug, Default)]
pub(super) struct ContinuityHistory {
    /// By id.
    pub drills: BTreeMap<u64, api::DrillReport>,
    /// The manual backups, and about two automatic ones a day.
    pub backups: Vec<VerifiedBackup>,
    /// The current problems of the automatic backups.
    pub backup_problems: Vec<api::BackupProblem>,
    /// The successful restore checks.
    pub restore_checks: Vec<VerifiedBackup>,
    /// Oldest first.
    pub failed_checks: Vec<FailedCheck>,
    pub skipped_drills: BTreeSet<SkippedDrill>,
    /// When the cluster was upgraded to feature level 6, if that is on record.
    pub upgraded_ms: Option<u64>,
    /// The times at which the cluster was recovered from one node or restored from a backup.
    pub recoveries_ms: Vec<u64>,
    /// Each former set of objectives, with the time at which it was replaced. Oldest first.
    pub former_objectives: Vec<(u64, Objectives)>,
    /// Audit entries before this time have expired.
    pub kept_from_ms: u64,
}

impl ContinuityHistory {
    pub fn read(
        connection: &ClusterConnection,
        from_ms: u64,
        ReadArgs { linearizable }: ReadArgs,
        gaps: &mut Gaps,
    ) -> Result<Self, Failure> {
        let (mut history, mut after) = (Self::default(), None);
        for _ in 0..PAGES_MAX {
            // The last drill or backup may precede the period. These entries have their own index.
            let page = connection.read(api::ListAuditRequest {
                linearizable,
                continuity_only: true,
                page_size: PAGE_SIZE,
                after,
                ..Default::default()
            })?;
            after = page.next;
            gaps.incomplete |= page.incomplete;
            history.kept_from_ms = page.deleted_before_ms.unwrap_or(0);
            gaps.deleted_before_ms = page.deleted_before_ms.filter(|before| from_ms < *before);
            page.entries
                .into_iter()
                .filter_map(|entry| entry.record)
                .for_each(|it| history.add(it));
            if after.is_none() {
                break;
            }
        }
        gaps.truncated |= after.is_some();
        // The state also has the running drill, and the islands of recent drills.
        let recent = connection.read(api::ListDrillsRequest { linearizable })?;
        recent.drills.into_iter().for_each(|report| history.add_drill(report));
        // A schedule's last run may have outlived its audit entry.
        history.skipped_drills.extend(recent.schedules.into_iter().filter_map(|status| {
            let run = status.last?;
            Some(SkippedDrill { slot_ms: run.slot_ms, schedule: run.schedule, why: run.skipped? })
        }));
        let request = api::GetBackupStatusRequest { linearizable, with_history: true };
        history.add_automatic_backups(read_status_if_supported(connection, request)?);
        Ok(history)
    }

    pub fn add_automatic_backups(&mut self, status: api::BackupStatus) {
        // The status's history omits backups and checks that closely follow another.
        let reports = || client::backups::reports(&status);
        let newest = reports().filter_map(|it| it.newest).max_by_key(|it| it.taken_ms);
        let newest =
            newest.filter(|new| status.history.iter().all(|it| it.taken_ms < new.taken_ms));
        let backups = status.history.iter().copied().chain(newest);
        self.backups.extend(backups.map(|it| VerifiedBackup::automatic(it, it.taken_ms)));
        for check in status.checks.iter().chain(reports().flat_map(|it| &it.check)) {
            let (at_ms, backup) = (check.at_ms, check.backup.unwrap_or_default());
            match check.error.clone() {
                Some(why) => self.failed_checks.push(FailedCheck { at_ms, why }),
                None => self.restore_checks.push(VerifiedBackup::automatic(backup, at_ms)),
            }
        }
        self.failed_checks.sort_by_key(|check| check.at_ms);
        self.backup_problems = status.problems;
    }

    fn add(&mut self, entry: stored::AuditRecord) {
        self.skipped_drills.extend(SkippedDrill::from_audit(&entry));
        let stored::AuditRecord { at_ms, principal, command, inverse, refused: None, .. } = entry
        else {
            return;
        };
        match command.and_then(|command| command.command) {
            Some(Group::Drill(stored::DrillCommand {
                command: Some(drill_command::Command::Record(record)),
            })) => {
                self.add_drill(api::DrillReport { drill: record.drill, ..Default::default() });
            }
            Some(Group::Cluster(stored::ClusterCommand {
                command: Some(cluster_command::Command::RaiseVersion(_)),
            })) => self.upgraded_ms = self.upgraded_ms.or(Some(at_ms)),
            Some(Group::Restore(stored::RestoreCommand {
                command: Some(restore_command::Command::CheckFailed(check)),
            })) => self.failed_checks.push(FailedCheck { at_ms, why: check.why }),
            Some(Group::Duty(stored::DutyCommand {
                command: Some(duty_command::Command::BackupVerified(backup)),
            })) => {
                let duty_command::BackupVerified {
                    taken_ms,
                    index,
                    read_back,
                    has_ca_key,
                    restored,
                } = backup;
                let list = if restored { &mut self.restore_checks } else { &mut self.backups };
                list.push(VerifiedBackup {
                    // The time of taking is from a wall clock, which may be ahead of log time.
                    taken_ms: taken_ms.min(at_ms),
                    verified_ms: at_ms,
                    by: principal,
                    index,
                    read_back,
                    has_ca_key,
                });
            }
            Some(Group::Cluster(stored::ClusterCommand {
                command: Some(cluster_command::Command::Recovered(_)),
            })) => {
                self.recoveries_ms.push(at_ms);
            }
            // The undo command holds the previous settings.
            Some(Group::Config(_)) => {
                let before = inverse.and_then(objectives_set_by);
                self.former_objectives.extend(before.map(|objectives| (at_ms, objectives)));
            }
            _ => {}
        }
    }

    fn add_drill(&mut self, report: api::DrillReport) {
        if let Some(drill) = &report.drill {
            self.drills.insert(drill.id, report);
        }
    }

    /// Returns the most recent successful restore check at `at_ms`.
    pub fn last_restore_check(&self, at_ms: u64) -> Option<&VerifiedBackup> {
        let checks = self.restore_checks.iter().filter(|check| check.verified_ms <= at_ms);
        checks.max_by_key(|check| check.verified_ms)
    }

    /// Returns the last restore check at `at_ms` if it failed.
    pub fn failed_restore_check(&self, at_ms: u64) -> Option<&FailedCheck> {
        let failed = self.failed_checks.iter().rfind(|check| check.at_ms <= at_ms)?;
        self.last_restore_check(at_ms)
            .is_none_or(|it| it.verified_ms <= failed.at_ms)
            .then_some(failed)
    }

    /// Returns the most recent backup that had been verified at `at_ms`.
    pub fn last_backup(&self, at_ms: u64) -> Option<&VerifiedBackup> {
        let verified = self.backups.iter().filter(|backup| backup.verified_ms <= at_ms);
        verified.max_by_key(|backup| backup.taken_ms)
    }
}

/// Returns the objectives that a command sets, if it replaces the centre's settings.
fn objectives_set_by(command: stored::AnyCommand) -> Option<Objectives> {
    let Group::Config(config) = command.command? else { return None };
    let config_command::Command::Put(put) = config.command? else { return None };
    let config_command::put::Object::Settings(settings) = put.object? else { return None };
    let options = settings.options.unwrap_or_default();
    Some(Objectives { rto_ms: options.rto_ms, rpo_ms: options.rpo_ms })
}

//! Decides which job of a location is due, and records the results. Has no I/O or clock.
//!
//! Backups are due by the age of the newest one in log time, which never goes back and is agreed by
//! a quorum, so a restart or a wrong clock skips none. Delays and retries use the process's uptime.

#[cfg(test)]
mod tests;

use std::time::Duration;

use acd::features::backups::limits::{CHECK_INTERVAL, FIRST_BACKUP_GRACE, INTERVAL};
use acd::features::backups::{BackupReport, FailureKind, RestoreCheck, SavedBackup};
use acd::time::{LogTime, Millis};
use i18n::error_text;

use super::failure::JobFailure;
use crate::raft::NodeId;

/// The number of attempts after which a failure that may be transient is reported.
pub(super) const ATTEMPTS_BEFORE_REPORT: u32 = 3;
/// The time between a node's start and its first scheduled backup.
const START_DELAY: Duration = Duration::from_secs(60);
/// The time between two nodes' scheduled backups, so that their snapshots do not coincide.
const STAGGER: Duration = Duration::from_secs(10);
/// The same for a requested backup, for which an operator waits.
const REQUEST_STAGGER: Duration = Duration::from_secs(1);
/// The number of times that a requested backup is repeated because the cluster was unavailable.
const REQUEST_RETRIES_MAX: u32 = 5;
const REQUEST_RETRY_DELAY: Duration = Duration::from_secs(2);
/// The delay before the first retry. It doubles with each failure.
const RETRY_DELAY_MIN: Duration = Duration::from_secs(5);
const RETRY_DELAY_MAX: Duration = Duration::from_hours(1);
/// A mirror includes the list, which must be current within a minute.
const MIRROR_RETRY_DELAY_MAX: Duration = Duration::from_secs(30);
/// How long a backup waits for missing records that may still arrive.
const BACKFILL_WAIT: Duration = Duration::from_mins(45);
/// The time between rotations of a node's own directory, which also watch its free space.
const LOCAL_ROTATION_INTERVAL: Duration = Duration::from_hours(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Job {
    Rotate,
    Save { is_requested: bool },
    Mirror(VoterBackups),
    Check(SavedBackup),
}

/// What a voter has reported about its own directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct VoterBackups {
    pub node: NodeId,
    pub newest: Option<SavedBackup>,
    pub list_ms: Option<u64>,
    pub request: u64,
}

/// Where a location's backups come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    Own(Records),
    Voter(VoterBackups),
    /// Neither this node nor a reachable one has the recovery key.
    None,
}

/// The completeness of this node's records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Records {
    Complete,
    /// The missing records may still arrive.
    Backfilling,
    /// No node has the missing records.
    Lost,
}

/// The inputs of one decision.
#[derive(Clone, Copy, Debug)]
pub(super) struct Conditions {
    /// The time since the schedule was created.
    pub uptime: Duration,
    pub now: LogTime,
    /// This node's position among the members, from 0.
    pub rank: u32,
    /// The number of the latest `snapshot now`.
    pub request: u64,
    pub origin: Origin,
}

/// The consecutive failures of one kind of job.
#[derive(Default)]
struct Backoff {
    failures: u32,
    retry_at: Duration,
}

impl Backoff {
    /// Schedules a retry. Returns whether the failure should be reported.
    fn on_failure(&mut self, failure: &JobFailure, uptime: Duration, delay_max: Duration) -> bool {
        let delay = RETRY_DELAY_MIN.saturating_mul(2_u32.saturating_pow(self.failures));
        (self.failures, self.retry_at) = (self.failures + 1, uptime + delay.min(delay_max));
        self.failures >= ATTEMPTS_BEFORE_REPORT || !failure.may_be_transient()
    }
}

/// The part of a location's schedule that its report does not hold.
#[derive(Default)]
pub(super) struct Schedule {
    is_local: bool,
    /// The backoff of saves and mirrors.
    save: Backoff,
    rotation: Backoff,
    check: Backoff,
    rotate_at: Option<Duration>,
    /// Whether a backup is due whatever the age of the newest.
    is_save_owed: bool,
    /// The latest request, and the uptime from which it is due.
    request: (u64, Duration),
    request_retries: u32,
    backfilling_since: Option<Duration>,
    mirrored: Option<VoterBackups>,
}

impl Schedule {
    pub fn new(is_local: bool, report: &BackupReport) -> Self {
        let (rotate_at, is_save_owed) = (Some(Duration::ZERO), report.failure.is_some());
        Self { is_local, rotate_at, is_save_owed, ..Self::default() }
    }

    /// Returns the job that is due. Reports a failure if no job can produce a backup.
    pub fn next(&mut self, report: &mut BackupReport, conditions: Conditions) -> Option<Job> {
        let Conditions { uptime, request, origin, .. } = conditions;
        if request != self.request.0 {
            (self.request, self.request_retries) = ((request, uptime), 0);
        }
        let is_backfilling = origin == Origin::Own(Records::Backfilling);
        self.backfilling_since = self.backfilling_since.or(Some(uptime)).filter(|_| is_backfilling);
        if self.rotate_at.is_some_and(|at| uptime >= at) {
            return Some(Job::Rotate);
        }
        match origin {
            Origin::Own(records) => {
                let save = self.due_save(report, conditions, records);
                save.or_else(|| self.due_check(report, conditions))
            }
            Origin::Voter(voter) => {
                let is_due = self.mirrored != Some(voter) && uptime >= self.save.retry_at;
                is_due.then_some(Job::Mirror(voter))
            }
            Origin::None => {
                self.report_missing_key(report, conditions);
                None
            }
        }
    }

    fn due_save(
        &self,
        report: &BackupReport,
        Conditions { uptime, now, rank, request, .. }: Conditions,
        records: Records,
    ) -> Option<Job> {
        if self.backfilling_since.is_some_and(|since| uptime < since + BACKFILL_WAIT) {
            return None;
        }
        let (rank, start_delay) =
            if self.is_local { (rank, START_DELAY) } else { (0, Duration::ZERO) };
        if request > report.request {
            let is_turn = uptime >= self.request.1 + REQUEST_STAGGER * rank;
            return is_turn.then_some(Job::Save { is_requested: true });
        }
        let stagger = STAGGER * rank;
        let is_outdated = report.newest.is_none_or(|newest| {
            now.since(LogTime(newest.taken_ms)) >= Millis(INTERVAL.0 + stagger.as_millis() as u64)
                || (newest.is_incomplete && records == Records::Complete)
        });
        let is_ready = uptime >= self.save.retry_at.max(start_delay + stagger);
        (is_ready && (is_outdated || self.is_save_owed))
            .then_some(Job::Save { is_requested: false })
    }

    fn due_check(&self, report: &BackupReport, conditions: Conditions) -> Option<Job> {
        let newest = report.newest?;
        let is_due = report.check.as_ref().is_none_or(|last| {
            conditions.now.since(LogTime(last.at_ms)) >= CHECK_INTERVAL
                || (last.error.is_some() && last.backup != Some(newest))
        });
        (is_due && conditions.uptime >= self.check.retry_at).then_some(Job::Check(newest))
    }

    fn report_missing_key(&mut self, report: &mut BackupReport, conditions: Conditions) {
        // The leader needs a moment to find a voter with the key, after a start or a failover.
        let is_requested =
            conditions.request > report.request && conditions.uptime >= self.request.1 + STAGGER;
        let is_overdue = conditions.uptime >= Duration::from_millis(FIRST_BACKUP_GRACE.0)
            && report.newest.is_none_or(|it| conditions.now.since(LogTime(it.taken_ms)) > INTERVAL);
        if is_requested || (is_overdue && report.failure.is_none()) {
            let message = error_text!("backup-key-on-no-node").message;
            let failure = JobFailure::new(FailureKind::NoKey, &message);
            report.failure = Some(failure.into_reported(conditions.now));
            (report.request, self.mirrored) = (conditions.request, None);
        }
    }

    /// Records the end of a save that started when `request` was the latest request.
    pub fn on_saved(
        &mut self,
        report: &mut BackupReport,
        result: Result<SavedBackup, JobFailure>,
        Conditions { uptime, now, request, .. }: Conditions,
    ) {
        let is_requested = request > report.request;
        let was_unavailable = result.as_ref().is_err_and(|failure| failure.is_cluster_unavailable);
        if is_requested && was_unavailable && self.request_retries < REQUEST_RETRIES_MAX {
            self.request_retries += 1;
            self.request.1 = uptime + REQUEST_RETRY_DELAY;
            return;
        }
        report.request = report.request.max(request);
        self.is_save_owed = result.is_err();
        match result {
            Ok(saved) => self.on_new_backup(report, saved),
            Err(failure) => {
                // The attempt may have deleted old backups.
                if failure.kind == FailureKind::NoSpace {
                    self.rotate_at = Some(uptime);
                }
                if self.save.on_failure(&failure, uptime, RETRY_DELAY_MAX) || is_requested {
                    report.failure = Some(failure.into_reported(now));
                }
            }
        }
    }

    fn on_new_backup(&mut self, report: &mut BackupReport, backup: SavedBackup) {
        // The next rotation corrects the count.
        report.count += 1;
        report.oldest_ms.get_or_insert(backup.taken_ms);
        (report.newest, report.failure) = (Some(backup), None);
        (self.save, self.rotate_at) = (Backoff::default(), Some(Duration::ZERO));
    }

    /// Records the end of a mirror. `result` has the times of the copied backup and list.
    pub fn on_mirrored(
        &mut self,
        report: &mut BackupReport,
        voter: VoterBackups,
        result: Result<(Option<u64>, Option<u64>), JobFailure>,
        Conditions { uptime, now, .. }: Conditions,
    ) {
        match result {
            Ok((taken_ms, list_ms)) => {
                // If the voter has a later backup, its next report starts another mirror.
                let copied = voter.newest.filter(|it| Some(it.taken_ms) == taken_ms);
                let own_ms = report.newest.map(|it| it.taken_ms);
                if let Some(copied) = copied.filter(|it| Some(it.taken_ms) > own_ms) {
                    self.on_new_backup(report, copied);
                }
                (self.save, self.mirrored) = (Backoff::default(), Some(voter));
                (report.failure, report.list_failure) = (None, None);
                // A former voter cannot repeat a failed check.
                (report.check, report.check_skipped) = (None, None);
                report.list_ms = report.list_ms.max(list_ms);
            }
            Err(failure) => {
                // An attempt on a full disk writes, and discards, as much as fits.
                let is_full = failure.kind == FailureKind::NoSpace;
                let delay_max = if is_full { RETRY_DELAY_MAX } else { MIRROR_RETRY_DELAY_MAX };
                if !self.save.on_failure(&failure, uptime, delay_max) {
                    return;
                }
                let failure = Some(failure.into_reported(now));
                if report.count > 0 && voter.list_ms > report.list_ms {
                    report.list_failure.clone_from(&failure);
                }
                report.failure = failure;
            }
        }
        report.request = report.request.max(voter.request);
    }

    /// Records the end of a rotation, whose inventory is already in `report`.
    pub fn on_rotated(
        &mut self,
        report: &mut BackupReport,
        result: Result<(), JobFailure>,
        Conditions { uptime, now, .. }: Conditions,
    ) {
        match result {
            Ok(()) => {
                let had_failed = std::mem::take(&mut self.rotation).failures > 0;
                if had_failed && self.save.failures == 0 && !self.is_save_owed {
                    report.failure = None;
                }
                self.rotate_at = self.is_local.then(|| uptime + LOCAL_ROTATION_INTERVAL);
                // A mirror whose files have disappeared starts again.
                self.mirrored.take_if(|_| report.newest.is_none());
            }
            Err(failure) => {
                if self.rotation.on_failure(&failure, uptime, RETRY_DELAY_MAX) {
                    report.failure.get_or_insert_with(|| failure.into_reported(now));
                }
                self.rotate_at = Some(self.rotation.retry_at);
            }
        }
    }

    /// Records the end of a restore check of `backup`.
    pub fn on_checked(
        &mut self,
        report: &mut BackupReport,
        backup: SavedBackup,
        result: Result<(), JobFailure>,
        Conditions { uptime, now, .. }: Conditions,
    ) {
        let error = match result {
            Ok(()) => None,
            Err(failure) => {
                let is_final = self.check.on_failure(&failure, uptime, RETRY_DELAY_MAX);
                // A lack of scratch space says nothing about the backup.
                if failure.kind == FailureKind::NoSpace {
                    report.check_skipped = Some(failure.into_reported(now));
                    return;
                }
                if !is_final {
                    return;
                }
                // The check has marked the damaged objects, so one more backup repairs them.
                self.is_save_owed |= report.check.as_ref().is_none_or(|it| it.error.is_none());
                Some(failure.detail)
            }
        };
        (self.check, report.check_skipped) = (Backoff::default(), None);
        report.check = Some(RestoreCheck { at_ms: now.0, backup: Some(backup), error });
    }
}

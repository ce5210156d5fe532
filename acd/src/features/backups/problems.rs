//! The checks behind the backup alarms, the failure matrix and the continuity report.
//!
//! Nothing is checked before a node has reported, so clusters whose nodes run no scheduler, such as
//! simulations, have no problems.

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::limits::{AGE_MAX, CHECK_AGE_MAX, CONFIRMATION_GRACE, FIRST_BACKUP_GRACE, INTERVAL};
use super::{BackupReport, DESTINATION_ID, FailureKind};
use crate::alarm;
use crate::event::SiteState;
use crate::ids::{NodeId, SiteId};
use crate::site::Node;
use crate::state::centre::Centre;
use crate::time::LogTime;

/// A reason why the backups may not restore the centre.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BackupProblem {
    /// The kind of its alarm, such as `backup-old`.
    pub kind: &'static str,
    /// A node's id or [`DESTINATION_ID`]. Empty if the problem concerns the whole centre.
    pub subject: String,
    /// The text of its alarm.
    pub text: String,
    /// Whether the problem has lasted long enough for an alarm.
    pub is_alarm: bool,
}

/// A place that holds backups.
struct Location<'a> {
    /// `None` for the off-site destination.
    node: Option<(NodeId, &'a SiteId)>,
    report: Option<&'a BackupReport>,
    /// The time by which the location must have a backup.
    first_due: LogTime,
}

/// A machine that holds backups.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Machine {
    Id(u64),
    /// That of a node that cannot identify its machine.
    Of(NodeId),
    OffSite,
}

/// A problem of one location.
#[derive(Clone, Copy)]
enum Fault {
    Missing,
    Old,
    Skipped,
    Failed,
    Unrestorable,
    CheckSkipped,
    StaleList,
}

impl Location<'_> {
    fn has_backup(&self) -> bool {
        self.report.is_some_and(|report| report.newest.is_some())
    }

    fn problems(&self, now: LogTime) -> impl Iterator<Item = BackupProblem> {
        let failure = self.report.and_then(|it| it.failure.as_ref()).map(|it| it.kind());
        let newest = self.report.and_then(|it| it.newest);
        let backup = match (failure, newest) {
            (Some(FailureKind::NoSpace), _) => Some(Fault::Skipped),
            (Some(_), _) => Some(Fault::Failed),
            (None, None) => Some(Fault::Missing),
            (None, Some(it)) => (now.since(LogTime(it.taken_ms)) > AGE_MAX).then_some(Fault::Old),
        };
        let check_error = self.report.and_then(|it| it.check.as_ref()?.error.as_ref());
        let list_failure = self.report.and_then(|it| it.list_failure.as_ref());
        let skipped = self.report.and_then(|it| it.check_skipped.as_ref());
        let faults = [
            backup,
            check_error.map(|_| Fault::Unrestorable),
            skipped.map(|_| Fault::CheckSkipped),
            list_failure.map(|_| Fault::StaleList),
        ];
        faults.into_iter().flatten().map(move |fault| self.describe(fault, now))
    }

    fn describe(&self, fault: Fault, now: LogTime) -> BackupProblem {
        type NodeText = fn(u64, String) -> String;
        let (kind, at_node, off_site): (_, NodeText, fn() -> String) = match fault {
            Fault::Missing => ("backup-missing", alarm::backup_missing, alarm::off_site_missing),
            Fault::Old => ("backup-old", alarm::backup_old, alarm::off_site_old),
            Fault::Skipped => ("backup-skipped", alarm::backup_skipped, alarm::off_site_skipped),
            Fault::Failed => ("backup-failed", alarm::backup_failed, alarm::off_site_failed),
            Fault::Unrestorable => {
                ("backup-unrestorable", alarm::backup_unrestorable, alarm::off_site_unrestorable)
            }
            Fault::CheckSkipped => {
                ("backup-check-skipped", alarm::backup_check_skipped, alarm::off_site_check_skipped)
            }
            Fault::StaleList => {
                ("backup-list-stale", alarm::backup_list_stale, alarm::off_site_list_stale)
            }
        };
        let (subject, text) = match self.node {
            Some((node, site)) => (node.0.to_string(), at_node(node.0, site.to_string())),
            None => (DESTINATION_ID.into(), off_site()),
        };
        let is_alarm = !matches!(fault, Fault::Missing) || now > self.first_due;
        BackupProblem { kind, subject, text, is_alarm }
    }
}

impl Centre {
    /// Returns whether `node` is expected to take backups: its site is up, and it is not being retired.
    pub fn expects_backups_from(&self, node: &Node) -> bool {
        let site = self.sites.get(node.site);
        !node.leaving && !site.silent && site.state != SiteState::Lost
    }

    /// Returns the problems of the backups at `now`: those of the nodes, of the off-site
    /// destination, and of the whole centre.
    pub fn backup_problems(&self, now: LogTime) -> Vec<BackupProblem> {
        let backups = &self.features.backups;
        let Some(started) = backups.nodes.values().map(|it| LogTime(it.since_ms)).min() else {
            return Vec::new();
        };
        let of_centre =
            |kind, text, is_alarm| BackupProblem { kind, subject: String::new(), text, is_alarm };
        let (mut problems, mut machines, mut has_backup) = (Vec::new(), BTreeSet::new(), false);
        for (node, site) in self.members() {
            let own = self.node_backups(node.id);
            let joined = node.home.as_ref().map_or(started, |home| home.joined.max(started));
            let location = Location {
                node: Some((node.id, site)),
                report: own.and_then(|it| it.report.as_ref()),
                first_due: own.map_or(joined, |it| LogTime(it.since_ms)).plus(FIRST_BACKUP_GRACE),
            };
            let is_expected = self.expects_backups_from(node);
            // Nodes that start together finish their first backups at different times.
            let is_pending = is_expected && location.problems(now).all(|it| !it.is_alarm);
            let report = location.report.filter(|_| location.has_backup() || is_pending);
            machines.extend(report.map(|it| it.machine.map_or(Machine::Of(node.id), Machine::Id)));
            has_backup |= location.has_backup();
            problems.extend(location.problems(now).filter(|_| is_expected));
        }
        if let Some(off_site) = self.off_site_backups() {
            // The first upload sends the whole history.
            let first_due = LogTime(off_site.since_ms).max(started).plus(INTERVAL);
            let location = Location { node: None, report: off_site.report.as_ref(), first_due };
            let is_elsewhere = location.report.is_some_and(|it| !it.is_on_node_machine);
            machines.extend((location.has_backup() && is_elsewhere).then_some(Machine::OffSite));
            has_backup |= location.has_backup();
            problems.extend(location.problems(now));
        }
        let mut former = backups.state.former.iter().flat_map(|it| &it.report);
        if former.any(|it| it.failure.is_some() || it.list_failure.is_some()) {
            problems.push(of_centre("backup-former-failed", alarm::backup_former_failed(), true));
        }
        if has_backup && machines.len() < 2 {
            problems.push(of_centre("backup-one-machine", alarm::backup_one_machine(), true));
        }
        // A failed check has its own problem.
        let checked = backups.state.checks.last().map_or(started, |it| LogTime(it.at_ms));
        let latest = self.backup_reports().filter_map(|it| Some(LogTime(it.check.as_ref()?.at_ms)));
        if has_backup && now.since(latest.fold(checked.max(started), Ord::max)) > CHECK_AGE_MAX {
            problems.push(of_centre("backup-unchecked", alarm::backup_unchecked(), true));
        }
        if let Some(key) = self.recovery_key().filter(|key| key.confirmed_ms.is_none()) {
            let is_alarm = now.since(LogTime(key.since_ms)) > CONFIRMATION_GRACE;
            let text = alarm::recovery_key_unconfirmed();
            problems.push(of_centre("recovery-key-unconfirmed", text, is_alarm));
        }
        problems
    }
}

//! Decides what a run does with each day.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use acd::time::LogTime;
use hours::{Day, TimeOutOfRange, Zone};
use i18n::tr;
use proto::api::v1 as api;

use super::manifest::{ExportedDay, Manifest};
use crate::failure::Failure;
use crate::output::missing_field_failure;

/// What a run does with one day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// The file matches the cluster.
    Keep,
    /// The file is missing or outdated.
    Write,
    /// The file is missing or outdated, but the cluster's records of the day are incomplete.
    Postpone,
    /// The file stays as it is, because the day has expired from the cluster.
    ArchiveExpired,
    /// The file stays as it is, because the cluster has lost contacts of the day, as after a restore.
    ArchiveLost,
}

/// One day of a run.
#[derive(Debug)]
pub(super) struct PlannedDay {
    pub day: Day,
    /// The closing times of the day's contacts, in ms.
    pub range_ms: Range<u64>,
    /// The manifest's entry for a file that matches the cluster.
    pub current: ExportedDay,
    pub is_incomplete: bool,
    pub action: Action,
}

/// Plans each day that has ended, and has a file or retained contacts, oldest first.
pub(super) fn plan(
    manifest: &Manifest,
    cluster: &api::ListDayDigestsResponse,
    allow_incomplete: bool,
) -> Result<Vec<PlannedDay>, Failure> {
    let out_of_range = || missing_field_failure(tr!("response-time-out-of-range"));
    let mut digests = BTreeMap::new();
    for digest in &cluster.days {
        let day = digest.date.parse::<Day>().map_err(|_| out_of_range())?;
        digests.insert(day, (digest.contacts, digest.digest));
    }
    let now_ms = cluster.freshness.as_ref().map_or(0, |freshness| freshness.now_ms);
    let days: BTreeSet<Day> = digests.keys().chain(manifest.days.keys()).copied().collect();
    let mut planned = Vec::new();
    for day in days {
        let range_ms =
            range_of(day, &manifest.time_zone).map_err(|TimeOutOfRange| out_of_range())?;
        let (contacts, digest) = digests.get(&day).copied().unwrap_or_default();
        let current = ExportedDay {
            contacts,
            digest: Some(digest),
            epoch: Some(cluster.epoch),
            erasure_index: cluster.erasure_index,
            is_archived: false,
        };
        let is_expired = range_ms.start < cluster.expired_before_ms;
        // A day's contacts and amendments may be anywhere in the log after its start.
        let is_incomplete = cluster.missing_until_ms.is_some_and(|until| range_ms.start <= until)
            || cluster.incomplete_since_ms.is_some_and(|since| since < range_ms.end);
        let action = match manifest.days.get(&day) {
            None if is_expired || now_ms < range_ms.end => continue,
            Some(exported) if exported.digest == current.digest => Action::Keep,
            Some(_) if is_expired => Action::ArchiveExpired,
            Some(exported) if exported.is_archived => Action::ArchiveLost,
            _ if is_incomplete && !allow_incomplete => Action::Postpone,
            Some(exported)
                if contacts < exported.contacts
                    && (is_incomplete || !may_have_erased(cluster, exported)) =>
            {
                Action::ArchiveLost
            }
            _ => Action::Write,
        };
        planned.push(PlannedDay { day, range_ms, current, is_incomplete, action });
    }
    Ok(planned)
}

/// Returns whether an erasure can explain why `cluster` has fewer contacts than a file. Otherwise
/// the file is the only copy of those contacts.
fn may_have_erased(cluster: &api::ListDayDigestsResponse, exported: &ExportedDay) -> bool {
    exported.epoch == Some(cluster.epoch)
        && (exported.erasure_index != cluster.erasure_index || cluster.awaits_erasure)
}

fn range_of(Day(date): Day, zone: &Zone) -> Result<Range<u64>, TimeOutOfRange> {
    let start = |date: jiff::civil::Date| zone.opening_instant(date.at(0, 0, 0, 0));
    let (LogTime(from), LogTime(to)) = (start(date)?, start(date.tomorrow()?)?);
    Ok(from..to)
}

impl Manifest {
    /// Makes the manifest list exactly the days that have a file.
    pub(super) fn match_files(&mut self, files: &BTreeSet<Day>) {
        self.days.retain(|day, _| files.contains(day));
        for day in files {
            self.days.entry(*day).or_insert(ExportedDay::UNKNOWN);
        }
    }

    /// Records `plan` before any file is written. A day to be rewritten loses its digest, so that
    /// the next run writes it again if this one is interrupted.
    pub(super) fn begin(&mut self, plan: &[PlannedDay]) {
        for planned in plan {
            let Some(exported) = self.days.get_mut(&planned.day) else { continue };
            match planned.action {
                Action::Keep => *exported = planned.current,
                Action::Write => exported.digest = None,
                Action::Postpone => {}
                Action::ArchiveExpired | Action::ArchiveLost => exported.is_archived = true,
            }
        }
    }

    /// Returns the archived days that may still contain customers erased up to `erasure_index`.
    pub(super) fn unerased_days(&self, erasure_index: u64) -> Vec<Day> {
        let days = self.days.iter();
        let days = days.filter(|(_, it)| it.is_archived && it.erasure_index != erasure_index);
        days.map(|(day, _)| *day).collect()
    }

    /// Records that the erasures up to `erasure_index` have removed `contacts` from an archived day.
    pub(super) fn record_erasure(&mut self, day: Day, contacts: u64, erasure_index: u64) {
        if let Some(exported) = self.days.get_mut(&day) {
            exported.contacts = exported.contacts.saturating_sub(contacts);
            exported.erasure_index = erasure_index;
        }
    }

    /// Records that an operator has applied the erasures up to `erasure_index` to the archived days.
    pub(super) fn confirm_erasures(&mut self, erasure_index: u64) {
        for exported in self.days.values_mut().filter(|exported| exported.is_archived) {
            exported.erasure_index = erasure_index;
        }
    }
}

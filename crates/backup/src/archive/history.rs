//! Orders a cluster's backups by its history. A backup is identified by its position in the
//! catalogue, which is normally its time.
//!
//! Each recovery or restore starts an epoch. A copy for a rehearsal is such an epoch too, and
//! differs from a successor only in that the original marks it, or continues to take backups.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use acd::Centre;

/// The time without a backup after which an epoch counts as ended. It allows for monthly backups.
const ENDED_AFTER_MS: u64 = 35 * 86_400_000;
/// The time within which a running cluster marks a copy of itself, with a wide margin.
const MARKED_WITHIN_MS: u64 = 3_600_000;
/// How much a backup's time may exceed the log time of its state.
const SNAPSHOT_LAG_MS: u64 = 300_000;

/// An epoch's place in the history. Both times are 0 for the first epoch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Epoch {
    pub id: u64,
    /// The time of the data from which the epoch started.
    base_ms: u64,
    start_ms: u64,
}

impl Epoch {
    /// Returns the epoch of a backup's state.
    pub fn of(centre: &Centre, taken_ms: u64) -> Self {
        let id = centre.epoch();
        if let Some(restore) = centre.last_restore().filter(|restore| restore.epoch == id) {
            let base_ms = restore.taken_ms;
            return Self { id, base_ms, start_ms: restore.restored_ms.max(base_ms) };
        }
        let start_ms = centre.recovery().map_or(0, |it| taken_ms.min(it.at.0 + SNAPSHOT_LAG_MS));
        Self { id, base_ms: start_ms, start_ms }
    }

    pub(super) fn is_later_than(self, other: Self) -> bool {
        self.id != other.id && self.start_ms > other.start_ms
    }

    /// Returns whether, at `now_ms`, a running original may not have marked this epoch as a copy yet.
    pub(super) fn may_be_unmarked_copy(self, now_ms: u64) -> bool {
        self.start_ms > 0 && now_ms.saturating_sub(self.start_ms) < MARKED_WITHIN_MS
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        let numbers: Option<Vec<u64>> = text.split('-').map(|it| it.parse().ok()).collect();
        let [id, base_ms, start_ms] = numbers?[..] else { return None };
        Some(Self { id, base_ms, start_ms })
    }
}

impl fmt::Display for Epoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-{}", self.id, self.base_ms, self.start_ms)
    }
}

/// The backups of one epoch: at least one, oldest first.
struct Series {
    epoch: Epoch,
    backups: Vec<u64>,
    is_copy: bool,
}

impl Series {
    fn last(&self) -> u64 {
        self.backups.last().copied().unwrap_or_default()
    }

    /// Returns whether this epoch has run for long without a backup of `other`.
    fn has_outlived(&self, other: &Self) -> bool {
        self.last().saturating_sub(other.last().max(self.epoch.start_ms)) > ENDED_AFTER_MS
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Newest {
    Backup(u64),
    /// The last backups of an epoch and of a restore that went back in it: a rollback or a copy.
    Diverged([u64; 2]),
}

/// The series of one cluster, by the start of their epochs.
pub(super) struct History(Vec<Series>);

impl History {
    pub fn new(backups: impl Iterator<Item = u64>, markers: &BTreeMap<u64, Epoch>) -> Self {
        let mut backups: Vec<_> = backups.collect();
        backups.sort_unstable();
        let mut by_id = BTreeMap::new();
        for taken_ms in backups {
            // An earlier release's backup belongs to the oldest epoch that it can have come from.
            let possible = markers.iter().filter(|(marked_ms, epoch)| {
                epoch.start_ms == 0 || (epoch.start_ms..**marked_ms).contains(&taken_ms)
            });
            let oldest = || possible.map(|(_, epoch)| epoch).min_by_key(|epoch| epoch.start_ms);
            let epoch = markers.get(&taken_ms).or_else(oldest).copied().unwrap_or_default();
            by_id
                .entry(epoch.id)
                .or_insert(Series { epoch, backups: Vec::new(), is_copy: false })
                .backups
                .push(taken_ms);
        }
        let mut series: Vec<_> = by_id.into_values().collect();
        series.sort_by_key(|series| series.epoch.start_ms);
        Self(series)
    }

    /// Excludes the epochs with these ids from the main line.
    pub fn with_copies(mut self, copies: &BTreeSet<u64>) -> Self {
        self.0.iter_mut().for_each(|series| series.is_copy = copies.contains(&series.epoch.id));
        self
    }

    /// Returns the epochs that followed one another, without the copies that ran beside them.
    fn main_line(&self) -> Vec<&Series> {
        let mut line: Vec<&Series> = Vec::new();
        for next in self.0.iter().filter(|series| !series.is_copy) {
            if line
                .last()
                .is_none_or(|it| it.last() <= next.epoch.start_ms || next.has_outlived(it))
            {
                line.push(next);
            }
        }
        line
    }

    /// Returns the newest backup of `epoch` if it has one, and otherwise that of the main line.
    pub fn newest(&self, epoch: Option<u64>) -> Option<Newest> {
        if let Some(own) = self.0.iter().find(|series| Some(series.epoch.id) == epoch) {
            return Some(Newest::Backup(own.last()));
        }
        let line = self.main_line();
        Some(match line[..] {
            [.., before, last]
                if last.epoch.base_ms < before.last() && !last.has_outlived(before) =>
            {
                Newest::Diverged([before.last(), last.last()])
            }
            _ => Newest::Backup(line.last()?.last()),
        })
    }

    fn series_of(&self, taken_ms: u64) -> Option<&Series> {
        self.0.iter().find(|series| series.backups.contains(&taken_ms))
    }

    /// Returns the backups whose lists bind a restore of `taken_ms`, by epoch. The backup's own
    /// epoch comes first. Lists from before that epoch were considered when it started.
    pub fn binding(&self, taken_ms: u64) -> Vec<Vec<u64>> {
        let since = |series: &Series, from_ms: u64| {
            Vec::from_iter(series.backups.iter().copied().filter(|at_ms| *at_ms >= from_ms))
        };
        let Some(own) = self.series_of(taken_ms) else { return Vec::new() };
        let others = self.main_line().into_iter().filter(|it| it.epoch != own.epoch);
        let others = others.map(|it| since(it, own.epoch.start_ms)).filter(|it| !it.is_empty());
        [since(own, taken_ms)].into_iter().chain(others).collect()
    }

    /// Returns the backups that expire if `keep` remain up to that of `taken_ms`, oldest first, and
    /// the number of backups that are protected because their epochs may be alive.
    pub fn expired(&self, taken_ms: u64, keep: usize) -> (Vec<u64>, usize) {
        let Some(own) = self.series_of(taken_ms) else { return (Vec::new(), 0) };
        let (mut ended, mut protected) = (Vec::<&u64>::new(), 0);
        for other in self.0.iter().filter(|it| it.epoch != own.epoch) {
            match own.has_outlived(other) {
                true => ended.extend(&other.backups),
                false => protected += other.backups.len(),
            }
        }
        ended.sort_unstable();
        // Later backups may come from a concurrent job, which must not lose its own.
        let earlier = own.backups.iter().filter(|at_ms| **at_ms <= taken_ms);
        let mut expired: Vec<u64> =
            ended.into_iter().chain(earlier).rev().skip(keep).copied().collect();
        expired.sort_unstable();
        (expired, protected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the history of a first epoch, and of a restore at time 25 of its backup of `base_ms`.
    fn history(original: &[u64], base_ms: u64, restored: &[u64]) -> History {
        let first = Epoch::parse("1-0-0").unwrap();
        let second =
            Epoch::parse(&Epoch { id: u64::MAX, base_ms, start_ms: 25 }.to_string()).unwrap();
        let markers =
            original.iter().map(|at| (*at, first)).chain(restored.iter().map(|at| (*at, second)));
        let markers: BTreeMap<_, _> = markers.collect();
        History::new(markers.keys().copied(), &markers)
    }

    #[test]
    fn copy_neither_displaces_nor_binds_the_original() {
        let history = history(&[10, 20, 30], 20, &[40, 50]);
        assert_eq!(history.newest(None), Some(Newest::Backup(30)));
        assert_eq!(history.newest(Some(u64::MAX)), Some(Newest::Backup(50)));
        assert_eq!(history.expired(50, 1), (vec![40], 3));
        assert_eq!(history.binding(20), [[20, 30]]);
        assert_eq!(history.binding(50), [[50], [30]]);
    }

    #[test]
    fn successor_is_newest_and_binds_older_backups() {
        let history = history(&[10, 20], 20, &[30]);
        assert_eq!(history.newest(None), Some(Newest::Backup(30)));
        assert_eq!(history.expired(30, 1), (vec![], 2));
        assert_eq!(history.binding(20), [[20], [30]]);
        assert_eq!(history.binding(30), [[30]]);
    }

    #[test]
    fn rollback_is_ambiguous_until_the_original_has_ended() {
        assert_eq!(history(&[10, 20], 10, &[30]).newest(None), Some(Newest::Diverged([20, 30])));
        let late = 30 + ENDED_AFTER_MS;
        let history = history(&[10, 20], 10, &[30, late]);
        assert_eq!(history.newest(None), Some(Newest::Backup(late)));
        assert_eq!(history.expired(late, 3), (vec![10], 0));
    }

    #[test]
    fn unmarked_backups_continue_after_an_upgrade_but_not_in_a_copy() {
        for (epoch, expired) in
            [("1-0-0", vec![10, 20]), ("7-5-5", vec![10, 20]), ("7-20-25", vec![])]
        {
            let markers = [(30, Epoch::parse(epoch).unwrap())].into();
            let history = History::new([30, 20, 10].into_iter(), &markers);
            assert_eq!(history.expired(30, 1).0, expired, "{epoch}");
        }
    }
}

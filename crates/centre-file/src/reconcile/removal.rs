//! Extra confirmation for plans that remove most objects of a kind.
//!
//! Scripts routinely pass `--yes`, and a file may be truncated, generated from empty input, or
//! simply the wrong one. Such a plan therefore requires its removal count, which shows that the
//! operator has reviewed it.

use std::collections::BTreeMap;
use std::fmt;

use acd::ids::PrincipalId;

use super::difference::{ChangeKind, ObjectChange, is_self};
use super::object::ObjectKind;
use super::running::RunningConfig;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Removal {
    /// Total number of removed objects.
    count: usize,
    /// Kinds that lose more than half of their objects, with the removed and total counts. Removing
    /// more than half of all objects implies at least one such kind.
    mostly_removed: Vec<(ObjectKind, usize, usize)>,
}

impl Removal {
    /// Counts the removals in a plan. `caller`, the principal that applies the plan, is never
    /// removed and is not counted.
    pub(super) fn of(
        changes: &[ObjectChange],
        running: &RunningConfig,
        caller: &PrincipalId,
    ) -> Self {
        let mut removed: BTreeMap<ObjectKind, usize> = BTreeMap::new();
        for change in changes.iter().filter(|change| change.kind == ChangeKind::Removed) {
            *removed.entry(change.object.kind).or_default() += 1;
        }
        let count = removed.values().sum();
        let most = removed.into_iter().filter_map(|(kind, gone)| {
            let others = running.objects.keys().filter(|object| !is_self(object, caller));
            let all = others.filter(|object| object.kind == kind).count();
            (gone * 2 > all).then_some((kind, gone, all))
        });
        Self { count, mostly_removed: most.collect() }
    }

    /// Returns whether the plan removes more than half of the objects of some kind, so that a
    /// simple yes does not confirm it.
    pub fn is_mass_removal(&self) -> bool {
        !self.mostly_removed.is_empty()
    }

    /// Returns the phrase that confirms the plan interactively.
    pub fn confirmation_phrase(&self) -> String {
        format!("remove {}", self.count)
    }

    /// Returns the total number of removed objects.
    pub fn count(&self) -> usize {
        self.count
    }
}

/// Lists the kinds that lose most of their objects: `118 of 120 agents, 5 of 6 queues`.
impl fmt::Display for Removal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts =
            self.mostly_removed.iter().map(|(kind, gone, all)| kind.describe_removal(*gone, *all));
        f.write_str(&parts.collect::<Vec<_>>().join(", "))
    }
}

//! Extra confirmation for plans that remove most objects of a kind.
//!
//! Scripts routinely pass `--yes`, and a file may be truncated, generated from empty input, or
//! simply the wrong one. Such a plan therefore requires its removal count, which shows that the
//! operator has reviewed it.

use std::collections::BTreeMap;
use std::fmt;

use acd::ids::PrincipalId;
use language::tr;

use super::difference::{Change, What, is_self};
use super::object::Kind;
use super::running::Running;
use crate::failure::{ErrorCode, Failure};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Removal {
    /// Total number of removed objects.
    count: usize,
    /// Kinds that lose more than half of their objects, with the removed and total counts. Removing
    /// more than half of all objects implies at least one such kind.
    most: Vec<(Kind, usize, usize)>,
}

impl Removal {
    /// Counts the removals in a plan. The principal that `applies` it is never removed and is not
    /// counted.
    pub(super) fn of(changes: &[Change], running: &Running, applies: &PrincipalId) -> Self {
        let mut removed: BTreeMap<Kind, usize> = BTreeMap::new();
        for change in changes.iter().filter(|change| change.what == What::Removed) {
            *removed.entry(change.object.kind).or_default() += 1;
        }
        let count = removed.values().sum();
        let most = removed.into_iter().filter_map(|(kind, gone)| {
            let others = running.objects.keys().filter(|object| !is_self(object, applies));
            let all = others.filter(|object| object.kind == kind).count();
            (gone * 2 > all).then_some((kind, gone, all))
        });
        Self { count, most: most.collect() }
    }

    /// Returns whether the plan needs more than a yes to confirm.
    pub(super) fn is_mass_removal(&self) -> bool {
        !self.most.is_empty()
    }

    /// Returns the phrase that confirms the plan interactively.
    pub(super) fn words(&self) -> String {
        format!("remove {}", self.count)
    }

    /// Checks the count passed as `--removes`, with or without `--yes`.
    ///
    /// # Errors
    ///
    /// Fails if the count is wrong, or is missing where `--yes` is insufficient.
    pub(super) fn check(&self, said: Option<usize>, yes: bool) -> Result<(), Failure> {
        let why = match said {
            Some(said) if said != self.count => {
                tr!("apply-removal-count-mismatch", count = self.count, said)
            }
            None if yes && self.is_mass_removal() => tr!("apply-mass-removal-cause", what = self),
            _ => return Ok(()),
        };
        Err(Failure::new(
            ErrorCode::Removals,
            tr!("error-nothing-changed"),
            why,
            tr!("apply-mass-removal-remedy", count = self.count),
        ))
    }
}

/// Lists the kinds that lose most of their objects: `118 of 120 agents, 5 of 6 queues`.
impl fmt::Display for Removal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = self.most.iter().map(|(kind, gone, all)| match kind {
            // Settings are never removed.
            Kind::Settings => tr!("apply-object-settings").to_owned(),
            Kind::Site => tr!("apply-removed-sites", gone, all),
            Kind::Skill => tr!("apply-removed-skills", gone, all),
            Kind::Calendar => tr!("apply-removed-calendars", gone, all),
            Kind::Queue => tr!("apply-removed-queues", gone, all),
            Kind::Agent => tr!("apply-removed-agents", gone, all),
            Kind::Break => tr!("apply-removed-breaks", gone, all),
            Kind::Disposition => tr!("apply-removed-dispositions", gone, all),
            Kind::Principal => tr!("apply-removed-principals", gone, all),
        });
        f.write_str(&parts.collect::<Vec<_>>().join(", "))
    }
}

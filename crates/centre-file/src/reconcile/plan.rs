//! The plan that makes a running centre match a file.

use std::collections::BTreeSet;

use acd::command::Command;
use acd::config::Object as Whole;
use acd::ids::PrincipalId;

use super::difference::{ObjectChange, differences};
use super::islands::apply_island_default;
use super::object::{Object, ObjectKind};
use super::order::{OverflowCycle, Wave, plan_waves};
use super::ownership::{keep_ownership, without_kinds};
use super::removal::Removal;
use super::running::RunningConfig;
use crate::{CentreFile, CentreFileError, limit_to_level};

/// The changes that make a running centre match a file, and the order in which to send them.
pub struct Plan {
    /// One change for each object that differs.
    pub changes: Vec<ObjectChange>,
    /// The steps that make the changes. A wave may be sent once the previous wave is committed.
    pub waves: Vec<Wave>,
    /// How many objects the plan removes.
    pub removal: Removal,
    /// Objects that are not in the file but are exempt from pruning: the caller's own principal.
    pub kept: Vec<Object>,
    /// The agents and principals that the file omits, but that stay because the plan does not prune.
    /// Empty if the file defines neither kind.
    pub unlisted: Vec<Object>,
}

/// Why a file cannot be applied to a running centre.
#[derive(Debug)]
pub enum PlanError {
    /// The file is invalid.
    File(CentreFileError),
    /// Queues would overflow into each other.
    Cycle(OverflowCycle),
}

impl Plan {
    /// Plans the changes that `caller` must send. With `prune`, objects that are not in the file
    /// are removed. The kinds that the web app owns are left alone, and the file may refer to their
    /// running objects. So are channels, score cards, quality policies and the backup destination,
    /// if the file has none of the kind.
    ///
    /// # Errors
    ///
    /// Fails if the file is invalid or its queues overflow in a cycle.
    pub fn new(
        file: &CentreFile,
        running: &RunningConfig,
        caller: &PrincipalId,
        prune: bool,
    ) -> Result<Self, PlanError> {
        let web_owned = running.web_owned();
        let file = &without_kinds(file, &web_owned);
        let is_unmanaged = |object: &Object| match object.kind {
            kind if kind.feature().is_some() && kind.editable().is_none() => {
                !file.has_entries(kind)
            }
            kind => web_owned.contains(&kind),
        };
        let external = running.objects.keys().filter(|object| is_unmanaged(object));
        let external: Vec<_> = external.cloned().collect();
        let wanted =
            crate::plan::objects(file, running.now, &external, &deleted_in_scopes(running))
                .map_err(PlanError::File)?;
        let mut wanted: Vec<_> = wanted
            .into_iter()
            .map(|object| limit_to_level(running.feature_level, object))
            .collect();
        apply_island_default(&mut wanted, file, running);
        keep_ownership(&mut wanted, running);
        let own = Object { kind: ObjectKind::Principal, id: caller.as_str().into() };
        let is_named = file.principals.iter().any(|entry| entry.id.0 == *caller);
        let keeps_own = prune
            && !is_named
            && !web_owned.contains(&own.kind)
            && running.objects.contains_key(&own);
        let mut unlisted = Vec::new();
        if !prune && (!file.agents.is_empty() || !file.principals.is_empty()) {
            let listed: BTreeSet<_> = wanted.iter().map(Object::of).collect();
            let is_unlisted = |object: &&Object| {
                matches!(object.kind, ObjectKind::Agent | ObjectKind::Principal)
                    && !listed.contains(*object)
                    && !is_unmanaged(object)
                    && **object != own
            };
            unlisted.extend(running.objects.keys().filter(is_unlisted).cloned());
        }
        let mut changes = differences(wanted, running, prune, caller);
        changes.retain(|change| !is_unmanaged(&change.object));
        let plan = Self::of_changes(changes, running, caller).map_err(PlanError::Cycle)?;
        Ok(Self { kept: keeps_own.then_some(own).into_iter().collect(), unlisted, ..plan })
    }

    /// Returns the command of a plan that has at most one, with its expected revision.
    pub fn only_command(&self, feature_level: u32) -> Option<Command> {
        let step = self.waves.first()?.first()?;
        let ObjectChange { before, revision, .. } = &self.changes[step.change];
        Some(step.next_command(feature_level, before.as_ref(), Some(*revision))?.0)
    }

    /// Orders `changes`, which are sorted by object.
    pub(super) fn of_changes(
        changes: Vec<ObjectChange>,
        running: &RunningConfig,
        caller: &PrincipalId,
    ) -> Result<Self, OverflowCycle> {
        let waves = plan_waves(&changes, running, caller)?;
        let removal = Removal::of(&changes, running, caller);
        Ok(Self { changes, waves, removal, kept: Vec::new(), unlisted: Vec::new() })
    }
}

/// Returns the deleted sites and queues that access scopes still name. A scope keeps them, because
/// an empty scope would be unrestricted.
fn deleted_in_scopes(running: &RunningConfig) -> Vec<Object> {
    let scopes = running.objects.values().flat_map(|object| match &object.whole {
        Whole::Principal(principal) => vec![&principal.scope],
        Whole::Settings(settings) => {
            let groups = settings.provider.iter().flat_map(|provider| &provider.roles);
            groups.filter_map(|group| group.scope.as_ref()).collect()
        }
        _ => Vec::new(),
    });
    let named: BTreeSet<_> = scopes.flat_map(crate::plan::scope_references).collect();
    named.into_iter().filter(|object| !running.objects.contains_key(object)).collect()
}

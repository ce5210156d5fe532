//! The plan that makes a running centre match a file.

use acd::ids::PrincipalId;

use super::difference::{ObjectChange, differences};
use super::islands::apply_island_default;
use super::object::{Object, ObjectKind};
use super::order::{OverflowCycle, Wave, plan_waves};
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
    /// are removed.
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
        let wanted = file.to_objects(running.now).map_err(PlanError::File)?;
        let mut wanted: Vec<_> = wanted
            .into_iter()
            .map(|object| limit_to_level(running.feature_level, object))
            .collect();
        apply_island_default(&mut wanted, file, running);
        let own = Object { kind: ObjectKind::Principal, id: caller.as_str().into() };
        let is_named = file.principals.iter().any(|entry| entry.id.0 == *caller);
        let keeps_own = prune && !is_named && running.objects.contains_key(&own);
        let changes = differences(wanted, running, prune, caller);
        let waves = plan_waves(&changes, running, caller).map_err(PlanError::Cycle)?;
        let removal = Removal::of(&changes, running, caller);
        Ok(Self { changes, waves, removal, kept: keeps_own.then_some(own).into_iter().collect() })
    }
}

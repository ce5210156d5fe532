//! Elevations, which give a console temporary write access.

mod apply;
mod codec;
pub mod elevation;
pub mod limits;
pub(crate) mod rejections;
#[cfg(test)]
mod samples;

use alloc::collections::BTreeMap;
use alloc::string::String;

use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::centre_wide_metadata;
use crate::command::{Command, CommandMetadata, OperationsCommand, Request, ScopeHandling};
use crate::config::limit;
use crate::elevation::Elevation;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, Seq};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;
use crate::table::HashMode;

/// The granted elevations. May include expired ones.
#[derive(Clone, Default)]
pub(crate) struct Elevations {
    by_number: BTreeMap<Seq, Elevation>,
}

impl Centre {
    /// Iterates over a principal's unexpired elevations (grants of time-limited write access) in
    /// creation order.
    pub fn elevations_of(&self, principal: &PrincipalId) -> impl Iterator<Item = &Elevation> {
        let now = self.clocks.now;
        let all = self.features.elevations.by_number.values();
        all.filter(move |entry| entry.principal == *principal && entry.is_good(now))
    }

    /// Checks that the elevation (time-limited write access) named in `request`, if any, is valid.
    ///
    /// # Errors
    ///
    /// Returns [`Rejection::NotElevated`] if the elevation has expired or does not belong to the
    /// principal.
    pub fn check_elevation(
        &self,
        principal: &PrincipalId,
        request: &Request,
        command: &Command,
    ) -> Result<(), Rejection> {
        let takes_one =
            || self.supports_level(level::ELEVATION) && command.metadata().takes_elevation;
        let Some(number) = request.elevation.filter(|_| takes_one()) else { return Ok(()) };
        let why = match self.features.elevations.by_number.get(&number) {
            _ if number == Seq(0) => "this console only looks",
            Some(existing) if existing.principal != *principal => {
                "its elevation is somebody else's"
            }
            Some(existing) if existing.is_good(self.clocks.now) => return Ok(()),
            _ => "its elevation is over",
        };
        Err(Rejection::NotElevated { why })
    }

    /// Removes the elevation (time-limited write access) from a request if the cluster's feature
    /// level predates elevations, so that older binaries, which lack the field, reach the same
    /// state.
    pub(crate) fn strip_unsupported_elevation(&self, request: Request) -> Request {
        let elevation = request.elevation.filter(|_| self.supports_level(level::ELEVATION));
        Request { elevation, ..request }
    }
}

impl Feature for Elevations {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let name = match command {
            Command::Duty(OperationsCommand::Elevate { .. }) => "elevate",
            Command::Duty(OperationsCommand::StepDown { .. }) => "step down",
            _ => misrouted(),
        };
        let roles = [Role::Supervisor, Role::Operator, Role::Admin];
        let metadata = centre_wide_metadata(name, level::ELEVATION, &roles).without_elevation();
        CommandMetadata { limit: ScopeHandling::Own, ..metadata }
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        match command {
            Command::Duty(OperationsCommand::Elevate { duration }) => {
                centre.elevate(sender.principal, duration)
            }
            Command::Duty(OperationsCommand::StepDown { elevation }) => {
                centre.drop_elevation(sender.principal, elevation)
            }
            _ => misrouted(),
        }
    }

    fn undo(centre: &Centre, command: &Command) -> Option<Command> {
        // A dropped elevation must be requested again.
        let Command::Duty(OperationsCommand::Elevate { .. }) = command else { return None };
        // The elevation will draw the next sequence number; nothing else draws one first.
        Some(OperationsCommand::StepDown { elevation: Seq(centre.last_seq.0 + 1) }.into())
    }

    fn is_urgent(_: &Command) -> bool {
        true
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        self.by_number.values().map(|elevation| elevation.hash(digest)).fold(0, u128::wrapping_add)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.by_number.values().for_each(|elevation| out(Item::Elevation(elevation.to_stored())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::Elevation(stored) = item else { misrouted() };
        let elevation = Elevation::from_stored(stored, "Elevation")?;
        let number = centre.check_allocated(elevation.number)?;
        let elevations = &mut centre.features.elevations.by_number;
        limit("elevations", elevations.len() + 1, limits::ELEVATIONS_MAX)?;
        elevations.insert(number, elevation);
        Ok(ItemKey::Number(number.0))
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let elevations = &centre.features.elevations.by_number;
        if elevations.len() > limits::ELEVATIONS_MAX {
            return Err("the number of elevations exceeds its limit".into());
        }
        match elevations.keys().all(|number| *number <= centre.last_seq) {
            true => Ok(()),
            false => Err("an elevation has an unallocated sequence number".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        true
    }

    fn on_island_start(centre: &mut Centre) {
        centre.features.elevations.by_number.clear();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An elevation granted on an island ends with the island.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Elevations hold no customer data.
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // Write access granted before the recovery may no longer be appropriate.
        centre.features.elevations.by_number.clear();
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // An elevation grants no role, so it is useless once its principal is deleted.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // An elevation is not a credential.
        false
    }
}

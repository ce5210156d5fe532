//! The replicated part of workforce management: agents' schedules, automatic moves and temporary
//! routing changes.
//!
//! Forecasts and predictions need floats and take seconds, so the `workforce` crate computes them
//! outside the state machine. Only their results enter the log.

mod codec;
mod command;
pub mod limits;
mod moves;
mod rerouting;
#[cfg(test)]
mod samples;
mod schedule;

use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use prost::Message;
use proto::stored::v1::snapshot_item::Item;
use proto::stored::v1::{AutomaticMove, SchedulePart};

use crate::apply::Outcome;
use crate::collections::digest::Digest;
use crate::command::metadata::centre_wide_metadata;
use crate::command::{Command, CommandMetadata};
use crate::config::{RebalancingRules, limit};
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::LogTime;

pub use self::command::WorkforceCommand;
pub use self::moves::is_moved_by;
use self::rerouting::Reroutings;
pub use self::rerouting::rerouted;
pub use self::schedule::{Schedules, encode_schedule, periods};

#[derive(Clone, Default)]
pub(crate) struct Workforce {
    schedules: Schedules,
    /// The parts of an unfinished upload.
    upload: Vec<Arc<SchedulePart>>,
    /// The automatic moves that are in effect and the latest reverted ones, oldest first.
    moves: Arc<Vec<AutomaticMove>>,
    reroutings: Reroutings,
}

impl Centre {
    /// Returns the agents' schedules.
    pub fn schedules(&self) -> &Schedules {
        &self.features.workforce.schedules
    }

    /// Returns the guard rails of rebalancing, if any are configured.
    pub fn rebalancing_rules(&self) -> Option<&RebalancingRules> {
        self.settings_options.rebalancing.as_ref()
    }

    /// Returns the automatic moves that are in effect and the latest reverted ones, oldest first.
    pub fn automatic_moves(&self) -> &[AutomaticMove] {
        &self.features.workforce.moves
    }

    /// Returns the number of agents in the automatic moves that are in effect.
    pub fn automatically_moved(&self) -> usize {
        let active = self.automatic_moves().iter().filter(|it| it.reverted_ms.is_none());
        active.map(|it| it.agents.len()).sum()
    }
}

impl Feature for Workforce {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Workforce(command) = command else { misrouted() };
        let rerouting = |name, queue| {
            centre_wide_metadata(name, level::TEMPORARY_ROUTING, &[Role::Supervisor])
                .with_subject(queue)
        };
        let name = match command {
            WorkforceCommand::Reroute { queue, .. } => {
                return rerouting("rebalance reroute", queue);
            }
            WorkforceCommand::RestoreRouting { queue } => {
                return rerouting("rebalance restore", queue);
            }
            WorkforceCommand::ImportSchedule { .. } => {
                let roles = [Role::Supervisor, Role::Admin];
                return centre_wide_metadata("schedule import", level::WORKFORCE, &roles);
            }
            WorkforceCommand::StartMove { .. } => "rebalance start",
            WorkforceCommand::AssessMove { .. } => "rebalance outcome",
            WorkforceCommand::RevertMove { .. } => "rebalance revert",
        };
        centre_wide_metadata(name, level::WORKFORCE, &[Role::Node])
            .nodes_only("only the leader makes automatic moves")
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        let Command::Workforce(command) = command else { misrouted() };
        match command {
            WorkforceCommand::ImportSchedule { part } => centre.import_schedule(*part),
            WorkforceCommand::StartMove { record } => centre.start_automatic_move(*record),
            WorkforceCommand::AssessMove { record } => centre.assess_automatic_move(*record),
            WorkforceCommand::RevertMove { record } => centre.revert_automatic_move(record.id),
            WorkforceCommand::Reroute { queue, helper, duration, expected } => {
                centre.reroute(queue, helper.as_ref(), duration, expected)
            }
            WorkforceCommand::RestoreRouting { queue } => centre.restore_routing(&queue),
        }
    }

    fn undo(_: &Centre, command: &Command) -> Option<Command> {
        // An import is undone by importing the previous file, and a move by `agent end-move`.
        let Command::Workforce(WorkforceCommand::Reroute { queue, .. }) = command else {
            return None;
        };
        Some(WorkforceCommand::RestoreRouting { queue: queue.clone() }.into())
    }

    fn redact(command: &mut Command, _: u32) {
        // The audit log is kept for years, and a schedule is large.
        if let Command::Workforce(WorkforceCommand::ImportSchedule { part }) = command {
            part.agents.clear();
        }
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        let parts = self.upload.iter().map(|it| (ItemKind::SchedulePart, it.encode_to_vec()));
        let moves = self.moves.iter().map(|it| (ItemKind::AutomaticMove, it.encode_to_vec()));
        let reroutings =
            self.reroutings.encode().map(|it| (ItemKind::TemporaryRouting, it.encode_to_vec()));
        let hashes = parts.chain(moves).chain(reroutings).map(|(kind, encoded)| {
            digest.start(kind as u8);
            digest.bytes(&encoded).finish()
        });
        hashes.fold(self.schedules.hash, u128::wrapping_add)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        match kind {
            ItemKind::AgentSchedule => {
                fork.schedules.iter().cloned().map(Item::AgentSchedule).for_each(out);
            }
            ItemKind::SchedulePart => {
                fork.upload.iter().map(|part| Item::SchedulePart((**part).clone())).for_each(out);
            }
            ItemKind::TemporaryRouting => {
                fork.reroutings.encode().map(Item::TemporaryRouting).for_each(out);
            }
            _ => fork.moves.iter().cloned().map(Item::AutomaticMove).for_each(out),
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let workforce = &mut centre.features.workforce;
        match item {
            Item::AgentSchedule(schedule) => {
                codec::validate_schedule(&schedule)?;
                let key = ItemKey::Text(schedule.agent.clone());
                workforce.schedules.put(schedule);
                Ok(key)
            }
            Item::SchedulePart(part) => {
                codec::validate_part(&part)?;
                let key = ItemKey::Number(part.number.into());
                workforce.upload.push(Arc::new(part));
                Ok(key)
            }
            Item::AutomaticMove(record) => {
                codec::validate_move(&record)?;
                limit("AutomaticMove", workforce.moves.len() + 1, limits::MOVES_MAX)?;
                let key = ItemKey::Number(record.id);
                Arc::make_mut(&mut workforce.moves).push(record);
                Ok(key)
            }
            Item::TemporaryRouting(stored) => {
                let key = ItemKey::Text(stored.queue.clone());
                centre.load_rerouting(stored).map(|()| key)
            }
            _ => misrouted(),
        }
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let Self { schedules, moves, reroutings, .. } = &centre.features.workforce;
        if schedules.iter().map(schedule::hash_of).fold(0, u128::wrapping_add) != schedules.hash {
            return Err("the cached hash of the schedules is wrong".into());
        }
        if schedules.iter().any(|schedule| centre.agents.find(&schedule.agent).is_none()) {
            return Err("a deleted agent has a schedule".into());
        }
        if reroutings.encode().any(|it| centre.queues.find(&it.queue).is_none()) {
            return Err("a deleted queue has a temporary routing".into());
        }
        limit("AutomaticMove", moves.len(), limits::MOVES_MAX).map_err(|why| why.to_string())
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // An island cannot see the other sites' demand, and its configuration is not merged.
        false
    }

    fn on_island_start(_: &mut Centre) {
        // The island keeps schedules for reading, and moved agents stay where they are.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island changes neither schedules nor moves.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Neither schedules nor moves hold customer data.
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        centre.features.workforce.upload.clear();
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        // The leader reverts a move to a deleted queue.
        if kind == ObjectKind::Agent {
            centre.features.workforce.schedules.put(encode_schedule(id, []));
        }
        if kind == ObjectKind::Queue {
            centre.features.workforce.reroutings.remove(id);
        }
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // No credentials are stored.
        false
    }

    fn next_deadline(&self) -> Option<LogTime> {
        self.reroutings.next_expiry
    }

    fn on_deadline(centre: &mut Centre) {
        centre.expire_reroutings();
    }
}

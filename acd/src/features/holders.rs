//! The nodes that hold call recordings.
//!
//! The recordings themselves are not replicated state. The leader lists the holders here, so that
//! its choice of default holders is stable, and so that a later leader knows what an unreachable
//! node held.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::HolderAssignments;
use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::codec::stored::{Stored, stored_commands, stored_messages};
use crate::collections::digest::Digest;
use crate::command::metadata::{centre_wide_metadata, node_only_metadata};
use crate::command::{Command, CommandMetadata};
use crate::event::{Event, ObjectKind};
use crate::features::dispatch::{hash_items, misrouted};
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level::DEFAULT_HOLDERS;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::Role;
use crate::state::centre::Centre;
use crate::table::HashMode;

/// A node that holds recordings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HolderAssignment {
    /// The node.
    pub node: NodeId,
    /// Whether the node has a `recordings_dir`. Otherwise it is a default holder.
    pub is_configured: bool,
    /// Whether a default holder is no longer needed. It deletes its parts once the other holders
    /// have them.
    pub is_surplus: bool,
    /// Whether the holder may lack parts that another holder has, apart from the last minute's.
    pub is_behind: bool,
}

/// A command about the holders of recordings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HolderCommand {
    /// Replaces the holders. Sent by the leader.
    Assign {
        /// One for each holder.
        holders: Vec<HolderAssignment>,
    },
    /// Lets the removal of a node finish although it may have the last copy of recordings.
    Abandon {
        /// A node that is being removed.
        node: NodeId,
    },
}

stored_commands! {
    HolderCommand in holder_command {
        Assign { holders }
        Abandon { node }
    }
}

stored_messages! {
    HolderAssignment { node, is_configured, is_surplus, is_behind }
}

/// The holders, and the leaving nodes whose recordings an admin has abandoned.
#[derive(Clone, Default)]
pub(crate) struct Holders {
    by_node: BTreeMap<NodeId, HolderAssignment>,
    abandoned: BTreeSet<NodeId>,
}

impl Centre {
    /// Returns whether any queue can record calls.
    pub fn records_calls(&self) -> bool {
        self.tables().queues().any(|queue| queue.recording.is_some())
    }

    /// Returns the holders of recordings, by node. There are none below feature level 7.
    pub fn recording_holders(&self) -> impl Iterator<Item = &HolderAssignment> {
        self.features.holders.by_node.values()
    }

    /// Returns the assignment of `node`, if it is a holder.
    pub fn recording_holder(&self, node: NodeId) -> Option<&HolderAssignment> {
        self.features.holders.by_node.get(&node)
    }

    /// Returns whether `node` accepts no more recordings, because it is leaving or surplus.
    pub fn is_departing_holder(&self, node: NodeId) -> bool {
        self.supports_level(DEFAULT_HOLDERS)
            && (self.is_node_leaving(node)
                || self.recording_holder(node).is_some_and(|holder| holder.is_surplus))
    }

    /// Returns the holders that are neither leaving nor surplus.
    pub fn remaining_holders(&self) -> impl Iterator<Item = &HolderAssignment> {
        self.recording_holders().filter(|holder| !self.is_departing_holder(holder.node))
    }

    /// Returns whether the removal of `node` may lose recordings.
    pub fn are_recordings_abandoned(&self, node: NodeId) -> bool {
        self.features.holders.abandoned.contains(&node)
    }

    fn is_node_leaving(&self, node: NodeId) -> bool {
        self.node(node).is_some_and(|node| node.leaving)
    }

    fn assign_holders(&mut self, holders: Vec<HolderAssignment>) -> Outcome {
        holders.iter().try_for_each(|holder| self.find_node_site(holder.node).map(drop))?;
        self.features.holders.by_node = holders.into_iter().map(|it| (it.node, it)).collect();
        Ok(Reply::Done)
    }

    fn abandon_recordings(&mut self, node: NodeId) -> Outcome {
        self.find_node_site(node)?;
        if !self.is_node_leaving(node) {
            return Err(Rejection::NodeStays { node });
        }
        self.features.holders.abandoned.insert(node);
        Ok(Reply::Done)
    }
}

impl Feature for Holders {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Holder(command) = command else { misrouted() };
        match command {
            HolderCommand::Assign { .. } => {
                node_only_metadata(DEFAULT_HOLDERS, "only the leader writes this")
            }
            HolderCommand::Abandon { .. } => {
                centre_wide_metadata("recording abandon", DEFAULT_HOLDERS, &[Role::Admin])
            }
        }
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        let Command::Holder(command) = command else { misrouted() };
        match command {
            HolderCommand::Assign { holders } => centre.assign_holders(holders),
            HolderCommand::Abandon { node } => centre.abandon_recordings(node),
        }
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // The node is removed at once.
        None
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        let node = NodeId(2);
        let holder =
            HolderAssignment { node, is_configured: true, is_surplus: false, is_behind: true };
        let commands = [
            HolderCommand::Assign { holders: Vec::new() },
            HolderCommand::Assign { holders: [holder].into() },
            HolderCommand::Abandon { node },
        ];
        commands.map(Command::from).into()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        hash_items::<Self>(self, &[ItemKind::HolderAssignments], digest)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        if !fork.by_node.is_empty() || !fork.abandoned.is_empty() {
            out(Item::HolderAssignments(HolderAssignments {
                holders: fork.by_node.values().map(HolderAssignment::to_stored).collect(),
                abandoned: fork.abandoned.iter().map(|node| node.0).collect(),
            }));
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::HolderAssignments(stored) = item else { misrouted() };
        centre.assign_holders(Stored::from_stored(stored.holders, "HolderAssignments.holders")?)?;
        for node in stored.abandoned {
            centre.abandon_recordings(NodeId(node))?;
        }
        Ok(ItemKey::Number(0))
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let Self { by_node, abandoned } = &centre.features.holders;
        let is_valid = by_node.keys().all(|node| centre.node(*node).is_some())
            && abandoned.iter().all(|node| centre.is_node_leaving(*node));
        match is_valid {
            true => Ok(()),
            false => Err("a holder was removed, or an abandoned one is not leaving".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        false
    }

    fn on_island_start(centre: &mut Centre) {
        // An island has no recording store.
        centre.features.holders = Self::default();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // The site's connector uploads its recordings afterwards.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Each holder applies the erasures to its own files.
    }

    fn on_recovery(centre: &mut Centre, _: NodeId) {
        // Nodes that still have recordings report them, and are listed again.
        centre.features.holders = Self::default();
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A site is deleted only after its nodes.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // The state names no principal.
        false
    }

    fn on_events(centre: &mut Centre, first: usize) {
        let holders = &mut centre.features.holders;
        for event in centre.events.iter().skip(first) {
            if let Event::NodeRemoved { node } = event {
                holders.by_node.remove(node);
            }
            // A leaving node's role changes only when its removal is cancelled.
            if let Event::NodeRemoved { node } | Event::NodeRoleChanged { node, .. } = event {
                holders.abandoned.remove(node);
            }
        }
    }
}

//! IVR flows: their definitions, and the statistics of their sessions.
//!
//! A flow is a configuration object, which [`Put`](crate::command::Put) writes. The state machine
//! validates and stores flows but does not run them: each connector runs its callers' sessions
//! locally, so that a key press waits for no quorum. When a session ends, the connector reports its
//! choices and outcome, which are counted in the [interval statistics](crate::report::IntervalStats).

mod apply;
mod codec;
mod destination;
mod flow;
pub mod limits;
mod object_kind;
#[cfg(test)]
mod samples;
mod session;
mod validation;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use prost::Message;
use proto::stored::v1;
use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::centre_wide_metadata;
use crate::command::{Command, CommandMetadata, ConfigCommand, Subject};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::object_kind::FeatureObject;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, Revision};
use crate::island::Island;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::HashMode;

pub(crate) use self::destination::is_key;
pub use self::destination::{Destination, QueueExits};
pub use self::flow::{
    Action, AttributeName, Extension, Flow, FlowCase, FlowId, FlowStep, InputRetry, SoundName,
    Speech, StepId,
};
pub use self::session::{
    FLOW_ATTRIBUTE, IvrChoice, IvrEvent, IvrKey, IvrOutcome, IvrSession, PATH_ATTRIBUTE,
};
pub use self::validation::FlowError;

/// A valid flow and its revision.
#[derive(Clone, Debug)]
pub struct FlowEntry {
    /// The flow.
    pub flow: Arc<Flow>,
    /// The revision, which each change increments.
    pub revision: Revision,
    hash: u128,
}

impl FlowEntry {
    fn new(flow: Arc<Flow>, revision: Revision) -> Self {
        let stored: v1::Flow = (*flow).to_stored();
        let mut digest = Digest::default();
        digest.start(ItemKind::Flow as u8);
        digest.bytes(&stored.encode_to_vec()).u64(revision.0);
        Self { flow, revision, hash: digest.finish() }
    }

    /// Returns a hash of the flow and its revision, which is the same on all replicas.
    pub fn fingerprint(&self) -> u64 {
        self.hash as u64
    }
}

/// The flows, and the sessions that were reported last.
#[derive(Clone, Default)]
pub(crate) struct Ivr {
    flows: BTreeMap<FlowId, FlowEntry>,
    /// The hashes of the latest sessions' ids, oldest first.
    recent_sessions: VecDeque<u64>,
}

impl Centre {
    /// Iterates over the IVR flows in id order.
    pub fn flows(&self) -> impl Iterator<Item = &FlowEntry> {
        self.features.ivr.flows.values()
    }

    /// Returns the IVR flow `id`.
    pub fn flow(&self, id: &FlowId) -> Option<&FlowEntry> {
        self.features.ivr.flows.get(id)
    }
}

impl Feature for Ivr {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Config(ConfigCommand::DeleteFlow { flow, .. }) = command else { misrouted() };
        centre_wide_metadata("flow delete", Flow::KIND.since, Flow::KIND.roles)
            .with_subject(Subject::Other(flow.as_str()))
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        let Command::Config(ConfigCommand::DeleteFlow { flow, expected }) = command else {
            misrouted()
        };
        centre.delete_flow(&flow, expected)
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // The core undoes the deletion of any configuration object, by putting it back.
        None
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        samples::commands()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        let flows = self.flows.values().map(|entry| entry.hash).fold(0, u128::wrapping_add);
        if self.recent_sessions.is_empty() {
            return flows;
        }
        digest.start(ItemKind::RecentIvrSessions as u8);
        for id in &self.recent_sessions {
            digest.u64(*id);
        }
        flows.wrapping_add(digest.finish())
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        if kind == ItemKind::Flow {
            fork.flows.values().for_each(|entry| out(Item::Flow(entry.into())));
        } else if !fork.recent_sessions.is_empty() {
            let ids = fork.recent_sessions.iter().copied().collect();
            out(Item::RecentIvrSessions(v1::RecentIvrSessions { ids }));
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        match item {
            Item::Flow(stored) => {
                let entry = FlowEntry::try_from(stored)?;
                centre.check_flow_references(&entry.flow)?;
                let (id, flows) = (entry.flow.id.clone(), &mut centre.features.ivr.flows);
                let key = ItemKey::Text(id.as_str().into());
                flows.insert(id, entry);
                limit("flows", flows.len(), limits::FLOWS_MAX)?;
                Ok(key)
            }
            Item::RecentIvrSessions(v1::RecentIvrSessions { ids }) => {
                limit("remembered IVR sessions", ids.len(), limits::RECENT_SESSIONS_MAX)?;
                centre.features.ivr.recent_sessions = ids.into();
                Ok(ItemKey::Number(0))
            }
            _ => misrouted(),
        }
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        centre.flows().try_for_each(|FlowEntry { flow, .. }| {
            centre.check_flow_references(flow).map_err(|why| format!("flow {}: {why}", flow.id))
        })
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // Flows are the same at all sites.
        false
    }

    fn on_island_start(_: &mut Centre) {
        // The island's callers use the flows that it knows.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // The core merges the island's counters with the rest of its interval statistics.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Counters hold no customer data. A caller's input is in the contact's attributes.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Flows grant no access, and connectors follow the recovered state.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // An object that a flow refers to cannot be deleted.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Flows belong to the centre, not to a principal.
        false
    }
}

//! Splits an island's records and state into the commands that merge them into the cluster.

use alloc::vec::Vec;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use v1::island_item::Item;

use crate::codec::encode_record;
use crate::command::ClusterCommand;
use crate::island::OwnIsland;
use crate::limits::ISLAND_PART_BYTES;
use crate::record::Record;
use crate::state::centre::Centre;

/// Splits an island's records and state into the batches (parts) in which they are merged into the
/// cluster. The same records and state always produce the same batches.
pub struct MergeBuilder<'a> {
    centre: &'a Centre,
    own: &'a OwnIsland,
    part: u32,
    items: Vec<Bytes>,
    bytes: usize,
}

impl<'a> MergeBuilder<'a> {
    /// Creates a builder of merge batches for `centre`. Returns `None` unless `centre` is the state
    /// of a site in island mode.
    pub fn new(centre: &'a Centre) -> Option<Self> {
        let own = centre.island()?;
        Some(Self { centre, own, part: 0, items: Vec::new(), bytes: 0 })
    }

    /// Creates a builder that resumes at the merge batch with index `part`. The caller must know
    /// the record with which that batch starts.
    pub fn from_part(centre: &'a Centre, part: u32) -> Option<Self> {
        Some(Self { part, ..Self::new(centre)? })
    }

    /// Adds one of the island's records to the current merge batch. Returns the command that merges
    /// the batch into the cluster once it is full. Records must be added in log order from the
    /// start.
    pub fn add(&mut self, record: &Record) -> Option<ClusterCommand> {
        match record {
            // The state keeps the agents' time until the end, and the cluster recounts the
            // contacts.
            Record::Tally(_) => None,
            record => self.push(Item::Record(encode_record(record).into())),
        }
    }

    /// Returns the remaining merge commands, which include the live state. Empty until the island
    /// has ended.
    #[doc(alias = "finish")]
    pub fn rest(mut self) -> Vec<ClusterCommand> {
        let mut parts = Vec::new();
        if let Some(over) = self.own.over {
            for item in self.centre.items_to_merge(&self.own.island, over) {
                parts.extend(self.push(item));
            }
            parts.push(self.take_part(true));
        }
        parts
    }

    fn push(&mut self, item: Item) -> Option<ClusterCommand> {
        let item = v1::IslandItem { item: Some(item) }.encode_to_vec();
        let is_full = self.bytes + item.len() > ISLAND_PART_BYTES && !self.items.is_empty();
        let part = is_full.then(|| self.take_part(false));
        self.bytes += item.len();
        self.items.push(item.into());
        part
    }

    fn take_part(&mut self, last: bool) -> ClusterCommand {
        let (part, items) = (self.part, core::mem::take(&mut self.items));
        (self.part, self.bytes) = (part + 1, 0);
        // The cluster must not advance into the island's range while the island is still assigning
        // numbers.
        let drawn =
            if self.own.over.is_some() { self.centre.last_seq } else { self.own.island.after };
        let island = self.own.island.clone();
        ClusterCommand::Adopt { island, drawn, part, last, items }
    }
}

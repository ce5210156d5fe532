//! Serialises a snapshot.

use alloc::vec::Vec;

use prost::Message;
use proto::stored::v1;
use v1::snapshot_item::Item;
use xxhash_rust::xxh3::Xxh3;

use super::{FORMAT_VERSION, Snapshot, agent, contact, field, members, objects, tally};
use crate::codec::stored::Stored;
use crate::dedup::ClosedEntry;
use crate::features::ItemKind;
use crate::limits;
use crate::table::{Entity, Fork};

/// Size in bytes of the chunks in which a snapshot is written, unless a single item is larger.
const CHUNK_BYTES: usize = 64 * 1_024;

impl Snapshot {
    /// Writes the snapshot to `sink` in chunks of about 64 KiB, and of at most
    /// [`limits::SNAPSHOT_ITEM_BYTES_MAX`].
    ///
    /// A fallible sink must record its own failure, and the caller must then discard the output.
    pub fn write(&self, sink: &mut dyn FnMut(&[u8])) {
        // No `..`, so that a new field cannot be left out of the snapshot.
        let Self {
            globals,
            sites,
            nodes,
            skills,
            calendars,
            queues,
            agents,
            principals,
            ingresses,
            subjects,
            contacts,
            closed,
            requests,
            timetables,
            codes,
            stats,
            erasures,
            merges,
            call_leases,
            features,
            state_to_hash,
        } = self;
        let mut out = Writer::new(sink);
        out.write_item(Item::Header(v1::SnapshotHeader { format_version: FORMAT_VERSION }));
        out.write_item(Item::Centre(globals.to_stored()));
        for site in sorted_by_number(sites, |site| site.seq.0) {
            out.write_item(Item::Site(site.to_stored()));
        }
        for node in nodes.values() {
            out.write_item(Item::Node(members::write_node(node, sites)));
        }
        for skill in sorted_by_id(skills) {
            out.write_item(Item::Skill(skill.to_stored()));
        }
        for calendar in sorted_by_number(calendars, |calendar| calendar.seq.0) {
            out.write_item(Item::Calendar(calendar.to_stored()));
        }
        for queue in sorted_by_number(queues, |queue| queue.seq.0) {
            out.write_item(Item::Queue(queue.to_stored()));
        }
        for agent in sorted_by_number(agents, |agent| agent.seq.0) {
            out.write_item(Item::Agent(agent::write(agent, sites)));
        }
        for principal in sorted_by_id(principals) {
            out.write_item(Item::Principal(principal.to_stored()));
        }
        for (principal, nodes) in ingresses {
            out.write_item(Item::Ingress(objects::write_ingress(principal, nodes)));
        }
        for subject in sorted_by_id(subjects) {
            out.write_item(Item::Holder(subject.to_stored()));
        }
        let names = contact::Names { queues, agents, sites };
        for contact in sorted_by_number(contacts, |contact| contact.seq.0) {
            out.write_item(Item::Contact(contact::write(contact, names)));
        }
        for ClosedEntry { contact, .. } in closed.iter() {
            out.write_item(Item::ClosedContact(contact.to_stored()));
        }
        for first in requests {
            out.write_item(Item::FirstAnswer((**first).to_stored()));
        }
        let last = ItemKind::ALL.iter().map(|kind| *kind as u32).fold(field::CALL_LEASE, u32::max);
        let mut write = |item| out.write_item(item);
        for number in 1..=last {
            match number {
                field::TIMETABLE => timetables
                    .values()
                    .map(Stored::to_stored)
                    .map(Item::Timetable)
                    .for_each(&mut write),
                field::CODE => {
                    codes.values().map(Stored::to_stored).map(Item::Choice).for_each(&mut write)
                }
                field::STATS => {
                    tally::write(stats).into_iter().map(Item::Tally).for_each(&mut write)
                }
                field::ERASURE => {
                    erasures.iter().map(Stored::to_stored).map(Item::Erasure).for_each(&mut write)
                }
                field::MERGE => {
                    merges.values().map(Stored::to_stored).map(Item::GivenBack).for_each(&mut write)
                }
                field::CALL_LEASE => {
                    call_leases.iter().for_each(|lease| write(Item::OpenLine(lease.to_stored())))
                }
                _ => features.write(number, &mut write),
            }
        }
        out.finish(state_to_hash.state_hash());
    }
}

fn sorted_by_number<T: Entity>(table: &Fork<T>, number: impl Fn(&T) -> u64) -> Vec<&T> {
    let mut all: Vec<(u64, &T)> = table.iter().map(|entity| (number(entity), entity)).collect();
    all.sort_by_key(|(number, _)| *number);
    all.into_iter().map(|(_, entity)| entity).collect()
}

/// Returns the entities of `table` in the order of their keys.
pub(crate) fn sorted_by_id<T: Entity>(table: &Fork<T>) -> Vec<&T> {
    let mut all: Vec<&T> = table.iter().collect();
    all.sort_by_key(|entity| entity.key());
    all
}

struct Writer<'a> {
    sink: &'a mut dyn FnMut(&[u8]),
    chunk: Vec<u8>,
    items: u64,
    checksum: Xxh3,
}

impl<'a> Writer<'a> {
    fn new(sink: &'a mut dyn FnMut(&[u8])) -> Self {
        Self { sink, chunk: Vec::with_capacity(CHUNK_BYTES), items: 0, checksum: Xxh3::new() }
    }

    fn write_item(&mut self, item: Item) {
        let item = v1::SnapshotItem { item: Some(item) };
        debug_assert!(
            item.encoded_len() <= limits::SNAPSHOT_ITEM_BYTES_MAX,
            "a snapshot item must not exceed the reader's size limit"
        );
        let framed = item.encode_length_delimited_to_vec();
        if self.chunk.len() + framed.len() > CHUNK_BYTES && !self.chunk.is_empty() {
            self.flush();
        }
        self.chunk.extend_from_slice(&framed);
        self.items += 1;
    }

    fn flush(&mut self) {
        self.checksum.update(&self.chunk);
        (self.sink)(&self.chunk);
        self.chunk.clear();
    }

    fn finish(mut self, state_hash: u128) {
        self.flush();
        let trailer = v1::SnapshotTrailer {
            items: self.items,
            state_hash: state_hash.to_stored(),
            checksum: self.checksum.digest(),
        };
        self.write_item(Item::Trailer(trailer));
        (self.sink)(&self.chunk);
    }
}

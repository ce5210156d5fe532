//! Restores a centre from a snapshot.

use alloc::boxed::Box;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use v1::snapshot_item::Item;
use xxhash_rust::xxh3::Xxh3;

use super::{FORMAT_VERSION, Globals, agent, bad, contact, field, members, objects, tally};
use crate::catalogue::{CalendarEntry, Skill};
use crate::codec::stored::{Stored, missing_oneof};
use crate::config::{CodeEntry, CodeList, limit};
use crate::dedup::{ClosedContact, DedupEntry};
use crate::erasure::Erasure;
use crate::features::ItemKey;
use crate::identity::CertificateSubject;
use crate::ids::{CalendarId, ChoiceId, ContactId, NodeId, PrincipalId, RequestId, Seq, SkillId};
use crate::island::IslandMerge;
use crate::queue::Queue;
use crate::rejection::Rejection;
use crate::roles::Principal;
use crate::site::Site;
use crate::state::call_leases::CallLease;
use crate::state::centre::Centre;
use crate::table::{Entity, Table};
use crate::time::LogTime;
use crate::timetable::Timetable;
use crate::{features, limits};

/// Incrementally restores a centre from a snapshot that arrives in arbitrary chunks.
///
/// An invalid chunk consumes the restorer, so restoring cannot continue after an error. At most one
/// item of up to [`limits::SNAPSHOT_ITEM_BYTES_MAX`] is buffered.
pub struct Restorer {
    partial: Box<PartialSnapshot>,
}

struct PartialSnapshot {
    centre: Centre,
    /// The buffered bytes of a snapshot item that has not fully arrived.
    pending: Vec<u8>,
    /// Sort key of the last snapshot item read.
    position: Option<ItemSortKey>,
    /// Number of snapshot items read so far.
    items: u64,
    /// Running checksum of all snapshot bytes before the trailer.
    checksum: Xxh3,
    /// The state hash from the snapshot's trailer, once it has been read.
    state_hash: Option<u128>,
}

/// The sort key of a snapshot item. Items must be in strictly ascending order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum ItemSortKey {
    Header,
    Centre,
    Site(Seq),
    Node(NodeId),
    Skill(SkillId),
    Calendar(Seq),
    Queue(Seq),
    Agent(Seq),
    Principal(PrincipalId),
    Ingress(PrincipalId),
    Subject(PrincipalId),
    Contact(Seq),
    /// A snapshot item that holds a closed contact, ordered by closing time and then by position in
    /// the snapshot.
    Closed(LogTime, u64),
    Answer(RequestId),
    /// An optional item, ordered by its field number in `SnapshotItem` and then by its own key.
    Optional(u32, OptionalKey),
    Trailer,
}

/// The sort key of an optional snapshot item among the items of its kind.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum OptionalKey {
    Feature(ItemKey),
    Timetable(Option<CalendarId>),
    Code(CodeList, ChoiceId),
    /// A snapshot item that holds some of the interval statistics, ordered by position in the
    /// snapshot.
    Stats(u64),
    /// A snapshot item that records the erasure of a customer's data, ordered by the hash of the
    /// customer's id.
    Erasure(u128),
    /// A snapshot item that holds the progress of merging a site's island-mode state into the
    /// cluster, ordered by the island's epoch.
    Merge(u64),
    /// A snapshot item that records until when a customer is assumed to be on a call, ordered by
    /// the hash of the customer's id and then by contact id.
    CallLease(u64, ContactId),
}

/// The sizes in bytes of a length-prefixed snapshot item: the prefix alone, and the total.
struct Frame {
    prefix: usize,
    total: usize,
}

impl Default for Restorer {
    fn default() -> Self {
        Self::new()
    }
}

impl Restorer {
    /// Creates an empty restorer.
    pub fn new() -> Self {
        let partial = PartialSnapshot {
            centre: Centre::new(),
            pending: Vec::new(),
            position: None,
            items: 0,
            checksum: Xxh3::new(),
            state_hash: None,
        };
        Self { partial: Box::new(partial) }
    }

    /// Consumes the next chunk of the snapshot.
    ///
    /// # Errors
    ///
    /// Returns [`Rejection::BadSnapshot`] if the chunk is not a valid continuation of a snapshot in
    /// a supported version.
    pub fn push(mut self, chunk: &[u8]) -> Result<Self, Rejection> {
        self.partial.push(chunk)?;
        Ok(self)
    }

    /// Finishes restoring and returns the centre.
    ///
    /// # Errors
    ///
    /// Returns [`Rejection::BadSnapshot`] if the snapshot is incomplete or the restored state does
    /// not match the stored hash.
    pub fn finish(self) -> Result<Centre, Rejection> {
        let PartialSnapshot { mut centre, pending, state_hash, .. } = *self.partial;
        let Some(state_hash) = state_hash else {
            return Err(bad("cut short: it ends before its trailer"));
        };
        if !pending.is_empty() {
            return Err(bad("something follows the trailer"));
        }
        centre.rebuild()?;
        if centre.state_hash() != state_hash {
            return Err(bad("the state read has another hash than the state written"));
        }
        Ok(centre)
    }
}

impl PartialSnapshot {
    fn push(&mut self, mut rest: &[u8]) -> Result<(), Rejection> {
        while !rest.is_empty() {
            if self.pending.is_empty() {
                match self.parse_frame(rest)? {
                    Some(frame) if frame.total <= rest.len() => {
                        let (item, after) = rest.split_at(frame.total);
                        self.read_item(item, frame.prefix)?;
                        rest = after;
                    }
                    _ => {
                        self.pending.extend_from_slice(rest);
                        return Ok(());
                    }
                }
            } else {
                // Take only what the item needs, reading the length prefix one byte at a time.
                let frame = self.parse_frame(&self.pending)?;
                let total = frame.map_or(self.pending.len() + 1, |frame| frame.total);
                let needed = total.saturating_sub(self.pending.len()).min(rest.len());
                let (more, after) = rest.split_at(needed);
                self.pending.extend_from_slice(more);
                rest = after;
                if let Some(frame) = self.parse_frame(&self.pending)?
                    && frame.total == self.pending.len()
                {
                    let item = core::mem::take(&mut self.pending);
                    self.read_item(&item, frame.prefix)?;
                }
            }
        }
        Ok(())
    }

    /// Parses the length prefix of the snapshot item at the start of `bytes`. Returns `None` if the
    /// prefix is incomplete.
    fn parse_frame(&self, bytes: &[u8]) -> Result<Option<Frame>, Rejection> {
        let mut length = 0;
        // Lengths up to 128 KiB take at most three bytes.
        for (at, byte) in bytes.iter().take(3).enumerate() {
            length |= usize::from(byte & 0x7f) << (7 * at);
            if length > limits::SNAPSHOT_ITEM_BYTES_MAX {
                break;
            }
            if *byte < 0x80 {
                return Ok(Some(Frame { prefix: at + 1, total: at + 1 + length }));
            }
        }
        if bytes.len() < 3 && length <= limits::SNAPSHOT_ITEM_BYTES_MAX {
            return Ok(None);
        }
        let max = limits::SNAPSHOT_ITEM_BYTES_MAX;
        Err(bad(format!("item {}: longer than {max} bytes", self.items + 1)))
    }

    /// Restores one snapshot item. `framed` starts with a length prefix of `prefix_len` bytes.
    fn read_item(&mut self, framed: &[u8], prefix_len: usize) -> Result<(), Rejection> {
        let item = self.items + 1;
        self.restore_item(framed, prefix_len).map_err(|rejection| match rejection {
            // The item itself is valid.
            Rejection::RulesUnknown { .. } => rejection,
            Rejection::BadSnapshot { what } => bad(format!("item {item}: {what}")),
            other => bad(format!("item {item}: {other}")),
        })?;
        self.items = item;
        Ok(())
    }

    fn restore_item(&mut self, framed: &[u8], prefix: usize) -> Result<(), Rejection> {
        let bytes = &framed[prefix..];
        let item = v1::SnapshotItem::decode(Bytes::copy_from_slice(bytes))
            .map_err(|_| bad("not a SnapshotItem message"))?;
        let item = item.item.ok_or_else(|| missing_oneof("SnapshotItem.item"))?;
        if let Item::Trailer(trailer) = item {
            return self.read_trailer(trailer, bytes);
        }
        self.checksum.update(framed);
        let centre = &mut self.centre;
        let position = match item {
            Item::Header(v1::SnapshotHeader { format_version }) => {
                if format_version != FORMAT_VERSION {
                    return Err(bad(format!(
                        "format version {format_version}; this program knows version \
                         {FORMAT_VERSION}"
                    )));
                }
                ItemSortKey::Header
            }
            Item::Centre(stored) => {
                centre.set_globals(Globals::from_stored(stored, "Centre")?);
                ItemSortKey::Centre
            }
            Item::Site(stored) => {
                let site = Site::from_stored(stored, "Site")?;
                let seq = centre.check_allocated(site.seq)?;
                insert_restored(&mut centre.sites, site, "sites", limits::SITES_MAX)?;
                ItemSortKey::Site(seq)
            }
            Item::Node(stored) => {
                let node = members::read_node(stored, &centre.sites)?;
                if node.id.0 > centre.last_node {
                    return Err(bad("a node with a number that has not been given"));
                }
                let id = node.id;
                centre.nodes.insert(id, node);
                limit("nodes", centre.nodes.len(), limits::NODES_MAX)?;
                ItemSortKey::Node(id)
            }
            Item::Skill(stored) => {
                let skill = Skill::from_stored(stored, "Skill")?;
                let id = skill.id.clone();
                insert_restored(&mut centre.skills, skill, "skills", limits::SKILLS_MAX)?;
                ItemSortKey::Skill(id)
            }
            Item::Calendar(stored) => {
                let calendar = CalendarEntry::from_stored(stored, "CalendarEntry")?;
                let seq = centre.check_allocated(calendar.seq)?;
                insert_restored(
                    &mut centre.calendars,
                    calendar,
                    "calendars",
                    limits::CALENDARS_MAX,
                )?;
                ItemSortKey::Calendar(seq)
            }
            Item::Queue(stored) => {
                let queue = Queue::from_stored(stored, "Queue")?;
                let seq = centre.check_allocated(queue.seq)?;
                insert_restored(&mut centre.queues, queue, "queues", limits::QUEUES_MAX)?;
                ItemSortKey::Queue(seq)
            }
            Item::Agent(stored) => {
                let Centre { queues, sites, skills, profiles, .. } = &mut *centre;
                let tables = agent::Tables { queues, sites, skills };
                let agent = agent::read(stored, tables, profiles)?;
                let seq = centre.check_allocated(agent.seq)?;
                insert_restored(&mut centre.agents, agent, "agents", limits::AGENTS_MAX)?;
                ItemSortKey::Agent(seq)
            }
            Item::Principal(stored) => {
                let principal = Principal::from_stored(stored, "Principal")?;
                let id = principal.id.clone();
                insert_restored(
                    &mut centre.principals,
                    principal,
                    "principals",
                    limits::PRINCIPALS_MAX,
                )?;
                ItemSortKey::Principal(id)
            }
            Item::Ingress(stored) => {
                let (id, nodes) = objects::read_ingress(stored)?;
                centre.ingresses.insert(id.clone(), nodes);
                ItemSortKey::Ingress(id)
            }
            Item::Holder(stored) => {
                let subject = CertificateSubject::from_stored(stored, "Holder")?;
                let id = subject.id.clone();
                insert_restored(&mut centre.subjects, subject, "holders", limits::HOLDERS_MAX)?;
                ItemSortKey::Subject(id)
            }
            Item::Contact(stored) => {
                let Centre { queues, agents, sites, principals, .. } = &*centre;
                let tables = contact::Tables { queues, agents, sites, principals };
                let contact = contact::read(stored, tables)?;
                let seq = centre.check_allocated(contact.seq)?;
                insert_restored(&mut centre.contacts, contact, "contacts", limits::CONTACTS_MAX)?;
                ItemSortKey::Contact(seq)
            }
            Item::ClosedContact(stored) => {
                let contact = ClosedContact::from_stored(stored, "ClosedContact")?;
                let live = centre.contacts.find(contact.id.as_str()).is_some();
                if live || centre.closed.find(&contact.id).is_some() {
                    return Err(bad(format!("contact {} is there twice", contact.id)));
                }
                limit("remembered contacts", centre.closed.len() + 1, limits::REMEMBERED_MAX)?;
                let closed = contact.closed;
                centre.closed.insert(contact, &mut centre.digest);
                ItemSortKey::Closed(closed, self.items)
            }
            Item::FirstAnswer(stored) => {
                let answered = DedupEntry::from_stored(stored, "FirstAnswer")?;
                let id = answered.first_answer.request.id;
                let count = centre.requests.len() + 1;
                limit("remembered requests", count, limits::REQUESTS_TOTAL_MAX)?;
                // A duplicate is rejected below, before it can be looked up.
                centre.requests.insert(answered, &mut centre.digest);
                ItemSortKey::Answer(id)
            }
            Item::Timetable(stored) => {
                let timetable = Timetable::from_stored(stored, "Timetable")?;
                let of = timetable.of.clone();
                if of.as_ref().is_some_and(|id| centre.calendars.find(id.as_str()).is_none()) {
                    return Err(bad("a timetable of a calendar that is not there"));
                }
                centre.timetables.insert(of.clone(), timetable);
                ItemSortKey::Optional(field::TIMETABLE, OptionalKey::Timetable(of))
            }
            Item::Choice(stored) => {
                let entry = CodeEntry::from_stored(stored, "ChoiceEntry")?;
                let (list, id) = (entry.config.list, entry.config.id.clone());
                let queues = &entry.config.queues;
                if queues.iter().any(|id| centre.queues.find(id.as_str()).is_none()) {
                    return Err(bad("a disposition of a queue that is not there"));
                }
                centre.codes.insert((list, id.clone()), entry);
                limit("breaks and dispositions", centre.codes.len(), 2 * limits::CHOICES_MAX)?;
                ItemSortKey::Optional(field::CODE, OptionalKey::Code(list, id))
            }
            Item::Tally(stored) => {
                tally::read(stored, &mut centre.stats)?;
                ItemSortKey::Optional(field::STATS, OptionalKey::Stats(self.items))
            }
            Item::Erasure(stored) => {
                let erasure = Erasure::from_stored(stored, "Erasure")?;
                let customer = erasure.customer;
                Arc::make_mut(&mut centre.erasures).insert(erasure);
                limit("customers who were erased", centre.erasures.len(), centre.erasures_max())?;
                ItemSortKey::Optional(field::ERASURE, OptionalKey::Erasure(customer))
            }
            Item::GivenBack(stored) => {
                let merge = IslandMerge::from_stored(stored, "GivenBack")?;
                let epoch = merge.island.epoch;
                centre.merges.insert(epoch, merge);
                limit("islands", centre.merges.len(), limits::GIVEN_BACK_MAX)?;
                ItemSortKey::Optional(field::MERGE, OptionalKey::Merge(epoch))
            }
            Item::OpenLine(stored) => {
                let line = CallLease::from_stored(stored, "OpenLine")?;
                let position = ItemSortKey::Optional(
                    field::CALL_LEASE,
                    OptionalKey::CallLease(line.customer, line.contact.clone()),
                );
                centre.call_leases.insert(line);
                let max = limits::call_leases_max(crate::level::LATEST);
                limit("open lines", centre.call_leases.len(), max)?;
                position
            }
            Item::Trailer(_) => unreachable!("the trailer is handled above"),
            item => {
                let (kind, key) = features::restore(centre, item)?;
                ItemSortKey::Optional(kind as u32, OptionalKey::Feature(key))
            }
        };
        self.advance(position)
    }

    fn advance(&mut self, position: ItemSortKey) -> Result<(), Rejection> {
        let (fits, otherwise) = match &self.position {
            None => (position == ItemSortKey::Header, "a snapshot begins with its header"),
            Some(ItemSortKey::Header) => {
                (position == ItemSortKey::Centre, "the centre follows the header")
            }
            Some(before) => (*before < position, "out of order, or there twice"),
        };
        if !fits {
            return Err(bad(otherwise));
        }
        self.position = Some(position);
        Ok(())
    }

    fn read_trailer(
        &mut self,
        trailer: v1::SnapshotTrailer,
        bytes: &[u8],
    ) -> Result<(), Rejection> {
        self.advance(ItemSortKey::Trailer)?;
        let v1::SnapshotTrailer { items, state_hash, checksum } = trailer.clone();
        if items != self.items {
            return Err(bad(format!("the trailer follows {items} items, not {}", self.items)));
        }
        if checksum != self.checksum.digest() {
            return Err(bad("the checksum is not that of the bytes"));
        }
        // The checksum does not cover the trailer, so reject anything in it beyond these three
        // fields.
        let written = v1::SnapshotItem { item: Some(Item::Trailer(trailer)) };
        if written.encode_to_vec() != bytes {
            return Err(bad("the trailer is not as it is written"));
        }
        self.state_hash = Some(u128::from_stored(state_hash, "SnapshotTrailer.state_hash")?);
        Ok(())
    }
}

impl Centre {
    fn set_globals(&mut self, globals: Globals) {
        let Globals {
            cluster,
            feature_level,
            replay,
            clocks,
            last_seq,
            last_node,
            members_revision,
            tokens,
            recovery,
            settings,
            settings_revision,
            retention,
            provider,
            customer_attributes,
            settings_options,
            audit_trail,
            erasure_key,
            lookup_key,
            checkpoint,
            island,
        } = globals;
        self.cluster = cluster;
        self.feature_level = feature_level;
        self.replay = replay;
        self.clocks = clocks;
        self.last_seq = last_seq;
        self.last_node = last_node;
        self.members_revision = members_revision;
        self.tokens = tokens;
        self.recovery = recovery;
        self.settings = settings;
        self.settings_revision = settings_revision;
        self.retention = retention;
        self.provider = provider;
        self.customer_attributes = customer_attributes;
        self.settings_options = settings_options;
        self.audit_trail = audit_trail;
        Arc::make_mut(&mut self.erasures).key = erasure_key;
        self.lookup_key = lookup_key;
        self.checkpoint = checkpoint;
        self.island = island;
    }

    /// Checks that a sequence number read from a snapshot has already been allocated, so that it
    /// cannot be allocated again.
    pub(crate) fn check_allocated(&self, seq: Seq) -> Result<Seq, Rejection> {
        if seq > self.last_seq { Err(bad("a number that has not been drawn")) } else { Ok(seq) }
    }
}

/// Inserts an entity from a snapshot into `table`, rejecting a duplicate or more than `max`
/// entities. `what` names the entities in the rejection.
pub(crate) fn insert_restored<T: Entity>(
    table: &mut Table<T>,
    entity: T,
    what: &'static str,
    max: usize,
) -> Result<(), Rejection> {
    limit(what, table.len() + 1, max)?;
    if table.find(entity.key()).is_some() {
        return Err(bad(format!("{} is twice among the {what}", entity.key())));
    }
    table.insert(entity);
    Ok(())
}

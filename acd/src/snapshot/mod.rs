//! Snapshots: the serialised state at one point in the log, from which any replica can resume.
//!
//! ```text
//! Centre::snapshot → Snapshot (forks; the centre continues) → write → chunks of bytes
//! chunks of bytes → Restorer::push, …, finish → rebuild derived state → same hash? → Centre
//! ```
//!
//! - A snapshot holds the format version, all hashed state, the last checkpoint and the state hash
//!   (see [`proto::stored::v1::SnapshotItem`]). References are stored as ids; slots, classes, heaps
//!   and derived counts are rebuilt.
//! - The same state yields the same bytes on every replica: items are ordered by sequence number or
//!   id, never by slot.
//! - A restored centre behaves exactly like the original, with the same replies, events and hashes.
//!   Restoring therefore makes no new decisions. An overdue deadline that had not fired is still
//!   pending, and a contact waiting for one specific agent keeps waiting even if re-evaluation
//!   would give that up.
//! - Truncated or corrupted input, or another format version, is rejected with a descriptive error.
//!   Partially restored state is never exposed.
//!
//! # Performance
//!
//! Taking a snapshot copies one pointer per 32 entities, 64 remembered contacts or 1 cached reply.
//! With 100,000 contacts, 10,000 agents and full deduplication tables, that is 15,000 pointers and
//! 0.1 ms. While the snapshot is alive, each modified page is copied once, which adds 20 µs to most
//! commands that do so. Writing takes 0.2 s and restoring 0.5 s, concurrently with the centre
//! (`benches/snapshots.rs`).

mod agent;
mod contact;
mod dedup;
mod holders;
mod island;
mod members;
pub(crate) mod merge_builder;
mod metrics;
mod objects;
mod operations;
mod read;
mod rebuild;
mod tally;
mod write;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::audit_log::AuditTrail;
use crate::catalogue::{CalendarEntry, Skill};
use crate::collections::chunks::Chunks;
use crate::config::{CodeEntry, CodeList, Provider, Retention, Settings, SettingsOptions};
use crate::contact::Contact;
use crate::dedup::{ClosedEntry, DedupEntry};
use crate::erasure::Erasures;
use crate::features::FeatureForks;
use crate::identity::CertificateSubject;
use crate::ids::{CalendarId, ChoiceId, NodeId, PrincipalId, Revision, Seq};
use crate::island::{IslandMerge, OwnIsland};
use crate::members::{IssuedToken, Recovery};
use crate::queue::Queue;
use crate::rejection::Rejection;
use crate::report::IntervalStats;
use crate::roles::Principal;
use crate::site::{Node, Site};
use crate::state::call_leases::CallLeases;
use crate::state::centre::{Centre, StateToHash};
use crate::table::Fork;
use crate::text::Label;
use crate::time::{Clocks, LogTime, Millis};
use crate::timetable::Timetable;

pub use read::Restorer;
pub(crate) use read::insert_restored;
pub(crate) use write::sorted_by_id;

/// The only snapshot format version that this binary reads and writes.
pub const FORMAT_VERSION: u32 = 1;

/// The field numbers in `SnapshotItem` of the core's optional items. Optional items, which include
/// those of all features, follow the other items in the order of their field numbers.
mod field {
    pub(super) const TIMETABLE: u32 = 19;
    pub(super) const CODE: u32 = 20;
    pub(super) const STATS: u32 = 21;
    pub(super) const ERASURE: u32 = 22;
    pub(super) const MERGE: u32 = 29;
    pub(super) const CALL_LEASE: u32 = 30;
}

/// An immutable point-in-time copy of the state, which can be sent to another thread and written
/// there.
pub struct Snapshot {
    globals: Globals,
    sites: Fork<Site>,
    nodes: BTreeMap<NodeId, Node>,
    skills: Fork<Skill>,
    calendars: Fork<CalendarEntry>,
    queues: Fork<Queue>,
    agents: Fork<Agent>,
    principals: Fork<Principal>,
    ingresses: BTreeMap<PrincipalId, Vec<NodeId>>,
    subjects: Fork<CertificateSubject>,
    contacts: Fork<Contact>,
    closed: Chunks<ClosedEntry>,
    requests: Vec<Arc<DedupEntry>>,
    timetables: BTreeMap<Option<CalendarId>, Timetable>,
    codes: BTreeMap<(CodeList, ChoiceId), CodeEntry>,
    stats: Arc<IntervalStats>,
    erasures: Arc<Erasures>,
    merges: BTreeMap<u64, IslandMerge>,
    call_leases: CallLeases,
    features: FeatureForks,
    state_to_hash: StateToHash,
}

/// The cluster-wide fields of the state, which a snapshot stores as a single item.
struct Globals {
    cluster: Option<Label>,
    feature_level: u32,
    replay: bool,
    clocks: Clocks,
    last_seq: Seq,
    last_node: u64,
    members_revision: Revision,
    tokens: BTreeMap<Seq, IssuedToken>,
    recovery: Option<Recovery>,
    settings: Settings,
    settings_revision: Revision,
    retention: Retention,
    provider: Option<Provider>,
    customer_attributes: Vec<Label>,
    settings_options: SettingsOptions,
    audit_trail: AuditTrail,
    erasure_key: Option<u128>,
    lookup_key: Option<u128>,
    checkpoint: Option<(u64, u128)>,
    island: Option<OwnIsland>,
}

impl Snapshot {
    /// Returns the snapshot's state hash. Takes milliseconds for a large centre.
    pub fn state_hash(&self) -> u128 {
        self.state_to_hash.state_hash()
    }
}

impl Centre {
    /// Takes a snapshot of the current state. Must be called between log entries.
    ///
    /// While the snapshot is alive, commands copy the pages that they modify, so drop it as soon as
    /// it has been written.
    pub fn snapshot(&self) -> Snapshot {
        // No `..`, so that a new field must be explicitly stored or rebuilt.
        let Self {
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
            contacts,
            agents,
            queues,
            sites,
            skills,
            calendars,
            principals,
            nodes,
            ingresses,
            subjects,
            closed,
            requests,
            timetables,
            codes,
            stats,
            erasures,
            lookup_key,
            island,
            merges,
            call_leases,
            features,
            checkpoint,
            timers: _,
            matcher: _,
            profiles: _,
            transfer_wrap_ups: _,
            calls: _,
            phones: _,
            entry: _,
            events: _,
            completed_stats: _,
            history_chunks: _,
            digest: _,
            last_sender: _,
            last_contact: _,
            touched,
            gained: _,
            to_match,
            drains_to_check,
            drain_blockers: _,
            prune_classes,
            #[cfg(any(debug_assertions, feature = "mutations"))]
                mutation: _,
        } = self;
        debug_assert!(
            touched.is_empty()
                && to_match.is_empty()
                && drains_to_check.is_empty()
                && !prune_classes,
            "a snapshot must be taken between log entries"
        );
        let (closed, requests) = if mutated!(self, MemoryNotInSnapshot) {
            (Chunks::default(), Vec::new())
        } else {
            (closed.fork(), requests.fork())
        };
        Snapshot {
            globals: Globals {
                cluster: cluster.clone(),
                feature_level: *feature_level,
                replay: *replay,
                clocks: *clocks,
                last_seq: *last_seq,
                last_node: *last_node,
                members_revision: *members_revision,
                tokens: tokens.clone(),
                recovery: *recovery,
                settings: settings.clone(),
                settings_revision: *settings_revision,
                retention: *retention,
                provider: provider.clone(),
                customer_attributes: customer_attributes.clone(),
                settings_options: settings_options.clone(),
                audit_trail: audit_trail.clone(),
                erasure_key: erasures.key(),
                lookup_key: *lookup_key,
                checkpoint: *checkpoint,
                island: island.clone(),
            },
            sites: sites.fork(),
            nodes: nodes.clone(),
            skills: skills.fork(),
            calendars: calendars.fork(),
            queues: queues.fork(),
            agents: agents.fork(),
            principals: principals.fork(),
            ingresses: ingresses.clone(),
            subjects: subjects.fork(),
            contacts: contacts.fork(),
            closed,
            requests,
            timetables: timetables.clone(),
            codes: codes.clone(),
            stats: stats.clone(),
            erasures: erasures.clone(),
            merges: merges.clone(),
            call_leases: call_leases.clone(),
            features: features.fork(),
            state_to_hash: self.state_to_hash(),
        }
    }

    /// Restores a centre from a snapshot, ready to apply the subsequent log entries.
    ///
    /// # Errors
    ///
    /// Returns [`Rejection::BadSnapshot`] if the bytes are incomplete, corrupted or of an
    /// unsupported version.
    pub fn restore(bytes: &[u8]) -> Result<Self, Rejection> {
        Restorer::new().push(bytes)?.finish()
    }
}

/// Creates a `Rejection::BadSnapshot` with the given description.
pub(crate) fn bad(description: impl Into<String>) -> Rejection {
    Rejection::BadSnapshot { what: Box::from(description.into()) }
}

// -- Values without range checks ------------------------------------------------------------------

/// Decodes a stored timestamp without a range check, because times computed by the state machine
/// may exceed the limit that applies to commands.
pub(crate) fn decode_unbounded_time(ms: u64) -> Result<LogTime, Rejection> {
    Ok(LogTime(ms))
}

/// Decodes an optional stored timestamp without a range check, because times computed by the state
/// machine may exceed the limit that applies to commands.
pub(crate) fn decode_optional_unbounded_time(
    ms: Option<u64>,
) -> Result<Option<LogTime>, Rejection> {
    Ok(ms.map(LogTime))
}

/// Decodes a stored duration without a range check, because totals accumulated by the state machine
/// may exceed the limit that applies to commands.
pub(crate) fn decode_unbounded_duration(ms: u64) -> Result<Millis, Rejection> {
    Ok(Millis(ms))
}

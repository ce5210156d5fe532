//! The Raft type configuration.

use std::cmp::Ordering;
use std::fmt;
use std::marker::PhantomData;

use acd::rejection::Rejection;
use acd::reply::Reply;
use bytes::Bytes;
use openraft::RaftTypeConfig;
use openraft::impls::leader_id_adv;
use openraft_rt::AsyncRuntime;

/// A node id. See [`acd::ids::NodeId`].
pub type NodeId = u64;
/// A leader's term and node id. The greater value wins, so two candidates in one term do not split
/// the vote.
pub type LeaderId = leader_id_adv::LeaderId<u64, NodeId>;
/// The position of an entry in the log.
pub type LogId = openraft::LogId<LeaderId>;
pub type Vote = openraft::impls::Vote<LeaderId>;
/// The Raft membership: the cluster's voters and learners.
pub type Membership = openraft::Membership<NodeId, Member>;
/// A membership and the entry that set it.
pub type StoredMembership = openraft::StoredMembership<LeaderId, Membership>;
pub type Payload = openraft::EntryPayload<EntryBytes, Membership>;
pub type Entry = openraft::impls::Entry<LeaderId, Payload>;
/// A snapshot's last entry and the membership at that point.
pub type SnapshotMeta = openraft::storage::SnapshotMeta<LeaderId, Membership>;

/// A node's address, site and disk incarnation, as known to its peers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Member {
    /// The address advertised to peers and clients, as `host:port`.
    pub address: String,
    pub site: String,
    /// The incarnation of the node's disk: a random number chosen when its data directory was
    /// created.
    pub incarnation: u128,
}

/// An encoded state machine entry ([`acd::codec::encode_entry`]). It is opaque to the log, network
/// and disk, and is decoded once, when applied.
#[derive(Clone, PartialEq, Eq)]
pub struct EntryBytes(pub Bytes);

impl fmt::Debug for EntryBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}

impl fmt::Display for EntryBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// The results of an entry's commands, in order. Empty for entries without commands.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CommandResults(pub Vec<Result<Reply, Rejection>>);

/// The Raft type configuration for a runtime, either tokio or the simulator.
pub struct Types<RT>(PhantomData<fn() -> RT>);

impl<RT: AsyncRuntime> RaftTypeConfig for Types<RT> {
    type D = EntryBytes;
    type R = CommandResults;
    type NodeId = NodeId;
    type Node = Member;
    type Term = u64;
    type LeaderId = LeaderId;
    type Vote = Vote;
    type Membership = Membership;
    type MembershipEdit = openraft::ChangeMembers<NodeId, Member>;
    type Payload = Payload;
    type Entry = Entry;
    type AsyncRuntime = RT;
    type Responder<T>
        = openraft::impls::OneshotResponder<Self, T>
    where
        T: Send + 'static;
    type Batch<T>
        = openraft::impls::InlineBatch<T>
    where
        T: Send + 'static;
    type ErrorSource = openraft::impls::BoxedErrorSource;
}

// `RaftTypeConfig` requires these traits. Deriving them would impose the same bounds on `RT`.

impl<RT> fmt::Debug for Types<RT> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Types")
    }
}

impl<RT> Clone for Types<RT> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<RT> Copy for Types<RT> {}

impl<RT> Default for Types<RT> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<RT> PartialEq for Types<RT> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<RT> Eq for Types<RT> {}

impl<RT> PartialOrd for Types<RT> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<RT> Ord for Types<RT> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

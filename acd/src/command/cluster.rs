//! Commands that act on the cluster itself.

use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use crate::config::Interval;
use crate::ids::{CalendarId, ContactId, NodeId, PrincipalId, Revision, Seq, SiteId};
use crate::island::Island;
use crate::text::{Address, Label};
use crate::time::{LogTime, Millis};

/// A replica's state hash at a checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckpointVote {
    /// The replica's node.
    pub node: NodeId,
    /// The state hash at the checkpoint.
    pub hash: u128,
}

/// The target of a leadership transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "LeaderTarget")]
pub enum LeaderChoice {
    /// Exactly this node.
    Node(NodeId),
    /// A node of this site.
    Site(SiteId),
    /// Any node except this one.
    NotNode(NodeId),
    /// Any node outside this site.
    NotSite(SiteId),
}

impl LeaderChoice {
    /// Returns whether `node` matches. `site` is the node's site, if it has one.
    pub fn is(&self, node: NodeId, site: Option<&SiteId>) -> bool {
        match self {
            Self::Node(wanted) => *wanted == node,
            Self::Site(wanted) => site == Some(wanted),
            Self::NotNode(unwanted) => *unwanted != node,
            Self::NotSite(unwanted) => site != Some(unwanted),
        }
    }
}

impl fmt::Display for LeaderChoice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(node) => write!(f, "node {}", node.0),
            Self::Site(site) => write!(f, "a node of {site}"),
            Self::NotNode(node) => write!(f, "another node than {}", node.0),
            Self::NotSite(site) => write!(f, "a node of another site than {site}"),
        }
    }
}

/// A command that acts on the cluster itself, such as its log time, checkpoints or islands.
#[derive(Clone, Debug, PartialEq)]
pub enum ClusterCommand {
    /// Bootstraps a cluster with its name, its first site with node 1, and its first administrator,
    /// who also gets the operator and supervisor roles. Accepted only once.
    Init {
        /// The cluster's display name.
        cluster: Label,
        /// The first site.
        site: SiteId,
        /// The first administrator.
        admin: PrincipalId,
        /// Whether clients control log time ([`ClusterCommand::AdvanceTo`]), which then starts
        /// in 1970. Used for replays and tests.
        replay: bool,
        /// The initial feature level. `None` means 1.
        rules: Option<u32>,
    },
    /// Advances log time so that deadlines fire in an otherwise idle cluster.
    Tick,
    /// Starts a leader's term. Must be the first command of its log entry.
    TermStarted {
        /// The new leader.
        leader: NodeId,
        /// The time for which the cluster had no leader. Clamped to the time since the previous log
        /// entry.
        gap: Millis,
    },
    /// Steps log time forward when it is too far behind for slewing. The step is a gap and does not
    /// count as attended time.
    SetTime {
        /// The time to which log time is stepped forward.
        to: LogTime,
    },
    /// Advances log time in a cluster whose clients control it.
    AdvanceTo {
        /// The new time, which must not be earlier than the current one.
        to: LogTime,
    },
    /// Records the state hash at this index and compares the replicas' hashes from the previous
    /// checkpoint.
    Checkpoint {
        /// Index of the checkpoint that the votes refer to, or 0 if there are no votes.
        about: u64,
        /// The state hashes that the replicas reported for that checkpoint.
        votes: Vec<CheckpointVote>,
    },
    /// Finalises a rolling upgrade once every member supports the new feature level. Changes to
    /// behaviour and hashing take effect with the next command.
    RaiseVersion {
        /// The feature level to raise to, one above the current level.
        to: u32,
    },
    /// Records an operator's request for a leadership transfer. The leader logs it before the
    /// transfer; Raft decides leadership, so only the audit log changes.
    TransferLeader {
        /// The node or nodes that should lead.
        to: LeaderChoice,
        /// The reason for rejecting the leadership transfer, used in the error message. If `None`,
        /// the leader transfers leadership once this command is committed, unless it already
        /// matches `to`.
        stays: Option<Label>,
    },
    /// Starts a new epoch with a single node, after permanent quorum loss or a restore from backup.
    ///
    /// Written offline as the first command of the epoch's first entry. Removes all other nodes
    /// with their sessions and streams, revokes open join tokens, and skips
    /// [`crate::limits::NODES_LEFT_OUT`] node ids. Idempotent.
    Recovered {
        /// The new epoch, a random non-zero number.
        epoch: u64,
        /// The sole remaining node: an existing member, or a new node with the first id after the
        /// skipped ones.
        node: NodeId,
        /// The node's site, which is created if needed.
        site: SiteId,
        /// The `host:port` at which peers reach the remaining node.
        address: Address,
        /// Random id of the remaining node's disk, regenerated each time the disk is initialised.
        incarnation: u128,
        /// Whether the recovered cluster has a new CA. If so, the old CA's registered and revoked
        /// certificates are forgotten and any certificate from the new CA is accepted.
        new_authority: bool,
    },
    /// Records a backup in the audit log. The sending node logs it on behalf of the requester
    /// before sending any data, so the backup contains it.
    BackUp {
        /// The node that sends the backup.
        node: NodeId,
        /// Whether the backup includes the encrypted CA key.
        with_authority: bool,
    },
    /// Erases customers. Each node removes their data from its records, and their pending callbacks
    /// are withdrawn.
    Erase {
        /// The key for hashing customer ids, which must match the cluster's if it has one. Omitted
        /// from the audit log.
        key: u128,
        /// Keyed hashes of the ids of the customers to erase.
        customers: Vec<u128>,
        /// References to the erased customers' recordings, which connectors delete.
        recordings: Vec<Label>,
        /// When a single customer is erased: their live contacts, which will be anonymised, and
        /// their recent contacts, whose recordings a partitioned ingress may report later. Omitted
        /// from the audit log.
        contacts: Vec<ContactId>,
    },
    /// Extends a calendar with opening hours that the leader computed from its timetable.
    ExtendCalendar {
        /// The calendar to extend.
        calendar: CalendarId,
        /// The calendar revision at which the timetable was read.
        revision: Revision,
        /// The intervals of opening hours, in order and without overlaps.
        open: Vec<Interval>,
        /// The time up to which the list of opening hours is complete.
        covers_until: LogTime,
    },
    /// Extends the reporting days with those that the leader computed from their timetable.
    ExtendDays {
        /// The settings revision at which the timetable was read.
        revision: Revision,
        /// Start times of the reporting days, in order.
        day_starts: Vec<LogTime>,
    },
    /// Starts an [island](crate::island) at a site that is partitioned from the quorum.
    ///
    /// This is the first entry of the island's own log, which continues from the node's copy of the
    /// cluster state. Must be the first command of its entry. Idempotent.
    Isolated {
        /// The island's epoch, a random non-zero number.
        epoch: u64,
        /// The island's only node.
        node: NodeId,
    },
    /// Ends an island so that it can be merged. This is the last entry of its log.
    EndIsland {
        /// The island's site.
        site: SiteId,
    },
    /// Merges one chunk of an island's data ([`MergeBuilder`](crate::island::MergeBuilder)) into
    /// the cluster. Chunks are applied in order, each exactly once.
    Adopt {
        /// The island being merged.
        island: Island,
        /// The last sequence number that the island assigned.
        drawn: Seq,
        /// Zero-based index of this chunk of the island's data.
        part: u32,
        /// Whether this is the last chunk of the island's data.
        last: bool,
        /// The chunk's content, as encoded `IslandItem` messages.
        items: Vec<Bytes>,
    },
}

//! Commands that act on the cluster itself.

use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use crate::config::Interval;
use crate::ids::{CalendarId, ContactId, NodeId, PrincipalId, Revision, Seq, SiteId};
use crate::text::{Address, Label};
use crate::time::{LogTime, Millis};
use crate::values::island::Island;

/// A replica's state hash at a checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckpointVote {
    /// The node whose replica reported the state hash.
    pub node: NodeId,
    /// The state hash at the checkpoint.
    pub hash: u128,
}

/// The target of a leadership transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "LeaderTarget")]
pub enum LeaderChoice {
    /// Transfer leadership to this node.
    Node(NodeId),
    /// Transfer leadership to any node at this site.
    Site(SiteId),
    /// Transfer leadership to any node except this one.
    NotNode(NodeId),
    /// Transfer leadership to any node outside this site.
    NotSite(SiteId),
}

impl LeaderChoice {
    /// Returns whether `node` is an acceptable target of the leadership transfer. `site` is the
    /// node's site, if it has one.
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
        /// The new cluster's first site, which hosts node 1.
        site: SiteId,
        /// The new cluster's first administrator.
        admin: PrincipalId,
        /// Whether clients control log time ([`ClusterCommand::AdvanceTo`]), which then starts
        /// in 1970. Used for replays and tests.
        replay: bool,
        /// The new cluster's initial feature level. `None` means level 1.
        rules: Option<u32>,
    },
    /// Advances log time so that deadlines fire in an otherwise idle cluster.
    Tick,
    /// Marks the start of a new leader's Raft term. Must be the first command of its log entry.
    TermStarted {
        /// The new leader.
        leader: NodeId,
        /// The time for which the cluster had no leader. Clamped to the time since the previous log
        /// entry.
        gap: Millis,
    },
    /// Steps log time forward when it lags too far behind the leader's clock to catch up gradually.
    /// Like a period without a quorum, the skipped time does not count as attended time.
    SetTime {
        /// The time to which log time is stepped forward.
        to: LogTime,
    },
    /// Advances log time in a replay or test cluster, where clients control the clock.
    AdvanceTo {
        /// The new log time, which must not be earlier than the current log time.
        to: LogTime,
    },
    /// Records the state hash at this command's log index, and compares the hashes that the
    /// replicas reported for the previous checkpoint to detect divergence.
    Checkpoint {
        /// The log index of the earlier checkpoint whose state hashes are reported in `votes`, or 0
        /// if none are reported.
        about: u64,
        /// The state hashes that the replicas reported for the earlier checkpoint at log index
        /// `about`.
        votes: Vec<CheckpointVote>,
    },
    /// Finalises a rolling upgrade once every member supports the new feature level. Changes to
    /// behaviour and hashing take effect with the next command.
    RaiseVersion {
        /// The feature level to raise to, one above the current level.
        to: u32,
    },
    /// Records an operator's request for a leadership transfer in the audit log. The leader commits
    /// this command before transferring; the command itself does not change the leader, which is up
    /// to Raft.
    TransferLeader {
        /// The target of the leadership transfer: a node or site to choose or to avoid.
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
        /// The recovered cluster's new epoch, a random non-zero number.
        epoch: u64,
        /// The only node of the recovered cluster. It is either an existing member, or a new node
        /// with the first id after the range that a recovery skips.
        node: NodeId,
        /// The site of the recovered cluster's only node. The site is created if it does not exist.
        site: SiteId,
        /// The `host:port` at which peers reach the recovered cluster's only node.
        address: Address,
        /// The random id of the disk of the recovered cluster's only node, regenerated each time
        /// the disk is initialised.
        incarnation: u128,
        /// Whether the recovered cluster has a new CA. If so, the old CA's registered and revoked
        /// certificates are forgotten and any certificate from the new CA is accepted.
        new_authority: bool,
    },
    /// Records a backup in the audit log. The node that serves the backup submits this on the
    /// requester's behalf before sending any data, so the backup contains its own audit entry.
    BackUp {
        /// The node that sends the backup.
        node: NodeId,
        /// Whether the backup includes the encrypted CA key.
        with_authority: bool,
    },
    /// Erases customers' personal data. Each node removes that data from its records, and the
    /// customers' pending callbacks are cancelled.
    Erase {
        /// The key with which the erased customers' ids were hashed. It must match the cluster's
        /// erasure key, if one is already set. Omitted from the audit log.
        key: u128,
        /// Keyed hashes of the ids of the customers to erase.
        customers: Vec<u128>,
        /// References to the erased customers' recordings, which connectors delete.
        recordings: Vec<Label>,
        /// If a single customer is erased, that customer's live and recent contacts. Live contacts
        /// will be anonymised; recent ones are listed because a partitioned ingress may report
        /// their recordings later. Omitted from the audit log.
        contacts: Vec<ContactId>,
    },
    /// Extends a calendar with further opening hours, which the leader computed from the calendar's
    /// recurrence rules.
    ExtendCalendar {
        /// The calendar whose opening hours are extended.
        calendar: CalendarId,
        /// The calendar's revision when the leader read its recurrence rules to compute the opening
        /// hours. The command is rejected if the revision has since changed.
        revision: Revision,
        /// The calendar's new intervals of opening hours, in order and without overlaps. They
        /// replace the current list.
        open: Vec<Interval>,
        /// The time up to which the list of opening hours is complete.
        covers_until: LogTime,
    },
    /// Extends the list of reporting days with further days, which the leader computed from the
    /// configured recurrence rules.
    ExtendDays {
        /// The revision of the centre's settings when the leader read the recurrence rules to
        /// compute the reporting days. The command is rejected if the revision has since changed.
        revision: Revision,
        /// The start times of the reporting days, in order. They replace the current list.
        day_starts: Vec<LogTime>,
    },
    /// Starts an [island](crate::island) at a site that is partitioned from the quorum.
    ///
    /// This is the first entry of the island's own log, which continues from the node's copy of the
    /// cluster state. Must be the first command of its entry. Idempotent.
    Isolated {
        /// The epoch that identifies this period of island mode, a random non-zero number.
        epoch: u64,
        /// The single node that runs the partitioned site in island mode.
        node: NodeId,
    },
    /// Ends island mode at a site so that its data can be merged into the cluster. This is the last
    /// entry of the island's own log.
    EndIsland {
        /// The site that leaves island mode.
        site: SiteId,
    },
    /// Merges one chunk of an island's data ([`MergeBuilder`](crate::island::MergeBuilder)) into
    /// the cluster. Chunks are applied in order, each exactly once.
    Adopt {
        /// The island being merged.
        island: Island,
        /// The last sequence number that the island assigned from its own range while it was
        /// partitioned.
        drawn: Seq,
        /// Zero-based index of this chunk of the island's data.
        part: u32,
        /// Whether this is the last chunk of the island's data.
        last: bool,
        /// This chunk of the island's data to merge into the cluster, as encoded `IslandItem`
        /// messages.
        items: Vec<Bytes>,
    },
}

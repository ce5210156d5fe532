//! Tracks what each peer has acknowledged, and sends it as a reminder with every append stream.
//!
//! A node checks for disk rollback only at startup ([`rollback`](super::rollback)). That misses a
//! machine restored together with its memory, which does not restart, and a machine that starts
//! without a network, which gets no responses. In both cases the connections break, so the leader
//! opens a new stream, whose header names an entry that the node must have.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use prost::Message;
use proto::peer::v1;
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::raft::stored::{log_id_from_stored, log_id_to_stored, vote_from_stored, vote_to_stored};
use crate::raft::{LeaderId, LogId, Vote};

/// Header in which a leader reminds a follower of a log entry that the follower acknowledged, for
/// disk rollback detection. Holds a [`Remembered`](v1::Remembered) message. Older releases neither
/// send nor read it.
const ACKNOWLEDGED_HEADER: &str = "quorumcall-had-bin";

/// A leader's statement of a log entry that a node has acknowledged, used to detect disk rollback.
/// The node must have that entry, unless it has since followed a later leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reminder {
    pub(super) leader: LeaderId,
    pub(super) acknowledged: LogId,
}

impl Reminder {
    pub(super) fn write(self, call: &mut MetadataMap) {
        let vote = vote_to_stored(&Vote { leader_id: self.leader, committed: true });
        let acknowledged = Some(log_id_to_stored(&self.acknowledged));
        let message = v1::Remembered { had: acknowledged, last: None, vote: Some(vote) };
        call.insert_bin(ACKNOWLEDGED_HEADER, MetadataValue::from_bytes(&message.encode_to_vec()));
    }

    /// Reads the reminder from request metadata. Returns `None` if it is absent or malformed.
    pub(crate) fn read(metadata: &MetadataMap) -> Option<Self> {
        let message =
            v1::Remembered::decode(metadata.get_bin(ACKNOWLEDGED_HEADER)?.to_bytes().ok()?).ok()?;
        let leader = vote_from_stored(message.vote?).leader_id;
        Some(Self { leader, acknowledged: log_id_from_stored(message.had?) })
    }
}

/// The log positions that one peer has acknowledged. Clones share state.
#[derive(Clone, Debug, Default)]
pub(super) struct AckedPositions(Arc<Mutex<Inner>>);

#[derive(Debug, Default)]
struct Inner {
    /// The last committed entry that the peer is known to have held.
    committed: Option<LogId>,
    /// The last entry that the peer acknowledged. A later leader may overwrite it.
    matched: Option<Reminder>,
}

impl AckedPositions {
    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that the peer has persisted the committed `entry`.
    pub(super) fn record_committed(&self, entry: Option<LogId>) {
        let mut inner = self.inner();
        inner.committed = inner.committed.max(entry);
    }

    /// Records that the peer confirmed to `leader` that its log matches up to `acknowledged`.
    pub(super) fn record_match(&self, leader: LeaderId, acknowledged: LogId) {
        let mut inner = self.inner();
        inner.matched = inner.matched.max(Some(Reminder { leader, acknowledged }));
    }

    /// Returns the acknowledged entry that `leader` should send to the peer for disk rollback
    /// detection, or `None` if nothing is known about the peer.
    pub(super) fn reminder(&self, leader: LeaderId) -> Option<Reminder> {
        let inner = self.inner();
        let matched = inner.matched.filter(|matched| matched.leader == leader);
        matched.max(inner.committed.map(|acknowledged| Reminder { leader, acknowledged }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_leader_reminds_only_of_committed_entries() {
        let [first, second] = [1, 2].map(|term| LeaderId { term, node_id: 1 });
        let entry = |index| LogId::new(first, index);
        let peer = AckedPositions::default();
        assert_eq!(peer.reminder(first), None);
        peer.record_committed(Some(entry(5)));
        peer.record_match(first, entry(9));
        for (leader, acknowledged) in [(first, entry(9)), (second, entry(5))] {
            let mut call = MetadataMap::new();
            peer.reminder(leader).unwrap().write(&mut call);
            assert_eq!(Reminder::read(&call), Some(Reminder { leader, acknowledged }));
        }
    }
}

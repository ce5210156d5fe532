//! What a peer has acknowledged, of which each stream of entries reminds it.
//!
//! A node asks what it may have forgotten only when it starts ([`went_back`](super::went_back)). A machine that is
//! restored with its memory does not start, and one that starts without a network gets no answer. But their connections are
//! broken, so the leader opens a new stream, whose header says what the node must have.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use prost::Message;
use proto::peer::v1;
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::raft::stored::{log_id_from_stored, log_id_to_stored, vote_from_stored, vote_to_stored};
use crate::raft::{LeaderId, LogId, Vote};

/// The header, a [`Remembered`](v1::Remembered) message. Earlier releases neither send nor read it.
const HAD: &str = "quorumcall-had-bin";

/// An entry that a node must have, unless it has followed a later leader than this one since.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reminder {
    pub(super) leader: LeaderId,
    pub(super) had: LogId,
}

impl Reminder {
    pub(super) fn write(self, call: &mut MetadataMap) {
        let vote = vote_to_stored(&Vote { leader_id: self.leader, committed: true });
        let had = Some(log_id_to_stored(&self.had));
        let message = v1::Remembered { had, last: None, vote: Some(vote) };
        call.insert_bin(HAD, MetadataValue::from_bytes(&message.encode_to_vec()));
    }

    /// The reminder in a call. None: it has none that can be read.
    pub(crate) fn read(call: &MetadataMap) -> Option<Self> {
        let message = v1::Remembered::decode(call.get_bin(HAD)?.to_bytes().ok()?).ok()?;
        let leader = vote_from_stored(message.vote?).leader_id;
        Some(Self { leader, had: log_id_from_stored(message.had?) })
    }
}

/// Of one peer. Clones share it.
#[derive(Clone, Debug, Default)]
pub(super) struct Acknowledged(Arc<Mutex<Inner>>);

#[derive(Debug, Default)]
struct Inner {
    /// The last entry that it had, and that is committed.
    committed: Option<LogId>,
    /// The last one that it has acknowledged. Later leaders may overwrite it.
    matched: Option<Reminder>,
}

impl Acknowledged {
    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes a committed entry that the peer's disk has.
    pub(super) fn has_committed(&self, entry: Option<LogId>) {
        let mut inner = self.inner();
        inner.committed = inner.committed.max(entry);
    }

    /// Notes the peer's answer to a leader that its log matches up to this entry.
    pub(super) fn matches(&self, leader: LeaderId, had: LogId) {
        let mut inner = self.inner();
        inner.matched = inner.matched.max(Some(Reminder { leader, had }));
    }

    /// What this leader reminds the peer of. None: it knows of nothing.
    pub(super) fn reminder(&self, leader: LeaderId) -> Option<Reminder> {
        let inner = self.inner();
        let matched = inner.matched.filter(|matched| matched.leader == leader);
        matched.max(inner.committed.map(|had| Reminder { leader, had }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_leader_reminds_only_of_what_is_committed() {
        let [first, second] = [1, 2].map(|term| LeaderId { term, node_id: 1 });
        let entry = |index| LogId::new(first, index);
        let peer = Acknowledged::default();
        assert_eq!(peer.reminder(first), None);
        peer.has_committed(Some(entry(5)));
        peer.matches(first, entry(9));
        for (leader, had) in [(first, entry(9)), (second, entry(5))] {
            let mut call = MetadataMap::new();
            peer.reminder(leader).unwrap().write(&mut call);
            assert_eq!(Reminder::read(&call), Some(Reminder { leader, had }));
        }
    }
}

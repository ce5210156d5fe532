//! Observers of running replicas.

use acd::codec::decode_submission;
use node::raft::{LogId, Membership};
use node::replica::{Applied, Observer};

use crate::history::{self, AppliedEntry, Recorder};
#[cfg(any(debug_assertions, feature = "mutations"))]
use crate::mutation::Mutation;
use crate::sim::Host;
use crate::sim::log::Appends;

/// Records what a replica does during one run.
pub(super) struct Records {
    pub(super) recorder: Recorder,
    pub(super) run: usize,
    pub(super) appends: Appends,
    /// The injected bug and the node ID.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub(super) mutation: Option<(Mutation, u64)>,
}

#[cfg(any(debug_assertions, feature = "mutations"))]
impl Records {
    fn has(&self, bug: Mutation) -> bool {
        self.mutation.is_some_and(|(mutation, _)| mutation == bug)
    }
}

impl Observer for Records {
    fn applied(&self, entry: Applied<'_>) {
        let decoded = entry.submissions.iter().map(|bytes| {
            decode_submission(bytes).expect("the simulated clients' submissions decode")
        });
        let index = entry.log_id.index;
        if let Some(at) = self.appends.first(entry.log_id) {
            self.recorder.written(index, at.as_millis() as u64);
        }
        self.recorder.applied(
            self.run,
            AppliedEntry {
                index,
                stamp: entry.stamp,
                submissions: decoded.collect(),
                answers: entry.answers.0.clone(),
                events: entry.events.to_vec(),
                hash: history::hash_after(index, entry.centre),
            },
        );
    }

    fn restored(&self, at: Option<LogId>, hash: u128) {
        if let Some(LogId { index, .. }) = at {
            self.recorder.restored(self.run, index, hash);
        }
    }

    fn members_changed(&self, at: LogId, membership: &Membership) {
        let member = |(node, member): (&u64, &node::raft::Member)| (*node, member.incarnation);
        let reached = self.appends.reached(at).into_iter();
        let of_node = |(host, index)| match host {
            Host::Node(node) => Some((node, index)),
            _ => None,
        };
        let membership = history::Membership {
            configs: membership.get_joint_config().clone(),
            incarnations: membership.nodes().map(member).collect(),
            reached: reached.filter_map(of_node).collect(),
        };
        self.recorder.membership(at.index, membership);
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutation(&self) -> Option<acd::Mutation> {
        self.mutation.and_then(|(mutation, node)| mutation.of_centre(node))
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn hides_gaps(&self) -> bool {
        self.has(Mutation::GapNotAnnounced)
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn takes_later_commits(&self) -> bool {
        self.has(Mutation::LaterCommitTaken)
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn wrong_voters(&self) -> Option<node::replica::VoterMutation> {
        self.mutation.and_then(|(mutation, _)| mutation.of_voters())
    }
}

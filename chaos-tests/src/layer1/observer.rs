//! Observers of running replicas.

use std::sync::Arc;

use acd::codec::decode_submission;
use node::raft::{LogId, Membership};
use node::replica::{ObservedEntry, Observer};

use crate::cluster::ObserverFactory;
use crate::history::{self, AppliedEntry, Recorder};
use crate::mutation::Mutation;
use crate::sim::Host;
use crate::sim::log::Appends;

/// Returns observers that record each run of each replica, and inject `mutation` into it.
#[cfg_attr(not(any(debug_assertions, feature = "mutations")), expect(unused_variables))]
pub(super) fn recording_observers(
    recorder: &Recorder,
    appends: &Appends,
    mutation: Option<Mutation>,
) -> ObserverFactory {
    let (recorder, appends) = (recorder.clone(), appends.clone());
    Arc::new(move |node| {
        Arc::new(ReplicaObserver {
            recorder: recorder.clone(),
            run: recorder.record_start(node),
            appends: appends.clone(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            mutation: mutation.map(|mutation| (mutation, node)),
        }) as Arc<dyn Observer>
    })
}

/// Records the log entries that a replica applies and the snapshots that it restores, from one
/// start to the next.
pub(super) struct ReplicaObserver {
    pub(super) recorder: Recorder,
    pub(super) run: usize,
    pub(super) appends: Appends,
    /// The injected bug, if any, and the ID of the observed node.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub(super) mutation: Option<(Mutation, u64)>,
}

#[cfg(any(debug_assertions, feature = "mutations"))]
impl ReplicaObserver {
    fn has_mutation(&self, bug: Mutation) -> bool {
        self.mutation.is_some_and(|(mutation, _)| mutation == bug)
    }
}

impl Observer for ReplicaObserver {
    fn applied(&self, entry: ObservedEntry<'_>) {
        let decoded = entry.submissions.iter().map(|bytes| {
            decode_submission(bytes).expect("the simulated clients' submissions decode")
        });
        let index = entry.log_id.index;
        if let Some(at) = self.appends.first_appended(entry.log_id) {
            self.recorder.record_write(index, at.as_millis() as u64);
        }
        self.recorder.record_apply(
            self.run,
            AppliedEntry {
                index,
                stamp: entry.timestamp,
                submissions: decoded.collect(),
                results: entry.results.0.clone(),
                events: entry.events.to_vec(),
                hash: history::hash_after(index, entry.centre),
            },
        );
    }

    fn on_restored(&self, at: Option<LogId>, hash: u128) {
        if let Some(LogId { index, .. }) = at {
            self.recorder.record_restore(self.run, index, hash);
        }
    }

    fn on_membership_changed(&self, at: LogId, membership: &Membership) {
        let member = |(node, member): (&u64, &node::raft::Member)| (*node, member.incarnation);
        let reached = self.appends.last_indexes_at(at).into_iter();
        let of_node = |(host, index)| match host {
            Host::Node(node) => Some((node, index)),
            _ => None,
        };
        let membership = history::Membership {
            configs: membership.get_joint_config().clone(),
            incarnations: membership.nodes().map(member).collect(),
            last_indexes: reached.filter_map(of_node).collect(),
        };
        self.recorder.record_membership(at.index, membership);
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutation(&self) -> Option<acd::Mutation> {
        self.mutation.and_then(|(mutation, node)| mutation.centre_mutation(node))
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn hides_gaps(&self) -> bool {
        self.has_mutation(Mutation::GapNotAnnounced)
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn voter_mutation(&self) -> Option<node::replica::VoterMutation> {
        self.mutation.and_then(|(mutation, _)| mutation.voter_mutation())
    }
}

//! Mutations: deliberately injected bugs that verify that the checks detect them.

use std::time::Duration;

use acd::Mutation as Bug;
use clap::ValueEnum;
#[cfg(any(debug_assertions, feature = "mutations"))]
use node::replica::VoterMutation;

use crate::checks::{Bounds, Invariant, Verdict, check_so_far};
use crate::history::History;
use crate::report::Report;
use crate::sim::log::Mutations;

/// A bug that is injected to check that the tests detect it. Not available in release builds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Mutation {
    /// A bug in the state machine.
    #[value(skip)]
    Centre(Bug),
    /// The leader replies before its log entries are durable.
    ReplyBeforeFsync,
    /// A node's vote is not persisted, so it is lost in a crash.
    VoteNotPersisted,
    /// A new leader does not announce the preceding leaderless period, which therefore counts
    /// towards timeouts.
    GapNotAnnounced,
    /// The log is purged although the records derived from it were never written.
    RecordsNotWritten,
    /// A learner is promoted to voter before it has caught up.
    VoteTooEarly,
    /// An unreachable voter is demoted without an operator's request.
    FewerVoters,
    /// A gateway returns to the cluster while its island still holds the calls.
    TwoSides,
    /// A gateway keeps its sessions on a local node that is partitioned from the leader.
    PlacementIgnored,
    /// A returning site gets no offers, as at feature level 4.
    ReturningSiteIdle,
}

/// A symptom that an injected bug must produce to count as detected. Any other failure may have an
/// unrelated cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symptom {
    /// The invariant is violated.
    Violation(Invariant),
    /// A node halts with this message.
    Halt(&'static str),
}

impl Symptom {
    /// Returns whether `report` shows this symptom. An unknown verdict does not count.
    pub fn appears_in(self, report: &Report) -> bool {
        match self {
            Self::Violation(invariant) => {
                report.invariants.get(&invariant.to_string()) == Some(&"false")
            }
            Self::Halt(message) => report.stopped.as_ref().is_some_and(|why| why.contains(message)),
        }
    }
}

impl Mutation {
    /// Finds a bug by its name, ignoring case and hyphens. The error lists all names.
    pub fn parse(text: &str) -> Result<Self, String> {
        let in_centre = Bug::ALL.iter().map(|bug| (format!("{bug:?}"), Self::Centre(*bug)));
        let others = Self::value_variants().iter().map(|bug| (format!("{bug:?}"), *bug));
        let (names, bugs): (Vec<String>, Vec<Self>) = in_centre.chain(others).unzip();
        let found = names.iter().position(|name| name.eq_ignore_ascii_case(&text.replace('-', "")));
        found.map(|at| bugs[at]).ok_or_else(|| format!("expected one of {}", names.join(", ")))
    }

    /// Returns the symptoms that count as detecting this bug. Any one is sufficient.
    pub fn symptoms(self) -> &'static [Symptom] {
        use Invariant::{I4, I5, I6, I8, I9, I11, I12, J2, J3, J4, J7};
        match self {
            Self::RecordsNotWritten | Self::ReplyBeforeFsync => &[Symptom::Violation(I5)],
            // A restarted node has a vote older than its log, and Raft halts as soon as the node
            // leads or follows with that vote. Two leaders in one term would require a restart
            // between two candidates' requests, with no entry of that term in the node's log; no
            // run gets that far.
            Self::VoteNotPersisted => &[
                // Raft reports this when debug assertions are enabled; otherwise a later step
                // fails.
                Symptom::Halt("must be greater than the leader id of last_log_id"),
                Symptom::Halt("no data to send"),
                Symptom::Halt("can not be owned by the installing leader"),
            ],
            Self::Centre(Bug::AttemptNotCounted) => &[Symptom::Violation(Invariant::K1)],
            Self::Centre(Bug::CarrierFaultIgnored) => &[Symptom::Violation(Invariant::K2)],
            Self::Centre(Bug::ListedCallKept) => &[Symptom::Violation(Invariant::K3)],
            Self::Centre(Bug::LeaseNotFenced) => &[Symptom::Violation(Invariant::K4)],
            Self::Centre(Bug::OutboxDropped) => &[Symptom::Violation(Invariant::K5)],
            Self::Centre(Bug::ReleaseRepeats) => &[Symptom::Violation(Invariant::K6)],
            Self::Centre(Bug::MoveNotReverted) => &[Symptom::Violation(Invariant::K7)],
            Self::Centre(Bug::FenceNotChecked) => &[Symptom::Violation(I8)],
            Self::Centre(Bug::ArrivalResetOnRequeue) => &[Symptom::Violation(I4)],
            // A retry gets a different reply, or the restored state diverges.
            Self::Centre(Bug::MemoryNotInSnapshot) => {
                &[Symptom::Violation(I6), Symptom::Violation(I9)]
            }
            Self::Centre(Bug::DeadlineInGap) | Self::GapNotAnnounced => &[Symptom::Violation(I11)],
            Self::Centre(Bug::OtherOrder) => &[Symptom::Violation(I9)],
            Self::VoteTooEarly | Self::FewerVoters => &[Symptom::Violation(I12)],
            Self::Centre(Bug::IslandNumbers) | Self::TwoSides => &[Symptom::Violation(J3)],
            Self::Centre(Bug::IslandTally | Bug::AdoptRepeats) => &[Symptom::Violation(J2)],
            Self::PlacementIgnored | Self::ReturningSiteIdle => &[Symptom::Violation(J7)],
            // Another site's call is closed twice or altered.
            Self::Centre(Bug::OtherCalls) => &[Symptom::Violation(J2), Symptom::Violation(J4)],
        }
    }

    /// Returns whether a run detected this bug.
    pub fn is_caught(self, report: &Report) -> bool {
        self.symptoms().iter().any(|catch| catch.appears_in(report))
    }

    /// Returns whether the history of an unfinished run already shows a symptom of this bug.
    pub fn shows_in(self, history: &History, bounds: Bounds) -> bool {
        self.symptoms().iter().any(|catch| match catch {
            Symptom::Violation(invariant) => {
                matches!(check_so_far(*invariant, history, bounds), Verdict::False { .. })
            }
            // A halt ends the run anyway.
            Symptom::Halt(_) => false,
        })
    }

    /// Returns the bugs that this mutation injects into the Raft log of every node.
    pub fn log_mutations(self) -> Mutations {
        match self {
            Self::ReplyBeforeFsync => Mutations { reply_before_fsync: true, ..Default::default() },
            Self::VoteNotPersisted => Mutations { vote_not_persisted: true, ..Default::default() },
            _ => Mutations::default(),
        }
    }

    /// Returns the bandwidth of the links to joining nodes in bytes per second, or `None` for
    /// normal links. `VoteTooEarly` is detectable only if joining nodes lag by many log entries.
    pub fn joiner_bandwidth(self) -> Option<u64> {
        (self == Self::VoteTooEarly).then_some(32_000)
    }

    /// Returns how long faults are injected when testing this bug, or `None` for the default. A bug
    /// that is detectable only at the end needs just a short run, since logs are purged every few
    /// seconds.
    pub fn fault_phase(self) -> Option<Duration> {
        (self == Self::RecordsNotWritten).then_some(Duration::from_secs(10))
    }

    /// Returns whether this bug is detectable only when all nodes lose power at once. Otherwise a
    /// node's peers report what its disk has lost.
    pub fn needs_full_power_cut(self) -> bool {
        self == Self::ReplyBeforeFsync
    }

    /// Returns the bug, if any, that this mutation injects into the leader's voter selection. Such
    /// a bug is detectable only with membership changes.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub fn voter_mutation(self) -> Option<VoterMutation> {
        match self {
            Self::VoteTooEarly => Some(VoterMutation::PromoteEarly),
            Self::FewerVoters => Some(VoterMutation::DemoteUnresponsive),
            _ => None,
        }
    }

    /// Returns the bug, if any, that this mutation injects into the state machine of `node`.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub fn centre_mutation(self, node: u64) -> Option<Bug> {
        /// ID of the node whose state machine is made to diverge from the other replicas.
        const DIVERGENT_NODE: u64 = 2;
        match self {
            Self::Centre(Bug::OtherOrder) if node != DIVERGENT_NODE => None,
            Self::Centre(bug) => Some(bug),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::check_all;

    fn report(stopped: Option<&str>, fails: Option<Invariant>) -> Report {
        let history = History::default();
        let verdicts = check_all(&history, Default::default());
        let mut report = Report::new(7, 1, Default::default(), &history, &verdicts);
        report.stopped = stopped.map(str::to_owned);
        if let Some(invariant) = fails {
            report.invariants.insert(invariant.to_string(), "false");
        }
        report
    }

    #[test]
    fn bugs_of_every_layer_are_found_by_name() {
        assert_eq!(Mutation::parse("other-order"), Ok(Mutation::Centre(Bug::OtherOrder)));
        assert_eq!(Mutation::parse("TwoSides"), Ok(Mutation::TwoSides));
        assert!(Mutation::parse("centre").unwrap_err().contains("OutboxDropped"));
    }

    #[test]
    fn only_expected_invariant_counts_as_catch() {
        let catch = Symptom::Violation(Invariant::I5);
        assert!(catch.appears_in(&report(None, Some(Invariant::I5))));
        assert!(catch.appears_in(&report(Some("a panic"), Some(Invariant::I5))));
        assert!(
            !catch.appears_in(&report(None, Some(Invariant::I1))),
            "a different invariant does not match"
        );
        assert!(!catch.appears_in(&report(Some("a panic"), None)), "a panic alone does not match");
        assert!(!catch.appears_in(&report(None, None)), "all verdicts are unknown");
    }

    #[test]
    fn halt_counts_as_catch_only_with_expected_message() {
        let catch = Symptom::Halt("its vote is older");
        assert!(catch.appears_in(&report(Some("node 1 stopped: its vote is older"), None)));
        assert!(!catch.appears_in(&report(Some("index out of bounds"), Some(Invariant::I5))));
        assert!(!catch.appears_in(&report(None, None)));
    }
}

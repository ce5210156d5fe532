//! Mutations: bugs put into the program on purpose, to test that the checks find them.

use std::time::Duration;

#[cfg(any(debug_assertions, feature = "mutations"))]
use node::replica::WrongVoters;

use crate::checks::{Bounds, Invariant, Verdict, judge_so_far};
use crate::history::History;
use crate::report::Report;
use crate::sim::log::Mutations;

/// A bug for a run. Release builds cannot be given one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Mutation {
    /// A leader answers before its entries are durable.
    ReplyBeforeFsync,
    /// A node that crashes forgets whom it voted for.
    VoteNotPersisted,
    /// Commands are carried out whatever offer token or session epoch they carry.
    FenceNotChecked,
    /// Whoever comes back to a queue begins at its end.
    ArrivalResetOnRequeue,
    /// Closed contacts and first answers to requests are not in snapshots.
    MemoryNotInSnapshot,
    /// A gap without a leader uses up people's time.
    DeadlineInGap,
    /// A new leader says nothing of the time before it, which uses up people's time.
    GapNotAnnounced,
    /// One replica matches in another order.
    OtherOrder,
    /// The log is purged of what made records, and those were never written.
    RecordsNotWritten,
    /// A follower believes a former leader what a later one has committed.
    LaterCommitTaken,
    /// A learner gets its vote whether or not it has caught up.
    VoteTooEarly,
    /// A voter that does not answer loses its vote, although nobody said so.
    FewerVoters,
    /// An island draws the same numbers as its cluster.
    IslandNumbers,
    /// An island counts on from what its cluster has counted.
    IslandTally,
    /// An island serves the callers of other cities, too.
    OtherCalls,
    /// What an island hands back is taken as often as it comes.
    AdoptRepeats,
    /// A gateway works with the cluster again while its island still has the calls.
    TwoSides,
    /// A gateway keeps its sessions at a local node that is cut off from the leader.
    PlacementIgnored,
    /// A returning site gets no offers, as at feature level 4.
    ReturningSiteIdle,
}

/// The required effect of a bug. Any other failure may have another cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Catch {
    /// The invariant does not hold.
    Fails(Invariant),
    /// A node halts with these words.
    Stops(&'static str),
}

impl Catch {
    /// Whether a run shows this effect. An invariant that could not be judged does not count.
    pub fn is_in(self, report: &Report) -> bool {
        match self {
            Self::Fails(invariant) => {
                report.invariants.get(&invariant.to_string()) == Some(&"false")
            }
            Self::Stops(words) => report.stopped.as_ref().is_some_and(|why| why.contains(words)),
        }
    }
}

impl Mutation {
    /// The effects that count as a catch; any one is enough.
    pub fn caught_by(self) -> &'static [Catch] {
        use Invariant::{I4, I5, I6, I8, I9, I11, I12, J2, J3, J4, J7};
        match self {
            Self::RecordsNotWritten | Self::ReplyBeforeFsync | Self::LaterCommitTaken => {
                &[Catch::Fails(I5)]
            }
            // A restarted node has a vote that is older than its log, and Raft halts as soon as the
            // node is to lead or follow by it. Two leaders in one term would need a node that
            // restarts between the requests of two candidates, with no entry of that term in its
            // log. No run gets that far.
            Self::VoteNotPersisted => &[
                // With debug assertions Raft reports this; without them a later step fails.
                Catch::Stops("must GE last_leader_log_ids"),
                Catch::Stops("no data to send"),
                Catch::Stops("can not be owned by the installing leader"),
            ],
            Self::FenceNotChecked => &[Catch::Fails(I8)],
            Self::ArrivalResetOnRequeue => &[Catch::Fails(I4)],
            // A repeat gets another answer, or the restored state differs from the others.
            Self::MemoryNotInSnapshot => &[Catch::Fails(I6), Catch::Fails(I9)],
            Self::DeadlineInGap | Self::GapNotAnnounced => &[Catch::Fails(I11)],
            Self::OtherOrder => &[Catch::Fails(I9)],
            Self::VoteTooEarly | Self::FewerVoters => &[Catch::Fails(I12)],
            Self::IslandNumbers | Self::TwoSides => &[Catch::Fails(J3)],
            Self::IslandTally | Self::AdoptRepeats => &[Catch::Fails(J2)],
            Self::PlacementIgnored | Self::ReturningSiteIdle => &[Catch::Fails(J7)],
            // A call of theirs is closed twice, or is not what it was.
            Self::OtherCalls => &[Catch::Fails(J2), Catch::Fails(J4)],
        }
    }

    /// Whether a run caught this bug.
    pub fn is_caught(self, report: &Report) -> bool {
        self.caught_by().iter().any(|catch| catch.is_in(report))
    }

    /// Whether the history of a run that is not over shows the bug already.
    pub fn shows_in(self, history: &History, bounds: Bounds) -> bool {
        self.caught_by().iter().any(|catch| match catch {
            Catch::Fails(invariant) => {
                matches!(judge_so_far(*invariant, history, bounds), Verdict::False { .. })
            }
            // That ends the run by itself.
            Catch::Stops(_) => false,
        })
    }

    /// The part of the bug in the logs of all nodes.
    pub fn of_log(self) -> Mutations {
        match self {
            Self::ReplyBeforeFsync => Mutations { reply_before_fsync: true, ..Default::default() },
            Self::VoteNotPersisted => Mutations { vote_not_persisted: true, ..Default::default() },
            _ => Mutations::default(),
        }
    }

    /// The bytes per second of the lines to nodes that join. None: usual lines. This bug shows only if
    /// such nodes lack many entries.
    pub fn slow_lines(self) -> Option<u64> {
        (self == Self::VoteTooEarly).then_some(32_000)
    }

    /// The length of the time with faults and clients, for a bug that only shows at the end: logs are purged every few
    /// seconds. None: the usual length.
    pub fn busy(self) -> Option<Duration> {
        (self == Self::RecordsNotWritten).then_some(Duration::from_secs(10))
    }

    /// Whether the bug shows only if all nodes lose power at once. Others tell a node what its disk has lost.
    pub fn needs_a_cut_of_all(self) -> bool {
        self == Self::ReplyBeforeFsync
    }

    /// The part of the bug in the leader's choice of voters. It shows only where members change.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub fn of_voters(self) -> Option<WrongVoters> {
        match self {
            Self::VoteTooEarly => Some(WrongVoters::Early),
            Self::FewerVoters => Some(WrongVoters::Fewer),
            _ => None,
        }
    }

    /// The part of the bug in a node's state machine.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub fn of_centre(self, node: u64) -> Option<acd::Mutation> {
        /// The one node that differs from the others.
        const ODD: u64 = 2;
        match self {
            Self::ReplyBeforeFsync
            | Self::VoteNotPersisted
            | Self::GapNotAnnounced
            | Self::RecordsNotWritten
            | Self::LaterCommitTaken
            | Self::VoteTooEarly
            | Self::FewerVoters
            | Self::TwoSides
            | Self::PlacementIgnored
            | Self::ReturningSiteIdle => None,
            Self::FenceNotChecked => Some(acd::Mutation::FenceNotChecked),
            Self::ArrivalResetOnRequeue => Some(acd::Mutation::ArrivalResetOnRequeue),
            Self::MemoryNotInSnapshot => Some(acd::Mutation::MemoryNotInSnapshot),
            Self::DeadlineInGap => Some(acd::Mutation::DeadlineInGap),
            Self::OtherOrder => (node == ODD).then_some(acd::Mutation::OtherOrder),
            Self::IslandNumbers => Some(acd::Mutation::IslandNumbers),
            Self::IslandTally => Some(acd::Mutation::IslandTally),
            Self::OtherCalls => Some(acd::Mutation::OtherCalls),
            Self::AdoptRepeats => Some(acd::Mutation::AdoptRepeats),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::judge;

    fn report(stopped: Option<&str>, fails: Option<Invariant>) -> Report {
        let history = History::default();
        let verdicts = judge(&history, Default::default());
        let mut report = Report::new(7, 1, Default::default(), &history, &verdicts);
        report.stopped = stopped.map(str::to_owned);
        if let Some(invariant) = fails {
            report.invariants.insert(invariant.to_string(), "false");
        }
        report
    }

    #[test]
    fn only_what_a_bug_leads_to_is_a_catch() {
        let catch = Catch::Fails(Invariant::I5);
        assert!(catch.is_in(&report(None, Some(Invariant::I5))));
        assert!(catch.is_in(&report(Some("a panic"), Some(Invariant::I5))));
        assert!(!catch.is_in(&report(None, Some(Invariant::I1))), "another invariant");
        assert!(!catch.is_in(&report(Some("a panic"), None)), "a panic alone");
        assert!(!catch.is_in(&report(None, None)), "all are unknown");
    }

    #[test]
    fn a_node_that_stops_must_say_the_expected_words() {
        let catch = Catch::Stops("its vote is older");
        assert!(catch.is_in(&report(Some("node 1 stopped: its vote is older"), None)));
        assert!(!catch.is_in(&report(Some("index out of bounds"), Some(Invariant::I5))));
        assert!(!catch.is_in(&report(None, None)));
    }
}

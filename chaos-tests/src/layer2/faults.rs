//! The layer 2 fault schedule of a seed.

use std::time::Duration;

use crate::workload::SplitMix64;

/// A temporary fault that targets the current leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// All nodes at the leader's site are killed.
    KillSite,
    /// The nodes at the leader's site and one other site are killed, leaving no quorum.
    LoseQuorum,
    /// The leader's site is partitioned in both directions. Its clients can still reach its nodes.
    BlackHole,
    /// Outbound traffic from the leader's site is dropped.
    DropOutbound,
    /// Inbound traffic to the leader's site is dropped.
    DropInbound,
    /// The leader's process is paused for longer than its lease.
    PauseLeader,
    /// The leader's disk is full.
    FullDisk,
    /// The leader's wall clock jumps by an hour.
    ClockJump {
        /// Whether the clock jumps forwards rather than backwards.
        ahead: bool,
    },
}

impl Fault {
    const ALL: [Self; 8] = [
        Self::KillSite,
        Self::LoseQuorum,
        Self::BlackHole,
        Self::DropOutbound,
        Self::DropInbound,
        Self::PauseLeader,
        Self::FullDisk,
        Self::ClockJump { ahead: true },
    ];

    /// Returns the fault's name, as used in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::KillSite => "kill_city",
            Self::LoseQuorum => "lose_quorum",
            Self::BlackHole => "black_hole",
            Self::DropOutbound => "mute_city",
            Self::DropInbound => "deaf_city",
            Self::PauseLeader => "pause_leader",
            Self::FullDisk => "full_disk",
            Self::ClockJump { .. } => "clock_jump",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlannedFault {
    /// Delay before the fault, counted from when the previous fault has ended and there is a
    /// leader.
    pub delay: Duration,
    pub fault: Fault,
    /// How long the fault lasts before it is healed.
    pub duration: Duration,
}

/// Returns the infinite fault sequence for `seed`. Each round contains every kind of fault once, in
/// a new order.
///
/// `election_max` is the maximum election timeout. Faults last longer than a leader lease plus an
/// election.
pub fn plan(seed: u64, election_max: Duration) -> impl Iterator<Item = PlannedFault> {
    let mut rng = SplitMix64::new(seed, "faults");
    let mut round: Vec<Fault> = Vec::new();
    std::iter::from_fn(move || {
        if round.is_empty() {
            round.extend(Fault::ALL);
        }
        let at = rng.below(round.len() as u64) as usize;
        let mut fault = round.swap_remove(at);
        if let Fault::ClockJump { ahead } = &mut fault {
            *ahead = rng.percent(50);
        }
        let ms = |low, high, rng: &mut SplitMix64| Duration::from_millis(rng.between(low, high));
        let duration = 2 * election_max + ms(500, 4_500, &mut rng);
        Some(PlannedFault { delay: ms(500, 3_000, &mut rng), fault, duration })
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const ELECTION: Duration = Duration::from_millis(450);

    #[test]
    fn plan_is_determined_by_seed() {
        let plan = |seed| plan(seed, ELECTION).take(40).collect::<Vec<_>>();
        assert_eq!(plan(7), plan(7));
        assert_ne!(plan(7), plan(8));
    }

    #[test]
    fn every_round_has_every_fault_and_outlasts_elections() {
        let planned: Vec<_> = plan(3, ELECTION).take(2 * Fault::ALL.len()).collect();
        for round in planned.chunks(Fault::ALL.len()) {
            let names: BTreeSet<_> = round.iter().map(|planned| planned.fault.name()).collect();
            assert_eq!(names.len(), Fault::ALL.len());
        }
        assert!(planned.iter().all(|planned| planned.duration > 2 * ELECTION));
    }
}

//! The layer 2 fault schedule of a seed.

use std::time::Duration;

use crate::workload::Dice;

/// A temporary fault that targets the current leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// All nodes at the leader's site are killed.
    KillCity,
    /// The nodes at the leader's site and one other site are killed, leaving no quorum.
    LoseQuorum,
    /// The leader's site is partitioned in both directions. Its clients can still reach its nodes.
    BlackHole,
    /// Outbound traffic from the leader's site is dropped.
    MuteCity,
    /// Inbound traffic to the leader's site is dropped.
    DeafCity,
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
        Self::KillCity,
        Self::LoseQuorum,
        Self::BlackHole,
        Self::MuteCity,
        Self::DeafCity,
        Self::PauseLeader,
        Self::FullDisk,
        Self::ClockJump { ahead: true },
    ];

    /// Returns the name used in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::KillCity => "kill_city",
            Self::LoseQuorum => "lose_quorum",
            Self::BlackHole => "black_hole",
            Self::MuteCity => "mute_city",
            Self::DeafCity => "deaf_city",
            Self::PauseLeader => "pause_leader",
            Self::FullDisk => "full_disk",
            Self::ClockJump { .. } => "clock_jump",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Planned {
    /// Delay before the fault, counted from when the previous fault has ended and there is a
    /// leader.
    pub after: Duration,
    pub fault: Fault,
    /// Duration of the fault.
    pub lasts: Duration,
}

/// Returns a seed's infinite fault sequence. Each round contains every kind once, in a new order.
///
/// `election_max` is the maximum election timeout. Faults last longer than a lease plus an
/// election.
pub fn plan(seed: u64, election_max: Duration) -> impl Iterator<Item = Planned> {
    let mut dice = Dice::new(seed, "faults");
    let mut round: Vec<Fault> = Vec::new();
    std::iter::from_fn(move || {
        if round.is_empty() {
            round.extend(Fault::ALL);
        }
        let at = dice.below(round.len() as u64) as usize;
        let mut fault = round.swap_remove(at);
        if let Fault::ClockJump { ahead } = &mut fault {
            *ahead = dice.percent(50);
        }
        let ms = |low, high, dice: &mut Dice| Duration::from_millis(dice.between(low, high));
        let lasts = 2 * election_max + ms(500, 4_500, &mut dice);
        Some(Planned { after: ms(500, 3_000, &mut dice), fault, lasts })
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
        assert!(planned.iter().all(|planned| planned.lasts > 2 * ELECTION));
    }
}

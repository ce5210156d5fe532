//! The shifts of the generated history.

use jiff::civil::Weekday;

use super::day::Day;
use crate::demo::scenario::plan::Agent;

/// A shift's first hour, its end hour, and the [kind](Agent::kind) of agent who works it.
type ShiftPattern = (u64, u64, usize);

const WEEKDAY: &[ShiftPattern] = &[
    (0, 8, 3),
    (0, 8, 2),
    (8, 16, 3),
    (8, 16, 0),
    (8, 16, 2),
    (9, 17, 1),
    (9, 18, 3),
    (10, 19, 0),
    (16, 24, 3),
    (16, 24, 2),
];
const WEEKEND: &[ShiftPattern] = &[
    (0, 8, 3),
    (0, 8, 2),
    (8, 16, 3),
    (8, 16, 0),
    (9, 17, 2),
    (10, 18, 3),
    (16, 24, 3),
    (16, 24, 2),
];

/// An agent's working hours on one day.
pub(super) struct Shift<'a> {
    pub agent: &'a Agent,
    pub from_hour: u64,
    pub to_hour: u64,
}

/// Returns a day's shifts. Agents rotate from day to day, and work at most one shift a day.
pub(super) fn shifts<'a>(day: &Day, agents: &'a [Agent]) -> Vec<Shift<'a>> {
    let is_weekend = matches!(day.weekday, Weekday::Saturday | Weekday::Sunday);
    let mut available: Vec<&Agent> = agents.iter().collect();
    // A stride of seven changes most of the staff from one day to the next.
    available.rotate_left(usize::from(day.days_ago) * 7 % agents.len().max(1));
    let staff = |&(from_hour, to_hour, kind): &ShiftPattern| {
        let position = available.iter().position(|agent| agent.kind == kind)?;
        Some(Shift { agent: available.remove(position), from_hour, to_hour })
    };
    if is_weekend { WEEKEND } else { WEEKDAY }.iter().filter_map(staff).collect()
}

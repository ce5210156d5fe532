//! The shifts of the generated history.

use jiff::civil::Weekday;

use super::day::Day;
use crate::demo::scenario::plan::Agent;

/// A shift's first hour, its end hour, and the [kinds](Agent::kind) of the agents who work it.
type ShiftPattern = (u64, u64, &'static [usize]);

const WEEKDAY: &[ShiftPattern] = &[
    (0, 8, &[3, 2, 0, 3]),
    (6, 14, &[3]),
    (8, 16, &[3, 2, 0, 2]),
    (9, 18, &[1, 0]),
    (10, 19, &[3]),
    (14, 22, &[2]),
    (16, 24, &[3, 2, 0, 3]),
];
const WEEKEND: &[ShiftPattern] =
    &[(0, 8, &[3, 2, 0]), (8, 16, &[3, 2, 0]), (9, 18, &[3, 2]), (16, 24, &[3, 2, 0])];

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
    let staff = |(from_hour, to_hour, kind): (u64, u64, usize)| {
        let position = available.iter().position(|agent| agent.kind == kind)?;
        Some(Shift { agent: available.remove(position), from_hour, to_hour })
    };
    let seats = |&(from, to, kinds): &ShiftPattern| kinds.iter().map(move |&kind| (from, to, kind));
    if is_weekend { WEEKEND } else { WEEKDAY }.iter().flat_map(seats).filter_map(staff).collect()
}

//! Computes the fraction of waiting time during which, according to the log, a suitable agent was
//! on shift and idle.

use std::collections::{BTreeMap, BTreeSet};

use acd::ids::{AgentId, QueueId};
use acd::time::LogTime;

use super::calls::{Call, CallEnding};
use super::playback::shifts::Shift;

/// A half-open time interval.
type Interval = (LogTime, LogTime);

/// Returns the fraction of callers' waiting time, from 0 to 1, during which a suitable agent was on
/// shift and idle, or `None` if no caller waited. `shifts` must be sorted by start.
///
/// Each call examines about one day's shifts.
pub fn idle_while_waiting(calls: &[Call], shifts: &[Shift]) -> Option<f64> {
    let mut conversations: BTreeMap<&AgentId, Vec<Interval>> = BTreeMap::new();
    let mut served_queues: BTreeMap<&AgentId, BTreeSet<&QueueId>> = BTreeMap::new();
    for call in calls {
        if let CallEnding::Answered { agent: Some(agent), service } = &call.ending {
            served_queues.entry(agent).or_default().insert(&call.queue);
            conversations.entry(agent).or_default().extend(service.map(|s| (s.start, s.end)));
        }
    }
    for conversations in conversations.values_mut() {
        conversations.sort_unstable();
    }
    let idle: Vec<(&Shift, Vec<Interval>)> = shifts
        .iter()
        .map(|shift| {
            let conversations =
                conversations.get(&shift.agent).map(Vec::as_slice).unwrap_or_default();
            (shift, gaps((shift.from, shift.to), conversations))
        })
        .collect();
    let longest = shifts.iter().map(|shift| shift.to.since(shift.from)).max().unwrap_or_default();
    let (mut waited, mut in_vain) = (0, 0);
    for call in calls {
        let Some(span) = call.queued else { continue };
        waited += span.length().0;
        let wait = (span.start, span.end);
        let first = idle.partition_point(|(shift, _)| shift.from.plus(longest) <= wait.0);
        let on_shift = idle[first..].iter().take_while(|(shift, _)| shift.from < wait.1).filter(
            |(shift, _)| {
                served_queues.get(&shift.agent).is_some_and(|queues| queues.contains(&call.queue))
            },
        );
        let idle = on_shift.flat_map(|(_, gaps)| {
            let first = gaps.partition_point(|gap| gap.1 <= wait.0);
            let these = gaps[first..].iter().take_while(|gap| gap.0 < wait.1);
            these.filter_map(|gap| overlap(wait, *gap))
        });
        in_vain += union_length_ms(idle.collect());
    }
    (waited > 0).then(|| in_vain as f64 / waited as f64)
}

fn overlap(a: Interval, b: Interval) -> Option<Interval> {
    let common = (a.0.max(b.0), a.1.min(b.1));
    (common.0 < common.1).then_some(common)
}

/// Returns the intervals within `range` that the sorted `conversations` do not cover, in order.
fn gaps(range: Interval, conversations: &[Interval]) -> Vec<Interval> {
    let mut gaps = Vec::new();
    let mut from = range.0;
    for (start, end) in
        conversations.iter().filter(|conversation| overlap(range, **conversation).is_some())
    {
        if *start > from {
            gaps.push((from, *start));
        }
        from = from.max(*end);
    }
    if from < range.1 {
        gaps.push((from, range.1));
    }
    gaps
}

/// Returns the length of the union of the intervals, in milliseconds.
fn union_length_ms(mut intervals: Vec<Interval>) -> u64 {
    intervals.sort_unstable();
    let mut covered = 0;
    let mut up_to = LogTime(0);
    for (from, to) in intervals {
        covered += to.since(from.max(up_to)).0;
        up_to = up_to.max(to);
    }
    covered
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(pairs: &[(u64, u64)]) -> Vec<Interval> {
        pairs.iter().map(|(a, b)| (LogTime(*a), LogTime(*b))).collect()
    }

    #[test]
    fn idle_time_is_shift_minus_conversations() {
        let shift = (LogTime(10), LogTime(100));
        assert_eq!(
            gaps(shift, &at(&[(0, 5), (10, 20), (30, 50), (40, 60)])),
            at(&[(20, 30), (60, 100)])
        );
        assert_eq!(gaps(shift, &[]), at(&[(10, 100)]));
    }

    #[test]
    fn overlapping_idle_time_counts_once() {
        assert_eq!(union_length_ms(at(&[(0, 10), (5, 15), (20, 30), (21, 22)])), 25);
    }
}

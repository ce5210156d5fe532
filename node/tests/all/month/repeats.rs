//! Reference model of repeat contacts per queue, comparing all of a customer's contacts pairwise.

use std::collections::BTreeMap;

use acd::time::{LogTime, Millis};
use proto::api::v1::RepeatCounters;

/// The end times of one customer's contacts in a queue, in order, each with whether the contact was
/// answered.
type ContactEnds = Vec<(LogTime, bool)>;

/// A reference model of repeat contacts, which holds contacts' end times by queue and customer. The
/// customer is `None` if unidentified.
#[derive(Default)]
pub struct RepeatModel(BTreeMap<String, BTreeMap<Option<String>, ContactEnds>>);

impl RepeatModel {
    /// Records the end of a contact that was in `queue`.
    pub fn add(&mut self, queue: &str, customer: Option<String>, at: LogTime, is_answered: bool) {
        let queue = self.0.entry(queue.to_owned()).or_default();
        queue.entry(customer).or_default().push((at, is_answered));
    }

    /// Counts first and repeat contacts by end time, calling `count` with the queue, the time and a
    /// function that updates the counters.
    pub fn count<'a>(
        &'a self,
        within: Millis,
        now: LogTime,
        mut count: impl FnMut(&'a str, LogTime, fn(&mut RepeatCounters)),
    ) {
        for (queue, customers) in &self.0 {
            for (customer, ends) in customers {
                for (place, (at, is_answered)) in ends.iter().enumerate() {
                    if customer.is_none() {
                        if *is_answered {
                            count(queue, *at, |sum| sum.unknown += 1);
                        }
                        continue;
                    }
                    let before =
                        |(end, answered): &(LogTime, bool)| *answered && at.since(*end) <= within;
                    if ends[..place].iter().any(before) {
                        count(queue, *at, |sum| sum.repeats += 1);
                    } else if *is_answered && at.plus(within) > now {
                        count(queue, *at, |sum| sum.undecided += 1);
                    } else if *is_answered {
                        count(queue, *at, |sum| sum.first_contacts += 1);
                        if !ends[place + 1..].iter().any(|(end, _)| end.since(*at) <= within) {
                            count(queue, *at, |sum| sum.resolved += 1);
                        }
                    }
                }
            }
        }
    }
}

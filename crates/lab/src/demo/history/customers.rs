//! The customers of the generated history: their arrivals, and the course of their conversations.

use acd::time::{LogTime, Millis};

use super::day::Day;
use crate::demo::scenario::rng::Rng;

/// Mean contacts on each weekday, from Monday.
const DAILY_CONTACTS: [f64; 7] = [620.0, 570.0, 540.0, 520.0, 490.0, 330.0, 270.0];
/// Percentage of a day's contacts in each hour, with peaks before and after lunch. Nights are busy
/// enough for today's chart to have data whenever the demo starts.
const HOURLY_PERCENT: [f64; 24] = [
    2.0, 1.8, 1.6, 1.6, 1.7, 2.0, 2.5, 3.2, 5.0, 6.8, 7.8, 7.9, 6.6, 6.0, 6.9, 6.8, 6.0, 5.0, 4.3,
    3.7, 3.2, 2.8, 2.5, 2.3,
];
/// The day on which a billing error raises the volume, in days before today, and by how much.
const SURGE: (u8, f64) = (4, 1.75);
/// Distinct customers per site, few enough for some contacts to be repeats.
const CUSTOMERS: f64 = 700.0;
const TALK_MAX: Millis = Millis::minutes(14);

/// The queues, each with its share of contacts and mean talk time in seconds.
const QUEUES: [(&str, f64, f64); 4] = [
    ("support", 0.35, 330.0),
    ("billing", 0.25, 240.0),
    ("sales", 0.22, 270.0),
    ("web", 0.18, 400.0),
];

/// A disposition, whether it resolves the issue, and sample notes.
pub(super) struct Conclusion {
    pub disposition: &'static str,
    pub resolved: bool,
    notes: &'static [&'static str],
}

const SOLD: Conclusion = Conclusion {
    disposition: "sold",
    resolved: true,
    notes: &["Ordered the 500 Mbit/s plan; installation on Friday.", "Added a second SIM card."],
};
/// The other conclusions, each with its share of conversations.
const CONCLUSIONS: [(f64, Conclusion); 5] = [
    (
        0.50,
        Conclusion {
            disposition: "done",
            resolved: true,
            notes: &[
                "Reset the router remotely; the connection is back.",
                "Payment found and credited to the account.",
                "Changed the delivery address.",
                "Відновили доступ до особистого кабінету.",
            ],
        },
    ),
    (
        0.23,
        Conclusion {
            disposition: "information",
            resolved: true,
            notes: &["Explained the roaming charges.", "Sent the price list by e-mail."],
        },
    ),
    (
        0.13,
        Conclusion {
            disposition: "follow-up",
            resolved: false,
            notes: &[
                "Engineer booked for tomorrow, 10:00–12:00.\nCall first: the doorbell is broken.",
                "Waiting for the bank's confirmation of the payment.",
            ],
        },
    ),
    (
        0.08,
        Conclusion {
            disposition: "escalated",
            resolved: false,
            notes: &["Packet loss every evening. Passed to the network team with a trace."],
        },
    ),
    (
        0.06,
        Conclusion {
            disposition: "complaint",
            resolved: false,
            notes: &[
                "Charged twice for last month and wants a refund. Has called about this before, \
                 and will cancel the contract unless a supervisor calls back this week.",
                "The engineer missed the appointment. Offered a refund of one month's fee.",
            ],
        },
    ),
];

/// One contact, as its customer and agent will conduct it.
pub(super) struct Customer {
    pub arrives: LogTime,
    /// The site that receives the contact, as an index into `SITES`.
    pub site: usize,
    /// Identifies the customer among those of the site.
    pub number: u64,
    pub queue: &'static str,
    pub patience: Millis,
    pub talk: Millis,
    pub hold: Option<Millis>,
    /// The queue to which the first agent transfers the call.
    pub transfer_to: Option<&'static str>,
    pub conclusion: &'static Conclusion,
    pub notes: Option<&'static str>,
}

impl Customer {
    pub fn is_chat(&self) -> bool {
        self.queue == "web"
    }
}

/// Returns the customers who arrive on `day` before `until`, as a Poisson process whose rate
/// changes every hour.
pub(super) fn customers(day: &Day, until: LogTime, rng: &mut Rng) -> Vec<Customer> {
    let surge = if day.days_ago == SURGE.0 { SURGE.1 } else { 1.0 };
    let daily = DAILY_CONTACTS[day.weekday.to_monday_zero_offset() as usize] * surge;
    let mut customers = Vec::new();
    for (hour, percent) in (0..).zip(HOURLY_PERCENT) {
        let mean_gap_s = 3_600.0 / (daily * percent / 100.0);
        let mut arrives = day.start.plus(Millis::hours(hour));
        let end = arrives.plus(Millis::hours(1)).min(until);
        loop {
            arrives = arrives.plus(seconds(rng.exponential(mean_gap_s)));
            if arrives >= end {
                break;
            }
            let is_surge = rng.chance(1.0 - 1.0 / surge);
            customers.push(customer(arrives, is_surge, rng));
        }
    }
    customers
}

fn customer(arrives: LogTime, is_surge: bool, rng: &mut Rng) -> Customer {
    let (queue, _, talk_s) = if is_surge { QUEUES[1] } else { *pick(&QUEUES, |it| it.1, rng) };
    let is_call = queue != "web";
    let conclusions: &'static [_] = &CONCLUSIONS;
    let conclusion = match queue == "sales" && rng.chance(0.45) {
        true => &SOLD,
        false => &pick(conclusions, |it| it.0, rng).1,
    };
    let notes = *pick(conclusion.notes, |_| 1.0 / conclusion.notes.len() as f64, rng);
    let other_queue = if queue == "support" { "billing" } else { "support" };
    Customer {
        arrives,
        site: pick(&[(0, 0.42), (1, 0.34), (2, 0.24)], |it| it.1, rng).0,
        number: (rng.unit() * CUSTOMERS) as u64,
        queue,
        patience: seconds(8.0 + rng.exponential(200.0)),
        talk: seconds(rng.lognormal(talk_s, 0.5)).min(TALK_MAX),
        hold: (is_call && rng.chance(0.12)).then(|| seconds(10.0 + rng.exponential(25.0))),
        transfer_to: (is_call && rng.chance(0.05)).then_some(other_queue),
        conclusion,
        notes: (!conclusion.resolved || rng.chance(0.4)).then_some(notes),
    }
}

/// Picks one of `choices`, which must not be empty and whose shares add up to 1.
fn pick<'a, T>(choices: &'a [T], share: impl Fn(&T) -> f64, rng: &mut Rng) -> &'a T {
    let mut rest = rng.unit();
    let chosen = choices.iter().find(|choice| {
        rest -= share(choice);
        rest < 0.0
    });
    chosen.unwrap_or(&choices[0])
}

pub(super) fn seconds(seconds: f64) -> Millis {
    Millis((seconds * 1_000.0) as u64)
}

//! Generates customers: their arrivals, queues, patience and conversations.
//!
//! The output is a pure function of the seed. Arrivals are a Poisson process, patience is
//! exponential as in the Erlang A model, and handling times are log-normal as measured in call
//! centres (Brown et al. 2005). Time is compressed so that a call takes seconds.
//!
//! Only [a share](super::surge) of these planned customers arrives.

use std::time::Duration;

use super::rng::Rng;

/// The number of planned customers per second across all sites.
pub(super) const ARRIVALS_PER_S: f64 = 20.0;
/// Each site's share of the arrivals.
pub(crate) const SHARES: [f64; 3] = [0.42, 0.34, 0.24];

/// Standard deviation of the logarithm of handling times.
const SIGMA: f64 = 0.6;
/// Fraction of customers with gold status.
const GOLD_SHARE: f64 = 0.08;
/// Fraction of customers who require English.
const ENGLISH_SHARE: f64 = 0.06;
/// Fraction of conversations ended by the customer.
const CUSTOMER_HANG_UP_SHARE: f64 = 0.5;
/// Fraction of conversations put on hold midway.
const HOLD_SHARE: f64 = 0.08;
/// Fraction of customers who request a callback instead of abandoning, if their queue offers one.
const CALLBACK_SHARE: f64 = 0.4;

/// A contact type and its traffic parameters.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ContactKind {
    pub queue: &'static str,
    /// Whether the contact is a chat rather than a call.
    pub chat: bool,
    /// Whether the queue offers callbacks.
    pub offers_callback: bool,
    share: f64,
    /// The mean talk time, in seconds.
    pub talk_s: f64,
    /// The mean wrap-up time, in seconds.
    pub wrap_up_s: f64,
    /// The mean patience, in seconds.
    pub patience_s: f64,
}

/// The contact types, in the order of the [agent kinds](super::plan::Agent::kind) that serve them
/// first.
pub(crate) const KINDS: [ContactKind; 4] = [
    ContactKind {
        queue: "sales",
        chat: false,
        offers_callback: false,
        share: 0.25,
        talk_s: 6.0,
        wrap_up_s: 1.2,
        patience_s: 40.0,
    },
    ContactKind {
        queue: "support",
        chat: false,
        offers_callback: false,
        share: 0.30,
        talk_s: 7.5,
        wrap_up_s: 1.5,
        patience_s: 50.0,
    },
    ContactKind {
        queue: "billing",
        chat: false,
        offers_callback: true,
        share: 0.25,
        talk_s: 5.0,
        wrap_up_s: 1.0,
        patience_s: 30.0,
    },
    ContactKind {
        queue: "web",
        chat: true,
        offers_callback: false,
        share: 0.20,
        talk_s: 9.0,
        wrap_up_s: 0.8,
        patience_s: 60.0,
    },
];

#[derive(Clone, Debug, PartialEq)]
pub struct Customer {
    /// Arrival time, relative to the start of the run.
    pub at: Duration,
    /// Serial number within the site.
    pub number: u64,
    /// The contact type.
    pub kind: ContactKind,
    pub gold: bool,
    pub english: bool,
    /// How long the customer is willing to wait.
    pub patience: Duration,
    /// Whether the customer requests a callback instead of abandoning when their patience runs out.
    pub wants_callback: bool,
    /// Talk time.
    pub talk: Duration,
    /// Whether the agent puts the customer on hold midway.
    pub hold: bool,
    /// Whether the customer, rather than the agent, ends the conversation.
    pub customer_ends: bool,
    /// Wrap-up time.
    pub wrap_up: Duration,
}

/// One site's customers, in arrival order.
#[derive(Clone, Debug)]
pub struct Arrivals {
    rng: Rng,
    rate: f64,
    at_s: f64,
    number: u64,
}

impl Arrivals {
    /// Creates the customer arrivals for the site with zero-based index `site`.
    pub fn new(seed: u64, site: usize) -> Self {
        let share = SHARES.get(site).copied().unwrap_or(0.0);
        Self {
            rng: Rng::new(seed, site as u64),
            rate: ARRIVALS_PER_S * share,
            at_s: 0.0,
            number: 0,
        }
    }
}

impl Iterator for Arrivals {
    type Item = Customer;

    fn next(&mut self) -> Option<Customer> {
        if self.rate <= 0.0 {
            return None;
        }
        self.at_s += self.rng.exponential(1.0 / self.rate);
        self.number += 1;
        let rng = &mut self.rng;
        let kind = *rng.pick(&KINDS, |kind| kind.share);
        let seconds = |s: f64| Duration::from_millis((s * 1_000.0) as u64);
        Some(Customer {
            at: Duration::from_secs_f64(self.at_s),
            number: self.number,
            kind,
            gold: rng.chance(GOLD_SHARE),
            english: rng.chance(ENGLISH_SHARE),
            patience: seconds(rng.exponential(kind.patience_s)),
            wants_callback: kind.offers_callback && rng.chance(CALLBACK_SHARE),
            talk: seconds(rng.lognormal(kind.talk_s, SIGMA)),
            hold: !kind.chat && rng.chance(HOLD_SHARE),
            customer_ends: rng.chance(CUSTOMER_HANG_UP_SHARE),
            wrap_up: seconds(rng.lognormal(kind.wrap_up_s, SIGMA)),
        })
    }
}

/// Returns a fictitious phone number. Real subscriber numbers in these cities never start with 0.
pub fn fake_phone_number(site: &str, customer: u64) -> String {
    let code = match site {
        "kyiv" => 44,
        "lviv" => 32,
        _ => 56,
    };
    // Multiplying by a prime keeps the numbers distinct, and spreads their digits.
    format!("+380{code}{:07}", customer * 7_919 % 1_000_000)
}

/// Returns a fictitious name, which is the same for each of a customer's contacts.
pub fn fake_name(customer: u64) -> String {
    const GIVEN: [&str; 10] = [
        "Olena", "Taras", "Iryna", "Andrii", "Sofiia", "Maksym", "Oksana", "Denys", "Marta",
        "Yurii",
    ];
    const FAMILY: [&str; 7] = ["Bondar", "Koval", "Lysenko", "Melnyk", "Moroz", "Savchuk", "Tkach"];
    let at = customer as usize;
    format!("{} {}", GIVEN[at % GIVEN.len()], FAMILY[at % FAMILY.len()])
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIME: Duration = Duration::from_secs(600);

    fn arrivals(seed: u64, site: usize) -> Vec<Customer> {
        Arrivals::new(seed, site).take_while(|customer| customer.at < TIME).collect()
    }

    #[test]
    fn arrivals_are_determined_by_seed_and_site() {
        assert_eq!(arrivals(7, 0), arrivals(7, 0));
        assert_ne!(arrivals(7, 0)[..50], arrivals(8, 0)[..50]);
        assert_ne!(arrivals(7, 0)[..50], arrivals(7, 1)[..50]);
    }

    #[test]
    fn arrival_rate_matches_mean_every_minute() {
        let all: Vec<_> = (0..3).flat_map(|site| arrivals(7, site)).collect();
        let expected = ARRIVALS_PER_S * 60.0;
        for minute in 0..10 {
            let count = all.iter().filter(|customer| customer.at.as_secs() / 60 == minute).count();
            // Within four standard deviations of a Poisson count.
            let off = (count as f64 - expected).abs();
            assert!(off < 4.0 * expected.sqrt(), "minute {minute}: {count}, not {expected}");
        }
    }

    #[test]
    fn sites_and_queues_get_configured_shares() {
        let counts = [0, 1, 2].map(|site| arrivals(7, site).len() as f64);
        let all: f64 = counts.iter().sum();
        for (count, share) in counts.iter().zip(SHARES) {
            assert!((count / all - share).abs() < 0.03, "{counts:?}");
        }
        let customers: Vec<_> = (0..3).flat_map(|site| arrivals(7, site)).collect();
        for kind in KINDS {
            let of = customers.iter().filter(|c| c.kind.queue == kind.queue).count() as f64;
            assert!((of / all - kind.share).abs() < 0.03, "{}", kind.queue);
        }
        let talk: f64 = customers.iter().map(|c| c.talk.as_secs_f64()).sum::<f64>() / all;
        let expected: f64 = KINDS.iter().map(|kind| kind.share * kind.talk_s).sum();
        assert!((talk - expected).abs() < 0.2, "{talk}");
    }

    #[test]
    fn shares_sum_to_one() {
        assert!((SHARES.iter().sum::<f64>() - 1.0).abs() < 1e-9);
        assert!((KINDS.iter().map(|kind| kind.share).sum::<f64>() - 1.0).abs() < 1e-9);
        assert_eq!(Arrivals::new(7, 3).next(), None, "there are only three sites");
    }
}

//! JSON representations of counters and their derived ratios. Fields may be added but never
//! renamed.

use std::collections::BTreeMap;

use acd::metrics::{AgentCounters as AgentSums, QueueCounters as QueueSums, Ratio, WAIT_BUCKETS};
use acd::report::{AgentTime, RepeatCounters as RepeatSums};
use acd::time::Millis;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

/// A ratio with four decimals. None: there is no data.
pub fn share(ratio: Ratio) -> Option<f64> {
    ratio.scaled(10_000).map(|scaled| scaled as f64 / 10_000.0)
}

/// The four usual service levels, with four decimals. null: there is no data.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
struct ServiceLevel {
    /// Answered in target / (offered − abandoned in target).
    ignore: Option<f64>,
    /// Answered in target / offered.
    negative: Option<f64>,
    /// (Answered + abandoned) in target / offered.
    positive: Option<f64>,
    /// Answered in target / answered.
    answered: Option<f64>,
}

/// Declares the counters of a message: fields for programs, and the sums for ratios.
macro_rules! counters {
    ($(#[$doc:meta])* $name:ident from $stored:ident, $sums:ident {
        $($(#[$about:meta])* $field:ident: $type:ty,)+
    }) => {
        $(#[$doc])*
        #[derive(Clone, Debug, Serialize, JsonSchema)]
        struct $name { $($(#[$about])* $field: $type),+ }

        impl $name {
            fn of(stored: &stored::$stored) -> Self {
                Self { $($field: stored.$field),+ }
            }

            fn sums(&self) -> $sums {
                let mut sums = $sums::default();
                $(sums.$field = self.$field;)+
                sums
            }
        }
    };
}

counters! {
    /// Counters of queues and sites.
    QueueFields from QueueCounters, QueueSums {
        /// Contacts whose waiting ended.
        offered: u32,
        /// Of them answered.
        answered: u32,
        /// Answered within the target of the queue.
        answered_in_target: u32,
        /// Left before they were answered.
        abandoned: u32,
        /// Of them within the target.
        abandoned_in_target: u32,
        /// Of them so early that they count as misdialled.
        short_abandons: u32,
        /// Went to another queue, or became a callback.
        overflowed: u32,
        /// Turned away.
        rejected: u32,
        /// Became a callback.
        callbacks: u32,
        /// Given up.
        lost: u32,
        /// Passed on by an agent.
        transferred: u32,
        /// Offers that an agent declined.
        declined: u32,
        /// Offers that rang in vain.
        rona: u32,
        /// Contacts whose handling ended.
        handled: u32,
        /// Sum of the waits of the answered.
        wait_ms: u64,
        /// The longest wait.
        wait_max_ms: u64,
        /// Sum of conversation without hold.
        talk_ms: u64,
        /// Sum of hold.
        hold_ms: u64,
        /// Sum of wrap-up.
        wrap_up_ms: u64,
        /// Of the rejected and overflowed those for whom the queue was closed. They do not count in service levels.
        closed: u32,
    }
}

counters! {
    /// Counters of agents.
    AgentFields from AgentCounters, AgentSums {
        answered: u32, handled: u32, transferred: u32, declined: u32, rona: u32, talk_ms: u64,
        hold_ms: u64, wrap_up_ms: u64, handling_ms: u64, available_ms: u64, at_work_ms: u64,
    }
}

/// Counters of contacts, with their ratios.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "Counters")]
pub struct QueueCounters {
    #[serde(flatten)]
    fields: QueueFields,
    /// Waits of the answered: up to 5, 10, 15, 20, 30, 45, 60, 120, 300, 600, 1,800 s, and longer.
    wait_histogram: [u32; WAIT_BUCKETS],
    service_level: ServiceLevel,
    /// Average speed of answer.
    asa_ms: Option<u64>,
    /// Average handling time.
    aht_ms: Option<u64>,
    /// (Abandoned − short abandons) / offered.
    abandon_rate: Option<f64>,
    #[serde(skip)]
    sums: QueueSums,
}

impl QueueCounters {
    /// The sums for ratios.
    pub fn sums(&self) -> &QueueSums {
        &self.sums
    }

    /// None: all counts are 0.
    pub fn of(stored: Option<stored::QueueCounters>) -> Self {
        let stored = stored.unwrap_or_default();
        let fields = QueueFields::of(&stored);
        let mut sums = fields.sums();
        for (bucket, count) in sums.wait_histogram.iter_mut().zip(&stored.wait_histogram) {
            *bucket = *count;
        }
        let level = sums.service_level();
        Self {
            fields,
            wait_histogram: sums.wait_histogram,
            service_level: ServiceLevel {
                ignore: share(level.ignore),
                negative: share(level.negative),
                positive: share(level.positive),
                answered: share(level.answered),
            },
            asa_ms: sums.asa_ms().scaled(1),
            aht_ms: sums.aht_ms().scaled(1),
            abandon_rate: share(sums.abandon_rate()),
            sums,
        }
    }
}

/// Calls that agents made to customers, which are not in `contacts`.
#[derive(Clone, Copy, Debug, Default, Serialize, JsonSchema)]
pub struct OutgoingCounters {
    /// Calls.
    pub calls: u32,
    /// Of them those that the customer answered.
    pub reached: u32,
    /// Conversation, hold and wrap-up, until the customer was passed on.
    pub handling_ms: u64,
    /// Of it conversation without hold.
    pub talk_ms: u64,
}

impl OutgoingCounters {
    /// None: all counts are 0.
    pub fn of(stored: Option<stored::OutgoingCounters>) -> Self {
        let stored::OutgoingCounters { calls, reached, handling_ms, talk_ms } =
            stored.unwrap_or_default();
        Self { calls, reached, handling_ms, talk_ms }
    }
}

/// Customers who came again to a queue. A customer is the attribute `customer`, or else the number or address.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
pub struct RepeatCounters {
    /// Contacts of customers whom an agent had answered there within the days before.
    repeats: u32,
    /// Answered contacts of customers who were not answered there within the days before, and whose days after it are over.
    first_contacts: u32,
    /// Of them those after which the customer did not come again within the days.
    resolved: u32,
    /// First contacts whose days are not over.
    undecided: u32,
    /// Answered contacts of customers whom nothing tells from others.
    unknown: u32,
    /// Resolved / first contacts.
    first_contact_resolution: Option<f64>,
    #[serde(skip)]
    sums: RepeatSums,
}

impl RepeatCounters {
    /// The sums for ratios.
    pub fn sums(&self) -> &RepeatSums {
        &self.sums
    }

    /// None: all counts are 0.
    pub fn of(stored: Option<api::RepeatCounters>) -> Self {
        let api::RepeatCounters { repeats, first_contacts, resolved, undecided, unknown } =
            stored.unwrap_or_default();
        let sums = RepeatSums { repeats, first_contacts, resolved, undecided, unknown };
        Self {
            repeats,
            first_contacts,
            resolved,
            undecided,
            unknown,
            first_contact_resolution: share(sums.resolution()),
            sums,
        }
    }
}

/// Counters of an agent, with their ratio.
#[derive(Clone, Debug, Serialize)]
pub struct AgentCounters {
    #[serde(flatten)]
    fields: AgentFields,
    occupancy: Option<f64>,
    #[serde(skip)]
    sums: AgentSums,
}

impl AgentCounters {
    /// The sums for ratios.
    pub fn sums(&self) -> &AgentSums {
        &self.sums
    }

    /// None: all counts are 0.
    pub fn of(stored: Option<stored::AgentCounters>) -> Self {
        let fields = AgentFields::of(&stored.unwrap_or_default());
        let sums = fields.sums();
        Self { fields, occupancy: share(sums.occupancy()), sums }
    }
}

/// The share of contacts that a queue is to answer within a time.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Target {
    /// The share of contacts to answer in time, in percent.
    pub percent: u32,
    /// The time in which to answer them.
    pub within_ms: u64,
}

impl From<stored::ServiceTarget> for Target {
    fn from(target: stored::ServiceTarget) -> Self {
        Self { percent: target.percent, within_ms: target.within_ms }
    }
}

/// Agents by state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct AgentCounts {
    /// Ready, with nothing to do: they can be offered contacts.
    pub free: u32,
    /// With at least one contact.
    pub busy: u32,
    /// Logged in, not ready and without contacts.
    pub not_ready: u32,
    /// Session lost.
    pub unreachable: u32,
    /// Not logged in.
    pub offline: u32,
    /// Ready, with nothing to do, in a city that gets no offers: it is drained, lost or returning.
    pub out_of_service: u32,
}

impl AgentCounts {
    /// None: all counts are 0.
    pub fn of(stored: Option<api::AgentCounts>) -> Self {
        let api::AgentCounts { free, busy, not_ready, unreachable, offline, out_of_service } =
            stored.unwrap_or_default();
        Self { free, busy, not_ready, unreachable, offline, out_of_service }
    }

    /// Agents with a session.
    pub fn logged_in(&self) -> u64 {
        [self.free, self.busy, self.not_ready, self.out_of_service].map(u64::from).iter().sum()
    }
}

/// The numbers of one queue, agent or city in one interval.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ReportRow {
    /// Start of the interval, in ms since 1970 in UTC.
    pub from_ms: u64,
    /// The queue, agent or city.
    pub id: String,
    /// What happened to contacts.
    pub contacts: QueueCounters,
    /// Of agents: time ready.
    pub ready_ms: u64,
    /// Of agents: time not ready, by reason.
    pub not_ready_ms: BTreeMap<String, u64>,
    /// Of agents: time in which their session was lost.
    pub unreachable_ms: u64,
    /// Of agents: time with at least one contact.
    pub handling_ms: u64,
    /// Of agents: time ready without a contact.
    pub available_ms: u64,
    /// Handling / (handling + available).
    pub occupancy: Option<f64>,
    /// null: `repeat_days` was not asked for.
    pub repeats: Option<RepeatCounters>,
    /// Calls that agents made to customers.
    pub outgoing: OutgoingCounters,
    /// The same of the time before, with the `from_ms` of this row. null: nothing happened then, or `compare_days` was not
    /// asked for.
    pub earlier: Option<Box<ReportRow>>,
}

impl ReportRow {
    /// `has_repeats`: whether it tells who came again.
    pub fn of(stored: api::ReportRow, has_repeats: bool) -> Self {
        let api::ReportRow {
            from_ms,
            id,
            contacts,
            ready_ms,
            not_ready,
            unreachable_ms,
            handling_ms,
            available_ms,
            earlier,
            repeats,
            outgoing,
        } = stored;
        let time = |time: api::NotReadyTime| (time.reason, time.ms);
        let mut row = Self {
            from_ms,
            id,
            contacts: QueueCounters::of(contacts),
            ready_ms,
            not_ready_ms: not_ready.into_iter().map(time).collect(),
            unreachable_ms,
            handling_ms,
            available_ms,
            occupancy: None,
            repeats: has_repeats.then(|| RepeatCounters::of(repeats)),
            outgoing: OutgoingCounters::of(outgoing),
            earlier: earlier.map(|earlier| Box::new(Self::of(*earlier, has_repeats))),
        };
        row.occupancy = share(row.time().occupancy());
        row
    }

    /// What the occupancy of an agent is made of.
    pub fn time(&self) -> AgentTime {
        AgentTime { handling: Millis(self.handling_ms), available: Millis(self.available_ms) }
    }
}

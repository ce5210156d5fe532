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

use super::quality::CallQuality;
use super::responses::ResponseTimes;

/// Rounds a ratio to four decimal places. Returns `None` if there is no data.
#[doc(alias = "fraction")]
pub fn share(ratio: Ratio) -> Option<f64> {
    ratio.scaled(10_000).map(|scaled| scaled as f64 / 10_000.0)
}

/// The four standard service level variants, to four decimal places; null if there is no data.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
struct ServiceLevel {
    /// Answered in target / (offered − abandoned in target).
    ignore: Option<f64>,
    /// Answered in target / (offered − closed). Tables and dashboards show this variant.
    negative: Option<f64>,
    /// (Answered + abandoned) in target / offered.
    positive: Option<f64>,
    /// Answered in target / answered.
    answered: Option<f64>,
}

/// Declares a message's counters: the machine-readable fields and the sums used for ratios.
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
    /// Queue and site counters.
    QueueFields from QueueCounters, QueueSums {
        /// Contacts offered, counted when their wait ends.
        offered: u32,
        /// Contacts answered.
        answered: u32,
        /// Contacts answered within the queue's service level threshold.
        answered_in_target: u32,
        /// Contacts abandoned before being answered.
        abandoned: u32,
        /// Contacts abandoned within the service level threshold.
        abandoned_in_target: u32,
        /// Short abandons: contacts abandoned so early that they count as misdialled.
        short_abandons: u32,
        /// Contacts that overflowed to another queue or to a callback.
        overflowed: u32,
        /// Contacts rejected.
        rejected: u32,
        /// Contacts converted to callbacks.
        callbacks: u32,
        /// Contacts dropped because their ingress was lost, or because they were removed or
        /// withdrawn.
        lost: u32,
        /// Contacts transferred by an agent.
        transferred: u32,
        /// Offers declined by an agent.
        declined: u32,
        /// Offers missed by an agent (ring on no answer).
        rona: u32,
        /// Contacts handled to completion.
        handled: u32,
        /// Total wait time of answered contacts.
        wait_ms: u64,
        /// Longest wait time.
        wait_max_ms: u64,
        /// Total talk time, excluding hold.
        talk_ms: u64,
        /// Total hold time.
        hold_ms: u64,
        /// Total wrap-up time.
        wrap_up_ms: u64,
        /// Contacts rejected or overflowed because the queue was closed. Excluded from service
        /// levels.
        closed: u32,
    }
}

counters! {
    /// Agent counters.
    AgentFields from AgentCounters, AgentSums {
        answered: u32, handled: u32, transferred: u32, declined: u32, rona: u32, talk_ms: u64,
        hold_ms: u64, wrap_up_ms: u64, handling_ms: u64, available_ms: u64, at_work_ms: u64,
    }
}

/// Contact counters and derived ratios.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "Counters")]
pub struct QueueCounters {
    #[serde(flatten)]
    fields: QueueFields,
    /// Histogram of answered contacts' wait times: up to 5, 10, 15, 20, 30, 45, 60, 120, 300, 600,
    /// 1,800 s, and longer.
    wait_histogram: [u32; WAIT_BUCKETS],
    service_level: ServiceLevel,
    /// Average speed of answer: `wait_ms` / answered.
    asa_ms: Option<u64>,
    /// Average handling time: (talk + hold + wrap-up) / handled.
    aht_ms: Option<u64>,
    /// (Abandoned − short abandons) / offered.
    abandon_rate: Option<f64>,
    #[serde(skip)]
    sums: QueueSums,
}

impl QueueCounters {
    /// Returns the sums from which ratios are computed.
    pub fn sums(&self) -> &QueueSums {
        &self.sums
    }

    /// Converts stored counters; `None` yields all zeros.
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

/// Outbound calls made by agents. Not included in `contacts`.
#[derive(Clone, Copy, Debug, Default, Serialize, JsonSchema)]
pub struct OutgoingCounters {
    /// Number of calls made.
    pub calls: u32,
    /// Number of calls that the customer answered.
    pub reached: u32,
    /// Total talk, hold and wrap-up time, up to any transfer.
    pub handling_ms: u64,
    /// Total talk time, excluding hold.
    pub talk_ms: u64,
}

impl OutgoingCounters {
    /// Converts stored counters; `None` yields all zeros.
    pub fn of(stored: Option<stored::OutgoingCounters>) -> Self {
        let stored::OutgoingCounters { calls, reached, handling_ms, talk_ms } =
            stored.unwrap_or_default();
        Self { calls, reached, handling_ms, talk_ms }
    }
}

/// Repeat contacts in a queue. Customers are identified by the `customer` attribute, or else by
/// number or address.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
pub struct RepeatCounters {
    /// Contacts from customers who were already answered in this queue within the repeat window.
    repeats: u32,
    /// Answered contacts with no answered contact in the preceding repeat window, and whose own
    /// window has closed.
    first_contacts: u32,
    /// First contacts with no repeat within the window.
    resolved: u32,
    /// First contacts whose repeat window is still open.
    undecided: u32,
    /// Answered contacts whose customer could not be identified.
    unknown: u32,
    /// Resolved / first contacts.
    first_contact_resolution: Option<f64>,
    #[serde(skip)]
    sums: RepeatSums,
}

impl RepeatCounters {
    /// Returns the sums from which ratios are computed.
    pub fn sums(&self) -> &RepeatSums {
        &self.sums
    }

    /// Converts stored counters; `None` yields all zeros.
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

/// Agent counters and the derived ratio.
#[derive(Clone, Debug, Serialize)]
pub struct AgentCounters {
    #[serde(flatten)]
    fields: AgentFields,
    occupancy: Option<f64>,
    #[serde(skip)]
    sums: AgentSums,
}

impl AgentCounters {
    /// Returns the sums from which ratios are computed.
    pub fn sums(&self) -> &AgentSums {
        &self.sums
    }

    /// Converts stored counters; `None` yields all zeros.
    pub fn of(stored: Option<stored::AgentCounters>) -> Self {
        let fields = AgentFields::of(&stored.unwrap_or_default());
        let sums = fields.sums();
        Self { fields, occupancy: share(sums.occupancy()), sums }
    }
}

/// A service level target: the percentage of contacts to answer within a threshold.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Target {
    /// Percentage of contacts to answer within the threshold.
    pub percent: u32,
    /// Service level threshold, in ms.
    pub within_ms: u64,
}

impl From<stored::ServiceTarget> for Target {
    fn from(target: stored::ServiceTarget) -> Self {
        Self { percent: target.percent, within_ms: target.within_ms }
    }
}

/// Number of agents in each state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct AgentCounts {
    /// Agents who are ready and idle, and can be offered contacts.
    pub free: u32,
    /// Agents handling at least one contact.
    pub busy: u32,
    /// Agents who are logged in but not ready, and have no contacts.
    pub not_ready: u32,
    /// Agents whose session was lost.
    pub unreachable: u32,
    /// Not logged in.
    pub offline: u32,
    /// Agents who are ready and idle at a site that receives no offers (drained, lost or
    /// returning).
    pub out_of_service: u32,
}

impl AgentCounts {
    /// Converts stored counters; `None` yields all zeros.
    pub fn of(stored: Option<api::AgentCounts>) -> Self {
        let api::AgentCounts { free, busy, not_ready, unreachable, offline, out_of_service } =
            stored.unwrap_or_default();
        Self { free, busy, not_ready, unreachable, offline, out_of_service }
    }

    /// Returns the number of agents with a session.
    pub fn logged_in(&self) -> u64 {
        [self.free, self.busy, self.not_ready, self.out_of_service].map(u64::from).iter().sum()
    }
}

/// Statistics for one queue, agent or site in one interval.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ReportRow {
    /// Start of the interval, in ms since the Unix epoch.
    pub from_ms: u64,
    /// Id of the queue, agent or site.
    pub id: String,
    /// Contact counters.
    pub contacts: QueueCounters,
    /// Time that agents spent ready.
    pub ready_ms: u64,
    /// Time that agents spent not ready, by reason.
    pub not_ready_ms: BTreeMap<String, u64>,
    /// Time that agents spent unreachable after losing their session.
    pub unreachable_ms: u64,
    /// Time that agents spent handling at least one contact.
    pub handling_ms: u64,
    /// Time that agents spent available (ready, with no contact).
    pub available_ms: u64,
    /// Handling / (handling + available).
    pub occupancy: Option<f64>,
    /// Repeat contact counters; null unless `repeat_days` was requested.
    pub repeats: Option<RepeatCounters>,
    /// Outbound calls made by agents.
    pub outgoing: OutgoingCounters,
    /// Contacts that entered the queue in this interval. Null before feature level 5.
    pub arrived: Option<u32>,
    /// Total wait of the contacts that were not answered. Null before feature level 5.
    pub unanswered_wait_ms: Option<u64>,
    /// Audio quality of softphone calls. Omitted if there were none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quality: Option<CallQuality>,
    /// Response times of chats, e-mails and messages. Omitted if no agent replied to any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub responses: Option<ResponseTimes>,
    /// The same statistics for the comparison period, with this row's `from_ms`; null if that
    /// period had no activity or `compare_days` was not requested.
    pub earlier: Option<Box<ReportRow>>,
}

impl ReportRow {
    /// Converts a report row. `has_repeats` specifies whether it includes repeat contact counters.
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
            demand,
            quality,
            responses,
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
            arrived: demand.map(|demand| demand.arrived),
            unanswered_wait_ms: demand.map(|demand| demand.unanswered_wait_ms),
            quality: quality.map(CallQuality::from),
            responses: responses.map(ResponseTimes::from),
            earlier: earlier.map(|earlier| Box::new(Self::of(*earlier, has_repeats))),
        };
        row.occupancy = share(row.time().occupancy());
        row
    }

    /// Returns the times from which an agent's occupancy is computed.
    pub fn time(&self) -> AgentTime {
        AgentTime { handling: Millis(self.handling_ms), available: Millis(self.available_ms) }
    }
}

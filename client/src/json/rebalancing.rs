//! Rebalancing recommendations. Service levels are fractions from 0 to 1.

use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;
use proto::api::v1::rebalancing_option::Verdict;
use schemars::JsonSchema;
use serde::Serialize;

/// The balance of demand and capacity, and the options to improve it.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Rebalancing {
    /// The period from now that the predictions cover.
    pub horizon_ms: u64,
    /// The queue that the options are for. Null if no queue has a backlog or is predicted to miss
    /// its target.
    pub queue: Option<String>,
    /// Best first.
    pub options: Vec<RebalancingOption>,
    /// Ordered by id.
    pub queues: Vec<QueueBalance>,
    /// Whether automatic rebalancing is on.
    pub automatic: bool,
    /// Whether the responding node lacks recent records, and so may underestimate the demand.
    pub incomplete: bool,
    /// Why no option is recommended for `queue`: `recovers`, `no-eligible-agents`, `harms-donors` or
    /// `gain-too-small`. Null if one is recommended.
    pub reason: Option<&'static str>,
    /// The temporary changes of routing that are in effect, ordered by queue.
    pub temporary_routings: Vec<TemporaryRouting>,
}

/// A temporary change of a queue's routing.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct TemporaryRouting {
    /// The queue.
    pub queue: String,
    /// When the change expires, in ms since 1970.
    pub until_ms: u64,
}

/// The range in which a service level is predicted to lie with a probability of 80 %.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LevelRange {
    /// The 10th percentile.
    pub low: f64,
    /// The 90th percentile.
    pub high: f64,
}

/// An action with its predicted outcome.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct RebalancingOption {
    /// `move`, `return`, `widen` or `overflow`.
    pub action: &'static str,
    /// The queue that gains capacity.
    pub queue: String,
    /// The agents who are moved or returned.
    pub agents: Vec<String>,
    /// For an overflow, the queue whose agents help.
    pub helper: Option<String>,
    /// `meets-target`, `helps`, `ineffective` or `harms-donor`.
    pub verdict: &'static str,
    /// Whether the action is worth taking.
    pub recommended: bool,
    /// The action's own queue, followed by the other affected queues, worst first.
    pub effects: Vec<QueueEffect>,
    /// The time after which the action expires by default. Null if it does not expire.
    pub duration_ms: Option<u64>,
}

/// An action's predicted effect on one queue.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct QueueEffect {
    /// The queue.
    pub queue: String,
    /// The service level without the action. Null if no contacts are expected.
    pub before: Option<f64>,
    /// The service level with the action. Null if no contacts are expected.
    pub after: Option<f64>,
    /// The agents on duty who serve the queue now.
    pub agents_before: u32,
    /// The agents on duty who would serve the queue.
    pub agents_after: u32,
    /// The range of `after`. Null if it is unknown.
    pub after_range: Option<LevelRange>,
    /// The share of its outbound capacity that a donor queue loses. Null if it loses none.
    pub outbound_loss: Option<f64>,
    /// The queue's waiting contacts.
    pub waiting: u32,
}

/// A queue's demand and capacity.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct QueueBalance {
    /// The queue.
    pub queue: String,
    /// The service level target.
    pub target: f64,
    /// The service level of the contacts that arrived within the last horizon. Null if there were none.
    pub measured: Option<f64>,
    /// The predicted service level without any action. Null if no contacts are expected.
    pub predicted: Option<f64>,
    /// The current arrival rate.
    pub arrivals_per_minute: f64,
    /// The average handle time, including ringing.
    pub aht_ms: u64,
    /// The agents who are needed to meet the target (Erlang A), plus `outbound`.
    pub required: f64,
    /// The queue's share of the agents on duty.
    pub allocated: f64,
    /// Ordered by site.
    pub sites: Vec<SiteBalance>,
    /// The range of `predicted`. Null if it is unknown.
    pub predicted_range: Option<LevelRange>,
    /// Whether the queue has a persistent backlog.
    pub backlog: bool,
    /// The agents who are occupied by the queue's outbound calls, such as those of a campaign.
    pub outbound: f64,
}

/// A queue's demand and capacity at one site.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct SiteBalance {
    /// The site.
    pub site: String,
    /// The waiting contacts that entered at the site.
    pub waiting: u32,
    /// The queue's agents on duty at the site.
    pub agents: u32,
    /// The subset of `agents` without a contact.
    pub available: u32,
}

/// Rounds to three decimals, beyond which a prediction is noise.
pub fn rounded(value: f64) -> f64 {
    (value * 1_000.0).round() / 1_000.0
}

impl From<api::LevelRange> for LevelRange {
    fn from(range: api::LevelRange) -> Self {
        Self { low: rounded(range.low), high: rounded(range.high) }
    }
}

impl From<&api::GetRebalancingResponse> for Rebalancing {
    fn from(response: &api::GetRebalancingResponse) -> Self {
        let routings = response.temporary_routings.iter();
        let routings =
            routings.map(|it| TemporaryRouting { queue: it.queue.clone(), until_ms: it.until_ms });
        Self {
            horizon_ms: response.horizon_ms,
            queue: response.queue.clone(),
            options: response.options.iter().map(Into::into).collect(),
            queues: response.queues.iter().map(Into::into).collect(),
            automatic: response.automatic,
            incomplete: response.incomplete,
            reason: match response.reason() {
                api::NoActionReason::Unspecified => None,
                api::NoActionReason::Recovers => Some("recovers"),
                api::NoActionReason::NoEligibleAgents => Some("no-eligible-agents"),
                api::NoActionReason::HarmsDonors => Some("harms-donors"),
                api::NoActionReason::GainTooSmall => Some("gain-too-small"),
            },
            temporary_routings: routings.collect(),
        }
    }
}

impl From<&api::RebalancingOption> for RebalancingOption {
    fn from(option: &api::RebalancingOption) -> Self {
        let action = option.action.clone().unwrap_or_default();
        let effect = |effect: &api::QueueEffect| QueueEffect {
            queue: effect.queue.clone(),
            before: effect.level.and_then(|level| level.before).map(rounded),
            after: effect.level.and_then(|level| level.after).map(rounded),
            agents_before: effect.agents_before,
            agents_after: effect.agents_after,
            after_range: effect.after_range.map(Into::into),
            outbound_loss: effect.outbound_loss.map(rounded),
            waiting: effect.waiting,
        };
        Self {
            action: match action.kind() {
                Kind::Move => "move",
                Kind::Return => "return",
                Kind::Widen => "widen",
                Kind::Overflow => "overflow",
                Kind::WithoutSite | Kind::Unspecified => "unknown",
            },
            queue: action.queue,
            agents: action.agents,
            helper: Some(action.helper).filter(|helper| !helper.is_empty()),
            verdict: match option.verdict() {
                Verdict::MeetsTarget => "meets-target",
                Verdict::Helps => "helps",
                Verdict::HarmsDonor => "harms-donor",
                Verdict::Ineffective | Verdict::Unspecified => "ineffective",
            },
            recommended: matches!(option.verdict(), Verdict::MeetsTarget | Verdict::Helps),
            effects: option.effects.iter().map(effect).collect(),
            duration_ms: option.duration_ms,
        }
    }
}

impl From<&api::QueueBalance> for QueueBalance {
    fn from(queue: &api::QueueBalance) -> Self {
        let site = |api::SiteBalance { site, waiting, agents, available }| SiteBalance {
            site,
            waiting,
            agents,
            available,
        };
        Self {
            queue: queue.queue.clone(),
            target: queue.target,
            measured: queue.measured.map(rounded),
            predicted: queue.predicted.map(rounded),
            arrivals_per_minute: rounded(queue.arrivals_per_minute),
            aht_ms: queue.aht_ms,
            required: rounded(queue.required),
            allocated: rounded(queue.allocated),
            sites: queue.sites.iter().cloned().map(site).collect(),
            predicted_range: queue.predicted_range.map(Into::into),
            backlog: queue.backlog,
            outbound: rounded(queue.outbound),
        }
    }
}

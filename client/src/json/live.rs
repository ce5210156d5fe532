//! JSON types for live state, shared by `-o json` and the HTTP API.
//!
//! Both flatten these types into their rows, so a new field needs adding only here. The field
//! comments appear in the OpenAPI document and are written for API users.
//!
//! The rows also have fields that release 5d74c742 published under two names or forms, such as
//! `with_agents` and `connected`. Clients depend on both, so those fields are not shared.

use acd::limits::INTERVAL;
use acd::metrics::QueueCounters as Sums;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

use super::counters::{AgentCounts, QueueCounters, share};
use super::labels::site_state;

/// Current state of a queue.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Queue {
    /// Display name.
    pub name: String,
    /// Whether the queue currently accepts contacts.
    pub open: bool,
    /// Number of waiting contacts.
    pub waiting: u32,
    /// Number of contacts whose ingress is disconnected. They keep their queue positions.
    pub stranded: u32,
    /// Number of waiting calls, chats and due callbacks that no agent on duty can take now or
    /// within a minute.
    pub unserved: u32,
    /// Number of contacts that are ringing at an agent or being connected.
    pub offered: u32,
    /// Service level over the last 15 minutes, as in the console; null if it has not been evaluated yet.
    pub judged_by: Option<LevelNow>,
    /// The wait that is longest relative to its channel's service-level threshold; absent if no
    /// contact is waiting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub most_urgent: Option<UrgentWait>,
    /// Agents who serve the queue, by state.
    pub agents: AgentCounts,
    /// Revision number, incremented on every change to the queue.
    pub revision: u64,
}

impl From<&api::QueueStatus> for Queue {
    fn from(queue: &api::QueueStatus) -> Self {
        Self {
            name: queue.config.as_ref().map(|config| config.name.clone()).unwrap_or_default(),
            open: queue.open,
            waiting: queue.waiting,
            stranded: queue.stranded,
            unserved: queue.unserved,
            offered: queue.offered,
            judged_by: LevelNow::of(queue),
            most_urgent: queue
                .most_urgent
                .map(|it| UrgentWait { wait_ms: it.wait_ms, threshold_ms: it.threshold_ms }),
            agents: AgentCounts::of(queue.agents),
            revision: queue.revision,
        }
    }
}

/// A contact's wait, and the service-level threshold that applies to the contact.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
pub struct UrgentWait {
    /// Time in the queue, in ms.
    pub wait_ms: u64,
    /// Service-level threshold of the contact's channel, in ms.
    pub threshold_ms: u64,
}

/// Current service level of a queue.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct LevelNow {
    /// Answered within target / offered over the rolling 15-minute window; null if no contacts
    /// were counted.
    pub service_level: Option<f64>,
    /// Start of the measured period, in ms since the Unix epoch.
    pub from_ms: u64,
}

impl LevelNow {
    fn of(queue: &api::QueueStatus) -> Option<Self> {
        let Some(rolling) = &queue.rolling else {
            return queue.metrics.as_ref().map(Self::of_intervals);
        };
        let level = QueueCounters::of(rolling.counters.clone()).sums().service_level();
        Some(Self { service_level: share(level.negative), from_ms: rolling.from_ms })
    }

    /// Approximates the rolling window for a node of an earlier release.
    fn of_intervals(metrics: &stored::QueueMetrics) -> Self {
        let [running, before] = [&metrics.interval, &metrics.previous]
            .map(|counters| *QueueCounters::of(counters.clone()).sums());
        let earlier_ms = if running.is_significant() { 0 } else { INTERVAL.0 };
        Self {
            service_level: share(Sums::lately(&running, &before).service_level().negative),
            from_ms: metrics.interval_start_ms.saturating_sub(earlier_ms),
        }
    }
}

/// An agent and the agent's current activity.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Agent {
    /// Display name.
    pub name: String,
    /// The agent's home site.
    pub home_site: String,
    /// Site where the agent is currently working; null if none.
    pub site: Option<String>,
    /// Site whose servers carry the agent's session. Omitted if it is `site`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// The agent's teams.
    pub teams: Vec<String>,
    /// What keeps offers from the agent, apart from presence and workload. Omitted if nothing does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offer_block: Option<OfferBlock>,
}

/// A condition that keeps offers from a logged-in agent.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct OfferBlock {
    /// `off-duty`, `maintenance`, `site-down`, `site-returning`, `no-queues`, `no-capacity`,
    /// `missed-offers`, `phone-drained` or `no-softphone`. Later releases may add causes.
    pub cause: String,
    /// The site that the cause concerns; null if none.
    pub site: Option<String>,
    /// Whether the agent gets no offers at all, rather than no calls or only the contacts of `site`.
    pub total: bool,
}

impl From<api::OfferBlock> for OfferBlock {
    fn from(api::OfferBlock { cause, site, total }: api::OfferBlock) -> Self {
        Self { cause, site, total }
    }
}

impl From<&api::AgentStatus> for Agent {
    fn from(agent: &api::AgentStatus) -> Self {
        let config = agent.config.as_ref();
        Self {
            name: config.map(|config| config.name.clone()).unwrap_or_default(),
            home_site: config.map(|config| config.home_site.clone()).unwrap_or_default(),
            site: agent.session.as_ref().map(|session| session.site.clone()),
            host: agent.session.as_ref().and_then(|session| session.host.clone()),
            teams: agent.teams.clone(),
            offer_block: agent.offer_block.clone().map(Into::into),
        }
    }
}

/// Current state of a site.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Site {
    /// Display name.
    pub name: String,
    /// Service state of the site.
    #[schemars(extend(
        "enum" = ["active", "suspect", "lost", "returning", "draining", "drained", "unknown"]
    ))]
    pub state: &'static str,
    /// Number of waiting contacts whose media is at this site.
    pub waiting: u32,
}

impl From<&api::SiteStatus> for Site {
    fn from(site: &api::SiteStatus) -> Self {
        Self {
            name: site.name.clone(),
            state: site_state(site.state.as_ref()),
            waiting: site.waiting,
        }
    }
}

/// An active contact.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Contact {
    /// The contact's current queue.
    pub queue: String,
    /// Priority, from 0 to 9.
    pub priority: u32,
    /// Site that carries the contact's media.
    pub site: String,
}

impl From<&api::ContactStatus> for Contact {
    fn from(contact: &api::ContactStatus) -> Self {
        Self {
            queue: contact.queue.clone(),
            priority: contact.priority,
            site: contact.site.clone(),
        }
    }
}

/// A webhook and its delivery status.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Webhook {
    /// Revision number, incremented on every change.
    pub revision: u64,
    /// Number of events read but not yet delivered.
    pub waiting: u32,
    /// Reason why the last delivery failed; null if it succeeded.
    pub failure: Option<String>,
    /// Whether the receiver returned HTTP 410, which suspends delivery until the webhook is
    /// updated.
    pub gone: bool,
}

impl From<&stored::Webhook> for Webhook {
    fn from(webhook: &stored::Webhook) -> Self {
        let progress = webhook.progress.clone().unwrap_or_default();
        let (waiting, failure, gone) = (progress.waiting, progress.failure, progress.gone);
        Self { revision: webhook.revision, waiting, failure, gone }
    }
}

/// An alarm.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Alarm {
    /// Alarm type and subject, such as `site-lost:lviv`.
    pub id: String,
    /// Description of the problem, in English.
    pub text: String,
    /// Whether the alarm needs immediate attention.
    pub critical: bool,
    /// Time when the alarm was raised, in ms since the Unix epoch.
    pub since_ms: u64,
    /// User who last acknowledged the alarm; null if unacknowledged.
    pub acknowledged_by: Option<String>,
    /// Time of the acknowledgement; null if unacknowledged, or acknowledged before the cluster
    /// recorded such times.
    pub acknowledged_since_ms: Option<u64>,
    /// Handover note for the next shift.
    pub note: Option<String>,
    /// Time until which the alarm is shelved; null if it is not shelved.
    pub shelved_until_ms: Option<u64>,
}

impl From<stored::Alarm> for Alarm {
    fn from(alarm: stored::Alarm) -> Self {
        Self {
            id: alarm.id,
            text: alarm.text,
            critical: alarm.critical,
            since_ms: alarm.since_ms,
            acknowledged_by: alarm.acknowledged_by,
            acknowledged_since_ms: alarm.acknowledged_since_ms,
            note: alarm.note,
            shelved_until_ms: alarm.shelved_until_ms,
        }
    }
}

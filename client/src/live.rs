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

use crate::counters::{AgentCounts, QueueCounters, share};
use crate::labels::site_state;

/// A queue as it is now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Queue {
    /// What people see.
    pub name: String,
    /// Whether it takes contacts now.
    pub open: bool,
    /// Contacts that wait.
    pub waiting: u32,
    /// Contacts whose front end is gone. They keep their places.
    pub stranded: u32,
    /// Customers on the line, in a chat or due for a callback whom nobody on duty can take now or within a minute.
    pub unserved: u32,
    /// Contacts that ring at an agent or are being connected.
    pub offered: u32,
    /// How well it does now, as the console has it. null: it was never looked at.
    pub judged_by: Option<LevelNow>,
    /// Agents who serve it.
    pub agents: AgentCounts,
    /// One more with each change of the queue.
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
            judged_by: queue.metrics.as_ref().map(LevelNow::of),
            agents: AgentCounts::of(queue.agents),
            revision: queue.revision,
        }
    }
}

/// The service level by which a queue is judged.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct LevelNow {
    /// Answered within the target / offered, in the quarter of an hour that runs, and at its beginning also in the one before.
    /// null: nobody's waiting ended.
    pub service_level: Option<f64>,
    /// The beginning of the time that it is about, in ms since 1970.
    pub from_ms: u64,
}

impl LevelNow {
    fn of(metrics: &stored::QueueMetrics) -> Self {
        let [running, before] = [&metrics.interval, &metrics.previous]
            .map(|counters| *QueueCounters::of(counters.clone()).sums());
        let earlier_ms = if running.is_telling() { 0 } else { INTERVAL.0 };
        Self {
            service_level: share(Sums::lately(&running, &before).service_level().negative),
            from_ms: metrics.interval_start_ms.saturating_sub(earlier_ms),
        }
    }
}

/// An agent, and what the agent does now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Agent {
    /// What people see.
    pub name: String,
    /// The city that the agent belongs to.
    pub home_site: String,
    /// Where the agent works now. null: nowhere.
    pub site: Option<String>,
    /// The teams that the agent belongs to.
    pub teams: Vec<String>,
}

impl From<&api::AgentStatus> for Agent {
    fn from(agent: &api::AgentStatus) -> Self {
        let config = agent.config.as_ref();
        Self {
            name: config.map(|config| config.name.clone()).unwrap_or_default(),
            home_site: config.map(|config| config.home_site.clone()).unwrap_or_default(),
            site: agent.session.as_ref().map(|session| session.site.clone()),
            teams: agent.teams.clone(),
        }
    }
}

/// A city as it is now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Site {
    /// What people see.
    pub name: String,
    /// Whether it is in service.
    #[schemars(extend(
        "enum" = ["active", "suspect", "lost", "returning", "draining", "drained", "unknown"]
    ))]
    pub state: &'static str,
    /// Contacts that wait with their media there.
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

/// A contact that is not over.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Contact {
    /// The queue that it is in.
    pub queue: String,
    /// 0 to 9.
    pub priority: u32,
    /// The city in which its media is.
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

/// A webhook, and how far its events have come.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Webhook {
    /// One more with each change.
    pub revision: u64,
    /// Events that were read for it, and that it has not taken yet.
    pub waiting: u32,
    /// Why it did not take the last event. null: it did.
    pub failure: Option<String>,
    /// Whether it answered 410: it gets nothing more until it is changed.
    pub gone: bool,
}

impl From<&stored::Webhook> for Webhook {
    fn from(webhook: &stored::Webhook) -> Self {
        let progress = webhook.progress.clone().unwrap_or_default();
        let (waiting, failure, gone) = (progress.waiting, progress.failure, progress.gone);
        Self { revision: webhook.revision, waiting, failure, gone }
    }
}

/// Something that is wrong.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Alarm {
    /// Its kind and what it is about: `site-lost:lviv`.
    pub id: String,
    /// What is wrong, in English.
    pub text: String,
    /// Whether it needs somebody now.
    pub critical: bool,
    /// Its beginning, in ms since 1970.
    pub since_ms: u64,
    /// Who has it: the last one who acknowledged it. null: nobody.
    pub acknowledged_by: Option<String>,
    /// Since when. null: nobody has it, or since before the cluster knew that.
    pub acknowledged_since_ms: Option<u64>,
    /// What the next shift should know.
    pub note: Option<String>,
    /// Until when it is hidden. null: it is to be seen.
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

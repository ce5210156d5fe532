//! One reading of the centre, and the events that bring a dashboard up to date with it.

use std::collections::BTreeMap;

use client::counters::QueueCounters;
use client::labels::drilled_now;
use hyper::body::Bytes;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use crate::cluster::request_context::RequestContext;
use crate::protocol::pagination::PAGE_SIZE_MAX;
use crate::protocol::problem::Problem;
use crate::views::{self, Agent, Queue, Site, Sites, Time, format_time};

/// Maximum number of agents in one event, about 30 kB. A browser fails over if no event is complete
/// within 1.5 s, even on a slow link.
const AGENTS_PER_EVENT: usize = 100;
/// A node counts as up if it has responded within this time. Peers are polled every second.
const NODE_SILENCE_MS: u64 = 3_000;

/// The data of an `agents`, `snapshot` or `beat` event.
#[derive(Serialize, JsonSchema)]
#[serde(untagged)]
pub(super) enum DashboardEvent {
    Agents(DashboardAgents),
    Snapshot(Box<DashboardSnapshot>),
    Beat {
        /// The gateway's clock.
        now: Option<Time>,
    },
}

impl DashboardEvent {
    pub(super) fn encode(&self) -> Bytes {
        let name = match self {
            Self::Agents(_) => "agents",
            Self::Snapshot(_) => "snapshot",
            Self::Beat { .. } => "beat",
        };
        // Cannot fail: all keys are strings.
        let data = serde_json::to_string(self).unwrap_or_default();
        Bytes::from(format!("event: {name}\ndata: {data}\n\n"))
    }
}

/// Changes to the list of agents.
#[derive(Serialize, JsonSchema)]
pub(super) struct DashboardAgents {
    /// Whether to discard all agents first. Set in a stream's first event.
    reset: bool,
    /// New and changed agents.
    changed: Vec<DashboardAgent>,
    /// The IDs of agents who were deleted or have left the caller's scope.
    removed: Vec<String>,
}

/// An agent on the dashboard.
#[derive(Serialize, JsonSchema)]
struct DashboardAgent {
    #[serde(flatten)]
    agent: Agent,
    /// The time from which the current activity counts as unusually long; null if it never does.
    long_from: Option<Time>,
    /// Contacts handled today, with outbound conversations; null unless the agent is wholly within the caller's scope.
    handled: Option<u32>,
}

/// The queues, sites and alarms within the caller's scope.
#[derive(Serialize, JsonSchema)]
pub(super) struct DashboardSnapshot {
    /// The time at which this data was current. It stops while there is no quorum.
    as_of: Option<Time>,
    /// The site in island mode that this data covers; null if it covers the whole centre.
    island: Option<String>,
    queues: Vec<DashboardQueue>,
    #[serde(flatten)]
    sites: Sites,
    nodes: Vec<DashboardNode>,
    /// The sites that have only witnesses, and so serve no agents.
    witness_sites: Vec<String>,
    /// Today's agent time with at least one contact.
    handling_ms: u64,
    /// Today's agent time spent available.
    available_ms: u64,
}

/// A queue on the dashboard.
#[derive(Serialize, JsonSchema)]
struct DashboardQueue {
    #[serde(flatten)]
    queue: Queue,
    /// The counters of the reporting day.
    today: QueueCounters,
}

/// A node of the cluster.
#[derive(Serialize, JsonSchema)]
struct DashboardNode {
    site: String,
    voter: bool,
    leader: bool,
    /// Whether the responding node or the leader can reach the node.
    up: bool,
}

/// An agent's status without the counters, which change with time alone.
#[derive(PartialEq)]
struct AgentRow {
    status: api::AgentStatus,
    handled: Option<u32>,
}

impl AgentRow {
    fn new(mut status: api::AgentStatus) -> Self {
        let metrics = status.metrics.take();
        let outbound = status.outgoing.as_ref().and_then(|it| it.today).map_or(0, |it| it.reached);
        let handled = metrics.map(|it| it.today.map_or(0, |today| today.handled) + outbound);
        Self { status: api::AgentStatus { outgoing: None, ..status }, handled }
    }

    fn view(&self) -> DashboardAgent {
        let long_from = self.status.long_from_ms.and_then(format_time);
        DashboardAgent { agent: views::agent(&self.status), long_from, handled: self.handled }
    }
}

/// Everything that one audience sees at one time.
#[derive(Default)]
pub(super) struct Frame {
    /// The encoded `snapshot` event.
    snapshot: Bytes,
    agents: BTreeMap<String, AgentRow>,
}

impl Frame {
    /// Reads the data within the scope of the context's user.
    pub async fn read(context: &RequestContext) -> Result<Self, Problem> {
        let queues =
            async { Ok::<_, Problem>(context.query(api::ListQueuesRequest::default()).await?) };
        let (cluster, queues, agents) =
            futures::try_join!(context.get_cluster(), queues, read_agents(context))?;
        let snapshot = DashboardEvent::Snapshot(Box::new(snapshot(cluster, queues)));
        Ok(Self { snapshot: snapshot.encode(), agents })
    }

    /// Returns the events for a dashboard that shows `previous`, or nothing yet.
    pub fn events_since(&self, previous: Option<&Self>) -> Vec<Bytes> {
        let known = |id: &String| previous.and_then(|previous| previous.agents.get(id));
        let mut changed = self.agents.iter().filter(|(id, row)| known(id) != Some(*row));
        let removed = previous.into_iter().flat_map(|previous| previous.agents.keys());
        let mut removed: Vec<_> =
            removed.filter(|id| !self.agents.contains_key(*id)).cloned().collect();
        let mut events = Vec::new();
        loop {
            let changes = DashboardAgents {
                reset: previous.is_none() && events.is_empty(),
                changed: changed.by_ref().take(AGENTS_PER_EVENT).map(|it| it.1.view()).collect(),
                removed: std::mem::take(&mut removed),
            };
            if !changes.reset && changes.changed.is_empty() && changes.removed.is_empty() {
                events.push(self.snapshot.clone());
                return events;
            }
            events.push(DashboardEvent::Agents(changes).encode());
        }
    }
}

async fn read_agents(context: &RequestContext) -> Result<BTreeMap<String, AgentRow>, Problem> {
    let mut agents = BTreeMap::<String, AgentRow>::new();
    loop {
        let after = agents.keys().next_back().cloned().unwrap_or_default();
        let request =
            api::ListAgentsRequest { after, page_size: PAGE_SIZE_MAX, ..Default::default() };
        let page = context.query(request).await?.agents;
        let is_last = page.len() < PAGE_SIZE_MAX as usize;
        for status in page {
            let id = status.config.as_ref().map(|config| config.id.clone()).unwrap_or_default();
            agents.insert(id, AgentRow::new(status));
        }
        if is_last {
            return Ok(agents);
        }
    }
}

fn snapshot(
    cluster: api::GetClusterResponse,
    queues: api::ListQueuesResponse,
) -> DashboardSnapshot {
    let freshness = cluster.freshness.unwrap_or_default();
    let api::ClusterStatus { sites, nodes, alarms, time_zone, drill, .. } =
        cluster.cluster.unwrap_or_default();
    let drilled = drill.as_ref().and_then(|drill| drilled_now(drill, freshness.now_ms));
    let queue = |status: &api::QueueStatus| DashboardQueue {
        queue: views::queue(status),
        today: QueueCounters::of(status.metrics.as_ref().and_then(|it| it.today.clone())),
    };
    let node = |node: api::NodeStatus| DashboardNode {
        up: node.node == freshness.node
            || node.reached_by_leader
            || node.heard_ms.is_some_and(|age| age <= NODE_SILENCE_MS),
        site: node.site,
        voter: node.voter,
        leader: node.leads,
    };
    let site_views: Vec<Site> = sites.iter().map(|site| views::site(site, &alarms)).collect();
    DashboardSnapshot {
        as_of: queues.freshness.and_then(|freshness| format_time(freshness.now_ms)),
        island: freshness.island.then(|| freshness.site.clone()),
        queues: queues.queues.iter().map(queue).collect(),
        sites: Sites { sites: site_views, alarms: views::alarm_views(&alarms, drilled), time_zone },
        witness_sites: views::witness_sites(&nodes),
        nodes: nodes.into_iter().map(node).collect(),
        handling_ms: sites.iter().map(|site| site.handling_ms).sum(),
        available_ms: sites.iter().map(|site| site.available_ms).sum(),
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;
    use serde_json::{Value, json};

    use super::*;

    /// Builds a frame from each agent's number, activity and available time.
    fn frame(agents: impl IntoIterator<Item = (u32, &'static str, u64)>) -> Frame {
        let row = |(number, doing, available_ms): (u32, &str, u64)| {
            let id = format!("a{number}");
            let today = Some(stored::AgentCounters { available_ms, ..Default::default() });
            let status = api::AgentStatus {
                config: Some(stored::AgentConfig { id: id.clone(), ..Default::default() }),
                doing: doing.to_owned(),
                metrics: Some(stored::AgentMetrics { today, ..Default::default() }),
                ..Default::default()
            };
            (id, AgentRow::new(status))
        };
        Frame { snapshot: "snapshot".into(), agents: agents.into_iter().map(row).collect() }
    }

    fn agent_events(frame: &Frame, previous: Option<&Frame>) -> Vec<Value> {
        let mut events = frame.events_since(previous);
        assert_eq!(events.pop(), Some("snapshot".into()));
        let data = |event: &Bytes| {
            let data = event.strip_prefix(b"event: agents\ndata: ").expect("an agents event");
            serde_json::from_slice(data).expect("JSON")
        };
        events.iter().map(data).collect()
    }

    #[test]
    fn first_update_resets_and_comes_in_chunks() {
        let events = agent_events(&frame((0..250).map(|number| (number, "ready", 0))), None);
        let shape =
            |event: &Value| json!([event["reset"], event["changed"].as_array().map(Vec::len)]);
        let shapes: Value = events.iter().map(shape).collect();
        assert_eq!(shapes, json!([[true, 100], [false, 100], [false, 50]]));
        let empty = json!({ "reset": true, "changed": [], "removed": [] });
        assert_eq!(agent_events(&frame([]), None), [empty]);
    }

    #[test]
    fn later_updates_have_only_changed_and_removed_agents() {
        let before = frame([(1, "ready", 0), (2, "ready", 0), (3, "ready", 0)]);
        let after = frame([(1, "ready", 1_000), (2, "talking", 0)]);
        let events = agent_events(&after, Some(&before));
        let [event] = &events[..] else { panic!("{events:?}") };
        assert_eq!((&event["reset"], &event["removed"]), (&json!(false), &json!(["a3"])));
        assert_eq!(event["changed"].as_array().map(Vec::len), Some(1));
        assert_eq!(event["changed"][0]["agent"], "a2");
        assert!(agent_events(&after, Some(&after)).is_empty());
    }

    #[test]
    fn handled_count_includes_outbound_conversations() {
        let mut status = api::AgentStatus::default();
        status.metrics.get_or_insert_default().today.get_or_insert_default().handled = 3;
        status.outgoing.get_or_insert_default().today =
            Some(stored::OutgoingCounters { calls: 5, reached: 2, ..Default::default() });
        assert_eq!(AgentRow::new(status).handled, Some(5));
    }
}

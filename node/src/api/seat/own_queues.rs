//! The state of an agent's own queues, which every workspace polls.
//!
//! Counting the queues scans all agents and contacts. A node shares one scan between its
//! workspaces, because a scan per request would cost the square of the number of agents.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use acd::board::{Board, QueueRow};
use acd::config::Overflow;
use acd::ids::{AgentId, QueueId};
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use tokio::sync::Mutex;
use tonic::Status;

use super::WorkspaceService;
use super::targets::queue_status;
use crate::api::reads::service::Viewer;

/// How long a [`QueueOverview`] is reused, per configured agent: 0.1 s for 2,500 agents, and 2 s for
/// 50,000. Scans thus take the same share of a core in a centre of any size.
const LIFETIME_PER_AGENT: Duration = Duration::from_micros(40);

/// The latest [`QueueOverview`] and its expiry.
pub(super) type QueueOverviewCache<I> = Mutex<Option<(I, Arc<QueueOverview>)>>;

/// The state of all queues, as shown to an agent whom no queue needs.
pub(super) struct QueueOverview {
    queues: BTreeMap<QueueId, api::own_queues::Queue>,
    /// The queues whose agents may be eligible for an unserved customer.
    needed: BTreeSet<QueueId>,
    lifetime: Duration,
}

impl QueueOverview {
    fn of(board: &Board) -> Self {
        let rows = board.queue_rows(None);
        let ids: Vec<_> = rows.iter().map(|row| row.queue.id().to_string()).collect();
        let queues = rows.iter().zip(board.names_of_queues(&ids)).map(|(row, name)| {
            let queue = api::own_queues::Queue {
                status: Some(queue_status(row, name, false)),
                target_ms: row.most_urgent.map_or(row.target.within, |it| it.threshold).0,
                urgent_wait_ms: row.most_urgent.map(|it| it.wait.0),
            };
            (row.queue.id().clone(), queue)
        });
        let lifetime = LIFETIME_PER_AGENT * board.agents().count() as u32;
        Self { queues: queues.collect(), needed: needed_queues(&rows), lifetime }
    }

    /// Returns the `served` and `missed` queues, longest wait first.
    fn select(&self, served: &[QueueId], missed: &[QueueId]) -> api::OwnQueues {
        let ids: BTreeSet<_> = served.iter().chain(missed).collect();
        let queues = ids.into_iter().filter_map(|id| {
            let mut queue = self.queues.get(id)?.clone();
            queue.status.as_mut()?.needs_you = missed.contains(id);
            Some(queue)
        });
        let mut queues: Vec<_> = queues.collect();
        queues.sort_by_key(|queue| Reverse(queue.status.as_ref().map(|it| it.longest_wait_ms)));
        api::OwnQueues { queues }
    }
}

/// Returns the queues with unserved customers, their overflow queues, and the queues that the
/// routing steps of either add.
fn needed_queues(rows: &[QueueRow<'_>]) -> BTreeSet<QueueId> {
    let mut targets = BTreeSet::new();
    for row in rows.iter().filter(|row| row.unserved > 0) {
        targets.insert(row.queue.id().clone());
        if let Overflow::Queue(next) = &row.queue.config.overflow {
            targets.insert(next.clone());
        }
    }
    let rows = rows.iter().filter(|row| targets.contains(row.queue.id()));
    let steps = rows.flat_map(|row| row.queue.config.steps.iter());
    let added: Vec<_> = steps.flat_map(|step| step.extra_queues.iter().cloned()).collect();
    targets.extend(added);
    targets
}

/// Returns the queues with unserved customers whom the agent could take if ready.
fn missed_queues(board: &Board, own: &AgentId) -> Vec<QueueId> {
    let agent = board.agents().find(|agent| agent.id() == own);
    agent.into_iter().flat_map(|agent| board.missed_by(agent)).cloned().collect()
}

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn own_queues(&self, agent: AgentId) -> Result<api::OwnQueues, Status> {
        let (_, served) = self.reads.read_current_state(Viewer::Unscoped, |centre, _| {
            let assignments = centre.agent(&agent).into_iter().flat_map(|agent| agent.queues());
            Ok(assignments.map(|assignment| assignment.queue.clone()).collect::<Vec<_>>())
        })?;
        let overview = self.queue_overview().await?;
        let mut missed = Vec::new();
        if served.iter().any(|queue| overview.needed.contains(queue)) {
            let scan = self.reads.scan(
                Viewer::Unscoped,
                false,
                |_, _| Ok(()),
                move |board, _, ()| missed_queues(board, &agent),
            );
            missed = scan.await?.1;
        }
        Ok(overview.select(&served, &missed))
    }

    /// Returns the cached overview, or computes a new one while other requests wait for it.
    async fn queue_overview(&self) -> Result<Arc<QueueOverview>, Status> {
        let requested = RT::Instant::now();
        let mut cached = self.queue_overview.lock().await;
        if let Some((_, overview)) = cached.as_ref().filter(|(expiry, _)| requested < *expiry) {
            return Ok(overview.clone());
        }
        let started = RT::Instant::now();
        let scan = self.reads.scan(
            Viewer::Unscoped,
            false,
            |_, _| Ok(()),
            |board, _, ()| Arc::new(QueueOverview::of(board)),
        );
        let (_, overview) = scan.await?;
        *cached = Some((started + overview.lifetime, overview.clone()));
        Ok(overview)
    }
}

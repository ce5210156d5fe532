//! The queues and colleagues to which an agent can transfer a contact, and the agent's own queues.

use std::cmp::Reverse;

use acd::agent::Agent;
use acd::board::{Board, QueueRow};
use acd::channel::{Channel, Media};
use acd::codec::channel_to_stored;
use acd::ids::AgentId;
use i18n::{CollationKey, fold};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::targets::{Colleague, Queue};
use tonic::Status;

use super::WorkspaceService;
use crate::api::reads::service::{Viewer, parse_search_text};

/// Maximum number of queues, and of colleagues, listed as transfer targets in one response. Agents
/// filter by name to find the rest.
const ROWS_MAX: usize = 100;

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn targets(
        &self,
        agent: AgentId,
        request: api::ListTargetsRequest,
    ) -> Result<api::Targets, Status> {
        let text = parse_search_text(&request.filter)?;
        let scan = self.reads.scan(
            Viewer::Unscoped,
            false,
            |_, _| Ok(()),
            move |board, _, ()| targets(board, &agent, &text),
        );
        let (_, targets) = scan.await?;
        Ok(targets)
    }

    pub(super) async fn own_queues(&self, agent: AgentId) -> Result<api::OwnQueues, Status> {
        let scan = self.reads.scan(
            Viewer::Unscoped,
            false,
            |_, _| Ok(()),
            move |board, _, ()| own_queues(board, &agent),
        );
        let (_, queues) = scan.await?;
        Ok(queues)
    }
}

fn own_queues(board: &Board, own: &AgentId) -> api::OwnQueues {
    let Some(agent) = board.agents().find(|agent| agent.id() == own) else {
        return api::OwnQueues::default();
    };
    let missed = board.missed_by(agent);
    let mut rows = board.queue_rows(None);
    rows.retain(|row| {
        let id = row.queue.id();
        agent.queues().iter().any(|served| served.queue == *id) || missed.contains(&id)
    });
    rows.sort_by_key(|row| (Reverse(row.oldest_wait), row.queue.id().clone()));
    let ids: Vec<_> = rows.iter().map(|row| row.queue.id().to_string()).collect();
    let queues = rows.iter().zip(board.names_of_queues(&ids)).map(|(row, name)| {
        let status = Some(queue_status(row, name, missed.contains(&row.queue.id())));
        api::own_queues::Queue { status, target_ms: row.queue.config.target.within.0 }
    });
    api::OwnQueues { queues: queues.collect() }
}

fn queue_status(row: &QueueRow<'_>, name: String, needs_you: bool) -> Queue {
    let channels = Channel::ALL.iter().filter(|it| row.queue.config.channels.contains(**it));
    Queue {
        id: row.queue.id().to_string(),
        name,
        waiting: row.waiting,
        open: row.is_open,
        longest_wait_ms: row.oldest_wait.map(|wait| wait.0),
        needs_you,
        channels: channels.map(channel_to_stored).collect(),
    }
}

fn targets(board: &Board, own: &AgentId, text: &str) -> api::Targets {
    let has_text = |id: &str, name: &str| id.contains(text) || fold(name).contains(text);
    let mut queues = board.queue_rows(None);
    queues.retain(|row| has_text(row.queue.id().as_str(), row.queue.config.name.as_str()));
    queues.sort_by_cached_key(|row| {
        (CollationKey::new(row.queue.config.name.as_str()), row.queue.id().clone())
    });
    queues.truncate(ROWS_MAX);
    let ids: Vec<_> = queues.iter().map(|row| row.queue.id().to_string()).collect();
    let names = board.names_of_queues(&ids);
    let own_row = board.agents().find(|agent| agent.id() == own);
    let missed = own_row.map(|agent| board.missed_by(agent)).unwrap_or_default();
    let queue = |(row, name): (QueueRow<'_>, String)| {
        queue_status(&row, name, missed.contains(&row.queue.id()))
    };

    let is_ready = |agent: &Agent| {
        let session = agent.live_session();
        let in_service = session.is_some_and(|at| board.site(at.site).state.takes_offers());
        in_service && agent.open_media() != Media::NONE
    };
    let colleagues = board.agents().filter(|agent| {
        let is_present = agent.live_session().is_some() && agent.id() != own;
        is_present && has_text(agent.id().as_str(), agent.name().as_str())
    });
    let mut colleagues: Vec<_> = colleagues.map(|agent| (!is_ready(agent), agent)).collect();
    colleagues.sort_by_cached_key(|(is_busy, agent)| {
        (*is_busy, CollationKey::new(agent.name().as_str()), agent.id().clone())
    });
    colleagues.truncate(ROWS_MAX);
    let ids: Vec<_> = colleagues.iter().map(|(_, agent)| agent.id().to_string()).collect();
    let names_of_colleagues = board.names_of_agents(&ids);
    let colleague = |((is_busy, agent), name): ((bool, &Agent), String)| Colleague {
        id: agent.id().to_string(),
        name,
        ready: !is_busy,
        site: board.works_at(agent).to_string(),
    };
    api::Targets {
        queues: queues.into_iter().zip(names).map(queue).collect(),
        colleagues: colleagues.into_iter().zip(names_of_colleagues).map(colleague).collect(),
    }
}

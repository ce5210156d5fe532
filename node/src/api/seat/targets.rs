//! The queues and colleagues to which an agent can transfer a contact.

use acd::agent::Agent;
use acd::board::{Board, QueueRow};
use acd::channel::{Channel, Channels, Media, Medium};
use acd::codec::channel_to_stored;
use acd::config::Capacity;
use acd::features::ivr::{Action, Destination};
use acd::ids::AgentId;
use acd::{Centre, level};
use i18n::{CollationKey, SearchTerm, fold};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::targets::{Colleague, Queue};
use std::collections::BTreeSet;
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
            |centre, _| Ok(flow_targets(centre)),
            move |board, _, flows| targets(board, flows, &agent, &text),
        );
        let (_, targets) = scan.await?;
        Ok(targets)
    }
}

pub(super) fn queue_status(row: &QueueRow<'_>, name: String, needs_you: bool) -> Queue {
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

/// Returns the flows, and the queues to which any flow or queue sends voicemail.
fn flow_targets(centre: &Centre) -> Vec<api::FlowTarget> {
    if centre.version() < level::FLOW_DESTINATIONS {
        return Vec::new();
    }
    let flows = || centre.flows().map(|entry| &entry.flow);
    let of_steps = flows().flat_map(|flow| &flow.steps).filter_map(|step| match &step.action {
        Action::Voicemail { queue, .. } => Some(Destination::to_voicemail(queue, None)),
        _ => None,
    });
    let of_queues = centre.queue_exits().flat_map(|(_, exits)| exits.routes.values().cloned());
    let ids: BTreeSet<_> =
        of_steps.chain(of_queues).filter_map(|it| Some(it.voicemail()?.0)).collect();
    let queues = centre.tables().queues().filter(|queue| ids.contains(queue.id()));
    let voicemails = queues.map(|it| {
        (Destination::to_voicemail(it.id(), None).to_string(), it.config.name.to_string())
    });
    let all = flows()
        .map(|flow| (flow.id.to_string(), flow.name.to_string()))
        .chain(BTreeSet::from_iter(voicemails));
    all.map(|(destination, name)| api::FlowTarget { destination, name }).collect()
}

fn targets(
    board: &Board,
    mut flows: Vec<api::FlowTarget>,
    own: &AgentId,
    text: &str,
) -> api::Targets {
    let term = SearchTerm::new(text);
    let has_text = |id: &str, name: &str| id.contains(text) || term.occurs_in(&fold(name));
    flows.retain(|flow| has_text(&flow.destination, &flow.name));
    let mut queues = board.queue_rows(None);
    queues.retain(|row| has_text(row.queue.id().as_str(), row.queue.config.name.as_str()));
    queues.sort_by_cached_key(|row| {
        (CollationKey::new(row.queue.config.name.as_str()), row.queue.id().clone())
    });
    let queues = limit_queues(queues, |row| row.queue.config.channels);
    let ids: Vec<_> = queues.iter().map(|row| row.queue.id().to_string()).collect();
    let names = board.names_of_queues(&ids);
    let own_row = board.agents().find(|agent| agent.id() == own);
    let missed = own_row.map(|agent| board.missed_by(agent)).unwrap_or_default();
    let queue = |(row, name): (QueueRow<'_>, String)| {
        queue_status(&row, name, missed.contains(&row.queue.id()))
    };

    let is_ready = |agent: &Agent| {
        let session = agent.live_session();
        let in_service = session.is_some_and(|at| at.is_in_service(|site| board.site(site)));
        in_service && agent.open_media() != Media::NONE
    };
    let load = own_row.map(Agent::load).unwrap_or_default();
    let colleagues = board.agents().filter(|agent| {
        let is_present = agent.live_session().is_some() && agent.id() != own;
        is_present
            && can_handle_any(agent.capacity(), load)
            && has_text(agent.id().as_str(), agent.name().as_str())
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
        flows,
        queues: queues.into_iter().zip(names).map(queue).collect(),
        colleagues: colleagues.into_iter().zip(names_of_colleagues).map(colleague).collect(),
    }
}

/// Keeps [`ROWS_MAX`] queues in their order. The channels share the limit equally, because the
/// workspace shows only the queues of one channel.
fn limit_queues<T>(queues: Vec<T>, channels: impl Fn(&T) -> Channels) -> Vec<T> {
    let mut ranks = vec![usize::MAX; queues.len()];
    for channel in Channel::ALL {
        let accepting = queues.iter().zip(&mut ranks).filter(|it| channels(it.0).contains(channel));
        for (position, (_, rank)) in accepting.enumerate() {
            *rank = position.min(*rank);
        }
    }
    let mut kept: Vec<_> = queues.into_iter().enumerate().collect();
    kept.sort_by_key(|(index, _)| ranks[*index]);
    kept.truncate(ROWS_MAX);
    kept.sort_by_key(|(index, _)| *index);
    kept.into_iter().map(|(_, queue)| queue).collect()
}

/// Returns whether a colleague's `capacity` covers a medium in the transferring agent's `load`, or
/// the load is empty.
fn can_handle_any(capacity: &Capacity, load: [u8; Medium::COUNT]) -> bool {
    let idle = [0; Medium::COUNT];
    load == idle
        || Medium::ALL.into_iter().any(|it| load[it.index()] > 0 && capacity.allows(it, &idle))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn voice_queues_do_not_displace_a_chat_queue() {
        let channel = |queue: usize| if queue == 150 { Channel::Chat } else { Channel::Voice };
        let kept = limit_queues((0..200).collect(), |it: &usize| Channels::of(&[channel(*it)]));
        assert_eq!(kept, (0..99).chain([150]).collect::<Vec<usize>>());
    }

    #[test]
    fn voice_only_colleague_is_no_target_for_a_chat() {
        let capacity = Capacity { max: [1, 0, 0, 0], ..Capacity::default() };
        let loads = [[0, 1, 0, 0], [1, 0, 0, 0], [0; 4]];
        assert_eq!(loads.map(|load| can_handle_any(&capacity, load)), [false, true, true]);
    }
}

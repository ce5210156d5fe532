//! Agent queries.

use acd::agent::{Agent, Presence};
use acd::board::{AgentActivity, AgentRow, Board, Work};
use acd::codec::{
    agent_config_to_stored, agent_metrics_to_stored, agent_options_to_stored, media_to_stored,
    not_ready_reason_to_stored, outgoing_metrics_to_stored, phone_to_stored, presence_to_stored,
    session_to_stored, temporary_move_to_stored,
};
use acd::config::Assignment;
use acd::event::NotReadyReason;
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId, SkillId};
use acd::scope::Scope;
use acd::time::LogTime;
use i18n::{SearchTerm, fold};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::follow_request::AgentWindow;
use tonic::Status;

use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::reads::service::text_filter::TextFilter;
use crate::api::reads::service::{
    ReadsService, Viewer, check_filter_targets, check_one_of, malformed, not_found_status, page,
    page_rows, parse_optional_id, parse_search_text,
};

const PRESENCE_NAMES: [&str; 4] = ["offline", "ready", "not-ready", "unreachable"];

pub(in crate::api) struct AgentFilter {
    queue: Option<QueueId>,
    site: Option<SiteId>,
    presence: Option<String>,
    activity: Option<String>,
    skill: Option<SkillId>,
    text: SearchTerm,
    text_filter: TextFilter,
    /// Whether the agent filter matches only agents with a temporary queue assignment.
    reassigned_only: bool,
}

impl AgentFilter {
    /// Builds the agent filter for the rows requested by a dashboard.
    pub(in crate::api) fn of(window: AgentWindow) -> Result<Self, Status> {
        let AgentWindow {
            queue,
            site,
            presence,
            text,
            moved: reassigned_only,
            doing: activity,
            words: text_filter,
            ..
        } = window;
        let text_filter = TextFilter::parse(text_filter)?;
        let text = if text_filter.is_empty() { parse_search_text(&text)? } else { String::new() };
        check_one_of(presence.as_deref(), "presence", &PRESENCE_NAMES)?;
        check_one_of(activity.as_deref(), "state", &AgentActivity::ALL.map(AgentActivity::word))?;
        Ok(Self {
            queue: parse_optional_id(queue, QueueId::new)?,
            site: parse_optional_id(site, SiteId::new)?,
            presence,
            activity,
            skill: None,
            text: SearchTerm::new(&text),
            text_filter,
            reassigned_only,
        })
    }

    pub(in crate::api) fn matches(&self, board: &Board, agent: &Agent) -> bool {
        let Self { queue, site, presence, activity, skill, text, text_filter, reassigned_only } =
            self;
        let has_skill = |id: &SkillId| agent.skills().iter().any(|(skill, _)| skill == id);
        let name = || fold(agent.name().as_str());
        queue.as_ref().is_none_or(|id| agent.queues().iter().any(|a| a.queue == *id))
            && site.as_ref().is_none_or(|id| board.works_at(agent) == id)
            && presence.as_ref().is_none_or(|word| agent.presence.word() == word)
            && skill.as_ref().is_none_or(has_skill)
            && (!reassigned_only || agent.moved.is_some())
            && (text.occurs_in(agent.id().as_str()) || text.occurs_in(&name()))
            && activity.as_ref().is_none_or(|word| board.activity(agent).0.word() == word)
            && (text_filter.is_empty() || matches_text_filter(board, agent, text_filter))
    }
}

/// Returns whether the displayed fields of an agent match `text_filter`.
fn matches_text_filter(board: &Board, agent: &Agent, text_filter: &TextFilter) -> bool {
    let activity = board.activity(agent).0;
    let why = match &agent.presence {
        Presence::NotReady(why) if activity == AgentActivity::NotReady => Some(why),
        _ => None,
    };
    let ids = [agent.id().as_str(), agent.name().as_str(), board.works_at(agent).as_str()];
    let graded = |served: &Assignment| format!("{} {}", served.queue, served.grade.get());
    let queues: Vec<_> = agent.queues().iter().map(graded).collect();
    let queues = queues.iter().map(String::as_str);
    let reason_text =
        why.into_iter().chain(&agent.pending).map(|why| not_ready_kind_and_text(why).1);
    let texts: Vec<_> = ids.into_iter().chain(queues).chain(reason_text).collect();
    let long = board.long_from(agent).filter(|from| *from <= board.now()).map(|_| "long");
    let kinds = [Some(activity.word()), why.map(|why| not_ready_kind_and_text(why).0), long];
    text_filter.matches_row(&texts, &kinds.into_iter().flatten().collect::<Vec<_>>())
}

/// Returns the kind of a not-ready reason and the text given by the agent or supervisor.
fn not_ready_kind_and_text(reason: &NotReadyReason) -> (&'static str, &str) {
    match reason {
        NotReadyReason::LoggedIn => ("logged-in", ""),
        NotReadyReason::Rona => ("rona", ""),
        NotReadyReason::PhoneOff => ("phone-off", ""),
        NotReadyReason::OtherCall => ("other-call", ""),
        NotReadyReason::Said(reason_text) => ("said", reason_text.as_str()),
        NotReadyReason::Supervisor(reason_text) => ("supervisor", reason_text.as_str()),
    }
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn agents(
        &self,
        caller: &PrincipalId,
        request: api::ListAgentsRequest,
    ) -> Result<api::ListAgentsResponse, Status> {
        check_one_of(request.presence.as_deref(), "presence", &PRESENCE_NAMES)?;
        let filter = AgentFilter {
            queue: parse_optional_id(request.queue, QueueId::new)?,
            site: parse_optional_id(request.site, SiteId::new)?,
            presence: request.presence,
            activity: None,
            skill: parse_optional_id(request.skill, SkillId::new)?,
            text: SearchTerm::new(&parse_search_text(&request.text)?),
            text_filter: TextFilter::default(),
            reassigned_only: false,
        };
        let after =
            parse_optional_id(Some(request.after).filter(|after| !after.is_empty()), AgentId::new)?;
        let size = page_rows(request.page_size)?;
        let scan = self.scan(
            Viewer::Statistics(caller),
            request.linearizable,
            |centre, _| {
                check_filter_targets(centre, filter.queue.as_ref(), filter.site.as_ref())?;
                Ok((filter, scope_of(centre, caller, READER_ROLES).is_ok()))
            },
            move |board, scope, (filter, reads)| {
                let agents = board.agents().filter(|agent| scope.has_agent(agent));
                let mut rows: Vec<_> =
                    agents.filter(|agent| filter.matches(board, agent)).collect();
                let total = rows.len() as u64;
                rows.retain(|agent| after.as_ref().is_none_or(|after| agent.id() > after));
                let rows = page(rows, 0, size, |a, b| a.id().cmp(b.id())).into_iter();
                let agents = rows.map(|agent| status(board, scope, agent));
                let agents =
                    agents.map(|agent| if reads { agent } else { redact_for_wallboard(agent) });
                (agents.collect(), total)
            },
        );
        let (freshness, (agents, total)) = scan.await?;
        Ok(api::ListAgentsResponse { freshness: Some(freshness), agents, total })
    }

    pub(crate) async fn agent(
        &self,
        caller: &PrincipalId,
        request: api::GetAgentRequest,
    ) -> Result<api::GetAgentResponse, Status> {
        let id = AgentId::new(&request.agent).map_err(malformed)?;
        let taken =
            self.read_state(Viewer::Caller(caller), request.linearizable, |centre, scope| {
                let slot = centre.agent_slot(&id);
                let slot = slot.filter(|slot| scope.has_agent(centre.tables().agent(*slot)));
                let slot = slot.ok_or_else(|| not_found_status("agent", id.as_str()))?;
                Ok((centre.board(), scope.clone(), slot))
            });
        let (freshness, (board, scope, slot)) = taken.await?;
        let board = board.at(LogTime(freshness.now_ms));
        let agent = status(&board, &scope, board.agent(slot));
        Ok(api::GetAgentResponse { freshness: Some(freshness), agent: Some(agent) })
    }
}

/// Returns an agent's status, listing only contacts within `scope`. Counters span all queues, so
/// only the agent's supervisors get them.
pub(in crate::api) fn status(board: &Board, scope: &Scope, agent: &Agent) -> api::AgentStatus {
    let AgentRow { agent, work, metrics, outgoing } = board.agent_row(agent);
    let session = agent.session.as_ref();
    let setter = agent.stretch.as_deref().and_then(|period| period.set_by.as_ref());
    let (activity, doing_since) = board.activity(agent);
    let activity_since = if agent.is_busy() { agent.activity_since } else { doing_since };
    let leads = scope.manages(agent);
    let is_within = |work: &Work<'_>| scope.has_contact(work.queue, Some(agent));
    let work = work.into_iter().filter(is_within).map(|Work { contact, stage, queue }| {
        api::agent_status::AgentWork {
            contact: contact.as_str().to_owned(),
            stage: stage.to_owned(),
            queue: queue.as_str().to_owned(),
        }
    });
    api::AgentStatus {
        config: Some(agent_config_to_stored(&agent.config.to_config())),
        revision: agent.revision.0,
        presence: Some(presence_to_stored(&agent.presence)),
        pending: agent.pending.as_ref().map(not_ready_reason_to_stored),
        session: session.map(|session| session_to_stored(session, |site| board.site(site).id())),
        moved: agent.moved.as_deref().map(temporary_move_to_stored),
        closed_media: media_to_stored(&agent.closed_media),
        activity_since_ms: activity_since.0,
        work: work.collect(),
        metrics: leads.then(|| agent_metrics_to_stored(&metrics)),
        phone: agent.effective_phone().map(phone_to_stored),
        alone: agent.has_phone_alone(),
        outgoing: outgoing.as_ref().filter(|_| leads).map(outgoing_metrics_to_stored),
        doing: activity.word().to_owned(),
        doing_since_ms: doing_since.0,
        long_from_ms: board.long_from(agent).map(|from| from.0),
        set_by: setter.map(|setter| setter.to_string()),
        teams: teams(agent),
        options: agent_options_to_stored(&agent.options),
        offer_block: board.offer_block(agent).map(crate::streams::offer_block_to_wire),
    }
}

/// Strips contacts, counters and the phone from an agent's status for display on a wallboard.
fn redact_for_wallboard(agent: api::AgentStatus) -> api::AgentStatus {
    api::AgentStatus { work: Vec::new(), metrics: None, outgoing: None, phone: None, ..agent }
}

pub(crate) fn teams(agent: &Agent) -> Vec<String> {
    agent.teams.iter().map(|team| team.as_str().to_owned()).collect()
}

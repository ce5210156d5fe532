//! The plan of a move: each agent's new queues, and the effect on those queues.

use std::collections::BTreeMap;

use acd::command::ConfigCommand;
use acd::config::{Assignment, Grade};
use acd::ids::{AgentId, QueueId, Revision, SiteId};
use acd::time::Millis;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::api::v1::preview_response::Staffing;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::AgentMoveArgs;
use crate::change::outcome::Outcome;
use crate::change::preview::{Preview, describe_offered, preview_caveat};
use crate::failure::{ErrorCode, Failure};
use crate::output::{
    AgentCounts, Freshness, Printable, Table, format_future, left, missing_field_failure, right,
};
use crate::status::agent::{AgentRow, queues_text, state_label};
use crate::text::sanitise;

/// The most agents that are listed before the effect on the queues. A longer list would push that
/// effect off the screen.
const AGENTS_FIRST_MAX: usize = 8;

/// The agents to move, with the outcome of each.
#[derive(Debug, Serialize)]
pub(super) struct MovePlan {
    freshness: Freshness,
    /// The queue to which the agents are moved.
    to: Option<String>,
    /// The queue being replaced. `None` if all queues are replaced.
    from: Option<String>,
    /// The agents' new home site.
    to_site: Option<String>,
    /// The duration of the move. `None` if it is permanent.
    for_ms: Option<u64>,
    /// The planned move of each agent, sorted by agent id.
    moves: Vec<MoveRow>,
    /// The queues that the agents leave or join.
    queues: Vec<QueueRow>,
    /// The number of waiting contacts that the move would offer immediately. `None` if no agent
    /// moves or no preview is available.
    offered: Option<u64>,
    /// A caveat about the accuracy of the preview.
    #[serde(skip)]
    doubt: Option<String>,
    /// Warnings of the single points of failure that the move creates. `None` without a preview.
    warnings: Option<Vec<String>>,
}

/// One agent's row in the plan of a move to other queues.
#[derive(Debug, Serialize)]
pub(super) struct MoveRow {
    pub agent: String,
    /// The agent's presence: `offline`, `ready`, `not-ready` or `unreachable`.
    presence: &'static str,
    /// The agent's activity, for the human-readable table.
    #[serde(skip)]
    doing: String,
    /// The site of the agent's session.
    site: Option<String>,
    /// The site that the agent belongs to.
    home_site: String,
    /// The number of contacts and offers, which stay with the agent.
    contacts: usize,
    /// The agent's revision when the plan was made.
    revision: u64,
    /// The agent's current queues and grades.
    serves_now: BTreeMap<String, u32>,
    /// The agent's queues and grades after the move.
    serves_then: BTreeMap<String, u32>,
    /// The end of the temporary move that this move replaces, if any.
    moved_until_ms: Option<u64>,
    #[serde(flatten)]
    pub outcome: Outcome,
    #[serde(skip)]
    id: AgentId,
    #[serde(skip)]
    then: Vec<Assignment>,
    #[serde(skip)]
    is_change: bool,
    /// The `--from` queue, if the agent does not serve it. This makes the move impossible.
    #[serde(skip)]
    lacks: Option<QueueId>,
}

/// A queue that agents leave or join.
#[derive(Debug, Serialize)]
struct QueueRow {
    queue: String,
    waiting: u32,
    /// Logged-in agents who serve the queue now.
    agents_now: u64,
    /// Logged-in agents who would serve the queue after the move.
    agents_then: u64,
}

impl MovePlan {
    /// Plans the move from the current state.
    pub(super) fn new(
        args: &AgentMoveArgs,
        freshness: Freshness,
        agents: Vec<api::AgentStatus>,
        duration: Option<Millis>,
    ) -> Result<Self, Failure> {
        let moves = agents.into_iter().map(|agent| MoveRow::new(args, agent));
        let mut moves = moves.collect::<Result<Vec<_>, _>>()?;
        if args.who.agents.is_empty() {
            // With a filter, skip agents who cannot be moved.
            moves.retain(|row| row.lacks.is_none());
        }
        let word = |id: &Option<QueueId>| id.as_ref().map(|id| id.as_str().to_owned());
        Ok(Self {
            freshness,
            to: word(&args.to),
            from: word(&args.from),
            to_site: args.to_site.as_ref().map(|id| id.as_str().to_owned()),
            for_ms: duration.map(|duration| duration.0),
            moves,
            queues: Vec::new(),
            offered: None,
            doubt: None,
            warnings: None,
        })
    }

    /// Adds the previewed effects of the move. `queues` is the current state of the queues.
    pub(super) fn apply_preview(&mut self, preview: Option<&Preview>, queues: &[api::QueueStatus]) {
        self.doubt = preview_caveat(preview);
        let Some(preview) = preview else { return };
        self.offered = Some(preview.offered());
        self.warnings = Some(preview.describe_weaknesses().collect());
        let waiting: BTreeMap<_, _> = queues
            .iter()
            .filter_map(|queue| Some((&queue.config.as_ref()?.id, queue.waiting)))
            .collect();
        let rows = preview.staffing().iter().map(|Staffing { queue, before, after }| QueueRow {
            queue: queue.clone(),
            waiting: waiting.get(queue).copied().unwrap_or_default(),
            agents_now: AgentCounts::of(*before).logged_in(),
            agents_then: AgentCounts::of(*after).logged_in(),
        });
        self.queues = rows.collect();
    }

    /// Returns the failed precondition, if any.
    pub(super) fn failed_precondition(&self) -> Option<Failure> {
        let missing_skill = self.moves.iter().find_map(|row| Some((row, row.lacks.as_ref()?)));
        let (row, queue) = missing_skill?;
        Some(Failure::new(
            ErrorCode::Precondition,
            tr!("agent-move-failed"),
            tr!("agent-move-not-in-queue", agent = row.agent, queue),
            tr!("agent-move-not-in-queue-remedy"),
        ))
    }

    /// Returns the number of agents to move.
    pub(super) fn move_count(&self) -> usize {
        self.moves.iter().filter(|row| row.is_change).count()
    }

    /// Returns the row indices of the agents to move.
    pub(super) fn pending(&self) -> Vec<usize> {
        (0..self.moves.len()).filter(|row| self.moves[*row].is_change).collect()
    }

    pub(super) fn row(&self, row: usize) -> &MoveRow {
        &self.moves[row]
    }

    pub(super) fn set_outcome(&mut self, row: usize, outcome: Outcome) {
        self.moves[row].outcome = outcome;
    }
}

impl MoveRow {
    fn new(args: &AgentMoveArgs, stored: api::AgentStatus) -> Result<Self, Failure> {
        let usual = stored.config.as_ref().map(|config| by_queue(&config.queues));
        let agent = AgentRow::of(stored)?;
        let serves_now = agent.queues.clone();
        let home_now = agent.moved.as_ref().map_or(&agent.home_site, |moved| &moved.home_site);
        // A permanent move starts from the agent's usual queues, ignoring any temporary move.
        let base = match args.length {
            Some(_) => serves_now.clone(),
            None => usual.unwrap_or_default(),
        };
        let mut missing_skill = None;
        let serves_then = match &args.to {
            None if !args.serve.is_empty() => args
                .serve
                .iter()
                .map(|a| (a.queue.as_str().to_owned(), u32::from(a.grade.get())))
                .collect(),
            None => base,
            Some(to) => {
                let mut then = base;
                let mut grade = then.get(to.as_str()).copied();
                match &args.from {
                    None => then.clear(),
                    Some(from) => match then.remove(from.as_str()) {
                        Some(replaced) => grade = grade.or(Some(replaced)),
                        None => missing_skill = Some(from.clone()),
                    },
                }
                then.insert(to.as_str().to_owned(), args.grade.or(grade).unwrap_or(1));
                then
            }
        };
        let moves_home = args.to_site.as_ref().is_some_and(|site| site.as_str() != home_now);
        let is_change = serves_then != serves_now || moves_home || agent.moved.is_some();
        let then = serves_then.iter().map(|(queue, grade)| {
            let queue = QueueId::new(queue).ok()?;
            Some(Assignment { queue, grade: Grade::new(*grade).ok()? })
        });
        let then = then.collect::<Option<Vec<_>>>();
        let then =
            then.ok_or_else(|| missing_field_failure(tr!("response-invalid-agent-queues")))?;
        let id = AgentId::new(&agent.id);
        let id = id.map_err(|_| missing_field_failure(tr!("response-invalid-agent-id")))?;
        Ok(Self {
            home_site: home_now.clone(),
            agent: agent.id,
            presence: agent.presence,
            doing: agent.doing,
            site: agent.now.site,
            contacts: agent.work.len(),
            revision: agent.revision,
            serves_now,
            serves_then,
            moved_until_ms: agent.moved.as_ref().map(|moved| moved.until_ms),
            outcome: if is_change { Outcome::planned() } else { Outcome::unchanged() },
            id,
            then,
            is_change: is_change && missing_skill.is_none(),
            lacks: missing_skill,
        })
    }

    pub(super) fn to_command(
        &self,
        home_site: Option<SiteId>,
        duration: Option<Millis>,
    ) -> ConfigCommand {
        ConfigCommand::MoveAgent {
            agent: self.id.clone(),
            queues: self.then.clone(),
            home_site,
            duration,
            expected: Some(Revision(self.revision)),
        }
    }
}

fn by_queue(queues: &[stored::Assignment]) -> BTreeMap<String, u32> {
    queues.iter().map(|a| (a.queue.clone(), a.grade)).collect()
}

impl Printable for MovePlan {
    fn table(&self) -> String {
        let now_ms = self.freshness.now_ms;
        let mut agents = Table::new([
            left("AGENT"),
            left("SITE"),
            left("STATE").human_only(),
            left("PRESENCE").machine_only(),
            right("CONTACTS").machine_only(),
            left("QUEUES").wrappable(),
            left("AFTER").wrappable(),
            left("OUTCOME"),
        ]);
        let mut notes = String::new();
        for row in &self.moves {
            agents.row([
                row.agent.clone(),
                row.site.clone().unwrap_or_default(),
                state_label(&row.doing).into_owned(),
                localise_static(row.presence).into(),
                row.contacts.to_string(),
                queues_text(&row.serves_now),
                queues_text(&row.serves_then),
                row.outcome.describe(),
            ]);
            if let Some(until) = row.moved_until_ms {
                let (agent, until) = (sanitise(&row.agent), format_future(until, now_ms));
                notes += &tr!("agent-move-replaces-existing", agent, until);
                notes.push('\n');
            }
        }
        let mut queues = Table::new([
            left("QUEUE"),
            right("WAITING"),
            right("AGENTS NOW"),
            right("AGENTS AFTER"),
        ]);
        for QueueRow { queue, waiting, agents_now, agents_then } in &self.queues {
            let (now, then) = (agents_now.to_string(), agents_then.to_string());
            queues.row([queue.clone(), waiting.to_string(), now, then]);
        }
        let offered = self.offered.and_then(describe_offered);
        let queues = match &self.doubt {
            Some(_) if self.queues.is_empty() => String::new(),
            _ => queues.text("no queues affected"),
        };
        let more = offered.iter().chain(self.warnings.iter().flatten()).chain(&self.doubt);
        let more: String = more.map(|text| format!("{}\n", sanitise(text))).collect();
        let count = self.move_count();
        let mut all = vec![tr!("agent-move-summary", count)];
        if let Some(site) = &self.to_site {
            all.push(tr!("agent-move-summary-site", site = sanitise(site)));
        }
        all.push(match self.for_ms {
            Some(ms) => {
                let until = format_future(now_ms.saturating_add(ms), now_ms);
                tr!("agent-move-summary-expiry", until)
            }
            None => tr!("duration-permanent").into(),
        });
        let (agents, effects) = (agents.text("no matching agents") + &notes, queues + &more);
        let [first, second] =
            if self.moves.len() > AGENTS_FIRST_MAX { [effects, agents] } else { [agents, effects] };
        format!("{first}\n{second}\n{}\n\n{}", all.join(", "), self.freshness.footer())
    }
}

//! Previews of supervisor actions for the web app. A node runs the command on a copy of the state.

use client::counters::AgentCounts;
use hyper::{HeaderMap, Response};
use i18n::resilience::describe_new_weakness;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer;
use proto::api::v1::preview_response::fate::State;
use proto::api::v1::preview_response::{AgentFate, Fate, Newcomers, Staffing};
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::{self, CloseQueue, EndMove, ReopenQueue};
use proto::stored::v1::contact_command::{self, Move, Remove};
use serde::Deserialize;
use serde_json::{Value, json};

use super::json::PrivateJson;
use crate::api::centre::Wanted;
use crate::api::supervision::{Grades, move_command};
use crate::cluster::administration::{wrap_config_command, wrap_contact_command};
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::parse_time;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Route};
use crate::server::language_of;
use crate::views::{self, WhenClosed};

/// A supervisor action to preview.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
enum PreviewAction {
    Move { contact: String, queue: String },
    Remove { contact: String },
    Close { queue: String, until: String, flush: bool },
    Reopen { queue: String },
    MoveAgent { agent: String, queues: Grades, home_site: String, for_ms: Option<u64> },
    EndMove { agent: String },
    Rebalance { moves: Vec<AgentMove> },
    SteerAgent { agent: String, state: Wanted },
}

/// One agent's part in a rebalancing option.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct AgentMove {
    agent: String,
    /// The agent's new queues, or `None` to end a move.
    queues: Option<Grades>,
}

impl AgentMove {
    fn into_command(self) -> Group {
        let Self { agent, queues } = self;
        wrap_config_command(match queues {
            Some(queues) => move_command(agent, queues, None, None, None),
            None => config_command::Command::EndMove(EndMove { agent, expected: None }),
        })
    }
}

impl PreviewAction {
    fn into_commands(self) -> Result<Vec<Group>, Problem> {
        let expected = None;
        let command = match self {
            Self::Move { contact, queue: to } => {
                wrap_contact_command(contact_command::Command::Move(Move { contact, to }))
            }
            Self::Remove { contact } => {
                wrap_contact_command(contact_command::Command::Remove(Remove { contact }))
            }
            Self::Close { queue, until, flush } => {
                let until_ms = parse_time(&until)?;
                let close = CloseQueue { queue, until_ms, flush, expected };
                wrap_config_command(config_command::Command::CloseQueue(close))
            }
            Self::Reopen { queue } => {
                wrap_config_command(config_command::Command::ReopenQueue(ReopenQueue {
                    queue,
                    expected,
                }))
            }
            Self::MoveAgent { agent, queues, home_site, for_ms } => {
                wrap_config_command(move_command(agent, queues, Some(home_site), for_ms, expected))
            }
            Self::EndMove { agent } => AgentMove { agent, queues: None }.into_command(),
            Self::Rebalance { moves } => {
                return Ok(moves.into_iter().map(AgentMove::into_command).collect());
            }
            Self::SteerAgent { agent, state } => {
                // The reason does not affect the preview.
                let command = Some(state.command(agent, "?".to_owned()));
                Group::Agent(stored::AgentCommand { command })
            }
        };
        Ok(vec![command])
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![Route::post("/seat/forecast", Access::User, preview).calls("Reads/Preview")]
}

/// Predicts a supervisor action's effect on contacts, queues and agents without executing it.
/// An invalid action is rejected exactly as it would be if executed.
async fn preview(
    context: RequestContext,
    headers: HeaderMap,
    PrivateJson(action): PrivateJson<PreviewAction>,
) -> Result<Response<Body>, Problem> {
    let commands = action.into_commands()?.into_iter();
    let commands = commands.map(|command| stored::AnyCommand { command: Some(command) }).collect();
    let request = api::PreviewRequest { linearizable: true, commands, ..Default::default() };
    let api::PreviewResponse {
        answers,
        fates: effects,
        staffing,
        agents,
        newcomers,
        weaknesses,
        ..
    } = context.query(request).await?;
    for answer in answers {
        if let Some(Answer::Refused(refused)) = answer.answer {
            return Err(refused.into());
        }
    }
    let effects: Vec<_> = effects.into_iter().map(contact_effect).collect();
    let queues: Vec<_> = staffing.into_iter().map(staffing_json).collect();
    let agents: Vec<_> = agents.into_iter().map(agent).collect();
    let newcomers: Vec<_> = newcomers.into_iter().map(arrivals_effect).collect();
    let warnings: Vec<_> =
        language_of(&headers).scope(|| weaknesses.iter().map(describe_new_weakness).collect());
    Ok(ok(&json!({
        "fates": effects, "queues": queues, "agents": agents, "newcomers": newcomers,
        "warnings": warnings,
    })))
}

fn contact_effect(effect: Fate) -> Value {
    let Fate { queue, callback, state, contacts, first } = effect;
    let state = match state {
        Some(State::Stage(stage)) => stage,
        Some(State::Outcome(outcome)) => {
            views::outcome(stored::Outcome::try_from(outcome).unwrap_or_default())
        }
        None => String::new(),
    };
    json!({
        "queue": queue, "callback": callback, "state": state, "contacts": contacts, "first": first,
    })
}

fn arrivals_effect(newcomers: Newcomers) -> Value {
    let channels: Vec<_> = newcomers.channels().map(views::channel).collect();
    let Newcomers { queue, fate: effect, .. } = newcomers;
    json!({ "queue": queue, "channels": channels, "fate": WhenClosed::from(effect) })
}

fn agent(effect: AgentFate) -> Value {
    let AgentFate { agent, presence, once_free, left } = effect;
    json!({ "agent": agent, "presence": presence, "once_free": once_free, "left": left })
}

/// Serialises a queue's staffing for the preview of a supervisor action. Gives the number of
/// logged-in agents before and after the action.
fn staffing_json(staffing: Staffing) -> Value {
    let Staffing { queue, before, after } = staffing;
    let logged_in = |agents: Option<api::AgentCounts>| AgentCounts::of(agents).logged_in();
    json!({ "queue": queue, "agents_now": logged_in(before), "agents_then": logged_in(after) })
}

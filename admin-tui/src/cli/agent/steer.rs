//! `quorumcall agent ready`, `not-ready`, `log-out` and `end-move`: supervisor actions on agents.

use std::io;

use acd::command::{AgentCommand, Command, ConfigCommand};
use acd::ids::{AgentId, Revision};
use acd::text::Label;
use clap::Args;
use language::tr;
use proto::api::v1 as api;
use proto::api::v1::answer::Refused;
use proto::api::v1::preview_response::AgentFate;
use serde::Serialize;

use super::each::{failure_of, send_each};
use super::row::{AgentRow, in_words, queues_text};
use super::who::AgentSelectionArgs;
use crate::cli::consent::{Ask, Consent};
use crate::cli::flow::{Flow, Proposal};
use crate::cli::forecast::{Forecast, doubt};
use crate::cli::outcome::Outcome;
use crate::conversation::ClusterConnection;
use crate::failure::{Answer, ErrorCode, Failure};
use crate::options::Options;
use crate::output::{Freshness, Printable, Table, incomplete, left, print, right};
use crate::terminal::Terminal;
use crate::values::parse_reason;

/// Arguments of `quorumcall agent ready`, `log-out` and `end-move`.
#[derive(Debug, Args)]
pub struct AgentSteerArgs {
    /// Agents to change.
    #[command(flatten)]
    pub who: AgentSelectionArgs,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Arguments of `quorumcall agent not-ready`.
#[derive(Debug, Args)]
pub struct AgentNotReadyArgs {
    /// Agents to change.
    #[command(flatten)]
    pub who: AgentSelectionArgs,
    /// Not-ready reason shown to agents and on dashboards, such as `training`: 1 to 200 bytes.
    /// Default: --reason.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub for_reason: Option<Label>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

pub(super) fn run(
    options: &Options,
    args: &AgentSteerArgs,
    deed: Deed,
    terminal: &mut dyn Terminal,
) -> Result<Answer, Failure> {
    steer(options, (&args.who, &args.consent), deed, terminal)
}

pub(super) fn not_ready(
    options: &Options,
    args: &AgentNotReadyArgs,
    terminal: &mut dyn Terminal,
) -> Result<Answer, Failure> {
    let deed = Deed::NotReady(args.for_reason.clone());
    steer(options, (&args.who, &args.consent), deed, terminal)
}

/// A supervisor action on agents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Deed {
    Ready,
    /// Holds the reason shown to the agents.
    NotReady(Option<Label>),
    LogOut,
    EndMove,
}

impl Deed {
    /// Returns the subcommand name.
    fn word(&self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::NotReady(_) => "not-ready",
            Self::LogOut => "log-out",
            Self::EndMove => "end-move",
        }
    }

    /// Returns the past participle used in messages.
    fn done(&self) -> &'static str {
        match self {
            Self::Ready => tr!("agent-done-ready"),
            Self::NotReady(_) => tr!("agent-done-not-ready"),
            Self::LogOut => tr!("agent-done-logged-out"),
            Self::EndMove => tr!("agent-done-moved-back"),
        }
    }

    /// Returns the message for when no agent was changed.
    fn undone(&self) -> &'static str {
        match self {
            Self::Ready => tr!("agent-ready-failed"),
            Self::NotReady(_) => tr!("agent-not-ready-failed"),
            Self::LogOut => tr!("agent-log-out-failed"),
            Self::EndMove => tr!("agent-end-move-failed"),
        }
    }

    /// Returns whether the audit log requires a reason. A reason shown to agents is already logged.
    fn needs_reason(&self) -> bool {
        matches!(self, Self::NotReady(None) | Self::LogOut)
    }

    fn question(&self, count: usize, talking: usize) -> String {
        match self {
            Self::Ready => {
                tr!("agent-ready-confirm", count)
            }
            Self::NotReady(_) => {
                tr!("agent-not-ready-confirm", count)
            }
            Self::LogOut if talking > 0 => tr!("agent-log-out-confirm-busy", count, talking),
            Self::LogOut => tr!("agent-log-out-confirm", count),
            Self::EndMove => tr!("agent-end-move-confirm", count),
        }
    }

    fn command(&self, row: &Row, reason: Option<&Label>) -> Option<Command> {
        let agent = row.id.clone();
        Some(match self {
            Self::Ready => AgentCommand::SetReady { agent }.into(),
            Self::NotReady(shown) => {
                let reason = shown.as_ref().or(reason)?.clone();
                AgentCommand::SetNotReady { agent, reason }.into()
            }
            Self::LogOut => AgentCommand::ForceLogOut { agent }.into(),
            Self::EndMove => {
                ConfigCommand::EndMove { agent, expected: Some(Revision(row.revision)) }.into()
            }
        })
    }
}

/// The agents to change, with the outcome of each.
#[derive(Debug, Serialize)]
struct AgentPlan {
    freshness: Freshness,
    /// `ready`, `not-ready`, `log-out` or `end-move`.
    action: &'static str,
    /// Sorted by agent.
    agents: Vec<Row>,
}

/// An agent to change.
#[derive(Debug, Serialize)]
struct Row {
    agent: String,
    /// `offline`, `ready`, `not-ready` or `unreachable`.
    presence: &'static str,
    /// The site of the session.
    site: Option<String>,
    /// The number of contacts and offers.
    contacts: usize,
    /// The agent's revision when the plan was made.
    revision: u64,
    /// A description of the effect on the agent.
    then: String,
    #[serde(flatten)]
    outcome: Outcome,
    #[serde(skip)]
    id: AgentId,
    #[serde(skip)]
    presence_text: String,
    #[serde(skip)]
    state_text: String,
    /// The agent's usual queues, ignoring any temporary move.
    #[serde(skip)]
    usual: String,
    #[serde(skip)]
    is_moved: bool,
    #[serde(skip)]
    talks: bool,
    #[serde(skip)]
    step: Step,
}

/// Whether the agent has to be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Do,
    /// The agent is already in the target state.
    Done,
    Impossible,
}

impl Row {
    fn of(stored: api::AgentStatus) -> Result<Self, Failure> {
        let usual = stored.config.iter().flat_map(|config| config.queues.clone());
        let usual = queues_text(&usual.map(|a| (a.queue, a.grade)).collect());
        let row = AgentRow::of(stored)?;
        let id = AgentId::new(&row.id);
        let id = id.map_err(|_| incomplete(tr!("response-invalid-agent-id")))?;
        Ok(Self {
            presence_text: row.presence_text(),
            state_text: row.state_text(),
            agent: row.id,
            presence: row.presence,
            site: row.now.site,
            contacts: row.work.len(),
            revision: row.revision,
            is_moved: row.moved.is_some(),
            then: String::new(),
            outcome: Outcome::planned(),
            id,
            usual,
            talks: false,
            step: Step::Do,
        })
    }

    /// Returns the rejection that is certain even without a preview, which nodes of earlier
    /// releases do not support.
    fn certain_rejection(&self, deed: &Deed) -> Option<Refused> {
        let code = match (deed, self.presence) {
            (Deed::EndMove, _) if !self.is_moved => "invalid-config",
            (Deed::LogOut, "offline") => "stale-session",
            (Deed::Ready | Deed::NotReady(_), "offline" | "unreachable") => "stale-session",
            _ => return None,
        };
        Some(Refused { code: code.into(), ..Refused::default() })
    }

    /// Records the previewed result of this agent's command: its rejection, or its effect on the
    /// agent.
    fn foretell(&mut self, deed: &Deed, refused: Option<&Refused>, fate: Option<&AgentFate>) {
        let serves = || tr!("agent-plan-serves", queues = self.usual);
        let offline = self.presence == "offline";
        let (step, then) = match (deed, refused.map(|refused| &*refused.code)) {
            (Deed::EndMove, Some("invalid-config")) => (Step::Done, serves()),
            (Deed::EndMove, _) => (Step::Do, serves()),
            (Deed::LogOut, Some("stale-session")) => (Step::Done, in_words("offline").into()),
            (_, Some("stale-session")) if offline => {
                (Step::Impossible, tr!("agent-plan-not-logged-in").into())
            }
            (_, Some("stale-session")) => {
                let lost = tr!("agent-plan-unreachable");
                (Step::Impossible, lost.into())
            }
            (_, Some(_)) => (Step::Do, doubt(refused)),
            (_, None) => match fate {
                Some(AgentFate { left: count @ 1.., .. }) => {
                    let then = tr!("agent-plan-log-out-orphans", count = *count);
                    (Step::Do, then)
                }
                Some(AgentFate { once_free: true, .. }) => {
                    (Step::Do, tr!("agent-plan-pending-not-ready").into())
                }
                Some(AgentFate { presence, .. }) => (Step::Do, in_words(presence).into()),
                None => (Step::Done, in_words(self.presence).into()),
            },
        };
        self.talks = fate.is_some_and(|fate| fate.left > 0);
        if step == Step::Done {
            self.outcome = Outcome::unchanged();
        }
        (self.step, self.then) = (step, then);
    }
}

impl AgentPlan {
    /// Returns the failed precondition, if any.
    fn obstacle(&self, deed: &Deed) -> Option<Failure> {
        let row = self.agents.iter().find(|row| row.step == Step::Impossible)?;
        Some(Failure::new(
            ErrorCode::Precondition,
            deed.undone(),
            format!("{} {}", row.agent, row.then),
            tr!("agent-change-impossible-remedy"),
        ))
    }

    /// Returns the agents that need changing.
    fn to_do(&self) -> impl Iterator<Item = &Row> {
        self.agents.iter().filter(|row| row.step == Step::Do)
    }
}

/// Previews the action on `agents`. Returns `None` if no node can provide a preview.
fn foretell(conversation: &ClusterConnection, deed: &Deed, agents: &[Row]) -> Option<Forecast> {
    // The reason does not affect the preview.
    let reason = Label::new("?").ok();
    let commands = agents.iter().filter_map(|row| deed.command(row, reason.as_ref()));
    Forecast::of(conversation, &commands.collect::<Vec<_>>())
}

fn steer(
    options: &Options,
    (who, consent): (&AgentSelectionArgs, &Consent),
    deed: Deed,
    terminal: &mut dyn Terminal,
) -> Result<Answer, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let (freshness, agents) = conversation.ask(|client| async move { who.find(&client).await })?;
    let mut agents = agents.into_iter().map(Row::of).collect::<Result<Vec<_>, _>>()?;
    match foretell(&conversation, &deed, &agents) {
        Some(forecast) => {
            for (command, row) in agents.iter_mut().enumerate() {
                row.foretell(&deed, forecast.rejection_of(command), forecast.agent(&row.agent));
            }
        }
        None => {
            for row in &mut agents {
                match row.certain_rejection(&deed) {
                    Some(refused) => row.foretell(&deed, Some(&refused), None),
                    None => row.then = doubt(None),
                }
            }
        }
    }
    if who.agents.is_empty() {
        // With a filter, skip agents who cannot be changed.
        agents.retain(|row| row.step != Step::Impossible);
    }
    let plan = AgentPlan { freshness: Freshness::of(freshness)?, action: deed.word(), agents };
    let obstacle = plan.obstacle(&deed);
    let agents = plan.to_do().count();
    if obstacle.is_none() && agents == 0 {
        return print(&plan, options.output).map(Answer::from);
    }
    let talking = plan.to_do().filter(|row| row.talks).count();
    let proposal = Proposal {
        text: plan.table(),
        obstacle,
        ask: Ask::YesOrNo(deed.question(agents, talking)),
        needs_reason: deed.needs_reason(),
        report: plan,
    };
    let flow = Flow { options, consent, terminal, out: &mut io::sink() };
    flow.carry_out(proposal, |plan, reason, terminal| {
        // The confirmation does not cover conversations that began after the plan was made.
        if deed == Deed::LogOut && !consent.yes {
            let now = foretell(&conversation, &deed, &plan.agents);
            let talks = |row: &&Row| {
                let fate = now.as_ref().and_then(|now| now.agent(&row.agent));
                !row.talks && fate.is_some_and(|fate| fate.left > 0)
            };
            if let Some(Row { agent, .. }) = plan.to_do().find(talks) {
                return Err(Failure::new(
                    ErrorCode::StalePlan,
                    deed.undone(),
                    tr!("agent-plan-stale-conversation", agent),
                    tr!("plan-stale-review-remedy"),
                ));
            }
        }
        // `command` returns `None` only if the not-ready reason is missing, and confirmation
        // requires that reason.
        let commands: Vec<_> =
            plan.to_do().filter_map(|row| deed.command(row, reason.as_ref())).collect();
        let sent = conversation.ask(|client| async move {
            Ok::<_, Failure>(send_each(&client, &commands, reason.as_ref(), terminal).await)
        })?;
        let names: Vec<_> = plan.to_do().map(|row| row.agent.as_str()).collect();
        let failure = failure_of(&names, &sent, deed.done());
        let to_do = plan.agents.iter_mut().filter(|row| row.step == Step::Do);
        for (row, sent) in to_do.zip(sent) {
            row.outcome = sent.map_or_else(Outcome::skipped, |sent| sent.outcome());
        }
        Ok(failure)
    })
}

impl Printable for AgentPlan {
    fn table(&self) -> String {
        let mut table = Table::new([
            left("AGENT"),
            left("SITE"),
            left("STATE").wrappable().human_only(),
            left("PRESENCE").wrappable().for_programs(),
            right("CONTACTS"),
            left("AFTER").wrappable(),
            left("OUTCOME"),
        ]);
        for row in &self.agents {
            table.row([
                row.agent.clone(),
                row.site.clone().unwrap_or_default(),
                row.state_text.clone(),
                row.presence_text.clone(),
                row.contacts.to_string(),
                row.then.clone(),
                row.outcome.words(),
            ]);
        }
        format!("{}\n{}", table.text("no matching agents"), self.freshness.line())
    }
}

#[cfg(test)]
mod tests;

//! `quorumcall agent ready`, `not-ready`, `log-out` and `end-move`: supervisor actions on agents.

use std::io;

use acd::command::{AgentCommand, Command, ConfigCommand};
use acd::ids::{AgentId, Revision};
use acd::text::Label;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::answer::Refused;
use proto::api::v1::preview_response::AgentFate;
use serde::Serialize;

use super::selection::AgentSelectionArgs;
use crate::change::batch::{failure_of, send_each};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::outcome::Outcome;
use crate::change::preview::{Preview, describe_rejection};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::{Freshness, Printable, Table, left, missing_field_failure, print, right};
use crate::status::agent::{AgentRow, queues_text, state_label};
use crate::terminal::Terminal;

/// Arguments of `quorumcall agent ready`, `log-out` and `end-move`.
#[derive(Debug, Args)]
pub struct AgentActionArgs {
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
    args: &AgentActionArgs,
    action: AgentAction,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    run_action(options, (&args.who, &args.consent), action, terminal)
}

pub(crate) fn not_ready(
    options: &Options,
    args: &AgentNotReadyArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let action = AgentAction::NotReady(args.for_reason.clone());
    run_action(options, (&args.who, &args.consent), action, terminal)
}

/// A supervisor action on agents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum AgentAction {
    Ready,
    /// Makes the agents not ready, with an optional reason that is shown to them.
    NotReady(Option<Label>),
    LogOut,
    EndMove,
}

impl AgentAction {
    /// Returns the subcommand name.
    fn subcommand(&self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::NotReady(_) => "not-ready",
            Self::LogOut => "log-out",
            Self::EndMove => "end-move",
        }
    }

    /// Returns the past participle used in messages.
    fn past_participle(&self) -> &'static str {
        match self {
            Self::Ready => tr!("agent-done-ready"),
            Self::NotReady(_) => tr!("agent-done-not-ready"),
            Self::LogOut => tr!("agent-done-logged-out"),
            Self::EndMove => tr!("agent-done-moved-back"),
        }
    }

    /// Returns the message for when no agent was changed.
    fn unchanged_message(&self) -> &'static str {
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

    fn confirmation_prompt(&self, count: usize, talking: usize) -> String {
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

    fn command(&self, row: &ActionRow, reason: Option<&Label>) -> Option<Command> {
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
    /// The action's name: `ready`, `not-ready`, `log-out` or `end-move`.
    action: &'static str,
    /// The affected agents, sorted by id.
    agents: Vec<ActionRow>,
}

/// One agent's row in the plan of a supervisor action.
#[derive(Debug, Serialize)]
struct ActionRow {
    agent: String,
    /// The agent's presence: `offline`, `ready`, `not-ready` or `unreachable`.
    presence: &'static str,
    /// The site of the agent's session.
    site: Option<String>,
    /// The number of contacts and offers that the agent holds.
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
    step: ChangeNeed,
}

/// Whether the agent has to be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ChangeNeed {
    Do,
    /// The agent is already in the target state.
    AlreadyDone,
    Impossible,
}

impl ActionRow {
    fn of(stored: api::AgentStatus) -> Result<Self, Failure> {
        let usual = stored.config.iter().flat_map(|config| config.queues.clone());
        let usual = queues_text(&usual.map(|a| (a.queue, a.grade)).collect());
        let row = AgentRow::of(stored)?;
        let id = AgentId::new(&row.id);
        let id = id.map_err(|_| missing_field_failure(tr!("response-invalid-agent-id")))?;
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
            step: ChangeNeed::Do,
        })
    }

    /// Returns the rejection that `action` is certain to get for this agent, if any. Needs no
    /// preview, which nodes of earlier releases do not support.
    fn certain_rejection(&self, action: &AgentAction) -> Option<Refused> {
        let code = match (action, self.presence) {
            (AgentAction::EndMove, _) if !self.is_moved => "invalid-config",
            (AgentAction::LogOut, "offline") => "stale-session",
            (AgentAction::Ready | AgentAction::NotReady(_), "offline" | "unreachable") => {
                "stale-session"
            }
            _ => return None,
        };
        Some(Refused { code: code.into(), ..Refused::default() })
    }

    /// Records the previewed result of this agent's command: its rejection, or its effect on the
    /// agent.
    fn apply_preview(
        &mut self,
        action: &AgentAction,
        rejection: Option<&Refused>,
        effect: Option<&AgentFate>,
    ) {
        let serves = || tr!("agent-plan-serves", queues = self.usual);
        let offline = self.presence == "offline";
        let (step, then) = match (action, rejection.map(|rejection| &*rejection.code)) {
            (AgentAction::EndMove, Some("invalid-config")) => (ChangeNeed::AlreadyDone, serves()),
            (AgentAction::EndMove, _) => (ChangeNeed::Do, serves()),
            (AgentAction::LogOut, Some("stale-session")) => {
                (ChangeNeed::AlreadyDone, state_label("offline").into())
            }
            (_, Some("stale-session")) if offline => {
                (ChangeNeed::Impossible, tr!("agent-plan-not-logged-in").into())
            }
            (_, Some("stale-session")) => {
                let lost = tr!("agent-plan-unreachable");
                (ChangeNeed::Impossible, lost.into())
            }
            (_, Some(_)) => (ChangeNeed::Do, describe_rejection(rejection)),
            (_, None) => match effect {
                Some(AgentFate { left: count @ 1.., .. }) => {
                    let then = tr!("agent-plan-log-out-orphans", count = *count);
                    (ChangeNeed::Do, then)
                }
                Some(AgentFate { once_free: true, .. }) => {
                    (ChangeNeed::Do, tr!("agent-plan-pending-not-ready").into())
                }
                Some(AgentFate { presence, .. }) => (ChangeNeed::Do, state_label(presence).into()),
                None => (ChangeNeed::AlreadyDone, state_label(self.presence).into()),
            },
        };
        self.talks = effect.is_some_and(|effect| effect.left > 0);
        if step == ChangeNeed::AlreadyDone {
            self.outcome = Outcome::unchanged();
        }
        (self.step, self.then) = (step, then);
    }
}

impl AgentPlan {
    /// Returns the failed precondition, if any.
    fn failed_precondition(&self, action: &AgentAction) -> Option<Failure> {
        let row = self.agents.iter().find(|row| row.step == ChangeNeed::Impossible)?;
        Some(Failure::new(
            ErrorCode::Precondition,
            action.unchanged_message(),
            format!("{} {}", row.agent, row.then),
            tr!("agent-change-impossible-remedy"),
        ))
    }

    /// Returns the agents that are not yet in the target state and can be changed.
    fn pending(&self) -> impl Iterator<Item = &ActionRow> {
        self.agents.iter().filter(|row| row.step == ChangeNeed::Do)
    }
}

/// Previews the action on `agents`. Returns `None` if no node can provide a preview.
fn preview_action(
    connection: &ClusterConnection,
    action: &AgentAction,
    agents: &[ActionRow],
) -> Option<Preview> {
    // The reason does not affect the preview.
    let reason = Label::new("?").ok();
    let commands = agents.iter().filter_map(|row| action.command(row, reason.as_ref()));
    Preview::request(connection, &commands.collect::<Vec<_>>())
}

fn run_action(
    options: &Options,
    (who, consent): (&AgentSelectionArgs, &Consent),
    action: AgentAction,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let (freshness, agents) =
        conversation.request(|client| async move { who.find(&client).await })?;
    let mut agents = agents.into_iter().map(ActionRow::of).collect::<Result<Vec<_>, _>>()?;
    let preview = preview_action(&conversation, &action, &agents);
    match &preview {
        Some(forecast) => {
            for (command, row) in agents.iter_mut().enumerate() {
                row.apply_preview(
                    &action,
                    forecast.rejection_of(command),
                    forecast.agent(&row.agent),
                );
            }
        }
        None => {
            for row in &mut agents {
                match row.certain_rejection(&action) {
                    Some(refused) => row.apply_preview(&action, Some(&refused), None),
                    None => row.then = describe_rejection(None),
                }
            }
        }
    }
    if who.agents.is_empty() {
        // With a filter, skip agents who cannot be changed.
        agents.retain(|row| row.step != ChangeNeed::Impossible);
    }
    let plan =
        AgentPlan { freshness: Freshness::of(freshness)?, action: action.subcommand(), agents };
    let failed_precondition = plan.failed_precondition(&action);
    let agents = plan.pending().count();
    if failed_precondition.is_none() && agents == 0 {
        return print(&plan, options.output).map(CommandOutput::from);
    }
    let talking = plan.pending().filter(|row| row.talks).count();
    let proposal = Proposal {
        text: plan.table(),
        failed_precondition,
        confirmation: Confirmation::YesOrNo(action.confirmation_prompt(agents, talking))
            .unless_rejected(preview.as_ref()),
        needs_reason: action.needs_reason(),
        report: plan,
    };
    let flow = ChangeFlow { options, consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |plan, reason, terminal| {
        // The confirmation does not cover conversations that began after the plan was made.
        if action == AgentAction::LogOut && !consent.yes {
            let now = preview_action(&conversation, &action, &plan.agents);
            let is_talking = |row: &&ActionRow| {
                let effect = now.as_ref().and_then(|now| now.agent(&row.agent));
                !row.talks && effect.is_some_and(|effect| effect.left > 0)
            };
            if let Some(ActionRow { agent, .. }) = plan.pending().find(is_talking) {
                return Err(Failure::new(
                    ErrorCode::StalePlan,
                    action.unchanged_message(),
                    tr!("agent-plan-stale-conversation", agent),
                    tr!("plan-stale-review-remedy"),
                ));
            }
        }
        // `command` returns `None` only if the not-ready reason is missing, and confirmation
        // requires that reason.
        let commands: Vec<_> =
            plan.pending().filter_map(|row| action.command(row, reason.as_ref())).collect();
        let sent = conversation.request(|client| async move {
            Ok::<_, Failure>(send_each(&client, &commands, reason.as_ref(), terminal).await)
        })?;
        let names: Vec<_> = plan.pending().map(|row| row.agent.as_str()).collect();
        let failure = failure_of(&names, &sent, action.past_participle());
        let to_do = plan.agents.iter_mut().filter(|row| row.step == ChangeNeed::Do);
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
            left("PRESENCE").wrappable().machine_only(),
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
                row.outcome.describe(),
            ]);
        }
        format!("{}\n{}", table.text("no matching agents"), self.freshness.footer())
    }
}

#[cfg(test)]
mod tests;

//! `quorumcall agent move`: reassigns agents to other queues, temporarily or permanently.
//!
//! ```text
//! agents (by name or filter, linearizable) → one command each, with the expected revision → preview of all commands
//!   → plan: new assignments and effect on queues → confirmation → commands, in batches → outcomes
//! ```

mod inputs;
mod plan;

use std::io;

use acd::command::Command;
use acd::config::{Assignment, Grade};
use acd::ids::{QueueId, SiteId};
use acd::time::LogTime;
use clap::{ArgGroup, Args};
use i18n::tr;

use self::inputs::MoveInputs;
use self::plan::MovePlan;
use super::selection::AgentSelectionArgs;
use crate::change::batch::{failure_of, send_each};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal};
use crate::change::outcome::Outcome;
use crate::change::period::{PeriodArg, StartedPeriod};
use crate::change::preview::Preview;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::options::values::{parse_queue, parse_site};
use crate::output::{Freshness, Printable, print};
use crate::terminal::Terminal;

/// Arguments of `quorumcall agent move`.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("where").required(true).multiple(true).args(["to", "serve", "to_site"])))]
pub struct AgentMoveArgs {
    /// Agents to move.
    #[command(flatten)]
    pub who: AgentSelectionArgs,
    /// Destination queue. It replaces --from, or all of the agents' queues.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    pub to: Option<QueueId>,
    /// Queue that --to replaces; other queues are kept.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue, requires = "to")]
    pub from: Option<QueueId>,
    /// Grade in the destination queue; grade 1 agents are offered contacts first. Default: the
    /// grade in --from, or 1.
    #[arg(long, value_name = "N", requires = "to", value_parser = clap::value_parser!(u32).range(1..=10))]
    pub grade: Option<u32>,
    /// Complete list of queues to serve, with grades: `billing=1,general=2`.
    #[arg(
        long,
        value_name = "QUEUE=N,…",
        value_delimiter = ',',
        value_parser = parse_assignment,
        conflicts_with = "to"
    )]
    pub serve: Vec<Assignment>,
    /// New home site, at which the agents work for routing, drains and reports.
    #[arg(long, value_name = "SITE", value_parser = parse_site)]
    pub to_site: Option<SiteId>,
    /// Duration (1s to 400d) or end time (18:00, 'tomorrow 8:00', 2027-02-01T12:00). Default:
    /// permanent.
    #[arg(long = "for", visible_alias = "until", value_name = "TIME", overrides_with = "length")]
    pub length: Option<PeriodArg>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

impl AgentMoveArgs {
    /// Returns the queues named on the command line.
    fn queues(&self) -> impl Iterator<Item = &QueueId> {
        let served = self.serve.iter().map(|assignment| &assignment.queue);
        [&self.to, &self.from].into_iter().flatten().chain(served)
    }
}

fn parse_assignment(text: &str) -> Result<Assignment, String> {
    let (queue, grade) = text.split_once('=').unwrap_or((text, "1"));
    let grade = grade.parse().ok().and_then(|grade: u32| Grade::new(grade).ok());
    Ok(Assignment {
        queue: parse_queue(queue)?,
        grade: grade.ok_or_else(|| tr!("agent-move-invalid-grade"))?,
    })
}

pub(super) fn run(
    options: &Options,
    args: &AgentMoveArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    if let Some(length) = args.length {
        length.fetch_time_zone(&conversation)?;
    }
    let MoveInputs { freshness, agents, queues } =
        conversation.request(|client| inputs::read_inputs(client, args))?;
    let freshness = Freshness::of(freshness)?;
    let now = LogTime(freshness.now_ms);
    let period = args.length.map(|length| length.start(now)).transpose()?;
    let mut plan = MovePlan::new(args, freshness, agents, period.map(|period| period.length))?;
    let failed_precondition = plan.failed_precondition();
    if failed_precondition.is_none() && plan.move_count() == 0 {
        return print(&plan, options.output).map(CommandOutput::from);
    }
    let to_do = plan.pending();
    let commands = |plan: &MovePlan| -> Vec<Command> {
        let left = period.map(|period| period.left());
        let command =
            |row: &usize| Command::Config(plan.row(*row).to_command(args.to_site.clone(), left));
        to_do.iter().map(command).collect()
    };
    let mut preview = None;
    if !to_do.is_empty() {
        preview = Preview::request(&conversation, &commands(&plan));
        plan.apply_preview(preview.as_ref(), &queues);
    }
    // A temporary move of one agent needs no confirmation, except in the console, where a stray key
    // could trigger it.
    let is_small = args.who.agents.len() == 1 && period.is_some() && !terminal.is_console();
    let proposal = Proposal {
        text: plan.table(),
        failed_precondition,
        confirmation: if is_small {
            Confirmation::NotNeeded
        } else {
            Confirmation::YesOrNo(confirmation_prompt(args, &plan, period))
                .unless_rejected(preview.as_ref())
        },
        needs_reason: true,
        report: plan,
    };
    let flow = ChangeFlow { options, consent: &args.consent, terminal, out: &mut io::sink() };
    flow.execute(proposal, |plan, reason, terminal| {
        let commands = commands(plan);
        let sent = conversation.request(|client| async move {
            Ok::<_, Failure>(send_each(&client, &commands, reason.as_ref(), terminal).await)
        })?;
        let agents: Vec<_> = to_do.iter().map(|row| plan.row(*row).agent.as_str()).collect();
        let failure = failure_of(&agents, &sent, tr!("word-moved"));
        for (row, sent) in to_do.iter().zip(sent) {
            plan.set_outcome(*row, sent.map_or_else(Outcome::skipped, |sent| sent.outcome()));
        }
        Ok(failure)
    })
}

fn confirmation_prompt(
    args: &AgentMoveArgs,
    plan: &MovePlan,
    period: Option<StartedPeriod>,
) -> String {
    let count = plan.move_count();
    let served = args.to.iter().chain(args.serve.iter().map(|assignment| &assignment.queue));
    let served: Vec<_> = served.map(QueueId::as_str).collect();
    let queues = served.join(", ");
    let span =
        period.map_or_else(|| tr!("duration-permanent").to_owned(), |period| period.describe());
    match &args.to_site {
        None => tr!("agent-move-confirm", count, queues, span),
        Some(site) if queues.is_empty() => tr!("agent-move-confirm-site", count, site, span),
        Some(site) => tr!("agent-move-confirm-queues-site", count, queues, site, span),
    }
}

#[cfg(test)]
mod tests;

//! `quorumcall review`: reads and exports of quality reviews. Scoring is done in the web app.

mod list;
mod row;
mod show;

use std::io::Write;

use acd::ids::{AgentId, QueueId, TeamId};
use clap::{Args, Subcommand};
use proto::api::v1 as api;

use self::list::ReviewListArgs;
use self::show::ReviewShowArgs;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::options::values::{parse_agent, parse_queue, parse_team};
use crate::records::clock::{CentreClock, TimePoint, parse_time_point};
use crate::terminal::Terminal;

/// Review subcommands.
#[derive(Debug, Subcommand)]
pub enum ReviewVerb {
    /// List or export the reviews of a period's contacts, newest first.
    List(Box<ReviewListArgs>),
    /// Show a review's answers, disputes and comments.
    Show(ReviewShowArgs),
}

impl Noun for ReviewVerb {
    fn effect(&self) -> Effect {
        Effect::Read
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::List(args) if args.file.is_on_disk())
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let text = match self {
            Self::List(args) => list::run(options, args, terminal),
            Self::Show(args) => show::run(options, args),
        };
        text.map(CommandOutput::from)
    }
}

/// The options that select reviews.
#[derive(Debug, Args)]
pub(super) struct ReviewFilterArgs {
    /// Start of the period: a duration ago (7d), a date (2026-12-20, yesterday, today) or a time
    /// (2026-12-20T08:00), in the centre's reporting time zone or with a UTC offset (Z, +02).
    #[arg(long, value_name = "TIME", value_parser = parse_time_point, default_value = "90d")]
    from: TimePoint,
    /// End of the period, exclusive, in the same formats as --from: a date means the start of that
    /// day [default: now].
    #[arg(long, value_name = "TIME", value_parser = parse_time_point)]
    to: Option<TimePoint>,
    /// Only this agent's parts of contacts.
    #[arg(long, value_name = "AGENT", value_parser = parse_agent)]
    agent: Option<AgentId>,
    /// Only reviews of this team's current members.
    #[arg(long, value_name = "TEAM", value_parser = parse_team)]
    team: Option<TeamId>,
    /// Only contacts in this queue.
    #[arg(long, value_name = "QUEUE", value_parser = parse_queue)]
    queue: Option<QueueId>,
    /// Only reviews that use this score card.
    #[arg(long, value_name = "CARD")]
    card: Option<String>,
}

impl ReviewFilterArgs {
    pub(super) fn resolve(&self, clock: &CentreClock) -> api::ReviewFilter {
        api::ReviewFilter {
            from_ms: Some(clock.ms(self.from)),
            to_ms: self.to.map(|to| clock.ms(to)),
            agent: self.agent.as_ref().map(ToString::to_string),
            team: self.team.as_ref().map(ToString::to_string),
            queue: self.queue.as_ref().map(ToString::to_string),
            card: self.card.clone(),
            contact: None,
        }
    }

    /// Fails if the queue or the agent does not exist. Call it only for an empty result, because
    /// reviews outlast both.
    pub(super) fn check_ids(
        &self,
        connection: &ClusterConnection,
        terminal: &mut dyn Terminal,
    ) -> Result<(), Failure> {
        if let Some(queue) = &self.queue {
            let queue = Some(queue.to_string());
            connection
                .check_exists(api::ListQueuesRequest { linearizable: false, queue }, terminal)?;
        }
        if let Some(agent) = &self.agent {
            let agent = agent.to_string();
            connection
                .check_exists(api::GetAgentRequest { linearizable: false, agent }, terminal)?;
        }
        Ok(())
    }
}

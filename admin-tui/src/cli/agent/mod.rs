//! `quorumcall agent`.

mod each;
mod filter;
mod history;
mod list;
mod listen;
mod moves;
mod row;
mod show;
mod steer;
mod who;

use clap::Subcommand;

use super::effect::Effect;
use crate::failure::{Answer, Failure};
use crate::options::Options;
use crate::output::print;
use crate::terminal::Terminal;
use list::AgentList;
use show::AgentDetails;
use steer::Deed;

pub(super) use each::send_each;
pub use history::AgentHistoryArgs;
pub use list::AgentListArgs;
pub use listen::AgentListenArgs;
pub use moves::AgentMoveArgs;
pub(crate) use row::{AgentRow, states};
pub use show::AgentShowArgs;
pub use steer::{AgentNotReadyArgs, AgentSteerArgs};

/// Agent subcommands.
#[derive(Debug, Subcommand)]
pub enum AgentVerb {
    /// List agents by id, one page at a time.
    List(AgentListArgs),
    /// Show an agent's skills, queues and contacts.
    Show(AgentShowArgs),
    /// Show an agent's state history: each state, its reason, its duration and who set it.
    History(AgentHistoryArgs),
    /// Move agents to another queue, temporarily or permanently.
    ///
    /// Agents keep their current contacts. A temporary move expires automatically.
    Move(AgentMoveArgs),
    /// End temporary moves early and return agents to their usual queues.
    EndMove(AgentSteerArgs),
    /// Set logged-in agents to ready, so that they are offered contacts.
    Ready(AgentSteerArgs),
    /// Set agents to not ready. Busy agents finish their current contacts first.
    NotReady(AgentNotReadyArgs),
    /// Log agents out. Offered contacts return to their queue positions; active conversations
    /// continue without the agent, as orphans.
    #[command(visible_alias = "logout")]
    LogOut(AgentSteerArgs),
    /// Ring your phone to monitor an agent's call.
    #[command(visible_alias = "monitor")]
    Listen(AgentListenArgs),
}

impl AgentVerb {
    pub(super) fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) | Self::History(_) => Effect::Reads,
            Self::Listen(_) => Effect::Changes,
            Self::Move(args) => Effect::unless(args.consent.dry_run),
            Self::NotReady(args) => Effect::unless(args.consent.dry_run),
            Self::Ready(args) | Self::LogOut(args) | Self::EndMove(args) => {
                Effect::unless(args.consent.dry_run)
            }
        }
    }

    /// Returns whether the command writes a file other than standard output.
    pub(super) fn touches_files(&self) -> bool {
        matches!(self, Self::History(args) if args.file.is_on_disk())
    }

    pub(crate) fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
    ) -> Result<Answer, Failure> {
        match self {
            Self::List(args) => print(&AgentList::read(options, args)?, options.output),
            Self::Show(args) => print(&AgentDetails::read(options, args)?, options.output),
            Self::History(args) => history::run(options, args, terminal),
            Self::Listen(args) => listen::run(options, args),
            Self::Move(args) => return moves::run(options, args, terminal),
            Self::EndMove(args) => return steer::run(options, args, Deed::EndMove, terminal),
            Self::Ready(args) => return steer::run(options, args, Deed::Ready, terminal),
            Self::NotReady(args) => return steer::not_ready(options, args, terminal),
            Self::LogOut(args) => return steer::run(options, args, Deed::LogOut, terminal),
        }
        .map(Answer::from)
    }
}

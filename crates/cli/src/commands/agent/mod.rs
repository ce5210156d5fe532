//! `quorumcall agent`.

mod actions;
mod history;
mod list;
mod listen;
mod moves;
mod pin;
mod selection;
mod show;

use std::io::Write;

use clap::Subcommand;

use self::actions::AgentAction;
use self::actions::{AgentActionArgs, AgentNotReadyArgs};
use self::history::AgentHistoryArgs;
use self::list::AgentList;
use self::list::AgentListArgs;
use self::listen::AgentListenArgs;
use self::moves::AgentMoveArgs;
use self::pin::AgentPinArgs;
use self::show::AgentDetails;
use self::show::AgentShowArgs;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::Options;
use crate::output::print;
use crate::terminal::Terminal;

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
    EndMove(AgentActionArgs),
    /// Set logged-in agents to ready, so that they are offered contacts.
    Ready(AgentActionArgs),
    /// Set agents to not ready. Busy agents finish their current contacts first.
    NotReady(AgentNotReadyArgs),
    /// Log agents out. Offered contacts return to their queue positions; active conversations
    /// continue without the agent, as orphans.
    #[command(visible_alias = "logout")]
    LogOut(AgentActionArgs),
    /// Ring your phone to monitor an agent's call.
    #[command(visible_alias = "monitor")]
    Listen(AgentListenArgs),
    /// Set an agent's hot-desking PIN, which is prompted for or read from standard input.
    SetPin(AgentPinArgs),
    /// Remove an agent's hot-desking PIN.
    ClearPin(AgentPinArgs),
}

impl Noun for AgentVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Show(_) | Self::History(_) => Effect::Read,
            Self::Listen(_) => Effect::Change,
            Self::SetPin(args) | Self::ClearPin(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Move(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::NotReady(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Ready(args) | Self::LogOut(args) | Self::EndMove(args) => {
                Effect::for_dry_run(args.consent.dry_run)
            }
        }
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::History(args) if args.file.is_on_disk())
    }

    fn concerns_live_work(&self) -> bool {
        !matches!(self, Self::History(_) | Self::SetPin(_) | Self::ClearPin(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        match self {
            Self::List(args) => print(&AgentList::read(options, args)?, options.output),
            Self::Show(args) => print(&AgentDetails::read(options, args)?, options.output),
            Self::History(args) => history::run(options, args, terminal),
            Self::Listen(args) => listen::run(options, args),
            Self::SetPin(args) => return pin::set(options, args, terminal),
            Self::ClearPin(args) => return pin::clear(options, args, terminal),
            Self::Move(args) => return moves::run(options, args, terminal),
            Self::EndMove(args) => {
                return actions::run(options, args, AgentAction::EndMove, terminal);
            }
            Self::Ready(args) => return actions::run(options, args, AgentAction::Ready, terminal),
            Self::NotReady(args) => return actions::not_ready(options, args, terminal),
            Self::LogOut(args) => {
                return actions::run(options, args, AgentAction::LogOut, terminal);
            }
        }
        .map(CommandOutput::from)
    }
}

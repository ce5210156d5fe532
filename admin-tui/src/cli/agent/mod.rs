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

/// What to do with agents.
#[derive(Debug, Subcommand)]
pub enum AgentVerb {
    /// Lists agents by id, a page at a time.
    List(AgentListArgs),
    /// Shows an agent, with skills, queues and contacts.
    Show(AgentShowArgs),
    /// Lists the states of an agent one by one: ready or not, why, for how long, and who set each.
    History(AgentHistoryArgs),
    /// Lets agents serve another queue, for a while or for good.
    ///
    /// They keep their contacts. A temporary move ends by itself.
    Move(AgentMoveArgs),
    /// Ends temporary moves before their time: agents serve what they usually do.
    EndMove(AgentSteerArgs),
    /// Lets agents who are logged in be offered contacts.
    Ready(AgentSteerArgs),
    /// Keeps agents from being offered contacts. Busy agents finish first.
    NotReady(AgentNotReadyArgs),
    /// Ends the sessions of agents. What they were offered goes back to its place; their conversations
    /// go on without them, as orphans.
    #[command(visible_alias = "logout")]
    LogOut(AgentSteerArgs),
    /// Listens to an agent's conversation from a phone, which rings.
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

//! The operator's console.
//!
//! ```text
//!                           ┌────────────────────────┐
//!  terminal ── keys ──────▶ │ update(model, message) │ ── effects ──▶ commands
//!                           │                        │    (a thread each; they ask in dialogs)
//!  node ── boards (feed) ─▶ │ view(model)            │ ──▶ requests for rows, reads
//!                           └───────────┬────────────┘
//!                                       └── cells that changed ──▶ terminal
//! ```
//!
//! - **The core is pure**: `update` turns messages into effects, and `view` draws. Neither knows a
//!   clock, a terminal or a network. Each session has its own look. Nothing is global, so one
//!   process can serve several.
//! - **One way to act**: a key prepares a command line, `:` takes a typed one, and the code of the
//!   command line runs both, with its plan, its questions and its outcome. A second set of
//!   operations would have its own plans, warnings and refusals, and the two would come to differ.
//! - **One source**: the header, boards and lists come from one answer of one node, shown with its
//!   age. The node sorts and filters. Only rows near the visible ones travel, and only visible ones
//!   are drawn. Pages and the audit trail are read separately, and show their own age.
//! - The screen shows keys, alarms, the states of cities and the loss of the leader at once, and new boards at most four
//!   times a second. The first screen and lists in which times run in each line wait longer, as they would fill slow lines.

mod actions;
mod bindings;
mod board;
mod canvas;
mod changes;
mod completion;
mod demonstration;
mod digits;
mod explanation;
mod failover;
mod feed;
mod figures;
mod finding;
mod first_step;
mod frames;
mod graph;
mod hours;
mod islands;
mod key;
mod keys;
mod list;
mod long;
mod marks;
mod model;
mod navigation;
mod nodes;
mod operations;
mod past_event;
mod pointer;
mod prompt;
mod raw_terminal;
mod reasons;
mod recent_events;
mod screen;
mod session;
mod subscription;
mod text_input;
mod theme;
mod timeline;
mod troubles;
mod typed;
mod update;
mod view;
mod views;
mod waits;
mod watching;
mod worker;

use std::borrow::Cow;
use std::ffi::OsStr;
use std::io::{self, IsTerminal};

use clap::Args;
use language::{Language, tr};
use tokio::sync::mpsc;

pub use demonstration::{Demonstration, Mishap, Story};
pub use explanation::explain_by;
pub use prompt::PROGRAMS;
pub use theme::Theme;

use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::terminal::is_dumb;
use theme::Look;

/// Arguments of `quorumcall console`.
#[derive(Clone, Debug, Default, Args)]
pub struct ConsoleArgs {
    /// Colours. Default: none if NO_COLOR is set, else blue and orange.
    #[arg(long, value_enum)]
    pub theme: Option<Theme>,
    /// Draws with ASCII only. Default: only if the locale is not UTF-8.
    #[arg(long)]
    pub ascii: bool,
    /// Opens the view for a screen on the wall: nothing moves there, and it is read from four metres.
    #[arg(long)]
    pub wall: bool,
    /// Lines that stay on the first screen, for whoever is new to this cluster.
    #[arg(skip)]
    pub welcome: Vec<String>,
    /// Set by the demonstration.
    #[arg(skip)]
    pub demonstration: Option<Demonstration>,
}

impl ConsoleArgs {
    /// The look of the session, from the arguments, then from the environment.
    fn look(&self) -> Look {
        let is_set = |name| std::env::var_os(name).is_some_and(|value| !value.is_empty());
        let by_environment = if is_set("NO_COLOR") { Theme::Mono } else { Theme::Default };
        // The first variable that is set counts, as for the C library.
        let locale = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().find(|name| is_set(name));
        let locale = locale.and_then(std::env::var_os);
        let unicode = !self.ascii && is_utf8(locale.as_deref().map(OsStr::to_string_lossy));
        Look { theme: self.theme.unwrap_or(by_environment), unicode }
    }
}

/// Whether a terminal with this locale takes UTF-8. None: SSH often sends no locale, and nearly all terminals do.
fn is_utf8(locale: Option<Cow<'_, str>>) -> bool {
    let names_it = |locale: String| locale.contains("utf-8") || locale.contains("utf8");
    locale.is_none_or(|locale| names_it(locale.to_lowercase()))
}

/// Opens the console in the terminal of this process, until the operator leaves it or the sender of
/// `notes` is gone. Each note is shown at the bottom until a key is pressed.
pub fn run(
    options: &Options,
    args: &ConsoleArgs,
    notes: mpsc::UnboundedReceiver<String>,
) -> Result<(), Failure> {
    let (why, remedy) = if !io::stdin().is_terminal() || !io::stdout().is_terminal() {
        (
            tr!("standard input and output are no terminal"),
            tr!("start it in a terminal, over SSH with `ssh -t`; programs use `-o json`"),
        )
    } else if is_dumb() {
        (
            tr!("this terminal cannot draw: TERM is `dumb`"),
            tr!(
                "use the command line, such as `quorumcall cluster status --watch`, or another terminal"
            ),
        )
    } else {
        let look = args.look();
        if !look.unicode {
            // The letters of other languages cannot be drawn.
            Language::English.choose();
        }
        return session::run(options, look, args.clone(), notes);
    };
    Err(Failure::new(ErrorCode::NoTerminal, tr!("the console was not opened"), why, remedy))
}

#[cfg(test)]
mod tests;

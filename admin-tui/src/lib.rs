//! The operator's console.
//!
//! ```text
//!                           ┌────────────────────────┐
//!  terminal ── keys ──────▶ │ update(model, message) │ ── effects ──▶ commands
//!                           │                        │    (one thread each; prompts are dialogs)
//!  node ── snapshots ─────▶ │ view(model)            │ ──▶ row requests, reads
//!          (feed)           └───────────┬────────────┘
//!                                       └── changed cells ──▶ terminal
//! ```
//!
//! **Pure core.** `update` turns messages into effects, and `view` draws. Neither uses a clock, a
//! terminal or the network. Each session has its own look and there is no global state, so one
//! process can serve several sessions.
//!
//! **One command path.** Keys build command lines, `:` accepts typed ones, and both run through the
//! CLI code with its plans, prompts and outcomes. A separate set of console operations would drift
//! from the CLI.
//!
//! **One data source.** The header, dashboards and lists come from a single snapshot of one node,
//! shown with its age. The node sorts and filters; only rows near the viewport are transferred, and
//! only visible rows are drawn. Pages and the audit log are read separately and show their own age.
//!
//! **Throttled drawing.** Input, alarms, site states and loss of the leader are drawn immediately,
//! and new snapshots at most four times a second. The wallboard and lists with running timers are
//! drawn less often, to avoid saturating slow links.

mod actions;
mod backlog;
mod bindings;
mod canvas;
mod completion;
mod dashboard;
mod demonstration;
mod digits;
mod drill_observations;
mod explanation;
mod failover;
mod feed;
mod first_step;
mod frame_diff;
mod frames;
mod graph;
mod islands;
mod key;
mod key_handling;
mod kpi;
mod list;
mod marks;
mod model;
mod mouse;
mod navigation;
mod nodes;
mod operations;
mod overlong;
mod partial_command;
mod past_event;
mod prompt;
mod queue_problems;
mod raw_terminal;
mod recent_events;
mod screen;
mod search;
mod service_levels;
mod session;
mod subscription;
mod text_input;
mod theme;
mod timeline;
mod update;
mod view;
mod views;
mod wait_reasons;
mod worker;

use std::borrow::Cow;
use std::ffi::OsStr;
use std::io::{self, IsTerminal};

use clap::Args;
use i18n::{Language, tr};
use tokio::sync::mpsc;

pub use demonstration::{DemoChannels, DemoFault, Narration};
pub use explanation::register_explainer;
pub use prompt::SHELL_COMMANDS;
pub use theme::Theme;

use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::terminal::is_dumb;
use theme::Appearance;

/// Arguments of `quorumcall console`.
#[derive(Clone, Debug, Default, Args)]
pub struct ConsoleArgs {
    /// Colour theme. Default: blue and orange, or no colours if NO_COLOR is set.
    #[arg(long, value_enum)]
    pub theme: Option<Theme>,
    /// Use ASCII characters only. This is the default if the locale is not UTF-8.
    #[arg(long)]
    pub ascii: bool,
    /// Open the wall display: a static view that is legible from four metres.
    #[arg(long)]
    pub wall: bool,
    /// Lines of welcome text to show on the wallboard.
    #[arg(skip)]
    pub welcome: Vec<String>,
    /// Set by the demo.
    #[arg(skip)]
    pub demonstration: Option<DemoChannels>,
}

impl ConsoleArgs {
    /// Returns the console's display settings, from the arguments or else the environment.
    fn appearance(&self) -> Appearance {
        let is_set = |name| std::env::var_os(name).is_some_and(|value| !value.is_empty());
        let by_environment = if is_set("NO_COLOR") { Theme::Mono } else { Theme::Default };
        // The first variable that is set wins, as in the C library.
        let locale = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().find(|name| is_set(name));
        let locale = locale.and_then(std::env::var_os);
        let unicode = !self.ascii && is_utf8(locale.as_deref().map(OsStr::to_string_lossy));
        Appearance { theme: self.theme.unwrap_or(by_environment), unicode }
    }
}

/// Returns whether a terminal with this locale supports UTF-8. Defaults to `true`: SSH often sends
/// no locale, and nearly all terminals support it.
fn is_utf8(locale: Option<Cow<'_, str>>) -> bool {
    let names_it = |locale: String| locale.contains("utf-8") || locale.contains("utf8");
    locale.is_none_or(|locale| names_it(locale.to_lowercase()))
}

/// Runs the console on this process's terminal until the operator quits or the sender of `notes` is
/// dropped. Each note is shown at the bottom until a key is pressed.
pub fn run(
    options: &Options,
    args: &ConsoleArgs,
    notes: mpsc::UnboundedReceiver<String>,
) -> Result<(), Failure> {
    let (why, remedy) = if !io::stdin().is_terminal() || !io::stdout().is_terminal() {
        (tr!("console-no-terminal-cause"), tr!("console-no-terminal-remedy"))
    } else if is_dumb() {
        (tr!("console-dumb-terminal-cause"), tr!("console-dumb-terminal-remedy"))
    } else {
        let appearance = args.appearance();
        if !appearance.unicode {
            // The other languages need non-ASCII letters.
            Language::English.set_global();
        }
        return session::run(options, appearance, args.clone(), notes);
    };
    Err(Failure::new(ErrorCode::NoTerminal, tr!("console-open-failed"), why, remedy))
}

#[cfg(test)]
mod tests;

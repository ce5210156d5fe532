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
//! **One data source.** The status line, dashboards and lists come from a single snapshot of one node,
//! shown with its age. The node sorts and filters; only rows near the viewport are transferred, and
//! only visible rows are drawn. Pages and the audit log are read separately and show their own age.
//!
//! **Throttled drawing.** Input, alarms, site states and loss of the leader are drawn immediately,
//! and new snapshots at most four times a second. The overview and lists with running timers are
//! drawn less often, to avoid saturating slow links.
//!
//! **Layers.** Each module imports only from the rows below it.
//!
//! | module | purpose |
//! |---|---|
//! | `session` | the event loop, which performs effects and runs commands |
//! | `feed`, `terminal` | snapshots from the nodes; terminal output |
//! | `update` | handles keys, the mouse and other messages (pure) |
//! | `view` | draws the frame, tabs, overview and dialogs (pure) |
//! | `keymap` | key bindings |
//! | `state` | the model, messages and effects |
//! | `command_line` | parsing and completion at the `:` prompt |
//! | `data` | dashboard snapshots and history |
//! | `components` | canvas, theme, panes, lists, charts and text input |

mod command_line;
mod components;
mod data;
mod feed;
mod keymap;
mod session;
mod state;
mod terminal;
mod update;
mod view;

use std::io::{self, IsTerminal};

use cli::{ErrorCode, Failure, Options, is_dumb};
use i18n::{Language, tr};
use tokio::sync::mpsc;

pub use self::command_line::explanation::register_explainer;
pub use self::command_line::prompt::SHELL_COMMANDS;
pub use self::components::theme::Theme;
pub use self::session::args::ConsoleArgs;
pub use self::state::demo::{DemoChannels, DemoFault, Narration};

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

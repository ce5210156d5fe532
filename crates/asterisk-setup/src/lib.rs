//! `quorumcall gateway setup`: connects the local Asterisk or FreePBX to Quorumcall, reversibly.
//!
//! ```text
//! options, record of earlier runs ┐
//!                                 ├→ plan → confirmation → changes to files
//! Asterisk's console and files ───┘
//! ```
//!
//! The command owns the files that it creates from the samples in `deploy/asterisk`. Any other file
//! only gains an `#include` line or endpoints' options, in place, so it keeps its mode, its owner and
//! links to it. Planning writes nothing. Changes are ordered so that Asterisk can load the configuration after each one,
//! and running the command again completes an interrupted run.
//!
//! | module | purpose |
//! |---|---|
//! | `args`, `plan` | the options; the plan and its output |
//! | `install`, `undo` | the two planners |
//! | `existing_gateway` | `--softphone`, which `quorumcall serve --asterisk` uses |
//! | `recording_access` | the ACL entries with which that gateway reaches Asterisk's recordings |
//! | `endpoints` | the options of existing phones and trunks |
//! | `rtp_filter` | the packet filter against crashed calls' audio |
//! | `moved` | FreePBX queues whose calls go to Quorumcall |
//! | `softphone` | the softphones' endpoint, and its prerequisites |
//! | `site_trunks` | the endpoint and dial plan of the trunks between sites |
//! | `samples`, `dial_plan` | the generated files; their conflicts with existing numbers |
//! | `record` | what earlier runs, or the `set-up` script, have installed |
//! | `console`, `layout`, `includes` | the running Asterisk; its files; `#include` lines |
//! | `change` | one change to the file system |

mod args;
mod change;
mod console;
mod dial_plan;
mod endpoints;
mod existing_gateway;
mod includes;
mod install;
mod layout;
mod moved;
mod plan;
mod record;
mod recording_access;
mod rtp_filter;
mod samples;
mod site_trunks;
mod softphone;
mod undo;

use cli::{CommandOutput, ErrorCode, Failure, Output, Printable, confirm_local_change, print};
use i18n::tr;

pub use self::args::SetupArgs;
use self::console::{Console, LocalConsole};
use self::plan::Plan;
pub use self::rtp_filter::RtpFilter;

impl SetupArgs {
    /// Plans the setup or its undo, and applies the plan once it is confirmed.
    ///
    /// # Errors
    ///
    /// Fails without changes if Asterisk is unsupported or its configuration conflicts with the
    /// plan. Fails part-way if a file cannot be written.
    pub fn run(&self, output: Output) -> Result<CommandOutput, Failure> {
        if let Some(address) = self.softphone {
            return print(&existing_gateway::connect(self, address, &LocalConsole)?, output)
                .map(CommandOutput::from);
        }
        let mut plan = self.plan(&LocalConsole)?;
        if self.dry_run || plan.changes.is_empty() {
            return print(&plan, output).map(CommandOutput::from);
        }
        if !self.yes
            && let Err(failure) = confirm_local_change(&plan.table(), tr!("setup-confirm"))
        {
            // Without a terminal, the plan has not been shown yet.
            let is_unseen = failure.code == ErrorCode::NeedsYes;
            let text = if is_unseen { print(&plan, output)? } else { String::new() };
            let remedy = tr!("setup-confirm-remedy").to_owned();
            return Ok(CommandOutput { text, failure: Some(Failure { remedy, ..failure }) });
        }
        plan.apply()?;
        let text = match output {
            Output::Table if !self.yes => plan.outcome(),
            _ => print(&plan, output)?,
        };
        Ok(text.into())
    }

    fn plan(&self, console: &dyn Console) -> Result<Plan, Failure> {
        if self.undo { undo::plan(self, console) } else { install::plan(self, console) }
    }
}

/// Returns whether a setup has connected an Asterisk to the gateway in `gateway_dir`.
pub fn is_set_up(gateway_dir: &std::path::Path) -> bool {
    gateway_dir.join(record::RECORD_FILE).exists()
}

/// Returns whether this machine has an `asterisk` program.
pub fn is_asterisk_installed() -> bool {
    console::BINARY_PATHS
        .iter()
        .any(|program| std::process::Command::new(program).arg("-V").output().is_ok())
}

/// Returns the failure for a setup that was rejected before any change.
fn rejected(why: impl Into<String>, remedy: impl Into<String>) -> Failure {
    let why = cli::text::sanitise(&why.into()).into_owned();
    Failure::new(ErrorCode::AsteriskSetup, tr!("error-nothing-changed"), why, remedy)
}

#[cfg(test)]
mod tests;

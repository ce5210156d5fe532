//! The interface that each top-level command implements.

use std::io::Write;

use crate::failure::{CommandOutput, Failure};
use crate::options::Options;
use crate::terminal::Terminal;

/// A top-level command with its verb and arguments, such as `queue close billing`.
pub(crate) trait Noun {
    /// Returns the command's effect on the cluster, which decides whether it can be repeated by
    /// `--watch` and whether the console needs write access for it.
    fn effect(&self) -> Effect;

    /// Runs the command. Prompts and progress go to `terminal`. Output that must appear before the
    /// command ends, such as a plan, goes to `out`.
    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure>;

    /// Returns whether the command reads or writes local files, which SSH sessions may not do.
    fn touches_files(&self) -> bool {
        false
    }

    /// Returns whether the command reads standard input.
    fn reads_standard_input(&self) -> bool {
        false
    }

    /// Returns whether the command concerns live contacts and agents. During a partition it is
    /// then routed to the local island, which alone has a current view of them.
    fn concerns_live_work(&self) -> bool {
        false
    }

    /// Returns whether the command supports `--output markdown`.
    fn supports_markdown(&self) -> bool {
        false
    }
}

/// The effect of a command on its target cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// A read or a dry run.
    Read,
    /// A change, even if only to the audit log.
    Change,
    /// The command uses no cluster, or creates its own.
    None,
}

impl Effect {
    /// Returns `Change`, or `Read` for a dry run.
    pub(crate) fn for_dry_run(dry_run: bool) -> Self {
        if dry_run { Self::Read } else { Self::Change }
    }
}

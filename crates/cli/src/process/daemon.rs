//! Launches the daemon by running this binary as `quorumcall node …`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, io};

/// Name of the standalone daemon binary installed by earlier releases.
const LEGACY_BINARY: &str = "quorumcall-node";

/// A binary that can run a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Daemon(PathBuf);

impl Daemon {
    /// Returns the current executable.
    ///
    /// # Errors
    ///
    /// Fails if the operating system cannot report its path.
    pub fn for_current_exe() -> io::Result<Self> {
        env::current_exe().map(Self)
    }

    /// Creates a launcher for the node binary at `path`.
    pub fn at(path: PathBuf) -> Self {
        Self(path)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Builds a `quorumcall node VERB` or `quorumcall-node VERB` command for the caller to complete
    /// and spawn.
    pub fn command(&self, verb: &str) -> Command {
        let mut command = Command::new(&self.0);
        if !self.0.ends_with(LEGACY_BINARY) {
            command.arg("node");
        }
        command.arg(verb);
        command
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn standalone_daemon_binary_takes_no_node_subcommand() {
        let run = |program: &str| {
            let command = Daemon::at(program.into()).command("run");
            command.get_args().map(|word| word.to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(run("/usr/bin/quorumcall"), ["node", "run"]);
        assert_eq!(run("released/quorumcall-node"), ["run"]);
    }
}

//! `quorumcall completions`.

use clap::{Args, Command, CommandFactory};
use clap_complete::Shell;
use node::program::{Arguments, STANDALONE_NAME};

/// Arguments of `quorumcall completions`.
#[derive(Debug, Args)]
pub struct CompletionsArgs {
    /// Shell to generate completions for.
    #[arg(value_name = "SHELL", value_enum)]
    pub shell: Shell,
    /// Binary to generate completions for.
    #[arg(long, value_name = "NAME", value_parser = ["quorumcall", STANDALONE_NAME], default_value = "quorumcall")]
    pub program: String,
}

impl CompletionsArgs {
    /// Generates the shell completion script. `quorumcall` is that binary's CLI definition.
    pub fn script(&self, quorumcall: Command) -> String {
        let mut script = Vec::new();
        let mut command =
            if self.program == STANDALONE_NAME { Arguments::command() } else { quorumcall };
        clap_complete::generate(self.shell, &mut command, self.program.as_str(), &mut script);
        // The script is built from our own strings, so it is valid UTF-8.
        String::from_utf8_lossy(&script).into_owned()
    }
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum;

    use super::*;
    use crate::command::whole;

    #[test]
    fn every_shell_completes_every_noun() {
        for (program, command) in [("quorumcall", whole()), (STANDALONE_NAME, Arguments::command())]
        {
            for shell in Shell::value_variants() {
                let script =
                    CompletionsArgs { shell: *shell, program: program.into() }.script(whole());
                for noun in command.get_subcommands().map(clap::Command::get_name) {
                    assert!(script.contains(noun), "{shell}, {program}: {noun}");
                }
            }
        }
    }
}

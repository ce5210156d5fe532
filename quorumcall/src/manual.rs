//! `quorumcall man`: generates manual pages from the CLI definition.

use std::io;
use std::path::PathBuf;

use clap::{Args, Command};
use clap_mangen::Man;
use cli::{CommandOutput, ErrorCode, Failure};
use i18n::tr;

/// Arguments of `quorumcall man`.
#[derive(Debug, Args)]
pub struct ManArgs {
    /// Directory in which to write a page for each command, named `quorumcall-NOUN-VERB.1`.
    #[arg(value_name = "DIR")]
    pub folder: Option<PathBuf>,
}

impl ManArgs {
    /// Writes one manual page per command to the requested directory, or returns the main page if
    /// no directory was given.
    ///
    /// # Errors
    ///
    /// Fails if the directory is missing or not writable.
    pub fn write(&self, definition: Command) -> Result<CommandOutput, Failure> {
        let written = match &self.folder {
            Some(dir) => clap_mangen::generate_to(definition, dir)
                .map(|()| CommandOutput::from(String::new())),
            None => page(definition).map(CommandOutput::from),
        };
        written.map_err(|error| {
            Failure::new(
                ErrorCode::Output,
                tr!("man-write-failed"),
                error.to_string(),
                tr!("man-write-failed-remedy"),
            )
        })
    }
}

fn page(definition: Command) -> io::Result<String> {
    let mut page = Vec::new();
    Man::new(definition).render(&mut page)?;
    // The page is built from our own strings, so it is valid UTF-8.
    Ok(String::from_utf8_lossy(&page).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::whole;

    #[test]
    fn manual_page_lists_every_noun() {
        let page = page(whole()).expect("a page");
        for command in whole().get_subcommands().filter(|command| !command.is_hide_set()) {
            let name = command.get_name().replace('-', "\\-");
            assert!(page.contains(&name), "{name}");
        }
    }
}

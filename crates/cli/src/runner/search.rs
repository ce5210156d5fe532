//! Runs searches for the console, which shows the results in its own view.

use crate::commands::find::search;
use crate::commands::report::{ReportVerb, read_contacts};
use crate::commands::{Cli, Command};
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::format::Output;
use crate::records::search_results::FindOutput;

impl Cli {
    /// Returns whether the output is a list of contacts or search results, which the console shows
    /// in its own view.
    pub fn is_search(&self) -> bool {
        let is_list = match &self.command {
            Command::Find(_) => true,
            Command::Report(ReportVerb::Contacts(args)) => {
                args.file.file.is_none() && args.by.is_none()
            }
            _ => false,
        };
        is_list && self.options.output == Output::Table
    }

    /// Runs the search. Returns `None` if the command is not a search.
    pub fn run_search(&self) -> Result<Option<FindOutput>, Failure> {
        let conversation = || ClusterConnection::open(&self.options);
        Ok(Some(match &self.command {
            Command::Find(args) => search(&conversation()?, args)?,
            Command::Report(ReportVerb::Contacts(args)) => {
                read_contacts(&conversation()?, args, true)?.search_results()
            }
            _ => return Ok(None),
        }))
    }
}

//! Result lists of `find` and `report contacts`.

use std::time::Duration;

use super::worker::parse_line;
use crate::cli::FindOutput;
use crate::failure::Failure;
use crate::options::Options;

/// The results of a search command. They are not refreshed automatically, because nodes scan days
/// of records for them.
pub(crate) struct SearchResults {
    pub line: Vec<String>,
    /// The matches, or `None` if no node returned results.
    pub found: Option<Box<FindOutput>>,
    /// When the results arrived, relative to the start of the session.
    pub received_at: Duration,
}

/// Runs a search command. Returns `None` if `line` is not a search.
pub(super) fn run_search(
    options: &Options,
    line: &[String],
) -> Result<Option<Box<FindOutput>>, Failure> {
    Ok(parse_line(options, Some(0), line)?.run_search()?.map(Box::new))
}

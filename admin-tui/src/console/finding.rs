//! Result lists of `find` and `report contacts`.

use std::time::Duration;

use super::worker::understood;
use crate::cli::Found;
use crate::failure::Failure;
use crate::options::Options;

/// The results of a search command. They are not refreshed automatically, because nodes scan days
/// of records for them.
pub(crate) struct Finding {
    pub line: Vec<String>,
    /// `None` if no node returned results.
    pub found: Option<Box<Found>>,
    /// When the results arrived, relative to the start of the session.
    pub at: Duration,
}

/// Runs a search command. Returns `None` if `line` is not a search.
pub(super) fn read(options: &Options, line: &[String]) -> Result<Option<Box<Found>>, Failure> {
    Ok(understood(options, Some(0), line)?.found()?.map(Box::new))
}

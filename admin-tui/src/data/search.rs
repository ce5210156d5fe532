//! Result lists of `find` and `report contacts`.

use std::time::Duration;

use cli::records::FindOutput;

/// The results of a search command. They are not refreshed automatically, because nodes scan days
/// of records for them.
pub(crate) struct SearchResults {
    pub line: Vec<String>,
    /// The matches, or `None` if no node returned results.
    pub found: Option<Box<FindOutput>>,
    /// When the results arrived, relative to the start of the session.
    pub received_at: Duration,
}

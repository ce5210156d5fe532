//! The result of a simulated partition.

use std::time::Duration;

/// The report of a site partition.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PartitionReport {
    pub site: String,
    /// Start of the partition, relative to the start of the run.
    pub partitioned_at: Duration,
    /// Time until island mode began. `None` if it never did.
    pub island_after: Option<Duration>,
    /// The number of the island's contacts that had closed by the time of the merge.
    pub closed: u32,
    /// The number of the island's contacts that were still live at the merge.
    pub live: u32,
}

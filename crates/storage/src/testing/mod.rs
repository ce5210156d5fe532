//! Fixtures for the tests and benchmarks of this crate and of the node.
//!
//! They are not behind a feature, because `cargo test` would then compile the node a second time.

mod columns;
mod failing_disk;
#[allow(clippy::disallowed_methods, reason = "benchmarks use the host's clock")]
pub mod measure;
mod samples;

pub use columns::column_file_contains;
pub use failing_disk::FailingDisk;
pub use samples::{chunk_summary, contact, declined_history, history_chunk, storage_errors};

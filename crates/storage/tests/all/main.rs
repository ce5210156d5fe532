//! Integration tests: the Raft log's conformance, the recording store and the error reference.

#![allow(clippy::disallowed_methods, reason = "tests use the host's clock and tasks")]

mod errors;
mod log_suite;
mod recording_index;
mod recordings;
mod released_recordings;

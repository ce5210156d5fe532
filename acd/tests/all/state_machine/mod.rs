//! Tests of determinism, idempotency, snapshots and log time.

mod against_model;
mod determinism;
mod edge_cases;
mod idempotency;
mod rejections;
pub mod snapshots;
mod time;

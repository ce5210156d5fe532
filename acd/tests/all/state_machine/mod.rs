//! Tests of determinism, idempotency, snapshots and log time.

mod against_model;
mod determinism;
mod edge_cases;
mod idempotency;
mod rejections;
mod snapshots;
mod time;

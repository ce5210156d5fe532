//! Tests of dashboards, previews, counters and reports.

mod board;
mod census;
mod channel_targets;
mod impact;
mod metrics;
mod previews;
pub mod reports;

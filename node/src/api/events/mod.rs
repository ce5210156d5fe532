//! Services that stream events and serve past events and dashboard snapshots.

pub(crate) mod dashboard_history;
pub(crate) mod history;
mod wait_reasons;
pub(crate) mod watches;

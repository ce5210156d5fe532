//! JSON types shared by `-o json` and the HTTP API, and human-readable labels.

pub mod backups;
pub mod counters;
pub mod incident;
pub mod ivr;
pub mod labels;
pub mod live;
pub mod message;
pub mod period;
pub mod quality;
pub mod rebalancing;
pub mod record;
pub mod resilience;
pub mod responses;
pub mod scores;
mod script;
pub mod surveys;
pub mod transcript;

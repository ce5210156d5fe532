//! What the console knows about the cluster: dashboard snapshots, the history and figures derived
//! from them, and the requests that read the rest.

pub(crate) mod backlog;
pub(crate) mod dashboard;
pub(crate) mod data_copies;
pub(crate) mod drill_observations;
pub(crate) mod failover;
pub(crate) mod format;
pub(crate) mod incidents;
pub(crate) mod kpi;
mod operational_commands;
pub(crate) mod operations;
pub(crate) mod outage;
mod overlong;
pub(crate) mod past_event;
mod poll;
pub(crate) mod queue_problems;
pub(crate) mod rebalancing;
pub(crate) mod recent_events;
pub(crate) mod resilience;
pub(crate) mod search;
pub(crate) mod services;
pub(crate) mod time_series;
pub(crate) mod timeline;
pub(crate) mod topology;
pub(crate) mod views;
pub(crate) mod wait_reasons;

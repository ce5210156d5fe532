//! Queries of the current state.

pub(crate) mod agents;
pub(crate) mod cluster;
pub(crate) mod configuration;
pub(crate) mod contacts;
pub(crate) mod drills;
pub(crate) mod impact;
pub(crate) mod last_copies;
pub(crate) mod links;
pub(crate) mod outcome;
pub(crate) mod preview;
pub(crate) mod queues;
mod rolling;
mod site_flows;
pub(crate) mod wait_explanation;
pub(crate) mod webhooks;

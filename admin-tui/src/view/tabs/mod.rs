//! The list views, one file each. `local_list` sorts and filters the lists that nodes send whole.

pub(super) mod agents;
pub(super) mod alarm_details;
pub(super) mod alarms;
pub(super) mod audit;
pub(super) mod contacts;
pub(super) mod events;
pub(super) mod failover;
pub(super) mod local_list;
pub(super) mod nodes;
pub(super) mod operations;
pub(super) mod phases;
pub(super) mod queues;
pub(super) mod resilience;
pub(super) mod search_results;
pub(super) mod services;
pub(super) mod sites;

//! Tests of agents, waiting and matching.

mod agents;
mod capacity;
mod empty_queues;
mod estimates;
mod exclusions;
mod matching;
mod phone_features;
mod phones;
mod preferred;
mod real_calls;
mod ring_all;
mod site_policies;
mod softphones;
mod steps;
mod unserved;
mod waiting;

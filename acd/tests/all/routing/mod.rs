//! Tests of agents, waiting and matching.

mod agents;
mod capacity;
mod estimates;
mod exclusions;
mod matching;
mod phones;
mod preferred;
mod real_calls;
mod site_policies;
mod steps;
mod unserved;
mod waiting;

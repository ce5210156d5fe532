//! Generates adversarial command sequences.

mod administration;
pub mod arrivals;
pub mod commands;
mod compare;
mod configs;
pub mod coverage;
pub mod driver;
pub mod identities;
pub mod initial_state;
mod operations_commands;
pub mod rng;
mod webhooks;

//! Generates adversarial command sequences.

mod administration;
pub mod arrivals;
pub mod commands;
mod compare;
mod configs;
pub mod coverage;
pub mod dice;
pub mod driver;
mod duty;
pub mod identities;
mod webhooks;
pub mod world;

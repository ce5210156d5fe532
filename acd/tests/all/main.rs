//! All integration tests of the contact centre in one binary, grouped by subject. `adversarial`,
//! `generator`, `model` and `scene` are shared helpers.
//!
//! `cargo test -p acd drains::` runs the tests of one file.

mod administration;
mod adversarial;
mod cluster;
mod contacts;
mod features;
mod generator;
mod model;
mod routing;
mod scene;
mod state_machine;
mod views;

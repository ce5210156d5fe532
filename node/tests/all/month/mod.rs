//! Simulates up to a month of contact centre traffic on a node's replica, and computes the expected
//! statistics from the events alone. Shared by the report test and benchmark.
//!
//! ```text
//! play ──commands, with log times──▶ replica ──▶ records, tallies, snapshot ──▶ a node ──▶ reports
//!   ▲                                   │                                                    ║
//!   └─────────────events────────────────┴──▶ sums, agents ──▶ rows ═══════ equal? ═══════════╝
//! ```

mod actors;
mod agents;
mod contact_stats;
mod repeats;
pub mod replica;
mod rng;
mod rows;
mod simulation;

pub use rows::requests;
pub use simulation::{SimulationPlan, simulate};

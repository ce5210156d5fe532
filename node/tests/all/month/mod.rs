//! Simulates up to a month of contact centre traffic on a node's replica, and computes the expected
//! statistics from the events alone. Shared by the report test and benchmark.
//!
//! ```text
//! play ──commands, with log times──▶ replica ──▶ records, tallies, snapshot ──▶ a node ──▶ reports
//!   ▲                                   │                                                    ║
//!   └─────────────events────────────────┴──▶ sums, agents ──▶ rows ═══════ equal? ═══════════╝
//! ```

mod agents;
mod chance;
mod people;
mod play;
mod repeats;
pub mod replica;
mod rows;
mod sums;

pub use play::{Plan, play};
pub use rows::requests;

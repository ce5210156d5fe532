//! Tests of the dialler against the real state machine.

mod assets;
mod carrier_faults;
mod planning;
mod promises;
mod safeguards;
mod simulation;

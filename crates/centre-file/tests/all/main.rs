//! Tests that run file-defined contact centres on the real state machine.

mod opening_hours;
mod pooling;

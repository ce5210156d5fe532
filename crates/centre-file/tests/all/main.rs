//! Tests that run file-defined contact centres on the real state machine.

mod backup;
mod edits;
mod export;
mod fixture;
mod flows;
mod opening_hours;
mod people;
mod pooling;
mod quality;
mod scripts;

//! Workforce management: staffing mathematics, forecasts, simulation and rebalancing.
//!
//! The crate performs no I/O and reads no clock. Its results depend only on its inputs, but unlike
//! `acd` it uses floats, so they never enter the replicated state except as commands.
//!
//! | module | purpose |
//! |---|---|
//! | [`erlang`] | the Erlang B, C and A formulas |
//! | [`visit`], [`behaviour`], [`patience`] | observed contacts, and the distributions learned from them |
//! | [`shift`] | agents' shifts: inferred availability, presence and adherence |
//! | [`forecast`], [`staffing`] | expected arrivals per half-hour, and the agents that they require |
//! | [`simulation`] | runs contacts and shifts through `acd`, the production router |
//! | [`what_if`] | compares a day with and without changes |
//! | [`rebalance`] | recommends actions for the live centre, and decides on automatic moves |
//! | [`resilience`] | predicts the effect of each failure, and finds its remedy |
#![warn(missing_docs)]

pub mod behaviour;
pub mod draws;
pub mod erlang;
pub mod forecast;
pub mod patience;
pub mod rebalance;
pub mod resilience;
pub mod shift;
pub mod simulation;
pub mod staffing;
pub mod visit;
pub mod what_if;

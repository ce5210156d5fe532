//! Integration tests. All random numbers are seeded, so every run has the same results.

mod advice;
mod automatic;
mod erlang;
mod forecast;
mod measurements;
mod patience;
mod rebalance;
mod resilience;
mod scenario;
mod what_if;

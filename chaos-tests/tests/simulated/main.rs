//! Tests that use virtual time or no time at all: the checks, the workload, the simulated world,
//! and real nodes within it.

mod bootstrap;
mod checks;
mod cluster;
mod deletion;
mod disk_rollback;
mod drill;
mod drill_schedule;
mod failover;
mod history_builder;
mod islands;
mod layer1;
mod load;
mod many_sites;
mod membership;
mod mutation_gate;
mod one_centre;
mod partial_partition;
mod resilience;
mod service_health;
mod sim_raft;
mod slow_link;
mod workload;

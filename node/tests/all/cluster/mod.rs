//! Clusters over real sockets: bootstrap, leadership, faults, drills and upgrades.

mod bootstrapping;
mod disk_rollback;
mod drill;
mod former_leader;
mod idle;
mod incidents;
mod leader_placement;
mod one_thread;
mod operations;
mod quorum;
mod replacement;
mod replication;
mod single_node;
mod sites;
mod upgrade;

//! Calls during partitions, restarts and the loss of nodes or sites.

mod availability;
mod cluster_recovery;
mod island;
mod island_start;
mod nodes;
mod restarted_transfers;
mod restarts;
mod site_loss;

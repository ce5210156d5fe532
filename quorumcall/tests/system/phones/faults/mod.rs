//! Calls during partitions, restarts and the loss of nodes or sites.

mod availability;
mod carrier;
mod cluster_recovery;
mod drills;
mod island;
mod island_start;
mod nodes;
mod rescue;
mod restarted_transfers;
mod restarts;
mod site_loss;
mod stale_audio;

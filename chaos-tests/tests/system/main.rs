//! System tests of node processes, which `.ci/system durability` runs.

#![allow(dead_code, reason = "the target `processes` uses the rest of the fixtures")]

#[path = "../processes/client.rs"]
mod client;
#[path = "../processes/cluster.rs"]
mod cluster;
mod durability;
#[path = "../processes/load.rs"]
mod load;

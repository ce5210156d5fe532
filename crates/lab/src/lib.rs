//! Tools that simulate a contact centre.
//!
//! - [`demo`]: three sites with customers, agents and site failures.
//! - [`replay`]: replays a call log, in process or through a cluster.
//! - [`bench`](mod@bench): measures a cluster's throughput and latency.
//! - [`local`], [`testbed`]: a cluster of real local processes; selection of the cluster to run
//!   against.

pub mod bench;
mod decimal;
pub mod demo;
pub mod local;
pub mod replay;
pub mod testbed;

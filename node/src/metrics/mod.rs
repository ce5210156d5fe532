//! Prometheus metrics of the daemon, documented in `docs/metrics.md`.
//!
//! ```text
//! scrape ─HTTP─▶ Endpoint ─one at a time, on a blocking thread─▶ Sources ─▶ Page ─▶ text
//!                                                                  │
//!                  data that the node already has, read on demand ◀┘
//! ```
//!
//! Values are read from their source at scrape time; only the single points of failure are assessed
//! solely for metrics. Label cardinality is bounded: label values are queues, sites, members, API
//! methods and fixed strings.
//!
//! A scrape locks the state while it copies one pointer per 32 contacts or agents, about 40 µs for
//! 100,000 contacts and 10,000 agents. Counting them takes about 10 ms without the lock
//! ([`acd::census`]); pages modified in the meantime are copied on write. The output is about 2 KB
//! per queue, and at most 15 MB for 4,096 queues with maximum-length names.
//!
//! Simulations do not run this module, since it uses a real socket and clock.

mod backups;
mod centre;
mod credentials;
mod disk;
mod drills;
mod histogram;
mod peers;
mod raft;
mod readiness;
mod recordings;
mod resilience;
mod sources;
mod traffic;

pub use monitoring::Endpoint;
pub use readiness::serve_probes_while_starting;
pub use resilience::ResilienceGauge;
pub use sources::{DaemonInfo, MetricSources};

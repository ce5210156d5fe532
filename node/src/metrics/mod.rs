//! Metrics of a daemon for Prometheus and compatible systems. `docs/metrics.md` lists them.
//!
//! ```text
//! scrape ─HTTP─▶ Endpoint ─one at a time, on a thread of its own─▶ Sources ─▶ Page ─▶ text
//!                                                                    │
//!       what the node knows anyway, asked for when a scrape comes ◀──┘
//! ```
//!
//! Numbers are read from their source at a scrape; nothing is polled or measured only for metrics.
//! No label has values that people or machines can invent without bound: labels are queues, sites,
//! members, methods of the contract, and fixed words.
//!
//! Cost of a scrape: the state is locked while one pointer per 32 contacts and agents is copied,
//! some 40 µs for 100,000 and 10,000. Counting them takes some 10 ms without the lock
//! ([`acd::census`]); a command that changes a page of the state meanwhile copies it first. Text:
//! some 2 KB a queue, and at most 15 MB, with 4,096 queues of the longest names.
//!
//! Simulations do not run this module, as it has its own socket and clock.

mod centre;
mod credentials;
mod endpoint;
mod page;
mod peers;
mod process;
mod raft;
mod sources;
mod storage;
mod traffic;

pub use endpoint::Endpoint;
pub use sources::{About, Sources};

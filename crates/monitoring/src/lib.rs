//! The monitoring endpoint that nodes and gateways share, documented in `docs/metrics.md`.
//!
//! | module | purpose |
//! |---|---|
//! | `endpoint` | the plain-HTTP listener for `/metrics` and the probes |
//! | `probes` | `/livez` and `/readyz` |
//! | `writer`, `process` | encoding of metrics that are read at scrape time; process metrics |

mod endpoint;
mod probes;
mod process;
mod writer;

pub use endpoint::Endpoint;
pub use probes::{Readiness, answer_probe};
pub use process::write_process_metrics;
pub use writer::{Counters, Gauges, Label, MetricsWriter, seconds};

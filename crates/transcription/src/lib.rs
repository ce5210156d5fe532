//! Transcribes call recordings with an OpenAI-compatible service.
//!
//! ```text
//! claim a part ─▶ for each channel: gate ─▶ pack ─▶ service ─▶ align ─▶ mask ─▶ store on a node
//! ```
//!
//! The gateway keeps nothing on disk: nodes derive the backlog from the recording store. Unmasked
//! text exists only in memory, and is never logged.
//!
//! | module | purpose |
//! |---|---|
//! | `config` | `[transcription]` in `gateway.toml` |
//! | `worker` | claims parts from the cluster and stores their transcripts |
//! | `transcript` | turns one recording into one transcript |
//! | `gate` | finds the speech in a channel |
//! | `window` | packs speech into requests, and maps words back to the recording's time |
//! | `service`, `response` | the HTTP client with its retries, and the response format |
//! | `mask`, `number_words` | masking of card numbers and other digit sequences |
//! | `metrics` | Prometheus metrics |

mod config;
mod gate;
mod mask;
mod metrics;
mod number_words;
mod response;
mod service;
#[cfg(test)]
mod tests;
mod transcript;
mod window;
mod worker;

pub use config::{TranscriptionConfig, TranscriptionToml};
pub use metrics::TranscriptionMetrics;
pub use service::{ServiceError, check_service};
pub use worker::run;

//! The gateway's half of the browser softphone: a SIP user agent server that answers Asterisk on
//! behalf of web pages.
//!
//! ```text
//!  Asterisk             gateway                 page
//!     ── INVITE ──────────▶ ── invite (offer) ───▶
//!     ◀─ 180 ──────────────
//!     ◀─ 183 (answer) ───── ◀─ answer ────────────
//!     ◀═════════ ICE, DTLS and SRTP, directly ═══▶
//!     ◀─ 200 ────────────── ◀─ connected ─────────   audio flows, and the user has answered
//! ```
//!
//! The user agent never sends INVITE or REFER, so a page cannot dial. It has a single peer and
//! needs no registration, authentication, routing or DNS, which make up most of a SIP stack such
//! as `rsipstack` or `ezk-sip-ua`. It therefore has its own small parser.
//!
//! | module | purpose |
//! |---|---|
//! | `server` | the UDP socket and the interface for HTTP handlers |
//! | `user_agent`, `pages` | call legs and registered pages, without I/O or clocks |
//! | `sip`, `sdp` | messages and retransmissions; validation of a page's answer |
//! | `config`, `ice` | `[softphone]`; STUN and TURN servers and their credentials |
//! | [`probe`] | SIP, STUN and TURN clients for diagnosis |
//! | `metrics` | Prometheus metrics |

mod config;
mod ice;
mod metrics;
mod pages;
pub mod probe;
mod sdp;
mod server;
mod sip;
mod user_agent;

pub use config::{DEFAULT_LISTEN, ENDPOINT, SoftphoneConfig, SoftphoneToml};
pub use ice::{IceConfig, IceServer, IceUrl, TurnCredentials};
pub use metrics::register_metrics;
pub use pages::{Invite, PageEvent, PageId};
pub use server::{Registration, SoftphoneServer};
pub use user_agent::{ActionError, OwnerFn, PageAction};

/// The user agent without I/O, which a system test drives against Asterisk on a simulated clock.
#[doc(hidden)]
pub mod internals {
    pub use crate::sip::{DATAGRAM_BYTES_MAX, Message, StartLine};
    pub use crate::user_agent::{KEEP_ALIVE_INTERVAL, UserAgent};
}

/// Returns a property test configuration with a fixed seed, unless `PROPTEST_RNG_SEED` sets one.
#[cfg(test)]
fn seeded() -> proptest::test_runner::Config {
    use proptest::test_runner::{Config, RngSeed};
    let mut config = Config { failure_persistence: None, ..Config::default() };
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(3261);
    }
    config
}

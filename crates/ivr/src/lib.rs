//! The IVR engine: runs one caller's session of a [flow](acd::features::ivr::Flow).
//!
//! ```text
//! Input (key, timeout, end of speech, CRM response) → Session → Instruction (play, wait, look up, exit)
//! ```
//!
//! The engine has no I/O and no clock. The Asterisk connector drives it for real callers, and
//! `quorumcall ivr test` from a terminal.
//!
//! | module | purpose |
//! |---|---|
//! | `session` | the state machine |
//! | `progress` | the part of a session that survives a connector's restart, and follows the caller into a queue |
//! | `secrets` | sensitive input, and its detection in a CRM's response |
//! | `encodings` | the decoded forms of a value, in which `secrets` also searches |
//! | `surplus_keys` | the keys that follow a complete sensitive input |
//! | `speech` | numbers, amounts and dates as sequences of utterances |

mod encodings;
mod progress;
mod secrets;
mod session;
mod speech;
mod surplus_keys;
#[cfg(test)]
mod tests;

pub use progress::{Progress, parse_path};
pub use secrets::Secrets;
pub use session::{Attributes, Exit, Input, Instruction, LookupResult, OpeningHours, Session};
pub use speech::Utterance;
pub use surplus_keys::{TYPING_PAUSE, is_payment_card};

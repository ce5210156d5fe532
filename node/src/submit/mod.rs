//! The path of a command into the log, and of its response back to the client.
//!
//! ```text
//!                                     ┌──────── follower: forward once ─────────┐
//!   stream or call ──▶ CommandRouter ─┤                                         ▼
//!                                     └─── leader ───▶ Inbox ─▶ Batcher ─▶ log  the leader's stream
//! ```
//!
//! Whenever the batcher is free, all waiting commands become log entries. No command is delayed to
//! fill a batch. The number of entries in flight is limited. Beyond that, commands queue in order
//! in the inbox, which rejects arrivals long before it rejects commands that finish work.

mod answer;
mod arrivals;
mod batcher;
mod event_age;
mod forward;
mod inbox;
mod numbers;
mod router;
mod service;
mod tally;
mod unanswered;
mod way_in;

pub use answer::{Answer, AnswerSink, COMMAND_DEADLINE, ReplyTo};
pub use arrivals::{Arrivals, Reenqueues, is_over, told};
pub use batcher::{BatchLimits, Batcher, BeginTerm, Term};
pub use event_age::loggable_age;
pub use forward::Forwarder;
pub use inbox::{Class, Full, Inbox, InboxLimits, Submitted};
pub use router::{CommandRouter, ask};
pub use service::{
    CommandsService, MESSAGE_BYTES_MAX, answer_from_wire, answer_to_wire, outcome_from_wire,
};
pub use tally::{OUTCOMES, Origin, SubmitStats};
pub use unanswered::Unanswered;
pub use way_in::way_in;

//! The path of a command into the log, and of its answer back.
//!
//! ```text
//!                                     ┌────────── not the leader: once ─────────┐
//!   stream or call ──▶ CommandRouter ─┤                                         ▼
//!                                     └─ the leader ─▶ Inbox ─▶ Batcher ─▶ log  the leader's stream
//! ```
//!
//! All commands that wait when the batcher is free become log entries; no command is delayed to
//! fill a batch. The number of entries in flight is limited. Behind them the inbox fills up in
//! order, and refuses arrivals long before it refuses commands that finish work.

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

pub use answer::{Answer, COMMAND_DEADLINE, ReplyTo, TakeAnswers};
pub use arrivals::{Arrivals, PutAgain, is_over, told};
pub use batcher::{BatchLimits, Batcher, BeginTerm, Term};
pub use event_age::loggable_age;
pub use forward::Forwarder;
pub use inbox::{Class, Full, Inbox, InboxLimits, Submitted};
pub use router::{CommandRouter, ask};
pub use service::{
    CommandsService, MESSAGE_BYTES_MAX, answer_from_wire, answer_to_wire, outcome_from_wire,
};
pub use tally::{OUTCOMES, Origin, SubmitTally};
pub use unanswered::Unanswered;
pub use way_in::way_in;

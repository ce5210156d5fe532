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
mod auth_origin;
mod batcher;
mod dtmf;
mod event_age;
mod forward;
mod in_flight;
mod inbox;
mod phone_numbers;
mod router;
mod service;
mod stats;

pub use answer::{Answer, AnswerSink, COMMAND_DEADLINE, ReplyTo};
pub use arrivals::{ArrivalChecks, Reenqueues, encode_response, is_already_closed};
pub use auth_origin::describe_auth_origin;
pub use batcher::{BatchLimits, Batcher, BeginTerm, TermStart};
pub use dtmf::DtmfRelay;
pub use event_age::loggable_age;
pub use forward::Forwarder;
pub use in_flight::InFlightWindow;
pub use inbox::{Inbox, InboxFull, InboxLimits, ShedClass, Submitted};
pub(crate) use phone_numbers::{find_listed, screen};
pub use router::{CommandRouter, submit_with_deadline};
pub use service::{
    CommandsService, MESSAGE_BYTES_MAX, answer_to_wire, outcome_from_wire, response_from_wire,
};
pub use stats::{OUTCOMES, Origin, SubmitStats};

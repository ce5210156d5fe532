//! A contact's path from arrival through waiting and offers to its record, including callbacks.

pub(crate) mod admission;
mod callbacks;
pub(crate) mod closing;
mod commands;
mod dismissal;
mod double_calls;
mod early_redial;
mod empty_queues;
pub(crate) mod enqueue;
mod erasure;
pub(crate) mod history;
pub(crate) mod interruptions;
pub(crate) mod late_events;
pub(crate) mod numbers;
pub(crate) mod offers;
mod redial;
mod relocation;
mod rescue;
mod rescue_defaults;
mod rescue_schedule;
mod rescue_screening;
mod ring_all;
pub(crate) mod scheduled_callbacks;
mod streams;
mod unreported_calls;
mod updates;
pub(crate) mod waiting;

//! Command outcomes and their return path to the sender.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use acd::rejection::Rejection;
use acd::reply::Reply;
use tokio::sync::mpsc::UnboundedSender;

use super::stats::{Origin, SubmitStats};
use crate::raft::NodeId;

/// Time after which a command's outcome is reported as unknown. Longer than the failover time of
/// any profile.
pub const COMMAND_DEADLINE: Duration = Duration::from_secs(10);

#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    /// The command was executed and is durable on a quorum.
    Committed {
        /// The log index of the command's entry.
        index: u64,
        reply: Reply,
    },
    /// The command was rejected and changed nothing.
    Rejected {
        /// The log index of the command's entry, or 0 if it never reached the log.
        index: u64,
        /// A stable error code, documented in `docs/errors.md`.
        code: String,
        message: String,
        /// The values interpolated in the rejection message. Empty if there are none, or if the
        /// rejection was stored or sent without them.
        values: BTreeMap<String, String>,
    },
    /// The command is not in the log, so the client may safely retry.
    Unavailable { message: String, leader: Option<NodeId> },
    /// The command may have been executed, or may yet be. The client may retry with the same ids.
    Unknown { message: String },
}

impl Answer {
    /// Builds the response for a rejected command. `index` is the log index of the command's entry,
    /// or 0 if it never reached the log.
    pub fn refused(index: u64, rejection: &Rejection) -> Self {
        if let Rejection::IslandOver { .. } = rejection {
            // Retryable: the cluster will execute the command when it is resent.
            return Self::unavailable(&rejection.to_string(), None);
        }
        let values = rejection.values().into_iter().map(|(name, value)| (name.to_owned(), value));
        let (code, message) = (rejection.code().to_owned(), rejection.to_string());
        Self::Rejected { index, code, message, values: values.collect() }
    }

    /// Builds a rejection made locally, before the command reached the log.
    pub fn rejected_locally(code: &str, message: impl Into<String>) -> Self {
        let (code, message) = (code.to_owned(), message.into());
        Self::Rejected { index: 0, code, message, values: BTreeMap::new() }
    }

    pub fn unavailable(message: &str, leader: Option<NodeId>) -> Self {
        Self::Unavailable { message: message.into(), leader }
    }

    pub fn unknown(message: &str) -> Self {
        Self::Unknown { message: message.into() }
    }
}

pub trait AnswerSink: Send + Sync {
    /// Receives the response to the command with this tag. Must not block.
    fn on_answer(&self, tag: u64, answer: Answer);
}

enum To {
    Channel(UnboundedSender<(u64, Answer)>),
    Sink(Arc<dyn AnswerSink>),
}

/// The return path for a command's response. Every command gets a response: dropping this reports
/// the outcome as unknown.
pub struct ReplyTo {
    tag: u64,
    to: Option<To>,
    /// The metrics to update, with the command's origin and arrival time.
    metrics: Option<(Arc<SubmitStats>, Origin, Duration)>,
}

impl fmt::Debug for ReplyTo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ReplyTo").field("tag", &self.tag).finish_non_exhaustive()
    }
}

impl ReplyTo {
    /// Creates a return path that sends the response to `sender` with `tag`. The receiver must
    /// limit its in-flight commands, which bounds the channel.
    pub fn new(tag: u64, sender: UnboundedSender<(u64, Answer)>) -> Self {
        Self { tag, to: Some(To::Channel(sender)), metrics: None }
    }

    /// Creates a return path that passes the response to `sink`, which must limit its in-flight
    /// commands.
    pub fn with_sink(sink: Arc<dyn AnswerSink>, tag: u64) -> Self {
        Self { tag, to: Some(To::Sink(sink)), metrics: None }
    }

    /// Arranges for the response to be counted in `stats` under `origin`. `arrived_at` is the
    /// command's arrival time on the clock of `stats`.
    pub(super) fn track(&mut self, stats: &Arc<SubmitStats>, origin: Origin, arrived_at: Duration) {
        self.metrics = Some((stats.clone(), origin, arrived_at));
    }

    pub fn answer(mut self, answer: Answer) {
        self.send(answer, None);
    }

    /// Sends the response, taking `now` as the current time on the metrics clock so that a batch
    /// reads the clock only once.
    pub(super) fn respond_at(mut self, now: Duration, response: Answer) {
        self.send(response, Some(now));
    }

    fn send(&mut self, answer: Answer, now: Option<Duration>) {
        let Some(to) = self.to.take() else { return };
        if let Some((stats, origin, arrived_at)) = &self.metrics {
            let now = now.unwrap_or_else(|| stats.now());
            stats.record(*origin, now.saturating_sub(*arrived_at), &answer);
        }
        match to {
            To::Channel(to) => {
                // The client may have disconnected.
                let _ = to.send((self.tag, answer));
            }
            To::Sink(taker) => taker.on_answer(self.tag, answer),
        }
    }
}

impl Drop for ReplyTo {
    fn drop(&mut self) {
        // Check first to avoid allocating the message, since nearly all commands have been
        // answered.
        if self.to.is_some() {
            self.send(Answer::unknown("the node stopped before the outcome was known"), None);
        }
    }
}

//! Command outcomes: committed, rejected or not yet known.

use std::time::Duration;

use acd::codec::reply_from_stored;
use acd::reply::Reply;
use proto::api::v1 as api;
use tonic::Code;

use super::error::ClientError;
use crate::compat::rejection_cache;

/// A committed command.
#[derive(Clone, Debug, PartialEq)]
pub struct Committed {
    /// Index of the command's log entry.
    pub index: u64,
    /// The state machine's reply to the command.
    pub reply: Reply,
}

/// The interpretation of a response to a command.
pub(crate) enum Outcome {
    /// The outcome is final.
    Final(Result<Committed, ClientError>),
    /// The outcome is not known yet; the command should be retried.
    Unknown {
        /// Whether the command may be in the log.
        maybe_applied: bool,
        /// Why the outcome is unknown.
        reason: String,
    },
}

pub(crate) fn outcome(answer: api::Answer) -> Outcome {
    use api::answer::Answer;
    match answer.answer {
        Some(Answer::Committed(done)) => {
            let reply = reply_from_stored(done.reply.unwrap_or_default());
            let reply = reply.map_err(|why| ClientError::Failed {
                code: Code::Internal,
                message: format!("the command was applied, but its reply is unreadable: {why}"),
            });
            Outcome::Final(reply.map(|reply| Committed { index: done.index, reply }))
        }
        Some(Answer::Refused(refused)) => {
            rejection_cache::cache_rejection(&refused);
            let api::answer::Refused { code, message, .. } = refused;
            Outcome::Final(Err(match code.as_str() {
                "not-permitted" | "not-yours" | "identity-revoked" => {
                    ClientError::NotPermitted { message }
                }
                _ => ClientError::Refused { code, message },
            }))
        }
        Some(Answer::Unavailable(unavailable)) => {
            Outcome::Unknown { maybe_applied: false, reason: unavailable.message }
        }
        Some(Answer::Unknown(unknown)) => {
            Outcome::Unknown { maybe_applied: true, reason: unknown.message }
        }
        None => Outcome::Unknown {
            maybe_applied: true,
            reason: "the response is not recognised by this client version".to_owned(),
        },
    }
}

/// Returns the error for a command that timed out.
pub(crate) fn timeout_error(
    maybe_applied: bool,
    timeout: Duration,
    last_error: String,
) -> ClientError {
    match maybe_applied {
        true => ClientError::Unknown { last: last_error },
        false => ClientError::Unavailable { within: timeout, last: last_error },
    }
}

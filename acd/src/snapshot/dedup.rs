//! Snapshot encoding of deduplication state: closed contacts and cached replies.

use alloc::string::ToString;

use proto::stored::v1;

use super::decode_unbounded_time;
use crate::codec::stored::{Stored, missing_oneof, stored_messages, stored_words};
use crate::dedup::{ClosedContact, DedupEntry, FirstAnswer};
use crate::ids::{DrillId, NodeId, Revision, Seq};
use crate::record::Outcome;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::request_quota::{RequestAccount, RequestCharge};
use crate::time::LogTime;

stored_messages! {
    ClosedContact {
        id, seq, ingress, fingerprint, channel, outcome, token, agent;
        arrived as arrived_ms => decode_unbounded_time,
        closed as closed_ms => decode_unbounded_time,
    }
}

stored_words! {
    Outcome {
        Handled, Abandoned, WaitedTooLong, TurnedAwayClosed, TurnedAwayFull, Flushed, LostIngress,
        Orphaned, Removed, ConsultOver, Cut, Unreached, Withdrawn, NoAnswer, Busy, WrongNumber,
        PassedOut, Redialled, Discarded
    }
}

impl Stored<v1::FirstAnswer> for DedupEntry {
    fn to_stored(&self) -> v1::FirstAnswer {
        use v1::first_answer as wire;
        let Self { first_answer: FirstAnswer { request, fingerprint, answer }, charge } = self;
        let answer = match answer {
            Ok(Reply::Done) => wire::Answer::Done(wire::Done {}),
            Ok(Reply::Revised { revision }) => wire::Answer::Revised(revision.0),
            Ok(Reply::ReviewOpened { review }) => wire::Answer::ReviewOpened(*review),
            Ok(Reply::NodeAdded { node }) => wire::Answer::NodeAdded(node.0),
            Ok(Reply::TokenIssued { token, expires }) => {
                wire::Answer::TokenIssued(wire::TokenIssued {
                    token: token.0,
                    expires_ms: expires.0,
                })
            }
            Ok(Reply::DrillStarted { drill, until }) => {
                wire::Answer::DrillStarted(wire::DrillStarted { drill: drill.0, until_ms: until.0 })
            }
            Ok(Reply::Elevated(elevation)) => wire::Answer::Elevated(elevation.to_stored()),
            Ok(Reply::Time { now, next_deadline }) => wire::Answer::Time(wire::Time {
                now_ms: now.0,
                next_deadline_ms: next_deadline.map(|t| t.0),
            }),
            Ok(
                Reply::Enqueued { .. }
                | Reply::TurnedAway { .. }
                | Reply::Accepted { .. }
                | Reply::LoggedIn { .. }
                | Reply::Verdicts(_)
                | Reply::Posted { .. }
                | Reply::Leased { .. }
                | Reply::Checkpoint { .. },
            ) => unreachable!("administrative commands produce no other replies"),
            Err(rejection) => wire::Answer::Refused(wire::Refused {
                code: rejection.code().into(),
                message: rejection.to_string(),
            }),
        };
        v1::FirstAnswer {
            request: request.to_stored(),
            fingerprint: *fingerprint,
            answer: Some(answer),
            charge: charge.as_ref().map(|RequestCharge { account, evictable }| wire::Charge {
                principal: account.principal.to_stored(),
                urgent: account.urgent,
                evictable: *evictable,
            }),
        }
    }

    fn from_stored(stored: v1::FirstAnswer, _: &'static str) -> Result<Self, Rejection> {
        use v1::first_answer as wire;
        let v1::FirstAnswer { request, fingerprint, answer, charge } = stored;
        let answer = match answer.ok_or_else(|| missing_oneof("FirstAnswer.answer"))? {
            wire::Answer::Done(wire::Done {}) => Ok(Reply::Done),
            wire::Answer::Revised(revision) => Ok(Reply::Revised { revision: Revision(revision) }),
            wire::Answer::ReviewOpened(review) => Ok(Reply::ReviewOpened { review }),
            wire::Answer::NodeAdded(node) => Ok(Reply::NodeAdded { node: NodeId(node) }),
            wire::Answer::TokenIssued(wire::TokenIssued { token, expires_ms }) => {
                Ok(Reply::TokenIssued { token: Seq(token), expires: LogTime(expires_ms) })
            }
            wire::Answer::DrillStarted(wire::DrillStarted { drill, until_ms }) => {
                Ok(Reply::DrillStarted { drill: DrillId(drill), until: LogTime(until_ms) })
            }
            wire::Answer::Elevated(elevation) => {
                Ok(Reply::Elevated(Stored::from_stored(elevation, "FirstAnswer.elevated")?))
            }
            wire::Answer::Time(wire::Time { now_ms, next_deadline_ms }) => Ok(Reply::Time {
                now: LogTime(now_ms),
                next_deadline: next_deadline_ms.map(LogTime),
            }),
            wire::Answer::Refused(wire::Refused { code, message }) => {
                Err(Rejection::FirstAnswer { code: code.into(), message: message.into() })
            }
        };
        let charge = match charge {
            Some(wire::Charge { principal, urgent, evictable }) => {
                let principal = Stored::from_stored(principal, "Charge.principal")?;
                Some(RequestCharge { account: RequestAccount { principal, urgent }, evictable })
            }
            None => None,
        };
        let request = Stored::from_stored(request, "FirstAnswer.request")?;
        Ok(Self { first_answer: FirstAnswer { request, fingerprint, answer }, charge })
    }
}

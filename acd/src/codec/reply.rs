//! Protobuf conversion of replies, as exchanged by nodes and clients.

use bytes::Bytes;
use proto::stored::v1;
use proto::stored::v1::reply as wire;

use super::stored::{Stored, malformed, missing_oneof};
use crate::ids::{ContactId, DrillId, NodeId, OfferToken, Revision, Seq, SessionEpoch};
use crate::record::RejectReason;
use crate::rejection::Rejection;
use crate::reply::{Reply, Verdict, WorkItem, WorkState};
use crate::time::{AttendedTime, LogTime};

/// Converts the reply to a command to its protobuf message.
pub fn reply_to_stored(reply: &Reply) -> v1::Reply {
    let reply = match reply {
        Reply::Done => wire::Reply::Done(wire::Done {}),
        Reply::Enqueued { seq, arrived } => {
            wire::Reply::Enqueued(wire::Enqueued { seq: seq.0, arrived_ms: arrived.0 })
        }
        Reply::TurnedAway { why } => {
            let why = match why {
                RejectReason::Closed => wire::Why::Closed,
                RejectReason::Full => wire::Why::Full,
            };
            wire::Reply::TurnedAway(wire::TurnedAway { why: why.into() })
        }
        Reply::Accepted { bridging } => {
            wire::Reply::Accepted(wire::Accepted { bridging: *bridging })
        }
        Reply::LoggedIn { epoch, work } => wire::Reply::LoggedIn(wire::LoggedIn {
            epoch: epoch.0,
            work: work.iter().map(work_item_to_stored).collect(),
        }),
        Reply::Revised { revision } => wire::Reply::Revised(revision.0),
        Reply::NodeAdded { node } => wire::Reply::NodeAdded(node.0),
        Reply::TokenIssued { token, expires } => {
            wire::Reply::TokenIssued(wire::TokenIssued { token: token.0, expires_ms: expires.0 })
        }
        Reply::DrillStarted { drill, until } => {
            wire::Reply::DrillStarted(wire::DrillStarted { drill: drill.0, until_ms: until.0 })
        }
        Reply::Posted { contact, seq } => {
            wire::Reply::Posted(wire::Posted { contact: contact.to_stored(), seq: *seq })
        }
        Reply::ReviewOpened { review } => wire::Reply::ReviewOpened(*review),
        Reply::Leased { cursor } => {
            wire::Reply::Leased(wire::Leased { cursor: cursor.to_stored() })
        }
        Reply::Elevated(elevation) => wire::Reply::Elevated(elevation.to_stored()),
        Reply::Verdicts(verdicts) => {
            let verdicts = verdicts.iter().copied().map(verdict_to_stored).collect();
            wire::Reply::Verdicts(wire::Verdicts { verdicts })
        }
        Reply::Time { now, next_deadline } => wire::Reply::Time(wire::Time {
            now_ms: now.0,
            next_deadline_ms: next_deadline.map(|t| t.0),
        }),
        Reply::Checkpoint { hash } => {
            wire::Reply::Checkpoint(Bytes::copy_from_slice(&hash.to_be_bytes()))
        }
    };
    v1::Reply { reply: Some(reply) }
}

/// Validates a protobuf message and converts it to the reply to a command.
///
/// # Errors
///
/// Returns [`Rejection::Malformed`] if a field is missing, and propagates the validation errors of
/// ids.
pub fn reply_from_stored(stored: v1::Reply) -> Result<Reply, Rejection> {
    Ok(match stored.reply.ok_or_else(|| missing_oneof("Reply.reply"))? {
        wire::Reply::Done(wire::Done {}) => Reply::Done,
        wire::Reply::Enqueued(wire::Enqueued { seq, arrived_ms }) => {
            Reply::Enqueued { seq: Seq(seq), arrived: LogTime(arrived_ms) }
        }
        wire::Reply::TurnedAway(turned_away) => Reply::TurnedAway {
            why: match turned_away.why() {
                wire::Why::Closed => RejectReason::Closed,
                wire::Why::Full => RejectReason::Full,
                wire::Why::Unspecified => return Err(missing_oneof("TurnedAway.why")),
            },
        },
        wire::Reply::Accepted(wire::Accepted { bridging }) => Reply::Accepted { bridging },
        wire::Reply::LoggedIn(wire::LoggedIn { epoch, work }) => Reply::LoggedIn {
            epoch: SessionEpoch(epoch),
            work: work.into_iter().map(work_item_from_stored).collect::<Result<_, _>>()?,
        },
        wire::Reply::Revised(revision) => Reply::Revised { revision: Revision(revision) },
        wire::Reply::NodeAdded(node) => Reply::NodeAdded { node: NodeId(node) },
        wire::Reply::TokenIssued(wire::TokenIssued { token, expires_ms }) => {
            Reply::TokenIssued { token: Seq(token), expires: LogTime(expires_ms) }
        }
        wire::Reply::DrillStarted(wire::DrillStarted { drill, until_ms }) => {
            Reply::DrillStarted { drill: DrillId(drill), until: LogTime(until_ms) }
        }
        wire::Reply::Posted(wire::Posted { contact, seq }) => {
            Reply::Posted { contact: ContactId::new(&contact)?, seq }
        }
        wire::Reply::ReviewOpened(review) => Reply::ReviewOpened { review },
        wire::Reply::Leased(wire::Leased { cursor }) => {
            Reply::Leased { cursor: Stored::from_stored(cursor, "Leased.cursor")? }
        }
        wire::Reply::Elevated(elevation) => {
            Reply::Elevated(Stored::from_stored(elevation, "Reply.elevated")?)
        }
        wire::Reply::Verdicts(wire::Verdicts { verdicts }) => {
            let verdicts = verdicts.into_iter().map(verdict_from_stored);
            Reply::Verdicts(verdicts.collect::<Result<_, _>>()?)
        }
        wire::Reply::Time(wire::Time { now_ms, next_deadline_ms }) => {
            Reply::Time { now: LogTime(now_ms), next_deadline: next_deadline_ms.map(LogTime) }
        }
        wire::Reply::Checkpoint(hash) => {
            let hash = <[u8; 16]>::try_from(&*hash)
                .map_err(|_| malformed("Reply.checkpoint must have 16 bytes".into()))?;
            Reply::Checkpoint { hash: u128::from_be_bytes(hash) }
        }
    })
}

fn work_item_to_stored(item: &WorkItem) -> wire::WorkItem {
    use wire::work_item::State;
    let state = match item.state {
        WorkState::Offered(until) => State::OfferedUntilMs(until.0),
        WorkState::Accepted => State::Accepted(wire::Done {}),
        WorkState::Connected => State::Connected(wire::Done {}),
        WorkState::Held => State::Held(wire::Done {}),
        WorkState::WrapUp => State::WrapUp(wire::Done {}),
    };
    let contact = item.contact.as_str().into();
    wire::WorkItem { contact, token: item.token.0, state: Some(state) }
}

fn work_item_from_stored(stored: wire::WorkItem) -> Result<WorkItem, Rejection> {
    use wire::work_item::State;
    let wire::WorkItem { contact, token, state } = stored;
    let state = match state.ok_or_else(|| missing_oneof("WorkItem.state"))? {
        State::OfferedUntilMs(until) => WorkState::Offered(AttendedTime(until)),
        State::Accepted(wire::Done {}) => WorkState::Accepted,
        State::Connected(wire::Done {}) => WorkState::Connected,
        State::Held(wire::Done {}) => WorkState::Held,
        State::WrapUp(wire::Done {}) => WorkState::WrapUp,
    };
    Ok(WorkItem { contact: ContactId::new(&contact)?, token: OfferToken(token), state })
}

fn verdict_to_stored(verdict: Verdict) -> wire::Verdict {
    use wire::verdict::Verdict as Wire;
    let verdict = match verdict {
        Verdict::Waiting => Wire::Waiting(wire::Done {}),
        Verdict::WithAgent(token) => Wire::WithAgent(token.0),
        Verdict::Closed => Wire::Closed(wire::Done {}),
        Verdict::Unknown => Wire::Unknown(wire::Done {}),
        Verdict::NotYours => Wire::NotYours(wire::Done {}),
    };
    wire::Verdict { verdict: Some(verdict) }
}

fn verdict_from_stored(stored: wire::Verdict) -> Result<Verdict, Rejection> {
    use wire::verdict::Verdict as Wire;
    Ok(match stored.verdict.ok_or_else(|| missing_oneof("Verdict.verdict"))? {
        Wire::Waiting(wire::Done {}) => Verdict::Waiting,
        Wire::WithAgent(token) => Verdict::WithAgent(OfferToken(token)),
        Wire::Closed(wire::Done {}) => Verdict::Closed,
        Wire::Unknown(wire::Done {}) => Verdict::Unknown,
        Wire::NotYours(wire::Done {}) => Verdict::NotYours,
    })
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::elevation::Elevation;
    use crate::ids::PrincipalId;

    #[test]
    fn replies_round_trip() {
        let contact = ContactId::new("c-1").unwrap();
        let states = [
            WorkState::Offered(AttendedTime(5)),
            WorkState::Accepted,
            WorkState::Connected,
            WorkState::Held,
            WorkState::WrapUp,
        ];
        let token = OfferToken(9);
        let item = |state| WorkItem { contact: contact.clone(), token, state };
        let replies = [
            Reply::Done,
            Reply::Enqueued { seq: Seq(7), arrived: LogTime(8) },
            Reply::TurnedAway { why: RejectReason::Closed },
            Reply::TurnedAway { why: RejectReason::Full },
            Reply::Accepted { bridging: true },
            Reply::LoggedIn { epoch: SessionEpoch(3), work: states.map(item).into() },
            Reply::Revised { revision: Revision(2) },
            Reply::NodeAdded { node: NodeId(4) },
            Reply::TokenIssued { token: Seq(4), expires: LogTime(5) },
            Reply::DrillStarted { drill: DrillId(4), until: LogTime(5) },
            Reply::Elevated(Elevation {
                number: Seq(4),
                principal: PrincipalId::new("olena").unwrap(),
                until: LogTime(u64::MAX),
            }),
            Reply::Posted { contact: ContactId::new("web.c7").unwrap(), seq: 2 },
            Reply::ReviewOpened { review: 7 },
            Reply::Leased { cursor: crate::text::Label::new("17:4").ok() },
            Reply::Verdicts(vec![
                Verdict::Waiting,
                Verdict::WithAgent(token),
                Verdict::Closed,
                Verdict::Unknown,
                Verdict::NotYours,
            ]),
            Reply::Time { now: LogTime(1), next_deadline: None },
            Reply::Time { now: LogTime(1), next_deadline: Some(LogTime(2)) },
            Reply::Checkpoint { hash: 1 << 127 },
        ];
        for reply in replies {
            assert_eq!(reply_from_stored(reply_to_stored(&reply)), Ok(reply));
        }
    }

    #[test]
    fn incomplete_replies_are_rejected() {
        let verdict = wire::Verdict { verdict: None };
        let short = Bytes::from_static(b"x");
        for reply in [
            None,
            Some(wire::Reply::TurnedAway(wire::TurnedAway { why: 0 })),
            Some(wire::Reply::Verdicts(wire::Verdicts { verdicts: vec![verdict] })),
            Some(wire::Reply::Checkpoint(short)),
        ] {
            let stored = v1::Reply { reply };
            assert!(reply_from_stored(stored.clone()).is_err(), "{stored:?}");
        }
    }
}

//! Conversions between Raft messages and their wire format.

use std::ops::RangeInclusive;
use std::time::Duration;

use acd::codec::{decode_record, encode_record};
use acd::rejection::Rejection;
use acd::time::LogTime;
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, TransferLeaderError, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft_rt::AsyncRuntime;
use proto::peer::v1;
use proto::stored::v1 as stored;
use storage::records::LoggedRecord;

use super::links::{LinkState, NodeLinks};
use crate::raft::stored::{
    DecodeError, log_id_from_stored, log_id_to_stored, payload_from_bytes, payload_to_bytes,
    vote_from_stored, vote_to_stored,
};
use crate::raft::{Entry, NodeId, Types, Vote};

fn vote(stored: Option<stored::Vote>) -> Result<Vote, DecodeError> {
    stored.map(vote_from_stored).ok_or(DecodeError { what: "vote" })
}

pub(crate) fn append_to_wire<RT: AsyncRuntime>(
    request: AppendEntriesRequest<Types<RT>>,
    has_quorum: bool,
) -> v1::AppendRequest {
    let AppendEntriesRequest { vote, prev_log_id, entries, leader_commit } = request;
    let entries = entries.into_iter().map(|entry| v1::LogEntry {
        log_id: Some(log_id_to_stored(&entry.log_id)),
        payload: payload_to_bytes(&entry.payload).into(),
    });
    v1::AppendRequest {
        vote: Some(vote_to_stored(&vote)),
        previous: prev_log_id.as_ref().map(log_id_to_stored),
        entries: entries.collect(),
        committed: leader_commit.as_ref().map(log_id_to_stored),
        has_quorum: Some(has_quorum),
    }
}

pub(crate) fn append_from_wire<RT: AsyncRuntime>(
    request: v1::AppendRequest,
) -> Result<AppendEntriesRequest<Types<RT>>, DecodeError> {
    let entries = request.entries.into_iter().map(|entry| {
        let log_id = entry.log_id.ok_or(DecodeError { what: "log entry" })?;
        Ok(Entry {
            log_id: log_id_from_stored(log_id),
            payload: payload_from_bytes(entry.payload)?,
        })
    });
    Ok(AppendEntriesRequest {
        vote: vote(request.vote)?,
        prev_log_id: request.previous.map(log_id_from_stored),
        entries: entries.collect::<Result<_, _>>()?,
        leader_commit: request.committed.map(log_id_from_stored),
    })
}

pub(crate) fn append_response_to_wire<RT: AsyncRuntime>(
    result: AppendResult<Types<RT>>,
) -> v1::AppendResponse {
    use v1::append_response::{Matched, Result as Wire};
    let result = match result {
        Ok(log_id) => Wire::Matched(Matched { log_id: log_id.as_ref().map(log_id_to_stored) }),
        Err(AppendError::Conflict { log_id, hint: _ }) => Wire::Conflict(log_id_to_stored(&log_id)),
        Err(AppendError::HigherVote(vote)) => Wire::HigherVote(vote_to_stored(&vote)),
    };
    v1::AppendResponse { result: Some(result) }
}

pub(crate) fn append_response_from_wire<RT: AsyncRuntime>(
    response: v1::AppendResponse,
) -> Result<AppendResult<Types<RT>>, DecodeError> {
    use v1::append_response::Result as Wire;
    Ok(match response.result.ok_or(DecodeError { what: "append response" })? {
        Wire::Matched(matched) => Ok(matched.log_id.map(log_id_from_stored)),
        Wire::Conflict(log_id) => {
            Err(AppendError::Conflict { log_id: log_id_from_stored(log_id), hint: None })
        }
        Wire::HigherVote(vote) => Err(AppendError::HigherVote(vote_from_stored(vote))),
    })
}

pub(crate) fn vote_request_to_wire<RT: AsyncRuntime>(
    request: VoteRequest<Types<RT>>,
) -> v1::VoteRequest {
    v1::VoteRequest {
        vote: Some(vote_to_stored(&request.vote)),
        last: request.last_log_id.as_ref().map(log_id_to_stored),
        leadership_transfer: request.leadership_transfer_from.is_some(),
    }
}

/// Decodes a vote request. The wire format does not name the leader that authorised a leadership
/// transfer. Its target campaigns in the next term, so that leader is taken to be the one in
/// `own_vote` if the terms are consecutive. A delayed transfer thus cannot depose a later term's leader.
pub(crate) fn vote_request_from_wire<RT: AsyncRuntime>(
    request: v1::VoteRequest,
    own_vote: Vote,
) -> Result<VoteRequest<Types<RT>>, DecodeError> {
    let vote = vote(request.vote)?;
    let is_next_term = vote.leader_id.term.checked_sub(1) == Some(own_vote.leader_id.term);
    Ok(VoteRequest {
        vote,
        last_log_id: request.last.map(log_id_from_stored),
        leadership_transfer_from: (request.leadership_transfer && is_next_term).then_some(own_vote),
    })
}

pub(crate) fn vote_response_to_wire<RT: AsyncRuntime>(
    response: VoteResponse<Types<RT>>,
) -> v1::VoteResponse {
    v1::VoteResponse {
        vote: Some(vote_to_stored(&response.vote)),
        granted: response.vote_granted,
        last: response.last_log_id.as_ref().map(log_id_to_stored),
    }
}

pub(crate) fn vote_response_from_wire<RT: AsyncRuntime>(
    response: v1::VoteResponse,
) -> Result<VoteResponse<Types<RT>>, DecodeError> {
    Ok(VoteResponse {
        vote: vote(response.vote)?,
        vote_granted: response.granted,
        last_log_id: response.last.map(log_id_from_stored),
    })
}

pub(crate) fn transfer_to_wire<RT: AsyncRuntime>(
    request: TransferLeaderRequest<Types<RT>>,
) -> v1::TransferLeaderRequest {
    v1::TransferLeaderRequest {
        from: Some(vote_to_stored(request.from_leader())),
        to: *request.to_node_id(),
        last: request.last_log_id().map(log_id_to_stored),
    }
}

pub(crate) fn transfer_from_wire<RT: AsyncRuntime>(
    request: v1::TransferLeaderRequest,
) -> Result<TransferLeaderRequest<Types<RT>>, DecodeError> {
    let last = request.last.map(log_id_from_stored);
    Ok(TransferLeaderRequest::new(vote(request.from)?, request.to, last))
}

pub(crate) fn transfer_response_to_wire<RT: AsyncRuntime>(
    response: TransferLeaderResponse<Types<RT>>,
) -> v1::TransferLeaderResponse {
    use v1::transfer_leader_response::{NotFlushed, Refusal};
    let rejection = match response {
        Ok(()) => None,
        Err(TransferLeaderError::VoteChanged { actual, .. }) => {
            Some(Refusal::VoteChanged(vote_to_stored(&actual)))
        }
        Err(TransferLeaderError::LogNotFlushed { actual, .. }) => {
            Some(Refusal::NotFlushed(NotFlushed { last: actual.as_ref().map(log_id_to_stored) }))
        }
    };
    v1::TransferLeaderResponse { refusal: rejection }
}

pub(crate) fn transfer_response_from_wire<RT: AsyncRuntime>(
    request: &TransferLeaderRequest<Types<RT>>,
    response: v1::TransferLeaderResponse,
) -> TransferLeaderResponse<Types<RT>> {
    use v1::transfer_leader_response::Refusal;
    match response.refusal {
        None => Ok(()),
        Some(Refusal::VoteChanged(actual)) => Err(TransferLeaderError::VoteChanged {
            expected: *request.from_leader(),
            actual: vote_from_stored(actual),
        }),
        Some(Refusal::NotFlushed(actual)) => Err(TransferLeaderError::LogNotFlushed {
            expected: request.last_log_id().copied(),
            actual: actual.last.map(log_id_from_stored),
        }),
    }
}

pub(crate) fn record_to_wire(logged: &LoggedRecord) -> v1::LoggedRecord {
    v1::LoggedRecord {
        index: logged.index,
        ordinal: logged.ordinal,
        stamp_ms: logged.timestamp.0,
        record: encode_record(&logged.record).into(),
    }
}

pub(crate) fn record_from_wire(wire: v1::LoggedRecord) -> Result<LoggedRecord, Rejection> {
    let v1::LoggedRecord { index, ordinal, stamp_ms, record } = wire;
    Ok(LoggedRecord {
        index,
        ordinal,
        timestamp: LogTime(stamp_ms),
        record: decode_record(record)?,
    })
}

/// Flattens log ranges into pairs of first and last index.
pub(crate) fn ranges_to_wire(ranges: &[RangeInclusive<u64>]) -> Vec<u64> {
    ranges.iter().flat_map(|range| [*range.start(), *range.end()]).collect()
}

pub(crate) fn ranges_from_wire(wire: &[u64]) -> Vec<RangeInclusive<u64>> {
    wire.as_chunks().0.iter().map(|&[start, end]| start..=end).collect()
}

pub(crate) fn links_to_wire(lines: &NodeLinks) -> Vec<v1::Line> {
    let to_wire = |(node, line): (&NodeId, &LinkState)| {
        let round_trip_us = match line {
            LinkState::Up(round_trip) => Some(round_trip.as_micros() as u64),
            LinkState::Down => None,
        };
        v1::Line { node: *node, round_trip_us }
    };
    lines.iter().map(to_wire).collect()
}

pub(crate) fn links_from_wire(wire: &[v1::Line]) -> NodeLinks {
    let from_wire = |line: &v1::Line| match line.round_trip_us {
        Some(us) => (line.node, LinkState::Up(Duration::from_micros(us))),
        None => (line.node, LinkState::Down),
    };
    wire.iter().map(from_wire).collect()
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    #[test]
    fn transfer_overrides_only_the_lease_of_the_previous_term() {
        let own_vote = Vote::new_committed(4, 1);
        let authoriser = |term, leadership_transfer| {
            let vote = Some(vote_to_stored(&Vote::new(term, 2)));
            let request = v1::VoteRequest { vote, last: None, leadership_transfer };
            vote_request_from_wire::<TokioRuntime>(request, own_vote)
                .unwrap()
                .leadership_transfer_from
        };
        assert_eq!(authoriser(5, true), Some(own_vote));
        assert_eq!([authoriser(5, false), authoriser(4, true), authoriser(0, true)], [None; 3]);
    }
}

//! Linearizable reads on any node, using the read index (Raft thesis, section 6.4).
//!
//! The leader returns its commit index once a quorum has confirmed its leadership. This node serves
//! the read after applying that index.

use i18n::error_text;
use openraft::raft::ReadPolicy;
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use proto::peer::v1::read_index_response::Result as Answer;

use crate::errors;
use crate::peers::{MemberDirectory, Peers};
use crate::replica::{Raft, ReplicaState, StateView};
use crate::submit::COMMAND_DEADLINE;

/// An error returned when a linearizable read is not currently possible. The caller may retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.text())]
pub enum ReadError {
    /// There is no leader, or the leader is unreachable or unable to respond.
    NoLeader,
    /// The node has halted, so its state is unreliable.
    Halted,
    /// The node did not catch up in time.
    Behind,
}

impl ReadError {
    pub(crate) fn text(self) -> ErrorText {
        match self {
            Self::NoLeader => error_text!("read-no-leader"),
            Self::Halted => error_text!("read-node-stopped"),
            Self::Behind => error_text!("read-node-lagging"),
        }
    }
}

impl From<ReadError> for tonic::Status {
    fn from(error: ReadError) -> Self {
        errors::unavailable(error.text())
    }
}

/// Brings this node's state up to date for a linearizable read.
pub struct ReadIndex<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub state: ReplicaState,
    pub directory: MemberDirectory,
    pub peers: Peers<RT>,
}

impl<RT: AsyncRuntime> ReadIndex<RT> {
    /// Waits until this node has applied every entry committed at the time of the call, so that
    /// reads from the returned view are linearizable.
    ///
    /// # Errors
    ///
    /// Returns a [`ReadError`] if the node cannot catch up. Local reads remain possible.
    pub async fn catch_up(&self) -> Result<StateView<'_>, ReadError> {
        if self.state.halt_reason().is_some() {
            return Err(ReadError::Halted);
        }
        let index = self.fetch_commit_index().await?;
        match RT::timeout(COMMAND_DEADLINE, self.state.wait_applied(index)).await {
            Ok(Ok(())) => Ok(self.state.view()),
            Ok(Err(_)) | Err(_) => Err(ReadError::Behind),
        }
    }

    /// Requests the commit index from the leader.
    ///
    /// # Errors
    ///
    /// Returns [`ReadError::NoLeader`] if no leader confirms it in time.
    pub async fn fetch_commit_index(&self) -> Result<u64, ReadError> {
        if self.raft.as_leader().is_ok() {
            let read = self.raft.get_read_log_id(ReadPolicy::ReadIndex).await;
            return read.map(|(read, _)| read.log_id().index).map_err(|_| ReadError::NoLeader);
        }
        let leader = self.raft.current_leader().await.ok_or(ReadError::NoLeader)?;
        let member = self.directory.get(leader).ok_or(ReadError::NoLeader)?;
        let mut peer = self.peers.urgent_client(leader, &member);
        let call = peer.read_index(proto::peer::v1::ReadIndexRequest {});
        let answer = RT::timeout(COMMAND_DEADLINE, call).await;
        let answer = answer.map_err(|_| ReadError::NoLeader)?.map_err(|_| ReadError::NoLeader)?;
        match answer.into_inner().result {
            Some(Answer::Index(index)) => Ok(index),
            Some(Answer::NotLeader(_)) | None => Err(ReadError::NoLeader),
        }
    }
}

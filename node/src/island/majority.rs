//! When this node last heard that there is a majority.
//!
//! A follower may hear a leader that has lost the majority itself. So the leader is asked for the index up to which the log is
//! committed, which it only tells once a quorum has answered.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::codec::island_from_stored;
use acd::island::Island;
use futures::future::join_all;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::GetIslandRequest;
use proto::api::v1::island_status::State;

use super::Islands;
use crate::node::{LAG_USUAL, Node};
use crate::raft::{Member, NodeId};

/// The pause between two questions.
const ASK_EVERY: Duration = Duration::from_secs(1);
/// The time for an answer: a follower asks the leader, and the leader the others.
const ANSWER_WITHIN: Duration = Duration::from_secs(2);
/// The time for the other nodes of this city to say whether they have an island.
const NEIGHBOURS_WITHIN: Duration = Duration::from_secs(1);
/// A majority that was heard for the last time before this is lost.
pub(super) const LOST_AFTER: Duration = Duration::from_secs(3);

/// The last signs of a majority.
pub(super) struct Majority<RT: AsyncRuntime>(Mutex<Signs<RT::Instant>>);

struct Signs<I> {
    heard: Option<I>,
    /// Since when there has been one without a pause.
    since: Option<I>,
    /// When this node had everything that was committed.
    caught_up: Option<I>,
}

impl<RT: AsyncRuntime> Default for Majority<RT> {
    fn default() -> Self {
        Self(Mutex::new(Signs { heard: None, since: None, caught_up: None }))
    }
}

impl<RT: AsyncRuntime> Majority<RT> {
    fn signs(&self) -> MutexGuard<'_, Signs<RT::Instant>> {
        // Each change is one or two assignments.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Asks whether there is a majority.
    pub async fn ask(&self, node: &Node<RT>) {
        let asked = RT::Instant::now();
        let committed = RT::timeout(ANSWER_WITHIN, node.committed()).await;
        let Ok(Ok(committed)) = committed else { return };
        let has_all = node.state().last_applied() + LAG_USUAL >= committed;
        let mut signs = self.signs();
        let is_known = |heard: RT::Instant| asked.saturating_duration_since(heard) <= LOST_AFTER;
        if !signs.heard.is_some_and(is_known) {
            signs.since = Some(asked);
        }
        signs.heard = Some(asked);
        if has_all {
            signs.caught_up = Some(asked);
        }
    }

    /// The time since there was a majority. None: not since the start of this node.
    pub fn heard(&self) -> Option<Duration> {
        let heard = self.signs().heard?;
        Some(RT::Instant::now().saturating_duration_since(heard))
    }

    /// For how long there has been one without a pause. None: there is none.
    pub fn lasts(&self) -> Option<Duration> {
        let Signs { heard, since, .. } = *self.signs();
        let now = RT::Instant::now();
        let is_there = now.saturating_duration_since(heard?) <= LOST_AFTER;
        Some(now.saturating_duration_since(since?)).filter(|_| is_there)
    }

    /// Whether there was one after a moment.
    pub fn was_heard_since(&self, moment: RT::Instant) -> bool {
        self.signs().heard.is_some_and(|heard| heard > moment)
    }

    /// How old the state of this node was when it last heard a majority. None: it has never had all of the log since its start.
    pub fn behind(&self) -> Option<Duration> {
        let Signs { heard, caught_up, .. } = *self.signs();
        Some(heard?.saturating_duration_since(caught_up?))
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Notes whether there is a majority, for as long as it is polled.
    pub(super) async fn listen(&self, node: &Node<RT>) {
        loop {
            // Elsewhere, nobody needs to know.
            if self.may_be_somewhere(node) {
                self.shared.majority.ask(node).await;
                self.look_around(node).await;
            }
            RT::sleep(ASK_EVERY).await;
        }
    }

    /// Notes the islands of the other nodes of this city, unless there is a majority.
    pub(super) async fn look_around(&self, node: &Node<RT>) {
        let is_lost = self.shared.majority.heard().is_none_or(|heard| heard > LOST_AFTER);
        let islands = if is_lost { islands_of_neighbours(node).await } else { Vec::new() };
        *self.shared.neighbours.lock().unwrap_or_else(PoisonError::into_inner) = islands;
    }
}

/// The other nodes of this city that are heard and have an island, with that.
async fn islands_of_neighbours<RT: AsyncRuntime>(node: &Node<RT>) -> Vec<(NodeId, Island)> {
    let (peers, directory) = (&node.lead().peers, node.directory());
    let mut others = directory.others();
    others.retain(|(_, member)| member.site == directory.own().site);
    let ask = |(number, member): (NodeId, Member)| async move {
        let mut islands = peers.islands(number, &member);
        let asked = islands.get_island(GetIslandRequest {});
        let answer = RT::timeout(NEIGHBOURS_WITHIN, asked).await.ok()?.ok()?;
        let status = answer.into_inner().island?;
        // One that is over goes on there if the line is cut again: what it had is nowhere else yet.
        let status = Some(status).filter(|status| status.state() != State::GivenBack)?;
        // Nodes write what they have checked, so none is unreadable.
        Some((number, island_from_stored(status.island?).ok()?))
    };
    join_all(others.into_iter().map(ask)).await.into_iter().flatten().collect()
}

//! A client's scheduled actions.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Select2};

use super::client::Client;
use super::resuming_watch::ResumingWatch;
use super::{Transport, WatchUpdate};

/// Maximum wait, in milliseconds, before a client checks whether the run has ended.
const POLL_INTERVAL: u64 = 500;

/// A simulated client's scheduled actions, ordered by due time and then by insertion order.
pub(super) struct Timeline<A> {
    actions: BTreeMap<(u64, u64), A>,
    next_seq: u64,
}

/// The next input for a simulated client: a watch message or a due action.
pub(super) enum Next<A> {
    /// The watch delivered a message.
    Update(WatchUpdate),
    /// An action is due.
    Due(A),
    Nothing,
}

impl<A> Timeline<A> {
    pub(super) fn new() -> Self {
        Self { actions: BTreeMap::new(), next_seq: 0 }
    }

    pub(super) fn schedule(&mut self, at: u64, action: A) {
        self.next_seq += 1;
        self.actions.insert((at, self.next_seq), action);
    }

    /// Retains only the actions for which `predicate` returns `true`.
    pub(super) fn retain_actions(&mut self, predicate: impl Fn(&A) -> bool) {
        self.actions.retain(|_, action| predicate(action));
    }

    /// Waits for a watch message or the next due action, whichever comes first.
    pub(super) async fn next<T: Transport, RT: AsyncRuntime>(
        &mut self,
        client: &Client<T>,
        watch: &mut ResumingWatch<T>,
    ) -> Next<A> {
        let now = client.now();
        let next =
            self.actions.first_key_value().map_or(now + POLL_INTERVAL, |((time, _), _)| *time);
        let wait = Duration::from_millis(next.saturating_sub(now).min(POLL_INTERVAL));
        match RT::select2(watch.next(), RT::sleep(wait)).await {
            Select2::First(seen) => Next::Update(seen),
            Select2::Second(()) => {
                let due =
                    self.actions.first_entry().filter(|action| action.key().0 <= client.now());
                due.map_or(Next::Nothing, |action| Next::Due(action.remove()))
            }
        }
    }
}

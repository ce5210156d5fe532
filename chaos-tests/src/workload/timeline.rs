//! A client's scheduled actions.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft_rt::{AsyncRuntime, Select2};

use super::client::Client;
use super::view::View;
use super::{Seen, Transport};

/// Maximum wait, in milliseconds, before a client checks whether the run has ended.
const LOOKS_EVERY: u64 = 500;

/// Actions ordered by time, then by insertion order.
pub(super) struct Timeline<A> {
    acts: BTreeMap<(u64, u64), A>,
    noted: u64,
}

/// The next thing for a client to handle.
pub(super) enum Next<A> {
    /// The watch delivered a message.
    Seen(Seen),
    /// An action is due.
    Due(A),
    Nothing,
}

impl<A> Timeline<A> {
    pub(super) fn new() -> Self {
        Self { acts: BTreeMap::new(), noted: 0 }
    }

    pub(super) fn note(&mut self, at: u64, act: A) {
        self.noted += 1;
        self.acts.insert((at, self.noted), act);
    }

    /// Retains only the actions for which `is_kept` returns `true`.
    pub(super) fn keep(&mut self, is_kept: impl Fn(&A) -> bool) {
        self.acts.retain(|_, act| is_kept(act));
    }

    /// Waits for a watch message or the next due action, whichever comes first.
    pub(super) async fn next<T: Transport, RT: AsyncRuntime>(
        &mut self,
        client: &Client<T>,
        view: &mut View<T>,
    ) -> Next<A> {
        let now = client.now();
        let next = self.acts.first_key_value().map_or(now + LOOKS_EVERY, |((time, _), _)| *time);
        let wait = Duration::from_millis(next.saturating_sub(now).min(LOOKS_EVERY));
        match RT::select2(view.next(), RT::sleep(wait)).await {
            Select2::First(seen) => Next::Seen(seen),
            Select2::Second(()) => {
                let due = self.acts.first_entry().filter(|act| act.key().0 <= client.now());
                due.map_or(Next::Nothing, |act| Next::Due(act.remove()))
            }
        }
    }
}

//! State shared by ingresses, desktops and watches: counts, messages and the run's phase.

use std::collections::VecDeque;
use std::mem;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use tokio::sync::watch;
use tokio::time::Instant;

use super::calls::Calls;
use super::cuts::Alone;
use super::failover::Failovers;
use super::ledger::Ledger;

/// Maximum number of unread messages, more than a second's worth.
const LINES_KEPT: usize = 64;

/// State shared by ingresses, desktops and watches.
#[derive(Default)]
pub struct SharedState {
    /// Contacts and their offers.
    pub ledger: Ledger,
    /// Killed sites and their failover times.
    pub failovers: Failovers,
    /// Real calls from the user's phone.
    pub calls: Calls,
    alone: Mutex<Vec<Alone>>,
    news: Mutex<VecDeque<(Instant, String)>>,
    present: AtomicUsize,
    terms: AtomicU64,
    last_term: AtomicU64,
    trouble: Mutex<Option<String>>,
}

impl SharedState {
    /// Queues a message for the user.
    pub fn tell(&self, line: String) {
        let mut news = self.news.lock().unwrap_or_else(PoisonError::into_inner);
        if news.len() == LINES_KEPT {
            news.pop_front();
        }
        news.push_back((Instant::now(), line));
    }

    /// Records a finished partition.
    pub fn was_alone(&self, city: Alone) {
        self.alone.lock().unwrap_or_else(PoisonError::into_inner).push(city);
    }

    /// Returns the finished partitions.
    pub fn alone(&self) -> Vec<Alone> {
        self.alone.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Records the first connection of an ingress or desktop.
    pub fn is_present(&self) {
        self.present.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the number of ingresses and desktops that have connected.
    pub fn present(&self) -> usize {
        self.present.load(Ordering::Relaxed)
    }

    /// Records that a new term began at this log index. Duplicate reports are ignored.
    pub fn term_began(&self, index: u64) {
        if self.last_term.fetch_max(index, Ordering::Relaxed) < index {
            self.terms.fetch_add(1, Ordering::Relaxed);
            self.failovers.term_began(index);
        }
    }

    /// Returns the number of terms that have begun.
    pub fn terms(&self) -> u64 {
        self.terms.load(Ordering::Relaxed)
    }

    /// Records a transient client error.
    pub fn trouble(&self, what: String) {
        *self.trouble.lock().unwrap_or_else(PoisonError::into_inner) = Some(what);
    }

    /// Returns the latest transient error.
    pub fn last_transient_error(&self) -> Option<String> {
        self.trouble.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Drains the queued messages, with their times.
    pub fn news(&self) -> Vec<(Instant, String)> {
        mem::take(&mut *self.news.lock().unwrap_or_else(PoisonError::into_inner)).into()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// Clients are connecting.
    Opening,
    /// Customers arrive and agents answer.
    Open,
    /// Like `Open`, while waiting for a partitioned site to return.
    Healing,
    /// Arrivals have stopped; agents finish and log out.
    Closing,
    /// Clients disconnect.
    Over,
}

/// Waits until the run reaches `wanted` or the sender is dropped.
pub(super) async fn reached(phase: &mut watch::Receiver<Phase>, wanted: Phase) {
    drop(phase.wait_for(|phase| *phase >= wanted).await);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(lines: Vec<(Instant, String)>) -> Vec<String> {
        lines.into_iter().map(|(_, what)| what).collect()
    }

    #[test]
    fn each_message_is_drained_once() {
        let shared = SharedState::default();
        assert!(shared.news().is_empty());
        // More messages than a site kill produces.
        let told: Vec<_> = (0..20).map(|line| format!("line {line}")).collect();
        told.iter().for_each(|line| shared.tell(line.clone()));
        assert_eq!(words(shared.news()), told);
        assert!(shared.news().is_empty());
        // A repeated text counts as new.
        shared.tell("line 19".to_owned());
        assert_eq!(words(shared.news()), ["line 19"]);
    }

    #[test]
    fn overflow_keeps_newest_messages() {
        let shared = SharedState::default();
        (0..LINES_KEPT + 3).for_each(|line| shared.tell(line.to_string()));
        let kept: Vec<_> = (3..LINES_KEPT + 3).map(|line| line.to_string()).collect();
        assert_eq!(words(shared.news()), kept);
    }
}

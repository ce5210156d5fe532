//! The starts of a peer. Each start of a node draws a number, which its answers to log entries name.
//!
//! A disk can go back: a machine is restored, or a disk loses the last writes in a power cut. Then a peer
//! that starts again lacks entries that it acknowledged, and the leader sends them again. An
//! acknowledgement from before the start may still be on its way. It must not count, or entries would be
//! committed that too few disks have.
//!
//! An earlier start counts again once it alone answers: a machine was restored with its memory.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use tonic::metadata::{MetadataMap, MetadataValue};

/// The number of the answering node's start, in the header of an answer. Earlier releases do not send it.
const START: &str = "quorumcall-start";
/// The starts of a peer that are remembered. Connections to a process do not outlive it for long.
const STARTS_MAX: usize = 16;

/// The probes in a row that an earlier start answers, and the last one nothing meanwhile, after which it is the last one.
const PROBES_ALONE: u32 = 3;

/// The pause before the first answers of a peer that has started again.
const PAUSE: Duration = Duration::from_millis(50);

/// Names this node's start in an answer.
pub fn name_start(start: u64, answer: &mut MetadataMap) {
    answer.insert(START, MetadataValue::from(start));
}

/// The start that an answer names.
pub(super) fn start_in(answer: &MetadataMap) -> Option<u64> {
    answer.get(START)?.to_str().ok()?.parse().ok()
}

/// The starts of one peer. Clones share them.
#[derive(Clone, Debug, Default)]
pub(super) struct Starts(Arc<Mutex<Known>>);

#[derive(Debug, Default)]
struct Known {
    /// The last one is at the end.
    starts: VecDeque<u64>,
    /// Probes that earlier starts have answered since the last one has answered anything.
    probes: u32,
}

/// The start of a peer that answers a call. None: the peer does not tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Answering(Option<u64>);

impl Starts {
    /// Notes which start answers.
    pub(super) async fn note<RT: AsyncRuntime>(&self, answer: &MetadataMap) -> Answering {
        let start = start_in(answer);
        if start.is_some_and(|start| self.is_another(start)) {
            // An answer from before may have been taken for a good one at this moment. It must reach Raft
            // before the first new one.
            RT::sleep(PAUSE).await;
        }
        Answering(start)
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Remembers a start. Returns whether the peer was known by another one.
    fn is_another(&self, start: u64) -> bool {
        let starts = &mut self.known().starts;
        if starts.contains(&start) {
            return false;
        }
        starts.push_back(start);
        if starts.len() > STARTS_MAX {
            starts.pop_front();
        }
        starts.len() > 1
    }

    /// Whether the peer has not started again since.
    pub(super) fn is_last(&self, Answering(start): Answering) -> bool {
        let mut known = self.known();
        let is_last = start.is_none_or(|start| known.starts.back() == Some(&start));
        if is_last {
            known.probes = 0;
        }
        is_last
    }

    /// Notes which start has answered a probe.
    pub(super) fn probed(&self, start: Option<u64>) {
        if self.is_last(Answering(start)) {
            return;
        }
        let Known { starts, probes } = &mut *self.known();
        let Some(earlier) = starts.iter().position(|known| Some(*known) == start) else { return };
        *probes += 1;
        if *probes >= PROBES_ALONE {
            starts.make_contiguous()[earlier..].rotate_left(1);
            *probes = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    async fn note(starts: &Starts, start: Option<u64>) -> Answering {
        let mut answer = MetadataMap::new();
        if let Some(start) = start {
            name_start(start, &mut answer);
        }
        starts.note::<TokioRuntime>(&answer).await
    }

    #[tokio::test(start_paused = true)]
    async fn answers_from_before_a_start_do_not_count() {
        let starts = Starts::default();
        let first = note(&starts, Some(7)).await;
        assert!(starts.is_last(first));
        let second = note(&starts, Some(u64::MAX)).await;
        assert!(starts.is_last(second) && !starts.is_last(first));
        let late = note(&starts, Some(7)).await;
        assert!(!starts.is_last(late) && starts.is_last(second), "the first does not return");
    }

    #[tokio::test(start_paused = true)]
    async fn a_start_that_is_restored_with_its_memory_counts_again_once_it_alone_answers() {
        let starts = Starts::default();
        let (first, second) = (note(&starts, Some(1)).await, note(&starts, Some(2)).await);
        for _ in 0..2 * PROBES_ALONE {
            starts.probed(Some(1));
            assert!(starts.is_last(second) && !starts.is_last(first), "both run");
        }
        (0..PROBES_ALONE).for_each(|_| starts.probed(Some(1)));
        assert!(starts.is_last(first) && !starts.is_last(second));
    }

    #[tokio::test(start_paused = true)]
    async fn who_names_no_start_is_believed() {
        let starts = Starts::default();
        let silent = note(&starts, None).await;
        assert!(starts.is_last(silent));
        note(&starts, Some(1)).await;
        assert!(starts.is_last(silent), "it was updated");
    }
}

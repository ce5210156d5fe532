//! History hash, which must be identical across runs of the same seed.

use std::collections::BTreeMap;
use std::fmt::{self, Write};
use std::sync::Arc;

use acd::codec;
use xxhash_rust::xxh3::Xxh3;

use super::{History, ReplicaAction, WatchMessage};

/// A hasher that accepts formatted text.
#[derive(Default)]
struct HistoryHasher {
    state: Xxh3,
    /// Cached hashes of values shared by replicas or watches, keyed by address, so that each is
    /// hashed only once.
    shared: BTreeMap<usize, u128>,
}

impl Write for HistoryHasher {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.state.update(text.as_bytes());
        Ok(())
    }
}

impl HistoryHasher {
    /// Hashes an item's `Debug` output and a separator. The output is deterministic: it contains no
    /// addresses, and maps are ordered by key.
    fn write_item(&mut self, item: &dyn fmt::Debug) {
        // Writing to a hasher cannot fail.
        let _ = write!(self, "{item:?}\0");
    }

    fn write_submission(&mut self, submission: &acd::command::Submission) {
        // Hash the encoded form, because `Debug` omits attributes.
        let bytes = codec::encode_submission(submission);
        self.state.update(&(bytes.len() as u64).to_le_bytes());
        self.state.update(&bytes);
    }

    /// Hashes a shared value, reusing the cached hash if there is one.
    fn write_shared<T>(&mut self, value: &Arc<T>, write: impl FnOnce(&mut Self, &T)) {
        let hash = self.shared.entry(Arc::as_ptr(value) as usize).or_insert_with(|| {
            let mut own = Self::default();
            write(&mut own, value);
            own.state.digest128()
        });
        self.state.update(&hash.to_le_bytes());
    }
}

pub(super) fn of(history: &History) -> u128 {
    let History {
        start_time,
        operations,
        runs,
        watches,
        leaderless,
        slow_disks,
        written_at,
        members,
        final_state,
    } = history;
    let mut out = HistoryHasher::default();
    out.write_item(&(start_time, operations.len(), runs.len(), watches.len()));
    out.write_item(&(leaderless, slow_disks, written_at));
    for operation in operations {
        let super::Operation { client, node, invoked, returned, submission, outcome } = operation;
        out.write_item(&(client, node, invoked, returned, outcome));
        out.write_submission(submission);
    }
    for super::ReplicaRun { node, run, started, actions } in runs {
        out.write_item(&(node, run, started, actions.len()));
        for action in actions {
            match action {
                ReplicaAction::Restored { .. } => out.write_item(action),
                ReplicaAction::Applied(entry) => out.write_shared(entry, |out, entry| {
                    out.write_item(&(
                        entry.index,
                        entry.stamp,
                        entry.submissions.len(),
                        entry.hash,
                    ));
                    entry.submissions.iter().for_each(|s| out.write_submission(s));
                    out.write_item(&(&entry.results, &entry.events));
                }),
            }
        }
    }
    for (name, all) in watches {
        out.write_item(&(name, all.len()));
        for (at, message) in all {
            match message {
                WatchMessage::Entry { token, events } => {
                    out.write_item(&(at, token));
                    out.write_shared(events, |out, events| out.write_item(events));
                }
                other => out.write_item(&(at, other)),
            }
        }
    }
    if let Some(members) = members {
        out.write_item(members);
    }
    out.write_item(final_state);
    out.state.digest128()
}

//! History hash, which must be identical across runs of the same seed.

use std::collections::BTreeMap;
use std::fmt::{self, Write};
use std::sync::Arc;

use acd::codec;
use xxhash_rust::xxh3::Xxh3;

use super::{History, ReplicaAct, Told};

/// A hasher that accepts formatted text.
#[derive(Default)]
struct Hasher {
    state: Xxh3,
    /// Cached hashes of values shared by replicas or watches, keyed by address, so that each is
    /// hashed only once.
    shared: BTreeMap<usize, u128>,
}

impl Write for Hasher {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.state.update(text.as_bytes());
        Ok(())
    }
}

impl Hasher {
    /// Hashes an item's `Debug` output and a separator. The output is deterministic: it contains no
    /// addresses, and maps are ordered by key.
    fn item(&mut self, what: &dyn fmt::Debug) {
        // Writing to a hasher cannot fail.
        let _ = write!(self, "{what:?}\0");
    }

    fn submission(&mut self, submission: &acd::command::Submission) {
        // Hash the encoded form, because `Debug` omits attributes.
        let bytes = codec::encode_submission(submission);
        self.state.update(&(bytes.len() as u64).to_le_bytes());
        self.state.update(&bytes);
    }

    /// Hashes a shared value, reusing the cached hash if there is one.
    fn once<T>(&mut self, what: &Arc<T>, write: impl FnOnce(&mut Self, &T)) {
        let hash = self.shared.entry(Arc::as_ptr(what) as usize).or_insert_with(|| {
            let mut own = Self::default();
            write(&mut own, what);
            own.state.digest128()
        });
        self.state.update(&hash.to_le_bytes());
    }
}

pub(super) fn of(history: &History) -> u128 {
    let History {
        began,
        operations,
        runs,
        watches,
        leaderless,
        slow_disks,
        written_at,
        members,
        ending,
    } = history;
    let mut out = Hasher::default();
    out.item(&(began, operations.len(), runs.len(), watches.len()));
    out.item(&(leaderless, slow_disks, written_at));
    for operation in operations {
        let super::Operation { client, node, called, returned, submission, outcome } = operation;
        out.item(&(client, node, called, returned, outcome));
        out.submission(submission);
    }
    for super::Run { node, run, started, acts } in runs {
        out.item(&(node, run, started, acts.len()));
        for act in acts {
            match act {
                ReplicaAct::Restored { .. } => out.item(act),
                ReplicaAct::Applied(entry) => out.once(entry, |out, entry| {
                    out.item(&(entry.index, entry.stamp, entry.submissions.len(), entry.hash));
                    entry.submissions.iter().for_each(|s| out.submission(s));
                    out.item(&(&entry.answers, &entry.events));
                }),
            }
        }
    }
    for (name, all) in watches {
        out.item(&(name, all.len()));
        for (at, told) in all {
            match told {
                Told::Entry { token, events } => {
                    out.item(&(at, token));
                    out.once(events, |out, events| out.item(events));
                }
                other => out.item(&(at, other)),
            }
        }
    }
    if let Some(members) = members {
        out.item(members);
    }
    out.item(ending);
    out.state.digest128()
}

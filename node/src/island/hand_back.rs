//! Hands back what islands have, part after part, the oldest island first.
//!
//! The state of the cluster says which part is the next one, so nothing has to be remembered. A part is made again from the
//! records of the island, of which this process knows where the last parts begin.
//!
//! Cost: a part has 8 KiB, about a dozen calls. So 5,000 calls take some 360 parts, which go at a [pace](super::pace) of 3 s, or 8 s
//! if the cities are far apart.

use std::ops::ControlFlow;
use std::pin::pin;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use acd::command::{ClusterCommand, Submission};
use acd::island::HandBack;
use openraft_rt::AsyncRuntime;

use super::pace::one_after_another;
use super::{Islands, Kept};
use crate::identity::node_principal;
use crate::node::Node;
use crate::replica::State;
use crate::storage::records::{LoggedRecord, RecordStore};
use crate::submit::Answer;

/// Parts that are made together: 1 MiB.
const PARTS_AT_ONCE: usize = 128;
/// The pause between two looks whether there is something to hand back.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// The pause while an island serves that has too little for a part. An operator may take days to return its city, and each look
/// reads the last file of its records. Its end is told.
const GATHERS_FOR: Duration = Duration::from_secs(10);
/// The pause after a refusal, which only people or another program can change.
const REFUSED_AGAIN_AFTER: Duration = Duration::from_secs(60);
/// The longest time for all nodes to tell the new leader which streams have ended.
const SETTLES_WITHIN: Duration = Duration::from_secs(10);
/// The time for this node to apply what the leader has committed.
const APPLIED_WITHIN: Duration = Duration::from_secs(1);

/// The first record of a part: its entry, and its place there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Place {
    part: u32,
    at: (u64, u32),
}

/// Where the last parts begin, by number.
#[derive(Default)]
pub(super) struct Places(Vec<Place>);

impl Places {
    /// The last known place that is not behind a part.
    fn up_to(&self, part: u32) -> Place {
        let known = self.0.iter().rev().find(|place| place.part <= part);
        known.copied().unwrap_or_default()
    }
}

impl<RT: AsyncRuntime> Kept<RT> {
    /// Whether the cluster still knows streams of its front ends, from before the line was cut. It goes on by itself with the calls
    /// of front ends that it hears.
    fn are_front_ends_expected(&self, node: &Node<RT>) -> bool {
        let known = {
            let view = self.node.state().view();
            view.centre().island().map(|own| own.island.front_ends.clone()).unwrap_or_default()
        };
        let view = node.state().view();
        known.iter().any(|front_end| !view.centre().streams_of(front_end).is_empty())
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Hands back the islands of this node for as long as it is polled.
    pub(super) async fn hand_back(&self, node: &Node<RT>) {
        loop {
            let all = self.all();
            if let Some(last) = all.last() {
                self.end_left(node, last).await;
            }
            let pause = match all.into_iter().next() {
                Some(oldest) => self.give(node, &oldest).await,
                None => LOOK_EVERY,
            };
            let due = pin!(self.shared.due.notified());
            RT::select2(due, pin!(RT::sleep(pause))).await;
        }
    }

    /// Hands back the next parts of an island. Returns the pause before there may be more.
    async fn give(&self, node: &Node<RT>, kept: &Arc<Kept<RT>>) -> Duration {
        let given = {
            let view = node.state().view();
            view.centre().given_back_by(kept.epoch).map(|given| (given.next, given.whole))
        };
        let next = match given {
            Some((_, true)) => {
                self.forget(kept).await;
                return Duration::ZERO;
            }
            Some((next, false)) => next,
            None => 0,
        };
        let Some(lasts) = self.shared.majority.lasts() else { return LOOK_EVERY };
        if given.is_none() && lasts < SETTLES_WITHIN && kept.are_front_ends_expected(node) {
            return LOOK_EVERY;
        }
        let from = kept.places.lock().unwrap_or_else(PoisonError::into_inner).up_to(next);
        let (state, records) = (kept.node.state().clone(), kept.node.records().clone());
        let made = RT::spawn_blocking(move || next_parts(&state, &records, from)).await;
        // An error means that the node ends.
        let Ok((mut parts, places)) = made else { return LOOK_EVERY };
        // After a restart, the records are read again from the first on.
        let comes_closer = places.up_to(next) != from;
        *kept.places.lock().unwrap_or_else(PoisonError::into_inner) = places;
        // The first ones may only have been made to get to the next.
        parts.retain(|made| !matches!(made, ClusterCommand::Adopt { part, .. } if *part < next));
        let last = match one_after_another::<RT, _, _, _, _>(parts, |part| send(node, part)).await {
            Ok(last) => last,
            Err(pause) => return pause,
        };
        let Some(index) = last else {
            return match kept.over() {
                _ if comes_closer => Duration::ZERO,
                Some(_) => LOOK_EVERY,
                // Its city may do without it, and must not find it then.
                None if !kept.node.state().view().centre().has_front_ends_at_work() => LOOK_EVERY,
                None => GATHERS_FOR,
            };
        };
        // If that takes longer, the last parts are sent again, which changes nothing.
        let _ = RT::timeout(APPLIED_WITHIN, node.state().wait_applied(index)).await;
        Duration::ZERO
    }

    /// Forgets an island, as the cluster has all of it.
    async fn forget(&self, kept: &Arc<Kept<RT>>) {
        self.stop(kept).await;
        self.kept().retain(|known| known.epoch != kept.epoch);
        let epoch = format!("{:016x}", kept.epoch);
        tracing::info!(epoch, "the cluster has all that this city did by itself");
        self.delete(kept.epoch).await;
    }

    /// Deletes the folder of an island whose node has stopped.
    pub(super) async fn delete(&self, epoch: u64) {
        if let Err(error) = self.shared.land.clone().delete(epoch).await {
            let epoch = format!("{epoch:016x}");
            tracing::warn!(epoch, %error, "the folder of this island stays until the next start");
        }
    }
}

/// Sends a part to the cluster. Returns the index of its entry.
///
/// # Errors
///
/// The pause before it can be tried again.
async fn send<RT: AsyncRuntime>(node: &Node<RT>, part: ClusterCommand) -> Result<u64, Duration> {
    let by = node_principal(acd::ids::NodeId(node.number()));
    match node.call(&Submission::new(by, part.into())).await {
        Answer::Committed { index, .. } => Ok(index),
        Answer::Refused { code, message, .. } if code != "part-missing" => {
            tracing::error!(code, message, "the cluster does not take back what an island has");
            Err(REFUSED_AGAIN_AFTER)
        }
        // The state tells which part is the next one.
        Answer::Refused { .. } | Answer::Unavailable { .. } | Answer::Unknown { .. } => {
            Err(LOOK_EVERY)
        }
    }
}

/// The next parts of an island from a place on, and where they and the one behind them begin. If the island is over, the last
/// ones have what goes on. Blocks.
fn next_parts(island: &State, records: &RecordStore, from: Place) -> (Vec<ClusterCommand>, Places) {
    let (mut parts, mut places) = (Vec::new(), vec![from]);
    let centre = island.view().centre().clone();
    // Taken after the state: if that is over, these are all.
    let recent = island.recent_records();
    let Some(mut making) = HandBack::from_part(&centre, from.part) else {
        return (parts, Places(places));
    };
    let read = each_from(records, &recent, from.at, |logged| {
        if let Some(part) = making.add(&logged.record) {
            parts.push(part);
            let part = from.part.saturating_add(parts.len() as u32);
            places.push(Place { part, at: (logged.index, logged.ordinal) });
        }
        match parts.len() < PARTS_AT_ONCE {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    });
    if read.is_continue() {
        parts.extend(making.rest());
    }
    (parts, Places(places))
}

/// Passes the records of an island to `see` in the order of its log, until it breaks. `recent`: the last ones, taken before the
/// disk is read.
fn each_from(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    from: (u64, u32),
    mut see: impl FnMut(&LoggedRecord) -> ControlFlow<()>,
) -> ControlFlow<()> {
    let mut next = from;
    let mut each = |logged: &LoggedRecord| {
        let LoggedRecord { index, ordinal, .. } = *logged;
        if (index, ordinal) < next {
            return ControlFlow::Continue(());
        }
        next = (index, ordinal + 1);
        see(logged)
    };
    let (first, _) = from;
    for segment in records.segments().into_iter().filter(|segment| segment.to >= first) {
        match records.records(segment.from..=segment.to) {
            Ok(found) => found.iter().try_for_each(&mut each)?,
            // The others must not wait for it for ever.
            Err(error) => tracing::error!(%error, "records of an island are lost"),
        }
    }
    recent.iter().try_for_each(|logged| each(logged))
}

#[cfg(test)]
mod tests {
    use acd::record::Record;
    use acd::time::LogTime;

    use super::*;
    use crate::seams::RealDisk;
    use crate::storage::records::MemoryIndex;
    use crate::storage::records::tests::contact;

    #[test]
    fn each_record_is_read_once_wherever_it_is() {
        let logged = |index| {
            let record = Record::Contact(Box::new(contact(index)));
            LoggedRecord { index, ordinal: 0, stamp: LogTime(index), record }
        };
        let all: Vec<_> = (11..=20).map(logged).collect();
        for on_disk in 0..=all.len() {
            let folder = tempfile::tempdir().unwrap();
            let disk = Arc::new(RealDisk::new(folder.path()));
            let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
            if on_disk > 0 {
                store.write_next(11..=10 + on_disk as u64, &all[..on_disk]).unwrap();
            }
            // Some are on the disk and in memory.
            let recent = all[on_disk.saturating_sub(2)..].iter().cloned().map(Arc::new);
            let recent: Vec<_> = recent.collect();
            for from in [0, 11, 15, 21] {
                let mut seen = Vec::new();
                let read = each_from(&store, &recent, (from, 0), |logged| {
                    seen.push(logged.index);
                    ControlFlow::Continue(())
                });
                assert!(read.is_continue());
                let expected: Vec<_> = (from.max(11)..=20).collect();
                assert_eq!(seen, expected, "{on_disk} on the disk, from {from}");
            }
        }
    }

    #[test]
    fn a_part_is_made_from_the_last_place_that_is_not_behind_it() {
        let place = |part| Place { part, at: (u64::from(part) * 10, 0) };
        assert_eq!(Places::default().up_to(7), Place::default());
        let places = Places(vec![place(3), place(4), place(5)]);
        assert_eq!([2, 3, 4, 9].map(|part| places.up_to(part).part), [0, 3, 4, 5]);
    }
}

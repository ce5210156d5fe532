//! What a holder lists for its peers' replication: changes, digests and the parts of a period.

use std::ops::RangeInclusive;
use std::sync::Arc;

use openraft_rt::AsyncRuntime;
use proto::peer::v1::part_changes::Change;
use proto::peer::v1::part_digests::Period;
use proto::peer::v1::{
    ChangeCursor, ListDigestsRequest, ListPartsRequest, PartChanges, PartDigests,
};
use storage::recordings::{HOUR_MS, HOURS_PER_DAY, PartKey, PartTotals, RecordingStore};
use tonic::Status;

use super::holder::Holder;

/// A shorter page is the last.
pub(super) const CHANGES_PER_PAGE: usize = 500;
/// Separates the feeds of the store's generations. The numbers in between denote listings.
const GENERATION_SHIFT: u32 = 40;

fn change(key: &PartKey, has_transcript: bool) -> Change {
    Change { contact: key.contact.to_string(), started_ms: key.started_ms, has_transcript }
}

/// Returns the digests of all days, or of the hours of `day`.
pub(super) fn digests(store: &RecordingStore, day: Option<u64>) -> Vec<Period> {
    let period_of = |hour: u64| if day.is_some() { hour } else { hour / HOURS_PER_DAY };
    let mut hours = Vec::from_iter(store.hour_totals());
    hours.retain(|(hour, _)| day.is_none_or(|day| day == hour / HOURS_PER_DAY));
    let periods =
        hours.chunk_by(|one, other| period_of(one.0) == period_of(other.0)).map(|hours| {
            let PartTotals { parts, damaged, digest, .. } = hours.iter().map(|(_, it)| *it).sum();
            Period { number: period_of(hours[0].0), parts: parts - damaged, digest }
        });
    periods.filter(|period| period.parts > 0).collect()
}

/// Returns the periods of a peer whose digests differ from the `own` ones, each with the number of
/// parts that the peer has in excess.
pub(super) fn differing_periods(own: &[Period], theirs: &[Period]) -> Vec<(u64, u64)> {
    let differing = theirs.iter().filter_map(|period| {
        let at = own.binary_search_by_key(&period.number, |own| own.number);
        let own = at.ok().map(|at| &own[at]);
        let excess = period.parts.saturating_sub(own.map_or(0, |own| own.parts));
        (own != Some(period)).then_some((period.number, excess))
    });
    differing.collect()
}

/// Returns the first page of the intact parts that started in `period_ms`. Blocks.
fn list_period(store: &RecordingStore, period_ms: &RangeInclusive<u64>) -> Vec<Change> {
    let hours = period_ms.start() / HOUR_MS..=period_ms.end() / HOUR_MS;
    let hours = store.hours().into_iter().filter(|hour| hours.contains(hour));
    let parts = hours.flat_map(|hour| store.entries(hour));
    let mut page = Vec::<Change>::new();
    for part in parts.filter(|part| !part.is_damaged && period_ms.contains(&part.key.started_ms)) {
        // The next page begins at a time, so it cannot continue among parts with the same start.
        if page.get(CHANGES_PER_PAGE - 1).is_some_and(|last| last.started_ms < part.key.started_ms)
        {
            break;
        }
        page.push(change(&part.key, part.has_transcript));
    }
    page
}

fn cursor_at(feed: u64, sequence: u64) -> ChangeCursor {
    ChangeCursor { feed, sequence, compares_digests: false }
}

/// Returns the changes after `cursor`, or `None` if the caller needs a [full list](list_all).
fn list_recent(store: &RecordingStore, feed: u64, cursor: ChangeCursor) -> Option<PartChanges> {
    let changes = store.changes_after(cursor.sequence, CHANGES_PER_PAGE);
    let Some(changes) = changes.filter(|_| cursor.feed == feed) else {
        let next = Some(cursor_at(feed, store.last_sequence()));
        let skipped = PartChanges { changes: Vec::new(), next, needs_comparison: true };
        return cursor.compares_digests.then_some(skipped);
    };
    let next = Some(cursor_at(feed, changes.last().map_or(cursor.sequence, |last| last.sequence)));
    let intact = changes.iter().filter(|it| !it.is_damaged);
    let changes = intact.map(|it| change(&it.key, it.has_transcript)).collect();
    Some(PartChanges { changes, next, needs_comparison: false })
}

/// Returns a page of all parts, for a peer that runs release 0.1.5. Blocks.
///
/// Until the last page, the cursor's `sequence` is the earliest start of the next page, and its
/// `feed` exceeds `feed` by one more than the sequence number at which the listing began.
fn list_all(store: &RecordingStore, feed: u64, cursor: ChangeCursor) -> PartChanges {
    let latest = store.last_sequence();
    let (began, from_ms) = match cursor.feed.wrapping_sub(feed).wrapping_sub(1) {
        began if began <= latest => (began, cursor.sequence),
        _ => (latest, 0),
    };
    let changes = list_period(store, &(from_ms..=u64::MAX));
    let next = match changes.get(CHANGES_PER_PAGE - 1) {
        Some(last) => cursor_at(feed.wrapping_add(began + 1), last.started_ms.saturating_add(1)),
        None => cursor_at(feed, began),
    };
    PartChanges { changes, next: Some(next), needs_comparison: false }
}

impl<RT: AsyncRuntime> Holder<RT> {
    pub async fn list_changes(
        self: &Arc<Self>,
        cursor: ChangeCursor,
    ) -> Result<PartChanges, Status> {
        let store = self.opened_store()?;
        let feed = self.feed.wrapping_add(store.generation() << GENERATION_SHIFT);
        match list_recent(store, feed, cursor) {
            Some(page) => Ok(page),
            None => self.with_store(move |_, store, _| Ok(list_all(store, feed, cursor))).await,
        }
    }

    pub async fn list_digests(&self, request: ListDigestsRequest) -> Result<PartDigests, Status> {
        Ok(PartDigests { periods: digests(self.opened_store()?, request.day) })
    }

    pub async fn list_parts(
        self: &Arc<Self>,
        ListPartsRequest { from_ms, to_ms }: ListPartsRequest,
    ) -> Result<PartChanges, Status> {
        let changes =
            self.with_store(move |_, store, _| Ok(list_period(store, &(from_ms..=to_ms))));
        Ok(PartChanges { changes: changes.await?, ..PartChanges::default() })
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::RecordingPart;

    use super::*;

    fn insert(store: &RecordingStore, number: u64, started_ms: u64) {
        let (contact, queue, reference) = (format!("c-{number}"), "q".into(), "kyiv:1".into());
        let part = RecordingPart { contact, started_ms, queue, reference, ..Default::default() };
        store.insert(part, store.create_audio().unwrap(), None).unwrap();
    }

    #[test]
    fn peer_without_digests_receives_all_parts_and_then_the_changes() {
        const FEED: u64 = u64::MAX - 5;
        let dir = tempfile::tempdir().unwrap();
        let store = RecordingStore::open(dir.path()).unwrap();
        // Three parts share each start, also at the end of the first page.
        (0..510).for_each(|number| insert(&store, number, 1 + number / 3 * (HOUR_MS / 100)));
        let mut cursor = ChangeCursor { feed: 9_999, ..ChangeCursor::default() };
        let comparing =
            list_recent(&store, FEED, ChangeCursor { compares_digests: true, ..cursor });
        assert!(comparing.is_some_and(|page| page.needs_comparison && page.changes.is_empty()));

        let mut poll = || {
            let page = list_recent(&store, FEED, cursor);
            let page = page.unwrap_or_else(|| list_all(&store, FEED, cursor));
            cursor = page.next.unwrap();
            page.changes.len()
        };
        assert_eq!(poll(), 501);
        insert(&store, 510, 0);
        assert_eq!([poll(), poll(), poll()], [9, 1, 0]);

        let [days, hours] = [None, Some(0)].map(|day| digests(&store, day));
        assert_eq!((days.len(), days[0].parts, hours.len(), hours[0].parts), (1, 511, 2, 301));
    }

    #[test]
    fn only_the_peers_differing_periods_are_listed() {
        let periods = |all: [(u64, u64, u64); 4]| {
            all.map(|(number, parts, digest)| Period { number, parts, digest })
        };
        let own = periods([(1, 5, 11), (2, 5, 22), (3, 9, 33), (4, 5, 44)]);
        let theirs = periods([(1, 5, 11), (2, 5, 20), (3, 5, 30), (5, 7, 55)]);
        assert_eq!(differing_periods(&own, &theirs), [(2, 0), (3, 0), (5, 7)]);
    }
}

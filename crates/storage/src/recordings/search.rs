//! Searches one holder's transcripts.

use std::io::{self, ErrorKind};
use std::ops::Range;

use proto::api::v1::TranscriptHit;
use proto::stored::v1::Speaker;

use super::word_filter::filter_keys;
use super::{HOUR_MS, PartEntry, PartKey, Phrase, RecordingStore};

const SEGMENTS_PER_HIT_MAX: usize = 3;
/// The number of its first hour's transcripts that a page reads even if it is overdue, so that
/// paging progresses.
const READS_MIN: usize = 100;

/// One page of a transcript search.
pub struct TranscriptQuery {
    pub phrase: Phrase,
    pub speaker: Speaker,
    /// The start times of the parts to search.
    pub period_ms: Range<u64>,
    /// The [`next`](SearchPage::next) of the previous page.
    pub before: Option<PartKey>,
    /// The maximum number of hits; at least 1.
    pub limit: usize,
}

/// The result of a [`TranscriptQuery`].
pub struct SearchPage {
    /// Newest first.
    pub hits: Vec<TranscriptHit>,
    /// The oldest part that the page covers, if older ones remain to be searched.
    pub next: Option<PartKey>,
}

impl RecordingStore {
    /// Searches the parts for which `is_wanted` holds. The page ends early once `is_overdue` does.
    pub fn search(
        &self,
        query: &TranscriptQuery,
        is_wanted: impl Fn(&PartEntry) -> bool,
        is_overdue: impl Fn() -> bool,
    ) -> io::Result<SearchPage> {
        let keys = filter_keys(&query.phrase.0);
        let before_ms = query.before.as_ref().map_or(u64::MAX, |key| key.started_ms);
        let hours = query.period_ms.start / HOUR_MS..=query.period_ms.end.min(before_ms) / HOUR_MS;
        let (mut hits, mut next, mut reads) = (Vec::new(), None, 0);
        for hour in self.hours().into_iter().rev().filter(|hour| hours.contains(hour)) {
            if next.is_some() && is_overdue() {
                return Ok(SearchPage { hits, next });
            }
            if !self.groups(hour).iter().any(|group| group.has_transcript) {
                continue;
            }
            let (mut entries, filters) = (self.entries(hour), self.word_filters(hour));
            entries.retain(|entry| {
                query.period_ms.contains(&entry.key.started_ms)
                    && query.before.as_ref().is_none_or(|before| entry.key < *before)
            });
            for entry in entries.iter().rev().filter(|entry| entry.has_transcript) {
                let filter = filters.get(&entry.key.name());
                if filter.is_none_or(|filter| filter.may_contain(&keys)) && is_wanted(entry) {
                    let hit = self.find_in(&entry.key, query)?;
                    let is_full = hit.is_some() && hits.len() == query.limit;
                    if is_full || (reads >= READS_MIN && is_overdue()) {
                        return Ok(SearchPage { hits, next });
                    }
                    hits.extend(hit);
                    reads += 1;
                }
                next = Some(entry.key.clone());
            }
        }
        Ok(SearchPage { hits, next: None })
    }

    fn find_in(&self, key: &PartKey, query: &TranscriptQuery) -> io::Result<Option<TranscriptHit>> {
        let metadata = match self.metadata(key) {
            // The part was just deleted, or is damaged here and found on other holders.
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::InvalidData) => {
                return Ok(None);
            }
            metadata => metadata?,
        };
        let transcript = metadata.transcript.unwrap_or_default();
        let found = query.phrase.find(&transcript, query.speaker).into_iter();
        let segments: Vec<_> =
            found.take(SEGMENTS_PER_HIT_MAX).map(|at| transcript.segments[at].clone()).collect();
        Ok((!segments.is_empty()).then_some(TranscriptHit { part: metadata.part, segments }))
    }
}

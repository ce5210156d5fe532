//! Searches one holder's transcripts.

use std::io::{self, ErrorKind};
use std::ops::Range;

use proto::api::v1::TranscriptHit;
use proto::stored::v1::Speaker;

use super::word_filter::filter_keys;
use super::{PartEntry, PartKey, Phrase, RecordingStore};

const SEGMENTS_PER_HIT_MAX: usize = 3;
/// The number of transcripts that a page reads even if it is overdue, so that paging progresses.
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
        let candidates = self
            .scan(query.before.clone())
            .skip_while(|entry| entry.key.started_ms >= query.period_ms.end)
            .take_while(|entry| entry.key.started_ms >= query.period_ms.start)
            .filter(|entry| entry.words.as_ref().is_some_and(|words| words.may_contain(&keys)))
            .filter(|entry| is_wanted(entry));
        let (mut hits, mut next) = (Vec::new(), None);
        for (reads, entry) in candidates.enumerate() {
            let hit = self.find_in(&entry.key, query)?;
            if (hit.is_some() && hits.len() == query.limit) || (reads >= READS_MIN && is_overdue())
            {
                return Ok(SearchPage { hits, next });
            }
            hits.extend(hit);
            next = Some(entry.key.clone());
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

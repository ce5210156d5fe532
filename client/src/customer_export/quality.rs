//! The call transcripts and review comments of a customer export.

use std::ops::Range;

use acd::time::Millis;
use proto::api::v1 as api;
use proto::api::v1::TranscriptState;
use schemars::JsonSchema;
use serde::Serialize;
use tonic::Code;

use super::{CustomerExport, ExportGap, Source};
use crate::ClientError;
use crate::transcript::{ReviewComment, Transcript};

/// The tolerated difference between the cluster's clock and the clock that dates a recording.
const CLOCK_SKEW_MAX: Millis = Millis::minutes(10);

/// A comment in a review of one of the customer's contacts.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct ExportedComment {
    /// ID of the reviewed contact.
    pub contact: String,
    /// ID of the review.
    pub review: u64,
    /// The comment.
    #[serde(flatten)]
    pub comment: ReviewComment,
}

/// One of the customer's contacts.
struct ContactPeriod {
    id: String,
    /// Excludes the data of other customers' contacts with the same id.
    period_ms: Range<u64>,
    /// Whether the contact is known to have a recording, or `None` if it has none.
    is_recorded: Option<bool>,
}

impl CustomerExport {
    pub(super) async fn add_quality(&mut self, source: Source<'_>) -> Result<(), ClientError> {
        for contact in self.contact_periods() {
            if contact.is_recorded.is_some() {
                self.add_transcripts(source, &contact).await?;
            }
            self.add_comments(source, &contact).await?;
        }
        self.add_remaining_transcripts(source).await
    }

    fn contact_periods(&self) -> Vec<ContactPeriod> {
        let period = |id: &str, start: u64, end: u64, is_recorded| ContactPeriod {
            id: id.to_owned(),
            period_ms: start.saturating_sub(CLOCK_SKEW_MAX.0)..end.saturating_add(CLOCK_SKEW_MAX.0),
            is_recorded,
        };
        let closed = self.own.contacts.iter().map(|it| {
            let is_recorded = it.is_recorded().then_some(true);
            period(&it.contact, it.record.arrived_ms, it.record.closed_ms, is_recorded)
        });
        // A live call can have finished parts, and reviews of those parts.
        let calls = self.own.live.iter();
        let calls = calls.filter(|it| matches!(&*it.channel.0, "voice" | "callback" | "outgoing"));
        closed.chain(calls.map(|it| period(&it.id, it.arrived_ms, u64::MAX, Some(false)))).collect()
    }

    async fn add_transcripts(
        &mut self,
        source: Source<'_>,
        call: &ContactPeriod,
    ) -> Result<(), ClientError> {
        let list = match source.query(api::ListRecordingsRequest { contact: call.id.clone() }).await
        {
            // The only rejection is `needs-upgrade`, from a node without a recording store.
            Err(ClientError::Refused { .. }) => return Ok(()),
            Err(ClientError::NotPermitted { .. }) => {
                self.omitted_transcripts.push(call.id.clone());
                return Ok(());
            }
            list => list?,
        };
        self.add_gap_if(!list.unreachable_sites.is_empty(), ExportGap::Records);
        let before = self.call_transcripts.len();
        for listed in list.parts {
            let state = listed.transcript();
            let Some(part) = listed.part.filter(|it| call.period_ms.contains(&it.started_ms))
            else {
                continue;
            };
            // Every copy is quarantined.
            self.add_gap_if(listed.sites.is_empty(), ExportGap::Records);
            let (contact, started_ms) = (part.contact.clone(), part.started_ms);
            let request = api::GetRecordingTranscriptRequest { contact, started_ms };
            let segments = match state {
                TranscriptState::Ready => source.query(request).await?.segments,
                _ => Vec::new(),
            };
            self.call_transcripts.push(Transcript::new(part.into(), state, segments));
        }
        // Nodes do not reveal whether a recording is hidden or absent.
        if call.is_recorded == Some(true) && self.call_transcripts.len() == before {
            self.omitted_transcripts.push(call.id.clone());
        }
        Ok(())
    }

    /// Adds the transcripts of the recordings whose contacts have no record, and detects the
    /// recordings that are hidden from the caller.
    async fn add_remaining_transcripts(&mut self, source: Source<'_>) -> Result<(), ClientError> {
        let request = api::FindRecordingsRequest { customer: source.customer.to_owned() };
        let found = match source.query(request).await {
            // The only rejection is `needs-upgrade`: no part has been attributed yet.
            Err(ClientError::Refused { .. }) => return Ok(()),
            found => found?,
        };
        self.add_gap_if(found.incomplete, ExportGap::Records);
        for part in found.parts {
            let (id, started_ms) = (part.contact, part.started_ms);
            if !self.has_transcript(&id, started_ms) && !self.omitted_transcripts.contains(&id) {
                let period_ms = started_ms..started_ms + 1;
                let call = ContactPeriod { id: id.clone(), period_ms, is_recorded: Some(true) };
                self.add_transcripts(source, &call).await?;
            }
            self.add_gap_if(!self.has_transcript(&id, started_ms), ExportGap::Transcripts);
        }
        Ok(())
    }

    fn has_transcript(&self, contact: &str, started_ms: u64) -> bool {
        let mut parts = self.call_transcripts.iter().map(|it| &it.part);
        parts.any(|part| part.contact == contact && part.started_ms == started_ms)
    }

    async fn add_comments(
        &mut self,
        source: Source<'_>,
        contact: &ContactPeriod,
    ) -> Result<(), ClientError> {
        let filter = Some(api::ReviewFilter {
            contact: Some(contact.id.clone()),
            from_ms: Some(contact.period_ms.start),
            to_ms: Some(contact.period_ms.end),
            ..Default::default()
        });
        let linearizable = source.linearizable;
        let mut request = api::ListReviewsRequest { linearizable, filter, ..Default::default() };
        loop {
            let page = match source.query(request.clone()).await {
                // Nodes of earlier releases lack the service, and have no reviews.
                Err(ClientError::Failed { code: Code::Unimplemented, .. }) => return Ok(()),
                page => page?,
            };
            self.add_gap_if(page.incomplete, ExportGap::Records);
            for review in page.reviews {
                let id = review.id;
                let found = source.query(api::GetReviewRequest { linearizable, id }).await?;
                if found.review.is_some_and(|it| it.evaluations.len() < found.reviewers.len()) {
                    self.omitted_reviews.push(id);
                    self.gaps.insert(ExportGap::ReviewComments);
                }
                self.review_comments.extend(found.comments.into_iter().map(|comment| {
                    ExportedComment {
                        contact: contact.id.clone(),
                        review: id,
                        comment: comment.into(),
                    }
                }));
            }
            request.before = page.next;
            if request.before.is_none() {
                return Ok(());
            }
        }
    }
}

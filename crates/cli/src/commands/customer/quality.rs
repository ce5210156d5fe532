//! The call transcripts and review comments in `quorumcall customer export`.

use std::collections::BTreeSet;
use std::ops::Range;

use acd::time::Millis;
use client::ClientError;
use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;
use tonic::Code;

use crate::commands::recording::TranscriptRow;
use crate::commands::review::CommentRow;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::ReadArgs;

/// The tolerated difference between the cluster's clock and the clock that dates a recording.
const CLOCK_SKEW_MAX: Millis = Millis(600_000);

/// One of the customer's contacts.
pub(super) struct ExportedContact<'a> {
    id: &'a str,
    /// Excludes the data of other customers' contacts with the same id.
    period_ms: Range<u64>,
}

impl<'a> ExportedContact<'a> {
    pub fn new(id: &'a str, Range { start, end }: Range<u64>) -> Self {
        let skew = CLOCK_SKEW_MAX.0;
        Self { id, period_ms: start.saturating_sub(skew)..end.saturating_add(skew) }
    }
}

#[derive(Serialize)]
struct ExportedComment {
    contact: String,
    review: u64,
    #[serde(flatten)]
    comment: CommentRow,
}

/// The transcripts and comments that the caller can read, and a list of the omissions.
#[derive(Default, Serialize)]
pub(super) struct QualityExport {
    call_transcripts: Vec<TranscriptRow>,
    review_comments: Vec<ExportedComment>,
    /// The calls whose recordings the caller cannot read.
    omitted_transcripts: Vec<String>,
    /// The calibrations whose comments are still hidden from the caller.
    omitted_reviews: Vec<u64>,
    /// The contact and the start of each part in `call_transcripts`.
    #[serde(skip)]
    exported: BTreeSet<(String, u64)>,
    /// Whether a holder was unreachable, or a node lacked records.
    #[serde(skip)]
    pub incomplete: bool,
}

impl QualityExport {
    /// Adds a call's transcripts. `is_recorded` is false if the call may have no recording.
    pub fn add_transcripts(
        &mut self,
        connection: &ClusterConnection,
        call: &ExportedContact<'_>,
        is_recorded: bool,
    ) -> Result<(), Failure> {
        let request = api::ListRecordingsRequest { contact: call.id.to_owned() };
        let list = match connection.read(request) {
            // The only rejection is `needs-upgrade`, from a node without a recording store.
            Err(Failure { code: ErrorCode::Refused, .. }) => return Ok(()),
            Err(Failure { code: ErrorCode::NotPermitted, .. }) => {
                self.omitted_transcripts.push(call.id.to_owned());
                return Ok(());
            }
            list => list?,
        };
        self.incomplete |= !list.unreachable_sites.is_empty();
        let before = self.call_transcripts.len();
        for listed in list.parts {
            let state = listed.transcript();
            if let Some(part) = listed.part.filter(|it| call.period_ms.contains(&it.started_ms)) {
                // Every copy is quarantined.
                self.incomplete |= listed.sites.is_empty();
                self.exported.insert((part.contact.clone(), part.started_ms));
                self.call_transcripts.push(TranscriptRow::read(connection, part.into(), state)?);
            }
        }
        // Nodes do not reveal whether a recording is hidden or absent.
        if is_recorded && self.call_transcripts.len() == before {
            self.omitted_transcripts.push(call.id.to_owned());
        }
        Ok(())
    }

    /// Adds the transcripts of the customer's other recordings, whose contacts have no record.
    pub fn add_remaining_transcripts(
        &mut self,
        connection: &ClusterConnection,
        customer: &str,
    ) -> Result<(), Failure> {
        let found = find_recordings(connection, customer)?;
        self.incomplete |= found.incomplete;
        for part in found.parts {
            let (id, started_ms) = (&part.contact, part.started_ms);
            if !self.exported.contains(&(id.clone(), started_ms))
                && !self.omitted_transcripts.contains(id)
            {
                let call = ExportedContact { id, period_ms: started_ms..started_ms + 1 };
                self.add_transcripts(connection, &call, true)?;
            }
        }
        Ok(())
    }

    /// Adds the comments of a contact's reviews.
    pub fn add_comments(
        &mut self,
        connection: &ClusterConnection,
        contact: &ExportedContact<'_>,
        ReadArgs { linearizable }: ReadArgs,
    ) -> Result<(), Failure> {
        let filter = Some(api::ReviewFilter {
            contact: Some(contact.id.to_owned()),
            from_ms: Some(contact.period_ms.start),
            to_ms: Some(contact.period_ms.end),
            ..Default::default()
        });
        let mut request = api::ListReviewsRequest { linearizable, filter, ..Default::default() };
        loop {
            let page = list_reviews(connection, request.clone())?;
            self.incomplete |= page.incomplete;
            for id in page.reviews.iter().map(|review| review.id) {
                let found = connection.read(api::GetReviewRequest { linearizable, id })?;
                if found.review.is_some_and(|it| it.evaluations.len() < found.reviewers.len()) {
                    self.omitted_reviews.push(id);
                }
                self.review_comments.extend(found.comments.into_iter().map(|comment| {
                    ExportedComment {
                        contact: contact.id.to_owned(),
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

    /// Returns one line for each kind of omission.
    pub fn warnings(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if !self.omitted_transcripts.is_empty() {
            let contacts = self.omitted_transcripts.join(", ");
            lines.push(tr!("customer-export-omits-transcripts", contacts));
        }
        if !self.omitted_reviews.is_empty() {
            let ids: Vec<_> = self.omitted_reviews.iter().map(u64::to_string).collect();
            lines.push(tr!("customer-export-omits-comments", reviews = ids.join(", ")));
        }
        lines
    }
}

/// Finds a customer's parts in the recording store, independently of the contact records.
pub(super) fn find_recordings(
    connection: &ClusterConnection,
    customer: &str,
) -> Result<api::FindRecordingsResponse, Failure> {
    match connection.read(api::FindRecordingsRequest { customer: customer.to_owned() }) {
        // The only rejection is `needs-upgrade`: no part has been attributed yet.
        Err(Failure { code: ErrorCode::Refused, .. }) => Ok(api::FindRecordingsResponse::default()),
        found => found,
    }
}

/// Reads a page of reviews. Nodes of earlier releases lack the service, and have no reviews.
fn list_reviews(
    connection: &ClusterConnection,
    request: api::ListReviewsRequest,
) -> Result<api::ListReviewsResponse, Failure> {
    connection.request(|client| async move {
        match client.ask(request).await {
            Err(ClientError::Failed { code: Code::Unimplemented, .. }) => {
                Ok(api::ListReviewsResponse::default())
            }
            page => page,
        }
    })
}

//! The transcripts of calls, and their search.

use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

use super::{LISTENER_ROLES, PART, RecordingPart, selected_part};
use crate::api::open_period::{FROM, TO};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{CURSOR, LIMIT, one_of};
use crate::routing::{Access, ResourceId, Route};

/// The largest page of hits that a node returns.
const PAGE_SIZE_MAX: u32 = 200;

/// The text of a recording's part.
#[derive(Serialize, JsonSchema)]
struct CallTranscript {
    /// Language code; null if unknown.
    language: Option<String>,
    /// Whether the audio could not be transcribed.
    failed: bool,
    /// In order of time. Empty if nobody spoke.
    segments: Vec<TranscriptSegment>,
}

/// One utterance of a call.
#[derive(Serialize, JsonSchema)]
struct TranscriptSegment {
    /// `mixed` if the recording is mono.
    #[schemars(extend("enum" = ["customer", "agent", "mixed"]))]
    speaker: &'static str,
    /// Offset in the audio.
    start_ms: u64,
    end_ms: u64,
    /// Plain text, with digit sequences masked.
    text: String,
}

impl From<stored::TranscriptSegment> for TranscriptSegment {
    fn from(segment: stored::TranscriptSegment) -> Self {
        let speaker = client::labels::speaker(segment.speaker());
        Self { speaker, start_ms: segment.start_ms, end_ms: segment.end_ms, text: segment.text }
    }
}

/// A part whose transcript matches a search.
#[derive(Serialize, JsonSchema)]
struct TranscriptHit {
    #[serde(flatten)]
    part: RecordingPart,
    /// The first segments, up to three, in which a match begins.
    segments: Vec<TranscriptSegment>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct TranscriptHits {
    /// Newest first.
    hits: Vec<TranscriptHit>,
    /// The sites whose recording store did not respond, so that hits may be missing.
    unreachable_sites: Vec<String>,
    /// The `cursor` of the next page; null on the last page.
    next_cursor: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/contacts/{contact}/recordings/transcript", Access::KeyOrSession, get)
            .calls("Recordings/GetTranscript")
            .historical()
            .with_docs(
                "getRecordingTranscript",
                "Get the transcript of a recording's part",
                LISTENER_ROLES,
            )
            .with_parameters(&[PART])
            .with_response::<CallTranscript>(&[(200, "The transcript.")]),
        Route::get("/v1/transcripts", Access::KeyOrSession, search)
            .calls("Recordings/SearchTranscripts")
            .historical()
            .with_docs(
                "searchTranscripts",
                "Search the call transcripts within the caller's scope",
                "Requires the listener role. Recorded in the audit log.",
            )
            .with_parameters(&[
                Parameter::text(
                    "text",
                    "Required. The beginnings of up to 8 consecutive words, ignoring case and \
                     punctuation: at most 200 bytes.",
                ),
                Parameter {
                    name: "speaker",
                    description: "Search only this side's words.",
                    schema: || one_of(["customer", "agent"].into_iter()),
                },
                FROM,
                TO,
                Parameter::text("queue", "Filter by queue."),
                Parameter::text("agent", "Filter by agent."),
                CURSOR,
                LIMIT,
            ])
            .with_response::<TranscriptHits>(&[(200, "The matching parts.")]),
    ]
}

async fn get(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let started_ms = selected_part(&context, &contact, &query).await?;
    let transcript =
        context.query(api::GetRecordingTranscriptRequest { contact, started_ms }).await?;
    Ok(ok(&CallTranscript {
        language: Some(transcript.language).filter(|language| !language.is_empty()),
        failed: transcript.failed,
        segments: transcript.segments.into_iter().map(Into::into).collect(),
    }))
}

async fn search(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let speaker = match query.text("speaker") {
        None => stored::Speaker::Unspecified,
        Some("customer") => stored::Speaker::Customer,
        Some("agent") => stored::Speaker::Agent,
        Some(_) => return Err(Problem::bad_request("`speaker` must be customer or agent")),
    };
    let (from_ms, until_ms) = context.resolve_open_period(&query).await?;
    let request = api::SearchTranscriptsRequest {
        text: query.text("text").unwrap_or_default().to_owned(),
        speaker: speaker.into(),
        queue: query.text("queue").map(str::to_owned),
        agent: query.text("agent").map(str::to_owned),
        from_ms,
        until_ms,
        limit: query.limit()?.min(PAGE_SIZE_MAX),
        page: query.cursor().unwrap_or_default().to_owned(),
    };
    let page = context.query(request).await?;
    let hits = page.hits.into_iter().map(|hit| TranscriptHit {
        part: hit.part.unwrap_or_default().into(),
        segments: hit.segments.into_iter().map(Into::into).collect(),
    });
    Ok(ok(&TranscriptHits {
        hits: hits.collect(),
        unreachable_sites: page.unreachable_sites,
        next_cursor: Some(page.next_page).filter(|next| !next.is_empty()),
    }))
}

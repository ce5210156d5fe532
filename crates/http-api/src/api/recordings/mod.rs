//! Call recordings and their transcripts. The nodes apply the caller's scope and audit the reads.

mod playback;
mod transcripts;

use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, ResourceId, Route};
use crate::views::{Time, format_time};

const LISTENER_ROLES: &str = "Requires the listener role, or the part's agent after a review. \
                              Recorded in the audit log.";
const PART: Parameter = Parameter {
    name: "part",
    description: "ID of the part. Defaults to the first part that the caller may hear.",
    schema: || json!({ "type": "integer", "minimum": 0 }),
};

/// One agent's stretch of a recorded call.
#[derive(Serialize, JsonSchema)]
struct RecordingPart {
    contact: String,
    /// ID of the part within its contact.
    part: u64,
    started_at: Option<Time>,
    duration_ms: u64,
    queue: String,
    /// Null if unknown.
    agent: Option<String>,
    /// 1, or 2 with the customer on the left and the agent on the right.
    channels: u32,
    pauses: Vec<RecordingPause>,
}

/// A stretch in which recording was paused.
#[derive(Serialize, JsonSchema)]
struct RecordingPause {
    /// Offset in the audio.
    start_ms: u64,
    duration_ms: u64,
}

impl From<stored::RecordingPart> for RecordingPart {
    fn from(part: stored::RecordingPart) -> Self {
        let pause = |stored::RecordingPause { start_ms, duration_ms }| RecordingPause {
            start_ms,
            duration_ms,
        };
        Self {
            contact: part.contact,
            part: part.started_ms,
            started_at: format_time(part.started_ms),
            duration_ms: part.duration_ms,
            queue: part.queue,
            agent: Some(part.agent).filter(|agent| !agent.is_empty()),
            channels: part.channels,
            pauses: part.pauses.into_iter().map(pause).collect(),
        }
    }
}

/// A part of a recording, and its copies.
#[derive(Serialize, JsonSchema)]
struct Recording {
    #[serde(flatten)]
    part: RecordingPart,
    /// The reachable sites that have a copy.
    sites: Vec<String>,
    #[schemars(extend("enum" = ["none", "pending", "failed", "ready"]))]
    transcript: &'static str,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Recordings {
    /// Oldest first.
    recordings: Vec<Recording>,
    /// The sites whose recording store did not respond, so that parts may be missing.
    unreachable_sites: Vec<String>,
}

pub(super) fn routes() -> Vec<Route> {
    let list = Route::get("/v1/contacts/{contact}/recordings", Access::KeyOrSession, list)
        .calls("Recordings/List")
        .historical()
        .with_docs(
            "listRecordings",
            "List the parts of a contact's recording",
            "Requires the listener role, or the part's agent after a review.",
        )
        .with_response::<Recordings>(&[(200, "The parts that the caller may hear.")]);
    [list, playback::route()].into_iter().chain(transcripts::routes()).collect()
}

async fn list(
    context: RequestContext,
    ResourceId(contact): ResourceId,
) -> Result<Response<Body>, Problem> {
    let response = context.query(api::ListRecordingsRequest { contact }).await?;
    let recordings = response.parts.into_iter().map(|listed| Recording {
        transcript: client::labels::transcript_state(listed.transcript()),
        part: listed.part.unwrap_or_default().into(),
        sites: listed.sites,
    });
    let unreachable_sites = response.unreachable_sites;
    Ok(ok(&Recordings { recordings: recordings.collect(), unreachable_sites }))
}

/// Returns the start, in Unix milliseconds, of the part that the request selects.
async fn selected_part(
    context: &RequestContext,
    contact: &str,
    query: &Query,
) -> Result<u64, Problem> {
    if query.text(PART.name).is_some() {
        return query.number(PART.name);
    }
    let listed = context.query(api::ListRecordingsRequest { contact: contact.to_owned() }).await?;
    match listed.parts.into_iter().find_map(|listed| listed.part) {
        Some(part) => Ok(part.started_ms),
        None if listed.unreachable_sites.is_empty() => {
            Err(Problem::not_found(format!("recording of {contact} not found")))
        }
        None => Err(Problem::unavailable()),
    }
}

//! Streams a recording's WAV file, or a range of it, from the nodes.

use std::ops::Range;

use client::ClientError;
use futures::{StreamExt, stream};
use hyper::header::{ACCEPT_RANGES, CONTENT_LENGTH, CONTENT_RANGE, HeaderMap, HeaderValue, RANGE};
use hyper::{Response, StatusCode};
use proto::api::v1 as api;

use super::{LISTENER_ROLES, PART, selected_part};
use crate::api::prompts::{AudioFile, WAV, parse_range};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, build_response};
use crate::routing::{Access, ResourceId, Route};

/// The size of each read from a node: 16 s of stereo. It bounds a paused player's memory use.
const CHUNK_BYTES: usize = 256 << 10;
const WHOLE_FILE: Range<usize> = 0..usize::MAX;

pub(super) fn route() -> Route {
    Route::get("/v1/contacts/{contact}/recordings/audio", Access::KeyOrSession, download)
        .calls("Recordings/ReadAudio")
        .historical()
        .with_docs("getRecordingAudio", "Get the audio of a recording's part", LISTENER_ROLES)
        .with_parameters(&[PART])
        .with_media_type(WAV)
        .with_response::<AudioFile>(&[
            (200, "A WAV file: G.711 µ-law, 8 kHz, mono or stereo."),
            (206, "The bytes that the `Range` header selects."),
        ])
}

/// Reads one part. A node authorises each chunk, so revocation and erasure end a download.
struct PartReader {
    context: RequestContext,
    contact: String,
    started_ms: u64,
}

impl PartReader {
    /// Reads the first chunk of `range`.
    async fn read(&self, range: &Range<usize>) -> Result<api::RecordingRange, ClientError> {
        let request = api::ReadRecordingRequest {
            contact: self.contact.clone(),
            started_ms: self.started_ms,
            offset: range.start as u64,
            length: range.len().min(CHUNK_BYTES) as u64,
        };
        self.context.query(request).await
    }
}

async fn download(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    query: Query,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let started_ms = selected_part(&context, &contact, &query).await?;
    let reader = PartReader { context, contact, started_ms };
    // The file's size arrives with the first chunk, which saves a round trip between sites.
    let requested = headers.get(RANGE).and_then(|it| parse_range(it.to_str().ok()?, usize::MAX));
    let first = reader.read(requested.as_ref().unwrap_or(&WHOLE_FILE)).await?;
    let size = first.part.map_or(0, |part| part.bytes as usize);
    let Range { start, end } = requested.clone().unwrap_or(WHOLE_FILE);
    if start >= size {
        let why = format!("the range starts beyond the file's {size} bytes");
        let problem = Problem::new(StatusCode::RANGE_NOT_SATISFIABLE, "bad-request", why);
        return Ok(with_content_range(problem.response(), &format!("bytes */{size}")));
    }
    let end = end.min(size);
    let remaining = start + first.data.len()..end;
    let later = stream::try_unfold((reader, remaining), |(reader, mut remaining)| async move {
        if remaining.is_empty() {
            return Ok::<_, ClientError>(None);
        }
        let data = reader.read(&remaining).await?.data;
        remaining.start += data.len();
        Ok((!data.is_empty()).then_some((data, (reader, remaining))))
    });
    let body = Body::from_stream(stream::iter([Ok(first.data)]).chain(later));
    let mut response = build_response(StatusCode::OK, WAV, body);
    response.headers_mut().insert(ACCEPT_RANGES, HeaderValue::from_static("bytes"));
    response.headers_mut().insert(CONTENT_LENGTH, HeaderValue::from(end - start));
    if requested.is_some() {
        *response.status_mut() = StatusCode::PARTIAL_CONTENT;
        response = with_content_range(response, &format!("bytes {start}-{}/{size}", end - 1));
    }
    Ok(response)
}

fn with_content_range(mut response: Response<Body>, range: &str) -> Response<Body> {
    response.headers_mut().extend(range.parse().ok().map(|range| (CONTENT_RANGE, range)));
    response
}

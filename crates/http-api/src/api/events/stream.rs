//! The route of the event stream.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use hyper::Response;
use hyper::header::HeaderMap;

use super::{Subscription, feed};
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::text;
use crate::protocol::permits::LimitReached;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::Body;
use crate::routing::docs::{READER_ROLES, one_of};
use crate::routing::{Access, AppState, Header, Route};

const LAST_EVENT_ID: Header = Header {
    name: "Last-Event-ID",
    description: "ID of the last event received.",
    required: false,
};
const ABOUT: Parameter = Parameter {
    name: "about",
    description: "Filter by event subject.",
    schema: || one_of(["contact", "agent"].into_iter()),
};

pub(crate) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/events", Access::KeyOrSession, watch)
            .calls("Watches/Watch")
            .with_own_limit()
            .with_header(LAST_EVENT_ID)
            .with_media_type("text/event-stream")
            .with_docs(
                "watch",
                "Stream contact and agent events as server-sent events in CloudEvents 1.0 format",
                READER_ROLES,
            )
            .with_parameters(&[ABOUT])
            .with_response::<String>(&[(
                200,
                "The stream stays open until the client disconnects, for at most one hour. \
                 Reconnect to any gateway with `Last-Event-ID`. Each `data` field is a \
                 `CloudEvent`.",
            )]),
    ]
}

async fn watch(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    query: Query,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let last = text(&headers, "last-event-id")?;
    let wanted = Subscription::parse(last, query.text("about"))?;
    let permit = state.streams.acquire(&context.key.public()).map_err(|full| {
        let why = match full {
            LimitReached::PerHolder => {
                "this API key already has 8 open event streams: close one first"
            }
            LimitReached::Total => {
                "this gateway has reached its event stream limit: use another gateway"
            }
        };
        Problem::too_many_requests(why, Duration::from_secs(1))
    })?;
    feed::open(state.nodes.clone(), context.key, wanted, permit).await
}

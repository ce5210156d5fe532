//! Extractors for handlers. Each rejects a request with a [`Problem`].

use std::sync::Arc;

use axum::Extension;
use axum::extract::{FromRequest, FromRequestParts, RawPathParams, Request};
use hyper::StatusCode;
use hyper::http::request::Parts;
use serde::de::DeserializeOwned;

use super::access::Policy;
use super::state::{AppState, RemotePeer};
use crate::browser::origin::WebAppConfig;
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::parse::{parse_json, read_body};
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;

/// The client of the request's connection.
pub(crate) type Peer = Extension<Arc<RemotePeer>>;

/// The percent-decoded path parameter, such as the queue in `/v1/queues/{queue}`. It may be empty.
pub(crate) struct ResourceId(pub String);

impl<S: Send + Sync> FromRequestParts<S> for ResourceId {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let parameters = RawPathParams::from_request_parts(parts, state).await;
        let parameters = parameters.map_err(|_| Problem::invalid_url_encoding())?;
        Ok(Self(parameters.iter().next().map(|(_, id)| id.to_owned()).unwrap_or_default()))
    }
}

/// The configuration of the web app.
pub(crate) struct WebApp(pub WebAppConfig);

impl FromRequestParts<Arc<AppState>> for WebApp {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &Arc<AppState>) -> Result<Self, Problem> {
        // HTTP/2 has no `Host` header.
        let header = || parts.headers.get(hyper::header::HOST)?.to_str().ok();
        let host = parts.uri.authority().map(|authority| authority.as_str()).or_else(header);
        Ok(Self(state.web_app()?.clone().for_host(host)))
    }
}

impl<S: Send + Sync> FromRequestParts<S> for RequestContext {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        parts.extensions.remove().ok_or_else(misdeclared_route)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Query {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let policy = parts.extensions.get::<Arc<Policy>>().ok_or_else(misdeclared_route)?;
        Self::parse(parts.uri.query(), &policy.parameters)
    }
}

/// For requests without a body. Use [`Change`] for the others.
impl<S: Send + Sync> FromRequestParts<S> for Idempotency {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        Self::of(parts, &[])
    }
}

/// A JSON request body. Unlike axum's extractor, this one accepts any `Content-Type` and a
/// byte-order mark, and limits the time for reading.
pub(crate) struct Json<T>(pub T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for Json<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        parse_json(&read_body(request.into_body()).await?).map(Self)
    }
}

/// The JSON body of an administrative change, and the fingerprint that identifies its retries.
pub(crate) struct Change<T>(pub Idempotency, pub T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for Change<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let (parts, body) = request.into_parts();
        let body = read_body(body).await?;
        Ok(Self(Idempotency::of(&parts, &body)?, parse_json(&body)?))
    }
}

/// Returns the problem for a handler that needs more than its route's `Access` provides.
fn misdeclared_route() -> Problem {
    let why = "this route's handler requires credentials that the route does not declare";
    Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "node-failed", why)
}

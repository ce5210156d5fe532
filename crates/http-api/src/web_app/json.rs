//! The extractor for request bodies that may contain a password or key.

use axum::extract::{FromRequest, Request};
use serde::de::DeserializeOwned;

use crate::protocol::parse::read_body;
use crate::protocol::problem::Problem;

/// A JSON request body whose parse errors never quote the body.
pub(super) struct PrivateJson<T>(pub T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for PrivateJson<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let body = read_body(request.into_body()).await?;
        let why = "the body must be a JSON object of strings, as sent by the web app";
        serde_json::from_slice(&body).map(Self).map_err(|_| Problem::bad_request(why))
    }
}

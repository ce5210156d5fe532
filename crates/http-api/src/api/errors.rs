//! The help pages to which problem responses link.

use std::sync::Arc;

use axum::extract::State;
use hyper::{Response, StatusCode};

use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, build_response, whole};
use crate::routing::{Access, AppState, ResourceId, Route};

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/errors/{code}", Access::Public, get_help_page)
            .with_docs("explainError", "Explain an error code", "")
            .with_response::<String>(&[(200, "A page.")])
            .with_media_type("text/markdown"),
    ]
}

async fn get_help_page(
    State(state): State<Arc<AppState>>,
    ResourceId(code): ResourceId,
) -> Result<Response<Body>, Problem> {
    let page = (state.help_page)(&code);
    let page = page.ok_or_else(|| Problem::not_found(format!("unknown error code {code:?}")))?;
    Ok(build_response(StatusCode::OK, "text/markdown; charset=utf-8", whole(page)))
}

//! Error responses. The widget translates the code; the detail is for the site's developer.

use std::time::Duration;

use acd::rejection::Rejection;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER};
use axum::response::{IntoResponse, Response};
use serde_json::json;

#[derive(Debug, thiserror::Error)]
pub(crate) enum ChatError {
    #[error("{0}")]
    BadRequest(String),
    #[error("`email` must be one address, such as name@example.com")]
    BadEmail,
    #[error("`image` must be a PNG, JPEG, GIF or WebP image of at most 2 MiB, in base64")]
    BadImage,
    #[error("this page's origin is not among the widget's web sites (`chat.origins`)")]
    ForeignOrigin,
    #[error("offline messages are disabled: set `chat.offline`")]
    OfflineDisabled,
    #[error("`chat.survey` lacks this question, or no agent replied in the visitor's last chat")]
    NoSurvey,
    #[error("the queue is closed or full")]
    Closed,
    #[error("the cluster rejected the request: see the gateway's log")]
    Rejected,
    #[error("too many requests: retry later")]
    TooManyRequests(Duration),
    #[error("the cluster is unavailable: retry at this or another gateway")]
    Unavailable,
}

impl From<Rejection> for ChatError {
    fn from(invalid_value: Rejection) -> Self {
        Self::BadRequest(invalid_value.to_string())
    }
}

impl IntoResponse for ChatError {
    fn into_response(self) -> Response {
        let (status, code) = match self {
            Self::BadRequest(_) => (StatusCode::BAD_REQUEST, "bad-request"),
            Self::BadEmail => (StatusCode::BAD_REQUEST, "bad-email"),
            Self::BadImage => (StatusCode::BAD_REQUEST, "bad-image"),
            Self::ForeignOrigin => (StatusCode::FORBIDDEN, "not-permitted"),
            Self::OfflineDisabled | Self::NoSurvey => (StatusCode::NOT_FOUND, "not-found"),
            Self::Closed => (StatusCode::CONFLICT, "closed"),
            Self::Rejected => (StatusCode::UNPROCESSABLE_ENTITY, "rejected"),
            Self::TooManyRequests(_) => (StatusCode::TOO_MANY_REQUESTS, "too-many-requests"),
            Self::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
        };
        let body = json!({ "status": status.as_u16(), "code": code, "detail": self.to_string() });
        let headers = [(CONTENT_TYPE, "application/problem+json")];
        let mut response = (status, headers, body.to_string()).into_response();
        if let Self::TooManyRequests(wait) = self {
            response.headers_mut().insert(RETRY_AFTER, (wait.as_secs() + 1).into());
        }
        response
    }
}

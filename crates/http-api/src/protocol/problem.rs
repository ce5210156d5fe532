//! Errors as problem details (RFC 9457), whose `type` links to a page with the remedy.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::rejection::Rejection;
use axum::response::IntoResponse;
use client::ClientError;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderValue, RETRY_AFTER, WWW_AUTHENTICATE};
use hyper::{Response, StatusCode};
use i18n::{Language, error_text, localise_error, localise_received, refusal, tr};
use proto::api::v1::answer::Refused;
use proto::error_text::ErrorText;
use schemars::JsonSchema;
use serde::Serialize;
use tonic::{Code, Status};

use super::responses::{Body, json_with_status};

/// Maximum length of an error response's `detail` text for translation. Translation matches the
/// text against the catalogue of known messages, which is slow for long texts. A longer text echoes
/// client input, and is left untranslated.
const TRANSLATED_BYTES_MAX: usize = 400;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Problem {
    status: StatusCode,
    /// The error code, which is also the name of its help page.
    code: String,
    detail: String,
    /// The cluster's rejection behind this HTTP error, if any. It keeps the original error code and
    /// the message's parameters.
    rejection: Option<Box<Refused>>,
    /// The id and arguments of `detail`, unless the `client` crate has translated it already.
    text: Option<Box<ErrorText>>,
    /// The `Retry-After` header: the number of seconds until a retry may succeed.
    retry_after: Option<u64>,
    /// The value of the `Allow` header, which lists the methods that the path supports. Set only
    /// for 405 Method Not Allowed.
    allow: Option<Box<str>>,
    errors: Box<[InputError]>,
}

/// The location of an error in a request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub(crate) struct InputError {
    /// The kind of the configuration object at fault.
    pub kind: Option<&'static str>,
    /// The ID of the configuration object at fault.
    pub id: Option<String>,
    /// The field at fault, dotted for nested tables.
    pub field: Option<String>,
    /// The one-based row of an imported file.
    pub row: Option<u64>,
    pub message: String,
}

/// Problem details (RFC 9457).
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Problem")]
pub(crate) struct ProblemDetails {
    /// URL of a page that explains the error and its remedy.
    #[serde(rename = "type")]
    page: String,
    status: u16,
    code: String,
    detail: String,
    /// Values mentioned in a rejection's detail, keyed by the names on its code's page.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    values: BTreeMap<String, String>,
    /// The invalid parts of the request, where they are known.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    errors: Vec<InputError>,
}

impl Problem {
    pub fn new(status: StatusCode, code: &str, detail: impl Into<String>) -> Self {
        let (code, detail) = (code.to_owned(), detail.into());
        let retry_after = (status == StatusCode::SERVICE_UNAVAILABLE).then_some(1);
        Self {
            status,
            code,
            detail,
            rejection: None,
            text: None,
            retry_after,
            allow: None,
            errors: Box::default(),
        }
    }

    /// Creates a problem whose detail is translated by its id.
    pub fn from_text(status: StatusCode, code: &str, text: ErrorText) -> Self {
        let problem = Self::new(status, code, &text.message);
        Self { text: Some(text.into()), ..problem }
    }

    /// Names the invalid parts of the request.
    pub fn with_errors(self, errors: Vec<InputError>) -> Self {
        Self { errors: errors.into(), ..self }
    }

    /// Marks `detail` as the message of a node's `status`, so that it is translated by its id.
    pub fn caused_by(self, status: &Status) -> Self {
        Self { text: ErrorText::from_status(status).map(Box::new), ..self }
    }

    pub fn detail(&self) -> &str {
        &self.detail
    }

    /// Creates a 400 Bad Request error response (RFC 9457 problem details).
    pub fn bad_request(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "bad-request", detail)
    }

    /// Creates the 400 error for a missing `Idempotency-Key` header. Creating a contact requires
    /// the key, because a retry would otherwise look like a new contact.
    pub fn no_idempotency_key() -> Self {
        let why = error_text!("http-idempotency-key-missing");
        Self::from_text(StatusCode::BAD_REQUEST, "idempotency-key-missing", why)
    }

    /// Creates the 400 error for a path or query that is not UTF-8 after percent-decoding.
    pub fn invalid_url_encoding() -> Self {
        Self::bad_request("the URL is not valid UTF-8")
    }

    pub fn not_found(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_FOUND, "not-found", detail)
    }

    /// Converts the cluster's error for a delete request into an HTTP error. An unknown object
    /// results in 404 Not Found.
    pub fn for_removal_error(error: ClientError) -> Self {
        match error {
            ClientError::Refused { code, message } if code == "unknown" => Self::not_found(message),
            error => error.into(),
        }
    }

    pub fn too_many_requests(detail: &str, wait: Duration) -> Self {
        let retry_after = Some(wait.as_secs() + 1);
        Self {
            retry_after,
            ..Self::new(StatusCode::TOO_MANY_REQUESTS, "too-many-requests", detail)
        }
    }

    pub fn unavailable() -> Self {
        let detail = error_text!("http-unavailable");
        Self::from_text(StatusCode::SERVICE_UNAVAILABLE, "unavailable", detail)
    }

    /// Adds a hint that `site` is partitioned from the cluster. Applies only to the errors
    /// `unavailable` and `outcome-unknown`; other errors are unchanged.
    pub fn with_island_hint(mut self, site: &str) -> Self {
        if matches!(self.code.as_str(), "unavailable" | "outcome-unknown") {
            let text = match self.text {
                Some(why) => error_text!("http-site-partitioned", site; why),
                None => error_text!("http-site-partitioned", site, why = self.detail),
            };
            self.detail.clone_from(&text.message);
            self.text = Some(text.into());
        }
        self
    }

    pub fn method_not_allowed(allow: String) -> Self {
        let detail = format!("allowed methods for this path: {allow}");
        let problem = Self::new(StatusCode::METHOD_NOT_ALLOWED, "method-not-allowed", detail);
        Self { allow: Some(allow.into()), ..problem }
    }

    /// Creates the 401 error for a missing or expired sign-in session.
    pub fn not_signed_in() -> Self {
        Self::new(StatusCode::UNAUTHORIZED, "not-signed-in", "sign in")
    }

    /// Adapts this error for a web app user. A 401 about an invalid API key becomes a prompt to
    /// sign in. Other errors are unchanged.
    pub fn for_user(self) -> Self {
        if self.status == StatusCode::UNAUTHORIZED { Self::not_signed_in() } else { self }
    }

    /// Translates the error's `detail` text into `language`. Text that is not in the message
    /// catalogue is left unchanged.
    pub fn translate(self, language: Language) -> Self {
        if self.detail.len() > TRANSLATED_BYTES_MAX {
            return self;
        }
        let detail = language.scope(|| match self.rejection.as_deref() {
            Some(Refused { code, message, values, .. }) => {
                refusal(code, message, values).into_owned()
            }
            None => (self.text.as_deref().and_then(localise_error))
                .unwrap_or_else(|| localise_received(&self.detail).into_owned()),
        });
        Self { detail, ..self }
    }

    /// Returns what this error implies about the request's API key or session: `Some(true)` if a
    /// node authenticated it, `Some(false)` if it is invalid, or `None` if unknown.
    pub fn key_validity(&self) -> Option<bool> {
        match self.status {
            StatusCode::UNAUTHORIZED => Some(false),
            // Nodes return these only after authenticating the key.
            StatusCode::FORBIDDEN
            | StatusCode::NOT_FOUND
            | StatusCode::CONFLICT
            | StatusCode::GONE
            | StatusCode::UNPROCESSABLE_ENTITY => Some(true),
            _ => None,
        }
    }

    #[cfg(test)]
    pub fn status(&self) -> StatusCode {
        self.status
    }

    pub fn code(&self) -> &str {
        &self.code
    }

    /// Recovers the problem that a handler or an inner middleware returned, or passes any other
    /// response through.
    pub fn recover(mut response: Response<Body>) -> Result<Response<Body>, Self> {
        response.extensions_mut().remove::<Self>().map_or(Ok(response), Err)
    }

    /// Renders the final response, which middleware does not translate or otherwise revise.
    pub fn response(self) -> Response<Body> {
        let Self { status, code, detail, rejection, retry_after, allow, errors, .. } = self;
        let page = format!("/v1/errors/{code}");
        let values = rejection.map(|refused| refused.values).unwrap_or_default();
        let details = ProblemDetails {
            page,
            status: status.as_u16(),
            code,
            detail,
            values,
            errors: errors.into(),
        };
        let mut response = json_with_status(status, &details);
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/problem+json"));
        if let Some(seconds) = retry_after {
            headers.insert(RETRY_AFTER, HeaderValue::from(seconds));
        }
        if let Some(Ok(allow)) = allow.as_deref().map(HeaderValue::try_from) {
            headers.insert(ALLOW, allow);
        }
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}

/// Attaches the problem to its response, so that middleware can [`recover`](Problem::recover) and
/// revise it.
impl IntoResponse for Problem {
    fn into_response(self) -> Response<Body> {
        let mut response = self.clone().response();
        response.extensions_mut().insert(self);
        response
    }
}

impl From<Refused> for Problem {
    fn from(refused: Refused) -> Self {
        let problem = Self::new(status_of(&refused.code), &refused.code, &*refused.message);
        Self { rejection: Some(refused.into()), ..problem }
    }
}

/// Lets the gateway reject a request with the same codes and messages as the cluster.
impl From<Rejection> for Problem {
    fn from(why: Rejection) -> Self {
        let values = why.values().into_iter().map(|(name, value)| (name.to_owned(), value));
        let (code, message) = (why.code().to_owned(), why.to_string());
        Refused { index: 0, code, message, values: values.collect() }.into()
    }
}

impl From<ClientError> for Problem {
    fn from(error: ClientError) -> Self {
        let rejection = error.refusal().map(Box::new);
        match error {
            ClientError::KeyNotGood { message } => {
                Self::new(StatusCode::UNAUTHORIZED, "key-not-good", message)
            }
            ClientError::NotPermitted { message } => {
                Self { rejection, ..Self::new(StatusCode::FORBIDDEN, "not-permitted", message) }
            }
            ClientError::NotFound { message } => Self::not_found(message),
            ClientError::Refused { code, message } => {
                Self { rejection, ..Self::new(status_of(&code), &code, message) }
            }
            ClientError::Failed { code: Code::InvalidArgument, message } => {
                Self::bad_request(message)
            }
            ClientError::Failed { code: Code::DeadlineExceeded, message } => {
                let detail = error_text!("http-query-timeout", why = message);
                Self::from_text(StatusCode::SERVICE_UNAVAILABLE, "query-timeout", detail)
            }
            ClientError::Unavailable { last, .. } | ClientError::NotYet { last }
                if mentions_indexing(&last) =>
            {
                let detail = error_text!("records-period-unindexed");
                Self::from_text(StatusCode::SERVICE_UNAVAILABLE, "unavailable", detail)
            }
            // The nodes' messages contain their addresses, which must not leak.
            ClientError::Unavailable { .. } | ClientError::NotYet { .. } => {
                tracing::debug!(%error, "the cluster is not responding");
                Self::unavailable()
            }
            ClientError::Unknown { .. } => {
                tracing::debug!(%error, "request outcome unknown");
                let detail = error_text!("http-outcome-unknown");
                Self::from_text(StatusCode::GATEWAY_TIMEOUT, "outcome-unknown", detail)
            }
            error => {
                tracing::warn!(%error, "node failed to process the request");
                let detail = error_text!("http-node-failed");
                Self::from_text(StatusCode::BAD_GATEWAY, "node-failed", detail)
            }
        }
    }
}

/// Returns whether a node is still indexing the requested period. A [`ClientError`] holds only the
/// nodes' `responses` as text, in the request's language.
fn mentions_indexing(responses: &str) -> bool {
    let is_mentioned = || responses.contains(tr!("records-period-unindexed"));
    Language::ALL.into_iter().any(|language| language.scope(is_mentioned))
}

/// Maps one of the cluster's rejection codes to an HTTP status. Invalid requests and conflicts with
/// the current state get different statuses.
fn status_of(code: &str) -> StatusCode {
    match code {
        "malformed" | "invalid-id" | "invalid-label" | "invalid-attributes" | "out-of-range"
        | "named-twice" | "reserved-name" | "invalid-config" | "unknown" | "no-site"
        | "channel-not-taken" | "incomplete-number" | "impossible-number" | "premium-number" => {
            StatusCode::UNPROCESSABLE_ENTITY
        }
        "do-not-call-stale" => StatusCode::SERVICE_UNAVAILABLE,
        "not-permitted" | "out-of-scope" | "own-review" => StatusCode::FORBIDDEN,
        _ => StatusCode::CONFLICT,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unavailable_problem_mentions_partition_on_island() {
        let problem = Problem::unavailable().with_island_hint("kyiv");
        assert_eq!(problem.status, StatusCode::SERVICE_UNAVAILABLE);
        assert!(problem.detail.contains("nothing was done. kyiv is partitioned"), "{problem:?}");
        assert_eq!(Problem::not_found("gone").with_island_hint("kyiv"), Problem::not_found("gone"));
    }

    #[test]
    fn unindexed_period_is_explained_without_addresses() {
        for language in Language::ALL {
            let why = language.scope(|| tr!("records-period-unindexed"));
            let problem =
                Problem::from(ClientError::NotYet { last: format!("kyiv-1:7400: {why}") });
            assert_eq!(problem.translate(language).detail, why);
        }
    }

    #[test]
    fn outage_and_its_hint_are_translated() {
        let problem =
            Problem::unavailable().with_island_hint("kyiv").translate(Language::Ukrainian);
        let start = "кластер недоступний; нічого не виконано. kyiv не має зв’язку";
        assert!(problem.detail.starts_with(start), "{problem:?}");
    }

    #[test]
    fn rejection_is_translated_using_its_values() {
        let refused = Refused {
            index: 7,
            code: "queue-closed".into(),
            message: "queue billing is closed".into(),
            values: [("queue".into(), "billing".into())].into(),
        };
        let problem = Problem::from(refused).translate(Language::Ukrainian);
        assert_eq!((problem.status, &*problem.code), (StatusCode::CONFLICT, "queue-closed"));
        assert!(problem.detail.contains("billing") && !problem.detail.contains("closed"));
    }
}

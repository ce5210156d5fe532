//! Token endpoint requests and responses (RFC 6749).

use data_encoding::BASE64;
use hyper::StatusCode;
use i18n::error_text;
use proto::error_text::ErrorText;
use serde::Deserialize;

use super::endpoints::{Endpoints, encode_form, percent_encode};
use super::http::ProviderRequest;
use crate::errors;

/// The OAuth error codes that deny the user access. Other codes concern the client or the
/// provider's own state.
const DENIAL_ERROR_CODES: [&str; 6] = [
    "invalid_grant",
    "invalid_request",
    "access_denied",
    "login_required",
    "interaction_required",
    "consent_required",
];

/// The HTTP statuses with which a token endpoint definitively denies access. Other statuses, such
/// as 429, are transient.
const DENIAL_STATUSES: [StatusCode; 3] =
    [StatusCode::BAD_REQUEST, StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN];

/// Entra ID's code for a throttled client, which it reports as `invalid_grant` with status 400.
const ENTRA_THROTTLED: &str = "AADSTS50196";

/// Why a token request failed, with a human-readable message.
#[derive(Debug, PartialEq)]
pub(super) enum TokenError {
    /// The provider denies the user access.
    Denied(String),
    /// The provider neither granted nor denied access, for example because it is down.
    Inconclusive(ErrorText),
}

/// A successful token response.
#[derive(Deserialize)]
pub(super) struct Tokens {
    pub id_token: Option<String>,
    pub access_token: Option<String>,
    /// The next refresh token, or `None` if the previous token remains valid.
    pub refresh_token: Option<String>,
}

#[derive(Deserialize)]
struct TokenErrorResponse {
    error: String,
    error_description: Option<String>,
}

impl Tokens {
    /// Builds a token request with the given `grant` parameters.
    pub fn build_request<'a>(
        endpoints: &'a Endpoints,
        client: &str,
        secret: Option<&str>,
        grant: &[(&str, &str)],
    ) -> ProviderRequest<'a> {
        let mut fields = grant.to_vec();
        let methods = &endpoints.token_endpoint_auth_methods_supported;
        let is_known = |method: &str| methods.iter().any(|supported| supported == method);
        let in_form = !is_known("client_secret_basic") && is_known("client_secret_post");
        let mut authorization = None;
        match secret {
            Some(secret) if !in_form => {
                let both = format!("{}:{}", percent_encode(client), percent_encode(secret));
                authorization = Some(format!("Basic {}", BASE64.encode(both.as_bytes())));
            }
            _ => {
                fields.push(("client_id", client));
                fields.extend(secret.map(|secret| ("client_secret", secret)));
            }
        }
        ProviderRequest {
            to: &endpoints.token_endpoint,
            form: Some(encode_form(&fields)),
            authorization,
        }
    }

    /// Parses a token response.
    pub fn parse_response(status: StatusCode, body: &[u8]) -> Result<Self, TokenError> {
        if status == StatusCode::OK {
            return serde_json::from_slice(body).map_err(|error| {
                TokenError::Inconclusive(error_text!("sso-token-response-malformed", error))
            });
        }
        let Ok(TokenErrorResponse { error, error_description }) = serde_json::from_slice(body)
        else {
            return Err(TokenError::Inconclusive(error_text!("sso-token-status", status)));
        };
        let is_throttled = error_description.as_deref().is_some_and(|description| {
            description.split(|c: char| !c.is_alphanumeric()).any(|word| word == ENTRA_THROTTLED)
        });
        let is_no = DENIAL_STATUSES.contains(&status)
            && DENIAL_ERROR_CODES.contains(&error.as_str())
            && !is_throttled;
        let why = error_description.map_or(error.clone(), |more| format!("{error}: {more}"));
        Err(if is_no {
            TokenError::Denied(why)
        } else {
            TokenError::Inconclusive(errors::relayed(why))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn endpoints(methods: &[&str]) -> Endpoints {
        Endpoints {
            issuer: "https://id.example".to_owned(),
            authorization_endpoint: "https://id.example/in".to_owned(),
            token_endpoint: "https://id.example/tokens".to_owned(),
            userinfo_endpoint: None,
            end_session_endpoint: None,
            token_endpoint_auth_methods_supported: methods
                .iter()
                .map(|m| (*m).to_owned())
                .collect(),
        }
    }

    #[test]
    fn client_secret_is_sent_by_supported_method() {
        let shown = |methods: &[&str], secret| {
            let endpoints = endpoints(methods);
            let request = Tokens::build_request(&endpoints, "desk", secret, &[("code", "x y")]);
            (request.form.expect("a form"), request.authorization)
        };
        let code = "code=x%20y".to_owned();
        // desk:a%3Ab
        let basic = Some("Basic ZGVzazphJTNBYg==".to_owned());
        assert_eq!(shown(&[], Some("a:b")), (code.clone(), basic.clone()));
        assert_eq!(
            shown(&["client_secret_post", "client_secret_basic"], Some("a:b")),
            (code, basic)
        );
        let posted = "code=x%20y&client_id=desk&client_secret=a%3Ab".to_owned();
        assert_eq!(shown(&["client_secret_post"], Some("a:b")), (posted, None));
        assert_eq!(shown(&[], None), ("code=x%20y&client_id=desk".to_owned(), None));
    }

    #[test]
    fn only_errors_about_user_count_as_denial() {
        let read = |status, body: &str| Tokens::parse_response(status, body.as_bytes()).err();
        let disabled = r#"{"error":"invalid_grant","error_description":"User disabled"}"#;
        let no = TokenError::Denied("invalid_grant: User disabled".to_owned());
        assert_eq!(read(StatusCode::BAD_REQUEST, disabled), Some(no));
        for (status, body) in [
            (StatusCode::UNAUTHORIZED, r#"{"error":"invalid_client"}"#),
            (StatusCode::NOT_FOUND, "<h1>We are moving</h1>"),
            (StatusCode::SERVICE_UNAVAILABLE, disabled),
            (StatusCode::TOO_MANY_REQUESTS, r#"{"error":"invalid_request"}"#),
            (
                StatusCode::BAD_REQUEST,
                r#"{"error":"invalid_grant","error_description":"AADSTS50196: request loop"}"#,
            ),
            (StatusCode::OK, "<h1>Welcome</h1>"),
        ] {
            assert!(
                matches!(read(status, body), Some(TokenError::Inconclusive(_))),
                "{status} {body}"
            );
        }
        let tokens = Tokens::parse_response(StatusCode::OK, br#"{"id_token":"x","expires_in":60}"#);
        let tokens = tokens.unwrap_or_else(|failure| panic!("{failure:?}"));
        assert_eq!((tokens.id_token.as_deref(), tokens.refresh_token), (Some("x"), None));
    }
}

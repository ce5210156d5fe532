//! Questions to the token endpoint, and its answers (RFC 6749).

use data_encoding::BASE64;
use hyper::StatusCode;
use serde::Deserialize;

use super::endpoints::{Endpoints, encode, escape};
use super::http::Question;

/// Answers about what the person has sent. Others are about the client, or about the provider's own state.
const NO: [&str; 6] = [
    "invalid_grant",
    "invalid_request",
    "access_denied",
    "login_required",
    "interaction_required",
    "consent_required",
];

/// The statuses under which providers say so. Others, such as 429, are about the moment.
const DECIDED: [StatusCode; 3] =
    [StatusCode::BAD_REQUEST, StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN];

/// Entra ID's code for a throttled client, which it reports as `invalid_grant` with status 400.
const ENTRA_THROTTLED: &str = "AADSTS50196";

/// Reason, for people, for which there are no tokens.
#[derive(Debug, PartialEq)]
pub(super) enum Failure {
    /// The provider does not let the person in, or not any more.
    No(String),
    /// It says neither yes nor no.
    Other(String),
}

/// The provider's answer to a code or a refresh token.
#[derive(Deserialize)]
pub(super) struct Tokens {
    pub id_token: Option<String>,
    pub access_token: Option<String>,
    /// The next one. None: the one before stays good.
    pub refresh_token: Option<String>,
}

#[derive(Deserialize)]
struct Refusal {
    error: String,
    error_description: Option<String>,
}

impl Tokens {
    /// The question for tokens. `grant`: what they are given for.
    pub fn question<'a>(
        endpoints: &'a Endpoints,
        client: &str,
        secret: Option<&str>,
        grant: &[(&str, &str)],
    ) -> Question<'a> {
        let mut fields = grant.to_vec();
        let methods = &endpoints.token_endpoint_auth_methods_supported;
        let is_known = |method: &str| methods.iter().any(|known| known == method);
        let in_form = !is_known("client_secret_basic") && is_known("client_secret_post");
        let mut authorization = None;
        match secret {
            Some(secret) if !in_form => {
                let both = format!("{}:{}", escape(client), escape(secret));
                authorization = Some(format!("Basic {}", BASE64.encode(both.as_bytes())));
            }
            _ => {
                fields.push(("client_id", client));
                fields.extend(secret.map(|secret| ("client_secret", secret)));
            }
        }
        Question { to: &endpoints.token_endpoint, form: Some(encode(&fields)), authorization }
    }

    /// Reads the answer.
    pub fn read(status: StatusCode, body: &[u8]) -> Result<Self, Failure> {
        if status == StatusCode::OK {
            return serde_json::from_slice(body).map_err(|error| {
                Failure::Other(format!("its tokens are not understood: {error}"))
            });
        }
        let Ok(Refusal { error, error_description }) = serde_json::from_slice(body) else {
            return Err(Failure::Other(format!("it answers {status}")));
        };
        let is_throttled = error_description.as_deref().is_some_and(|description| {
            description.split(|c: char| !c.is_alphanumeric()).any(|word| word == ENTRA_THROTTLED)
        });
        let is_no = DECIDED.contains(&status) && NO.contains(&error.as_str()) && !is_throttled;
        let why = error_description.map_or(error.clone(), |more| format!("{error}: {more}"));
        Err(if is_no { Failure::No(why) } else { Failure::Other(why) })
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
    fn the_secret_of_the_client_is_shown_as_the_provider_wants_it() {
        let shown = |methods: &[&str], secret| {
            let endpoints = endpoints(methods);
            let question = Tokens::question(&endpoints, "desk", secret, &[("code", "x y")]);
            (question.form.expect("a form"), question.authorization)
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
    fn only_what_is_said_about_the_person_is_a_no() {
        let read = |status, body: &str| Tokens::read(status, body.as_bytes()).err();
        let disabled = r#"{"error":"invalid_grant","error_description":"User disabled"}"#;
        let no = Failure::No("invalid_grant: User disabled".to_owned());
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
            assert!(matches!(read(status, body), Some(Failure::Other(_))), "{status} {body}");
        }
        let tokens = Tokens::read(StatusCode::OK, br#"{"id_token":"x","expires_in":60}"#);
        let tokens = tokens.unwrap_or_else(|failure| panic!("{failure:?}"));
        assert_eq!((tokens.id_token.as_deref(), tokens.refresh_token), (Some("x"), None));
    }
}

//! Provider metadata (OpenID Connect Discovery 1.0) and URL helpers.

use hyper::StatusCode;
use i18n::error_text;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use proto::error_text::ErrorText;
use serde::Deserialize;

/// Characters that are percent-encoded in queries and forms.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// The endpoints of an OpenID provider, from its discovery document.
#[derive(Debug, PartialEq, Deserialize)]
pub(super) struct Endpoints {
    pub issuer: String,
    /// The URL at which users sign in.
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    /// The URL that returns a user's claims.
    pub userinfo_endpoint: Option<String>,
    /// The URL at which users sign out.
    pub end_session_endpoint: Option<String>,
    /// The supported client authentication methods. Empty means `Authorization: Basic`.
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
}

impl Endpoints {
    /// Returns the URL of an issuer's discovery document.
    pub fn address(issuer: &str) -> String {
        format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'))
    }

    /// Parses and validates a discovery document. The error is a human-readable message.
    pub fn parse_discovery(
        issuer: &str,
        status: StatusCode,
        body: &[u8],
    ) -> Result<Self, ErrorText> {
        if status != StatusCode::OK {
            return Err(error_text!("sso-discovery-status", url = Self::address(issuer), status));
        }
        let read: Self = serde_json::from_slice(body).map_err(|error| {
            error_text!("sso-discovery-malformed", url = Self::address(issuer), error)
        })?;
        if read.issuer != issuer {
            return Err(error_text!(
                "sso-discovery-issuer",
                issuer = format!("{:?}", read.issuer),
                expected = format!("{issuer:?}")
            ));
        }
        let all = [
            Some(&read.authorization_endpoint),
            Some(&read.token_endpoint),
            read.end_session_endpoint.as_ref(),
        ];
        let is_open = |address: &&String| !address.starts_with("https://");
        if let Some(open) = all.into_iter().flatten().find(is_open) {
            return Err(error_text!("sso-endpoint-insecure", url = format!("{open:?}")));
        }
        Ok(read)
    }
}

/// URL-encodes fields for a query string or form.
pub(super) fn encode_form(fields: &[(&str, &str)]) -> String {
    let field = |(name, value): &(&str, &str)| format!("{name}={}", percent_encode(value));
    fields.iter().map(field).collect::<Vec<_>>().join("&")
}

/// Percent-encodes a value for a query string or form.
pub(super) fn percent_encode(text: &str) -> String {
    utf8_percent_encode(text, RESERVED).to_string()
}

/// Appends query parameters to a URL, which may already have some.
pub(super) fn with_query(url: &str, fields: &[(&str, &str)]) -> String {
    let separator = if url.contains('?') { '&' } else { '?' };
    format!("{url}{separator}{}", encode_form(fields))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ISSUER: &str = "https://id.example/realms/main";

    fn read(body: &str) -> Result<Endpoints, ErrorText> {
        Endpoints::parse_discovery(ISSUER, StatusCode::OK, body.as_bytes())
    }

    #[test]
    fn endpoints_require_matching_issuer_and_https() {
        let of = |issuer: &str, tokens: &str| {
            format!(
                r#"{{"issuer":"{issuer}","authorization_endpoint":"https://id.example/in",
                "token_endpoint":"{tokens}","jwks_uri":"https://id.example/keys"}}"#
            )
        };
        let valid = read(&of(ISSUER, "https://id.example/tokens")).expect("good");
        assert_eq!(valid.token_endpoint, "https://id.example/tokens");
        assert_eq!(valid.end_session_endpoint, None);
        let other = read(&of("https://id.example", "https://id.example/tokens")).unwrap_err();
        assert!(other.message.contains("names the issuer"), "{other}");
        let open = read(&of(ISSUER, "http://id.example/tokens")).unwrap_err();
        assert!(open.message.contains("HTTPS"), "{open}");
        let missing = Endpoints::parse_discovery(ISSUER, StatusCode::NOT_FOUND, b"").unwrap_err();
        assert!(
            missing.message.contains("/realms/main/.well-known/openid-configuration"),
            "{missing}"
        );
    }

    #[test]
    fn query_values_are_escaped() {
        let fields = [("state", "a&b=c"), ("scope", "openid profile")];
        assert_eq!(
            with_query("https://id.example/in?tenant=1", &fields),
            "https://id.example/in?tenant=1&state=a%26b%3Dc&scope=openid%20profile"
        );
        assert_eq!(with_query("https://id.example/in", &[]), "https://id.example/in?");
    }
}

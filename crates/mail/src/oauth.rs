//! OAuth 2.0 access tokens for Microsoft 365 and Google.
//!
//! None of the grants needs a browser or rotates its secret, so all sites can use the same files.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use data_encoding::BASE64URL_NOPAD;
use hyper::Uri;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::pki_types::pem::PemObject;
use serde::Deserialize;
use serde_json::{Value, json};
use upstream::outbound::{OutboundClient, Post, PostError};

use crate::config::{read_secret, resolve_secret_file};
use crate::error::MailError;
use crate::responses::classify_oauth;
use crate::text::single_line;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
const RESPONSE_BYTES_MAX: usize = 64 * 1024;
/// The lifetime of an assertion, and the longest time for which an access token is reused.
const LIFETIME_SECS_MAX: u32 = 3_600;

/// The `[mailbox.oauth]` table.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct OAuthToml {
    provider: Provider,
    tenant: Option<String>,
    client_id: Option<String>,
    client_secret_file: Option<PathBuf>,
    refresh_token_file: Option<PathBuf>,
    service_account_file: Option<PathBuf>,
    token_url: Option<String>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Provider {
    Microsoft,
    Google,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OAuthConfig {
    token_url: String,
    grant: Grant,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Grant {
    /// A Microsoft Entra application (RFC 6749, section 4.4).
    ClientCredentials(OAuthClient),
    /// A Google user's consent (RFC 6749, section 6).
    RefreshToken { client: OAuthClient, token_file: PathBuf },
    /// A Google service account with domain-wide delegation (RFC 7523).
    ServiceAccount { key_file: PathBuf },
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct OAuthClient {
    id: String,
    secret_file: PathBuf,
}

impl OAuthToml {
    /// Returns the provider's IMAP and SMTP URLs.
    pub fn default_servers(&self) -> (&'static str, &'static str) {
        match self.provider {
            Provider::Microsoft => ("imaps://outlook.office365.com", "smtp://smtp.office365.com"),
            Provider::Google => ("imaps://imap.gmail.com", "smtps://smtp.gmail.com"),
        }
    }

    pub fn validate(self, dir: &Path) -> Result<OAuthConfig, String> {
        let client = || match (self.client_id, self.client_secret_file) {
            (Some(id), Some(file)) => {
                Ok(OAuthClient { id, secret_file: resolve_secret_file(dir, &file)? })
            }
            _ => Err("`oauth.client_id` and `oauth.client_secret_file` are required".to_owned()),
        };
        let grant = match (self.provider, self.refresh_token_file, self.service_account_file) {
            (Provider::Microsoft, None, None) => Grant::ClientCredentials(client()?),
            (Provider::Google, Some(file), None) => Grant::RefreshToken {
                client: client()?,
                token_file: resolve_secret_file(dir, &file)?,
            },
            (Provider::Google, None, Some(file)) => {
                let key_file = dir.join(file);
                ServiceAccount::read(&key_file)?;
                Grant::ServiceAccount { key_file }
            }
            _ => {
                return Err("Google requires either `oauth.service_account_file` or \
                            `oauth.refresh_token_file`; Microsoft accepts neither"
                    .to_owned());
            }
        };
        let token_url = match (self.token_url, self.provider) {
            (Some(url), _) => url,
            (None, Provider::Google) => "https://oauth2.googleapis.com/token".to_owned(),
            (None, Provider::Microsoft) => {
                let tenant = self.tenant.ok_or("Microsoft requires `oauth.tenant`")?;
                format!("https://login.microsoftonline.com/{tenant}/oauth2/v2.0/token")
            }
        };
        if !token_url.starts_with("https://") && loopback_host(&token_url).is_none() {
            return Err("`oauth.token_url` must begin with https://".to_owned());
        }
        Ok(OAuthConfig { token_url, grant })
    }
}

impl OAuthConfig {
    /// Requests an access token for the mailbox of `user`, and returns it with its lifetime.
    pub async fn request_token(&self, user: &str) -> Result<(String, Duration), MailError> {
        let url = &self.token_url;
        let form_type = HeaderValue::from_static("application/x-www-form-urlencoded");
        let loopback = loopback_host(url);
        let post = Post {
            url,
            private_allowlist: loopback.as_slice(),
            headers: &HeaderMap::from_iter([(CONTENT_TYPE, form_type)]),
            body: &self.form(user).map_err(MailError::Credentials)?.into(),
            timeout: REQUEST_TIMEOUT,
            response_bytes_max: Some(RESPONSE_BYTES_MAX),
        };
        let response =
            OutboundClient::for_provider().post(post).await.map_err(|error| match error {
                PostError::TimedOut => MailError::TimedOut(REQUEST_TIMEOUT),
                error => MailError::Connect {
                    server: "the OAuth token endpoint".to_owned(),
                    why: error.text(),
                },
            })?;
        // A body that is not JSON is reported by its status.
        let body: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        let Some(token) = body["access_token"].as_str() else {
            let (status, error) =
                (response.status.as_u16(), body["error"].as_str().unwrap_or("no access token"));
            let description = body["error_description"].as_str().unwrap_or_default();
            let reason =
                format!("the OAuth token endpoint returned {status}: {error} {description}");
            return Err(classify_oauth(status, error, single_line(&reason, 400)));
        };
        // Microsoft's first version of the endpoint returns a string.
        let lifetime =
            body["expires_in"].as_u64().or_else(|| body["expires_in"].as_str()?.parse().ok());
        let lifetime = lifetime.unwrap_or(0).min(LIFETIME_SECS_MAX.into());
        Ok((token.to_owned(), Duration::from_secs(lifetime)))
    }

    fn form(&self, user: &str) -> Result<String, String> {
        let (grant_type, field, client) = match &self.grant {
            Grant::ClientCredentials(client) => {
                let scope = "https://outlook.office365.com/.default".to_owned();
                ("client_credentials", ("scope", scope), Some(client))
            }
            Grant::RefreshToken { client, token_file } => {
                ("refresh_token", ("refresh_token", read_secret(token_file)?), Some(client))
            }
            Grant::ServiceAccount { key_file } => {
                let assertion = ServiceAccount::read(key_file)?.sign(user, &self.token_url)?;
                ("urn:ietf:params:oauth:grant-type:jwt-bearer", ("assertion", assertion), None)
            }
        };
        let mut fields = vec![("grant_type", grant_type.to_owned()), field];
        if let Some(client) = client {
            fields.push(("client_id", client.id.clone()));
            fields.push(("client_secret", read_secret(&client.secret_file)?));
        }
        let fields = fields.iter().map(|(name, value)| {
            format!("{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC))
        });
        Ok(fields.collect::<Vec<_>>().join("&"))
    }
}

fn loopback_host(url: &str) -> Option<IpAddr> {
    url.parse::<Uri>().ok()?.host()?.parse().ok().filter(IpAddr::is_loopback)
}

struct ServiceAccount {
    email: String,
    key: RsaKeyPair,
}

impl ServiceAccount {
    fn read(file: &Path) -> Result<Self, String> {
        let parse = |text: &str| {
            let json: Value = serde_json::from_str(text).ok()?;
            let key = PrivatePkcs8KeyDer::from_pem_slice(json["private_key"].as_str()?.as_bytes());
            let key = RsaKeyPair::from_pkcs8(key.ok()?.secret_pkcs8_der()).ok()?;
            Some(Self { email: json["client_email"].as_str()?.to_owned(), key })
        };
        parse(&read_secret(file)?)
            .ok_or_else(|| format!("{} is not a service account's JSON key", file.display()))
    }

    /// Returns a JSON Web Token that requests access to the mail of `user`.
    fn sign(&self, user: &str, audience: &str) -> Result<String, String> {
        let now = jiff::Timestamp::now().as_second();
        let claims = json!({
            "iss": self.email,
            "sub": user,
            "aud": audience,
            "scope": "https://mail.google.com/",
            "iat": now,
            "exp": now + i64::from(LIFETIME_SECS_MAX),
        });
        let signed = [json!({"alg": "RS256", "typ": "JWT"}), claims]
            .map(|part| BASE64URL_NOPAD.encode(part.to_string().as_bytes()))
            .join(".");
        let mut signature = vec![0; self.key.public().modulus_len()];
        self.key
            .sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), signed.as_bytes(), &mut signature)
            .map_err(|_| "failed to sign with the service account's key")?;
        Ok(format!("{signed}.{}", BASE64URL_NOPAD.encode(&signature)))
    }
}

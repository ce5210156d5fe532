//! The CA's HTTP API, and the gateway's account there.

use std::error::Error;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use axum::http::header::RETRY_AFTER;
use axum::http::{HeaderMap, Request, Response, StatusCode};
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt, Limited};
use instant_acme::{
    Account, AccountBuilder, AccountCredentials, BodyWrapper, BytesResponse, HttpClient, Key,
    NewAccount,
};
use proto::files::Output;

use super::failure::{Cause, OrderFailure, problem_type};
use crate::AcmeConfig;
use crate::https_certificate::unix_seconds;

const RESPONSE_BYTES_MAX: usize = 1 << 20;
const ACCOUNT_BYTES_MAX: u64 = 64 << 10;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

type BoxError = Box<dyn Error + Send + Sync>;

/// A client of the CA, with the gateway's trusted CAs and `HTTPS_PROXY`.
#[derive(Clone)]
pub(super) struct Authority {
    http: reqwest::Client,
    /// The end of the longest `Retry-After` of an error, which `instant_acme` does not expose.
    retry_after_s: Arc<AtomicU64>,
}

impl Authority {
    pub fn new() -> Result<Self, OrderFailure> {
        let build = || {
            let tls =
                rustls::ClientConfig::builder_with_provider(upstream::outbound::crypto_provider())
                    .with_safe_default_protocol_versions()?
                    .with_root_certificates(upstream::outbound::system_roots())
                    .with_no_client_auth();
            let builder =
                reqwest::Client::builder().tls_backend_preconfigured(tls).https_only(true);
            Ok::<_, BoxError>(builder.user_agent("quorumcall").timeout(REQUEST_TIMEOUT).build()?)
        };
        let http = build().map_err(|error| OrderFailure::new(Cause::CaUnreachable, error))?;
        Ok(Self { http, retry_after_s: Arc::default() })
    }

    /// Returns the time before which the CA wants no request, in seconds since the Unix epoch, or 0.
    pub fn retry_after_s(&self) -> u64 {
        self.retry_after_s.load(Ordering::Relaxed)
    }

    /// Returns the stored account without checking it, or else a new one.
    pub async fn load_account(&self, config: &AcmeConfig) -> Result<Account, OrderFailure> {
        match stored_credentials(config) {
            Some(credentials) => Ok(self.builder().from_credentials(credentials).await?),
            None => self.register(config).await,
        }
    }

    /// Returns a usable account. Registration is idempotent for a key, so it also restores an
    /// account that the CA has lost.
    pub async fn register(&self, config: &AcmeConfig) -> Result<Account, OrderFailure> {
        let (file, directory) = (&config.account_file, &config.directory);
        let key = stored_credentials(config).and_then(|credentials| {
            let der = credentials.private_key();
            Some((Key::from_pkcs8_der(der.clone_key()).ok()?, der.clone_key().into()))
        });
        let existing = match key {
            Some(key) => match self.builder().create_from_key(key, directory.clone()).await {
                Err(instant_acme::Error::Api(problem))
                    if problem_type(&problem) == "unauthorized" =>
                {
                    tracing::warn!(%problem, "ACME account is deactivated; registering a new one");
                    None
                }
                registered => Some(registered?),
            },
            None => None,
        };
        let request =
            NewAccount { contact: &[], terms_of_service_agreed: true, only_return_existing: false };
        let (account, credentials) = match existing {
            Some(existing) => existing,
            None => self.builder().create(&request, directory.clone(), None).await?,
        };
        let save = || Output::create_secret(file)?.commit_with(&serde_json::to_vec(&credentials)?);
        save().map_err(|error| OrderFailure::of_file(file, error))?;
        Ok(account)
    }

    fn builder(&self) -> AccountBuilder {
        Account::builder_with_http(Box::new(self.clone()))
    }
}

fn stored_credentials(config: &AcmeConfig) -> Option<AccountCredentials> {
    let text = proto::text_file::read(&config.account_file, ACCOUNT_BYTES_MAX).ok()?;
    serde_json::from_str(&text).ok()
}

impl HttpClient for Authority {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, instant_acme::Error>> {
        let Self { http, retry_after_s } = self.clone();
        let send = async move {
            let (head, body) = request.into_parts();
            let request = Request::from_parts(head, body.collect().await?.to_bytes());
            let response = Response::from(http.execute(request.try_into()?).await?);
            let until_s =
                throttled_until_s(response.status(), response.headers(), SystemTime::now());
            retry_after_s.fetch_max(until_s.unwrap_or(0), Ordering::Relaxed);
            Ok::<_, BoxError>(response.map(|body| Limited::new(body, RESPONSE_BYTES_MAX)).into())
        };
        Box::pin(async { send.await.map_err(instant_acme::Error::Other) })
    }
}

/// Returns the end of the `Retry-After` of a response that rejects a request as premature.
fn throttled_until_s(status: StatusCode, headers: &HeaderMap, now: SystemTime) -> Option<u64> {
    if !matches!(status, StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE) {
        return None;
    }
    let value = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    match value.parse::<u64>() {
        Ok(seconds) => Some(unix_seconds(now).saturating_add(seconds)),
        Err(_) => httpdate::parse_http_date(value).ok().map(unix_seconds),
    }
}

#[cfg(test)]
mod tests {
    use std::time::UNIX_EPOCH;

    use super::*;

    #[test]
    fn retry_after_counts_only_on_a_rejection() {
        let until = |status: u16, value: &str| {
            let headers = HeaderMap::from_iter([(RETRY_AFTER, value.parse().unwrap())]);
            let now = UNIX_EPOCH + Duration::from_secs(100);
            throttled_until_s(status.try_into().unwrap(), &headers, now)
        };
        assert_eq!(until(429, "60"), Some(160));
        assert_eq!(until(503, "Fri, 02 Jan 1970 00:00:00 GMT"), Some(86_400));
        assert_eq!(until(200, "60"), None, "a polling interval");
        assert_eq!(until(429, "soon"), None);
    }
}

//! One ACME order, from the account to the stored certificate.

use std::error::Error;
use std::io::ErrorKind;
use std::path::Path;
use std::time::Duration;

use axum::http::{Request, Response};
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt, Limited};
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeType, HttpClient,
    Identifier, NewAccount, NewOrder, Order, OrderStatus, RetryPolicy,
};
use proto::files::Output;

use super::Challenges;
use crate::AcmeConfig;

const RESPONSE_BYTES_MAX: usize = 1 << 20;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
const POLLING: RetryPolicy = RetryPolicy::new().timeout(Duration::from_secs(120));

type OrderError = Box<dyn Error + Send + Sync>;

pub(super) async fn obtain_certificate(
    config: &AcmeConfig,
    challenges: &Challenges,
) -> Result<(), OrderError> {
    // Created first, so that an unwritable directory does not use up the CA's rate limit.
    let output = Output::create_secret(&config.certificate_file)
        .map_err(|error| file_error(&config.certificate_file, error))?;
    let names: Vec<_> = config.domains.iter().cloned().map(Identifier::Dns).collect();
    let mut order = open_account(config).await?.new_order(&NewOrder::new(&names)).await?;
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        if authorization.status != AuthorizationStatus::Valid {
            let mut challenge = authorization
                .challenge(ChallengeType::Http01)
                .ok_or("the CA offers no HTTP challenge")?;
            let response = challenge.key_authorization().as_str().to_owned();
            challenges.send_modify(|all| drop(all.insert(challenge.token.clone(), response)));
            challenge.set_ready().await?;
        }
    }
    if order.poll_ready(&POLLING).await? != OrderStatus::Ready {
        return Err(rejection(&mut order).await?.into());
    }
    let key = order.finalize().await?;
    let chain = order.poll_certificate(&POLLING).await?;
    output
        .commit_with(format!("{chain}\n{key}").as_bytes())
        .map_err(|error| file_error(&config.certificate_file, error))
}

/// Returns the CA's reason for an invalid order.
async fn rejection(order: &mut Order) -> Result<String, OrderError> {
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        if let Some(problem) =
            authorization.refresh().await?.challenges.iter().find_map(|it| it.error.as_ref())
        {
            return Ok(problem.to_string());
        }
    }
    Ok("the CA rejected the order".to_owned())
}

async fn open_account(config: &AcmeConfig) -> Result<Account, OrderError> {
    let (builder, file) =
        (Account::builder_with_http(Box::new(AcmeHttp::new()?)), &config.account_file);
    match std::fs::read(file) {
        Ok(stored) => {
            let credentials =
                serde_json::from_slice(&stored).map_err(|error| file_error(file, error))?;
            Ok(builder.from_credentials(credentials).await?)
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let request = NewAccount {
                contact: &[],
                terms_of_service_agreed: true,
                only_return_existing: false,
            };
            let (account, credentials) =
                builder.create(&request, config.directory.clone(), None).await?;
            let stored = serde_json::to_vec(&credentials)?;
            Output::create_secret(file)
                .and_then(|output| output.commit_with(&stored))
                .map_err(|error| file_error(file, error))?;
            Ok(account)
        }
        Err(error) => Err(file_error(file, error)),
    }
}

fn file_error(file: &Path, error: impl Error) -> OrderError {
    format!("{}: {error}", file.display()).into()
}

/// An HTTP client with the gateway's trusted CAs and `HTTPS_PROXY`.
struct AcmeHttp(reqwest::Client);

impl AcmeHttp {
    fn new() -> Result<Self, OrderError> {
        let tls =
            rustls::ClientConfig::builder_with_provider(upstream::outbound::crypto_provider())
                .with_safe_default_protocol_versions()?
                .with_root_certificates(upstream::outbound::system_roots())
                .with_no_client_auth();
        let builder = reqwest::Client::builder().tls_backend_preconfigured(tls).https_only(true);
        Ok(Self(builder.user_agent("quorumcall").timeout(REQUEST_TIMEOUT).build()?))
    }
}

impl HttpClient for AcmeHttp {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, instant_acme::Error>> {
        let client = self.0.clone();
        let send = async move {
            let (head, body) = request.into_parts();
            let request = Request::from_parts(head, body.collect().await?.to_bytes());
            let response = Response::from(client.execute(request.try_into()?).await?);
            Ok::<_, OrderError>(response.map(|body| Limited::new(body, RESPONSE_BYTES_MAX)).into())
        };
        Box::pin(async { send.await.map_err(instant_acme::Error::Other) })
    }
}

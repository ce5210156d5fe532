//! Single ARI requests over plain HTTP.

use std::time::Duration;

use bytes::Bytes;
use data_encoding::BASE64;
use http_body_util::{BodyExt, Empty, Limited};
use hyper::header::{AUTHORIZATION, HOST};
use hyper::{Method, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::AriLogin;

const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum size of a response: an hour of audio, or a list of about 800,000 recordings.
const RESPONSE_BYTES_MAX: usize = 64 << 20;

pub type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// Reads the ARI resource at `path`, such as `/asterisk/info`, without disturbing a running connector.
/// Returns `None` if the resource does not exist.
pub async fn ari_get(login: &AriLogin, path: &str) -> Result<Option<serde_json::Value>, String> {
    let body =
        send(login, Method::GET, path, QUERY_TIMEOUT).await.map_err(|error| error.to_string())?;
    body.map(|body| serde_json::from_slice(&body)).transpose().map_err(|error| error.to_string())
}

/// Returns the response's body, or `None` for a 404.
pub(super) async fn send(
    login: &AriLogin,
    method: Method,
    resource: &str,
    limit: Duration,
) -> Result<Option<Bytes>, BoxError> {
    send_limited(login, method, resource, limit, RESPONSE_BYTES_MAX).await
}

/// Like [`send`], for a response of up to `bytes_max`.
pub(super) async fn send_limited(
    login: &AriLogin,
    method: Method,
    resource: &str,
    limit: Duration,
    bytes_max: usize,
) -> Result<Option<Bytes>, BoxError> {
    let AriLogin { address, path, user, password, .. } = login;
    let credentials = BASE64.encode(format!("{user}:{password}").as_bytes());
    let request = hyper::Request::builder()
        .method(method)
        .uri(format!("{path}{resource}"))
        .header(HOST, address)
        .header(AUTHORIZATION, format!("Basic {credentials}"))
        .body(Empty::<Bytes>::new())?;
    let exchange = async {
        let stream = TokioIo::new(TcpStream::connect(address).await?);
        let (mut sender, connection) = hyper::client::conn::http1::handshake(stream).await?;
        // Ends when the response is complete or dropped.
        tokio::spawn(connection);
        let response = sender.send_request(request).await?;
        match response.status() {
            StatusCode::NOT_FOUND => Ok(None),
            status if status.is_success() => {
                let body = Limited::new(response.into_body(), bytes_max);
                Ok(Some(body.collect().await?.to_bytes()))
            }
            status => Err(BoxError::from(format!("Asterisk responded with {status}"))),
        }
    };
    timeout(limit, exchange).await?
}

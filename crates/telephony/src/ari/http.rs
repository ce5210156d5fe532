//! Single ARI requests over plain HTTP.

use std::time::Duration;

use bytes::Bytes;
use data_encoding::BASE64;
use http_body_util::{BodyExt, Empty, Limited};
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST};
use hyper::{Method, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::AriLogin;

const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum size of a response: an hour of audio, or a list of about 800,000 recordings.
const RESPONSE_BYTES_MAX: usize = 64 << 20;

pub type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// A 404 from Asterisk's HTTP server instead of ARI, as during start-up. The resource may exist.
#[derive(Debug)]
struct AriNotLoaded;

impl std::fmt::Display for AriNotLoaded {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Asterisk has not loaded ARI")
    }
}

impl std::error::Error for AriNotLoaded {}

/// Reads the ARI resource at `path`, such as `/asterisk/info`, without disturbing a running connector.
/// Returns `None` if the resource does not exist.
pub async fn ari_get(login: &AriLogin, path: &str) -> Result<Option<serde_json::Value>, String> {
    let body = match send(login, Method::GET, path, QUERY_TIMEOUT).await {
        Err(error) if error.is::<AriNotLoaded>() => None,
        result => result.map_err(|error| error.to_string())?,
    };
    body.map(|body| serde_json::from_slice(&body)).transpose().map_err(|error| error.to_string())
}

/// Sends a request whose response is not needed. A missing resource is no error.
pub async fn ari_send(login: &AriLogin, method: Method, path: &str) -> Result<(), String> {
    send(login, method, path, QUERY_TIMEOUT).await.map(drop).map_err(|error| error.to_string())
}

/// Returns the response's body, or `None` for a 404 from ARI.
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
        let content_type = response.headers().get(CONTENT_TYPE);
        let is_html = content_type.is_some_and(|it| it.as_bytes().starts_with(b"text/html"));
        match response.status() {
            StatusCode::NOT_FOUND if is_html => Err(BoxError::from(AriNotLoaded)),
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

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn starting_asterisk_does_not_report_a_recording_as_missing() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address").to_string();
        let (path, user, password, application) = Default::default();
        let login = AriLogin { address, path, user, password, application };
        for (kind, expected) in [("text/html", None), ("application/json", Some(None::<Bytes>))] {
            let serve = async {
                let (stream, _) = listener.accept().await.expect("a connection");
                let mut lines = BufReader::new(stream).lines();
                while lines.next_line().await.expect("a request").is_some_and(|it| !it.is_empty()) {
                }
                let response = format!("HTTP/1.1 404 Not Found\r\nContent-type: {kind}\r\n\r\n");
                lines.get_mut().write_all(response.as_bytes()).await.expect("an open connection");
            };
            let request = send(&login, Method::GET, "/recordings/stored/a/file", QUERY_TIMEOUT);
            let (result, ()) = tokio::join!(request, serve);
            assert_eq!(result.ok(), expected, "{kind}");
        }
    }
}

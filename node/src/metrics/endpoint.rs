//! The scrape endpoint, which serves only `GET /metrics` over plain HTTP/1.1.

use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use hyper::body::Incoming;
use hyper::header::{ACCEPT, ALLOW, CONTENT_TYPE, HeaderMap, HeaderValue};
use hyper::server::conn::http1::Builder;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use prometheus_client::encoding::{prometheus_text, text};
use prometheus_client::registry::Registry;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::sources::MetricSources;
use crate::rpc::Timer;
use crate::runtime::TokioRuntime;

const PATH: &str = "/metrics";
/// Maximum number of concurrent connections to the metrics endpoint, enough for a few Prometheus
/// servers and manual requests. Each can buffer a response of about 100 KB with 50 queues, or 15 MB
/// at the centre's limits.
const CONNECTIONS_MAX: usize = 16;
/// Maximum size in bytes of an HTTP request head at the metrics endpoint. Also the size of one
/// write.
const HEAD_BYTES_MAX: usize = 16 << 10;
/// Maximum number of HTTP headers in a request to the metrics endpoint.
const HEADERS_MAX: usize = 64;
/// Timeout for reading an HTTP request head at the metrics endpoint.
const HEAD_TIMEOUT: Duration = Duration::from_secs(5);
/// Total time allowed for one connection to the metrics endpoint. Prometheus's own default timeout
/// is 10 s.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(20);
/// Minimum interval between metrics scrapes. With 100,000 contacts, it limits the cost of a
/// busy-looping client to a tenth of a CPU core.
const SCRAPE_INTERVAL_MIN: Duration = Duration::from_millis(100);
/// Delay after a failed `accept`, for example when file descriptors are exhausted.
const ACCEPT_BACK_OFF: Duration = Duration::from_millis(100);

/// The exposition format of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExpositionFormat {
    /// OpenMetrics 1.0, for clients that request it.
    OpenMetrics,
    /// The Prometheus text format, used by default.
    Prometheus,
}

impl ExpositionFormat {
    fn of(headers: &HeaderMap) -> Self {
        let accepts = headers.get_all(ACCEPT).iter().filter_map(|accept| accept.to_str().ok());
        match accepts.into_iter().any(|accept| accept.contains("application/openmetrics-text")) {
            true => Self::OpenMetrics,
            false => Self::Prometheus,
        }
    }

    fn content_type(self) -> &'static str {
        match self {
            Self::OpenMetrics => "application/openmetrics-text; version=1.0.0; charset=utf-8",
            Self::Prometheus => "text/plain; version=0.0.4; charset=utf-8",
        }
    }
}

/// A listening socket for metrics scrapes.
pub struct Endpoint {
    listener: TcpListener,
    address: SocketAddr,
}

impl Endpoint {
    /// Binds to a `host:port` address.
    ///
    /// # Errors
    ///
    /// Fails if the address is in use, is not local, or requires privileges.
    pub async fn bind(listen: &str) -> io::Result<Self> {
        let listener = TcpListener::bind(listen).await?;
        let address = listener.local_addr()?;
        Ok(Self { listener, address })
    }

    /// Returns the bound address, including the assigned port if port 0 was requested.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Serves scrapes until the future is dropped.
    pub async fn serve(self, sources: MetricSources) {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(sources));
        let scraper = Scraper { registry: Arc::new(registry), last_scrape: Arc::default() };
        let timer = Timer::<TokioRuntime>::start();
        // Dropping this set closes the connections.
        let mut connections = JoinSet::new();
        loop {
            let stream = match self.listener.accept().await {
                Ok((stream, _)) => stream,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a metrics connection");
                    tokio::time::sleep(ACCEPT_BACK_OFF).await;
                    continue;
                }
            };
            while connections.try_join_next().is_some() {}
            if connections.len() >= CONNECTIONS_MAX {
                let open = connections.len();
                tracing::debug!(open, "metrics connection rejected: too many open connections");
                continue;
            }
            let (scraper, timer) = (scraper.clone(), timer.clone());
            connections.spawn(async move {
                let answer = scraper.serve_one_request(stream, timer);
                if tokio::time::timeout(CONNECTION_TIMEOUT, answer).await.is_err() {
                    tracing::debug!("metrics connection timed out");
                }
            });
        }
    }
}

/// Handles HTTP requests for metrics. Scrapes are serialised across clones.
#[derive(Clone)]
struct Scraper {
    registry: Arc<Registry>,
    /// The start time of the last scrape. Locked for the duration of a scrape.
    last_scrape: Arc<Mutex<Option<Instant>>>,
}

impl Scraper {
    /// Serves a single request on a connection.
    async fn serve_one_request(self, stream: TcpStream, timer: Timer<TokioRuntime>) {
        let service = service_fn(|request: Request<Incoming>| async {
            Ok::<_, Infallible>(self.handle(request).await)
        });
        let connection = Builder::new()
            .timer(timer)
            .header_read_timeout(HEAD_TIMEOUT)
            .max_buf_size(HEAD_BYTES_MAX)
            .max_headers(HEADERS_MAX)
            .keep_alive(false)
            .serve_connection(TokioIo::new(stream), service);
        if let Err(error) = connection.await {
            tracing::debug!(%error, "metrics connection failed");
        }
    }

    async fn handle(&self, request: Request<Incoming>) -> Response<String> {
        if request.uri().path() != PATH {
            return refusal(StatusCode::NOT_FOUND, "metrics are served at /metrics\n");
        }
        if request.method() != Method::GET {
            let mut refused = refusal(StatusCode::METHOD_NOT_ALLOWED, "only GET is allowed\n");
            refused.headers_mut().insert(ALLOW, HeaderValue::from_static("GET"));
            return refused;
        }
        let format = ExpositionFormat::of(request.headers());
        let Some(text) = self.scrape(format).await else {
            let message = "failed to encode the metrics\n";
            return refusal(StatusCode::INTERNAL_SERVER_ERROR, message);
        };
        let mut response = Response::new(text);
        let content_type = HeaderValue::from_static(format.content_type());
        response.headers_mut().insert(CONTENT_TYPE, content_type);
        response
    }

    /// Renders the metrics. Returns `None` if the daemon is shutting down.
    async fn scrape(&self, format: ExpositionFormat) -> Option<String> {
        let mut last = self.last_scrape.clone().lock_owned().await;
        if let Some(last) = *last {
            tokio::time::sleep_until(last + SCRAPE_INTERVAL_MIN).await;
        }
        *last = Some(Instant::now());
        let registry = self.registry.clone();
        let written = tokio::task::spawn_blocking(move || {
            let mut text = String::new();
            let written = match format {
                ExpositionFormat::OpenMetrics => text::encode(&mut text, &registry),
                ExpositionFormat::Prometheus => prometheus_text::encode(&mut text, &registry),
            };
            // Hold the lock until rendering finishes, even if the client has disconnected.
            drop(last);
            written.map(|()| text)
        });
        // Writing to a string cannot fail, and a panic would end the process.
        written.await.ok()?.ok()
    }
}

fn refusal(status: StatusCode, message: &str) -> Response<String> {
    let mut response = Response::new(message.to_owned());
    *response.status_mut() = status;
    let content_type = HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(CONTENT_TYPE, content_type);
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn format_follows_accept_header() {
        let format = |accept: &'static str| {
            ExpositionFormat::of(&HeaderMap::from_iter([(
                ACCEPT,
                HeaderValue::from_static(accept),
            )]))
        };
        let prometheus = "application/openmetrics-text;version=1.0.0;q=0.6,text/plain;q=0.3";
        assert_eq!(format(prometheus), ExpositionFormat::OpenMetrics);
        assert_eq!(format("text/html, */*"), ExpositionFormat::Prometheus);
        assert_eq!(ExpositionFormat::of(&HeaderMap::new()), ExpositionFormat::Prometheus);
    }
}

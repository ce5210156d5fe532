//! Prometheus metrics of the HTTP server and of webhook delivery.
//!
//! The metrics are process-wide, so they survive a restart of the server. Label values are route
//! templates, status codes and fixed strings, which bounds the cardinality.

use std::sync::LazyLock;
use std::time::Duration;

use hyper::StatusCode;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;

type Labelled<M, const N: usize> = Family<[(&'static str, String); N], M>;

/// The route that waits by design, and would distort the latency histogram.
const LONG_POLL_ROUTE: &str = "/v1/inboxes/{inbox}/outbox";

static REQUESTS: LazyLock<Labelled<Counter, 2>> = LazyLock::new(Family::default);
static LATENCY: LazyLock<Histogram> = LazyLock::new(|| {
    Histogram::new([0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0])
});
static CONNECTIONS: LazyLock<Gauge> = LazyLock::new(Gauge::default);
static REJECTED_CONNECTIONS: LazyLock<Counter> = LazyLock::new(Counter::default);
static STREAMS: LazyLock<Labelled<Gauge, 1>> = LazyLock::new(Family::default);
static WEBHOOK_ATTEMPTS: LazyLock<Counter> = LazyLock::new(Counter::default);
static WEBHOOK_FAILURES: LazyLock<Counter> = LazyLock::new(Counter::default);

/// Adds the metrics of the HTTP server and of webhook delivery to `registry`.
pub fn register_metrics(registry: &mut Registry) {
    let registry = registry.sub_registry_with_prefix("quorumcall_gateway");
    registry.register("http_requests", "Number of HTTP responses", REQUESTS.clone());
    registry.register("http_request_seconds", "Time to the response headers", LATENCY.clone());
    registry.register("http_connections", "Number of open connections", CONNECTIONS.clone());
    registry.register(
        "http_connections_rejected",
        "Number of connections and proxied requests rejected by a connection limit",
        REJECTED_CONNECTIONS.clone(),
    );
    registry.register("http_streams", "Number of open event streams", STREAMS.clone());
    registry.register("webhook_attempts", "Number of delivery attempts", WEBHOOK_ATTEMPTS.clone());
    registry.register("webhook_failures", "Number of failed attempts", WEBHOOK_FAILURES.clone());
}

pub(crate) fn count_response(route: &str, status: StatusCode, latency: Duration) {
    let labels = [("route", route.to_owned()), ("status", status.as_str().to_owned())];
    REQUESTS.get_or_create(&labels).inc();
    if route != LONG_POLL_ROUTE {
        LATENCY.observe(latency.as_secs_f64());
    }
}

pub(crate) fn count_rejected_connection() {
    REJECTED_CONNECTIONS.inc();
}

pub(crate) fn count_webhook_delivery(is_delivered: bool) {
    WEBHOOK_ATTEMPTS.inc();
    WEBHOOK_FAILURES.inc_by((!is_delivered).into());
}

/// Counts a connection or a stream as open until it is dropped.
pub(crate) struct OpenGuard(Gauge);

impl OpenGuard {
    pub fn connection() -> Self {
        Self::new(&CONNECTIONS)
    }

    pub fn stream(route: &str) -> Self {
        Self::new(&STREAMS.get_or_create(&[("route", route.to_owned())]))
    }

    fn new(gauge: &Gauge) -> Self {
        gauge.inc();
        Self(gauge.clone())
    }
}

impl Drop for OpenGuard {
    fn drop(&mut self) {
        self.0.dec();
    }
}

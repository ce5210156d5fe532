//! Process-wide Prometheus metrics, documented in `docs/gateway-metrics.md`.

use std::sync::LazyLock;

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

type Labelled = Family<[(&'static str, &'static str); 1], Counter>;

pub(crate) static LEGS: LazyLock<Gauge> = LazyLock::new(Gauge::default);
pub(crate) static DROPPED: LazyLock<Counter> = LazyLock::new(Counter::default);
static INVITES: LazyLock<Labelled> = LazyLock::new(Family::default);

/// How an INVITE ended.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Outcome {
    Connected,
    /// Cancelled by Asterisk, or declined by the user.
    Unanswered,
    /// The owner has no page, or a limit was reached.
    Unavailable,
    /// The page could not establish media.
    Failed,
}

impl Outcome {
    pub fn counter(self) -> Counter {
        let label = match self {
            Self::Connected => "connected",
            Self::Unanswered => "unanswered",
            Self::Unavailable => "unavailable",
            Self::Failed => "failed",
        };
        INVITES.get_or_create(&[("outcome", label)]).clone()
    }
}

/// Adds the softphone's metrics to `registry`.
pub fn register_metrics(registry: &mut Registry) {
    // Create every series, so that `increase()` includes its first increment.
    for outcome in [Outcome::Connected, Outcome::Unanswered, Outcome::Unavailable, Outcome::Failed]
    {
        outcome.counter();
    }
    let registry = registry.sub_registry_with_prefix("quorumcall_gateway_softphone");
    registry.register("legs", "Number of ringing and established call legs", LEGS.clone());
    registry.register("invites", "Number of calls to softphones", INVITES.clone());
    registry.register("dropped", "Number of malformed or foreign SIP datagrams", DROPPED.clone());
}

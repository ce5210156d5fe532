//! Time series of each queue's last hours, in 15-minute intervals, for wallboard charts.

use std::collections::BTreeMap;

use acd::limits::INTERVAL;
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::COUNTER_ROLES;
use crate::routing::{Access, Route};
use crate::views::{self, Time};

/// The default span of a queue's time series, in hours.
const HOURS_DEFAULT: u64 = 4;
const HOURS_MAX: u64 = 24;
/// How long after a 15-minute interval ends until its final counters are certain to be in a stored
/// dashboard snapshot. Nodes store a snapshot every 10 s.
const SNAPSHOT_DELAY_MS: u64 = 20_000;
const HOURS: Parameter = Parameter {
    name: "hours",
    description: "Number of hours to return.",
    schema: || {
        json!({
            "type": "integer",
            "minimum": 1,
            "maximum": HOURS_MAX,
            "default": HOURS_DEFAULT,
        })
    },
};

/// Recent time series of each queue.
#[derive(Default, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
struct Curves {
    queues: BTreeMap<String, Vec<Point>>,
}

/// A 15-minute interval.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Point {
    at: Option<Time>,
    /// Service level in the interval; null if no wait ended in it.
    level: Option<f64>,
    waiting: u32,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/curves", Access::KeyOrSession, get_time_series)
            .calls("History/GetScreen")
            .historical()
            .with_docs("getCurves", "Recent time series of each queue", COUNTER_ROLES)
            .with_parameters(&[HOURS])
            .with_response::<Curves>(&[(
                200,
                "One point at the end of each 15-minute interval. The last point is the current \
                 time.",
            )]),
        Route::get("/wall/v1/curves", Access::Wallboard, get_time_series)
            .calls("History/GetScreen")
            .historical()
            .with_parameters(&[Parameter::internal("hours")]),
    ]
}

async fn get_time_series(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let hours = match query.number::<u64>("hours")? {
        0 => HOURS_DEFAULT,
        hours if hours <= HOURS_MAX => hours,
        _ => {
            let why = format!("parameter \"hours\" must be at most {HOURS_MAX}");
            return Err(Problem::bad_request(why));
        }
    };
    let now = context.get_cluster().await?.freshness.map_or(0, |freshness| freshness.now_ms);
    let last = now - now % INTERVAL.0;
    let first = last.saturating_sub(hours * 3_600_000 - INTERVAL.0);
    let mut series = Curves::default();
    // The current interval ends in the future, and is shown as it stands now.
    for end in (first..=last + INTERVAL.0).step_by(INTERVAL.0 as usize) {
        let screen = context.snapshot_at(now.min(end + SNAPSHOT_DELAY_MS)).await?;
        let Some(screen) = screen else { continue };
        let at = screen.freshness.map_or(end, |freshness| freshness.now_ms.min(end));
        for queue in screen.queues {
            let id = queue.config.map(|config| config.id).unwrap_or_default();
            if let Some(counters) = interval_counters(queue.metrics, end) {
                let level = views::service_level(counters);
                let point = Point { at: views::format_time(at), level, waiting: queue.waiting };
                series.queues.entry(id).or_default().push(point);
            }
        }
    }
    Ok(ok(&series))
}

impl RequestContext {
    /// Returns the stored dashboard snapshot for the time `at_ms`, or `None` if there is none.
    async fn snapshot_at(&self, at_ms: u64) -> Result<Option<api::Screen>, Problem> {
        Ok(self.query(api::GetScreenRequest { at_ms }).await?.screen)
    }
}

/// Returns a queue's counters for the 15-minute interval that ends at `end_ms`. The snapshot
/// `metrics` holds only its current and previous intervals, so any other interval yields `None`.
fn interval_counters(
    metrics: Option<stored::QueueMetrics>,
    end_ms: u64,
) -> Option<stored::QueueCounters> {
    let stored::QueueMetrics { interval_start_ms, interval, previous, .. } = metrics?;
    if interval_start_ms == end_ms {
        return Some(previous.unwrap_or_default());
    }
    (interval_start_ms + INTERVAL.0 == end_ms).then(|| interval.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn snapshot_yields_previous_or_current_interval() {
        let counters = |offered| Some(stored::QueueCounters { offered, ..Default::default() });
        let start = 100 * INTERVAL.0;
        let metrics = stored::QueueMetrics {
            interval_start_ms: start,
            interval: counters(1),
            previous: counters(2),
            ..stored::QueueMetrics::default()
        };
        let offered =
            |end| interval_counters(Some(metrics.clone()), end).map(|counters| counters.offered);
        assert_eq!(offered(start), Some(2));
        assert_eq!(offered(start + INTERVAL.0), Some(1));
        assert_eq!(offered(start + 2 * INTERVAL.0), None, "no newer data was stored");
        assert_eq!(interval_counters(None, start), None);
    }
}

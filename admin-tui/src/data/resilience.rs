//! The failure matrix and its verdict, which the nodes are polled for.
//!
//! The status line needs only the critical weaknesses, which are cheap to assess. The full matrix
//! costs a node seconds of CPU time, so it is read only while its view is open. At most one query of
//! either kind is in flight.

use std::cmp::Reverse;
use std::time::Duration;

use cli::Failure;
use i18n::resilience::single_points_of_failure;
use proto::api::v1 as api;
use proto::api::v1::failure_scenario::Kind;

use super::dashboard::Dashboard;
use super::format::failure_text;
use super::services::is_service_alarm;
use super::topology::is_unreachable;

const VERDICT_INTERVAL: Duration = Duration::from_secs(60);
const MATRIX_INTERVAL: Duration = Duration::from_secs(30);
/// The delay between a change and the next query, so that a burst of changes causes one query.
const SETTLING_TIME: Duration = Duration::from_secs(2);
/// The age at which the verdict counts as unknown.
const VERDICT_AGE_MAX: Duration = Duration::from_secs(150);
/// The age at which the matrix is marked as stale.
const MATRIX_AGE_MAX: Duration = Duration::from_secs(75);

/// A response with predictions.
#[derive(Debug)]
pub(crate) struct Matrix {
    /// The failures are sorted worst first.
    pub response: api::GetResilienceResponse,
    /// Whether pairs of sites were requested.
    pub has_pairs: bool,
    received_at: Duration,
    /// The value of `Resilience::changes` when the matrix was requested.
    changes: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Resilience {
    /// `None` until it has been read.
    pub matrix: Option<Matrix>,
    /// Why the last read of the matrix failed, if it did.
    pub failure: Option<String>,
    /// Whether the view lists pairs of sites.
    pub shows_pairs: bool,
    /// The row whose weaknesses are scrolled, and the number of weaknesses scrolled past.
    scroll: (String, usize),
    /// The number of single points of failure, and when it was received.
    verdict: Option<(usize, Duration)>,
    verdict_due: Duration,
    matrix_due: Duration,
    /// The query in flight, and the value of `changes` when it was sent.
    in_flight: Option<(api::GetResilienceRequest, u64)>,
    /// The parts of the latest snapshot on which the assessment depends.
    topology: Option<Vec<String>>,
    /// How often `topology` has changed.
    changes: u64,
}

impl Resilience {
    /// Returns the query that is due, if any, and counts it as sent.
    pub(crate) fn request(
        &mut self,
        is_matrix_shown: bool,
        now: Duration,
    ) -> Option<api::GetResilienceRequest> {
        let due = if is_matrix_shown { self.matrix_due } else { self.verdict_due };
        if self.in_flight.is_some() || now < due {
            return None;
        }
        self.verdict_due = now + VERDICT_INTERVAL;
        if is_matrix_shown {
            self.matrix_due = now + MATRIX_INTERVAL;
        }
        let request = api::GetResilienceRequest {
            pairs: is_matrix_shown && self.shows_pairs,
            critical_only: !is_matrix_shown,
        };
        self.in_flight = Some((request, self.changes));
        Some(request)
    }

    /// Stores the response to the query in flight.
    pub(crate) fn store(
        &mut self,
        response: Result<api::GetResilienceResponse, Failure>,
        now: Duration,
    ) {
        let Some((request, changes)) = self.in_flight.take() else { return };
        let current = response.as_ref().ok().filter(|_| changes == self.changes);
        self.verdict = current.map(|it| (single_points_of_failure(&it.failures).count(), now));
        match response {
            _ if request.critical_only => {}
            Ok(mut response) => {
                response.failures.sort_by_key(|it| Reverse((it.verdict, !it.keeps_quorum)));
                self.matrix =
                    Some(Matrix { response, has_pairs: request.pairs, received_at: now, changes });
                self.failure = None;
            }
            Err(failure) => self.failure = Some(failure_text(&failure)),
        }
    }

    /// Schedules both queries soon, because something has changed.
    pub(crate) fn expire(&mut self, now: Duration) {
        self.verdict_due = self.verdict_due.min(now + SETTLING_TIME);
        self.matrix_due = self.matrix_due.min(now + SETTLING_TIME);
    }

    /// Discards the verdict if the snapshot has a different topology than its predecessor.
    pub(crate) fn on_snapshot(&mut self, dashboard: &Dashboard, now: Duration) {
        let before = self.topology.replace(topology(dashboard));
        if before.is_some() && before != self.topology {
            (self.verdict, self.changes) = (None, self.changes + 1);
            self.expire(now);
        }
    }

    pub(crate) fn toggle_pairs(&mut self) {
        self.shows_pairs = !self.shows_pairs;
        if self.lacks_pairs() {
            self.matrix_due = Duration::ZERO;
        }
    }

    /// Returns whether pairs of sites are wanted, but have not been read.
    pub(crate) fn lacks_pairs(&self) -> bool {
        self.shows_pairs && !self.matrix.as_ref().is_some_and(|matrix| matrix.has_pairs)
    }

    /// Returns the number of single points of failure, or `None` if it is unknown.
    pub(crate) fn single_points(&self, now: Duration) -> Option<usize> {
        let (count, received_at) = self.verdict?;
        (now.saturating_sub(received_at) < VERDICT_AGE_MAX).then_some(count)
    }

    /// Returns the age of the matrix if it is old, precedes a change, or could not be refreshed.
    pub(crate) fn stale_age(&self, now: Duration) -> Option<Duration> {
        let matrix = self.matrix.as_ref()?;
        let age = now.saturating_sub(matrix.received_at);
        (age >= MATRIX_AGE_MAX || matrix.changes != self.changes || self.failure.is_some())
            .then_some(age)
    }

    /// Returns the listed failures, worst first.
    pub(crate) fn rows(&self) -> impl Iterator<Item = &api::FailureAssessment> {
        let all = self.matrix.iter().flat_map(|matrix| &matrix.response.failures);
        all.filter(|row| self.shows_pairs || scenario(row).kind() != Kind::SitePair)
    }

    pub(crate) fn row(&self, id: &str) -> Option<&api::FailureAssessment> {
        self.rows().find(|row| row_id(row) == id)
    }

    /// Returns the index of the first weakness to show for row `id`.
    pub(crate) fn first_weakness(&self, id: &str) -> usize {
        let last = self.row(id).map_or(0, |row| row.weaknesses.len().saturating_sub(1));
        if self.scroll.0 == id { self.scroll.1.min(last) } else { 0 }
    }

    pub(crate) fn scroll_weaknesses(&mut self, id: String, rows: isize) {
        let first = self.first_weakness(&id).saturating_add_signed(rows);
        self.scroll = (id, first);
    }
}

/// Lists the sites' states, the nodes, links and services that are down, and any running drill.
fn topology(dashboard: &Dashboard) -> Vec<String> {
    let sites = dashboard.sites.iter().map(|it| format!("{} {} {}", it.id, it.state, it.silent));
    let nodes =
        dashboard.nodes.iter().map(|it| format!("{} {} {}", it.id, it.role, is_unreachable(it)));
    let links = dashboard.links.iter().filter(|link| link.is_broken());
    let alarms = dashboard.alarms.iter().map(|alarm| &alarm.id);
    let services = alarms.filter(|id| is_service_alarm(id));
    sites
        .chain(nodes)
        .chain(links.map(|link| format!("{} {}", link.from, link.to)))
        .chain(services.cloned())
        .chain(dashboard.drill.iter().map(|drill| drill.id.to_string()))
        .collect()
}

pub(crate) fn scenario(row: &api::FailureAssessment) -> api::FailureScenario {
    row.scenario.clone().unwrap_or_default()
}

/// Identifies a failure across reads.
pub(crate) fn row_id(row: &api::FailureAssessment) -> String {
    let api::FailureScenario { kind, sites, node } = scenario(row);
    format!("{kind} {} {}", sites.join(" "), node.unwrap_or(0))
}

/// Returns the command that rehearses a failure, or `None` if no kind of drill simulates it.
pub(crate) fn drill_command(row: &api::FailureAssessment) -> Option<Vec<String>> {
    let scenario = scenario(row);
    let sites: Vec<&str> = scenario.sites.iter().map(String::as_str).collect();
    let arguments = match (scenario.kind(), &sites[..]) {
        (Kind::Site | Kind::SiteAndAgents, &[site]) => vec!["site-loss", "--site", site],
        (Kind::Pbx, &[site]) => vec!["pbx-loss", "--site", site],
        (Kind::Link, &[site, other]) => vec!["link-loss", "--site", site, "--other", other],
        _ => return None,
    };
    Some(["drill", "run"].into_iter().chain(arguments).map(str::to_owned).collect())
}

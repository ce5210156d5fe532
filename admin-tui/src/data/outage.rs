//! The site loss, drill or drain that is in progress, and its phases for the overview.

use std::time::Duration;

use client::labels::drilled_site;

use super::dashboard::{Dashboard, Site};
use super::failover::{FailoverProgress, Loss};

const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How often the phases are read after a site changes state. A loss can last for days, but its
/// events follow each change within seconds.
const POLLS_PER_CHANGE: u8 = 5;

/// Returns the current site outage, preferring a drill, then a loss, then a drain. Returns `None`
/// if all sites are in service.
pub(crate) fn current_outage(dashboard: &Dashboard) -> Option<Loss> {
    // An island knows nothing about the other sites.
    if dashboard.freshness.island {
        return None;
    }
    if let Some(drill) = &dashboard.drill {
        return Some(Loss::Drill(drill.id));
    }
    let find = |states: &[&str]| dashboard.sites.iter().find(|site| states.contains(&site.state));
    let lost = find(&["suspect", "lost", "returning"]).map(|site| Loss::Site(site.id.clone()));
    let drained = || find(&["draining"]).or_else(|| find(&["drained"]));
    lost.or_else(|| drained().map(|site| Loss::Drain(site.id.clone())))
}

/// Whether most of the affected site's agents have sessions at other sites.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reconnection {
    Pending,
    /// First seen in the snapshot with this log time.
    At(u64),
    /// Reached before the console's first snapshot.
    Earlier,
}

/// Follows the current outage.
#[derive(Default)]
pub(crate) struct OutageTracker {
    loss: Option<Loss>,
    progress: Option<FailoverProgress>,
    /// `None` before the console's first snapshot.
    reconnection: Option<Reconnection>,
    site_states: Vec<&'static str>,
    polls_left: u8,
    due: Duration,
    /// The id of the request in flight.
    in_flight: Option<u64>,
}

impl OutageTracker {
    pub(crate) fn on_snapshot(&mut self, dashboard: &Dashboard) {
        let loss = current_outage(dashboard);
        if loss != self.loss {
            let reconnection = self.reconnection.map(|_| Reconnection::Pending);
            *self = Self { loss, reconnection, ..Self::default() };
        }
        self.track_agents(dashboard);
        let site_states = dashboard.site_states();
        if site_states != self.site_states {
            (self.site_states, self.polls_left, self.due) =
                (site_states, POLLS_PER_CHANGE, Duration::ZERO);
        }
        if let Some(drill) = &dashboard.drill {
            (self.progress, self.polls_left) =
                (Some(FailoverProgress::for_drill(drill.clone(), Vec::new())), 0);
        } else if let (Some(Loss::Drain(site)), None) = (&self.loss, &self.progress) {
            self.progress = Some(FailoverProgress { site: site.clone(), ..Default::default() });
        }
    }

    fn track_agents(&mut self, dashboard: &Dashboard) {
        let site = match &self.loss {
            Some(Loss::Site(site)) => Some(site.as_str()),
            _ => dashboard.drill.as_ref().map(drilled_site),
        };
        let (moved, all) =
            site.and_then(|id| dashboard.site(id)).map_or((0, 0), Site::displaced_agents);
        self.reconnection = Some(match (self.reconnection, 2 * moved > all) {
            (None, true) => Reconnection::Earlier,
            (Some(Reconnection::Pending), true) => Reconnection::At(dashboard.freshness.now_ms),
            (known, _) => known.unwrap_or(Reconnection::Pending),
        });
    }

    pub(crate) fn reconnection(&self) -> Reconnection {
        self.reconnection.unwrap_or(Reconnection::Pending)
    }

    pub(crate) fn loss(&self) -> Option<&Loss> {
        self.loss.as_ref()
    }

    /// Returns the times of the outage's phases, once they are known.
    pub(crate) fn progress(&self) -> Option<&FailoverProgress> {
        self.progress.as_ref()
    }

    /// Returns the loss whose phases are due to be read, if any.
    pub(crate) fn due_loss(&self, now: Duration) -> Option<Loss> {
        let is_due = self.polls_left > 0 && now >= self.due && self.in_flight.is_none();
        self.loss.clone().filter(|_| is_due)
    }

    /// Marks request `number` as in flight.
    pub(crate) fn on_request(&mut self, number: u64, now: Duration) {
        (self.due, self.in_flight) = (now + POLL_INTERVAL, Some(number));
    }

    /// Applies the response to request `number`, if it is this tracker's.
    pub(crate) fn on_response(&mut self, number: u64, progress: Option<&FailoverProgress>) {
        if self.in_flight.take_if(|awaited| *awaited == number).is_none() {
            return;
        }
        self.polls_left = self.polls_left.saturating_sub(1);
        if let Some(progress) = progress {
            self.update(progress);
        }
    }

    /// Adopts `progress` if it describes the current loss or drain.
    pub(crate) fn update(&mut self, progress: &FailoverProgress) {
        let is_loss = progress.suspect_ms.or(progress.lost_ms).is_some();
        let is_current = match &self.loss {
            Some(Loss::Site(site)) => is_loss && *site == progress.site,
            Some(Loss::Drain(site)) => !is_loss && *site == progress.site,
            Some(Loss::Drill(_)) | None => false,
        };
        // An outage that has ended is an earlier one: the events of this one are still missing.
        if is_current && progress.active_ms.is_none() {
            self.progress = Some(progress.clone());
        }
    }
}

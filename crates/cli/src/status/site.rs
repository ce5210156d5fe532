//! The status row of a site.

use acd::metrics::Ratio;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::NodeRow;
use crate::output::{
    AgentCounts, BusyCounts, Freshness, QueueMetrics, Table, format_future, left, percent, right,
    share,
};

#[derive(Clone, Debug, Serialize)]
pub struct SiteRow {
    pub id: String,
    /// Whether the site has stopped responding to the leader or, without a leader, to the
    /// responding node.
    pub silent: bool,
    /// When a returning site goes back into service. `None` if it returns manually or is not
    /// returning.
    pub returns_ms: Option<u64>,
    /// The drain, while it is running or its cordon is in place.
    pub drain: Option<Drain>,
    /// The site's priority for hosting the leader, from 0 to 100.
    pub leader_priority: u32,
    /// The site's revision, for optimistic concurrency in plans.
    pub revision: u64,
    pub nodes: Vec<u64>,
    /// The number of unreachable nodes at the site.
    #[serde(skip)]
    pub silent_nodes: usize,
    /// Logged-in agents who work at the site.
    pub agents: u64,
    /// Agents by state. Offline agents count at their home site.
    pub agents_by_state: AgentCounts,
    /// Busy agents by activity. `None` if the node runs an earlier release.
    pub busy_agents: Option<BusyCounts>,
    /// Contacts and offers held by the site's agents.
    pub engaged: u32,
    /// The contacts and offers that the site's drain waits for.
    #[serde(skip)]
    pub drain_work: u32,
    /// The sites whose agents handle this site's contacts, busiest first. `None` if the site is in
    /// service or the node runs an earlier release.
    pub carried_by: Option<Vec<Carrier>>,
    /// Today's occupancy: handling / (handling + available).
    pub occupancy: Option<f64>,
    /// Sites whose phones this site failed to reach. Their agents temporarily get no callers from
    /// this site.
    pub unreachable: Vec<Unreachable>,
    pub metrics: QueueMetrics,
    #[serde(skip)]
    pub load: Ratio,
    #[serde(flatten)]
    pub now: client::live::Site,
}

/// A site whose phones are unreachable from another site.
#[derive(Clone, Debug, Serialize)]
pub struct Unreachable {
    pub site: String,
    /// When the site's phones will next be tried.
    pub until_ms: u64,
}

/// A site whose agents handle contacts of a given site, possibly itself.
#[derive(Clone, Debug, Serialize)]
pub struct Carrier {
    pub site: String,
    pub contacts: u32,
}

#[derive(Clone, Debug, Serialize)]
pub struct Drain {
    /// When offers still ringing at the site are withdrawn.
    pub deadline_ms: u64,
    /// When the cordon is lifted automatically.
    pub expiry_ms: u64,
    /// Whether calls and chats still waiting at the deadline become callbacks.
    callback: bool,
    /// Whether conversations are disconnected at the deadline.
    force: bool,
    /// Whether the deadline has passed.
    pub deadline_passed: bool,
    /// Whether the cordon expired while the site was unhealthy.
    pub expired: bool,
    /// Whether the site's agents are off duty.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub off_duty: bool,
    /// Whether the work that the drain waited for has ended.
    #[serde(skip)]
    finished: bool,
}

impl Drain {
    pub fn of(stored: stored::Drain) -> Self {
        let stored::Drain {
            deadline_ms,
            expiry_ms,
            callback,
            force,
            deadline_passed,
            expired,
            off_duty,
            finished,
            has_pbx: _,
        } = stored;
        Self {
            deadline_ms,
            expiry_ms,
            callback,
            force,
            deadline_passed,
            expired,
            off_duty,
            finished,
        }
    }

    pub fn describe(&self, now_ms: u64) -> String {
        let mut all = vec![match self.deadline_passed {
            true => tr!("drain-deadline-passed").into(),
            false => tr!("drain-deadline", time = format_future(self.deadline_ms, now_ms)),
        }];
        if self.off_duty {
            all.insert(0, tr!("drain-off-duty").into());
        }
        if self.callback {
            all.push(tr!("drain-then-callbacks").into());
        }
        if self.force {
            all.push(tr!("drain-then-disconnect").into());
        }
        all.push(match self.expired {
            true => tr!("drain-expired-unhealthy").into(),
            false => tr!("drain-expires", time = format_future(self.expiry_ms, now_ms)),
        });
        all.join("; ")
    }
}

super::flatten::flattened!(SiteRow, Site);

impl SiteRow {
    /// Builds the row. `nodes` are all members, as seen by the responding node.
    pub fn of(stored: api::SiteStatus, nodes: &[NodeRow], freshness: &Freshness) -> Self {
        let mut row = Self::with_status(stored);
        let own: Vec<_> = nodes.iter().filter(|node| node.site == row.id).collect();
        row.silent_nodes = own.iter().filter(|node| node.is_unreachable()).count();
        // Without a leader, the cluster state does not mark unreachable sites.
        row.silent |=
            !freshness.has_recent_leader() && !own.is_empty() && row.silent_nodes == own.len();
        row
    }

    fn with_status(stored: api::SiteStatus) -> Self {
        let now = (&stored).into();
        let returns_ms = match stored.state.and_then(|state| state.state) {
            Some(stored::site_state::State::Returning(returning)) => returning.until_ms,
            _ => None,
        };
        let api::SiteStatus {
            id,
            name: _,
            state: _,
            silent,
            drain,
            leader_priority,
            revision,
            nodes,
            agents,
            engaged,
            waiting: _,
            metrics,
            handling_ms,
            available_ms,
            cut_off,
            busy,
            carried_by,
            rolling,
            handled_at: _,
            agents_at: _,
            drain_work,
        } = stored;
        let unreachable = |stored::CutOff { site, until_ms }| Unreachable { site, until_ms };
        let carrier = |api::Carrier { site, contacts }| Carrier { site, contacts };
        let carriers = |all: api::Carriers| all.sites.into_iter().map(carrier).collect();
        let agents = AgentCounts::of(agents);
        let load = Ratio::new(handling_ms, handling_ms.saturating_add(available_ms));
        Self {
            id,
            silent,
            returns_ms,
            drain: drain.map(Drain::of),
            leader_priority,
            revision,
            nodes,
            silent_nodes: 0,
            agents: agents.logged_in(),
            agents_by_state: agents,
            busy_agents: busy.map(BusyCounts::of),
            engaged,
            drain_work: drain_work.unwrap_or(engaged),
            carried_by: carried_by.map(carriers),
            occupancy: share(load),
            unreachable: cut_off.into_iter().map(unreachable).collect(),
            metrics: QueueMetrics::of(metrics).with_rolling(rolling),
            load,
            now,
        }
    }

    /// Returns whether the site receives contacts.
    pub fn is_serving(&self) -> bool {
        self.state == "active" && !self.silent
    }

    /// Returns whether the site was shut down as planned: it is lost, but was drained and holds no
    /// contacts. This is not an emergency.
    pub fn is_shut_down_as_planned(&self) -> bool {
        self.state == "lost"
            && self.drain.as_ref().is_some_and(|it| it.finished || self.engaged == 0)
    }

    /// Returns whether the site is unreachable although its state does not show it.
    fn is_unreachability_hidden(&self) -> bool {
        // `suspect` and `lost` already imply that the site is unreachable.
        self.silent && !matches!(self.state, "suspect" | "lost")
    }

    /// Returns the human-readable state. A site without nodes is technically active, but is shown
    /// as having no nodes.
    fn display_state(&self) -> &'static str {
        match self.nodes.is_empty() && self.state == "active" {
            true => tr!("node-list-empty"),
            false => localise_static(self.state),
        }
    }

    pub fn state_text(&self) -> String {
        let state = self.display_state();
        match self.is_unreachability_hidden() {
            true => format!("{state}, {}", tr!("state-unreachable")),
            false => state.into(),
        }
    }

    /// Returns the state as a single word, for narrow lists. `silent` takes precedence, since the
    /// recorded state may be out of date.
    pub fn short_state(&self) -> &'static str {
        if self.is_unreachability_hidden() {
            tr!("state-unreachable")
        } else {
            self.display_state()
        }
    }

    pub(crate) fn table(sites: &[Self]) -> String {
        let mut table = Table::new([
            left("SITE"),
            left("NAME"),
            left("STATE"),
            right("AGENTS"),
            right("AVAIL"),
            right("ACTIVE"),
            right("WAITING"),
            right("OCCUPANCY"),
            right("LEADER PRIORITY"),
            left("NODES"),
        ]);
        for site in sites {
            table.row([
                site.id.clone(),
                site.name.clone(),
                site.state_text(),
                site.agents.to_string(),
                site.agents_by_state.free.to_string(),
                site.engaged.to_string(),
                site.waiting.to_string(),
                percent(site.load),
                site.leader_priority.to_string(),
                site.nodes_text(),
            ]);
        }
        table.text("no sites")
    }

    pub(crate) fn nodes_text(&self) -> String {
        let nodes: Vec<_> = self.nodes.iter().map(u64::to_string).collect();
        nodes.join(", ")
    }
}

#[cfg(test)]
mod tests {
    use stored::site_state::{Active, Returning, State};

    use super::*;

    fn site_status(state: State) -> api::SiteStatus {
        let agents = api::AgentCounts {
            free: 2,
            busy: 3,
            not_ready: 1,
            unreachable: 4,
            offline: 9,
            out_of_service: 5,
        };
        api::SiteStatus {
            id: "lviv".into(),
            state: Some(stored::SiteState { state: Some(state) }),
            silent: true,
            nodes: vec![4],
            agents: Some(agents),
            handling_ms: 3,
            available_ms: 1,
            ..api::SiteStatus::default()
        }
    }

    #[test]
    fn site_counts_agents_with_session_there() {
        let row = SiteRow::with_status(site_status(State::Active(Active {})));
        assert_eq!((row.agents, row.agents_by_state.unreachable), (11, 4));
        assert_eq!((row.occupancy, row.state_text()), (Some(0.75), "active, unreachable".into()));
    }

    #[test]
    fn site_without_nodes_is_not_shown_as_active() {
        let empty = api::SiteStatus {
            silent: false,
            nodes: Vec::new(),
            ..site_status(State::Active(Active {}))
        };
        let row = SiteRow::with_status(empty);
        assert_eq!(
            (row.state, row.short_state()),
            ("active", "no nodes"),
            "the machine-readable state is unchanged"
        );
    }

    #[test]
    fn returning_site_shows_return_time() {
        let until_ms = Some(5);
        let row = SiteRow::with_status(site_status(State::Returning(Returning { until_ms })));
        assert_eq!((row.state, row.returns_ms), ("returning", Some(5)));
    }

    #[test]
    fn drain_shows_upcoming_events() {
        let drain = Drain::of(stored::Drain {
            deadline_ms: 600_000,
            expiry_ms: 3_600_000,
            callback: true,
            ..stored::Drain::default()
        });
        let text = drain.describe(0);
        assert!(text.contains("in 10m; waiting contacts then become callbacks; expires"), "{text}");
        let late = Drain { deadline_passed: true, expired: true, ..drain };
        assert!(late.describe(0).contains("EXPIRED"), "{}", late.describe(0));
    }
}

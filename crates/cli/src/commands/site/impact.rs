//! The impact of losing a site, as reported by a node.

use acd::ids::SiteId;
use acd::metrics::Ratio;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::api::v1::site_impact as wire;
use proto::stored::v1::site_state::State;
use serde::Serialize;

use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::output::{
    AgentCounts, Freshness, PropertyList, Table, left, missing_field_failure, percent, right,
};
use crate::status::{Drain, format_node};
use crate::text::labels;

/// The scenario that a plan compares with the current state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ImpactScenario {
    /// The site's agents stop working.
    WithoutSite,
    /// The site's agents receive offers again.
    WithSite,
    /// The site's agents work through other sites.
    Maintenance,
}

/// The current state of a site, and the impact of losing it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ImpactReport {
    /// The site's state: `active`, `suspect`, `lost`, `returning`, `draining` or `drained`.
    pub state: &'static str,
    /// Whether the site has stopped responding to the leader.
    pub silent: bool,
    /// When a returning site goes back into service. `None` if it returns manually or is not
    /// returning.
    pub returns_ms: Option<u64>,
    /// The hold-down time after a loss. `None` if an operator must return the site.
    pub return_after_ms: Option<u64>,
    /// The drain, while it is running or its cordon is in place.
    pub drain: Option<Drain>,
    /// The site's revision, for optimistic concurrency in plans.
    pub revision: u64,
    /// Agents with sessions at the site.
    pub agents: AgentCounts,
    /// Contacts being offered or connected to the site's agents.
    pub offered: u32,
    /// Conversations of the site's agents.
    pub talking: u32,
    /// Contacts in wrap-up with the site's agents.
    pub wrapping_up: u32,
    /// Waiting contacts whose media is at the site.
    pub waiting: u32,
    /// Contacts whose ingress is connected only to this site.
    pub cut_off: u32,
    /// The workload as a fraction of the ready agents' capacity. `None` if some work has no
    /// eligible agent.
    pub load_now: Option<f64>,
    /// The load (workload as a fraction of ready agents' capacity) without this site's agents.
    pub load_then: Option<f64>,
    /// The load (workload as a fraction of ready agents' capacity) with this site's agents, as
    /// after its return.
    pub load_back: Option<f64>,
    /// The queues that losing the site would affect.
    pub queues: Vec<QueueImpact>,
    /// The state of the quorum if the site were lost.
    pub quorum: Quorum,
    /// What depends on the site's servers. `None` below feature level 7.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub servers: Option<ServerUse>,
}

/// The agents and contacts that a drain for maintenance affects.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ServerUse {
    /// Connected sessions on the site's nodes.
    pub sessions: u32,
    /// Logged-in agents with desk phones on the site's PBX.
    pub desk_phones: u32,
    /// The contacts that a drain waits for, by stage.
    pub offered: u32,
    pub talking: u32,
    pub wrapping_up: u32,
    /// Whether another site can take the sessions.
    pub has_other_host: bool,
    /// The queues in which only the agents of `desk_phones` take calls.
    pub queues_without_phones: Vec<String>,
}

impl ServerUse {
    fn of(usage: wire::ServerUse) -> Self {
        let wire::ServerUse {
            sessions,
            desk_phones,
            offered,
            talking,
            wrapping_up,
            has_other_host,
            queues_without_phones,
        } = usage;
        Self {
            sessions,
            desk_phones,
            offered,
            talking,
            wrapping_up,
            has_other_host,
            queues_without_phones,
        }
    }
}

#[derive(Clone, Debug, Serialize)]
pub(crate) struct QueueImpact {
    pub queue: String,
    pub waiting: u32,
    /// Contacts being handled at any site.
    pub handled: u32,
    /// Contacts being handled at this site.
    pub handled_there: u32,
    /// The queue's agents with sessions at this site.
    pub agents_there: AgentCounts,
    /// The queue's agents at other sites.
    pub agents_elsewhere: AgentCounts,
    /// The queue's current workload as a fraction of its ready agents' capacity.
    pub load_now: Option<f64>,
    /// The queue's load without this site's agents.
    pub load_then: Option<f64>,
    /// The queue's load with this site's agents.
    pub load_back: Option<f64>,
}

/// The state of the quorum without the site's nodes.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Quorum {
    pub voters: u32,
    /// Voters needed for a quorum.
    pub needed: u32,
    /// Reachable voters at other sites.
    pub answer_elsewhere: u32,
    /// Whether the reachable voters at other sites form a quorum.
    pub kept: bool,
    /// The leader, according to the responding node.
    pub leader: Option<u64>,
    pub leader_site: Option<String>,
    pub voter_sites: Vec<String>,
    /// The drained sites whose voters would be needed for a quorum if this site were lost.
    pub drained_needed: Vec<String>,
}

/// The remaining work at a drained site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct DrainProgress {
    pub offered: u32,
    pub talking: u32,
    pub wrapping_up: u32,
    waiting: u32,
    leader: Option<u64>,
    leader_site: Option<String>,
}

/// Reads the impact of losing `site`, and the freshness of the response.
pub(crate) fn read(
    connection: &ClusterConnection,
    site: &SiteId,
    linearizable: bool,
) -> Result<(Freshness, ImpactReport), Failure> {
    let request = api::GetSiteImpactRequest { linearizable, site: site.to_string() };
    ImpactReport::of(connection.read(request)?)
}

impl ImpactReport {
    pub(crate) fn of(answer: api::GetSiteImpactResponse) -> Result<(Freshness, Self), Failure> {
        let freshness = Freshness::of(answer.freshness)?;
        let impact = answer
            .impact
            .ok_or_else(|| missing_field_failure(tr!("response-lacks-site-impact")))?;
        let api::SiteImpact {
            site: _,
            state,
            silent: unreachable_note,
            drain,
            revision,
            return_after_ms,
            agents,
            offered,
            talking,
            wrapping_up,
            waiting,
            cut_off,
            load_now_per_mille,
            load_then_per_mille,
            queues,
            quorum,
            load_back_per_mille,
            servers,
        } = impact;
        let word = labels::site_state(state.as_ref());
        let returns_ms = match state.and_then(|state| state.state) {
            Some(State::Returning(returning)) => returning.until_ms,
            _ => None,
        };
        let api::QuorumLeft {
            voters,
            needed,
            answer_elsewhere,
            kept,
            leader,
            leader_site,
            voter_sites,
            drained_needed,
        } = quorum.ok_or_else(|| missing_field_failure(tr!("response-lacks-quorum-impact")))?;
        let quorum = Quorum {
            voters,
            needed,
            answer_elsewhere,
            kept,
            leader,
            leader_site,
            voter_sites,
            drained_needed,
        };
        let impact = Self {
            state: word,
            silent: unreachable_note,
            returns_ms,
            return_after_ms,
            drain: drain.map(Drain::of),
            revision,
            agents: AgentCounts::of(agents),
            offered,
            talking,
            wrapping_up,
            waiting,
            cut_off,
            load_now: load_now_per_mille.map(fraction),
            load_then: load_then_per_mille.map(fraction),
            load_back: load_back_per_mille.or(load_then_per_mille).map(fraction),
            queues: queues.into_iter().map(QueueImpact::of).collect(),
            quorum,
            servers: servers.map(ServerUse::of),
        };
        Ok((freshness, impact))
    }

    /// Returns the progress of a drain.
    pub(crate) fn progress(&self) -> DrainProgress {
        self.work(ImpactScenario::Maintenance)
    }

    /// Returns the work at stake in `scenario`: that on the site's servers, or that of its agents.
    pub(crate) fn work(&self, scenario: ImpactScenario) -> DrainProgress {
        let (offered, talking, wrapping_up) = match &self.servers {
            Some(it) if scenario == ImpactScenario::Maintenance => {
                (it.offered, it.talking, it.wrapping_up)
            }
            _ => (self.offered, self.talking, self.wrapping_up),
        };
        DrainProgress {
            offered,
            talking,
            wrapping_up,
            waiting: self.waiting,
            leader: self.quorum.leader,
            leader_site: self.quorum.leader_site.clone(),
        }
    }

    /// Adds the site's current state, and the load under `scenario`, to `properties`.
    pub(crate) fn add_properties(&self, properties: &mut PropertyList, scenario: ImpactScenario) {
        let then = match scenario {
            ImpactScenario::WithoutSite => self.load_then,
            ImpactScenario::WithSite => self.load_back,
            ImpactScenario::Maintenance => self.load_now,
        };
        let unreachable_note =
            if self.silent { format!(", {}", tr!("state-unreachable")) } else { String::new() };
        properties
            .fact("state", format!("{}{unreachable_note}", localise_static(self.state)))
            .fact("revision", self.revision.to_string())
            .fact("site agents", self.agents.describe())
            .fact("site contacts", self.work(scenario).remaining_text())
            .fact("also affected", tr!("site-ingress-contacts", count = self.cut_off))
            .fact("load", format!("{} → {}", format_load(self.load_now), format_load(then)))
            .fact("quorum", self.quorum.describe())
            .fact("leader", self.progress().describe_leader());
    }

    /// Describes the effect of the loss on the site's agents.
    pub(crate) fn describe_unreachable(&self) -> String {
        let agents = self.agents.logged_in();
        tr!("site-agents-unreachable", agents)
    }

    /// Describes the available agents that the site's return adds. Returns `None` if there are
    /// none.
    pub(crate) fn describe_restored_agents(&self) -> Option<String> {
        let free = self.agents.out_of_service;
        (free > 0).then(|| tr!("site-agents-restored", free))
    }

    /// Formats the table of affected queues.
    pub(crate) fn table(&self, scenario: ImpactScenario) -> String {
        let agents_left = match scenario {
            ImpactScenario::WithoutSite | ImpactScenario::Maintenance => right("LEFT"),
            ImpactScenario::WithSite => right("LEFT").machine_only(),
        };
        let mut table = Table::new([
            left("QUEUE"),
            right("WAITING"),
            right("ONGOING"),
            right("AT SITE"),
            right("SITE AGENTS"),
            agents_left,
            right("AVAIL").human_only(),
            right("LOAD").human_only(),
            right("AVAIL LEFT").machine_only(),
            right("LOAD NOW").machine_only(),
            right("LOAD AFTER").machine_only(),
        ]);
        for queue in &self.queues {
            let (at_site, elsewhere) = (&queue.agents_there, &queue.agents_elsewhere);
            let (free, after) = match scenario {
                ImpactScenario::WithoutSite => (elsewhere.free, queue.load_then),
                ImpactScenario::Maintenance => (elsewhere.free + at_site.free, queue.load_now),
                ImpactScenario::WithSite => {
                    (elsewhere.free + at_site.free + at_site.out_of_service, queue.load_back)
                }
            };
            let (agents_left, free_left, then) = match scenario {
                ImpactScenario::Maintenance => {
                    (elsewhere.logged_in() + at_site.logged_in(), free, after)
                }
                _ => (elsewhere.logged_in(), elsewhere.free, queue.load_then),
            };
            let (now, then) = (format_load(queue.load_now), format_load(then));
            table.row([
                queue.queue.clone(),
                queue.waiting.to_string(),
                queue.handled.to_string(),
                queue.handled_there.to_string(),
                at_site.logged_in().to_string(),
                agents_left.to_string(),
                free.to_string(),
                format!("{now} → {}", format_load(after)),
                free_left.to_string(),
                now,
                then,
            ]);
        }
        table.text("no queues affected")
    }
}

impl QueueImpact {
    fn of(stored: wire::QueueImpact) -> Self {
        let wire::QueueImpact {
            queue,
            waiting,
            handled,
            handled_there,
            agents_there,
            agents_elsewhere,
            load_now_per_mille,
            load_then_per_mille,
            load_back_per_mille,
        } = stored;
        Self {
            queue,
            waiting,
            handled,
            handled_there,
            agents_there: AgentCounts::of(agents_there),
            agents_elsewhere: AgentCounts::of(agents_elsewhere),
            load_now: load_now_per_mille.map(fraction),
            load_then: load_then_per_mille.map(fraction),
            load_back: load_back_per_mille.or(load_then_per_mille).map(fraction),
        }
    }
}

impl QueueImpact {
    /// Returns whether the queue would be overloaded or left without agents.
    pub(crate) fn is_understaffed(&self) -> bool {
        super::overload::exceeds_capacity(self.load_then)
            || (self.agents_there.logged_in() > 0 && self.agents_elsewhere.logged_in() == 0)
    }
}

impl Quorum {
    /// Describes the remaining quorum.
    pub(crate) fn describe(&self) -> String {
        let Self { voters, needed, answer_elsewhere: answer, kept, .. } = self;
        match kept {
            true => tr!("site-quorum-kept", answer, voters, needed),
            false => tr!("site-quorum-lost", answer, voters, needed),
        }
    }

    /// Returns a warning if the nodes of drained sites must stay running.
    pub(crate) fn drained_sites_warning(&self) -> Option<String> {
        let drained = self.drained_needed.join(", ");
        (!drained.is_empty()).then(|| tr!("site-drained-quorum-warning", drained))
    }

    /// Explains why automatic failover is impossible with voters at exactly two sites. Returns
    /// `None` otherwise.
    pub(crate) fn two_sites_warning(&self) -> Option<String> {
        let [one, other] = &self.voter_sites[..] else {
            return None;
        };
        Some(tr!("site-two-sites-warning", one, other))
    }
}

impl DrainProgress {
    /// Describes the remaining work.
    pub(crate) fn remaining_text(&self) -> String {
        let Self { offered, talking, wrapping_up, waiting, .. } = self;
        tr!("site-work-summary", waiting = *waiting, offered, talking, wrapping_up)
    }

    pub(crate) fn describe_leader(&self) -> String {
        match self.leader {
            Some(node) => format_node(node, self.leader_site.as_deref()),
            None => tr!("site-leader-unknown").into(),
        }
    }
}

/// Converts thousandths to a fraction.
fn fraction(per_mille: u64) -> f64 {
    per_mille as f64 / 1_000.0
}

/// Formats a load as a percentage.
pub(crate) fn format_load(load: Option<f64>) -> String {
    let share = |load: f64| Ratio::new((load * 1_000.0).round() as u64, 1_000);
    load.map_or_else(|| tr!("site-load-no-agents").into(), |load| percent(share(load)))
}

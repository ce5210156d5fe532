//! Site rows for dashboard snapshots.

use alloc::collections::BTreeMap;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::{AgentStateCounts, Board, BusyAgentCounts};
use crate::contact::Stage;
use crate::ids::{NodeId, SiteId};
use crate::metrics::{Block, QueueCounters};
use crate::scope::Scope;
use crate::site::Site;
use crate::table::Slot;
use crate::time::Millis;

/// A site's row in a dashboard snapshot.
#[derive(Clone, Debug)]
pub struct SiteRow<'a> {
    /// The site that the row describes, with its configuration and service state.
    pub site: &'a Site,
    /// The site's nodes, sorted by id.
    pub nodes: Vec<NodeId>,
    /// The number of agents working at the site, by state. Offline agents are counted at their home
    /// site.
    pub agents: AgentStateCounts,
    /// The number of busy agents at the site, by activity.
    pub busy: BusyAgentCounts,
    /// The number of waiting contacts whose media is at the site, including those whose ingress is
    /// disconnected.
    pub waiting: u32,
    /// Number of contacts that are offered to or handled by agents at the site.
    pub engaged: u32,
    /// Where this site's contacts are being handled: for each site whose agents are offered or
    /// handling contacts with media at this site, the number of such contacts. Sorted by that
    /// number, largest first.
    pub carried_by: Vec<(&'a SiteId, u32)>,
    /// The site's contact counters for the current interval, the previous interval and the day.
    pub metrics: Block<QueueCounters>,
    /// Today's handling time of the site's agents, including current activity.
    pub handling: Millis,
    /// Today's available time of the site's agents, including current activity.
    pub available: Millis,
}

#[derive(Clone, Copy, Default)]
struct SiteAccumulator {
    agents: AgentStateCounts,
    busy: BusyAgentCounts,
    waiting: u32,
    engaged: u32,
    handling: u64,
    available: u64,
}

impl Board {
    /// Returns the rows of all sites, sorted by id. Scans all agents and contacts.
    pub fn site_rows(&self) -> Vec<SiteRow<'_>> {
        self.site_rows_within(&Scope::default())
    }

    /// Returns the dashboard rows of all sites, counting only the agents and contacts within
    /// `scope`. A site's cumulative `metrics` cannot be filtered, so they are left at zero for
    /// sites outside the scope.
    pub fn site_rows_within(&self, scope: &Scope) -> Vec<SiteRow<'_>> {
        let mut counts = vec![SiteAccumulator::default(); self.sites.slots_max()];
        // Keyed by media site, then by agent site.
        let mut carried = BTreeMap::<Slot<Site>, BTreeMap<Slot<Site>, u32>>::new();
        for contact in self.contacts().filter(|contact| self.covers(scope, contact)) {
            for with in contact.engagements() {
                counts[with.site.index()].engaged += 1;
                *carried.entry(contact.site).or_default().entry(with.site).or_default() += 1;
            }
            let waits = matches!(contact.stage, Stage::Queued | Stage::Stranded { .. });
            let counts_there = waits && contact.is_queued(self.rules);
            counts[contact.site.index()].waiting += u32::from(counts_there);
        }
        let mut slots: Vec<_> = self.sites.slots().collect();
        slots.sort_by_key(|slot| self.site(*slot).id());
        for agent in self.agents().filter(|agent| scope.has_agent(agent)) {
            let home = || {
                let at =
                    slots.binary_search_by_key(&agent.home_site(), |slot| self.site(*slot).id());
                at.ok().map(|at| slots[at])
            };
            let Some(site) = agent.session.map(|session| session.site).or_else(home) else {
                continue;
            };
            let count = &mut counts[site.index()];
            count.agents.add(agent, agent.is_in_service(&self.sites, self.rules));
            count.busy.add(self.activity(agent).0);
            let mut metrics = agent.metrics;
            let (handling, available) = agent.spent(self.now);
            let spans = [handling, available, Millis::ZERO];
            metrics.count_spans(self.now, &self.settings, self.rules, spans);
            count.handling = count.handling.saturating_add(metrics.today.handling_ms);
            count.available = count.available.saturating_add(metrics.today.available_ms);
        }
        let rows = slots.iter().map(|slot| {
            let site = self.site(*slot);
            let SiteAccumulator { agents, busy, waiting, engaged, handling, available } =
                counts[slot.index()];
            let counted = scope.has_site(site.id()).then_some(&site.metrics);
            let carriers = carried.get(slot).into_iter().flatten();
            let mut carried_by: Vec<_> =
                carriers.map(|(with, contacts)| (self.site(*with).id(), *contacts)).collect();
            carried_by.sort_by_key(|(site, contacts)| (Reverse(*contacts), *site));
            SiteRow {
                site,
                nodes: self.nodes_of(*slot),
                agents,
                busy,
                waiting,
                engaged,
                carried_by,
                metrics: counted
                    .map(|block| block.at(self.now, &self.settings))
                    .unwrap_or_default(),
                handling: Millis(handling),
                available: Millis(available),
            }
        });
        rows.collect()
    }
}

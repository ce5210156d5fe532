//! Where each site's agents are logged in.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use acd::agent::Presence;
use acd::board::Board;
use acd::ids::SiteId;
use acd::scope::Scope;
use proto::api::v1 as api;

/// Maximum number of sites in `handled_at` and `agents_at`, so that the size of a response is linear
/// in the number of sites.
pub(super) const DESTINATIONS_MAX: usize = 8;

/// Counts the logged-in agents within `scope` by the site that carries their session, for each home site.
pub(super) fn agents_by_home_site<'a>(
    board: &'a Board,
    scope: &Scope,
) -> BTreeMap<&'a SiteId, Vec<api::AgentsAtSite>> {
    let mut counts = BTreeMap::<&SiteId, BTreeMap<&SiteId, api::AgentsAtSite>>::new();
    let logged_in = board.agents().filter(|agent| agent.presence != Presence::Offline);
    for agent in logged_in.filter(|agent| scope.has_agent(agent)) {
        let site = agent.session.map_or(agent.home_site(), |it| board.site(it.host).id());
        let count = counts.entry(agent.home_site()).or_default().entry(site).or_insert_with(|| {
            api::AgentsAtSite { site: site.to_string(), connected: 0, unreachable: 0 }
        });
        match agent.presence {
            Presence::Unreachable { .. } => count.unreachable += 1,
            _ => count.connected += 1,
        }
    }
    counts.into_iter().map(|(home, sites)| (home, largest(sites.into_values().collect()))).collect()
}

/// Keeps the [`DESTINATIONS_MAX`] sites with the most agents, ordered by site id.
fn largest(mut sites: Vec<api::AgentsAtSite>) -> Vec<api::AgentsAtSite> {
    sites.sort_by_key(|site| Reverse(site.connected + site.unreachable));
    sites.truncate(DESTINATIONS_MAX);
    sites.sort_by(|a, b| a.site.cmp(&b.site));
    sites
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_largest_destinations_are_listed() {
        let site =
            |n| api::AgentsAtSite { site: format!("site-{n:02}"), connected: n, unreachable: 1 };
        assert_eq!(largest((0..64).map(site).collect()), (56..64).map(site).collect::<Vec<_>>());
    }
}

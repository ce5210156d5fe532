//! Tells the workspace what keeps offers from its agent, and to which site's gateway it should move.

use client::live::OfferBlock;
use proto::api::v1 as api;
use serde::Serialize;

use crate::cluster::nodes::ClusterHealth;

/// The `availability` field of the workspace's state.
#[derive(Debug, Default, Serialize)]
pub(super) struct Availability {
    /// Has the additional cause `no-quorum`, which no node can report.
    block: Option<OfferBlock>,
    /// The sites whose gateways are better for the page than this one. Empty if it should stay.
    move_to: Vec<String>,
    /// The site at which the agent works, which the page tries first.
    work_site: Option<String>,
    /// This gateway's site, if it is in service. The page may have reached it by the centre's name.
    gateway_site: Option<String>,
}

impl Availability {
    /// Describes a session on an island, which has no alternative and needs no quorum.
    pub fn on_island(section: api::Availability) -> Self {
        Self { block: section.block.map(Into::into), ..Self::default() }
    }

    /// Describes a session that the gateway at site `own` holds at a node of site `node_site`.
    pub fn in_cluster(
        section: api::Availability,
        health: &ClusterHealth,
        own: &str,
        node_site: Option<&str>,
    ) -> Self {
        if health.lacks_quorum {
            let block = OfferBlock { cause: "no-quorum".to_owned(), site: None, total: true };
            return Self { block: Some(block), ..Self::default() };
        }
        let (active, drained) = (&health.service.active, &health.service.drained);
        let work_site = section.work_site.or(node_site.map(str::to_owned));
        let move_to = if node_site == Some(own) && !section.move_to.is_empty() {
            // The node reports a drain sooner than the gateway's poll.
            section.move_to
        } else if drained.contains(own) {
            active.iter().cloned().collect()
        } else {
            work_site
                .iter()
                .filter(|site| *site != own && active.contains(*site))
                .cloned()
                .collect()
        };
        let gateway_site = active.contains(own).then(|| own.to_owned());
        Self { block: section.block.map(Into::into), move_to, work_site, gateway_site }
    }
}

#[cfg(test)]
mod tests {
    use upstream::discovery::SiteService;

    use super::*;

    /// Returns where the page of a Lviv agent should move from the gateway and node in Kyiv.
    fn targets(active: &[&str], drained: &[&str]) -> Vec<String> {
        let set = |sites: &[&str]| sites.iter().map(ToString::to_string).collect();
        let service = SiteService { active: set(active), drained: set(drained) };
        let health = ClusterHealth { service, ..ClusterHealth::default() };
        let section = api::Availability { work_site: Some("lviv".into()), ..Default::default() };
        Availability::in_cluster(section, &health, "kyiv", Some("kyiv")).move_to
    }

    #[test]
    fn page_prefers_home_site_and_leaves_drained_site() {
        assert_eq!(targets(&["dnipro", "kyiv", "lviv"], &[]), ["lviv"]);
        assert!(targets(&["dnipro", "kyiv"], &["lviv"]).is_empty());
        assert!(targets(&["dnipro", "kyiv"], &[]).is_empty(), "the home site is down");
        assert_eq!(targets(&["dnipro"], &["kyiv"]), ["dnipro"]);
        assert!(targets(&[], &["kyiv"]).is_empty(), "no site is in service");
    }

    #[test]
    fn lost_quorum_blocks_all_offers() {
        let health = ClusterHealth { lacks_quorum: true, ..ClusterHealth::default() };
        let availability = Availability::in_cluster(Default::default(), &health, "kyiv", None);
        let block = availability.block.expect("a block");
        assert_eq!((&*block.cause, block.total), ("no-quorum", true));
    }
}

//! Preconditions for starting and ending an island.

use std::time::Duration;

use acd::Centre;
use acd::event::SiteState;
use acd::ids::NodeId;
use acd::island::Island;
use acd::limits::GIVEN_BACK_KEPT;
use acd::site::{NodeRole, Site};
use acd::time::LogTime;

use super::quorum_history::QUORUM_LOSS_TIMEOUT;

/// Maximum staleness of the state from which an island starts.
const STALENESS_MAX: Duration = Duration::from_secs(10);
/// Maximum staleness of the state from which an island starts, if the node has not confirmed a
/// quorum since startup. Log entries can be half a minute apart.
const STARTUP_STALENESS_MAX_MS: u64 = 10 * 60_000;
/// Time allowed for gateways to end island mode once the quorum is back, which normally takes a
/// second or two.
///
/// Must be less than the 5 minutes (`stranded_for`) for which a cluster that was leaderless keeps
/// callers' queue positions.
const END_TIMEOUT: Duration = Duration::from_secs(3 * 60);

/// Returns whether a lost site is back in the cluster, so that its island should end.
///
/// A site drained in the meantime counts as back: it gets no work from the cluster and must not
/// serve callers by itself either.
pub fn has_rejoined(site: &Site) -> bool {
    use SiteState as S;
    !site.silent && matches!(site.state, S::Active | S::Draining | S::Drained)
}

/// Returns whether the gateways are overdue in ending an island. `quorum_duration` is how long the
/// quorum has been available.
pub(super) fn is_island_abandoned(site: &Site, quorum_duration: Option<Duration>) -> bool {
    has_rejoined(site)
        && quorum_duration.is_some_and(|quorum_duration| quorum_duration > END_TIMEOUT)
}

/// Returns whether an island that ended at `ended_at` is so old that the cluster may have merged it
/// and since dropped its record of the merge.
pub(super) fn is_past_merge_retention(ended_at: LogTime, wall_ms: u64) -> bool {
    LogTime(wall_ms).since(ended_at) > GIVEN_BACK_KEPT
}

/// Returns whether the island with the state `island` has calls that are not yet merged into
/// `cluster`, which the site's next island must therefore take over.
pub fn has_calls_to_continue(island: &Centre, cluster: &Centre) -> bool {
    let merge = island.island().and_then(|own| cluster.merge_of(own.island.epoch));
    !merge.is_some_and(|merge| merge.whole) && !island.is_passed_over(cluster)
}

/// The inputs for deciding whether a node may start an island.
pub struct StartConditions<'a> {
    /// The node's copy of the cluster state.
    pub centre: &'a Centre,
    /// The node that would host the island.
    pub node: NodeId,
    /// Whether the node has stopped after a fatal error.
    pub has_halted: bool,
    /// The time since the node last confirmed a quorum, or `None` if it has not done so since
    /// startup.
    pub quorum_age: Option<Duration>,
    /// How stale the node's state was at its last quorum confirmation, or `None` if it has not
    /// caught up since startup.
    pub staleness: Option<Duration>,
    /// The node's wall-clock time.
    pub wall_ms: u64,
    /// The principal that requested the island.
    pub requester: &'a str,
    /// Whether an operator made the request. Operators may accept stale state.
    pub by_operator: bool,
    /// The operator who ended the last island, if there has been no quorum since.
    pub ended_by: Option<String>,
    /// Whether the node has an ended island with calls that exist nowhere else yet.
    pub has_unmerged_calls: bool,
    /// The other nodes at the site that have an island, each with its island.
    pub peer_islands: Vec<(u64, Island)>,
}

impl StartConditions<'_> {
    /// Returns a human-readable reason why no island may start, or `None` if one may.
    pub fn refusal(&self) -> Option<String> {
        let Self { centre, node, has_halted, quorum_age, staleness, wall_ms, ended_by, .. } = self;
        let refused = |why: &str| Some(why.to_owned());
        if *has_halted {
            return refused("this node has stopped");
        }
        let site = centre.members().find(|(member, _)| member.id == *node).map(|(_, site)| site);
        let Some(site) = site.and_then(|site| centre.site(site)) else {
            return refused("this node does not belong to a site yet");
        };
        if site.options.island.is_none() {
            return Some(format!(
                "{} cannot enter island mode: `island` is not set for this site",
                site.id()
            ));
        }
        match centre.node(*node) {
            Some(own) if own.leaving => return refused("this node is being retired"),
            Some(own) if own.role == NodeRole::Witness => return refused("this node is a witness"),
            _ => {}
        }
        if matches!(site.state, SiteState::Draining | SiteState::Drained) {
            return refused("this site is drained or draining");
        }
        if quorum_age.is_some_and(|quorum_age| quorum_age <= QUORUM_LOSS_TIMEOUT) {
            return refused("this node can still reach a quorum");
        }
        let is_behind = match staleness {
            Some(staleness) => *staleness > STALENESS_MAX,
            None => wall_ms.saturating_sub(centre.now().0) > STARTUP_STALENESS_MAX_MS,
        };
        if is_behind && !self.by_operator {
            return refused("this node's copy of the cluster state is out of date");
        }
        if let Some(person) = ended_by.as_ref().filter(|_| !self.by_operator) {
            let why = "has ended the last island, and no majority was heard since";
            return Some(format!("{person} {why}"));
        }
        // A site has only one island, unless a connector would otherwise lose its calls.
        let will_do = |island: &Island| {
            !self.has_unmerged_calls && !island.is_out_of_date(self.requester, centre.merges())
        };
        let (other, _) = self.peer_islands.iter().find(|(_, island)| will_do(island))?;
        Some(format!("node {other} is already running in island mode"))
    }
}

#[cfg(test)]
mod tests {
    use acd::command::{ClusterCommand, Command, Put, SiteCommand, Submission};
    use acd::config::{SiteConfig, SiteOptions, WholeSite};
    use acd::ids::{Seq, SiteId};
    use acd::limits::CLUSTER_VERSION_MAX;
    use acd::time::Millis;
    use test_support::{label, principal};

    use super::*;

    const NOW: u64 = 1_795_420_800_000;

    /// Creates a centre with node 1 in Kyiv. `island_delay` is the site's delay before island mode,
    /// or `None` to disable island mode.
    fn centre_with_island_delay(island_delay: Option<Millis>) -> Centre {
        let (mut centre, site) = (Centre::new(), SiteId::new("kyiv").unwrap());
        let init = ClusterCommand::Init {
            cluster: label("Test"),
            site: site.clone(),
            admin: principal("olena"),
            replay: false,
            rules: Some(CLUSTER_VERSION_MAX),
        };
        let config = SiteConfig::new(site, label("Kyiv"));
        let put_site = Put::new(WholeSite {
            config,
            options: SiteOptions { island: island_delay, ..SiteOptions::default() },
        });
        for (index, command) in (1..).zip([Command::from(init), Command::from(put_site)]) {
            let submission = Submission::new(principal("olena"), command);
            centre.apply(index, LogTime(NOW), submission, &mut Vec::new()).unwrap();
        }
        centre
    }

    /// Returns the island start conditions of a healthy node that was partitioned ten seconds ago.
    fn partitioned_conditions(centre: &Centre) -> StartConditions<'_> {
        StartConditions {
            centre,
            node: NodeId(1),
            has_halted: false,
            quorum_age: Some(Duration::from_secs(10)),
            staleness: Some(Duration::ZERO),
            wall_ms: NOW,
            requester: "pbx-1",
            by_operator: false,
            ended_by: None,
            has_unmerged_calls: false,
            peer_islands: Vec::new(),
        }
    }

    /// Returns an island in Kyiv with one connector, started `after_ms` after the partition.
    fn island(after_ms: u64, ingress: &str) -> Island {
        Island {
            epoch: 1 + after_ms,
            site: SiteId::new("kyiv").unwrap(),
            began: LogTime(NOW + after_ms),
            index: 2,
            after: Seq(0),
            front_ends: vec![principal(ingress)],
        }
    }

    #[test]
    fn second_island_starts_only_if_calls_would_be_lost() {
        let mut centre = centre_with_island_delay(Some(Millis::minutes(1)));
        let (drawn, items) = (Seq(0), Vec::new());
        let back =
            ClusterCommand::Adopt { island: island(5, "pbx-1"), drawn, part: 0, last: true, items };
        let back = Submission::new(principal("node-1"), back.into());
        centre.apply(3, LogTime(NOW), back, &mut Vec::new()).unwrap();
        let is_refused = |requester, has_unmerged_calls, other: Island| {
            let peer_islands = vec![(2, other)];
            StartConditions {
                requester,
                has_unmerged_calls,
                peer_islands,
                ..partitioned_conditions(&centre)
            }
            .refusal()
            .is_some()
        };
        assert!(is_refused("pbx-2", false, island(0, "pbx-2")));
        assert!(
            !is_refused("pbx-2", true, island(0, "pbx-2")),
            "the connector's own island has calls too"
        );
        assert!(
            !is_refused("pbx-1", false, island(0, "pbx-2")),
            "that island has none of the connector's calls"
        );
        assert!(
            !is_refused("pbx-2", false, island(0, "pbx-1")),
            "the site has operated without the connector"
        );
        assert!(is_refused("pbx-1", false, Island { index: 3, ..island(9, "pbx-2") }));
    }

    #[test]
    fn island_starts_only_if_callers_are_not_served_elsewhere() {
        let centre = centre_with_island_delay(Some(Millis::minutes(1)));
        let minutes = |minutes: u64| Millis::minutes(minutes).0;
        let started = |after: u64| StartConditions {
            quorum_age: None,
            staleness: None,
            wall_ms: NOW + minutes(after),
            ..partitioned_conditions(&centre)
        };
        assert_eq!(partitioned_conditions(&centre).refusal(), None);
        assert_eq!(started(9).refusal(), None, "the node restarted while partitioned");
        let too_late = "this node's copy of the cluster state is out of date";
        assert_eq!(started(11).refusal().as_deref(), Some(too_late));
        let by_operator = StartConditions {
            by_operator: true,
            ended_by: Some("olena".to_owned()),
            ..started(11)
        };
        assert_eq!(by_operator.refusal(), None, "the node and its links lost power");

        type Change = fn(&mut StartConditions<'_>);
        let cases: [(Change, &str); 6] = [
            (|node| node.has_halted = true, "this node has stopped"),
            (|node| node.node = NodeId(9), "this node does not belong to a site yet"),
            (
                |node| node.quorum_age = Some(Duration::from_secs(2)),
                "this node can still reach a quorum",
            ),
            (|node| node.staleness = Some(Duration::from_secs(11)), too_late),
            (
                |node| node.ended_by = Some("olena".to_owned()),
                "olena has ended the last island, and no majority was heard since",
            ),
            (
                |node| node.peer_islands.push((2, island(0, "pbx-1"))),
                "node 2 is already running in island mode",
            ),
        ];
        for (change, why) in cases {
            let mut node = partitioned_conditions(&centre);
            change(&mut node);
            assert_eq!(node.refusal().as_deref(), Some(why));
        }
    }

    #[test]
    fn island_ends_when_site_is_active_or_drained() {
        let (mut centre, site) = (centre_with_island_delay(None), SiteId::new("kyiv").unwrap());
        let mut is_back_after = |index, by, command: SiteCommand| {
            let submission = Submission::new(principal(by), command.into());
            centre.apply(index, LogTime(NOW), submission, &mut Vec::new()).unwrap();
            let site = centre.site(&site).unwrap();
            let is_left =
                |minutes: u64| is_island_abandoned(site, Some(Duration::from_secs(60 * minutes)));
            assert!(!is_left(2), "the site's gateways may be about to end island mode");
            assert_eq!(
                is_left(4),
                has_rejoined(site),
                "the island is abandoned once the site is back"
            );
            has_rejoined(site)
        };
        let kyiv = || SiteId::new("kyiv").unwrap();
        assert!(!is_back_after(3, "node-1", SiteCommand::Lost { site: kyiv() }));
        assert!(!is_back_after(4, "node-1", SiteCommand::CaughtUp { site: kyiv() }));
        let drain = SiteCommand::Drain {
            site: kyiv(),
            deadline: Millis::minutes(5),
            expiry: Millis::minutes(60),
            callback: false,
            force: false,
            expected: None,
        };
        assert!(is_back_after(5, "olena", drain));
        assert!(is_back_after(6, "olena", SiteCommand::Return { site: kyiv(), expected: None }));
    }

    #[test]
    fn island_older_than_merge_history_is_not_merged() {
        let after = |days| is_past_merge_retention(LogTime(NOW), NOW + Millis::days(days).0);
        assert!(!after(399) && after(401));
    }

    #[test]
    fn site_without_island_setting_cannot_start_one() {
        let why = partitioned_conditions(&centre_with_island_delay(None)).refusal();
        assert_eq!(
            why.as_deref(),
            Some("kyiv cannot enter island mode: `island` is not set for this site")
        );
    }
}

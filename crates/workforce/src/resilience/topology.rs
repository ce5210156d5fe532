//! The cluster's members and links, the failures that can affect them, and the quorum that remains.

use std::collections::BTreeSet;
use std::slice;

use acd::ids::SiteId;
use acd::time::Millis;
use proto::api::v1 as api;
use proto::api::v1::failure_scenario::Kind;

/// A node of the cluster.
#[derive(Clone, Debug)]
pub struct Member {
    /// The node's number.
    pub node: u64,
    /// The node's site.
    pub site: SiteId,
    /// Whether the node votes.
    pub is_voter: bool,
    /// Whether the node is a witness, which serves no users.
    pub is_witness: bool,
    /// Whether the node responds and has its whole log.
    pub is_up: bool,
}

/// The cluster's members and links.
#[derive(Clone, Debug, Default)]
pub struct Topology {
    /// All nodes.
    pub members: Vec<Member>,
    /// The leader, if one is known.
    pub leader: Option<u64>,
    /// The links that are down, in either direction.
    pub failed_links: BTreeSet<[SiteId; 2]>,
    /// The time from a leader's loss until its successor routes.
    pub election: Millis,
    /// The time after which a leader declares an unreachable site lost.
    pub detection: Millis,
    /// The time until leadership has moved away from a failed link.
    pub link_recovery: Millis,
    /// The time until the calls of a silent connector or PBX are no longer offered.
    pub connector_recovery: Millis,
}

/// A failure that is assessed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// A site's nodes, gateways and PBX. Its agents reconnect to another site.
    Site(SiteId),
    /// A site, together with its agents.
    SiteAndAgents(SiteId),
    /// A node at a site.
    Node(u64, SiteId),
    /// The link between two sites.
    Link([SiteId; 2]),
    /// A site's gateways.
    Gateway(SiteId),
    /// A site's PBX, with its trunks.
    Pbx(SiteId),
    /// Two sites, together with their agents.
    SitePair([SiteId; 2]),
}

impl Failure {
    /// Returns the sites at which something fails.
    pub fn sites(&self) -> &[SiteId] {
        match self {
            Self::Link(sites) | Self::SitePair(sites) => sites,
            Self::Site(site)
            | Self::SiteAndAgents(site)
            | Self::Node(_, site)
            | Self::Gateway(site)
            | Self::Pbx(site) => slice::from_ref(site),
        }
    }

    /// Returns the sites that fail as a whole.
    pub(super) fn lost_sites(&self) -> &[SiteId] {
        match self {
            Self::Site(_) | Self::SiteAndAgents(_) | Self::SitePair(_) => self.sites(),
            _ => &[],
        }
    }

    /// Returns whether the failure stops a node.
    pub fn stops(&self, member: &Member) -> bool {
        matches!(self, Self::Node(node, _) if *node == member.node)
            || self.lost_sites().contains(&member.site)
    }
}

impl From<&Failure> for api::FailureScenario {
    fn from(failure: &Failure) -> Self {
        let (kind, node) = match failure {
            Failure::Site(_) => (Kind::Site, None),
            Failure::SiteAndAgents(_) => (Kind::SiteAndAgents, None),
            Failure::Node(node, _) => (Kind::Node, Some(*node)),
            Failure::Link(_) => (Kind::Link, None),
            Failure::Gateway(_) => (Kind::Gateway, None),
            Failure::Pbx(_) => (Kind::Pbx, None),
            Failure::SitePair(_) => (Kind::SitePair, None),
        };
        let sites = failure.sites().iter().map(ToString::to_string).collect();
        Self { kind: kind.into(), sites, node }
    }
}

impl Topology {
    /// Returns the topology after `failure`.
    #[must_use]
    pub fn after(&self, failure: &Failure) -> Self {
        let mut after = self.clone();
        after.members.iter_mut().for_each(|member| member.is_up &= !failure.stops(member));
        if let Failure::Link(sites) = failure {
            after.failed_links.insert(sites.clone());
        }
        after
    }

    /// Returns the topology with all nodes and links up.
    pub(super) fn repaired(&self) -> Self {
        let members = self.members.iter().map(|member| Member { is_up: true, ..member.clone() });
        Self { members: members.collect(), failed_links: BTreeSet::new(), ..self.clone() }
    }

    /// Returns current failures whose repair lets the quorum survive `failure`. None is superfluous.
    /// The result is meaningful only if the quorum of the repaired topology survives `failure`.
    pub(super) fn repairs_for(&self, failure: &Failure) -> Vec<Failure> {
        let nodes = self.members.iter().filter(|member| !member.is_up);
        let nodes = nodes.map(|member| Failure::Node(member.node, member.site.clone()));
        let links = self.failed_links.iter().cloned().map(|mut ends| {
            ends.sort();
            ends
        });
        let links = links.collect::<BTreeSet<_>>().into_iter().map(Failure::Link);
        let (mut remaining, mut repairs) = (self.repaired().after(failure), Vec::new());
        for current in nodes.chain(links) {
            match remaining.after(&current) {
                unrepaired if unrepaired.has_quorum() => remaining = unrepaired,
                _ => repairs.push(current),
            }
        }
        repairs
    }

    pub(super) fn voters(&self) -> usize {
        self.members.iter().filter(|member| member.is_voter).count()
    }

    pub(super) fn members_up(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.is_up)
    }

    /// Returns the numbers of the nodes that are up.
    pub fn nodes_up(&self) -> Vec<u64> {
        self.members_up().map(|member| member.node).collect()
    }

    pub(super) fn sites_up(&self) -> BTreeSet<&SiteId> {
        self.members_up().map(|member| &member.site).collect()
    }

    /// Returns the sites that have nodes, but none that is up and serves users.
    pub(super) fn unusable_sites(&self) -> Vec<SiteId> {
        let serving = self.members_up().filter(|member| !member.is_witness);
        let serving: BTreeSet<_> = serving.map(|member| &member.site).collect();
        let sites = self.members.iter().map(|member| &member.site);
        sites.filter(|site| !serving.contains(site)).cloned().collect()
    }

    pub(super) fn is_linked(&self, one: &SiteId, other: &SiteId) -> bool {
        one == other || !self.failed_links.iter().any(|it| it.contains(one) && it.contains(other))
    }

    /// Returns the number of voters that a node at `site` reaches directly.
    fn voters_reached(&self, site: &SiteId) -> usize {
        self.members_up().filter(|it| it.is_voter && self.is_linked(site, &it.site)).count()
    }

    /// Returns the most voters that one voter reaches, including itself.
    pub(super) fn voters_left(&self) -> usize {
        let sites: BTreeSet<_> =
            self.members_up().filter(|it| it.is_voter).map(|it| &it.site).collect();
        sites.into_iter().map(|site| self.voters_reached(site)).max().unwrap_or(0)
    }

    /// Returns whether a voter can reach a majority of the voters.
    pub fn has_quorum(&self) -> bool {
        self.voters_left() * 2 > self.voters()
    }

    /// Returns whether `site` has no quorum of its own, and no link to another site.
    pub(super) fn is_isolated(&self, site: &SiteId) -> bool {
        self.voters_reached(site) * 2 <= self.voters()
            && self.members_up().all(|it| it.site == *site || !self.is_linked(site, &it.site))
    }

    /// Returns how long `failure` pauses routing at all sites, and the time until contacts are routed
    /// around it. Both assume that a quorum remains.
    pub(super) fn recovery(&self, failure: &Failure) -> (Millis, Millis) {
        let after = self.after(failure);
        let leader = after.members_up().find(|member| Some(member.node) == self.leader);
        let leader = leader.filter(|it| after.voters_reached(&it.site) * 2 > self.voters());
        let pause = if leader.is_some() { Millis::ZERO } else { self.election };
        let rerouting = match failure {
            Failure::Node(_, site) if after.sites_up().contains(site) => Millis::ZERO,
            Failure::Link(ends) if leader.is_some_and(|it| !ends.contains(&it.site)) => {
                Millis::ZERO
            }
            Failure::Link(_) => self.link_recovery,
            Failure::Gateway(_) | Failure::Pbx(_) => self.connector_recovery,
            _ => self.detection,
        };
        (pause, Millis(pause.0 + rerouting.0))
    }
}

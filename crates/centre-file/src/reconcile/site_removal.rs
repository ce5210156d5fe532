//! Removes a site with its nodes, and gives its agents and work to another site.
//!
//! The removal takes as long as the site's conversations and the copying of its last data. It keeps
//! no state: a caller plans again before each [step](SiteRemoval::advance), so it can resume at any
//! time and from any machine.

use std::collections::BTreeMap;

use acd::command::{Command, SiteCommand};
use acd::config::{Object as Whole, SitePolicy};
use acd::features::sign_in::gateway_principal;
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::members::survival;
use acd::roles::{Role, Roles, owned_node};
use acd::text::Label;
use acd::time::Millis;
use client::ClientError;
use i18n::{LastCopy, refusal, tr};
use proto::api::v1 as api;
use proto::stored::v1::NodeRole;
use proto::stored::v1::site_state::State;

use super::cluster::Cluster;
use super::difference::{ObjectChange, changed, removed};
use super::object::ObjectKind;
use super::plan::Plan;
use super::running::{ReadError, RunningConfig};
use super::send::{Outcome, is_stale, send};

/// How long offers may keep ringing at the site.
const DRAIN_DEADLINE: Millis = Millis::seconds(30);
/// When the site returns to service if the removal is abandoned.
const DRAIN_EXPIRY: Millis = Millis::hours(24);

/// The largest weight of a site in a queue's policy.
const SHARE_MAX: u32 = 1_000;

/// Why a site cannot be removed. The texts are in the current language.
#[derive(Debug)]
pub enum RemovalObstacle {
    /// The site does not exist, or has already been removed.
    UnknownSite,
    /// A precondition does not hold.
    Blocked {
        /// The failed precondition.
        why: String,
        /// What to do instead.
        remedy: String,
    },
}

/// The state from which a removal is planned.
pub struct RemovalInputs {
    status: api::ClusterStatus,
    running: RunningConfig,
}

impl RemovalInputs {
    /// Reads the membership and the configuration.
    ///
    /// # Errors
    ///
    /// Fails without a quorum.
    pub async fn read(cluster: &Cluster) -> Result<Self, ReadError> {
        let response = cluster.query(api::GetClusterRequest { linearizable: true }).await?;
        let running = RunningConfig::read(cluster).await?;
        Ok(Self { status: response.cluster.unwrap_or_default(), running })
    }
}

/// What a removal waits for after a step.
#[derive(Debug)]
pub enum RemovalProgress {
    /// The site's conversations, or the detection of its loss.
    Draining,
    /// The leader, which first lets other nodes copy the data that only the site has.
    Leaving,
    /// An agent or contact that still uses the site, as the cluster's rejection says.
    InUse {
        /// The rejection's code.
        code: String,
        /// The rejection's English text.
        message: String,
    },
    /// Nothing: the site is gone.
    Removed,
}

impl RemovalProgress {
    /// Describes the progress in the current language.
    pub fn describe(&self) -> String {
        match self {
            Self::Draining => tr!("site-removal-draining").to_owned(),
            Self::Leaving => tr!("site-removal-leaving").to_owned(),
            Self::InUse { code, message } => {
                tr!("site-removal-in-use", why = refusal(code, message, &BTreeMap::new()))
            }
            Self::Removed => tr!("site-removal-done").to_owned(),
        }
    }
}

/// The remaining work of a site's removal.
pub struct SiteRemoval {
    site: SiteId,
    /// The site that takes over the agents, ingresses and routing steps.
    pub successor: SiteId,
    /// Whether the centre survives the loss of any one site now, but not after the removal.
    pub loses_tolerance: bool,
    state: Option<State>,
    nodes: Vec<api::NodeStatus>,
    /// The changes of objects that name the site.
    moves: Plan,
    /// The deletion of the site's gateways and connectors.
    deletions: Plan,
    feature_level: u32,
}

impl SiteRemoval {
    /// Plans the removal of `site` by `caller`. `successor` defaults to a site in service.
    ///
    /// # Errors
    ///
    /// Fails if no other site can take over, or if the caller's identity would go with the site.
    pub fn plan(
        RemovalInputs { status, running }: RemovalInputs,
        site: &SiteId,
        successor: Option<&SiteId>,
        caller: &PrincipalId,
    ) -> Result<Self, RemovalObstacle> {
        let own = status.sites.iter().find(|it| it.id == site.as_str());
        let own = own.ok_or(RemovalObstacle::UnknownSite)?;
        let successor = choose_successor(&status, site, successor)?;
        if owned_node(caller).is_some_and(|node| own.nodes.contains(&node.0)) {
            let remedy = tr!("site-removal-own-remedy", site = successor);
            return Err(RemovalObstacle::Blocked { why: tr!("site-removal-own").into(), remedy });
        }
        let survives = |without: Option<&SiteId>| {
            let voting =
                status.nodes.iter().filter(|it| !it.leaving && it.role() != NodeRole::Learner);
            let sites: Vec<_> = voting.flat_map(|node| SiteId::new(&node.site)).collect();
            survival(sites.iter().filter(|at| Some(*at) != without)).why.is_empty()
        };
        let (mut moves, mut deletions) = (Vec::new(), Vec::new());
        for (object, existing) in &running.objects {
            if is_gateway_of(&existing.whole, site) {
                deletions.push(removed(object, existing));
            } else {
                let after = rehome(existing.whole.clone(), site, &successor);
                moves.extend(changed(
                    object,
                    existing.revision,
                    &existing.whole,
                    &after,
                    running.now,
                ));
            }
        }
        let order = |changes: Vec<ObjectChange>| {
            Plan::of_changes(changes, &running, caller).expect("no overflow changes")
        };
        Ok(Self {
            site: site.clone(),
            loses_tolerance: survives(None) && !survives(Some(site)),
            state: own.state.and_then(|it| it.state),
            nodes: status.nodes.iter().filter(|it| it.site == site.as_str()).cloned().collect(),
            moves: order(moves),
            deletions: order(deletions),
            feature_level: running.feature_level,
            successor,
        })
    }

    /// Lists the consequences in the current language.
    pub fn consequences(&self) -> Vec<String> {
        let (site, successor) = (&self.site, &self.successor);
        let mut lines = Vec::new();
        let (agents, others): (Vec<_>, Vec<_>) =
            self.moves.changes.iter().partition(|it| it.object.kind == ObjectKind::Agent);
        if !agents.is_empty() {
            lines.push(tr!("site-removal-agents", count = agents.len(), successor));
        }
        let names = |changes: &[&ObjectChange]| {
            let name =
                |it: &&ObjectChange| format!("{} {}", it.object.kind.keyword(), it.object.id);
            changes.iter().map(|it| name(it).trim().to_owned()).collect::<Vec<_>>().join(", ")
        };
        if !others.is_empty() {
            lines.push(tr!("site-removal-objects", objects = names(&others), successor));
        }
        if !self.nodes.is_empty() {
            lines.push(match self.state {
                Some(State::Lost(_)) => tr!("site-removal-lost").to_owned(),
                _ => tr!("site-removal-drain").to_owned(),
            });
        }
        for node in &self.nodes {
            lines.push(tr!("site-removal-node", node = node.node, address = node.address));
            let warnings = LastCopy::all_of(node).into_iter().map(LastCopy::warning);
            lines.extend(warnings.map(|warning| format!("{}: {warning}", tr!("node-last-copy"))));
        }
        let gateways: Vec<_> = self.deletions.changes.iter().collect();
        if !gateways.is_empty() {
            lines.push(tr!("site-removal-gateways", objects = names(&gateways)));
        }
        lines.push(tr!("site-removal-outside", site));
        lines.extend(self.loses_tolerance.then(|| tr!("site-removal-fewer").to_owned()));
        lines
    }

    /// Sends the commands that are possible now.
    ///
    /// # Errors
    ///
    /// Fails if a command is rejected for a reason that does not pass by itself.
    pub async fn advance(
        self,
        cluster: &Cluster,
        reason: Option<&Label>,
    ) -> Result<RemovalProgress, ClientError> {
        match self.send_next(cluster, reason).await {
            Err(error) if is_stale(&error) => Ok(RemovalProgress::Draining),
            Err(ClientError::Refused { code, message }) if code == "in-use" => {
                Ok(RemovalProgress::InUse { code, message })
            }
            progress => progress,
        }
    }

    async fn send_next(
        self,
        cluster: &Cluster,
        reason: Option<&Label>,
    ) -> Result<RemovalProgress, ClientError> {
        let Self { site, state, nodes, moves, deletions, feature_level, .. } = self;
        let command = async |command: SiteCommand| {
            cluster.send(Command::Site(command), reason).await.reply.map(drop)
        };
        apply(cluster, moves, feature_level, reason).await?;
        if nodes.iter().any(|node| !node.leaving) {
            match state {
                Some(State::Drained(_)) => {}
                Some(State::Lost(_)) => {
                    command(SiteCommand::Rescue { site, expected: None }).await?;
                }
                Some(State::Draining(_) | State::Suspect(_)) => {
                    return Ok(RemovalProgress::Draining);
                }
                _ => {
                    let (deadline, expiry) = (DRAIN_DEADLINE, DRAIN_EXPIRY);
                    let (callback, force, expected) = (false, false, None);
                    command(SiteCommand::Drain {
                        site,
                        deadline,
                        expiry,
                        callback,
                        force,
                        expected,
                    })
                    .await?;
                    return Ok(RemovalProgress::Draining);
                }
            }
            for node in nodes.iter().filter(|node| !node.leaving).map(|it| NodeId(it.node)) {
                command(SiteCommand::RetireNode { node, fewer: true, expected: None }).await?;
            }
            return Ok(RemovalProgress::Leaving);
        }
        if !nodes.is_empty() {
            return Ok(RemovalProgress::Leaving);
        }
        apply(cluster, deletions, feature_level, reason).await?;
        command(SiteCommand::Delete { site, expected: None }).await?;
        Ok(RemovalProgress::Removed)
    }
}

async fn apply(
    cluster: &Cluster,
    Plan { changes, waves, .. }: Plan,
    feature_level: u32,
    reason: Option<&Label>,
) -> Result<(), ClientError> {
    let outcomes = send(cluster, &changes, feature_level, waves, reason, |_, _| {}).await;
    outcomes.into_iter().try_for_each(|outcome| match outcome {
        Outcome::Failed { error, .. } => Err(error),
        _ => Ok(()),
    })
}

/// Returns `requested`, or else the site in service with the highest leader priority. It must have
/// a voter that serves agents.
fn choose_successor(
    status: &api::ClusterStatus,
    site: &SiteId,
    requested: Option<&SiteId>,
) -> Result<SiteId, RemovalObstacle> {
    let candidates = status.sites.iter().filter(|other| {
        let mut nodes = status.nodes.iter().filter(|node| node.site == other.id && !node.leaving);
        other.id != site.as_str()
            && requested.is_none_or(|requested| other.id == requested.as_str())
            && nodes.any(|node| node.role() == NodeRole::Voter)
    });
    let best = candidates.min_by_key(|other| {
        let is_active =
            matches!(other.state.as_ref().and_then(|it| it.state.as_ref()), Some(State::Active(_)));
        (!is_active, u32::MAX - other.leader_priority)
    });
    best.and_then(|it| SiteId::new(&it.id).ok()).ok_or_else(|| RemovalObstacle::Blocked {
        why: tr!("site-removal-no-successor").into(),
        remedy: tr!("site-removal-no-successor-remedy").into(),
    })
}

/// Returns whether `object` is the principal of a gateway or connector at `site`.
fn is_gateway_of(object: &Whole, site: &SiteId) -> bool {
    let Whole::Principal(principal) = object else { return false };
    gateway_principal(site).is_ok_and(|id| id == principal.id)
        || principal.site.as_ref() == Some(site)
            && principal.roles.any_of(Roles::of(&[Role::Gateway]))
}

/// Returns `object` with `successor` instead of `site`. Access scopes stay, so that none widens.
fn rehome(mut object: Whole, site: &SiteId, successor: &SiteId) -> Whole {
    let replace = |named: &mut SiteId| {
        if named == site {
            named.clone_from(successor);
        }
    };
    match &mut object {
        Whole::Agent(agent) => {
            replace(&mut agent.config.home_site);
            // A desk phone is registered at the site's PBX.
            agent.phone.take_if(|phone| phone.site == *site && !phone.is_softphone());
            agent.phone.iter_mut().for_each(|phone| replace(&mut phone.site));
        }
        Whole::Principal(principal) => principal.site.iter_mut().for_each(replace),
        Whole::Queue(queue) => {
            for step in queue.config.steps.iter_mut().filter(|step| step.sites.contains(site)) {
                step.sites.iter_mut().for_each(replace);
                step.sites.sort();
                step.sites.dedup();
            }
            if let SitePolicy::Shares(shares) = &mut queue.config.site_policy
                && shares.iter().any(|(at, _)| at == site)
            {
                let mut merged = BTreeMap::<_, u32>::new();
                for (mut at, share) in shares.drain(..) {
                    replace(&mut at);
                    *merged.entry(at).or_default() += share;
                }
                shares.extend(merged.into_iter().map(|(at, share)| (at, share.min(SHARE_MAX))));
            }
        }
        Whole::Settings(settings) => {
            if let Some(drills) = &mut settings.options.drills {
                drills.schedules.retain(|it| it.plan.scenario.sites().all(|at| at != site));
            }
        }
        _ => {}
    }
    object
}

#[cfg(test)]
mod tests {
    use acd::time::LogTime;

    use super::*;
    use crate::{CentreFile, export};

    #[test]
    fn objects_name_the_successor_and_lose_desk_phones() {
        let centre = |objects: &str| {
            let text = format!(
                "site = [{{ id = 'kyiv', name = 'K' }}, {{ id = 'lviv', name = 'L' }}]\n{objects}"
            );
            let file = CentreFile::parse(&text).unwrap();
            crate::plan::objects(&file, LogTime(0), &[], &[]).unwrap()
        };
        let before = centre(
            "agent = [{ id = 'anna', name = 'A', home_site = 'lviv', phone = '201' }]\n\
             principal = [{ id = 'crm', roles = ['ingress'], site = 'lviv' }]\n\
             queue = [{ id = 'sales', name = 'S', site_policy = { shares = { kyiv = 2, lviv = 1 } }, \
             step = [{ after = '0s', sites = ['lviv'] }, { after = '10s', sites = ['kyiv', 'lviv'] }] }]",
        );
        let expected = centre(
            "agent = [{ id = 'anna', name = 'A', home_site = 'kyiv' }]\n\
             principal = [{ id = 'crm', roles = ['ingress'], site = 'kyiv' }]\n\
             queue = [{ id = 'sales', name = 'S', site_policy = { shares = { kyiv = 3 } }, \
             step = [{ after = '0s', sites = ['kyiv'] }, { after = '10s', sites = ['kyiv'] }] }]",
        );
        let [kyiv, lviv] = ["kyiv", "lviv"].map(|id| SiteId::new(id).unwrap());
        let after: Vec<_> = before.into_iter().map(|it| rehome(it, &lviv, &kyiv)).collect();
        assert_eq!(export(&after), export(&expected));
    }
}

//! The failure matrix: what each failure would do to the contact centre, and how to prevent it.
//!
//! | module | question |
//! |---|---|
//! | `topology` | does a quorum remain, and how long does the recovery take? |
//! | `agent_loss` | which agents remain? |
//! | `coverage` | does every queue and skill keep an agent? |
//! | `services` | does every channel keep a gateway? |
//! | `resources` | does another site have each name, file and setting? |
//! | `capacity` | do the remaining agents meet the targets? |
//! | `fingerprint` | can a critical weakness have changed? |
//!
//! Only failures that affect agents are simulated: at most three for each site, and one for each pair.

mod agent_loss;
mod capacity;
mod coverage;
mod fingerprint;
mod resources;
mod services;
mod topology;

use std::collections::{BTreeMap, BTreeSet};

use acd::board::Board;
use acd::channel::{Channel, Medium};
use acd::contact::Stage;
use acd::event::SiteState;
use acd::features::service_health::GatewayHealth;
use acd::ids::{QueueId, SiteId};
use acd::rejection::Rejection;
use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;
use proto::api::v1::remedy::Kind as RemedyKind;
use proto::api::v1::weakness::Kind as WeaknessKind;

use self::agent_loss::AgentLoss;
use self::capacity::Outlook;
pub use self::capacity::Peak;
use self::coverage::{Coverage, Gap, Survivors};
pub use self::topology::{Failure, Member, Topology};
use crate::rebalance::{Predictor, Situation};
use crate::simulation::Model;

/// The most weaknesses that are listed for one failure or one plan.
const WEAKNESSES_MAX: usize = 32;

/// Everything from which the matrix is derived.
pub struct MatrixInputs<'a> {
    /// The state.
    pub board: &'a Board,
    /// The agents on duty, and the current demand.
    pub situation: &'a Situation<'a>,
    /// Predicts the current service level. Without it, none is predicted.
    pub predictor: Option<&'a Predictor<'a>>,
    /// The forecast peak, if there is one.
    pub peak: Option<&'a Peak>,
    /// The nodes and links.
    pub topology: &'a Topology,
    /// The monitored gateways.
    pub gateways: &'a [GatewayHealth],
    /// The gateways' names, files and settings, with their sites.
    pub resources: &'a [(SiteId, api::GatewayResource)],
    /// The site of each caller in an IVR flow. Such callers have no contact yet.
    pub ivr_callers: &'a [SiteId],
    /// Returns the data that only the given nodes have.
    pub last_copies: &'a dyn Fn(&[u64]) -> api::LastCopies,
}

/// The consequences of an [`AgentLoss`].
#[derive(Clone, Default)]
struct AgentImpact {
    gaps: Vec<api::Weakness>,
    now: Outlook,
    peak: Outlook,
}

/// Assesses the failures of one state of the centre.
pub struct Matrix<'a> {
    inputs: MatrixInputs<'a>,
    roster: Model,
    /// The gateways that report.
    gateways: Vec<&'a GatewayHealth>,
    roster_coverage: Coverage,
    on_duty_coverage: Coverage,
    impacts: BTreeMap<AgentLoss, AgentImpact>,
}

impl<'a> Matrix<'a> {
    /// Prepares the assessment.
    ///
    /// # Errors
    ///
    /// Fails if the centre's configuration cannot be simulated.
    pub fn new(inputs: MatrixInputs<'a>) -> Result<Self, Rejection> {
        let roster = Model::of(inputs.board);
        Ok(Self {
            gateways: inputs.gateways.iter().filter(|it| it.silent_since.is_none()).collect(),
            roster_coverage: Coverage::new(&roster)?,
            on_duty_coverage: Coverage::new(&inputs.situation.model)?,
            impacts: BTreeMap::new(),
            roster,
            inputs,
        })
    }

    /// Returns the failure of everything that works now, and with `pairs` of each pair of sites.
    pub fn failures(&self, pairs: bool) -> Vec<Failure> {
        let MatrixInputs { board, topology, situation, .. } = self.inputs;
        let rows = board.site_rows();
        let sites = rows.iter().filter(|row| row.site.state != SiteState::Lost);
        let sites: BTreeSet<_> = sites.map(|row| row.site.id()).collect();
        let staffed: BTreeSet<_> = self
            .roster
            .agents
            .iter()
            .chain(&situation.model.agents)
            .map(|it| &it.home_site)
            .collect();
        let gateway_sites = |is_listed: fn(&GatewayHealth) -> bool| {
            let listed = self.gateways.iter().filter(|gateway| is_listed(gateway));
            listed.map(|gateway| gateway.site.clone()).collect::<BTreeSet<_>>()
        };
        let links = pairs_of(&topology.sites_up());
        let mut failures: Vec<_> = sites.iter().map(|it| Failure::Site((*it).clone())).collect();
        failures
            .extend(sites.intersection(&staffed).map(|it| Failure::SiteAndAgents((*it).clone())));
        failures.extend(topology.members_up().map(|it| Failure::Node(it.node, it.site.clone())));
        failures.extend(
            links
                .into_iter()
                .filter(|[one, other]| topology.is_linked(one, other))
                .map(Failure::Link),
        );
        failures.extend(gateway_sites(|_| true).into_iter().map(Failure::Gateway));
        failures.extend(gateway_sites(services::has_pbx).into_iter().map(Failure::Pbx));
        if pairs {
            failures.extend(pairs_of(&sites).into_iter().map(Failure::SitePair));
        }
        failures
    }

    /// Returns the service level at the peak without a failure.
    pub fn peak_service_level(&self) -> Option<f64> {
        self.inputs.peak?.calculate(&self.roster, &AgentLoss::None).service_level
    }

    /// Predicts the effect of a failure.
    ///
    /// # Errors
    ///
    /// Fails if the centre cannot be simulated after the failure.
    pub fn assess(&mut self, failure: &Failure) -> Result<api::FailureAssessment, Rejection> {
        let topology = self.inputs.topology;
        let after = topology.after(failure);
        let keeps_quorum = after.has_quorum();
        let AgentImpact { gaps, now, peak } = self.agent_impact(failure, &after)?;
        let mut weaknesses = match keeps_quorum {
            true => self.isolated_sites(failure, &after),
            false => vec![weakness(WeaknessKind::Quorum, "", quorum_remedy(topology, failure))],
        };
        weaknesses.extend(gaps);
        weaknesses.extend(self.missing_duplicates(failure));
        let is_critical = !weaknesses.is_empty();
        for shortfall in now.weaknesses.into_iter().chain(peak.weaknesses) {
            let is_unserved = |it: &api::Weakness| {
                it.kind() == WeaknessKind::Queue
                    && it.medium.is_empty()
                    && it.subject == shortfall.subject
            };
            if keeps_quorum && !weaknesses.iter().any(is_unserved) {
                weaknesses.push(shortfall);
            }
        }
        let verdict = match (is_critical, weaknesses.is_empty()) {
            (true, _) => Verdict::Critical,
            (false, false) => Verdict::Degraded,
            (false, true) => Verdict::Tolerated,
        };
        let more_weaknesses = weaknesses.len().saturating_sub(WEAKNESSES_MAX) as u32;
        weaknesses.truncate(WEAKNESSES_MAX);
        let (pause, recovery) = topology.recovery(failure);
        Ok(api::FailureAssessment {
            scenario: Some(failure.into()),
            verdict: verdict.into(),
            keeps_quorum,
            voters_left: after.voters_left() as u32,
            voters: after.voters() as u32,
            pause_ms: keeps_quorum.then_some(pause.0),
            recovery_ms: keeps_quorum.then_some(recovery.0),
            callers_to_rescue: self.callers_to_rescue(failure),
            service_level: now.service_level.filter(|_| keeps_quorum),
            peak_service_level: peak.service_level.filter(|_| keeps_quorum),
            weaknesses,
            more_weaknesses,
            drill: None,
        })
    }

    fn survivors(&self, failed: &[SiteId]) -> Survivors<'_> {
        let topology = self.inputs.topology;
        let mut nodes = topology.members.iter();
        let down = nodes.find(|it| !it.is_up && !it.is_witness && !failed.contains(&it.site));
        let repair = down.map(|it| (&Failure::Node(it.node, it.site.clone())).into());
        Survivors { repair, ..Survivors::of(&self.roster, failed, &topology.unusable_sites()) }
    }

    /// Returns whether the failure takes away the calls of its sites.
    fn stops_pbx(&self, failure: &Failure) -> bool {
        match failure {
            Failure::Node(..) | Failure::Link(_) => false,
            Failure::Gateway(site) => {
                self.gateways.iter().any(|it| it.site == *site && services::has_pbx(it))
            }
            _ => true,
        }
    }

    fn callers_to_rescue(&self, failure: &Failure) -> u32 {
        let board = self.inputs.board;
        let calls = board.customers().filter(|contact| {
            let is_on_line = match contact.stage {
                Stage::Connected { .. } | Stage::Held { .. } => {
                    contact.channel.medium() == Medium::Voice
                }
                Stage::Scheduled { .. } | Stage::Stranded { .. } | Stage::WrapUp { .. } => false,
                // A callback's customer is not on the line before the conversation.
                _ => contact.channel == Channel::Voice,
            };
            is_on_line && failure.sites().contains(board.site(contact.site).id())
        });
        let in_ivr = self.inputs.ivr_callers.iter().filter(|site| failure.sites().contains(site));
        // A PBX keeps its calls while its gateway is down.
        let disconnects = self.stops_pbx(failure) && !matches!(failure, Failure::Gateway(_));
        if disconnects { (calls.count() + in_ivr.count()) as u32 } else { 0 }
    }

    fn agent_impact(
        &mut self,
        failure: &Failure,
        after: &Topology,
    ) -> Result<AgentImpact, Rejection> {
        let MatrixInputs { situation, predictor, peak, .. } = self.inputs;
        let mut failed = failure.sites().to_vec();
        if matches!(failure, Failure::Link(_)) {
            failed.retain(|site| after.is_isolated(site));
        }
        let survivors = self.survivors(&failed);
        let keeps_work_sites = self.inputs.board.supports_level(acd::level::WORK_SITES);
        let relocation = |from: &SiteId| {
            let to = (*survivors.sites.first()?).clone();
            (!keeps_work_sites).then(|| AgentLoss::Sessions { from: from.clone(), to })
        };
        let loss = match failure {
            Failure::Site(site) => relocation(site),
            Failure::Node(_, site) if !after.sites_up().contains(site) => relocation(site),
            // Even in island mode, a partitioned site's agents serve no other site's contacts.
            Failure::SiteAndAgents(_) | Failure::SitePair(_) | Failure::Link(_) => {
                (!failed.is_empty()).then(|| AgentLoss::Agents(failed.clone()))
            }
            Failure::Gateway(site) | Failure::Pbx(site) if self.stops_pbx(failure) => {
                Some(AgentLoss::Phones(site.clone()))
            }
            _ => None,
        };
        let loss = loss.unwrap_or(AgentLoss::None);
        if let Some(impact) = self.impacts.get(&loss) {
            return Ok(impact.clone());
        }
        let mut impact = AgentImpact::default();
        // The loss of all sites needs no list of queues.
        if self.roster.sites.len() > failed.len() {
            let required = |queue: &QueueId| {
                let at = situation.model.position(queue).filter(|_| predictor.is_some());
                at.map_or(1.0, |at| situation.queues[at].required.ceil().max(1.0)) as u32
            };
            let gaps = self.roster_coverage.gaps(&loss);
            let on_duty = &self.on_duty_coverage.gaps(&loss) - &gaps;
            impact.gaps = survivors.roster_weaknesses(&gaps, required);
            impact.gaps.extend(on_duty.iter().map(|gap| survivors.on_duty_weakness(gap)));
        }
        if let Some(predictor) = predictor {
            impact.now = capacity::predict(situation, predictor, &loss)?;
        }
        impact.peak = peak.map(|peak| peak.calculate(&self.roster, &loss)).unwrap_or_default();
        self.impacts.insert(loss, impact.clone());
        Ok(impact)
    }

    /// Returns a weakness for each site with agents or gateways that the failure cuts off from the
    /// quorum, unless the site has island mode.
    fn isolated_sites(&self, failure: &Failure, after: &Topology) -> Vec<api::Weakness> {
        let Failure::Link(ends) = failure else { return Vec::new() };
        let rows = self.inputs.board.site_rows();
        let sites = rows.iter().filter(|row| row.site.options.island.is_none());
        let sites = sites.map(|row| row.site.id()).filter(|site| {
            let is_in_use = self.roster.agents.iter().any(|agent| agent.home_site == **site)
                || self.gateways.iter().any(|gateway| gateway.site == **site);
            ends.contains(site) && after.is_isolated(site) && is_in_use
        });
        let enable = |site| remedy(RemedyKind::EnableIsland, site, "", 0);
        sites.map(|site| weakness(WeaknessKind::IsolatedSite, site, enable(site))).collect()
    }

    /// Returns a weakness for each service and each kind of data that exists only at the failure.
    fn missing_duplicates(&self, failure: &Failure) -> Vec<api::Weakness> {
        let stopped = services::stopped(&self.gateways, failure);
        let unavailable = resources::lost(self.inputs.resources, failure, &stopped);
        let mut missing = Vec::from_iter(stopped.into_iter().chain(unavailable));
        let lost = self.inputs.topology.members_up().filter(|member| failure.stops(member));
        let lost: Vec<_> = lost.map(|member| member.node).collect();
        if !lost.is_empty() {
            let copies = (self.inputs.last_copies)(&lost);
            let data = [
                (WeaknessKind::Records, copies.records),
                (WeaknessKind::Assets, copies.assets),
                (WeaknessKind::CaKey, copies.ca_key),
                (WeaknessKind::Recordings, copies.recordings == Some(true)),
            ];
            missing.extend(
                data.into_iter().filter(|(_, is_last)| *is_last).map(|(kind, _)| (kind, "")),
            );
        }
        if missing.is_empty() {
            return Vec::new();
        }
        let duplicate = self.survivors(failure.sites()).remedy(RemedyKind::Duplicate, None, "", 0);
        missing
            .into_iter()
            .map(|(kind, subject)| weakness(kind, subject, duplicate.clone()))
            .collect()
    }
}

/// Returns the [new weaknesses](new_weaknesses) of a plan that turns `before` into `after`. A plan
/// that leaves the roster unchanged, such as a temporary move, is judged by the agents on duty.
///
/// # Errors
///
/// Fails if a configuration cannot be simulated.
pub fn plan_weaknesses(
    before: &Board,
    after: &Board,
    witness_sites: &[SiteId],
) -> Result<Vec<api::NewWeakness>, Rejection> {
    let (old, new) = (Model::of(before), Model::of(after));
    if (&old.queues, &old.agents) != (&new.queues, &new.agents) {
        return new_weaknesses(&old, &new, witness_sites);
    }
    new_weaknesses(&Model::on_duty(before).0, &Model::on_duty(after).0, witness_sites)
}

/// Returns the queues and skills that depend on one site's agents in `after`, but not in `before`.
/// No remedy names one of the `witness_sites`.
///
/// # Errors
///
/// Fails if a configuration cannot be simulated.
pub fn new_weaknesses(
    before: &Model,
    after: &Model,
    witness_sites: &[SiteId],
) -> Result<Vec<api::NewWeakness>, Rejection> {
    let mut found = Vec::new();
    if after.sites.len() < 2 || (&before.queues, &before.agents) == (&after.queues, &after.agents) {
        return Ok(found);
    }
    let (old, new) = (Coverage::new(before)?, Coverage::new(after)?);
    for site in &after.sites {
        let loss = AgentLoss::Agents(vec![site.clone()]);
        let mut gaps: BTreeSet<Gap> = new.gaps(&loss);
        if !gaps.is_empty() {
            gaps = &gaps - &old.gaps(&loss);
        }
        let survivors = Survivors::of(after, std::slice::from_ref(site), witness_sites);
        let weaknesses = survivors.roster_weaknesses(&gaps, |_| 1).into_iter();
        found.extend(
            weaknesses.map(|it| api::NewWeakness { site: site.to_string(), weakness: Some(it) }),
        );
    }
    found.truncate(WEAKNESSES_MAX);
    Ok(found)
}

fn quorum_remedy(topology: &Topology, failure: &Failure) -> api::Remedy {
    let intact = topology.repaired();
    let sites_needed = 2 * failure.lost_sites().len().max(1) + 1;
    match sites_needed.saturating_sub(intact.sites_up().len()) {
        _ if intact.after(failure).has_quorum() => api::Remedy {
            repairs: topology.repairs_for(failure).iter().map(Into::into).collect(),
            ..remedy(RemedyKind::RepairCluster, "", "", 0)
        },
        0 => remedy(RemedyKind::SpreadVoters, "", "", 0),
        count => remedy(RemedyKind::AddSites, "", "", count as u32),
    }
}

fn pairs_of(sites: &BTreeSet<&SiteId>) -> Vec<[SiteId; 2]> {
    let pairs = sites.iter().enumerate().flat_map(|(at, one)| {
        sites.iter().skip(at + 1).map(move |other| [(*one).clone(), (*other).clone()])
    });
    pairs.collect()
}

fn weakness(kind: WeaknessKind, subject: impl ToString, remedy: api::Remedy) -> api::Weakness {
    api::Weakness {
        kind: kind.into(),
        subject: subject.to_string(),
        remedy: Some(remedy),
        medium: String::new(),
    }
}

fn remedy(
    kind: RemedyKind,
    site: impl ToString,
    subject: impl ToString,
    count: u32,
) -> api::Remedy {
    let (site, subject) = (site.to_string(), subject.to_string());
    api::Remedy { kind: kind.into(), site, subject, count, repairs: Vec::new() }
}

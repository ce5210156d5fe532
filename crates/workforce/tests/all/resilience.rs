//! The failure matrix, and its agreement with simulated failures.

use std::collections::BTreeSet;

use acd::channel::{Channel, Channels, Medium};
use acd::config::{Requirement, SkillLevel, Step};
use acd::features::service_health::{
    GatewayHealth, ServiceHealth, ServiceKind, ServiceName, ServiceState,
};
use acd::ids::{PrincipalId, SiteId, SkillId};
use acd::time::{LogTime, Millis};
use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;
use proto::api::v1::remedy::Kind as Remedy;
use proto::api::v1::weakness::Kind;
use workforce::draws::{Draws, Purpose};
use workforce::rebalance::{Predictor, Situation};
use workforce::resilience::{
    Failure, Matrix, MatrixInputs, Member, Peak, Topology, new_weaknesses,
};
use workforce::visit::VisitEnd;

use crate::scenario::{BILLING, SALES, Scenario, closed_since, level, minute, queue};

const SITES: [&str; 5] = ["kyiv", "lviv", "odesa", "rivne", "sumy"];

fn site(name: &str) -> SiteId {
    SiteId::new(name).unwrap()
}

fn german() -> (SkillId, SkillLevel) {
    (SkillId::new("de").unwrap(), SkillLevel::new(5).unwrap())
}

/// Returns a cluster with one voter for each element of `sites`. Node 1 leads.
pub fn topology(sites: &[&str]) -> Topology {
    let member = |(node, name): (u64, &&str)| Member {
        node,
        site: site(name),
        is_voter: true,
        is_witness: false,
        is_up: true,
    };
    Topology {
        members: (1..).zip(sites).map(member).collect(),
        leader: Some(1),
        election: Millis(600),
        detection: Millis(3_000),
        link_recovery: Millis(7_600),
        connector_recovery: Millis(3_800),
        ..Topology::default()
    }
}

/// A simulated day at minute 15, with its cluster.
pub struct Centre {
    pub day: Scenario,
    pub topology: Topology,
    pub gateways: Vec<GatewayHealth>,
    pub resources: Vec<(SiteId, api::GatewayResource)>,
    pub peak: Option<Peak>,
    pub predicts: bool,
}

impl Centre {
    /// Adds a third site to `day`, and gives each site a voter.
    pub fn new(mut day: Scenario) -> Self {
        day.model.sites.push(site("odesa"));
        Self {
            day,
            topology: topology(&SITES[..3]),
            gateways: Vec::new(),
            resources: Vec::new(),
            peak: None,
            predicts: false,
        }
    }

    fn idle() -> Self {
        Self::new(Scenario::new(0, 30, [4, 4]))
    }

    pub fn with_matrix<T>(&self, use_matrix: impl FnOnce(&mut Matrix<'_>) -> T) -> T {
        self.with_inputs(|inputs| use_matrix(&mut Matrix::new(inputs).unwrap()))
    }

    fn with_inputs<T>(&self, use_inputs: impl FnOnce(MatrixInputs<'_>) -> T) -> T {
        let simulation = self.day.run_until(minute(15));
        let board = simulation.centre().board();
        let situation = Situation::new(&board, closed_since(&simulation, minute(0)));
        let predictor = self.predicts.then(|| Predictor::coarse(&situation, &|| false).unwrap());
        let inputs = MatrixInputs {
            board: &board,
            situation: &situation,
            predictor: predictor.as_ref(),
            peak: self.peak.as_ref(),
            topology: &self.topology,
            gateways: &self.gateways,
            resources: &self.resources,
            ivr_callers: &[],
            last_copies: &|lost| api::LastCopies {
                recordings: Some(lost.contains(&9)),
                ..Default::default()
            },
        };
        use_inputs(inputs)
    }

    fn assess(&self, failure: Failure) -> api::FailureAssessment {
        self.with_matrix(|matrix| {
            assert!(matrix.failures(true).contains(&failure), "{failure:?} is not listed");
            matrix.assess(&failure).unwrap()
        })
    }

    /// Returns the kind and subject of each weakness, and the kind and site of its remedy.
    fn weaknesses(&self, failure: Failure) -> Vec<(Kind, String, Remedy, String)> {
        let weaknesses = self.assess(failure).weaknesses.into_iter().map(|weakness| {
            let remedy = weakness.remedy.clone().unwrap();
            (weakness.kind(), weakness.subject, remedy.kind(), remedy.site)
        });
        weaknesses.collect()
    }

    fn add_gateway(&mut self, at: &str, services: &[(ServiceKind, &str, ServiceState)]) {
        let mut gateway = GatewayHealth::new(site(at), PrincipalId::new(at).unwrap());
        for (kind, name, state) in services {
            let name = ServiceName::new(name).unwrap();
            gateway.services.push(ServiceHealth::new(*kind, name, *state, LogTime(0)));
        }
        self.gateways.push(gateway);
    }
}

fn expected(
    kind: Kind,
    subject: &str,
    remedy: Remedy,
    site: &str,
) -> (Kind, String, Remedy, String) {
    (kind, subject.to_owned(), remedy, site.to_owned())
}

#[test]
fn redundant_centre_tolerates_every_single_failure() {
    Centre::idle().with_matrix(|matrix| {
        let failures = matrix.failures(false);
        assert_eq!(failures.len(), 3 + 2 + 3 + 3, "{failures:?}");
        for failure in failures {
            assert_eq!(
                matrix.assess(&failure).unwrap().verdict(),
                Verdict::Tolerated,
                "{failure:?}"
            );
        }
    });
}

#[test]
fn skill_is_lost_only_with_its_agents() {
    let mut centre = Centre::idle();
    centre.day.model.agents[0].skills.push(german());
    assert_eq!(centre.weaknesses(Failure::Site(site("kyiv"))), []);
    assert_eq!(
        centre.weaknesses(Failure::SiteAndAgents(site("kyiv"))),
        [expected(Kind::Skill, "de", Remedy::GiveSkill, "lviv")]
    );
    centre.day.model.agents[1].skills.push(german());
    assert_eq!(centre.weaknesses(Failure::SiteAndAgents(site("kyiv"))), []);
    centre.day.shifts.remove(1);
    assert_eq!(
        centre.weaknesses(Failure::SiteAndAgents(site("kyiv"))),
        [expected(Kind::Skill, "de", Remedy::BringOnDuty, "lviv")]
    );
}

#[test]
fn skill_weakness_names_its_only_medium() {
    let mut centre = Centre::idle();
    let model = &mut centre.day.model;
    model.queues[BILLING].channels = Channels::of(&[Channel::Voice, Channel::Chat]);
    for (number, agent) in model.agents[..4].iter_mut().enumerate() {
        agent.skills.extend((number < 2).then(german));
        agent.capacity.max[Medium::Chat.index()] = u8::from(number != 1);
    }
    let weaknesses = centre.assess(Failure::SiteAndAgents(site("kyiv"))).weaknesses;
    let named: Vec<_> = weaknesses.iter().map(|it| (it.kind(), it.medium.as_str())).collect();
    assert_eq!(named, [(Kind::Skill, "chat")]);
}

#[test]
fn ivr_callers_need_a_rescue() {
    let ivr_callers = &["kyiv", "lviv", "kyiv"].map(site);
    Centre::idle().with_inputs(|inputs| {
        let mut matrix = Matrix::new(MatrixInputs { ivr_callers, ..inputs }).unwrap();
        assert_eq!(matrix.assess(&Failure::Site(site("kyiv"))).unwrap().callers_to_rescue, 2);
    });
}

#[test]
fn remedy_names_neither_a_witness_nor_a_site_that_is_down() {
    let mut centre = Centre::idle();
    centre.day.model.agents[0].skills.push(german());
    let skill = |centre: &Centre| centre.weaknesses(Failure::SiteAndAgents(site("kyiv"))).pop();
    centre.topology.members[1].is_witness = true;
    assert_eq!(skill(&centre), Some(expected(Kind::Skill, "de", Remedy::GiveSkill, "odesa")));
    centre.topology.members[2].is_up = false;
    assert_eq!(skill(&centre), Some(expected(Kind::Skill, "de", Remedy::RepairCluster, "")));
    let weakness = centre.assess(Failure::SiteAndAgents(site("kyiv"))).weaknesses.pop().unwrap();
    assert_eq!(weakness.remedy.unwrap().repairs, [(&Failure::Node(3, site("odesa"))).into()]);
    centre.topology.members[2].is_witness = true;
    assert_eq!(skill(&centre), Some(expected(Kind::Skill, "de", Remedy::AddSites, "")));
}

#[test]
fn queue_remedy_names_the_obstacle() {
    let lose_kyiv = |change: &dyn Fn(&mut Scenario)| {
        let mut centre = Centre::idle();
        change(&mut centre.day);
        centre.weaknesses(Failure::SiteAndAgents(site("kyiv")))
    };
    let remedy = |remedy| [expected(Kind::Queue, "billing", remedy, "lviv")];
    let unassigned =
        lose_kyiv(&|day| [1, 3].into_iter().for_each(|at| day.model.agents[at].queues.clear()));
    assert_eq!(unassigned, remedy(Remedy::AssignAgents));
    let local = lose_kyiv(&|day| day.model.queues[BILLING].steps[0].sites = vec![site("kyiv")]);
    assert_eq!(local, remedy(Remedy::AllowSite));
    let unskilled = lose_kyiv(&|day| {
        let (skill, level) = german();
        day.model.queues[BILLING].steps[0].skills = [Requirement { skill, level }].into();
        day.model.agents[0].skills.push(german());
    });
    assert_eq!(unskilled, remedy(Remedy::GiveSkill));
    for channel in [Channel::Chat, Channel::Email, Channel::Message, Channel::Callback] {
        let other = if channel.medium() == Medium::Voice { Channel::Chat } else { Channel::Voice };
        let incapable = lose_kyiv(&|day| {
            day.model.queues[BILLING].channels = Channels::of(&[other, channel]);
            day.model.agents[..4].iter_mut().for_each(|agent| agent.skills.push(german()));
            [1, 3]
                .into_iter()
                .for_each(|at| day.model.agents[at].capacity.max[channel.medium().index()] = 0);
        });
        assert_eq!(incapable, remedy(Remedy::GiveCapacity), "{channel:?}");
    }
}

#[test]
fn channel_stops_unless_another_working_gateway_has_it() {
    use ServiceKind::{InboxReceive, Pbx, Trunk};
    use ServiceState::{Credentials, Healthy, Unknown};
    let mut centre = Centre::idle();
    centre.add_gateway(
        "kyiv",
        &[(Pbx, "kyiv", Healthy), (Trunk, "out", Healthy), (InboxReceive, "mail", Healthy)],
    );
    centre.add_gateway("lviv", &[(Pbx, "lviv", Healthy), (InboxReceive, "mail", Credentials)]);
    let trunk = expected(Kind::OutboundCalls, "", Remedy::Duplicate, "lviv");
    let inbox = expected(Kind::Inbox, "mail", Remedy::Duplicate, "lviv");
    assert_eq!(centre.weaknesses(Failure::Gateway(site("kyiv"))), [trunk.clone(), inbox]);
    assert_eq!(centre.weaknesses(Failure::Pbx(site("kyiv"))), [trunk]);
    assert_eq!(centre.weaknesses(Failure::Node(1, site("kyiv"))), []);

    centre.add_gateway(
        "odesa",
        &[(Pbx, "odesa", Healthy), (Trunk, "other", Unknown), (InboxReceive, "mail", Unknown)],
    );
    assert_eq!(centre.weaknesses(Failure::Site(site("kyiv"))), []);
    centre.gateways[2].silent_since = Some(LogTime(1));
    assert_eq!(centre.weaknesses(Failure::Site(site("kyiv"))).len(), 2);
}

#[test]
fn name_file_or_setting_of_one_site_is_a_weakness() {
    use api::gateway_resource::Kind::{File, Name, Setting, SshLogin};
    let resources =
        [(Name, "desk.example"), (File, "http.key"), (Setting, "numbers"), (SshLogin, "")];
    let at = |name| {
        resources.map(|(kind, it)| {
            (site(name), api::GatewayResource { kind: kind.into(), name: it.into() })
        })
    };
    let mut centre = Centre::idle();
    centre.add_gateway("kyiv", &[]);
    centre.resources.extend(at("kyiv"));
    let kinds = [Kind::Name, Kind::File, Kind::Setting, Kind::SshLogin].into_iter().zip(resources);
    let all: Vec<_> =
        kinds.map(|(kind, (_, name))| expected(kind, name, Remedy::Duplicate, "lviv")).collect();
    assert_eq!(centre.weaknesses(Failure::Site(site("kyiv"))), all);
    assert_eq!(centre.weaknesses(Failure::Gateway(site("kyiv"))), all[..3]);
    assert_eq!(centre.weaknesses(Failure::Node(1, site("kyiv"))), []);
    centre.resources.extend(at("odesa"));
    assert_eq!(centre.weaknesses(Failure::Site(site("kyiv"))), []);
}

#[test]
fn last_copy_is_a_weakness() {
    let mut centre = Centre::idle();
    centre.topology.members.push(Member {
        node: 9,
        site: site("kyiv"),
        is_voter: false,
        is_witness: false,
        is_up: true,
    });
    let recordings = [expected(Kind::Recordings, "", Remedy::Duplicate, "lviv")];
    assert_eq!(centre.weaknesses(Failure::Node(9, site("kyiv"))), recordings);
    assert_eq!(centre.weaknesses(Failure::Site(site("kyiv"))), recordings);
}

#[test]
fn quorum_remedy_names_the_cause() {
    let remedy = |topology, failure| Centre { topology, ..Centre::idle() }.weaknesses(failure)[0].2;
    let kyiv = || Failure::Site(site("kyiv"));
    assert_eq!(remedy(topology(&["kyiv", "kyiv", "lviv"]), kyiv()), Remedy::AddSites);
    assert_eq!(
        remedy(topology(&["kyiv", "kyiv", "kyiv", "lviv", "odesa"]), kyiv()),
        Remedy::SpreadVoters
    );
    let mut degraded = topology(&SITES[..3]);
    degraded.failed_links.insert([site("odesa"), site("lviv")]);
    assert_eq!(remedy(degraded, kyiv()), Remedy::RepairCluster);
    let link = Failure::Link([site("kyiv"), site("lviv")]);
    assert_eq!(remedy(topology(&["kyiv", "kyiv", "lviv"]), link), Remedy::EnableIsland);
}

#[test]
fn link_that_partitions_a_site_loses_its_agents() {
    let mut centre = Centre::idle();
    centre.day.model.agents[1].skills.push(german());
    let link = || Failure::Link([site("kyiv"), site("lviv")]);
    assert_eq!(centre.weaknesses(link()), []);
    centre.topology = topology(&["kyiv", "kyiv", "lviv"]);
    assert_eq!(
        centre.weaknesses(link())[1],
        expected(Kind::Skill, "de", Remedy::GiveSkill, "kyiv")
    );
}

#[test]
fn repair_names_only_what_the_quorum_needs() {
    let repairs = |topology| {
        let assessment = Centre { topology, ..Centre::idle() }.assess(Failure::Site(site("kyiv")));
        assessment.weaknesses[0].remedy.clone().unwrap().repairs
    };
    let mut two_down = topology(&SITES);
    two_down.members[3..].iter_mut().for_each(|member| member.is_up = false);
    assert_eq!(repairs(two_down), [api::FailureScenario::from(&Failure::Node(5, site("sumy")))]);
    let mut cut = topology(&SITES[..3]);
    cut.failed_links = [["lviv", "odesa"], ["odesa", "lviv"]].map(|ends| ends.map(site)).into();
    let link = Failure::Link(["lviv", "odesa"].map(site));
    assert_eq!(repairs(cut), [api::FailureScenario::from(&link)]);
}

#[test]
fn fingerprint_changes_with_each_input() {
    let fingerprint = |change: fn(&mut Centre)| {
        let mut centre = Centre::idle();
        change(&mut centre);
        centre.with_inputs(|inputs| inputs.fingerprint())
    };
    let unchanged = fingerprint(|_| {});
    assert_eq!(fingerprint(|_| {}), unchanged);
    let changes: [fn(&mut Centre); 5] = [
        |centre| centre.day.model.agents[0].skills.push(german()),
        |centre| centre.day.model.queues[BILLING].steps[0].sites = vec![site("kyiv")],
        |centre| centre.day.shifts.truncate(1),
        |centre| centre.topology.members[1].is_up = false,
        |centre| centre.add_gateway("kyiv", &[]),
    ];
    assert!(!changes.map(fingerprint).contains(&unchanged));
}

#[test]
fn only_the_leaders_loss_pauses_routing() {
    let times = |name| {
        let assessment = Centre::idle().assess(Failure::Site(site(name)));
        (assessment.pause_ms, assessment.recovery_ms)
    };
    assert_eq!([times("kyiv"), times("lviv")], [(Some(600), Some(3_600)), (Some(0), Some(3_000))]);
    let pair = Centre::idle().assess(Failure::SitePair([site("kyiv"), site("lviv")]));
    assert_eq!((pair.keeps_quorum, pair.recovery_ms), (false, None));
}

#[test]
fn lost_agents_lower_the_service_level_as_predicted() {
    let day = || {
        Scenario::new(4, 30, [24, 14]).with_load(BILLING, 4.0, 0..30).with_load(SALES, 10.0, 0..30)
    };
    let centre = Centre { predicts: true, ..Centre::new(day()) };
    let [reconnected, gone] =
        [Failure::Site, Failure::SiteAndAgents].map(|failure| centre.assess(failure(site("kyiv"))));
    assert_eq!((reconnected.verdict(), gone.verdict()), (Verdict::Tolerated, Verdict::Degraded));
    assert!(gone.weaknesses.iter().map(|it| it.subject.as_str()).eq(["sales"]), "{gone:?}");
    assert!(
        gone.callers_to_rescue > 5 && gone.service_level < reconnected.service_level,
        "{gone:?}"
    );

    let mut failed = day();
    let shifts = failed.shifts.iter_mut().filter(|shift| shift.site == site("kyiv"));
    shifts.for_each(|shift| shift.period.end = minute(15));
    let visits = failed.visits();
    assert!(level(&visits, SALES, 15..30) < 0.75 && level(&visits, BILLING, 15..30) > 0.8);
}

#[test]
fn peak_is_assessed_although_the_centre_is_idle() {
    let busy = Scenario::calm(0, 30);
    let simulation = busy.run_until(minute(15));
    let board = simulation.centre().board();
    let situation = Situation::new(&board, closed_since(&simulation, minute(0)));
    let mut loads: Vec<_> = situation.queues.iter().map(|queue| queue.load).collect();
    for (load, erlangs) in loads.iter_mut().zip([4.0, 10.0]) {
        load.traffic.rate = erlangs / load.traffic.handle_s;
    }
    let agents = busy.model.agents.iter().map(|agent| (agent.clone(), 1.0)).collect();
    let peak = Some(Peak { from: minute(600), loads, agents });
    let centre = Centre { peak, ..Centre::new(Scenario::new(0, 30, [24, 14])) };
    assert_eq!(
        centre.weaknesses(Failure::SiteAndAgents(site("lviv"))),
        [expected(Kind::BelowTargetAtPeak, "sales", Remedy::Staff, "")]
    );
}

#[test]
fn plan_reports_only_the_weaknesses_that_it_creates() {
    let before = Centre::idle().day.model;
    let mut after = before.clone();
    after.agents[0].skills.push(german());
    let created = new_weaknesses(&before, &after, &[]).unwrap();
    assert!(created.iter().map(|it| it.site.as_str()).eq(["kyiv"]), "{created:?}");
    let mut later = after.clone();
    later.agents.pop();
    assert_eq!(new_weaknesses(&after, &later, &[]).unwrap(), []);
}

/// Returns a centre with two to five sites, whose agents, skills and routing steps are drawn.
fn seeded_day(seed: u64) -> Scenario {
    let mut item = 0;
    let mut draw = |count: usize| {
        item += 1;
        (Draws(seed).unit(item, Purpose::Demand) * count as f64) as usize
    };
    let mut day = Scenario::new(seed, 60, [1 + draw(4), 1 + draw(4)]);
    day.model.sites = SITES[..2 + draw(4)].iter().map(|name| site(name)).collect();
    let sites = day.model.sites.clone();
    for (agent, shift) in day.model.agents.iter_mut().zip(&mut day.shifts) {
        agent.home_site = sites[draw(sites.len())].clone();
        shift.site = agent.home_site.clone();
        agent.skills.extend((draw(2) == 0).then(german));
    }
    for (at, config) in day.model.queues.iter_mut().enumerate() {
        let (skill, level) = german();
        match draw(4) {
            0 => config.steps[0].skills = [Requirement { skill, level }].into(),
            1 => config.steps[0].sites = vec![sites[draw(sites.len())].clone()],
            _ => {}
        }
        if draw(3) == 0 {
            let extra_queues = vec![queue(1 - at)];
            config.steps.push(Step { after: Millis::seconds(30), extra_queues, ..Step::default() });
        }
    }
    let mut day = day.with_load(BILLING, 0.6, 20..60).with_load(SALES, 0.6, 20..60);
    day.arrivals.iter_mut().for_each(|call| (call.handle, call.patience) = (Millis(100), None));
    day
}

#[test]
fn unserved_queues_agree_with_injected_failures() {
    let served = |day: &Scenario| {
        let answered =
            day.visits().into_iter().filter(|it| matches!(it.end, VisitEnd::Answered { .. }));
        answered.map(|visit| visit.demand.queue.to_string()).collect::<BTreeSet<_>>()
    };
    let mut outcomes = [0, 0];
    for seed in 0..50 {
        let centre = Centre { day: seeded_day(seed), ..Centre::idle() };
        let before = served(&centre.day);
        centre.with_matrix(|matrix| {
            for failure in matrix.failures(true) {
                let is_total = failure.sites().len() == centre.day.model.sites.len();
                if is_total || !matches!(failure, Failure::SiteAndAgents(_) | Failure::SitePair(_))
                {
                    continue;
                }
                let mut failed = seeded_day(seed);
                let shifts =
                    failed.shifts.iter_mut().filter(|it| failure.sites().contains(&it.site));
                shifts.for_each(|shift| shift.period.end = minute(15));
                let weaknesses = matrix.assess(&failure).unwrap().weaknesses.into_iter();
                let predicted: BTreeSet<_> =
                    weaknesses.filter(|it| it.kind() == Kind::Queue).map(|it| it.subject).collect();
                assert_eq!(predicted, &before - &served(&failed), "seed {seed}, {failure:?}");
                outcomes[usize::from(predicted.is_empty())] += 1;
            }
        });
    }
    assert!(outcomes.iter().all(|count| *count > 30), "{outcomes:?}");
}

#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn speed_of_matrix() {
    let day = Scenario::new(0, 20, [1_500, 1_000]).with_load(BILLING, 1_100.0, 0..20);
    let mut day = day.with_load(SALES, 850.0, 0..20).with_local_sales();
    day.model.sites = SITES.map(site).to_vec();
    for ((agent, shift), name) in
        day.model.agents.iter_mut().zip(&mut day.shifts).zip(SITES.iter().cycle())
    {
        (agent.home_site, shift.site) = (site(name), site(name));
    }
    let mut centre = Centre { day, topology: topology(&SITES), predicts: true, ..Centre::idle() };
    for name in SITES {
        centre.add_gateway(name, &[(ServiceKind::Pbx, name, ServiceState::Healthy)]);
    }
    centre.with_matrix(|matrix| {
        let (start, failures) = (std::time::Instant::now(), matrix.failures(false));
        let levels: Vec<_> =
            failures.iter().map(|it| matrix.assess(it).unwrap().service_level).collect();
        println!("{} failures in {:?}: {levels:.2?}", failures.len(), start.elapsed());
        assert!(levels.iter().all(Option::is_some) && start.elapsed().as_secs() < 5);
    });
}

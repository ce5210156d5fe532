//! Tests of the resilience view, and of its verdict in the status line.

use std::time::Duration;

use cli::{ErrorCode, Failure};
use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;
use proto::api::v1::failure_scenario::Kind;
use proto::api::v1::{remedy, weakness};

use super::screens::APPEARANCE;
use super::{Session, sample, terminals};
use crate::components::theme::Appearance;
use crate::data::failover::Loss;
use crate::data::views::View;
use crate::state::message::{Effect, Message};

/// The values of `pairs` and `critical_only` in each kind of query.
const VERDICT: (bool, bool) = (false, true);
const MATRIX: (bool, bool) = (false, false);
const PAIRS: (bool, bool) = (true, false);

fn tolerated(kind: Kind, sites: &[&str]) -> api::FailureAssessment {
    let sites = sites.iter().map(|site| (*site).to_owned()).collect();
    let node = (kind == Kind::Node).then_some(1);
    api::FailureAssessment {
        scenario: Some(api::FailureScenario { kind: kind.into(), sites, node }),
        verdict: Verdict::Tolerated.into(),
        keeps_quorum: true,
        voters_left: 3,
        voters: 5,
        pause_ms: Some(900),
        recovery_ms: Some(4_000),
        callers_to_rescue: 12,
        service_level: Some(0.88),
        peak_service_level: Some(0.81),
        ..Default::default()
    }
}

fn missing_skill(skill: &str) -> api::Weakness {
    let remedy = api::Remedy {
        kind: remedy::Kind::GiveSkill.into(),
        site: "lviv".into(),
        subject: skill.into(),
        count: 3,
        repairs: Vec::new(),
    };
    api::Weakness {
        kind: weakness::Kind::Skill.into(),
        subject: skill.into(),
        remedy: Some(remedy),
        medium: String::new(),
    }
}

/// Returns a matrix whose only single point of failure is the last row.
fn matrix() -> api::GetResilienceResponse {
    let drill = api::DrillMeasurement {
        drill: 3,
        started_ms: sample::NOW_MS - 3 * 86_400_000,
        pause_ms: 700,
        recovery_ms: Some(2_600),
        service_level: Some(0.74),
    };
    let remedy = api::Remedy {
        kind: remedy::Kind::Staff.into(),
        subject: "billing".into(),
        count: 4,
        ..Default::default()
    };
    let below_target = api::Weakness {
        kind: weakness::Kind::BelowTargetAtPeak.into(),
        subject: "billing".into(),
        remedy: Some(remedy),
        medium: String::new(),
    };
    let failures = vec![
        tolerated(Kind::Site, &["kyiv"]),
        tolerated(Kind::Node, &["kyiv"]),
        tolerated(Kind::Link, &["kyiv", "lviv"]),
        tolerated(Kind::Gateway, &["kyiv"]),
        tolerated(Kind::Pbx, &["lviv"]),
        api::FailureAssessment {
            verdict: Verdict::Degraded.into(),
            peak_service_level: Some(0.62),
            weaknesses: vec![below_target.clone()],
            ..tolerated(Kind::SiteAndAgents, &["lviv"])
        },
        api::FailureAssessment {
            verdict: Verdict::Critical.into(),
            service_level: Some(0.71),
            peak_service_level: Some(0.48),
            weaknesses: vec![missing_skill("de"), below_target],
            drill: Some(drill),
            ..tolerated(Kind::SiteAndAgents, &["kyiv"])
        },
    ];
    api::GetResilienceResponse {
        failures,
        horizon_ms: 900_000,
        service_level: Some(0.91),
        peak_from_ms: Some(sample::NOW_MS + 4 * 3_600_000),
        peak_service_level: Some(0.84),
        ..Default::default()
    }
}

impl Session {
    /// Returns the resilience queries since the last call, and clears all effects.
    fn take_queries(&mut self) -> Vec<(bool, bool)> {
        let queries = self.effects.drain(..).filter_map(|effect| match effect {
            Effect::ReadResilience(request) => Some((request.pairs, request.critical_only)),
            _ => None,
        });
        queries.collect()
    }

    fn assess(&mut self, response: api::GetResilienceResponse) {
        self.deliver(Message::Resilience(Ok(Box::new(response))));
    }

    fn fail_assessment(&mut self) {
        let failure = Failure::new(ErrorCode::Precondition, "rejected", "needs-upgrade", "upgrade");
        self.deliver(Message::Resilience(Err(failure)));
    }

    /// Lets `seconds` pass in a healthy cluster.
    fn stay_healthy(&mut self, seconds: u64) {
        self.now += Duration::from_secs(seconds);
        self.deliver_snapshot(sample::healthy_snapshot());
    }
}

fn connected(appearance: Appearance, size: (u16, u16)) -> Session {
    let mut session = Session::new(appearance, size);
    session.stay_healthy(0);
    session.respond_with_series();
    assert_eq!(session.take_queries(), [VERDICT]);
    session
}

fn opened(appearance: Appearance, size: (u16, u16)) -> Session {
    let mut session = connected(appearance, size);
    session.press("T");
    assert!(session.take_queries().is_empty(), "queries do not overlap");
    session.assess(matrix());
    assert_eq!(session.take_queries(), [MATRIX]);
    session.assess(matrix());
    session
}

#[test]
fn resilience_renders_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| opened(appearance, size).text());
        assert!(appearance.unicode || text.is_ascii(), "{text}");
        insta::assert_snapshot!(format!("resilience-{terminal}"), text);
    }
}

#[test]
fn worst_failure_is_selected_with_its_remedy_and_measurement() {
    for size in [(80, 24), (120, 36)] {
        let mut session = opened(APPEARANCE, size);
        assert!(session.line_containing("▌").contains("71%"), "{}", session.text());
        for expected in ["give 3 agents at lviv the skill de", "2.6s", "74%", "drill 3, 3d ago"] {
            assert!(session.shows(expected), "{expected}: {}", session.text());
        }
        session.press("<enter>");
        assert_eq!(*session.model.view(), View::Failover(Loss::Drill(3)));
    }
}

#[test]
fn every_weakness_is_reached_by_scrolling() {
    let (mut session, mut response) = (opened(APPEARANCE, (80, 24)), matrix());
    response.failures[6].weaknesses = (10..42).map(|it| missing_skill(&format!("s{it}"))).collect();
    session.stay_healthy(30);
    session.assess(response);
    assert!(session.shows("s10") && !session.shows("s41"), "{}", session.text());
    session.press(&"]".repeat(40));
    assert!(session.shows("s41") && session.shows("↑ 31 more"), "{}", session.text());
}

#[test]
fn d_plans_the_drill_of_the_selected_failure() {
    for (keys, expected) in [
        ("D", "drill run site-loss --site kyiv"),
        ("GD", "drill run pbx-loss --site lviv"),
        ("GkkD", "drill run link-loss --site kyiv --other lviv"),
    ] {
        let mut session = opened(APPEARANCE, (120, 36));
        session.press(keys);
        let planned = session.model.view().planned_command().map(|words| words.join(" "));
        assert_eq!(planned.as_deref(), Some(expected));
    }
    let mut session = opened(APPEARANCE, (120, 36));
    session.press("GkD");
    assert_eq!(*session.model.view(), View::Resilience);
    let notice = session.model.notice.as_ref().map(|notice| notice.text.as_str());
    assert_eq!(notice, Some("no drill simulates this failure"));
}

#[test]
fn pairs_are_listed_on_request_and_are_no_single_points() {
    let (mut session, mut response) = (opened(APPEARANCE, (120, 36)), matrix());
    session.press("p");
    assert_eq!(session.take_queries(), [PAIRS]);
    assert!(session.shows("assessing pairs of sites"), "{}", session.text());
    response.failures.push(api::FailureAssessment {
        verdict: Verdict::Critical.into(),
        keeps_quorum: false,
        voters_left: 1,
        ..tolerated(Kind::SitePair, &["kyiv", "lviv"])
    });
    session.assess(response);
    assert!(session.shows("✖ 1/5"), "{}", session.text());
    assert_eq!(session.model.resilience.single_points(session.now), Some(1));
    session.press("p");
    assert!(!session.shows("✖ 1/5"), "{}", session.text());
}

#[test]
fn matrix_is_read_only_while_its_view_is_open() {
    let mut session = opened(APPEARANCE, (120, 36));
    for (keys, seconds, expected) in [("", 30, MATRIX), ("1", 60, VERDICT)] {
        session.press(keys);
        session.stay_healthy(seconds - 1);
        assert!(session.take_queries().is_empty());
        session.stay_healthy(1);
        assert_eq!(session.take_queries(), [expected]);
        session.assess(matrix());
    }
    let task = session.model.start_task(vec!["agent".into(), "move".into()]);
    session.deliver(Message::TaskFinished { task, text: "done".into(), failure: None });
    session.stay_healthy(2);
    assert_eq!(session.take_queries(), [VERDICT]);
}

#[test]
fn failed_read_is_reported_and_marks_the_rows_as_stale() {
    let mut session = connected(APPEARANCE, (120, 36));
    session.fail_assessment();
    session.press("T");
    assert_eq!(session.find("loading …"), (2, 3), "{}", session.text());
    session.fail_assessment();
    assert!(session.shows("needs-upgrade"), "{}", session.text());

    let mut session = opened(APPEARANCE, (120, 36));
    session.stay_healthy(30);
    session.fail_assessment();
    assert!(session.shows("needs-upgrade") && session.shows("read 30s ago"), "{}", session.text());
}

#[test]
fn overdue_gateways_are_named() {
    let mut session = opened(APPEARANCE, (80, 24));
    session.stay_healthy(30);
    let overdue_gateways = vec!["pbx@lviv".to_owned()];
    session.assess(api::GetResilienceResponse { overdue_gateways, ..matrix() });
    assert!(session.shows("assumed to work: pbx@lviv"), "{}", session.text());
}

#[test]
fn status_line_claims_only_what_is_known() {
    let status = |session: &Session| session.line_containing("quorum ");
    let mut session = connected(APPEARANCE, (130, 40));
    assert!(status(&session).contains("quorum tolerates 1 site loss"), "{}", session.text());
    session.assess(matrix());
    assert!(status(&session).contains("▲ 1 single point of failure"), "{}", session.text());
    assert!(!status(&session).contains("tolerates"), "{}", session.text());

    session.stay_healthy(60);
    let failures = vec![tolerated(Kind::Site, &["kyiv"])];
    session.assess(api::GetResilienceResponse { failures, ..matrix() });
    assert!(status(&session).contains("kyiv-1  tolerates 1 site loss"), "{}", session.text());
    session.stay_healthy(150);
    assert!(status(&session).contains("quorum tolerates"), "{}", session.text());
}

#[test]
fn verdict_from_before_a_site_loss_is_discarded() {
    let mut session = connected(APPEARANCE, (130, 40));
    session.deliver_snapshot(sample::snapshot());
    session.assess(matrix());
    assert_eq!(session.model.resilience.single_points(session.now), None);
    session.wait(Duration::from_secs(2));
    assert_eq!(session.take_queries(), [VERDICT]);
}

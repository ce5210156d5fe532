//! A centre whose only German speakers are at Kyiv.

use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;
use proto::api::v1::{failure_scenario, remedy, weakness};

fn missing_skill() -> api::Weakness {
    let remedy = api::Remedy {
        kind: remedy::Kind::GiveSkill.into(),
        site: "lviv".to_owned(),
        subject: "de".to_owned(),
        count: 3,
        repairs: Vec::new(),
    };
    let kind = weakness::Kind::Skill.into();
    api::Weakness { kind, subject: "de".to_owned(), remedy: Some(remedy), medium: String::new() }
}

pub(super) fn matrix(request: &api::GetResilienceRequest) -> api::GetResilienceResponse {
    let failure = |kind: failure_scenario::Kind, sites: &[&str]| api::FailureAssessment {
        scenario: Some(api::FailureScenario {
            kind: kind.into(),
            sites: sites.iter().map(|site| (*site).to_owned()).collect(),
            node: None,
        }),
        verdict: Verdict::Critical.into(),
        weaknesses: vec![missing_skill()],
        ..Default::default()
    };
    let mut failures = vec![failure(failure_scenario::Kind::SiteAndAgents, &["kyiv"])];
    if request.pairs {
        failures.push(failure(failure_scenario::Kind::SitePair, &["kyiv", "lviv"]));
    }
    api::GetResilienceResponse { failures, ..Default::default() }
}

pub(super) fn preview() -> api::PreviewResponse {
    let created = api::NewWeakness { site: "kyiv".to_owned(), weakness: Some(missing_skill()) };
    api::PreviewResponse { weaknesses: vec![created], ..Default::default() }
}

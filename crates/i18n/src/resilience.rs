//! Describes the failure matrix. The command line, the console and the HTTP API share these texts.

use proto::api::v1::failure_assessment::Verdict;
use proto::api::v1::failure_scenario::Kind as ScenarioKind;
use proto::api::v1::remedy::Kind as RemedyKind;
use proto::api::v1::weakness::Kind as WeaknessKind;
use proto::api::v1::{FailureAssessment, FailureScenario, NewWeakness, Remedy, Weakness};

use crate::{text, tr};

/// Names a failure, as in `site kyiv and its agents`.
pub fn describe_scenario(scenario: &FailureScenario) -> String {
    let [site, other] = [0, 1].map(|at| scenario.sites.get(at).map_or("", String::as_str));
    match scenario.kind() {
        ScenarioKind::Site => tr!("resilience-failure-site", site),
        ScenarioKind::SiteAndAgents => tr!("resilience-failure-site-and-agents", site),
        ScenarioKind::Node => tr!("resilience-failure-node", site, node = scenario.node()),
        ScenarioKind::Link => tr!("resilience-failure-link", site, other),
        ScenarioKind::Gateway => tr!("resilience-failure-gateway", site),
        ScenarioKind::Pbx => tr!("resilience-failure-pbx", site),
        ScenarioKind::SitePair => tr!("resilience-failure-site-pair", site, other),
        ScenarioKind::Unspecified => tr!("resilience-unknown").to_owned(),
    }
}

/// Names a verdict, as in `degraded`.
pub fn describe_verdict(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Tolerated => tr!("resilience-verdict-tolerated"),
        Verdict::Degraded => tr!("resilience-verdict-degraded"),
        Verdict::Critical => tr!("resilience-verdict-critical"),
        Verdict::Unspecified => tr!("resilience-unknown"),
    }
}

/// States a weakness, as in `the skill de is left without agents`.
pub fn describe_weakness(weakness: &Weakness) -> String {
    let name = &match weakness.medium.as_str() {
        "" => weakness.subject.clone(),
        medium => format!("{} ({})", weakness.subject, text(medium)),
    };
    let is_off_duty =
        weakness.remedy.as_ref().is_some_and(|remedy| remedy.kind() == RemedyKind::BringOnDuty);
    match weakness.kind() {
        WeaknessKind::Quorum => tr!("resilience-weakness-quorum").to_owned(),
        WeaknessKind::IsolatedSite => tr!("resilience-weakness-isolated-site", name),
        WeaknessKind::Queue if is_off_duty => tr!("resilience-weakness-queue-on-duty", name),
        WeaknessKind::Queue => tr!("resilience-weakness-queue", name),
        WeaknessKind::Skill if is_off_duty => tr!("resilience-weakness-skill-on-duty", name),
        WeaknessKind::Skill => tr!("resilience-weakness-skill", name),
        WeaknessKind::InboundCalls => tr!("resilience-weakness-inbound-calls").to_owned(),
        WeaknessKind::OutboundCalls => tr!("resilience-weakness-outbound-calls").to_owned(),
        WeaknessKind::Inbox => tr!("resilience-weakness-inbox", name),
        WeaknessKind::WebApp => tr!("resilience-weakness-web-app").to_owned(),
        WeaknessKind::Integration => tr!("resilience-weakness-integration", name),
        WeaknessKind::Records => tr!("resilience-weakness-records").to_owned(),
        WeaknessKind::Assets => tr!("resilience-weakness-assets").to_owned(),
        WeaknessKind::CaKey => tr!("resilience-weakness-ca-key").to_owned(),
        WeaknessKind::Recordings => tr!("resilience-weakness-recordings").to_owned(),
        WeaknessKind::Name => tr!("resilience-weakness-name", name),
        WeaknessKind::File => tr!("resilience-weakness-file", name),
        WeaknessKind::Setting => tr!("resilience-weakness-setting", name),
        WeaknessKind::SshLogin => tr!("resilience-weakness-ssh-login").to_owned(),
        WeaknessKind::BelowTarget => tr!("resilience-weakness-below-target", name),
        WeaknessKind::BelowTargetAtPeak => tr!("resilience-weakness-below-target-at-peak", name),
        WeaknessKind::Unspecified => tr!("resilience-unknown").to_owned(),
    }
}

/// States the remedy of a weakness, as in `give 3 agents at lviv the skill de`.
pub fn describe_remedy(weakness: &Weakness) -> String {
    let remedy = weakness.remedy.clone().unwrap_or_default();
    let Remedy { site, subject: name, count, .. } = &remedy;
    match remedy.kind() {
        RemedyKind::AddSites if weakness.kind() == WeaknessKind::Quorum => {
            tr!("resilience-remedy-add-sites", count = *count)
        }
        RemedyKind::AddSites => tr!("resilience-remedy-add-site").to_owned(),
        RemedyKind::RepairCluster => {
            let failures: Vec<_> = remedy.repairs.iter().map(describe_scenario).collect();
            tr!("resilience-remedy-repair-cluster", failures = failures.join(", "))
        }
        RemedyKind::SpreadVoters => tr!("resilience-remedy-spread-voters").to_owned(),
        RemedyKind::EnableIsland => tr!("resilience-remedy-enable-island", site),
        RemedyKind::AssignAgents => tr!("resilience-remedy-assign", count = *count, site, name),
        RemedyKind::GiveSkill => tr!("resilience-remedy-skill", count = *count, site, name),
        RemedyKind::GiveCapacity => {
            // The medium is a key of the centre file, so it is not translated.
            let medium = &weakness.medium;
            tr!("resilience-remedy-capacity", count = *count, site, name, medium)
        }
        RemedyKind::AllowSite => tr!("resilience-remedy-allow-site", site, name),
        RemedyKind::BringOnDuty => tr!("resilience-remedy-on-duty", count = *count, site),
        RemedyKind::Staff => tr!("resilience-remedy-staff", count = *count, name),
        RemedyKind::Duplicate => match weakness.kind() {
            WeaknessKind::InboundCalls => tr!("resilience-remedy-pbx", site),
            WeaknessKind::OutboundCalls => tr!("resilience-remedy-trunk", site),
            WeaknessKind::WebApp => tr!("resilience-remedy-web-app", site),
            WeaknessKind::Records | WeaknessKind::Assets => tr!("resilience-remedy-catch-up", site),
            WeaknessKind::CaKey => tr!("resilience-remedy-ca-key", site),
            WeaknessKind::Recordings => tr!("resilience-remedy-recordings", site),
            WeaknessKind::Name => tr!("resilience-remedy-name", name = weakness.subject, site),
            WeaknessKind::File => tr!("resilience-remedy-file", name = weakness.subject, site),
            WeaknessKind::SshLogin => tr!("resilience-remedy-ssh-login", site),
            _ => tr!("resilience-remedy-gateway", name = weakness.subject, site),
        },
        RemedyKind::Unspecified => tr!("resilience-unknown").to_owned(),
    }
}

/// Returns the single failures that are critical. Pairs of sites are left out.
pub fn single_points_of_failure(
    failures: &[FailureAssessment],
) -> impl Iterator<Item = &FailureAssessment> {
    let is_pair = |scenario: &FailureScenario| scenario.kind() == ScenarioKind::SitePair;
    failures.iter().filter(move |failure| {
        failure.verdict() == Verdict::Critical && !failure.scenario.as_ref().is_some_and(is_pair)
    })
}

/// States the verdict on the whole centre, as in `2 single points of failure`.
pub fn summarise(failures: &[FailureAssessment]) -> String {
    match single_points_of_failure(failures).count() {
        0 => tr!("resilience-summary-none").to_owned(),
        count => tr!("resilience-summary", count),
    }
}

/// Names the gateways that the matrix assumes to work, or returns `None` if there are none.
pub fn describe_overdue_gateways(overdue: &[String]) -> Option<String> {
    (!overdue.is_empty()).then(|| tr!("resilience-overdue-gateways", gateways = overdue.join(", ")))
}

/// Warns of a single point of failure that a plan creates.
pub fn describe_new_weakness(NewWeakness { site, weakness }: &NewWeakness) -> String {
    let weakness = weakness.clone().unwrap_or_default();
    let (what, remedy) = (describe_weakness(&weakness), describe_remedy(&weakness));
    tr!("resilience-new-weakness", site, what, remedy)
}

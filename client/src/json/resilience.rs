//! The failure matrix: the predicted effect of each failure. Service levels are fractions from 0 to 1.

use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::backups::BackupProblem;
use super::labels::word;
use super::rebalancing::rounded;

/// The predicted effect of each failure.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
#[non_exhaustive]
pub struct Resilience {
    /// Ordered by kind, and then by site or node.
    pub failures: Vec<FailureAssessment>,
    /// The period from now that `service_level` covers. Null if nothing was predicted.
    pub horizon_ms: Option<u64>,
    /// The service level of all queues without a failure. Null if no contacts are expected.
    pub service_level: Option<f64>,
    /// The start of the next 24 hours' busiest half-hour, in ms since 1970. Null without a forecast.
    pub peak_from_ms: Option<u64>,
    /// The service level in that half-hour without a failure.
    pub peak_service_level: Option<f64>,
    /// Whether the responding node lacks records that another node may have.
    pub incomplete: bool,
    /// The gateways that count as working although their heartbeats are overdue, as `PRINCIPAL@SITE`.
    pub overdue_gateways: Vec<String>,
    /// The problems of the backups, which the loss of all sites would expose.
    pub backup_weaknesses: Vec<BackupProblem>,
}

/// The predicted effect of one failure.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct FailureAssessment {
    /// `site`, `site-and-agents`, `node`, `link`, `gateway`, `pbx` or `site-pair`. Null if unknown.
    pub kind: Option<String>,
    /// Two sites for a link or a pair, and otherwise one.
    pub sites: Vec<String>,
    /// The node, for the kind `node`.
    pub node: Option<u64>,
    /// `tolerated`, `degraded` or `critical`. Null if unknown.
    pub verdict: Option<String>,
    /// Whether a quorum remains.
    pub keeps_quorum: bool,
    /// The most voters that one remaining voter reaches, including itself.
    pub voters_left: u32,
    /// The number of voters.
    pub voters: u32,
    /// How long routing pauses at all sites. Null if no quorum remains.
    pub pause_ms: Option<u64>,
    /// The time until contacts are routed around the failure. Null if no quorum remains.
    pub recovery_ms: Option<u64>,
    /// The callers whose calls would be disconnected now.
    pub callers_to_rescue: u32,
    /// The service level of all queues after the recovery. Null if it was not predicted.
    pub service_level: Option<f64>,
    /// The same at the forecast peak.
    pub peak_service_level: Option<f64>,
    /// Critical ones first; at most 32.
    pub weaknesses: Vec<Weakness>,
    /// The number of weaknesses that are not listed.
    pub more_weaknesses: u32,
    /// The latest completed drill of this failure.
    pub drill: Option<DrillMeasurement>,
}

/// A consequence of a failure, with its remedy.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Weakness {
    /// `quorum`, `isolated-site`, `queue`, `skill`, `inbound-calls`, `outbound-calls`, `inbox`,
    /// `web-app`, `integration`, `records`, `assets`, `ca-key`, `recordings`, `name`, `file`,
    /// `setting`, `ssh-login`, `below-target` or `below-target-at-peak`. Null if unknown.
    pub kind: Option<String>,
    /// The affected site, queue, skill, inbox, integration, DNS name or key of `gateway.toml`.
    pub subject: Option<String>,
    /// The affected medium, if a queue or skill keeps agents for its other media.
    pub medium: Option<String>,
    /// The smallest change that removes the weakness.
    pub remedy: Remedy,
}

/// A change that removes a weakness.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Remedy {
    /// `add-sites`, `repair-cluster`, `spread-voters`, `enable-island`, `assign-agents`,
    /// `give-skill`, `give-capacity`, `allow-site`, `bring-on-duty`, `duplicate` or `staff`. Null if
    /// unknown.
    pub kind: Option<String>,
    /// The site at which to make the change.
    pub site: Option<String>,
    /// The queue or skill to change.
    pub subject: Option<String>,
    /// The number of agents or sites.
    pub count: Option<u32>,
    /// For `repair-cluster`, the nodes to repair.
    pub nodes: Vec<u64>,
    /// For `repair-cluster`, the links to repair, each as its two sites.
    pub links: Vec<Vec<String>>,
}

/// The measurements of a drill.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DrillMeasurement {
    /// The drill's id.
    pub id: u64,
    /// When the drill began, in ms since 1970.
    pub started_ms: u64,
    /// The longest gap between log entries.
    pub pause_ms: u64,
    /// The time until the site was declared lost. Null if no site was.
    pub recovery_ms: Option<u64>,
    /// The service level during the failure. Null if no wait ended.
    pub service_level: Option<f64>,
}

/// Converts the name of a protobuf enum value to kebab case. A later release's value gives `None`.
fn known_value(name: &str, prefix: &str) -> Option<String> {
    Some(word(name, prefix)).filter(|value| value != "unspecified")
}

fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

impl From<&api::GetResilienceResponse> for Resilience {
    fn from(response: &api::GetResilienceResponse) -> Self {
        Self {
            failures: response.failures.iter().map(Into::into).collect(),
            horizon_ms: Some(response.horizon_ms).filter(|ms| *ms > 0),
            service_level: response.service_level.map(rounded),
            peak_from_ms: response.peak_from_ms,
            peak_service_level: response.peak_service_level.map(rounded),
            incomplete: response.incomplete,
            overdue_gateways: response.overdue_gateways.clone(),
            backup_weaknesses: response.backup_weaknesses.iter().map(Into::into).collect(),
        }
    }
}

impl From<&api::FailureAssessment> for FailureAssessment {
    fn from(failure: &api::FailureAssessment) -> Self {
        let scenario = failure.scenario.clone().unwrap_or_default();
        Self {
            kind: known_value(scenario.kind().as_str_name(), "KIND"),
            sites: scenario.sites,
            node: scenario.node,
            verdict: known_value(failure.verdict().as_str_name(), "VERDICT"),
            keeps_quorum: failure.keeps_quorum,
            voters_left: failure.voters_left,
            voters: failure.voters,
            pause_ms: failure.pause_ms,
            recovery_ms: failure.recovery_ms,
            callers_to_rescue: failure.callers_to_rescue,
            service_level: failure.service_level.map(rounded),
            peak_service_level: failure.peak_service_level.map(rounded),
            weaknesses: failure.weaknesses.iter().map(Into::into).collect(),
            more_weaknesses: failure.more_weaknesses,
            drill: failure.drill.as_ref().map(Into::into),
        }
    }
}

impl From<&api::Weakness> for Weakness {
    fn from(weakness: &api::Weakness) -> Self {
        let remedy = weakness.remedy.clone().unwrap_or_default();
        let links =
            remedy.repairs.iter().filter(|it| it.kind() == api::failure_scenario::Kind::Link);
        Self {
            kind: known_value(weakness.kind().as_str_name(), "KIND"),
            subject: non_empty(&weakness.subject),
            medium: non_empty(&weakness.medium),
            remedy: Remedy {
                kind: known_value(remedy.kind().as_str_name(), "KIND"),
                site: non_empty(&remedy.site),
                subject: non_empty(&remedy.subject),
                count: Some(remedy.count).filter(|count| *count > 0),
                nodes: remedy.repairs.iter().filter_map(|it| it.node).collect(),
                links: links.map(|link| link.sites.clone()).collect(),
            },
        }
    }
}

impl From<&api::DrillMeasurement> for DrillMeasurement {
    fn from(drill: &api::DrillMeasurement) -> Self {
        Self {
            id: drill.drill,
            started_ms: drill.started_ms,
            pause_ms: drill.pause_ms,
            recovery_ms: drill.recovery_ms,
            service_level: drill.service_level.map(rounded),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_of_a_later_release_are_unknown() {
        let scenario = Some(api::FailureScenario { kind: 99, ..Default::default() });
        let failure = api::FailureAssessment { scenario, verdict: 99, ..Default::default() };
        let FailureAssessment { kind, verdict, .. } = FailureAssessment::from(&failure);
        assert_eq!((kind, verdict), (None, None));
    }
}

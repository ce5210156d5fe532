//! The plan of a drill: its preconditions and consequences.

use acd::drill::Scenario;
use acd::time::Millis;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use serde::Serialize;

use super::run::DrillObjective;
use super::scenario::{PBX_LOSS, SITE_LOSS, ScenarioSummary};
use super::{AbortCondition, DrillRequest};
use crate::change::plan::{Plan, Precondition, format_outline};
use crate::change::preview::{Preview, preview_caveat};
use crate::commands::site::{ImpactReport, ImpactScenario, format_load};
use crate::failure::{ErrorCode, Failure};
use crate::output::{Freshness, PropertyList, duration};
use crate::text::{labels, sanitise};

#[derive(Clone, Debug, Serialize)]
pub(super) struct DrillProposal {
    /// How up to date the cluster state behind the plan is.
    pub freshness: Freshness,
    #[serde(flatten)]
    pub scenario: ScenarioSummary,
    /// Whether the site is partitioned and runs in island mode, rather than being lost.
    pub island: bool,
    pub duration_ms: u64,
    pub objective: Option<String>,
    /// The site's revision when the plan was made.
    pub revision: u64,
    pub preconditions: Vec<Precondition>,
    /// Descriptions of the drill's expected consequences.
    pub consequences: Vec<String>,
    /// The site's current state and the impact of losing it.
    pub impact: ImpactReport,
}

impl DrillProposal {
    /// Plans the drill from the current state. `loss` is the preview of losing the site.
    pub(super) fn new(
        request: &DrillRequest<'_>,
        objective: &DrillObjective,
        freshness: Freshness,
        impact: ImpactReport,
        cluster: &api::ClusterStatus,
        loss: Option<&Preview>,
    ) -> Self {
        Self {
            freshness,
            scenario: ScenarioSummary::of(&request.scenario),
            island: request.island,
            duration_ms: objective.duration.0,
            objective: objective.objective.as_ref().map(|text| text.as_str().to_owned()),
            revision: impact.revision,
            preconditions: preconditions(request, &impact, cluster),
            consequences: consequences(request, objective.duration, &impact, loss),
            impact,
        }
    }
}

impl Plan for DrillProposal {
    fn name(&self) -> String {
        tr!("drill-plan-name", site = self.scenario.target())
    }

    fn failed_precondition(&self) -> Option<Failure> {
        let first = self.preconditions.iter().find(|p| !p.holds)?;
        let remedy = match self.impact.quorum.two_sites_warning() {
            Some(why) if !self.impact.quorum.kept && self.scenario.kind != PBX_LOSS => why,
            _ => tr!("drill-unsafe-remedy").into(),
        };
        Some(Failure::new(
            ErrorCode::Precondition,
            tr!("drill-unsafe", site = self.scenario.target()),
            sanitise(&first.text).into_owned(),
            remedy,
        ))
    }

    fn text(&self) -> String {
        let (ScenarioSummary { kind, site, other }, time) =
            (&self.scenario, duration(self.duration_ms));
        let outline = format_outline(&self.preconditions, &self.consequences);
        if *kind != SITE_LOSS {
            let title = match other {
                Some(other) => tr!("drill-plan-title-link", site, other, time),
                None => tr!("drill-plan-title-pbx", site, time),
            };
            return format!("{title}\n{outline}\n{}", self.freshness.footer());
        }
        let mut facts = PropertyList::default();
        self.impact.add_properties(&mut facts, ImpactScenario::WithoutSite);
        let title = match self.island {
            true => tr!("drill-plan-title-partition", site, time),
            false => tr!("drill-plan-title-loss", site, time),
        };
        format!(
            "{title}\n{outline}\n{}\n{}\n{}",
            facts.text(),
            self.impact.table(ImpactScenario::WithoutSite),
            self.freshness.footer()
        )
    }

    fn inspect_command(&self) -> String {
        "quorumcall drill list".into()
    }

    fn conflict_message(&self) -> Option<String> {
        None
    }

    fn uncertainty(&self) -> String {
        tr!("drill-start-outcome-unknown", site = self.scenario.target())
    }
}

fn preconditions(
    request: &DrillRequest<'_>,
    impact: &ImpactReport,
    cluster: &api::ClusterStatus,
) -> Vec<Precondition> {
    let so = |holds, yes: &str, no: String| Precondition {
        holds,
        text: if holds { yes.to_owned() } else { no },
    };
    let running = cluster.drill.as_ref().map(|drill| drill.id);
    let unwell = cluster.sites.iter().find_map(|site| {
        let state = labels::site_state(site.state.as_ref());
        let state = if site.silent { "silent" } else { state };
        let is_unwell = state != "active";
        is_unwell.then(|| tr!("site-is-in-state", site = site.id, state = localise_static(state)))
    });
    let leaving = cluster.nodes.iter().find(|node| node.leaving).map(|node| node.node);
    let load = match impact.overload() {
        None => so(true, tr!("drill-check-capacity"), String::new()),
        Some(overload) => {
            let (holds, loads) =
                (request.accepts_load || !overload.involves_site, overload.summary);
            let text = match (holds, request.accepts_load) {
                (false, _) => tr!("drill-check-overload", loads),
                (true, true) => tr!("drill-check-overload-accepted", loads),
                (true, false) => tr!("drill-check-overload-existing", loads),
            };
            Precondition { holds, text }
        }
    };
    let mut all = vec![
        so(running.is_none(), tr!("drill-check-none-running"), {
            tr!("drill-check-already-running", drill = running.unwrap_or_default())
        }),
        so(unwell.is_none(), tr!("drill-check-sites-in-service"), unwell.unwrap_or_default()),
        so(leaving.is_none(), tr!("drill-check-no-retirement"), {
            tr!("rejection-node-leaving", node = leaving.unwrap_or_default())
        }),
    ];
    if !matches!(request.scenario, Scenario::PbxLoss { .. }) {
        let text = tr!("plan-check-quorum", state = impact.quorum.describe());
        all.push(Precondition { holds: impact.quorum.kept, text });
    }
    all.push(load);
    all
}

/// Returns the precondition that the site enters island mode within the drill's duration, or `None`
/// if none of its nodes responded.
pub(super) fn island_precondition(
    site: &str,
    Millis(span): Millis,
    island_status: Vec<(String, api::GetIslandResponse)>,
) -> Option<Precondition> {
    let (_, island_status) =
        island_status.into_iter().find(|(_, island_status)| island_status.site == site)?;
    Some(match island_status.after_ms {
        Some(ms) if ms >= span => Precondition {
            holds: false,
            text: tr!("drill-check-island-too-late", site, time = duration(ms)),
        },
        Some(ms) => Precondition {
            holds: true,
            text: tr!("drill-check-island-delay", site, time = duration(ms)),
        },
        None => Precondition { holds: false, text: tr!("drill-check-island-disabled", site) },
    })
}

fn consequences(
    request: &DrillRequest<'_>,
    span: Millis,
    impact: &ImpactReport,
    loss: Option<&Preview>,
) -> Vec<String> {
    let (site, time) = (request.args.site.as_str(), duration(span.0));
    let mut all = match &request.scenario {
        Scenario::SiteLoss { .. } => site_loss_consequences(request, &time, impact, loss),
        Scenario::PbxLoss { .. } => {
            vec![tr!("drill-effect-pbx", time), tr!("drill-effect-pbx-agents").into()]
        }
        Scenario::LinkLoss { other, .. } => {
            vec![
                tr!("drill-effect-link", site, other, time),
                tr!("drill-effect-link-leader").into(),
            ]
        }
    };
    all.extend(request.args.test_call.iter().map(|queue| tr!("drill-effect-test-call", queue)));
    all.push(tr!("drill-effect-abort-unreachable").into());
    for rule in &request.args.abort_if {
        all.push(match rule {
            AbortCondition::LongestWait(Millis(ms)) => {
                tr!("drill-effect-abort-wait", time = duration(*ms))
            }
            AbortCondition::ServiceLevel(percent) => {
                tr!("drill-effect-abort-service-level", percent)
            }
        });
    }
    if !matches!(request.scenario, Scenario::SiteLoss { .. }) {
        return all;
    }
    all.push(match impact.return_after_ms {
        Some(ms) => {
            tr!("drill-effect-automatic-return", time = duration(ms))
        }
        None => {
            tr!("drill-effect-manual-return", site)
        }
    });
    all
}

fn site_loss_consequences(
    request: &DrillRequest<'_>,
    time: &str,
    impact: &ImpactReport,
    loss: Option<&Preview>,
) -> Vec<String> {
    let site = request.args.site.as_str();
    let mut all = match request.island {
        true => vec![
            tr!("drill-effect-partition", time),
            tr!("drill-effect-trunks").into(),
            tr!("drill-effect-island").into(),
        ],
        false => vec![tr!("drill-effect-loss", time)],
    };
    if impact.quorum.leader_site.as_deref() == Some(site) {
        let leader = tr!("drill-effect-election");
        all.push(leader.into());
    }
    all.push(impact.describe_unreachable());
    let offers = tr!("drill-effect-offers", offered = impact.offered);
    let conversations = tr!("drill-effect-conversations", talking = impact.talking);
    all.push(format!("{offers}; {conversations}"));
    all.extend(loss.and_then(Preview::describe_stranded));
    all.extend(preview_caveat(loss));
    all.push(tr!("drill-effect-load", load = format_load(impact.load_then)));
    all
}

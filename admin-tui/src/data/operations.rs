//! Operations in progress: drains, drills, islands, closed queues, temporary moves, joining nodes,
//! campaigns, and this console's commands.

use cli::audit_log::AuditRow;
use cli::commands::CampaignRow;
use cli::output::duration;
use cli::status::{AgentRow, IslandRow, MergeRow};
use client::labels::{drilled_now, drilled_site};
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use stored::drill_plan::Scenario;

use super::dashboard::Dashboard;
use crate::components::theme::Tone;

/// How long an island stays listed after its merge.
const ISLAND_LISTED_MS: u64 = 24 * 3_600_000;
/// The replication lag below which a spare node counts as joined, since its lag never quite reaches
/// zero.
const SPARE_LAG_MAX: u64 = 100;

/// An operation in progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Operation {
    pub kind: &'static str,
    pub description: String,
    pub progress: String,
    pub end_text: String,
    /// The log time of the operation's end, if known.
    pub ends_ms: Option<u64>,
    pub tone: Tone,
    /// The command that undoes the operation.
    pub undo: Option<Vec<String>>,
    /// The command that shows details, if there are any.
    pub details_command: Option<Vec<String>>,
}

impl Operation {
    pub(crate) fn id(&self) -> String {
        match self.is_campaign() {
            // Key bindings put the id into their command lines.
            true => self.description.clone(),
            false => format!("{}:{}", self.kind, self.description),
        }
    }

    pub(crate) fn is_campaign(&self) -> bool {
        self.kind == "campaign"
    }

    /// Returns the localised name of the operation's kind.
    pub(crate) fn kind_text(&self) -> &'static str {
        match self.kind {
            // Translate "move" as a noun here; as a key's label it is a verb.
            "move" => tr!("console-operation-move"),
            kind => localise_static(kind),
        }
    }

    /// Returns the drill's id, or `None` for other operations.
    pub(crate) fn drill_id(&self) -> Option<u64> {
        self.description.parse().ok().filter(|_| self.kind == "drill")
    }

    /// Builds the row of a campaign. Returns `None` if the campaign has ended.
    pub(crate) fn for_campaign(campaign: &CampaignRow, now_ms: u64) -> Option<Self> {
        use api::CampaignActivity::{Completed, Dialling, Ended, NoTrunk, Paused, Suspended};
        let (id, ends_ms) = (&campaign.id, campaign.ends_ms());
        let is_running = !matches!(campaign.activity, Paused | Completed);
        Some(Self {
            kind: "campaign",
            description: id.clone(),
            progress: campaign.summary(),
            end_text: tr!("console-ends-in", time = duration(ends_ms.saturating_sub(now_ms))),
            ends_ms: Some(ends_ms),
            tone: match campaign.activity {
                Ended => return None,
                _ if campaign.is_over_limit() => Tone::Critical,
                Dialling => Tone::Good,
                NoTrunk | Suspended => Tone::Warning,
                Paused | Completed => Tone::Dim,
                _ => Tone::Plain,
            },
            undo: is_running.then(|| command_words(&["campaign", "pause", id])),
            details_command: Some(command_words(&["campaign", "show", id])),
        })
    }

    /// Builds the row of a finished drill. Returns `None` if it is still running.
    pub(crate) fn for_past_drill(report: &api::DrillReport, now_ms: u64) -> Option<Self> {
        let drill = report.drill.as_ref()?;
        let ended_ms = drill.ended_ms?;
        let (site, number) = (drilled_site(drill), drill.id.to_string());
        Some(Self {
            kind: "drill",
            description: number.clone(),
            progress: match report.deviations.len() {
                0 => tr!("console-drill-passed", site),
                count => {
                    tr!("console-drill-deviations", count, site)
                }
            },
            end_text: tr!("time-ago", duration = duration(now_ms.saturating_sub(ended_ms))),
            ends_ms: Some(ended_ms),
            tone: Tone::Dim,
            undo: None,
            details_command: Some(command_words(&["drill", "show", &number])),
        })
    }

    /// Builds the row of a merged island. Returns `None` if the merge is too old to list.
    pub(crate) fn for_past_island(island: &MergeRow, now_ms: u64) -> Option<Self> {
        let MergeRow { site, at_ms, closed, live, .. } = island;
        let ago_ms = now_ms.saturating_sub(*at_ms);
        (ago_ms < ISLAND_LISTED_MS).then(|| Self {
            kind: "island",
            description: site.clone(),
            progress: tr!("console-island-merged", calls = closed + live),
            end_text: tr!("time-ago", duration = duration(ago_ms)),
            ends_ms: Some(*at_ms),
            tone: Tone::Dim,
            undo: None,
            details_command: None,
        })
    }

    /// Builds the row of a command running in this console.
    pub(crate) fn for_command(task_id: u64, progress: String) -> Self {
        Self {
            kind: "here",
            description: tr!("console-operation-command", number = task_id),
            progress,
            end_text: String::new(),
            ends_ms: None,
            tone: Tone::Dim,
            undo: None,
            details_command: None,
        }
    }
}

fn command_words(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

/// Returns the cluster's operations in progress, most important first. `audit_log` holds recent
/// audit entries, newest first.
pub(crate) fn operations(
    dashboard: &Dashboard,
    now_ms: u64,
    audit_log: &[AuditRow],
    islands: &[IslandRow],
) -> Vec<Operation> {
    let left = |at: u64| duration(at.saturating_sub(now_ms));
    let mut all = Vec::new();
    if let Some(drill) = &dashboard.drill {
        all.push(drill_operation(drill, now_ms));
    }
    all.extend(islands.iter().map(|island| {
        let node = island.node.to_string();
        Operation {
            kind: "island",
            description: island.site.clone(),
            progress: island.progress(),
            end_text: tr!("console-ends-on-recovery").into(),
            ends_ms: None,
            tone: Tone::Warning,
            undo: (island.state == "serves")
                .then(|| command_words(&["node", "island", "end", &node])),
            details_command: Some(command_words(&["site", "show", &island.site])),
        }
    }));
    for site in &dashboard.sites {
        let Some(drain) = &site.drain else { continue };
        let (engaged, waiting) = (site.drain_work, site.waiting);
        let is_drained = site.state == "drained";
        all.push(Operation {
            kind: "drain",
            description: site.id.clone(),
            progress: match is_drained {
                true => tr!("state-drained").into(),
                false => tr!("console-drain-progress", count = waiting, engaged),
            },
            end_text: match drain.deadline_passed || is_drained {
                // The site was unhealthy at expiry, so an operator must lift the cordon.
                _ if drain.expired => tr!("console-drain-expired").into(),
                false => tr!("console-drain-deadline", time = left(drain.deadline_ms)),
                true => tr!("console-drain-expires", time = left(drain.expiry_ms)),
            },
            ends_ms: Some(if drain.deadline_passed || is_drained {
                drain.expiry_ms
            } else {
                drain.deadline_ms
            }),
            tone: if drain.expired { Tone::Critical } else { Tone::Warning },
            undo: Some(command_words(&["site", "cancel-drain", &site.id])),
            details_command: Some(command_words(&["site", "show", &site.id])),
        });
    }
    for (queue, until) in
        dashboard.queues.iter().filter_map(|queue| Some((queue, queue.manually_closed_until()?)))
    {
        all.push(Operation {
            kind: "closed",
            description: queue.id.clone(),
            progress: tr!("console-queue-closed-progress").into(),
            end_text: tr!("console-ends-in", time = left(until)),
            ends_ms: Some(until),
            tone: Tone::Warning,
            undo: Some(command_words(&["queue", "reopen", &queue.id])),
            details_command: Some(command_words(&["queue", "show", &queue.id])),
        });
    }
    for node in &dashboard.nodes {
        let has_joined = node.is_spare && node.lag.is_some_and(|lag| lag < SPARE_LAG_MAX);
        let is_as_meant = node.role == node.wished || node.wished == "unknown" || has_joined;
        let joins = node.state == "joining" || !is_as_meant;
        if joins || node.leaving {
            let lag = match node.lag {
                Some(lag) => tr!("console-node-entries-behind", lag),
                None => tr!("console-node-not-seen").into(),
            };
            let number = node.id.to_string();
            all.push(Operation {
                kind: if node.leaving { "retire" } else { "join" },
                description: tr!("node-numbered", node = number),
                // Put the role last, since a standard terminal truncates the end.
                progress: format!("{}, {lag}: {}", node.site, node.role_text()),
                end_text: String::new(),
                ends_ms: None,
                tone: Tone::Plain,
                undo: node.leaving.then(|| command_words(&["node", "keep", &number])),
                details_command: Some(command_words(&["node", "show", &number])),
            });
        }
    }
    let open =
        dashboard.tokens.iter().filter(|token| token.end.is_none() && token.expires_ms > now_ms);
    // A site token is a long-lived credential, not an operation in progress.
    for token in open.filter(|token| !token.reusable) {
        all.push(Operation {
            kind: "token",
            description: token.id.to_string(),
            progress: tr!("console-token-progress", site = token.site),
            end_text: tr!("console-ends-in", time = left(token.expires_ms)),
            ends_ms: Some(token.expires_ms),
            tone: Tone::Plain,
            undo: Some(command_words(&["cluster", "revoke-token", &token.id.to_string()])),
            details_command: Some(command_words(&["cluster", "tokens"])),
        });
    }
    all.extend(temporary_moves(dashboard, audit_log).into_iter().filter_map(|(action, agents)| {
        let first = *agents.first()?;
        let ids: Vec<&str> = agents.iter().map(|agent| agent.id.as_str()).collect();
        let others = ids.len() - 1;
        Some(Operation {
            kind: "move",
            description: if others > 0 {
                format!("{} +{others}", first.id)
            } else {
                first.id.clone()
            },
            progress: tr!("agent-plan-serves", queues = first.queues_text()),
            end_text: tr!("console-move-ends", time = left(first.moved.as_ref()?.until_ms)),
            ends_ms: first.moved.as_ref().map(|moved| moved.until_ms),
            tone: Tone::Plain,
            undo: Some(command_words(&[&["agent", "end-move"][..], &ids[..]].concat())),
            details_command: Some(match action {
                Some(action) if others > 0 => {
                    command_words(&["audit", "list", "--request", action])
                }
                _ => command_words(&["agent", "show", &first.id]),
            }),
        })
    }));
    all
}

/// Returns the temporarily moved agents, grouped by the action that moved them.
fn temporary_moves<'a>(
    dashboard: &'a Dashboard,
    audit_log: &'a [AuditRow],
) -> Vec<(Option<&'a str>, Vec<&'a AgentRow>)> {
    let mut moves: Vec<(Option<&str>, Vec<&AgentRow>)> = Vec::new();
    for agent in dashboard.agents.iter().filter(|agent| agent.moved.is_some()) {
        let is_this_move =
            |action: &&AuditRow| action.command == "agent move" && action.about == agent.id;
        let action = audit_log
            .iter()
            .flat_map(AuditRow::commands)
            .filter(|action| action.refused.is_none())
            .find(is_this_move);
        let action = action.and_then(AuditRow::action_id);
        match moves.iter_mut().find(|(other, _)| action.is_some() && *other == action) {
            Some((_, together)) => together.push(agent),
            None => moves.push((action, vec![agent])),
        }
    }
    moves
}

/// Formats a one-line banner for a running drill.
pub(crate) fn drill_banner(drill: &stored::Drill, now_ms: u64) -> String {
    let Operation { description, progress, end_text, .. } = drill_operation(drill, now_ms);
    tr!("console-drill-summary", what = description, progress, ends = end_text)
}

fn drill_operation(drill: &stored::Drill, now_ms: u64) -> Operation {
    let (site, fails) = (drilled_site(drill), drilled_now(drill, now_ms).is_some());
    let number = drill.id.to_string();
    Operation {
        kind: "drill",
        description: number.clone(),
        progress: match drill.plan.as_ref().and_then(|plan| plan.scenario.as_ref()) {
            _ if !fails => tr!("console-drill-site-recovering", site),
            Some(Scenario::PbxLoss(_)) => tr!("drill-progress-pbx", site),
            Some(Scenario::LinkLoss(link)) => tr!("drill-progress-link", site, other = link.other),
            Some(Scenario::SiteLoss(_)) | None => tr!("console-drill-site-down", site),
        },
        end_text: match fails {
            true => tr!("console-ends-in", time = duration(drill.until_ms.saturating_sub(now_ms))),
            false => tr!("console-ends-on-recovery").into(),
        },
        ends_ms: fails.then_some(drill.until_ms),
        tone: Tone::Warning,
        undo: fails.then(|| command_words(&["drill", "abort", &number])),
        details_command: Some(command_words(&["drill", "show", &number])),
    }
}

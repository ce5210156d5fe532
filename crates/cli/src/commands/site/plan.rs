//! The plan for a site operation, with its preconditions and consequences.

use acd::command::{Command, SiteCommand};
use acd::ids::{Revision, SiteId};
use acd::time::Millis;
use i18n::{localise_static, tr};
use serde::Serialize;

use super::impact::{ImpactReport, ImpactScenario, ServerUse};
use crate::change::plan::{Plan, Precondition, format_outline};
use crate::change::preview::{Preview, describe_offered, preview_caveat};
use crate::failure::{ErrorCode, Failure};
use crate::output::{Freshness, PropertyList, duration};
use crate::text::sanitise;

/// A change of a site's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SiteAction {
    /// The site's servers get no new work. With `off_duty`, neither do its agents.
    Drain { deadline: Millis, expiry: Millis, callback: bool, force: bool, off_duty: bool },
    /// Cancels a drain.
    CancelDrain,
    /// A drain with a short deadline, before the site is shut down.
    Failover { deadline: Millis, expiry: Millis, off_duty: bool },
    /// Declares the site lost. If `rescue` is set, its callers are called back.
    DeclareLost { rescue: bool },
    /// Returns the site to service.
    Return,
}

#[derive(Clone, Debug, Serialize)]
pub(super) struct SitePlan {
    /// How up to date the cluster state behind the plan is.
    pub freshness: Freshness,
    pub site: String,
    /// The operation's name: `drain`, `cancel-drain`, `failover`, `failover-unplanned` or `return`.
    pub action: &'static str,
    /// The site's revision when the plan was made.
    pub revision: u64,
    pub preconditions: Vec<Precondition>,
    /// Descriptions of the operation's expected consequences.
    pub consequences: Vec<String>,
    /// The site's current state and the impact of losing it.
    pub impact: ImpactReport,
    /// What the operation does to the site's agents.
    #[serde(skip)]
    pub scenario: ImpactScenario,
}

impl SiteAction {
    fn subcommand(self) -> &'static str {
        match self {
            Self::Drain { .. } => "drain",
            Self::CancelDrain => "cancel-drain",
            Self::Failover { .. } => "failover",
            Self::DeclareLost { .. } => "failover-unplanned",
            Self::Return => "return",
        }
    }

    /// Returns the verb phrase for the confirmation prompt.
    pub(super) fn verb_phrase(self) -> &'static str {
        match self {
            Self::Drain { .. } => tr!("site-confirm-drain"),
            Self::CancelDrain => tr!("site-confirm-cancel-drain"),
            Self::Failover { .. } => tr!("site-confirm-failover"),
            Self::DeclareLost { .. } => tr!("site-confirm-declare-lost"),
            Self::Return => tr!("site-confirm-return"),
        }
    }

    /// Returns whether the audit log requires a reason.
    pub(super) fn needs_reason(self) -> bool {
        self != Self::CancelDrain
    }

    /// Replaces the deadline, if the action has one.
    pub(super) fn with_deadline(mut self, new: Millis) -> Self {
        if let Self::Drain { deadline, .. } | Self::Failover { deadline, .. } = &mut self {
            *deadline = new;
        }
        self
    }

    /// Adapts the action to a cluster below feature level 7, whose only drain takes agents off duty.
    pub(super) fn supported_by(mut self, impact: &ImpactReport) -> Self {
        if let Self::Drain { off_duty, .. } | Self::Failover { off_duty, .. } = &mut self {
            *off_duty &= impact.servers.is_some();
        }
        self
    }

    fn is_off_duty(self) -> bool {
        matches!(self, Self::Drain { off_duty: true, .. } | Self::Failover { off_duty: true, .. })
    }

    fn scenario(self, impact: &ImpactReport) -> ImpactScenario {
        let can_move = impact.servers.as_ref().is_some_and(|servers| servers.has_other_host);
        match self {
            Self::CancelDrain | Self::Return => ImpactScenario::WithSite,
            Self::Drain { .. } | Self::Failover { .. } if can_move && !self.is_off_duty() => {
                ImpactScenario::Maintenance
            }
            _ => ImpactScenario::WithoutSite,
        }
    }

    pub(super) fn command(self, site: SiteId, revision: u64) -> Command {
        let expected = Some(Revision(revision));
        let command = match self {
            Self::Drain { deadline, expiry, callback, force, off_duty: false } => {
                SiteCommand::Drain { site, deadline, expiry, callback, force, expected }
            }
            Self::Drain { deadline, expiry, callback, force, off_duty: true } => {
                SiteCommand::DrainOffDuty { site, deadline, expiry, callback, force, expected }
            }
            Self::Failover { deadline, expiry, off_duty } => {
                let drain =
                    Self::Drain { deadline, expiry, callback: false, force: false, off_duty };
                return drain.command(site, revision);
            }
            Self::CancelDrain => SiteCommand::CancelDrain { site, expected },
            Self::DeclareLost { rescue: false } => SiteCommand::DeclareLost { site, expected },
            Self::DeclareLost { rescue: true } => SiteCommand::Rescue { site, expected },
            Self::Return => SiteCommand::Return { site, expected },
        };
        command.into()
    }
}

impl SitePlan {
    /// Plans a site operation from the current state.
    ///
    /// `hands_over_callbacks` is whether declaring the site lost lets other sites take over its
    /// connector's callbacks in progress. `preview` holds the immediate effects or, for a drain,
    /// those of its deadline.
    pub(super) fn new(
        site: &SiteId,
        action: SiteAction,
        freshness: Freshness,
        impact: ImpactReport,
        hands_over_callbacks: bool,
        preview: Option<&Preview>,
    ) -> Self {
        Self {
            freshness,
            site: site.as_str().to_owned(),
            action: action.subcommand(),
            revision: impact.revision,
            preconditions: preconditions(action, &impact, hands_over_callbacks),
            consequences: consequences(
                site.as_str(),
                action,
                &impact,
                hands_over_callbacks,
                preview,
            ),
            scenario: action.scenario(&impact),
            impact,
        }
    }

    /// Restricts the plan of a rescue to the interrupted calls, if the site is in service.
    pub(super) fn restrict_to_interrupted_calls(&mut self, preview: Option<&Preview>) {
        if self.impact.silent || self.impact.state == "lost" || self.impact.drain.is_some() {
            return;
        }
        let count = preview.map(Preview::called_back);
        let holds = count != Some(0);
        let text = match holds {
            true => tr!("site-check-state", state = localise_static(self.impact.state)),
            false => tr!("site-check-no-interrupted-calls").into(),
        };
        self.preconditions = vec![Precondition { holds, text }];
        self.consequences = vec![tr!("site-effect-rescue-only").into()];
        self.consequences.extend(count.map(|count| tr!("site-effect-rescue", count)));
        self.consequences.push(tr!("site-effect-rescue-once").into());
    }

    /// Names the change as a noun phrase, such as `drain of kyiv`.
    fn change_name(&self) -> String {
        let site = &self.site;
        match self.action {
            "drain" => tr!("site-change-drain", site),
            "cancel-drain" => tr!("site-change-cancel-drain", site),
            "failover" => tr!("site-change-failover", site),
            "failover-unplanned" => tr!("site-change-unplanned-failover", site),
            _ => tr!("site-change-return", site),
        }
    }
}

impl Plan for SitePlan {
    fn name(&self) -> String {
        let site = &self.site;
        match self.action {
            "drain" => tr!("site-plan-drain", site),
            "cancel-drain" => tr!("site-plan-cancel-drain", site),
            "failover" => tr!("site-plan-failover", site),
            "failover-unplanned" => tr!("site-plan-unplanned-failover", site),
            _ => tr!("site-plan-return", site),
        }
    }

    fn failed_precondition(&self) -> Option<Failure> {
        let failed: Vec<_> = self.preconditions.iter().filter(|p| !p.holds).collect();
        let first = failed.first()?;
        let remedy = match self.impact.quorum.two_sites_warning() {
            Some(why) if !self.impact.quorum.kept => why,
            _ => tr!("site-change-blocked-remedy", site = self.site),
        };
        Some(Failure::new(
            ErrorCode::Precondition,
            tr!("site-change-blocked", change = self.change_name()),
            sanitise(&first.text).into_owned(),
            remedy,
        ))
    }

    fn text(&self) -> String {
        let outline = format_outline(&self.preconditions, &self.consequences);
        let mut facts = PropertyList::default();
        let compared = self.scenario;
        self.impact.add_properties(&mut facts, compared);
        format!(
            "{}\n{outline}\n{}\n{}\n{}",
            tr!("plan-title", plan = self.name()),
            facts.text(),
            self.impact.table(compared),
            self.freshness.footer()
        )
    }

    fn inspect_command(&self) -> String {
        format!("quorumcall site show {}", self.site)
    }

    fn success_hint(&self) -> String {
        format!(" {}", tr!("site-revision-unchanged-hint", revision = self.revision))
    }

    fn conflict_message(&self) -> Option<String> {
        Some(tr!("site-plan-stale", site = self.site))
    }

    fn uncertainty(&self) -> String {
        tr!("site-change-in-doubt", change = self.change_name())
    }
}

fn preconditions(
    action: SiteAction,
    impact: &ImpactReport,
    leaves_callbacks: bool,
) -> Vec<Precondition> {
    let state = impact.state;
    let works = |holds, text: String| Precondition { holds, text };
    let state_text = || tr!("site-check-state", state = localise_static(state));
    let quorum =
        || works(impact.quorum.kept, tr!("plan-check-quorum", state = impact.quorum.describe()));
    let can_drain = || match state {
        "lost" => works(false, tr!("site-check-lost-cannot-drain").into()),
        "draining" | "drained" => {
            works(false, tr!("site-check-already-draining", state = localise_static(state)))
        }
        _ => works(true, state_text()),
    };
    match action {
        SiteAction::Drain { deadline, expiry, .. } => {
            let text = tr!(
                "site-check-drain-times",
                expiry = duration(expiry.0),
                deadline = duration(deadline.0)
            );
            vec![can_drain(), works(deadline <= expiry, text)]
        }
        SiteAction::Failover { .. } if state == "lost" => {
            vec![works(false, tr!("site-check-lost-use-unplanned").into()), quorum()]
        }
        SiteAction::Failover { .. } => vec![can_drain(), quorum()],
        // Declaring it lost again would change nothing.
        SiteAction::DeclareLost { .. } if state == "lost" && !leaves_callbacks => {
            vec![works(false, tr!("site-check-already-lost").into())]
        }
        SiteAction::DeclareLost { .. } => {
            let is_silent = impact.silent || state == "lost";
            // A reachable site would return within a second, and the leader may stay there. Allow
            // this only if a drain keeps the site out of service.
            let has_drain = matches!(state, "draining" | "drained");
            let reachability = match is_silent {
                true => tr!("site-check-nodes-unreachable"),
                false if has_drain => tr!("site-check-nodes-reachable"),
                false => tr!("site-check-use-planned-failover"),
            };
            vec![
                works(true, state_text()),
                quorum(),
                works(is_silent || has_drain, reachability.into()),
            ]
        }
        SiteAction::CancelDrain => {
            let has = impact.drain.is_some();
            let text = if has { tr!("site-check-has-drain") } else { tr!("site-check-no-drain") };
            vec![works(has, text.into())]
        }
        SiteAction::Return => {
            let can_return = matches!(state, "returning" | "draining" | "drained");
            let text = match state {
                "lost" => tr!("site-check-lost-cannot-return").into(),
                _ if can_return => state_text(),
                _ => {
                    tr!("site-check-nothing-to-return", state = localise_static(state))
                }
            };
            let reachability = match impact.silent {
                true => tr!("site-check-nodes-unreachable"),
                false => tr!("site-check-nodes-reachable"),
            };
            vec![works(can_return, text), works(!impact.silent, reachability.into())]
        }
    }
}

fn consequences(
    site: &str,
    action: SiteAction,
    impact: &ImpactReport,
    leaves_callbacks: bool,
    forecast: Option<&Preview>,
) -> Vec<String> {
    let leads = impact.quorum.leader_site.as_deref() == Some(site);
    let scenario = action.scenario(impact);
    let mut all = Vec::new();
    match action {
        SiteAction::Drain { deadline, expiry, callback, force, .. } => {
            all.extend(drain_consequences(action, impact, leads, deadline, expiry));
            if callback {
                all.push(tr!(
                    "site-effect-callbacks",
                    count = forecast.map_or(impact.waiting.into(), Preview::called_back)
                ));
            }
            all.push(match force {
                true => tr!(
                    "site-effect-disconnect",
                    talking = impact.work(scenario).talking,
                    wrapping_up = impact.work(scenario).wrapping_up
                ),
                false => tr!("site-effect-conversations-continue").into(),
            });
        }
        SiteAction::Failover { deadline, expiry, .. } => {
            all.extend(drain_consequences(action, impact, leads, deadline, expiry));
            let spared = tr!("site-effect-shut-down-when-drained");
            all.push(spared.into());
            all.push(tr!("site-effect-manual-return", site));
        }
        SiteAction::CancelDrain => all.push(tr!("site-effect-routing-resumes").into()),
        SiteAction::DeclareLost { rescue } => {
            all.push(impact.describe_unreachable());
            all.push(tr!("site-effect-offers-requeued", offered = impact.offered));
            if rescue {
                all.extend(forecast.map(|it| tr!("site-effect-rescue", count = it.called_back())));
                all.push(tr!("site-effect-rescue-once").into());
                all.push(tr!("site-effect-rescue-island").into());
            } else {
                all.push(tr!("site-effect-orphans", talking = impact.talking));
                all.push(tr!("site-effect-no-rescue").into());
            }
            all.extend(forecast.and_then(Preview::describe_stranded));
            if leaves_callbacks {
                let called = tr!("site-effect-callbacks-taken-over");
                all.push(called.into());
            }
            all.push(match impact.return_after_ms {
                Some(ms) if impact.drain.is_none() => {
                    tr!("site-effect-automatic-return", time = duration(ms))
                }
                _ => tr!("site-effect-return-when-reachable", site),
            });
        }
        SiteAction::Return => {
            all.push(tr!("site-effect-routing-resumes-now").into());
            if impact.drain.is_some() {
                all.push(tr!("site-drain-ended").into());
            }
        }
    }
    let gets_work = matches!(action, SiteAction::CancelDrain | SiteAction::Return);
    if gets_work {
        all.extend(impact.describe_restored_agents());
        all.extend(forecast.and_then(|preview| describe_offered(preview.offered())));
    }
    all.extend(preview_caveat(forecast));
    if !gets_work {
        if scenario == ImpactScenario::WithoutSite {
            all.extend(unserved_warnings(impact));
        }
        all.extend(impact.quorum.drained_sites_warning());
        all.extend(impact.quorum.two_sites_warning());
    }
    all
}

fn drain_consequences(
    action: SiteAction,
    impact: &ImpactReport,
    leads: bool,
    deadline: Millis,
    expiry: Millis,
) -> Vec<String> {
    let mut all = match &impact.servers {
        Some(servers) => effects_on_agents(action, impact.agents.logged_in(), servers),
        None => vec![tr!("site-effect-routing-stops").to_owned()],
    };
    if leads {
        let leader = match impact.quorum.answer_elsewhere {
            0 => tr!("site-effect-leader-stays"),
            _ => tr!("site-effect-leader-moves"),
        };
        all.push(leader.into());
    }
    let offered = impact.work(action.scenario(impact)).offered;
    all.push(tr!("site-effect-deadline", time = duration(deadline.0), offered));
    all.push(tr!("site-effect-expiry", time = duration(expiry.0)));
    all
}

/// Describes what a drain does to the site's `agents`, and to the sessions and phones on its servers.
fn effects_on_agents(action: SiteAction, agents: u64, servers: &ServerUse) -> Vec<String> {
    let ServerUse { sessions, desk_phones, .. } = *servers;
    let mut all = match (action.is_off_duty(), servers.has_other_host) {
        (true, _) => vec![tr!("site-effect-off-duty", agents)],
        (false, true) => vec![tr!("site-effect-agents-continue").into()],
        (false, false) => Vec::new(),
    };
    if !servers.has_other_host {
        all.push(tr!("site-effect-sessions-stay", sessions));
        return all;
    }
    all.push(tr!("site-effect-sessions-move", sessions));
    if desk_phones > 0 {
        all.push(tr!("site-effect-desk-phones", desk_phones));
    }
    if !servers.queues_without_phones.is_empty() {
        let queues = servers.queues_without_phones.join(", ");
        all.push(tr!("site-effect-queues-without-phones", queues));
    }
    all
}

/// Returns warnings about work that the remaining agents cannot handle.
fn unserved_warnings(impact: &ImpactReport) -> Vec<String> {
    let unstaffed = impact.queues.iter().filter(|queue| queue.agents_elsewhere.logged_in() == 0);
    let unstaffed: Vec<_> = unstaffed.map(|queue| queue.queue.as_str()).collect();
    let mut all = Vec::new();
    if !unstaffed.is_empty() {
        all.push(tr!("site-effect-queues-unstaffed", queues = unstaffed.join(", ")));
    }
    if let Some(overload) = impact.overload() {
        all.push(tr!("site-effect-overload", loads = overload.summary));
    }
    all
}

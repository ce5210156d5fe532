//! The plan for a site operation, with its preconditions and consequences.

use acd::command::{Command, SiteCommand};
use acd::ids::{Revision, SiteId};
use acd::time::Millis;
use language::{fixed, tr};
use serde::Serialize;

use super::impact::{Impact, ImpactScenario};
use crate::cli::forecast::{Forecast, offered_words, preview_caveat};
use crate::cli::plan::{Plan, Precondition, outline};
use crate::failure::{ErrorCode, Failure};
use crate::output::{Facts, Freshness, duration, plain};

/// A change of a site's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// The site gets no new work, and finishes what it has.
    Drain { deadline: Millis, expiry: Millis, callback: bool, force: bool },
    /// Cancels a drain.
    CancelDrain,
    /// A drain with a short deadline, before the site is shut down.
    Failover { deadline: Millis, expiry: Millis },
    /// Declares the site lost.
    DeclareLost,
    /// Returns the site to service.
    Return,
}

#[derive(Clone, Debug, Serialize)]
pub(super) struct SitePlan {
    /// The freshness of the data.
    pub freshness: Freshness,
    pub site: String,
    /// `drain`, `cancel-drain`, `failover`, `failover-unplanned` or `return`.
    pub action: &'static str,
    /// The site's revision when the plan was made.
    pub revision: u64,
    pub preconditions: Vec<Precondition>,
    /// Descriptions of the consequences.
    pub consequences: Vec<String>,
    /// The site's current state and the impact of losing it.
    pub impact: Impact,
}

impl Action {
    fn word(self) -> &'static str {
        match self {
            Self::Drain { .. } => "drain",
            Self::CancelDrain => "cancel-drain",
            Self::Failover { .. } => "failover",
            Self::DeclareLost => "failover-unplanned",
            Self::Return => "return",
        }
    }

    /// Returns the verb phrase for the confirmation prompt.
    pub(super) fn deed(self) -> &'static str {
        match self {
            Self::Drain { .. } => tr!("drain it"),
            Self::CancelDrain => tr!("end its drain"),
            Self::Failover { .. } => tr!("move its work elsewhere"),
            Self::DeclareLost => tr!("declare it lost"),
            Self::Return => tr!("put it back into service"),
        }
    }

    /// Returns whether the audit log requires a reason.
    pub(super) fn needs_reason(self) -> bool {
        self != Self::CancelDrain
    }

    /// Replaces the deadline, if the action has one.
    pub(super) fn with_deadline(self, deadline: Millis) -> Self {
        match self {
            Self::Drain { expiry, callback, force, .. } => {
                Self::Drain { deadline, expiry, callback, force }
            }
            Self::Failover { expiry, .. } => Self::Failover { deadline, expiry },
            Self::CancelDrain | Self::DeclareLost | Self::Return => self,
        }
    }

    pub(super) fn command(self, site: SiteId, revision: u64) -> Command {
        let expected = Some(Revision(revision));
        let command = match self {
            Self::Drain { deadline, expiry, callback, force } => {
                SiteCommand::Drain { site, deadline, expiry, callback, force, expected }
            }
            Self::Failover { deadline, expiry } => {
                let (callback, force) = (false, false);
                SiteCommand::Drain { site, deadline, expiry, callback, force, expected }
            }
            Self::CancelDrain => SiteCommand::CancelDrain { site, expected },
            Self::DeclareLost => SiteCommand::DeclareLost { site, expected },
            Self::Return => SiteCommand::Return { site, expected },
        };
        command.into()
    }
}

impl SitePlan {
    /// Plans the change from the current state.
    ///
    /// `leaves_callbacks` is whether declaring the site lost lets other sites take over its
    /// connector's callbacks in progress. `forecast` previews the immediate effects or, for a
    /// drain, those of its deadline.
    pub(super) fn new(
        site: &SiteId,
        action: Action,
        freshness: Freshness,
        impact: Impact,
        leaves_callbacks: bool,
        forecast: Option<&Forecast>,
    ) -> Self {
        Self {
            freshness,
            site: site.as_str().to_owned(),
            action: action.word(),
            revision: impact.revision,
            preconditions: preconditions(action, &impact, leaves_callbacks),
            consequences: consequences(site.as_str(), action, &impact, leaves_callbacks, forecast),
            impact,
        }
    }

    /// Names the change as a noun phrase, such as `drain of kyiv`.
    fn change(&self) -> String {
        let site = &self.site;
        match self.action {
            "drain" => tr!("drain of {site}", site),
            "cancel-drain" => tr!("cancel-drain of {site}", site),
            "failover" => tr!("failover of {site}", site),
            "failover-unplanned" => tr!("failover-unplanned of {site}", site),
            _ => tr!("return of {site}", site),
        }
    }
}

impl Plan for SitePlan {
    fn name(&self) -> String {
        let site = &self.site;
        match self.action {
            "drain" => tr!("drain {site}", site),
            "cancel-drain" => tr!("cancel-drain {site}", site),
            "failover" => tr!("failover {site}", site),
            "failover-unplanned" => tr!("failover-unplanned {site}", site),
            _ => tr!("return {site}", site),
        }
    }

    fn obstacle(&self) -> Option<Failure> {
        let failed: Vec<_> = self.preconditions.iter().filter(|p| !p.holds).collect();
        let first = failed.first()?;
        let remedy = match self.impact.quorum.two_sites_warning() {
            Some(why) if !self.impact.quorum.kept => why,
            _ => tr!("`quorumcall site show {site}` shows the current state", site = self.site),
        };
        Some(Failure::new(
            ErrorCode::Precondition,
            tr!("{change} is not possible now; nothing was changed", change = self.change()),
            plain(&first.text).into_owned(),
            remedy,
        ))
    }

    fn text(&self) -> String {
        let outline = outline(&self.preconditions, &self.consequences);
        let mut facts = Facts::default();
        let compared = match self.action {
            "cancel-drain" | "return" => ImpactScenario::With,
            _ => ImpactScenario::WithoutSite,
        };
        self.impact.tell(&mut facts, compared);
        format!(
            "{}\n{outline}\n{}\n{}\n{}",
            tr!("plan: {plan}", plan = self.name()),
            facts.text(),
            self.impact.table(compared),
            self.freshness.line()
        )
    }

    fn look(&self) -> String {
        format!("quorumcall site show {}", self.site)
    }

    fn sign(&self) -> String {
        format!(
            " {}",
            tr!("has revision {revision} as long as it was not", revision = self.revision)
        )
    }

    fn overtaken(&self) -> Option<String> {
        Some(tr!("site {site} was changed after the plan was made", site = self.site))
    }

    fn doubt(&self) -> String {
        tr!("whether {change} was carried out", change = self.change())
    }
}

fn preconditions(action: Action, impact: &Impact, leaves_callbacks: bool) -> Vec<Precondition> {
    let state = impact.state;
    let works = |holds, text: String| Precondition { holds, text };
    let is_so = || tr!("it is {state}", state = fixed(state));
    let quorum = || works(impact.quorum.kept, tr!("quorum {state}", state = impact.quorum.words()));
    let can_drain = || match state {
        "lost" => works(false, tr!("it is lost: it has no work that it could finish").into()),
        "draining" | "drained" => works(
            false,
            tr!(
                "it is {state} already: cancel that drain first, or return the site",
                state = fixed(state)
            ),
        ),
        _ => works(true, is_so()),
    };
    match action {
        Action::Drain { deadline, expiry, .. } => {
            let text = tr!(
                "the cordon stands for {expiry}, the deadline is in {deadline}",
                expiry = duration(expiry.0),
                deadline = duration(deadline.0)
            );
            vec![can_drain(), works(deadline <= expiry, text)]
        }
        Action::Failover { .. } => vec![can_drain(), quorum()],
        // Declaring it lost again would change nothing.
        Action::DeclareLost if state == "lost" && !leaves_callbacks => {
            vec![works(false, tr!("it is lost already").into())]
        }
        Action::DeclareLost => {
            let is_silent = impact.silent || state == "lost";
            // A reachable site would return within a second, and the leader may stay there. Allow
            // this only if a drain keeps the site out of service.
            let has_drain = matches!(state, "draining" | "drained");
            let heard = match is_silent {
                true => tr!("its nodes do not answer"),
                false if has_drain => tr!("its nodes answer"),
                false => tr!(
                    "its nodes answer: fail over without --unplanned, which moves its work away"
                ),
            };
            vec![works(true, is_so()), quorum(), works(is_silent || has_drain, heard.into())]
        }
        Action::CancelDrain => {
            let has = impact.drain.is_some();
            let text = if has { tr!("it has a drain") } else { tr!("it has no drain") };
            vec![works(has, text.into())]
        }
        Action::Return => {
            let may = matches!(state, "returning" | "draining" | "drained");
            let text = match state {
                "lost" => {
                    tr!("it is lost: it comes back when its nodes answer and have caught up").into()
                }
                _ if may => is_so(),
                _ => {
                    tr!("it is {state}: there is nothing to return from", state = fixed(state))
                }
            };
            let heard = match impact.silent {
                true => tr!("its nodes do not answer"),
                false => tr!("its nodes answer"),
            };
            vec![works(may, text), works(!impact.silent, heard.into())]
        }
    }
}

fn consequences(
    site: &str,
    action: Action,
    impact: &Impact,
    leaves_callbacks: bool,
    forecast: Option<&Forecast>,
) -> Vec<String> {
    let leads = impact.quorum.leader_site.as_deref() == Some(site);
    let mut all = Vec::new();
    match action {
        Action::Drain { deadline, expiry, callback, force } => {
            all.extend(drain_consequences(impact, leads, deadline, expiry));
            if callback {
                all.push(tr!(
                    "calls and chats that wait then with their media there are called back ({count} \
                     waits now)"
                        | "calls and chats that wait then with their media there are called back \
                           ({count} wait now)",
                    count = forecast.map_or(impact.waiting.into(), Forecast::called_back)
                ));
            }
            all.push(match force {
                true => tr!(
                    "CONVERSATIONS ARE CUT at the deadline ({talking} now, and {wrapping_up} in wrap-up)",
                    talking = impact.talking,
                    wrapping_up = impact.wrapping_up
                ),
                false => {
                    tr!("conversations are never cut, and go on after the deadline").into()
                }
            });
        }
        Action::Failover { deadline, expiry } => {
            all.extend(drain_consequences(impact, leads, deadline, expiry));
            let spared =
                tr!("conversations are never cut: once it is drained, it can be switched off");
            all.push(spared.into());
            all.push(tr!("it comes back with `quorumcall site return {site}`", site));
        }
        Action::CancelDrain => all.push(tr!("it gets work again").into()),
        Action::DeclareLost => {
            all.push(impact.describe_unreachable());
            all.push(tr!(
                "{offered} offer goes back to its place at once"
                    | "{offered} offers go back to their places at once",
                offered = impact.offered
            ));
            all.push(tr!(
                "{talking} conversation goes on if its talk path is up, and counts as an orphan"
                    | "{talking} conversations go on if their talk path is up, and count as orphans",
                talking = impact.talking
            ));
            all.extend(forecast.and_then(Forecast::describe_stranded));
            if leaves_callbacks {
                let called = tr!(
                    "another city calls the customers whom its lost connector was calling back: FIRST \
                     MAKE SURE THAT ITS ASTERISK IS OFF"
                );
                all.push(called.into());
            }
            all.push(match impact.return_after_ms {
                Some(ms) if impact.drain.is_none() => tr!(
                    "if its nodes answer, it comes back by itself after {time}; to keep it out, drain it",
                    time = duration(ms)
                ),
                _ => tr!(
                    "it comes back with `quorumcall site return {site}`, once its nodes answer",
                    site
                ),
            });
        }
        Action::Return => {
            all.push(tr!("it gets work again, at once").into());
            if impact.drain.is_some() {
                all.push(tr!("its drain is over").into());
            }
        }
    }
    let gets_work = matches!(action, Action::CancelDrain | Action::Return);
    if gets_work {
        all.extend(impact.describe_restored_agents());
        all.extend(forecast.and_then(|told| offered_words(told.offered())));
    }
    all.extend(preview_caveat(forecast));
    if !gets_work {
        all.extend(unserved_warnings(impact));
        all.extend(impact.quorum.drained_sites_warning());
        all.extend(impact.quorum.two_sites_warning());
    }
    all
}

fn drain_consequences(
    impact: &Impact,
    leads: bool,
    deadline: Millis,
    expiry: Millis,
) -> Vec<String> {
    let mut all = vec![tr!("no new work there from now on").to_owned()];
    if leads {
        let leader = match impact.quorum.answer_elsewhere {
            0 => tr!("the leader is there, and STAYS: no voter answers elsewhere"),
            _ => tr!("the leader is there: the lead goes to another city first"),
        };
        all.push(leader.into());
    }
    all.push(tr!(
        "in {time} what is still offered there goes back to its place ({offered} now)",
        time = duration(deadline.0),
        offered = impact.offered
    ));
    all.push(tr!(
        "in {time} the cordon is lifted by itself, if the site is well",
        time = duration(expiry.0)
    ));
    all
}

/// Returns warnings about work that the remaining agents cannot handle.
fn unserved_warnings(impact: &Impact) -> Vec<String> {
    let nobody = impact.queues.iter().filter(|queue| queue.agents_elsewhere.logged_in() == 0);
    let nobody: Vec<_> = nobody.map(|queue| queue.queue.as_str()).collect();
    let mut all = Vec::new();
    if !nobody.is_empty() {
        all.push(tr!("NOBODY IS LEFT who serves {queues}", queues = nobody.join(", ")));
    }
    if let Some(overload) = impact.overload() {
        all.push(tr!("OVERLOAD at the other sites: {loads}", loads = overload.summary));
    }
    all
}

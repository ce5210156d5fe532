//! The phases of a drill or failover, each with its time since the failure and its objective.

pub(super) mod drain;
mod drill;
mod service;

use cli::commands::{OFFER_GOALS_MS, detection_goal_ms};
use cli::output::duration;
use i18n::tr;

use crate::components::bar::Gauge;
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::failover::{FailoverProgress, Loss};
use crate::data::topology::node_name;
use crate::state::model::Model;

/// The precision of the displayed times. A smaller overrun would look like a met objective.
const DISPLAY_PRECISION_MS: u64 = 100;

pub(crate) struct Phase {
    pub id: &'static str,
    pub description: String,
    /// When the phase was reached. `None` if not reached or unknown.
    pub at_ms: Option<u64>,
    /// Time since the failure, or a placeholder.
    pub elapsed: String,
    pub remark: String,
    /// Key hint, shown only on screen. May be empty.
    pub hint: &'static str,
    pub tone: Tone,
    /// The time after the failure by which the phase should be reached, if there is one.
    pub objective_ms: Option<u64>,
    /// Whether this is the first phase that has not been reached.
    pub is_current: bool,
    /// Whether the phase has not been reached although its objective has passed.
    pub is_overdue: bool,
}

impl Phase {
    fn new(
        progress: &FailoverProgress,
        id: &'static str,
        at_ms: Option<u64>,
        what: &str,
        remark: &str,
    ) -> Self {
        let (elapsed, tone) = match at_ms {
            Some(_) if progress.began_ms == 0 => (String::new(), Tone::Plain),
            Some(at) => (duration(at.saturating_sub(progress.began_ms)), Tone::Plain),
            None if progress.is_over() => (tr!("console-phase-never").into(), Tone::Warning),
            None => (tr!("drill-goal-pending").into(), Tone::Dim),
        };
        Self {
            id,
            description: what.into(),
            at_ms,
            elapsed,
            remark: remark.into(),
            hint: "",
            tone,
            objective_ms: None,
            is_current: false,
            is_overdue: false,
        }
    }

    /// Returns the remark and key hint as displayed.
    pub(super) fn remark_and_hint(&self) -> String {
        let colon = if self.remark.is_empty() || self.hint.is_empty() { "" } else { ": " };
        format!("{}{colon}{}", self.remark, self.hint)
    }

    /// Returns the symbol for the phase's progress, with its tone.
    pub(crate) fn symbol(&self) -> (&'static str, Tone) {
        match self.tone {
            _ if self.is_current => ("▶", Tone::Accent),
            Tone::Plain | Tone::Good => ("✓", Tone::Good),
            tone => (tone.symbol(), tone),
        }
    }

    /// Returns how much of the objective the phase has used, or `None` if it has no objective.
    pub(crate) fn gauge(&self, progress: &FailoverProgress, now_ms: u64) -> Option<Gauge> {
        let is_pending = self.tone == Tone::Dim;
        let used_ms = self.at_ms.or((is_pending || self.is_overdue).then_some(now_ms))?;
        let used_ms = used_ms.saturating_sub(progress.began_ms);
        let share =
            used_ms as f64 / self.objective_ms.filter(|_| progress.began_ms > 0)?.max(1) as f64;
        Some(Gauge::new(
            share,
            if is_pending { Tone::Accent } else { self.tone.problem_or(Tone::Data) },
        ))
    }

    /// Marks the phase as reached, even if its time is unknown.
    fn reached(self) -> Self {
        match self.at_ms {
            Some(_) => self,
            None => Self { elapsed: String::new(), tone: Tone::Plain, ..self },
        }
    }

    /// Turns a pending phase into a warning once its objective has passed.
    fn checked_at(self, progress: &FailoverProgress, now_ms: u64) -> Self {
        let has_passed = |objective_ms| now_ms > progress.began_ms + objective_ms;
        match self.tone == Tone::Dim && self.objective_ms.is_some_and(has_passed) {
            true => Self { is_overdue: true, tone: Tone::Warning, ..self },
            false => self,
        }
    }

    /// Sets the objective. A phase that was reached later than that becomes a warning.
    fn with_objective(self, progress: &FailoverProgress, objective_ms: u64) -> Self {
        let taken_ms = self.at_ms.map_or(0, |at_ms| at_ms.saturating_sub(progress.began_ms));
        let is_late = taken_ms >= objective_ms + DISPLAY_PRECISION_MS;
        Self {
            objective_ms: Some(objective_ms),
            tone: if is_late { Tone::Warning } else { self.tone },
            ..self
        }
    }
}

/// Returns a failover's phases: those reached so far in chronological order, followed by the
/// pending ones.
pub(crate) fn phases(
    model: &Model,
    dashboard: &Dashboard,
    loss: &Loss,
    progress: &FailoverProgress,
) -> Vec<Phase> {
    let mut all = match loss {
        Loss::Drain(_) => drain::phases(dashboard, progress, dashboard.now_ms(model.now)),
        Loss::Drill(_) | Loss::Site(_) => failure_phases(model, dashboard, progress),
    };
    if let Some(pending) = all.iter_mut().find(|phase| phase.tone == Tone::Dim) {
        pending.is_current = true;
    }
    all
}

fn failure_phases(model: &Model, dashboard: &Dashboard, progress: &FailoverProgress) -> Vec<Phase> {
    let mut all = Vec::from_iter(drill::start_phase(progress));
    if progress.is_site_loss() {
        all.extend(site_loss_phases(model, dashboard, progress));
    } else {
        all.extend(election(dashboard, progress));
        all.extend(drill::carrier_phase(progress));
    }
    all.extend(drill::test_call_phase(progress));
    all.extend(drill::end_phase(progress, dashboard.now_ms(model.now)));
    let was_detected = progress.suspect_ms.or(progress.lost_ms).is_some();
    if progress.is_site_loss() && (was_detected || !progress.is_over()) {
        all.extend(recovery_phases(model, dashboard, progress));
    }
    all.extend(drill::report_phase(progress));
    all.sort_by_key(|phase| (phase.at_ms.unwrap_or(u64::MAX), phase.tone != Tone::Plain));
    all
}

fn site_loss_phases(
    model: &Model,
    dashboard: &Dashboard,
    progress: &FailoverProgress,
) -> Vec<Phase> {
    let phase = |id, at_ms, what: &str, remark: &str| Phase::new(progress, id, at_ms, what, remark);
    let site = &progress.site;
    let mut all =
        vec![phase("silent", progress.suspect_ms, &tr!("console-phase-unreachable", site), "")];
    match election(dashboard, progress) {
        // Offers cannot resume before the election, so their objective bounds it too.
        Some(elected) => all.push(elected.with_objective(progress, offer_objective_ms(progress))),
        None if progress.suspect_ms.is_none() && !progress.is_over() => {
            let remark = tr!("console-phase-leader-remark");
            all.push(phase("leader", None, tr!("console-phase-new-leader"), remark));
        }
        // The leader that detected the failure never lost leadership.
        None => {}
    }
    all.push(first_offer(progress));
    let lost = phase(
        "lost",
        progress.lost_ms,
        &tr!("console-phase-lost", site),
        tr!("console-phase-lost-remark"),
    );
    all.push(lost.with_objective(progress, detection_goal_ms(progress.leader.is_some())));
    all.extend(drill::rerouted_phase(progress));
    all.extend(service::phases(model, dashboard, progress));
    all
}

/// Returns the phase in which a new leader was elected, if there was an election.
fn election(dashboard: &Dashboard, progress: &FailoverProgress) -> Option<Phase> {
    let leader = progress.leader.as_ref()?;
    let node = dashboard.nodes.iter().find(|node| node.id == leader.node);
    let node = node.map_or_else(|| tr!("node-numbered", node = leader.node), node_name);
    let gap = tr!("console-phase-leader-gap", gap = duration(leader.gap_ms));
    let what = tr!("console-phase-leader", node);
    Some(Phase::new(progress, "leader", Some(leader.at_ms), &what, &gap))
}

/// Returns the objective for resuming offers. Nodes do not report their profile, so this is the
/// strictest profile's objective that the election and the first offer met, or else the laxest.
fn offer_objective_ms(progress: &FailoverProgress) -> u64 {
    let reached_ms = progress.offer_ms.max(progress.leader.as_ref().map(|leader| leader.at_ms));
    let goals = OFFER_GOALS_MS.map(|(_, goal_ms)| goal_ms);
    let met = goals
        .into_iter()
        .find(|goal_ms| reached_ms.is_some_and(|at_ms| at_ms <= progress.began_ms + goal_ms));
    met.unwrap_or(goals[goals.len() - 1])
}

fn first_offer(progress: &FailoverProgress) -> Phase {
    let phase = |remark: &str| {
        Phase::new(progress, "offer", progress.offer_ms, tr!("console-phase-routing"), remark)
    };
    if progress.leader.is_none() && progress.suspect_ms.is_some() {
        return phase(tr!("console-phase-leader-elsewhere"));
    }
    phase(tr!("console-phase-routing-remark"))
        .with_objective(progress, offer_objective_ms(progress))
}

/// Returns the queue with the longest wait, and that wait in milliseconds.
pub(super) fn longest_wait(dashboard: &Dashboard) -> Option<(&str, u64)> {
    let waits =
        dashboard.queues.iter().filter_map(|queue| Some((&*queue.id, queue.oldest_wait_ms?)));
    waits.max_by_key(|(_, wait)| *wait)
}

/// Returns the phases of the site's return to service.
fn recovery_phases(
    model: &Model,
    dashboard: &Dashboard,
    progress: &FailoverProgress,
) -> [Phase; 2] {
    let site = &progress.site;
    let back_ms = progress.returning_ms.or(progress.active_ms);
    let back = match back_ms {
        Some(_) => tr!("event-site-returning", site),
        None => tr!("console-phase-awaiting-site", site),
    };
    let what = match progress.active_ms {
        Some(_) => tr!("event-site-in-service", site),
        None => tr!("console-phase-return-to-service").to_owned(),
    };
    let mut active = Phase::new(progress, "active", progress.active_ms, &what, "");
    let row = dashboard.sites.iter().find(|row| row.id == *site && row.state == "returning");
    if let (Some(row), None) = (row, progress.active_ms) {
        match row.returns_ms {
            Some(at) => {
                let left = at.saturating_sub(dashboard.now_ms(model.now));
                active.elapsed =
                    tr!("console-time-left", left = duration(left.next_multiple_of(1_000)));
            }
            None => {
                (active.remark, active.hint) =
                    (tr!("console-phase-manual").to_owned(), tr!("console-phase-return-hint"));
            }
        }
    }
    [Phase::new(progress, "back", back_ms, &back, ""), active]
}

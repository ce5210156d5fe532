//! The phases in which service recovers from a site loss: agents, backlog and service level.

use cli::output::duration;
use i18n::tr;

use super::{Phase, longest_wait};
use crate::components::theme::Tone;
use crate::data::backlog::BacklogState;
use crate::data::dashboard::Dashboard;
use crate::data::failover::FailoverProgress;
use crate::data::kpi::centre_target;
use crate::data::outage::Reconnection;
use crate::data::time_series::{Metric, SeriesKey};
use crate::state::model::Model;

const AGENTS_OBJECTIVE_MS: u64 = 10_000;
const BACKLOG_OBJECTIVE_MS: u64 = 3 * 60_000;
/// The length of the rolling window, after which the failure itself no longer counts.
const LEVEL_OBJECTIVE_MS: u64 = acd::limits::INTERVAL.0;

/// Returns no phases if the site was never declared lost. The agents and the service level are
/// known only for the current outage.
pub(super) fn phases(
    model: &Model,
    dashboard: &Dashboard,
    progress: &FailoverProgress,
) -> Vec<Phase> {
    if progress.lost_ms.is_none() && progress.is_over() {
        return Vec::new();
    }
    let backlog = backlog(model, dashboard, progress);
    let is_cleared = backlog.tone != Tone::Dim;
    let mut all = vec![backlog.with_objective(progress, BACKLOG_OBJECTIVE_MS)];
    if progress.active_ms.is_none() && !progress.is_over() {
        all.splice(0..0, agents(model, dashboard, progress));
        all.extend(service_level(model, dashboard, progress, is_cleared));
    }
    let now_ms = dashboard.now_ms(model.now);
    all.into_iter().map(|phase| phase.checked_at(progress, now_ms)).collect()
}

/// Returns the phase in which most of the site's agents have sessions at other sites.
fn agents(model: &Model, dashboard: &Dashboard, progress: &FailoverProgress) -> Option<Phase> {
    let (moved, all) = dashboard.site(&progress.site)?.displaced_agents();
    let reconnection = model.site_outage.reconnection();
    let is_back = progress.returning_ms.is_some();
    if all == 0 || (is_back && reconnection == Reconnection::Pending) {
        return None;
    }
    let remark =
        if is_back { String::new() } else { tr!("console-phase-agents-remark", moved, all) };
    let phase = |at_ms| Phase::new(progress, "agents", at_ms, tr!("console-phase-agents"), &remark);
    let phase = match reconnection {
        Reconnection::Pending => phase(None),
        Reconnection::At(at_ms) => phase(Some(at_ms)),
        Reconnection::Earlier => phase(None).reached(),
    };
    Some(phase.with_objective(progress, AGENTS_OBJECTIVE_MS))
}

/// Returns the phase in which the backlog present at the loss is cleared.
fn backlog(model: &Model, dashboard: &Dashboard, progress: &FailoverProgress) -> Phase {
    // Contacts ringing at the site are requeued only once it is declared lost.
    let state =
        progress.lost_ms.map_or(BacklogState::Waiting, |_| model.backlog.state(progress.began_ms));
    let what = tr!("console-phase-backlog-cleared");
    let phase = |at_ms, remark: &str| Phase::new(progress, "served", at_ms, what, remark);
    match state {
        BacklogState::ClearedAt(at_ms) | BacklogState::ClearedEarlier(Some(at_ms)) => {
            phase(Some(at_ms), tr!("console-phase-backlog-remark"))
        }
        BacklogState::ClearedEarlier(None) => {
            phase(None, tr!("console-phase-before-console")).reached()
        }
        BacklogState::Waiting => {
            let stranded: u64 =
                dashboard.queues.iter().map(|queue| u64::from(queue.stranded)).sum();
            let remark = match (stranded, longest_wait(dashboard)) {
                (0, Some((queue, wait))) => {
                    tr!("console-phase-longest-wait", queue, wait = duration(wait))
                }
                (0, None) => String::new(),
                (count, _) => tr!("console-phase-stranded", count),
            };
            Phase {
                elapsed: tr!("drill-goal-pending").into(),
                tone: Tone::Dim,
                ..phase(None, &remark)
            }
        }
    }
}

/// Returns the phase in which the centre's service level meets its target. It stays pending until
/// the backlog is cleared, because waiting contacts do not count yet.
fn service_level(
    model: &Model,
    dashboard: &Dashboard,
    progress: &FailoverProgress,
    is_backlog_cleared: bool,
) -> Option<Phase> {
    let (series, now_ms) = (model.series.get(&SeriesKey::default()), dashboard.freshness.now_ms);
    let level = series.value_at(Metric::ServiceLevel, now_ms)?;
    let target = centre_target(dashboard);
    let remark = tr!("console-phase-level-remark", level = level as u32, target);
    let phase = |at_ms| Phase::new(progress, "level", at_ms, tr!("console-phase-level"), &remark);
    let phase = match is_backlog_cleared && level >= target.into() {
        true => phase(series.recovered_ms(Metric::ServiceLevel, target.into(), progress.began_ms))
            .reached(),
        false => phase(None),
    };
    Some(phase.with_objective(progress, LEVEL_OBJECTIVE_MS))
}

//! The phases of a drain. The dashboard snapshot shows which were reached; events supply their
//! times.

use cli::output::duration;
use cli::status::SiteRow;
use i18n::{localise_static, tr};

use super::Phase;
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::failover::FailoverProgress;

/// Marks a phase as due in `left_ms`.
fn mark_due(phase: Phase, left_ms: u64) -> Phase {
    let left = duration(left_ms.next_multiple_of(1_000));
    Phase { elapsed: tr!("console-time-left", left), ..phase }
}

pub(super) fn phases(
    dashboard: &Dashboard,
    progress: &FailoverProgress,
    now_ms: u64,
) -> Vec<Phase> {
    let site = &progress.site;
    let Some(row) = dashboard.sites.iter().find(|row| row.id == *site) else { return Vec::new() };
    let phase = |id, at_ms, what: &str, remark: &str| Phase::new(progress, id, at_ms, what, remark);
    let is_drained = row.state == "drained";
    let is_elsewhere =
        dashboard.nodes.iter().any(|node| node.state == "leading" && node.site != *site);
    let leader = progress.leader.as_ref().map(|leader| leader.at_ms);
    let leader = phase("leader", leader, tr!("console-drain-phase-leader"), "");
    let began = Some(progress.began_ms).filter(|at| *at > 0);
    let cordon = phase("cordon", began, &tr!("console-drain-phase-no-new-calls", site), "");
    let offers = |remark: &str| phase("offers", None, tr!("console-drain-phase-no-offers"), remark);
    let offers = match &row.drain {
        Some(drain) if !drain.deadline_passed && !is_drained => {
            let remark = tr!("console-drain-phase-requeue");
            mark_due(offers(remark), drain.deadline_ms.saturating_sub(now_ms))
        }
        _ => offers("").reached(),
    };
    let state = localise_static("drained");
    let drained = |remark: &str| {
        phase("drained", progress.drained_ms, &tr!("site-is-in-state", site, state), remark)
    };
    let (engaged, waiting) = (row.drain_work, row.waiting);
    let drained = match is_drained {
        true => drained("").reached(),
        false => drained(&tr!("console-drain-progress", count = waiting, engaged)),
    };
    let drained = match row.drain.as_ref().filter(|_| progress.began_ms > 0) {
        Some(drain) => drained.with_objective(
            progress,
            drain.deadline_ms.saturating_sub(progress.began_ms) / 1_000 * 1_000,
        ),
        None => drained,
    };
    let what = tr!("event-site-in-service", site);
    let active = phase("active", progress.active_ms, &what, tr!("console-phase-manual"));
    let active = Phase { hint: tr!("console-phase-return-hint"), ..active };
    let active = match &row.drain {
        Some(drain) if !drain.expired => mark_due(active, drain.expiry_ms.saturating_sub(now_ms)),
        _ => active,
    };
    let leader = if is_elsewhere { leader.reached() } else { leader };
    vec![leader, cordon.reached(), offers, drained, active]
}

/// Returns a one-line summary of the drain.
pub(in crate::view) fn state(row: &SiteRow) -> (String, Tone) {
    let (site, state) = (&row.id, row.state_text());
    let line = tr!("site-is-in-state", site, state);
    let (engaged, waiting) = (row.drain_work, row.waiting);
    match row.state {
        "draining" => {
            let left = tr!("console-drain-phase-remaining", engaged);
            let waiting = tr!("console-waiting-count", count = waiting);
            (format!("{line}; {left}, {waiting}"), Tone::Warning)
        }
        _ => (line, Tone::Plain),
    }
}

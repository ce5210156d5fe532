//! The phases that only drills have.

use cli::output::duration;
use i18n::{localise_received, tr};
use proto::stored::v1::drill_plan::Scenario;

use super::Phase;
use crate::components::theme::Tone;
use crate::data::failover::FailoverProgress;

/// Returns the phase in which the simulated failure begins.
pub(super) fn start_phase(progress: &FailoverProgress) -> Option<Phase> {
    let (drill, site) = (progress.drill.as_ref()?, &progress.site);
    let by = &drill.by;
    let remark = match &drill.reason {
        Some(reason) => tr!("console-phase-simulated-reason", by, reason),
        None => tr!("console-phase-simulated", by),
    };
    let what = match progress.scenario() {
        Some(Scenario::PbxLoss(_)) => tr!("console-phase-pbx-down", site),
        Some(Scenario::LinkLoss(link)) => tr!("console-phase-link-down", site, other = link.other),
        Some(Scenario::SiteLoss(_)) | None => tr!("drill-progress-partitioned", site),
    };
    Some(Phase::new(progress, "cut-off", Some(progress.began_ms), &what, &remark))
}

/// Returns the phase of a PBX drill in which the carrier sends calls to the other sites.
pub(super) fn carrier_phase(progress: &FailoverProgress) -> Option<Phase> {
    let (drill, Scenario::PbxLoss(_)) = (progress.drill.as_ref()?, progress.scenario()?) else {
        return None;
    };
    let (site, elsewhere, here) = (&progress.site, drill.calls_elsewhere, drill.calls_at_site);
    let remark = tr!("console-phase-carrier-remark", site, elsewhere, here);
    let phase = Phase::new(progress, "carrier", None, tr!("console-phase-carrier"), &remark);
    Some(if elsewhere > 0 { phase.reached() } else { phase })
}

/// Returns the phase in which the test call is answered, if the plan has one.
pub(super) fn test_call_phase(progress: &FailoverProgress) -> Option<Phase> {
    let drill = progress.drill.as_ref()?;
    let queue = &drill.plan.as_ref()?.test_call.as_ref()?.queue;
    let call = drill.test_call.as_ref();
    let remark = match call.and_then(|call| call.agent.as_ref()) {
        Some(agent) => format!("{queue}: {agent}"),
        None => queue.clone(),
    };
    let at_ms = call.and_then(|call| call.answered_ms);
    let phase = Phase::new(progress, "test-call", at_ms, tr!("console-phase-test-call"), &remark);
    Some(phase.with_objective(progress, drill.until_ms.saturating_sub(progress.began_ms)))
}

/// Returns the phase in which the drilled site's offers are rerouted, or `None` if there were none.
pub(super) fn rerouted_phase(progress: &FailoverProgress) -> Option<Phase> {
    let drill = progress.drill.as_ref()?;
    let at_ms = drill.moved_offer.as_ref().map(|moved| moved.at_ms);
    let taken_back = drill.taken_back;
    let is_open = progress.lost_ms.is_none() && !progress.is_over();
    let remark = match taken_back {
        0 => String::new(),
        count => tr!("console-phase-offers-withdrawn", count),
    };
    (at_ms.is_some() || taken_back > 0 || is_open)
        .then(|| Phase::new(progress, "moved", at_ms, tr!("console-phase-rerouted"), &remark))
}

/// Returns the phase in which a drill's simulated failure ends.
pub(super) fn end_phase(progress: &FailoverProgress, now_ms: u64) -> Option<Phase> {
    let drill = progress.drill.as_ref()?;
    let planned_ms = drill.until_ms.saturating_sub(progress.began_ms);
    let what = tr!("console-phase-failure-ended");
    let phase = |at_ms, remark: &str| Phase::new(progress, "over", at_ms, what, remark);
    Some(match &drill.aborted {
        Some(aborted) => {
            let (by, why) = (&aborted.by, localise_received(&aborted.why));
            let remark = tr!("console-phase-aborted", by, why);
            Phase { tone: Tone::Warning, ..phase(Some(aborted.at_ms), &remark) }
        }
        None if drill.until_ms <= now_ms => {
            phase(Some(drill.until_ms), "").with_objective(progress, planned_ms)
        }
        None => {
            let left = duration((drill.until_ms - now_ms).next_multiple_of(1_000));
            let hint = tr!("console-phase-abort-hint");
            Phase {
                elapsed: tr!("console-time-left", left),
                hint,
                ..phase(None, "").with_objective(progress, planned_ms)
            }
        }
    })
}

/// Returns the phase in which the drill's report is finalised.
pub(super) fn report_phase(progress: &FailoverProgress) -> Option<Phase> {
    let at_ms = progress.drill.as_ref()?.ended_ms;
    let hint = if progress.is_over() { tr!("console-phase-report-hint") } else { "" };
    Some(Phase { hint, ..Phase::new(progress, "report", at_ms, tr!("console-phase-report"), "") })
}

//! The phases of a drain. The dashboard snapshot shows which were reached; events supply their
//! times.

use language::{fixed, tr};

use super::Phase;
use crate::cli::SiteRow;
use crate::console::board::Board;
use crate::console::failover::Course;
use crate::console::theme::Tone;
use crate::output::duration;

/// Marks a phase as reached, even if its time is unknown.
fn mark_reached(phase: Phase) -> Phase {
    match phase.at_ms {
        Some(_) => phase,
        None => Phase { after: String::new(), tone: Tone::Plain, ..phase },
    }
}

/// Marks a phase as due in `left_ms`.
fn mark_due(phase: Phase, left_ms: u64) -> Phase {
    let left = duration(left_ms.next_multiple_of(1_000));
    Phase { after: tr!("in {left}", left), ..phase }
}

pub(super) fn phases(board: &Board, course: &Course, now_ms: u64) -> Vec<Phase> {
    let site = &course.site;
    let Some(row) = board.sites.iter().find(|row| row.id == *site) else { return Vec::new() };
    let phase = |id, at_ms, what: &str, remark: &str| Phase::new(course, id, at_ms, what, remark);
    let is_drained = row.state == "drained";
    let is_elsewhere = board.nodes.iter().any(|node| node.state == "leading" && node.site != *site);
    let leader = course.leader.as_ref().map(|leader| leader.at_ms);
    let leader = phase("leader", leader, tr!("another city leads"), "");
    let began = Some(course.began_ms).filter(|at| *at > 0);
    let cordon = phase("cordon", began, &tr!("{site} gets no new calls", site), "");
    let offers = |remark: &str| phase("offers", None, tr!("no calls ring there"), remark);
    let offers = match &row.drain {
        Some(drain) if !drain.deadline_passed && !is_drained => {
            let remark = tr!("then offers go back to their places");
            mark_due(offers(remark), drain.deadline_ms.saturating_sub(now_ms))
        }
        _ => mark_reached(offers("")),
    };
    let state = fixed("drained");
    let drained = |remark: &str| {
        phase("drained", course.drained_ms, &tr!("{site} is {state}", site, state), remark)
    };
    let (engaged, waiting) = (row.engaged, row.waiting);
    let drained = match is_drained {
        true => mark_reached(drained("")),
        false => drained(&tr!(
            "{engaged} left there, {waiting} waits" | "{engaged} left there, {waiting} wait",
            waiting,
            engaged
        )),
    };
    let what = tr!("{site} is in service", site);
    let active = phase("active", course.active_ms, &what, tr!("by hand"));
    let active = Phase { hint: tr!("r in cities (2)"), ..active };
    let active = match &row.drain {
        Some(drain) if !drain.expired => mark_due(active, drain.expiry_ms.saturating_sub(now_ms)),
        _ => active,
    };
    let leader = if is_elsewhere { mark_reached(leader) } else { leader };
    vec![leader, mark_reached(cordon), offers, drained, active]
}

/// Returns a one-line summary of the drain.
pub(super) fn state(row: &SiteRow) -> (String, Tone) {
    let (site, state) = (&row.id, row.state_text());
    let line = tr!("{site} is {state}", site, state);
    let (engaged, waiting) = (row.engaged, row.waiting);
    match row.state {
        "draining" => {
            let left = tr!(
                "{engaged} contact or offer left there"
                    | "{engaged} contacts and offers left there",
                engaged
            );
            let waiting = tr!("{waiting} waits" | "{waiting} wait", waiting);
            (format!("{line}; {left}, {waiting}"), Tone::Warning)
        }
        _ => (line, Tone::Plain),
    }
}

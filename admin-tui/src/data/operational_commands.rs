//! The audited commands that affect routing or availability, and their sentences.
//!
//! The recent events list only these commands. The timeline and the audit view list all.

use i18n::tr;

/// The operational commands that `cli::audit_log::Narrative` describes.
const NARRATED: [&str; 12] = [
    "agent end-move",
    "agent move",
    "agent put",
    "alarm acknowledge",
    "drill run",
    "node add",
    "queue close",
    "queue put",
    "queue reopen",
    "settings put",
    "site drain",
    "site put",
];

/// Returns whether the command with this audit name is operational.
pub(super) fn is_operational(command: &str) -> bool {
    NARRATED.contains(&command) || sentence("", command, "", 1).is_some()
}

/// Describes an action of `count` commands by the principal `by`, as in `olena declared lviv lost`.
/// `object` is the last command's target. Returns `None` for a routine or a narrated command.
pub(super) fn sentence(by: &str, command: &str, object: &str, count: usize) -> Option<String> {
    let agents = if count > 1 { tr!("agent-count", count) } else { object.to_owned() };
    // An automatic move's predictions follow in parentheses.
    let what = object.split(" (").next().unwrap_or(object);
    let action = match command {
        "rebalance start" => return Some(tr!("console-event-automatic-move", what)),
        "rebalance revert" => return Some(tr!("console-event-automatic-revert", what)),
        "drill skip" => return Some(tr!("console-event-drill-skipped", object)),
        "snapshot check failed" => return Some(tr!("console-event-check-failed", object)),
        "snapshot restore" => return Some(tr!("console-event-restored", object)),
        "recover" => return Some(tr!("console-event-recovered", object)),
        "node island begin" => return Some(tr!("console-event-island-began", object)),
        "node island end" => return Some(tr!("console-event-island-ended", object)),
        "agent log-out" => tr!("console-event-agents-logged-out", agents),
        "agent not-ready" => tr!("console-event-agents-not-ready", agents),
        "agent ready" => tr!("console-event-agents-ready", agents),
        "alarm shelve" => tr!("console-event-alarm-shelved", object),
        "alarm unshelve" => tr!("console-event-alarm-unshelved", object),
        "campaign end" => tr!("console-event-campaign-ended", object),
        "campaign pause" => tr!("console-event-campaign-paused", object),
        "campaign resume" => tr!("console-event-campaign-resumed", object),
        "cluster transfer-leader" => tr!("console-event-leader-moved", object),
        "node remove" | "site delete" => tr!("console-event-removed", object),
        "prompt emergency" => tr!("console-event-emergency-message").to_owned(),
        "queue delete" => tr!("console-event-queue-deleted", object),
        "rebalance reroute" => tr!("console-event-queue-rerouted", object),
        "rebalance restore" => tr!("console-event-routing-restored", object),
        "site cancel-drain" => tr!("console-event-drain-cancelled", object),
        "site drain --off-duty" => tr!("console-event-site-off-duty", object),
        "site failover --unplanned" => tr!("console-event-site-declared-lost", object),
        "site failover --unplanned --callback" => tr!("console-event-callers-rescued", object),
        "site return" => tr!("console-event-site-returned", object),
        "snapshot resume" => tr!("console-event-resumed").to_owned(),
        _ => return None,
    };
    Some(tr!("action-by", by, action))
}

//! Classifies unanswered calls to customers. `docs/reference/campaigns.md` has the same rules.
//!
//! Asterisk derives the Q.850 cause from the SIP status (`ast_sip_hangup_sip2cause`), unless the
//! response has a `Reason` header. A call through a `Local` channel has no status. The cause
//! therefore decides, and the status only separates responses that share a cause.

use std::time::Duration;

use proto::stored::v1::{BridgeFailure, DialCause, DialFault};

/// How long ringing or early media must last to be evidence of the customer's phone. Some carriers
/// send 180 before they have routed a call.
const PROGRESS_MIN: Duration = Duration::from_secs(2);
/// The length of a call within which early media may have been the announcement of a fault.
const ANNOUNCEMENT_MAX: Duration = Duration::from_secs(10);
/// The time without ringing or early media after which a carrier counts as unresponsive.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// How long each phase of a call had lasted when the call ended.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct DialPhases {
    pub(super) total: Duration,
    /// Since SIP 180.
    pub(super) ringing: Option<Duration>,
    /// Since SIP 183, which may be a ring tone or the carrier's announcement of a fault.
    pub(super) early_media: Option<Duration>,
}

impl DialPhases {
    pub(super) fn is_unresponsive(&self) -> bool {
        self.ringing.is_none() && self.early_media.is_none() && self.total >= SILENCE_MAX
    }
}

/// Returns a call's result and cause. An unknown `sip_status` or `q850_cause` is 0.
pub(super) fn classify(
    sip_status: u32,
    q850_cause: u32,
    phases: DialPhases,
) -> (BridgeFailure, DialCause) {
    use BridgeFailure::{CustomerBusy, CustomerNoAnswer, CustomerWrongNumber, NoLine};
    use DialFault::{Carrier, Number, Trunk, Unspecified as NoFault};
    let has_lasted = |phase: Option<Duration>| phase.is_some_and(|time| time >= PROGRESS_MIN);
    let has_rung = has_lasted(phases.ringing);
    // Some carriers add "normal clearing" to every rejection.
    let is_unanswered = match sip_status {
        0 => matches!(q850_cause, 16 | 18 | 19 | 20 | 31),
        408 | 480 | 487 | 603 | 607 => !matches!(q850_cause, 34 | 38 | 41 | 42 | 44),
        _ => q850_cause == 20,
    };
    // A carrier may send 180, or announce a fault, just before it rejects a call.
    let is_early_response = sip_status != 0 && phases.total < ANNOUNCEMENT_MAX;
    let (failure, fault) = match (sip_status, q850_cause) {
        (401 | 402 | 407, _) => (NoLine, Trunk),
        // The `Reason` header shows that the network is congested, not the customer busy.
        (486 | 600, 34 | 38 | 41 | 42 | 44) if !has_rung => (NoLine, Carrier),
        (486 | 600, _) | (_, 17) => (CustomerBusy, if has_rung { NoFault } else { Number }),
        (404 | 410 | 484 | 485 | 604, _) | (_, 1 | 22 | 28) => (CustomerWrongNumber, Number),
        (_, 27 | 34 | 38 | 41 | 42 | 44) if has_rung => (NoLine, Number),
        _ if has_rung && is_early_response && !is_unanswered => (CustomerNoAnswer, Number),
        _ if has_rung => (CustomerNoAnswer, NoFault),
        (_, 27) => (NoLine, Number),
        _ if !is_unanswered => (NoLine, Carrier),
        _ if !is_early_response && (phases.ringing.is_some() || has_lasted(phases.early_media)) => {
            (CustomerNoAnswer, NoFault)
        }
        (408, _) => (NoLine, Carrier),
        (0 | 487, _) if phases.is_unresponsive() => (NoLine, Carrier),
        _ => (CustomerNoAnswer, Number),
    };
    // The cluster rejects codes outside the protocols' ranges.
    let within = |code: u32, end: u32| if code < end { code } else { 0 };
    let (sip_status, q850_cause) = (within(sip_status, 700), within(q850_cause, 128));
    (failure, DialCause { sip_status, q850_cause, fault: fault.into() })
}

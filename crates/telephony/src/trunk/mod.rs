//! The outbound trunk: the calls to customers that are ringing, and the trunk's health.
//!
//! The cluster protects campaigns' rows from a carrier's fault. Callbacks are protected here: a
//! rejection is reported as `NoLine`, which costs no attempt, until the number is shown to be at fault.

mod classify;
mod config;
#[cfg(test)]
mod tests;
mod usage;

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::time::Duration;

use acd::features::campaigns::limits::REJECTIONS_TO_SUSPEND;
use proto::stored::v1::{BridgeFailure, DialCause, DialFault};
use tokio::time::Instant;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use self::classify::{DialPhases, classify};
use crate::ari::cause::NO_ANSWER;

pub use config::{NumberFormat, TrunkConfig};
pub use usage::{ChannelUse, TrunkUsage};

/// How long agents' calls avoid the trunk after a failure. The next call then tests it.
const AVOIDANCE: Duration = Duration::from_secs(60);
/// Maximum number of rejected callbacks that are remembered.
const REJECTED_CALLBACKS_MAX: usize = 1_000;
/// The uncounted rejections of an unavailable number, if no other number is rejected. A
/// callback is retried every minute.
const LONE_REJECTIONS_MAX: u32 = 3;
/// Like [`LONE_REJECTIONS_MAX`], for a busy number.
const LONE_BUSY_MAX: u32 = 1;
/// Like [`LONE_REJECTIONS_MAX`], if other numbers are rejected too. Also applies to an invalid
/// number, because a customer who has requested a callback rarely has one.
const SHARED_REJECTIONS_MAX: u32 = 60;

/// The parties and the timeout of a call to a customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DialTarget {
    pub number: String,
    pub caller_id: Option<String>,
    pub is_callback: bool,
    pub ring_timeout: Duration,
}

/// A call without a final response.
struct PendingDial {
    target: DialTarget,
    started: Instant,
    ringing_since: Option<Instant>,
    early_media_since: Option<Instant>,
}

struct RejectedCallback {
    target: DialTarget,
    rejections: u32,
    /// Whether a call with the same caller ID has got through since the latest rejection.
    is_number_at_fault: bool,
}

/// Follows the calls to customers through the site's trunk. Reads no clock.
pub struct TrunkMonitor {
    /// The endpoint in `pjsip.conf`, or the context of a `Local` dial string.
    name: String,
    health: ServiceHandle,
    /// By channel id.
    dials: HashMap<String, PendingDial>,
    /// The first few numbers that were rejected since a call last got through.
    rejected_numbers: BTreeSet<String>,
    /// Whether those rejections were busy responses.
    is_busy_run: bool,
    /// Whether the latest rejection followed ringing, which then does not show a repair.
    rings_before_rejecting: bool,
    failed_at: Option<Instant>,
    /// Oldest first.
    rejected_callbacks: VecDeque<RejectedCallback>,
}

/// Returns the trunk's name in a dial string such as `PJSIP/{number}@NAME` or `PJSIP/NAME/sip:…`.
fn trunk_name(template: &str) -> &str {
    let resource = template.split('/').nth(1).unwrap_or(template);
    resource.rsplit_once('@').map_or(resource, |(_, name)| name)
}

impl TrunkMonitor {
    /// Registers the trunk of the dial string `template`.
    pub fn new(template: &str, services: &ServiceRegistry) -> Self {
        let name = trunk_name(template);
        Self {
            name: name.to_owned(),
            health: services.register(ServiceKind::Trunk, name),
            dials: HashMap::new(),
            rejected_numbers: BTreeSet::new(),
            is_busy_run: false,
            rings_before_rejecting: false,
            failed_at: None,
            rejected_callbacks: VecDeque::new(),
        }
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns whether the trunk is offline, or its latest call has recently failed.
    pub fn is_failing(&self, now: Instant) -> bool {
        match self.health.last_outcome() {
            Some(Err(FailureKind::Unreachable)) => true,
            Some(Err(_)) => self.failed_at.is_some_and(|at| now < at + AVOIDANCE),
            _ => false,
        }
    }

    /// Returns whether a callback was rejected although the trunk has since carried other calls.
    pub fn is_number_at_fault(&self, target: &DialTarget) -> bool {
        self.rejected_callbacks.iter().any(|it| it.target == *target && it.is_number_at_fault)
    }

    pub fn on_dial_started(&mut self, channel: String, target: DialTarget, now: Instant) {
        let dial =
            PendingDial { target, started: now, ringing_since: None, early_media_since: None };
        self.dials.entry(channel).or_insert(dial);
    }

    pub fn on_ringing(&mut self, channel: &str, now: Instant) {
        let Some(dial) = self.dials.get_mut(channel) else { return };
        dial.ringing_since.get_or_insert(now);
        if !self.rings_before_rejecting {
            self.health.report_success();
        }
    }

    pub fn on_early_media(&mut self, channel: &str, now: Instant) {
        if let Some(dial) = self.dials.get_mut(channel) {
            dial.early_media_since.get_or_insert(now);
        }
    }

    pub fn on_answered(&mut self, channel: &str) {
        if let Some(dial) = self.dials.remove(channel) {
            self.on_call_through(&dial.target);
        }
    }

    /// Handles Asterisk's failure to create `channel`, and returns the call's result.
    pub fn on_not_created(&mut self, channel: &str) -> (BridgeFailure, DialCause) {
        self.dials.remove(channel);
        self.health.report_failure(FailureKind::Unreachable, "the endpoint is unknown or offline");
        (
            BridgeFailure::NoLine,
            DialCause { fault: DialFault::Trunk.into(), ..DialCause::default() },
        )
    }

    /// Handles the end of `channel`, and returns the result if it was an unanswered call to a
    /// customer. `is_cancelled` is whether the connector has ended the call.
    pub fn on_ended(
        &mut self,
        channel: &str,
        (sip_status, q850_cause): (u32, u32),
        is_cancelled: bool,
        now: Instant,
    ) -> Option<(BridgeFailure, DialCause)> {
        let dial = self.dials.remove(channel)?;
        let phases = DialPhases {
            total: now - dial.started,
            ringing: dial.ringing_since.map(|since| now - since),
            early_media: dial.early_media_since.map(|since| now - since),
        };
        // For a call that it has cancelled itself, Asterisk reports a status that no carrier sent.
        let is_local_end = is_cancelled || phases.total >= dial.target.ring_timeout;
        let (sip_status, q850_cause) =
            if is_local_end { (0, NO_ANSWER) } else { (sip_status, q850_cause) };
        let (mut failure, mut cause) = classify(sip_status, q850_cause, phases);
        if cause.fault() == DialFault::Unspecified {
            self.on_call_through(&dial.target);
        } else if !is_cancelled || phases.is_unresponsive() {
            self.end_other_kind_of_run(&dial.target, failure == BridgeFailure::CustomerBusy);
            self.on_rejected(&dial.target, cause, phases);
            self.failed_at = Some(now);
            let is_run = self.rejected_numbers.len() >= REJECTIONS_TO_SUSPEND;
            if is_run && cause.fault() == DialFault::Number {
                cause.set_fault(DialFault::Run);
            }
            // A customer who has declined the call must not be called again every minute.
            let may_be_declined = !is_run
                && matches!(failure, BridgeFailure::CustomerNoAnswer | BridgeFailure::CustomerBusy)
                && phases.ringing.or(phases.early_media).is_some();
            if dial.target.is_callback && !may_be_declined {
                failure = self.judge_callback(dial.target, failure, cause.fault());
            }
        }
        (!is_cancelled).then_some((failure, cause))
    }

    /// Handles the result of Asterisk's qualify check (SIP OPTIONS) of any endpoint.
    pub fn on_endpoint_state(&self, endpoint: &str, state: &str) {
        // A carrier that rejects calls still answers OPTIONS.
        let shows_repair =
            matches!(self.health.last_outcome(), None | Some(Err(FailureKind::Unreachable)));
        match state {
            _ if endpoint != self.name => {}
            "offline" => {
                self.health.report_failure(FailureKind::Unreachable, "the endpoint is offline")
            }
            "online" if shows_repair => self.health.report_success(),
            _ => {}
        }
    }

    /// Forgets the pending calls, whose events may be lost while Asterisk is disconnected.
    pub fn on_asterisk_lost(&mut self) {
        self.dials.clear();
    }

    fn on_call_through(&mut self, target: &DialTarget) {
        self.health.report_success();
        self.rejected_numbers.clear();
        self.rings_before_rejecting = false;
        self.rejected_callbacks.retain(|it| it.target.number != target.number);
        for callback in &mut self.rejected_callbacks {
            callback.is_number_at_fault |= callback.target.caller_id == target.caller_id;
        }
    }

    /// Keeps busy responses in runs of their own. After other rejections, they show a repair.
    fn end_other_kind_of_run(&mut self, target: &DialTarget, is_busy: bool) {
        match (std::mem::replace(&mut self.is_busy_run, is_busy), is_busy) {
            (false, true) => self.on_call_through(target),
            (true, false) => self.rejected_numbers.clear(),
            _ => {}
        }
    }

    fn on_rejected(&mut self, target: &DialTarget, cause: DialCause, phases: DialPhases) {
        self.rings_before_rejecting = phases.ringing.is_some();
        if self.rejected_numbers.len() < REJECTIONS_TO_SUSPEND {
            self.rejected_numbers.insert(target.number.clone());
        }
        if cause.fault() == DialFault::Number && self.rejected_numbers.len() < REJECTIONS_TO_SUSPEND
        {
            return;
        }
        let DialCause { sip_status, q850_cause, .. } = cause;
        let kind = match (sip_status, q850_cause) {
            (401 | 403 | 407, _) | (0, 21) => FailureKind::Credentials,
            (402, _) => FailureKind::Throttled,
            (408 | 504, _) => FailureKind::Timeout,
            _ if phases.is_unresponsive() => FailureKind::Timeout,
            _ => FailureKind::Rejected,
        };
        tracing::warn!(trunk = self.name, sip_status, q850_cause, ?kind, "outbound call failed");
        match sip_status {
            0 => self.health.report_failure(kind, format_args!("Q.850 {q850_cause}")),
            _ => self
                .health
                .report_failure(kind, format_args!("SIP {sip_status}, Q.850 {q850_cause}")),
        }
    }

    /// Records a callback's rejection, and returns the failure to report for it.
    fn judge_callback(
        &mut self,
        target: DialTarget,
        failure: BridgeFailure,
        fault: DialFault,
    ) -> BridgeFailure {
        let is_number_at_fault = self.is_number_at_fault(&target);
        let callbacks = &mut self.rejected_callbacks;
        let earlier =
            callbacks.iter().position(|it| it.target == target).and_then(|at| callbacks.remove(at));
        let rejections = earlier.map_or(1, |it| it.rejections.saturating_add(1));
        callbacks.drain(..callbacks.len().saturating_sub(REJECTED_CALLBACKS_MAX - 1));
        callbacks.push_back(RejectedCallback { target, rejections, is_number_at_fault: false });
        let counts = match (fault, self.rejected_numbers.len()) {
            (DialFault::Trunk, _) | (_, REJECTIONS_TO_SUSPEND..) => false,
            _ if is_number_at_fault => true,
            (DialFault::Number, 1) if self.is_busy_run => rejections > LONE_BUSY_MAX,
            (DialFault::Number, 1) if failure != BridgeFailure::CustomerWrongNumber => {
                rejections > LONE_REJECTIONS_MAX
            }
            (DialFault::Number, _) => rejections > SHARED_REJECTIONS_MAX,
            _ => false,
        };
        match failure {
            _ if !counts => BridgeFailure::NoLine,
            BridgeFailure::NoLine => BridgeFailure::CustomerNoAnswer,
            _ => failure,
        }
    }
}

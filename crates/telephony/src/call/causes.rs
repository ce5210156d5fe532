//! Maps Q.850 hang-up causes to the failures reported to the cluster, which determine who is at
//! fault.

use proto::stored::v1 as stored;

use super::CAUSE_UNOBSERVED;
use super::leg::{Leg, LegStage, PhoneLocation};
use crate::ari::cause::{ANSWERED_ELSEWHERE, NO_ANSWER};

/// Q.850 hang-up causes that indicate a lost channel rather than a deliberate hang-up.
///
/// They cover network failure, no available circuit and media timeout. Cause 127 comes from a
/// remote Asterisk that has restarted and no longer knows the call.
pub(super) const CHANNEL_LOST_CAUSES: [u32; 5] = [38, 41, 42, 44, 127];

impl Leg {
    /// Maps this leg's Q.850 hang-up `cause` to the offer failure reason that is reported to the
    /// cluster.
    pub fn why(&self, cause: u32) -> stored::BridgeFailure {
        use stored::BridgeFailure as F;
        match cause {
            _ if self.external_number().is_some() => customer_failure(cause),
            CAUSE_UNOBSERVED => F::NoLine,
            // The agent, or the phone on the agent's behalf, was busy, did not answer or declined.
            16 | 17 | 18 | 21 | 26 => F::AgentNoAnswer,
            19 if self.stage >= LegStage::Ringing => F::AgentNoAnswer,
            // The provider's trunk is full or out of order, which says nothing about the phone.
            27 | 34 if self.location == PhoneLocation::External => F::NoLine,
            _ if self.location == PhoneLocation::External
                && CHANNEL_LOST_CAUSES.contains(&cause) =>
            {
                F::NoLine
            }
            // The phone does not exist, is off (27, set by its site's dial plan), or immediately
            // reports itself unavailable (19).
            1 | 3 | 19 | 20 | 27 => F::AgentPhoneOff,
            // The inter-site trunk is full or has failed. Other causes concern only this phone, not
            // its whole site.
            34 if self.location == PhoneLocation::Remote => F::AgentSiteUnreachable,
            _ if self.location == PhoneLocation::Remote && CHANNEL_LOST_CAUSES.contains(&cause) => {
                F::AgentSiteUnreachable
            }
            _ => F::AgentPhoneOff,
        }
    }

    /// Returns the offer failure reason for a phone that cannot be reached: its channel could not
    /// be created, or it does not ring. The reason depends on whether the phone is local, at
    /// another site or external.
    pub fn unreachable_failure(&self) -> stored::BridgeFailure {
        match self.location {
            PhoneLocation::External => stored::BridgeFailure::NoLine,
            PhoneLocation::Remote => stored::BridgeFailure::AgentSiteUnreachable,
            PhoneLocation::Local => stored::BridgeFailure::AgentPhoneOff,
        }
    }
}

/// Returns the Q.850 cause with which to stop ringing an agent's phone when the offer ends. The
/// phone shows a missed call only if the agent did not answer in time (RONA).
pub(super) fn hang_up_cause(end: stored::OfferEnd) -> u32 {
    match end {
        stored::OfferEnd::Rona => NO_ANSWER,
        _ => ANSWERED_ELSEWHERE,
    }
}

/// Maps the Q.850 `cause` of an unanswered call to a customer to the failure reason that is
/// reported to the cluster. Applies to calls that the trunk monitor has not followed: consultations,
/// and calls that began before a restart.
pub(super) fn customer_failure(cause: u32) -> stored::BridgeFailure {
    use stored::BridgeFailure as F;
    match cause {
        17 => F::CustomerBusy,
        1 | 3 | 22 | 28 => F::CustomerWrongNumber,
        CAUSE_UNOBSERVED | 27 | 34 | 38 | 41 | 42 | 44 => F::NoLine,
        _ => F::CustomerNoAnswer,
    }
}

//! Ring-all: several phones ring for one call.
//!
//! Their legs are kept apart from the call's own leg, the only one that can be bridged with the
//! customer. A leg takes that place when the cluster confirms its `Accept`, so an agent who answers
//! second is never bridged.

use std::mem::take;
use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::work_command::{Accept, Command as WorkCommand};

use super::leg::Leg;
use super::{Call, CallAction};
use crate::ari::cause::ANSWERED_ELSEWHERE;

/// The end of the channel id of a ring-all leg, by which a restarted connector recognises the leg.
pub(super) const CHANNEL_SUFFIX: &str = "-all";

/// A winner who hangs up sooner has only silenced the phone, and the caller is requeued.
const SETTLING_TIME: Duration = Duration::from_secs(1);

pub(super) fn is_parallel_channel(channel: &str) -> bool {
    channel.ends_with(CHANNEL_SUFFIX)
}

/// The legs of a ring-all whose offers have not been accepted.
#[derive(Debug, Default)]
pub(super) struct RingAll {
    pub legs: Vec<Leg>,
    /// The tokens of the offers whose phones have stopped ringing by themselves. A repeated `Ring`
    /// event must not ring them again.
    refused: Vec<u64>,
    /// The winner's offer, until its phone has stayed up for [`SETTLING_TIME`].
    pub unsettled: Option<u64>,
    /// The winner's offer, from the response to its `Accept` until its `Accepted` event. The response
    /// can overtake older verdicts and events, which must not undo the result.
    pub early_winner: Option<u64>,
}

impl RingAll {
    pub fn take(&mut self, token: u64) -> Option<Leg> {
        let at = self.legs.iter().position(|leg| leg.token == token)?;
        Some(self.legs.remove(at))
    }
}

impl Call {
    /// Returns whether the offer `token` of the customer's contact has a leg.
    pub(super) fn has_leg(&self, token: u64) -> bool {
        self.leg.iter().chain(&self.ring_all.legs).any(|leg| leg.token == token)
    }

    /// Returns the call's own offer if the cluster's events have not yet reached its acceptance.
    fn early_winner(&self) -> Option<u64> {
        let own = self.leg.as_ref().map(|leg| leg.token);
        self.ring_all.early_winner.filter(|winner| own == Some(*winner))
    }

    /// Rings a phone-only agent, while other phones may be ringing for the same call.
    pub(super) fn ring_in_parallel(&mut self, token: u64, agent: &str, phone: &stored::Phone) {
        if self.has_standby_leg(agent) {
            // The agent is on the line after a pickup or consultation, and the offer is accepted.
            return self.ring(token, agent, phone, true);
        }
        let is_repeated = self.has_leg(token)
            || self.ring_all.refused.contains(&token)
            || self.pickups.is_pending(token)
            || self.early_winner().is_some();
        if is_repeated || self.is_hang_up_due() {
            return;
        }
        let channel = self.pickups.channel_id(token) + CHANNEL_SUFFIX;
        let leg = self.create_leg_on(channel, &self.contact.clone(), token, agent, phone, true);
        self.ring_all.legs.extend(leg);
    }

    /// Makes the leg of the accepted offer `token` the call's own, and stops the other phones. Does
    /// nothing if the offer has no ring-all leg.
    pub(super) fn select_parallel_leg(&mut self, token: u64) {
        if let Some(winner) = self.ring_all.take(token) {
            self.drop_parallel_legs();
            self.drop_leg(ANSWERED_ELSEWHERE);
            self.leg = Some(winner);
            self.ring_all.unsettled = Some(token);
            self.ring_all.early_winner = Some(token);
            self.set_timer(SETTLING_TIME, super::CallTimer::Settled(token));
        }
    }

    pub(super) fn drop_parallel_legs(&mut self) {
        self.ring_all.refused.clear();
        for leg in take(&mut self.ring_all.legs) {
            self.hang_up_leg(leg, ANSWERED_ELSEWHERE);
        }
    }

    /// Reports the end of `channel` to the cluster. Returns `false` if it is not a ring-all leg.
    pub(super) fn on_parallel_leg_gone(&mut self, channel: &str, cause: u32) -> bool {
        let found = self.ring_all.legs.iter().find(|leg| leg.channel == channel);
        let Some(leg) = found.map(|leg| leg.token).and_then(|token| self.ring_all.take(token))
        else {
            return false;
        };
        self.ring_all.refused.push(leg.token);
        self.refuse(&self.contact.clone(), leg, cause);
        true
    }

    /// Handles the cluster's verdict that `token` is the oldest open offer. Earlier offers have
    /// ended, and later ones may be open too. Returns `true` if `token` belongs to a ring-all leg,
    /// or to an offer that the winner's `Accept` has since ended.
    pub(super) fn reconcile_parallel_legs(&mut self, token: u64) -> bool {
        if self.early_winner().is_some_and(|winner| token < winner) {
            return true;
        }
        if self.bridged_token() == Some(token) {
            self.drop_parallel_legs();
        }
        let ended: Vec<_> = self.ring_all.legs.extract_if(.., |leg| leg.token < token).collect();
        for leg in ended {
            self.hang_up_leg(leg, ANSWERED_ELSEWHERE);
        }
        // `Accept` is idempotent, and is rejected for an offer that has ended.
        for leg in self.ring_all.legs.iter().filter(|leg| leg.is_on_line()) {
            let accept = Accept { contact: self.contact.clone(), token: leg.token };
            self.actions.push(CallAction::SubmitWork(WorkCommand::Accept(accept)));
        }
        let is_parallel = self.ring_all.legs.iter().any(|leg| leg.token == token);
        if is_parallel {
            self.drop_leg(ANSWERED_ELSEWHERE);
        }
        is_parallel
    }
}

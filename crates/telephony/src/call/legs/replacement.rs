//! Replaces the leg to a softphone whose page was reloaded, lost its media or changed gateways.
//!
//! Asterisk cannot restart DTLS on a channel, and notices a closed session only at `rtp_timeout`. The
//! connector therefore dials the page again, while the old channel keeps whatever audio it has. The
//! first attempt that is answered takes the old channel's place in the [`Leg`]. Attempts are never
//! bridged themselves, and are cancelled when their leg leaves the call, so a replacement cannot
//! connect a second agent.

use std::time::Duration;

use proto::stored::v1 as stored;
use proto::stored::v1::contact_event::RingAgain;

use super::channels::RING_TIME_MAX;
use super::ringing::LegTarget;
use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};
use crate::ari::{Channel, Request};
use crate::call::leg::{AcceptStage, Leg, LegStage};
use crate::call::ring_all::CHANNEL_SUFFIX;
use crate::call::{Call, CallTimer, Inventory, RequestPurpose};
use crate::softphone::is_softphone;

/// Interval between attempts. For about 2 s after a network change, Chromium offers its old address.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// Number of attempts for one `RingAgain` event.
const ATTEMPTS_MAX: u32 = 5;
/// Number of intervals for which an attempt rings. Attempts overlap, because a connection through
/// TURN can take longer than one interval.
const ATTEMPT_INTERVALS: u32 = 3;
/// How long a replacement may still take after the old channel has ended.
const GRACE_PERIOD: Duration = Duration::from_secs(4);
const CHANNEL_PREFIX: &str = "qc-again-";

/// A timer of a leg replacement. Holds an id that identifies stale timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplacementTimer {
    /// The next attempt is due.
    Retry(u32),
    /// The grace period after the end of the old channel is over.
    GraceOver(u32),
}

/// The pending leg replacements of one call.
#[derive(Debug, Default)]
pub(in crate::call) struct Replacements {
    pending: Vec<Replacement>,
    last_id: u32,
}

#[derive(Debug)]
struct Replacement {
    old_channel: String,
    phone: stored::Phone,
    attempts: Vec<Attempt>,
    /// The number of retry intervals that have started.
    round: u32,
    retry: Option<ReplacementTimer>,
    /// Set if the old channel has ended.
    withheld_end: Option<WithheldEnd>,
}

#[derive(Debug)]
struct Attempt {
    leg: Leg,
    round: u32,
}

/// The end of an old channel, which takes effect only if the replacement fails.
#[derive(Clone, Copy, Debug)]
struct WithheldEnd {
    cause: u32,
    deadline: ReplacementTimer,
}

impl Replacements {
    /// Returns the channels of all attempts.
    pub fn channels(&self) -> impl Iterator<Item = String> {
        self.pending.iter().flat_map(|it| &it.attempts).map(|attempt| attempt.leg.channel.clone())
    }

    fn next_id(&mut self) -> u32 {
        self.last_id += 1;
        self.last_id
    }

    fn take(&mut self, matches: impl Fn(&Replacement) -> bool) -> Option<Replacement> {
        let at = self.pending.iter().position(matches)?;
        Some(self.pending.remove(at))
    }
}

impl Replacement {
    fn has_attempt(&self, channel: &str) -> bool {
        self.attempts.iter().any(|attempt| attempt.leg.channel == channel)
    }
}

impl Leg {
    /// Returns whether the agent has neither answered the phone nor accepted on the desktop.
    fn is_undecided(&self) -> bool {
        self.acceptance == AcceptStage::NotAccepted && !self.is_on_line()
    }
}

impl Call {
    /// Starts replacing the softphone leg of an offer or conversation.
    pub(in crate::call) fn on_ring_again(&mut self, event: RingAgain) {
        let Some(phone) = event.phone else { return };
        let is_replaceable = |leg: &&Leg| {
            leg.token == event.token
                && leg.stage != LegStage::Dialling
                && leg.phone.as_ref().is_none_or(|phone| is_softphone(&phone.name))
        };
        let Some(old_channel) = self.legs().find(is_replaceable).map(|leg| leg.channel.clone())
        else {
            return;
        };
        // Earlier attempts may lead to a page that is no longer the phone.
        let previous = self.replacements.take(|it| it.old_channel == old_channel);
        let withheld_end = previous.as_ref().and_then(|previous| previous.withheld_end);
        self.cancel_attempts(previous.into_iter().flat_map(|previous| previous.attempts));
        self.start_round(Replacement {
            old_channel,
            phone,
            attempts: Vec::new(),
            round: 0,
            retry: None,
            withheld_end,
        });
    }

    /// Cancels the expired attempts of `replacement`, and dials the next.
    fn start_round(&mut self, mut replacement: Replacement) {
        replacement.round += 1;
        let round = replacement.round;
        let is_expired = |attempt: &mut Attempt| attempt.round + ATTEMPT_INTERVALS <= round;
        self.cancel_attempts(replacement.attempts.extract_if(.., is_expired));
        if round <= ATTEMPTS_MAX {
            let leg = self.create_attempt(&replacement);
            replacement.attempts.extend(leg.map(|leg| Attempt { leg, round }));
        } else if replacement.attempts.is_empty() {
            return self.give_up(replacement);
        }
        let retry = ReplacementTimer::Retry(self.replacements.next_id());
        self.set_timer(RETRY_INTERVAL, CallTimer::Replacement(retry));
        self.replacements.pending.push(Replacement { retry: Some(retry), ..replacement });
    }

    fn create_attempt(&mut self, replacement: &Replacement) -> Option<Leg> {
        let (contact, old) = self.offer_on(&replacement.old_channel)?;
        let suffix = if self.ring_all.legs.contains(&old) { CHANNEL_SUFFIX } else { "" };
        // The start time distinguishes the channels of successive connectors.
        let (token, started_at, id) =
            (old.token, self.context.started_at, self.replacements.next_id());
        let channel = format!("{CHANNEL_PREFIX}{token}-{started_at}-{id}{suffix}");
        if channel == old.channel {
            return self.create_attempt(replacement);
        }
        let target = LegTarget {
            contact: &contact,
            token,
            agent: &old.agent,
            phone: &replacement.phone,
            accept_on_answer: old.is_undecided(),
        };
        self.create_channel(channel, target, RequestPurpose::Ignored)
    }

    /// Returns the leg on `channel` and its contact id. The standby leg has no contact.
    fn offer_on(&self, channel: &str) -> Option<(String, Leg)> {
        let (contact, leg) = self.offers().find(|(_, leg)| leg.channel == channel)?;
        Some((contact.to_owned(), leg.clone()))
    }

    fn cancel_attempts(&mut self, attempts: impl IntoIterator<Item = Attempt>) {
        for attempt in attempts {
            self.request(Request::cancel(&attempt.leg.channel, ANSWERED_ELSEWHERE));
        }
    }

    /// Ends `replacement` unsuccessfully. The old channel stays if it still exists.
    fn give_up(&mut self, replacement: Replacement) {
        let (contact, phone) = (&self.contact, &replacement.phone.name);
        tracing::warn!(contact, phone, "softphone leg not replaced: the page did not connect");
        self.cancel_attempts(replacement.attempts);
        if let Some(end) = replacement.withheld_end {
            self.on_channel_gone(&replacement.old_channel, end.cause);
        }
    }

    pub(in crate::call) fn on_replacement_timer(&mut self, timer: ReplacementTimer) {
        let is_overdue =
            |it: &Replacement| it.withheld_end.is_some_and(|end| end.deadline == timer);
        if let Some(replacement) = self.replacements.take(|it| it.retry == Some(timer)) {
            self.start_round(replacement);
        } else if let Some(replacement) = self.replacements.take(is_overdue) {
            self.give_up(replacement);
        }
    }

    /// Cancels the replacements of legs that have left the call.
    pub(in crate::call) fn prune_replacements(&mut self) {
        for replacement in std::mem::take(&mut self.replacements.pending) {
            match self.leg_mut(&replacement.old_channel) {
                Some(_) => self.replacements.pending.push(replacement),
                None => self.cancel_attempts(replacement.attempts),
            }
        }
    }

    /// Dials `channel` if it is a newly created attempt.
    pub(super) fn on_attempt_started(&mut self, channel: &str) {
        let attempts = self.replacements.pending.iter_mut().flat_map(|it| &mut it.attempts);
        let mut legs = attempts.map(|attempt| &mut attempt.leg);
        if let Some(leg) =
            legs.find(|leg| leg.channel == channel && leg.stage == LegStage::Creating)
        {
            leg.stage = LegStage::Dialled;
            self.request(Request::dial(channel, RING_TIME_MAX));
        }
    }

    /// Completes a replacement if `channel` is an attempt that was answered, or that rings for an
    /// undecided offer. Early media (SIP 183) is not an answer.
    pub(super) fn on_attempt_state(&mut self, channel: &str, is_up: bool) {
        let found = self.replacements.pending.iter().find(|it| it.has_attempt(channel));
        let Some(old_channel) = found.map(|it| it.old_channel.clone()) else { return };
        let Some(old) = self.leg_mut(&old_channel) else { return };
        if old.stage == LegStage::Dialled {
            // The old channel leads to a failed gateway, but the phone is reachable.
            old.stage = LegStage::Ringing;
        }
        if (is_up || old.is_undecided())
            && let Some(replacement) = self.replacements.take(|it| it.has_attempt(channel))
        {
            for attempt in replacement.attempts {
                match attempt.leg.channel == channel {
                    true => {
                        self.swap_in(attempt.leg, &old_channel, replacement.withheld_end.is_some())
                    }
                    false => self.cancel_attempts([attempt]),
                }
            }
        }
    }

    /// Moves the leg on `old_channel` to the channel of `new`, with its state in Asterisk.
    fn swap_in(&mut self, new: Leg, old_channel: &str, has_old_ended: bool) {
        let Leg { channel, endpoint, location, phone, is_softphone, token: dialled_token, .. } =
            new;
        let Some(leg) = self.leg_mut(old_channel) else { return };
        *leg = Leg {
            channel: channel.clone(),
            endpoint,
            location,
            phone,
            is_softphone,
            ..leg.clone()
        };
        let (token, is_muted, is_on_line) = (leg.token, leg.is_muted, leg.is_on_line());
        tracing::info!(contact = self.contact, channel, "softphone leg replaced");
        if is_muted {
            self.mute_channel(&channel, true);
        }
        self.request(match is_on_line {
            true => Request::hang_up(old_channel, NORMAL),
            false => Request::cancel(old_channel, ANSWERED_ELSEWHERE),
        });
        if has_old_ended && !self.pbx.is_alone(old_channel) {
            // Requests that named the ended channel have failed, so the parties are bridged anew.
            self.pbx.remove(old_channel);
        }
        // Keeping the bridge keeps its recording in one file.
        self.pbx.replace(old_channel, &channel);
        if let Some(bridge) = self.pbx.bridge_of(&channel).map(|bridge| bridge.id.clone()) {
            self.request(Request::hide_caller_id(&channel));
            self.request(Request::join(&bridge, &[&channel]));
        }
        if self.leg.as_ref().is_some_and(|leg| leg.channel == channel) {
            if token != dialled_token {
                // A consulted colleague has taken over the customer since the attempt was dialled.
                self.request(Request::set_variable(&channel, "QC_CONTACT", &self.contact));
                self.request(Request::set_variable(&channel, "QC_TOKEN", &token.to_string()));
            }
            self.move_recording_state();
            self.move_monitors();
        }
    }

    /// Handles the end of an attempt, or of a channel that is being replaced. Returns `true` in the
    /// latter case: the end must not take effect yet.
    pub(super) fn withhold_channel_end(&mut self, channel: &str, cause: u32) -> bool {
        for replacement in &mut self.replacements.pending {
            replacement.attempts.retain(|attempt| attempt.leg.channel != channel);
        }
        let Some(mut replacement) = self.replacements.take(|it| it.old_channel == channel) else {
            return false;
        };
        if replacement.withheld_end.is_none() {
            let deadline = ReplacementTimer::GraceOver(self.replacements.next_id());
            self.set_timer(GRACE_PERIOD, CallTimer::Replacement(deadline));
            replacement.withheld_end = Some(WithheldEnd { cause, deadline });
        }
        self.replacements.pending.push(replacement);
        true
    }
}

impl Inventory {
    /// Returns whether `channel` is left over from an interrupted replacement, and another channel
    /// of the same offer is preferable: bridged, or else answered, or else ringing.
    pub(in crate::call) fn is_superseded(&self, channel: &Channel) -> bool {
        let rank = |it: &Channel| (self.bridge_of(&it.id).is_some(), it.is_up(), it.is_ringing());
        self.channels.values().any(|other| {
            [channel, other].iter().any(|it| it.id.starts_with(CHANNEL_PREFIX))
                && ["QC_TOKEN", "QC_CONTACT"]
                    .iter()
                    .all(|name| other.variable(name) == channel.variable(name))
                && (rank(other), &other.id) > (rank(channel), &channel.id)
        })
    }
}

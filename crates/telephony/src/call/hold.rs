//! Hold, from a phone or from the desktop.
//!
//! When the agent's or customer's phone holds, both stay in the bridge and Asterisk plays music to
//! the other party. It does so only in two-party bridges, and ignores the hold in larger ones
//! (`softmix_bridge_write_control` in `bridges/bridge_softmix.c`). The recorder counts as a third
//! party, so in a recorded conversation the connector plays the music. The recording is silent
//! during the agent's hold, and continues without the music during the customer's.
//!
//! When the desktop holds, the customer leaves the bridge, because the agent must not hear them.

use std::time::Duration;

use proto::stored::v1::work_command as work;

use super::leg::{Leg, LegStage};
use super::pbx_state::ChannelAudio;
use super::reconcile::ConsultAudio;
use super::{Call, CallAction, CallTimer};
use crate::ari::Request;

/// Delay before repeating a request to stop music on hold. Asterisk ignores the request while it is
/// sending an audio frame. The delay lets even a loaded Asterisk finish that frame.
const MUSIC_STOP_RETRY_DELAY: Duration = Duration::from_millis(250);

/// The customer's hold state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hold {
    No,
    /// The agent's phone has put the customer on hold, and the cluster has not confirmed this yet.
    Requested,
    /// The agent's phone has put the customer on hold, and the cluster has confirmed this.
    ByPhone,
    /// The agent has put the customer on hold from the desktop.
    ByDesktop,
    /// The customer is still on hold on the agent's phone, after a hold from the desktop has ended.
    LeftToPhone,
}

impl Hold {
    /// Returns whether this state takes the customer out of the agent's bridge.
    pub fn leaves_bridge(self) -> bool {
        matches!(self, Self::ByDesktop | Self::LeftToPhone)
    }
}

impl Call {
    /// Handles a hold or unhold event from the phone on `channel`, which may be the agent's or the
    /// customer's.
    pub fn on_phone_hold(&mut self, channel: &str, is_holding: bool) {
        let is_customers = self.has_customer_channel(channel);
        let is_agents = |leg: &&mut Leg| leg.channel == channel && leg.was_connected();
        let leg = self.leg.as_mut().filter(is_agents);
        if !is_customers && leg.is_none() {
            return;
        }
        // Asterisk sends this event twice. Also, a previous connector may have seen the start of
        // this hold.
        let is_known = self.pbx.line(channel).is_holding.replace(is_holding) == Some(is_holding);
        // A hold by the customer's phone is not reported: to the cluster, the conversation
        // continues.
        let Some(leg) = leg.filter(|_| !is_known) else { return };
        leg.hold = match leg.hold {
            Hold::No if is_holding => Hold::Requested,
            // No further event will come from the cluster.
            Hold::LeftToPhone if !is_holding => Hold::No,
            hold => hold,
        };
        let (contact, token) = (self.contact.clone(), leg.token);
        self.actions.push(CallAction::SubmitWork(match is_holding {
            true => work::Command::Hold(work::Hold { contact, token }),
            false => work::Command::Retrieve(work::Retrieve { contact, token }),
        }));
    }

    /// Returns the audio to play on `channel_id`: hold music or none. This depends on whether its
    /// peer channel, `phone`, has put it on hold. Returns `None` to leave the audio unchanged while
    /// that hold state is unknown.
    pub(super) fn audio_for_hold(&self, phone: &str, channel_id: &str) -> Option<ChannelAudio> {
        match self.pbx.hold_state(phone) {
            None if self.pbx.is_bridged_with(phone, channel_id) => None,
            Some(true) if self.needs_hold_music() => Some(ChannelAudio::HoldMusic),
            _ => Some(ChannelAudio::Silence),
        }
    }

    /// Schedules a repeat of the request to stop hold music. Asterisk silently ignores a stop that
    /// arrives while it is sending a frame of music (`generator_force` in `channel.c`). This
    /// affects only bridged channels, which have their own thread.
    pub(super) fn schedule_music_stop_retry(&mut self) {
        self.set_timer(MUSIC_STOP_RETRY_DELAY, CallTimer::MusicStopped);
    }

    /// Repeats the request to stop hold music for the customer and the agent, in case Asterisk
    /// ignored the first one. Skips a party who has since been put on hold.
    pub(super) fn retry_music_stop(&mut self) {
        let (Some(customer), Some(leg)) = (self.line(), &self.leg) else { return };
        let agent = leg.channel.clone();
        for (line, other) in [(&customer, &agent), (&agent, &customer)] {
            let is_talking =
                self.pbx.is_bridged_with(line, other) && self.pbx.hold_state(other) != Some(true);
            if is_talking && self.pbx.audio(line) == ChannelAudio::Silence {
                self.request(Request::stop_music(line));
            }
        }
    }

    /// Returns whether the connector must play music on hold itself when a phone holds the call.
    /// Asterisk does not play it in a two-party bridge that is being recorded.
    pub(super) fn needs_hold_music(&self) -> bool {
        self.is_being_recorded()
            && !self.is_conference()
            && self.barging_channels().next().is_none()
    }

    /// Queries Asterisk for the hold state of the agent's and the customer's phones. Applies only
    /// to recorded calls, where the connector plays the hold music.
    ///
    /// A hold may have started or ended while no connector was running. Leftover music would then
    /// mask a party's voice.
    pub(super) fn query_phone_holds(&mut self) {
        if self.recording_name().is_none() {
            return;
        }
        if let (Some(line), Some(leg)) = (self.line(), &self.leg) {
            for line in [leg.channel.clone(), line] {
                self.pbx.line(&line).audio = ChannelAudio::Unknown;
                self.actions.push(CallAction::LookUpPhoneHold(line));
            }
        }
    }

    /// Handles Asterisk's response on whether the phone on `channel` has the other party on hold.
    pub fn on_phone_hold_state(&mut self, channel: &str, is_holding: bool) {
        // A newer event from the phone takes precedence, and the response must not end a desktop
        // hold.
        if self.pbx.hold_state(channel).is_none() && self.talk_bridge().is_some() {
            self.on_phone_hold(channel, is_holding);
        }
    }

    /// Handles the cluster's event that the customer is on hold.
    ///
    /// A hold from the agent's desktop removes the customer from the bridge. A hold from the
    /// agent's phone does not, because the phone may already have resumed the call.
    pub(super) fn on_held(&mut self) {
        let holds = self.phone_hold_state() == Some(true);
        self.change_hold(|hold| match hold {
            Hold::Requested | Hold::ByPhone => Hold::ByPhone,
            Hold::No if holds => Hold::ByPhone,
            Hold::No | Hold::ByDesktop | Hold::LeftToPhone => Hold::ByDesktop,
        });
    }

    /// Handles the cluster's event that the customer was taken off hold.
    pub(super) fn on_retrieved(&mut self) {
        let holds = self.phone_hold_state() == Some(true);
        self.change_hold(
            |hold| if hold.leaves_bridge() && holds { Hold::LeftToPhone } else { Hold::No },
        );
    }

    /// Handles the cluster's rejection of a hold that the agent's phone started. If the cluster has
    /// the customer on hold nevertheless, that hold came from the agent's desktop.
    pub(super) fn on_hold_rejected(&mut self, token: u64) {
        let holds = self.phone_hold_state() == Some(true);
        if self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            self.change_hold(|hold| match hold {
                Hold::Requested => Hold::No,
                Hold::ByPhone if !holds => Hold::ByDesktop,
                hold => hold,
            });
        }
    }

    fn change_hold(&mut self, next: impl FnOnce(Hold) -> Hold) {
        let Some(leg) = &mut self.leg else { return };
        leg.hold = next(leg.hold);
        if leg.hold.leaves_bridge() {
            // The colleagues stay with the agent.
            for consult in
                self.consults.values_mut().filter(|consult| consult.audio == ConsultAudio::Both)
            {
                consult.audio = ConsultAudio::Agent;
            }
        }
    }

    /// Returns whether the agent's phone has the other party on hold, or `None` if there is no
    /// phone or its state is unknown.
    pub(super) fn phone_hold_state(&self) -> Option<bool> {
        self.pbx.hold_state(&self.leg.as_ref()?.channel)
    }

    /// Returns the agent's channel if the agent is talking on `endpoint`, a phone or trunk. The
    /// returned flag is whether the cluster has the customer on hold.
    pub fn agent_channel_at(&self, endpoint: &str) -> Option<(&str, bool)> {
        let leg = self.leg.as_ref().filter(|leg| leg.endpoint == endpoint)?;
        let is_held = matches!(leg.hold, Hold::ByPhone | Hold::ByDesktop);
        (leg.stage == LegStage::Talking).then_some((leg.channel.as_str(), is_held))
    }
}

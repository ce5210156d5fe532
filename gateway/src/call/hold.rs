//! Hold, by a phone or at the desktop.
//!
//! If a phone does it, the agent's or the customer's, both stay in the bridge, and Asterisk plays
//! the music to the other side. It does so only in a bridge of two, and drops the phone's hold in
//! larger ones (`softmix_bridge_write_control` in `bridges/bridge_softmix.c`). In a recorded
//! conversation, the recorder is the third. So there the connector plays the music. The recording
//! goes on, without the music.
//!
//! If the desktop does it, the customer leaves the bridge, because the agent must not hear them.

use std::time::Duration;

use proto::stored::v1::work_command as work;

use super::comparison::With;
use super::leg::{Leg, Stage};
use super::there::Sound;
use super::{Act, Alarm, Call};
use crate::ari::Request;

/// By then even a busy Asterisk has sent the piece of music that it was at.
const MUSIC_ENDS_AGAIN_AFTER: Duration = Duration::from_millis(250);

/// A hold of the customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hold {
    No,
    /// By the phone. The cluster has not said so yet.
    Asked,
    /// By the phone, as the cluster says.
    ByPhone,
    /// At the desktop.
    AtDesktop,
    /// It was ended at the desktop, but the phone has the customer on hold by now.
    LeftToPhone,
}

impl Hold {
    /// Whether the customer is not in the agent's bridge.
    pub fn parts(self) -> bool {
        matches!(self, Self::AtDesktop | Self::LeftToPhone)
    }
}

impl Call {
    /// A phone put the other side on hold, or took it off.
    pub fn phone_holds(&mut self, channel: &str, holds: bool) {
        let is_customers = self.has_line(channel);
        let is_agents = |leg: &&mut Leg| leg.channel == channel && leg.was_connected();
        let leg = self.leg.as_mut().filter(is_agents);
        if !is_customers && leg.is_none() {
            return;
        }
        // Asterisk says it twice. But a previous connector may have seen the start of this hold.
        let is_known = self.there.line(channel).holds.replace(holds) == Some(holds);
        // While the customer's phone has the agent on hold, they talk on for the cluster.
        let Some(leg) = leg.filter(|_| !is_known) else { return };
        leg.hold = match leg.hold {
            Hold::No if holds => Hold::Asked,
            // The cluster says nothing more.
            Hold::LeftToPhone if !holds => Hold::No,
            hold => hold,
        };
        let (contact, token) = (self.contact.clone(), leg.token);
        self.acts.push(Act::Work(match holds {
            true => work::Command::Hold(work::Hold { contact, token }),
            false => work::Command::Retrieve(work::Retrieve { contact, token }),
        }));
    }

    /// What this line plays if `phone` may have it on hold. None: it goes on as it is, because
    /// Asterisk has yet to say whether it is a hold.
    pub(super) fn hold_by(&self, phone: &str, line: &str) -> Option<Sound> {
        match self.there.holds(phone) {
            None if self.there.are_together(phone, line) => None,
            Some(true) if self.needs_hold_music() => Some(Sound::HoldMusic),
            _ => Some(Sound::Silence),
        }
    }

    /// Asterisk ignores the end of music that comes just while it sends a piece of it (`generator_force` in its
    /// `channel.c`), and says nothing. That can happen only to a line in a bridge, which has a thread of its own.
    pub(super) fn end_music_again_soon(&mut self) {
        self.wake(MUSIC_ENDS_AGAIN_AFTER, Alarm::Music);
    }

    /// Ends the music of customer and agent once more, unless one of them is on hold by now.
    pub(super) fn end_music_again(&mut self) {
        let (Some(customer), Some(leg)) = (self.line(), &self.leg) else { return };
        let agent = leg.channel.clone();
        for (line, other) in [(&customer, &agent), (&agent, &customer)] {
            let talks =
                self.there.are_together(line, other) && self.there.holds(other) != Some(true);
            if talks && self.there.sound(line) == Sound::Silence {
                self.ask(Request::stop_music(line));
            }
        }
    }

    /// Whether somebody on hold by a phone would hear silence: the conversation is recorded, and
    /// nobody else takes part in it.
    fn needs_hold_music(&self) -> bool {
        self.is_being_recorded() && !self.is_conference() && self.supervisors().next().is_none()
    }

    /// Looks whether a phone has the other side of a recorded conversation on hold. It may have begun
    /// or ended a hold while no connector heard it, and music that nobody ends would hide a voice.
    pub(super) fn check_hold(&mut self) {
        if self.recorded().is_none() {
            return;
        }
        if let (Some(line), Some(leg)) = (self.line(), &self.leg) {
            for line in [leg.channel.clone(), line] {
                self.there.line(&line).sound = Sound::Unknown;
                self.acts.push(Act::LookUpPhoneHold(line));
            }
        }
    }

    /// Asterisk says whether the phone on this line has the other side on hold.
    pub fn found_phone_hold(&mut self, channel: &str, holds: bool) {
        // What the phone has said meanwhile counts. And it does not end a hold by the desktop.
        if self.there.holds(channel).is_none() && self.talk().is_some() {
            self.phone_holds(channel, holds);
        }
    }

    /// The customer is on hold. If the desktop did it, the agent must no longer hear the customer.
    /// If the phone did it, it may have taken them back before the cluster knew.
    pub(super) fn hold(&mut self) {
        let holds = self.holds() == Some(true);
        self.change_hold(|hold| match hold {
            Hold::Asked | Hold::ByPhone => Hold::ByPhone,
            Hold::No if holds => Hold::ByPhone,
            Hold::No | Hold::AtDesktop | Hold::LeftToPhone => Hold::AtDesktop,
        });
    }

    /// The customer is off hold.
    pub(super) fn retrieve(&mut self) {
        let holds = self.holds() == Some(true);
        self.change_hold(|hold| if hold.parts() && holds { Hold::LeftToPhone } else { Hold::No });
    }

    /// The cluster has not put the customer on hold for the phone. If they are, the desktop did it.
    pub(super) fn not_held(&mut self, token: u64) {
        let holds = self.holds() == Some(true);
        if self.leg.as_ref().is_some_and(|leg| leg.token == token) {
            self.change_hold(|hold| match hold {
                Hold::Asked => Hold::No,
                Hold::ByPhone if !holds => Hold::AtDesktop,
                hold => hold,
            });
        }
    }

    fn change_hold(&mut self, next: impl FnOnce(Hold) -> Hold) {
        let Some(leg) = &mut self.leg else { return };
        leg.hold = next(leg.hold);
        if leg.hold.parts() {
            // The colleagues stay with the agent.
            for consult in self.consults.values_mut().filter(|consult| consult.with == With::Both) {
                consult.with = With::Agent;
            }
        }
    }

    /// Whether the agent's phone has the other side on hold. None: there is no phone, or it has said
    /// nothing.
    pub(super) fn holds(&self) -> Option<bool> {
        self.there.holds(&self.leg.as_ref()?.channel)
    }

    /// The line of the agent who has the customer, if it leads to this phone or trunk, and whether
    /// the cluster says that the customer is on hold.
    pub fn talks_at(&self, endpoint: &str) -> Option<(&str, bool)> {
        let leg = self.leg.as_ref().filter(|leg| leg.endpoint == endpoint)?;
        let is_held = matches!(leg.hold, Hold::ByPhone | Hold::AtDesktop);
        (leg.stage == Stage::Talks).then_some((leg.channel.as_str(), is_held))
    }
}

//! Reconciles the desired audio state of a call with the state in Asterisk, and requests the
//! difference.
//!
//! Each party is either in the room, where all parties hear each other, or alone with music:
//!
//! | | in the room | with music |
//! |---|---|---|
//! | conversation, including a hold by a phone | customer, agent | |
//! | conference | customer, agent, colleagues | colleagues on hold |
//! | consultation | agent, colleague | customer |
//! | hold from the desktop | agent, colleagues | customer |
//! | no agent | | customer |
//!
//! Barging supervisors are wherever the agent is.
//!
//! Events change only the stages of the customer, agents and consultations, from which the desired
//! state is derived. [`Call::arrange`] runs after each event. It also recovers from lost requests
//! and takes over from a previous connector.

use super::customer::{UNATTENDED_TALK_MAX, UNATTENDED_WAIT_MAX};
use super::leg::{Leg, Stage};
use super::there::ChannelAudio;
use super::{Asked, Call, Inventory};
use crate::ari::{Bridge, Channel, Request};

/// Whom a consulted colleague hears.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum With {
    /// Only the agent.
    #[default]
    Agent,
    /// The customer and the agent.
    Both,
    /// Neither: the agent has the colleague on hold.
    Nobody,
}

impl Call {
    // -- Desired state ----------------------------------------------------------------------------

    /// Returns the channels that should hear each other: the customer's, then the agents'.
    fn room(&self) -> Vec<String> {
        // A colleague left with the customer after a conference stays until another agent accepts.
        let is_next = |leg: &&Leg| leg.is_ready() || leg.is_there() && self.spare.is_none();
        let own = self.leg.as_ref().filter(is_next);
        let asked = self.consults.values().filter(|consult| consult.with != With::Nobody);
        let asked = asked.filter_map(|consult| consult.leg.as_ref()).filter(|leg| leg.is_ready());
        // A consulted colleague is not bridged with another agent who gets the customer instead.
        let spare = self.spare.as_ref().filter(|_| own.is_none());
        let agents = own.into_iter().chain(asked).chain(spare).map(|leg| leg.channel.clone());
        self.line().filter(|_| self.is_with_somebody()).into_iter().chain(agents).collect()
    }

    /// Returns whether the customer should be in the room. After the agent hangs up, the customer
    /// stays until the cluster reports the next step.
    fn is_with_somebody(&self) -> bool {
        let is_ready = |leg: &Leg| leg.is_ready() || leg.stage == Stage::HungUp;
        let Some(leg) = self.leg.as_ref().filter(|leg| is_ready(leg)) else {
            // The agent has left a conference, and the colleague remains.
            return self.spare.as_ref().is_some_and(|spare| spare.stage == Stage::Talks);
        };
        let mut asked = self.consults.values().filter(|consult| consult.with == With::Agent);
        let is_asked = asked.any(|consult| consult.leg.as_ref().is_some_and(Leg::is_ready));
        // Asterisk plays no music for a hold that a phone began before the two were connected.
        let is_held_apart = self.holds() == Some(true) && self.talk().is_none();
        !is_asked && !leg.hold.parts() && !is_held_apart
    }

    /// Returns the audio that each channel should play. Omitted channels are left unchanged.
    fn sounds(&self, room: &[String]) -> Vec<(String, ChannelAudio)> {
        let agent = self.leg.as_ref().map(|leg| leg.channel.clone());
        let mut sounds = Vec::new();
        if let Some(line) = self.line() {
            let talks = room.contains(&line);
            let customers = match &agent {
                _ if !talks => self.can_play_music().then_some(ChannelAudio::Music),
                Some(agent) => self.audio_for_hold(agent, &line),
                None => Some(ChannelAudio::Silence),
            };
            // While the customer is being dialled, the agent hears ringback.
            if let Some(agent) = agent {
                let agents = if talks {
                    self.audio_for_hold(&line, &agent)
                } else {
                    Some(ChannelAudio::Silence)
                };
                sounds.push((agent, agents));
            }
            sounds.push((line, customers));
        }
        for consult in self.consults.values() {
            if let Some(leg) = consult.leg.as_ref().filter(|leg| leg.is_ready()) {
                let is_held = consult.with == With::Nobody;
                let sound = if is_held { ChannelAudio::Music } else { ChannelAudio::Silence };
                sounds.push((leg.channel.clone(), Some(sound)));
            }
        }
        sounds.into_iter().filter_map(|(line, sound)| Some((line, sound?))).collect()
    }

    // -- Reconciliation ---------------------------------------------------------------------------

    /// Emits the requests that bring Asterisk to the desired state.
    pub(super) fn arrange(&mut self) {
        let (room, made_before) = (self.room(), self.made);
        let sounds = self.sounds(&room);
        // Stop audio first: music and announcements would continue under the conversation, and
        // Asterisk does nothing else with a channel while it plays a tone.
        for (line, sound) in &sounds {
            self.stop_audio(line, sound);
        }
        // The connector may exit at any time, so extend the call's time limit before bridging.
        if let Some(line) = self.line().filter(|_| self.can_play_music()) {
            let limit =
                if room.contains(&line) { UNATTENDED_TALK_MAX } else { UNATTENDED_WAIT_MAX };
            if self.there.line(&line).limit != Some(limit) {
                self.end_after(limit);
            }
        }
        self.bridge_channels(&room);
        for request in std::mem::take(&mut self.over) {
            self.ask(request);
        }
        for (line, sound) in sounds {
            self.start_audio(&line, sound);
        }
        // Asterisk's list may predate a new bridge. Other requests are safe to repeat.
        self.there.is_in_doubt &= self.made == made_before;
        self.schedule_announcement();
    }

    /// Bridges the channels in `room`.
    ///
    /// Each pair gets a new bridge, since each bridge is one part of the recording. Old bridges are
    /// destroyed last, so that Asterisk moves the channels itself. Otherwise it would report a
    /// channel as being in the new bridge while still leaving the old one.
    fn bridge_channels(&mut self, room: &[String]) {
        if self.recorded().is_some() && self.line().is_none_or(|line| !room.contains(&line)) {
            self.stop_recording();
        }
        let core = &room[..room.len().min(2)];
        let has_core = |bridge: &Bridge| core.iter().all(|line| bridge.has(line));
        let mut before = std::mem::take(&mut self.there.bridges);
        match before.iter().position(has_core).filter(|_| !core.is_empty()) {
            Some(at) => self.there.bridges.push(before.remove(at)),
            None if core.len() == 2 => self.open_bridge(core),
            None => {}
        }
        if let Some(Bridge { id, channels }) = self.there.bridges.pop() {
            let members: Vec<_> = room.iter().cloned().chain(self.barging_channels()).collect();
            for line in channels.iter().filter(|line| !members.contains(line)) {
                self.ask(Request::part(&id, line));
            }
            // One request per channel, so that the others still join if one phone has just hung up.
            for line in members.iter().filter(|line| !channels.contains(line)) {
                self.join(&id, std::slice::from_ref(line));
            }
            self.there.bridges.push(Bridge { id, channels: members });
        }
        for bridge in before {
            self.ask(Request::destroy_bridge(&bridge.id));
        }
    }

    /// Connects two parties in a new bridge.
    fn open_bridge(&mut self, core: &[String]) {
        let dials = self.leg.as_ref().filter(|leg| leg.stage == Stage::Dials);
        if let Some(phone) = dials.map(|leg| leg.channel.clone()) {
            self.ask(Request::answer(&phone));
        }
        let has_customer = self.line().is_some_and(|line| core.contains(&line));
        let id = self.new_id(if has_customer { "talk" } else { "ask" });
        self.ask(Request::bridge(&id));
        let asked = self.join(&id, core);
        self.there.bridges.push(Bridge { id, channels: core.to_vec() });
        if asked == Asked::Nothing {
            self.record();
        }
    }

    /// Adds channels to a bridge, either all or none. If this connects an agent for the first time,
    /// the outcome is reported to the cluster.
    fn join(&mut self, bridge: &str, lines: &[String]) -> Asked {
        let is_new = |leg: &&mut Leg| leg.stage < Stage::Talks && lines.contains(&leg.channel);
        let mut asked = Asked::Nothing;
        for leg in self.legs_mut().filter(is_new) {
            leg.stage = Stage::Talks;
            asked = Asked::Joined(leg.token);
        }
        let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
        self.request_with_reply(Request::join(bridge, &lines), asked);
        asked
    }

    /// Stops a channel's current audio if it differs from `wanted`.
    pub(super) fn stop_audio(&mut self, line: &str, wanted: &ChannelAudio) {
        let plays = self.there.sound(line);
        match (&plays, wanted) {
            (plays, wanted) if plays == wanted => return,
            (ChannelAudio::Silence, _) | (ChannelAudio::Announcement(_), ChannelAudio::Music) => {
                return;
            }
            // Starting music replaces whatever may be playing.
            (ChannelAudio::Unknown, ChannelAudio::Music | ChannelAudio::HoldMusic) => {}
            // An unanswered channel hears nothing in a bridge.
            (ChannelAudio::Ringing, _) => self.ask(Request::answer(line)),
            (ChannelAudio::Tone(playback), _) => self.ask(Request::stop_playing(playback)),
            (ChannelAudio::Announcement(playback), _) => {
                self.ask(Request::stop_playing(playback));
                self.ask(Request::stop_music(line));
            }
            (ChannelAudio::Music | ChannelAudio::HoldMusic | ChannelAudio::Unknown, _) => {
                self.ask(Request::stop_music(line));
                if !self.there.is_alone(line) {
                    self.schedule_music_stop_retry();
                }
            }
        }
        self.there.line(line).sound = ChannelAudio::Silence;
    }

    fn start_audio(&mut self, line: &str, sound: ChannelAudio) {
        let class = match sound {
            ChannelAudio::Music => self.shared.config.waiting.music.clone(),
            // Use the channel's own music class, as Asterisk would.
            ChannelAudio::HoldMusic => String::new(),
            _ => return,
        };
        if self.there.sound(line) == ChannelAudio::Silence {
            self.ask(Request::music(line, &class));
            self.there.line(line).sound = sound;
        }
    }

    // -- Observed state ---------------------------------------------------------------------------

    /// Updates bridge membership from Asterisk's inventory, which does not show which channels play
    /// music.
    pub(super) fn see(&mut self, list: &Inventory) {
        let own: Vec<_> = self.lines().into_iter().chain(self.barging_channels()).collect();
        let of_call = |bridge: &Bridge| {
            let channels: Vec<_> = own.iter().filter(|line| bridge.has(line)).cloned().collect();
            (!channels.is_empty()).then(|| Bridge { id: bridge.id.clone(), channels })
        };
        self.there.bridges = list.bridges.iter().filter_map(of_call).collect();
        self.there.is_in_doubt = false;
        let held = self.consults.values().filter(|consult| consult.with == With::Nobody);
        let held = held.filter_map(|consult| Some(consult.leg.as_ref()?.channel.clone()));
        for line in held.collect::<Vec<_>>() {
            self.there.line(&line).sound = ChannelAudio::Unknown;
        }
        let Some(line) = self.line().filter(|line| self.there.is_alone(line)) else { return };
        // An announcement may have ended, and music may never have started.
        self.arrival.announcement = 0;
        if let ChannelAudio::Announcement(_) = self.there.sound(&line) {
            return self.stop_audio(&line, &ChannelAudio::Silence);
        }
        let is_up = list.channels.get(&line).is_some_and(Channel::is_up);
        self.there.line(&line).sound =
            if is_up { ChannelAudio::Unknown } else { ChannelAudio::Ringing };
    }

    /// Resets agents who should be in the room but whose join request was lost, so that they are
    /// bridged as if for the first time.
    pub(super) fn reset_lost_joins(&mut self) {
        let room = self.room();
        let there = std::mem::take(&mut self.there);
        let is_lost = |leg: &&mut Leg| {
            let is_apart =
                room.iter().take(2).any(|line| !there.is_bridged_with(&leg.channel, line));
            leg.stage == Stage::Talks && room.len() > 1 && room.contains(&leg.channel) && is_apart
        };
        self.legs_mut().filter(is_lost).for_each(|leg| leg.stage = Stage::Up);
        self.there = there;
    }
}

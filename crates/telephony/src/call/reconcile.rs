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
//! state is derived. [`Call::reconcile`] runs after each event. It also recovers from lost requests
//! and takes over from a previous connector.

use super::customer::{UNATTENDED_TALK_MAX, UNATTENDED_WAIT_MAX};
use super::leg::{Leg, LegStage};
use super::pbx_state::ChannelAudio;
use super::{Call, Inventory, RequestPurpose};
use crate::ari::{Bridge, Channel, Request};

/// Whom a consulted colleague hears.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ConsultAudio {
    /// The colleague hears only the agent.
    #[default]
    Agent,
    /// The colleague hears both the customer and the agent.
    Both,
    /// The colleague hears nobody, because the agent has put them on hold.
    Nobody,
}

impl Call {
    // -- Desired state ----------------------------------------------------------------------------

    /// Returns the ids of the channels that should be bridged together. The customer's channel
    /// comes first, followed by the agent's and the consulted parties'. A customer who is on hold
    /// or waiting is omitted.
    fn talking_channels(&self) -> Vec<String> {
        // A colleague left with the customer after a conference stays until another agent accepts.
        let is_next = |leg: &&Leg| leg.is_ready() || leg.is_on_line() && self.standby_leg.is_none();
        let own = self.leg.as_ref().filter(is_next);
        let asked = self.consults.values().filter(|consult| consult.audio != ConsultAudio::Nobody);
        let asked = asked.filter_map(|consult| consult.leg.as_ref()).filter(|leg| leg.is_ready());
        // A consulted colleague is not bridged with another agent who gets the customer instead.
        let spare = self.standby_leg.as_ref().filter(|_| own.is_none());
        let agents = own.into_iter().chain(asked).chain(spare).map(|leg| leg.channel.clone());
        self.line()
            .filter(|_| self.is_customer_talking() && !self.flow.is_active())
            .into_iter()
            .chain(agents)
            .collect()
    }

    /// Returns whether the customer should be in the conversation's bridge. After the agent hangs
    /// up, the customer stays there until the cluster reports whether the call ends or is
    /// transferred.
    fn is_customer_talking(&self) -> bool {
        let is_ready = |leg: &Leg| leg.is_ready() || leg.stage == LegStage::HungUp;
        let Some(leg) = self.leg.as_ref().filter(|leg| is_ready(leg)) else {
            // The agent has left a conference, and the colleague remains.
            return self.standby_leg.as_ref().is_some_and(|spare| spare.stage == LegStage::Talking);
        };
        let mut asked =
            self.consults.values().filter(|consult| consult.audio == ConsultAudio::Agent);
        let is_asked = asked.any(|consult| consult.leg.as_ref().is_some_and(Leg::is_ready));
        // Asterisk plays no music for a hold that a phone began before the two were connected.
        let is_held_apart = self.phone_hold_state() == Some(true) && self.talk_bridge().is_none();
        !is_asked && !leg.hold.leaves_bridge() && !is_held_apart && !leg.key_transfer.is_active()
    }

    /// Returns the audio that each channel should play. Omitted channels are left unchanged.
    fn desired_audio(&self, talking_channels: &[String]) -> Vec<(String, ChannelAudio)> {
        let agent = self.leg.as_ref().map(|leg| leg.channel.clone());
        let mut sounds = Vec::new();
        if let Some(line) = self.line() {
            let is_talking = talking_channels.contains(&line);
            let customers = match &agent {
                _ if self.flow.is_input_interrupted() => Some(ChannelAudio::Music),
                _ if self.flow.is_active() => Some(ChannelAudio::Silence),
                _ if !is_talking => self.can_play_music().then_some(ChannelAudio::Music),
                Some(agent) => self.audio_for_hold(agent, &line),
                None => Some(ChannelAudio::Silence),
            };
            // While the customer is being dialled, the agent hears ringback.
            if let Some(agent) = agent {
                let agents = if is_talking {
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
                let is_held = consult.audio == ConsultAudio::Nobody;
                let sound = if is_held { ChannelAudio::Music } else { ChannelAudio::Silence };
                sounds.push((leg.channel.clone(), Some(sound)));
            }
        }
        sounds.into_iter().filter_map(|(line, sound)| Some((line, sound?))).collect()
    }

    // -- Reconciliation ---------------------------------------------------------------------------

    /// Emits the ARI requests that bring the call's bridges and audio in Asterisk into line with
    /// the call's state.
    pub(super) fn reconcile(&mut self) {
        self.prune_replacements();
        let (room, made_before) = (self.talking_channels(), self.id_counter);
        let sounds = self.desired_audio(&room);
        // Stop audio first: music and announcements would continue under the conversation, and
        // Asterisk does nothing else with a channel while it plays a tone.
        for (line, sound) in &sounds {
            self.stop_audio(line, sound);
        }
        // The connector may exit at any time, so extend the call's time limit before bridging.
        if let Some(line) = self.line().filter(|_| self.can_play_music()) {
            let limit =
                if room.contains(&line) { UNATTENDED_TALK_MAX } else { UNATTENDED_WAIT_MAX };
            if self.pbx.line(&line).time_limit != Some(limit) {
                self.set_time_limit(limit);
            }
        }
        if let Some(line) = self.line().filter(|line| room.contains(line)) {
            self.prepare_line_bridge(&line);
        }
        self.bridge_channels(&room);
        self.reconcile_stereo();
        self.update_recorder_mutes();
        self.reconcile_pause_marker();
        for request in std::mem::take(&mut self.deferred) {
            self.request(request);
        }
        for (line, sound) in sounds {
            self.start_audio(&line, sound);
        }
        // Asterisk's list may predate a new bridge. Other requests are safe to repeat.
        self.pbx.is_uncertain &= self.id_counter == made_before;
        self.reconcile_early_media();
        self.reconcile_flow();
        self.reconcile_prompts();
        self.schedule_announcement();
    }

    /// Bridges `talking_channels` together.
    ///
    /// Each new pair of parties gets a new bridge, because each bridge is recorded to its own file.
    ///
    /// Old bridges are destroyed last, so that Asterisk moves the channels itself. Otherwise
    /// Asterisk would report a channel in the new bridge before it had left the old one.
    fn bridge_channels(&mut self, talking_channels: &[String]) {
        if self.recording_name().is_some()
            && self.line().is_none_or(|line| !talking_channels.contains(&line))
        {
            self.stop_recording();
        }
        let core = &talking_channels[..talking_channels.len().min(2)];
        let has_core = |bridge: &Bridge| core.iter().all(|line| bridge.contains(line));
        let mut before = std::mem::take(&mut self.pbx.bridges);
        match before.iter().position(has_core).filter(|_| !core.is_empty()) {
            Some(at) => self.pbx.bridges.push(before.remove(at)),
            None if core.len() == 2 => self.open_bridge(core),
            None => {}
        }
        if let Some(Bridge { id, channels }) = self.pbx.bridges.pop() {
            let members: Vec<_> =
                talking_channels.iter().cloned().chain(self.barging_channels()).collect();
            for line in channels.iter().filter(|line| !members.contains(line)) {
                self.request(Request::leave(&id, line));
            }
            // One request per channel, so that the others still join if one phone has just hung up.
            for line in members.iter().filter(|line| !channels.contains(line)) {
                self.join(&id, std::slice::from_ref(line));
            }
            self.pbx.bridges.push(Bridge { id, channels: members });
        }
        for bridge in before {
            self.request(Request::destroy_bridge(&bridge.id));
        }
    }

    /// Connects two parties in a new bridge.
    fn open_bridge(&mut self, parties: &[String]) {
        let dials = self.leg.as_ref().filter(|leg| leg.stage == LegStage::Dialling);
        if let Some(phone) = dials.map(|leg| leg.channel.clone()) {
            self.request(Request::answer(&phone));
        }
        let has_customer = self.line().is_some_and(|line| parties.contains(&line));
        let id = self.new_id(if has_customer { "talk" } else { "ask" });
        self.request(Request::create_bridge(&id));
        let asked = self.join(&id, parties);
        self.pbx.bridges.push(Bridge { id, channels: parties.to_vec() });
        if asked == RequestPurpose::Ignored {
            self.request_recording();
        }
    }

    /// Adds `channel_ids` to `bridge` atomically.
    ///
    /// Returns the purpose attached to the ARI request, which is `Bridging` if an agent is being
    /// connected for the first time. In that case, the result is later reported to the cluster.
    fn join(&mut self, bridge: &str, channel_ids: &[String]) -> RequestPurpose {
        let is_new =
            |leg: &&mut Leg| leg.stage < LegStage::Talking && channel_ids.contains(&leg.channel);
        let mut asked = RequestPurpose::Ignored;
        for leg in self.legs_mut().filter(is_new) {
            leg.stage = LegStage::Talking;
            asked = RequestPurpose::Bridging(leg.token);
        }
        let line = self.line();
        for channel in channel_ids.iter().filter(|channel| line.as_ref() != Some(*channel)) {
            self.request(Request::hide_caller_id(channel));
        }
        let channel_ids: Vec<&str> = channel_ids.iter().map(String::as_str).collect();
        self.request_with_reply(Request::join(bridge, &channel_ids), asked);
        asked
    }

    /// Stops a channel's current audio if it differs from `wanted`.
    pub(super) fn stop_audio(&mut self, channel_id: &str, wanted: &ChannelAudio) {
        let plays = self.pbx.audio(channel_id);
        match (&plays, wanted) {
            (plays, wanted) if plays == wanted => return,
            (ChannelAudio::Silence, _) | (ChannelAudio::Announcement(_), ChannelAudio::Music) => {
                return;
            }
            // Starting music replaces whatever may be playing.
            (ChannelAudio::Unknown, ChannelAudio::Music | ChannelAudio::HoldMusic) => {}
            // An unanswered channel hears nothing in a bridge.
            (ChannelAudio::Ringback, _) => self.request(Request::answer(channel_id)),
            (ChannelAudio::Tone(playback), _) => self.request(Request::stop_playing(playback)),
            (ChannelAudio::Announcement(playback), _) => {
                self.request(Request::stop_playing(playback));
                self.request(Request::stop_music(channel_id));
            }
            (ChannelAudio::Music | ChannelAudio::HoldMusic | ChannelAudio::Unknown, _) => {
                self.request(Request::stop_music(channel_id));
                if !self.pbx.is_alone(channel_id) {
                    self.schedule_music_stop_retry();
                }
            }
        }
        self.pbx.line(channel_id).audio = ChannelAudio::Silence;
    }

    fn start_audio(&mut self, line: &str, sound: ChannelAudio) {
        let class = match sound {
            ChannelAudio::Music => self.context.config.waiting.music.clone(),
            // Use the channel's own music class, as Asterisk would.
            ChannelAudio::HoldMusic => String::new(),
            _ => return,
        };
        if self.pbx.audio(line) == ChannelAudio::Silence {
            self.request(Request::start_music(line, &class));
            self.pbx.line(line).audio = sound;
        }
    }

    // -- Observed state ---------------------------------------------------------------------------

    /// Updates the call's bridge membership from `inventory`, Asterisk's list of channels and
    /// bridges. The list does not show which channels play music, so waiting parties' audio is set
    /// to unknown.
    pub(super) fn sync_bridges(&mut self, inventory: &Inventory) {
        let own: Vec<_> =
            self.expected_channels().into_iter().chain(self.barging_channels()).collect();
        let of_call = |bridge: &Bridge| {
            let channels: Vec<_> =
                own.iter().filter(|line| bridge.contains(line)).cloned().collect();
            (!channels.is_empty()).then(|| Bridge { id: bridge.id.clone(), channels })
        };
        self.pbx.bridges = inventory.conversations().filter_map(of_call).collect();
        self.pbx.is_uncertain = false;
        let held = self.consults.values().filter(|consult| consult.audio == ConsultAudio::Nobody);
        let held = held.filter_map(|consult| Some(consult.leg.as_ref()?.channel.clone()));
        for line in held.collect::<Vec<_>>() {
            self.pbx.line(&line).audio = ChannelAudio::Unknown;
        }
        let Some(line) = self.line().filter(|line| self.pbx.is_alone(line)) else { return };
        // An announcement may have ended, and music may never have started.
        self.arrival.announcement = 0;
        if let ChannelAudio::Announcement(_) = self.pbx.audio(&line) {
            return self.stop_audio(&line, &ChannelAudio::Silence);
        }
        let is_up = inventory.channels.get(&line).is_some_and(Channel::is_up);
        self.pbx.line(&line).audio =
            if is_up { ChannelAudio::Unknown } else { ChannelAudio::Ringback };
    }

    /// Resets agent legs that are marked as talking but are missing from the conversation's bridge.
    /// This happens when the ARI request to add them was lost. The next reconciliation bridges them
    /// again.
    pub(super) fn reset_lost_joins(&mut self) {
        let room = self.talking_channels();
        let previous = std::mem::take(&mut self.pbx);
        let is_lost = |leg: &&mut Leg| {
            let is_apart =
                room.iter().take(2).any(|line| !previous.is_bridged_with(&leg.channel, line));
            leg.stage == LegStage::Talking
                && room.len() > 1
                && room.contains(&leg.channel)
                && is_apart
        };
        self.legs_mut().filter(is_lost).for_each(|leg| leg.stage = LegStage::Up);
        self.pbx = previous;
    }
}

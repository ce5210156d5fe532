//! Supervisor monitor, whisper and barge.

use proto::stored::v1 as stored;
use proto::stored::v1::contact_event::Overheard;

use super::{Act, Asked, Asker, CAUSE_UNOBSERVED, Call};
use crate::ari::Request;
use crate::ari::cause::NORMAL;

/// A supervisor's leg.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Listener {
    /// An id that is unique within the call.
    number: u32,
    asker: Asker,
    channel: String,
    how: stored::Overhearing,
    /// The snoop channel that receives the conversation's audio.
    ear: Option<String>,
    /// The playback of the beep that the agent hears before monitoring starts.
    beep: Option<String>,
    bridge: Option<String>,
    /// Whether the supervisor has answered.
    is_up: bool,
}

impl Listener {
    /// Returns whether the supervisor has barged in.
    fn talks(&self) -> bool {
        self.how == stored::Overhearing::Barge && self.is_up
    }
}

impl Call {
    /// Rings the phone of a supervisor who has requested monitoring.
    pub(super) fn overheard(&mut self, overheard: Overheard) {
        let how = overheard.how();
        let Some(phone) = overheard.phone.filter(|_| self.talks_by().is_some()) else { return };
        let config = &self.shared.config;
        let own = config.site.as_str();
        let mut asker = Asker::new(&self.contact, phone.clone(), own);
        let Some(endpoint) = config.phones.endpoint(own, &phone.name, &phone.site) else {
            tracing::warn!(phone = phone.name, "no trunk in `phones.outside` can reach this phone");
            if let Some(told) = asker.hears(stored::ListenerPhone::Unreachable) {
                self.tell(told);
            }
            return;
        };
        let application = config.asterisk.application.clone();
        let channel = self.new_id("boss");
        let agent = self.leg.as_ref().map(|leg| leg.agent.clone()).unwrap_or_default();
        let variables = asker.variables(format!("{agent} <0>"));
        let args = format!("listener,{}", self.contact);
        self.acts.push(Act::Own(channel.clone()));
        let made = Request::create(&channel, &endpoint, &application, &args, None, &variables);
        let number = self.made;
        self.request_with_reply(made, Asked::Listener(number));
        let (ear, beep, bridge) = (None, None, None);
        let listener = Listener { number, asker, channel, how, ear, beep, bridge, is_up: false };
        self.listeners.push(listener);
    }

    /// Handles a failure to create the channel to a supervisor's phone.
    pub(super) fn on_listener_dial_failed(&mut self, number: u32) {
        let found = self.listeners.iter().find(|listener| listener.number == number);
        if let Some(channel) = found.map(|listener| listener.channel.clone()) {
            self.on_listener_gone(&channel, CAUSE_UNOBSERVED);
        }
    }

    /// Handles a supervisor's phone starting to ring.
    pub(super) fn on_listener_ringing(&mut self, channel: &str) {
        let listener = self.listeners.iter_mut().find(|listener| listener.channel == channel);
        if let Some(told) = listener.and_then(|listener| listener.asker.rings()) {
            self.tell(told);
        }
    }

    /// Returns whether `channel` is a supervisor's phone or snoop channel.
    pub(super) fn listens(&self, channel: &str) -> bool {
        self.listeners.iter().any(|l| l.channel == channel || l.ear.as_deref() == Some(channel))
    }

    /// Returns the channels of barging supervisors.
    pub(super) fn barging_channels(&self) -> impl Iterator<Item = String> {
        let talking = self.listeners.iter().filter(|listener| listener.talks());
        talking.map(|listener| listener.channel.clone())
    }

    /// Returns the bridges used for monitoring.
    pub(super) fn monitor_bridges(&self) -> impl Iterator<Item = &str> {
        self.listeners.iter().filter_map(|listener| listener.bridge.as_deref())
    }

    /// Handles a supervisor's channel entering the application. Returns `false` for any other
    /// channel.
    pub(super) fn on_listener_started(&mut self, channel: &str) -> bool {
        let is_this = |l: &&Listener| l.channel == channel || l.ear.as_deref() == Some(channel);
        let Some(listener) = self.listeners.iter().find(is_this).cloned() else { return false };
        if listener.channel == channel {
            let ring_for = self.shared.config.phones.ring_for;
            self.ask(Request::dial(channel, ring_for));
            return true;
        }
        if self.shared.config.phones.tell_when_overheard {
            // Only the agent hears this tone.
            let beep = self.new_id("say");
            self.acts.push(Act::Own(beep.clone()));
            self.ask(Request::play(channel, &beep, &["sound:beep".to_owned()]));
            if let Some(listener) = self.listener_by_bridge(channel) {
                listener.beep = Some(beep);
            }
        } else {
            self.listen(channel);
        }
        true
    }

    fn listener_by_bridge(&mut self, ear: &str) -> Option<&mut Listener> {
        self.listeners.iter_mut().find(|listener| listener.ear.as_deref() == Some(ear))
    }

    /// Handles the end of the agent's warning beep, and returns the snoop channel that played it.
    pub(super) fn on_beep_finished(&mut self, playback: &str) -> Option<String> {
        let is_this = |listener: &&mut Listener| listener.beep.as_deref() == Some(playback);
        let listener = self.listeners.iter_mut().find(is_this)?;
        listener.beep = None;
        listener.ear.clone()
    }

    /// Bridges a supervisor's phone with the snoop channel. Must not be called while a tone plays
    /// on that channel, since Asterisk would block until it ends.
    pub(super) fn listen(&mut self, ear: &str) {
        let Some(Listener { channel: phone, how, .. }) = self.listener_by_bridge(ear).cloned()
        else {
            return;
        };
        let bridge = self.new_id("ear");
        self.ask(Request::bridge(&bridge));
        // A snoop channel that can play the beep to the agent would also carry the supervisor's
        // voice.
        let tells = self.shared.config.phones.tell_when_overheard;
        if tells && how == stored::Overhearing::Listen {
            self.ask(Request::join(&bridge, &[ear]));
            self.ask(Request::join_muted(&bridge, &phone));
        } else {
            self.ask(Request::join(&bridge, &[ear, &phone]));
        }
        if let Some(listener) = self.listener_by_bridge(ear) {
            listener.bridge = Some(bridge);
        }
    }

    /// Handles a supervisor answering. Returns `false` if `channel` is not a supervisor's.
    pub(super) fn on_listener_answered(&mut self, channel: &str) -> bool {
        let Some(at) = self.listeners.iter().position(|l| l.channel == channel) else {
            return false;
        };
        let Some(leg) = self.leg.as_ref().filter(|_| self.listeners[at].ear.is_none()) else {
            return true;
        };
        let agent = leg.channel.clone();
        if self.listeners[at].how == stored::Overhearing::Barge {
            let was_up = std::mem::replace(&mut self.listeners[at].is_up, true);
            // Beep, since a silent supervisor would go unnoticed.
            if !was_up && self.shared.config.phones.tell_when_overheard {
                self.arrange();
                let beep = self.new_id("say");
                self.ask(Request::play(&agent, &beep, &["sound:beep".to_owned()]));
            }
            return true;
        }
        let config = &self.shared.config;
        let whispers = self.listeners[at].how == stored::Overhearing::Whisper
            || config.phones.tell_when_overheard;
        let application = config.asterisk.application.clone();
        let ear = self.new_id("snoop");
        self.acts.push(Act::Own(ear.clone()));
        self.ask(Request::snoop(&agent, &ear, &application, whispers));
        self.listeners[at].ear = Some(ear);
        true
    }

    /// Handles the end of a supervisor's channel. Returns `false` for any other channel.
    pub(super) fn on_listener_gone(&mut self, channel: &str, cause: u32) -> bool {
        let is_this = |l: &Listener| l.channel == channel || l.ear.as_deref() == Some(channel);
        let Some(at) = self.listeners.iter().position(is_this) else { return false };
        let mut listener = self.listeners.remove(at);
        if let Some(told) = listener.asker.on_channel_ended(cause) {
            self.tell(told);
        }
        self.hang_up_listener(listener);
        true
    }

    pub(super) fn drop_listeners(&mut self) {
        for listener in std::mem::take(&mut self.listeners) {
            self.hang_up_listener(listener);
        }
    }

    fn hang_up_listener(&mut self, listener: Listener) {
        self.over.extend(listener.bridge.as_deref().map(Request::destroy_bridge));
        for line in std::iter::once(listener.channel).chain(listener.ear) {
            self.there.forget(&line);
            self.over.push(Request::hang_up(&line, NORMAL));
        }
    }
}

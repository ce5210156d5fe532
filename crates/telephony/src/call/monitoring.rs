//! Supervisor monitor, whisper and barge.

use proto::api::v1::CheckListenerRequest;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_event::Overheard;

use super::{CAUSE_UNOBSERVED, Call, CallAction, ListenRequester, RequestPurpose};
use crate::ari::Request;
use crate::ari::cause::NORMAL;

/// The call leg of a supervisor who monitors, whispers or barges in on a conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Monitor {
    /// The id of this monitoring supervisor's leg, unique within the call.
    id: u32,
    /// The supervisor.
    principal: String,
    requester: ListenRequester,
    channel: String,
    mode: stored::Overhearing,
    /// The snoop channel that receives the conversation's audio.
    snoop: Option<String>,
    /// The playback id of the warning beep that the agent hears before monitoring starts.
    beep: Option<String>,
    bridge: Option<String>,
    /// Whether the supervisor has answered the phone. Set only in barge mode.
    is_up: bool,
}

impl Monitor {
    /// Returns whether the supervisor has barged in.
    fn has_barged(&self) -> bool {
        self.mode == stored::Overhearing::Barge && self.is_up
    }
}

impl Call {
    /// Rings the phone of a supervisor who has requested monitoring.
    pub(super) fn on_monitor_requested(&mut self, monitor_event: Overheard) {
        let mode = monitor_event.how();
        let Some(phone) = monitor_event.phone.filter(|_| self.bridged_token().is_some()) else {
            return;
        };
        let config = &self.context.config;
        let own = config.site.as_str();
        let mut requester = ListenRequester::new(&self.contact, phone.clone(), own);
        let Some(endpoint) = config.phones.endpoint(own, &phone.name, &phone.site) else {
            tracing::warn!(phone = phone.name, "no trunk in `phones.outside` can reach this phone");
            if let Some(report) = requester.report(stored::ListenerPhone::Unreachable) {
                self.submit(report);
            }
            return;
        };
        let application = config.asterisk.application.clone();
        let channel = self.new_id("boss");
        let agent = self.leg.as_ref().map(|leg| leg.agent.clone()).unwrap_or_default();
        let variables = requester.variables(format!("{agent} <0>"));
        let args = format!("listener,{}", self.contact);
        self.actions.push(CallAction::OwnChannel(channel.clone()));
        let request = Request::create(&channel, &endpoint, &application, &args, None, &variables);
        let id = self.id_counter;
        self.request_with_reply(request, RequestPurpose::ListenerChannel(id));
        let (snoop, beep, bridge) = (None, None, None);
        let principal = monitor_event.principal;
        let listener =
            Monitor { id, principal, requester, channel, mode, snoop, beep, bridge, is_up: false };
        self.monitors.push(listener);
    }

    /// Returns each monitoring supervisor's channel id, with the request that checks their access.
    pub fn listener_checks(&self) -> impl Iterator<Item = (String, CheckListenerRequest)> {
        self.monitors.iter().map(|monitor| {
            let (principal, contact) = (monitor.principal.clone(), self.contact.clone());
            (
                monitor.channel.clone(),
                CheckListenerRequest { principal, contact, is_playback: false },
            )
        })
    }

    /// Handles a failure to create the channel to a monitoring supervisor's phone.
    pub(super) fn on_monitor_dial_failed(&mut self, monitor_id: u32) {
        let found = self.monitors.iter().find(|listener| listener.id == monitor_id);
        if let Some(channel) = found.map(|listener| listener.channel.clone()) {
            self.on_monitor_gone(&channel, CAUSE_UNOBSERVED);
        }
    }

    /// Handles a monitoring supervisor's phone starting to ring on `channel`. Reports this to the
    /// cluster if the phone is at this site.
    pub(super) fn on_monitor_ringing(&mut self, channel: &str) {
        let listener = self.monitors.iter_mut().find(|listener| listener.channel == channel);
        if let Some(report) = listener.and_then(|listener| listener.requester.on_ringing()) {
            self.submit(report);
        }
    }

    /// Returns whether `channel` is used for supervisor monitoring. It may be the supervisor's
    /// phone channel or their snoop channel.
    pub(super) fn is_monitor_channel(&self, channel: &str) -> bool {
        self.monitors.iter().any(|l| l.channel == channel || l.snoop.as_deref() == Some(channel))
    }

    /// Returns the channels of barging supervisors.
    pub(super) fn barging_channels(&self) -> impl Iterator<Item = String> {
        let barged = self.monitors.iter().filter(|listener| listener.has_barged());
        barged.map(|listener| listener.channel.clone())
    }

    /// Returns the ids of the bridges that connect monitoring supervisors' phones to their snoop
    /// channels.
    pub(super) fn monitor_bridges(&self) -> impl Iterator<Item = &str> {
        self.monitors.iter().filter_map(|listener| listener.bridge.as_deref())
    }

    /// Handles a monitoring supervisor's phone channel or snoop channel entering the Stasis
    /// application. Returns `false` for any other channel.
    pub(super) fn on_monitor_started(&mut self, channel: &str) -> bool {
        let is_this = |l: &&Monitor| l.channel == channel || l.snoop.as_deref() == Some(channel);
        let Some(listener) = self.monitors.iter().find(is_this).cloned() else { return false };
        if listener.channel == channel {
            let ring_for = self.context.config.phones.agent_ring_timeout;
            self.request(Request::dial(channel, ring_for));
            return true;
        }
        if self.context.config.phones.beep_on_monitor {
            // Only the agent hears this tone.
            let beep = self.new_id("say");
            self.actions.push(CallAction::OwnChannel(beep.clone()));
            self.request(Request::play(channel, &beep, &["sound:beep".to_owned()]));
            if let Some(listener) = self.listener_by_bridge(channel) {
                listener.beep = Some(beep);
            }
        } else {
            self.start_monitoring(channel);
        }
        true
    }

    fn listener_by_bridge(&mut self, snoop: &str) -> Option<&mut Monitor> {
        self.monitors.iter_mut().find(|listener| listener.snoop.as_deref() == Some(snoop))
    }

    /// Handles the end of the beep that warns an agent of monitoring. Returns the snoop channel
    /// that played it, or `None` if `playback` is not such a beep.
    pub(super) fn on_beep_finished(&mut self, playback: &str) -> Option<String> {
        let is_this = |listener: &&mut Monitor| listener.beep.as_deref() == Some(playback);
        let listener = self.monitors.iter_mut().find(is_this)?;
        listener.beep = None;
        listener.snoop.clone()
    }

    /// Bridges a monitoring supervisor's phone with the snoop channel `snoop`, so that the
    /// supervisor hears the conversation.
    ///
    /// Must not be called while a tone is playing on `snoop`. Asterisk would block until the tone
    /// ends.
    pub(super) fn start_monitoring(&mut self, snoop: &str) {
        let Some(Monitor { channel: phone, mode, bridge, .. }) =
            self.listener_by_bridge(snoop).cloned()
        else {
            return;
        };
        if let Some(bridge) = bridge {
            // The agent's channel was replaced, and the supervisor is still in the bridge.
            return self.request(Request::join(&bridge, &[snoop]));
        }
        let bridge = self.new_id("ear");
        self.request(Request::create_bridge(&bridge));
        // A snoop channel that can play the beep to the agent would also carry the supervisor's
        // voice.
        let tells = self.context.config.phones.beep_on_monitor;
        if tells && mode == stored::Overhearing::Listen {
            self.request(Request::join(&bridge, &[snoop]));
            self.request(Request::join_muted(&bridge, &phone));
        } else {
            self.request(Request::join(&bridge, &[snoop, &phone]));
        }
        if let Some(listener) = self.listener_by_bridge(snoop) {
            listener.bridge = Some(bridge);
        }
    }

    /// Handles a monitoring supervisor answering the phone. Returns `false` if `channel` does not
    /// lead to such a supervisor.
    pub(super) fn on_monitor_answered(&mut self, channel: &str) -> bool {
        let Some(at) = self.monitors.iter().position(|l| l.channel == channel) else {
            return false;
        };
        let Some(leg) = self.leg.as_ref().filter(|_| self.monitors[at].snoop.is_none()) else {
            return true;
        };
        let agent = leg.channel.clone();
        if self.monitors[at].mode == stored::Overhearing::Barge {
            let was_up = std::mem::replace(&mut self.monitors[at].is_up, true);
            // Beep, since a silent supervisor would go unnoticed.
            if !was_up && self.context.config.phones.beep_on_monitor {
                self.reconcile();
                let beep = self.new_id("say");
                self.request(Request::play(&agent, &beep, &["sound:beep".to_owned()]));
            }
            return true;
        }
        let config = &self.context.config;
        let whispers =
            self.monitors[at].mode == stored::Overhearing::Whisper || config.phones.beep_on_monitor;
        let application = config.asterisk.application.clone();
        let snoop = self.new_id("snoop");
        self.actions.push(CallAction::OwnChannel(snoop.clone()));
        self.request(Request::snoop(&agent, &snoop, &application, whispers));
        self.monitors[at].snoop = Some(snoop);
        true
    }

    /// Moves monitoring and whispering supervisors to the agent's replacement channel.
    pub(super) fn move_monitors(&mut self) {
        let detach = |monitor: &mut Monitor| {
            monitor.beep = None;
            Some((monitor.snoop.take()?, monitor.channel.clone()))
        };
        for (snoop, phone) in self.monitors.iter_mut().filter_map(detach).collect::<Vec<_>>() {
            self.request(Request::hang_up(&snoop, NORMAL));
            self.on_monitor_answered(&phone);
        }
    }

    /// Handles the end of a monitoring supervisor's phone channel or snoop channel. Returns `false`
    /// for any other channel.
    pub(super) fn on_monitor_gone(&mut self, channel: &str, cause: u32) -> bool {
        let is_this = |l: &Monitor| l.channel == channel || l.snoop.as_deref() == Some(channel);
        let Some(at) = self.monitors.iter().position(is_this) else { return false };
        let mut listener = self.monitors.remove(at);
        if let Some(report) = listener.requester.on_channel_ended(cause) {
            self.submit(report);
        }
        self.hang_up_monitor(listener);
        true
    }

    pub(super) fn drop_monitors(&mut self) {
        for listener in std::mem::take(&mut self.monitors) {
            self.hang_up_monitor(listener);
        }
    }

    fn hang_up_monitor(&mut self, listener: Monitor) {
        self.deferred.extend(listener.bridge.as_deref().map(Request::destroy_bridge));
        for line in std::iter::once(listener.channel).chain(listener.snoop) {
            self.pbx.remove(&line);
            self.deferred.push(Request::hang_up(&line, NORMAL));
        }
    }
}

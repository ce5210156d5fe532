//! Recovery of existing calls after a connector restart or a lost connection to Asterisk.

use std::collections::BTreeMap;
use std::sync::Arc;

use proto::stored::v1::contact_command::{Bridged, Command};

use super::arrival::Arrival;
use super::callback::ringback_playback_id;
use super::customer::{Customer, CustomerOrigin};
use super::hold::Hold;
use super::leg::{AcceptStage, Leg, LegStage, PhoneLocation};
use super::pbx_state::ChannelAudio;
use super::reconcile::ConsultAudio;
use super::ring_all::is_parallel_channel;
use super::{
    CAUSE_UNOBSERVED, Call, CallAction, CallContext, CallKind, CallTimer, ContactState,
    NO_RING_TIMEOUT, PendingConfirmation,
};
use crate::ari::{Bridge, Channel};
use crate::softphone::{MUTED_VARIABLE, PHONE_VARIABLE};

/// A snapshot of Asterisk's channels and bridges.
#[derive(Debug, Default)]
pub struct Inventory {
    /// All of Asterisk's channels, by id.
    pub channels: BTreeMap<String, Channel>,
    pub bridges: Vec<Bridge>,
}

impl Inventory {
    pub(super) fn bridge_of(&self, channel: &str) -> Option<&Bridge> {
        self.conversations().find(|bridge| bridge.contains(channel))
    }

    /// Iterates over the bridges, except those for early media.
    pub(super) fn conversations(&self) -> impl Iterator<Item = &Bridge> {
        self.bridges.iter().filter(|bridge| !super::early_media::is_early_bridge(bridge))
    }
}

impl Call {
    /// Rebuilds a call from the customer's `channel` after a connector restart. Returns `None` if
    /// `channel` is not a customer's.
    pub fn restore(
        context: Arc<CallContext>,
        channel: &Channel,
        inventory: &Inventory,
    ) -> Option<Self> {
        // The application data is `quorumcall,call,QUEUE,…`; the arguments follow the application
        // name.
        let args: Vec<String> = stasis_arguments(channel);
        let Some(contact) = channel.variable("QC_CONTACT") else {
            return Self::restore_line(context, channel, &args);
        };
        let is_on_new_line = !contact.starts_with(&channel.id);
        let (arrival, was_called) = match args.first().map(String::as_str) {
            // The variables may hold another site's contact and offer, which the agent's phone has
            // transferred to a queue.
            Some("call") if is_on_new_line && channel.variable("QC_TOKEN").is_some() => {
                return None;
            }
            Some("call") => (Arrival::new(&context, &args, channel)?, false),
            // This channel replaced a caller's, and did not inherit its arguments.
            None => (Arrival::default(), false),
            // A callback to the customer's own number.
            Some("customer") => {
                let queue = args.get(2).cloned().unwrap_or_default();
                (Arrival { queue, ..Arrival::default() }, true)
            }
            _ => return None,
        };
        let id = channel.id.clone();
        let by = match is_on_new_line {
            _ if was_called => CustomerOrigin::Outbound,
            true => CustomerOrigin::ThirdParty,
            false => CustomerOrigin::Inbound,
        };
        let customer = match channel.is_up() {
            // The customer's phone is ringing.
            false if was_called => Customer::Ringing { channel: id },
            _ => Customer::OnLine { channel: id, by },
        };
        let mut call = Self::new(context, contact, arrival, customer);
        if was_called {
            call.kind = CallKind::Callback;
        }
        call.actions.push(CallAction::OwnChannel(channel.id.clone()));
        for line in inventory.channels.values() {
            let Some(phone) = RecoveredLeg::of(line) else { continue };
            if phone.contact == contact {
                call.adopt_queue(&phone);
                match call.recover_leg(line, &phone, inventory) {
                    Some(leg) if is_parallel_channel(&leg.channel) && !leg.was_connected() => {
                        call.ring_all.legs.push(leg);
                    }
                    leg => call.leg = leg.or(call.leg.take()),
                }
            } else if phone.parent_contact.as_deref() == Some(contact)
                && let Some(leg) = call.recover_leg(line, &phone, inventory)
            {
                let talk_bridge = inventory.bridge_of(&channel.id);
                let joins = talk_bridge.is_some_and(|bridge| bridge.contains(&line.id));
                let with = if joins { ConsultAudio::Both } else { ConsultAudio::Agent };
                call.restore_consultation(&phone.contact, leg, with);
            }
        }
        if call.leg.is_none() && call.line().is_none() {
            return None; // The customer is being dialled, but no agent is waiting.
        }
        call.sync_bridges(inventory);
        call.stop_inherited_prompt();
        if was_called && call.talk_bridge().is_some() {
            call.kind = CallKind::CallbackServed;
        }
        let there_alone = inventory.bridge_of(&channel.id).filter(|_| call.leg.is_none());
        call.pending_confirmation =
            match there_alone.is_some_and(|bridge| bridge.id.starts_with(TALK_BRIDGE_PREFIX)) {
                true => PendingConfirmation::VerdictAgentGone,
                false => PendingConfirmation::Verdict,
            };
        let line = call.leg.as_ref().and_then(|leg| inventory.channels.get(&leg.channel));
        let saved = line.and_then(|line| line.variable("QC_RECORDING"));
        call.recover_recording(saved, super::pause_marker::is_marked(channel));
        call.recover_stereo(inventory);
        call.report_part_start();
        call.query_phone_holds();
        // Start bridge and playback ids at the connector's start time, so that they are unique
        // across connectors.
        call.id_counter = call.context.started_at;
        Some(call)
    }

    /// Recreates the call of a customer who is waiting for a callback. The customer's original call
    /// ended before this connector started.
    pub fn restore_callback(context: Arc<CallContext>, contact: &str) -> Self {
        let mut call = Self::new(context, contact, Arrival::default(), Customer::Absent);
        (call.contact_state, call.kind) = (ContactState::In, CallKind::Callback);
        call.id_counter = call.context.started_at;
        call
    }

    /// Rebuilds a callback or outbound call from the agent's channel after a connector restart.
    /// Applies when the agent's phone is ringing or answered, but the customer has not been dialled
    /// yet.
    pub fn recover_with_caller(
        context: Arc<CallContext>,
        agent_channel: &Channel,
        inventory: &Inventory,
    ) -> Option<Self> {
        let is_free = inventory.bridge_of(&agent_channel.id).is_none();
        let phone = RecoveredLeg::of(agent_channel)
            .filter(|phone| phone.parent_contact.is_none() && is_free)?;
        let mut call = Self::restore_callback(context, &phone.contact);
        call.adopt_queue(&phone);
        let leg = call.recover_leg(agent_channel, &phone, inventory)?;
        if leg.is_on_line() {
            // The phone may be playing ringback, which will be restarted.
            call.pbx.line(&agent_channel.id).audio =
                ChannelAudio::Tone(ringback_playback_id(leg.token));
        }
        call.leg = Some(leg);
        Some(call)
    }

    /// Sets the call's queue from the agent's leg that was recovered after a restart. The queue
    /// named in the dial plan may be out of date, since the customer may have moved.
    fn adopt_queue(&mut self, phone: &RecoveredLeg) {
        if !phone.queue.is_empty() {
            self.arrival.queue.clone_from(&phone.queue);
        }
    }

    fn recover_leg(
        &mut self,
        line: &Channel,
        phone: &RecoveredLeg,
        inventory: &Inventory,
    ) -> Option<Leg> {
        if inventory.is_superseded(line) {
            return None;
        }
        let is_softphone = line.variable(PHONE_VARIABLE).is_some();
        let bridge = inventory.bridge_of(&line.id);
        let has_customer =
            |bridge: &Bridge| self.customer.channel().is_some_and(|line| bridge.contains(line));
        // Only a desktop hold removes the customer from the bridge. The agent must not become
        // audible unexpectedly.
        let is_held = bridge.is_some_and(|bridge| {
            bridge.id.starts_with(TALK_BRIDGE_PREFIX) && !has_customer(bridge)
        });
        // The consulted party may have hung up in the meantime.
        let is_talking = is_held || bridge.is_some_and(|bridge| bridge.channels.len() > 1);
        let stage = match line.state.as_str() {
            "Up" if is_talking => LegStage::Talking,
            "Up" => LegStage::Up,
            _ if phone.has_dialled => LegStage::Dialling,
            "Ringing" | "Ring" => LegStage::Ringing,
            // The phone may never have been dialled. The channel is hung up, and the cluster offers
            // the contact again.
            _ => return None,
        };
        if self.customer.was_dialled() && !is_talking {
            self.pbx.line(&line.id).audio = ChannelAudio::Tone(ringback_playback_id(phone.token));
        }
        self.actions.push(CallAction::OwnChannel(line.id.clone()));
        Some(Leg {
            acceptance: if is_talking { AcceptStage::Confirmed } else { AcceptStage::NotAccepted },
            stage,
            hold: if is_held { Hold::ByDesktop } else { Hold::No },
            // Assumed for a desk phone, so that a colleague who gets the customer is unmuted.
            is_muted: !is_softphone || line.variable(MUTED_VARIABLE).is_some(),
            is_softphone,
            endpoint: line.phone().unwrap_or_default().to_owned(),
            ..Leg::new(phone.token, &phone.agent, &line.id)
        })
    }

    /// Returns the ids of the customer's and agents' channels that this call expects to exist, for
    /// comparison with Asterisk's channel list.
    pub fn expected_channels(&self) -> Vec<String> {
        let legs = self.legs().map(|leg| leg.channel.clone()).chain(self.replacements.channels());
        legs.chain(self.customer.channel().or(self.abandoned_channel()).map(str::to_owned))
            .collect()
    }

    /// Returns the ids of this call's bridges.
    pub fn bridges(&self) -> impl Iterator<Item = &str> {
        self.pbx
            .bridges
            .iter()
            .map(|bridge| bridge.id.as_str())
            .chain(self.monitor_bridges())
            .chain(self.early_bridge.as_deref())
    }

    /// Returns whether `channel` belongs to this call.
    pub fn owns_channel(&self, channel: &str) -> bool {
        self.expected_channels().iter().any(|line| line == channel)
            || self.is_monitor_channel(channel)
            || self.is_stereo_channel(channel)
            || self.is_detector(channel)
    }

    /// Reconciles the call with Asterisk's list of channels and bridges (`inventory`), to make up
    /// for missed events. `channel_ids` are the call's channels at the time the list was requested.
    pub fn catch_up(&mut self, channel_ids: &[String], inventory: &Inventory) {
        for line in channel_ids {
            match inventory.channels.get(line) {
                None => self.on_channel_gone(line, CAUSE_UNOBSERVED),
                Some(channel) if channel.is_up() => self.on_channel_state(line, true),
                Some(_) => self.check_dialled(line),
            }
        }
        if self.pbx.is_uncertain {
            self.resend_lost_requests(inventory);
        }
    }

    /// Repeats the call's bridging and recording requests, which may have been lost with the
    /// connection to Asterisk.
    fn resend_lost_requests(&mut self, inventory: &Inventory) {
        self.sync_bridges(inventory);
        self.reset_lost_joins();
        self.invalidate_pause_marker();
        let is_talking =
            |leg: &&Leg| leg.stage == LegStage::Talking && self.talk_bridge().is_some();
        if let Some(token) = self.leg.as_ref().filter(is_talking).map(|leg| leg.token) {
            // The cluster may not know that the two are bridged.
            let contact = self.contact.clone();
            self.submit(Command::Bridged(Bridged { contact, token }));
            self.resend_record_request();
            self.query_phone_holds();
        }
    }

    /// Starts the ring timeout for the agent's leg on `channel_id` if it has not been dialled yet.
    /// Dialling waits for Asterisk to report the channel's creation. If that event was lost, the
    /// phone never rings.
    fn check_dialled(&mut self, channel_id: &str) {
        let is_made = |leg: &&mut Leg| {
            leg.stage == LegStage::Creating && leg.location != PhoneLocation::External
        };
        if let Some(token) = self.leg_mut(channel_id).filter(is_made).map(|leg| leg.token) {
            self.set_timer(NO_RING_TIMEOUT, CallTimer::NoRing(token));
        }
    }

    /// Records that requests and events were lost while Asterisk was unreachable.
    /// [`Call::catch_up`] recovers them.
    pub fn on_asterisk_lost(&mut self) {
        self.pbx.on_asterisk_lost();
        // The cluster requests a running flow again.
        self.flow = Default::default();
        self.invalidate_recorder_mutes();
        self.invalidate_controls();
    }

    /// Returns whether the call predates the current connection to Asterisk and has not been
    /// reconciled since.
    pub fn is_from_earlier_connection(&self) -> bool {
        self.pbx.is_uncertain
    }
}

/// An agent's call leg, recovered from its Asterisk channel's Stasis arguments and variables.
struct RecoveredLeg {
    /// The id of the contact that the agent's leg currently serves.
    contact: String,
    token: u64,
    /// The agent's id, or empty if unknown.
    agent: String,
    /// The id of the customer's contact, if this leg belongs to a consultation about that customer.
    parent_contact: Option<String>,
    /// The id of the contact's queue. Empty if it was not stored on the agent's channel.
    queue: String,
    has_dialled: bool,
}

impl RecoveredLeg {
    fn of(line: &Channel) -> Option<Self> {
        let args = stasis_arguments(line);
        let args: Vec<&str> = args.iter().map(String::as_str).collect();
        let has_dialled = args.first() == Some(&"dial");
        let (contact, token, agent, parent_contact, queue) = match args[..] {
            ["agent", contact, token, agent] => (contact, token, agent, "", ""),
            ["agent", contact, token, agent, parent_contact] => {
                (contact, token, agent, parent_contact, "")
            }
            ["agent", contact, token, agent, parent_contact, queue] => {
                (contact, token, agent, parent_contact, queue)
            }
            ["dial", queue, ..] => ("", "", "", "", queue),
            _ => return None,
        };
        // The variables override the arguments when a consulted colleague has since taken over the
        // customer.
        let contact = line.variable("QC_CONTACT").unwrap_or(contact).to_owned();
        // After a pickup, the arguments name the agent whose phone rang first.
        let was_picked_up =
            parent_contact.is_empty() && line.variable("QC_TOKEN").is_some_and(|now| now != token);
        let agent = if was_picked_up { "" } else { agent };
        let token = line.variable("QC_TOKEN").unwrap_or(token).parse().ok()?;
        let parent_contact = Some(parent_contact.to_owned())
            .filter(|parent_contact| !parent_contact.is_empty() && *parent_contact != contact);
        let (agent, queue) = (agent.to_owned(), queue.to_owned());
        Some(Self { contact, token, agent, parent_contact, queue, has_dialled })
    }
}

/// Returns the arguments with which a channel entered the Stasis application.
fn stasis_arguments(channel: &Channel) -> Vec<String> {
    let data = channel.dialplan.app_data.split(',').map(|arg| arg.trim_matches('"').to_owned());
    data.skip(1).collect()
}

/// The id prefix of bridges in which customer and agent talk.
const TALK_BRIDGE_PREFIX: &str = "qc-talk-";

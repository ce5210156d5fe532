//! Tracks the connection to Asterisk and dispatches its events within the connector.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use tokio::time::Instant;

use super::queries::PendingQueries;
use super::transfer_fault::TransferFault;
use super::{Connector, Scheduled};
use crate::ari::{AriLink, AriMessage, Event, Request};
use crate::call::{Call, RequestPurpose};
use crate::config::ConnectorConfig;
use crate::error::ConnectorError;

/// How long Asterisk may be unreachable before its waiting callers stop being offered to agents.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long Asterisk must refuse connections before it is considered to have exited. A restart of
/// only its HTTP server takes less time, and calls survive it.
pub(super) const EXITED_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of DTMF events that are remembered. A duplicate follows within milliseconds.
const RECENT_KEYS_MAX: usize = 256;
/// The ARI event types that are filtered out because the connector does not use them. They make up
/// most of Asterisk's events.
const FILTERED_EVENTS: [&str; 8] = [
    "ChannelVarset",
    "ChannelDialplan",
    "ChannelConnectedLine",
    "ChannelCallerId",
    "ChannelEnteredBridge",
    "ChannelLeftBridge",
    "BridgeCreated",
    "BridgeDestroyed",
];

/// The state of the connection to Asterisk.
pub(super) enum AsteriskState {
    /// Asterisk has not accepted a connection since the connector started. The configured address
    /// may be wrong.
    NeverConnected {
        /// Whether Asterisk is known to be unreachable.
        is_unreachable: bool,
    },
    Connected,
    /// The connection is open, but Asterisk is silent. The streams to the cluster stay closed.
    Stalled,
    Disconnected {
        /// When Asterisk's address started refusing connections.
        refused_since: Option<Instant>,
    },
}

/// The link to Asterisk and its pending requests.
pub(super) struct Asterisk {
    pub link: AriLink,
    pub state: AsteriskState,
    /// The ARI requests that calls are awaiting responses to, by request number. Each entry holds
    /// the call's contact id and the request's purpose.
    pub pending: HashMap<u64, (String, RequestPurpose)>,
    pub queries: PendingQueries,
    pub transfer_fault: TransferFault,
    /// The channel, digit and time of the latest DTMF events, oldest first.
    recent_keys: VecDeque<[String; 3]>,
}

impl Asterisk {
    /// Starts connecting to Asterisk.
    pub fn new(config: &ConnectorConfig) -> Self {
        Self {
            link: AriLink::open_monitored(config.asterisk.clone(), config.pbx_health()),
            state: AsteriskState::NeverConnected { is_unreachable: false },
            pending: HashMap::new(),
            queries: PendingQueries::default(),
            transfer_fault: TransferFault::default(),
            recent_keys: VecDeque::new(),
        }
    }

    /// Remembers a DTMF event, and returns `false` if it is a duplicate. Asterisk reports a key once
    /// for the channel and once for the subscription to its endpoint.
    fn remember_key(&mut self, key: [String; 3]) -> bool {
        if self.recent_keys.contains(&key) {
            return false;
        }
        if self.recent_keys.len() == RECENT_KEYS_MAX {
            self.recent_keys.pop_front();
        }
        self.recent_keys.push_back(key);
        true
    }

    /// Discards the pending ARI requests, which get no response once the connection to Asterisk has
    /// been lost.
    fn on_asterisk_lost(&mut self) {
        self.pending.clear();
        self.queries.on_asterisk_lost();
    }
}

impl Connector {
    pub(super) fn on_asterisk_message(
        &mut self,
        message: AriMessage,
    ) -> Result<(), ConnectorError> {
        match message {
            AriMessage::Connected => {
                // Start-up scripts wait for this exact message.
                tracing::info!(site = %self.context.config.site, "connected with Asterisk");
                if let AsteriskState::NeverConnected { .. } =
                    std::mem::replace(&mut self.asterisk.state, AsteriskState::Connected)
                {
                    self.timeline.schedule(Instant::now(), Scheduled::ReviewRecordings);
                    self.poll_erasures();
                }
                self.request_version();
                self.site_trunks.on_asterisk_connected();
                let application = self.context.config.asterisk.application.clone();
                self.request(Request::filter(&application, &FILTERED_EVENTS));
                // Subscribe to this site's phones, to see their transfers even in calls hosted by
                // another site.
                self.request(Request::subscribe(&application, "endpoint:PJSIP"));
                let lamps = self
                    .phones
                    .agents
                    .lamps()
                    .map(|(phone, lit)| Request::set_lamp(&format!("ready-{phone}"), lit));
                for lamp in lamps.collect::<Vec<_>>() {
                    self.request(lamp);
                }
                self.asterisk.on_asterisk_lost();
                self.unowned.on_asterisk_lost();
                self.unqueued.set_unconfirmed(true);
                self.ivr.on_asterisk_lost(&self.voicemail_spool);
                self.transfers.on_asterisk_lost();
                self.phones.on_asterisk_lost();
                self.queue_lamps.on_asterisk_lost();
                if let Some(trunk) = &mut self.trunk {
                    trunk.on_asterisk_lost();
                }
                self.calls.values_mut().for_each(Call::on_asterisk_lost);
                self.reconciliation.on_reconnected();
                self.reconcile();
                // The response follows reconciliation, so the calls on each endpoint are known by
                // then.
                self.request_endpoint_states();
            }
            AriMessage::Disconnected { why, has_exited } => self.on_asterisk_lost(&why, has_exited),
            AriMessage::Stalled { since } => self.on_asterisk_stalled(since),
            AriMessage::Resumed => {
                tracing::info!("Asterisk responds again");
                self.asterisk.state = AsteriskState::Connected;
            }
            AriMessage::Rejected { why } => {
                if let AsteriskState::NeverConnected { .. } = self.asterisk.state {
                    return Err(ConnectorError::LoginRejected { why });
                }
                self.asterisk.state = AsteriskState::Disconnected { refused_since: None };
                tracing::error!(why, "Asterisk rejected the connector");
            }
            AriMessage::Response { number, status, body } => {
                if self.on_inventory_response(number, status, &body)
                    || self.asterisk.queries.deliver(number, status, &body)
                    || self.on_version_response(number, &body)
                    || self.on_probe_settings(number, &body)
                    || self.on_endpoint_states(number, &body)
                    || self.on_player_response(number, status)
                    || self.on_flow_play_response(number, status)
                {
                    return Ok(());
                }
                if let Some((contact, pending)) = self.asterisk.pending.remove(&number) {
                    if pending == RequestPurpose::CustomerChannel {
                        self.on_dial_response(&contact, status);
                    }
                    self.with_call(&contact, |call| call.on_response(pending, status));
                }
            }
            AriMessage::Event(event) => return self.on_ari_event(*event),
        }
        Ok(())
    }

    /// Detaches from the cluster, which keeps the callers' positions but stops offering them.
    fn on_asterisk_stalled(&mut self, since: Instant) {
        tracing::warn!("Asterisk is not responding; its calls are not offered until it does");
        self.asterisk.state = AsteriskState::Stalled;
        self.streams.successor = None;
        tokio::spawn(self.streams.current.detach(since));
        self.calls.values_mut().for_each(Call::on_cluster_lost);
        self.phones.remote.on_cluster_lost();
    }

    fn on_asterisk_lost(&mut self, why: &str, has_ended: bool) {
        let now = Instant::now();
        if let AsteriskState::Stalled = self.asterisk.state {
            // Streams that reopened now would claim calls that may be gone.
            self.close_streams();
        }
        if let AsteriskState::Connected
        | AsteriskState::Stalled
        | AsteriskState::NeverConnected { is_unreachable: false } = self.asterisk.state
        {
            tracing::warn!(why, "lost connection to Asterisk; established calls continue");
            self.uploader.on_asterisk_lost();
            self.timeline.schedule(now + UNREACHABLE_TIMEOUT, Scheduled::CloseStreams(now));
        }
        self.asterisk.state = match self.asterisk.state {
            AsteriskState::NeverConnected { .. } => {
                AsteriskState::NeverConnected { is_unreachable: true }
            }
            AsteriskState::Disconnected { refused_since: Some(since) } if has_ended => {
                AsteriskState::Disconnected { refused_since: Some(since) }
            }
            _ => {
                if has_ended {
                    self.timeline.schedule(now + EXITED_TIMEOUT, Scheduled::ReleaseAgents);
                }
                AsteriskState::Disconnected { refused_since: has_ended.then_some(now) }
            }
        };
    }

    fn on_ari_event(&mut self, event: Event) -> Result<(), ConnectorError> {
        match event {
            Event::StasisStart { args, channel, replace_channel } => match replace_channel {
                Some(replaced) if self.is_pickup(&replaced.id) => {
                    self.on_pickup(&replaced.id, &channel)
                }
                Some(replaced) => self.on_channel_replaced(&replaced.id, &channel),
                None => self.on_channel_started(&args, &channel),
            },
            Event::ChannelCreated { channel } => {
                self.track_trunk_channel(&channel);
                self.track_customer_channel(&channel);
                self.track_phone_channel(&channel);
            }
            Event::Dial { peer, dialstatus } => {
                if dialstatus == "PROGRESS" {
                    self.on_dial_progress(&peer, true);
                    self.with_owner(&peer.id, Call::on_early_media);
                } else if dialstatus.is_empty() {
                    self.trunk_usage.on_dialled(&peer.id, Instant::now());
                    self.release_dials();
                }
            }
            Event::ChannelStateChange { channel } => {
                self.on_dial_progress(&channel, false);
                self.track_customer_channel(&channel);
                self.track_phone_channel(&channel);
                self.check_phone_busy(&channel);
                if self.owners.get(&channel.id).is_none() {
                    self.protect_channel(&channel);
                }
                let is_up = channel.is_up();
                self.on_player_ringing(&channel.id);
                if is_up {
                    self.on_player_answered(&channel.id);
                    self.record_second_call(&channel);
                }
                self.with_owner(&channel.id, |call, id| call.on_channel_state(id, is_up));
            }
            Event::ChannelHangupRequest { channel, .. } | Event::StasisEnd { channel } => {
                self.on_stasis_end(&channel);
                self.on_flow_caller_gone(&channel.id);
                self.unowned.feature_codes.remove(&channel.id);
                self.on_pair_channel_ended(&channel.id);
                self.transfers.on_hang_up(&channel.id);
                // For an agent's channel, the cause arrives when it is destroyed.
                self.with_owner(&channel.id, |call, id| call.left(id));
            }
            Event::ChannelDestroyed { channel, cause, tech_cause } => {
                self.trunk_usage.channels.remove(&channel.id);
                self.on_dial_ended(&channel.id, tech_cause, cause);
                tracing::debug!(channel = channel.id, cause, "channel hung up");
                self.clear_second_call(&channel);
                self.untrack_phone_channel(&channel.id);
                self.on_customer_channel_gone(&channel.id);
                self.on_remote_channel_gone(&channel.id);
                self.on_pair_channel_ended(&channel.id);
                self.on_channel_ended(&channel.id, cause);
                self.on_transfer_channel_ended(&channel.id);
                self.unowned.feature_codes.remove(&channel.id);
                self.on_player_ended(&channel.id, cause);
            }
            Event::ChannelHold { channel } => {
                self.with_owner(&channel.id, |call, id| call.on_phone_hold(id, true));
            }
            Event::ChannelUnhold { channel } => {
                self.on_unhold(&channel);
                self.with_owner(&channel.id, |call, id| call.on_phone_hold(id, false));
            }
            Event::ChannelDtmfReceived { channel, digit, duration_ms, timestamp } => {
                if !self.asterisk.remember_key([channel.id.clone(), digit.clone(), timestamp])
                    || self.on_pin_key(&channel.id, &digit)
                    || self.on_transfer_key(&channel, &digit)
                {
                    return Ok(());
                }
                for key in digit.chars() {
                    self.on_flow_input(&channel.id, ivr::Input::Key(key));
                }
                if self.ivr.continued_typing.on_key(&channel.id) {
                    return Ok(());
                }
                let duration = Duration::from_millis(duration_ms);
                self.with_owner(&channel.id, |call, id| call.on_dtmf(id, &digit, duration));
            }
            Event::ChannelTransfer { refer_to, referred_by, state } => {
                let transfer = crate::ari::Transfer::new(*refer_to, *referred_by);
                tracing::debug!(
                    line = transfer.source_channel.id,
                    to = transfer.to,
                    state,
                    "a transfer"
                );
                if state.is_none() {
                    self.on_phone_transfer(transfer);
                }
            }
            Event::BridgeAttendedTransfer {
                result,
                transferer_first_leg: one,
                transferer_second_leg: other,
                transferee,
                transfer_target,
            } => {
                let one = (*one, transferee.map(|channel| *channel));
                let other = (*other, transfer_target.map(|channel| *channel));
                let transfer = crate::ari::Transfer::completed([one, other]);
                if let Some(transfer) = transfer {
                    self.on_native_transfer(transfer, result == "Success");
                }
            }
            Event::BridgeBlindTransfer { result, channel, exten, replace_channel } => {
                if result == "Success"
                    && replace_channel.is_some_and(|by| self.is_transferred_here(&by))
                {
                    self.on_blind_transfer(*channel, exten);
                }
            }
            Event::PeerStatusChange { endpoint } => self.on_endpoint_changed(&endpoint),
            Event::PlaybackFinished { playback } => {
                if playback.has_failed() {
                    self.with_owner(&playback.id, |call, id| call.on_playback_failed(id));
                }
                self.with_owner(&playback.id, |call, id| call.on_playback_finished(id));
                self.owners.remove(&playback.id);
                self.on_recording_played(&playback.id);
                self.on_flow_playback_finished(&playback.id);
            }
            Event::RecordingFailed { recording } => {
                let (name, cause) = (recording.name, recording.cause);
                self.on_voicemail_ended(&name, 0);
                // The rest of a voicemail's name has the caller's number.
                tracing::error!(name = name.split('@').next(), cause, "call recording failed");
            }
            Event::RecordingFinished { recording } => {
                self.on_voicemail_ended(&recording.name, recording.duration)
            }
            Event::ApplicationReplaced {} => return Err(ConnectorError::Replaced),
            Event::Answer { .. } | Event::ChannelUserevent {} | Event::Other => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_handled_event_is_filtered_out() {
        for kind in FILTERED_EVENTS {
            let event = serde_json::from_value(serde_json::json!({ "type": kind }));
            assert_eq!(event.ok(), Some(Event::Other), "{kind}");
        }
    }
}

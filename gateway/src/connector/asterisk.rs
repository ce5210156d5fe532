//! Tracks the connection to Asterisk and dispatches its events within the connector.

use std::collections::HashMap;
use std::time::Duration;

use tokio::time::Instant;

use super::inquiries::PendingQueries;
use super::transfer_fault::TransferFault;
use super::{Connector, Due};
use crate::ari::{Event, Heard, Link, Request};
use crate::call::{Asked, Call};
use crate::config::Config;
use crate::error::GatewayError;

/// Once Asterisk has been unreachable for this long, its callers are no longer offered.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(1);
/// Once connections have been refused for this long, Asterisk is considered to have exited. If only
/// its HTTP server restarts, it returns sooner and its calls survive.
pub(super) const EXITED_TIMEOUT: Duration = Duration::from_secs(10);
/// Event types that are filtered out as unused. They make up most of Asterisk's events.
const FILTERED_EVENTS: [&str; 9] = [
    "ChannelVarset",
    "ChannelDialplan",
    "ChannelConnectedLine",
    "ChannelCallerId",
    "ChannelEnteredBridge",
    "ChannelLeftBridge",
    "BridgeCreated",
    "BridgeDestroyed",
    "Dial",
];

/// The state of the connection to Asterisk.
pub(super) enum Reach {
    /// Asterisk has never accepted the login. The address may be wrong.
    Never {
        /// Whether Asterisk is known to be unreachable.
        is_away: bool,
    },
    Connected,
    Away {
        /// When Asterisk's address started refusing connections.
        refused_since: Option<Instant>,
    },
}

/// The link to Asterisk and its pending requests.
pub(super) struct Asterisk {
    pub link: Link,
    pub reach: Reach,
    /// Requests whose responses a call is waiting for.
    pub asked: HashMap<u64, (String, Asked)>,
    pub inquiries: PendingQueries,
    pub transfer_fault: TransferFault,
}

impl Asterisk {
    /// Starts connecting to Asterisk.
    pub fn new(config: &Config) -> Self {
        Self {
            link: Link::open(config.asterisk.clone()),
            reach: Reach::Never { is_away: false },
            asked: HashMap::new(),
            inquiries: PendingQueries::default(),
            transfer_fault: TransferFault::default(),
        }
    }

    /// Discards the pending requests, which will not be answered after a reconnection.
    fn lost_touch(&mut self) {
        self.asked.clear();
        self.inquiries.lost_touch();
    }
}

impl Connector {
    pub(super) fn on_asterisk_message(&mut self, heard: Heard) -> Result<(), GatewayError> {
        match heard {
            Heard::Open => {
                tracing::info!(site = %self.shared.config.site, "connected to Asterisk");
                if let Reach::Never { .. } =
                    std::mem::replace(&mut self.asterisk.reach, Reach::Connected)
                {
                    self.timeline.note(Instant::now(), Due::Recordings);
                }
                self.request_version();
                let application = self.shared.config.asterisk.application.clone();
                self.ask(Request::filter(&application, &FILTERED_EVENTS));
                // Subscribe to this site's phones, to see their transfers even in calls hosted by
                // another site.
                self.ask(Request::subscribe(&application, "endpoint:PJSIP"));
                let lamps = self
                    .phones
                    .agents
                    .lamps()
                    .map(|(phone, lit)| Request::lamp(&format!("ready-{phone}"), lit));
                for lamp in lamps.collect::<Vec<_>>() {
                    self.ask(lamp);
                }
                self.asterisk.lost_touch();
                self.unowned.lost_touch();
                self.transfers.lost_touch();
                self.phones.lost_touch();
                self.calls.values_mut().for_each(Call::lost_touch);
                self.reconciliation.on_reconnected();
                self.reconcile();
                // The response follows reconciliation, so the calls on each endpoint are known by
                // then.
                self.request_endpoint_states();
            }
            Heard::Lost { why, has_ended } => self.on_asterisk_lost(&why, has_ended),
            Heard::Refused { why } => {
                if let Reach::Never { .. } = self.asterisk.reach {
                    return Err(GatewayError::Refused { why });
                }
                self.asterisk.reach = Reach::Away { refused_since: None };
                tracing::error!(why, "Asterisk rejected the connector");
            }
            Heard::Answered { number, status, body } => {
                if self.on_inventory_response(number, status, &body)
                    || self.asterisk.inquiries.is_answer(number, status, &body)
                    || self.on_version_response(number, &body)
                    || self.on_probe_settings(number, &body)
                    || self.on_endpoint_states(number, &body)
                    || self.on_player_response(number, status)
                {
                    return Ok(());
                }
                if let Some((contact, asked)) = self.asterisk.asked.remove(&number) {
                    self.with_call(&contact, |call| call.answered(asked, status));
                }
            }
            Heard::Event(event) => return self.on_ari_event(*event),
        }
        Ok(())
    }

    fn on_asterisk_lost(&mut self, why: &str, has_ended: bool) {
        let now = Instant::now();
        if let Reach::Connected | Reach::Never { is_away: false } = self.asterisk.reach {
            tracing::warn!(why, "lost connection to Asterisk; established calls continue");
            self.timeline.note(now + UNREACHABLE_TIMEOUT, Due::Leave);
        }
        self.asterisk.reach = match self.asterisk.reach {
            Reach::Never { .. } => Reach::Never { is_away: true },
            Reach::Away { refused_since: Some(since) } if has_ended => {
                Reach::Away { refused_since: Some(since) }
            }
            _ => {
                if has_ended {
                    self.timeline.note(now + EXITED_TIMEOUT, Due::FreeAgents);
                }
                Reach::Away { refused_since: has_ended.then_some(now) }
            }
        };
    }

    fn on_ari_event(&mut self, event: Event) -> Result<(), GatewayError> {
        match event {
            Event::StasisStart { args, channel, replace_channel } => match replace_channel {
                Some(replaced) => self.is_replaced(&replaced.id, &channel),
                None => self.started(&args, &channel),
            },
            Event::ChannelCreated { channel } => {
                self.track_customer_channel(&channel);
                self.track_phone_channel(&channel);
            }
            Event::ChannelStateChange { channel } => {
                self.track_customer_channel(&channel);
                self.track_phone_channel(&channel);
                self.guard(&channel);
                if self.owners.get(&channel.id).is_none() {
                    self.protect_channel(&channel);
                }
                let is_up = channel.is_up();
                self.on_player_ringing(&channel.id);
                if is_up {
                    self.on_player_answered(&channel.id);
                    self.record_second_call(&channel);
                }
                self.with_owner(&channel.id, |call, id| call.changed(id, is_up));
            }
            Event::ChannelHangupRequest { channel } | Event::StasisEnd { channel } => {
                self.on_stasis_end(&channel);
                self.unowned.keys.remove(&channel.id);
                self.on_pair_channel_ended(&channel.id);
                self.transfers.hangs_up(&channel.id);
                // For an agent's channel, the cause arrives when it is destroyed.
                self.with_owner(&channel.id, |call, id| call.left(id));
            }
            Event::ChannelDestroyed { channel, cause } => {
                tracing::debug!(channel = channel.id, cause, "channel hung up");
                self.clear_second_call(&channel);
                self.untrack_phone_channel(&channel.id);
                self.on_customer_channel_gone(&channel.id);
                self.on_remote_channel_gone(&channel.id);
                self.on_pair_channel_ended(&channel.id);
                self.on_channel_ended(&channel.id, cause);
                self.on_transfer_channel_ended(&channel.id);
                self.unowned.keys.remove(&channel.id);
                self.on_player_ended(&channel.id, cause);
            }
            Event::ChannelHold { channel } => {
                self.with_owner(&channel.id, |call, id| call.on_phone_hold(id, true));
            }
            Event::ChannelUnhold { channel } => {
                self.on_unhold(&channel);
                self.with_owner(&channel.id, |call, id| call.on_phone_hold(id, false));
            }
            Event::ChannelDtmfReceived { channel, digit, duration_ms } => {
                let lasts = Duration::from_millis(duration_ms);
                self.with_owner(&channel.id, |call, id| call.key(id, &digit, lasts));
            }
            Event::ChannelTransfer { refer_to, referred_by, state } => {
                let transfer = crate::ari::Transfer::new(*refer_to, *referred_by);
                tracing::debug!(line = transfer.by.id, to = transfer.to, state, "a transfer");
                if state.is_none() {
                    self.pass_on(transfer);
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
                let transfer = crate::ari::Transfer::joined([one, other]);
                if let Some(transfer) = transfer {
                    self.on_native_transfer(transfer, result == "Success");
                }
            }
            Event::BridgeBlindTransfer { result, channel, exten, replace_channel } => {
                if result == "Success" && replace_channel.is_some_and(|by| self.is_sent(&by)) {
                    self.on_blind_transfer(*channel, exten);
                }
            }
            Event::PeerStatusChange { endpoint } => self.on_endpoint_changed(&endpoint),
            Event::PlaybackFinished { playback } => {
                self.with_owner(&playback.id, |call, id| call.said(id));
                self.owners.remove(&playback.id);
                self.played(&playback.id);
            }
            Event::RecordingFailed { recording } => {
                let (name, cause) = (recording.name, recording.cause);
                tracing::error!(name, cause, "call recording failed");
            }
            Event::ApplicationReplaced {} => return Err(GatewayError::Replaced),
            Event::Answer { .. } | Event::ChannelUserevent {} | Event::Other => {}
        }
        Ok(())
    }
}

//! The ARI events that the connector uses.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::softphone;

/// An ARI event. Types that the connector does not use become [`Event::Other`].
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(tag = "type")]
pub enum Event {
    /// A channel entered the Stasis application.
    StasisStart {
        /// The Stasis application's arguments, from the dial plan or from the request that created
        /// the channel.
        args: Vec<String>,
        channel: Channel,
        /// The channel that the new channel replaces. Set when Asterisk handles a phone's transfer
        /// natively.
        replace_channel: Option<Box<Channel>>,
    },
    /// A channel left the Stasis application. It may continue in the dial plan.
    StasisEnd {
        channel: Channel,
    },
    /// A phone's channel was created outside the Stasis application.
    ChannelCreated {
        channel: Channel,
    },
    /// A phone started ringing or was answered.
    ChannelStateChange {
        /// The channel whose state changed, with its new state.
        channel: Channel,
    },
    /// The party on a channel hung up, or Asterisk is ending the channel.
    ChannelHangupRequest {
        channel: Channel,
        /// Whether Asterisk itself is ending the channel.
        #[serde(default)]
        soft: bool,
        /// The Q.850 cause or, if `soft`, one of Asterisk's `AST_SOFTHANGUP_…` flags.
        #[serde(default)]
        cause: i64,
    },
    /// A channel was destroyed.
    ChannelDestroyed {
        channel: Channel,
        /// The Q.850 hang-up cause.
        cause: u32,
        /// The SIP status with which the call failed, or 0.
        #[serde(default)]
        tech_cause: u32,
    },
    /// A dialled channel has made progress.
    Dial {
        /// The dialled channel.
        peer: Channel,
        /// `PROGRESS` for early media, which does not change the channel's state.
        #[serde(default)]
        dialstatus: String,
    },
    /// A phone put its call on hold.
    ChannelHold {
        /// The channel of the phone that started the hold.
        channel: Channel,
    },
    /// A phone took its call off hold.
    ChannelUnhold {
        /// The channel of the phone that ended the hold.
        channel: Channel,
    },
    /// A DTMF digit was received.
    ChannelDtmfReceived {
        channel: Channel,
        /// The DTMF digit that was pressed.
        digit: String,
        /// The duration of the DTMF tone in milliseconds, as reported by the phone.
        #[serde(default)]
        duration_ms: u64,
        /// When the tone ended, in milliseconds. A duplicate of the event has the same value.
        #[serde(default)]
        timestamp: String,
    },
    /// A phone requested a transfer (SIP REFER). The Stasis application must perform it, rather
    /// than Asterisk.
    ChannelTransfer {
        /// The transfer target.
        refer_to: Box<ReferTo>,
        /// The phone that requested the transfer.
        referred_by: Box<ReferredBy>,
        /// The transfer outcome reported to the phone, or `None` for the initial request.
        #[serde(default)]
        state: Option<String>,
    },
    /// Asterisk handled a phone's attended transfer natively, by connecting the transferee to the
    /// transfer target.
    BridgeAttendedTransfer {
        /// `Success`, or the reason why the attended transfer failed.
        result: String,
        /// The channel on which the phone requested the transfer.
        transferer_first_leg: Box<Channel>,
        transferer_second_leg: Box<Channel>,
        /// The channel of the party being transferred.
        transferee: Option<Box<Channel>>,
        /// The channel of the consulted party, who receives the transferred call.
        transfer_target: Option<Box<Channel>>,
    },
    /// Asterisk handled a phone's blind transfer natively.
    BridgeBlindTransfer {
        /// `Success`, or the reason why the blind transfer failed.
        result: String,
        /// The transferring phone's channel.
        channel: Box<Channel>,
        /// The extension to which the phone transferred the call.
        exten: String,
        /// The channel that replaces the transferring phone's channel. `None` if Asterisk
        /// redirected the transferee's channel instead.
        replace_channel: Option<Box<Channel>>,
    },
    /// A phone or trunk became reachable or unreachable, according to Asterisk's qualify checks
    /// (SIP OPTIONS).
    PeerStatusChange {
        endpoint: Endpoint,
    },
    /// The playback of a prompt or tone on a channel finished.
    PlaybackFinished {
        /// The finished playback.
        playback: Playback,
    },
    /// A recording ended, and its file is complete.
    RecordingFinished {
        recording: Recording,
    },
    RecordingFailed {
        recording: Recording,
    },
    /// An ARI user event. The connector sends user events to itself through Asterisk, to check that
    /// event delivery works.
    ChannelUserevent {},
    /// Another connector took over the Stasis application. This connector receives no more events.
    ApplicationReplaced {},
    /// Asterisk's response to a REST request sent over the websocket.
    #[serde(rename = "RESTResponse")]
    Answer {
        /// The id of the REST request to which this is the response.
        #[serde(default)]
        request_id: String,
        /// The HTTP status code of Asterisk's response.
        status_code: u16,
        /// The JSON body of the response.
        #[serde(default)]
        message_body: String,
    },
    /// An event type that the connector does not use.
    #[serde(other)]
    Other,
}

/// An Asterisk channel: one call leg between Asterisk and a phone or caller.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Channel {
    pub id: String,
    /// The channel name, such as `PJSIP/anna-00000001`.
    #[serde(default)]
    pub name: String,
    /// The channel state, such as `Down`, `Ring`, `Ringing` or `Up`.
    #[serde(default)]
    pub state: String,
    /// The language of the channel's audio, such as `uk` or `en_GB`.
    #[serde(default)]
    pub language: String,
    #[serde(default)]
    pub caller: Caller,
    /// The channel's current position in the dial plan.
    #[serde(default)]
    pub dialplan: Dialplan,
    /// The channel's variables, by name. Asterisk includes only those listed under `channelvars` in
    /// `ari.conf`.
    #[serde(default)]
    pub channelvars: BTreeMap<String, String>,
}

impl Channel {
    /// Returns the value of the channel variable `name`, or `None` if it is empty or unset. Only
    /// variables listed under `channelvars` in `ari.conf` are available.
    pub fn variable(&self, name: &str) -> Option<&str> {
        self.channelvars.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// Returns the channel's language as a tag, or `None` if it does not have that form.
    pub fn language(&self) -> Option<acd::Language> {
        acd::Language::new(&self.language.replace('_', "-").to_ascii_lowercase()).ok()
    }

    /// Returns whether the channel has been answered.
    pub fn is_up(&self) -> bool {
        self.state == "Up"
    }

    /// Returns whether the channel is ringing a called phone.
    pub fn is_ringing(&self) -> bool {
        self.state == "Ringing"
    }

    /// Returns the `pjsip.conf` name of the channel's phone or trunk, such as `anna`, or `None` if
    /// this is not a PJSIP channel.
    ///
    /// For a softphone, returns its name in the cluster, or `None` until the channel has its variables.
    /// An automatic trunk is named after its site, as a hand-written one is, if that site is known.
    pub fn phone(&self) -> Option<&str> {
        match phone_of(&self.name)? {
            softphone::ENDPOINT => self.variable(softphone::PHONE_VARIABLE),
            endpoint @ crate::site_trunks::ENDPOINT => {
                self.variable(crate::site_trunks::SITE_VARIABLE).or(Some(endpoint))
            }
            endpoint => Some(endpoint),
        }
    }
}

/// Extracts the phone's name in `pjsip.conf` from a channel name.
pub fn phone_of(channel: &str) -> Option<&str> {
    let (phone, _) = channel.strip_prefix("PJSIP/")?.rsplit_once('-')?;
    Some(phone)
}

/// Returns whether `channel` is an agent's leg of a customer call. Such a channel carries an offer
/// token in its `QC_TOKEN` variable.
pub fn is_customer_channel(channel: &Channel) -> bool {
    channel.variable("QC_TOKEN").is_some() && !is_monitor_channel(channel)
}

/// The placeholder offer token for a call to a monitoring supervisor's phone. It appears in the
/// `QC_TOKEN` channel variable when the call comes from another site.
pub const MONITOR_TOKEN: &str = "listener";

/// Returns whether `channel` carries a call from another site to a monitoring supervisor's phone.
pub fn is_monitor_channel(channel: &Channel) -> bool {
    channel.variable("QC_TOKEN") == Some(MONITOR_TOKEN)
}

#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Caller {
    /// The party's display name from the caller ID.
    #[serde(default)]
    pub name: String,
    #[serde(default)]
    pub number: String,
}

/// The position of a channel in the dial plan.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Dialplan {
    /// The dial plan context. On a channel that rings a phone, this is the context configured for
    /// that phone's outgoing calls.
    #[serde(default)]
    pub context: String,
    /// The extension that was called.
    #[serde(default)]
    pub exten: String,
    /// The dial plan application that the channel is running, such as `Stasis`.
    #[serde(default)]
    pub app_name: String,
    /// The arguments of the dial plan application that the channel is running.
    #[serde(default)]
    pub app_data: String,
}

/// A phone, or a trunk to another PBX.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Endpoint {
    /// The endpoint's name in `pjsip.conf`.
    pub resource: String,
    /// The endpoint's state: `online`, `offline` or `unknown`.
    #[serde(default)]
    pub state: String,
    /// The ids of the endpoint's channels.
    #[serde(default)]
    pub channel_ids: Vec<String>,
}

impl Endpoint {
    /// Returns whether the endpoint is unresponsive or no longer registered.
    pub fn is_offline(&self) -> bool {
        self.state == "offline"
    }
}

/// A bridge that mixes the audio of its channels.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Bridge {
    pub id: String,
    #[serde(default)]
    pub channels: Vec<String>,
}

impl Bridge {
    /// Returns whether `channel` is in the bridge.
    pub fn contains(&self, channel: &str) -> bool {
        self.channels.iter().any(|member| member == channel)
    }
}

/// The playback of audio, such as an announcement, on an Asterisk channel.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Playback {
    pub id: String,
    /// The playback's state, such as `done` or `failed`.
    #[serde(default)]
    pub state: String,
}

impl Playback {
    /// Returns whether Asterisk could not play the audio, or its channel hung up.
    pub fn has_failed(&self) -> bool {
        self.state == "failed"
    }
}

#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Recording {
    /// The recording's name, without the file extension.
    pub name: String,
    /// The duration of a finished recording, in whole seconds.
    #[serde(default)]
    pub duration: u64,
    /// The reason why the recording failed, if it did.
    #[serde(default)]
    pub cause: String,
}

/// The target of a transfer that a phone requested with SIP REFER.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct ReferTo {
    /// The destination that the transferring phone dialled.
    #[serde(default)]
    pub requested_destination: Destination,
    /// In an attended transfer, the channel on which the transferring phone called the transfer
    /// target.
    pub destination_channel: Option<Channel>,
    /// In an attended transfer, the channel of the consulted party, who is the transfer target.
    pub connected_channel: Option<Channel>,
}

/// The destination that a phone dialled when it requested a transfer.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Destination {
    /// The transfer destination, as dialled on the transferring phone. This is a number, or the
    /// phone's name for that number.
    #[serde(default)]
    pub destination: String,
}

/// The phone that transfers a call.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct ReferredBy {
    /// The channel of the phone that requested the transfer.
    pub source_channel: Channel,
}

/// A transfer initiated from a phone.
#[derive(Clone, Debug, PartialEq)]
pub struct Transfer {
    /// The transferring phone's channel.
    pub source_channel: Channel,
    /// The number to which the phone is transferring the call.
    pub to: String,
    /// The `pjsip.conf` endpoint of the transfer target: a phone, or the trunk that leads to it.
    /// Set only for an attended transfer.
    pub consulted: Option<String>,
    /// In an attended transfer, the id of the channel on which the transferring phone called the
    /// transfer target.
    pub consult_channel: Option<String>,
}

impl Transfer {
    /// Creates a transfer from the target and the originator of a `ChannelTransfer` event.
    pub fn new(refer_to: ReferTo, referred_by: ReferredBy) -> Self {
        let ReferTo { requested_destination, destination_channel, connected_channel } = refer_to;
        let mut to = requested_destination.destination;
        // In an attended transfer, some phones identify the consultation call but omit its number.
        if let Some(own) = destination_channel.as_ref().filter(|_| to.is_empty()) {
            to.clone_from(&own.dialplan.exten);
        }
        let consulted = connected_channel.as_ref().and_then(Channel::phone).map(str::to_owned);
        let consult_channel = destination_channel.map(|own| own.id);
        Self { source_channel: referred_by.source_channel, to, consulted, consult_channel }
    }

    /// Creates the description of an attended transfer that Asterisk has already performed.
    ///
    /// `channels` holds the transferring phone's two channels, each paired with its bridged peer.
    /// Returns `None` unless exactly one of the two is a customer call.
    pub fn completed(channels: [(Channel, Option<Channel>); 2]) -> Option<Self> {
        let (source_channel, (consult, consulted)) = match channels {
            [(source_channel, _), other]
                if is_customer_channel(&source_channel) && !is_customer_channel(&other.0) =>
            {
                (source_channel, other)
            }
            [other, (source_channel, _)]
                if is_customer_channel(&source_channel) && !is_customer_channel(&other.0) =>
            {
                (source_channel, other)
            }
            _ => return None,
        };
        let consulted = consulted.as_ref().and_then(Channel::phone).map(str::to_owned);
        Some(Self {
            source_channel,
            to: consult.dialplan.exten,
            consulted,
            consult_channel: Some(consult.id),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_is_parsed_with_relevant_fields() {
        let text = r#"{"type":"StasisStart","application":"quorumcall","args":["call","support"],
            "channel":{"id":"pbx1-17.0","name":"PJSIP/trunk-00000001","state":"Ring","caller":{"name":"","number":"0441234567"},
            "dialplan":{"context":"from-trunk","exten":"600","priority":2,"app_name":"Stasis","app_data":"quorumcall,call,support"},
            "channelvars":{"QC_CONTACT":"","QC_ACCOUNT":"12345"}}}"#;
        let Ok(Event::StasisStart { args, channel, .. }) = serde_json::from_str(text) else {
            panic!("expected a StasisStart event");
        };
        assert_eq!((args[1].as_str(), channel.phone()), ("support", Some("trunk")));
        assert_eq!(channel.variable("QC_ACCOUNT"), Some("12345"));
        assert_eq!(channel.variable("QC_CONTACT"), None);
        let other = r#"{"type":"ChannelVarset","variable":"X","value":"y"}"#;
        assert_eq!(serde_json::from_str::<Event>(other).ok(), Some(Event::Other));
    }

    #[test]
    fn only_channel_with_offer_token_has_customer() {
        let line = |name: &str| Channel {
            channelvars: [(name.to_owned(), "7".to_owned())].into(),
            ..Channel::default()
        };
        assert!(is_customer_channel(&line("QC_TOKEN")));
        // This caller has been in a queue before.
        assert!(!is_customer_channel(&line("QC_CONTACT")));
        let listens =
            Channel { channelvars: [("QC_TOKEN".into(), MONITOR_TOKEN.into())].into(), ..line("") };
        assert!(is_monitor_channel(&listens) && !is_customer_channel(&listens));
    }

    #[test]
    fn phone_in_unknown_state_is_not_offline() {
        for (state, is_offline) in [("offline", true), ("online", false), ("unknown", false)] {
            let text = format!(
                r#"{{"type":"PeerStatusChange","peer":{{"peer_status":"Unknown"}},
                "endpoint":{{"technology":"PJSIP","resource":"anna","state":"{state}","channel_ids":[]}}}}"#
            );
            let Ok(Event::PeerStatusChange { endpoint }) = serde_json::from_str(&text) else {
                panic!("expected a PeerStatusChange event");
            };
            assert_eq!((endpoint.resource.as_str(), endpoint.is_offline()), ("anna", is_offline));
        }
    }

    #[test]
    fn attended_transfer_may_omit_dialled_number() {
        let line = |id: &str, name: &str, exten: &str| Channel {
            id: id.into(),
            name: name.into(),
            dialplan: Dialplan { exten: exten.into(), ..Dialplan::default() },
            ..Channel::default()
        };
        for (named, to) in [("", "301"), ("302", "302")] {
            let refer_to = ReferTo {
                requested_destination: Destination { destination: named.into() },
                destination_channel: Some(line("asks", "PJSIP/borys-00000002", "301")),
                connected_channel: Some(line("trunk", "PJSIP/lviv-00000003", "")),
            };
            let source_channel = line("talks", "PJSIP/borys-00000001", "");
            let transfer = Transfer::new(refer_to, ReferredBy { source_channel });
            assert_eq!(transfer.to, to);
            assert_eq!(transfer.consulted.as_deref(), Some("lviv"));
            assert_eq!(transfer.consult_channel.as_deref(), Some("asks"));
        }
    }

    #[test]
    fn attended_transfer_selects_customer_channel() {
        let text = r#"{"type":"BridgeAttendedTransfer","result":"Success","destination_type":"bridge",
            "transferer_first_leg":{"id":"asks","name":"PJSIP/lena-00000003","dialplan":{"exten":"302"}},
            "transferee":{"id":"colleague","name":"PJSIP/marko-00000004"},
            "transferer_second_leg":{"id":"talks","name":"PJSIP/lena-00000002",
                "channelvars":{"QC_CONTACT":"pbx1-1.0","QC_TOKEN":"7"}},
            "transfer_target":{"id":"trunk","name":"PJSIP/kyiv-00000001",
                "channelvars":{"QC_CONTACT":"pbx1-1.0","QC_TOKEN":"7"}}}"#;
        let Ok(Event::BridgeAttendedTransfer {
            transferer_first_leg: first,
            transferer_second_leg: second,
            transferee,
            transfer_target,
            ..
        }) = serde_json::from_str(text)
        else {
            panic!("expected a BridgeAttendedTransfer event");
        };
        let first_leg = (*first, transferee.map(|channel| *channel));
        let second_leg = (*second, transfer_target.map(|channel| *channel));
        for lines in
            [[first_leg.clone(), second_leg.clone()], [second_leg.clone(), first_leg.clone()]]
        {
            let transfer = Transfer::completed(lines).expect("a customer");
            assert_eq!(
                (transfer.source_channel.id.as_str(), transfer.to.as_str()),
                ("talks", "302")
            );
            assert_eq!(transfer.consulted.as_deref(), Some("marko"));
            assert_eq!(transfer.consult_channel.as_deref(), Some("asks"));
        }
        assert_eq!(
            Transfer::completed([first_leg.clone(), first_leg]),
            None,
            "neither party is a customer"
        );
        assert_eq!(
            Transfer::completed([second_leg.clone(), second_leg]),
            None,
            "both parties are customers"
        );
    }
}

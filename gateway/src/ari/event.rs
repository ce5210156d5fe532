//! Asterisk's events, as far as the connector uses them.

use std::collections::BTreeMap;

use serde::Deserialize;

/// An event of Asterisk. Kinds that the connector does not use are [`Event::Other`].
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(tag = "type")]
pub enum Event {
    /// A channel came into the application.
    StasisStart {
        /// Arguments from the dial plan, or from the request that created the channel.
        args: Vec<String>,
        channel: Channel,
        /// The line whose place it takes: Asterisk itself carries out a phone's transfer.
        replace_channel: Option<Box<Channel>>,
    },
    /// A channel left the application; it may go on in the dial plan.
    StasisEnd {
        channel: Channel,
    },
    /// A phone has a channel that is not in the application.
    ChannelCreated {
        channel: Channel,
    },
    /// A phone started to ring, or was picked up.
    ChannelStateChange {
        /// The channel, with its new state.
        channel: Channel,
    },
    /// One side hung up.
    ChannelHangupRequest {
        channel: Channel,
    },
    /// A channel is gone.
    ChannelDestroyed {
        channel: Channel,
        /// The cause (Q.850).
        cause: u32,
    },
    /// A phone put the other side on hold.
    ChannelHold {
        /// The phone's channel.
        channel: Channel,
    },
    /// A phone took the other side off hold.
    ChannelUnhold {
        /// The phone's channel.
        channel: Channel,
    },
    /// A key was pressed.
    ChannelDtmfReceived {
        channel: Channel,
        /// The key.
        digit: String,
        /// For how long, as the phone says.
        #[serde(default)]
        duration_ms: u64,
    },
    /// A phone transfers its call (REFER). Asterisk leaves the transfer to the application.
    ChannelTransfer {
        /// The target.
        refer_to: Box<ReferTo>,
        /// The phone that transfers.
        referred_by: Box<ReferredBy>,
        /// The outcome that the phone was told. None: the phone has just asked.
        #[serde(default)]
        state: Option<String>,
    },
    /// Asterisk itself carries out a phone's transfer after a consultation: it connects the other
    /// ends of the phone's two lines.
    BridgeAttendedTransfer {
        /// `Success`, or why it failed.
        result: String,
        /// The line on which the phone asked for it.
        transferer_first_leg: Box<Channel>,
        transferer_second_leg: Box<Channel>,
        /// The other end of the first line.
        transferee: Option<Box<Channel>>,
        /// The other end of the second line.
        transfer_target: Option<Box<Channel>>,
    },
    /// Asterisk itself carries out a phone's transfer without a consultation.
    BridgeBlindTransfer {
        /// `Success`, or why it failed.
        result: String,
        /// The phone's line.
        channel: Box<Channel>,
        /// The dialled number.
        exten: String,
        /// The line that takes the place of the phone's. None: the other side itself was sent on.
        replace_channel: Option<Box<Channel>>,
    },
    /// A phone or trunk has stopped answering Asterisk's questions, or answers again.
    PeerStatusChange {
        endpoint: Endpoint,
    },
    /// An announcement has ended.
    PlaybackFinished {
        /// The announcement.
        playback: Playback,
    },
    RecordingFailed {
        recording: Recording,
    },
    /// An event that a program has sent to the application, as the connector does to see that events
    /// arrive.
    ChannelUserevent {},
    /// Another connector took over the application. This one gets no more events.
    ApplicationReplaced {},
    /// The answer to a request.
    #[serde(rename = "RESTResponse")]
    Answer {
        /// The number of the request.
        #[serde(default)]
        request_id: String,
        /// An HTTP status.
        status_code: u16,
        /// JSON.
        #[serde(default)]
        message_body: String,
    },
    /// Anything else.
    #[serde(other)]
    Other,
}

/// A channel to a phone or a caller.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Channel {
    pub id: String,
    /// `PJSIP/anna-00000001`.
    #[serde(default)]
    pub name: String,
    /// `Down`, `Ring`, `Ringing`, `Up` and others.
    #[serde(default)]
    pub state: String,
    #[serde(default)]
    pub caller: Caller,
    /// The position in the dial plan.
    #[serde(default)]
    pub dialplan: Dialplan,
    /// The variables that `channelvars` in `ari.conf` names.
    #[serde(default)]
    pub channelvars: BTreeMap<String, String>,
}

impl Channel {
    /// The value of a variable. None: it is not set, or `ari.conf` does not name it.
    pub fn variable(&self, name: &str) -> Option<&str> {
        self.channelvars.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// Whether it was picked up.
    pub fn is_up(&self) -> bool {
        self.state == "Up"
    }

    /// Whether it is a phone that is called, and rings.
    pub fn rings(&self) -> bool {
        self.state == "Ringing"
    }

    /// The phone's name in `pjsip.conf`: `anna`.
    pub fn phone(&self) -> Option<&str> {
        phone_of(&self.name)
    }
}

/// The same by the name of a phone's channel.
pub fn phone_of(channel: &str) -> Option<&str> {
    let (phone, _) = channel.strip_prefix("PJSIP/")?.rsplit_once('-')?;
    Some(phone)
}

/// Whether the line is one by which an agent has a customer.
pub fn is_customers(line: &Channel) -> bool {
    line.variable("QC_TOKEN").is_some() && !is_listeners(line)
}

/// Stands for the offer of a line by which another city rings somebody who wants to listen.
pub const LISTENER: &str = "listener";

/// Whether another city rings this phone for somebody who wants to listen.
pub fn is_listeners(line: &Channel) -> bool {
    line.variable("QC_TOKEN") == Some(LISTENER)
}

#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Caller {
    /// The displayed name.
    #[serde(default)]
    pub name: String,
    #[serde(default)]
    pub number: String,
}

/// The position of a channel in the dial plan.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Dialplan {
    /// The context. For a phone that was called, it is the one in which the phone calls others.
    #[serde(default)]
    pub context: String,
    /// The extension that was called.
    #[serde(default)]
    pub exten: String,
    /// The application that the channel is in.
    #[serde(default)]
    pub app_name: String,
    /// The arguments of the application.
    #[serde(default)]
    pub app_data: String,
}

/// A phone, or the trunk to another telephone system.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Endpoint {
    /// Its name in `pjsip.conf`.
    pub resource: String,
    /// `online`, `offline` or `unknown`.
    #[serde(default)]
    pub state: String,
    /// Its lines.
    #[serde(default)]
    pub channel_ids: Vec<String>,
}

impl Endpoint {
    /// Whether it does not answer Asterisk's questions, or has no registration any more.
    pub fn is_offline(&self) -> bool {
        self.state == "offline"
    }
}

/// Two or more channels that hear each other.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Bridge {
    pub id: String,
    #[serde(default)]
    pub channels: Vec<String>,
}

impl Bridge {
    /// Whether this channel is in it.
    pub fn has(&self, channel: &str) -> bool {
        self.channels.iter().any(|member| member == channel)
    }
}

/// A playback, such as an announcement.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Playback {
    pub id: String,
}

#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct Recording {
    /// Its name, without the ending of the file.
    pub name: String,
    /// The reason of a failure.
    #[serde(default)]
    pub cause: String,
}

/// The target of a transfer.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct ReferTo {
    /// The dialled destination.
    #[serde(default)]
    pub requested_destination: Destination,
    /// The phone's second call, if it consulted somebody first.
    pub destination_channel: Option<Channel>,
    /// The other end of that call.
    pub connected_channel: Option<Channel>,
}

/// A dialled destination.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Destination {
    /// The number, or the phone's name for it.
    #[serde(default)]
    pub destination: String,
}

/// The phone that transfers a call.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub struct ReferredBy {
    /// The phone's channel.
    pub source_channel: Channel,
}

/// A transfer by a phone.
#[derive(Clone, Debug, PartialEq)]
pub struct Transfer {
    /// The phone's channel.
    pub by: Channel,
    /// The dialled number.
    pub to: String,
    /// The phone that was consulted first, or the trunk to it.
    pub asked: Option<String>,
    /// The channel of the transferring phone by which it has called the consulted one.
    pub second: Option<String>,
}

impl Transfer {
    /// Combines the two halves of Asterisk's event.
    pub fn new(refer_to: ReferTo, referred_by: ReferredBy) -> Self {
        let ReferTo { requested_destination, destination_channel, connected_channel } = refer_to;
        let mut to = requested_destination.destination;
        // After a consultation, some phones name that call, but not its number.
        if let Some(own) = destination_channel.as_ref().filter(|_| to.is_empty()) {
            to.clone_from(&own.dialplan.exten);
        }
        let asked = connected_channel.as_ref().and_then(Channel::phone).map(str::to_owned);
        let second = destination_channel.map(|own| own.id);
        Self { by: referred_by.source_channel, to, asked, second }
    }

    /// The same for a transfer that Asterisk has carried out. `lines` are those of the phone, each
    /// with its other end. None: the phone had no customer, or two.
    pub fn joined(lines: [(Channel, Option<Channel>); 2]) -> Option<Self> {
        let (by, (consult, asked)) = match lines {
            [(by, _), other] if is_customers(&by) && !is_customers(&other.0) => (by, other),
            [other, (by, _)] if is_customers(&by) && !is_customers(&other.0) => (by, other),
            _ => return None,
        };
        let asked = asked.as_ref().and_then(Channel::phone).map(str::to_owned);
        Some(Self { by, to: consult.dialplan.exten, asked, second: Some(consult.id) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_read_with_what_matters_of_it() {
        let text = r#"{"type":"StasisStart","application":"quorumcall","args":["call","support"],
            "channel":{"id":"pbx1-17.0","name":"PJSIP/trunk-00000001","state":"Ring","caller":{"name":"","number":"0441234567"},
            "dialplan":{"context":"from-trunk","exten":"600","priority":2,"app_name":"Stasis","app_data":"quorumcall,call,support"},
            "channelvars":{"QC_CONTACT":"","QC_ACCOUNT":"12345"}}}"#;
        let Ok(Event::StasisStart { args, channel, .. }) = serde_json::from_str(text) else {
            panic!("it is a StasisStart");
        };
        assert_eq!((args[1].as_str(), channel.phone()), ("support", Some("trunk")));
        assert_eq!(channel.variable("QC_ACCOUNT"), Some("12345"));
        assert_eq!(channel.variable("QC_CONTACT"), None);
        let other = r#"{"type":"ChannelVarset","variable":"X","value":"y"}"#;
        assert_eq!(serde_json::from_str::<Event>(other).ok(), Some(Event::Other));
    }

    #[test]
    fn only_a_line_with_an_offer_is_one_by_which_an_agent_has_a_customer() {
        let line = |name: &str| Channel {
            channelvars: [(name.to_owned(), "7".to_owned())].into(),
            ..Channel::default()
        };
        assert!(is_customers(&line("QC_TOKEN")));
        // This caller has been in a queue before.
        assert!(!is_customers(&line("QC_CONTACT")));
        let listens =
            Channel { channelvars: [("QC_TOKEN".into(), LISTENER.into())].into(), ..line("") };
        assert!(is_listeners(&listens) && !is_customers(&listens));
    }

    #[test]
    fn a_phone_of_which_asterisk_knows_nothing_is_not_offline() {
        for (state, is_offline) in [("offline", true), ("online", false), ("unknown", false)] {
            let text = format!(
                r#"{{"type":"PeerStatusChange","peer":{{"peer_status":"Unknown"}},
                "endpoint":{{"technology":"PJSIP","resource":"anna","state":"{state}","channel_ids":[]}}}}"#
            );
            let Ok(Event::PeerStatusChange { endpoint }) = serde_json::from_str(&text) else {
                panic!("it is a PeerStatusChange");
            };
            assert_eq!((endpoint.resource.as_str(), endpoint.is_offline()), ("anna", is_offline));
        }
    }

    #[test]
    fn a_phone_need_not_repeat_the_number_that_it_has_called_before_a_transfer() {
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
            assert_eq!(transfer.asked.as_deref(), Some("lviv"));
            assert_eq!(transfer.second.as_deref(), Some("asks"));
        }
    }

    #[test]
    fn of_two_lines_that_a_phone_has_joined_the_customers_is_passed_on() {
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
            panic!("it is a BridgeAttendedTransfer");
        };
        let asks = (*first, transferee.map(|channel| *channel));
        let talks = (*second, transfer_target.map(|channel| *channel));
        for lines in [[asks.clone(), talks.clone()], [talks.clone(), asks.clone()]] {
            let transfer = Transfer::joined(lines).expect("a customer");
            assert_eq!((transfer.by.id.as_str(), transfer.to.as_str()), ("talks", "302"));
            assert_eq!(transfer.asked.as_deref(), Some("marko"));
            assert_eq!(transfer.second.as_deref(), Some("asks"));
        }
        assert_eq!(Transfer::joined([asks.clone(), asks]), None, "nobody is a customer");
        assert_eq!(Transfer::joined([talks.clone(), talks]), None, "both are");
    }
}

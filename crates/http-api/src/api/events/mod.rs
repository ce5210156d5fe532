//! Contact and agent events as server-sent events (WHATWG HTML, 9.2) that carry CloudEvents 1.0.
//! `feed.rs` sends them.
//!
//! An event's id is a log position, which is the same on all nodes. A client that reconnects to any
//! gateway with `Last-Event-ID` receives every event that it missed. The events of one log entry
//! share an id, which is attached to the last of them so that none is skipped. If a stream breaks
//! mid-entry, the next one repeats the entry with the same CloudEvent ids.

mod feed;
mod stream;

use std::collections::HashMap;

use client::record::Channel;
use client::watch::WatchEntry;
use client::webhook::EVENTS;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1 as stored;
use proto::stored::v1::{agent_event, contact_event};
use schemars::JsonSchema;
use serde::{Serialize, Serializer};

pub(super) use self::stream::routes;
use crate::protocol::problem::Problem;
use crate::views::{self, Record, Time, format_time, word};

/// The event kinds that an API event stream carries by default. Each is paired with its name in the
/// `about` query parameter, which filters the stream.
const DEFAULT_KINDS: [(&str, Kind); 2] = [("contact", Kind::Contact), ("agent", Kind::Agent)];

/// An API client's subscription to the event stream: the log position to resume after, and the
/// event kinds to send.
pub(crate) struct Subscription {
    pub after: Option<api::Token>,
    pub kinds: Vec<Kind>,
}

impl Subscription {
    /// Parses an event subscription. `last_event_id` is the `Last-Event-ID` header. `kind_filter`
    /// is `contact`, `agent`, or `None` for both.
    pub fn parse(last_event_id: Option<&str>, kind_filter: Option<&str>) -> Result<Self, Problem> {
        let after =
            last_event_id.filter(|last_event_id| !last_event_id.is_empty()).map(|last_event_id| {
                let (epoch, index) = last_event_id.split_once('-')?;
                Some(api::Token { epoch: epoch.parse().ok()?, index: index.parse().ok()? })
            });
        let after = match after {
            Some(None) => {
                return Err(Problem::bad_request("`Last-Event-ID` is not a valid event ID"));
            }
            after => after.flatten(),
        };
        let kinds = DEFAULT_KINDS
            .into_iter()
            .filter(|(name, _)| kind_filter.is_none_or(|kind_filter| kind_filter == *name));
        let kinds: Vec<_> = kinds.map(|(_, kind)| kind).collect();
        match kinds.is_empty() {
            true => Err(Problem::bad_request("`about` must be contact or agent")),
            false => Ok(Self { after, kinds }),
        }
    }
}

/// Formats a position in the cluster's log as a server-sent event id, `<epoch>-<index>`. Clients
/// resume a stream by sending this id in `Last-Event-ID`.
pub(crate) fn format_event_id(token: api::Token) -> String {
    format!("{}-{}", token.epoch, token.index)
}

/// A contact, agent or webhook event in CloudEvents 1.0 format.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct CloudEvent<'a> {
    specversion: &'static str,
    /// Event ID, identical across gateways and redeliveries.
    pub id: String,
    /// The cluster that emitted the event.
    source: &'a str,
    #[serde(rename = "type", serialize_with = "with_product")]
    #[schemars(extend("enum" = event_types()))]
    pub kind: &'a str,
    /// ID of the contact, agent or webhook.
    pub subject: &'a str,
    time: Option<Time>,
    datacontenttype: &'static str,
    data: Data<'a>,
}

/// Event payload, which depends on the event type.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(untagged)]
#[schemars(inline)]
pub(crate) enum Data<'a> {
    /// Payload of `contact.enqueued`.
    Enqueued { queue: &'a str, channel: Channel, priority: u32, site: &'a str, put_in_by: &'a str },
    /// Payload of `contact.queued`.
    Queued { queue: &'a str },
    /// Payload of `contact.offered`; `site` is the agent's site.
    Offered { agent: &'a str, site: &'a str, queue: &'a str },
    /// Payload of `contact.offer-ended`.
    OfferEnded { agent: &'a str, how: String },
    /// Payload of `contact.accepted` and `contact.wrap-up-started`.
    Agent { agent: &'a str },
    /// Payload of `contact.connected`.
    Connected { agent: &'a str, waited_ms: u64 },
    /// Payload of `contact.transferred`, with the source and target queues.
    Transferred { agent: &'a str, from: &'a str, to: &'a str },
    /// Payload of `contact.overflowed`, with the source and target queues.
    Overflowed { from: &'a str, to: &'a str },
    /// Payload of `contact.disposition-set`; either field may be absent.
    Noted {
        #[serde(skip_serializing_if = "Option::is_none")]
        disposition: Option<&'a str>,
        #[serde(skip_serializing_if = "Option::is_none")]
        resolved: Option<bool>,
    },
    /// Payload of `contact.recording-set`.
    Recording { recording: &'a str },
    /// Payload of `contact.csat-received`: a score from 0 to 100.
    Csat { csat: u32 },
    /// Payload of `contact.closed`.
    Closed(Box<Record>),
    /// Payload of `agent.logged-in`.
    LoggedIn { site: &'a str },
    /// Payload of `webhook.events-missed`.
    Missed(Missed),
    /// Empty payload of all other event types.
    Nothing {},
}

/// Period whose events could not be delivered to a webhook in time.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Missed {
    #[schemars(required)]
    from: Option<Time>,
    #[schemars(required)]
    to: Option<Time>,
}

impl From<stored::MissedEvents> for Missed {
    fn from(missed: stored::MissedEvents) -> Self {
        Self { from: format_time(missed.from_ms), to: format_time(missed.to_ms) }
    }
}

fn with_product<S: Serializer>(kind: &str, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&format_args!("quorumcall.{kind}"))
}

fn event_types() -> Vec<String> {
    let all = EVENTS.iter().chain(&["webhook.events-missed", "webhook.test"]);
    all.map(|kind| format!("quorumcall.{kind}")).collect()
}

impl<'a> CloudEvent<'a> {
    /// Creates a CloudEvent. `kind` is the event type without the `quorumcall.` prefix, and
    /// `time_ms` is in Unix milliseconds.
    pub fn new(
        (source, id): (&'a str, String),
        (kind, subject): (&'a str, &'a str),
        time_ms: u64,
        data: Data<'a>,
    ) -> Self {
        Self {
            specversion: "1.0",
            id,
            source,
            kind,
            subject,
            time: format_time(time_ms),
            datacontenttype: "application/json",
            data,
        }
    }

    pub fn json(&self) -> String {
        // Cannot fail: all keys are strings.
        serde_json::to_string(self).unwrap_or_default()
    }
}

/// Converts the events of a log entry to CloudEvents, and returns each original with its
/// conversion. Events that are not exposed to API clients are skipped.
pub(crate) fn cloud_events<'a>(
    watch_entry: &'a WatchEntry,
    token: api::Token,
    source: &'a str,
) -> Vec<(&'a stored::Event, CloudEvent<'a>)> {
    let place = format_event_id(token);
    // Ids must not depend on the filter, since all clients must see the same ids.
    let mut alike: HashMap<(&str, &str), usize> = HashMap::new();
    let events = watch_entry.events.iter().filter_map(|event| {
        let (kind, subject, data) = describe_event(event)?;
        debug_assert!(
            EVENTS.contains(&kind),
            "{kind} must be listed among the webhook event types"
        );
        let before = alike.entry((kind, subject)).or_default();
        let ordinal = *before;
        *before += 1;
        let id = format!("{place}-{kind}-{subject}-{ordinal}");
        let cloud_event =
            CloudEvent::new((source, id), (kind, subject), watch_entry.stamp_ms, data);
        Some((event, cloud_event))
    });
    events.collect()
}

/// Formats a server-sent `checkpoint` message. It advances the client's `Last-Event-ID` when there
/// are no events to send.
///
/// The message carries data because some libraries, such as Node's `eventsource`, otherwise ignore
/// its `id`. The data is a CloudEvent, since some clients decode every message. The message has an
/// event name, so `onmessage` handlers do not receive it. No space follows `data:`, so scripts that
/// match `data: ` skip checkpoints.
pub(crate) fn checkpoint(token: api::Token, source: &str) -> String {
    let position = format_event_id(token);
    let event = serde_json::json!({
        "specversion": "1.0",
        "id": format!("{position}-stream.checkpoint"),
        "source": source,
        "type": "quorumcall.stream.checkpoint",
        "subject": "stream",
        "datacontenttype": "application/json",
        "data": {},
    });
    format!("event: checkpoint\nid: {position}\ndata:{event}\n\n")
}

/// Formats a server-sent `events-missed` message: events up to the log time `until_ms` may have
/// been withheld because their customer was erased. Like a [`checkpoint`], it has an event name and
/// no space after `data:`, so only clients that ask for it receive it.
pub(super) fn erasure_notice(token: api::Token, until_ms: u64, source: &str) -> String {
    let event = serde_json::json!({
        "specversion": "1.0",
        "id": format!("{}-stream.events-missed", format_event_id(token)),
        "source": source,
        "type": "quorumcall.stream.events-missed",
        "subject": "stream",
        "datacontenttype": "application/json",
        "data": { "to": format_time(until_ms) },
    });
    format!("event: events-missed\ndata:{event}\n\n")
}

/// Formats a log entry as server-sent events. An entry without events becomes a `checkpoint`
/// message. Returns `None` if all of the entry's events are hidden from API clients.
pub(crate) fn format_entry(
    watch_entry: &WatchEntry,
    token: api::Token,
    source: &str,
) -> Option<String> {
    let place = format_event_id(token);
    if watch_entry.events.is_empty() {
        return Some(checkpoint(token, source));
    }
    let events = cloud_events(watch_entry, token, source);
    // Compact JSON contains no line breaks.
    let mut events: Vec<_> =
        events.iter().map(|(_, event)| format!("data: {}\n\n", event.json())).collect();
    let last = events.last_mut()?;
    *last = format!("id: {place}\n{last}");
    Some(events.concat())
}

/// Returns an event's CloudEvent type, subject and data, or `None` if the event is not exposed to
/// API clients.
fn describe_event(event: &stored::Event) -> Option<(&'static str, &str, Data<'_>)> {
    match event.event.as_ref()? {
        stored::event::Event::Contact(about) => {
            let (kind, data) = describe_contact_event(about.event.as_ref()?)?;
            Some((kind, &about.contact, data))
        }
        stored::event::Event::Agent(about) => {
            let (kind, data) = describe_agent_event(about.event.as_ref()?)?;
            Some((kind, &about.agent, data))
        }
        _ => None,
    }
}

fn describe_contact_event(event: &contact_event::Event) -> Option<(&'static str, Data<'_>)> {
    use contact_event::{
        Accepted, Connected, DispositionSet, Enqueued, Event as E, Offered, Overflowed, Transferred,
    };
    Some(match event {
        E::Enqueued(new) => {
            let Enqueued { queue, priority, site, ingress: put_in_by, .. } = new;
            let (channel, priority) = (new.channel().into(), *priority);
            ("contact.enqueued", Data::Enqueued { queue, channel, priority, site, put_in_by })
        }
        E::Queued(queue) => ("contact.queued", Data::Queued { queue }),
        E::Offered(Offered { agent, site, queue, .. }) => {
            ("contact.offered", Data::Offered { agent, site, queue })
        }
        E::OfferEnded(offer) => {
            let how = word(offer.end().as_str_name(), "OFFER_END");
            ("contact.offer-ended", Data::OfferEnded { agent: &offer.agent, how })
        }
        E::Accepted(Accepted { agent, .. }) => ("contact.accepted", Data::Agent { agent }),
        E::Connected(Connected { agent, waited_ms, .. }) => {
            ("contact.connected", Data::Connected { agent, waited_ms: *waited_ms })
        }
        E::Held(_) => ("contact.held", Data::Nothing {}),
        E::Retrieved(_) => ("contact.retrieved", Data::Nothing {}),
        E::WrapUpStarted(agent) => ("contact.wrap-up-started", Data::Agent { agent }),
        E::Transferred(Transferred { agent, from, to }) => {
            ("contact.transferred", Data::Transferred { agent, from, to })
        }
        E::Overflowed(Overflowed { from, to, .. }) => {
            ("contact.overflowed", Data::Overflowed { from, to })
        }
        E::BecameCallback(_) => ("contact.became-callback", Data::Nothing {}),
        E::DispositionSet(DispositionSet { disposition, resolved }) => {
            describe_disposition(Some(disposition), Some(*resolved))
        }
        E::SubjectSet(disposition) => describe_disposition(Some(disposition), None),
        E::ResolvedSet(resolved) => describe_disposition(None, Some(*resolved)),
        E::RecordingSet(recording) => ("contact.recording-set", Data::Recording { recording }),
        E::CsatReceived(score) => ("contact.csat-received", Data::Csat { csat: *score }),
        E::Closed(record) => ("contact.closed", Data::Closed(Box::new(views::record_view(record)))),
        // Routing steps, and instructions for a voice ingress.
        _ => return None,
    })
}

fn describe_disposition(
    disposition: Option<&str>,
    resolved: Option<bool>,
) -> (&'static str, Data<'_>) {
    ("contact.disposition-set", Data::Noted { disposition, resolved })
}

fn describe_agent_event(event: &agent_event::Event) -> Option<(&'static str, Data<'_>)> {
    use agent_event::Event as E;
    Some(match event {
        E::LoggedIn(session) => ("agent.logged-in", Data::LoggedIn { site: &session.site }),
        E::LoggedOut(_) => ("agent.logged-out", Data::Nothing {}),
        E::Unreachable(_) => ("agent.unreachable", Data::Nothing {}),
        E::Offline(_) => ("agent.offline", Data::Nothing {}),
        E::Ready(_) => ("agent.ready", Data::Nothing {}),
        E::NotReady(_) => ("agent.not-ready", Data::Nothing {}),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    fn event(contact: &str, event: stored::contact_event::Event) -> stored::Event {
        let about = stored::ContactEvent { contact: contact.to_owned(), event: Some(event) };
        stored::Event { event: Some(stored::event::Event::Contact(about)) }
    }

    #[test]
    fn entry_id_is_attached_to_its_last_event() {
        use stored::contact_event::Event as E;
        let odd = "a\nid: 9-9\n\ndata: {}";
        let events = vec![
            event("c-1", E::Queued(odd.to_owned())),
            event("c-1", E::StepReached(1)),
            event("c-1", E::Queued("support".to_owned())),
            event("c-2", E::Queued("support".to_owned())),
        ];
        let happened = WatchEntry { index: 41, stamp_ms: 1_797_877_800_123, events };
        let token = api::Token { epoch: 5, index: 41 };
        let text = format_entry(&happened, token, "//c").expect("three events");
        let ids: Vec<_> = text.lines().filter(|line| line.starts_with("id:")).collect();
        assert_eq!(ids, ["id: 5-41"], "text is escaped: {text}");
        assert!(text.contains("\n\nid: 5-41\ndata: "), "the ID is on the last event: {text}");
        let events = text.lines().filter_map(|line| line.strip_prefix("data: "));
        let events: Vec<Value> =
            events.map(|event| serde_json::from_str(event).expect("JSON")).collect();
        assert_eq!(events[0]["data"]["queue"], odd);
        assert_eq!(events[0]["type"], "quorumcall.contact.queued");
        let ids: Vec<_> = events.iter().map(|event| &event["id"]).collect();
        let expected = ["c-1-0", "c-1-1", "c-2-0"].map(|end| format!("5-41-contact.queued-{end}"));
        assert_eq!(ids, expected.iter().collect::<Vec<_>>());
        let again = Subscription::parse(Some("5-41"), None).ok().and_then(|wanted| wanted.after);
        assert_eq!(again, Some(token));
    }

    #[test]
    fn empty_entry_advances_cursor() {
        let happened = WatchEntry { index: 41, stamp_ms: 1_797_877_800_123, events: Vec::new() };
        let text = format_entry(&happened, api::Token { epoch: 5, index: 41 }, "//c");
        let text = text.expect("a checkpoint");
        let data =
            text.strip_prefix("event: checkpoint\nid: 5-41\ndata:").expect("an id with data");
        let event: serde_json::Value = serde_json::from_str(data).expect("a CloudEvent");
        assert_eq!(event["type"], "quorumcall.stream.checkpoint");
        assert!(text.ends_with("}\n\n"));
    }

    #[test]
    fn agent_notes_are_never_in_events() {
        use stored::contact_event::Event as E;
        let notes = "card 4111";
        let record = stored::ContactRecord { notes: Some(notes.to_owned()), ..Default::default() };
        let events =
            vec![event("c-1", E::NotesSet(notes.to_owned())), event("c-1", E::Closed(record))];
        let happened = WatchEntry { index: 41, stamp_ms: 1_797_877_800_123, events };
        let text =
            format_entry(&happened, api::Token { epoch: 5, index: 41 }, "//c").expect("an event");
        assert!(text.contains("contact.closed") && !text.contains("notes"), "{text}");
        assert!(!text.contains(notes), "{text}");
    }

    #[test]
    fn invalid_cursor_or_kind_is_rejected() {
        for invalid in ["7", "a-b", "1-2-3", "-1-2"] {
            assert!(Subscription::parse(Some(invalid), None).is_err(), "{invalid}");
        }
        assert!(Subscription::parse(None, Some("weather")).is_err());
        assert!(
            Subscription::parse(Some(""), Some("agent"))
                .is_ok_and(|wanted| wanted.kinds == [Kind::Agent])
        );
    }

    #[test]
    fn erasure_notice_is_a_named_event_that_keeps_the_cursor() {
        let text = erasure_notice(api::Token { epoch: 5, index: 41 }, 5_000, "//c");
        let data = text.strip_prefix("event: events-missed\ndata:").expect("a name and no id");
        let event: Value = serde_json::from_str(data).expect("a CloudEvent");
        assert_eq!(event["data"]["to"], "1970-01-01T00:00:05Z");
    }
}

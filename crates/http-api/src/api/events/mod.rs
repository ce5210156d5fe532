//! Contact and agent events as server-sent events (WHATWG HTML, 9.2) that carry CloudEvents 1.0.
//! `feed.rs` sends them.
//!
//! An event's id is a log position, which is the same on all nodes. A client that reconnects to any
//! gateway with `Last-Event-ID` receives every event that it missed. The events of one log entry
//! share an id, which is attached to the last of them so that none is skipped. If a stream breaks
//! mid-entry, the next one repeats the entry with the same CloudEvent ids.

mod catalogue;
mod examples;
mod feed;
mod filter;
mod payload;
mod stream;

use std::collections::HashMap;

use client::watch::WatchEntry;
use proto::api::v1 as api;
use proto::api::v1::watch_response::OfferedContact;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value, json};

pub(crate) use self::catalogue::add_event_schemas;
pub(crate) use self::filter::EventFilter;
pub(crate) use self::payload::{Missed, Payload};
pub(super) use self::stream::routes;
use crate::views::{Time, format_event_id, format_time};

/// The CloudEvents 1.0 envelope of any event. `Event` describes the data of each type.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct CloudEvent<'a> {
    specversion: &'static str,
    /// Event ID, identical across gateways and redeliveries.
    pub id: String,
    /// The cluster that emitted the event.
    source: &'a str,
    #[serde(rename = "type", serialize_with = "with_product")]
    pub kind: String,
    /// ID of the contact, agent or webhook.
    pub subject: &'a str,
    /// Time of the event. Absent from `stream` events.
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<Time>,
    datacontenttype: &'static str,
    #[schemars(with = "Map<String, Value>")]
    data: Value,
}

fn with_product<S: Serializer>(kind: &str, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&format_args!("quorumcall.{kind}"))
}

impl<'a> CloudEvent<'a> {
    /// Creates a CloudEvent. `time_ms` is in Unix milliseconds.
    pub fn new(
        (source, id): (&'a str, String),
        subject: &'a str,
        time_ms: Option<u64>,
        payload: &Payload<'_>,
    ) -> Self {
        let mut payload = json!(payload);
        Self {
            specversion: "1.0",
            id,
            source,
            kind: payload["type"].as_str().unwrap_or_default().to_owned(),
            subject,
            time: time_ms.and_then(format_time),
            datacontenttype: "application/json",
            data: payload["data"].take(),
        }
    }

    pub fn json(&self) -> String {
        // Cannot fail: all keys are strings.
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Removes the customer data from an offer. Returns `None` if the event has no screen pop.
    pub fn without_screen_pop(mut self) -> Option<Self> {
        self.data.get_mut("screen_pop")?.take().is_object().then_some(self)
    }
}

/// A cluster event and its public form.
pub(crate) type PublicEvent<'a> = (&'a stored::Event, CloudEvent<'a>);

/// Converts the public events of a log entry to CloudEvents. `offered` has the details of the
/// contacts that the entry offers.
pub(crate) fn cloud_events<'a>(
    entry: &'a WatchEntry,
    offered: &[OfferedContact],
    token: api::Token,
    source: &'a str,
) -> Vec<PublicEvent<'a>> {
    let position = format_event_id(token);
    // Ids must not depend on the filter, since all clients must see the same ids.
    let mut ordinals: HashMap<(String, &str), usize> = HashMap::new();
    let events = entry.events.iter().filter_map(|stored| {
        let (subject, payload) = Payload::of(stored, offered)?;
        let mut event =
            CloudEvent::new((source, position.clone()), subject, Some(entry.stamp_ms), &payload);
        let ordinal = ordinals.entry((event.kind.clone(), subject)).or_default();
        event.id += &format!("-{}-{subject}-{ordinal}", event.kind);
        *ordinal += 1;
        Some((stored, event))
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
    let id = format!("{position}-stream.checkpoint");
    let event = CloudEvent::new((source, id), "stream", None, &Payload::Checkpoint {}).json();
    format!("event: checkpoint\nid: {position}\ndata:{event}\n\n")
}

/// Formats a server-sent `events-missed` message: events up to the log time `until_ms` may have
/// been withheld because their customer was erased. Like a [`checkpoint`], it has an event name and
/// no space after `data:`, so only clients that ask for it receive it.
pub(super) fn erasure_notice(token: api::Token, until_ms: u64, source: &str) -> String {
    let id = format!("{}-stream.events-missed", format_event_id(token));
    let payload = Payload::StreamEventsMissed { to: format_time(until_ms) };
    let event = CloudEvent::new((source, id), "stream", None, &payload).json();
    format!("event: events-missed\ndata:{event}\n\n")
}

/// Formats the events of the log entry at `token` as server-sent events. Returns `None` if there
/// are none.
pub(crate) fn format_entry(events: &[PublicEvent<'_>], token: api::Token) -> Option<String> {
    let place = format_event_id(token);
    // Compact JSON contains no line breaks.
    let mut events: Vec<_> =
        events.iter().map(|(_, event)| format!("data: {}\n\n", event.json())).collect();
    let last = events.last_mut()?;
    *last = format!("id: {place}\n{last}");
    Some(events.concat())
}

#[cfg(test)]
mod tests {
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
        let text =
            format_entry(&cloud_events(&happened, &[], token, "//c"), token).expect("three events");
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
    }

    #[test]
    fn checkpoint_advances_cursor() {
        let text = checkpoint(api::Token { epoch: 5, index: 41 }, "//c");
        let data =
            text.strip_prefix("event: checkpoint\nid: 5-41\ndata:").expect("an id with data");
        let event: serde_json::Value = serde_json::from_str(data).expect("a CloudEvent");
        assert_eq!(event["type"], "quorumcall.stream.checkpoint");
        assert!(text.ends_with("}\n\n"));
    }

    #[test]
    fn closing_event_has_the_script_answers() {
        let answers = vec![stored::ScriptAnswer { step: "pays".into(), value: "yes".into() }];
        let script = Some(stored::ScriptProgress { answers, ..Default::default() });
        let record = stored::ContactRecord { script, ..Default::default() };
        let events = vec![event("c-1", stored::contact_event::Event::Closed(record))];
        let entry = WatchEntry { index: 41, stamp_ms: 1_797_877_800_123, events };
        let token = api::Token { epoch: 5, index: 41 };
        let text = format_entry(&cloud_events(&entry, &[], token, "//c"), token).expect("an event");
        assert!(text.contains(r#""answers":{"pays":"yes"}"#), "{text}");
    }

    #[test]
    fn agent_notes_are_never_in_events() {
        use stored::contact_event::Event as E;
        let notes = "card 4111";
        let record = stored::ContactRecord { notes: Some(notes.to_owned()), ..Default::default() };
        let events =
            vec![event("c-1", E::NotesSet(notes.to_owned())), event("c-1", E::Closed(record))];
        let happened = WatchEntry { index: 41, stamp_ms: 1_797_877_800_123, events };
        let token = api::Token { epoch: 5, index: 41 };
        let text =
            format_entry(&cloud_events(&happened, &[], token, "//c"), token).expect("an event");
        assert!(text.contains("contact.closed") && !text.contains("notes"), "{text}");
        assert!(!text.contains(notes), "{text}");
    }

    #[test]
    fn erasure_notice_is_a_named_event_that_keeps_the_cursor() {
        let text = erasure_notice(api::Token { epoch: 5, index: 41 }, 5_000, "//c");
        let data = text.strip_prefix("event: events-missed\ndata:").expect("a name and no id");
        let event: Value = serde_json::from_str(data).expect("a CloudEvent");
        assert_eq!(event["data"]["to"], "1970-01-01T00:00:05.000Z");
    }
}

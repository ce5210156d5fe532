//! Views of live and closed contacts.

use client::record::{Amendment, Channel, Moment, Outcome, ScriptResult};
use proto::api::v1 as api;
use proto::api::v1::watch_response::OfferedContact;
use proto::stored::v1 as stored;
use schemars::{JsonSchema, Schema};
use serde::ser::Error as _;
use serde::{Serialize, Serializer};
use serde_json::Value;

use super::{Attributes, Time, decode_attributes, format_time, merge_variants, outcome};

/// A page of contacts.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Contacts {
    pub contacts: Vec<Contact>,
    /// Total count across all pages.
    pub total: u64,
}

/// A page of offers.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Offers {
    pub offers: Vec<Offer>,
    /// Total count across all pages.
    pub total: u64,
}

/// All records of a contact.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(crate) struct Records {
    pub records: Vec<Record>,
    /// Amendments made after the contact closed, newest first.
    #[serde(serialize_with = "without_nulls")]
    #[schemars(transform = never_null)]
    pub later: Vec<Later>,
    /// Whether the responding node may lack records or their amendments.
    pub incomplete: bool,
}

/// A live or closed contact.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(untagged)]
#[schemars(transform = merge_variants)]
pub(crate) enum Contact {
    Live(Live),
    Recorded {
        state: String,
        #[serde(flatten)]
        record: Box<Record>,
        /// Changes after closing, oldest first. A reused id also lists those of its earlier contacts.
        #[serde(serialize_with = "without_nulls")]
        #[schemars(transform = never_null)]
        amendments: Vec<Amendment>,
    },
    /// A closed contact whose record is not yet written.
    Closed(Closed),
}

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Live {
    contact: String,
    /// Contact state: queued, offered, accepted, connected, held, wrap-up, scheduled, stranded or
    /// closed.
    state: String,
    channel: Channel,
    /// Channel on which the contact waits, if different from its own: a callback whose customer is
    /// on the line waits as `voice`.
    waits_as: Option<String>,
    /// Ingress or client that enqueued the contact.
    put_in_by: String,
    arrived_at: Option<Time>,
    /// Agent assigned to the contact.
    agent: Option<String>,
    /// Custom data attached to the contact. Lists include only `name`, `callback` and `from` (or
    /// `to` for an outbound call).
    attributes: Attributes,
    #[serde(flatten)]
    details: Option<Details>,
    #[serde(flatten)]
    now: client::live::Contact,
}

/// Details omitted from lists.
#[derive(Debug, Serialize, JsonSchema)]
struct Details {
    /// Number of contacts ahead in the queue. Omitted from lists.
    ahead: Option<u32>,
    /// Agents' notes. Omitted from events and lists.
    notes: Option<String>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Closed {
    contact: String,
    state: String,
    channel: Channel,
    put_in_by: String,
    arrived_at: Option<Time>,
    closed_at: Option<Time>,
    outcome: String,
    agent: Option<String>,
}

/// An offer of a contact to an agent.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Offer {
    contact: String,
    queue: String,
    channel: Channel,
    agent: String,
    /// Site at which the agent works.
    site: String,
    offered_at: Option<Time>,
    screen_pop: ScreenPop,
}

/// The details of an offered contact with which a CRM finds and shows the customer.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct ScreenPop {
    channel: Channel,
    /// Priority, from 0 to 9.
    priority: u32,
    /// Arrival time.
    arrived_at: Option<Time>,
    attributes: Attributes,
}

impl From<&OfferedContact> for ScreenPop {
    fn from(contact: &OfferedContact) -> Self {
        Self {
            channel: contact.channel().into(),
            priority: contact.priority,
            arrived_at: format_time(contact.arrived_ms),
            attributes: Attributes(decode_attributes(&contact.attributes)),
        }
    }
}

/// The record of a closed contact.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Record {
    /// ID of the contact.
    contact: String,
    /// The contact's last queue.
    queue: String,
    channel: Channel,
    /// Priority, from 0 to 9.
    priority: u32,
    /// Site that carried the contact's media.
    site: String,
    /// Ingress or client that enqueued the contact.
    put_in_by: String,
    /// Last agent who handled the contact.
    agent: Option<String>,
    /// Site at which the agent worked.
    agent_site: Option<String>,
    outcome: Outcome,
    /// Arrival time.
    arrived_at: Option<Time>,
    /// Time of entry into the last queue.
    entered_queue_at: Option<Time>,
    /// Time at which the contact was last answered.
    answered_at: Option<Time>,
    /// Closing time.
    closed_at: Option<Time>,
    /// Talk time, excluding hold.
    talk_ms: u64,
    /// Hold time.
    hold_ms: u64,
    /// Total wrap-up time of all agents.
    wrap_up_ms: u64,
    /// Number of transfers by agents.
    transfers: u32,
    /// Number of unsuccessful offers.
    failed_offers: u32,
    /// Disposition code.
    disposition: Option<String>,
    /// Whether the customer's issue was resolved.
    resolved: Option<bool>,
    /// Location of the recording.
    recording: Option<String>,
    attributes: Attributes,
    /// Answers to the agent script. Omitted if no script was started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    script: Option<ScriptResult>,
    #[serde(flatten)]
    written: Option<Written>,
}

/// Fields omitted from events, because erasure cannot reach the copies that clients store.
#[derive(Debug, Serialize, JsonSchema)]
struct Written {
    /// Agents' notes. Omitted from events.
    notes: Option<String>,
    /// The contact's history in chronological order. Empty if it only waited in one queue until it
    /// closed. Omitted from events.
    #[serde(serialize_with = "without_nulls")]
    #[schemars(transform = never_null)]
    way: Vec<Moment>,
}

/// Information added after a contact closed.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct Later {
    #[serde(flatten)]
    known: Amendment,
    /// External transfer destination (`passed_out` in reports).
    passed_out_to: Option<String>,
}

/// The name of the JSON field that says whether the customer's issue was resolved. Null fields are
/// normally omitted from a contact's history. This field is kept, even if null, in entries that
/// have a disposition.
const RESOLVED: &str = "resolved";

/// Serialises a contact's history entries or amendments as a JSON array, omitting null fields. A
/// null `resolved` is kept if the entry has a disposition.
pub(crate) fn without_nulls<T: Serialize, S: Serializer>(
    entries: &[T],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let mut entries = serde_json::to_value(entries).map_err(S::Error::custom)?;
    for one in entries.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        let has_subject = one.get("disposition").is_some_and(Value::is_string);
        one.retain(|name, value| !value.is_null() || has_subject && name == RESOLVED);
    }
    entries.serialize(serializer)
}

/// Adjusts the JSON schema of an array whose elements omit null fields. Used for arrays that are
/// serialised with `without_nulls`.
pub(crate) fn never_null(schema: &mut Schema) {
    let Some(one) = schema.get_mut("items") else { return };
    let mut always = Vec::new();
    for (name, field) in one["properties"].as_object_mut().into_iter().flatten() {
        match field["type"].as_array().and_then(|types| types.first().cloned()) {
            Some(_) if name == RESOLVED => {}
            Some(known) => field["type"] = known,
            // An optional reference to a named schema.
            None if field.get("anyOf").is_some() => {}
            None => always.push(name.clone()),
        }
    }
    one["required"] = always.into();
}

/// Returns the JSON summary of a live contact, as shown in contact lists.
pub(crate) fn contact(contact: &api::ContactStatus) -> Contact {
    Contact::Live(live_contact(contact, None))
}

/// Returns the detailed JSON view of a live contact, including the agents' notes.
pub(crate) fn contact_detail(contact: &api::ContactStatus) -> Contact {
    let notes = Some(contact.notes.clone()).filter(|notes| !notes.is_empty());
    Contact::Live(live_contact(contact, Some(Details { ahead: contact.ahead, notes })))
}

fn live_contact(contact: &api::ContactStatus, details: Option<Details>) -> Live {
    Live {
        contact: contact.id.clone(),
        state: contact.stage.clone(),
        channel: contact.channel().into(),
        waits_as: contact.waits_as.map(|_| super::channel(contact.waits_as())),
        put_in_by: contact.ingress.clone(),
        arrived_at: format_time(contact.arrived_ms),
        agent: contact.with.as_ref().map(|with| with.agent.clone()),
        attributes: Attributes(decode_attributes(&contact.attributes)),
        details,
        now: contact.into(),
    }
}

/// Returns the JSON view of a recently closed contact for which no full record is available.
pub(crate) fn closed(contact: &stored::ClosedContact) -> Contact {
    Contact::Closed(Closed {
        contact: contact.id.clone(),
        state: "closed".to_owned(),
        channel: contact.channel().into(),
        put_in_by: contact.ingress.clone(),
        arrived_at: format_time(contact.arrived_ms),
        closed_at: format_time(contact.closed_ms),
        outcome: outcome(contact.outcome()),
        agent: contact.agent.clone(),
    })
}

/// Returns the JSON view of a closed contact from its record and its amendments, newest first.
pub(crate) fn closed_contact(
    record: &stored::ContactRecord,
    amendments: &[stored::Amendment],
) -> Contact {
    let amendments =
        amendments.iter().rev().map(|it| Amendment::of(it).unwrap_or_default()).collect();
    Contact::Recorded { state: "closed".to_owned(), record: full_record(record).into(), amendments }
}

/// Returns the JSON view of a contact's offer to an agent, or `None` if the contact has no agent.
/// Field names match the `contact.offered` event.
pub(crate) fn offer_view(contact: &api::ContactStatus) -> Option<Offer> {
    let with = contact.with.as_ref()?;
    Some(Offer {
        contact: contact.id.clone(),
        queue: contact.queue.clone(),
        channel: contact.channel().into(),
        agent: with.agent.clone(),
        site: with.site.clone(),
        offered_at: format_time(with.offered_ms),
        screen_pop: ScreenPop {
            channel: contact.channel().into(),
            priority: contact.priority,
            arrived_at: format_time(contact.arrived_ms),
            attributes: Attributes(decode_attributes(&contact.attributes)),
        },
    })
}

/// Returns the JSON summary of a closed contact's record, as sent in `contact.closed` events.
pub(crate) fn record_view(record: &stored::ContactRecord) -> Record {
    Record {
        contact: record.contact.clone(),
        queue: record.queue.clone(),
        channel: record.channel().into(),
        priority: record.priority,
        site: record.site.clone(),
        put_in_by: record.ingress.clone(),
        agent: record.agent.clone(),
        agent_site: record.agent_site.clone(),
        outcome: record.outcome().into(),
        arrived_at: format_time(record.arrived_ms),
        entered_queue_at: format_time(record.entered_queue_ms),
        answered_at: record.answered_ms.and_then(format_time),
        closed_at: format_time(record.closed_ms),
        talk_ms: record.talk_ms,
        hold_ms: record.hold_ms,
        wrap_up_ms: record.wrap_up_ms,
        transfers: record.transfers,
        failed_offers: record.failed_offers,
        disposition: record.disposition.clone(),
        resolved: record.resolved,
        recording: record.recording.clone(),
        attributes: Attributes(decode_attributes(&record.attributes)),
        script: ScriptResult::of(record),
        written: None,
    }
}

/// Returns the view of a contact record, including its history and the agents' notes.
pub(crate) fn full_record(record: &stored::ContactRecord) -> Record {
    let history = record.way.iter().filter_map(Moment::of).collect();
    let written = Some(Written { notes: record.notes.clone(), way: history });
    Record { written, ..self::record_view(record) }
}

/// Returns the JSON view of an amendment: a later addition to a contact's record, such as a CSAT
/// score. The view is empty if the record already includes the amendment, or if the amendment comes
/// from a newer release.
pub(crate) fn amendment_view(amendment: &stored::Amendment) -> Later {
    let mut known = Amendment::of(amendment).unwrap_or_default();
    Later { passed_out_to: known.passed_out.take(), known }
}

#[cfg(test)]
mod tests {
    use prost::Message;
    use serde_json::json;

    use super::*;

    #[test]
    fn live_contact_view_has_expected_fields() {
        let item = stored::Attribute { name: "customer".to_owned(), value: "A1".to_owned() };
        let with = stored::Engagement { agent: "anna".to_owned(), ..Default::default() };
        let status = api::ContactStatus {
            id: "c-1".to_owned(),
            channel: stored::Channel::Callback.into(),
            waits_as: Some(stored::Channel::Voice.into()),
            priority: 3,
            queue: "support".to_owned(),
            site: "lviv".to_owned(),
            ingress: "edge".to_owned(),
            stage: "connected".to_owned(),
            arrived_ms: 1_797_877_800_123,
            with: Some(with),
            ahead: Some(2),
            attributes: stored::Attributes { items: vec![item] }.encode_to_vec().into(),
            notes: "asked for Anna".to_owned(),
            ..api::ContactStatus::default()
        };
        let expected = json!({
            "contact": "c-1", "state": "connected", "queue": "support", "channel": "callback",
            "waits_as": "voice", "priority": 3, "site": "lviv", "put_in_by": "edge",
            "arrived_at": "2026-12-21T18:30:00.123Z", "agent": "anna",
            "attributes": { "customer": "A1" }, "ahead": 2, "notes": "asked for Anna",
        });
        assert_eq!(json!(contact_detail(&status)), expected);
    }

    #[test]
    fn offer_names_agent_and_agent_site() {
        let with = stored::Engagement {
            agent: "anna".to_owned(),
            site: "lviv".to_owned(),
            offered_ms: 1_797_877_800_123,
            ..stored::Engagement::default()
        };
        let mut contact = api::ContactStatus {
            id: "c-1".to_owned(),
            site: "kyiv".to_owned(),
            with: Some(with),
            ..api::ContactStatus::default()
        };
        let shown = json!(offer_view(&contact));
        assert_eq!((&shown["agent"], &shown["site"]), (&json!("anna"), &json!("lviv")));
        assert_eq!(shown["offered_at"], "2026-12-21T18:30:00.123Z");
        contact.with = None;
        assert!(offer_view(&contact).is_none());
    }

    #[test]
    fn record_includes_history_but_event_does_not() {
        use stored::moment::{Offered, What};
        let entry = |after_ms, what| stored::Moment { after_ms, what: Some(what) };
        let offered = Offered { agent: "anna".to_owned(), site: "lviv".to_owned() };
        let closed = stored::ContactRecord {
            way: vec![
                entry(0, What::Enqueued("support".to_owned())),
                entry(2_000, What::Offered(offered)),
                entry(5_000, What::OfferEnded(stored::OfferEnd::BridgeFailed.into())),
                entry(30_000, What::Plain(stored::Plain::HungUp.into())),
                stored::Moment { after_ms: 31_000, what: None },
            ],
            ..stored::ContactRecord::default()
        };
        let history = json!([
            { "after_ms": 0, "what": "enqueued", "queue": "support" },
            { "after_ms": 2_000, "what": "offered", "agent": "anna", "site": "lviv" },
            { "after_ms": 5_000, "what": "offer-ended", "cause": "bridge-failed" },
            { "after_ms": 30_000, "what": "hung-up" },
        ]);
        assert_eq!(json!(full_record(&closed))["way"], history);
        assert_eq!(json!(record_view(&closed)).get("way"), None);
    }

    #[test]
    fn customer_text_is_escaped() {
        let odd = "</script>\r\nid: 7\"\u{0}";
        let item = stored::Attribute { name: "from".to_owned(), value: odd.to_owned() };
        let encoded = stored::Attributes { items: vec![item] }.encode_to_vec();
        let status =
            api::ContactStatus { attributes: encoded.into(), ..api::ContactStatus::default() };
        let text = json!(contact_detail(&status)).to_string();
        assert!(!text.contains(['\r', '\n', '\0']), "{text}");
        let back: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(back["attributes"]["from"], odd);
    }
}

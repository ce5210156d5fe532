//! The JSON views of the contact centre, with times in RFC 3339 and durations in milliseconds. The
//! OpenAPI document is generated from these types, so their field comments are written for API
//! users.
//!
//! Types shared by `-o json` and HTTP live in `client`. [`client::live`] has the real-time ones,
//! and documents which fields differ.

mod centre;
mod contacts;
mod envelope;

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use acd::limits::ATTRIBUTES_MAX;
use client::record::Outcome;
use jiff::Timestamp;
use proto::stored::v1 as stored;
use schemars::{JsonSchema, Schema};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
pub(crate) use upstream::contact::{channel, decode_attributes, word};

pub(crate) use self::centre::{
    Agent, Agents, Grade, Queue, Queues, ReasonKind, Site, Sites, WhenClosed, agent, agent_detail,
    alarm_views, queue, reason_kind_and_text, service_level, site, witness_sites,
};
pub(crate) use self::contacts::{
    Contact, Contacts, Offers, Record, Records, ScreenPop, amendment_view, closed, closed_contact,
    contact, contact_detail, full_record, never_null, offer_view, record_view, without_nulls,
};
pub(crate) use self::envelope::{AsOf, Page, as_of, format_event_id, page};

/// Returns the system time in Unix milliseconds.
pub(crate) fn now_ms() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    now.as_millis() as u64
}

/// An RFC 3339 timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline, extend("format" = "date-time"))]
pub(crate) struct Time(String);

impl Time {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Formats a log time (milliseconds since the Unix epoch) in RFC 3339, always with three decimals.
/// Returns `None` if it is out of range.
pub(crate) fn format_time(ms: u64) -> Option<Time> {
    let ms = i64::try_from(ms).ok()?;
    Timestamp::from_millisecond(ms).ok().map(|time| Time(format!("{time:.3}")))
}

pub(crate) fn outcome(outcome: stored::Outcome) -> String {
    Outcome::from(outcome).0
}

/// Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it
/// to the customer's earlier contacts.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(inline, extend("maxProperties" = ATTRIBUTES_MAX))]
pub(crate) struct Attributes(pub BTreeMap<String, String>);

/// Flattens the `anyOf` variants of a JSON schema into one object with the fields of all variants.
/// API clients then need not distinguish the variants. A field stays required only if every variant
/// requires it.
fn merge_variants(schema: &mut Schema) {
    let forms = schema.remove("anyOf");
    let forms = forms.as_ref().and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
    let mut fields = Map::new();
    for (name, field) in forms.iter().filter_map(|form| form["properties"].as_object()).flatten() {
        fields.entry(name).or_insert_with(|| field.clone());
    }
    let is_in = |form: &Value, name: &str| {
        form["required"].as_array().is_some_and(|all| all.iter().any(|it| it == name))
    };
    let always = fields.keys().filter(|name| forms.iter().all(|form| is_in(form, name)));
    schema.insert("required".to_owned(), always.cloned().collect());
    schema.insert("type".to_owned(), json!("object"));
    schema.insert("properties".to_owned(), Value::Object(fields));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_and_times_are_human_readable() {
        assert_eq!(outcome(stored::Outcome::TurnedAwayFull), "turned-away-full");
        assert_eq!(channel(stored::Channel::Email), "email");
        let time = |ms| format_time(ms).map(|Time(text)| text);
        assert_eq!(time(1_797_877_800_123).as_deref(), Some("2026-12-21T18:30:00.123Z"));
        assert_eq!(time(1_797_877_800_000).as_deref(), Some("2026-12-21T18:30:00.000Z"));
        assert_eq!(time(u64::MAX), None);
    }
}

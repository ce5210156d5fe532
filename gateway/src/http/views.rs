//! The contact centre in JSON: the usual terms, times in RFC 3339, durations in milliseconds. The OpenAPI document is made of
//! these types, so the comments on their fields are for people who write programs.
//!
//! What `-o json` and HTTP both tell has one type, in `client`: [`client::live`] has those of the present, and says which fields
//! stay apart.

mod centre;
mod contacts;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use acd::limits::ATTRIBUTES_MAX;
use client::record::Outcome;
use jiff::Timestamp;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

pub(super) use self::centre::{
    Agent, Agents, Grade, Queue, Queues, ReasonKind, Site, Sites, WhenClosed, agent, alarms, queue,
    reason, service_level, site, whole_agent,
};
pub(super) use self::contacts::{
    Contact, Contacts, Offers, Record, Records, closed, closed_record, contact, later, never_null,
    offer, record, whole_contact, whole_record, without_nulls,
};
pub(super) use crate::contact::{attributes, channel, word};

/// The clock of this machine: ms since 1970.
pub(super) fn now_ms() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    now.as_millis() as u64
}

/// A time in RFC 3339.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline, extend("format" = "date-time"))]
pub(super) struct Time(String);

/// A time of the log. None: it is outside the calendar.
pub(super) fn time(ms: u64) -> Option<Time> {
    let ms = i64::try_from(ms).ok()?;
    Timestamp::from_millisecond(ms).ok().map(|time| Time(time.to_string()))
}

pub(super) fn outcome(outcome: stored::Outcome) -> String {
    Outcome::from(outcome).0
}

/// What your program wants to see beside the contact, at most 4,096 bytes together. `from` and `customer` find earlier contacts
/// of the same customer.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[schemars(inline, extend("maxProperties" = ATTRIBUTES_MAX))]
pub(super) struct Attributes(pub BTreeMap<String, String>);

/// An answer with its age.
#[derive(Debug, Serialize)]
pub(super) struct AsOf<T> {
    #[serde(flatten)]
    answer: T,
    as_of: Option<Time>,
}

impl<T: JsonSchema> JsonSchema for AsOf<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        T::schema_name()
    }

    /// That of the answer, which may be a reference, and the time beside it.
    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut as_of = generator.subschema_for::<Option<Time>>();
        as_of.insert("description".to_owned(), json!("The moment up to which this holds."));
        let mut schema = generator.subschema_for::<T>();
        let fields = schema.ensure_object().entry("properties").or_insert_with(|| json!({}));
        fields["as_of"] = as_of.to_value();
        schema
    }
}

/// Adds the time up to which an answer is current.
pub(super) fn as_of<T>(answer: T, freshness: Option<&api::Freshness>) -> AsOf<T> {
    AsOf { answer, as_of: freshness.and_then(|freshness| time(freshness.now_ms)) }
}

/// Describes the forms of an object as one object with the fields of all, so that programs need not tell them apart first.
fn merged(schema: &mut Schema) {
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
    fn words_and_times_are_those_of_people() {
        assert_eq!(outcome(stored::Outcome::TurnedAwayFull), "turned-away-full");
        assert_eq!(channel(stored::Channel::Email), "email");
        let time = |ms| time(ms).map(|Time(text)| text);
        assert_eq!(time(1_797_877_800_123).as_deref(), Some("2026-12-21T18:30:00.123Z"));
        assert_eq!(time(u64::MAX), None);
    }
}

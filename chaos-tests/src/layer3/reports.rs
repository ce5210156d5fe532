//! The product's account of a run: the JSON output of its commands.
//!
//! The JSON stays untyped, so that an older release's missing field is a violation instead of a
//! parse error.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::plan::Site;

/// The output of the commands that the checker reads.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Reports {
    /// `report continuity`.
    pub continuity: Value,
    /// `report contacts`.
    pub closed: Value,
    /// `contact show` for each live contact.
    pub live: Vec<Value>,
    /// `report queues`.
    pub queues: Value,
    /// `message search` for all customers' messages.
    pub messages: Value,
    /// `report contacts --call-back`.
    #[serde(default)]
    pub unserved: Value,
}

/// Returns the elements of an array, or none for any other value.
pub fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Returns whether any string in `value` contains `text`.
pub fn has_text(value: &Value, text: &str) -> bool {
    match value {
        Value::String(string) => string.contains(text),
        Value::Array(values) => values.iter().any(|it| has_text(it, text)),
        Value::Object(fields) => fields.values().any(|it| has_text(it, text)),
        _ => false,
    }
}

impl Reports {
    /// Returns the closed and live contacts that name `customer`.
    pub(super) fn contacts_of(&self, customer: &str) -> Vec<&Value> {
        let all = items(&self.closed["contacts"]).iter().chain(&self.live);
        all.filter(|contact| has_text(contact, customer)).collect()
    }

    pub(super) fn disruptions(&self) -> &[Value] {
        items(&self.continuity["disruptions"])
    }

    /// Returns the continuity report's affected contacts.
    pub(super) fn affected(&self) -> impl Iterator<Item = &Value> {
        let groups = self.disruptions().iter().chain([&self.continuity["other_interruptions"]]);
        groups.flat_map(|group| items(&group["contacts"]))
    }

    /// Returns the affected contacts that belong to `customer`.
    pub(super) fn listings_of(&self, customer: &str) -> Vec<&Value> {
        let own = self.contacts_of(customer);
        self.affected().filter(|it| own.iter().any(|own| own["contact"] == it["contact"])).collect()
    }

    /// Returns whether the report marks `at_ms` as unknown at `site`.
    pub(super) fn is_unknown(&self, site: Site, at_ms: u64) -> bool {
        self.is_unknown_throughout(site, at_ms, at_ms)
    }

    /// Returns whether one unknown interval at `site` covers both `from_ms` and `to_ms`.
    pub(super) fn is_unknown_throughout(&self, site: Site, from_ms: u64, to_ms: u64) -> bool {
        items(&self.continuity["unknown_intervals"]).iter().any(|it| {
            (it["site"].is_null() || it["site"] == site.to_string())
                && it["from_ms"].as_u64().is_some_and(|from| from <= from_ms)
                && it["to_ms"].as_u64().is_none_or(|to| to_ms <= to)
        })
    }
}

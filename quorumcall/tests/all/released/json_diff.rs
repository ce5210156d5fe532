//! Finds the differences between two JSON documents that would break a client of the older one.

use std::mem::discriminant;

use serde_json::{Value, json};

/// Human-readable strings that have been reworded since an earlier release, as (old, new) pairs, in
/// fields that are otherwise compared exactly. Strings that [`i18n::localise_received`] rewords
/// need no entry.
const REWORDED: [(&str, &str); 4] = [
    ("2 openings", "2 opening periods"),
    ("from node 1, with the authority's key", "from node 1, including the CA key"),
    ("from node 1, without the authority's key", "from node 1, excluding the CA key"),
    (
        "offline; 1 conversation goes on WITHOUT THE AGENT",
        "offline; 1 conversation continues WITHOUT THE AGENT",
    ),
];

/// A difference at one place in a document.
pub struct Difference<'a> {
    /// The JSON path without array indexes, such as `/agents/site`.
    pub field: &'a str,
    /// Whether the place is within the last element of the innermost list.
    pub is_in_last: bool,
    /// Two different values of which one may be null, or two lists of different lengths or ids.
    pub old: &'a Value,
    pub new: &'a Value,
}

/// Describes the differences between `old` and `new` for which `is_exempt` does not hold. New keys
/// are always compatible. Missing keys and changed types never are.
pub fn differences(
    old: &Value,
    new: &Value,
    is_exempt: &dyn Fn(&Difference<'_>) -> bool,
) -> Vec<String> {
    let mut comparison = JsonComparison { is_exempt, found: Vec::new() };
    comparison.visit("", Difference { field: "", is_in_last: false, old, new });
    comparison.found
}

struct JsonComparison<'a> {
    is_exempt: &'a dyn Fn(&Difference<'_>) -> bool,
    found: Vec<String>,
}

impl JsonComparison<'_> {
    fn visit(&mut self, path: &str, place: Difference<'_>) {
        match (place.old, place.new) {
            (old, new) if old == new || is_reworded(old, new) => {}
            (Value::Object(old), Value::Object(new)) => {
                for (key, old) in old {
                    let (path, field) = (format!("{path}/{key}"), format!("{}/{key}", place.field));
                    match new.get(key) {
                        Some(new) => {
                            self.visit(&path, Difference { field: &field, old, new, ..place })
                        }
                        None => self.found.push(format!("{path} is gone")),
                    }
                }
            }
            (Value::Array(old), Value::Array(new)) => {
                let has_same_ids = old.iter().map(id).eq(new.iter().map(id));
                let is_exempt = !has_same_ids && (self.is_exempt)(&place);
                if old.len() != new.len() && !is_exempt {
                    self.found.push(format!(
                        "{path}: {} elements are now {}",
                        old.len(),
                        new.len()
                    ));
                }
                for (index, element) in old.iter().enumerate() {
                    // An alarm may have cleared, shifting the others.
                    let new = match id(element).filter(|_| is_exempt) {
                        Some(old_id) => new.iter().find(|new| id(new) == Some(old_id)),
                        None => new.get(index),
                    };
                    if let Some(new) = new {
                        let is_in_last = index + 1 == old.len();
                        let place = Difference { is_in_last, old: element, new, ..place };
                        self.visit(&format!("{path}/{index}"), place);
                    }
                }
            }
            (old, new) => {
                let keeps_type =
                    old.is_null() || new.is_null() || discriminant(old) == discriminant(new);
                if !keeps_type || !(self.is_exempt)(&place) {
                    self.found.push(format!("{path}: {old} is now {new}"));
                }
            }
        }
    }
}

fn id(element: &Value) -> Option<&Value> {
    element.get("id")
}

/// Returns whether `new` is the current wording of the text `old` from an earlier release.
fn is_reworded(old: &Value, new: &Value) -> bool {
    let (Some(old), Some(new)) = (old.as_str(), new.as_str()) else { return false };
    REWORDED.contains(&(old, new)) || i18n::localise_received(old) == new
}

#[test]
fn missing_keys_and_changed_types_cannot_be_exempted() {
    let (old, new) = (json!({ "a": 1, "b": 1, "c": 1 }), json!({ "b": "1", "c": 2, "d": 1 }));
    assert_eq!(differences(&old, &new, &|_| true), ["/a is gone", "/b: 1 is now \"1\""]);
}

//! Parses a CRM response: a JSON object with optional `priority`, `skills`, `preferred_agent` and
//! `attributes`. Invalid parts are skipped and the rest is applied.

use acd::config::{Priority, SkillLevel};
use acd::ids::{AgentId, SkillId};
use acd::limits;
use acd::rejection::Rejection;
use acd::text::Attributes;
use prost::Message;
use proto::stored::v1 as stored;
use serde_json::{Map, Value};

use crate::contact::CALLBACK_ATTRIBUTE;
use crate::numbers::NumberPlan;

/// The skill level required when a CRM response lists a skill without a level.
const DEFAULT_SKILL_LEVEL: u64 = 1;
/// The names of the contact attributes for the calling and called number. The trunk supplies these
/// numbers, so a CRM response may not override them.
const TRUNK_ATTRIBUTES: [&str; 2] = ["from", "to"];
/// The only fault of a response that cannot be used at all.
pub(super) const NOT_AN_OBJECT: &str = "the response is not a JSON object";

/// Returns the fields of a response, or `None` if it is not a JSON object.
pub(super) fn parse_object(response: &[u8]) -> Option<serde_json::Map<String, Value>> {
    // Some servers write a byte-order mark before JSON. It may be ignored (RFC 8259, section 8.1).
    let response = response.strip_prefix("\u{feff}".as_bytes()).unwrap_or(response);
    match serde_json::from_slice(response) {
        Ok(Value::Object(fields)) => Some(fields),
        _ => None,
    }
}

/// Applies a CRM response to a contact. Also returns a description of each invalid field.
pub(super) fn apply_response(
    response: &[u8],
    mut contact: stored::Enqueue,
    numbers: &NumberPlan,
) -> (stored::Enqueue, Vec<String>) {
    let Some(fields) = parse_object(response) else {
        return (contact, vec![NOT_AN_OBJECT.to_owned()]);
    };
    let mut faults = Vec::new();
    for (name, value) in fields {
        match (name.as_str(), value) {
            (_, Value::Null) => {}
            ("priority", value) => match number(&value, Priority::new) {
                Ok(priority) => contact.priority = priority.get().into(),
                Err(why) => faults.push(why),
            },
            ("preferred_agent", Value::String(agent)) => match AgentId::new(&agent) {
                Ok(agent) => contact.preferred = Some(agent.as_str().to_owned()),
                Err(error) => faults.push(error.to_string()),
            },
            ("skills", Value::Object(levels)) => {
                add_skills(levels.into_iter(), &mut contact.requirements, &mut faults);
            }
            ("skills", Value::Array(names)) => {
                let names = names.iter().filter_map(Value::as_str);
                let levels = names.map(|name| (name.to_owned(), DEFAULT_SKILL_LEVEL.into()));
                add_skills(levels, &mut contact.requirements, &mut faults);
            }
            ("attributes", Value::Object(fields)) => {
                add_attributes(fields, &mut contact, numbers, &mut faults);
            }
            _ => {
                let name: String = name.chars().take(40).collect();
                faults.push(format!("{name:?} is an unknown field or has the wrong type"));
            }
        }
    }
    (contact, faults)
}

fn number<T>(value: &Value, parse: fn(u32) -> Result<T, Rejection>) -> Result<T, String> {
    let number = value.as_u64().and_then(|number| u32::try_from(number).ok());
    let number = number.ok_or("priorities and skill levels must be integers")?;
    parse(number).map_err(|error| error.to_string())
}

/// Adds the skills and levels from a CRM response to a contact's requirements, `needed`. If a skill
/// is already required, the higher level applies. Invalid entries are described in `faults`.
fn add_skills(
    levels: impl Iterator<Item = (String, Value)>,
    needed: &mut Vec<stored::Requirement>,
    faults: &mut Vec<String>,
) {
    for (name, level) in levels {
        let skill = SkillId::new(&name).map_err(|error| error.to_string());
        let (skill, level) = match (skill, number(&level, SkillLevel::new)) {
            (Ok(skill), Ok(level)) => (skill.as_str().to_owned(), u32::from(level.get())),
            (Err(why), _) | (_, Err(why)) => {
                faults.push(why);
                continue;
            }
        };
        let has_room = needed.len() < limits::REQUIREMENTS_MAX;
        match needed.iter_mut().find(|existing| existing.skill == skill) {
            Some(existing) => existing.level = existing.level.max(level),
            None if has_room => {
                needed.push(stored::Requirement { skill, level });
            }
            None => faults.push(format!("at most {} skills are allowed", limits::REQUIREMENTS_MAX)),
        }
    }
}

/// Adds the attributes from a CRM response to `contact`. The CRM's value replaces an existing one.
fn add_attributes(
    fields: Map<String, Value>,
    contact: &mut stored::Enqueue,
    numbers: &NumberPlan,
    faults: &mut Vec<String>,
) {
    let mut all = stored::Attributes::decode(&*contact.attributes).unwrap_or_default();
    for (name, value) in fields.into_iter().take(limits::ATTRIBUTES_MAX) {
        let value = match value {
            Value::String(text) => text,
            Value::Bool(_) | Value::Number(_) => value.to_string(),
            Value::Null => continue,
            Value::Array(_) | Value::Object(_) => {
                faults.push("attribute values must be strings".to_owned());
                continue;
            }
        };
        if TRUNK_ATTRIBUTES.contains(&name.as_str()) {
            faults.push(format!("attribute {name} is set by the trunk and cannot be overridden"));
            continue;
        }
        let value = match name == CALLBACK_ATTRIBUTE {
            true => numbers.callback_number(&value),
            false => Some(value),
        };
        let Some(value) = value else {
            faults.push(format!("attribute {name} is not a dialable number"));
            continue;
        };
        let mut with = all.clone();
        match with.items.iter_mut().find(|item| item.name == name) {
            Some(existing) => existing.value = value,
            None => with.items.push(stored::Attribute { name, value }),
        }
        match Attributes::new(&with.encode_to_vec()) {
            Ok(_) => all = with,
            Err(error) => faults.push(error.to_string()),
        }
    }
    contact.attributes = all.encode_to_vec().into();
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::json;

    use super::*;

    fn apply_default(answer: &[u8], contact: stored::Enqueue) -> (stored::Enqueue, Vec<String>) {
        super::apply_response(answer, contact, &NumberPlan::default())
    }

    fn contact() -> stored::Enqueue {
        let item = |(name, value): (&str, &str)| stored::Attribute {
            name: name.to_owned(),
            value: value.to_owned(),
        };
        let items = [("from", "+380441234567"), ("name", "ANN")].map(item).into();
        stored::Enqueue {
            requirements: vec![stored::Requirement { skill: "english".to_owned(), level: 5 }],
            attributes: stored::Attributes { items }.encode_to_vec().into(),
            ..stored::Enqueue::default()
        }
    }

    fn attributes(contact: &stored::Enqueue) -> BTreeMap<String, String> {
        crate::contact::decode_attributes(&contact.attributes)
    }

    #[test]
    fn response_sets_priority_skills_agent_and_attributes() {
        let odd = "</script>&{from}\r\n\0\"";
        let answer = json!({
            "priority": 7,
            "skills": { "english": 3, "mortgages": 8 },
            "preferred_agent": "anna",
            "attributes": { "name": odd, "customer": 4711, "vip": true, "note": null },
        });
        let (contact, faults) = apply_default(format!("\u{feff}{answer}").as_bytes(), contact());
        assert_eq!(faults, [""; 0]);
        assert_eq!((contact.priority, contact.preferred.as_deref()), (7, Some("anna")));
        let levels = contact.requirements.iter().map(|needed| (&*needed.skill, needed.level));
        assert_eq!(levels.collect::<Vec<_>>(), [("english", 5), ("mortgages", 8)]);
        let expected =
            [("customer", "4711"), ("from", "+380441234567"), ("name", odd), ("vip", "true")];
        let expected = expected.map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(attributes(&contact), BTreeMap::from(expected));
    }

    #[test]
    fn invalid_parts_are_skipped_and_reported() {
        for (answer, fault) in [
            (json!([]), "not a JSON object"),
            (json!({ "priority": 10 }), "priority is 10"),
            (json!({ "priority": "high" }), "must be integers"),
            (json!({ "preferred_agent": "Anna B." }), "agent"),
            (json!({ "preferred_agent": 7 }), "preferred_agent"),
            (json!({ "skills": { "english": 11 } }), "skill level is 11"),
            (json!({ "skills": ["a", "b", "c", "d", "e", "f", "g", "h"] }), "at most 8"),
            (json!({ "attributes": { "from": "112" } }), "from"),
            (json!({ "attributes": { "orders": [] } }), "must be strings"),
            (json!({ "attributes": { "callback": "by mail" } }), "callback"),
            (json!({ "attributes": { "note": "x".repeat(4_096) } }), "4,096 bytes"),
            (json!({ "attributes": { "": "x" } }), "attributes"),
            (json!({ "prioritty": 1 }), "prioritty"),
        ] {
            let (changed, faults) = apply_default(answer.to_string().as_bytes(), contact());
            assert_eq!(faults.len(), 1, "{answer}: {faults:?}");
            assert!(faults[0].contains(fault), "{answer}: {faults:?}");
            assert_eq!((changed.priority, &changed.preferred), (0, &None));
            assert_eq!(attributes(&changed), attributes(&contact()), "{answer}");
        }
        let half = json!({ "priority": 10, "preferred_agent": "anna" }).to_string();
        assert_eq!(apply_default(half.as_bytes(), contact()).0.preferred.as_deref(), Some("anna"));
        assert_eq!(apply_default(b"<html>", contact()).0, contact());
    }
}

//! Validates one edited entry by the rules of `centre.toml`, and finds the fields at fault.
//!
//! Neither serde nor the state machine names the field behind an error. The field is therefore
//! found by elimination: it is the one without which the error disappears. That field is then
//! reset, to find the next one.

use acd::config::Object as Whole;
use acd::features::backups::DESTINATION_ID;
use acd::time::LogTime;
use i18n::{format_rejection, localise_or_quote, reword_parser_error, tr};
use serde_json::{Value, json};

use super::edit::EntryError;
use super::object::{Object, ObjectKind};
use super::running::Entry;
use crate::{CentreFile, CentreFileError};

/// The most keys of a table that are tried, which bounds the work for an invalid entry.
const KEYS_TRIED_MAX: usize = 128;
/// The depth of the deepest field that is named, such as `weekly.mon`.
const DEPTH_MAX: usize = 2;
/// The most errors that are reported for one entry.
const ENTRY_ERRORS_MAX: usize = 10;

#[derive(PartialEq)]
enum Fault {
    /// A value has the wrong type or form.
    Syntax(String),
    /// The values are well-formed, but the object is invalid.
    Invalid(CentreFileError),
}

/// The context in which entries are validated.
pub(super) struct Validator<'a> {
    pub now: LogTime,
    /// The objects to which entries may refer.
    pub defined: &'a [Object],
}

impl Validator<'_> {
    /// Converts the entry for `object` to a complete object, or returns an error per invalid field.
    pub fn validate(&self, object: &Object, entry: &Entry) -> Result<Whole, Vec<EntryError>> {
        self.check(object, entry).map_err(|first| {
            let (mut errors, mut entry) = (vec![first], entry.clone());
            let mut checked = object.clone();
            while errors.len() < ENTRY_ERRORS_MAX
                && let Some(field) = errors.last().and_then(|last| last.field.as_deref())
                && self.reset_field(&mut checked, &mut entry, field).is_some()
                && let Err(next) = self.check(&checked, &entry)
                // An error in the whole object or in the field's table may be due to the reset.
                && let Some(other) = &next.field
                && !format!("{field}.").starts_with(&format!("{other}."))
            {
                errors.push(EntryError { object: object.clone(), ..next });
            }
            errors
        })
    }

    /// Gives a field its default or another valid value. Returns `None` if that could make other
    /// fields invalid.
    fn reset_field(&self, object: &mut Object, entry: &mut Entry, field: &str) -> Option<()> {
        let (name, key) = field.split_once('.').unwrap_or((field, ""));
        let valid = match name {
            "card_url" | "destination" | "lookup_url" | "roles" | "step" => return None,
            "chat" | "mailbox" | "phone" | "telegram" | "queue"
                if object.kind == ObjectKind::Channel =>
            {
                return None;
            }
            "id" => {
                object.id = "placeholder".into();
                object.id.as_str()
            }
            "name" => "Placeholder",
            "time_zone" => "UTC",
            "home_site" => self.defined.iter().find(|it| it.kind == ObjectKind::Site)?.id.as_str(),
            "capacity" | "names" | "queues" | "skills" | "special" | "weekly" => {
                return entry.get_mut(name)?.as_object_mut()?.remove(key).map(drop);
            }
            _ => return entry.remove(name).map(drop),
        };
        entry.insert(name.into(), valid.into());
        Some(())
    }

    /// Converts an entry, and stops at its first error.
    fn check(&self, object: &Object, entry: &Entry) -> Result<Whole, EntryError> {
        let required: &[&str] = match object.kind {
            ObjectKind::Agent => &["id", "name", "home_site"],
            ObjectKind::Backup => &["destination"],
            ObjectKind::Channel => &["id", "name", "queue"],
            ObjectKind::Principal => &["id", "roles"],
            _ => &["id", "name"],
        };
        let is_missing =
            |field: &&&str| entry.get(**field).is_none_or(|it| it.is_null() || it == "");
        if let Some(field) = required.iter().find(is_missing) {
            return Err(EntryError::new(object, Some(field), tr!("config-value-required")));
        }
        let is_same_id = match object.kind {
            ObjectKind::Backup => object.id == DESTINATION_ID,
            _ => entry["id"] == object.id,
        };
        if !is_same_id {
            return Err(EntryError::new(object, Some("id"), tr!("config-id-mismatch")));
        }
        let entry = Value::Object(entry.clone());
        self.convert(object.kind, &entry).map_err(|fault| {
            let field = self.find_field(object.kind, &entry, &fault);
            let message = match fault {
                Fault::Syntax(message) => localise_or_quote(&message).to_string(),
                Fault::Invalid(CentreFileError::Invalid { why, .. }) => format_rejection(&why),
                Fault::Invalid(CentreFileError::UnknownReference { id, .. }) => {
                    tr!("config-no-such-object", id)
                }
                Fault::Invalid(other) => other.to_string(),
            };
            EntryError::new(object, field.as_deref(), message)
        })
    }

    fn convert(&self, kind: ObjectKind, entry: &Value) -> Result<Whole, Fault> {
        let entries = if kind.is_single() { json!(entry) } else { json!([entry]) };
        let file: CentreFile = serde_json::from_value(json!({ kind.keyword(): entries }))
            .map_err(|error| Fault::Syntax(reword_parser_error(&error.to_string())))?;
        let objects = crate::plan::objects(&file, self.now, self.defined, &[]);
        // A queue with references is listed twice, and is complete the second time.
        Ok(objects.map_err(Fault::Invalid)?.pop().expect("the file has one entry"))
    }

    /// Returns the dotted name of the field that causes `fault`.
    fn find_field(&self, kind: ObjectKind, entry: &Value, fault: &Fault) -> Option<String> {
        let (mut path, mut table) = (Vec::<&str>::new(), entry);
        while let Some(fields) = table.as_object().filter(|_| path.len() < DEPTH_MAX) {
            let is_cause = |key: &str| {
                let mut reduced = entry.clone();
                let parent = path.iter().fold(&mut reduced, |table, key| &mut table[*key]);
                parent.as_object_mut().map(|parent| parent.remove(key));
                match (self.convert(kind, &reduced), fault) {
                    // A required field was removed, which hides the original fault.
                    (Err(Fault::Syntax(_)), Fault::Invalid(_)) => false,
                    (result, _) => result.err().as_ref() != Some(fault),
                }
            };
            let mut fields = fields.iter().take(KEYS_TRIED_MAX);
            let Some((key, value)) = fields.find(|(key, _)| is_cause(key)) else { break };
            path.push(key);
            table = value;
        }
        match fault {
            _ if !path.is_empty() => Some(path.join(".")),
            // The only field that cannot be removed.
            _ if kind == ObjectKind::Backup => Some("destination".into()),
            Fault::Invalid(CentreFileError::UnknownReference { kind: "queue", .. }) => {
                Some("queue".into())
            }
            // The only other reference that cannot be removed.
            Fault::Invalid(CentreFileError::UnknownReference { .. }) => Some("home_site".into()),
            _ => None,
        }
    }
}

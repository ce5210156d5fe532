//! The complete file entry of an object in a running centre, used to compare and display
//! configurations.

use acd::codec::put_from_stored;
use acd::config::{
    AgentConfig, CodeConfig, CodeList, Object, QueueConfig, SiteConfig, WholeAgent, WholeChoice,
    WholeQueue, WholeSite,
};
use acd::limits;
use acd::rejection::Rejection;
use i18n::tr;
use proto::stored::v1 as stored;
use serde::ser::{Error as _, Serialize, Serializer};
use stored::config_command as config;
use stored::config_command::put;
use toml::{Table, Value};

use crate::{
    AgentEntry, BreakEntry, CalendarEntry, DispositionEntry, Duration, LocalHours, OpeningHours,
    PrincipalEntry, QueueEntry, SettingsEntry, SiteEntry, SkillEntry, reconcile,
};

/// The TOML tables whose entries are independent, and so are compared and displayed as separate
/// fields. Any other table is a single value.
const FLATTENED_TABLES: [&str; 10] = [
    "capacity",
    "drills",
    "head_starts",
    "interruptible_by",
    "names",
    "queues",
    "skills",
    "special",
    "target",
    "weekly",
];

/// The tables of a channel, which are flattened too.
const CHANNEL_TABLES: [&str; 4] = ["chat", "mailbox", "phone", "telegram"];

/// The keys of a calendar's weekly hours.
pub(crate) const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// The fields of `centre.toml` that hold a duration, or a table of durations.
pub(super) const DURATION_FIELDS: [&str; 17] = [
    "after",
    "connect_timeout",
    "cool_down",
    "duration",
    "handle_max",
    "head_start",
    "head_starts",
    "longest_wait",
    "lookup_within",
    "offer_timeout",
    "overdue_after",
    "preferred_wait",
    "short_abandon",
    "spill_after",
    "wait_max",
    "within",
    "wrap_up",
];

/// A configuration object in its `centre.toml` form. In JSON, durations become milliseconds:
/// `wrap_up = "30s"` becomes `"wrap_up_ms": 30000`.
#[derive(Clone, Debug, PartialEq)]
pub struct ObjectEntry(Table);

impl ObjectEntry {
    /// Converts a configuration object to its `centre.toml` form. Returns `None` if it cannot be
    /// serialised.
    pub fn of(object: &Object) -> Option<Self> {
        // Every validated object can be serialised. Only the roles `node` and `agent` lack
        // keywords, and those are never assigned manually.
        Table::try_from(Entry::of(object)).ok().map(Self)
    }

    /// Like [`Self::of`], but with opening hours and reporting days as they were entered, not as the
    /// instants computed from them.
    pub(crate) fn entered(object: &Object) -> Self {
        let mut entry = Entry::of(object);
        match (&mut entry, object) {
            (Entry::Calendar(entry), Object::Calendar(calendar)) => {
                if let Some(Ok(hours)) = calendar.rules.as_ref().map(LocalHours::from_stored) {
                    entry.hours = OpeningHours::Local(hours);
                }
            }
            (Entry::Settings(entry), Object::Settings(settings)) => {
                entry.time_zone = settings.days.as_ref().and_then(|it| it.as_str().parse().ok());
                if entry.time_zone.is_some() {
                    entry.day_starts.clear();
                }
            }
            _ => {}
        }
        // Cannot fail for a validated object; see `Self::of`.
        Self(Table::try_from(entry).unwrap_or_default())
    }

    pub(crate) fn into_table(self) -> Table {
        self.0
    }

    /// Returns each field with its value as TOML, except the id and the lists of instants, which
    /// can have thousands of entries.
    pub fn fields(&self) -> Vec<(String, String)> {
        let mut fields = Vec::new();
        for (name, value) in &self.0 {
            match value {
                Value::Table(table) if FLATTENED_TABLES.contains(&&**name) => {
                    flatten(&mut fields, name, table);
                }
                // An agent also has a `phone`, but no `queue`.
                Value::Table(table)
                    if self.0.contains_key("queue") && CHANNEL_TABLES.contains(&&**name) =>
                {
                    flatten(&mut fields, name, table);
                }
                Value::Table(replies) if name == "canned_replies" => {
                    for (shortcut, text) in replies {
                        // A JSON string is valid TOML, and stays on one line.
                        let text = serde_json::Value::from(text.as_str()).to_string();
                        fields.push((format!("{name}.{shortcut}"), text));
                    }
                }
                Value::Array(steps) if name == "step" => {
                    for (step, at) in steps.iter().zip(1..) {
                        let Some(mut step) = step.as_table().cloned() else { continue };
                        // A queue's steps are numbered. A flow's steps have ids.
                        let Some(Value::String(id)) = step.remove("id") else {
                            flatten(&mut fields, &format!("step {at}"), &step);
                            continue;
                        };
                        if at == 1 {
                            fields.push(("first step".into(), Value::from(&*id).to_string()));
                        }
                        flatten(&mut fields, &format!("step {id}"), &step);
                    }
                }
                Value::Array(tables) if name == "item" || name == "phrase_list" => {
                    let mut order = Vec::new();
                    for mut table in tables.iter().filter_map(Value::as_table).cloned() {
                        let Some(Value::String(id)) = table.remove("id") else { continue };
                        flatten(&mut fields, &format!("{name} {id}"), &table);
                        order.push(id);
                    }
                    fields.push((name.clone(), Value::from(order).to_string()));
                }
                Value::Array(dates) if name == "holidays" => {
                    let dates = dates.iter().filter_map(Value::as_str);
                    fields.extend(dates.map(|date| (format!("{name}.{date}"), date.to_owned())));
                }
                _ if name == "id" || name == "open" || name == "day_starts" => {}
                value => fields.push((name.clone(), value.to_string())),
            }
        }
        fields
    }
}

/// Returns the object with all optional fields reset to their defaults.
pub(crate) fn with_defaults(object: &Object) -> Option<Object> {
    Some(match object {
        Object::Site(site) => {
            let SiteConfig { id, name, .. } = &site.config;
            WholeSite::from(SiteConfig::new(id.clone(), name.clone())).into()
        }
        Object::Queue(queue) => {
            let QueueConfig { id, name, .. } = &queue.config;
            WholeQueue::from(QueueConfig::new(id.clone(), name.clone())).into()
        }
        Object::Agent(agent) => {
            let AgentConfig { id, name, home_site, .. } = &agent.config;
            let config = AgentConfig::new(id.clone(), name.clone(), home_site.clone());
            WholeAgent::from(config).into()
        }
        Object::Choice(choice) => {
            let (names, queues) = (Vec::new(), Vec::new());
            let config =
                CodeConfig { names, key: None, is_work: false, queues, ..choice.config.clone() };
            WholeChoice::from(config).into()
        }
        _ => return None,
    })
}

/// Appends the entries of `table` under dotted names, recursing into `skills`, `menu` and `cases`.
fn flatten(fields: &mut Vec<(String, String)>, name: &str, table: &Table) {
    for (key, value) in table {
        let name = format!("{name}.{key}");
        match value {
            Value::Table(table) if ["skills", "menu", "cases"].contains(&&**key) => {
                flatten(fields, &name, table)
            }
            Value::Array(schedules) if name == "drills.schedule" => {
                for schedule in schedules.iter().filter_map(Value::as_table) {
                    let title = schedule.get("name").map(Value::to_string).unwrap_or_default();
                    flatten(fields, &format!("{name} {title}"), schedule);
                }
            }
            value => fields.push((name, value.to_string())),
        }
    }
}

/// A `centre.toml` entry for any kind of configuration object.
#[derive(serde::Serialize)]
#[serde(untagged)]
enum Entry {
    Site(SiteEntry),
    Skill(SkillEntry),
    Calendar(CalendarEntry),
    Queue(Box<QueueEntry>),
    Agent(AgentEntry),
    Break(BreakEntry),
    Disposition(DispositionEntry),
    Feature(Option<Table>),
    Principal(PrincipalEntry),
    Settings(Box<SettingsEntry>),
}

impl Entry {
    fn of(object: &Object) -> Self {
        match object {
            Object::Site(site) => Self::Site(SiteEntry::from_object(site)),
            Object::Skill(skill) => Self::Skill(SkillEntry::from_object(skill)),
            Object::Calendar(calendar) => Self::Calendar(CalendarEntry::from_object(calendar)),
            Object::Queue(queue) => Self::Queue(Box::new(QueueEntry::from_object(queue))),
            Object::Agent(agent) => Self::Agent(AgentEntry::from_object(agent)),
            Object::Choice(choice) => match choice.config.list {
                CodeList::Breaks => Self::Break(BreakEntry::from_object(choice)),
                CodeList::Dispositions => Self::Disposition(DispositionEntry::from_object(choice)),
            },
            Object::Principal(who) => Self::Principal(PrincipalEntry::from_object(who)),
            Object::Settings(settings) => {
                Self::Settings(Box::new(SettingsEntry::from_object(settings)))
            }
            _ => {
                let kind = reconcile::Object::of(object).kind.feature();
                Self::Feature(kind.and_then(|kind| (kind.to_entry)(object)))
            }
        }
    }
}

/// Returns a queue in its `centre.toml` form, without the settings that its status does not
/// include.
pub fn queue_file_form(
    config: stored::QueueConfig,
    options: Option<stored::QueueOptions>,
    treatment: Option<stored::CallTreatment>,
) -> Result<ObjectEntry, Rejection> {
    let config = Some(config);
    let queue = stored::WholeQueue { config, options, treatment, ..Default::default() };
    let mut written = entry_of_object(put::Object::Queue(queue))?;
    written.0.remove("callbacks");
    Ok(written)
}

/// Returns an agent in its `centre.toml` form, without phone and teams.
pub fn agent_file_form(
    config: stored::AgentConfig,
    options: Option<stored::AgentOptions>,
) -> Result<ObjectEntry, Rejection> {
    let config = Some(config);
    entry_of_object(put::Object::Agent(stored::WholeAgent {
        config,
        options,
        ..Default::default()
    }))
}

fn entry_of_object(object: put::Object) -> Result<ObjectEntry, Rejection> {
    let feature_level = limits::CLUSTER_VERSION_MAX;
    let put = put_from_stored(config::Put {
        rules: feature_level,
        expected: None,
        object: Some(object),
    })?;
    ObjectEntry::of(&put.object)
        .ok_or(Rejection::InvalidConfig { what: tr!("config-object-not-serialisable") })
}

impl Serialize for ObjectEntry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let json = to_json_with_millis(&Value::Table(self.0.clone())).map_err(S::Error::custom)?;
        json.serialize(serializer)
    }
}

/// Converts a value to JSON, with durations in milliseconds.
fn to_json_with_millis(value: &Value) -> Result<serde_json::Value, serde_json::Error> {
    Ok(match value {
        Value::Table(table) => {
            let mut fields = serde_json::Map::new();
            for (name, value) in table {
                if DURATION_FIELDS.contains(&&**name) {
                    fields.insert(format!("{name}_ms"), duration_to_millis(value)?);
                } else {
                    fields.insert(name.clone(), to_json_with_millis(value)?);
                }
            }
            fields.into()
        }
        Value::Array(list) => {
            list.iter().map(to_json_with_millis).collect::<Result<Vec<_>, _>>()?.into()
        }
        other => serde_json::to_value(other)?,
    })
}

/// Converts a duration, or a table of durations, to milliseconds. Keywords such as `strict` are
/// kept.
fn duration_to_millis(value: &Value) -> Result<serde_json::Value, serde_json::Error> {
    Ok(match value {
        Value::String(text) => match text.parse::<Duration>() {
            Ok(duration) => duration.0.0.into(),
            Err(_) => text.clone().into(),
        },
        Value::Table(table) => {
            let mut fields = serde_json::Map::new();
            for (name, value) in table {
                fields.insert(name.clone(), duration_to_millis(value)?);
            }
            fields.into()
        }
        other => serde_json::to_value(other)?,
    })
}

#[cfg(test)]
mod tests {
    use acd::config::{WholeCalendar, WholeSettings};
    use acd::time::LogTime;

    use super::*;
    use crate::CentreFile;

    const FILE: &str = include_str!("../../../docs/centre-file.md");

    fn objects() -> Vec<Object> {
        let toml = FILE.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next());
        let example = CentreFile::parse(toml.expect("an example")).expect("valid");
        example.to_objects(LogTime(1_801_476_000_000)).expect("checked")
    }

    fn queue(id: &str) -> ObjectEntry {
        let is = |object: &&Object| matches!(object, Object::Queue(queue) if queue.config.id.as_str() == id);
        ObjectEntry::of(objects().iter().rfind(is).expect("a queue"))
            .expect("the value can be written")
    }

    #[test]
    fn objects_round_trip_through_entries() {
        for object in objects() {
            let again: Object = match Entry::of(&object) {
                Entry::Site(entry) => entry.to_whole().expect("checked").into(),
                Entry::Skill(entry) => entry.to_whole().into(),
                Entry::Calendar(entry) => {
                    // The rules that extend the hours are reported separately.
                    let Object::Calendar(calendar) = &object else { panic!("{object:?}") };
                    let config = crate::compile(&entry, LogTime(0)).expect("checked");
                    WholeCalendar { config, ..(**calendar).clone() }.into()
                }
                Entry::Queue(entry) => entry.to_object().expect("checked").into(),
                Entry::Agent(entry) => entry.to_object().expect("checked").into(),
                Entry::Break(entry) => entry.to_whole().expect("checked").into(),
                Entry::Disposition(entry) => entry.to_whole().expect("checked").into(),
                Entry::Feature(entry) => {
                    let kind = reconcile::Object::of(&object).kind;
                    let file = serde_json::json!({ kind.keyword(): [entry] });
                    let file = serde_json::from_value(file).expect("well-formed");
                    (kind.feature().unwrap().to_objects)(&file).expect("checked").remove(0)
                }
                Entry::Principal(entry) => entry.to_object().expect("checked").into(),
                Entry::Settings(entry) => {
                    let Object::Settings(settings) = &object else { panic!("{object:?}") };
                    let days = settings.days.clone();
                    WholeSettings { days, ..entry.to_object(None).expect("checked") }.into()
                }
            };
            assert_eq!(again, object);
            assert!(ObjectEntry::of(&object).is_some());
        }
    }

    #[test]
    fn fields_are_named_as_in_the_file() {
        let fields = queue("billing").fields();
        let value = |name: &str| {
            let found = fields.iter().find(|(field, _)| field == name);
            found.map(|(_, value)| value.as_str())
        };
        assert_eq!(
            value("wrap_up"),
            Some("\"30s\""),
            "defaults omitted from the file are included"
        );
        assert_eq!(value("target.within"), Some("\"15s\""));
        assert_eq!(value("head_starts.9"), Some("\"strict\""));
        assert_eq!(value("step 1.skills.english"), Some("7"));
        assert_eq!(value("step 2.extra_queues"), Some("[\"general\"]"));
        assert_eq!(
            value("site_policy"),
            Some("{ local-first = { spill_after = \"30s\" } }"),
            "one value, not a table of fields"
        );
        assert_eq!(value("overflow"), Some("{ queue = \"general\" }"));
        assert_eq!(value("id"), None);
    }

    #[test]
    fn json_has_durations_in_milliseconds() {
        let json = serde_json::to_value(queue("billing")).expect("JSON");
        assert_eq!(json["wrap_up_ms"], 30_000);
        assert_eq!(json["target"]["within_ms"], 15_000);
        assert_eq!(json["head_starts_ms"]["2"], 90_000);
        assert_eq!(json["head_starts_ms"]["9"], "strict");
        assert_eq!(json["step"][1]["after_ms"], 20_000);
        assert_eq!(json["site_policy"]["local-first"]["spill_after_ms"], 30_000);
        assert_eq!(
            (&json["wrap_up"], &json["name"]),
            (&serde_json::Value::Null, &"Billing".into())
        );
    }
}

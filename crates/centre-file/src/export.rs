//! Writes a running configuration as a canonical `centre.toml`.
//!
//! The same configuration always gives the same text: objects are sorted by kind and id, `id` and
//! `name` precede the other keys in alphabetical order, and default values are omitted.

use acd::config::Object as Whole;
use toml::{Table, Value};

use crate::ObjectEntry;
use crate::object_entry::{WEEKDAYS, with_defaults};
use crate::reconcile::Object;

/// The tables that get a section of their own. All others are inline.
const SECTIONS: [&str; 6] =
    ["canned_replies", "drills", "rebalancing", "sign_in", "special", "weekly"];
/// The lists of tables that get a section per item.
const REPEATED_SECTIONS: [&str; 4] = ["item", "phrase_list", "schedule", "step"];
/// The length from which a list has one item per line, which keeps diffs in version control small.
const LINE_CHARS_MAX: usize = 80;

/// Returns a file that describes `objects`. Applying it to the same centre changes nothing.
pub fn export<'a>(objects: impl IntoIterator<Item = &'a Whole>) -> String {
    let mut objects: Vec<_> = objects.into_iter().map(|it| (Object::of(it), it)).collect();
    objects.sort_by(|a, b| a.0.cmp(&b.0));
    let mut text = String::new();
    for (Object { kind, .. }, object) in objects {
        write_section(&mut text, kind.keyword(), !kind.is_single(), &minimal_entry(object));
    }
    text.trim_start().to_owned()
}

/// Returns an object's entry as a person would write it, without default values.
pub(crate) fn minimal_entry(object: &Whole) -> Table {
    let mut entry = ObjectEntry::entered(object).into_table();
    let defaults = with_defaults(object).map(|it| ObjectEntry::entered(&it).into_table());
    for (key, default) in defaults.unwrap_or_default() {
        match (key.as_str(), entry.get_mut(&key), &default) {
            ("id" | "name" | "home_site", ..) | (_, None, _) => {}
            (_, Some(value), _) if *value == default => drop(entry.remove(&key)),
            ("capacity" | "interruptible_by", Some(Value::Table(media)), Value::Table(usual)) => {
                media.retain(|medium, value| usual.get(medium) != Some(&*value));
            }
            _ => {}
        }
    }
    match object {
        // An omitted `island` would enable island mode in a centre without queues.
        Whole::Site(site) if site.options.island.is_none() => {
            entry.insert("island".into(), "never".into());
        }
        Whole::Agent(agent) if entry.contains_key("phone") => {
            let local = agent.phone.as_ref().filter(|phone| phone.site == agent.config.home_site);
            entry.extend(local.map(|phone| ("phone".to_owned(), Value::from(phone.name.as_str()))));
        }
        _ => {}
    }
    entry
}

fn write_section(text: &mut String, path: &str, is_repeated: bool, table: &Table) {
    *text += &if is_repeated { format!("\n[[{path}]]\n") } else { format!("\n[{path}]\n") };
    let leading = || ["id", "name"].into_iter().chain(WEEKDAYS);
    let mut fields: Vec<_> = table.iter().collect();
    fields
        .sort_by_key(|(key, _)| (leading().position(|it| it == *key).unwrap_or(usize::MAX), *key));
    let mut sections = Vec::new();
    for (key, value) in fields {
        match value {
            Value::Table(table) if SECTIONS.contains(&key.as_str()) => {
                sections.push((key, false, table));
            }
            Value::Array(items) if REPEATED_SECTIONS.contains(&key.as_str()) => {
                sections.extend(items.iter().filter_map(Value::as_table).map(|it| (key, true, it)));
            }
            Value::Array(items) if value.to_string().chars().count() > LINE_CHARS_MAX => {
                let lines: Vec<_> = items.iter().map(|item| format!("  {item},\n")).collect();
                *text += &format!("{key} = [\n{}]\n", lines.concat());
            }
            // A canned reply's shortcut can have letters that a bare key cannot.
            value if !key.is_ascii() => *text += &format!("\"{key}\" = {value}\n"),
            value => *text += &format!("{key} = {value}\n"),
        }
    }
    for (key, is_repeated, table) in sections {
        write_section(text, &format!("{path}.{key}"), is_repeated, table);
    }
}

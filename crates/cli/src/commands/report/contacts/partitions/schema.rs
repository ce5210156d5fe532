//! The columns of a partition. They are the same for all days, and late amendments are applied.

use acd::features::ivr::PATH_ATTRIBUTE;
use client::record::Amendment;
use serde_json::{Map, Value};

use super::super::RecordRow;
use crate::output::ColumnType::{Count, Duration, Text, Time};
use crate::output::{Cell, ColumnType, Heading};

/// A column's name, type and value.
type Column = (&'static str, ColumnType, fn(&RecordRow) -> Cell);

/// Readers may select columns by position, so new ones go last.
const COLUMNS: &[Column] = &[
    ("contact", Text, |row| Cell::Id(row.contact.clone())),
    ("arrived", Time, |row| Cell::Time(row.record.contact.arrived_ms)),
    ("answered", Time, |row| row.record.contact.answered_ms.map_or(Cell::Empty, Cell::Time)),
    ("closed", Time, |row| Cell::Time(row.record.contact.closed_ms)),
    ("channel", Text, |row| Cell::Text(row.record.contact.channel.0.clone())),
    ("queue", Text, |row| Cell::Text(row.record.contact.queue.clone())),
    ("site", Text, |row| Cell::Text(row.record.contact.site.clone())),
    ("agent", Text, |row| Cell::text(row.record.contact.agent.as_deref())),
    ("agent_site", Text, |row| Cell::text(row.record.contact.agent_site.as_deref())),
    ("customer", Text, |row| Cell::text(row.customer.as_deref())),
    ("number", Text, |row| Cell::text(row.number.as_deref())),
    ("outcome", Text, |row| Cell::Text(row.record.contact.outcome.0.clone())),
    ("waited_s", Duration, |row| Cell::Duration(row.waited_ms())),
    ("talk_s", Duration, |row| Cell::Duration(row.record.contact.talk_ms)),
    ("hold_s", Duration, |row| Cell::Duration(row.record.contact.hold_ms)),
    ("wrap_up_s", Duration, |row| Cell::Duration(row.record.contact.wrap_up_ms)),
    ("transfers", Count, |row| Cell::Count(row.record.contact.transfers.into())),
    ("transferred_to", Text, |row| Cell::text(amended(row, |it| it.passed_out.as_deref()))),
    ("disposition", Text, |row| {
        let later = amended(row, |it| it.disposition.as_deref());
        Cell::text(later.or(row.record.contact.disposition.as_deref()))
    }),
    ("resolved", Text, |row| {
        Cell::yes_or_no(amended(row, |it| it.resolved).or(row.record.contact.resolved))
    }),
    ("csat", Count, |row| Cell::count(row.csat())),
    ("nps", Count, |row| Cell::count(row.nps())),
    ("notes", Text, |row| Cell::text(row.notes())),
    ("recording", Text, |row| {
        let later = amended(row, |it| it.recording.as_deref());
        Cell::text(later.or(row.record.contact.recording.as_deref()))
    }),
    ("ivr_choices", Text, |row| Cell::text(row.ivr_choices())),
    ("attributes", Text, |row| Cell::Text(attributes_json(row))),
    ("script", Text, |row| Cell::text(row.record.contact.script.as_ref().map(|it| it.id.as_str()))),
    ("script_answers", Text, |row| {
        let script = row.record.contact.script.as_ref();
        Cell::text(script.map(|it| Value::from_iter(it.answers.clone()).to_string()))
    }),
];

pub(super) fn headings() -> Vec<Heading> {
    COLUMNS.iter().map(|(name, kind, _)| Heading::new(*name, *kind)).collect()
}

pub(super) fn cells(row: &RecordRow) -> Vec<Cell> {
    COLUMNS.iter().map(|(_, _, cell)| cell(row)).collect()
}

/// Returns `field` of the latest amendment that sets it.
fn amended<'a, T>(row: &'a RecordRow, field: impl FnMut(&'a Amendment) -> Option<T>) -> Option<T> {
    row.amendments.iter().rev().find_map(field)
}

/// Encodes the attributes as a JSON object. The values of a repeated name form an array.
fn attributes_json(row: &RecordRow) -> String {
    let is_path = |name: &str| name == PATH_ATTRIBUTE && row.ivr_choices().is_some();
    let mut object = Map::new();
    for attribute in row.record.attributes.iter().filter(|it| !is_path(&it.name)) {
        let value = Value::from(attribute.value.as_str());
        match object.entry(attribute.name.as_str()).or_insert(Value::Null) {
            Value::Array(values) => values.push(value),
            first @ Value::String(_) => *first = Value::Array(vec![first.take(), value]),
            unset => *unset = value,
        }
    }
    Value::Object(object).to_string()
}

#[cfg(test)]
mod tests {
    use prost::Message;
    use proto::api::v1 as api;
    use proto::stored::v1 as stored;
    use serde_json::json;
    use stored::amendment::{Disposition, What};

    use super::*;

    fn cell(record: stored::ContactRecord, amendments: &[What], name: &str) -> Cell {
        let amendment =
            |what: &What| stored::Amendment { contact: String::new(), what: Some(what.clone()) };
        let amendments = amendments.iter().map(amendment).collect();
        let row = RecordRow::of(api::RecordedContact { record: Some(record), amendments });
        let at = headings().iter().position(|heading| heading.name == name).expect(name);
        cells(&row.expect("a record")).swap_remove(at)
    }

    #[test]
    fn late_amendments_replace_recorded_values() {
        let record = stored::ContactRecord {
            disposition: Some("sale".into()),
            resolved: Some(true),
            recording: Some("kyiv:1".into()),
            ..Default::default()
        };
        let amendments = [
            What::Disposition(Disposition { disposition: "refund".into(), resolved: Some(true) }),
            What::Resolved(false),
            What::Recording("kyiv:2".into()),
        ];
        for (name, recorded, latest) in [
            ("disposition", "sale", "refund"),
            ("resolved", "yes", "no"),
            ("recording", "kyiv:1", "kyiv:2"),
        ] {
            assert_eq!(cell(record.clone(), &[], name), Cell::Text(recorded.into()));
            assert_eq!(cell(record.clone(), &amendments, name), Cell::Text(latest.into()));
        }
    }

    #[test]
    fn attributes_are_json_and_keep_repeated_names() {
        let items = [("name", "\"Олена\"; a=b"), ("tag", "1"), ("tag", "2"), ("tag", "3")];
        let items =
            items.map(|(name, value)| stored::Attribute { name: name.into(), value: value.into() });
        let attributes = stored::Attributes { items: items.into() }.encode_to_vec().into();
        let record = stored::ContactRecord { attributes, ..Default::default() };
        let expected = json!({"name": "\"Олена\"; a=b", "tag": ["1", "2", "3"]});
        assert_eq!(cell(record, &[], "attributes"), Cell::Text(expected.to_string()));
    }

    #[test]
    fn manual_lists_every_column_in_order() {
        let manual = include_str!("../../../../../../../docs/integrate/analytics.md");
        let (_, mut rest) = manual.split_once("## Schema").expect("a section");
        for (name, ..) in COLUMNS {
            (_, rest) = rest.split_once(&format!("`{name}`")).expect(name);
        }
    }
}

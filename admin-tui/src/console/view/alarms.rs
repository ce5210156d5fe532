//! The alarm list, with guidance for the selected alarm below it.

mod details;

use std::borrow::Cow;
use std::cmp::Reverse;

use language::{received, tr};
use proto::stored::v1 as stored;
use unicode_width::UnicodeWidthStr;

use super::queues;
use super::shape::{Key, MORE, Shape, lasting};
use crate::cli::{UNSERVED_PREFIX, holder, unserved_message};
use crate::console::board::Board;
use crate::console::list::{Column, Listing, Place, cell, number, styled_cell, text, wide};
use crate::console::model::Model;
use crate::console::theme::Tone;
use crate::output::duration;

pub(super) use details::{draw, list_area};

const fn columns(more: u16) -> [Column; 5] {
    [
        text("ALARM", 24, 3),
        text("", 7 + more * 3, 0),
        wide("DETAIL", 40, 0),
        number("SINCE", 7 + more, 1),
        text("ACKED BY", 18 + more * 2, 2),
    ]
}

const SHAPE: Shape<stored::Alarm> = Shape {
    columns: [&columns(0), &columns(MORE)],
    nothing: "no active alarms",
    id: |alarm| alarm.id.clone(),
    words: |alarm| {
        let who = alarm.acknowledged_by.as_deref().unwrap_or_default();
        let note = alarm.note.as_deref().unwrap_or_default();
        format!("{} {} {} {who} {note}", alarm.id, alarm.text, received(&alarm.text))
    },
    orders: &[1, 2, 3, 4],
    key: |alarm, column| match column {
        0 => Key::Text(alarm.id.clone()),
        1 => Key::Number(u64::from(!alarm.critical)),
        3 => Key::Number(alarm.since_ms),
        4 => Key::Text(alarm.acknowledged_by.clone().unwrap_or_default()),
        _ => Key::Text(alarm.text.clone()),
    },
};

/// Returns all alarms: critical first, then newest first, with shelved alarms last.
pub(super) fn worst_first(board: &Board) -> Vec<&stored::Alarm> {
    let mut alarms: Vec<_> = board.alarms.iter().collect();
    alarms.sort_by_key(|alarm| {
        (alarm.shelved_until_ms.is_some(), !alarm.critical, Reverse(alarm.since_ms))
    });
    alarms
}

/// Returns an alarm's text, shortened to `width` cells if possible.
pub(super) fn words<'a>(board: &Board, alarm: &'a stored::Alarm, width: u16) -> Cow<'a, str> {
    let with_number = behind(board, alarm, width).or_else(|| unserved(board, alarm, width));
    with_number.map_or_else(|| received(&alarm.text), Cow::Owned)
}

/// Like `words`, but adds the age of a site loss if it fits. For views without an age column.
pub(super) fn text_with_age<'a>(
    model: &Model,
    board: &Board,
    alarm: &'a stored::Alarm,
    width: u16,
) -> Cow<'a, str> {
    let lost = lost(model, board, alarm).filter(|text| text.width() <= usize::from(width));
    lost.map_or_else(|| words(board, alarm, width), Cow::Owned)
}

/// Returns the text of a site-loss alarm with its age and the number of unreachable agents.
///
/// The stored text omits both so that it stays constant while raised. Returns `None` for other
/// alarms and for planned shutdowns.
fn lost(model: &Model, board: &Board, alarm: &stored::Alarm) -> Option<String> {
    let site = alarm.id.strip_prefix("site-lost:").filter(|_| alarm.critical)?;
    let time = lasting(model, board.now_ms(model.now).saturating_sub(alarm.since_ms));
    let row = board.sites.iter().find(|row| row.id == site);
    // Agents who have logged in at another site are counted there.
    Some(match row.map_or(0, |row| row.agents_by_state.unreachable) {
        0 => tr!("console-alarm-site-lost", site, time),
        count => tr!("console-alarm-site-lost-agents", count, site, time),
    })
}

/// Returns the text of a service level alarm with the current level.
///
/// The stored text has only the target so that it stays constant while raised. Returns `None` for
/// other alarms or if the queue has no data.
fn behind(board: &Board, alarm: &stored::Alarm, width: u16) -> Option<String> {
    let queue = alarm.id.strip_prefix("queue-behind:")?;
    let row = board.queues.iter().find(|row| row.id == queue)?;
    let target = row.target.percent;
    let level = queues::judged(row).per_mille()? / 10;
    let within = duration(row.target.within_ms);
    let words = tr!("console-alarm-service-level", queue, level, within, target);
    Some(match words.width() <= usize::from(width) {
        true => words,
        false => {
            tr!("console-alarm-service-level-short", queue, level, within, target)
        }
    })
}

/// Returns the text of an unserved-queue alarm with the number of waiting contacts.
///
/// Returns `None` for other alarms or if the queue has just become served.
fn unserved(board: &Board, alarm: &stored::Alarm, width: u16) -> Option<String> {
    let queue = alarm.id.strip_prefix(UNSERVED_PREFIX)?;
    let row = board.queues.iter().find(|row| row.id == queue)?;
    let count = Some(row.unserved).filter(|count| *count > 0)?;
    let words = unserved_message(queue, count);
    Some(match words.width() <= usize::from(width) {
        true => words,
        false => tr!("console-alarm-unserved", queue, count),
    })
}

/// Returns who acknowledged an alarm, how long ago, and their handover note, formatted for
/// concatenation. Missing parts are empty.
pub(super) fn acknowledgement_parts(
    model: &Model,
    board: &Board,
    alarm: &stored::Alarm,
) -> [String; 3] {
    let who = alarm.acknowledged_by.as_ref().map(|by| format!(" · {by}"));
    let since = alarm.acknowledged_since_ms.map(|since| {
        let time = lasting(model, board.now_ms(model.now).saturating_sub(since));
        tr!("alarm-acknowledged-by", who = "", time)
    });
    let note = alarm.note.as_ref().map(|note| format!(": {note}"));
    [who, since, note].map(Option::unwrap_or_default)
}

pub(super) fn listing<'a>(model: &'a Model, board: &'a Board, place: &Place) -> Listing<'a> {
    let now_ms = board.now_ms(model.now).saturating_add(board.freshness.frozen_ms());
    let look = model.look;
    // Approximate width of the column.
    let width = model.size.0 / 2;
    let mut listing = SHAPE.list(worst_first(board), place, move |alarm| {
        let tone = match (alarm.shelved_until_ms, alarm.critical) {
            (Some(_), _) => Tone::Dim,
            (None, true) => Tone::Critical,
            (None, false) => Tone::Warning,
        };
        let symbol = look.symbol(tone);
        let state = match tone {
            Tone::Dim => tr!("console-severity-shelved", symbol),
            Tone::Critical => tr!("console-severity-critical", symbol),
            _ => tr!("console-severity-warning", symbol),
        };
        let known = match (alarm.shelved_until_ms, &alarm.acknowledged_by) {
            (Some(until), _) => {
                tr!("console-alarm-shelved-for", left = duration(until.saturating_sub(now_ms)))
            }
            (None, Some(by)) => holder(by, alarm.acknowledged_since_ms, now_ms),
            (None, None) => tr!("console-alarm-no-owner").into(),
        };
        vec![
            cell(&alarm.id),
            styled_cell(state, tone),
            cell(words(board, alarm, width)),
            cell(duration(now_ms.saturating_sub(alarm.since_ms))),
            cell(known),
        ]
    });
    if board.alarms.is_empty() && model.is_state_unknown(board) {
        listing.nothing = "alarm status is unknown";
    }
    listing
}

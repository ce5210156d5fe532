//! The list of alarms, with what to do about the selected one below it.

mod details;

use std::borrow::Cow;
use std::cmp::Reverse;

use language::{in_context, received, tr};
use proto::stored::v1 as stored;
use unicode_width::UnicodeWidthStr;

use super::queues;
use super::shape::{Key, MORE, Shape, lasting};
use crate::cli::{UNSERVED, holder, unserved_words};
use crate::console::board::Board;
use crate::console::list::{Column, Listing, Place, cell, number, text, toned, wide};
use crate::console::model::Model;
use crate::console::theme::Tone;
use crate::output::duration;

pub(super) use details::{draw, list_area};

const fn columns(more: u16) -> [Column; 5] {
    [
        text("ALARM", 24, 3),
        text("", 7 + more * 3, 0),
        wide("WHAT", 40, 0),
        number("SINCE", 7 + more, 1),
        text("KNOWN TO", 18 + more * 2, 2),
    ]
}

const SHAPE: Shape<stored::Alarm> = Shape {
    columns: [&columns(0), &columns(MORE)],
    nothing: "nothing is wrong",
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

/// All alarms: critical ones first, then the latest first. Shelved ones are last.
pub(super) fn worst_first(board: &Board) -> Vec<&stored::Alarm> {
    let mut alarms: Vec<_> = board.alarms.iter().collect();
    alarms.sort_by_key(|alarm| {
        (alarm.shelved_until_ms.is_some(), !alarm.critical, Reverse(alarm.since_ms))
    });
    alarms
}

/// The text of an alarm, if possible in at most `width` cells.
pub(super) fn words<'a>(board: &Board, alarm: &'a stored::Alarm, width: u16) -> Cow<'a, str> {
    let with_number = behind(board, alarm, width).or_else(|| unserved(board, alarm, width));
    with_number.map_or_else(|| received(&alarm.text), Cow::Owned)
}

/// The same where no column says since when it stands: that of a lost city says it, if there is room.
pub(super) fn words_with_time<'a>(
    model: &Model,
    board: &Board,
    alarm: &'a stored::Alarm,
    width: u16,
) -> Cow<'a, str> {
    let lost = lost(model, board, alarm).filter(|text| text.width() <= usize::from(width));
    lost.map_or_else(|| words(board, alarm, width), Cow::Owned)
}

/// The loss of a city with its time and the agents whom it cut off, which the alarm's own text lacks, so that it stays the
/// same while it stands. None: another alarm, or a city that was switched off as planned.
fn lost(model: &Model, board: &Board, alarm: &stored::Alarm) -> Option<String> {
    let site = alarm.id.strip_prefix("site-lost:").filter(|_| alarm.critical)?;
    let time = lasting(model, board.now_ms(model.now).saturating_sub(alarm.since_ms));
    let row = board.sites.iter().find(|row| row.id == site);
    // Those who have logged in elsewhere count there.
    Some(match row.map_or(0, |row| row.agents_by_state.unreachable) {
        0 => tr!("{site} was lost {time} ago: nobody is offered anything there", site, time),
        count => tr!(
            "{site} was lost {time} ago: {count} agent there is unreachable"
                | "{site} was lost {time} ago: {count} agents there are unreachable",
            count,
            site,
            time
        ),
    })
}

/// What a queue that misses its target reaches now. The alarm itself has the target only, so that it stays the same
/// while it stands. None: another alarm, or nothing is known of the queue.
fn behind(board: &Board, alarm: &stored::Alarm, width: u16) -> Option<String> {
    let queue = alarm.id.strip_prefix("queue-behind:")?;
    let row = board.queues.iter().find(|row| row.id == queue)?;
    let target = row.target.percent;
    let level = queues::judged(row).per_mille()? / 10;
    let within = duration(row.target.within_ms);
    let words = tr!(
        "{queue}: {level} % answered within {within}, target {target} %",
        queue,
        level,
        within,
        target
    );
    Some(match words.width() <= usize::from(width) {
        true => words,
        false => {
            tr!("{queue}: {level} % in {within}, target {target} %", queue, level, within, target)
        }
    })
}

/// How many wait in a queue that nobody serves, which the alarm itself does not say. None: another alarm, or somebody has
/// just come.
fn unserved(board: &Board, alarm: &stored::Alarm, width: u16) -> Option<String> {
    let queue = alarm.id.strip_prefix(UNSERVED)?;
    let row = board.queues.iter().find(|row| row.id == queue)?;
    let count = Some(row.unserved).filter(|count| *count > 0)?;
    let words = unserved_words(queue, count);
    Some(match words.width() <= usize::from(width) {
        true => words,
        false => tr!("{queue}: {count} waiting, and nobody is there", queue, count),
    })
}

/// Who has an alarm, for how long, and their note for the next shift, each to stand behind the one before. Empty: nobody has
/// it, or nobody knows.
pub(super) fn known_to(model: &Model, board: &Board, alarm: &stored::Alarm) -> [String; 3] {
    let who = alarm.acknowledged_by.as_ref().map(|by| format!(" · {by}"));
    let since = alarm.acknowledged_since_ms.map(|since| {
        let time = lasting(model, board.now_ms(model.now).saturating_sub(since));
        tr!("{who}, for {time}", who = "", time)
    });
    let note = alarm.note.as_ref().map(|note| format!(": {note}"));
    [who, since, note].map(Option::unwrap_or_default)
}

pub(super) fn listing<'a>(model: &'a Model, board: &'a Board, place: &Place) -> Listing<'a> {
    let now_ms = board.now_ms(model.now).saturating_add(board.freshness.frozen_ms());
    let look = model.look;
    // About the column's part of the screen.
    let width = model.size.0 / 2;
    let mut listing = SHAPE.list(worst_first(board), place, move |alarm| {
        let tone = match (alarm.shelved_until_ms, alarm.critical) {
            (Some(_), _) => Tone::Dim,
            (None, true) => Tone::Critical,
            (None, false) => Tone::Warning,
        };
        let symbol = look.symbol(tone);
        let state = match tone {
            Tone::Dim => tr!("{symbol} shelved", symbol),
            Tone::Critical => tr!("{symbol} act", symbol),
            _ => tr!("{symbol} look", symbol),
        };
        let known = match (alarm.shelved_until_ms, &alarm.acknowledged_by) {
            (Some(until), _) => {
                tr!("shelved for {left}", left = duration(until.saturating_sub(now_ms)))
            }
            (None, Some(by)) => holder(by, alarm.acknowledged_since_ms, now_ms),
            (None, None) => in_context("known to: nobody").into(),
        };
        vec![
            cell(&alarm.id),
            toned(state, tone),
            cell(words(board, alarm, width)),
            cell(duration(now_ms.saturating_sub(alarm.since_ms))),
            cell(known),
        ]
    });
    if board.alarms.is_empty() && model.lacks_news(board) {
        listing.nothing = "what is wrong now is not known";
    }
    listing
}

//! Tests for the console core: rendered screens and the effects of keys.

mod alarms;
mod cost;
mod demo;
mod failover;
mod frames;
mod islands;
mod keys;
mod marks;
mod mouse;
mod operations;
mod operator_tasks;
mod outcomes;
mod plans;
mod sample;
mod screens;
mod search;
mod timeline;
mod wall_display;
mod wallboard;

use std::time::Duration;

use i18n::Language;
use proto::api::v1 as api;
use proto::api::v1::follow_request::Rows;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::key::KeyPress;
use crate::components::theme::{Appearance, Theme};
use crate::data::views::View;
use crate::state::message::{Effect, Message};
use crate::state::model::Model;
use crate::update::update;
use crate::view;

#[test]
fn missing_locale_is_treated_as_utf8() {
    for (locale, takes_it) in [
        (None, true),
        (Some("uk_UA.UTF-8"), true),
        (Some("C.utf8"), true),
        (Some("C"), false),
        (Some("uk_UA.KOI8-U"), false),
    ] {
        assert_eq!(crate::session::args::is_utf8(locale.map(Into::into)), takes_it, "{locale:?}");
    }
}

/// Returns the snapshot name suffix, language, appearance and size of each tested terminal.
/// Languages other than English require Unicode.
fn terminals() -> impl Iterator<Item = (String, Language, Appearance, (u16, u16))> {
    const APPEARANCES: [(&str, Language, bool); 4] = [
        ("unicode", Language::English, true),
        ("ascii", Language::English, false),
        ("uk", Language::Ukrainian, true),
        ("ru", Language::Russian, true),
    ];
    let sizes = [(40, 10), (80, 24), (130, 40), (200, 50)].into_iter();
    sizes.flat_map(|size| {
        APPEARANCES.map(|(name, language, unicode)| {
            let theme = if unicode { Theme::Default } else { Theme::Mono };
            let (width, height) = size;
            (format!("{width}x{height}-{name}"), language, Appearance { theme, unicode }, size)
        })
    })
}

/// A console session driven by a simulated operator.
pub(super) struct Session {
    pub model: Model,
    pub now: Duration,
    /// Effects emitted since the test last cleared them.
    pub effects: Vec<Effect>,
    /// Number of keys pressed.
    pub keys: usize,
}

impl Session {
    pub fn new(appearance: Appearance, size: (u16, u16)) -> Self {
        let model = Model::new(appearance, size, View::Wallboard);
        Self { model, now: Duration::ZERO, effects: Vec::new(), keys: 0 }
    }

    /// Creates a 120x30 session showing the sample data.
    pub fn with_sample() -> Self {
        let mut session = Self::new(Appearance { theme: Theme::Default, unicode: true }, (120, 30));
        session.deliver_snapshot(sample::snapshot());
        session
    }

    pub fn deliver(&mut self, message: Message) {
        self.effects.extend(update(&mut self.model, self.now, message));
    }

    /// Wraps `response` in a message that replies to the latest row subscription. Unless `response`
    /// says otherwise, it holds all rows.
    pub fn snapshot_message(&self, response: api::FollowResponse) -> Message {
        let api::FollowRequest { rows, tag, .. } = &self.model.last_subscription;
        let rows = match rows {
            Some(Rows::Contacts(_)) => response.contacts.len(),
            _ => response.agents.len(),
        };
        let total = if response.total == 0 { rows as u64 } else { response.total };
        let response = Box::new(api::FollowResponse { tag: *tag, total, ..response });
        Message::Snapshot { response, received_at: self.now }
    }

    pub fn deliver_snapshot(&mut self, answer: api::FollowResponse) {
        let message = self.snapshot_message(answer);
        self.deliver(message);
    }

    /// Presses keys: characters, and named keys in `<…>`.
    pub fn press(&mut self, keys: &str) {
        let mut rest = keys;
        while let Some(c) = rest.chars().next() {
            let named = rest.strip_prefix('<').and_then(|rest| rest.split_once('>'));
            let key = match named {
                Some((name, after)) => {
                    rest = after;
                    match name {
                        "enter" => KeyPress::Enter,
                        "esc" => KeyPress::Esc,
                        "tab" => KeyPress::Tab,
                        "up" => KeyPress::Up,
                        "down" => KeyPress::Down,
                        other => panic!("unknown key {other}"),
                    }
                }
                None => {
                    rest = &rest[c.len_utf8()..];
                    KeyPress::Char(c)
                }
            };
            self.keys += 1;
            self.deliver(Message::Key(key));
        }
    }

    pub fn wait(&mut self, duration: Duration) {
        self.now += duration;
        self.deliver(Message::Tick);
    }

    pub fn buffer(&self) -> Buffer {
        let (width, height) = self.model.size;
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        view::draw(&mut Canvas::new(&mut buffer, self.model.appearance), &self.model);
        buffer
    }

    /// Returns the screen contents as text, one line per row.
    pub fn text(&self) -> String {
        let buffer = self.buffer();
        let width = usize::from(buffer.area.width);
        let mut text = String::new();
        for row in buffer.content().chunks(width) {
            let mut line = String::new();
            // A wide character hides the cell after it.
            let mut hidden = 0;
            for cell in row {
                if hidden > 0 {
                    hidden -= 1;
                    continue;
                }
                line.push_str(cell.symbol());
                hidden = unicode_width::UnicodeWidthStr::width(cell.symbol()).saturating_sub(1);
            }
            text.push_str(line.trim_end());
            text.push('\n');
        }
        text
    }

    /// Returns whether the screen contains `needle`.
    pub fn shows(&self, needle: &str) -> bool {
        self.text().contains(needle)
    }
}

//! Tests for the console core: rendered screens and the effects of keys.

mod alarms;
mod cost;
mod demo;
mod details;
mod failover;
mod frame;
mod frames;
mod incidents;
mod islands;
mod keys;
mod marks;
mod mouse;
mod no_quorum;
mod operations;
mod operator_tasks;
mod outcomes;
mod overview;
mod plans;
mod rebalancing;
mod resilience;
mod sample;
mod screens;
mod search;
mod services;
mod timeline;
mod topology;
mod wall_display;

use std::time::Duration;

use i18n::Language;
use proto::api::v1 as api;
use proto::api::v1::follow_request::Rows;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use crate::components::canvas::Canvas;
use crate::components::key::KeyPress;
use crate::components::rich_text::cells;
use crate::components::theme::{Appearance, Theme};
use crate::data::views::View;
use crate::state::message::{Effect, Message, MouseAction};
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

#[test]
fn only_known_basic_terminals_get_16_colours() {
    for (name, is_basic) in
        [("linux", true), ("vt220", true), ("xterm-256color", false), ("", false)]
    {
        assert_eq!(crate::session::args::is_basic_terminal(name), is_basic, "{name}");
    }
}

/// The sizes that the design is made for.
const SIZES: [(u16, u16); 3] = [(80, 24), (120, 36), (200, 50)];

/// Returns the snapshot name suffix, language, appearance and size of each tested terminal: English
/// at every size, and the other variants at one size each. ASCII goes without colour.
fn terminals() -> impl Iterator<Item = (String, Language, Appearance, (u16, u16))> {
    let english =
        [(40, 10)].into_iter().chain(SIZES).map(|size| ("unicode", Language::English, size));
    let others = [
        ("ascii", Language::English, (120, 36)),
        ("uk", Language::Ukrainian, (120, 36)),
        ("ru", Language::Russian, (80, 24)),
    ];
    english.chain(others).map(|(name, language, size)| {
        let unicode = name != "ascii";
        let theme = if unicode { Theme::Default } else { Theme::Mono };
        (format!("{}x{}-{name}", size.0, size.1), language, Appearance::new(theme, unicode), size)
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
        let model = Model::new(appearance, size, View::Overview);
        Self { model, now: Duration::ZERO, effects: Vec::new(), keys: 0 }
    }

    /// Creates a 120x30 session showing the sample data.
    pub fn with_sample() -> Self {
        let mut session = Self::new(Appearance::new(Theme::Default, true), (120, 30));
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

    /// Answers the session's requests for time series with sample data.
    pub fn respond_with_series(&mut self) {
        let is_request = |effect: &Effect| matches!(effect, Effect::ReadSeries { .. });
        while let Some(at) = self.effects.iter().position(is_request) {
            if let Effect::ReadSeries { key, range } = self.effects.remove(at) {
                let points = Some(sample::series(key.queue.is_some(), range));
                self.deliver(Message::Series { key, points });
            }
        }
    }

    /// Returns the column and row at which `needle` first appears on screen.
    pub fn find(&self, needle: &str) -> (u16, u16) {
        let text = self.text();
        let found = (0..)
            .zip(text.lines())
            .find_map(|(y, line)| Some((cells(&line[..line.find(needle)?]), y)));
        found.unwrap_or_else(|| panic!("{needle}: {text}"))
    }

    /// Returns the first screen line that contains `needle`.
    pub fn line_containing(&self, needle: &str) -> String {
        self.text().lines().nth(self.find(needle).1.into()).unwrap_or_default().to_owned()
    }

    /// Clicks the first occurrence of `needle`, a second after the last input.
    pub fn click(&mut self, needle: &str) {
        self.wait(Duration::from_secs(1));
        let (x, y) = self.find(needle);
        self.deliver(Message::Mouse(MouseAction::Click(x, y)));
    }

    /// Returns whether the screen contains `needle`.
    pub fn shows(&self, needle: &str) -> bool {
        self.text().contains(needle)
    }
}

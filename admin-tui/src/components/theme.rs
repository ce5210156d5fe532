//! Session appearance: semantic colours and per-charset symbols.
//!
//! Nothing here is global, so sessions in one process can look different. Colour is never the only
//! cue: a word or symbol always accompanies it.

use ratatui::style::{Color, Modifier, Style};

/// The semantic role of a piece of text, which the theme maps to a style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    /// No particular meaning.
    #[default]
    Plain,
    /// Secondary or stale information.
    Dim,
    /// Column headings and titles.
    Title,
    /// A key hint.
    Key,
    /// A healthy state.
    Good,
    /// A state that deserves attention.
    Warning,
    /// A state that requires action.
    Critical,
    /// The selected row.
    Selected,
    /// A prominent notice.
    Banner,
}

impl Tone {
    /// Returns the sort key for lists, most severe first.
    pub(crate) fn severity_rank(self) -> u64 {
        match self {
            Self::Critical => 0,
            Self::Warning => 1,
            _ => 2,
        }
    }
}

/// Colour theme.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Theme {
    /// Blue and orange (colour-blind safe).
    Default,
    /// Blue and red, for a light background.
    Light,
    /// No colours: bold, dim and reverse video only. Selected by `NO_COLOR`.
    Mono,
}

impl Theme {
    pub(crate) fn style(self, tone: Tone) -> Style {
        let style = Style::new();
        let reversed = style.add_modifier(Modifier::REVERSED);
        match (self, tone) {
            (_, Tone::Plain) => style,
            (_, Tone::Selected) => reversed,
            (_, Tone::Title) => style.add_modifier(Modifier::BOLD),
            (_, Tone::Dim) => style.add_modifier(Modifier::DIM),
            (Self::Default, Tone::Key) => style.fg(Color::Cyan),
            (Self::Default, Tone::Good) => style.fg(Color::LightBlue),
            (Self::Default, Tone::Warning) => style.fg(Color::Yellow),
            (Self::Default, Tone::Critical) => {
                style.fg(Color::Black).bg(Color::Yellow).add_modifier(Modifier::BOLD)
            }
            (Self::Default, Tone::Banner) => {
                style.fg(Color::White).bg(Color::Blue).add_modifier(Modifier::BOLD)
            }
            (Self::Light, Tone::Key | Tone::Good) => style.fg(Color::Blue),
            (Self::Light, Tone::Warning) => style.fg(Color::Red),
            (Self::Light, Tone::Critical) => {
                style.fg(Color::White).bg(Color::Red).add_modifier(Modifier::BOLD)
            }
            (Self::Light, Tone::Banner) => {
                style.fg(Color::White).bg(Color::Blue).add_modifier(Modifier::BOLD)
            }
            (Self::Mono, Tone::Key) => style.add_modifier(Modifier::UNDERLINED),
            (Self::Mono, Tone::Good) => style,
            (Self::Mono, Tone::Warning) => style.add_modifier(Modifier::BOLD),
            (Self::Mono, Tone::Critical | Tone::Banner) => reversed.add_modifier(Modifier::BOLD),
        }
    }
}

/// The symbols for a character set. Each is one cell wide.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Symbols {
    pub good: &'static str,
    pub warning: &'static str,
    pub critical: &'static str,
    pub unknown: &'static str,
    pub rising: &'static str,
    pub falling: &'static str,
    pub steady: &'static str,
    pub marked: &'static str,
    pub breadcrumb: &'static str,
    pub rule: &'static str,
    pub ellipsis: &'static str,
}

const UNICODE: Symbols = Symbols {
    good: "●",
    warning: "▲",
    critical: "✖",
    unknown: "○",
    rising: "↑",
    falling: "↓",
    steady: "→",
    marked: "◆",
    breadcrumb: "›",
    rule: "─",
    ellipsis: "…",
};

const ASCII: Symbols = Symbols {
    good: "o",
    warning: "!",
    critical: "X",
    unknown: "?",
    rising: "^",
    falling: "v",
    steady: "=",
    marked: "*",
    breadcrumb: ">",
    rule: "-",
    ellipsis: "~",
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Appearance {
    pub theme: Theme,
    /// Whether the terminal supports Unicode.
    pub unicode: bool,
}

impl Appearance {
    pub(crate) fn symbols(self) -> &'static Symbols {
        if self.unicode { &UNICODE } else { &ASCII }
    }

    /// Returns the status symbol for `tone`.
    pub(crate) fn symbol(self, tone: Tone) -> &'static str {
        let symbols = self.symbols();
        match tone {
            Tone::Good => symbols.good,
            Tone::Warning => symbols.warning,
            Tone::Critical => symbols.critical,
            _ => symbols.unknown,
        }
    }

    /// Strips the leading status symbol of `tone` from `text`.
    pub(crate) fn without_symbol(self, text: &str, tone: Tone) -> &str {
        // Healthy states may use the plain tone.
        let symbol = self.symbol(if tone == Tone::Plain { Tone::Good } else { tone });
        let rest = text.strip_prefix(symbol).and_then(|rest| rest.strip_prefix(' '));
        rest.unwrap_or(text).trim()
    }
}

//! Session appearance: semantic colours and their palettes.
//!
//! Nothing here is global, so sessions in one process can look different. Colour is never the only
//! cue: a word or symbol always accompanies it. Red is reserved for critical states.

use ratatui::style::{Color, Modifier, Style};

/// The semantic role of a piece of text, which the theme maps to a style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    /// No particular meaning.
    #[default]
    Plain,
    /// Labels and secondary information.
    Dim,
    /// Frames, axes and the empty part of a bar.
    Frame,
    /// Titles and headline values.
    Title,
    /// A key hint.
    Key,
    /// The focus, the leader and commands.
    Accent,
    /// Charts and bars without a verdict.
    Data,
    /// Agents in wrap-up.
    WrapUp,
    /// Waiting contacts.
    Waiting,
    /// A healthy state.
    Good,
    /// A state that deserves attention.
    Warning,
    /// A state that requires action.
    Critical,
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

    /// Returns whether this is a warning or a critical state.
    pub(crate) fn is_problem(self) -> bool {
        matches!(self, Self::Warning | Self::Critical)
    }

    /// Returns this tone if it marks a problem, and `normal` otherwise.
    pub(crate) fn problem_or(self, normal: Self) -> Self {
        if self.is_problem() { self } else { normal }
    }

    /// Returns the status symbol, which conveys the tone without colour.
    pub(crate) fn symbol(self) -> &'static str {
        match self {
            Self::Good => "●",
            Self::Warning => "▲",
            Self::Critical => "✖",
            _ => "○",
        }
    }

    /// Prefixes `text` with the status symbol if this tone marks a problem.
    pub(crate) fn flag(self, text: &str) -> String {
        if self.is_problem() { format!("{} {text}", self.symbol()) } else { text.to_owned() }
    }

    pub(crate) fn bold(self) -> Ink {
        Ink { tone: self, is_bold: true }
    }
}

/// A tone and a font weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ink {
    pub tone: Tone,
    pub is_bold: bool,
}

impl From<Tone> for Ink {
    fn from(tone: Tone) -> Self {
        Self { tone, is_bold: matches!(tone, Tone::Title | Tone::Key) }
    }
}

/// The semantic role of a background.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ground {
    /// The status line, the alarm line and shaded periods.
    Surface,
    /// The selected row and input fields.
    Selection,
    ActiveTab,
    /// A badge or bar segment filled with the tone's colour.
    Solid(Tone),
    /// Loss of quorum.
    Outage,
}

/// Colour theme.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Theme {
    /// For a dark background.
    #[value(alias = "dark")]
    Default,
    /// For a light background.
    Light,
    /// No colours: bold, dim and reverse video only. Selected by `NO_COLOR`.
    Mono,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Appearance {
    pub theme: Theme,
    /// Whether the terminal supports Unicode.
    pub unicode: bool,
    /// Whether the terminal has 256 colours rather than 16.
    pub has_256_colours: bool,
}

impl Appearance {
    /// Creates the appearance for a terminal with 256 colours.
    pub(crate) const fn new(theme: Theme, unicode: bool) -> Self {
        Self { theme, unicode, has_256_colours: true }
    }

    /// Returns whether subtle backgrounds are available.
    pub(crate) fn has_shades(self) -> bool {
        self.has_256_colours && self.theme != Theme::Mono
    }

    /// Picks the palette entry for the theme's background.
    fn indexed(self, on_dark: u8, on_light: u8) -> Color {
        Color::Indexed(if self.theme == Theme::Light { on_light } else { on_dark })
    }

    /// Returns a tone's colour. Plain text keeps the terminal's own colour, so that it is legible
    /// even with the wrong theme.
    pub(crate) fn colour(self, tone: Tone) -> Color {
        let (on_dark, on_light, basic) = match tone {
            Tone::Plain | Tone::Title => return Color::Reset,
            Tone::Dim => (245, 242, Color::Reset),
            Tone::Frame => (239, 249, Color::DarkGray),
            Tone::Key | Tone::Accent => (75, 26, Color::Cyan),
            Tone::Data => (67, 67, Color::LightBlue),
            Tone::WrapUp => (103, 60, Color::Blue),
            Tone::Waiting => (140, 97, Color::Magenta),
            Tone::Good => (79, 29, Color::Green),
            Tone::Warning => (214, 130, Color::Yellow),
            Tone::Critical => (203, 160, Color::LightRed),
        };
        match (self.theme, self.has_256_colours, basic) {
            (Theme::Mono, ..) => Color::Reset,
            (_, true, _) => self.indexed(on_dark, on_light),
            (Theme::Light, _, Color::Cyan | Color::LightBlue) => Color::Blue,
            (Theme::Light, _, Color::LightRed) => Color::Red,
            _ => basic,
        }
    }

    pub(crate) fn style(self, Ink { tone, is_bold }: Ink) -> Style {
        let is_mono = self.theme == Theme::Mono;
        let weight = match tone {
            _ if is_bold || is_mono && tone.is_problem() => Modifier::BOLD,
            Tone::Frame if is_mono => Modifier::DIM,
            _ => Modifier::empty(),
        };
        Style::reset().fg(self.colour(tone)).add_modifier(weight)
    }

    /// Returns the style that puts `ground` behind text of colour `text`.
    pub(crate) fn ground_style(self, ground: Ground, text: Color) -> Style {
        let bold = Style::new().remove_modifier(Modifier::DIM).add_modifier(Modifier::BOLD);
        let reversed = bold.add_modifier(Modifier::REVERSED);
        let shade = |on_dark, on_light| {
            let text = if text == Color::Reset { self.indexed(255, 233) } else { text };
            Style::new().fg(text).bg(self.indexed(on_dark, on_light))
        };
        match (ground, self.has_shades()) {
            (Ground::Surface, true) => shade(235, 255),
            (Ground::Selection, true) => shade(236, 254),
            (Ground::ActiveTab, true) => shade(239, 252),
            (Ground::Solid(tone), true) => bold.fg(self.indexed(233, 231)).bg(self.colour(tone)),
            (Ground::Outage, true) => bold.fg(Color::Indexed(231)).bg(Color::Indexed(124)),
            (Ground::Surface, false) => Style::new(),
            (Ground::Selection, false) => bold,
            (Ground::ActiveTab, false) => reversed.fg(Color::Reset),
            (Ground::Solid(tone), false) => reversed.fg(self.colour(tone)),
            (Ground::Outage, false) if self.theme == Theme::Mono => reversed,
            (Ground::Outage, false) => bold.fg(Color::White).bg(Color::Red),
        }
    }
}

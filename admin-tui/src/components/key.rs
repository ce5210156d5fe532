//! Keyboard input.

use crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

/// A key press.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyPress {
    Char(char),
    Ctrl(char),
    Enter,
    Esc,
    Tab,
    Backspace,
    Delete,
    Up,
    Down,
    Left,
    Right,
    PageUp,
    PageDown,
    Home,
    End,
}

impl KeyPress {
    /// Converts a terminal event to a key, plus a second key if two arrived together. Returns
    /// `None` for keys that the console does not use.
    pub(crate) fn of(event: &KeyEvent) -> Option<(Self, Option<Self>)> {
        if event.kind == KeyEventKind::Release {
            return None;
        }
        let ctrl = event.modifiers.contains(KeyModifiers::CONTROL);
        let key = match event.code {
            KeyCode::Char(c) if ctrl => Self::Ctrl(to_latin(c).to_ascii_lowercase()),
            KeyCode::Char(c) => Self::Char(c),
            KeyCode::Enter => Self::Enter,
            KeyCode::Esc => Self::Esc,
            KeyCode::Tab => Self::Tab,
            KeyCode::Backspace => Self::Backspace,
            KeyCode::Delete => Self::Delete,
            KeyCode::Up => Self::Up,
            KeyCode::Down => Self::Down,
            KeyCode::Left => Self::Left,
            KeyCode::Right => Self::Right,
            KeyCode::PageUp => Self::PageUp,
            KeyCode::PageDown => Self::PageDown,
            KeyCode::Home => Self::Home,
            KeyCode::End => Self::End,
            _ => return None,
        };
        // Terminals encode Alt+key as Esc followed by the key. The console has no Alt bindings, so
        // this was Esc and another key, merged by a slow link or fast typing.
        let is_typed = matches!(key, Self::Char(_) | Self::Ctrl(_) | Self::Enter | Self::Tab);
        Some(match event.modifiers.contains(KeyModifiers::ALT) && is_typed {
            true => (Self::Esc, Some(key)),
            false => (key, None),
        })
    }

    /// Maps a key on a Cyrillic layout to the Latin key in the same position, for shortcuts. Not
    /// used for text input.
    pub(crate) fn shortcut(self) -> Self {
        match self {
            // Keys that have punctuation on the Latin layout.
            Self::Char('.') => Self::Char('/'),
            Self::Char(',') => Self::Char('?'),
            Self::Char('Б') => Self::Char('<'),
            Self::Char('Ю') => Self::Char('>'),
            Self::Char(c) => Self::Char(to_latin(c)),
            other => other,
        }
    }

    /// Returns the key's name for hints.
    pub(crate) fn name(self) -> String {
        match self {
            Self::Char(' ') => "Space".into(),
            Self::Char(c) => c.into(),
            Self::Ctrl(' ') => "^Space".into(),
            Self::Ctrl(c) => format!("^{}", c.to_ascii_uppercase()),
            other => format!("{other:?}"),
        }
    }
}

/// Reassembles escape sequences that crossterm misparses.
///
/// Terminals send an arrow as Esc, `[` and a letter. If that directly follows a real Esc, crossterm
/// merges the two Esc bytes and reports the rest as text.
#[derive(Default)]
pub(crate) struct KeyDecoder {
    /// The characters received since Esc, or `None` outside a possible escape sequence.
    code: Option<String>,
}

/// The maximum length of an escape sequence, such as a mouse report.
const ESCAPE_SEQUENCE_MAX: usize = 24;

impl KeyDecoder {
    /// Converts a terminal event to a key, plus a second key if two arrived together. Returns
    /// `None` in the middle of an escape sequence, and for keys that the console does not use.
    pub(crate) fn decode(&mut self, event: &KeyEvent) -> Option<(KeyPress, Option<KeyPress>)> {
        let (key, second) = KeyPress::of(event)?;
        match (self.code.take(), key) {
            (Some(code), KeyPress::Char(c)) if c == '[' || !code.is_empty() => {
                let code = format!("{code}{c}");
                // Parameter and intermediate bytes continue the sequence.
                let continues = code == "[" || (' '..='?').contains(&c);
                if continues && code.len() < ESCAPE_SEQUENCE_MAX {
                    self.code = Some(code);
                    return None;
                }
                Some((decode_escape(&code)?, None))
            }
            _ => {
                self.code = (key == KeyPress::Esc && second.is_none()).then(String::new);
                Some((key, second))
            }
        }
    }
}

/// Decodes an escape sequence without its Esc. Returns `None` for other sequences, such as mouse
/// reports.
fn decode_escape(code: &str) -> Option<KeyPress> {
    Some(match code {
        "[A" => KeyPress::Up,
        "[B" => KeyPress::Down,
        "[C" => KeyPress::Right,
        "[D" => KeyPress::Left,
        "[H" | "[1~" | "[7~" => KeyPress::Home,
        "[F" | "[4~" | "[8~" => KeyPress::End,
        "[3~" => KeyPress::Delete,
        "[5~" => KeyPress::PageUp,
        "[6~" => KeyPress::PageDown,
        _ => return None,
    })
}

/// The keys of the Latin (QWERTY) layout, row by row, to which the Ukrainian and Russian characters
/// in the same positions are mapped.
const LATIN: &str = "qwertyuiop[]asdfghjkl;'zxcvbnm,.";
const CYRILLIC: [&str; 2] =
    ["йцукенгшщзхїфівапролджєячсмитьбю", "йцукенгшщзхъфывапролджэячсмитьбю"];

fn to_latin(c: char) -> char {
    let small = c.to_lowercase().next().unwrap_or(c);
    let is_large = small != c;
    let at = CYRILLIC.iter().find_map(|row| row.chars().position(|other| other == small));
    match at.and_then(|at| LATIN.chars().nth(at)) {
        // Shift turns punctuation keys into different characters.
        Some(';') if is_large => ':',
        Some(letter) if is_large => letter.to_ascii_uppercase(),
        Some(letter) => letter,
        None => c,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_arriving_with_escape_is_not_lost() {
        let pressed = |code, modifiers| KeyPress::of(&KeyEvent::new(code, modifiers));
        let (alt, ctrl) = (KeyModifiers::ALT, KeyModifiers::CONTROL);
        for (code, modifiers, second) in [
            (KeyCode::Char('4'), alt, KeyPress::Char('4')),
            (KeyCode::Char('Ж'), alt | KeyModifiers::SHIFT, KeyPress::Char('Ж')),
            (KeyCode::Char('f'), alt | ctrl, KeyPress::Ctrl('f')),
            (KeyCode::Enter, alt, KeyPress::Enter),
        ] {
            assert_eq!(pressed(code, modifiers), Some((KeyPress::Esc, Some(second))), "{code:?}");
        }
        // Terminals report Alt explicitly for these keys.
        assert_eq!(pressed(KeyCode::Left, alt), Some((KeyPress::Left, None)));
        assert_eq!(pressed(KeyCode::Char('f'), ctrl), Some((KeyPress::Ctrl('f'), None)));
    }

    #[test]
    fn arrow_arriving_with_escape_is_not_text() {
        use KeyPress::{Char, Esc, PageUp, Up};
        let pressed = |text: &str| {
            let mut keyboard = KeyDecoder::default();
            let codes = text.chars().map(|c| match c {
                '\u{1b}' => KeyCode::Esc,
                c => KeyCode::Char(c),
            });
            let keys = codes.filter_map(|code| keyboard.decode(&code.into()));
            keys.map(|(key, _)| key).collect::<Vec<_>>()
        };
        assert_eq!(pressed("\u{1b}[A"), [Esc, Up]);
        assert_eq!(pressed("\u{1b}[5~4"), [Esc, PageUp, Char('4')]);
        assert_eq!(pressed("\u{1b}[<0;10;5M4"), [Esc, Char('4')], "a click");
        // The user really typed these characters.
        assert_eq!(pressed("\u{1b}:[A"), [Esc, Char(':'), Char('['), Char('A')]);
        assert_eq!(pressed("[A"), [Char('['), Char('A')]);
    }

    #[test]
    fn cyrillic_shortcuts_map_to_latin_positions() {
        for (cyrillic, latin) in [
            ('о', 'j'),
            ('л', 'k'),
            ('в', 'd'),
            ('Ж', ':'),
            ('і', 's'),
            ('ы', 's'),
            ('П', 'G'),
            ('.', '/'),
            (',', '?'),
            ('Ю', '>'),
        ] {
            assert_eq!(KeyPress::Char(cyrillic).shortcut(), KeyPress::Char(latin), "{cyrillic}");
        }
        assert_eq!(KeyPress::Char('ß').shortcut(), KeyPress::Char('ß'));
        assert_eq!(LATIN.chars().count(), 32);
        assert!(CYRILLIC.iter().all(|row| row.chars().count() == 32));
    }
}

//! Single-line text input.

use acd::limits::{LABEL_BYTES_MAX, SLUG_BYTES_MAX};

use super::key::KeyPress;
use super::list::MARKED_MAX;

/// The maximum length of an input line in bytes, enough for a bulk command on `MARKED_MAX` agents
/// with the longest ids.
const LINE_BYTES_MAX: usize = MARKED_MAX * (SLUG_BYTES_MAX + 1) + 1_024;

/// An editable line of text with a cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TextInput {
    text: String,
    /// The cursor's byte offset in the text, always on a character boundary.
    cursor: usize,
}

impl TextInput {
    /// Creates an input with the cursor at the end.
    pub(crate) fn new(text: impl Into<String>) -> Self {
        let text = text.into();
        Self { cursor: text.len(), text }
    }

    /// Creates an input with the cursor between `before` and `after`.
    pub(crate) fn with_cursor_between(before: String, after: &str) -> Self {
        Self { cursor: before.len(), text: before + after }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Returns by how many bytes the text exceeds the limit for a name or reason.
    pub(crate) fn excess_bytes(&self) -> usize {
        self.text.trim().len().saturating_sub(LABEL_BYTES_MAX)
    }

    /// Returns the text before the cursor.
    pub(crate) fn before_cursor(&self) -> &str {
        &self.text[..self.cursor]
    }

    /// Handles a key. Returns `false` if it is not an editing key.
    pub(crate) fn on_key(&mut self, key: KeyPress) -> bool {
        match key {
            KeyPress::Char(c) => self.insert(c),
            KeyPress::Backspace | KeyPress::Ctrl('h') => {
                let Some(last) = self.before_cursor().chars().next_back() else { return true };
                self.cursor -= last.len_utf8();
                self.text.remove(self.cursor);
            }
            KeyPress::Delete => {
                if self.cursor < self.text.len() {
                    self.text.remove(self.cursor);
                }
            }
            KeyPress::Left => {
                self.cursor -= self.before_cursor().chars().next_back().map_or(0, char::len_utf8);
            }
            KeyPress::Right => {
                let next = self.text[self.cursor..].chars().next();
                self.cursor += next.map_or(0, char::len_utf8);
            }
            KeyPress::Home | KeyPress::Ctrl('a') => self.cursor = 0,
            KeyPress::End | KeyPress::Ctrl('e') => self.cursor = self.text.len(),
            KeyPress::Ctrl('u') => {
                self.text.drain(..self.cursor);
                self.cursor = 0;
            }
            KeyPress::Ctrl('w') => {
                let word = self.before_cursor().trim_end().rfind(' ').map_or(0, |space| space + 1);
                self.text.drain(word..self.cursor);
                self.cursor = word;
            }
            _ => return false,
        }
        true
    }

    /// Inserts text. Control characters, such as line breaks, become spaces.
    pub(crate) fn paste(&mut self, text: &str) {
        for c in text.trim_end().chars() {
            self.insert(if c.is_control() { ' ' } else { c });
        }
    }

    fn insert(&mut self, c: char) {
        if self.text.len() + c.len_utf8() <= LINE_BYTES_MAX && !c.is_control() {
            self.text.insert(self.cursor, c);
            self.cursor += c.len_utf8();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(text: &str, keys: &[KeyPress]) -> (String, usize) {
        let mut line = TextInput::new(text);
        for key in keys {
            assert!(line.on_key(*key), "{key:?}");
        }
        (line.text, line.cursor)
    }

    #[test]
    fn editing_operates_on_characters_not_bytes() {
        use KeyPress::{Backspace, Char, Ctrl, Delete, Home, Left, Right};
        assert_eq!(typed("Київ", &[Left, Backspace, Char('і')]), ("Киів".into(), 6));
        assert_eq!(typed("ab", &[Home, Delete, Right, Right]), ("b".into(), 1));
        assert_eq!(typed("site drain lviv ", &[Ctrl('w')]), ("site drain ".into(), 11));
        assert_eq!(typed("abc", &[Left, Ctrl('u')]), ("c".into(), 0));
        assert_eq!(typed("", &[Backspace, Delete, Left, Right]), (String::new(), 0));
    }

    #[test]
    fn paste_yields_single_bounded_line() {
        let mut line = TextInput::default();
        line.paste("site drain lviv\n--reason x\n");
        assert_eq!(line.text(), "site drain lviv --reason x");
        line.paste(&"x".repeat(LINE_BYTES_MAX));
        assert_eq!(line.text().len(), LINE_BYTES_MAX);
    }
}

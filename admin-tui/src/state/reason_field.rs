//! The audit reason, which a confirmation dialog shows and lets the operator edit.

use acd::text::Label;

use crate::components::key::KeyPress;
use crate::components::text_input::TextInput;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReasonField {
    pub input: TextInput,
    /// The reason given for write access, which applies while the input is empty.
    pub inherited: Option<Label>,
    pub is_required: bool,
    pub has_focus: bool,
}

impl ReasonField {
    /// Creates the field, with the focus if the change cannot be confirmed without typing a reason.
    pub(crate) fn new(inherited: Option<Label>, is_required: bool) -> Self {
        let has_focus = is_required && inherited.is_none();
        Self { input: TextInput::default(), inherited, is_required, has_focus }
    }

    /// Returns the reason to record.
    pub(crate) fn value(&self) -> Option<Label> {
        Label::new(self.input.text().trim()).ok().or_else(|| self.inherited.clone())
    }

    /// Handles a key, and returns `false` if it is meant for the confirmation instead. The field
    /// keeps the focus until its content is valid.
    pub(crate) fn on_key(&mut self, key: KeyPress) -> bool {
        match (self.has_focus, key) {
            (false, KeyPress::Tab) => self.has_focus = true,
            (false, _) => return false,
            (true, KeyPress::Tab | KeyPress::Enter) => self.has_focus = !self.is_valid(),
            (true, key) => return self.input.on_key(key),
        }
        true
    }

    fn is_valid(&self) -> bool {
        match self.input.text().trim() {
            "" => self.inherited.is_some() || !self.is_required,
            typed => Label::new(typed).is_ok(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn type_text(field: &mut ReasonField, text: &str) {
        assert!(text.chars().all(|c| field.on_key(KeyPress::Char(c))));
    }

    #[test]
    fn typed_reason_replaces_the_inherited_one() {
        let mut field = ReasonField::new(Label::new("night shift").ok(), true);
        assert!(!field.on_key(KeyPress::Char('y')), "the confirmation has the focus");
        assert_eq!(field.value(), Label::new("night shift").ok());
        field.on_key(KeyPress::Tab);
        type_text(&mut field, "yearly test");
        field.on_key(KeyPress::Enter);
        assert_eq!((field.has_focus, field.value()), (false, Label::new("yearly test").ok()));
    }

    #[test]
    fn missing_or_overlong_reason_keeps_the_focus() {
        let mut field = ReasonField::new(None, true);
        field.on_key(KeyPress::Enter);
        assert!(field.has_focus);
        type_text(&mut field, &"x".repeat(201));
        field.on_key(KeyPress::Tab);
        assert!(field.has_focus);
        field.on_key(KeyPress::Backspace);
        field.on_key(KeyPress::Tab);
        assert!(!field.has_focus);
    }
}

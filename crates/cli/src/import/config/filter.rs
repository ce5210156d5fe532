//! Filters such as `(+type=endpoint)`, which select among sections with the same name.

use super::{Section, strip};

/// A condition such as `type=endpoint`, met by a setting whose name and value contain these
/// patterns.
pub(super) struct Condition<'a> {
    name: &'a str,
    value: &'a str,
}

impl<'a> Condition<'a> {
    /// Parses a condition. Returns `None` if it is malformed or uses regex syntax other than `^`
    /// and `$`.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let (name, value) = text.split_once('=')?;
        let (name, value) = (strip(name), strip(value));
        let special = ['.', '[', ']', '(', ')', '{', '}', '*', '+', '?', '|', '\\'];
        (!name.contains(special) && !value.contains(special)).then_some(Self { name, value })
    }

    pub(super) fn matches_templates(&self) -> bool {
        self.name == "TEMPLATES"
    }

    pub(super) fn is_met(&self, section: &Section) -> bool {
        if self.matches_templates() {
            return section.is_template || self.value.eq_ignore_ascii_case("include");
        }
        section.settings().any(|setting| {
            matches_expression(self.name, &setting.name)
                && matches_expression(self.value, &setting.value)
        })
    }
}

/// Returns whether `text` contains `expression`, honouring `^` and `$` anchors.
fn matches_expression(expression: &str, text: &str) -> bool {
    let (expression, anchored_start) = match expression.strip_prefix('^') {
        Some(rest) => (rest, true),
        None => (expression, false),
    };
    match (anchored_start, expression.strip_suffix('$')) {
        (true, Some(whole)) => text == whole,
        (true, None) => text.starts_with(expression),
        (false, Some(end)) => text.ends_with(end),
        (false, None) => text.contains(expression),
    }
}

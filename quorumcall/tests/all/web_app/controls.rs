//! Checks that every control is fully visible and legible on each screen size and in each language.
//!
//! Tests inspect the page before an action and then perform it once, rather than once for each of
//! the nine combinations.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use i18n::Language;
use serde_json::{Value, json};

use super::axe;
use super::page::Page;
use super::translations::translate;

/// Phone, laptop and wallboard viewports: width, height and device pixel ratio.
const VIEWPORTS: [(u32, u32, u32); 3] = [(390, 844, 2), (1366, 768, 1), (1920, 1080, 1)];
/// The languages in which controls are checked. English is last because the tests continue in
/// English.
const LANGUAGES: [Language; 3] = [Language::Ukrainian, Language::Russian, Language::English];
const SCRIPT: &str = include_str!("acts.js");

/// Checks that a page's controls are fully visible and legible, and tracks which controls a test
/// has covered.
pub struct ControlInspector {
    /// Index of the screen size with which the next inspection starts.
    next_screen: Cell<usize>,
    /// English labels of the controls seen so far.
    seen: RefCell<BTreeSet<String>>,
}

/// Calls `function` of the control inspection script in the page, and returns the resulting list.
fn call_script(page: &Page<'_>, function: &str) -> Vec<Value> {
    match page.evaluate(&format!("{}.{function}", SCRIPT.trim_end())) {
        Value::Array(list) => list,
        other => panic!("{function} returned {other}"),
    }
}

impl ControlInspector {
    /// Creates an inspector that starts with the screen size at index `screen`. Tests use different
    /// indexes to cover every combination of screen size and language.
    pub fn starting_at(screen: usize) -> Self {
        Self { next_screen: Cell::new(screen), seen: RefCell::default() }
    }

    /// Checks that all currently available controls are visible and legible, once per screen size
    /// and once per language.
    pub fn inspect(&self, page: &Page<'_>) {
        let first = self.next_screen.get();
        self.next_screen.set(first + 1);
        for (turn, language) in LANGUAGES.into_iter().enumerate() {
            let (width, height, scale) = VIEWPORTS[(first + turn) % VIEWPORTS.len()];
            page.resize(width, height, scale);
            page.set_language_from_other_tab(language);
            for control in call_script(page, "now()") {
                let text = |name: &str| control[name].as_str().expect("a text");
                let (english, label) = (text("english"), text("says"));
                let context = format!("{label:?} in {language:?} at {width}×{height}");
                assert_eq!(text("trouble"), "", "{context}");
                // User-supplied text is not translated.
                if !english.is_empty() {
                    assert_eq!(label, translate(language, english), "{context}");
                    assert_eq!(label == english, language == Language::English, "{context}");
                    self.seen.borrow_mut().insert(english.to_owned());
                }
            }
        }
        axe::assert_accessible(page);
    }

    /// Asserts that every button under the CSS `selector` has been inspected, so that new buttons
    /// cannot be missed.
    pub fn assert_all_inspected(&self, page: &Page<'_>, selector: &str) {
        let all = call_script(page, &format!("ever({})", json!(selector)));
        assert!(!all.is_empty(), "{selector} has buttons");
        let seen = self.seen.borrow();
        let is_known = |text: &Value| text.as_str().is_some_and(|text| seen.contains(text));
        let new: Vec<_> = all.iter().filter(|text| !is_known(text)).collect();
        assert!(new.is_empty(), "not reviewed yet: {new:?}");
    }
}

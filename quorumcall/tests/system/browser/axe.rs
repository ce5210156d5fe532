//! Accessibility checks using [axe-core]: screen readers, keyboard-only use and low vision.
//!
//! [axe-core]: https://github.com/dequelabs/axe-core

use std::fs;

use serde_json::json;

use super::page::Page;

/// JavaScript function that returns the page's axe-core accessibility violations. If a dialog is
/// open, it covers the page, so only the dialog is checked.
const FIND_VIOLATIONS: &str =
    "rules => axe.run([...document.querySelectorAll('dialog[open]')].at(-1) ?? document, {
    iframes: false, preload: false, resultTypes: ['violations'], runOnly: rules,
}).then(({violations}) => violations.flatMap(({id, nodes}) =>
    nodes.map(({html, failureSummary}) => `${id}: ${html}: ${failureSummary}`)), String)";
const FINISH_ANIMATIONS: &str = "for (const animation of document.getAnimations())
    if (animation.effect.getTiming().iterations !== Infinity) animation.finish()";
/// Colour schemes, each with the axe-core rules to check. The dark scheme needs only the contrast
/// rule, since the schemes differ only in colour.
const COLOUR_SCHEMES: [(&str, &str); 2] = [("dark", "['color-contrast']"), ("light", "undefined")];

/// Asserts that the page, or its open dialog, has no accessibility violations in the light and dark
/// themes, and has shown no message id in place of a text.
pub fn assert_accessible(page: &Page<'_>) {
    assert_eq!(page.errors().iter().find(|error| error.contains("Missing message")), None);
    let library = test_support::require_cached("clients/node_modules/axe-core/axe.min.js");
    let axe = fs::read_to_string(library).expect("axe-core is readable");
    // Busy elements are dimmed temporarily.
    page.wait_for_script(
        "![...([...document.querySelectorAll('dialog[open]')].at(-1) ?? document).querySelectorAll('[aria-busy=true]')]
            .some(one => one.checkVisibility())",
    );
    // Most pages are checked repeatedly, so inject the library only once.
    if page.evaluate("typeof axe") != "object" {
        page.evaluate(&axe);
    }
    for (scheme, rules) in COLOUR_SCHEMES {
        let scheme = json!({ "name": "prefers-color-scheme", "value": scheme });
        page.call("Emulation.setEmulatedMedia", json!({ "features": [scheme] }));
        // Contrast must not be measured during a transition.
        page.evaluate(FINISH_ANIMATIONS);
        let broken = page.evaluate(&format!("({FIND_VIOLATIONS})({rules})"));
        assert_eq!(broken, json!([]), "{scheme}");
    }
}

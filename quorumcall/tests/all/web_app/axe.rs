//! Accessibility checks using [axe-core]: screen readers, keyboard-only use and low vision.
//!
//! [axe-core]: https://github.com/dequelabs/axe-core

use std::fs;

use serde_json::json;

use super::page::Page;

/// JavaScript function that returns the page's axe-core accessibility violations. If a dialog is
/// open, it covers the page, so only the dialog is checked.
const FIND_VIOLATIONS: &str =
    "rules => axe.run(document.querySelector('dialog[open]') ?? document, {
    iframes: false, preload: false, resultTypes: ['violations'], runOnly: rules,
}).then(({violations}) => violations.flatMap(({id, nodes}) =>
    nodes.map(({html, failureSummary}) => `${id}: ${html}: ${failureSummary}`)), String)";
/// Colour schemes, each with the axe-core rules to check. The dark scheme needs only the contrast
/// rule, since the schemes differ only in colour.
const COLOUR_SCHEMES: [(&str, &str); 2] = [("dark", "['color-contrast']"), ("light", "undefined")];

/// Asserts that the page, or its open dialog, has no accessibility violations in the light and dark
/// themes.
pub fn assert_accessible(page: &Page<'_>) {
    let library = test_support::require_cached("clients/node_modules/axe-core/axe.min.js");
    let axe = fs::read_to_string(library).expect("axe-core is readable");
    // Busy elements are dimmed temporarily.
    page.wait_for_script(
        "![...(document.querySelector('dialog[open]') ?? document).querySelectorAll('[aria-busy=true]')]
            .some(one => one.checkVisibility())",
    );
    // Most pages are checked repeatedly, so inject the library only once.
    if page.evaluate("typeof axe") != "object" {
        page.evaluate(&axe);
    }
    for (scheme, rules) in COLOUR_SCHEMES {
        let scheme = json!({ "name": "prefers-color-scheme", "value": scheme });
        page.call("Emulation.setEmulatedMedia", json!({ "features": [scheme] }));
        let broken = page.evaluate(&format!("({FIND_VIOLATIONS})({rules})"));
        assert_eq!(broken, json!([]), "{scheme}");
    }
}

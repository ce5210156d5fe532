//! Accessibility checks using [axe-core]: screen readers, keyboard-only use and low vision.
//!
//! [axe-core]: https://github.com/dequelabs/axe-core

use std::fs;

use serde_json::json;

use super::page::Page;

/// Script that returns the rule violations. An open dialog covers the page, so only the dialog is
/// checked.
const VIOLATIONS: &str = "rules => axe.run(document.querySelector('dialog[open]') ?? document, {
    iframes: false, preload: false, resultTypes: ['violations'], runOnly: rules,
}).then(({violations}) => violations.flatMap(({id, nodes}) =>
    nodes.map(({html, failureSummary}) => `${id}: ${html}: ${failureSummary}`)), String)";
/// Colour schemes and the rules to check in each. The schemes differ only in colour.
const COLOUR_SCHEMES: [(&str, &str); 2] = [("dark", "['color-contrast']"), ("light", "undefined")];

/// Asserts that the page, or its open dialog, has no violations in the light and dark themes.
pub fn check(page: &Page<'_>) {
    let library = test_support::cache_dir().join("clients/node_modules/axe-core/axe.min.js");
    let Ok(axe) = fs::read_to_string(&library) else {
        let library = library.display();
        test_support::skip(format_args!("there is no {library}: .ci/install gets it"));
        return;
    };
    // Busy elements are dimmed temporarily.
    page.wait_for_script(
        "![...(document.querySelector('dialog[open]') ?? document).querySelectorAll('[aria-busy=true]')]
            .some(one => one.checkVisibility())",
    );
    // Most pages are checked repeatedly, so inject the library only once.
    if page.run("typeof axe") != "object" {
        page.run(&axe);
    }
    for (scheme, rules) in COLOUR_SCHEMES {
        let scheme = json!({ "name": "prefers-color-scheme", "value": scheme });
        page.call("Emulation.setEmulatedMedia", json!({ "features": [scheme] }));
        let broken = page.run(&format!("({VIOLATIONS})({rules})"));
        assert_eq!(broken, json!([]), "{scheme}");
    }
}

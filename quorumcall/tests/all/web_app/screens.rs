//! Layout checks for small and large screens in all languages.

use serde_json::json;

use super::agent::handle_contact;
use super::axe;
use super::fixture::{AGENT_QUEUES, WebFixture};
use super::page::{AxNode, Page};

/// Width, height and device pixel ratio of a laptop, a phone, and the laptop at 200% zoom.
pub const VIEWPORTS: [(u32, u32, u32); 3] = [(1280, 720, 1), (390, 844, 2), (640, 360, 2)];
/// Script that lists the elements that cause horizontal scrolling in the page or an open dialog.
const OVERFLOWING_ELEMENTS: &str = "(() => {
    const places = [document.documentElement, ...document.querySelectorAll('dialog[open]')]
    const wide = places.find(({scrollWidth, clientWidth}) => scrollWidth > clientWidth)
    if (!wide) return ''
    const end = wide.getBoundingClientRect().left + wide.clientWidth
    const beyond = [...wide.querySelectorAll('*')].filter(one => one.getBoundingClientRect().right > end)
    return `${wide.scrollWidth} > ${wide.clientWidth}: ${beyond.map(one => one.cloneNode().outerHTML).join(' ')}`
})()";
/// ARIA roles whose accessible names are UI text rather than user-supplied text.
const UI_TEXT_ROLES: [&str; 11] = [
    "DisclosureTriangle",
    "button",
    "checkbox",
    "columnheader",
    "combobox",
    "heading",
    "link",
    "radio",
    "rowheader",
    "searchbox",
    "textbox",
];

/// Labels that the browser adds to fields in its own language.
const BROWSER_LABELS: [&str; 2] = ["Show date picker", "Show time picker"];

/// Asserts that neither the page nor its open dialog scrolls horizontally at any screen size.
pub fn assert_fits(page: &Page<'_>, name: &str) {
    for (width, height, scale) in VIEWPORTS {
        page.resize(width, height, scale);
        assert_eq!(page.evaluate(OVERFLOWING_ELEMENTS), "", "{name} at {width}×{height}");
        page.screenshot(&format!("{name}-{width}x{height}"));
    }
}

/// Returns whether `node`'s accessible name looks untranslated: it has letters, none of them
/// Cyrillic, and is not a proper name.
fn is_untranslated(node: &AxNode) -> bool {
    let is_cyrillic = |letter: char| ('\u{400}'..='\u{4ff}').contains(&letter);
    let is_name = |name: &str| {
        let names = AGENT_QUEUES.into_iter().flat_map(|(agent, queue)| [agent, queue]);
        names.chain(["Example", "example"]).any(|allowed| name.contains(allowed))
    };
    UI_TEXT_ROLES.contains(&node.role.as_str())
        && node.name.contains(char::is_alphabetic)
        && !node.name.contains(is_cyrillic)
        && !is_name(&node.name)
        && !BROWSER_LABELS.iter().any(|own| node.name.starts_with(own))
}

#[test]
fn pages_fit_each_screen_in_each_language() {
    let centre = WebFixture::shared();
    let daria = centre.start_agent("daria", &centre.gateway);
    let customer = json!({
        "name": "Max Example",
        "from": "+380670001234",
        "order": "https://shop.example/orders/2026-12-20/0123456789abcdef0123456789abcdef0123456789abcdef",
    });
    centre.enqueue_email("books", "orders", &customer);
    handle_contact(&daria, "Waits for two books. They come on Monday, and he picks them up.");
    centre.enqueue_email("more-books", "orders", &customer);
    daria.wait_for_all(&["Earlier contacts", "Solved"]);
    assert_fits(&daria, "offer-en");
    daria.press("Enter");
    daria.find("heading", "Writing");
    daria.fill("textbox", "Notes", "Adds a third one.");

    let at = |path: &str| format!("http://{}/{path}", centre.gateway.address);
    let floor = daria.open_tab(&at("floor"));
    let wall = daria.open_tab(&at("wall#queues=orders"));
    floor.find("heading", "Queues");
    floor.find("button", "Daria");
    wall.find("heading", "Orders");
    // The wallboard must also fit with all queues. It rotates through them, so do not wait for a
    // specific queue.
    wall.evaluate("location.hash = ''");
    for language in ["en", "uk", "ru"] {
        if language != "en" {
            // The language applies to all pages in the browser.
            wall.press("L");
        }
        for (name, page) in [("agent", &daria), ("floor", &floor), ("wall", &wall)] {
            page.wait_for_script(&format!("document.documentElement.lang === '{language}'"));
            if language != "en" {
                page.wait_for_condition("all of it translated", |seen| {
                    !seen.iter().any(is_untranslated)
                });
            } else {
                axe::assert_accessible(page);
            }
            assert_fits(page, &format!("{name}-{language}"));
        }
        for form in ["steer", "move", "listen", "closing", "waiting"] {
            floor.evaluate(&format!("document.getElementById('{form}').showModal()"));
            floor.wait_for_condition("a form", |seen| seen.iter().any(|one| one.role == "dialog"));
            if language != "en" {
                floor.wait_for_condition("all of it translated", |seen| {
                    !seen.iter().any(is_untranslated)
                });
            }
            floor.screenshot(&format!("floor-{form}-{language}"));
            floor.evaluate(&format!("document.getElementById('{form}').close()"));
        }
    }
}

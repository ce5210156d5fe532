//! The shell, and the layout of every screen at each size and in each language.

use std::fs;

use i18n::Language;
use serde_json::json;

use super::agent::handle_contact;
use super::fixture::WebFixture;
use super::page::{AxNode, Page};
use super::{axe, controls};

/// Width, height and device pixel ratio of a laptop, a phone, and the laptop at 200% zoom.
pub const VIEWPORTS: [(u32, u32, u32); 3] = [(1280, 720, 1), (390, 844, 2), (640, 360, 2)];
/// Script that lists the elements that cause horizontal scrolling in the page or an open dialog.
const OVERFLOWING_ELEMENTS: &str = "(() => {
    const places = [...document.querySelectorAll('html, .frame, .page, .workspace, .drawer__body, dialog, .dialog__body')]
    const wide = places.find(({scrollWidth, clientWidth}) => scrollWidth > clientWidth)
    if (!wide) return ''
    const end = wide.getBoundingClientRect().left + wide.clientWidth
    const beyond = [...wide.querySelectorAll('*')].filter(one => one.getBoundingClientRect().right > end)
    return `${wide.className} ${wide.scrollWidth} > ${wide.clientWidth}: ${beyond.slice(0, 8).map(one => one.cloneNode().outerHTML).join(' ')}`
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

const SUPERVISOR_PATHS: &[&str] = &[
    "floor",
    "floor/agents",
    "floor/workforce",
    "floor/incidents",
    "floor/announcements",
    "contacts",
    "messages",
    "reports",
    "quality",
    "quality/report",
    "quality/cards/+",
    "my-reviews",
    "campaigns",
    "do-not-call",
    "admin/queues",
    "admin/hours",
    "admin/scripts",
    "admin/codes",
];
const ADMIN_PATHS: &[&str] = &[
    "admin/people",
    "admin/keys",
    "admin/webhooks",
    "admin/audit",
    "admin/erasure",
    "admin/backups",
    "admin/configuration",
];
/// Script that lists the drawer's buttons that open a dialog.
const DRAWER_ACTIONS: &str = "document.querySelectorAll('.drawer :is(.agent-actions, .btn-group) button, .drawer__foot button:first-child')";

/// Labels that the browser adds to fields in its own language.
const BROWSER_LABELS: [&str; 2] = ["Show date picker", "Show time picker"];

/// Asserts that neither the page nor its open dialog scrolls horizontally at any screen size.
pub fn assert_fits(page: &Page<'_>, name: &str) {
    for (width, height, scale) in VIEWPORTS {
        page.resize(width, height, scale);
        page.screenshot(&format!("{name}-{width}x{height}"));
        assert_eq!(page.evaluate(OVERFLOWING_ELEMENTS), "", "{name} at {width}×{height}");
    }
}

/// Returns whether `node`'s accessible name looks untranslated: it has no Cyrillic letter, and a
/// word that is not an acronym, a random id or part of `user_text`.
fn is_untranslated(node: &AxNode, user_text: &str) -> bool {
    let is_cyrillic = |letter: char| ('\u{400}'..='\u{4ff}').contains(&letter);
    let is_id = |part: &str| part.len() >= 12 && part.bytes().all(|byte| byte.is_ascii_hexdigit());
    let parts = node.name.split_whitespace().filter(|part| !is_id(part));
    let mut words = parts.flat_map(|part| part.split(|letter: char| !letter.is_alphabetic()));
    UI_TEXT_ROLES.contains(&node.role.as_str())
        && !node.name.contains(is_cyrillic)
        && words.any(|word| word.contains(char::is_lowercase) && !user_text.contains(word))
        && !BROWSER_LABELS.iter().any(|own| node.name.starts_with(own))
}

/// Asserts that the page is in `language` and fits every screen size.
fn inspect(page: &Page<'_>, name: &str, language: Language, user_text: &str) {
    let name = format!("{name}-{}", language.code());
    page.wait_until_loaded();
    let tree = page.ax_tree();
    let untranslated = tree.iter().find(|node| is_untranslated(node, user_text));
    assert_eq!(untranslated.map(|node| &node.name), None, "{name}");
    assert_fits(page, &name);
    let is_defect = |error: &&String| error.contains("Runtime.");
    assert_eq!(page.errors().iter().find(is_defect), None, "{name}");
}

/// Navigates within the application, which is faster than loading a document.
pub fn follow(page: &Page<'_>, path: &str) {
    page.evaluate(&format!(
        "history.pushState(null, '', '/{path}'); dispatchEvent(new Event('popstate'))"
    ));
}

#[test]
fn pages_fit_each_screen_in_each_translation() {
    // Other tests' customers and notes would look like untranslated text.
    let centre = WebFixture::isolated("screens");
    let daria = centre.start_agent("daria", &centre.gateway);
    let customer = json!({
        "name": "Max Example",
        "from": "+380670001234",
        "order": "https://shop.example/orders/2026-12-20/0123456789abcdef0123456789abcdef0123456789abcdef",
    });
    let config = fs::read_to_string(centre.world.data_path("centre.toml")).expect("readable");
    // The audit log names cluster operations by their commands.
    let audit = centre.world.must_run(&["audit", "list"]);
    let user_text = format!("{config} {customer} {audit}");
    centre.enqueue_email("books", "orders", &customer);
    handle_contact(&daria, "Ordered two books, and will collect them on Monday.");
    centre.enqueue_email("more-books", "orders", &customer);
    centre.enqueue_email("tour", "tours", &customer);
    daria.wait_for_all(&["Answer", "Solved"]);
    assert_fits(&daria, "offer-en");
    daria.click("button", "Answer");
    daria.find("heading", "In progress");

    let at = |path: &str| format!("{}/{path}", centre.gateway.web_app_url);
    let supervisor = daria.open_tab(&at("floor"));
    let admin = centre.onboard("zinaida", &centre.gateway);
    // The escaping test covers English, whose texts are also shorter.
    for language in [Language::Ukrainian, Language::Russian] {
        let inspect = |page: &Page<'_>, name: &str| inspect(page, name, language, &user_text);
        daria.set_language(language);
        daria.find("textbox", "Notes");
        inspect(&daria, "agent");
        // The language applies to all pages in the browser.
        supervisor.navigate(&at("wall"));
        supervisor.wait_for_language(language);
        inspect(&supervisor, "wall");
        supervisor.navigate(&at("floor"));
        supervisor.wait_for_language(language);
        admin.set_language(language);
        for (page, paths) in [(&supervisor, SUPERVISOR_PATHS), (&admin, ADMIN_PATHS)] {
            for path in paths {
                follow(page, path);
                inspect(page, path);
            }
        }
        for path in ["floor/agents/daria", "floor/queues/tours"] {
            follow(&supervisor, path);
            inspect(&supervisor, path);
            let count =
                supervisor.evaluate(&format!("{DRAWER_ACTIONS}.length")).as_u64().expect("a count");
            assert!(count >= 2, "{path} has {count} actions");
            for index in 0..count {
                supervisor.evaluate(&format!("{DRAWER_ACTIONS}[{index}].click()"));
                supervisor.find("dialog", "");
                supervisor.wait_for_actions();
                inspect(&supervisor, &format!("{path}/{index}"));
                supervisor.resize(390, 844, 2);
                controls::assert_reachable(&supervisor, path);
                supervisor.press("Escape");
                supervisor.wait_for_script("!document.querySelector('dialog')");
            }
        }
    }
}

#[test]
fn shell_offers_only_permitted_screens_and_keeps_the_theme() {
    let centre = WebFixture::shared();
    let page = centre.onboard("larysa", &centre.gateway);
    page.click("link", "Reports");
    page.wait_for_script("document.querySelector('h1:focus').textContent === 'Reports'");
    let forbidden = r#"document.querySelectorAll('.nav :is([href="/admin"], [href="/"])').length"#;
    assert_eq!(page.evaluate(forbidden), 0, "a viewer is neither an administrator nor an agent");
    follow(&page, "admin");
    page.wait_for_all(&["No access"]);

    // A menu that opens while a screen is loading stays open.
    page.evaluate(
        r#"document.querySelector('.nav [href="/reports"]').click()
        document.querySelector('.account').click()"#,
    );
    page.wait_for_script("document.querySelector('main .subbar') !== null");
    page.find("menuitem", "Sign out");
    page.press("Escape");

    page.resize(390, 844, 2);
    page.touch("button", "More");
    page.find("menuitem", "Incidents");
    axe::assert_accessible(&page);
    page.touch("menuitemradio", "Dark");
    page.reload();
    page.wait_for_script("getComputedStyle(document.body).colorScheme === 'dark'");

    page.open_account_menu();
    page.click("menuitem", "Sign out");
    page.fill("textbox", "User name", "larysa");
    page.press("Enter");
    page.wait_for_script("document.activeElement.matches('[name=password][aria-invalid=true]')");
    page.wait_for_value("larysa");
    axe::assert_accessible(&page);
    assert_fits(&page, "sign-in");

    let old_browser = json!({ "source": "delete AbortSignal.any" });
    page.call("Page.addScriptToEvaluateOnNewDocument", old_browser);
    page.reload();
    page.find("heading", "Unsupported browser");
}

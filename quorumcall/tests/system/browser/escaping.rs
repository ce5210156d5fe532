//! Checks that user-supplied text is escaped on every page and does not break the layout.

use serde_json::json;

use super::agent::handle_contact;
use super::fixture::{AWKWARD_SUFFIX, WebFixture};
use super::page::Page;
use super::screens::assert_fits;

const MARKUP: &str = "<img src=x onerror=alert(1)> \"&amp;' {name}";
/// A customer-supplied URL, which agents must not open by accident.
const CUSTOMER_URL: &str = "https://example.net/";
const NOTES: &str = "</textarea><script>alert(2)</script>";
/// Test text that stresses the layout: right-to-left script and a word wider than a phone screen.
const LONG_TEXT: &str = "שלום Rindfleischetikettierungsüberwachungsaufgabenübertragungsgesetz";
/// Script that counts elements that could only come from unescaped test strings.
const INJECTED_ELEMENTS: &str =
    "document.querySelectorAll('i:not(:empty), img, u, body script').length";

/// Asserts that the page shows `texts` literally and still fits every screen size.
fn assert_layout_intact(page: &Page<'_>, name: &str, texts: &[&str]) {
    page.wait_for_all(texts);
    page.wait_until_loaded();
    assert_eq!(page.evaluate(INJECTED_ELEMENTS), 0, "markup on the page: {name}");
    assert_fits(page, &format!("odd-{name}"));
}

#[test]
fn user_text_is_escaped_and_fits_on_every_page() {
    let centre = WebFixture::shared();
    let queue = format!("Returns{AWKWARD_SUFFIX}");
    let vira = centre.start_agent("vira", &centre.gateway);
    let customer = json!({
        "name": MARKUP, "customer": "c-7", "<b>order</b>": "<i>12</i>", "page": CUSTOMER_URL,
    });
    centre.enqueue_email("broken", "returns", &customer);
    vira.find("heading", MARKUP);
    assert_layout_intact(&vira, "offer", &["<b>order</b>", "<i>12</i>", CUSTOMER_URL, &queue]);
    // The CRM receives the name as a single value, and Enter still answers the offer.
    vira.wait_for_all(&["Open in CRM"]);
    let links =
        format!("[...document.links].filter(link => link.href === '{CUSTOMER_URL}').length");
    assert_eq!(vira.evaluate(&links), 0, "a customer's URL is not a link");
    vira.wait_for_script("document.querySelector('iframe')?.inert === true");
    vira.wait_for_condition("the customer in the CRM", |_| {
        centre.crm.requests_for("broken").len() > 1
    });
    vira.wait_for_script("document.activeElement.matches('button') && document.activeElement.textContent.startsWith('Answer')");
    let requests = centre.crm.requests_for("broken").join("\n").to_lowercase();
    let name = "%3cimg%20src%3dx%20onerror%3dalert%281%29%3e%20%22%26amp%3b%27%20%7bname%7d";
    assert!(requests.starts_with(&format!("get /open?name={name}&id=broken http")), "{requests}");
    for secret in ["cookie:", "referer:"] {
        assert!(!requests.contains(secret), "{requests}");
    }

    handle_contact(&vira, NOTES);
    let customer = json!({ "name": LONG_TEXT, "customer": "c-7", "order": LONG_TEXT });
    centre.enqueue_email("broken-too", "returns", &customer);
    vira.find("heading", LONG_TEXT);
    let result = format!("Broken{AWKWARD_SUFFIX}");
    assert_layout_intact(&vira, "past", &["History", &result, NOTES]);

    let at = |path: &str| format!("{}/{path}", centre.gateway.web_app_url);
    let page = vira.open_tab(&at("floor#contacts?queue=returns"));
    page.resize(1280, 720, 1);
    assert_layout_intact(&page, "contacts", &[MARKUP, &result, &queue]);
    page.click("button", MARKUP);
    assert_layout_intact(&page, "record", &[NOTES, "<i>12</i>"]);
    let agent = format!("Vira{AWKWARD_SUFFIX}");
    for (path, text) in [
        ("floor/queues/returns", LONG_TEXT),
        ("floor/agents/vira", &agent),
        ("reports?queue=returns", &queue),
        ("admin/people/vira", &agent),
        ("admin/queues", &queue),
        ("admin/codes", &result),
    ] {
        page.navigate(&at(path));
        assert_layout_intact(&page, path, &[text]);
    }
    let wall = vira.open_tab(&at("wall#queues=returns"));
    wall.find("heading", &queue);
    assert_layout_intact(&wall, "wall", &[&queue]);
}

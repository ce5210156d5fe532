//! Checks that user-supplied text is escaped on every page and does not break the layout.

use serde_json::json;

use super::agent::handle;
use super::centre::{Centre, ODD};
use super::page::Page;
use super::screens::fits;

const MARKUP: &str = "<img src=x onerror=alert(1)> \"&amp;' {name}";
/// A customer-supplied URL, which agents must not open by accident.
const PAGE: &str = "https://example.net/";
const NOTES: &str = "</textarea><script>alert(2)</script>";
/// Right-to-left text and a word wider than a phone screen.
const LONG: &str = "שלום Rindfleischetikettierungsüberwachungsaufgabenübertragungsgesetz";
/// Script that counts elements that could only come from unescaped test strings.
const MADE: &str = "document.querySelectorAll('i, img, u, script:not([src])').length";

/// Asserts that the page shows `texts` literally and still fits every screen size.
fn keeps_its_shape(page: &Page<'_>, name: &str, texts: &[&str]) {
    page.until(texts);
    assert_eq!(page.run(MADE), 0, "markup on the page: {name}");
    fits(page, &format!("odd-{name}"));
}

#[test]
fn user_text_is_escaped_and_fits_on_every_page() {
    let Some(centre) = Centre::shared() else { return };
    let queue = format!("Returns{ODD}");
    let vira = centre.begin("vira", &centre.gateway);
    let customer = json!({
        "name": MARKUP, "customer": "c-7", "<b>order</b>": "<i>12</i>", "page": PAGE,
    });
    centre.write("broken", "returns", &customer);
    vira.find("heading", MARKUP);
    keeps_its_shape(&vira, "offer", &["<b>order</b>", "<i>12</i>", PAGE, &queue]);
    // The CRM receives the name as a single value, and Enter still answers the offer.
    vira.find("link", "Customer’s card");
    assert_eq!(
        vira.run("document.querySelectorAll('#contacts a').length"),
        1,
        "there is exactly one link"
    );
    vira.until_true("document.querySelector('iframe')?.inert === true");
    vira.until_so("the customer in the CRM", |_| centre.crm.asked("broken").len() > 1);
    vira.until_true("document.activeElement?.dataset.do === 'accept'");
    let asked = centre.crm.asked("broken").join("\n").to_lowercase();
    let name = "%3cimg%20src%3dx%20onerror%3dalert%281%29%3e%20%22%26amp%3b%27%20%7bname%7d";
    assert!(asked.starts_with(&format!("get /open?name={name}&id=broken http")), "{asked}");
    for secret in ["cookie:", "referer:"] {
        assert!(!asked.contains(secret), "{asked}");
    }

    handle(&vira, NOTES);
    let customer = json!({ "name": LONG, "customer": "c-7", "order": LONG });
    centre.write("broken-too", "returns", &customer);
    vira.find("heading", LONG);
    let result = format!("Broken{ODD}");
    keeps_its_shape(&vira, "past", &["Earlier contacts", &result, NOTES]);

    let at = |path: &str| format!("{}/{path}", centre.gateway.pages);
    let floor = vira.open_beside(&at("floor#live?queue=returns"));
    floor.click("button", LONG);
    floor.find("heading", "broken-too");
    keeps_its_shape(&floor, "waiting", &[LONG]);
    floor.click("button", "Close");
    floor.go(&at("floor#contacts?queue=returns"));
    keeps_its_shape(&floor, "contacts", &[MARKUP, &result, &queue]);
    floor.go(&at("floor#now"));
    floor.find("button", &format!("Vira{ODD}"));
    keeps_its_shape(&floor, "floor", &[&queue]);
    let wall = vira.open_beside(&at("wall#queues=returns"));
    wall.find("heading", &queue);
    keeps_its_shape(&wall, "wall", &[&queue]);
}

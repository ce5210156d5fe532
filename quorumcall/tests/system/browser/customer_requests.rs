//! A customer's request for access or erasure, answered in the web app.

use serde_json::json;
use test_support::ClusterPermit;

use super::axe::assert_accessible;
use super::dashboards::CAPTURE_DOWNLOAD;
use super::fixture::WebFixture;
use crate::world::json as parsed;

const CUSTOMER: &str = "greta@example.org";
const SUBMIT: &str = "document.querySelector('dialog[open] [type=submit]').click()";

#[test]
fn customer_is_exported_and_erased_without_being_named_in_the_audit_log() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("customer-requests");
    centre.enqueue_email("own", "letters", &json!({ "from": CUSTOMER }));
    let claim = json!({ "from": CUSTOMER, "unverified": "true", "inbox": "mail" });
    centre.enqueue_email("claimed", "letters", &claim);
    centre.withdraw("own");
    let page = centre.onboard("zinaida", &centre.gateway);
    page.resize(1440, 900, 1);
    page.click("link", "Admin");
    page.click("link", "Erasure");
    page.fill("textbox", "Phone number", CUSTOMER);
    page.press("Enter");

    page.wait_for_all(&["is in a conversation now"]);
    page.evaluate(CAPTURE_DOWNLOAD);
    page.click("button", "Export data");
    page.wait_for_all(&["only claimed this address"]);
    page.wait_for_script("Boolean(window.saved)");
    assert_accessible(&page);
    page.screenshot("customer-export");
    let export = parsed(page.evaluate("saved").as_str().expect("text"));
    assert_eq!(
        [&export["contacts"][0]["contact"], &export["unverified"]["live"][0]["id"]],
        ["own", "claimed"]
    );
    assert_eq!(export["live"], json!([]));

    page.click("button", "Erase customer");
    page.fill("textbox", "to confirm", CUSTOMER);
    page.fill("textbox", "Reason", "Request from Greta@example.org");
    page.wait_for_all(&["cannot be undone"]);
    page.evaluate(SUBMIT);
    page.wait_for_all(&["the audit log would keep"]);
    page.screenshot("customer-erasure-reason");
    page.fill("textbox", "Reason", "Ticket 17");
    page.evaluate(SUBMIT);
    page.wait_for_all(&["Erased ids and number forms: 1", "with this customer’s data expires by"]);

    let log = centre.world.must_run(&["audit", "list", "-o", "json"]);
    assert!(log.contains("customer export") && !log.to_lowercase().contains("greta"), "{log}");
}

//! Hot-desking PINs in the web app.

use serde_json::json;
use test_support::ClusterPermit;

use super::admin_api::Session;
use super::axe::assert_accessible;
use super::fixture::WebFixture;

const PIN: &str = "480273";

#[test]
fn agent_sets_a_pin_and_an_admin_removes_it() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("phone-pins");
    let browser = centre.new_browser("agent");
    let page = centre.start_agent_in(&browser, "anna", &centre.gateway);
    page.open_account_menu();
    page.click("menuitem", "Hot-desking PIN");
    for (pin, repeated, result) in [
        (PIN, "480274", "do not match"),
        ("123456", "123456", "Avoid sequences"),
        (PIN, PIN, "PIN set"),
    ] {
        page.fill("textbox", "New PIN", pin);
        page.fill("textbox", "Repeat the PIN", repeated);
        page.press("Enter");
        page.wait_for_all(&[result]);
    }

    let supervisor = Session::of(&centre, "maria");
    supervisor.expect(403, "GET /v1/agents/anna/pin", &json!(null));
    supervisor.post(403, "/v1/agents/anna/set-pin", &json!({ "pin": PIN }));

    let admin = centre.onboard("zinaida", &centre.gateway);
    admin.resize(1440, 900, 1);
    admin.navigate(&format!("{}/admin/people/anna", centre.gateway.web_app_url));
    admin.click("button", "Access");
    admin.click("button", "Hot-desking PIN");
    admin.wait_for_all(&["Current PIN set"]);
    assert_accessible(&admin);
    admin.screenshot("phone-pin");
    admin.click("button", "Remove PIN");
    admin.wait_for_all(&["PIN removed"]);
    let audit_log = centre.world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("agent set-pin") && audit_log.contains("agent clear-pin"));
}

//! An agent's shift by keyboard alone, during which the agent's site is killed.

use std::fs;

use proto::stored::v1::contact_command::{Command, HangUp};
use rustix::process::{Signal, kill_process};
use serde_json::json;
use test_support::ClusterPermit;

use super::agent::answer;
use super::axe::assert_accessible;
use super::fixture::{WebFixture, start_gateway};
use super::page::Page;
use super::pbx::MockPbx;
use crate::world::reserve_address;

const CUSTOMER: &str = "+380670004567";
/// The agent takes calls and e-mails. The second disposition has the first key.
const CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "desk"
name = "Front desk"
channels = ["voice", "email"]
offer_timeout = "10m"
connect_timeout = "10m"
wrap_up = "10m"

[[queue]]
id = "hebrew"
name = "תמיכה"

[[agent]]
id = "iryna"
name = "Iryna"
home_site = "kyiv"
queues = { desk = 1, hebrew = 1 }
capacity = { email = 1 }

[[disposition]]
id = "upgraded"
name = "Upgraded"
key = "1"
"#;
/// Script that checks that the right-to-left queue name is drawn to the left of its count.
const NAME_PRECEDES_COUNT: &str = "(() => {
    const row = [...document.querySelectorAll('.my-queues tr')].find(row => row.textContent.includes('תמיכה'))
    const [name, count] = [...row.children].map(cell => {
        const range = new Range()
        range.selectNodeContents(cell)
        return range.getBoundingClientRect()
    })
    return name.width > 0 && name.right <= count.left
})()";
/// The most tab stops between any two controls of the workspace.
const TAB_STOPS_MAX: usize = 60;

/// Waits for the agent's `state`, and checks the page's accessibility in that state.
fn reach(page: &Page<'_>, state: &str) {
    page.wait_for_exact_text("state", state);
    assert_accessible(page);
}

/// Presses Tab until the focused control's text contains `label`.
fn tab_to(page: &Page<'_>, label: &str) {
    let is_focused = format!(
        "document.activeElement.matches('button') && document.activeElement.textContent.includes({})",
        json!(label)
    );
    let is_reached = (0..TAB_STOPS_MAX).any(|_| {
        page.press("Tab");
        page.evaluate(&is_focused) == true
    });
    assert!(is_reached, "Tab does not reach {label:?}");
}

#[test]
fn agent_works_a_shift_by_keyboard_through_site_loss() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::with_three_sites("pages-shift");
    let run = |args: &[&str]| centre.world.must_run(args);
    let file = centre.world.data_path("shift.toml").display().to_string();
    fs::write(&file, CONFIG).expect("writable");
    run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let _lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    let page = centre.onboard("iryna", &kyiv);
    reach(&page, "Not ready");
    page.wait_for_script(NAME_PRECEDES_COUNT);

    run(&[
        "announcement",
        "post",
        "Cards <b>fail</b>",
        "--queue",
        "desk",
        "--yes",
        "--reason",
        "test",
    ]);
    page.wait_for_all(&["Cards <b>fail</b>", "Front desk"]);
    assert_accessible(&page);
    tab_to(&page, "Acknowledge");
    page.press("Enter");
    page.find("heading", "Announcements");
    page.press("Alt+R");
    reach(&page, "Available");

    // Text that is typed while the call connects is kept.
    pbx.enqueue_call("call", "desk", CUSTOMER);
    reach(&page, "Incoming call");
    page.press("Enter");
    page.type_text("He wants ");
    reach(&page, "Connecting");
    pbx.connect();
    reach(&page, "On call");
    page.type_text("a faster plan.");
    page.press_shortcut("Alt+K");
    page.find("textbox", "Tones sent");
    page.type_text("1x10#");
    assert_eq!(pbx.wait_for_dtmf(4), "110#");
    assert_accessible(&page);
    page.press("Escape");
    page.press_shortcut("Alt+H");
    reach(&page, "Hold not confirmed");
    pbx.confirm_hold(true);
    reach(&page, "On hold");
    page.press_shortcut("Alt+H");
    centre.wait_for_resource("contacts/call", |it| it["state"] == "connected");
    pbx.confirm_hold(false);
    page.wait_for_exact_text("state", "On call");
    page.press_shortcut("Alt+T");
    page.find("button", "Front desk");
    assert_accessible(&page);
    page.press("Escape");
    pbx.send_command(Command::HangUp(HangUp { contact: "call".to_owned() }));
    reach(&page, "Wrap-up");
    page.press_shortcut("Alt+1");
    page.press_shortcut("Alt+F");
    centre.wait_for_resource("contacts/call", |it| {
        it["disposition"] == "upgraded" && it["notes"] == "He wants a faster plan."
    });
    page.wait_for_all(&["My recent contacts", "He wants a faster plan."]);
    reach(&page, "Available");

    page.press("Ctrl+K");
    page.find("searchbox", "Name, number or e-mail");
    page.type_text("45");
    page.press("Enter");
    page.wait_for_all(&["Enter at least 3 letters or digits."]);
    page.type_text("67");
    page.press("Enter");
    page.find("heading", "Results");
    page.wait_for_script(
        "document.querySelector('.search-results').textContent.includes('faster plan')",
    );
    assert_accessible(&page);
    page.press("Escape");
    page.wait_for_condition("the search in the audit log", |_| {
        let entries = run(&["audit", "list", "-o", "json"]);
        assert!(!entries.contains("text=4567"), "the search text is hashed: {entries}");
        entries.contains("text=")
    });

    // Kyiv's node and gateway die in the middle of a contact.
    centre.enqueue_email("letter", "desk", &json!({ "name": "Max Example" }));
    answer(&page);
    page.wait_for_exact_text("state", "In progress");
    page.type_text("Before. ");
    let (site, node) = &centre.world.nodes[0];
    assert_eq!(site, "kyiv");
    for process in [kyiv.pid(), rustix::process::Pid::from_child(node)] {
        kill_process(process, Signal::KILL).expect("the process is running");
    }
    page.type_text("During.");
    page.wait_for_all(&["Connected to Lviv", "Kyiv is down.", "Saved"]);
    reach(&page, "In progress");
    // A dialog opens for the first time, with neither the page's site nor a cache to load it from.
    page.call("Network.enable", json!({}));
    page.call("Network.setBypassServiceWorker", json!({ "bypass": true }));
    page.call("Network.setCacheDisabled", json!({ "cacheDisabled": true }));
    page.press_shortcut("Alt+D");
    page.find("combobox", "Queue");
    assert_accessible(&page);
    page.press("Escape");
    page.press("Alt+P");
    page.find("menuitemradio", "Lunch");
    assert_accessible(&page);
    page.press("1");
    page.wait_for_all(&["Next: Lunch"]);
    page.press_shortcut("Alt+E");
    reach(&page, "Wrap-up");
    page.press_shortcut("Alt+F");
    reach(&page, "Lunch");
    page.wait_for_all(&["Max Example", "Before. During."]);

    page.press("Alt+P");
    page.find("menuitem", "Go offline");
    page.press("End");
    page.press("Enter");
    reach(&page, "Offline");
}

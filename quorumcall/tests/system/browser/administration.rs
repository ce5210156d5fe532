//! The administration screens in a browser.

use std::fs;

use acd::features::prompts::wav;
use rustix::process::{Signal, kill_process};
use serde_json::json;
use test_support::ClusterPermit;

use super::admin_api::Session;
use super::agent::answer;
use super::axe::assert_accessible;
use super::fixture::{AWKWARD_SUFFIX, WebFixture, start_gateway};
use super::page::Page;
use super::pbx::MockPbx;
use crate::http::Gateway;
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, reserve_address};

const CONFIG: &str = r#"
[[principal]]
id = "editor"
roles = ["admin", "supervisor"]

[[calendar]]
id = "office"
name = "Office"
time_zone = "Europe/Kyiv"
weekly = { mon = ["09:00-18:00"] }
"#;
const CUSTOMER: &str = "+380441234567";
const REASON: &str = "Request <u>17</u>";
const TOP_DIALOG: &str = "[...document.querySelectorAll('dialog[open]')].at(-1)";

/// Hands the configuration to the web app, and opens the People section as an administrator.
fn open_admin<'a>(centre: &'a WebFixture, gateway: &Gateway) -> Page<'a> {
    let file = centre.world.data_path("admin.toml");
    fs::write(&file, CONFIG).expect("writable");
    centre.world.must_run(&["apply", "-f", file.to_str().expect("UTF-8"), "--yes"]);
    centre.world.must_run(&["config", "owner", "web", "--all", "--yes"]);
    let page = centre.onboard("editor", gateway);
    page.resize(1440, 900, 1);
    page.click("link", "Admin");
    page.find("link", "Add person");
    page
}

/// Waits for `texts`, then checks accessibility and that no user's text has become markup.
fn inspect(page: &Page<'_>, texts: &[&str]) {
    page.wait_for_all(texts);
    assert_eq!(page.evaluate("document.querySelectorAll('u').length"), 0);
    assert_accessible(page);
}

/// Submits the topmost dialog, and returns whether it has closed.
fn submit(page: &Page<'_>) -> bool {
    page.evaluate(&format!("(window.sent = {TOP_DIALOG}).querySelector('[type=submit]').click()"));
    page.wait_for_script("!sent.isConnected || !sent.querySelector('[aria-busy=true]')");
    page.evaluate("sent.isConnected") == false
}

/// Checks that a plan shows `texts`, and applies it.
fn confirm(page: &Page<'_>, texts: &[&str]) {
    page.fill("textbox", "Reason", REASON);
    inspect(page, texts);
    // Requests fail while there is no leader, so retry as a user would.
    assert!((0..5).any(|_| submit(page)), "the plan was not applied");
}

/// Returns the secret that a dialog shows, and closes the dialog.
fn take_secret(page: &Page<'_>, label: &str) -> String {
    let secret = page.find("textbox", label).value;
    inspect(page, &["shown only once"]);
    page.click("button", "Done");
    secret
}

fn wait_for_error_at(page: &Page<'_>, field: &str) {
    page.wait_for_script(&format!(
        "document.activeElement.matches('[name=\"{field}\"][aria-invalid=true]')"
    ));
}

fn import(page: &Page<'_>, csv: &str) {
    page.wait_for_all(&["CSV file"]);
    page.evaluate(&format!(
        "{{ const chosen = new DataTransfer()
            chosen.items.add(new File([{}], 'people.csv'))
            document.querySelector('[type=file]').files = chosen.files }}",
        json!(csv)
    ));
    page.click("button", "Review changes");
}

#[test]
fn agent_added_during_site_loss_takes_a_call() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::with_three_sites("admin-site-loss");
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let page = open_admin(&centre, &lviv);
    page.wait_for_script("navigator.serviceWorker.controller !== null");
    page.click("link", "Add person");
    page.fill("textbox", "Display name", "Ivo Koval");
    page.select_option("Home site", "Kyiv");
    page.click("button", "Add queue");
    page.select_option("Queue", "Hotline");
    assert!(submit(&page));
    page.click("button", "Add skill");
    page.fill("combobox", "Skill", "Polish");
    inspect(&page, &["type a new name"]);
    assert!(submit(&page));
    inspect(&page, &["unsaved changes"]);
    page.click("button", "Review changes");
    page.find("textbox", "Reason");

    kill_process(lviv.pid(), Signal::KILL).expect("the process is running");
    centre.world.signal("lviv", Signal::KILL);
    confirm(&page, &["Ivo Koval", "Hotline", "Polish", "Level 5"]);
    confirm(&page, &["The link works once"]);
    let link = take_secret(&page, "Invitation link");
    assert!(link.starts_with(&kyiv.web_app_url), "{link} must avoid the lost site");

    page.click("link", "Hours and holidays");
    page.click("link", "Office");
    page.click("button", "Add holiday");
    page.type_text("01012099");
    page.fill("textbox", "Monday", "nine to five");
    page.click("button", "Review changes");
    wait_for_error_at(&page, "weekly.mon");
    inspect(&page, &["Enter hours such as"]);
    page.fill("textbox", "Monday", "9-17");
    page.click("button", "Review changes");
    let entered = ["Holiday", "1 January 2099", "Monday", "09:00–17:00"];
    confirm(&page, &entered);
    page.click("link", "Audit log");
    page.click("button", "Save opening hours");
    inspect(&page, &[&entered[..], &[REASON]].concat());
    assert!(centre.world.must_run(&["config", "export"]).contains("polish = 5"));

    let agent = centre.open_page(&link);
    agent.fill("textbox", "New password", "four words nobody combines");
    agent.press("Enter");
    agent.wait_for_all(&["user name ivo-koval"]);
    agent.press("Enter");
    agent.find("heading", "Not ready");
    agent.press("Alt+R");
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    pbx.enqueue_call("first", "hotline", CUSTOMER);
    answer(&agent);
    assert_eq!(pbx.connect(), "first");
    agent.find("button", "Hold");
}

#[test]
fn people_are_imported_edited_and_deactivated() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-people");
    let page = open_admin(&centre, &centre.gateway);
    inspect(&page, &[AWKWARD_SUFFIX]);
    page.click("button", "Import CSV");
    import(&page, "Login;Name;Site\r\nivo;Ivo <u>K</u>;Kyiv\r\nivo2;Ivo Two;Atlantis\r\n");
    inspect(&page, &["Nothing was imported", "Atlantis"]);
    import(
        &page,
        "Konto;Name;Site;Role\r\nivo;Ivo <u>K</u>;Kyiv;\r\nivo2;Ivo Two;Lviv;agent, Operator\r\n",
    );
    page.select_option("Read “Konto” as", "Login");
    inspect(&page, &["3 = 2 used + 1 skipped"]);
    page.screenshot("people-mapping");
    page.click("button", "Review changes");
    confirm(&page, &["Ivo <u>K</u>", "Ivo Two", "ivo2 (Cluster operator)"]);

    page.fill("searchbox", "Filter by name", "ivo");
    page.wait_for_all(&["People: 2 of"]);
    page.click("checkbox", "Select all");
    page.click("button", "Actions");
    page.click("menuitem", "Edit selected people");
    page.select_option("Queue", "Sales");
    inspect(&page, &["2 people"]);
    page.click("button", "Review changes");
    confirm(&page, &["Sales", "Apply 2 changes"]);
    page.find("cell", "Sales");

    // The gateway rejects the name, and the other input survives.
    page.click("link", "Ivo <u>K</u>");
    page.fill("textbox", "Phone extension", "204");
    page.fill("textbox", "Display name", &"я".repeat(150));
    page.click("button", "Review changes");
    wait_for_error_at(&page, "name");
    page.wait_for_value(&"я".repeat(150));
    assert_accessible(&page);
    page.fill("textbox", "Display name", "Ivo <u>Koval</u>");
    page.click("button", "Review changes");
    page.fill("textbox", "Reason", REASON);

    // Another user renames and moves the agent after the plan was shown.
    let entry = json!({ "id": "ivo", "name": "Ivan", "home_site": "lviv" });
    let revision = centre.get("agents/ivo")["revision"].take();
    let edit = json!({ "kind": "agent", "id": "ivo", "revision": revision, "entry": entry });
    Session::of(&centre, "olena").post(200, "/v1/config/apply", &json!({ "edits": [edit] }));
    assert!(!submit(&page));
    assert_eq!(centre.get("agents/ivo")["name"], "Ivan");
    inspect(&page, &["Another user changed this"]);
    confirm(&page, &["Another user changed this", "Ivan", "204"]);
    page.find("heading", "Ivo <u>Koval</u>");
    page.wait_for_script("document.querySelector('[name=home_site]').value === 'lviv'");

    let agent = Session::of(&centre, "ivo");
    page.reload();
    page.fill("searchbox", "Filter by name", "ivo");
    page.click("button", "Access");
    inspect(&page, &["Password set"]);
    page.click("button", "Reset password");
    confirm(&page, &["stops working"]);
    take_secret(&page, "Invitation link");
    assert!(!agent.is_signed_in());
    page.wait_for_all(&["Invitation expires"]);
    page.click("button", "Deactivate");
    confirm(&page, &["Sessions end at once"]);
    page.click("button", "Reactivate");
    confirm(&page, &["stay revoked"]);
    page.find("button", "Create invitation");
    page.click("button", "Change history");
    inspect(&page, &["Reactivate account", "Revoke credentials", REASON]);
}

#[test]
fn objects_are_edited_until_the_file_owns_them() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-objects");
    let page = open_admin(&centre, &centre.gateway);
    for (section, kind) in [("Queues", "queue"), ("Codes", "disposition"), ("Skills", "skill")] {
        let name = format!("New <u>{kind}</u>");
        page.click("link", section);
        page.click("button", &format!("Add {kind}"));
        page.fill("textbox", "Name", &name);
        page.fill("textbox", "ID", "not valid");
        page.click("button", "Review changes");
        wait_for_error_at(&page, "id");
        inspect(&page, &["Unsaved changes"]);
        page.fill("textbox", "ID", "added");
        page.click("button", "Review changes");
        confirm(&page, &[&name]);
        page.find("link", &name);
    }
    page.click("link", "New <u>skill</u>");
    page.click("button", "Delete skill");
    confirm(&page, &["Removed"]);
    page.wait_for_all(&["No skills yet"]);

    page.click("link", "Configuration");
    inspect(&page, &["Download centre.toml"]);
    page.click("button", "Hand to the file: Skills");
    confirm(&page, &["become read-only"]);
    page.click("link", "Skills");
    inspect(&page, &["Read-only"]);
    assert!(!page.shows("Add skill"));

    let moved = "agent move anna --to letters --for 1h --reason rush --yes";
    centre.world.must_run(&moved.split(' ').collect::<Vec<_>>());
    page.click("link", "Audit log");
    page.click("button", "Move agent");
    page.click("button", "Undo action");
    confirm(&page, &["Changes to undo: 1 of 1"]);
    assert!(centre.agent_state("anna")["moved"].is_null());
}

#[test]
fn review_marks_every_invalid_field() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-invalid");
    let page = open_admin(&centre, &centre.gateway);
    let review = |fields: &str| {
        page.click("button", "Review changes");
        page.wait_for_script(&format!(
            "[...document.querySelectorAll('[aria-invalid]')].map(it => it.name).sort().join(' ') \
             === '{fields}'"
        ));
    };
    page.click("link", "Add person");
    page.fill("textbox", "Phone extension", "2 04");
    review("id name phone");

    page.click("link", "Hours and holidays");
    page.click("link", "Office");
    page.fill("combobox", "Time zone", "Mars/Base");
    page.fill("textbox", "Monday", "early");
    page.fill("textbox", "Tuesday", "late");
    review("time_zone weekly.mon weekly.tue");
    page.wait_for_value("early");
    assert_accessible(&page);
}

#[test]
fn queue_form_sets_and_clears_call_treatment() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-treatment");
    let file = centre.world.data_path("jazz.wav");
    fs::write(&file, wav::encode(&[1_000; 2_000])).expect("writable");
    centre.world.must_run(&["prompt", "upload", "jazz", file.to_str().expect("UTF-8"), "--yes"]);
    let page = open_admin(&centre, &centre.gateway);
    let export = || centre.world.must_run(&["config", "export"]);
    let before = export();
    let choices = [
        ("When no agent is on duty", "Reject", "Keep waiting"),
        ("Greeting", "jazz", "None"),
        ("Music while waiting", "jazz", "PBX default"),
        ("Periodic announcement", "jazz", "None"),
    ];
    page.click("link", "Queues");
    page.click("link", "Hotline");
    page.fill("spinbutton", "Agents to ring at once", "3");
    page.click("switch", "Call back callers who abandon");
    choices.iter().for_each(|(label, choice, _)| page.select_option(label, choice));
    page.fill("spinbutton", "Interval", "45");
    page.fill("spinbutton", "Calls to record", "25");
    page.click("button", "Review changes");
    confirm(&page, &["Greeting", "When no agent is on duty", "every", "25% of calls"]);
    let after = export().replace('"', "");
    assert!(after.contains("call_back_abandoned = true"), "{after}");
    assert!(after.contains("share = 25") && after.contains("keep = 90d"), "{after}");
    for set in ["ring_all = 3", "empty = reject", "greeting = jazz", "music = jazz", "val = 45s"] {
        assert!(after.contains(set), "{set}: {after}");
    }

    page.wait_for_script("document.querySelector('#config-form') === null");
    page.click("link", "Hotline");
    page.fill("spinbutton", "Agents to ring at once", "1");
    page.fill("spinbutton", "Calls to record", "");
    page.click("switch", "Call back callers who abandon");
    choices.iter().for_each(|(label, _, none)| page.select_option(label, none));
    page.click("button", "Review changes");
    confirm(&page, &["Periodic announcement"]);
    assert_eq!(export(), before);
}

#[test]
fn queue_form_adds_keys_and_rejects_a_repeated_one() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-queue-keys");
    let file = centre.world.data_path("mailbox.toml");
    fs::write(&file, "[[queue]]\nid = 'night'\nname = 'Night'\nchannels = ['message']\n").unwrap();
    centre.world.must_run(&["apply", "-f", file.to_str().expect("UTF-8"), "--yes"]);
    let page = open_admin(&centre, &centre.gateway);
    page.click("link", "Queues");
    page.click("link", "Hotline");
    page.select_option("Phone key", "2");
    page.select_option("Destination", "Take a voicemail for Night");
    page.click("button", "Add key");
    page.evaluate("document.querySelector('[name=\"target.2\"]').selectedIndex = 1");
    page.click("button", "Review changes");
    page.wait_for_all(&["Each key can have only one destination."]);

    page.select_option("Phone key", "9");
    page.click("button", "Review changes");
    confirm(&page, &["2: Take a voicemail for Night", "9: Take a voicemail for Night"]);
    let config = centre.world.must_run(&["config", "export"]);
    assert_eq!(config.matches(r#"voicemail = "night""#).count(), 2, "{config}");
}

#[test]
fn keys_webhooks_and_erasure_take_effect() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("admin-integrations");
    let page = open_admin(&centre, &centre.gateway);
    page.click("link", "Keys");
    page.click("button", "Add service account");
    page.fill("textbox", "ID", "shop");
    page.click("checkbox", "Viewer");
    inspect(&page, &["Enqueues contacts"]);
    page.click("button", "Review changes");
    confirm(&page, &["shop"]);
    page.fill("textbox", "Name", "<u>Shop</u>");
    confirm(&page, &["can act with these roles"]);
    let key = take_secret(&page, "API key");
    let status = || centre.gateway.request(&key, "GET /v1/contacts", "", "").status;
    assert_eq!(status(), 200);
    inspect(&page, &["<u>Shop</u>"]);
    page.click("button", "Revoke <u>Shop</u>");
    confirm(&page, &["stops working at once"]);
    assert_eq!(status(), 401);
    page.click("button", "Edit shop");
    page.click("checkbox", "Viewer");
    page.click("button", "Review changes");
    confirm(&page, &["shop"]);
    page.find("button", "Remove shop");
    page.screenshot("service-accounts");
    page.click("button", "Remove shop");
    confirm(&page, &["keys and certificates stop working"]);
    assert!(!centre.world.must_run(&["config", "export"]).contains(r#"id = "shop""#));
    page.click("button", "Add SSH key");
    page.select_option("Account", "zinaida");
    page.fill("textbox", "Public key", "-----BEGIN OPENSSH PRIVATE KEY-----");
    inspect(&page, &["It was not sent"]);
    page.fill("textbox", "Public key", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAAXk= <i>laptop</i>");
    confirm(&page, &["can log in as"]);
    inspect(&page, &["<i>laptop</i>", "SHA256:"]);
    page.screenshot("ssh-keys");
    page.click("button", "Revoke <i>laptop</i>");
    confirm(&page, &["its sessions end at once"]);
    inspect(&page, &["No SSH keys"]);
    page.click("button", "Create wallboard key");
    page.fill("textbox", "Name", "Lobby");
    confirm(&page, &["no customer data"]);
    assert!(take_secret(&page, "Wallboard link").contains("/wall#key="));

    let (receiver, deliveries) = start_receiver();
    let url = format!("http://{receiver}/hook");
    page.click("link", "Webhooks");
    page.click("link", "Add webhook");
    page.fill("textbox", "ID", "shop");
    page.fill("textbox", "URL", &url);
    page.click("button", "Review changes");
    wait_for_error_at(&page, "url");
    inspect(&page, &["Use HTTPS"]);
    page.fill("textbox", "Allowed private addresses", "127.0.0.1");
    page.click("button", "Review changes");
    confirm(&page, &[&url]);
    assert!(take_secret(&page, "Signing secret").starts_with("whsec_"));
    deliveries.recv_timeout(TEST_TIMEOUT).expect("a test event");
    page.click("link", &url);
    page.click("button", "Remove webhook");
    confirm(&page, &["are not delivered"]);
    page.wait_for_all(&["No webhooks"]);

    centre.enqueue_email("closed", "letters", &json!({ "from": CUSTOMER }));
    centre.withdraw("closed");
    page.click("link", "Erasure");
    page.fill("textbox", "Phone number", CUSTOMER);
    page.press("Enter");
    inspect(&page, &["Last contact"]);
    page.click("button", "Erase customer");
    page.fill("textbox", "to confirm", CUSTOMER);
    confirm(&page, &["cannot be undone"]);
    page.wait_for_all(&["Erased ids and number forms: 4"]);
}

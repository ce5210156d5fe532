//! Voice workflows in the agent workspace, against a mock PBX that receives the call-control
//! events.

use client::watch::Watch;
use client::{Client, Identity};
use proto::stored::v1::contact_command::{Bridged, Command, HangUp, Interrupted, SetRecording};
use proto::stored::v1::contact_event::{Event, Ring};
use proto::stored::v1::{Channel, Phone};
use serde_json::json;
use test_support::ClusterPermit;
use tokio::runtime::Runtime;
use tokio::time::timeout;

use super::agent::choose_status;
use super::axe;
use super::controls::assert_reachable;
use super::fixture::WebFixture;
use super::layout::assert_usable;
use super::page::Page;
use super::pbx::MockPbx;
use crate::deployment::proxies::{ProxiedGateway, Proxy};
use crate::world::TEST_TIMEOUT;

/// An external phone number, in display format and in dial format.
const EXTERNAL_NUMBER: [&str; 2] = ["+380 44 123 45 67", "+380441234567"];

/// Customer phone numbers, one per test: tests run concurrently, and a customer who is already on a
/// call cannot be called.
const CUSTOMERS: [&str; 2] = ["+380670002345", "+380670003456"];

/// Returns the request to ring a phone, if `event` is one.
fn ring_request(event: Event) -> Option<Ring> {
    match event {
        Event::Ring(ring) => Some(ring),
        _ => None,
    }
}

/// Returns whether recording is to be on, if `event` is a request to start or stop recording.
fn recording_request(event: Event) -> Option<bool> {
    match event {
        Event::RecordingAsked(on) => Some(on),
        _ => None,
    }
}

/// Returns whether the call is to be muted, if `event` is a request to mute or unmute it.
fn mute_request(event: Event) -> Option<bool> {
    match event {
        Event::Muted(on) => Some(on),
        _ => None,
    }
}

/// Returns `Some` if `event` is the start of a three-way conference.
fn conference_started(event: Event) -> Option<()> {
    matches!(event, Event::ConferenceStarted(_)).then_some(())
}

/// Returns the destination number, if `event` is an external transfer.
fn external_transfer(event: Event) -> Option<String> {
    match event {
        Event::PassedOut(passed) => Some(passed.number),
        _ => None,
    }
}

/// Sets the agent's phone number. If `answer_by_phone` is set, calls are answered by picking up the
/// phone rather than in the workspace.
fn use_phone(page: &Page<'_>, number: &str, answer_by_phone: bool) {
    choose_status(page, "My phone");
    page.fill("textbox", "Extension", number);
    if page.evaluate("document.querySelector('[name=alone]').checked") != answer_by_phone {
        page.click("checkbox", "Answer calls by picking up the phone");
    }
    page.click("button", "Save");
    page.wait_for_actions();
}

/// Checks that the controls of the open dialog are visible and legible, then closes the dialog.
fn inspect_dialog(page: &Page<'_>) {
    page.wait_for_script("document.querySelector('dialog[open]') !== null");
    assert_usable(page);
    page.press("Escape");
    page.wait_for_actions();
}

/// Takes a break, logs out and logs in again, inspecting every control that is available without a
/// contact.
fn cycle_session(page: &Page<'_>) {
    page.press("Alt+P");
    page.find("menuitemradio", "Lunch");
    assert_reachable(page, "in the status menu");
    page.press("1");
    page.find("heading", "Lunch");
    choose_status(page, "Go offline");
    page.find("heading", "Offline");
    assert_usable(page);
    page.press_shortcut("Alt+Enter");
    page.find("heading", "Not ready");
    assert_usable(page);
    page.press_shortcut("Alt+D");
    inspect_dialog(page);
    choose_status(page, "My phone");
    inspect_dialog(page);
    page.press("Alt+R");
    page.find("heading", "Available");
}

/// Answers a call, first waiting for focus to move from any previously pressed button.
fn answer_call(page: &Page<'_>) {
    page.wait_for_script("document.activeElement?.dataset.key === 'Enter'");
    page.press("Enter");
}

/// Opens a dialog with the keyboard shortcut `key`, and selects an external phone number in it.
fn choose_external_number(page: &Page<'_>, key: &str) {
    page.press_shortcut(key);
    page.fill("searchbox", "Queue, colleague or number", EXTERNAL_NUMBER[0]);
    page.click("button", "External number");
}

#[test]
fn agent_changes_phone_records_call_and_schedules_callback() {
    let centre = WebFixture::shared();
    let mut telephones = MockPbx::start(&centre.world, "telephones");
    let lev = centre.start_agent("lev", &centre.gateway);
    cycle_session(&lev);
    use_phone(&lev, "7001", true);
    // The form shows the current phone, and saving it unchanged is a no-op.
    choose_status(&lev, "My phone");
    lev.wait_for_value("7001");
    lev.click("button", "Save");
    lev.wait_for_actions();
    let contact = "hotline-1".to_owned();
    telephones.enqueue_call(&contact, "hotline", CUSTOMERS[0]);
    assert!(telephones.wait_for_event("rings a phone", ring_request).answers);
    lev.find("heading", "Incoming call");
    telephones.send_command(Command::HangUp(HangUp { contact }));
    lev.find("heading", "Available");

    use_phone(&lev, "7001", false);
    let contact = "hotline-2".to_owned();
    telephones.enqueue_call(&contact, "hotline", CUSTOMERS[0]);
    lev.find("button", "Answer");
    assert_usable(&lev);
    answer_call(&lev);
    let Ring { token, phone, answers, .. } =
        telephones.wait_for_event("rings a phone", ring_request);
    assert_eq!(phone, Some(Phone { name: "7001".to_owned(), site: "kyiv".to_owned() }));
    assert!(!answers, "the agent answered on the page");
    telephones.send_command(Command::Bridged(Bridged { contact: contact.clone(), token }));
    lev.find("heading", "On call");
    assert_usable(&lev);
    lev.press_shortcut("Alt+V");
    assert!(telephones.wait_for_event("is asked to record", recording_request));
    let reference = "kyiv:hotline-2".to_owned();
    telephones.send_command(Command::SetRecording(SetRecording { contact, reference }));
    lev.find("button", "Pause recording");
    lev.press_shortcut("Alt+M");
    assert!(telephones.wait_for_event("is asked to mute the agent", mute_request));
    lev.find("button", "Unmute");
    assert_usable(&lev);
    lev.press_shortcut("Alt+M");
    assert!(!telephones.wait_for_event("is asked to let the agent be heard", mute_request));
    lev.find("button", "Mute");
    lev.press_shortcut("Alt+V");
    assert!(!telephones.wait_for_event("is asked to pause", recording_request));
    lev.find("button", "Record");
    lev.wait_for_all(&["Pause not confirmed"]);

    lev.press_shortcut("Alt+H");
    lev.find("button", "Resume");
    assert_usable(&lev);
    lev.press_shortcut("Alt+H");
    lev.find("heading", "On call");
    lev.press_shortcut("Alt+T");
    inspect_dialog(&lev);

    lev.press_shortcut("Alt+E");
    lev.find("heading", "Wrap-up");
    assert_usable(&lev);
    assert!(
        lev.shows("Solved") && !lev.shows("Broken"),
        "only this queue's dispositions are shown"
    );
    lev.press_shortcut("Alt+B");
    lev.fill("textbox", "Number", "call me");
    lev.press("Enter");
    lev.wait_for_all(&["Enter a telephone number"]);
    assert_usable(&lev);
    lev.fill("textbox", "Number", CUSTOMERS[0]);
    lev.press("Enter");
    let queue = telephones.wait_for_event("gets a call to make", |event| match event {
        Event::Enqueued(new) if new.channel() == Channel::Callback => Some(new.queue),
        _ => None,
    });
    assert_eq!(queue, "hotline");
    lev.wait_for_condition("the callback in the notes", |seen| {
        seen.iter().any(|one| one.value.contains("Callback: "))
    });
}

#[test]
fn calls_can_be_handled_by_buttons_or_keyboard_alone() {
    let centre = WebFixture::shared();
    let mut switchboard = MockPbx::start(&centre.world, "switchboard");
    let zlata = centre.onboard("zlata", &centre.gateway);
    let is_solved = |contact: &str| {
        centre.wait_for_resource(&format!("contacts/{contact}"), |it| {
            it["disposition"] == "solved" && it["resolved"] == true
        });
    };
    zlata.wait_for_all(&["Your session has just started."]);
    zlata.touch("button", "Go available");
    zlata.wait_for_all(&["Waiting for the next contact"]);
    axe::assert_accessible(&zlata);
    switchboard.enqueue_call("deposit-1", "deposits", CUSTOMERS[1]);
    zlata.touch("button", "Answer");
    switchboard.connect();
    zlata.find("heading", "On call");
    zlata.fill("textbox", "Notes", "Asks for the rates.");
    zlata.touch("button", "End call");
    zlata.find("heading", "Wrap-up");
    for (role, label) in [("radio", "Solved"), ("checkbox", "Resolved")] {
        zlata.touch(role, label);
        zlata.wait_for_actions();
    }
    zlata.touch("button", "Complete");
    zlata.find("heading", "Available");
    is_solved("deposit-1");

    switchboard.enqueue_call("deposit-2", "deposits", CUSTOMERS[1]);
    answer_call(&zlata);
    switchboard.connect();
    zlata.find("heading", "On call");
    zlata.press_shortcut("Alt+H");
    // The mock PBX confirms nothing, like a connector of an earlier release.
    zlata.find("heading", "Hold not confirmed");
    zlata.press_shortcut("Alt+H");
    zlata.find("heading", "On call");
    zlata.type_text("Opens a deposit.");
    zlata.wait_for_value("Opens a deposit.");
    zlata.press_shortcut("Alt+E");
    zlata.find("heading", "Wrap-up");
    for key in ["Alt+1", "Alt+S"] {
        zlata.press_shortcut(key);
        zlata.wait_for_actions();
    }
    zlata.press_shortcut("Alt+F");
    zlata.find("heading", "Available");
    is_solved("deposit-2");
}

#[test]
fn agent_dials_out_consults_and_transfers() {
    let centre = WebFixture::shared();
    let mut exchange = MockPbx::start(&centre.world, "exchange");
    let severyn = centre.start_agent("severyn", &centre.gateway);
    let tamara = centre.start_agent("tamara", &centre.gateway);
    severyn.press_shortcut("Alt+D");
    severyn.select_option("Queue", "Loans");
    severyn.fill("textbox", "Number", "+380 67 000 12 34");
    severyn.press("Enter");
    severyn.find("heading", "Connecting");
    let customer = exchange.connect();
    severyn.find("heading", "+380 67 000 12 34");
    severyn.find("heading", "On call");
    assert_eq!(centre.agent_state("severyn")["contacts"][0]["contact"], customer);

    // Start a consultation and cancel it.
    severyn.press_shortcut("Alt+C");
    severyn.click("button", "Tamara");
    severyn.wait_for_all(&["Tamara", "Waiting for an answer"]);
    tamara.wait_for_all(&["A colleague is consulting you about this customer."]);
    severyn.press_shortcut("Alt+Q");
    tamara.find("heading", "Available");
    assert_eq!(centre.agent_state("tamara")["contacts"], json!([]));
    severyn.wait_for_condition("no consultation", |seen| {
        !seen.iter().any(|one| one.name.contains("Waiting for an answer"))
    });

    // Start a conference, then complete the transfer.
    severyn.press_shortcut("Alt+C");
    severyn.click("button", "Tamara");
    answer_call(&tamara);
    exchange.connect();
    severyn.wait_for_all(&["Consulting; the customer hears music"]);
    assert_usable(&severyn);
    severyn.press_shortcut("Alt+J");
    exchange.wait_for_event("brings three together", conference_started);
    severyn.wait_for_all(&["In conference with you and the customer"]);
    severyn.press_shortcut("Alt+E");
    severyn.find("heading", "Wrap-up");
    severyn.press_shortcut("Alt+F");
    assert_eq!(exchange.connect(), customer);
    tamara.find("heading", "+380 67 000 12 34");
    tamara.find("heading", "On call");
    choose_external_number(&tamara, "Alt+T");
    assert_eq!(
        exchange.wait_for_event("lets the customer go", external_transfer),
        EXTERNAL_NUMBER[1]
    );
    tamara.find("heading", "Wrap-up");

    severyn.find("heading", "Available");
    severyn.press_shortcut("Alt+D");
    severyn
        .wait_for_script("document.querySelector('dialog[open] [name=queue]').value === 'loans'");
    severyn.press("Escape");
    severyn.wait_for_actions();

    // A click-to-dial link, opened in a second tab.
    let link = format!("http://{}/#call=%2B380670009900&queue=loans", centre.gateway.address);
    let list = severyn.open_tab(&link);
    list.wait_for_value("+380 67 000 99 00");
    list.wait_for_script("document.querySelector('dialog[open] [name=queue]').value === 'loans'");
    list.press("Enter");
    severyn.find("heading", "Connecting");
    exchange.connect();
    severyn.find("heading", "+380 67 000 99 00");
    severyn.find("heading", "On call");
    severyn.press_shortcut("Alt+E");
    severyn.find("heading", "Wrap-up");
    severyn.press_shortcut("Alt+F");
    severyn.find("heading", "Available");

    // Consult an external party first, on a separate call.
    exchange.enqueue_call("loan", "loans", "+380670005678");
    answer_call(&severyn);
    assert_eq!(exchange.connect(), "loan");
    severyn.find("heading", "On call");
    severyn.wait_for_condition("no callback button in a queue without callbacks", |seen| {
        !seen.iter().any(|one| one.name.contains("Schedule callback"))
    });
    choose_external_number(&severyn, "Alt+C");
    exchange.connect();
    severyn.wait_for_all(&[EXTERNAL_NUMBER[0], "Consulting; the customer hears music"]);
    severyn.press_shortcut("Alt+K");
    severyn.wait_for_all(&["Sends tones to +380 44 123 45 67"]);
    severyn.press("7");
    assert_eq!(exchange.wait_for_dtmf(1), "7");
    severyn.press("Alt+X");
    severyn.find("heading", EXTERNAL_NUMBER[0]);
    severyn.press("Alt+X");
    severyn.find("heading", "+380 67 000 56 78");
    severyn.press_shortcut("Alt+G");
    assert_eq!(
        exchange.wait_for_event("lets the next one go", external_transfer),
        EXTERNAL_NUMBER[1]
    );
    severyn.find("heading", "Wrap-up");
}

#[test]
fn redial_is_shown_as_unverified_with_earlier_notes() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-redial");
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    let lev = centre.start_agent("lev", &centre.gateway);
    pbx.enqueue_call("interrupted", "hotline", CUSTOMERS[0]);
    answer_call(&lev);
    let contact = pbx.connect();
    lev.find("heading", "On call");
    assert!(!lev.shows("Unverified"));
    lev.type_text("Refund promised.");
    centre.wait_for_resource("contacts/interrupted", |it| it["notes"] == "Refund promised.");
    pbx.send_command(Command::Interrupted(Interrupted { contact }));
    lev.find("heading", "Wrap-up");
    lev.press_shortcut("Alt+F");
    lev.find("heading", "Available");

    pbx.enqueue_call("redial", "hotline", CUSTOMERS[0]);
    lev.wait_for_all(&["Redial, identity unverified.", "Notes so far:", "Refund promised."]);
    axe::assert_accessible(&lev);
    answer_call(&lev);
    pbx.connect();
    lev.find("heading", "On call");
    lev.wait_for_all(&["Redial, identity unverified.", "Unverified"]);
    lev.wait_for_value("Refund promised.");
    assert_usable(&lev);
}

#[test]
fn keypad_digits_reach_only_the_pbx() {
    const PIN: &str = "73*91#";
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-keypad");
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    let lev = centre.start_agent("lev", &centre.gateway);
    // Webhooks and `/v1/events` are fed by such a watch.
    let runtime = Runtime::new().expect("threads");
    let mut watch = runtime.block_on(async {
        let identity = Identity::load(&centre.world.data_path("gateway.identity"));
        let client =
            Client::new(&identity.expect("an identity"), &[], TEST_TIMEOUT).expect("a node");
        let (_, channel) = client.nodes().next().expect("a node");
        let mut watch = Watch::open(channel.clone(), None, &[]).await.expect("a watch");
        watch.started().await.expect("the watch starts");
        watch
    });
    pbx.enqueue_call("bank", "hotline", CUSTOMERS[0]);
    answer_call(&lev);
    pbx.connect();
    lev.find("heading", "On call");
    lev.press_shortcut("Alt+K");
    // Pasted digits are sent in one command.
    lev.fill("textbox", "Tones sent", PIN);
    assert_eq!(pbx.wait_for_dtmf(PIN.len()), PIN);
    assert_usable(&lev);
    lev.press_shortcut("Alt+E");
    lev.find("heading", "Wrap-up");
    lev.press_shortcut("Alt+F");

    let mut events = String::new();
    while !events.contains("Closed(") {
        let entry = runtime.block_on(async { timeout(TEST_TIMEOUT, watch.next()).await });
        events += &format!("{:?}", entry.expect("the contact closes").expect("an entry").events);
    }
    centre.wait_for_resource("contacts/bank/records", |it| it.to_string().contains("hotline"));
    let outputs = [
        events,
        centre.get("contacts/bank/records").to_string(),
        centre.world.must_run(&["contact", "show", "bank", "-o", "json"]),
        centre.world.must_run(&["audit", "list", "-o", "json"]),
        lev.evaluate("JSON.stringify([localStorage, sessionStorage])").to_string(),
    ];
    for output in outputs {
        assert!(!output.contains(PIN), "{output}");
    }
}

#[test]
fn agent_handles_call_through_nginx() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("nginx-call");
    let nginx = ProxiedGateway::start(&centre.world, Proxy::Nginx);
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    let lev = centre.start_agent("lev", &nginx.gateway);
    assert_eq!(lev.evaluate("location.origin"), nginx.gateway.web_app_url);
    use_phone(&lev, "7001", false);
    pbx.enqueue_call("proxied", "hotline", CUSTOMERS[0]);
    lev.find("button", "Answer");
    answer_call(&lev);
    pbx.connect();
    lev.find("heading", "On call");
    lev.press_shortcut("Alt+H");
    lev.find("button", "Resume");
    lev.press_shortcut("Alt+H");
    lev.find("heading", "On call");
    lev.press_shortcut("Alt+E");
    lev.find("heading", "Wrap-up");
    centre.wait_for_resource("contacts/proxied", |contact| contact["state"] == "wrap-up");
}

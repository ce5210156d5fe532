//! Voice workflows in the agent workspace, against a mock PBX that receives the call-control
//! events.

use proto::stored::v1::contact_command::{Bridged, Command, HangUp, SetRecording};
use proto::stored::v1::contact_event::{Event, Ring};
use proto::stored::v1::{Channel, Phone};
use serde_json::json;

use super::axe;
use super::controls::ControlInspector;
use super::fixture::WebFixture;
use super::page::Page;
use super::pbx::MockPbx;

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
    page.click("button", "My phone");
    page.fill("textbox", "Number", number);
    if page.evaluate("document.querySelector('#phones [name=alone]').checked") != answer_by_phone {
        page.click("checkbox", "Calls are answered by picking it up");
    }
    page.click("button", "Save");
    page.wait_for_actions();
}

/// Checks that the controls of the open dialog are visible and legible, then closes the dialog.
fn inspect_dialog(page: &Page<'_>, inspector: &ControlInspector) {
    page.find("button", "Close");
    inspector.inspect(page);
    page.click("button", "Close");
    page.wait_for_actions();
}

/// Takes a break, logs out and logs in again, inspecting every control that is available without a
/// contact.
fn cycle_session(page: &Page<'_>, inspector: &ControlInspector) {
    page.press("Alt+P");
    page.find("button", "Lunch");
    inspector.inspect(page);
    page.press("1");
    page.find("heading", "Lunch");
    page.click("button", "End work");
    page.find("heading", "Not at work");
    inspector.inspect(page);
    page.press("Enter");
    page.find("heading", "Not ready");
    inspector.inspect(page);
    page.press("Alt+D");
    inspect_dialog(page, inspector);
    page.click("button", "My phone");
    inspect_dialog(page, inspector);
    page.press("Alt+R");
    page.find("heading", "Ready");
}

/// Answers a call, first waiting for focus to move from any previously pressed button.
fn answer_call(page: &Page<'_>) {
    page.wait_for_script("document.activeElement?.dataset.do === 'accept'");
    page.press("Enter");
}

/// Opens a dialog with the keyboard shortcut `key`, and selects an external phone number in it.
fn choose_external_number(page: &Page<'_>, key: &str) {
    page.press(key);
    page.fill("searchbox", "Colleague, queue or number", EXTERNAL_NUMBER[0]);
    page.click("button", "number outside");
}

#[test]
fn agent_changes_phone_records_call_and_schedules_callback() {
    let centre = WebFixture::shared();
    let mut telephones = MockPbx::start(&centre.world, "telephones");
    let lev = centre.start_agent("lev", &centre.gateway);
    let inspector = ControlInspector::starting_at(0);
    lev.click("DisclosureTriangle", "More");
    cycle_session(&lev, &inspector);
    use_phone(&lev, "7001", true);
    // The form shows the current phone, and saving it unchanged is a no-op.
    lev.click("button", "My phone");
    lev.wait_for_value("7001");
    lev.click("button", "Save");
    lev.wait_for_actions();
    let contact = "hotline-1".to_owned();
    telephones.enqueue_call(&contact, "hotline", CUSTOMERS[0]);
    assert!(telephones.wait_for_event("rings a phone", ring_request).answers);
    lev.find("heading", "A call");
    telephones.send_command(Command::HangUp(HangUp { contact }));
    lev.find("heading", "Ready");

    use_phone(&lev, "7001", false);
    let contact = "hotline-2".to_owned();
    telephones.enqueue_call(&contact, "hotline", CUSTOMERS[0]);
    lev.find("button", "Answer");
    inspector.inspect(&lev);
    answer_call(&lev);
    let Ring { token, phone, answers, .. } =
        telephones.wait_for_event("rings a phone", ring_request);
    assert_eq!(phone, Some(Phone { name: "7001".to_owned(), site: "kyiv".to_owned() }));
    assert!(!answers, "the agent answered on the page");
    telephones.send_command(Command::Bridged(Bridged { contact: contact.clone(), token }));
    lev.find("heading", "Talking");
    inspector.inspect(&lev);
    lev.press("Alt+V");
    assert!(telephones.wait_for_event("is asked to record", recording_request));
    let reference = "kyiv:hotline-2".to_owned();
    telephones.send_command(Command::SetRecording(SetRecording { contact, reference }));
    lev.find("button", "Pause recording");
    lev.press("Alt+M");
    assert!(telephones.wait_for_event("is asked to mute the agent", mute_request));
    lev.find("button", "Unmute");
    inspector.inspect(&lev);
    lev.press("Alt+M");
    assert!(!telephones.wait_for_event("is asked to let the agent be heard", mute_request));
    lev.find("button", "Mute");
    lev.press("Alt+V");
    assert!(!telephones.wait_for_event("is asked to pause", recording_request));
    lev.find("button", "Record");

    lev.press("Alt+H");
    lev.find("button", "Resume");
    inspector.inspect(&lev);
    lev.press("Alt+H");
    lev.find("heading", "Talking");
    lev.press("Alt+T");
    inspect_dialog(&lev, &inspector);

    lev.press("Alt+E");
    lev.find("heading", "Wrap-up");
    inspector.inspect(&lev);
    assert!(
        lev.shows("Solved") && !lev.shows("Broken"),
        "only this queue's dispositions are shown"
    );
    lev.press("Alt+B");
    lev.find("button", "Promise the call");
    inspector.inspect(&lev);
    lev.click("button", "Promise the call");
    let queue = telephones.wait_for_event("gets a call to make", |event| match event {
        Event::Enqueued(new) if new.channel() == Channel::Callback => Some(new.queue),
        _ => None,
    });
    assert_eq!(queue, "hotline");
    lev.wait_for_condition("the promise in the notes", |seen| {
        seen.iter().any(|one| one.value.contains("Call back: "))
    });
    // The consultation controls are checked below.
    inspector.assert_all_inspected(&lev, "body > :not(#consult)");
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
    zlata.wait_for_all(&["You have just begun."]);
    zlata.touch("button", "Take contacts");
    zlata.wait_for_all(&["The next contact comes to you"]);
    axe::assert_accessible(&zlata);
    switchboard.enqueue_call("deposit-1", "deposits", CUSTOMERS[1]);
    zlata.touch("button", "Answer");
    switchboard.connect();
    zlata.find("heading", "Talking");
    zlata.fill("textbox", "Notes", "Asks for the rates.");
    zlata.touch("button", "End");
    zlata.find("heading", "Wrap-up");
    for button in ["Solved", "Customer helped"] {
        zlata.touch("button", button);
        zlata.wait_for_actions();
    }
    zlata.touch("button", "Finish");
    zlata.find("heading", "Ready");
    is_solved("deposit-1");

    switchboard.enqueue_call("deposit-2", "deposits", CUSTOMERS[1]);
    answer_call(&zlata);
    switchboard.connect();
    zlata.find("heading", "Talking");
    zlata.press("Alt+H");
    zlata.find("heading", "On hold");
    zlata.press("Alt+H");
    zlata.find("heading", "Talking");
    zlata.type_text("Opens a deposit.");
    zlata.wait_for_value("Opens a deposit.");
    zlata.press("Alt+E");
    zlata.find("heading", "Wrap-up");
    for key in ["Alt+1", "Alt+S"] {
        zlata.press(key);
        zlata.wait_for_actions();
    }
    zlata.press("Alt+F");
    zlata.find("heading", "Ready");
    is_solved("deposit-2");
}

#[test]
fn agent_dials_out_consults_and_transfers() {
    let centre = WebFixture::shared();
    let mut exchange = MockPbx::start(&centre.world, "exchange");
    let severyn = centre.start_agent("severyn", &centre.gateway);
    let tamara = centre.start_agent("tamara", &centre.gateway);
    severyn.press("Alt+D");
    severyn.select_option("For the queue", "Loans");
    severyn.fill("textbox", "Number", "+380 67 000 12 34");
    severyn.press("Enter");
    severyn.find("heading", "Connecting");
    let customer = exchange.connect();
    severyn.find("heading", "+380 67 000 12 34");
    severyn.find("heading", "Talking");
    assert_eq!(centre.agent_state("severyn")["contacts"][0]["contact"], customer);

    // Start a consultation and cancel it.
    severyn.press("Alt+C");
    severyn.click("button", "Tamara");
    severyn.wait_for_all(&["Tamara is being called"]);
    tamara.wait_for_all(&["A colleague asks you about a customer."]);
    severyn.press("Alt+Q");
    tamara.find("heading", "Ready");
    assert_eq!(centre.agent_state("tamara")["contacts"], json!([]));
    severyn.wait_for_condition("nobody who is asked", |seen| {
        !seen.iter().any(|one| one.name.contains("is being called"))
    });

    // Start a conference, then complete the transfer.
    severyn.press("Alt+C");
    severyn.click("button", "Tamara");
    answer_call(&tamara);
    exchange.connect();
    severyn.wait_for_all(&["talks with you, the customer hears music"]);
    let inspector = ControlInspector::starting_at(1);
    inspector.inspect(&severyn);
    inspector.assert_all_inspected(&severyn, "#consult");
    severyn.press("Alt+J");
    exchange.wait_for_event("brings three together", conference_started);
    severyn.wait_for_all(&["talks with both of you"]);
    severyn.press("Alt+E");
    severyn.find("heading", "Wrap-up");
    severyn.press("Alt+F");
    assert_eq!(exchange.connect(), customer);
    tamara.find("heading", "+380 67 000 12 34");
    tamara.find("heading", "Talking");
    choose_external_number(&tamara, "Alt+T");
    assert_eq!(
        exchange.wait_for_event("lets the customer go", external_transfer),
        EXTERNAL_NUMBER[1]
    );
    tamara.find("heading", "Wrap-up");

    severyn.find("heading", "Ready");
    severyn.press("Alt+D");
    severyn.wait_for_script("document.querySelector('#calling [name=queue]').value === 'loans'");
    severyn.click("button", "Close");
    severyn.wait_for_actions();

    // Call a customer back from the list of abandoned contacts.
    exchange.enqueue_call("hasty", "loans", "+380670009900");
    severyn.find("button", "Answer");
    exchange.send_command(Command::HangUp(HangUp { contact: "hasty".to_owned() }));
    severyn.find("heading", "Ready");
    let floor = format!("http://{}/floor", centre.gateway.address);
    let list = severyn.open_tab(&format!("{floor}#contacts?call_back=true"));
    list.click("button", "+380 67 000 99 00");
    list.wait_for_value("+380 67 000 99 00");
    list.wait_for_script("document.querySelector('#calling [name=queue]').value === 'loans'");
    list.press("Enter");
    severyn.find("heading", "Connecting");
    exchange.connect();
    severyn.find("heading", "+380 67 000 99 00");
    severyn.find("heading", "Talking");
    severyn.press("Alt+E");
    severyn.find("heading", "Wrap-up");
    severyn.press("Alt+F");
    severyn.find("heading", "Ready");

    // Consult an external party first, on a separate call.
    exchange.enqueue_call("loan", "loans", "+380670005678");
    answer_call(&severyn);
    assert_eq!(exchange.connect(), "loan");
    severyn.find("heading", "Talking");
    severyn.wait_for_condition("no call to promise in a queue without callbacks", |seen| {
        !seen.iter().any(|one| one.name.contains("Call back later"))
    });
    choose_external_number(&severyn, "Alt+C");
    exchange.connect();
    severyn.wait_for_all(&["+380 44 123 45 67 talks with you, the customer hears music"]);
    severyn.press("Alt+X");
    severyn.find("heading", EXTERNAL_NUMBER[0]);
    severyn.press("Alt+X");
    severyn.find("heading", "+380 67 000 56 78");
    severyn.press("Alt+G");
    assert_eq!(
        exchange.wait_for_event("lets the next one go", external_transfer),
        EXTERNAL_NUMBER[1]
    );
    severyn.find("heading", "Wrap-up");
}

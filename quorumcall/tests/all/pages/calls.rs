//! Voice workflows in the agent workspace, against a mock PBX that receives the call-control
//! events.

use proto::stored::v1::contact_command::{Bridged, Command, HangUp, SetRecording};
use proto::stored::v1::contact_event::{Event, Ring};
use proto::stored::v1::{Channel, Phone};
use serde_json::json;

use super::acts::Acts;
use super::axe;
use super::centre::Centre;
use super::page::Page;
use super::telephones::Telephones;

/// An external number, in display format and in dial format.
const OUTSIDE: [&str; 2] = ["+380 44 123 45 67", "+380441234567"];

/// Customer numbers, one per test: tests run concurrently, and a customer who is already on a call
/// cannot be called.
const CUSTOMERS: [&str; 2] = ["+380670002345", "+380670003456"];

/// Extracts the request to ring a phone.
fn ring(event: Event) -> Option<Ring> {
    match event {
        Event::Ring(ring) => Some(ring),
        _ => None,
    }
}

/// Extracts the requested recording state.
fn recording_asked(event: Event) -> Option<bool> {
    match event {
        Event::RecordingAsked(on) => Some(on),
        _ => None,
    }
}

/// Extracts the requested mute state.
fn muted(event: Event) -> Option<bool> {
    match event {
        Event::Muted(on) => Some(on),
        _ => None,
    }
}

/// Matches the start of a three-way conference.
fn conference(event: Event) -> Option<()> {
    matches!(event, Event::ConferenceStarted(_)).then_some(())
}

/// Extracts the destination of an external transfer.
fn passed_out(event: Event) -> Option<String> {
    match event {
        Event::PassedOut(passed) => Some(passed.number),
        _ => None,
    }
}

/// Sets the agent's phone. If `answers` is set, calls are answered by picking up the phone rather
/// than in the workspace.
fn use_phone(page: &Page<'_>, number: &str, answers: bool) {
    page.click("button", "My phone");
    page.fill("textbox", "Number", number);
    if page.run("document.querySelector('#phones [name=alone]').checked") != answers {
        page.click("checkbox", "Calls are answered by picking it up");
    }
    page.click("button", "Save");
    page.until_done();
}

/// Inspects the open dialog and closes it.
fn look_into_form(page: &Page<'_>, acts: &Acts) {
    page.find("button", "Close");
    acts.look(page);
    page.click("button", "Close");
    page.until_done();
}

/// Takes a break, logs out and logs in again, inspecting every control that is available without a
/// contact.
fn begin_twice(page: &Page<'_>, acts: &Acts) {
    page.press("Alt+P");
    page.find("button", "Lunch");
    acts.look(page);
    page.press("1");
    page.find("heading", "Lunch");
    page.click("button", "End work");
    page.find("heading", "Not at work");
    acts.look(page);
    page.press("Enter");
    page.find("heading", "Not ready");
    acts.look(page);
    page.press("Alt+D");
    look_into_form(page, acts);
    page.click("button", "My phone");
    look_into_form(page, acts);
    page.press("Alt+R");
    page.find("heading", "Ready");
}

/// Answers a call, first waiting for focus to move from any previously pressed button.
fn answer(page: &Page<'_>) {
    page.until_true("document.activeElement?.dataset.do === 'accept'");
    page.press("Enter");
}

/// Selects an external number in the dialog that `key` opens.
fn choose_outside(page: &Page<'_>, key: &str) {
    page.press(key);
    page.fill("searchbox", "Colleague, queue or number", OUTSIDE[0]);
    page.click("button", "number outside");
}

#[test]
fn agent_changes_phone_records_call_and_schedules_callback() {
    let Some(centre) = Centre::shared() else { return };
    let mut telephones = Telephones::start(&centre.world, "telephones");
    let lev = centre.begin("lev", &centre.gateway);
    let acts = Acts::beginning_with(0);
    lev.click("DisclosureTriangle", "More");
    begin_twice(&lev, &acts);
    use_phone(&lev, "7001", true);
    // The form shows the current phone, and saving it unchanged is a no-op.
    lev.click("button", "My phone");
    lev.until_filled("7001");
    lev.click("button", "Save");
    lev.until_done();
    let contact = "hotline-1".to_owned();
    telephones.call(&contact, "hotline", CUSTOMERS[0]);
    assert!(telephones.until("rings a phone", ring).answers);
    lev.find("heading", "A call");
    telephones.tell(Command::HangUp(HangUp { contact }));
    lev.find("heading", "Ready");

    use_phone(&lev, "7001", false);
    let contact = "hotline-2".to_owned();
    telephones.call(&contact, "hotline", CUSTOMERS[0]);
    lev.find("button", "Answer");
    acts.look(&lev);
    answer(&lev);
    let Ring { token, phone, answers, .. } = telephones.until("rings a phone", ring);
    assert_eq!(phone, Some(Phone { name: "7001".to_owned(), site: "kyiv".to_owned() }));
    assert!(!answers, "the agent answered on the page");
    telephones.tell(Command::Bridged(Bridged { contact: contact.clone(), token }));
    lev.find("heading", "Talking");
    acts.look(&lev);
    lev.press("Alt+V");
    assert!(telephones.until("is asked to record", recording_asked));
    let reference = "kyiv:hotline-2".to_owned();
    telephones.tell(Command::SetRecording(SetRecording { contact, reference }));
    lev.find("button", "Pause recording");
    lev.press("Alt+M");
    assert!(telephones.until("is asked to mute the agent", muted));
    lev.find("button", "Unmute");
    acts.look(&lev);
    lev.press("Alt+M");
    assert!(!telephones.until("is asked to let the agent be heard", muted));
    lev.find("button", "Mute");
    lev.press("Alt+V");
    assert!(!telephones.until("is asked to pause", recording_asked));
    lev.find("button", "Record");

    lev.press("Alt+H");
    lev.find("button", "Resume");
    acts.look(&lev);
    lev.press("Alt+H");
    lev.find("heading", "Talking");
    lev.press("Alt+T");
    look_into_form(&lev, &acts);

    lev.press("Alt+E");
    lev.find("heading", "Wrap-up");
    acts.look(&lev);
    assert!(lev.says("Solved") && !lev.says("Broken"), "only this queue's dispositions are shown");
    lev.press("Alt+B");
    lev.find("button", "Promise the call");
    acts.look(&lev);
    lev.click("button", "Promise the call");
    let queue = telephones.until("gets a call to make", |event| match event {
        Event::Enqueued(new) if new.channel() == Channel::Callback => Some(new.queue),
        _ => None,
    });
    assert_eq!(queue, "hotline");
    lev.until_so("the promise in the notes", |seen| {
        seen.iter().any(|one| one.value.contains("Call back: "))
    });
    // The consultation controls are checked below.
    acts.have_been_seen(&lev, "body > :not(#consult)");
}

#[test]
fn calls_can_be_handled_by_buttons_or_keyboard_alone() {
    let Some(centre) = Centre::shared() else { return };
    let mut switchboard = Telephones::start(&centre.world, "switchboard");
    let zlata = centre.welcome("zlata", &centre.gateway);
    let is_solved = |contact: &str| {
        centre.until_known(&format!("contacts/{contact}"), |it| {
            it["disposition"] == "solved" && it["resolved"] == true
        });
    };
    zlata.until(&["You have just begun."]);
    zlata.touch("button", "Take contacts");
    zlata.until(&["The next contact comes to you"]);
    axe::check(&zlata);
    switchboard.call("deposit-1", "deposits", CUSTOMERS[1]);
    zlata.touch("button", "Answer");
    switchboard.connect();
    zlata.find("heading", "Talking");
    zlata.fill("textbox", "Notes", "Asks for the rates.");
    zlata.touch("button", "End");
    zlata.find("heading", "Wrap-up");
    for button in ["Solved", "Customer helped"] {
        zlata.touch("button", button);
        zlata.until_done();
    }
    zlata.touch("button", "Finish");
    zlata.find("heading", "Ready");
    is_solved("deposit-1");

    switchboard.call("deposit-2", "deposits", CUSTOMERS[1]);
    answer(&zlata);
    switchboard.connect();
    zlata.find("heading", "Talking");
    zlata.press("Alt+H");
    zlata.find("heading", "On hold");
    zlata.press("Alt+H");
    zlata.find("heading", "Talking");
    zlata.write("Opens a deposit.");
    zlata.until_filled("Opens a deposit.");
    zlata.press("Alt+E");
    zlata.find("heading", "Wrap-up");
    for key in ["Alt+1", "Alt+S"] {
        zlata.press(key);
        zlata.until_done();
    }
    zlata.press("Alt+F");
    zlata.find("heading", "Ready");
    is_solved("deposit-2");
}

#[test]
fn agent_dials_out_consults_and_transfers() {
    let Some(centre) = Centre::shared() else { return };
    let mut exchange = Telephones::start(&centre.world, "exchange");
    let severyn = centre.begin("severyn", &centre.gateway);
    let tamara = centre.begin("tamara", &centre.gateway);
    severyn.press("Alt+D");
    severyn.choose("For the queue", "Loans");
    severyn.fill("textbox", "Number", "+380 67 000 12 34");
    severyn.press("Enter");
    severyn.find("heading", "Connecting");
    let customer = exchange.connect();
    severyn.find("heading", "+380 67 000 12 34");
    severyn.find("heading", "Talking");
    assert_eq!(centre.agent("severyn")["contacts"][0]["contact"], customer);

    // Start a consultation and cancel it.
    severyn.press("Alt+C");
    severyn.click("button", "Tamara");
    severyn.until(&["Tamara is being called"]);
    tamara.until(&["A colleague asks you about a customer."]);
    severyn.press("Alt+Q");
    tamara.find("heading", "Ready");
    assert_eq!(centre.agent("tamara")["contacts"], json!([]));
    severyn.until_so("nobody who is asked", |seen| {
        !seen.iter().any(|one| one.name.contains("is being called"))
    });

    // Start a conference, then complete the transfer.
    severyn.press("Alt+C");
    severyn.click("button", "Tamara");
    answer(&tamara);
    exchange.connect();
    severyn.until(&["talks with you, the customer hears music"]);
    let acts = Acts::beginning_with(1);
    acts.look(&severyn);
    acts.have_been_seen(&severyn, "#consult");
    severyn.press("Alt+J");
    exchange.until("brings three together", conference);
    severyn.until(&["talks with both of you"]);
    severyn.press("Alt+E");
    severyn.find("heading", "Wrap-up");
    severyn.press("Alt+F");
    assert_eq!(exchange.connect(), customer);
    tamara.find("heading", "+380 67 000 12 34");
    tamara.find("heading", "Talking");
    choose_outside(&tamara, "Alt+T");
    assert_eq!(exchange.until("lets the customer go", passed_out), OUTSIDE[1]);
    tamara.find("heading", "Wrap-up");

    severyn.find("heading", "Ready");
    severyn.press("Alt+D");
    severyn.until_true("document.querySelector('#calling [name=queue]').value === 'loans'");
    severyn.click("button", "Close");
    severyn.until_done();

    // Call a customer back from the list of abandoned contacts.
    exchange.call("hasty", "loans", "+380670009900");
    severyn.find("button", "Answer");
    exchange.tell(Command::HangUp(HangUp { contact: "hasty".to_owned() }));
    severyn.find("heading", "Ready");
    let floor = format!("http://{}/floor", centre.gateway.address);
    let list = severyn.open_beside(&format!("{floor}#contacts?call_back=true"));
    list.click("button", "+380 67 000 99 00");
    list.until_filled("+380 67 000 99 00");
    list.until_true("document.querySelector('#calling [name=queue]').value === 'loans'");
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
    exchange.call("loan", "loans", "+380670005678");
    answer(&severyn);
    assert_eq!(exchange.connect(), "loan");
    severyn.find("heading", "Talking");
    severyn.until_so("no call to promise in a queue without callbacks", |seen| {
        !seen.iter().any(|one| one.name.contains("Call back later"))
    });
    choose_outside(&severyn, "Alt+C");
    exchange.connect();
    severyn.until(&["+380 44 123 45 67 talks with you, the customer hears music"]);
    severyn.press("Alt+X");
    severyn.find("heading", OUTSIDE[0]);
    severyn.press("Alt+X");
    severyn.find("heading", "+380 67 000 56 78");
    severyn.press("Alt+G");
    assert_eq!(exchange.until("lets the next one go", passed_out), OUTSIDE[1]);
    severyn.find("heading", "Wrap-up");
}

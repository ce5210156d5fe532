//! Everyday workflows in the agent workspace.

use language::Language;
use serde_json::json;

use super::axe;
use super::centre::Centre;
use super::page::Page;
use super::screens::SCREENS;

/// Script that returns the agent's timer in seconds.
const SECONDS: &str = "document.getElementById('clock').textContent.split(':')
    .reduce((seconds, part) => 60 * seconds + Number(part), 0)";

/// Answers the offer, adds notes, and ends the contact with the first disposition.
pub fn handle(page: &Page<'_>, notes: &str) {
    page.find("button", "Answer");
    page.press("Enter");
    page.find("heading", "Writing");
    page.fill("textbox", "Notes", notes);
    page.press("Alt+E");
    page.find("heading", "Wrap-up");
    page.press("Alt+1");
    page.press("Alt+F");
    page.find("heading", "Ready");
}

/// Runs through a working day, from going ready to signing out, by keyboard or by touch.
fn pass_day(centre: &Centre, anna: &Page<'_>, ihor: &Page<'_>, language: Language, has_keys: bool) {
    let code = language.code();
    let [lunch, solved] = match language {
        Language::English => ["Lunch", "Solved"],
        Language::Ukrainian => ["Обід", "Вирішено"],
        Language::Russian => ["Обед", "Решено"],
    };
    let act = |key: &str, button: &str| match has_keys {
        true => anna.press(key),
        false => anna.touch("button", button),
    };
    let until = |state: &str| anna.until_said("state", state);

    // This must work whether or not the break list has loaded.
    until("Not ready");
    act("Alt+P", "Break");
    anna.find("dialog", "Break");
    anna.find("button", lunch);
    act("1", lunch);
    until(lunch);
    act("Alt+R", "Take contacts");
    until("Ready");

    let mail = format!("max-{code}@example.com");
    let customer = json!({ "name": "Max Example", "from": mail, "contract": "4471-20" });
    centre.write(&format!("invoice-{code}"), "billing", &customer);
    until("A message");
    anna.find("heading", "Max Example");
    anna.until(&["4471-20", &mail, "It was your turn.", "No earlier contacts to show."]);
    let answer = anna.find("button", "Answer");
    assert_eq!(answer.name, anna.say("Answer"), "the name excludes the keyboard shortcut");
    act("Enter", "Answer");
    until("Writing");
    act("Alt+H", "Hold");
    until("On hold");
    act("Alt+H", "Resume");
    until("Writing");

    // Transfer the contact, with its notes, to the only matching queue.
    anna.fill("textbox", "Notes, also for colleagues", "Pays on Friday.");
    act("Alt+T", "Pass on");
    anna.fill("searchbox", "Colleague, queue or number", "compl");
    anna.until_so("one queue to choose", |seen| {
        let is_there =
            |queue: &str| seen.iter().any(|one| one.role == "button" && one.name.contains(queue));
        is_there("Complaints") && !is_there("Billing")
    });
    if has_keys {
        anna.press("ArrowDown");
    }
    act("Enter", "Complaints");
    until("Wrap-up");
    act("Alt+F", "Finish");
    until("Ready");
    ihor.find("heading", "Max Example");
    ihor.until(&["Noted so far: Pays on Friday."]);
    ihor.press("Enter");
    ihor.until_filled("Pays on Friday.");
    ihor.press("Alt+E");
    ihor.find("heading", "Wrap-up");
    ihor.press("Alt+1");
    ihor.press("Alt+F");
    ihor.find("heading", "Ready");

    // The next agent for this customer sees the earlier contact.
    let reminder = format!("reminder-{code}");
    centre.write(&reminder, "billing", &customer);
    anna.until(&["Earlier contacts", solved, "Pays on Friday."]);
    act("Enter", "Answer");
    until("Writing");
    act("Alt+E", "End");
    until("Wrap-up");
    act("Alt+1", solved);
    anna.until_done();
    act("Alt+S", "Customer helped");
    anna.until_done();
    act("Alt+F", "Finish");
    until("Ready");
    centre.until_known(&format!("contacts/{reminder}"), |contact| {
        contact["disposition"] == "solved" && contact["resolved"] == true
    });

    anna.touch("DisclosureTriangle", "More");
    anna.touch("button", "End work and sign out");
    anna.find("heading", "Sign in");
    centre.until_known("agents/anna", |agent| agent["state"] == "offline");
}

#[test]
fn agent_workflow_on_three_screens_in_three_languages() {
    let Some(centre) = Centre::shared() else { return };
    let ihor = centre.begin("ihor", &centre.gateway);
    let anna = centre.welcome("anna", &centre.gateway);
    for (language, (width, height, scale)) in Language::ALL.into_iter().zip(SCREENS) {
        println!("a day in {language:?} at {width}×{height}");
        anna.resize(width, height, scale);
        if language != Language::English {
            anna.speak(language);
            centre.sign_in(&anna, "anna");
            // Her daily statistics include the earlier work.
            anna.until_true("Number(document.querySelector('#day td')?.textContent) > 0");
        }
        // Portrait screens are phones, and use touch.
        pass_day(&centre, &anna, &ihor, language, width > height);
    }
}

#[test]
fn reload_and_second_tab_preserve_state() {
    let Some(centre) = Centre::shared() else { return };
    let borys = centre.begin("borys", &centre.gateway);
    centre.write("question", "support", &json!({ "name": "Max Example" }));
    borys.find("button", "Answer");
    borys.press("Enter");
    borys.find("heading", "Writing");
    let before = centre.agent("borys");
    borys.press("Alt+W");
    borys.until_true("document.activeElement?.matches('textarea.notes')");
    borys.fill("textbox", "Notes", "Sends a picture.");
    borys.reload();
    borys.find("heading", "Writing");
    borys.find("heading", "Max Example");
    borys.until_filled("Sends a picture.");
    assert_eq!(centre.agent("borys"), before);

    let second = borys.open_beside(&format!("http://{}", centre.gateway.address));
    second.find("heading", "Writing");
    second.press("Alt+H");
    for tab in [&second, &borys] {
        tab.find("heading", "On hold");
    }
    drop(borys);
    second.press("Alt+H");
    second.find("heading", "Writing");

    // No page allows signing out during a conversation.
    let floor = format!("http://{}/floor#report", centre.gateway.address);
    let floor = second.open_beside(&floor);
    floor.until(&["You may not do this."]);
    floor.run("document.getElementById('sign-out').click()");
    floor.until(&["Finish your contacts first."]);
    second.find("heading", "Writing");
}

#[test]
fn consulted_colleague_takes_over_customer() {
    let Some(centre) = Centre::shared() else { return };
    let (ostap, nina) =
        (centre.begin("ostap", &centre.gateway), centre.begin("nina", &centre.gateway));
    centre.write("claim", "claims", &json!({ "name": "Max Example" }));
    nina.find("button", "Answer");
    nina.press("Enter");
    nina.find("heading", "Writing");
    nina.press("Alt+C");
    nina.find("button", "Ostap");
    nina.run("void (window.ostap = document.querySelector('[name=to][value*=ostap]'))");
    nina.fill("searchbox", "Colleague, queue or number", "ostap");
    nina.until_true("document.querySelectorAll('[name=to]').length === 1");
    // Click a stale element: the list changed just before she selected his name.
    nina.run("ostap.click()");
    ostap.until(&["A colleague asks you about a customer."]);
    ostap.press("Enter");
    nina.until(&["talks with you, the customer hears music"]);
    nina.press("Alt+G");
    nina.find("heading", "Wrap-up");
    ostap.find("heading", "Max Example");
}

#[test]
fn agent_declines_timed_offer_logs_out_and_resumes_elsewhere() {
    let Some(centre) = Centre::shared() else { return };
    let solomia = centre.begin("solomia", &centre.gateway);
    solomia.until_true(&format!("(window.readyFor ??= {SECONDS}) < {SECONDS}"));
    centre.write("survey", "surveys", &json!({}));
    solomia.find("button", "Not now");
    solomia.until(&["If you do not answer within"]);
    solomia.until_true(&format!("(window.leftFor ??= {SECONDS}) > {SECONDS}"));
    solomia.click("DisclosureTriangle", "More");
    solomia.click("checkbox", "Keyboard shortcuts");
    solomia.press("Alt+N");
    let was_pressed = "document.querySelector('[data-do=decline]')?.hasAttribute('aria-busy')";
    assert_eq!(solomia.run(was_pressed), false, "keyboard shortcuts are disabled");
    solomia.click("checkbox", "Keyboard shortcuts");
    solomia.press("Alt+N");
    solomia.find("heading", "Ready");
    assert_eq!(centre.agent("solomia")["contacts"], json!([]));

    solomia.click("button", "End work");
    solomia.find("heading", "Not at work");
    solomia.until(&["You have ended your work"]);
    solomia.press("Enter");
    solomia.find("heading", "Not ready");
    solomia.until(&["You have just begun."]);

    // A page that has just lost its gateway reclaims the session, so either page may show the
    // notice.
    let other = centre.open("");
    centre.sign_in(&other, "solomia");
    let is_left = |desk: &Page<'_>| desk.says("You work elsewhere now");
    solomia.until_so("one desk that she has left", |_| is_left(&solomia) || is_left(&other));
    axe::check(if is_left(&solomia) { &solomia } else { &other });
}

#[test]
fn agent_resumes_email_after_rona_and_accepts_transfers() {
    let Some(centre) = Centre::shared() else { return };
    let khrystyna = centre.begin("khrystyna", &centre.gateway);
    let arsen = centre.begin("arsen", &centre.gateway);
    centre.write("screw", "parts", &json!({}));
    khrystyna.until(&["You did not answer in time."]);
    centre.withdraw("screw");
    khrystyna.click("button", "Take e-mails again");
    khrystyna.until_so("all kinds of contacts open", |seen| {
        !seen.iter().any(|one| one.name.contains("Take e-mails again"))
    });

    centre.write("hammer", "tools", &json!({ "name": "Max Example" }));
    arsen.find("button", "Answer");
    arsen.press("Enter");
    arsen.find("heading", "Writing");
    arsen.press("Alt+T");
    arsen.click("button", "Khrystyna");
    arsen.find("heading", "Wrap-up");
    khrystyna.until(&["A colleague passes this customer on to you."]);
    khrystyna.press("Enter");
    khrystyna.find("heading", "Writing");
    assert_eq!(centre.agent("khrystyna")["contacts"][0]["contact"], "hammer");
}

#[test]
fn screen_pop_opens_on_offer_and_with_auto_answer() {
    let Some(centre) = Centre::shared() else { return };
    let yulia = centre.welcome("yulia", &centre.gateway);
    // Once the statistics appear, the page has also loaded the CRM settings.
    yulia.until_true("document.querySelector('#day td') !== null");
    yulia.find("heading", "Not ready");
    yulia.press("Alt+R");
    yulia.find("heading", "Ready");
    for contact in ["opinion-1", "opinion-2"] {
        centre.write(contact, "opinions", &json!({}));
        yulia.until_said("state", "Writing");
        let customer = format!("{}/open?id={contact}", centre.crm.address);
        yulia.until_so("this customer in one window", |_| {
            let mut shown = yulia.addresses();
            shown.retain(|address| address.starts_with(&centre.crm.address));
            shown == [customer.as_str()]
        });
        yulia.press("Alt+E");
        yulia.find("heading", "Wrap-up");
        yulia.press("Alt+F");
        yulia.find("heading", "Ready");
        let asked = centre.crm.asked(contact).join("\n").to_lowercase();
        assert!(!asked.contains("cookie:") && !asked.contains("referer:"), "{asked}");
    }
}

#[test]
fn offer_rings_and_notifies_in_background() {
    let Some(centre) = Centre::shared() else { return };
    let nadia = centre.begin("nadia", &centre.gateway);
    nadia.run(
        "window.notes = []
         window.Notification = class {
             static permission = 'granted'
             constructor(text) { notes.push(text) }
             close() {}
         }
         Object.defineProperty(document, 'hidden', {get: () => true})
         true",
    );
    centre.write("tender", "tenders", &json!({ "name": "Max Example" }));
    nadia.until_true("notes.some(text => text.includes('Max Example'))");
    nadia.until_true(
        "navigator.locks.query().then(({held}) => {
             window.rings = held.some(({name}) => name === 'quorumcall.ring')
         }), window.rings === true",
    );
}

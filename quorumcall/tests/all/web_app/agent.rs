//! Everyday workflows in the agent workspace.

use i18n::Language;
use serde_json::json;

use super::axe;
use super::fixture::WebFixture;
use super::page::Page;
use super::screens::VIEWPORTS;

/// JavaScript expression that returns the value of the agent workspace's timer, in seconds.
const TIMER_SECONDS: &str = "document.getElementById('clock').textContent.split(':')
    .reduce((seconds, part) => 60 * seconds + Number(part), 0)";

/// Answers the offer, adds notes, and ends the contact with the first disposition.
pub fn handle_contact(page: &Page<'_>, notes: &str) {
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

/// Runs an agent's working day in the web app, from going ready to signing out. Uses the keyboard
/// if `use_keyboard` is set, and touch otherwise.
fn run_working_day(
    centre: &WebFixture,
    anna: &Page<'_>,
    ihor: &Page<'_>,
    language: Language,
    use_keyboard: bool,
) {
    let code = language.code();
    let [lunch, solved] = match language {
        Language::English => ["Lunch", "Solved"],
        Language::Ukrainian => ["Обід", "Вирішено"],
        Language::Russian => ["Обед", "Решено"],
    };
    let activate = |key: &str, button: &str| match use_keyboard {
        true => anna.press(key),
        false => anna.touch("button", button),
    };
    let until = |state: &str| anna.wait_for_exact_text("state", state);

    // This must work whether or not the break list has loaded.
    until("Not ready");
    activate("Alt+P", "Break");
    anna.find("dialog", "Break");
    anna.find("button", lunch);
    activate("1", lunch);
    until(lunch);
    activate("Alt+R", "Take contacts");
    until("Ready");

    let mail = format!("max-{code}@example.com");
    let customer = json!({ "name": "Max Example", "from": mail, "contract": "4471-20" });
    centre.enqueue_email(&format!("invoice-{code}"), "billing", &customer);
    until("A message");
    anna.find("heading", "Max Example");
    anna.wait_for_all(&["4471-20", &mail, "It was your turn.", "No earlier contacts to show."]);
    let answer = anna.find("button", "Answer");
    assert_eq!(answer.name, anna.say("Answer"), "the name excludes the keyboard shortcut");
    activate("Enter", "Answer");
    until("Writing");
    activate("Alt+H", "Hold");
    until("On hold");
    activate("Alt+H", "Resume");
    until("Writing");

    // Transfer the contact, with its notes, to the only matching queue.
    anna.fill("textbox", "Notes, also for colleagues", "Pays on Friday.");
    activate("Alt+T", "Pass on");
    anna.fill("searchbox", "Colleague, queue or number", "compl");
    anna.wait_for_condition("one queue to choose", |seen| {
        let is_present =
            |queue: &str| seen.iter().any(|one| one.role == "button" && one.name.contains(queue));
        is_present("Complaints") && !is_present("Billing")
    });
    if use_keyboard {
        anna.press("ArrowDown");
    }
    activate("Enter", "Complaints");
    until("Wrap-up");
    activate("Alt+F", "Finish");
    until("Ready");
    ihor.find("heading", "Max Example");
    ihor.wait_for_all(&["Noted so far: Pays on Friday."]);
    ihor.press("Enter");
    ihor.wait_for_value("Pays on Friday.");
    ihor.press("Alt+E");
    ihor.find("heading", "Wrap-up");
    ihor.press("Alt+1");
    ihor.press("Alt+F");
    ihor.find("heading", "Ready");

    // The next agent for this customer sees the earlier contact.
    let reminder = format!("reminder-{code}");
    centre.enqueue_email(&reminder, "billing", &customer);
    anna.wait_for_all(&["Earlier contacts", solved, "Pays on Friday."]);
    activate("Enter", "Answer");
    until("Writing");
    activate("Alt+E", "End");
    until("Wrap-up");
    activate("Alt+1", solved);
    anna.wait_for_actions();
    activate("Alt+S", "Customer helped");
    anna.wait_for_actions();
    activate("Alt+F", "Finish");
    until("Ready");
    centre.wait_for_resource(&format!("contacts/{reminder}"), |contact| {
        contact["disposition"] == "solved" && contact["resolved"] == true
    });

    anna.touch("DisclosureTriangle", "More");
    anna.touch("button", "End work and sign out");
    anna.find("heading", "Sign in");
    centre.wait_for_resource("agents/anna", |agent| agent["state"] == "offline");
}

#[test]
fn agent_workflow_on_three_screens_in_three_languages() {
    let centre = WebFixture::shared();
    let ihor = centre.start_agent("ihor", &centre.gateway);
    let anna = centre.onboard("anna", &centre.gateway);
    for (language, (width, height, scale)) in Language::ALL.into_iter().zip(VIEWPORTS) {
        println!("a day in {language:?} at {width}×{height}");
        anna.resize(width, height, scale);
        if language != Language::English {
            anna.set_language(language);
            centre.sign_in(&anna, "anna");
            // Her daily statistics include the earlier work.
            anna.wait_for_script("Number(document.querySelector('#day td')?.textContent) > 0");
        }
        // Portrait screens are phones, and use touch.
        run_working_day(&centre, &anna, &ihor, language, width > height);
    }
}

#[test]
fn reload_and_second_tab_preserve_state() {
    let centre = WebFixture::shared();
    let borys = centre.start_agent("borys", &centre.gateway);
    centre.enqueue_email("question", "support", &json!({ "name": "Max Example" }));
    borys.find("button", "Answer");
    borys.press("Enter");
    borys.find("heading", "Writing");
    let before = centre.agent_state("borys");
    borys.press("Alt+W");
    borys.wait_for_script("document.activeElement?.matches('textarea.notes')");
    borys.fill("textbox", "Notes", "Sends a picture.");
    borys.reload();
    borys.find("heading", "Writing");
    borys.find("heading", "Max Example");
    borys.wait_for_value("Sends a picture.");
    assert_eq!(centre.agent_state("borys"), before);

    let second = borys.open_tab(&format!("http://{}", centre.gateway.address));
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
    let floor = second.open_tab(&floor);
    floor.wait_for_all(&["You may not do this."]);
    floor.evaluate("document.getElementById('sign-out').click()");
    floor.wait_for_all(&["Finish your contacts first."]);
    second.find("heading", "Writing");
}

#[test]
fn consulted_colleague_takes_over_customer() {
    let centre = WebFixture::shared();
    let (ostap, nina) =
        (centre.start_agent("ostap", &centre.gateway), centre.start_agent("nina", &centre.gateway));
    centre.enqueue_email("claim", "claims", &json!({ "name": "Max Example" }));
    nina.find("button", "Answer");
    nina.press("Enter");
    nina.find("heading", "Writing");
    nina.press("Alt+C");
    nina.find("button", "Ostap");
    nina.evaluate("void (window.ostap = document.querySelector('[name=to][value*=ostap]'))");
    nina.fill("searchbox", "Colleague, queue or number", "ostap");
    nina.wait_for_script("document.querySelectorAll('[name=to]').length === 1");
    // Click a stale element: the list changed just before she selected his name.
    nina.evaluate("ostap.click()");
    ostap.wait_for_all(&["A colleague asks you about a customer."]);
    ostap.press("Enter");
    nina.wait_for_all(&["talks with you, the customer hears music"]);
    nina.press("Alt+G");
    nina.find("heading", "Wrap-up");
    ostap.find("heading", "Max Example");
}

#[test]
fn agent_declines_timed_offer_logs_out_and_resumes_elsewhere() {
    let centre = WebFixture::shared();
    let solomia = centre.start_agent("solomia", &centre.gateway);
    solomia.wait_for_script(&format!("(window.readyFor ??= {TIMER_SECONDS}) < {TIMER_SECONDS}"));
    centre.enqueue_email("survey", "surveys", &json!({}));
    solomia.find("button", "Not now");
    solomia.wait_for_all(&["If you do not answer within"]);
    solomia.wait_for_script(&format!("(window.leftFor ??= {TIMER_SECONDS}) > {TIMER_SECONDS}"));
    solomia.click("DisclosureTriangle", "More");
    solomia.click("checkbox", "Keyboard shortcuts");
    solomia.press("Alt+N");
    let was_pressed = "document.querySelector('[data-do=decline]')?.hasAttribute('aria-busy')";
    assert_eq!(solomia.evaluate(was_pressed), false, "keyboard shortcuts are disabled");
    solomia.click("checkbox", "Keyboard shortcuts");
    solomia.press("Alt+N");
    solomia.find("heading", "Ready");
    assert_eq!(centre.agent_state("solomia")["contacts"], json!([]));

    solomia.click("button", "End work");
    solomia.find("heading", "Not at work");
    solomia.wait_for_all(&["You have ended your work"]);
    solomia.press("Enter");
    solomia.find("heading", "Not ready");
    solomia.wait_for_all(&["You have just begun."]);

    // A page that has just lost its gateway reclaims the session, so either page may show the
    // notice.
    let other = centre.open_path("");
    centre.sign_in(&other, "solomia");
    let is_left = |desk: &Page<'_>| desk.shows("You work elsewhere now");
    solomia
        .wait_for_condition("one desk that she has left", |_| is_left(&solomia) || is_left(&other));
    axe::assert_accessible(if is_left(&solomia) { &solomia } else { &other });
}

#[test]
fn agent_resumes_email_after_rona_and_accepts_transfers() {
    let centre = WebFixture::shared();
    let khrystyna = centre.start_agent("khrystyna", &centre.gateway);
    let arsen = centre.start_agent("arsen", &centre.gateway);
    centre.enqueue_email("screw", "parts", &json!({}));
    khrystyna.wait_for_all(&["You did not answer in time."]);
    centre.withdraw("screw");
    khrystyna.click("button", "Take e-mails again");
    khrystyna.wait_for_condition("all kinds of contacts open", |seen| {
        !seen.iter().any(|one| one.name.contains("Take e-mails again"))
    });

    centre.enqueue_email("hammer", "tools", &json!({ "name": "Max Example" }));
    arsen.find("button", "Answer");
    arsen.press("Enter");
    arsen.find("heading", "Writing");
    arsen.press("Alt+T");
    arsen.click("button", "Khrystyna");
    arsen.find("heading", "Wrap-up");
    khrystyna.wait_for_all(&["A colleague passes this customer on to you."]);
    khrystyna.press("Enter");
    khrystyna.find("heading", "Writing");
    assert_eq!(centre.agent_state("khrystyna")["contacts"][0]["contact"], "hammer");
}

#[test]
fn screen_pop_opens_on_offer_and_with_auto_answer() {
    let centre = WebFixture::shared();
    let yulia = centre.onboard("yulia", &centre.gateway);
    // Once the statistics appear, the page has also loaded the CRM settings.
    yulia.wait_for_script("document.querySelector('#day td') !== null");
    yulia.find("heading", "Not ready");
    yulia.press("Alt+R");
    yulia.find("heading", "Ready");
    for contact in ["opinion-1", "opinion-2"] {
        centre.enqueue_email(contact, "opinions", &json!({}));
        yulia.wait_for_exact_text("state", "Writing");
        let customer = format!("{}/open?id={contact}", centre.crm.address);
        yulia.wait_for_condition("this customer in one window", |_| {
            let mut shown = yulia.window_urls();
            shown.retain(|address| address.starts_with(&centre.crm.address));
            shown == [customer.as_str()]
        });
        yulia.press("Alt+E");
        yulia.find("heading", "Wrap-up");
        yulia.press("Alt+F");
        yulia.find("heading", "Ready");
        let requests = centre.crm.requests_for(contact).join("\n").to_lowercase();
        assert!(!requests.contains("cookie:") && !requests.contains("referer:"), "{requests}");
    }
}

#[test]
fn offer_rings_and_notifies_in_background() {
    let centre = WebFixture::shared();
    let nadia = centre.start_agent("nadia", &centre.gateway);
    nadia.evaluate(
        "window.notes = []
         window.Notification = class {
             static permission = 'granted'
             // Throws as Chrome on Android does, which must not stop the ringing.
             constructor(text) { notes.push(text); throw new TypeError('Illegal constructor') }
         }
         Object.defineProperty(document, 'hidden', {get: () => true})
         true",
    );
    centre.enqueue_email("tender", "tenders", &json!({ "name": "Max Example" }));
    nadia.wait_for_script("notes.some(text => text.includes('Max Example'))");
    nadia.wait_for_script(
        "navigator.locks.query().then(({held}) => {
             window.rings = held.some(({name}) => name === 'quorumcall.ring')
         }), window.rings === true",
    );
}

//! Everyday workflows in the agent workspace.

use i18n::Language;
use serde_json::json;
use test_support::ClusterPermit;

use super::axe;
use super::fixture::WebFixture;
use super::layout::assert_usable;
use super::page::Page;
use super::screens::VIEWPORTS;

/// Waits for an offer, and answers it with the keyboard.
pub fn answer(page: &Page<'_>) {
    page.find("button", "Answer");
    page.press_shortcut("Alt+Enter");
}

/// Answers an e-mail, adds notes, and completes the contact with the first disposition.
pub fn handle_contact(page: &Page<'_>, notes: &str) {
    answer(page);
    page.find("heading", "In progress");
    page.fill("textbox", "Notes", notes);
    page.press_shortcut("Alt+E");
    page.find("heading", "Wrap-up");
    page.press_shortcut("Alt+1");
    page.press_shortcut("Alt+F");
    page.find("heading", "Available");
}

/// Sends the draft of an e-mail with the keyboard. Send is disabled until the thread has loaded.
pub fn send_draft(page: &Page<'_>) {
    page.wait_for_script(
        "!!document.querySelector('.panel--selected .composer .btn--primary:enabled')",
    );
    page.press("Ctrl+Enter");
}

/// Opens the status menu and selects its item `label`.
pub fn choose_status(page: &Page<'_>, label: &str) {
    page.press("Alt+P");
    page.click("menuitem", label);
}

/// Selects Sign out in the account menu.
pub fn sign_out(page: &Page<'_>) {
    page.open_account_menu();
    page.click("menuitem", "Sign out");
}

/// Turns the keyboard shortcuts off or on.
fn toggle_shortcuts(page: &Page<'_>) {
    page.open_account_menu();
    page.click("menuitem", "Keyboard shortcuts");
    page.click("switch", "Use keyboard shortcuts");
    axe::assert_accessible(page);
    page.press("Escape");
    page.wait_for_script("!document.querySelector('dialog')");
}

/// Waits until the timer that matches `selector` has moved up (`>`) or down (`<`).
fn wait_for_timer(page: &Page<'_>, selector: &str, direction: char) {
    let seconds = format!(
        "document.querySelector('{selector}').textContent.split(':')
            .reduce((seconds, part) => 60 * seconds + Number(part), 0)"
    );
    page.wait_for_script(&format!("{seconds} {direction} (window['{selector}'] ??= {seconds})"));
}

/// Runs an agent's working day in the web app, from a break to signing out. Uses touch on a
/// portrait screen, and the keyboard otherwise.
fn run_working_day(
    centre: &WebFixture,
    anna: &Page<'_>,
    ihor: &Page<'_>,
    language: Language,
    (width, height, scale): (u32, u32, u32),
) {
    let use_keyboard = width > height;
    let code = language.code();
    let [lunch, solved] = match language {
        Language::English => ["Lunch", "Solved"],
        Language::Ukrainian => ["Обід", "Вирішено"],
        Language::Russian => ["Обед", "Решено"],
    };
    let activate_role = |key: &str, role: &str, label: &str| match use_keyboard {
        true if ["Alt+P", "Alt+R", "1", "Enter"].contains(&key) => anna.press(key),
        true => anna.press_shortcut(key),
        false => anna.touch(role, label),
    };
    let activate = |key: &str, button: &str| activate_role(key, "button", button);
    let until = |state: &str| anna.wait_for_exact_text("state", state);

    until("Not ready");
    anna.wait_for_all(&["My day"]);
    activate("Alt+P", "Status:");
    anna.find("menuitemradio", lunch);
    activate_role("1", "menuitemradio", lunch);
    until(lunch);
    activate("Alt+R", "Go available");
    until("Available");

    let mail = format!("max-{code}@example.com");
    let customer = json!({ "name": "Max Example", "from": mail, "contract": "4471-20" });
    centre.enqueue_email(&format!("invoice-{code}"), "billing", &customer);
    until("Incoming e-mail");
    anna.find("heading", "Max Example");
    anna.wait_for_all(&["4471-20", &mail, "No earlier contacts to show."]);
    let answer = anna.find("button", "Answer");
    assert_eq!(answer.name, anna.say("Answer"), "the name excludes the keyboard shortcut");
    activate("Enter", "Answer");
    until("In progress");
    assert_usable(anna);
    anna.resize(width, height, scale);
    activate("Alt+H", "Hold");
    until("On hold");
    activate("Alt+H", "Resume");
    until("In progress");

    // Transfer the contact, with its notes, to the only matching queue.
    anna.fill("textbox", "Notes", "Pays on Friday.");
    activate("Alt+T", "Transfer");
    anna.fill("searchbox", "Queue, colleague or number", "compl");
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
    activate("Alt+F", "Complete");
    until("Available");
    ihor.find("heading", "Max Example");
    ihor.wait_for_all(&["Notes so far:", "Pays on Friday."]);
    ihor.press("Enter");
    ihor.wait_for_value("Pays on Friday.");
    ihor.press_shortcut("Alt+E");
    ihor.find("heading", "Wrap-up");
    ihor.press_shortcut("Alt+1");
    ihor.press_shortcut("Alt+F");
    ihor.find("heading", "Available");

    // The next agent for this customer sees the earlier contact.
    let reminder = format!("reminder-{code}");
    centre.enqueue_email(&reminder, "billing", &customer);
    anna.wait_for_all(&["Repeat contact", solved, "Pays on Friday."]);
    activate("Enter", "Answer");
    until("In progress");
    activate("Alt+E", "End");
    until("Wrap-up");
    activate_role("Alt+1", "radio", solved);
    anna.wait_for_actions();
    activate_role("Alt+S", "checkbox", "Resolved");
    anna.wait_for_actions();
    activate("Alt+F", "Complete");
    until("Available");
    centre.wait_for_resource(&format!("contacts/{reminder}"), |contact| {
        contact["disposition"] == "solved" && contact["resolved"] == true
    });

    sign_out(anna);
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
            anna.set_language_from_other_tab(language);
            centre.sign_in(&anna, "anna");
            // Her daily statistics include the earlier work.
            anna.wait_for_script("Number(document.querySelector('.my-day b')?.textContent) > 0");
        }
        run_working_day(&centre, &anna, &ihor, language, (width, height, scale));
    }
}

#[test]
fn reload_and_second_tab_preserve_state() {
    let centre = WebFixture::shared();
    let borys = centre.start_agent("borys", &centre.gateway);
    centre.enqueue_email("question", "support", &json!({ "name": "Max Example" }));
    borys.find("button", "Answer");
    borys.press("Enter");
    borys.find("heading", "In progress");
    let before = centre.agent_state("borys");
    borys.press_shortcut("Alt+W");
    borys.wait_for_script("document.activeElement?.matches('textarea.notes')");
    borys.fill("textbox", "Notes", "Sends a picture.");
    borys.reload();
    borys.find("heading", "In progress");
    borys.find("heading", "Max Example");
    borys.wait_for_value("Sends a picture.");
    assert_eq!(centre.agent_state("borys"), before);

    let second = borys.open_tab(&format!("http://{}", centre.gateway.address));
    second.find("heading", "In progress");
    second.press_shortcut("Alt+H");
    for tab in [&second, &borys] {
        tab.find("heading", "On hold");
    }
    drop(borys);
    second.press_shortcut("Alt+H");
    second.find("heading", "In progress");

    // Signing out is rejected during a conversation.
    sign_out(&second);
    second.wait_for_all(&["Complete your contacts first."]);
    second.find("heading", "In progress");
}

#[test]
fn consulted_colleague_takes_over_customer() {
    let centre = WebFixture::shared();
    let (ostap, nina) =
        (centre.start_agent("ostap", &centre.gateway), centre.start_agent("nina", &centre.gateway));
    centre.enqueue_email("claim", "claims", &json!({ "name": "Max Example" }));
    nina.find("button", "Answer");
    nina.press("Enter");
    nina.find("heading", "In progress");
    nina.press_shortcut("Alt+C");
    nina.find("button", "Ostap");
    nina.evaluate(
        "void (window.ostap = [...document.querySelectorAll('.target')].find(one => one.textContent.includes('Ostap')))",
    );
    nina.fill("searchbox", "Queue, colleague or number", "ostap");
    nina.wait_for_script("document.querySelectorAll('.target').length === 1");
    // Click a stale element: the list changed just before she selected his name.
    nina.evaluate("ostap.click()");
    ostap.wait_for_all(&["A colleague is consulting you about this customer."]);
    ostap.press("Enter");
    nina.find("button", "Complete transfer");
    nina.press_shortcut("Alt+G");
    nina.find("heading", "Wrap-up");
    ostap.find("heading", "Max Example");
}

#[test]
fn agent_declines_timed_offer_logs_out_and_resumes_elsewhere() {
    let centre = WebFixture::shared();
    let solomia = centre.start_agent("solomia", &centre.gateway);
    wait_for_timer(&solomia, ".status [role=timer]", '>');
    centre.enqueue_email("survey", "surveys", &json!({}));
    solomia.find("button", "Decline");
    solomia.wait_for_all(&["If the timer runs out"]);
    wait_for_timer(&solomia, ".call__timer", '<');
    toggle_shortcuts(&solomia);
    solomia.press_shortcut("Alt+N");
    assert!(solomia.shows("Decline"), "keyboard shortcuts are disabled");
    assert_eq!(centre.agent_state("solomia")["contacts"][0]["state"], "offered");
    toggle_shortcuts(&solomia);
    solomia.press_shortcut("Alt+N");
    solomia.find("heading", "Available");
    assert_eq!(centre.agent_state("solomia")["contacts"], json!([]));

    choose_status(&solomia, "Go offline");
    solomia.find("heading", "Offline");
    solomia.wait_for_all(&["You are offline"]);
    assert_usable(&solomia);
    solomia.press("Enter");
    solomia.find("heading", "Not ready");
    solomia.wait_for_all(&["Your session has just started."]);

    // A page that has just lost its gateway reclaims the session, so either page may show the
    // notice.
    let other = centre.open_path("");
    centre.sign_in(&other, "solomia");
    let is_left = |desk: &Page<'_>| desk.shows("Your session has moved");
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
    khrystyna.wait_for_all(&["You missed an offer (RONA)"]);
    centre.withdraw("screw");
    assert_usable(&khrystyna);
    khrystyna.click("button", "Resume e-mails");
    khrystyna.wait_for_condition("all kinds of contacts open", |seen| {
        !seen.iter().any(|one| one.name.contains("Resume e-mails"))
    });

    centre.enqueue_email("hammer", "tools", &json!({ "name": "Max Example" }));
    arsen.find("button", "Answer");
    arsen.press("Enter");
    arsen.find("heading", "In progress");
    arsen.press_shortcut("Alt+T");
    arsen.click("button", "Khrystyna");
    arsen.find("heading", "Wrap-up");
    khrystyna.wait_for_all(&["Transferred to you by a colleague."]);
    khrystyna.press("Enter");
    khrystyna.find("heading", "In progress");
    assert_eq!(centre.agent_state("khrystyna")["contacts"][0]["contact"], "hammer");
}

#[test]
fn screen_pop_opens_on_offer_and_with_auto_answer() {
    let centre = WebFixture::shared();
    let yulia = centre.onboard("yulia", &centre.gateway);
    // Once the statistics appear, the page has also loaded the CRM settings.
    yulia.wait_for_script("document.querySelector('.my-day b') !== null");
    yulia.find("heading", "Not ready");
    yulia.press("Alt+R");
    yulia.find("heading", "Available");
    for contact in ["opinion-1", "opinion-2"] {
        centre.enqueue_email(contact, "opinions", &json!({}));
        yulia.wait_for_exact_text("state", "In progress");
        let customer = format!("{}/open?id={contact}", centre.crm.address);
        yulia.wait_for_condition("this customer in one window", |_| {
            let mut shown = yulia.window_urls();
            shown.retain(|address| address.starts_with(&centre.crm.address));
            shown == [customer.as_str()]
        });
        yulia.press_shortcut("Alt+E");
        yulia.find("heading", "Wrap-up");
        yulia.press_shortcut("Alt+F");
        yulia.find("heading", "Available");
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

#[test]
fn shortcuts_and_typing_affect_only_the_selected_interaction() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-two-contacts");
    let bohdana = centre.start_agent("bohdana", &centre.gateway);
    for (contact, name) in [("first", "Ann Example"), ("second", "Max Example")] {
        centre.enqueue_email(contact, "enquiries", &json!({ "name": name }));
        answer(&bohdana);
        centre.wait_for_resource(&format!("contacts/{contact}"), |it| it["state"] == "connected");
        bohdana.wait_for_script("!document.querySelector('.panel--offer')");
        bohdana.type_text(&format!("About the {contact}."));
    }
    assert_usable(&bohdana);
    bohdana.press_shortcut("Alt+H");
    centre.wait_for_resource("contacts/second", |it| it["state"] == "held");
    bohdana.press("Alt+ArrowDown");
    bohdana.find("heading", "Ann Example");
    bohdana.press_shortcut("Alt+E");
    centre.wait_for_resource("contacts/first", |it| {
        it["state"] == "wrap-up" && it["notes"] == "About the first."
    });
    centre.wait_for_resource("contacts/second", |it| {
        it["state"] == "held" && it["notes"] == "About the second."
    });
}

//! Races between the agent and the page: typing regardless of focus, and pressing buttons on a slow
//! link.

use rustix::process::{Signal, kill_process};
use serde_json::json;

use super::axe;
use super::fixture::{WebFixture, start_gateway};
use super::page::Page;
use crate::world::reserve_address;

/// Script that records the actions that the page sends, and delays the loading of transfer targets
/// until the promise `window.gate` resolves.
const RECORD_ACTIONS: &str = "window.acts = []
    window.gate = Promise.resolve()
    window.send = fetch
    window.fetch = async (to, how) => {
        if (String(to).endsWith('/seat/acts')) acts.push(JSON.parse(how.body))
        const answer = await send(to, how)
        if (String(to).includes('/seat/targets')) await gate
        return answer
    }
    true";
/// Script that delays the loading of transfer targets until `window.open` is called.
const DELAY_TARGETS: &str = "window.gate = new Promise(open => (window.open = open)); true";
/// Script that clicks the first row of a list just as that list changes, and records the message
/// that the page shows.
const CLICK_EARLY: &str = "(() => {
    const list = document.querySelector('#targets .choices')
    new MutationObserver((_, observer) => {
        if (list.inert) return
        observer.disconnect()
        list.querySelector('button').dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 1}))
        window.early = document.querySelector('#targets [role=status]').textContent
    }).observe(list, {attributes: true})
    return true
})()";
/// Script that clicks `Not now` just as an offer appears, as if aiming at the previous content.
const DECLINE_EARLY: &str = "new MutationObserver((_, observer) => {
        const button = document.querySelector('[data-do=decline]')
        if (!button?.checkVisibility()) return
        observer.disconnect()
        button.dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 1}))
    }).observe(document.getElementById('contacts'), {attributes: true, childList: true, subtree: true}), true";
/// Script that clicks `End` just as the connection-lost banner appears above the contact.
const END_EARLY: &str = "new MutationObserver((_, observer) => {
        if (document.getElementById('cut-off').hidden) return
        observer.disconnect()
        const [end, trouble] = [document.querySelector('[data-do=end]'), document.getElementById('trouble')]
        // What became of `Hold` may stand there already.
        const before = trouble.textContent
        end.dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 1}))
        window.early = trouble.textContent
        trouble.textContent = before
    }).observe(document.getElementById('cut-off'), {attributes: true}), true";
/// Script that lists the distinct kinds of action that the page has sent to the gateway.
const SENT_ACTIONS: &str = "[...new Set(acts.map(act => act.do))].join()";

/// Enqueues an e-mail and has the agent answer it.
fn answer_email(centre: &WebFixture, page: &Page<'_>, contact: &str, queue: &str) {
    centre.enqueue_email(contact, queue, &json!({ "name": "Max Example" }));
    page.find("button", "Answer");
    page.press("Enter");
    page.find("heading", "Writing");
}

#[test]
fn typing_goes_to_notes_regardless_of_focus() {
    let centre = WebFixture::shared();
    let bohdana = centre.start_agent("bohdana", &centre.gateway);
    bohdana.evaluate(RECORD_ACTIONS);
    answer_email(&centre, &bohdana, "enquiry-1", "enquiries");
    bohdana.type_text("He wants a refund. ");
    bohdana.wait_for_value("He wants a refund. ");
    assert_eq!(bohdana.evaluate(SENT_ACTIONS), "accept");

    // After a reload, with another keyboard layout.
    centre.wait_for_resource("contacts/enquiry-1", |it| it["notes"] != "");
    bohdana.reload();
    bohdana.evaluate(RECORD_ACTIONS);
    bohdana.find("heading", "Writing");
    bohdana.type_text("Уточнити суму. ");
    bohdana.wait_for_value("He wants a refund. Уточнити суму. ");
    // With a button focused, and after closing a dialog.
    bohdana.evaluate("document.querySelector('[data-do=end]').focus()");
    bohdana.type_text("He is ");
    bohdana.click("button", "Pass on");
    bohdana.find("searchbox", "Colleague, queue or number");
    bohdana.press("Escape");
    bohdana.wait_for_actions();
    bohdana.type_text("the only one here");
    bohdana.wait_for_value("He wants a refund. Уточнити суму. He is the only one here");
    bohdana.find("heading", "Writing");
    assert_eq!(
        bohdana.evaluate(SENT_ACTIONS).as_str().unwrap_or_default().replace("notes", ""),
        ""
    );

    // An offer appears where the agent was about to click.
    bohdana.evaluate(DECLINE_EARLY);
    centre.enqueue_email("enquiry-early", "enquiries", &json!({}));
    bohdana.wait_for_all(&["This page has just changed"]);
    centre.wait_for_resource("contacts/enquiry-early", |it| it["state"] == "offered");
    centre.withdraw("enquiry-early");
    bohdana
        .wait_for_condition("one customer", |seen| !seen.iter().any(|one| one.name == "Not now"));

    // The next offer arrives mid-sentence, after the notes field has gone.
    bohdana.click("button", "End");
    bohdana.find("heading", "Wrap-up");
    // Nothing is preselected. The choice is recorded even without a disposition.
    assert_eq!(bohdana.evaluate("document.querySelector('[data-do=solved]').ariaPressed"), "false");
    bohdana.press("Alt+S");
    bohdana.wait_for_actions();
    bohdana.press("Alt+F");
    bohdana.find("heading", "Ready");
    centre.wait_for_resource("contacts/enquiry-1", |it| it["resolved"] == true);
    centre.enqueue_email("enquiry-2", "enquiries", &json!({ "name": "Max Example" }));
    bohdana.find("button", "Not now");
    bohdana.evaluate("acts.length = 0");
    for button in ["decline", "accept"] {
        bohdana.evaluate(&format!("document.querySelector('[data-do={button}]').focus()"));
        bohdana.type_text("no new one");
        bohdana.press("Enter");
    }
    bohdana.find("button", "Not now");
    assert_eq!(bohdana.evaluate(SENT_ACTIONS), "");
}

#[test]
fn transfer_goes_to_typed_target_despite_slow_list() {
    let centre = WebFixture::shared();
    let denys = centre.start_agent("denys", &centre.gateway);
    denys.evaluate(RECORD_ACTIONS);
    answer_email(&centre, &denys, "subscription", "subscriptions");
    denys.click("button", "Pass on");
    denys.find("button", "Deliveries");
    denys.evaluate(CLICK_EARLY);
    denys.type_text("deliver");
    denys.wait_for_script("window.early === 'The list has just changed: look again.'");
    // Two queue names match.
    denys.press("Enter");
    denys.wait_for_all(&["Several fit"]);

    // A partial word selects a target only after the agent has seen the list.
    denys.evaluate(DELAY_TARGETS);
    denys.fill("searchbox", "Colleague, queue or number", "sland");
    denys.press("Enter");
    denys.evaluate("open()");
    denys.wait_for_all(&["The list has just changed: look again."]);

    denys.evaluate(DELAY_TARGETS);
    denys.fill("searchbox", "Colleague, queue or number", "deliveries");
    denys.press("Enter");
    denys.evaluate("document.querySelector('#targets [name=to]').click()");
    denys.wait_for_script("document.querySelector('#targets').open");
    assert_eq!(
        denys.evaluate(SENT_ACTIONS),
        "accept",
        "the listed results belong to an earlier search"
    );
    denys.evaluate("open()");
    denys.find("heading", "Wrap-up");
    centre.wait_for_resource("contacts/subscription", |it| it["queue"] == "deliveries");
}

#[test]
fn outage_discards_actions_but_keeps_notes() {
    let centre = WebFixture::shared();
    let gateway_address = reserve_address();
    let kyiv = start_gateway(&centre.world, "kyiv", &gateway_address, &gateway_address);
    let fedir = centre.start_agent("fedir", &kyiv);
    answer_email(&centre, &fedir, "invoice-copy", "invoices");
    fedir.evaluate(END_EARLY);
    kill_process(kyiv.pid(), Signal::STOP).expect("the process is running");
    fedir.click("button", "Hold");
    fedir.fill("textbox", "Notes", "Wants a copy.");
    fedir.wait_for_all(&["It may have been done"]);
    fedir.wait_for_script("window.early === 'This page has just changed: look again.'");
    fedir.wait_for_all(&["No city answers this page."]);
    axe::assert_accessible(&fedir);
    kill_process(kyiv.pid(), Signal::CONT).expect("the process is running");
    // Once the notes arrive, the gateway has read all buffered requests.
    centre.wait_for_resource("contacts/invoice-copy", |it| it["notes"] == "Wants a copy.");
    fedir.find("heading", "Writing");
    let events = centre.get("contacts/invoice-copy/records").to_string();
    assert!(!events.contains("held"), "{events}");
}

//! Races between the agent and the page: typing regardless of focus, and pressing buttons on a slow
//! link.

use rustix::process::{Signal, kill_process};
use serde_json::json;

use super::agent::answer;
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
    const list = document.querySelector('.targets__list')
    new MutationObserver((_, observer) => {
        if (list.inert) return
        observer.disconnect()
        list.querySelector('button').dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 1}))
        window.early = document.querySelector('.targets__status').textContent
    }).observe(list, {attributes: true})
    return true
})()";
/// Script that clicks `Decline` just as an offer appears, as if aiming at the previous content.
const DECLINE_EARLY: &str = "new MutationObserver((_, observer) => {
        const button = document.querySelector('[data-key=N]')
        if (!button?.checkVisibility()) return
        observer.disconnect()
        button.dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 1}))
    }).observe(document.querySelector('.panels'), {attributes: true, childList: true, subtree: true}), true";
/// Script that clicks `End` as soon as the connection banner has moved it.
const END_EARLY: &str = "(() => {
        const end = document.querySelector('[data-key=E]')
        const {top} = end.getBoundingClientRect()
        new MutationObserver((_, observer) => {
            if (end.getBoundingClientRect().top === top) return
            observer.disconnect()
            end.dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 1}))
            window.early = document.body.textContent.includes('The page has just changed')
        }).observe(document.body, {attributes: true, childList: true, subtree: true})
        return true
    })()";
/// Script that clicks the `Resolved` checkbox as a pointer does, which also focuses it.
const CLICK_RESOLVED: &str = "(box => {
    box.dispatchEvent(new PointerEvent('pointerdown', {bubbles: true}))
    box.focus()
    box.click()
})(document.querySelector('[data-key=S]'))";
/// Script that lists the distinct kinds of action that the page has sent to the gateway, except
/// for notes, which are saved on a timer.
const SENT_ACTIONS: &str =
    "[...new Set(acts.map(act => act.do))].filter(kind => kind !== 'notes').join()";

/// Enqueues an e-mail and has the agent answer it.
fn answer_email(centre: &WebFixture, page: &Page<'_>, contact: &str, queue: &str) {
    centre.enqueue_email(contact, queue, &json!({ "name": "Max Example" }));
    answer(page);
    page.find("heading", "In progress");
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
    bohdana.find("heading", "In progress");
    bohdana.type_text("Уточнити суму. ");
    bohdana.wait_for_value("He wants a refund. Уточнити суму. ");
    // With a button focused, and after closing a dialog.
    bohdana.evaluate("document.querySelector('[data-key=E]').focus()");
    bohdana.type_text("He is ");
    bohdana.click("button", "Transfer");
    bohdana.find("searchbox", "Queue, colleague or number");
    bohdana.press("Escape");
    bohdana.wait_for_actions();
    bohdana.type_text("the only one here");
    bohdana.wait_for_value("He wants a refund. Уточнити суму. He is the only one here");
    bohdana.find("heading", "In progress");
    assert_eq!(bohdana.evaluate(SENT_ACTIONS), "");

    // An offer appears where the agent was about to click.
    bohdana.evaluate(DECLINE_EARLY);
    centre.enqueue_email("enquiry-early", "enquiries", &json!({}));
    bohdana.wait_for_all(&["The page has just changed"]);
    centre.wait_for_resource("contacts/enquiry-early", |it| it["state"] == "offered");
    centre.withdraw("enquiry-early");
    bohdana
        .wait_for_condition("one customer", |seen| !seen.iter().any(|one| one.name == "Decline"));

    // The next offer arrives mid-sentence, after the notes field has gone.
    bohdana.click("button", "End");
    bohdana.find("heading", "Wrap-up");
    // Nothing is preselected. The choice is recorded even without a disposition.
    assert_eq!(bohdana.evaluate("document.querySelector('[data-key=S]').checked"), false);
    // A space after a click on the checkbox is text, and does not clear it.
    bohdana.evaluate(CLICK_RESOLVED);
    bohdana.type_text(" ok");
    bohdana.wait_for_value("He wants a refund. Уточнити суму. He is the only one here ok");
    bohdana.wait_for_actions();
    bohdana.press_shortcut("Alt+F");
    bohdana.find("heading", "Available");
    centre.wait_for_resource("contacts/enquiry-1", |it| it["resolved"] == true);
    centre.enqueue_email("enquiry-2", "enquiries", &json!({ "name": "Max Example" }));
    bohdana.find("button", "Decline");
    bohdana.evaluate("acts.length = 0");
    for button in ["N", "Enter"] {
        bohdana.evaluate(&format!("document.querySelector('[data-key={button}]').focus()"));
        bohdana.type_text("no new one");
        bohdana.press("Enter");
    }
    bohdana.find("button", "Decline");
    assert_eq!(bohdana.evaluate(SENT_ACTIONS), "");
}

#[test]
fn transfer_goes_to_typed_target_despite_slow_list() {
    let centre = WebFixture::shared();
    let denys = centre.start_agent("denys", &centre.gateway);
    denys.evaluate(RECORD_ACTIONS);
    answer_email(&centre, &denys, "subscription", "subscriptions");
    denys.click("button", "Transfer");
    denys.find("button", "Deliveries");
    denys.evaluate(CLICK_EARLY);
    denys.type_text("deliver");
    denys.wait_for_script("window.early?.startsWith('The list has just changed')");
    // Two queue names match.
    denys.press("Enter");
    denys.wait_for_all(&["Several matches"]);

    // A partial word selects a target only after the agent has seen the list.
    denys.evaluate(DELAY_TARGETS);
    denys.fill("searchbox", "Queue, colleague or number", "sland");
    denys.press("Enter");
    denys.evaluate("open()");
    denys.wait_for_all(&["The list has just changed"]);

    denys.evaluate(DELAY_TARGETS);
    denys.fill("searchbox", "Queue, colleague or number", "deliveries");
    denys.press("Enter");
    denys.evaluate("document.querySelector('.target').click()");
    denys.wait_for_script("document.querySelector('dialog[open] .targets') !== null");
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
    fedir.wait_for_all(&["The action may have succeeded"]);
    fedir.wait_for_script("window.early === true");
    fedir.wait_for_all(&["Connection lost", "Not saved yet"]);
    axe::assert_accessible(&fedir);
    kill_process(kyiv.pid(), Signal::CONT).expect("the process is running");
    // Once the notes arrive, the gateway has read all buffered requests.
    centre.wait_for_resource("contacts/invoice-copy", |it| it["notes"] == "Wants a copy.");
    fedir.find("heading", "In progress");
    let events = centre.get("contacts/invoice-copy/records").to_string();
    assert!(!events.contains("held"), "{events}");
}

//! Races between the agent and the page: typing regardless of focus, and pressing buttons on a slow
//! link.

use rustix::process::{Signal, kill_process};
use serde_json::json;

use super::axe;
use super::centre::{Centre, serve};
use super::page::Page;
use crate::world::address;

/// Script that records the page's actions and delays target lists until `gate` resolves.
const WATCH: &str = "window.acts = []
    window.gate = Promise.resolve()
    window.send = fetch
    window.fetch = async (to, how) => {
        if (String(to).endsWith('/seat/acts')) acts.push(JSON.parse(how.body))
        const answer = await send(to, how)
        if (String(to).includes('/seat/targets')) await gate
        return answer
    }
    true";
/// Script that delays target lists until `open` is called.
const SLOW: &str = "window.gate = new Promise(open => (window.open = open)); true";
/// Script that clicks the first row just as the list changes, and records the page's message.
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
/// Script that lists the kinds of action sent.
const DONE: &str = "[...new Set(acts.map(act => act.do))].join()";

/// Enqueues an e-mail and has the agent answer it.
fn answer(centre: &Centre, page: &Page<'_>, contact: &str, queue: &str) {
    centre.write(contact, queue, &json!({ "name": "Max Example" }));
    page.find("button", "Answer");
    page.press("Enter");
    page.find("heading", "Writing");
}

#[test]
fn typing_goes_to_notes_regardless_of_focus() {
    let Some(centre) = Centre::shared() else { return };
    let bohdana = centre.begin("bohdana", &centre.gateway);
    bohdana.run(WATCH);
    answer(&centre, &bohdana, "enquiry-1", "enquiries");
    bohdana.write("He wants a refund. ");
    bohdana.until_filled("He wants a refund. ");
    assert_eq!(bohdana.run(DONE), "accept");

    // After a reload, with another keyboard layout.
    centre.until_known("contacts/enquiry-1", |it| it["notes"] != "");
    bohdana.reload();
    bohdana.run(WATCH);
    bohdana.find("heading", "Writing");
    bohdana.write("Уточнити суму. ");
    bohdana.until_filled("He wants a refund. Уточнити суму. ");
    // With a button focused, and after closing a dialog.
    bohdana.run("document.querySelector('[data-do=end]').focus()");
    bohdana.write("He is ");
    bohdana.click("button", "Pass on");
    bohdana.find("searchbox", "Colleague, queue or number");
    bohdana.press("Escape");
    bohdana.until_done();
    bohdana.write("the only one here");
    bohdana.until_filled("He wants a refund. Уточнити суму. He is the only one here");
    bohdana.find("heading", "Writing");
    assert_eq!(bohdana.run(DONE).as_str().unwrap_or_default().replace("notes", ""), "");

    // An offer appears where the agent was about to click.
    bohdana.run(DECLINE_EARLY);
    centre.write("enquiry-early", "enquiries", &json!({}));
    bohdana.until(&["This page has just changed"]);
    centre.until_known("contacts/enquiry-early", |it| it["state"] == "offered");
    centre.withdraw("enquiry-early");
    bohdana.until_so("one customer", |seen| !seen.iter().any(|one| one.name == "Not now"));

    // The next offer arrives mid-sentence, after the notes field has gone.
    bohdana.click("button", "End");
    bohdana.find("heading", "Wrap-up");
    // Nothing is preselected. The choice is recorded even without a disposition.
    assert_eq!(bohdana.run("document.querySelector('[data-do=solved]').ariaPressed"), "false");
    bohdana.press("Alt+S");
    bohdana.until_done();
    bohdana.press("Alt+F");
    bohdana.find("heading", "Ready");
    centre.until_known("contacts/enquiry-1", |it| it["resolved"] == true);
    centre.write("enquiry-2", "enquiries", &json!({ "name": "Max Example" }));
    bohdana.find("button", "Not now");
    bohdana.run("acts.length = 0");
    for button in ["decline", "accept"] {
        bohdana.run(&format!("document.querySelector('[data-do={button}]').focus()"));
        bohdana.write("no new one");
        bohdana.press("Enter");
    }
    bohdana.find("button", "Not now");
    assert_eq!(bohdana.run(DONE), "");
}

#[test]
fn transfer_goes_to_typed_target_despite_slow_list() {
    let Some(centre) = Centre::shared() else { return };
    let denys = centre.begin("denys", &centre.gateway);
    denys.run(WATCH);
    answer(&centre, &denys, "subscription", "subscriptions");
    denys.click("button", "Pass on");
    denys.find("button", "Deliveries");
    denys.run(CLICK_EARLY);
    denys.write("deliver");
    denys.until_true("window.early === 'The list has just changed: look again.'");
    // Two queue names match.
    denys.press("Enter");
    denys.until(&["Several fit"]);

    // A partial word selects a target only after the agent has seen the list.
    denys.run(SLOW);
    denys.fill("searchbox", "Colleague, queue or number", "sland");
    denys.press("Enter");
    denys.run("open()");
    denys.until(&["The list has just changed: look again."]);

    denys.run(SLOW);
    denys.fill("searchbox", "Colleague, queue or number", "deliveries");
    denys.press("Enter");
    denys.run("document.querySelector('#targets [name=to]').click()");
    denys.until_true("document.querySelector('#targets').open");
    assert_eq!(denys.run(DONE), "accept", "the listed results belong to an earlier search");
    denys.run("open()");
    denys.find("heading", "Wrap-up");
    centre.until_known("contacts/subscription", |it| it["queue"] == "deliveries");
}

#[test]
fn outage_discards_actions_but_keeps_notes() {
    let Some(centre) = Centre::shared() else { return };
    let here = address();
    let kyiv = serve(&centre.world, "kyiv", &here, &here);
    let fedir = centre.begin("fedir", &kyiv);
    answer(&centre, &fedir, "invoice-copy", "invoices");
    fedir.run(END_EARLY);
    kill_process(kyiv.id(), Signal::STOP).expect("the process is running");
    fedir.click("button", "Hold");
    fedir.fill("textbox", "Notes", "Wants a copy.");
    fedir.until(&["It may have been done"]);
    fedir.until_true("window.early === 'This page has just changed: look again.'");
    fedir.until(&["No city answers this page."]);
    axe::check(&fedir);
    kill_process(kyiv.id(), Signal::CONT).expect("the process is running");
    // Once the notes arrive, the gateway has read all buffered requests.
    centre.until_known("contacts/invoice-copy", |it| it["notes"] == "Wants a copy.");
    fedir.find("heading", "Writing");
    let events = centre.get("contacts/invoice-copy/records").to_string();
    assert!(!events.contains("held"), "{events}");
}

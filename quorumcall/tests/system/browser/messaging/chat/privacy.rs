//! Notes, links and transcripts that must not reach another person.

use serde_json::json;
use test_support::ClusterPermit;

use super::fixture::{agent, apply, queues, start_gateways};
use super::widget::{ROOT, Widget, agent_transcript, reply};
use crate::browser::axe::assert_accessible;
use crate::browser::fixture::WebFixture;
use crate::browser::page::Page;

fn open_chat<'a>(centre: &'a WebFixture, origin: &str, text: &str) -> Widget<'a> {
    let widget = Widget(centre.open_page(&format!("{origin}/en")));
    widget.activate("Open chat");
    widget.send(text);
    widget
}

fn save_dialog(agent: &Page<'_>) {
    agent.click("button", "Save");
    agent.wait_for_script("!document.querySelector('dialog[open]')");
}

#[test]
fn notes_stay_notes_until_the_agent_selects_reply() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("chat-notes");
    apply(&centre.world, &[queues("10m"), agent("Olha", "shop")]);
    let [chat] = start_gateways(&centre.world, ["kyiv"]);
    let olha = centre.start_agent("olha", &chat.gateway);
    let widget = open_chat(&centre, &chat.origin, "Hello");
    olha.click("button", "Answer");
    olha.click("button", "Internal note");
    let add_note = |text: &str| {
        olha.fill("textbox", "Internal note", text);
        olha.press("Enter");
    };
    add_note("First note");
    add_note("Second note");
    agent_transcript(&olha, 3);
    widget.send("Anyone?");
    agent_transcript(&olha, 4);
    olha.reload();
    add_note("Third note");
    agent_transcript(&olha, 5);
    olha.fill("textbox", "Internal note", "Unfinished note");
    olha.click("button", "Reply");
    olha.call("Input.insertText", json!({ "text": "Yes" }));
    olha.press("Enter");
    assert_eq!(widget.transcript(3), ["Hello", "Anyone?", "Yes"]);
    olha.click("button", "Internal note");
    olha.wait_for_value("Unfinished note");
}

#[test]
fn customers_are_linked_only_by_choosing_one() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("chat-links");
    apply(&centre.world, &[queues("10m"), agent("Olha", "shop")]);
    let [chat] = start_gateways(&centre.world, ["kyiv"]);
    let olha = centre.start_agent("olha", &chat.gateway);
    let widget = open_chat(&centre, &chat.origin, "I am Olena");
    olha.click("button", "Answer");
    reply(&olha, "Hello");
    widget.transcript(2);
    olha.click("button", "Name or link customer");
    olha.fill("textbox", "Same customer as", "Olena");
    olha.click("button", "Save");
    olha.wait_for_all(&["No customers were found", "Choose a customer from the results"]);
    olha.fill("textbox", "Same customer as", " ");
    olha.fill("textbox", "Name", "Olena");
    save_dialog(&olha);
    olha.wait_for_script("!document.querySelector('[data-unread]')");
    olha.press_shortcut("Alt+E");
    olha.find("heading", "Wrap-up");
    olha.press_shortcut("Alt+F");
    olha.find("heading", "Available");

    let _other_browser = open_chat(&centre, &chat.origin, "It is me again");
    olha.click("button", "Answer");
    olha.wait_for_all(&["It is me again"]);
    olha.click("button", "Name or link customer");
    olha.fill("textbox", "Same customer as", "Olena");
    olha.press("Enter");
    olha.click("radio", "Olena");
    assert_accessible(&olha);
    olha.screenshot("link-customer");
    save_dialog(&olha);
    olha.wait_for_all(&["Linked", "Show transcript"]);
    olha.click("button", "Name or link customer");
    olha.wait_for_all(&["This contact already has a link."]);
    olha.click("button", "Unlink");
    olha.find("textbox", "Same customer as");
    olha.press("Escape");
    olha.wait_for_condition("no history", |page| {
        page.iter().all(|it| it.name != "Show transcript")
    });
}

#[test]
fn open_transcript_is_cleared_when_its_visitor_signs_out() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("chat-sign-out");
    apply(&centre.world, &[queues("10m"), agent("Olha", "shop")]);
    let [chat] = start_gateways(&centre.world, ["kyiv"]);
    let widget = Widget(centre.open_page(&format!("{}/en", chat.origin)));
    // A client-side router runs the script again with each page's attributes.
    let run_script = |identity: &str| {
        widget.evaluate(&format!(
            "new Promise(onload => {{
               const script = Object.assign(document.createElement('script'), {{src: document.scripts[0].src}})
               script.dataset.identity = {identity}
               script.onload = () => onload(true)
               document.body.append(script)
             }})"
        ))
    };
    widget.activate("Open chat");
    run_script("`.${btoa(JSON.stringify({sub: 'crm-7'}))}.`");
    widget.send("My address is 1 Main Street");
    widget.transcript(1);
    run_script("''");
    widget.wait_for_script(&format!("!{ROOT}.querySelector('.message')"));
}

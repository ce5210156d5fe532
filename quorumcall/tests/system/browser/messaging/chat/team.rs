//! A missed chat, a screenshot, a linked visitor and a supervisor's help.

use test_support::ClusterPermit;

use super::fixture::{agent, apply, queues, start_gateways};
use super::widget::{ROOT, Widget, reply};
use crate::browser::fixture::WebFixture;

const SUBMIT_DIALOG: &str = "document.querySelector('dialog.dialog form').requestSubmit()";

#[test]
fn missed_chat_is_answered_linked_and_taken_over() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("chat-team");
    let supervisor = "[[principal]]\nid = 'lead'\nroles = ['supervisor']\n".to_owned();
    apply(
        &centre.world,
        &[queues("10m"), agent("Olha", "shop"), agent("Lead", "shop-mail"), supervisor],
    );
    let [chat] = start_gateways(&centre.world, ["kyiv"]);
    let widget = Widget(centre.open_page(&format!("{}/en", chat.origin)));
    widget.activate("Open chat");
    widget.send("The page is broken");
    widget.wait_for_text("Send a screenshot");
    widget.evaluate(&format!(
        "document.createElement('canvas').toBlob(image => {{
           const [chosen, picker] = [new DataTransfer(), {ROOT}.querySelector('[type=file]')]
           chosen.items.add(new File([image], 'page.png'))
           picker.files = chosen.files
           picker.dispatchEvent(new Event('change'))
         }})"
    ));
    assert_eq!(widget.transcript(2), ["The page is broken", "Screenshot"]);
    widget.screenshot("inbox-widget");
    widget.activate("End chat");
    widget.wait_for_text("ended");

    let olha = centre.onboard("olha", &chat.gateway);
    olha.find("heading", "Not ready");
    olha.press("Alt+R");
    olha.click("button", "Answer");
    olha.wait_for_all(&["The customer has left, and gave no address"]);
    olha.click("button", "End chat");
    olha.click("button", "Complete");
    olha.click("button", "Inbox");
    olha.click("button", "Closed");
    olha.click("button", "Reopen");
    olha.wait_for_script("document.querySelector('.panel--selected .attachment').click() ?? true");
    olha.wait_for_script("document.querySelector('canvas.screenshot').width === 300");
    olha.press("Escape");
    reply(&olha, "Sorry that we missed you");
    olha.click("button", "Name or link customer");
    olha.fill("textbox", "Name", "Vasyl");
    olha.fill("textbox", "Same customer as", "Vasyl@example.com");
    olha.press("Enter");
    olha.click("radio", "No earlier contacts");
    olha.click("button", "Save");
    olha.wait_for_all(&["Linked"]);
    olha.wait_for_script("document.querySelector('.customer__name').textContent === 'Vasyl'");

    let workspace = centre.start_agent("lead", &chat.gateway);
    let desk = workspace.open_tab(&format!("{}/messages", chat.gateway.web_app_url));
    desk.click("button", "Vasyl");
    desk.click("button", "Whisper");
    desk.fill("textbox", "Internal note", "Offer a voucher");
    desk.evaluate(SUBMIT_DIALOG);
    olha.wait_for_all(&["Offer a voucher"]);
    olha.fill("textbox", "Reply", "A voucher is");
    desk.screenshot("inbox-whisper");
    desk.click("button", "Take over");
    desk.evaluate(SUBMIT_DIALOG);
    olha.wait_for_all(&["reassigned your conversation"]);
    olha.click("button", "Show my draft");
    olha.wait_for_script("document.querySelector('dialog textarea').value === 'A voucher is'");
    widget.wait_for_text("Lead");
    assert_eq!(widget.transcript(3)[2], "Sorry that we missed you");

    let linked = desk.evaluate(
        "fetch('/v1/admin/erasures/preview', {
            method: 'POST',
            headers: {'Content-Type': 'application/json'},
            body: JSON.stringify({customer: 'vasyl@example.com'}),
        }).then(it => it.json()).then(plan => plan.linked_customers.join())",
    );
    assert!(linked.as_str().is_some_and(|ids| ids.starts_with("web-")), "{linked}");
    let export = || centre.world.must_run(&["customer", "export", "vasyl@example.com"]);
    assert!(export().contains("The page is broken"));
    centre.world.must_run(&["customer", "erase", "vasyl@example.com", "--yes", "--reason", "test"]);
    assert!(!export().contains("web-"));
    olha.reload();
    olha.wait_for_script("!JSON.stringify(localStorage).includes('A voucher is')");
    assert!(!centre.world.must_run(&["message", "search", "broken"]).contains("The page"));
}

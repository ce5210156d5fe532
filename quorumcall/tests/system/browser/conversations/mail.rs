//! An e-mail's way through drafts, a transfer and a failed delivery into the customer's history.

use acd::channel::Channel;
use i18n::Language;
use proto::stored::v1 as stored;
use serde_json::json;
use test_support::ClusterPermit;

use super::customer::Customer;
use super::{start_centre, wait_for_draft, wait_for_transcript};
use crate::browser::agent::{answer, send_draft, sign_out};
use crate::browser::axe::assert_accessible;
use crate::browser::layout::assert_usable;
use crate::browser::page::Page;

const REQUEST: &str = "Good afternoon,\n\nPlease send me a copy of the January invoice.";
const FIRST_REPLY: &str = "Dear Vasyl,\nOK";
const SECOND_REPLY: &str = "Here is the invoice.";
const HAS_NO_DRAFTS: &str = "!Object.keys(localStorage).some(key => key.includes('draft'))";
/// Script that chooses a file for the reply.
const ATTACH_FILE: &str = "(picker => {
    const chosen = new DataTransfer()
    chosen.items.add(new File(['%PDF-1.7'], 'invoice.pdf', {type: 'application/pdf'}))
    picker.files = chosen.files
    picker.dispatchEvent(new Event('change'))
})(document.querySelector('.composer [type=file]'))";
/// Script that withholds the sign-out's response until the page has found its session ended, and
/// drops it if the page then reloads.
const DELAY_SIGN_OUT: &str = "(send => {
    const checked = Promise.withResolvers()
    let isReloading = false
    navigation.addEventListener('navigate', () => (isReloading = true))
    window.fetch = async (url, options) => {
        const response = await send(url, options)
        if (url.includes('/seat/me') && response.status === 401) {
            const problem = await response.json()
            response.json = async () => problem
            setTimeout(checked.resolve)
        } else if (url.endsWith('/seat/sign-out')) {
            document.dispatchEvent(new Event('visibilitychange'))
            await checked.promise
            if (isReloading) await new Promise(() => {})
        }
        return response
    }
})(fetch)";

fn request() -> stored::MessageContent {
    let name = "contract.pdf".to_owned();
    stored::MessageContent {
        subject: "Copy of January invoice".to_owned(),
        text: format!("{REQUEST}\n\nOn 3 May, Support wrote:\n> Your payment is overdue."),
        reply_to: "vasyl@example.com".to_owned(),
        truncated: true,
        locator: "1:1".to_owned(),
        attachments: vec![stored::MessageAttachment { name, bytes: 84_000, ..Default::default() }],
        ..Default::default()
    }
}

/// Posts a reply as an outdated tab would, and asserts that the cluster rejects it.
fn assert_cannot_reply(page: &Page<'_>, contact: &str, token: u64) {
    let body = json!({ "token": token, "client_id": "late", "text": "A second answer" });
    let code = page.evaluate(&format!(
        "fetch('/seat/contacts/{contact}/messages', {{
            method: 'POST', headers: {{'Content-Type': 'application/json'}}, body: JSON.stringify({body}),
        }}).then(response => response.json()).then(problem => problem.code)"
    ));
    assert!(
        matches!(code.as_str(), Some("not-permitted" | "stale-token" | "wrong-state")),
        "{code}"
    );
}

#[test]
fn only_one_agent_answers_a_mail_and_drafts_survive() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = start_centre("workspace-mail");
    let marta = centre.start_agent("marta", &centre.gateway);
    marta.resize(1440, 900, 1);
    let vasyl = Customer::new(&centre.world, "Vasyl Example", Channel::Email);
    let contact = vasyl.send(request());
    answer(&marta);
    marta.wait_for_all(&["Copy of January invoice", "was shortened", "contract.pdf", "84 kB"]);
    assert!(!marta.shows("Your payment is overdue."));
    marta.click("DisclosureTriangle", "Quoted text");
    marta.wait_for_all(&["Your payment is overdue."]);

    // A follow-up joins the conversation, although another agent is idle.
    let oleh = centre.start_agent("oleh", &centre.gateway);
    assert_eq!(vasyl.write("It is urgent."), contact);
    assert_eq!(centre.agent_state("oleh")["contacts"], json!([]));
    let token = marta.evaluate("parseInt(document.querySelector('.choice input').name)");
    let token = token.as_u64().expect("the offer's token");
    assert_cannot_reply(&oleh, contact.as_str(), token);

    marta.fill("textbox", "Reply", &"я".repeat(8_193));
    marta.press("Ctrl+Enter");
    marta.wait_for_all(&["The reply exceeds 16 KB."]);
    marta.fill("textbox", "Reply", "Dear Vasyl,");
    marta.press("Enter");
    marta.reload();
    wait_for_draft(&marta, "Dear Vasyl,\n");
    marta.type_text("OK");
    send_draft(&marta);
    marta.wait_for_all(&["Awaiting delivery"]);
    vasyl.report_delivery(&contact, 3, Some("552 Mailbox full"));
    marta.wait_for_all(&["Not delivered", "552 Mailbox full"]);
    marta.click("button", "Edit and resend");
    wait_for_draft(&marta, FIRST_REPLY);
    marta.screenshot("conversation-mail");

    // A consulted colleague can read the transcript, and a transfer moves the right to reply.
    marta.press_shortcut("Alt+C");
    marta.click("button", "Oleh");
    answer(&oleh);
    oleh.click("button", "Show transcript");
    oleh.wait_for_all(&["It is urgent."]);
    oleh.press("Escape");
    marta.click("button", "Complete transfer");
    marta.click("button", "Discard reply");
    wait_for_transcript(&oleh, &[REQUEST, "It is urgent.", FIRST_REPLY]);
    assert_cannot_reply(&marta, contact.as_str(), token);
    marta.click("button", "Complete");
    marta.find("heading", "Available");
    marta.wait_for_script(HAS_NO_DRAFTS);
    marta.evaluate("localStorage.setItem('quorumcall.draft marta requeued', '{}')");
    marta.evaluate(DELAY_SIGN_OUT);
    sign_out(&marta);
    marta.find("heading", "Sign in");
    marta.wait_for_script(HAS_NO_DRAFTS);

    // An attachment is part of the draft, which survives the change of language.
    oleh.fill("textbox", "Reply", SECOND_REPLY);
    oleh.evaluate(ATTACH_FILE);
    oleh.wait_for_all(&["invoice.pdf", "1 kB"]);
    oleh.set_language_from_other_tab(Language::Russian);
    oleh.wait_for_all(&["invoice.pdf", "Not delivered"]);
    assert_usable(&oleh);
    oleh.screenshot("conversation-attachment");
    oleh.click("button", "Send");
    wait_for_transcript(&oleh, &[REQUEST, "It is urgent.", FIRST_REPLY, SECOND_REPLY]);
    vasyl.report_delivery(&contact, 4, None);
    oleh.wait_for_script("document.querySelector('[data-status=sent] .attachment') !== null");
    oleh.press_shortcut("Alt+E");
    oleh.find("heading", "Wrap-up");
    oleh.press_shortcut("Alt+F");
    oleh.find("heading", "Available");

    // The customer's next chat leads to the mail's transcript.
    Customer::new(&centre.world, "Vasyl Example", Channel::Chat).write("About my invoice");
    answer(&oleh);
    oleh.click("button", "Show transcript");
    oleh.wait_for_all(&["Copy of January invoice", "Marta", SECOND_REPLY]);
    assert_accessible(&oleh);
    oleh.screenshot("conversation-history");
}

#[test]
fn released_mail_is_answered_and_its_bounced_reply_returns() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = start_centre("workspace-returns");
    let marta = centre.start_agent("marta", &centre.gateway);
    marta.resize(1440, 900, 1);
    let vasyl = Customer::new(&centre.world, "Vasyl Example", Channel::Email);
    let set_aside = stored::SetAsideReason::AutomaticReply.into();
    vasyl.send(stored::MessageContent { set_aside, ..request() });
    let lead = centre.onboard("desk-lead", &centre.gateway);
    lead.resize(1366, 768, 1);
    lead.navigate(&format!("{}/messages", centre.gateway.web_app_url));
    lead.click("button", "Set aside");
    lead.click("button", "vasyl@example.com");
    lead.wait_for_all(&["Set aside as an automatic reply."]);
    lead.screenshot("messages-set-aside");
    lead.click("button", "Release");
    lead.wait_for_all(&["No messages found"]);

    let contact = vasyl.write("It is urgent.");
    answer(&marta);
    marta.fill("textbox", "Reply", SECOND_REPLY);
    send_draft(&marta);
    wait_for_transcript(&marta, &[REQUEST, "It is urgent.", SECOND_REPLY]);
    vasyl.report_delivery(&contact, 3, None);
    marta.press_shortcut("Alt+E");
    marta.find("heading", "Wrap-up");
    marta.press_shortcut("Alt+F");
    marta.find("heading", "Available");
    marta.click("button", "Show transcript");
    marta.wait_for_all(&[SECOND_REPLY]);
    marta.press("Escape");
    marta.screenshot("conversation-recent");

    vasyl.report_delivery(&contact, 3, Some("552 Mailbox full"));
    answer(&marta);
    wait_for_transcript(&marta, &[REQUEST, "It is urgent.", SECOND_REPLY, "552 Mailbox full"]);
    marta.click("button", "Edit and resend");
    wait_for_draft(&marta, SECOND_REPLY);
    marta.screenshot("conversation-returned");
}

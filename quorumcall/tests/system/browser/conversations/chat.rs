//! Several chats at once, and the switch to a call.

use acd::channel::Channel;
use i18n::Language;
use test_support::ClusterPermit;

use super::customer::Customer;
use super::{start_centre, wait_for_draft, wait_for_transcript};
use crate::browser::agent::answer;
use crate::browser::layout::assert_usable;
use crate::browser::pbx::MockPbx;

const QUESTION: &str = "Hello! My new router was due yesterday, but it has not arrived.";
const GREETING: &str = "Hello, Dmytro Example! My name is Marta.";
const NUMBER: &str = "Could you call me on +380 67 000 12 34?";
const MARKUP: &str = "Why does the page show <b>&amp;</b>?";
/// Script that lets requests for messages reach the gateway, but loses their responses.
const LOSE_RESPONSES: &str = "window.lostReplies = 0
    window.send = fetch
    window.fetch = async (url, options) => {
        const response = await send(url, options)
        if (!String(url).includes('/messages')) return response
        if (options.method === 'POST' && response.ok) lostReplies++
        throw new TypeError('Failed to fetch')
    }
    true";
/// Script that selects `End chat` as soon as an unread message is reported.
const END_ON_ARRIVAL: &str = "new MutationObserver((_, observer) => {
        observer.disconnect()
        // A hidden page marks nothing as read, however slow the machine is.
        Object.defineProperty(document, 'hidden', {value: true, configurable: true})
        document.querySelector('.panel--selected [data-key=E]').click()
    }).observe(document.querySelector('.panel--selected .conversation'), {attributeFilter: ['data-unread']}), true";

#[test]
fn agent_handles_two_chats_and_switches_to_a_call() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = start_centre("workspace-chats");
    let marta = centre.start_agent("marta", &centre.gateway);
    marta.resize(1440, 900, 1);
    let [dmytro, yuliia] = ["Dmytro Example", "Yuliia Example"]
        .map(|name| Customer::new(&centre.world, name, Channel::Chat));

    // A reply whose responses are lost is stored once, and the reply behind it survives a reload.
    yuliia.write(MARKUP);
    answer(&marta);
    wait_for_transcript(&marta, &[MARKUP]);
    marta.evaluate(LOSE_RESPONSES);
    for text in ["Sorry", "Fixed"] {
        marta.type_text(text);
        marta.press("Enter");
    }
    marta.wait_for_script("lostReplies > 1");
    marta.wait_for_all(&["Sending…", "Messages may be missing."]);
    marta.reload();
    wait_for_transcript(&marta, &[MARKUP, "Sorry", "Fixed"]);
    marta.type_text("Bye");

    // Each conversation has its own draft and unread mark.
    dmytro.write(QUESTION);
    answer(&marta);
    wait_for_transcript(&marta, &[QUESTION]);
    // After a reload, typing still goes to the selected customer.
    marta.reload();
    wait_for_transcript(&marta, &[QUESTION]);
    marta.wait_for_all(&["Draft: Bye"]);
    marta.type_text("/hel");
    marta.find("option", "/hello");
    marta.press("Enter");
    wait_for_draft(&marta, GREETING);
    marta.press("Enter");
    wait_for_transcript(&marta, &[QUESTION, GREETING]);
    yuliia.write("It works now, thank you!");
    dmytro.write(NUMBER);
    marta.wait_for_all(&[NUMBER]);
    marta.find("button", "1 unread");
    marta.wait_for_script("document.title.startsWith('(1) ')");
    marta.type_text("/deliv");
    marta.find("option", "/delivery-late");
    marta.poll_until_some("the typing indicator", || {
        dmytro.start_typing();
        marta.shows("is typing").then_some(())
    });
    marta.screenshot("conversation");
    assert_usable(&marta);
    marta.press("ArrowDown");
    marta.press("Tab");
    wait_for_draft(&marta, "We have refunded the delivery fee because of the delay.");

    let mut exchange = MockPbx::start(&centre.world, "exchange");
    marta.press_shortcut("Alt+U");
    marta.wait_for_value("+380 67 000 12 34");
    marta.select_option("Queue", "Help desk");
    marta.press("Enter");
    let call = exchange.connect();
    marta.find("button", "End call");
    assert_eq!(
        centre.get(&format!("contacts/{call}"))["attributes"]["customer"],
        "dmytro@example.com"
    );
    marta.screenshot("conversation-call");

    // During the call, the other chat continues. A message that crosses its end keeps it open.
    marta.click("button", "Yuliia Example");
    wait_for_draft(&marta, "Bye");
    marta.press("Enter");
    wait_for_transcript(&marta, &[MARKUP, "Sorry", "Fixed", "It works now, thank you!", "Bye"]);
    marta.evaluate(END_ON_ARRIVAL);
    yuliia.write("One more thing");
    marta.wait_for_all(&["Read the new message first.", "One more thing"]);

    marta.set_language_from_other_tab(Language::Ukrainian);
    marta.click("button", "Yuliia Example");
    marta.find("textbox", "Reply");
    yuliia.leave();
    marta.wait_for_all(&["The customer has left"]);
    assert_usable(&marta);
    marta.screenshot("conversation-left");
}

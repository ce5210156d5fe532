//! From `quorumcall serve` to the first answered chat.

use test_support::ClusterPermit;

use super::agent::answer;
use super::chromium::Browser;
use super::messaging::chat::widget::{ROOT, Widget, agent_transcript, reply};
use super::page::Page;
use crate::common::served_site::{ServedSite, printed_link};
use crate::web_user::PASSWORD;

#[test]
fn first_chat_is_answered_and_survives_a_kill() {
    let _turn = ClusterPermit::acquire_loaded();
    let site = ServedSite::new();
    let process = site.start(&site.ports());
    let browser = Browser::start(&site.home.path().join("browser"), "Europe/Kyiv");
    let admin = Page::open(&browser, &printed_link(&process).unwrap());
    admin.fill("textbox", "New password", PASSWORD);
    admin.press("Enter");
    admin.wait_for_all(&["sign in with the user name admin"]);
    admin.press("Enter");
    admin.find("heading", "Not ready");
    admin.screenshot("serve-first-screen");
    admin.press("Alt+R");
    admin.find("heading", "Available");

    let visitor = Widget(Page::open(&browser, &format!("http://{}", site.chat)));
    visitor.wait_for_script(&format!("{ROOT}.querySelector('.launcher').click() ?? true"));
    visitor.send("Are you open?");
    answer(&admin);
    reply(&admin, "Yes");
    assert_eq!(visitor.transcript(2), ["Are you open?", "Yes"]);

    drop(process);
    visitor.send("Still there?");
    let process = site.start(&[]);
    assert_eq!(agent_transcript(&admin, 3), ["Are you open?", "Yes", "Still there?"]);
    reply(&admin, "Still here");
    assert_eq!(visitor.transcript(4)[3], "Still here");
    agent_transcript(&admin, 4);
    admin.screenshot("serve-first-chat");
    process.stop();
}

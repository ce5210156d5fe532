//! From `quorumcall serve` to the first answered chat.

use serde_json::json;
use test_support::ClusterPermit;

use super::agent::answer;
use super::backups::secure_backups;
use super::chromium::Browser;
use super::conversations::wait_for_transcript;
use super::messaging::chat::widget::{ROOT, Widget, agent_transcript, reply};
use super::messaging::telegram_mock::{TOKEN, TelegramMock};
use super::page::Page;
use crate::common::served_site::{ServedSite, printed_link};
use crate::web_user::PASSWORD;

/// Sets the administrator's password, and waits for the guide.
pub fn accept_invitation(page: &Page<'_>) {
    page.resize(1366, 768, 1);
    page.fill("textbox", "New password", PASSWORD);
    page.press("Enter");
    page.wait_for_all(&["sign in with the user name admin"]);
    page.press("Enter");
    page.find("heading", "Set up your contact centre");
}

/// Follows a link that opens a new tab.
fn follow<'a>(guide: &Page<'a>, label: &str) -> Page<'a> {
    guide.find("link", label);
    let url = guide.evaluate(&format!(
        "[...document.links].find(link => link.textContent === '{label}').href"
    ));
    guide.open_tab(url.as_str().unwrap())
}

pub fn open_workspace<'a>(guide: &Page<'a>) -> Page<'a> {
    let workspace = follow(guide, "Open workspace");
    workspace.find("heading", "Not ready");
    workspace.press("Alt+R");
    workspace.find("heading", "Available");
    workspace
}

pub fn open_test_chat<'a>(guide: &Page<'a>) -> Widget<'a> {
    let visitor = Widget(follow(guide, "Open test chat"));
    visitor.wait_for_script(&format!("{ROOT}.querySelector('.launcher').click() ?? true"));
    visitor
}

pub fn wait_for_step(guide: &Page<'_>, step: &str) {
    guide.wait_for_script(&format!(
        "document.querySelector('[data-step={step}]').dataset.done === 'true'"
    ));
}

/// Adds a channel from the guide, which supplies the audit reason.
pub fn add_channel(guide: &Page<'_>, button: &str, fields: &[(&str, &str)]) {
    guide.click("link", "Manage channels");
    guide.click("button", button);
    for (label, text) in fields {
        guide.fill("textbox", label, text);
    }
    guide.screenshot(&format!("serve-{button}"));
    guide.click("button", "Review changes");
    guide.find("button", "Apply 1 change");
    guide.wait_for_script(
        "document.querySelector('.config-review').textContent.includes('Automatic reply')",
    );
    guide.screenshot("serve-channel-plan");
    guide.click("button", "Apply 1 change");
}

#[test]
fn invitation_survives_a_failed_page_load() {
    let _turn = ClusterPermit::acquire_idle();
    let site = ServedSite::new();
    let process = site.start(&site.ports());
    let browser = Browser::start(&site.home.path().join("browser"), "Europe/Kyiv");
    let page = Page::open(&browser, "about:blank");
    page.call("Network.enable", json!({}));
    page.call("Network.setBlockedURLs", json!({ "urls": ["*/core.ftl"] }));
    page.navigate(&printed_link(&process).unwrap());
    page.poll_until_some("the start to fail", || {
        page.errors().into_iter().find(|error| error.contains("Failed to fetch"))
    });

    page.call("Network.setBlockedURLs", json!({ "urls": [] }));
    page.reload();
    page.find("textbox", "New password");
    assert_eq!(page.evaluate("location.hash"), "", "the invitation must stay out of the history");
    accept_invitation(&page);
}

#[test]
fn first_chat_is_answered_and_survives_a_kill() {
    let _turn = ClusterPermit::acquire_loaded();
    let site = ServedSite::new();
    let process = site.start(&site.ports());
    let browser = Browser::start(&site.home.path().join("browser"), "Europe/Kyiv");
    let guide = Page::open(&browser, &printed_link(&process).unwrap());
    accept_invitation(&guide);
    guide.screenshot("serve-guide");
    let admin = open_workspace(&guide);
    let visitor = open_test_chat(&guide);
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
    // A chat with an unread message cannot be ended.
    wait_for_transcript(&admin, &["Are you open?", "Yes", "Still there?", "Still here"]);
    admin.screenshot("serve-first-chat");
    // The guide's polling reads no records. The workspace's recent contacts will, after the chat.
    assert!(!site.run("audit list").contains("report contacts"));
    admin.click("button", "End chat");
    admin.click("button", "Complete");
    wait_for_step(&guide, "contact");
    secure_backups(&site, &guide);
    process.stop();
}

#[test]
fn guide_names_the_centre_and_connects_a_bot() {
    let _turn = ClusterPermit::acquire_loaded();
    let (site, telegram) = (ServedSite::new(), TelegramMock::start());
    let process = site.start(&site.ports());
    let browser = Browser::start(&site.home.path().join("browser"), "Europe/Kyiv");
    let guide = Page::open(&browser, &printed_link(&process).unwrap());
    accept_invitation(&guide);
    guide.wait_for_script(
        "(nav => nav.scrollHeight <= nav.clientHeight)(document.querySelector('.nav'))",
    );

    guide.click("button", "Edit centre");
    guide.fill("textbox", "Name", "Shop");
    guide.fill("textbox", "Country calling code", "+999");
    guide.press("Enter");
    guide.wait_for_all(&["enter a country calling code"]);
    guide.screenshot("serve-centre");
    guide.fill("textbox", "Country calling code", "+380");
    guide.press("Enter");
    guide.wait_for_all(&["Shop", "Europe/Kyiv", "+380"]);
    wait_for_step(&guide, "centre");

    guide.open_account_menu();
    guide.click("menuitem", "Change password");
    guide.fill("textbox", "Current password", PASSWORD);
    guide.fill("textbox", "New password", "another four unrelated words");
    guide.press("Enter");
    guide.wait_for_all(&["Password changed"]);

    let visitor = open_test_chat(&guide);
    visitor.send("Hello?");
    visitor.wait_for_text("No agent is online");

    let (url, ip) =
        (format!("http://{}", telegram.address), telegram.address.split(':').next().unwrap());
    add_channel(
        &guide,
        "Add Telegram bot",
        &[
            ("Name", "Bot"),
            ("Token from @BotFather", TOKEN),
            ("Automatic reply", "One moment"),
            ("Bot API server", &url),
            ("Allowed private addresses", ip),
        ],
    );
    guide.wait_for_all(&["The connection test passed: @"]);
    telegram.write(7, serde_json::json!({ "text": "Hello" }));
    assert_eq!(telegram.wait_for_chat(7, 1), ["One moment"]);
    guide.click("button", "Test: Web chat");
    guide.wait_for_all(&["The connection test passed: http"]);
    guide.screenshot("serve-channels");
    assert!(site.run("audit list").contains("Guided set-up") && !process.log().contains(TOKEN));

    guide.click("link", "Set-up");
    guide.click("link", "Add person");
    guide.fill("textbox", "Display name", "Night shift");
    guide.click("button", "Review changes");
    guide.wait_for_script(
        "document.querySelector('.config-review').textContent.includes('Customer support')",
    );
    let submit = "[...document.querySelectorAll('dialog[open] [type=submit]')].at(-1).click()";
    guide.evaluate(submit);
    guide.wait_for_all(&["The link works once"]);
    guide.evaluate(submit);
    guide.wait_for_all(&["Links work only on this machine"]);
}

//! Chats and e-mails in the agent workspace. The tests in `messaging` cover the inboxes themselves.

mod chat;
mod customer;
mod mail;

use std::fs;

use serde_json::json;

use super::chromium::Browser;
use super::fixture::WebFixture;
use super::page::Page;

const CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "desk"
name = "Help desk"
channels = ["voice", "chat", "email"]
offer_timeout = "10m"
connect_timeout = "10m"
wrap_up = "10m"

[queue.canned_replies]
delivery-booked = "Your delivery is booked, {customer}."
delivery-late = "We have refunded the delivery fee because of the delay."
hello = "Hello, {customer}! My name is {agent}."

[[principal]]
id = "desk-lead"
roles = ["supervisor"]

[[agent]]
id = "marta"
name = "Marta"
home_site = "kyiv"
queues = { desk = 1 }

[[agent]]
id = "oleh"
name = "Oleh"
home_site = "kyiv"
queues = { desk = 1 }
"#;

fn start_centre(name: &str) -> WebFixture {
    Browser::require();
    let centre = WebFixture::isolated(name);
    let file = centre.world.data_path("desk.toml").display().to_string();
    fs::write(&file, CONFIG).expect("writable");
    centre.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    centre
}

/// Waits until the selected conversation shows exactly `texts`, all of them stored and read.
pub fn wait_for_transcript(page: &Page<'_>, texts: &[&str]) {
    page.wait_for_script(&format!(
        "JSON.stringify([...document.querySelectorAll('.panel--selected .message__text')].map(it => it.textContent))
            === JSON.stringify({})
            && !document.querySelector('.panel--selected :is([data-unread], [data-status=pending])')",
        json!(texts)
    ));
}

/// Waits until the reply box has the focus and contains `text`.
fn wait_for_draft(page: &Page<'_>, text: &str) {
    page.wait_for_script(&format!(
        "document.activeElement.matches('.panel--selected .composer textarea')
            && document.activeElement.value === {}",
        json!(text)
    ));
}

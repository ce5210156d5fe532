//! The demo in a browser, as a new user sees it.

use std::cell::Cell;
use std::path::Path;
use std::time::{Duration, Instant};

use super::browser::Browser;
use super::page::{Page, are_pictures_wanted};

/// Maximum time from going ready to talking with a customer. Restarts after a RONA caused by a busy
/// machine.
const TALKS_WITHIN: Duration = Duration::from_secs(60);
/// Script that checks whether a queue's chart has been drawn, which takes a few seconds.
const DRAWN: &str =
    "[...document.querySelectorAll('path + path')].some(path => path.getAttribute('d'))";

/// Takes a call at `address` (as shown on the first screen, without `http://`) and checks the
/// wallboard. Browser files are stored in `folder`.
pub fn take_a_call(folder: &Path, address: &str) {
    if !Browser::is_installed() {
        return;
    }
    // A centre without a time zone uses UTC days.
    let browser = Browser::start(&folder.join("browser"), "UTC");
    let agent = Page::open(&browser, &format!("http://{address}"));
    agent.click("button", "Take contacts");
    let begun = Cell::new(Instant::now());
    // A customer may abandon just now, and some calls fail to connect. In either case, take the
    // next call.
    agent.until_so("in a conversation", |seen| {
        let has =
            |role: &str, name: &str| seen.iter().any(|one| one.role == role && one.name == name);
        if has("button", "Answer") {
            agent.press("Enter");
        } else if has("button", "Take contacts") {
            // A busy machine may have caused a RONA.
            agent.press("Alt+R");
            begun.set(Instant::now());
        }
        has("heading", "Talking")
    });
    let took = begun.get().elapsed();
    assert!(took < TALKS_WITHIN, "no conversation for {took:.1?}");
    agent.open_beside(&format!("http://{address}/wall")).until(&["Support", "in conversation"]);
    if are_pictures_wanted() {
        agent.fill("textbox", "Notes", "Wants a copy of the bill.");
        keep_pictures(&agent, address);
    }
}

/// Takes the screenshots for the manual.
fn keep_pictures(agent: &Page<'_>, address: &str) {
    let keep = |page: &Page<'_>, name: &str| {
        page.resize(1280, 720, 1);
        page.picture(name);
    };
    keep(agent, "agent");
    let (host, _) = address.split_once('/').expect("a path");
    for name in ["floor", "wall"] {
        let page = agent.open_beside(&format!("http://{host}/{name}"));
        page.until(&["Support", "in conversation"]);
        page.until_true(DRAWN);
        keep(&page, name);
    }
}

//! The demo in a browser, as a new user sees it.

use std::path::Path;

use super::browser::Browser;
use super::page::{Page, screenshots_enabled};

/// Script that checks whether a queue's chart has been drawn, which takes a few seconds.
const IS_CHART_DRAWN: &str =
    "[...document.querySelectorAll('path + path')].some(path => path.getAttribute('d'))";

/// Answers a call in the demo's web app and checks the wallboard. `address` is the URL that the
/// demo prints, without `http://`. Browser files are stored in `dir`.
pub fn take_a_call(dir: &Path, address: &str) {
    // A centre without a time zone uses UTC days.
    let browser = Browser::start(&dir.join("browser"), "UTC");
    let agent = Page::open(&browser, &format!("http://{address}"));
    agent.click("button", "Go available");
    // A customer may abandon just now, and some calls fail to connect. In either case, take the
    // next call.
    agent.wait_for_condition("in a conversation", |seen| {
        let shows =
            |role: &str, name: &str| seen.iter().any(|one| one.role == role && one.name == name);
        if shows("button", "Answer") {
            agent.press("Enter");
        } else if shows("button", "Go available") {
            // A busy machine may have caused a RONA.
            agent.press("Alt+R");
        }
        shows("heading", "On call")
    });
    agent.open_tab(&format!("http://{address}/wall")).wait_for_all(&["Support", "in conversation"]);
    if screenshots_enabled() {
        agent.fill("textbox", "Notes", "Wants a copy of the bill.");
        save_screenshots(&agent, address);
    }
}

/// Takes the web app screenshots for the user manual.
fn save_screenshots(agent: &Page<'_>, address: &str) {
    let keep = |page: &Page<'_>, name: &str| {
        page.resize(1280, 720, 1);
        page.screenshot(name);
    };
    keep(agent, "agent");
    let (host, _) = address.split_once('/').expect("a path");
    for name in ["floor", "wall"] {
        let page = agent.open_tab(&format!("http://{host}/{name}"));
        page.wait_for_all(&["Support", "in conversation"]);
        page.wait_for_script(IS_CHART_DRAWN);
        keep(&page, name);
    }
}

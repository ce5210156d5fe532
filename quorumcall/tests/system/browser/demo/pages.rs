//! The demo in a browser, as a new user sees it.

use std::path::Path;

use i18n::Language;

use crate::browser::axe::assert_accessible;
use crate::browser::chromium::Browser;
use crate::browser::messaging::chat::widget::{Widget, reply};
use crate::browser::page::Page;
pub use crate::browser::page::screenshots_enabled;

/// Script that checks that each compared figure is below, and aligned with, its current figure.
const COMPARISONS_ARE_ALIGNED: &str = "[...document.querySelectorAll('.figure')].every(figure => {
    const [current, earlier] = [...figure.children].map(part => part.getBoundingClientRect())
    return Math.abs(current.right - earlier.right) < 1 && earlier.top > current.top
})";

/// Answers a call in the demo's web app and checks the wallboard. `address` is the URL that the
/// demo prints, without `http://`. Browser files are stored in `dir`.
pub fn take_a_call(dir: &Path, address: &str) {
    let browser = Browser::start(&dir.join("browser"), "UTC");
    let agent = Page::open(&browser, &format!("http://{address}"));
    answer_next_call(&agent);
    agent.open_tab(&format!("http://{address}/wall")).wait_for_all(&["Support", "On contact"]);
}

/// Checks that the reports show the generated history and label it, then takes the manual's
/// screenshots if they are enabled, or else answers a chat from the URL `sample_page`. The other
/// parameters are those of [`take_a_call`].
pub fn browse_history(dir: &Path, address: &str, sample_page: &str) {
    let browser = Browser::start(&dir.join("browser"), "UTC");
    let agent = Page::open(&browser, &format!("http://{address}"));
    agent.find("button", "Go available");
    let (host, _) = address.split_once('/').expect("a path");
    let open = |name: &str, texts: &[&str]| {
        let page = agent.open_tab(&format!("http://{host}/{name}"));
        page.resize(1440, 900, 1);
        wait_with_retries(&page, texts);
        page.screenshot(name);
        page
    };
    let reports = open("reports", &["is generated.", "Busiest interval:", "Peak:", "Complaint"]);
    assert_accessible(&reports);
    reports.wait_for_all(&["Second line:"]);
    reports.wait_for_script(COMPARISONS_ARE_ALIGNED);
    reports.click("checkbox", "Compare periods");
    reports.wait_for_script("!document.body.textContent.includes('Second line:')");
    wait_with_retries(&reports, &["Complaint"]);
    reports.click("link", "Complaint");
    wait_with_retries(&reports, &["refund"]);
    reports.wait_for_script("document.querySelector('.contacts__customer button').click() ?? true");
    wait_with_retries(&reports, &["demo history", "Offered to an agent"]);
    drop(reports);
    let floor = open("floor", &["Support", "Busiest interval:", "Forecast"]);
    floor.wait_for_all(&["accelerated about 30×"]);
    floor.select_option("Site", "Lviv");
    wait_with_retries(&floor, &["Lviv · Today", "Busiest interval:"]);
    floor.resize(390, 844, 2);
    floor.find("combobox", "Site");
    floor.select_option("Team", "billing");
    floor.wait_for_script("location.search === '?team=billing'");
    floor.wait_for_script("document.querySelectorAll('[data-queue]').length === 2");
    floor.wait_for_script(
        r"/\d%.*\d agents/.test(document.querySelector('.stat[href$=\'team=billing\']').textContent)",
    );
    check_ukrainian_fits_laptop(&floor, host);
    drop(floor);

    if screenshots_enabled() {
        agent.resize(1440, 900, 1);
        answer_next_call(&agent);
        agent.fill("textbox", "Notes", "Wants a copy of the bill.");
        agent.wait_for_all(&["Saved"]);
        agent.screenshot("agent");
        open("wall", &["Support", "On contact"]);
    } else {
        answer_chat(&agent, &Widget(Page::open(&browser, sample_page)));
    }
}

/// Checks that a visitor's chat is offered to the user ahead of the simulated callers.
fn answer_chat(agent: &Page<'_>, visitor: &Widget<'_>) {
    visitor.activate("Open chat");
    visitor.send("Where is my order?");
    visitor.wait_for_text("You are number 1 in the queue");
    agent.click("button", "Go available");
    agent.click("button", "Answer");
    agent.wait_for_all(&["Where is my order?"]);
    visitor.wait_for_text("Demo is in the chat");
    reply(agent, "On its way.");
    assert_eq!(visitor.transcript(2), ["Where is my order?", "On its way."]);
}

/// Waits for `texts`. A busy machine can make requests time out, so this selects any Retry button.
fn wait_with_retries(page: &Page<'_>, texts: &[&str]) {
    page.wait_for_condition(&format!("{texts:?}"), |seen| {
        page.evaluate("document.querySelector('.empty[role=alert] button')?.click()");
        texts.iter().all(|text| seen.iter().any(|one| one.name.contains(text)))
    });
}

fn answer_next_call(agent: &Page<'_>) {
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
}

/// Checks that no column is clipped and that the account menu is visible, with a busy day's figures.
fn check_ukrainian_fits_laptop(page: &Page<'_>, host: &str) {
    page.resize(1366, 768, 1);
    page.set_language_from_other_tab(Language::Ukrainian);
    for (path, content) in [("floor", ".queue-table small"), ("floor/agents", "td .btn-group")] {
        page.navigate(&format!("http://{host}/{path}"));
        page.wait_for_script(&format!(
            "document.querySelector('{content}') !== null
                && [...document.querySelectorAll('qc-table')].every(it => it.scrollWidth <= it.clientWidth)
                && document.querySelector('.account').getBoundingClientRect().bottom <= innerHeight"
        ));
    }
    page.set_language_from_other_tab(Language::English);
}

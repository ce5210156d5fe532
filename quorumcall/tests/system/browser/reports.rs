//! Reports: periods, drill-down, time zones and agent states.

use serde_json::json;

use super::axe::assert_accessible;
use super::fixture::WebFixture;
use super::page::Page;

/// Waits until the first row of the page's table contains `text`.
pub fn wait_for_first_row(page: &Page<'_>, text: &str) {
    let row = "document.querySelector('qc-table tbody tr').textContent";
    page.wait_for_script(&format!("{row}.includes({})", json!(text)));
}

/// Follows the first link in the page's table that matches `selector`.
fn drill_down(page: &Page<'_>, selector: &str) {
    let link = json!(format!("qc-table tbody a{selector}"));
    page.wait_for_script(&format!("document.querySelector({link}).click() ?? true"));
}

fn choose_period(page: &Page<'_>, role: &str, label: &str) {
    page.click("button", "Period:");
    page.click(role, label);
}

#[test]
fn supervisor_reads_todays_report_and_lists_abandoned_contacts() {
    let centre = WebFixture::shared();
    centre.enqueue_email("lost-parcel", "parcels", &json!({ "from": "+380441112233" }));
    centre.withdraw("lost-parcel");
    let page = centre.onboard("ivanna", &centre.gateway);
    // The browser is on another date than the centre, where it is about noon.
    page.set_time_zone(&centre.distant_time_zone());
    let zone = centre.get("sites")["time_zone"].as_str().expect("a time zone").to_owned();
    page.click("link", "Reports");
    page.wait_for_all(&["No activity in this period", &format!("Times in {zone}")]);
    assert_accessible(&page);

    choose_period(&page, "menuitem", "Custom period");
    page.wait_for_script("Boolean(document.querySelector('[name=last]').value = '2020-01-01')");
    page.click("button", "Show");
    page.wait_for_all(&["The last day must not be before the first."]);
    page.wait_for_script("document.querySelector('[aria-invalid=true]').value === '2020-01-01'");
    assert_accessible(&page);
    page.click("button", "Cancel");

    choose_period(&page, "menuitemradio", "Today");
    page.select_option("Queue", "Parcels");
    page.wait_for_actions();
    page.wait_for_all(&["Repeats", "Busiest interval:", "Peak:"]);
    assert!(!page.shows("Second line:"), "a running period is compared only on request");
    assert_accessible(&page);

    // Each report has its own sort order.
    page.click("button", "AHT");
    page.select_option("Rows", "Both");
    page.wait_for_script("document.querySelector('[aria-sort]').textContent === 'Interval'");
    page.wait_for_script("/ 1[23]:00$/.test(document.querySelector('qc-table td').textContent)");

    page.find("button", "Short abandons");
    drill_down(&page, "[href*=abandoned]");
    page.find("heading", "Abandoned · Parcels");
    page.click("button", "+380 44 111 22 33");
    page.wait_for_all(&["Entered the queue", "Closed", &format!("({zone})")]);
    page.wait_for_script("/^1[23]:/.test(document.querySelector('.timeline .num').textContent)");
    page.click("link", "To call back");
    page.find("heading", "To call back");
    page.find("button", "+380 44 111 22 33");
    assert_accessible(&page);

    // A link of the previous release opens today's report.
    let report = page.open_tab(&format!("{}/floor#report", centre.gateway.web_app_url));
    report.find("heading", "By queue");
    // Signing out in one tab clears the report in the other.
    page.open_account_menu();
    page.click("menuitem", "Sign out");
    page.find("heading", "Sign in");
    report.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
    report.find("heading", "Sign in");
    report.wait_for_script("!document.querySelector('qc-table')");
}

#[test]
fn break_time_drills_down_to_individual_breaks() {
    let centre = WebFixture::shared();
    let hanna = centre.start_agent("hanna", &centre.gateway);
    hanna.press("Alt+P");
    hanna.click("menuitemradio", "Lunch");
    hanna.find("heading", "Lunch");
    let page = centre.onboard("stefania", &centre.gateway);
    // These are links of the previous release.
    let open = |view| page.open_tab(&format!("{}/floor#{view}", centre.gateway.web_app_url));

    let states = open("states?agent=hanna");
    states.find("heading", "Agent states · Hanna");
    wait_for_first_row(&states, "Not ready");
    states.click("button", "Start");
    wait_for_first_row(&states, "Lunch");

    let breaks = open("contacts?counted_as=breaks");
    drill_down(&breaks, "[href*='agent=hanna'][href*='counted_as=breaks']");
    breaks.find("heading", "Breaks · Hanna");
    wait_for_first_row(&breaks, "Lunch");
    assert_eq!(breaks.evaluate("document.querySelectorAll('qc-table tbody tr').length"), 1);
}

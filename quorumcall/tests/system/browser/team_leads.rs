//! Contact search, exports and their audit entries.

use std::fs;
use std::time::Instant;

use rustix::process::Signal;
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::admin_api::Session;
use super::agent::handle_contact;
use super::axe::assert_accessible;
use super::fixture::{WebFixture, start_gateway};
use super::page::Page;
use super::reports::wait_for_first_row;
use crate::world::{TEST_TIMEOUT, reserve_address};

/// A note that is longer than a list shows, and contains markup.
const COMPLAINT: &str = "Was charged <b>twice</b>, and wants a Refund. Has written about this \
    before, and will cancel the contract unless a supervisor calls back this week.";
/// Script that stores the page's next download in `saved`, as text.
const CAPTURE_DOWNLOAD: &str = "window.saved = ''
    window.createUrl ??= URL.createObjectURL
    URL.createObjectURL = file => (file.text().then(text => (saved = text)), createUrl(file))";
/// Script that counts the rows of the main table. A report may have further tables below it.
const ROW_COUNT: &str =
    "(document.querySelector('qc-table')?.querySelectorAll('tbody tr').length ?? 0)";
/// Script that clicks each sortable heading twice. Returns the headings that did not sort both
/// ways, and whether the order of the rows ever changed.
const CHECK_SORTING: &str = "(() => {
    const table = document.querySelector('qc-table table')
    const orders = new Set()
    const broken = [...table.tHead.querySelectorAll('button')].filter(button => {
        const ways = [1, 2].map(() => {
            button.click()
            orders.add(table.tBodies[0].textContent)
            return button.parentElement.ariaSort
        })
        return ways.sort().join() !== 'ascending,descending'
    })
    return {broken: broken.map(button => button.textContent), reorders: orders.size > 1}
})()";
/// Script that checks the print layout: the table is not clipped, and no controls are visible.
const CHECK_PRINT_LAYOUT: &str = "(() => {
    const clips = one => one !== null && (getComputedStyle(one).overflow !== 'visible' || clips(one.parentElement))
    const table = document.querySelector('qc-table')
    const controls = [...document.querySelectorAll('nav, select, input, .btn')]
    return table.checkVisibility() && !clips(table) && !controls.some(one => one.checkVisibility())
})()";
/// Every kind of list, each with the minimum number of rows in its export. The last list initially
/// loads only one row.
const LISTS: [(&str, u64); 8] = [
    ("reports?subject=queues", 2),
    ("reports?subject=agents", 1),
    ("reports?subject=states", 1),
    ("reports?subject=states&agent=myroslava", 2),
    ("reports?subject=sites&rows=interval", 2),
    ("reports?subject=dispositions", 1),
    ("contacts?call_back=true", 1),
    ("contacts?queue=mistakes&limit=1", 2),
];

/// Has Myroslava handle a complaint and a similar contact, and returns her workspace.
fn handle_complaints(centre: &WebFixture) -> Page<'_> {
    let desk = centre.start_agent("myroslava", &centre.gateway);
    for (contact, from, notes) in [
        ("mistake-1", "+380441234567", COMPLAINT),
        ("mistake-2", "+380441239999", "Wants a refund, too."),
    ] {
        let customer = json!({ "from": from, "name": "Marta Example" });
        centre.enqueue_email(contact, "mistakes", &customer);
        handle_contact(&desk, notes);
    }
    desk
}

/// Searches, and waits for `count` results. Retries as a user would if a failover interrupts it.
fn search(page: &Page<'_>, text: &str, count: usize) {
    page.fill("searchbox", "Number, name or words", text);
    page.press("Enter");
    page.wait_for_script(&format!(
        "document.querySelector('main [role=alert] button')?.click()
            ?? (!document.querySelector('[aria-busy=true]') && {ROW_COUNT} === {count})"
    ));
}

fn download_csv(page: &Page<'_>) -> Vec<String> {
    page.evaluate(CAPTURE_DOWNLOAD);
    page.click("button", "Export");
    page.click("menuitem", "Download CSV");
    page.wait_for_script("saved !== ''");
    let saved = page.evaluate("saved");
    saved.as_str().expect("text").split_terminator("\r\n").map(str::to_owned).collect()
}

/// Waits for an audit entry of Olena's with this command and number of records.
fn wait_for_audit_entry(centre: &WebFixture, command: &str, count: u64) -> Value {
    let start = Instant::now();
    loop {
        let output = centre.world.run_as_operator(&["audit", "list", "-o", "json"]);
        let log: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        let found = log["acts"].as_array().into_iter().flatten().find(|entry| {
            entry["principal"] == "olena" && entry["command"] == command && entry["count"] == count
        });
        if let Some(entry) = found {
            return entry.clone();
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "no {command:?} in {output:?}");
        test_support::back_off(start);
    }
}

#[test]
fn supervisor_finds_complaint_through_site_loss() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut centre = WebFixture::isolated("pages-complaint");
    drop(handle_complaints(&centre));
    centre.world.grow_to_three();
    let status = centre.world.wait_for_status("a leader", |status| status["leader"].is_u64());
    centre.world.endpoint = status["nodes"][1]["address"].as_str().map(str::to_owned);
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let _lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let page = centre.onboard("olena", &kyiv);
    page.click("link", "Contacts");
    search(&page, "nobody", 0);
    page.wait_for_all(&["No contacts found"]);
    assert_accessible(&page);

    // The export has the displayed order, one field per column, and whole notes.
    page.select_option("Disposition", "Solved");
    search(&page, "MARTA example", 2);
    wait_for_first_row(&page, "too");
    page.click("button", "Arrived");
    wait_for_first_row(&page, "twice");
    let csv = download_csv(&page);
    assert!(
        csv[1].contains(r#","E-mail","Marta Example","'+380441234567","Mistakes","#),
        "{csv:?}"
    );
    assert!(csv[0].contains(r#","Notes","Period start"#), "{csv:?}");
    assert!(csv[1].contains(&format!(",\"{COMPLAINT}\",")) && csv[2].contains("too."), "{csv:?}");
    wait_for_audit_entry(&centre, "contact export", 2);

    // Kyiv loses its node, and the gateway that served the page.
    drop(kyiv);
    centre.world.signal("kyiv", Signal::KILL);
    search(&page, "4567 refund", 1);
    page.evaluate("document.querySelector('qc-table tbody button').focus()");
    page.press("Enter");
    page.find("complementary", "Marta Example");
    page.wait_for_all(&[COMPLAINT, "Entered the queue", "Offered to an agent", "Wrap-up started"]);
    assert_accessible(&page);
    let mail = page.evaluate("decodeURIComponent(document.querySelector('.drawer__foot a').href)");
    for text in ["+380 44 123 45 67", "Mistakes", "Solved", COMPLAINT, "contact=mistake-1"] {
        assert!(mail.as_str().is_some_and(|mail| mail.contains(text)), "{text}: {mail}");
    }
    page.press("Escape");
    page.wait_for_script("document.activeElement.matches('qc-table tbody button')");

    let filter = wait_for_audit_entry(&centre, "report contacts", 1)["filter"].to_string();
    assert!(filter.contains("text=") && !filter.contains("refund"), "{filter}");
    assert_eq!(wait_for_audit_entry(&centre, "contact show", 1)["subject"], "mistake-1");

    page.click("button", "Period:");
    page.click("menuitemradio", "Yesterday");
    page.wait_for_all(&["No contacts found"]);
}

#[test]
fn every_report_and_list_sorts_prints_and_exports() {
    // An export fails while an ingress is disconnected, as those of other tests are.
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("exports");
    let desk = handle_complaints(&centre);
    let customer = json!({ "from": "+380441230987" });
    centre.enqueue_email("lost-delivery", "deliveries", &customer);
    centre.withdraw("lost-delivery");
    for (list, rows_min) in LISTS {
        let page = desk.open_tab(&format!("{}/{list}&time=today", centre.gateway.web_app_url));
        page.wait_for_script(&format!("{ROW_COUNT} > 0"));
        assert_accessible(&page);

        page.evaluate(&format!("window.print = () => (window.printed = {ROW_COUNT})"));
        page.click("button", "Export");
        page.click("menuitem", "Print");
        page.wait_for_script(&format!("printed >= {rows_min}"));
        page.call("Emulation.setEmulatedMedia", json!({ "media": "print" }));
        page.wait_for_script(CHECK_PRINT_LAYOUT);
        page.call("Emulation.setEmulatedMedia", json!({ "media": "" }));

        let rows = download_csv(&page).len() - 1;
        assert_eq!(page.evaluate(ROW_COUNT), rows, "{list}");
        let sorting = page.evaluate(CHECK_SORTING);
        assert_eq!(sorting, json!({ "broken": [], "reorders": rows > 1 }), "{list}");
    }
    let csv = centre.world.must_run(&["report", "contacts", "--queue", "mistakes", "--file", "-"]);
    assert!(csv.contains(",notes,") && csv.contains(&format!(",\"{COMPLAINT}\",")), "{csv}");
}

#[test]
fn dispositions_are_counted_within_the_callers_scope() {
    const PATH: &str = "/v1/reports/dispositions";
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dispositions-api");
    drop(handle_complaints(&centre));
    centre.enqueue_email("abandoned", "deliveries", &json!({}));
    centre.withdraw("abandoned");
    let file = centre.world.data_path("centre.toml");
    let lead = "[[principal]]\nid = \"lead\"\nroles = [\"supervisor\"]\n\
                only = { queues = [\"deliveries\"] }\n";
    fs::write(&file, fs::read_to_string(&file).expect("readable") + lead).expect("writable");
    centre.world.must_run(&["apply", "-f", file.to_str().expect("UTF-8"), "--yes"]);

    let viewer = Session::of(&centre, "halyna");
    for (group, id) in [("queue", "mistakes"), ("agent", "myroslava"), ("site", "kyiv")] {
        let report = viewer.get(&format!("{PATH}?group={group}"));
        let row = json!({ "id": id, "disposition": "solved", "contacts": 2, "resolved": 0 });
        assert_eq!((&report["rows"], &report["incomplete"]), (&json!([row]), &json!(false)));
    }
    assert_eq!(viewer.get(&format!("{PATH}?from=2020-01-01&to=2020-01-02"))["rows"], json!([]));
    assert_eq!(Session::of(&centre, "lead").get(PATH)["rows"], json!([]));
    let status = |user: &Session<'_>, query: &str| {
        user.send(&format!("GET {PATH}?{query}"), "", &Value::Null).status
    };
    assert_eq!(status(&viewer, "group=team"), 400);
    assert_eq!(status(&Session::of(&centre, "anna"), "group=queue"), 403);
}

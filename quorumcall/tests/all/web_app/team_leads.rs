//! Search and export for team leads.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::agent::handle_contact;
use super::axe;
use super::fixture::WebFixture;
use super::page::Page;

/// Script that returns the decoded URL of the e-mail link in a contact record.
const MAIL_LINK: &str = "decodeURIComponent(document.querySelector('#record a').href)";
/// Script that captures the page's next file download as text.
const CAPTURE_DOWNLOAD: &str = "(() => {
    window.saved = ''
    const make = URL.createObjectURL
    URL.createObjectURL = file => (file.text().then(text => (window.saved = text)), make.call(URL, file))
    return true
})()";

/// URL fragments for every kind of list in the supervisor dashboard except reports, each with the
/// minimum number of rows in its printout. The last list initially loads only one row.
const LISTS: [(&str, u32); 8] = [
    ("now", 2),
    ("team", 2),
    ("live?queue=mistakes", 1),
    ("contacts?queue=mistakes", 2),
    ("contacts?call_back=true", 1),
    ("contacts?counted_as=at-work", 1),
    ("states?agent=myroslava", 2),
    ("contacts?queue=mistakes&limit=1", 2),
];
/// Script that lists the subjects for which the dashboard offers reports.
const LIST_REPORT_SUBJECTS: &str =
    "[...document.querySelectorAll('#period [name=subject] option')].map(({value}) => value)";
/// Script that clicks each header of the visible list twice. Returns the list's container, the
/// headers that fail to reverse the order, and whether the row order changed.
const CHECK_SORTING: &str = "(() => {
    const table = document.querySelector('main > :not([hidden]) table')
    const [heads, lines] = [() => [...table.tHead.rows[0].cells], () => [...table.tBodies[0].rows]]
    const [wrong, orders] = [[], new Set()]
    for (const at of heads().keys()) {
        // Curves have no order.
        if (lines().some(line => line.cells[at].querySelector('svg'))) continue
        const ways = [1, 2].map(() => {
            heads()[at].querySelector('button')?.click()
            orders.add(lines().map(line => line.textContent).join())
            return heads()[at].ariaSort
        })
        if (ways.sort().join() !== 'ascending,descending') wrong.push(heads()[at].textContent)
    }
    return {place: table.closest('main > *').id, wrong, isOrdered: orders.size > 1}
})()";
/// Script that checks the print layout: nothing is clipped and no controls are visible.
const CHECK_PRINT_LAYOUT: &str = "(() => {
    const lists = [...document.querySelectorAll('main table, #agents')].filter(one => one.checkVisibility())
    const cuts = one => one !== null && (getComputedStyle(one).overflow !== 'visible' || cuts(one.parentElement))
    const others = ['header', '#filter', '#period', '#finding', '#print']
    return !lists.some(cuts) && !others.some(one => document.querySelector(one).checkVisibility())
})()";

/// Sorts, prints and exports every list in the supervisor dashboard.
fn export_all_lists(page: &Page<'_>) {
    let subjects = page.evaluate(LIST_REPORT_SUBJECTS);
    let subjects = subjects.as_array().expect("a list").iter().filter_map(Value::as_str);
    let reports = subjects.map(|subject| (format!("report?time=today&subject={subject}"), 1));
    let lists = LISTS.map(|(list, lines)| (list.to_owned(), lines));
    let mut ordered = BTreeSet::new();
    for (list, lines) in lists.into_iter().chain(reports) {
        let address = json!(list);
        page.evaluate(&format!(
            "new Promise(gone => {{
                addEventListener('hashchange', () => gone(true), {{once: true}})
                location.hash = {address}
            }})"
        ));
        page.wait_for_script(
            "document.querySelector('main > [aria-busy=false]:not([hidden]) tbody tr') !== null",
        );

        if list == "team" {
            axe::assert_accessible(page);
        }
        let result = page.evaluate(CHECK_SORTING);
        assert_eq!(result["wrong"], json!([]), "{list}: {result}");
        if result["isOrdered"] == true {
            ordered.insert(result["place"].to_string());
        }
        page.evaluate("document.querySelector('main > :not([hidden]) thead button').focus()");
        page.press("Enter");
        page.wait_for_script(
            "['ascending', 'descending'].includes(document.activeElement.closest('th').ariaSort)",
        );

        page.call("Emulation.setEmulatedMedia", json!({ "media": "print" }));
        page.wait_for_script(CHECK_PRINT_LAYOUT);
        page.call("Emulation.setEmulatedMedia", json!({ "media": "" }));
        page.evaluate(
            "window.rows = () => document.querySelector('main > :not([hidden]) table').rows.length
            window.printed = 0
            window.print = () => (window.printed = rows())
            document.getElementById('print').click()",
        );
        page.wait_for_script(&format!("printed > {lines}"));
        page.evaluate("window.saved = ''; document.getElementById('save').click()");
        page.wait_for_script("saved.split('\\r\\n').length === rows() + 1");
    }
    let places = page.evaluate("[...document.querySelectorAll('main > div')].map(({id}) => id)");
    let places = places.as_array().expect("a list").iter().map(ToString::to_string);
    assert_eq!(ordered, places.collect::<BTreeSet<_>>(), "each view has a sortable list");
    // The site and news lists are short, and agents also appear in a table.
    let others = "[...document.querySelectorAll('main ul')].filter(one => !one.closest('#sites, #news, #agents')).length";
    assert_eq!(page.evaluate(others), 0, "unexpected lists that are not tables");
}

#[test]
fn lead_finds_complaint_by_partial_search_and_forwards_it() {
    let centre = WebFixture::shared();
    let desk = centre.start_agent("myroslava", &centre.gateway);
    for (contact, from, notes) in [
        ("mistake-1", "+380441234567", "Was charged twice, wants a Refund."),
        ("mistake-2", "+380441239999", "Wants a refund, too."),
    ] {
        centre.enqueue_email(
            contact,
            "mistakes",
            &json!({ "from": from, "name": "Marta Example" }),
        );
        handle_contact(&desk, notes);
    }

    let floor = desk.open_tab(&format!("http://{}/floor", centre.gateway.address));
    floor.click("link", "Contacts");
    floor.fill("searchbox", "Number, name or word", "4567 refund");
    floor.press("Enter");
    floor.wait_for_script("document.querySelectorAll('#contacts tbody tr').length === 1");
    floor.click("button", "Marta Example");
    floor.find("dialog", "Marta Example");
    floor.wait_for_all(&["Was charged twice, wants a Refund.", "Solved"]);
    axe::assert_accessible(&floor);
    for result in
        ["Marta Example", "+380 44 123 45 67", "Was charged twice", "Mistakes", "text=mistake-1"]
    {
        floor.wait_for_script(&format!("{MAIL_LINK}.includes({})", json!(result)));
    }
    floor.click("button", "Close");

    // Find both contacts, sort them by notes, and export them.
    floor.fill("searchbox", "Number, name or word", "MARTA example");
    floor.press("Enter");
    floor.wait_for_script("document.querySelectorAll('#contacts tbody tr').length === 2");
    let first = |notes: &str| {
        let row = "document.querySelector('#contacts tbody tr').textContent";
        floor.wait_for_script(&format!("{row}.includes({})", json!(notes)));
    };
    first("too");
    axe::assert_accessible(&floor);
    floor.click("button", "Result");
    floor.wait_for_script(
        "document.querySelector('#contacts [aria-sort=ascending]')?.textContent === 'Result'",
    );
    floor.click("button", "Arrived");
    floor.click("button", "Arrived");
    first("twice");
    assert_eq!(floor.evaluate(CAPTURE_DOWNLOAD), true);
    floor.click("button", "Save as a table");
    floor.wait_for_script("/Arrived.*Customer.*\\r\\n.*twice.*\\r\\n.*too/.test(saved)");

    // Filter by disposition, check that only the list is printed, then filter by day.
    floor.select_option("Result", "Solved");
    floor.click("button", "Show");
    floor.wait_for_script(
        "location.hash.includes('disposition=solved')
            && document.querySelectorAll('#contacts tbody tr').length === 2",
    );
    floor.call("Emulation.setEmulatedMedia", json!({ "media": "print" }));
    floor.wait_for_script(
        "['header', '#finding', '#print'].every(one => !document.querySelector(one).checkVisibility())
            && document.querySelector('#contacts tbody').checkVisibility()",
    );
    floor.call("Emulation.setEmulatedMedia", json!({ "media": "" }));
    // Set and submit atomically: a late response to the previous search would reset the dates.
    floor.evaluate(
        "void (form => {
            form.elements.last.value = form.elements.from.value
            form.requestSubmit()
        })(document.getElementById('finding'))",
    );
    floor.wait_for_all(&["There are none."]);

    // Add one contact for her and one abandoned contact.
    centre.enqueue_email("mistake-3", "mistakes", &json!({}));
    centre.enqueue_email("lost-delivery", "deliveries", &json!({ "from": "+380441230987" }));
    centre.withdraw("lost-delivery");
    export_all_lists(&floor);
    centre.withdraw("mistake-3");
}

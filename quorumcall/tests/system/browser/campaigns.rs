//! Campaigns, requested callbacks and the do-not-call list, for supervisors and agents.

use std::fs;
use std::process::Command;

use i18n::Language;
use serde_json::json;
use test_support::ClusterPermit;

use super::fixture::{WebFixture, noon_time_zone};
use super::layout::assert_usable;
use super::outbound_api::Api;
use super::page::{Page, screenshots_enabled};
use super::pbx::MockPbx;
use super::screens::assert_fits;

const CONFIG: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"

[[queue]]
id = "retention"
name = "Retention"
channels = ["voice", "callback"]
auto_answer = true
offer_timeout = "10m"
connect_timeout = "10m"
wrap_up = "10m"

[[agent]]
id = "iryna"
name = "Iryna"
home_site = "kyiv"
queues = { retention = 1 }
"#;
const LIST: &str = "phone,name,plan\n+380670000001,Ann Example,<b>Gold</b>\n\
                    3.80671E+11,Damaged Example,Gold\n+380670000002,Bob Example,Silver\n\
                    +380670000003,Eve Example,Bronze\n+380670000004,Max Example,Bronze\n";

/// Returns an ODS list whose second customer is struck through.
fn struck_list() -> Vec<u8> {
    let row = |style, text| {
        format!(
            "<table-row><table-cell style-name='{style}'><p>{text}</p></table-cell></table-row>"
        )
    };
    let content = format!(
        "<document><style name='gone'><text-properties text-line-through-style='solid'/></style>\
         <table name='Leads'>{}</table></document>",
        [row("", "Phone"), row("", "+79160000001"), row("gone", "+380670000002")].concat()
    );
    let script = "import sys, zipfile\n\
                  with zipfile.ZipFile(sys.stdout.buffer, 'w') as file: file.writestr('content.xml', sys.argv[1])";
    Command::new("python3").args(["-c", script, &content]).output().expect("Python").stdout
}

/// Returns [`LIST`] in the centre's time zone, where it is noon.
fn list_at_noon() -> String {
    let zone = format!(",{}\n", noon_time_zone());
    LIST.replace('\n', &zone).replacen(&zone, ",time zone\n", 1)
}

fn choose_file(page: &Page<'_>, name: &str, content: impl AsRef<[u8]>) {
    page.wait_for_script("document.querySelector('[type=file]') !== null");
    page.evaluate(&format!(
        "{{ const chosen = new DataTransfer(), input = document.querySelector('[type=file]')
            chosen.items.add(new File([Uint8Array.from({})], '{name}'))
            input.files = chosen.files
            for (const type of ['input', 'change']) input.dispatchEvent(new Event(type)) }}",
        json!(content.as_ref())
    ));
}

fn click_submit(page: &Page<'_>) {
    page.wait_for_script("document.querySelector('dialog[open] [type=submit]').click() ?? true");
}

fn submit(page: &Page<'_>) {
    click_submit(page);
    page.wait_for_script("!document.querySelector('dialog')");
}

fn inspect(page: &Page<'_>, name: &str) {
    if screenshots_enabled() {
        page.resize(1440, 900, 1);
        page.evaluate("document.querySelectorAll('.toast').forEach(toast => toast.remove())");
        for scheme in ["light", "dark"] {
            let feature = json!({ "name": "prefers-color-scheme", "value": scheme });
            page.call("Emulation.setEmulatedMedia", json!({ "features": [feature] }));
            page.screenshot(&format!("{name}-{scheme}"));
        }
    }
    assert_fits(page, name);
    assert_usable(page);
}

fn create_preview_campaign(olena: &Page<'_>) {
    olena.click("link", "Campaigns");
    olena.click("button", "New campaign");
    let doubtful = "Phone,Name,Marketing\n+380670000001,Ann Example,yes\n\
                    +380670000002,Bob Example,no\n+380670000003,Eve Example,pending\n";
    choose_file(olena, "Leads.csv", doubtful);
    olena.wait_for_all(&["3 (Marketing) is ambiguous"]);
    olena.select_option("Read “Marketing” as", "Consent (yes or no)");
    olena.wait_for_all(&["whether these values permit a call"]);
    inspect(olena, "campaign-mapping");
    olena.select_option("Effect of “pending” in “Marketing”", "Do not call");
    olena.wait_for_all(&["Usable rows: 1", "Rows read: 4 = 1 used + 3 skipped"]);
    choose_file(olena, "Leads.ods", struck_list());
    olena.wait_for_all(&["Rows with struck-through text: 1"]);
    olena.select_option("Struck-through rows: 1", "Do not call");
    olena.wait_for_all(&[
        "Usable rows: 1",
        "Numbers that refuse calls: 1",
        "several time zones: 1",
    ]);
    inspect(olena, "campaign-struck");
    choose_file(olena, "Renewals.csv", list_at_noon());
    olena.wait_for_all(&["Usable rows: 4", "Left out: 1", "3.80671E+11"]);
    olena.select_option("Queue", "Retention");
    olena.click("radio", "Predictive");
    inspect(olena, "campaign-new");
    olena.click("radio", "Preview");
    for label in ["Sat", "Sun", "Solved"] {
        olena.click("checkbox", label);
    }
    olena.fill("textbox", "Basis of consent", "Service contract");
    olena.fill("textbox", "Caller ID", "our number");
    click_submit(olena);
    olena.wait_for_all(&["Enter a telephone number."]);
    olena.fill("textbox", "Caller ID", "+380 44 000 00 00");
    submit(olena);
}

#[test]
fn campaign_runs_from_a_spreadsheet_to_its_results() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-campaigns");
    let file = centre.world.data_path("campaigns.toml").display().to_string();
    fs::write(&file, CONFIG).expect("writable");
    centre.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let mut pbx = MockPbx::start(&centre.world, "exchange");
    let olena = centre.onboard("olena", &centre.gateway);
    olena.resize(1440, 900, 1);
    create_preview_campaign(&olena);
    olena.wait_for_all(&["No available agents"]);
    olena.click("button", "Add rows");
    choose_file(&olena, "More.csv", LIST);
    olena.wait_for_all(&["Usable rows: 4"]);
    submit(&olena);
    olena.wait_for_all(&["Rows added: 0. Already in the campaign: 4."]);

    let iryna = centre.onboard("iryna", &centre.gateway);
    iryna.find("heading", "Not ready");
    iryna.press("Alt+R");
    iryna.wait_for_all(&["Campaign renewals, attempt 1", "<b>Gold</b>", "Service contract"]);
    inspect(&iryna, "campaign-preview");
    // The queue answers automatically, but a preview waits for the agent.
    iryna.find("button", "Skip");
    iryna.press_shortcut("Alt+N");
    iryna.find("heading", "Bob Example");
    iryna.press_shortcut("Alt+Enter");
    pbx.connect();
    iryna.wait_for_all(&["On call"]);
    iryna.press_shortcut("Alt+B");
    submit(&iryna);
    iryna.press_shortcut("Alt+1");
    iryna.press_shortcut("Alt+E");
    iryna.find("heading", "Wrap-up");

    olena.click("button", "Edit settings");
    olena.click("radio", "Progressive");
    submit(&olena);
    iryna.press_shortcut("Alt+F");
    pbx.connect();
    iryna.wait_for_all(&["Eve Example", "On call"]);
    iryna.click("button", "Do not call again");
    submit(&iryna);
    iryna.press_shortcut("Alt+B");
    click_submit(&iryna);
    iryna.wait_for_all(&["This number is on the do-not-call list."]);
    iryna.press("Escape");

    olena.wait_for_all(&["Converted", "Skipped", "In progress", "Not tried yet"]);
    inspect(&olena, "campaign");
    olena.evaluate(
        "URL.createObjectURL = file => (file.text().then(text => window.csv = text), 'data:,')",
    );
    olena.click("button", "Export CSV");
    olena.wait_for_script("csv.includes('Bob Example') && csv.includes('converted')");
    olena.click("button", "Pause");
    submit(&olena);
    olena.find("button", "Resume");
    olena.click("button", "Add rows");
    choose_file(&olena, "Newer.csv", "phone,consent\n+380670000004,withdrawn\n");
    olena.wait_for_all(&["Numbers that refuse calls: 1"]);
    submit(&olena);
    olena.wait_for_all(&["Rows stopped by refusals: 1"]);
    iryna.press_shortcut("Alt+E");
    iryna.find("heading", "Wrap-up");
    iryna.press_shortcut("Alt+F");

    let callback =
        json!({ "number": "+380670000009", "queue": "retention", "notes": "About order 17" });
    Api::of(&centre, "crm").expect_once(201, "POST /v1/callbacks", "a", callback);
    iryna.wait_for_all(&["About order 17"]);

    let viewer = centre.onboard("larysa", &centre.gateway);
    viewer.navigate(&format!("{}/campaigns", centre.gateway.web_app_url));
    viewer.wait_for_all(&["Paused", "Limit 3.0%"]);
    assert!(!viewer.shows("New campaign"));
    inspect(&viewer, "campaigns");
    viewer.click("link", "renewals");
    viewer.find("link", "Show calls");
    assert!(!viewer.shows("Edit settings") && !viewer.shows("Export CSV"));
    viewer.click("link", "Show calls");
    viewer.wait_for_all(&["Bob Example"]);
    // A part of the id matches as text, but is another campaign.
    viewer.navigate(&format!("{}/contacts?campaign=renewal", centre.gateway.web_app_url));
    viewer.wait_for_all(&["No contacts found"]);

    olena.set_language(Language::Ukrainian);
    olena.find("button", "Resume");
    assert_fits(&olena, "campaign-uk");
    for action in ["End", "Delete"] {
        olena.click("button", action);
        submit(&olena);
    }
    olena.wait_for_all(&["No campaigns"]);
}

#[test]
fn supervisor_manages_do_not_call_numbers_and_lists() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-do-not-call");
    let olena = centre.onboard("olena", &centre.gateway);
    olena.navigate(&format!("{}/do-not-call", centre.gateway.web_app_url));
    let check = |number, expected| {
        olena.fill("textbox", "Telephone number", number);
        olena.press("Enter");
        olena.wait_for_all(&[expected]);
    };
    let confirm = |action| {
        olena.click("button", action);
        olena.fill("textbox", "Reason", "Letter of 3 May");
        submit(&olena);
    };
    check("12", "Enter the full number");
    check("+380 67 000 00 09", "is not listed");
    confirm("Add to the list");
    olena.wait_for_all(&["must not be called", "Added by olena", "Letter of 3 May"]);
    confirm("Remove from the list");
    olena.wait_for_all(&["is not listed", "Removed by olena"]);

    olena.click("button", "Import list");
    choose_file(&olena, "registry.csv", LIST);
    olena.wait_for_all(&["Usable rows: 4"]);
    olena.click("checkbox", "Import without the unusable rows");
    inspect(&olena, "do-not-call-import");
    submit(&olena);
    olena.wait_for_all(&["Numbers: 4"]);
    check("+380670000002", "List registry");
    inspect(&olena, "do-not-call");
    confirm("Delete list");
    check("+380670000002", "is not listed");
}

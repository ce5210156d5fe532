//! The supervisor dashboard: live data, scopes and the actions on agents, queues and contacts.

use std::fs;

use rustix::process::{Signal, kill_process};
use serde_json::json;
use test_support::ClusterPermit;

use super::fixture::{WebFixture, start_gateway};
use super::page::Page;
use super::pbx::MockPbx;
use super::{axe, layout};
use crate::world::reserve_address;

/// Script that checks that nothing scrolls sideways.
const FITS_WIDTH: &str = "[...document.querySelectorAll('.page, qc-table')]
    .every(one => one.scrollWidth <= one.clientWidth + 1)";
/// Script that lets a `move-back` request succeed, but loses its response.
const LOSE_RESPONSE: &str = "(() => {
    const send = fetch
    window.fetch = async (to, how) => {
        const response = await send(to, how)
        if (to.endsWith('/move-back')) throw new TypeError('connection lost')
        return response
    }
    return true
})()";
/// Script that fails monitoring requests as an unreachable phone does. The mock PBX has no phones.
const REPORT_SILENT_PHONE: &str = "window.fetch = (send => async (to, how) =>
    to.endsWith('/listen') ? Response.json({code: 'phone-silent'}, {status: 409}) : send(to, how))(fetch)";
/// Script that stores the text of the page's next file download in `saved`.
pub const CAPTURE_DOWNLOAD: &str = "(() => {
    const create = URL.createObjectURL
    URL.createObjectURL = file => (file.text().then(text => (window.saved = text)), create.call(URL, file))
    return true
})()";
/// Script that simulates waking from a sleep of ten minutes, and records any warning that follows.
const WAKE_FROM_SLEEP: &str = "new MutationObserver(() => {
        window.wasWarned ||= document.querySelector('.live-status .badge').textContent === 'Not live'
    }).observe(document.body, {subtree: true, characterData: true, childList: true})
    Date.now = (now => () => now() + 600_000)(Date.now)";

/// Applies the fixture's `centre.toml` with `toml` appended.
pub fn configure(centre: &WebFixture, toml: &str) {
    let file = centre.world.data_path("dashboard.toml");
    let base = fs::read_to_string(centre.world.data_path("centre.toml")).expect("readable");
    fs::write(&file, base + toml).expect("writable");
    let file = file.display().to_string();
    centre.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
}

/// Loads `path` on the page's own gateway, once the user is signed in.
pub fn visit(page: &Page<'_>, path: &str) {
    page.wait_for_script("document.querySelector('.live-status .badge') !== null");
    let origin = page.evaluate("location.origin");
    page.navigate(&format!("{}{path}", origin.as_str().expect("an origin")));
}

/// Presses the open dialog's submit button once the dialog is idle.
pub fn submit(page: &Page<'_>) {
    let button = "document.querySelector('dialog:modal [type=submit]')";
    page.wait_for_script(&format!("!{button}.form.querySelector('[aria-busy=true]')"));
    page.evaluate(&format!("{button}.click()"));
}

/// Gives a reason, checks the open dialog's layout and accessibility, and submits it.
fn confirm(page: &Page<'_>, reason: &str) {
    page.fill("textbox", "Reason", reason);
    page.wait_for_actions();
    layout::assert_usable(page);
    submit(page);
    page.wait_for_script("document.querySelector('dialog:modal') === null");
}

fn assert_audited(centre: &WebFixture, reasons: &[&str]) {
    let log = centre.world.must_run(&["audit", "list"]);
    for reason in reasons {
        assert_eq!(log.matches(reason).count(), 1, "{reason}: {log}");
    }
}

fn queue_has_status(queue: &str, status: &str) -> String {
    format!("document.querySelector('[data-queue={queue}]')?.dataset.status === '{status}'")
}

#[test]
fn agent_sees_which_supervisor_changed_their_state() {
    let centre = WebFixture::shared();
    let taras = centre.start_agent("taras", &centre.gateway);
    let olena = centre.onboard("olena", &centre.gateway);
    visit(&olena, "/floor/agents/taras?text=taras");
    centre.enqueue_email("repair", "repairs", &json!({}));
    taras.find("button", "Decline");
    olena.click("button", "Change status");
    olena.wait_for_all(&["The agent finishes the current contacts first"]);
    confirm(&olena, "training");
    taras.wait_for_all(&["Next: training"]);
    taras.click("button", "Decline");
    taras.wait_for_all(&["Status set by olena."]);
    olena.wait_for_all(&["Set by", "training · olena"]);

    olena.click("button", "Change status");
    olena.click("radio", "Offline");
    olena.wait_for_all(&["The agent goes offline."]);
    confirm(&olena, "the shift is over");
    taras.wait_for_all(&["olena ended your session."]);
    olena.wait_for_script(
        "document.querySelector('[data-agent=taras]').dataset.state === 'offline'",
    );
}

#[test]
fn supervisor_moves_agent_to_another_queue_and_back() {
    let centre = WebFixture::shared();
    let _marko = centre.start_agent("marko", &centre.gateway);
    let lesia = centre.onboard("lesia", &centre.gateway);
    visit(&lesia, "/floor/agents/marko?text=marko");
    let move_to_letters = |reason: &str| {
        lesia.click("button", "Move to other queues");
        lesia.wait_for_all(&["Nothing would change."]);
        lesia.select_option("Warranty", "Not assigned");
        lesia.select_option("Example letters", "Priority 1");
        lesia.wait_for_all(&["Then serves:", "signed-in agents 0 → 1"]);
        confirm(&lesia, reason);
        centre.wait_for_resource("agents/marko", |agent| {
            agent["moved"]["queues"] == json!({ "letters": 1 })
        });
    };
    move_to_letters("by mistake");
    lesia.click("button", "Undo");
    centre.wait_for_resource("agents/marko", |agent| agent["moved"].is_null());

    move_to_letters("many letters");
    centre.enqueue_email("letter", "letters", &json!({}));
    centre.wait_for_resource("contacts/letter", |contact| contact["agent"] == "marko");
    lesia.click("button", "End move");
    lesia.wait_for_all(&["signed-in agents 1 → 0"]);
    assert_eq!(lesia.evaluate(LOSE_RESPONSE), true);
    confirm(&lesia, "few letters");
    lesia.wait_for_all(&["serves the usual queues again"]);
    let after = centre.agent_state("marko");
    assert_eq!(
        (&after["moved"], &after["usual_queues"]),
        (&json!(null), &json!({ "warranty": 1 }))
    );
    assert_audited(&centre, &["many letters", "few letters"]);
}

#[test]
fn queue_closes_for_waiting_contacts_and_reopens() {
    let centre = WebFixture::shared();
    centre.enqueue_email("stand", "fairs", &json!({}));
    let bohdan = centre.onboard("bohdan", &centre.gateway);
    bohdan.click("link", "Example fairs");
    bohdan.click("button", "Close queue");
    bohdan.click("radio", "Reject them");
    bohdan.wait_for_all(&["New contacts are rejected.", "1 waiting contact is rejected."]);
    bohdan.fill("textbox", "Reason", "the fair is over");
    bohdan.fill("textbox", "name to confirm", "Example");
    submit(&bohdan);
    bohdan.wait_for_script("document.querySelector('[name=confirmation]').ariaInvalid === 'true'");
    bohdan.fill("textbox", "name to confirm", "Example fairs");
    confirm(&bohdan, "the fair is over");
    let closed = centre.get("queues/fairs");
    assert_eq!((&closed["open"], &closed["waiting"]), (&json!(false), &json!(0)), "{closed}");
    bohdan.wait_for_script(&queue_has_status("fairs", "closed"));

    bohdan.click("button", "Reopen queue");
    bohdan.wait_for_all(&["The queue follows its opening hours again."]);
    confirm(&bohdan, "the next fair begins");
    assert_eq!(centre.get("queues/fairs")["open"], true);
    assert_audited(&centre, &["the fair is over", "the next fair begins"]);

    assert_eq!(bohdan.evaluate(CAPTURE_DOWNLOAD), true);
    bohdan.click("button", "Export queues");
    bohdan.wait_for_script("/In queue[^]*Example fairs/.test(saved)");
    bohdan.press("Ctrl+K");
    bohdan.type_text("stand");
    bohdan.press("Enter");
    bohdan.wait_for_script("location.href.endsWith('/contacts?text=stand')");
}

#[test]
fn supervisor_action_during_outage_is_not_executed_later() {
    let centre = WebFixture::shared();
    let address = reserve_address();
    let kyiv = start_gateway(&centre.world, "kyiv", &address, &address);
    let polina = centre.onboard("polina", &kyiv);
    polina.click("link", "Example ferries");
    polina.click("button", "Close queue");
    polina.wait_for_all(&["Chat: New contacts are rejected.", "E-mail: New contacts overflow to"]);
    polina.fill("textbox", "Reason", "a storm");
    kill_process(kyiv.pid(), Signal::STOP).expect("the process is running");
    submit(&polina);
    polina.wait_for_script(
        "document.querySelector('.live-status .badge').textContent === 'Not live'",
    );
    // The request has expired when its error appears.
    polina.wait_for_script(
        "document.querySelector('dialog:modal .dialog__error').textContent !== ''",
    );
    axe::assert_accessible(&polina);
    kill_process(kyiv.pid(), Signal::CONT).expect("the process is running");
    polina.wait_for_script("document.querySelector('.live-status .badge').textContent === 'Live'");
    assert_eq!(centre.get("queues/ferries")["open"], true);

    polina.wait_for_value("a storm");
    submit(&polina);
    polina.wait_for_script(&queue_has_status("ferries", "closed"));
    assert_audited(&centre, &["a storm"]);

    drop(kyiv);
    polina.wait_for_all(&["Not live", "No site is responding"]);
    axe::assert_accessible(&polina);
}

#[test]
fn supervisor_moves_and_rejects_waiting_contacts() {
    let centre = WebFixture::shared();
    centre.enqueue_email("tour-1", "tours", &json!({ "name": "Max <b>Example</b>" }));
    let ruslana = centre.onboard("ruslana", &centre.gateway);
    // A link of an earlier release.
    visit(&ruslana, "/floor#live?queue=tours&state=queued");
    ruslana.wait_for_all(&["Max <b>Example</b>"]);
    axe::assert_accessible(&ruslana);
    assert_eq!(ruslana.evaluate(CAPTURE_DOWNLOAD), true);
    ruslana.click("button", "Export CSV");
    ruslana.wait_for_script("/tour-1.*Max <b>Example.*Waiting/.test(saved)");
    ruslana.click("button", "Move Max");
    ruslana.select_option("New queue", "Example visits");
    ruslana.wait_for_all(&["and keeps its arrival time."]);
    confirm(&ruslana, "the guide is ill");
    assert_eq!(centre.get("contacts/tour-1")["queue"], "visits");

    centre.enqueue_email("tour-2", "tours", &json!({}));
    ruslana.click("button", "Reject tour-2");
    ruslana.wait_for_all(&["This cannot be undone."]);
    confirm(&ruslana, "a duplicate");
    assert_eq!(centre.get("contacts/tour-2")["state"], "closed");
    assert_audited(&centre, &["the guide is ill", "a duplicate"]);
}

#[test]
fn supervisor_whispers_with_reason() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dashboard-whisper");
    let mut pbx = MockPbx::start(&centre.world, "telephones");
    let zlata = centre.start_agent("zlata", &centre.gateway);
    pbx.enqueue_call("deposit", "deposits", "+380670004567");
    zlata.click("button", "Answer");
    pbx.connect();
    let yana = centre.onboard("yana", &centre.gateway);
    yana.click("button", "Whisper");
    yana.fill("textbox", "Your phone", "7001");
    yana.fill("textbox", "Reason", "coaching");
    submit(&yana);
    yana.wait_for_script("document.querySelector('dialog [name=site]').ariaInvalid === 'true'");
    yana.select_option("Site of the phone", "Lviv");
    confirm(&yana, "coaching");
    assert_audited(&centre, &["coaching"]);

    // The form remembers the phone.
    yana.click("button", "Barge");
    yana.wait_for_value("7001");
    yana.wait_for_script("document.querySelector('dialog [name=site]').value === 'lviv'");
    yana.evaluate(REPORT_SILENT_PHONE);
    yana.fill("textbox", "Reason", "again");
    submit(&yana);
    yana.wait_for_all(&["This phone is busy or unreachable."]);
}

#[test]
fn agent_list_filters_and_shows_todays_states() {
    let centre = WebFixture::shared();
    let _roman = centre.start_agent("roman", &centre.gateway);
    let halyna = centre.onboard("halyna", &centre.gateway);
    halyna.click("link", "Agents");
    // Sorting redraws the table, and the heading keeps the focus.
    halyna.find("searchbox", "Search agents");
    halyna.evaluate("document.querySelector('.agent-table th button').focus()");
    for order in ["ascending", "descending"] {
        halyna.press("Enter");
        halyna.wait_for_script(&format!(
            "document.activeElement.closest('th:first-child')?.ariaSort === '{order}'"
        ));
    }
    halyna.fill("searchbox", "Search agents", "Nobody");
    halyna.wait_for_all(&["No agents found"]);
    axe::assert_accessible(&halyna);
    halyna.fill("searchbox", "Search agents", "ROMAN");
    halyna.wait_for_script("document.querySelectorAll('[data-agent]').length === 1");
    halyna.find("image", "On contact 0:00");
    let report = centre.get("reports/agents?agents=roman,nobody");
    let rows = report["rows"].as_array().expect("rows");
    assert_eq!(rows.iter().map(|row| &row["id"]).collect::<Vec<_>>(), ["roman"]);
    halyna.press("Enter");
    halyna.press("Enter");
    halyna.wait_for_all(&["States today", "Just signed in"]);
    axe::assert_accessible(&halyna);
    assert!(!halyna.shows("Change status"), "a viewer has no actions");
    halyna.press("Escape");
    assert_eq!(halyna.evaluate(CAPTURE_DOWNLOAD), true);
    halyna.click("button", "Export CSV");
    halyna.wait_for_script("/Roman.*Available.*Reviews/.test(saved) && !saved.includes('Zoya')");
}

#[test]
fn dashboard_warns_after_sleep_and_clears_on_sign_out() {
    let centre = WebFixture::shared();
    let maria = centre.onboard("maria", &centre.gateway);
    // An offline agent can be given other queues for the next shift.
    visit(&maria, "/floor/agents/zoya?text=zoya");
    maria.find("button", "Move to other queues");
    maria.evaluate(WAKE_FROM_SLEEP);
    maria.wait_for_script("wasWarned");

    let other_tab = maria.open_tab(&format!("http://{}/floor/incidents", centre.gateway.address));
    other_tab.find("heading", "Outages");
    other_tab.open_account_menu();
    other_tab.click("menuitem", "Sign out");
    maria.find("heading", "Sign in");
    maria.wait_for_script("!document.body.textContent.includes('Zoya')");
}

#[test]
fn every_screen_warns_of_unstaffed_queue() {
    let centre = WebFixture::shared();
    centre.enqueue_chat("parcel-question", "chats");
    let danylo = centre.onboard("danylo", &centre.gateway);
    danylo.wait_for_all(&["Customers are waiting in Chats"]);
    let open = |path: &str| danylo.open_tab(&format!("http://{}/{path}", centre.gateway.address));
    open("contacts").wait_for_script("document.querySelector('.nav .count--alarm') !== null");
    let (dashboard, wallboard) = (open("floor?queue=chats"), open("wall#queues=chats"));
    let is_unserved = queue_has_status("chats", "unserved");
    for page in [&dashboard, &wallboard] {
        page.wait_for_script(&is_unserved);
        page.wait_for_all(&["Chats: 1 in queue, no agents available"]);
        axe::assert_accessible(page);
    }
    dashboard.resize(390, 844, 2);
    dashboard.wait_for_script(FITS_WIDTH);
    axe::assert_accessible(&dashboard);
    centre.world.wait_for_status("a critical alarm", |status| {
        let mut alarms = status["alarms"].as_array().into_iter().flatten();
        alarms.any(|alarm| alarm["id"] == "queue-unserved:chats" && alarm["critical"] == true)
    });

    danylo.press("Alt+R");
    danylo.find("button", "Decline");
    for page in [&dashboard, &wallboard] {
        page.wait_for_script(&format!("!({is_unserved})"));
    }
    wallboard.wait_for_script("document.querySelector('[data-group=on-contact] li') !== null");
}

#[test]
fn stream_follows_each_viewers_scope_and_ends_with_the_role() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dashboard-scope");
    let lead = "[[principal]]\nid = \"lead\"\nroles = [\"supervisor\"]\n";
    configure(&centre, lead);
    let (olena, page) =
        (centre.onboard("olena", &centre.gateway), centre.onboard("lead", &centre.gateway));
    let queues = "[...document.querySelectorAll('[data-queue]')].map(row => row.dataset.queue)";
    page.wait_for_script(&format!("{queues}.length > 30"));

    // The open stream leaves the shared feed.
    configure(&centre, &format!("{lead}only = {{ queues = [\"billing\"] }}\n"));
    page.wait_for_script(&format!("{queues}.join() === 'billing'"));
    olena.wait_for_script(&format!("{queues}.length > 30"));
    page.click("link", "Agents");
    page.wait_for_script("[...document.querySelectorAll('[data-agent]')].map(row => row.dataset.agent).join() === 'anna'");

    page.click("link", "Announcements");
    page.click("button", "New announcement");
    page.select_option("Audience", "Queue: Billing");
    page.fill("textbox", "Message", "<b>Rates</b> change\ntoday");
    axe::assert_accessible(&page);
    submit(&page);
    page.wait_for_all(&["<b>Rates</b> change today", "Expires"]);
    axe::assert_accessible(&page);
    page.click("button", "Withdraw");
    submit(&page);
    page.wait_for_all(&["No announcements"]);
    page.navigate(&format!("{}/floor/workforce", centre.gateway.web_app_url));
    page.wait_for_all(&["This view needs access to the whole centre"]);
    page.wait_for_script("!document.querySelector('.nav :is([href$=admin], [href$=workforce])')");

    // Waiting contacts belong to queues, so a site's scope does not include them.
    configure(&centre, &format!("{lead}only = {{ sites = [\"kyiv\"] }}\n"));
    page.navigate(&format!("{}/floor", centre.gateway.web_app_url));
    page.wait_for_all(&["Queues are outside your scope", "Your agents today"]);
    assert!(!page.shows("Nobody is waiting"));
    axe::assert_accessible(&page);

    configure(&centre, "[[principal]]\nid = \"lead\"\nroles = [\"listener\"]\n");
    page.wait_for_script("document.querySelector('.live-status .badge')?.textContent !== 'Live'");
}

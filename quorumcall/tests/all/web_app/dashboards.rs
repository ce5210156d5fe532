//! Supervisor dashboard and wallboard tests.

use rustix::process::{Signal, kill_process};
use serde_json::json;

use super::agent::handle_contact;
use super::axe;
use super::controls::ControlInspector;
use super::fixture::{WebFixture, start_gateway};
use crate::world::reserve_address;

/// Script that advances the page's clock by a day and shortens later timeouts.
const ADVANCE_ONE_DAY: &str = "(() => {
    const [now, wait] = [performance.now.bind(performance), setTimeout]
    performance.now = () => now() + 86_400_000
    window.setTimeout = (then, ms) => wait(then, ms / 50)
    return window.isOld = true
})()";

/// Script that mocks time series for the last half hour and makes the page fetch them immediately.
const MOCK_TIME_SERIES: &str = "(() => {
    const [now, send] = [performance.now.bind(performance), fetch]
    const at = ago => new Date(Date.now() - ago).toISOString()
    const parcels = [{at: at(1_800_000), level: 0.5}, {at: at(0), level: 0.9}]
    const curves = () => new Response(JSON.stringify({queues: {parcels}}))
    window.fetch = async (to, how) => (to.includes('/v1/curves') ? curves() : send(to, how))
    performance.now = () => now() + 60_000
    return true
})()";

/// Script that mocks agents in every state, some states with very few agents.
const MOCK_AGENT_STATES: &str = "(() => {
    const [send, since] = [fetch, new Date().toISOString()]
    const counts = {talking: 15, ringing: 8, 'wrap-up': 2, ready: 36, 'not-ready': 12, unreachable: 3}
    const agents = Object.entries(counts).flatMap(([state, count]) =>
        Array.from({length: count}, (_, at) => ({agent: `${state}-${at}`, name: 'Volodymyr', state, since})))
    const roster = () => new Response(JSON.stringify({agents}))
    window.fetch = async (to, how) => (to.includes('/v1/agents') ? roster() : send(to, how))
    return true
})()";
/// Script that checks that no agent group title on the wallboard is truncated. Allows for rounded
/// widths.
const NO_TRUNCATED_TITLES: &str = "(() => {
    const titles = [...document.querySelectorAll('#agents p')]
    const all = [document.getElementById('agents'), ...titles]
    return titles.length === 6 && all.every(one => one.scrollWidth <= one.clientWidth + 1)
})()";

#[test]
fn agent_sees_which_supervisor_changed_their_state() {
    let centre = WebFixture::shared();
    let taras = centre.start_agent("taras", &centre.gateway);
    let olena = centre.onboard("olena", &centre.gateway);
    let steer = |state: &str, reason: &str| {
        olena.click("button", "Taras");
        olena.click("radio", state);
        olena.fill("textbox", "Reason", reason);
        olena.click("button", "Do it");
    };
    centre.enqueue_email("repair", "repairs", &json!({}));
    taras.find("button", "Not now");
    // Wait for the update: an action planned from stale state is rejected.
    olena.wait_for_script(
        "document.querySelector('#agents > [data-key=ringing]')?.textContent.includes('Taras')",
    );
    steer("not ready", "training");
    taras.wait_for_all(&["Afterwards: training · olena has set this."]);
    taras.press("Alt+N");
    taras.find("heading", "training");
    taras.wait_for_all(&["olena has set this."]);

    steer("logged out", "the shift is over");
    taras.wait_for_all(&["You were logged out", "olena has ended your session."]);
}

#[test]
fn supervisor_moves_agent_to_another_queue_and_back() {
    let centre = WebFixture::shared();
    let marko = centre.start_agent("marko", &centre.gateway);
    let lesia = centre.onboard("lesia", &centre.gateway);
    lesia.click("button", "Marko");
    lesia.click("button", "Other queues");
    lesia.select_option("Warranty", "–");
    lesia.select_option("Example letters", "1");
    lesia.wait_for_all(&["Then serves: Example letters."]);
    lesia.fill("textbox", "Reason", "many letters");
    let inspector = ControlInspector::starting_at(0);
    inspector.inspect(&lesia);
    inspector.assert_all_inspected(&lesia, "#move");
    lesia.click("button", "Do it");
    centre.enqueue_email("letter", "letters", &json!({}));
    marko.find("button", "Answer");

    lesia.click("button", "Marko");
    lesia.click("button", "Other queues");
    lesia.wait_for_all(&["Then serves: Example letters."]);
    lesia.select_option("For how long", "for good");
    lesia.wait_for_all(&["Then serves: Warranty."]);
    lesia.select_option("For how long", "no longer: back to the usual queues");
    lesia.wait_for_all(&["Then serves: Warranty."]);
    lesia.fill("textbox", "Reason", "few letters");
    // The action succeeds, but its response is lost.
    lesia.evaluate(
        "window.send = fetch;
        window.fetch = async (to, how) => {
            const answer = await send(to, how)
            if (to.endsWith('/move-back')) throw new TypeError('no line')
            return answer
        }; true",
    );
    lesia.click("button", "Do it");
    lesia.wait_for_all(&["Marko serves the usual queues again."]);
    lesia.wait_for_all(&["Nothing would change."]);
    lesia.wait_for_script("document.querySelector('#move [name=for_ms]').validity.valueMissing");
    let after = centre.agent_state("marko");
    assert_eq!(
        (&after["moved"], &after["usual_queues"]),
        (&json!(null), &json!({ "warranty": 1 }))
    );
    let audit_log = centre.world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("many letters") && audit_log.contains("few letters"), "{audit_log}");
}

#[test]
fn queue_closes_for_waiting_contacts_and_reopens() {
    let centre = WebFixture::shared();
    centre.enqueue_email("stand", "fairs", &json!({}));
    let bohdan = centre.onboard("bohdan", &centre.gateway);
    bohdan.click("button", "Example fairs");
    bohdan.click("radio", "closed, also for those who wait");
    bohdan.wait_for_all(&["New contacts are TURNED AWAY.", "1 contact is TURNED AWAY."]);
    bohdan.fill("textbox", "Reason", "the fair is over");
    bohdan.fill("textbox", "Name of the queue", "Example");
    bohdan.wait_for_script("document.querySelector('#closing [name=sure]').validity.customError");
    bohdan.fill("textbox", "Name of the queue", "Example fairs");
    let inspector = ControlInspector::starting_at(1);
    inspector.inspect(&bohdan);
    inspector.assert_all_inspected(&bohdan, "#closing");
    bohdan.click("button", "Do it");
    bohdan.wait_for_all(&["Example fairs: done"]);
    let closed = centre.get("queues/fairs");
    assert_eq!((&closed["open"], &closed["waiting"]), (&json!(false), &json!(0)), "{closed}");

    bohdan.click("button", "Example fairs (closed)");
    bohdan.click("radio", "as its opening hours say");
    bohdan.wait_for_script(
        "document.querySelector('#closing .plan').textContent == 'Takes contacts again, as its opening hours say.'",
    );
    bohdan.fill("textbox", "Reason", "the next fair begins");
    bohdan.click("button", "Do it");
    bohdan.wait_for_condition("open again", |seen| {
        let is_closed = seen.iter().any(|one| one.name.contains("Example fairs (closed)"));
        !is_closed && seen.iter().any(|one| one.role == "button" && one.name == "Example fairs")
    });
    assert_eq!(centre.get("queues/fairs")["open"], true);
    let audit_log = centre.world.must_run(&["audit", "list"]);
    assert!(
        audit_log.contains("the fair is over") && audit_log.contains("the next fair begins"),
        "{audit_log}"
    );
}

#[test]
fn supervisor_action_during_outage_is_not_executed_later() {
    let centre = WebFixture::shared();
    let gateway_address = reserve_address();
    let kyiv = start_gateway(&centre.world, "kyiv", &gateway_address, &gateway_address);
    let polina = centre.onboard("polina", &kyiv);
    polina.click("button", "Example ferries");
    polina.click("radio", "closed for new contacts");
    polina.wait_for_all(&[
        "Chat: new contacts are TURNED AWAY.",
        "E-mail: new contacts wait in Example visits while",
    ]);
    polina.fill("textbox", "Reason", "a storm");
    kill_process(kyiv.pid(), Signal::STOP).expect("the process is running");
    polina.click("button", "Do it");
    polina.wait_for_all(&["This is not current"]);
    kill_process(kyiv.pid(), Signal::CONT).expect("the process is running");
    // On a busy machine, the page may have timed out first.
    polina.wait_for_condition("what became of it", |seen| {
        let shows = |text: &str| seen.iter().any(|one| one.name.contains(text));
        shows("so it was not done") || shows("It may have been done")
    });
    // The form has kept its input.
    polina.click("button", "Do it");
    polina.wait_for_all(&["Example ferries: done"]);
    let audit_log = centre.world.must_run(&["audit", "list"]);
    assert_eq!(audit_log.matches("a storm").count(), 1, "{audit_log}");
}

#[test]
fn supervisor_moves_and_rejects_waiting_contacts() {
    let centre = WebFixture::shared();
    centre.enqueue_email("tour-1", "tours", &json!({ "name": "Max Example" }));
    let ruslana = centre.onboard("ruslana", &centre.gateway);
    ruslana.find("heading", "Queues");
    ruslana.navigate(&format!(
        "http://{}/floor#live?queue=tours&state=queued",
        centre.gateway.address
    ));
    ruslana.click("button", "Max Example");
    ruslana.find("heading", "tour-1");
    ruslana.click("radio", "waits in another queue");
    ruslana.select_option("New queue", "Example visits");
    ruslana.wait_for_all(&["Waits in Example visits with its own arrival."]);
    ruslana.fill("textbox", "Reason", "the guide is ill");
    let inspector = ControlInspector::starting_at(2);
    inspector.inspect(&ruslana);
    inspector.assert_all_inspected(&ruslana, "#waiting");
    ruslana.click("button", "Do it");
    ruslana.wait_for_all(&["Max Example: done"]);
    assert_eq!(centre.get("contacts/tour-1")["queue"], "visits");

    centre.enqueue_email("tour-2", "tours", &json!({}));
    ruslana.click("button", "tour-2");
    ruslana.click("radio", "is turned away");
    ruslana.wait_for_all(&["The customer is TURNED AWAY"]);
    ruslana.fill("textbox", "Reason", "a test");
    ruslana.click("button", "Do it");
    ruslana.wait_for_all(&["tour-2: done"]);
    assert_eq!(centre.get("contacts/tour-2")["state"], "closed");
    let audit_log = centre.world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("the guide is ill") && audit_log.contains("a test"), "{audit_log}");
}

#[test]
fn supervisor_monitors_with_reason() {
    let centre = WebFixture::shared();
    let roman = centre.start_agent("roman", &centre.gateway);
    centre.enqueue_email("review", "reviews", &json!({}));
    roman.find("link", "Customer’s card");
    ControlInspector::starting_at(1).inspect(&roman);
    roman.press("Enter");
    roman.wait_for_condition("the customer in the CRM", |_| {
        !centre.crm.requests_for("review").is_empty()
    });
    roman.wait_for_exact_text("state", "Writing");
    let yana = centre.onboard("yana", &centre.gateway);
    yana.find("heading", "Queues");
    // An e-mail cannot be monitored, and there are no phones here, so make the page treat it as a
    // call.
    yana.evaluate(
        "window.send = fetch;
        window.fetch = async (to, how) => {
            const answer = await send(to, how)
            if (!to.endsWith('/v1/contacts/review')) return answer
            return new Response((await answer.text()).replace('\"email\"', '\"voice\"'))
        }; true",
    );
    let inspector = ControlInspector::starting_at(0);
    yana.click("button", "Roman");
    yana.find("button", "Listen in");
    inspector.inspect(&yana);
    yana.click("button", "Listen in");
    yana.fill("textbox", "Your phone", "7001");
    yana.wait_for_script("document.querySelector('#listen [name=site]').validity.valueMissing");
    yana.select_option("City of the phone", "Lviv");
    yana.click("radio", "the agent");
    yana.fill("textbox", "Reason", "coaching");
    inspector.inspect(&yana);
    inspector.assert_all_inspected(&yana, "#steer, #listen");
    yana.click("button", "Do it");
    yana.wait_for_all(&["Roman: done"]);
    // The form remembers the phone.
    yana.click("button", "Roman");
    yana.click("button", "Listen in");
    yana.wait_for_value("7001");
    yana.wait_for_script("document.querySelector('#listen [name=site]').value === 'lviv'");
    // Mock the error, since there is no PBX to report it.
    yana.evaluate(
        "window.sent = fetch;
        window.fetch = async (to, how) => {
            if (!to.endsWith('/listen')) return sent(to, how)
            return new Response('{\"code\": \"phone-silent\"}', {status: 409})
        }; true",
    );
    yana.fill("textbox", "Reason", "again");
    yana.click("button", "Do it");
    yana.wait_for_all(&["This phone does not ring: it is in a call, or cannot be reached."]);
    let audit_log = centre.world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("coaching"), "{audit_log}");
}

#[test]
fn supervisor_compares_with_previous_week_and_lists_abandoned_contacts() {
    let centre = WebFixture::shared();
    centre.enqueue_email("lost-parcel", "parcels", &json!({ "from": "+380441112233" }));
    centre.withdraw("lost-parcel");
    let ivanna = centre.onboard("ivanna", &centre.gateway);
    ivanna.click("link", "Today");
    ivanna.wait_for_script("document.querySelector('#report h1').textContent !== ''");
    ivanna.click("checkbox", "Compare with the week before");
    ivanna.click("checkbox", "Who came again");
    ivanna.click("button", "Show");
    ivanna.wait_for_all(&["In brackets: the same time 7 days before.", "(0)", "Came again"]);
    let inspector = ControlInspector::starting_at(1);
    inspector.inspect(&ivanna);
    ivanna.click("DisclosureTriangle", "More");
    inspector.inspect(&ivanna);
    inspector.assert_all_inspected(&ivanna, "header, #report");
    ivanna.click("DisclosureTriangle", "More");
    ivanna.select_option("About", "agents");
    ivanna.wait_for_script("document.querySelector('#period [name=repeat_days]').disabled");
    ivanna.click("button", "Show");
    ivanna.wait_for_all(&["Let ring"]);
    // A month's title shows its first and last day.
    ivanna.click("link", "Last month");
    ivanna.find("heading", " – ");
    ivanna.click("link", "Yesterday");
    ivanna.wait_for_condition("one day", |seen| {
        !seen.iter().any(|one| one.role == "heading" && one.name.contains(" – "))
    });
    ivanna.click("link", "To call back");
    ivanna.wait_for_all(&["+380 44 111 22 33"]);
    axe::assert_accessible(&ivanna);

    // Each number links to the underlying contacts.
    ivanna.click("link", "Today");
    let gave_up = "document.querySelector('#report [href*=\"queue=parcels\"][href*=abandoned]')";
    ivanna.wait_for_script(&format!("{gave_up} !== null"));
    ivanna.evaluate(&format!("{gave_up}.click()"));
    ivanna.wait_for_all(&["Gave up · Parcels", "+380 44 111 22 33"]);

    // "Today" uses the centre's time zone, not the browser's.
    ivanna.set_time_zone(&centre.distant_time_zone());
    ivanna.navigate(&format!("http://{}/floor", centre.gateway.address));
    ivanna.click("link", "Today");
    ivanna.wait_for_script(&format!("{gave_up} !== null"));
}

#[test]
fn break_time_drills_down_to_individual_breaks() {
    let centre = WebFixture::shared();
    let hanna = centre.start_agent("hanna", &centre.gateway);
    hanna.press("Alt+P");
    hanna.click("button", "Lunch");
    hanna.find("heading", "Lunch");
    let stefania = centre.onboard("stefania", &centre.gateway);
    stefania.click("button", "Hanna");
    stefania.click("link", "States today");
    stefania.find("heading", "States · Hanna");
    stefania.wait_for_all(&["not ready · Lunch", "not ready · has just begun"]);
    for first in ["Lunch", "has just begun"] {
        stefania.click("button", "Began");
        let row = "document.querySelector('#states tbody tr').textContent";
        stefania.wait_for_script(&format!("{row}.includes('{first}')"));
    }
    axe::assert_accessible(&stefania);

    // Reports link to the same view.
    stefania
        .navigate(&format!("http://{}/floor#contacts?counted_as=breaks", centre.gateway.address));
    stefania.click("link", "Hanna");
    stefania.find("heading", "Breaks · Hanna");
    stefania.wait_for_condition("her break alone", |seen| {
        let shows = |what: &str| seen.iter().any(|one| one.name.contains(what));
        shows("not ready · Lunch") && !shows("has just begun")
    });
}

#[test]
fn sign_out_clears_open_supervisor_views() {
    let centre = WebFixture::shared();
    let maria = centre.onboard("maria", &centre.gateway);
    maria.find("heading", "Queues");
    maria.fill("searchbox", "Name", "Nobody");
    maria.wait_for_all(&["No agent found."]);
    // Logged-out agents can be assigned other queues for the next day.
    maria.fill("searchbox", "Name", "Zoya");
    maria.wait_for_all(&["1 not at work"]);
    maria.click("button", "Zoya");
    maria.click("button", "Other queues");
    maria.find("heading", "Zoya: other queues");
    maria.click("button", "Close");
    let floor = format!("http://{}/floor", centre.gateway.address);
    let report = maria.open_tab(&format!("{floor}#report?time=today"));
    report.wait_for_script("document.querySelector('#report h1').textContent !== ''");
    maria.evaluate("document.getElementById('sign-out').click()");
    maria.find("heading", "Sign in");
    axe::assert_accessible(&maria);
    // The next user switches to that tab.
    report.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
    report.find("heading", "Sign in");
    report.wait_for_script("document.querySelector('#report h1').textContent === ''");

    // A forgotten password is reset by a new invitation.
    let pages = &centre.gateway.web_app_url;
    let link = centre.world.must_run(&["identity", "invite", "maria", "--address", pages]);
    let invitation = centre.open_page(link.trim());
    invitation.find("heading", "Welcome");
    axe::assert_accessible(&invitation);
}

#[test]
fn dashboard_warns_of_stale_data_on_return() {
    let centre = WebFixture::shared();
    let halyna = centre.onboard("halyna", &centre.gateway);
    halyna.find("heading", "Queues");
    halyna.wait_for_script("document.getElementById('time').textContent !== ''");
    // She cannot manage agents, so nothing in the long agent list is focusable.
    halyna.resize(1280, 720, 1);
    halyna.find("button", "Zoya");
    axe::assert_accessible(&halyna);
    let is_warned = halyna.evaluate(
        "Date.now = (now => () => now() + 600_000)(Date.now);
        document.dispatchEvent(new Event('visibilitychange'));
        !document.getElementById('warning').hidden",
    );
    assert_eq!(is_warned, true);
}

#[test]
fn wallboard_authenticates_by_key_and_reloads_daily() {
    let centre = WebFixture::shared();
    let key = centre.world.must_run(&["identity", "key", "add", "lobby", "--name", "lobby screen"]);
    let screen = centre.open_path(&format!("wall#key={}&queues=parcels", key.trim()));
    screen.find("heading", "Parcels");
    screen.wait_for_script("location.hash === '#queues=parcels'");
    screen.reload();
    screen.find("heading", "Parcels");
    // Wallboards run unattended for weeks; the reload keeps state from accumulating.
    assert_eq!(screen.evaluate(ADVANCE_ONE_DAY), true);
    screen.wait_for_script("window.isOld === undefined");
    screen.find("heading", "Parcels");
    // The key gives no access to other pages.
    screen.navigate(&format!("http://{}/floor", centre.gateway.address));
    screen.find("heading", "Sign in");
}

#[test]
fn admin_turns_screen_into_wallboard() {
    let centre = WebFixture::shared();
    let screen = centre.onboard("zinaida", &centre.gateway);
    screen.find("heading", "Queues");
    screen.click("DisclosureTriangle", "More");
    screen.click("button", "Make this screen a wallboard");
    let inspector = ControlInspector::starting_at(0);
    inspector.inspect(&screen);
    inspector.assert_all_inspected(&screen, "#screen");
    screen.click("button", "Do it");
    screen.find("heading", "Contact centre");
    screen.reload();
    screen.wait_for_script("document.querySelector('#queues article') !== null");
    // She is now signed out on that screen.
    screen.navigate(&format!("http://{}/floor", centre.gateway.address));
    screen.find("heading", "Sign in");
    let keys = centre.world.must_run(&["identity", "key", "list"]);
    assert!(keys.contains("wallboards") && keys.contains("screen at 127."), "{keys}");
}

#[test]
fn wallboard_shows_waiting_contacts_chart_and_staleness() {
    let centre = WebFixture::shared();
    let gateway_address = reserve_address();
    let gateway = start_gateway(&centre.world, "kyiv", &gateway_address, &gateway_address);
    let wallboard = centre.onboard("board", &gateway);
    wallboard.find("heading", "Queues");
    // With many queues the wallboard rotates, so select this queue.
    wallboard.navigate(&format!("http://{gateway_address}/wall#queues=parcels"));
    for contact in ["parcel-1", "parcel-2"] {
        centre.enqueue_email(contact, "parcels", &json!({}));
    }
    wallboard.find("heading", "Parcels");
    wallboard.wait_for_all(&["2 wait"]);
    assert_eq!(wallboard.evaluate(MOCK_TIME_SERIES), true);
    wallboard
        .wait_for_script("/^M.+L/.test(document.querySelector('path + path').getAttribute('d'))");
    assert_eq!(wallboard.evaluate(MOCK_AGENT_STATES), true);
    for (width, height) in [(1280, 720), (1024, 768)] {
        wallboard.resize(width, height, 1);
        wallboard.wait_for_script(NO_TRUNCATED_TITLES);
    }

    drop(gateway);
    wallboard.wait_for_all(&["This is not current"]);
    let _gateway = start_gateway(&centre.world, "kyiv", &gateway_address, &gateway_address);
    wallboard.wait_for_condition("current again", |seen| {
        let is_old = seen.iter().any(|one| one.name.contains("This is not current"));
        !is_old && seen.iter().any(|one| one.name.contains("2 wait"))
    });
}

#[test]
fn every_page_warns_of_unstaffed_queue() {
    let centre = WebFixture::shared();
    centre.enqueue_chat("parcel-question", "chats");
    let danylo = centre.onboard("danylo", &centre.gateway);
    danylo.wait_for_all(&[
        "Customers wait in Chats, and nobody is there for them. Can you take contacts?",
    ]);
    let floor = danylo.open_tab(&format!("http://{}/floor", centre.gateway.address));
    let wall = danylo.open_tab(&format!("http://{}/wall#queues=chats", centre.gateway.address));
    let is_marked =
        "document.querySelector('#queues [data-key=chats]')?.dataset.level === 'unserved'";
    for page in [&floor, &wall] {
        page.wait_for_script(is_marked);
        page.wait_for_all(&["nobody is there for them"]);
    }
    axe::assert_accessible(&wall);
    // The warning appears in every view.
    for view in ["report?time=today", "now"] {
        floor.navigate(&format!("http://{}/floor#{view}", centre.gateway.address));
        floor.wait_for_all(&["Chats: customers wait, and nobody is there for them."]);
    }
    // On a phone, all columns fit without scrolling.
    floor.resize(390, 844, 2);
    floor.wait_for_script(
        "(it => it.scrollWidth <= it.clientWidth)(document.querySelector('#now .wide'))",
    );
    floor.wait_for_all(&["Waiting", "Longest", "Free agents"]);
    centre.world.wait_for_status("an alarm", |status| {
        let mut alarms = status["alarms"].as_array().into_iter().flatten();
        alarms.any(|alarm| alarm["id"] == "queue-unserved:chats" && alarm["critical"] == true)
    });
    let alarms = centre.world.must_run(&["alarm", "list"]);
    assert!(alarms.contains("chats: 1 waiting, nobody on duty"), "{alarms}");

    danylo.click("button", "Take contacts");
    danylo.find("button", "Answer");
    for page in [&floor, &wall] {
        page.wait_for_script(&format!("!({is_marked})"));
    }
    handle_contact(&danylo, "Asks for the next parcel.");
    floor.navigate(&format!("http://{}/floor#contacts?queue=chats", centre.gateway.address));
    floor.wait_for_all(&["Solved · Asks for the next parcel."]);
}

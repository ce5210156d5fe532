//! Supervisor dashboard and wallboard tests.

use rustix::process::{Signal, kill_process};
use serde_json::json;

use super::acts::Acts;
use super::agent::handle;
use super::axe;
use super::centre::{Centre, serve};
use crate::world::address;

/// Script that advances the page's clock by a day and shortens later timeouts.
const A_DAY_LATER: &str = "(() => {
    const [now, wait] = [performance.now.bind(performance), setTimeout]
    performance.now = () => now() + 86_400_000
    window.setTimeout = (then, ms) => wait(then, ms / 50)
    return window.isOld = true
})()";

/// Script that mocks time series for the last half hour and makes the page fetch them immediately.
const HALF_AN_HOUR: &str = "(() => {
    const [now, send] = [performance.now.bind(performance), fetch]
    const at = ago => new Date(Date.now() - ago).toISOString()
    const parcels = [{at: at(1_800_000), level: 0.5}, {at: at(0), level: 0.9}]
    const curves = () => new Response(JSON.stringify({queues: {parcels}}))
    window.fetch = async (to, how) => (to.includes('/v1/curves') ? curves() : send(to, how))
    performance.now = () => now() + 60_000
    return true
})()";

/// Script that mocks agents in every state, some states with very few agents.
const ALL_KINDS: &str = "(() => {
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
const HAS_WHOLE_TITLES: &str = "(() => {
    const titles = [...document.querySelectorAll('#agents p')]
    const all = [document.getElementById('agents'), ...titles]
    return titles.length === 6 && all.every(one => one.scrollWidth <= one.clientWidth + 1)
})()";

#[test]
fn agent_sees_which_supervisor_changed_their_state() {
    let Some(centre) = Centre::shared() else { return };
    let taras = centre.begin("taras", &centre.gateway);
    let olena = centre.welcome("olena", &centre.gateway);
    let steer = |state: &str, reason: &str| {
        olena.click("button", "Taras");
        olena.click("radio", state);
        olena.fill("textbox", "Reason", reason);
        olena.click("button", "Do it");
    };
    centre.write("repair", "repairs", &json!({}));
    taras.find("button", "Not now");
    // Wait for the update: an action planned from stale state is rejected.
    olena.until_true(
        "document.querySelector('#agents > [data-key=ringing]')?.textContent.includes('Taras')",
    );
    steer("not ready", "training");
    taras.until(&["Afterwards: training · olena has set this."]);
    taras.press("Alt+N");
    taras.find("heading", "training");
    taras.until(&["olena has set this."]);

    steer("logged out", "the shift is over");
    taras.until(&["You were logged out", "olena has ended your session."]);
}

#[test]
fn supervisor_moves_agent_to_another_queue_and_back() {
    let Some(centre) = Centre::shared() else { return };
    let marko = centre.begin("marko", &centre.gateway);
    let lesia = centre.welcome("lesia", &centre.gateway);
    lesia.click("button", "Marko");
    lesia.click("button", "Other queues");
    lesia.choose("Warranty", "–");
    lesia.choose("Example letters", "1");
    lesia.until(&["Then serves: Example letters."]);
    lesia.fill("textbox", "Reason", "many letters");
    let acts = Acts::beginning_with(0);
    acts.look(&lesia);
    acts.have_been_seen(&lesia, "#move");
    lesia.click("button", "Do it");
    centre.write("letter", "letters", &json!({}));
    marko.find("button", "Answer");

    lesia.click("button", "Marko");
    lesia.click("button", "Other queues");
    lesia.until(&["Then serves: Example letters."]);
    lesia.choose("For how long", "for good");
    lesia.until(&["Then serves: Warranty."]);
    lesia.choose("For how long", "no longer: back to the usual queues");
    lesia.until(&["Then serves: Warranty."]);
    lesia.fill("textbox", "Reason", "few letters");
    // The action succeeds, but its response is lost.
    lesia.run(
        "window.send = fetch;
        window.fetch = async (to, how) => {
            const answer = await send(to, how)
            if (to.endsWith('/move-back')) throw new TypeError('no line')
            return answer
        }; true",
    );
    lesia.click("button", "Do it");
    lesia.until(&["Marko serves the usual queues again."]);
    lesia.until(&["Nothing would change."]);
    lesia.until_true("document.querySelector('#move [name=for_ms]').validity.valueMissing");
    let after = centre.agent("marko");
    assert_eq!(
        (&after["moved"], &after["usual_queues"]),
        (&json!(null), &json!({ "warranty": 1 }))
    );
    let trail = centre.world.must(&["audit", "list"]);
    assert!(trail.contains("many letters") && trail.contains("few letters"), "{trail}");
}

#[test]
fn queue_closes_for_waiting_contacts_and_reopens() {
    let Some(centre) = Centre::shared() else { return };
    centre.write("stand", "fairs", &json!({}));
    let bohdan = centre.welcome("bohdan", &centre.gateway);
    bohdan.click("button", "Example fairs");
    bohdan.click("radio", "closed, also for those who wait");
    bohdan.until(&["New contacts are TURNED AWAY.", "1 contact is TURNED AWAY."]);
    bohdan.fill("textbox", "Reason", "the fair is over");
    bohdan.fill("textbox", "Name of the queue", "Example");
    bohdan.until_true("document.querySelector('#closing [name=sure]').validity.customError");
    bohdan.fill("textbox", "Name of the queue", "Example fairs");
    let acts = Acts::beginning_with(1);
    acts.look(&bohdan);
    acts.have_been_seen(&bohdan, "#closing");
    bohdan.click("button", "Do it");
    bohdan.until(&["Example fairs: done"]);
    let closed = centre.get("queues/fairs");
    assert_eq!((&closed["open"], &closed["waiting"]), (&json!(false), &json!(0)), "{closed}");

    bohdan.click("button", "Example fairs (closed)");
    bohdan.click("radio", "as its opening hours say");
    bohdan.until_true(
        "document.querySelector('#closing .plan').textContent == 'Takes contacts again, as its opening hours say.'",
    );
    bohdan.fill("textbox", "Reason", "the next fair begins");
    bohdan.click("button", "Do it");
    bohdan.until_so("open again", |seen| {
        let is_closed = seen.iter().any(|one| one.name.contains("Example fairs (closed)"));
        !is_closed && seen.iter().any(|one| one.role == "button" && one.name == "Example fairs")
    });
    assert_eq!(centre.get("queues/fairs")["open"], true);
    let trail = centre.world.must(&["audit", "list"]);
    assert!(
        trail.contains("the fair is over") && trail.contains("the next fair begins"),
        "{trail}"
    );
}

#[test]
fn supervisor_action_during_outage_is_not_executed_later() {
    let Some(centre) = Centre::shared() else { return };
    let here = address();
    let kyiv = serve(&centre.world, "kyiv", &here, &here);
    let polina = centre.welcome("polina", &kyiv);
    polina.click("button", "Example ferries");
    polina.click("radio", "closed for new contacts");
    polina.until(&[
        "Chat: new contacts are TURNED AWAY.",
        "E-mail: new contacts wait in Example visits while",
    ]);
    polina.fill("textbox", "Reason", "a storm");
    kill_process(kyiv.id(), Signal::STOP).expect("the process is running");
    polina.click("button", "Do it");
    polina.until(&["This is not current"]);
    kill_process(kyiv.id(), Signal::CONT).expect("the process is running");
    // On a busy machine, the page may have timed out first.
    polina.until_so("what became of it", |seen| {
        let says = |words: &str| seen.iter().any(|one| one.name.contains(words));
        says("so it was not done") || says("It may have been done")
    });
    // The form has kept its input.
    polina.click("button", "Do it");
    polina.until(&["Example ferries: done"]);
    let trail = centre.world.must(&["audit", "list"]);
    assert_eq!(trail.matches("a storm").count(), 1, "{trail}");
}

#[test]
fn supervisor_moves_and_rejects_waiting_contacts() {
    let Some(centre) = Centre::shared() else { return };
    centre.write("tour-1", "tours", &json!({ "name": "Max Example" }));
    let ruslana = centre.welcome("ruslana", &centre.gateway);
    ruslana.find("heading", "Queues");
    ruslana.go(&format!("http://{}/floor#live?queue=tours&state=queued", centre.gateway.address));
    ruslana.click("button", "Max Example");
    ruslana.find("heading", "tour-1");
    ruslana.click("radio", "waits in another queue");
    ruslana.choose("New queue", "Example visits");
    ruslana.until(&["Waits in Example visits with its own arrival."]);
    ruslana.fill("textbox", "Reason", "the guide is ill");
    let acts = Acts::beginning_with(2);
    acts.look(&ruslana);
    acts.have_been_seen(&ruslana, "#waiting");
    ruslana.click("button", "Do it");
    ruslana.until(&["Max Example: done"]);
    assert_eq!(centre.get("contacts/tour-1")["queue"], "visits");

    centre.write("tour-2", "tours", &json!({}));
    ruslana.click("button", "tour-2");
    ruslana.click("radio", "is turned away");
    ruslana.until(&["The customer is TURNED AWAY"]);
    ruslana.fill("textbox", "Reason", "a test");
    ruslana.click("button", "Do it");
    ruslana.until(&["tour-2: done"]);
    assert_eq!(centre.get("contacts/tour-2")["state"], "closed");
    let trail = centre.world.must(&["audit", "list"]);
    assert!(trail.contains("the guide is ill") && trail.contains("a test"), "{trail}");
}

#[test]
fn a_supervisor_listens_to_a_conversation_and_says_why() {
    let Some(centre) = Centre::shared() else { return };
    let roman = centre.begin("roman", &centre.gateway);
    centre.write("review", "reviews", &json!({}));
    roman.find("link", "Customer’s card");
    Acts::beginning_with(1).look(&roman);
    roman.press("Enter");
    roman.until_so("the customer in the CRM", |_| !centre.crm.asked("review").is_empty());
    roman.until_said("state", "Writing");
    let yana = centre.welcome("yana", &centre.gateway);
    yana.find("heading", "Queues");
    // An e-mail cannot be monitored, and there are no phones here, so make the page treat it as a
    // call.
    yana.run(
        "window.send = fetch;
        window.fetch = async (to, how) => {
            const answer = await send(to, how)
            if (!to.endsWith('/v1/contacts/review')) return answer
            return new Response((await answer.text()).replace('\"email\"', '\"voice\"'))
        }; true",
    );
    let acts = Acts::beginning_with(0);
    yana.click("button", "Roman");
    yana.find("button", "Listen in");
    acts.look(&yana);
    yana.click("button", "Listen in");
    yana.fill("textbox", "Your phone", "7001");
    yana.until_true("document.querySelector('#listen [name=site]').validity.valueMissing");
    yana.choose("City of the phone", "Lviv");
    yana.click("radio", "the agent");
    yana.fill("textbox", "Reason", "coaching");
    acts.look(&yana);
    acts.have_been_seen(&yana, "#steer, #listen");
    yana.click("button", "Do it");
    yana.until(&["Roman: done"]);
    // The form remembers the phone.
    yana.click("button", "Roman");
    yana.click("button", "Listen in");
    yana.until_filled("7001");
    yana.until_true("document.querySelector('#listen [name=site]').value === 'lviv'");
    // Mock the error, since there is no PBX to report it.
    yana.run(
        "window.sent = fetch;
        window.fetch = async (to, how) => {
            if (!to.endsWith('/listen')) return sent(to, how)
            return new Response('{\"code\": \"phone-silent\"}', {status: 409})
        }; true",
    );
    yana.fill("textbox", "Reason", "again");
    yana.click("button", "Do it");
    yana.until(&["This phone does not ring: it is in a call, or cannot be reached."]);
    let trail = centre.world.must(&["audit", "list"]);
    assert!(trail.contains("coaching"), "{trail}");
}

#[test]
fn supervisor_compares_with_previous_week_and_lists_abandoned_contacts() {
    let Some(centre) = Centre::shared() else { return };
    centre.write("lost-parcel", "parcels", &json!({ "from": "+380441112233" }));
    centre.withdraw("lost-parcel");
    let ivanna = centre.welcome("ivanna", &centre.gateway);
    ivanna.click("link", "Today");
    ivanna.until_true("document.querySelector('#report h1').textContent !== ''");
    ivanna.click("checkbox", "Compare with the week before");
    ivanna.click("checkbox", "Who came again");
    ivanna.click("button", "Show");
    ivanna.until(&["In brackets: the same time 7 days before.", "(0)", "Came again"]);
    let acts = Acts::beginning_with(1);
    acts.look(&ivanna);
    ivanna.click("DisclosureTriangle", "More");
    acts.look(&ivanna);
    acts.have_been_seen(&ivanna, "header, #report");
    ivanna.click("DisclosureTriangle", "More");
    ivanna.choose("About", "agents");
    ivanna.until_true("document.querySelector('#period [name=repeat_days]').disabled");
    ivanna.click("button", "Show");
    ivanna.until(&["Let ring"]);
    // A month's title shows its first and last day.
    ivanna.click("link", "Last month");
    ivanna.find("heading", " – ");
    ivanna.click("link", "Yesterday");
    ivanna.until_so("one day", |seen| {
        !seen.iter().any(|one| one.role == "heading" && one.name.contains(" – "))
    });
    ivanna.click("link", "To call back");
    ivanna.until(&["+380 44 111 22 33"]);
    axe::check(&ivanna);

    // Each number links to the underlying contacts.
    ivanna.click("link", "Today");
    let gave_up = "document.querySelector('#report [href*=\"queue=parcels\"][href*=abandoned]')";
    ivanna.until_true(&format!("{gave_up} !== null"));
    ivanna.run(&format!("{gave_up}.click()"));
    ivanna.until(&["Gave up · Parcels", "+380 44 111 22 33"]);

    // "Today" uses the centre's time zone, not the browser's.
    ivanna.travel(&centre.far_away());
    ivanna.go(&format!("http://{}/floor", centre.gateway.address));
    ivanna.click("link", "Today");
    ivanna.until_true(&format!("{gave_up} !== null"));
}

#[test]
fn break_time_drills_down_to_individual_breaks() {
    let Some(centre) = Centre::shared() else { return };
    let hanna = centre.begin("hanna", &centre.gateway);
    hanna.press("Alt+P");
    hanna.click("button", "Lunch");
    hanna.find("heading", "Lunch");
    let stefania = centre.welcome("stefania", &centre.gateway);
    stefania.click("button", "Hanna");
    stefania.click("link", "States today");
    stefania.find("heading", "States · Hanna");
    stefania.until(&["not ready · Lunch", "not ready · has just begun"]);
    for first in ["Lunch", "has just begun"] {
        stefania.click("button", "Began");
        let row = "document.querySelector('#states tbody tr').textContent";
        stefania.until_true(&format!("{row}.includes('{first}')"));
    }
    axe::check(&stefania);

    // Reports link to the same view.
    stefania.go(&format!("http://{}/floor#contacts?counted_as=breaks", centre.gateway.address));
    stefania.click("link", "Hanna");
    stefania.find("heading", "Breaks · Hanna");
    stefania.until_so("her break alone", |seen| {
        let shows = |what: &str| seen.iter().any(|one| one.name.contains(what));
        shows("not ready · Lunch") && !shows("has just begun")
    });
}

#[test]
fn sign_out_clears_open_supervisor_views() {
    let Some(centre) = Centre::shared() else { return };
    let maria = centre.welcome("maria", &centre.gateway);
    maria.find("heading", "Queues");
    maria.fill("searchbox", "Name", "Nobody");
    maria.until(&["No agent found."]);
    // Logged-out agents can be assigned other queues for the next day.
    maria.fill("searchbox", "Name", "Zoya");
    maria.until(&["1 not at work"]);
    maria.click("button", "Zoya");
    maria.click("button", "Other queues");
    maria.find("heading", "Zoya: other queues");
    maria.click("button", "Close");
    let floor = format!("http://{}/floor", centre.gateway.address);
    let report = maria.open_beside(&format!("{floor}#report?time=today"));
    report.until_true("document.querySelector('#report h1').textContent !== ''");
    maria.run("document.getElementById('sign-out').click()");
    maria.find("heading", "Sign in");
    axe::check(&maria);
    // The next user switches to that tab.
    report.run("document.dispatchEvent(new Event('visibilitychange'))");
    report.find("heading", "Sign in");
    report.until_true("document.querySelector('#report h1').textContent === ''");

    // A forgotten password is reset by a new invitation.
    let pages = &centre.gateway.pages;
    let link = centre.world.must(&["identity", "invite", "maria", "--address", pages]);
    let invitation = centre.visit(link.trim());
    invitation.find("heading", "Welcome");
    axe::check(&invitation);
}

#[test]
fn dashboard_warns_of_stale_data_on_return() {
    let Some(centre) = Centre::shared() else { return };
    let halyna = centre.welcome("halyna", &centre.gateway);
    halyna.find("heading", "Queues");
    halyna.until_true("document.getElementById('time').textContent !== ''");
    // She cannot manage agents, so nothing in the long agent list is focusable.
    halyna.resize(1280, 720, 1);
    halyna.find("button", "Zoya");
    axe::check(&halyna);
    let is_warned = halyna.run(
        "Date.now = (now => () => now() + 600_000)(Date.now);
        document.dispatchEvent(new Event('visibilitychange'));
        !document.getElementById('warning').hidden",
    );
    assert_eq!(is_warned, true);
}

#[test]
fn wallboard_authenticates_by_key_and_reloads_daily() {
    let Some(centre) = Centre::shared() else { return };
    let key = centre.world.must(&["identity", "key", "add", "lobby", "--name", "lobby screen"]);
    let screen = centre.open(&format!("wall#key={}&queues=parcels", key.trim()));
    screen.find("heading", "Parcels");
    screen.until_true("location.hash === '#queues=parcels'");
    screen.reload();
    screen.find("heading", "Parcels");
    // Wallboards run unattended for weeks; the reload keeps state from accumulating.
    assert_eq!(screen.run(A_DAY_LATER), true);
    screen.until_true("window.isOld === undefined");
    screen.find("heading", "Parcels");
    // The key gives no access to other pages.
    screen.go(&format!("http://{}/floor", centre.gateway.address));
    screen.find("heading", "Sign in");
}

#[test]
fn admin_turns_screen_into_wallboard() {
    let Some(centre) = Centre::shared() else { return };
    let screen = centre.welcome("zinaida", &centre.gateway);
    screen.find("heading", "Queues");
    screen.click("DisclosureTriangle", "More");
    screen.click("button", "Make this screen a wallboard");
    let acts = Acts::beginning_with(0);
    acts.look(&screen);
    acts.have_been_seen(&screen, "#screen");
    screen.click("button", "Do it");
    screen.find("heading", "Contact centre");
    screen.reload();
    screen.until_true("document.querySelector('#queues article') !== null");
    // She is now signed out on that screen.
    screen.go(&format!("http://{}/floor", centre.gateway.address));
    screen.find("heading", "Sign in");
    let keys = centre.world.must(&["identity", "key", "list"]);
    assert!(keys.contains("wallboards") && keys.contains("screen at 127."), "{keys}");
}

#[test]
fn wallboard_shows_waiting_contacts_chart_and_staleness() {
    let Some(centre) = Centre::shared() else { return };
    let here = address();
    let gateway = serve(&centre.world, "kyiv", &here, &here);
    let board = centre.welcome("board", &gateway);
    board.find("heading", "Queues");
    // With many queues the wallboard rotates, so select this queue.
    board.go(&format!("http://{here}/wall#queues=parcels"));
    for contact in ["parcel-1", "parcel-2"] {
        centre.write(contact, "parcels", &json!({}));
    }
    board.find("heading", "Parcels");
    board.until(&["2 wait"]);
    assert_eq!(board.run(HALF_AN_HOUR), true);
    board.until_true("/^M.+L/.test(document.querySelector('path + path').getAttribute('d'))");
    assert_eq!(board.run(ALL_KINDS), true);
    for (width, height) in [(1280, 720), (1024, 768)] {
        board.resize(width, height, 1);
        board.until_true(HAS_WHOLE_TITLES);
    }

    drop(gateway);
    board.until(&["This is not current"]);
    let _gateway = serve(&centre.world, "kyiv", &here, &here);
    board.until_so("current again", |seen| {
        let is_old = seen.iter().any(|one| one.name.contains("This is not current"));
        !is_old && seen.iter().any(|one| one.name.contains("2 wait"))
    });
}

#[test]
fn every_page_warns_of_unstaffed_queue() {
    let Some(centre) = Centre::shared() else { return };
    centre.chat("parcel-question", "chats");
    let danylo = centre.welcome("danylo", &centre.gateway);
    danylo
        .until(&["Customers wait in Chats, and nobody is there for them. Can you take contacts?"]);
    let floor = danylo.open_beside(&format!("http://{}/floor", centre.gateway.address));
    let wall = danylo.open_beside(&format!("http://{}/wall#queues=chats", centre.gateway.address));
    let is_marked =
        "document.querySelector('#queues [data-key=chats]')?.dataset.level === 'unserved'";
    for page in [&floor, &wall] {
        page.until_true(is_marked);
        page.until(&["nobody is there for them"]);
    }
    axe::check(&wall);
    // The warning appears in every view.
    for view in ["report?time=today", "now"] {
        floor.go(&format!("http://{}/floor#{view}", centre.gateway.address));
        floor.until(&["Chats: customers wait, and nobody is there for them."]);
    }
    // On a phone, all columns fit without scrolling.
    floor.resize(390, 844, 2);
    floor.until_true(
        "(it => it.scrollWidth <= it.clientWidth)(document.querySelector('#now .wide'))",
    );
    floor.until(&["Waiting", "Longest", "Free agents"]);
    centre.world.until("an alarm", |status| {
        let mut alarms = status["alarms"].as_array().into_iter().flatten();
        alarms.any(|alarm| alarm["id"] == "queue-unserved:chats" && alarm["critical"] == true)
    });
    let alarms = centre.world.must(&["alarm", "list"]);
    assert!(alarms.contains("chats: 1 waiting, nobody on duty"), "{alarms}");

    danylo.click("button", "Take contacts");
    danylo.find("button", "Answer");
    for page in [&floor, &wall] {
        page.until_true(&format!("!({is_marked})"));
    }
    handle(&danylo, "Asks for the next parcel.");
    floor.go(&format!("http://{}/floor#contacts?queue=chats", centre.gateway.address));
    floor.until(&["Solved · Asks for the next parcel."]);
}

//! Web app failover when a site is lost, including while the agent's computer is asleep.

use std::cell::Cell;
use std::fs;
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use test_support::Turn;

use super::axe;
use super::browser::{Browser, Lid};
use super::centre::{Centre, serve};
use super::names::serve_by_name;
use super::page::{Page, Seen};
use crate::http::Gateway;
use crate::world::{PATIENCE, address};

/// Maximum time for a page to detect the loss of its gateway, as enforced by the JavaScript tests.
const NOTICED: Duration = Duration::from_secs(2);
/// Remainder of the 3 s recovery budget.
const REST: Duration = Duration::from_secs(1);
/// Remainder of the budget on a busy machine, as a multiple of the page's normal load time.
const REST_IN_LOADS: u32 = 3;
/// Time for which the service worker waits for the gateway before using its cache.
const KEPT_AFTER: Duration = Duration::from_millis(700);
/// Sleep duration. After a shorter sleep, the page would simply resume its stream.
const SLEEP: Duration = Duration::from_secs(6);
/// Script that advances the wall clock by ten minutes after a sleep. The page relies on wall time
/// to measure sleep.
const SLEEP_LONG: &str = "(() => {
    const [now, closed] = [Date.now, Date.now()]
    Date.now = () => now() + (now() - closed > 3_000 ? 600_000 : 0)
    return true
})()";

/// Returns whether the page is connected to `city` and the agent is in one of `states`.
fn is_in(city: &str, states: &[&str], seen: &[Seen]) -> bool {
    let is = |one: &Seen, name: &str| one.name.eq_ignore_ascii_case(name);
    let has = |name: &str| seen.iter().any(|one| one.role == "heading" && is(one, name));
    seen.iter().any(|one| is(one, city)) && states.iter().any(|state| has(state))
}

/// Like `is_in`, for a conversation in which the customer appears exactly once.
fn is_whole(city: &str, seen: &[Seen]) -> bool {
    let is_customer = |one: &&Seen| one.role == "heading" && one.name == "Max Example";
    is_in(city, &["Writing", "On hold"], seen) && seen.iter().filter(is_customer).count() == 1
}

/// Reloads the page and returns the time until `is_so` holds.
fn load(page: &Page<'_>, is_so: impl Fn(&[Seen]) -> bool) -> Duration {
    let begun = Instant::now();
    page.reload();
    page.until_so("as before", is_so);
    begun.elapsed()
}

/// Like `load`, for a page connected to Kyiv. On a busy machine the page may pick the other site if
/// that responds sooner.
fn load_in_kyiv(
    page: &Page<'_>,
    kyiv: &Gateway,
    is_so: impl Fn(&str, &[Seen]) -> bool,
) -> Duration {
    let prefer = format!("localStorage.setItem('quorumcall.gateway', '{}')", kyiv.pages);
    let begun = Instant::now();
    loop {
        page.run(&prefer);
        let is_there = Cell::new(false);
        let took = load(page, |seen| {
            is_there.set(is_so("Kyiv", seen));
            is_there.get() || is_so("Lviv", seen)
        });
        if is_there.get() {
            return took;
        }
        assert!(begun.elapsed() < PATIENCE, "the page never settled on Kyiv");
    }
}

/// Suspends the browser for what the page will measure as ten minutes.
fn close_lid(laptop: &Browser, page: &Page<'_>) -> Lid {
    assert_eq!(page.run(SLEEP_LONG), true);
    laptop.close_lid()
}

/// Asserts that the page recovered within 3 s, with an allowance for a busy machine.
fn check(took: Duration, load: Duration) {
    println!("everything is there again after {took:.1?}; the page loads in {load:.1?}");
    let longest = NOTICED + REST.max(REST_IN_LOADS * load);
    assert!(took < longest, "the page was degraded for {took:.1?}; the limit is {longest:.1?}");
}

/// Takes down Petro's site during a conversation. Returns his page, connected to Lviv with the
/// contact on hold.
fn go_on<'a>(centre: &'a Centre, kyiv: &Gateway, lose: impl FnOnce(&Gateway)) -> Page<'a> {
    let page = centre.begin("petro", kyiv);
    // From the second visit on, the service worker has the page cached.
    page.until_true("navigator.serviceWorker.controller !== null");
    page.reload();
    centre.write("offer", "sales", &json!({ "name": "Max Example" }));
    page.find("button", "Answer");
    page.press("Enter");
    page.find("heading", "Writing");
    page.fill("textbox", "Notes", "Wants two.");
    let before = load_in_kyiv(&page, kyiv, is_whole);

    let lost = Instant::now();
    lose(kyiv);
    // No site is reachable yet for this action.
    page.press("Alt+H");
    page.until_so("in Lviv, with the customer", |seen| is_whole("Lviv", seen));
    let took = lost.elapsed();
    // On a busy machine, failover may outlast the action timeout.
    if page.says("so it was not done") || page.says("It may have been done") {
        page.press("Alt+H");
    }
    page.find("heading", "On hold");

    // The original site is still down.
    let after = load(&page, |seen| is_whole("Lviv", seen));
    page.find("heading", "On hold");
    page.until_filled("Wants two.");
    check(took, before.max(after.saturating_sub(KEPT_AFTER)));
    page
}

#[test]
fn page_fails_over_to_gateway_with_another_hostname() {
    let Some(centre) = Centre::shared() else { return };
    let [kyiv, lviv] = serve_by_name(&centre.world);
    let page = go_on(&centre, &kyiv, |gateway| {
        kill_process(gateway.id(), Signal::KILL).expect("the process is running");
    });
    // The other site's own URL does not require a new sign-in either.
    let other = page.open_beside("about:blank");
    drop(page);
    other.go(&lviv.pages);
    other.find("heading", "On hold");
}

#[test]
fn page_fails_over_from_frozen_site_and_reports_outage() {
    let _turn = Turn::loaded();
    let Some(centre) = Centre::in_three_cities("pages-cities") else { return };
    let (city, node) = &centre.world.nodes[0];
    assert_eq!(city, "kyiv");
    let (here, there) = (address(), address());
    let kyiv = serve(&centre.world, "kyiv", &here, &there);
    let _lviv = serve(&centre.world, "lviv", &there, &here);
    let site = centre.world.data("site.toml");
    fs::write(&site, "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\nreturn_after = \"1s\"\n")
        .expect("writable");
    centre.world.must(&["apply", "-f", &site.display().to_string(), "--yes", "--reason", "test"]);
    let signal = |process: Pid, signal: Signal| {
        kill_process(process, signal).expect("the process is running")
    };
    let node = Pid::from_child(node);
    let petro = go_on(&centre, &kyiv, |gateway| {
        // Simulate a power cut: connections are not closed.
        signal(gateway.id(), Signal::STOP);
        signal(node, Signal::STOP);
    });
    // On a busy machine, the session may move to Dnipro.
    let hears = || {
        petro.until_true(
            "['Lviv', 'Dnipro', 'dnipro'].some(city => document.getElementById('outage').textContent
                === `Kyiv is down. You are connected through ${city}.`)",
        );
    };
    hears();
    signal(node, Signal::CONT);
    petro.until_said("outage", "");

    // An outage of his home site is reported even when the page does not fail over.
    signal(node, Signal::STOP);
    hears();
    petro.find("heading", "On hold");
}

#[test]
fn page_refreshes_after_sleep_and_ignores_stale_offer() {
    let Some(centre) = Centre::shared() else { return };
    let laptop = centre.new_browser("laptop");
    let (here, there) = (address(), address());
    let kyiv = serve(&centre.world, "kyiv", &here, &there);
    let _lviv = serve(&centre.world, "lviv", &there, &here);
    let oksana = centre.begin_at(&laptop, "oksana", &kyiv);
    let loads = load_in_kyiv(&oksana, &kyiv, |city, seen| is_in(city, &["Ready"], seen));
    // Record the page's requests.
    oksana.run(
        "window.done = []; window.send = fetch;
        window.fetch = (to, how) => (done.push(`${to} ${how?.body}`), send(to, how)); true",
    );

    let closed = Instant::now();
    let lid = close_lid(&laptop, &oksana);
    // Her page would auto-answer this contact.
    centre.write("refund", "refunds", &json!({ "name": "Max Example" }));
    centre.until_known("agents/oksana", |agent| agent["contacts"][0]["state"] == "offered");
    thread::sleep(SLEEP.saturating_sub(closed.elapsed()));
    drop(kyiv);
    centre.withdraw("refund");

    let opened = Instant::now();
    drop(lid);
    oksana.until_so("ready in Lviv", |seen| is_in("Lviv", &["Ready"], seen));
    check(opened.elapsed(), loads);
    let done = oksana.run("done.join()");
    assert!(!done.as_str().expect("a text").contains("accept"), "{done}");
}

#[test]
fn long_sleep_restores_conversation_or_reports_its_outcome() {
    let _turn = Turn::loaded();
    let Some(centre) = Centre::apart("pages-lid") else { return };
    let file = centre.world.data("settings.toml").display().to_string();
    let set = |settings: &str| {
        fs::write(&file, format!("[settings]\n{settings}")).expect("writable");
        centre.world.must(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    };
    set("unreachable_for = \"5s\"\n");
    let laptop = centre.new_browser("laptop");
    let (here, there) = (address(), address());
    let kyiv = serve(&centre.world, "kyiv", &here, &there);
    let lviv = serve(&centre.world, "lviv", &there, &here);
    let petro = centre.begin_at(&laptop, "petro", &kyiv);
    centre.write("offer", "sales", &json!({ "name": "Max Example" }));
    petro.find("button", "Answer");
    petro.press("Enter");
    petro.find("heading", "Writing");
    petro.fill("textbox", "Notes", "Wants two.");
    let loads = load_in_kyiv(&petro, &kyiv, is_whole);
    let (lid, closed) = (close_lid(&laptop, &petro), Instant::now());
    drop(kyiv);
    centre.until_known("agents/petro", |agent| agent["state"] == "offline");
    thread::sleep(SLEEP.saturating_sub(closed.elapsed()));
    let opened = Instant::now();
    drop(lid);
    petro.until_so("the conversation in Lviv", |seen| is_whole("Lviv", seen));
    check(opened.elapsed(), loads);
    petro.until_filled("Wants two.");

    // This time the contact is orphaned before he returns.
    set("unreachable_for = \"5s\"\norphan_after = \"1s\"\n");
    let has_nothing = |agent: &Value| agent["contacts"] == json!([]);
    let told = ["Max Example · e-mail", "It went back to the queue Sales"];
    let lid = laptop.close_lid();
    drop(lviv);
    centre.until_known("agents/petro", has_nothing);
    let _lviv = serve(&centre.world, "lviv", &there, &here);
    drop(lid);
    petro.until(&told);
    axe::check(&petro);
    petro.click("button", "Close");

    // He closes his browser while handling the next contact.
    centre.write("another", "sales", &json!({ "name": "Max Example" }));
    petro.press("Alt+R");
    petro.find("button", "Answer");
    petro.press("Enter");
    petro.find("heading", "Writing");
    let desk = petro.open_beside("about:blank");
    drop(petro);
    centre.until_known("agents/petro", has_nothing);
    let _kyiv = serve(&centre.world, "kyiv", &here, &there);
    desk.go(&format!("http://{here}"));
    desk.until(&told);
}

//! Web app failover when a site is lost, including while the agent's computer is asleep.
//!
//! Each test prints its recovery time, for `docs/design/measurements.md`. The JavaScript tests
//! check the page's timeouts on a virtual clock.

use std::cell::Cell;
use std::fs;
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::agent::answer;
use super::axe;
use super::chromium::{Browser, SuspendGuard};
use super::fixture::{WebFixture, start_gateway};
use super::hostnames::{start_named_gateways, wait_for_cookie_sync};
use super::page::{AxNode, Page};
use crate::http::Gateway;
use crate::world::{TEST_TIMEOUT, reserve_address};

/// How long the browser is suspended to simulate system sleep. After a shorter sleep, the page
/// would simply resume its event stream.
const SLEEP_DURATION: Duration = Duration::from_secs(6);
/// Script that advances the page's wall clock by ten minutes after a simulated system sleep. The
/// page relies on wall time to measure how long it slept.
const ADVANCE_AFTER_SLEEP: &str = "(() => {
    const [now, closed] = [Date.now, Date.now()]
    Date.now = () => now() + (now() - closed > 3_000 ? 600_000 : 0)
    return true
})()";

/// Returns whether the accessibility `tree` shows the page connected to `site` and the agent in one
/// of `states`.
fn is_connected_to(site: &str, states: &[&str], tree: &[AxNode]) -> bool {
    let is = |one: &AxNode, name: &str| one.name.eq_ignore_ascii_case(name);
    let has_heading = |name: &str| tree.iter().any(|one| one.role == "heading" && is(one, name));
    let connection = format!("connected to {site}").to_lowercase();
    tree.iter().any(|one| one.name.to_lowercase().starts_with(&connection))
        && states.iter().any(|state| has_heading(state))
}

/// Returns whether the accessibility `tree` shows the page connected to `site` and a conversation
/// in which the customer appears exactly once.
fn is_conversation_intact(site: &str, tree: &[AxNode]) -> bool {
    let is_customer = |one: &&AxNode| one.role == "heading" && one.name == "Max Example";
    is_connected_to(site, &["In progress", "On hold"], tree)
        && tree.iter().filter(is_customer).count() == 1
}

/// Reloads the page with the Kyiv gateway preferred, until the page is connected there and
/// `condition` holds. The page picks another site's gateway if that responds sooner.
fn reload_in_kyiv(page: &Page<'_>, kyiv: &Gateway, condition: impl Fn(&str, &[AxNode]) -> bool) {
    let prefer = format!("localStorage.setItem('quorumcall.gateway', '{}')", kyiv.web_app_url);
    let (start, is_connected) = (Instant::now(), Cell::new(false));
    while !is_connected.get() {
        assert!(start.elapsed() < TEST_TIMEOUT, "the page never settled on Kyiv");
        page.evaluate(&prefer);
        page.reload();
        page.wait_for_condition("as before", |seen| {
            is_connected.set(condition("Kyiv", seen));
            is_connected.get() || condition("Lviv", seen)
        });
    }
}

/// Suspends the browser for what the page will measure as ten minutes.
fn simulate_sleep(laptop: &Browser, page: &Page<'_>) -> SuspendGuard {
    assert_eq!(page.evaluate(ADVANCE_AFTER_SLEEP), true);
    laptop.suspend()
}

/// Calls `take_down` on the Kyiv gateway while an agent is in a conversation there. Returns the
/// agent's page, reconnected to Lviv with the contact on hold.
fn fail_over<'a>(
    centre: &'a WebFixture,
    kyiv: &Gateway,
    take_down: impl FnOnce(&Gateway),
) -> Page<'a> {
    let page = centre.start_agent("petro", kyiv);
    // From the second visit on, the service worker has the page cached.
    page.wait_for_script("navigator.serviceWorker.controller !== null");
    page.reload();
    centre.enqueue_email("offer", "sales", &json!({ "name": "Max Example" }));
    answer(&page);
    page.find("heading", "In progress");
    page.fill("textbox", "Notes", "Wants two.");
    reload_in_kyiv(&page, kyiv, is_conversation_intact);

    let lost = Instant::now();
    take_down(kyiv);
    // No site is reachable yet for this action.
    page.press_shortcut("Alt+H");
    page.wait_for_condition("in Lviv, with the customer", |seen| {
        is_conversation_intact("Lviv", seen)
    });
    println!("the page recovered {:.1?} after losing its gateway", lost.elapsed());
    // On a busy machine, failover may outlast the action timeout.
    if page.shows("The action was not performed") || page.shows("The action may have succeeded") {
        page.press_shortcut("Alt+H");
    }
    page.find("heading", "On hold");

    // The original site is still down.
    page.reload();
    page.wait_for_condition("as before", |seen| is_conversation_intact("Lviv", seen));
    page.find("heading", "On hold");
    page.wait_for_value("Wants two.");
    page
}

#[test]
fn page_fails_over_to_gateway_with_another_hostname() {
    let centre = WebFixture::shared();
    let [kyiv, lviv] = start_named_gateways(&centre.world);
    let page = fail_over(&centre, &kyiv, |gateway| {
        kill_process(gateway.pid(), Signal::KILL).expect("the process is running");
    });
    // The other site's own URL does not require a new sign-in either.
    let other = page.open_tab("about:blank");
    drop(page);
    other.navigate(&lviv.web_app_url);
    other.find("heading", "On hold");
}

#[test]
fn site_that_missed_a_change_of_user_gets_the_new_session() {
    let centre = WebFixture::isolated("pages-users");
    let [kyiv, lviv] = start_named_gateways(&centre.world);
    drop(centre.onboard("board", &kyiv));
    let page = centre.onboard("zinaida", &kyiv);
    wait_for_cookie_sync(&page);
    let block = |urls: &[String]| page.call("Network.setBlockedURLs", json!({ "urls": urls }));
    page.call("Network.enable", json!({}));
    page.call("Network.setBypassServiceWorker", json!({ "bypass": true }));
    block(&[format!("{}/*", lviv.web_app_url)]);
    page.open_account_menu();
    page.click("menuitem", "Sign out");
    page.find("heading", "Sign in");
    centre.sign_in(&page, "board");
    page.find("heading", "Queues");
    page.wait_for_script("!localStorage['quorumcall.usable'].includes('lviv')");

    block(&[]);
    wait_for_cookie_sync(&page);
    drop(kyiv);
    page.navigate(&format!("{}/floor", lviv.web_app_url));
    page.find("heading", "Queues");
    assert_eq!(page.evaluate("fetch('/seat/me').then(it => it.json())")["person"], "board");
}

#[test]
fn page_fails_over_from_frozen_site_and_reports_outage() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::with_three_sites("pages-cities");
    let (site_name, node) = &centre.world.nodes[0];
    assert_eq!(site_name, "kyiv");
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let _lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let site = centre.world.data_path("site.toml");
    fs::write(&site, "[[site]]\nid = \"kyiv\"\nname = \"Kyiv\"\nreturn_after = \"1s\"\n")
        .expect("writable");
    centre.world.must_run(&[
        "apply",
        "-f",
        &site.display().to_string(),
        "--yes",
        "--reason",
        "test",
    ]);
    let signal = |process: Pid, signal: Signal| {
        kill_process(process, signal).expect("the process is running")
    };
    let node = Pid::from_child(node);
    let petro = fail_over(&centre, &kyiv, |gateway| {
        // Simulate a power cut: connections are not closed.
        signal(gateway.pid(), Signal::STOP);
        signal(node, Signal::STOP);
    });
    // On a busy machine, the session may move to Dnipro.
    let is_receiving = || {
        petro.wait_for_script(
            "['Lviv', 'Dnipro', 'dnipro'].some(site => document.querySelector('.notices').textContent
                .includes(`Kyiv is down. You are connected through ${site}.`))",
        );
    };
    is_receiving();
    signal(node, Signal::CONT);
    petro.wait_for_script("document.querySelector('.notices').textContent === ''");

    // An outage of his home site is reported even when the page does not fail over.
    signal(node, Signal::STOP);
    is_receiving();
    petro.find("heading", "On hold");

    // The page returns to its site, and leaves it for maintenance, with its contact and notes.
    signal(node, Signal::CONT);
    signal(kyiv.pid(), Signal::CONT);
    let wait_for_site = |site| {
        petro.wait_for_condition(site, |seen| is_conversation_intact(site, seen));
        petro.wait_for_value("Wants two.");
    };
    wait_for_site("Kyiv");
    centre.world.must_run(&["site", "drain", "kyiv", "--wait", "--yes", "--reason", "test"]);
    wait_for_site("Lviv");
    centre.world.must_run(&["site", "return", "kyiv", "--yes", "--reason", "test"]);
    wait_for_site("Kyiv");
}

#[test]
fn page_refreshes_after_sleep_and_ignores_stale_offer() {
    let centre = WebFixture::shared();
    let laptop = centre.new_browser("laptop");
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let _lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let oksana = centre.start_agent_in(&laptop, "oksana", &kyiv);
    reload_in_kyiv(&oksana, &kyiv, |site, seen| is_connected_to(site, &["Available"], seen));
    // Record the page's requests.
    oksana.evaluate(
        "window.done = []; window.send = fetch;
        window.fetch = (to, how) => (done.push(`${to} ${how?.body}`), send(to, how)); true",
    );

    let closed = Instant::now();
    let lid = simulate_sleep(&laptop, &oksana);
    // Her page would auto-answer this contact.
    centre.enqueue_email("refund", "refunds", &json!({ "name": "Max Example" }));
    centre.wait_for_resource("agents/oksana", |agent| agent["contacts"][0]["state"] == "offered");
    thread::sleep(SLEEP_DURATION.saturating_sub(closed.elapsed()));
    drop(kyiv);
    centre.withdraw("refund");

    let opened = Instant::now();
    drop(lid);
    oksana
        .wait_for_condition("ready in Lviv", |seen| is_connected_to("Lviv", &["Available"], seen));
    println!("the page recovered {:.1?} after the system woke up", opened.elapsed());
    let done = oksana.evaluate("done.join()");
    assert!(!done.as_str().expect("a text").contains("accept"), "{done}");
}

#[test]
fn long_sleep_restores_conversation_or_reports_its_outcome() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("pages-lid");
    let file = centre.world.data_path("settings.toml").display().to_string();
    let set = |settings: &str| {
        fs::write(&file, format!("[settings]\n{settings}")).expect("writable");
        centre.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    };
    set("unreachable_for = \"5s\"\n");
    let laptop = centre.new_browser("laptop");
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let petro = centre.start_agent_in(&laptop, "petro", &kyiv);
    centre.enqueue_email("offer", "sales", &json!({ "name": "Max Example" }));
    answer(&petro);
    petro.find("heading", "In progress");
    petro.fill("textbox", "Notes", "Wants two.");
    reload_in_kyiv(&petro, &kyiv, is_conversation_intact);
    let (lid, closed) = (simulate_sleep(&laptop, &petro), Instant::now());
    drop(kyiv);
    centre.wait_for_resource("agents/petro", |agent| agent["state"] == "offline");
    thread::sleep(SLEEP_DURATION.saturating_sub(closed.elapsed()));
    let opened = Instant::now();
    drop(lid);
    petro.wait_for_condition("the conversation in Lviv", |seen| {
        is_conversation_intact("Lviv", seen)
    });
    println!("the page recovered {:.1?} after the system woke up", opened.elapsed());
    petro.wait_for_value("Wants two.");

    // This time the contact is orphaned before he returns.
    set("unreachable_for = \"5s\"\norphan_after = \"1s\"\n");
    let has_nothing = |agent: &Value| agent["contacts"] == json!([]);
    let expected = ["Max Example · E-mail", "The contact returned to the queue Sales"];
    let lid = laptop.suspend();
    drop(lviv);
    centre.wait_for_resource("agents/petro", has_nothing);
    let _lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    drop(lid);
    petro.wait_for_all(&expected);
    axe::assert_accessible(&petro);
    petro.click("button", "Dismiss");

    // He closes his browser while handling the next contact.
    centre.enqueue_email("another", "sales", &json!({ "name": "Max Example" }));
    petro.press("Alt+R");
    answer(&petro);
    petro.find("heading", "In progress");
    let desk = petro.open_tab("about:blank");
    drop(petro);
    centre.wait_for_resource("agents/petro", has_nothing);
    let _kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    desk.navigate(&format!("http://{kyiv_address}"));
    desk.wait_for_all(&expected);
}

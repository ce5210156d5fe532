//! The dashboard's recommendations, planning and incidents, and its speed with a large roster.

use std::time::Instant;

use rustix::process::{Signal, kill_process};
use serde_json::json;
use test_support::ClusterPermit;

use super::axe;
use super::dashboards::{configure, submit, visit};
use super::fixture::{WebFixture, start_gateway};
use super::page::Page;
use crate::world::{TEST_TIMEOUT, reserve_address};

/// Script that captures the page's next file download as text.
const CAPTURE_DOWNLOAD: &str = "(() => {
    const create = URL.createObjectURL
    URL.createObjectURL = file => (file.text().then(text => (window.saved = text)), create.call(URL, file))
    return true
})()";
/// Script that waits for ten updates of the dashboard's clock.
const TEN_UPDATES: &str = "new Promise(done => {
    let updates = 0
    new MutationObserver(() => ++updates === 10 && done(true))
        .observe(document.querySelector('.live-status'), {subtree: true, characterData: true, childList: true})
})";

/// Submits the open dialog until it closes, as a user would after an outage's error.
fn submit_until_done(page: &Page<'_>) {
    let start = Instant::now();
    while page.evaluate("document.querySelector('dialog:modal') !== null") == true {
        assert!(start.elapsed() < TEST_TIMEOUT, "the dialog never closed");
        submit(page);
        page.wait_for_actions();
    }
}

#[test]
fn supervisor_applies_recommendation_while_a_site_is_killed() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::with_three_sites("dashboard-site-loss");
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let _agents = ["anna", "ihor"].map(|agent| centre.start_agent(agent, &lviv));
    let olena = centre.onboard("olena", &kyiv);
    for chat in ["question-1", "question-2"] {
        centre.enqueue_chat(chat, "chats");
    }
    olena.wait_for_all(&["2 in queue, no agents available", "Recommended: Move"]);
    axe::assert_accessible(&olena);
    olena.click("button", "Acknowledge");
    olena.wait_for_all(&["Acknowledged by"]);

    olena.click("button", "Review move");
    olena.wait_for_all(&["Prediction:"]);
    olena.fill("textbox", "Reason", "chat backlog");
    axe::assert_accessible(&olena);
    let chosen =
        olena.evaluate("new FormData(document.querySelector('dialog form')).getAll('agent')");
    let chosen = chosen.as_array().expect("a list");
    assert!(!chosen.is_empty());

    // The site has the leader and the page's gateway.
    kill_process(kyiv.pid(), Signal::KILL).expect("the process is running");
    centre.world.signal("kyiv", Signal::KILL);
    submit_until_done(&olena);
    for agent in chosen {
        let path = format!("agents/{}", agent.as_str().expect("an id"));
        centre.wait_for_resource(&path, |agent| agent["moved"]["queues"]["chats"].is_number());
    }
    olena.wait_for_script(
        "document.querySelector('[data-site=kyiv] .badge').textContent === 'Down'",
    );
    olena.wait_for_all(&["is down", "Quorum: 2 of 3 nodes"]);
    axe::assert_accessible(&olena);
    olena.click("button", "Details");
    olena.fill("textbox", "Handover note", "the carrier is on it");
    axe::assert_accessible(&olena);
    submit_until_done(&olena);
    olena.wait_for_all(&["the carrier is on it"]);

    olena.click("link", "Open incidents");
    olena.find("link", "Kyiv down");
    axe::assert_accessible(&olena);
    olena.click("link", "Kyiv down");
    olena.click("button", "Add note");
    olena.fill("textbox", "Note", "Power cut, see <b>ticket</b> 7");
    submit_until_done(&olena);
    olena.wait_for_all(&["Kyiv was declared lost", "Power cut, see <b>ticket</b> 7"]);
    axe::assert_accessible(&olena);
    assert_eq!(olena.evaluate(CAPTURE_DOWNLOAD), true);
    olena.click("button", "Download post-mortem");
    olena.wait_for_script("/Kyiv down[^]*declared lost[^]*Power cut/.test(saved)");
}

#[test]
fn planner_reads_staffing_plan_and_simulates_growth() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dashboard-planning");
    let _anna = centre.start_agent("anna", &centre.gateway);
    for number in 0..3 {
        centre.enqueue_email(&format!("invoice-{number}"), "billing", &json!({}));
    }
    let olena = centre.onboard("olena", &centre.gateway);
    visit(&olena, "/floor/workforce");
    olena.wait_for_all(&["Demand and capacity"]);
    axe::assert_accessible(&olena);

    olena.click("link", "Staffing plan");
    olena.find("image", "Required and expected agents by half-hour");
    axe::assert_accessible(&olena);
    olena.fill("spinbutton", "Shrinkage", "25");
    olena.press("Tab");
    olena.wait_for_all(&["With 25% shrinkage"]);

    olena.click("link", "What-if");
    olena.click("button", "Change volume");
    olena.fill("spinbutton", "Change, %", "5000");
    submit(&olena);
    olena.wait_for_script("document.querySelector('[name=percent]').ariaInvalid === 'true'");
    axe::assert_accessible(&olena);
    olena.fill("spinbutton", "Change, %", "100");
    submit(&olena);
    olena.wait_for_all(&["+100%"]);
    olena.click("button", "Simulate");
    olena.wait_for_all(&["By queue", "without the changes"]);
    axe::assert_accessible(&olena);
}

/// Returns the share of time for which the page's main thread is busy during ten updates. It is
/// measured in CPU time, so other processes do not count.
fn main_thread_load(page: &Page<'_>) -> f64 {
    let busy_seconds = || {
        let metrics = page.call("Performance.getMetrics", json!({}));
        let mut metrics = metrics["metrics"].as_array().expect("a list").iter();
        let tasks = metrics.find(|metric| metric["name"] == "TaskDuration").expect("a metric");
        tasks["value"].as_f64().expect("seconds")
    };
    let (start, before) = (Instant::now(), busy_seconds());
    assert_eq!(page.evaluate(TEN_UPDATES), true);
    (busy_seconds() - before) / start.elapsed().as_secs_f64()
}

#[test]
#[ignore = "benchmark"]
fn dashboard_stays_responsive_with_2500_agents() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dashboard-roster");
    let olena = centre.onboard("olena", &centre.gateway);
    olena.click("link", "All agents");
    olena.wait_for_script("document.querySelector('[data-agent]') !== null");
    olena.call("Performance.enable", json!({ "timeDomain": "threadTicks" }));
    let small = main_thread_load(&olena);

    let agent = |number: u32| {
        format!(
            "[[agent]]\nid = \"a{number}\"\nname = \"Agent {number}\"\nhome_site = \"kyiv\"\n\
             queues = {{ billing = 1 }}\nteams = [\"team-{}\"]\n",
            number % 100
        )
    };
    configure(&centre, &(0..2_500).map(agent).collect::<String>());
    olena
        .wait_for_script("/ of 2,5\\d\\d /.test(document.querySelector('.team-tile').textContent)");
    let large = main_thread_load(&olena);
    let search_ms = olena.evaluate(
        "(() => {
            const [input, start] = [document.querySelector('main [type=search]'), performance.now()]
            input.value = 'agent 249'
            input.dispatchEvent(new Event('input', {bubbles: true}))
            return Math.round(performance.now() - start)
        })()",
    );
    olena.wait_for_script("document.querySelector('[data-agent=a2499]') !== null");
    println!(
        "main thread busy: {:.1} % with the test roster, {:.1} % with 2,500 more agents; a search \
         takes {search_ms} ms",
        small * 100.0,
        large * 100.0
    );
    assert!(large < 0.2, "the main thread is mostly idle");
}

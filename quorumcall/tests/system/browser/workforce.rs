//! The dashboard's recommendations, planning and incidents, and its speed with a large roster.

use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Signal, kill_process};
use serde_json::json;
use test_support::{ClusterPermit, quorumcall_binary};

use super::dashboards::{CAPTURE_DOWNLOAD, configure, submit, visit};
use super::fixture::{WebFixture, start_gateway};
use super::page::Page;
use super::{axe, layout};
use crate::world::{TEST_TIMEOUT, World, reserve_address};

/// Script that fails the overview's requests for recommendations, as a busy node does.
const FAIL_RECOMMENDATIONS: &str = "if (location.pathname === '/floor') window.fetch = (send => async (to, how) =>
    to.includes('/v1/rebalancing') ? Response.json({code: 'timeout'}, {status: 504}) : send(to, how))(fetch)";
/// A spare agent with a high chat capacity.
const RESERVE_AGENT: &str = r#"
[[agent]]
id = "reserve"
name = "Reserve"
home_site = "lviv"
capacity = { chat = 20 }
"#;
/// Script that waits for ten updates of the dashboard's clock.
const TEN_UPDATES: &str = "new Promise(done => {
    let updates = 0
    new MutationObserver(() => ++updates === 10 && done(true))
        .observe(document.querySelector('.live-status'), {subtree: true, characterData: true, childList: true})
})";
/// Script that searches for the load generator's agents, and waits until the result is painted.
const SEARCH_AGENTS: &str = "new Promise(done => {
    const input = document.querySelector('main [type=search]')
    input.value = 'bench'
    input.dispatchEvent(new Event('input', {bubbles: true}))
    requestAnimationFrame(() => setTimeout(done, 0, document.body.textContent.includes('2,500 agents')))
})";
/// The Core Web Vitals limit for a good Interaction to Next Paint.
const RESPONSE_TIME_MAX: Duration = Duration::from_millis(200);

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
    configure(&centre, RESERVE_AGENT);
    let (kyiv_address, lviv_address) = (reserve_address(), reserve_address());
    let kyiv = start_gateway(&centre.world, "kyiv", &kyiv_address, &lviv_address);
    let lviv = start_gateway(&centre.world, "lviv", &lviv_address, &kyiv_address);
    let reserve = centre.onboard("reserve", &lviv);
    reserve.find("heading", "Not ready");
    reserve.press("Alt+R");
    reserve.find("heading", "Cannot get contacts");
    reserve.wait_for_all(&["You are not in any queue"]);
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
    layout::assert_usable(&olena);
    olena.screenshot("recommendation");

    // The site has the leader and the page's gateway.
    kill_process(kyiv.pid(), Signal::KILL).expect("the process is running");
    centre.world.signal("kyiv", Signal::KILL);
    submit_until_done(&olena);
    centre
        .wait_for_resource("agents/reserve", |agent| agent["moved"]["queues"]["chats"].is_number());
    centre
        .wait_for_resource("sites", |sites| sites["alarms"].to_string().contains("site-lost:kyiv"));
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
fn planner_overflows_queue_reads_staffing_plan_and_simulates_growth() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dashboard-planning");
    let _anna = centre.start_agent("anna", &centre.gateway);
    centre.enqueue_chat("question", "chats");
    let olena = centre.onboard("olena", &centre.gateway);
    olena.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": FAIL_RECOMMENDATIONS }));
    visit(&olena, "/floor");
    olena.wait_for_all(&["No recommendation is available"]);
    axe::assert_accessible(&olena);
    visit(&olena, "/floor/workforce?queue=chats");
    olena.wait_for_all(&["Demand and capacity", "Harms another queue"]);
    layout::assert_usable(&olena);
    olena.screenshot("rebalancing");
    olena.click("button", "Overflow Chats to the agents of Billing");
    olena.wait_for_all(&["Prediction:"]);
    olena.fill("textbox", "Reason", "chat backlog");
    axe::assert_accessible(&olena);
    submit(&olena);
    olena.wait_for_script("document.querySelector('dialog:modal') === null");
    centre.wait_for_resource("contacts/question", |contact| contact["agent"] == "anna");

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
    // A whole day is slow to simulate in a debug build.
    olena.evaluate("document.querySelector('[name=to]').value = '00:30'");
    olena.click("button", "Simulate");
    olena.wait_for_all(&["By queue", "without the changes"]);
    axe::assert_accessible(&olena);

    for _ in 0..5 {
        olena.click("button", "Change volume");
        olena.fill("spinbutton", "Change, %", "900");
        submit(&olena);
        olena.wait_for_script("document.querySelector('dialog:modal') === null");
    }
    olena.click("button", "Simulate");
    olena.wait_for_all(&["Too many contacts to simulate"]);
    axe::assert_accessible(&olena);
}

/// Returns the CPU time that the page's main thread uses until `script` resolves to true.
fn main_thread_time(page: &Page<'_>, script: &str) -> Duration {
    let busy_seconds = || {
        let metrics = page.call("Performance.getMetrics", json!({}));
        let mut metrics = metrics["metrics"].as_array().expect("a list").iter();
        let tasks = metrics.find(|metric| metric["name"] == "TaskDuration").expect("a metric");
        tasks["value"].as_f64().expect("seconds")
    };
    let before = busy_seconds();
    assert_eq!(page.evaluate(script), true);
    Duration::from_secs_f64(busy_seconds() - before)
}

/// A load generator whose agents sign in and handle contacts until it is dropped.
struct WorkingAgents(Child);

impl WorkingAgents {
    fn start(world: &World, count: u32) -> Self {
        // The load generator expects these identities next to the operator's.
        for principal in ["bench-desk", "bench-edge"] {
            let file = world.identity.with_file_name(format!("{principal}.identity"));
            world.must_run(&["identity", "issue", principal, "--out", &file.display().to_string()]);
        }
        let mut bench = Command::new(quorumcall_binary());
        bench.args(["bench", "--path", "sessions", "--in-flight", "1", "--duration", "10m"]);
        bench.args(["--agents", &count.to_string()]).arg("--identity").arg(&world.identity);
        Self(bench.stdin(Stdio::null()).spawn().expect("the process starts"))
    }
}

impl Drop for WorkingAgents {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[test]
#[ignore = "benchmark"]
fn dashboard_stays_responsive_with_2500_agents() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("dashboard-roster");
    let olena = centre.onboard("olena", &centre.gateway);
    olena.resize(1440, 900, 1);
    let _agents = WorkingAgents::start(&centre.world, 2_500);
    olena.wait_for_script("document.body.textContent.includes('2,500 signed in')");
    olena.call("Performance.enable", json!({ "timeDomain": "threadTicks" }));
    let measure_updates = |view: &str| {
        let start = Instant::now();
        let per_update = main_thread_time(&olena, TEN_UPDATES) / 10;
        println!("{view}: {per_update:.0?} per update, every {:.1?}", start.elapsed() / 10);
        per_update
    };
    let overview = measure_updates("overview");

    olena.evaluate("document.querySelector('.nav [href=\"/floor/agents\"]').click()");
    olena.wait_for_script("document.querySelector('[data-agent]') !== null");
    let list = measure_updates("agent list");
    let search = main_thread_time(&olena, SEARCH_AGENTS);
    println!("search that matches 2,500 agents: {search:.0?}");
    test_support::print_cost("two dashboard updates and a search, total", overview + list + search);
    assert!(overview.max(list).max(search) < RESPONSE_TIME_MAX);
}

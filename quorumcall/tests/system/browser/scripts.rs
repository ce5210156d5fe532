//! Agent scripts in a browser: the editor, the workspace, and the answers in records and webhooks.

use std::fs;

use serde_json::json;
use test_support::ClusterPermit;

use crate::browser::agent::answer;
use crate::browser::axe::assert_accessible;
use crate::browser::fixture::{WebFixture, start_gateway};
use crate::browser::page::Page;
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, reserve_address};

const MANUAL: &str = include_str!("../../../../docs/supervisors/scripts.md");
const BILLING: &str = r#"
[[queue]]
id = "billing"
name = "Billing"
channels = ["email"]
offer_timeout = "10m"
wrap_up = "10m"
"#;
const CUSTOMER: &str = "max@example.com";

fn apply_example(centre: &WebFixture) {
    let script = MANUAL.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next());
    let file = centre.world.data_path("script.toml");
    fs::write(&file, format!("{BILLING}{}", script.expect("an example"))).expect("writable");
    centre.world.must_run(&["apply", "-f", file.to_str().expect("UTF-8"), "--yes"]);
}

/// Waits until the script shows `text`, and the cluster has all answers.
fn wait_until_saved(page: &Page<'_>, text: &str) {
    page.wait_for_all(&[text]);
    page.wait_for_all(&["Answers saved"]);
}

/// Adds a last step to the example in the editor.
fn add_step(centre: &WebFixture) {
    centre.world.must_run(&["config", "owner", "web", "script", "--yes"]);
    let page = centre.onboard("olena", &centre.gateway);
    page.resize(1440, 900, 1);
    page.click("link", "Admin");
    page.click("link", "Scripts");
    page.click("link", "Late payment");
    page.click("button", "Add step");
    page.fill("textbox", "Step ID", "mobile");
    page.fill("textbox", "Text to say", "Where can we reach you?");
    page.select_option("Answer", "Phone number");
    page.click("button", "On which day");
    page.select_option("Then", "Go to mobile");
    page.click("button", "Review changes");
    page.wait_for_all(&["the step is a dead end"]);
    page.find("heading", "Step mobile");
    assert_accessible(&page);
    page.select_option("Then", "End: Solved");

    page.click("button", "Yes");
    page.fill("textbox", "How much can you pay?", "7");
    page.press("Enter");
    page.wait_for_all(&["On which day will you pay 7?"]);
    page.screenshot("script-editor");
    page.click("button", "Review changes");
    page.fill("textbox", "Reason", "Ask for a number");
    page.click("button", "Apply");
    page.find("heading", "Script settings");
}

/// Ends the wrap-up of the selected contact as its timer would: without the workspace's knowledge.
const END_WRAP_UP: &str = "(async () => {
    const {name} = performance.getEntriesByType('resource').find(it => it.name.endsWith('/seat.js'))
    const [token, contact] = sessionStorage.getItem('quorumcall.selection').split(' ')
    await (await import(name)).act({do: 'complete', contact, token: Number(token)})
})()";

/// Finishes a script after its contact has closed.
fn answer_after_wrap_up(centre: &WebFixture, agent: &Page<'_>) {
    centre.enqueue_email(
        "overdue",
        "billing",
        &json!({ "name": "Eva", "from": "eva@example.com" }),
    );
    answer(agent);
    agent.click("button", "Yes");
    wait_until_saved(agent, "How much can you pay?");
    agent.press_shortcut("Alt+E");
    agent.find("heading", "Wrap-up");
    agent.evaluate(END_WRAP_UP);
    agent.wait_for_all(&["Wrap-up has ended"]);
    agent.fill("textbox", "How much can you pay?", "35");
    agent.press("Enter");
    wait_until_saved(agent, "On which day will you pay 35?");
    assert_accessible(agent);
    agent.screenshot("script-after-wrap-up");
    centre.wait_for_resource("contacts/overdue", |it| it["script"]["answers"]["amount"] == "35");
    agent.evaluate("document.querySelector('.script-card .banner button').click()");
}

#[test]
fn answers_survive_reload_transfer_and_site_loss() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut centre = WebFixture::isolated("scripts");
    apply_example(&centre);
    add_step(&centre);
    centre.world.grow_to_three();
    let address = reserve_address();
    let lviv = start_gateway(&centre.world, "lviv", &address, &address);

    let (receiver, deliveries) = start_receiver();
    let add_webhook = format!(
        "webhook add crm --url http://{receiver}/ --allow-address 127.0.0.1 --event contact.closed --yes"
    );
    centre.world.must_run(&add_webhook.split(' ').collect::<Vec<_>>());

    let anna = centre.start_agent("anna", &lviv);
    answer_after_wrap_up(&centre, &anna);
    let customer = json!({ "name": "<b>Max</b>", "from": CUSTOMER, "balance": "120,50" });
    centre.enqueue_email("debt", "billing", &customer);
    answer(&anna);
    anna.wait_for_all(&["<b>Max</b>, can you pay this week?"]);
    anna.find("link", "Payment plans");
    anna.click("button", "No");
    wait_until_saved(&anna, "Script finished");
    anna.click("button", "can you pay this week?");
    anna.click("button", "Yes");
    anna.wait_for_value("120,50");
    anna.click("button", "Next");
    wait_until_saved(&anna, "On which day will you pay 120.50?");
    anna.reload();
    anna.wait_for_all(&["On which day will you pay 120.50?"]);
    assert_accessible(&anna);
    anna.screenshot("script-workspace");
    let subject = crate::world::json(&centre.world.must_run(&[
        "customer",
        "export",
        CUSTOMER,
        "--linearizable",
    ]));
    assert_eq!(subject["live"][0]["script"]["answers"]["pays"], "yes", "{subject}");
    anna.press_shortcut("Alt+T");
    anna.fill("searchbox", "Queue, colleague or number", "compl");
    anna.click("button", "Complaints");
    anna.find("heading", "Wrap-up");
    drop((anna, lviv));

    centre.world.kill("lviv");
    let ihor = centre.onboard("ihor", &centre.gateway);
    ihor.find("heading", "Not ready");
    ihor.click("button", "Go available");
    answer(&ihor);
    ihor.wait_for_all(&["On which day will you pay 120.50?"]);
    ihor.evaluate("document.querySelector('[type=date]').value = '2027-02-05'");
    ihor.click("button", "Next");
    ihor.fill("textbox", "Where can we reach you?", "at home");
    ihor.press("Enter");
    ihor.wait_for_all(&["Enter a phone number"]);
    ihor.fill("textbox", "Where can we reach you?", "+380 (44) 123-45-67");
    ihor.press("Enter");
    wait_until_saved(&ihor, "Script finished");
    ihor.wait_for_script(
        "document.querySelector('.choice:has(:checked) bdi')?.textContent === 'Solved'",
    );
    ihor.press_shortcut("Alt+E");
    ihor.find("heading", "Wrap-up");
    ihor.press_shortcut("Alt+F");

    centre.wait_for_resource("contacts/debt", |contact| contact["script"].is_object());
    let record = centre.get("contacts/debt");
    let answers = json!({ "pays": "yes", "amount": "120.50", "when": "2027-02-05", "mobile": "+380441234567" });
    assert_eq!(record["script"]["answers"], answers);
    assert_eq!(record["disposition"], "solved");
    let next = || deliveries.recv_timeout(TEST_TIMEOUT).expect("a delivery").event();
    let event = std::iter::repeat_with(next).find(|event| event["subject"] == "debt").unwrap();
    assert_eq!(event["data"]["script"]["answers"], answers, "{event}");
    // Lviv is still down, and may have records of its own.
    let run = |line: &[&str]| centre.world.must_run(&[line, &["--allow-incomplete"]].concat());
    let export = || run(&["report", "contacts", "--linearizable", "--file", "-"]);
    let csv = export();
    let columns = "script,stopped_at_step,answer_amount,answer_mobile,answer_pays,answer_when";
    assert!(csv.contains(columns) && csv.contains("late,,120.50,"), "{csv}");
    let subject = crate::world::json(&run(&["customer", "export", CUSTOMER]));
    assert_eq!(subject["contacts"][0]["script"]["answers"], answers);
    centre.world.must_run(&["customer", "erase", CUSTOMER, "--yes", "--reason", "test"]);
    let csv = export();
    assert!(!csv.contains("120.50"), "{csv}");
    assert!(csv.contains("late,when,35,"), "{csv}");
}

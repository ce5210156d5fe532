//! IVR flows, verified by what callers hear.

use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Call, Config, Dial, network, with_asterisk};
use serde_json::{Value, json};

use super::callback::start_crm;
use super::prompts::upload_lasting;
use crate::phones::fixture::{Connector, DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{kyiv_config, log_in};
use crate::sites::TEST_TIMEOUT;

pub(super) const FLOW_NUMBER: &str = "603";
pub(super) const FLOWS_LOADED: &str = "loaded the IVR flows";
/// Long enough that a prompt ends only when a key interrupts it.
const PROMPT_LENGTH: Duration = Duration::from_secs(30);

/// Three levels of menus, in two languages.
const MENUS: &str = r#"
[[queue]]
id = "support"
name = "Support"
wrap_up = "0s"

[[flow]]
id = "main"
name = "Main"
language = "uk"

[[flow.step]]
id = "top"
play = ["top"]
menu = { 1 = "middle", 9 = "english" }
timeout = "60s"
otherwise = "agent"

[[flow.step]]
id = "english"
language = "en"
next = "top"

[[flow.step]]
id = "middle"
play = ["middle"]
menu = { 2 = "bottom" }
timeout = "60s"
otherwise = "agent"

[[flow.step]]
id = "bottom"
play = ["bottom"]
menu = { 3 = "agent" }
timeout = "60s"
otherwise = "agent"

[[flow.step]]
id = "agent"
queue = "support"
priority = 4
"#;

const SELF_SERVICE: &str = r#"
[[flow]]
id = "main"
name = "Main"

[[flow.step]]
id = "menu"
play = [{ sound = "menu" }]
menu = { 1 = "pin", 2 = "callback", 3 = "reception" }
timeout = "60s"
otherwise = "agent"

[[flow.step]]
id = "pin"
play = [{ sound = "enter-pin" }]
input = "pin"
digits = 4
sensitive = true
timeout = "60s"
next = "crm"
otherwise = "agent"

[[flow.step]]
id = "crm"
lookup = "support"
next = "read"
otherwise = "agent"

[[flow.step]]
id = "read"
play = [{ digits = "customer" }]
self_service = true
next = "menu"

[[flow.step]]
id = "callback"
callback = "sales"
next = "goodbye"
otherwise = "agent"

[[flow.step]]
id = "goodbye"
play = [{ sound = "goodbye" }]
hang_up = true

[[flow.step]]
id = "reception"
transfer = "203"

[[flow.step]]
id = "agent"
queue = "support"

[[queue]]
id = "sales"
name = "Sales"
wrap_up = "0s"
"#;

pub(super) fn with_flow(config: Config) -> Config {
    let number =
        format!("exten => {FLOW_NUMBER},1,Gosub(quorumcall-flow,${{EXTEN}},1(main,support))");
    config.append("extensions.conf", &format!("[queues]\n{number}\n"))
}

/// Uploads the prompts of [`MENUS`]. Each has the voice of its id, and `top` has another in English.
fn upload_menu_prompts(centre: &PhoneFixture) {
    for prompt in ["top", "middle", "bottom", "new"] {
        upload_lasting(centre, prompt, "uk", prompt, PROMPT_LENGTH);
    }
    upload_lasting(centre, "top", "en", "top-in-english", PROMPT_LENGTH);
}

async fn press(call: &Call, keys: &str, then_hears: &str) {
    call.send_dtmf(keys);
    call.until_hears(then_hears).await;
}

/// Returns whether the emergency message precedes the menu, and hangs up.
async fn hears_storm_first(call: Call) -> bool {
    let is_first = tokio::select! {
        () = call.until_hears("storm") => true,
        () = call.until_hears("menu") => false,
    };
    if is_first {
        // These keys must not use up the menu's attempts.
        call.send_short_dtmf("777");
    }
    call.until_hears("menu").await;
    call.hang_up();
    is_first
}

/// Waits until the report has `sessions`, and returns its only flow.
pub(super) fn wait_for_report(centre: &PhoneFixture, sessions: u64) -> Value {
    let report = ["report", "ivr", "--from", "1d"];
    let has_all = |json: &Value| json["flows"][0]["sessions"] == sessions;
    centre.operator().watch_until(&report, has_all)["flows"][0].take()
}

#[test]
fn flow_runs_at_three_sites_across_a_change_a_restart_and_an_island() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_partitionable_links("ivr-sites", DEFAULT_CENTRE_CONFIG);
        centre.apply(
            "[[site]]\nid = \"kyiv\"\nname = \"kyiv\"\nisland = \"10s\"\nreturn_after = \"1s\"\n",
        );
        upload_menu_prompts(&centre);
        centre.apply(MENUS);
        let configs = [kyiv_config(), Config::new("lviv", 2), Config::new("dnipro", 3)];
        let sites = configs.map(|config| Asterisk::start(with_flow(config)));
        let mut connectors: Vec<Connector> = vec![
            centre.start_connector("kyiv", &sites[0]),
            centre.start_lviv_connector(&sites[1]),
            centre.start_connector("dnipro", &sites[2]),
        ];
        for connector in &connectors {
            connector.wait_for_log_count("downloaded prompt audio", 1);
        }
        let phones = sites.each_ref().map(|site| site.caller("ann"));
        let calls = phones.each_ref().map(|phone| phone.call(FLOW_NUMBER));
        for call in &calls {
            call.until_hears("top").await;
        }

        // Callers who are in the flow keep its old version, and new callers get the new one.
        centre.apply(&MENUS.replace("[\"middle\"]", "[\"new\"]"));
        for ((call, phone), connector) in calls.iter().zip(&phones).zip(&connectors) {
            connector.wait_for_log_count(FLOWS_LOADED, 2);
            press(call, "1", "middle").await;
            let later = phone.call(FLOW_NUMBER);
            later.until_hears("top").await;
            press(&later, "1", "new").await;
            later.hang_up();
        }
        calls[1..].iter().for_each(Call::hang_up);
        wait_for_report(&centre, 5);

        // A restarted connector repeats the caller's step, in the current version.
        let call = &calls[0];
        connectors[0].kill();
        connectors[0].start();
        call.until_hears("new").await;
        let anna = sites[0].phone("anna");
        log_in(&anna).await;

        centre.partition_kyiv();
        press(call, "2", "bottom").await;
        connectors[0].wait_for_log("serving its own callers in island mode");
        let on_island = phones[0].call(FLOW_NUMBER);
        on_island.until_hears("top").await;
        press(&on_island, "9", "top-in-english").await;
        press(&on_island, "1", "new").await;
        on_island.hang_up();
        call.send_dtmf("3");
        anna.next_incoming_call().await.answer();
        call.until_hears("anna").await;
        network::heal();

        let flow = wait_for_report(&centre, 7);
        assert_eq!([&flow["outcomes"]["queued"], &flow["outcomes"]["abandoned"]], [1, 6]);
        let steps = flow["steps"].as_array().expect("a list");
        let step = |id: &str| steps.iter().find(|step| step["step"] == id).expect("a counted step");
        assert_eq!(step("top")["choices"], json!({ "1": 7, "9": 1 }));
        assert_eq!(step("middle")["outcomes"]["abandoned"], 6);
        let contact = centre.wait_for_only_contact();
        centre.wait_for_attribute(&contact, "flow", "main");
        let shown = centre.operator().run_ok(&["contact", "show", &contact]);
        let choices = shown.lines().filter_map(|line| line.strip_prefix("IVR step"));
        let choices: Vec<_> = choices.flat_map(str::split_whitespace).collect();
        assert_eq!(choices, ["top", "1", "middle", "2", "bottom", "3"], "{shown}");
        assert!(shown.contains("priority 4"), "{shown}");
    });
}

#[test]
fn flow_reads_crm_data_requests_callbacks_and_transfers() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("ivr-self-service");
        // The connector refreshes queues independently of flows, so it must start with the URL.
        let queue = format!(
            "[[queue]]\nid = \"support\"\nname = \"Support\"\nlookup_url = \"{}\"\n\
             lookup_within = \"5s\"\nlookup_addresses = [\"127.0.0.1\"]\n",
            start_crm()
        );
        centre.apply(&queue);
        let second = Duration::from_secs(1);
        let kyiv = kyiv_config().prompt("menu", PROMPT_LENGTH).prompt("enter-pin", PROMPT_LENGTH);
        let kyiv = ["digits/4", "digits/7", "digits/1", "goodbye"]
            .iter()
            .fold(kyiv, |config, name| config.prompt(name, second));
        let kyiv = Asterisk::start(with_flow(kyiv));
        let connector = centre.start_connector("kyiv", &kyiv);
        let ann = kyiv.caller("ann");

        // The flow does not exist yet, so the fallback queue takes the caller.
        let call = ann.call(FLOW_NUMBER);
        call.until_hears("music").await;
        centre.wait_for_queue_length(1);
        call.hang_up();
        centre.wait_for_no_contacts();

        centre.apply(&format!("{SELF_SERVICE}{queue}"));
        connector.wait_for_log(FLOWS_LOADED);
        let dial = async || {
            let call = ann.dial(Dial::to(FLOW_NUMBER).from("+380441234567"));
            call.until_hears("menu").await;
            call
        };
        let call = dial().await;
        press(&call, "1", "enter-pin").await;
        press(&call, "9386", "digits/4").await;
        call.until_hears("digits/7").await;
        call.until_hears("menu").await;
        call.hang_up();

        let (call, vira) = (dial().await, kyiv.phone("vira"));
        call.send_dtmf("3");
        vira.next_incoming_call().await.answer();
        call.until_hears("vira").await;
        call.hang_up();

        let call = dial().await;
        press(&call, "19386", "digits/4").await;
        call.until_hears("menu").await;
        press(&call, "2", "goodbye").await;
        call.until_ended().await;
        let contact = centre.wait_for_only_contact();
        centre.wait_for_attribute(&contact, "customer", "4711");
        let shown = centre.operator().run_ok(&["contact", "show", &contact]);
        assert!(!shown.contains("attribute pin"), "{shown}");

        let outcomes = wait_for_report(&centre, 3)["outcomes"].take();
        let counts = ["contained", "transferred", "callback"].map(|outcome| &outcomes[outcome]);
        assert_eq!(counts, [1, 1, 1]);
        let csv = centre.operator().run_ok(&["report", "ivr", "--from", "1d", "--file", "-"]);
        let has_row = |row: &str| csv.lines().any(|line| line.starts_with(&format!("{row},")));
        assert!(has_row("main,crm,found,,2") && has_row("main,menu,,contained,1"), "{csv}");
        let borys = kyiv.phone("borys");
        log_in(&borys).await;
        borys.next_incoming_call().await.answer();
        let back = ann.next_incoming_call().await;
        back.answer();
        back.until_hears("borys").await;
        back.hang_up();

        upload_lasting(&centre, "storm", "default", "storm", 2 * second);
        centre.must_succeed(&["prompt", "emergency", "storm"]);
        // The connector learns of the message within a moment.
        let started = Instant::now();
        while !hears_storm_first(ann.call(FLOW_NUMBER)).await {
            assert!(started.elapsed() < TEST_TIMEOUT, "no caller hears the emergency message");
        }
    });
}

/// Measures the time from a key press to the next prompt, with 100 callers in menus.
#[test]
#[ignore = "benchmark: `chaos-tests/before-release` runs it"]
fn measure_key_to_prompt_latency() {
    /// How long the test phone holds a key.
    const KEY_DURATION: Duration = Duration::from_millis(100);
    /// The target, from the key's release.
    const LATENCY_P99_MAX: Duration = Duration::from_millis(150);
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("ivr-latency");
        upload_menu_prompts(&centre);
        centre.apply(&MENUS.replace("{ 2 = \"bottom\" }", "{ 1 = \"top\" }"));
        let kyiv = Asterisk::start(with_flow(kyiv_config()));
        let _connector = centre.start_connector("kyiv", &kyiv);
        let phone = kyiv.caller("ann");
        let mut calls = Vec::new();
        for _ in 0..100 {
            calls.push(phone.call(FLOW_NUMBER));
            calls[calls.len() - 1].until_hears("top").await;
        }
        let callers = calls.iter().zip(0..).map(async |(call, number)| {
            // Each caller presses a key about every 2 s, at a different time.
            tokio::time::sleep(Duration::from_millis(20) * number).await;
            let mut latencies = Vec::new();
            for prompt in ["middle", "top"].repeat(5) {
                let pressed = Instant::now();
                press(call, "1", prompt).await;
                latencies.push(pressed.elapsed());
                tokio::time::sleep(Duration::from_secs(2).saturating_sub(pressed.elapsed())).await;
            }
            latencies
        });
        let mut latencies = futures::future::join_all(callers).await.concat();
        latencies.sort();
        let [fastest, p50, p99] = [0, 50, 99].map(|rank| latencies[latencies.len() * rank / 100]);
        println!("key to prompt: fastest {fastest:?}, p50 {p50:?}, p99 {p99:?}");
        test_support::print_cost("key to prompt, median", p50);
        assert!(p99 <= KEY_DURATION + LATENCY_P99_MAX);
    });
}

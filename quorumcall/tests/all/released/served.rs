//! A site that `quorumcall serve` of release 57352271 (0.1.6) created. Its administrator has changed
//! their password and answered a chat. The facts are under `serve` in the cluster's `facts.json`.

use std::fs;
use std::io::BufRead;

use serde_json::{Value, json};

use super::cli_output::assert_compatible;
use super::cluster::{ReleasedCluster, current_binary, node_command, unpack_into, wait_for};
use super::environment::{AFTER_LEVEL_6, inheriting_wrapper, run_at};
use super::facts::{compare_facts, read_facts};
use super::level_6::{FIXTURE, LEVEL};
use crate::common::served_site::{ServedSite, printed_link};
use crate::http::{HttpResponse, send};
use crate::sites::TEST_TIMEOUT;
use crate::world::{expect_success, json as parsed};

/// Sends `body` as a page of `origin` would.
fn post(origin: &Value, path: &str, body: &Value) -> HttpResponse {
    let origin = origin.as_str().expect("an origin");
    let headers = format!("Origin: {origin}\r\nContent-Type: application/json\r\n");
    send(origin.trim_start_matches("http://"), &format!("POST {path}"), &headers, &body.to_string())
}

/// Checks that only the administrator's latest password is accepted.
fn check_password(facts: &Value) {
    let sign_in = |password: &Value| {
        let credentials = json!({ "name": facts["user"], "password": password });
        post(&facts["web"], "/seat/sign-in", &credentials).status
    };
    assert_eq!([&json!("the first password"), &facts["password"]].map(sign_in), [401, 200]);
}

/// Checks that the visitor's token still opens their chat.
fn check_chat(facts: &Value) {
    let visitor = json!({ "token": facts["visitor_token"] });
    // The gateway reads the channels after it has started to listen.
    let events = wait_for(TEST_TIMEOUT, || {
        let response = post(&facts["chat"], "/widgets/web/chat/events", &visitor);
        let status = response.status;
        (status == 200).then_some(response).ok_or(format!("the widget responds with {status}"))
    });
    let mut lines = events.body.lines().map(|line| line.expect("an event stream"));
    let event = lines.find_map(|line| line.strip_prefix("data: ").map(parsed)).expect("an event");
    let texts = |list: &Value| -> Vec<_> {
        let messages = list["messages"].as_array().expect("messages");
        messages.iter().map(|message| message["text"].clone()).collect()
    };
    assert_eq!(texts(&event), texts(&facts["messages"]));
}

#[test]
fn site_keeps_its_password_and_chat_before_and_after_finalisation() {
    run_at(AFTER_LEVEL_6, || {
        let facts = &read_facts(&ReleasedCluster::unpack(FIXTURE))["serve"];
        let site = ServedSite { wrapper: inheriting_wrapper(), ..ServedSite::new() };
        unpack_into("57352271-serve", site.home.path());
        fs::create_dir_all(site.path("").parent().expect("a parent")).expect("writable");
        fs::rename(site.home.path().join("site"), site.path("")).expect("writable");
        let mut check = node_command(current_binary(), "check", &site.path("node"));
        let mut checked = parsed(&expect_success(check.args(["-o", "json"]).output().unwrap()));
        checked["folder"] = facts["check"]["folder"].clone();
        assert_eq!(checked, facts["check"]);

        let process = site.start(&[]);
        assert_eq!(printed_link(&process), None, "the administrator already has a password");
        let check_facts = |qualifier, facts: &Value| {
            assert_compatible(&compare_facts(facts, &[], LEVEL, qualifier, |line| site.run(line)));
            check_password(facts);
            check_chat(facts);
        };
        check_facts("served ", facts);
        site.run("cluster finalize-upgrade --yes --reason test");
        // Finalisation enables island mode.
        let mut finalised = facts.clone();
        let config = facts["texts"]["config export"].as_str().expect("a text");
        finalised["texts"]["config export"] =
            config.replace("island = \"never\"", "island = \"10s\"").into();
        check_facts("finalised served ", &finalised);
        process.stop();
    });
}

//! Health probes, gateway metrics, settings from the environment and JSON logs.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::process::{Command, Stdio};

use test_support::{ClusterPermit, quorumcall_binary};

use crate::http::send;
use crate::probing::{EMAIL, Process, bootstrap, get, wait_for_text};
use crate::receiver::start_receiver;
use crate::world::{World, json, reserve_address, text, wait_for_listener};

/// Prepares `quorumcall node run` or `quorumcall gateway run`, configured by the environment.
fn command(world: &World, program: &str, settings: &[(&str, &str)]) -> Command {
    let mut command = Command::new(quorumcall_binary());
    command.args([program, "run"]).current_dir(world.data_path("")).stdin(Stdio::null());
    command.env("QUORUMCALL_LOG_FORMAT", "json").env_remove("QUORUMCALL_LOG");
    match program {
        "node" => command.args(["--data", "kyiv"]),
        _ => command
            .env("QUORUMCALL_GATEWAY__IDENTITY", "gateway.identity")
            .env("QUORUMCALL_GATEWAY__SITE", "kyiv"),
    };
    for (key, value) in settings {
        command.env(format!("QUORUMCALL_{}__{key}", program.to_uppercase()), value);
    }
    command
}

/// Starts a node or gateway with all output in `PROGRAM.log`, and returns its metrics address.
fn start(world: &World, program: &str, settings: &[(&str, &str)]) -> (Process, String) {
    let metrics = reserve_address();
    let settings = [settings, &[("METRICS__LISTEN", metrics.as_str())]].concat();
    let log = File::create(world.data_path(&format!("{program}.log"))).expect("writable");
    let mut command = command(world, program, &settings);
    command.stdout(log.try_clone().expect("a file")).stderr(log);
    let process = Process(command.spawn().expect("the process starts"));
    wait_for_listener(&metrics);
    (process, metrics)
}

fn read_log(world: &World, program: &str) -> String {
    fs::read_to_string(world.data_path(&format!("{program}.log"))).expect("a log")
}

#[test]
fn readiness_follows_the_cluster_and_liveness_does_not() {
    let _turn = ClusterPermit::acquire_idle();
    let (mut world, _) = bootstrap("probes");
    world.kill("kyiv");
    let http = reserve_address();
    let (gateway_process, gateway) = start(&world, "gateway", &[("HTTP__LISTEN", &http)]);
    wait_for_text("503 no node is reachable", || get(&gateway, "/readyz"));
    assert_eq!(get(&gateway, "/livez"), "200 ok\n");

    let (node_process, node) = start(&world, "node", &[("THREADS", "2")]);
    wait_for_text("200 ok", || get(&node, "/readyz"));
    wait_for_text("200 ok", || get(&gateway, "/readyz?quorum=true"));
    world.grow_to_three();
    world.kill("lviv");
    world.kill("dnipro");
    wait_for_text("503 no quorum", || get(&node, "/readyz"));
    wait_for_text("503 no quorum", || get(&http, "/readyz?quorum=true"));
    wait_for_text("200 ok", || get(&http, "/readyz"));
    assert_eq!([get(&node, "/livez"), get(&http, "/livez")], ["200 ok\n"; 2]);

    world.start(&["run"], "lviv");
    world.start(&["run"], "dnipro");
    wait_for_text("200 ok", || get(&node, "/readyz"));
    drop((node_process, gateway_process));
    let logs = read_log(&world, "node") + &read_log(&world, "gateway");
    let events: Vec<_> = logs.lines().map(json).collect();
    assert!(events.iter().any(|event| event["fields"]["threads"] == 2), "{logs}");
}

#[test]
fn gateway_reports_requests_streams_and_webhooks() {
    let _turn = ClusterPermit::acquire_idle();
    let (world, key) = bootstrap("gateway-metrics");
    let (http, key) = (reserve_address(), key + "\r\n");
    let (_gateway, metrics) = start(&world, "gateway", &[("HTTP__LISTEN", &http)]);
    let wait_for_sample = |sample: &str| {
        wait_for_text(&format!("\nquorumcall_gateway_{sample}"), || get(&metrics, "/metrics"))
    };
    let (receiver, _deliveries) = start_receiver();
    let add = ["webhook", "add", "crm", "--url", &format!("http://{receiver}/"), "--yes"];
    world.must_run(
        &[&add[..], &["--event", "contact.closed", "--allow-address", "127.0.0.1"]].concat(),
    );
    wait_for_sample("ready 1");

    wait_for_text("200", || send(&http, "PUT /v1/contacts/t-1", &key, EMAIL).status.to_string());
    wait_for_sample(r#"http_requests_total{route="/v1/contacts/{contact}",status="200"} 1"#);
    let stream = send(&http, "GET /v1/events", &key, "");
    wait_for_sample(r#"http_streams{route="/v1/events"} 1"#);
    drop(stream);
    wait_for_sample(r#"http_streams{route="/v1/events"} 0"#);
    wait_for_sample("http_connections 0");
    // The only delivery is the test event of the new webhook.
    wait_for_sample("webhook_attempts_total 1");
    wait_for_sample("webhook_failures_total 0");
    let scrape = wait_for_sample(r#"certificate_expiry_timestamp_seconds{kind="client"}"#);
    let names = |text: &str, start: &str| -> BTreeSet<String> {
        let rests = text.lines().filter_map(|line| line.strip_prefix(start));
        rests.filter_map(|rest| Some(rest.split_once([' ', '`'])?.0.to_owned())).collect()
    };
    let manual = include_str!("../../../docs/gateway-metrics.md");
    assert_eq!(names(&scrape, "# TYPE quorumcall_"), names(manual, "| `quorumcall_"));

    let response_id = |path: &str, id: &str| {
        let response = send(&http, &format!("GET {path}"), &format!("X-Request-Id: {id}\r\n"), "");
        response.headers["x-request-id"].clone()
    };
    for path in ["/livez", "/v1/contacts/private-id", "/unknown"] {
        assert_eq!(response_id(path, "crm-42"), "crm-42");
    }
    let replaced = ["", "two words", &"x".repeat(129)].map(|id| response_id("/livez", id));
    assert!(replaced.iter().all(|id| id.len() == 32) && replaced[0] != replaced[1], "{replaced:?}");
    let log = wait_for_text(r#""request_id":"crm-42""#, || read_log(&world, "gateway"));
    assert!(!log.contains("private-id"), "{log}");
}

#[test]
fn invalid_variable_is_named_in_a_json_error() {
    let world = World::bootstrap_single("invalid-variables");
    for (program, key, value) in [
        ("node", "THREADS", "many"),
        ("node", "TREADS", "2"),
        ("node", "LIMITS__BATCH_BYTES", "1"),
        ("node", "METRICS__LISTEN", "nowhere"),
        ("node", "TIMING", "{ rtt_ms = 10, heartbeat_ms = 1, election_ms = [100, 150] }"),
        ("gateway", "HTTP__LISTEN", "nowhere"),
        ("gateway", "METRICS__LISTEN", "nowhere"),
        ("gateway", "NUMBERS__LOCAL_DIGITS", "99"),
        ("gateway", "ASTERISK__PASWORD", "hunter2"),
    ] {
        let output = command(&world, program, &[(key, value)]).output().expect("the process runs");
        let error = text(&output.stderr);
        assert_eq!((output.status.code(), text(&output.stdout)), (Some(2), ""), "{error}");
        assert_eq!(json(error)["level"], "ERROR");
        assert!(error.contains(&format!("__{key}")) && !error.contains("hunter2"), "{error}");
    }
}

#[test]
fn usage_error_follows_the_log_format() {
    for program in ["node", "gateway"] {
        let mut command = std::process::Command::new(quorumcall_binary());
        command.args([program, "run", "--confg"]).env("QUORUMCALL_LOG_FORMAT", "json");
        let output = command.output().expect("the process runs");
        assert_eq!(output.status.code(), Some(2));
        assert!(json(text(&output.stderr))["fields"]["message"].to_string().contains("--confg"));
    }
}

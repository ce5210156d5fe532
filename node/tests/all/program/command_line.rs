//! The daemon's command line.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::chown;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};
use std::time::Instant;

use acd::ids::NodeId;
use node::environment::{SystemClock, WallClock};
use node::identity::{CertificateAuthority, Identity, KeyKind, Validity};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rustix::process::{Pid, Signal, kill_process};
use test_support::back_off;

use crate::common::{TEST_TIMEOUT, allocate_loopback_address};

fn daemon() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall-node"));
    command.env_remove("QUORUMCALL_LOG").env_remove("MIMALLOC_ALLOW_THP");
    command
}

fn run_bootstrap(dir: &Path, address: &str) -> Output {
    let plan = dir.join("plan.toml");
    fs::write(
        &plan,
        format!(
            "cluster = \"Test\"\nadmin = \"olena\"\nprofile = \"city\"\n\
             [[nodes]]\nsite = \"kyiv\"\naddress = \"127.0.0.1:7400\"\nlisten = \"{address}\"\n"
        ),
    )
    .unwrap();
    let out = dir.join("out");
    daemon().args(["found", "--plan"]).arg(plan).arg("--out").arg(out).output().unwrap()
}

fn start(dir: &Path, more: &[&str]) -> Child {
    start_with(dir, more, Stdio::piped())
}

fn start_with(dir: &Path, more: &[&str], log: impl Into<Stdio>) -> Child {
    let data = dir.join("out/node-1");
    let mut command = daemon();
    command.args(["run", "--data"]).arg(data).args(more).stderr(log);
    command.spawn().unwrap()
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).unwrap()
}

#[test]
fn bootstrapped_node_runs_until_signalled() {
    let dir = tempfile::tempdir().unwrap();
    let bootstrapped = run_bootstrap(dir.path(), "127.0.0.1:0");
    assert!(bootstrapped.status.success(), "{}", text(&bootstrapped.stderr));
    assert!(text(&bootstrapped.stdout).contains("node-1 is for 127.0.0.1:7400 at kyiv"));
    assert!(text(&bootstrapped.stderr).contains("no quorum until kyiv recovers"));

    for (signal, why) in [(Signal::TERM, "SIGTERM"), (Signal::INT, "Ctrl-C")] {
        let mut node = start(dir.path(), &["--log-format", "json"]);
        let mut log = BufReader::new(node.stderr.take().unwrap());
        let mut line = String::new();
        log.read_line(&mut line).unwrap();
        assert!(line.contains("\"node is listening\"") && line.starts_with('{'), "{line}");

        #[cfg(target_os = "linux")]
        {
            let status = fs::read_to_string(format!("/proc/{}/status", node.id())).unwrap();
            let huge_pages = status.lines().find(|line| line.starts_with("THP_enabled"));
            assert!(huge_pages.is_none_or(|line| line.ends_with('0')), "{huge_pages:?}");
        }

        kill_process(Pid::from_child(&node), signal).unwrap();
        assert_eq!(node.wait().unwrap().code(), Some(0));
        line.clear();
        log.read_to_string(&mut line).unwrap();
        assert!(line.contains(why) && line.contains("\"the node has stopped\""), "{line}");
    }
}

#[test]
fn init_on_loopback_explains_what_remote_nodes_need() {
    let dir = tempfile::tempdir().unwrap();
    let init = |name: &str, more: &[&str]| {
        let mut command = daemon();
        command.args(["init", "--cluster", "Test", "--site", "kyiv", "--listen", "127.0.0.1:7400"]);
        command.args(more).arg("--data").arg(dir.path().join(name));
        let output = command.output().unwrap();
        assert!(output.status.success(), "{}", text(&output.stderr));
        text(&output.stdout)
    };
    let printed = init("alone", &[]);
    assert!(printed.contains("127.0.0.1:7400 is reachable only from this machine"), "{printed}");
    assert!(printed.contains("run `quorumcall node address 1 HOST:PORT`"), "{printed}");
    let printed = init("named", &["--address", "kyiv-1:7400"]);
    assert!(!printed.contains("node address"), "{printed}");
}

/// Parses output in which every line must be a JSON log event.
fn parse_log_events(output: &[u8]) -> Vec<serde_json::Value> {
    let parse = |line| serde_json::from_str(line).unwrap_or_else(|_| panic!("not JSON: {line}"));
    text(output).lines().map(parse).collect()
}

#[test]
fn repeated_join_rejects_changed_arguments_and_prints_only_json() {
    use crate::common::joining::token_text;

    let dir = tempfile::tempdir().unwrap();
    assert!(run_bootstrap(dir.path(), "127.0.0.1:0").status.success());
    let data = dir.path().join("out/node-1");
    // A bootstrapped node's directory is complete once the node has run.
    let mut node = start(dir.path(), &[]);
    let mut log = BufReader::new(node.stderr.take().unwrap()).lines();
    assert!(log.any(|line| line.unwrap().contains("node is running")));
    node.kill().unwrap();
    node.wait().unwrap();

    let cluster = node::identity::Identity::load(&data.join("node.identity")).unwrap().cluster();
    let free = TcpListener::bind(format!("{}:0", allocate_loopback_address()))
        .unwrap()
        .local_addr()
        .unwrap();
    let (listen, config) = (free.to_string(), data.join("node.toml"));
    let join = |site: &str, more: &[&str]| {
        let token = token_text(cluster, &[0; 32], 1, &listen, site);
        let mut command = daemon();
        command.args(["join", "--no-run", "--log-format", "json", "--token", &token]);
        command.args(["--listen", &listen, "--data"]).arg(&data).args(more).output().unwrap()
    };
    let why = |output: Output| {
        assert!(!output.status.success());
        let fields = parse_log_events(&output.stderr).pop().unwrap()["fields"].take();
        assert_eq!(fields["code"], "E-JOIN-FOLDER");
        fields["why"].as_str().unwrap().to_owned()
    };
    assert_eq!(why(join("kyiv", &[])), format!("it listens on 127.0.0.1:0, not {listen}"));
    let written = fs::read_to_string(&config).unwrap();
    fs::write(&config, written.replace("\"127.0.0.1:0\"", &format!("{listen:?}"))).unwrap();
    let moved = why(join("kyiv", &["--address", "kyiv-2:7400"]));
    assert_eq!(moved, "its address is 127.0.0.1:7400, not kyiv-2:7400");
    assert_eq!(why(join("lviv", &[])), "it belongs to site kyiv, but the token is for lviv");

    let same = join("kyiv", &["--address", "127.0.0.1:7400"]);
    assert!(same.status.success(), "{}", text(&same.stderr));
    let message = parse_log_events(&same.stdout)[1]["fields"]["message"].take();
    assert_eq!(message, "the node had already joined, so the token was not used");
}

#[test]
fn thread_count_follows_config() {
    let dir = tempfile::tempdir().unwrap();
    assert!(run_bootstrap(dir.path(), "127.0.0.1:0").status.success());
    let config = dir.path().join("out/node-1/node.toml");
    let written = fs::read_to_string(&config).unwrap();
    for threads in [1, 3] {
        fs::write(&config, format!("threads = {threads}\n{written}")).unwrap();
        let mut node = start(dir.path(), &["--log-format", "json"]);
        let mut log = BufReader::new(node.stderr.take().unwrap());
        let mut line = String::new();
        log.read_line(&mut line).unwrap();
        assert!(line.contains(&format!("\"threads\":{threads}")), "{line}");
        node.kill().unwrap();
        node.wait().unwrap();
    }
}

#[test]
fn listen_address_in_use_is_reported_with_remedy() {
    let dir = tempfile::tempdir().unwrap();
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    run_bootstrap(dir.path(), &other.local_addr().unwrap().to_string());
    let output = start(dir.path(), &[]).wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(3));
    let error = text(&output.stderr);
    assert!(
        error.contains("error E-LISTEN-IN-USE: the node cannot listen on 127.0.0.1:"),
        "{error}"
    );
    assert!(error.contains("change `listen` in node.toml"), "{error}");
}

/// Makes the node serve metrics at this address only.
fn serve_metrics(dir: &Path, address: &str) {
    const SECTION: &str = "\n[metrics]\n";
    let path = dir.join("out/node-1/node.toml");
    let text = fs::read_to_string(&path).unwrap();
    let before = text.split_once(SECTION).map_or(&*text, |(before, _)| before);
    fs::write(&path, format!("{before}{SECTION}listen = \"{address}\"\n")).unwrap();
}

#[test]
fn metrics_address_in_use_fails_before_storage_opens() {
    let dir = tempfile::tempdir().unwrap();
    let other = TcpListener::bind("127.0.0.1:0").unwrap();
    run_bootstrap(dir.path(), "127.0.0.1:0");
    serve_metrics(dir.path(), &other.local_addr().unwrap().to_string());
    let output = start(dir.path(), &["--log", "warn"]).wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(3));
    let error = text(&output.stderr);
    assert!(
        error.contains("error E-METRICS-IN-USE: cannot serve metrics on 127.0.0.1:"),
        "{error}"
    );
    assert!(error.contains("change `listen` under [metrics] in node.toml"), "{error}");
    assert!(!dir.path().join("out/node-1/log").exists(), "nothing was opened");

    // No machine has this address (RFC 5737).
    serve_metrics(dir.path(), "192.0.2.1:9464");
    let output = start(dir.path(), &["--log", "warn"]).wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(3));
    let error = text(&output.stderr);
    assert!(error.contains("error E-METRICS-LISTEN: cannot serve metrics on "), "{error}");
}

fn scrape(mut stream: TcpStream) -> String {
    stream.write_all(b"GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n").unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    assert!(answer.starts_with("HTTP/1.1 200 OK\r\n"), "{answer}");
    answer
}

#[test]
fn node_logs_metrics_address_and_serves_metrics() {
    let dir = tempfile::tempdir().unwrap();
    run_bootstrap(dir.path(), "127.0.0.1:0");
    serve_metrics(dir.path(), &format!("{}:0", allocate_loopback_address()));
    let mut node = start(dir.path(), &["--log-format", "json"]);
    let mut log = BufReader::new(node.stderr.take().unwrap());
    let mut line = String::new();
    while !line.contains("\"serving metrics") {
        line.clear();
        assert_ne!(log.read_line(&mut line).unwrap(), 0, "the run ended");
    }
    // The address is a structured field, not part of the message.
    let (_, address) = line.split_once("\"address\":\"").unwrap();
    let (address, _) = address.split_once('"').unwrap();
    let answer = scrape(TcpStream::connect(address).unwrap());
    for metric in ["quorumcall_raft_leader ", "process_start_time_seconds "] {
        assert!(answer.contains(&format!("\n{metric}")), "{metric} in {answer}");
    }

    kill_process(Pid::from_child(&node), Signal::TERM).unwrap();
    assert_eq!(node.wait().unwrap().code(), Some(0));
    assert!(TcpStream::connect(address).is_err(), "the listener is closed");
}

#[test]
fn node_runs_while_log_output_is_blocked() {
    let dir = tempfile::tempdir().unwrap();
    run_bootstrap(dir.path(), "127.0.0.1:0");
    let address = test_support::address(allocate_loopback_address());
    serve_metrics(dir.path(), &address.to_string());
    let (log, unread) = test_support::stalled_socket_pair();
    let mut node = start_with(dir.path(), &[], unread);
    let started_at = Instant::now();
    let stream = loop {
        match TcpStream::connect(address) {
            Ok(stream) => break stream,
            Err(error) => {
                assert!(started_at.elapsed() < TEST_TIMEOUT, "the process has stalled: {error}")
            }
        }
        back_off(started_at);
    };
    scrape(stream);

    let (mut log, mut printed) = (BufReader::new(log), String::new());
    while !printed.contains("node is running") {
        assert_ne!(
            log.read_line(&mut printed).unwrap(),
            0,
            "the process exited: {}",
            printed.trim()
        );
    }
    assert!(printed.contains("node is listening"), "{}", printed.trim());
    kill_process(Pid::from_child(&node), Signal::TERM).unwrap();
    assert_eq!(node.wait().unwrap().code(), Some(0));
    log.read_to_string(&mut printed).unwrap();
    assert!(printed.contains("the node has stopped"), "{}", printed.trim());
}

#[test]
fn failed_start_exits_while_log_output_is_blocked() {
    let dir = tempfile::tempdir().unwrap();
    let (_reader, unread) = test_support::stalled_socket_pair();
    let mut node = start_with(dir.path(), &[], unread);
    assert_eq!(node.wait().unwrap().code(), Some(2));
}

#[test]
fn usage_errors_and_rejections_have_distinct_exit_codes() {
    let dir = tempfile::tempdir().unwrap();
    let missing = start(dir.path(), &[]).wait_with_output().unwrap();
    assert_eq!(missing.status.code(), Some(2));
    assert!(text(&missing.stderr).starts_with("error E-CONFIG-FILE: "));

    run_bootstrap(dir.path(), "127.0.0.1:0");
    let again = run_bootstrap(dir.path(), "127.0.0.1:0");
    assert_eq!(again.status.code(), Some(1));
    assert!(text(&again.stderr).starts_with("error E-FOUND-NOT-EMPTY: "));

    let filter = start(dir.path(), &["--log", "node=loud"]).wait_with_output().unwrap();
    assert_eq!(filter.status.code(), Some(2));
    assert!(text(&filter.stderr).contains("E-LOG-FILTER"), "{}", text(&filter.stderr));

    assert_eq!(daemon().arg("dance").output().unwrap().status.code(), Some(2));
}

#[test]
fn directory_owned_by_another_user_is_rejected() {
    let dir = tempfile::tempdir().unwrap();
    // Only root can change a directory's owner. Other users test with `/`, which they do not own.
    let data = chown(dir.path(), Some(1), None).map_or(Path::new("/"), |()| dir.path());
    let init = ["init", "--cluster", "One city", "--site", "kyiv"];
    for command in [&init[..], &["join", "--token", "of no matter"]] {
        let at = ["--listen", "127.0.0.1:7400", "--data"];
        let printed = text(&daemon().args(command).args(at).arg(data).output().unwrap().stderr);
        assert!(printed.starts_with("error E-FOLDER-OWNER: "), "{command:?}: {printed}");
    }
}

#[test]
fn identity_issued_offline_includes_endpoints() {
    let dir = tempfile::tempdir().unwrap();
    run_bootstrap(dir.path(), "127.0.0.1:0");
    let out = dir.path().join("sip.identity");
    let issue = |principal: &str| {
        let ca = dir.path().join("out/ca.pem");
        daemon()
            .args(["issue", "--principal", principal, "--endpoint", "a:1", "--endpoint", "b:2"])
            .arg("--authority")
            .arg(ca)
            .arg("--out")
            .arg(&out)
            .output()
            .unwrap()
    };
    for refused in ["Sip", "node-7"] {
        let output = issue(refused);
        assert_eq!(output.status.code(), Some(2), "{}", text(&output.stderr));
        assert!(!out.exists());
    }
    let output = issue("sip");
    assert!(output.status.success(), "{}", text(&output.stderr));
    let written = fs::read_to_string(&out).unwrap();
    assert!(
        written.starts_with("endpoint: a:1\nendpoint: b:2\n-----BEGIN CERTIFICATE"),
        "{written}"
    );
    let identity = node::identity::Identity::load(&out).unwrap();
    assert_eq!(identity.principal().as_str(), "sip");
    let operator = fs::read_to_string(dir.path().join("out/operator.identity")).unwrap();
    assert!(operator.starts_with("endpoint: 127.0.0.1:7400\n"), "{operator}");

    let output = issue("sip");
    assert_eq!(output.status.code(), Some(1));
    assert!(text(&output.stderr).contains("E-IDENTITY-EXISTS"));
}

#[test]
fn expired_node_certificate_is_reissued_or_self_renewed() {
    let dir = tempfile::tempdir().unwrap();
    run_bootstrap(dir.path(), "127.0.0.1:0");
    let own = dir.path().join("out/node-1");
    let ca = CertificateAuthority::load(&dir.path().join("out/ca.pem")).unwrap();
    let ended = Validity { not_before_ms: 1_000, not_after_ms: 2_000_000 };
    let ended = ca.issue_to_node(NodeId(1), ended, &mut StdRng::seed_from_u64(1)).unwrap();
    let file = own.join("node.identity");
    ended.save(&file).unwrap();
    let output = start(dir.path(), &["--log", "warn"]).wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(text(&output.stderr).contains("error E-CERTIFICATE-DATE"), "{}", text(&output.stderr));

    let issue = |node: &str, more: &[&str]| {
        let mut command = daemon();
        command.arg("issue").arg("--authority").arg(dir.path().join("out/ca.pem"));
        command.args(["--node", node, "--out"]).arg(dir.path().join("new")).args(more);
        command.output().unwrap()
    };
    for (node, more) in [("0", &[][..]), ("x", &[]), ("1", &["--principal", "sip"])] {
        assert_eq!(issue(node, more).status.code(), Some(2));
    }
    let output = issue("1", &[]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    let issued = Identity::load(&dir.path().join("new")).unwrap();
    assert_eq!(issued.node(), Some(NodeId(1)));
    assert!(issued.check(SystemClock.now_ms()).is_ok());
    let ninety_days_s = 90 * 86_400;
    assert!(issued.expires_s().unwrap() <= SystemClock.now_ms() / 1_000 + ninety_days_s);

    // Nodes cannot renew this certificate while the CA key is offline, so it lasts as long as the
    // CA certificate.
    fs::remove_file(dir.path().join("new")).unwrap();
    let output = issue("1", &["--p256"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    let issued = Identity::load(&dir.path().join("new")).unwrap();
    assert_eq!((issued.node(), issued.key_kind()), (Some(NodeId(1)), KeyKind::P256));
    assert!(issued.expires_s().unwrap() > SystemClock.now_ms() / 1_000 + 30 * ninety_days_s);

    // With the CA key in its directory, the node renews its own certificate.
    ca.save(&own.join("authority.pem")).unwrap();
    let mut node = start(dir.path(), &[]);
    let mut log = BufReader::new(node.stderr.take().unwrap());
    let mut printed = String::new();
    while !printed.contains("node is listening") {
        assert_ne!(log.read_line(&mut printed).unwrap(), 0, "the process exited: {printed}");
    }
    assert!(printed.contains("renewed the node certificate"), "{printed}");
    assert!(Identity::load(&file).unwrap().check(SystemClock.now_ms()).is_ok());
    node.kill().unwrap();
    node.wait().unwrap();
}

#[test]
fn stop_at_end_of_input_stops_node_on_eof() {
    let dir = tempfile::tempdir().unwrap();
    run_bootstrap(dir.path(), "127.0.0.1:0");
    let data = dir.path().join("out/node-1");
    let mut node = daemon();
    node.args(["run", "--stop-at-end-of-input", "--data"]).arg(data);
    let mut node = node.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut log = BufReader::new(node.stderr.take().unwrap());
    let mut printed = String::new();
    log.read_line(&mut printed).unwrap();
    assert!(node.try_wait().unwrap().is_none(), "{printed}");
    drop(node.stdin.take());
    assert_eq!(node.wait().unwrap().code(), Some(0));
    log.read_to_string(&mut printed).unwrap();
    assert!(printed.contains("end of standard input"), "{printed}");
}

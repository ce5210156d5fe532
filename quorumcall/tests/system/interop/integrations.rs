//! Tests of the demo's sandbox, the examples in `docs/examples`, and the API that they use.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Instant;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};

use crate::http::send;
use crate::world::TEST_TIMEOUT;

pub const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/examples");
const HISTORY: &str = "/v1/customers/Customer%40example.com/contacts";

/// A background process and its output. Terminated on drop.
pub struct Background {
    child: Child,
    lines: Receiver<String>,
}

impl Background {
    pub fn start(mut command: Command) -> Self {
        let (reader, writer) = std::io::pipe().expect("a pipe");
        command.stdout(writer.try_clone().expect("a pipe")).stderr(writer);
        let (sender, lines) = channel();
        thread::spawn(move || {
            BufReader::new(reader).lines().map_while(Result::ok).try_for_each(|it| sender.send(it))
        });
        Self { child: command.spawn().expect("the program starts"), lines }
    }

    /// Returns the next line of output that contains `text`.
    pub fn wait_for(&self, text: &str) -> String {
        let (start, mut skipped) = (Instant::now(), Vec::new());
        loop {
            match self.lines.recv_timeout(TEST_TIMEOUT.saturating_sub(start.elapsed())) {
                Ok(line) if line.contains(text) => return line,
                Ok(line) => skipped.push(line),
                Err(error) => panic!("no line contains {text:?}: {error}: {skipped:#?}"),
            }
        }
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = kill_process(Pid::from_child(&self.child), Signal::TERM);
        let _ = self.child.wait();
    }
}

fn output_of(command: &mut Command) -> String {
    let output = command.output().expect("the program starts");
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).expect("UTF-8")
}

struct Sandbox {
    directory: PathBuf,
    /// The two shell commands that the demo printed.
    export: String,
    curl: String,
    _demo: Background,
}

impl Sandbox {
    fn start() -> Self {
        let directory = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "sandbox");
        let mut command = Command::new(quorumcall_binary());
        command.args(["demo", "--headless", "--duration", "15m", "--profile", "wan"]);
        command.args(["--agents", "20", "--history", "0", "--data"]).arg(&directory);
        let demo = Background::start(command);
        let (export, curl) = (demo.wait_for("  export "), demo.wait_for("  curl "));
        Self { directory, export, curl, _demo: demo }
    }

    /// Returns a shell that runs `line` after the demo's `export` line.
    fn shell(&self, line: &str) -> Command {
        let mut shell = Command::new("sh");
        shell.arg("-c").arg(format!("{}; exec {line}", self.export)).current_dir(EXAMPLES);
        shell.env("no_proxy", "127.0.0.1").env("PYTHONDONTWRITEBYTECODE", "1");
        shell.env("DATABASE", self.directory.join("contacts.db"));
        shell
    }

    fn run(&self, line: &str) -> String {
        output_of(&mut self.shell(line))
    }

    fn operator(&self, args: &[&str]) -> String {
        let mut command = Command::new(quorumcall_binary());
        command.arg("--identity").arg(self.directory.join("cluster/operator.identity"));
        output_of(command.args(args))
    }

    /// Runs the demo's `curl` line, and returns the id of its contact.
    fn start_chat(&self) -> String {
        let response: Value = serde_json::from_str(&self.run(&self.curl)).expect("JSON");
        assert_eq!(response["state"], "queued", "{response}");
        response["contact"].as_str().expect("an id").to_owned()
    }

    /// Sends an idempotent request, and retries it while the cluster is unavailable.
    fn request(&self, request: &str, body: &str) -> (u16, Value) {
        let (_, variables) = self.export.split_once("http://").expect("a URL");
        let (address, key) = variables.split_once(" QUORUMCALL_API_KEY=").expect("a key");
        eventually(request, || {
            let response =
                send(address, request, &format!("Authorization: Bearer {key}\r\n"), body);
            (!matches!(response.status, 429 | 503 | 504))
                .then(|| (response.status, response.json()))
        })
    }

    fn get_when(&self, path: &str, is_ready: impl Fn(&Value) -> bool) -> Value {
        eventually(path, || Some(self.request(&format!("GET {path}"), "").1).filter(&is_ready))
    }
}

fn eventually<T>(what: &str, attempt: impl Fn() -> Option<T>) -> T {
    let start = Instant::now();
    loop {
        if let Some(result) = attempt() {
            return result;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "timed out: {what}");
        test_support::back_off(start);
    }
}

/// Returns the text in `field` of each item in `list` that has it.
fn column<'a>(list: &'a Value, field: &str) -> Vec<&'a str> {
    list.as_array().into_iter().flatten().filter_map(|item| item[field].as_str()).collect()
}

#[test]
fn examples_run_against_sandbox() {
    let _turn = ClusterPermit::acquire_loaded();
    let sandbox = Sandbox::start();
    check_help_desk(&sandbox);

    // The warehouse finds the ticket in its backfill, and is down while the chat closes.
    let warehouse = || Background::start(sandbox.shell(r#"python3 warehouse.py "$DATABASE""#));
    warehouse().wait_for("following from");
    let chat = check_crm(&sandbox);
    warehouse().wait_for(&format!("stored {chat}"));
    let query = format!(
        "SELECT outcome FROM contacts WHERE contact IN ('ticket-9.1', '{chat}') ORDER BY 1"
    );
    let script = "import sqlite3, sys; print(*sqlite3.connect(sys.argv[1]).execute(sys.argv[2]))";
    let rows = sandbox.run(&format!(r#"python3 -c '{script}' "$DATABASE" "{query}""#));
    assert_eq!(rows, "('discarded',) ('handled',)\n");

    check_survey(&sandbox, &chat);
    check_closed_annotations(&sandbox, &chat);
    check_audit_and_erasure(&sandbox, &chat);
}

fn check_help_desk(sandbox: &Sandbox) {
    let (path, open) = ("/v1/contacts/ticket-9.1", "open ticket-9.1 customer@example.com Order");
    let help_desk = |args: &str| sandbox.run(&format!("python3 help_desk.py {args}"));
    assert_eq!(help_desk(open), "ticket-9.1 queued\n");
    let before = sandbox.get_when(path, |contact| contact["state"] == "queued");
    for (request, body, status) in [
        ("PATCH /v1/contacts/ticket-9.1", r#"{"priority":10}"#, 422),
        ("PATCH /v1/contacts/ticket-9.1", r#"{"queue":"nowhere"}"#, 422),
        ("PATCH /v1/contacts/ticket-9.1", r#"{"priority":5,"queue":"web"}"#, 422),
        ("PATCH /v1/contacts/ticket-9.1", r#"{"attributes":{"from":null}}"#, 422),
        ("PATCH /v1/contacts/ticket-9.1", r#"{"attributes":{"subject":null}}"#, 204),
        ("PATCH /v1/contacts/missing", "{}", 404),
        ("POST /v1/contacts/missing/annotate", r#"{"notes":"a"}"#, 404),
        ("POST /v1/contacts/missing/discard", "", 404),
        ("POST /v1/contacts/missing/survey", r#"{"nps":9}"#, 404),
        ("POST /v1/contacts/ticket-9.1/survey", r#"{"nps":11}"#, 422),
        ("POST /v1/contacts/ticket-9.1/survey", r#"{"csat":101}"#, 422),
    ] {
        let response = sandbox.request(request, body);
        assert_eq!(response.0, status, "{request} {body}: {}", response.1);
    }
    for args in ["escalate ticket-9.1 sales Urgent.", "spam ticket-9.1"] {
        assert_eq!(help_desk(args), help_desk(args), "a retry succeeds");
    }
    let record = sandbox.get_when(path, |contact| contact["way"].is_array());
    for (field, expected) in [
        ("arrived_at", before["arrived_at"].clone()),
        ("attributes", json!({ "from": "customer@example.com", "escalated": "yes" })),
        ("notes", json!("Urgent.")),
        ("outcome", json!("discarded")),
        ("priority", json!(1)),
        ("queue", json!("sales")),
    ] {
        assert_eq!(record[field], expected, "{record}");
    }
    let timeline =
        "enqueued attributes-changed attributes-changed priority-raised overflowed annotated";
    assert_eq!(column(&record["way"], "what").join(" "), timeline);

    let since = before["last_event_id"].as_str().expect("an event id");
    let events = Background::start(sandbox.shell(&format!(
        r#"curl -sN $QUORUMCALL_API_URL/v1/events?since={since} --oauth2-bearer $QUORUMCALL_API_KEY"#
    )));
    for kind in ["attributes-changed", "priority-changed", "annotated"] {
        assert!(events.wait_for(&format!("\"quorumcall.contact.{kind}")).contains("ticket-9.1"));
    }

    // A second message under a closed contact's id must not be reported as queued.
    let again = sandbox.shell(&format!("python3 help_desk.py {open}")).output().expect("Python");
    let is_rejected = String::from_utf8_lossy(&again.stderr).contains("contact-over");
    assert!(is_rejected || again.stdout == b"ticket-9.1 closed\n", "{again:?}");
}

/// Returns the id of a chat that an agent has handled and the CRM has annotated.
fn check_crm(sandbox: &Sandbox) -> String {
    let crm = Background::start(sandbox.shell("python3 crm.py web"));
    crm.wait_for("watching web");
    let chat = sandbox.start_chat();
    assert!(crm.wait_for("customer@example.com").contains("ticket-9.1"));
    crm.wait_for(&format!("linked {chat}"));
    let has_case = |page: &Value| {
        column(&page["contacts"][0]["amendments"], "notes").concat().starts_with("CRM case")
    };
    let first = sandbox.get_when(&format!("{HISTORY}?limit=1"), has_case);
    assert_eq!(column(&first["contacts"], "contact"), [chat.as_str()]);
    assert_eq!(column(&first["contacts"], "outcome"), ["handled"]);
    let cursor = first["next_cursor"].as_str().expect("a second page");
    let (_, second) = sandbox.request(&format!("GET {HISTORY}?cursor={cursor}"), "");
    assert_eq!(column(&second["contacts"], "contact"), ["ticket-9.1"]);
    chat
}

/// Checks that annotations of closed contacts are idempotent, bounded and limited to the owner.
fn check_survey(sandbox: &Sandbox, chat: &str) {
    for body in [r#"{"nps":0}"#, r#"{"nps":10}"#, r#"{"nps":10,"csat":75}"#] {
        assert_eq!(sandbox.request(&format!("POST /v1/contacts/{chat}/survey"), body).0, 204);
    }
    let answers = |contact: &Value, question: &str| -> Vec<u64> {
        let amendments = contact["amendments"].as_array().into_iter().flatten();
        amendments.filter_map(|amendment| amendment[question].as_u64()).collect()
    };
    let rated = sandbox.get_when(&format!("/v1/contacts/{chat}"), |it| answers(it, "csat") == [75]);
    assert_eq!(answers(&rated, "nps"), [0], "only the first answer is recorded");
}

fn check_closed_annotations(sandbox: &Sandbox, chat: &str) {
    let annotate = |id: &str, body: Value| {
        sandbox.request(&format!("POST /v1/contacts/{id}/annotate"), &body.to_string())
    };
    // Repeats do not count towards the limit of 16 amendments.
    for _ in 0..17 {
        let body = json!({ "notes": "Paid.", "disposition": "sold", "resolved": true });
        assert_eq!(annotate(chat, body).0, 204);
    }
    let is_sold = |all: &Value| column(&all["later"], "disposition").first() == Some(&"sold");
    sandbox.get_when(&format!("/v1/contacts/{chat}/records"), is_sold);
    let is_sold = |it: &Value| column(&it["amendments"], "disposition").last() == Some(&"sold");
    sandbox.get_when(&format!("/v1/contacts/{chat}"), is_sold);
    assert_eq!(annotate(chat, json!({ "notes": "x".repeat(1_999) })).1["code"], "out-of-range");
    let mut responses = (0..16).map(|n| annotate(chat, json!({ "notes": format!("Note {n}.") })));
    assert!(responses.any(|(_, problem)| problem["code"] == "limit-reached"));

    let calls = "/v1/reports/contacts?channel=voice&limit=1";
    let calls = sandbox.get_when(calls, |page| page["contacts"][0].is_object());
    assert_eq!(annotate(column(&calls["contacts"], "contact")[0], json!({ "notes": "a" })).0, 404);
}

fn check_audit_and_erasure(sandbox: &Sandbox, chat: &str) {
    let audit = eventually("the audit entry of the search", || {
        Some(sandbox.operator(&["audit", "list", "-o", "json"]))
            .filter(|log| log.contains("customer="))
    });
    assert!(!audit.contains("example.com"), "{audit}");
    sandbox.operator(&[
        "customer",
        "erase",
        "customer@example.com",
        "--reason",
        "request",
        "--yes",
    ]);
    sandbox.get_when(HISTORY, |page| page["contacts"] == json!([]));
    let annotate = format!("POST /v1/contacts/{chat}/annotate");
    assert_eq!(sandbox.request(&annotate, r#"{"notes":"a"}"#).0, 404);
    let survey = format!("POST /v1/contacts/{chat}/survey");
    assert_eq!(sandbox.request(&survey, r#"{"nps":9}"#).0, 404);
}

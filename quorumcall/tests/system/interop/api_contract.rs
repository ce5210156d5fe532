//! Runs the HTTP API's contract tests, which are in `tests/contract`, against a real gateway.

use std::io::Write;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::{fs, thread};

use serde_json::{Value, json};
use test_support::{ClusterPermit, require_cached};

use crate::http::{Gateway, HttpResponse, bootstrap_for_http};
use crate::world::{reserve_address, text};

const DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/contract");

/// Responses that are checked against the OpenAPI document when the log is dropped.
#[derive(Default)]
pub struct ResponseLog(Mutex<Vec<Value>>);

impl ResponseLog {
    /// Records the response to `request`, and returns its body if that is JSON.
    pub fn record(&self, request: &str, response: HttpResponse) -> Value {
        let (status, content_type) = (response.status, response.headers["content-type"].clone());
        let body = if content_type.ends_with("json") { response.json() } else { Value::Null };
        // The web app's private routes are not in the document.
        if request.contains(" /v1/") {
            self.0.lock().expect("not poisoned").push(json!({
                "request": request, "status": status, "content_type": content_type, "body": body,
            }));
        }
        body
    }
}

impl Drop for ResponseLog {
    fn drop(&mut self) {
        let responses = self.0.get_mut().expect("not poisoned");
        if responses.is_empty() || thread::panicking() {
            return;
        }
        let mut python = Command::new(require_cached("venv/bin/python"));
        python.arg(format!("{DIR}/conformance.py")).stdin(Stdio::piped()).stderr(Stdio::piped());
        let mut python = python.spawn().expect("Python starts");
        let input = format!("[{},{}]", http_api::openapi(), json!(responses));
        python.stdin.take().expect("piped").write_all(input.as_bytes()).expect("Python reads");
        let output = python.wait_with_output().expect("Python exits");
        assert!(output.status.success(), "{}", text(&output.stderr));
    }
}

/// Runs the Python test module `module` against a new single-node cluster and its gateway.
fn run_contract_tests(module: &str) {
    let python = require_cached("venv/bin/python");
    let node_modules = require_cached("openapi-typescript/node_modules");
    let _permit = ClusterPermit::acquire_loaded();
    let centre = fs::read_to_string(format!("{DIR}/centre.toml")).expect("readable");
    let world = bootstrap_for_http(module, &centre);
    let identity = world.data_path("gateway.identity").display().to_string();
    world.must_run(&["identity", "issue", "web-kyiv", "--out", &identity]);
    let address = reserve_address();
    let pages = format!("[pages]\naddress = \"http://{address}\"\n");
    let gateway = Gateway::serve(&world, "kyiv", &address, &pages);
    let mut command = Command::new(python);
    for principal in ["crm", "scoped", "setup"] {
        let key = world.must_run(&["identity", "key", "add", principal, "--name", "contract"]);
        command.env(format!("KEY_{principal}"), key.trim());
    }
    for user in ["anna", "olena"] {
        let link = world.must_run(&["identity", "invite", user, "--address", &gateway.web_app_url]);
        command.env(format!("INVITATION_{user}"), link.trim());
    }
    command.env("GATEWAY_URL", &gateway.web_app_url).env("NODE_MODULES", node_modules);
    command.env("NO_PROXY", "*").env("no_proxy", "*");
    let output = command.args(["-B", "-m", "unittest", module]).current_dir(DIR).output();
    let output = output.expect("Python starts");
    assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
}

#[test]
fn events_and_pages_have_no_gaps_or_duplicates() {
    run_contract_tests("test_events");
}

#[test]
fn generated_clients_work_unchanged() {
    run_contract_tests("test_clients");
}

#[test]
fn schemathesis_finds_no_undocumented_response() {
    run_contract_tests("test_schemathesis");
}

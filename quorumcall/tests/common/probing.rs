//! A minimal centre, and helpers that poll its HTTP endpoints.

use std::fs::{self};
use std::process::Child;
use std::thread;
use std::time::{Duration, Instant};

use crate::http::send;
use crate::world::{TEST_TIMEOUT, World, text};

const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [{ id = "support", name = "Support", channels = ["email"] }]
principal = [
    { id = "web", roles = ["gateway"] },
    { id = "crm", roles = ["ingress", "viewer"], site = "kyiv" },
    { id = "olena", roles = ["supervisor"] },
]
"#;

pub const EMAIL: &str = r#"{ "queue": "support", "channel": "email" }"#;

/// A child process that is killed when dropped.
pub struct Process(pub Child);

impl Drop for Process {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts a single node and issues `gateway.identity`. Also returns an `Authorization` header.
pub fn bootstrap(name: &str) -> (World, String) {
    let world = World::bootstrap_single(name);
    let path = |name| world.data_path(name).display().to_string();
    fs::write(path("centre.toml"), CENTRE).expect("writable");
    world.must_run(&["apply", "-f", &path("centre.toml"), "--yes", "--reason", "test"]);
    world.must_run(&["identity", "issue", "web", "--out", &path("gateway.identity")]);
    let key = world.must_run(&["identity", "key", "add", "crm", "--name", "test"]);
    (world, format!("Authorization: Bearer {}", key.trim()))
}

/// Polls `read` until its result contains `expected`, and returns that result.
pub fn wait_for_text(expected: &str, read: impl Fn() -> String) -> String {
    let start = Instant::now();
    loop {
        let found = read();
        if found.contains(expected) {
            return found;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "expected {expected:?} in: {found}");
        thread::sleep(Duration::from_millis(100));
    }
}

/// Returns a response's status and body, separated by a space.
pub fn get(address: &str, path: &str) -> String {
    let response = send(address, &format!("GET {path}"), "", "");
    let status = response.status;
    format!("{status} {}", text(&response.bytes()))
}

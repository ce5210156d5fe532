//! A gateway process and a minimal HTTP client.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use rustix::process::Pid;
use serde_json::Value;
use test_support::quorumcall_binary;

use crate::world::{TEST_TIMEOUT, World, json as parsed, reserve_address, wait_for_listener};

pub const GUIDE: &str = include_str!("../../../docs/http.md");

/// A running `quorumcall gateway` process under test.
pub struct Gateway {
    process: Child,
    pub address: String,
    /// URL of the web app.
    pub web_app_url: String,
}

impl Drop for Gateway {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// An HTTP response whose body has not been read yet.
pub struct HttpResponse {
    pub status: u16,
    pub headers: BTreeMap<String, String>,
    pub body: BufReader<TcpStream>,
}

/// Sends an HTTP request to `address` and reads the response's status line and headers.
pub fn send(address: &str, request: &str, headers: &str, body: &str) -> HttpResponse {
    send_bytes(address, request, headers, body.as_bytes())
}

/// Like [`send`], with a binary body.
pub fn send_bytes(address: &str, request: &str, headers: &str, body: &[u8]) -> HttpResponse {
    let mut stream = TcpStream::connect(address).expect("the peer is listening");
    stream.set_read_timeout(Some(TEST_TIMEOUT)).expect("a time");
    let length = body.len();
    let head = format!(
        "{request} HTTP/1.1\r\nHost: here\r\nConnection: close\r\nContent-Length: {length}\r\n{headers}\r\n"
    );
    stream.write_all(&[head.as_bytes(), body].concat()).expect("the peer is reading");
    let mut body = BufReader::new(stream);
    let (status_line, headers) = test_support::read_http_head(&mut body).expect("a response");
    let status = status_line.split(' ').nth(1).expect("a status").parse().expect("a number");
    HttpResponse { status, headers, body }
}

impl HttpResponse {
    pub fn json(self) -> Value {
        serde_json::from_slice(&self.bytes()).unwrap_or_default()
    }

    pub fn bytes(mut self) -> Vec<u8> {
        let length = self.headers.get("content-length").map_or(0, |n| n.parse().expect("a number"));
        let mut body = vec![0; length];
        self.body.read_exact(&mut body).expect("a body");
        body
    }

    /// Returns the next event for `contact` and its resume ID, or `None` at the end of the stream.
    pub fn next_contact_event(&mut self, contact: &str) -> Option<(Value, String)> {
        let mut id = String::new();
        loop {
            let mut line = String::new();
            if self.body.read_line(&mut line).ok()? == 0 {
                return None;
            }
            if let Some(place) = line.strip_prefix("id: ") {
                id = place.trim().to_owned();
            }
            if let Some(event) = line.strip_prefix("data: ").map(parsed)
                && event["subject"] == contact
            {
                return Some((event, id));
            }
        }
    }
}

impl Gateway {
    /// Returns the process ID.
    pub fn pid(&self) -> Pid {
        Pid::from_child(&self.process)
    }

    pub fn start(world: &World) -> Self {
        let identity = world.data_path("gateway.identity").display().to_string();
        world.must_run(&["identity", "issue", "web-kyiv", "--out", &identity]);
        Self::serve(world, "kyiv", &reserve_address(), "")
    }

    /// Starts a gateway for `site`, using the identity file `gateway.identity` and appending
    /// `extra_settings` to its configuration.
    pub fn serve(world: &World, site: &str, address: &str, extra_settings: &str) -> Self {
        Self::start_binary(
            Path::new(quorumcall_binary()),
            &world.data_path(""),
            site,
            address,
            extra_settings,
        )
    }

    /// Starts a gateway for `site` from `binary`, with its files in `dir` and `extra_settings`
    /// appended to its configuration.
    pub fn start_binary(
        binary: &Path,
        dir: &Path,
        site: &str,
        address: &str,
        extra_settings: &str,
    ) -> Self {
        // Several gateways may share a directory.
        let file = |kind: &str| dir.join(format!("gateway-{}.{kind}", address.replace(':', "-")));
        let config = file("toml");
        let text = format!(
            "identity = \"gateway.identity\"\nsite = \"{site}\"\n[http]\nlisten = \"{address}\"\n{extra_settings}"
        );
        fs::write(&config, text).expect("writable");
        let log = fs::File::create(file("err")).expect("writable");
        let process = Command::new(binary)
            .args(["gateway", "run", "--config"])
            .arg(config)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .expect("the process starts");
        wait_for_listener(address);
        Self { process, address: address.to_owned(), web_app_url: format!("http://{address}") }
    }

    pub fn request(&self, key: &str, request: &str, headers: &str, body: &str) -> HttpResponse {
        let headers = format!("Authorization: Bearer {key}\r\n{headers}");
        send(&self.address, request, &headers, body)
    }
}

/// Bootstraps a single-node cluster with the contact centre configuration from the HTTP guide, plus
/// `extra_config`.
pub fn bootstrap_for_http(name: &str, extra_config: &str) -> World {
    let world = World::bootstrap_single(name);
    let (_, centre) =
        GUIDE.split_once("cat >first.toml <<'END'\n").expect("the guide contains the example");
    let (centre, _) = centre.split_once("\nEND\n").expect("the guide contains the example");
    let file = world.data_path("first.toml");
    fs::write(&file, format!("{centre}\n{extra_config}")).expect("writable");
    let file = file.display().to_string();
    world.must_run(&["apply", "-f", &file, "--yes", "--reason", "first contact"]);
    world
}

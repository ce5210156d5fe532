//! Replays requests on every route and compares status, headers and body with the responses of the
//! 5d74c742 gateway.
//!
//! The requests are in `tests/released/http`. After changing them, re-record the release's
//! responses:
//!
//! ```text
//! RECORD_RELEASED=PROGRAM cargo test --workspace --test all routes_match_release_before
//! ```
//!
//! `PROGRAM` is the released `quorumcall`, with its `quorumcall-node` in the same directory.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::path::Path;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

use jiff::Timestamp;
use serde_json::{Value, json};

use super::cluster::{ReleasedCluster, current_binary};
use super::environment::{AFTER_LEVEL_4, run_at};
use super::http_clients::HttpClient;
use super::json_diff::{Difference, differences};
use super::normalise::Normaliser;
use super::{DIR, provider, read_fixture};
use crate::http::Gateway;
use crate::receiver::{Delivery, start_receiver};
use crate::sites::text;
use crate::world::{TEST_TIMEOUT, loopback_ip, reserve_address};

const RESPONSES_FILE: &str = "http-5d74c742";
/// Delay before each request to an earlier release's binary, to let it settle. A fixed delay is
/// needed because no response shows when it has settled.
const SETTLE_DELAY: Duration = Duration::from_millis(300);

/// Strings in HTTP responses that have been extended since the earlier release, as (old, new)
/// pairs.
const EXTENDED_STRINGS: [(&str, &str); 1] = [("GET, DELETE", "GET, HEAD, DELETE, PATCH")];
/// The recorded request for a 405 response uses a method that is now supported, so it is replayed
/// with another.
const UNSUPPORTED_METHOD: (&str, &str) = ("PATCH /v1/contacts/call-1", "POST /v1/contacts/call-1");
/// JSON path of the human-readable explanation in an HTTP error response. Its wording may change
/// between releases, because clients use the `code` field.
const PROBLEM_DETAIL_PATH: &str = "/body/detail";

/// The start of the script's last part, which waits for an orphaned e-mail to return to its queue.
const ORPHANED_MAIL_REQUEST: &str = "PUT /v1/contacts/mail-2 ";

/// A gateway and its HTTP clients, in front of a cluster whose data was written by an earlier
/// release.
struct HttpScenario {
    clients: BTreeMap<String, HttpClient>,
    /// Receives the webhook requests that the gateway sends.
    deliveries: Receiver<Delivery>,
    normaliser: Normaliser,
    gateway: Gateway,
    cluster: ReleasedCluster,
}

impl HttpScenario {
    /// Starts the cluster and gateway from `binary`, replacing the configured external servers with
    /// local ones.
    fn start(binary: &Path) -> Self {
        let cluster = ReleasedCluster::start(binary, "5d74c742");
        let ReleasedCluster { dir, operator, .. } = &cluster;
        let (gateway_address, (receiver, deliveries)) = (reserve_address(), start_receiver());
        let provider = provider::start(dir);
        let centre = read_fixture("http.toml").replace("PROVIDER", &provider);
        let file = |name: &str| dir.join(name).display().to_string();
        fs::write(file("more.toml"), centre).expect("writable");
        let must =
            |line: &str| operator.run_ok(&line.split(' ').collect::<Vec<_>>()).trim().to_owned();
        cluster.wait_for_lost_agents();
        fs::copy(file("cluster/operator.identity"), file("gateway.identity")).expect("writable");
        must("webhook remove crm --yes --reason test");
        // Otherwise these agents would go offline at an unpredictable point in the scenario.
        must("agent log-out anna oksana petro --yes --reason test");
        operator.run_ok(&["apply", "-f", &file("more.toml"), "--yes", "--reason", "test"]);
        // His move may already have expired.
        operator.run(&["agent", "end-move", "petro", "--yes", "--reason", "test"]);

        let mut clients = BTreeMap::<String, HttpClient>::new();
        let mut set_variable = |who: &str, name: &str, value: String| {
            clients.entry(who.to_owned()).or_default().variables.insert(name.to_owned(), value);
        };
        for person in ["operator", "anna", "oksana"] {
            let link =
                must(&format!("identity invite {person} --address http://{gateway_address}"));
            set_variable(
                person,
                "invitation",
                link.rsplit('=').next().expect("a secret").to_owned(),
            );
        }
        for person in ["operator", "anna"] {
            set_variable(
                person,
                "soon",
                (Timestamp::now() + Duration::from_secs(3_600)).to_string(),
            );
        }
        // Another site's web app, which is never contacted.
        let other = format!("{}:1", loopback_ip());
        set_variable("nobody", "other", format!("http://{other}"));
        set_variable("admin", "receiver", receiver.clone());
        set_variable("screen", "key", must("identity key add crm --name screen"));
        for (binary, principal) in [("crm", "crm"), ("admin", "operator")] {
            let key = must(&format!("identity key add {principal} --name {binary}"));
            clients.entry(binary.to_owned()).or_default().key = Some(key);
        }
        let pages = format!(
            "[pages]\naddress = \"http://{gateway_address}\"\nothers = [\"http://{other}\"]\n"
        );
        let gateway = Gateway::start_binary(binary, dir, "kyiv", &gateway_address, &pages);
        let addresses = [
            (gateway_address, "GATEWAY"),
            (provider, "PROVIDER"),
            (receiver, "RECEIVER"),
            (other, "OTHER"),
        ];
        let normaliser = Normaliser { addresses, has_changed_state: false };
        Self { clients, deliveries, normaliser, gateway, cluster }
    }

    /// Shortens the orphan timeout. Earlier in the script, a reconnection would end a call.
    fn shorten_orphan_timeout(&self) {
        let file = self.cluster.dir.join("more.toml");
        let centre = fs::read_to_string(&file).expect("readable");
        let (settings, _) = centre.split_once("[[").expect("settings come first");
        let settings = settings.replace("orphan_after = \"10m\"", "orphan_after = \"100ms\"");
        fs::write(&file, settings).expect("writable");
        let file = file.to_str().expect("UTF-8");
        self.cluster.operator.run_ok(&["apply", "-f", file, "--yes", "--reason", "test"]);
    }

    /// Executes one line of the request script, and returns the response in the format of the
    /// recorded fixtures.
    fn run_line(&mut self, line: &str) -> Value {
        let (who, what) = line.split_once(' ').expect("the line names the requester");
        let what = if what == UNSUPPORTED_METHOD.0 { UNSUPPORTED_METHOD.1 } else { what };
        if what.starts_with(ORPHANED_MAIL_REQUEST) {
            self.shorten_orphan_timeout();
        }
        let client = self.clients.entry(who.to_owned()).or_default();
        let mut answer = match line.strip_prefix("hook gets ") {
            Some(wanted) => {
                let mut sent =
                    std::iter::from_fn(|| self.deliveries.recv_timeout(TEST_TIMEOUT).ok());
                let sent = sent.find(|sent| text(&sent.body).contains(wanted)).expect(line);
                json!({ "headers": sent.headers, "body": sent.event() })
            }
            None => client.run_line(what, &self.gateway.address),
        };
        if what.ends_with("openapi.json") {
            // A gateway test compares this document with the release's.
            answer["body"] = Value::Null;
        }
        if let Some(Value::Object(time_series)) = answer.pointer_mut("/body/queues") {
            // A new queue's time series may take up to ten seconds to appear.
            time_series.remove("help");
        }
        if let Some(Value::String(vary)) = answer.pointer_mut("/headers/vary") {
            // Unlike in the release, static files are compressed on request.
            *vary = vary.replace("accept-encoding\n", "");
        }
        if let Some(Value::String(policy)) = answer.pointer_mut("/headers/content-security-policy")
        {
            // Unlike in the release, pages may play downloaded audio, and other gateways' recordings.
            if let (Some(start), Some(end)) = (policy.find(" blob:"), policy.find("; connect-src"))
            {
                policy.replace_range(start..end, "");
            }
            // They may also frame the gateways, for the originals of e-mails.
            policy.truncate(policy.find("; frame-src 'self'").unwrap_or(policy.len()));
        }
        self.normaliser.has_changed_state |= what.starts_with("PUT ");
        self.normaliser.normalise(&mut answer, "");
        answer["asked"] = json!(line);
        answer
    }

    /// Repeats the request recorded in `old`, and returns the differences in the response that
    /// would break an existing client. Reads are retried until the gateway's node has caught up.
    fn compare(&mut self, old: &Value, timeout: Duration) -> Vec<String> {
        let line = old["asked"].as_str().expect("a line");
        let start = Instant::now();
        loop {
            // Repeat contacts are incomplete only until the node's first erasure scan has ended.
            let is_exempt = |it: &Difference<'_>| {
                it.field == PROBLEM_DETAIL_PATH
                    || it.field == "/body/incomplete" && line.ends_with("&repeat_days=1")
            };
            let found = differences(old, &self.run_line(line), &is_exempt);
            if found.is_empty() || !line.contains(" GET /") || start.elapsed() > timeout {
                return found.iter().map(|difference| format!("{line}: {difference}")).collect();
            }
            test_support::back_off(start);
        }
    }
}

fn requests() -> Vec<String> {
    let is_request = |line: &&str| !line.is_empty() && !line.starts_with('#');
    read_fixture("http").lines().filter(is_request).map(str::to_owned).collect()
}

fn record(program: &Path) {
    let mut scenario = HttpScenario::start(program);
    let mut file = File::create(format!("{DIR}/{RESPONSES_FILE}")).expect("writable");
    for line in requests() {
        std::thread::sleep(SETTLE_DELAY);
        writeln!(file, "{}", scenario.run_line(&line)).expect("writable");
    }
}

fn assert_routes_match_release(mut scenario: HttpScenario) {
    let answers = EXTENDED_STRINGS
        .iter()
        .fold(read_fixture(RESPONSES_FILE), |all, (before, now)| all.replace(before, now));
    let answers: Vec<_> = answers.lines().map(crate::world::json).collect();
    let requested: Vec<_> = answers.iter().filter_map(|answer| answer["asked"].as_str()).collect();
    assert_eq!(requested, requests(), "the requests match the recorded ones");
    let mut found = Vec::new();
    for old in &answers {
        let timeout = if found.is_empty() { TEST_TIMEOUT } else { Duration::ZERO };
        found.extend(scenario.compare(old, timeout));
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn routes_match_release_before_finalising_upgrade() {
    run_at(AFTER_LEVEL_4, || match std::env::var_os("RECORD_RELEASED") {
        Some(program) => record(Path::new(&program)),
        None => assert_routes_match_release(HttpScenario::start(current_binary())),
    });
}

#[test]
fn routes_match_release_after_finalising_upgrade() {
    run_at(AFTER_LEVEL_4, || {
        let scenario = HttpScenario::start(current_binary());
        scenario.cluster.finalise_upgrade();
        assert_routes_match_release(scenario);
    });
}

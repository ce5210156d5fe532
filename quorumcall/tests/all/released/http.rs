//! Replays requests on every route and compares status, headers and body with the responses of the
//! 5d74c742 gateway.
//!
//! The requests are in `tests/released/http`. After changing them, re-record the release's
//! responses:
//!
//! ```text
//! RECORD_RELEASED=PROGRAM cargo test -p quorumcall --test all released::http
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
use test_support::Turn;

use super::askers::Asker;
use super::steady::{RELEASED_MS, Steady};
use super::{FOLDER, Opened, PROGRAM, differences, kept, unpack};
use crate::cities::text;
use crate::http::Gateway;
use crate::pages::provider::Provider;
use crate::receiver::{Delivery, receiver};
use crate::world::{PATIENCE, address, host};

const ANSWERS: &str = "http-5d74c742";
/// Time for the released binary to settle before each request. No response indicates that it has.
const REST: Duration = Duration::from_millis(300);

/// Strings that have been extended since the release, as (old, new) pairs.
const GROWN: [(&str, &str); 1] = [("GET, DELETE", "GET, HEAD, DELETE")];
/// The human-readable explanation of a problem, whose wording may differ. Clients use its `code`.
const DETAIL: &str = "/body/detail";

/// A gateway in front of the released cluster, and its clients.
struct Story {
    askers: BTreeMap<String, Asker>,
    /// Webhook deliveries.
    deliveries: Receiver<Delivery>,
    steady: Steady,
    gateway: Gateway,
    _provider: Provider,
    opened: Opened,
}

impl Story {
    /// Sets up what the requests need and replaces the configured servers with local ones. Returns
    /// `None` if the OpenID provider is not installed.
    fn begin(program: &Path) -> Option<Self> {
        let opened = Opened::start(program, unpack("5d74c742.tar.xz"));
        let Opened { folder, operator, .. } = &opened;
        let (here, (receiver, deliveries)) = (address(), receiver());
        let provider = Provider::listen(folder, &here)?;
        let centre = kept("http.toml").replace("PROVIDER", &provider.address);
        let file = |name: &str| folder.join(name).display().to_string();
        fs::write(file("more.toml"), centre).expect("writable");
        let must =
            |line: &str| operator.must(&line.split(' ').collect::<Vec<_>>()).trim().to_owned();
        opened.until_agents_are_lost();
        // Log time resumes from where the release stopped until the nodes have compared clocks.
        operator.until(&["agent", "list", "--linearizable"], |json| {
            json["freshness"]["now_ms"].as_i64() > Some(RELEASED_MS)
        });
        fs::copy(file("cluster/operator.identity"), file("gateway.identity")).expect("writable");
        must("webhook remove crm --yes --reason test");
        // Otherwise these agents would go offline at an unpredictable point in the scenario.
        must("agent log-out anna oksana petro --yes --reason test");
        operator.must(&["apply", "-f", &file("more.toml"), "--yes", "--reason", "test"]);
        // His move may already have expired.
        operator.run(&["agent", "end-move", "petro", "--yes", "--reason", "test"]);

        let mut askers = BTreeMap::<String, Asker>::new();
        let mut tell = |who: &str, name: &str, value: String| {
            askers.entry(who.to_owned()).or_default().known.insert(name.to_owned(), value);
        };
        for person in ["operator", "anna", "oksana"] {
            let link = must(&format!("identity invite {person} --address http://{here}"));
            tell(person, "invitation", link.rsplit('=').next().expect("a secret").to_owned());
        }
        for person in ["operator", "anna"] {
            tell(person, "soon", (Timestamp::now() + Duration::from_secs(3_600)).to_string());
        }
        // Another site's web app, which is never contacted.
        let other = format!("{}:1", host());
        tell("nobody", "other", format!("http://{other}"));
        tell("admin", "receiver", receiver.clone());
        tell("screen", "key", must("identity key add crm --name screen"));
        for (program, principal) in [("crm", "crm"), ("admin", "operator")] {
            let key = must(&format!("identity key add {principal} --name {program}"));
            askers.entry(program.to_owned()).or_default().key = Some(key);
        }
        let pages =
            format!("[pages]\naddress = \"http://{here}\"\nothers = [\"http://{other}\"]\n");
        let gateway = Gateway::run(program, folder, "kyiv", &here, &pages);
        let addresses = [
            (here, "GATEWAY"),
            (provider.address.clone(), "PROVIDER"),
            (receiver, "RECEIVER"),
            (other, "OTHER"),
        ];
        let steady = Steady { addresses, has_acted: false };
        Some(Self { askers, deliveries, steady, gateway, _provider: provider, opened })
    }

    /// Executes a line and returns the response in its recorded form.
    fn ask(&mut self, line: &str) -> Value {
        let (who, what) = line.split_once(' ').expect("the line names the requester");
        let asker = self.askers.entry(who.to_owned()).or_default();
        let mut answer = match line.strip_prefix("hook gets ") {
            Some(wanted) => {
                let mut sent = std::iter::from_fn(|| self.deliveries.recv_timeout(PATIENCE).ok());
                let sent = sent.find(|sent| text(&sent.body).contains(wanted)).expect(line);
                json!({ "headers": sent.headers, "body": sent.event() })
            }
            None => asker.ask(what, &self.gateway.address, &self.opened.folder),
        };
        if what.ends_with("openapi.json") {
            // A gateway test compares this document with the release's.
            answer["body"] = Value::Null;
        }
        if let Some(Value::Object(curves)) = answer.pointer_mut("/body/queues") {
            // A new queue's time series may take up to ten seconds to appear.
            curves.remove("help");
        }
        if let Some(Value::String(vary)) = answer.pointer_mut("/headers/vary") {
            // Unlike in the release, static files are compressed on request.
            *vary = vary.replace("accept-encoding\n", "");
        }
        self.steady.has_acted |= what.starts_with("PUT ");
        self.steady.make(&mut answer, "");
        answer["asked"] = json!(line);
        answer
    }

    /// Returns the differences that would break a client of `old`. Reads are retried until the
    /// gateway's node has caught up.
    fn compare(&mut self, old: &Value, patience: Duration) -> Vec<String> {
        let line = old["asked"].as_str().expect("a line");
        let begun = Instant::now();
        loop {
            let mut found = Vec::new();
            let is_open = |place: &str, _: &Value| place.ends_with(DETAIL);
            differences(old, &self.ask(line), line, &is_open, &mut found);
            if found.is_empty() || !line.contains(" GET /") || begun.elapsed() > patience {
                return found;
            }
            test_support::back_off(begun);
        }
    }
}

fn requests() -> Vec<String> {
    let is_request = |line: &&str| !line.is_empty() && !line.starts_with('#');
    kept("http").lines().filter(is_request).map(str::to_owned).collect()
}

fn record(program: &Path) {
    let mut story = Story::begin(program).expect("a provider");
    let mut file = File::create(format!("{FOLDER}/{ANSWERS}")).expect("writable");
    for line in requests() {
        std::thread::sleep(REST);
        writeln!(file, "{}", story.ask(&line)).expect("writable");
    }
}

#[test]
fn routes_match_release_before_and_after_finalising_upgrade() {
    let _addresses = test_support::claim("released");
    let _turn = Turn::quiet();
    if let Some(program) = std::env::var_os("RECORD_RELEASED") {
        return record(Path::new(&program));
    }
    let answers = GROWN.iter().fold(kept(ANSWERS), |all, (before, now)| all.replace(before, now));
    let answers: Vec<_> = answers.lines().map(crate::world::json).collect();
    let asked: Vec<_> = answers.iter().filter_map(|answer| answer["asked"].as_str()).collect();
    assert_eq!(asked, requests(), "the requests match the recorded ones");
    for is_finalized in [false, true] {
        let Some(mut story) = Story::begin(Path::new(PROGRAM)) else { return };
        if is_finalized {
            let finalize = ["cluster", "finalize-upgrade", "--yes", "--reason", "test"];
            story.opened.operator.until_answered(&finalize, |output| output.status.success());
        }
        let mut found = Vec::new();
        for old in &answers {
            let patience = if found.is_empty() { PATIENCE } else { Duration::ZERO };
            found.extend(story.compare(old, patience));
        }
        assert!(found.is_empty(), "finalized: {is_finalized}\n{}", found.join("\n"));
    }
}

//! Metrics of three in-process daemons with real sockets and disks.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::{env, fs};

use acd::channel::Channel;
use acd::command::{ConfigCommand, ContactCommand, Enqueue};
use acd::config::{AgentConfig, Assignment, Capacity, Grade, QueueConfig};
use acd::ids::{AgentId, ContactId, QueueId};
use acd::roles::Role;
use node::environment::{SystemClock, WallClock};
use node::submit::Answer;
use proto::api::v1::ReportHttpsRequest;
use proto::api::v1::gateway_certificates_client::GatewayCertificatesClient;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::common::*;

const OPENMETRICS: &str = "Accept: application/openmetrics-text; version=1.0.0\r\n";

// -- A cluster ----------------------------------------------------------------------------------------

fn queue() -> QueueId {
    QueueId::new("billing").unwrap()
}

/// Bootstraps a cluster with metrics enabled.
async fn cluster_with_metrics(sites: &[&str]) -> Cluster {
    let settings = "\n[metrics]\nlisten = \"127.0.0.1:0\"\n";
    Cluster::bootstrap_with_options(ClusterOptions { sites, settings, ..ClusterOptions::default() })
        .await
}

/// Bootstraps three nodes with a queue, an offline agent and a waiting caller.
async fn bootstrap_centre() -> Cluster {
    let cluster = cluster_with_metrics(&SITES).await;
    cluster.grant("edge", &[Role::Ingress], Some("lviv")).await;
    let config = QueueConfig::new(queue(), label("Billing"));
    cluster.reply(1, ADMIN, ConfigCommand::PutQueue { config, expected: None }).await;
    let config = AgentConfig {
        id: AgentId::new("anna").unwrap(),
        name: label("Anna"),
        home_site: site("kyiv"),
        skills: Vec::new(),
        queues: vec![Assignment { queue: queue(), grade: Grade::new(1).unwrap() }],
        capacity: Capacity::default(),
    };
    cluster.reply(1, ADMIN, ConfigCommand::PutAgent { config, expected: None }).await;
    cluster.reply(2, "edge", ContactCommand::Enqueue(call("c1"))).await;
    cluster
}

impl Cluster {
    fn metrics_address(&self, number: usize) -> SocketAddr {
        self.running[number - 1].as_ref().unwrap().metrics_address().unwrap()
    }

    async fn scrape(&self, number: usize) -> Scrape {
        let answer = get(self.metrics_address(number), OPENMETRICS).await;
        Scrape::parse(&answer)
    }

    /// Scrapes the metrics of all nodes until the results satisfy `condition`.
    async fn scrape_until(&self, what: &str, condition: impl Fn(&[Scrape]) -> bool) -> Vec<Scrape> {
        wait_for(what, async || {
            let mut scrapes = Vec::new();
            for number in 1..=SITES.len() {
                scrapes.push(self.scrape(number).await);
            }
            condition(&scrapes).then_some(scrapes)
        })
        .await
    }
}

fn call(id: &str) -> Enqueue {
    Enqueue::new(ContactId::new(id).unwrap(), queue(), Channel::Voice)
}

// -- Scraping -----------------------------------------------------------------------------------------

/// Sends `bytes` and reads until the server closes or resets the connection.
async fn exchange(address: SocketAddr, bytes: &[u8]) -> String {
    let mut stream = TcpStream::connect(address).await.unwrap();
    // The server may close the connection before reading all of a bad request.
    let _ = stream.write_all(bytes).await;
    read_response(stream).await
}

async fn read_response(mut stream: TcpStream) -> String {
    let mut answer = Vec::new();
    let read = tokio::time::timeout(TEST_TIMEOUT, stream.read_to_end(&mut answer)).await;
    // Ignore a reset: the response has been delivered by then.
    let _ = read.expect("the connection is closed");
    String::from_utf8(answer).unwrap()
}

async fn get(address: SocketAddr, headers: &str) -> String {
    exchange(address, format!("GET /metrics HTTP/1.1\r\nHost: node\r\n{headers}\r\n").as_bytes())
        .await
}

type Labels = BTreeMap<String, String>;

/// The parsed result of scraping a node's metrics.
#[derive(Debug, Default)]
struct Scrape {
    /// Metric types by sample name, including any `_total` or `_info` suffix.
    types: BTreeMap<String, String>,
    /// The names and help texts of the metric families, in order.
    families: Vec<(String, String)>,
    samples: Vec<(String, Labels, f64)>,
}

impl Scrape {
    /// Parses an HTTP response in the OpenMetrics text format.
    fn parse(response: &str) -> Self {
        let (head, body) =
            response.split_once("\r\n\r\n").unwrap_or_else(|| panic!("{response:?}"));
        assert!(head.starts_with("HTTP/1.1 200 OK\r\n"), "{head}");
        let head = head.to_ascii_lowercase();
        assert!(head.contains("\r\ncontent-type: application/openmetrics-text; version=1.0.0"));
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")).unwrap();
        assert_eq!(length.parse(), Ok(body.len()), "the response is complete");
        let body = body.strip_suffix("# EOF\n").unwrap();
        let mut scrape = Self::default();
        let mut help = ("", "");
        for line in body.lines() {
            if let Some(line) = line.strip_prefix("# HELP ") {
                help = line.split_once(' ').unwrap();
            } else if let Some(line) = line.strip_prefix("# TYPE ") {
                let (name, kind) = line.split_once(' ').unwrap();
                let suffix = match kind {
                    "counter" => "_total",
                    "info" => "_info",
                    "gauge" | "histogram" => "",
                    other => panic!("{other}"),
                };
                let earlier = scrape.types.insert(format!("{name}{suffix}"), kind.to_owned());
                assert_eq!(earlier, None, "{name} is exported once");
                assert_eq!(help.0, name, "help comes before the type");
                scrape.families.push((format!("{name}{suffix}"), help.1.to_owned()));
            } else if !line.starts_with('#') {
                scrape.samples.push(parse_sample(line));
            }
        }
        scrape
    }

    fn find(&self, name: &str, labels: &[(&str, &str)]) -> Option<f64> {
        let wanted: Labels = labels.iter().map(|(k, v)| ((*k).into(), (*v).into())).collect();
        let mut found = self.samples.iter().filter(|(n, l, _)| n == name && *l == wanted);
        let value = found.next().map(|(_, _, value)| *value);
        assert!(found.next().is_none(), "{name} {labels:?} twice");
        value
    }

    fn value(&self, name: &str, labels: &[(&str, &str)]) -> f64 {
        self.find(name, labels).unwrap_or_else(|| panic!("{name} {labels:?} is not exported"))
    }

    fn get(&self, name: &str) -> f64 {
        self.value(name, &[])
    }

    /// Returns the key in `types` of a sample's family.
    fn family(&self, name: &str) -> &str {
        let of_histogram = ["_bucket", "_sum", "_count"].iter();
        let bare = of_histogram.filter_map(|suffix| name.strip_suffix(suffix));
        let mut names = [name].into_iter().chain(bare);
        let found = names.find_map(|name| self.types.get_key_value(name));
        found.unwrap_or_else(|| panic!("{name} has no type")).0
    }
}

/// Parses a sample: `name{key="value",…} number`.
fn parse_sample(line: &str) -> (String, Labels, f64) {
    let (named, number) = line.rsplit_once(' ').unwrap();
    let (name, labels) = match named.split_once('{') {
        None => (named, ""),
        Some((name, labels)) => (name, labels.strip_suffix('}').unwrap()),
    };
    // No label here contains a comma or a quote.
    let pairs = labels.split(',').filter(|pair| !pair.is_empty());
    let pairs = pairs.map(|pair| {
        let (key, value) = pair.split_once('=').unwrap();
        (key.to_owned(), value.strip_prefix('"').unwrap().strip_suffix('"').unwrap().to_owned())
    });
    (name.to_owned(), pairs.collect(), number.parse().unwrap())
}

// -- The document -------------------------------------------------------------------------------------

/// The marker that precedes the generated table in the metrics documentation page.
const TABLE_START: &str = "<!-- The table is made from a scrape. -->\n";
const TABLE_END: &str = "<!-- End of the table. -->\n";

fn path() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/metrics.md")
}

/// Splits the metrics documentation page into the text before the generated table, the table, and
/// the text after it.
fn split_document() -> [String; 3] {
    let page = fs::read_to_string(path()).unwrap();
    let (before, rest) = page.split_once(TABLE_START).unwrap();
    let (table, after) = rest.split_once(TABLE_END).unwrap();
    [before, table, after].map(str::to_owned)
}

/// Renders one row per metric (name, type, labels, help text) in scrape order.
fn render_table(scrape: &Scrape) -> String {
    let mut labels: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (name, of_sample, _) in &scrape.samples {
        let keys = of_sample.keys().map(String::as_str).filter(|key| *key != "le");
        labels.entry(scrape.family(name)).or_default().extend(keys);
    }
    let rows = scrape.families.iter().map(|(name, help)| {
        let labels = labels.get(name.as_str()).into_iter().flatten();
        let labels: Vec<_> = labels.map(|label| format!("`{label}`")).collect();
        format!("| `{name}` | {} | {} | {help} |\n", scrape.types[name], labels.join(", "))
    });
    format!("| metric | type | labels | meaning |\n|---|---|---|---|\n{}", rows.collect::<String>())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn documented_table_matches_scrape() {
    let cluster = bootstrap_centre().await;
    // Only HTTPS certificates have a lifetime metric.
    cluster.grant("web", &[Role::Viewer], None).await;
    let lifetime_ms = 90 * 86_400_000;
    let expires_ms = Some(SystemClock.now_ms() + lifetime_ms);
    for node in 1..=3 {
        let channel = cluster.channel(node, &cluster.identity("web"));
        let client = GatewayCertificatesClient::with_origin(channel, origin());
        wait_for("the certificate is reported", async || {
            let report = ReportHttpsRequest { expires_ms, lifetime_ms: Some(lifetime_ms) };
            client.clone().report_https(report).await.ok()
        })
        .await;
    }
    // Wait until every family has samples, except the Linux-only ones.
    let scrapes = cluster
        .scrape_until("all is known", |scrapes| {
            scrapes.iter().all(|scrape| {
                let names = scrape.samples.iter().map(|(name, _, _)| scrape.family(name));
                let with: BTreeSet<_> = names.collect();
                let mut families = scrape.types.keys().map(String::as_str);
                // Only a holder forecasts its volume, and this centre has no off-site destination.
                let is_optional = |name: &str| {
                    name.starts_with("process_")
                        || name == "quorumcall_recordings_full_in_seconds"
                        || name == "quorumcall_backup_off_site_last_timestamp_seconds"
                };
                families.all(|name| with.contains(name) || is_optional(name))
            })
        })
        .await;
    if env::var_os("UPDATE_DOCS").is_some() {
        let [before, _, after] = split_document();
        let table = render_table(&scrapes[0]);
        let page = format!("{before}{TABLE_START}{table}{TABLE_END}{after}");
        fs::write(path(), page).unwrap();
    }
    let [_, documented, _] = split_document();
    for scrape in &scrapes {
        assert!(
            render_table(scrape) == documented,
            "docs/metrics.md is out of date: run `UPDATE_DOCS=1 cargo test -p quorumcall-node --test all metrics::`"
        );
    }
}

#[test]
fn documented_alert_metrics_exist() {
    let document = split_document();
    let rows = document[1].lines().filter_map(|row| row.strip_prefix("| `")?.split('`').next());
    let rows: BTreeSet<&str> = rows.collect();
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let mut seen = 0;
    for word in document.iter().flat_map(|part| part.split(|c| !is_part(c))) {
        let is_metric = ["quorumcall_", "process_"].iter().any(|start| word.starts_with(start));
        if !is_metric {
            continue;
        }
        seen += 1;
        let bare = word.strip_suffix("_bucket").unwrap_or(word);
        assert!(rows.contains(bare) || word.ends_with('_'), "{word} is not a metric");
    }
    assert!(seen > rows.len(), "metrics are mentioned in the prose as well as the rows");
}

// -- Values -------------------------------------------------------------------------------------------

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn metrics_reflect_cluster_and_node_state() {
    let cluster = bootstrap_centre().await;
    let billing = [("queue", "billing")];
    let scrapes = cluster
        .scrape_until("all have applied the same and hear of each other", |scrapes| {
            let applied = |scrape: &Scrape| scrape.get("quorumcall_raft_applied_index");
            let waits = |s: &Scrape| s.find("quorumcall_queue_waiting", &billing) == Some(1.0);
            let up = |s: &Scrape| {
                let up = s.samples.iter().filter(|(name, _, _)| name == "quorumcall_peer_up");
                up.map(|(_, _, value)| value).sum::<f64>() == 2.0
            };
            let knows = |s: &Scrape| s.find("quorumcall_clock_error_seconds", &[]).is_some();
            let leaders = scrapes.iter().map(|s| s.get("quorumcall_raft_leader")).sum::<f64>();
            leaders == 1.0
                && scrapes.iter().all(|s| applied(s) == applied(&scrapes[0]))
                && scrapes.iter().all(|s| waits(s) && up(s) && knows(s))
        })
        .await;
    for (number, scrape) in (1..).zip(&scrapes) {
        let expires_s = cluster.bootstrapped.nodes[number - 1].1.expires_s().unwrap();
        let site = SITES[number - 1];
        // Raft.
        assert!(scrape.get("quorumcall_raft_applied_index") > 0.0);
        assert!(scrape.get("quorumcall_raft_term") >= 1.0);
        assert!(
            scrape.get("quorumcall_raft_last_log_index")
                >= scrape.get("quorumcall_raft_committed_index")
        );
        assert_eq!(scrape.get("quorumcall_raft_voter"), 1.0);
        assert!(scrape.get("quorumcall_raft_leader_changes_total") >= 1.0);
        assert!(scrape.get("quorumcall_raft_heard_seconds") < TEST_TIMEOUT.as_secs_f64());
        // Contact centre.
        assert_eq!(scrape.value("quorumcall_contacts", &[("stage", "queued")]), 1.0);
        assert_eq!(scrape.value("quorumcall_contacts", &[("stage", "wrap-up")]), 0.0);
        let agents = |state| [billing[0], ("state", state)];
        assert_eq!(scrape.value("quorumcall_queue_agents", &agents("offline")), 1.0);
        assert_eq!(scrape.value("quorumcall_queue_agents", &agents("ready")), 0.0);
        assert_eq!(
            scrape.value("quorumcall_queue_offered_today", &billing),
            0.0,
            "the contact is still waiting"
        );
        assert!(scrape.value("quorumcall_queue_oldest_wait_seconds", &billing) < 60.0);
        assert!(scrape.value("quorumcall_queue_overdue_seconds", &billing) < 40.0);
        let active = [("site", site), ("state", "active")];
        assert_eq!(scrape.value("quorumcall_site_state", &active), 1.0);
        let lost = [("site", site), ("state", "lost")];
        assert_eq!(scrape.value("quorumcall_site_state", &lost), 0.0);
        assert_eq!(scrape.value("quorumcall_site_waiting", &[("site", "lviv")]), 1.0);
        let at_home = [("site", "kyiv"), ("state", "offline")];
        assert_eq!(scrape.value("quorumcall_site_agents", &at_home), 1.0);
        // Clocks: all nodes share this machine's clock.
        let peer = ((number % 3) + 1).to_string();
        let peer = [("peer", peer.as_str())];
        assert!(scrape.value("quorumcall_peer_clock_offset_seconds", &peer).abs() < 10.0);
        assert!(scrape.value("quorumcall_peer_round_trip_seconds", &peer) < 10.0);
        assert!(scrape.get("quorumcall_clock_error_seconds").abs() < 10.0);
        assert!(scrape.get("quorumcall_log_time_offset_seconds").abs() < 60.0);
        // Disk.
        assert!(scrape.get("quorumcall_log_bytes") > 0.0);
        assert!(scrape.get("quorumcall_log_flush_seconds_count") > 0.0);
        let last = scrape.value("quorumcall_log_flush_seconds_bucket", &[("le", "+Inf")]);
        assert_eq!(last, scrape.get("quorumcall_log_flush_seconds_count"));
        let (free, size) =
            (scrape.get("quorumcall_data_free_bytes"), scrape.get("quorumcall_data_size_bytes"));
        assert!(0.0 < free && free <= size, "{free} of {size}");
        assert_eq!(scrape.get("quorumcall_records_damaged_segments"), 0.0);
        // Process and node information.
        assert_eq!(scrape.get("quorumcall_certificate_expiry_timestamp_seconds"), expires_s as f64);
        let started = scrape.get("process_start_time_seconds");
        assert!((started - SystemClock.now_ms() as f64 / 1_000.0).abs() < 600.0);
        let node = number.to_string();
        let info = scrape.samples.iter().find(|(name, _, _)| name == "quorumcall_node_info");
        let (_, labels, _) = info.unwrap();
        assert_eq!((labels["node"].as_str(), labels["site"].as_str()), (node.as_str(), site));
        // Peers are connected.
        assert!(scrape.get("quorumcall_rpc_connections") >= 1.0);
        let probes = [("method", "quorumcall.peer.v1.Peer/Probe"), ("status", "OK")];
        assert!(scrape.value("quorumcall_rpc_requests_total", &probes) >= 1.0);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queue_with_agents_at_one_site_is_a_single_point_of_failure() {
    let cluster = bootstrap_centre().await;
    let count = wait_for("an assessment", async || {
        cluster.scrape(1).await.find("quorumcall_single_points_of_failure", &[])
    });
    assert!(count.await >= 1.0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_without_quorum_reports_neither_leadership_nor_quorum() {
    let mut cluster = cluster_with_metrics(&SITES).await;
    let gauges = |scrape: &Scrape| {
        ["quorumcall_raft_leader", "quorumcall_raft_quorum"].map(|name| scrape.get(name))
    };
    let leads = |scrape: &Scrape| gauges(scrape) == [1.0, 1.0];
    let scrapes = cluster.scrape_until("a node leads", |all| all.iter().any(leads)).await;
    let leader = scrapes.iter().position(leads).unwrap() + 1;
    for follower in (1..=SITES.len()).filter(|number| *number != leader) {
        cluster.stop(follower as u64).await;
    }
    let scrape = wait_for("the quorum is lost", async || {
        let scrape = cluster.scrape(leader).await;
        (scrape.get("quorumcall_raft_quorum") == 0.0).then_some(scrape)
    })
    .await;
    assert_eq!(gauges(&scrape), [0.0, 0.0]);
    let waiting = |scrape: &Scrape| scrape.find("quorumcall_contacts", &[("stage", "queued")]);
    assert_eq!(waiting(&scrapes[leader - 1]), Some(0.0));
    assert_eq!(waiting(&cluster.scrape(leader).await), None, "frozen values are omitted");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn commands_are_counted_at_receiving_node_and_leader() {
    let cluster = bootstrap_centre().await;
    let answers = |scrape: &Scrape, from, outcome| {
        scrape.value("quorumcall_commands_total", &[("from", from), ("outcome", outcome)])
    };
    let leader = |scrapes: &[Scrape]| {
        scrapes.iter().position(|scrape| scrape.get("quorumcall_raft_leader") == 1.0)
    };
    let before = cluster.scrape_until("somebody leads", |scrapes| leader(scrapes).is_some()).await;
    for number in 1..=3 {
        let hang_up = ContactCommand::HangUp { contact: ContactId::new("nobody").unwrap() };
        let hang_up = submission("edge", hang_up);
        wait_for("it is refused", async || {
            let answer = cluster.node(number).call(&hang_up).await;
            matches!(answer, Answer::Rejected { .. }).then_some(())
        })
        .await;
    }
    let after = cluster.scrape_until("somebody leads", |scrapes| leader(scrapes).is_some()).await;
    for (before, after) in before.iter().zip(&after) {
        let more = answers(after, "client", "refused") - answers(before, "client", "refused");
        assert_eq!(more, 1.0);
    }
    let by_peers = |scrapes: &[Scrape]| {
        scrapes.iter().map(|scrape| answers(scrape, "peer", "refused")).sum::<f64>()
    };
    assert_eq!(by_peers(&after) - by_peers(&before), 2.0, "two commands were forwarded");
    // The batches include the bootstrap and the test's first commands.
    let batches = |scrape: &Scrape| scrape.get("quorumcall_batch_commands_count");
    assert!(after.iter().map(batches).sum::<f64>() > 0.0);
    let committed = |scrape: &Scrape| answers(scrape, "client", "committed");
    let sum = after.iter().map(committed).sum::<f64>();
    assert!(sum >= 4.0);
    let timed = |scrape: &Scrape| scrape.get("quorumcall_command_seconds_count");
    assert!((1.0..=sum).contains(&after.iter().map(timed).sum::<f64>()));
}

// -- Requests -------------------------------------------------------------------------------------

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_requests_are_rejected_harmlessly() {
    let cluster = cluster_with_metrics(&["kyiv"]).await;
    let address = cluster.metrics_address(1);
    let send_request = |line: &str, more: &str| {
        let request = format!("{line} HTTP/1.1\r\nHost: node\r\n{more}\r\n");
        async move { exchange(address, request.as_bytes()).await }
    };
    let answer = send_request("GET /", "").await;
    assert!(answer.starts_with("HTTP/1.1 404 "), "{answer}");
    let answer = send_request("GET /metrics/", "").await;
    assert!(answer.starts_with("HTTP/1.1 404 "), "{answer}");
    for method in ["POST", "PUT", "DELETE", "HEAD", "OPTIONS", "BREW"] {
        let answer = send_request(&format!("{method} /metrics"), "").await;
        assert!(answer.starts_with("HTTP/1.1 405 "), "{answer}");
        assert!(answer.to_ascii_lowercase().contains("\r\nallow: get\r\n"), "{answer}");
    }
    let answer = send_request("GET /metrics", &format!("X: {}\r\n", "x".repeat(1 << 20))).await;
    assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 431 "), "{answer}");
    let answer = send_request("GET /metrics", &"X: y\r\n".repeat(1_000)).await;
    assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 431 "), "{answer}");
    let answer = send_request(&format!("GET /{}", "x".repeat(1 << 20)), "").await;
    assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 4"), "{answer}");
    let garbage: Vec<u8> =
        (0..100_000_u32).map(|n| (n.wrapping_mul(2_654_435_761) >> 24) as u8).collect();
    for garbage in [&garbage[..], &[0; 10], b"\x16\x03\x01", b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"] {
        let answer = exchange(address, garbage).await;
        assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 4"), "{answer}");
    }

    // The default format, for clients that do not request OpenMetrics.
    let answer = get(address, "").await;
    assert!(answer.starts_with("HTTP/1.1 200 OK\r\n"), "{answer}");
    let head = answer.to_ascii_lowercase();
    assert!(head.contains("\r\ncontent-type: text/plain; version=0.0.4;"), "{answer}");
    assert!(answer.contains("\n# TYPE quorumcall_commands_total counter\n"), "{answer}");
    assert!(answer.contains("\n# TYPE quorumcall_build_info gauge\n"), "{answer}");
    assert!(cluster.scrape(1).await.get("quorumcall_raft_applied_index") > 0.0);
    // The node continues to work.
    cluster.reply(1, ADMIN, put_skill("polish")).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idle_connections_are_limited_and_time_out() {
    let cluster = cluster_with_metrics(&["kyiv"]).await;
    let address = cluster.metrics_address(1);
    let mut idle_connections = Vec::new();
    for _ in 0..16 {
        idle_connections.push(TcpStream::connect(address).await.unwrap());
    }
    // Connections are accepted in order, so this one exceeds the limit, unless the machine stalled
    // until an idle connection timed out.
    let answer = get(address, OPENMETRICS).await;
    let is_open = |stream: &TcpStream| {
        stream.try_read(&mut [0]).is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
    };
    if idle_connections.iter().all(is_open) {
        assert_eq!(answer, "", "the connection limit is reached");
    }
    for stream in idle_connections {
        let answer = read_response(stream).await;
        assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 408 "), "{answer}");
    }
    let is_served = async || !get(address, OPENMETRICS).await.is_empty();
    wait_for("there is a place again", async || is_served().await.then_some(())).await;
}

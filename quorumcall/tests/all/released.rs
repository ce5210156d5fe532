//! What releases stored, opened by this program, and what their command lines gave, asked again.
//!
//! `tests/released` has the folders of clusters of three nodes as the programs of three releases left them, named after their
//! commits, with what command lines printed there just before.
//! - 32a586f, by version 2 of the rules: the answers to `lines`. `make` in that folder made it. `tables` has the columns
//!   that the same programs write into a pipe. `keys` has, by the source of that commit, the keys of JSON that is not among
//!   these answers.
//! - 5d74c742, by version 3: the answers to `lines-5d74c742`, without what ends some day, such as an agent's move; `ask-again`
//!   adds more. The cluster has what is new in these rules: whole ways of contacts, phones, teams, limits, breaks, dispositions, a provider,
//!   keys, an invitation, a webhook, a drill that is over, and an erased customer. [`http`] asks its gateway.
//! - 092e8bd4, at feature level 4: the answers to `lines-092e8bd4`. The cluster adds a numbering plan, queue and agent options, a
//!   wallboard key, an audit chain, an acknowledged alarm and a merged island. `092e8bd4-island` is the same cluster, stopped during
//!   a second island.
//!
//! These centres keep records for 400 days. From the end of January 2028 on, run this with an earlier clock (`faketime`).

mod askers;
mod backup;
mod files;
mod http;
mod printed;
mod steady;

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use serde_json::Value;
use test_support::Turn;

use crate::cities::{Operator, text};
use crate::world::AUTHORITIES;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released");
const PROGRAM: &str = env!("CARGO_BIN_EXE_quorumcall");

/// Ends of places in an answer that depend on when and where it is asked, on who leads or is connected, and on the
/// program, and texts for people. There must be a value of the same kind.
const MOMENTARY: [&str; 45] = [
    "/age_ms",
    "/agents/node",
    "/agents/presence",
    "/agents/site",
    "/applied",
    "/certificate_until_ms",
    "/clock_offset_ms",
    "/consequences",
    "/disk_free_bytes",
    "/disk_size_bytes",
    "/excluded/agents",
    "/free",
    "/freshness/node",
    "/freshness/site",
    "/head_of_line_ms",
    "/heard_ms",
    "/invited_until_ms",
    "/lag",
    "/leader",
    "/leader_site",
    "/load_now",
    "/load_then",
    "/not_ready",
    "/now_ms",
    "/occupancy",
    "/offline",
    "/oldest_wait_ms",
    "/part",
    "/program",
    "/queue_length_ms",
    "/returns_ms",
    "/round_trip_us",
    "/rule",
    "/rules_known",
    "/since_ms",
    "/site/agents",
    "/sites/agents",
    "/state",
    "/state_hash",
    "/term",
    "/text",
    "/unreachable",
    "/until_ms",
    "/upgrade/next",
    "/waited_ms",
];
/// Commands whose values are drawn anew, or depend on when the cluster notices that its agents are gone, and that days have passed.
const LOOSE: [&str; 7] = [
    "identity key add",
    "identity invite",
    "agent history",
    "contact show call-1 ",
    "report agents",
    "report queues --repeats",
    "report sites",
];
/// Lists that differ with time, or with who leads.
const PASSING: [&str; 8] = [
    "/acts",
    "/alarms",
    "/consequences",
    "/excluded",
    "/needed_now",
    "/survival/silent",
    "/tokens",
    "/upgrade/waits_for",
];
/// Lines that do what one of `lines` only plans, by the number of that one.
const ACTS: [(usize, &str); 3] = [
    (18, "apply -f centre.toml --yes --reason again -o json"),
    (20, "agent move anna --to billing --for 1h --yes --reason rush -o json"),
    (5, "site drain lviv --yes --reason works -o json"),
];

/// Lines whose answers have the keys in `keys`.
const KEYED: [&str; 8] = [
    "cluster finalize-upgrade --dry-run",
    "node keep 2",
    "cluster join-token --site odesa",
    "cluster revoke-token TOKEN",
    "snapshot save FILE --without-authority",
    "context add released",
    "context use released",
    "context remove released",
];
/// Lines about an alarm that is not raised.
const REFUSED: [&str; 2] =
    ["alarm shelve site-lost:lviv --for 1h -o json", "alarm unshelve site-lost:lviv -o json"];

/// The nodes, which end with the test.
struct Nodes(Vec<Child>);

impl Drop for Nodes {
    fn drop(&mut self) {
        for node in &mut self.0 {
            // It may have ended by itself.
            let _ = node.kill();
            let _ = node.wait();
        }
    }
}

/// The released folders. The nodes get the timing of distant cities: with that of near ones, a city is silent, or
/// another one leads, as soon as the machine is busy with other things.
fn unpack(archive: &str) -> PathBuf {
    let folder = test_support::folder(env!("CARGO_TARGET_TMPDIR"), &format!("released-{archive}"));
    let mut tar = Command::new("tar");
    tar.arg("-xf").arg(format!("{FOLDER}/{archive}")).arg("-C").arg(&folder);
    assert!(tar.status().expect("tar").success());
    for number in 1..=3 {
        let path = data(&folder, number).join("node.toml");
        let settings = std::fs::read_to_string(&path).expect("the node's settings");
        let settings = settings.replace("\"city\"", "\"wan\"").replace("\"metro\"", "\"wan\"");
        std::fs::write(&path, settings).expect("a file");
    }
    folder
}

/// The folder of a node.
fn data(folder: &Path, number: u64) -> PathBuf {
    folder.join(format!("cluster/node-{number}"))
}

fn said(folder: &Path, name: &str) -> String {
    std::fs::read_to_string(folder.join("said").join(name)).expect("it was kept")
}

/// A command of the daemon for a folder.
fn daemon(program: &Path, verb: &str, data: &Path) -> Command {
    let mut command = Command::new(program);
    command.args(["node", verb, "--data"]).arg(data);
    command
}

/// A place in an answer as the lists above have it: `/agents/site`, and not `agent list -o json/agents/3/site`.
fn place(path: &str) -> String {
    let names = path.split('/').skip(1).filter(|name| name.parse::<usize>().is_err());
    names.flat_map(|name| ["/", name]).collect()
}

fn is_momentary(place: &str) -> bool {
    // Metrics are of today, and of the last interval.
    // The state remembers a closed contact for five minutes.
    place.contains("/metrics/")
        || place.contains("/judged_by/")
        || place == "/closed"
        || MOMENTARY.iter().any(|end| place.ends_with(end))
}

/// What a program that reads the old answer would miss in the new one. `is_open`: whether another value may be at a
/// place now than the old one.
fn differences(
    old: &Value,
    new: &Value,
    path: &str,
    is_open: &dyn Fn(&str, &Value) -> bool,
    found: &mut Vec<String>,
) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, old) in old {
                let path = format!("{path}/{key}");
                match new.get(key) {
                    Some(new) => differences(old, new, &path, is_open, found),
                    None => found.push(format!("{path} is gone")),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            let place = place(path);
            let is_passing = PASSING.iter().any(|end| place.ends_with(end));
            if old.len() != new.len() && !is_passing {
                found.push(format!("{path}: {} are now {}", old.len(), new.len()));
            }
            for (at, old) in old.iter().enumerate() {
                // An alarm may have ended by now, and the others move up then.
                let new = match old.get("id").filter(|_| is_passing) {
                    Some(id) => new.iter().find(|new| new.get("id").is_none_or(|new| new == id)),
                    None => new.get(at),
                };
                if let Some(new) = new {
                    differences(old, new, &format!("{path}/{at}"), is_open, found);
                }
            }
        }
        _ => {
            // Null is what nobody knew, or what there is no more without connected agents.
            let is_alike = old.is_null()
                || new.is_null()
                || std::mem::discriminant(old) == std::mem::discriminant(new);
            if old != new && !(is_open(&place(path), old) && is_alike) {
                found.push(format!("{path}: {old} is now {new}"));
            }
        }
    }
}

/// Checks that an answer has the keys that `keys` has for its command. Objects that the answer does not have are there
/// only with some options.
pub fn check_keys(line: &str, answer: &Value) {
    let kept = std::fs::read_to_string(format!("{FOLDER}/keys")).expect("a list");
    let mut is_known = false;
    for kept in kept.lines() {
        let parts: Vec<_> = kept.split("  ").collect();
        let &[command, place, keys] = &parts[..] else {
            panic!("{kept}: a command, a place and its keys")
        };
        if !format!("{line} ").starts_with(&format!("{command} ")) {
            continue;
        }
        is_known = true;
        if let Some(Value::Object(object)) = answer.pointer(place.trim_end_matches('/')) {
            let gone: Vec<_> = keys.split(' ').filter(|key| !object.contains_key(*key)).collect();
            assert!(gone.is_empty(), "{command}: {place} has no {gone:?}: {answer}");
        }
    }
    assert!(is_known, "no keys of {line}");
}

/// The names of a table's columns: at least two spaces are between them.
fn columns(header: &str) -> Vec<&str> {
    header.split("  ").map(str::trim).filter(|name| !name.is_empty()).collect()
}

/// Whether a table in what was printed begins with these columns, as scripts that count them need it.
pub fn has_columns(printed: &str, old: &str) -> bool {
    printed.lines().any(|line| columns(line).starts_with(&columns(old)))
}

/// The code of a failure, or the first words of a wrong use.
fn first_words(err: &str) -> &str {
    err.split(['\n', ':']).next().unwrap_or_default()
}

/// Reports of the quarter of an hour in which the release worked have the numbers that its boards had, and each node
/// gives the same bytes.
fn check_reports(operator: &Operator, folder: &Path) {
    const COUNTERS: [&str; 5] =
        ["offered", "answered", "answered_in_target", "abandoned", "talk_ms"];
    let counted = |counters: &Value| COUNTERS.map(|name| counters[name].as_u64());
    // `queue list -o json`
    let boards: Value = serde_json::from_str(&said(folder, "8.out")).expect("JSON");
    let boards = boards["queues"].as_array().expect("queues").iter();
    let boards = boards.map(|queue| (&queue["id"], counted(&queue["metrics"]["interval"])));
    let boards: Vec<_> = boards.filter(|(_, counters)| counters[0] > Some(0)).collect();
    assert!(!boards.is_empty());
    let report = |what: &str, end: &[&str]| {
        let time = ["--from", "2026-12-22T01:45Z", "--to", "2026-12-22T02:00Z"];
        let asked = operator.run(&[&["report", what][..], &time, end].concat());
        assert_eq!(asked.status.code(), Some(0), "{what}: {}", text(&asked.stderr));
        asked.stdout
    };
    let told: Value = serde_json::from_slice(&report("queues", &["-o", "json"])).expect("JSON");
    let told = told["rows"].as_array().expect("rows").iter();
    let told = told.map(|row| (&row["id"], counted(&row["contacts"])));
    assert_eq!(told.collect::<Vec<_>>(), boards);
    for what in ["queues", "agents", "sites", "contacts"] {
        let [one, two, three] = [1, 2, 3].map(|node| {
            let node = format!("127.66.91.{node}:7800");
            report(what, &["--file", "-", "--linearizable", "--endpoint", &node])
        });
        assert!(one.len() > 1_000 || what != "contacts", "{}", text(&one));
        assert!(text(&one).contains("bench-agent-") || what != "agents", "{}", text(&one));
        assert!(one == two && two == three, "{what}: {}{}{}", text(&one), text(&two), text(&three));
    }
}

/// A cluster that a release has left, run by this program.
struct Opened {
    folder: PathBuf,
    /// The index of the records as programs of version 2 of the rules have it.
    index: Option<Vec<u8>>,
    operator: Operator,
    _nodes: Nodes,
}

impl Opened {
    /// Checks the folders of all nodes, and starts them.
    fn new(archive: &str) -> Self {
        let (program, folder) = (Path::new(PROGRAM), unpack(archive));
        for number in 1..=3 {
            let mut check = daemon(program, "check", &data(&folder, number));
            let checked = check.args(["-o", "json"]).output().expect("it runs");
            assert_eq!(checked.status.code(), Some(0), "{}", text(&checked.stderr));
            let new: Value = serde_json::from_slice(&checked.stdout).expect("JSON");
            let mut old: Value =
                serde_json::from_str(&said(&folder, &format!("check-{number}"))).expect("JSON");
            old["folder"] = new["folder"].clone();
            // Earlier releases do not report this key.
            old["islands"] = new["islands"].clone();
            assert_eq!(old, new, "the same entries, state, records and members");
        }
        Self::start(program, folder)
    }

    /// Starts the nodes in a folder.
    fn start(program: &Path, folder: PathBuf) -> Self {
        let index = index(&folder);
        let start = |number| {
            let mut run = daemon(program, "run", &data(&folder, number));
            run.env("SSL_CERT_FILE", folder.join(AUTHORITIES));
            run.arg("--stop-at-end-of-input").stdin(Stdio::piped()).stderr(Stdio::null());
            run.spawn().expect("the program starts")
        };
        let nodes = Nodes((1..=3).map(start).collect());
        let operator = Operator::at(folder.join("cluster/operator.identity"));
        operator.until(&["cluster", "status", "--linearizable"], |json| {
            let nodes = json["nodes"].as_array().expect("nodes");
            let sites = json["sites"].as_array().expect("sites");
            // One of them returns by hand, and nobody does that here.
            let is_back = |site: &Value| {
                site["state"] == "active"
                    || site["state"] == "returning" && site["returns_ms"].is_null()
            };
            nodes.iter().all(|node| node["state"] == "leading" || node["state"] == "following")
                && sites.iter().all(|site| is_back(site) && site["silent"] == false)
        });
        Self { folder, index, operator, _nodes: nodes }
    }

    /// Agents who were ready when the release stopped count as such until their node has reported them lost.
    fn until_agents_are_lost(&self) {
        self.operator.until(&["agent", "list", "--presence", "ready", "--linearizable"], |json| {
            json["agents"].as_array().is_some_and(Vec::is_empty)
        });
    }

    /// Lines name files of the folder with the released things.
    fn ask(&self, line: &str) -> Output {
        let mut asked = self.operator.command(&line.split(' ').collect::<Vec<_>>());
        asked.current_dir(FOLDER).output().expect("the program starts")
    }

    /// What is missing in the answers to these lines that the release gave.
    fn compare(&self, lines: &str, contact: &str) -> Vec<String> {
        let mut found = Vec::new();
        for (number, line) in (1..).zip(kept(lines).lines()) {
            // What happened then is more than a day ago by now.
            let asked =
                line.replace("audit list", "audit list --since 3650d").replace("CONTACT", contact);
            let Output { status, stdout, stderr } = self.ask(&asked);
            let said = |kind: &str| said(&self.folder, &format!("{number}.{kind}"));
            let code = said("code").trim().parse().ok();
            if (status.code(), first_words(text(&stderr))) != (code, first_words(&said("err"))) {
                found.push(format!("{line}: {code:?} is now {status}: {}", text(&stderr)));
                continue;
            }
            let is_loose = LOOSE.iter().any(|command| line.starts_with(command));
            if let Ok(old) = serde_json::from_str::<Value>(&said("out")) {
                let new = serde_json::from_slice(&stdout).expect("still JSON");
                let is_open = |place: &str, _: &Value| is_loose || is_momentary(place);
                differences(&old, &new, line, &is_open, &mut found);
            } else if line.ends_with("--file -") {
                // Later columns come behind the others.
                let (old, new) = (said("out"), text(&stdout));
                let is_kept = |(old, new): (&str, &str)| new.starts_with(old);
                let are_as_many = old.lines().count() == new.lines().count();
                let compared = if is_loose { 1 } else { usize::MAX };
                if !are_as_many || !old.lines().zip(new.lines()).take(compared).all(is_kept) {
                    found.push(format!("{line}:\n{old}is now\n{new}"));
                }
            }
        }
        found
    }
}

fn index(folder: &Path) -> Option<Vec<u8>> {
    std::fs::read(folder.join("cluster/node-1/record-index/db")).ok()
}

fn kept(name: &str) -> String {
    std::fs::read_to_string(format!("{FOLDER}/{name}")).expect("a list")
}

#[test]
fn what_releases_stored_opens_whole_and_their_command_lines_give_the_same() {
    // The nodes find each other at the addresses that their logs and snapshots have: 127.66.90.1 to 3, and 127.66.91.1 to 3.
    let _addresses = test_support::claim("released");
    let _turn = Turn::quiet();
    let opened = Opened::new("5d74c742.tar.xz");
    opened.until_agents_are_lost();
    let found = opened.compare("lines-5d74c742", "");
    drop(opened);
    assert!(found.is_empty(), "{}", found.join("\n"));

    let opened = Opened::new("32a586f.tar.gz");
    opened.until_agents_are_lost();
    check_reports(&opened.operator, &opened.folder);
    let contact = said(&opened.folder, "contact");
    let mut found = opened.compare("lines", contact.trim());
    for table in kept("tables").lines() {
        let (line, old) = table.split_once("  ").expect("a line and its columns");
        let Output { stdout, stderr, .. } = opened.ask(line);
        if !has_columns(text(&stdout), old) {
            found.push(format!("{line}: not {old}: {}{}", text(&stdout), text(&stderr)));
        }
    }
    let backup = opened.folder.join("again.qc").display().to_string();
    let mut token = String::new();
    for line in KEYED {
        let words = line.split(' ').map(|word| match word {
            "FILE" => backup.as_str(),
            "TOKEN" => token.as_str(),
            word => word,
        });
        let mut asked = opened.operator.command(&words.collect::<Vec<_>>());
        // Contexts are kept there.
        asked.args(["-o", "json"]).env("XDG_CONFIG_HOME", &opened.folder);
        let Output { status, stdout, stderr } = asked.output().expect("the program starts");
        assert_eq!(status.code(), Some(0), "{line}: {}", text(&stderr));
        let answer: Value = serde_json::from_slice(&stdout).expect("JSON");
        check_keys(line, &answer);
        token = answer["id"].to_string();
    }
    for line in REFUSED {
        let Output { status, stderr, .. } = opened.ask(line);
        assert_eq!(status.code(), Some(1), "{line}: {}", text(&stderr));
        assert_eq!(first_words(text(&stderr)), "error E-REFUSED", "{line}");
    }
    for (planned, line) in ACTS {
        let Output { status, stdout, stderr } = opened.ask(line);
        assert_eq!(status.code(), Some(0), "{line}: {}", text(&stderr));
        let old = said(&opened.folder, &format!("{planned}.out"));
        let old: Value = serde_json::from_str(&old).expect("JSON");
        let new = serde_json::from_slice(&stdout).expect("JSON, too");
        // A plan does not know yet what becomes of it.
        let is_open =
            |place: &str, old: &Value| is_momentary(place) || old.is_null() || old == "planned";
        differences(&old, &new, line, &is_open, &mut found);
        let is_still_planned = text(&stdout).contains("\"planned\"");
        assert!(!is_still_planned, "{line} did nothing: {}", text(&stdout));
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(opened.index.is_some(), "the released program's");
    let is_left = index(&opened.folder) == opened.index;
    assert!(is_left, "it is left to the released program, which may be put back");
}

#[test]
fn level_4_data_opens_with_the_same_state_and_answers() {
    let _addresses = test_support::claim("released");
    let _turn = Turn::quiet();
    let opened = Opened::new("092e8bd4.tar.xz");
    opened.until_agents_are_lost();
    let found = opened.compare("lines-092e8bd4", "");
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn unmerged_level_4_island_is_merged() {
    let _addresses = test_support::claim("released");
    let _turn = Turn::quiet();
    let opened = Opened::start(Path::new(PROGRAM), unpack("092e8bd4-island.tar.xz"));
    // Without a gateway, the node would end the island only after three minutes.
    let end = "node island end 1 --endpoint 127.66.90.1:7800 --yes --reason upgrade";
    opened.operator.must(&end.split(' ').collect::<Vec<_>>());
    for contact in ["unmerged-0", "unmerged-1", "unmerged-2"] {
        let at_another_site = ["contact", "show", contact, "--endpoint", "127.66.90.2:7800"];
        opened.operator.until_answered(&at_another_site, |shown| shown.status.success());
    }
}

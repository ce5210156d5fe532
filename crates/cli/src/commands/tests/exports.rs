//! Exported reports. The system tests check their contents with third-party readers.

use std::ops::Range;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::{fs, io};

use clap::Parser;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use test_node::{ADMIN, Fault, TestNode};

use crate::commands::Cli;
use crate::failure::ErrorCode;
use crate::runner::dispatch::dispatch;
use crate::terminal::Terminal;
use crate::testing::RunCli;

#[test]
fn exported_file_is_not_world_readable() {
    let node = TestNode::start();
    let cluster = api::ClusterStatus { time_zone: "Europe/Kyiv".into(), ..Default::default() };
    node.state().canned.cluster = Some(cluster);
    let file = node.write_file("other.csv", "").with_file_name("contacts.csv");
    node.run(&["report", "contacts", "--file", &file.display().to_string()]).assert_ok();
    let mode = fs::metadata(&file).expect("the file was written").permissions().mode();
    assert_eq!(mode & 0o607, 0o600, "{mode:o}");
}

/// A terminal that records its status lines, and runs `on_status` at each.
struct StatusTerminal<F> {
    lines: Vec<String>,
    on_status: F,
}

impl<F: FnMut()> Terminal for StatusTerminal<F> {
    fn is_attended(&self) -> bool {
        false
    }

    fn prompt(&mut self, _: &str, _: &str) -> io::Result<String> {
        Err(io::ErrorKind::Unsupported.into())
    }

    fn say(&mut self, _: &str) {}

    fn progress(&mut self, _: usize, _: usize) {}

    fn show_status(&mut self, line: &str) {
        self.lines.push(line.to_owned());
        (self.on_status)();
    }
}

/// Gives `node` the contacts `c-0` to `c-449`, in five pages. Only `c-50` has a script.
fn add_contacts(node: &TestNode) {
    let closed = |n: u32| {
        let answer = stored::ScriptAnswer { step: "plan".into(), value: "gold".into() };
        let script = stored::ScriptProgress { answers: vec![answer], ..Default::default() };
        let record = stored::ContactRecord {
            contact: format!("c-{n}"),
            script: (n == 50).then_some(script),
            ..Default::default()
        };
        api::RecordedContact { record: Some(record), amendments: Vec::new() }
    };
    let mut state = node.state();
    state.canned.cluster = Some(api::ClusterStatus::default());
    state.canned.records = (0..450).map(closed).collect();
}

/// Exports up to 1,000 contacts from `nodes`. The first node fails once the first page is read.
/// Returns the result and the status lines.
fn export_with_failure(nodes: &[&TestNode], file: &Path) -> (Result<(), ErrorCode>, Vec<String>) {
    let addresses: Vec<_> = nodes.iter().map(|node| node.address).collect();
    let identity = nodes[0].identity(ADMIN, &addresses).display().to_string();
    let file = file.display().to_string();
    let timeout = if nodes.len() == 1 { "1s" } else { "1m" };
    let options = ["quorumcall", "--identity", &identity, "--timeout", timeout];
    let cli =
        Cli::try_parse_from(options.into_iter().chain(["report", "contacts", "--file", &file]));
    let on_status = || nodes[0].state().fault = Fault::Unavailable;
    let mut terminal = StatusTerminal { lines: Vec::new(), on_status };
    let result = dispatch(&cli.expect("a command"), &mut terminal, &mut io::sink());
    (result.map(drop).map_err(|failure| failure.code), terminal.lines)
}

fn column(csv: &str, name: &str) -> Vec<String> {
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let at = reader.headers().expect("a header").iter().position(|it| it == name).expect(name);
    reader.records().map(|row| row.expect("as many fields as the header")[at].to_owned()).collect()
}

fn ids(range: Range<u32>) -> Vec<String> {
    range.map(|n| format!("c-{n}")).collect()
}

#[test]
fn file_has_the_newest_contacts_oldest_first() {
    let node = TestNode::start();
    add_contacts(&node);
    let csv =
        |last| node.run(&["report", "contacts", "--last", last, "--file", "-"]).assert_ok().out;
    let all = csv("3000000");
    assert_eq!(column(&all, "contact"), ids(0..450));
    assert_eq!(column(&all, "answer_plan")[49..52], ["", "gold", ""]);
    let newest = csv("399");
    assert_eq!(column(&newest, "contact"), ids(51..450));
    assert!(!newest.contains("answer_plan"), "the contact beyond the limit adds no column");
    assert_eq!(
        node.run(&["report", "contacts", "--last", "3000000"]).error(),
        "E-INVALID-ARGUMENT"
    );
}

#[test]
fn export_continues_on_another_node() {
    let node = TestNode::start();
    let peer = node.start_peer();
    add_contacts(&node);
    add_contacts(&peer);
    let file = node.write_file("contacts.csv", "");
    let (result, status) = export_with_failure(&[&node, &peer], &file);
    assert_eq!(result, Ok(()));
    assert_eq!(column(&fs::read_to_string(&file).expect("a file"), "contact"), ids(0..450));
    assert!(status[0].ends_with("% contacts read: 100"), "{status:?}");
    assert_eq!(status.last().map(String::as_str), Some(""), "the progress bar is removed");
}

#[test]
fn failed_export_leaves_the_previous_file() {
    let node = TestNode::start();
    add_contacts(&node);
    let directory = tempfile::tempdir().expect("a directory");
    let file = directory.path().join("contacts.parquet");
    fs::write(&file, "previous").expect("a file");
    assert!(export_with_failure(&[&node], &file).0.is_err());
    assert_eq!(fs::read_to_string(&file).expect("a file"), "previous");
    assert_eq!(fs::read_dir(directory.path()).expect("a directory").count(), 1);
}

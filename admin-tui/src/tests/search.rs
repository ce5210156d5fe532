//! Keyboard-only searches from the overview. An in-process node serves the session's requests
//! through the CLI code.

use std::ffi::OsString;
use std::mem;
use std::time::Duration;

use clap::Parser;
use cli::Cli;
use i18n::localise_static;
use prost::Message as _;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use test_node::{ADMIN, TestNode, wall_time};
use unicode_width::UnicodeWidthStr;

use super::{Session, sample, terminals};
use crate::data::views::View;
use crate::session::worker::{NullTerminal, run_line, run_search};
use crate::state::message::{Effect, Message};
use crate::view;

/// The test's current time: 14:00 on 2026-12-21 in Kyiv.
const NOW_MS: u64 = 1_797_854_400_000;
/// The time of the sample call: 10:42 on 2026-12-21 in Kyiv.
const CALLED_MS: u64 = 1_797_842_520_000;

fn call(id: &str, from: &str, name: &str, arrived_ms: u64) -> api::RecordedContact {
    let attribute =
        |(name, value): (&str, &str)| stored::Attribute { name: name.into(), value: value.into() };
    let items = [("from", from), ("name", name)].map(attribute).into();
    let record = stored::ContactRecord {
        contact: id.into(),
        channel: stored::Channel::Voice.into(),
        queue: "billing".into(),
        agent: Some("anna".into()),
        outcome: stored::Outcome::Handled.into(),
        attributes: stored::Attributes { items }.encode_to_vec().into(),
        arrived_ms,
        entered_queue_ms: arrived_ms,
        answered_ms: Some(arrived_ms + 40_000),
        closed_ms: arrived_ms + 200_000,
        talk_ms: 150_000,
        ..stored::ContactRecord::default()
    };
    api::RecordedContact { record: Some(record), amendments: Vec::new() }
}

/// Starts a node in Kyiv with a call at 10:42, and a later call with the same digits in the middle
/// of its number.
fn start_node() -> TestNode {
    let node = TestNode::start_ahead(NOW_MS as i64 - wall_time().0 as i64);
    {
        let mut inside = node.state();
        let boards = &mut inside.canned;
        let time_zone = "Europe/Kyiv".into();
        boards.cluster = Some(api::ClusterStatus { time_zone, ..api::ClusterStatus::default() });
        let caller = call("kyiv-17", "+380441230138", "Тарас Шевченко", CALLED_MS);
        let records = caller.record.iter().cloned().collect();
        boards.contact =
            Some(api::GetContactResponse { records, ..api::GetContactResponse::default() });
        let other = call("kyiv-18", "+380501380000", "Олена Бойко", NOW_MS - 3_600_000);
        boards.records = vec![caller, other];
        boards.search_hits = boards.records.clone();
    }
    node
}

impl Session {
    /// Serves the session's pending requests from `node`.
    fn serve_requests(&mut self, node: &TestNode) {
        let identity = node.identity(ADMIN, &[node.address]).into_os_string();
        let args: [OsString; 5] =
            ["quorumcall".into(), "--identity".into(), identity, "site".into(), "list".into()];
        let options = Cli::try_parse_from(args).expect("a command").options;
        for effect in mem::take(&mut self.effects) {
            let message = match effect {
                Effect::Find { number, line } => {
                    Message::Found { number, found: run_search(&options, &line) }
                }
                Effect::ReadPage { number, lines, .. } => {
                    let text =
                        |line: &Vec<String>| run_line(&options, None, line, &mut NullTerminal).0;
                    Message::PageText { number, text: lines.iter().map(text).collect() }
                }
                _ => continue,
            };
            self.deliver(message);
        }
    }
}

#[test]
fn caller_is_found_by_four_digits_in_seven_keys() {
    let node = start_node();
    let mut session = Session::with_sample();
    assert!(session.shows("/ find"), "{}", session.text());
    session.press("/");
    assert!(session.shows("the last digits of a number"), "{}", session.text());
    session.press("<esc>");
    let before = session.keys;
    session.press("/0138<enter>");
    session.serve_requests(&node);
    let text = session.text();
    let rows: Vec<_> =
        text.lines().filter(|line| line.contains("voice ") && line.contains("+380")).collect();
    // The number that ends with the digits comes first.
    assert!(rows.len() == 2 && rows[0].contains("+380441230138"), "{text}");
    assert!(rows[0].contains("2026-12-21 10:42") && rows[0].contains("Шевченко"), "{text}");
    session.press("<enter>");
    session.serve_requests(&node);
    assert!(matches!(session.model.view(), View::Page(_)), "{}", session.text());
    let timeline = view::page_text(&session.model).expect("a page");
    assert!(
        timeline.contains("contact kyiv-17: closed") && timeline.contains("+380441230138"),
        "{timeline}"
    );
    assert_eq!(session.keys - before, 7);
    // The results are kept, without a new search.
    session.press("<esc>");
    assert!(session.shows("+380501380000"), "{}", session.text());
    assert!(!session.effects.iter().any(|effect| matches!(effect, Effect::Find { .. })));
    // After a minute, the results show their age.
    session.wait(Duration::from_secs(59));
    assert!(!session.shows("read 59s ago"), "{}", session.text());
    session.wait(Duration::from_secs(1));
    assert!(session.shows("read 1m ago"), "{}", session.text());
}

#[test]
fn time_alone_finds_contact() {
    let node = start_node();
    let mut session = Session::with_sample();
    session.press(":find 10:42<enter>");
    session.serve_requests(&node);
    let text = session.text();
    // The other call arrived later.
    assert!(text.contains("+380441230138") && !text.contains("+380501380000"), "{text}");
}

#[test]
fn site_is_found_by_name_and_opened() {
    let node = start_node();
    let (id, name) = ("lviv".into(), "Львів".into());
    let site = api::SiteStatus { id, name, ..api::SiteStatus::default() };
    node.state().canned.cluster.as_mut().expect("a cluster").sites.push(site);
    let mut session = Session::with_sample();
    session.press("/Львів<enter>");
    session.serve_requests(&node);
    let text = session.text();
    assert!(text.lines().any(|line| line.contains("▌site ") && line.contains("Львів")), "{text}");
    session.press("<enter>");
    assert_eq!(session.model.view(), &View::for_object("site", "lviv"));
}

#[test]
fn contact_report_can_be_filtered_and_opened() {
    let node = start_node();
    let mut session = Session::with_sample();
    session.press(":report contacts<enter>");
    session.serve_requests(&node);
    assert!(session.shows("1 of 2") && session.shows("2026-12-21 10:42"), "{}", session.text());
    session.press("/shevchenko<enter>");
    assert!(session.shows("1 of 1") && !session.shows("+380501380000"), "{}", session.text());
    session.press("<enter>");
    assert_eq!(session.model.view(), &View::for_contact("kyiv-17"));
}

#[test]
fn unserved_customer_is_followed_up_or_dismissed_with_one_key() {
    let node = start_node();
    for (key, expected) in [("c", "contact follow-up kyiv-17"), ("x", "contact dismiss kyiv-17")] {
        let mut session = Session::with_sample();
        session.elevate();
        session.press("3u");
        session.serve_requests(&node);
        session.press("/shevchenko<enter>");
        session.press(key);
        let started = session.effects.iter().find_map(|effect| match effect {
            Effect::Run { task, line, .. } => Some((*task, line.join(" "))),
            _ => None,
        });
        let (task, line) = started.unwrap_or_else(|| panic!("{}", session.text()));
        assert_eq!(line, expected);
        session.deliver(Message::TaskFinished { task, text: String::new(), failure: None });
        assert!(session.model.search.is_none(), "the list is read again");
    }
}

#[test]
fn failed_search_is_not_shown_as_empty() {
    let mut session = Session::with_sample();
    session.press("/0138<enter>");
    assert!(session.shows("loading"), "{}", session.text());
    let node = start_node();
    node.state().canned.cluster.as_mut().expect("a cluster").time_zone = "Mars/Base".into();
    session.serve_requests(&node);
    assert!(session.shows("no data from nodes"), "{}", session.text());
    assert!(session.shows("contains an invalid time zone"), "{}", session.text());
}

#[test]
fn filtered_text_keeps_its_column_headers() {
    let mut session = Session::with_sample();
    session.press(":report agents<enter>");
    let number = session.model.page.in_flight.expect("a request");
    let text = "FROM       AGENT  MISSED (RONA)\ntotal      anna   3\ntotal      ben    0\n".into();
    session.deliver(Message::PageText { number, text });
    session.press("/ben<enter>");
    assert!(session.shows("MISSED (RONA)") && session.shows("ben    0"), "{}", session.text());
    assert!(!session.shows("anna   3"), "{}", session.text());
    session.press("<esc>");
    assert!(session.shows("anna   3"), "{}", session.text());
}

#[test]
fn results_render_at_every_size() {
    let node = start_node();
    for (terminal, language, appearance, size) in terminals() {
        language.scope(|| {
            let mut session = Session::new(appearance, size);
            session.deliver_snapshot(sample::snapshot());
            session.press("/0138<enter>");
            session.serve_requests(&node);
            let place = session.model.list_state();
            let listing = view::listing(&session.model, session.model.view(), &place);
            for column in listing.expect("a list").columns {
                let (heading, width) = (localise_static(column.name), usize::from(column.width));
                assert!(heading.width() <= width, "{terminal}: {heading}");
            }
            let text = session.text();
            assert!(appearance.unicode || text.is_ascii(), "{text}");
            assert!(!appearance.unicode || text.contains("Тарас Шевченко"), "{text}");
            insta::assert_snapshot!(format!("found-{terminal}"), text);
        });
    }
}

//! Tests of reports, as tables and as spreadsheets.

use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use test_node::TestNode;

use super::run_unattended;
use crate::testing::RunCli;

fn counters(offered: u32, answered: u32) -> Option<stored::QueueCounters> {
    Some(stored::QueueCounters { offered, answered, ..stored::QueueCounters::default() })
}

/// Returns queue rows with the previous week's figures and repeat contacts.
fn rows() -> Vec<api::ReportRow> {
    let earlier = api::ReportRow { contacts: counters(20, 19), ..api::ReportRow::default() };
    let repeats = api::RepeatCounters {
        repeats: 3,
        first_contacts: 8,
        resolved: 6,
        undecided: 1,
        unknown: 2,
    };
    let row = |id: &str, contacts| api::ReportRow { id: id.into(), contacts, ..Default::default() };
    vec![
        api::ReportRow {
            earlier: Some(Box::new(earlier)),
            repeats: Some(repeats),
            ..row("billing", counters(41, 38))
        },
        row("sales", counters(5, 5)),
    ]
}

/// Returns the cells of the line that has `id` in its second column.
fn row_cells<'a>(text: &'a str, id: &str) -> Vec<&'a str> {
    let cells = |line: &'a str| line.split("  ").map(str::trim).filter(|cell| !cell.is_empty());
    let mut lines = text.lines().map(|line| cells(line).collect::<Vec<_>>());
    let found = lines.find(|cells| cells.get(1) == Some(&id));
    found.unwrap_or_else(|| panic!("{id} is not in {text}"))
}

#[test]
fn comparison_appears_in_brackets_and_extra_columns() {
    let node = TestNode::start();
    node.state().canned.report = rows();
    let plain = node.run(&["report", "queues"]).assert_ok();
    assert_eq!(row_cells(&plain.out, "billing")[2..4], ["41", "38"]);
    let compared = node.run(&["report", "queues", "--compare"]).assert_ok();
    assert_eq!(row_cells(&compared.out, "billing")[2..4], ["41 (20)", "38 (19)"]);
    assert_eq!(row_cells(&compared.out, "sales")[2..4], ["5 (0)", "5 (0)"]);
    assert!(compared.out.contains("the same period 7 days earlier"), "{}", compared.out);
    let csv = node.run(&["report", "queues", "--compare", "28", "--file", "-"]).assert_ok();
    let mut lines = csv.out.lines().map(|line| line.split(',').collect::<Vec<_>>());
    let header = lines.next().expect("a header");
    let at = |name: &str| header.iter().position(|column| *column == name).expect("a column");
    let billing = lines.next().expect("a row");
    assert_eq!((billing[at("offered")], billing[at("earlier_offered")]), ("41", "20"));
    let json = node.run(&["report", "queues", "--compare", "-o", "json"]).assert_ok().json();
    assert_eq!(json["rows"][0]["earlier"]["contacts"]["answered"], 19);
    assert_eq!(json["rows"][1]["earlier"], serde_json::Value::Null);
}

#[test]
fn quality_report_shows_packet_loss_and_jitter() {
    let (node, mut rows) = (TestNode::start(), rows());
    rows[0].quality =
        Some(stored::QualityCounters { packets: 800, lost: 20, jitter_sum_ms: 4_800 });
    node.state().canned.report = rows;
    let table = node.run(&["report", "queues", "--quality"]).assert_ok().out;
    assert_eq!(row_cells(&table, "billing")[2..], ["800", "2.5 %", "6"]);
    let csv = node.run(&["report", "queues", "--quality", "--file", "-"]).assert_ok().out;
    let added = csv.lines().map(|line| line.split(',').collect::<Vec<_>>()[30..33].join(","));
    assert_eq!(added.collect::<Vec<_>>(), ["packets,packet_loss,jitter_ms", "800,0.025,6", "0,,"]);
    let json = node.run(&["report", "queues", "-o", "json"]).assert_ok().json();
    assert_eq!(json["rows"][0]["quality"]["lost"], 20);
}

#[test]
fn file_has_all_four_service_levels() {
    let node = TestNode::start();
    let contacts = stored::QueueCounters {
        answered_in_target: 6,
        abandoned: 2,
        abandoned_in_target: 1,
        ..counters(10, 8).expect("some")
    };
    let row = api::ReportRow { contacts: Some(contacts), ..api::ReportRow::default() };
    node.state().canned.report = vec![row];
    let csv = node.run(&["report", "queues", "--file", "-"]).assert_ok().out;
    let mut lines = csv.lines().map(|line| line.split(',').collect::<Vec<_>>());
    let (header, row) = (lines.next().expect("a header"), lines.next().expect("a row"));
    let columns: Vec<_> = header.into_iter().zip(row).collect();
    assert!(columns.contains(&("service_level", "0.6")), "{columns:?}");
    let later = [
        ("service_level_ignore", "0.6667"),
        ("service_level_positive", "0.7"),
        ("service_level_answered", "0.75"),
    ];
    let at = columns.iter().position(|column| *column == later[0]).expect("a column");
    assert_eq!(columns[at..at + 3], later, "the other columns keep their positions: {columns:?}");
}

#[test]
fn outbound_calls_have_own_table_and_columns() {
    let node = TestNode::start();
    let of_calls = |calls, reached, talk_ms, handling_ms| {
        Some(stored::OutgoingCounters { calls, reached, talk_ms, handling_ms })
    };
    let mut reported = rows();
    reported[0].outgoing = of_calls(12, 9, 600_000, 725_000);
    if let Some(earlier) = &mut reported[0].earlier {
        earlier.outgoing = of_calls(1, 0, 0, 0);
    }
    node.state().canned.report = reported;
    let plain = node.run(&["report", "queues"]).assert_ok().out;
    assert!(plain.contains("12 outbound calls; use `--calls` to show them"), "{plain}");
    for report in ["queues", "agents", "sites"] {
        let calls = node.run(&["report", report, "--calls"]).assert_ok().out;
        assert_eq!(row_cells(&calls, "billing")[2..], ["12", "9", "10m"], "{calls}");
        assert_eq!(row_cells(&calls, "sales")[2..], ["0", "0", "0s"], "{calls}");
        assert!(!calls.contains("use `--calls` to show"), "{calls}");
    }
    let compared = node.run(&["report", "queues", "--calls", "--compare"]).assert_ok();
    assert_eq!(row_cells(&compared.out, "billing")[2..4], ["12 (1)", "9 (0)"]);
    assert_eq!(node.run(&["report", "queues", "--calls", "--repeats"]).code, 2.into());

    let csv = node.run(&["report", "sites", "--file", "-"]).assert_ok().out;
    let mut lines = csv.lines().map(|line| line.split(',').collect::<Vec<_>>());
    let (header, row) = (lines.next().expect("a header"), lines.next().expect("a row"));
    let columns: Vec<_> = header.into_iter().zip(row).collect();
    let outbound = [
        ("outgoing_calls", "12"),
        ("outgoing_reached", "9"),
        ("outgoing_talk_s", "600"),
        ("outgoing_handling_s", "725"),
    ];
    assert_eq!(columns[26..30], outbound, "released columns keep their positions");
    let json = node.run(&["report", "agents", "-o", "json"]).assert_ok().json();
    let outgoing = &json["rows"][0]["outgoing"];
    assert_eq!((&outgoing["reached"], &outgoing["talk_ms"]), (&9.into(), &600_000.into()));
}

#[test]
fn repeat_contacts_show_first_contact_resolution() {
    let node = TestNode::start();
    node.state().canned.report = rows();
    let reported = node.run(&["report", "queues", "--repeats"]).assert_ok();
    assert_eq!(row_cells(&reported.out, "billing")[2..], ["3", "8", "6", "75.0 %", "1", "2"]);
    assert_eq!(row_cells(&reported.out, "sales")[5], "no data");
    let json = node.run(&["report", "queues", "--repeats", "14", "-o", "json"]).assert_ok().json();
    assert_eq!(json["rows"][0]["repeats"]["first_contact_resolution"], 0.75);
    assert_eq!(node.run(&["report", "agents", "--repeats"]).code, 2.into());
}

#[test]
fn each_report_names_its_drill_down_command() {
    let node = TestNode::start();
    node.state().canned.report = rows();
    for (report, whose) in [
        ("queues", "--queue sales --counted-as abandoned"),
        ("queues --repeats 14", "--queue sales --counted-as repeat --repeat-days 14"),
        ("agents --channel chat", "--agent sales --counted-as answered --channel chat"),
        ("sites", "--site sales --counted-as abandoned"),
        ("agents --calls", "--agent sales --counted-as called"),
    ] {
        let args: Vec<_> = ["report"].into_iter().chain(report.split(' ')).collect();
        let reported = node.run(&args).assert_ok().out;
        let line = reported.split('`').nth(1).unwrap_or_else(|| panic!("{reported}"));
        let line = line.replace("ID", "sales");
        assert_eq!(line, format!("quorumcall report contacts {whose}"));
        let args: Vec<_> = line.split(' ').skip(1).collect();
        node.run(&args).assert_ok();
    }
}

#[test]
fn call_back_list_prefers_requested_number() {
    let node = TestNode::start();
    let attribute =
        |name: &str, value: &str| stored::Attribute { name: name.into(), value: value.into() };
    let items = vec![
        attribute("customer", "17"),
        attribute("from", "+380441234567"),
        attribute("callback", "+380447654321"),
    ];
    let record = stored::ContactRecord {
        contact: "c-1".into(),
        queue: "billing".into(),
        outcome: stored::Outcome::Abandoned.into(),
        attributes: stored::Attributes { items }.encode_to_vec().into(),
        ..stored::ContactRecord::default()
    };
    let record = Some(record);
    node.state().canned.records = vec![api::RecordedContact { record, amendments: Vec::new() }];
    let reported = node.run(&["report", "contacts", "--call-back"]).assert_ok();
    assert_eq!(row_cells(&reported.out, "+380447654321")[2..4], ["17", "billing"]);
    node.state().freshness.now_ms = 1_800_000_000_000;
    let json = node.run(&["report", "contacts", "--call-back", "-o", "json"]).assert_ok().out;
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json["period"]["from_ms"], 0, "the list covers all days");
}

#[test]
fn contacts_are_listed_with_closing_interval() {
    let node = TestNode::start();
    let cluster = api::ClusterStatus { time_zone: "Europe/Kyiv".into(), ..Default::default() };
    node.state().canned.cluster = Some(cluster);
    // 10:44 on 2026-12-21 in Kyiv.
    let closed_ms = 1_797_842_640_000;
    let record = stored::ContactRecord { contact: "c-1".into(), closed_ms, ..Default::default() };
    let record = Some(record);
    node.state().canned.records = vec![api::RecordedContact { record, amendments: Vec::new() }];
    node.state().freshness.now_ms = 1_800_000_000_000;
    let list = ["report", "contacts", "--from", "2026-12-21", "--to", "2026-12-22"];
    let by = |length, more: &[&str]| {
        node.run(&[&list[..], &["--by", length], more].concat()).assert_ok()
    };
    assert!(!node.run(&list).assert_ok().out.contains("FROM"));
    for (length, from) in [("30m", "10:30"), ("6h", "06:00"), ("week", "00:00")] {
        let reported = by(length, &[]).out;
        assert!(
            reported.starts_with("FROM ") && reported.contains(&format!("2026-12-21 {from}")),
            "{reported}"
        );
    }
    let csv = by("30m", &["--file", "-"]).out;
    let mut lines = csv.lines();
    let columns = ",number,from,ivr_choices,notes,nps,period_from,period_to,time_zone";
    assert!(lines.next().is_some_and(|line| line.ends_with(columns)), "{csv}");
    let cells = ",2026-12-21 10:30:00,,,,2026-12-21 00:00:00,2026-12-22 00:00:00,Europe/Kyiv";
    assert!(lines.next().is_some_and(|line| line.ends_with(cells)), "{csv}");
    let json = by("30m", &["-o", "json"]).json();
    assert_eq!(json["contacts"][0]["from_ms"], closed_ms - 14 * 60_000);
}

#[test]
fn ivr_choices_have_their_own_column() {
    let node = TestNode::start();
    node.state().canned.cluster = Some(api::ClusterStatus::default());
    let contact = |ivr: &str| {
        let items = [("flow", "main"), ("ivr", ivr)]
            .map(|(name, value)| stored::Attribute { name: name.into(), value: value.into() });
        let attributes = stored::Attributes { items: items.into() }.encode_to_vec().into();
        let record = Some(stored::ContactRecord { attributes, ..Default::default() });
        api::RecordedContact { record, amendments: Vec::new() }
    };
    node.state().canned.records = vec![contact("hours=open; menu=2"), contact("7")];
    let csv = node.run(&["report", "contacts", "--from", "1d", "--file", "-"]).assert_ok().out;
    assert!(csv.contains(",flow=main,,hours: open > menu: 2,"), "{csv}");
    assert!(csv.contains("flow=main; ivr=7"), "a dial plan's own attribute stays: {csv}");
}

#[test]
fn uncomputable_intervals_fail_with_cause() {
    let node = TestNode::start();
    let record = stored::ContactRecord { closed_ms: u64::MAX, ..Default::default() };
    let record = Some(record);
    node.state().canned.records = vec![api::RecordedContact { record, amendments: Vec::new() }];
    for (zone, why) in [
        ("", "why: the response contains a time after the year 2999"),
        (
            "Mars/Base",
            "why: the response contains an invalid time zone: unknown time zone \"Mars/Base\"",
        ),
    ] {
        let cluster = api::ClusterStatus { time_zone: zone.into(), ..Default::default() };
        node.state().canned.cluster = Some(cluster);
        let refused = node.run(&["report", "contacts", "--by", "day"]);
        assert_eq!(refused.error(), "E-NODE-FAILED");
        assert!(refused.err.contains(why), "{refused:?}");
    }
}

#[test]
fn last_contacts_are_read_without_earlier_pages() {
    let node = TestNode::start();
    let closed = |n: u32| {
        let record = stored::ContactRecord { contact: format!("c-{n}"), ..Default::default() };
        api::RecordedContact { record: Some(record), amendments: Vec::new() }
    };
    node.state().canned.records = (0..250).map(closed).collect();
    let last = ["report", "contacts", "--last", "100", "--linearizable", "-o", "json"];
    let json = node.run(&last).assert_ok().json();
    let contacts = json["contacts"].as_array().expect("a list");
    let ids: Vec<_> = contacts.iter().filter_map(|contact| contact["contact"].as_str()).collect();
    assert_eq!((ids.len(), ids[0], ids[99]), (100, "c-150", "c-249"));
    assert_eq!(
        node.state().linearizable_reads,
        2,
        "one read for the time zone and one for the page"
    );
    assert_eq!(json["more"], true);
    let reported = |last: &str| node.run(&["report", "contacts", "--last", last]).assert_ok().out;
    assert!(reported("100").contains("There may be earlier contacts"));
    assert!(!reported("250").contains("There may be earlier contacts"));
}

#[test]
fn default_limit_applies_only_to_the_screen() {
    let node = TestNode::start();
    let closed = |n: u32| {
        let record = stored::ContactRecord { contact: format!("c-{n}"), ..Default::default() };
        api::RecordedContact { record: Some(record), amendments: Vec::new() }
    };
    node.state().canned.records = (0..1_100).map(closed).collect();
    let run = |line: &str| node.run(&Vec::from_iter(line.split(' '))).assert_ok();
    assert_eq!(run("report contacts --file -").out.lines().count(), 1 + 1_100);
    assert_eq!(run("report contacts --file - --last 7").out.lines().count(), 1 + 7);
    for command in ["report contacts", "customer show +380441234567"] {
        let json = run(&format!("{command} -o json")).json();
        assert_eq!(json["contacts"].as_array().map(Vec::len), Some(1_100), "{command}");
        assert!(run(command).out.contains("There may be earlier contacts"), "{command}");
    }
}

#[test]
fn search_in_deleted_range_warns() {
    let node = TestNode::start();
    node.state().canned.deleted_before_ms = Some(1_797_804_000_000);
    let reported = node.run(&["report", "contacts", "--from", "90d"]).assert_ok().out;
    assert!(reported.contains("closed before 2026-12-20 22:00 have been deleted"), "{reported}");
}

#[test]
fn agent_history_shows_reason_duration_and_author() {
    use stored::agent_state::State;
    use stored::not_ready_reason::Reason;

    let node = TestNode::start();
    let state = |state, began_ms, ended_ms, set_by: Option<&str>| stored::AgentRecord {
        site: "kyiv".into(),
        state: Some(stored::AgentState { state: Some(state) }),
        began_ms,
        ended_ms,
        set_by: set_by.map(str::to_owned),
        ..stored::AgentRecord::default()
    };
    let reason = Some(Reason::Supervisor("training".into()));
    let trained = State::NotReady(stored::NotReadyReason { reason });
    let ready = State::Ready(stored::agent_state::Nothing {});
    node.state().canned.states = api::ListAgentStatesResponse {
        states: vec![state(trained, 0, 1_800_000, Some("vera"))],
        present: Some(state(ready, 1_800_000, 1_860_000, None)),
        ..api::ListAgentStatesResponse::default()
    };
    let reported = node.run(&["agent", "history", "anna", "--from", "7d"]).assert_ok().out;
    assert_eq!(
        row_cells(&reported, "30m")[2..],
        ["not ready: training (supervisor)", "kyiv", "vera"]
    );
    assert_eq!(row_cells(&reported, "1m so far")[2..], ["ready", "kyiv"]);
    let csv = node.run(&["agent", "history", "anna", "--file", "-"]).assert_ok().out;
    let first = "anna,1970-01-01 00:00:00,1970-01-01 00:30:00,1800,not-ready,training,kyiv,vera";
    assert!(csv.contains(&format!(",period_from,period_to,time_zone\r\n{first},")), "{csv}");
    let json = node.run(&["agent", "history", "anna", "-o", "json"]).assert_ok().json();
    let states = &json["states"];
    assert_eq!(
        (&states[0]["duration_ms"], &states[0]["set_by"]),
        (&1_800_000.into(), &"vera".into())
    );
    assert_eq!(
        (&states[0]["ended_ms"], &states[1]["ended_ms"]),
        (&1_800_000.into(), &serde_json::Value::Null)
    );
}

#[test]
fn export_of_incomplete_data_fails_unless_allowed() {
    let node = TestNode::start();
    let output_of = |line: &str| {
        let (text, warnings) = run_unattended(&node, line, || {});
        (text, warnings.len())
    };
    let files =
        ["report queues --file -", "report contacts --file -", "customer export +380441234567"];
    for line in files {
        assert_eq!(output_of(line).1, 0, "{line}");
    }
    node.state().canned.incomplete = true;
    for line in files {
        let failed = node.run(&Vec::from_iter(line.split(' ')));
        assert_eq!((failed.error(), failed.out.as_str()), ("E-EXPORT-INCOMPLETE", ""), "{line}");
        assert_eq!(output_of(&format!("{line} --allow-incomplete")).1, 1, "{line}");
    }
    for line in ["report queues", "report contacts", "customer show +380441234567"] {
        let (text, warnings) = output_of(line);
        assert!(text.contains("This node ") && warnings == 0, "{line}: {text}");
    }
    let contact = api::GetContactResponse { incomplete: true, ..Default::default() };
    let records = vec![stored::ContactRecord::default()];
    node.state().canned.contact = Some(api::GetContactResponse { records, ..contact });
    assert!(output_of("contact show c-1").0.contains("This node lacks some records"));
}

#[test]
fn range_rejected_by_node_is_invalid_argument() {
    let node = TestNode::start();
    let refused = node.run(&["report", "queues", "--from", "2020-01-01", "--to", "2026-01-01"]);
    assert_eq!(refused.error(), "E-INVALID-ARGUMENT");
    assert!(refused.err.contains("why: a report can cover at most 400 days"), "{}", refused.err);
}

#[test]
fn campaign_filter_matches_the_whole_attribute() {
    let node = TestNode::start();
    let contacts =
        [("c-1", "campaign", "spring"), ("c-2", "campaign", "spring-2"), ("c-3", "plan", "spring")];
    node.state().canned.search_hits = Vec::from(contacts.map(|(contact, name, value)| {
        let items = vec![stored::Attribute { name: name.into(), value: value.into() }];
        let attributes = stored::Attributes { items }.encode_to_vec().into();
        let record =
            stored::ContactRecord { contact: contact.into(), attributes, ..Default::default() };
        api::RecordedContact { record: Some(record), amendments: Vec::new() }
    }));
    let csv =
        node.run(&["report", "contacts", "--campaign", "spring", "--file", "-"]).assert_ok().out;
    assert_eq!(contacts.map(|(contact, ..)| csv.contains(contact)), [true, false, false], "{csv}");
}

#[test]
fn every_format_names_period_and_fcr_window() {
    let node = TestNode::start();
    let cluster = api::ClusterStatus { time_zone: "Europe/Kyiv".into(), ..Default::default() };
    node.state().canned.cluster = Some(cluster);
    node.state().canned.report = rows();
    node.state().freshness.now_ms = 1_800_000_000_000;
    let report = ["report", "queues", "--repeats", "--from=2026-12-21T00:07", "--to=2026-12-22"];
    let run = |format: &[&str]| node.run(&[&report[..], format].concat()).assert_ok();
    let table = run(&[]).out;
    let period = "from 2026-12-21 00:00 up to, but not including, 2026-12-22 00:00";
    assert!(table.contains(period) && table.contains("7-day window"), "{table}");
    assert!(table.contains("still open are counted once they close"), "{table}");
    let csv = run(&["--file", "-"]).out;
    assert!(csv.contains(",repeat_days,period_from,period_to,time_zone"), "{csv}");
    assert!(csv.contains(",7,2026-12-21 00:00:00,2026-12-22 00:00:00,Europe/Kyiv"), "{csv}");
    let json = run(&["-o", "json"]).json();
    assert_eq!(json["period"]["from_ms"], 1_797_804_000_000_u64);
    assert_eq!(json["period"]["to_ms"], 1_797_890_400_000_u64);
    assert_eq!(json["repeat_days"], 7);
}

#[test]
fn table_rounds_means_and_explains_abandon_rate() {
    let (node, mut rows) = (TestNode::start(), rows());
    rows[0].contacts = Some(stored::QueueCounters {
        abandoned: 3,
        short_abandons: 1,
        handled: 2,
        talk_ms: 11_990,
        ..counters(5, 2).expect("some")
    });
    node.state().canned.report = rows;
    let table = node.run(&["report", "queues"]).assert_ok().out;
    assert_eq!(row_cells(&table, "billing")[9], "6s");
    assert!(table.contains("(3 abandoned − 1 short abandons) / 10 offered = 20.0 %"), "{table}");
}

use std::path::Path;
use std::{env, fs};

use cli::text::names;
use encoding_rs::WINDOWS_1251;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::Value;

use super::*;
use crate::replay::calls::{Call, CallEnding, CallLog, CallLogError, SkipReason};
use crate::replay::files::read_log;

/// A synthetic log in Asterisk 22 format. Daylight saving time in Kyiv ends between its last two
/// calls.
const LOG: &str = include_str!("examples/queue_log");
const TRUTH: &str = include_str!("examples/truth-queue_log.json");
/// The sample queue log [`LOG`] in the format of Asterisk releases before 1.8.
const OLD_LOG: &str = include_str!("examples/queue_log.old");
const OLD_TRUTH: &str = include_str!("examples/truth-queue_log.old.json");

fn read_all(files: &[&[u8]]) -> Result<CallLog, CallLogError> {
    let mut log = QueueLog::default();
    for file in files {
        log.read(*file, LogFormat::detect(file, None)?.expect("a queue log"), None)?;
    }
    Ok(log.finish())
}

fn read(text: &str) -> CallLog {
    read_all(&[text.as_bytes()]).expect("a queue log")
}

/// Returns the log without its line counts.
fn without_line_counts(log: CallLog) -> CallLog {
    CallLog { data_lines: 0, skipped: [].into(), first_skipped: [].into(), ..log }
}

fn summary(log: &CallLog) -> Value {
    serde_json::to_value(log.queue_log.as_ref().expect("a queue log")).expect("JSON")
}

fn truth(text: &str) -> Value {
    serde_json::from_str(text).expect("JSON")
}

/// Returns the log as a database export in Kyiv time.
fn to_database_export(text: &str, separator: &str, header: &str) -> String {
    let zone = TimeZone::get("Europe/Kyiv").expect("a time zone");
    let is_joined = header.split(separator).any(|name| name == "data");
    let rows = text.lines().filter_map(|line| {
        let fields: Vec<_> = line.splitn(6, '|').collect();
        let [time, call, queue, agent, event, data] = fields[..] else { return None };
        let time = Timestamp::from_second(time.parse().ok()?).ok()?.to_zoned_datetime(zone.clone());
        let time = time.strftime("%F %T.000243").to_string();
        let mut row = vec![time, call.into(), queue.into(), agent.into(), event.into()];
        if is_joined {
            row.push(data.into());
        } else {
            row.extend(data.split('|').map(str::to_owned));
        }
        let quoted = row.iter().map(|field| format!("\"{}\"", field.replace('"', "\"\"")));
        Some(quoted.collect::<Vec<_>>().join(separator) + "\r\n")
    });
    format!("{header}\r\n") + &rows.collect::<String>()
}

/// A caller's request for an agent, with times in seconds.
#[derive(Debug, PartialEq)]
struct Request {
    queue: String,
    entered: u64,
    left: u64,
    /// The number or name of the answering agent.
    agent: Option<String>,
    talked: Option<u64>,
}

/// Returns the requests that `requests.rs` should derive from a call's visits in a ground truth
/// file.
fn expected_requests(call: &Value) -> Vec<Request> {
    let seconds = |value: &Value| value.as_u64().expect("seconds");
    let visits = call["legs"].as_array().or_else(|| call["log"].as_array());
    let visits: Vec<&Value> = visits.into_iter().flatten().collect();
    let mut requests = Vec::new();
    let mut first = None;
    for (at, visit) in visits.iter().enumerate() {
        let first_visit: &Value = first.get_or_insert(visit);
        let next = visits.get(at + 1);
        let is_over = match visit["how"].as_str().expect("the call's outcome") {
            "answered" => true,
            "no end" => false,
            "left by key" => next.is_none_or(|next| next["queue"] != visit["queue"]),
            _ => next.is_none(),
        };
        if is_over {
            requests.push(Request {
                queue: first_visit["queue"].as_str().expect("a queue").to_owned(),
                entered: seconds(&first_visit["enter"]),
                left: seconds(&visit["enter"]) + seconds(&visit["wait"]),
                agent: visit["agent"].as_str().map(|agent| names::number(agent).to_owned()),
                talked: visit["talk"].as_u64(),
            });
            first = None;
        }
    }
    requests
}

/// Returns the requests for an agent made by the call `id`.
fn requests_of(log: &CallLog, id: &str) -> Vec<Request> {
    let ids = (1..).map(|number| if number == 1 { id.into() } else { format!("{id}-{number}") });
    let calls = ids.map_while(|id| log.calls.iter().find(|call| call.id.as_str() == id));
    let request = |call: &Call| Request {
        queue: log.queues.iter().find(|(id, _)| *id == call.queue).expect("it").1.to_string(),
        entered: call.arrival().0 / 1_000,
        left: call.wait_end().0 / 1_000,
        agent: match &call.ending {
            CallEnding::Answered { agent: Some(id), .. } => {
                Some(names::number(log.agents[id].as_str()).to_owned())
            }
            _ => None,
        },
        talked: call.handle_time().map(|time| time.0 / 1_000),
    };
    calls.map(request).collect()
}

#[test]
fn summary_matches_ground_truth() {
    assert_eq!(summary(&read(LOG)), truth(TRUTH)["summary"]);
    assert_eq!(summary(&read(OLD_LOG)), truth(OLD_TRUTH)["summary"]);
    assert_eq!(read(&OLD_LOG.replace('\n', "\r\n")), read(OLD_LOG));
}

#[test]
#[ignore = "needs real Asterisk files in QUORUMCALL_ASTERISK_LOGS"]
fn real_logs_match_ground_truth() {
    let dir = env::var_os("QUORUMCALL_ASTERISK_LOGS").expect("QUORUMCALL_ASTERISK_LOGS is set");
    let mut logs = 0;
    for entry in
        fs::read_dir(&dir).expect("the directory named by QUORUMCALL_ASTERISK_LOGS is readable")
    {
        let name = entry.expect("an entry").file_name().into_string().expect("UTF-8");
        let Some(file) = name.strip_prefix("truth-queue_log").and_then(|f| f.strip_suffix(".json"))
        else {
            continue;
        };
        let truth = truth(&fs::read_to_string(Path::new(&dir).join(&name)).expect("a truth"));
        let log = Path::new(&dir).join(format!("queue_log{file}"));
        let log = read_log(&[log], None).expect("a queue log");
        assert_eq!(summary(&log), truth["summary"], "{name}");
        for call in truth["each_call"].as_array().expect("calls") {
            let expected = expected_requests(call);
            let mut requests = requests_of(&log, call["id"].as_str().expect("a valid ID"));
            for (own, expected) in requests.iter_mut().zip(&expected) {
                // A conversation without an end event gets the median length.
                own.talked = own.talked.filter(|_| expected.talked.is_some());
            }
            assert_eq!(requests, expected, "{name}: {call}");
        }
        logs += 1;
    }
    assert!(logs > 0, "{dir:?} has no truth-queue_log….json");
}

#[test]
fn visits_across_queues_form_one_request() {
    let log = read(LOG);
    let seconds = |call: &Call| (call.waited().0 / 1_000, call.handle_time().map(|t| t.0 / 1_000));
    let mut calls: Vec<_> = log
        .calls
        .iter()
        .map(|call| {
            let (_, id) = call.id.as_str().rsplit_once('.').expect("the id of a call");
            let agent = match &call.ending {
                CallEnding::Answered { agent, .. } => agent.as_ref().map_or("", |id| id.as_str()),
                CallEnding::Abandoned => "-",
            };
            (id, call.queue.as_str(), seconds(call), agent)
        })
        .collect();
    calls.sort_unstable();
    let expected = [
        ("1", "support", (10, Some(60)), "olena-tkach"),
        ("11", "support", (20, Some(30)), "olena-tkach"),
        ("12", "support", (3, None), "-"),
        // Overflowed between queues, then transferred after the conversation.
        ("2", "support", (38, Some(42)), "sofiia-lis"),
        ("2-2", "sales", (5, Some(20)), "a3"),
        // Exited by DTMF and re-entered the same queue.
        ("3", "sales", (30, None), "-"),
        // The DTMF exit led to another queue.
        ("4", "sales", (4, None), "-"),
        ("4-2", "support", (20, Some(30)), "taras-bilyk"),
        ("5", "support", (10, None), "-"),
        // Transferred into a queue after the agent consulted it.
        ("6", "support", (10, Some(20)), "olena-tkach"),
        ("6-2", "viddil-oplati", (20, Some(12)), "sofiia-lis"),
        ("8", "support", (50, Some(30)), "taras-bilyk"),
        // Asterisk was killed and restarted 10 s after the answer.
        ("9", "sales", (5, Some(10)), "a3"),
    ];
    assert_eq!(calls, expected);
    assert_eq!(log.skipped, [(SkipReason::WrongColumnCount, 1)].into());
    assert_eq!((log.data_lines, log.first_skipped[&SkipReason::WrongColumnCount]), (49, 49));
}

/// Returns a log of `lines`, each with a time in seconds since the log's start.
fn log_of(lines: &[(i64, &str)]) -> String {
    lines.iter().map(|(time, line)| format!("{}|{line}\n", 1_798_000_000 + time)).collect()
}

/// Returns the numbers of calls and answered visits, and the total wait and talk times. Asserts that
/// every visit is complete.
fn totals(log: &str) -> [u64; 4] {
    let summary = summary(&read(log));
    for field in ["no_end", "answered_without_end", "entered_before"] {
        assert!(summary.get(field).is_none(), "{field}: {summary}\n{log}");
    }
    ["calls", "answered", "waiting_s", "talking_s"].map(|it| summary[it].as_u64().unwrap_or(0))
}

#[test]
fn every_kind_of_transfer_ends_the_conversation_under_any_id() {
    for end in [
        "TRANSFER|310|from-internal|12|120|1",
        "BLINDTRANSFER|310|from-internal|12|120|1",
        "ATTENDEDTRANSFER|BRIDGE|7744767b|12|120|1",
        "ATTENDEDTRANSFER|APP|VoiceMail|12|120|1",
        "ATTENDEDTRANSFER|LINK|Local/_attended@transfer-01;1|Local/_attended@transfer-01;2|12|120|1",
        // A three-way transfer is not logged, so the conversation ends with a hang-up.
        "COMPLETEAGENT|12|120|1",
    ] {
        for id in ["a.1", "b.2"] {
            let log = log_of(&[
                (0, "a.1|sales|NONE|ENTERQUEUE||0441234567|1"),
                (12, "a.1|sales|PJSIP/201|CONNECT|12|x.1|3"),
                (133, &format!("{id}|sales|PJSIP/201|{end}")),
            ]);
            assert_eq!(totals(&log), [1, 1, 12, 120], "{id} {end}");
        }
    }
}

#[test]
fn attended_transfer_into_a_queue_swaps_the_call_ids() {
    for target in ["support", "sales"] {
        let log = log_of(&[
            (0, "a.1|sales|NONE|ENTERQUEUE||0441234567|1"),
            (12, "a.1|sales|PJSIP/201|CONNECT|12|x.1|11"),
            (131, &format!("b.2|{target}|NONE|ENTERQUEUE||201|1")),
            (132, "b.2|sales|PJSIP/201|ATTENDEDTRANSFER|APP|Queue|12|120|1"),
            (138, &format!("a.1|{target}|PJSIP/202|CONNECT|7|x.2|6")),
            (311, &format!("a.1|{target}|PJSIP/202|COMPLETEAGENT|7|173|1")),
        ]);
        assert_eq!(totals(&log), [1, 2, 19, 293], "{target}");
    }
}

#[test]
fn blind_transfer_may_be_logged_after_the_next_entry() {
    let log = log_of(&[
        (0, "a.1|sales|NONE|ENTERQUEUE||0441234567|1"),
        (12, "a.1|sales|PJSIP/201|CONNECT|12|x.1|11"),
        (131, "a.1|sales|NONE|ENTERQUEUE||0441234567|1"),
        (132, "a.1|sales|PJSIP/201|BLINDTRANSFER|600|from-internal|12|120|1"),
        (138, "a.1|sales|PJSIP/202|CONNECT|7|x.2|6"),
        (311, "a.1|sales|PJSIP/202|COMPLETECALLER|7|173|1"),
    ]);
    assert_eq!(totals(&log), [1, 2, 19, 293]);
}

#[test]
fn linked_transfer_is_read_from_five_database_columns() {
    let log = "time,callid,queuename,agent,event,data1,data2,data3,data4,data5\n\
               1798000000,a.1,sales,NONE,ENTERQUEUE,,0441234567,1,,\n\
               1798000012,a.1,sales,PJSIP/201,CONNECT,12,x.1,3,,\n\
               1798000132,b.2,sales,PJSIP/201,ATTENDEDTRANSFER,LINK,Local/a;1,Local/a;2,12,120|1\n";
    assert_eq!(totals(log), [1, 1, 12, 120]);
}

#[test]
fn channels_with_same_number_are_one_agent() {
    let call = |(number, agent): (usize, &str)| {
        format!(
            "1792889410|1792889409.{number}|sales|NONE|ENTERQUEUE|||1\n\
             1792889415|1792889409.{number}|sales|{agent}|CONNECT|5|1792889409.9|3\n"
        )
    };
    let names = ["PJSIP/301", "Local/301@from-queue/n", "PJSIP/302", "Olena Tkach"];
    let log = read(&names.into_iter().enumerate().map(call).collect::<String>());
    let agents: Vec<_> = log.agents.keys().map(|id| id.as_str()).collect();
    assert_eq!(agents, ["301", "302", "olena-tkach"]);
    assert_eq!(
        log.queue_log.expect("a queue log").agents.len(),
        names.len(),
        "agents are identified by name"
    );
}

#[test]
fn database_export_yields_same_calls() {
    let clean = without_line_counts(read(LOG));
    for separator in [",", ";", "\t"] {
        let separate = "time,callid,queuename,agent,event,data1,data2,data3,data4,data5";
        for header in [separate, "time,callid,queuename,agent,event,data"] {
            let header = header.replace(',', separator);
            let table = to_database_export(LOG, separator, &header);
            assert_eq!(without_line_counts(read(&table)), clean, "{header}");
        }
        assert_eq!(
            without_line_counts(read(&to_database_export(LOG, separator, ""))),
            clean,
            "without a header"
        );
    }
}

#[test]
fn encoding_is_detected_or_must_be_specified() {
    let clean = without_line_counts(read(LOG));
    let utf_16: Vec<u8> = LOG.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(without_line_counts(read_all(&[&utf_16]).expect("UTF-16")), clean);
    assert_eq!(without_line_counts(read(&format!("\u{feff}{LOG}"))), clean);
    let (old, ..) = WINDOWS_1251.encode(LOG);
    let error = read_all(&[&old]).expect_err("ambiguous input is rejected").to_string();
    let expected = "the name on line 16 is not UTF-8; it may be Відділ оплати (windows-1251) or ";
    assert!(error.starts_with(expected), "{error}");
    let form = LogFormat::detect(&old, Some(WINDOWS_1251)).expect("text").expect("a queue log");
    let mut log = QueueLog::default();
    log.read(&*old, form, Some(WINDOWS_1251)).expect("a queue log");
    assert_eq!(without_line_counts(log.finish()), clean);
}

#[test]
fn rotation_does_not_split_calls() {
    let clean = without_line_counts(read(LOG));
    for (at, _) in LOG.match_indices('\n') {
        let (first, second) = LOG.as_bytes().split_at(at + 1);
        if second.contains(&b'\n') {
            assert_eq!(
                without_line_counts(read_all(&[second, first]).expect("two files")),
                clean,
                "{at}"
            );
        }
    }
    assert_eq!(
        without_line_counts(
            read_all(&[LOG.as_bytes(); 2]).expect("the same file can be given twice")
        ),
        clean
    );
}

#[test]
fn visits_begun_before_log_are_counted_separately() {
    let second = LOG.lines().skip(6).collect::<Vec<_>>().join("\n");
    let (all, part) = (read(LOG), read(&second));
    let (all, part) = (all.queue_log.expect("one").all, part.queue_log.expect("one").all);
    assert_eq!((all.entered - part.entered, part.entered_before), (1, 1));
    assert_eq!(all.answered - part.answered, 1);
}

#[test]
fn times_mangled_by_spreadsheet_are_reported() {
    let table = "time,callid,queuename,agent,event\n06:28.0,1792566388.1,sales,NONE,ENTERQUEUE\n";
    let error =
        read_all(&[table.as_bytes()]).expect_err("input without a time is rejected").to_string();
    assert_eq!(
        error,
        "\"06:28.0\" on line 2 is not a valid date and time, and no other line has one"
    );
}

fn config(cases: u32) -> ProptestConfig {
    let rng_seed = RngSeed::Fixed(16);
    ProptestConfig { cases, rng_seed, failure_persistence: None, ..Default::default() }
}

proptest! {
    #![proptest_config(config(64))]

    #[test]
    fn line_order_does_not_matter(
        lines in Just(LOG.lines().collect::<Vec<_>>()).prop_shuffle()
    ) {
        prop_assert_eq!(without_line_counts(read(&lines.join("\n"))), without_line_counts(read(LOG)));
    }
}

proptest! {
    #![proptest_config(config(256))]

    #[test]
    fn damaged_log_is_read_or_rejected_with_message(
        wounds in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>(), 0..4), 1..60),
        is_table in any::<bool>(),
    ) {
        let header = "time,callid,queuename,agent,event,data1,data2,data3,data4,data5";
        let text = if is_table { to_database_export(LOG, ",", header) } else { LOG.to_owned() };
        let mut bytes = text.into_bytes();
        let form = LogFormat::detect(&bytes, None).expect("text").expect("a queue log");
        for (at, byte, kind) in wounds {
            let at = at.index(bytes.len());
            match kind {
                0 => bytes[at] = byte,
                1 => bytes.insert(at, byte),
                2 => bytes.insert(at, b"|,\"\n9\0"[usize::from(byte % 6)]),
                _ => drop(bytes.remove(at)),
            }
        }
        let mut log = QueueLog::default();
        if let Err(error) = log.read(bytes.as_slice(), form, None) {
            prop_assert!(!error.to_string().is_empty() && !error.remedy().is_empty());
        }
        let log = log.finish();
        prop_assert!(log.skipped.values().sum::<u64>() <= log.data_lines);
        let Some(Summary { all, .. }) = log.queue_log else { return Ok(()) };
        let left = all.abandoned + all.timed_out + all.left_by_key + all.left_empty;
        prop_assert_eq!(all.entered, all.answered + left + all.no_end);
    }
}

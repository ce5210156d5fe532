//! Tests for call logs exported by spreadsheets, databases and statistics tools. Each must yield
//! the same calls as the clean file, or an error that names the defect and its location.

use encoding_rs::{UTF_16BE, UTF_16LE, WINDOWS_1251, WINDOWS_1252};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use test_support::CALL_LOG;

use super::reading::read;
use super::*;

/// A table whose first row is the header.
type Table = Vec<Vec<String>>;

fn table(text: &str) -> Table {
    text.lines().map(|line| line.split('\t').map(str::to_owned).collect()).collect()
}

fn text(table: &Table, separator: &str, quote: &str, line_end: &str) -> String {
    let quoted = |field: &String| format!("{quote}{field}{quote}");
    let line = |fields: &Vec<String>| fields.iter().map(quoted).collect::<Vec<_>>().join(separator);
    table.iter().map(|fields| line(fields) + line_end).collect()
}

/// Rewrites every date in `format`.
fn with_dates(mut table: Table, format: &str) -> Table {
    for row in table.iter_mut().skip(1) {
        let date = Date::strptime("%y%m%d", &row[5]).expect("the date of a clean log");
        row[5] = date.strftime(format).to_string();
    }
    table
}

/// Returns a log's calls, skip counts and agents, ignoring blank lines.
fn content(mut log: CallLog) -> (Vec<Call>, BTreeMap<SkipReason, u64>, BTreeMap<AgentId, Label>) {
    log.skipped.remove(&SkipReason::Blank);
    (log.calls, log.skipped, log.agents)
}

fn clean() -> CallLog {
    CallLog::read(CALL_LOG.as_bytes()).expect("a call log")
}

fn utf_16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(to_bytes).collect()
}

fn refused(input: &[u8]) -> String {
    CallLog::read(input).expect_err("refused").to_string()
}

fn config(cases: u32) -> ProptestConfig {
    let rng_seed = RngSeed::Fixed(4);
    ProptestConfig { cases, rng_seed, failure_persistence: None, ..Default::default() }
}

proptest! {
    #![proptest_config(config(64))]

    #[test]
    fn all_export_formats_yield_same_calls(
        separator in select(vec!["\t", ";", ",", "|"]),
        quote in select(vec!["", "\""]),
        line_end in select(vec!["\n", "\r\n", "\r"]),
        dates in select(vec!["%y%m%d", "%Y%m%d", "%F", "%F 00:00:00", "%d.%m.%Y", "%d-%b-%Y"]),
        name in select(vec!["vru+line", "vru.line", "VRU_LINE", "Vru Line"]),
        above in select(vec!["", "Дзвінки за березень", "sep=;", "Calls;;;;;;"]),
        (has_empty_rows, has_more_columns) in any::<(bool, bool)>(),
        note_at in select(vec![0, 3, 17]),
        encoding in 0..5,
    ) {
        let mut table = with_dates(table(CALL_LOG), dates);
        for (at, field) in table[0].iter_mut().enumerate() {
            *field = if at == 0 { name.to_owned() } else { field.to_uppercase() };
        }
        if has_more_columns {
            // Multi-line cells are quoted.
            let note = match (quote, line_end) {
                ("", _) => "a note",
                (_, "\r") => "a\r\rnote",
                _ => "a\n\nnote",
            };
            table.iter_mut().for_each(|row| row.insert(note_at, note.to_owned()));
        }
        if has_empty_rows {
            let empty = vec![String::new(); table[0].len()];
            table.insert(7, empty);
        }
        let mut text = text(&table, separator, quote, line_end);
        if !above.is_empty() {
            text = format!("{above}{line_end}{line_end}{text}");
        }
        let input = match encoding {
            0 => text.into_bytes(),
            1 => format!("\u{feff}{text}").into_bytes(),
            2 => utf_16(&format!("\u{feff}{text}"), u16::to_le_bytes),
            3 => utf_16(&text, u16::to_le_bytes),
            _ => utf_16(&text, u16::to_be_bytes),
        };
        let log = CallLog::read(input.as_slice());
        prop_assert_eq!(content(log.expect("a call log")), content(clean()));
    }
}

proptest! {
    #![proptest_config(config(256))]

    #[test]
    fn every_line_of_damaged_log_is_accounted_for(
        wounds in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>(), 0..4), 1..40),
        end in any::<prop::sample::Index>(),
        begins_whole in any::<bool>(),
    ) {
        let mut bytes = CALL_LOG.as_bytes()[..8_000].to_vec();
        let header = if begins_whole { CALL_LOG.find('\n').expect("a header") } else { 0 };
        for (at, byte, kind) in wounds {
            let at = header + at.index(bytes.len() - header);
            match kind {
                0 => bytes[at] = byte,
                1 => bytes.insert(at, byte),
                2 => bytes.insert(at, b"\"\t\r\n;\0"[usize::from(byte % 6)]),
                _ => drop(bytes.remove(at)),
            }
        }
        bytes.truncate(header + end.index(bytes.len() - header));
        // The log may be rejected, but reading must not panic.
        match CallLog::read(bytes.as_slice()) {
            Ok(log) => {
                let skipped: u64 = log.skipped.values().sum();
                prop_assert_eq!(log.calls.len() as u64 + skipped, log.data_lines);
                prop_assert!(log.first_skipped.keys().eq(log.skipped.keys()));
            }
            Err(error) => prop_assert!(!error.to_string().is_empty() && !error.remedy().is_empty()),
        }
    }
}

#[test]
fn names_differing_in_non_ascii_letters_stay_distinct() {
    let log = clean();
    let names: Vec<_> = log.agents.iter().map(|(id, name)| (id.as_str(), name.as_str())).collect();
    assert!(names.contains(&("muller", "Müller")), "{names:?}");
    assert!(names.contains(&("moller", "Möller")), "{names:?}");
    assert!(names.contains(&("yizhakevich", "Їжакевич")), "{names:?}");
    assert_eq!((names.len(), log.skipped.get(&SkipReason::BadServer)), (8, None));
}

#[test]
fn legacy_encoding_must_be_specified() {
    let ukrainian = CALL_LOG.replace("MÜLLER", "МЕЛЬНИК").replace("MÖLLER", "МОРОЗ");
    let expected = content(CallLog::read(ukrainian.as_bytes()).expect("a call log"));
    let (bytes, _, has_lost) = WINDOWS_1251.encode(&ukrainian);
    assert!(!has_lost);
    let log = CallLog::read_encoded(&*bytes, Some(WINDOWS_1251)).expect("a call log");
    assert_eq!(content(log), expected);
    let line = 1 + ukrainian.lines().position(|line| !line.is_ascii()).expect("a name");
    let error = refused(&bytes);
    assert!(error.starts_with(&format!("the name on line {line} is not UTF-8")), "{error}");
    assert!(error.contains(" (windows-1251) or "), "{error}");
    // A detected encoding takes precedence.
    for encoding in [WINDOWS_1251, WINDOWS_1252, UTF_16LE, UTF_16BE] {
        let marked = format!("\u{feff}{ukrainian}");
        let log = CallLog::read_encoded(marked.as_bytes(), Some(encoding)).expect("a call log");
        assert_eq!(content(log), expected);
    }
}

#[test]
fn invalid_utf8_matters_only_in_names() {
    let table = table(CALL_LOG);
    let with_note = |note: &[u8]| {
        let mut lines = Vec::new();
        for row in &table {
            lines.extend_from_slice(note);
            lines.extend_from_slice(format!("\t{}\n", row.join("\t")).as_bytes());
        }
        lines
    };
    let log = CallLog::read(with_note(b"\xcc\xfe").as_slice()).expect("a call log");
    assert_eq!(content(log), content(clean()));
    // If other names are valid UTF-8, an invalid one is treated as damage.
    let mut damaged = CALL_LOG.as_bytes().to_vec();
    let at = CALL_LOG.find('Ü').expect("a name");
    damaged[at] = b'x';
    let log = CallLog::read(damaged.as_slice()).expect("a call log");
    assert_eq!(log.skipped.get(&SkipReason::NotUtf8), Some(&1));
}

#[test]
fn date_order_is_never_guessed() {
    let dated = |dates: [&str; 3]| {
        let mut table = table(CALL_LOG);
        table.truncate(4);
        for (row, date) in table.iter_mut().skip(1).zip(dates) {
            row[5] = date.to_owned();
        }
        text(&table, ",", "", "\n")
    };
    let days = |text: String| -> Vec<_> {
        let log = CallLog::read(text.as_bytes()).expect("a call log");
        log.calls.iter().map(|call| format_clock_time(call.left_ivr)[..10].to_owned()).collect()
    };
    let first_three = ["1999-02-01", "1999-02-01", "1999-02-13"];
    assert_eq!(days(dated(["2/1/1999", "2/1/1999", "2/13/1999"])), first_three);
    assert_eq!(days(dated(["1/2/1999", "1/2/1999", "13/2/1999"])), first_three);
    assert_eq!(
        refused(dated(["2/2/1999", "2/1/1999", "2/1/1999"]).as_bytes()),
        "the date 2/1/1999 on line 3 is ambiguous (1999-01-02 or 1999-02-01), and no other date \
         shows the format"
    );
    assert_eq!(
        refused(dated(["2/1/1999", "13/2/1999", "2/13/1999"]).as_bytes()),
        "the date 2/13/1999 on line 4 orders day and month differently from 13/2/1999 on line 3"
    );
}

#[test]
fn r_and_pandas_exports_are_read() {
    let mut rows = table(CALL_LOG);
    // R's `write.table` has no header for the row names.
    for (at, row) in rows.iter_mut().enumerate().skip(1) {
        row.insert(0, at.to_string());
    }
    let log = CallLog::read(text(&rows, " ", "\"", "\n").as_bytes()).expect("a call log");
    assert_eq!(content(log), content(clean()));
    let mut rows = table(CALL_LOG);
    for row in rows.iter_mut().skip(1) {
        for column in [1, 2, 3, 8, 11, 15] {
            row[column] += ".0";
        }
    }
    let log = CallLog::read(text(&rows, ",", "", "\n").as_bytes()).expect("a call log");
    assert_eq!(content(log), content(clean()));
}

#[test]
fn stray_quote_does_not_swallow_other_calls() {
    let clean = clean();
    let mut lines: Vec<_> = CALL_LOG.lines().map(|line| format!("{line}\tnote")).collect();
    // Put a quote at the end of a complete row and of a truncated one.
    lines[15] = lines[15].replace("\tnote", "\t\"note");
    lines[9].truncate(60);
    lines[9] += "\t\"";
    lines[12] = lines[12].replace("\tnote", "\t\"note");
    let log = CallLog::read(lines.join("\n").as_bytes()).expect("a call log");
    assert_eq!((log.data_lines, log.calls.len()), (clean.data_lines, clean.calls.len() - 1));
    // An unclosed quote must not merge thousands of lines into one field.
    lines[12] = "\"".to_owned();
    let log = CallLog::read(lines.join("\n").as_bytes()).expect("a call log");
    assert_eq!((log.data_lines, log.calls.len()), (clean.data_lines, clean.calls.len() - 2));
}

#[test]
fn corrupted_no_server_marker_creates_no_agent() {
    for rest in ["NO_SERVERAMA", "ANO_SERVERT"] {
        let log = CallLog::read(CALL_LOG.replace("NO_SERVER", rest).as_bytes());
        assert_eq!(content(log.expect("a call log")), content(clean()));
    }
}

#[test]
fn non_text_file_type_is_named() {
    for (bytes, what) in [
        (&b"PK\x03\x04\x14\0\x06\0"[..], "it is a workbook (XLSX, ODS) or a ZIP archive"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1\0", "it is an Excel workbook (XLS)"),
        (b"\x1f\x8b\x08\0", "it is compressed with gzip"),
        (&[0; 100], "it is binary data"),
    ] {
        assert_eq!(refused(bytes), format!("{what}, not a text table"));
    }
}

#[test]
fn oversized_file_is_rejected() {
    let bytes = CALL_LOG.len() as u64;
    assert!(read(CALL_LOG.as_bytes(), None, bytes + 1).is_ok());
    let error = read(CALL_LOG.as_bytes(), None, bytes).expect_err("too large");
    assert!(matches!(error, CallLogError::TooLarge));
    assert_eq!(error.to_string(), "it is larger than 4 GiB");
}

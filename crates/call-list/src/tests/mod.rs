mod consent;
mod decisions;
mod do_not_call;
mod forms;

use std::io::{Cursor, Write};

use acd::config::{NumberPlan, NumberSource};
use acd::features::campaigns::limits::{PART_BYTES_MAX, PART_ROWS_MAX};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use prost::Message;
use proto::api::v1::ListCampaignRowsResponse;
use proto::api::v1::list_campaign_rows_response::Progress;
use proto::stored::v1::RowResult;

use super::*;

fn options(country: &str) -> ListOptions {
    ListOptions {
        plan: Some(NumberPlan::new(country)),
        skip_invalid: true,
        ..ListOptions::default()
    }
}

/// Replaces `@1` by `+380671230001`.
fn expand(text: &str) -> String {
    text.replace('@', "+38067123000")
}

fn numbers(list: &CallList) -> String {
    let rows = list.parts.iter().flat_map(|part| &part.rows);
    rows.map(|row| row.number.as_str()).collect::<Vec<_>>().join(" ")
}

fn problems(report: &ImportReport) -> Vec<(u32, ProblemKind)> {
    report.problems.iter().map(|it| (it.line, it.kind)).collect()
}

fn read_column(file: impl AsRef<[u8]>, column: Option<&str>) -> Result<CallList, FileError> {
    read_with(file, &ListOptions { number_column: column.map(String::from), ..options("380") })
}

/// Reads a list, and checks that a node would accept each part.
fn read_with(file: impl AsRef<[u8]>, options: &ListOptions) -> Result<CallList, FileError> {
    let list = read_call_list(file.as_ref(), options)?;
    for part in &list.parts {
        assert_eq!(dialler::list::validate(part), Ok(()));
        assert!(part.encoded_len() <= PART_BYTES_MAX);
    }
    Ok(list)
}

fn read(file: impl AsRef<[u8]>) -> CallList {
    read_column(file, None).expect("a list")
}

/// Returns the columns, then each row's number and values.
fn content(list: &CallList) -> String {
    let rows =
        list.parts[0].rows.iter().map(|row| format!("; {} {}", row.number, row.values.join("/")));
    list.parts[0].columns.join("/") + &rows.collect::<String>()
}

#[test]
fn spreadsheet_dialects_give_the_same_list() {
    let ukrainian = "ПІБ;Номер телефону\r\nКоваль, Анна;067 123-45-67\r\n";
    let utf16 = format!("\u{feff}{}", ukrainian.replace(';', "\t"));
    let files: [(Vec<u8>, u32); 7] = [
        ("name,number\n\"Коваль, Анна\",+380671234567".into(), 2),
        (encoding_rs::WINDOWS_1251.encode(ukrainian).0.into_owned(), 2),
        (utf16.encode_utf16().flat_map(u16::to_le_bytes).collect(), 2),
        (format!("\u{feff}sep=;\r\n{ukrainian}").into(), 3),
        ("\nPhone list;\n2027-02-01;\n;\nCustomer PHONE;Full Name;;\n\n380671234567,00;Коваль, Анна;;\n".into(), 7),
        ("ФИО|Моб. тел.\rКоваль, Анна|=\"0671234567\"\r".into(), 2),
        ("Name;Rufnummer\nКоваль, Анна;+380 (067) 1234567".into(), 2),
    ];
    for (file, line) in files {
        let list = read(file);
        assert_eq!(content(&list), "name; +380671234567 Коваль, Анна");
        assert_eq!((list.parts[0].rows[0].line, list.report.problems.len()), (line, 0));
    }
}

#[test]
fn header_is_optional() {
    assert_eq!(content(&read("sep=;\nAnna;0671234567\n")), "column_1; +380671234567 Anna");
    let file = b"+442079460123\n+12025550123\n0044 20 7946 0123\n0671234567";
    let NumberList { numbers, report } =
        read_numbers(file, &ListOptions::default()).expect("a list");
    assert_eq!(numbers, [12_025_550_123, 442_079_460_123]);
    assert_eq!(problems(&report), [(4, ProblemKind::NoNumberPlan)]);
}

#[test]
fn every_unusable_row_is_named() {
    use ProblemKind::*;
    let long = format!("0671234569;;{}", "я".repeat(1_500));
    let rows = [
        (";;Anna", MissingNumber),
        ("no phone", InvalidNumber),
        ("067123456", InvalidNumber),
        ("+3806712345678", InvalidNumber),
        ("0671234561, 0671234562", InvalidNumber),
        ("3,80671E+11", ScientificNotation),
        ("380671000000", LostDigits),
        ("-1234254", LostDigits),
        ("671234567", LostPrefix),
        ("442079460123", LostPrefix),
        ("+380 67 123 45 67", Duplicate { first_line: 2 }),
        ("0671234568;Mars", UnknownTimeZone),
        (&long, TooLong),
    ];
    let list = read(format!(
        "phone;Часовий пояс;note\n0671234567;america/new york\n{}",
        rows.map(|row| row.0).join("\n")
    ));
    assert_eq!(problems(&list.report), (3..).zip(rows.map(|row| row.1)).collect::<Vec<_>>());
    assert_eq!(list.parts[0].rows[0].time_zone, "America/New_York");
    // Either +49 211 234567 in Düsseldorf, or 04921 1234567 in Emden.
    assert_eq!(number::parse("49211234567", Some(&NumberPlan::new("49"))), Err(LostPrefix));
}

#[test]
fn empty_files_and_unknown_columns_are_rejected() {
    let two = "Phone 1,Phone 2\n0671234567,0501234567";
    for file in [" \n", "phone,name\n"] {
        assert_eq!(read_column(file, None), Err(FileError::Empty), "{file}");
    }
    assert!(matches!(read_column("PK\x03\x04", None), Err(FileError::Unreadable(_))));
    for column in ["phone 2", "2"] {
        let list = read_column(two, Some(column)).expect("a list");
        assert_eq!(content(&list), "Phone 1; +380501234567 0671234567");
    }
    assert_eq!(read_column(two, Some("fax")), Err(FileError::UnknownColumn("fax".into())));
}

#[test]
fn reserved_and_repeated_headings_are_renamed() {
    let list =
        read("Номер,Телефон,to,campaign,result,Згода,consent,Client ID\n1,0671234567,,,,form,form");
    let expected = "Номер list_to list_campaign list_result consent consent_2 customer";
    assert_eq!(list.parts[0].columns.join(" "), expected);
}

#[test]
fn parts_are_limited_by_rows_and_bytes() {
    for (rows, note) in [(PART_ROWS_MAX + 1, String::new()), (1_100, "x".repeat(2_990))] {
        let lines: Vec<_> = (0..rows).map(|row| format!("+380671{row:06},{note}")).collect();
        let list = read(lines.join("\n"));
        assert_eq!((list.parts.len(), list.report.rows), (2, rows));
    }
}

#[test]
fn workbook_needs_exactly_one_visible_list() -> Result<(), rust_xlsxwriter::XlsxError> {
    let mut book = rust_xlsxwriter::Workbook::new();
    book.add_worksheet().write(0, 0, "Instructions")?;
    book.add_worksheet().set_hidden(true).write(0, 0, "+380501234567")?;
    let date = rust_xlsxwriter::Format::new().set_num_format("dd.mm.yyyy");
    let sheet = book.add_worksheet().write_row(2, 1, ["Phone", "Debt", "Consent"])?;
    sheet
        .write_row(3, 1, [380_671_234_567.0, 0.1 + 0.2])?
        .write_with_format(3, 3, 46_419, &date)?;
    sheet.write(5, 1, 671_234_568)?.write_with_format(5, 3, 46_419, &date)?;
    let list = read(book.save_to_buffer()?);
    assert_eq!(content(&list), "Debt/consent; +380671234567 0.3/01.02.2027");
    assert_eq!(problems(&list.report), [(6, ProblemKind::LostPrefix)]);

    book.worksheet_from_index(1)?.set_hidden(false);
    let decision = Decision::SeveralSheets("Sheet3".into(), "Sheet2".into());
    assert_eq!(read(book.save_to_buffer()?).report.decisions, [decision]);
    let mut both = options("380");
    both.mapping.sheets = vec!["Sheet2".into(), "Sheet3".into()];
    assert_eq!(
        numbers(&read_with(book.save_to_buffer()?, &both).unwrap()),
        "+380501234567 +380671234567"
    );
    Ok(())
}

#[test]
fn zip_bomb_is_rejected_whatever_size_it_declares() {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    zip.start_file("xl/workbook.xml", zip::write::SimpleFileOptions::default()).unwrap();
    zip.write_all(&[b' '; 100_000]).unwrap();
    let mut file = zip.finish().unwrap().into_inner();
    let size_at = file.windows(4).rposition(|it| it == b"PK\x01\x02").unwrap() + 24;
    for declared in [10, 1_u32 << 30] {
        file[size_at..][..4].copy_from_slice(&declared.to_le_bytes());
        let why = read_column(&file, None).expect_err("a bomb").to_string();
        assert!(why.contains("large"), "{why}");
    }
}

#[test]
fn refused_consent_and_qualified_zone_heading_are_recognised() {
    let list = read("phone,Customer time zone,Consent\n0671234567,Asia/Tokyo,yes\n0671234568,,No");
    assert_eq!((list.report.rows, list.parts[0].rows[0].time_zone.as_str()), (1, "Asia/Tokyo"));
    assert_eq!(list.report.problems[0].kind.code(), "no-consent");
}

#[test]
fn export_is_safe_in_spreadsheets_and_can_be_imported() {
    let list = read("phone,=note\n0671234567,=1+1\x1b").parts.pop();
    let cause = Some(proto::stored::v1::DialCause { sip_status: 480, q850_cause: 19, fault: 0 });
    let progress = vec![Progress {
        result: RowResult::NoAnswer.into(),
        attempts: 2,
        at_ms: Some(120_000),
        cause,
        former_consent: None,
    }];
    let mut part = ListCampaignRowsResponse { list, progress, ..Default::default() };
    let mut csv = Vec::new();
    fill_consent(&mut part, "contract");
    write_results_csv(&part, true, &mut csv).expect("writable");
    let expected = "\u{feff}line,number,result,attempts,result_at,time_zone,'=note,consent,sip_status,q850_cause\r\n\
        2,'+380671234567,no-answer,2,1970-01-01T00:01:00Z,,'=1+1\u{fffd},contract,480,19\r\n";
    assert_eq!(String::from_utf8_lossy(&csv), expected);
    assert_eq!(read(csv).parts[0].rows[0].number, "+380671234567");
}

#[test]
fn export_gives_each_row_the_basis_of_its_latest_attempt() {
    let list = read("phone\n0671234567\n0671234568\n0671234569").parts.pop();
    let progress = [Some(0), Some(1), None]
        .map(|former_consent| Progress { former_consent, ..Progress::default() })
        .into();
    let former_consents = vec!["web form".to_owned(), String::new()];
    let mut part = ListCampaignRowsResponse { list, progress, former_consents };
    fill_consent(&mut part, "contract");
    let rows = part.list.expect("a list").rows;
    assert!(rows.iter().map(|row| &*row.values[0]).eq(["web form", "", "contract"]), "{rows:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(63), ..ProptestConfig::default() })]

    #[test]
    fn each_row_is_reported_or_normalised_like_a_single_number(
        separator in select(b",;\t|".to_vec()),
        rows in prop::collection::vec(("(\\+380|380|0|00380|\\+44|)[ (]?67[ )-]?[0-9]{6,8}", "[a-zя][a-zя,;|\" ]{0,9}z"), 1..9),
    ) {
        let mut csv = csv::WriterBuilder::new().delimiter(separator).from_writer(Vec::new());
        csv.write_record(["note", "phone"])?;
        rows.iter().try_for_each(|(number, note)| csv.write_record([note, number]))?;
        let list = read(csv.into_inner()?);
        prop_assert_eq!(list.report.rows + list.report.problems.len(), rows.len());
        for row in list.parts.iter().flat_map(|part| &part.rows) {
            let (written, note) = &rows[row.line as usize - 2];
            let full = i18n::numbers::to_e164(&NumberPlan::new("380"), written, NumberSource::Telephone);
            prop_assert_eq!((&row.number, &row.values[0]), (full.as_ref().unwrap_or(written), note));
        }
    }

    #[test]
    fn damaged_file_fails_or_yields_valid_parts(edits in prop::collection::vec((0..70_usize, any::<u8>()), 0..12)) {
        let mut file = Vec::from("phone,ім'я,tz,to\n0671234567,\"Анна\",UTC,x\n+380501234567,Борис,,\n");
        for (at, byte) in edits {
            file[at] = byte;
        }
        if let Ok(list) = read_column(file, None) {
            prop_assert!(list.report.rows + list.report.unusable + list.report.decisions.len() > 0);
        }
    }
}

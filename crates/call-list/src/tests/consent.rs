//! Columns of yes and no, struck-through rows, and the refusals that stop stored rows.

use rust_xlsxwriter::{Format, Workbook, XlsxError};

use super::*;

fn open_decisions(list: &CallList) -> Vec<&'static str> {
    list.report.decisions.iter().map(Decision::parameter).collect()
}

#[test]
fn empty_or_unknown_answer_is_no_consent() {
    let late_answer = format!("phone,Opt-in\n{}@2,yes", "@1,\n".repeat(200));
    for (file, parameter) in [
        ("phone,Opt-in\n@1,\n@2,yes", "consent_value"),
        ("phone,Consent\n@1,cofnięta\n@2,yes\n@3,no", "consent_value"),
        ("phone,Згода\n@1,\n@3,ні", "consent_value"),
        ("phone,Consent\n@1,\n@2,2026-11-02", "consent_value"),
        ("phone,Consent\n@1,\n@2,opted in", "consent_value"),
        ("phone,Consent\n@1,cofnięta\n@2,agreed", "consent_value"),
        ("phone,Consent\n@1,cofnięta\n@3,no", "consent_value"),
        ("phone,Consent\n@1,\n@3,withdrawn", "consent_value"),
        ("phone,Consent\n@1,नहीं\n@2,हाँ", "consent_value"),
        ("phone,Consent\n@1,hapana\n@2,ndiyo", "consent_value"),
        ("phone,Consent\n@1,requested\n@2,received", "consent_value"),
        ("phone,Consent\n@1,\n@2,active\n@3,inactive", "consent_value"),
        ("phone,Згода\n@1,\n@2,підписано", "consent_value"),
        ("phone,Consent\n@1,1899-12-30\n@2,2026-11-02", "consent_value"),
        ("phone,Opt-in\n@1,\n@3,", "column"),
        (&late_answer.replace("yes", "ndiyo"), "column"),
        (&late_answer, "column"),
    ] {
        let list = read(expand(file));
        assert_eq!((open_decisions(&list), list.parts.len()), (vec![parameter], 0), "{file}");
    }
}

#[test]
fn deciding_one_unknown_answer_permits_no_other() {
    let file = expand("phone,Consent\n@1,კი\n@2,არა\n@3,");
    let decide = |values: &[&str]| {
        let consent_values = values.iter().map(ToString::to_string).collect();
        read_with(&file, &ListOptions { consent_values, ..options("380") }).unwrap()
    };
    assert_eq!(open_decisions(&decide(&["კი=call"])), ["consent_value"]);
    assert_eq!(numbers(&decide(&["კი=call", "არა=exclude", "=exclude"])), expand("@1"));
}

#[test]
fn free_text_evidence_needs_no_decision() {
    for file in [
        "phone,Consent\n@1,Web form 2026-11-02\n@2,",
        "phone,Consent\n@1,verbal\n@2,анкета",
        "phone,Consent,Consent source\n@1,yes,Messe\n@2,yes,Katalog",
        "phone,Consent,Consent date\n@1,yes,2026-11-02\n@2,yes,",
    ] {
        assert_eq!(numbers(&read(expand(file))), expand("@1 @2"), "{file}");
    }
}

#[test]
fn struck_row_needs_a_decision() -> Result<(), XlsxError> {
    let mut book = Workbook::new();
    let rows = [["phone", "name"], ["@1", ""], ["@2", "Borys"]];
    let sheet = book.add_worksheet().write_row_matrix(0, 0, rows.map(|row| row.map(expand)))?;
    sheet.write_with_format(1, 1, "Anna", &Format::new().set_font_strikethrough())?;
    let file = book.save_to_buffer()?;
    let list = read(&file);
    assert_eq!(list.report.decisions, [Decision::StruckRows { count: 1, first_line: 2 }]);
    assert!(list.parts.is_empty());
    for (decision, called, refused) in
        [(StruckRows::Call, "@1 @2", 0), (StruckRows::Exclude, "@2", 1)]
    {
        let list = read_with(&file, &ListOptions { struck_rows: Some(decision), ..options("380") })
            .unwrap();
        assert_eq!((numbers(&list), list.report.refused.len()), (expand(called), refused));
    }
    Ok(())
}

#[test]
fn refusals_are_reported_but_damaged_rows_are_not() {
    let list =
        read(expand("phone,name,consent\n@1,Anna,withdrawn\n@2,Borys,yes\n@3,Shop, Ltd,yes"));
    assert_eq!((numbers(&list), list.report.refused), (expand("@2"), vec![380_671_230_001]));
}

#[test]
fn rows_whose_numbers_span_time_zones_are_counted() {
    let file = "phone,time zone\n+79161234567,\n+79161234568,Europe/Moscow\n+447400123456,\n@1,";
    assert_eq!(read(expand(file)).report.rows_in_several_zones, 1);
}

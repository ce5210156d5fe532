//! Consent, ambiguous columns, and the options that resolve them.

use super::*;

#[test]
fn refusal_in_any_row_excludes_the_number() {
    for file in [
        "phone,Marketing consent\n@1,no\n@2,yes",
        "phone,Consent (e-mail),Consent (calls)\n@1,yes,no\n@2,no,yes",
        "phone,consent\n@1,yes\n@1,no\n@2,yes",
        "phone,consent\n671230001,no\n@1,yes\n@2,yes",
        "phone,alt phone,consent\n@1,,yes\n@3,@1,no\n@2,,yes",
        "Mobile,Home,Do not call\n@3,0671230001,yes\n@1,,\n@2,,",
        "phone,Do not call\n@1,\n@2,\n@3,0671230001",
        "phone,name,consent\n@1,Shop,yes\n@1,Shop, Ltd,no\n@2,Cafe,yes",
        "Contacts,,Consent\nPhone,E-mail,\n@1,,no\n@2,,yes",
        "phone,name,consent\n@1,no\n@2,Cafe,Web form",
        "phone,status\n@1,Opted out\n@2,new",
        "phone\n@2\n@1\n@1 (do not call)",
        "phone,consent\n@1,no\nphone,consent\n@2,yes\nFilter: Do Not Call,",
        &format!("phone{0},notes\n@1{0},do not call\n@2{0},", ",extra".repeat(70)),
    ] {
        assert_eq!(numbers(&read(expand(file))), expand("@2"), "{file}");
    }
}

#[test]
fn ambiguity_blocks_the_import_until_it_is_decided() {
    let late_flag = format!("phone,Quiet\n{}@1,x", "@2,\n".repeat(200));
    let sparse = format!("phone,area\n{}@2,Asia/Tokyo", "@2,\n".repeat(200));
    for (file, parameter, value) in [
        ("Number;Contact phone\n0501112233;@2", "number_column", "contact phone"),
        ("Number;Handy\n0501112233;0671230002", "number_column", "2"),
        ("Phone 1,Phone 2\n@1,@2", "number_column", "phone 2"),
        ("account\n0671230002", "number_column", "account"),
        ("phone,Marketing\n@1,no\n@2,yes", "column", "marketing=consent"),
        ("phone,Tiltás\n@1,igen\n@2,nem", "column", "2=opt_out"),
        ("phone,Hozzájárulás\n@1,0\n@2,1", "column", "2=consent"),
        ("phone,Flag 7\n@1,true\n@2,false", "column", "2=opt_out"),
        ("phone,Bellen\n@1,0\n@2,1", "column", "2=consent"),
        ("phone,Calls\n@1,no\n@2,yes", "column", "2=consent"),
        ("phone,Calls,SMS\n@1,0,1\n@2,1,0", "column", "2=consent"),
        (&late_flag, "column", "quiet=opt_out"),
        ("phone,Marketing\n@1,Declined\n@2,weekly", "consent_value", "declined=exclude"),
        ("phone,Call?\n@1,no\n@2,mornings\n@2,after 6pm", "consent_value", "no=exclude"),
        ("phone,Marketing\n@1,✗\n@2,✓", "column", "2=consent"),
        ("phone,Blocked\n@1,-1\n@2,0", "column", "2=opt_out"),
        ("phone,Telemarketing (1=yes; 2=no)\n@2,1\n@2,2", "column", "2=attribute"),
        ("phone,GMT\n@2,2", "column", "gmt=attribute"),
        ("@1,no\n@2,yes", "column", "2=consent"),
        ("phone,Zone\n@2,UTC-8", "column", "zone=attribute"),
        (&sparse, "column", "area=time_zone"),
        ("phone,Opted in\n@1,\n@2,yes", "consent_value", "=exclude"),
        ("phone,Opted in\n@1,no\n@2,Tier B", "consent_value", "2:tier b=call"),
    ] {
        let list = read(expand(file));
        let open: Vec<_> = list.report.decisions.iter().map(Decision::parameter).collect();
        assert_eq!((open, list.parts.len()), (vec![parameter], 0), "{file}");
        let mut options = options("380");
        match parameter {
            "number_column" => options.number_column = Some(value.into()),
            "column" => options.mapping.columns.push(value.into()),
            _ => options.consent_values.push(value.into()),
        }
        assert_eq!(numbers(&read_with(expand(file), &options).unwrap()), expand("@2"), "{file}");
    }
}

#[test]
fn flags_under_harmless_headings_need_no_decision() {
    for (headings, first, second) in [
        ("VIP|Paid|Homeowner|Phone verified|Card declined|Відмова банку|IsDeleted", "yes", "no"),
        ("Calls|Call attempts|Children|Customer|Борг", "0", "1"),
        ("Remarks", "checked", "checked"),
        ("Gender", "F", "M"),
        ("Saldo|Marketing spend", "0", "12.50"),
    ] {
        for heading in headings.split('|') {
            let list = read(expand(&format!("phone,{heading}\n@1,{first}\n@2,{second}")));
            assert_eq!(numbers(&list), expand("@1 @2"), "{heading}");
        }
    }
}

#[test]
fn only_invalid_rows_need_skipping() {
    let strict = ListOptions { skip_invalid: false, ..options("380") };
    for (row, expected) in [("@1,no", "@2"), ("12,yes", "")] {
        let list = read_with(expand(&format!("phone,consent\n@1,yes\n@2,yes\n{row}")), &strict);
        assert_eq!(numbers(&list.unwrap()), expand(expected), "{row}");
    }
}

#[test]
fn second_table_about_consent_is_rejected() {
    for start in ["phone,do not call", "DO NOT CALL:,"] {
        let error = read_column(expand(&format!("phone,consent\n@1,yes\n{start}\n@2,yes")), None)
            .unwrap_err();
        assert!(error.to_string().contains("row 3 starts another table"), "{error}");
    }
}

#[test]
fn report_lists_meanings_and_consent_values() {
    let file = "Номер (договору),Контактний телефон,Zone,Consent\n\
        0501112233,@1,Asia/Tokyo,form\n,@2,,form\n,@3,,revoked";
    let report = read(expand(file)).report;
    let meanings: Vec<_> = report.file.sheets[0].columns.iter().map(|it| &*it.meaning).collect();
    assert_eq!(meanings, ["attribute", "number", "time_zone", "consent_evidence"]);
    let values =
        report.consent[0].values.iter().map(|it| (it.value.as_deref(), it.rows, it.effect));
    assert_eq!(
        values.collect::<Vec<_>>(),
        [(Some("revoked"), 1, "exclude"), (Some("form"), 2, "call")]
    );
    assert_eq!(report.file.first_rows[0].values["time_zone"], "Asia/Tokyo");
}

#[test]
fn hidden_refusals_apply_to_visible_rows() -> Result<(), rust_xlsxwriter::XlsxError> {
    let mut book = rust_xlsxwriter::Workbook::new();
    let rows = [
        ["phone", "consent"],
        ["@1", "yes"],
        ["@2", "yes"],
        ["@3", "yes"],
        ["@1", "no"],
        ["@4", "yes"],
    ];
    let sheet = book.add_worksheet().write_row_matrix(0, 0, rows.map(|row| row.map(expand)))?;
    sheet.set_row_hidden(4)?.set_row_hidden(5)?;
    let note = rust_xlsxwriter::Note::new("Do not call");
    sheet.write(6, 0, expand("@5"))?.insert_note(6, 0, &note)?;
    book.add_worksheet().set_name("Opt-outs")?.set_hidden(true).write(0, 0, expand("@3"))?;
    let (file, mut options) = (book.save_to_buffer()?, options("380"));
    assert_eq!(numbers(&read(&file)), expand("@2"));
    options.mapping.include_hidden = true;
    assert_eq!(numbers(&read_with(file, &options).unwrap()), expand("@2 @4"));
    Ok(())
}

#[test]
fn crm_exports_need_at_most_the_choice_of_a_number_column() {
    for (file, column) in [
        (include_str!("../../samples/salesforce.csv"), Some("phone")),
        (include_str!("../../samples/hubspot.csv"), None),
        (include_str!("../../samples/hubspot-wide.csv"), None),
        (include_str!("../../samples/suitecrm.csv"), Some("phone work")),
        (include_str!("../../samples/dynamics.csv"), Some("business phone")),
        (include_str!("../../samples/zoho.csv"), Some("phone")),
        (include_str!("../../samples/pipedrive.csv"), Some("person - phone - work")),
    ] {
        let chosen = ListOptions {
            number_column: column.map(String::from),
            skip_invalid: false,
            ..options("1")
        };
        let list = read_with(file, &chosen).unwrap();
        assert_eq!(
            numbers(&list),
            "+12025550101 +12025550103",
            "{file}{:?}",
            list.report.decisions
        );
        assert_eq!(problems(&list.report)[0].1, ProblemKind::NoConsent);
        let blocked = read_numbers(file.as_bytes(), &options("1")).unwrap();
        assert_eq!(
            (blocked.numbers.len(), problems(&blocked.report)),
            (file.matches("555-01").count(), vec![]),
            "{file}"
        );
    }
}

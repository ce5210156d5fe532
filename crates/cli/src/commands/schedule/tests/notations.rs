//! Notations of shifts and breaks, the user's decisions, and the exports of scheduling tools.

use super::*;

/// Reads a file in which `D1` to `D3` stand for three consecutive dates.
fn read_days(text: &str) -> Outcome {
    read(text.replace("D1", "2027-02-01").replace("D2", "2027-02-02").replace("D3", "2027-02-03"))
}

fn workbook(sheets: &[&str]) -> Workbook {
    let mut book = Workbook::new();
    for text in sheets {
        book.add_worksheet()
            .write_row_matrix(0, 0, text.lines().map(|line| line.split(',')))
            .unwrap();
    }
    book
}

#[test]
fn cell_notations_equal_explicit_rows() {
    let (day, night) = ("D1 9:00,13:00\nanna,D1 14:00,18:00", "D1 22:00,2:00\nanna,D2 2:30,6:00");
    for (cell, rows) in [
        ("9:00-18:00, lunch 13:00-14:00", day),
        ("9-18 (обід з 13 до 14)", day),
        ("Lunch: 1-2\n9am to 6pm", day),
        ("9-13 phone 13-14 lunch 14-18 chat", day),
        ("9-13 / 14-18", day),
        ("22:00-02:00, 02:30-06:00", night),
        ("22-6; break 2:00-2:30", night),
        ("10a-2p", "D1 10:00,14:00"),
        ("2:00-10:00 PM", "D1 14:00,22:00"),
        ("9-5pm", "D1 9:00,17:00"),
        ("08:00-9:00 PM", "D1 8:00,21:00"),
        ("9am-5", "D1 9:00,17:00"),
        ("10-6am", "D1 22:00,6:00"),
        ("14-18, 9-13", day),
        ("01.02.2027 9:00 - 01.02.2027 17:00", "D1 9:00,17:00"),
    ] {
        let file = read_days(&format!("agent,D1\nanna,\"{cell}\"\n")).expect(cell);
        assert_eq!(
            file.agents,
            read_days(&format!("agent,from,to\nanna,{rows}")).unwrap().agents,
            "{cell}"
        );
        assert_eq!(file.days.end.since(file.days.start).0, 86_400_000, "{cell}");
    }
}

#[test]
fn ambiguous_cells_are_rejected() {
    for cell in [
        "10-2",
        "8:00-1:00",
        "9-17 (no lunch)",
        "9-18 (13-14)",
        "9-18, lunch",
        "9-18 lunch 1h",
        "9-17 holiday",
        "9-17 EST",
        "9-18, brk 13-14",
        "9-17 (off site)",
        "8",
    ] {
        let error = read_days(&format!("agent,D1\nanna,\"{cell}\"\n")).expect_err(cell);
        assert!(error.starts_with("row 2: "), "{error}");
    }
}

#[test]
fn layouts_give_the_intended_hours() {
    for (text, hours) in [
        ("agent,D1,D2,D3\nanna,9-17,,9-17\nanna,,12-20,\n", 24),
        ("agent,D1,D2 (holiday),D3*,Hours to 2027-02-07\nanna,9-17,9-17,9-17,24\n", 24),
        ("agent,D1,D2\n,Mon,Tue\nDay team\nanna,9-17,-\nTotal,8,0\n", 8),
        ("agent,D1,,D2,\n,start,end,start,end\nanna,9:00,17:00,off,\n", 8),
        ("agent,D1 start,D1 end,D2 start,D2 end\nanna,9:00,17:00,9:00,13:00\n", 12),
        ("agent,Mon 02/01/2027,Tue 02/02/2027\nanna,9-17,9-17\n", 16),
        (
            "agent,date,shift,type\nanna,D1,9-17,\nanna,D1,,Urlaub\nanna,D2,9-13,\nanna,D2,,chat\n",
            4,
        ),
        ("agent,date,start,end,start,end,break start\nanna,D1,9,17,9:05,17:20,13:00\n", 8),
        ("agent,D1,D2\nanna,8:00-1:00,9:00-17:00\n", 25),
        ("agent,date,from,to\nanna,D1,9:00,17:00\nanna,D2,8:00,1:00\n", 25),
        ("agent,date,shift,Cancelled?\nanna,D1,9-17,no\nanna,D2,9-17,TRUE\nanna,D3,9-17,D1\n", 8),
        ("agent,date,shift,type\nanna,D1,9-17,Sales\nanna,D2,9-17,Urlaub\n", 8),
        ("agent,date,shift,lunch,break minutes\nanna,D1,9-18,13-14,60\n", 8),
        ("agent,lunch,D1,D2,D3\nanna,13-14,9-18,9-18,\n", 16),
        ("agent,date,start,end,status\nanna,D1,9,17,work\nanna,D2,9,17,vacation\n", 8),
        ("agent,date,start,end,status\nanna,D1,8,16,cancelled\nanna,D1,9,17,\n", 8),
        ("agent,date,start,end,lunch start,lunch end\nanna,D1,9,18,13,14\nanna,D2,22,7,2,3\n", 16),
        ("agent,date,start 1,end 1,start 2,end 2\nanna,D1,9,13,14,18\nanna,D2,9,13,,\n", 12),
    ] {
        assert_eq!(
            read_days(text).expect(text).agents["anna"].length().0,
            hours * 3_600_000,
            "{text}"
        );
    }
}

#[test]
fn ambiguity_names_the_choice() {
    let dates = "agent,date,shift\nanna,01/02/2027,9-17\nanna,01/03/2027,9-17\n";
    for (text, choice) in [
        (dates, "--date-order"),
        ("agent,date,shift,lunch\nanna,D1,9-17,13:00\n", "--column 4=ignored"),
        ("agent,date,shift,breaks\nanna,D1,9-17,2\n", "--column 4=ignored"),
        ("agent,date,shift,cancelled\nanna,D1,9-17,maybe\n", "--column 4=ignored"),
        ("agent,D1,2 Feb,D3\nanna,9-17,9-17,9-17\n", "--column 3=ignored"),
        ("Wer,Tag,Zeit\nanna,D1,9-17\n", "1 \"Wer\", 2 \"Tag\""),
        ("agent,D1,D2\nanna,9-13,14-18,9-17\n", "quotation marks"),
    ] {
        let error = read_days(text).expect_err(text);
        assert!(error.contains(choice), "{error}");
    }
    let decided = read_with(dates, &Mapping::default(), Some(DateOrder::DayFirst)).unwrap();
    assert_eq!(decided.agents, read_days("agent,D1,2027-03-01\nanna,9-17,9-17").unwrap().agents);
}

#[test]
fn columns_can_be_assigned_with_or_without_a_header() {
    let mapping = Mapping {
        columns: ["1=agent", "2=from", "3=to"].map(String::from).into(),
        ..Mapping::default()
    };
    for header in ["Plan\nWer,Von,Bis", ""] {
        let file = read_with(CLEAN.replace("agent,from,to", header), &mapping, None);
        assert_eq!(file.unwrap().agents, read(CLEAN).unwrap().agents);
    }
}

#[test]
fn account_covers_every_sheet_column_and_row() {
    let mut book = workbook(&[
        "agent,2027-02-01,2027-02-02,note\nanna,,,new\nihor,9-17",
        "Wer,2027-02-01\nihor,9-17",
    ]);
    let sheet = book.worksheet_from_index(0).unwrap();
    sheet.merge_range(1, 1, 1, 2, "9-17", &Format::new()).unwrap().set_row_hidden(2).unwrap();
    let file = read_with(book.save_to_buffer().unwrap(), &Mapping::default(), None).unwrap();
    assert_eq!(
        crate::commands::table_file::account_lines(&file.account),
        [
            "sheet \"Sheet1\": used",
            "columns: 1 \"agent\" = agent; 2 \"2027-02-01\", 3 \"2027-02-02\" = shift",
            "ignored columns: 4 \"note\"",
            "sheet \"Sheet2\": ignored",
            "ignored columns: 1 \"Wer\", 2 \"2027-02-01\"",
            "row Sheet1!2 is read as: agent = anna; shift = 2027-02-01 09:00–17:00, 2027-02-02 09:00–17:00",
            "rows read: 5 = 1 used + 4 skipped",
            "skipped 2: on an ignored sheet (rows: Sheet2!1, Sheet2!2)",
            "skipped 1: title or header (rows: Sheet1!1)",
            "skipped 1: hidden or filtered out (rows: Sheet1!3)",
        ]
    );
}

#[test]
fn wholly_damaged_file_is_summarised_by_kind() {
    let error =
        read_days(&format!("agent,D1\n{}", "olha,9-17\nanna,soon\n".repeat(6_000))).unwrap_err();
    let summary =
        "9995 (invalid date or time: 4998, unknown or ambiguous agent: 4997); the remaining";
    assert!(error.contains(summary), "{error}");
}

#[test]
fn exports_of_scheduling_tools_need_no_decision() {
    let mut teams = workbook(&[
        include_str!("exports/teams-shifts.csv"),
        include_str!("exports/teams-time-off.csv"),
    ]);
    for (tool, bytes) in [
        ("Microsoft Teams Shifts", &teams.save_to_buffer().unwrap()[..]),
        ("When I Work", &include_bytes!("exports/when-i-work.csv")[..]),
        ("Time Doctor", &include_bytes!("exports/time-doctor.csv")[..]),
        ("TraqNext", &include_bytes!("exports/traqnext.csv")[..]),
    ] {
        assert_eq!(read(bytes), read(CLEAN), "{tool}");
    }
}

#[test]
fn any_type_on_a_sheet_of_time_off_is_an_absence() {
    let mut book = workbook(&[
        "agent,2027-02-01\nanna,9-17",
        "agent,date,shift,type\nanna,2027-02-01,13-17,Personal",
    ]);
    book.worksheet_from_index(1).unwrap().set_name("Time Off").unwrap();
    assert_eq!(read(book.save_to_buffer().unwrap()), read_days("agent,D1\nanna,9-13"));
}

#[test]
fn break_length_is_subtracted_from_the_middle_of_the_shift() {
    let expected = read_days("agent,D1\nanna,9:00-12:15 13:45-17:00").unwrap();
    for (heading, length) in [
        ("Unpaid Break (minutes)", "90"),
        ("BreakMinutes", "90"),
        ("Total Meal Break", "90"),
        ("Break", "1:30"),
        ("Lunch duration", "1.5"),
        ("Meal break", "1h 30m"),
        ("Тривалість перерви", "90 хв"),
    ] {
        let file = read_days(&format!("agent,date,shift,{heading}\nanna,D1,9-17,{length}"));
        assert_eq!(file.as_ref(), Ok(&expected), "{heading}");
    }
}

#[test]
fn unknown_activity_is_reported_until_it_is_decided() {
    let text = "agent,date,shift,type\nanna,2027-02-01,9-17,Phone\nanna,2027-02-01,9-11,Schulung";
    assert_eq!(read(text).unwrap().unknown_activities, ["Schulung"]);
    for (decision, hours) in [("schulung=off", 6), ("Schulung=work", 8)] {
        let (decisions, zone) = ([parse_decision(decision).unwrap()], hours::Zone::utc());
        let file = parse(text.as_bytes(), &Mapping::default(), None, &decisions, &zone, |_| Ok(0))
            .unwrap();
        assert_eq!(
            (file.agents[&0].length().0, file.unknown_activities),
            (hours * 3_600_000, vec![])
        );
    }
}

#[test]
fn decision_applies_to_a_mark_in_place_of_a_shift() {
    let text = "agent,2027-02-01,2027-02-02\nanna,9-17,В";
    assert!(read(text).is_err());
    let (decisions, zone) = ([parse_decision("В=off").unwrap()], hours::Zone::utc());
    let file = parse(text.as_bytes(), &Mapping::default(), None, &decisions, &zone, |_| Ok(0));
    assert_eq!(file.unwrap().agents[&0].length().0, 8 * 3_600_000);
}

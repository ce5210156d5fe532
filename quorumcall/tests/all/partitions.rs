//! Daily Parquet partitions. The system tests read their contents with DuckDB.

use std::fs;
use std::process::Output;

use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::past_days::{PastDays, REGULAR};
use crate::sites::{SITES, text};
use crate::world::{expect_success, json};

/// Returns the days that a successful run wrote, and the number of their contacts.
fn written(output: Output) -> Value {
    let summary = json(&expect_success(output));
    json!([summary["written"], summary["contacts"]])
}

fn assert_fails(output: &Output, code: &str) {
    assert!(!output.status.success() && text(&output.stderr).contains(code), "{output:?}");
}

#[test]
fn partitions_follow_amendments_and_erasures_and_outlive_retention() {
    let _turn = ClusterPermit::acquire_idle();
    let days = PastDays::start("partitions", &SITES);
    let export = |node| days.export("analytics", node, &[]);
    let file = |day: &str| days.path(&format!("contacts/day={day}/contacts.parquet"));
    assert_fails(&days.export("scoped", 1, &[]), "E-NOT-PERMITTED");

    assert_eq!(written(export(1)), json!([["2026-12-01", "2026-12-02"], 3]));
    assert_eq!(written(export(2)), json!([[], 0]));
    days.rate_last_contact(75);
    assert_eq!(written(export(3)), json!([["2026-12-02"], 1]));
    fs::remove_file(file("2026-12-02")).expect("a file");
    assert_eq!(written(export(2)), json!([["2026-12-02"], 1]));
    assert!(days.cluster.data_dir(2).join("last-export").exists(), "the success is recorded");
    days.operator.watch_until(&["audit", "list", "--principal", "analytics"], |audit| {
        let entries = audit["acts"].as_array().into_iter().flatten();
        entries.filter(|entry| entry["command"] == "contact export").count() == 4
    });

    // Only the first day expires. The erased customer has a contact on both days.
    let expired = fs::read(file("2026-12-01")).expect("a file");
    days.configure(r#"keep = { contacts = "2d" }"#);
    days.advance_to("2026-12-03T12:00Z");
    assert_eq!(written(export(3)), json!([[], 0]));
    days.erase(REGULAR, "2026-12-03T12:05Z");
    fs::write(file("2026-12-01"), "not Parquet").expect("a file");
    let unerased = export(2);
    assert_fails(&unerased, "E-EXPORT-ERASURE");
    let summary = json(text(&unerased.stdout));
    assert_eq!((&summary["written"], &summary["contacts"]), (&json!(["2026-12-02"]), &json!(0)));
    assert_eq!(summary["unerased"], json!(["2026-12-01"]));
    assert_fails(&days.export("analytics", 2, &["--confirm-erasures", "1"]), "E-EXPORT-ERASURE");

    // A readable archive loses the erased customer's contact, and keeps the other.
    let manifest = fs::read(days.path("contacts/_manifest.json")).expect("a manifest");
    let index = summary["erasure_index"].to_string();
    expect_success(days.export("analytics", 2, &["--confirm-erasures", &index]));
    fs::write(file("2026-12-01"), &expired).expect("a file");
    let rerun = || {
        fs::write(days.path("contacts/_manifest.json"), &manifest).expect("a manifest");
        json(&expect_success(export(2)))["erased"].clone()
    };
    assert_eq!(rerun(), 1);
    let rewritten = fs::read(file("2026-12-01")).expect("a file");
    assert_eq!(rerun(), 0);
    assert_eq!(written(export(2)), json!([[], 0]));
    assert_eq!(fs::read(file("2026-12-01")).expect("a file"), rewritten);

    let running = fs::File::open(days.path("contacts")).expect("a directory");
    running.lock().expect("no other lock");
    assert_fails(&export(1), "E-EXPORT-DESTINATION");
    drop(running);
    let manifest = days.path("contacts/_manifest.json");
    let mut foreign = json(&fs::read_to_string(&manifest).expect("a manifest"));
    foreign["cluster"] = json!("0f");
    fs::write(&manifest, foreign.to_string()).expect("a manifest");
    assert_fails(&export(1), "E-EXPORT-DESTINATION");
}

//! Runs the manual's DuckDB queries on exported partitions.

use std::process::Command;

use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::past_days::{OTHER, PastDays, REGULAR};
use crate::world::{expect_success, json};

/// Returns the rows of each SQL block in the manual.
fn run_manual(days: &PastDays) -> Vec<Value> {
    let output = Command::new("python3")
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/system/interop/run_queries.py"))
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/integrate/analytics.md"))
        .current_dir(days.cluster.dir())
        .env("PYTHONPATH", test_support::require_cached("clients/python"))
        .output();
    expect_success(output.expect("python3 is installed")).lines().map(json).collect()
}

#[test]
fn manual_queries_run_in_duckdb() {
    let _turn = ClusterPermit::acquire_idle();
    let days = PastDays::start("analytics", &["kyiv"]);
    expect_success(days.export("analytics", 1, &[]));
    days.rate_last_contact(75);
    expect_success(days.export("analytics", 1, &[]));
    let expected = [
        json!([]),
        json!([["2026-12-01", "billing", 2, 2, 0.0], ["2026-12-02", "billing", 1, 1, 0.0]]),
        json!([["Tuesday", 0, 2], ["Wednesday", 23, 1]]),
        json!([["2026-12-01", "Тариф \"Дім\"", 3, 1, 75.0]]),
        json!([[REGULAR, 2]]),
        json!([["2026-12-01", 1], ["2026-12-02", 1]]),
        json!([[1]]),
    ];
    assert_eq!(run_manual(&days), expected);
    // The last block has removed the regular customer from the first day.
    assert_eq!(run_manual(&days)[5], json!([["2026-12-02", 1]]));

    days.erase(REGULAR, "2026-12-03T00:05+02");
    expect_success(days.export("analytics", 1, &[]));
    let results = run_manual(&days);
    assert_eq!(results[1], json!([["2026-12-01", "billing", 1, 1, 0.0]]), "only {OTHER} remains");
    assert_eq!(results[5], json!([]));
}

//! The failure matrix through the CLI, compared with a cluster whose nodes are then killed.

use std::fs;

use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::sites::{SITES, bootstrap_sites, text, with_long_timeout};
use crate::world::json as parsed;

/// Returns a centre whose agent at Lviv speaks German, and whose agent at Kyiv has `skills`.
fn centre(skills: &str) -> String {
    format!(
        r#"
        site = [{{ id = "kyiv", name = "Kyiv" }}, {{ id = "lviv", name = "Lviv" }}]
        skill = [{{ id = "de", name = "German" }}]
        queue = [{{ id = "sales", name = "Sales" }}]
        agent = [
            {{ id = "a", name = "A", home_site = "lviv", queues = {{ sales = 1 }}, skills = {{ de = 5 }} }},
            {{ id = "b", name = "B", home_site = "kyiv", queues = {{ sales = 1 }}, skills = {{ {skills} }} }},
        ]
        "#
    )
}

fn row<'a>(matrix: &'a Value, kind: &str, sites: &[&str]) -> &'a Value {
    let mut rows = matrix["failures"].as_array().into_iter().flatten();
    rows.find(|row| row["kind"] == kind && row["sites"] == json!(sites)).unwrap_or(&Value::Null)
}

fn is_all_tolerated(matrix: &Value) -> bool {
    matrix["failures"]
        .as_array()
        .is_some_and(|rows| rows.iter().all(|it| it["verdict"] == "tolerated"))
}

#[test]
fn weakness_is_planned_found_and_repaired() {
    let _turn = ClusterPermit::acquire_idle();
    let (mut cluster, operator) = bootstrap_sites(&SITES, "resilience", "wan");
    let file = cluster.dir().join("centre.toml").display().to_string();
    let apply = ["apply", "-f", &file, "--yes", "--reason", "test"];
    operator.watch_until(&["resilience"], is_all_tolerated);

    fs::write(&file, centre("")).unwrap();
    let plan = operator.run_ok(&["diff", "-f", &file]);
    assert!(plan.contains("without lviv, the skill de is left without agents"), "{plan}");
    operator.run_ok(&apply);
    let matrix = operator.watch_until(&["resilience"], |matrix| {
        row(matrix, "site-and-agents", &["lviv"])["verdict"] == "critical"
    });
    assert_eq!(row(&matrix, "site", &["lviv"])["verdict"], "tolerated", "{matrix}");
    let check = operator.retry_until(&with_long_timeout(&["resilience", "--check"]), |output| {
        text(&output.stdout).contains("give an agent at kyiv the skill de")
    });
    assert_eq!(check.status.code(), Some(1), "{check:?}");
    assert!(text(&check.stderr).contains("E-NOT-RESILIENT"), "{check:?}");

    fs::write(&file, centre("de = 1")).unwrap();
    operator.run_ok(&apply);
    operator.retry_until(&["resilience", "--check"], |output| output.status.success());
    let pairs = parsed(&operator.run_ok(&["resilience", "--pairs", "-o", "json"]));
    assert_eq!(row(&pairs, "site-pair", &["dnipro", "lviv"])["keeps_quorum"], false, "{pairs}");

    cluster.kill(3);
    let matrix = operator.watch_until(&["resilience"], |matrix| {
        row(matrix, "site", &["lviv"])["keeps_quorum"] == false
    });
    let weakness = &row(&matrix, "site", &["lviv"])["weaknesses"][0];
    assert_eq!(weakness["remedy"]["kind"], "repair-cluster", "{matrix}");
    assert_eq!(weakness["remedy"]["nodes"], json!([3]), "{matrix}");
    cluster.kill(2);
    operator.retry_until(&["cluster", "status"], |output| {
        text(&output.stderr).contains("E-NOTHING-DECIDED")
    });
}

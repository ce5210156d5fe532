//! Verifies the examples and tables in `docs/clusters.md` and `docs/node-toml.md`.

use std::fs;
use std::path::Path;

use node::bootstrap::ClusterPlan;
use node::config::{EventSettings, Limits, LogSettings, MetricsSettings, NodeConfig, Profile};

fn page(name: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs").join(name)).unwrap()
}

/// Returns the TOML examples in a documentation page.
fn examples(name: &str) -> Vec<String> {
    let page = page(name);
    let mut parts = page.split("```");
    let mut found = Vec::new();
    while let (Some(_), Some(code)) = (parts.next(), parts.next()) {
        found.extend(code.strip_prefix("toml\n").map(str::to_owned));
    }
    found
}

#[test]
fn cluster_plan_example_parses() {
    let [plan] = &examples("clusters.md")[..] else { panic!("one example") };
    assert_eq!(ClusterPlan::parse(plan, Path::new("plan.toml")).unwrap().nodes.len(), 3);
}

#[test]
fn node_toml_examples_parse_and_show_defaults() {
    let [config, timing] = &examples("node-toml.md")[..] else { panic!("two examples") };
    let path = Path::new("node.toml");
    let parsed = NodeConfig::parse(config, path).unwrap();
    assert_eq!(parsed.limits, Limits::default());
    assert_eq!(parsed.log, LogSettings::default());
    assert_eq!(parsed.events, EventSettings::default());
    assert_eq!(parsed.timing, Profile::Metro.timing());
    assert_eq!(parsed.metrics, Some(MetricsSettings { listen: "127.0.0.1:9464".to_owned() }));

    let other = config.replace("profile = \"metro\"", "") + timing;
    assert_eq!(NodeConfig::parse(&other, path).unwrap().timing.heartbeat_ms, 30);
}

#[test]
fn node_toml_table_lists_limits_of_every_bounded_key() {
    let page = page("node-toml.md");
    let [config, _] = &examples("node-toml.md")[..] else { panic!("two examples") };
    let rows: Vec<Vec<&str>> = page
        .lines()
        .filter(|line| {
            ["log", "events", "limits"]
                .iter()
                .any(|table| line.starts_with(&format!("| `{table}.")))
        })
        .map(|line| line.trim_matches('|').split('|').map(str::trim).collect())
        .collect();
    // Only keys in these sections contain an underscore.
    let bounded = config.lines().filter(|line| !line.starts_with('#') && line.contains('_'));
    assert_eq!(rows.len(), bounded.count(), "each key of [log], [events] and [limits] has a row");

    let number = |text: &str| text.replace(',', "").parse::<u64>().unwrap();
    for row in &rows {
        let (_, key) = row[0].trim_matches('`').split_once('.').unwrap();
        let written = config.lines().find(|line| line.starts_with(&format!("{key} ="))).unwrap();
        let default = written.split_once(" = ").unwrap().1.replace('_', "");
        assert_eq!(number(row[1]), number(&default), "{key}");
        let is_taken = |value: u64| {
            let config = config.replace(written, &format!("{key} = {value}"));
            NodeConfig::parse(&config, Path::new("node.toml")).is_ok()
        };
        let (least, most) = row[2].split_once('–').unwrap();
        let (least, most) = (number(least), number(most));
        assert!(is_taken(least) && is_taken(most), "{key} accepts {least} to {most}");
        assert!(least == 0 || !is_taken(least - 1), "{key} accepts less than {least}");
        assert!(!is_taken(most + 1), "{key} accepts more than {most}");
    }
}

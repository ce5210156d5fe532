//! Checks the files in `deploy/` against the software (keys, metrics, exit codes) and the tools
//! that consume them.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use node::config::{Limits, LogSettings, NodeConfig, Profile, Timing};
use node::panics;
use serde_json::Value;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns the keys of a TOML file as `table.key`.
fn keys(text: &str) -> BTreeSet<String> {
    let table: toml::Table = text.parse().unwrap();
    table
        .iter()
        .flat_map(|(name, value)| match value.as_table() {
            Some(inner) => inner.keys().map(|key| format!("{name}.{key}")).collect(),
            None => vec![name.clone()],
        })
        .collect()
}

#[test]
fn sample_node_toml_lists_every_key_with_its_default() {
    let sample = read("deploy/node.toml");
    let path = Path::new("/var/lib/quorumcall/node.toml");
    let config = NodeConfig::parse(&sample, path).unwrap();
    assert_eq!(config.data, Path::new("/var/lib/quorumcall/."));
    assert_eq!(config.timing, Profile::Metro.timing());

    // `#key = value` is a default, `# text` a comment.
    let is_default = |line: &str| line.starts_with(|c: char| c.is_ascii_lowercase());
    let uncommented: String = sample
        .lines()
        .map(|line| line.strip_prefix('#').filter(|rest| is_default(rest)).unwrap_or(line))
        .flat_map(|line| [line, "\n"])
        .collect();
    assert_ne!(uncommented, sample);
    let spelt_out = NodeConfig::parse(&uncommented, path).unwrap();
    assert_eq!(spelt_out, config, "the commented-out values are the defaults");
    assert_eq!((spelt_out.limits, spelt_out.log), (Limits::default(), LogSettings::default()));

    let reference = read("docs/node-toml.md");
    let (_, reference) = reference.split_once("```toml\n").unwrap();
    let (reference, _) = reference.split_once("```").unwrap();
    assert_eq!(keys(&uncommented), keys(reference));
}

/// Returns the words in `text` that look like metric names.
fn metrics(text: &str) -> BTreeSet<&str> {
    let is_part = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
    text.split(|c| !is_part(c))
        .filter(|word| word.starts_with("quorumcall_") || word.starts_with("process_"))
        .collect()
}

#[test]
fn prometheus_rules_use_only_existing_metrics() {
    let page = read("docs/metrics.md") + &read("docs/gateway-metrics.md");
    let described = metrics(&page);
    for file in ["quorumcall.rules.yml", "quorumcall.tests.yml", "gateways.rules.yml"] {
        let text = read(&format!("deploy/prometheus/{file}"));
        let used = metrics(&text);
        assert!(used.len() > 10, "{file}: {used:?}");
        for metric in used {
            let family = metric.strip_suffix("_bucket").unwrap_or(metric);
            assert!(described.contains(family), "{file} queries {metric}");
        }
    }
}

#[test]
fn dashboards_use_only_existing_metrics() {
    let page = read("docs/metrics.md") + &read("docs/gateway-metrics.md");
    let described = metrics(&page);
    for file in ["centre", "nodes", "gateways"] {
        let text = read(&format!("deploy/prometheus/{file}.dashboard.json"));
        let dashboard: Value = serde_json::from_str(&text).unwrap();
        let panels = dashboard["panels"].as_array().unwrap();
        let ids: BTreeSet<_> = panels.iter().map(|panel| panel["id"].as_u64().unwrap()).collect();
        assert_eq!(ids.len(), panels.len(), "{file}: two panels share an ID");
        for panel in panels.iter().filter(|panel| panel["type"] != "row") {
            let title = &panel["title"];
            let targets = panel["targets"].as_array().unwrap();
            assert!(!targets.is_empty(), "{title} has no query");
            for query in targets.iter().map(|target| target["expr"].as_str().unwrap()) {
                assert!(
                    query.contains(r#"{job="$job""#),
                    "{title}: the query must select one cluster: {query}"
                );
                for metric in metrics(query) {
                    let family = metric.strip_suffix("_bucket").unwrap_or(metric);
                    assert!(described.contains(family), "{title} queries {metric}");
                }
            }
        }
    }
}

#[test]
fn dashboards_never_show_stale_values_as_current() {
    for file in ["centre", "nodes", "gateways"] {
        let text = read(&format!("deploy/prometheus/{file}.dashboard.json"));
        let dashboard: Value = serde_json::from_str(&text).unwrap();
        for panel in dashboard["panels"].as_array().unwrap() {
            for target in panel["targets"].as_array().into_iter().flatten() {
                let query = target["expr"].as_str().unwrap();
                assert!(panel["type"] != "stat" || target["instant"] == true, "{query}");
                let replicated = ["_queue_", "_site_", "_contacts{", "_reviews_", "_raft_leader{"];
                let selectors: usize =
                    replicated.iter().map(|name| query.matches(name).count()).sum();
                let filter = "and on (job, instance) quorumcall_raft_heard_seconds";
                assert_eq!(query.matches(filter).count(), selectors, "{query}");
            }
        }
    }
}

/// Returns the link anchors of a Markdown page's headings.
fn anchors(page: &str) -> BTreeSet<String> {
    let letter = |c: char| match c {
        ' ' => Some('-'),
        c if c.is_alphanumeric() || c == '-' || c == '_' => Some(c.to_ascii_lowercase()),
        _ => None,
    };
    // Skip code blocks, where `#` starts a comment.
    let prose = page.split("```").step_by(2);
    prose
        .flat_map(str::lines)
        .filter(|line| line.starts_with('#'))
        .map(|line| line.trim_start_matches('#').trim().chars().filter_map(letter).collect())
        .collect()
}

#[test]
fn section_links_resolve() {
    let files = |dir: &str| {
        let (files, dir) = (fs::read_dir(root().join(dir)).unwrap(), dir.to_owned());
        files.map(move |file| format!("{dir}/{}", file.unwrap().file_name().to_str().unwrap()))
    };
    let pages = ["README.md", "ARCHITECTURE.md"].map(str::to_owned).into_iter();
    let sections =
        files("docs").filter(|dir| root().join(dir).is_dir()).flat_map(|dir| files(&dir));
    let pages = pages.chain(files("docs")).chain(sections).chain(files("deploy"));
    let mut links = 0;
    let mut dead = Vec::new();
    for page in pages.filter(|name| name.ends_with(".md")) {
        let text = read(&page);
        let targets = text.split("](").skip(1).filter_map(|link| link.split_once(')'));
        for (target, _) in targets.filter(|(target, _)| !target.contains("://")) {
            let Some((file, section)) = target.split_once('#') else { continue };
            let file = match file {
                "" => PathBuf::from(&page),
                file => Path::new(&page).with_file_name(file),
            };
            links += 1;
            if !anchors(&read(file.to_str().unwrap())).contains(section) {
                dead.push(format!("{page}: {target}"));
            }
        }
    }
    assert!(links > 100, "{links}");
    assert!(dead.is_empty(), "{dead:#?}");
}

/// Returns an alert's severity in a section of the guide: the last severity label before the
/// alert's name.
fn severity_in(guide: &str, section: &str, alert: &str) -> Option<&'static str> {
    let mut parts = guide.split("\n## ");
    let part = parts.find(|part| anchors(&format!("## {part}")).contains(section))?;
    let (before, _) = part.split_once(&format!("`{alert}`"))?;
    let labels = ["**Page**", "**Ticket**"].into_iter();
    labels.filter_map(|word| Some((before.rfind(word)?, word))).max().map(|(_, word)| word)
}

#[test]
fn every_alert_has_severity_description_and_runbook() {
    assert!(check_alerts("quorumcall", "docs/operations.md") > 25);
    assert!(check_alerts("gateways", "docs/gateway-metrics.md") > 10);
}

/// Checks the alerts of a rule file against their runbook `page`, and returns their number.
fn check_alerts(file: &str, page: &str) -> usize {
    let rules = read(&format!("deploy/prometheus/{file}.rules.yml"));
    let guide = read(page);
    let mut names = BTreeSet::new();
    for alert in rules.split("- alert: ").skip(1) {
        let (name, rule) = alert.split_once('\n').unwrap();
        assert!(name.starts_with("Quorumcall") && names.insert(name), "{name}");
        let has_key = |key: &str| rule.lines().any(|line| line.trim_start().starts_with(key));
        assert!(has_key("expr: ") && has_key("summary: ") && has_key("description: "), "{name}");
        assert!(
            has_key("labels: { severity: page }") || has_key("labels: { severity: ticket }"),
            "{name}: a severity is required"
        );
        let runbook = rule.lines().find_map(|line| line.trim().strip_prefix("runbook: "));
        let section = runbook.and_then(|link| link.strip_prefix(page)?.strip_prefix('#'));
        let section = section.unwrap_or_else(|| panic!("{name} names no section of the guide"));
        assert!(anchors(&guide).contains(section), "{name}: there is no section {section}");
        let severity =
            if has_key("labels: { severity: page }") { "**Page**" } else { "**Ticket**" };
        assert_eq!(severity_in(&guide, section, name), Some(severity), "{name} in {section}");
    }
    names.len()
}

#[test]
fn service_restarts_after_fault_but_not_after_rejection() {
    let unit = read("deploy/systemd/quorumcall-node.service");
    let setting = |key: &str| {
        let values: Vec<_> = unit.lines().filter_map(|line| line.strip_prefix(key)).collect();
        assert_eq!(values.len(), 1, "{key}");
        values[0].to_owned()
    };
    assert_eq!(setting("Restart="), "on-failure");
    let kept_down = setting("RestartPreventExitStatus=");
    let kept_down: Vec<i32> = kept_down.split(' ').map(|code| code.parse().unwrap()).collect();
    assert_eq!(
        kept_down,
        [1, 2],
        "no restart after a rejection, deliberate exit, usage error or configuration error"
    );
    assert!(!kept_down.contains(&panics::EXIT_CODE));
    assert_eq!(setting("ExecStart="), "/usr/bin/quorumcall-node run --data /var/lib/quorumcall");
    let help = Command::new(env!("CARGO_BIN_EXE_quorumcall-node")).args(["run", "--help"]).output();
    assert!(String::from_utf8(help.unwrap().stdout).unwrap().contains("--data <DIR>"));
}

#[test]
fn backup_timer_uses_utc() {
    let timer = read("deploy/systemd/quorumcall-backup.timer");
    let times: Vec<_> = timer.lines().filter_map(|line| line.strip_prefix("OnCalendar=")).collect();
    assert!(!times.is_empty() && times.iter().all(|time| time.ends_with(" UTC")), "{times:?}");
    // Two backups on the same local date get different names.
    assert!(read("deploy/systemd/quorumcall-backup.service").contains("$(date -u +%%F).qc"));
}

#[test]
fn erasure_list_is_written_with_backups_but_stored_separately() {
    let unit = read("deploy/systemd/quorumcall-backup.service");
    let of = |key: &str| unit.lines().filter_map(|line| line.strip_prefix(key)).collect::<Vec<_>>();
    let commands = of("ExecStart=");
    assert!(commands[0].contains("quorumcall snapshot save \"%S/quorumcall-backup/"));
    assert!(
        commands[1].contains("cd \"%S/quorumcall-erased\" && /usr/bin/quorumcall customer erased")
    );
    assert_eq!(of("StateDirectory="), ["quorumcall-backup quorumcall-erased"]);
}

#[test]
fn sizing_guide_matches_profile_timings() {
    let page = read("docs/sizing.md");
    // Formats a number with a thousands separator: 1,500.
    let text = |ms: u64| match (ms / 1_000, ms % 1_000) {
        (0, ms) => ms.to_string(),
        (thousands, rest) => format!("{thousands},{rest:03}"),
    };
    for profile in Profile::ALL {
        let Timing { rtt_ms, heartbeat_ms, election_ms: (shortest, longest) } = profile.timing();
        let word = profile.keyword();
        let (shortest, longest) = (text(shortest), text(longest));
        for row in [
            format!("| `{word}` | {rtt_ms} ms | {heartbeat_ms} ms | {shortest}–{longest} ms |"),
            format!("| `{word}` | {longest} ms | {heartbeat_ms} + 5 × {rtt_ms} ms |"),
        ] {
            assert!(page.contains(&row), "docs/sizing.md lacks {row}");
        }
    }
}

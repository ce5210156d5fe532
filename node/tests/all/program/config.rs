//! Parsing and validation of `node.toml`.

use std::path::Path;

use node::config::{EventSettings, Limits, LogSettings, MetricsSettings, NodeConfig, Profile};
use node::explain::Explain;

const VALID_CONFIG: &str = r#"node = 1
site = "kyiv"
listen = "0.0.0.0:7400"
address = "kyiv-1.example:7400"
profile = "metro"
"#;

fn parse(text: &str) -> Result<NodeConfig, String> {
    NodeConfig::parse(text, Path::new("/etc/q/node.toml"))
        .map_err(|error| error.explain().to_string())
}

#[test]
fn a_short_file_is_enough() {
    let config = parse(VALID_CONFIG).unwrap();
    assert_eq!(config.node.0, 1);
    assert_eq!(config.data, Path::new("/etc/q"));
    assert_eq!(config.timing, Profile::Metro.timing());
    assert_eq!(config.limits, Limits::default());
    assert_eq!(config.log, LogSettings::default());
    assert_eq!(config.metrics, None);
    assert_eq!(config.source, None);
    assert_eq!(config.threads, None);
}

#[test]
fn all_keys_are_parsed() {
    let text = r#"
node = 3
site = "lviv"
listen = "[::]:0"
address = "[fd00::1]:7400"
source = "fd00::1"
data = "/var/lib/quorumcall"
threads = 64
[timing]
rtt_ms = 10
heartbeat_ms = 30
election_ms = [100, 150]
[log]
snapshot_after_bytes = 65536
kept_entries = 0
[events]
keep_hours = 1
keep_bytes = 0
[limits]
inbound_commands = 64
inbound_bytes = 1048576
batch_commands = 10000
batch_bytes = 1048576
batches_in_flight = 1
watch_events = 1024
[metrics]
listen = "[::1]:0"
"#;
    let config = parse(text).unwrap();
    assert_eq!(config.data, Path::new("/var/lib/quorumcall"));
    assert_eq!(config.timing.election_ms, (100, 150));
    assert_eq!(config.limits.batch_commands, 10_000);
    assert_eq!(config.log.kept_entries, 0);
    assert_eq!(config.events, EventSettings { keep_hours: 1, keep_bytes: 0 });
    assert_eq!(config.threads, Some(64));
    assert_eq!(config.source, Some("fd00::1".parse().unwrap()));
    assert_eq!(config.metrics, Some(MetricsSettings { listen: "[::1]:0".to_owned() }));
    assert_eq!(parse(&config.to_toml()).unwrap(), config, "the configuration round-trips");
}

#[test]
fn errors_give_location_cause_and_remedy() {
    let cases = [
        (
            VALID_CONFIG.replace("metro", "galaxy"),
            "error E-CONFIG-SYNTAX: cannot parse /etc/q/node.toml, line 5\n  why: unknown variant `galaxy`, expected one of `city`, `metro`, `wan`\n",
        ),
        (
            format!("{VALID_CONFIG}profil = \"city\"\n"),
            "error E-CONFIG-SYNTAX: cannot parse /etc/q/node.toml, line 6\n  why: unknown field `profil`",
        ),
        (
            VALID_CONFIG.replace("node = 1\n", ""),
            "error E-CONFIG-SYNTAX: cannot parse /etc/q/node.toml, line 1\n  why: missing field `node`",
        ),
        (
            VALID_CONFIG.replace("node = 1", "node = 0"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 1: invalid value for `node`\n  why: node ids start at 1\n",
        ),
        (
            VALID_CONFIG.replace("\"kyiv\"", "\"Kyiv\""),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 2: invalid value for `site`\n  why: \"Kyiv\" is not a site id\n  do:  use at most 63 characters from a-z",
        ),
        (
            VALID_CONFIG.replace("kyiv-1.example:7400", "kyiv-1.example:0"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 4: invalid value for `address`\n  why: the value is not a host:port address\n  do:  use the form",
        ),
        (
            format!("source = \"10.0.0.1:7400\"\n{VALID_CONFIG}"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 1: invalid value for `source`\n  why: the value is not the IP address of a single interface\n  do:  use a local address",
        ),
        (
            format!("source = \"0.0.0.0\"\n{VALID_CONFIG}"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 1: invalid value for `source`\n  why: the value is not the IP address of a single interface\n",
        ),
        (
            VALID_CONFIG.replace("profile = \"metro\"\n", ""),
            "error E-CONFIG-VALUE: /etc/q/node.toml: invalid value for `profile`\n  why: neither a profile nor [timing] is set\n  do:  add profile = \"city\"",
        ),
        (
            format!("{VALID_CONFIG}[timing]\nrtt_ms = 1\nheartbeat_ms = 2\nelection_ms = [6, 9]\n"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 6: invalid value for `timing`\n  why: a profile is also set",
        ),
        (
            VALID_CONFIG.replace(
                "profile = \"metro\"",
                "[timing]\nrtt_ms = 80\nheartbeat_ms = 60\nelection_ms = [300, 450]",
            ),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 7: invalid value for `heartbeat_ms`\n  why: a heartbeat interval of 60 ms is shorter than 2 round trips of 80 ms: responses would arrive too late, and the leader would reject writes\n  do:  set it to at least 160",
        ),
        (
            VALID_CONFIG.replace(
                "profile = \"metro\"",
                "[timing]\nrtt_ms = 20\nheartbeat_ms = 60\nelection_ms = [150, 450]",
            ),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 8: invalid value for `election_ms`\n  why: an election timeout of 150 ms is shorter than 3 heartbeats of 60 ms: one late heartbeat would trigger an election\n  do:  set the lower bound to at least 180",
        ),
        (
            format!("{VALID_CONFIG}[limits]\nbatch_bytes = 5\n"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 7: invalid value for `batch_bytes`\n  why: the value must be between 131072 and 1048576, not 5\n  do:  use a value in this range, or omit the key for the default of 262144",
        ),
        (
            format!("{VALID_CONFIG}threads = -1\n"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 6: invalid value for `threads`\n  why: the value must be between 1 and 64, not -1\n",
        ),
        (
            format!("{VALID_CONFIG}threads = 0\n"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 6: invalid value for `threads`\n  why: the value must be between 1 and 64, not 0\n  do:  use a value in this range, or omit the key for the default of",
        ),
        (
            format!("{VALID_CONFIG}[metrics]\nlisten = \"9464\"\n"),
            "error E-CONFIG-VALUE: /etc/q/node.toml, line 7: invalid value for `metrics.listen`\n  why: the value is not a host:port address\n  do:  use the form",
        ),
        (
            format!("{VALID_CONFIG}[metrics]\n"),
            "error E-CONFIG-SYNTAX: cannot parse /etc/q/node.toml, line 6\n  why: missing field `listen`",
        ),
    ];
    for (text, start) in cases {
        let error = parse(&text).unwrap_err();
        assert!(error.starts_with(start), "{error}\n--- should begin with ---\n{start}");
    }
}

#[test]
fn addresses_are_host_and_port() {
    for valid in ["a:1", "10.0.0.1:65535", "[::1]:1", "a_b-c.d:80"] {
        parse(&VALID_CONFIG.replace("kyiv-1.example:7400", valid)).unwrap();
    }
    for bad in ["", "a", ":1", "a:", "a:70000", "::1:1", "[a]:1", "a b:1", "http://a:1", "a:+1"] {
        assert!(parse(&VALID_CONFIG.replace("kyiv-1.example:7400", bad)).is_err(), "{bad}");
    }
}

#[test]
fn every_profile_yields_valid_raft_config() {
    for profile in Profile::ALL {
        let mut config = parse(VALID_CONFIG).unwrap();
        config.timing = profile.timing();
        let raft = config.to_raft_config("Three cities").validate().unwrap();
        assert_eq!(raft.enable_pre_vote, Some(true));
        assert_eq!(raft.quorum_loss_probe_interval, Some(2 * raft.election_timeout_max));
        assert_eq!(raft.snapshot_policy, openraft::SnapshotPolicy::Never);
        assert!(raft.install_snapshot_timeout >= 30_000);
    }
}

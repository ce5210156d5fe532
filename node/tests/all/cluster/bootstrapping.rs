//! Cluster bootstrap: parsing the plan, and writing and loading node directories.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use acd::command::{ClusterCommand, Command};
use acd::ids::NodeId;
use node::bootstrap::{BootstrapConfig, BootstrapError, ClusterPlan, NewCluster};
use node::config::{NodeConfig, Profile};
use node::explain::Explain;
use node::identity::{CertificateAuthority, Identity, KeyKind, Validity};
use node::setup::{NodeSetup, SetupError};
use rand::SeedableRng;
use rand::rngs::StdRng;

const PLAN: &str = r#"
cluster = "Three cities"
admin = "olena"
profile = "city"

[[nodes]]
site = "kyiv"
address = "kyiv-1.example:7400"
listen = "0.0.0.0:7400"

[[nodes]]
site = "lviv"
address = "10.0.0.2:7400"

[[nodes]]
site = "dnipro"
address = "[fd00::3]:7400"
"#;

const VALID: Validity = Validity { not_before_ms: 0, not_after_ms: 4_000_000_000_000 };
const NOW_MS: u64 = 1_800_000_000_000;

fn plan(text: &str) -> Result<ClusterPlan, String> {
    ClusterPlan::parse(text, Path::new("plan.toml")).map_err(|error| error.explain().to_string())
}

fn new_cluster(seed: u64) -> NewCluster {
    NewCluster::from_plan(&plan(PLAN).unwrap(), VALID, &mut StdRng::seed_from_u64(seed)).unwrap()
}

#[test]
fn node_directories_match_plan() {
    let dir = tempfile::tempdir().unwrap();
    let out = dir.path().join("new/cluster");
    let founded = new_cluster(1);
    founded.write(&out).unwrap();

    let mut incarnations = BTreeSet::new();
    for (number, site) in [(1, "kyiv"), (2, "lviv"), (3, "dnipro")] {
        let own = out.join(format!("node-{number}"));
        let setup = NodeSetup::load(&own, NOW_MS).unwrap();
        assert_eq!(setup.config.node, NodeId(number));
        assert_eq!(setup.config.site.as_str(), site);
        assert_eq!(setup.config.data, own);
        assert_eq!(setup.config.timing, Profile::City.timing());
        assert_eq!(setup.identity.node(), Some(NodeId(number)));
        let p256 = Identity::load(&own.join("node-p256.identity")).unwrap();
        assert_eq!((p256.node(), p256.key_kind()), (Some(NodeId(number)), KeyKind::P256));
        let bootstrap = setup.bootstrap.unwrap();
        assert_eq!(bootstrap, founded.bootstrap);
        incarnations.insert(bootstrap.member(NodeId(number)).unwrap().incarnation);
        let members = bootstrap.raft_members();
        assert_eq!(members.len(), 3);
        assert_eq!(members[&number].address, setup.config.address);
        assert_eq!(members[&number].site, site);
    }
    assert_eq!(incarnations.len(), 3);
    let listens = NodeConfig::load(&out.join("node-1/node.toml")).unwrap().listen;
    assert_eq!(listens, "0.0.0.0:7400");

    let cluster = founded.bootstrap.cluster;
    let operator = Identity::load(&out.join("operator.identity")).unwrap();
    assert_eq!(operator.principal().as_str(), "olena");
    assert_eq!(operator.cluster(), cluster);
    assert_eq!(CertificateAuthority::load(&out.join("ca.pem")).unwrap().cluster(), cluster);
}

#[test]
fn bootstrap_files_are_owner_only() {
    let dir = tempfile::tempdir().unwrap();
    let out = dir.path().join("cluster");
    new_cluster(1).write(&out).unwrap();
    let mut dirs = vec![out];
    let mut files = 0;
    while let Some(dir) = dirs.pop() {
        assert_eq!(fs::metadata(&dir).unwrap().permissions().mode() & 0o777, 0o700);
        for entry in fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                dirs.push(path);
            } else {
                files += 1;
                assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
            }
        }
    }
    assert_eq!(files, 2 + 3 * 4);
}

#[test]
fn non_empty_directory_is_not_modified() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("ca.pem"), "another").unwrap();
    let error = new_cluster(1).write(dir.path()).unwrap_err();
    assert!(matches!(error, BootstrapError::NotEmpty { .. }), "{error}");
    assert_eq!(fs::read_to_string(dir.path().join("ca.pem")).unwrap(), "another");
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
}

#[test]
fn bootstrap_is_deterministic_for_seed() {
    assert_eq!(new_cluster(1).bootstrap, new_cluster(1).bootstrap);
    assert_ne!(new_cluster(1).bootstrap.cluster, new_cluster(2).bootstrap.cluster);
}

#[test]
fn init_command_names_first_site_and_operator() {
    let Some(Command::Cluster(ClusterCommand::Init { cluster, site, admin, replay, rules })) =
        new_cluster(1).bootstrap.init_command(2)
    else {
        panic!("no init command");
    };
    assert_eq!(cluster.as_str(), "Three cities");
    assert_eq!((site.as_str(), admin.as_str(), replay), ("kyiv", "olena", false));
    assert_eq!(rules, Some(2));
}

#[test]
fn files_from_different_nodes_or_clusters_are_rejected() {
    let dir = tempfile::tempdir().unwrap();
    let (one, two) = (dir.path().join("one"), dir.path().join("two"));
    new_cluster(1).write(&one).unwrap();
    new_cluster(2).write(&two).unwrap();
    let load = |node: &str| NodeSetup::load(&one.join(node), NOW_MS).unwrap_err();

    fs::copy(one.join("node-2/node.identity"), one.join("node-1/node.identity")).unwrap();
    let error = load("node-1");
    assert!(matches!(error, SetupError::Mismatch { .. }));
    assert!(error.to_string().contains("node.toml is for node 1, but node.identity is for node-2"));

    fs::copy(two.join("node-2/founding.toml"), one.join("node-2/founding.toml")).unwrap();
    let error = load("node-2");
    assert!(error.to_string().contains("founding.toml is for cluster"), "{error}");

    let path = one.join("node-3/node.toml");
    let text = fs::read_to_string(&path).unwrap().replace("dnipro", "odesa");
    fs::write(&path, text).unwrap();
    let error = load("node-3");
    assert!(error.to_string().contains("places node 3 at dnipro"), "{error}");
}

#[test]
fn started_node_does_not_bootstrap_again() {
    let dir = tempfile::tempdir().unwrap();
    new_cluster(1).write(dir.path()).unwrap();
    let own = dir.path().join("node-1");
    assert!(NodeSetup::load(&own, NOW_MS).unwrap().bootstrap.is_some());
    for _ in 0..2 {
        node::bootstrap::mark_complete(&own).unwrap();
        assert_eq!(NodeSetup::load(&own, NOW_MS).unwrap().bootstrap, None);
    }
    assert!(own.join("founding.done.toml").is_file());
}

#[test]
fn expired_certificate_prevents_start() {
    let dir = tempfile::tempdir().unwrap();
    new_cluster(1).write(dir.path()).unwrap();
    let error = NodeSetup::load(&dir.path().join("node-1"), 4_000_000_001_000).unwrap_err();
    assert!(error.to_string().contains("the certificate of node-1 has expired"), "{error}");
}

#[test]
fn invalid_plans_are_rejected() {
    let six: String =
        (1..=6).map(|n| format!("[[nodes]]\nsite = \"s{n}\"\naddress = \"a:{n}\"\n")).collect();
    let head = PLAN.split("[[nodes]]").next().unwrap();
    for (text, why) in [
        (format!("{head}{six}"), "a cluster must be bootstrapped with 1 to 5 nodes, not 6"),
        (format!("{head}nodes = []"), "a cluster must be bootstrapped with 1 to 5 nodes, not 0"),
        (
            PLAN.replace("10.0.0.2:7400", "kyiv-1.example:7400"),
            "line 13: invalid value for `address`\n  why: kyiv-1.example:7400 is already used by another",
        ),
        (
            PLAN.replace("olena", "node-1"),
            "line 3: invalid value for `admin`\n  why: the name node-1 is reserved",
        ),
        (PLAN.replace("lviv", "Львів"), "line 12: invalid value for `site`"),
        (PLAN.replace("Three cities", ""), "line 2: invalid value for `cluster`"),
        (PLAN.replace("city", "village"), "cannot parse plan.toml, line 4"),
    ] {
        let error = plan(&text).unwrap_err();
        assert!(error.contains(why), "{error}");
    }
}

#[test]
fn plan_warns_if_site_loss_breaks_quorum() {
    assert!(plan(PLAN).unwrap().warnings().is_empty());
    let two_in_kyiv = plan(&PLAN.replace("lviv", "kyiv")).unwrap().warnings();
    assert_eq!(two_in_kyiv.len(), 1);
    assert!(two_in_kyiv[0].starts_with("site kyiv has 2 of 3 nodes"), "{two_in_kyiv:?}");
    let end = PLAN.rfind("[[nodes]]").unwrap();
    let two_sites = plan(&PLAN[..end]).unwrap().warnings();
    assert_eq!(two_sites.len(), 3);
    assert!(two_sites[2].contains("witness"), "{two_sites:?}");
}

#[test]
fn edited_bootstrap_file_is_rejected() {
    let text = new_cluster(1).bootstrap.to_toml();
    let parse = |text: &str| {
        BootstrapConfig::parse(text, Path::new("founding.toml"))
            .map_err(|error| error.explain().to_string())
    };
    assert_eq!(parse(&text).unwrap(), new_cluster(1).bootstrap);
    for (from, to, why) in [
        ("node = 2", "node = 7", "initial members must be numbered consecutively from 1"),
        ("cluster = \"", "cluster = \"0", "expected 32 lower-case hexadecimal digits"),
        ("replay = false", "replay = false\nextra = 1", "unknown field `extra`"),
    ] {
        let error = parse(&text.replacen(from, to, 1)).unwrap_err();
        assert!(error.contains(why), "{error}");
    }
}

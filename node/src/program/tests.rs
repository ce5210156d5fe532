//! Triggers failures the way the daemon does, and checks that no part of their messages is left
//! untranslated.
//!
//! Code that can start a node is tested in `tests/all`, since testing it here would compile the
//! whole daemon a second time.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::Path;

use acd::ids::{NodeId, PrincipalId, SiteId};
use i18n::{Language, localise_received, tr};
use proto::backup::BadBackup;
use rustix::io::Errno;
use storage::StorageError;

use super::arguments::{IssueArguments, LogFormat, RunOptions};
use super::exit_codes::EXIT_CODES;
use super::subcommands::{init, issue, owner};
use super::{Failure, logging};
use crate::assemble::StartError;
use crate::backup::{BackupError, Passphrase};
use crate::bootstrap::{
    BOOTSTRAP_DONE_FILE, BOOTSTRAP_FILE, BootstrapConfig, BootstrapError, CONFIG_FILE, ClusterPlan,
    NewCluster,
};
use crate::config::NodeConfig;
use crate::daemon::DaemonError;
use crate::environment::{SystemClock, WallClock};
use crate::explain::{Explain, Explanation};
use crate::identity::{
    CertificateAuthority, ClusterId, Identity, IdentityError, NewKey, SigningRequest, Validity,
    principal_of, write_private,
};
use crate::joining::{JOINED_FILE, JoinError, JoinedRecord, Token};
use crate::raft::Member;
use crate::recovery::{Finding, LogPosition, RecoveryError};
use crate::replica::HaltReason;
use crate::setup::NodeSetup;

/// The error codes whose stated cause is a library's own, untranslated message.
const LIBRARY_ERRORS: [&str; 4] = ["E-CONFIG-SYNTAX", "E-CRYPTO", "E-LOG-FILTER", "E-RAFT-START"];

const NODE: &str = "node = 1\nsite = \"kyiv\"\nlisten = \"0.0.0.0:7400\"\n\
                    address = \"kyiv-1:7400\"\nprofile = \"city\"\n";
const PLAN: &str = "cluster = \"Two cities\"\nadmin = \"olena\"\nprofile = \"city\"\n\
                    [[nodes]]\nsite = \"kyiv\"\naddress = \"kyiv-1:7400\"\n\
                    [[nodes]]\nsite = \"lviv\"\naddress = \"lviv-1:7400\"\n";

/// Returns the errors from parsing `valid` with each of `changes` applied.
fn parse_errors<T, E: Explain>(
    valid: &str,
    changes: &[(&str, &str)],
    parse: fn(&str, &Path) -> Result<T, E>,
) -> Vec<Explanation> {
    let refused = |&(from, to): &(&str, &str)| {
        let text = valid.replacen(from, to, 1);
        assert_ne!(text, valid, "{from:?} is not in the text");
        let error = parse(&text, Path::new("/srv/a node/file.toml")).err();
        error.unwrap_or_else(|| panic!("{to:?} was accepted")).explain()
    };
    changes.iter().map(refused).collect()
}

fn config_errors() -> Vec<Explanation> {
    let profile = "profile = \"city\"";
    let timing = |rtt: u32, heartbeat: u32, shortest: u32, longest: u32| {
        format!(
            "[timing]\nrtt_ms = {rtt}\nheartbeat_ms = {heartbeat}\n\
             election_ms = [{shortest}, {longest}]"
        )
    };
    let both = format!("{profile}\n{}", timing(20, 60, 300, 450));
    let mut all = parse_errors(
        NODE,
        &[
            ("node = 1", "node = 0"),
            ("node = 1", "nodes = 1"),
            ("\"kyiv\"", "\"Kyiv\""),
            ("kyiv-1:7400", "kyiv-1"),
            ("node = 1", "node = 1\nsource = \"0.0.0.0\""),
            ("node = 1", "node = 1\nthreads = 0"),
            (profile, ""),
            (profile, &both),
            (profile, &timing(80, 60, 300, 450)),
            (profile, &timing(20, 60, 150, 450)),
            (profile, &timing(20, 60, 300, 310)),
            (profile, &timing(0, 60, 300, 450)),
        ],
        NodeConfig::parse,
    );
    all.extend(parse_errors(
        PLAN,
        &[
            (&PLAN[PLAN.find("[[").unwrap()..], "nodes = []"),
            ("lviv-1", "kyiv-1"),
            ("olena", "Olena"),
            ("olena", "node-1"),
            ("Two cities", ""),
        ],
        ClusterPlan::parse,
    ));
    all.push(NodeConfig::load(Path::new("/srv/nobody/node.toml")).unwrap_err().explain());
    all
}

fn bootstrap_errors(cluster: &NewCluster) -> Vec<Explanation> {
    let bootstrap = cluster.bootstrap.to_toml();
    let members = &bootstrap[bootstrap.find("[[members]]").unwrap()..];
    let mut all = parse_errors(
        &bootstrap,
        &[("node = 2", "node = 7"), ("cluster = \"", "cluster = \"0"), (members, "members = []")],
        BootstrapConfig::parse,
    );
    all.extend(parse_errors(
        &joined().to_toml(),
        &[("incarnation = \"0", "incarnation = \"x")],
        JoinedRecord::parse,
    ));
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("something"), "").unwrap();
    all.push(cluster.write(dir.path()).unwrap_err().explain());
    all.push(
        BootstrapError::Dir { path: "/srv/a node".into(), error: Errno::ACCESS.into() }.explain(),
    );
    all
}

fn joined() -> JoinedRecord {
    let member = Member { address: "kyiv-1:7400".into(), site: "kyiv".into(), incarnation: 1 };
    let (cluster, node) = (ClusterId(7), NodeId(4));
    JoinedRecord { cluster, node, incarnation: 5, members: vec![(1, member)] }
}

/// Returns the errors for data directories with mismatched files.
fn setup_errors(cluster: &NewCluster) -> Vec<Explanation> {
    let refused = |node: &str, file: &str, text: String| {
        let out = tempfile::tempdir().unwrap();
        cluster.write(out.path()).unwrap();
        let dir = out.path().join(node);
        fs::write(dir.join(file), text).unwrap();
        NodeSetup::load(&dir, SystemClock.now_ms()).unwrap_err().explain()
    };
    let (config, _) = &cluster.nodes[0];
    let odesa = SiteId::new("odesa").unwrap();
    let bootstrap = || cluster.bootstrap.clone();
    let single_member = vec![cluster.bootstrap.members[0].clone()];
    vec![
        refused("node-1", CONFIG_FILE, NodeConfig { node: NodeId(2), ..config.clone() }.to_toml()),
        refused("node-1", CONFIG_FILE, NodeConfig { site: odesa, ..config.clone() }.to_toml()),
        refused(
            "node-1",
            BOOTSTRAP_FILE,
            BootstrapConfig { cluster: ClusterId(7), ..bootstrap() }.to_toml(),
        ),
        refused(
            "node-2",
            BOOTSTRAP_FILE,
            BootstrapConfig { members: single_member, ..bootstrap() }.to_toml(),
        ),
        refused("node-1", BOOTSTRAP_DONE_FILE, String::new()),
        refused("node-1", JOINED_FILE, joined().to_toml()),
    ]
}

fn identity_errors(cluster: &NewCluster) -> Vec<Explanation> {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("a node.identity");
    let (_, identity) = &cluster.nodes[0];
    identity.save(&path).unwrap();
    let good = fs::read_to_string(&path).unwrap();
    let load = |text: &str| {
        write_private(&path, text.as_bytes()).unwrap();
        Identity::load(&path).unwrap_err()
    };
    let (now_ms, rng) = (SystemClock.now_ms(), &mut rand::rng());
    let valid = Validity::long_lived(now_ms);
    let never = Validity { not_before_ms: 2_000, not_after_ms: 1_000 };
    let mut issue = |principal: &str, valid| {
        let principal = PrincipalId::new(principal).unwrap();
        cluster.ca.issue_to(&principal, valid, rng).unwrap_err()
    };
    let mut errors = vec![
        load(""),
        load(&good.replace("PRIVATE KEY", "EC PRIVATE KEY")),
        load(&"x".repeat(70_000)),
        CertificateAuthority::from_pem(&path, good.as_bytes()).unwrap_err(),
        Identity::load(&dir.path().join("none")).unwrap_err(),
        identity.check(0).unwrap_err(),
        identity.check(valid.not_after_ms + 60_000).unwrap_err(),
        principal_of(identity.certificate(), ClusterId(7)).unwrap_err(),
        issue("node-1", valid),
        issue("olena", never),
        SigningRequest::parse(b"x").err().unwrap(),
        NewKey::parse(b"x").err().unwrap(),
        IdentityError::BadCertificate,
        IdentityError::NoPrincipal,
        IdentityError::NotSigned { principal: cluster.operator.principal().clone() },
        IdentityError::NoCertificate,
    ];
    fs::set_permissions(&path, Permissions::from_mode(0o644)).unwrap();
    errors.push(Identity::load(&path).unwrap_err());
    errors.iter().map(Explain::explain).collect()
}

fn join_errors() -> Vec<Explanation> {
    let long = "q".repeat(5_000);
    let tokens = ["x", "qcj1.x", "qcj2.x", &long].map(|text| Token::parse(text).unwrap_err());
    let address = || "kyiv-1:7400".to_owned();
    let said = vec![
        "kyiv-1:7400: no response before the timeout".to_owned(),
        "lviv-1:7400: nobody votes".into(),
    ];
    let errors = [
        JoinError::OtherCluster { address: address(), theirs: ClusterId(7) },
        JoinError::OtherCa { address: address() },
        JoinError::Rejected {
            code: "token-expired".into(),
            message: "the token has expired".into(),
        },
        JoinError::NoResponse { said },
        JoinError::Unreachable {
            address: "10.99.0.2:7400".into(),
            said: vec![
                "kyiv-1:7400: cannot reach 10.99.0.2:7400: no response before the timeout".into(),
                "lviv-1:7400: cannot reach 10.99.0.2:7400: this address refers to the local machine \
                 and is unreachable from other hosts"
                    .into(),
            ],
        },
        JoinError::Answer { what: "the response is empty" },
        JoinError::Dir {
            path: "/srv/a node".into(),
            what: "its join.pending file cannot be read",
            remedy: "choose another directory",
        },
        JoinError::File { path: "/srv/a node".into(), error: Errno::ACCESS.into() },
    ];
    tokens.iter().chain(&errors).map(Explain::explain).collect()
}

fn recovery_errors() -> Vec<Explanation> {
    let at = |index| LogPosition { term: 2, node: 1, index };
    let damaged = StorageError::LogDamaged {
        file: "log".into(),
        at: 7,
        what: "header checksum mismatch".into(),
    };
    let Explanation { code, problem: _, why, remedy } = damaged.explain();
    let (part, code) = ("log".to_owned(), code.to_owned());
    let finding = Box::new(Finding { part, code, why, remedy, state_in_doubt: true });
    let errors = [
        RecoveryError::Dir { path: "/srv/a node".into(), error: Errno::NOSPC.into() },
        RecoveryError::Unfinished { folder: "/srv/a node".into() },
        RecoveryError::UnreliableData { folder: "/srv/a node".into(), finding },
        RecoveryError::MissingData { what: "the node's log is empty".into() },
        RecoveryError::Inconsistent {
            what: tr!("recover-survivor-same-node", file = "/srv/a node", node = 1),
        },
        RecoveryError::Behind { own: Some(at(5)), node: 2, other: at(9) },
        RecoveryError::Behind { own: None, node: 2, other: at(9) },
        RecoveryError::HasQuorum { nodes: vec![1, 2], voters: 3 },
        RecoveryError::MalformedReport {
            path: "/srv/a report".into(),
            what: io::Error::from(Errno::NOENT).to_string(),
        },
    ];
    errors.iter().map(Explain::explain).collect()
}

fn backup_errors() -> Vec<Explanation> {
    let refused = |text: String| BackupError::BadErasureList {
        path: "/srv/erased.txt".into(),
        what: text.parse::<backup::SavedList>().unwrap_err(),
    };
    let damaged =
        |bad: BadBackup| BackupError::Corrupt { path: "a.qc".into(), what: bad.to_string() };
    // The archive translates its own texts.
    let archive = |kind| backup::Error::new(kind, "1", "2", "3").into();
    let number = "0".repeat(32);
    let errors = [
        refused("key 7".into()),
        refused(format!("key {number}\nkey {number}")),
        refused("anna".into()),
        refused(format!("customer {number}")),
        BackupError::File { path: "/srv/erased.txt".into(), error: Errno::NOENT.into() },
        BackupError::ListFinal { location: "/mnt/backups".into() },
        BackupError::ListMissing { destination: None },
        BackupError::ListMissing { destination: Some("s3://backups".into()) },
        BackupError::ListUnreadable { why: tr!("restore-list-locked", name = "erased.txt") },
        BackupError::NoCa { backup: "a.qc".into() },
        BackupError::Interrupted,
        archive(backup::ErrorKind::InvalidArgument),
        archive(backup::ErrorKind::NotFound),
        archive(backup::ErrorKind::S3),
        Passphrase::new("short").unwrap_err(),
        damaged(BadBackup::Other),
        damaged(BadBackup::Version(9)),
        damaged(BadBackup::Damaged { at: 7, what: "items are missing" }),
        damaged(BadBackup::Short { bytes: 7 }),
        BackupError::NotEmpty { path: "/srv/a node".into() },
        BackupError::Sealed { given: false },
        BackupError::Sealed { given: true },
        BackupError::Encrypted,
        BackupError::Admin { what: tr!("restore-not-an-admin", named = "olena") },
    ];
    errors.iter().map(Explain::explain).collect()
}

/// Returns the errors that prevent a node from starting or continuing.
fn fatal_errors() -> Vec<Explanation> {
    let halts = [
        HaltReason::Diverged { index: 7, own: 5 },
        HaltReason::VersionUnknown { version: 4, known: 3 },
        HaltReason::Removed,
        HaltReason::OutOfOrder { index: 9, expected: 7 },
        HaltReason::TaskEnded { task: "the session reaper" },
        HaltReason::Unreadable { index: 7, why: "the file is truncated".into() },
    ];
    let listen = || "127.0.0.1:9464".to_owned();
    let mut errors: Vec<DaemonError> =
        halts.into_iter().map(|halt| StartError::Halted(halt).into()).collect();
    errors.extend([
        DaemonError::NoMembers { folder: "/srv/a node".into() },
        DaemonError::Metrics { listen: listen(), error: Errno::ADDRINUSE.into() },
        DaemonError::Metrics { listen: listen(), error: Errno::ACCESS.into() },
        StartError::Raft("it is full".into()).into(),
    ]);
    errors.iter().map(Explain::explain).collect()
}

/// Returns a directory owned by another user.
fn foreign_dir(own: &Path) -> &Path {
    // Only root can change a directory's owner. Other users can use `/`, which they do not own.
    match rustix::process::geteuid().is_root() {
        true => {
            chown(own, Some(1), None).unwrap();
            own
        }
        false => Path::new("/"),
    }
}

/// Returns sample errors that the daemon's commands report before a node has started.
fn command_errors() -> Vec<Explanation> {
    let own = tempfile::tempdir().unwrap();
    let options = RunOptions {
        stop_at_end_of_input: false,
        log_format: LogFormat::Text,
        log: "node=loud".into(),
    };
    let issued = IssueArguments {
        authority: "/srv/ca.pem".into(),
        principal: PrincipalId::new("anna").ok(),
        node: None,
        p256: false,
        endpoints: Vec::new(),
        out: own.path().to_owned(),
    };
    let name = "failed to lookup address information: Name or service not known";
    let listen = |error| Failure::listen_failed("kyiv-1:7400", &error);
    let failures = [
        init::address("0.0.0.0:7400", None).err().unwrap(),
        issue::try_issue(&issued).err().unwrap(),
        owner::check_owner(foreign_dir(own.path())).err().unwrap(),
        logging::start_logging(&options).err().unwrap(),
        listen(Errno::ADDRINUSE.into()),
        listen(Errno::ADDRNOTAVAIL.into()),
        listen(Errno::ACCESS.into()),
        listen(io::Error::other(name)),
        Failure::stopped("this node has stopped".into()),
        Failure::system(&Errno::ACCESS.into()),
        Failure::panicked(),
    ];
    failures.into_iter().map(|failure| failure.explanation).collect()
}

/// Finds two consecutive English words in a supposedly translated message, ignoring commands and
/// settings in backticks.
fn find_english(text: &str) -> Option<String> {
    let is_english = |word: &&str| word.len() > 1 && word.bytes().all(|b| b.is_ascii_lowercase());
    text.split('`').step_by(2).find_map(|part| {
        let words: Vec<&str> = part.split_whitespace().collect();
        let two = words.windows(2).find(|two| two.iter().all(is_english))?;
        Some(two.join(" "))
    })
}

fn assert_translated(text: &str) {
    let translated = localise_received(text);
    assert_eq!(
        find_english(&translated),
        None,
        "{:?}: {translated}\nof: {text}",
        Language::current()
    );
}

#[test]
fn every_failure_is_translated_when_it_is_printed() {
    Language::Ukrainian.scope(assert_all_translated);
    Language::Russian.scope(assert_all_translated);
}

fn assert_all_translated() {
    let plan = ClusterPlan::parse(PLAN, Path::new("plan.toml")).unwrap();
    let valid = Validity::long_lived(SystemClock.now_ms());
    let cluster = NewCluster::from_plan(&plan, valid, &mut rand::rng()).unwrap();
    let all: Vec<Explanation> = [
        config_errors(),
        bootstrap_errors(&cluster),
        setup_errors(&cluster),
        identity_errors(&cluster),
        join_errors(),
        recovery_errors(),
        backup_errors(),
        fatal_errors(),
        command_errors(),
        storage::testing::storage_errors().iter().map(Explain::explain).collect(),
    ]
    .concat();
    for Explanation { code, problem, why, remedy } in &all {
        assert_translated(problem);
        assert_translated(remedy);
        if !LIBRARY_ERRORS.contains(code) {
            assert_translated(why);
        }
    }
    plan.warnings().iter().for_each(|warning| assert_translated(warning));

    let covered: BTreeSet<&str> = all.iter().map(|explanation| explanation.code).collect();
    let codes = EXIT_CODES.iter().flat_map(|(_, codes)| codes.iter().copied());
    let missing: Vec<_> = codes.filter(|code| !covered.contains(code)).collect();
    assert!(missing.is_empty(), "no test case produces {missing:?}");
}

#[test]
fn parser_error_is_quoted_after_its_line_number() {
    let text = NODE.replace("city", "galaxy");
    let failure = || Failure::from(NodeConfig::parse(&text, Path::new("node.toml")).unwrap_err());
    assert_eq!(failure().text(), failure().explanation.to_string());
    let translated = Language::Ukrainian.scope(|| failure().text());
    let prefix = "помилка E-CONFIG-SYNTAX: не вдалося розібрати node.toml, рядок 5\n  \
                  чому: «unknown variant `galaxy`";
    assert!(translated.starts_with(prefix), "{translated}");
}

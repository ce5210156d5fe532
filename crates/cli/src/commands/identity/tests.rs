use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use acd::command::{
    Command, ConfigCommand, IdentityCommand, NewSession, OperationsCommand, Submission,
};
use acd::identity::CertificateSubject;
use acd::roles::{Role, Roles};
use acd::ssh_key::PublicKey;
use acd::text::Label;
use acd::time::Millis;
use client::Identity;
use node::identity::KeyKind;
use proto::api::v1 as api;
use test_node::{ADMIN, Fault, TestNode, principal};

use crate::commands::tests::assert_documented;
use crate::testing::{CliRun, RunCli, run_as};

fn grant(node: &TestNode, who: &str, roles: &[Role]) {
    let put = ConfigCommand::PutPrincipal {
        principal: principal(who),
        roles: Roles::of(roles),
        site: None,
        expected: None,
    };
    node.state().configure(put).expect("granted");
}

fn out_path(node: &TestNode, name: &str) -> PathBuf {
    // Use the node's directory, which is deleted with the node.
    node.write_file(&format!("{name}.marker"), "").with_file_name(name)
}

fn issue(node: &TestNode, who: &str, file: &std::path::Path, more: &[&str]) -> CliRun {
    let file = file.display().to_string();
    let args = [&["identity", "issue", who, "--out", &file, "-o", "json"], more].concat();
    node.run(&args)
}

fn subject(node: &TestNode, who: &str) -> CertificateSubject {
    node.state().centre.subject(&principal(who)).expect("listed").clone()
}

#[test]
fn identity_file_is_private_and_has_own_key() {
    let node = TestNode::start();
    grant(&node, "vera", &[Role::Viewer]);
    let file = out_path(&node, "vera.identity");
    let output =
        issue(&node, "vera", &file, &["--days", "30", "--reason", "a new desk"]).assert_ok();
    let json = output.json();
    assert_documented(&json);
    assert_eq!((&json["principal"], &json["roles"][0]), (&"vera".into(), &"viewer".into()));
    let mode = std::fs::metadata(&file).expect("written").permissions().mode() & 0o777;
    assert_eq!(mode, 0o600);
    let vera = Identity::load(&file).expect("an identity");
    assert_eq!(vera.principal.as_str(), "vera");
    assert_eq!(vera.endpoints, [node.address.to_string()], "the identity contains the endpoints");
    assert_eq!(format!("{:032x}", vera.serial.expect("short")), json["serial"]);
    run_as(&file, &["cluster", "status"]).assert_ok();
    let Some((Command::Identity(command), reason)) = node.state().commands.last().cloned() else {
        panic!("nothing was listed")
    };
    assert!(matches!(command, IdentityCommand::Issue { instead: false, .. }), "{command:?}");
    assert_eq!(reason.expect("given").as_str(), "a new desk");
    assert!(!file.with_extension("identity.pending").exists());
}

#[test]
fn new_identity_lists_all_nodes() {
    let node = TestNode::start();
    let own = node.address.to_string();
    let at = |(site, address): (&str, &str)| api::NodeStatus {
        site: site.into(),
        address: address.into(),
        ..api::NodeStatus::default()
    };
    let all = [("kyiv", &*own), ("kyiv", "kyiv-2.example:7400"), ("lviv", "lviv-1.example:7400")];
    let nodes = all.map(at).to_vec();
    node.state().canned.cluster = Some(api::ClusterStatus { nodes, ..Default::default() });
    let file = out_path(&node, "vera.identity");
    let named = || Identity::load(&file).expect("an identity").endpoints;
    issue(&node, "vera", &file, &[]).assert_ok();
    assert_eq!(named(), [&*own, "lviv-1.example:7400", "kyiv-2.example:7400"]);
    issue(&node, "vera", &file, &["--replace", "--endpoint", &own]).assert_ok();
    assert_eq!(named(), [&*own], "the operator specified the endpoint");
}

#[test]
fn existing_file_is_overwritten_only_with_replace() {
    let node = TestNode::start();
    let file = node.write_file("there", "something");
    assert_eq!(issue(&node, "vera", &file, &[]).error(), "E-PRECONDITION");
    assert_eq!(std::fs::read_to_string(&file).expect("there"), "something");
    assert!(node.state().commands.is_empty(), "no request was sent");
    issue(&node, "vera", &file, &["--replace"]).assert_ok();
    Identity::load(&file).expect("an identity");
    let missing_dir = file.with_file_name("no-folder").join("vera");
    assert_eq!(issue(&node, "vera", &missing_dir, &[]).error(), "E-SYSTEM");
}

#[test]
fn interrupted_issue_resumes_with_same_key() {
    let node = TestNode::start();
    let file = out_path(&node, "vera.identity");
    node.state().fault = Fault::AppliedButUnknown;
    let output = issue(&node, "vera", &file, &["--timeout", "1s"]);
    assert_eq!(output.error(), "E-OUTCOME-UNKNOWN");
    assert!(output.err.contains("vera.identity.pending") && !file.exists(), "{output:?}");
    assert!(output.err.contains("`quorumcall audit list --request "), "{output:?}");
    let listed = subject(&node, "vera").certificates;
    node.state().fault = Fault::None;
    let other = issue(&node, "petro", &file, &[]);
    assert_eq!(other.error(), "E-PRECONDITION");
    let json = issue(&node, "vera", &file, &[]).assert_ok().json();
    assert_eq!(json["serial"], format!("{:032x}", listed[0].serial));
    assert_eq!(subject(&node, "vera").certificates, listed, "the certificate is listed once");
}

#[test]
fn issue_falls_back_to_ed25519_for_first_release() {
    let node = TestNode::start();
    let kind = |file: &std::path::Path| {
        node::identity::Identity::load(file).expect("an identity").key_kind()
    };
    let (new, old) = (out_path(&node, "new.identity"), out_path(&node, "old.identity"));
    issue(&node, "vera", &new, &[]).assert_ok();
    assert_eq!(kind(&new), KeyKind::P256);
    node.state().fault = Fault::NoP256;
    issue(&node, "vera", &old, &[]).assert_ok();
    assert_eq!(kind(&old), KeyKind::Ed25519);
    run_as(&old, &["identity", "list"]).assert_ok();
    assert_eq!(subject(&node, "vera").certificates.len(), 2);
}

#[test]
fn rejected_issue_leaves_no_key_behind() {
    let node = TestNode::start();
    let file = out_path(&node, "none.identity");
    let refused = issue(&node, "node-1", &file, &[]);
    assert_eq!(refused.error(), "E-REFUSED");
    assert!(refused.err.contains("node-identity"), "{refused:?}");
    let pending = out_path(&node, "none.identity.pending");
    assert!(!pending.exists() && !file.exists());
    node.state().ca = None;
    let elsewhere = issue(&node, "vera", &file, &[]);
    assert!(elsewhere.err.contains("authority-elsewhere"), "{elsewhere:?}");
    assert!(pending.exists(), "the pending file is kept until the CA key is available");
}

#[test]
fn rotation_revokes_all_other_certificates() {
    let node = TestNode::start();
    for name in ["one", "two"] {
        issue(&node, "vera", &out_path(&node, name), &[]).assert_ok();
    }
    let file = out_path(&node, "three");
    let path = file.display().to_string();
    let rotate = ["identity", "rotate", "vera", "--out", &path, "-o", "json"];
    let unasked = node.run(&rotate);
    assert_eq!(unasked.error(), "E-NEEDS-YES");
    assert_eq!(unasked.json()["plan"]["certificates"].as_array().expect("a list").len(), 2);
    let consent = ["--reason", "a laptop was lost", "--yes"];
    let json = node.run(&[&rotate[..], &consent].concat()).assert_ok().json();
    assert_documented(&json);
    let certificates = subject(&node, "vera").certificates;
    assert_eq!(certificates.len(), 1);
    assert_eq!(json["issued"]["serial"], format!("{:032x}", certificates[0].serial));
    assert_eq!(json["outcome"]["outcome"], "done");
    assert!(subject(&node, "vera").unlisted.is_none());
    // Rotate the operator's own identity, replacing the file in use.
    let own = node.identity(ADMIN, &[node.address]);
    let path = own.display().to_string();
    let rotate = ["identity", "rotate", ADMIN, "--out", &path, "--replace"];
    run_as(&own, &[&rotate[..], &consent].concat()).assert_ok();
    let serial = Identity::load(&own).expect("an identity").serial.expect("short");
    assert!(subject(&node, ADMIN).admits(serial));
    assert_eq!(subject(&node, ADMIN).certificates.len(), 1);
    run_as(&own, &["cluster", "status"]).assert_ok();
}

#[test]
fn unknown_rotation_outcome_names_its_request() {
    let node = TestNode::start();
    node.state().fault = Fault::SignsOnly;
    let file = out_path(&node, "vera.identity");
    let path = file.display().to_string();
    let rotate = ["identity", "rotate", "vera", "--out", &path, "--reason", "lost", "--yes"];
    let output = node.run(&[&rotate[..], &["--timeout", "1s"]].concat());
    assert_eq!(output.error(), "E-OUTCOME-UNKNOWN");
    assert!(
        file.exists() && output.err.contains("`quorumcall audit list --request "),
        "{output:?}"
    );
}

#[test]
fn revocation_is_planned_and_confirmed() {
    let node = TestNode::start();
    grant(&node, "vera", &[Role::Viewer]);
    for name in ["one", "two"] {
        issue(&node, "vera", &out_path(&node, name), &[]).assert_ok();
    }
    let serial = format!("{:x}", subject(&node, "vera").certificates[0].serial);
    let consent = ["--reason", "left", "--yes", "-o", "json"];
    let one = ["identity", "revoke", "vera", "--serial", &serial];
    assert_eq!(node.run(&[&one[..], &["--dry-run"]].concat()).assert_ok().err, "");
    let json = node.run(&[&one[..], &consent].concat()).assert_ok().json();
    assert_documented(&json);
    assert_eq!(json["plan"]["certificates"].as_array().expect("a list").len(), 1);
    assert_eq!(subject(&node, "vera").certificates.len(), 1);
    let all = ["identity", "revoke", "vera"];
    let json = node.run(&[&all[..], &consent].concat()).assert_ok().json();
    assert_eq!(
        (&json["plan"]["scope"], &json["outcome"]["new_revision"]),
        (&"all".into(), &4.into())
    );
    assert!(subject(&node, "vera").is_revoked());
    let own = node.run(&[&["identity", "revoke", ADMIN][..], &consent].concat());
    assert_eq!(own.error(), "E-PRECONDITION");
    let unknown = node.run(&[&["identity", "revoke", "vear"][..], &consent].concat());
    assert_eq!(unknown.error(), "E-NOT-FOUND");
    let list = node.run(&["identity", "list", "-o", "json"]).assert_ok().json();
    assert_documented(&list);
    let rows = list["identities"].as_array().expect("a list");
    assert_eq!(rows.len(), 2);
    let vera = rows.iter().find(|row| row["principal"] == "vera").expect("listed");
    assert_eq!((&vera["revoked"], &vera["kind"]), (&true.into(), &"person".into()));
    let table = node.run(&["identity", "list"]).assert_ok().out;
    assert!(table.contains("ALL REVOKED") && table.contains(ADMIN), "{table}");
}

#[test]
fn list_shows_sessions_with_origin_and_expiry() {
    let node = TestNode::start();
    for number in 1..3 {
        let expires = node.state().now().plus(Millis::hours(1));
        let key = PublicKey::of_session([number; 32]);
        let session = Some(NewSession { key, expires, ssh_key: None, vouched: false });
        let origin = Label::new("ssh from 10.0.0.1").expect("a label");
        let sign_in = OperationsCommand::SignIn { way: origin, session };
        node.state()
            .apply(Submission::new(principal(ADMIN), sign_in.into()))
            .expect("the admin role suffices");
    }
    let json = node.run(&["identity", "list", "-o", "json"]).assert_ok().json();
    assert_documented(&json);
    let sessions = json["identities"][0]["sessions"].as_array().expect("a list");
    assert_eq!((sessions.len(), &sessions[0]["way"]), (2, &"ssh from 10.0.0.1".into()));
    let table = node.run(&["identity", "list"]).assert_ok().out;
    let row = table.lines().find(|line| line.contains(ADMIN)).expect("a row");
    assert_eq!(row.split_whitespace().last(), Some("2"), "{table}");
}

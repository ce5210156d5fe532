//! `quorumcall serve --restore`.

use std::fs;
use std::net::TcpStream;

use test_support::ClusterPermit;

use crate::common::served_site::{ServedSite, SiteAdmin, printed_link};
use crate::world::{json, wait_until};

/// A documentation address (RFC 5737), which no machine has. It is only bound, never dialled.
const FOREIGN_IP: &str = "203.0.113.1";
const NUMBER: &str = "+380441234567";
/// An edit of `gateway.toml` that stands for a password.
const EDIT: &str = "# only-this-site-knows-this\n";

#[track_caller]
fn assert_fails(site: &ServedSite, flags: &[&str], cause: &str, exit_code: i32) {
    let process = site.spawn(flags);
    process.wait_for_log(cause);
    process.expect_exit(exit_code);
}

#[test]
fn site_is_rebuilt_once_from_its_backup_and_key() {
    let _turn = ClusterPermit::acquire_idle();
    let (old, new) = (ServedSite::new(), ServedSite::new());
    let process = old.start(&[&old.ports()[..], &["--site", "kyiv"]].concat());
    assert!(process.log().contains("snapshot key"), "the key is unconfirmed");
    SiteAdmin::accept_invitation(&old.web, &process);
    let recovery_key = old.run("snapshot key");
    old.run("snapshot key --confirm");
    process.stop();
    let edited = fs::read_to_string(old.path("gateway.toml")).unwrap() + EDIT;
    fs::write(old.path("gateway.toml"), &edited).unwrap();
    let process = old.start(&["--log", "info"]);
    process.wait_for_log("stored the site's options");
    assert!(!process.log().contains("snapshot key"));
    old.run("snapshot now");

    let [key, wrong_key] =
        ["key", "wrong"].map(|name| new.home.path().join(name).display().to_string());
    fs::write(&key, &recovery_key).unwrap();
    fs::write(&wrong_key, "not the recovery key").unwrap();
    let source = old.path("").display().to_string();
    let restore = ["--restore", &source, "--passphrase-file", &key];
    assert_fails(&new, &restore, "is still running", 1);
    process.stop();
    assert_fails(&new, &restore[..2], "E-PASSPHRASE-MISSING", 1);
    assert_fails(&new, &[&restore[..3], &[wrong_key.as_str()]].concat(), "E-PASSPHRASE-WRONG", 1);
    assert_eq!(fs::read_dir(new.path("")).unwrap().count(), 0);

    // An unusable address does not undo the restore.
    let clashing = ["--listen", &new.node, "--web-listen", &new.node];
    assert_fails(&new, &[&restore[..], &clashing].concat(), "cannot listen", 3);
    let foreign = format!("{FOREIGN_IP}:7400");
    assert_fails(&new, &[&restore[..], &["--listen", &foreign]].concat(), "lacks that address", 3);
    let settings = fs::read_to_string(new.path("serve.toml")).unwrap();
    fs::write(new.path("serve.toml"), format!("address = \"{foreign}\"\n{settings}")).unwrap();
    assert_fails(&new, &restore, "--address HOST:PORT", 3);
    let process = new.start(&[&restore[..], &["--listen", &new.node]].concat());
    assert!(process.log().contains("No callbacks or replies are held"));
    assert_eq!(printed_link(&process), None);
    assert_eq!(fs::read_to_string(new.path("gateway.toml")).unwrap(), edited);
    SiteAdmin::sign_in(&old.web);
    new.run(&format!("dnc add {NUMBER} --reason objected"));
    drop(process);
    wait_until("the node's exit", || TcpStream::connect(&new.node).is_err());

    // The option stays in a service's configuration, and the key's file is gone.
    fs::remove_file(&key).unwrap();
    let process = new.start(&restore);
    assert!(process.log().contains("Ignoring --restore") && !process.log().contains("are held"));
    assert_eq!(json(&new.run(&format!("dnc check {NUMBER} -o json")))["listed"], true);
    process.stop();

    // The old machine restores its own backups over a damaged node.
    fs::write(&key, recovery_key).unwrap();
    fs::write(old.path("node/marker"), "damaged").unwrap();
    let process = old.start(&restore);
    assert!(process.log().contains("before-recovery-"));
    SiteAdmin::sign_in(&old.web);
    process.stop();

    let other = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/backup.qc");
    let marker = fs::read(old.path("node/marker")).unwrap();
    assert_fails(&old, &["--restore", other, "--erased", "/dev/null"], "another centre", 1);
    assert_eq!(fs::read(old.path("node/marker")).unwrap(), marker);
}

#[test]
fn old_site_rejoins_the_restored_cluster_with_one_command() {
    let _turn = ClusterPermit::acquire_loaded();
    let (first, second) = (ServedSite::new(), ServedSite::new());
    let new_token = |line| first.run(line).split_whitespace().last().unwrap().to_owned();
    let process = first.start(&first.ports());
    let token = new_token("cluster join-token --serve --site lviv");
    let joined = second.start(&[&["--join", token.as_str()][..], &second.ports()].concat());
    fs::write(first.home.path().join("key"), first.run("snapshot key")).unwrap();
    first.run("snapshot now");
    joined.stop();
    process.stop();
    let source = first.path("").display().to_string();
    let _restored = first.start(&["--restore", &source, "--passphrase-file", "key"]);

    let joined = second.start(&["--join", &new_token("site replace lviv")]);
    assert!(joined.log().contains("before-recovery-"));
    assert!(joined.log().contains(&second.web), "the site keeps its options");
}

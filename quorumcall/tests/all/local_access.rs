//! Access to a served centre without its first administrator: local owners, copies of identities,
//! and SSH keys.

use std::fs;

use acd::command::ConfigCommand;
use acd::roles::{Role, Roles};
use client::{Client, Identity};
use serde_json::json;
use test_support::{ClusterPermit, principal};
use tokio::runtime::Runtime;

use crate::common::served_site::{ServedSite, SiteAdmin};
use crate::world::{TEST_TIMEOUT, json as parsed, text, wait_until};

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5eXl5";

fn error_of(site: &ServedSite, args: &[&str]) -> String {
    let output = site.command(args).output().unwrap();
    assert!(!output.status.success(), "{args:?}");
    text(&output.stderr).to_owned()
}

fn check_ssh_keys(site: &ServedSite, admin: &SiteAdmin) {
    let account = || admin.request("GET /v1/admin/accounts/admin", "").json();
    let add = |key: &str| {
        let new = json!({ "key": key, "days": 30, "revision": account()["revision"], "reason": "On call" });
        admin.request("POST /v1/admin/accounts/admin/ssh-keys", &new.to_string())
    };
    let private = add("-----BEGIN OPENSSH PRIVATE KEY-----\nc2VjcmV0");
    assert_eq!((private.status, &private.json()["code"]), (422, &json!("invalid-ssh-key")));
    assert_eq!(add(&format!("{KEY} laptop\n")).status, 200);
    let key = account()["ssh_public_keys"][0].clone();
    assert_eq!([&key["name"], &key["key"]], ["laptop", KEY]);
    assert!(key["expires_at"].is_string());
    assert!(site.run("identity ssh-key list").contains(key["fingerprint"].as_str().unwrap()));
    let revocation = json!({ "fingerprint": key["fingerprint"], "revision": account()["revision"], "reason": "Lost" });
    admin.post("/v1/admin/accounts/admin/revoke-ssh-key", revocation);
    assert_eq!(account()["ssh_public_keys"], json!([]));
    let audit = site.run("audit list -o json");
    assert!(audit.contains("On call") && audit.contains("Lost"), "{audit}");
}

#[test]
fn owner_of_the_second_site_needs_no_vote_administrator_or_quorum() {
    let _turn = ClusterPermit::acquire_idle();
    let [first, second] = [(); 2].map(|()| ServedSite::new());
    // The socket's directory does not exist.
    let wrapper = ["/usr/bin/env", "RUNTIME_DIRECTORY=/nonexistent"].map(Into::into).into();
    let second = ServedSite { wrapper, ..second };
    let process = first.start(&first.ports());
    check_ssh_keys(&first, &SiteAdmin::accept_invitation(&first.web, &process));
    let token = first.run("cluster join-token --site lviv");
    let joined = second.start(&[&["--join", token.trim()][..], &second.ports()].concat());
    joined.wait_for_log("cannot bind /nonexistent/ssh");
    wait_until("the alarm", || second.run("alarm list").contains("ssh-unavailable:2"));

    let owner = Identity::load(&second.path("node/owner.identity")).unwrap();
    let put = ConfigCommand::PutPrincipal {
        principal: principal("olena"),
        roles: Roles::of(&[Role::Admin]),
        site: None,
        expected: None,
    };
    Runtime::new().unwrap().block_on(async {
        let client = Client::new(&owner, &[], TEST_TIMEOUT).unwrap();
        client.administer(&put.into(), None).await.unwrap();
    });
    second.run("identity issue olena --out olena.identity");
    for file in [second.home.path().join("olena.identity"), first.path("node/operator.identity")] {
        let endpoints = || Identity::load(&file).unwrap().endpoints;
        wait_until("both sites", || endpoints() == [first.node.as_str(), &second.node]);
    }
    second.run("identity revoke admin --reason left --yes");
    let audit = first.run("audit list");
    assert!(audit.contains("node-2-owner.lviv"), "{audit}");

    let file = second.path("node/owner.identity");
    let [copy, forged] = [second.home.path().join("copy"), second.path("node/forged")];
    fs::copy(&file, &copy).unwrap();
    let error = error_of(&second, &["--identity", "copy", "site", "list"]);
    assert!(error.contains("identity issue"), "{error}");
    // A node's certificate stands only for its own owner.
    fs::copy(&file, &forged).unwrap();
    let claim =
        fs::read_to_string(&file).unwrap().replace("node-2-owner.lviv", "node-1-owner.main");
    fs::write(&forged, claim).unwrap();
    let error = error_of(&second, &["--identity", forged.to_str().unwrap(), "audit", "list"]);
    assert!(error.contains("E-NOT-PERMITTED"), "{error}");

    // A site of release 0.1.6 has no link, and this start never becomes ready.
    process.stop();
    joined.stop();
    fs::remove_dir_all(second.home.path().join(".config")).unwrap();
    let _joined = second.spawn(&[]);
    let status = || second.command(&["cluster", "status", "-o", "json"]).output().unwrap().stdout;
    wait_until("a stale status", || text(&status()).contains("lviv"));
    let nodes = &parsed(text(&status()))["nodes"];
    assert_eq!((&nodes[1]["site"], &nodes[1]["role"]), (&json!("lviv"), &json!("learner")));
}

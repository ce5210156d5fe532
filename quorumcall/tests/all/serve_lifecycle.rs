//! The life cycle of served sites: replacement, rejoining, recovery and removal, on one cluster.

use std::fs;

use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::common::served_site::{ServedSite, SiteAdmin};
use crate::orchestrated::Process;
use crate::world::{json as parsed, voters, wait_until};

/// A setting that only Lviv has.
const EDIT: &str = "\n[numbers]\ncountry = \"380\"\n";
const STORED: &str = "stored the site's options";

fn token_of(command: &str) -> String {
    command.split_whitespace().last().unwrap().to_owned()
}

fn wait_for_voters(site: &ServedSite, count: usize) {
    wait_until("the membership", || {
        let output = site.command(&["cluster", "status", "-o", "json"]).output().unwrap();
        let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        status["nodes"].as_array().is_some_and(|nodes| nodes.len() == count)
            && voters(&status).len() == count
    });
}

/// Returns the log of a start that is rejected with `exit_code`.
#[track_caller]
fn failed_start(site: &ServedSite, flags: &[&str], cause: &str, exit_code: i32) -> String {
    let process = site.spawn(flags);
    process.wait_for_log(cause);
    let log = process.log();
    process.expect_exit(exit_code);
    log
}

fn set_aside_count(site: &ServedSite) -> usize {
    let names = fs::read_dir(site.path("node")).unwrap().map(|entry| entry.unwrap().file_name());
    names.filter(|name| name.to_string_lossy().starts_with("before-recovery-")).count()
}

/// Joins with a token file, and restarts with an edited `gateway.toml` after that file is gone.
fn join_and_edit(main: &ServedSite, lviv: &ServedSite) -> Process {
    let file = lviv.home.path().join("token");
    fs::write(&file, main.run("cluster join-token --site lviv")).unwrap();
    let flags = [&["--join", "@token", "--log", "info"][..], &lviv.ports()].concat();
    lviv.start(&flags).stop();
    fs::remove_file(file).unwrap();
    let config = lviv.path("gateway.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap() + EDIT).unwrap();
    let process = lviv.start(&flags);
    process.wait_for_log(STORED);
    process
}

/// Damages the site's node, and replaces it on the same machine.
fn rejoin_after_damage(main: &ServedSite, odesa: &ServedSite) -> Process {
    fs::write(odesa.path("node/marker"), "damaged").unwrap();
    fs::create_dir_all(odesa.path("node/backups")).unwrap();
    fs::write(odesa.path("node/backups/own"), "").unwrap();
    failed_start(odesa, &[], "quorumcall site replace odesa", 3);
    let token = token_of(&main.run("site replace odesa"));
    odesa.start(&["--join", &token]).stop();
    // The option stays in a service's configuration.
    let process = odesa.start(&["--join", &token]);
    assert!(odesa.path("node/backups/own").exists());
    assert_eq!(set_aside_count(odesa), 1);
    process
}

/// Recovers the centre at `site`, whose peers are down. Returns the code that confirmed the plan.
fn recover(site: &ServedSite) -> (Process, String) {
    let dir = site.path("").display().to_string();
    let checked = site.command(&["node", "check", "--data", &dir, "-o", "json"]).output().unwrap();
    assert_eq!(parsed(&String::from_utf8_lossy(&checked.stdout))["site"], "lviv");
    let log = failed_start(site, &["--recover"], "is not confirmed", 1);
    assert!(log.contains("split brain") && log.contains("at odesa"), "{log}");
    let code = log.rsplit_once("--recover ").unwrap().1[..8].to_owned();
    let process = site.start(&["--recover", &code]);
    assert!(process.log().contains("quorumcall site replace main"), "{}", process.log());
    (process, code)
}

#[test]
fn sites_are_replaced_recovered_and_removed() {
    let _turn = ClusterPermit::acquire_loaded();
    let [main, old_lviv, lviv, odesa] = [(); 4].map(|()| ServedSite::new());
    let at_main = main.start(&main.ports());
    let admin = SiteAdmin::accept_invitation(&main.web, &at_main);
    let at_lviv = join_and_edit(&main, &old_lviv);
    let token = main.run("cluster join-token --site odesa");
    let at_odesa = odesa.start(&[&["--join", token.trim()][..], &odesa.ports()].concat());
    wait_for_voters(&main, 3);
    wait_until("the weakness", || {
        let output = main.command(&["resilience"]).output().unwrap();
        String::from_utf8_lossy(&output.stdout).contains("the setting numbers")
    });
    let rejected = main.command(&["site", "remove", "lviv", "--yes", "--reason", "x"]).output();
    assert!(String::from_utf8_lossy(&rejected.unwrap().stderr).contains("--fewer"));

    // A new machine needs no option but the token.
    at_lviv.stop();
    let body = json!({ "site": "lviv", "replaces": 2, "reason": "Fire" }).to_string();
    let created = admin.request("POST /v1/admin/join-tokens", &body).json();
    let at_lviv = lviv.start(&["--join", &token_of(created["command"].as_str().unwrap())]);
    let config = |site: &ServedSite| fs::read_to_string(site.path("gateway.toml")).unwrap();
    assert_eq!(config(&lviv), config(&old_lviv));
    wait_until("the revocation", || !lviv.path("revocation.pending").exists());
    let is_admitted = |site: &ServedSite| {
        let mut command = site.command(&["queue", "list", "--linearizable", "--timeout", "5s"]);
        command.args(["--endpoint", &main.node, "--identity"]).arg(site.path("gateway.identity"));
        command.output().unwrap().status.success()
    };
    wait_until("only the new gateway's access", || is_admitted(&lviv) && !is_admitted(&old_lviv));
    wait_for_voters(&main, 3);

    at_odesa.stop();
    let at_odesa = rejoin_after_damage(&main, &odesa);
    wait_for_voters(&lviv, 3);
    wait_until("the CA key", || lviv.path("node/authority.pem").exists());

    at_lviv.stop();
    failed_start(&lviv, &["--recover"], "still accept connections", 1);
    at_main.stop();
    at_odesa.stop();
    let (at_lviv, code) = recover(&lviv);
    wait_until("the alarms", || {
        let alarms = lviv.command(&["alarm", "list", "-o", "json"]).output().unwrap().stdout;
        String::from_utf8_lossy(&alarms).matches("site-without-nodes:").count() >= 2
    });
    let at_main = main.start(&["--join", &token_of(&lviv.run("site replace main"))]);
    assert_eq!(set_aside_count(&main), 1);
    at_lviv.stop();
    let at_lviv = lviv.start(&["--recover", &code]);
    assert!(at_lviv.log().contains("Ignoring --recover"));

    let admin = SiteAdmin::sign_in(&old_lviv.web);
    let empty = admin.request("GET /v1/admin/nodes", "").json()["sites_without_nodes"].clone();
    assert_eq!(empty, json!(["odesa"]));
    let removal = admin.post("/v1/admin/sites/odesa/removal", json!({ "reason": "Closed" }));
    assert_eq!(removal["state"], "removed");
    lviv.run("site remove main --reason closed --yes");
    at_main.expect_exit(3);
    let export = lviv.run("config export");
    assert!(export.contains("home_site = \"lviv\"") && !export.contains("main\""), "{export}");
}

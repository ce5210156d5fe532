//! `quorumcall node start`, configured only through the environment, as by an orchestrator.

use std::fs::{self};
use std::net::TcpListener;
use std::process::Command;

use rustix::process::Signal;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::orchestrated::{Deployment, Process, in_hours};
use crate::world::wait_until;
use crate::world::{expect_success, json, reserve_address, text, voters};

#[test]
fn first_node_rejoins_after_disk_loss_and_another_node_moves() {
    let _turn = ClusterPermit::acquire_idle();
    let mut sites = Deployment::new();
    let nodes = sites.form_cluster();
    sites.add_gateway_principal();

    // All peers are down, and the permission to bootstrap has not expired.
    drop(nodes);
    fs::remove_dir_all(sites.path("kyiv")).unwrap();
    let kyiv = sites.start(0);
    kyiv.wait_for_log("joining the cluster");
    let [lviv, _dnipro] = [1, 2].map(|site| sites.start(site));
    kyiv.wait_for_log("node is running");
    sites.wait_for_status("the vote is handed over", |status| voters(status) == [2, 3, 4]);
    assert!(sites.run("identity list").contains("web"));

    lviv.stop();
    sites.addresses[1] = reserve_address();
    let lviv = sites.start(1);
    lviv.wait_for_log("address change committed");
    sites.wait_for_status("Raft uses the new address", |status| {
        status["nodes"].as_array().unwrap().iter().any(|node| node["address"] == sites.addresses[1])
    });
    wait_until("the audit entries", || {
        let audit = sites.run("audit list");
        audit.contains("node address") && audit.contains("kyiv, voter, reusable")
    });
    kyiv.stop();
}

#[test]
fn site_token_admits_further_nodes_but_displaces_none() {
    let _turn = ClusterPermit::acquire_idle();
    let sites = Deployment::new();
    let kyiv = sites.start(0);
    sites.adopt_operator(&kyiv);
    sites.install_token("lviv");
    let lviv = sites.start(1);
    lviv.wait_for_log("became follower");

    // A frozen member looks lost, but still holds its address.
    lviv.signal(Signal::STOP);
    let peers = ["--peers", &sites.addresses[0]];
    let flags = [peers, ["--address", &sites.addresses[1]]].concat();
    sites.start_extra(1, "second", &flags).wait_for_log("in use by node 2");
    lviv.signal(Signal::CONT);

    sites.start_extra(1, "second", &peers).wait_for_log("joined the cluster");
    let tokens = json(&sites.run("cluster tokens -o json"));
    let tokens = tokens["tokens"].as_array().unwrap();
    let admitted: Vec<_> = tokens.iter().filter_map(|token| token["node"].as_u64()).collect();
    assert_eq!(admitted, [2, 3]);
    assert!(tokens.iter().all(|token| token["replaces"].is_null()));
    assert_eq!(tokens[0]["reusable"], true);

    sites.run(&format!("cluster revoke-token {}", tokens[0]["id"]));
    let third = sites.start_extra(1, "third", &peers);
    third.wait_for_log("token-revoked");
    sites.install_token("lviv");
    third.wait_for_log("joined the cluster");

    sites.run("cluster join-token --site dnipro --reusable --ttl 20d");
    wait_until("the expiry alarm", || {
        let alarms = sites.operator(&["alarm", "list", "-o", "json"]).output().unwrap();
        text(&alarms.stdout).contains("join-token-expires:dnipro")
    });
}

#[test]
fn copy_of_a_running_node_does_not_take_over_its_membership() {
    let _turn = ClusterPermit::acquire_idle();
    let sites = Deployment::new();
    let kyiv = sites.start(0);
    sites.adopt_operator(&kyiv);
    kyiv.stop();
    let copy = Command::new("cp").args(["-a", "kyiv", "copy"]).current_dir(&sites.dir).output();
    expect_success(copy.unwrap());
    let kyiv = sites.start(0);
    kyiv.wait_for_log("became leader");
    sites.start_extra(0, "copy", &[]).wait_for_log("a copy of this node runs at the old address");
    kyiv.stop();
    sites.start_extra(0, "kyiv", &[]).wait_for_log("address change committed");
}

#[test]
fn bootstrap_needs_a_current_permission_and_no_running_peer() {
    let mut sites = Deployment::new();
    let expect_waiting = |sites: &Deployment, why| {
        let node = sites.start(0);
        node.wait_for_log(why);
        node.wait_for_log("waiting for a join token");
        node.stop();
    };
    let peer = TcpListener::bind(&sites.addresses[2]).unwrap();
    expect_waiting(&sites, "a peer accepts connections");
    drop(peer);
    sites.bootstrap_until = in_hours(-1);
    expect_waiting(&sites, "the permission has expired");

    sites.bootstrap_until = in_hours(25);
    sites.start(0).expect_exit(2);
    sites.bootstrap_until = in_hours(1);
    fs::write(sites.path("kyiv.token"), "damaged").unwrap();
    sites.start(0).expect_exit(2);
    assert!(!sites.path("kyiv").exists());
}

#[test]
fn interrupted_bootstrap_is_resumed() {
    let sites = Deployment::new();
    let mut init = Command::new(quorumcall_binary());
    init.args(["node", "init", "--cluster", "Staged", "--site", "kyiv", "--listen"]);
    init.arg(&sites.addresses[0]).arg("--data").arg(sites.path("kyiv/bootstrap.new"));
    expect_success(init.output().unwrap());
    let moved = sites.path("kyiv/operator.identity");
    fs::rename(sites.path("kyiv/bootstrap.new/operator.identity"), moved).unwrap();
    let kyiv = sites.start(0);
    sites.adopt_operator(&kyiv);
    assert!(sites.run("cluster status").contains("Staged"));
}

#[test]
fn invalid_settings_fail_as_json_before_joining() {
    let deployment = Deployment::new();
    for name in ["QUORUMCALL_NODE__THREADS", "QUORUMCALL_NODE__TYPO", "QUORUMCALL_NODE_PROFILE"] {
        Process::spawn(deployment.command(1).env(name, "x"), deployment.path(name)).expect_exit(2);
    }
}

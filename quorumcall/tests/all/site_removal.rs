//! The manual's procedure for removing a site.

use std::fs;

use acd::channel::Channel;
use acd::codec::encode_submission;
use acd::command::{ContactCommand, Enqueue, Submission};
use acd::ids::{ContactId, QueueId};
use client::{Client, Identity};
use serde_json::Value;
use test_support::{ClusterPermit, principal};

use crate::world::{TEST_TIMEOUT, World, expect_success, json, reserve_address, voters};

const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }, { id = "lviv", name = "Lviv" }, { id = "dnipro", name = "Dnipro" }]
queue = [{ id = "support", name = "Support", channels = ["email"] }]
principal = [
    { id = "operator", roles = ["viewer", "supervisor", "operator", "admin"] },
    { id = "crm", roles = ["ingress"], site = "dnipro" },
]
"#;

/// Enqueues the contact `mail-1` in the queue `support`, as the ingress `crm`.
pub fn enqueue_mail(world: &World) {
    let path = world.data_path("crm.identity");
    world.must_run(&["identity", "issue", "crm", "--out", &path.display().to_string()]);
    let (contact, queue) = (ContactId::new("mail-1").unwrap(), QueueId::new("support").unwrap());
    let enqueue = ContactCommand::Enqueue(Enqueue::new(contact, queue, Channel::Email));
    let submission = encode_submission(&Submission::new(principal("crm"), enqueue.into()));
    tokio::runtime::Runtime::new().expect("threads").block_on(async {
        let identity = Identity::load(&path).expect("an identity");
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a client");
        client.submit(submission.into()).await.expect("the mail is queued");
    });
}

fn run(world: &World, line: &str) -> String {
    world.must_run(&line.split(' ').collect::<Vec<_>>())
}

fn apply(world: &World, centre: &str, consent: &str) -> String {
    let path = world.data_path("centre.toml").display().to_string();
    fs::write(&path, centre).expect("writable");
    world.must_run(&["apply", "-f", &path, "--prune", "--reason", "closed", consent])
}

/// Joins a node at Dnipro that holds recordings.
fn join_holder(world: &mut World) {
    let (token, listen) = (world.join_token("dnipro", "voter"), reserve_address());
    let join = ["join", "--token", &token, "--listen", &listen, "--no-run"];
    expect_success(world.run_node_command(&join, "dnipro"));
    let (settings, audio) = (world.data_path("dnipro/node.toml"), world.data_path("audio"));
    fs::create_dir(&audio).expect("writable");
    let rest = fs::read_to_string(&settings).expect("readable");
    fs::write(settings, format!("recordings_dir = '{}'\n{rest}", audio.display()))
        .expect("writable");
    world.start(&["run"], "dnipro");
}

#[test]
fn destroyed_site_is_removed_with_warnings_and_its_contacts_move() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("site-removal");
    apply(&world, CENTRE, "--yes");
    enqueue_mail(&world);
    world.join("lviv", "lviv");
    let node_count = |status: &Value| status["nodes"].as_array().map(Vec::len);
    world.wait_for_status("two nodes", |status| node_count(status) == Some(2));
    join_holder(&mut world);
    world.wait_for_status("three voters", |status| voters(status) == [1, 2, 3]);
    run(&world, "node wait");
    let plan = json(&run(&world, "node remove 2 --fewer --dry-run -o json"));
    assert_eq!(plan["plan"]["last_copies"], json("[]"), "{plan}");

    world.kill("dnipro");
    world.wait_for_status("the site's loss", |status| {
        status["sites"].as_array().into_iter().flatten().any(|site| site["state"] == "lost")
    });
    run(&world, "site failover dnipro --unplanned --callback --reason fire --yes");
    let plan = run(&world, "node remove 3 --fewer --reason closed --yes");
    assert!(plan.contains("LAST COPY") && plan.contains("recordings and transcripts"), "{plan}");
    world.wait_for_status("the removal's alarm", |_| {
        run(&world, "alarm list -o json").contains("recordings-last-copy:3")
    });
    run(&world, "recording abandon 3 --reason fire --yes");
    world.wait_for_status("the node's removal", |status| node_count(status) == Some(2));

    let smaller = CENTRE.replace(r#", { id = "dnipro", name = "Dnipro" }"#, "");
    let smaller = smaller.replace("dnipro", "lviv");
    let plan = apply(&world, &smaller, "--dry-run");
    assert!(plan.contains("site dnipro may hold the last copy"), "{plan}");
    apply(&world, &smaller, "--yes");
    assert!(!run(&world, "site list --linearizable").contains("dnipro"));
    assert!(run(&world, "contact list --site lviv --linearizable").contains("mail-1"));
}

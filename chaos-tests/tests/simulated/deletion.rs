//! Record deletion: customer erasure, despite interruptions, and retention of old contacts.

use std::sync::Arc;
use std::time::Duration;

use acd::channel::Channel;
use acd::command::{ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue, Submission};
use acd::config::{QueueConfig, Retention};
use acd::ids::{ContactId, PrincipalId, QueueId, SiteId};
use acd::record::Record;
use acd::roles::{Role, Roles};
use acd::text::{Attributes, Label};
use acd::time::Millis;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::faults::FaultTarget;
use chaos_tests::sim::{Host, NodeRuntime, World, run};
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use proto::erased::hashed;

use crate::cluster::{bootstrap_cluster, submit_as_operator};

const EDGE: &str = "edge";
const KEY: u128 = 7;

async fn must_commit(
    world: &World,
    cluster: &Arc<Cluster>,
    who: &str,
    command: impl Into<Command>,
) {
    let submission = Submission::new(PrincipalId::new(who).unwrap(), command.into());
    let answer = submit_as_operator(world, cluster, 1, submission).await;
    assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
}

/// Creates a single-node cluster whose record files hold three contacts each. Two customers call
/// alternately; each leaves a survey score and abandons.
async fn cluster_with_records(world: &World) -> Arc<Cluster> {
    let cluster = bootstrap_cluster(world, &["kyiv"]).await;
    let edge = ConfigCommand::PutPrincipal {
        principal: PrincipalId::new(EDGE).unwrap(),
        roles: Roles::of(&[Role::Ingress]),
        site: Some(SiteId::new("kyiv").unwrap()),
        expected: None,
    };
    must_commit(world, &cluster, ADMIN, edge).await;
    let queue = QueueId::new("office").unwrap();
    let config = QueueConfig::new(queue.clone(), Label::new("Office").unwrap());
    must_commit(world, &cluster, ADMIN, ConfigCommand::PutQueue { config, expected: None }).await;
    for number in 0..9 {
        let caller = ["anna", "bohdan"][number % 2];
        let contact = ContactId::new(&format!("{caller}-{number}")).unwrap();
        let attributes = Attributes::default().with_prepended("customer", caller).unwrap();
        let enqueue = Enqueue::new(contact.clone(), queue.clone(), Channel::Voice);
        let enqueue = ContactCommand::Enqueue(Enqueue { attributes, ..enqueue });
        let opinion = ContactCommand::RecordCsat { contact: contact.clone(), score: 50 };
        for command in [enqueue, opinion, ContactCommand::HangUp { contact }] {
            must_commit(world, &cluster, EDGE, command).await;
        }
        if number % 3 == 2 {
            write_records(&cluster).await;
        }
    }
    cluster
}

/// Makes the cluster's only node write the records of all log entries so far to disk.
async fn write_records(cluster: &Arc<Cluster>) {
    let last = cluster.node(1).unwrap().state().last_applied();
    for _ in 0..100 {
        cluster.snapshot(1).await;
        NodeRuntime::sleep(Duration::from_millis(100)).await;
        if cluster.records(1).unwrap().covered_to() >= Some(last) {
            return;
        }
    }
    panic!("the node wrote no records");
}

/// Reads the records on the disk of the cluster's only node.
fn read_records(cluster: &Cluster) -> Vec<Record> {
    let store = cluster.records(1).unwrap();
    let segments = store.segments().into_iter();
    let logged = segments.flat_map(|it| store.records(it.from..=it.to).unwrap());
    logged.map(|logged| logged.record).collect()
}

/// Returns the contact to which a record refers.
fn record_contact_id(record: &Record) -> Option<&str> {
    match record {
        Record::Contact(contact) => Some(contact.contact.as_str()),
        Record::Amendment(amendment) => Some(amendment.contact.as_str()),
        _ => None,
    }
}

#[test]
fn erasure_completes_despite_repeated_crashes() {
    run(21, |world: World| async move {
        let cluster = cluster_with_records(&world).await;
        let customers = vec![hashed(KEY, "anna")];
        let (recordings, contacts) = (Vec::new(), Vec::new());
        let erase = ClusterCommand::Erase { key: KEY, customers, recordings, contacts };
        must_commit(&world, &cluster, ADMIN, erase).await;
        write_records(&cluster).await;
        let mut expected = read_records(&cluster);
        expected.retain(|record| {
            record_contact_id(record).is_none_or(|contact| !contact.contains("anna"))
        });

        // A node checks for pending erasures at startup, and gets one step further each time.
        let mut stops = 0;
        while stops == 0 || !cluster.running().contains(&1) {
            stops += 1;
            world.crash(Host::Node(1));
            cluster.start_node(1).await;
            cluster.disk(1).unwrap().crash_at_change(stops);
            NodeRuntime::sleep(Duration::from_secs(1)).await;
        }
        assert!(stops > 5, "the node stopped only {stops} times");
        assert_eq!(read_records(&cluster), expected);
    });
}

#[test]
fn retention_deletes_contacts_but_keeps_audit_entries() {
    run(22, |world: World| async move {
        let cluster = cluster_with_records(&world).await;
        let keep = Retention { contacts: Some(Millis::days(1)), ..Retention::default() };
        must_commit(&world, &cluster, ADMIN, ConfigCommand::PutRetention { keep, expected: None })
            .await;
        write_records(&cluster).await;
        let mut expected = read_records(&cluster);
        expected.retain(|record| record_contact_id(record).is_none());

        // On a single node, log time follows the wall clock. Retention is checked once a minute.
        world.jump_wall_ms(Host::Node(1), 3 * Millis::days(1).0 as i64);
        NodeRuntime::sleep(Duration::from_secs(70)).await;
        assert!(!expected.is_empty());
        assert_eq!(read_records(&cluster), expected);
    });
}

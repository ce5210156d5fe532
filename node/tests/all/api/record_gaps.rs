//! Nodes with gaps in their records: nodes that backfill in the background after installing a
//! snapshot, and nodes with a corrupt file.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use acd::channel::Channel as Medium;
use acd::command::{ClusterCommand, ConfigCommand, ContactCommand, Enqueue};
use acd::config::Retention;
use acd::ids::{ContactId, NodeId, QueueId};
use acd::record::Record;
use acd::roles::Role;
use acd::site::NodeRole;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use node::api::RECORDS_MISSING;
use node::daemon::Daemon;
use node::environment::{RealDisk, SystemClock, WallClock};
use node::identity::node_name;
use node::rpc::{Channel, DialConfig, Timer};
use node::setup::NodeSetup;
use openraft_rt::watch::WatchReceiver;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::administration_client::AdministrationClient;
use proto::api::v1::answer::Answer as Outcome;
use proto::api::v1::contacts_client::ContactsClient;
use proto::api::v1::history_client::HistoryClient;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::seat_client::SeatClient;
use proto::api::v1::watch_request::Kind;
use proto::erased::hashed;
use proto::stored::v1::contact_command::HangUp;
use storage::dashboard_snapshots::{ScreenStore, StoredDashboardSnapshot};
use storage::events::EventRetention;
use storage::records::{RECORD_DIR, segment_file};
use tonic::{Code, Response, Status};

use super::centre::*;
use super::recorded::decode_read;
use crate::common::joining::{Joiner, bootstrap, bootstrap_with, issue_join_token};
use crate::common::*;
use crate::month::replica::Replica;

const DAY_MS: u64 = 86_400_000;

/// A node's responses to historical queries.
#[derive(Debug, PartialEq)]
struct HistoryResponses {
    /// The `incomplete` flags of the report, the contact list and the audit log.
    incomplete: [bool; 3],
    report: Vec<api::ReportRow>,
    contacts: Vec<api::RecordedContact>,
    audit: Vec<api::AuditEntry>,
}

impl HistoryResponses {
    async fn by(reads: &ReadsClient<TestChannel>, from_ms: u64) -> Self {
        let report = api::GetReportRequest {
            linearizable: true,
            subject: api::ReportSubject::Queues.into(),
            from_ms,
            ..api::GetReportRequest::default()
        };
        let contacts = api::ListRecordsRequest {
            linearizable: true,
            from_ms,
            page_size: 1_000,
            ..api::ListRecordsRequest::default()
        };
        let audit = api::ListAuditRequest {
            linearizable: true,
            from_ms,
            page_size: 1_000,
            principal: Some(ADMIN.to_owned()),
            ..api::ListAuditRequest::default()
        };
        let report = with_retry(async || reads.clone().get_report(report).await).await;
        let contacts =
            with_retry(async || reads.clone().list_records(contacts.clone()).await).await;
        let audit = with_retry(async || reads.clone().list_audit(audit.clone()).await).await;
        // Skip the audit entries that these reads create.
        let is_done =
            |entry: &api::AuditEntry| entry.record.as_ref().and_then(decode_read).is_none();
        Self {
            incomplete: [report.incomplete, contacts.incomplete, audit.incomplete],
            report: report.rows,
            contacts: contacts.contacts,
            audit: audit.entries.into_iter().filter(is_done).collect(),
        }
    }

    /// Waits for complete responses. They are also incomplete while a peer is slow to respond.
    async fn complete(reads: &ReadsClient<TestChannel>, from_ms: u64) -> Self {
        wait_for("the responses are complete", async || {
            Some(Self::by(reads, from_ms).await).filter(|it| it.incomplete == [false; 3])
        })
        .await
    }
}

/// Connects to a joined node as the administrator.
fn connect_to_joined(cluster: &Cluster, daemon: &Daemon, address: String) -> TestChannel {
    let number = NodeId(daemon.node().number());
    let server_name = node_name(cluster.bootstrapped.bootstrap.cluster, number);
    let dial =
        DialConfig { address, server_name, ..cluster.dial_config(1, &cluster.identity(ADMIN)) };
    Channel::new(dial, Timer::start())
}

fn move_files(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for file in fs::read_dir(from).unwrap() {
        let file = file.unwrap();
        fs::rename(file.path(), to.join(file.file_name())).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_and_lagging_nodes_report_gaps_until_backfilled() {
    let settings = "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 0\n";
    let mut cluster = bootstrap_with(&SITES, settings).await;
    let from_ms = cluster.node(1).now().0 - 3_600_000;
    cluster.reply(1, ADMIN, put_queue("billing")).await;
    cluster.grant("edge", &[Role::Ingress], Some("kyiv")).await;
    let away = 3;
    let last = cluster.stop(away).await.applied;
    let purged = |number| {
        let metrics = cluster.node(number).raft().metrics();
        let purged = metrics.borrow_watched().purged;
        purged.map_or(0, |id| id.index)
    };
    let edge = cluster.channel(1, &cluster.identity("edge"));
    let edge = ContactsClient::with_origin(edge, origin());
    // Large attributes make the log reach the purge threshold quickly.
    let attributes = Attributes::default().with_prepended("note", &"x".repeat(4_000)).unwrap();
    let mut calls = 0;
    while purged(1).min(purged(2)) <= last {
        calls += 1;
        assert!(calls < 1_000, "nothing is purged");
        let contact = format!("call-{calls}");
        let attributes = attributes.as_bytes().to_vec().into();
        let enqueue = proto::stored::v1::Enqueue { attributes, ..call(&contact, "billing") };
        retry_until_committed(async || edge.clone().enqueue(enqueue.clone()).await).await;
        let hang_up = HangUp { contact };
        retry_until_committed(async || edge.clone().hang_up(hang_up.clone()).await).await;
    }

    // Make the records of the other nodes temporarily unreadable.
    let dirs = [1, 2].map(|number| {
        let aside = cluster.dir.path().join(format!("aside-{number}"));
        (cluster.data(number).join(RECORD_DIR), aside)
    });
    dirs.iter().for_each(|(records, aside)| move_files(records, aside));
    cluster.start(away).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let joiner = Joiner::new(&cluster, "late").await;
    let address = joiner.address.clone();
    let late = joiner.join(&token).await;
    cluster.assert_converged().await;
    let (ahead, lagging) = (cluster.node(1).state(), late.daemon.node().state());
    wait_until("it has caught up", || lagging.last_applied() >= ahead.last_applied()).await;

    let admin = cluster.identity(ADMIN);
    let joined = late.daemon.node().number();
    let late_channel = connect_to_joined(&cluster, &late.daemon, address);
    let reads = |channel| ReadsClient::with_origin(channel, origin());
    let first = reads(cluster.channel(1, &admin));
    let others = [reads(cluster.channel(away, &admin)), reads(late_channel)];
    for other in &others {
        assert_eq!(HistoryResponses::by(other, from_ms).await.incomplete, [true; 3]);
    }
    // Every node reports which nodes are missing records.
    let lack = async || {
        let request = api::GetClusterRequest::default();
        let nodes = with_retry(async || first.clone().get_cluster(request).await).await;
        let nodes = nodes.cluster.unwrap().nodes.into_iter();
        let incomplete = nodes.filter(|node| node.records_missing_to_ms > Some(from_ms));
        incomplete.map(|node| node.node).collect::<Vec<_>>()
    };
    wait_for("it is known", async || (lack().await == [away, joined]).then_some(())).await;

    dirs.iter().for_each(|(records, aside)| move_files(aside, records));
    let has_all = |daemon: &Daemon| daemon.node().records().missing().is_empty();
    let back = cluster.running[away as usize - 1].as_ref().unwrap();
    wait_until("all records have come", || has_all(back) && has_all(&late.daemon)).await;
    let response = HistoryResponses::complete(&first, from_ms).await;
    assert_eq!(response.contacts.len(), calls);
    for other in &others {
        assert_eq!(HistoryResponses::complete(other, from_ms).await, response);
    }
    wait_for("it is known", async || lack().await.is_empty().then_some(())).await;
    late.daemon.stop().await;
}

/// Simulates a week on a stopped sole voter, with two calls and one administrative command at noon
/// each day. Then sets retention rules and erases one of the two customers.
async fn simulate_week(data: &Path, noon: impl Fn(u64) -> LogTime, customers: [&str; 2]) {
    let keep = EventRetention { age_max: Millis::days(3), bytes: 1 << 30 };
    let mut replica = Replica::open(data, keep).await;
    for day in 1..=7 {
        let at = |seconds| noon(day).plus(Millis::seconds(seconds));
        for (n, customer) in (0..).zip(customers) {
            let contact = ContactId::new(&format!("call-{day}-{n}")).unwrap();
            let queue = QueueId::new("billing").unwrap();
            let attributes = Attributes::default().with_prepended("from", customer).unwrap();
            let call = Enqueue::new(contact.clone(), queue, Medium::Voice);
            let call = ContactCommand::Enqueue(Enqueue { attributes, ..call });
            replica.submit(at(2 * n), &submission("edge", call)).await;
            let hang_up = ContactCommand::HangUp { contact };
            replica.submit(at(2 * n + 1), &submission("edge", hang_up)).await;
        }
        replica.submit(at(5), &submission(ADMIN, put_skill(&format!("day-{day}")))).await;
        replica.save().await;
    }
    let [contacts, audit, counters] = [3, 5, 30].map(|days| Some(Millis::days(days)));
    let keep = Retention { contacts, audit, counters };
    let retention = ConfigCommand::PutRetention { keep, expected: None };
    let end = noon(7).plus(Millis::minutes(1));
    replica.submit(end, &submission(ADMIN, retention)).await;
    let erase = ClusterCommand::Erase {
        key: 7,
        customers: vec![hashed(7, customers[0])],
        recordings: Vec::new(),
        contacts: Vec::new(),
    };
    replica.submit(end, &submission(ADMIN, erase)).await;
    replica.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_down_for_week_backfills_and_applies_retention() {
    let mut cluster = bootstrap(&["kyiv"]).await;
    cluster.reply(1, ADMIN, put_queue("billing")).await;
    cluster.grant("edge", &[Role::Ingress], Some("kyiv")).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let address = joiner.address.clone();
    let away = joiner.join(&token).await;
    let edge = cluster.channel(1, &cluster.identity("edge"));
    let edge = ContactsClient::with_origin(edge, origin());
    retry_until_committed(async || edge.clone().enqueue(call("before", "billing")).await).await;
    let hang_up = HangUp { contact: "before".into() };
    retry_until_committed(async || edge.clone().hang_up(hang_up.clone()).await).await;
    let (ahead, lagging) = (cluster.node(1).state(), away.daemon.node().state());
    wait_until("it has caught up", || lagging.last_applied() >= ahead.last_applied()).await;
    let left = cluster.node(1).now();
    stop_for_restart(away.daemon, &away.dir).await;
    cluster.stop(1).await;

    let noon = |day: u64| LogTime((left.0 / DAY_MS + day) * DAY_MS + DAY_MS / 2);
    let data = cluster.setup(1).config.data;
    simulate_week(&data, noon, ["+380441234567", "+380447654321"]).await;
    let screens = ScreenStore::open(Arc::new(RealDisk::new(&data)));
    for seconds in [0, 60] {
        let at = noon(2).plus(Millis::seconds(seconds));
        let freshness = Some(api::Freshness { now_ms: at.0, ..Default::default() });
        let encoded = api::Screen { freshness, ..Default::default() }.encode_to_vec().into();
        screens.add_snapshot(StoredDashboardSnapshot { at, encoded }).unwrap();
    }
    drop(screens);
    cluster.start(1).await;
    wait_until("it serves", || cluster.node(1).is_serving()).await;
    let setup = NodeSetup::load(&away.dir, SystemClock.now_ms()).unwrap();
    let acceptor = bind(&setup.config.listen).await;
    let back = Daemon::start(setup, acceptor).await.unwrap();

    // Records and counters, each within its retention period.
    let kyiv = cluster.channel(1, &cluster.identity(ADMIN));
    let lviv = connect_to_joined(&cluster, &back, address);
    let mut response = Vec::new();
    for channel in [&kyiv, &lviv] {
        let reads = ReadsClient::with_origin(channel.clone(), origin());
        let all = wait_for("it has all that is kept, and nothing else", async || {
            let response = HistoryResponses::by(&reads, left.0 - 3_600_000).await;
            let contacts = response.contacts.iter().map(|one| one.record.as_ref().unwrap());
            let ids: Vec<_> = contacts.map(|record| record.contact.clone()).collect();
            let is_all = ids == ["call-4-1", "call-5-1", "call-6-1", "call-7-1"];
            (is_all && response.incomplete == [false; 3]).then_some(response)
        });
        response.push(all.await);
    }
    assert_eq!(response[0], response[1]);
    assert_eq!(
        response[0].audit.len(),
        8,
        "six days, the feature level and the erasure: {:?}",
        response[0].audit
    );
    let abandoned = |row: &api::ReportRow| row.contacts.as_ref().map_or(0, |sums| sums.abandoned);
    assert_eq!(
        response[0].report.iter().map(abandoned).sum::<u32>(),
        15,
        "counters outlive contacts"
    );
    // The node stored this record before the retention rules were set.
    let records = back.node().records();
    wait_until("it is deleted", || {
        let all = records.records(0..=records.covered_to().unwrap()).unwrap();
        let mut contacts = all.iter().filter_map(|logged| match &logged.record {
            Record::Contact(contact) => Some(contact.contact.as_str()),
            _ => None,
        });
        contacts.all(|id| id != "before")
    })
    .await;

    // Recent events, and a dashboard snapshot from that week.
    let history = |channel: &TestChannel| HistoryClient::with_origin(channel.clone(), origin());
    let (from_ms, to_ms) = (noon(6).0, noon(7).0 + 30_000);
    let kinds = vec![Kind::Config.into()];
    let wanted = api::ListEventsRequest { from_ms, to_ms, kinds, size: 100, before: None };
    let happened = history(&kyiv).list_events(wanted.clone()).await.unwrap().into_inner().events;
    assert_eq!(happened.len(), 2, "{happened:?}");
    wait_for("the events have come", async || {
        let response = history(&lviv).list_events(wanted.clone()).await.ok()?.into_inner();
        (response.events == happened).then_some(())
    })
    .await;
    let at_ms = noon(2).0;
    let encoded = wait_for("the screen has come", async || {
        let response = history(&lviv).get_screen(api::GetScreenRequest { at_ms }).await;
        response.ok()?.into_inner().screen
    });
    assert_eq!(encoded.await.freshness.unwrap().now_ms, at_ms);
    back.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn erasure_reports_records_missing_on_all_nodes() {
    let how = ClusterOptions { sites: &["kyiv"], ..ClusterOptions::default() };
    let mut cluster = Cluster::bootstrap_with_options(how).await;
    for is_lacking in [false, true] {
        if is_lacking {
            cluster.stop(1).await;
            let damaged = cluster.data(1).join(segment_file(0, 1));
            fs::create_dir_all(damaged.parent().unwrap()).unwrap();
            fs::write(&damaged, "damaged").unwrap();
            cluster.start(1).await;
        }
        let channel = cluster.channel(1, &cluster.identity(ADMIN));
        let admin = AdministrationClient::with_origin(channel, origin());
        let (request, customer) = (Some(request()), "+380441234567".to_owned());
        let rpc_request = api::EraseCustomerRequest { request, reason: None, customer };
        // The second request is a retry.
        for _ in 0..2 {
            let is_reported = wait_for("erased", async || {
                let answer = admin.clone().erase_customer(rpc_request.clone()).await.ok()?;
                let is_reported = answer.metadata().contains_key(RECORDS_MISSING);
                let is_done = matches!(answer.into_inner().answer, Some(Outcome::Committed(_)));
                is_done.then_some(is_reported)
            });
            assert_eq!(is_reported.await, is_lacking);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn corrupt_record_file_marks_results_incomplete() {
    let mut centre = TestCentre::open("").await;
    centre.cluster.stop(3).await;
    let damaged = centre.cluster.data(3).join(segment_file(0, 1));
    fs::create_dir_all(damaged.parent().unwrap()).unwrap();
    fs::write(&damaged, "damaged").unwrap();
    centre.cluster.start(3).await;
    centre.cluster.grant("lina", &[Role::Listener], None).await;
    centre.enqueue("c-1", "billing").await;
    for (node, incomplete) in [(1, false), (3, true)] {
        let reads = centre.reads(node, "vera");
        let all = api::ListRecordsRequest::default();
        let response = with_retry(async || reads.clone().list_records(all.clone()).await).await;
        assert_eq!(response.incomplete, incomplete, "node {node}");
        let one = api::GetContactRequest { linearizable: true, contact: "c-1".into() };
        let response = with_retry(async || reads.clone().get_contact(one.clone()).await).await;
        assert_eq!(response.incomplete, incomplete, "node {node}");
    }
    // The node must not claim that the contact never existed, has no recording, or was never
    // handled by an agent.
    let lost = api::GetContactRequest { linearizable: false, contact: "c-0".into() };
    let unknown = centre.reads(1, "vera").get_contact(lost.clone()).await.unwrap_err();
    assert_eq!(unknown.code(), Code::NotFound, "{unknown}");
    let unsure = |status: Status, why: &str| {
        assert_eq!(status.code(), Code::Unavailable, "{status}");
        // `RETRY_AFTER` keeps clients from retrying immediately.
        let is_reported = status.metadata().contains_key(proto::RETRY_AFTER);
        (status.message().contains(why) && is_reported).then_some(())
    };
    wait_for("its record may be missing", async || {
        let status = centre.reads(3, "vera").get_contact(lost.clone()).await.unwrap_err();
        unsure(status, "still receiving historical records")
    })
    .await;
    let not_yet = |answer: Response<api::Answer>, why: &str| {
        let is_reported = answer.metadata().contains_key(proto::RETRY_AFTER);
        match answer.into_inner().answer {
            Some(Outcome::Unavailable(answer)) => {
                (answer.message.contains(why) && is_reported).then_some(())
            }
            other => panic!("{other:?}"),
        }
    };
    let (contact, phone) = ("c-0".to_owned(), "202".to_owned());
    let rpc_request = api::PlayRecordingRequest { contact, phone, ..Default::default() };
    wait_for("its recording may be missing", async || {
        let answer =
            centre.administration(3, "lina").play_recording(rpc_request.clone()).await.ok()?;
        not_yet(answer, "still receiving historical records")
    })
    .await;
    let rpc_request = api::PlayRecordingRequest { contact: "c-1".into(), ..rpc_request };
    wait_for("it is live, and nobody records it", async || {
        let answer =
            centre.administration(3, "lina").play_recording(rpc_request.clone()).await.ok()?;
        matches!(answer.into_inner().answer, Some(Outcome::Refused(_))).then_some(())
    })
    .await;
    let mut workspace = SeatClient::with_origin(centre.channel(3, "anna"), origin());
    let past = api::GetReturnedRequest { contact: "c-0".into() };
    wait_for("she may have had it", async || {
        unsure(
            workspace.get_returned(past.clone()).await.unwrap_err(),
            "still receiving historical records",
        )
    })
    .await;
    let day = with_retry(async || workspace.get_day(api::GetDayRequest {}).await).await;
    assert!(day.incomplete, "{day:?}");

    // The node also declines to erase customers.
    let (request, customer) = (Some(request()), "+380441234567".to_owned());
    let rpc_request = api::EraseCustomerRequest { request, reason: None, customer };
    let erase = async |node: u64| {
        centre.administration(node, ADMIN).erase_customer(rpc_request.clone()).await
    };
    wait_for("it may not know all recordings of a customer", async || {
        not_yet(erase(3).await.ok()?, "instead")
    })
    .await;
    // So does a node whose file is corrupted at run time.
    let attributes = Attributes::default().with_prepended("from", &rpc_request.customer).unwrap();
    let attributes = attributes.as_bytes().to_vec().into();
    let enqueue = proto::stored::v1::Enqueue { attributes, ..call("c-2", "billing") };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(enqueue.clone()).await).await;
    centre.hang_up("c-2").await;
    centre.cluster.assert_converged().await;
    let node = centre.cluster.node(1);
    let applied = node.state().last_applied();
    wait_for("its records are in files", async || {
        let snapshot = node.raft().metrics().borrow_watched().snapshot;
        if snapshot.is_some_and(|id| id.index >= applied) {
            return Some(());
        }
        // A snapshot already in progress may have started too early.
        node.raft().trigger().snapshot().await.unwrap();
        None
    })
    .await;
    for (_, file) in node.records().segment_files(u64::MAX) {
        fs::write(centre.cluster.data(1).join(file), "damaged").unwrap();
    }
    wait_for("it cannot read its records", async || not_yet(erase(1).await.ok()?, "records")).await;
    // Other queries that need the records also set `RETRY_AFTER`.
    let unreadable = "cannot read this node's records";
    let one = api::GetContactRequest { linearizable: true, contact: "c-2".into() };
    wait_for("nor the contact's", async || {
        unsure(centre.reads(1, "vera").get_contact(one.clone()).await.unwrap_err(), unreadable)
    })
    .await;
    let mut workspace = SeatClient::with_origin(centre.channel(1, "anna"), origin());
    let past = api::GetReturnedRequest { contact: "c-2".into() };
    wait_for("nor who had it", async || {
        unsure(workspace.get_returned(past.clone()).await.unwrap_err(), unreadable)
    })
    .await;
    let (contact, phone) = ("c-2".to_owned(), "202".to_owned());
    let rpc_request = api::PlayRecordingRequest { contact, phone, ..Default::default() };
    wait_for("nor whether it was recorded", async || {
        let answer =
            centre.administration(1, "lina").play_recording(rpc_request.clone()).await.ok()?;
        not_yet(answer, unreadable)
    })
    .await;
    let all = api::ListRecordsRequest::default();
    wait_for("nor any other contact", async || {
        unsure(centre.reads(1, "vera").list_records(all.clone()).await.unwrap_err(), unreadable)
    })
    .await;
    // Reports skip corrupt files, but fail on read errors.
    for (_, file) in node.records().segment_files(u64::MAX) {
        let file = centre.cluster.data(1).join(file);
        fs::remove_file(&file).unwrap();
        fs::create_dir(file).unwrap();
    }
    let (subject, from_ms) = (api::ReportSubject::Queues.into(), node.now().0 - 3_600_000);
    let report = api::GetReportRequest { subject, from_ms, ..Default::default() };
    wait_for("nor any figures", async || {
        unsure(centre.reads(1, "vera").get_report(report).await.unwrap_err(), unreadable)
    })
    .await;
}

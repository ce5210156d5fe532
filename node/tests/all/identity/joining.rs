//! Joining, promoting, retiring and stopping nodes, with real sockets and disks.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;

use crate::common::joining::{
    HOUR, Joiner, bootstrap, bootstrap_with, first_node, grow_to_three, issue_join_token, secret,
    settled_state_hash, submit_site_command, token, token_of, voters,
};
use crate::common::*;
use acd::command::SiteCommand;
use acd::ids::{NodeId, SiteId};
use acd::members::JoinToken;
use acd::site::NodeRole;
use acd::text::Address;
use acd::time::Millis;
use node::TokioRuntime;
use node::bootstrap::{CA_FILE, NewCluster};
use node::daemon::Daemon;
use node::environment::{RealDisk, SystemClock, WallClock};
use node::identity::{CertificateAuthority, ClusterId, join_name, pinned_config, sha256};
use node::joining::{JoinError, PendingJoin, TokenKey};
use node::rpc::{Channel, DialConfig, Timer};
use node::setup::NodeSetup;
use openraft_rt::watch::WatchReceiver as _;
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use storage::records::{RECORD_DIR, RecordCheck, RecordStore};
use tokio::runtime::Runtime;
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::layer::SubscriberExt;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joined_nodes_become_voters_and_store_ca_key() {
    let mut cluster = bootstrap(&["kyiv"]).await;
    let (lviv, dnipro) = grow_to_three(&cluster).await;
    for member in [&lviv, &dnipro] {
        let key = member.dir.join(CA_FILE);
        wait_until("the key is there", || key.exists()).await;
        let mode = fs::metadata(&key).unwrap().permissions().mode() & 0o777;
        assert_eq!(mode, 0o600, "the file is accessible only to its owner");
        // The key must not appear in the log or in a snapshot.
        let pem = String::from_utf8(fs::read(&key).unwrap()).unwrap();
        let secret = pem.lines().rev().nth(1).unwrap().as_bytes();
        let log = fs::read_dir(member.dir.join("log")).unwrap();
        for file in log.map(|file| fs::read(file.unwrap().path()).unwrap()) {
            assert!(!file.windows(secret.len()).any(|window| window == secret));
        }
    }
    // A node gets the key before its vote.
    for member in [&lviv, &dnipro] {
        let metrics = member.daemon.node().raft().metrics();
        wait_until("three nodes vote", || {
            let metrics = metrics.borrow_watched();
            let configs = metrics.committed_membership_config.membership().get_joint_config();
            configs.len() == 1 && configs[0].len() == 3
        })
        .await;
    }
    // Nodes can still join after the first site is lost.
    cluster.stop(1).await;
    wait_until("another one leads", || {
        lviv.daemon.node().is_serving() && dnipro.daemon.node().is_serving()
    })
    .await;
    let hash = TokenKey::from_secret(&secret(3)).hash();
    let invite = SiteCommand::IssueToken {
        hash,
        site: SiteId::new("odesa").unwrap(),
        role: NodeRole::Learner,
        ttl: HOUR,
    };
    submit_with_retry(lviv.daemon.node(), ADMIN, invite).await;
    let address = lviv.daemon.node().directory().get(2).unwrap().address;
    let (id, ca) = (cluster.bootstrapped.bootstrap.cluster, &cluster.bootstrapped.ca);
    let token = token_of(id, ca, 3, &address);
    let odesa = Joiner::new(&cluster, "odesa").await.join(&token).await;
    // The new node's log starts before the current leader was a member.
    let (ahead, lagging) = (lviv.daemon.node(), odesa.daemon.node());
    wait_until("it has caught up", || {
        lagging.state().last_applied() > 0
            && lagging.freshness().applied == ahead.freshness().applied
    })
    .await;
    // Raft's metrics show membership changes shortly after they are applied.
    wait_until("it knows all voters", || voters(&odesa.daemon).len() >= 3).await;
    assert_eq!(voters(&odesa.daemon), [1, 2, 3], "a learner remains a learner");
    for member in [lviv, dnipro, odesa] {
        member.daemon.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejected_joins_leave_no_trace() {
    let cluster = bootstrap(&["kyiv"]).await;
    let valid_token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let before = settled_state_hash(&cluster).await;
    let joiner = Joiner::new(&cluster, "nowhere").await;
    let code = |error: &JoinError| match error {
        JoinError::Rejected { code, .. } => code.clone(),
        other => panic!("{other:?}"),
    };
    assert_eq!(code(&joiner.refused(&token(&cluster, 9)).await), "token-unknown");
    let address = cluster.setup(1).config.address;
    let id = cluster.bootstrapped.bootstrap.cluster;
    // A forged token with the right CA and another cluster's id.
    let made_up = token_of(ClusterId(id.0 ^ 1), &cluster.bootstrapped.ca, 1, &address);
    assert!(matches!(joiner.refused(&made_up).await, JoinError::OtherCluster { .. }));
    let forged = CertificateAuthority::create(id, validity(), &mut rand::rng()).unwrap();
    let forged = token_of(id, &forged, 1, &address);
    assert!(matches!(joiner.refused(&forged).await, JoinError::OtherCa { .. }));
    let view_hash = || cluster.node(1).state().view().centre().state_hash();
    assert_eq!(view_hash(), before, "nothing is written to the log");

    let member = Joiner::new(&cluster, "lviv").await.join(&valid_token).await;
    assert_eq!(code(&joiner.refused(&valid_token).await), "token-used");
    issue_join_token(&cluster, 2, "lviv", NodeRole::Learner).await;
    let tokens = cluster.node(1).state().view().centre().tokens().last().unwrap().id;
    submit_site_command(&cluster, 1, SiteCommand::RevokeToken { token: tokens }).await;
    assert_eq!(code(&joiner.refused(&token(&cluster, 2)).await), "token-revoked");
    // A joining node cannot use the address of a current member.
    let third = issue_join_token(&cluster, 3, "lviv", NodeRole::Learner).await;
    let mut twin = Joiner::new(&cluster, "twin").await;
    twin.address = {
        let view = cluster.node(1).state().view();
        view.centre().node(NodeId(2)).unwrap().home.as_ref().unwrap().address.as_str().to_owned()
    };
    assert_eq!(code(&twin.refused(&third).await), "address-taken");
    member.daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joining_or_returning_node_backfills_remaining_records() {
    let settings = "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 0\n";
    let mut cluster = bootstrap_with(&["kyiv"], settings).await;
    // Writes until two segments follow an entry that has been purged from the log, then moves the
    // earlier segments away.
    async fn delete_segments(cluster: &mut Cluster, upto: u64) -> u64 {
        let dir = cluster.data(1).join(RECORD_DIR);
        // A segment's file name contains the first and last entry that it covers.
        let segments = || {
            // The directory does not exist until the first segment is written.
            let files = fs::read_dir(&dir).into_iter().flatten();
            let files = files.map(|file| file.unwrap().path());
            let segments = files.filter(|file| file.extension().is_some_and(|end| end == "seg"));
            let first_index = |file: &Path| {
                let name = file.file_name().unwrap().to_str().unwrap();
                name.split('-').next().unwrap().parse::<u64>().unwrap()
            };
            segments.map(|file| (first_index(&file), file)).collect::<BTreeMap<_, _>>()
        };
        let mut number = 0;
        let purged = |cluster: &Cluster| {
            let metrics = cluster.node(1).raft().metrics();
            let purged = metrics.borrow_watched().purged;
            purged.map_or(0, |id| id.index)
        };
        while segments().range(upto + 1..).count() < 2 || purged(cluster) <= upto {
            number += 1;
            assert!(number < 5_000, "there are no new segments");
            let name = format!("{}-{}", "x".repeat(50), number % 100);
            cluster.reply(1, ADMIN, put_skill(&name)).await;
        }
        cluster.stop(1).await;
        let first = *segments().range(upto + 1..).next().unwrap().0;
        for file in segments().range(..first).map(|(_, file)| file) {
            fs::remove_file(file).unwrap();
        }
        cluster.start(1).await;
        wait_until("it serves", || cluster.node(1).is_serving()).await;
        first
    }

    let oldest = delete_segments(&mut cluster, 1).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let lviv = Joiner::new(&cluster, "lviv").await.join(&token).await;
    let has_caught_up = |lagging: &Daemon, ahead: &Daemon| {
        lagging.node().state().last_applied() >= ahead.node().state().last_applied()
    };
    let missing = |daemon: &Daemon| daemon.node().records().missing();
    let first_index = |records: &RecordCheck| {
        let with_records = records.segments.iter().find(|segment| segment.records > Some(0));
        with_records.map(|segment| segment.from)
    };
    wait_until("it has caught up", || has_caught_up(&lviv.daemon, first_node(&cluster))).await;
    // The ranges that no node has stay missing.
    wait_until("it has the remaining records", || {
        missing(&lviv.daemon).iter().all(|it| *it.end() < oldest)
    })
    .await;
    let applied = stop_for_restart(lviv.daemon, &lviv.dir).await.applied;
    let joined = inspect_records(&lviv.dir);
    assert_eq!((first_index(&joined), joined.missing), (Some(oldest), vec![1..=oldest - 1]));
    let covered_to = joined.segments.last().unwrap().to;

    // While the node is down, records that it never had are deleted.
    let next = delete_segments(&mut cluster, applied.max(covered_to + 1)).await;
    let setup = NodeSetup::load(&lviv.dir, SystemClock.now_ms()).unwrap();
    let acceptor = bind(&setup.config.listen).await;
    let back = Daemon::start(setup, acceptor).await.unwrap();
    wait_until("it has caught up", || has_caught_up(&back, first_node(&cluster))).await;
    wait_until("it has the remaining records", || missing(&back).iter().all(|it| *it.end() < next))
        .await;
    wait_until("the first node has refetched its records", || {
        !cluster.node(1).records().is_missing(oldest)
    })
    .await;
    back.stop().await;
    let retained = inspect_records(&lviv.dir);
    assert_eq!((first_index(&retained), retained.missing.len()), (Some(oldest), 2));
    assert!(retained.segments.last().unwrap().to > covered_to);
}

/// Inspects the records in a data directory.
fn inspect_records(data: &Path) -> RecordCheck {
    RecordStore::inspect(Arc::new(RealDisk::new(data))).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn interrupted_join_resumes_as_same_node() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let pending = joiner.begin(&token);
    let first = joiner.request_join(&token, &pending).await.unwrap();
    drop(pending); // Crash before persisting the response.
    let pending = joiner.begin(&token);
    let other_pending = PendingJoin::resume_or_start(&joiner.dir, &token, 1, "elsewhere:1");
    assert!(
        matches!(other_pending, Err(JoinError::Dir { .. })),
        "the leader could not reach the node"
    );
    let again = joiner.request_join(&token, &pending).await.unwrap();
    assert_eq!((first.node, again.node), (NodeId(2), NodeId(2)));
    joiner.write_dir(&token, pending, &again).await;
    // After a completed join, the node only needs to be started.
    assert!(PendingJoin::resume_or_start(&joiner.dir, &token, 1, "a:1").unwrap().is_none());
    let setup = NodeSetup::load(&joiner.dir, SystemClock.now_ms()).unwrap();
    let daemon = Daemon::start(setup, joiner.acceptor).await.unwrap();
    wait_until("it follows", || daemon.node().state().last_applied() > 0).await;
    let other = PendingJoin::resume_or_start(&cluster.dir.path().join("all"), &token, 1, "a:1");
    assert!(
        matches!(other, Err(JoinError::Dir { .. })),
        "a directory with other contents is rejected"
    );
    daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unreachable_node_cannot_join_and_keeps_its_token() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let mut joiner = Joiner::new(&cluster, "lviv").await;
    let (host, _) = joiner.address.rsplit_once(':').unwrap();
    let closed = format!("{host}:1");
    let address = std::mem::replace(&mut joiner.address, closed);
    let error = joiner.refused(&token).await;
    assert!(matches!(error, JoinError::Unreachable { .. }), "{error}");
    assert!(error.to_string().contains(":1: Connection refused"), "{error}");
    joiner.address = address;
    joiner.join(&token).await.daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn moved_member_is_reached_at_new_address() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let lviv = Joiner::new(&cluster, "lviv").await.join(&token).await;
    // The leader adds the node to Raft's membership shortly after responding.
    let old = wait_for("it is a member", async || cluster.node(1).directory().get(2)).await.address;
    stop_for_restart(lviv.daemon, &lviv.dir).await;
    let mut setup = NodeSetup::load(&lviv.dir, SystemClock.now_ms()).unwrap();
    let (host, _) = old.rsplit_once(':').unwrap();
    let acceptor = bind(&format!("{host}:0")).await;
    setup.config.address = acceptor.address().unwrap().to_string();
    let (new, node) = (setup.config.address.clone(), NodeId(2));
    let back = Daemon::start(setup, acceptor).await.unwrap();
    let command =
        SiteCommand::MoveNode { node, address: Address::new(&new).unwrap(), expected: None };
    submit_site_command(&cluster, 1, command).await;
    let known = || first_node(&cluster).node().directory().get(2).unwrap().address;
    wait_until("it is called there", || known() == new).await;
    cluster.reply(1, ADMIN, put_skill("after")).await;
    let (ahead, lagging) = (first_node(&cluster).node(), back.node());
    wait_until("it goes on", || lagging.state().last_applied() >= ahead.state().last_applied())
        .await;
    back.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unanswered_join_can_restart_with_new_token() {
    let cluster = bootstrap(&["kyiv"]).await;
    let joiner = Joiner::new(&cluster, "lviv").await;
    let (lost, valid_token) =
        (token(&cluster, 7), issue_join_token(&cluster, 8, "lviv", NodeRole::Learner).await);
    let begin =
        |token| PendingJoin::resume_or_start(&joiner.dir, token, rand::random(), "lviv-1:7400");
    let pending_join = joiner.begin(&lost);
    assert!(
        matches!(begin(&valid_token), Err(JoinError::Dir { .. })),
        "the first join is still in progress"
    );
    drop(pending_join);
    // The address may change too, since the old one may be why there was no response.
    drop(begin(&valid_token).unwrap().expect("the node has not joined"));
    let pending = joiner.begin(&token(&cluster, 9));
    drop(pending);
    let pending = joiner.begin(&valid_token);
    let joined = joiner.request_join(&valid_token, &pending).await.unwrap();
    pending.write_node_files(&joined, &joiner.address, &joiner.address).unwrap();
    drop(pending);
    // The node now has an id, and only its disk is left to initialise.
    assert!(matches!(begin(&lost), Err(JoinError::Dir { .. })));
    joiner.join(&valid_token).await.daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unanswered_join_continues_with_new_token_after_expiry() {
    let cluster = bootstrap(&["kyiv"]).await;
    let issue = async |number, ttl| {
        let (hash, site) = (TokenKey::from_secret(&secret(number)).hash(), site("lviv"));
        let issue = SiteCommand::IssueToken { hash, site, role: NodeRole::Learner, ttl };
        submit_site_command(&cluster, 1, issue).await;
        token(&cluster, number)
    };
    // Neither joiner gets a response, but the cluster received one of the requests. That token is
    // valid long enough for the request, even on a busy machine.
    let (unheard, reachable) =
        (Joiner::new(&cluster, "unheard").await, Joiner::new(&cluster, "heard").await);
    let second = issue(1, Millis::seconds(15)).await;
    let joined = reachable.request_join(&second, &reachable.begin(&second)).await.unwrap();
    let first = issue(101, Millis::seconds(1)).await;
    drop(unheard.begin(&first));
    let is_open = |token: &JoinToken| token.is_open(cluster.node(1).now());
    let expired = || !cluster.node(1).state().view().centre().tokens().any(is_open);
    wait_until("the tokens have expired", expired).await;

    assert_eq!(
        reachable.request_join(&second, &reachable.begin(&second)).await.unwrap().node,
        joined.node
    );
    let pending = unheard.begin(&first);
    let error = unheard.request_join(&first, &pending).await.unwrap_err();
    assert!(matches!(&error, JoinError::Rejected { code, .. } if code == "token-expired"));
    assert!(pending.is_unregistered_after(&error));
    pending.undo().unwrap();
    let third = issue_join_token(&cluster, 102, "lviv", NodeRole::Learner).await;
    unheard.join(&third).await.daemon.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retired_node_stops_and_is_replaced_as_voter() {
    let cluster = bootstrap(&["kyiv"]).await;
    let (lviv, dnipro) = grow_to_three(&cluster).await;
    let odesa = issue_join_token(&cluster, 3, "odesa", NodeRole::Voter).await;
    let odesa = Joiner::new(&cluster, "odesa").await.join(&odesa).await;
    wait_until("it is known", || first_node(&cluster).node().directory().get(4).is_some()).await;
    let retire = SiteCommand::RetireNode { node: NodeId(2), fewer: false, expected: None };
    submit_site_command(&cluster, 1, retire).await;
    wait_until("another one votes", || voters(first_node(&cluster)) == [1, 3, 4]).await;
    let gone = || first_node(&cluster).node().state().view().centre().node(NodeId(2)).is_none();
    wait_until("it is in the state no more", gone).await;
    let why =
        tokio::time::timeout(TEST_TIMEOUT, lviv.daemon.node().wait_for_failure()).await.unwrap();
    assert!(why.contains("was removed from the cluster"), "{why}");
    wait_until("the key is removed", || !lviv.dir.join(CA_FILE).exists()).await;
    lviv.daemon.stop().await;
    for member in [dnipro, odesa] {
        member.daemon.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_of_two_sites_holds_the_ca_key_while_it_has_the_voter_role() {
    let cluster = bootstrap(&["kyiv"]).await;
    let token = issue_join_token(&cluster, 1, "lviv", NodeRole::Voter).await;
    let lviv = Joiner::new(&cluster, "lviv").await.join(&token).await;
    wait_until("it has the key", || lviv.dir.join(CA_FILE).exists()).await;
    assert_eq!(voters(first_node(&cluster)), [1]);
    let (node, role) = (NodeId(2), NodeRole::Learner);
    let demote = SiteCommand::SetNodeRole { node, role, fewer: true, expected: None };
    submit_site_command(&cluster, 1, demote).await;
    wait_until("the key is removed", || !lviv.dir.join(CA_FILE).exists()).await;
    lviv.daemon.stop().await;
}

/// Creates a runtime whose nodes log to a file.
fn runtime_logging_to(log: File) -> Runtime {
    let log = Arc::new(log);
    let begin = move || {
        // Filter out spans: they move between threads, but only one subscriber would know them.
        let events = filter_fn(|about| about.is_event());
        let lines = tracing_subscriber::fmt::layer().with_ansi(false).with_writer(log.clone());
        let subscriber = tracing_subscriber::registry().with(events).with(lines);
        // Use one subscriber per thread, so that `tracing` queries all of them for callsite
        // interest. With a single subscriber it would query the first thread that logs, which may
        // belong to another test and have none.
        let listens = tracing::subscriber::set_default(subscriber);
        std::mem::forget(listens); // Keep the subscriber for the thread's lifetime.
    };
    let mut runtime = tokio::runtime::Builder::new_multi_thread();
    runtime.worker_threads(2).enable_all().on_thread_start(begin).build().unwrap()
}

#[test]
fn last_ca_key_copy_is_kept_until_voter_has_it() {
    let log = tempfile::NamedTempFile::new().unwrap();
    let runtime = runtime_logging_to(log.reopen().unwrap());
    runtime.block_on(keep_the_last_copy(log.path()));
}

async fn keep_the_last_copy(log: &Path) {
    // Only node 1 has the key; the other nodes' disks cannot store it.
    let obstacle = |dir: &Path| dir.join(format!("{CA_FILE}.new"));
    let prepare = |new_cluster: &NewCluster, dir: &Path| match dir.ends_with("node-1") {
        true => new_cluster.ca.save(&dir.join(CA_FILE)).unwrap(),
        false => fs::create_dir(obstacle(dir)).unwrap(),
    };
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        prepare: &prepare,
        ..ClusterOptions::default()
    })
    .await;
    wait_until("somebody leads", || cluster.node(1).is_serving()).await;
    let learner = issue_join_token(&cluster, 1, "lviv", NodeRole::Learner).await;
    let learner = Joiner::new(&cluster, "learner").await.join(&learner).await;
    let retire = SiteCommand::RetireNode { node: NodeId(1), fewer: true, expected: None };
    submit_site_command(&cluster, 2, retire).await;
    let votes = |cluster: &Cluster, number: usize| {
        voters(cluster.running[1].as_ref().unwrap()).contains(&(number as u64))
    };
    wait_until("node 1 does not vote", || !votes(&cluster, 1)).await;
    // Without the checks, node 1 would delete the key, and the leader would remove node 1.
    let retained =
        || fs::read_to_string(log).unwrap().contains("keeps the CA key until a voter has a copy");
    wait_until("node 1 has decided to keep the key", retained).await;
    // The leader still counts node 1 as holding the key while it is briefly unreachable.
    cluster.stop(1).await;
    let is_reachable = |node| cluster.node(node).peer_probes().readings().contains_key(&1);
    wait_until("nobody hears node 1", || !is_reachable(2) && !is_reachable(3)).await;
    let retire = SiteCommand::RetireNode { node: NodeId(4), fewer: false, expected: None };
    submit_site_command(&cluster, 2, retire).await;
    let is_member =
        |node: u64| cluster.node(2).state().view().centre().node(NodeId(node)).is_some();
    // The leader checks leaving nodes in order of id.
    wait_until("the leader has passed node 1 over", || !is_member(4)).await;
    let key = cluster.data(1).join(CA_FILE);
    assert!(key.exists(), "the reference is unique");
    assert!(is_member(1), "the resource is still needed");
    cluster.start(1).await;
    learner.daemon.stop().await;

    for number in [2, 3] {
        fs::remove_dir(obstacle(&cluster.data(number))).unwrap();
        cluster.stop(number).await;
        cluster.start(number).await;
    }
    wait_until("a voter has it", || {
        (2..=3).any(|number| cluster.data(number).join(CA_FILE).exists())
    })
    .await;
    wait_until("it is not needed there any more", || !key.exists()).await;
    let gone = || cluster.node(2).state().view().centre().node(NodeId(1)).is_none();
    wait_until("it is removed", gone).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_removed_while_down_keeps_last_ca_key_copy() {
    let mut cluster = bootstrap(&["kyiv"]).await;
    let (lviv, dnipro) = grow_to_three(&cluster).await;
    let key = lviv.dir.join(CA_FILE);
    wait_until("it has the key", || key.exists()).await;
    let dir = lviv.dir.clone();
    stop_for_restart(lviv.daemon, &dir).await;
    let retire = SiteCommand::RetireNode { node: NodeId(2), fewer: true, expected: None };
    submit_site_command(&cluster, 1, retire).await;
    let gone =
        |cluster: &Cluster| cluster.node(1).state().view().centre().node(NodeId(2)).is_none();
    wait_until("it is removed", || gone(&cluster)).await;
    dnipro.daemon.stop().await;
    // Two sites remain, one with a voter. That voter loses the key.
    let ca_path = cluster.data(1).join(CA_FILE);
    let aside = cluster.data(1).join("aside");
    for (from, to, is_kept) in [(&ca_path, &aside, true), (&aside, &ca_path, false)] {
        cluster.stop(1).await;
        fs::rename(from, to).unwrap();
        cluster.start(1).await;
        wait_until("it serves", || cluster.node(1).is_serving()).await;
        let setup = NodeSetup::load(&dir, SystemClock.now_ms()).unwrap();
        let acceptor = bind(&setup.config.listen).await;
        let back = Daemon::start(setup, acceptor).await.unwrap();
        let why = tokio::time::timeout(TEST_TIMEOUT, back.node().wait_for_failure()).await.unwrap();
        assert!(why.contains("was removed from the cluster"), "{why}");
        assert_eq!(key.exists(), is_kept, "the key is kept only if it is the last copy");
        stop_for_restart(back, &dir).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unauthenticated_client_can_only_join() {
    let cluster = bootstrap(&["kyiv"]).await;
    let id = cluster.bootstrapped.bootstrap.cluster;
    let pin = sha256(&[cluster.bootstrapped.ca.certificate()]);
    let tls = pinned_config(id, pin, Arc::new(SystemClock)).unwrap().into();
    let known = cluster.dial_config(1, &cluster.bootstrapped.operator);
    let dial = DialConfig { server_name: join_name(id), tls, ..known };
    let channel = Channel::<TokioRuntime>::new(dial, Timer::start());
    let mut reads = ReadsClient::with_origin(channel, origin());
    let refused = reads.get_cluster(api::GetClusterRequest::default()).await.unwrap_err();
    assert_eq!(refused.code(), tonic::Code::Unauthenticated, "{refused}");
}

//! Leadership transfers, requested by operators or caused by drains.

use crate::common::*;
use acd::codec::encode_submission;
use acd::command::{ClusterCommand, Command, SiteCommand};
use acd::event::{Event, SiteState};
use acd::ids::Revision;
use acd::record::AuditRecord;
use acd::time::Millis;
use node::replica::Watch;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer as Outcome;
use proto::stored::v1 as stored;
use proto::stored::v1::leader_choice::Choice;

const REASON: &str = "new fans for the servers";

fn transfer_request(choice: Choice) -> api::TransferLeaderRequest {
    let to = Some(stored::LeaderChoice { choice: Some(choice) });
    let (request, reason) = (Some(request()), Some(REASON.to_owned()));
    api::TransferLeaderRequest { request, reason, to }
}

fn drain(site_name: &str, expected: Option<Revision>) -> SiteCommand {
    SiteCommand::Drain {
        site: site(site_name),
        deadline: Millis::minutes(10),
        expiry: Millis::hours(8),
        callback: false,
        force: false,
        expected,
    }
}

fn city(node: u64) -> &'static str {
    SITES[node as usize - 1]
}

impl Cluster {
    /// Requests a leadership transfer once, as the operator.
    async fn request_transfer(
        &self,
        node_id: u64,
        transfer: api::TransferLeaderRequest,
    ) -> (Outcome, Option<u64>) {
        let mut operator = self.administration(node_id, &self.bootstrapped.operator);
        let answer = operator.transfer_leader(transfer).await.unwrap().into_inner();
        (answer.answer.unwrap().answer.unwrap(), answer.leader)
    }

    /// Retries a leadership transfer until the leader knows enough about its peers. Returns the new
    /// leader.
    async fn transfer_leader(&self, node_id: u64, transfer: api::TransferLeaderRequest) -> u64 {
        wait_for("it leads", async || {
            match self.request_transfer(node_id, transfer.clone()).await {
                (Outcome::Committed(_), leader) => Some(leader.unwrap()),
                (Outcome::Unavailable(_) | Outcome::Unknown(_), _) => None,
                (Outcome::Refused(refused), _) if refused.message.contains("clock") => None,
                other => panic!("{other:?}"),
            }
        })
        .await
    }

    /// Retries a leadership transfer until the leader knows enough about its peers to reject it.
    /// Returns the rejection code and message.
    async fn rejected_transfer(&self, node_id: u64, choice: Choice) -> (String, String) {
        wait_for("it stays", async || {
            match self.request_transfer(node_id, transfer_request(choice.clone())).await {
                (Outcome::Refused(refused), None) => Some((refused.code, refused.message)),
                (Outcome::Unavailable(_) | Outcome::Unknown(_), _) => None,
                other => panic!("{other:?}"),
            }
        })
        .await
    }

    /// Drains a site through the API, as the operator.
    async fn drain(&self, node_id: u64, command: SiteCommand) -> Outcome {
        let submission = submission(ADMIN, command);
        let stored = stored::Submission::decode(&*encode_submission(&submission)).unwrap();
        let Some(stored::submission::Command::Site(command)) = stored.command else { panic!() };
        let (request, reason) = (Some(request()), Some(REASON.to_owned()));
        let steer = api::SteerSiteRequest { request, reason, command: Some(command) };
        wait_for("carried out or refused", async || {
            let mut operator = self.administration(node_id, &self.bootstrapped.operator);
            match operator.steer_site(steer.clone()).await.unwrap().into_inner().answer.unwrap() {
                // There is briefly no leader.
                Outcome::Unavailable(_) | Outcome::Unknown(_) => None,
                answer => Some(answer),
            }
        })
        .await
    }

    /// Waits until the leader knows its peers' clocks and log positions.
    async fn wait_peers_probed(&self) {
        let leads = wait_for_leader(self).await;
        let others = self.running.iter().flatten().count() - 1;
        wait_until("the others are known", || {
            self.node(leads).peer_probes().readings().len() == others
        })
        .await;
    }

    fn state(&self, at: u64, site_name: &str) -> SiteState {
        let view = self.node(at).state().view();
        view.centre().site(&site(site_name)).unwrap().state
    }
}

/// Collects audit entries from a watch, up to the first that matches `last`.
async fn collect_audit_entries(
    watch: &mut Watch,
    last: impl Fn(&Command) -> bool,
) -> Vec<AuditRecord> {
    let mut seen = Vec::new();
    while !seen.last().is_some_and(|record: &AuditRecord| last(&record.command)) {
        let entry = tokio::time::timeout(TEST_TIMEOUT, watch.next()).await.unwrap().unwrap();
        seen.extend(entry.events.iter().filter_map(|event| match event {
            Event::Audit(record) => Some((**record).clone()),
            _ => None,
        }));
    }
    seen
}

fn is_leader_transfer(command: &Command) -> bool {
    matches!(command, Command::Cluster(ClusterCommand::TransferLeader { .. }))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operator_transfers_leadership() {
    let cluster = Cluster::bootstrap("").await;
    let leads = wait_for_leader(&cluster).await;
    let (second, third) = (leads % 3 + 1, (leads + 1) % 3 + 1);
    cluster.wait_peers_probed().await;
    let ((), mut watch) = cluster.node(second).state().watch(|_| ());

    // The receiving node is neither the old nor the new leader, but knows the new leader when it
    // responds.
    let request = transfer_request(Choice::Node(second));
    assert_eq!(cluster.transfer_leader(third, request.clone()).await, second);
    assert_eq!(cluster.node(third).freshness().leader, Some(second));
    // Attempts before the clocks have been compared are rejected, and audited too.
    let record = loop {
        let record = collect_audit_entries(&mut watch, is_leader_transfer).await.pop().unwrap();
        if record.refused.is_none() {
            break record;
        }
    };
    assert_eq!(record.principal.as_str(), ADMIN);
    assert_eq!(record.reason.as_ref().unwrap().as_str(), REASON);
    assert!(record.request.is_some());

    // A retry reports the requested leader and changes nothing.
    assert_eq!(cluster.transfer_leader(third, request).await, second);
    assert_eq!(
        cluster.transfer_leader(second, transfer_request(Choice::Site(city(third).into()))).await,
        third
    );
    assert_eq!(
        cluster.transfer_leader(leads, transfer_request(Choice::NotNode(second))).await,
        third
    );
    let now = cluster.transfer_leader(third, transfer_request(Choice::NotNode(third))).await;
    assert_ne!(now, third);
    let now =
        cluster.transfer_leader(third, transfer_request(Choice::NotSite(city(now).into()))).await;
    assert_eq!(wait_for_leader(&cluster).await, now);
    cluster.reply(third, ADMIN, put_skill("after")).await;
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejected_leadership_transfer_gives_reason() {
    let mut cluster = Cluster::bootstrap("").await;
    let leads = wait_for_leader(&cluster).await;
    let (second, third) = (leads % 3 + 1, (leads + 1) % 3 + 1);
    cluster.wait_peers_probed().await;
    let ((), mut watch) = cluster.node(leads).state().watch(|_| ());

    let (code, _) = cluster.rejected_transfer(second, Choice::Node(9)).await;
    assert_eq!(code, "unknown");
    let (code, _) = cluster.rejected_transfer(second, Choice::Site("odesa".into())).await;
    assert_eq!(code, "unknown");
    let missing =
        api::TransferLeaderRequest { request: None, ..transfer_request(Choice::Node(second)) };
    let (Outcome::Refused(refused), None) = cluster.request_transfer(second, missing).await else {
        panic!()
    };
    assert_eq!(refused.code, "request-missing");
    let no_target =
        api::TransferLeaderRequest { to: None, ..transfer_request(Choice::Node(second)) };
    let (Outcome::Refused(refused), None) = cluster.request_transfer(second, no_target).await
    else {
        panic!()
    };
    assert_eq!(refused.code, "malformed");

    cluster.drain(second, drain(city(third), None)).await;
    let (code, message) = cluster.rejected_transfer(second, Choice::Node(third)).await;
    assert_eq!(code, "leader-stays");
    assert!(
        message.contains(&format!("node {third} is at site {}, which is drain", city(third))),
        "{message}"
    );
    let records = collect_audit_entries(&mut watch, is_leader_transfer).await;
    assert_eq!(records.last().unwrap().refused.as_ref().unwrap().code(), "unknown");

    cluster.stop(third).await;
    wait_for("it is silent", async || {
        let (code, message) = cluster.rejected_transfer(second, Choice::Node(third)).await;
        assert_eq!(code, "leader-stays");
        message.contains(&format!("node {third} is not responding")).then_some(())
    })
    .await;
    assert_eq!(wait_for_leader(&cluster).await, leads, "the leader matches the one reported");
    let describe = |record: &AuditRecord| {
        let refused = record.refused.as_ref().map(|refused| refused.to_string());
        refused.is_some_and(|message| message.contains("is not responding"))
    };
    let mut records = Vec::new();
    while !records.iter().any(describe) {
        records = collect_audit_entries(&mut watch, is_leader_transfer).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_moves_before_site_is_drained() {
    let cluster = Cluster::bootstrap("").await;
    let leads = wait_for_leader(&cluster).await;
    let third = (leads + 1) % 3 + 1;
    cluster.wait_peers_probed().await;
    let ((), mut watch) = cluster.node(third).state().watch(|_| ());
    let stale = cluster.drain(third, drain(city(leads), Some(Revision(77)))).await;
    let Outcome::Refused(refused) = stale else { panic!("{stale:?}") };
    assert_eq!(refused.code, "stale-revision");
    assert_eq!(wait_for_leader(&cluster).await, leads, "a stale plan transfers nothing");

    let drained = cluster.drain(third, drain(city(leads), Some(Revision(1)))).await;
    assert!(matches!(drained, Outcome::Committed(_)), "{drained:?}");
    assert_ne!(wait_for_leader(&cluster).await, leads);
    let is_done = |command: &Command| matches!(command, Command::Site(SiteCommand::Drain { .. }));
    let mut records = collect_audit_entries(&mut watch, is_done).await;
    records.extend(collect_audit_entries(&mut watch, is_done).await);
    let entries: Vec<_> = records
        .iter()
        .map(|record| (is_leader_transfer(&record.command), &record.refused))
        .collect();
    let [(false, Some(_)), (true, None), (false, None)] = entries[..] else {
        panic!("{records:?}")
    };
    assert!(records.iter().all(|record| record.reason.as_ref().unwrap().as_str() == REASON));
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drain_submitted_directly_also_moves_leadership() {
    let cluster = Cluster::bootstrap("").await;
    let leads = wait_for_leader(&cluster).await;
    let command = drain(city(leads), None);
    // Submit straight to the log, as the command stream does.
    cluster.reply(leads, ADMIN, command).await;
    wait_for("another one leads", async || {
        (wait_for_leader(&cluster).await != leads).then_some(())
    })
    .await;
    cluster.reply(leads, ADMIN, put_skill("after")).await;
    cluster.assert_converged().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_drains_even_without_another_leader_candidate() {
    let cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &["kyiv"],
        ..ClusterOptions::default()
    })
    .await;
    wait_for_leader(&cluster).await;
    let ((), mut watch) = cluster.node(1).state().watch(|_| ());
    let drained = cluster.drain(1, drain("kyiv", None)).await;
    assert!(matches!(drained, Outcome::Committed(_)), "{drained:?}");
    assert!(matches!(cluster.state(1, "kyiv"), SiteState::Draining | SiteState::Drained));
    let record = collect_audit_entries(&mut watch, is_leader_transfer).await.pop().unwrap();
    let message = record.refused.unwrap().to_string();
    assert_eq!(message, "the leader stays: the target has no other voter");
    assert_eq!(wait_for_leader(&cluster).await, 1);
}

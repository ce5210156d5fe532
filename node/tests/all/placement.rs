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

fn wish(choice: Choice) -> api::TransferLeaderRequest {
    let to = Some(stored::LeaderChoice { choice: Some(choice) });
    let (request, reason) = (Some(request()), Some(REASON.to_owned()));
    api::TransferLeaderRequest { request, reason, to }
}

fn drain(city: &str, expected: Option<Revision>) -> SiteCommand {
    SiteCommand::Drain {
        site: site(city),
        deadline: Millis::minutes(10),
        expiry: Millis::hours(8),
        callback: false,
        force: false,
        expected,
    }
}

fn city(node: u64) -> &'static str {
    CITIES[node as usize - 1]
}

impl Cluster {
    /// Requests a leadership transfer once, as the operator.
    async fn wish(&self, at: u64, wish: api::TransferLeaderRequest) -> (Outcome, Option<u64>) {
        let mut operator = self.administration(at, &self.founded.operator);
        let answer = operator.transfer_leader(wish).await.unwrap().into_inner();
        (answer.answer.unwrap().answer.unwrap(), answer.leader)
    }

    /// Retries a transfer until the leader knows enough about its peers. Returns the new leader.
    async fn led_by(&self, at: u64, wish: api::TransferLeaderRequest) -> u64 {
        answered("it leads", async || match self.wish(at, wish.clone()).await {
            (Outcome::Committed(_), leader) => Some(leader.unwrap()),
            (Outcome::Unavailable(_) | Outcome::Unknown(_), _) => None,
            (Outcome::Refused(refused), _) if refused.message.contains("clock") => None,
            other => panic!("{other:?}"),
        })
        .await
    }

    /// Retries a transfer until the leader knows enough about its peers. Returns the rejection code
    /// and message.
    async fn stays(&self, at: u64, choice: Choice) -> (String, String) {
        answered("it stays", async || match self.wish(at, wish(choice.clone())).await {
            (Outcome::Refused(refused), None) => Some((refused.code, refused.message)),
            (Outcome::Unavailable(_) | Outcome::Unknown(_), _) => None,
            other => panic!("{other:?}"),
        })
        .await
    }

    /// Drains a site through the API, as the operator.
    async fn drain(&self, at: u64, command: SiteCommand) -> Outcome {
        let submission = submission(ADMIN, command);
        let stored = stored::Submission::decode(&*encode_submission(&submission)).unwrap();
        let Some(stored::submission::Command::Site(command)) = stored.command else { panic!() };
        let (request, reason) = (Some(request()), Some(REASON.to_owned()));
        let steer = api::SteerSiteRequest { request, reason, command: Some(command) };
        answered("carried out or refused", async || {
            let mut operator = self.administration(at, &self.founded.operator);
            match operator.steer_site(steer.clone()).await.unwrap().into_inner().answer.unwrap() {
                // There is briefly no leader.
                Outcome::Unavailable(_) | Outcome::Unknown(_) => None,
                answer => Some(answer),
            }
        })
        .await
    }

    /// Waits until the leader knows its peers' clocks and log positions.
    async fn are_known(&self) {
        let leads = leader(self).await;
        let others = self.running.iter().flatten().count() - 1;
        until("the others are known", || self.node(leads).neighbours().readings().len() == others)
            .await;
    }

    fn state(&self, at: u64, city: &str) -> SiteState {
        let view = self.node(at).state().view();
        view.centre().site(&site(city)).unwrap().state
    }
}

/// Collects audit entries from a watch, up to the first that matches `last`.
async fn audited(watch: &mut Watch, last: impl Fn(&Command) -> bool) -> Vec<AuditRecord> {
    let mut seen = Vec::new();
    while !seen.last().is_some_and(|record: &AuditRecord| last(&record.command)) {
        let entry = tokio::time::timeout(PATIENCE, watch.next()).await.unwrap().unwrap();
        seen.extend(entry.events.iter().filter_map(|event| match event {
            Event::Audit(record) => Some((**record).clone()),
            _ => None,
        }));
    }
    seen
}

fn is_wish(command: &Command) -> bool {
    matches!(command, Command::Cluster(ClusterCommand::TransferLeader { .. }))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn operator_transfers_leadership() {
    let cluster = Cluster::found("").await;
    let leads = leader(&cluster).await;
    let (second, third) = (leads % 3 + 1, (leads + 1) % 3 + 1);
    cluster.are_known().await;
    let ((), mut watch) = cluster.node(second).state().watch(|_| ());

    // The receiving node is neither the old nor the new leader, but knows the new leader when it
    // responds.
    let asked = wish(Choice::Node(second));
    assert_eq!(cluster.led_by(third, asked.clone()).await, second);
    assert_eq!(cluster.node(third).freshness().leader, Some(second));
    let records = audited(&mut watch, is_wish).await;
    let record = records.last().unwrap();
    assert_eq!((record.principal.as_str(), &record.refused), (ADMIN, &None));
    assert_eq!(record.reason.as_ref().unwrap().as_str(), REASON);
    assert!(record.request.is_some());

    // A retry reports the requested leader and changes nothing.
    assert_eq!(cluster.led_by(third, asked).await, second);
    assert_eq!(cluster.led_by(second, wish(Choice::Site(city(third).into()))).await, third);
    assert_eq!(cluster.led_by(leads, wish(Choice::NotNode(second))).await, third);
    let now = cluster.led_by(third, wish(Choice::NotNode(third))).await;
    assert_ne!(now, third);
    let now = cluster.led_by(third, wish(Choice::NotSite(city(now).into()))).await;
    assert_eq!(leader(&cluster).await, now);
    cluster.reply(third, ADMIN, put_skill("after")).await;
    cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejected_leadership_transfer_gives_reason() {
    let mut cluster = Cluster::found("").await;
    let leads = leader(&cluster).await;
    let (second, third) = (leads % 3 + 1, (leads + 1) % 3 + 1);
    cluster.are_known().await;
    let ((), mut watch) = cluster.node(leads).state().watch(|_| ());

    let (code, _) = cluster.stays(second, Choice::Node(9)).await;
    assert_eq!(code, "unknown");
    let (code, _) = cluster.stays(second, Choice::Site("odesa".into())).await;
    assert_eq!(code, "unknown");
    let missing = api::TransferLeaderRequest { request: None, ..wish(Choice::Node(second)) };
    let (Outcome::Refused(refused), None) = cluster.wish(second, missing).await else { panic!() };
    assert_eq!(refused.code, "request-missing");
    let nobody = api::TransferLeaderRequest { to: None, ..wish(Choice::Node(second)) };
    let (Outcome::Refused(refused), None) = cluster.wish(second, nobody).await else { panic!() };
    assert_eq!(refused.code, "malformed");

    cluster.drain(second, drain(city(third), None)).await;
    let (code, words) = cluster.stays(second, Choice::Node(third)).await;
    assert_eq!(code, "leader-stays");
    assert!(
        words.contains(&format!("node {third} is at site {}, which is drain", city(third))),
        "{words}"
    );
    let records = audited(&mut watch, is_wish).await;
    assert_eq!(records.last().unwrap().refused.as_ref().unwrap().code(), "unknown");

    cluster.stop(third).await;
    answered("it is silent", async || {
        let (code, words) = cluster.stays(second, Choice::Node(third)).await;
        assert_eq!(code, "leader-stays");
        words.contains(&format!("node {third} is not responding")).then_some(())
    })
    .await;
    assert_eq!(leader(&cluster).await, leads, "the leader matches the one reported");
    let told = |record: &AuditRecord| {
        let refused = record.refused.as_ref().map(|refused| refused.to_string());
        refused.is_some_and(|words| words.contains("is not responding"))
    };
    let mut records = Vec::new();
    while !records.iter().any(told) {
        records = audited(&mut watch, is_wish).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_moves_before_site_is_drained() {
    let cluster = Cluster::found("").await;
    let leads = leader(&cluster).await;
    let third = (leads + 1) % 3 + 1;
    cluster.are_known().await;
    let ((), mut watch) = cluster.node(third).state().watch(|_| ());
    let stale = cluster.drain(third, drain(city(leads), Some(Revision(77)))).await;
    let Outcome::Refused(refused) = stale else { panic!("{stale:?}") };
    assert_eq!(refused.code, "stale-revision");
    assert_eq!(leader(&cluster).await, leads, "a stale plan transfers nothing");

    let drained = cluster.drain(third, drain(city(leads), Some(Revision(1)))).await;
    assert!(matches!(drained, Outcome::Committed(_)), "{drained:?}");
    assert_ne!(leader(&cluster).await, leads);
    let is_done = |command: &Command| matches!(command, Command::Site(SiteCommand::Drain { .. }));
    let mut records = audited(&mut watch, is_done).await;
    records.extend(audited(&mut watch, is_done).await);
    let acts: Vec<_> =
        records.iter().map(|record| (is_wish(&record.command), &record.refused)).collect();
    let [(false, Some(_)), (true, None), (false, None)] = acts[..] else { panic!("{records:?}") };
    assert!(records.iter().all(|record| record.reason.as_ref().unwrap().as_str() == REASON));
    cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drain_submitted_directly_also_moves_leadership() {
    let cluster = Cluster::found("").await;
    let leads = leader(&cluster).await;
    let command = drain(city(leads), None);
    // Submit straight to the log, as the command stream does.
    cluster.reply(leads, ADMIN, command).await;
    answered("another one leads", async || (leader(&cluster).await != leads).then_some(())).await;
    cluster.reply(leads, ADMIN, put_skill("after")).await;
    cluster.agree().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_drains_even_without_another_leader_candidate() {
    let cluster = Cluster::found_as(How { sites: &["kyiv"], ..How::default() }).await;
    leader(&cluster).await;
    let ((), mut watch) = cluster.node(1).state().watch(|_| ());
    let drained = cluster.drain(1, drain("kyiv", None)).await;
    assert!(matches!(drained, Outcome::Committed(_)), "{drained:?}");
    assert!(matches!(cluster.state(1, "kyiv"), SiteState::Draining | SiteState::Drained));
    let record = audited(&mut watch, is_wish).await.pop().unwrap();
    let words = record.refused.unwrap().to_string();
    assert_eq!(words, "the leader stays: the target has no other voter");
    assert_eq!(leader(&cluster).await, 1);
}

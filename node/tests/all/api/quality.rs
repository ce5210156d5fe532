//! Reviews on three nodes: sampling, access, the report, erasure and the loss of the leader.

use acd::channel::{Channel, Channels};
use acd::command::{ConfigCommand, ContactCommand, Enqueue, TransferTarget, WorkCommand};
use acd::config::QueueConfig;
use acd::features::quality::{QualityCommand as Q, *};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId};
use acd::reply::Reply;
use acd::scope::Scope;
use acd::text::Attributes;
use acd::time::Millis;
use proto::api::v1 as api;
use proto::api::v1::quality_client::QualityClient;
use proto::stored::v1 as stored;
use tonic::Code;

use super::centre::*;
use crate::common::*;

/// The `Quality` service of one node.
struct QualityNode<'a>(&'a TestCentre, u64);

impl QualityNode<'_> {
    fn client(&self, who: &str) -> QualityClient<TestChannel> {
        QualityClient::with_origin(self.0.shared_channel(self.1, who), origin())
    }

    async fn submit(&self, who: &str, command: Q) -> Reply {
        let stored::submission::Command::Quality(command) = stored_command(command) else {
            panic!()
        };
        let message = api::SubmitQualityRequest {
            request: Some(request()),
            reason: None,
            command: Some(command),
        };
        retry_until_committed(async || self.client(who).submit(message.clone()).await).await
    }

    /// Samples two contacts per agent from both queues. Without disputes, scoring closes a review.
    async fn configure(&self) {
        let item = ScoreItem {
            id: "solved".into(),
            name: "Solved".into(),
            weight: 1,
            ..Default::default()
        };
        let card =
            ScoreCard { id: "calls".into(), name: "Calls".into(), items: vec![item], revision: 0 };
        self.submit("sasha", Q::PutCard { card: card.into(), if_revision: None }).await;
        for queue in ["billing", "loans"] {
            self.put_policy(queue).await;
        }
    }

    async fn put_policy(&self, queue: &str) {
        let policy = Box::new(QualityPolicy {
            queue: queue.into(),
            card: Some("calls".into()),
            per_agent: 2,
            dispute_window_ms: 0,
            csat_below: Some(50),
            ..default_policy()
        });
        self.submit("sasha", Q::PutPolicy { policy, if_revision: None }).await;
    }

    async fn score(&self, who: &str, review: u64, points: u32) {
        let answers = vec![ReviewAnswer { item: "solved".into(), points: Some(points) }];
        let comments = vec![ReviewComment { text: "She has moved".into(), ..Default::default() }];
        self.submit(who, Q::Score { review, answers, comments }).await;
    }

    /// Reads all reviews, two per page.
    async fn list(&self, who: &str) -> Vec<Review> {
        let mut query =
            api::ListReviewsRequest { linearizable: true, limit: 2, ..Default::default() };
        let mut all = Vec::new();
        loop {
            let page =
                with_retry(async || self.client(who).list_reviews(query.clone()).await).await;
            all.extend(page.reviews);
            query.before = page.next;
            if page.next.is_none() {
                return all;
            }
        }
    }

    async fn wait_for_reviews(&self, count: usize) -> Vec<Review> {
        let listed = async || Some(self.list("sasha").await).filter(|all| all.len() >= count);
        wait_for("the reviews are opened", listed).await
    }

    async fn get(&self, who: &str, id: u64) -> api::GetReviewResponse {
        let query = api::GetReviewRequest { linearizable: true, id };
        with_retry(async || self.client(who).get_review(query).await).await
    }

    async fn report(&self, who: &str) -> api::GetQualityReportResponse {
        let query = api::GetQualityReportRequest { linearizable: true, filter: None };
        with_retry(async || self.client(who).get_report(query.clone()).await).await
    }
}

/// Connects a call from the customer `id` to `agent`.
async fn answer(centre: &TestCentre, id: &str, queue: &str, agent: &str) {
    let attributes = Attributes::default().with_prepended("customer", id).unwrap();
    let call =
        stored::Enqueue { attributes: attributes.as_bytes().to_vec().into(), ..call(id, queue) };
    retry_until_committed(async || centre.contacts(2, "edge").enqueue(call.clone()).await).await;
    centre.accept_and_connect(agent, id).await;
}

/// Gives Anna three recorded calls, one of which she transfers to Iryna. Iryna's only other call is
/// not recorded.
async fn handle_calls(centre: &TestCentre) {
    for id in ["billing", "loans"] {
        let config = QueueConfig::new(QueueId::new(id).unwrap(), label(id));
        let config = QueueConfig { wrap_up: Millis(0), ..config };
        centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    }
    centre.log_in(1, "anna").await;
    centre.log_in(1, "iryna").await;
    for id in ["first", "second", "transferred"] {
        let contact = ContactId::new(id).unwrap();
        answer(centre, id, "billing", "anna").await;
        if id == "transferred" {
            let token = OfferToken(centre.wait_offer_token(id).await);
            let to = TransferTarget::Queue(QueueId::new("loans").unwrap());
            centre
                .submit(1, "anna", WorkCommand::Transfer { contact: contact.clone(), token, to })
                .await;
            centre.accept_and_connect("iryna", id).await;
        }
        centre.hang_up(id).await;
        let reference = label(&format!("kyiv:{id}"));
        centre.submit(1, "edge", ContactCommand::SetRecording { contact, reference }).await;
    }
    answer(centre, "unrecorded", "loans", "iryna").await;
    centre.hang_up("unrecorded").await;
}

/// Checks that a chat and an e-mail are sampled, although neither has a recording.
async fn check_text_channels(node: &QualityNode<'_>) {
    let QualityNode(centre, at) = *node;
    let mut config = QueueConfig::new(QueueId::new("mail").unwrap(), label("mail"));
    config.channels = Channels::of(&[Channel::Chat, Channel::Email]);
    centre.configure(ConfigCommand::PutQueue { config, expected: None }).await;
    centre.configure(put_agent("marta", "Marta", "kyiv", &["mail"])).await;
    // The fixture reads offers as Vera.
    let scope = Scope { queues: vec![QueueId::new("mail").unwrap()], ..Scope::default() };
    let principal = principal("vera");
    centre.configure(ConfigCommand::PutScope { principal, scope, expected: None }).await;
    centre.log_in(at, "marta").await;
    for (id, channel) in [("chat", Channel::Chat), ("email", Channel::Email)] {
        let contact = ContactId::new(id).unwrap();
        let enqueue = Enqueue::new(contact.clone(), QueueId::new("mail").unwrap(), channel);
        centre.submit(at, "edge", ContactCommand::Enqueue(enqueue)).await;
        let token = OfferToken(centre.wait_offer_token(id).await);
        centre.submit(at, "marta", WorkCommand::Accept { contact: contact.clone(), token }).await;
        let complete = WorkCommand::Complete { contact, token, disposition: None, resolved: None };
        centre.submit(at, "marta", complete).await;
    }
    let before = node.list("sasha").await.len();
    node.put_policy("mail").await;
    let reviews = node.wait_for_reviews(before + 2).await;
    let mut sampled: Vec<_> =
        reviews[..2].iter().map(|it| (it.target().channel(), it.kind())).collect();
    sampled.sort();
    assert_eq!(
        sampled,
        [stored::Channel::Chat, stored::Channel::Email].map(|it| (it, ReviewKind::Sampled))
    );
}

async fn check_blind_calibration(node: &QualityNode<'_>) {
    let (contact, agent) = (ContactId::new("transferred").unwrap(), AgentId::new("anna").ok());
    let open = Q::Open { contact, agent, card: None, calibration: true, target: None };
    let Reply::ReviewOpened { review } = node.submit("sasha", open).await else { panic!() };
    node.score(ADMIN, review, 1).await;
    let blind = node.get("sasha", review).await;
    assert!(blind.can_score && blind.comments.is_empty() && blind.agreement.is_empty());
    assert_eq!(blind.reviewers, [ADMIN]);
    for hidden in [blind.review.unwrap(), node.list("sasha").await.remove(0)] {
        assert_eq!((&*hidden.target().queue, hidden.evaluations.len()), ("billing", 0));
    }
    node.score("sasha", review, 0).await;
    let revealed = node.get("sasha", review).await;
    assert_eq!((revealed.agreement[0].agreeing, revealed.agreement[0].total), (1, 2));
    assert_eq!((revealed.comments.len(), revealed.can_score), (2, false));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reviews_are_sampled_per_agent_and_survive_erasure_and_leader_loss() {
    let mut centre = TestCentre::open("").await;
    handle_calls(&centre).await;
    let scope = Scope { queues: vec![QueueId::new("loans").unwrap()], ..Scope::default() };
    let principal = PrincipalId::new("vera").unwrap();
    centre.configure(ConfigCommand::PutScope { principal, scope, expected: None }).await;
    let node = QualityNode(&centre, 1);
    node.configure().await;

    let mut sampled = node.wait_for_reviews(3).await;
    sampled.sort_by_key(|review| review.target().agent.clone());
    let parts: Vec<_> =
        sampled.iter().map(|it| (&*it.target().agent, &*it.target().queue)).collect();
    assert_eq!(parts, [("anna", "billing"), ("anna", "billing"), ("iryna", "loans")]);
    assert_eq!(sampled[2].target().contact, "transferred");
    assert_eq!(node.list("vera").await, sampled[2..]);
    assert_eq!(node.list("anna").await, [], "pending reviews are hidden from agents");
    for (review, points) in sampled.iter().zip([0, 1, 1]) {
        node.score("sasha", review.id, points).await;
    }
    let id = sampled[2].id;
    assert_eq!(node.get("iryna", id).await.comments[0].author, "sasha");
    let foreign =
        node.client("anna").get_review(api::GetReviewRequest { linearizable: false, id }).await;
    assert_eq!(foreign.unwrap_err().code(), Code::NotFound);

    let contact = ContactId::new("unrecorded").unwrap();
    centre.submit(1, "edge", ContactCommand::RecordCsat { contact, score: 25 }).await;
    let flagged = node.wait_for_reviews(4).await.remove(0);
    assert_eq!((flagged.kind(), &*flagged.target().agent), (ReviewKind::LowCsat, "iryna"));
    node.score("sasha", flagged.id, 0).await;
    check_blind_calibration(&node).await;
    assert_eq!(node.list("anna").await.len(), 2);
    check_text_channels(&node).await;

    let leader = wait_for_leader(&centre.cluster).await;
    centre.cluster.stop(leader).await;
    let node = QualityNode(&centre, leader % 3 + 1);
    let customer = "transferred".to_owned();
    let erase = api::EraseCustomerRequest { request: Some(request()), reason: None, customer };
    retry_until_committed(async || {
        centre.administration(node.1, ADMIN).erase_customer(erase.clone()).await
    })
    .await;
    let erased = node.get("sasha", id).await;
    assert!(erased.contact_removed && erased.comments.is_empty());
    assert_eq!(erased.review.unwrap().score, Some(100));
    assert_eq!(node.get("sasha", flagged.id).await.comments.len(), 1);
    assert_eq!(node.list("sasha").await.len(), 7);

    let report = node.report("sasha").await;
    let rows =
        report.agents.iter().map(|it| (&*it.agent, it.score.unwrap().mean, it.too_few_contacts));
    let expected = [
        ("anna", Some(50.0), false),
        ("bohdan", None, true),
        ("iryna", Some(100.0), true),
        ("marta", None, false),
    ];
    assert_eq!(rows.collect::<Vec<_>>(), expected);
    assert_eq!(report.items[0].score.unwrap().count, 3);
    let own = node.report("iryna").await;
    assert_eq!((own.agents.len(), own.overall.unwrap().count, own.team), (1, 1, None));
}

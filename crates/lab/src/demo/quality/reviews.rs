//! The demo's score card, quality policy and reviews.

use std::time::Duration;

use acd::features::quality::{
    PhraseList, PhraseSpeaker, QualityCommand, QualityPolicy, ReviewAnswer, ReviewComment,
    ReviewKind, ScoreCard, ScoreChoice, ScoreItem, default_policy,
};
use acd::ids::ContactId;
use acd::reply::Reply;
use client::{Client, ClientError};
use proto::api::v1::ListReviewsRequest;
use tokio::time::sleep;

use super::{QUEUE, RecordedCall};
use crate::demo::scenario::flow::REASON;

const CARD: &str = "calls";
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// One in this many sampled reviews is left for the user to score.
const PENDING_EVERY: usize = 4;

fn card() -> ScoreCard {
    let item = |id: &str, name: &str, weight| ScoreItem {
        id: id.into(),
        name: name.into(),
        weight,
        ..ScoreItem::default()
    };
    let choices = (0..).zip(["No", "Partly", "Yes"]);
    let choices = choices.map(|(points, name)| ScoreChoice { name: name.into(), points }).collect();
    let items = vec![
        item("greeting", "Greeted the customer", 1),
        ScoreItem { critical: true, ..item("identity", "Identified the customer", 3) },
        ScoreItem { choices, ..item("solution", "Solved the problem", 4) },
        ScoreItem { optional: true, ..item("hold", "Asked before a hold", 1) },
        item("next-steps", "Explained the next steps", 1),
    ];
    ScoreCard { id: CARD.into(), name: "Billing calls".into(), items, revision: 0 }
}

async fn submit(client: &Client, command: QualityCommand) -> Result<Reply, ClientError> {
    Ok(client.administer(&command.into(), REASON).await?.reply)
}

/// Creates the card and the policy, upon which the leader samples the last week.
pub(super) async fn configure(client: &Client) -> Result<(), ClientError> {
    submit(client, QualityCommand::PutCard { card: Box::new(card()), if_revision: None }).await?;
    let cancellation = PhraseList {
        id: "cancellation".into(),
        phrases: vec!["cancel my contract".into(), "another provider".into()],
        speaker: PhraseSpeaker::Customer.into(),
        missing: false,
    };
    let policy = Box::new(QualityPolicy {
        queue: QUEUE.into(),
        card: Some(CARD.into()),
        per_agent: 4,
        transcript_share: 100,
        transcript_language: Some("en".into()),
        phrase_lists: vec![cancellation],
        ..default_policy()
    });
    submit(client, QualityCommand::PutPolicy { policy, if_revision: None }).await.map(drop)
}

/// Waits for the leader's sample of `calls`, and scores most of its reviews. Returns the unscored
/// calls.
pub(super) async fn score_sample<'a>(
    client: &Client,
    calls: &'a [RecordedCall],
) -> Result<Vec<&'a RecordedCall>, ClientError> {
    let request =
        ListReviewsRequest { kinds: vec![ReviewKind::Sampled.into()], ..Default::default() };
    let mut sample = Vec::new();
    while sample.is_empty() {
        sleep(POLL_INTERVAL).await;
        sample = client.ask(request.clone()).await?.reviews;
    }
    let mut unscored = Vec::from_iter(calls);
    for review in sample.chunks(PENDING_EVERY).flat_map(|reviews| &reviews[1..]) {
        let contact = review.target.as_ref().map(|target| &target.contact);
        if let Some(at) = unscored.iter().position(|call| Some(&call.part.contact) == contact) {
            score(client, review.id, unscored.remove(at)).await?;
        }
    }
    Ok(unscored)
}

/// Opens a calibration with one evaluation, which the user sees after adding their own.
pub(super) async fn open_calibration(
    client: &Client,
    call: &RecordedCall,
) -> Result<(), ClientError> {
    let contact = ContactId::new(&call.part.contact).expect("the id comes from a record");
    let open =
        QualityCommand::Open { contact, agent: None, card: None, calibration: true, target: None };
    if let Reply::ReviewOpened { review } = submit(client, open).await? {
        score(client, review, call).await?;
    }
    Ok(())
}

async fn score(client: &Client, review: u64, call: &RecordedCall) -> Result<(), ClientError> {
    // In the order of the card's items.
    let points = match call.dialogue.is_solved {
        true => [Some(1), Some(1), Some(2), None, Some(0)],
        false => [Some(0), Some(1), Some(1), None, Some(0)],
    };
    let answers = card().items.into_iter().zip(points);
    let answers = answers.map(|(item, points)| ReviewAnswer { item: item.id, points }).collect();
    let comments = vec![ReviewComment {
        text: call.dialogue.comment.into(),
        part: Some(call.part.started_ms),
        offset_ms: Some(call.dialogue.comment_offset_ms()),
        ..ReviewComment::default()
    }];
    submit(client, QualityCommand::Score { review, answers, comments }).await.map(drop)
}

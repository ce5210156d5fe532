//! Quality management: score cards, sampling, reviews and disputes.

mod configuration;
mod selection;
mod workflow;

use acd::features::quality::{QualityCommand as Q, *};
use acd::record::{Record, ReviewRecord};
use acd::reply::Reply;
use acd::roles::Role;
use acd::time::Millis;
use proto::stored::v1::Channel;

use crate::scene::*;
use crate::state_machine::snapshots::restored;

const COMMENT: &str = "The customer gave her address";

/// Returns a card with a critical item, a three-point scale of weight 3, and an optional item.
fn card() -> ScoreCard {
    let item =
        |id: &str| ScoreItem { id: id.into(), name: id.into(), weight: 1, ..Default::default() };
    let choices = (0..).zip(["No", "Partly", "Yes"]);
    let choices = choices.map(|(points, name)| ScoreChoice { name: name.into(), points }).collect();
    let items = vec![
        ScoreItem { critical: true, ..item("identity") },
        ScoreItem { weight: 3, choices, ..item("solved") },
        ScoreItem { optional: true, ..item("hold") },
    ];
    ScoreCard { id: "calls".into(), name: "Calls".into(), items, revision: 0 }
}

pub fn put_card(change: impl FnOnce(&mut ScoreCard)) -> Q {
    let mut card = Box::new(card());
    change(&mut card);
    Q::PutCard { card, if_revision: None }
}

pub fn delete_card() -> Q {
    Q::DeleteCard { id: ScoreCardId::new("calls").unwrap() }
}

pub fn put_policy(change: impl FnOnce(&mut QualityPolicy)) -> Q {
    let (queue, card) = ("billing".into(), Some("calls".into()));
    let mut policy = Box::new(QualityPolicy { queue, card, per_agent: 2, ..default_policy() });
    change(&mut policy);
    Q::PutPolicy { policy, if_revision: None }
}

fn target(contact: &str, agent: &str) -> ReviewTarget {
    let (contact, agent, queue) = (contact.into(), agent.into(), "billing".into());
    ReviewTarget { contact, agent, queue, channel: Channel::Voice.into(), at_ms: 1 }
}

pub fn pick(id: &str, calibration: bool) -> Q {
    let target = Some(Box::new(target(id, "anna")));
    Q::Open { contact: contact(id), agent: None, card: None, calibration, target }
}

pub fn flag(id: &str) -> Q {
    Q::Flag { target: Box::new(target(id, "anna")), phrase_list: None }
}

pub fn score(review: u64, points: &[Option<u32>]) -> Q {
    let answers = card().items.into_iter().zip(points).rev();
    let answers = answers.map(|(item, &points)| ReviewAnswer { item: item.id, points }).collect();
    let comment =
        ReviewComment { text: COMMENT.into(), author: "forged".into(), ..Default::default() };
    Q::Score { review, answers, comments: vec![comment] }
}

pub fn dispute(review: u64, item: &str) -> Q {
    Q::Dispute { review, item: ScoreItemId::new(item).unwrap(), comment: Some(notes(COMMENT)) }
}

pub fn resolve(review: u64, item: &str, points: Option<u32>) -> Q {
    let item = ScoreItemId::new(item).unwrap();
    Q::Resolve { review, item, points, comment: Some(notes(COMMENT)) }
}

/// Creates a centre with a policy for `billing`, two agents and a second supervisor, Vera.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    s.put_agent(roster_entry("borys", "lviv", &[("billing", 1)]));
    s.grant("vera", &[Role::Supervisor], None);
    s.apply_ok("olena", put_card(|_| {}));
    s.apply_ok("olena", put_policy(|_| {}));
    s
}

fn open(s: &mut Scene, id: &str) -> u64 {
    let Reply::ReviewOpened { review } = s.apply_ok("olena", pick(id, false)) else { panic!() };
    review
}

/// Advances time in one step, without the timers in between.
fn skip(s: &mut Scene, time: Millis) {
    s.now += time.0;
    s.apply_ok("node-1", acd::command::ClusterCommand::Tick);
}

fn closed(s: &Scene, id: u64) -> &ReviewRecord {
    assert_eq!(s.centre.open_review(id), None);
    let mut records = s.records.iter().filter_map(|record| match record {
        Record::Review(closed) if closed.review.id == id => Some(&**closed),
        _ => None,
    });
    let record = records.next().expect("the review is recorded");
    assert_eq!(records.next(), None);
    record
}

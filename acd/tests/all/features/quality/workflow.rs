//! Scoring, disputes, calibration, deadlines and erasure.

use acd::command::{ClusterCommand, Submission};
use acd::ids::NodeId;

use super::*;

const FAILED: &[Option<u32>] = &[Some(0), Some(1), Some(1)];

fn comment_authors(s: &Scene) -> Vec<&str> {
    let steps = s.records.iter().filter_map(|record| match record {
        Record::ReviewComments(step) => Some(&step.comments),
        _ => None,
    });
    steps.flatten().map(|comment| &*comment.author).collect()
}

#[test]
fn score_applies_weights_critical_items_and_not_applicable() {
    for (points, expected) in [
        ([Some(1), Some(2), None], (100, false)),
        ([Some(1), Some(2), Some(0)], (80, false)),
        ([Some(1), Some(1), None], (63, false)),
        ([Some(0), Some(2), Some(1)], (0, true)),
    ] {
        let mut s = scene();
        let id = open(&mut s, "c1");
        s.apply_ok("olena", score(id, &points));
        let review = s.centre.open_review(id).unwrap();
        assert_eq!((review.score.unwrap(), review.critical_failure), expected);
    }
}

#[test]
fn review_is_scored_once_completely_and_not_by_its_agent() {
    let mut s = scene();
    let id = open(&mut s, "c1");
    for points in [&FAILED[..2], &[None, Some(1), None], &[Some(1), Some(3), None]] {
        assert_eq!(s.refused("olena", score(id, points)).code(), "malformed");
    }
    s.grant("anna", &[Role::Supervisor], None);
    for command in [score(id, FAILED), Q::Close { review: id }, pick("c2", false)] {
        assert_eq!(s.refused("anna", command).code(), "own-review");
    }
    s.apply_ok("olena", score(id, FAILED));
    for command in [score(id, FAILED), Q::Close { review: id }] {
        assert_eq!(s.refused("vera", command).code(), "review-state");
    }
}

#[test]
fn dispute_is_decided_by_another_supervisor_and_cannot_lower_the_score() {
    let mut s = scene();
    let id = open(&mut s, "c1");
    assert_eq!(s.refused("anna", dispute(id, "solved")).code(), "review-state");
    s.apply_ok("olena", score(id, FAILED));
    assert_eq!(s.refused("borys", dispute(id, "solved")).code(), "unknown");
    assert_eq!(s.refused("anna", dispute(id, "hold")).code(), "malformed");
    s.apply_ok("anna", dispute(id, "solved"));
    s.apply_ok("anna", dispute(id, "identity"));
    assert_eq!(s.refused("olena", resolve(id, "solved", None)).code(), "own-review");
    assert_eq!(s.refused("vera", resolve(id, "solved", Some(0))).code(), "malformed");
    s.apply_ok("vera", resolve(id, "solved", None));
    assert_eq!(s.refused("anna", dispute(id, "solved")).code(), "review-state");

    skip(&mut s, Millis::days(8));
    s.centre = restored(&s.centre);
    s.apply_ok("vera", resolve(id, "identity", Some(1)));
    let review = &closed(&s, id).review;
    assert_eq!((review.status(), review.score), (ReviewStatus::Final, Some(70)));
    assert_eq!(review.evaluations[0].score, 0, "the original evaluation is kept");
    assert_eq!(comment_authors(&s), ["olena", "anna", "anna", "vera", "vera"]);
    assert_eq!(s.history("c1").len(), 5, "each step emits an event");
    assert!(!format!("{:?}", s.events).contains(COMMENT));
}

#[test]
fn every_review_closes_by_a_deadline() {
    let mut s = scene();
    let [scored, pending, disputed] = ["c1", "c2", "c3"].map(|id| open(&mut s, id));
    s.apply_ok("olena", score(scored, FAILED));
    s.apply_ok("olena", score(disputed, FAILED));
    s.apply_ok("anna", dispute(disputed, "solved"));
    for (days, id, status) in [
        (7, scored, ReviewStatus::Final),
        (23, pending, ReviewStatus::Expired),
        (7, disputed, ReviewStatus::Final),
    ] {
        skip(&mut s, Millis(Millis::days(days).0 - 1));
        assert!(s.centre.open_review(id).is_some());
        s.advance(Millis(1));
        assert_eq!(closed(&s, id).review.status(), status);
        assert_eq!(s.refused("anna", dispute(disputed, "identity")).code(), "review-state");
    }
}

#[test]
fn calibration_reveals_no_answers_in_events_or_the_audit_log() {
    let mut s = scene();
    s.apply_ok("olena", pick("c1", true));
    for reviewer in ["olena", "vera"] {
        s.apply_ok(reviewer, score(1, FAILED));
        assert_eq!(s.refused(reviewer, score(1, FAILED)).code(), "review-state");
    }
    assert_eq!(s.refused("anna", dispute(1, "solved")).code(), "review-state");
    assert!(s.history("c1").is_empty() && !format!("{:?}", s.events).contains("ReviewAnswer"));
    s.apply_ok("olena", Q::Close { review: 1 });
    let review = &closed(&s, 1).review;
    assert_eq!(
        (review.status(), review.score, review.evaluations.len()),
        (ReviewStatus::Final, None, 2)
    );
}

#[test]
fn erasure_cancels_pending_reviews_and_records_no_more_comments() {
    let mut s = scene();
    let [scored, pending] = ["c1", "c2"].map(|id| open(&mut s, id));
    let contacts = vec![contact("c1"), contact("c2")];
    let erase = ClusterCommand::Erase { key: 7, customers: vec![1], recordings: vec![], contacts };
    let commands = [score(scored, FAILED).into(), erase.into()];
    s.apply_entry(commands.map(|command| Submission::new(principal("olena"), command)).into());
    assert_eq!(closed(&s, pending).review.status(), ReviewStatus::Cancelled);
    s.apply_ok("anna", dispute(scored, "solved"));
    assert!(comment_authors(&s).is_empty());
    assert_eq!(s.refused("olena", pick("c2", false)).code(), "unknown");
    s.apply_ok("node-1", flag("c2"));
    assert!(!s.centre.has_open_review("c2"));
}

#[test]
fn island_neither_changes_nor_records_reviews() {
    let mut s = scene();
    let id = open(&mut s, "c1");
    crate::cluster::islands::enable_island_mode(&mut s);
    s.now += limits::REVIEW_TIMEOUT.0;
    s.apply_ok("node-1", ClusterCommand::Isolated { epoch: 7, node: NodeId(1) });
    assert_eq!(s.refused("olena", score(id, FAILED)).code(), "cut-off");
    assert!(!s.records.iter().any(|record| matches!(record, Record::Review(_))));
}

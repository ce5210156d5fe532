//! Tests for marking multiple rows in a list that is being reordered.

use proto::api::v1 as api;
use proto::api::v1::follow_request::Rows;

use super::{Session, sample};
use crate::console::model::Answer;
use crate::console::pointer::Pointed;
use crate::console::update::Message;
use crate::failure::{ErrorCode, Failure};

/// Returns a response that lists these agents in order.
fn told(ids: &[&str]) -> api::FollowResponse {
    let few = sample::few();
    let agent = |id: &&str| {
        let is_it = |agent: &&api::AgentStatus| {
            agent.config.as_ref().is_some_and(|config| config.id == **id)
        };
        few.iter().find(is_it).expect("a matching item").clone()
    };
    api::FollowResponse { agents: ids.iter().map(agent).collect(), ..sample::answer() }
}

/// Returns a session showing a list of these agents.
fn listed(ids: &[&str]) -> Session {
    let mut session = Session::begun();
    session.press("4");
    session.tell(told(ids));
    session
}

#[test]
fn list_order_is_frozen_while_marking() {
    let mut session = listed(&["anna", "ben", "dana", "ihor", "olha"]);
    session.press(" ");
    // The agents change state, which reverses their order.
    session.tell(told(&["olha", "ihor", "dana", "ben", "anna"]));
    session.press("  ");
    assert_eq!(session.model.marked(), ["anna", "ben", "dana"]);
    assert!(session.shows("FROZEN while marking"), "{}", session.text());
    session.press("M");
    assert!(!session.shows("FROZEN") && !session.shows("marked"), "{}", session.text());
    // The cursor stays on ihor.
    assert_eq!(session.model.selected().as_deref(), Some("ihor"));
}

#[test]
fn marking_resumes_immediately_after_declined_plan() {
    let mut session = listed(&["anna", "ben", "dana", "ihor"]);
    session.press(" r");
    assert!(session.shows("agent ready anna --dry-run"), "{}", session.text());
    session.elevate();
    session.happens(Message::Asked(sample::question(1, Answer::YesOrNo)));
    session.press("n");
    let failure = Failure {
        code: ErrorCode::NotConfirmed,
        what: "no changes were made".into(),
        why: "the plan was not confirmed".into(),
        remedy: String::new(),
        request: None,
    };
    session.happens(Message::Ended { task: 1, text: String::new(), failure: Some(failure) });
    // No update has arrived since.
    session.press("  ");
    assert_eq!(session.model.marked(), ["anna", "ben", "dana"]);
}

#[test]
fn range_is_marked_by_key_or_mouse() {
    let all = ["anna", "ben", "dana", "ihor", "olha"];
    let mut session = listed(&all);
    session.press("j jV");
    assert_eq!(session.model.marked(), all[1..4]);
    session.press("M");
    // The next mark starts a new range.
    session.press("gV");
    assert_eq!(session.model.marked(), ["anna"]);
    session.press("M");
    let line = |session: &Session, id: &str| {
        let text = session.text();
        text.lines().position(|line| line.contains(id)).expect("a row") as u16
    };
    let (ben, olha) = (line(&session, "ben"), line(&session, "olha"));
    session.happens(Message::Pointed(Pointed::Mark(ben)));
    assert_eq!(session.model.marked(), ["ben"]);
    session.happens(Message::Pointed(Pointed::MarkRange(olha)));
    assert_eq!(session.model.marked(), all[1..]);
}

#[test]
fn partially_loaded_range_is_rejected() {
    let mut session = Session::begun();
    session.press("4");
    session.tell(api::FollowResponse { total: 900, ..told(&["anna", "ben"]) });
    session.press(" G");
    session.tell(api::FollowResponse { total: 900, skipped: 898, ..told(&["ihor", "olha"]) });
    session.press("V");
    assert!(session.shows("too far away"), "{}", session.text());
    assert_eq!(session.model.marked(), ["anna"]);
}

#[test]
fn mark_all_includes_filtered_rows_not_yet_loaded() {
    let mut session = Session::begun();
    session.press("4/is:not-ready<enter>");
    session.tell(api::FollowResponse { total: 4, ..told(&["anna", "ben"]) });
    session.press("*");
    let Some(Rows::Agents(asked)) = &session.model.looked_at.rows else { panic!() };
    assert_eq!((asked.skip, asked.size), (0, 200));
    assert!(!session.shows("marked"), "{}", session.text());
    session.tell(told(&["anna", "ben", "dana", "ihor"]));
    assert!(session.shows("4 marked"), "{}", session.text());

    // Switching views cancels the pending mark-all.
    let mut session = Session::begun();
    session.press("4");
    session.tell(api::FollowResponse { total: 4, ..told(&["anna", "ben"]) });
    session.press("*34");
    session.tell(told(&["anna", "ben", "dana", "ihor"]));
    assert!(session.shows("ihor") && !session.shows("marked"), "{}", session.text());

    let mut session = Session::begun();
    session.press("4");
    session.tell(api::FollowResponse { total: 4_000, ..told(&["anna", "ben"]) });
    session.press("*");
    assert!(session.shows("too many rows to mark (4000)"), "{}", session.text());
}

#[test]
fn cursor_reports_removed_row_and_moves_on() {
    let mut session = listed(&["anna", "ben", "dana"]);
    session.tell(told(&["ben", "dana"]));
    assert!(session.shows("0 of 2"), "{}", session.text());
    session.press(" ");
    assert!(session.shows("that row is no longer listed"), "{}", session.text());
    assert!(!session.shows("marked"), "{}", session.text());
    session.press(" ");
    assert_eq!(session.model.marked(), ["ben"]);
}

//! Tests for marking multiple rows in a list that is being reordered.

use cli::{ErrorCode, Failure};
use proto::api::v1 as api;
use proto::api::v1::follow_request::Rows;

use super::{Session, sample};
use crate::state::message::{Message, MouseAction};
use crate::state::model::PromptAnswer;

/// Returns a response that lists these agents in order.
fn agents_response(ids: &[&str]) -> api::FollowResponse {
    let few = sample::one_per_state();
    let agent = |id: &&str| {
        let is_match = |agent: &&api::AgentStatus| {
            agent.config.as_ref().is_some_and(|config| config.id == **id)
        };
        few.iter().find(is_match).expect("a matching item").clone()
    };
    api::FollowResponse { agents: ids.iter().map(agent).collect(), ..sample::snapshot() }
}

/// Returns a session showing a list of these agents.
fn session_listing(ids: &[&str]) -> Session {
    let mut session = Session::with_sample();
    session.press("4");
    session.deliver_snapshot(agents_response(ids));
    session
}

#[test]
fn list_order_is_frozen_while_marking() {
    let mut session = session_listing(&["anna", "ben", "dana", "ihor", "olha"]);
    session.press(" ");
    // The agents change state, which reverses their order.
    session.deliver_snapshot(agents_response(&["olha", "ihor", "dana", "ben", "anna"]));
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
    let mut session = session_listing(&["anna", "ben", "dana", "ihor"]);
    session.press(" r");
    assert!(session.shows("agent ready anna --dry-run"), "{}", session.text());
    session.elevate();
    session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
    session.press("n");
    let failure = Failure {
        code: ErrorCode::NotConfirmed,
        what: "no changes were made".into(),
        why: "the plan was not confirmed".into(),
        remedy: String::new(),
        request: None,
    };
    session.deliver(Message::TaskFinished { task: 1, text: String::new(), failure: Some(failure) });
    // No update has arrived since.
    session.press("  ");
    assert_eq!(session.model.marked(), ["anna", "ben", "dana"]);
}

#[test]
fn range_is_marked_by_key_or_mouse() {
    let all = ["anna", "ben", "dana", "ihor", "olha"];
    let mut session = session_listing(&all);
    session.press("j jV");
    assert_eq!(session.model.marked(), all[1..4]);
    session.press("M");
    // The next mark starts a new range.
    session.press("gV");
    assert_eq!(session.model.marked(), ["anna"]);
    session.press("M");
    let line = |session: &Session, id: &str| {
        let text = session.text();
        text.lines().position(|line| line.contains(&format!("{id}  "))).expect("a row") as u16
    };
    let (ben, olha) = (line(&session, "ben"), line(&session, "olha"));
    session.deliver(Message::Mouse(MouseAction::Mark(ben)));
    assert_eq!(session.model.marked(), ["ben"]);
    session.deliver(Message::Mouse(MouseAction::MarkRange(olha)));
    assert_eq!(session.model.marked(), all[1..]);
}

#[test]
fn partially_loaded_range_is_rejected() {
    let mut session = Session::with_sample();
    session.press("4");
    session
        .deliver_snapshot(api::FollowResponse { total: 900, ..agents_response(&["anna", "ben"]) });
    session.press(" G");
    session.deliver_snapshot(api::FollowResponse {
        total: 900,
        skipped: 898,
        ..agents_response(&["ihor", "olha"])
    });
    session.press("V");
    assert!(session.shows("too far away"), "{}", session.text());
    assert_eq!(session.model.marked(), ["anna"]);
}

#[test]
fn mark_all_includes_filtered_rows_not_yet_loaded() {
    let mut session = Session::with_sample();
    session.press("4/is:not-ready<enter>");
    session.deliver_snapshot(api::FollowResponse { total: 4, ..agents_response(&["anna", "ben"]) });
    session.press("*");
    let Some(Rows::Agents(requested)) = &session.model.last_subscription.rows else { panic!() };
    assert_eq!((requested.skip, requested.size), (0, 200));
    assert!(!session.shows("marked"), "{}", session.text());
    session.deliver_snapshot(agents_response(&["anna", "ben", "dana", "ihor"]));
    assert!(session.shows("4 marked"), "{}", session.text());

    // Switching views cancels the pending mark-all.
    let mut session = Session::with_sample();
    session.press("4");
    session.deliver_snapshot(api::FollowResponse { total: 4, ..agents_response(&["anna", "ben"]) });
    session.press("*34");
    session.deliver_snapshot(agents_response(&["anna", "ben", "dana", "ihor"]));
    assert!(session.shows("ihor") && !session.shows("marked"), "{}", session.text());

    let mut session = Session::with_sample();
    session.press("4");
    session.deliver_snapshot(api::FollowResponse {
        total: 4_000,
        ..agents_response(&["anna", "ben"])
    });
    session.press("*");
    assert!(session.shows("too many rows to mark (4000)"), "{}", session.text());
}

#[test]
fn cursor_reports_removed_row_and_moves_on() {
    let mut session = session_listing(&["anna", "ben", "dana"]);
    session.deliver_snapshot(agents_response(&["ben", "dana"]));
    assert!(session.shows("0 of 2"), "{}", session.text());
    session.press(" ");
    assert!(session.shows("that row is no longer listed"), "{}", session.text());
    assert!(!session.shows("marked"), "{}", session.text());
    session.press(" ");
    assert_eq!(session.model.marked(), ["ben"]);
}

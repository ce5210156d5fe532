//! Tests for the timeline view: the historical overview and its events.

use std::time::Duration;

use cli::{ErrorCode, Failure};
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::{Session, sample, terminals};
use crate::data::timeline::{Window, WindowHistory};
use crate::data::views::View;
use crate::state::message::{Effect, Message, MouseAction};

impl Session {
    /// Returns the number and window of the latest history request.
    fn last_history_request(&self) -> (u64, Window) {
        let request = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::ReadHistory { number, window, .. } => Some((*number, *window)),
            _ => None,
        });
        request.expect("a history query")
    }

    /// Answers the latest history request and returns its window.
    pub(super) fn respond_with_history(&mut self) -> Window {
        let (number, window) = self.last_history_request();
        self.deliver(Message::History { number, history: Ok(Box::new(sample::history())) });
        self.respond_with_series();
        window
    }
}

#[test]
fn timeline_renders_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| {
            let mut session = Session::new(appearance, size);
            session.deliver_snapshot(sample::snapshot());
            session.respond_with_series();
            session.deliver(super::screens::events_message());
            session.press("t");
            session.respond_with_history();
            // Jump to the first event.
            session.press(" ");
            session.respond_with_history();
            session.text()
        });
        assert!(appearance.unicode || text.is_ascii(), "{text}");
        insta::assert_snapshot!(format!("timeline-{terminal}"), text);
    }
}

#[test]
fn past_is_clearly_labelled_and_one_key_returns() {
    let mut session = Session::with_sample();
    session.press("t");
    assert_eq!(session.respond_with_history().at_ms, sample::NOW_MS);
    session.press("h");
    let before = session.respond_with_history().at_ms;
    assert!(before < sample::NOW_MS);
    assert!(session.shows("HISTORY: ") && session.shows("n: back to live"), "{}", session.text());
    assert_eq!(session.text().matches("dnipro is lost").count(), 1, "{}", session.text());
    // The selected moment does not advance with the clock.
    session.wait(Duration::from_secs(2));
    assert!(session.shows("HISTORY: "));
    session.press("n");
    assert_eq!(session.model.breadcrumbs(), [View::Overview]);
    assert!(!session.shows("HISTORY") && !session.shows("dnipro is lost"), "{}", session.text());
}

#[test]
fn past_overview_shows_agents_flows_and_wait_reason_of_that_moment() {
    let mut session = Session::with_sample();
    session.deliver(Message::Resized(200, 50));
    session.press("t");
    session.respond_with_history();
    for expected in [
        "18 unreachable",
        "contacts via dnipro: 14 handled at dnipro, 3 at kyiv, 2 at lviv, 12 waiting",
        "billing wait reason: ",
    ] {
        assert!(session.shows(expected), "{expected}: {}", session.text());
    }
}

#[test]
fn brackets_chart_each_queue_over_the_shown_period() {
    let mut session = Session::with_sample();
    session.respond_with_series();
    session.press("t");
    let window = session.respond_with_history();
    session.press("]");
    let is_queue_series = |effect: &Effect| {
        matches!(effect, Effect::ReadSeries { key, range }
            if key.queue.as_deref() == Some("billing") && range.from_ms == window.from_ms)
    };
    assert!(session.effects.iter().any(is_queue_series), "{:?}", session.effects);
    assert!(session.shows(" · billing "), "{}", session.text());
    session.press("[");
    assert!(!session.shows(" · billing "), "the centre is charted again: {}", session.text());
}

#[test]
fn event_row_opens_its_subject() {
    let mut session = Session::with_sample();
    session.press("t");
    session.respond_with_history();
    session.press("<enter>");
    let page = View::Page(vec![["site", "show", "dnipro"].map(str::to_owned).to_vec()]);
    assert_eq!(session.model.view(), &page);
    session.press("<esc>");
    assert_eq!(session.model.view(), &View::Timeline);
    // Jump to the row's time, then switch to contact events.
    session.press(" ");
    let past_window = session.respond_with_history();
    assert_eq!(past_window.at_ms, sample::NOW_MS - 1_202_000);
    session.press("c");
    assert!(session.respond_with_history().show_contact_events);
}

#[test]
fn contact_event_opens_full_contact_history() {
    use stored::contact_event::Event;
    let mut session = Session::with_sample();
    session.press("t");
    session.respond_with_history();
    session.press("c");
    let (number, _) = session.last_history_request();
    let event = Some(Event::StrandedUntilMs(sample::NOW_MS));
    let event = stored::ContactEvent { contact: "call-7".into(), event };
    let event = stored::Event { event: Some(stored::event::Event::Contact(event)) };
    let event = api::PastEvent { at_ms: sample::NOW_MS, index: 48_000, event: Some(event) };
    let past = WindowHistory { events: vec![event], ..sample::history() };
    session.deliver(Message::History { number, history: Ok(Box::new(past)) });
    session.press("<enter>");
    let line = ["contact", "show", "--", "call-7"].map(str::to_owned);
    assert_eq!(session.model.view(), &View::Page(vec![line.to_vec()]));
}

#[test]
fn timeline_lists_alarm_acknowledgement_with_note() {
    let mut session = Session::with_sample();
    session.press("t");
    let (number, _) = session.last_history_request();
    let alarm = stored::duty_command::AcknowledgeAlarm { alarm: "site-lost:dnipro".into() };
    let command = Some(stored::duty_command::Command::AcknowledgeAlarm(alarm));
    let command = Some(stored::any_command::Command::Duty(stored::DutyCommand { command }));
    let record = stored::AuditRecord {
        principal: "petro".into(),
        reason: Some("the carrier looks for the break".into()),
        command: Some(stored::AnyCommand { command }),
        ..stored::AuditRecord::default()
    };
    let event = Some(stored::Event { event: Some(stored::event::Event::Audit(record)) });
    let event = api::PastEvent { at_ms: sample::NOW_MS, index: 48_000, event };
    let past = WindowHistory { events: vec![event], ..sample::history() };
    session.deliver(Message::History { number, history: Ok(Box::new(past)) });
    let text = session.model.timeline.events[0].text();
    assert_eq!(text, "petro acked the alarm for dnipro: the carrier looks for the break");
    assert!(session.shows("» petro acked the alarm"), "{}", session.text());
}

#[test]
fn clicking_chart_jumps_to_that_moment() {
    let mut session = Session::with_sample();
    session.press("t");
    let window = session.respond_with_history();
    session.now += Duration::from_secs(1);
    let (x, y) = session.find("100% ┤");
    session.deliver(Message::Mouse(MouseAction::Click(x + 6, y)));
    let clicked = session.respond_with_history();
    assert!(clicked.at_ms - window.from_ms < 10_000, "{clicked:?}");
}

#[test]
fn missing_history_support_is_reported() {
    let mut session = Session::with_sample();
    session.press("t");
    let (number, _) = session.last_history_request();
    let failure = Failure {
        code: ErrorCode::Unavailable,
        what: "the cluster is not responding".into(),
        why: "this node's version does not support history: upgrade the node".into(),
        remedy: "upgrade it".into(),
        request: None,
    };
    session.deliver(Message::History { number, history: Err(failure) });
    assert!(session.shows("does not support history"), "{}", session.text());
}

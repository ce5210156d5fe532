//! Tests for the wall display, which has a fixed layout.

use std::time::Duration;

use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::data::time_series::SeriesKey;
use crate::data::views::View;
use crate::state::message::{Effect, Message};

/// Returns a session showing `snapshot` on the wall display.
fn wall_display_session(size: (u16, u16), snapshot: api::FollowResponse) -> Session {
    let mut session = Session::new(APPEARANCE, size);
    session.deliver_snapshot(snapshot);
    session.press("W");
    session
}

/// Returns the line and column of each text.
fn positions(session: &Session, texts: &[&str]) -> Vec<(usize, usize)> {
    let screen = session.text();
    let place = |text: &&str| {
        let mut lines = screen.lines().enumerate();
        let found = lines.find_map(|(y, line)| {
            let at = line.find(*text)?;
            Some((y, line[..at].chars().count()))
        });
        found.unwrap_or_else(|| panic!("{text}: {screen}"))
    };
    texts.iter().map(place).collect()
}

#[test]
fn wall_layout_is_stable() {
    let texts = ["╭ Alarms", "╭ billing", "╭ support", "╭ vip"];
    for size in [(80, 24), (130, 40), (200, 50)] {
        let mut calm = sample::draining_snapshot();
        calm.cluster.as_mut().expect("a cluster").alarms.clear();
        let mut session = wall_display_session(size, calm);
        let before = positions(&session, &texts);
        let mut busy = sample::snapshot();
        let cluster = busy.cluster.as_mut().expect("a cluster");
        // None of these alarms names a site or queue.
        let alarm = |id: &str| stored::Alarm {
            id: id.into(),
            text: "something is wrong".into(),
            ..stored::Alarm::default()
        };
        cluster.alarms = ["a:1", "a:2", "a:3", "a:4"].map(alarm).into();
        (busy.queues[2].waiting, busy.queues[2].oldest_wait_ms) = (97, Some(900_000));
        session.deliver_snapshot(busy);
        assert!(session.shows("something is wrong"), "{}", session.text());
        assert_eq!(positions(&session, &texts), before, "{}", session.text());
    }
}

#[test]
fn closed_queue_shows_when_it_opens() {
    let session = wall_display_session((120, 36), sample::snapshot());
    assert!(session.line_containing("╭ vip").contains("closed until 11:20"), "{}", session.text());
}

#[test]
fn wall_uses_large_digits_only_when_all_queues_fit() {
    let mut answer = sample::snapshot();
    answer.queues[1].waiting = 7;
    let session = wall_display_session((200, 50), answer.clone());
    assert!(session.shows("██████") && session.shows("100% ┤"), "{}", session.text());
    // With too many queues for large digits, each gets a single line.
    let one = answer.queues[1].clone();
    answer.queues = (10..30)
        .map(|number| {
            let mut queue = one.clone();
            queue.config.as_mut().expect("a configuration").id = format!("queue-{number}");
            queue
        })
        .collect();
    let session = wall_display_session((80, 24), answer);
    let text = session.text();
    assert!((10..30).all(|number| text.contains(&format!("queue-{number}"))), "{text}");
}

#[test]
fn wall_requests_statistics_without_rows_and_exits_on_escape() {
    let mut session = wall_display_session((200, 50), sample::snapshot());
    let key = SeriesKey::default();
    session.deliver(Message::Series { key, points: None });
    let reads =
        |effect: &Effect| matches!(effect, Effect::ReadSeries { key, .. } if key.queue.is_some());
    assert!(session.effects.iter().any(reads), "{:?}", session.effects);
    let looked_at = &session.model.last_subscription;
    assert!(looked_at.rows.is_none() && looked_at.patient, "{looked_at:?}");
    assert!(session.shows("Esc Overview"), "{}", session.text());
    session.press("<esc>");
    assert_eq!(*session.model.view(), View::Overview);
}

#[test]
fn wall_notice_expires_without_key_press() {
    let mut session = wall_display_session((130, 40), sample::snapshot());
    session.deliver(Message::Notice("kyiv-1 did not respond; tried lviv-1".into()));
    for (seconds, stays) in [(59, true), (1, false)] {
        session.wait(Duration::from_secs(seconds));
        assert_eq!(session.shows("did not respond"), stays, "{}", session.text());
    }
}

#[test]
fn wall_shows_alarms_once_and_omits_key_hints() {
    let mut answer = sample::snapshot();
    answer.cluster.as_mut().expect("a cluster").alarms[0].id = "queue-unserved:support".into();
    let session = wall_display_session((200, 50), answer);
    let text = session.text();
    assert!(!text.contains("NO AGENTS FOR") && !text.contains("write access"), "{text}");
}

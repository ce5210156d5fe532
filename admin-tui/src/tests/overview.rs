//! Tests of the overview's figures, ordering and cursor.

use std::time::Duration;

use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::screens::{APPEARANCE, events_message};
use super::{SIZES, Session, sample, terminals};
use crate::data::views::View;
use crate::state::message::{Effect, Message};

/// Returns a session that shows `snapshot` on the overview.
pub(super) fn overview(size: (u16, u16), snapshot: api::FollowResponse) -> Session {
    let mut session = Session::new(APPEARANCE, size);
    session.deliver_snapshot(snapshot);
    session
}

#[test]
fn healthy_overview_renders_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| {
            let mut session = Session::new(appearance, size);
            session.deliver_snapshot(sample::healthy_snapshot());
            session.deliver(events_message());
            session.respond_with_series();
            session.text()
        });
        insta::assert_snapshot!(format!("healthy-{terminal}"), text);
    }
}

#[test]
fn welcome_text_stays_on_overview_if_there_is_room() {
    const WELCOME: &str = "Wallboard: http://127.0.0.1:40123/wall";
    for (size, stays) in [((80, 24), false), ((120, 36), true)] {
        let mut session = overview(size, sample::snapshot());
        session.model.welcome = vec![WELCOME.into()];
        assert!(session.shows(WELCOME), "{}", session.text());
        session.wait(Duration::from_secs(60));
        assert_eq!(session.shows(WELCOME), stays, "{}", session.text());
        session.press("?/Wallboard:");
        assert!(session.shows(WELCOME), "{}", session.text());
    }
}

#[test]
fn released_view_name_opens_overview() {
    let mut session = Session::with_sample();
    session.press("2:wallboard<enter>");
    assert_eq!(*session.model.view(), View::Overview);
}

#[test]
fn headings_name_the_rolling_window() {
    let mut answer = sample::snapshot();
    answer.queues.truncate(1);
    let session = overview((80, 24), answer.clone());
    assert!(session.shows("│ 61% ") && session.shows("SL 15m"), "{}", session.text());
    assert!(session.line_containing("▌billing").contains("▲ 61%"), "{}", session.text());
    // A node of an earlier release has only its statistics intervals.
    answer.queues[0].rolling = None;
    let session = overview((80, 24), answer);
    assert!(session.shows("SL now") && session.shows("▲ 61%"), "{}", session.text());
}

#[test]
fn chart_starts_at_five_minutes_and_widens_with_its_data() {
    let mut session = overview((120, 36), sample::healthy_snapshot());
    assert!(session.shows("last 5 min"), "{}", session.text());
    session.respond_with_series();
    assert!(session.shows("last 60 min"), "{}", session.text());
}

#[test]
fn live_snapshots_alone_yield_a_trend() {
    let mut answer = sample::healthy_snapshot();
    let mut session = overview((80, 24), answer.clone());
    for _ in 0..4 {
        answer.freshness.as_mut().expect("freshness").now_ms += 10_000;
        session.deliver_snapshot(answer.clone());
    }
    answer.freshness.as_mut().expect("freshness").now_ms += 10_000;
    answer.queues[0].waiting += 7;
    session.deliver_snapshot(answer);
    assert!(session.shows("│ 11 ↑7 "), "{}", session.text());
}

#[test]
fn waiting_count_includes_stranded_contacts() {
    let answer = sample::snapshot();
    assert_eq!((answer.queues[0].waiting, answer.queues[0].stranded), (9, 1));
    let session = overview((80, 24), answer);
    assert!(session.shows("│ 12 "), "{}", session.text());
    assert!(session.line_containing("▌billing").contains(" 10  "), "{}", session.text());
}

#[test]
fn agent_bar_counts_all_agents_without_their_rows() {
    let mut answer = api::FollowResponse { agents: Vec::new(), ..sample::snapshot() };
    let session = overview((120, 36), answer.clone());
    assert_eq!(session.model.last_subscription.rows, None);
    for count in
        ["28 talking", "3 ringing", "4 wrap-up", "2 available", "20 unreachable", "60 logged in"]
    {
        assert!(session.shows(count), "{count}: {}", session.text());
    }
    // A node of an earlier release does not break down busy agents.
    answer.cluster.as_mut().expect("a cluster").sites[0].busy = None;
    answer.queues[0].offered = 3;
    let session = overview((120, 36), answer);
    assert!(session.shows("32 talking or wrap-up"), "{}", session.text());
}

#[test]
fn only_overview_is_throttled_to_one_update_per_second() {
    let mut session = Session::with_sample();
    for (keys, is_patient) in [("", true), ("4", false), ("1", true)] {
        session.press(keys);
        assert_eq!(session.model.last_subscription.patient, is_patient, "{keys}");
    }
}

#[test]
fn selected_queue_explains_its_wait_and_enter_lists_its_contacts() {
    let mut session = overview((200, 50), sample::snapshot());
    let is_read = |session: &Session, name: &str| {
        session
            .effects
            .iter()
            .any(|effect| matches!(effect, Effect::ReadWaitReason(queue) if queue == name))
    };
    assert!(is_read(&session, "billing"), "{:?}", session.effects);
    session.deliver(Message::WaitReason(Some(sample::wait_reason())));
    let reason = "billing wait reason: 2 idle lacking english, 20 unreachable at lviv, 33 busy";
    assert!(session.shows(reason), "{}", session.text());
    session.press("jj");
    assert!(is_read(&session, "vip") && !session.shows(reason), "{}", session.text());
    session.press("<enter>");
    assert_eq!(session.model.view(), &View::Contacts("vip".into()));
}

#[test]
fn cursor_traverses_all_panes() {
    let mut session = overview((120, 36), sample::snapshot());
    session.deliver(events_message());
    for (keys, title) in [
        ("j", "support"),
        ("kk", "site show dnipro"),
        ("g", "loss of lviv"),
        ("j", "billing"),
        ("<tab>", "site show lviv"),
        ("<tab><tab>jj", "site show dnipro"),
        ("<tab>", "Agents"),
    ] {
        session.press(keys);
        session.press("<enter>");
        assert_eq!(session.model.view().title(), title, "{keys}");
        session.press("<esc>");
    }
}

#[test]
fn rows_are_copied_by_name() {
    let mut session = overview((120, 36), sample::snapshot());
    session.deliver(events_message());
    for (keys, name) in
        [("", "billing"), ("g", "site-lost:lviv"), ("<tab>", "lviv"), ("<tab><tab>jj", "dnipro")]
    {
        session.press(keys);
        session.effects.clear();
        session.press("y");
        assert!(
            matches!(&session.effects[0], Effect::Copy(text) if text == name),
            "{:?}",
            session.effects
        );
    }
}

#[test]
fn hidden_queues_are_counted_and_reached_by_scrolling() {
    let mut answer = sample::healthy_snapshot();
    let template = answer.queues[1].clone();
    let queue = |number| {
        let mut queue = template.clone();
        queue.config.as_mut().expect("a configuration").id = format!("queue-{number:03}");
        queue
    };
    answer.queues = (0..200).map(queue).collect();
    let mut session = overview((80, 24), answer);
    assert!(session.shows("↓ 196 more"), "{}", session.text());
    session.press("Gk");
    assert!(session.shows("▌queue-199") && !session.shows("queue-000"), "{}", session.text());
}

#[test]
fn rows_stay_put_as_numbers_change() {
    for size in SIZES {
        let mut answer = sample::healthy_snapshot();
        let mut session = overview(size, answer.clone());
        let places = |session: &Session| {
            ["▌billing", " support ", " vip ", "╭ 4 Agents"].map(|text| session.find(text))
        };
        let before = places(&session);
        // A different queue is longest in each snapshot, as happens under load.
        for (at, waiting) in [(0, 7), (2, 9), (1, 15), (0, 0)] {
            (answer.queues[at].waiting, answer.queues[at].oldest_wait_ms) =
                (waiting, Some(u64::from(waiting) * 1_000));
            session.deliver_snapshot(answer.clone());
            assert_eq!(places(&session), before, "{}", session.text());
        }
    }
}

#[test]
fn unserved_queue_sorts_first_and_keeps_its_row_for_a_minute() {
    let mut answer = sample::snapshot();
    let support = &mut answer.queues[1];
    (support.waiting, support.oldest_wait_ms, support.unserved) = (3, Some(4_000), 2);
    let alarms = &mut answer.cluster.as_mut().expect("a cluster").alarms;
    (alarms[0].id, alarms[0].critical) = ("queue-unserved:support".into(), true);
    alarms.truncate(1);
    let mut session = overview((120, 36), answer);
    assert!(
        session.shows("✖ support: 2 waiting, nobody on duty") && session.shows("✖ 3 "),
        "{}",
        session.text()
    );
    session.press("4");
    assert!(session.shows("NO AGENTS FOR support"), "{}", session.text());
    session.press("1");
    for (seconds, stays) in [(0, true), (59, true), (2, false)] {
        session.now += Duration::from_secs(seconds);
        session.deliver_snapshot(sample::snapshot());
        assert_eq!(
            session.find("support  ").1 < session.find("billing  ").1,
            stays,
            "{}",
            session.text()
        );
    }
}

#[test]
fn one_action_is_one_event_and_routine_entries_are_omitted() {
    use stored::any_command::Command::{Agent, Duty};
    let audited = |index: u64, command| {
        let request = [[7; 8], index.to_be_bytes()].concat();
        let command = Some(stored::AnyCommand { command: Some(command) });
        let record = stored::AuditRecord {
            principal: "petro".into(),
            request: Some(stored::Request { id: request.into(), ..Default::default() }),
            command,
            ..Default::default()
        };
        let event = Some(stored::Event { event: Some(stored::event::Event::Audit(record)) });
        api::PastEvent { at_ms: sample::NOW_MS - 100 + index, index, event }
    };
    let ready = |agent: &str| {
        let command = stored::agent_command::Command::SetReady(stored::agent_command::SetReady {
            agent: agent.into(),
        });
        Agent(stored::AgentCommand { command: Some(command) })
    };
    let sign_in = stored::duty_command::Command::SignIn(Default::default());
    let sign_in = Duty(stored::DutyCommand { command: Some(sign_in) });
    let verified = stored::duty_command::Command::BackupVerified(Default::default());
    let verified = Duty(stored::DutyCommand { command: Some(verified) });
    let events = vec![
        audited(5, verified),
        audited(4, sign_in),
        audited(3, ready("anna")),
        audited(2, ready("ben")),
        audited(1, ready("chen")),
    ];
    let mut session = overview((120, 36), sample::healthy_snapshot());
    // Consecutive reads overlap.
    for events in [events[3..].to_vec(), events.clone(), events] {
        session.deliver(Message::Events { to_ms: sample::NOW_MS, events: Ok(events) });
    }
    assert_eq!(session.text().matches("petro").count(), 1, "{}", session.text());
    assert!(session.shows("» petro set 3 agents to ready"), "{}", session.text());
}

#[test]
fn waiting_tile_does_not_change_with_the_answer_rate() {
    let mut answer = sample::healthy_snapshot();
    for _ in 0..2 {
        let session = overview((120, 36), answer.clone());
        assert!(session.shows("in 2 queues"), "{}", session.text());
        let counters = answer.queues[0].rolling.as_mut().and_then(|it| it.counters.as_mut());
        counters.expect("counters").answered *= 10;
    }
}

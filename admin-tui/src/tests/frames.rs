//! Tests of frame scheduling, in simulated time.

use std::time::Duration;

use proto::api::v1 as api;
use proto::stored::v1 as stored;
use stored::site_state::{State, Suspect};

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::components::key::KeyPress;
use crate::state::message::Message;
use crate::update::frames::FrameScheduler;

/// A session that records frame times instead of drawing. All times are in milliseconds.
struct FrameRecorder {
    session: Session,
    frames: FrameScheduler,
    frame_times: Vec<u128>,
}

impl FrameRecorder {
    fn started() -> Self {
        let mut session = Session::new(APPEARANCE, (130, 40));
        session.model.last_subscription = session.model.subscription();
        Self { session, frames: FrameScheduler::default(), frame_times: Vec::new() }
    }

    /// Draws all frames that are due up to `ms`.
    fn advance_to(&mut self, ms: u64) {
        let now = Duration::from_millis(ms);
        while let Some(at) = self.frames.next_at(&self.session.model).filter(|at| *at <= now) {
            // An immediate frame is scheduled at the previous frame's time, so clamp it to now.
            let at = at.max(self.session.now);
            self.frames.record_draw(at);
            self.frame_times.push(at.as_millis());
        }
        self.session.now = now;
    }

    fn deliver(&mut self, ms: u64, message: Message) {
        self.advance_to(ms);
        self.frames.update(&mut self.session.model, self.session.now, message);
        self.advance_to(ms);
    }

    /// Advances to time `ms` and delivers `response` to the session as a snapshot.
    fn deliver_snapshot(&mut self, ms: u64, response: api::FollowResponse) {
        self.advance_to(ms);
        self.deliver(ms, self.session.snapshot_message(response));
    }
}

#[test]
fn overview_draws_every_third_snapshot_on_arrival() {
    let mut watched = FrameRecorder::started();
    for second in 0..10 {
        watched.deliver_snapshot(1_000 * second + 100, sample::snapshot());
        watched.deliver(1_000 * second + 400, Message::Tick);
    }
    // One frame is drawn before the first snapshot.
    assert_eq!(watched.frame_times, [0, 100, 3_100, 6_100, 9_100]);

    // The node is lost: the screen marks its snapshot as stale, and draws another node's
    // immediately.
    watched.frame_times.clear();
    for second in 10..13 {
        watched.deliver(1_000 * second + 400, Message::Tick);
    }
    watched.deliver_snapshot(12_900, sample::snapshot());
    assert_eq!(watched.frame_times, [12_400, 12_900]);
}

#[test]
fn wall_display_draws_every_snapshot() {
    let mut watched = FrameRecorder::started();
    watched.deliver_snapshot(100, sample::snapshot());
    watched.deliver(200, Message::Key(KeyPress::Char('W')));
    watched.frame_times.clear();
    for second in 1..5 {
        watched.deliver_snapshot(1_000 * second + 150, sample::snapshot());
        watched.deliver(1_000 * second + 400, Message::Tick);
    }
    assert_eq!(watched.frame_times, [1_150, 2_150, 3_150, 4_150]);
}

#[test]
fn alarms_sites_and_keys_draw_immediately_but_numbers_wait() {
    let mut watched = FrameRecorder::started();
    let mut answer = sample::snapshot();
    watched.deliver_snapshot(100, answer.clone());
    watched.frame_times.clear();

    answer.queues[0].waiting += 1;
    watched.deliver_snapshot(350, answer.clone());
    let cluster = answer.cluster.as_mut().expect("a cluster");
    cluster.sites[0].state = Some(stored::SiteState { state: Some(State::Suspect(Suspect {})) });
    watched.deliver_snapshot(600, answer.clone());
    watched.deliver_snapshot(850, answer.clone());
    // The number of alarms is unchanged.
    answer.cluster.as_mut().expect("a cluster").alarms[0].id = "queue-behind:vip".into();
    watched.deliver_snapshot(1_100, answer);
    watched.deliver(1_200, Message::Key(KeyPress::Char('j')));
    assert_eq!(watched.frame_times, [600, 1_100, 1_200]);
}

#[test]
fn frequent_snapshots_are_throttled_per_view() {
    // The overview and wall display (which get four snapshots a second from older nodes), agents,
    // and sites.
    for (key, every) in [('1', 2_750), ('W', 1_000), ('4', 1_000), ('2', 250)] {
        let mut watched = FrameRecorder::started();
        watched.deliver_snapshot(100, sample::snapshot());
        watched.deliver(200, Message::Key(KeyPress::Char(key)));
        // The view's rows arrive with the next snapshot.
        watched.deliver_snapshot(450, sample::snapshot());
        watched.frame_times.clear();
        (2..40)
            .for_each(|quarter| watched.deliver_snapshot(250 * quarter + 200, sample::snapshot()));
        let pauses: Vec<_> = watched.frame_times.windows(2).map(|two| two[1] - two[0]).collect();
        assert!(pauses.len() > 1, "{key}: {pauses:?}");
        assert!(pauses.iter().all(|pause| *pause == every), "{key}: {pauses:?}");
    }
}

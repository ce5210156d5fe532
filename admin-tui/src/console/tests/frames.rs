//! Tests of frame scheduling, in simulated time.

use std::time::Duration;

use proto::api::v1 as api;
use proto::stored::v1 as stored;
use stored::site_state::{State, Suspect};

use super::screens::LOOK;
use super::{Session, sample};
use crate::console::frames::FrameScheduler;
use crate::console::key::KeyPress;
use crate::console::update::Message;

/// A session that records frame times instead of drawing. All times are in milliseconds.
struct Watched {
    session: Session,
    frames: FrameScheduler,
    drawn: Vec<u128>,
}

impl Watched {
    fn begun() -> Self {
        let mut session = Session::new(LOOK, (130, 40));
        session.model.looked_at = session.model.subscription();
        Self { session, frames: FrameScheduler::default(), drawn: Vec::new() }
    }

    /// Draws all frames that are due up to `ms`.
    fn until(&mut self, ms: u64) {
        let (now, view) = (Duration::from_millis(ms), self.session.model.view());
        while let Some(at) = self.frames.next_at(view).filter(|at| *at <= now) {
            // An immediate frame is scheduled at the previous frame's time, so clamp it to now.
            let at = at.max(self.session.now);
            self.frames.drawn(at);
            self.drawn.push(at.as_millis());
        }
        self.session.now = now;
    }

    fn happens(&mut self, ms: u64, message: Message) {
        self.until(ms);
        self.frames.update(&mut self.session.model, self.session.now, message);
        self.until(ms);
    }

    /// Delivers a snapshot.
    fn told(&mut self, ms: u64, answer: api::FollowResponse) {
        self.until(ms);
        self.happens(ms, self.session.told(answer));
    }
}

#[test]
fn wallboard_draws_every_third_snapshot_on_arrival() {
    let mut watched = Watched::begun();
    for second in 0..10 {
        watched.told(1_000 * second + 100, sample::answer());
        watched.happens(1_000 * second + 400, Message::Tick);
    }
    // One frame is drawn before the first snapshot.
    assert_eq!(watched.drawn, [0, 100, 3_100, 6_100, 9_100]);

    // The node is lost: the screen marks its snapshot as stale, and draws another node's
    // immediately.
    watched.drawn.clear();
    for second in 10..13 {
        watched.happens(1_000 * second + 400, Message::Tick);
    }
    watched.told(12_900, sample::answer());
    assert_eq!(watched.drawn, [12_400, 12_900]);
}

#[test]
fn wall_display_draws_every_snapshot() {
    let mut watched = Watched::begun();
    watched.told(100, sample::answer());
    watched.happens(200, Message::Key(KeyPress::Char('W')));
    watched.drawn.clear();
    for second in 1..5 {
        watched.told(1_000 * second + 150, sample::answer());
        watched.happens(1_000 * second + 400, Message::Tick);
    }
    assert_eq!(watched.drawn, [1_150, 2_150, 3_150, 4_150]);
}

#[test]
fn alarms_sites_and_keys_draw_immediately_but_numbers_wait() {
    let mut watched = Watched::begun();
    let mut answer = sample::answer();
    watched.told(100, answer.clone());
    watched.drawn.clear();

    answer.queues[0].waiting += 1;
    watched.told(350, answer.clone());
    let cluster = answer.cluster.as_mut().expect("a cluster");
    cluster.sites[0].state = Some(stored::SiteState { state: Some(State::Suspect(Suspect {})) });
    watched.told(600, answer.clone());
    watched.told(850, answer.clone());
    // The number of alarms is unchanged.
    answer.cluster.as_mut().expect("a cluster").alarms[0].id = "queue-behind:vip".into();
    watched.told(1_100, answer);
    watched.happens(1_200, Message::Key(KeyPress::Char('j')));
    assert_eq!(watched.drawn, [600, 1_100, 1_200]);
}

#[test]
fn frequent_snapshots_are_throttled_per_view() {
    // The wallboard and wall display (which get four snapshots a second from older nodes), agents,
    // and sites.
    for (key, every) in [('1', 2_750), ('W', 1_000), ('4', 1_000), ('2', 250)] {
        let mut watched = Watched::begun();
        watched.told(100, sample::answer());
        watched.happens(200, Message::Key(KeyPress::Char(key)));
        // The view's rows arrive with the next snapshot.
        watched.told(450, sample::answer());
        watched.drawn.clear();
        (2..40).for_each(|quarter| watched.told(250 * quarter + 200, sample::answer()));
        let pauses: Vec<_> = watched.drawn.windows(2).map(|two| two[1] - two[0]).collect();
        assert!(pauses.len() > 1, "{key}: {pauses:?}");
        assert!(pauses.iter().all(|pause| *pause == every), "{key}: {pauses:?}");
    }
}

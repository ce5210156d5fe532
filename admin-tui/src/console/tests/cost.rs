//! The console's output volume and CPU cost. To print the numbers, run
//! `cargo test -p admin-tui --lib -- --ignored --nocapture what_a_console_costs`.

use std::cell::RefCell;
use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use proto::api::v1 as api;
use ratatui::style::{Color, Modifier};

use super::{Session, sample};
use crate::console::frames::FrameScheduler;
use crate::console::screen::Screen;
use crate::console::theme::{Look, Theme};
use crate::console::update::Message;

/// The size of the roster. Only a window of it is transferred.
const AGENTS: u64 = 10_000;
/// How long each view is watched, in simulated time, so that byte counts are deterministic.
const SECONDS: u32 = 30;

/// A writer that counts bytes.
struct Line<'a>(&'a AtomicUsize);

impl Write for Line<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.fetch_add(bytes.len(), Ordering::Relaxed);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A terminal emulator.
struct Terminal<'a>(&'a RefCell<vt100::Parser>);

impl Write for Terminal<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // The emulator would drop replacement characters.
        let text = String::from_utf8_lossy(bytes).replace('\u{fffd}', "?");
        self.0.borrow_mut().process(text.as_bytes());
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Terminal<'_> {
    /// Asserts that each cell matches what the session draws.
    fn check(&self, session: &Session) {
        let (parser, buffer) = (self.0.borrow(), session.buffer());
        for (y, row) in (0..).zip(buffer.content().chunks(buffer.area.width.into())) {
            for (x, cell) in (0..).zip(row) {
                let seen = parser.screen().cell(y, x).expect("a cell");
                if seen.is_wide_continuation() {
                    continue;
                }
                let text = if seen.has_contents() { seen.contents() } else { " " };
                // The emulator keeps only the last of bold and dim.
                let has_weight = cell.modifier.intersects(Modifier::BOLD | Modifier::DIM);
                let has_ground = seen.bgcolor() != vt100::Color::Default;
                assert_eq!(
                    (text, seen.bold() || seen.dim(), has_ground),
                    (
                        cell.symbol().replace('\u{fffd}', "?").as_str(),
                        has_weight,
                        cell.bg != Color::Reset
                    ),
                    "row {y}, column {x} of:\n{}",
                    session.text()
                );
            }
        }
    }
}

/// Returns the agent window after `half` half-seconds. Four in ten rows change each time.
fn agents(half: u64) -> api::FollowResponse {
    let mut answer = sample::answer();
    let now_ms = sample::NOW_MS + half * 500;
    let freshness = answer.freshness.as_mut().expect("freshness");
    (freshness.now_ms, freshness.applied) = (now_ms, half);
    let one = answer.agents[0].clone();
    let rows = (0..200).map(|row| {
        let mut agent = one.clone();
        let config = agent.config.as_mut().expect("a roster entry");
        config.id = format!("agent-{row:05}");
        config.name = format!("Agent {row}");
        // Rows change in rotation, four in ten per half-second.
        let turn = (half * 4 + 10 - row % 10) / 10;
        agent.activity_since_ms = sample::NOW_MS + turn * 500;
        agent.doing_since_ms = agent.activity_since_ms;
        let work = api::agent_status::AgentWork {
            contact: format!("c-{turn}"),
            stage: "connected".into(),
            queue: "billing".into(),
        };
        agent.work = vec![work; (turn % 4) as usize];
        agent
    });
    api::FollowResponse { agents: rows.collect(), total: AGENTS, ..answer }
}

/// The cost of a view.
struct Cost {
    /// Bytes of the first frame.
    whole: usize,
    /// Bytes per second after the first frame.
    later: usize,
    /// CPU usage, in percent of one core.
    busy: f64,
}

/// Measures the view that `key` opens.
fn cost(key: &str) -> Cost {
    let size = (200, 50);
    let mut session = Session::new(Look { theme: Theme::Default, unicode: true }, size);
    session.tell(agents(0));
    session.press(key);
    session.tell(agents(0));
    let written = AtomicUsize::new(0);
    let mut screen = Screen::new(Line(&written), size);
    screen.draw(&session.model).expect("the operation is infallible");
    let whole = written.swap(0, Ordering::Relaxed);
    let mut busy = Duration::ZERO;
    for half in 1..=u64::from(SECONDS) * 2 {
        let answer = agents(half);
        session.now += Duration::from_millis(500);
        let begun = Instant::now();
        session.tell(answer);
        screen.draw(&session.model).expect("the operation is infallible");
        busy += begun.elapsed();
    }
    let later = written.load(Ordering::Relaxed) / SECONDS as usize;
    Cost { whole, later, busy: busy.as_secs_f64() * 100.0 / f64::from(SECONDS) }
}

#[test]
fn incremental_updates_reproduce_each_frame() {
    let size = (200, 50);
    let parser = RefCell::new(vt100::Parser::new(size.1, size.0, 0));
    let mut screen = Screen::new(Terminal(&parser), size);
    let mut session = Session::new(Look { theme: Theme::Default, unicode: true }, size);
    let mut draw = |session: &Session| {
        screen.draw(&session.model).expect("the operation is infallible");
        Terminal(&parser).check(session);
    };
    draw(&session);
    for keys in ["", "4", "1", "3", "z", "z1"] {
        session.press(keys);
        session.tell(sample::answer());
        draw(&session);
        for half in 1..5 {
            session.tell(agents(half));
            draw(&session);
        }
    }
    parser.borrow_mut().screen_mut().set_size(24, 80);
    session.happens(Message::Resized(80, 24));
    draw(&session);
}

#[test]
fn console_is_usable_on_slow_link() {
    // A third above the baseline for the agents view at 32a586f (`docs/benchmarks.md`): 7.2 KB,
    // then 0.9 KB per second.
    const WHOLE_MAX: usize = 7_200 * 4 / 3;
    const LATER_MAX: usize = 900 * 4 / 3;
    for (view, key) in [("wallboard", "1"), ("agents", "4")] {
        let Cost { whole, later, .. } = cost(key);
        assert!(whole > 0 && whole <= WHOLE_MAX, "{view}: {whole} bytes in the first frame");
        assert!(later > 0 && later <= LATER_MAX, "{view}: {later} bytes a second");
    }
}

/// Returns a snapshot of a quiet day, with few contacts and short waits.
fn quiet(second: u64) -> api::FollowResponse {
    let agents = sample::answer().agents;
    let mut answer = api::FollowResponse { agents, ..sample::draining() };
    answer.freshness.as_mut().expect("freshness").now_ms = sample::NOW_MS + second * 1_000;
    for (at, queue) in (0..).zip(&mut answer.queues) {
        let seconds = (second + at) % 5;
        queue.waiting = u32::from(seconds > 0);
        queue.oldest_wait_ms = Some(seconds * 1_000).filter(|wait| *wait > 0);
        let interval = queue.metrics.as_mut().and_then(|metrics| metrics.interval.as_mut());
        interval.expect("counters").offered += second as u32 / 10;
    }
    answer
}

/// Returns the bytes per second of the view that `key` opens on a quiet day, at the real frame
/// rate.
fn quiet_cost(key: &str) -> usize {
    let size = (200, 50);
    let mut session = Session::new(Look { theme: Theme::Default, unicode: true }, size);
    session.tell(quiet(0));
    session.press(key);
    // Deliver the agents that the first snapshot lacked.
    session.tell(quiet(0));
    session.happens(Message::Hours { to_ms: None, rows: Some(sample::hours()) });
    let written = AtomicUsize::new(0);
    let (mut screen, mut frames) = (Screen::new(Line(&written), size), FrameScheduler::default());
    screen.draw(&session.model).expect("the operation is infallible");
    frames.drawn(session.now);
    assert!(written.swap(0, Ordering::Relaxed) > 1_000);
    for second in 1..=u64::from(SECONDS) {
        session.now += Duration::from_secs(1);
        let told = session.told(quiet(second));
        frames.update(&mut session.model, session.now, told);
        if frames.next_at(session.model.view()).is_some_and(|at| at <= session.now) {
            screen.draw(&session.model).expect("the operation is infallible");
            frames.drawn(session.now);
        }
    }
    written.load(Ordering::Relaxed) / SECONDS as usize
}

#[test]
fn quiet_wallboards_send_under_one_kilobyte_per_second() {
    for (view, key) in [("wallboard", "1"), ("wall", "W")] {
        let later = quiet_cost(key);
        assert!(later > 0 && later <= 1_000, "{view}: {later} bytes a second");
    }
}

#[test]
#[ignore = "it prints numbers"]
fn what_a_console_costs() {
    for (view, key) in [("wallboard", "1"), ("wall", "W"), ("agents", "4")] {
        let Cost { whole, later, busy } = cost(key);
        println!(
            "{view}, 200x50, {AGENTS} agents, 40 % of the rows change twice a second: {later} bytes \
             a second (a whole screen: {whole}), {busy:.2} % of a core"
        );
    }
}

//! The console's output volume and CPU cost. To print the numbers, run
//! `cargo test -p admin-tui --lib -- --ignored --nocapture what_a_console_costs`.

use std::cell::RefCell;
use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use proto::api::v1 as api;
use ratatui::style::{Color, Modifier};

use super::{Session, sample};
use crate::components::theme::{Appearance, Theme};
use crate::state::message::Message;
use crate::terminal::screen::Screen;
use crate::update::frames::FrameScheduler;

/// The number of agents in the simulated centre. Only a window of the agent list is transferred.
const AGENTS: u64 = 10_000;
/// How many seconds of simulated time each view is measured for, so that byte counts are
/// deterministic.
const SECONDS: u32 = 30;

/// A writer that counts bytes.
struct ByteCounter<'a>(&'a AtomicUsize);

impl Write for ByteCounter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.fetch_add(bytes.len(), Ordering::Relaxed);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A VT100 emulator that receives the console's output.
struct Emulator<'a>(&'a RefCell<vt100::Parser>);

impl Write for Emulator<'_> {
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

impl Emulator<'_> {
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

/// Returns a snapshot of the agent list after `half_seconds`. Four in ten rows change at each step.
fn agents_snapshot(half_seconds: u64) -> api::FollowResponse {
    let mut answer = sample::snapshot();
    let now_ms = sample::NOW_MS + half_seconds * 500;
    let freshness = answer.freshness.as_mut().expect("freshness");
    (freshness.now_ms, freshness.applied) = (now_ms, half_seconds);
    let one = answer.agents[0].clone();
    let rows = (0..200).map(|row| {
        let mut agent = one.clone();
        let config = agent.config.as_mut().expect("a roster entry");
        config.id = format!("agent-{row:05}");
        config.name = format!("Agent {row}");
        // Rows change in rotation, four in ten per half-second.
        let turn = (half_seconds * 4 + 10 - row % 10) / 10;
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

/// The output volume and CPU usage measured for a console view.
struct Cost {
    /// Bytes of the first frame.
    first_frame_bytes: usize,
    /// Bytes per second after the first frame.
    bytes_per_second: usize,
    /// CPU usage, in percent of one core.
    cpu_percent: f64,
}

/// Measures the output volume and CPU usage of the view that `key` opens.
fn measure_cost(key: &str) -> Cost {
    let size = (200, 50);
    let mut session = Session::new(Appearance { theme: Theme::Default, unicode: true }, size);
    session.deliver_snapshot(agents_snapshot(0));
    session.press(key);
    session.deliver_snapshot(agents_snapshot(0));
    let written = AtomicUsize::new(0);
    let mut screen = Screen::new(ByteCounter(&written), size);
    screen.draw(&session.model).expect("the operation is infallible");
    let first_frame_bytes = written.swap(0, Ordering::Relaxed);
    let mut busy = Duration::ZERO;
    for half in 1..=u64::from(SECONDS) * 2 {
        let answer = agents_snapshot(half);
        session.now += Duration::from_millis(500);
        let started = Instant::now();
        session.deliver_snapshot(answer);
        screen.draw(&session.model).expect("the operation is infallible");
        busy += started.elapsed();
    }
    let bytes_per_second = written.load(Ordering::Relaxed) / SECONDS as usize;
    Cost {
        first_frame_bytes,
        bytes_per_second,
        cpu_percent: busy.as_secs_f64() * 100.0 / f64::from(SECONDS),
    }
}

#[test]
fn incremental_updates_reproduce_each_frame() {
    let size = (200, 50);
    let parser = RefCell::new(vt100::Parser::new(size.1, size.0, 0));
    let mut screen = Screen::new(Emulator(&parser), size);
    let mut session = Session::new(Appearance { theme: Theme::Default, unicode: true }, size);
    let mut draw = |session: &Session| {
        screen.draw(&session.model).expect("the operation is infallible");
        Emulator(&parser).check(session);
    };
    draw(&session);
    for keys in ["", "4", "1", "3", "z", "z1"] {
        session.press(keys);
        session.deliver_snapshot(sample::snapshot());
        draw(&session);
        for half in 1..5 {
            session.deliver_snapshot(agents_snapshot(half));
            draw(&session);
        }
    }
    parser.borrow_mut().screen_mut().set_size(24, 80);
    session.deliver(Message::Resized(80, 24));
    draw(&session);
}

#[test]
fn console_is_usable_on_slow_link() {
    // A third above the baseline for the agents view at 32a586f (`docs/benchmarks.md`): 7.2 KB,
    // then 0.9 KB per second.
    const FIRST_FRAME_BYTES_MAX: usize = 7_200 * 4 / 3;
    const BYTES_PER_SECOND_MAX: usize = 900 * 4 / 3;
    for (view, key) in [("wallboard", "1"), ("agents", "4")] {
        let Cost { first_frame_bytes, bytes_per_second, .. } = measure_cost(key);
        assert!(
            first_frame_bytes > 0 && first_frame_bytes <= FIRST_FRAME_BYTES_MAX,
            "{view}: {first_frame_bytes} bytes in the first frame"
        );
        assert!(
            bytes_per_second > 0 && bytes_per_second <= BYTES_PER_SECOND_MAX,
            "{view}: {bytes_per_second} bytes a second"
        );
    }
}

/// Returns a snapshot of a quiet day, with few contacts and short waits.
fn quiet_snapshot(second: u64) -> api::FollowResponse {
    let agents = sample::snapshot().agents;
    let mut answer = api::FollowResponse { agents, ..sample::draining_snapshot() };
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

/// Returns the terminal output, in bytes per second, of the view that `key` opens on a quiet day,
/// at the real frame rate.
fn quiet_cost(key: &str) -> usize {
    let size = (200, 50);
    let mut session = Session::new(Appearance { theme: Theme::Default, unicode: true }, size);
    session.deliver_snapshot(quiet_snapshot(0));
    session.press(key);
    // Deliver the agents that the first snapshot lacked.
    session.deliver_snapshot(quiet_snapshot(0));
    session.deliver(Message::Hours { to_ms: None, rows: Some(sample::service_levels()) });
    let written = AtomicUsize::new(0);
    let (mut screen, mut frames) =
        (Screen::new(ByteCounter(&written), size), FrameScheduler::default());
    screen.draw(&session.model).expect("the operation is infallible");
    frames.record_draw(session.now);
    assert!(written.swap(0, Ordering::Relaxed) > 1_000);
    for second in 1..=u64::from(SECONDS) {
        session.now += Duration::from_secs(1);
        let message = session.snapshot_message(quiet_snapshot(second));
        frames.update(&mut session.model, session.now, message);
        if frames.next_at(session.model.view()).is_some_and(|at| at <= session.now) {
            screen.draw(&session.model).expect("the operation is infallible");
            frames.record_draw(session.now);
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
        let Cost { first_frame_bytes, bytes_per_second, cpu_percent } = measure_cost(key);
        println!(
            "{view}, 200x50, {AGENTS} agents, 40 % of the rows change twice a second: {bytes_per_second} bytes \
             a second (a whole screen: {first_frame_bytes}), {cpu_percent:.2} % of a core"
        );
    }
}

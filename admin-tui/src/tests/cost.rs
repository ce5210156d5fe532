//! The console's output volume and CPU cost. To print the numbers, run
//! `cargo test --release -p admin-tui --lib -- --ignored --nocapture what_a_console_costs`.

use std::cell::RefCell;
use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use proto::api::v1 as api;
use ratatui::style::{Color, Modifier};

use super::{Session, sample};
use crate::components::key::KeyPress;
use crate::components::theme::{Appearance, Theme};
use crate::state::message::Message;
use crate::terminal::screen::Screen;
use crate::update::frames::FrameScheduler;

/// The number of agents in the simulated centre. Only a window of the agent list is transferred.
const AGENTS: u64 = 10_000;
/// How many seconds of simulated time each view is measured for, so that byte counts are
/// deterministic.
const SECONDS: u32 = 30;
/// The target for a view's CPU usage in an optimised build, in percent of one core.
const CPU_PERCENT_MAX: f64 = 1.0;
/// The target for the time from a key to its frame in an optimised build.
const KEY_LATENCY_P99_MAX: Duration = Duration::from_millis(50);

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
    let mut session = Session::new(Appearance::new(Theme::Default, true), size);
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
    let parser =
        RefCell::new(vt100::Parser::new(size.1.try_into().unwrap(), size.0.try_into().unwrap(), 0));
    let mut screen = Screen::new(Emulator(&parser), size);
    let mut session = Session::new(Appearance::new(Theme::Default, true), size);
    let mut draw = |session: &Session| {
        screen.draw(&session.model).expect("the operation is infallible");
        Emulator(&parser).check(session);
    };
    draw(&session);
    for keys in ["", "4", "1", "3", "z", "z1"] {
        session.press(keys);
        session.deliver_snapshot(sample::snapshot());
        session.respond_with_series();
        draw(&session);
        for half in 1..5 {
            session.deliver_snapshot(agents_snapshot(half));
            draw(&session);
        }
    }
    parser
        .borrow_mut()
        .screen_mut()
        .set_size(vt100::Parser::DEFAULT_ROWS, vt100::Parser::DEFAULT_COLS);
    session.deliver(Message::Resized(80, 24));
    draw(&session);
}

/// Returns a snapshot of a busy centre with 200 queues, in which every figure changes every second.
fn busy_snapshot(second: u64) -> api::FollowResponse {
    let agents = agents_snapshot(2 * second);
    let mut answer = api::FollowResponse {
        agents: agents.agents,
        total: AGENTS,
        freshness: agents.freshness,
        ..sample::healthy_snapshot()
    };
    let vary =
        |seed: u64, range: u64| ((second * second * 31 + seed * 17 + second * seed) % range) as u32;
    let template = answer.queues[0].clone();
    let queue = |number: u64| {
        let mut queue = template.clone();
        queue.config.as_mut().expect("a configuration").id = format!("queue-{number:03}");
        (queue.waiting, queue.oldest_wait_ms) =
            (vary(number, 13), Some(u64::from(vary(number, 19)) * 1_000));
        let counters = queue.rolling.as_mut().and_then(|rolling| rolling.counters.as_mut());
        counters.expect("counters").answered_in_target = 82 + vary(number, 11);
        let today = queue.metrics.as_mut().and_then(|metrics| metrics.today.as_mut());
        today.expect("counters").offered += second as u32;
        queue
    };
    answer.queues = (0..200).map(queue).collect();
    let cluster = answer.cluster.as_mut().expect("a cluster");
    for (seed, site) in (0..).zip(&mut cluster.sites) {
        site.agents.as_mut().expect("counts").free = vary(seed, 7);
        site.busy.as_mut().expect("counts").talking = 3_000 + vary(seed, 101);
    }
    (0..)
        .zip(&mut cluster.lines)
        .for_each(|(seed, line)| line.round_trip_us = Some(vary(seed, 997).into()));
    answer
}

/// Returns the terminal output, in bytes per second, of the view that `key` opens in a busy centre,
/// at the real frame rate. The charts span five minutes, at which they scroll fastest.
fn paced_cost(key: &str, is_low_bandwidth: bool) -> usize {
    let size = (200, 50);
    let mut session = Session::new(Appearance::new(Theme::Default, true), size);
    session.model.is_low_bandwidth = is_low_bandwidth;
    session.press(key);
    let written = AtomicUsize::new(0);
    let (mut screen, mut frames) =
        (Screen::new(ByteCounter(&written), size), FrameScheduler::default());
    for second in (0..270).step_by(5) {
        session.deliver_snapshot(busy_snapshot(second));
    }
    screen.draw(&session.model).expect("the operation is infallible");
    frames.record_draw(session.now);
    assert!(written.swap(0, Ordering::Relaxed) > 1_000);
    for second in 270..270 + u64::from(SECONDS) {
        session.now += Duration::from_secs(1);
        let message = session.snapshot_message(busy_snapshot(second));
        frames.update(&mut session.model, session.now, message);
        if frames.next_at(&session.model).is_some_and(|at| at <= session.now) {
            screen.draw(&session.model).expect("the operation is infallible");
            frames.record_draw(session.now);
        }
    }
    written.load(Ordering::Relaxed) / SECONDS as usize
}

#[test]
fn busy_centre_sends_under_four_kilobytes_per_second() {
    for key in ["1", "4"] {
        let bytes = paced_cost(key, false);
        assert!((1..=4_000).contains(&bytes), "{key}: {bytes} bytes a second");
    }
}

#[test]
fn low_bandwidth_mode_sends_under_one_kilobyte_per_second() {
    for key in ["1", "2", "3", "4", "W"] {
        let bytes = paced_cost(key, true);
        assert!((1..=1_000).contains(&bytes), "{key}: {bytes} bytes a second");
    }
}

#[test]
fn full_frame_and_changing_agent_list_stay_small() {
    for key in ["1", "4"] {
        let Cost { first_frame_bytes, bytes_per_second, .. } = measure_cost(key);
        assert!((1..=24_000).contains(&first_frame_bytes), "{key}: {first_frame_bytes} bytes");
        assert!(
            (1..=1_200).contains(&bytes_per_second),
            "{key}: {bytes_per_second} bytes a second"
        );
    }
}

#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn what_a_console_costs() {
    for (view, key) in [("overview", "1"), ("wall", "W"), ("agents", "4")] {
        let Cost { first_frame_bytes, bytes_per_second, cpu_percent } = measure_cost(key);
        println!(
            "{view}, 200x50, {AGENTS} agents, 40 % of the rows change twice a second: {bytes_per_second} bytes \
             a second (a whole screen: {first_frame_bytes}), {cpu_percent:.2} % of a core"
        );
        let [usual, low] = [false, true].map(|is_low_bandwidth| paced_cost(key, is_low_bandwidth));
        println!("{view}, 200 busy queues: {usual} bytes a second, or {low} with --low-bandwidth");
        assert!(cpu_percent <= CPU_PERCENT_MAX, "{view}");
    }
}

/// Measures the time from a key to its finished frame, while a busy centre's snapshots arrive.
#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn measure_key_latency() {
    const KEYS: &str = "1jjj\t2j3jjj>4jjj/a7\r5j60t1?\x1b:site drain kyiv\x1b";
    let size = (200, 50);
    let mut session = Session::new(Appearance::new(Theme::Default, true), size);
    let mut screen = Screen::new(io::sink(), size);
    let mut times = Vec::new();
    for (second, key) in (0..1_000).zip(KEYS.chars().cycle()) {
        session.now += Duration::from_secs(1);
        let snapshot = session.snapshot_message(busy_snapshot(second));
        let key = match key {
            '\t' => KeyPress::Tab,
            '\r' => KeyPress::Enter,
            '\x1b' => KeyPress::Esc,
            key => KeyPress::Char(key),
        };
        // In the worst case, the key waits for a snapshot to be processed and drawn.
        let started = Instant::now();
        for message in [snapshot, Message::Key(key)] {
            session.deliver(message);
            screen.draw(&session.model).expect("the operation is infallible");
        }
        times.push(started.elapsed());
        session.effects.clear();
    }
    times.sort();
    let (median, p99) = (times[times.len() / 2], times[times.len() * 99 / 100]);
    println!("a key, 200x50, {AGENTS} agents, 200 queues: median {median:.1?}, p99 {p99:.1?}");

    // The overview takes a snapshot every second, and draws every third.
    session.press("<esc><esc>1");
    let snapshots: Vec<_> =
        (1_000..1_300).map(|second| session.snapshot_message(busy_snapshot(second))).collect();
    let (mut frames, started) = (FrameScheduler::default(), Instant::now());
    let seconds = snapshots.len() as f64;
    for snapshot in snapshots {
        session.now += Duration::from_secs(1);
        frames.update(&mut session.model, session.now, snapshot);
        frames.update(&mut session.model, session.now, Message::Tick);
        if frames.next_at(&session.model).is_some_and(|at| at <= session.now) {
            screen.draw(&session.model).expect("the operation is infallible");
            frames.record_draw(session.now);
        }
    }
    let percent = started.elapsed().as_secs_f64() * 100.0 / seconds;
    println!("the overview, without its connection: {percent:.2} % of a core");
    assert!(p99 <= KEY_LATENCY_P99_MAX);
    assert!(percent <= CPU_PERCENT_MAX);
}

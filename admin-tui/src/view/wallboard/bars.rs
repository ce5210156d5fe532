//! Bar chart of agents by state: stacked if there is room, otherwise on one line.

use cli::output::{AgentCounts, BusyCounts};
use i18n::tr;
use unicode_width::UnicodeWidthStr;

use crate::components::canvas::Canvas;
use crate::components::graph;
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;

/// Width of the key hint for the agent list.
const KEY_HINT_WIDTH: u16 = 1;
/// Cells between two bars.
const GAP: u16 = 2;

/// A chart bar that counts the agents in one state.
struct Bar {
    label: String,
    count: u32,
    tone: Tone,
}

impl Bar {
    /// Returns the bar's tone. A long bar in the critical tone would dominate the screen.
    fn bar_tone(&self) -> Tone {
        if self.tone == Tone::Critical { Tone::Warning } else { self.tone }
    }
}

/// A bar chart of all logged-in agents, by state.
pub(super) struct Bars {
    all: Vec<Bar>,
    /// Whether each bar has a line of its own.
    stacked: bool,
}

impl Bars {
    /// Creates the bars, each on its own line if `stacked`.
    pub(super) fn of(dashboard: &Dashboard, stacked: bool) -> Self {
        Self { all: state_bars(dashboard), stacked }
    }

    /// Returns the number of lines used.
    pub(super) fn height(&self) -> u16 {
        if self.stacked { self.all.len() as u16 } else { 1 }
    }

    /// Collapses the bars onto one line.
    pub(super) fn unstack(&mut self) {
        self.stacked = false;
    }

    /// Draws the bars to the right of the key hint.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>) {
        match self.stacked {
            true => draw_stacked(canvas, &self.all),
            false => draw_line(canvas, &self.all),
        }
    }
}

fn state_bars(dashboard: &Dashboard) -> Vec<Bar> {
    let sum = |count: fn(&AgentCounts) -> u32| -> u32 {
        dashboard.sites.iter().map(|site| count(&site.agents_by_state)).sum()
    };
    let bar = |label, count, tone| Bar { label, count, tone };
    let reported: Option<Vec<_>> = dashboard.sites.iter().map(|site| site.busy_agents).collect();
    let mut bars = match reported {
        Some(busy) => {
            let sum = |count: fn(&BusyCounts) -> u32| -> u32 { busy.iter().map(count).sum() };
            let (talking, ring) = (sum(|busy| busy.talking), sum(|busy| busy.ringing));
            let wrap_up = sum(|busy| busy.wrapping_up);
            vec![
                bar(tr!("console-agents-talking", count = talking), talking, Tone::Plain),
                bar(tr!("console-agents-ringing", count = ring), ring, Tone::Plain),
                bar(tr!("console-agents-wrap-up", count = wrap_up), wrap_up, Tone::Plain),
            ]
        }
        None => {
            // Older nodes report only the total of busy agents and the number of ringing contacts.
            let busy = sum(|agents| agents.busy);
            let ring = dashboard.queues.iter().map(|queue| queue.offered).sum::<u32>().min(busy);
            let others = busy - ring;
            vec![
                bar(tr!("console-agents-talking-or-wrap-up", count = others), others, Tone::Plain),
                bar(tr!("console-agents-ringing", count = ring), ring, Tone::Plain),
            ]
        }
    };
    let free = sum(|agents| agents.free);
    let not_ready = sum(|agents| agents.not_ready);
    let unreachable = sum(|agents| agents.unreachable);
    bars.extend([
        bar(tr!("console-agents-ready", count = free), free, Tone::Good),
        bar(tr!("console-agents-not-ready", count = not_ready), not_ready, Tone::Plain),
        bar(tr!("console-agents-unreachable", count = unreachable), unreachable, Tone::Critical),
    ]);
    // Non-zero only while a site is drained, lost or returning.
    let idle = sum(|agents| agents.out_of_service);
    if idle > 0 {
        bars.push(bar(tr!("console-agents-out-of-service", count = idle), idle, Tone::Warning));
    }
    bars
}

/// Draws one line per bar, including empty ones so that the list below does not move:
///
/// ```text
/// AGENTS  41 talking ████████████████
///         2 ringing  █
/// ```
fn draw_stacked(canvas: &mut Canvas<'_>, bars: &[Bar]) {
    let all: u32 = bars.iter().map(|bar| bar.count).sum();
    let x = canvas.draw_spans(
        KEY_HINT_WIDTH,
        0,
        &[(" ", Tone::Plain), (tr!("column-agents"), Tone::Title)],
    ) + GAP;
    let words = bars.iter().map(|bar| bar.label.width() as u16 + 1).max().unwrap_or(0);
    let room = canvas.area.width.saturating_sub(x + words);
    for (y, bar) in (0..).zip(bars) {
        let tone = if bar.count > 0 { bar.tone } else { Tone::Dim };
        canvas.text(x, y, words, &bar.label, tone);
        let drawn = graph::bar(canvas.appearance, bar.count.into(), all.into(), room);
        canvas.text(x + words, y, room, &drawn, bar.bar_tone());
    }
}

/// Draws `AGENTS  41 talking ████████  2 ringing █  9 ready ██  …`, or
/// `AGENTS  41 talking, 2 ringing, 9 ready, …` if the bars do not fit.
fn draw_line(canvas: &mut Canvas<'_>, bars: &[Bar]) {
    let all: u32 = bars.iter().map(|bar| bar.count).sum();
    let bars: Vec<_> = bars.iter().filter(|bar| bar.count > 0).collect();
    let width = canvas.area.width;
    let taken: u16 = bars.iter().map(|bar| bar.label.width() as u16 + GAP).sum();
    // No gap follows the last bar.
    let taken = taken.saturating_sub(GAP);
    // Drop the heading if the numbers need the space.
    let heading = format!(" {}  ", tr!("column-agents"));
    let fits = KEY_HINT_WIDTH + heading.width() as u16 + taken <= width;
    let heading = if fits { heading.as_str() } else { ": " };
    let mut x = canvas.draw_spans(KEY_HINT_WIDTH, 0, &[(heading, Tone::Title)]);
    // Each bar needs a leading space and at least one cell. If they do not fit, show only the
    // numbers.
    let room = width.checked_sub(x + taken + 2 * bars.len() as u16);
    let gap = if room.is_some() { "  " } else { ", " };
    for (at, bar) in bars.into_iter().enumerate() {
        let drawn = |room| graph::bar(canvas.appearance, bar.count.into(), all.into(), room);
        let drawn = room.map(|room| format!(" {}", drawn(room))).unwrap_or_default();
        let gap = if at == 0 { "" } else { gap };
        let parts =
            [(gap, Tone::Dim), (bar.label.as_str(), bar.tone), (drawn.as_str(), bar.bar_tone())];
        x = canvas.draw_spans(x, 0, &parts);
    }
}

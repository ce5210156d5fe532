//! The logged-in agents by state, as one stacked bar with a legend.

use cli::output::{AgentCounts, BusyCounts};
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::bar::draw_stacked;
use crate::components::canvas::Canvas;
use crate::components::pane::{Pane, content};
use crate::components::rich_text::{RichText, rich, with_numbers};
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::views::View;

/// The agents in one state.
struct Segment {
    count: u32,
    /// The count and the state's name.
    label: String,
    tone: Tone,
}

/// Returns the states that have agents.
fn segments(dashboard: &Dashboard) -> Vec<Segment> {
    let sum = |count: fn(&AgentCounts) -> u32| -> u32 {
        dashboard.sites.iter().map(|site| count(&site.agents_by_state)).sum()
    };
    let segment =
        |count, label: fn(u32) -> String, tone| Segment { count, label: label(count), tone };
    let ringing =
        |count| segment(count, |count| tr!("console-agents-ringing", count), Tone::Accent);
    let reported: Option<Vec<_>> = dashboard.sites.iter().map(|site| site.busy_agents).collect();
    let mut all = match reported {
        Some(busy) => {
            let sum = |count: fn(&BusyCounts) -> u32| -> u32 { busy.iter().map(count).sum() };
            vec![
                segment(
                    sum(|busy| busy.talking),
                    |count| tr!("console-agents-talking", count),
                    Tone::Data,
                ),
                ringing(sum(|busy| busy.ringing)),
                segment(
                    sum(|busy| busy.wrapping_up),
                    |count| tr!("console-agents-wrap-up", count),
                    Tone::WrapUp,
                ),
            ]
        }
        None => {
            // Older nodes report only the total of busy agents and the number of ringing contacts.
            let busy = sum(|agents| agents.busy);
            let offers = dashboard.queues.iter().map(|queue| queue.offered).sum::<u32>().min(busy);
            let label = |count| tr!("console-agents-talking-or-wrap-up", count);
            vec![segment(busy - offers, label, Tone::Data), ringing(offers)]
        }
    };
    all.extend([
        segment(
            sum(|agents| agents.free),
            |count| tr!("console-agents-available", count),
            Tone::Good,
        ),
        segment(
            sum(|agents| agents.not_ready),
            |count| tr!("console-agents-not-ready", count),
            Tone::Dim,
        ),
        segment(
            sum(|agents| agents.out_of_service),
            |count| tr!("console-agents-out-of-service", count),
            Tone::Warning,
        ),
        segment(
            sum(|agents| agents.unreachable),
            |count| tr!("console-agents-unreachable", count),
            Tone::Critical,
        ),
    ]);
    all.retain(|segment| segment.count > 0);
    all
}

/// Returns the roomiest legend that fits in `width`.
fn legend(segments: &[Segment], width: u16) -> RichText {
    let form = |(swatch, gap): (&str, &str)| {
        let entry = |it: &Segment| rich(swatch, it.tone).then(with_numbers(&it.label, Tone::Title));
        RichText::join(segments.iter().map(entry), gap)
    };
    let mut forms = [("■ ", "    "), ("■ ", "  "), ("■", " ")].into_iter().map(form);
    forms.find(|legend| legend.width() <= width).unwrap_or_else(|| form(("", " ")))
}

/// Draws the pane. If it is three rows high, the legend is set into the frame.
pub(in crate::view) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    dashboard: &Dashboard,
    has_focus: bool,
) {
    let (segments, inner) = (segments(dashboard), content(area));
    let count: u32 = segments.iter().map(|segment| segment.count).sum();
    let legend = legend(&segments, inner.width);
    let note = if inner.height > 1 { RichText::default() } else { legend.clone() };
    let summary = rich(tr!("console-agents-logged-in", count), Tone::Dim);
    let pane = Pane::keyed('4', &View::Agents.title()).summary(summary).note(note);
    let mut inner = pane.focused(has_focus).draw(canvas, area);
    let parts: Vec<_> = segments.iter().map(|segment| (segment.count, segment.tone)).collect();
    draw_stacked(&mut inner, &parts);
    inner.put(0, 1, &legend);
    if has_focus {
        canvas.clipped(area).symbol(1, 1, '▌', Tone::Accent);
    }
}

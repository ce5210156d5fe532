//! An option's predicted effect on each queue, and the course of its own queue's service level.

use std::cmp::Ordering;

use cli::commands::rebalance::wording;
use cli::output::{duration, estimate};
use client::rebalancing::{QueueBalance, QueueEffect, Rebalancing, RebalancingOption};
use i18n::{localise_static, tr};
use proto::api::v1::PredictedLevel;
use ratatui::layout::Rect;

use super::{forecast, level_tone};
use crate::components::bar::Gauge;
use crate::components::canvas::Canvas;
use crate::components::layout::{TWO_COLUMN_WIDTH_MIN, two_columns};
use crate::components::pane::Pane;
use crate::components::rich_text::{RichText, cells, rich};
use crate::components::theme::Tone;
use crate::components::wrap::wrap_paragraph;
use crate::data::format::capitalise;
use crate::state::model::Model;

const QUEUE_WIDTH: u16 = 13;
const LABEL_WIDTH: u16 = 9;
const LEVEL_WIDTH: u16 = 8;
const CHANGE_WIDTH: u16 = 12;
/// The rows of the option's title, its reason and a gap.
const HEADLINE_HEIGHT: u16 = 3;
/// The height at which the forecast is easy to read.
pub(super) const HEIGHT_MIN: u16 = 13;

/// Returns the height that shows every affected queue.
pub(super) fn height(option: &RebalancingOption) -> u16 {
    (1 + HEADLINE_HEIGHT + 3 * option.effects.len().min(8) as u16).max(HEIGHT_MIN)
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    area: Rect,
    model: &Model,
    balance: &Rebalancing,
    option: &RebalancingOption,
    course: &[PredictedLevel],
) {
    let target = |queue: &str| {
        balance.queues.iter().find(|it| it.queue == queue).map_or(0.0, |it| it.target)
    };
    let (area, beside) = if area.width >= TWO_COLUMN_WIDTH_MIN {
        two_columns(area)
    } else {
        (area, Rect::default())
    };
    let own = balance.queues.iter().find(|it| it.queue == option.queue);
    if let Some(queue) = own.filter(|_| !beside.is_empty()) {
        forecast::draw(canvas, beside, model, queue, course, balance.horizon_ms);
    }
    let horizon = tr!("console-prediction-horizon", horizon = duration(balance.horizon_ms));
    let pane = Pane::new(tr!("console-pane-prediction")).summary(rich(horizon, Tone::Dim));
    let canvas = &mut pane.draw(canvas, area);
    let (width, height) = (canvas.area.width, canvas.area.height);
    let has_room = usize::from(height.saturating_sub(HEADLINE_HEIGHT)) >= 2 * option.effects.len();
    let top = own.filter(|_| has_room).map_or(0, |queue| {
        draw_headline(canvas, option, queue);
        HEADLINE_HEIGHT
    });
    let height = height.saturating_sub(top);
    let canvas = &mut canvas.region(0, top, width, height);
    draw_agents(canvas, option);
    let step = if usize::from(height) + 1 >= 3 * option.effects.len() { 3 } else { 2 };
    for (y, effect) in (0..height.saturating_sub(1)).step_by(step).zip(&option.effects) {
        let target = target(&effect.queue);
        canvas.text(0, y, QUEUE_WIDTH - 1, &effect.queue, Tone::Title);
        let agents = match effect.agents_after.cmp(&effect.agents_before) {
            Ordering::Greater => {
                tr!("console-prediction-gains", count = effect.agents_after - effect.agents_before)
            }
            Ordering::Less => {
                tr!("console-prediction-gives", count = effect.agents_before - effect.agents_after)
            }
            Ordering::Equal => String::new(),
        };
        canvas.text(0, y + 1, QUEUE_WIDTH - 1, &agents, Tone::Dim);
        if effect.before.is_none() && effect.outbound_loss.is_some() {
            let costs = wording::donor_costs(effect).join(", ");
            canvas.text(QUEUE_WIDTH, y, width.saturating_sub(QUEUE_WIDTH), &costs, Tone::Warning);
            continue;
        }
        let queue = balance.queues.iter().find(|it| it.queue == effect.queue);
        if let Some(range) = queue.and_then(|it| it.predicted_range) {
            canvas.put_right(width, y, &rich(wording::range(Some(range)), Tone::Dim));
        }
        for (y, (label, level)) in
            (y..).zip(labels().into_iter().zip([effect.before, effect.after]))
        {
            let gauge = Gauge {
                target: Some(target),
                ..Gauge::new(level.unwrap_or(0.0), level_tone(level, target))
            };
            canvas.text(QUEUE_WIDTH, y, LABEL_WIDTH - 1, label, Tone::Dim);
            let gauge_width =
                width.saturating_sub(QUEUE_WIDTH + LABEL_WIDTH + LEVEL_WIDTH + CHANGE_WIDTH);
            canvas.put(QUEUE_WIDTH + LABEL_WIDTH, y, &gauge.render(gauge_width));
            canvas.put_right(width.saturating_sub(CHANGE_WIDTH), y, &figure(level, target));
        }
        canvas.put_right(width, y + 1, &change(effect));
    }
}

/// Draws the option's title, the key that applies it, and the state of the queue that it helps.
fn draw_headline(canvas: &mut Canvas<'_>, option: &RebalancingOption, queue: &QueueBalance) {
    let (width, key) = (canvas.area.width, format!("d {}", capitalise(localise_static("apply"))));
    let key_x = width.saturating_sub(cells(&key) + 2);
    canvas.text(0, 0, key_x.saturating_sub(1), &capitalise(&wording::title(option)), Tone::Title);
    canvas.badge(key_x, 0, &key, Tone::Accent);
    let waiting: u32 = queue.sites.iter().map(|site| site.waiting).sum();
    let staffing = wording::staffing(queue);
    let need = tr!("console-prediction-need", queue = queue.queue, waiting, staffing);
    canvas.text(0, 1, width, &need, Tone::Dim);
}

fn labels() -> [&'static str; 2] {
    [tr!("console-prediction-without"), tr!("console-prediction-with")]
}

fn figure(level: Option<f64>, target: f64) -> RichText {
    let tone = level_tone(level, target).problem_or(Tone::Plain);
    rich(tone.flag(&estimate(level)), tone)
}

/// Returns the change in service level, in points.
fn change(effect: &QueueEffect) -> RichText {
    let levels = effect.before.zip(effect.after);
    // The displayed levels are rounded, and must add up.
    let percent = |level: f64| (level * 100.0).round() as i32;
    let points = levels.map_or(0, |(before, after)| percent(after) - percent(before));
    let text = tr!("console-prediction-points", count = points.unsigned_abs());
    match points {
        0 => RichText::default(),
        1.. => rich(format!("↑ {text}"), Tone::Good),
        _ => rich(format!("↓ {text}"), Tone::Plain),
    }
}

/// Names the option's agents below the effects, if there is room.
fn draw_agents(canvas: &mut Canvas<'_>, option: &RebalancingOption) {
    let (top, area) = (3 * option.effects.len().min(100) as u16, canvas.area);
    if !option.agents.is_empty() && top < area.height {
        let text = tr!("console-prediction-agents", agents = option.agents.join(", "));
        let lines = wrap_paragraph(&text, area.width, Tone::Dim);
        canvas.region(0, top, area.width, area.height - top).put_lines(&lines);
    }
}

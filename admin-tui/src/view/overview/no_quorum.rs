//! The overview without a quorum: what has happened, and the steps that restore the quorum.

use cli::audit_log::shell_quote;
use cli::output::duration;
use i18n::tr;
use ratatui::layout::Rect;

use crate::components::big_text::block_letters;
use crate::components::canvas::Canvas;
use crate::components::layout::{
    TWO_COLUMN_WIDTH_MIN, is_compact, take_bottom, take_top, two_columns,
};
use crate::components::pane::{Pane, interior};
use crate::components::rich_text::{RichText, cells, rich};
use crate::components::theme::{Ground, Tone};
use crate::components::tile::{SHORT_TILE_HEIGHT, TALL_TILE_HEIGHT};
use crate::components::wrap::wrap_paragraph;
use crate::data::dashboard::Dashboard;
use crate::data::topology::{Quorum, is_unreachable, is_voter, node_name};
use crate::state::model::Model;
use crate::view::panes::{events, kpis};
use crate::view::topology;

/// The minimum view height for the headline in block letters and for large digits.
const TALL_HEIGHT_MIN: u16 = 30;
/// The minimum view height for the KPI tiles.
const KPI_HEIGHT_MIN: u16 = 19;
/// The height of the sites pane above the events.
const SITES_HEIGHT: u16 = 15;
/// The indentation of a step's text, after its number.
const INDENT: u16 = 3;

/// One way to restore the quorum.
struct Remedy {
    title: String,
    explanation: String,
    command: String,
    is_last_resort: bool,
}

/// Returns the remedies, in the order of the operations guide.
fn remedies(dashboard: &Dashboard) -> [Remedy; 4] {
    let site = &dashboard.freshness.site;
    let missing: Vec<_> =
        dashboard.nodes.iter().filter(|node| is_voter(node) && is_unreachable(node)).collect();
    let others = dashboard.nodes.iter().filter(|node| node.id != dashboard.freshness.node);
    let witness = missing.iter().copied().chain(others).min_by_key(|node| node.site == *site);
    let address = witness.map_or("ADDRESS".into(), |node| shell_quote(&node.address));
    let names: Vec<_> = missing.into_iter().map(node_name).collect();
    let start = match names.is_empty() {
        true => tr!("console-remedy-start-any").into(),
        false => tr!("console-remedy-start", nodes = names.join(", ")),
    };
    let remedy = |title, explanation, command: &str| Remedy {
        title,
        explanation,
        command: command.into(),
        is_last_resort: false,
    };
    let check = format!("quorumcall cluster status --endpoint {address}");
    let installation = i18n::Installation::current();
    let (restart, recover) = (installation.start_command(), installation.recover_command());
    [
        remedy(
            tr!("console-remedy-check").into(),
            tr!("console-remedy-check-detail", site),
            &check,
        ),
        remedy(start, tr!("console-remedy-start-detail").into(), &restart),
        remedy(
            tr!("console-remedy-repair", site),
            tr!("console-remedy-repair-detail").into(),
            "quorumcall node list",
        ),
        Remedy {
            is_last_resort: true,
            ..remedy(
                tr!("console-remedy-recover").into(),
                tr!("console-remedy-recover-detail").into(),
                &recover,
            )
        },
    ]
}

/// Returns the command of each remedy, which also serves as its row id.
pub(super) fn commands(dashboard: &Dashboard) -> Vec<String> {
    remedies(dashboard).map(|remedy| remedy.command).into()
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    model: &Model,
    dashboard: &Dashboard,
    selected: Option<&str>,
) {
    let mut area = canvas.area;
    if is_compact(model.size) {
        canvas.clipped(take_top(&mut area, 1)).put(1, 0, &kpis::summary_line(model, dashboard));
        canvas.clipped(take_top(&mut area, 1)).put(1, 0, &topology::status_strip(model, dashboard));
        return draw_remedies(&mut canvas.clipped(area), dashboard, selected);
    }
    let is_tall = area.height >= TALL_HEIGHT_MIN;
    if area.height >= KPI_HEIGHT_MIN {
        let tiles =
            take_bottom(&mut area, if is_tall { TALL_TILE_HEIGHT } else { SHORT_TILE_HEIGHT });
        kpis::draw(canvas, tiles, model, dashboard);
    }
    let lines = headline(model, dashboard, is_tall);
    let mut banner = canvas.clipped(take_top(&mut area, lines.len() as u16));
    (0..).zip(&lines).for_each(|(y, line)| banner.put_centred(y, line));
    banner.paint(Ground::Outage);

    let Quorum { available, needed, .. } = Quorum::of(dashboard);
    let summary = match needed.saturating_sub(available) {
        0 => String::new(),
        count => tr!("console-remedy-voters-missing", count),
    };
    let mut pane =
        Pane::new(tr!("console-pane-remedies")).summary(rich(summary, Tone::Dim)).focused(true);
    if area.width >= TWO_COLUMN_WIDTH_MIN {
        let mut right;
        (area, right) = two_columns(area);
        if right.height >= SITES_HEIGHT + 4 {
            let height = (right.height / 3).min(right.height - SITES_HEIGHT);
            events::draw(canvas, take_bottom(&mut right, height), model, dashboard, None);
        }
        topology::draw(canvas, right, model, dashboard, None);
    } else {
        pane = pane.note(topology::status_strip(model, dashboard));
    }
    pane.draw(canvas, area);
    draw_remedies(&mut canvas.clipped(interior(area)), dashboard, selected);
}

/// Returns the lines of the red banner.
fn headline(model: &Model, dashboard: &Dashboard, is_tall: bool) -> Vec<RichText> {
    let (title, width) = (tr!("console-banner-no-quorum"), model.size.0);
    let letters = block_letters(title)
        .filter(|rows| is_tall && model.appearance.unicode && cells(&rows[0]) < width);
    let mut lines = match &letters {
        Some(rows) => {
            [String::new()].iter().chain(rows).map(|row| rich(row, Tone::Title)).collect()
        }
        None => Vec::new(),
    };
    let site = &dashboard.freshness.site;
    let stopped = match dashboard.age_ms(model.now) {
        Some(ms) => tr!("console-no-quorum-since", time = duration(ms / 1_000 * 1_000), site),
        None => tr!("console-no-quorum-since-start", site),
    };
    let Quorum { available, voters, needed, .. } = Quorum::of(dashboard);
    let votes = match available < needed {
        true => tr!("console-no-quorum-voters", available, voters, needed),
        false => tr!("console-no-quorum-no-leader", available, voters),
    };
    let sentences = match cells(&stopped) + cells(&votes) + 3 <= width {
        true => vec![format!("{stopped} {votes}"), tr!("console-no-quorum-effect").into()],
        false => vec![stopped, votes, tr!("console-no-quorum-effect").into()],
    };
    lines.extend(sentences.iter().flat_map(|text| wrap_paragraph(text, width - 2, Tone::Title)));
    lines.extend(letters.map(|_| RichText::default()));
    lines
}

/// Draws the remedies. If space is short, only the selected one shows its explanation, and the list
/// scrolls to it.
fn draw_remedies(canvas: &mut Canvas<'_>, dashboard: &Dashboard, selected: Option<&str>) {
    let (remedies, Rect { width, height, .. }) = (remedies(dashboard), canvas.area);
    let room = width.saturating_sub(INDENT + 2);
    let is_selected = |remedy: &Remedy| Some(&*remedy.command) == selected;
    let block = |remedy: &Remedy, is_explained: bool| {
        let tone = if remedy.is_last_resort { Tone::Warning } else { Tone::Title };
        let mut lines = wrap_paragraph(&remedy.title, room, tone.bold());
        if is_explained {
            lines.extend(wrap_paragraph(&remedy.explanation, room, Tone::Plain));
        }
        let tone = if remedy.is_last_resort { Tone::Plain } else { Tone::Accent };
        lines.extend(wrap_paragraph(&format!("$ {}", remedy.command), room, tone));
        lines
    };
    let length =
        |blocks: &[Vec<RichText>]| blocks.iter().map(|block| block.len() as u16).sum::<u16>();
    let mut blocks = remedies.each_ref().map(|remedy| block(remedy, true));
    if length(&blocks) > height {
        blocks = remedies.each_ref().map(|remedy| {
            block(remedy, is_selected(remedy) && block(remedy, true).len() <= height.into())
        });
    }
    let gap = height.saturating_sub(length(&blocks)) / blocks.len() as u16;
    let last = remedies.iter().position(is_selected).unwrap_or(0);
    let first = (0..last).find(|first| length(&blocks[*first..=last]) <= height).unwrap_or(last);
    let mut y = gap.min(1);
    for (at, (remedy, lines)) in remedies.iter().zip(&blocks).enumerate().skip(first) {
        let number = match remedy.is_last_resort {
            true => rich(Tone::Warning.symbol(), Tone::Warning),
            false => rich(format!("{}.", at + 1), Tone::Title),
        };
        canvas.put(1, y, &number);
        canvas.region(1 + INDENT, y, room, lines.len() as u16).put_lines(lines);
        if is_selected(remedy) {
            canvas.select_rows(y, lines.len() as u16);
        }
        y += lines.len() as u16 + gap.min(2);
    }
}

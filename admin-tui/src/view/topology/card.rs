//! One site's box in the diagram: its state, its nodes and its agents.

use cli::output::{duration, round_for_display};
use cli::status::NodeRow;
use i18n::{localise_static, tr};
use ratatui::layout::Rect;

use crate::components::bar::Gauge;
use crate::components::canvas::Canvas;
use crate::components::pane::{Border, Pane, content};
use crate::components::rich_text::{RichText, cells, rich, with_numbers};
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};
use crate::data::topology::{is_unreachable, node_name};
use crate::state::model::Model;
use crate::view::tabs::sites;

/// The maximum number of nodes that get a line each. More share one line of symbols.
const NODE_LINES_MAX: usize = 3;
/// The minimum content width for a node's role beside its name.
const ROLE_WIDTH_MIN: u16 = 21;

/// A site and the screen area of its box.
pub(super) struct Card<'a> {
    pub site: &'a Site,
    pub area: Rect,
}

/// Returns the number of lines that a site's nodes need in its box.
pub(super) fn node_lines(site: &Site) -> u16 {
    if site.nodes.len() > NODE_LINES_MAX { 1 } else { site.nodes.len() as u16 }
}

/// Returns a node's status symbol and its tone.
fn node_symbol(
    model: &Model,
    dashboard: &Dashboard,
    site: &Site,
    node: &NodeRow,
) -> (&'static str, Tone) {
    let tone = match node.state {
        _ if super::is_unknown(model, dashboard) => Tone::Dim,
        _ if site.is_shut_down_as_planned() => Tone::Dim,
        "leading" => return ("★", Tone::Accent),
        // During a drill, the site's nodes still run but do not serve.
        _ if site.state == "lost" => Tone::Critical,
        "following" | "leaderless" => Tone::Good,
        "silent" | "halted" => Tone::Critical,
        _ => Tone::Warning,
    };
    (tone.symbol(), tone)
}

fn nodes<'a>(dashboard: &'a Dashboard, site: &'a Site) -> impl Iterator<Item = &'a NodeRow> {
    dashboard.nodes.iter().filter(|node| node.site == site.id)
}

/// Returns one symbol per node of a site.
pub(super) fn node_symbols(model: &Model, dashboard: &Dashboard, site: &Site) -> RichText {
    let symbols = nodes(dashboard, site).map(|node| node_symbol(model, dashboard, site, node));
    RichText::join(symbols.map(|(symbol, tone)| rich(symbol, tone)), " ")
}

impl Card<'_> {
    pub(super) fn draw(
        &self,
        canvas: &mut Canvas<'_>,
        model: &Model,
        dashboard: &Dashboard,
        is_selected: bool,
    ) {
        let (site, Rect { width, height, .. }) = (self.site, content(self.area));
        let (tone, state) = sites::state(model, dashboard, site);
        let is_down = site.silent || site.state == "lost";
        let down_for = nodes(dashboard, site)
            .filter(|node| is_unreachable(node))
            .filter_map(|node| node.heard_ms)
            .min();
        let down_for = down_for.filter(|_| is_down).map(|ms| duration(round_for_display(ms)));
        let summary = match &down_for {
            _ if super::is_unknown(model, dashboard) => RichText::default(),
            Some(time) if width >= ROLE_WIDTH_MIN => {
                rich(format!("{} {time}", state.to_uppercase()), tone.bold())
            }
            _ if tone.is_problem() => rich(state.to_uppercase(), tone.bold()),
            _ if width >= ROLE_WIDTH_MIN => rich(tr!("console-site-up"), Tone::Good),
            _ if nodes(dashboard, site).any(|node| node.state == "leading") => {
                rich(tr!("console-site-leader"), Tone::Accent)
            }
            _ => RichText::default(),
        };
        let name = rich(if is_selected { "▌" } else { "" }, Tone::Accent)
            .and(&site.id, tone.problem_or(Tone::Title).bold());
        let mut facts = self.facts(model, dashboard, width);
        if tone.is_problem() && name.width() + summary.width() + 2 > width {
            facts.insert(0, rich(tone.flag(state), tone));
        }
        facts.extend(
            down_for
                .filter(|_| width < ROLE_WIDTH_MIN)
                .map(|time| rich(tr!("console-site-last-seen", time), Tone::Dim)),
        );
        let mut lines: Vec<_> = nodes(dashboard, site)
            .map(|node| self.node_line(model, dashboard, node, width))
            .collect();
        if lines.len() > NODE_LINES_MAX || lines.len() >= height.into() {
            lines = vec![node_symbols(model, dashboard, site)];
        }
        lines.extend(facts);
        let frame = tone.problem_or(if is_selected { Tone::Accent } else { Tone::Data });
        let pane = Pane::titled(name)
            .summary(summary)
            .frame(frame, if is_down { Border::Dashed } else { Border::Rounded });
        pane.draw(canvas, self.area).put_lines(&lines);
    }

    fn node_line(
        &self,
        model: &Model,
        dashboard: &Dashboard,
        node: &NodeRow,
        width: u16,
    ) -> RichText {
        let (symbol, tone) = node_symbol(model, dashboard, self.site, node);
        let line = rich(symbol, tone).and(format!(" {}", node_name(node)), Tone::Plain);
        let role = match (node.state, node.role) {
            ("leading", _) => rich(tr!("console-site-leader"), Tone::Accent),
            ("following" | "leaderless", "voter") => rich(localise_static("follower"), Tone::Dim),
            ("following" | "leaderless", role) => rich(localise_static(role), Tone::Dim),
            ("silent", _) => rich(tr!("state-unreachable"), Tone::Dim),
            (state, _) => rich(localise_static(state), Tone::Dim),
        };
        match width.checked_sub(line.width() + role.width()) {
            Some(gap @ 1..) if width >= ROLE_WIDTH_MIN => {
                line.and(" ".repeat(gap.into()), Tone::Plain).then(role)
            }
            _ => line,
        }
    }

    /// Returns the lines below the nodes, most important first.
    fn facts(&self, model: &Model, dashboard: &Dashboard, width: u16) -> Vec<RichText> {
        let site = self.site;
        let (agents, plain) =
            (&site.agents_by_state, |text: String| with_numbers(&text, Tone::Plain));
        let waiting =
            with_numbers(&tr!("console-waiting-count", count = site.waiting), Tone::Waiting);
        if let Some(island) = sites::island(model, dashboard, site) {
            return vec![
                plain(tr!("agent-count", count = island.agents)),
                plain(tr!("console-contact-count", count = island.contacts)),
            ];
        }
        if site.silent || site.state == "lost" {
            if !dashboard.freshness.has_recent_leader() {
                return Vec::new();
            }
            let count = agents.unreachable;
            let elsewhere = site.agents_at.iter().filter(|at| at.site != site.id);
            if let (0, moved @ 1..) = (count, elsewhere.map(|at| at.connected).sum::<u32>()) {
                let agents = tr!("agent-count", count = moved);
                return vec![plain(format!("{agents} {}", tr!("console-topology-moved"))), waiting];
            }
            let forms = [
                tr!("console-site-agents-unreachable", count),
                tr!("console-agents-unreachable", count),
            ];
            let text = &forms[usize::from(cells(&forms[0]) > width)];
            return vec![
                with_numbers(text, if count > 0 { Tone::Critical } else { Tone::Plain }),
                waiting,
            ];
        }
        if site.agents == 0
            && nodes(dashboard, site).next().is_some_and(|node| node.role == "witness")
        {
            return vec![rich(tr!("console-site-witness"), Tone::Dim)];
        }
        // Agents who came from a site that is out of service.
        let displaced =
            dashboard.sites.iter().filter(|other| !other.is_serving() && other.id != site.id);
        let guests: u64 =
            displaced.map(|other| u64::from(other.agents_connected_at(&site.id))).sum();
        let before = if guests > 0 {
            format!("{} → ", site.agents.saturating_sub(guests))
        } else {
            String::new()
        };
        let staffed = agents.busy + agents.free;
        let busy = Gauge::new(f64::from(agents.busy) / f64::from(staffed.max(1)), Tone::Data);
        let busy_label = with_numbers(
            &format!(" {}", tr!("console-agents-busy", count = agents.busy)),
            Tone::Plain,
        );
        vec![
            rich(before, Tone::Dim).then(plain(tr!("agent-count", count = site.agents))),
            plain(tr!("console-agents-available", count = agents.free)),
            waiting,
            busy.render(width.saturating_sub(busy_label.width().max(9))).then(busy_label),
        ]
    }
}

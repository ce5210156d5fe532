//! How a link between two sites is drawn.

use i18n::tr;

use crate::components::rich_text::{RichText, rich};
use crate::components::stroke::Stroke;
use crate::components::theme::Tone;
use crate::data::dashboard::{Dashboard, Site};
use crate::data::format::round_trip;
use crate::data::topology::Link;

/// Returns the stroke of the link between two sites, and its round trip or state.
pub(super) fn style(dashboard: &Dashboard, one: &Site, other: &Site) -> (Stroke, RichText) {
    let dashed = |tone| Stroke { tone, is_dashed: true };
    // Without a leader, two sites that the node cannot reach may still reach each other.
    let has_leader = dashboard.freshness.has_recent_leader();
    let is_lost = [one, other].iter().any(|site| site.state == "lost" || site.silent && has_leader);
    match Link::between(dashboard, &one.id, &other.id) {
        _ if one.is_shut_down_as_planned() || other.is_shut_down_as_planned() => {
            (dashed(Tone::Dim), RichText::default())
        }
        // A lost site's last round trip is stale.
        Link::Up { round_trip_us } if !is_lost => (
            Stroke { tone: Tone::Data, is_dashed: false },
            rich(round_trip(round_trip_us), Tone::Plain),
        ),
        Link::Unknown if !is_lost => (dashed(Tone::Dim), rich("?", Tone::Dim)),
        _ => (
            dashed(Tone::Critical),
            rich(Tone::Critical.flag(tr!("console-link-down-short")), Tone::Critical),
        ),
    }
}

/// Returns the number of contacts from `origin` that agents at `site` handle, after `arrow`. Empty
/// if there are none.
pub(super) fn flow(dashboard: &Dashboard, arrow: &str, origin: &Site, site: &Site) -> RichText {
    match origin.contacts_at(&site.id) {
        // Without a leader, the count is out of date.
        _ if !dashboard.freshness.has_recent_leader() => RichText::default(),
        0 => RichText::default(),
        count => rich(format!("{arrow} {count}"), Tone::Accent),
    }
}

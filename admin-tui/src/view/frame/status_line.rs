//! The status line: the verdict, the facts that it rests on, and the session's access.

use cli::output::duration;
use client::CURRENT_MS_MAX;
use i18n::tr;

use crate::components::canvas::Canvas;
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::{Ground, Ink, Tone};
use crate::data::dashboard::Dashboard;
use crate::data::format::{clock_minutes, clock_seconds};
use crate::data::topology::{Quorum, node_name};
use crate::state::model::Model;
use crate::state::verdict::Verdict;

/// The fields of the status line, from left to right.
#[derive(Clone, Copy)]
enum Field {
    Cluster,
    Quorum,
    Confirmed,
    Leader,
    Tolerance,
    User,
    Access,
    Clock,
}

/// The order in which fields are shortened on a narrow terminal. Each mention moves a field to its
/// next form, and a field without further forms is dropped.
const SHORTENING_ORDER: [Field; 16] = [
    Field::Confirmed,
    Field::Tolerance,
    Field::Leader,
    Field::Clock,
    Field::User,
    Field::Access,
    Field::Tolerance,
    Field::Confirmed,
    Field::Clock,
    Field::Confirmed,
    Field::Quorum,
    Field::Leader,
    Field::Tolerance,
    Field::Confirmed,
    Field::Cluster,
    Field::Quorum,
];

pub(super) fn draw(canvas: &mut Canvas<'_>, model: &Model, dashboard: &Dashboard) {
    let (verdict, width) = (Verdict::of(model, dashboard), canvas.area.width);
    let badge = format!("{} {}", verdict.tone().symbol(), verdict.text());
    let start = match verdict {
        Verdict::NoQuorum => 2 + canvas.put(1, 0, &rich(badge, Tone::Title)),
        _ => 1 + canvas.badge(0, 0, &badge, verdict.tone()),
    };
    let fields = fields(model, dashboard, verdict);
    let mut forms = fields.each_ref().map(|forms| &forms[..]);
    let gap = if width < 100 { 1 } else { 3 };
    let mut steps = SHORTENING_ORDER.into_iter();
    let (left, right) = loop {
        let join = |fields: &[&[RichText]], separator| {
            RichText::join(fields.iter().filter_map(|forms| forms.first().cloned()), separator)
        };
        let (left, right) = forms.split_at(Field::User as usize);
        let (left, right) = (join(left, "  "), join(right, if width < 100 { " " } else { "  " }));
        match steps.next().filter(|_| start + left.width() + right.width() + gap + 1 > width) {
            Some(field) => forms[field as usize] = &forms[field as usize][1..],
            None => break (left, right),
        }
    };
    canvas.put(start, 0, &left);
    canvas.put_right(width - 1, 0, &right);
    canvas.paint(if verdict == Verdict::NoQuorum { Ground::Outage } else { Ground::Surface });
}

fn labelled(label: &str, value: impl Into<String>, ink: impl Into<Ink>) -> RichText {
    rich(format!("{label} "), Tone::Dim).and(value, ink)
}

/// Returns the forms of each field, longest first.
fn fields(model: &Model, dashboard: &Dashboard, verdict: Verdict) -> [Vec<RichText>; 8] {
    let freshness = &dashboard.freshness;
    let quorum = Quorum::of(dashboard);
    let is_unknown = matches!(verdict, Verdict::NoResponse | Verdict::Stale);
    let flagged =
        |is_problem: bool| if is_problem { Tone::Warning.bold() } else { Tone::Plain.into() };

    let Quorum { available, voters, needed, .. } = quorum;
    let count = if is_unknown { format!("?/{voters}") } else { format!("{available}/{voters}") };
    let count =
        labelled(tr!("console-status-quorum"), count, flagged(is_unknown || available < voters));
    let shortfall = if available < needed {
        format!(", {}", tr!("console-status-need", needed))
    } else {
        String::new()
    };

    let age_ms = dashboard.age_ms(model.now);
    let age = match age_ms {
        Some(ms) if ms < 10_000 => {
            tr!("console-age-seconds", whole = ms / 1_000, tenths = ms % 1_000 / 100)
        }
        Some(ms) => duration(ms / 1_000 * 1_000),
        None => "?".into(),
    };
    let (confirmed, age_ink) =
        (tr!("console-status-confirmed"), flagged(age_ms.is_none_or(|ms| ms > CURRENT_MS_MAX)));

    let leader = dashboard.nodes.iter().find(|node| Some(node.id) == freshness.leader);
    let leader = leader.map_or_else(|| tr!("console-status-no-leader").into(), node_name);
    let leader = if is_unknown { "?".into() } else { leader };

    let tolerance: [RichText; 3] = match verdict {
        _ if is_unknown => Default::default(),
        Verdict::NoQuorum | Verdict::Island => {
            let node = format!("{}-{}", freshness.site, freshness.node);
            let via = tr!("console-status-via", node);
            [tr!("console-status-seen-from", node), via.clone(), via]
                .map(|text| rich(text, Tone::Plain))
        }
        _ => fault_tolerance(&quorum, model.resilience.single_points(model.now)),
    };
    // Log time is frozen without a quorum.
    let now_ms = dashboard.now_ms(model.now) + freshness.frozen_ms();
    let mut fields = [
        vec![rich(&freshness.cluster, Tone::Title)],
        vec![count.clone().and(shortfall, Tone::Plain), count],
        vec![
            labelled(confirmed, tr!("time-ago", duration = age), age_ink),
            labelled(confirmed, &age, age_ink),
            rich(tr!("time-ago", duration = age), age_ink),
            rich(age, age_ink),
        ],
        vec![
            labelled(tr!("label-leader"), &leader, Tone::Plain),
            rich("★ ", Tone::Accent).and(leader, Tone::Plain),
        ],
        tolerance.into(),
        vec![rich(&dashboard.viewer.principal, Tone::Dim)],
        access(model).into(),
        vec![rich(clock_seconds(now_ms), Tone::Plain), rich(clock_minutes(now_ms), Tone::Plain)],
    ];
    // An island is its own quorum and leader, which says nothing about the cluster's.
    if verdict == Verdict::Island {
        let none = tr!("console-status-no-leader");
        fields[Field::Quorum as usize].fill(labelled(
            tr!("console-status-quorum"),
            none,
            flagged(true),
        ));
        fields[Field::Confirmed as usize].fill(RichText::default());
        fields[Field::Leader as usize].fill(RichText::default());
    }
    fields
}

/// Returns the forms of the fault tolerance. `single_points` is the number of single points of failure;
/// while it is unknown, the claim is limited to the quorum.
fn fault_tolerance(quorum: &Quorum, single_points: Option<usize>) -> [RichText; 3] {
    let warning = Tone::Warning.bold();
    let labels = match single_points {
        Some(count @ 1..) => {
            let long = tr!("resilience-summary", count);
            return [long.clone(), long, tr!("console-status-single-points-short", count)]
                .map(|text| rich(Tone::Warning.flag(&text), warning));
        }
        None if quorum.available > quorum.needed => {
            let long = tr!("console-status-quorum-tolerates");
            [long, long, tr!("console-status-quorum-tolerates-short")]
        }
        _ => [tr!("console-status-tolerates"); 3],
    };
    let ink = if quorum.survives_site_loss { Tone::Plain.into() } else { warning };
    let [long, short] = tolerance(quorum);
    [
        labelled(labels[0], long, ink),
        labelled(labels[1], &short, ink),
        labelled(labels[2], short, ink),
    ]
}

/// Returns the long and short names of the largest failure that the quorum would survive.
fn tolerance(quorum: &Quorum) -> [String; 2] {
    match quorum.available.saturating_sub(quorum.needed) {
        _ if quorum.survives_site_loss => {
            [tr!("console-tolerance-site-loss").into(), tr!("console-tolerance-site").into()]
        }
        0 => [(); 2].map(|()| tr!("console-tolerance-none").into()),
        count => [(); 2].map(|()| tr!("console-tolerance-nodes", count)),
    }
}

/// Returns the long and short forms of the session's access.
fn access(model: &Model) -> [RichText; 2] {
    match model.elevation_left_ms() {
        Some(left_ms) => {
            let step = if left_ms >= 60_000 { 60_000 } else { 1_000 };
            let left = duration(left_ms / step * step);
            [tr!("console-read-write", left), format!("RW {left}")]
                .map(|text| rich(text, Tone::Key))
        }
        None => [tr!("console-read-only-badge"), "RO"].map(|text| rich(text, Tone::Plain)),
    }
}

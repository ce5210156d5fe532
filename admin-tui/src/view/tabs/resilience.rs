//! The failure matrix as a list.

use cli::output::{duration, round_for_display};
use i18n::resilience::{
    describe_overdue_gateways, describe_scenario, describe_verdict, describe_weakness,
};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::failure_assessment::Verdict;

use super::local_list::{EXTRA_WIDTH, ListSpec, SortKey};
use crate::components::columns::{Column, number, text, wide};
use crate::components::list::{ListState, Listing, cell, count_cell, styled_cell};
use crate::components::rich_text::{RichText, rich};
use crate::components::theme::Tone;
use crate::data::failover::Loss;
use crate::data::format::{NO_VALUE, clock_minutes};
use crate::data::resilience::{drill_command, row_id, scenario};
use crate::data::views::View;
use crate::state::model::Model;

const fn columns(more: u16) -> [Column; 9] {
    [
        text("FAILURE", 22, 0),
        text("VERDICT", 11, 0),
        number("QUORUM", 6, 1),
        number("RECOVERY", 6 + more, 3),
        number("RESCUE", 6, 6),
        number("SL NOW", 6, 2),
        number("SL PEAK", 7, 4),
        text("DRILLED", 8, 5),
        wide("WEAKNESS", 24, 7),
    ]
}

const SPEC: ListSpec<api::FailureAssessment> = ListSpec {
    columns: [&columns(0), &columns(EXTRA_WIDTH)],
    empty_text: "no failures to assess",
    id: row_id,
    search_text: |row| row.weaknesses.iter().map(describe_weakness).collect::<Vec<_>>().join("\n"),
    sortable_columns: &[2, 3, 4, 5, 6, 7],
    sort_key: |row, column| {
        let per_mille = |level: Option<f64>| level.map_or(0, |level| (level * 1_000.0) as u64);
        SortKey::Number(match column {
            2 => row.voters_left.into(),
            3 => row.recovery_ms.unwrap_or(u64::MAX),
            4 => row.callers_to_rescue.into(),
            5 => per_mille(row.service_level),
            6 => per_mille(row.peak_service_level),
            _ => row.drill.as_ref().map_or(0, |drill| drill.started_ms),
        })
    },
};

pub(crate) fn tone(verdict: Verdict) -> Tone {
    match verdict {
        Verdict::Tolerated => Tone::Good,
        Verdict::Degraded => Tone::Warning,
        Verdict::Critical => Tone::Critical,
        Verdict::Unspecified => Tone::Dim,
    }
}

pub(crate) fn name(row: &api::FailureAssessment) -> String {
    describe_scenario(&scenario(row))
}

fn verdict_text(row: &api::FailureAssessment) -> String {
    format!("{} {}", tone(row.verdict()).symbol(), describe_verdict(row.verdict()))
}

/// Formats a service level as `76%`. It is rounded down, so that a missed target never looks met.
pub(crate) fn level_text(level: Option<f64>) -> String {
    level.map_or_else(|| NO_VALUE.into(), |it| format!("{}%", (it * 1_000.0).round() as u64 / 10))
}

pub(crate) fn time_text(ms: Option<u64>) -> String {
    ms.map_or_else(|| NO_VALUE.into(), duration)
}

/// Formats the age of a drill as `3d ago`.
pub(crate) fn drill_age(drill: &api::DrillMeasurement, now_ms: u64) -> String {
    let age_ms = round_for_display(now_ms.saturating_sub(drill.started_ms));
    let unit_ms = [86_400_000, 3_600_000, 60_000].into_iter().find(|unit| age_ms >= *unit);
    tr!("time-ago", duration = duration(unit_ms.map_or(age_ms, |unit| age_ms / unit * unit)))
}

/// Returns the recovery time that a drill measured, with its age.
fn drill_text(row: &api::FailureAssessment, now_ms: u64) -> String {
    match &row.drill {
        Some(drill) => {
            let time = duration(drill.recovery_ms.unwrap_or(drill.pause_ms));
            format!("{time}, {}", drill_age(drill, now_ms))
        }
        None if drill_command(row).is_some() => tr!("console-resilience-not-drilled").into(),
        None => NO_VALUE.into(),
    }
}

pub(crate) fn listing<'a>(model: &'a Model, list_state: &ListState) -> Listing<'a> {
    let resilience = &model.resilience;
    if resilience.matrix.is_none() {
        return Listing::empty(list_state);
    }
    let now_ms = model.now_ms();
    let mut listing = SPEC.build_listing(resilience.rows(), list_state, move |row| {
        let quorum_tone = if row.keeps_quorum { Tone::Plain } else { Tone::Critical };
        let drill_tone = if row.drill.is_some() { Tone::Plain } else { Tone::Dim };
        vec![
            cell(name(row)),
            styled_cell(verdict_text(row), tone(row.verdict())),
            styled_cell(
                quorum_tone.flag(&format!("{}/{}", row.voters_left, row.voters)),
                quorum_tone,
            ),
            cell(time_text(row.recovery_ms)),
            count_cell(row.callers_to_rescue),
            cell(level_text(row.service_level)),
            cell(level_text(row.peak_service_level)),
            styled_cell(drill_text(row, now_ms), drill_tone),
            cell(row.weaknesses.first().map(describe_weakness).unwrap_or_default()),
        ]
    });
    let (columns, width) = (&mut listing.columns, model.size.0);
    columns[0] = columns[0].fitted(resilience.rows().map(name), (width / 3 + 2).max(22));
    columns[1] = columns[1].fitted(resilience.rows().map(verdict_text), 14);
    columns[7] = columns[7].fitted(resilience.rows().map(|row| drill_text(row, now_ms)), 24);
    listing
}

/// Returns the list's footnote: a caveat, or else the service levels without a failure.
pub(crate) fn note(model: &Model) -> RichText {
    let resilience = &model.resilience;
    let Some(matrix) = &resilience.matrix else { return RichText::default() };
    let response = &matrix.response;
    if resilience.lacks_pairs() {
        return rich(tr!("console-resilience-loading-pairs"), Tone::Dim);
    }
    if let Some(text) = describe_overdue_gateways(&response.overdue_gateways) {
        return rich(Tone::Warning.flag(&text), Tone::Warning);
    }
    if response.incomplete {
        return rich(Tone::Warning.flag(tr!("console-resilience-incomplete")), Tone::Warning);
    }
    if let Some(problem) = response.backup_weaknesses.iter().find(|it| it.is_alarm) {
        return rich(Tone::Warning.flag(&i18n::backups::describe_problem(problem)), Tone::Warning);
    }
    let now = level_text(response.service_level);
    let text = match response.peak_from_ms {
        Some(from_ms) => {
            let (peak, time) = (level_text(response.peak_service_level), clock_minutes(from_ms));
            tr!("console-resilience-baseline", now, peak, time)
        }
        None => tr!("console-resilience-baseline-no-forecast", now),
    };
    rich(text, Tone::Dim)
}

/// Returns the phases of a failure's drill or, without one, the page of its node or first site.
pub(crate) fn detail_view(model: &Model, id: &str) -> Option<View> {
    let row = model.resilience.row(id)?;
    let scenario = scenario(row);
    Some(match (&row.drill, scenario.node) {
        (Some(drill), _) => View::Failover(Loss::Drill(drill.drill)),
        (None, Some(node)) => View::for_object("node", &node.to_string()),
        (None, None) => View::for_object("site", scenario.sites.first()?),
    })
}

//! Consent in stored lists, the time zones of numbers, and the default opt-out key.

use acd::time::{LogTime, Millis};
use dialler::Planner;
use dialler::promises::closed_until;
use dialler::refusals::{find_rows, refused_numbers};
use prost::Message;
use proto::stored::v1::{CallListRows, CampaignSettings, DialMode};

use crate::simulation::{START_MS, Simulation, list, settings};

fn with_consent(values: &[&str]) -> CallListRows {
    let mut rows = CallListRows { columns: vec!["Opt-in".into()], ..list(values.len() as u32) };
    rows.rows.iter_mut().zip(values).for_each(|(row, value)| row.values.push((*value).into()));
    rows
}

fn without_zones(numbers: &[&str]) -> CallListRows {
    let mut rows = list(numbers.len() as u32);
    for (row, number) in rows.rows.iter_mut().zip(numbers) {
        (row.number, row.time_zone) = ((*number).into(), String::new());
    }
    rows
}

/// Returns the rows that are dialled `hours` after Monday 09:00 UTC.
fn dialled_after(hours: u64, rows: &CallListRows) -> Vec<u32> {
    let mut sim = Simulation::new(1, 9, settings(DialMode::Progressive), rows);
    sim.now += Millis::hours(hours).0;
    sim.run(Millis::seconds(20));
    sim.dialled.iter().map(|(row, _)| *row).collect()
}

#[test]
fn only_yes_is_dialled_in_a_stored_column_of_yes_and_no() {
    for consent_checked in [false, true] {
        let rows = CallListRows { consent_checked, ..with_consent(&["", "yes", "cofnięta"]) };
        assert_eq!(dialled_after(0, &rows), [1]);
    }
}

#[test]
fn answers_in_one_part_apply_to_the_empty_cells_of_another() {
    let rows = with_consent(&["", "yes"]);
    let sim = Simulation::new(1, 2, settings(DialMode::Progressive), &rows);
    let parts =
        rows.rows.iter().map(|row| CallListRows { rows: vec![row.clone()], ..rows.clone() });
    let assets = parts.map(|part| part.encode_to_vec().into()).collect();
    let situation = dialler::Situation::of(&sim.centre, sim.campaign(), sim.centre.now()).unwrap();
    let commands =
        Planner::new(sim.campaign(), assets).unwrap().plan(&situation, |_| false, |_| false);
    assert!(format!("{commands:?}").contains("blocked: [0]"), "{commands:?}");
}

#[test]
fn refusal_in_a_duplicate_row_stops_the_number() {
    let mut rows = with_consent(&["yes", "yes", "no"]);
    rows.rows[2].number = rows.rows[0].number.clone();
    assert_eq!(dialled_after(0, &rows), [1]);
    assert_eq!(find_rows(rows.encode_to_vec().into(), &refused_numbers(&rows)), Ok(vec![0, 2]));
}

#[test]
fn hours_must_hold_in_all_zones_of_a_number() {
    // India, Hawaii, a Russian mobile number (UTC+2 to UTC+12), and a satellite phone.
    let rows = without_zones(&["+911123450001", "+18082340001", "+79161234567", "+870773111632"]);
    for (hours, expected) in [(0, &[0, 3][..]), (13, &[1]), (22, &[0, 2])] {
        assert_eq!(dialled_after(hours, &rows), expected, "{hours}");
    }
}

#[test]
fn promise_waits_for_all_zones_of_its_number() {
    // A Spanish mobile number is in Madrid (UTC+1) or on the Canary Islands (UTC).
    let mut sim =
        Simulation::new(1, 1, settings(DialMode::Progressive), &without_zones(&["+34612345678"]));
    sim.run(Millis::seconds(1));
    let call = sim.centre.tables().contacts().next().unwrap();
    let after = |hours| LogTime(START_MS).plus(Millis::hours(hours));
    for (hours, opens) in [(1, None), (10, Some(24)), (23, Some(24))] {
        assert_eq!(closed_until(&sim.centre, call, after(hours)), opens.map(after), "{hours}");
    }
}

#[test]
fn no_preview_outlasts_its_campaign() {
    let settings = CampaignSettings { ends_ms: START_MS + 10_000, ..settings(DialMode::Preview) };
    let mut sim = Simulation::new(1, 1, settings, &list(1));
    sim.run(Millis::seconds(5));
    assert_eq!(sim.dialled, []);
}

#[test]
fn connectors_get_the_default_opt_out_key() {
    for (key, expected) in [(None, "9"), (Some("1"), "1"), (Some("off"), "off")] {
        let settings = CampaignSettings {
            opt_out_key: key.map(String::from),
            ..settings(DialMode::Predictive)
        };
        let sim = Simulation::new(1, 1, settings, &list(1));
        let report = dialler::report(&sim.centre, sim.campaign(), sim.centre.now());
        assert_eq!(report.campaign.unwrap().settings.unwrap().opt_out_key(), expected);
    }
}

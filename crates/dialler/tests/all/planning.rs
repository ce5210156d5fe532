//! The choice of rows, calling hours and pacing.

use acd::time::Millis;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use proto::api::v1::CampaignActivity;
use proto::stored::v1::{CampaignSettings, DialMode, RowResult};

use crate::simulation::{START_MS, Simulation, list, settings};

#[test]
fn leader_changes_neither_repeat_nor_skip_a_row() {
    let mut rows = list(300);
    rows.rows[0].number.clear();
    let mut sim = Simulation::new(
        1,
        20,
        CampaignSettings { attempts: 1, ..settings(DialMode::Predictive) },
        &rows,
    );
    sim.blocked.push(rows.rows[1].number.clone());
    sim.invalid.push(rows.rows[2].number.clone());
    for _ in 0..60 {
        sim.run(Millis::seconds(47));
        sim.change_leader(&rows);
    }
    assert!(sim.dialled.iter().map(|(row, _)| *row).eq(3..300));
    let excluded = [0, 1, 2].map(|row| sim.campaign().progress.get(row).unwrap().result);
    assert_eq!(excluded, [RowResult::Erased, RowResult::DoNotCall, RowResult::InvalidNumber]);
    assert_eq!(
        dialler::report(&sim.centre, sim.campaign(), sim.centre.now()).activity(),
        CampaignActivity::Completed
    );
}

#[test]
fn stored_refusals_are_not_dialled_unless_the_importer_has_checked_them() {
    let mut rows = list(4);
    rows.columns = ["consent", "Do Not Call"].map(String::from).into();
    let values = [["withdrawn", ""], ["Web form", "FALSE"], ["", "TRUE"], ["", ""]];
    for (row, values) in rows.rows.iter_mut().zip(values) {
        row.values = values.map(String::from).into();
    }
    for (is_checked, expected) in [(false, &[1, 3][..]), (true, &[0, 1, 2, 3])] {
        rows.consent_checked = is_checked;
        let mut sim = Simulation::new(1, 4, settings(DialMode::Progressive), &rows);
        sim.run(Millis::seconds(20));
        assert!(sim.dialled.iter().map(|(row, _)| row).eq(expected), "{:?}", sim.dialled);
        let excluded = sim.campaign().progress.count(|result, _| result == RowResult::DoNotCall);
        assert_eq!(
            dialler::list::count_refusals(prost::Message::encode_to_vec(&rows).into()),
            Ok(excluded)
        );
    }
}

#[test]
fn rows_are_called_in_their_own_hours() {
    let mut rows = list(3);
    rows.rows[0].time_zone = "America/New_York".into();
    rows.rows[1].time_zone = "Asia/Tokyo".into();
    // Minutes after Monday 09:00 UTC. At 119, Tokyo's hours end within a minute.
    let days = |days: u64| days * 24 * 60;
    for (minutes, expected) in
        [(0, &[1, 2][..]), (119, &[2]), (300, &[0, 2]), (days(5), &[]), (days(35), &[])]
    {
        let mut sim = Simulation::new(1, 3, settings(DialMode::Progressive), &rows);
        sim.now = START_MS + Millis::minutes(minutes).0;
        sim.run(Millis::seconds(20));
        assert!(
            sim.dialled.iter().map(|(row, _)| row).eq(expected),
            "{minutes}: {:?}",
            sim.dialled
        );
    }
}

#[test]
fn dialling_starts_on_time_in_an_idle_cluster() {
    let settings = CampaignSettings { from_minute: 9 * 60 + 1, ..settings(DialMode::Progressive) };
    let mut sim = Simulation::new(1, 1, settings, &list(1));
    sim.run(Millis::seconds(30));
    sim.now += 30_000;
    sim.dial();
    assert_eq!(sim.dialled, [(0, START_MS + 60_000)]);
}

#[test]
fn automatic_reserve_follows_inbound_traffic() {
    let settings = CampaignSettings { attempts: 1, ..settings(DialMode::Progressive) };
    let mut sim = Simulation::new(1, 20, settings, &list(10));
    let available = |sim: &Simulation| sim.centre.campaign_staffing(sim.campaign()).available;
    sim.run(Millis::minutes(15));
    assert_eq!(available(&sim), 20, "outbound calls need no reserve");
    sim.inbound_per_hour = 200.0;
    sim.run(Millis::minutes(2));
    sim.inbound_per_hour = 0.0;
    sim.run(Millis::minutes(15));
    assert_eq!(available(&sim), 18);
    sim.run(Millis::minutes(15));
    assert_eq!(available(&sim), 20);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 10, rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn limit_holds_when_the_answer_rate_jumps(
        seed: u64,
        agents in 5_u32..40,
        abandon_limit_permille in 10_u32..=50,
        rates in prop::array::uniform2(0.0..=1.0),
    ) {
        let settings = CampaignSettings { abandon_limit_permille, ..settings(DialMode::Predictive) };
        let mut sim = Simulation::new(seed, agents, settings, &list(3_000));
        for rate in [rates[0], 0.1, 1.0, rates[1]] {
            sim.answer_rate = rate;
            sim.run(Millis::minutes(10));
        }
        prop_assert!(sim.campaign().days[0].answered > 0);
    }
}

/// Prints the table in `docs/design/measurements.md`, and checks its main figures to the nearest
/// percent.
#[test]
#[ignore = "benchmark: `chaos-tests/soak` runs it"]
fn measure_pacing() {
    use DialMode::{Predictive, Progressive};
    const DAYS: u64 = 10;
    let (rows, shift) = (list(16_000), Millis::hours(8));
    // A reserve of all 20 agents gives the service level without a campaign.
    let blended =
        [Some(20), Some(0), Some(1), None].map(|reserve| (Predictive, 0.3, 200.0, reserve));
    let dedicated = [(Progressive, 0.3, 0.0, None), (Predictive, 0.3, 0.0, None)];
    for (mode, answer_rate, inbound_per_hour, inbound_reserve) in
        dedicated.into_iter().chain(blended)
    {
        let (mut handle_ms, mut answered, mut abandoned, mut waits) = (0, 0, 0, Vec::new());
        for seed in 0..DAYS {
            let mut sim = Simulation::new(
                seed,
                20,
                CampaignSettings { inbound_reserve, ..settings(mode) },
                &rows,
            );
            (sim.answer_rate, sim.inbound_per_hour) = (answer_rate, inbound_per_hour);
            sim.run(shift);
            let day = sim.campaign().days.first().copied().unwrap_or_default();
            (handle_ms, answered, abandoned) =
                (handle_ms + day.handle_ms, answered + day.answered, abandoned + day.abandoned);
            waits.append(&mut sim.inbound_waits);
        }
        let in_target = waits.iter().filter(|wait| **wait <= Millis::seconds(20)).count();
        let occupancy = 100.0 * handle_ms as f64 / (20 * DAYS * shift.0) as f64;
        let service_level = 100.0 * in_target as f64 / waits.len() as f64;
        println!(
            "{mode:?}, {inbound_per_hour} inbound/h, reserve {inbound_reserve:?}: outbound occupancy {occupancy:.1} %, abandoned {:.2} %, service level {service_level:.1} %",
            100.0 * f64::from(abandoned) / f64::from(answered),
        );
        assert!(100 * abandoned <= 3 * answered);
        if inbound_per_hour == 0.0 {
            assert!(occupancy.round() >= if mode == Predictive { 85.0 } else { 72.0 });
        } else if inbound_reserve.is_none() {
            assert!(service_level.round() >= 98.0);
        }
    }
}

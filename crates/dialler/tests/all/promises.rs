//! The calling hours of promised callbacks.

use acd::command::WorkCommand;
use acd::contact::Stage;
use acd::features::campaigns::CampaignCommand;
use acd::ids::ContactId;
use acd::time::{LogTime, Millis};
use dialler::promises::{closed_until, postponements, promised_in};
use proto::stored::v1::DialMode;

use crate::simulation::{START_MS, Simulation, list, settings};

#[test]
fn promise_keeps_the_customers_hours_after_the_campaign_is_deleted() {
    // The simulation starts on Monday at 18:00 in Tokyo.
    let after = |hours| LogTime(START_MS).plus(Millis::hours(hours));
    let mut rows = list(1);
    rows.rows[0].time_zone = "Asia/Tokyo".into();
    let mut sim = Simulation::new(1, 1, settings(DialMode::Progressive), &rows);
    sim.answer_rate = 1.0;
    while !sim.centre.tables().contacts().any(|contact| contact.stage.is_live()) {
        sim.run(Millis(500));
    }
    let call = sim.centre.tables().contacts().next().unwrap();
    for (hours, opens) in [(1, None), (3, Some(15)), (4 * 24 + 3, Some(6 * 24 + 15))] {
        assert_eq!(closed_until(&sim.centre, call, after(hours)), opens.map(after));
    }

    let (contact, token) = (call.id.clone(), call.stage.engagement().unwrap().token);
    let (id, campaign) = (ContactId::new("later").unwrap(), sim.campaign().id.clone());
    let promise = WorkCommand::CallBackAt {
        contact,
        token,
        callback: id.clone(),
        at: after(3),
        number: None,
    };
    sim.apply("pbx", promise).unwrap();
    sim.run(Millis::minutes(20));
    assert_eq!(promised_in(&sim.centre, &campaign), ["later"]);
    sim.apply("admin", CampaignCommand::Delete { campaign }).unwrap();
    assert!(postponements(&sim.centre, after(2)).is_empty());
    for command in postponements(&sim.centre, LogTime(after(3).0 - 30_000)) {
        sim.apply("node-1", command).unwrap();
    }
    assert_eq!(sim.centre.contact(&id).unwrap().stage, Stage::Scheduled { until: after(15) });
}

//! Agent scripts: answers, endings and revisions. `centre-file` tests the validation messages.

use acd::command::{ClusterCommand, ConfigCommand, Put, WorkCommand};
use acd::features::ivr::StepId;
use acd::features::scripts::*;
use acd::ids::{ChoiceId, Revision};
use acd::level::{CAMPAIGN_SAFEGUARDS, LATEST};
use acd::record::{Amended, Record};

use crate::scene::*;
use crate::state_machine::snapshots::restored;

/// Returns a script for `billing`, in which `no` ends with `machine`, and `yes` leads to a field
/// that ends with `sold`.
pub fn script(field: ScriptField) -> Script {
    let detail = ScriptStep {
        id: StepId::new("detail").unwrap(),
        say: ScriptText::new("Please tell me.").unwrap(),
        field: Some(field),
        is_optional: false,
        prefill: None,
        choices: vec![],
        next: None,
        end: Some(label("sold")),
        links: vec![],
    };
    let choice =
        |id, end| ScriptChoice { id: ChoiceId::new(id).unwrap(), name: label(id), next: None, end };
    let buys = ScriptStep {
        id: StepId::new("buys").unwrap(),
        field: None,
        choices: vec![choice("yes", None), choice("no", Some(label("machine")))],
        next: Some(detail.id.clone()),
        end: None,
        ..detail.clone()
    };
    Script {
        id: id(),
        name: label("Offer"),
        queues: vec![queue("billing")],
        campaigns: vec![],
        steps: vec![buys, detail],
        objections: vec![],
    }
}

pub fn id() -> ScriptId {
    ScriptId::new("offer").unwrap()
}

/// Returns the command that answers revision 1 of the script.
pub fn answer(s: &Scene, call: &str, values: &[&str]) -> WorkCommand {
    WorkCommand::AnswerScript {
        contact: contact(call),
        token: s.token(call),
        script: id(),
        revision: Revision(1),
        answers: values.iter().map(|value| ScriptText::new(value).unwrap()).collect(),
    }
}

pub fn values(progress: Option<&ScriptProgress>) -> Vec<&str> {
    progress.unwrap().answers.iter().map(|answer| answer.value.as_str()).collect()
}

/// Creates a centre in which `anna` is connected to the call `c1`.
fn scene(field: ScriptField) -> Scene {
    scene_at(LATEST, field)
}

fn scene_at(level: u32, field: ScriptField) -> Scene {
    let mut s = Scene::at_level(level);
    s.put_queue(queue_config("billing"));
    s.apply_ok("olena", Put::new(script(field)));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s
}

#[test]
fn answers_survive_a_restore_and_a_transfer() {
    let mut s = scene(ScriptField::Number);
    let first = answer(&s, "c1", &["yes"]);
    s.apply_ok("anna", first.clone());
    s.centre = restored(&s.centre);
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("boris", "lviv", &[("loans", 1)]);
    s.transfer("c1", to_queue("loans"));
    assert_eq!(s.refused("boris", answer(&s, "c1", &["no"])).code(), "wrong-state");
    s.connect("c1");
    assert_eq!(values(s.contact("c1").script_progress()), ["yes"]);
    assert_eq!(s.refused("anna", first).code(), "stale-token");
    s.apply_ok("boris", answer(&s, "c1", &["yes", "12.5"]));
    s.complete("c1");
    assert_eq!(values(s.record("c1").script.as_deref()), ["yes", "12.5"]);
    assert_eq!(s.record("c1").disposition, Some(label("sold")));
}

#[test]
fn going_back_drops_the_branch_and_its_disposition() {
    let mut s = scene(ScriptField::Text);
    s.apply_ok("anna", answer(&s, "c1", &["yes", "two"]));
    s.apply_ok("anna", answer(&s, "c1", &["yes"]));
    s.complete("c1");
    let record = s.record("c1");
    assert_eq!((values(record.script.as_deref()), &record.disposition), (vec!["yes"], &None));
    assert_eq!(record.script.as_ref().unwrap().step, StepId::new("detail").ok());
}

fn amendments(s: &Scene) -> Vec<&Amended> {
    let amendments = s.records.iter().filter_map(|record| match record {
        Record::Amendment(amendment) => Some(&amendment.what),
        _ => None,
    });
    amendments.collect()
}

#[test]
fn answers_after_wrap_up_amend_the_record() {
    for level in [CAMPAIGN_SAFEGUARDS - 1, CAMPAIGN_SAFEGUARDS] {
        let mut s = scene_at(level, ScriptField::Number);
        s.put_agent(roster_entry("boris", "kyiv", &[]));
        let [invalid, valid] = ["many", "12"].map(|value| answer(&s, "c1", &["yes", value]));
        s.hang_up("c1", "kyiv");
        s.advance(seconds(60));
        assert_eq!(s.record("c1").script, None);
        if level < CAMPAIGN_SAFEGUARDS {
            assert_eq!(s.refused("anna", valid).code(), "stale-token");
            continue;
        }
        assert_eq!(s.refused("anna", invalid).code(), "malformed");
        assert_eq!(s.refused("boris", valid.clone()).code(), "not-yours");
        s.apply_ok("anna", valid.clone());
        let [Amended::Disposition { disposition, .. }, Amended::Script(late)] = amendments(&s)[..]
        else {
            panic!("{:?}", s.records)
        };
        assert_eq!((values(Some(&**late)), disposition), (vec!["yes", "12"], &label("sold")));

        let (customers, recordings, contacts) = (vec![1], vec![], vec![contact("c1")]);
        s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
        s.apply_ok("anna", valid);
        assert_eq!(amendments(&s).len(), 2, "nothing is recorded about an erased customer");
    }
}

#[test]
fn answers_must_fit_their_steps() {
    for (field, valid, invalid) in [
        (ScriptField::Text, "<b>", ["", "a\nb", "\n"]),
        (ScriptField::Number, "-0.5", ["1.", "1,5", "1.2.3"]),
        (ScriptField::Date, "2028-02-29", ["2100-02-29", "2027-13-01", "2027-1-01"]),
        (ScriptField::Phone, "+380441234567", ["12", "044 123", "++123"]),
    ] {
        let mut s = scene(field);
        let off_path = [vec!["maybe"], vec![""], vec!["no", valid]];
        for path in invalid.map(|value| vec!["yes", value]).iter().chain(&off_path) {
            assert_eq!(s.refused("anna", answer(&s, "c1", path)).code(), "malformed", "{path:?}");
        }
        s.apply_ok("anna", answer(&s, "c1", &["yes", valid]));
    }
}

#[test]
fn only_a_started_script_keeps_its_revision() {
    let mut s = scene(ScriptField::Text);
    s.apply_ok("anna", answer(&s, "c1", &["yes"]));
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.call("c2", "billing", "kyiv");
    s.connect("c2");
    s.apply_ok("olena", ConfigCommand::DeleteScript { script: id(), expected: None });
    assert!(s.centre.script_for(s.contact("c2")).is_none());
    s.apply_ok("olena", Put::new(script(ScriptField::Date)));
    s.centre = restored(&s.centre);
    s.apply_ok("anna", answer(&s, "c1", &["yes", "not a date"]));
    assert_eq!(s.refused("boris", answer(&s, "c2", &["yes"])).code(), "stale-revision");
}

#[test]
fn erased_customer_has_no_recorded_answers() {
    let mut s = scene(ScriptField::Text);
    s.apply_ok("anna", answer(&s, "c1", &["yes", "Main Street 1"]));
    let (customers, recordings, contacts) = (vec![1], vec![], vec![contact("c1")]);
    s.apply_ok("olena", ClusterCommand::Erase { key: 7, customers, recordings, contacts });
    s.complete("c1");
    assert_eq!(s.record("c1").script, None);
}

#[test]
fn script_needs_level_5_its_queue_and_an_ending() {
    let mut offer = script(ScriptField::Text);
    let put = Put::new(offer.clone());
    assert_eq!(Scene::at_level(4).refused("olena", put.clone()).code(), "needs-upgrade");
    let mut s = Scene::new();
    assert_eq!(s.refused("olena", put.clone()).code(), "unknown");
    s.put_queue(queue_config("billing"));
    s.apply_ok("olena", put);
    let delete =
        ConfigCommand::DeleteQueue { queue: queue("billing"), successor: None, expected: None };
    assert_eq!(s.refused("olena", delete).code(), "in-use");
    offer.steps[1].end = None;
    assert_eq!(s.refused("olena", Put::new(offer)).code(), "invalid-config");
}

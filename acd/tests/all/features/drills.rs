//! Tests of drills: preconditions and measurements.

use acd::Centre;
use acd::command::{ClusterCommand, DrillCommand, SiteCommand, Submission};
use acd::config::{ReturnMode, SiteConfig};
use acd::drill::{Drill, DrillPlan, LogCheck, Phase, StopRule};
use acd::event::Event;
use acd::ids::{DrillId, NodeId, Revision};
use acd::limits;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::site::NodeRole;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates three sites, each with one agent who serves the only queue.
fn centre() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for (name, site) in [("anna", "lviv"), ("boris", "kyiv"), ("clara", "dnipro")] {
        s.add_ready_agent(name, site, &[("billing", 1)]);
    }
    for site in ["kyiv", "lviv", "dnipro"] {
        s.attach(&format!("edge-{site}"), site);
    }
    s
}

fn start(plan: DrillPlan) -> DrillCommand {
    DrillCommand::Start { plan, expected: None }
}

fn begin(s: &mut Scene, site: &str) -> DrillId {
    match s.apply_ok("olena", start(drill_of(site))) {
        Reply::DrillStarted { drill, .. } => drill,
        other => panic!("{other:?}"),
    }
}

fn end(s: &mut Scene, drill: DrillId) {
    s.apply_ok("node-1", DrillCommand::End { drill, logs: vec![] });
}

fn last(s: &Scene) -> &Drill {
    s.centre.drills().last().expect("a drill")
}

fn refused(s: &mut Scene, plan: DrillPlan) -> String {
    s.refused("olena", start(plan)).code().to_owned()
}

fn restored(centre: &Centre) -> Centre {
    let mut bytes = Vec::new();
    centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    Centre::restore(&bytes).unwrap()
}

fn stages(s: &Scene) -> Vec<&'static str> {
    s.centre.drills().iter().map(|drill| drill.phase(s.centre.now()).word()).collect()
}

// -- Preconditions --------------------------------------------------------------------------------

#[test]
fn drill_requires_all_sites_healthy() {
    let mut s = centre();
    s.suspect("kyiv");
    assert_eq!(refused(&mut s, drill_of("lviv")), "wrong-site-state");
    s.apply_ok("node-2", SiteCommand::Heard { site: site("kyiv") });
    s.lose("dnipro");
    let refused_for = s.refused("olena", start(drill_of("lviv")));
    assert_eq!(refused_for.to_string(), "site dnipro is lost");
    s.caught_up("dnipro");
    s.apply_ok("olena", SiteCommand::Return { site: site("dnipro"), expected: None });
    s.drain("lviv");
    assert_eq!(refused(&mut s, drill_of("lviv")), "wrong-site-state");
    s.apply_ok("olena", SiteCommand::CancelDrain { site: site("lviv"), expected: None });
    let retire = SiteCommand::RetireNode { node: NodeId(3), fewer: true, expected: None };
    s.apply_ok("olena", retire);
    assert_eq!(refused(&mut s, drill_of("lviv")), "node-leaving");
    s.apply_ok("node-1", SiteCommand::RemoveNode { node: NodeId(3) });
    assert_eq!(refused(&mut s, drill_of("dnipro")), "drill-unsafe", "the site has no nodes left");
}

#[test]
fn drill_never_removes_quorum_or_last_serving_site() {
    let mut s = centre();
    let role = |node, role| SiteCommand::SetNodeRole {
        node: NodeId(node),
        role,
        fewer: true,
        expected: None,
    };
    // Node 1 would be the only remaining voter.
    s.apply_ok("olena", role(3, NodeRole::Learner));
    let why = s.refused("olena", start(drill_of("kyiv")));
    assert_eq!(
        why.to_string(),
        "a drill of kyiv would become an outage: without its voters there is no majority"
    );
    let overload = |site| DrillPlan { overload: true, ..drill_of(site) };
    s.apply_ok("olena", role(3, NodeRole::Witness));
    s.apply_ok("olena", role(1, NodeRole::Witness));
    assert_eq!(
        refused(&mut s, overload("lviv")),
        "drill-unsafe",
        "witness sites cannot take over agents"
    );
    s.apply_ok("olena", role(1, NodeRole::Voter));
    s.apply_ok("olena", start(overload("lviv")));
}

#[test]
fn overloading_drill_requires_confirmation() {
    let mut s = centre();
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("dan", "lviv", &[("loans", 1)]);
    let why = s.refused("olena", start(drill_of("lviv")));
    assert_eq!(why, Rejection::DrillOverload { queue: "loans".into() });
    s.apply_ok("olena", start(DrillPlan { overload: true, ..drill_of("lviv") }));
    assert!(last(&s).deviations().iter().any(|text| text.contains("accepted beforehand")));
}

#[test]
fn invalid_unknown_or_stale_plan_is_rejected_without_effect() {
    let mut s = centre();
    let plan = |duration| DrillPlan { duration, ..drill_of("lviv") };
    for duration in [Millis(9_999), Millis(3_600_001), Millis(u64::MAX)] {
        assert_eq!(refused(&mut s, plan(duration)), "out-of-range", "{duration:?}");
    }
    let rule = |longest_wait, service_level| DrillPlan {
        stop: StopRule { longest_wait, service_level },
        ..drill_of("lviv")
    };
    for stop in [rule(Some(Millis::ZERO), None), rule(None, Some(0)), rule(None, Some(101))] {
        assert_eq!(refused(&mut s, stop), "out-of-range");
    }
    assert_eq!(refused(&mut s, drill_of("odesa")), "unknown");
    let stale = DrillCommand::Start { plan: drill_of("lviv"), expected: Some(Revision(9)) };
    assert_eq!(s.refused("olena", stale).code(), "stale-revision");
    let abort = DrillCommand::Abort { drill: DrillId(1), why: label("x") };
    assert_eq!(s.refused("olena", abort).code(), "unknown");
    let end = DrillCommand::End { drill: DrillId(1), logs: vec![] };
    assert_eq!(s.refused("node-1", end).code(), "unknown");
    assert!(s.centre.drills().is_empty());
}

#[test]
fn only_one_drill_runs_at_a_time() {
    let mut s = centre();
    let drill = begin(&mut s, "lviv");
    assert_eq!(refused(&mut s, drill_of("dnipro")), "drill-running");
    let end_it = DrillCommand::End { drill, logs: vec![] };
    assert_eq!(
        s.refused("node-1", end_it.clone()).code(),
        "drill-running",
        "the simulated failure is still active"
    );
    s.apply_ok("olena", DrillCommand::Abort { drill, why: label("enough") });
    assert_eq!(stages(&s), ["recovering"]);
    let again = DrillCommand::Abort { drill, why: label("enough") };
    assert_eq!(s.refused("olena", again).code(), "drill-over");
    assert_eq!(
        refused(&mut s, drill_of("dnipro")),
        "drill-running",
        "the drill's report is still open"
    );
    s.apply_ok("node-1", end_it.clone());
    s.apply_ok("node-2", end_it);
    assert_eq!(begin(&mut s, "dnipro"), DrillId(2));
    assert_eq!(stages(&s), ["over", "failing"]);
}

#[test]
fn abort_records_principal_and_reason() {
    let mut s = centre();
    let drill = begin(&mut s, "lviv");
    s.advance(seconds(3));
    s.apply_ok("node-1", DrillCommand::Abort { drill, why: label("dnipro does not answer") });
    end(&mut s, drill);
    let deviations = last(&s).deviations();
    assert_eq!(deviations[0], "aborted by node-1: dnipro does not answer");
    assert_eq!(last(&s).failed_until(), LogTime(last(&s).started.0 + 3_000));
}

// -- Measurements ---------------------------------------------------------------------------------

#[test]
fn drill_measures_site_and_contacts_in_log_time() {
    let mut s = centre();
    let mut config = SiteConfig::new(site("lviv"), label("Lviv"));
    config.return_mode = ReturnMode::After(seconds(5));
    s.apply_ok("olena", SiteCommand::Put { config, expected: None });
    // Offered to Anna in Lviv, because the others are not ready.
    s.not_ready("boris", "lunch");
    s.not_ready("clara", "lunch");
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    // This contact's media is only in Lviv.
    s.call("c2", "billing", "lviv");

    let plan = DrillPlan { overload: true, ..drill_of("lviv") };
    let mut submission = Submission::new(principal("olena"), start(plan).into());
    submission.reason = Some(label("twice a year"));
    s.submit(submission).unwrap();
    let fault = s.now;
    s.now += 200;
    s.apply_ok("node-1", ClusterCommand::Tick);
    s.now += 1_300;
    s.apply_ok("node-3", ClusterCommand::TermStarted { leader: NodeId(3), gap: Millis(900) });
    s.now += 500;
    s.suspect("lviv");
    s.now += 2_000;
    s.lose("lviv");
    s.now += 1_000;
    s.set_ready("boris");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
    s.log_in("anna", "kyiv");
    s.now = fault + 20_000;
    s.apply_ok("node-1", ClusterCommand::Tick);
    assert_eq!(stages(&s), ["recovering"]);
    s.now += 1_000;
    s.caught_up("lviv");
    s.advance(seconds(5));
    assert_eq!(s.site_state("lviv"), "active");
    let logs = vec![LogCheck { node: NodeId(2), index: 7, same: Some(true) }];
    s.apply_ok("node-3", DrillCommand::End { drill: DrillId(1), logs });

    let drill = last(&s);
    let since = |at: Option<LogTime>| at.map(|at| at.0 - fault);
    let facts = &drill.facts;
    assert_eq!(drill.by, principal("olena"));
    assert_eq!(drill.reason, Some(label("twice a year")));
    assert_eq!(drill.nodes, [NodeId(2)]);
    assert_eq!((since(facts.suspect), since(facts.lost)), (Some(2_000), Some(4_000)));
    assert_eq!((since(facts.returning), since(facts.active)), (Some(21_000), Some(26_000)));
    let leader = facts.leader.as_ref().unwrap();
    assert_eq!((leader.node, leader.site.as_str(), leader.gap), (NodeId(3), "dnipro", Millis(900)));
    assert_eq!((since(Some(leader.at)), since(facts.offer)), (Some(1_500), Some(5_000)));
    let (moved, at) = facts.moved.clone().unwrap();
    assert_eq!((moved, since(Some(at))), (contact("c1"), Some(5_000)));
    assert_eq!((facts.taken_back, facts.stranded, facts.agents_unreachable), (1, 1, 1));
    assert_eq!((facts.log_ins_elsewhere, facts.orphaned), (1, 0));
    assert_eq!((facts.stillness, facts.stillness_from.0), (Millis(15_000), fault + 5_000));
    assert_eq!(drill.nodes_that_differ(), Some(0));
    assert!(!drill.deviations().iter().any(|text| text.contains("OPERATIONS")));
}

#[test]
fn outcomes_are_counted_before_during_and_after_drill() {
    let mut s = centre();
    s.call("before", "billing", "kyiv");
    s.connect("before");
    let drill = begin(&mut s, "dnipro");
    s.call("during", "billing", "kyiv");
    s.advance(seconds(2));
    s.connect("during");
    s.call("gone", "billing", "kyiv");
    s.hang_up("gone", "kyiv");
    s.advance(seconds(20));
    for id in ["before", "during"] {
        s.end(id);
        s.complete(id);
    }
    s.call("after", "billing", "kyiv");
    s.connect("after");
    end(&mut s, drill);
    let gone = s.with("after").unwrap();
    s.end("after");
    s.complete("after");
    s.call("later", "billing", "kyiv");
    s.connect("later");
    assert!(!gone.is_empty());

    let drill = last(&s);
    let counted = [&drill.before, &drill.during, &drill.after];
    assert_eq!(
        counted.map(|c| (c.offered, c.answered, c.abandoned)),
        [(1, 1, 0), (2, 1, 1), (1, 1, 0)]
    );
    assert_eq!(drill.during.wait_max_ms, 2_000);
}

#[test]
fn differing_log_is_loss_and_unreported_log_is_unknown() {
    let mut s = centre();
    let log = |same| LogCheck { node: NodeId(2), index: 40, same };
    for (logs, differ, expected) in [
        (vec![log(Some(true))], Some(0), None),
        (vec![log(Some(false))], Some(1), Some("OPERATIONS WERE LOST")),
        (vec![log(None)], None, Some("could not be told")),
        (vec![], None, Some("did not say")),
    ] {
        let drill = begin(&mut s, "lviv");
        s.advance(seconds(20));
        s.apply_ok("node-1", DrillCommand::End { drill, logs });
        assert_eq!(last(&s).nodes_that_differ(), differ);
        let deviations = last(&s).deviations();
        let is_reported =
            expected.is_none_or(|expected| deviations.iter().any(|text| text.contains(expected)));
        assert!(is_reported, "{deviations:?}");
    }
}

#[test]
fn manual_site_return_is_deviation() {
    let mut s = centre();
    let mut config = SiteConfig::new(site("lviv"), label("Lviv"));
    config.return_mode = ReturnMode::ByHand;
    s.apply_ok("olena", SiteCommand::Put { config, expected: None });
    let drill = begin(&mut s, "lviv");
    s.lose("lviv");
    s.advance(seconds(20));
    s.caught_up("lviv");
    end(&mut s, drill);
    let deviations = last(&s).deviations();
    assert!(deviations.iter().any(|text| text.contains("it returns by hand")), "{deviations:?}");
}

#[test]
fn site_return_is_recorded_before_abort_is_written() {
    let mut s = centre();
    let mut config = SiteConfig::new(site("lviv"), label("Lviv"));
    config.return_mode = ReturnMode::After(Millis::ZERO);
    s.apply_ok("olena", SiteCommand::Put { config, expected: None });
    let drill = begin(&mut s, "lviv");
    s.advance(seconds(2));
    s.lose("lviv");
    s.advance(seconds(2));
    s.caught_up("lviv");
    assert_eq!(s.site_state("lviv"), "active");
    // The return was only brief.
    s.advance(seconds(2));
    s.suspect("lviv");
    assert_eq!(last(&s).facts.active, None);
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    let back = last(&s).facts.active;
    assert_eq!(back, Some(LogTime(last(&s).started.0 + 6_000)));
    s.advance(seconds(1));
    let why = label("the city came back before its time");
    s.apply_ok("node-1", DrillCommand::Abort { drill, why });
    end(&mut s, drill);
    assert_eq!(last(&s).facts.active, back);
    let deviations = last(&s).deviations();
    assert!(!deviations.iter().any(|text| text.contains("not back")), "{deviations:?}");
}

#[test]
fn offer_after_failure_does_not_count_as_recovery() {
    let mut s = centre();
    let drill = begin(&mut s, "lviv");
    s.advance(seconds(20));
    assert_eq!(stages(&s), ["recovering"]);
    s.not_ready("anna", "lunch");
    s.call("c1", "billing", "kyiv");
    assert_ne!(s.with("c1").as_deref(), None);
    end(&mut s, drill);
    assert_eq!((last(&s).facts.offer, &last(&s).facts.moved), (None, &None));
}

#[test]
fn ingresses_of_any_site_are_counted_and_reported() {
    let mut s = centre();
    let drill = begin(&mut s, "lviv");
    for name in ["anna", "boris", "clara"] {
        s.not_ready(name, "lunch");
    }
    s.call("c1", "billing", "dnipro");
    s.apply_ok("node-1", SiteCommand::NodeLost { node: NodeId(3) });
    s.advance(seconds(20));
    end(&mut s, drill);
    assert_eq!(last(&s).facts.stranded, 1);
    let deviations = last(&s).deviations();
    assert!(deviations.iter().any(|text| text.contains("in whichever city")), "{deviations:?}");
}

// -- Retention ------------------------------------------------------------------------------------

#[test]
fn only_latest_drills_are_kept_and_ids_keep_increasing() {
    let mut s = centre();
    let many = limits::DRILLS_KEPT as u64 + 8;
    for number in 1..=many {
        assert_eq!(begin(&mut s, "lviv"), DrillId(number));
        s.advance(seconds(20));
        end(&mut s, DrillId(number));
    }
    assert_eq!(s.centre.drills().len(), limits::DRILLS_KEPT);
    assert_eq!(s.centre.drills()[0].id, DrillId(9));
    let replica = restored(&s.centre);
    assert_eq!(replica.drills(), s.centre.drills());
    assert_eq!(replica.state_hash(), s.centre.state_hash());
}

#[test]
fn restored_replica_continues_measuring() {
    let mut s = centre();
    let drill = begin(&mut s, "lviv");
    s.advance(seconds(1));
    s.suspect("lviv");
    let mut replica = restored(&s.centre);
    assert_eq!(replica.running_drill().map(|d| d.phase(replica.now())), Some(Phase::Failing));
    s.now += 2_000;
    let mut events = Vec::<Event>::new();
    let lost =
        Submission::new(principal("node-1"), SiteCommand::Lost { site: site("lviv") }.into());
    replica.apply(s.index + 1, LogTime(s.now), lost.clone(), &mut events).unwrap();
    s.submit(lost).unwrap();
    assert_eq!(replica.drill(drill), s.centre.drill(drill));
    assert_eq!(replica.state_hash(), s.centre.state_hash());
}

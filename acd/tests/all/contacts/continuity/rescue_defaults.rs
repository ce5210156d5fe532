//! Rescues and island mode at sites without options.

use acd::command::{ClusterCommand, ContactCommand, DrillCommand, SiteCommand};
use acd::features::continuity::{CallerReport, CallerState};
use acd::features::service_health::ServiceKind;
use acd::limits::{ISLAND_AFTER, ISLAND_BACK_WITHIN, RESCUE_CONFIRMED_AFTER, RESCUE_SILENT_AFTER};
use acd::record::Outcome;
use acd::roles::Role;
use acd::time::Millis;

use super::{call_from, centre, dial, number, rescue, serve_all};
use crate::cluster::islands::{connect_site, enable_island_mode, merge, partition};
use crate::contacts::histories::restore;
use crate::features::service_health::record;
use crate::scene::*;

fn confirm_loss(s: &mut Scene, id: &str) {
    s.apply_ok("edge-kyiv", ContactCommand::Interrupted { contact: contact(id) });
}

fn rescued_count(s: &Scene) -> usize {
    s.centre.tables().contacts().filter(|it| it.callback().rescued).count()
}

fn alarming_sites(s: &Scene) -> Vec<&str> {
    s.centre.sites_awaiting_rescue().map(|site| site.as_str()).collect()
}

/// Checks that the only rescue starts exactly after `delay`.
fn assert_rescued_after(s: &mut Scene, delay: Millis) {
    s.advance(Millis(delay.0 - 1));
    restore(s);
    assert_eq!(rescued_count(s), 0);
    s.advance(Millis(1));
    assert_eq!(rescued_count(s), 1);
}

#[test]
fn confirmed_losses_are_rescued_in_queue_order() {
    let mut s = centre();
    enable_island_mode(&mut s);
    dial(&mut s, "first", 1, "kyiv");
    dial(&mut s, "second", 2, "kyiv");
    s.enqueue(call_from("withheld", "anonymous"), "kyiv");
    for id in ["second", "withheld", "first"] {
        confirm_loss(&mut s, id);
        s.advance(Millis(100));
    }
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    restore(&mut s);
    s.advance(RESCUE_CONFIRMED_AFTER);
    assert_eq!(serve_all(&mut s, "lesia"), ["first", "second"]);
    s.advance(Millis::minutes(5));
    assert_eq!(s.record("withheld").outcome, Outcome::LostIngress);
}

#[test]
fn confirmed_loss_of_an_ivr_caller_is_rescued() {
    let mut s = centre();
    for state in [CallerState::Present, CallerState::Interrupted] {
        let attributes = call_from("call", &number(1)).attributes;
        let report = CallerReport::new(contact("call"), attributes, state).into();
        s.apply_ok("edge-kyiv", ContactCommand::ReportCaller { report });
    }
    assert_rescued_after(&mut s, RESCUE_CONFIRMED_AFTER);
}

#[test]
fn silent_connector_that_cannot_be_on_an_island_is_rescued() {
    let failures: [fn(&mut Scene); 2] = [
        |s| s.lose("kyiv"),
        |s| {
            enable_island_mode(s);
            s.detach("edge-kyiv", "kyiv");
        },
    ];
    for fail in failures {
        let mut s = centre();
        dial(&mut s, "cut", 1, "kyiv");
        fail(&mut s);
        assert_rescued_after(&mut s, RESCUE_SILENT_AFTER);
        assert!(alarming_sites(&s).is_empty());
    }
}

#[test]
fn possible_island_raises_an_alarm_until_an_operator_rescues() {
    let mut s = centre();
    enable_island_mode(&mut s);
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.lose("dnipro");
    assert_eq!(alarming_sites(&s), ["kyiv"]);
    s.advance(Millis::hours(2));
    assert_eq!((rescued_count(&s), alarming_sites(&s)), (0, vec!["kyiv"]));
    rescue(&mut s, "kyiv");
    assert_eq!((rescued_count(&s), alarming_sites(&s)), (1, vec![]));
}

#[test]
fn queue_counts_a_possible_islands_caller_as_stranded() {
    let mut s = centre();
    enable_island_mode(&mut s);
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.advance(Millis::minutes(10));
    assert!(s.contact("cut").is_kept());
    let board = s.centre.board();
    let rows = board.queue_rows(None);
    assert_eq!((rows[0].waiting, rows[0].stranded), (0, 1));
}

#[test]
fn site_that_returns_without_its_pbx_is_rescued() {
    let mut s = centre();
    enable_island_mode(&mut s);
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.advance(Millis::hours(2));
    s.caught_up("kyiv");
    s.advance(Millis::minutes(1));
    assert_eq!((s.site_state("kyiv"), rescued_count(&s)), ("active", 0));
    s.advance(ISLAND_BACK_WITHIN);
    assert_eq!(rescued_count(&s), 1);
}

#[test]
fn drain_drill_and_gateway_restart_rescue_nobody() {
    let operations: [fn(&mut Scene); 3] = [
        |s| {
            s.drain("kyiv");
            s.lose("kyiv");
        },
        |s| {
            s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
            s.apply_ok("olena", DrillCommand::Start { plan: drill_of("kyiv"), expected: None });
            s.lose("kyiv");
            assert!(alarming_sites(s).is_empty());
        },
        |s| {
            s.detach("edge-kyiv", "kyiv");
            s.advance(Millis::minutes(2));
            s.attach("edge-kyiv", "kyiv");
            s.reattach("edge-kyiv", &["call"]);
        },
    ];
    for (n, operate) in operations.into_iter().enumerate() {
        let mut s = centre();
        dial(&mut s, "call", 1, "kyiv");
        operate(&mut s);
        s.advance(RESCUE_SILENT_AFTER);
        assert_eq!(rescued_count(&s), 0, "operation {n}");
    }
}

#[test]
fn island_is_merged_after_its_site_was_declared_lost() {
    let mut s = centre();
    enable_island_mode(&mut s);
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    let mut island = partition(&mut s);
    s.apply_ok("olena", SiteCommand::DeclareLost { site: site("kyiv"), expected: None });
    connect_site(&mut island, &["anna"], &[]);
    island.set_ready("anna");
    dial(&mut island, "late", 1, "kyiv");
    serve_all(&mut island, "anna");
    s.advance(Millis::hours(1));
    island.advance(Millis::hours(1));
    merge(&mut s, &mut island);
    assert_eq!(s.record("late").outcome, Outcome::Handled);
}

#[test]
fn served_site_is_a_possible_island_only_with_a_pbx() {
    for (service, has_other_connector, expected) in [
        (Some(ServiceKind::InboxSend), false, false),
        (Some(ServiceKind::InboxSend), true, true),
        (Some(ServiceKind::Pbx), false, true),
        (None, false, true),
    ] {
        let mut s = Scene::new();
        enable_island_mode(&mut s);
        s.grant("gateway-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
        if !has_other_connector {
            s.grant("edge-kyiv", &[Role::Ingress], Some("kyiv"));
        }
        if let Some(kind) = service {
            let report = record("kyiv", |gateway| {
                gateway.principal = principal("gateway-kyiv");
                gateway.services[0].kind = kind;
            });
            s.apply_ok("node-1", report);
        }
        s.lose("kyiv");
        let kyiv = s.centre.site(&site("kyiv")).unwrap();
        assert_eq!(kyiv.may_be_island(s.centre.now()), expected, "{service:?}");
        assert_eq!(s.centre.island_delay(kyiv).is_some(), expected, "{service:?}");
    }
}

#[test]
fn finalisation_enables_rescue_and_the_island_mode_of_served_sites() {
    let mut s = Scene::at_level(6);
    s.put_queue(queue_config("billing"));
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    s.grant("gateway-lviv", &[Role::Ingress, Role::Gateway], Some("lviv"));
    s.attach("edge-kyiv", "kyiv");
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.advance(Millis::minutes(10));
    assert_eq!(rescued_count(&s), 0);

    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 7 });
    s.advance(seconds(1));
    assert_eq!(rescued_count(&s), 1);
    let island = |name| s.centre.site(&site(name)).unwrap().options.island;
    assert_eq!(["kyiv", "lviv"].map(island), [None, Some(ISLAND_AFTER)]);
}

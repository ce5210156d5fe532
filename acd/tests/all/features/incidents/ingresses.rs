//! Outages of PBXs and gateways, and the time of a fault.

use acd::command::{SiteCommand, Submission};
use acd::features::incidents::limits::INGRESS_OUTAGES_MAX;
use acd::features::service_health::{ServiceHealthCommand, ServiceKind, ServiceState};
use acd::roles::Role;

use super::*;
use crate::features::service_health;

fn scene(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    s.grant("pbx", &[Role::Ingress, Role::Gateway], Some("lviv"));
    s.attach("pbx", "lviv");
    s
}

fn interrupt_connector(s: &mut Scene, time: Millis) {
    s.detach("pbx", "lviv");
    s.centre = restored(&s.centre);
    lead_after(s, time);
    s.attach("pbx", "lviv");
}

/// Records the only service of the connector's gateway.
fn report_service(s: &mut Scene, kind: ServiceKind, state: ServiceState) {
    let health = service_health::record("lviv", |gateway| {
        gateway.principal = principal("pbx");
        (gateway.services[0].kind, gateway.services[0].state) = (kind, state);
    });
    s.apply_ok("node-1", health);
}

#[test]
fn no_calls_are_awaited_from_a_connector_that_receives_none() {
    let causes: [fn(&mut Scene); 4] = [
        |s| report_service(s, ServiceKind::Pbx, ServiceState::Unreachable),
        |s| report_service(s, ServiceKind::InboxReceive, ServiceState::Healthy),
        |s| {
            s.apply_ok("olena", ServiceHealthCommand::Retire { gateway: principal("pbx") });
        },
        |s| lead_after(s, Millis::days(1)),
    ];
    for cause in causes {
        let mut s = scene(level::INGRESS_OUTAGES);
        report_service(&mut s, ServiceKind::Pbx, ServiceState::Unknown);
        s.detach("pbx", "lviv");
        lead_after(&mut s, seconds(40));
        assert!(s.centre.connector_outage_since(LogTime(s.now)).is_some());
        cause(&mut s);
        assert_eq!(s.centre.connector_outage_since(LogTime(s.now)), None);
    }
}

#[test]
fn calls_are_unreported_until_the_connector_has_caught_up() {
    let mut s = scene(level::INGRESS_OUTAGES);
    report_service(&mut s, ServiceKind::Pbx, ServiceState::Healthy);
    let since = |s: &Scene| s.centre.connector_outage_since(LogTime(s.now));
    assert_eq!(since(&s), None);
    let failed = Some(LogTime(s.now));
    s.detach("pbx", "lviv");
    assert_eq!(since(&s), failed);
    lead_after(&mut s, seconds(40));
    assert_eq!(since(&s), failed);
    s.attach("pbx", "lviv");
    assert_eq!(since(&s), failed);
    s.advance(seconds(10));
    assert_eq!(since(&s), None);
}

#[test]
fn pbx_loss_is_an_incident_but_a_restart_is_not() {
    let mut s = scene(level::INGRESS_OUTAGES);
    interrupt_connector(&mut s, seconds(1));
    assert_eq!(incidents(&s), []);
    let failed_ms = s.now;
    interrupt_connector(&mut s, seconds(40));
    let incident = only_incident(&s);
    assert_eq!(incident.kind(), IncidentKind::IngressLoss);
    assert_eq!((incident.started_ms, incident.ended_ms), (failed_ms, Some(s.now)));
    assert_eq!(kinds(&incident), [Kind::IngressLost, Kind::IngressRestored]);
    s.lose("lviv");
    assert_eq!(only_incident(&s).kind(), IncidentKind::SiteLoss);
}

#[test]
fn site_loss_lasts_from_the_fault_until_the_connector_returns() {
    for (level, silence_ms, is_open) in [(level::INGRESS_OUTAGES, 3_000, true), (5, 0, false)] {
        let mut s = scene(level);
        let lost = SiteCommand::Lost { site: site("lviv") };
        let mut submission = Submission::new(principal(LEADER), lost.into());
        submission.age = Some(seconds(3));
        s.submit(submission).unwrap();
        assert_eq!(only_incident(&s).started_ms, s.now - silence_ms);
        recover(&mut s, "lviv");
        lead_after(&mut s, seconds(5));
        assert_eq!(only_incident(&s).ended_ms.is_none(), is_open);
        s.attach("pbx", "lviv");
        assert!(only_incident(&s).ended_ms.is_some());
    }
}

#[test]
fn drain_ends_a_pbx_outage_until_it_expires() {
    let mut s = scene(level::INGRESS_OUTAGES);
    s.detach("pbx", "lviv");
    lead_after(&mut s, seconds(5));
    s.drain("lviv");
    lead_after(&mut s, seconds(1));
    assert!(only_incident(&s).ingress_outages[0].withdrawn);
    lead_after(&mut s, seconds(600));
    let returned_ms = s.now;
    lead_after(&mut s, seconds(5));
    assert_eq!((only_incident(&s).started_ms, only_incident(&s).ended_ms), (returned_ms, None));
}

#[test]
fn heartbeat_shows_what_a_connector_observed_without_a_quorum() {
    let mut s = scene(level::INGRESS_OUTAGES);
    let from_ms = s.now;
    s.advance(seconds(40));
    s.apply_ok(LEADER, observe(1, from_ms, from_ms + 40_000, true));
    assert_eq!(only_incident(&s).ingress_outages[0].observed_from_ms, None);
    let restarted = LogTime(from_ms + 25_000);
    let due = |s: &Scene| s.centre.due_ingress_commands(s.centre.now(), &|_, _, _| Some(restarted));
    let command = due(&s).remove(0);
    s.apply_ok(LEADER, command);
    assert_eq!(only_incident(&s).ingress_outages[0].observed_from_ms, Some(restarted.0));
    assert_eq!(due(&s), []);
}

#[test]
fn silent_gateway_is_an_incident() {
    let mut s = Scene::new();
    for silent_since in [None, Some(LogTime(s.now)), None] {
        let health = service_health::record("kyiv", |gateway| {
            (gateway.silent_since, gateway.services) = (silent_since, Vec::new());
        });
        s.apply_ok(LEADER, health);
        lead_after(&mut s, seconds(1));
        assert_eq!(incidents(&s).iter().any(|it| it.ended_ms.is_none()), silent_since.is_some());
    }
    assert!(only_incident(&s).ingress_outages[0].gateway_only);
}

#[test]
fn flapping_connector_loses_no_outage() {
    let mut s = scene(level::INGRESS_OUTAGES);
    for _ in 0..=INGRESS_OUTAGES_MAX {
        interrupt_connector(&mut s, seconds(3));
    }
    let counts: Vec<_> = incidents(&s).iter().map(|it| it.ingress_outages.len()).collect();
    assert_eq!(counts, [INGRESS_OUTAGES_MAX, 1]);
}

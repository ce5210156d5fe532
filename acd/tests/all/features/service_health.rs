//! The health of gateways: recording, retirement, and its lifetime across failures.

use acd::command::{ClusterCommand, IdentityCommand, SiteCommand};
use acd::config::SiteConfig;
use acd::features::service_health::limits::SERVICES_MAX;
use acd::features::service_health::{
    GatewayHealth, ServiceHealth, ServiceHealthCommand, ServiceKind, ServiceName, ServiceState,
};
use acd::ids::NodeId;
use acd::level;
use acd::text::Address;
use acd::time::LogTime;

use crate::scene::*;
use crate::state_machine::snapshots::restored;

pub fn record(at: &str, change: impl FnOnce(&mut GatewayHealth)) -> ServiceHealthCommand {
    let mut gateway = GatewayHealth::new(site(at), principal("desk"));
    let (name, state) = (ServiceName::new("support").unwrap(), ServiceState::Credentials);
    gateway.services.push(ServiceHealth::new(ServiceKind::InboxSend, name, state, LogTime(1)));
    change(&mut gateway);
    ServiceHealthCommand::Record { gateway: Box::new(gateway) }
}

pub fn retire() -> ServiceHealthCommand {
    ServiceHealthCommand::Retire { gateway: principal("desk") }
}

fn scene() -> Scene {
    let mut s = Scene::new();
    s.apply_ok("node-1", record("kyiv", |_| {}));
    assert_eq!(s.centre.gateways().count(), 1);
    s
}

#[test]
fn service_health_needs_feature_level_6() {
    let mut s = Scene::at_level(level::SERVICE_HEALTH - 1);
    let audit_entries = s.audit().len();
    assert_eq!(s.refused("node-1", record("kyiv", |_| {})).code(), "needs-upgrade");
    assert_eq!(s.refused("olena", retire()).code(), "needs-upgrade");
    assert_eq!(s.audit().len(), audit_entries);
}

#[test]
fn retirement_is_audited_and_outlasts_a_late_report_of_silence() {
    let mut s = scene();
    let audit_entries = s.audit().len();
    s.apply_ok("olena", retire());
    s.apply_ok("node-1", record("kyiv", |gateway| gateway.silent_since = Some(LogTime(2))));
    assert_eq!((s.centre.gateways().count(), s.audit().len()), (0, audit_entries + 1));
    assert_eq!(s.refused("olena", retire()).code(), "unknown");
}

#[test]
fn revocation_retires_a_gateway() {
    let mut s = scene();
    let principal = principal("desk");
    s.apply_ok("olena", IdentityCommand::Revoke { principal, serial: None, expected: None });
    assert_eq!(s.centre.gateways().count(), 0);
    assert_eq!(s.refused("node-1", record("kyiv", |_| {})).code(), "unknown");
}

#[test]
fn gateways_survive_a_snapshot_but_not_their_site() {
    let mut s = scene();
    let config = SiteConfig::new(site("kyiv-2"), label("Kyiv 2"));
    s.apply_ok("olena", SiteCommand::Put { config, expected: None });
    let centre_origin = Some(label("https://desk.example"));
    s.apply_ok("node-1", record("kyiv-2", |gateway| gateway.centre_web_app = centre_origin));
    assert!(s.centre.gateways().any(|gateway| gateway.centre_web_app.is_some()));
    assert!(restored(&s.centre).gateways().eq(s.centre.gateways()));
    s.apply_ok("olena", SiteCommand::Delete { site: site("kyiv-2"), expected: None });
    assert_eq!(s.centre.gateways().count(), 1);
}

#[test]
fn services_are_limited() {
    let oversized =
        record("kyiv", |it| it.services = vec![it.services[0].clone(); SERVICES_MAX + 1]);
    assert_eq!(scene().refused("node-1", oversized).code(), "limit-reached");
}

#[test]
fn island_monitors_only_gateways_that_report_to_it() {
    let mut s = scene();
    crate::cluster::islands::enable_island_mode(&mut s);
    s.now += 10_000;
    s.apply_ok("node-1", ClusterCommand::Isolated { epoch: 7, node: NodeId(1) });
    assert_eq!(s.centre.gateways().count(), 0);
    s.apply_ok("node-1", record("kyiv", |_| {}));
    assert_eq!(s.refused("olena", retire()).code(), "cut-off");
}

#[test]
fn recovery_forgets_gateways() {
    let mut s = scene();
    let recovered = ClusterCommand::Recovered {
        epoch: 7,
        node: NodeId(1),
        site: site("kyiv"),
        address: Address::new("kyiv-1:7400").unwrap(),
        incarnation: 99,
        new_authority: false,
    };
    s.apply_ok("node-1", recovered);
    assert_eq!(s.centre.gateways().count(), 0);
}

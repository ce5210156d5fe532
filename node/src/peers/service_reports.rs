//! The latest heartbeat that this node received from each gateway process.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::features::service_health::limits::{
    GATEWAYS_MAX, REPORT_INTERVAL, SERVICES_MAX, SILENCE_TIMEOUT,
};
use acd::features::service_health::{ServiceHealth, ServiceKind, ServiceName, ServiceState};
use acd::ids::{PrincipalId, SiteId};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use openraft_rt::Instant as _;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::probe::{Age, age_of};

/// Maximum number of processes that share a principal and a site.
const PROCESSES_MAX: usize = 64;
const RESOURCES_MAX: usize = 64;
const RESOURCE_NAME_BYTES_MAX: usize = 253;
/// The name of the PBX feature that fails while a connector is too old to ask for PINs.
pub const CURRENT_CONNECTOR: &str = "current-connector";

/// A gateway's site and principal.
pub type GatewayKey = (SiteId, PrincipalId);

/// One process's observation of a service.
#[derive(Clone, Debug)]
pub struct ReportedService {
    pub health: ServiceHealth,
    pub last_error: Option<Label>,
    pub backlog: Option<u64>,
}

/// The latest heartbeat of a gateway process.
#[derive(Clone, Debug)]
pub struct ProcessReport {
    /// The time since the process's latest heartbeat.
    pub age: Duration,
    /// The time since the process's first heartbeat.
    pub known_for: Duration,
    /// Whether the process has shut down on request.
    pub has_stopped: bool,
    pub services: Arc<[ReportedService]>,
    /// The origins of the process's web app and chat server, and the same under the centre's name.
    pub origins: [Option<Label>; 4],
}

struct ProcessEntry {
    resources: Vec<api::GatewayResource>,
    age: Age,
    known_for: Age,
    has_stopped: bool,
    services: Arc<[ReportedService]>,
    origins: [Option<Label>; 4],
}

type ProcessEntries = BTreeMap<GatewayKey, BTreeMap<u64, ProcessEntry>>;

/// The heartbeats of the last [`SILENCE_TIMEOUT`]. Clones share them.
#[derive(Clone, Default)]
pub struct ServiceReports(Arc<Mutex<ProcessEntries>>);

impl ServiceReports {
    /// Validates and keeps a heartbeat that arrived at `now`.
    pub fn record<RT: AsyncRuntime>(
        &self,
        principal: PrincipalId,
        report: &api::ReportServicesRequest,
        now: LogTime,
    ) -> Result<(), Rejection> {
        let key = (SiteId::new(&report.site)?, principal);
        check_limit("services of a gateway", report.services.len(), SERVICES_MAX)?;
        // A gateway of a later release may report further kinds of service.
        let known =
            report.services.iter().filter(|it| stored::ServiceKind::try_from(it.kind).is_ok());
        let outdated = outdated_connector(report);
        let known = known.chain(&outdated);
        let services = known.map(|it| parse_service(it, now)).collect::<Result<Arc<[_]>, _>>()?;
        let parse = |origin: &Option<String>| origin.as_deref().map(Label::new).transpose();
        let origins = [
            parse(&report.web_app)?,
            parse(&report.chat)?,
            parse(&report.centre_web_app)?,
            parse(&report.centre_chat)?,
        ];
        let mut all = self.lock_current();
        let gateways = all.len() + usize::from(!all.contains_key(&key));
        check_limit("monitored gateways", gateways, GATEWAYS_MAX)?;
        let processes = all.entry(key).or_default();
        let count = processes.len() + usize::from(!processes.contains_key(&report.process));
        check_limit("processes of a gateway", count, PROCESSES_MAX)?;
        let age = age_of::<RT>(RT::Instant::now());
        let entry = processes.entry(report.process).or_insert_with(|| ProcessEntry {
            resources: Vec::new(),
            age: age.clone(),
            known_for: age.clone(),
            has_stopped: false,
            services: services.clone(),
            origins: Default::default(),
        });
        (entry.age, entry.origins) = (age, origins);
        entry.has_stopped |= report.stopping;
        let is_valid = |resource: &&api::GatewayResource| {
            resource.name.len() <= RESOURCE_NAME_BYTES_MAX
                && resource.name.bytes().all(|byte| byte.is_ascii_graphic())
        };
        entry.resources =
            report.resources.iter().filter(is_valid).take(RESOURCES_MAX).cloned().collect();
        // A stopping process has already closed its services.
        if !report.stopping {
            entry.services = services;
        }
        Ok(())
    }

    /// Returns the heartbeats of each gateway's processes.
    pub fn current(&self) -> BTreeMap<GatewayKey, Vec<ProcessReport>> {
        let report = |entry: &ProcessEntry| ProcessReport {
            age: (entry.age)(),
            known_for: (entry.known_for)(),
            has_stopped: entry.has_stopped,
            services: entry.services.clone(),
            origins: entry.origins.clone(),
        };
        let all = self.lock_current();
        all.iter()
            .map(|(key, entries)| (key.clone(), entries.values().map(report).collect()))
            .collect()
    }

    /// Returns the names, files and settings of the running gateways, with their sites.
    pub fn resources(&self) -> Vec<(SiteId, api::GatewayResource)> {
        let all = self.lock_current();
        let listed = all.iter().flat_map(|((site, _), entries)| {
            let running = entries.values().filter(|entry| !entry.has_stopped);
            running.flat_map(|entry| &entry.resources).map(|it| (site.clone(), it.clone()))
        });
        listed.collect()
    }

    /// Discards the heartbeats of a retired gateway.
    pub fn forget(&self, gateway: &GatewayKey) {
        self.lock_current().remove(gateway);
    }

    fn lock_current(&self) -> MutexGuard<'_, ProcessEntries> {
        // An interrupted update loses at most one heartbeat, which is repeated.
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|_, processes| {
            processes.retain(|_, entry| (entry.age)() < SILENCE_TIMEOUT);
            !processes.is_empty()
        });
        all
    }
}

fn check_limit(what: &'static str, count: usize, max: usize) -> Result<(), Rejection> {
    if count > max { Err(Rejection::LimitReached { what, max: max as u64 }) } else { Ok(()) }
}

/// Returns the failure that an outdated connector cannot report itself, if `report` is from one.
fn outdated_connector(report: &api::ReportServicesRequest) -> Option<api::ServiceReport> {
    let is_connector = report.services.iter().any(|it| it.kind == ServiceKind::Pbx.to_wire());
    (is_connector && report.feature_level < acd::level::PHONE_ACCESS).then(|| api::ServiceReport {
        kind: ServiceKind::PbxFeature.to_wire(),
        name: CURRENT_CONNECTOR.to_owned(),
        state: ServiceState::Rejected.to_wire(),
        last_error: Some("the connector asks for no PIN, so hot-desking is rejected".to_owned()),
        ..api::ServiceReport::default()
    })
}

fn parse_service(report: &api::ServiceReport, now: LogTime) -> Result<ReportedService, Rejection> {
    let api::ServiceReport { kind, name, state, age_ms, last_error, backlog } = report.clone();
    let since_ms = now.0.saturating_sub(age_ms);
    Ok(ReportedService {
        health: stored::ServiceHealth { kind, name, state, since_ms }.try_into()?,
        last_error: last_error.as_deref().map(Label::new).transpose()?,
        backlog,
    })
}

/// Returns one observation per service: the worst among the running processes. A process that has
/// stopped or is overdue counts only for the services that no running process reports.
pub fn merge_services(
    processes: &[ProcessReport],
) -> BTreeMap<(ServiceKind, ServiceName), &ReportedService> {
    let mut ranked = Vec::new();
    for process in processes {
        let is_running = !process.has_stopped && process.age < 3 * REPORT_INTERVAL;
        ranked.extend(process.services.iter().map(|service| (is_running, service)));
    }
    ranked.sort_by_key(|(is_running, service)| (*is_running, service.health.state));
    let mut merged = BTreeMap::new();
    for (_, service) in ranked {
        merged.insert((service.health.kind, service.health.name.clone()), service);
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::TokioRuntime;

    #[test]
    fn only_a_connector_of_an_earlier_release_is_outdated() {
        for (kind, feature_level, expected) in [
            (ServiceKind::Pbx, 0, Some(ServiceState::Rejected)),
            (ServiceKind::Pbx, acd::level::LATEST, None),
            (ServiceKind::Crm, 0, None),
        ] {
            let (kind, state) = (kind.to_wire(), ServiceState::Healthy.to_wire());
            let (site, name) = ("kyiv".to_owned(), "kyiv".to_owned());
            let services = vec![api::ServiceReport { kind, name, state, ..Default::default() }];
            let report =
                api::ReportServicesRequest { site, services, feature_level, ..Default::default() };
            let (reports, gateway) = (ServiceReports::default(), PrincipalId::new("pbx").unwrap());
            reports.record::<TokioRuntime>(gateway, &report, LogTime(1_000)).unwrap();
            let processes = reports.current().into_values().next().unwrap();
            let key = (ServiceKind::PbxFeature, ServiceName::new(CURRENT_CONNECTOR).unwrap());
            assert_eq!(merge_services(&processes).get(&key).map(|it| it.health.state), expected);
        }
    }
}

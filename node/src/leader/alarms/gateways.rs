//! Derives each gateway's health from its heartbeats, and writes the changes to the log.
//!
//! Processes have no stable identity, because containers are replaced. The state therefore holds
//! only how many processes a gateway should have: the number that ran at the same time, less those
//! that shut down on request. A restarted or replaced process fills its predecessor's place.

use std::collections::{BTreeMap, BTreeSet};

use acd::features::service_health::limits::{REPORT_INTERVAL, SERVICES_MAX, SILENCE_TIMEOUT};
use acd::features::service_health::{
    GatewayHealth, ServiceHealthCommand, ServiceKind, ServiceState,
};
use acd::level;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;

use super::CHECK_INTERVAL;
use crate::leader::tasks::LeaderTasks;
use crate::peers::service_reports::{CURRENT_CONNECTOR, GatewayKey, ProcessReport, merge_services};
use crate::submit::Answer;

/// The number of checks in [`SILENCE_TIMEOUT`].
pub(super) const SILENCE_CHECKS: u64 = SILENCE_TIMEOUT.as_secs() / CHECK_INTERVAL.as_secs();
/// The number of checks for which a process must be missing. A leader that was frozen receives the
/// next heartbeat meanwhile.
const CONFIRMATION_CHECKS: u64 = REPORT_INTERVAL.as_secs() / CHECK_INTERVAL.as_secs() + 2;

/// What this leader has observed of the gateways since it last gained a quorum.
#[derive(Default)]
pub(super) struct GatewayMonitor {
    checks: u64,
    /// The gateways in the state at the previous check.
    monitored: BTreeSet<GatewayKey>,
    /// For each gateway that lacks a process, the check at which the leader noticed.
    missing_since: BTreeMap<GatewayKey, u64>,
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    pub(super) async fn record_gateway_health(&self, monitor: &mut GatewayMonitor) {
        for gateway in self.changed_gateways(monitor) {
            let key = gateway.key();
            let command = ServiceHealthCommand::Record { gateway: Box::new(gateway) };
            let answer = self.submit_as_leader(command).await;
            if !matches!(answer, Answer::Committed { .. }) {
                // The next check retries the command.
                tracing::warn!(gateway = ?key, ?answer, "failed to record a gateway's health");
                break;
            }
            monitor.monitored.insert(key);
        }
    }

    fn changed_gateways(&self, monitor: &mut GatewayMonitor) -> Vec<GatewayHealth> {
        let (now, view) = (self.clock.estimate(), self.state.view());
        let centre = view.centre();
        if centre.version() < level::SERVICE_HEALTH {
            return Vec::new();
        }
        let monitored: BTreeSet<_> = centre.gateways().map(GatewayHealth::key).collect();
        // The last heartbeat of a retired gateway must not register it again.
        for retired in monitor.monitored.difference(&monitored) {
            self.vitals.service_reports.forget(retired);
        }
        (monitor.monitored, monitor.checks) = (monitored, monitor.checks + 1);
        let missing_since = std::mem::take(&mut monitor.missing_since);
        let mut reports = self.vitals.service_reports.current();
        let mut changed = Vec::new();
        let derive = |recorded: &GatewayHealth, processes: &[ProcessReport]| {
            let mut health = derive_health(recorded, processes, now);
            // Nodes of an earlier release cannot read a later kind.
            health.services.retain(|service| service.kind.level() <= centre.version());
            if centre.version() < level::SHARED_DNS_NAME {
                (health.centre_web_app, health.centre_chat) = (None, None);
            }
            // Until finalisation, any connector can hot-desk.
            if centre.version() < level::PHONE_ACCESS {
                health.services.retain(|service| {
                    (service.kind, service.name.as_str())
                        != (ServiceKind::PbxFeature, CURRENT_CONNECTOR)
                });
            }
            health
        };
        for recorded in centre.gateways() {
            let key = recorded.key();
            let health = derive(recorded, &reports.remove(&key).unwrap_or_default());
            if health.silent_since.is_some() && recorded.silent_since.is_none() {
                let since = missing_since.get(&key).copied().unwrap_or(monitor.checks);
                monitor.missing_since.insert(key, since);
                if monitor.checks < SILENCE_CHECKS.max(since + CONFIRMATION_CHECKS) {
                    continue;
                }
            }
            changed.extend(Some(health).filter(|health| health != recorded));
        }
        for ((site, principal), processes) in reports {
            if processes.iter().any(|it| !it.has_stopped && it.age < REPORT_INTERVAL) {
                changed.push(derive(&GatewayHealth::new(site, principal), &processes));
            }
        }
        changed.retain(|health| centre.check_gateway(&health.site, &health.principal).is_ok());
        changed
    }
}

/// Returns the health that follows from the `recorded` one and the current heartbeats.
fn derive_health(
    recorded: &GatewayHealth,
    processes: &[ProcessReport],
    now: LogTime,
) -> GatewayHealth {
    let mut health = recorded.clone();
    if let Some(newest) = processes.iter().min_by_key(|process| process.known_for) {
        [health.web_app, health.chat, health.centre_web_app, health.centre_chat] =
            newest.origins.clone();
    }
    health.processes = expected_processes(recorded.processes, processes);
    let is_silent = (processes.len() as u32) < health.processes;
    let last_heard = LogTime(now.0.saturating_sub(SILENCE_TIMEOUT.as_millis() as u64));
    health.silent_since = is_silent.then(|| recorded.silent_since.unwrap_or(last_heard));
    let reported = merge_services(processes).into_iter();
    let mut services: BTreeMap<_, _> = reported.map(|(key, it)| (key, it.health.clone())).collect();
    for old in &recorded.services {
        let key = (old.kind, old.name.clone());
        if is_silent && !services.contains_key(&key) {
            let mut unknown = old.clone();
            (unknown.state, unknown.since) = (ServiceState::Unknown, last_heard);
            services.insert(key.clone(), unknown);
        }
        if let Some(new) = services.get_mut(&key)
            && (new.state == old.state || new.state.is_failing() && old.state.is_failing())
        {
            new.since = old.since;
        }
    }
    health.services = services.into_values().collect();
    // CRM lookups are the only kind that can exceed the limit, and they share one alarm.
    health.services.sort_by_key(|it| (it.kind == ServiceKind::Crm, !it.state.is_failing()));
    health.services.truncate(SERVICES_MAX);
    health.services.sort_by_key(|it| (it.kind, it.name.clone()));
    health
}

fn expected_processes(recorded: u32, processes: &[ProcessReport]) -> u32 {
    let running = || processes.iter().filter(|process| !process.has_stopped);
    // A crashed process's heartbeats end before those of its replacement begin.
    let newest = running().map(|process| process.known_for).min().unwrap_or_default();
    let concurrent = running().filter(|it| it.age + REPORT_INTERVAL / 2 <= newest).count() as u32;
    let remaining = match processes.len() as u32 >= recorded {
        true => recorded.min(running().count() as u32),
        false => recorded,
    };
    // The last process is missed even if it shut down on request.
    remaining.max(concurrent).max(1)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use acd::features::service_health::{ServiceHealth, ServiceName};
    use acd::ids::{PrincipalId, SiteId};

    use super::*;
    use crate::peers::service_reports::ReportedService;

    const NOW: LogTime = LogTime(1_000_000);

    fn process(known_for_s: u64, age_s: u64) -> ProcessReport {
        let [known_for, age] = [known_for_s, age_s].map(Duration::from_secs);
        ProcessReport {
            age,
            known_for,
            has_stopped: false,
            services: Arc::new([]),
            origins: Default::default(),
        }
    }

    fn stopped(process: ProcessReport) -> ProcessReport {
        ProcessReport { has_stopped: true, ..process }
    }

    fn with_crm(state: ServiceState) -> ProcessReport {
        let name = ServiceName::new("sales").unwrap();
        let health = ServiceHealth::new(ServiceKind::Crm, name, state, NOW);
        let service = ReportedService { health, last_error: None, backlog: None };
        ProcessReport { services: Arc::new([service]), ..process(100, 1) }
    }

    fn register(processes: &[ProcessReport]) -> GatewayHealth {
        let (site, principal) = (SiteId::new("kyiv").unwrap(), PrincipalId::new("web").unwrap());
        derive_health(&GatewayHealth::new(site, principal), processes, NOW)
    }

    #[test]
    fn only_concurrent_processes_are_expected() {
        assert_eq!(expected_processes(1, &[process(100, 21), process(20, 0)]), 1, "a restart");
        assert_eq!(expected_processes(1, &[process(100, 2), process(20, 0)]), 2, "a replica");
        assert_eq!(expected_processes(2, &[stopped(process(100, 2)), process(20, 0)]), 1);
        assert_eq!(expected_processes(2, &[process(20, 0)]), 2, "a crashed replica");
        assert_eq!(expected_processes(1, &[stopped(process(100, 2))]), 1);
    }

    #[test]
    fn worst_state_of_the_running_processes_counts() {
        let [failing, healthy] = [ServiceState::Timeout, ServiceState::Healthy].map(with_crm);
        let both = register(&[failing.clone(), healthy.clone()]);
        assert_eq!(both.services[0].state, ServiceState::Timeout);
        assert_eq!(register(&[stopped(failing), healthy]).services[0].state, ServiceState::Healthy);
    }

    #[test]
    fn surviving_process_does_not_hide_a_crashed_one() {
        let recorded = register(&[with_crm(ServiceState::Healthy), process(100, 1)]);
        let silent = derive_health(&recorded, &[process(200, 1)], NOW);
        assert!(silent.silent_since.is_some());
        assert_eq!(silent.services[0].state, ServiceState::Unknown);
        assert_eq!(derive_health(&silent, &[process(300, 1)], LogTime(2_000_000)), silent);
    }

    #[test]
    fn service_that_is_no_longer_reported_is_removed() {
        let recorded = register(&[with_crm(ServiceState::Timeout)]);
        assert!(derive_health(&recorded, &[process(200, 1)], NOW).services.is_empty());
    }
}

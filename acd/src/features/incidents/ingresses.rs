//! Detection of ingress outages: the periods in which a site's customers cannot reach the cluster.
//!
//! A connector has streams only while it has its PBX, so its outage lasts from the loss of its last
//! stream until its next one. A gateway without a connector is tracked by its heartbeats.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use proto::stored::v1::{Incident, IncidentEventKind as Kind, IncidentKind, IngressOutage};

use super::command::IncidentCommand;
use super::incident::{add_condition, add_event, end_outage, event};
use super::limits::{INGRESS_OUTAGE_MIN, INGRESS_OUTAGES_MAX};
use super::store::Incidents;
use crate::event::SiteState;
use crate::features::service_health::{GatewayHealth, ServiceKind, ServiceState};
use crate::ids::{PrincipalId, SiteId};
use crate::level;
use crate::state::centre::Centre;
use crate::time::LogTime;

/// The time from a gateway's last heartbeat until the leader has reported its silence, at most.
const GATEWAY_DETECTION_MS: u64 = 40_000;

/// The time that a connector needs, once it is back, to report the calls of its outage.
const CATCH_UP_MS: u64 = 10_000;

/// How long a disconnected connector's calls are awaited. It is then presumed to be switched off.
const CALLS_AWAITED_MS: u64 = 24 * 3_600_000;

/// The site and principal of a connector or gateway.
type IngressKey<'a> = (&'a str, &'a str);

/// A change that brings the incidents in line with the state of a connector or gateway.
enum IngressChange {
    /// A connector is still detached after a drain, a drill or an upgrade.
    Detach,
    /// A connector has been detached for long enough.
    Confirm,
    /// A gateway is silent.
    StartGatewayOutage,
    /// A gateway reports again.
    End,
    /// The site was drained, or the principal removed.
    Withdraw,
}

fn key_of(outage: &IngressOutage) -> IngressKey<'_> {
    (&outage.site, &outage.principal)
}

fn new_outage((site, principal): IngressKey<'_>, from_ms: u64) -> IngressOutage {
    IngressOutage { site: site.into(), principal: principal.into(), from_ms, ..Default::default() }
}

fn is_open(outage: &IngressOutage, key: IngressKey<'_>) -> bool {
    key_of(outage) == key && outage.until_ms.is_none()
}

/// Returns whether the connector has returned, and no heartbeat has yet shown what it observed.
fn awaits_heartbeat(outage: &IngressOutage, key: IngressKey<'_>) -> bool {
    key_of(outage) == key
        && outage.until_ms.is_some()
        && outage.observed_from_ms.is_none()
        && !outage.withdrawn
}

/// Returns whether a gateway has no PBX, and none of its processes reports any service.
fn is_gateway_down(gateway: &GatewayHealth) -> bool {
    let mut services = gateway.services.iter();
    gateway.silent_since.is_some()
        && services.all(|it| it.state == ServiceState::Unknown && it.kind != ServiceKind::Pbx)
}

/// Returns whether a gateway may be receiving calls: it has a PBX, and reports no failure of it.
fn may_receive_calls(gateway: &GatewayHealth) -> bool {
    gateway.services.iter().any(|it| it.kind == ServiceKind::Pbx && !it.state.is_failing())
}

impl Centre {
    /// Returns the commands that bring the incidents in line with the connectors and gateways at
    /// `now`. `pbx_since` returns since when a connector has been connected to its PBX, if it has
    /// sent a heartbeat after the given time.
    pub fn due_ingress_commands(
        &self,
        now: LogTime,
        pbx_since: &dyn Fn(&SiteId, &PrincipalId, LogTime) -> Option<LogTime>,
    ) -> Vec<IncidentCommand> {
        if !self.supports_level(level::INGRESS_OUTAGES) {
            return Vec::new();
        }
        let incidents = &self.features.incidents;
        let tracked = incidents.ingress_outages().chain(&incidents.detached).map(key_of);
        let gone = self.gone_connectors().map(|(id, site)| (site.as_str(), id.as_str()));
        let down = self.gateways().filter(|gateway| is_gateway_down(gateway));
        let down = down.map(|gateway| (gateway.site.as_str(), gateway.principal.as_str()));
        let keys: BTreeSet<_> = tracked.chain(gone).chain(down).collect();
        let commands = keys.into_iter().filter_map(|key| {
            let (site, principal) = (SiteId::new(key.0).ok()?, PrincipalId::new(key.1).ok()?);
            let ended = incidents.ingress_outages().filter(|it| awaits_heartbeat(it, key));
            let ended_ms = ended.filter_map(|outage| outage.until_ms).max();
            let pbx_since = ended_ms.and_then(|ms| pbx_since(&site, &principal, LogTime(ms)));
            (pbx_since.is_some() || self.ingress_change(&site, &principal, now).is_some())
                .then_some(IncidentCommand::UpdateIngress { site, principal, pbx_since })
        });
        commands.collect()
    }

    /// Returns the start of the earliest connector outage whose calls may still be unreported at
    /// `now`. Excludes retired gateways, gateways that cannot reach their PBX or have none, and lost
    /// sites, whose completeness depends on their islands.
    pub fn connector_outage_since(&self, now: LogTime) -> Option<LogTime> {
        let incidents = &self.features.incidents;
        let outages = incidents.ingress_outages().chain(&incidents.detached).filter(|outage| {
            let site = SiteId::new(&outage.site).ok().and_then(|id| self.site(&id));
            let awaited_until = match outage.until_ms {
                Some(until_ms) => until_ms.saturating_add(CATCH_UP_MS),
                None => outage.from_ms.saturating_add(CALLS_AWAITED_MS),
            };
            !outage.withdrawn
                && now.0 < awaited_until
                && site.is_some_and(|site| site.state != SiteState::Lost)
                && self.gateways().any(|it| {
                    (it.site.as_str(), it.principal.as_str()) == key_of(outage)
                        && may_receive_calls(it)
                })
        });
        outages.map(|outage| LogTime(outage.from_ms)).min()
    }

    /// Returns whether a site is drained, drilled or deleted, so that its ingresses may be down.
    fn is_downtime_planned(&self, site: &SiteId) -> bool {
        self.running_drill().is_some_and(|drill| drill.plan.scenario.is_fenced(site.as_str()))
            || self
                .site(site)
                .is_none_or(|it| it.state == SiteState::Drained || it.is_off_as_planned())
    }

    fn ingress_change(
        &self,
        site: &SiteId,
        principal: &PrincipalId,
        now: LogTime,
    ) -> Option<IngressChange> {
        let (incidents, key) = (&self.features.incidents, (site.as_str(), principal.as_str()));
        let detached = incidents.detached.iter().find(|outage| key_of(outage) == key);
        let open = incidents.ingress_outages().find(|outage| is_open(outage, key));
        let gateway = self.gateways().find(|it| it.site == *site && it.principal == *principal);
        let is_connector = self.is_connector_of(principal, site) && !self.is_revoked(principal);
        if self.is_downtime_planned(site) {
            return open.or(detached).map(|_| IngressChange::Withdraw);
        }
        let site = self.site(site)?;
        match open.or(detached) {
            Some(outage) if outage.gateway_only => match gateway {
                Some(gateway) => (!is_gateway_down(gateway)).then_some(IngressChange::End),
                None => Some(IngressChange::Withdraw),
            },
            Some(_) if !is_connector => Some(IngressChange::Withdraw),
            // A suspect site's connector is confirmed together with the site's loss.
            Some(outage) => (open.is_none()
                && !site.silent
                && now.since(LogTime(outage.from_ms)) >= INGRESS_OUTAGE_MIN)
                .then_some(IngressChange::Confirm),
            None if is_connector && self.is_ingress_detached(principal) => {
                (!site.may_be_island(now)).then_some(IngressChange::Detach)
            }
            None => {
                gateway.is_some_and(is_gateway_down).then_some(IngressChange::StartGatewayOutage)
            }
        }
    }

    pub(super) fn update_ingress(
        &mut self,
        site: &SiteId,
        principal: &PrincipalId,
        pbx_since: Option<LogTime>,
    ) {
        let (key, now_ms) = ((site.as_str(), principal.as_str()), self.now().0);
        let change = self.ingress_change(site, principal, self.now());
        let incidents = &mut self.features.incidents;
        if let Some(since) = pbx_since {
            incidents.set_observed_from(key, since.0);
        }
        match change {
            Some(IngressChange::Detach) => incidents.detached.push(new_outage(key, now_ms)),
            Some(IngressChange::Confirm) => {
                incidents.confirm_detached(now_ms, |outage| key_of(outage) == key);
            }
            Some(IngressChange::StartGatewayOutage) => {
                let mut outage = new_outage(key, now_ms.saturating_sub(GATEWAY_DETECTION_MS));
                outage.gateway_only = true;
                incidents.start_ingress_outage(outage, now_ms);
            }
            Some(IngressChange::End) => incidents.end_ingress_outage(key, now_ms, false),
            Some(IngressChange::Withdraw) => incidents.end_ingress_outage(key, now_ms, true),
            None => {}
        }
    }

    /// Handles a change in the number of an ingress's streams.
    pub(super) fn track_connector(&mut self, principal: &PrincipalId, is_attached: bool) {
        let Some(site) = self.site_of_connector(principal).cloned() else { return };
        if !self.supports_level(level::INGRESS_OUTAGES) {
            return;
        }
        let (key, now) = ((site.as_str(), principal.as_str()), self.now());
        let from_ms = now.0.saturating_sub(self.reported_silence_ms());
        let is_planned = self.is_downtime_planned(&site);
        let incidents = &mut self.features.incidents;
        if is_attached {
            incidents.confirm_detached(now.0, |outage| {
                key_of(outage) == key && now.since(LogTime(outage.from_ms)) >= INGRESS_OUTAGE_MIN
            });
            incidents.end_ingress_outage(key, now.0, false);
        } else if !is_planned {
            incidents.detached.push(new_outage(key, from_ms));
            incidents.confirm_detached_at_lost_site(site.as_str(), now.0);
        }
    }

    /// Adds an outage of every connector to the incident at position `at`. Without a quorum, the
    /// log cannot show whether a connector kept running, so each must confirm that afterwards.
    pub(super) fn add_connectors_to_quorum_loss(&mut self, at: usize, from_ms: u64, until_ms: u64) {
        if !self.supports_level(level::INGRESS_OUTAGES) {
            return;
        }
        let connectors = self.connectors().chain(self.gone_connectors());
        let outages: Vec<_> = connectors
            .filter(|(_, site)| !self.is_downtime_planned(site))
            .map(|(id, site)| new_outage((site.as_str(), id.as_str()), from_ms))
            .collect();
        for outage in outages {
            let outage = IngressOutage { until_ms: Some(until_ms), ..outage };
            add_ingress_outage(self.features.incidents.edit(at), outage);
        }
    }
}

impl Incidents {
    fn ingress_outages(&self) -> impl Iterator<Item = &IngressOutage> {
        self.unrecorded().flat_map(|incident| &incident.ingress_outages)
    }

    /// Adds the detached connectors of `site` to its incident, if the site is out of service.
    pub(super) fn confirm_detached_at_lost_site(&mut self, site: &str, now_ms: u64) {
        if self.tracking_site(site).is_some() {
            self.confirm_detached(now_ms, |outage| outage.site == site);
        }
    }

    fn confirm_detached(&mut self, now_ms: u64, is_due: impl Fn(&IngressOutage) -> bool) {
        while let Some(position) = self.detached.iter().position(&is_due) {
            let outage = self.detached.remove(position);
            self.start_ingress_outage(outage, now_ms);
        }
    }

    fn start_ingress_outage(&mut self, outage: IngressOutage, now_ms: u64) {
        let site_loss = self.tracking_site(&outage.site);
        let is_recurrence =
            |incident: &Incident| incident.ingress_outages.iter().any(|it| it.site == outage.site);
        let existing = site_loss
            .or_else(|| self.continued_outage(outage.from_ms, now_ms, is_recurrence))
            .filter(|at| self.recent[*at].ingress_outages.len() < INGRESS_OUTAGES_MAX);
        let at = existing.unwrap_or_else(|| self.create(outage.from_ms));
        let incident = self.edit(at);
        if site_loss != Some(at) {
            add_condition(incident, IncidentKind::IngressLoss, outage.from_ms);
            add_event(incident, event(outage.from_ms, Kind::IngressLost, &outage.site));
        }
        add_ingress_outage(incident, outage);
        // Failures that follow soon join this incident. Later ones do not, although it stays open.
        end_outage(incident, now_ms);
    }

    fn end_ingress_outage(&mut self, key: IngressKey<'_>, now_ms: u64, withdrawn: bool) {
        self.detached.retain(|outage| key_of(outage) != key);
        while let Some((at, position)) = self.find_ingress_outage(|outage| is_open(outage, key)) {
            let incident = self.edit(at);
            let outage = &mut incident.ingress_outages[position];
            (outage.until_ms, outage.withdrawn) = (Some(now_ms), withdrawn);
            let start = event(outage.from_ms, Kind::IngressLost, key.0);
            if !withdrawn && incident.timeline.contains(&start) {
                add_event(incident, event(now_ms, Kind::IngressRestored, key.0));
            }
            end_outage(incident, now_ms);
        }
    }

    fn set_observed_from(&mut self, key: IngressKey<'_>, since_ms: u64) {
        while let Some((at, position)) = self.find_ingress_outage(|it| awaits_heartbeat(it, key)) {
            let outage = &mut self.edit(at).ingress_outages[position];
            outage.observed_from_ms = outage.until_ms.min(Some(since_ms.max(outage.from_ms)));
        }
    }

    /// Returns the position of an unrecorded incident, and that of a matching outage within it.
    fn find_ingress_outage(
        &self,
        predicate: impl Fn(&IngressOutage) -> bool,
    ) -> Option<(usize, usize)> {
        let mut unrecorded = self.all().enumerate().filter(|(_, incident)| !incident.recorded);
        unrecorded.find_map(|(at, it)| Some((at, it.ingress_outages.iter().position(&predicate)?)))
    }
}

/// Appends an outage. A full list drops its oldest ended outage, or else the new one.
fn add_ingress_outage(incident: &mut Incident, outage: IngressOutage) {
    let outages = &mut incident.ingress_outages;
    outages.push(outage);
    if outages.len() > INGRESS_OUTAGES_MAX {
        let ended = outages.iter().position(|outage| outage.until_ms.is_some());
        outages.remove(ended.unwrap_or(INGRESS_OUTAGES_MAX));
        incident.omitted_events = incident.omitted_events.saturating_add(1);
    }
}

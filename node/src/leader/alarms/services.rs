//! Alarms for failing external services and silent gateways.
//!
//! A service's alarm id does not name its gateway, so the alarm and its acknowledgement survive a
//! restart of the gateway or a move of the service's lease.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use acd::Centre;
use acd::alarm::{self, Alarm};
use acd::event::SiteState;
use acd::features::service_health::{ServiceHealth, ServiceKind, ServiceState};
use acd::ids::{AlarmId, SiteId};
use acd::limits::ALARM_ID_BYTES_MAX;

use super::gateways::SILENCE_CHECKS;
use super::rules::WantedAlarm;

/// The leader's memory for service alarms, in checks since it last gained a quorum.
#[derive(Default)]
pub(super) struct ServiceAlarms {
    /// For how long each site has been reachable.
    reachable_for: BTreeMap<SiteId, u64>,
    /// The alarms of recently failing services, with the time since they last failed.
    recent: BTreeMap<AlarmId, (WantedAlarm, u64)>,
}

impl ServiceAlarms {
    /// Returns the alarms that should be active. Called once per check.
    pub(super) fn evaluate(
        &mut self,
        centre: &Centre,
        active: &[Alarm],
    ) -> BTreeMap<AlarmId, WantedAlarm> {
        let previous = take(&mut self.reachable_for);
        for site in centre.tables().sites().filter(|it| !it.silent && it.state != SiteState::Lost) {
            let checks = previous.get(site.id()).map_or(1, |checks| checks + 1);
            self.reachable_for.insert(site.id().clone(), checks);
        }
        let (mut wanted, mut failing, mut healthy) =
            (BTreeMap::new(), BTreeMap::new(), BTreeSet::new());
        for gateway in centre.gateways() {
            let (site, principal) = (&gateway.site, &gateway.principal);
            let is_in_use = centre.site(site).is_some_and(|site| site.state != SiteState::Drained);
            if gateway.silent_since.is_some()
                && let Some(id) = alarm_id(format!("gateway-silent:{principal}@{site}"))
            {
                // An unreachable site has its own alarm, and its gateways need time to reconnect.
                let is_due = self.reachable_for.get(site).is_some_and(|it| *it >= SILENCE_CHECKS);
                if is_due || active.iter().any(|alarm| alarm.id == id) {
                    let alarm = WantedAlarm::new(alarm::gateway_silent(principal, site), is_in_use);
                    wanted.extend(alarm.map(|alarm| (id, alarm)));
                }
            }
            for service in &gateway.services {
                let Some((id, alarm)) = service_alarm(service, site, is_in_use) else { continue };
                if service.kind == ServiceKind::SiteTrunk
                    && !(has_working_pbx(centre, site.as_str())
                        && has_working_pbx(centre, service.name.as_str()))
                {
                    // The cause has its own alarm.
                    healthy.insert(id);
                } else if service.state.is_failing() {
                    failing.entry(id).or_insert((alarm, 0));
                } else if service.state == ServiceState::Healthy {
                    healthy.insert(id);
                }
            }
        }
        // A service that is unknown or unlisted may be moving to another process, where it has yet
        // to fail.
        self.recent.retain(|id, (_, checks)| {
            *checks += 1;
            *checks < SILENCE_CHECKS && !healthy.contains(id)
        });
        self.recent.append(&mut failing);
        wanted.extend(self.recent.iter().map(|(id, (alarm, _))| (id.clone(), alarm.clone())));
        wanted
    }
}

/// Returns whether `site` is reachable, and its gateway reports a healthy PBX.
fn has_working_pbx(centre: &Centre, site: &str) -> bool {
    let mut sites = centre.tables().sites().filter(|it| it.id().as_str() == site);
    let gateways = centre.gateways().filter(|gateway| gateway.site.as_str() == site);
    let mut services = gateways.flat_map(|gateway| &gateway.services);
    sites.any(|it| !it.silent && it.state != SiteState::Lost)
        && services.any(|it| it.kind == ServiceKind::Pbx && it.state == ServiceState::Healthy)
}

/// Returns the alarm that `service` raises when it fails. An alarm is critical if customers cannot
/// be served.
fn service_alarm(
    service: &ServiceHealth,
    site: &SiteId,
    is_site_in_use: bool,
) -> Option<(AlarmId, WantedAlarm)> {
    let (name, why) = (&service.name, service.state.describe_failure().unwrap_or_default());
    let (subject, text, critical) = match service.kind {
        ServiceKind::Pbx => (site.to_string(), alarm::pbx_failing(site, why), is_site_in_use),
        ServiceKind::Trunk => {
            (format!("{name}@{site}"), alarm::trunk_failing(name, site, why), is_site_in_use)
        }
        ServiceKind::SiteTrunk => {
            (format!("{name}@{site}"), alarm::site_trunk_failing(site, name, why), is_site_in_use)
        }
        ServiceKind::InboxReceive => {
            (name.to_string(), alarm::inbox_receive_failing(name, why), true)
        }
        ServiceKind::InboxSend => (name.to_string(), alarm::inbox_send_failing(name, why), true),
        ServiceKind::InboxRouting => {
            // A long name is truncated.
            let (inbox, reference) = name.as_str().split_once(':').unwrap_or((name.as_str(), ""));
            let text = match reference.split_once(':').unwrap_or_default() {
                ("skill", skill) => alarm::inbox_rule_skill(inbox, skill),
                (_, queue) => alarm::inbox_rule_queue(inbox, queue),
            };
            (inbox.to_owned(), text, false)
        }
        ServiceKind::PbxFeature => {
            (format!("{name}@{site}"), pbx_feature_text(site, name.as_str()), false)
        }
        ServiceKind::HttpsName => {
            (format!("{name}@{site}"), alarm::https_name_failing(site, name), false)
        }
        ServiceKind::SentFolder => (name.to_string(), alarm::sent_folder_failing(name, why), false),
        // Many queues usually share one CRM.
        ServiceKind::Crm => (site.to_string(), alarm::crm_failing(site, why), false),
        ServiceKind::Webhook => (name.to_string(), alarm::webhook_failing(name, why), false),
        ServiceKind::Transcription => {
            (site.to_string(), alarm::transcription_failing(site, why), false)
        }
        ServiceKind::RecordingFiles => {
            (site.to_string(), alarm::recording_files_failing(site), false)
        }
        _ => return None,
    };
    let id = alarm_id(format!("{}-failing:{subject}", service.kind.name()));
    id.zip(WantedAlarm::new(text, critical))
}

fn pbx_feature_text(site: &SiteId, feature: &str) -> String {
    match feature.strip_prefix("trunk-options:") {
        Some(trunk) => alarm::trunk_allows_transfers(trunk, site),
        None if feature == "flow-transfer" => alarm::flow_transfer_rejected(site),
        None if feature == "outbox" => alarm::outbox_failing(site),
        None if feature == "caller-journal" => alarm::caller_journal_failing(site),
        None => alarm::pbx_feature_failing(site, feature),
    }
}

/// Truncates an ASCII id, so that long names cannot suppress the alarm.
fn alarm_id(mut id: String) -> Option<AlarmId> {
    id.truncate(ALARM_ID_BYTES_MAX);
    AlarmId::new(&id).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pbx_feature_alarm_names_its_cause() {
        let text = |feature| pbx_feature_text(&SiteId::new("kyiv").unwrap(), feature);
        assert_eq!(text("trunk-options:tel"), "trunk tel at kyiv lets customers transfer agents");
        assert!(text("flow-transfer").starts_with("a flow at kyiv transfers"));
        assert!(text("outbox").ends_with("cannot store an opt-out or a flow's result"));
        assert!(text("caller-journal").ends_with("cannot store unserved callers"));
        assert_eq!(text("amd"), "the PBX at kyiv lacks amd");
    }
}

//! Detects phones and trunks that go offline while their agent has a customer on hold.
//!
//! Asterisk ends a channel that receives no audio (`rtp_timeout`), but phones are silent on hold,
//! so it waits for minutes, or indefinitely if the customer hears the connector's music. Asterisk
//! also probes phones and trunks periodically (`qualify_frequency`). The connector uses these
//! probes to requeue the customer. This also works for a call hosted by another site, which sees
//! how its channel to this site ends.
//!
//! Asterisk reports a phone as offline after one missed probe, and probes again only at the next
//! interval (`sip_options_contact_status_notify_task` in `res/res_pjsip/pjsip_options.c`). An
//! outage of a few seconds can cause this, and must not end a conversation. So while a phone is
//! offline, the connector checks once per probe interval which customers it has on hold. A customer
//! on hold at two consecutive checks is requeued, since the phone has missed a second probe.
//!
//! Asterisk reports only changes, so on each connection the connector queries which endpoints are
//! already offline.

use std::collections::HashMap;
use std::time::Duration;

use futures::future::join_all;
use serde_json::Value;
use tokio::time::Instant;

use super::background_requests::BackgroundResult;
use super::{Connector, Scheduled};
use crate::ari::{Endpoint, Request, address_of_record, list_endpoints};

/// The default for Asterisk's qualify interval (the time between SIP OPTIONS checks of a phone or
/// trunk). Used if Asterisk reports no interval, or qualify is disabled.
const DEFAULT_PROBE_INTERVAL: Duration = Duration::from_secs(60);
/// The default for Asterisk's qualify timeout (the time a phone or trunk has to answer SIP
/// OPTIONS). Used if Asterisk reports no timeout. This is also Asterisk's own default.
const DEFAULT_PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// The interval between checks of the holds on an automatic trunk that is down. The other site's
/// connector can restart meanwhile.
const SITE_TRUNK_CHECK_PERIOD: Duration = Duration::from_secs(10);
/// The upper bound, in seconds, for an endpoint's qualify interval and qualify timeout in Asterisk.
const PROBE_S_MAX: f64 = 86_400.0;
/// The Q.850 cause that Asterisk uses for a media timeout.
const MEDIA_TIMEOUT_CAUSE: u32 = 44;

/// An offline phone or trunk.
#[derive(Debug)]
struct OfflineEndpoint {
    since: Instant,
    /// Whether Asterisk reported the endpoint going offline. `false` if it was already offline when
    /// the connector connected.
    is_reported: bool,
    /// The endpoint's qualify interval plus its qualify timeout. This is how long Asterisk's next
    /// reachability check (SIP OPTIONS) may take to fail.
    probe_period: Duration,
    /// The channel ids of the customers who were on hold at this offline phone or trunk at the last
    /// check.
    on_hold: Vec<String>,
}

/// Tracks the phones and trunks that Asterisk considers offline. Customers left on hold by such an
/// endpoint are requeued.
#[derive(Debug, Default)]
pub(super) struct OfflineEndpoints {
    endpoints: HashMap<String, OfflineEndpoint>,
    /// The id of the pending ARI request for the states of all phones and trunks.
    states_request: Option<u64>,
    /// The pending ARI requests for endpoints' qualify (SIP OPTIONS) settings, by request id. Each
    /// entry holds the endpoint's name and the time it went offline.
    requests: HashMap<u64, (String, Instant)>,
}

impl OfflineEndpoints {
    /// Records the phone or trunk `endpoint` as offline. Returns `false` if it already was.
    fn mark_offline(&mut self, endpoint: &str, is_reported: bool, now: Instant) -> bool {
        // Events may arrive twice. The first one counts.
        if self.endpoints.contains_key(endpoint) {
            return false;
        }
        let probe_period = DEFAULT_PROBE_INTERVAL + DEFAULT_PROBE_TIMEOUT;
        let silence =
            OfflineEndpoint { since: now, is_reported, probe_period, on_hold: Vec::new() };
        self.endpoints.insert(endpoint.to_owned(), silence);
        true
    }

    /// Returns the names of the phones and trunks that are offline.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.endpoints.keys().map(String::as_str)
    }

    /// Records that an endpoint is back online.
    fn mark_online(&mut self, endpoint: &str) {
        self.endpoints.remove(endpoint);
    }

    /// Stores the qualify interval and timeout of an offline `endpoint`, read from its
    /// address-of-record (AOR) settings. `since` is when it went offline.
    ///
    /// Returns `false` if the endpoint is back online or Asterisk never qualifies it. An endpoint
    /// without an AOR also shows as offline, but can be dialled by URI.
    fn apply_aor_settings(&mut self, endpoint: &str, since: Instant, aor_settings: &str) -> bool {
        let Some(silence) = self.offline_since(endpoint, since) else { return false };
        match probe_period(aor_settings) {
            Some(time) => silence.probe_period = time,
            // The endpoint's AOR has a different name.
            None if silence.is_reported => {}
            None => {
                self.mark_online(endpoint);
                return false;
            }
        }
        true
    }

    /// Clears the set of offline endpoints, since they may have come back while Asterisk was
    /// unreachable.
    pub fn on_asterisk_lost(&mut self) {
        *self = Self::default();
    }

    /// Returns the endpoint's state if it has been offline continuously since `since`.
    fn offline_since(&mut self, endpoint: &str, since: Instant) -> Option<&mut OfflineEndpoint> {
        self.endpoints.get_mut(endpoint).filter(|silence| silence.since == since)
    }
}

impl OfflineEndpoint {
    /// Records which customers' channels are now on hold at this offline endpoint. Returns those
    /// that were also on hold at the previous check.
    fn update_held(&mut self, on_hold: Vec<String>) -> Vec<String> {
        let before = std::mem::replace(&mut self.on_hold, on_hold);
        before.into_iter().filter(|line| self.on_hold.contains(line)).collect()
    }
}

/// Returns the names of the offline phones and trunks in `states`, Asterisk's JSON list of
/// endpoints. Endpoints without channels have no customers on hold and are omitted.
fn offline_endpoints(states: &str) -> Vec<String> {
    let all: Vec<Endpoint> = serde_json::from_str(states).unwrap_or_default();
    let offline = all.into_iter().filter(|one| one.is_offline() && !one.channel_ids.is_empty());
    offline.map(|one| one.resource).collect()
}

/// Returns an endpoint's qualify interval plus its qualify timeout. `aor_settings` is its
/// address-of-record (AOR) configuration from Asterisk, as JSON. Returns `None` if the endpoint has
/// no AOR.
fn probe_period(aor_settings: &str) -> Option<Duration> {
    let settings: Vec<Value> = serde_json::from_str(aor_settings).ok()?;
    let time = |name: &str| {
        let setting = settings.iter().find(|setting| setting["attribute"] == name)?;
        let seconds = setting["value"].as_str()?.parse::<f64>().ok()?.min(PROBE_S_MAX);
        // A frequency of 0 disables probing.
        (seconds > 0.0).then(|| Duration::from_secs_f64(seconds))
    };
    let every = time("qualify_frequency").unwrap_or(DEFAULT_PROBE_INTERVAL);
    Some(every + time("qualify_timeout").unwrap_or(DEFAULT_PROBE_TIMEOUT))
}

impl Connector {
    /// Requests from Asterisk the online state of all phones and trunks.
    pub(super) fn request_endpoint_states(&mut self) {
        self.phones.offline.states_request =
            Some(self.asterisk.link.request_after_pending(list_endpoints()));
    }

    /// Handles Asterisk's response with the online state of all phones and trunks. Returns `false`
    /// if `number` is the id of a different ARI request.
    pub(super) fn on_endpoint_states(&mut self, number: u64, body: &str) -> bool {
        if self.phones.offline.states_request != Some(number) {
            return false;
        }
        // The first offer must not depend on the relay's own query.
        self.context
            .config
            .phones
            .endpoints
            .update(&serde_json::from_str(body).unwrap_or_default());
        for endpoint in offline_endpoints(body) {
            if let Some(trunk) = &self.trunk {
                trunk.on_endpoint_state(&endpoint, "offline");
            }
            self.on_endpoint_offline(&endpoint, false);
        }
        true
    }

    /// Handles a phone or trunk going offline or coming back online.
    pub(super) fn on_endpoint_changed(&mut self, endpoint: &Endpoint) {
        if let Some(trunk) = &self.trunk {
            trunk.on_endpoint_state(&endpoint.resource, &endpoint.state);
        }
        match endpoint.is_offline() {
            true => self.on_endpoint_offline(&endpoint.resource, true),
            false => self.phones.offline.mark_online(&endpoint.resource),
        }
    }

    /// Handles the state of the automatic trunk to `site`, which the relay probes instead of Asterisk.
    pub(super) fn on_site_trunk_state(&mut self, site: String, is_up: bool) {
        let (offline, now) = (&mut self.phones.offline, Instant::now());
        if is_up {
            offline.mark_online(&site);
        } else if offline.mark_offline(&site, true, now)
            && let Some(trunk) = offline.offline_since(&site, now)
        {
            trunk.probe_period = SITE_TRUNK_CHECK_PERIOD;
            self.check_offline_holds(site, now);
        }
    }

    fn on_endpoint_offline(&mut self, endpoint: &str, is_reported: bool) {
        let now = Instant::now();
        if self.phones.offline.mark_offline(endpoint, is_reported, now) {
            let number = self.asterisk.link.request(endpoint, address_of_record(endpoint));
            self.phones.offline.requests.insert(number, (endpoint.to_owned(), now));
        }
    }

    /// Handles Asterisk's response with the qualify (SIP OPTIONS) settings of an offline phone or
    /// trunk. Returns `false` if `number` is the id of a different ARI request.
    pub(super) fn on_probe_settings(&mut self, number: u64, body: &str) -> bool {
        let Some((endpoint, since)) = self.phones.offline.requests.remove(&number) else {
            return false;
        };
        if self.phones.offline.apply_aor_settings(&endpoint, since, body) {
            self.check_offline_holds(endpoint, since);
        }
        true
    }

    /// Asks Asterisk which customers are on hold at an offline phone or trunk. `since` is when the
    /// endpoint went offline. Asterisk knows of a hold even if it started while no connector was
    /// running.
    pub(super) fn check_offline_holds(&mut self, endpoint: String, since: Instant) {
        let Some(silence) = self.phones.offline.offline_since(&endpoint, since) else { return };
        let again = Instant::now() + silence.probe_period;
        self.timeline.schedule(again, Scheduled::CheckOfflineEndpoint(endpoint.clone(), since));
        // For each conversation: the endpoint's channel, the channel to hang up, and whether the
        // customer is known to be on hold.
        let own = self.calls.values().filter_map(|call| call.agent_channel_at(&endpoint));
        let own = own.map(|(line, is_held)| (line.to_owned(), line.to_owned(), is_held));
        let remote = self.phones.remote.channel_pairs(&endpoint);
        let remote = remote.map(|(line, customers)| (line.to_owned(), customers.to_owned(), false));
        let mut checks = Vec::new();
        for (line, customers, is_held) in own.chain(remote).collect::<Vec<_>>() {
            let holds = self.query_exists(&line, Request::check_hold(&line));
            checks.push(async move { (is_held || holds.await).then_some(customers) });
        }
        self.spawn_request(async move {
            let channels = join_all(checks).await.into_iter().flatten().collect();
            Some(BackgroundResult::OnHold { endpoint, since, channels })
        });
    }

    /// Requeues the customers left on hold by the offline `endpoint`, by hanging up their
    /// `channel_ids`. Only channels that were also on hold at the previous check are affected. By
    /// then, the endpoint has failed a second qualify check (SIP OPTIONS).
    pub(super) fn end_offline_holds(
        &mut self,
        endpoint: &str,
        since: Instant,
        channel_ids: Vec<String>,
    ) {
        let Some(silence) = self.phones.offline.offline_since(endpoint, since) else { return };
        for line in silence.update_held(channel_ids) {
            tracing::info!(
                endpoint,
                line,
                "agent's phone disconnected while the customer is on hold"
            );
            self.request(Request::hang_up(&line, MEDIA_TIMEOUT_CAUSE));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_stays_offline_until_it_responds() {
        let (mut offline, lost) = (OfflineEndpoints::default(), Instant::now());
        let later = lost + DEFAULT_PROBE_TIMEOUT;
        assert!(offline.mark_offline("kyiv", true, lost));
        assert!(!offline.mark_offline("kyiv", true, later), "a duplicate report changes nothing");
        assert!(offline.offline_since("kyiv", lost).is_some());
        offline.mark_online("kyiv");
        assert!(offline.offline_since("kyiv", lost).is_none(), "the peer has responded");
        assert!(offline.mark_offline("kyiv", true, later));
        assert!(
            offline.offline_since("kyiv", lost).is_none(),
            "the peer has responded in the meantime"
        );
        // The endpoint comes back unobserved, then goes offline again.
        offline.on_asterisk_lost();
        assert!(offline.mark_offline("kyiv", true, lost));
    }

    #[test]
    fn held_customer_is_requeued_after_second_missed_probe() {
        let mut offline = OfflineEndpoints::default();
        let lost = Instant::now();
        offline.mark_offline("anna", true, lost);
        let anna = offline.offline_since("anna", lost).expect("the peer is unreachable");
        let ann = || vec!["anns".to_owned()];
        assert!(anna.update_held(Vec::new()).is_empty());
        // Anna hears nothing, and holds the customer from the desktop.
        assert!(anna.update_held(ann()).is_empty(), "the phone may respond to the next probe");
        assert_eq!(anna.update_held(ann()), ann());
        assert!(anna.update_held(Vec::new()).is_empty(), "the customer is no longer on hold");
    }

    #[test]
    fn check_interval_follows_probe_settings() {
        let settings = |every: &str| {
            format!(
                r#"[{{"attribute":"max_contacts","value":"1"}},
                {{"attribute":"qualify_frequency","value":"{every}"}},
                {{"attribute":"qualify_timeout","value":"1.500000"}}]"#
            )
        };
        assert_eq!(probe_period(&settings("30")), Some(Duration::from_millis(31_500)));
        let asks_nothing = DEFAULT_PROBE_INTERVAL + Duration::from_millis(1_500);
        assert_eq!(probe_period(&settings("0")), Some(asks_nothing));
    }

    #[test]
    fn phone_offline_before_connection_is_found_in_state_list() {
        let states = r#"[
            {"technology":"PJSIP","resource":"anna","state":"offline","channel_ids":["qc-7"]},
            {"technology":"PJSIP","resource":"borys","state":"online","channel_ids":["qc-8"]},
            {"technology":"PJSIP","resource":"vira","state":"offline","channel_ids":[]}]"#;
        assert_eq!(offline_endpoints(states), ["anna"], "Vira is not in a call");
        assert!(offline_endpoints(r#"{"message":"No Endpoints found"}"#).is_empty());
    }

    #[test]
    fn unprobed_trunk_is_not_treated_as_offline() {
        let since = Instant::now();
        let no_addresses = r#"{"message":"Object with id 'provider' not found"}"#;
        for is_reported in [false, true] {
            let mut offline = OfflineEndpoints::default();
            offline.mark_offline("provider", is_reported, since);
            // If Asterisk did probe the endpoint, its AOR has a different name.
            assert_eq!(offline.apply_aor_settings("provider", since, no_addresses), is_reported);
            assert_eq!(offline.offline_since("provider", since).is_some(), is_reported);
        }
    }
}

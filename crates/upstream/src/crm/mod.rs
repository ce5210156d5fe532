//! CRM integration: lookups before a contact is enqueued, and screen pops.
//!
//! ```text
//!  new contact ─▶ [Crm::enrich] ─▶ the queue's `lookup_url` ─▶ priority, skills, agent, attributes
//!                                   └ timeout, invalid, unreachable: unchanged, failure reported
//! ```

mod health;
mod response;
mod signing;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use acd::codec::card_rules_from_stored;
use acd::config::{self as centre, LookUp, NumberSource, ScreenPopRules};
use acd::ids::ContactId;
use acd::level;
use acd::rejection::Rejection;
use client::{Client, ClientError};
use futures::future::join_all;
use hyper::body::Bytes;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use ring::digest::{SHA256, digest};
use serde_json::json;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout};

use self::health::{CrmHealth, LookupFailure};
use self::signing::LookupSigner;
use crate::contact::{CALLBACK_ATTRIBUTE, channel, decode_attributes};
use crate::numbers::NumberPlan;
use crate::outbound::{OutboundClient, Post, Secret};
use crate::service_health::{FailureKind, ServiceRegistry};

/// Maximum number of concurrent CRM lookups. Beyond this limit, new contacts are enqueued without a
/// lookup.
const LOOKUPS_MAX: usize = 256;
/// Maximum size of a CRM lookup response. It fits 4,096 bytes of contact attributes even if JSON
/// escapes every byte as `\u0000`.
const RESPONSE_BYTES_MAX: usize = 32 << 10;
/// How long a new contact waits for the queues' CRM settings to be loaded, just after the gateway
/// has started. The contact then proceeds without a CRM lookup.
const RULES_TIMEOUT: Duration = Duration::from_millis(300);
/// How long the queues' CRM settings wait for the cluster's lookup secret. Below [`RULES_TIMEOUT`].
const SECRET_WAIT: Duration = Duration::from_millis(150);
/// Minimum interval between log warnings about failed CRM lookups, since an unreachable CRM fails
/// for every contact.
const WARNING_INTERVAL: Duration = Duration::from_secs(10);
/// Interval at which the queues' CRM settings are refreshed.
const REFRESH_INTERVAL: Duration = Duration::from_secs(30);
/// Interval between probes of a failing CRM, short enough that one slow lookup raises no alarm.
const PROBE_INTERVAL: Duration = Duration::from_secs(5);
/// Retry interval until the queues' CRM settings are first loaded.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

/// The CRM lookup and screen pop settings of each queue that has any, by queue id.
type CrmRules = BTreeMap<String, ScreenPopRules>;

pub struct Crm {
    outbound: OutboundClient,
    signer: LookupSigner,
    /// The telephone numbering plan of this gateway's site, from `gateway.toml`.
    pub numbers: NumberPlan,
    /// The cluster's feature level, which determines how the cluster normalises telephone numbers.
    feature_level: AtomicU32,
    /// The queues' CRM settings, or `None` until they are first loaded.
    rules: watch::Sender<Option<Arc<CrmRules>>>,
    lookup_permits: Semaphore,
    health: CrmHealth,
    /// When a failed CRM lookup was last logged as a warning.
    last_warning: Mutex<Option<Instant>>,
}

/// A new contact's enqueue command, with any priority, skills, preferred agent and attributes that
/// the CRM lookup added.
#[derive(Debug)]
pub struct EnrichedContact {
    pub contact: stored::Enqueue,
    /// The enqueue command as it was before the CRM lookup, or `None` if the CRM added nothing. It
    /// is the fallback if the cluster rejects the enriched command.
    pub original: Option<stored::Enqueue>,
}

impl EnrichedContact {
    /// Returns the contact to retry with after the cluster has rejected its enqueue. If the error
    /// message `rejection` names an unknown agent or skill that the CRM added, only that agent or
    /// skill is removed. Otherwise all of the CRM's additions are dropped.
    pub fn fallback_after_rejection(self, rejection: &str) -> Self {
        let Self { mut contact, original } = self;
        let Some(original) = original else { return Self { contact, original: None } };
        let is_refused = |kind, id: &str| {
            rejection == Rejection::Unknown { kind, id: id.to_owned() }.to_string()
        };
        let is_own = |skill: &str| original.requirements.iter().any(|needed| needed.skill == skill);
        let skills = contact.requirements.len();
        contact
            .requirements
            .retain(|needed| is_own(&needed.skill) || !is_refused("skill", &needed.skill));
        let agent = contact.preferred.as_deref();
        let has_no_agent = contact.preferred != original.preferred
            && agent.is_some_and(|agent| is_refused("agent", agent));
        if has_no_agent {
            contact.preferred.clone_from(&original.preferred);
        }
        match has_no_agent || contact.requirements.len() < skills {
            true => Self { contact, original: Some(original) },
            false => Self { contact: original, original: None },
        }
    }
}

impl Crm {
    /// Creates the integration. Without `secret`, lookups are signed with the cluster's secret.
    pub fn new(secret: Option<Secret>, numbers: NumberPlan, services: ServiceRegistry) -> Self {
        Self {
            outbound: OutboundClient::new(),
            signer: LookupSigner::new(secret),
            numbers,
            feature_level: AtomicU32::new(0),
            rules: watch::Sender::new(None),
            lookup_permits: Semaphore::new(LOOKUPS_MAX),
            health: CrmHealth::new(services),
            last_warning: Mutex::default(),
        }
    }

    /// Reads the CRM settings of all queues from the cluster.
    pub async fn read_rules(&self, client: &Client) {
        match client.ask(api::GetRulesRequest {}).await {
            Ok(rules) => {
                self.feature_level.store(rules.version, Ordering::Relaxed);
                self.numbers.centre.update(rules.numbers, rules.allowed_prefixes);
                let mut all = rules.cards.iter().filter_map(|card| card.rules.as_ref());
                let has_lookups = all.any(|rules| rules.look_up.is_some());
                // The first read creates the secret, which takes a quorum.
                let is_late =
                    has_lookups && timeout(SECRET_WAIT, self.signer.refresh(client)).await.is_err();
                self.update_rules(rules.cards);
                if is_late {
                    self.signer.refresh(client).await;
                }
            }
            // Keep the cached rules.
            Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => {}
            Err(error) => {
                tracing::error!(%error, "failed to read the queues' CRM lookup settings");
                self.update_rules(Vec::new());
            }
        }
        // Connect in advance: a new connection takes three round trips, too slow for a caller if
        // the CRM is distant.
        let rules = self.rules.borrow().clone().unwrap_or_default();
        let asked = rules.values().filter_map(|of| of.look_up.as_ref());
        let ready = asked.map(|of| self.outbound.warm_up(of.url.as_str(), &of.addresses));
        join_all(ready).await;
    }

    /// Spawns a task that probes the failing CRMs until `self` is dropped.
    pub fn start_probing(self: &Arc<Self>) {
        let crm = Arc::downgrade(self);
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(PROBE_INTERVAL).await;
                let Some(crm) = crm.upgrade() else { return };
                crm.probe_failing().await;
            }
        });
    }

    /// Sends each failing CRM a lookup without a customer, so that its alarm clears without traffic.
    async fn probe_failing(&self) {
        let rules = self.rules.borrow().clone().unwrap_or_default();
        let mut probes = Vec::new();
        for (queue, of) in rules.iter() {
            if let Some(look_up) = &of.look_up
                && self.health.is_failing(queue)
            {
                probes.push(self.probe(queue, look_up));
            }
        }
        join_all(probes).await;
    }

    async fn probe(&self, queue: &str, look_up: &LookUp) {
        let since_epoch = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        let caller = stored::Enqueue {
            contact: format!("probe-{}", since_epoch.as_micros()),
            queue: queue.to_owned(),
            channel: stored::Channel::Voice.into(),
            ..Default::default()
        };
        let mut request = self.lookup_request(&caller);
        request["probe"] = true.into();
        // A failed probe leaves the real lookup's error in the report.
        if self.post_lookup(look_up, &caller.contact, request).await.is_ok() {
            self.health.report(queue, None);
        }
    }

    fn update_rules(&self, cards: Vec<api::get_rules_response::Card>) {
        let rules = cards.into_iter().filter_map(|screen_pop| {
            let rules = card_rules_from_stored(screen_pop.rules?);
            // A later release may have rules that this one cannot parse.
            let rules =
                rules.inspect_err(|error| tracing::warn!(queue = screen_pop.queue, %error)).ok()?;
            Some((screen_pop.queue, rules))
        });
        let rules: CrmRules = rules.collect();
        self.health.update_queues(&rules);
        self.rules.send_replace(Some(Arc::new(rules)));
    }

    /// Normalises a customer's telephone number in the same way as the cluster does for contacts at
    /// `site`. Returns `None` if the number should stay unchanged.
    fn normalise_number(
        &self,
        number: &str,
        source: NumberSource,
        site: Option<&str>,
    ) -> Option<String> {
        let complete = |plan: &centre::NumberPlan| match self.feature_level.load(Ordering::Relaxed)
        {
            ..level::CANONICAL_CUSTOMERS => plan.in_full(number),
            _ => i18n::numbers::to_e164(plan, number, source),
        };
        if let Some(site) = site {
            return complete(&self.numbers.centre.plan_at(site)?);
        }
        // The site is the client's, and unknown here, so normalise only if all plans agree.
        let plans = self.numbers.centre.plans();
        let mut wholes = plans.iter().map(complete);
        let first = wholes.next()?;
        if wholes.all(|other| other == first) { first } else { None }
    }

    /// Returns the delay until the queues' CRM settings are read again.
    pub fn refresh_delay(&self) -> Duration {
        if self.rules.borrow().is_some() { REFRESH_INTERVAL } else { RETRY_INTERVAL }
    }

    /// Returns whether contacts in `queue` may need a CRM lookup.
    pub fn may_need_lookup(&self, queue: &str) -> bool {
        let has_lookup =
            |rules: &Arc<CrmRules>| rules.get(queue).is_some_and(|of| of.look_up.is_some());
        self.rules.borrow().as_ref().is_none_or(has_lookup)
    }

    /// Returns the origins of the CRM screen pops that the agent workspace embeds in an iframe,
    /// such as `https://crm.example`.
    pub fn frame_origins(&self) -> BTreeSet<String> {
        let rules = self.rules.borrow().clone().unwrap_or_default();
        let pages = rules.values().filter_map(|of| of.page.as_ref());
        pages.filter(|page| page.framed).map(|page| page.url.origin().to_owned()).collect()
    }

    /// Returns the queues whose screen pops open automatically in a separate window.
    pub async fn windowed_pop_queues(&self) -> BTreeSet<String> {
        let rules = self.wait_for_rules().await.unwrap_or_default();
        let opens = |of: &ScreenPopRules| {
            of.page.as_ref().is_some_and(|page| !page.framed && !page.by_hand)
        };
        rules.iter().filter(|(_, of)| opens(of)).map(|(queue, _)| queue.clone()).collect()
    }

    /// Returns the queues' CRM settings, waiting briefly for them just after start-up, or `None` if
    /// they are not loaded yet.
    async fn wait_for_rules(&self) -> Option<Arc<CrmRules>> {
        let mut rules = self.rules.subscribe();
        let is_known = rules.borrow_and_update().is_some();
        if !is_known {
            // On timeout, continue without the rules.
            let _ = timeout(RULES_TIMEOUT, rules.changed()).await;
        }
        self.rules.borrow().clone()
    }

    async fn lookup_rules(&self, queue: &str) -> Option<LookUp> {
        self.wait_for_rules().await?.get(queue)?.look_up.clone()
    }

    /// Looks up a new contact's customer in the queue's CRM, and applies the returned priority,
    /// skills, preferred agent and attributes. If the lookup fails or times out, the contact
    /// proceeds without them.
    pub async fn enrich(&self, enqueue: stored::Enqueue) -> EnrichedContact {
        let id = ContactId::new(&enqueue.contact).ok();
        let (Some(look_up), Some(id)) = (self.lookup_rules(&enqueue.queue).await, id) else {
            return EnrichedContact { contact: enqueue, original: None };
        };
        // Fingerprint the original request, since the client may retry and the CRM may then respond
        // differently.
        let asked_for = enqueue.asked_for.or_else(|| Some(fingerprint(&enqueue)));
        let plain = stored::Enqueue { asked_for, ..enqueue };
        match self
            .send_lookup(&plain.queue, &look_up, id.as_str(), self.lookup_request(&plain))
            .await
        {
            Ok(None) => EnrichedContact { contact: plain, original: None },
            Ok(Some(answer)) => {
                let (contact, faults) =
                    response::apply_response(&answer, plain.clone(), &self.numbers);
                if !faults.is_empty() {
                    self.warn_rate_limited(&plain.queue, &faults.join("; "));
                }
                EnrichedContact { contact, original: Some(plain) }
            }
            Err(why) => {
                self.warn_rate_limited(&plain.queue, &why);
                EnrichedContact { contact: plain, original: None }
            }
        }
    }

    /// Looks up a caller at `step` of an IVR flow, with the settings of the queue in `caller`.
    /// Returns the caller's attributes with those of the CRM, or `None` if the CRM does not know
    /// the customer.
    ///
    /// # Errors
    ///
    /// Fails if the queue has no lookup, or the CRM does not respond with a JSON object in time.
    pub async fn look_up_for_step(
        &self,
        caller: stored::Enqueue,
        step: &str,
    ) -> Result<Option<BTreeMap<String, String>>, String> {
        let look_up =
            self.lookup_rules(&caller.queue).await.ok_or("the queue has no lookup_url")?;
        let mut request = self.lookup_request(&caller);
        request["step"] = step.into();
        // A receiver may drop a request whose id it has seen, and a flow can look up several times.
        let since_epoch = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        let id = format!("{}-{}", caller.contact, since_epoch.as_millis());
        let Some(answer) = self.send_lookup(&caller.queue, &look_up, &id, request).await? else {
            return Ok(None);
        };
        let queue = caller.queue.clone();
        let (caller, faults) = response::apply_response(&answer, caller, &self.numbers);
        if !faults.is_empty() {
            self.warn_rate_limited(&queue, &faults.join("; "));
        }
        let mut attributes = decode_attributes(&caller.attributes);
        // In a flow, null clears what an earlier lookup has returned.
        let json = answer.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&answer);
        let json: serde_json::Value = serde_json::from_slice(json).map_err(|it| it.to_string())?;
        for (name, value) in &mut attributes {
            if json["attributes"].get(name).is_some_and(serde_json::Value::is_null) {
                value.clear();
            }
        }
        Ok(Some(attributes))
    }

    /// Sends a customer lookup to the CRM. Returns the response body, or `None` if the CRM does not
    /// know the customer.
    async fn send_lookup(
        &self,
        queue: &str,
        look_up: &LookUp,
        id: &str,
        request: serde_json::Value,
    ) -> Result<Option<Bytes>, String> {
        let too_many = |_| "too many pending lookups".to_owned();
        let _place = self.lookup_permits.try_acquire().map_err(too_many)?;
        let result = self.post_lookup(look_up, id, request).await;
        self.health.report(queue, result.as_ref().err());
        result.map_err(|(_, why)| why)
    }

    async fn post_lookup(
        &self,
        look_up: &LookUp,
        id: &str,
        request: serde_json::Value,
    ) -> Result<Option<Bytes>, LookupFailure> {
        let body = Bytes::from(request.to_string());
        let headers = self.signer.sign(id, &body);
        let asked = self.outbound.post(Post {
            url: look_up.url.as_str(),
            private_allowlist: &look_up.addresses,
            headers: &headers,
            body: &body,
            timeout: Duration::from_millis(look_up.within.0),
            response_bytes_max: Some(RESPONSE_BYTES_MAX),
        });
        let answer = asked.await.map_err(|error| (error.failure_kind(), error.to_string()))?;
        match answer.status.as_u16() {
            200 if response::parse_object(&answer.body).is_some() => Ok(Some(answer.body)),
            200 => Err((FailureKind::Rejected, response::NOT_AN_OBJECT.to_owned())),
            204 | 404 => Ok(None),
            status => Err((
                FailureKind::from_http_status(status),
                format!("the CRM responded with status {status}"),
            )),
        }
    }

    /// Builds the JSON body of a CRM lookup. Telephone numbers are normalised as the cluster will
    /// store them, so that the CRM sees one number per customer.
    fn lookup_request(&self, enqueue: &stored::Enqueue) -> serde_json::Value {
        let mut attributes = decode_attributes(&enqueue.attributes);
        let is_call =
            matches!(enqueue.channel(), stored::Channel::Voice | stored::Channel::Callback);
        let sender = if is_call { NumberSource::Telephone } else { NumberSource::Text };
        for (name, source) in [("from", sender), (CALLBACK_ATTRIBUTE, NumberSource::Telephone)] {
            if let Some(number) = attributes.get_mut(name)
                && let Some(whole) = self.normalise_number(number, source, enqueue.site.as_deref())
            {
                *number = whole;
            }
        }
        json!({
            "contact": enqueue.contact,
            "queue": enqueue.queue,
            "channel": channel(enqueue.channel()),
            "priority": enqueue.priority,
            "attributes": attributes,
        })
    }

    /// Logs a rate-limited warning about a failed CRM lookup or an invalid CRM response.
    pub fn warn_rate_limited(&self, queue: &str, why: &str) {
        // Poisoning is harmless, since the value is replaced as a whole.
        let mut last = self.last_warning.lock().unwrap_or_else(PoisonError::into_inner);
        if last.is_none_or(|last| last.elapsed() >= WARNING_INTERVAL) {
            *last = Some(Instant::now());
            tracing::warn!(queue, why, "ignoring CRM lookup result");
        }
    }
}

/// Returns a hash of an enqueue command that is the same on every gateway. The cluster uses it to
/// distinguish a retry from a different contact with the same id.
pub fn fingerprint(enqueue: &stored::Enqueue) -> u64 {
    let hash = digest(&SHA256, &enqueue.encode_to_vec());
    // Nodes decode numbers of up to 63 bits faster.
    hash.as_ref().iter().take(7).fold(0, |hash, byte| hash << 8 | u64::from(*byte))
}

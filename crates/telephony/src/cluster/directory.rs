//! Cluster lookups for the connector, such as mapping phones to agents by roster and session.
//! Results are cached briefly, since all agents log in at once at the start of a shift.

use std::collections::{BTreeSet, HashSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use client::{Client, ClientError};
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::time::{Instant, timeout};

use super::reads::read_with_retries;
use crate::call::QueueEstimate;
use crate::recordings::RetentionRules;
use crate::softphone::is_softphone;

/// How long a cached response from the cluster stays valid.
const CACHE_TTL: Duration = Duration::from_secs(10);
/// Cache lifetime of a queue's recording settings, once that queue has been looked up. It is longer
/// than `CACHE_TTL` because a refresh is expensive: the same response also lists every agent's
/// phone.
const KNOWN_QUEUE_TTL: Duration = Duration::from_secs(60);
/// Cache lifetime of the list of logged-in agents and their phones. The list may be large.
const LOGGED_IN_TTL: Duration = Duration::from_secs(1);
/// Timeout for fetching a queue's recording settings from the cluster. Recording cannot start until
/// the settings are known. After a timeout, the cached settings are used.
const RECORDING_RULES_TIMEOUT: Duration = Duration::from_secs(1);

/// A site's recordings of erased customers.
#[derive(Default)]
pub struct ErasedRecordings {
    pub names: BTreeSet<String>,
    /// The number of requests that reading all erasures took.
    pub pages: u32,
}

/// A list of agent ids, each with the agent's current phone.
pub type AgentPhones = Vec<(String, stored::Phone)>;

/// How an agent is logged in: phone-only or on a desktop. Looked up when the agent dials a break
/// code.
pub enum LoginKind {
    /// The agent works without a desktop. The Asterisk connector holds the agent's session.
    Phone,
    /// The agent is logged in on a desktop. Holds the session's epoch.
    Desktop(u64),
}

/// Whether the connector should dial the customer. Applies to contacts with no customer on the line
/// yet, such as callbacks and outbound calls.
pub enum DialDecision {
    /// Dial the customer. Holds the customer's number, if known, and the contact.
    CallBack(Option<String>, Box<api::ContactStatus>),
    /// Do not dial: the customer hung up without requesting a callback.
    HungUp,
    /// Do not dial: the contact's offer to the agent has ended, and another agent may be calling
    /// the customer.
    OfferEnded,
}

type CachedRules = Arc<api::GetRulesResponse>;

/// Looks up agents, contacts and queues in the cluster for the Asterisk connector. Some results are
/// cached briefly.
#[derive(Clone)]
pub struct Directory {
    client: Client,
    rules: Arc<Mutex<Option<(Instant, CachedRules)>>>,
    /// The ids of the queues whose recording settings have been looked up before.
    queues: Arc<Mutex<HashSet<String>>>,
    /// The cached list of logged-in agents and their phones, with the time it was fetched. The lock
    /// is held during a refresh, so that concurrent lookups share one request.
    logged_in: Arc<tokio::sync::Mutex<Option<(Instant, AgentPhones)>>>,
}

impl Directory {
    pub fn new(client: Client) -> Self {
        Self { client, rules: Arc::default(), queues: Arc::default(), logged_in: Arc::default() }
    }

    /// Returns the part of the centre's configuration that gateways need, such as phones and
    /// recording settings. Uses the cached copy if it is newer than `max_age`.
    async fn rules(&self, max_age: Duration) -> Result<CachedRules, ClientError> {
        if let Some((_, rules)) = self.cached_rules().filter(|(at, _)| at.elapsed() < max_age) {
            return Ok(rules);
        }
        let rules = Arc::new(self.client.ask(api::GetRulesRequest {}).await?);
        let mut cached = self.rules.lock().unwrap_or_else(PoisonError::into_inner);
        *cached = Some((Instant::now(), rules.clone()));
        Ok(rules)
    }

    fn cached_rules(&self) -> Option<(Instant, CachedRules)> {
        self.rules.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns a queue's recording settings, or `None` if its calls are not recorded.
    pub async fn recording_rules(&self, queue: &str) -> Option<stored::RecordingRules> {
        let is_new = {
            let mut queues = self.queues.lock().unwrap_or_else(PoisonError::into_inner);
            queues.insert(queue.to_owned())
        };
        let fresh_for = if is_new { CACHE_TTL } else { KNOWN_QUEUE_TTL };
        let rules = match timeout(RECORDING_RULES_TIMEOUT, self.rules(fresh_for)).await {
            Ok(Ok(rules)) => rules,
            _ => match self.cached_rules() {
                Some((_, rules)) => rules,
                // A late recording is better than none.
                None => read_with_retries("recording rules", || self.rules(fresh_for)).await?,
            },
        };
        rules.recordings.iter().find(|of| of.queue == queue)?.rules
    }

    /// Returns the rules by which recordings expire.
    pub async fn retention(&self) -> Result<RetentionRules, ClientError> {
        let rules = self.rules(CACHE_TTL).await?;
        let keep = rules.recordings.iter().filter_map(|of| {
            Some((of.queue.clone(), Duration::from_millis(of.rules.as_ref()?.keep_ms)))
        });
        let is_suspended = rules.is_recording_retention_suspended;
        Ok(RetentionRules { periods: keep.collect(), is_suspended })
    }

    /// Returns the call recordings at `site` whose customers' data has been erased.
    /// The names have no site prefix.
    pub async fn erased_recordings(
        &self,
        site: &str,
        linearizable: bool,
    ) -> Result<ErasedRecordings, ClientError> {
        let (mut erased, mut after) = (ErasedRecordings::default(), None);
        loop {
            let request = api::ListErasuresRequest { linearizable, after };
            let page = self.client.ask(request).await?;
            let references = page.customers.into_iter().flat_map(|erasure| erasure.recordings);
            erased.pages += 1;
            erased.names.extend(references.filter_map(|reference| {
                Some(reference.strip_prefix(site)?.strip_prefix(':')?.to_owned())
            }));
            match page.next {
                Some(next) => after = Some(next),
                None => return Ok(erased),
            }
        }
    }

    /// Returns the break reasons or dispositions in `list` whose DTMF code is `key`. There can be
    /// several, because two queues may use the same code for different dispositions.
    pub async fn codes_for_key(
        &self,
        list: stored::ChoiceList,
        key: &str,
    ) -> Result<Vec<stored::Choice>, ClientError> {
        let rules = self.rules(CACHE_TTL).await?;
        let choices = rules.choices.iter().filter_map(|entry| entry.config.as_ref());
        let predicate =
            |choice: &&stored::Choice| choice.list() == list && choice.key.as_deref() == Some(key);
        Ok(choices.filter(predicate).cloned().collect())
    }

    /// Returns the agent at a phone, if any. A hot-desking guest takes precedence over the phone's
    /// owner on the roster.
    pub async fn agent_of(&self, phone: &str, site: &str) -> Result<Option<String>, ClientError> {
        let at_phone = self.agents_at(phone, site).await?;
        let owner = self.owner_of(phone, site).await?;
        Ok(at_phone.into_iter().find(|agent| Some(agent) != owner.as_ref()).or(owner))
    }

    /// Returns the agents currently logged in at a phone.
    pub async fn agents_at(&self, phone: &str, site: &str) -> Result<Vec<String>, ClientError> {
        let mut seated = self.logged_in.lock().await;
        if seated.as_ref().is_none_or(|(at, _)| at.elapsed() >= LOGGED_IN_TTL) {
            let phones = |presence| self.phones_of(presence, None, |_| true);
            let (ready, not_ready, unreachable) =
                tokio::try_join!(phones("ready"), phones("not-ready"), phones("unreachable"))?;
            *seated = Some((Instant::now(), [ready, not_ready, unreachable].concat()));
        }
        let all = seated.iter().flat_map(|(_, phones)| phones);
        let at_phone = all.filter(|(_, at)| at.name == phone && at.site == site);
        Ok(at_phone.map(|(agent, _)| agent.clone()).collect())
    }

    /// Returns the agents who must get no offers while `phone` is on a non-ACD call. These are the
    /// agents logged in at the phone, plus its owner on the roster, who may be about to log in. The
    /// owner is excluded if logged in at another phone.
    pub async fn affected_agents(
        &self,
        phone: &str,
        site: &str,
    ) -> Result<Vec<String>, ClientError> {
        let mut at_phone = self.agents_at(phone, site).await?;
        if let Some(owner) = self.owner_of(phone, site).await?
            && !at_phone.contains(&owner)
        {
            // The owner may have logged in here since the list was cached.
            let found = self.agent(&owner).await?;
            let is_elsewhere = found.phone.is_some_and(|at| at.name != phone || at.site != site);
            if found.session.is_none() || !is_elsewhere {
                at_phone.push(owner);
            }
        }
        Ok(at_phone)
    }

    /// Returns the agent who owns `phone` at `site`, according to the roster. If the roster lists
    /// no phone for an agent, the phone's name defaults to the agent's id.
    async fn owner_of(&self, phone: &str, site: &str) -> Result<Option<String>, ClientError> {
        let rules = self.rules(CACHE_TTL).await?;
        if let Some(owner) = owner(&rules.phones, phone, Some(site)) {
            return Ok(Some(owner));
        }
        if is_softphone(phone) {
            return Ok(None);
        }
        if rules.phones.iter().any(|of| of.agent == phone) {
            return Ok(None); // That agent has a different phone.
        }
        match self.agent(phone).await {
            Ok(_) => Ok(Some(phone.to_owned())),
            Err(ClientError::NotFound { .. } | ClientError::Failed { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Identifies a hot-desking agent by the name of the agent's usual phone, `own_phone`. The
    /// phone is looked up at `site` first. If it is not found there, its name must be unique across
    /// all sites.
    pub async fn hot_desking_agent(
        &self,
        own_phone: &str,
        site: &str,
    ) -> Result<Option<String>, ClientError> {
        if let Some(owner) = self.owner_of(own_phone, site).await? {
            return Ok(Some(owner));
        }
        Ok(owner(&self.rules(CACHE_TTL).await?.phones, own_phone, None))
    }

    /// Returns the agent who uses `phone` at a remote site. Returns `None` unless exactly one site
    /// other than `own_site` has a phone of that name.
    pub async fn remote_agent_at(
        &self,
        phone: &str,
        own_site: &str,
    ) -> Result<Option<String>, ClientError> {
        let rules = self.rules(CACHE_TTL).await?;
        match other_site(&rules.phones, phone, own_site) {
            Some(site) => self.agent_of(phone, site).await,
            None => Ok(None),
        }
    }

    /// Returns whether an agent's phone is an external number on the public telephone network,
    /// rather than a PBX extension.
    pub async fn has_external_phone(&self, agent: &str) -> Result<bool, ClientError> {
        Ok(self.agent(agent).await?.phone.is_some_and(|phone| phone.name.starts_with('+')))
    }

    /// Returns whether an agent uses a softphone at a site other than `site`.
    pub async fn has_softphone_elsewhere(
        &self,
        agent: &str,
        site: &str,
    ) -> Result<bool, ClientError> {
        let phone = self.agent(agent).await?.phone;
        Ok(phone.is_some_and(|phone| is_softphone(&phone.name) && phone.site != site))
    }

    pub async fn login_kind(&self, agent: &str) -> Result<Option<LoginKind>, ClientError> {
        let agent = self.agent(agent).await?;
        Ok(match agent.session {
            Some(_) if is_phone_only(&agent) => Some(LoginKind::Phone),
            session => session.map(|session| LoginKind::Desktop(session.epoch)),
        })
    }

    /// Returns whether an agent at `phone` is assigned `contact` or is in any conversation,
    /// according to the cluster.
    pub async fn has_call(
        &self,
        phone: &str,
        site: &str,
        contact: &str,
    ) -> Result<bool, ClientError> {
        for agent in self.affected_agents(phone, site).await? {
            // Read linearizably: a stale response may come from an earlier epoch.
            if has_call(&self.look_up_agent(&agent, true).await?.work, contact) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn agent(&self, agent: &str) -> Result<api::AgentStatus, ClientError> {
        self.look_up_agent(agent, false).await
    }

    async fn look_up_agent(
        &self,
        agent: &str,
        linearizable: bool,
    ) -> Result<api::AgentStatus, ClientError> {
        let request = api::GetAgentRequest { linearizable, agent: agent.to_owned() };
        Ok(self.client.ask(request).await?.agent.unwrap_or_default())
    }

    /// Returns the phone-only agents at `site` who have lost their session. The cluster lists these
    /// agents as unreachable.
    pub async fn disconnected_agents(&self, site: &str) -> Result<AgentPhones, ClientError> {
        self.phones_of("unreachable", Some(site), is_phone_only).await
    }

    /// Returns the agents at `site` who are not ready because their phone is on a non-ACD call.
    pub async fn agents_on_other_calls(&self, site: &str) -> Result<AgentPhones, ClientError> {
        use stored::presence::Presence as P;
        let is_on_call = |agent: &api::AgentStatus| {
            let presence = agent.presence.as_ref().and_then(|presence| presence.presence.as_ref());
            let reason = match presence {
                Some(P::NotReady(reason)) => Some(reason),
                Some(P::Unreachable(away)) => away.before.as_ref(),
                _ => None,
            };
            let reason = reason.and_then(|reason| reason.reason.as_ref());
            matches!(reason, Some(stored::not_ready_reason::Reason::OtherCall(_)))
        };
        // This order ensures that an agent who logs in between the two reads is not missed.
        let away = self.phones_of("unreachable", Some(site), is_on_call).await?;
        let at_phone = self.phones_of("not-ready", Some(site), is_on_call).await?;
        Ok([away, at_phone].concat())
    }

    /// Returns the agents who can receive offers on a phone at `site`.
    pub async fn ready_agents_at(&self, site: &str) -> Result<AgentPhones, ClientError> {
        self.phones_of("ready", Some(site), |agent| agent.pending.is_none()).await
    }

    /// Returns the ids and phones of the agents who are in the state `presence` and satisfy
    /// `predicate`. If `site` is given, only phones at that site are included.
    async fn phones_of(
        &self,
        presence: &str,
        site: Option<&str>,
        predicate: impl Fn(&api::AgentStatus) -> bool,
    ) -> Result<AgentPhones, ClientError> {
        let (mut found, mut after) = (Vec::new(), String::new());
        loop {
            let request = api::ListAgentsRequest {
                presence: Some(presence.to_owned()),
                page_size: 1_000,
                after: after.clone(),
                ..Default::default()
            };
            let page = self.client.ask(request).await?.agents;
            let Some(last) = page.last().and_then(|agent| agent.config.as_ref()) else {
                return Ok(found);
            };
            after.clone_from(&last.id);
            found.extend(page.into_iter().filter(&predicate).filter_map(|agent| {
                let (id, session) = (agent.config?.id, agent.session);
                // An agent with no phone on the roster uses the phone named after them, at the
                // session's site.
                let own = || Some(stored::Phone { name: id.clone(), site: session?.site });
                let phone = agent.phone.or_else(own)?;
                site.is_none_or(|site| phone.site == site).then_some((id, phone))
            }));
        }
    }

    /// Returns a customer's queue position and estimated wait.
    pub async fn estimate(&self, contact: &str) -> Result<Option<QueueEstimate>, ClientError> {
        let Some(live) = self.contact(contact, false).await? else { return Ok(None) };
        let Some(ahead) = live.ahead else { return Ok(None) };
        let request = api::ListQueuesRequest { linearizable: false, queue: Some(live.queue) };
        let queue = self.client.ask(request).await?.queues.into_iter().next();
        Ok(Some(QueueEstimate {
            ahead,
            wait: queue.and_then(|queue| estimated_wait(ahead, &queue)),
        }))
    }

    /// Decides whether to dial the customer of a callback or outbound contact, and at which number.
    /// `offer` optionally identifies the contact's offer to an agent. If that offer has ended, the
    /// customer is not dialled.
    pub async fn dial_decision(
        &self,
        contact: &str,
        offer: Option<u64>,
    ) -> Result<DialDecision, ClientError> {
        // Read linearizably: a lagging node would take a new offer as ended.
        let live = self.contact(contact, true).await?;
        let is_called = |live: &api::ContactStatus| {
            matches!(live.channel(), stored::Channel::Callback | stored::Channel::Outgoing)
        };
        let Some(live) = live.filter(is_called) else { return Ok(DialDecision::HungUp) };
        if offer.is_some() && offer != live.with.as_ref().map(|with| with.token) {
            return Ok(DialDecision::OfferEnded);
        }
        let names: &[&str] = match live.channel() {
            // For an outbound call, use only the number that the agent chose.
            stored::Channel::Outgoing => &["to"],
            _ => &["callback", "from", "to"],
        };
        let items = stored::Attributes::decode(&live.attributes[..]).unwrap_or_default().items;
        let named = |name: &&str| items.iter().find(|item| item.name == *name);
        let number = names.iter().find_map(named).map(|item| item.value.clone());
        Ok(DialDecision::CallBack(number, Box::new(live)))
    }

    /// Returns whether an agent is logged in and reachable.
    pub async fn is_logged_in(&self, agent: &str) -> Result<bool, ClientError> {
        use stored::presence::Presence as P;
        let presence = self.agent(agent).await?.presence.and_then(|now| now.presence);
        Ok(!matches!(presence, None | Some(P::Offline(_) | P::Unreachable(_))))
    }

    /// Returns the status of a live contact, or `None` if the contact is closed or unknown.
    pub async fn contact(
        &self,
        contact: &str,
        linearizable: bool,
    ) -> Result<Option<api::ContactStatus>, ClientError> {
        let request = api::GetContactRequest { linearizable, contact: contact.to_owned() };
        match self.client.ask(request).await {
            Err(ClientError::NotFound { .. }) => Ok(None),
            found => Ok(found?.live),
        }
    }

    /// Returns the live calls that `ingress` carries at `site`, according to the cluster.
    /// Callbacks and outbound calls are included only once connected.
    pub async fn calls_of(
        &self,
        ingress: &str,
        site: &str,
    ) -> Result<Vec<api::ContactStatus>, ClientError> {
        let is_call = |contact: &api::ContactStatus| match contact.channel() {
            stored::Channel::Voice => true,
            stored::Channel::Callback | stored::Channel::Outgoing => is_in_conversation(contact),
            _ => false,
        };
        self.contacts_of(ingress, site, is_call).await
    }

    /// Returns the conversations that `ingress` carries at `site`, according to the cluster. Each
    /// is a pair of contact id and offer token. Calls on hold are included.
    pub async fn conversations_of(
        &self,
        ingress: &str,
        site: &str,
    ) -> Result<Vec<(String, u64)>, ClientError> {
        let found = self.contacts_of(ingress, site, is_in_conversation).await?;
        Ok(found
            .into_iter()
            .filter_map(|conversation| Some((conversation.id, conversation.with?.token)))
            .collect())
    }

    async fn contacts_of(
        &self,
        ingress: &str,
        site: &str,
        predicate: impl Fn(&api::ContactStatus) -> bool,
    ) -> Result<Vec<api::ContactStatus>, ClientError> {
        let mut found = Vec::new();
        let mut skip = 0;
        loop {
            let request = api::ListContactsRequest {
                linearizable: true,
                site: Some(site.to_owned()),
                skip,
                page_size: 1_000,
                ..Default::default()
            };
            let page = self.client.ask(request).await?;
            let count = page.contacts.len() as u64;
            let own =
                |contact: &api::ContactStatus| contact.ingress == ingress && predicate(contact);
            found.extend(page.contacts.into_iter().filter(own));
            skip += count;
            if count == 0 || skip >= page.total {
                return Ok(found);
            }
        }
    }
}

/// Returns whether a connector holds the agent's session. A softphone's session belongs to its page.
fn is_phone_only(agent: &api::AgentStatus) -> bool {
    agent.alone && !agent.phone.as_ref().is_some_and(|phone| is_softphone(&phone.name))
}

/// Returns whether an agent is assigned `contact` or is in any conversation, including one on hold.
/// `work` lists the agent's assigned contacts.
fn has_call(work: &[api::agent_status::AgentWork], contact: &str) -> bool {
    let is_talking = |stage: &str| matches!(stage, "connected" | "held");
    work.iter().any(|work| work.contact == contact || is_talking(&work.stage))
}

/// Estimates the wait of a customer who has `ahead` customers in front in the queue. The cluster
/// only estimates the wait of a new arrival, so that estimate is scaled linearly by queue position.
fn estimated_wait(ahead: u32, queue: &api::QueueStatus) -> Option<Duration> {
    let last = queue.expected_queue_length_ms.or(queue.expected_head_of_line_ms)?;
    let wait = last.saturating_mul(u64::from(ahead) + 1) / (u64::from(queue.waiting) + 1);
    Some(Duration::from_millis(wait))
}

/// Returns whether customer and agent are in conversation.
fn is_in_conversation(contact: &api::ContactStatus) -> bool {
    matches!(contact.stage.as_str(), "connected" | "held")
}

/// Returns the roster owner of a phone at `site`. Without a site, the phone's name must be unique.
fn owner(
    phones: &[api::get_rules_response::AgentPhone],
    name: &str,
    site: Option<&str>,
) -> Option<String> {
    let mut found = phones.iter().filter(|of| {
        of.phone
            .as_ref()
            .is_some_and(|phone| phone.name == name && site.is_none_or(|site| phone.site == site))
    });
    let first = found.next()?;
    (site.is_some() || found.next().is_none()).then(|| first.agent.clone())
}

/// Returns the site other than `own_site` that has a phone called `name`, if there is exactly one.
fn other_site<'a>(
    phones: &'a [api::get_rules_response::AgentPhone],
    name: &str,
    own_site: &str,
) -> Option<&'a str> {
    let phones = phones.iter().filter_map(|of| of.phone.as_ref());
    let at_phone = phones.filter(|phone| phone.name == name && phone.site != own_site);
    let mut sites = at_phone.map(|phone| phone.site.as_str());
    let first = sites.next()?;
    sites.all(|site| site == first).then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn has_call_matches_own_contact_or_any_conversation() {
        let knows = |contact: &str, stage: &str| {
            let (contact, stage) = (contact.into(), stage.into());
            let work = api::agent_status::AgentWork { contact, stage, ..Default::default() };
            has_call(&[work], "pbx2-1.0")
        };
        assert!(knows("pbx2-1.0", "accepted"), "the agent's phone is ringing for the contact");
        assert!(
            knows("pbx2-9.0", "connected"),
            "the agent was consulted about the customer earlier"
        );
        assert!(!knows("pbx3-2.0", "offered"), "the first contact is forgotten");
        assert!(!has_call(&[], "pbx2-1.0"));
    }

    #[test]
    fn estimated_wait_scales_with_queue_position() {
        let minutes = |minutes: u64| Duration::from_secs(60 * minutes);
        // 10 agents and 5-minute calls: a new arrival waits for 31 calls to end.
        let queue = api::QueueStatus {
            waiting: 30,
            expected_queue_length_ms: Some(31 * 30_000),
            expected_head_of_line_ms: Some(5_000),
            ..Default::default()
        };
        assert_eq!(estimated_wait(0, &queue), Some(minutes(1) / 2));
        assert_eq!(estimated_wait(29, &queue), Some(minutes(15)));
        assert_eq!(estimated_wait(0, &api::QueueStatus::default()), None);
    }

    #[test]
    fn guest_from_another_site_needs_unique_phone_name() {
        let phone = |agent: &str, name: &str, site: &str| api::get_rules_response::AgentPhone {
            agent: agent.into(),
            phone: Some(stored::Phone { name: name.into(), site: site.into() }),
        };
        let phones = [
            phone("anna", "201", "kyiv"),
            phone("lena", "201", "lviv"),
            phone("ira", "301", "lviv"),
        ];
        assert_eq!(owner(&phones, "201", Some("lviv")).as_deref(), Some("lena"));
        assert_eq!(owner(&phones, "301", Some("kyiv")), None);
        assert_eq!(owner(&phones, "301", None).as_deref(), Some("ira"));
        assert_eq!(owner(&phones, "201", None), None, "two agents share the phone");
        // The same applies to a transfer target.
        assert_eq!(other_site(&phones, "301", "kyiv"), Some("lviv"));
        assert_eq!(other_site(&phones, "201", "kyiv"), Some("lviv"));
        assert_eq!(other_site(&phones, "201", "odesa"), None, "two sites have the same phone name");
        assert_eq!(other_site(&phones, "301", "lviv"), None);
    }
}

//! Reports phones that are in other calls, so that their agents get no offers.
//!
//! The cluster knows the calls that it has assigned to an agent. Any other channel of a phone is an
//! "other call", even if this connector hosts it: a conversation that the cluster has given up on,
//! monitoring, playback of a recording, or an agent waiting in a queue as a caller.

use std::collections::HashSet;
use std::time::Duration;

use client::{ClientError, Committed, Endpoint};
use prost::Message;
use proto::stored::v1 as stored;
use proto::stored::v1::agent_command::{Command, PhoneInUse};
use proto::stored::v1::contact_event::{Accepted, Event as Happened, OfferEnded, Overheard, Ring};
use tokio::sync::mpsc;
use tokio::time::Instant;
use upstream::side::SharedSide;

use super::background_requests::BackgroundResult;
use super::nodes::ClusterAccess;
use super::offline::OfflineEndpoints;
use super::remote::RemoteCalls;
use super::{Connector, Scheduled};
use crate::ari::{Channel, Request, is_monitor_channel};
use crate::busy_phones::OtherCalls;
use crate::call::Call;
use crate::phone_agents::{PhoneAgentEvent, PhoneAgents};
use crate::requester::ListenRequester;

/// How long a non-ACD call (one that the cluster did not route) must last to make the agent
/// unavailable. Shorter calls, such as feature codes and wrong numbers, are ignored.
const BUSY_CALL_MIN: Duration = Duration::from_secs(1);

/// The state of this site's phones, apart from the connector's own calls.
pub(super) struct SitePhones {
    pub other_calls: OtherCalls,
    pub remote: RemoteCalls,
    /// The tokens of offers that must not ring the agent's phone, because the phone is busy with a
    /// different call.
    pub busy_offers: HashSet<u64>,
    pub offline: OfflineEndpoints,
    pub agents: PhoneAgents,
    pub agent_events: mpsc::UnboundedReceiver<PhoneAgentEvent>,
}

impl SitePhones {
    /// Creates the state of the site's phones. The sessions of phone-only agents connect to the
    /// nodes at `endpoints`.
    pub fn new(endpoints: Vec<Endpoint>, sides: &SharedSide) -> Self {
        let (tells, agent_events) = mpsc::unbounded_channel();
        Self {
            other_calls: OtherCalls::default(),
            remote: RemoteCalls::default(),
            busy_offers: HashSet::new(),
            offline: OfflineEndpoints::default(),
            agents: PhoneAgents::new(endpoints, tells).with_placement(sides.placement.clone()),
            agent_events,
        }
    }

    /// Resets the event subscriptions and the set of offline phones, which may be out of date after
    /// Asterisk was unreachable.
    pub fn on_asterisk_lost(&mut self) {
        self.remote.on_asterisk_lost();
        self.offline.on_asterisk_lost();
    }
}

impl Connector {
    /// Tracks a local phone's `channel`. It belongs either to a conversation hosted by another
    /// site, or to a non-ACD call (one that the cluster did not route). A non-ACD call makes the
    /// phone busy.
    pub(super) fn track_phone_channel(&mut self, channel: &Channel) {
        let Some(phone) = channel.phone() else { return };
        let is_ours = self.is_hosted_here(channel);
        let is_known = is_ours || channel.variable("QC_CONTACT").is_some();
        if is_known && !self.is_other_call(&channel.id) {
            // Asterisk reports joining a phone's two channels only to subscribers of one of them.
            if !is_ours && self.phones.remote.track(channel) {
                let source = format!("channel:{}", channel.id);
                self.request(Request::subscribe(
                    &self.context.config.asterisk.application,
                    &source,
                ));
            }
            return self.untrack_phone_channel(&channel.id);
        }
        if self.phones.other_calls.track(&channel.id, phone) {
            self.timeline.schedule(
                Instant::now() + BUSY_CALL_MIN,
                Scheduled::CheckOtherCall(channel.id.clone()),
            );
        }
        if is_monitor_channel(channel) {
            self.phones.other_calls.mark_listener(&channel.id);
        }
        self.phones.other_calls.set_ringing(&channel.id, channel.is_ringing());
        self.check_ringing_channels(&channel.id);
    }

    /// Reports the phone on `channel_id` to the cluster as in use. Called once a non-ACD call has
    /// lasted long enough to make the agent unavailable.
    pub(super) fn on_other_call_confirmed(&mut self, channel_id: &str) {
        if let Some(phone) = self.phones.other_calls.confirm(channel_id) {
            self.spawn_phone_report(phone, true);
        }
        self.check_ringing_channels(channel_id);
    }

    /// Returns whether `channel` is controlled by this connector, rather than by another site's
    /// connector or the dial plan.
    pub(super) fn is_hosted_here(&self, channel: &Channel) -> bool {
        let application = format!("{},", self.context.config.asterisk.application);
        self.owners.get(&channel.id).is_some()
            || channel.dialplan.app_data.starts_with(&application)
    }

    /// Returns whether `channel_id` keeps an agent's phone busy without the cluster's knowledge.
    /// Applies to this connector's own channels, such as those for monitoring or recording
    /// playback.
    pub(super) fn is_other_call(&self, channel_id: &str) -> bool {
        let call = self.call_for_channel(channel_id);
        call.map_or_else(
            || self.unowned.playbacks.contains(channel_id),
            |call| call.is_other_call(channel_id),
        )
    }

    /// Handles a conversation that continues although the cluster no longer tracks it. The cluster
    /// must learn that the phone is in use before it makes the agent another offer.
    pub(super) fn on_untracked_conversation(&mut self, contact: &str) {
        for [line, phone, agent] in
            self.calls.get(contact).map(Call::orphaned_legs).unwrap_or_default()
        {
            self.phones.other_calls.track(&line, &phone);
            self.on_other_call_confirmed(&line);
            // The channel may lead to another site or to an external phone.
            if !agent.is_empty() {
                self.phones.other_calls.set_agent(&line, &agent);
                self.report_other_call(agent, true);
            }
        }
    }

    /// Stops counting `channel` as a non-ACD call that makes an agent's phone busy. Called when the
    /// channel ends, or turns out to belong to a contact.
    pub(super) fn untrack_phone_channel(&mut self, channel: &str) {
        if let Some(agent) = self.phones.other_calls.sole_agent(channel) {
            self.release_external_agent(agent.to_owned());
        }
        if let Some(phone) = self.phones.other_calls.remove(channel) {
            self.spawn_phone_report(phone, false);
        }
    }

    /// Reports the phone of `agent` as free if it is an external number. Called when the agent's
    /// conversation ends, since no connector can otherwise observe an external phone.
    fn release_external_agent(&self, agent: String) {
        let cluster = self.cluster.clone();
        self.spawn_request(async move {
            let read = || cluster.directory.has_external_phone(&agent);
            if crate::cluster::reads::read_with_retries("an agent's phone", read).await? {
                cluster.report_other_call(agent, false).await;
            }
            None
        });
    }

    /// Reports to the cluster in the background whether the agent's `phone` is busy with a call
    /// that the cluster did not route.
    pub(super) fn spawn_phone_report(&self, phone: String, in_use: bool) {
        let report = self.report_phone_in_use(phone, in_use);
        self.spawn_request(async move {
            report.await;
            None
        });
    }

    /// Returns a future that reports to the cluster whether the agent's `phone` is busy with a call
    /// that the cluster did not route. The future completes once the report has been submitted.
    pub(super) fn report_phone_in_use(
        &self,
        phone: String,
        in_use: bool,
    ) -> impl Future<Output = ()> + Send + use<> {
        let (cluster, site) = (self.cluster.clone(), self.context.config.site.as_str().to_owned());
        async move {
            let concerned = cluster.directory.affected_agents(&phone, &site).await;
            for agent in concerned.unwrap_or_default() {
                cluster.report_other_call(agent, in_use).await;
            }
        }
    }

    /// Reports each of the ready `agents` as busy if their phone is in a call unknown to the
    /// cluster. The phone may already have been in that call at login, or the cluster may have been
    /// unreachable when the call started.
    pub(super) fn check_ready(&self, agents: Vec<(String, stored::Phone)>) {
        for (agent, phone) in agents {
            if self.phones.other_calls.is_busy(&phone.name) {
                self.report_other_call(agent, true);
            } else if let Some(conversation) =
                self.phones.remote.unconfirmed(&phone.name).next().cloned()
            {
                self.check_remote_call(agent, &phone, conversation);
            }
        }
    }

    fn report_other_call(&self, agent: String, in_use: bool) {
        let cluster = self.cluster.clone();
        self.spawn_request(async move {
            cluster.report_other_call(agent, in_use).await;
            None
        });
    }

    /// Returns `true` if `event` would ring a phone that is already busy, in which case the phone
    /// must not be rung. The call of `contact` itself does not count. For an offer, also reports
    /// the phone as in use and then fails the offer.
    pub(super) fn reject_if_busy(&mut self, contact: &str, event: &Happened) -> bool {
        let (token, agent, phone) = match event {
            Happened::Ring(Ring { token, agent, phone: Some(phone), .. }) => {
                (token, agent, phone.clone())
            }
            // This event would ring the phone.
            Happened::Accepted(Accepted { token, .. })
                if self.phones.busy_offers.contains(token) =>
            {
                return true;
            }
            Happened::Accepted(Accepted { token, agent }) => {
                let call = self.calls.get(contact);
                match call.and_then(|call| call.default_phone(*token, agent)) {
                    Some(phone) => (token, agent, phone),
                    None => return false,
                }
            }
            Happened::OfferEnded(OfferEnded { token, .. }) => {
                self.phones.busy_offers.remove(token);
                return false;
            }
            Happened::Overheard(Overheard { phone: Some(phone), .. }) => {
                let is_in_use = self.is_local_phone_busy(phone);
                if is_in_use {
                    let site = self.context.config.site.as_str();
                    let mut requester = ListenRequester::new(contact, phone.clone(), site);
                    self.submit_phone_report(requester.report(stored::ListenerPhone::Busy));
                }
                return is_in_use;
            }
            _ => return false,
        };
        if self.calls.get(contact).is_some_and(|call| call.has_standby_leg(agent)) {
            return false;
        }
        let talks_afar = |call: &Call| call.contact() != contact && call.is_untracked_remote(agent);
        let in_use = match phone.site == self.context.config.site.as_str() {
            true => self.has_other_call(&phone.name, contact),
            false => self.calls.values().any(talks_afar),
        };
        if !in_use {
            return false;
        }
        tracing::info!(contact, agent, "not ringing phone: it is in another call");
        self.phones.busy_offers.insert(*token);
        let (cluster, agent) = (self.cluster.clone(), agent.clone());
        let (contact, token) = (contact.to_owned(), *token);
        self.spawn_request(async move {
            cluster.report_other_call(agent, true).await;
            Some(BackgroundResult::OfferPhoneBusy { contact, token })
        });
        true
    }

    /// Returns whether a local phone is in a call that the cluster may not know of. The call of
    /// `contact` itself does not count.
    pub(super) fn has_other_call(&self, phone: &str, contact: &str) -> bool {
        self.has_local_call(phone, contact)
            || self
                .phones
                .remote
                .unconfirmed(phone)
                .any(|conversation| conversation.contact != contact)
    }

    /// Returns whether a local phone is in a call other than that of `contact`, ignoring calls
    /// hosted by other sites.
    pub(super) fn has_local_call(&self, phone: &str, contact: &str) -> bool {
        let is_in = |call: &Call| {
            call.is_originated_by(phone)
                || call.contact() != contact && call.is_untracked_at_phone(phone)
        };
        self.phones.other_calls.is_busy(phone) || self.calls.values().any(is_in)
    }

    /// Returns whether the local `phone` is in a call. A monitoring session or the playback of a
    /// recording does not count, so that a new request for either still rings the phone.
    pub(super) fn is_in_call(&self, phone: &str) -> bool {
        // For the connector's own channels, the calls determine who is talking.
        self.calls.values().any(|call| call.uses_phone(phone))
            || self.phones.remote.has_phone(phone)
            || !self
                .phones
                .other_calls
                .calls_at(phone)
                .all(|line| self.is_local_or_monitoring(line))
    }

    /// Returns whether a local phone's channel is either controlled by this connector, or used by a
    /// supervisor to monitor a call at another site.
    fn is_local_or_monitoring(&self, channel_id: &str) -> bool {
        self.owners.get(channel_id).is_some()
            || self.unowned.playbacks.contains(channel_id)
            || self.phones.other_calls.is_monitoring(channel_id)
    }

    /// Returns the channels that are ringing the local `phone` so that a supervisor can monitor a
    /// call or hear a recording.
    pub(super) fn ringing_listener_channels(&self, phone: &str) -> Vec<String> {
        let lines = self.phones.other_calls.ringing_channels(phone);
        lines.filter(|line| self.is_local_or_monitoring(line)).map(str::to_owned).collect()
    }

    /// Returns whether `phone` is a local phone that is in a call, and so unavailable for
    /// monitoring or playback.
    pub(super) fn is_local_phone_busy(&self, phone: &stored::Phone) -> bool {
        let in_use =
            phone.site == self.context.config.site.as_str() && self.is_in_call(&phone.name);
        if in_use {
            tracing::info!(phone = phone.name, "monitoring rejected: the phone is in a call");
        }
        in_use
    }

    /// Corrects the cluster's record of which local agents are busy on the phone, using the phones'
    /// actual state. Runs once a minute, and after the connection to Asterisk or the cluster was
    /// lost.
    pub(super) fn reconcile_phone_states(&self) {
        let site = self.context.config.site.as_str().to_owned();
        let (cluster, site_name) = (self.cluster.clone(), site.clone());
        self.spawn_request(async move {
            let phones = cluster.directory.agents_on_other_calls(&site_name).await;
            phones.ok().map(BackgroundResult::OnOtherCalls)
        });
        let cluster = self.cluster.clone();
        self.spawn_request(async move {
            cluster.directory.ready_agents_at(&site).await.ok().map(BackgroundResult::ReadyAgents)
        });
    }

    /// Looks up the id of the agent who uses the local `phone`. Yields `None` if there is none.
    pub(super) fn agent_of(
        &self,
        phone: &str,
    ) -> impl Future<Output = Result<Option<String>, ClientError>> + Send + use<> {
        // An agent who logged in on this phone is known without a query.
        let local_agent = self.phones.agents.agent_at(phone).map(str::to_owned);
        let (cluster, phone) = (self.cluster.clone(), phone.to_owned());
        let site = self.context.config.site.clone();
        async move {
            match local_agent {
                Some(agent) => Ok(Some(agent)),
                None => cluster.directory.agent_of(&phone, site.as_str()).await,
            }
        }
    }

    /// Reports the idle phones of `agents` as free. The cluster considers these agents busy with a
    /// non-ACD call. The end of that call may have been missed by the cluster, or during a
    /// connector restart.
    pub(super) fn release_idle_phones(&self, agents: Vec<(String, stored::Phone)>) {
        // An agent on an external phone may be talking over another site's trunk, whose connector
        // reports the end. Check these agents only at start-up, since the previous local connector
        // may not have reported it.
        let is_first = self.reconciliation.is_first();
        let is_known = |phone: &stored::Phone| is_first || !phone.name.starts_with('+');
        for (agent, phone) in agents.into_iter().filter(|(_, phone)| is_known(phone)) {
            let has_line = self.calls.values().any(|call| call.has_leg_for(&agent, &phone.name));
            if !has_line
                && !self.phones.other_calls.has_phone(&phone.name)
                && !self.phones.remote.has_phone(&phone.name)
            {
                self.report_other_call(agent, false);
            }
        }
    }
}

impl ClusterAccess {
    /// Submits a command about an agent to the cluster, as the connector's principal.
    pub async fn submit(&self, command: Command) -> Result<Committed, ClientError> {
        let command = stored::AgentCommand { command: Some(command) };
        let submission = stored::Submission {
            principal: self.name.clone(),
            command: Some(stored::submission::Command::Agent(command)),
            ..Default::default()
        };
        self.client.submit(submission.encode_to_vec().into()).await
    }

    /// Reports to the cluster whether the phone of `agent` is busy with a call that the cluster did
    /// not route.
    pub async fn report_other_call(&self, agent: String, in_use: bool) {
        let command = Command::PhoneInUse(PhoneInUse { agent: agent.clone(), in_use });
        match self.submit(command).await {
            // A rejection means that the feature level is too low, or the agent no longer exists.
            Ok(_) | Err(ClientError::Refused { .. }) => {
                tracing::debug!(agent, in_use, "reported phone state to the cluster");
            }
            Err(error) => {
                tracing::warn!(%error, "failed to report phone state to the cluster");
            }
        }
    }
}

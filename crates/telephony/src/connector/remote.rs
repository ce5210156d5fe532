//! Conversations on local phones that are hosted by another site's connector.
//!
//! That connector normally reports the end of such a conversation. If it is lost along with its
//! Asterisk, this connector does so when the phone's channel ends: the agent is released, and an
//! interrupted callback can be retried by another site.
//!
//! No connector observes the phone of an agent working from home. So if only Asterisk is lost, its
//! own connector reports the conversation.
//!
//! A conversation that was lost with its Asterisk is reported as interrupted, so that the caller
//! keeps their place. The evidence at the agent's site is that the trunk to that Asterisk is offline.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use client::ClientError;
use proto::api::v1::ContactStatus;
use proto::api::v1::contacts_client::ContactsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::BridgeFailedBecause;
use proto::stored::v1::moment::What;
use proto::stored::v1::work_command::{Command, End};
use tokio::time::Instant;

use super::background_requests::{BackgroundResult, send_work_command};
use super::lost_calls::InterruptionReport;
use super::nodes::ClusterAccess;
use super::{Connector, Scheduled};
use crate::ari::Channel;
use crate::call::Call;

/// How long another site's connector has to report the end of a conversation that it hosts.
/// Measured from the hang-up on the local phone. Also the interval between further checks.
const REMOTE_REPORT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long Asterisk may take to report a failed trunk as offline, with the sample's qualify
/// settings. An agent who hears silence may hang up sooner.
const TRUNK_CHECK_TIMEOUT: Duration = Duration::from_secs(8);
/// How long the cluster may take to detect the loss of another site's connector. If that
/// connector's machine loses power, the nodes detect it after 20 s.
const LOSS_DETECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Identifies a conversation by its contact id and the token of the offer that assigned it to a
/// local agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Conversation {
    pub contact: String,
    pub token: u64,
}

impl Conversation {
    /// Reads the contact and token from the variables that the dial plan set on a local phone's
    /// channel.
    pub fn of(channel: &Channel) -> Option<Self> {
        let contact = channel.variable("QC_CONTACT")?.to_owned();
        let token = channel.variable("QC_TOKEN")?.parse().ok()?;
        Some(Self { contact, token })
    }
}

/// A conversation that is hosted by another site and has ended locally. None of its channels remain
/// on this site's PBX.
#[derive(Clone, Debug)]
pub(super) struct EndedConversation {
    conversation: Conversation,
    at: Instant,
}

/// The cluster's view of a conversation that has ended on this site's PBX. Another site hosts the
/// conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
enum RemoteCallState {
    /// The contact is no longer assigned to the agent.
    Ended,
    /// The caller's site is partitioned. The cluster has unassigned the contact, but may still
    /// count the agent's phone as in use.
    Stranded,
    /// The contact is still assigned to the agent, and the connector at the caller's site is
    /// expected to report the end of the conversation.
    Hosted,
    /// The contact is still assigned to the agent with this id, but the hosting connector or the
    /// agent's session is gone.
    Orphaned(String),
    /// The agent was to call the customer back, and no connector has reported the outcome.
    Unreported,
}

impl RemoteCallState {
    fn of(live: &ContactStatus, token: u64) -> Self {
        let with = live.with.as_ref().filter(|with| with.token == token);
        let is_callback = live.channel() == stored::Channel::Callback;
        match (live.stage.as_str(), with) {
            ("connected" | "held", Some(with)) if live.orphaned => {
                Self::Orphaned(with.agent.clone())
            }
            ("connected" | "held", Some(_)) => Self::Hosted,
            ("accepted", Some(_)) if is_callback => Self::Unreported,
            // The cluster will check whether the timeout belongs to this offer.
            ("scheduled" | "stranded", _) if is_callback && has_timed_out(&live.way) => {
                Self::Unreported
            }
            // If the caller's site is partitioned, the contact is stranded after the connect
            // timeout.
            ("accepted", Some(_)) => Self::Hosted,
            ("stranded", _) if !is_callback => Self::Stranded,
            _ => Self::Ended,
        }
    }
}

/// Returns whether the latest offer in a contact's `history` ended because the parties were not
/// bridged in time.
fn has_timed_out(history: &[stored::Moment]) -> bool {
    let end = history.iter().rev().find_map(|entry| match entry.what {
        Some(What::OfferEnded(end)) => Some(end),
        _ => None,
    });
    end == Some(i32::from(stored::OfferEnd::BridgeTimeout))
}

/// The channels that other sites have opened to local phones.
#[derive(Debug, Default)]
pub(super) struct RemoteCalls {
    channels: HashMap<String, RemoteCallChannel>,
    /// The conversations for which the connector has an ARI subscription to all channel events.
    /// Asterisk reports attended transfers only to such subscribers.
    subscribed: HashSet<Conversation>,
    cluster: ClusterConnection,
}

/// The state of the connection to the cluster, with the last known epoch. Recovery and restore
/// start a new epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClusterConnection {
    Connected(Option<u64>),
    /// The connector is disconnected from the cluster. Holds the last known epoch. The cluster may
    /// since have started a new epoch, and other connectors may see it first.
    Disconnected(Option<u64>),
}

impl Default for ClusterConnection {
    fn default() -> Self {
        Self::Disconnected(None)
    }
}

/// A local channel of a conversation that another site hosts. Each such conversation has two: one
/// to the local agent's phone, and one over the trunk to the hosting site.
#[derive(Debug)]
struct RemoteCallChannel {
    conversation: Conversation,
    /// The name of the channel's PJSIP endpoint, which is a phone or a trunk.
    endpoint: String,
    is_up: bool,
    /// The cluster's epoch when the channel was first seen or its conversation was last confirmed.
    /// In a later epoch, after a recovery or restore, the cluster may not know of the conversation.
    epoch: Option<u64>,
}

impl RemoteCalls {
    /// Tracks a channel of a conversation hosted by another site. Returns `true` if the connector
    /// has not yet subscribed to that conversation's Asterisk events.
    pub fn track(&mut self, channel: &Channel) -> bool {
        let Some(conversation) = Conversation::of(channel) else { return false };
        let endpoint = channel.phone().unwrap_or_default().to_owned();
        let epoch = self.channels.get(&channel.id).map_or(self.epoch(), |line| line.epoch);
        let line = RemoteCallChannel {
            conversation: conversation.clone(),
            endpoint,
            is_up: channel.is_up(),
            epoch,
        };
        self.channels.insert(channel.id.clone(), line);
        self.subscribed.insert(conversation)
    }

    /// Stops tracking `channel_id`, which has ended. Returns its conversation if this was the
    /// conversation's last channel on this site's PBX.
    pub fn on_channel_ended(&mut self, channel_id: &str) -> Option<Conversation> {
        let RemoteCallChannel { conversation, .. } = self.channels.remove(channel_id)?;
        if self.channels.values().any(|other| other.conversation == conversation) {
            return None;
        }
        self.subscribed.remove(&conversation);
        Some(conversation)
    }

    /// Returns whether the local `phone` is ringing or talking in a conversation hosted by another
    /// site.
    pub fn has_phone(&self, phone: &str) -> bool {
        self.channels.values().any(|line| line.endpoint == phone)
    }

    /// Returns whether `channel_id` belongs to a conversation hosted by another site and is still
    /// ringing, rather than answered or ended.
    pub fn is_ringing(&self, channel_id: &str) -> bool {
        self.channels.get(channel_id).is_some_and(|channel_id| !channel_id.is_up)
    }

    /// Returns the channels on which other sites are ringing the local `phone`, each with its
    /// conversation.
    pub fn ringing_channels(&self, phone: &str) -> impl Iterator<Item = (&str, &Conversation)> {
        let lines =
            self.channels.iter().filter(move |(_, line)| line.endpoint == phone && !line.is_up);
        lines.map(|(id, line)| (id.as_str(), &line.conversation))
    }

    pub fn epoch(&self) -> Option<u64> {
        let (ClusterConnection::Connected(epoch) | ClusterConnection::Disconnected(epoch)) =
            self.cluster;
        epoch
    }

    /// Records that the cluster knows of the conversation in `epoch`.
    pub fn mark_known(&mut self, conversation: &Conversation, epoch: Option<u64>) {
        self.channels
            .values_mut()
            .filter(|line| line.conversation == *conversation)
            .for_each(|line| line.epoch = epoch);
    }

    /// Records a connection to the cluster in `epoch`.
    pub fn on_cluster_connected(&mut self, epoch: Option<u64>) {
        self.cluster = ClusterConnection::Connected(epoch);
    }

    pub fn on_cluster_lost(&mut self) {
        self.cluster = ClusterConnection::Disconnected(self.epoch());
    }

    fn is_unconfirmed(&self, line: &RemoteCallChannel) -> bool {
        self.cluster != ClusterConnection::Connected(line.epoch)
    }

    /// Returns the conversations on `phone` that the cluster may not know of. Only conversations
    /// hosted by other sites are considered. A conversation is unconfirmed if the cluster is
    /// unreachable, or has since started a new epoch.
    pub fn unconfirmed(&self, phone: &str) -> impl Iterator<Item = &Conversation> {
        let lines = self.channels.values().filter(move |line| line.endpoint == phone);
        lines.filter(|line| self.is_unconfirmed(line)).map(|line| &line.conversation)
    }

    /// Returns each channel of `phone`, paired with the channel to the site that hosts its
    /// customer.
    ///
    /// To end such a conversation, hang up the inter-site channel, not the phone's. If the phone's
    /// channel ends first, Asterisk takes the customer off hold, and cannot send a cause to the
    /// other site until that is done.
    pub fn channel_pairs(&self, phone: &str) -> impl Iterator<Item = (&str, &str)> {
        let own = self.channels.iter().filter(move |(_, line)| line.endpoint == phone);
        own.flat_map(move |(own, RemoteCallChannel { conversation, .. })| {
            let others = self
                .channels
                .iter()
                .filter(move |(id, of)| *id != own && of.conversation == *conversation);
            others.map(move |(other, _)| (own.as_str(), other.as_str()))
        })
    }

    /// Clears the record of ARI event subscriptions, which Asterisk may have dropped while
    /// unreachable.
    pub fn on_asterisk_lost(&mut self) {
        self.subscribed.clear();
    }

    pub fn channel_ids(&self) -> Vec<String> {
        self.channels.keys().cloned().collect()
    }
}

impl Connector {
    pub(super) fn on_remote_channel_gone(&mut self, line: &str) {
        let tracked = self.phones.remote.channels.get(line);
        let was_in_doubt = tracked.is_some_and(|line| self.phones.remote.is_unconfirmed(line));
        if let Some(conversation) = self.phones.remote.on_channel_ended(line) {
            if was_in_doubt {
                // The cluster may know only that the phone is in use, not of the conversation
                // itself.
                self.reconcile_phone_states();
            }
            self.schedule_remote_check(EndedConversation { conversation, at: Instant::now() });
        }
    }

    /// Reconciles the local channels of conversations hosted by other sites with Asterisk. Each of
    /// `channel_ids` that no longer exists is treated as ended.
    pub(super) fn reconcile_remote_channels(
        &mut self,
        channel_ids: &[String],
        exists: impl Fn(&str) -> bool,
    ) {
        for line in channel_ids.iter().filter(|line| !exists(line)) {
            self.on_remote_channel_gone(line);
        }
    }

    pub(super) fn schedule_remote_check(&mut self, ended: EndedConversation) {
        self.timeline
            .schedule(Instant::now() + REMOTE_REPORT_TIMEOUT, Scheduled::CheckRemoteCall(ended));
    }

    /// Follows up on a conversation that has ended on a local phone but is hosted by another site.
    /// If that site's connector is gone, ends the conversation on the agent's behalf. A callback is
    /// instead released for another site to place.
    pub(super) fn end_remote_call(&self, ended: EndedConversation) {
        if self.phones.remote.channels.values().any(|line| line.conversation == ended.conversation)
        {
            return; // A softphone's leg was replaced at this site.
        }
        let (cluster, site) = (self.cluster.clone(), self.context.config.site.clone());
        let routes = &self.context.config.phones;
        let offline_sites: Vec<String> = self
            .phones
            .offline
            .names()
            .map(|trunk| routes.site_of_trunk(trunk).to_owned())
            .collect();
        self.spawn_request(async move {
            let Conversation { contact, token } = ended.conversation.clone();
            let (remote_state, is_pbx_lost) = match cluster.directory.contact(&contact, false).await
            {
                Ok(None) => return None,
                Ok(Some(live)) => {
                    // A conversation follows its softphone to another site.
                    if let Some(with) = live.with.as_ref().filter(|with| with.token == token) {
                        match cluster
                            .directory
                            .has_softphone_elsewhere(&with.agent, site.as_str())
                            .await
                        {
                            Ok(true) => return None,
                            Ok(false) => {}
                            Err(_) => return Some(BackgroundResult::RemoteCallStillOpen(ended)),
                        }
                    }
                    (RemoteCallState::of(&live, token), offline_sites.contains(&live.site))
                }
                Err(_) => return Some(BackgroundResult::RemoteCallStillOpen(ended)),
            };
            match remote_state {
                RemoteCallState::Ended => return None,
                RemoteCallState::Stranded => return Some(BackgroundResult::RemoteCallStranded),
                RemoteCallState::Hosted => {}
                RemoteCallState::Orphaned(_) if is_pbx_lost => {
                    cluster.interrupt_conversation(contact, token).await
                }
                RemoteCallState::Orphaned(_) if ended.at.elapsed() < TRUNK_CHECK_TIMEOUT => {}
                // If it is the agent's session that is gone, the hosting connector may still be
                // alive.
                RemoteCallState::Orphaned(agent) => {
                    if cluster.directory.is_logged_in(&agent).await.unwrap_or(false) {
                        tracing::info!(
                            contact,
                            "released agent: the caller's connector is unreachable"
                        );
                        cluster.end_conversation(contact, token).await;
                    }
                }
                RemoteCallState::Unreported => {
                    let is_known = cluster.release_callback(ended.conversation.clone()).await;
                    if is_known || ended.at.elapsed() >= LOSS_DETECTION_TIMEOUT {
                        return None;
                    }
                }
            }
            Some(BackgroundResult::RemoteCallStillOpen(ended))
        });
    }

    /// Reports the ready `agent` as busy if the cluster does not know of `conversation`. The
    /// conversation is on the agent's `phone`, and another site hosts it.
    pub(super) fn check_remote_call(
        &self,
        agent: String,
        phone: &stored::Phone,
        conversation: Conversation,
    ) {
        let (cluster, epoch, phone) =
            (self.cluster.clone(), self.phones.remote.epoch(), phone.clone());
        self.spawn_request(async move {
            if cluster
                .directory
                .has_call(&phone.name, &phone.site, &conversation.contact)
                .await
                .ok()?
            {
                return Some(BackgroundResult::RemoteCallKnown { conversation, epoch });
            }
            cluster.report_other_call(agent, true).await;
            None
        });
    }

    /// Schedules another attempt to end the conversations that were lost when Asterisk exited, so
    /// that their agents are released.
    pub(super) fn schedule_agent_release(&mut self) {
        self.timeline.schedule(Instant::now() + REMOTE_REPORT_TIMEOUT, Scheduled::ReleaseAgents);
    }

    /// Reports this connector's conversations as interrupted after Asterisk has exited, until
    /// none is left. Releases its callbacks for another site to place.
    ///
    /// Conversations unknown to this connector are left alone, even if they are under its
    /// principal. They belong to a replacement machine.
    pub(super) fn release_agents_after_exit(&self) {
        let own: HashSet<String> = self.calls.keys().cloned().collect();
        let called: Vec<Conversation> = self.calls.values().filter_map(active_callback).collect();
        let (cluster, site) = (self.cluster.clone(), self.context.config.site.as_str().to_owned());
        self.spawn_request(async move {
            let mut is_known = true;
            for conversation in called {
                is_known &= cluster.release_callback(conversation).await;
            }
            let conversations = cluster.directory.conversations_of(&cluster.name, &site).await.map(
                |mut conversations| {
                    conversations.retain(|(contact, _)| own.contains(contact));
                    conversations
                },
            );
            if is_known && conversations.as_ref().is_ok_and(Vec::is_empty) {
                return None;
            }
            for (contact, token) in conversations.unwrap_or_default() {
                tracing::info!(
                    contact,
                    "released agent: the call was lost with the caller's Asterisk"
                );
                cluster.interrupt_conversation(contact, token).await;
            }
            Some(BackgroundResult::StaleCallsRemain)
        });
    }
}

/// Returns the contact and offer if `call` is a callback in progress.
fn active_callback(call: &Call) -> Option<Conversation> {
    Some(Conversation { contact: call.contact().to_owned(), token: call.callback_token()? })
}

impl ClusterAccess {
    /// Reports that the conversation of `contact` was lost with its Asterisk, or ends it if the
    /// cluster rejects that report. The caller checks the contact again later.
    async fn interrupt_conversation(&self, contact: String, token: u64) {
        if self.report_interrupted(&contact).await == InterruptionReport::Rejected {
            self.end_conversation(contact, token).await;
        }
    }

    /// Ends the conversation of `contact` in the cluster on its agent's behalf. Errors are ignored,
    /// since the caller checks the contact again later.
    async fn end_conversation(&self, contact: String, token: u64) {
        let end = Command::End(End { contact, token });
        let _ = self.client.command(|channel| send_work_command(channel, end.clone())).await;
    }

    /// Reports to the cluster that a callback has lost its channel, so that another site places it.
    /// Otherwise the cluster would wait for as long as the conversation might still be in progress.
    /// Returns `false` if the report must be repeated.
    async fn release_callback(&self, Conversation { contact, token }: Conversation) -> bool {
        let why = stored::BridgeFailure::NoLine.into();
        let failed = BridgeFailedBecause { contact, token, why };
        let result = self.client.command(|channel| {
            let failed = failed.clone();
            async move { ContactsClient::new(channel).bridge_failed_because(failed).await }
        });
        is_settled(&result.await)
    }
}

/// Returns whether `result` is final, so that the report of a callback's lost channel needs no
/// retry. A `wrong-state` rejection is not final: the cluster has not yet detected the loss of the
/// connector that placed the call.
fn is_settled<T>(result: &Result<T, ClientError>) -> bool {
    match result {
        Err(ClientError::Refused { code, .. }) => code != "wrong-state",
        Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn remote_channel(id: &str, variables: &[(&str, &str)]) -> Channel {
        let variables = variables.iter().map(|(name, value)| ((*name).into(), (*value).into()));
        let channelvars: BTreeMap<_, _> = variables.collect();
        Channel { id: id.into(), channelvars, ..Channel::default() }
    }

    #[test]
    fn conversation_ends_with_its_last_channel() {
        let mut remote_state = RemoteCalls::default();
        let of_lviv = [("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "7")];
        assert!(
            remote_state.track(&remote_channel("trunk", &of_lviv)),
            "the channel must be watched"
        );
        assert!(
            !remote_state.track(&remote_channel("anna", &of_lviv))
                && !remote_state.track(&remote_channel("caller", &of_lviv[..1]))
        );
        assert_eq!(
            remote_state.on_channel_ended("caller"),
            None,
            "no agent is connected through this channel"
        );
        assert_eq!(remote_state.on_channel_ended("anna"), None);
        assert_eq!(
            remote_state.on_channel_ended("trunk"),
            Some(Conversation { contact: "pbx2-1.0".into(), token: 7 })
        );
        assert_eq!(remote_state.on_channel_ended("trunk"), None);
    }

    #[test]
    fn inter_site_channel_is_found_by_phone() {
        let mut remote_state = RemoteCalls::default();
        let on = |id: &str, phone: &str| Channel {
            name: format!("PJSIP/{phone}-00000001"),
            ..remote_channel(id, &[("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "7")])
        };
        remote_state.track(&on("trunk", "kyiv"));
        remote_state
            .track(&remote_channel("another", &[("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "8")]));
        remote_state.track(&on("lenas", "lena"));
        assert_eq!(remote_state.channel_pairs("lena").collect::<Vec<_>>(), [("lenas", "trunk")]);
        assert_eq!(remote_state.channel_pairs("marko").next(), None);
        remote_state.on_channel_ended("lenas");
        assert_eq!(remote_state.channel_pairs("lena").next(), None);
    }

    #[test]
    fn conversations_from_earlier_epoch_are_in_doubt() {
        let mut remote_state = RemoteCalls::default();
        remote_state.on_cluster_connected(Some(1));
        let at = |phone: &str| Channel {
            name: format!("PJSIP/{phone}-00000001"),
            ..remote_channel(phone, &[("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "7")])
        };
        let in_doubt = |remote_state: &RemoteCalls| {
            let phones = ["lena", "marko"].into_iter();
            phones
                .filter(|phone| remote_state.unconfirmed(phone).next().is_some())
                .collect::<Vec<_>>()
        };
        remote_state.track(&at("lena"));
        assert!(in_doubt(&remote_state).is_empty());
        remote_state.on_cluster_lost();
        assert_eq!(
            in_doubt(&remote_state),
            ["lena"],
            "another site may find the new cluster sooner"
        );
        remote_state.on_cluster_connected(Some(1));
        assert!(in_doubt(&remote_state).is_empty(), "the disconnection was brief");
        remote_state.on_cluster_connected(Some(2));
        remote_state.track(&at("lena"));
        remote_state.track(&at("marko"));
        assert_eq!(in_doubt(&remote_state), ["lena"]);
        remote_state.mark_known(&Conversation { contact: "pbx2-1.0".into(), token: 7 }, Some(2));
        assert!(in_doubt(&remote_state).is_empty(), "the cluster confirms that it knows the call");
        remote_state.on_cluster_connected(Some(3));
        remote_state.on_channel_ended("lena");
        assert_eq!(in_doubt(&remote_state), ["marko"]);
    }

    /// Returns the status of a test callback at `stage`, assigned to the agent Lena under offer
    /// token 7. `ended` is how the offer ended, if it has.
    fn callback(stage: &str, ended: Option<stored::OfferEnd>) -> ContactStatus {
        let with = stored::Engagement { token: 7, agent: "lena".into(), ..Default::default() };
        let end = |end: stored::OfferEnd| Some(What::OfferEnded(end.into()));
        let history = ended.map(|ended| stored::Moment { after_ms: 0, what: end(ended) });
        ContactStatus {
            stage: stage.into(),
            channel: stored::Channel::Callback.into(),
            with: ended.is_none().then_some(with),
            way: history.into_iter().collect(),
            ..ContactStatus::default()
        }
    }

    #[test]
    fn unreported_callback_is_handed_to_another_site() {
        use stored::OfferEnd as E;
        for (stage, ended, remote_state) in [
            ("accepted", None, RemoteCallState::Unreported),
            ("scheduled", Some(E::BridgeTimeout), RemoteCallState::Unreported),
            ("stranded", Some(E::BridgeTimeout), RemoteCallState::Unreported),
            // The connector was running and reported no answer.
            ("scheduled", Some(E::BridgeFailed), RemoteCallState::Ended),
            // The callback has been offered to the next agent.
            ("offered", Some(E::BridgeTimeout), RemoteCallState::Ended),
            ("connected", None, RemoteCallState::Hosted),
            ("wrap-up", None, RemoteCallState::Ended),
        ] {
            assert_eq!(
                RemoteCallState::of(&callback(stage, ended), 7),
                remote_state,
                "{stage}, {ended:?}"
            );
        }
        assert_eq!(
            RemoteCallState::of(&callback("accepted", None), 6),
            RemoteCallState::Ended,
            "a later offer"
        );
        let caller = stored::Channel::Voice.into();
        let caller = ContactStatus { channel: caller, ..callback("accepted", None) };
        assert_eq!(
            RemoteCallState::of(&caller, 7),
            RemoteCallState::Hosted,
            "no callback is being placed"
        );
        let stranded = ContactStatus { stage: "stranded".into(), with: None, ..caller };
        assert_eq!(RemoteCallState::of(&stranded, 7), RemoteCallState::Stranded);
    }

    #[test]
    fn only_orphaned_conversation_releases_its_agent() {
        let orphaned = ContactStatus { orphaned: true, ..callback("held", None) };
        assert_eq!(RemoteCallState::of(&orphaned, 7), RemoteCallState::Orphaned("lena".into()));
        assert_eq!(
            RemoteCallState::of(&orphaned, 6),
            RemoteCallState::Ended,
            "another agent has the contact"
        );
    }

    #[test]
    fn report_is_retried_until_connector_loss_is_detected() {
        let refused = |code: &str| ClientError::Refused { code: code.into(), message: "".into() };
        assert!(!is_settled::<()>(&Err(refused("wrong-state"))));
        assert!(!is_settled::<()>(&Err(ClientError::Unknown { last: "".into() })));
        assert!(
            is_settled::<()>(&Err(refused("stale-token"))),
            "another party has already reported it"
        );
        assert!(is_settled(&Ok(())));
    }
}

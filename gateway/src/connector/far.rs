//! Conversations of phones here that another city's connector carries. That connector tells the
//! cluster when one ends. If it is lost together with its Asterisk, this connector does so: the
//! phone's line has ended, so the agent is free, and nobody talks with a customer who was being
//! called back. Another city may call them.
//!
//! No connector sees an agent's phone at home. So if only Asterisk is lost, the connector beside it
//! ends the conversation.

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

use super::errands::{Done, send};
use super::nodes::Access;
use super::{Connector, Due};
use crate::ari::Channel;
use crate::call::Call;

/// The time for the other connector to report the end of a line, and the interval of further
/// checks.
const TOLD_WITHIN: Duration = Duration::from_secs(2);
/// The time for the cluster to notice that the other connector is gone. If its machine has lost
/// power, nodes notice it after 20 s.
const MISSED_WITHIN: Duration = Duration::from_secs(60);

/// A contact, and the offer by which an agent here has it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Talk {
    pub contact: String,
    pub token: u64,
}

impl Talk {
    /// Reads the variables that the dial plan has set for the line of a phone here.
    pub fn of(channel: &Channel) -> Option<Self> {
        let contact = channel.variable("QC_CONTACT")?.to_owned();
        let token = channel.variable("QC_TOKEN")?.parse().ok()?;
        Some(Self { contact, token })
    }
}

/// A conversation whose last line here has ended.
#[derive(Clone, Debug)]
pub(super) struct Ended {
    talk: Talk,
    at: Instant,
}

/// The cluster's view of a conversation whose last line here has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Far {
    /// The agent no longer has it.
    Over,
    /// The caller's site is partitioned. The cluster has taken the contact from the agent, and may count the phone as in use.
    Stranded,
    /// The connector that carries it will end it.
    Carried,
    /// This agent has it, and the connector that carries it is gone, or the agent's session.
    Orphaned(String),
    /// The agent was to call the customer back, and no connector has said what came of it.
    Unreported,
}

impl Far {
    fn of(live: &ContactStatus, token: u64) -> Self {
        let with = live.with.as_ref().filter(|with| with.token == token);
        let is_callback = live.channel() == stored::Channel::Callback;
        match (live.stage.as_str(), with) {
            ("connected" | "held", Some(with)) if live.orphaned => {
                Self::Orphaned(with.agent.clone())
            }
            ("connected" | "held", Some(_)) => Self::Carried,
            ("accepted", Some(_)) if is_callback => Self::Unreported,
            // The cluster knows whether that was this offer.
            ("scheduled" | "stranded", _) if is_callback && has_timed_out(&live.way) => {
                Self::Unreported
            }
            // If the caller's site is partitioned, the contact is stranded after the connect timeout.
            ("accepted", Some(_)) => Self::Carried,
            ("stranded", _) if !is_callback => Self::Stranded,
            _ => Self::Over,
        }
    }
}

/// Whether the time to connect customer and agent was over at the end of the latest offer.
fn has_timed_out(way: &[stored::Moment]) -> bool {
    let end = way.iter().rev().find_map(|moment| match moment.what {
        Some(What::OfferEnded(end)) => Some(end),
        _ => None,
    });
    end == Some(i32::from(stored::OfferEnd::BridgeTimeout))
}

/// The lines that other cities have opened to phones here.
#[derive(Debug, Default)]
pub(super) struct FarCalls {
    lines: HashMap<String, Line>,
    /// Conversations of which Asterisk tells the application more than the states of their lines.
    watched: HashSet<Talk>,
    cluster: Cluster,
}

/// The cluster, and the life of it that this connector knows. One that was recovered or restored has
/// a new life.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cluster {
    Connected(Option<u64>),
    /// It may begin anew, and others may be connected with it before this connector is.
    Away(Option<u64>),
}

impl Default for Cluster {
    fn default() -> Self {
        Self::Away(None)
    }
}

/// A line of a phone here, or to the city that has its customer.
#[derive(Debug)]
struct Line {
    talk: Talk,
    /// The phone or trunk.
    endpoint: String,
    is_up: bool,
    /// The life of the cluster in which the line was seen first. Another one may not know of the
    /// conversation.
    life: Option<u64>,
}

impl FarCalls {
    /// Notes a line. True: its conversation is not watched yet.
    pub fn see(&mut self, channel: &Channel) -> bool {
        let Some(talk) = Talk::of(channel) else { return false };
        let endpoint = channel.phone().unwrap_or_default().to_owned();
        let life = self.lines.get(&channel.id).map_or(self.life(), |line| line.life);
        let line = Line { talk: talk.clone(), endpoint, is_up: channel.is_up(), life };
        self.lines.insert(channel.id.clone(), line);
        self.watched.insert(talk)
    }

    /// Handles the end of a line. Some: no other line here has this conversation.
    pub fn over(&mut self, line: &str) -> Option<Talk> {
        let Line { talk, .. } = self.lines.remove(line)?;
        if self.lines.values().any(|other| other.talk == talk) {
            return None;
        }
        self.watched.remove(&talk);
        Some(talk)
    }

    /// Whether the phone has any line to another city.
    pub fn has(&self, phone: &str) -> bool {
        self.lines.values().any(|line| line.endpoint == phone)
    }

    /// Whether this line rings. False: it was picked up, or is over.
    pub fn rings(&self, line: &str) -> bool {
        self.lines.get(line).is_some_and(|line| !line.is_up)
    }

    /// The lines by which this phone rings.
    pub fn ringing(&self, phone: &str) -> impl Iterator<Item = (&str, &Talk)> {
        let lines =
            self.lines.iter().filter(move |(_, line)| line.endpoint == phone && !line.is_up);
        lines.map(|(id, line)| (id.as_str(), &line.talk))
    }

    pub fn life(&self) -> Option<u64> {
        let (Cluster::Connected(life) | Cluster::Away(life)) = self.cluster;
        life
    }

    /// The cluster has said in this life that it knows of the conversation.
    pub fn is_known(&mut self, talk: &Talk, life: Option<u64>) {
        self.lines.values_mut().filter(|line| line.talk == *talk).for_each(|line| line.life = life);
    }

    /// The connector is connected with the cluster in this life of it.
    pub fn has_cluster(&mut self, life: Option<u64>) {
        self.cluster = Cluster::Connected(life);
    }

    pub fn lost_cluster(&mut self) {
        self.cluster = Cluster::Away(self.life());
    }

    fn is_in_doubt(&self, line: &Line) -> bool {
        self.cluster != Cluster::Connected(line.life)
    }

    /// Conversations at this phone of which the cluster may not know.
    pub fn in_doubt(&self, phone: &str) -> impl Iterator<Item = &Talk> {
        let lines = self.lines.values().filter(move |line| line.endpoint == phone);
        lines.filter(|line| self.is_in_doubt(line)).map(|line| &line.talk)
    }

    /// The lines of this phone, each with the line to the city that has its customer.
    ///
    /// Whoever ends such a conversation ends that line, not the phone's. When the phone's line
    /// ends first, Asterisk takes the customer off hold, and cannot send the other city a cause
    /// until that is done.
    pub fn talks_at(&self, phone: &str) -> impl Iterator<Item = (&str, &str)> {
        let own = self.lines.iter().filter(move |(_, line)| line.endpoint == phone);
        own.flat_map(move |(own, Line { talk, .. })| {
            let others = self.lines.iter().filter(move |(id, of)| *id != own && of.talk == *talk);
            others.map(move |(other, _)| (own.as_str(), other.as_str()))
        })
    }

    /// Asterisk was away, and may have forgotten what the application watches.
    pub fn lost_touch(&mut self) {
        self.watched.clear();
    }

    pub fn lines(&self) -> Vec<String> {
        self.lines.keys().cloned().collect()
    }
}

impl Connector {
    pub(super) fn far_line_is_gone(&mut self, line: &str) {
        let known = self.phones.far.lines.get(line);
        let was_in_doubt = known.is_some_and(|line| self.phones.far.is_in_doubt(line));
        if let Some(talk) = self.phones.far.over(line) {
            if was_in_doubt {
                // The cluster may know of no conversation that ends, only that the phone is in use.
                self.look_at_phones();
            }
            self.look_later(Ended { talk, at: Instant::now() });
        }
    }

    /// Handles the end of those lines that no longer exist.
    pub(super) fn compare_far(&mut self, lines: &[String], is_there: impl Fn(&str) -> bool) {
        for line in lines.iter().filter(|line| !is_there(line)) {
            self.far_line_is_gone(line);
        }
    }

    pub(super) fn look_later(&mut self, ended: Ended) {
        self.timeline.note(Instant::now() + TOLD_WITHIN, Due::FarIsOver(ended));
    }

    /// Ends a conversation for its agent, or leaves its customer to another city, unless the
    /// connector that carries it is alive.
    pub(super) fn end_far(&self, ended: Ended) {
        let cluster = self.cluster.clone();
        self.run_errand(async move {
            let Talk { contact, token } = ended.talk.clone();
            let far = match cluster.directory.contact(&contact, false).await {
                Ok(live) => live.map_or(Far::Over, |live| Far::of(&live, token)),
                Err(_) => return Some(Done::FarGoesOn(ended)),
            };
            match far {
                Far::Over => return None,
                Far::Stranded => return Some(Done::FarStranded),
                Far::Carried => {}
                // Without the agent's session, the connector may be alive.
                Far::Orphaned(agent) => {
                    if cluster.directory.is_at_work(&agent).await.unwrap_or(false) {
                        tracing::info!(contact, "an agent is free whose caller's Asterisk is gone");
                        cluster.end(contact, token).await;
                    }
                }
                Far::Unreported => {
                    let is_known = cluster.hand_over(ended.talk.clone()).await;
                    if is_known || ended.at.elapsed() >= MISSED_WITHIN {
                        return None;
                    }
                }
            }
            Some(Done::FarGoesOn(ended))
        });
    }

    /// Tells the cluster that a ready agent talks, if it does not know of the conversation.
    pub(super) fn check_talk(&self, agent: String, phone: &stored::Phone, talk: Talk) {
        let (cluster, life, phone) = (self.cluster.clone(), self.phones.far.life(), phone.clone());
        self.run_errand(async move {
            if cluster.directory.has_call(&phone.name, &phone.site, &talk.contact).await.ok()? {
                return Some(Done::KnowsTalk { talk, life });
            }
            cluster.is_on_other_call(agent, true).await;
            None
        });
    }

    /// Schedules another check for agents who have a call of an ended Asterisk.
    pub(super) fn free_agents_later(&mut self) {
        self.timeline.note(Instant::now() + TOLD_WITHIN, Due::FreeAgents);
    }

    /// Ends the conversations that an ended Asterisk carried, until the cluster has none left, and
    /// leaves the customers whom it was calling back to another city. Other calls under this
    /// connector's name belong to a machine that has replaced this one.
    pub(super) fn free_agents(&self) {
        let own: HashSet<String> = self.calls.keys().cloned().collect();
        let called: Vec<Talk> = self.calls.values().filter_map(called_back).collect();
        let (cluster, site) = (self.cluster.clone(), self.shared.config.site.as_str().to_owned());
        self.run_errand(async move {
            let mut is_known = true;
            for talk in called {
                is_known &= cluster.hand_over(talk).await;
            }
            let talks = cluster.directory.talks_of(&cluster.name, &site).await.map(|mut talks| {
                talks.retain(|(contact, _)| own.contains(contact));
                talks
            });
            if is_known && talks.as_ref().is_ok_and(Vec::is_empty) {
                return None;
            }
            for (contact, token) in talks.unwrap_or_default() {
                tracing::info!(contact, "an agent is free whose caller is gone with Asterisk");
                cluster.end(contact, token).await;
            }
            Some(Done::FreesAgents)
        });
    }
}

/// The offer by which a call was calling its customer back.
fn called_back(call: &Call) -> Option<Talk> {
    Some(Talk { contact: call.contact().to_owned(), token: call.calls_back_by()? })
}

impl Access {
    /// Ends a conversation in its agent's name. The next check sees the outcome.
    async fn end(&self, contact: String, token: u64) {
        let end = Command::End(End { contact, token });
        let _ = self.client.command(|channel| send(channel, end.clone())).await;
    }

    /// Tells the cluster that there is no line for a callback any more, so that another city makes it.
    /// Without this it would wait until the two could not be talking any longer. False: the cluster
    /// does not know it yet.
    async fn hand_over(&self, Talk { contact, token }: Talk) -> bool {
        let why = stored::BridgeFailure::NoLine.into();
        let failed = BridgeFailedBecause { contact, token, why };
        let told = self.client.command(|channel| {
            let failed = failed.clone();
            async move { ContactsClient::new(channel).bridge_failed_because(failed).await }
        });
        is_known(&told.await)
    }
}

/// Whether the cluster knows what it was told of a callback. It refuses this in the `wrong-state`:
/// it has not noticed yet that the connector is gone that was making the call.
fn is_known<T>(told: &Result<T, ClientError>) -> bool {
    match told {
        Err(ClientError::Refused { code, .. }) => code != "wrong-state",
        Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn line(id: &str, variables: &[(&str, &str)]) -> Channel {
        let variables = variables.iter().map(|(name, value)| ((*name).into(), (*value).into()));
        let channelvars: BTreeMap<_, _> = variables.collect();
        Channel { id: id.into(), channelvars, ..Channel::default() }
    }

    #[test]
    fn a_conversation_is_over_with_the_last_line_that_belongs_to_it() {
        let mut far = FarCalls::default();
        let of_lviv = [("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "7")];
        assert!(far.see(&line("trunk", &of_lviv)), "it is to be watched");
        assert!(!far.see(&line("anna", &of_lviv)) && !far.see(&line("caller", &of_lviv[..1])));
        assert_eq!(far.over("caller"), None, "no agent has them by this line");
        assert_eq!(far.over("anna"), None);
        assert_eq!(far.over("trunk"), Some(Talk { contact: "pbx2-1.0".into(), token: 7 }));
        assert_eq!(far.over("trunk"), None);
    }

    #[test]
    fn the_line_to_another_city_is_found_by_the_phone_that_has_its_customer() {
        let mut far = FarCalls::default();
        let on = |id: &str, phone: &str| Channel {
            name: format!("PJSIP/{phone}-00000001"),
            ..line(id, &[("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "7")])
        };
        far.see(&on("trunk", "kyiv"));
        far.see(&line("another", &[("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "8")]));
        far.see(&on("lenas", "lena"));
        assert_eq!(far.talks_at("lena").collect::<Vec<_>>(), [("lenas", "trunk")]);
        assert_eq!(far.talks_at("marko").next(), None);
        far.over("lenas");
        assert_eq!(far.talks_at("lena").next(), None);
    }

    #[test]
    fn a_cluster_that_has_begun_anew_may_not_know_of_the_conversations_before() {
        let mut far = FarCalls::default();
        far.has_cluster(Some(1));
        let at = |phone: &str| Channel {
            name: format!("PJSIP/{phone}-00000001"),
            ..line(phone, &[("QC_CONTACT", "pbx2-1.0"), ("QC_TOKEN", "7")])
        };
        let in_doubt = |far: &FarCalls| {
            let phones = ["lena", "marko"].into_iter();
            phones.filter(|phone| far.in_doubt(phone).next().is_some()).collect::<Vec<_>>()
        };
        far.see(&at("lena"));
        assert!(in_doubt(&far).is_empty());
        far.lost_cluster();
        assert_eq!(in_doubt(&far), ["lena"], "another city may be quicker to find the new cluster");
        far.has_cluster(Some(1));
        assert!(in_doubt(&far).is_empty(), "it was away for a moment");
        far.has_cluster(Some(2));
        far.see(&at("lena"));
        far.see(&at("marko"));
        assert_eq!(in_doubt(&far), ["lena"]);
        far.is_known(&Talk { contact: "pbx2-1.0".into(), token: 7 }, Some(2));
        assert!(in_doubt(&far).is_empty(), "the cluster says that it knows");
        far.has_cluster(Some(3));
        far.over("lena");
        assert_eq!(in_doubt(&far), ["marko"]);
    }

    /// A customer whom Lena was to call back by offer 7. It may have ended.
    fn callback(stage: &str, ended: Option<stored::OfferEnd>) -> ContactStatus {
        let with = stored::Engagement { token: 7, agent: "lena".into(), ..Default::default() };
        let end = |end: stored::OfferEnd| Some(What::OfferEnded(end.into()));
        let way = ended.map(|ended| stored::Moment { after_ms: 0, what: end(ended) });
        ContactStatus {
            stage: stage.into(),
            channel: stored::Channel::Callback.into(),
            with: ended.is_none().then_some(with),
            way: way.into_iter().collect(),
            ..ContactStatus::default()
        }
    }

    #[test]
    fn a_customer_is_left_to_another_city_if_nobody_has_said_what_came_of_the_call() {
        use stored::OfferEnd as E;
        for (stage, ended, far) in [
            ("accepted", None, Far::Unreported),
            ("scheduled", Some(E::BridgeTimeout), Far::Unreported),
            ("stranded", Some(E::BridgeTimeout), Far::Unreported),
            // The connector was there, and has said that they did not answer.
            ("scheduled", Some(E::BridgeFailed), Far::Over),
            // The next agent is to call them.
            ("offered", Some(E::BridgeTimeout), Far::Over),
            ("connected", None, Far::Carried),
            ("wrap-up", None, Far::Over),
        ] {
            assert_eq!(Far::of(&callback(stage, ended), 7), far, "{stage}, {ended:?}");
        }
        assert_eq!(Far::of(&callback("accepted", None), 6), Far::Over, "a later offer");
        let caller = stored::Channel::Voice.into();
        let caller = ContactStatus { channel: caller, ..callback("accepted", None) };
        assert_eq!(Far::of(&caller, 7), Far::Carried, "nobody calls them");
        let stranded = ContactStatus { stage: "stranded".into(), with: None, ..caller };
        assert_eq!(Far::of(&stranded, 7), Far::Stranded);
    }

    #[test]
    fn an_agent_is_freed_only_from_a_conversation_that_has_lost_somebody() {
        let orphaned = ContactStatus { orphaned: true, ..callback("held", None) };
        assert_eq!(Far::of(&orphaned, 7), Far::Orphaned("lena".into()));
        assert_eq!(Far::of(&orphaned, 6), Far::Over, "another agent has it");
    }

    #[test]
    fn the_cluster_is_told_again_while_the_lost_connector_counts_as_there() {
        let refused = |code: &str| ClientError::Refused { code: code.into(), message: "".into() };
        assert!(!is_known::<()>(&Err(refused("wrong-state"))));
        assert!(!is_known::<()>(&Err(ClientError::Unknown { last: "".into() })));
        assert!(is_known::<()>(&Err(refused("stale-token"))), "somebody else has said it");
        assert!(is_known(&Ok(())));
    }
}

//! The state of the contact centre and its read accessors.

mod hash;
mod principals;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::agent::Agent;
use crate::audit_log::AuditTrail;
use crate::catalogue::{CalendarEntry, Skill};
use crate::collections::digest::Digest;
use crate::collections::timers::Timers;
use crate::config::{
    Calendar, CodeEntry, CodeList, NumberPlan, Provider, Retention, Settings, SettingsOptions,
};
use crate::contact::{Contact, ContactNames};
use crate::dedup::{ClosedContact, ClosedContacts, FirstAnswer, RequestDedupTable};
use crate::erasure::Erasures;
use crate::event::Event;
use crate::features::{Features, dispatch};
use crate::identity::CertificateSubject;
use crate::ids::{
    AgentId, CalendarId, ChoiceId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, RequestId,
    Revision, Seq, SiteId,
};
use crate::island::{IslandMerge, OwnIsland};
use crate::members::{IssuedToken, JoinToken, Recovery};
use crate::queue::Queue;
use crate::record::Amendment;
use crate::report::IntervalStats;
use crate::roles::Principal;
use crate::site::{Node, Site};
use crate::state::call_leases::CallLeases;
use crate::state::late_event::LateEvent;
use crate::state::lines::{LiveCalls, PhoneIndex};
use crate::state::matching::{MatchView, Matcher, view};
use crate::state::roster::Profiles;
use crate::table::{Slot, Table};
use crate::text::Label;
use crate::time::{Clocks, LogTime, Millis};
use crate::timetable::Timetable;

pub use self::hash::StateToHash;

/// The epoch of a cluster that has never been recovered.
pub const FIRST_EPOCH: u64 = 1;

/// The contact centre state machine.
///
/// A clone behaves exactly like the original and is independent of it. Tables share their pages
/// copy-on-write; only indexes and timers are copied eagerly, which is about 20 MB for 100,000
/// contacts.
#[derive(Clone, Default)]
pub struct Centre {
    // -- Replicated state: hashed and written to snapshots ----------------------------------------
    /// The cluster's name, or `None` before initialisation.
    pub(crate) cluster: Option<Label>,
    /// The feature level, or 0 before initialisation.
    pub(crate) feature_level: u32,
    /// Whether clients advance log time explicitly, as in replays and tests, instead of it
    /// following the leader's clock.
    pub(crate) replay: bool,
    pub(crate) clocks: Clocks,
    /// The last sequence number assigned. Sequence numbers order contacts, offers and other objects
    /// by their creation in the log.
    pub(crate) last_seq: Seq,
    /// The id of the most recently added node.
    pub(crate) last_node: u64,
    /// The revision of the cluster membership, incremented whenever the nodes or their roles
    /// change.
    pub(crate) members_revision: Revision,
    /// Node join tokens that are still valid, or were recently used, revoked or expired.
    pub(crate) tokens: BTreeMap<Seq, IssuedToken>,
    /// The last recovery from quorum loss or from a backup, or `None` if there has been none.
    pub(crate) recovery: Option<Recovery>,
    pub(crate) settings: Settings,
    pub(crate) settings_revision: Revision,
    /// How long contact records, audit entries and interval statistics are kept.
    pub(crate) retention: Retention,
    /// The OpenID provider for single sign-on.
    pub(crate) provider: Option<Provider>,
    /// The names of the contact attributes that identify a customer, in addition to the built-in
    /// `customer` and `from`.
    pub(crate) customer_attributes: Vec<Label>,
    /// The contact centre's optional settings, which supplement `settings`.
    pub(crate) settings_options: SettingsOptions,
    pub(crate) audit_trail: AuditTrail,
    pub(crate) contacts: Table<Contact>,
    pub(crate) agents: Table<Agent>,
    pub(crate) queues: Table<Queue>,
    pub(crate) sites: Table<Site>,
    pub(crate) skills: Table<Skill>,
    pub(crate) calendars: Table<CalendarEntry>,
    pub(crate) principals: Table<Principal>,
    pub(crate) nodes: BTreeMap<NodeId, Node>,
    /// For each ingress, the nodes to which it has open streams. The list is empty for an ingress
    /// that has lost all its streams.
    pub(crate) ingresses: BTreeMap<PrincipalId, Vec<NodeId>>,
    /// The principals that have registered or revoked client certificates.
    pub(crate) subjects: Table<CertificateSubject>,
    pub(crate) closed: ClosedContacts,
    pub(crate) requests: RequestDedupTable,
    /// The recurrence rules from which each calendar's opening hours are computed. The key `None`
    /// holds the rules for the start times of reporting days.
    pub(crate) timetables: BTreeMap<Option<CalendarId>, Timetable>,
    /// The configured not-ready reason codes and disposition codes, by list and id.
    pub(crate) codes: BTreeMap<(CodeList, ChoiceId), CodeEntry>,
    /// The interval statistics accumulated since statistics were last written to the records.
    pub(crate) stats: Arc<IntervalStats>,
    /// The customers whose personal data has been erased, identified only by keyed hashes of their
    /// ids.
    pub(crate) erasures: Arc<Erasures>,
    /// See [`Centre::lookup_key`].
    pub(crate) lookup_key: Option<u128>,
    /// The island that this state belongs to while the site is in island mode, or `None` in normal
    /// operation.
    pub(crate) island: Option<OwnIsland>,
    /// The progress of recent merges of islands (sites that ran while partitioned) back into the
    /// cluster, by the island's epoch.
    pub(crate) merges: BTreeMap<u64, IslandMerge>,
    pub(crate) call_leases: CallLeases,
    /// The state that is not part of routing. See [`crate::features`].
    pub(crate) features: Features,

    // -- Replica-local state ----------------------------------------------------------------------
    /// The log index and state hash of the last checkpoint. Stored in snapshots so that a replica
    /// can still report a past divergence, but not itself part of the state hash.
    pub(crate) checkpoint: Option<(u64, u128)>,

    // -- Derived state: rebuilt after a restore ---------------------------------------------------
    pub(crate) timers: Timers,
    pub(crate) matcher: Matcher,
    /// Interned agent profiles. Agents with the same queues, skills and capacity share one profile
    /// to save memory.
    pub(crate) profiles: Profiles,
    /// The agents who are still in wrap-up for a contact that they transferred, by the token of
    /// their offer.
    pub(crate) transfer_wrap_ups: BTreeMap<OfferToken, Slot<Agent>>,
    pub(crate) calls: LiveCalls,
    pub(crate) phones: PhoneIndex,

    // -- Scratch state for the current entry ------------------------------------------------------
    pub(crate) entry: EntryProgress,
    pub(crate) events: Vec<Event>,
    /// Interval statistics completed by the current log entry, to be written to the records.
    pub(crate) completed_stats: Option<Box<IntervalStats>>,
    /// Chunks split off long contact histories by the current log entry, to be written to the
    /// records.
    pub(crate) history_chunks: Vec<Amendment>,
    pub(crate) digest: Digest,
    /// The slot of the principal that sent the most recent command, cached to avoid a lookup for
    /// the next command. `None` if that principal has no manually assigned roles.
    pub(crate) last_sender: Option<Slot<Principal>>,
    /// The slot of the contact last looked up while decoding a command. Only a hint: the contact
    /// may since have closed and its slot been reused.
    pub(crate) last_contact: Option<Slot<Contact>>,
    /// Agents whose availability or routing rank may have changed, so that the matcher must be
    /// updated. The flag is set if the agent's supply class (group of agents with identical
    /// eligibility) may also have changed.
    pub(crate) touched: Vec<(Slot<Agent>, bool)>,
    /// Agents who have become available and still have to be matched with waiting contacts.
    pub(crate) gained: Vec<Slot<Agent>>,
    /// Waiting contacts that still have to be matched with an agent during the current command.
    pub(crate) to_match: Vec<Slot<Contact>>,
    /// Sites that may have finished draining.
    pub(crate) drains_to_check: Vec<Slot<Site>>,
    /// For each unfinished drain, an agent whose work last held it up. Only a hint, which saves a
    /// scan of all agents after each command.
    pub(crate) drain_blockers: Vec<Slot<Agent>>,
    /// Whether the matcher must drop its empty classes because a configuration object was deleted.
    /// A class groups agents with identical eligibility, or contacts with identical requirements.
    pub(crate) prune_classes: bool,

    /// A deliberately injected bug, for mutation tests.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub(crate) mutation: Option<crate::Mutation>,
}

/// Scratch state for the log entry that is being applied and for its current command.
#[derive(Clone, Default)]
pub(crate) struct EntryProgress {
    pub(crate) index: u64,
    /// The timestamp of the log entry before the one being applied.
    pub(crate) previous: LogTime,
    /// The number of the log entry's commands applied so far.
    pub(crate) commands: u32,
    /// Whether the timers that are due have already fired for the log entry being applied.
    pub(crate) fired: bool,
    /// If a supervisor is setting an agent's state with the current command, that agent and the
    /// supervisor.
    pub(crate) state_setter: Option<(AgentId, PrincipalId)>,
    /// How late an ingress reported the event in the current command, such as a hang-up. Used to
    /// backdate the event to when it happened.
    pub(crate) late: LateEvent,
    /// If the current command reports a lost site or stream, the time since its last response.
    pub(crate) silence: Option<crate::time::Millis>,
    /// The phone numbers that the receiving node expanded to E.164 for the current command.
    pub(crate) numbers: Vec<crate::command::CompletedNumber>,
    /// The receiving node's do-not-call lookup for the current command.
    pub(crate) screening: Option<crate::command::Screening>,
}

impl Centre {
    /// Creates an uninitialised contact centre.
    pub fn new() -> Self {
        Self::default()
    }

    /// Reserves capacity for the given numbers of contacts and agents, so that the tables do not
    /// pause to grow under load.
    pub fn reserve(&mut self, contacts: usize, agents: usize) {
        self.contacts.reserve(contacts);
        self.agents.reserve(agents);
    }

    // -- Reads --------------------------------------------------------------------------------------

    /// Returns the cluster's name, or `None` before initialisation.
    pub fn cluster(&self) -> Option<&Label> {
        self.settings_options.name.as_ref().or(self.cluster.as_ref())
    }

    /// Returns the feature level, or 0 before initialisation.
    #[doc(alias = "feature_level")]
    pub fn version(&self) -> u32 {
        self.feature_level
    }

    /// Returns whether the feature level is at least `level`.
    pub(crate) fn supports_level(&self, level: u32) -> bool {
        self.feature_level >= level
    }

    /// Returns log time, which is the timestamp of the last log entry.
    pub fn now(&self) -> LogTime {
        self.clocks.now
    }

    /// Returns the current log time and attended time, which is log time minus the periods without
    /// a quorum.
    pub fn clocks(&self) -> Clocks {
        self.clocks
    }

    /// Returns the log time at which the next timer is due, if any. An otherwise idle leader
    /// proposes a `Tick` command then, so that the timer fires.
    pub fn next_deadline(&self) -> Option<LogTime> {
        let of_features = self.features.next_deadline(self.clocks.gaps);
        let next = dispatch::earliest(self.timers.next(self.clocks), of_features);
        next.filter(|_| !self.is_ended_island())
    }

    /// Returns the log index and state hash of this replica's last checkpoint. Replicas compare
    /// these hashes to detect divergence.
    pub fn checkpoint(&self) -> Option<(u64, u128)> {
        self.checkpoint
    }

    /// Returns whether clients advance log time explicitly, as in replays and tests, instead of it
    /// following the leader's clock.
    pub fn is_replay(&self) -> bool {
        self.replay
    }

    /// Returns the id of the most recently added node, or 0 if there is none. Ids are never reused,
    /// even after a node is removed.
    pub fn last_node(&self) -> u64 {
        self.last_node
    }

    /// Iterates over the ids of the cluster's nodes in ascending order, each with its site.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &SiteId)> {
        self.nodes.values().map(|node| (node.id, &self.sites.get(node.site).config.id))
    }

    /// Returns the cluster member with the id `node`, if there is one.
    pub fn node(&self, node: NodeId) -> Option<&Node> {
        self.nodes.get(&node)
    }

    /// Iterates over the cluster's nodes in id order, each with its site.
    pub fn members(&self) -> impl Iterator<Item = (&Node, &SiteId)> {
        self.nodes.values().map(|node| (node, &self.sites.get(node.site).config.id))
    }

    /// Returns the membership revision, which starts at 0 and is incremented on each change.
    pub fn members_revision(&self) -> Revision {
        self.members_revision
    }

    /// Returns the last recovery from quorum loss or from a backup, if any.
    pub fn recovery(&self) -> Option<Recovery> {
        self.recovery
    }

    /// Returns the cluster's epoch: [`FIRST_EPOCH`], or the random number chosen at the last
    /// recovery. Log positions from another epoch are meaningless.
    pub fn epoch(&self) -> u64 {
        self.recovery.map_or(FIRST_EPOCH, |recovery| recovery.epoch)
    }

    /// Iterates over the node join tokens that are still valid or were recently used, revoked or
    /// expired, in order of issue.
    pub fn tokens(&self) -> impl Iterator<Item = &JoinToken> {
        self.tokens.values().map(|issued| &issued.token)
    }

    /// Returns whether `node` has live agent sessions or ingress streams. Scans all agents.
    pub fn has_connections(&self, node: NodeId) -> bool {
        self.ingresses.values().any(|nodes| nodes.contains(&node))
            || self.agents.iter().any(|a| a.live_session().is_some_and(|s| s.node == node))
    }

    /// Returns the centre-wide settings, such as timeouts and reporting days.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Returns how long contact records, audit entries and interval statistics are kept.
    pub fn retention(&self) -> Retention {
        self.retention
    }

    /// Returns the OpenID provider for single sign-on, if one is configured.
    pub fn provider(&self) -> Option<&Provider> {
        self.provider.as_ref()
    }

    /// Returns the names of the contact attributes that identify a customer, in addition to the
    /// built-in `customer` and `from`.
    pub fn customer_attributes(&self) -> &[Label] {
        &self.customer_attributes
    }

    /// Iterates over the telephone numbering plans: first those of individual sites, then the
    /// default plan, whose site is `None`.
    pub fn number_plans(&self) -> impl Iterator<Item = (Option<&SiteId>, &NumberPlan)> {
        let own = self.sites.iter().filter_map(|site| {
            let plan = site.options.numbers.as_ref()?;
            Some((Some(site.id()), plan))
        });
        own.chain(self.settings_options.numbers.as_ref().map(|plan| (None, plan)))
    }

    /// Returns the recovery time objective and the recovery point objective, if they are stated.
    pub fn recovery_objectives(&self) -> (Option<Millis>, Option<Millis>) {
        (self.settings_options.rto, self.settings_options.rpo)
    }

    /// Returns whether any numbering plan expands the phone number `number` to E.164.
    #[doc(alias = "can_expand")]
    pub fn completes(&self, number: &str) -> bool {
        self.number_plans().any(|(_, plan)| plan.in_full(number).is_some())
    }

    /// Returns the replicated state of the audit log: the last link of its hash chain, and who has
    /// shortened its retention period.
    pub fn audit_trail(&self) -> &AuditTrail {
        &self.audit_trail
    }

    /// Returns the revision of the centre-wide settings, which commands use to detect concurrent
    /// changes.
    pub fn settings_revision(&self) -> Revision {
        self.settings_revision
    }

    /// Returns the contact with this id, or `None` if it is unknown or has closed.
    pub fn contact(&self, id: &ContactId) -> Option<&Contact> {
        self.contacts.by_key(id.as_str())
    }

    /// Returns the summary of a recently closed contact, which is kept for a while to deduplicate
    /// retries.
    pub fn closed_contact(&self, id: &ContactId) -> Option<&ClosedContact> {
        self.closed.find(id)
    }

    /// Returns the agent with this id, or `None` if the agent is not on the roster.
    pub fn agent(&self, id: &AgentId) -> Option<&Agent> {
        self.agents.by_key(id.as_str())
    }

    /// Returns the queue with this id, if it exists.
    pub fn queue(&self, id: &QueueId) -> Option<&Queue> {
        self.queues.by_key(id.as_str())
    }

    /// Returns the site with this id, if it exists.
    pub fn site(&self, id: &SiteId) -> Option<&Site> {
        self.sites.by_key(id.as_str())
    }

    /// Iterates over the timetables, the recurrence rules from which reporting days and opening
    /// hours are computed. The timetable for reporting days comes first, then the calendars'
    /// timetables in id order.
    pub fn timetables(&self) -> impl Iterator<Item = &Timetable> {
        self.timetables.values()
    }

    /// Iterates over the reason and disposition codes, sorted by list and id.
    pub fn codes(&self) -> impl Iterator<Item = &CodeEntry> {
        self.codes.values()
    }

    /// Returns the interval statistics accumulated since statistics were last written to the
    /// records.
    pub fn interval_stats(&self) -> &Arc<IntervalStats> {
        &self.stats
    }

    /// Returns the customers whose personal data has been erased, identified only by keyed hashes
    /// of their ids.
    pub fn erasures(&self) -> &Arc<Erasures> {
        &self.erasures
    }

    /// Returns the opening-hours calendar with this id and its revision, if it exists.
    pub fn calendar(&self, id: &CalendarId) -> Option<(&Calendar, Revision)> {
        self.calendars.by_key(id.as_str()).map(|entry| (&entry.config, entry.revision))
    }

    /// Iterates over the known ingresses, each with the sorted ids of the nodes to which it has
    /// open streams. The list is empty for a disconnected ingress.
    pub fn ingresses(&self) -> impl Iterator<Item = (&PrincipalId, &[NodeId])> {
        self.ingresses.iter().map(|(ingress, nodes)| (ingress, nodes.as_slice()))
    }

    /// Returns the original reply to an administrative request, or `None` if the request was not
    /// executed or is older than [`crate::limits::REQUEST_WINDOW`].
    #[doc(alias = "original_reply")]
    pub fn first_answer(&self, id: RequestId) -> Option<&FirstAnswer> {
        self.requests.find(id)
    }

    /// Returns the nodes to which an ingress has streams, sorted by id.
    pub fn streams_of(&self, ingress: &PrincipalId) -> &[NodeId] {
        self.ingresses.get(ingress).map_or(&[], Vec::as_slice)
    }

    /// Returns the numbers of live contacts, agents, queues and sites.
    pub fn counts(&self) -> (usize, usize, usize, usize) {
        (self.contacts.len(), self.agents.len(), self.queues.len(), self.sites.len())
    }

    /// Returns a view of the contact, agent, queue and site tables, for reads that span several
    /// objects. Their iteration order is arbitrary.
    pub fn tables(&self) -> Tables<'_> {
        Tables {
            contacts: &self.contacts,
            agents: &self.agents,
            queues: &self.queues,
            sites: &self.sites,
        }
    }

    // -- Helpers for command handlers -------------------------------------------------------------

    pub(crate) fn contact_names(&self) -> ContactNames<'_> {
        ContactNames { queues: &self.queues, agents: &self.agents, sites: &self.sites }
    }

    /// Returns a view of the state that the matcher reads to pair contacts with agents.
    pub(crate) fn match_view(&self) -> MatchView<'_> {
        view!(self)
    }

    /// Increments the centre's sequence counter and returns the new value. Sequence numbers reflect
    /// log order, even within one log entry.
    pub(crate) fn next_seq(&mut self) -> Seq {
        self.last_seq.0 += 1;
        self.last_seq
    }
}

/// A view of the contact, agent, queue and site tables, for reads that span several objects.
#[derive(Clone, Copy)]
pub struct Tables<'a> {
    pub(crate) contacts: &'a Table<Contact>,
    pub(crate) agents: &'a Table<Agent>,
    pub(crate) queues: &'a Table<Queue>,
    pub(crate) sites: &'a Table<Site>,
}

impl<'a> Tables<'a> {
    /// Iterates over live contacts in arbitrary order.
    pub fn contacts(self) -> impl Iterator<Item = &'a Contact> {
        self.contacts.iter()
    }

    /// Iterates over agents in arbitrary order.
    pub fn agents(self) -> impl Iterator<Item = &'a Agent> {
        self.agents.iter()
    }

    /// Iterates over queues in arbitrary order.
    pub fn queues(self) -> impl Iterator<Item = &'a Queue> {
        self.queues.iter()
    }

    /// Iterates over sites in arbitrary order.
    pub fn sites(self) -> impl Iterator<Item = &'a Site> {
        self.sites.iter()
    }

    /// Iterates over the contacts that `agent` is handling or being offered, in arrival order.
    pub fn work_of(self, agent: &'a Agent) -> impl Iterator<Item = &'a Contact> {
        agent.work.iter().map(move |contact| self.contacts.get(*contact))
    }

    /// Returns the agent in `slot`.
    pub fn agent(self, slot: Slot<Agent>) -> &'a Agent {
        self.agents.get(slot)
    }

    /// Returns the queue in `slot`.
    pub fn queue(self, slot: Slot<Queue>) -> &'a Queue {
        self.queues.get(slot)
    }

    /// Returns the site in `slot`.
    pub fn site(self, slot: Slot<Site>) -> &'a Site {
        self.sites.get(slot)
    }
}

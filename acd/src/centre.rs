//! The state, and how it is read.

mod hash;
mod people;

use alloc::{boxed::Box, collections::BTreeMap, sync::Arc, vec::Vec};

pub use self::hash::StateToHash;
use crate::agent::Agent;
use crate::alarm::Alarm;
use crate::catalogue::{CalendarEntry, Skill};
use crate::config::{
    Calendar, ChoiceEntry, ChoiceList, NumberPlan, Provider, Retention, Settings, SettingsOptions,
};
use crate::contact::{Contact, ContactNames};
use crate::dedup::{ClosedContact, ClosedContacts, FirstAnswer, Requests};
use crate::digest::Digest;
use crate::drill::{Drill, Phase};
use crate::elevation::Elevation;
use crate::erasure::Erasures;
use crate::event::Event;
use crate::identity::Holder;
use crate::ids::{
    AgentId, AlarmId, CalendarId, ChoiceId, ContactId, DrillId, NodeId, OfferToken, PrincipalId,
    QueueId, RequestId, Revision, Seq, SiteId, WebhookId,
};
use crate::island::{GivenBack, OwnIsland};
use crate::lines::{Calls, Phones};
use crate::matching::{Matcher, View, view};
use crate::members::{IssuedToken, JoinToken, Recovery};
use crate::open_lines::OpenLines;
use crate::password::{Invitation, Password};
use crate::queue::Queue;
use crate::record::Amendment;
use crate::report::Tally;
use crate::roles::Principal;
use crate::roster::Profiles;
use crate::sign_in::SignInSession;
use crate::site::{Node, Site};
use crate::ssh_key::SshKeys;
use crate::table::{Slot, Table};
use crate::text::Label;
use crate::time::{Clocks, LogTime};
use crate::timers::Timers;
use crate::timetable::Timetable;
use crate::trail::AuditTrail;
use crate::voucher::Voucher;
use crate::webhook::Webhook;

/// The first life of a cluster.
pub const FIRST_EPOCH: u64 = 1;

/// The contact centre.
///
/// A clone goes on exactly as the original would, and neither notices the other. The tables share their pages until
/// one of the two changes them; only indexes and deadlines are copied at once. With 100,000 contacts that is some 20 MB.
#[derive(Clone, Default)]
pub struct Centre {
    // -- What replicas agree on: hashed, and written into snapshots -----------------------------
    /// The cluster's name; none: not initialised.
    pub(crate) cluster: Option<Label>,
    /// Version of the rules that the cluster goes by; 0: not initialised.
    pub(crate) version: u32,
    /// Whether clients own log time.
    pub(crate) replay: bool,
    pub(crate) clocks: Clocks,
    /// The last number drawn.
    pub(crate) last_seq: Seq,
    /// The number of the node that was added last.
    pub(crate) last_node: u64,
    /// Revision of who is a member and as what.
    pub(crate) members_revision: Revision,
    /// Tokens to join by: those that are open, and those that ended lately.
    pub(crate) tokens: BTreeMap<Seq, IssuedToken>,
    /// The last new beginning; none: the cluster lives its first life.
    pub(crate) recovery: Option<Recovery>,
    pub(crate) settings: Settings,
    pub(crate) settings_revision: Revision,
    /// For how long records are kept.
    pub(crate) retention: Retention,
    /// The OpenID provider by which people sign in.
    pub(crate) provider: Option<Provider>,
    /// Attributes by which front ends name customers, besides `customer` and `from`.
    pub(crate) customer_attributes: Vec<Label>,
    /// The latest fields of the settings.
    pub(crate) settings_options: SettingsOptions,
    pub(crate) trail: AuditTrail,
    pub(crate) contacts: Table<Contact>,
    pub(crate) agents: Table<Agent>,
    pub(crate) queues: Table<Queue>,
    pub(crate) sites: Table<Site>,
    pub(crate) skills: Table<Skill>,
    pub(crate) calendars: Table<CalendarEntry>,
    pub(crate) principals: Table<Principal>,
    pub(crate) nodes: BTreeMap<NodeId, Node>,
    /// Ingresses that have, or once had, streams, and to which nodes.
    pub(crate) ingresses: BTreeMap<PrincipalId, Vec<NodeId>>,
    /// Principals of whom certificates were listed or revoked.
    pub(crate) holders: Table<Holder>,
    pub(crate) closed: ClosedContacts,
    pub(crate) requests: Requests,
    /// The last drills, by number; at most the last of them goes on.
    pub(crate) drills: Vec<Drill>,
    /// Elevations, by number: at least those that are not over.
    pub(crate) elevations: BTreeMap<Seq, Elevation>,
    /// Alarms that stand.
    pub(crate) alarms: BTreeMap<AlarmId, Alarm>,
    /// Rules from which opening hours are worked out, by calendar; of none: those of reporting days.
    pub(crate) timetables: BTreeMap<Option<CalendarId>, Timetable>,
    /// The lists that agents choose from.
    pub(crate) choices: BTreeMap<(ChoiceList, ChoiceId), ChoiceEntry>,
    /// The counters since their last record.
    pub(crate) tally: Arc<Tally>,
    /// Customers who are to be forgotten.
    pub(crate) erasures: Arc<Erasures>,
    /// Keys by which people come in.
    pub(crate) ssh_keys: Arc<SshKeys>,
    /// Sessions of people who signed in: at least those that are not over.
    pub(crate) sign_ins: Table<SignInSession>,
    pub(crate) passwords: Table<Password>,
    /// Invitations to choose one: at least those that are not over.
    pub(crate) invitations: Table<Invitation>,
    pub(crate) webhooks: BTreeMap<WebhookId, Webhook>,
    /// Words of the provider for people: at least those that are good.
    pub(crate) vouchers: Table<Voucher>,
    /// The island whose state this is; none: it is that of a cluster.
    pub(crate) island: Option<OwnIsland>,
    /// What islands have handed back lately, by epoch.
    pub(crate) given_back: BTreeMap<u64, GivenBack>,
    pub(crate) open_lines: OpenLines,

    // -- What this replica keeps of its own ------------------------------------------------------
    /// The last checkpoint: index and hash. Written into snapshots, not hashed: a replica that
    /// differed once must be able to say so.
    pub(crate) checkpoint: Option<(u64, u128)>,

    // -- What follows from the above: rebuilt after a restore -------------------------------------
    pub(crate) timers: Timers,
    pub(crate) matcher: Matcher,
    /// Lists that agents share.
    pub(crate) profiles: Profiles,
    /// Agents who still wrap up contacts that they have passed on.
    pub(crate) passed_on: BTreeMap<OfferToken, Slot<Agent>>,
    pub(crate) calls: Calls,
    pub(crate) phones: Phones,

    // -- While an entry is being applied ----------------------------------------------------------
    pub(crate) entry: EntryProgress,
    pub(crate) events: Vec<Event>,
    /// The tally that this entry has ended, for the records.
    pub(crate) tallied: Option<Box<Tally>>,
    /// The parts of long ways that this entry has taken out, for the records.
    pub(crate) passages: Vec<Amendment>,
    pub(crate) digest: Digest,
    /// The principal who asked last, if they have roles by hand.
    pub(crate) asker: Option<Slot<Principal>>,
    /// The contact that was found last while a command was read. It may be closed by now, and its slot that of another
    /// one.
    pub(crate) subject: Option<Slot<Contact>>,
    /// Agents whose standing may have changed, and whether their class may have.
    pub(crate) touched: Vec<(Slot<Agent>, bool)>,
    /// Agents who became free for something.
    pub(crate) gained: Vec<Slot<Agent>>,
    /// Contacts to find an agent for.
    pub(crate) to_match: Vec<Slot<Contact>>,
    /// Sites that may have finished draining.
    pub(crate) to_finish: Vec<Slot<Site>>,
    /// Something was deleted: classes in which nobody is are forgotten.
    pub(crate) forget_classes: bool,

    /// A bug put in on purpose.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub(crate) mutation: Option<crate::Mutation>,
}

/// Progress in the entry that is being applied.
#[derive(Clone, Default)]
pub(crate) struct EntryProgress {
    pub(crate) index: u64,
    /// Log time of the entry before.
    pub(crate) previous: LogTime,
    /// Commands before the present one.
    pub(crate) commands: u32,
    /// Whether due deadlines have fired.
    pub(crate) fired: bool,
    /// The agent whose state the present command sets, and the supervisor who sent it.
    pub(crate) setter: Option<(AgentId, PrincipalId)>,
    /// Set while a command that reports an earlier event is applied.
    pub(crate) late: crate::apply::late_events::LateEvent,
    /// The numbers that the receiving node completed for the present command.
    pub(crate) numbers: Vec<crate::command::CompletedNumber>,
}

impl Centre {
    /// A contact centre that is not initialised yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Makes room, so that tables do not grow (and pause) under load.
    pub fn reserve(&mut self, contacts: usize, agents: usize) {
        self.contacts.reserve(contacts);
        self.agents.reserve(agents);
    }

    // -- Reads --------------------------------------------------------------------------------------

    /// The cluster's name; none: not initialised.
    pub fn cluster(&self) -> Option<&Label> {
        self.cluster.as_ref()
    }

    /// Version of the rules that the cluster goes by; 0: not initialised.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Whether what this version of the rules brought is in force.
    pub(crate) fn goes_by(&self, version: u32) -> bool {
        self.version >= version
    }

    /// Log time: the stamp of the last entry.
    pub fn now(&self) -> LogTime {
        self.clocks.now
    }

    /// Both readings of time.
    pub fn clocks(&self) -> Clocks {
        self.clocks
    }

    /// The next deadline, in log time. The leader proposes a `Tick` for it when nothing else happens.
    pub fn next_deadline(&self) -> Option<LogTime> {
        self.timers.next(self.clocks).filter(|_| !self.is_over())
    }

    /// The checkpoint this replica keeps: index and state hash there.
    pub fn checkpoint(&self) -> Option<(u64, u128)> {
        self.checkpoint
    }

    /// Whether clients own log time.
    pub fn is_replay(&self) -> bool {
        self.replay
    }

    /// The number of the node that was added last; 0: none yet. It only rises, also when nodes are
    /// removed: no number is given twice.
    pub fn last_node(&self) -> u64 {
        self.last_node
    }

    /// The members, by number, and where they are.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &SiteId)> {
        self.nodes.values().map(|node| (node.id, &self.sites.get(node.site).config.id))
    }

    /// A member, by number.
    pub fn node(&self, node: NodeId) -> Option<&Node> {
        self.nodes.get(&node)
    }

    /// The members with their sites, by number.
    pub fn members(&self) -> impl Iterator<Item = (&Node, &SiteId)> {
        self.nodes.values().map(|node| (node, &self.sites.get(node.site).config.id))
    }

    /// Revision of who is a member and as what: 0 before there is any, and one more with each
    /// change.
    pub fn members_revision(&self) -> Revision {
        self.members_revision
    }

    /// The last new beginning after a loss of the quorum or from a backup; none: there was none.
    pub fn recovery(&self) -> Option<Recovery> {
        self.recovery
    }

    /// The life of the cluster: [`FIRST_EPOCH`], or a random number since its last new beginning. What
    /// was remembered of places in the log of another life means nothing in this one.
    pub fn epoch(&self) -> u64 {
        self.recovery.map_or(FIRST_EPOCH, |recovery| recovery.epoch)
    }

    /// Tokens to join by, in the order in which they were issued: those that are open, and those
    /// that ended lately.
    pub fn tokens(&self) -> impl Iterator<Item = &JoinToken> {
        self.tokens.values().map(|issued| &issued.token)
    }

    /// The last drills, by number.
    pub fn drills(&self) -> &[Drill] {
        &self.drills
    }

    /// One of the last drills, by number.
    pub fn drill(&self, id: DrillId) -> Option<&Drill> {
        self.drills.iter().find(|drill| drill.id == id)
    }

    /// The drill that goes on: failing or recovering.
    pub fn running_drill(&self) -> Option<&Drill> {
        self.drills.last().filter(|drill| drill.ended.is_none())
    }

    /// The drill for which a city is lost at this moment.
    pub fn failing_drill(&self) -> Option<&Drill> {
        self.running_drill().filter(|drill| drill.phase(self.now()) == Phase::Failing)
    }

    /// Whether agents have live sessions on this node, or front ends streams to it. Looks at every
    /// agent.
    pub fn has_connections(&self, node: NodeId) -> bool {
        self.ingresses.values().any(|nodes| nodes.contains(&node))
            || self.agents.iter().any(|a| a.live_session().is_some_and(|s| s.node == node))
    }

    /// The settings of the centre.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// For how long records are kept.
    pub fn retention(&self) -> Retention {
        self.retention
    }

    /// The OpenID provider by which people sign in; none: they do not.
    pub fn provider(&self) -> Option<&Provider> {
        self.provider.as_ref()
    }

    /// Attributes by which front ends name customers, besides `customer` and `from`.
    pub fn customer_attributes(&self) -> &[Label] {
        &self.customer_attributes
    }

    /// How telephone numbers are dialled: at the sites that say so themselves, and at all others.
    pub fn number_plans(&self) -> impl Iterator<Item = (Option<&SiteId>, &NumberPlan)> {
        let own = self.sites.iter().filter_map(|site| {
            let plan = site.options.numbers.as_ref()?;
            Some((Some(site.id()), plan))
        });
        own.chain(self.settings_options.numbers.as_ref().map(|plan| (None, plan)))
    }

    /// Whether new contacts have this number of their customer in full, at one site at least.
    pub fn completes(&self, number: &str) -> bool {
        self.number_plans().any(|(_, plan)| plan.in_full(number).is_some())
    }

    /// Which act of administration is the last one, and who has the acts kept for less long.
    pub fn trail(&self) -> &AuditTrail {
        &self.trail
    }

    /// Revision of the settings.
    pub fn settings_revision(&self) -> Revision {
        self.settings_revision
    }

    /// A live contact.
    pub fn contact(&self, id: &ContactId) -> Option<&Contact> {
        self.contacts.by_key(id.as_str())
    }

    /// A contact that was closed a short while ago.
    pub fn closed_contact(&self, id: &ContactId) -> Option<&ClosedContact> {
        self.closed.find(id)
    }

    /// An agent on the roster.
    pub fn agent(&self, id: &AgentId) -> Option<&Agent> {
        self.agents.by_key(id.as_str())
    }

    /// A configured queue.
    pub fn queue(&self, id: &QueueId) -> Option<&Queue> {
        self.queues.by_key(id.as_str())
    }

    /// A configured site.
    pub fn site(&self, id: &SiteId) -> Option<&Site> {
        self.sites.by_key(id.as_str())
    }

    /// Alarms that stand: those that are not shelved first, the oldest first.
    pub fn alarms(&self) -> Vec<&Alarm> {
        let mut all: Vec<&Alarm> = self.alarms.values().collect();
        // Of equals the one whose id is first: the sort is stable.
        all.sort_by_key(|alarm| (alarm.is_shelved(self.clocks.now), alarm.since));
        all
    }

    /// Timetables that are extended by rules: reporting days, then calendars by id.
    pub fn timetables(&self) -> impl Iterator<Item = &Timetable> {
        self.timetables.values()
    }

    /// The entries that agents choose from, by list and id.
    pub fn choices(&self) -> impl Iterator<Item = &ChoiceEntry> {
        self.choices.values()
    }

    /// The counters since their last record.
    pub fn tally(&self) -> &Arc<Tally> {
        &self.tally
    }

    /// Customers who are to be forgotten.
    pub fn erasures(&self) -> &Arc<Erasures> {
        &self.erasures
    }

    /// Webhooks, by id.
    pub fn webhooks(&self) -> impl Iterator<Item = &Webhook> {
        self.webhooks.values()
    }

    /// The opening hours of a calendar, with their revision.
    pub fn calendar(&self, id: &CalendarId) -> Option<(&Calendar, Revision)> {
        self.calendars.by_key(id.as_str()).map(|entry| (&entry.config, entry.revision))
    }

    /// Ingresses that have, or once had, streams, with the nodes to which they have some, by number.
    pub fn ingresses(&self) -> impl Iterator<Item = (&PrincipalId, &[NodeId])> {
        self.ingresses.iter().map(|(ingress, nodes)| (ingress, nodes.as_slice()))
    }

    /// The first answer to an act of administration; none: it was not carried out, or is older than
    /// [`crate::limits::REQUEST_WINDOW`].
    pub fn first_answer(&self, id: RequestId) -> Option<&FirstAnswer> {
        self.requests.find(id)
    }

    /// The nodes to which an ingress has streams, by number.
    pub fn streams_of(&self, ingress: &PrincipalId) -> &[NodeId] {
        self.ingresses.get(ingress).map_or(&[], Vec::as_slice)
    }

    /// Live contacts, agents, queues and sites.
    pub fn counts(&self) -> (usize, usize, usize, usize) {
        (self.contacts.len(), self.agents.len(), self.queues.len(), self.sites.len())
    }

    /// The tables, for reads that need more than one object. Their iteration order means nothing.
    pub fn tables(&self) -> Tables<'_> {
        Tables {
            contacts: &self.contacts,
            agents: &self.agents,
            queues: &self.queues,
            sites: &self.sites,
        }
    }

    // -- Shared by everything that changes the state -------------------------------------------------

    pub(crate) fn contact_names(&self) -> ContactNames<'_> {
        ContactNames { queues: &self.queues, agents: &self.agents, sites: &self.sites }
    }

    /// The part of the state that decisions read.
    pub(crate) fn view(&self) -> View<'_> {
        view!(self)
    }

    /// Draws a number.
    pub(crate) fn next_seq(&mut self) -> Seq {
        self.last_seq.0 += 1;
        self.last_seq
    }
}

/// The tables, for reads that need more than one object.
#[derive(Clone, Copy)]
pub struct Tables<'a> {
    pub(crate) contacts: &'a Table<Contact>,
    pub(crate) agents: &'a Table<Agent>,
    pub(crate) queues: &'a Table<Queue>,
    pub(crate) sites: &'a Table<Site>,
}

impl<'a> Tables<'a> {
    /// Live contacts, in no order that means anything.
    pub fn contacts(self) -> impl Iterator<Item = &'a Contact> {
        self.contacts.iter()
    }

    /// Agents, in no order that means anything.
    pub fn agents(self) -> impl Iterator<Item = &'a Agent> {
        self.agents.iter()
    }

    /// Queues, in no order that means anything.
    pub fn queues(self) -> impl Iterator<Item = &'a Queue> {
        self.queues.iter()
    }

    /// Sites, in no order that means anything.
    pub fn sites(self) -> impl Iterator<Item = &'a Site> {
        self.sites.iter()
    }

    /// An agent's offers and contacts, in the order they came.
    pub fn work_of(self, agent: &'a Agent) -> impl Iterator<Item = &'a Contact> {
        agent.work.iter().map(move |contact| self.contacts.get(*contact))
    }

    /// The agent an offer is with.
    pub fn agent(self, slot: Slot<Agent>) -> &'a Agent {
        self.agents.get(slot)
    }

    /// The queue a contact is in.
    pub fn queue(self, slot: Slot<Queue>) -> &'a Queue {
        self.queues.get(slot)
    }

    /// A site that an entity refers to.
    pub fn site(self, slot: Slot<Site>) -> &'a Site {
        self.sites.get(slot)
    }
}

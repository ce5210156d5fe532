//! Model of a site: its connector, its live calls and its agents' phones.
//!
//! When the site switches between the cluster and an island, it keeps its state as the real gateway
//! does: it reattaches its calls, retries unanswered commands, and re-enqueues callers that the new
//! side does not know. Simulated users act on the state of their current side.

use std::collections::{BTreeMap, BTreeSet};

use acd::Centre;
use acd::agent::Presence;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, Command, ContactCommand, Enqueue, HeldContact, Submission, TransferTarget,
    WorkCommand,
};
use acd::contact::{Contact, Engagement, Stage};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, SiteId};
use acd::reply::{Reply, Verdict};
use acd::text::{Attributes, Label, Notes};
use client::islands::{
    Decision, NodeAdvice, ObservedCluster, PlacementTracker, PollHistory, Side, decide,
};
use proto::api::v1 as api;

use super::probe::{self, Prober, is_probe};
use super::setup;
use crate::checks::Liveness;
use crate::history::Outcome;
use crate::workload::SplitMix64;

/// Size of a call's customer attributes, in bytes. Together with the agent notes, large enough for
/// an island merge to need several chunks.
const ATTRIBUTE_BYTES: usize = 3_500;
const NOTES_BYTES: usize = 1_900;
/// Probability, in percent, that a new call arrives in a simulation step. This keeps about two of a
/// site's three agents busy.
const CALL_PERCENT: u64 = 8;
/// Minimum age, in milliseconds, at which a real desktop reopens a session at a relay.
const SESSION_MOVE_DELAY: u64 = 3_000;

/// A live call at a simulated site's connector.
#[derive(Debug, Default)]
struct Call {
    /// Whether the call is enqueued in the cluster or island that the site currently uses.
    is_enqueued: bool,
    /// The caller's conversation, if connected.
    conversation: Option<Conversation>,
}

#[derive(Debug)]
struct Conversation {
    token: OfferToken,
    /// The agent's site.
    site: SiteId,
}

impl Conversation {
    fn of(centre: &Centre, with: Engagement) -> Self {
        Self { token: with.token, site: centre.tables().site(with.site).id().clone() }
    }
}

pub(super) struct SimSite {
    pub(super) site: SiteId,
    /// Where the site currently sends its commands: the cluster or an island.
    pub(super) side: Side,
    /// Results of the gateway's recent polls of the nodes.
    observations: PollHistory,
    placement: PlacementTracker,
    /// Address of the node at another site that hosts this site's sessions, or `None` if a local
    /// node does.
    pub(super) remote_node: Option<String>,
    /// Virtual time at which the sessions last moved to another node.
    moved_at: u64,
    /// Whether the sessions were opened, or are being reopened, while their node relays them.
    is_relayed: bool,
    /// Agents that must log in again because their node has become a relay.
    reopening: BTreeSet<AgentId>,
    prober: Prober,
    /// Virtual time at which the cluster last executed a command from this site.
    pub(super) last_executed: Option<u64>,
    connector: PrincipalId,
    agents: Vec<AgentId>,
    rng: SplitMix64,
    /// The node that the connector is using.
    node: Option<NodeId>,
    /// Whether the live calls have been reattached to the cluster or island that the site currently
    /// uses.
    is_attached: bool,
    calls: BTreeMap<ContactId, Call>,
    /// Commands that have not received a reply yet, in submission order.
    unanswered: Vec<Submission>,
    arrivals: u64,
    /// The first digits of the callers' numbers, or `None` if the site has no caller ids.
    number_prefix: Option<String>,
    /// The caller id of each call.
    numbers: BTreeMap<ContactId, String>,
}

impl SimSite {
    pub(super) fn new(seed: u64, site: SiteId) -> Self {
        Self {
            side: Side::Cluster,
            observations: PollHistory::new(
                setup::connector_principal(&site).as_str(),
                site.as_str(),
                true,
            ),
            placement: PlacementTracker::default(),
            remote_node: None,
            moved_at: 0,
            is_relayed: false,
            reopening: BTreeSet::new(),
            prober: Prober::default(),
            last_executed: None,
            connector: setup::connector_principal(&site),
            agents: setup::agents(&site),
            rng: SplitMix64::new(seed, site.as_str()),
            node: None,
            is_attached: false,
            calls: BTreeMap::new(),
            unanswered: Vec::new(),
            arrivals: 0,
            number_prefix: None,
            numbers: BTreeMap::new(),
            site,
        }
    }

    /// Decides whether the site uses the cluster or an island, based on the nodes' `GetIsland`
    /// responses.
    pub(super) fn decide(
        &mut self,
        now: u64,
        responses: Vec<(String, api::GetIslandResponse)>,
    ) -> Decision {
        let carried_out = self.last_executed.map(|then| now - then);
        let seen = self.observations.take(now, responses, carried_out);
        self.place_sessions(now, &seen);
        decide(&seen, &self.side)
    }

    /// Moves the site's sessions to the node that the placement logic recommends, as the real
    /// gateway does for desktops and streams.
    fn place_sessions(&mut self, now: u64, observed: &ObservedCluster) {
        let placement = self.placement.update(now, observed);
        let is_still_valid = |remote: &String| {
            !matches!(placement.advice(remote), NodeAdvice::Vacate | NodeAdvice::Stalled)
        };
        if self.side != Side::Cluster {
            return;
        }
        let must_move = !self.remote_node.as_ref().is_some_and(is_still_valid);
        if must_move {
            let mut others = observed.nodes.iter().filter(|node| node.says.site != observed.site);
            let preferred = others.find(|node| placement.advice(&node.address).is_preferred());
            (self.remote_node, self.moved_at) = (preferred.map(|node| node.address.clone()), now);
        }
        let is_relay = |remote: &String| placement.advice(remote) == NodeAdvice::Relay;
        let is_at_relay = self.remote_node.as_ref().is_some_and(is_relay);
        if must_move || !is_at_relay {
            self.is_relayed = is_at_relay;
        } else if !self.is_relayed && now - self.moved_at >= SESSION_MOVE_DELAY {
            self.is_relayed = true;
            self.reopening.extend(self.agents.iter().cloned());
        }
    }

    /// Tracks the wait of the current probe call, or places the next probe call when it is due.
    pub(super) fn advance_probe(&mut self, now: u64, has_load: bool) {
        if let Some((_, call)) = self.calls.iter().find(|(id, _)| is_probe(id.as_str())) {
            if call.conversation.is_some() {
                self.prober.on_connected(now);
            }
        } else if let Some(contact) = self.prober.dial(&self.site, now, has_load) {
            self.calls.insert(contact.clone(), Call::default());
            let enqueue = self.enqueue_command(contact);
            self.unanswered.push(enqueue);
        }
    }

    /// Adds the wait times of the probe calls up to `now` to the liveness check.
    pub(super) fn report_waits(&self, now: u64, liveness: &mut Liveness) {
        self.prober.waits(now).for_each(|wait| liveness.record_wait(&self.site, wait));
    }

    /// Returns the `Side` that identifies this site's island with `epoch`, hosted at `address`.
    pub(super) fn island_side(&self, epoch: u64, address: String) -> Side {
        Side::Island { epoch, site: self.site.to_string(), address }
    }

    pub(super) fn switch_side(&mut self, side: Side) {
        (self.side, self.node) = (side, None);
    }

    /// Gives each new caller a number that no other caller has. `index` identifies the site.
    pub(super) fn enable_caller_ids(&mut self, index: usize) {
        self.number_prefix = Some(format!("+38067{index}"));
    }

    /// Disconnects all calls and forgets the pending commands, as when the site loses power.
    pub(super) fn drop_calls(&mut self) {
        self.calls.clear();
        self.unanswered.clear();
        self.node = None;
    }

    /// Receives a call from a customer whose call at another site was disconnected.
    pub(super) fn redial(&mut self, number: String) {
        let call = self.arrive_from(Some(number));
        self.unanswered.push(call);
    }

    // -- Requests ---------------------------------------------------------------------------------

    /// Returns the site's next commands for the cluster or island that it uses.
    ///
    /// `centre` is the state at the connected node, `can_reach` returns whether calls can reach a
    /// site, and `has_load` is whether customers are still calling.
    pub(super) fn next_commands(
        &mut self,
        centre: &Centre,
        node: NodeId,
        can_reach: impl Fn(&SiteId) -> bool,
        has_load: bool,
    ) -> Vec<Submission> {
        let has_stream = centre.streams_of(&self.connector).contains(&node);
        if self.node.replace(node) != Some(node) || !has_stream {
            self.is_attached = false;
        }
        if !self.is_attached {
            let held = |(contact, call): (&ContactId, &Call)| HeldContact {
                contact: contact.clone(),
                token: call.conversation.as_ref().map(|conversation| conversation.token),
            };
            let contacts = self.calls.iter().map(held).collect();
            let ingress = self.connector.clone();
            let hello =
                [ContactCommand::Attach { ingress, node }, ContactCommand::Reattach { contacts }];
            return hello.map(|command| self.say(command)).into();
        }
        let mut submitted = std::mem::take(&mut self.unanswered);
        self.advance_calls(centre, &can_reach, &mut submitted);
        self.reconcile_contacts(centre, &mut submitted);
        self.run_agents(centre, node, &can_reach, &mut submitted);
        if has_load && self.rng.percent(CALL_PERCENT) {
            submitted.push(self.arrive());
        }
        submitted
    }

    /// Simulates a step without a reachable node: conversations continue, and customers hang up and
    /// call.
    pub(super) fn step_disconnected(&mut self, has_load: bool) {
        // The streams are broken too.
        self.node = None;
        let Self { site, connector, calls, rng, unanswered, .. } = self;
        calls.retain(|id, call| {
            // Trunks to other sites are also down.
            call.conversation =
                call.conversation.take().filter(|conversation| conversation.site == *site);
            let is_over = !is_probe(id.as_str()) && rng.percent(1);
            if is_over {
                let contact = id.clone();
                let command: Command = match &call.conversation {
                    Some(conversation) if rng.percent(50) => {
                        complete(contact, conversation.token).into()
                    }
                    _ => ContactCommand::HangUp { contact }.into(),
                };
                unanswered.push(Submission::new(connector.clone(), command));
            }
            !is_over
        });
        if has_load && self.rng.percent(CALL_PERCENT) {
            let call = self.arrive();
            self.unanswered.push(call);
        }
    }

    fn say(&self, command: impl Into<Command>) -> Submission {
        Submission::new(self.connector.clone(), command.into())
    }

    fn arrive(&mut self) -> Submission {
        let prefix = self.number_prefix.as_ref();
        self.arrive_from(prefix.map(|prefix| format!("{prefix}{:06}", self.arrivals)))
    }

    fn arrive_from(&mut self, number: Option<String>) -> Submission {
        self.arrivals += 1;
        let id = format!("{}:{}", self.connector, self.arrivals);
        let contact = ContactId::new(&id).expect("a valid ID");
        self.numbers.extend(number.map(|number| (contact.clone(), number)));
        self.calls.insert(contact.clone(), Call::default());
        self.enqueue_command(contact)
    }

    /// Builds the enqueue command for `contact`. Retries are identical.
    fn enqueue_command(&self, contact: ContactId) -> Submission {
        if is_probe(contact.as_str()) {
            return self.say(ContactCommand::Enqueue(probe::enqueue(&self.site, contact)));
        }
        let known = Attributes::default().with_prepended("known", &"x".repeat(ATTRIBUTE_BYTES));
        let named = known.and_then(|known| known.with_prepended("customer", contact.as_str()));
        let attributes = match self.numbers.get(&contact) {
            Some(number) => named.and_then(|named| named.with_prepended("from", number)),
            None => named,
        };
        let attributes = attributes.expect("the attributes fit");
        let enqueue = Enqueue::new(contact, setup::queue(setup::SALES), Channel::Voice);
        self.say(ContactCommand::Enqueue(Enqueue { attributes, ..enqueue }))
    }

    /// Bridges accepted calls and simulates hang-ups.
    fn advance_calls(
        &mut self,
        centre: &Centre,
        can_reach: impl Fn(&SiteId) -> bool,
        submissions: &mut Vec<Submission>,
    ) {
        let Self { connector, calls, rng, .. } = self;
        let mut submit = |command: ContactCommand| {
            submissions.push(Submission::new(connector.clone(), command.into()));
        };
        calls.retain(|id, call| {
            let Some(contact) = centre.contact(id) else { return !call.is_enqueued };
            (call.is_enqueued, call.conversation) = (true, None);
            match contact.stage {
                Stage::Accepted { with, .. } => {
                    let conversation = Conversation::of(centre, with);
                    if can_reach(&conversation.site) {
                        submit(ContactCommand::Bridged {
                            contact: id.clone(),
                            token: conversation.token,
                        });
                        call.conversation = Some(conversation);
                    }
                }
                Stage::Connected { with, .. } | Stage::Held { with, .. } => {
                    call.conversation = Some(Conversation::of(centre, with));
                }
                // The call has ended.
                Stage::WrapUp { .. } => return false,
                _ => {}
            }
            if is_probe(id.as_str()) {
                return true;
            }
            match rng.below(400) {
                0..4 => {
                    submit(ContactCommand::HangUp { contact: id.clone() });
                    false
                }
                4 if call.conversation.is_none() => {
                    let contact = id.clone();
                    submit(ContactCommand::RequestCallback { contact, not_before: None });
                    false
                }
                _ => true,
            }
        });
    }

    /// Handles this connector's contacts that have no live call: dials accepted callbacks, and
    /// reports the calls that ended while no node was reachable.
    fn reconcile_contacts(&mut self, centre: &Centre, submissions: &mut Vec<Submission>) {
        let is_here = |contact: &&Contact| self.calls.contains_key(&contact.id);
        let own = centre.tables().contacts().filter(|contact| contact.ingress == self.connector);
        let mut others: Vec<&Contact> = own.filter(|contact| !is_here(contact)).collect();
        others.sort_by_key(|contact| contact.seq);
        for found in others {
            let contact = found.id.clone();
            match found.stage {
                Stage::Accepted { with, .. } if found.waits_as() == Channel::Callback => {
                    let (token, conversation) = (with.token, Some(Conversation::of(centre, with)));
                    submissions.push(self.say(ContactCommand::Bridged { contact, token }));
                    self.calls.insert(found.id.clone(), Call { is_enqueued: true, conversation });
                }
                Stage::WrapUp { .. } => {}
                _ if found.waits_as() == Channel::Callback => {}
                _ => submissions.push(self.say(ContactCommand::HangUp { contact })),
            }
        }
    }

    /// Logs the site's agents in and has them handle their contacts.
    fn run_agents(
        &mut self,
        centre: &Centre,
        node: NodeId,
        can_reach: impl Fn(&SiteId) -> bool,
        submissions: &mut Vec<Submission>,
    ) {
        let host = centre.node(node).map(|node| node.site);
        for id in self.agents.clone() {
            let is_probe = is_probe(id.as_str());
            let Some(agent) = centre.agent(&id) else { continue };
            let must_reopen = self.reopening.remove(&id);
            // A relayed session belongs to this site, not to the site of its node.
            let session = agent.live_session().filter(|session| {
                let hosted_at = centre.node(session.node).map_or(session.host, |node| node.site);
                !must_reopen && Some(hosted_at) == host
            });
            let Some(session) = session else {
                submissions.push(self.say(AgentCommand::LogIn { agent: id, node }));
                continue;
            };
            if matches!(agent.presence, Presence::NotReady(_)) && (is_probe || self.rng.percent(30))
            {
                submissions.push(self.say(AgentCommand::Ready { agent: id, epoch: session.epoch }));
            }
            for contact in centre.tables().work_of(agent) {
                let has_line = can_reach(centre.tables().site(contact.site).id());
                let command = match is_probe {
                    true => probe::next_probe_command(contact),
                    false => next_work_command(contact, has_line, &mut self.rng),
                };
                let Some(command) = command else { continue };
                // The agent hangs up regardless of the command's outcome.
                if ends_conversation(&command)
                    && let Some(call) = self.calls.get_mut(&contact.id)
                {
                    call.conversation = None;
                }
                submissions.push(self.say(command));
            }
        }
    }

    // -- Responses --------------------------------------------------------------------------------

    /// Handles the outcome of a command. Returns the conversations that must be disconnected as a
    /// result, each with the verdict of the cluster or island.
    pub(super) fn on_outcome(
        &mut self,
        submitted: Submission,
        outcome: &Outcome,
    ) -> Vec<(HeldContact, Verdict)> {
        use ContactCommand as C;
        let reply = match outcome {
            Outcome::Committed { reply, .. } => Some(reply),
            Outcome::Rejected { .. } => None,
            Outcome::Unavailable | Outcome::Unknown => {
                // Logins and attach commands are regenerated until they succeed, so they need no
                // retry here.
                let is_kept = match &submitted.command {
                    Command::Contact(command) => {
                        !matches!(command, C::Attach { .. } | C::Reattach { .. })
                    }
                    command => matches!(command, Command::Work(_)),
                };
                if is_kept {
                    self.unanswered.push(submitted);
                }
                return Vec::new();
            }
        };
        let mut parted = Vec::new();
        match (&submitted.command, reply) {
            (Command::Contact(C::Enqueue(enqueue)), Some(_)) => {
                if let Some(call) = self.calls.get_mut(&enqueue.contact) {
                    call.is_enqueued = true;
                }
            }
            (Command::Contact(C::Enqueue(enqueue)), None) => {
                self.calls.remove(&enqueue.contact);
            }
            (Command::Contact(C::Reattach { contacts }), Some(Reply::Verdicts(verdicts))) => {
                self.is_attached = true;
                for (held, verdict) in contacts.iter().zip(verdicts) {
                    if self.apply_verdict(&held.contact, *verdict) {
                        parted.push((held.clone(), *verdict));
                    }
                }
            }
            _ => {}
        }
        parted
    }

    /// Applies the verdict of the cluster or island on a reattached call. Returns `true` if a
    /// conversation is disconnected as a result.
    fn apply_verdict(&mut self, contact: &ContactId, verdict: Verdict) -> bool {
        let Some(call) = self.calls.get_mut(contact) else { return false };
        match (verdict, call.conversation.as_ref().map(|conversation| conversation.token)) {
            (Verdict::WithAgent(token), Some(connected_token)) if token == connected_token => {
                // The side may not know that the call was bridged.
                let bridged = self.say(ContactCommand::Bridged { contact: contact.clone(), token });
                self.unanswered.push(bridged);
            }
            (Verdict::Waiting | Verdict::WithAgent(_), connected_token) => {
                (call.is_enqueued, call.conversation) = (true, None);
                return connected_token.is_some();
            }
            (Verdict::Unknown, None) => {
                call.is_enqueued = false;
                let again = self.enqueue_command(contact.clone());
                self.unanswered.push(again);
            }
            // A waiting caller is enqueued as a new contact. Conversations continue untracked.
            (Verdict::Closed | Verdict::NotYours | Verdict::Unknown, connected_token) => {
                self.calls.remove(contact);
                if connected_token.is_none() && !is_probe(contact.as_str()) {
                    let anew = self.arrive();
                    self.unanswered.push(anew);
                }
            }
        }
        false
    }
}

/// Chooses an agent's next action on a contact. `has_audio` is whether the agent has an audio path
/// to the caller.
fn next_work_command(
    contact: &Contact,
    has_audio: bool,
    rng: &mut SplitMix64,
) -> Option<WorkCommand> {
    let token = contact.stage.engagement()?.token;
    let contact_id = contact.id.clone();
    let chance = rng.below(200);
    Some(match contact.stage {
        Stage::Offered { .. } => match chance {
            0..50 => WorkCommand::Accept { contact: contact_id, token },
            50..54 => WorkCommand::Decline { contact: contact_id, token },
            _ => return None,
        },
        Stage::Connected { .. } if has_audio => match chance {
            0..6 => complete(contact_id, token),
            6..8 => WorkCommand::Hold { contact: contact_id, token },
            8..10 => WorkCommand::End { contact: contact_id, token },
            10..12 => {
                let to = TransferTarget::Queue(setup::queue(setup::SERVICE));
                WorkCommand::Transfer { contact: contact_id, token, to }
            }
            12..24 => {
                let notes = Notes::new(&"x".repeat(NOTES_BYTES)).expect("the notes fit");
                WorkCommand::SetNotes { contact: contact_id, token, notes }
            }
            _ => return None,
        },
        Stage::Held { .. } if has_audio && chance < 40 => {
            WorkCommand::Retrieve { contact: contact_id, token }
        }
        Stage::Connected { .. } | Stage::Held { .. } if !has_audio && chance < 40 => {
            complete(contact_id, token)
        }
        Stage::WrapUp { .. } if chance < 30 => complete(contact_id, token),
        _ => return None,
    })
}

fn ends_conversation(command: &WorkCommand) -> bool {
    use WorkCommand as W;
    matches!(command, W::End { .. } | W::Complete { .. } | W::Transfer { .. })
}

fn complete(contact: ContactId, token: OfferToken) -> WorkCommand {
    let disposition = Some(Label::new("solved").expect("a valid label"));
    WorkCommand::Complete { contact, token, disposition, resolved: Some(true) }
}

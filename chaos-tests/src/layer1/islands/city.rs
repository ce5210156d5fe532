//! Model of a site: its connector, its live calls and its agents' phones.
//!
//! When the site switches between the cluster and an island, it keeps its state as the real gateway
//! does: it reattaches its calls, retries unanswered commands, and re-enqueues callers that the new
//! side does not know. Simulated users act on the state of their current side.

use std::collections::BTreeMap;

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
use client::islands::{Decision, Looks, NodeAdvice, PlacementTracker, Seen, Side, decide};
use proto::api::v1 as api;

use super::probe::{self, Prober, is_probe};
use super::setup;
use crate::checks::Liveness;
use crate::history::Outcome;
use crate::workload::Dice;

/// Sizes of customer attributes and agent notes, large enough for a merge to need several parts.
const KNOWN_BYTES: usize = 3_500;
const NOTES_BYTES: usize = 1_900;
/// Probability of a new call per step, in percent. This keeps about two of the three agents busy.
const CALLS: u64 = 8;

/// A live call.
#[derive(Debug, Default)]
struct Call {
    /// Whether the current side knows the call.
    is_in: bool,
    /// The caller's conversation, if connected.
    talk: Option<Talk>,
}

#[derive(Debug)]
struct Talk {
    token: OfferToken,
    /// The agent's site.
    site: SiteId,
}

impl Talk {
    fn of(there: &Centre, with: Engagement) -> Self {
        Self { token: with.token, site: there.tables().site(with.site).id().clone() }
    }
}

pub(super) struct City {
    pub(super) site: SiteId,
    /// The side that the site currently uses.
    pub(super) side: Side,
    /// Recent observations of the nodes.
    looks: Looks,
    placement: PlacementTracker,
    /// The node at another site that carries this site's sessions, or `None` if a local node does.
    pub(super) remote: Option<String>,
    prober: Prober,
    /// Virtual time at which the cluster last executed a command from this site.
    pub(super) carried_out: Option<u64>,
    connector: PrincipalId,
    agents: Vec<AgentId>,
    dice: Dice,
    /// The node that the connector is using.
    node: Option<NodeId>,
    /// Whether the calls have been reattached to the current side.
    is_attached: bool,
    calls: BTreeMap<ContactId, Call>,
    /// Unanswered commands, in order.
    open: Vec<Submission>,
    arrived: u64,
}

impl City {
    pub(super) fn new(seed: u64, site: SiteId) -> Self {
        Self {
            side: Side::Cluster,
            looks: Looks::new(setup::connector(&site).as_str(), site.as_str(), true),
            placement: PlacementTracker::default(),
            remote: None,
            prober: Prober::default(),
            carried_out: None,
            connector: setup::connector(&site),
            agents: setup::agents(&site),
            dice: Dice::new(seed, site.as_str()),
            node: None,
            is_attached: false,
            calls: BTreeMap::new(),
            open: Vec::new(),
            arrived: 0,
            site,
        }
    }

    /// Decides which side to use, based on the nodes' responses.
    pub(super) fn decide(
        &mut self,
        now: u64,
        answers: Vec<(String, api::GetIslandResponse)>,
    ) -> Decision {
        let carried_out = self.carried_out.map(|then| now - then);
        let seen = self.looks.take(now, answers, carried_out);
        self.place_sessions(now, &seen);
        decide(&seen, &self.side)
    }

    /// Follows the placement advice, as the gateway's desktops and streams do.
    fn place_sessions(&mut self, now: u64, seen: &Seen) {
        let placement = self.placement.update(now, seen);
        let stays = |remote: &String| {
            matches!(placement.advice(remote), NodeAdvice::Preferred | NodeAdvice::Neutral)
        };
        if self.side != Side::Cluster || self.remote.as_ref().is_some_and(stays) {
            return;
        }
        let mut others = seen.nodes.iter().filter(|node| node.says.site != seen.site);
        let preferred =
            others.find(|node| placement.advice(&node.address) == NodeAdvice::Preferred);
        self.remote = preferred.map(|node| node.address.clone());
    }

    /// Times the current probe call, or places the next one.
    pub(super) fn probe(&mut self, now: u64, is_busy: bool) {
        if let Some((_, call)) = self.calls.iter().find(|(id, _)| is_probe(id.as_str())) {
            if call.talk.is_some() {
                self.prober.on_connected(now);
            }
        } else if let Some(contact) = self.prober.dial(&self.site, now, is_busy) {
            self.calls.insert(contact.clone(), Call::default());
            let enqueue = self.enqueue(contact);
            self.open.push(enqueue);
        }
    }

    /// Adds the wait times of the probe calls up to `now` to the liveness check.
    pub(super) fn report_waits(&self, now: u64, liveness: &mut Liveness) {
        self.prober.waits(now).for_each(|wait| liveness.record_wait(&self.site, wait));
    }

    /// Returns the side for this site's island at `address`.
    pub(super) fn island(&self, epoch: u64, address: String) -> Side {
        Side::Island { epoch, site: self.site.to_string(), address }
    }

    pub(super) fn go_over(&mut self, side: Side) {
        (self.side, self.node) = (side, None);
    }

    // -- Requests ---------------------------------------------------------------------------------

    /// Returns the next commands to send to the current side.
    ///
    /// `there` is the state at the connected node, `reaches` reports whether calls can reach a
    /// site, and `is_busy` is whether customers are still calling.
    pub(super) fn act(
        &mut self,
        there: &Centre,
        node: NodeId,
        reaches: impl Fn(&SiteId) -> bool,
        is_busy: bool,
    ) -> Vec<Submission> {
        let has_stream = there.streams_of(&self.connector).contains(&node);
        if self.node.replace(node) != Some(node) || !has_stream {
            self.is_attached = false;
        }
        if !self.is_attached {
            let held = |(contact, call): (&ContactId, &Call)| HeldContact {
                contact: contact.clone(),
                token: call.talk.as_ref().map(|talk| talk.token),
            };
            let contacts = self.calls.iter().map(held).collect();
            let ingress = self.connector.clone();
            let hello =
                [ContactCommand::Attach { ingress, node }, ContactCommand::Reattach { contacts }];
            return hello.map(|command| self.say(command)).into();
        }
        let mut asked = std::mem::take(&mut self.open);
        self.follow_calls(there, &reaches, &mut asked);
        self.find_calls(there, &mut asked);
        self.work(there, node, &reaches, &mut asked);
        if is_busy && self.dice.percent(CALLS) {
            asked.push(self.arrive());
        }
        asked
    }

    /// Simulates a step without a reachable node: conversations continue, and customers hang up and
    /// call.
    pub(super) fn be_apart(&mut self, is_busy: bool) {
        // The streams are broken too.
        self.node = None;
        let Self { site, connector, calls, dice, open, .. } = self;
        calls.retain(|id, call| {
            // Trunks to other sites are also down.
            call.talk = call.talk.take().filter(|talk| talk.site == *site);
            let is_over = !is_probe(id.as_str()) && dice.percent(1);
            if is_over {
                let contact = id.clone();
                let command: Command = match &call.talk {
                    Some(talk) if dice.percent(50) => complete(contact, talk.token).into(),
                    _ => ContactCommand::HangUp { contact }.into(),
                };
                open.push(Submission::new(connector.clone(), command));
            }
            !is_over
        });
        if is_busy && self.dice.percent(CALLS) {
            let call = self.arrive();
            self.open.push(call);
        }
    }

    fn say(&self, command: impl Into<Command>) -> Submission {
        Submission::new(self.connector.clone(), command.into())
    }

    fn arrive(&mut self) -> Submission {
        self.arrived += 1;
        let id = format!("{}:{}", self.connector, self.arrived);
        let contact = ContactId::new(&id).expect("a valid ID");
        self.calls.insert(contact.clone(), Call::default());
        self.enqueue(contact)
    }

    /// Builds the enqueue command for `contact`. Retries are identical.
    fn enqueue(&self, contact: ContactId) -> Submission {
        if is_probe(contact.as_str()) {
            return self.say(ContactCommand::Enqueue(probe::enqueue(&self.site, contact)));
        }
        let known = Attributes::default().behind("known", &"x".repeat(KNOWN_BYTES));
        let named = known.and_then(|known| known.behind("customer", contact.as_str()));
        let attributes = named.expect("both attributes fit");
        let enqueue = Enqueue::new(contact, setup::queue(setup::SALES), Channel::Voice);
        self.say(ContactCommand::Enqueue(Enqueue { attributes, ..enqueue }))
    }

    /// Bridges accepted calls and simulates hang-ups.
    fn follow_calls(
        &mut self,
        there: &Centre,
        reaches: impl Fn(&SiteId) -> bool,
        asked: &mut Vec<Submission>,
    ) {
        let Self { connector, calls, dice, .. } = self;
        let mut say = |command: ContactCommand| {
            asked.push(Submission::new(connector.clone(), command.into()));
        };
        calls.retain(|id, call| {
            let Some(contact) = there.contact(id) else { return !call.is_in };
            (call.is_in, call.talk) = (true, None);
            match contact.stage {
                Stage::Accepted { with, .. } => {
                    let talk = Talk::of(there, with);
                    if reaches(&talk.site) {
                        say(ContactCommand::Bridged { contact: id.clone(), token: talk.token });
                        call.talk = Some(talk);
                    }
                }
                Stage::Connected { with, .. } | Stage::Held { with, .. } => {
                    call.talk = Some(Talk::of(there, with));
                }
                // The call has ended.
                Stage::WrapUp { .. } => return false,
                _ => {}
            }
            if is_probe(id.as_str()) {
                return true;
            }
            match dice.below(400) {
                0..4 => {
                    say(ContactCommand::HangUp { contact: id.clone() });
                    false
                }
                4 if call.talk.is_none() => {
                    let contact = id.clone();
                    say(ContactCommand::RequestCallback { contact, not_before: None });
                    false
                }
                _ => true,
            }
        });
    }

    /// Handles this connector's contacts that have no live call. Accepted callbacks are dialled;
    /// other calls ended while that could not be reported.
    fn find_calls(&mut self, there: &Centre, asked: &mut Vec<Submission>) {
        let is_here = |contact: &&Contact| self.calls.contains_key(&contact.id);
        let own = there.tables().contacts().filter(|contact| contact.ingress == self.connector);
        let mut others: Vec<&Contact> = own.filter(|contact| !is_here(contact)).collect();
        others.sort_by_key(|contact| contact.seq);
        for found in others {
            let contact = found.id.clone();
            match found.stage {
                Stage::Accepted { with, .. } if found.waits_as() == Channel::Callback => {
                    let (token, talk) = (with.token, Some(Talk::of(there, with)));
                    asked.push(self.say(ContactCommand::Bridged { contact, token }));
                    self.calls.insert(found.id.clone(), Call { is_in: true, talk });
                }
                Stage::WrapUp { .. } => {}
                _ if found.waits_as() == Channel::Callback => {}
                _ => asked.push(self.say(ContactCommand::HangUp { contact })),
            }
        }
    }

    /// Logs the site's agents in and has them handle their contacts.
    fn work(
        &mut self,
        there: &Centre,
        node: NodeId,
        reaches: impl Fn(&SiteId) -> bool,
        asked: &mut Vec<Submission>,
    ) {
        let host = there.node(node).map(|node| node.site);
        for id in self.agents.clone() {
            let is_probe = is_probe(id.as_str());
            let Some(agent) = there.agent(&id) else { continue };
            let Some(session) = agent.live_session().filter(|at| Some(at.site) == host) else {
                asked.push(self.say(AgentCommand::LogIn { agent: id, node }));
                continue;
            };
            if matches!(agent.presence, Presence::NotReady(_))
                && (is_probe || self.dice.percent(30))
            {
                asked.push(self.say(AgentCommand::Ready { agent: id, epoch: session.epoch }));
            }
            for contact in there.tables().work_of(agent) {
                let has_line = reaches(there.tables().site(contact.site).id());
                let command = match is_probe {
                    true => probe::work_on(contact),
                    false => work_on(contact, has_line, &mut self.dice),
                };
                let Some(command) = command else { continue };
                // The agent hangs up regardless of the command's outcome.
                if ends_talk(&command)
                    && let Some(call) = self.calls.get_mut(&contact.id)
                {
                    call.talk = None;
                }
                asked.push(self.say(command));
            }
        }
    }

    // -- Responses --------------------------------------------------------------------------------

    /// Handles the outcome of a command. Returns the conversations that it disconnects, each with
    /// its verdict.
    pub(super) fn hear(
        &mut self,
        asked: Submission,
        outcome: &Outcome,
    ) -> Vec<(HeldContact, Verdict)> {
        use ContactCommand as C;
        let reply = match outcome {
            Outcome::Committed { reply, .. } => Some(reply),
            Outcome::Refused { .. } => None,
            Outcome::Unavailable | Outcome::Unknown => {
                // Logins and attach commands are regenerated until they succeed, so they need no
                // retry here.
                let is_kept = match &asked.command {
                    Command::Contact(command) => {
                        !matches!(command, C::Attach { .. } | C::Reattach { .. })
                    }
                    command => matches!(command, Command::Work(_)),
                };
                if is_kept {
                    self.open.push(asked);
                }
                return Vec::new();
            }
        };
        let mut parted = Vec::new();
        match (&asked.command, reply) {
            (Command::Contact(C::Enqueue(enqueue)), Some(_)) => {
                if let Some(call) = self.calls.get_mut(&enqueue.contact) {
                    call.is_in = true;
                }
            }
            (Command::Contact(C::Enqueue(enqueue)), None) => {
                self.calls.remove(&enqueue.contact);
            }
            (Command::Contact(C::Reattach { contacts }), Some(Reply::Verdicts(verdicts))) => {
                self.is_attached = true;
                for (held, verdict) in contacts.iter().zip(verdicts) {
                    if self.judge(&held.contact, *verdict) {
                        parted.push((held.clone(), *verdict));
                    }
                }
            }
            _ => {}
        }
        parted
    }

    /// Applies the current side's verdict on a call. Returns whether it disconnects a conversation.
    fn judge(&mut self, contact: &ContactId, verdict: Verdict) -> bool {
        let Some(call) = self.calls.get_mut(contact) else { return false };
        match (verdict, call.talk.as_ref().map(|talk| talk.token)) {
            (Verdict::WithAgent(token), Some(talks)) if token == talks => {
                // The side may not know that the call was bridged.
                let bridged = self.say(ContactCommand::Bridged { contact: contact.clone(), token });
                self.open.push(bridged);
            }
            (Verdict::Waiting | Verdict::WithAgent(_), talks) => {
                (call.is_in, call.talk) = (true, None);
                return talks.is_some();
            }
            (Verdict::Unknown, None) => {
                call.is_in = false;
                let again = self.enqueue(contact.clone());
                self.open.push(again);
            }
            // A waiting caller is enqueued as a new contact. Conversations continue untracked.
            (Verdict::Closed | Verdict::NotYours | Verdict::Unknown, talks) => {
                self.calls.remove(contact);
                if talks.is_none() && !is_probe(contact.as_str()) {
                    let anew = self.arrive();
                    self.open.push(anew);
                }
            }
        }
        false
    }
}

/// Chooses an agent's next action on a contact. `has_line` is whether there is audio to the caller.
fn work_on(contact: &Contact, has_line: bool, dice: &mut Dice) -> Option<WorkCommand> {
    let token = contact.stage.engagement()?.token;
    let contact_id = contact.id.clone();
    let chance = dice.below(200);
    Some(match contact.stage {
        Stage::Offered { .. } => match chance {
            0..50 => WorkCommand::Accept { contact: contact_id, token },
            50..54 => WorkCommand::Decline { contact: contact_id, token },
            _ => return None,
        },
        Stage::Connected { .. } if has_line => match chance {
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
        Stage::Held { .. } if has_line && chance < 40 => {
            WorkCommand::Retrieve { contact: contact_id, token }
        }
        Stage::Connected { .. } | Stage::Held { .. } if !has_line && chance < 40 => {
            complete(contact_id, token)
        }
        Stage::WrapUp { .. } if chance < 30 => complete(contact_id, token),
        _ => return None,
    })
}

fn ends_talk(command: &WorkCommand) -> bool {
    use WorkCommand as W;
    matches!(command, W::End { .. } | W::Complete { .. } | W::Transfer { .. })
}

fn complete(contact: ContactId, token: OfferToken) -> WorkCommand {
    let disposition = Some(Label::new("solved").expect("a valid label"));
    WorkCommand::Complete { contact, token, disposition, resolved: Some(true) }
}

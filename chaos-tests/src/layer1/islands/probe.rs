//! Probe calls for the liveness invariant. Each site has a queue and an agent that serve only its probes.
//!
//! The caller never hangs up and the agent accepts at once, so any long wait is the system's fault. Probes draw no random
//! numbers, so they do not change the faults of a seed.

use std::ops::Range;

use acd::channel::Channel;
use acd::command::{AgentCommand, Command, ContactCommand, Enqueue, WorkCommand};
use acd::contact::{Contact, Stage};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};

use super::setup;

/// Every id that belongs to a probe contains this.
const PROBE_MARKER: &str = "probe";
/// The pause between a connected probe call and the next one, in ms.
const PAUSE: u64 = 3_000;

pub(super) fn queue(site: &SiteId) -> QueueId {
    setup::queue(&format!("{PROBE_MARKER}-{site}"))
}

pub(super) fn agent(site: &SiteId) -> AgentId {
    AgentId::new(&format!("{PROBE_MARKER}-{site}")).expect("a slug")
}

/// Whether the id of a contact or agent belongs to a probe.
pub(super) fn is_probe(id: &str) -> bool {
    id.contains(PROBE_MARKER)
}

/// Whether a command concerns a probe call or its agent.
pub(super) fn is_probe_command(command: &Command) -> bool {
    match command {
        Command::Contact(
            ContactCommand::Enqueue(Enqueue { contact, .. })
            | ContactCommand::Bridged { contact, .. }
            | ContactCommand::HangUp { contact },
        )
        | Command::Work(
            WorkCommand::Accept { contact, .. } | WorkCommand::Complete { contact, .. },
        ) => is_probe(contact.as_str()),
        Command::Agent(AgentCommand::LogIn { agent, .. } | AgentCommand::Ready { agent, .. }) => {
            is_probe(agent.as_str())
        }
        _ => false,
    }
}

pub(super) fn enqueue(site: &SiteId, contact: ContactId) -> Enqueue {
    Enqueue::new(contact, queue(site), Channel::Voice)
}

/// Returns the probe agent's next action on a probe call.
pub(super) fn next_probe_command(call: &Contact) -> Option<WorkCommand> {
    let (contact, token) = (call.id.clone(), call.stage.engagement()?.token);
    match call.stage {
        Stage::Offered { .. } => Some(WorkCommand::Accept { contact, token }),
        Stage::Accepted { .. } => None,
        _ => Some(WorkCommand::Complete { contact, token, disposition: None, resolved: None }),
    }
}

/// The probe caller of one site. Times are virtual, in ms.
#[derive(Debug, Default)]
pub(super) struct Prober {
    dialled: u64,
    waiting_since: Option<u64>,
    next_at: u64,
    waits: Vec<Range<u64>>,
}

impl Prober {
    /// Returns the id of a new call if one is due. A caller whose call was dropped redials at once, and the wait continues.
    pub(super) fn dial(&mut self, site: &SiteId, now: u64, is_busy: bool) -> Option<ContactId> {
        if self.waiting_since.is_none() && (!is_busy || now < self.next_at) {
            return None;
        }
        self.waiting_since.get_or_insert(now);
        self.dialled += 1;
        let id = format!("{}:{PROBE_MARKER}-{}", setup::connector(site), self.dialled);
        Some(ContactId::new(&id).expect("a valid id"))
    }

    /// Ends the present wait, if there is one.
    pub(super) fn on_connected(&mut self, now: u64) {
        self.waits.extend(self.waiting_since.take().map(|since| since..now));
        self.next_at = now + PAUSE;
    }

    /// Returns all waits, including an unfinished one up to `now`.
    pub(super) fn waits(&self, now: u64) -> impl Iterator<Item = Range<u64>> {
        self.waits.iter().cloned().chain(self.waiting_since.map(|since| since..now))
    }
}

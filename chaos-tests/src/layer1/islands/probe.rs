//! Probe calls for the liveness invariant. Each site has a queue and an agent that serve only its
//! probes.
//!
//! The caller never hangs up and the agent accepts at once, so any long wait is the system's fault.
//! Probes draw no random numbers, so they do not change the faults of a seed.

use std::ops::Range;

use acd::channel::Channel;
use acd::command::{AgentCommand, Command, ContactCommand, Enqueue, WorkCommand};
use acd::contact::{Contact, Stage};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};

use super::setup;

/// Substring that identifies the IDs of probe calls and probe agents.
const PROBE_MARKER: &str = "probe";
/// Pause between one probe call being connected and the next being placed, in milliseconds.
const PAUSE: u64 = 3_000;

pub(super) fn queue(site: &SiteId) -> QueueId {
    setup::queue(&format!("{PROBE_MARKER}-{site}"))
}

pub(super) fn agent(site: &SiteId) -> AgentId {
    AgentId::new(&format!("{PROBE_MARKER}-{site}")).expect("a slug")
}

/// Returns whether a contact or agent ID belongs to a liveness probe.
pub(super) fn is_probe(id: &str) -> bool {
    id.contains(PROBE_MARKER)
}

/// Returns whether a command concerns a probe call or its agent.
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

/// A simulated caller that places probe calls at one site to measure its liveness. Times are
/// virtual, in milliseconds.
#[derive(Debug, Default)]
pub(super) struct Prober {
    dialled: u64,
    waiting_since: Option<u64>,
    next_at: u64,
    waits: Vec<Range<u64>>,
}

impl Prober {
    /// Returns the ID of a new probe call if one is due. If a call was dropped, the caller redials
    /// at once and the measured wait continues.
    pub(super) fn dial(&mut self, site: &SiteId, now: u64, has_load: bool) -> Option<ContactId> {
        if self.waiting_since.is_none() && (!has_load || now < self.next_at) {
            return None;
        }
        self.waiting_since.get_or_insert(now);
        self.dialled += 1;
        let id = format!("{}:{PROBE_MARKER}-{}", setup::connector_principal(site), self.dialled);
        Some(ContactId::new(&id).expect("a valid id"))
    }

    /// Records that the probe call was connected, ending the current wait, if any.
    pub(super) fn on_connected(&mut self, now: u64) {
        self.waits.extend(self.waiting_since.take().map(|since| since..now));
        self.next_at = now + PAUSE;
    }

    /// Returns the waiting interval of every probe call, including an unfinished one up to `now`.
    pub(super) fn waits(&self, now: u64) -> impl Iterator<Item = Range<u64>> {
        self.waits.iter().cloned().chain(self.waiting_since.map(|since| since..now))
    }
}

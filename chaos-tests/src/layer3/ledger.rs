//! The customers' own record of a run. Times are milliseconds since the Unix epoch.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::plan::{Fault, FaultKind, Site};

/// Everything that the customers and the operator did and observed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Ledger {
    /// By telephone number, e-mail address or chat name. No key contains another.
    pub customers: BTreeMap<String, Customer>,
    pub faults: Vec<InjectedFault>,
    /// The output of `resilience`, by the start of the fault before which it was requested.
    #[serde(default)]
    pub matrices: BTreeMap<u64, Value>,
    pub restore: Option<Restore>,
    /// Each call that an agent's phone answered: the time and the `From` header.
    pub pickups: Vec<(u64, String)>,
}

impl Ledger {
    /// Returns a customer's entry, which is created if necessary.
    pub fn customer(&mut self, id: &str) -> &mut Customer {
        self.customers.entry(id.to_owned()).or_default()
    }

    /// Returns all calls with their customers' ids.
    pub fn calls(&self) -> impl Iterator<Item = (&str, &Call)> {
        self.customers.iter().flat_map(|(id, it)| it.calls.iter().map(move |call| (&**id, call)))
    }

    /// Returns whether a restore may have discarded some of the history of `from_ms..=to_ms`.
    pub fn is_rolled_back(&self, from_ms: u64, to_ms: u64) -> bool {
        self.restore.is_some_and(|it| from_ms <= it.lost_ms && to_ms >= it.backup_ms)
    }
}

/// One customer's experience. Each customer has one matter, which needs one conversation.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Customer {
    /// Inbound and outbound calls, in the order of their start.
    pub calls: Vec<Call>,
    pub request: Option<Request>,
    /// The e-mails and chat replies that arrived.
    pub received: Vec<Delivery>,
    pub objection: Option<Objection>,
    pub is_in_campaign: bool,
    /// Whether an agent tried to park the customer's mail, whose return is a second contact.
    pub was_parked: bool,
}

impl Customer {
    /// Returns whether the customer finished a conversation or received an agent's reply.
    pub fn is_served(&self) -> bool {
        self.calls.iter().any(|call| call.ending == Ending::Completed)
            || self.received.iter().any(|it| !it.is_acknowledgement)
    }

    pub fn is_erased(&self) -> bool {
        self.objection.is_some_and(|it| it.is_erasure)
    }

    pub fn inbound(&self) -> impl Iterator<Item = &Call> {
        self.calls.iter().filter(|call| call.line != Line::Outbound)
    }

    pub fn outbound(&self) -> impl Iterator<Item = &Call> {
        self.calls.iter().filter(|call| call.line == Line::Outbound)
    }
}

/// The number that a customer dialled, or the direction of a call to the customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Line {
    /// A queue with spare agents at every site.
    Support,
    /// An IVR menu that leads to the support queue.
    Ivr,
    /// A queue whose one agent starts work after each fault, so that its order is observable.
    Expert,
    Outbound,
}

/// One call, as heard on the customer's phone.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Call {
    pub site: Site,
    pub line: Line,
    pub started_ms: u64,
    /// Each change of the audible voice. An empty name is silence.
    pub heard: Vec<(u64, String)>,
    /// When the customer chose a queue, by dialling or by pressing a key.
    pub queued_ms: Option<u64>,
    /// When the customer first heard an agent.
    pub answered_ms: Option<u64>,
    /// When the call ended, or was last observed.
    pub ended_ms: u64,
    pub ending: Ending,
}

impl Call {
    pub fn new(site: Site, line: Line, started_ms: u64) -> Self {
        Self {
            site,
            line,
            started_ms,
            heard: Vec::new(),
            queued_ms: matches!(line, Line::Support | Line::Expert).then_some(started_ms),
            answered_ms: None,
            ended_ms: started_ms,
            ending: Ending::Open,
        }
    }

    /// Returns whether the customer waited for an agent throughout `from_ms..=to_ms`.
    pub fn is_waiting(&self, from_ms: u64, to_ms: u64) -> bool {
        self.queued_ms.is_some_and(|at| at <= from_ms)
            && self.answered_ms.unwrap_or(self.ended_ms) > to_ms
    }
}

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ending {
    Open,
    /// The customer hung up after a whole conversation.
    Completed,
    /// The customer lost patience.
    Abandoned,
    /// The contact centre hung up.
    Disconnected,
    /// The PBX died.
    Cut,
}

/// A chat message, e-mail or callback request.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Request {
    pub channel: RequestChannel,
    pub sent_ms: u64,
    /// `None` if the request was rejected or its result is unknown.
    pub accepted_ms: Option<u64>,
}

/// The kind of a [`Request`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RequestChannel {
    Chat,
    Mail,
    Callback,
}

/// A message that reached a customer.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Delivery {
    pub at_ms: u64,
    /// The `Message-ID`, or a chat message's cursor.
    pub id: String,
    pub is_acknowledgement: bool,
}

/// A do-not-call entry or an erasure that the product confirmed.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Objection {
    pub is_erasure: bool,
    pub confirmed_ms: u64,
}

/// A fault with its actual times.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct InjectedFault {
    pub fault: Fault,
    pub started_ms: u64,
    /// When the repair started.
    pub repair_ms: u64,
    /// When all sites were back in service.
    pub recovered_ms: u64,
    /// When the expert's phone showed that the expert was ready.
    pub expert_ready_ms: Option<u64>,
}

impl InjectedFault {
    /// Returns whether the fault stops routing at `site`.
    pub fn stops(&self, site: Site) -> bool {
        let Fault { kind, site: target, .. } = self.fault;
        kind == FaultKind::Restore || kind.stops_routing() && target == site
    }
}

/// The steps of a restore.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Restore {
    /// When the restored backup was requested.
    pub backup_ms: u64,
    /// When that backup was complete.
    pub backup_done_ms: u64,
    /// When the list of objections was last requested for saving.
    pub list_saved_ms: u64,
    /// When the nodes were destroyed.
    pub lost_ms: u64,
    /// When the operator released the outbound work.
    pub released_ms: u64,
}

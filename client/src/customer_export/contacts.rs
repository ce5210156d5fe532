//! The contacts and campaign rows of a customer export.

use std::collections::BTreeMap;

use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

use crate::labels::word;
use crate::live;
use crate::record::{Amendment, Channel, ClosedContact, Moment, ScriptResult};

/// An attribute of a contact.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Attribute {
    /// Name, which may repeat.
    pub name: String,
    /// Value.
    pub value: String,
}

fn decode_attributes(encoded: &[u8]) -> Vec<Attribute> {
    // The cluster validated the attributes on enqueue.
    let items = stored::Attributes::decode(encoded).unwrap_or_default().items;
    items.into_iter().map(|stored::Attribute { name, value }| Attribute { name, value }).collect()
}

pub(super) fn attribute<'a>(attributes: &'a [Attribute], name: &str) -> Option<&'a str> {
    attributes.iter().find(|it| it.name == name).map(|it| it.value.as_str())
}

/// A closed contact of the customer.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ExportedContact {
    /// ID of the contact.
    pub contact: String,
    /// The customer's ID, or else number.
    pub customer: Option<String>,
    /// Number at which the customer can be called back.
    pub number: Option<String>,
    /// Cluster-wide sequence number.
    pub seq: u64,
    /// The contact's record.
    #[serde(flatten)]
    pub record: ClosedContact,
    /// Token of the last offer.
    pub token: Option<u64>,
    /// For a consultation: the contact that it was about.
    pub consult_of: Option<String>,
    /// All attributes, in order.
    pub attributes: Vec<Attribute>,
    /// The contact's history.
    pub way: Vec<Moment>,
    /// Information added after the contact closed.
    pub amendments: Vec<Amendment>,
}

impl ExportedContact {
    pub(super) fn new(record: &stored::ContactRecord, amendments: &[stored::Amendment]) -> Self {
        let attributes = decode_attributes(&record.attributes);
        let number = if record.channel() == stored::Channel::Outgoing { "to" } else { "from" };
        let or_number = |name: &str| {
            let value = attribute(&attributes, name).or_else(|| attribute(&attributes, number));
            value.map(str::to_owned)
        };
        Self {
            contact: record.contact.clone(),
            customer: or_number("customer"),
            number: or_number("callback"),
            seq: record.seq,
            record: ClosedContact::of(record),
            token: record.token,
            consult_of: record.consult_of.clone(),
            way: record.way.iter().filter_map(Moment::of).collect(),
            amendments: amendments.iter().filter_map(Amendment::of).collect(),
            attributes,
        }
    }

    pub(super) fn is_recorded(&self) -> bool {
        self.record.recording.is_some() || self.amendments.iter().any(|it| it.recording.is_some())
    }
}

/// A live contact's offer or assignment to an agent.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Assignment {
    /// Token of the offer.
    pub token: u64,
    /// ID of the agent.
    pub agent: String,
    /// Site where the agent was working.
    pub site: String,
    /// Time of the offer, in ms since the Unix epoch.
    pub offered_ms: u64,
}

/// A live contact of the customer.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ExportedLiveContact {
    /// ID of the contact.
    pub id: String,
    /// Cluster-wide sequence number.
    pub seq: u64,
    /// Current channel.
    pub channel: Channel,
    /// Ingress that enqueued the contact.
    pub ingress: String,
    /// Current stage, such as `queued` or `connected`.
    pub stage: String,
    /// Arrival time, in ms since the Unix epoch.
    pub arrived_ms: u64,
    /// Arrival time that determines the queue position.
    pub effective_ms: i64,
    /// Time of entry into the queue, in ms since the Unix epoch.
    pub entered_queue_ms: u64,
    /// Time waited in the queue. Null if the contact has been answered or is not due yet.
    pub waited_ms: Option<u64>,
    /// Routing step reached, from 0.
    pub step: u32,
    /// Current offer or assignment.
    pub with: Option<Assignment>,
    /// Number of unsuccessful offers.
    pub failed_offers: u32,
    /// Number of transfers by agents.
    pub transfers: u32,
    /// Whether the agent or ingress was lost during the conversation.
    pub orphaned: bool,
    /// Whether the agent is muted.
    pub muted: bool,
    /// Number of contacts ahead in the queue.
    pub ahead: Option<u32>,
    /// Queue, priority and site.
    #[serde(flatten)]
    pub now: live::Contact,
    /// All attributes, in order.
    pub attributes: Vec<Attribute>,
    /// Agents' notes so far.
    pub notes: Option<String>,
    /// The history so far.
    pub way: Vec<Moment>,
    /// Answers to the agent script so far. Omitted if no script was started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub script: Option<ScriptResult>,
}

impl ExportedLiveContact {
    pub(super) fn new(status: api::ContactStatus, now_ms: u64) -> Self {
        let is_waiting = matches!(&*status.stage, "queued" | "stranded" | "offered" | "accepted");
        Self {
            now: (&status).into(),
            channel: status.channel().into(),
            id: status.id,
            seq: status.seq,
            ingress: status.ingress,
            stage: status.stage,
            arrived_ms: status.arrived_ms,
            effective_ms: status.effective_ms,
            entered_queue_ms: status.entered_queue_ms,
            waited_ms: is_waiting.then(|| now_ms.saturating_sub(status.entered_queue_ms)),
            step: status.step,
            with: status.with.map(
                |stored::Engagement { token, agent, site, offered_ms, .. }| Assignment {
                    token,
                    agent,
                    site,
                    offered_ms,
                },
            ),
            failed_offers: status.failed_offers,
            transfers: status.transfers,
            orphaned: status.orphaned,
            muted: status.muted,
            ahead: status.ahead,
            attributes: decode_attributes(&status.attributes),
            notes: Some(status.notes).filter(|notes| !notes.is_empty()),
            way: status.way.iter().filter_map(Moment::of).collect(),
            script: None,
        }
    }
}

/// The customer's row in a campaign's list.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct CampaignRow {
    /// ID of the campaign.
    pub campaign: String,
    /// Line in the imported file.
    pub line: u64,
    /// Number to dial.
    pub number: String,
    /// The row's own time zone.
    pub time_zone: Option<String>,
    /// The other values, by column.
    pub values: BTreeMap<String, String>,
    /// Latest result, such as `pending` or `no-answer`.
    pub result: String,
    /// Number of times that the row was dialled.
    pub attempts: u32,
}

impl From<api::find_customer_data_response::CampaignRow> for CampaignRow {
    fn from(found: api::find_customer_data_response::CampaignRow) -> Self {
        let result = word(found.result().as_str_name(), "ROW_RESULT");
        let row = found.row.unwrap_or_default();
        Self {
            campaign: found.campaign,
            line: row.line.into(),
            number: row.number,
            time_zone: Some(row.time_zone).filter(|zone| !zone.is_empty()),
            values: found.columns.into_iter().zip(row.values).collect(),
            result,
            attempts: found.attempts,
        }
    }
}

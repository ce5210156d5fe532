//! Inbound calls: the caller, the IVR selections, and the cluster's response.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::customer_id::is_withheld;
use acd::reply::Reply;
use acd::text::Attributes;
use client::{ClientError, Committed};
use prost::Message;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{BridgeFailed, Command};
use proto::stored::v1::work_command as work;
use upstream::contact::{CALLBACK_ATTRIBUTE, decode_attributes};
use upstream::numbers::is_keypad_number;

use super::customer::{Customer, CustomerOrigin};
use super::pbx_state::ChannelAudio;
use super::prompts::Introduction;
use super::{Call, CallAction, CallContext, CallKind, CallTimer, ContactState};
use crate::ari::cause::ANSWERED_ELSEWHERE;
use crate::ari::{Channel, Request};
use crate::flow_state::{FlowState, STATE_VARIABLE};
use crate::softphone::{MUTED_VARIABLE, PHONE_VARIABLE};

/// How long the caller hears ringback while waiting for the cluster, before music starts.
const RINGBACK_DURATION: Duration = Duration::from_secs(1);
/// Channel variables reserved for the connector. All other `QC_…` variables become contact
/// attributes.
const RESERVED_VARIABLES: [&str; 8] = [
    crate::site_trunks::SITE_VARIABLE,
    "QC_CONTACT",
    "QC_TOKEN",
    "QC_OUTCOME",
    "QC_RECORDING",
    STATE_VARIABLE,
    MUTED_VARIABLE,
    PHONE_VARIABLE,
];
/// Maximum number of contact attributes taken from an inbound call. It is below the cluster's
/// limit, to leave room for the attributes that the connector adds.
const ATTRIBUTES_MAX: usize = 28;
const ATTRIBUTES_BYTES_MAX: usize = 3_500;
/// Maximum size in bytes of each contact attribute that the connector itself adds (`from`, `to` and
/// `name`). Keeps a contact's attributes below the cluster's limit of 4,096 bytes in total.
const OWN_ATTRIBUTE_BYTES_MAX: usize = 180;
/// Maximum length of a contact attribute's name, in bytes.
const NAME_BYTES_MAX: usize = 64;
/// The dial plan extension that Asterisk uses for a call whose trunk does not report the dialled
/// number.
const DEFAULT_EXTENSION: &str = "s";
/// The caller ID stored for a caller who withholds their number. Some providers send placeholder
/// digits for such calls. Those are replaced so that agents do not call them back.
const WITHHELD: &str = "anonymous";

/// The details of an inbound call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Arrival {
    pub queue: String,
    /// The phone or trunk in `pjsip.conf` that the call came from. Empty if unknown.
    pub endpoint: String,
    /// The caller's number in E.164. Empty if unknown or unparsable.
    pub number: String,
    /// The dialled number in E.164. Empty if unknown or unparsable.
    pub dialled: String,
    /// The caller's display name.
    pub name: String,
    /// The contact's routing priority, from 0 to 9.
    pub priority: u32,
    /// Additional contact attributes as name-value pairs, from the IVR menu's Stasis arguments or
    /// the channel's `QC_…` variables.
    pub attributes: Vec<(String, String)>,
    /// The language of the caller's channel.
    pub language: Option<acd::Language>,
    /// The prompts to play before the call is enqueued.
    pub introduction: Introduction,
    /// The callback number stored in the cluster, if known to this connector.
    pub(super) callback: Option<String>,
    /// The id of the timer for the caller's next queue announcement, or 0 if none is scheduled.
    pub(super) announcement: u32,
    /// Whether the call is a redial, whose caller is identified only by the caller id.
    pub(super) is_unverified: bool,
    /// Whether an agent paused the caller's recording before this contact began.
    pub(super) is_recording_paused: bool,
}

impl Arrival {
    /// Reads an inbound call's details from its channel and its Stasis arguments. The dial plan
    /// passes these as `Stasis(quorumcall,call,QUEUE[,NAME=VALUE…])`. Returns `None` if the queue
    /// is missing.
    pub fn new(context: &CallContext, args: &[String], channel: &Channel) -> Option<Self> {
        let queue = args.get(1).filter(|queue| !queue.is_empty())?.clone();
        let numbers = &context.config.numbers;
        let called = Some(&channel.dialplan.exten).filter(|called| *called != DEFAULT_EXTENSION);
        let shown = channel.caller.number.as_str();
        let number = match is_keypad_number(shown) && is_withheld(shown) {
            true => WITHHELD.to_owned(),
            false => numbers.normalise_caller_id(shown),
        };
        let mut arrival = Self {
            queue,
            endpoint: channel.phone().unwrap_or_default().to_owned(),
            number,
            dialled: called.map(|called| numbers.normalise_caller_id(called)).unwrap_or_default(),
            name: channel.caller.name.clone(),
            language: channel.language(),
            introduction: Introduction::of(channel),
            is_recording_paused: super::pause_marker::is_marked(channel),
            ..Self::default()
        };
        let variables = channel
            .channelvars
            .iter()
            .filter(|(name, _)| !RESERVED_VARIABLES.contains(&name.as_str()));
        let variables = variables.filter_map(|(name, value)| {
            Some((name.strip_prefix("QC_")?.to_lowercase(), value.clone()))
        });
        let args = args.iter().skip(2).filter_map(|arg| {
            let (name, value) = arg.split_once('=')?;
            Some((name.trim().to_owned(), value.to_owned()))
        });
        let from_flow = FlowState::of(channel).into_iter().flat_map(|it| it.contact_arguments());
        // The caller's input replaces the dial plan's value, which may be another customer's id.
        let from_flow: Vec<_> = from_flow.collect();
        let from_dial_plan =
            variables.chain(args).filter(|(name, _)| from_flow.iter().all(|it| it.0 != *name));
        let mut bytes = 0;
        for (name, value) in from_dial_plan.chain(from_flow.iter().cloned()) {
            if name == "priority" {
                arrival.priority = value.parse().unwrap_or(0).min(9);
                continue;
            }
            // Normalise the callback number, since another site may dial it.
            let value = match name == CALLBACK_ATTRIBUTE {
                true => numbers.callback_number(&value).unwrap_or(value),
                // Attributes are stored, and the dial plan may have read this value from the keypad.
                false if ivr::is_payment_card(&value) => {
                    format!("****{}", &value[value.len() - 4..])
                }
                false => value,
            };
            let with_it = bytes + name.len() + value.len() + 8;
            let fits = arrival.attributes.len() < ATTRIBUTES_MAX && with_it <= ATTRIBUTES_BYTES_MAX;
            if !value.is_empty() && (1..=NAME_BYTES_MAX).contains(&name.len()) && fits {
                bytes = with_it;
                arrival.attributes.push((name, value));
            }
        }
        Some(arrival)
    }

    /// Returns the number at which to call the customer back. In order of preference: the number
    /// stored in the cluster (possibly from a CRM), the number entered in the IVR menu
    /// (`QC_CALLBACK`), the caller ID.
    pub fn callback_number(&self) -> &str {
        let requested = self.attributes.iter().find(|(name, _)| name == CALLBACK_ATTRIBUTE);
        let requested = self.callback.as_ref().or(requested.map(|(_, number)| number));
        requested.unwrap_or(&self.number)
    }

    /// Returns the caller ID shown on the agent's phone, such as `support: Ann <+380441234567>`.
    pub(super) fn caller_id(&self) -> String {
        // Drop characters that delimit a name or number in a SIP header, or an argument in
        // Asterisk.
        let plain = |text: &str| -> String {
            text.chars().filter(|c| c.is_alphanumeric() || " -+._".contains(*c)).take(60).collect()
        };
        let number = Some(self.number.as_str()).filter(|number| !number.is_empty());
        let number = number.unwrap_or_else(|| self.callback_number());
        let (name, number) = (plain(&self.name), plain(number));
        let shown = if name.is_empty() { &number } else { &name };
        let number = if number.is_empty() { "0" } else { &number };
        // The warning comes first, because phones truncate long names.
        let warning = if self.is_unverified { "UNVERIFIED " } else { "" };
        format!("{warning}{}: {shown} <{number}>", plain(&self.queue))
    }

    /// Returns whether there is a number and a trunk to call the customer back.
    pub fn can_be_called_back(&self, context: &CallContext) -> bool {
        let number = self.callback_number();
        context.config.numbers.may_call_back(number)
            && context.config.phones.external_endpoint(number).is_some()
    }

    /// Returns the attributes that the contact would have, by name.
    pub fn all_attributes(&self) -> BTreeMap<String, String> {
        decode_attributes(&self.to_enqueue("", "").attributes)
    }

    /// Returns the customer's canonical numbers and ids: at most three, and no withheld number.
    pub fn customer_ids(&self) -> Vec<String> {
        let customer = self.attributes.iter().find(|(name, _)| name == "customer");
        let customer = customer.map_or("", |(_, id)| id);
        let ids = [
            ("from", &*self.number),
            (CALLBACK_ATTRIBUTE, self.callback_number()),
            ("customer", customer),
        ];
        // An id that is too long for an attribute identifies no customer in the cluster either.
        let attributes = ids.into_iter().fold(Attributes::default(), |all, (name, id)| {
            all.with_prepended(name, id).unwrap_or(all)
        });
        acd::record::customers(acd::channel::Channel::Voice, &attributes)
    }

    /// Returns the request that enqueues the call as `contact`, with its media at `site`.
    pub fn to_enqueue(&self, contact: &str, site: &str) -> stored::Enqueue {
        let own = [("from", &self.number), ("to", &self.dialled), ("name", &self.name)];
        let own = own.into_iter().filter(|(_, value)| !value.is_empty());
        let own = own.map(|(name, value)| {
            let mut ends = (0..=OWN_ATTRIBUTE_BYTES_MAX.min(value.len())).rev();
            let end = ends.find(|end| value.is_char_boundary(*end)).unwrap_or(0);
            (name.to_owned(), value[..end].to_owned())
        });
        let items = own.chain(self.attributes.iter().cloned());
        let items = items.map(|(name, value)| stored::Attribute { name, value }).collect();
        stored::Enqueue {
            contact: contact.to_owned(),
            queue: self.queue.clone(),
            channel: stored::Channel::Voice.into(),
            priority: self.priority,
            site: Some(site.to_owned()),
            can_ring_all: true,
            attributes: stored::Attributes { items }.encode_to_vec().into(),
            ..stored::Enqueue::default()
        }
    }
}

impl Call {
    /// Creates a call for a newly arrived channel and enqueues it.
    pub fn inbound(
        context: Arc<CallContext>,
        contact: &str,
        channel: &Channel,
        arrival: Arrival,
    ) -> Self {
        let customer =
            Customer::OnLine { channel: channel.id.clone(), by: CustomerOrigin::Inbound };
        let mut call = Self::new(context, contact, arrival, customer);
        if !channel.is_up() {
            call.pbx.line(&channel.id).audio = ChannelAudio::Ringback;
        }
        call.actions.push(CallAction::OwnChannel(channel.id.clone()));
        // After a restart, the connector finds the contact by this variable.
        call.request(Request::set_variable(&channel.id, "QC_CONTACT", contact));
        if call.start_introduction(&channel.id) {
            return call;
        }
        call.enqueue();
        call.contact_state = ContactState::Submitted;
        call.set_timer(RINGBACK_DURATION, CallTimer::EnqueuePending);
        call
    }

    /// Returns whether a response or an event has shown that the cluster has the contact.
    pub fn is_enqueued(&self) -> bool {
        self.contact_state.is_enqueued()
    }

    /// Returns whether a new inbound call hears a greeting before it is enqueued.
    pub fn is_in_greeting(&self) -> bool {
        self.contact_state != ContactState::Submitted
    }

    pub(super) fn enqueue(&mut self) {
        let site = self.context.config.site.as_str();
        let enqueue = Command::Enqueue(self.arrival.to_enqueue(&self.contact, site));
        // A previous connector may have exited before answering the call.
        self.contact_state =
            if self.can_play_music() { ContactState::Enqueuing } else { ContactState::Submitted };
        self.submit(enqueue);
    }

    pub(super) fn on_arrival_timeout(&mut self) {
        if self.contact_state == ContactState::Submitted {
            self.contact_state = ContactState::Enqueuing;
        }
    }

    /// Records that the cluster has accepted the contact.
    pub(super) fn mark_enqueued(&mut self) {
        self.contact_state = match self.contact_state {
            ContactState::Submitted | ContactState::Enqueuing => ContactState::EventsSeen,
            _ => ContactState::In,
        };
        if self.is_hang_up_due() {
            self.report_hang_up();
        }
    }

    /// Handles the cluster's response to a contact command that this call submitted. Some commands
    /// are retried after a transient error.
    pub fn on_command_result(&mut self, command: Command, result: Result<Committed, ClientError>) {
        match command {
            Command::Enqueue(_) => self.on_enqueue_result(result),
            Command::ReportControls(report) => self.on_controls_result(&report, result.err()),
            Command::PickUp(pick_up) => self.on_pickup_result(pick_up, result),
            Command::LeaveQueue(_) => {
                // A hang-up then ends the call, and the contact too if it is still open.
                self.exit_key.take_if(|_| result.as_ref().err().is_none_or(is_final));
                self.report_hang_up();
            }
            Command::FinishFlow(mut end) => match result {
                Err(error) if !is_final(&error) => self.submit(Command::FinishFlow(end)),
                // The attributes may be too large, which must not leave the call on hold.
                Err(_) if !end.attributes.is_empty() => {
                    end.attributes.clear();
                    self.submit(Command::FinishFlow(end));
                }
                _ => {}
            },
            // The command was for a consultation.
            Command::HangUp(consult) if consult.contact != self.contact => match result {
                Err(error) if !is_final(&error) => self.submit(Command::HangUp(consult)),
                _ => {}
            },
            Command::HangUp(_) => match result {
                Err(error) if !is_final(&error) => self.report_hang_up(),
                // A customer awaiting a callback keeps their queue position.
                Ok(_) if self.kind != CallKind::Inbound => {}
                // The hang-up overtook the enqueue, which the cluster may still accept.
                Err(_) if self.contact_state.is_enqueuing() => {}
                _ => {
                    self.drop_agents();
                    self.finish();
                }
            },
            Command::Bridged(bridged) => self.on_bridged_result(bridged, result.err()),
            Command::BridgeFailedBecause(failed) => match result {
                // The cluster's feature level does not support failure reasons.
                Err(ClientError::Refused { code, .. }) if code == "needs-upgrade" => {
                    let (contact, token) = (failed.contact, failed.token);
                    self.submit(Command::BridgeFailed(BridgeFailed { contact, token }));
                }
                Err(error) if !is_final(&error) => {
                    self.submit(Command::BridgeFailedBecause(failed));
                }
                // Another connector may own the callback by now, in which case this connector drops
                // it.
                _ if failed.why() == stored::BridgeFailure::NoLine
                    && failed.contact == self.contact
                    && self.is_awaiting_callback() =>
                {
                    self.actions.push(CallAction::Claim);
                }
                _ => {}
            },
            Command::SetRecording(_) if result.as_ref().is_err_and(|error| !is_final(error)) => {
                self.submit(command);
            }
            Command::RequestCallback(_) => match result {
                Err(ClientError::Refused { code, .. }) if code == "channel-not-taken" => {
                    self.callback_rejected_by = Some(self.arrival.queue.clone());
                }
                Err(error) if !is_final(&error) && self.is_unanswered() => self.submit(command),
                _ => {}
            },
            Command::WithdrawCallback(_) => match result {
                Ok(_) => {}
                Err(error) if !is_final(&error) => self.submit(command),
                // According to the cluster, the customer is waiting for an agent rather than a
                // callback.
                Err(_) => {
                    self.mark_served_confirmed();
                    self.actions.push(CallAction::Claim);
                }
            },
            Command::BridgeFailed(failed) => match result {
                Err(error) if !is_final(&error) => self.submit(Command::BridgeFailed(failed)),
                // The two may have talked, with the agent hanging up during an outage.
                Err(_) if self.is_customer_alone(&failed.contact) => {
                    let (contact, token) = (failed.contact, failed.token);
                    self.actions.push(CallAction::SubmitWork(work::Command::End(work::End {
                        contact,
                        token,
                    })));
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Returns whether the customer of `contact` is on the line without an agent. A colleague who
    /// remains after a conference counts as an agent, even if the transfer to them is still
    /// unconfirmed.
    pub(super) fn is_customer_alone(&self, contact: &str) -> bool {
        let has_agent =
            self.leg.is_some() || self.standby_leg.is_some() || !self.ring_all.legs.is_empty();
        contact == self.contact && !has_agent && self.line().is_some()
    }

    fn on_enqueue_result(&mut self, result: Result<Committed, ClientError>) {
        self.contact_state = self.contact_state.after_response();
        match result {
            Ok(Committed { reply: Reply::TurnedAway { why }, .. }) => {
                let outcome = match why {
                    acd::record::RejectReason::Closed => "closed",
                    acd::record::RejectReason::Full => "full",
                };
                self.leave_queue(outcome, false);
                self.finish();
            }
            Ok(_) => {
                if !self.contact_state.is_enqueued() {
                    self.mark_enqueued();
                }
            }
            Err(error) if is_final(&error) => {
                tracing::warn!(contact = self.contact, queue = self.arrival.queue, %error, "cluster rejected the call");
                self.return_to_dialplan("refused");
                self.finish();
            }
            // Events for the contact have arrived, so the cluster has it and the customer may be
            // talking.
            Err(_) if self.contact_state.is_enqueued() => {}
            // The cluster may have accepted the contact after all; make sure that no phone rings
            // for it.
            Err(error) => {
                tracing::warn!(contact = self.contact, %error, "timed out enqueuing the call");
                self.drop_agents();
                self.return_to_dialplan("unavailable");
                self.report_hang_up();
            }
        }
    }

    /// Handles the outcome of a command submitted on an agent's behalf.
    pub fn on_work_result(
        &mut self,
        command: work::Command,
        result: Result<Committed, ClientError>,
    ) {
        let is_final = result.as_ref().err().is_none_or(is_final);
        if self.on_key_transfer_result(&command, result.is_ok(), is_final) {
            return;
        }
        match command {
            work::Command::Accept(accept) if result.is_ok() => {
                self.on_accept_confirmed(&accept.contact, accept.token);
            }
            // The phone answered too late: the offer is no longer current.
            work::Command::Accept(accept) if is_final => {
                if accept.contact == self.contact {
                    self.on_offer_ended(accept.token, ANSWERED_ELSEWHERE);
                } else {
                    self.drop_colleague(accept.token, ANSWERED_ELSEWHERE);
                }
            }
            // The agent had hung up. A rejection means that the contact had only been offered to
            // the agent.
            work::Command::End(end) if result.is_ok() && self.is_customer_alone(&end.contact) => {
                self.return_to_dialplan("handled");
            }
            work::Command::End(end) if is_final && self.is_customer_alone(&end.contact) => {}
            work::Command::End(_) if result.is_err() && is_final => {
                self.actions.push(CallAction::Claim)
            }
            // The flow has started, whatever the response to a retry says.
            work::Command::Transfer(stored::work_command::Transfer {
                to:
                    Some(stored::TransferTarget {
                        target: Some(stored::transfer_target::Target::Flow(_)),
                    }),
                ..
            }) => {}
            // The queue rejected the transfer, so the contact ends with this conversation.
            work::Command::Transfer(lost) if result.is_err() && is_final => {
                let (contact, token) = (lost.contact, lost.token);
                self.actions
                    .push(CallAction::SubmitWork(work::Command::End(work::End { contact, token })));
                self.start_release_timer();
            }
            // The phone has since retrieved the customer, and the cluster may have applied that
            // first.
            work::Command::Hold(hold)
                if result.is_ok() && self.phone_hold_state() == Some(false) =>
            {
                let work::Hold { contact, token } = hold;
                let retrieve = work::Retrieve { contact, token };
                self.actions.push(CallAction::SubmitWork(work::Command::Retrieve(retrieve)));
            }
            // Retry only if the command still matches the phone's state, by which the agent returns
            // from a consultation to the customer.
            work::Command::Hold(_) if !is_final && self.phone_hold_state() == Some(true) => {
                self.actions.push(CallAction::SubmitWork(command));
            }
            work::Command::Hold(refused) if result.is_err() => self.on_hold_rejected(refused.token),
            work::Command::Retrieve(_) if !is_final && self.phone_hold_state() == Some(false) => {
                self.actions.push(CallAction::SubmitWork(command));
            }
            work::Command::Accept(_)
            | work::Command::End(_)
            | work::Command::Decline(_)
            | work::Command::Transfer(_)
                if !is_final =>
            {
                self.actions.push(CallAction::SubmitWork(command));
            }
            _ => {}
        }
    }

    /// Handles the cluster's confirmation that the agent who answered the phone has accepted the
    /// offer `token`.
    fn on_accept_confirmed(&mut self, contact: &str, token: u64) {
        self.select_parallel_leg(token);
        let leg = match contact == self.contact {
            true => self.leg.as_mut(),
            false => self.consult_leg(contact),
        };
        if let Some(leg) = leg.filter(|leg| leg.token == token) {
            leg.accept();
            self.call_customer();
        }
    }
}

/// Returns whether a cluster command failed permanently, so that retrying it would change nothing.
pub(super) fn is_final(error: &ClientError) -> bool {
    !matches!(error, ClientError::Unavailable { .. } | ClientError::Unknown { .. })
}

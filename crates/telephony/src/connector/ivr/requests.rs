//! A session's requests to the CRM and to the cluster: lookups, callbacks and its final report.

use acd::features::ivr::IvrOutcome;
use acd::ids::{ContactId, QueueId};
use acd::record::{LEFT_FLOW_ABANDONED, LEFT_FLOW_ATTRIBUTE};
use client::{ClientError, Committed};
use ivr::{Input, LookupResult};
use prost::Message;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, ReportIvrSession};
use upstream::contact::decode_attributes;

use super::{IvrCaller, IvrEvent};
use crate::call::Arrival;
use crate::connector::Connector;
use crate::connector::background_requests::BackgroundResult;
use crate::connector::inbound::contact_id_of;
use crate::flow_state::{FLOW_VARIABLE, STATE_VARIABLE};

/// The most reports that are retried while no quorum responds. The ingress streams have a bounded
/// backlog, which calls need more than statistics do.
const PENDING_REPORTS_MAX: usize = 1_000;

impl IvrCaller {
    /// Returns the id of the session, which is also that of its callback.
    fn session_id(&self) -> String {
        format!("{}.ivr{}", self.channel.id, self.state.visit)
    }
}

impl Connector {
    /// Returns the caller's details as `queue` would receive them now.
    pub(super) fn flow_arrival(&self, caller: &IvrCaller, queue: &QueueId) -> Arrival {
        let mut channel = caller.channel.clone();
        channel.channelvars.extend([
            (STATE_VARIABLE.to_owned(), caller.state.encode()),
            (FLOW_VARIABLE.to_owned(), caller.session.flow().id.to_string()),
        ]);
        let args = [String::new(), queue.to_string()];
        Arrival::new(&self.context, &args, &channel).expect("the arguments name a queue")
    }

    pub(super) fn look_up_for_flow(&self, caller: &IvrCaller, queue: &QueueId) {
        let site = self.context.config.site.as_str();
        let arrival = self.flow_arrival(caller, queue);
        let mut contact = arrival.to_enqueue(&caller.channel.id, site);
        let mut sent = caller.session.lookup_attributes();
        let of_contact = decode_attributes(&contact.attributes).into_iter();
        sent.extend(of_contact.filter(|(name, _)| !caller.session.is_sensitive(name)));
        let items = sent.clone().into_iter().map(|(name, value)| stored::Attribute { name, value });
        contact.attributes = stored::Attributes { items: items.collect() }.encode_to_vec().into();
        let (crm, channel, turn) =
            (self.new_callers.crm.clone(), caller.channel.id.clone(), caller.turn);
        let step = caller.session.step().id.clone();
        self.spawn_request(async move {
            let result = match crm.look_up_for_step(contact, step.as_str()).await {
                Ok(Some(mut found)) => {
                    // The result includes the request's own attributes.
                    found.retain(|name, value| sent.get(name) != Some(value));
                    LookupResult::Found(found)
                }
                Ok(None) => LookupResult::NotFound,
                Err(why) => {
                    crm.warn_rate_limited(&arrival.queue, &why);
                    LookupResult::Failed
                }
            };
            let input = Input::Lookup(result);
            Some(BackgroundResult::Ivr(IvrEvent::Input { channel, turn, input }))
        });
    }

    /// Enqueues a callback for the caller. Returns `false` if the caller cannot be dialled.
    pub(super) fn request_flow_callback(&mut self, caller: &IvrCaller, queue: &QueueId) -> bool {
        let arrival = self.flow_arrival(caller, queue);
        if !arrival.can_be_called_back(&self.context) {
            return false;
        }
        // The caller is still listening, so no agent must be offered the callback yet.
        self.report_if_connected(arrival.callback_number());
        let contact = caller.session_id();
        let mut callback = arrival.to_enqueue(&contact, self.context.config.site.as_str());
        callback.set_channel(stored::Channel::Callback);
        // A session has one callback at most, even if it repeats the step with other attributes.
        callback.asked_for = Some(0);
        self.ivr.callbacks.insert(contact, (caller.channel.id.clone(), caller.turn));
        self.submit(Command::Enqueue(callback));
        true
    }

    /// Reports the end of a call in a flow, and whether the flow served the caller.
    pub(super) fn end_flow_caller(&mut self, caller: &IvrCaller) {
        let call = contact_id_of(&caller.channel);
        let outcome = ContactId::new(&call).map(|id| caller.session.summary(id).outcome);
        let mut mark = |ending| self.unqueued.mark_unserved(&call, LEFT_FLOW_ATTRIBUTE, ending);
        match outcome {
            Ok(IvrOutcome::Abandoned) => mark(LEFT_FLOW_ABANDONED),
            Ok(IvrOutcome::Disconnected) => mark("disconnected"),
            _ => {}
        }
        self.unregister_caller(&call);
    }

    /// Reports an ended session for the statistics.
    pub(super) fn report_flow_session(&mut self, caller: &IvrCaller) {
        // Only a channel id of over 120 bytes is invalid, and its calls cannot be enqueued either.
        let Ok(id) = ContactId::new(&caller.session_id()) else { return };
        let session = Some((&caller.session.summary(id)).into());
        self.submit_flow_report(Command::ReportIvrSession(ReportIvrSession { session }));
    }

    fn submit_flow_report(&mut self, report: Command) {
        if self.ivr.pending_reports < PENDING_REPORTS_MAX {
            self.ivr.pending_reports += 1;
            self.submit(report);
        } else {
            tracing::warn!("dropped the statistics of an IVR session: the cluster is unreachable");
        }
    }

    /// Handles the cluster's response to a session's command. Returns `false` for other commands.
    pub(in crate::connector) fn on_flow_response(
        &mut self,
        command: &Command,
        result: &Result<Committed, ClientError>,
    ) -> bool {
        match command {
            Command::ReportIvrSession(_) => {
                self.ivr.pending_reports = self.ivr.pending_reports.saturating_sub(1);
                match result {
                    Ok(_) => {}
                    Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => {
                        self.submit_flow_report(command.clone());
                    }
                    Err(error) => tracing::warn!(%error, "cluster rejected an IVR session"),
                }
            }
            Command::Enqueue(stored::Enqueue { contact, .. }) => {
                let Some((channel, turn)) = self.ivr.callbacks.remove(contact) else {
                    return false;
                };
                if let Err(error) = result {
                    tracing::warn!(contact, %error, "failed to enqueue a callback from an IVR flow");
                }
                let is_committed = matches!(result, Ok(committed) if is_enqueued(committed));
                let input = Input::Callback { is_committed };
                self.on_ivr_event(IvrEvent::Input { channel, turn, input });
            }
            _ => return false,
        }
        true
    }
}

fn is_enqueued(committed: &Committed) -> bool {
    matches!(committed.reply, acd::reply::Reply::Enqueued { .. })
}

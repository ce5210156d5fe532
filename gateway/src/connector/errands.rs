//! Background requests to the cluster, outside the streams. Each runs as a task and reports its
//! result to the connector.

use client::{ClientError, Committed, event_age_ms};
use proto::EVENT_AGE;
use proto::api::v1::work_client::WorkClient;
use proto::stored::v1::BridgeFailure;
use proto::stored::v1::contact_command::{BridgeFailedBecause, Command};
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::Command as WorkCommand;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::Instant;

use super::Connector;
use super::asked_first::Alone;
use super::retry::Retry;
use crate::ari::Request;
use crate::call::{Call, Part, QueueEstimate};
use crate::crm::Known;
use crate::directory::Absent;
use crate::nodes::Node;
use crate::phone_agents::Wish;
use crate::recordings::Keep;

/// The result of a background request.
pub(super) enum Done {
    /// The outcome of a command submitted on an agent's behalf.
    Work {
        about: String,
        command: WorkCommand,
        happened: Instant,
        result: Result<Committed, ClientError>,
    },
    /// A new caller, after the CRM lookup.
    Known(Box<Known>),
    /// A customer's queue position and estimated wait.
    Estimate { contact: String, estimate: Option<QueueEstimate> },
    /// Confirmation that the customer may be dialled for this offer, with the number.
    Number { contact: String, token: u64, number: Option<String> },
    /// The customer must not be dialled for this offer.
    DialDenied { contact: String, token: u64 },
    /// What to do with a customer whose agent has no channel here.
    Alone { contact: String, token: u64, alone: Alone },
    /// The target for such a customer, if the agent was transferring them.
    TransferTarget { contact: String, token: u64, to: Option<Target> },
    /// The second call of an agent's phone, as stored on the customer's channel.
    Second { line: String, customer: String, noted: String },
    /// Whether the phone on this channel has the other party on hold.
    PhoneHold { contact: String, phone: String, holds: bool },
    /// The number of a consulted external party.
    Outsider { about: String, question: String, number: Option<String> },
    /// The name prefix for a part of a conversation, or `None` if it is not to be recorded.
    Recording { contact: String, part: Part, place: Option<String> },
    /// The parts of a recording to play on this channel.
    Parts { line: String, parts: Vec<String> },
    /// An outbound call that an agent dialled on the phone.
    Dials(super::dial::Dialled),
    /// Whether the cluster allows the agent's outbound call.
    OutboundVerdict { contact: String, is_allowed: bool },
    /// The cluster's current nodes.
    Nodes(Vec<Node>),
    /// Recordings of erased customers.
    Erased(Vec<String>),
    /// The retention periods of recordings.
    Keep(Keep),
    /// Recordings past their retention period.
    Over(Vec<String>),
    /// Contacts that the cluster attributes to this connector.
    Calls(Vec<String>),
    /// A feature code that an agent dialled on this phone and channel.
    Key { agent: String, phone: String, line: Option<String>, wish: Wish },
    /// The outcome of the feature code dialled on this channel.
    Answered { line: String, is_done: bool },
    /// Agents at this site who are not ready because their phones were in another call.
    OnOtherCalls(Vec<(String, proto::stored::v1::Phone)>),
    /// Agents at this site's phones who can receive offers.
    Ready(Vec<(String, proto::stored::v1::Phone)>),
    /// The phone for this offer is in another call, and the cluster has been notified.
    InUse { contact: String, token: u64 },
    /// The phone that another site rings on this channel is in another call. `is_told` is whether
    /// the cluster was notified in time.
    PhoneBusy { line: String, phone: String, contact: String, is_told: bool },
    /// The cluster, in this epoch, knows of a conversation hosted by another site.
    RemoteCallKnown { talk: super::far::Talk, life: Option<u64> },
    /// The cluster does not know yet that this conversation has ended.
    RemoteCallStillOpen(super::far::Ended),
    /// A local phone's channel has ended and the cluster has stranded the contact. The agent may
    /// still count as busy.
    RemoteCallStranded,
    /// The cluster may still have conversations that ended when Asterisk exited.
    StaleCallsRemain,
    /// The channels of customers held at a phone or trunk that has been offline since `since`.
    OnHold { endpoint: String, since: Instant, lines: Vec<String> },
    /// The outcome of a phone's transfer.
    Transfer(super::transfers::PassedOn),
}

/// The channel through which background requests report to the connector.
pub(super) struct BackgroundRequests {
    pub does: UnboundedSender<Done>,
    pub done: UnboundedReceiver<Done>,
    retry: Retry<WorkCommand>,
}

impl Default for BackgroundRequests {
    fn default() -> Self {
        let (does, done) = unbounded_channel();
        Self { does, done, retry: Retry::default() }
    }
}

impl Connector {
    /// Runs a request in a background task.
    pub(super) fn spawn_request(
        &self,
        errand: impl Future<Output = Option<Done>> + Send + 'static,
    ) {
        let does = self.errands.does.clone();
        tokio::spawn(async move {
            if let Some(done) = errand.await {
                // The connector may have exited.
                let _ = does.send(done);
            }
        });
    }

    pub(super) fn on_request_done(&mut self, done: Done) {
        match done {
            Done::Work { about, command, happened, result } => {
                self.errands.retry = Some((command.clone(), happened)).into();
                self.with_call(&about, |call| call.worked(command, result));
                self.errands.retry = Retry::default();
            }
            Done::Known(known) => self.enqueue_after_lookup(*known),
            Done::Estimate { contact, estimate } => {
                self.with_call(&contact, |call| call.announce(estimate));
            }
            Done::Number { contact, token, number } => {
                let call = self.calls.get(&contact).filter(|call| call.is_awaiting_callback());
                let called = call.map(|call| call.number_to_call(number.as_deref()));
                match called.is_some_and(|called| self.report_if_connected(&called)) {
                    true => self.with_call(&contact, |call| call.is_on_another_line(token)),
                    false => {
                        self.with_call(&contact, |call| call.on_callback_number(token, number))
                    }
                }
            }
            Done::DialDenied { contact, token } => {
                self.with_call(&contact, |call| call.drop_callback(token));
            }
            Done::Alone { contact, token, alone } => self.is_alone(contact, token, alone),
            Done::TransferTarget { contact, token, to } => {
                self.with_call(&contact, |call| call.on_agentless_customer(token, to));
            }
            Done::Second { line, customer, noted } => {
                self.store_second_call_target(&line, &customer, &noted);
            }
            Done::PhoneHold { contact, phone, holds } => {
                self.with_call(&contact, |call| call.on_phone_hold_state(&phone, holds));
            }
            Done::Outsider { about, question, number } => {
                self.with_call(&about, |call| {
                    call.dial_external_party(&question, number.as_deref())
                });
            }
            Done::Recording { contact, part, place } => {
                self.with_call(&contact, |call| call.ruled(part, place));
            }
            Done::Parts { line, parts } => self.play_parts(&line, &parts),
            Done::Dials(dialled) => self.continue_outbound_call(dialled),
            Done::OutboundVerdict { is_allowed: true, .. } => {}
            Done::OutboundVerdict { contact, .. } => {
                self.with_call(&contact, Call::on_outbound_rejected)
            }
            Done::Nodes(nodes) => self.learn(nodes),
            Done::Keep(keep) => self.archive.review(keep),
            Done::Erased(places) => self.archive.forget(places),
            Done::Over(names) => {
                for name in names {
                    self.ask(Request::delete_recording(&name));
                }
            }
            Done::Calls(contacts) => {
                self.reconciliation.note_answer();
                self.hang_up_lost(contacts);
            }
            Done::Key { agent, phone, line, wish } => self.fulfil(&agent, phone, line, wish),
            Done::Answered { line, is_done } => self.answer_feature_code(line, is_done),
            Done::OnOtherCalls(agents) => self.release_idle_phones(agents),
            Done::Ready(agents) => self.check_ready(agents),
            Done::InUse { contact, token } => {
                let why = BridgeFailure::NoLine.into();
                let failed = BridgeFailedBecause { contact, token, why };
                self.tell(Command::BridgeFailedBecause(failed));
            }
            Done::PhoneBusy { line, phone, contact, is_told } => {
                self.refuse(&line, phone, &contact, is_told);
            }
            Done::RemoteCallKnown { talk, life } => self.phones.far.is_known(&talk, life),
            Done::RemoteCallStillOpen(ended) => self.schedule_remote_check(ended),
            Done::RemoteCallStranded => self.reconcile_phone_states(),
            Done::StaleCallsRemain => self.schedule_agent_release(),
            Done::OnHold { endpoint, since, lines } => {
                self.end_offline_holds(&endpoint, since, lines)
            }
            Done::Transfer(passed_on) => self.passed_on(passed_on),
        }
    }

    /// Submits a command on an agent's behalf.
    pub(super) fn work(&self, about: &str, command: WorkCommand) {
        let (client, about) = (self.cluster.client.clone(), about.to_owned());
        let mut side = self.sides.now.clone();
        let happened = self.errands.retry.event_time(&command);
        self.spawn_request(async move {
            let result = tokio::select! {
                result = client.command(|channel| send_with_age(channel, command.clone(), happened)) => result,
                // After a switch between cluster and island, the new side determines the outcome.
                Ok(()) = side.changed() => {
                    Err(ClientError::Unknown { last: "the connector switched between the cluster and island mode".to_owned() })
                }
            };
            Some(Done::Work { about, command, happened, result })
        });
    }

    pub(super) fn look_up_estimate(&self, contact: &str) {
        let (directory, contact) = (self.cluster.directory.clone(), contact.to_owned());
        self.spawn_request(async move {
            // Without an estimate, the caller keeps hearing music.
            let estimate = directory.estimate(&contact).await.ok().flatten();
            Some(Done::Estimate { contact, estimate })
        });
    }

    pub(super) fn look_up_external_number(&self, about: &str, question: String) {
        let (directory, about) = (self.cluster.directory.clone(), about.to_owned());
        self.spawn_request(async move {
            match directory.absent(&question, None).await {
                Ok(Absent::CallBack(number)) => Some(Done::Outsider { about, question, number }),
                // The agent has ended the consultation.
                Ok(Absent::HungUp | Absent::Over) => None,
                // The connect timeout will end the consultation.
                Err(error) => {
                    tracing::warn!(question, %error, "failed to look up the number to consult");
                    None
                }
            }
        });
    }

    pub(super) fn look_up_number(&self, contact: &str, token: u64) {
        let (directory, contact) = (self.cluster.directory.clone(), contact.to_owned());
        self.spawn_request(async move {
            match directory.absent(&contact, Some(token)).await {
                Ok(Absent::CallBack(number)) => Some(Done::Number { contact, token, number }),
                Ok(Absent::HungUp) => Some(Done::Calls(vec![contact])),
                Ok(Absent::Over) => Some(Done::DialDenied { contact, token }),
                Err(error) => {
                    tracing::warn!(contact, %error, "failed to look up the number to call");
                    Some(Done::DialDenied { contact, token })
                }
            }
        });
    }
}

/// Sends a command on an agent's behalf to one node.
pub(super) async fn send(
    channel: tonic::transport::Channel,
    command: WorkCommand,
) -> Result<tonic::Response<proto::api::v1::Answer>, tonic::Status> {
    send_with_age(channel, command, Instant::now()).await
}

/// Like [`send`], but attaches the age of the event that the command reports.
async fn send_with_age(
    channel: tonic::transport::Channel,
    command: WorkCommand,
    happened: Instant,
) -> Result<tonic::Response<proto::api::v1::Answer>, tonic::Status> {
    let mut work = WorkClient::with_interceptor(channel, move |mut request: tonic::Request<()>| {
        if let Some(age) = event_age_ms(happened) {
            request.metadata_mut().insert(EVENT_AGE, age.into());
        }
        Ok(request)
    });
    match command {
        WorkCommand::Accept(command) => work.accept(command).await,
        WorkCommand::Decline(command) => work.decline(command).await,
        WorkCommand::Hold(command) => work.hold(command).await,
        WorkCommand::Retrieve(command) => work.retrieve(command).await,
        WorkCommand::End(command) => work.end(command).await,
        WorkCommand::Complete(command) => work.complete(command).await,
        WorkCommand::SetDisposition(command) => work.set_disposition(command).await,
        WorkCommand::Transfer(command) => work.transfer(command).await,
        WorkCommand::Consult(command) => work.consult(command).await,
        WorkCommand::Conference(command) => work.conference(command).await,
        WorkCommand::Mute(command) => work.mute(command).await,
        WorkCommand::Record(command) => work.record(command).await,
        WorkCommand::SetNotes(command) => work.set_notes(command).await,
        WorkCommand::CallBackAt(command) => work.call_back_at(command).await,
        WorkCommand::EndConsult(command) => work.end_consult(command).await,
    }
}

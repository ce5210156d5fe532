//! Errands: requests to the cluster outside the streams. Each runs as a task, and reports its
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

/// The result of an errand.
pub(super) enum Done {
    /// The outcome of a command in an agent's name.
    Work {
        about: String,
        command: WorkCommand,
        happened: Instant,
        result: Result<Committed, ClientError>,
    },
    /// A new caller about whom the CRM was asked.
    Known(Box<Known>),
    /// A customer's place in the queue, and the expected wait.
    Estimate { contact: String, estimate: Option<QueueEstimate> },
    /// The confirmation to call a customer for this offer, at this number.
    Number { contact: String, token: u64, number: Option<String> },
    /// The refusal to call a customer for this offer.
    NotCalled { contact: String, token: u64 },
    /// What was to become of a customer whose agent has no line here.
    Alone { contact: String, token: u64, alone: Alone },
    /// Who gets such a customer, whom the agent wanted to pass on.
    PassesOn { contact: String, token: u64, to: Option<Target> },
    /// The second call of an agent's phone, as it is noted on the customer's line.
    Second { line: String, customer: String, noted: String },
    /// Whether the phone on this line has the other side on hold.
    PhoneHold { contact: String, phone: String, holds: bool },
    /// The number of a consulted person outside.
    Outsider { about: String, question: String, number: Option<String> },
    /// Whether to record a part of a conversation, and the start of its name.
    Recording { contact: String, part: Part, place: Option<String> },
    /// The parts of a recording that this line plays.
    Parts { line: String, parts: Vec<String> },
    /// A call that an agent dialled at the phone.
    Dials(super::dial::Dialled),
    /// Whether the cluster allows the agent's call.
    Allowed { contact: String, is_allowed: bool },
    /// The current nodes of the cluster.
    Nodes(Vec<Node>),
    /// Recordings of erased customers.
    Erased(Vec<String>),
    /// The retention times of recordings.
    Keep(Keep),
    /// Recordings past their retention time.
    Over(Vec<String>),
    /// Contacts that the cluster counts as calls of this connector.
    Calls(Vec<String>),
    /// A duty key that an agent pressed at this phone, on this line.
    Key { agent: String, phone: String, line: Option<String>, wish: Wish },
    /// The outcome of a duty key that was pressed on this line.
    Answered { line: String, is_done: bool },
    /// Agents of this city who are not ready because their phones were in another call.
    OnOtherCalls(Vec<(String, proto::stored::v1::Phone)>),
    /// Agents who can get offers, at phones of this city.
    Ready(Vec<(String, proto::stored::v1::Phone)>),
    /// The phone for this offer is in another call, as the cluster knows now.
    InUse { contact: String, token: u64 },
    /// The phone that another city rings by this line is in another call. The cluster may know it now.
    Guarded { line: String, phone: String, contact: String, is_told: bool },
    /// The cluster knows of a conversation that another city carries, in this life of it.
    KnowsTalk { talk: super::far::Talk, life: Option<u64> },
    /// The cluster does not know yet that this conversation has ended.
    FarGoesOn(super::far::Ended),
    /// The line of a phone here has ended, and the cluster has stranded the call's contact. The agent may count as busy.
    FarStranded,
    /// The cluster may still have conversations that ended with Asterisk.
    FreesAgents,
    /// The lines of customers on hold at a phone or trunk that has been silent since then.
    OnHold { endpoint: String, since: Instant, lines: Vec<String> },
    /// A phone's transfer to an agent or a number.
    Transfer(super::transfers::PassedOn),
}

/// The way by which errands report to the connector.
pub(super) struct Errands {
    pub does: UnboundedSender<Done>,
    pub done: UnboundedReceiver<Done>,
    retry: Retry<WorkCommand>,
}

impl Default for Errands {
    fn default() -> Self {
        let (does, done) = unbounded_channel();
        Self { does, done, retry: Retry::default() }
    }
}

impl Connector {
    /// Runs an errand in the background.
    pub(super) fn run_errand(&self, errand: impl Future<Output = Option<Done>> + Send + 'static) {
        let does = self.errands.does.clone();
        tokio::spawn(async move {
            if let Some(done) = errand.await {
                // The connector may have ended meanwhile.
                let _ = does.send(done);
            }
        });
    }

    pub(super) fn errand_done(&mut self, done: Done) {
        match done {
            Done::Work { about, command, happened, result } => {
                self.errands.retry = Some((command.clone(), happened)).into();
                self.with_call(&about, |call| call.worked(command, result));
                self.errands.retry = Retry::default();
            }
            Done::Known(known) => self.enter_known(*known),
            Done::Estimate { contact, estimate } => {
                self.with_call(&contact, |call| call.announce(estimate));
            }
            Done::Number { contact, token, number } => {
                let call = self.calls.get(&contact).filter(|call| call.is_to_be_called());
                let called = call.map(|call| call.number_to_call(number.as_deref()));
                match called.is_some_and(|called| self.is_on_open_line(&called)) {
                    true => self.with_call(&contact, |call| call.is_on_another_line(token)),
                    false => self.with_call(&contact, |call| call.found_number(token, number)),
                }
            }
            Done::NotCalled { contact, token } => {
                self.with_call(&contact, |call| call.not_to_be_called(token));
            }
            Done::Alone { contact, token, alone } => self.is_alone(contact, token, alone),
            Done::PassesOn { contact, token, to } => {
                self.with_call(&contact, |call| call.found_alone(token, to));
            }
            Done::Second { line, customer, noted } => {
                self.second_is_known(&line, &customer, &noted);
            }
            Done::PhoneHold { contact, phone, holds } => {
                self.with_call(&contact, |call| call.found_phone_hold(&phone, holds));
            }
            Done::Outsider { about, question, number } => {
                self.with_call(&about, |call| call.found_outsider(&question, number.as_deref()));
            }
            Done::Recording { contact, part, place } => {
                self.with_call(&contact, |call| call.ruled(part, place));
            }
            Done::Parts { line, parts } => self.play_parts(&line, &parts),
            Done::Dials(dialled) => self.calls_out(dialled),
            Done::Allowed { is_allowed: true, .. } => {}
            Done::Allowed { contact, .. } => self.with_call(&contact, Call::not_allowed),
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
            Done::Answered { line, is_done } => self.answer_key(line, is_done),
            Done::OnOtherCalls(agents) => self.free_phones(agents),
            Done::Ready(agents) => self.check_ready(agents),
            Done::InUse { contact, token } => {
                let why = BridgeFailure::NoLine.into();
                let failed = BridgeFailedBecause { contact, token, why };
                self.tell(Command::BridgeFailedBecause(failed));
            }
            Done::Guarded { line, phone, contact, is_told } => {
                self.refuse(&line, phone, &contact, is_told);
            }
            Done::KnowsTalk { talk, life } => self.phones.far.is_known(&talk, life),
            Done::FarGoesOn(ended) => self.look_later(ended),
            Done::FarStranded => self.look_at_phones(),
            Done::FreesAgents => self.free_agents_later(),
            Done::OnHold { endpoint, since, lines } => self.are_on_hold(&endpoint, since, lines),
            Done::Transfer(passed_on) => self.passed_on(passed_on),
        }
    }

    /// Sends the cluster a command in an agent's name.
    pub(super) fn work(&self, about: &str, command: WorkCommand) {
        let (client, about) = (self.cluster.client.clone(), about.to_owned());
        let mut side = self.sides.now.clone();
        let happened = self.errands.retry.event_time(&command);
        self.run_errand(async move {
            let result = tokio::select! {
                result = client.command(|channel| report(channel, command.clone(), happened)) => result,
                // Whether it is done is for the other side to say.
                Ok(()) = side.changed() => {
                    Err(ClientError::Unknown { last: "the connector went over".to_owned() })
                }
            };
            Some(Done::Work { about, command, happened, result })
        });
    }

    pub(super) fn look_up_estimate(&self, contact: &str) {
        let (directory, contact) = (self.cluster.directory.clone(), contact.to_owned());
        self.run_errand(async move {
            // Without an estimate, the caller keeps hearing music.
            let estimate = directory.estimate(&contact).await.ok().flatten();
            Some(Done::Estimate { contact, estimate })
        });
    }

    pub(super) fn look_up_outsider(&self, about: &str, question: String) {
        let (directory, about) = (self.cluster.directory.clone(), about.to_owned());
        self.run_errand(async move {
            match directory.absent(&question, None).await {
                Ok(Absent::CallBack(number)) => Some(Done::Outsider { about, question, number }),
                // The agent has ended the question.
                Ok(Absent::HungUp | Absent::Over) => None,
                // The question ends when the time to connect the two is over.
                Err(error) => {
                    tracing::warn!(question, %error, "whom is the agent to ask?");
                    None
                }
            }
        });
    }

    pub(super) fn look_up_number(&self, contact: &str, token: u64) {
        let (directory, contact) = (self.cluster.directory.clone(), contact.to_owned());
        self.run_errand(async move {
            match directory.absent(&contact, Some(token)).await {
                Ok(Absent::CallBack(number)) => Some(Done::Number { contact, token, number }),
                Ok(Absent::HungUp) => Some(Done::Calls(vec![contact])),
                Ok(Absent::Over) => Some(Done::NotCalled { contact, token }),
                Err(error) => {
                    tracing::warn!(contact, %error, "whom is the agent to call?");
                    Some(Done::NotCalled { contact, token })
                }
            }
        });
    }
}

/// Sends a command in an agent's name to one node.
pub(super) async fn send(
    channel: tonic::transport::Channel,
    command: WorkCommand,
) -> Result<tonic::Response<proto::api::v1::Answer>, tonic::Status> {
    report(channel, command, Instant::now()).await
}

/// Like [`send`], for a command that reports an event and may be late.
async fn report(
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

//! Background requests to the cluster, outside the streams. Each runs as a task and reports its
//! result to the connector.

use client::{ClientError, Committed, event_age_ms};
use proto::EVENT_AGE;
use proto::api::v1::ContactStatus;
use proto::api::v1::work_client::WorkClient;
use proto::stored::v1::BridgeFailure;
use proto::stored::v1::contact_command::{BridgeFailedBecause, Command};
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::Command as WorkCommand;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::Instant;
use upstream::crm::EnrichedContact;
use upstream::discovery::NodeAddress;

use super::Connector;
use super::admission::StatusPoll;
use super::lost_calls::InterruptionReport;
use super::orphaned_customers::OrphanAction;
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request};
use crate::call::{Call, CampaignDialling, NewPart, QueueEstimate};
use crate::cluster::directory::{DialDecision, Directory, ErasedRecordings};
use crate::cluster::retry::Retry;
use crate::phone_agents::KeypadRequest;
use crate::recordings::RetentionRules;

/// An outbound call dialled on an agent's phone.
pub(super) struct DialledCall {
    pub line: Channel,
    pub agent: Option<String>,
    pub queue: String,
    pub number: String,
}

/// The result of a background task, such as a query to the cluster. It is delivered to the
/// connector's event loop.
pub(super) enum BackgroundResult {
    /// The outcome of a command submitted on an agent's behalf.
    Work {
        contact: String,
        command: WorkCommand,
        happened: Instant,
        result: Result<Committed, ClientError>,
    },
    /// A new caller's enqueue command, with any data that the CRM lookup added.
    CrmLookup(Box<EnrichedContact>),
    /// A response for the IVR.
    Ivr(super::ivr::IvrEvent),
    /// A customer's queue position and estimated wait.
    Estimate { contact: String, estimate: Option<QueueEstimate> },
    /// The cluster has confirmed that the customer may be dialled for the offer `token`. `number`
    /// is the customer's number as stored in the cluster.
    DialAllowed {
        contact: String,
        token: u64,
        number: Option<String>,
        campaign: Option<CampaignDialling>,
    },
    /// A response about the predictive line of `contact`.
    Line { contact: String, response: super::campaigns::LineResponse },
    /// The customer must not be dialled for the offer `token`, because the offer has ended or the
    /// cluster could not confirm it.
    DialDenied { contact: String, token: u64 },
    /// What to do with a customer whose agent has no channel on this Asterisk.
    Orphan { contact: String, token: u64, action: OrphanAction },
    /// The target of an interrupted transfer, looked up for a customer whose agent has no channel
    /// on this Asterisk. `to` is `None` if there is no such target.
    TransferTarget { contact: String, token: u64, to: Option<Target> },
    /// The details of an agent's second call, such as a consultation, are ready to be stored.
    /// `line` is the second call's channel. `saved` is written to a variable on the `customer`
    /// channel, for recovery after a restart.
    SecondCall { line: String, customer: String, saved: String },
    /// The hold state of a phone, as reported by Asterisk. `phone` is its channel id, and
    /// `is_holding` is whether it has the other party on hold.
    PhoneHold { contact: String, phone: String, is_holding: bool },
    /// The unhandled DTMF `digits` on the agent's channel `phone`.
    KeyLog { contact: String, phone: String, digits: String },
    /// The number of a consulted external party.
    ExternalNumber { contact: String, consultation: String, number: Option<String> },
    /// The decision on whether to record a segment of a conversation. `prefix` is the start of the
    /// recording's name, or `None` if the segment is not to be recorded.
    RecordingDecision { contact: String, part: NewPart, prefix: Option<String> },
    /// The files of a call recording that a user has asked to hear. They are played in order on the
    /// channel `line`.
    PlaybackParts { line: String, parts: Vec<String> },
    /// The user on this channel has lost the access that their monitoring or playback needs.
    ListenerDenied(String),
    /// An outbound call that an agent dialled on the phone.
    AgentDialled(DialledCall),
    /// Whether the cluster allows the agent's outbound call.
    OutboundVerdict { contact: String, is_allowed: bool },
    /// Whether the PBX at the other end of the automatic trunk to `site` responds.
    SiteTrunk { site: String, is_up: bool },
    /// The cluster's current nodes.
    Nodes(Vec<NodeAddress>),
    /// The names of recordings to delete because their customers' data has been erased.
    ErasedRecordings(Vec<String>),
    /// The result of a poll for erased recordings, unless it failed.
    ErasurePoll(Option<ErasedRecordings>),
    /// How long call recordings are kept, as configured in the cluster.
    Retention(RetentionRules),
    /// The names of the call recordings that are past their retention period and are to be deleted.
    ExpiredRecordings(Vec<String>),
    /// The live contacts that the cluster attributes to this connector. Those without a call here
    /// are reported as hung up or interrupted.
    ClusterCalls(Vec<ContactStatus>),
    /// The contact with this id was offered like a callback, but its caller has hung up.
    CallerGone(String),
    /// The outcome of reporting that the call of `contact` was lost with Asterisk.
    Interrupted { contact: String, report: InterruptionReport },
    /// The status of the cluster or island.
    ClusterStatus(Box<StatusPoll>),
    /// An agent's request, made by dialling a feature code on `phone`. `line` is the channel on
    /// which to confirm the request, if any.
    FeatureCode { agent: String, phone: String, line: Option<String>, request: KeypadRequest },
    /// A step of a login by phone.
    Login(super::inbound::LoginEvent),
    /// Whether the feature code that an agent dialled on the channel `line` succeeded.
    FeatureCodeOutcome { line: String, succeeded: bool },
    /// This site's agents that the cluster considers busy with a non-ACD call (one that it did not
    /// route). Each agent id is paired with the agent's phone.
    OnOtherCalls(Vec<(String, proto::stored::v1::Phone)>),
    /// The ready agents whose phones are at this site. Each agent id is paired with the agent's
    /// phone.
    ReadyAgents(Vec<(String, proto::stored::v1::Phone)>),
    /// The agent's phone for the offer `token` is busy with a different call. The cluster has been
    /// notified of this, and the offer can now be reported as failed.
    OfferPhoneBusy { contact: String, token: u64 },
    /// A ringing `phone` is already busy with a different call. It is ringing for `contact` on the
    /// channel `line`. `is_reported` is whether the busy state was reported to the cluster before
    /// the request timed out.
    PhoneBusy { line: String, phone: String, contact: String, is_reported: bool },
    /// The cluster has confirmed that it tracks `conversation`, which another site hosts. `epoch`
    /// is the cluster epoch to which the confirmation applies.
    RemoteCallKnown { conversation: super::remote::Conversation, epoch: Option<u64> },
    /// A conversation must be checked again, because it has ended on the local phone but may still
    /// be open in the cluster. Another site hosts it.
    RemoteCallStillOpen(super::remote::EndedConversation),
    /// A local agent's conversation has ended while the caller's site is partitioned. The cluster
    /// has already unassigned the contact, but may still count the agent as busy.
    RemoteCallStranded,
    /// The cluster may still have conversations that ended when Asterisk exited.
    StaleCallsRemain,
    /// The customers on hold at an offline phone or trunk. `channels` are their channel ids, and
    /// `since` is when `endpoint` went offline.
    OnHold { endpoint: String, since: Instant, channels: Vec<String> },
    /// The result of a transfer that an agent requested from the phone.
    Transfer(super::transfers::TransferOutcome),
    /// The target of a transfer by DTMF keys, or `None` if the number is invalid.
    KeyTarget { contact: String, dialled: crate::call::DialledTarget, target: Option<Target> },
    /// The agent, if any, whose phone has picked up the call of `contact` on the channel `line`.
    Picker { contact: String, line: String, agent: Option<String> },
    /// The feature code on the channel `line` has closed or reopened `queue`.
    QueueToggled { line: String, queue: String, is_closed: bool },
    /// Whether Asterisk has the revision of the dial plan that this release needs.
    DialPlanChecked { is_current: bool },
    /// Whether `endpoint` is a trunk that lacks the safety options.
    EndpointChecked { endpoint: String, is_unsafe: bool },
    /// The ids of the queues that are closed manually.
    ClosedQueues(Vec<String>),
    /// The trunk's capacity as the cluster has committed it, or `None` if the report failed.
    TrunkReported(Option<proto::stored::v1::TrunkCapacity>),
}

/// The queue through which the connector's background tasks deliver their results to its event
/// loop.
pub(super) struct BackgroundRequests {
    pub sender: UnboundedSender<BackgroundResult>,
    pub receiver: UnboundedReceiver<BackgroundResult>,
    retry: Retry<WorkCommand>,
}

impl Default for BackgroundRequests {
    fn default() -> Self {
        let (sender, receiver) = unbounded_channel();
        Self { sender, receiver, retry: Retry::default() }
    }
}

impl Connector {
    /// Runs `task` in the background, and delivers its result, if any, to the connector's event
    /// loop.
    pub(super) fn spawn_request(
        &self,
        task: impl Future<Output = Option<BackgroundResult>> + Send + 'static,
    ) {
        let sender = self.background.sender.clone();
        tokio::spawn(async move {
            if let Some(done) = task.await {
                // The connector may have exited.
                let _ = sender.send(done);
            }
        });
    }

    pub(super) fn on_request_done(&mut self, done: BackgroundResult) {
        match done {
            BackgroundResult::Work { contact: about, command, happened, result } => {
                self.background.retry = Some((command.clone(), happened)).into();
                self.with_call(&about, |call| call.on_work_result(command, result));
                self.background.retry = Retry::default();
            }
            BackgroundResult::SiteTrunk { site, is_up } => self.on_site_trunk_state(site, is_up),
            BackgroundResult::TrunkReported(committed) => {
                self.capacity_reports =
                    super::trunk_limits::CapacityReports { committed, is_pending: false }
            }
            BackgroundResult::Ivr(event) => self.on_ivr_event(event),
            BackgroundResult::CrmLookup(looked_up) => self.enqueue_after_lookup(*looked_up),
            BackgroundResult::Estimate { contact, estimate } => {
                self.with_call(&contact, |call| call.announce(estimate));
            }
            BackgroundResult::Line { contact, response } => {
                self.on_line_response(&contact, response)
            }
            BackgroundResult::DialAllowed { contact, token, number, campaign } => {
                let call = self.calls.get(&contact).filter(|call| call.is_awaiting_callback());
                let called = call.map(|call| call.number_to_call(number.as_deref()));
                match called.is_some_and(|called| self.report_if_connected(&called)) {
                    true => self.with_call(&contact, |call| call.on_customer_moved(token)),
                    false => self.with_call(&contact, |call| {
                        call.set_campaign(campaign);
                        call.on_callback_number(token, number);
                    }),
                }
            }
            BackgroundResult::DialDenied { contact, token } => {
                self.with_call(&contact, |call| call.drop_callback(token));
            }
            BackgroundResult::Orphan { contact, token, action } => {
                self.recover_orphan(contact, token, action)
            }
            BackgroundResult::TransferTarget { contact, token, to } => {
                self.with_call(&contact, |call| call.on_agentless_customer(token, to));
            }
            BackgroundResult::SecondCall { line, customer, saved } => {
                self.store_second_call_target(&line, &customer, &saved);
            }
            BackgroundResult::KeyLog { contact, phone, digits } => {
                self.with_call(&contact, |call| call.on_key_log(phone, &digits));
            }
            BackgroundResult::PhoneHold { contact, phone, is_holding } => {
                self.with_call(&contact, |call| call.on_phone_hold_state(&phone, is_holding));
            }
            BackgroundResult::ExternalNumber { contact: about, consultation, number } => {
                self.with_call(&about, |call| {
                    call.dial_external_party(&consultation, number.as_deref())
                });
            }
            BackgroundResult::RecordingDecision { contact, part, prefix } => {
                self.with_call(&contact, |call| call.on_recording_decision(part, prefix));
            }
            BackgroundResult::PlaybackParts { line, parts } => self.play_parts(&line, &parts),
            BackgroundResult::ListenerDenied(line) => self.request(Request::hang_up(&line, NORMAL)),
            BackgroundResult::AgentDialled(dialled) => self.continue_outbound_call(dialled),
            BackgroundResult::OutboundVerdict { is_allowed: true, .. } => {}
            BackgroundResult::OutboundVerdict { contact, .. } => {
                self.with_call(&contact, Call::on_outbound_rejected)
            }
            BackgroundResult::Nodes(nodes) => self.update_nodes(nodes),
            BackgroundResult::Retention(keep) => self.archive.sweep(keep),
            BackgroundResult::ErasedRecordings(places) => self.archive.delete(places),
            BackgroundResult::ErasurePoll(erased) => self.on_erasure_poll(erased),
            BackgroundResult::ExpiredRecordings(names) => {
                for name in names {
                    self.request(Request::delete_recording(&name));
                }
            }
            BackgroundResult::ClusterCalls(contacts) => {
                self.reconciliation.note_quorum();
                self.report_lost_calls(&contacts);
            }
            BackgroundResult::CallerGone(contact) => {
                self.reconciliation.note_quorum();
                self.hang_up_lost(contact);
            }
            BackgroundResult::Interrupted { contact, report } => {
                self.on_interruption_report(contact, report)
            }
            BackgroundResult::ClusterStatus(poll) => self.on_cluster_status(&poll),
            BackgroundResult::FeatureCode { agent, phone, line, request } => {
                self.execute_feature_code(&agent, phone, line, request, None)
            }
            BackgroundResult::Login(event) => self.on_login_event(event),
            BackgroundResult::FeatureCodeOutcome { line, succeeded } => {
                self.answer_feature_code(line, succeeded)
            }
            BackgroundResult::OnOtherCalls(agents) => self.release_idle_phones(agents),
            BackgroundResult::ReadyAgents(agents) => self.check_ready(agents),
            BackgroundResult::OfferPhoneBusy { contact, token } => {
                let why = BridgeFailure::NoLine.into();
                let failed = BridgeFailedBecause { contact, token, why };
                self.submit(Command::BridgeFailedBecause(failed));
            }
            BackgroundResult::PhoneBusy { line, phone, contact, is_reported } => {
                self.refuse(&line, phone, &contact, is_reported);
            }
            BackgroundResult::RemoteCallKnown { conversation, epoch } => {
                self.phones.remote.mark_known(&conversation, epoch)
            }
            BackgroundResult::RemoteCallStillOpen(ended) => self.schedule_remote_check(ended),
            BackgroundResult::RemoteCallStranded => self.reconcile_phone_states(),
            BackgroundResult::StaleCallsRemain => self.schedule_agent_release(),
            BackgroundResult::OnHold { endpoint, since, channels } => {
                self.end_offline_holds(&endpoint, since, channels)
            }
            BackgroundResult::Transfer(outcome) => self.complete_transfer(outcome),
            BackgroundResult::KeyTarget { contact, dialled, target } => {
                self.with_call(&contact, |call| call.on_transfer_target(&dialled, target))
            }
            BackgroundResult::Picker { contact, line, agent } => {
                self.with_call(&contact, |call| call.on_picker_identified(&line, agent))
            }
            BackgroundResult::QueueToggled { line, queue, is_closed } => {
                self.on_queue_toggled(line, &queue, is_closed)
            }
            BackgroundResult::DialPlanChecked { is_current } => {
                self.on_dial_plan_checked(is_current)
            }
            BackgroundResult::EndpointChecked { endpoint, is_unsafe } => {
                self.on_endpoint_checked(&endpoint, is_unsafe)
            }
            BackgroundResult::ClosedQueues(closed) => self.on_closed_queues(&closed),
        }
    }

    /// Runs a background request that reads from the cluster through the directory.
    pub(super) fn spawn_lookup<F>(&self, lookup: impl FnOnce(Directory) -> F)
    where
        F: Future<Output = Option<BackgroundResult>> + Send + 'static,
    {
        self.spawn_request(lookup(self.cluster.directory.clone()));
    }

    /// Submits `command` to the cluster in the background on an agent's behalf. The result goes to
    /// the call for `contact`.
    pub(super) fn submit_for_agent(&self, contact: &str, command: WorkCommand) {
        let (client, contact) = (self.cluster.client.clone(), contact.to_owned());
        let mut side = self.sides.current.clone();
        let happened = self.background.retry.event_time(&command);
        let bridge_reported = self.streams.bridge_reported(&contact);
        self.spawn_request(async move {
            let send = async {
                bridge_reported.await;
                client.command(|channel| send_with_age(channel, command.clone(), happened)).await
            };
            let result = tokio::select! {
                result = send => result,
                // After a switch between cluster and island, the new side determines the outcome.
                Ok(()) = side.changed() => {
                    Err(ClientError::Unknown { last: "the connector switched between the cluster and island mode".to_owned() })
                }
            };
            Some(BackgroundResult::Work { contact, command, happened, result })
        });
    }

    pub(super) fn look_up_estimate(&self, contact: &str) {
        let contact = contact.to_owned();
        self.spawn_lookup(|directory| async move {
            // Without an estimate, the caller keeps hearing music.
            let estimate = directory.estimate(&contact).await.ok().flatten();
            Some(BackgroundResult::Estimate { contact, estimate })
        });
    }

    pub(super) fn look_up_external_number(&self, contact: &str, consultation: String) {
        let contact = contact.to_owned();
        self.spawn_lookup(|directory| async move {
            match directory.dial_decision(&consultation, None).await {
                Ok(DialDecision::CallBack(number, _)) => {
                    Some(BackgroundResult::ExternalNumber { contact, consultation, number })
                }
                // The agent has ended the consultation.
                Ok(DialDecision::HungUp | DialDecision::OfferEnded) => None,
                // The connect timeout will end the consultation.
                Err(error) => {
                    tracing::warn!(consultation, %error, "failed to look up the number to consult");
                    None
                }
            }
        });
    }

    pub(super) fn look_up_number(&self, contact: &str, token: u64) {
        let (cluster, contact) = (self.cluster.clone(), contact.to_owned());
        self.spawn_request(async move {
            match cluster.directory.dial_decision(&contact, Some(token)).await {
                Ok(DialDecision::CallBack(number, live)) => {
                    match cluster.campaign_of(&live).await {
                        Ok(campaign) => {
                            Some(BackgroundResult::DialAllowed { contact, token, number, campaign })
                        }
                        Err(error) => {
                            tracing::warn!(contact, %error, "campaign call not dialled");
                            Some(BackgroundResult::DialDenied { contact, token })
                        }
                    }
                }
                Ok(DialDecision::HungUp) => Some(BackgroundResult::CallerGone(contact)),
                Ok(DialDecision::OfferEnded) => {
                    Some(BackgroundResult::DialDenied { contact, token })
                }
                Err(error) => {
                    tracing::warn!(contact, %error, "failed to look up the number to call");
                    Some(BackgroundResult::DialDenied { contact, token })
                }
            }
        });
    }
}

/// Sends a command on an agent's behalf to one node.
pub(super) async fn send_work_command(
    channel: tonic::transport::Channel,
    command: WorkCommand,
) -> Result<tonic::Response<proto::api::v1::Answer>, tonic::Status> {
    send_with_age(channel, command, Instant::now()).await
}

/// Sends `command` to one node on an agent's behalf. The request's metadata carries the time
/// elapsed since `occurred_at`, when the agent acted.
async fn send_with_age(
    channel: tonic::transport::Channel,
    command: WorkCommand,
    occurred_at: Instant,
) -> Result<tonic::Response<proto::api::v1::Answer>, tonic::Status> {
    let mut work = WorkClient::with_interceptor(channel, move |mut request: tonic::Request<()>| {
        if let Some(age) = event_age_ms(occurred_at) {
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
        WorkCommand::SendDtmf(command) => work.send_dtmf(command).await,
        WorkCommand::ReportQuality(_) | WorkCommand::AnswerScript(_) => {
            Err(tonic::Status::invalid_argument("only desktops send this command"))
        }
    }
}

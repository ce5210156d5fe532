//! The Asterisk connector: routes events and commands between Asterisk, the cluster streams and the
//! calls.

mod admission;
mod asterisk;
mod background_requests;
mod busy_guard;
mod caller_reports;
mod campaigns;
mod channel_ends;
mod crm_lookup;
mod dialled_numbers;
mod dials;
mod drills;
mod early_hang_ups;
mod erasures;
mod external_pairs;
mod inbound;
mod ivr;
mod listener_access;
mod lost_calls;
mod nodes;
mod offline;
mod open_lines;
mod orphaned_customers;
mod owners;
mod pbx_features;
mod phone_features;
mod phones;
mod queries;
mod queue_closures;
mod reconciliation;
mod recording;
mod recording_playback;
mod remote;
mod transfer_fault;
mod transfers;
mod trunk_limits;
mod trunk_options;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use client::{Identity, Ingress, IngressUpdate, Timeline};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, Reattach};
use tokio::time::Instant;
use upstream::side::SharedSide;

use crate::ari::Request;
use crate::ari::cause::NORMAL;
use crate::call::{Call, CallAction, CallContext, CallTimer, RequestPurpose};
use crate::cluster::streams::Streams;
use crate::cluster::unqueued_callers::UnqueuedCallers;
use crate::config::ConnectorConfig;
use crate::error::ConnectorError;
use crate::outbox::{Outbox, Report};
use crate::prompts::PromptService;
use crate::queue_log::QueueLog;
use crate::recording_upload::{PartEvent, RecordingUploader};
use crate::recordings::Archive;
use crate::site_trunks::SiteTrunks;
use crate::status::ConnectorStatus;
use crate::trunk::TrunkMonitor;
use crate::trunk::TrunkUsage;
use crate::voicemail::VoicemailSpool;

use self::ivr::{Ivr, IvrEvent};
use admission::Admission;
use asterisk::{Asterisk, AsteriskState, EXITED_TIMEOUT};
use background_requests::BackgroundRequests;
use crm_lookup::NewCallers;
use drills::DrillState;
use lost_calls::LostCalls;
use nodes::ClusterAccess;
use open_lines::CustomerChannels;
use owners::{ChannelOwners, UnownedChannels};
use phones::SitePhones;
use reconciliation::Reconciliation;
use remote::EndedConversation;
use transfers::Transfers;

/// Interval at which the connector reconciles its calls with Asterisk's channels.
const RECONCILE_INTERVAL: Duration = Duration::from_secs(60);
/// How long to let Asterisk finish writing a call recording before copying it. If the copy is still
/// truncated, the next periodic scan of the recordings replaces it.
const RECORDING_WRITE_DELAY: Duration = Duration::from_secs(2);

/// An action that the connector has scheduled for a later time.
enum Scheduled {
    /// Fire a timer of the call with this contact id.
    CallTimer(String, CallTimer),
    /// Reconcile the calls with Asterisk's channels.
    Reconciliation,
    /// Hang up the channel with this id. The hang-up was delayed so that the phone could receive a
    /// feature code's confirmation tone, or the result of its transfer.
    HangUp(String),
    /// Close the streams to the cluster if Asterisk is still unreachable. Its callers cannot be
    /// bridged, so they must not be offered to agents. Holds the start of the outage.
    CloseStreams(Instant),
    /// Report the phone on this channel as in use if it is still in a call that the connector does
    /// not control.
    CheckOtherCall(String),
    /// Check whether the customer's channel with this id is still up after its call has ended, for
    /// example in a survey. If so, notify the cluster, so that no site dials the customer
    /// meanwhile.
    CheckHandOff(String),
    /// Forget the transfer requested on this channel. Either the transfer was rejected and the
    /// phone may now retry, or the channel has ended.
    AllowTransferRetry(String),
    /// Stop waiting for the consultation channel of an attended transfer to end.
    SecondCallTimeout(String),
    /// Notify a call that its agent's channel has ended. The notification was delayed in case a
    /// transfer was the cause, but Asterisk reported no transfer.
    DeliverChannelEnd(String),
    /// Check that the cluster knows that a local agent's conversation has ended. Another site hosts
    /// the conversation. If that site's connector is gone, end the conversation on the agent's
    /// behalf.
    CheckRemoteCall(EndedConversation),
    /// Hang up this inter-site channel, so that the other site requeues its customer. The local
    /// agent requested a transfer and hung up, but the transfer was rejected or timed out.
    HangUpUnattended(String),
    /// Check which customers are on hold at an offline phone or trunk. Holds the endpoint's name
    /// and the time it went offline.
    CheckOfflineEndpoint(String, Instant),
    /// Report the conversations that were lost when Asterisk exited, so that the cluster no longer
    /// counts their agents as busy.
    ReleaseAgents,
    /// Scan the call recordings for files to copy, and for files past their retention period.
    ReviewRecordings,
    /// Read the erased recordings from the cluster.
    PollErasures,
    /// Refresh the CRM lookup settings of all queues from the cluster.
    ReadLookupRules,
    /// Read the site's state and the running drill from the cluster.
    PollClusterStatus,
    /// Read which queues are closed, for their busy lamps.
    PollQueueClosures,
    /// Check the access of the users who are monitoring calls or playing recordings.
    CheckListeners,
    /// Copy the recording with this name to the configured copy directory.
    CopyRecording(String),
    /// A timer of the IVR.
    Ivr(IvrEvent),
    /// Dial the next call that waits for the trunk's call rate.
    Dial,
}

/// The connector between one Asterisk and the cluster.
pub struct Connector {
    context: Arc<CallContext>,
    sides: SharedSide,
    cluster: Arc<ClusterAccess>,
    streams: Streams,
    asterisk: Asterisk,
    reconciliation: Reconciliation,
    new_callers: NewCallers,
    ivr: Ivr,
    admission: Admission,
    drill: DrillState,
    lost_calls: LostCalls,
    unqueued: UnqueuedCallers,
    /// Calls by contact id.
    calls: BTreeMap<String, Call>,
    owners: ChannelOwners,
    /// Maps each consultation's contact id to the contact id of the customer concerned.
    consultations: HashMap<String, String>,
    unowned: UnownedChannels,
    phones: SitePhones,
    customer_channels: CustomerChannels,
    /// `None` if the site cannot dial external numbers.
    trunk: Option<TrunkMonitor>,
    trunk_usage: TrunkUsage,
    site_trunks: SiteTrunks,
    outbox: Outbox,
    capacity_reports: trunk_limits::CapacityReports,
    pbx_features: pbx_features::PbxFeatures,
    trunk_options: trunk_options::TrunkOptions,
    transfers: Transfers,
    queue_lamps: queue_closures::QueueLamps,
    queue_log: Option<QueueLog>,
    archive: Archive,
    /// The names of the erased recordings, as of the latest poll.
    erased_recordings: BTreeSet<String>,
    uploader: RecordingUploader,
    prompt_service: PromptService,
    voicemail_spool: VoicemailSpool,
    background: BackgroundRequests,
    timeline: Timeline<Scheduled>,
}

impl Connector {
    /// Discovers the cluster's nodes and starts connecting to Asterisk. While no node responds,
    /// callers hear music and eventually return to the dial plan.
    pub async fn start(
        config: ConnectorConfig,
        identity: Arc<Identity>,
        mut sides: SharedSide,
    ) -> Result<Self, ConnectorError> {
        let side = sides.current.borrow_and_update().clone();
        let cluster = ClusterAccess::discover(identity, config.site.as_str(), side).await?;
        let prompt_service =
            PromptService::start(&config, &cluster.name, cluster.client.clone()).await;
        let prompts = prompt_service.library();
        let background = BackgroundRequests::default();
        let archive = recording::open_archive(&config, background.sender.clone());
        let started_at =
            SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        let started_at = u32::try_from(started_at.as_secs()).unwrap_or(u32::MAX / 2);
        let mut timeline = Timeline::default();
        timeline.schedule(Instant::now(), Scheduled::ReadLookupRules);
        timeline.schedule(Instant::now(), Scheduled::PollClusterStatus);
        timeline.schedule(Instant::now(), Scheduled::Ivr(IvrEvent::PollFlows));
        timeline.schedule(Instant::now(), Scheduled::PollQueueClosures);
        timeline.schedule(Instant::now(), Scheduled::CheckListeners);
        Ok(Self {
            streams: Streams::new(cluster.open_streams(config.waiting.cluster_timeout, &sides)),
            asterisk: Asterisk::new(&config),
            reconciliation: Reconciliation::default(),
            new_callers: NewCallers::new(&config),
            ivr: Ivr::default(),
            admission: Admission::new(Instant::now()),
            drill: DrillState::default(),
            lost_calls: LostCalls::default(),
            unqueued: UnqueuedCallers::open(
                config.recordings.upload_journal.as_deref(),
                &config.services,
            ),
            calls: BTreeMap::new(),
            owners: ChannelOwners::default(),
            consultations: HashMap::new(),
            unowned: UnownedChannels::default(),
            phones: SitePhones::new(cluster.endpoints.clone(), &sides),
            customer_channels: CustomerChannels::default(),
            trunk: config.phones.outside.as_ref().map(|it| TrunkMonitor::new(it, &config.services)),
            trunk_usage: TrunkUsage::new(config.phones.trunk.clone()),
            site_trunks: cluster.start_site_trunks(&config, &background),
            capacity_reports: Default::default(),
            outbox: Outbox::start(&config, prompt_service.client()),
            pbx_features: Default::default(),
            trunk_options: Default::default(),
            transfers: Transfers::default(),
            queue_lamps: queue_closures::QueueLamps::default(),
            queue_log: QueueLog::open(&config, &cluster.client),
            uploader: RecordingUploader::start(&config, prompt_service.client(), archive.clone()),
            archive,
            erased_recordings: BTreeSet::new(),
            voicemail_spool: VoicemailSpool::start(&config, prompt_service.client()),
            prompt_service,
            background,
            timeline,
            sides,
            cluster: Arc::new(cluster),
            context: Arc::new(CallContext { config, started_at, prompts }),
        })
    }

    /// Runs until `stop` completes. Calls stay up in Asterisk, and the next connector resumes them.
    /// Publishes its state in `status` after each event.
    pub async fn run(
        mut self,
        status: &ConnectorStatus,
        stop: impl Future<Output = ()>,
    ) -> Result<(), ConnectorError> {
        let mut stop = pin!(stop);
        let pbx_health = self.context.config.pbx_health();
        loop {
            let is_connected = matches!(self.asterisk.state, AsteriskState::Connected);
            status.publish(is_connected, self.calls.len(), self.uploader.backlog());
            status.publish_rejections(self.unqueued.take_rejections(), self.unqueued.unreported());
            // An outage stays an unknown interval until a heartbeat shows an empty backlog.
            pbx_health.set_backlog(self.unqueued.unreported());
            // The first stream claims the recovered calls, so reconciliation must finish first.
            let may_attach = self.reconciliation.has_recovered()
                && !matches!(self.asterisk.state, AsteriskState::Stalled);
            tokio::select! {
                message = self.asterisk.link.next() => self.on_asterisk_message(message)?,
                news = self.streams.current.next(), if may_attach => self.on_cluster_event(news),
                news = next_ingress_event(&mut self.streams.successor), if may_attach => self.on_successor_event(news),
                Ok(()) = self.sides.current.changed() => self.switch_side(),
                Some(done) = self.background.receiver.recv() => self.on_request_done(done),
                Some(news) = self.phones.agent_events.recv() => self.on_phone_agent_event(news),
                () = self.timeline.wait() => {
                    if let Some(due) = self.timeline.due(Instant::now()) {
                        self.on_deadline(due);
                    }
                }
                () = &mut stop => return Ok(()),
            }
        }
    }

    fn request(&mut self, request: Request) {
        let about = request.subject().to_owned();
        self.asterisk.link.request(&about, request);
    }

    fn submit(&mut self, command: Command) {
        self.streams.submit(command);
    }

    // -- Calls ------------------------------------------------------------------------------------------

    fn add_call(&mut self, mut call: Call) {
        call.inherit_pause(self.calls.values());
        let contact = call.contact().to_owned();
        self.calls.insert(contact.clone(), call);
        self.with_call(&contact, |_| {});
    }

    /// Returns the call that owns a channel.
    fn call_for_channel(&self, channel_id: &str) -> Option<&Call> {
        self.owners.get(channel_id).and_then(|contact| self.calls.get(contact))
    }

    fn with_owner(&mut self, id: &str, update: impl FnOnce(&mut Call, &str)) {
        if let Some(contact) = self.owners.get(id).cloned() {
            self.with_call(&contact, |call| update(call, id));
        }
    }

    /// Applies `update` to the call for `contact`, if there is one, then executes the actions that
    /// the call emits.
    fn with_call(&mut self, contact: &str, update: impl FnOnce(&mut Call)) {
        let Some(call) = self.calls.get_mut(contact) else { return };
        update(call);
        for action in call.take_actions() {
            self.execute(contact, action);
        }
    }

    fn execute(&mut self, contact: &str, action: CallAction) {
        match &action {
            CallAction::SendRequest(request, _) => {
                tracing::debug!(contact, asks = request.describe())
            }
            // Keep customer data out of the log.
            CallAction::Submit(Command::Enqueue(new)) => {
                tracing::debug!(contact, is_queue_entry = new.queue)
            }
            CallAction::Submit(Command::FinishFlow(end)) => {
                tracing::debug!(contact, flow_result = end.result)
            }
            CallAction::Submit(command) => tracing::debug!(contact, tells = ?command),
            CallAction::SubmitWork(command) => tracing::debug!(contact, works = ?command),
            _ => {}
        }
        match action {
            CallAction::SendRequest(request, asked) => {
                let Some(request) = self.admit_to_trunk(contact, request, asked) else { return };
                if asked == RequestPurpose::CustomerChannel {
                    self.on_dial_started(contact);
                }
                let request = self.apply_transfer_workaround(request);
                let about = request.ringing_channel().unwrap_or(contact).to_owned();
                let number = self.asterisk.link.request(&about, request);
                if asked != RequestPurpose::Ignored {
                    self.asterisk.pending.insert(number, (contact.to_owned(), asked));
                }
            }
            CallAction::Submit(Command::Enqueue(new)) => self.enqueue(new),
            CallAction::Submit(Command::HangUp(hang_up)) => self.submit_hang_up(hang_up),
            CallAction::Submit(command) => self.submit(command),
            CallAction::SubmitWork(command) => {
                // The streams remember the last bridged offer, even if its channel has been lost.
                if matches!(command, stored::work_command::Command::Transfer(_))
                    && let Some(call) = self.calls.get(contact)
                {
                    self.streams.current.hold(contact, call.claimed_token());
                }
                self.submit_for_agent(contact, command);
            }
            CallAction::SetTimer(after, alarm) => {
                self.timeline.schedule(
                    Instant::now() + after,
                    Scheduled::CallTimer(contact.to_owned(), alarm),
                );
            }
            CallAction::NotifyTransferred(line) => self.notify_transfer_success(line),
            CallAction::OwnChannel(id) => self.owners.insert(id, contact),
            CallAction::RouteContactEvents(consultation) => {
                self.streams.current.hold(&consultation, None);
                self.consultations.insert(consultation, contact.to_owned());
            }
            CallAction::ConfirmLine(until_ms) => self.confirm_line(contact, until_ms),
            CallAction::ReportLine(failure) => self.report_line(contact, failure),
            CallAction::ReportDial(report) => self.report_dial(report),
            CallAction::ReportMachine => self.report_machine(contact),
            CallAction::ReportGreetingHangUp => self.report_greeting_hang_up(contact),
            CallAction::DetectionTimedOut => self.note_detection(false),
            CallAction::OptOut(number) => self.outbox.send(Report::OptOut { number }),
            CallAction::StartFlow(channel, flow) => {
                self.start_flow_transfer(contact, *channel, flow)
            }
            CallAction::CancelFlow(channel) => self.cancel_flow_transfer(&channel),
            CallAction::FollowExit(channel, exit) => self.follow_exit(&channel, &exit),
            CallAction::LookUpEstimate => self.look_up_estimate(contact),
            CallAction::LookUpNumber(token) => self.look_up_number(contact, token),
            CallAction::LookUpAgentlessHandling(token) => {
                self.look_up_agentless_handling(contact, token)
            }
            CallAction::LookUpPhoneHold(phone) => self.look_up_phone_hold(contact, phone),
            CallAction::LookUpExternalNumber(consultation) => {
                self.look_up_external_number(contact, consultation)
            }
            CallAction::LookUpTransferTarget(dialled) => self.look_up_key_target(contact, dialled),
            CallAction::Pair { bridge, channels } => {
                channels.iter().for_each(|line| self.schedule_channel_check(line));
                self.unowned.pairs.add(&bridge, channels);
            }
            CallAction::ReadKeyLog(phone) => self.read_key_log(contact, phone),
            CallAction::LookUpRecording(part) => self.look_up_recording(contact, part),
            CallAction::Recording(name, event) => {
                if event == PartEvent::Ended {
                    let copy = Scheduled::CopyRecording(name.clone());
                    self.timeline.schedule(Instant::now() + RECORDING_WRITE_DELAY, copy);
                }
                self.uploader.on_event(name, event);
            }
            CallAction::Claim => {
                let token = self.calls.get(contact).and_then(Call::claimed_token);
                let held = stored::HeldContact { contact: contact.to_owned(), token };
                let consultations =
                    self.consultations.iter().filter(|(_, about)| *about == contact);
                let asked = consultations.map(|(consultation, _)| stored::HeldContact {
                    contact: consultation.clone(),
                    token: None,
                });
                let contacts = std::iter::once(held).chain(asked).collect();
                self.submit(Command::Reattach(Reattach { contacts }));
            }
            CallAction::Reenqueue { line, arrival } => {
                self.remove_call(contact);
                self.re_enqueue(contact, line, arrival);
            }
            CallAction::ReportPhoneInUse => self.on_untracked_conversation(contact),
            CallAction::DropCall => self.remove_call(contact),
        }
    }

    fn remove_call(&mut self, contact: &str) {
        self.calls.remove(contact);
        self.unregister_caller(contact);
        self.streams.current.forget(contact);
        self.streams.forget_hang_up(contact);
        self.consultations.retain(|_, about| about != contact);
    }

    fn on_deadline(&mut self, due: Scheduled) {
        match due {
            Scheduled::CallTimer(contact, alarm) => {
                self.with_call(&contact, |call| call.on_timer(alarm))
            }
            Scheduled::Reconciliation if self.reconciliation.is_due(Instant::now()) => {
                self.reconcile()
            }
            Scheduled::Reconciliation => {}
            Scheduled::HangUp(channel) => self.request(Request::hang_up(&channel, NORMAL)),
            Scheduled::AllowTransferRetry(line) => self.transfers.remove(&line),
            Scheduled::SecondCallTimeout(second) => self.on_consult_channel_ended(&second),
            Scheduled::DeliverChannelEnd(line) => self.deliver_withheld_end(&line),
            Scheduled::CheckRemoteCall(ended) => self.end_remote_call(ended),
            Scheduled::HangUpUnattended(line) => self.hang_up_for_requeue(&line),
            Scheduled::CheckOfflineEndpoint(endpoint, since) => {
                self.check_offline_holds(endpoint, since)
            }
            Scheduled::ReleaseAgents => {
                if let AsteriskState::Disconnected { refused_since: Some(since) } =
                    self.asterisk.state
                    && since.elapsed() >= EXITED_TIMEOUT
                {
                    self.release_agents_after_exit();
                }
            }
            Scheduled::Dial => self.on_dial_due(),
            Scheduled::Ivr(event) => self.on_ivr_event(event),
            Scheduled::ReviewRecordings => self.review_recordings(),
            Scheduled::PollErasures => self.poll_erasures(),
            Scheduled::ReadLookupRules => self.refresh_crm_rules(),
            Scheduled::PollClusterStatus => self.poll_cluster_status(),
            Scheduled::PollQueueClosures => self.poll_queue_closures(),
            Scheduled::CheckListeners => self.check_listeners(),
            Scheduled::CopyRecording(name) => self.archive.copy(name),
            Scheduled::CloseStreams(since) => {
                if !matches!(self.asterisk.state, AsteriskState::Connected) {
                    tokio::spawn(self.streams.current.detach(since));
                    self.close_streams();
                }
            }
            Scheduled::CheckOtherCall(line) => self.on_other_call_confirmed(&line),
            Scheduled::CheckHandOff(line) => self.renew_open_channel(&line),
        }
    }

    /// Closes the streams to the cluster while Asterisk is unreachable. Waiting callers keep their
    /// queue positions but are not offered to agents. The streams reopen once Asterisk has reported
    /// which calls remain.
    fn close_streams(&mut self) {
        self.streams.successor = None;
        let streams = self.open_ingress_streams();
        self.streams.replace(streams);
        self.reconciliation.cancel();
    }
}

async fn next_ingress_event(streams: &mut Option<Ingress>) -> IngressUpdate {
    match streams {
        Some(streams) => streams.next().await,
        None => std::future::pending().await,
    }
}

//! The Asterisk connector: routes events and commands between Asterisk, the cluster streams and the
//! calls.

mod arrivals;
mod asked_first;
mod asterisk;
mod cluster;
mod dial;
mod early_hang_ups;
mod errands;
mod far;
mod guard;
mod inquiries;
mod keys;
mod line_ends;
mod look_up;
mod nodes;
mod offline;
mod open_lines;
mod owners;
mod pairs;
mod phones;
mod players;
mod reconciliation;
mod recording;
mod retry;
mod streams;
mod transfer_fault;
mod transfers;

use std::collections::{BTreeMap, HashMap};
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use client::{Identity, Ingress, IngressNews, Timeline};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, Reattach};
use tokio::time::Instant;

use crate::ari::Request;
use crate::ari::cause::NORMAL;
use crate::call::{Act, Alarm, Asked, Call, Shared};
use crate::config::Config;
use crate::error::GatewayError;
use crate::island::SharedSide;
use crate::recordings::Archive;

use asterisk::{Asterisk, EXITED_TIMEOUT, Reach};
use errands::BackgroundRequests;
use far::Ended;
use look_up::NewCallers;
use nodes::Access;
use open_lines::OpenLines;
use owners::{ChannelOwners, UnownedChannels};
use phones::Phones;
use reconciliation::Reconciliation;
use streams::Streams;
use transfers::Transfers;

/// Interval at which the connector reconciles its calls with Asterisk's channels.
const RECONCILE_INTERVAL: Duration = Duration::from_secs(60);
/// Time allowed for Asterisk to finish writing a recording. The next review replaces a truncated
/// copy.
const RECORDING_WRITE_DELAY: Duration = Duration::from_secs(2);

/// A scheduled action.
enum Due {
    /// Fire a call's timer.
    Wake(String, Alarm),
    /// Reconcile the calls with Asterisk's channels.
    Reconciliation,
    /// Hang up a channel after its phone has heard a key's confirmation tone or a transfer's
    /// outcome, or after Asterisk has performed its transfer.
    HangUp(String),
    /// Close the cluster streams, so that callers who cannot be bridged are not offered.
    Leave,
    /// Check a phone's call outside the connector once it has lasted a moment.
    CheckOtherCall(String),
    /// Check a customer's channel shortly after its call handed it off.
    Stays(String),
    /// Allow a phone to retry a rejected transfer, or discard the state of its ended channel.
    AllowTransferRetry(String),
    /// Stop waiting for a phone's second call to end.
    SecondCallTimeout(String),
    /// Deliver the end of an agent's channel that was not part of a transfer to its call.
    DeliverChannelEnd(String),
    /// Check a conversation hosted by another site, whose channel to a local phone has ended.
    CheckRemoteCall(Ended),
    /// Hang up a channel to another site whose local phone did not wait for its transfer.
    NeedsAgent(String),
    /// Look for held customers whose agent's phone or trunk has been offline since this instant.
    CheckOfflineEndpoint(String, Instant),
    /// Release the agents after Asterisk has exited.
    FreeAgents,
    /// Review the recording files.
    Recordings,
    /// Read which queues use a CRM lookup.
    CardRules,
    /// Copy a recording.
    Copy(String),
}

/// The connector between one Asterisk and the cluster.
pub struct Connector {
    shared: Arc<Shared>,
    sides: SharedSide,
    cluster: Arc<Access>,
    streams: Streams,
    asterisk: Asterisk,
    reconciliation: Reconciliation,
    new_callers: NewCallers,
    /// Calls by contact id.
    calls: BTreeMap<String, Call>,
    owners: ChannelOwners,
    /// Maps each consultation to its customer's contact.
    questions: HashMap<String, String>,
    unowned: UnownedChannels,
    phones: Phones,
    open_lines: OpenLines,
    transfers: Transfers,
    archive: Archive,
    errands: BackgroundRequests,
    timeline: Timeline<Due>,
}

impl Connector {
    /// Discovers the cluster's nodes and starts connecting to Asterisk. While no node responds,
    /// callers hear music and eventually return to the dial plan.
    pub(crate) async fn start(
        config: Config,
        identity: Arc<Identity>,
        mut sides: SharedSide,
    ) -> Result<Self, GatewayError> {
        let side = sides.now.borrow_and_update().clone();
        let cluster = Access::find(identity, config.site.as_str(), side).await?;
        let errands = BackgroundRequests::default();
        let begun = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        let begun = u32::try_from(begun.as_secs()).unwrap_or(u32::MAX / 2);
        let mut timeline = Timeline::default();
        timeline.note(Instant::now(), Due::CardRules);
        Ok(Self {
            streams: Streams::new(cluster.open_streams(config.waiting.patience, &sides)),
            asterisk: Asterisk::new(&config),
            reconciliation: Reconciliation::default(),
            new_callers: NewCallers::new(&config),
            calls: BTreeMap::new(),
            owners: ChannelOwners::default(),
            questions: HashMap::new(),
            unowned: UnownedChannels::default(),
            phones: Phones::new(cluster.endpoints.clone(), &sides),
            open_lines: OpenLines::default(),
            transfers: Transfers::default(),
            archive: recording::archive(&config, errands.does.clone()),
            errands,
            timeline,
            sides,
            cluster: Arc::new(cluster),
            shared: Arc::new(Shared { config, begun }),
        })
    }

    /// Runs until `stop` completes. Calls stay up in Asterisk, and the next connector resumes them.
    pub async fn run(mut self, stop: impl Future<Output = ()>) -> Result<(), GatewayError> {
        let mut stop = pin!(stop);
        loop {
            tokio::select! {
                heard = self.asterisk.link.next() => self.on_asterisk_message(heard)?,
                // The first stream claims the recovered calls, so reconciliation must finish first.
                news = self.streams.current.next(), if self.reconciliation.is_known() => self.on_cluster_event(news),
                news = next_ingress_event(&mut self.streams.successor), if self.reconciliation.is_known() => self.on_successor_event(news),
                Ok(()) = self.sides.now.changed() => self.go_over(),
                Some(done) = self.errands.done.recv() => self.on_request_done(done),
                Some(news) = self.phones.agent_news.recv() => self.on_phone_agent_event(news),
                () = self.timeline.wait() => {
                    if let Some(due) = self.timeline.due(Instant::now()) {
                        self.on_deadline(due);
                    }
                }
                () = &mut stop => return Ok(()),
            }
        }
    }

    fn ask(&mut self, request: Request) {
        let about = request.subject().to_owned();
        self.asterisk.link.ask(&about, request);
    }

    fn tell(&mut self, command: Command) {
        self.streams.tell(command);
    }

    // -- Calls ------------------------------------------------------------------------------------------

    fn take_in(&mut self, call: Call) {
        let contact = call.contact().to_owned();
        self.calls.insert(contact.clone(), call);
        self.with_call(&contact, |_| {});
    }

    /// Returns the call that owns a channel.
    fn call_for_channel(&self, line: &str) -> Option<&Call> {
        self.owners.get(line).and_then(|contact| self.calls.get(contact))
    }

    fn with_owner(&mut self, id: &str, tell: impl FnOnce(&mut Call, &str)) {
        if let Some(contact) = self.owners.get(id).cloned() {
            self.with_call(&contact, |call| tell(call, id));
        }
    }

    /// Applies `tell` to a call, then executes the call's actions.
    fn with_call(&mut self, contact: &str, tell: impl FnOnce(&mut Call)) {
        let Some(call) = self.calls.get_mut(contact) else { return };
        tell(call);
        for act in call.acts() {
            self.act(contact, act);
        }
    }

    fn act(&mut self, contact: &str, act: Act) {
        match &act {
            Act::Ask(request, _) => tracing::debug!(contact, asks = request.words()),
            // Keep customer data out of the log.
            Act::Submit(Command::Enqueue(new)) => tracing::debug!(contact, enters = new.queue),
            Act::Submit(command) => tracing::debug!(contact, tells = ?command),
            Act::Work(command) => tracing::debug!(contact, works = ?command),
            _ => {}
        }
        match act {
            Act::Ask(request, asked) => {
                let request = self.protect(request);
                let about = request.rings().unwrap_or(contact).to_owned();
                let number = self.asterisk.link.ask(&about, request);
                if asked != Asked::Nothing {
                    self.asterisk.asked.insert(number, (contact.to_owned(), asked));
                }
            }
            Act::Submit(Command::Enqueue(new)) => self.enter(new),
            Act::Submit(command) => self.tell(command),
            Act::Work(command) => self.work(contact, command),
            Act::Wake(after, alarm) => {
                self.timeline.note(Instant::now() + after, Due::Wake(contact.to_owned(), alarm));
            }
            Act::NotifyTransferred(line) => self.notify_transfer_success(line),
            Act::Own(id) => self.owners.insert(id, contact),
            Act::RouteContactEvents(question) => {
                self.streams.current.hold(&question, None);
                self.questions.insert(question, contact.to_owned());
            }
            Act::LookUpEstimate => self.look_up_estimate(contact),
            Act::LookUpNumber(token) => self.look_up_number(contact, token),
            Act::LookUpAgentlessHandling(token) => self.look_up_agentless_handling(contact, token),
            Act::LookUpPhoneHold(phone) => self.look_up_phone_hold(contact, phone),
            Act::LookUpExternalNumber(question) => self.look_up_external_number(contact, question),
            Act::Pair { bridge, lines } => {
                lines.iter().for_each(|line| self.schedule_channel_check(line));
                self.unowned.pairs.add(&bridge, lines);
            }
            Act::Record(part) => self.look_up_recording(contact, part),
            Act::Recorded(name) => {
                self.timeline.note(Instant::now() + RECORDING_WRITE_DELAY, Due::Copy(name));
            }
            Act::Claim => {
                let token = self.calls.get(contact).and_then(Call::talks_by);
                let held = stored::HeldContact { contact: contact.to_owned(), token };
                let questions = self.questions.iter().filter(|(_, about)| *about == contact);
                let asked = questions.map(|(question, _)| stored::HeldContact {
                    contact: question.clone(),
                    token: None,
                });
                let contacts = std::iter::once(held).chain(asked).collect();
                self.tell(Command::Reattach(Reattach { contacts }));
            }
            Act::Reenqueue { line, arrival } => {
                self.forget(contact);
                self.enters_anew(contact, line, arrival);
            }
            Act::ReportPhoneInUse => self.on_untracked_conversation(contact),
            Act::Forget => self.forget(contact),
        }
    }

    fn forget(&mut self, contact: &str) {
        self.calls.remove(contact);
        self.streams.current.forget(contact);
        self.streams.forget_hang_up(contact);
        self.questions.retain(|_, about| about != contact);
    }

    fn on_deadline(&mut self, due: Due) {
        match due {
            Due::Wake(contact, alarm) => self.with_call(&contact, |call| call.on_timer(alarm)),
            Due::Reconciliation if self.reconciliation.is_due(Instant::now()) => self.reconcile(),
            Due::Reconciliation => {}
            Due::HangUp(channel) => self.ask(Request::hang_up(&channel, NORMAL)),
            Due::AllowTransferRetry(line) => self.transfers.forget(&line),
            Due::SecondCallTimeout(second) => self.second_is_over(&second),
            Due::DeliverChannelEnd(line) => self.deliver_withheld_end(&line),
            Due::CheckRemoteCall(ended) => self.end_remote_call(ended),
            Due::NeedsAgent(line) => self.hang_up_for_requeue(&line),
            Due::CheckOfflineEndpoint(endpoint, since) => self.check_offline_holds(endpoint, since),
            Due::FreeAgents => {
                if let Reach::Away { refused_since: Some(since) } = self.asterisk.reach
                    && since.elapsed() >= EXITED_TIMEOUT
                {
                    self.release_agents_after_exit();
                }
            }
            Due::Recordings => self.review_recordings(),
            Due::CardRules => self.refresh_crm_rules(),
            Due::Copy(name) => self.archive.copy(name),
            Due::Leave if matches!(self.asterisk.reach, Reach::Connected) => {}
            Due::Leave => self.leave(),
            Due::CheckOtherCall(line) => self.lasts(&line),
            Due::Stays(line) => self.renew_open_channel(&line),
        }
    }

    /// Closes the cluster streams. Callers keep their queue positions but are not offered. The
    /// streams reopen once the remaining calls are known.
    fn leave(&mut self) {
        self.streams.successor = None;
        let streams = self.open_ingress_streams();
        self.streams.replace(streams);
        self.reconciliation.forget();
    }
}

async fn next_ingress_event(streams: &mut Option<Ingress>) -> IngressNews {
    match streams {
        Some(streams) => streams.next().await,
        None => std::future::pending().await,
    }
}

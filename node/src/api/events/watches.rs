//! The `Watches` service: event subscriptions that resume from a token.
//!
//! A watch is a cursor into the node's event ring buffer and is read only when the connection has
//! capacity, so a slow reader costs one cursor and one message. A watch that falls behind the ring
//! reads the event files block by block until it has caught up. If the files no longer cover its
//! cursor either, the watch ends as compacted.

use std::cell::LazyCell;
use std::collections::VecDeque;
use std::marker::PhantomData;
use std::sync::Arc;

use acd::codec::{channel_to_stored, event_to_stored};
use acd::event::{ContactEvent, Event};
use acd::ids::{ContactId, PrincipalId};
use acd::time::{LogTime, Millis};
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::api::v1::watch_response::{Ended as Over, Entry, News, OfferedContact, Started, Why};
use proto::api::v1::watches_server::Watches;
use storage::events::{EntryEvents, EventStore, EventsGone, names_erased_customer};
use storage::records::{ErasedCustomers, RecordStore};
use tonic::{Request, Response, Status};

use crate::api::auth::denial::Denial;
use crate::api::auth::permissions::{READER_ROLES, scope_of};
use crate::api::auth::visibility::{ScopedEventFilter, VisibleScope, is_live_contact_in_scope};
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::intake::authenticated_caller;
use crate::api::reads::audit_customer_read;
use crate::errors;
use crate::node::Node;
use crate::replica::{ReplicaState, Watch, WatchEnd, WatchToken};

/// Target size of the events in one message, in bytes; a single event may be larger. Flushing a
/// queue can put 100,000 events into one entry, and clients accept 4 MiB by default.
const MESSAGE_BYTES: usize = 256 << 10;
/// Interval, in log time, at which a scoped watcher with no matching events is sent the cursor.
/// Events expire, and a watcher that resumes from an expired cursor has to start over.
const CURSOR_INTERVAL: Millis = Millis::seconds(10);
/// The gRPC path of `Watches.Watch`, as listed in the access table.
const WATCH_PATH: &str = "/quorumcall.api.v1.Watches/Watch";
/// Maximum number of event kinds in a watch filter, including duplicates.
const KINDS_MAX: usize = 64;

pub(crate) struct WatchesService<RT: AsyncRuntime>(
    pub(crate) Node<RT>,
    pub(crate) Arc<RecordStore>,
);

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Watches for WatchesService<RT> {
    type WatchStream = BoxStream<'static, Result<api::WatchResponse, Status>>;

    async fn watch(
        &self,
        request: Request<api::WatchRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let caller = authenticated_caller(&request)?;
        let api::WatchRequest { after, filter } = request.into_inner();
        let kinds = EventKindSet::parse(&filter.unwrap_or_default().kinds)?;
        if kinds.has_customer_data() {
            ensure_erasures_applied(&self.0).await?;
            audit_customer_read(&self.0, &caller, None, None).await?;
        }
        let state = self.0.state();
        let begin = |watch: Watch| OpenWatch::<RT> {
            principal: caller.principal,
            last_sent: watch.token(),
            state: state.clone(),
            watch,
            events: self.0.events().clone(),
            records: self.1.clone(),
            backlog: VecDeque::new(),
            kinds,
            entry: None,
            last_message_at: LogTime(0),
            erased_until: None,
            reported_erasure: 0,
            runtime: PhantomData,
        };
        let next = match after {
            None => WatchStreamState::Begin(begin(state.watch(|_| ()).1)),
            Some(api::Token { epoch, index }) => {
                let token = WatchToken { epoch, index };
                match state.resume::<RT>(token).await {
                    Ok(watch) => WatchStreamState::Begin(begin(watch)),
                    Err(WatchEnd::Compacted) => match state.watch_behind(token).map(begin) {
                        Some(mut telling) => match telling.read_from_files().await {
                            Ok(()) => WatchStreamState::Begin(telling),
                            Err(WatchEnd::Compacted) => WatchStreamState::Ending(
                                self.earliest_cursor(),
                                WatchEnd::Compacted,
                            ),
                            Err(why) => WatchStreamState::Ending(token, why),
                        },
                        None => {
                            WatchStreamState::Ending(self.earliest_cursor(), WatchEnd::Compacted)
                        }
                    },
                    Err(why) => WatchStreamState::Ending(token, why),
                }
            }
        };
        Ok(Response::new(Box::pin(stream::unfold(next, WatchStreamState::next_message))))
    }
}

impl<RT: AsyncRuntime> WatchesService<RT> {
    /// Returns the earliest cursor after which this node has all events.
    fn earliest_cursor(&self) -> WatchToken {
        let now = self.0.state().watch(|_| ()).1.token();
        let retained_after = self.0.events().contiguous_after();
        WatchToken {
            index: retained_after.map_or(now.index, |retained_after| retained_after.min(now.index)),
            ..now
        }
    }
}

enum WatchStreamState<RT> {
    Begin(OpenWatch<RT>),
    Streaming(OpenWatch<RT>),
    Ending(WatchToken, WatchEnd),
    Finished,
}

impl<RT: AsyncRuntime> WatchStreamState<RT> {
    async fn next_message(self) -> Option<(Result<api::WatchResponse, Status>, Self)> {
        match self {
            Self::Begin(telling) => {
                let message = message(telling.last_sent, News::Started(Started {}));
                Some((Ok(message), Self::Streaming(telling)))
            }
            Self::Streaming(mut telling) => match telling.next_message().await {
                Ok(news) => Some((Ok(news), Self::Streaming(telling))),
                Err(WatchStopReason::Ended(why)) => {
                    Some((Ok(ended_response(telling.last_sent, why)), Self::Finished))
                }
                Err(WatchStopReason::Unauthorised(why)) => {
                    Some((Err(why.status(WATCH_PATH)), Self::Finished))
                }
            },
            Self::Ending(token, why) => Some((Ok(ended_response(token, why)), Self::Finished)),
            Self::Finished => None,
        }
    }
}

/// Why an open watch ends.
enum WatchStopReason {
    /// No further event can be sent.
    Ended(WatchEnd),
    /// The watcher is no longer authorised.
    Unauthorised(Denial),
}

/// An open event subscription (watch).
struct OpenWatch<RT> {
    principal: PrincipalId,
    state: ReplicaState,
    /// The cursor after the last entry read, whether from the in-memory ring buffer or from event
    /// files.
    watch: Watch,
    events: Arc<EventStore>,
    records: Arc<RecordStore>,
    /// The events of log entries that were read from event files and not yet sent.
    backlog: VecDeque<Arc<EntryEvents>>,
    kinds: EventKindSet,
    /// The cursor of the last log entry whose events were all sent or were all outside the
    /// watcher's scope.
    last_sent: WatchToken,
    /// Log time of the last message.
    last_message_at: LogTime,
    /// The log entry whose events are partially sent, and the number of its events already
    /// processed.
    entry: Option<(Arc<EntryEvents>, usize)>,
    /// The log time up to which events of erased customers may have been withheld, to be reported
    /// in the next message.
    erased_until: Option<LogTime>,
    /// The log index of the latest erasure that was reported for reads from event files.
    reported_erasure: u64,
    runtime: PhantomData<fn() -> RT>,
}

impl<RT: AsyncRuntime> OpenWatch<RT> {
    /// Returns the events of the next log entry, from the in-memory ring buffer or from event
    /// files.
    async fn next_entry(&mut self) -> Result<Arc<EntryEvents>, WatchEnd> {
        loop {
            if let Some(entry) = self.backlog.pop_front() {
                self.watch.skip_past(entry.index);
                return Ok(entry);
            }
            match self.watch.next().await {
                Err(WatchEnd::Compacted) => self.read_from_files().await?,
                next => return next,
            }
        }
    }

    /// Reads from disk the events that the in-memory ring buffer no longer holds.
    async fn read_from_files(&mut self) -> Result<(), WatchEnd> {
        let at = self.watch.token();
        // A token from another epoch is meaningless in this one.
        self.state.watch_behind(at).ok_or(WatchEnd::Compacted)?;
        // Capture this before reading: the files and their write queue cover everything up to this
        // index.
        let applied = self.state.last_applied();
        let events = self.events.clone();
        let read = RT::spawn_blocking(move || events.read_after(at.index)).await;
        let read = read.map_err(|_| WatchEnd::Closed)?.map_err(|EventsGone| WatchEnd::Compacted)?;
        if read.is_empty() {
            self.watch.skip_past(applied);
        }
        self.backlog = read.into();
        self.note_purged_events(at.index);
        Ok(())
    }

    /// Notes that the event files after log index `cursor` may lack events, if a customer was
    /// erased since. Purged events leave no trace, so the erasure itself is the only evidence.
    fn note_purged_events(&mut self, cursor: u64) {
        let view = self.state.view();
        let erasure = ErasedCustomers::by(view.centre()).latest_index();
        if self.kinds.has_customer_data() && erasure > cursor.max(self.reported_erasure) {
            self.reported_erasure = erasure;
            self.erased_until = Some(view.centre().now());
        }
    }

    /// Returns the next message, which holds at least one event or just a new cursor.
    async fn next_message(&mut self) -> Result<api::WatchResponse, WatchStopReason> {
        loop {
            let (entry, from) = match self.entry.take() {
                Some(partial) => partial,
                None => {
                    let entry = self.next_entry().await.map_err(WatchStopReason::Ended)?;
                    let stamp = entry.timestamp;
                    match self.filter_visible(entry).await? {
                        Some(entry) => (entry, 0),
                        None => {
                            self.last_sent = self.watch.token();
                            if stamp.since(self.last_message_at) < CURSOR_INTERVAL {
                                continue;
                            }
                            self.last_message_at = stamp;
                            let erased_until_ms = self.erased_until.take().map(|until| until.0);
                            let news =
                                Entry { stamp_ms: stamp.0, erased_until_ms, ..Entry::default() };
                            return Ok(message(self.last_sent, News::Entry(news)));
                        }
                    }
                }
            };
            let (events, offered, upto) = self.select_events(&entry, from);
            let erased_until_ms = self.erased_until.take().map(|until| until.0);
            if events.is_empty() && erased_until_ms.is_none() {
                continue;
            }
            let more = upto < entry.events.len();
            if !more {
                self.last_sent = self.watch.token();
            }
            self.last_message_at = entry.timestamp;
            let news =
                Entry { stamp_ms: entry.timestamp.0, events, more, erased_until_ms, offered };
            if more {
                self.entry = Some((entry, upto));
            }
            return Ok(message(self.last_sent, News::Entry(news)));
        }
    }

    /// Filters an entry to the events that the watcher may see. Returns `None` if none remain.
    async fn filter_visible(
        &self,
        entry: Arc<EntryEvents>,
    ) -> Result<Option<Arc<EntryEvents>>, WatchStopReason> {
        // Recheck the role: this entry may have revoked it, or it may have expired since the last
        // entry.
        let visible_scope = VisibleScope::for_principal(&self.principal, READER_ROLES, &self.state)
            .map_err(WatchStopReason::Unauthorised)?;
        if visible_scope.allows_all(&entry.events) {
            return Ok(Some(entry));
        }
        let (records, kinds) = (self.records.clone(), self.kinds);
        let chosen = RT::spawn_blocking(move || {
            let mut choice = ScopedEventFilter::new(visible_scope, records);
            let selected = |event: &Event| {
                let is_included = kinds.contains(event) && choice.check_visible(event);
                is_included.then(|| choice.redact(event).into_owned())
            };
            let events = entry.events.iter().filter_map(selected).collect();
            EntryEvents::of(entry.index, entry.timestamp, events)
        });
        chosen.await.map_err(|_| WatchStopReason::Ended(WatchEnd::Closed))
    }

    /// Returns the events for one message, the contacts that they offer, and the offset of the next
    /// event to send or the end of the entry. Withholds, and notes, the closing events of erased
    /// customers.
    fn select_events(
        &mut self,
        entry: &EntryEvents,
        from: usize,
    ) -> (Vec<proto::stored::v1::Event>, Vec<OfferedContact>, usize) {
        let (mut selected, mut offered) = (Vec::new(), Vec::new());
        let mut bytes = 0;
        let forgotten = LazyCell::new(|| ErasedCustomers::by(self.state.view().centre()));
        for (at, event) in entry.events.iter().enumerate().skip(from) {
            let is_over = matches!(event, Event::Contact { what: ContactEvent::Closed(_), .. });
            if !self.kinds.contains(event) {
                continue;
            }
            if is_over && names_erased_customer(&forgotten, entry.index, event) {
                self.erased_until = self.erased_until.max(Some(entry.timestamp));
                continue;
            }
            if bytes >= MESSAGE_BYTES {
                return (selected, offered, at);
            }
            if let Event::Contact { contact, what: ContactEvent::Offered { .. } } = event
                && let Some(details) = self.offered_contact(contact, entry.timestamp)
            {
                bytes += details.encoded_len();
                offered.push(details);
            }
            let event = event_to_stored(event);
            bytes += event.encoded_len();
            selected.push(event);
        }
        (selected, offered, entry.events.len())
    }

    /// Returns the details of an offered contact, if it is still live and in the watcher's scope.
    /// They come from the state, so retained offers hold no customer data that erasure could miss.
    fn offered_contact(&self, id: &ContactId, offered_at: LogTime) -> Option<OfferedContact> {
        let view = self.state.view();
        let centre = view.centre();
        // A watcher that has just lost its role is disconnected at the next entry.
        let scope = scope_of(centre, &self.principal, READER_ROLES).ok()?;
        // A later contact may have reused the id.
        let contact = centre.contact(id).filter(|contact| contact.arrived <= offered_at)?;
        is_live_contact_in_scope(&scope, centre, contact).then(|| OfferedContact {
            id: id.as_str().to_owned(),
            seq: contact.seq.0,
            channel: channel_to_stored(&contact.channel),
            priority: u32::from(contact.priority.get()),
            arrived_ms: contact.arrived.0,
            attributes: contact.attributes.as_bytes().to_vec().into(),
        })
    }
}

fn message(token: WatchToken, news: News) -> api::WatchResponse {
    let WatchToken { epoch, index } = token;
    api::WatchResponse { token: Some(api::Token { epoch, index }), news: Some(news) }
}

fn ended_response(token: WatchToken, why: WatchEnd) -> api::WatchResponse {
    let why = match why {
        WatchEnd::Compacted => Why::Compacted,
        WatchEnd::Behind => Why::Behind,
        WatchEnd::Closed => Why::NodeEnding,
    };
    message(token, News::Ended(Over { why: why.into() }))
}

/// A set of event kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EventKindSet(u32);

impl EventKindSet {
    /// Parses a watch request's list of event kinds. An empty list selects all kinds.
    pub(crate) fn parse(kinds: &[i32]) -> Result<Self, Status> {
        if kinds.is_empty() {
            return Ok(Self(u32::MAX));
        }
        if kinds.len() > KINDS_MAX {
            return Err(errors::invalid_argument(error_text!(
                "watch-too-many-kinds",
                max = KINDS_MAX
            )));
        }
        kinds.iter().try_fold(Self(0), |Self(set), number| match Kind::try_from(*number) {
            Ok(Kind::Unspecified) | Err(_) => {
                Err(errors::invalid_argument(error_text!("watch-kind-unsupported", number)))
            }
            Ok(kind) => Ok(Self(set | 1 << kind as u32)),
        })
    }

    /// Returns whether events of these kinds can contain customer data.
    pub(crate) fn has_customer_data(self) -> bool {
        self.0 & 1 << Kind::Contact as u32 != 0
    }

    pub(crate) fn contains(self, event: &Event) -> bool {
        let kind = match event {
            // The digits may be an account number or a PIN.
            Event::Contact { what: ContactEvent::DtmfRequested { .. }, .. } => return false,
            Event::Contact { .. } => Kind::Contact,
            Event::Agent { .. } => Kind::Agent,
            Event::Site { .. }
            | Event::DrainDeadline { .. }
            | Event::DrillStarted { .. }
            | Event::DrillAborted { .. }
            | Event::DrillEnded { .. }
            | Event::NodeAdded { .. }
            | Event::NodeRoleChanged { .. }
            | Event::NodeLeaving { .. }
            | Event::TokenEnded { .. }
            | Event::NodeRemoved { .. }
            | Event::NodeLost { .. }
            | Event::IngressStreams { .. }
            | Event::TermStarted { .. }
            | Event::TimeSet { .. }
            | Event::Checkpoint { .. }
            | Event::Diverged { .. }
            | Event::VersionRaised { .. }
            | Event::VersionUnknown { .. } => Kind::Cluster,
            Event::QueueClosed { .. } | Event::QueueReopened { .. } | Event::Config { .. } => {
                Kind::Config
            }
            Event::Alarm(_) => Kind::Alarm,
            Event::Identity { .. } => Kind::Identity,
            Event::Audit(_) => Kind::Audit,
        };
        self.0 & 1 << kind as u32 != 0
    }
}

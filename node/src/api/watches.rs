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

use acd::codec::event_to_stored;
use acd::event::{ContactEvent, Event};
use acd::ids::PrincipalId;
use acd::time::{LogTime, Millis};
use futures::stream::{self, BoxStream};
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::api::v1::watch_response::{Ended as Over, Entry, News, Started, Why};
use proto::api::v1::watches_server::Watches;
use tonic::{Request, Response, Status};

use super::caught_up::knows_erased;
use super::intake::who;
use super::permissions::READER_ROLES;
use super::reads::audit_customer_read;
use super::sight::{Choice, VisibleScope};
use crate::node::Node;
use crate::replica::{Ended, State, Token, Watch};
use crate::storage::events::{EntryEvents, EventStore, Gone, names_erased_customer};
use crate::storage::records::{Forgotten, RecordStore};

/// Target size of the events in one message, in bytes; a single event may be larger. Flushing a
/// queue can put 100,000 events into one entry, and clients accept 4 MiB by default.
const MESSAGE_BYTES: usize = 256 << 10;
/// Interval, in log time, at which a scoped watcher with no matching events is sent the cursor.
/// Events expire, and a watcher that resumes from an expired cursor has to start over.
const CURSOR_INTERVAL: Millis = Millis::seconds(10);
/// The method's path in the access table.
const WATCH: &str = "/quorumcall.api.v1.Watches/Watch";
/// Maximum number of kinds in a filter, including duplicates.
const KINDS_MAX: usize = 64;

pub(super) struct WatchesService<RT: AsyncRuntime>(
    pub(super) Node<RT>,
    pub(super) Arc<RecordStore>,
);

#[tonic::async_trait]
impl<RT: AsyncRuntime> Watches for WatchesService<RT> {
    type WatchStream = BoxStream<'static, Result<api::WatchResponse, Status>>;

    async fn watch(
        &self,
        request: Request<api::WatchRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let caller = who(&request)?;
        let api::WatchRequest { after, filter } = request.into_inner();
        let kinds = EventKindSet::parse(&filter.unwrap_or_default().kinds)?;
        if kinds.has_customer_data() {
            knows_erased(&self.0).await?;
            audit_customer_read(&self.0, &caller, None, None).await?;
        }
        let state = self.0.state();
        let begin = |watch: Watch| OpenWatch::<RT> {
            principal: caller.principal,
            told: watch.token(),
            state: state.clone(),
            watch,
            events: self.0.events().clone(),
            records: self.1.clone(),
            read: VecDeque::new(),
            kinds,
            entry: None,
            heard: LogTime(0),
            runtime: PhantomData,
        };
        let next = match after {
            None => WatchStreamState::Begin(begin(state.watch(|_| ()).1)),
            Some(api::Token { epoch, index }) => {
                let token = Token { epoch, index };
                match state.resume::<RT>(token).await {
                    Ok(watch) => WatchStreamState::Begin(begin(watch)),
                    Err(Ended::Compacted) => match state.watch_behind(token).map(begin) {
                        Some(mut telling) => match telling.read_from_files().await {
                            Ok(()) => WatchStreamState::Begin(telling),
                            Err(Ended::Compacted) => {
                                WatchStreamState::Over(self.earliest_cursor(), Ended::Compacted)
                            }
                            Err(why) => WatchStreamState::Over(token, why),
                        },
                        None => WatchStreamState::Over(self.earliest_cursor(), Ended::Compacted),
                    },
                    Err(why) => WatchStreamState::Over(token, why),
                }
            }
        };
        Ok(Response::new(Box::pin(stream::unfold(next, WatchStreamState::message))))
    }
}

impl<RT: AsyncRuntime> WatchesService<RT> {
    /// Returns the earliest cursor after which this node has all events.
    fn earliest_cursor(&self) -> Token {
        let now = self.0.state().watch(|_| ()).1.token();
        let kept = self.0.events().contiguous_after();
        Token { index: kept.map_or(now.index, |kept| kept.min(now.index)), ..now }
    }
}

enum WatchStreamState<RT> {
    Begin(OpenWatch<RT>),
    Streaming(OpenWatch<RT>),
    Over(Token, Ended),
    Nothing,
}

impl<RT: AsyncRuntime> WatchStreamState<RT> {
    async fn message(self) -> Option<(Result<api::WatchResponse, Status>, Self)> {
        match self {
            Self::Begin(telling) => {
                let message = message(telling.told, News::Started(Started {}));
                Some((Ok(message), Self::Streaming(telling)))
            }
            Self::Streaming(mut telling) => match telling.next().await {
                Ok(news) => Some((Ok(news), Self::Streaming(telling))),
                Err(WatchStopReason::Ended(why)) => {
                    Some((Ok(ended_response(telling.told, why)), Self::Nothing))
                }
                Err(WatchStopReason::Dismissed(why)) => {
                    let words = format!("{WATCH} {why}");
                    Some((Err(Status::permission_denied(words)), Self::Nothing))
                }
            },
            Self::Over(token, why) => Some((Ok(ended_response(token, why)), Self::Nothing)),
            Self::Nothing => None,
        }
    }
}

/// Why an open watch ends.
enum WatchStopReason {
    /// No further event can be sent.
    Ended(Ended),
    /// The watcher is no longer authorised.
    Dismissed(String),
}

/// An open watch.
struct OpenWatch<RT> {
    principal: PrincipalId,
    state: State,
    /// The cursor after the last entry read from the ring or from files.
    watch: Watch,
    events: Arc<EventStore>,
    records: Arc<RecordStore>,
    /// Entries read from files and not yet sent.
    read: VecDeque<Arc<EntryEvents>>,
    kinds: EventKindSet,
    /// The last entry that was sent completely or is entirely out of the watcher's scope.
    told: Token,
    /// Log time of the last message.
    heard: LogTime,
    /// The partially sent entry and the number of its events already processed.
    entry: Option<(Arc<EntryEvents>, usize)>,
    runtime: PhantomData<fn() -> RT>,
}

impl<RT: AsyncRuntime> OpenWatch<RT> {
    /// Returns the next entry, from the ring or from files.
    async fn next_entry(&mut self) -> Result<Arc<EntryEvents>, Ended> {
        loop {
            if let Some(entry) = self.read.pop_front() {
                self.watch.skip_past(entry.index);
                return Ok(entry);
            }
            match self.watch.next().await {
                Err(Ended::Compacted) => self.read_from_files().await?,
                next => return next,
            }
        }
    }

    /// Reads from files the events that the ring no longer holds.
    async fn read_from_files(&mut self) -> Result<(), Ended> {
        let at = self.watch.token();
        // A token from another epoch is meaningless in this one.
        self.state.watch_behind(at).ok_or(Ended::Compacted)?;
        // Capture this before reading: the files and their write queue cover everything up to this
        // index.
        let applied = self.state.last_applied();
        let events = self.events.clone();
        let read = RT::spawn_blocking(move || events.after(at.index)).await;
        let read = read.map_err(|_| Ended::Closed)?.map_err(|Gone| Ended::Compacted)?;
        if read.is_empty() {
            self.watch.skip_past(applied);
        }
        self.read = read.into();
        Ok(())
    }

    /// Returns the next message, which holds at least one event or just a new cursor.
    async fn next(&mut self) -> Result<api::WatchResponse, WatchStopReason> {
        loop {
            let (entry, from) = match self.entry.take() {
                Some(begun) => begun,
                None => {
                    let entry = self.next_entry().await.map_err(WatchStopReason::Ended)?;
                    let stamp = entry.stamp;
                    match self.filter_visible(entry).await? {
                        Some(entry) => (entry, 0),
                        None => {
                            self.told = self.watch.token();
                            if stamp.since(self.heard) < CURSOR_INTERVAL {
                                continue;
                            }
                            self.heard = stamp;
                            let news = Entry { stamp_ms: stamp.0, ..Entry::default() };
                            return Ok(message(self.told, News::Entry(news)));
                        }
                    }
                }
            };
            let (events, upto) = self.events(&entry, from);
            if events.is_empty() {
                continue;
            }
            let more = upto < entry.events.len();
            if !more {
                self.told = self.watch.token();
            }
            self.heard = entry.stamp;
            let news = Entry { stamp_ms: entry.stamp.0, events, more };
            if more {
                self.entry = Some((entry, upto));
            }
            return Ok(message(self.told, News::Entry(news)));
        }
    }

    /// Filters an entry to the events that the watcher may see. Returns `None` if none remain.
    async fn filter_visible(
        &self,
        entry: Arc<EntryEvents>,
    ) -> Result<Option<Arc<EntryEvents>>, WatchStopReason> {
        // Recheck the role: this entry may have revoked it, or it may have expired since the last
        // entry.
        let sight = VisibleScope::of(&self.principal, READER_ROLES, &self.state)
            .map_err(WatchStopReason::Dismissed)?;
        if sight.has_all(&entry.events) {
            return Ok(Some(entry));
        }
        let (records, kinds) = (self.records.clone(), self.kinds);
        let chosen = RT::spawn_blocking(move || {
            let mut choice = Choice::new(sight, records);
            let told = |event: &Event| {
                let is_told = kinds.has(event) && choice.has(event);
                is_told.then(|| choice.told(event).into_owned())
            };
            let events = entry.events.iter().filter_map(told).collect();
            EntryEvents::of(entry.index, entry.stamp, events)
        });
        chosen.await.map_err(|_| WatchStopReason::Ended(Ended::Closed))
    }

    /// Returns the events for one message, and the offset of the next event to send or the end of
    /// the entry.
    fn events(&self, entry: &EntryEvents, from: usize) -> (Vec<proto::stored::v1::Event>, usize) {
        let mut told = Vec::new();
        let mut bytes = 0;
        let forgotten = LazyCell::new(|| Forgotten::by(self.state.view().centre()));
        for (at, event) in entry.events.iter().enumerate().skip(from) {
            let is_over = matches!(event, Event::Contact { what: ContactEvent::Closed(_), .. });
            let is_told = self.kinds.has(event)
                && !(is_over && names_erased_customer(&forgotten, entry.index, event));
            if !is_told {
                continue;
            }
            if bytes >= MESSAGE_BYTES {
                return (told, at);
            }
            let event = event_to_stored(event);
            bytes += event.encoded_len();
            told.push(event);
        }
        (told, entry.events.len())
    }
}

fn message(token: Token, news: News) -> api::WatchResponse {
    let Token { epoch, index } = token;
    api::WatchResponse { token: Some(api::Token { epoch, index }), news: Some(news) }
}

fn ended_response(token: Token, why: Ended) -> api::WatchResponse {
    let why = match why {
        Ended::Compacted => Why::Compacted,
        Ended::Behind => Why::Behind,
        Ended::Closed => Why::NodeEnding,
    };
    message(token, News::Ended(Over { why: why.into() }))
}

/// A set of event kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct EventKindSet(u32);

impl EventKindSet {
    /// Parses a filter. An empty list selects all kinds.
    pub(super) fn parse(kinds: &[i32]) -> Result<Self, Status> {
        if kinds.is_empty() {
            return Ok(Self(u32::MAX));
        }
        if kinds.len() > KINDS_MAX {
            return Err(Status::invalid_argument(format!(
                "a filter can list at most {KINDS_MAX} event kinds"
            )));
        }
        kinds.iter().try_fold(Self(0), |Self(set), number| match Kind::try_from(*number) {
            Ok(Kind::Unspecified) | Err(_) => {
                let words = format!("event kind {number} is not supported by this version");
                Err(Status::invalid_argument(words))
            }
            Ok(kind) => Ok(Self(set | 1 << kind as u32)),
        })
    }

    /// Returns whether events of these kinds can contain customer data.
    pub(super) fn has_customer_data(self) -> bool {
        self.0 & 1 << Kind::Contact as u32 != 0
    }

    pub(super) fn has(self, event: &Event) -> bool {
        let kind = match event {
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

//! The Raft network layer: peer connections and the Raft RPCs sent over them.

use std::collections::BTreeMap;
use std::future::Future;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{self, BoxStream};
use futures::{Stream, StreamExt};
use hyper::Uri;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::RPCOption;
use openraft::network::v2::RaftNetworkV2;
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{OptionalSend, RaftNetworkFactory};
use openraft_rt::{AsyncRuntime, Select2};
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::islands_client::IslandsClient;
use proto::peer::v1::backup_uploader_client::BackupUploaderClient;
use proto::peer::v1::peer_client::PeerClient as Grpc;
use proto::peer::v1::recording_holder_client::RecordingHolderClient;
use storage::Snapshot;

use super::acknowledged::AckedPositions;
use super::boots::BootTracker;
use super::commits::piggyback_commits;
use super::convert;
use super::log_match::LogMatcher;
use super::members::{MemberDirectory, headers};
use super::pacer::{InFlightAppends, Pacer};
use super::snapshot_sender::send_snapshot;
use crate::drill::{Fence, PeerFence};
use crate::environment::{BoxByteStream, Connector};
use crate::identity::{self, ClusterId, Credentials};
use crate::log_time::LogClock;
use crate::raft::stored::vote_from_stored;
use crate::raft::{LogId, Member, NodeId, Types, Vote};
use crate::rpc::{Channel, ClientTls, DialConfig, Timer};

/// Maximum peer message size in bytes. Requests are split at 1 MiB of entries, but a single entry
/// may be larger.
const MESSAGE_BYTES_MAX: usize = 32 << 20;

/// Minimum keep-alive for the bulk connection, applied both before and after the ping. Snapshots
/// and records are not urgent, and travel in large chunks over possibly slow links.
const BULK_KEEP_ALIVE: Duration = Duration::from_secs(5);

/// The connections to all peers. Clones share state.
pub struct Peers<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
}

impl<RT: AsyncRuntime> Clone for Peers<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

struct Shared<RT: AsyncRuntime> {
    directory: MemberDirectory,
    connector: Arc<dyn Connector>,
    credentials: Credentials,
    timer: Timer<RT>,
    timeouts: PeerTimeouts,
    fence: Fence,
    channels: Mutex<BTreeMap<NodeId, (Member, Channels<RT>)>>,
}

/// Timeouts for peer connections.
#[derive(Clone, Copy, Debug)]
pub struct PeerTimeouts {
    /// Timeout for establishing a connection.
    pub connect: Duration,
    /// Idle time before a keep-alive ping, and also the timeout for its response.
    pub keep_alive: Duration,
    /// The heartbeat interval. Background transfers are throttled to leave room for heartbeats.
    pub heartbeat: Duration,
}

struct Channels<RT: AsyncRuntime> {
    log: Channel<RT>,
    /// The channel for small, latency-sensitive messages: votes, heartbeats and probes.
    urgent: Channel<RT>,
    bulk: Channel<RT>,
    /// Throttles catch-up entries, snapshots and records.
    pacer: Pacer<RT>,
    /// Remembers the end of the peer's log from its vote response.
    log_matcher: LogMatcher<RT::Instant>,
    /// Detects responses that predate the peer's latest restart.
    boots: BootTracker,
    acknowledged: AckedPositions,
}

impl<RT: AsyncRuntime> Clone for Channels<RT> {
    fn clone(&self) -> Self {
        Self {
            log: self.log.clone(),
            urgent: self.urgent.clone(),
            bulk: self.bulk.clone(),
            pacer: self.pacer.clone(),
            log_matcher: self.log_matcher.clone(),
            boots: self.boots.clone(),
            acknowledged: self.acknowledged.clone(),
        }
    }
}

impl<RT: AsyncRuntime> Peers<RT> {
    /// Creates an empty connection pool. No connections exist while `fence` is raised.
    pub fn new(
        directory: MemberDirectory,
        connector: Arc<dyn Connector>,
        credentials: Credentials,
        timer: Timer<RT>,
        timeouts: PeerTimeouts,
        fence: Fence,
    ) -> Self {
        let channels = Mutex::default();
        let shared = Shared { directory, connector, credentials, timer, timeouts, fence, channels };
        Self { shared: Arc::new(shared) }
    }

    fn channels(&self, node: NodeId, member: &Member) -> Channels<RT> {
        let Shared { timer, timeouts, fence, channels, .. } = &*self.shared;
        let mut channels = channels.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((known, channels)) = channels.get(&node)
            && known == member
        {
            return channels.clone();
        }
        let dial = self.dial_config(node, member);
        let fence = PeerFence::new(fence.clone(), member.site.clone());
        let channel = |dial| Channel::with_fence(fence.clone(), dial, timer.clone());
        let keep_alive = timeouts.keep_alive.max(BULK_KEEP_ALIVE);
        // A node that changed address still has the same disk, which may have been rolled back, so
        // keep its history.
        let before =
            channels.get(&node).filter(|(known, _)| known.incarnation == member.incarnation);
        let before = before.map(|(_, known)| (known.boots.clone(), known.acknowledged.clone()));
        let (boots, acknowledged) = before.unwrap_or_default();
        let fresh = Channels {
            log: channel(dial.clone()),
            urgent: channel(dial.clone()),
            bulk: channel(DialConfig { keep_alive, ..dial }),
            pacer: Pacer::new(timeouts.heartbeat),
            log_matcher: LogMatcher::new(),
            boots,
            acknowledged,
        };
        channels.insert(node, (member.clone(), fresh.clone()));
        fresh
    }

    /// Returns the connection parameters for a peer.
    fn dial_config(&self, node: NodeId, member: &Member) -> DialConfig {
        let Shared { directory, connector, credentials, timeouts, .. } = &*self.shared;
        DialConfig {
            connector: connector.clone(),
            address: member.address.clone(),
            server_name: identity::node_name(
                ClusterId(directory.own_identity().cluster),
                acd::ids::NodeId(node),
            ),
            tls: ClientTls::Current(credentials.clone()),
            headers: headers(directory, member),
            connect_timeout: timeouts.connect,
            keep_alive: timeouts.keep_alive,
        }
    }

    /// Returns a client with a dedicated connection, for probing a node at an address other than
    /// its registered one.
    pub fn probe_client(&self, node: NodeId, member: &Member) -> Grpc<Channel<RT>> {
        let Shared { fence, timer, .. } = &*self.shared;
        let fence = PeerFence::new(fence.clone(), member.site.clone());
        grpc(Channel::with_fence(fence, self.dial_config(node, member), timer.clone()))
    }

    /// Opens a raw connection to `address`.
    ///
    /// # Errors
    ///
    /// Returns the connection error, or `TimedOut`.
    pub async fn connect(&self, address: &str) -> io::Result<BoxByteStream> {
        let Shared { connector, timeouts, .. } = &*self.shared;
        match RT::timeout(timeouts.connect, connector.connect(address)).await {
            Ok(connected) => connected,
            Err(_) => {
                Err(io::Error::new(io::ErrorKind::TimedOut, "no response before the timeout"))
            }
        }
    }

    /// Closes the connections to former members.
    pub fn disconnect_former_members(&self) {
        let mut channels = self.shared.channels.lock().unwrap_or_else(PoisonError::into_inner);
        channels.retain(|node, _| self.shared.directory.get(*node).is_some());
    }

    /// Keeps the connection for log entries and commands open, even though it is only used to or
    /// from a leader.
    ///
    /// This avoids dialling after a leader change. At an 80 ms round trip, it saves 250 ms twice
    /// per failover.
    pub fn keep_connected(&self, node: NodeId, member: &Member) {
        self.channels(node, member).log.preconnect();
    }

    /// Returns a client for small, latency-sensitive requests to a peer.
    pub fn urgent_client(&self, node: NodeId, member: &Member) -> Grpc<Channel<RT>> {
        grpc(self.channels(node, member).urgent)
    }

    /// Returns a client for bulk transfers from a peer.
    pub fn bulk_client(&self, node: NodeId, member: &Member) -> Grpc<Channel<RT>> {
        grpc(self.channels(node, member).bulk)
    }

    /// Returns a client for a peer's call recordings, on the bulk connection.
    pub fn holder_client(
        &self,
        node: NodeId,
        member: &Member,
    ) -> RecordingHolderClient<Channel<RT>> {
        RecordingHolderClient::with_origin(self.channels(node, member).bulk, origin())
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
    }

    /// Returns a client for the peer that writes the off-site backups.
    pub fn uploader_client(
        &self,
        node: NodeId,
        member: &Member,
    ) -> BackupUploaderClient<Channel<RT>> {
        BackupUploaderClient::with_origin(self.channels(node, member).bulk, origin())
    }

    /// Returns the pacer for background transfers to a peer.
    pub fn pacer(&self, node: NodeId, member: &Member) -> Pacer<RT> {
        self.channels(node, member).pacer
    }

    /// Records a probe response: the peer's boot number, and a committed entry that it held.
    pub(super) fn record_probe(
        &self,
        node: NodeId,
        member: &Member,
        boot_number: Option<u64>,
        held: Option<LogId>,
    ) {
        let Channels { boots, acknowledged, .. } = self.channels(node, member);
        boots.on_probe_response(boot_number);
        acknowledged.record_committed(held);
    }

    /// Returns a client for forwarding commands to a peer. Commands share the log connection, since
    /// both are high-volume.
    pub fn commands_client(&self, node: NodeId, member: &Member) -> CommandsClient<Channel<RT>> {
        let channel = self.channels(node, member).log;
        CommandsClient::with_origin(channel, origin()).max_decoding_message_size(MESSAGE_BYTES_MAX)
    }

    /// Returns a client for querying a peer about its island mode (local survivability) state.
    pub fn islands_client(&self, node: NodeId, member: &Member) -> IslandsClient<Channel<RT>> {
        IslandsClient::with_origin(self.channels(node, member).urgent, origin())
    }
}

/// Returns a placeholder origin URI. gRPC requires one, but the peer is identified by its
/// certificate.
fn origin() -> Uri {
    Uri::from_static("https://quorumcall")
}

fn grpc<RT: AsyncRuntime>(channel: Channel<RT>) -> Grpc<Channel<RT>> {
    Grpc::with_origin(channel, origin())
        .max_decoding_message_size(MESSAGE_BYTES_MAX)
        .max_encoding_message_size(MESSAGE_BYTES_MAX)
}

pub struct Network<RT: AsyncRuntime> {
    peers: Peers<RT>,
    clock: LogClock<RT>,
    lease: Duration,
}

impl<RT: AsyncRuntime> Network<RT> {
    /// Creates a Raft network over `peers`.
    ///
    /// Each append reports whether `clock` has recorded a quorum within `lease`.
    pub fn new(peers: Peers<RT>, clock: LogClock<RT>, lease: Duration) -> Self {
        Self { peers, clock, lease }
    }

    fn client(&self, node: NodeId, member: &Member, stream: Lane) -> PeerClient<RT> {
        let peers = self.peers.clone();
        let channels = peers.channels(node, member);
        let (clock, lease) = (self.clock.clone(), self.lease);
        PeerClient { peers, node, member: member.clone(), channels, stream, clock, lease }
    }
}

impl<RT: AsyncRuntime> RaftNetworkFactory<Types<RT>> for Network<RT> {
    type Network = PeerClient<RT>;

    async fn new_client(&mut self, node: NodeId, member: &Member) -> Self::Network {
        self.client(node, member, Lane::Log)
    }

    async fn new_heartbeat_client(&mut self, node: NodeId, member: &Member) -> Self::Network {
        self.client(node, member, Lane::Urgent)
    }

    // Snapshots always use the bulk connection, whichever client sends them.
}

/// The connection that an append stream uses.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lane {
    Log,
    Urgent,
}

pub struct PeerClient<RT: AsyncRuntime> {
    peers: Peers<RT>,
    node: NodeId,
    member: Member,
    channels: Channels<RT>,
    stream: Lane,
    clock: LogClock<RT>,
    lease: Duration,
}

impl<RT: AsyncRuntime> PeerClient<RT> {
    /// Switches to the peer's new address if it has moved. openraft keeps a stream's client for as
    /// long as the peer is a member, whereas votes and snapshots get a new client each time.
    fn refresh_address(&mut self) {
        let known = self.peers.shared.directory.get(self.node);
        let is_same = |known: &Member| known.incarnation == self.member.incarnation;
        if let Some(known) = known.filter(is_same)
            && known != self.member
        {
            self.channels = self.peers.channels(self.node, &known);
            self.member = known;
        }
    }
}

/// Converts a failed RPC to a Raft error. Raft does not need to know whether the peer received the
/// request.
fn rpc_error<RT: AsyncRuntime>(status: &tonic::Status) -> RPCError<Types<RT>> {
    RPCError::Network(NetworkError::from_string(status.message()))
}

/// Returns the error for a response that predates the peer's latest restart and may be stale.
fn peer_restarted_error<RT: AsyncRuntime>() -> RPCError<Types<RT>> {
    RPCError::Network(NetworkError::from_string("the peer has restarted"))
}

fn timeout_error<RT: AsyncRuntime>(what: &str, timeout: Duration) -> RPCError<Types<RT>> {
    RPCError::Unreachable(Unreachable::from_string(format!(
        "no response to {what} within {timeout:?}"
    )))
}

fn malformed<RT: AsyncRuntime>(error: &crate::raft::stored::DecodeError) -> RPCError<Types<RT>> {
    RPCError::Network(NetworkError::new(error))
}

type AppendResponseStream<'s, RT> =
    BoxStream<'s, Result<AppendResult<Types<RT>>, RPCError<Types<RT>>>>;

impl<RT: AsyncRuntime> RaftNetworkV2<Types<RT>> for PeerClient<RT> {
    type SnapshotData = Snapshot;

    /// Sends a single append as a one-request stream. openraft itself calls
    /// [`Self::stream_append`].
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types<RT>>,
        option: RPCOption,
    ) -> Result<AppendResult<Types<RT>>, RPCError<Types<RT>>> {
        let mut responses = self.stream_append(stream::iter([request]), option).await?;
        let missing =
            || RPCError::Network(NetworkError::from_string("no response to append request"));
        responses.next().await.ok_or_else(missing)?
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<AppendResponseStream<'s, RT>, RPCError<Types<RT>>>>
    where
        S: Stream<Item = AppendEntriesRequest<Types<RT>>> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            self.refresh_address();
            if self.stream == Lane::Log {
                self.channels.log_matcher.wait_for_vote().await;
            }
            // openraft's stream must not be polled after it ends.
            let mut input = input.fuse();
            let Some(first) = input.next().await else { return Ok(stream::empty().boxed()) };
            if self.stream == Lane::Log
                && let Some(known) = self.channels.log_matcher.infer_response(&first)
            {
                return Ok(stream::iter([Ok(known)]).boxed());
            }
            let (leader, acknowledged) = (first.vote.leader_id, self.channels.acknowledged.clone());
            let requests = stream::iter([first]).chain(input);
            let flight = InFlightAppends::new(self.channels.pacer.clone());
            let (clock, lease) = (self.clock.clone(), self.lease);
            let to_wire = move |request: AppendEntriesRequest<Types<RT>>| {
                convert::append_to_wire::<RT>(request, clock.has_quorum_within(lease))
            };
            let opened = match self.stream {
                Lane::Log => {
                    let requests = Box::pin(piggyback_commits(requests));
                    let requests = split_paced(requests, flight.clone());
                    let mut call = tonic::Request::new(requests.map(to_wire));
                    if let Some(reminder) = acknowledged.reminder(leader) {
                        reminder.write(call.metadata_mut());
                    }
                    grpc(self.channels.log.clone()).append(call).await
                }
                Lane::Urgent => {
                    let timeout = option.soft_ttl();
                    let requests = requests.map(to_wire);
                    let call = async { grpc(self.channels.urgent.clone()).append(requests).await };
                    let timed_request = self.channels.pacer.start_request();
                    match RT::timeout(timeout, call).await {
                        Ok(opened) => {
                            if opened.is_ok() {
                                timed_request.on_response();
                            }
                            opened
                        }
                        Err(_) => return Err(timeout_error("a heartbeat", timeout)),
                    }
                }
            };
            let responses = opened.map_err(|status| rpc_error(&status))?;
            let starts = self.channels.boots.clone();
            let answering = starts.record::<RT>(responses.metadata()).await;
            let answers = responses.into_inner().map(move |response| match response {
                Ok(_) if !starts.is_current(answering) => Err(peer_restarted_error()),
                Ok(response) => {
                    flight.on_response();
                    let answer = convert::append_response_from_wire(response)
                        .map_err(|error| malformed(&error))?;
                    if let Ok(Some(entry)) = answer {
                        acknowledged.record_match(leader, entry);
                    }
                    Ok(answer)
                }
                Err(status) => Err(rpc_error(&status)),
            });
            Ok(Box::pin(answers) as BoxStream<'s, _>)
        })
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types<RT>>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types<RT>>, RPCError<Types<RT>>> {
        let timeout = option.soft_ttl();
        let mut peer = grpc(self.channels.urgent.clone());
        let _pending = self.channels.log_matcher.on_vote_request();
        let call = peer.vote(convert::vote_request_to_wire(request));
        let response = RT::timeout(timeout, call).await;
        let response = response.map_err(|_| timeout_error("a vote", timeout))?;
        let response = response.map_err(|status| rpc_error(&status))?.into_inner();
        let response =
            convert::vote_response_from_wire(response).map_err(|error| malformed(&error))?;
        self.channels.log_matcher.on_vote_response(&response);
        Ok(response)
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types<RT>>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types<RT>>, RPCError<Types<RT>>> {
        let timeout = option.soft_ttl();
        let mut peer = grpc(self.channels.urgent.clone());
        let call = peer.pre_vote(convert::vote_request_to_wire(request));
        let response = RT::timeout(timeout, call).await;
        let response = response.map_err(|_| timeout_error("a pre-vote", timeout))?;
        let response = response.map_err(|status| rpc_error(&status))?.into_inner();
        convert::vote_response_from_wire(response).map_err(|error| malformed(&error))
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: openraft::alias::SnapshotOf<Types<RT>, Snapshot>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types<RT>>, StreamingError<Types<RT>>> {
        self.channels.log_matcher.close(vote.leader_id);
        let timeout = option.hard_ttl();
        let (peer, pacer) = (grpc(self.channels.bulk.clone()), self.channels.pacer.clone());
        let call = send_snapshot(peer, pacer, vote, snapshot.snapshot);
        let cancel = Box::pin(cancel);
        let response = match RT::select2(cancel, RT::timeout(timeout, call)).await {
            Select2::First(closed) => return Err(StreamingError::Closed(closed)),
            Select2::Second(Ok(Ok(response))) => {
                let starts = &self.channels.boots;
                let answering = starts.record::<RT>(response.metadata()).await;
                if !starts.is_current(answering) {
                    return Err(peer_restarted_error::<RT>().into());
                }
                response.into_inner()
            }
            Select2::Second(Ok(Err(status))) => return Err(rpc_error::<RT>(&status).into()),
            Select2::Second(Err(_)) => {
                return Err(timeout_error::<RT>("a snapshot", timeout).into());
            }
        };
        let follows = response.vote.map(vote_from_stored).ok_or_else(|| {
            let error = NetworkError::from_string("the snapshot response has no vote");
            StreamingError::Network(error)
        })?;
        Ok(SnapshotResponse::new(follows))
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types<RT>>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types<RT>>, RPCError<Types<RT>>> {
        let timeout = option.soft_ttl();
        let mut peer = grpc(self.channels.urgent.clone());
        let call = peer.transfer_leader(convert::transfer_to_wire(request.clone()));
        let response = RT::timeout(timeout, call).await;
        let response = response.map_err(|_| timeout_error("a leadership transfer", timeout))?;
        let response = response.map_err(|status| rpc_error(&status))?.into_inner();
        Ok(convert::transfer_response_from_wire(&request, response))
    }
}

/// Splits append requests into chunks paced to the link's throughput. Each chunk is acknowledged,
/// which shows that the connection is alive.
fn split_paced<RT: AsyncRuntime>(
    requests: impl Stream<Item = AppendEntriesRequest<Types<RT>>> + Unpin,
    in_flight: InFlightAppends<RT>,
) -> impl Stream<Item = AppendEntriesRequest<Types<RT>>> {
    stream::unfold((requests, None), move |(mut requests, rest)| {
        let in_flight = in_flight.clone();
        async move {
            let request = match rest {
                Some(rest) => rest,
                None => requests.next().await?,
            };
            let (piece, rest) = in_flight.next_piece(request).await;
            Some((piece, (requests, rest)))
        }
    })
}

//! Server side of the peer API: Raft, records, events, clocks, and requests from members to the
//! leader.
//!
//! This module is a sibling of `api` and is layered above the modules that it serves from. The
//! client side is in `peers`.

mod arrivals;
mod backups;
mod compression;
mod history;
mod records;
mod thrifty;

use std::iter::repeat_n;
use std::path::PathBuf;
use std::sync::Arc;

use acd::asset::Asset;
use acd::codec::decode_submission;
use acd::time::LogTime;
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft::raft::{ReadPolicy, VoteRequest};
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::{Answer, TransferLeaderResponse};
use proto::peer::v1;
use proto::peer::v1::peer_server::Peer;
use proto::stored::v1 as stored;
use storage::dashboard_snapshots::ScreenStore;
use storage::events::EventStore;
use storage::records::RecordStore;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status, Streaming};

use crate::assets::{self, Assets};
use crate::drill::{Fence, island_service};
use crate::errors;
use crate::identity::{CaKeyPresence, SecretStore, SigningRequest};
use crate::island::Islands;
use crate::leader::Leadership;
use crate::log_time::LogClock;
use crate::peers::{
    MemberDirectory, MergeStatus, OwnVitals, Pacer, PeerProbes, Peers, Reminder, RollbackState,
    RollbackTracker, SnapshotOffset, SoftwareVersion, Vitals, convert, insert_boot_number,
    report_for_peer,
};
use crate::quorum::QuorumCheck;
use crate::raft::stored::{
    log_id_to_stored, member_to_stored, payload_from_bytes, timestamp, vote_to_stored,
};
use crate::raft::{NodeId, Types};
use crate::replica::{Raft, ReplicaState};
use crate::rpc::Caller;
use crate::submit::{DtmfRelay, answer_to_wire};

pub use self::arrivals::SnapshotInbox;
pub(crate) use self::compression::compress_stream;
use self::thrifty::{Append, batch_appends};

pub struct PeerService<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub directory: MemberDirectory,
    /// Connections to the other nodes, used to backfill missing records.
    pub peers: Peers<RT>,
    pub peer_probes: PeerProbes,
    pub state: ReplicaState,
    /// The log clock, which observes the timestamps of replicated entries.
    pub clock: LogClock<RT>,
    pub quorum: Arc<QuorumCheck>,
    pub dtmf: Arc<DtmfRelay<RT>>,
    /// Manages island mode (local survivability) on this node, or `None` if the node never runs it.
    pub islands: Option<Islands<RT>>,
    pub snapshot_inbox: Arc<SnapshotInbox>,
    pub records: Arc<RecordStore>,
    pub events: Arc<EventStore>,
    pub dashboard_snapshots: Arc<ScreenStore>,
    pub assets: Assets<RT>,
    /// The directory of this node's automatic backups.
    pub backups_dir: PathBuf,
    /// The fence that isolates this node during a drill.
    pub fence: Fence,
    pub secret_store: Arc<dyn SecretStore>,
    pub ca_key_presence: CaKeyPresence,
    pub leadership: Leadership<RT>,
    pub vitals: OwnVitals,
    /// Disk rollback detection. Raft requests wait until the check has completed.
    pub rollback: RollbackTracker,
}

fn refused(error: impl std::fmt::Display) -> Status {
    errors::invalid_argument(errors::relayed(error))
}

/// Returns the status for a Raft or disk failure. The peer retries, here or on another node.
fn error_status(error: impl std::fmt::Display) -> Status {
    errors::unavailable(errors::relayed(error))
}

impl<RT: AsyncRuntime> PeerService<RT> {
    fn authenticate_peer<T>(&self, request: &Request<T>) -> Result<NodeId, Status> {
        self.directory.check_peer(request.extensions().get::<Caller>(), request.metadata())
    }

    /// Authorises the caller of a background transfer and returns the pacer for its link.
    fn authorise_transfer<T>(&self, request: &Request<T>) -> Result<Pacer<RT>, Status> {
        let requester = self.authenticate_peer(request)?;
        let member = self.directory.get(requester);
        let member =
            member.ok_or_else(|| refused("only cluster members may fetch data from peers"))?;
        Ok(self.peers.pacer(requester, &member))
    }

    /// Authorises the caller of a Raft RPC. Handlers must also wait for the disk rollback check
    /// before responding.
    fn authorise_raft_call<T>(&self, request: &Request<T>) -> Result<(), Status> {
        self.directory.check_not_clone(self.authenticate_peer(request)?, request.metadata())
    }

    /// Decodes a vote request, rejecting it if the candidate lacks entries that this node once
    /// held, or may be a clone, which lacks entries that the original has acknowledged.
    fn check_candidate(
        &self,
        request: Request<v1::VoteRequest>,
    ) -> Result<VoteRequest<Types<RT>>, Status> {
        let candidate = self.authenticate_peer(&request)?;
        // A leadership transfer is sent to the registered address, so it never reaches a clone.
        if !request.get_ref().leadership_transfer
            && self.directory.may_be_clone(candidate, request.metadata())
        {
            return Err(errors::failed_precondition(error_text!("peer-candidate-cloned")));
        }
        let own_vote = self.raft.server_metrics().borrow_watched().vote;
        let request =
            convert::vote_request_from_wire(request.into_inner(), own_vote).map_err(refused)?;
        if !self.rollback.can_vote_for(request.last_log_id) {
            return Err(errors::failed_precondition(error_text!("peer-candidate-behind")));
        }
        Ok(request)
    }
}

/// Returns the timestamp of the last timestamped entry in `request`.
fn last_timestamp(request: &v1::AppendRequest) -> Option<LogTime> {
    let stamp_of = |payload| timestamp(&payload_from_bytes(payload).ok()?);
    request.entries.iter().rev().find_map(|entry| stamp_of(entry.payload.clone()))
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Peer for PeerService<RT> {
    type AppendStream = BoxStream<'static, Result<v1::AppendResponse, Status>>;
    type FetchRecordsStream = BoxStream<'static, Result<v1::RecordsChunk, Status>>;
    type FetchEventsStream = BoxStream<'static, Result<v1::EventsChunk, Status>>;
    type FetchScreensStream = BoxStream<'static, Result<v1::ScreensChunk, Status>>;
    type FetchAssetStream = BoxStream<'static, Result<stored::AssetChunk, Status>>;
    type FetchBackupFileStream = BoxStream<'static, Result<stored::AssetChunk, Status>>;

    async fn append(
        &self,
        request: Request<Streaming<v1::AppendRequest>>,
    ) -> Result<Response<Self::AppendStream>, Status> {
        self.authorise_raft_call(&request)?;
        self.rollback.asked().await;
        if let Some(reminder) = Reminder::read(request.metadata()) {
            self.rollback.check_reminder(&self.raft, reminder).await;
        }
        // A transport error or an invalid request ends the stream, and the leader opens a new one.
        let (quorum, clock) = (self.quorum.clone(), self.clock.clone());
        let request_count = request.into_inner().inspect(move |request| {
            if request.as_ref().is_ok_and(|request| quorum.on_append(request.has_quorum)) {
                clock.confirm_quorum(RT::Instant::now());
            }
        });
        let appends = stream::unfold(request_count, move |mut request_count| async move {
            let request = request_count.next().await?.ok()?;
            let (arrived_at, stamp) = (RT::Instant::now(), last_timestamp(&request));
            match convert::append_from_wire::<RT>(request) {
                Ok(request) => {
                    Some((Append { request, arrived_at, stamp, request_count: 1 }, request_count))
                }
                Err(error) => {
                    tracing::error!(%error, "failed to decode append request");
                    None
                }
            }
        });
        let (raft, own) = (self.raft.clone(), self.directory.own_identity().node);
        let is_spare = move |leader| {
            let metrics = raft.server_metrics();
            let metrics = metrics.borrow_watched();
            let voters = metrics.membership_config.membership().get_joint_config();
            thrifty::is_spare(own, leader, voters)
        };
        // Per-request bookkeeping, processed once Raft has accepted the request.
        let (sent, mut unanswered) = mpsc::unbounded_channel();
        let request_count = batch_appends(Box::pin(appends), is_spare).map(move |append| {
            let Append { request, arrived_at, stamp, request_count } = append;
            // The response stream lives as long as the request stream.
            let _ = sent.send((request.vote.leader_id, arrived_at, stamp, request_count));
            request
        });
        let clock = self.clock.clone();
        let answers = self.raft.stream_append(request_count).flat_map(move |answer| {
            // A rejection ends the stream.
            let mut times = 1;
            if matches!(answer, Ok(Ok(_)))
                && let Ok((leader, arrived_at, stamp, request_count)) = unanswered.try_recv()
            {
                clock.record_append(leader, arrived_at);
                if let Some(stamp) = stamp {
                    clock.observe(stamp, arrived_at);
                }
                times = request_count;
            }
            let answer = answer.map(convert::append_response_to_wire::<RT>).map_err(error_status);
            stream::iter(repeat_n(answer, times))
        });
        let mut response: Response<Self::AppendStream> = Response::new(Box::pin(answers));
        insert_boot_number(self.directory.boot_number(), response.metadata_mut());
        Ok(response)
    }

    async fn vote(
        &self,
        request: Request<v1::VoteRequest>,
    ) -> Result<Response<v1::VoteResponse>, Status> {
        self.authorise_raft_call(&request)?;
        self.rollback.asked().await;
        let request = self.check_candidate(request)?;
        let _guard = self.leadership.vote_lock.lock().await;
        let response = self.raft.vote(request).await.map_err(error_status)?;
        Ok(Response::new(convert::vote_response_to_wire(response)))
    }

    async fn pre_vote(
        &self,
        request: Request<v1::VoteRequest>,
    ) -> Result<Response<v1::VoteResponse>, Status> {
        self.authorise_raft_call(&request)?;
        self.rollback.asked().await;
        let request = self.check_candidate(request)?;
        let response = self.raft.pre_vote(request).await.map_err(error_status)?;
        Ok(Response::new(convert::vote_response_to_wire(response)))
    }

    async fn transfer_leader(
        &self,
        request: Request<v1::TransferLeaderRequest>,
    ) -> Result<Response<v1::TransferLeaderResponse>, Status> {
        self.authorise_raft_call(&request)?;
        self.rollback.asked().await;
        let request = convert::transfer_from_wire(request.into_inner()).map_err(refused)?;
        let response = self.raft.handle_transfer_leader(request).await.map_err(error_status)?;
        Ok(Response::new(convert::transfer_response_to_wire(response)))
    }

    async fn install_snapshot(
        &self,
        request: Request<Streaming<v1::SnapshotChunk>>,
    ) -> Result<Response<v1::SnapshotResponse>, Status> {
        self.authorise_raft_call(&request)?;
        self.rollback.asked().await;
        let part = SnapshotOffset::read(request.metadata());
        let (vote, received) =
            self.snapshot_inbox.receive::<RT>(part, request.into_inner()).await?;
        let (meta, snapshot) = (received.meta.clone(), received.clone());
        let snapshot = openraft::storage::Snapshot { meta, snapshot };
        let response = self.raft.install_full_snapshot(vote, snapshot).await;
        self.snapshot_inbox.release::<RT>(received).await;
        let response = response.map_err(error_status)?;
        let vote = Some(vote_to_stored(&response.vote));
        let mut response = Response::new(v1::SnapshotResponse { vote });
        insert_boot_number(self.directory.boot_number(), response.metadata_mut());
        Ok(response)
    }

    async fn fetch_records(
        &self,
        request: Request<v1::FetchRecordsRequest>,
    ) -> Result<Response<Self::FetchRecordsStream>, Status> {
        let pace = self.authorise_transfer(&request)?;
        Ok(Response::new(self.stream_records(request.into_inner(), pace).await?))
    }

    async fn fetch_events(
        &self,
        request: Request<v1::FetchEventsRequest>,
    ) -> Result<Response<Self::FetchEventsStream>, Status> {
        let pace = self.authorise_transfer(&request)?;
        Ok(Response::new(self.stream_events_backwards(request.into_inner(), pace)))
    }

    async fn fetch_screens(
        &self,
        request: Request<v1::FetchScreensRequest>,
    ) -> Result<Response<Self::FetchScreensStream>, Status> {
        let pace = self.authorise_transfer(&request)?;
        Ok(Response::new(self.stream_screens(request.into_inner(), pace)))
    }

    async fn fetch_asset(
        &self,
        request: Request<stored::Asset>,
    ) -> Result<Response<Self::FetchAssetStream>, Status> {
        let pacer = self.authorise_transfer(&request)?;
        let asset = Asset::try_from(request.into_inner()).map_err(refused)?;
        let content = self.assets.read_local(asset).await?;
        let content = content.ok_or_else(|| errors::not_found(error_text!("asset-not-on-node")))?;
        Ok(Response::new(assets::send(content, Some(pacer))))
    }

    async fn store_asset(
        &self,
        request: Request<stored::Asset>,
    ) -> Result<Response<v1::StoreAssetResponse>, Status> {
        let requester = self.authenticate_peer(&request)?;
        let asset = Asset::try_from(request.into_inner()).map_err(refused)?;
        self.assets.ensure_local(asset, Some(requester)).await?;
        Ok(Response::new(v1::StoreAssetResponse {}))
    }

    async fn list_backup_files(
        &self,
        request: Request<v1::ListBackupFilesRequest>,
    ) -> Result<Response<v1::ListBackupFilesResponse>, Status> {
        self.authorise_transfer(&request)?;
        Ok(Response::new(v1::ListBackupFilesResponse { files: self.backup_files().await? }))
    }

    async fn fetch_backup_file(
        &self,
        request: Request<v1::FetchBackupFileRequest>,
    ) -> Result<Response<Self::FetchBackupFileStream>, Status> {
        let pacer = self.authorise_transfer(&request)?;
        let v1::FetchBackupFileRequest { name, offset } = request.into_inner();
        let part = self.read_backup_file(name, offset).await?;
        Ok(Response::new(assets::send(part.into(), Some(pacer))))
    }

    async fn relay_service_report(
        &self,
        request: Request<v1::RelayServiceReportRequest>,
    ) -> Result<Response<v1::RelayServiceReportResponse>, Status> {
        self.authenticate_peer(&request)?;
        let v1::RelayServiceReportRequest { principal, report } = request.into_inner();
        let principal = acd::ids::PrincipalId::new(&principal).map_err(refused)?;
        let (report, now) = (report.unwrap_or_default(), self.clock.estimate());
        self.vitals.service_reports.record::<RT>(principal, &report, now).map_err(refused)?;
        Ok(Response::new(v1::RelayServiceReportResponse {}))
    }

    async fn read_dtmf(
        &self,
        request: Request<v1::ReadDtmfRequest>,
    ) -> Result<Response<v1::ReadDtmfResponse>, Status> {
        self.authenticate_peer(&request)?;
        Ok(Response::new(v1::ReadDtmfResponse { digits: self.dtmf.read(request.get_ref()) }))
    }

    async fn read_index(
        &self,
        request: Request<v1::ReadIndexRequest>,
    ) -> Result<Response<v1::ReadIndexResponse>, Status> {
        use v1::read_index_response::Result as Wire;
        self.authenticate_peer(&request)?;
        let result = match self.raft.get_read_log_id(ReadPolicy::ReadIndex).await {
            Ok((read, _)) => Wire::Index(read.log_id().index),
            Err(_) => Wire::NotLeader(v1::NotLeader { leader: self.raft.current_leader().await }),
        };
        Ok(Response::new(v1::ReadIndexResponse { result: Some(result) }))
    }

    async fn members(
        &self,
        request: Request<v1::MembersRequest>,
    ) -> Result<Response<v1::MembersResponse>, Status> {
        self.authenticate_peer(&request)?;
        let members = self.directory.all();
        let members = members.iter().map(|(node, member)| member_to_stored(*node, member));
        let mut response = Response::new(v1::MembersResponse { members: members.collect() });
        insert_boot_number(self.directory.boot_number(), response.metadata_mut());
        Ok(response)
    }

    async fn fetch_authority(
        &self,
        request: Request<v1::FetchAuthorityRequest>,
    ) -> Result<Response<v1::FetchAuthorityResponse>, Status> {
        let node = self.authenticate_peer(&request)?;
        let is_leaving = {
            let view = self.state.view();
            view.centre().node(acd::ids::NodeId(node)).is_some_and(|member| member.leaving)
        };
        // Use the committed membership, so that a node whose promotion is still pending does not
        // get the key.
        let voters: Vec<_> = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            metrics.committed_membership_config.membership().voter_ids().collect()
        };
        let is_holder = crate::joining::is_ca_key_holder(self.state.view().centre(), &voters, node);
        if is_leaving || !is_holder {
            return Err(errors::permission_denied(error_text!("ca-key-voters-only")));
        }
        let secret_store = self.secret_store.clone();
        let loaded =
            RT::spawn_blocking(move || secret_store.authority()).await.map_err(error_status)?;
        let loaded = loaded.map_err(|_| error_status("the CA key cannot be read on this node"))?;
        let pem = loaded.map_or_else(Vec::new, |ca| ca.to_pem().into_bytes());
        let secret_store = self.secret_store.clone();
        let generated = RT::spawn_blocking(move || secret_store.generated_key().ok().flatten());
        let recovery_key = generated.await.map_err(error_status)?.map(|key| key.to_string());
        Ok(Response::new(v1::FetchAuthorityResponse { pem: pem.into(), recovery_key }))
    }

    async fn renew(
        &self,
        request: Request<v1::RenewRequest>,
    ) -> Result<Response<v1::RenewResponse>, Status> {
        let node = self.authenticate_peer(&request)?;
        let own = self.directory.own_identity().node;
        let (is_voter, is_member) = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let committed = metrics.committed_membership_config.membership();
            let is_voter = committed.voter_ids().any(|voter| voter == own);
            // The caller was authenticated as this disk, so the committed membership must name the
            // same disk, not just the same node.
            let member = self.directory.get(node);
            (is_voter, member.is_some() && committed.get_node(&node) == member.as_ref())
        };
        if !is_voter {
            return Err(errors::failed_precondition(error_text!("peer-not-voter")));
        }
        if !is_member {
            return Err(errors::permission_denied(error_text!(
                "peer-membership-uncommitted",
                node
            )));
        }
        let signing_request = &request.get_ref().signing_request;
        let signing_request = SigningRequest::parse(signing_request).map_err(refused)?;
        let secret_store = self.secret_store.clone();
        let loaded =
            RT::spawn_blocking(move || secret_store.authority()).await.map_err(error_status)?;
        let loaded = loaded.map_err(|_| error_status("this node cannot read the CA key"))?;
        let no_key = || errors::failed_precondition(error_text!("ca-key-not-held"));
        let ca = loaded.ok_or_else(no_key)?;
        let (for_whom, now_ms) = (acd::ids::NodeId(node), self.clock.wall_ms());
        let signed = ca.certify_node(for_whom, &signing_request, now_ms).map_err(error_status)?;
        tracing::info!(node, "renewed node certificate");
        Ok(Response::new(v1::RenewResponse { certificate: signed.to_vec().into() }))
    }

    async fn drill_service(
        &self,
        request: Request<v1::DrillServiceRequest>,
    ) -> Result<Response<v1::DrillServiceResponse>, Status> {
        self.authenticate_peer(&request)?;
        let drill = acd::ids::DrillId(request.into_inner().drill);
        let service = self.islands.as_ref().and_then(Islands::latest).and_then(|island| {
            let (now, records) = (island.now(), island.state().recent_records());
            let (island, cluster) = (island.state().view(), self.state.view());
            let drill = cluster.centre().drill(drill)?;
            Some(island_service::measure(drill, cluster.centre(), island.centre(), &records, now))
        });
        Ok(Response::new(service.unwrap_or_default()))
    }

    async fn end_drill(
        &self,
        request: Request<v1::EndDrillRequest>,
    ) -> Result<Response<v1::EndDrillResponse>, Status> {
        self.authenticate_peer(&request)?;
        let drill = acd::ids::DrillId(request.into_inner().drill);
        let (applied, last) = {
            let view = self.state.view();
            (view.applied(), view.centre().drills().last().map_or(0, |last| last.id.0))
        };
        // The next drill may have started without being applied here yet. Any higher id is an error
        // and would exclude this node from future drills.
        if drill.0 > last.saturating_add(1) {
            return Err(errors::failed_precondition(error_text!("peer-drill-unknown", drill)));
        }
        // `applied` was read before lifting the fence, so it reflects nothing received since the
        // fence was raised.
        self.fence.lift(drill, applied);
        let applied = self.fence.last_applied_at_lift(drill).as_ref().map(log_id_to_stored);
        Ok(Response::new(v1::EndDrillResponse { applied }))
    }

    async fn hand_over(
        &self,
        request: Request<v1::HandOverRequest>,
    ) -> Result<Response<TransferLeaderResponse>, Status> {
        self.authenticate_peer(&request)?;
        let submission = decode_submission(&request.into_inner().submission).map_err(refused)?;
        Ok(Response::new(self.leadership.transfer_as_leader(submission).await.to_wire()))
    }

    async fn raise_version(
        &self,
        request: Request<v1::RaiseVersionRequest>,
    ) -> Result<Response<Answer>, Status> {
        self.authenticate_peer(&request)?;
        let submission = decode_submission(&request.into_inner().submission).map_err(refused)?;
        Ok(Response::new(answer_to_wire(self.leadership.raise_level_as_leader(submission).await)))
    }

    async fn probe(
        &self,
        request: Request<v1::ProbeRequest>,
    ) -> Result<Response<v1::ProbeResponse>, Status> {
        let requester = self.authenticate_peer(&request)?;
        self.directory.record_call(requester, request.metadata());
        self.peer_probes.on_probe::<RT>(requester);
        let lines = match request.get_ref().lines {
            true => convert::links_to_wire(&self.peer_probes.links()),
            false => Vec::new(),
        };
        let remembered = match request.get_ref().began {
            true => {
                report_for_peer(&self.raft, requester, self.peer_probes.last_durable(requester))
                    .await
            }
            false => None,
        };
        let Vitals {
            disk,
            certificate_expiry_ms,
            records_missing,
            rollback,
            has_damaged_recordings,
            has_filling_recordings_volume,
            has_filling_file_budget,
            has_lost_files,
            has_failed_ssh_socket,
            recording_parts,
            lacks_recordings,
            holder,
        } = self.vitals.read::<RT>();
        let lacks_records = self.records.is_index_incomplete();
        let confirmed = self.clock.last_quorum().map(|at| self.clock.time_at(at));
        let merge = match &self.islands {
            Some(islands) => islands.merge_status(&self.state, confirmed),
            None => MergeStatus { merged_until: confirmed, has_island: false },
        };
        let view = self.state.view();
        let checkpoint = view.centre().checkpoint().map(|(index, hash)| v1::Checkpoint {
            index,
            hash: hash.to_be_bytes().to_vec().into(),
        });
        let SoftwareVersion { feature_level, version } =
            SoftwareVersion::current(self.leadership.max_feature_level);
        let mut response = Response::new(v1::ProbeResponse {
            wall_ms: self.clock.wall_ms(),
            applied: view.applied().map_or(0, |id| id.index),
            checkpoint,
            rules: Some(feature_level),
            program: version,
            keeps_authority: self.ca_key_presence.is_present(),
            disk_free: disk.map_or(0, |room| room.free),
            disk_size: disk.map_or(0, |room| room.size),
            certificate_until_ms: certificate_expiry_ms,
            lacks_records,
            merged_until_ms: merge.merged_until.map(|until| until.0),
            has_unmerged_island: merge.has_island,
            lacks_assets: self.vitals.lacks_assets(view.centre()),
            holds_recordings: holder.is_holder,
            holder_report: Some(holder),
            recording_parts,
            lacks_recordings,
            has_damaged_recordings,
            has_filling_recordings_volume,
            has_filling_file_budget,
            has_lost_files,
            has_failed_ssh_socket,
            records_missing_from_ms: records_missing.map(|missing| missing.from.0),
            records_missing_to_ms: records_missing.map(|missing| missing.to.0),
            records_lacking: convert::ranges_to_wire(&self.records.unavailable()),
            lines,
            applied_id: view.applied().as_ref().map(log_id_to_stored),
            went_back: rollback.is_some(),
            lacks_log: rollback == Some(RollbackState::MissingEntries),
            remembered,
            asker_runs_at: self
                .directory
                .clone_detector()
                .clone_addresses(requester)
                .map(Vec::from)
                .unwrap_or_default(),
        });
        insert_boot_number(self.directory.boot_number(), response.metadata_mut());
        Ok(response)
    }
}

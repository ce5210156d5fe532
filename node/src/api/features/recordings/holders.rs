//! Finds the cluster's holders, and calls them in turn or all at once.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use acd::level;
use acd::site::NodeRole;
use futures::future::join_all;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::peer::v1 as peer;
use proto::peer::v1::recording_holder_client::RecordingHolderClient;
use proto::stored::v1::RecordingPart;
use storage::recordings::PartKey;
use tonic::{Code, Status};

use super::assignment::LocalHolder;
use super::changes::CHANGES_PER_PAGE;
use super::holder::Holder;
use super::validation::{parse_key, part_not_found};
use crate::api::common::missing_records::retry_later_error;
use crate::errors;
use crate::node::Node;
use crate::peers::Pacer;
use crate::raft::NodeId;
use crate::rpc::Channel;

pub(super) const CALL_TIMEOUT: Duration = Duration::from_secs(8);
/// The time without a probe response after which a holder is suspect.
const SUSPECT_AFTER: Duration = Duration::from_secs(5);
/// How long a call to all holders waits for a suspect one, so that a lost site delays little.
const SUSPECT_TIMEOUT: Duration = Duration::from_millis(400);

pub(super) enum HolderTransport<RT: AsyncRuntime> {
    Local(Arc<Holder<RT>>),
    Remote(Box<RecordingHolderClient<Channel<RT>>>, Pacer<RT>),
}

/// Access to one holder, or to a member that may be one.
pub(super) struct HolderLink<RT: AsyncRuntime> {
    pub node: NodeId,
    pub is_suspect: bool,
    pub transport: HolderTransport<RT>,
    site: String,
    round_trip: Duration,
}

pub(super) async fn within<RT: AsyncRuntime, T>(
    timeout: Duration,
    call: impl Future<Output = Result<T, Status>> + Send,
) -> Result<T, Status> {
    let result = RT::timeout(timeout, call).await;
    result.map_err(|_| errors::unavailable(error_text!("client-no-response")))?
}

/// Defines the methods that `Holder` and its gRPC client have in common.
macro_rules! holder_calls {
    ($($method:ident($request:ty) -> $response:ty;)+) => {
        impl<RT: AsyncRuntime> HolderLink<RT> {$(
            pub async fn $method(self: Arc<Self>, request: $request) -> Result<$response, Status> {
                match &self.transport {
                    HolderTransport::Local(holder) => holder.$method(request).await,
                    HolderTransport::Remote(client, _) => {
                        Ok(client.clone().$method(request).await?.into_inner())
                    }
                }
            }
        )+}
    };
}

holder_calls! {
    offer(RecordingPart) -> api::UploadRecordingResponse;
    list(api::ListRecordingsRequest) -> api::ListRecordingsResponse;
    get_part(peer::GetPartRequest) -> peer::HeldPart;
    read_audio(api::ReadRecordingRequest) -> api::RecordingRange;
    search(peer::ScopedSearch) -> api::SearchTranscriptsResponse;
    claim(api::ClaimTranscriptionRequest) -> api::ClaimTranscriptionResponse;
    put_transcript(api::PutTranscriptRequest) -> api::PutTranscriptResponse;
    find_by_customer(peer::CustomerHashes) -> api::FindRecordingsResponse;
    list_problems(api::ListRecordingProblemsRequest) -> api::ListRecordingProblemsResponse;
    list_digests(peer::ListDigestsRequest) -> peer::PartDigests;
    list_parts(peer::ListPartsRequest) -> peer::PartChanges;
}

impl<RT: AsyncRuntime> HolderLink<RT> {
    /// Returns the intact parts that started in `period_ms`, each with whether it has a transcript.
    pub async fn list_period(
        self: &Arc<Self>,
        period_ms: Range<u64>,
    ) -> Result<BTreeMap<PartKey, bool>, Status> {
        let (mut parts, mut from_ms, to_ms) = (BTreeMap::new(), period_ms.start, period_ms.end - 1);
        loop {
            let page = self.clone().list_parts(peer::ListPartsRequest { from_ms, to_ms });
            let page = within::<RT, _>(CALL_TIMEOUT, page).await?.changes;
            for part in &page {
                parts.insert(parse_key(&part.contact, part.started_ms)?, part.has_transcript);
            }
            match page.last().filter(|_| page.len() >= CHANGES_PER_PAGE) {
                Some(last) => from_ms = last.started_ms.saturating_add(1),
                None => return Ok(parts),
            }
        }
    }
}

pub(super) struct Holders<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub local: Option<Arc<LocalHolder<RT>>>,
}

impl<RT: AsyncRuntime> Holders<RT> {
    /// Returns access to the other nodes' holders.
    pub fn remote(node: Node<RT>) -> Self {
        Self { node, local: None }
    }

    /// Returns the holders, nearest first. A member that has not answered a probe since this node
    /// started may be a holder, and is included.
    pub fn nearest_first(&self) -> Vec<Arc<HolderLink<RT>>> {
        if self.node.state().view().centre().version() < level::QUALITY {
            return Vec::new();
        }
        let (probes, peers) = (self.node.peer_probes(), self.node.peers());
        let local = self.local.as_ref().and_then(|local| local.get()).map(|holder| HolderLink {
            node: self.node.number(),
            is_suspect: false,
            transport: HolderTransport::Local(holder),
            site: self.node.directory().own_identity().site.clone(),
            round_trip: Duration::ZERO,
        });
        let (readings, mut members) =
            (probes.aged_readings(), self.node.directory().other_members());
        members.retain(|(node, _)| {
            probes.holds_recordings(*node) != Some(false) || self.is_listed(*node)
        });
        let remote = members.into_iter().map(|(node, member)| {
            let client = Box::new(peers.holder_client(node, &member));
            let recent = readings.get(&node).filter(|(_, age)| *age < SUSPECT_AFTER);
            HolderLink {
                node,
                is_suspect: recent.is_none(),
                transport: HolderTransport::Remote(client, peers.pacer(node, &member)),
                site: member.site,
                round_trip: recent.map_or(Duration::MAX, |(reading, _)| reading.round_trip),
            }
        });
        let mut links: Vec<_> = local.into_iter().chain(remote).map(Arc::new).collect();
        links.sort_by_key(|link| link.round_trip);
        links
    }

    /// Returns the holders in an order on which all nodes agree, so that one holder grants all
    /// transcription leases.
    pub fn coordinator_first(&self) -> Vec<Arc<HolderLink<RT>>> {
        let mut links = self.nearest_first();
        let view = self.node.state().view();
        let is_departing = |node| view.centre().is_departing_holder(acd::ids::NodeId(node));
        links.sort_by_key(|link| (link.is_suspect, is_departing(link.node), link.node));
        links
    }

    fn is_listed(&self, node: NodeId) -> bool {
        self.node.state().view().centre().recording_holder(acd::ids::NodeId(node)).is_some()
    }

    /// Returns whether the state lists a remaining holder, or the leader is about to choose one. An
    /// upload then waits, instead of leaving its part on the PBX for good.
    pub fn is_holder_expected(&self) -> bool {
        let readings = self.node.peer_probes().aged_readings();
        let is_eligible = |node: NodeId| match node == self.node.number() {
            true => self.node.own_vitals().holder.is_eligible,
            false => readings.get(&node).is_some_and(|(it, _)| it.vitals.holder.is_eligible),
        };
        let view = self.node.state().view();
        let centre = view.centre();
        let has_candidate = centre.members().any(|(node, _)| {
            !node.leaving && node.role != NodeRole::Witness && is_eligible(node.id.0)
        });
        centre.remaining_holders().next().is_some()
            || (centre.version() >= level::DEFAULT_HOLDERS
                && centre.records_calls()
                && has_candidate)
    }

    /// Returns whether the cluster has or expects a holder, or an error if that is not known yet.
    pub fn is_enabled(&self) -> Result<bool, Status> {
        if self.is_holder_expected() {
            return Ok(true);
        }
        let (links, probes) = (self.nearest_first(), self.node.peer_probes());
        let is_known = links.is_empty()
            || links.iter().any(|link| {
                link.node == self.node.number() || probes.holds_recordings(link.node).is_some()
            });
        match is_known {
            true => Ok(!links.is_empty()),
            false => Err(retry_later_error(error_text!("recording-holder-unreachable"))),
        }
    }
}

/// Returns whether a holder lacks the part, or the member is not a holder.
fn is_absent(status: &Status) -> bool {
    matches!(status.code(), Code::NotFound | Code::Unimplemented)
}

/// Calls `links` in turn until one succeeds. Fails with `NotFound` or `DataLoss` only if all have
/// responded.
pub(super) async fn call_first<RT: AsyncRuntime, T, F>(
    links: Vec<Arc<HolderLink<RT>>>,
    call: impl Fn(Arc<HolderLink<RT>>) -> F,
) -> Result<T, Status>
where
    F: Future<Output = Result<T, Status>> + Send,
{
    let mut failure = part_not_found();
    for link in links {
        match within::<RT, T>(CALL_TIMEOUT, call(link.clone())).await {
            Err(status) if is_absent(&status) => {}
            Err(status) if status.code() == Code::DataLoss => {
                // An unavailable holder may have an intact copy.
                if failure.code() == Code::NotFound {
                    failure = errors::data_loss(error_text!("recording-all-copies-damaged"));
                }
            }
            Err(status) if status.code() != Code::InvalidArgument => {
                let (site, why) = (&link.site, errors::text_of(&status));
                failure =
                    errors::unavailable(error_text!("recording-store-site-unavailable", site; why));
            }
            result => return result,
        }
    }
    Err(failure)
}

/// Calls all `links` at once. Returns their responses, and the sites of the holders that failed.
pub(super) async fn call_all<RT: AsyncRuntime, T, F>(
    links: Vec<Arc<HolderLink<RT>>>,
    call: impl Fn(Arc<HolderLink<RT>>) -> F,
) -> (Vec<T>, Vec<String>)
where
    F: Future<Output = Result<T, Status>> + Send,
{
    let has_healthy = links.iter().any(|link| !link.is_suspect);
    let mut calls = Vec::new();
    for link in &links {
        let timeout = if link.is_suspect && has_healthy { SUSPECT_TIMEOUT } else { CALL_TIMEOUT };
        calls.push(within::<RT, T>(timeout, call(link.clone())));
    }
    let (mut responses, mut unreachable) = (Vec::new(), BTreeSet::new());
    for (result, link) in join_all(calls).await.into_iter().zip(links) {
        match result {
            Ok(response) => responses.push(response),
            Err(status) if is_absent(&status) => {}
            Err(status) => {
                tracing::debug!(link.node, why = status.message(), "recording holder call failed");
                unreachable.insert(link.site.clone());
            }
        }
    }
    (responses, unreachable.into_iter().collect())
}

//! The recording store: call audio and transcripts, mirrored on every *holder*. A holder is a node
//! with a `recordings_dir`, or one that the leader has chosen (`leader::holders`).
//!
//! ```text
//! client ─▶ service, on any node ─▶ holders ─┬─▶ holder, on this node ─▶ storage::recordings
//!           authorises and audits            └─▶ peer_service ─▶ holder, on another node
//!
//! every holder:  replication  copies new parts and transcripts from the other holders
//!                indexing     indexes the days whose files the index does not cover
//!                upkeep       runs the sweep, which deletes expired and erased parts and derives the
//!                             backlog, and forecasts when the volume is full
//!                inspection   checks files, and stores each part's customer and expiry
//!                scrub        verifies all audio, slowly
//!                handover     verifies that others have the parts of a leaving or surplus holder
//! ```
//!
//! Parts are not replicated state, and deletions are never sent. Each holder applies the same
//! `rules` from its own replica before it serves, stores or copies a part, so a holder that was
//! down can neither serve nor restore erased data.

mod assignment;
mod attribution;
mod backlog;
mod backup_access;
mod changes;
mod customer_hashes;
mod customer_search;
mod erasure;
mod forecast;
mod handover;
mod holder;
mod holders;
mod indexing;
mod inspection;
mod peer_service;
mod problems;
mod replication;
mod rules;
mod scrub;
mod search;
mod service;
mod sweep;
mod upkeep;
mod upload;
mod validation;

use std::sync::Arc;

use acd::roles::Role::{Admin, Agent, Gateway, Listener, Operator};
use openraft_rt::AsyncRuntime;
use proto::api::v1::recordings_server::RecordingsServer;
use proto::peer::v1::recording_holder_server::RecordingHolderServer;

pub(crate) use self::assignment::LocalHolder;
pub(crate) use self::backup_access::BackupAccess;
use self::holders::Holders;
use self::peer_service::HolderService;
use self::rules::RulesSource;
use self::service::RecordingService;
use super::StateGauge;
use crate::api::auth::permissions::AccessRule::{self, AnyOf, Nodes};
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied, Filtered, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, INGRESSES, Method, READERS};
use crate::api::context::ServiceContext;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// Maximum size of a request. It leaves room to reject an oversized transcript with a clear error.
const REQUEST_BYTES_MAX: usize = 2 << 20;
const LISTENERS_AND_AGENTS: AccessRule = AnyOf(&[Agent, Listener]);
const TRANSCRIBERS: AccessRule = AnyOf(&[Gateway]);

const fn user_read(path: &'static str, rule: AccessRule) -> Method {
    Method::new(path, rule, Filtered).read_only().api_keys(ApiKeyUse::WithQuorum)
}

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Recordings/GetStore", INGRESSES, Irrelevant).read_only(),
    Method::new("/quorumcall.api.v1.Recordings/Upload", INGRESSES, Irrelevant),
    user_read("/quorumcall.api.v1.Recordings/List", LISTENERS_AND_AGENTS),
    user_read("/quorumcall.api.v1.Recordings/ReadAudio", LISTENERS_AND_AGENTS),
    user_read("/quorumcall.api.v1.Recordings/GetTranscript", LISTENERS_AND_AGENTS),
    user_read("/quorumcall.api.v1.Recordings/SearchTranscripts", AnyOf(&[Listener])),
    user_read("/quorumcall.api.v1.Recordings/FindByCustomer", READERS),
    Method::new("/quorumcall.api.v1.Recordings/ListProblems", AnyOf(&[Operator, Admin]), Denied)
        .read_only(),
    Method::new("/quorumcall.api.v1.Recordings/Erase", AnyOf(&[Admin]), Denied).administrative(),
    Method::new("/quorumcall.api.v1.Recordings/Submit", AnyOf(&[Admin]), Commands).administrative(),
    Method::new("/quorumcall.api.v1.Recordings/ClaimTranscription", TRANSCRIBERS, Irrelevant),
    Method::new("/quorumcall.api.v1.Recordings/ReadClaimedAudio", TRANSCRIBERS, Irrelevant),
    Method::new("/quorumcall.api.v1.Recordings/PutTranscript", TRANSCRIBERS, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/Offer", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/Store", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/StoreCopy", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/List", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/GetPart", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/ReadAudio", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/CopyAudio", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/ListChanges", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/ListDigests", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/ListParts", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/Search", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/Claim", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/PutTranscript", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/FindByCustomer", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.RecordingHolder/ListProblems", Nodes, Irrelevant),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    let rules = Arc::new(RulesSource::new(node.clone()));
    let local = LocalHolder::start(node.clone(), rules.clone());
    let peers = HolderService { node: node.clone(), local: local.clone() };
    let holders = Holders { node: node.clone(), local: Some(local) };
    let clients = RecordingService { context: context.clone(), holders, rules };
    routes
        .add_service(RecordingsServer::new(clients).max_decoding_message_size(REQUEST_BYTES_MAX))
        .add_service(RecordingHolderServer::new(peers).max_decoding_message_size(REQUEST_BYTES_MAX))
}

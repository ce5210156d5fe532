//! The access table of the core services. Each [feature](crate::api::features) has its own.

use acd::Centre;
use acd::ids::PrincipalId;
use acd::roles::Role::{Admin, Agent, Gateway, Ingress, Listener, Operator, Supervisor, Viewer};

use super::permissions::AccessRule::{AnyOf, Authenticated, Nodes, Unauthenticated};
use super::permissions::ScopePolicy::{Commands, Denied, Filtered, Irrelevant};
use super::permissions::{
    AUDITORS, ApiKeyUse, DESKTOPS, INGRESSES, ISLAND_CONTROLLERS, Method, READERS, STATS_READERS,
    SUPERVISORS,
};
use crate::api::auth::denial::Denial;
use crate::replica::ReplicaState;

pub(crate) const METHODS: &[Method] = &[
    Method::new("/grpc.health.v1.Health/Check", Authenticated, Irrelevant)
        .read_only()
        .fence_exempt(),
    Method::new("/grpc.health.v1.Health/List", Authenticated, Irrelevant)
        .read_only()
        .fence_exempt(),
    Method::new("/grpc.health.v1.Health/Watch", Authenticated, Irrelevant)
        .read_only()
        .fence_exempt(),
    Method::new(
        "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
        Authenticated,
        Irrelevant,
    )
    .read_only(),
    Method::new(
        "/quorumcall.api.v1.Administration/Configure",
        AnyOf(&[Supervisor, Operator, Admin]),
        Commands,
    )
    .administrative()
    .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Administration/SteerSite", AnyOf(&[Operator, Admin]), Commands)
        .administrative(),
    Method::new("/quorumcall.api.v1.Administration/SteerAgent", SUPERVISORS, Commands)
        .administrative(),
    Method::new("/quorumcall.api.v1.Administration/SteerContact", SUPERVISORS, Commands)
        .administrative(),
    Method::new("/quorumcall.api.v1.Administration/PlayRecording", AnyOf(&[Listener]), Filtered)
        .administrative(),
    Method::new("/quorumcall.api.v1.Administration/EraseCustomer", AnyOf(&[Admin]), Denied)
        .administrative(),
    Method::new("/quorumcall.api.v1.Administration/SteerIdentity", AnyOf(&[Admin]), Commands)
        .administrative(),
    Method::new(
        "/quorumcall.api.v1.Administration/TransferLeader",
        AnyOf(&[Operator, Admin]),
        Denied,
    )
    .administrative(),
    Method::new("/quorumcall.api.v1.Administration/FinalizeUpgrade", AnyOf(&[Admin]), Denied)
        .administrative(),
    Method::new(
        "/quorumcall.api.v1.Administration/AdvanceTime",
        AnyOf(&[Operator, Gateway]),
        Denied,
    )
    .administrative(),
    Method::new("/quorumcall.api.v1.Backups/Save", AnyOf(&[Admin]), Denied).administrative(),
    Method::new("/quorumcall.api.v1.Backups/SaveIncremental", AnyOf(&[Admin]), Denied)
        .administrative(),
    Method::new(
        "/quorumcall.api.v1.Administration/SteerDrill",
        AnyOf(&[Operator, Admin]),
        Commands,
    )
    .administrative(),
    Method::new("/quorumcall.api.v1.Boards/Follow", READERS, Filtered).read_only(),
    Method::new(
        "/quorumcall.api.v1.Administration/SteerDuty",
        AnyOf(&[Supervisor, Operator, Admin]),
        Commands,
    )
    .administrative(),
    // The state machine checks each command's role.
    Method::new("/quorumcall.api.v1.Commands/Submit", Authenticated, Commands),
    Method::new("/quorumcall.api.v1.Contacts/Enqueue", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/HangUp", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/Bridged", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/BridgeFailed", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/BridgeFailedBecause", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/RequestCallback", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/WithdrawCallback", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/SetRecording", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Contacts/RecordCsat", INGRESSES, Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Desktop/Session", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.GatewayCertificates/Enrol", Nodes, Irrelevant).administrative(),
    Method::new(
        "/quorumcall.api.v1.GatewayCertificates/ExchangeChallenges",
        AnyOf(&[Gateway]),
        Irrelevant,
    ),
    Method::new("/quorumcall.api.v1.GatewayCertificates/Renew", AnyOf(&[Gateway]), Irrelevant),
    Method::new(
        "/quorumcall.api.v1.GatewayCertificates/ReportHttps",
        AnyOf(&[Viewer, Gateway]),
        Irrelevant,
    ),
    Method::new("/quorumcall.api.v1.History/GetScreen", STATS_READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.History/GetCurve", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.History/ListEvents", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.QueueHistory/GetQueueCurve", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Identities/Issue", AnyOf(&[Admin]), Denied).administrative(),
    Method::new("/quorumcall.api.v1.Identities/List", AnyOf(&[Operator, Admin]), Denied)
        .read_only(),
    Method::new("/quorumcall.api.v1.Ingress/Attach", INGRESSES, Irrelevant),
    Method::new("/quorumcall.api.v1.Islands/GetIsland", Authenticated, Irrelevant)
        .read_only()
        .fence_exempt(),
    Method::new("/quorumcall.api.v1.Islands/Begin", ISLAND_CONTROLLERS, Commands)
        .administrative()
        .fence_exempt(),
    Method::new("/quorumcall.api.v1.Islands/End", ISLAND_CONTROLLERS, Commands)
        .administrative()
        .fence_exempt(),
    Method::new("/quorumcall.api.v1.Joining/Join", Unauthenticated, Irrelevant),
    Method::new("/quorumcall.api.v1.Reads/GetCluster", STATS_READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListAudit", AUDITORS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListQueues", STATS_READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListAgents", STATS_READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetAgent", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListContacts", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetContact", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ExplainContact", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetConfiguration", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    // Agents need the reason and disposition codes.
    Method::new(
        "/quorumcall.api.v1.Reads/GetRules",
        AnyOf(&[Viewer, Supervisor, Operator, Admin, Agent, Gateway]),
        Filtered,
    )
    .read_only()
    .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetSiteImpact", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetOutcome", READERS, Irrelevant)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetReport", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListRecords", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListAgentStates", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    // Non-admins receive only recording references.
    Method::new(
        "/quorumcall.api.v1.Reads/ListErasures",
        AnyOf(&[Admin, Ingress, Gateway]),
        Irrelevant,
    )
    .read_only()
    .api_keys(ApiKeyUse::Always),
    Method::new(
        "/quorumcall.api.v1.Reads/ListWebhooks",
        AnyOf(&[Operator, Admin, Gateway]),
        Denied,
    )
    .read_only()
    .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/GetDrill", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Reads/ListDrills", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    // The state machine also authorises the previewed commands.
    Method::new("/quorumcall.api.v1.Reads/Preview", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Seat/FindContacts", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/GetCard", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/GetDay", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/GetNames", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/GetReturned", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/ListCannedReplies", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/ListOwnQueues", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Seat/ListTargets", AnyOf(&[Agent]), Irrelevant),
    Method::new("/quorumcall.api.v1.Watches/Watch", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Work/Accept", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Decline", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Hold", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Retrieve", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/End", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Complete", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/SetDisposition", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Transfer", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Consult", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Conference", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Mute", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/Record", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/SetNotes", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/CallBackAt", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/EndConsult", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.api.v1.Work/SendDtmf", DESKTOPS, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/Append", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/Vote", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/PreVote", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/TransferLeader", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/EndDrill", Nodes, Irrelevant).fence_exempt(),
    Method::new("/quorumcall.peer.v1.Peer/DrillService", Nodes, Irrelevant).fence_exempt(),
    Method::new("/quorumcall.peer.v1.Peer/InstallSnapshot", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/FetchAuthority", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/FetchRecords", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/FetchEvents", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/FetchScreens", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/FetchAsset", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/StoreAsset", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/ListBackupFiles", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/FetchBackupFile", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/Members", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/ReadIndex", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/HandOver", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/RaiseVersion", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/Probe", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/RelayServiceReport", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/Renew", Nodes, Irrelevant),
    Method::new("/quorumcall.peer.v1.Peer/ReadDtmf", Nodes, Irrelevant),
];

/// Checks that a caller is still authorised for a stream that it opened with this method.
pub(crate) fn check_stream_access(
    state: &ReplicaState,
    principal: &PrincipalId,
    path: &str,
) -> Result<(), Denial> {
    check_access(state.view().centre(), principal, path)
}

/// Checks that `principal` may call the core method at `path`, using a state that is already
/// locked.
pub(crate) fn check_access(
    centre: &Centre,
    principal: &PrincipalId,
    path: &str,
) -> Result<(), Denial> {
    let method = METHODS.iter().find(|method| method.path == path);
    method.ok_or(Denial::UnknownMethod)?.check_access(centre, principal)
}

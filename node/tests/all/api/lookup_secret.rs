//! The secret that signs CRM lookups.

use acd::roles::Role;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::services_client::ServicesClient;
use proto::api::v1::{GetLookupSecretRequest, GetTicketKeyRequest, ListAuditRequest};
use tonic::Code;

use super::centre::with_retry;
use crate::common::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_admins_and_gateways_read_the_lookup_secret() {
    let cluster = joining::bootstrap(&["kyiv"]).await;
    cluster.grant("desk", &[Role::Gateway], Some("kyiv")).await;
    cluster.grant("olha", &[Role::Operator], None).await;
    cluster.assert_converged().await;
    let read = async |who: &str| {
        let channel = cluster.channel(1, &cluster.identity(who));
        let mut services = ServicesClient::with_origin(channel, origin());
        let response = services.get_lookup_secret(GetLookupSecretRequest {}).await;
        response.map(|it| it.into_inner().secret).map_err(|status| status.code())
    };
    let secret = read(ADMIN).await.unwrap();
    assert!(secret.starts_with("whsec_") && secret.len() == 50);
    assert_eq!(read("desk").await.as_ref(), Ok(&secret));
    assert_eq!(read("olha").await, Err(Code::PermissionDenied));

    let mut gateway =
        ServicesClient::with_origin(cluster.channel(1, &cluster.identity("desk")), origin());
    let key = gateway.get_ticket_key(GetTicketKeyRequest {}).await.unwrap().into_inner().key;
    assert_eq!(key.len(), 32);
    assert!(!secret.contains(&data_encoding::BASE64.encode(&key)), "CRMs cannot open tickets");

    let reads = ReadsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let request = ListAuditRequest { linearizable: true, ..Default::default() };
    let audit = with_retry(async || reads.clone().list_audit(request.clone()).await).await;
    let entries = audit
        .entries
        .into_iter()
        .map(|entry| acd::codec::audit_record_from_stored(entry.record.unwrap()).unwrap());
    let readers =
        entries.filter(|entry| entry.command.metadata().name == Some("webhook lookup-secret"));
    assert_eq!(readers.map(|entry| entry.principal).collect::<Vec<_>>(), [principal(ADMIN)]);
}

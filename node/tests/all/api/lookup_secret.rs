//! The secret that signs CRM lookups.

use acd::roles::Role;
use proto::api::v1::GetLookupSecretRequest;
use proto::api::v1::services_client::ServicesClient;
use tonic::Code;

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
    assert_eq!(read("desk").await, Ok(secret));
    assert_eq!(read("olha").await, Err(Code::PermissionDenied));
}

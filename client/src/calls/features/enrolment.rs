//! A node's enrolment of its site's gateway. The request is idempotent, so it is sent like a query.

use acd::level;
use proto::api::v1 as api;
use proto::api::v1::gateway_certificates_client::GatewayCertificatesClient;

use super::level_5::unary_calls;
use crate::secrets::bearer::on_behalf_of;

unary_calls! {
    GatewayCertificatesClient since level::SELF_SERVICE_CREDENTIALS;
    read enrol(api::EnrolGatewayRequest, 0) -> api::IssuedCertificate;
}

//! Enrols gateways, renews their certificates, receives the expiry of their HTTPS certificates, and
//! relays their ACME challenges.
//!
//! A renewal keeps the serial number and the start of the validity. Revocation, rotation and
//! removal therefore cover every renewal, also on nodes that have not applied it yet. The new
//! expiry is committed before the certificate is signed; a gateway that loses the response gets a
//! certificate with that expiry at its next request.

use std::sync::Arc;

use acd::command::{IdentityCommand, Submission};
use acd::features::sign_in::CredentialCommand;
use acd::ids::{NodeId, PrincipalId};
use acd::level;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::gateway_certificates_server::GatewayCertificates;
use proto::stored::v1::Role;
use tonic::{Request, Response, Status};

use super::acme_challenges::{PendingChallenges, is_well_formed};
use crate::api::common::ca_key::load_ca;
use crate::api::common::intake::authenticated_caller;
use crate::errors;
use crate::identity::{
    CLOCK_SKEW, CertificateInfo, HttpsValidity, SecretStore, SigningRequest, Subject, Validity,
    node_principal, to_serial_number,
};
use crate::node::Node;
use crate::rpc::CallerCredential;
use crate::submit::{Answer, describe_auth_origin};

/// The remaining validity at which a gateway's certificate is renewed. Renewal can then fail for
/// two months before an alarm is raised.
const RENEWAL_WINDOW: Millis = Millis::days(90);
/// The validity period of a renewed gateway certificate.
const RENEWED_VALIDITY: Millis = Millis::days(365);

pub(crate) struct GatewayCertificatesService<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub secret_store: Arc<dyn SecretStore>,
    pub challenges: PendingChallenges,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> GatewayCertificates for GatewayCertificatesService<RT> {
    async fn enrol(
        &self,
        request: Request<api::EnrolGatewayRequest>,
    ) -> Result<Response<api::IssuedCertificate>, Status> {
        let node = authenticated_caller(&request)?.principal;
        let request = request.into_inner();
        let principal = PrincipalId::new(&request.principal)
            .map_err(|why| errors::invalid_argument(errors::rejection(&why)))?;
        let key = SigningRequest::parse(&request.signing_request)
            .map_err(|error| errors::invalid_argument(errors::relayed(error)))?;
        let ca = load_ca::<RT>(&self.secret_store).await?;
        let (now, needs) =
            (self.node.catch_up().await?.centre().version(), level::SELF_SERVICE_CREDENTIALS);
        if now < needs {
            return Err(errors::failed_precondition(errors::rejection(&Rejection::NeedsUpgrade {
                now,
                needs,
            })));
        }
        // A retry with the same key lists no further certificate.
        let (serial, now) = (to_serial_number(key.fingerprint()), LogTime(self.node.wall_ms()));
        let expires = LogTime(now.plus(RENEWED_VALIDITY).0 / 1_000 * 1_000);
        let command =
            CredentialCommand::EnrolGateway { principal: principal.clone(), serial, expires };
        match self.node.call(&Submission::new(node, command.into())).await {
            Answer::Committed { .. } => {}
            Answer::Rejected { message, .. } => {
                return Err(errors::failed_precondition(errors::relayed(message)));
            }
            Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                return Err(errors::unavailable(errors::relayed(message)));
            }
        }
        let validity = Validity {
            not_before_ms: now.0.saturating_sub(CLOCK_SKEW.as_millis() as u64),
            not_after_ms: expires.0,
        };
        let certificate = ca
            .sign(&Subject::Client(principal), &key, serial, validity)
            .map_err(errors::internal)?;
        Ok(Response::new(api::IssuedCertificate {
            certificate: certificate.to_vec().into(),
            authority: ca.certificate().to_vec().into(),
            serial: serial.to_be_bytes().to_vec().into(),
            expires_ms: expires.0,
            roles: vec![Role::Ingress.into(), Role::Gateway.into()],
        }))
    }

    async fn renew(
        &self,
        request: Request<api::RenewCertificateRequest>,
    ) -> Result<Response<api::RenewCertificateResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        let CallerCredential::Certificate(CertificateInfo { serial, .. }) = caller.credential
        else {
            return Err(errors::permission_denied(error_text!("renewal-no-certificate")));
        };
        let request = request.into_inner();
        let key = SigningRequest::parse(&request.signing_request)
            .map_err(|error| errors::invalid_argument(errors::relayed(error)))?;
        let (listed, now, level, origin) = {
            let view = self.node.catch_up().await?;
            let centre = view.centre();
            if centre.is_replay() {
                return Err(errors::failed_precondition(error_text!("renewal-in-replay")));
            }
            let subject = centre.subject(&caller.principal);
            let mut listed = subject.into_iter().flat_map(|subject| &subject.certificates);
            let listed = listed.find(|listed| listed.serial == serial).copied();
            (listed, centre.now(), centre.version(), describe_auth_origin(centre, &caller))
        };
        let listed = listed
            .ok_or_else(|| errors::failed_precondition(error_text!("renewal-issued-offline")))?;
        let is_due = listed.expires < now.plus(RENEWAL_WINDOW);
        // Certificates have a resolution of seconds.
        let expires = if is_due { now.plus(RENEWED_VALIDITY) } else { listed.expires };
        let expires = LogTime(expires.0 / 1_000 * 1_000);
        if !is_due && expires.0 <= request.expires_ms {
            return Ok(Response::new(api::RenewCertificateResponse { certificate: None }));
        }
        if level < level::CERTIFICATE_RENEWAL {
            let rejection =
                Rejection::NeedsUpgrade { now: level, needs: level::CERTIFICATE_RENEWAL };
            return Err(errors::failed_precondition(errors::rejection(&rejection)));
        }

        let secret_store = self.secret_store.clone();
        let ca = RT::spawn_blocking(move || secret_store.authority()).await;
        let ca = ca.map_err(|error| errors::unavailable(errors::relayed(error)))?;
        let ca = ca.map_err(errors::internal)?;
        let ca = ca.ok_or_else(|| errors::failed_precondition(error_text!("ca-key-not-held")))?;
        if is_due {
            let principal = caller.principal.clone();
            let renew = IdentityCommand::Renew { principal, serial, expires }.into();
            let own = node_principal(NodeId(self.node.number()));
            let answer =
                self.node.call(&Submission { way: origin, ..Submission::new(own, renew) }).await;
            if !matches!(answer, Answer::Committed { .. }) {
                tracing::warn!(principal = %caller.principal, ?answer, "certificate renewal failed");
                return Err(errors::unavailable(error_text!("renewal-not-committed")));
            }
        }
        let not_before_ms = listed.issued.0.saturating_sub(CLOCK_SKEW.as_millis() as u64);
        let validity = Validity { not_before_ms, not_after_ms: expires.0 };
        let signed = ca.sign(&Subject::Client(caller.principal), &key, serial, validity);
        let signed = signed.map_err(errors::internal)?;
        // After a restore, the gateway may already hold a later renewal than the state listed.
        let certificate = (expires.0 > request.expires_ms).then(|| signed.to_vec().into());
        Ok(Response::new(api::RenewCertificateResponse { certificate }))
    }

    async fn report_https(
        &self,
        request: Request<api::ReportHttpsRequest>,
    ) -> Result<Response<api::ReportHttpsResponse>, Status> {
        let caller = authenticated_caller(&request)?;
        let api::ReportHttpsRequest { expires_ms, lifetime_ms } = request.into_inner();
        let validity = expires_ms
            .map(|ms| HttpsValidity { expires: LogTime(ms), lifetime: lifetime_ms.map(Millis) });
        let now = self.node.state().view().centre().now();
        self.node.own_vitals().https_reports.record(caller.principal, caller.from, validity, now);
        Ok(Response::new(api::ReportHttpsResponse {}))
    }

    async fn exchange_challenges(
        &self,
        request: Request<api::ExchangeChallengesRequest>,
    ) -> Result<Response<api::ExchangeChallengesResponse>, Status> {
        let new = request.into_inner().challenge;
        if !new.iter().all(is_well_formed) {
            return Err(errors::invalid_argument(error_text!("acme-challenge-invalid")));
        }
        let challenges = self.challenges.exchange(new, LogTime(self.node.wall_ms()));
        Ok(Response::new(api::ExchangeChallengesResponse { challenges }))
    }
}

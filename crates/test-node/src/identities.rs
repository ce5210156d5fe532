//! The test node's certificate service, which lists certificates in its centre and signs them with
//! its CA.

use acd::codec::certificate_to_stored;
use acd::ids::PrincipalId;
use acd::sign_in::SignInSession;
use api::identities_server::Identities;
use api::issue_certificate_response::Result as Outcome;
use node::identity::{KeyKind, SigningRequest, Subject, fingerprint, to_serial_number};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use stored::identity_command::{Command, Issue};
use tonic::{Request, Response, Status};

use crate::server::TestService;
use crate::{Fault, validity};

#[tonic::async_trait]
impl Identities for TestService {
    async fn issue(
        &self,
        call: Request<api::IssueCertificateRequest>,
    ) -> Result<Response<api::IssueCertificateResponse>, Status> {
        let payload = call.get_ref().clone();
        let answer =
            |result| Ok(Response::new(api::IssueCertificateResponse { result: Some(result) }));
        let Some(ca) = self.state().ca.clone() else {
            let why = "this node does not have the key".to_owned();
            let addresses = Vec::new();
            return answer(Outcome::Elsewhere(api::IssueElsewhere {
                addresses,
                why,
                key_missing: true,
            }));
        };
        let key = SigningRequest::parse(&payload.signing_request).expect("a request");
        if self.state().fault == Fault::NoP256 && key.key_kind() == KeyKind::P256 {
            let (code, message) = ("malformed".to_owned(), "its key is not Ed25519".to_owned());
            let refused = api::answer::Refused { code, message, ..Default::default() };
            let refused = Some(api::answer::Answer::Refused(refused));
            return answer(Outcome::Answer(api::Answer { answer: refused }));
        }
        let number = to_serial_number(fingerprint(&[&payload.request.as_ref().expect("there").id]));
        let number_bytes = number.to_be_bytes().to_vec();
        let asked_ms = payload.request.as_ref().expect("there").issued_at_ms;
        let expires_ms = asked_ms + u64::from(payload.days) * 86_400_000;
        let issue = Issue {
            principal: payload.principal.clone(),
            serial: number_bytes.clone().into(),
            // Stable across retries.
            expires_ms: payload.request.as_ref().expect("there").issued_at_ms + 86_400_000,
            instead: false,
            expected: None,
        };
        let command = stored::IdentityCommand { command: Some(Command::Issue(issue)) };
        let command = stored::any_command::Command::Identity(command);
        let carried_out =
            self.execute(&call, payload.request.clone(), payload.reason.clone(), command);
        let carried_out = carried_out.await?.into_inner();
        if !matches!(carried_out.answer, Some(api::answer::Answer::Committed(_))) {
            return answer(Outcome::Answer(carried_out));
        }
        let subject = Subject::Client(crate::principal(&payload.principal));
        let certificate = ca.sign(&subject, &key, number, validity()).expect("signed");
        let inside = self.state();
        let roles = inside.centre.roles_of(&crate::principal(&payload.principal));
        answer(Outcome::Issued(api::IssuedCertificate {
            certificate: certificate.to_vec().into(),
            authority: ca.certificate().to_vec().into(),
            serial: number_bytes.into(),
            expires_ms,
            roles: acd::codec::roles_to_stored(&roles),
        }))
    }

    async fn list(
        &self,
        request: Request<api::ListIdentitiesRequest>,
    ) -> Result<Response<api::ListIdentitiesResponse>, Status> {
        let request = request.into_inner();
        let inside = self.read(request.linearizable).await?;
        let centre = &inside.centre;
        // One item per page, to exercise pagination.
        let mut names = match &request.principal {
            Some(only) => vec![PrincipalId::new(only).expect("a slug")],
            None => centre.identities().after(&request.after, 2),
        };
        let more = names.len() > 1;
        names.truncate(1);
        let rows = names.iter().map(|name| {
            let subject = centre.subject(name);
            api::IdentityRow {
                principal: name.to_string(),
                roles: acd::codec::roles_to_stored(&centre.roles_of(name)),
                certificates: subject
                    .map(|subject| subject.certificates.iter().map(certificate_to_stored).collect())
                    .unwrap_or_default(),
                unlisted: subject.is_none_or(|subject| subject.good_since().is_some()),
                revoked: Vec::new(),
                revision: subject.map_or(0, |subject| subject.revision.0),
                ssh_keys: {
                    let keys = centre.ssh_keys().iter().filter(|key| key.principal == *name);
                    keys.map(acd::codec::ssh_key_to_stored).collect()
                },
                sessions: {
                    let own_sessions =
                        centre.sign_ins().filter(|session| session.principal == *name);
                    let row = |session: &SignInSession| api::SessionRow {
                        way: session.way.as_str().to_owned(),
                        began_ms: session.began.0,
                        expires_ms: session.expires.0,
                    };
                    own_sessions.map(row).collect()
                },
                password_ms: centre.password_of(name).map(|password| password.chosen.0),
                invited_until_ms: centre
                    .invitations()
                    .filter(|known| known.principal == *name && !known.used)
                    .map(|known| known.expires.0)
                    .max(),
                scope: centre
                    .limit_of(name, acd::config::GroupRoles::grantable())
                    .map(|scope| acd::codec::scope_to_stored(&scope)),
                sso_binding: centre.sso_binding(name).map(Into::into),
                reactivated: subject.is_some_and(|subject| subject.reactivated),
                unlisted_since_ms: subject
                    .and_then(|subject| subject.good_since())
                    .map_or(0, |since| since.0),
            }
        });
        let identities = rows.collect();
        let freshness = Some(inside.freshness.clone());
        Ok(Response::new(api::ListIdentitiesResponse { freshness, identities, more }))
    }
}

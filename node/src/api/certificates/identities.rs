//! The `Identities` service: issues certificates to users and machines, and lists the valid ones.
//!
//! ```text
//! request ─▶ derive serial number and validity from the request alone
//!         ─▶ CA key on this node? if not, redirect to the voters
//!         ─▶ certificate in committed state? if not, submit it as the caller
//!         ─▶ sign
//! ```
//!
//! A certificate is recorded before it is signed, so that it can always be revoked. Its contents
//! derive entirely from the request and Ed25519 signatures are deterministic, so a retry on any
//! node yields the same certificate.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::Centre;
use acd::codec::{certificate_to_stored, roles_to_stored, scope_to_stored, ssh_key_to_stored};
use acd::command::Submission;
use acd::config::GroupRoles;
use acd::identity::CertificateSubject;
use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use acd::sign_in::SignInSession;
use acd::ssh_key::SshKey;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer as Wire;
use proto::api::v1::identities_server::Identities;
use proto::api::v1::issue_certificate_response::Result as Outcome;
use proto::stored::v1 as stored;
use proto::stored::v1::identity_command;
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

use crate::api::common::intake::{
    Intake, admin_submission, authenticated_caller, refused, rejection_response,
};
use crate::api::reads::service::{freshness, page_rows};
use crate::errors;
use crate::identity::{
    CertificateAuthority, SecretStore, SigningRequest, Subject, Validity, fingerprint,
    to_serial_number,
};
use crate::node::Node;
use crate::rpc::Caller;

/// How far certificates are backdated to allow for clock skew, in milliseconds.
const CLOCK_SKEW_MS: u64 = 3_600_000;
const DAY_MS: u64 = 86_400_000;
/// Default validity of an issued certificate, in days.
const DEFAULT_VALIDITY_DAYS: u32 = 365;
/// Maximum validity of an issued certificate, in days.
const VALIDITY_DAYS_MAX: u32 = 3_650;
/// Maximum number of voter addresses returned to a client whose certificate request this node
/// cannot sign.
const ADDRESSES_MAX: usize = 5;

pub(crate) struct IdentitiesService<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub intake: Intake<RT>,
    /// Provides the CA key, if this node has it.
    pub secret_store: Arc<dyn SecretStore>,
}

/// A certificate to be issued, derived from the request alone.
struct CertificateSpec {
    submission: Submission,
    subject: PrincipalId,
    request: SigningRequest,
    serial: u128,
    validity: Validity,
}

impl CertificateSpec {
    /// Parses and validates a certificate request. The error is the response to send to the client.
    fn parse(
        centre: &Centre,
        caller: &Caller,
        message: api::IssueCertificateRequest,
    ) -> Result<Self, Box<api::Answer>> {
        let rejection = |why: Rejection| Box::new(rejection_response(&why).into_inner());
        let api::IssueCertificateRequest { request, reason, principal, signing_request, days } =
            message;
        let Some(issued) = &request else {
            let why = "issuing a certificate requires a request id";
            return Err(rejection(Rejection::RequestMissing { why }));
        };
        let subject = PrincipalId::new(&principal).map_err(rejection)?;
        let key = SigningRequest::parse(&signing_request).map_err(|error| {
            let words = format!("invalid certificate signing request: {error}");
            Box::new(refused("malformed", words).into_inner())
        })?;
        let days = if days == 0 { DEFAULT_VALIDITY_DAYS } else { days };
        if days > VALIDITY_DAYS_MAX {
            let (value, max) = (u64::from(days), u64::from(VALIDITY_DAYS_MAX));
            let what = "certificate validity (days)";
            return Err(rejection(Rejection::OutOfRange { what, value, min: 1, max }));
        }
        let not_before = issued.issued_at_ms.saturating_sub(CLOCK_SKEW_MS);
        let ends = issued.issued_at_ms.saturating_add(u64::from(days) * DAY_MS);
        // Certificates have a resolution of seconds.
        let validity = Validity { not_before_ms: not_before, not_after_ms: ends / 1_000 * 1_000 };
        // A different key or date gives a different serial number.
        let serial = to_serial_number(fingerprint(&[
            &issued.id,
            principal.as_bytes(),
            &key.fingerprint().to_be_bytes(),
            &validity.not_after_ms.to_be_bytes(),
        ]));
        let issue = identity_command::Issue {
            principal,
            serial: serial.to_be_bytes().to_vec().into(),
            expires_ms: validity.not_after_ms,
            instead: false,
            expected: None,
        };
        let command = Some(identity_command::Command::Issue(issue));
        let command = Some(Group::Identity(stored::IdentityCommand { command }));
        let submission =
            admin_submission(centre, caller, request, reason, command).map_err(rejection)?;
        Ok(Self { submission, subject, request: key, serial, validity })
    }
}

impl<RT: AsyncRuntime> IdentitiesService<RT> {
    async fn issue_certificate(&self, wanted: CertificateSpec) -> Outcome {
        let secret_store = self.secret_store.clone();
        let loaded = RT::spawn_blocking(move || secret_store.authority()).await;
        let ca = match loaded {
            Ok(Ok(Some(ca))) => ca,
            Ok(Ok(None)) => {
                let why = "this node does not hold the cluster's CA key";
                return self.redirect_to_voters(why, true);
            }
            Ok(Err(error)) => {
                tracing::error!(%error, "failed to read the CA key");
                return self.elsewhere("this node cannot read the CA key");
            }
            Err(_) => return self.elsewhere("this node is shutting down"),
        };
        // This also detects late retries, since request ids are deduplicated for only ten minutes.
        let is_listed = match self.node.catch_up().await {
            Ok(view) => view.centre().subject(&wanted.subject).is_some_and(|subject| {
                subject.certificates.iter().any(|listed| listed.serial == wanted.serial)
            }),
            Err(error) => return self.elsewhere(&error.to_string()),
        };
        if !is_listed {
            let answer = self.intake.submit_decoded(&wanted.submission).await.into_inner();
            if !matches!(answer.answer, Some(Wire::Committed(_))) {
                return Outcome::Answer(answer);
            }
        }
        self.sign(&ca, wanted)
    }

    fn sign(&self, ca: &CertificateAuthority, wanted: CertificateSpec) -> Outcome {
        let CertificateSpec { subject, request, serial, validity, .. } = wanted;
        let roles = roles_to_stored(&self.node.state().view().centre().roles_of(&subject));
        match ca.sign(&Subject::Client(subject), &request, serial, validity) {
            Ok(certificate) => Outcome::Issued(api::IssuedCertificate {
                certificate: certificate.to_vec().into(),
                authority: ca.certificate().to_vec().into(),
                serial: serial.to_be_bytes().to_vec().into(),
                expires_ms: validity.not_after_ms,
                roles,
            }),
            Err(error) => {
                tracing::error!(%error, "certificate signing failed");
                self.elsewhere("certificate signing failed on this node")
            }
        }
    }

    fn elsewhere(&self, why: &str) -> Outcome {
        self.redirect_to_voters(why, false)
    }

    /// Redirects the caller to the voters, which hold the CA key.
    fn redirect_to_voters(&self, why: &str, key_missing: bool) -> Outcome {
        let voters: Vec<_> = self.node.raft().voter_ids().collect();
        let others = self.node.directory().other_members().into_iter();
        let others = others.filter(|(node, _)| voters.contains(node));
        let addresses = others.map(|(_, member)| member.address).take(ADDRESSES_MAX).collect();
        Outcome::Elsewhere(api::IssueElsewhere { addresses, why: why.to_owned(), key_missing })
    }

    async fn list_page(
        &self,
        request: api::ListIdentitiesRequest,
    ) -> Result<api::ListIdentitiesResponse, Status> {
        let api::ListIdentitiesRequest { linearizable, after, page_size, principal } = request;
        let only = principal.map(|only| PrincipalId::new(&only)).transpose();
        let only = only.map_err(|why| errors::invalid_argument(errors::rejection(&why)))?;
        let size = page_rows(page_size)?;
        if linearizable {
            drop(self.node.catch_up().await?);
        }
        let mut names = match only {
            Some(only) => vec![only],
            None => {
                // This scans all identities, so run it on a blocking thread.
                let all = self.node.state().view().centre().identities();
                let names = RT::spawn_blocking(move || all.after(&after, size + 1)).await;
                names.map_err(errors::internal)?
            }
        };
        let more = names.len() > size;
        names.truncate(size);
        let current = self.node.freshness();
        let view = self.node.state().view();
        let centre = view.centre();
        let now = centre.now();
        let mut sessions: BTreeMap<&PrincipalId, Vec<&SignInSession>> = BTreeMap::new();
        for session in
            centre.sign_ins().filter(|session| centre.owner_of(&session.key, now).is_some())
        {
            sessions.entry(&session.principal).or_default().push(session);
        }
        sessions.values_mut().for_each(|theirs| theirs.sort_by_key(|one| (one.began, &one.key)));
        let mut keys: BTreeMap<&PrincipalId, Vec<&SshKey>> = BTreeMap::new();
        for key in centre.ssh_keys().iter() {
            keys.entry(&key.principal).or_default().push(key);
        }
        let mut invited: BTreeMap<&PrincipalId, u64> = BTreeMap::new();
        for open in centre.invitations().filter(|current| !current.used && now < current.expires) {
            let until = invited.entry(&open.principal).or_default();
            *until = open.expires.0.max(*until);
        }
        let rows = names.iter().map(|name| {
            let subject = centre.subject(name);
            let certificates = subject.into_iter().flat_map(|subject| &subject.certificates);
            let unlisted = subject.and_then(|subject| subject.unlisted.as_ref());
            let revoked = unlisted.map(|unlisted| unlisted.revoked.as_slice());
            api::IdentityRow {
                principal: name.to_string(),
                roles: roles_to_stored(&centre.roles_of(name)),
                certificates: certificates.map(certificate_to_stored).collect(),
                unlisted: subject.is_none_or(|subject| subject.good_since().is_some())
                    && !centre.is_revoked(name),
                revoked: revoked
                    .unwrap_or_default()
                    .iter()
                    .map(|serial| serial.to_be_bytes().to_vec().into())
                    .collect(),
                revision: subject.map_or(0, |subject| subject.revision.0),
                ssh_keys: keys
                    .get(name)
                    .into_iter()
                    .flatten()
                    .copied()
                    .map(ssh_key_to_stored)
                    .collect(),
                sessions: sessions
                    .get(name)
                    .into_iter()
                    .flatten()
                    .map(|session| api::SessionRow {
                        way: session.way.as_str().to_owned(),
                        began_ms: session.began.0,
                        expires_ms: session.expires.0,
                    })
                    .collect(),
                password_ms: centre.password_of(name).map(|password| password.chosen.0),
                invited_until_ms: invited.get(name).copied(),
                scope: centre
                    .limit_of(name, GroupRoles::grantable())
                    .map(|scope| scope_to_stored(&scope)),
                sso_binding: centre.sso_binding(name).map(Into::into),
                reactivated: subject.is_some_and(|subject| subject.reactivated),
                unlisted_since_ms: subject
                    .and_then(CertificateSubject::good_since)
                    .map_or(0, |since| since.0),
            }
        });
        let identities = rows.collect();
        let freshness = Some(freshness::to_wire(&self.node, current, &view));
        Ok(api::ListIdentitiesResponse { freshness, identities, more })
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Identities for IdentitiesService<RT> {
    async fn issue(
        &self,
        message: Request<api::IssueCertificateRequest>,
    ) -> Result<Response<api::IssueCertificateResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let wanted = CertificateSpec::parse(
            self.node.state().view().centre(),
            &caller,
            message.into_inner(),
        );
        let result = match wanted {
            Ok(wanted) => self.issue_certificate(wanted).await,
            Err(rejection) => Outcome::Answer(*rejection),
        };
        Ok(Response::new(api::IssueCertificateResponse { result: Some(result) }))
    }

    async fn list(
        &self,
        message: Request<api::ListIdentitiesRequest>,
    ) -> Result<Response<api::ListIdentitiesResponse>, Status> {
        self.list_page(message.into_inner()).await.map(Response::new)
    }
}

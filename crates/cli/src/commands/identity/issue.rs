//! `quorumcall identity issue`, `quorumcall identity rotate`.

use std::io;
use std::time::Duration;

use acd::command::{Command, IdentityCommand};
use acd::ids::{RequestId, Revision};
use acd::text::Label;
use acd::time::LogTime;
use client::{Client, ClientError, Identity, NewKey, NewKeyError};
use i18n::{localise_received, tr};
use proto::api::v1 as api;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::{
    IdentityIssueArgs, IdentityRotateArgs, ListedCertificate, NewIdentityArgs, format_roles,
    look_up, roles, serial_text,
};
use crate::change::consent::{Confirmation, Consent};
use crate::change::flow::{ChangeFlow, Proposal, SentCommand, request_id};
use crate::change::outcome::{Outcome, format_request_id};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::output::file::keep_stdout_for_data;
use crate::output::{Printable, PropertyList, missing_field_failure, time};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The delay before retrying a node that has not applied the new certificate yet.
const APPLY_RETRY_DELAY: Duration = Duration::from_millis(100);

/// An identity that was written to a file.
#[derive(Clone, Debug, Serialize)]
struct IssuedIdentity {
    principal: String,
    /// The serial number, in hex.
    serial: String,
    expires_ms: u64,
    file: String,
    /// The roles that the identity grants.
    roles: Vec<&'static str>,
}

impl Printable for IssuedIdentity {
    fn table(&self) -> String {
        let Self { principal, serial, expires_ms, file, roles: _ } = self;
        let expires = time(*expires_ms);
        tr!("identity-issued", file, principal, serial, expires) + "\n"
    }
}

/// The components of a newly issued identity, including its certificate.
struct NewIdentityParts {
    key: NewKey,
    certificate: api::IssuedCertificate,
    identity: Identity,
    issued: IssuedIdentity,
}

/// Requests a certificate and writes the identity. The pending key file stays next to it until the
/// whole operation completes.
fn create_identity(
    connection: &ClusterConnection,
    args: &NewIdentityArgs,
    reason: Option<&Label>,
) -> Result<NewIdentityParts, Failure> {
    let own = connection.identity();
    let dated = |client: Client| async move { Ok::<_, Failure>(client.new_dated_request().await) };
    let request = connection.request(dated)?;
    let mut key = NewKey::begin(&args.out, &args.principal, args.days, args.replace, request)?;
    let ask = |key: &NewKey| {
        let ask = key.ask(reason.map(Label::as_str))?;
        connection.request(|client| async move { Ok::<_, Failure>(client.issue(own, &ask).await) })
    };
    let mut attempt = ask(&key)?;
    let is_malformed =
        matches!(&attempt, Err(ClientError::Refused { code, .. }) if code == "malformed");
    if is_malformed && !key.is_ed25519() {
        key.use_ed25519()?;
        attempt = ask(&key)?;
    }
    let certificate = match attempt {
        Ok(certificate) => certificate,
        Err(error) => return Err(issue_failure(key, &error)),
    };
    let identity = key.write(&certificate, own, &connection.identity_endpoints())?;
    let issued = IssuedIdentity {
        principal: args.principal.to_string(),
        serial: serial_text(&certificate.serial),
        expires_ms: certificate.expires_ms,
        file: args.out.display().to_string(),
        roles: roles(&certificate.roles),
    };
    Ok(NewIdentityParts { key, certificate, identity, issued })
}

/// Converts an issuance error. The pending key is deleted after a definite rejection, and otherwise
/// kept for a retry.
fn issue_failure(key: NewKey, error: &ClientError) -> Failure {
    let failure = Failure::from_error(error);
    let is_over = match error {
        ClientError::Refused { code, .. } => code != "authority-elsewhere",
        // An earlier run with this key may have been permitted.
        ClientError::NotPermitted { .. } => !key.is_resumed(),
        _ => false,
    };
    let pending = key.pending().display().to_string();
    if is_over || !key.is_resumable() {
        return match key.end() {
            Ok(()) => failure,
            Err(error) => error.into(),
        };
    }
    let remedy = match error {
        ClientError::Refused { .. } => tr!("identity-ca-elsewhere-remedy", pending),
        _ => tr!("identity-issue-retry-remedy", pending),
    };
    // Do not set `Failure::request`: the console would look it up and report success although the
    // identity has not been written.
    let remedy = match failure.code {
        ErrorCode::OutcomeUnknown => with_trace_hint(&remedy, request_id(key.request_id())),
        _ => remedy,
    };
    Failure { remedy, ..failure }
}

/// Appends to `remedy` the command that shows whether the request was executed.
fn with_trace_hint(remedy: &str, request: RequestId) -> String {
    let audit_hint = tr!("identity-issue-audit-hint", request = format_request_id(request));
    format!("{remedy}; {audit_hint}")
}

pub(super) fn issue(
    options: &Options,
    args: &IdentityIssueArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let planned = IssuePlan::of(&conversation, &args.new)?;
    // Check only in a dry run. A real run may be resuming an interrupted run that already wrote the
    // file.
    let is_taken =
        args.dry_run && proto::files::would_overwrite(&args.new.out) && !args.new.replace;
    let proposal = Proposal {
        text: planned.table(),
        report: IssueOutput::Planned(planned),
        failed_precondition: is_taken
            .then(|| NewKeyError::Exists { path: args.new.out.clone() }.into()),
        // No confirmation: the identity can be revoked, and grants only the roles its principal
        // already has.
        confirmation: Confirmation::NotNeeded,
        needs_reason: false,
    };
    let consent = Consent { reason: args.reason.clone(), yes: false, dry_run: args.dry_run };
    let flow =
        ChangeFlow { options, consent: &consent, terminal: &mut *terminal, out: &mut io::sink() };
    let answer = flow.execute(proposal, |new, reason, terminal| {
        let NewIdentityParts { key, issued, .. } =
            create_identity(&conversation, &args.new, reason.as_ref())?;
        print_next_steps(&issued, &key, terminal);
        key.end()?;
        *new = IssueOutput::Issued(issued);
        Ok(None)
    })?;
    Ok(keep_stdout_for_data(&args.new.out, answer, terminal))
}

/// The command's output: the plan, or the issued identity.
#[derive(Debug, Serialize)]
#[serde(untagged)]
enum IssueOutput {
    Planned(IssuePlan),
    Issued(IssuedIdentity),
}

impl Printable for IssueOutput {
    fn table(&self) -> String {
        match self {
            Self::Planned(planned) => planned.table(),
            Self::Issued(issued) => issued.table(),
        }
    }
}

/// Prints any follow-up steps for the operator.
fn print_next_steps(issued: &IssuedIdentity, key: &NewKey, terminal: &mut dyn Terminal) {
    if key.is_ed25519() {
        terminal.say(&tr!("identity-ed25519-warning", file = issued.file));
    }
    if issued.roles.is_empty() {
        terminal.say(&tr!("identity-no-role-warning", name = issued.principal));
    }
}

/// An identity that would be issued.
#[derive(Debug, Serialize)]
struct IssuePlan {
    principal: String,
    /// The roles that the identity would grant.
    roles: Vec<&'static str>,
    /// The principal's existing listed certificates, which stay valid.
    certificates: Vec<ListedCertificate>,
    days: u32,
    file: String,
}

impl IssuePlan {
    fn of(conversation: &ClusterConnection, args: &NewIdentityArgs) -> Result<Self, Failure> {
        let row = look_up(conversation, &args.principal)?;
        Ok(Self {
            principal: row.principal,
            roles: roles(&row.roles),
            certificates: row.certificates.iter().map(ListedCertificate::of).collect(),
            days: args.days,
            file: args.out.display().to_string(),
        })
    }
}

impl Printable for IssuePlan {
    fn table(&self) -> String {
        let roles = match self.roles[..] {
            [] => tr!("identity-roles-none").into(),
            _ => format_roles(&self.roles),
        };
        let plan = tr!("identity-issue-plan", days = self.days, principal = self.principal);
        let mut facts = PropertyList::default();
        facts.fact("plan", plan).fact("roles", roles).fact("new identity", &self.file);
        for certificate in &self.certificates {
            facts.fact("remains valid", certificate.text());
        }
        facts.text()
    }
}

// -- Rotation. ------------------------------------------------------------------------------------

#[derive(Clone, Debug, Serialize)]
struct RotationPlan {
    principal: String,
    /// The revision of the certificates.
    revision: u64,
    /// Listed certificates that will be revoked.
    certificates: Vec<ListedCertificate>,
    /// Whether unlisted certificates are currently valid, and so will be revoked too.
    unlisted: bool,
    file: String,
}

impl RotationPlan {
    fn text(&self) -> String {
        let mut facts = PropertyList::default();
        facts.fact("principal", self.principal.clone());
        facts.fact("new identity", self.file.clone());
        for certificate in &self.certificates {
            facts.fact("revokes", certificate.text());
        }
        if self.unlisted {
            facts.fact("revokes", tr!("identity-revoke-unlisted"));
        }
        facts.fact("then", tr!("identity-revoke-effect"));
        facts.text()
    }
}

/// A rotation plan and its outcome.
#[derive(Debug, Serialize)]
struct RotationReport {
    plan: RotationPlan,
    /// The new identity, if one was issued.
    issued: Option<IssuedIdentity>,
    /// The outcome of revoking the principal's previous certificates.
    outcome: Outcome,
}

impl Printable for RotationReport {
    fn table(&self) -> String {
        let issued = self.issued.as_ref().map(IssuedIdentity::table).unwrap_or_default();
        let others = tr!("identity-rotate-others-outcome", outcome = self.outcome.describe());
        format!("{issued}{others}\n")
    }
}

/// Issues a new certificate and then revokes the principal's previous ones, so that an interruption
/// never leaves the principal without a valid certificate.
pub(super) fn rotate(
    options: &Options,
    args: &IdentityRotateArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let conversation = ClusterConnection::open(options)?;
    let row = look_up(&conversation, &args.new.principal)?;
    let plan = RotationPlan {
        principal: row.principal,
        revision: row.revision,
        certificates: row.certificates.iter().map(ListedCertificate::of).collect(),
        unlisted: row.unlisted,
        file: args.new.out.display().to_string(),
    };
    let proposal = Proposal {
        text: plan.text(),
        failed_precondition: None,
        confirmation: Confirmation::YesOrNo(tr!(
            "identity-rotate-confirm",
            principal = plan.principal
        )),
        needs_reason: true,
        report: RotationReport { plan, issued: None, outcome: Outcome::planned() },
    };
    let consent = &args.consent;
    let flow = ChangeFlow { options, consent, terminal: &mut *terminal, out: &mut io::sink() };
    let answer = flow.execute(proposal, |report, reason, terminal| {
        let created = create_identity(&conversation, &args.new, reason.as_ref())?;
        let revision = check_plan_current(&conversation, args, &report.plan, &created)?;
        let sent = revoke_other_certificates(
            &conversation,
            options,
            args,
            &created,
            revision,
            reason.as_ref(),
        )?;
        report.outcome = sent.outcome();
        let NewIdentityParts { key, issued, .. } = created;
        let failure = match sent.reply {
            Ok(_) => {
                print_next_steps(&issued, &key, terminal);
                key.end()?;
                None
            }
            Err(error) => {
                let failure = Failure::from_error(&error);
                Some(revocation_failure(&key, &issued, failure, sent.request))
            }
        };
        report.issued = Some(issued);
        Ok(failure)
    })?;
    Ok(keep_stdout_for_data(&args.new.out, answer, terminal))
}

fn revocation_failure(
    key: &NewKey,
    issued: &IssuedIdentity,
    failure: Failure,
    request: RequestId,
) -> Failure {
    let what = tr!("identity-rotate-incomplete", file = issued.file);
    if !key.is_resumable() {
        return Failure { what, ..failure };
    }
    let remedy = tr!(
        "identity-rotate-incomplete-remedy",
        file = issued.file,
        pending = key.pending().display()
    );
    match failure.code {
        ErrorCode::OutcomeUnknown => Failure {
            what,
            remedy: with_trace_hint(&remedy, request),
            request: Some(request),
            ..failure
        },
        _ => Failure { what, remedy, ..failure },
    }
}

/// Checks that no certificate other than the new one was added since the plan was made, and returns
/// the revision to expect.
fn check_plan_current(
    connection: &ClusterConnection,
    args: &IdentityRotateArgs,
    plan: &RotationPlan,
    created: &NewIdentityParts,
) -> Result<Revision, Failure> {
    let row = look_up(connection, &args.new.principal)?;
    let mut listed = row.certificates.iter().map(ListedCertificate::of);
    let is_known = |serial: &str| {
        serial == created.issued.serial || plan.certificates.iter().any(|old| old.serial == serial)
    };
    if row.unlisted == plan.unlisted && listed.all(|listed| is_known(&listed.serial)) {
        return Ok(Revision(row.revision));
    }
    Err(Failure::new(
        ErrorCode::StalePlan,
        tr!("identity-rotate-stale", file = created.issued.file),
        tr!("identity-rotate-stale-cause"),
        tr!("identity-rotate-stale-remedy"),
    ))
}

/// Revokes all of the principal's certificates except the newly issued one.
///
/// When operators rotate their own identity, the command is sent with the new certificate, since
/// revoking the old one would cut off the reply.
fn revoke_other_certificates(
    connection: &ClusterConnection,
    options: &Options,
    args: &IdentityRotateArgs,
    created: &NewIdentityParts,
    expected_revision: Revision,
    reason: Option<&Label>,
) -> Result<SentCommand, Failure> {
    let serial = <[u8; 16]>::try_from(&*created.certificate.serial);
    let serial =
        serial.map_err(|_| missing_field_failure(tr!("response-missing-certificate-serial")))?;
    let command = Command::Identity(IdentityCommand::Issue {
        principal: args.new.principal.clone(),
        serial: u128::from_be_bytes(serial),
        expires: LogTime(created.certificate.expires_ms),
        instead: true,
        expected: Some(expected_revision),
    });
    if connection.principal() != &args.new.principal {
        return SentCommand::command(connection, &command, reason);
    }
    let reason = reason.map(Label::as_str);
    connection.request(|attempt| async move {
        let endpoints: Vec<String> =
            attempt.nodes().map(|(endpoint, _)| endpoint.to_owned()).collect();
        let client = Client::new(&created.identity, &endpoints, options.timeout)?;
        let until = Instant::now() + options.timeout;
        let sent = SentCommand::with_new_request(&attempt, |request| async move {
            loop {
                match client.administer_as(request.clone(), &command, reason).await {
                    Err(ClientError::NotPermitted { .. }) if Instant::now() < until => {
                        sleep(APPLY_RETRY_DELAY).await;
                    }
                    definite => return definite,
                }
            }
        });
        Ok::<_, Failure>(sent.await)
    })
}

impl From<NewKeyError> for Failure {
    fn from(error: NewKeyError) -> Self {
        let why = localise_received(&sanitise(&error.to_string())).into_owned();
        let (code, remedy) = match &error {
            NewKeyError::Exists { .. } => {
                (ErrorCode::Precondition, tr!("identity-file-exists-remedy").into())
            }
            NewKeyError::OtherPending { path } => {
                (ErrorCode::Precondition, tr!("identity-pending-key-remedy", file = path.display()))
            }
            NewKeyError::File { .. } => {
                (ErrorCode::System, tr!("identity-directory-remedy").into())
            }
            NewKeyError::Crypto { .. } => {
                (ErrorCode::System, tr!("error-report-bug-remedy").into())
            }
            NewKeyError::BadAnswer { .. } => {
                (ErrorCode::NodeFailed, tr!("identity-bad-certificate-remedy").into())
            }
        };
        Self::new(code, tr!("identity-not-written"), why, remedy)
    }
}

//! `quorumcall identity`.

mod api_key;
mod issue;
mod keys;
mod list;
mod password;
mod revoke;
mod ssh_key;
mod unbind;

use std::io::Write;
use std::path::PathBuf;

use acd::ids::PrincipalId;
use acd::text::Label;
use clap::{Args, Subcommand};
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

pub(super) use self::api_key::KeyVerb;
use self::password::{DeletePasswordArgs, InviteArgs};
use self::ssh_key::SshKeyVerb;
use self::unbind::UnbindArgs;
use crate::change::consent::Consent;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::values::{parse_reason, slug_format};
use crate::options::{Options, ReadArgs};
use crate::output::{missing_field_failure, time};
use crate::terminal::Terminal;

/// The default validity of a certificate, in days.
const VALIDITY_DAYS_DEFAULT: &str = "365";

/// Identity subcommands.
#[derive(Debug, Subcommand)]
pub enum IdentityVerb {
    /// Issue a certificate and write the identity to a file.
    ///
    /// The private key is generated on this machine and never leaves it. Anyone with the file can
    /// authenticate as its principal.
    Issue(IdentityIssueArgs),
    /// List principals that have roles or certificates, by name.
    List(ReadArgs),
    /// Revoke certificates and close their connections immediately.
    Revoke(IdentityRevokeArgs),
    /// Issue a new certificate and revoke the principal's other certificates.
    Rotate(IdentityRotateArgs),
    /// Create an invitation link for setting a password. The link is shown only once.
    Invite(InviteArgs),
    /// Delete a user's password and end the sessions started with it.
    DeletePassword(DeletePasswordArgs),
    /// Reset the binding of an account to its SSO identity, and end its SSO sessions.
    Unbind(UnbindArgs),
    /// Manage API keys for HTTP clients.
    #[command(subcommand)]
    Key(KeyVerb),
    /// Manage SSH keys for logging in on node hosts.
    #[command(subcommand)]
    SshKey(SshKeyVerb),
}

/// Arguments of `quorumcall identity issue`.
#[derive(Debug, Args)]
pub struct IdentityIssueArgs {
    /// Principal and output file.
    #[command(flatten)]
    pub new: NewIdentityArgs,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: Option<Label>,
    /// Show the principal's roles and certificates without issuing one.
    #[arg(long)]
    pub dry_run: bool,
}

/// Arguments of `quorumcall identity rotate`.
#[derive(Debug, Args)]
pub struct IdentityRotateArgs {
    /// Principal and output file.
    #[command(flatten)]
    pub new: NewIdentityArgs,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// Options for a new identity.
#[derive(Debug, Args)]
pub struct NewIdentityArgs {
    /// Name of the user or machine.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Output file.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    /// Validity in days: 1 to 3650.
    #[arg(
        long,
        value_name = "N",
        value_parser = clap::value_parser!(u32).range(1..=3_650),
        default_value = VALIDITY_DAYS_DEFAULT
    )]
    pub days: u32,
    /// Overwrite the file if it exists.
    #[arg(long)]
    pub replace: bool,
}

/// Arguments of `quorumcall identity revoke`.
#[derive(Debug, Args)]
pub struct IdentityRevokeArgs {
    /// Name of the user or machine.
    #[arg(value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: PrincipalId,
    /// Revoke only the certificate with this hexadecimal serial number: all 32 digits, or a prefix
    /// for a listed certificate.
    #[arg(long, value_name = "SERIAL", value_parser = parse_serial)]
    pub serial: Option<String>,
    /// Confirmation and audit reason.
    #[command(flatten)]
    pub consent: Consent,
}

/// The number of hex digits in a certificate's serial number.
const SERIAL_DIGITS: usize = 32;

fn parse_principal(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|why| format!("{why}: {}", slug_format()))
}

fn parse_serial(text: &str) -> Result<String, String> {
    let is_hex = text.bytes().all(|byte| byte.is_ascii_hexdigit());
    match is_hex && (4..=SERIAL_DIGITS).contains(&text.len()) {
        true => Ok(text.to_ascii_lowercase()),
        false => Err(tr!("identity-serial-format").into()),
    }
}

impl Noun for IdentityVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) => Effect::Read,
            Self::Issue(args) => Effect::for_dry_run(args.dry_run),
            Self::Revoke(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Rotate(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Invite(args) => Effect::for_dry_run(args.dry_run),
            Self::DeletePassword(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Unbind(args) => Effect::for_dry_run(args.consent.dry_run),
            Self::Key(verb) => verb.effect(),
            Self::SshKey(verb) => verb.effect(),
        }
    }

    fn touches_files(&self) -> bool {
        matches!(self, Self::Issue(_) | Self::Rotate(_))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        match self {
            Self::Issue(args) => issue::issue(options, args, terminal),
            Self::List(read) => list::list(options, *read).map(CommandOutput::from),
            Self::Revoke(args) => revoke::revoke(options, args, terminal),
            Self::Rotate(args) => issue::rotate(options, args, terminal),
            Self::Invite(args) => password::invite(options, args, terminal),
            Self::DeletePassword(args) => password::delete(options, args, terminal),
            Self::Unbind(args) => unbind::unbind(options, args, terminal),
            Self::Key(verb) => verb.run(options, terminal),
            Self::SshKey(verb) => verb.run(options, terminal),
        }
    }
}

/// A certificate listed in the cluster state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct ListedCertificate {
    /// The serial number, in hex.
    serial: String,
    issued_ms: u64,
    expires_ms: u64,
}

impl ListedCertificate {
    fn of(stored: &stored::Certificate) -> Self {
        Self {
            serial: serial_text(&stored.serial),
            issued_ms: stored.issued_ms,
            expires_ms: stored.expires_ms,
        }
    }

    /// Returns a human-readable description.
    fn text(&self) -> String {
        let (issued, expires) = (time(self.issued_ms), time(self.expires_ms));
        tr!("identity-certificate-summary", serial = self.serial, issued, expires)
    }
}

fn serial_text(serial: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(serial)
}

/// Reads a principal's credentials, which may be empty.
fn look_up(
    connection: &ClusterConnection,
    principal: &PrincipalId,
) -> Result<api::IdentityRow, Failure> {
    look_up_with_freshness(connection, principal).map(|(_, row)| row)
}

/// Reads a principal's credentials, which may be empty, and the freshness of the response.
fn look_up_with_freshness(
    connection: &ClusterConnection,
    principal: &PrincipalId,
) -> Result<(Option<api::Freshness>, api::IdentityRow), Failure> {
    let request = api::ListIdentitiesRequest {
        linearizable: true,
        principal: Some(principal.to_string()),
        ..api::ListIdentitiesRequest::default()
    };
    let page = connection.request(|client| async move { client.identities(request).await })?;
    let row = page.identities.into_iter().next();
    let row = row.ok_or_else(|| missing_field_failure(tr!("response-missing-principal")))?;
    Ok((page.freshness, row))
}

fn roles(stored: &[i32]) -> Vec<&'static str> {
    let role =
        |role: &i32| crate::text::labels::role(stored::Role::try_from(*role).unwrap_or_default());
    stored.iter().map(role).collect()
}

/// Formats roles for display.
fn format_roles(roles: &[&'static str]) -> String {
    roles.iter().copied().map(localise_static).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests;

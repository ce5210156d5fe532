//! `quorumcall audit`.

mod cursor;
mod export;
mod export_target;
mod line;
mod syslog;
mod undo;
mod verify;

use std::io::Write;

use acd::ids::PrincipalId;
use clap::{Args, Subcommand};
use i18n::tr;

use self::export::AuditExportArgs;
use self::undo::AuditUndoArgs;
use self::verify::AuditVerifyArgs;
use crate::audit_log::{AuditListing, AuditRow, cluster_time_ago};
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::output::{RowLimit, print};
use crate::terminal::Terminal;

/// The number of rows that a terminal shows by default.
const SCREEN_ROWS: u32 = 1_000;

/// Audit log subcommands.
#[derive(Debug, Subcommand)]
pub enum AuditVerb {
    /// List audit entries, oldest first: principal, action, time, reason and outcome.
    List(AuditListArgs),
    /// Export the entire audit log to a file, and check that no entries are missing.
    Export(AuditExportArgs),
    /// Verify the hash chain of an exported audit log and print its last hash. Works offline.
    Verify(AuditVerifyArgs),
    /// Undo all changes made by an action, such as a move of several agents.
    Undo(AuditUndoArgs),
}

/// Arguments of `quorumcall audit list`.
#[derive(Debug, Args)]
pub struct AuditListArgs {
    /// How far back to list, in cluster time.
    #[arg(long, value_name = "DURATION", value_parser = parse_since, default_value = "24h")]
    pub since: u64,
    /// Only actions by this principal.
    #[arg(long, value_name = "PRINCIPAL", value_parser = parse_principal)]
    pub principal: Option<PrincipalId>,
    /// Only entries with this request id or id prefix.
    #[arg(long, value_name = "ID", value_parser = parse_request)]
    pub request: Option<String>,
    /// Maximum number of rows, keeping the most recent [default: 1000 on a terminal, otherwise all].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub last: Option<u32>,
    /// Read options.
    #[command(flatten)]
    pub read: ReadArgs,
}

fn parse_since(text: &str) -> Result<u64, String> {
    let duration: centre_file::Duration = text.parse().map_err(|error| format!("{error}"))?;
    Ok(duration.0.0)
}

fn parse_principal(text: &str) -> Result<PrincipalId, String> {
    PrincipalId::new(text).map_err(|why| why.to_string())
}

fn parse_request(text: &str) -> Result<String, String> {
    let is_id = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_id.then(|| text.to_lowercase()).ok_or_else(|| tr!("audit-invalid-request-id").into())
}

impl Noun for AuditVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::List(_) | Self::Export(_) => Effect::Read,
            Self::Verify(_) => Effect::None,
            Self::Undo(args) => Effect::for_dry_run(args.consent.dry_run),
        }
    }

    fn touches_files(&self) -> bool {
        match self {
            Self::List(_) | Self::Undo(_) => false,
            Self::Export(args) => args.touches_files(),
            Self::Verify(args) => !args.files.iter().all(|file| proto::files::is_dash(file)),
        }
    }

    fn reads_standard_input(&self) -> bool {
        matches!(self, Self::Verify(args) if args.files.iter().any(|file| proto::files::is_stdin(file)))
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        _out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let AuditListArgs { since, principal, request, last, read } = match self {
            Self::List(args) => args,
            Self::Export(args) => return export::run(options, args, terminal),
            Self::Verify(args) => return verify::run(options, args),
            Self::Undo(args) => return undo::run(options, args, terminal),
        };
        let conversation = ClusterConnection::open(options)?;
        let from_ms = cluster_time_ago(&conversation, *since, *read)?;
        let shows_incidents = principal.is_some();
        let principal = principal.as_ref().map(PrincipalId::to_string);
        let matches_request = |entry: &AuditRow| match request {
            Some(id) => entry.request.as_ref().is_some_and(|request| request.starts_with(id)),
            None => shows_incidents || !entry.is_incident_record(),
        };
        let limit = RowLimit::new(*last, SCREEN_ROWS, options.output);
        let audit_log = AuditListing::read(
            &conversation,
            (from_ms, principal),
            matches_request,
            limit.rows(),
            *read,
        )?;
        limit.check(audit_log.acts.len() == limit.rows())?;
        print(&audit_log, options.output).map(CommandOutput::from)
    }
}

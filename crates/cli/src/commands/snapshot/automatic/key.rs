//! `quorumcall snapshot key`.

use acd::features::backups::BackupCommand;
use acd::text::Label;
use clap::Args;
use client::ExportedKey;
use i18n::tr;
use serde::Serialize;

use super::{read_status, status};
use crate::change::flow::SentCommand;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::parse_reason;
use crate::output::{Printable, print};
use crate::terminal::Terminal;
use crate::text::sanitise;

/// Arguments of `quorumcall snapshot key`.
#[derive(Debug, Args)]
pub struct KeyArgs {
    /// Confirm that a copy of the key is kept outside all sites, instead of printing it.
    #[arg(long)]
    pub(super) confirm: bool,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    reason: Option<Label>,
}

#[derive(Serialize)]
struct PrintedKey {
    key: String,
    fingerprint: String,
}

impl Printable for PrintedKey {
    /// Prints only the key, so that the output serves as a passphrase file.
    fn table(&self) -> String {
        format!("{}\n", sanitise(&self.key))
    }
}

pub(super) fn run(
    connection: &ClusterConnection,
    options: &Options,
    args: &KeyArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let reason = args.reason.as_ref();
    if args.confirm {
        return confirm(connection, options, reason).map(CommandOutput::from);
    }
    let ExportedKey { key, fingerprint, .. } = connection.request(|client| async move {
        let request = client.new_request().await;
        client.export_recovery_key(None, request, reason.map(Label::as_str)).await
    })?;
    terminal.say(&tr!("backup-key-instructions", fingerprint = sanitise(&fingerprint)));
    print(&PrintedKey { key, fingerprint }, options.output).map(CommandOutput::from)
}

fn confirm(
    connection: &ClusterConnection,
    options: &Options,
    reason: Option<&Label>,
) -> Result<String, Failure> {
    let key = read_status(connection, true)?.key;
    let fingerprint = key.and_then(|key| Label::new(&key.fingerprint).ok()).ok_or_else(|| {
        Failure::new(
            ErrorCode::Precondition,
            tr!("error-nothing-changed"),
            tr!("backup-key-unknown"),
            tr!("backup-remedy-keep-key"),
        )
    })?;
    let command = BackupCommand::ConfirmKey { fingerprint }.into();
    SentCommand::command(connection, &command, reason)?
        .committed(tr!("backup-key-uncertainty"), "quorumcall snapshot status")?;
    status::format(read_status(connection, true)?, options)
}

//! The `quorumcall snapshot` commands about automatic backups.

mod destination;
mod key;
mod now;
mod status;
#[cfg(test)]
mod tests;

use std::io::Write;

use acd::level::AUTOMATIC_BACKUPS;
use clap::Subcommand;
use proto::api::v1 as api;

use self::destination::AbandonArgs;
use self::key::KeyArgs;
use self::now::NowArgs;
use crate::change::consent::Consent;
use crate::change::feature_level::missing_feature_level;
use crate::change::flow::ChangeFlow;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::noun::{Effect, Noun};
use crate::options::{Options, ReadArgs};
use crate::terminal::Terminal;

/// Subcommands for automatic backups.
#[derive(Debug, Subcommand)]
pub enum AutomaticVerb {
    /// Show the automatic backups of every node and of the off-site destination.
    Status(ReadArgs),
    /// Print the recovery key, which decrypts every backup.
    Key(KeyArgs),
    /// Take an automatic backup in every location now, and wait for the results.
    Now(NowArgs),
    /// Test the connection to the off-site destination from the node that uploads.
    Test,
    /// Store the secret access key of the off-site destination, from a prompt or standard input.
    Secret(Consent),
    /// Stop off-site backups. Those at the destination expire with its retention.
    RemoveDestination(Consent),
    /// Stop updating and expiring the backups at a former off-site destination.
    Abandon(AbandonArgs),
}

impl AutomaticVerb {
    /// Returns whether the command prints the recovery key.
    pub(crate) fn prints_key(&self) -> bool {
        matches!(self, Self::Key(KeyArgs { confirm: false, .. }))
    }
}

impl Noun for AutomaticVerb {
    fn effect(&self) -> Effect {
        match self {
            Self::Status(_) => Effect::Read,
            Self::Key(_) | Self::Now(_) | Self::Test => Effect::Change,
            Self::Secret(consent)
            | Self::RemoveDestination(consent)
            | Self::Abandon(AbandonArgs { consent, .. }) => Effect::for_dry_run(consent.dry_run),
        }
    }

    fn run(
        &self,
        options: &Options,
        terminal: &mut dyn Terminal,
        out: &mut dyn Write,
    ) -> Result<CommandOutput, Failure> {
        let connection = &ClusterConnection::open(options)?;
        match self {
            Self::Status(read) => {
                let status = read_status(connection, read.linearizable)?;
                status::format(status, options).map(CommandOutput::from)
            }
            Self::Key(args) => key::run(connection, options, args, terminal),
            Self::Now(args) => now::run(connection, options, args, terminal),
            Self::Test => destination::test(connection, options),
            Self::Secret(consent) => {
                destination::set_secret(connection, ChangeFlow { options, consent, terminal, out })
            }
            Self::Abandon(AbandonArgs { destination, consent }) => {
                let flow = ChangeFlow { options, consent, terminal, out };
                destination::abandon(connection, destination, flow)
            }
            Self::RemoveDestination(consent) => {
                destination::remove(connection, ChangeFlow { options, consent, terminal, out })
            }
        }
    }
}

/// Reads the status. Fails with `needs-upgrade` if the cluster takes no automatic backups yet.
fn read_status(
    connection: &ClusterConnection,
    linearizable: bool,
) -> Result<api::BackupStatus, Failure> {
    let status =
        connection.read(api::GetBackupStatusRequest { linearizable, with_history: false })?;
    let outdated =
        (!status.is_enabled).then(|| missing_feature_level(connection, AUTOMATIC_BACKUPS));
    outdated.flatten().map_or(Ok(status), Err)
}

/// Reads the status, which is empty if the node's release takes no automatic backups.
pub(crate) fn read_status_if_supported(
    connection: &ClusterConnection,
    request: api::GetBackupStatusRequest,
) -> Result<api::BackupStatus, Failure> {
    match connection.read(request) {
        // The only rejection is `needs-upgrade`.
        Err(Failure { code: ErrorCode::Refused, .. }) => Ok(api::BackupStatus::default()),
        status => status,
    }
}

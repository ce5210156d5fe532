//! `quorumcall snapshot now`: requests a backup in every location, and waits for the nodes' reports.

use std::thread::sleep;
use std::time::{Duration, Instant};

use acd::features::backups::{BackupCommand, BackupReport};
use acd::reply::Reply;
use acd::text::Label;
use acd::time::Millis;
use clap::Args;
use i18n::tr;
use proto::api::v1 as api;

use super::read_status;
use super::status::{self, location_error, node_location};
use crate::change::flow::SentCommand;
use crate::connection::ClusterConnection;
use crate::failure::{CommandOutput, ErrorCode, Failure};
use crate::options::Options;
use crate::options::values::{parse_duration, parse_reason};
use crate::output::missing_field_failure;
use crate::terminal::Terminal;

const POLL_INTERVAL: Duration = Duration::from_millis(250);

const STATUS_COMMAND: &str = "quorumcall snapshot status";

/// Arguments of `quorumcall snapshot now`.
#[derive(Debug, Args)]
pub struct NowArgs {
    /// Maximum time to wait. The backups continue afterwards.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, default_value = "1h")]
    wait: Millis,
    /// Reason to record in the audit log: 1 to 200 bytes.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    reason: Option<Label>,
}

/// Lists the locations from which a backup is expected, each with its name and report.
fn locations(status: &api::BackupStatus) -> Vec<(String, Option<&BackupReport>)> {
    let nodes = status.nodes.iter().filter(|it| !it.is_inactive).map(|it| {
        (node_location(it.node, &it.site), it.backups.as_ref().and_then(|own| own.report.as_ref()))
    });
    let name = tr!("backup-location-off-site");
    nodes.chain(status.off_site.iter().map(|it| (name.to_owned(), it.report.as_ref()))).collect()
}

/// Names the locations that have not answered `request`.
fn pending(status: &api::BackupStatus, request: u64) -> String {
    let locations = locations(status).into_iter();
    let pending = locations.filter(|(_, report)| report.is_none_or(|it| it.request < request));
    pending.map(|(name, _)| name).collect::<Vec<_>>().join(", ")
}

fn failures(status: &api::BackupStatus) -> String {
    let errors = locations(status).into_iter().filter_map(|(name, report)| {
        Some(location_error(&name, &report?.failure.as_ref()?.detail))
    });
    errors.collect::<Vec<_>>().join("; ")
}

pub(super) fn run(
    connection: &ClusterConnection,
    options: &Options,
    NowArgs { wait, reason }: &NowArgs,
    terminal: &mut dyn Terminal,
) -> Result<CommandOutput, Failure> {
    let sent = SentCommand::command(connection, &BackupCommand::Start.into(), reason.as_ref())?;
    let committed = sent.committed(tr!("backup-now-uncertainty"), STATUS_COMMAND)?;
    let Reply::Revised { revision: request } = committed.reply else {
        return Err(missing_field_failure("revision"));
    };
    let (started, mut announced) = (Instant::now(), String::new());
    let (status, locations) = loop {
        let status = read_status(connection, true)?;
        let locations = pending(&status, request.0);
        if locations.is_empty() || started.elapsed() >= Duration::from_millis(wait.0) {
            break (status, locations);
        }
        if locations != announced {
            terminal.say(&tr!("backup-now-waiting", locations));
            announced = locations;
        }
        sleep(POLL_INTERVAL);
    };
    let failure = match failures(&status) {
        _ if !locations.is_empty() => Some(Failure::new(
            ErrorCode::Precondition,
            tr!("backup-now-unfinished"),
            tr!("backup-now-waiting", locations),
            tr!("remedy-check-current-state", command = STATUS_COMMAND),
        )),
        why if why.is_empty() => None,
        why => Some(Failure::new(
            ErrorCode::Precondition,
            tr!("backup-now-failed"),
            why,
            tr!("backup-now-failed-remedy"),
        )),
    };
    Ok(CommandOutput { text: status::format(status, options)?, failure })
}

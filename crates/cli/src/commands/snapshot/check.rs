//! `quorumcall snapshot check`: a restore into a temporary directory.

use acd::features::restores::RestoreCommand;
use acd::ids::SiteId;
use acd::limits::LABEL_BYTES_MAX;
use acd::text::Label;
use i18n::tr;
use proto::api::v1::ListErasuresRequest;

use super::file::{BackupSummary, Verification};
use super::inspect::InspectArgs;
use super::restore::{Purpose, RestoreArgs, restore};
use super::scratch::ScratchDir;
use super::source::BackupSource;
use crate::bucket::temporary_failed;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::options::Options;
use crate::output::print;
use crate::terminal::Terminal;

pub(super) fn run(
    options: &Options,
    args: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<String, Failure> {
    let connection = ClusterConnection::open(options)?;
    let summary = check(&connection, args, terminal).inspect_err(|failure| {
        if failure.code != ErrorCode::Interrupted
            && let Err(Failure { why, .. }) = record_failure(&connection, failure)
        {
            terminal.say(&tr!("backup-check-failure-not-recorded", why));
        }
    })?;
    terminal.say(tr!("backup-check-passed"));
    if let Err(failure) = summary.record(Verification::Restored, &connection, None) {
        // An operator who checks a backup during an outage needs the result without its audit entry.
        if matches!(connection.has_quorum(), Ok(true)) {
            return Err(failure);
        }
        terminal.say(tr!("backup-check-needs-quorum"));
    }
    summary.warn_of_defects(terminal);
    print(&summary, options.output)
}

fn check(
    connection: &ClusterConnection,
    args: &InspectArgs,
    terminal: &mut dyn Terminal,
) -> Result<BackupSummary, Failure> {
    // An empty page names the epoch. Without it, the check selects the backup that a restore would.
    let page = connection.read(ListErasuresRequest { linearizable: false, after: Some(u64::MAX) });
    let epoch = page.ok().map(|page| page.epoch);
    let cluster = connection.identity().cluster.as_str();
    let source = BackupSource::open(
        &args.file,
        args.passphrase_file.as_deref(),
        Some((cluster, epoch)),
        terminal,
    )?;
    let directory = ScratchDir::create(&std::env::temp_dir()).map_err(temporary_failed)?;
    // The node is never started, so its site, address and profile do not matter.
    let target = RestoreArgs {
        file: args.file.clone(),
        site: SiteId::new("restore-check").expect("the id is valid"),
        listen: "127.0.0.1:7400".into(),
        data: directory.content(),
        address: None,
        profile: "metro".into(),
        passphrase_file: args.passphrase_file.clone(),
        authority: None,
        new_authority: false,
        admin: None,
        erased: source.archive.is_none().then(|| "/dev/null".into()),
        erased_passphrase_file: None,
        reason: None,
    };
    terminal.say(tr!("backup-checking"));
    let summary = restore(source, &target, Purpose::Check, terminal)?;
    if summary.id != cluster {
        return Err(Failure::new(
            ErrorCode::InvalidArgument,
            tr!("error-nothing-done"),
            tr!("backup-other-cluster"),
            tr!("backup-other-cluster-remedy"),
        ));
    }
    Ok(summary)
}

fn record_failure(connection: &ClusterConnection, failure: &Failure) -> Result<(), Failure> {
    let mut why =
        format!("{}: {}", failure.code.as_str(), failure.why).replace(char::is_control, " ");
    while why.len() > LABEL_BYTES_MAX {
        why.pop();
    }
    let why = Label::new(&why).expect("the text is short, printable and not empty");
    let command = RestoreCommand::CheckFailed { why }.into();
    connection.request(|client| async move { client.administer(&command, None).await }).map(drop)
}

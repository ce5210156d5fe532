//! `quorumcall node recover`, and the steps that `quorumcall serve --recover` shares with it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use acd::text::Label;
use i18n::{Installation, localise_received, tr};
use rand::RngExt;
use storage::DiskIdentity;

use super::check::{format_position, format_time};
use super::owner::check_owner;
use super::run::build_runtime;
use crate::bootstrap;
use crate::config::NodeConfig;
use crate::dir::node_dir_of;
use crate::environment::{RealDisk, SystemClock, WallClock};
use crate::program::arguments::RecoverArguments;
use crate::program::failure::Failure;
use crate::program::output::{command, detail, say};
use crate::recovery::{self, DirInspection, DirReport, RecoveryError, RecoveryPlan, inspect_dir};

/// Maximum size of a surviving node's report file for cluster recovery, in bytes.
const REPORT_BYTES_MAX: u64 = 8 << 20;

/// Recovers a cluster from a single node.
pub fn recover(arguments: &RecoverArguments) -> ExitCode {
    match try_recover(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

fn try_recover(arguments: &RecoverArguments) -> Result<(), Failure> {
    let RecoverArguments { data, survivor, yes, reason } = arguments;
    let data = &node_dir_of(data);
    check_owner(data)?;
    if let Some(folder) = unfinished_recovery_dir(data).filter(|_| !yes) {
        return Err(RecoveryError::Unfinished { folder }.into());
    }
    if !finish_recovery(data, true)? {
        let planned = PlannedRecovery::new(data, survivor)?;
        print!("{}", planned.text());
        let (true, Some(reason)) = (yes, reason) else {
            say("");
            say(tr!("recover-dry-run"));
            return Ok(());
        };
        planned.execute(reason.clone(), true)?;
    }
    Ok(())
}

/// A recovery that awaits confirmation. No node can start on its directory meanwhile.
pub struct PlannedRecovery {
    data: PathBuf,
    inspection: DirInspection,
    pub plan: RecoveryPlan,
}

impl PlannedRecovery {
    /// Plans the recovery from the node in `data`. Blocks.
    ///
    /// # Errors
    ///
    /// Fails if the node runs or is damaged, or if one of the `survivors` is ahead of it.
    pub fn new(data: &Path, survivors: &[PathBuf]) -> Result<Self, Failure> {
        let now_ms = SystemClock.now_ms();
        let inspection = inspect_dir(data, now_ms)?;
        let others: Vec<DirReport> =
            survivors.iter().map(|path| load_report(path, now_ms)).collect::<Result<_, _>>()?;
        let plan = RecoveryPlan::build(&inspection, &others)?;
        Ok(Self { data: data.to_owned(), inspection, plan })
    }

    /// Describes the plan in the user's language.
    pub fn text(&self) -> String {
        format_plan(&self.plan, &self.inspection)
    }

    /// Recovers the cluster, and prints the remaining steps, which include the node's start if it
    /// `needs_start`. Blocks, outside any runtime.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be written.
    pub fn execute(self, reason: Label, needs_start: bool) -> Result<(), Failure> {
        let Self { data, inspection, plan } = self;
        // State exists, so it alone determines whether bootstrap completed.
        bootstrap::mark_complete(&data).map_err(|error| Failure::system(&error))?;
        let mut rng = rand::rng();
        // Set the top bit, because a cluster's first epoch is a small number.
        let random_ids = (rng.random(), rng.random::<u64>() | 1 << 63);
        let suffix = SystemClock.now_ms().to_string();
        let recovery = recovery::recover(inspection, &plan, reason, random_ids, &suffix);
        let done = build_runtime(None)?.block_on(recovery)?;
        let sites = plan.dropped.iter().map(|member| member.site.as_str());
        let lost_sites = sites.filter(|site| *site != plan.site).collect();
        print_recovered(&data, &done, &lost_sites, needs_start);
        Ok(())
    }
}

/// Returns the code that confirms a recovery of the node in `data`, unless its marker is unreadable.
///
/// A recovery changes the code, so a confirmation that stays in a service's options works only once.
pub fn recovery_code(data: &Path) -> Option<String> {
    let marker = DiskIdentity::open(&RealDisk::new(storage_dir(data))).ok()?;
    Some(format!("{:08x}", marker.incarnation >> 96))
}

/// Completes an interrupted recovery of the node in `data`. Returns whether there was one.
///
/// # Errors
///
/// Fails if the directory cannot be written.
pub fn finish_recovery(data: &Path, needs_start: bool) -> Result<bool, Failure> {
    let Some(dir) = unfinished_recovery_dir(data) else { return Ok(false) };
    say(tr!("recover-resuming"));
    print_recovered(data, &recovery::finish(&dir)?, &BTreeSet::from(["SITE"]), needs_start);
    Ok(true)
}

/// Returns the directory of the log and the snapshots, which `node.toml` may place elsewhere.
fn storage_dir(dir: &Path) -> PathBuf {
    let config = NodeConfig::load(&dir.join(bootstrap::CONFIG_FILE));
    config.map_or_else(|_| dir.to_owned(), |config| config.data)
}

/// Returns the node's data directory if it holds an unfinished recovery.
fn unfinished_recovery_dir(dir: &Path) -> Option<PathBuf> {
    Some(storage_dir(dir)).filter(|data| recovery::is_unfinished(data))
}

fn print_recovered(
    data: &Path,
    done: &recovery::Recovered,
    lost_sites: &BTreeSet<&str>,
    needs_start: bool,
) {
    let installation = Installation::of(data);
    say("");
    say(&tr!("recover-succeeded", aside = done.replaced_dir.display()));
    if needs_start {
        detail(&match installation.is_serve() {
            true => tr!("recover-start-site-hint", command = installation.start_command()),
            false => tr!("recover-start-hint", data = data.display()),
        });
    }
    detail(tr!("recover-revocations-lost"));
    command(tr!("recover-revoke-again"));
    if installation.is_serve() {
        detail(tr!("recover-replace-sites"));
        lost_sites.iter().for_each(|site| command(&format!("quorumcall site replace {site}")));
    } else {
        detail(tr!("recover-rejoin-others"));
        command("quorumcall cluster join-token --site SITE --role voter");
        command("quorumcall-node join --token TOKEN --listen HOST:PORT --data DIR");
    }
}

/// Returns the report for another surviving node, from its directory or a report file.
fn load_report(path: &Path, now_ms: u64) -> Result<DirReport, Failure> {
    let failed = |what: String| RecoveryError::MalformedReport { path: path.to_owned(), what };
    let report: DirReport = if path.is_dir() {
        inspect_dir(&node_dir_of(path), now_ms)?.report
    } else {
        let text = proto::files::open(path)
            .and_then(|file| proto::text_file::read_from(file, REPORT_BYTES_MAX))
            .map_err(|error| failed(error.to_string()))?;
        serde_json::from_str(&text).map_err(|error| failed(error.to_string()))?
    };
    match report.blocking_finding() {
        None => Ok(report),
        Some(finding) => Err(failed(format!("{}: {}", finding.part, finding.why)).into()),
    }
}

fn format_plan(plan: &RecoveryPlan, survey: &DirInspection) -> String {
    let name = survey.report.name.as_deref().unwrap_or_default();
    let (node, site) = (plan.node, &plan.site);
    let mut text = tr!("recover-plan-heading", name, node, site);
    let mut more = |line: &str| text.push_str(&format!("\n  {line}"));
    more(&tr!(
        "recover-plan-log-end",
        place = format_position(Some(plan.last)),
        time = format_time(plan.log_time_ms)
    ));
    more(&tr!("recover-plan-committed", place = format_position(plan.committed)));
    more(&match plan.uncommitted {
        0 => tr!("recover-plan-no-later-entries").to_owned(),
        count => tr!("recover-plan-undecided-entries", count),
    });
    for other in &plan.other_survivors {
        more(&tr!(
            "recover-plan-survivor-not-ahead",
            node = other.node,
            place = format_position(other.last)
        ));
    }
    let RecoveryPlan { voters, unknown_voters, .. } = plan;
    more(&match plan.other_survivors.len() {
        0 => tr!("recover-plan-loss-one-survivor", voters, silent = unknown_voters),
        _ => tr!("recover-plan-loss-several-survivors", voters, silent = unknown_voters),
    });
    for member in &plan.dropped {
        more(&tr!(
            "recover-plan-node-removed",
            node = member.node,
            site = member.site,
            address = member.address
        ));
    }
    for epoch in &survey.report.islands {
        more(&tr!("recover-plan-island-kept", epoch));
    }
    more(tr!("recover-plan-tokens-revoked"));
    if !plan.has_ca_key {
        more(tr!("recover-plan-no-ca-key"));
    }
    for remark in &plan.remarks {
        more(&tr!("recover-plan-note", remark = localise_received(remark)));
    }
    text.push_str("\n\n");
    text.push_str(tr!("recover-plan-split-brain-warning"));
    text.push('\n');
    text
}

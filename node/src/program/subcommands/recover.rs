//! `quorumcall node recover`.

use std::path::Path;
use std::process::ExitCode;

use i18n::{localise_received, tr};
use rand::RngExt;

use super::check::{format_position, format_time};
use super::owner::check_owner;
use super::run::build_runtime;
use crate::bootstrap;
use crate::environment::{SystemClock, WallClock};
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
    check_owner(data)?;
    let now_ms = SystemClock.now_ms();
    if let Some(left) = unfinished_recovery_dir(data) {
        if !yes {
            return Err(RecoveryError::Unfinished { folder: left }.into());
        }
        say(tr!("recover-resuming"));
        let done = recovery::finish(&left)?;
        print_recovered(data, &done);
        return Ok(());
    }
    let survey = inspect_dir(data, now_ms)?;
    let others: Vec<DirReport> =
        survivor.iter().map(|path| load_report(path, now_ms)).collect::<Result<_, _>>()?;
    let plan = RecoveryPlan::build(&survey, &others)?;
    print!("{}", format_plan(&plan, &survey));
    let (true, Some(reason)) = (yes, reason) else {
        say("");
        say(tr!("recover-dry-run"));
        return Ok(());
    };
    // State exists, so it alone determines whether bootstrap completed.
    bootstrap::mark_complete(data).map_err(|error| Failure::system(&error))?;
    let mut rng = rand::rng();
    // Set the top bit, because a cluster's first epoch is a small number.
    let chance = (rng.random(), rng.random::<u64>() | 1 << 63);
    let done = build_runtime(None)?.block_on(recovery::recover(
        survey,
        &plan,
        reason.clone(),
        chance,
        &now_ms.to_string(),
    ))?;
    print_recovered(data, &done);
    Ok(())
}

/// Returns the node's data directory if it holds an unfinished recovery.
fn unfinished_recovery_dir(dir: &Path) -> Option<std::path::PathBuf> {
    let config = crate::config::NodeConfig::load(&dir.join(bootstrap::CONFIG_FILE));
    let data = config.map_or_else(|_| dir.to_owned(), |config| config.data);
    recovery::is_unfinished(&data).then_some(data)
}

fn print_recovered(data: &Path, done: &recovery::Recovered) {
    let (data, aside) = (data.display(), done.replaced_dir.display());
    say("");
    say(&tr!("recover-succeeded", aside));
    detail(&tr!("recover-start-hint", data));
    detail(tr!("recover-revocations-lost"));
    command(tr!("recover-revoke-again"));
    detail(tr!("recover-rejoin-others"));
    command("quorumcall cluster join-token --site SITE --role voter");
    command("quorumcall-node join --token TOKEN --listen HOST:PORT --data DIR");
}

/// Returns the report for another surviving node, from its directory or a report file.
fn load_report(path: &Path, now_ms: u64) -> Result<DirReport, Failure> {
    let failed = |what: String| RecoveryError::MalformedReport { path: path.to_owned(), what };
    let report: DirReport = if path.is_dir() {
        inspect_dir(path, now_ms)?.report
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

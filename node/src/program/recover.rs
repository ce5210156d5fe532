//! `quorumcall node recover`.

use std::path::Path;
use std::process::ExitCode;

use crate::founding;
use crate::recovery::{self, DirInspection, Plan, RecoveryError, Report, survey};
use crate::seams::{SystemClock, WallClock};
use language::{received, tr};
use rand::RngExt;

use super::RecoverArguments;
use super::check::{moment, place};
use super::failure::Failure;
use super::owner::check_owner;
use super::run::runtime;
use super::say::{command, detail, say};

/// Maximum size of a survivor report, in bytes.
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
        say(tr!("a recovery was begun here; it is finished now"));
        let done = recovery::finish(&left)?;
        print_recovered(data, &done);
        return Ok(());
    }
    let survey = survey(data, now_ms)?;
    let others: Vec<Report> =
        survivor.iter().map(|path| report(path, now_ms)).collect::<Result<_, _>>()?;
    let plan = Plan::make(&survey, &others)?;
    print!("{}", format_plan(&plan, &survey));
    let (true, Some(reason)) = (yes, reason) else {
        say("");
        say(tr!("nothing was changed; with --yes --reason TEXT it is done"));
        return Ok(());
    };
    // State exists, so it alone determines whether bootstrap completed.
    founding::close(data).map_err(|error| Failure::system(&error))?;
    let mut rng = rand::rng();
    // Set the top bit, because a cluster's first epoch is a small number.
    let chance = (rng.random(), rng.random::<u64>() | 1 << 63);
    let done = runtime(None)?.block_on(recovery::recover(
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
fn unfinished_recovery_dir(folder: &Path) -> Option<std::path::PathBuf> {
    let config = crate::config::NodeConfig::load(&folder.join(founding::CONFIG_FILE));
    let data = config.map_or_else(|_| folder.to_owned(), |config| config.data);
    recovery::is_unfinished(&data).then_some(data)
}

fn print_recovered(data: &Path, done: &recovery::Recovered) {
    let (data, aside) = (data.display(), done.aside.display());
    say("");
    say(&tr!("the cluster starts again with this node; what was replaced is in {aside}", aside));
    detail(&tr!("start it: quorumcall-node run --data {data}", data));
    detail(tr!("certificates whose revocation only the lost nodes knew are valid again:"));
    command(tr!("quorumcall identity list; revoke them again"));
    detail(tr!(
        "other machines: empty their folders, except for `island`, then one command each, as for a new \
         city:"
    ));
    command("quorumcall cluster join-token --site CITY --role voter");
    command("quorumcall-node join --token TOKEN --listen HOST:PORT --data DIR");
}

/// Returns the report for another surviving node, from its directory or a report file.
fn report(path: &Path, now_ms: u64) -> Result<Report, Failure> {
    let failed = |what: String| RecoveryError::Survivor { path: path.to_owned(), what };
    let report: Report = if path.is_dir() {
        survey(path, now_ms)?.report
    } else {
        let text = proto::files::open(path)
            .and_then(|file| proto::text_file::read_from(file, REPORT_BYTES_MAX))
            .map_err(|error| failed(error.to_string()))?;
        serde_json::from_str(&text).map_err(|error| failed(error.to_string()))?
    };
    match report.doubt() {
        None => Ok(report),
        Some(finding) => Err(failed(format!("{}: {}", finding.part, finding.why)).into()),
    }
}

fn format_plan(plan: &Plan, survey: &DirInspection) -> String {
    let name = survey.report.name.as_deref().unwrap_or_default();
    let (node, site) = (plan.node, &plan.site);
    let mut text =
        tr!("cluster {name} starts again with node {node} at {site} alone", name, node, site);
    let mut more = |line: &str| text.push_str(&format!("\n  {line}"));
    more(&tr!(
        "its log ends at {place}, at log time {time}",
        place = place(Some(plan.last)),
        time = moment(plan.log_time_ms)
    ));
    more(&tr!("certainly committed: up to {place}", place = place(plan.committed)));
    more(&match plan.undecided {
        0 => tr!("nothing after that is in it").to_owned(),
        count => tr!(
            "{count} entry after that may have been acknowledged or not: it counts from now on"
                | "{count} entries after that may have been acknowledged or not: they count from now on",
            count
        ),
    });
    for other in &plan.others {
        more(&tr!(
            "node {node} has no more: its log ends at {place}",
            node = other.node,
            place = place(other.last)
        ));
    }
    let Plan { voters, silent, .. } = plan;
    more(&match plan.others.len() {
        0 => tr!(
            "may be lost: what was acknowledged without this node; of {voters} voters {silent} could \
             not be asked",
            voters,
            silent
        ),
        _ => tr!(
            "may be lost: what was acknowledged without these nodes; of {voters} voters {silent} could \
             not be asked",
            voters,
            silent
        ),
    });
    for member in &plan.dropped {
        more(&tr!(
            "dropped: node {node} at {site} ({address}), with its sessions and streams",
            node = member.node,
            site = member.site,
            address = member.address
        ));
    }
    for epoch in &survey.report.islands {
        more(&tr!("kept: island {epoch}, which is merged into the recovered cluster", epoch));
    }
    more(tr!("ended: all open tokens to join by"));
    if !plan.authority {
        more(tr!(
            "NO AUTHORITY: this node does not keep the authority's key, without which nobody can \
             join. Copy authority.pem into its folder from another voter's, or from where you keep it \
             (ca.pem under that name, if the cluster was founded with `found`). If there is none any \
             more: recover, start this node, `quorumcall snapshot save FILE --without-authority`, stop \
             it, and `quorumcall-node restore FILE --new-authority …` into an empty folder; everybody \
             needs a new identity then"
        ));
    }
    for remark in &plan.remarks {
        more(&tr!("note: {remark}", remark = received(remark)));
    }
    text.push_str("\n\n");
    text.push_str(tr!(
        "ONLY IF THE OTHERS ARE GONE FOR GOOD. If they still live, and are a majority, this makes two \
         clusters, each of which answers the same calls. They will not talk to each other: this node's \
         disk gets another incarnation, and the cluster another life."
    ));
    text.push('\n');
    text
}

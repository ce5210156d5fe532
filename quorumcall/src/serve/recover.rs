//! `--recover`: restarts the centre from this site, after a permanent loss of the quorum.

use std::io::{self, IsTerminal};
use std::net::{TcpStream, ToSocketAddrs};
use std::path::Path;
use std::time::Duration;
use std::{env, thread};

use acd::text::Label;
use cli::{ErrorCode, Failure};
use i18n::{Installation, tr};
use node::dir::SITE_NODE;
use node::program::{PlannedRecovery, finish_recovery, recovery_code, say};
use node::recovery::MemberReport;

use super::node_process::wait_for_previous;
use super::{ServeArgs, explained, run_blocking};

/// How long a member may take to accept a connection.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
const DEFAULT_REASON: &str = "quorumcall serve --recover";

/// Finishes an interrupted recovery, and performs the one that `args` request. Returns whether the
/// latter has taken place.
pub async fn prepare(dir: &Path, args: &ServeArgs) -> Result<bool, Failure> {
    let node_dir = dir.join(SITE_NODE);
    finish_recovery(&node_dir, false).map_err(not_recovered)?;
    let Some(given) = &args.recover else { return Ok(false) };
    let code = recovery_code(&node_dir);
    if given.is_some() && code.is_some() && *given != code {
        say(tr!("serve-recover-ignored"));
        return Ok(false);
    }
    let _lock = wait_for_previous(dir).await?;
    let args = args.clone();
    run_blocking(move || recover(&node_dir, &args, code)).await??;
    Ok(true)
}

fn recover(node_dir: &Path, args: &ServeArgs, code: Option<String>) -> Result<(), Failure> {
    let planned = PlannedRecovery::new(node_dir, &args.survivor).map_err(not_recovered)?;
    let rejected = |why: String, remedy: String| {
        Failure::new(ErrorCode::Precondition, tr!("serve-recover-failed"), why, remedy)
    };
    let running = running_members(&planned.plan.dropped);
    if !running.is_empty() {
        let why = tr!("serve-recover-running", sites = running.join(", "));
        return Err(rejected(why, tr!("serve-recover-running-remedy", site = planned.plan.site)));
    }
    let is_confirmed = code.is_some() && args.recover.as_ref() == Some(&code);
    if !is_confirmed && io::stdin().is_terminal() && io::stderr().is_terminal() {
        cli::confirm_local_change(&planned.text(), tr!("serve-recover-question"))?;
    } else {
        planned.text().lines().for_each(say);
        if !is_confirmed {
            let command = Installation::current().recover_command();
            let remedy = tr!("serve-recover-confirm", command, code = code.unwrap_or_default());
            return Err(rejected(tr!("serve-recover-unconfirmed").to_owned(), remedy));
        }
    }
    let usual = || Label::new(DEFAULT_REASON).expect("a valid label");
    let reason = args.reason.clone().unwrap_or_else(usual);
    planned.execute(reason, is_outside_service()).map_err(not_recovered)
}

/// Returns whether a user runs this process on the service's directory. It then stops after the
/// recovery, because it lacks the service's options and privileges.
pub fn is_outside_service() -> bool {
    Installation::current() == Installation::Service && env::var_os("STATE_DIRECTORY").is_none()
}

/// Names the members that accept connections. Any of them may be part of a quorum, or have entries
/// that this node lacks.
fn running_members(members: &[MemberReport]) -> Vec<String> {
    let accepts = |member: &MemberReport| {
        let mut addresses = member.address.to_socket_addrs().into_iter().flatten();
        addresses.any(|address| TcpStream::connect_timeout(&address, PROBE_TIMEOUT).is_ok())
    };
    thread::scope(|threads| {
        let probes = members.iter().map(|it| (it, threads.spawn(move || accepts(it))));
        let probes: Vec<_> = probes.collect();
        let running = probes.into_iter().filter_map(|(member, probe)| {
            probe.join().unwrap_or(true).then(|| format!("{} ({})", member.site, member.address))
        });
        running.collect()
    })
}

fn not_recovered(failure: node::program::Failure) -> Failure {
    explained(ErrorCode::Precondition, failure.explanation)
}

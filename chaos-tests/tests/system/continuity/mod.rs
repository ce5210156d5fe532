//! The whole-system test: simulated customers use three sites while faults are injected.
//!
//! The product is driven only through its binary, SIP, SMTP and HTTP, so a run can start with the previous release.
//! `docs/design/reliability.md` lists the environment variables, and [`chaos_tests::layer3`] has the checker.

mod agents;
mod callers;
mod centre;
mod config;
mod faults;
mod http;
#[path = "../../../../quorumcall/tests/system/mail/servers/mod.rs"]
mod mail_servers;
#[path = "../../../../quorumcall/tests/system/deployment/s3/storage.rs"]
mod object_storage;
mod requests;
mod runbooks;
mod serve_process;
mod workload;

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use std::{env, fs, thread};

use chaos_tests::layer3::checks::{check, compare_row, forgotten_customers};
use chaos_tests::layer3::ledger::{Ledger, Line};
use chaos_tests::layer3::plan::{self, Fault, FaultKind};
use phone_lab::network::run_isolated_alone;

use self::centre::Centre;
use self::workload::{Workload, WorkloadState};

const TEST_TIMEOUT: Duration = Duration::from_secs(120);
/// The fault of a run without a seed: a site reboots, and its callers are rescued unattended.
const CI_FAULT: &str = "power-cut:kyiv:5";
const CI_SEED: u64 = 55;
const CI_SECONDS: u64 = 55;

#[test]
fn customers_ledger_agrees_with_the_reports() {
    run_isolated_alone(async || {
        let dir = env::var_os("QUORUMCALL_RECHECK").map_or_else(run, PathBuf::from);
        let read = |name| fs::read(dir.join(name)).expect("a finished run");
        let ledger: Ledger = serde_json::from_slice(&read("ledger.json")).unwrap();
        let reports = serde_json::from_slice(&read("reports.json")).unwrap();
        let forgotten = forgotten_customers(&ledger, &reports);
        assert!(forgotten.is_empty(), "forgotten: {forgotten:?}; see {}", dir.display());
        let violations = check(&ledger, &reports);
        violations.iter().for_each(|violation| println!("{violation}"));
        let confirmed_rows = report_matrix_rows(&ledger);
        assert!(violations.is_empty(), "{} violations; see {}", violations.len(), dir.display());
        assert_coverage(&ledger);
        let required = number("QUORUMCALL_MATRIX_ROWS", 0) as usize;
        assert!(confirmed_rows.len() >= required, "only {confirmed_rows:?} are confirmed");
    });
}

/// Reads a number from the environment variable `name`.
fn number(name: &str, default: u64) -> u64 {
    env::var(name).map_or(default, |it| it.parse().expect(name))
}

/// Prints the evidence for each fault's row of the failure matrix, and returns the confirmed rows.
fn report_matrix_rows(ledger: &Ledger) -> BTreeSet<String> {
    let mut confirmed = BTreeSet::new();
    for row in ledger.faults.iter().filter_map(|fault| compare_row(ledger, fault)) {
        for (statement, evidence) in &row.statements {
            println!("{}: {statement}: {evidence:?}", row.name);
        }
        confirmed.extend(row.is_confirmed().then_some(row.name));
    }
    confirmed
}

/// Runs the faults that the environment selects, and returns the directory with the results.
fn run() -> PathBuf {
    let seed = number("QUORUMCALL_SEED", CI_SEED);
    let seconds = number("QUORUMCALL_SECONDS", CI_SECONDS);
    let faults: Vec<Fault> = match env::var("QUORUMCALL_FAULTS") {
        Ok(list) => list.split(',').map(|it| it.parse().expect("QUORUMCALL_FAULTS")).collect(),
        Err(_) if env::var_os("QUORUMCALL_SEED").is_some() => plan::faults(seed, seconds),
        Err(_) => vec![CI_FAULT.parse().unwrap()],
    };
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), &format!("continuity-{seed}"));
    let list: Vec<_> = faults.iter().map(Fault::to_string).collect();
    println!("QUORUMCALL_SEED={seed} QUORUMCALL_FAULTS={}", list.join(","));

    let is_upgraded = faults.first().expect("at least one fault").kind == FaultKind::Upgrade;
    let centre = Centre::start(&dir, env::var("QUORUMCALL_RELEASED").ok().filter(|_| is_upgraded));
    let state = WorkloadState::new(seed, &centre);
    let result = catch_unwind(AssertUnwindSafe(|| {
        thread::scope(|scope| {
            let workload = Workload { centre: &centre, state: &state, scope };
            let _stop = state.stop_on_drop();
            workload.start();
            let end_ms = now_ms() + seconds * 1_000;
            faults.iter().for_each(|fault| workload.inject(*fault));
            sleep_until(end_ms);
            workload.drain();
        });
    }));
    save(&dir.join("ledger.json"), &*state.ledger.lock().unwrap());
    save(&dir.join("reports.json"), &centre.reports());
    assert!(result.is_ok(), "the run ended early; see {}", dir.display());
    centre.check_automatic_backups();
    dir
}

/// Fails a run in which a channel served nobody, because such a run proves nothing about it.
fn assert_coverage(ledger: &Ledger) {
    use chaos_tests::layer3::ledger::RequestChannel::{Callback, Chat, Mail};
    let served: Vec<_> = ledger.customers.values().filter(|it| it.is_served()).collect();
    for line in [Line::Support, Line::Ivr, Line::Expert] {
        assert!(served.iter().flat_map(|it| &it.calls).any(|it| it.line == line), "{line:?}");
    }
    for channel in [Callback, Chat, Mail] {
        let mut requests = served.iter().filter_map(|it| it.request);
        assert!(requests.any(|it| it.channel == channel), "{channel:?}");
    }
    assert!(served.iter().any(|it| it.is_in_campaign), "no campaign call");
    let objections: Vec<_> = ledger.customers.values().filter_map(|it| it.objection).collect();
    assert!(objections.iter().any(|it| it.is_erasure), "no erasure");
    assert!(objections.iter().any(|it| !it.is_erasure), "no opt-out");
    let (all, served, objected) = (ledger.customers.len(), served.len(), objections.len());
    println!("{all} customers: {served} served, {objected} objected");
}

fn save(path: &Path, value: &impl serde::Serialize) {
    fs::write(path, serde_json::to_vec_pretty(value).unwrap()).unwrap();
}

fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as u64
}

fn sleep_ms(duration_ms: u64) {
    thread::sleep(Duration::from_millis(duration_ms));
}

fn sleep_until(at_ms: u64) {
    sleep_ms(at_ms.saturating_sub(now_ms()));
}

/// Polls `probe` until it returns a value, for at most [`TEST_TIMEOUT`].
fn poll<T>(mut probe: impl FnMut() -> Option<T>) -> Option<T> {
    let started = Instant::now();
    loop {
        match probe() {
            None if started.elapsed() < TEST_TIMEOUT => test_support::back_off(started),
            result => return result,
        }
    }
}

#[track_caller]
fn wait_until<T>(description: &str, probe: impl FnMut() -> Option<T>) -> T {
    poll(probe).unwrap_or_else(|| panic!("timed out waiting for: {description}"))
}

//! Benchmarks a whole floor's agent workspaces on one gateway: memory use, sign-in time, and the
//! latency until an offer reaches the agent.
//!
//! ```text
//!  agents, each with a [browser] ── HTTPS on loopback ──▶ gateway ──▶ three nodes
//!  a CRM enqueuing contacts      ── likewise ───────────▶
//! ```
//!
//! Everything runs on this machine. Each simulated browser makes a real browser's requests over one
//! HTTP/2 connection but renders nothing.
//!
//! `cargo bench -p quorumcall-lab --bench pages -- PROGRAM [people] [contacts a second] [seconds]`
//!
//! PROGRAM is the absolute path of the `quorumcall` binary to measure. Prefer the packaged one,
//! since the gateway is slow in other builds. Requires Linux and a file descriptor per agent.

mod browser;
mod centre;
mod process;
mod user;

use std::env;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde_json::json;
use tokio::sync::{Barrier, Semaphore};
use tokio::task::JoinSet;
use tokio::time::{interval, sleep, timeout};

use self::browser::{Browser, Gateway};
use self::centre::BenchCentre;
use self::process::{cpu_seconds, resident_mib};
use self::user::{Agent, OfferLatencies, SimulatedUser};

/// The maximum number of simulated users: a gateway's capacity, less some headroom.
const USERS_MAX: u64 = 3_500;
/// The maximum number of contacts enqueued per second, which is the gateway's rate limit per API
/// client.
const RATE_MAX: u64 = 50;
const SECONDS_MAX: u64 = 600;
/// Number of users prepared concurrently.
const CONCURRENCY: usize = 32;
/// Duration of the idle phase, which measures the cost of waiting agents.
const IDLE_DURATION: Duration = Duration::from_secs(10);
/// Timeout for the remaining offers to reach a workspace after the last contact has been enqueued.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// The time limit of a benchmark run, excluding the phase in which contacts are enqueued and
/// offered.
const RUN_TIMEOUT: Duration = Duration::from_secs(900);

fn main() {
    // Skip the flag that Cargo adds.
    let mut args = env::args().skip(1).filter(|word| !word.starts_with("--"));
    let Some(program) = args.next() else {
        return eprintln!(
            "nothing is measured: name a program, as crates/lab/benches/pages/main.rs says"
        );
    };
    let mut number = |usual: u64, max: u64| {
        let number = args.next().map_or(usual, |word| word.parse().expect("a number"));
        number.clamp(1, max)
    };
    let users = number(2_500, USERS_MAX) as usize;
    let (a_second, seconds) = (number(25, RATE_MAX), number(60, SECONDS_MAX));
    let limit = getrlimit(Resource::Nofile);
    // The gateway inherits this limit.
    setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit })
        .expect("the process can raise its own limit");
    let centre = BenchCentre::bootstrap(Path::new(&program), users);
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let run = runtime.block_on(async {
        let run = measure(&centre, users, a_second, seconds);
        timeout(RUN_TIMEOUT + Duration::from_secs(seconds), run).await
    });
    if let Err(error) = run.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())) {
        panic!("{error}; gateway log:\n{}", centre.log());
    }
}

async fn measure(
    centre: &BenchCentre,
    users: usize,
    a_second: u64,
    seconds: u64,
) -> io::Result<()> {
    let gateway = Arc::new(Gateway::wait_until_ready(centre).await?);
    let pid = centre.gateway_pid();
    let empty = resident_mib(pid);
    println!("{users} people prepare their passwords");
    let users = prepare(centre, &gateway, users).await?;
    let count = users.len();

    let before = cpu_seconds(centre.node_pids());
    let (mut all, mut waits, mut again) = (Vec::new(), Vec::new(), 0);
    for (agent, wait, tries) in sign_in(users).await? {
        all.push(agent);
        waits.push(wait);
        again += usize::from(tries > 1);
    }
    let hashing = (cpu_seconds(centre.node_pids()) - before) * 1_000.0 / count as f64;
    waits.sort();
    let last = quantile(&waits, 1_000);
    println!(
        "signed in, when all come in the same second: p50 {:.1?}, p99 {:.1?}, the last one after {last:.1?}; {:.0} a second",
        quantile(&waits, 500),
        quantile(&waits, 990),
        count as f64 / last.as_secs_f64()
    );
    println!(
        "    Each costs the nodes {hashing:.0} ms of a processor, most of it for Argon2id, which is slow on purpose: nobody can \
         guess passwords quickly.\n    So when {count} people come at eight o'clock, the last one begins {:.0} s later. \
         {again} of them had to press the button again.",
        last.as_secs_f64()
    );

    let floor = Arc::new(OfferLatencies::default());
    let mut pages = JoinSet::new();
    for agent in all {
        pages.spawn(agent.work(floor.clone()));
    }
    sleep(IDLE_DURATION).await;
    let (started, before) = (Instant::now(), cpu_seconds([pid]));
    sleep(IDLE_DURATION).await;
    let share = (cpu_seconds([pid]) - before) / started.elapsed().as_secs_f64();
    let full = resident_mib(pid);
    println!(
        "memory of the gateway: {empty:.0} MiB without pages, {full:.0} MiB with all of them, {:.0} KiB each",
        (full - empty) * 1_024.0 / count as f64
    );
    println!("processor of the gateway while nobody has work: {:.0} % of a core", share * 100.0);

    enqueue_contacts(centre, &gateway, &floor, a_second, seconds).await?;
    let (shown, missing) = floor.results();
    println!(
        "from a contact's arrival to the offer on the page, {} of them, {a_second} a second: p50 {:.1?}, p99 {:.1?} (goal 200 ms), \
         max {:.1?}",
        shown.len(),
        quantile(&shown, 500),
        quantile(&shown, 990),
        quantile(&shown, 1_000)
    );
    println!("memory of the gateway after that: {:.0} MiB", resident_mib(pid));
    // No workspace should end before the benchmark does.
    if let Some(ended) = pages.try_join_next() {
        return Err(io::Error::other(format!("a workspace has ended: {ended:?}")));
    }
    match missing {
        0 => Ok(()),
        _ => Err(io::Error::other(format!("{missing} offers were on no page"))),
    }
}

/// Sets a password for each of `users` simulated users, and opens their sign-in pages.
async fn prepare(
    centre: &BenchCentre,
    gateway: &Arc<Gateway>,
    users: usize,
) -> io::Result<Vec<SimulatedUser>> {
    let operator = centre.operator();
    let places = Arc::new(Semaphore::new(CONCURRENCY));
    let mut preparing: JoinSet<io::Result<SimulatedUser>> = JoinSet::new();
    for number in 0..users {
        let places = places.clone();
        let mut person = SimulatedUser::new(gateway, number);
        let invitation = person.invite(&operator).await?;
        preparing.spawn(async move {
            let _place = places.acquire_owned().await.expect("the semaphore is never closed");
            person.choose_password(&invitation).await?;
            person.open_sign_in_page().await?;
            Ok(person)
        });
    }
    preparing.join_all().await.into_iter().collect()
}

/// Signs all `users` in simultaneously. Returns each agent with the time until the workspace loaded
/// and the number of sign-in attempts.
async fn sign_in(users: Vec<SimulatedUser>) -> io::Result<Vec<(Agent, Duration, u32)>> {
    let eight = Arc::new(Barrier::new(users.len()));
    let mut coming: JoinSet<io::Result<(Agent, Duration, u32)>> = JoinSet::new();
    for person in users {
        let eight = eight.clone();
        coming.spawn(async move {
            eight.wait().await;
            let started = Instant::now();
            let (agent, tries) = person.sign_in().await?;
            Ok((agent, started.elapsed(), tries))
        });
    }
    coming.join_all().await.into_iter().collect()
}

/// Enqueues contacts as a CRM would, and waits until they reach a workspace.
async fn enqueue_contacts(
    centre: &BenchCentre,
    gateway: &Arc<Gateway>,
    latencies: &OfferLatencies,
    per_second: u64,
    seconds: u64,
) -> io::Result<()> {
    let mut crm = Browser::new(gateway, 0);
    crm.set_header("authorization", &format!("Bearer {}", centre.create_api_key()));
    let mut pace = interval(Duration::from_secs(1) / per_second as u32);
    for number in 0..per_second * seconds {
        pace.tick().await;
        let contact = format!("mail-{number}");
        latencies.record_send(&contact);
        let customer = json!({ "from": "max@example.com" });
        let mail = json!({ "queue": "mail", "channel": "email", "attributes": customer });
        let put = crm.request(&format!("PUT /v1/contacts/{contact}"), &mail.to_string()).await?;
        put.check()?;
    }
    let end = Instant::now() + SETTLE_TIMEOUT;
    while latencies.results().1 > 0 && Instant::now() < end {
        sleep(Duration::from_millis(50)).await;
    }
    Ok(())
}

/// Returns the `per_mille` quantile of sorted durations.
fn quantile(sorted: &[Duration], per_mille: usize) -> Duration {
    let last = sorted.len().saturating_sub(1);
    sorted.get(last * per_mille / 1_000).copied().unwrap_or_default()
}

//! Measures throughput in commands per second for a given round-trip time between sites.
//!
//! An ingress at the leader's site keeps a fixed number of commands in flight at the leader. Each
//! contact is enqueued and then hung up: two commands, each durable on a quorum when acknowledged.

use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::channel::{Channel, Channels};
use acd::codec::encode_submission;
use acd::command::{Command, ConfigCommand, ContactCommand, Enqueue, Submission};
use acd::config::QueueConfig;
use acd::ids::{ContactId, PrincipalId, QueueId, SiteId};
use acd::rejection::Rejection;
use acd::roles::{Role, Roles};
use acd::text::Label;
use futures::stream;
use node::submit::{Answer, outcome_from_wire};
use proto::api::v1::commands_client::CommandsClient;
use proto::api::v1::submit_request::Command as Wire;
use proto::api::v1::{SubmitRequest, SubmitResponse};
use serde::Serialize;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::inject::Injector;
use super::net::{SITES, nodes, site_of};
use super::transport::{ProcessTransport, admin, origin};
use super::{Deployment, RunError, SHUTDOWN_TIMEOUT, artefacts, daemon_path, profile};
use crate::history::{Outcome, Recorder};
use crate::workload::Transport;

/// Number of commands kept in flight on each stream: half of a node's limit.
const IN_FLIGHT_PER_STREAM: u32 = 2_048;
/// Time under load before the throughput measurement starts.
const WARM_UP: Duration = Duration::from_secs(3);
/// Timeout for each command in the throughput test.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
const CONFIGURE_TIMEOUT: Duration = Duration::from_secs(30);
const QUEUE: &str = "service";

#[derive(Clone, Debug)]
pub struct Settings {
    /// Duration of the measurement, excluding warm-up.
    pub duration: Duration,
    /// Round-trip time between sites, in milliseconds. At most 80.
    pub rtt_ms: u64,
    pub in_flight: u32,
}

#[derive(Clone, Debug, Serialize)]
pub struct ThroughputMeasurement {
    /// Round-trip time between sites, in milliseconds.
    pub rtt_ms: u64,
    /// The nodes' timing profile: city, metro or wan.
    pub profile: &'static str,
    pub in_flight: u32,
    /// Duration of the measurement, in milliseconds.
    pub measured_ms: u64,
    /// Number of committed commands.
    pub commands: u64,
    pub commands_per_second: u64,
    /// Number of commands that were retried after an unavailable or unknown outcome.
    pub unavailable: u64,
    /// Median command latency, in milliseconds.
    pub p50_ms: f64,
    /// 99th percentile of command latency, in milliseconds.
    pub p99_ms: f64,
}

/// Measures the command throughput and latency of a cluster of real node processes.
///
/// # Errors
///
/// Returns an error if the daemon is missing, the cluster cannot be bootstrapped, or a command is
/// rejected or times out.
pub fn measure(settings: &Settings) -> Result<ThroughputMeasurement, RunError> {
    let dir = artefacts::RunDir::new(None)?;
    let daemon = daemon_path()?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let measured = runtime.block_on(run(settings, daemon, dir.path()));
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    measured
}

async fn run(
    settings: &Settings,
    daemon: PathBuf,
    dir: &Path,
) -> Result<ThroughputMeasurement, RunError> {
    // Use the default log and snapshot settings.
    let Deployment { cluster, net, transport } =
        Deployment::start(settings.rtt_ms, daemon, dir, "").await?;
    let recorder = Recorder::with_clock(Default::default(), || 0);
    let injector = Injector { cluster, net, transport: transport.clone(), recorder };
    let leader = injector.wait_for_leader().await?;
    let site = SITES[site_of(leader)];
    let ingress = PrincipalId::new(&format!("edge-{site}"));
    let ingress = ingress.map_err(|rejection| RunError(rejection.to_string()))?;
    configure(&transport, &ingress, site).await?;

    let mut streams = JoinSet::new();
    let start = Instant::now() + WARM_UP;
    let end = start + settings.duration;
    let mut left = settings.in_flight;
    while left > 0 {
        let slots = left.min(IN_FLIGHT_PER_STREAM);
        left -= slots;
        let connection = transport.dial(&ingress, leader)?;
        let client = CommandsClient::with_origin(connection, origin());
        let number = streams.len();
        let stream = Stream { ingress: ingress.clone(), number, slots, start, end };
        streams.spawn(stream.run(client));
    }
    let mut counted = StreamStats::default();
    while let Some(result) = streams.join_next().await {
        let StreamStats { mut latencies_us, unavailable } =
            result.map_err(|error| RunError(error.to_string()))??;
        counted.latencies_us.append(&mut latencies_us);
        counted.unavailable += unavailable;
    }
    injector.cluster.stop().await?;
    counted.latencies_us.sort_unstable();
    let commands = counted.latencies_us.len() as u64;
    let percentile = |percent: usize| {
        let at = counted.latencies_us.len() * percent / 100;
        let latencies_us =
            counted.latencies_us.get(at.min(counted.latencies_us.len().saturating_sub(1)));
        f64::from(latencies_us.copied().unwrap_or_default()) / 1_000.0
    };
    let measured_ms = u64::try_from(settings.duration.as_millis()).unwrap_or(u64::MAX);
    Ok(ThroughputMeasurement {
        rtt_ms: settings.rtt_ms,
        profile: profile(settings.rtt_ms).keyword(),
        in_flight: settings.in_flight,
        measured_ms,
        commands,
        commands_per_second: commands * 1_000 / measured_ms.max(1),
        unavailable: counted.unavailable,
        p50_ms: percentile(50),
        p99_ms: percentile(99),
    })
}

/// Configures an ingress and a queue without agents.
async fn configure(
    transport: &ProcessTransport,
    ingress: &PrincipalId,
    site_name: &str,
) -> Result<(), RunError> {
    let commands = || -> Result<Vec<Command>, Rejection> {
        let mut queue = QueueConfig::new(QueueId::new(QUEUE)?, Label::new(QUEUE)?);
        queue.channels = Channels::of(&[Channel::Voice]);
        let (roles, site) = (Roles::of(&[Role::Ingress]), Some(SiteId::new(site_name)?));
        let principal = ingress.clone();
        Ok(vec![
            ConfigCommand::PutQueue { config: queue, expected: None }.into(),
            ConfigCommand::PutPrincipal { principal, roles, site, expected: None }.into(),
        ])
    };
    let until = Instant::now() + CONFIGURE_TIMEOUT;
    for command in commands().map_err(|rejection| RunError(rejection.to_string()))? {
        let put = Submission::new(admin(), command);
        let mut targets = nodes().cycle();
        loop {
            let node = targets.next().unwrap_or(1);
            let outcome = timeout(COMMAND_TIMEOUT, transport.submit(node, put.clone())).await;
            match outcome.unwrap_or(Outcome::Unknown) {
                Outcome::Committed { .. } => break,
                Outcome::Unavailable | Outcome::Unknown if Instant::now() < until => {}
                other => return Err(RunError(format!("{:?}: {other:?}", put.command))),
            }
        }
    }
    Ok(())
}

#[derive(Default)]
struct StreamStats {
    latencies_us: Vec<u32>,
    unavailable: u64,
}

struct Stream {
    ingress: PrincipalId,
    number: usize,
    slots: u32,
    start: Instant,
    end: Instant,
}

/// State of one in-flight command. The command's tag is the slot index.
struct Slot {
    sent: Instant,
    /// Number of contacts that have been enqueued and hung up through this slot.
    contacts: u64,
    /// Whether the current contact is enqueued, so that the next command is a hang-up.
    is_enqueued: bool,
}

impl Stream {
    fn command(&self, tag: u64, slot: &Slot) -> Result<Wire, Rejection> {
        let id = format!("{}.{tag}.{}", self.number, slot.contacts);
        let contact = ContactId::new(&id)?;
        let command = match slot.is_enqueued {
            true => ContactCommand::HangUp { contact },
            false => {
                ContactCommand::Enqueue(Enqueue::new(contact, QueueId::new(QUEUE)?, Channel::Voice))
            }
        };
        let submission = Submission::new(self.ingress.clone(), command.into());
        let submission = encode_submission(&submission).into();
        Ok(Wire { tag, submission, arrival: false, leads: false })
    }

    async fn run(
        self,
        mut client: CommandsClient<super::transport::Connection>,
    ) -> Result<StreamStats, RunError> {
        let trouble = |why: String| RunError(format!("a stream of commands: {why}"));
        let (requests, waiting) = mpsc::channel(self.slots as usize + 1);
        let sent =
            stream::unfold(
                waiting,
                |mut waiting| async move { Some((waiting.recv().await?, waiting)) },
            );
        let now = Instant::now();
        let slot = || Slot { sent: now, contacts: 0, is_enqueued: false };
        let mut slots: Vec<Slot> = (0..self.slots).map(|_| slot()).collect();
        let first = slots.iter().enumerate().map(|(tag, slot)| self.command(tag as u64, slot));
        let first = first.collect::<Result<Vec<_>, _>>();
        let first = first.map_err(|rejection| trouble(rejection.to_string()))?;
        // Respect the limit on commands per message.
        for commands in first.chunks(1_000) {
            let request = SubmitRequest { commands: commands.to_vec() };
            requests.send(request).await.map_err(|error| trouble(error.to_string()))?;
        }
        let responses = client.submit(sent).await.map_err(|status| trouble(status.to_string()))?;
        let mut responses = responses.into_inner();
        let mut counted = StreamStats::default();
        while Instant::now() < self.end {
            let response = timeout(COMMAND_TIMEOUT, responses.message()).await;
            let response =
                response.map_err(|_| trouble(format!("no answer in {COMMAND_TIMEOUT:?}")))?;
            let response = response.map_err(|status| trouble(status.to_string()))?;
            let Some(response) = response else {
                return Err(trouble("the node closed it".to_owned()));
            };
            let commands = self.on_response(response, &mut slots, &mut counted)?;
            let request = SubmitRequest { commands };
            requests.send(request).await.map_err(|error| trouble(error.to_string()))?;
        }
        Ok(counted)
    }

    /// Processes a batch of replies and returns the next commands.
    fn on_response(
        &self,
        response: SubmitResponse,
        slots: &mut [Slot],
        stats: &mut StreamStats,
    ) -> Result<Vec<Wire>, RunError> {
        let now = Instant::now();
        let mut commands = Vec::with_capacity(response.outcomes.len());
        for (tag, answer) in response.outcomes.into_iter().map(outcome_from_wire) {
            let Some(slot) = usize::try_from(tag).ok().and_then(|tag| slots.get_mut(tag)) else {
                return Err(RunError(format!("a response has the unknown tag {tag}")));
            };
            match answer {
                Answer::Committed { .. } => {
                    if now >= self.start {
                        let micros = now.duration_since(slot.sent).as_micros();
                        stats.latencies_us.push(u32::try_from(micros).unwrap_or(u32::MAX));
                    }
                    slot.contacts += u64::from(slot.is_enqueued);
                    slot.is_enqueued = !slot.is_enqueued;
                }
                // Resend unchanged: contact IDs make retries idempotent.
                Answer::Unavailable { .. } | Answer::Unknown { .. } => stats.unavailable += 1,
                Answer::Rejected { code, message, .. } => {
                    return Err(RunError(format!("{code}: {message}")));
                }
            }
            slot.sent = now;
            let command = self.command(tag, slot);
            commands.push(command.map_err(|rejection| RunError(rejection.to_string()))?);
        }
        Ok(commands)
    }
}

//! The gateway's main loop, which runs the Asterisk connector, the HTTP server, the chat server,
//! the inboxes and transcription, as configured.
//!
//! A failure of one service does not stop the others. The exception is a replaced connector, which
//! stops the gateway so that the loss of telephony is noticed.

use std::env;
use std::future::{Future, pending};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use client::{Client, Identity};
use http_api::{HelpPageFn, HttpConfig, HttpServer};
use monitoring::Endpoint;
use telephony::{Connector, ConnectorConfig};
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinSet;
use tokio::time::sleep;
use transcription::TranscriptionMetrics;
use upstream::channels::ChannelDirectory;
use upstream::service_health::ServiceRegistry;
use upstream::side::SharedSide;
use web_chat::{ChatConfig, ChatServer};

use crate::acme::{self, wait_for_certificate};
use crate::addresses::Announcer;
use crate::certificates::CertificateUpkeep;
use crate::channels::ChannelFollower;
use crate::health::Health;
use crate::heartbeat::Heartbeat;
use crate::island::IslandMonitor;
use crate::metrics::GatewayMetrics;
use crate::{GatewayError, ServicesConfig};

/// The delay before the gateway restarts a failed service.
const RESTART_DELAY: Duration = Duration::from_secs(10);
/// The environment variable in which systemd passes the service's `StateDirectory=`. The gateway
/// keeps its state there, since its files in `/etc` are read-only.
pub(crate) const STATE_DIR_VARIABLE: &str = "STATE_DIRECTORY";

/// Runs the gateway's services until `stop` completes. If several are configured, a failed
/// service is restarted.
///
/// # Errors
///
/// Fails if the gateway's identity file is unusable, or if the only configured service fails. Also
/// fails if another connector takes over the Asterisk PBX.
pub async fn serve(
    served: ServicesConfig,
    help_page: HelpPageFn,
    stop: impl Future<Output = ()>,
) -> Result<(), GatewayError> {
    let (registry, directory) = (ServiceRegistry::default(), ChannelDirectory::default());
    let announcer = Announcer::new(&served, directory.clone());
    announcer.announce();
    let ServicesConfig {
        identity: identity_file,
        source,
        site,
        mut connector,
        mut http,
        acme,
        channels,
        transcription,
        metrics,
        references,
        resources,
    } = served;
    if let Some(http) = &mut http {
        http.services = registry.clone();
        http.pages.iter_mut().for_each(|pages| pages.directory = directory.clone());
    }
    if let Some(connector) = &mut connector {
        connector.services = registry.clone();
        connector.channels = directory.clone();
        connector.recordings.upload_journal = Some(upload_journal(&identity_file));
    }
    let numbers = connector.as_ref().map(|connector| &connector.numbers);
    if let Some(numbers) = numbers.or(http.as_ref().map(|http| &http.numbers)).cloned() {
        tokio::task::spawn_blocking(move || numbers.warn_of_unknown_countries());
    }
    let (inboxes, has_inboxes) = (Arc::new(channels.inboxes()), channels.has_inboxes());
    let chat = channels.chat;
    let transcripts = Arc::new(TranscriptionMetrics::default());
    let health = Arc::new(Health::new(http.is_some(), connector.is_some(), chat.is_some()));
    let chat_https = chat.as_ref().and_then(|chat| chat.tls.clone());
    let https = http.as_ref().and_then(|http| http.tls.clone());
    // The handle keeps the PBX's state across restarts of the connector.
    let pbx = connector.as_ref().map(ConnectorConfig::pbx_health);
    let mut heartbeat = None;
    let serves = async {
        let (started, endpoint) = (SystemTime::now(), bind_metrics(metrics).await?);
        let hangup =
            signal(SignalKind::hangup()).map_err(|error| GatewayError::Signal { error })?;
        let identity = Arc::new(load_identity(&identity_file, source)?);
        let site = site.as_str();
        if let Some(endpoint) = &endpoint {
            let (health, identity, https) = (health.clone(), identity.clone(), https.clone());
            let (site, chat_https, inboxes) =
                (site.to_owned(), chat_https.clone(), inboxes.clone());
            let transcripts = transcripts.clone();
            GatewayMetrics {
                health,
                identity,
                site,
                https,
                chat_https,
                inboxes,
                transcripts,
                services: registry.clone(),
                started,
            }
            .publish(endpoint);
        }
        let (monitor, sides) = IslandMonitor::start(identity.clone(), site, health.clone()).await?;
        // Dropping the set aborts its tasks.
        let mut tasks = JoinSet::new();
        tasks.spawn(monitor.run());
        let client = Client::new(&identity, &[], upstream::discovery::CALL_TIMEOUT);
        let upkeep = CertificateUpkeep {
            identity: identity.clone(),
            identity_file,
            https: https.into_iter().chain(chat_https).collect(),
            client: client?,
        };
        tasks.spawn(upkeep.run(hangup));
        let follower =
            Arc::new(ChannelFollower::new(identity.clone(), directory, inboxes.clone())?);
        tasks.spawn(follower.clone().poll());
        // The web app needs the cluster's inboxes for their originals. Other gateways never
        // fetch their secrets.
        let has_web_app = announcer.directory.own().web_app.is_some();
        if has_web_app {
            tasks.spawn(follower.clone().update_inboxes(registry.clone()));
        }
        let tls = http.as_ref().and_then(|http| http.tls.as_ref());
        tasks.spawn(resources.clone().track_centre_name(tls.map(|tls| tls.certificate.clone())));
        let heartbeat = heartbeat.insert(Heartbeat::new(
            identity.clone(),
            announcer.directory.clone(),
            registry.clone(),
            resources.clone(),
        )?);
        let connect = |config| run_connector(config, &identity, &sides, &health);
        let answer = |http: HttpConfig| async {
            wait_for_certificate(acme.as_ref(), http.tls.as_ref()).await;
            run_http(http, &identity, site, &sides, &health, &follower, help_page).await
        };
        let serve_chat = |chat: ChatConfig| async {
            wait_for_certificate(acme.as_ref(), chat.tls.as_ref()).await;
            let server = ChatServer::start(chat, identity.clone(), site, registry.clone()).await?;
            health.mark_chat_listening();
            server.run(&follower.directory).await;
            Ok(())
        };
        let certify = |config| acme::run(config, &identity, &announcer, &registry);
        let run_inboxes = |()| async { Ok(inboxes.run(&identity, site, &registry).await?) };
        let transcribe = |config| async {
            Ok(transcription::run(config, &identity, site, &transcripts, &registry).await?)
        };
        let configured = [
            connector.is_some(),
            http.is_some(),
            chat.is_some(),
            has_inboxes,
            transcription.is_some(),
        ];
        let is_alone = configured.into_iter().filter(|is_set| *is_set).count() == 1;
        let inbox_service = (has_inboxes || has_web_app).then_some(());
        let services = async {
            tokio::try_join!(
                run_service("telephony", connector, is_alone, connect),
                run_service("HTTP", http, is_alone, answer),
                run_service("chat", chat, is_alone, serve_chat),
                run_service("ACME", acme.clone(), is_alone, certify),
                run_service("inboxes", inbox_service, is_alone && has_inboxes, run_inboxes),
                run_service("transcription", transcription, is_alone, transcribe),
            )
            .map(drop)
        };
        tokio::select! {
            ended = services => ended,
            () = heartbeat.run(sides.current.clone()) => Ok(()),
            error = references.verify(&identity, site) => Err(error),
        }
    };
    let ended = tokio::select! {
        ended = serves => ended,
        () = stop => Ok(()),
    };
    // A connector that runs alone exits if Asterisk rejects its credentials.
    let has_pbx_failed = ended.is_err() && pbx.as_ref().is_some_and(|pbx| pbx.confirm_failure());
    let is_stopping = matches!(ended, Ok(()) | Err(GatewayError::Replaced));
    if let Some(heartbeat) = heartbeat.filter(|_| is_stopping || has_pbx_failed) {
        heartbeat.finish(is_stopping).await;
    }
    ended
}

/// Loads the gateway's identity and its latest renewal. `source` is the local address of its
/// connections to nodes.
///
/// # Errors
///
/// Fails if the file is unusable or the certificate has expired.
pub fn load_identity(file: &Path, source: Option<IpAddr>) -> Result<Identity, GatewayError> {
    let identity = Identity::load(file);
    let mut identity = identity.map_err(|error| GatewayError::Identity { error })?;
    if let Some(dir) = env::var_os(STATE_DIR_VARIABLE) {
        identity = identity.remembering_in(Path::new(&dir));
    }
    if let Some(source) = source {
        identity = identity.from_address(source);
    }
    identity.load_renewal();
    identity.check_expiry().map_err(|error| GatewayError::CertificateExpired { error })?;
    Ok(identity)
}

/// Returns the directory of pending recording uploads, which is beside the cache of node addresses.
fn upload_journal(identity_file: &Path) -> PathBuf {
    let beside_identity = identity_file.with_extension("uploads");
    match (env::var_os(STATE_DIR_VARIABLE), beside_identity.file_name()) {
        (Some(dir), Some(name)) => Path::new(&dir).join(name),
        _ => beside_identity,
    }
}

/// Runs a service if it has a configuration. A gateway's only service is not restarted.
async fn run_service<C: Clone, F: Future<Output = Result<(), GatewayError>>>(
    service_name: &str,
    config: Option<C>,
    is_alone: bool,
    start: impl Fn(C) -> F,
) -> Result<(), GatewayError> {
    let Some(config) = config else { return Ok(()) };
    // The services' futures are too large for the stack.
    let start = || Box::pin(start(config.clone()));
    if is_alone { start().await } else { supervise_service(service_name, start).await }
}

/// Runs the gateway service that `start` creates, and restarts it whenever it fails.
///
/// # Errors
///
/// Fails if another connector has taken over the Asterisk PBX. If both connectors kept restarting,
/// they would take the calls from each other.
async fn supervise_service<F>(service_name: &str, start: impl Fn() -> F) -> Result<(), GatewayError>
where
    F: Future<Output = Result<(), GatewayError>>,
{
    while let Err(error) = start().await {
        if matches!(error, GatewayError::Replaced) {
            return Err(error);
        }
        tracing::error!(service_name, %error, "service failed; retrying in 10 s");
        sleep(RESTART_DELAY).await;
    }
    Ok(())
}

async fn bind_metrics(listen: Option<SocketAddr>) -> Result<Option<Endpoint>, GatewayError> {
    let Some(listen) = listen else { return Ok(None) };
    let endpoint = Endpoint::bind(&listen.to_string()).await;
    let endpoint = endpoint.map_err(|error| GatewayError::Metrics { listen, error })?;
    tracing::info!(address = %endpoint.address(), "serving metrics without TLS");
    Ok(Some(endpoint))
}

async fn run_connector(
    config: ConnectorConfig,
    identity: &Arc<Identity>,
    sides: &SharedSide,
    health: &Health,
) -> Result<(), GatewayError> {
    let connector = Connector::start(config, identity.clone(), sides.clone()).await?;
    let ended = connector.run(&health.connector, pending()).await;
    health.connector.reset();
    Ok(ended?)
}

async fn run_http(
    config: HttpConfig,
    identity: &Arc<Identity>,
    site: &str,
    sides: &SharedSide,
    health: &Arc<Health>,
    channels: &Arc<ChannelFollower>,
    explain: HelpPageFn,
) -> Result<(), GatewayError> {
    let (side, placement) = (sides.current.clone(), sides.placement.clone());
    let server =
        HttpServer::start(config, identity.clone(), site, side, placement, explain).await?;
    health.mark_http_listening();
    let health = health.clone();
    let server = server.with_inboxes(channels.inboxes.clone(), channels.clone());
    server.with_readiness(move || health.readiness()).run(pending()).await;
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use tokio::time::{Instant, timeout};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn failed_service_restarts_without_stopping_others() {
        let (start, failures) = (Instant::now(), Cell::new(0));
        let fails_twice = || async {
            if failures.get() == 2 {
                return pending().await;
            }
            failures.set(failures.get() + 1);
            Err(GatewayError::Http { why: "the port is taken".to_owned() })
        };
        let result = timeout(Duration::from_secs(60), supervise_service("HTTP", fails_twice));
        assert!(result.await.is_err(), "the connection is still being served");
        assert_eq!((failures.get(), start.elapsed().as_secs()), (2, 60));
    }

    #[tokio::test(start_paused = true)]
    async fn replaced_connector_stops_gateway() {
        let times = Cell::new(0);
        let replaced = || async {
            times.set(times.get() + 1);
            Err(GatewayError::Replaced)
        };
        let ended = supervise_service("the telephone", replaced).await;
        assert!(matches!(ended, Err(GatewayError::Replaced)));
        assert_eq!(times.get(), 1);
    }
}

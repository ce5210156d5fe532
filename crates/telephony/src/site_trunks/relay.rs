//! Relays SIP between the local Asterisk and the nodes, and monitors the trunk to each site.

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use client::Identity;
use proto::api::v1::{SipDatagram, SiteTrunkAttach};
use tokio::net::UdpSocket;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep};
use upstream::discovery::NodeAddress;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind};

use super::monitor::{AudioCheck, PROBE_INTERVAL, TrunkHealth};
use super::nodes::NodeLinks;
use super::pbx::{self, CHECK_EXTENSION, RelaySettings};
use super::sip::{MESSAGE_BYTES_MAX, SipMessage};
use crate::config::ConnectorConfig;

/// The interval at which Asterisk's endpoints are read, since ARI does not report a reload.
const SETTINGS_INTERVAL: Duration = Duration::from_secs(15);
const BIND_RETRY_DELAY: Duration = Duration::from_secs(1);
/// The interval between calls that locate Asterisk, while none succeeds.
const LOCATE_INTERVAL: Duration = Duration::from_secs(6);

type StateHandler = Box<dyn Fn(&str, bool) + Send + Sync>;

pub(super) struct RelayContext {
    pub config: ConnectorConfig,
    pub identity: Arc<Identity>,
    pub nodes: watch::Receiver<Vec<NodeAddress>>,
    pub asterisk_connected: Arc<Notify>,
    pub on_state: StateHandler,
}

/// Runs a relay for as long as Asterisk has the trunks' endpoint. Never returns.
pub(super) async fn run(context: RelayContext) {
    let (settings, relocate) = (watch::Sender::new(None), Notify::new());
    let (sites, mut known_sites) = watch::channel(BTreeSet::new());
    let poll = async {
        loop {
            let sites = known_sites.borrow_and_update().clone();
            // An unreachable PBX has its own alarm.
            if let Ok(new) = pbx::read_settings(&context.config, &sites).await {
                settings.send_if_modified(|old| std::mem::replace(old, new) != new);
            }
            tokio::select! {
                () = sleep(SETTINGS_INTERVAL) => {}
                _ = known_sites.changed() => {}
                () = context.asterisk_connected.notified() => relocate.notify_one(),
            }
        }
    };
    let serve = async {
        let mut changes = settings.subscribe();
        loop {
            let current = *changes.borrow_and_update();
            let relay = async {
                match current {
                    Some(settings) => {
                        Relay::bind(&context, &sites, settings).await.run(&relocate).await
                    }
                    None => pending().await,
                }
            };
            tokio::select! {
                () = relay => {}
                _ = changes.changed() => {}
            }
        }
    };
    tokio::select! {
        () = poll => {}
        () = serve => {}
    }
}

/// Another site with a PBX.
#[derive(Default)]
struct Peer {
    /// The latest known address of its RTP ports.
    media_address: Option<IpAddr>,
    /// `None` if calls to the site use a hand-written trunk. Its calls are accepted either way.
    trunk: Option<(TrunkHealth, ServiceHandle)>,
}

struct Relay<'a> {
    context: &'a RelayContext,
    /// Publishes the peers' sites, whose hand-written trunks are then looked up.
    sites: &'a watch::Sender<BTreeSet<String>>,
    socket: UdpSocket,
    address: SocketAddr,
    /// Asterisk's SIP address. Messages from any other are dropped.
    asterisk: Option<SocketAddr>,
    /// While Asterisk's address is in doubt, a secret extension that Asterisk is asked to call, and when
    /// to ask. ARI does not list transports, and any local process can send to the relay.
    locating: Option<(String, Instant)>,
    links: NodeLinks,
    peers: BTreeMap<String, Peer>,
    audio_checks: JoinSet<(String, AudioCheck)>,
}

impl<'a> Relay<'a> {
    /// Waits until the relay's address is free, as when the previous connector has exited.
    async fn bind(
        context: &'a RelayContext,
        sites: &'a watch::Sender<BTreeSet<String>>,
        settings: RelaySettings,
    ) -> Self {
        let (config, mut alarm) = (&context.config, None);
        let (socket, address) = loop {
            let why = match settings.listen {
                Some(address) => match UdpSocket::bind(address).await {
                    Ok(socket) => break (socket, address),
                    Err(error) => format!("cannot listen at {address}: {error}"),
                },
                None => "the contact of quorumcall-sites needs an IP address and port".to_owned(),
            };
            let alarm = alarm.get_or_insert_with(|| {
                tracing::warn!(why, "trunks between sites are unavailable");
                config.services.register(ServiceKind::PbxFeature, "site-trunks")
            });
            alarm.report_failure(FailureKind::Rejected, why);
            sleep(BIND_RETRY_DELAY).await;
        };
        let media_address = settings.media_address.map(|address| address.to_string());
        let attach = SiteTrunkAttach { site: config.site.to_string(), media_address };
        Self {
            context,
            sites,
            socket,
            address,
            asterisk: None,
            locating: Some(new_secret()),
            links: NodeLinks::new(context.identity.clone(), attach),
            peers: BTreeMap::new(),
            audio_checks: JoinSet::new(),
        }
    }

    /// Never returns.
    async fn run(mut self, relocate: &Notify) {
        let mut nodes = self.context.nodes.clone();
        self.links.set_nodes(&nodes.borrow_and_update());
        let mut probes = interval(PROBE_INTERVAL);
        probes.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // The extra byte reveals an oversized message.
        let mut buffer = vec![0; MESSAGE_BYTES_MAX + 1];
        loop {
            tokio::select! {
                received = self.socket.recv_from(&mut buffer) => match received {
                    Ok((length, source)) => self.on_local_message(&buffer[..length], source),
                    Err(error) => tracing::debug!(%error, "failed to receive a SIP message"),
                },
                update = self.links.next() => match update {
                    Some(datagram) => self.on_remote_message(&datagram),
                    None => self.update_peers(),
                },
                Some(Ok((site, outcome))) = self.audio_checks.join_next() => {
                    if let Some(health) = self.health(&site) {
                        health.on_audio_checked(outcome, Instant::now());
                    }
                }
                _ = probes.tick() => self.probe_peers(),
                Ok(()) = nodes.changed() => self.links.set_nodes(&nodes.borrow_and_update()),
                () = relocate.notified() => self.on_asterisk_connected(),
            }
        }
    }

    /// A restart may have changed Asterisk's transports and RTP ports.
    fn on_asterisk_connected(&mut self) {
        self.locating = Some(new_secret());
        let trunks = self.peers.values_mut().filter_map(|peer| peer.trunk.as_mut());
        trunks.for_each(|(health, _)| health.doubt_audio());
    }

    fn health(&mut self, site: &str) -> Option<&mut TrunkHealth> {
        self.peers.get_mut(site)?.trunk.as_mut().map(|(health, _)| health)
    }

    fn send_local(&self, message: &SipMessage) {
        // Asterisk retransmits a request whose response is lost, at either site.
        if let Some(asterisk) = self.asterisk
            && let Err(error) = self.socket.try_send_to(message.to_string().as_bytes(), asterisk)
        {
            tracing::debug!(%error, "failed to send a SIP message to Asterisk");
        }
    }

    fn on_local_message(&mut self, datagram: &[u8], source: SocketAddr) {
        let Some(mut message) = SipMessage::parse(datagram) else { return };
        let extension = message.target().map(|(_, _, extension)| extension.to_owned());
        if self.locating.take_if(|(secret, _)| Some(&*secret) == extension.as_ref()).is_some() {
            self.asterisk = Some(source);
        }
        if self.asterisk != Some(source) {
            return;
        }
        let Some(site) = message.route_outbound() else { return };
        let is_test_call = extension.as_deref() == Some(CHECK_EXTENSION);
        let is_rejected = !self.peers.contains_key(&site)
            || self.health(&site).is_some_and(|health| health.rejects_calls()) && !is_test_call;
        if is_rejected && message.is_new_call() {
            // Cause 34, for which the cluster skips the site's agents.
            return self.send_local(&message.rejection("503 Service Unavailable"));
        }
        if let Some(health) = self.health(&site).filter(|_| message.is_media_timeout()) {
            health.doubt_audio();
        }
        self.links.send(&site, message.to_string());
    }

    fn on_remote_message(&mut self, datagram: &SipDatagram) {
        let site = &datagram.site;
        let Some(message) = SipMessage::parse(&datagram.message) else { return };
        if let Some(status) = message.probe_status() {
            if self.health(site).is_some_and(|health| health.on_probe_response(status)) {
                tracing::info!(site, "trunk to site is up");
                (self.context.on_state)(site, true);
            }
            return;
        }
        if let Some(health) = self.health(site).filter(|_| message.is_media_timeout()) {
            health.doubt_audio();
        }
        let media = self.peers.get(site).and_then(|peer| peer.media_address);
        if let Some(message) = media.and_then(|it| message.route_inbound(site, it, self.address)) {
            self.send_local(&message);
        }
    }

    fn update_peers(&mut self) {
        let RelayContext { config, on_state, .. } = self.context;
        let listed = self.links.peers();
        // Without a stream, the known sites stay listed, as failing.
        let mut routes =
            listed.unwrap_or_else(|| self.peers.keys().map(|site| (site.clone(), None)).collect());
        for (site, peer) in self.peers.extract_if(.., |site, _| !routes.contains_key(site)) {
            if peer.trunk.is_some() {
                on_state(&site, false);
            }
        }
        while let Some((site, route)) = routes.pop_first() {
            let peer = self.peers.entry(site.clone()).or_default();
            peer.media_address = route.map(|route| route.media_address).or(peer.media_address);
            if !config.phones.has_automatic_trunk(&site) {
                peer.trunk = None;
                continue;
            }
            let register = || {
                (TrunkHealth::default(), config.services.register(ServiceKind::SiteTrunk, &site))
            };
            peer.trunk.get_or_insert_with(register).0.set_route(route);
        }
        if !self.sites.borrow().iter().eq(self.peers.keys()) {
            self.sites.send_replace(self.peers.keys().cloned().collect());
        }
        self.locate_asterisk();
    }

    /// Has Asterisk call the relay, if its address is needed. The call has no site, so it is rejected.
    fn locate_asterisk(&mut self) {
        let now = Instant::now();
        let Some((secret, due)) = &mut self.locating else { return };
        if *due <= now && self.peers.values().any(|peer| peer.media_address.is_some()) {
            *due = now + LOCATE_INTERVAL;
            let (login, secret) = (self.context.config.asterisk.clone(), secret.clone());
            tokio::spawn(async move {
                if let Err(error) = pbx::originate(&login, "", &secret).await {
                    tracing::debug!(error, "failed to locate Asterisk's SIP transport");
                }
            });
        }
    }

    fn probe_peers(&mut self) {
        for (site, peer) in &mut self.peers {
            let Some((health, service)) = &mut peer.trunk else { continue };
            let was_down = health.is_down();
            self.links.send(site, SipMessage::probe(self.address).to_string());
            health.on_probe_sent();
            if health.is_down() {
                if !was_down {
                    tracing::warn!(site, "trunk to site is down");
                }
                (self.context.on_state)(site, false);
            }
            match health.outcome() {
                Some(Ok(())) => service.report_success(),
                Some(Err((kind, why))) => service.report_failure(kind, why),
                None => {}
            }
            if health.start_audio_check(Instant::now()) {
                let (login, site) = (self.context.config.asterisk.clone(), site.clone());
                self.audio_checks.spawn(async move {
                    let outcome = pbx::check_audio(&login, &site).await;
                    (site, outcome)
                });
            }
        }
    }
}

fn new_secret() -> (String, Instant) {
    (format!("{:032x}", rand::random::<u128>()), Instant::now())
}

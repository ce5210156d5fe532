//! The state of the server and of each connection.

use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use acd::ssh_key::PublicKey;
use client::Client;
use softphone::SoftphoneServer;
use tokio::sync::{Semaphore, watch};
use upstream::channels::InboxTester;
use upstream::crm::Crm;
use upstream::numbers::NumberPlan;
use upstream::originals::Originals;
use upstream::outbound::Secret;
use upstream::service_health::ServiceRegistry;

use crate::browser::cookie_upgrade::CookieUpgrade;
use crate::browser::origin::WebAppConfig;
use crate::browser::static_files::StaticFiles;
use crate::browser::ticket::TicketKey;
use crate::cluster::nodes::Nodes;
use crate::protocol::limits::{self, RateLimiter, RequestClass};
use crate::protocol::permits::{Permit, Permits};
use crate::protocol::problem::Problem;

/// A function that returns the Markdown help page for an error code, or `None` if the code is
/// unknown.
pub type HelpPageFn = fn(&str) -> Option<&'static str>;

/// The state that all requests share.
pub(crate) struct AppState {
    pub nodes: Arc<Nodes>,
    pub rate_limiter: RateLimiter,
    /// Permits that limit concurrent API event streams, per key and in total.
    pub streams: Arc<Permits<PublicKey>>,
    /// Permits that limit concurrent agent workspace event streams, per sign-in session and in
    /// total.
    pub workspace_streams: Arc<Permits<PublicKey>>,
    pub softphone_streams: Arc<Permits<PublicKey>>,
    /// The SIP server, or `None` if the softphone is disabled.
    pub softphone: Option<Arc<SoftphoneServer>>,
    /// The inboxes that this gateway runs, as sources of original messages.
    pub originals: OnceLock<Arc<dyn Originals>>,
    pub inbox_tester: OnceLock<Arc<dyn InboxTester>>,
    pub file_transfers: Arc<Permits<PublicKey>>,
    pub reads: Arc<Semaphore>,
    pub reports: Arc<Semaphore>,
    pub uploads: Arc<Semaphore>,
    pub sign_ins: Arc<Semaphore>,
    pub renewals: Arc<Semaphore>,
    pub session_lookups: Arc<Semaphore>,
    pub crm: Arc<Crm>,
    /// Receives the health of CRMs and webhooks.
    pub services: ServiceRegistry,
    pub numbers: NumberPlan,
    /// The web app's configuration and static files, or `None` if the web app is disabled.
    pub pages: Option<(WebAppConfig, StaticFiles)>,
    /// `None` until a node has provided the key.
    pub ticket_key: watch::Sender<Option<Arc<TicketKey>>>,
    pub help_page: HelpPageFn,
}

impl AppState {
    pub fn new(
        nodes: Arc<Nodes>,
        pages: Option<WebAppConfig>,
        help_page: HelpPageFn,
        lookup_secret: Option<Secret>,
        numbers: NumberPlan,
        services: ServiceRegistry,
    ) -> Self {
        let at_once = |most| Arc::new(Semaphore::new(most));
        let cookie_upgrade = CookieUpgrade::new(nodes.shared_feature_level());
        Self {
            nodes,
            rate_limiter: RateLimiter::default(),
            streams: Permits::new(limits::STREAMS_PER_KEY_MAX, limits::STREAMS_MAX),
            workspace_streams: Permits::new(
                limits::WORKSPACES_PER_SESSION_MAX,
                limits::WORKSPACES_MAX,
            ),
            softphone_streams: Permits::new(
                limits::SOFTPHONES_PER_SESSION_MAX,
                limits::WORKSPACES_MAX,
            ),
            softphone: None,
            originals: OnceLock::new(),
            inbox_tester: OnceLock::new(),
            file_transfers: Permits::new(
                limits::FILE_TRANSFERS_PER_KEY_MAX,
                limits::FILE_TRANSFERS_MAX,
            ),
            reads: at_once(limits::READS_MAX),
            reports: at_once(limits::REPORTS_MAX),
            uploads: at_once(limits::UPLOADS_MAX),
            sign_ins: at_once(limits::SIGN_INS_MAX),
            renewals: at_once(limits::RENEWALS_MAX),
            session_lookups: at_once(limits::SESSION_LOOKUPS_MAX),
            crm: Arc::new(Crm::new(lookup_secret, numbers.clone(), services.clone())),
            services,
            numbers,
            pages: pages.map(|mut pages| {
                pages.cookie_upgrade = cookie_upgrade;
                let files = StaticFiles::new(&pages);
                (pages, files)
            }),
            ticket_key: watch::Sender::default(),
            help_page,
        }
    }

    /// Enables the softphone's routes, and lets pages request the microphone.
    pub fn with_softphone(mut self, server: Arc<SoftphoneServer>) -> Self {
        if let Some((_, files)) = &mut self.pages {
            files.allow_microphone();
        }
        Self { softphone: Some(server), ..self }
    }

    /// Returns the client for web app users' commands. It connects to the cluster or, in island
    /// mode, to the site's island.
    pub fn command_client(&self) -> Client {
        self.nodes.client_for_users(RequestClass::Writes)
    }

    /// Returns the web app's configuration, or a 404 problem if the web app is disabled.
    pub fn web_app(&self) -> Result<&WebAppConfig, Problem> {
        let config = self.pages.as_ref().map(|(config, _)| config);
        config.ok_or_else(|| Problem::not_found("the web app is not enabled on this gateway"))
    }
}

/// The client of an HTTP connection: its IP address and whether it has authenticated.
pub(crate) struct RemotePeer {
    pub address: IpAddr,
    /// This connection's permit under the per-address limit on unauthenticated connections. `None`
    /// once the client has authenticated.
    unauthenticated_permit: Mutex<Option<Permit<IpAddr>>>,
}

impl RemotePeer {
    /// Creates the peer of a new connection, which holds `permit` until the client authenticates.
    pub fn new(address: IpAddr, permit: Permit<IpAddr>) -> Self {
        Self { address: address.to_canonical(), unauthenticated_permit: Mutex::new(Some(permit)) }
    }

    pub fn network(&self) -> IpAddr {
        connection_limit_key(self.address)
    }

    pub fn is_authenticated(&self) -> bool {
        // Poisoning is harmless: the value is replaced as a whole.
        self.unauthenticated_permit.lock().unwrap_or_else(PoisonError::into_inner).is_none()
    }

    /// Marks the connection as authenticated, so that it no longer counts towards the limits on
    /// unauthenticated connections.
    pub fn mark_authenticated(&self) {
        // Poisoning is harmless: the value is replaced as a whole.
        *self.unauthenticated_permit.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

/// Returns the key that identifies a client in per-address connection limits. For IPv4, this is the
/// address itself. For IPv6, it is the /64 prefix, since one subscriber holds a whole /64 (RFC
/// 6177).
pub(crate) fn connection_limit_key(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (!0 << 64)).into(),
        address => address,
    }
}

//! The `SiteTrunks` service, which forwards SIP messages between the connectors of different sites.
//!
//! The node authenticates the sender's site and does not parse the messages. It keeps nothing but the
//! open streams, and reads only its local replica, so calls can end without a quorum.

use std::collections::BTreeMap;
use std::future::ready;
use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::Centre;
use acd::features::service_health::ServiceKind;
use acd::ids::{PrincipalId, SiteId};
use acd::level;
use acd::rejection::Rejection;
use acd::roles::Role::{Gateway, Ingress};
use futures::StreamExt;
use futures::channel::mpsc;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::site_trunk_event::Event;
use proto::api::v1::site_trunk_request::Request as TrunkRequest;
use proto::api::v1::site_trunks_server::{SiteTrunks, SiteTrunksServer};
use tonic::{Request, Response, Status, Streaming};

use super::StateGauge;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::Method;
use crate::api::auth::permissions::ScopePolicy::Irrelevant;
use crate::api::common::intake::authenticated_caller;
use crate::api::context::ServiceContext;
use crate::errors;
use crate::node::Node;
use crate::rpc::Routes;
use crate::streams::{SessionSection, first_message};

/// The interval at which a connector's access is checked, and it is sent its peers.
const PEERS_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum size of a request: a SIP message of 16 KiB, and its site.
const REQUEST_BYTES_MAX: usize = 17 << 10;
/// The number of messages that may wait for a connector.
const BACKLOG_MAX: usize = 1_024;

pub(super) const METHODS: &[Method] =
    &[Method::new("/quorumcall.api.v1.SiteTrunks/Relay", AnyOf(&[Gateway]), Irrelevant)];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let service = SiteTrunksService { node: context.node.clone(), connectors: Arc::default() };
    routes.add_service(SiteTrunksServer::new(service).max_decoding_message_size(REQUEST_BYTES_MAX))
}

struct SiteTrunksService<RT: AsyncRuntime> {
    node: Node<RT>,
    connectors: Arc<AttachedConnectors>,
}

/// The latest relay stream of each site.
#[derive(Default)]
struct AttachedConnectors {
    by_site: Mutex<BTreeMap<String, AttachedConnector>>,
    next_stream: AtomicU64,
}

struct AttachedConnector {
    stream: u64,
    media_address: Option<IpAddr>,
    sender: mpsc::Sender<api::SipDatagram>,
}

impl AttachedConnectors {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, AttachedConnector>> {
        // Each update is a single map operation.
        self.by_site.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

enum StreamInput {
    Request(Result<api::SiteTrunkRequest, Status>),
    Received(api::SipDatagram),
    Tick,
    /// The connector has closed the stream, or its site has opened another.
    Closed,
}

/// One connector's stream. Dropping it detaches the connector.
struct RelayStream<RT: AsyncRuntime> {
    node: Node<RT>,
    connectors: Arc<AttachedConnectors>,
    id: u64,
    principal: PrincipalId,
    site: SiteId,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> SiteTrunks for SiteTrunksService<RT> {
    type RelayStream = BoxStream<'static, Result<api::SiteTrunkEvent, Status>>;

    async fn relay(
        &self,
        request: Request<Streaming<api::SiteTrunkRequest>>,
    ) -> Result<Response<Self::RelayStream>, Status> {
        let (caller, mut requests) = (authenticated_caller(&request)?, request.into_inner());
        let first = first_message::<RT, _>(&mut requests).await?;
        let Some(TrunkRequest::Attach(attach)) = first.request else {
            return Err(errors::invalid_argument(error_text!("stream-attach-expected")));
        };
        let site = SiteId::new(&attach.site)
            .map_err(|why| errors::invalid_argument(errors::rejection(&why)))?;
        let declared = attach.media_address.map(|address| address.parse::<IpAddr>()).transpose();
        let declared = declared.map_err(|why| errors::invalid_argument(errors::relayed(why)))?;
        let media_address = declared.or_else(|| caller.from.strip_prefix("from ")?.parse().ok());
        check_connector(self.node.state().view().centre(), &caller.principal, &site)?;

        let (sender, received) = mpsc::channel(BACKLOG_MAX);
        let (node, connectors) = (self.node.clone(), self.connectors.clone());
        let id = connectors.next_stream.fetch_add(1, Ordering::Relaxed);
        let connector = AttachedConnector { stream: id, media_address, sender };
        connectors.lock().insert(site.to_string(), connector);
        let relay = RelayStream { node, connectors, id, principal: caller.principal, site };
        Ok(Response::new(relay.into_events(requests, received)))
    }
}

impl<RT: AsyncRuntime> RelayStream<RT> {
    fn into_events(
        self,
        requests: Streaming<api::SiteTrunkRequest>,
        received: mpsc::Receiver<api::SipDatagram>,
    ) -> BoxStream<'static, Result<api::SiteTrunkEvent, Status>> {
        let closed = || stream::once(ready(StreamInput::Closed));
        let ticks = stream::unfold(Duration::ZERO, |delay| async move {
            RT::sleep(delay).await;
            Some((StreamInput::Tick, PEERS_INTERVAL))
        });
        let inputs = stream::select_all([
            ticks.boxed(),
            requests.map(StreamInput::Request).chain(closed()).boxed(),
            received.map(StreamInput::Received).chain(closed()).boxed(),
        ]);
        let inputs = inputs.take_while(|input| ready(!matches!(input, StreamInput::Closed)));
        let events = inputs.filter_map(move |input| ready(self.on_input(input).transpose()));
        events.map(|event| Ok(api::SiteTrunkEvent { event: Some(event?) })).boxed()
    }

    fn on_input(&self, input: StreamInput) -> Result<Option<Event>, Status> {
        match input {
            StreamInput::Request(request) => {
                let Some(TrunkRequest::Send(api::SipDatagram { site, message })) = request?.request
                else {
                    return Err(errors::invalid_argument(error_text!("stream-already-attached")));
                };
                if let Some(receiver) = self.connectors.lock().get_mut(&site) {
                    let datagram = api::SipDatagram { site: self.site.to_string(), message };
                    // Asterisk retransmits a lost message.
                    _ = receiver.sender.try_send(datagram);
                }
                Ok(None)
            }
            StreamInput::Received(datagram) => Ok(Some(Event::Received(datagram))),
            StreamInput::Tick => self.list_peers().map(|peers| Some(Event::Peers(peers))),
            StreamInput::Closed => Ok(None),
        }
    }

    /// Lists the other sites with a PBX, unless the connector has lost its access.
    fn list_peers(&self) -> Result<api::SiteTrunkPeers, Status> {
        let mut addresses = BTreeMap::new();
        {
            let view = self.node.state().view();
            check_connector(view.centre(), &self.principal, &self.site)?;
            for gateway in view.centre().gateways() {
                if gateway.services.iter().any(|service| service.kind == ServiceKind::Pbx) {
                    addresses.insert(gateway.site.to_string(), None);
                }
            }
        }
        for (site, connector) in self.connectors.lock().iter() {
            addresses.insert(site.clone(), connector.media_address);
        }
        addresses.remove(self.site.as_str());
        let peers = addresses.into_iter().map(|(site, address)| api::SiteTrunkPeer {
            site,
            media_address: address.map(|address| address.to_string()),
        });
        Ok(api::SiteTrunkPeers { peers: peers.collect() })
    }
}

impl<RT: AsyncRuntime> Drop for RelayStream<RT> {
    fn drop(&mut self) {
        self.connectors.lock().retain(|_, connector| connector.stream != self.id);
    }
}

/// Checks that `principal` may send and receive the calls of `site`.
fn check_connector(centre: &Centre, principal: &PrincipalId, site: &SiteId) -> Result<(), Status> {
    let (now, needs) = (centre.version(), level::SITE_TRUNKS);
    if now < needs {
        let rejection = Rejection::NeedsUpgrade { now, needs };
        return Err(errors::failed_precondition(errors::rejection(&rejection)));
    }
    let roles = centre.roles_of(principal);
    let is_connector = roles.contains(Ingress)
        && roles.contains(Gateway)
        && centre.site(site).is_some()
        && centre.principal(principal).is_some_and(|it| it.site.as_ref() == Some(site));
    match is_connector {
        true => Ok(()),
        false => Err(errors::permission_denied(error_text!("site-trunk-denied", principal, site))),
    }
}

//! The relay of SIP messages between sites' connectors.

use acd::roles::Role::{Gateway, Ingress};
use futures::channel::mpsc::{UnboundedSender, unbounded};
use proto::api::v1::site_trunk_event::Event;
use proto::api::v1::site_trunk_request::Request;
use proto::api::v1::site_trunks_client::SiteTrunksClient;
use proto::api::v1::{SipDatagram, SiteTrunkAttach, SiteTrunkEvent, SiteTrunkRequest};
use tonic::{Code, Streaming};

use crate::common::*;

struct Connector {
    requests: UnboundedSender<SiteTrunkRequest>,
    events: Streaming<SiteTrunkEvent>,
}

impl Connector {
    async fn attach(
        cluster: &Cluster,
        who: &str,
        site: &str,
        media_address: Option<&str>,
    ) -> Result<Self, Code> {
        let (requests, sent) = unbounded();
        let attach =
            SiteTrunkAttach { site: site.into(), media_address: media_address.map(Into::into) };
        let attach = SiteTrunkRequest { request: Some(Request::Attach(attach)) };
        requests.unbounded_send(attach).unwrap();
        let channel = cluster.channel(1, &cluster.identity(who));
        let response = SiteTrunksClient::with_origin(channel, origin()).relay(sent).await;
        Ok(Self { requests, events: response.map_err(|status| status.code())?.into_inner() })
    }

    fn send(&self, site: &str) {
        let datagram = SipDatagram { site: site.into(), message: "INVITE".into() };
        let request = SiteTrunkRequest { request: Some(Request::Send(datagram)) };
        self.requests.unbounded_send(request).unwrap();
    }

    async fn next(&mut self) -> Event {
        self.events.message().await.unwrap().expect("an open stream").event.unwrap()
    }

    /// Waits until the node lists exactly the `expected` sites with their media addresses.
    async fn wait_for_peers(&mut self, expected: &[(&str, &str)]) {
        for _ in 0..60 {
            let Event::Peers(list) = self.next().await else { continue };
            let peers = list.peers.iter().map(|peer| (peer.site.as_str(), peer.media_address()));
            if peers.eq(expected.iter().copied()) {
                return;
            }
        }
        panic!("the peers are not {expected:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_sites_own_connector_exchanges_its_messages() {
    let cluster = Cluster::bootstrap("").await;
    cluster.grant("pbx-kyiv", &[Ingress, Gateway], Some("kyiv")).await;
    cluster.grant("pbx-lviv", &[Ingress, Gateway], Some("lviv")).await;
    cluster.grant("web-lviv", &[Gateway], Some("lviv")).await;
    cluster.assert_converged().await;
    for (who, site, address, expected) in [
        ("pbx-kyiv", "lviv", None, Code::PermissionDenied),
        ("web-lviv", "lviv", None, Code::PermissionDenied),
        (ADMIN, "lviv", None, Code::PermissionDenied),
        ("pbx-lviv", "lviv", Some("pbx.example"), Code::InvalidArgument),
    ] {
        let rejected = Connector::attach(&cluster, who, site, address).await.err();
        assert_eq!(rejected, Some(expected), "{who}");
    }

    let mut kyiv = Connector::attach(&cluster, "pbx-kyiv", "kyiv", None).await.unwrap();
    let replaced = Connector::attach(&cluster, "pbx-lviv", "lviv", None).await.unwrap();
    kyiv.wait_for_peers(&[("lviv", "127.0.0.1")]).await;
    let moved = Connector::attach(&cluster, "pbx-lviv", "lviv", Some("192.0.2.7"));
    let mut lviv = moved.await.unwrap();
    drop(replaced);
    kyiv.wait_for_peers(&[("lviv", "192.0.2.7")]).await;

    kyiv.send("odesa");
    kyiv.send("lviv");
    let received = loop {
        if let Event::Received(datagram) = lviv.next().await {
            break datagram;
        }
    };
    assert_eq!(received, SipDatagram { site: "kyiv".into(), message: "INVITE".into() });

    // An open stream ends with its principal's access.
    cluster.grant("pbx-lviv", &[Gateway], Some("lviv")).await;
    kyiv.wait_for_peers(&[]).await;
}

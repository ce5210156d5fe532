//! The softphone's routes, with a UDP socket in Asterisk's place.

use std::sync::Arc;

use serde_json::{Value, json};
use softphone::{SoftphoneServer, SoftphoneToml};
use tokio::net::UdpSocket;
use tokio::time::timeout;

use super::{Gateway, TEST_TIMEOUT, TestResponse};

const SDP: &str = "v=0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 8\r\na=ice-ufrag:a\r\na=ice-pwd:b\r\n\
                   a=fingerprint:sha-256 00\r\n";

pub(super) async fn bind_server() -> Arc<SoftphoneServer> {
    let table = json!({
        "media_address": "127.0.0.1",
        "listen": "127.0.0.1:0",
        "turn": ["turn:turn.example"],
    });
    let table: SoftphoneToml = serde_json::from_value(table).expect("a table");
    let config = table.validate(Some("secret".to_owned())).expect("valid settings");
    SoftphoneServer::bind(config, upstream::softphone::owner_of).await.expect("a port")
}

struct Pbx(UdpSocket);

impl Pbx {
    async fn connect(gateway: &Gateway) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a port");
        socket.connect(gateway.sip_address).await.expect("a route");
        Self(socket)
    }

    async fn send(&self, method: &str, user: &str) {
        let request = format!(
            "{method} sip:{user}@gateway SIP/2.0\r\nVia: SIP/2.0/UDP pbx\r\nCall-ID: leg\r\n\
             From: <sip:pbx>;tag=1\r\nTo: <sip:{user}@gateway>\r\nCSeq: 1 {method}\r\n\r\n{SDP}"
        );
        self.0.send(request.as_bytes()).await.expect("a listener");
    }

    async fn wait_for(&self, start: &str) {
        let mut buffer = [0; 4096];
        while !buffer.starts_with(start.as_bytes()) {
            timeout(TEST_TIMEOUT, self.0.recv(&mut buffer)).await.expect(start).expect(start);
        }
    }
}

async fn expect_event(page: &mut TestResponse, expected: &str) -> Value {
    let (name, data) = page.next_event().await.expect(expected);
    assert_eq!(name, expected);
    data
}

async fn open_page(gateway: &Gateway, user: &str) -> TestResponse {
    let mut page = gateway.request_as(user, "GET /seat/softphone", "").await;
    assert_eq!(expect_event(&mut page, "ready").await["phone"], format!("browser:{user}"));
    page
}

async fn post(gateway: &Gateway, user: &str, mut action: Value) -> u16 {
    action["leg"] = json!("leg");
    gateway.request_as(user, "POST /seat/softphone", &action.to_string()).await.status
}

#[tokio::test]
async fn only_called_user_can_answer() {
    let gateway = Gateway::start().await;
    softphone::probe::sip_options(gateway.sip_address).await.expect("a SIP listener");
    let mut first = open_page(&gateway, "agent").await;
    let mut page = open_page(&gateway, "agent").await;
    expect_event(&mut first, "replaced").await;
    assert_eq!(first.next_event().await, None);

    let pbx = Pbx::connect(&gateway).await;
    pbx.send("INVITE", "agent").await;
    let invite = expect_event(&mut page, "invite").await;
    assert_eq!(invite["sdp"], SDP);
    assert!(invite["ice_servers"][0]["credential"].is_string(), "{invite}");
    for (user, sdp, status) in
        [("admin", SDP, 404), ("nobody", SDP, 404), ("agent", "v=0", 400), ("agent", SDP, 200)]
    {
        assert_eq!(post(&gateway, user, json!({ "do": "answer", "sdp": sdp })).await, status);
    }
    pbx.wait_for("SIP/2.0 183").await;
    pbx.send("CANCEL", "agent").await;
    assert_eq!(expect_event(&mut page, "ended").await, json!({ "leg": "leg" }));
}

#[tokio::test]
async fn revocation_ends_streams_and_monitoring() {
    let gateway = Gateway::start().await;
    let mut agent = open_page(&gateway, "agent").await;
    let mut supervisor = open_page(&gateway, "supervisor").await;
    let pbx = Pbx::connect(&gateway).await;
    pbx.send("INVITE", "supervisor").await;
    expect_event(&mut supervisor, "invite").await;
    for action in [json!({ "do": "answer", "sdp": SDP }), json!({ "do": "connected" })] {
        assert_eq!(post(&gateway, "supervisor", action).await, 200);
    }
    pbx.wait_for("SIP/2.0 200").await;
    pbx.send("ACK", "supervisor").await;
    drop(supervisor);

    gateway.node.revoke_sessions();
    expect_event(&mut agent, "over").await;
    assert_eq!(agent.next_event().await, None);
    pbx.wait_for("BYE").await;
}

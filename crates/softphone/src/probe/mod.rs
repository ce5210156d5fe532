//! Probes of the softphone's signalling and media path, for `quorumcall gateway check`.
//!
//! A probe waits indefinitely for a response, so callers must apply a timeout.

mod connection;
mod stun;

use std::io;
use std::net::{IpAddr, SocketAddr};

use md5::{Digest, Md5};
use rustls::RootCertStore;

use self::connection::{StunConnection, connect_udp, exchange_udp};
use self::stun::StunMessage;
use crate::sip::{Message, OutgoingRequest, SERVER, random_token};
use crate::{IceUrl, TurnCredentials};

/// The IP protocol number of UDP.
const UDP: u8 = 17;

/// The reason why a probe failed.
#[derive(Debug, thiserror::Error)]
pub enum ProbeError {
    /// Name resolution, the connection or the TLS handshake failed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The response is malformed, or from another kind of server.
    #[error("unexpected response")]
    Unexpected,
    /// The TURN server rejected the credentials.
    #[error("the credentials were rejected")]
    Credentials,
    /// The TURN server allocates relays without credentials.
    #[error("the server requires no credentials")]
    OpenRelay,
    /// The TURN server does not relay to the media address.
    #[error("the server does not relay to the media address")]
    PeerForbidden,
    /// The server responded with this STUN error code.
    #[error("STUN error {0}")]
    Rejected(u16),
}

/// Checks that a gateway answers SIP OPTIONS at `listen`.
pub async fn sip_options(listen: SocketAddr) -> Result<(), ProbeError> {
    let socket = connect_udp(listen).await?;
    let (local, call_id) = (socket.local_addr()?, &random_token());
    let uri = &format!("sip:{listen}");
    let (from, to) = (&format!("<sip:{local}>;tag={call_id}"), &format!("<{uri}>"));
    let request = OutgoingRequest { method: "OPTIONS", uri, from, to, call_id, sequence: 1 };
    let response = exchange_udp(&socket, request.format(local).as_bytes(), Message::parse).await?;
    (response.header("server") == Some(SERVER)).then_some(()).ok_or(ProbeError::Unexpected)
}

/// Sends a STUN binding request, and returns this host's address as the server sees it.
pub async fn stun_binding(url: &IceUrl) -> Result<SocketAddr, ProbeError> {
    let mut connection = StunConnection::open(url, RootCertStore::empty()).await?;
    let response = connection.exchange(StunMessage::request(stun::BINDING)).await?;
    if let Some(code) = response.error_code() {
        return Err(ProbeError::Rejected(code));
    }
    response.address(stun::XOR_MAPPED_ADDRESS).ok_or(ProbeError::Unexpected)
}

/// Allocates a TURN relay, requests permission to reach `peer`, and releases the relay. Returns the
/// relay's address. `roots` are the trusted CAs for a `turns:` URL.
pub async fn turn_allocation(
    url: &IceUrl,
    credentials: &TurnCredentials,
    peer: IpAddr,
    roots: RootCertStore,
) -> Result<SocketAddr, ProbeError> {
    let allocate = || {
        StunMessage::request(stun::ALLOCATE)
            .with(stun::REQUESTED_TRANSPORT, &[UDP, 0, 0, 0])
            .with(stun::REQUESTED_ADDRESS_FAMILY, &[stun::family(peer), 0, 0, 0])
    };
    let mut connection = StunConnection::open(url, roots).await?;
    let challenge = connection.exchange(allocate()).await?;
    match challenge.error_code() {
        Some(401) => {}
        Some(code) => return Err(ProbeError::Rejected(code)),
        None => return Err(ProbeError::OpenRelay),
    }
    let realm = challenge.attribute(stun::REALM).ok_or(ProbeError::Unexpected)?;
    let nonce = challenge.attribute(stun::NONCE).ok_or(ProbeError::Unexpected)?;
    let username = credentials.username.as_bytes();
    let key = Md5::digest([username, realm, credentials.credential.as_bytes()].join(&b':'));
    let sign = |request: StunMessage| {
        let request = request.with(stun::USERNAME, username).with(stun::REALM, realm);
        request.with(stun::NONCE, nonce).signed(&key)
    };

    let allocation = connection.exchange(sign(allocate())).await?;
    match allocation.error_code() {
        None => {}
        Some(401) => return Err(ProbeError::Credentials),
        Some(code) => return Err(ProbeError::Rejected(code)),
    }
    // A permission covers all ports of the peer.
    let permit = StunMessage::request(stun::CREATE_PERMISSION)
        .with_address(stun::XOR_PEER_ADDRESS, SocketAddr::new(peer, 9));
    let permission = connection.exchange(sign(permit)).await?;
    let release = StunMessage::request(stun::REFRESH).with(stun::LIFETIME, &[0; 4]);
    // An allocation that is not released expires by itself.
    let _ = connection.exchange(sign(release)).await;
    match permission.error_code() {
        None => allocation.address(stun::XOR_RELAYED_ADDRESS).ok_or(ProbeError::Unexpected),
        Some(403) => Err(ProbeError::PeerForbidden),
        Some(code) => Err(ProbeError::Rejected(code)),
    }
}

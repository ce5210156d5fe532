//! The STUN (RFC 8489) and TURN (RFC 8656) messages that the probes use.

use std::net::{IpAddr, SocketAddr};

use ring::hmac;

pub(super) const BINDING: u16 = 0x001;
pub(super) const ALLOCATE: u16 = 0x003;
pub(super) const REFRESH: u16 = 0x004;
pub(super) const CREATE_PERMISSION: u16 = 0x008;

pub(super) const USERNAME: u16 = 0x0006;
const MESSAGE_INTEGRITY: u16 = 0x0008;
const ERROR_CODE: u16 = 0x0009;
pub(super) const LIFETIME: u16 = 0x000d;
pub(super) const XOR_PEER_ADDRESS: u16 = 0x0012;
pub(super) const REALM: u16 = 0x0014;
pub(super) const NONCE: u16 = 0x0015;
pub(super) const XOR_RELAYED_ADDRESS: u16 = 0x0016;
pub(super) const REQUESTED_ADDRESS_FAMILY: u16 = 0x0017;
pub(super) const REQUESTED_TRANSPORT: u16 = 0x0019;
pub(super) const XOR_MAPPED_ADDRESS: u16 = 0x0020;

pub(super) const HEADER_BYTES: usize = 20;
const MAGIC_COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];

/// Returns STUN's code for the family of `address`.
pub(super) fn family(address: IpAddr) -> u8 {
    if address.is_ipv4() { 1 } else { 2 }
}

/// An encoded message of at least [`HEADER_BYTES`].
pub(super) struct StunMessage(Vec<u8>);

impl StunMessage {
    pub fn request(method: u16) -> Self {
        let id: [u8; 12] = rand::random();
        Self([&method.to_be_bytes()[..], &[0, 0], &MAGIC_COOKIE, &id].concat())
    }

    /// Returns `bytes` as a message if they are a response to this request.
    pub fn match_response(&self, bytes: &[u8]) -> Option<Self> {
        let is_response = bytes.get(4..HEADER_BYTES)? == self.mask() && bytes[0] == 1;
        is_response.then(|| Self(bytes.to_vec()))
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns the magic cookie and transaction id, with which addresses are XORed.
    fn mask(&self) -> &[u8] {
        &self.0[4..HEADER_BYTES]
    }

    fn xor(&self, bytes: &[u8]) -> Vec<u8> {
        bytes.iter().zip(self.mask()).map(|(byte, mask)| byte ^ mask).collect()
    }

    pub fn with(mut self, kind: u16, value: &[u8]) -> Self {
        self.0.extend(kind.to_be_bytes());
        self.0.extend((value.len() as u16).to_be_bytes());
        self.0.extend(value);
        self.0.resize(self.0.len().next_multiple_of(4), 0);
        let length = (self.0.len() - HEADER_BYTES) as u16;
        self.0[2..4].copy_from_slice(&length.to_be_bytes());
        self
    }

    pub fn with_address(self, kind: u16, address: SocketAddr) -> Self {
        let ip = match address.ip() {
            IpAddr::V4(ip) => self.xor(&ip.octets()),
            IpAddr::V6(ip) => self.xor(&ip.octets()),
        };
        let port = self.xor(&address.port().to_be_bytes());
        self.with(kind, &[vec![0, family(address.ip())], port, ip].concat())
    }

    /// Appends MESSAGE-INTEGRITY. The signed header's length includes that attribute.
    pub fn signed(self, key: &[u8]) -> Self {
        let signed_length = self.0.len();
        let mut message = self.with(MESSAGE_INTEGRITY, &[0; 20]);
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, key);
        let signature = hmac::sign(&key, &message.0[..signed_length]);
        message.0[signed_length + 4..].copy_from_slice(signature.as_ref());
        message
    }

    pub fn attribute(&self, wanted: u16) -> Option<&[u8]> {
        let mut rest = &self.0[HEADER_BYTES..];
        loop {
            let (kind, tail) = rest.split_first_chunk()?;
            let (length, tail) = tail.split_first_chunk()?;
            let length = usize::from(u16::from_be_bytes(*length));
            if u16::from_be_bytes(*kind) == wanted {
                return tail.get(..length);
            }
            rest = tail.get(length.next_multiple_of(4)..)?;
        }
    }

    pub fn address(&self, kind: u16) -> Option<SocketAddr> {
        let (head, ip) = self.attribute(kind)?.split_at_checked(4)?;
        let port = u16::from_be_bytes(self.xor(&head[2..]).try_into().ok()?);
        let ip = match head[1] {
            1 => IpAddr::from(<[u8; 4]>::try_from(self.xor(ip)).ok()?),
            _ => IpAddr::from(<[u8; 16]>::try_from(self.xor(ip)).ok()?),
        };
        Some(SocketAddr::new(ip, port))
    }

    pub fn error_code(&self) -> Option<u16> {
        let [_, _, class, number, ..] = *self.attribute(ERROR_CODE)? else { return None };
        Some(u16::from(class & 7) * 100 + u16::from(number))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(crate::seeded())]

        #[test]
        fn address_round_trips_unless_truncated(ip: IpAddr, port: u16, realm: Vec<u8>) {
            let address = SocketAddr::new(ip, port);
            let message = StunMessage::request(BINDING).with(REALM, &realm);
            let mut message = message.with_address(XOR_MAPPED_ADDRESS, address);
            prop_assert_eq!(message.address(XOR_MAPPED_ADDRESS), Some(address));
            while message.0.len() > HEADER_BYTES {
                message.0.pop();
                prop_assert_eq!(message.address(XOR_MAPPED_ADDRESS), None);
            }
        }
    }
}

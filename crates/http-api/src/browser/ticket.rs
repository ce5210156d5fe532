//! Tickets, which carry a browser's cookies from one gateway's host to another's.
//!
//! A ticket is the base64url of a random nonce and a ChaCha20-Poly1305 ciphertext. All gateways
//! have the same key, so they issue and redeem tickets without a node, and in island mode.

use data_encoding::BASE64URL_NOPAD;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::{Deserialize, Serialize};

use super::cookie_revision::CookieRevision;

/// How long a ticket is valid. A hidden page may replace its ticket only once a minute, and the
/// gateways' clocks may differ.
const LIFETIME_MS: u64 = 120_000;

/// The cookies that must be the same at all gateways. It has no `Debug`, since they are secrets.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SyncedCookies {
    pub revision: CookieRevision,
    pub session: Option<String>,
    pub refresh_token: Option<String>,
    pub wallboard_key: Option<String>,
    pub is_provider_session_left: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum TicketError {
    #[error("the ticket is damaged, or another cluster issued it")]
    Invalid,
    #[error("the ticket has expired, or the gateways' clocks differ")]
    Expired,
}

pub(crate) struct TicketKey(LessSafeKey);

impl TicketKey {
    /// Returns `None` unless `key` has 32 bytes.
    pub fn new(key: &[u8]) -> Option<Self> {
        UnboundKey::new(&CHACHA20_POLY1305, key).ok().map(LessSafeKey::new).map(Self)
    }

    pub fn issue(&self, cookies: &SyncedCookies, now_ms: u64) -> String {
        let mut sealed =
            serde_json::to_vec(&(now_ms + LIFETIME_MS, cookies)).expect("strings and numbers");
        let nonce: [u8; NONCE_LEN] = rand::random();
        self.0
            .seal_in_place_append_tag(
                Nonce::assume_unique_for_key(nonce),
                Aad::empty(),
                &mut sealed,
            )
            .expect("cookies are below the cipher's limit of 256 GiB");
        BASE64URL_NOPAD.encode(&[&nonce[..], &sealed].concat())
    }

    pub fn redeem(&self, ticket: &str, now_ms: u64) -> Result<SyncedCookies, TicketError> {
        let (expires_ms, cookies) = self.open(ticket).ok_or(TicketError::Invalid)?;
        if now_ms < expires_ms { Ok(cookies) } else { Err(TicketError::Expired) }
    }

    fn open(&self, ticket: &str) -> Option<(u64, SyncedCookies)> {
        let mut bytes = BASE64URL_NOPAD.decode(ticket.as_bytes()).ok()?;
        let (nonce, sealed) = bytes.split_first_chunk_mut()?;
        let json = self.0.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), sealed);
        serde_json::from_slice(json.ok()?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticket_opens_only_intact_in_time_and_with_its_key() {
        let [key, other] = [1, 2].map(|byte| TicketKey::new(&[byte; 32]).unwrap());
        let cookies = SyncedCookies { session: Some("qs_secret".into()), ..Default::default() };
        let ticket = key.issue(&cookies, 1_000);
        let bytes = BASE64URL_NOPAD.decode(ticket.as_bytes()).unwrap();
        assert!(!String::from_utf8_lossy(&bytes).contains("qs_secret"));
        assert!(key.redeem(&ticket, 120_999) == Ok(cookies));
        assert_eq!(key.redeem(&ticket, 121_000).err(), Some(TicketError::Expired));
        assert_eq!(other.redeem(&ticket, 1_000).err(), Some(TicketError::Invalid));
        for end in 0..ticket.len() {
            assert_eq!(key.redeem(&ticket[..end], 1_000).err(), Some(TicketError::Invalid));
        }
    }
}

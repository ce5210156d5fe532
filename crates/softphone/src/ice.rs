//! STUN and TURN servers, and short-lived TURN credentials in the format of coturn's
//! `use-auth-secret`.

use std::fmt;
use std::net::Ipv6Addr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use data_encoding::{BASE64, HEXLOWER};
use ring::hmac;
use serde::Serialize;

/// The validity of TURN credentials. Each call gets new ones, which must outlast it, because the
/// browser refreshes its allocation with them.
const CREDENTIAL_LIFETIME: Duration = Duration::from_secs(12 * 3_600);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transport {
    Udp,
    Tcp,
    Tls,
}

/// A STUN or TURN URL (RFC 7064, RFC 7065) in a form that browsers accept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IceUrl {
    text: String,
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(crate) transport: Transport,
}

impl IceUrl {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (scheme, rest) = text.split_once(':')?;
        let (server, query) = rest.split_at(rest.find('?').unwrap_or(rest.len()));
        let (transport, default_port) = match (scheme, query) {
            ("stun", "") | ("turn", "" | "?transport=udp") => (Transport::Udp, 3478),
            ("turn", "?transport=tcp") => (Transport::Tcp, 3478),
            ("turns", "" | "?transport=tcp") => (Transport::Tls, 5349),
            _ => return None,
        };
        let (host, port) = match server.rsplit_once(':').filter(|_| !server.ends_with(']')) {
            Some((host, port)) => (host, port.parse().ok().filter(|port| *port > 0)?),
            None => (server, default_port),
        };
        let is_name = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-');
        let host = match host.strip_prefix('[') {
            Some(literal) => literal.strip_suffix(']')?.parse::<Ipv6Addr>().ok()?.to_string(),
            None if (1..=253).contains(&host.len()) && host.bytes().all(is_name) => host.to_owned(),
            None => return None,
        };
        Some(Self { text: text.to_owned(), host, port, transport })
    }
}

impl fmt::Display for IceUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct TurnSecret(pub String);

impl fmt::Debug for TurnSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TurnSecret(..)")
    }
}

/// The servers that help browsers through NAT and firewalls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IceConfig {
    /// The STUN servers.
    pub stun: Vec<IceUrl>,
    /// The TURN servers, which share one secret.
    pub turn: Vec<IceUrl>,
    pub(crate) secret: TurnSecret,
}

/// A TURN user name, which contains its expiry time, and the matching password.
#[derive(Serialize)]
pub struct TurnCredentials {
    pub(crate) username: String,
    pub(crate) credential: String,
}

/// WebRTC's `RTCIceServer` dictionary.
#[derive(Serialize)]
pub struct IceServer {
    urls: Vec<String>,
    #[serde(flatten)]
    credentials: Option<TurnCredentials>,
}

impl IceConfig {
    /// Issues TURN credentials for `owner`. TURN sends user names in clear text, so the name has a
    /// pseudonym, which is stable so that the server's per-user quota applies.
    pub fn credentials(&self, owner: &str, now: SystemTime) -> TurnCredentials {
        let sign = |algorithm, text: &str| {
            hmac::sign(&hmac::Key::new(algorithm, self.secret.0.as_bytes()), text.as_bytes())
        };
        let expiry = now.duration_since(UNIX_EPOCH).unwrap_or_default() + CREDENTIAL_LIFETIME;
        let pseudonym = HEXLOWER.encode(&sign(hmac::HMAC_SHA256, owner).as_ref()[..8]);
        let username = format!("{}:{pseudonym}", expiry.as_secs());
        let password = sign(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &username);
        TurnCredentials { username, credential: BASE64.encode(password.as_ref()) }
    }

    pub(crate) fn servers(&self, owner: &str, now: SystemTime) -> Vec<IceServer> {
        [(&self.stun, None), (&self.turn, Some(self.credentials(owner, now)))]
            .into_iter()
            .filter(|(urls, _)| !urls.is_empty())
            .map(|(urls, credentials)| IceServer {
                urls: urls.iter().map(IceUrl::to_string).collect(),
                credentials,
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_have_default_ports_and_transports() {
        for (text, expected) in [
            ("stun:a.example", ("a.example", 3478, Transport::Udp)),
            ("turn:[::1]:80?transport=tcp", ("::1", 80, Transport::Tcp)),
            ("turns:[::1]", ("::1", 5349, Transport::Tls)),
        ] {
            let url = IceUrl::parse(text).expect(text);
            assert_eq!((url.host.as_str(), url.port, url.transport), expected);
        }
        for text in ["a:1", "stun:", "stun://a", "stun:a:0", "turn:::1", "stun:a?transport=tcp"] {
            assert_eq!(IceUrl::parse(text), None, "{text}");
        }
    }
}

//! `[softphone]` in `gateway.toml`.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use serde::Deserialize;

use crate::ice::{IceConfig, IceUrl, TurnSecret};

/// The name of the PJSIP endpoint through which Asterisk calls all softphones.
pub const ENDPOINT: &str = "quorumcall-softphone";
/// The default address of the SIP listener.
pub const DEFAULT_LISTEN: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 5070);
/// The maximum number of STUN URLs, and of TURN URLs. A browser queries all of them for each call.
const URLS_MAX: usize = 4;

/// The unvalidated `[softphone]` table.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SoftphoneToml {
    media_address: IpAddr,
    listen: Option<SocketAddr>,
    asterisk: Option<IpAddr>,
    #[serde(default)]
    stun: Vec<String>,
    #[serde(default)]
    turn: Vec<String>,
    turn_secret: Option<String>,
    /// The file with the TURN secret, which the caller of [`Self::validate`] reads.
    pub turn_secret_file: Option<PathBuf>,
}

/// The softphone's validated settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SoftphoneConfig {
    /// The address at which browsers reach Asterisk's RTP ports.
    pub media_address: IpAddr,
    /// The UDP address of the SIP listener.
    pub listen: SocketAddr,
    /// The source address of Asterisk's SIP requests, or `None` if Asterisk is on this host.
    pub asterisk: Option<IpAddr>,
    /// The STUN and TURN servers for browsers.
    pub ice: IceConfig,
}

impl SoftphoneToml {
    /// Validates the table. `file_secret` is the secret read from `turn_secret_file`, if set.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid key.
    pub fn validate(self, file_secret: Option<String>) -> Result<SoftphoneConfig, String> {
        let Self { media_address, asterisk, .. } = self;
        let listen = self.listen.unwrap_or(DEFAULT_LISTEN);
        for (key, address) in [
            ("media_address", Some(media_address)),
            ("listen", Some(listen.ip())),
            ("asterisk", asterisk),
        ] {
            if let Some(address) = address.filter(|ip| ip.is_unspecified() || ip.is_multicast()) {
                return Err(format!("`softphone.{key}` must be one host's address, not {address}"));
            }
        }
        let stun = parse_urls("stun", &self.stun)?;
        let turn = parse_urls("turn", &self.turn)?;
        if self.turn_secret.is_some() && file_secret.is_some() {
            return Err("set `softphone.turn_secret` or `turn_secret_file`, not both".to_owned());
        }
        let secret = self.turn_secret.or(file_secret).filter(|secret| !secret.is_empty());
        if !turn.is_empty() && secret.is_none() {
            let message = "`softphone.turn` requires the TURN server's shared secret, in \
                           `turn_secret` or on the first line of `turn_secret_file`";
            return Err(message.to_owned());
        }
        let ice = IceConfig { stun, turn, secret: TurnSecret(secret.unwrap_or_default()) };
        Ok(SoftphoneConfig { media_address, listen, asterisk, ice })
    }
}

fn parse_urls(scheme: &str, urls: &[String]) -> Result<Vec<IceUrl>, String> {
    if urls.len() > URLS_MAX {
        return Err(format!("`softphone.{scheme}` may list at most {URLS_MAX} URLs"));
    }
    let parse = |url: &String| {
        IceUrl::parse(url).filter(|_| url.starts_with(scheme)).ok_or_else(|| {
            format!("`softphone.{scheme}`: {url:?} is not a URL such as {scheme}:example.org:3478")
        })
    };
    urls.iter().map(parse).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(keys: &str) -> Result<SoftphoneConfig, String> {
        let text = format!("media_address = '192.0.2.1'\n{keys}");
        toml::from_str::<SoftphoneToml>(&text).expect("valid TOML").validate(None)
    }

    #[test]
    fn invalid_settings_name_their_key() {
        for (keys, expected) in [
            ("listen = '0.0.0.0:5070'", "`softphone.listen`"),
            ("asterisk = '::'", "`softphone.asterisk`"),
            ("stun = ['turn:a']", "`softphone.stun`"),
            ("stun = ['stun:a', 'stun:b', 'stun:c', 'stun:d', 'stun:e']", "at most 4"),
            ("turn = ['turn:a']", "turn_secret_file"),
            ("turn = ['turn:a']\nturn_secret = ''", "turn_secret_file"),
        ] {
            let error = load(keys).expect_err(keys);
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn debug_output_omits_secret() {
        let config = load("turn = ['turn:a']\nturn_secret = 'hunter2'").expect("valid settings");
        assert!(!format!("{config:?}").contains("hunter2"));
    }
}

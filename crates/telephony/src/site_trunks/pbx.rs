//! The relay's requests to the local Asterisk: the trunks' settings, and test calls.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use hyper::Method;
use serde_json::Value;
use tokio::time::sleep;

use super::monitor::AudioCheck;
use super::{ENDPOINT, dial_string};
use crate::ari::{AriLogin, ari_get, ari_send, encode_segment};
use crate::config::ConnectorConfig;

/// The extension of both ends of a test call.
pub(super) const CHECK_EXTENSION: &str = "*check";
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The polls for which an answered test call may be silent: 5 s, half of its length in the dial plan.
const SILENT_POLLS_MAX: u32 = 20;
/// The packets that count as audio. Keep-alives alone are fewer.
const PACKETS_MIN: u64 = 10;

/// The relay's settings, which are those of [`ENDPOINT`] in `pjsip.conf`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RelaySettings {
    /// The address of the endpoint's contact, or `None` if the contact has no IP address and port.
    pub listen: Option<SocketAddr>,
    pub media_address: Option<IpAddr>,
}

/// Records which `sites` have hand-written trunks, and returns the settings unless [`ENDPOINT`] is
/// missing.
pub(super) async fn read_settings(
    config: &ConnectorConfig,
    sites: &BTreeSet<String>,
) -> Result<Option<RelaySettings>, String> {
    let login = &config.asterisk;
    let endpoint = read_section(login, "endpoint", ENDPOINT).await?;
    let mut configured = BTreeMap::from([(ENDPOINT.to_owned(), endpoint.is_some())]);
    for site in sites {
        configured.insert(site.clone(), read_section(login, "endpoint", site).await?.is_some());
    }
    config.phones.endpoints.set_configured(configured);
    let Some(endpoint) = endpoint else { return Ok(None) };
    let aor = read_section(login, "aor", ENDPOINT).await?.unwrap_or_default();
    Ok(Some(RelaySettings {
        listen: option_of(&aor, "contact").and_then(|uri| uri.strip_prefix("sip:")?.parse().ok()),
        media_address: option_of(&endpoint, "media_address").and_then(|it| it.parse().ok()),
    }))
}

async fn read_section(login: &AriLogin, kind: &str, name: &str) -> Result<Option<Value>, String> {
    let name = encode_segment(name);
    ari_get(login, &format!("/asterisk/config/dynamic/res_pjsip/{kind}/{name}")).await
}

fn option_of<'a>(section: &'a Value, name: &str) -> Option<&'a str> {
    section.as_array()?.iter().find(|option| option["attribute"] == name)?["value"].as_str()
}

/// Calls `extension` at `site`, and plays a tone once it answers. Returns the channel's ARI path.
pub(super) async fn originate(
    login: &AriLogin,
    site: &str,
    extension: &str,
) -> Result<String, String> {
    let path = format!("/channels/qc-trunk-check-{:016x}", rand::random::<u64>());
    let endpoint = encode_segment(&dial_string(site, extension));
    let local = encode_segment(CHECK_EXTENSION);
    let query = format!("endpoint={endpoint}&context={ENDPOINT}&extension={local}&timeout=5");
    ari_send(login, Method::POST, &format!("{path}?{query}")).await?;
    Ok(path)
}

/// Places a test call to `site`, and reports whether its audio arrives.
pub(super) async fn check_audio(login: &AriLogin, site: &str) -> AudioCheck {
    let Ok(channel) = originate(login, site, CHECK_EXTENSION).await else {
        return AudioCheck::Failed;
    };
    let outcome = listen(login, &channel).await.unwrap_or(AudioCheck::Failed);
    // The dial plan ends the call otherwise.
    _ = ari_send(login, Method::DELETE, &channel).await;
    outcome
}

/// Returns `None` if the call ends first.
async fn listen(login: &AriLogin, channel: &str) -> Option<AudioCheck> {
    while poll(login, channel).await?["state"] != "Up" {}
    let statistics = format!("{channel}/rtp_statistics");
    for _ in 0..SILENT_POLLS_MAX {
        if poll(login, &statistics).await?["rxcount"].as_u64()? >= PACKETS_MIN {
            return Some(AudioCheck::Heard);
        }
    }
    Some(AudioCheck::Silent)
}

async fn poll(login: &AriLogin, path: &str) -> Option<Value> {
    sleep(POLL_INTERVAL).await;
    ari_get(login, path).await.ok()?
}

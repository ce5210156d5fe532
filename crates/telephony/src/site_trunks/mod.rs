//! Automatic trunks between the sites' PBXs.
//!
//! ```text
//!  Asterisk ⇄ SIP on loopback ⇄ connector ⇄ mTLS ⇄ node ⇄ mTLS ⇄ connector ⇄ SIP on loopback ⇄ Asterisk
//!     ◀══════════════════════════════════ SRTP, directly ══════════════════════════════════════▶
//! ```
//!
//! Asterisk has one static endpoint for all sites, whose contact is the connector. It therefore needs
//! no addresses, keys or reloads, and access follows the gateway's identity. SIP over TLS between the
//! PBXs would need all three, and Asterisk keeps the connections of a revoked peer.
//!
//! The relay is a stateless proxy, so Asterisk's retransmissions bridge a restart of the connector.
//!
//! | module | purpose |
//! |---|---|
//! | `relay` | the socket and the event loop |
//! | `sip` | rewriting of messages |
//! | `nodes` | the streams to the nodes, and the choice among them |
//! | `monitor` | the health of one trunk, without I/O |
//! | `pbx` | Asterisk's settings, and the test calls |

mod monitor;
mod nodes;
mod pbx;
mod relay;
mod sip;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError, RwLock};

use client::Identity;
use serde_json::Value;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use upstream::discovery::NodeAddress;

use crate::config::ConnectorConfig;

/// The `pjsip.conf` endpoint and the dial plan context of all automatic trunks.
pub const ENDPOINT: &str = "quorumcall-sites";
/// The channel variable with the site at the other end of a channel on [`ENDPOINT`].
pub const SITE_VARIABLE: &str = "QC_PEER_SITE";

/// Returns the dial string for `extension` at `site`.
pub fn dial_string(site: &str, extension: &str) -> String {
    format!("PJSIP/{site}{}{extension}@{ENDPOINT}", sip::SITE_SEPARATOR)
}

/// The names of Asterisk's PJSIP endpoints. Clones share them, and are equal.
#[derive(Clone, Debug, Default)]
pub struct PbxEndpoints(Arc<RwLock<EndpointNames>>);

#[derive(Debug, Default)]
struct EndpointNames {
    /// ARI's list, which keeps a deleted endpoint until Asterisk restarts.
    listed: BTreeSet<String>,
    /// Whether each name that the relay has looked up is configured. Overrides `listed`.
    configured: BTreeMap<String, bool>,
}

impl PartialEq for PbxEndpoints {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for PbxEndpoints {}

impl PbxEndpoints {
    /// Replaces the names with those in ARI's list of endpoints. Ignores any other response.
    pub(crate) fn update(&self, response: &Value) {
        let Some(endpoints) = response.as_array() else { return };
        let names = endpoints.iter().filter_map(|endpoint| endpoint["resource"].as_str());
        let listed = names.map(Into::into).collect();
        self.0.write().unwrap_or_else(PoisonError::into_inner).listed = listed;
    }

    fn set_configured(&self, configured: BTreeMap<String, bool>) {
        self.0.write().unwrap_or_else(PoisonError::into_inner).configured = configured;
    }

    pub(crate) fn contains(&self, name: &str) -> bool {
        let names = self.0.read().unwrap_or_else(PoisonError::into_inner);
        names.configured.get(name).copied().unwrap_or_else(|| names.listed.contains(name))
    }
}

/// The connector's handle of the relay, which runs until the handle is dropped.
pub struct SiteTrunks {
    nodes: watch::Sender<Vec<NodeAddress>>,
    asterisk_connected: Arc<Notify>,
    _task: JoinSet<()>,
}

impl SiteTrunks {
    /// Starts the relay, which is idle while Asterisk lacks [`ENDPOINT`]. `on_state` receives a site,
    /// and whether its PBX responds; it is called again for as long as the PBX does not.
    pub fn start(
        config: ConnectorConfig,
        identity: Arc<Identity>,
        nodes: Vec<NodeAddress>,
        on_state: impl Fn(&str, bool) + Send + Sync + 'static,
    ) -> Self {
        let (nodes, asterisk_connected) = (watch::Sender::new(nodes), Arc::new(Notify::new()));
        let mut task = JoinSet::new();
        task.spawn(relay::run(relay::RelayContext {
            config,
            identity,
            nodes: nodes.subscribe(),
            asterisk_connected: asterisk_connected.clone(),
            on_state: Box::new(on_state),
        }));
        Self { nodes, asterisk_connected, _task: task }
    }

    /// Replaces the list of the cluster's nodes.
    pub fn set_nodes(&self, nodes: Vec<NodeAddress>) {
        self.nodes.send_replace(nodes);
    }

    /// Reads Asterisk's settings and SIP address again, which a restart may have changed.
    pub fn on_asterisk_connected(&self) {
        self.asterisk_connected.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn hand_written_trunks_take_precedence() {
        let routes = crate::PhoneRoutes {
            sites: [("odesa".into(), "PJSIP/{phone}@by-sea".into())].into(),
            endpoints: PbxEndpoints::default(),
            outside: None,
            trunk: Default::default(),
            caller_id: None,
            agent_ring_timeout: Default::default(),
            customer_ring_timeout: Default::default(),
            beep_on_monitor: false,
        };
        assert_eq!(routes.endpoint("kyiv", "201", "lviv").unwrap(), "PJSIP/201@lviv");

        routes.endpoints.update(&json!([{ "resource": ENDPOINT }, { "resource": "dnipro" }]));
        routes.endpoints.update(&json!({ "message": "an error" }));
        for (phone, site, expected) in [
            ("201", "lviv", "PJSIP/lviv+201@quorumcall-sites"),
            ("browser:anna", "lviv", "PJSIP/lviv+browser_anna@quorumcall-sites"),
            ("201", "dnipro", "PJSIP/201@dnipro"),
            ("201", "odesa", "PJSIP/201@by-sea"),
            ("201", "kyiv", "PJSIP/201"),
        ] {
            assert_eq!(routes.endpoint("kyiv", phone, site).unwrap(), expected);
        }

        // ARI still lists an endpoint that has been deleted.
        routes.endpoints.set_configured([("dnipro".into(), false)].into());
        assert!(routes.has_automatic_trunk("dnipro"));
    }
}

//! The connector's settings. The gateway reads them from `gateway.toml`.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use acd::features::ivr::Destination;
use acd::ids::SiteId;
use upstream::channels::ChannelDirectory;
use upstream::numbers::{NumberPlan, is_dialable};
use upstream::outbound::Secret;
use upstream::service_health::{ServiceHandle, ServiceKind, ServiceRegistry};

use crate::ari::AriLogin;
use crate::site_trunks::{self, PbxEndpoints};
use crate::softphone;
use crate::trunk::TrunkConfig;

/// The configuration of a site's Asterisk connector.
#[derive(Clone)]
pub struct ConnectorConfig {
    /// The site that this Asterisk belongs to.
    pub site: SiteId,
    /// Asterisk's address and credentials.
    pub asterisk: AriLogin,
    /// Whether to assume that Asterisk has the fix for its crash on phone transfers
    /// (asterisk/asterisk#2021), regardless of its reported version.
    pub has_transfer_fix: bool,
    /// The address at which Asterisk fetches prompts from the connector, or `None` for loopback.
    pub prompts_listen: Option<SocketAddr>,
    /// The local telephone numbering plan, used to normalise phone numbers to E.164.
    pub numbers: NumberPlan,
    /// The dial strings and ring timeouts for calls to agents' and customers' phones.
    pub phones: PhoneRoutes,
    /// Music, announcements and timeouts for waiting callers.
    pub waiting: WaitingConfig,
    /// Recording directories and DTMF controls.
    pub recordings: RecordingsConfig,
    /// The DTMF sequences with which agents transfer calls.
    pub transfer_keys: TransferKeys,
    /// The file to which queue events are appended in the format of Asterisk's `queue_log`, if any.
    pub queue_log: Option<PathBuf>,
    /// Whether the `queue_log` includes phone numbers, which erasing a customer does not remove.
    pub queue_log_numbers: bool,
    /// Maps each queue's extension number to its queue id. Agents dial the extension to transfer a
    /// caller to the queue.
    pub queues: BTreeMap<String, String>,
    /// Like `queues`, for flows and voicemail.
    pub flows: BTreeMap<String, Destination>,
    /// Maps DTMF codes to break reasons. An agent dials the code to select the reason for a break.
    pub breaks: BTreeMap<String, String>,
    /// The secret that signs CRM lookups, or `None` to use the cluster's.
    pub lookup_secret: Option<Secret>,
    /// Receives the state of the PBX, its trunks and the CRMs.
    pub services: ServiceRegistry,
    /// Provides the routes of dialled numbers.
    pub channels: ChannelDirectory,
}

impl ConnectorConfig {
    /// Returns the handle that tracks the state of this connector's PBX.
    pub fn pbx_health(&self) -> ServiceHandle {
        self.services.register(ServiceKind::Pbx, self.site.as_str())
    }
}

/// The dial strings, caller ID and ring timeouts for calls to agents' and customers' phones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PhoneRoutes {
    /// The dial string template for each site's phones, such as `PJSIP/{phone}`. A remote site
    /// without a template is dialled through a trunk named after it, such as `PJSIP/{phone}@kyiv`, or
    /// else through its automatic trunk.
    pub sites: BTreeMap<String, String>,
    /// Asterisk's endpoints, which the connector keeps up to date.
    pub endpoints: PbxEndpoints,
    /// The dial string template for external numbers, such as `PJSIP/{number}@trunk`, or `None` if
    /// they cannot be dialled.
    pub outside: Option<String>,
    /// The limits and formats of the trunk in `outside`.
    pub trunk: TrunkConfig,
    /// The caller ID shown to customers on a callback.
    pub caller_id: Option<String>,
    /// How long an agent's phone rings after the agent has accepted on the desktop.
    pub agent_ring_timeout: Duration,
    /// How long a customer's phone rings for a callback or outbound call before the attempt fails.
    pub customer_ring_timeout: Duration,
    /// Whether agents hear a beep when a supervisor starts monitoring.
    pub beep_on_monitor: bool,
}

/// Music, announcements and timeouts for waiting callers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WaitingConfig {
    /// The Asterisk music-on-hold class for waiting callers. If empty, the channel's own class is
    /// used.
    pub music: String,
    /// The interval between queue position announcements, or `None` to disable them.
    pub announce_interval: Option<Duration>,
    /// The DTMF digit that requests a callback.
    pub callback_key: Option<String>,
    /// The name of the sound file that offers waiting callers a callback, if any.
    pub callback_prompt: Option<String>,
    /// How long a new caller waits for the cluster to respond. After this timeout, the call returns
    /// to the dial plan.
    pub cluster_timeout: Duration,
}

/// Recording directories and DTMF controls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordingsConfig {
    /// Asterisk's recording directory.
    pub folder: PathBuf,
    /// The directory to which recordings are copied, or `None` to make no copies.
    pub copy_to: Option<PathBuf>,
    /// The DTMF sequence that starts recording. Empty if disabled.
    pub record_key: String,
    /// The DTMF sequence that pauses and resumes recording. Empty if disabled.
    pub pause_key: String,
    /// Whether to record the two sides separately as well, and upload them as a stereo file.
    pub stereo: bool,
    /// The directory that keeps the list of pending uploads across restarts, if any.
    pub upload_journal: Option<PathBuf>,
}

/// The DTMF sequences with which agents transfer calls. An empty sequence is disabled.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TransferKeys {
    /// Starts a blind transfer.
    pub blind: String,
    /// Starts an attended transfer, or cancels its consultation.
    pub attended: String,
}

impl PhoneRoutes {
    /// Returns the dial string for a phone at `site`, as dialled from `own_site`.
    pub fn endpoint(&self, own_site: &str, phone: &str, site: &str) -> Option<String> {
        if phone.starts_with('+') {
            return self.external_endpoint(phone);
        }
        let phone = match proto::softphone_owner(phone) {
            Some(owner) if site == own_site => return Some(softphone::dial_string(owner)),
            Some(owner) => softphone::remote_extension(owner),
            None => phone.to_owned(),
        };
        Some(match self.sites.get(site) {
            Some(template) => template.replace("{phone}", &phone),
            None if site == own_site => format!("PJSIP/{phone}"),
            None if self.has_automatic_trunk(site) => site_trunks::dial_string(site, &phone),
            None => format!("PJSIP/{phone}@{site}"),
        })
    }

    /// Returns whether Asterisk supports automatic trunks, and has no hand-written one to `site`.
    pub(crate) fn has_automatic_trunk(&self, site: &str) -> bool {
        self.endpoints.contains(site_trunks::ENDPOINT)
            && !self.endpoints.contains(site)
            && !self.sites.contains_key(site)
    }

    /// Returns the id of the site at the other end of a SIP trunk. Defaults to the trunk's name.
    pub fn site_of_trunk<'a>(&'a self, trunk: &'a str) -> &'a str {
        let leads_over =
            |template: &str| template.rsplit_once('@').is_some_and(|(_, by)| by == trunk);
        let named = self.sites.iter().find(|(_, template)| leads_over(template));
        named.map_or(trunk, |(site, _)| site.as_str())
    }

    /// Returns the dial string for an external number, or `None` if it cannot be dialled.
    pub fn external_endpoint(&self, number: &str) -> Option<String> {
        let template = self.outside.as_ref().filter(|_| is_dialable(number))?;
        Some(template.replace("{number}", &self.trunk.number_format.apply(number)))
    }
}

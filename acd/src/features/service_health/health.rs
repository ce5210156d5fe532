//! The health of a gateway and of its services.

use alloc::vec::Vec;
use core::fmt;

use super::limits::NAME_BYTES_MAX;
use crate::collections::digest::Digest;
use crate::features::ItemKind;
use crate::ids::{PrincipalId, SiteId, text_type};
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::LogTime;

text_type!(
    /// The name of an external service: 1–63 printable ASCII bytes without spaces.
    ServiceName,
    "service",
    is_service_name
);

fn is_service_name(text: &str) -> bool {
    (1..=NAME_BYTES_MAX).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic())
}

/// A kind of external service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ServiceKind {
    /// An Asterisk, named after its site.
    Pbx,
    /// A trunk for outbound calls.
    Trunk,
    /// The reading of a mailbox or bot.
    InboxReceive,
    /// The delivery of an inbox's replies.
    InboxSend,
    /// A queue's CRM lookup.
    Crm,
    /// A webhook's receiver.
    Webhook,
    /// A transcription service.
    Transcription,
    /// The PBX's recording directory.
    RecordingFiles,
    /// The folder to which a mailbox copies its replies.
    SentFolder,
    /// An optional part of the PBX: `amd`, the sounds of a language, or the connector's `outbox`.
    PbxFeature,
    /// A queue or skill of a mailbox's rule, named `INBOX:queue:ID` or `INBOX:skill:ID`.
    InboxRouting,
    /// The automatic trunk to another site's PBX, named after that site.
    SiteTrunk,
    /// A host name for which the gateway obtains its certificate through ACME.
    HttpsName,
}

impl ServiceKind {
    /// Returns the feature level from which the state may contain the kind.
    pub fn level(self) -> u32 {
        match self {
            Self::InboxRouting => crate::level::RELIABLE_INTAKE,
            Self::HttpsName => crate::level::SHARED_DNS_NAME,
            Self::SiteTrunk => crate::level::SITE_TRUNKS,
            _ => crate::level::SERVICE_HEALTH,
        }
    }

    /// Returns the kind's name in JSON, metrics and alarm ids.
    pub fn name(self) -> &'static str {
        match self {
            Self::Pbx => "pbx",
            Self::Trunk => "trunk",
            Self::SiteTrunk => "site-trunk",
            Self::InboxReceive => "inbox-receive",
            Self::InboxSend => "inbox-send",
            Self::InboxRouting => "inbox-routing",
            Self::SentFolder => "sent-folder",
            Self::PbxFeature => "pbx-feature",
            Self::HttpsName => "https-name",
            Self::Crm => "crm",
            Self::Webhook => "webhook",
            Self::Transcription => "transcription",
            Self::RecordingFiles => "recording-files",
        }
    }
}

/// The state of an external service. Failures sort last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ServiceState {
    /// The gateway has not used the service yet, or has stopped reporting.
    Unknown,
    /// The service worked when it was last used.
    Healthy,
    /// Connections fail.
    Unreachable,
    /// Requests time out.
    Timeout,
    /// The service rejects the credentials.
    Credentials,
    /// A rate limit or quota is exhausted.
    Throttled,
    /// The service responds with another error, or with invalid data.
    Rejected,
}

impl ServiceState {
    /// Returns whether the state is a failure.
    pub fn is_failing(self) -> bool {
        self > Self::Healthy
    }

    /// Returns the state's name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::Healthy => "healthy",
            Self::Unreachable => "unreachable",
            Self::Timeout => "timeout",
            Self::Credentials => "credentials",
            Self::Throttled => "throttled",
            Self::Rejected => "rejected",
        }
    }

    /// Describes a failure in English. Returns `None` for the other states.
    pub fn describe_failure(self) -> Option<&'static str> {
        match self {
            Self::Unknown | Self::Healthy => None,
            Self::Unreachable => Some("connections fail"),
            Self::Timeout => Some("requests time out"),
            Self::Credentials => Some("credentials are rejected"),
            Self::Throttled => Some("quota is exhausted"),
            Self::Rejected => Some("requests are rejected"),
        }
    }
}

/// The state of one external service at one gateway.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServiceHealth {
    /// The kind of service.
    pub kind: ServiceKind,
    /// Unique for its kind at the gateway.
    pub name: ServiceName,
    /// The state, debounced by the gateway.
    pub state: ServiceState,
    /// When the state began. For a failure, when the service began to fail for any reason.
    pub since: LogTime,
}

impl ServiceHealth {
    /// Describes a service that entered `state` at `since`.
    pub fn new(kind: ServiceKind, name: ServiceName, state: ServiceState, since: LogTime) -> Self {
        Self { kind, name, state, since }
    }
}

/// The health of the gateway processes that share a principal and a site.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GatewayHealth {
    /// The principal of the gateway's identity.
    pub principal: PrincipalId,
    /// The gateway's site.
    pub site: SiteId,
    /// The number of processes that are expected to report.
    pub processes: u32,
    /// Since when a process has not reported, or `None` while all report.
    pub silent_since: Option<LogTime>,
    /// The services, by kind and name.
    pub services: Vec<ServiceHealth>,
    /// The origin of the gateway's web app, if it has one.
    pub web_app: Option<Label>,
    /// The origin of the gateway's chat server, if it announces one.
    pub chat: Option<Label>,
    /// The web app's origin under the centre's name, if the gateway has a certificate for that name.
    pub centre_web_app: Option<Label>,
    /// The chat server's origin under the centre's name, likewise.
    pub centre_chat: Option<Label>,
}

impl GatewayHealth {
    /// Describes one reporting process without services.
    pub fn new(site: SiteId, principal: PrincipalId) -> Self {
        Self {
            principal,
            site,
            processes: 1,
            silent_since: None,
            services: Vec::new(),
            web_app: None,
            chat: None,
            centre_web_app: None,
            centre_chat: None,
        }
    }

    /// Returns the site and principal, which identify the gateway.
    pub fn key(&self) -> (SiteId, PrincipalId) {
        (self.site.clone(), self.principal.clone())
    }

    pub(super) fn hash(&self, digest: &mut Digest) -> u128 {
        let Self {
            principal,
            site,
            processes,
            silent_since,
            services,
            web_app,
            chat,
            centre_web_app,
            centre_chat,
        } = self;
        digest.start(ItemKind::GatewayHealth as u8);
        digest.str(principal.as_str()).str(site.as_str()).u32(*processes);
        digest.option(*silent_since, |digest, since| {
            digest.u64(since.0);
        });
        for origin in [web_app, chat] {
            digest.str(origin.as_ref().map_or("", Label::as_str));
        }
        // Absent origins add nothing, so that release 0.1.6 computes the same hash.
        for (field, origin) in [("centre_web_app", centre_web_app), ("centre_chat", centre_chat)] {
            if let Some(origin) = origin {
                digest.str(field).str(origin.as_str());
            }
        }
        for ServiceHealth { kind, name, state, since } in services {
            digest.str(kind.name()).str(name.as_str()).str(state.name()).u64(since.0);
        }
        digest.finish()
    }
}

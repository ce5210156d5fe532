//! Protobuf conversion of service health and its commands.

use proto::stored::v1;

use super::{
    GatewayHealth, ServiceHealth, ServiceHealthCommand, ServiceKind, ServiceName, ServiceState,
};
use crate::codec::stored::{Stored, stored_commands, stored_messages, stored_text, stored_words};
use crate::rejection::Rejection;

stored_text!(ServiceName);

stored_words! {
    ServiceKind {
        Pbx, Trunk, InboxReceive, InboxSend, Crm, Webhook, Transcription, RecordingFiles, SentFolder,
        PbxFeature, InboxRouting, SiteTrunk, HttpsName
    }
    ServiceState { Unknown, Healthy, Unreachable, Timeout, Credentials, Throttled, Rejected }
}

stored_commands! {
    ServiceHealthCommand in service_health_command {
        Record { gateway }
        Retire { gateway }
    }
}

stored_messages! {
    GatewayHealth {
        principal, site, processes, services, web_app, chat, centre_web_app, centre_chat; silent_since as silent_since_ms
    }
    ServiceHealth { kind, name, state; since as since_ms }
}

impl ServiceKind {
    /// Returns the value of the protobuf enum.
    pub fn to_wire(self) -> i32 {
        self.to_stored()
    }
}

impl ServiceState {
    /// Returns the value of the protobuf enum.
    pub fn to_wire(self) -> i32 {
        self.to_stored()
    }
}

impl From<&ServiceHealth> for v1::ServiceHealth {
    fn from(health: &ServiceHealth) -> Self {
        health.to_stored()
    }
}

impl TryFrom<v1::ServiceHealth> for ServiceHealth {
    type Error = Rejection;

    fn try_from(stored: v1::ServiceHealth) -> Result<Self, Rejection> {
        Self::from_stored(stored, "ServiceHealth")
    }
}

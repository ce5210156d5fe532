//! Commands for service health.

use alloc::boxed::Box;

use super::GatewayHealth;
use crate::ids::PrincipalId;

/// A command about a gateway's health.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ServiceHealthCommand {
    /// Replaces a gateway's health. Sent by the leader when the health changes.
    Record {
        /// The new health.
        gateway: Box<GatewayHealth>,
    },
    /// Forgets the gateways of a principal, so that their silence raises no alarm.
    Retire {
        /// The principal.
        gateway: PrincipalId,
    },
}

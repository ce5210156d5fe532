//! Services that issue and renew certificates.

pub(crate) mod gateway_certificates;
pub(crate) mod identities;

//! Services that issue and renew certificates.

mod acme_challenges;
pub(crate) mod gateway_certificates;
pub(crate) mod identities;

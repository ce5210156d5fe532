//! Key generation, certificate issuance and renewal, and join tokens.

mod https;
mod identities;
pub(crate) mod new_key;
pub(crate) mod renewal;
pub(crate) mod token;

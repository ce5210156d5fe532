//! The identities of a running node. Replacements take effect on new connections.

use std::fmt;
use std::sync::{Arc, PoisonError, RwLock};

use rustls::{ClientConfig, ServerConfig};

use super::tls::{client_config, joining_config, server_config};
use super::{Identity, IdentityError, KeyKind};
use crate::environment::WallClock;

/// A node's current identities, shared between clones.
#[derive(Clone)]
pub struct Credentials {
    clock: Arc<dyn WallClock>,
    kinds: &'static [KeyKind],
    current: Arc<RwLock<Arc<ActiveIdentities>>>,
}

/// A node's identities and the TLS configurations that present them.
pub struct ActiveIdentities {
    pub identity: Identity,
    /// The identity for clients without Ed25519, if it has been issued.
    pub p256: Option<Identity>,
    pub client: Arc<ClientConfig>,
    pub server: Arc<ServerConfig>,
    /// The TLS server configuration for callers that have no certificate yet, such as joining
    /// nodes.
    pub joining: Arc<ServerConfig>,
}

impl ActiveIdentities {
    fn new(
        identity: Identity,
        p256: Option<Identity>,
        clock: &Arc<dyn WallClock>,
    ) -> Result<Self, IdentityError> {
        Ok(Self {
            client: client_config(&identity, clock.clone())?,
            server: server_config(&identity, p256.as_ref(), clock.clone())?,
            joining: joining_config(&identity, clock.clone())?,
            identity,
            p256,
        })
    }

    pub fn of(&self, kind: KeyKind) -> Option<&Identity> {
        match kind {
            KeyKind::Ed25519 => Some(&self.identity),
            KeyKind::P256 => self.p256.as_ref(),
        }
    }

    /// Returns the earliest certificate expiry, in seconds since the Unix epoch.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadCertificate`] if a certificate cannot be parsed.
    pub fn expires_s(&self) -> Result<u64, IdentityError> {
        let first = self.identity.expires_s()?;
        let second = self.p256.as_ref().map(Identity::expires_s).transpose()?;
        Ok(second.map_or(first, |second| second.min(first)))
    }
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials")
            .field("identity", &self.current().identity)
            .finish_non_exhaustive()
    }
}

impl Credentials {
    /// Creates credentials with a single identity. `clock` is used to validate peer certificates.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if the TLS configuration cannot be built.
    pub fn new(identity: Identity, clock: Arc<dyn WallClock>) -> Result<Self, IdentityError> {
        let held = Arc::new(ActiveIdentities::new(identity, None, &clock)?);
        Ok(Self { clock, kinds: &[KeyKind::Ed25519], current: Arc::new(RwLock::new(held)) })
    }

    /// Enables a second identity for clients without Ed25519, using `p256` if it already exists.
    ///
    /// Simulations omit this, because P-256 signatures vary in length.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if the TLS configuration cannot be built.
    pub fn with_p256(mut self, p256: Option<Identity>) -> Result<Self, IdentityError> {
        self.kinds = &[KeyKind::Ed25519, KeyKind::P256];
        if let Some(p256) = p256 {
            self.replace(p256)?;
        }
        Ok(self)
    }

    pub fn current(&self) -> Arc<ActiveIdentities> {
        self.current.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns the key kinds for which the node needs an identity.
    pub fn kinds(&self) -> &'static [KeyKind] {
        self.kinds
    }

    /// Replaces the identity of the same key kind. The new identity must be for the same principal.
    /// Open connections keep the old one.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if the TLS configuration cannot be built; the old identity
    /// stays in use.
    pub fn replace(&self, identity: Identity) -> Result<(), IdentityError> {
        let mut held = self.current.write().unwrap_or_else(PoisonError::into_inner);
        let (identity, p256) = match identity.key_kind() {
            KeyKind::Ed25519 => (identity, held.p256.clone()),
            KeyKind::P256 => (held.identity.clone(), Some(identity)),
        };
        *held = Arc::new(ActiveIdentities::new(identity, p256, &self.clock)?);
        Ok(())
    }
}

//! Bearer secrets, which a gateway attaches to a call to make it on behalf of the secret's owner.

use std::fmt;
use std::net::IpAddr;

use acd::ssh_key::PublicKey;
use tonic::Request;

use super::api_key::{ApiKey, bearer_request, derive_hex, is_secret, sha256};

/// The prefix of session secrets.
const PREFIX: &str = "qs_";

/// The secret of a sign-in session. `Debug` redacts it.
#[derive(Clone, PartialEq, Eq)]
pub struct SessionSecret(String);

impl fmt::Debug for SessionSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("qs_…")
    }
}

impl SessionSecret {
    /// Parses a secret issued by a node. Returns `None` if the format is invalid.
    pub fn parse(text: &str) -> Option<Self> {
        is_secret(text, PREFIX).then(|| Self(text.to_owned()))
    }

    /// Returns the secret in clear, for sending to its owner's browser.
    pub fn reveal(&self) -> &str {
        &self.0
    }

    /// Returns the secret's hash, which is all that the cluster stores.
    pub fn public(&self) -> PublicKey {
        PublicKey::of_session(sha256(&self.0))
    }

    /// Creates a request authenticated as the session's owner, to send over a gateway's connection.
    pub fn request<T>(&self, message: T) -> Request<T> {
        bearer_request(&self.0, message)
    }
}

/// The credential of a principal on whose behalf a gateway makes an RPC.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Bearer {
    /// An integration's API key.
    Program(ApiKey),
    /// A person's sign-in session.
    Person(SessionSecret),
}

impl From<&ApiKey> for Bearer {
    fn from(key: &ApiKey) -> Self {
        Self::Program(key.clone())
    }
}

impl Bearer {
    fn secret(&self) -> &str {
        match self {
            Self::Program(key) => key.reveal(),
            Self::Person(secret) => secret.reveal(),
        }
    }

    /// Returns the secret's hash.
    pub fn public(&self) -> PublicKey {
        match self {
            Self::Program(key) => key.public(),
            Self::Person(secret) => secret.public(),
        }
    }

    /// Deterministically derives 32 hex digits from the secret and `text`.
    pub fn derive(&self, text: &str) -> String {
        derive_hex(self.secret(), text)
    }

    /// Attaches the IP address from which the credential's owner connected to the gateway. Has no
    /// effect on a session, which already records its sign-in address.
    #[doc(alias = "with_source_address")]
    pub fn used_from(self, address: IpAddr) -> Self {
        match self {
            Self::Program(key) => Self::Program(key.used_from(address)),
            Self::Person(_) => self,
        }
    }

    /// Creates a request authenticated as the owner, to send over a gateway's connection.
    pub fn request<T>(&self, message: T) -> Request<T> {
        match self {
            Self::Program(key) => key.request(message),
            Self::Person(secret) => secret.request(message),
        }
    }
}

/// Creates a request on behalf of `owner`, or of the connection's own principal if `owner` is
/// `None`.
pub(crate) fn on_behalf_of<T>(owner: Option<&Bearer>, message: T) -> Request<T> {
    match owner {
        Some(owner) => owner.request(message),
        None => Request::new(message),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn session_secret_is_not_an_api_key_and_is_redacted() {
        let digits = "a".repeat(32);
        let secret = SessionSecret::parse(&format!("qs_{digits}")).expect("a secret");
        assert!(secret.public().is_session());
        assert!(!format!("{secret:?}").contains(&digits));
        let request = secret.request(());
        assert_eq!(
            request.metadata().get("authorization").unwrap(),
            &*format!("Bearer qs_{digits}")
        );
        for invalid in ["", "qs_", "qs_a b", &format!("qc_{digits}"), &format!("qs_{digits}\n")] {
            assert_eq!(SessionSecret::parse(invalid), None, "{invalid:?}");
        }
        assert_eq!(ApiKey::parse(secret.reveal()), None);
    }
}

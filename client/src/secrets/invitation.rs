//! Invitations: secrets, shown only once, with which people set their password.

use std::fmt;

use acd::ssh_key::PublicKey;
use ring::digest::{SHA256, digest};

use super::api_key::generate_secret;

/// The prefix of all invitations, so that people and secret scanners recognise one.
const PREFIX: &str = "qi_";

/// An invitation's secret. `Debug` redacts it.
pub struct Invitation(String);

impl fmt::Debug for Invitation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("qi_…")
    }
}

impl Invitation {
    /// Generates a random invitation from the system's entropy source.
    #[doc(alias = "generate")]
    pub fn draw() -> Self {
        Self(generate_secret(PREFIX))
    }

    /// Returns the secret's hash, which is all that the cluster stores.
    pub fn public(&self) -> PublicKey {
        let mut hash = [0; 32];
        hash.copy_from_slice(digest(&SHA256, self.0.as_bytes()).as_ref());
        PublicKey::of_invitation(hash)
    }

    /// Returns the invitation link for the web app at `address`. The secret is in the URL fragment,
    /// which browsers do not send, so it never appears in a log.
    pub fn link(&self, address: &str) -> String {
        format!("{}/#welcome={}", address.trim_end_matches('/'), self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn link_contains_secret_matching_public_hash() {
        let invitation = Invitation::draw();
        let link = invitation.link("https://kyiv.desk.example/");
        let secret = link.strip_prefix("https://kyiv.desk.example/#welcome=").expect("a link");
        assert!(secret.starts_with("qi_") && secret.len() == 35, "{secret}");
        let hash: String = digest(&SHA256, secret.as_bytes())
            .as_ref()
            .iter()
            .map(|b| format!("{b:02x}"))
            .collect();
        assert_eq!(invitation.public().as_str(), format!("quorumcall-invitation {hash}"));
        assert!(!format!("{invitation:?}").contains(&secret[3..]));
    }
}

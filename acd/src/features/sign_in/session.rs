//! Sign-in sessions of people without a certificate.
//!
//! A session is valid on every node until it ends. Its secret identifies the person; the state
//! stores only the secret's hash.

use crate::collections::digest::Digest;
use crate::ids::PrincipalId;
use crate::ssh_key::PublicKey;
use crate::table::Entity;
use crate::text::Label;
use crate::time::LogTime;

/// A person's sign-in session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignInSession {
    /// Hash of the session secret.
    pub key: PublicKey,
    /// The user who signed in.
    pub principal: PrincipalId,
    /// The authentication method and source address of the sign-in.
    pub way: Label,
    /// Start of the session.
    pub began: LogTime,
    /// Time at which the session expires. An agent's session is extended while the agent is
    /// handling a contact.
    pub expires: LogTime,
    /// The SSH key used to sign in. Removing the key ends the session.
    pub ssh_key: Option<PublicKey>,
    /// Whether the session requires a current [IdP assertion](crate::assertion) from the OpenID
    /// provider.
    pub vouched: bool,
}

impl Entity for SignInSession {
    type Names<'a> = ();
    const KIND: u8 = 20;

    fn key(&self) -> &str {
        self.key.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        let Self { key, principal, way, began, expires, ssh_key, vouched } = self;
        out.str(key.as_str()).str(principal.as_str()).str(way.as_str());
        out.u64(began.0).u64(expires.0);
        out.option(ssh_key.as_ref(), |out, key| {
            out.str(key.as_str());
        });
        out.u8(u8::from(*vouched));
    }
}

//! Protobuf conversion of sessions, passwords, invitations, SSO bindings and IdP assertions.

use super::binding::{SsoBinding, SsoIdentity, SsoSubject};
use crate::assertion::{IdpAssertion as Voucher, normalise_limits};
use crate::codec::stored::{Stored, stored_messages, stored_text};
use crate::command::NewSession;
use crate::password::{Invitation, Password, PasswordHash};
use crate::sign_in::SignInSession;
use crate::snapshot::decode_unbounded_time;

stored_text!(PasswordHash, SsoSubject);

stored_messages! {
    NewSession { key, ssh_key, vouched; expires as expires_ms }
    SignInSession {
        key, principal, way, ssh_key, vouched;
        began as began_ms => decode_unbounded_time,
        expires as expires_ms => decode_unbounded_time,
    }
    Password { principal, hash; chosen as chosen_ms => decode_unbounded_time }
    Invitation { key, principal, used; expires as expires_ms => decode_unbounded_time }
    SsoIdentity { issuer, subject }
    SsoBinding { principal, identity; bound as bound_ms => decode_unbounded_time }
    Voucher { principal, roles, limits => normalise_limits; until as until_ms => decode_unbounded_time }
}

impl From<&SsoBinding> for proto::stored::v1::SsoBinding {
    fn from(binding: &SsoBinding) -> Self {
        binding.to_stored()
    }
}

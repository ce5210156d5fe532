//! Protobuf conversion of SSH keys and API keys.

use crate::codec::stored::{stored_messages, stored_text};
use crate::ssh_key::{PublicKey, SshKey};

stored_text!(PublicKey);

stored_messages! {
    SshKey { principal, key, name; added as added_ms, expires as expires_ms }
}

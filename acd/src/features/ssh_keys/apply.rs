//! Registering and revoking keys.

use alloc::sync::Arc;

use crate::apply::{Outcome, unknown_object};
use crate::config::limit;
use crate::event::Event;
use crate::limits;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::ssh_key::{PublicKey, SshKey, wrong_key_kind};
use crate::state::centre::Centre;

impl Centre {
    pub(super) fn put_ssh_key(&mut self, key: SshKey) -> Outcome {
        if key.key.is_session() || key.key.is_invitation() {
            return Err(wrong_key_kind());
        }
        self.check_principal_active(&key.principal)?;
        let now = self.certificate_time();
        if let Some(expires) = key.expires.filter(|expires| *expires <= now) {
            let (value, min, max) = (expires.0, now.0.saturating_add(1), limits::STAMP_MAX);
            return Err(Rejection::OutOfRange { what: "end of a key", value, min, max });
        }
        let before = self.features.ssh_keys.keys.find(&key.key);
        let changes_hands = before.is_some_and(|before| before.principal != key.principal);
        let count = self.features.ssh_keys.keys.len() + usize::from(before.is_none());
        limit("SSH keys", count, limits::SSH_KEYS_MAX)?;
        let principal = key.principal.clone();
        if changes_hands {
            self.end_sessions_of_key(&key.key);
        }
        Arc::make_mut(&mut self.features.ssh_keys.keys).insert(key);
        self.events.push(Event::Identity { principal, revoked: changes_hands });
        Ok(Reply::Done)
    }

    pub(super) fn delete_ssh_key(&mut self, key: &PublicKey) -> Outcome {
        match Arc::make_mut(&mut self.features.ssh_keys.keys).remove(key) {
            Some(SshKey { principal, .. }) => {
                self.end_sessions_of_key(key);
                self.events.push(Event::Identity { principal, revoked: true });
                Ok(Reply::Done)
            }
            None => Err(unknown_object("SSH key", key.as_str())),
        }
    }
}

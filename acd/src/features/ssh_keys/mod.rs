//! The SSH keys of users and the API keys of integrations.

mod apply;
mod codec;
pub mod limits;
#[cfg(test)]
mod samples;
pub mod ssh_key;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::apply::access::certificates::check_not_node;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::centre_wide_metadata;
use crate::command::{Command, CommandMetadata, IdentityCommand, Subject};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::ssh_key::{PublicKey, SshKey, SshKeys};
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::LogTime;

/// The registered keys.
#[derive(Clone, Default)]
pub(crate) struct KeyRegistry {
    keys: Arc<SshKeys>,
}

impl Centre {
    /// Returns the registered SSH keys of users and API keys of integrations.
    pub fn ssh_keys(&self) -> &Arc<SshKeys> {
        &self.features.ssh_keys.keys
    }

    /// Returns the registration of the SSH or API key `key`, or `None` if the key is unknown, has
    /// expired at `now` or belongs to a revoked principal.
    #[doc(alias = "authenticate_key")]
    pub fn admitted_by(&self, key: &PublicKey, now: LogTime) -> Option<&SshKey> {
        let found = self.features.ssh_keys.keys.find(key).filter(|found| found.is_good(now));
        found.filter(|found| !self.is_revoked(&found.principal))
    }
}

impl Feature for KeyRegistry {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let (name, subject) = match command {
            Command::Identity(IdentityCommand::PutSshKey { principal, key, .. }) => {
                let name =
                    if key.is_api_key() { "identity key add" } else { "identity ssh-key add" };
                (name, principal.as_str())
            }
            Command::Identity(IdentityCommand::DeleteSshKey { key }) => {
                let name = if key.is_api_key() {
                    "identity key revoke"
                } else {
                    "identity ssh-key revoke"
                };
                (name, key.as_str())
            }
            _ => misrouted(),
        };
        centre_wide_metadata(name, level::API_KEYS, &[Role::Admin])
            .with_subject(Subject::Other(subject))
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        match command {
            Command::Identity(IdentityCommand::PutSshKey { principal, key, name, expires }) => {
                check_not_node(&principal)?;
                let added = centre.now();
                centre.put_ssh_key(SshKey { key, principal, name, added, expires })
            }
            Command::Identity(IdentityCommand::DeleteSshKey { key }) => centre.delete_ssh_key(&key),
            _ => misrouted(),
        }
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // A revocation is never undone; a new key is registered instead.
        None
    }

    fn is_urgent(command: &Command) -> bool {
        matches!(command, Command::Identity(IdentityCommand::DeleteSshKey { .. }))
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, _: HashMode, _: &mut Digest) -> u128 {
        self.keys.hash()
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.keys.iter().for_each(|key| out(Item::SshKey(key.to_stored())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::SshKey(stored) = item else { misrouted() };
        let key = SshKey::from_stored(stored, "SshKey")?;
        let sort_key = ItemKey::Text(key.key.as_str().into());
        let keys = Arc::make_mut(&mut centre.features.ssh_keys.keys);
        keys.insert(key);
        limit("SSH keys", keys.len(), limits::SSH_KEYS_MAX)?;
        Ok(sort_key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        match centre.ssh_keys().len() <= limits::SSH_KEYS_MAX {
            true => Ok(()),
            false => Err("the number of keys exceeds its limit".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        false
    }

    fn on_island_start(_: &mut Centre) {
        // Users and integrations authenticate on the island with the same keys.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // Keys cannot change on an island.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Keys hold no customer data.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Keys survive, so that administrators can reach the recovered cluster.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A deleted principal's keys are removed in `on_revocation`.
    }

    fn on_revocation(centre: &mut Centre, principal: &PrincipalId) -> bool {
        let keys = &mut centre.features.ssh_keys.keys;
        let own = keys.iter().filter(|key| key.principal == *principal);
        let own: Vec<_> = own.map(|key| key.key.clone()).collect();
        own.iter().for_each(|key| drop(Arc::make_mut(keys).remove(key)));
        !own.is_empty()
    }
}

//! Access by phone: which phone may log in an agent, agents' PINs, and the end of a revoked agent's
//! session and of a revoked supervisor's monitoring.
//!
//! ```text
//! connector: collects the digits ─▶ node: compares them with the hash ─▶ log: RecordAttempt
//! connector: opens the session   ◀─ node: reports the verdict ◀──────────────────┘
//! ```
//!
//! A node reveals whether an entry was correct only after the log has accepted the attempt. The
//! lock therefore holds across sites, nodes and concurrent calls.

mod command;
pub mod limits;
mod listeners;
mod login;
mod pin;
mod revocation;

use alloc::string::String;

use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::{ScopeHandling, centre_wide_metadata};
use crate::command::{Command, CommandMetadata};
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::{Island, IslandMerge};
use crate::level;
use crate::limits::AGENTS_MAX;
use crate::record::AuditRecord;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::snapshot::{insert_restored, sorted_by_id};
use crate::state::centre::Centre;
use crate::table::{Entity, Fork, HashMode, Table};

pub use self::command::PhonePinCommand;
pub use self::login::PhoneLogin;
pub use self::pin::PhonePin;

/// The agents' PINs.
#[derive(Clone, Default)]
pub(crate) struct PhoneAccess {
    pins: Table<PhonePin>,
}

impl Feature for PhoneAccess {
    type Fork = Fork<PhonePin>;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::PhonePin(command) = command else { misrouted() };
        let audited = |name, roles: &[Role]| CommandMetadata {
            limit: ScopeHandling::Own,
            ..centre_wide_metadata(name, level::PHONE_ACCESS, roles)
        };
        match command {
            PhonePinCommand::SetPin { agent, .. } => {
                audited("agent set-pin", &[Role::Agent, Role::Admin])
                    .nodes_only("PINs are set by PhonePins.Set")
                    .with_subject(agent)
            }
            PhonePinCommand::ClearPin { agent } => {
                audited("agent clear-pin", &[Role::Agent, Role::Admin]).with_subject(agent)
            }
            PhonePinCommand::RecordAttempt { agent, is_correct, .. } => {
                audited(if *is_correct { "correct pin" } else { "incorrect pin" }, &[Role::Gateway])
                    .without_elevation()
                    .nodes_only("PINs are verified by PhonePins.CheckLogin")
                    .with_subject(agent)
            }
        }
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::PhonePin(command) = command else { misrouted() };
        match command {
            PhonePinCommand::SetPin { agent, hash } => {
                centre.set_phone_pin(sender.principal, agent, hash)
            }
            PhonePinCommand::ClearPin { agent } => centre.clear_phone_pin(sender.principal, &agent),
            PhonePinCommand::RecordAttempt { agent, set_at, is_correct, .. } => {
                centre.record_pin_attempt(&agent, set_at, is_correct)
            }
        }
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // A discarded PIN never returns; a new one is set instead.
        None
    }

    fn redact(command: &mut Command, _: u32) {
        if let Command::PhonePin(PhonePinCommand::SetPin { hash, .. }) = command {
            *hash = None;
        }
    }

    fn is_urgent(command: &Command) -> bool {
        matches!(command, Command::PhonePin(PhonePinCommand::ClearPin { .. }))
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        command::samples()
    }

    fn hash(&self, mode: HashMode, digest: &mut Digest) -> u128 {
        mode.of(&self.pins, (), digest)
    }

    fn update_cached_hashes(&mut self, digest: &mut Digest) {
        self.pins.update_cached_hash(digest);
    }

    fn fork(&self) -> Self::Fork {
        self.pins.fork()
    }

    fn write(fork: &Self::Fork, _: ItemKind, out: &mut impl FnMut(Item)) {
        for pin in sorted_by_id(fork) {
            out(Item::PhonePin(PhonePin::to_stored(pin)));
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::PhonePin(stored) = item else { misrouted() };
        let pin = PhonePin::from_stored(stored, "PhonePin")?;
        centre.find_agent(&pin.agent)?;
        let key = ItemKey::Text(pin.key().into());
        insert_restored(&mut centre.features.phone_access.pins, pin, "PINs", AGENTS_MAX)?;
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let mut pins = centre.features.phone_access.pins.iter();
        match pins.all(|pin| centre.agents.find(pin.key()).is_some()) {
            true => Ok(()),
            false => Err("a PIN belongs to a deleted agent".into()),
        }
    }

    fn is_allowed_on_island(command: &Command) -> bool {
        // A changed PIN would be lost in the merge.
        matches!(command, Command::PhonePin(PhonePinCommand::RecordAttempt { .. }))
    }

    fn on_island_start(_: &mut Centre) {
        // The island keeps the PINs and their locks, so that hot-desking continues.
    }

    fn on_island_merge(centre: &mut Centre, _: &Island, merged: Merged<'_>) {
        if let Merged::AuditEntry(AuditRecord { at, refused: None, command, .. }) = merged
            && let Command::PhonePin(command) = command
            && let PhonePinCommand::RecordAttempt { agent, set_at, is_correct: false, .. } = command
        {
            centre.merge_pin_failure(agent, *set_at, *at);
        }
    }

    fn on_island_merged(centre: &mut Centre, _: &IslandMerge) {
        // The island has not seen the revocations since its partition.
        centre.log_out_revoked_agents();
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Only agents have PINs.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // A recovery disconnects every session, and a revoked agent cannot log in again.
    }

    fn on_deletion(centre: &mut Centre, kind: ObjectKind, id: &str) {
        if kind == ObjectKind::Agent {
            centre.features.phone_access.pins.remove_key(id);
        }
    }

    fn on_revocation(centre: &mut Centre, principal: &PrincipalId) -> bool {
        centre.features.phone_access.pins.remove_key(principal.as_str());
        false
    }
}

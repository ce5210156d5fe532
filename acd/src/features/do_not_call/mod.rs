//! The do-not-call list, which stores numbers only as keyed hashes.
//!
//! The state holds the latest single entries. Older entries and bulk lists are
//! [assets](crate::asset), which the state machine cannot read. The node that receives a command
//! therefore looks its number up and attaches a [`Screening`](crate::command::Screening), and the
//! state machine rejects the call unless that lookup used the current assets.

mod apply;
mod command;
mod entries;
pub mod limits;
pub(crate) mod rejections;
mod restored;
mod screening;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::sync::Arc;

use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::asset::Asset;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::{
    centre_wide_metadata, node_only_metadata, scoped_admin_metadata, unaudited_metadata,
};
use crate::command::{Command, CommandMetadata, Subject};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::campaigns::MANAGERS;
use crate::features::dispatch::{hash_items, misrouted};
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level::CAMPAIGNS;
use crate::level::OUTBOUND_LIMITS;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::Role::{Admin, Agent, Supervisor};
use crate::roles::{Role, Roles};
use crate::scope::Scope;
use crate::state::centre::Centre;
use crate::table::HashMode;

pub use self::command::DoNotCallCommand;
pub use self::entries::{
    DoNotCallChange, DoNotCallEntry, DoNotCallImport, DoNotCallState, hash_number, marketing_hash,
};

/// The fewest digits of a number in E.164.
pub const DIGITS_MIN: usize = 7;

/// The replicated part of the do-not-call list.
#[derive(Clone, Default)]
pub(crate) struct DoNotCall {
    state: Option<DoNotCallState>,
    recent: Arc<BTreeMap<u64, DoNotCallEntry>>,
}

impl Centre {
    /// Returns the key and the assets of the do-not-call list, or `None` if it has never been used.
    pub fn do_not_call(&self) -> Option<&DoNotCallState> {
        self.features.do_not_call.state.as_ref()
    }

    /// Returns the single entries of the do-not-call list that have not been archived, by hash.
    pub fn recent_do_not_call(&self) -> &Arc<BTreeMap<u64, DoNotCallEntry>> {
        &self.features.do_not_call.recent
    }
}

impl Feature for DoNotCall {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        use DoNotCallCommand as C;
        let Command::DoNotCall(command) = command else { misrouted() };
        let managed = |name| centre_wide_metadata(name, CAMPAIGNS, MANAGERS);
        let metadata = match command {
            C::Add { .. } => {
                scoped_admin_metadata("dnc add", CAMPAIGNS, &[Supervisor, Admin, Agent])
            }
            C::AddMarketing { .. } => {
                scoped_admin_metadata("dnc add", OUTBOUND_LIMITS, &[Supervisor, Admin, Agent])
            }
            C::ImportMarketing { list, .. } => {
                centre_wide_metadata("dnc import", OUTBOUND_LIMITS, MANAGERS)
                    .with_subject(Subject::Other(list.as_str()))
            }
            C::OptOut { .. } => unaudited_metadata(OUTBOUND_LIMITS, Roles::of(&[Role::Gateway])),
            C::Remove { .. } => managed("dnc remove"),
            C::Import { list, .. } => {
                managed("dnc import").with_subject(Subject::Other(list.as_str()))
            }
            C::DeleteImport { list } => {
                managed("dnc delete").with_subject(Subject::Other(list.as_str()))
            }
            C::SetKey { .. } | C::Archive { .. } | C::Withdraw { .. } => {
                return node_only_metadata(CAMPAIGNS, "only nodes send this command");
            }
        };
        metadata.via_dedicated_method("this command must be sent with DoNotCall.Change")
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::DoNotCall(command) = command else { misrouted() };
        centre.change_do_not_call(sender, command).map(|()| Reply::Done)
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // Allowing a number again needs the customer's consent, and the number itself.
        None
    }

    fn is_in_scope(_: &Centre, _: &Scope, _: &Command) -> bool {
        // A customer may opt out through any team.
        true
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        use crate::ids::{ImportId, Revision};
        use DoNotCallCommand as C;
        let asset = Asset { id: crate::asset::AssetId([9; 32]), bytes: 80 };
        let list = || ImportId::new("registry").unwrap();
        let commands = [
            C::SetKey { key: 7 << 80 },
            C::Add { hash: 11 },
            C::Remove { hash: 11 },
            C::AddMarketing { hash: 11 },
            C::OptOut { hash: 11 },
            C::ImportMarketing { list: list(), parts: [asset].into() },
            C::Import { list: list(), parts: [asset].into() },
            C::DeleteImport { list: list() },
            C::Archive { assets_revision: Revision(3), through: Revision(8), archive: asset },
            C::Withdraw { contacts: [ContactId::new("web-1").unwrap()].into() },
        ];
        commands.map(Command::from).into()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        hash_items::<Self>(self, &[ItemKind::DoNotCallState, ItemKind::DoNotCallEntry], digest)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        if kind == ItemKind::DoNotCallEntry {
            fork.recent.values().for_each(|entry| out(Item::DoNotCallEntry(entry.into())));
        } else if let Some(state) = &fork.state {
            out(Item::DoNotCallState(state.to_stored()));
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let list = &mut centre.features.do_not_call;
        match item {
            Item::DoNotCallState(stored) => {
                list.state = Some(Stored::from_stored(stored, "DoNotCallState")?);
                Ok(ItemKey::Number(0))
            }
            Item::DoNotCallEntry(stored) => {
                limit("do-not-call numbers", list.recent.len() + 1, limits::RECENT_MAX)?;
                let hash = stored.hash;
                Arc::make_mut(&mut list.recent)
                    .insert(hash, Stored::from_stored(stored, "DoNotCallEntry")?);
                Ok(ItemKey::Number(hash))
            }
            _ => misrouted(),
        }
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        match centre.do_not_call().is_some() || centre.recent_do_not_call().is_empty() {
            true => Ok(()),
            false => Err("the do-not-call list has entries but no key".into()),
        }
    }

    fn add_assets(&self, assets: &mut BTreeSet<Asset>) {
        assets.extend(self.state.iter().flat_map(DoNotCallState::assets));
    }

    fn is_allowed_on_island(command: &Command) -> bool {
        matches!(
            command,
            Command::DoNotCall(
                DoNotCallCommand::Add { .. } | DoNotCallCommand::AddMarketing { .. }
            )
        )
    }

    fn on_island_start(_: &mut Centre) {
        // An island enforces the last list that it knows.
    }

    fn on_island_merge(centre: &mut Centre, _: &Island, merged: Merged<'_>) {
        if let Merged::AuditEntry(entry) = merged
            && entry.refused.is_none()
        {
            let hash = match entry.command {
                Command::DoNotCall(DoNotCallCommand::Add { hash }) => hash,
                Command::DoNotCall(DoNotCallCommand::AddMarketing { hash }) => marketing_hash(hash),
                _ => return,
            };
            let sender = Sender { principal: &entry.principal, reason: entry.reason.as_ref() };
            // A merge cannot be rejected. The audit entry remains if the list is full.
            let _ = centre.put_do_not_call_entry(sender, entry.at, hash, true);
        }
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // An entry outlives its customer's erasure, so that the objection is still honoured.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Later entries may be lost. Campaigns pause for that reason.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // An entry names its author only as evidence.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // The list holds no credentials.
        false
    }
}

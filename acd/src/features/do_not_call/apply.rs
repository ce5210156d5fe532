//! Changes of the do-not-call list.

use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::marketing_hash;
use super::{
    DoNotCallChange, DoNotCallCommand, DoNotCallEntry, DoNotCallImport, DoNotCallState,
    hash_number, limits,
};
use crate::apply::configuration::objects::check_revision;
use crate::apply::contacts::numbers::DIALLED_ATTRIBUTE;
use crate::apply::unknown_object;
use crate::codec::stored::missing;
use crate::config::limit;
use crate::features::Sender;
use crate::features::campaigns::MANAGERS;
use crate::ids::{PrincipalId, Revision};
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Roles;
use crate::state::centre::Centre;
use crate::state::dedup::ClosedContact;
use crate::text::Label;
use crate::time::LogTime;

impl Centre {
    pub(super) fn change_do_not_call(
        &mut self,
        sender: Sender<'_>,
        command: DoNotCallCommand,
    ) -> Result<(), Rejection> {
        let mut state = match (self.do_not_call(), &command) {
            (Some(state), _) => state.clone(),
            (None, DoNotCallCommand::SetKey { key }) => {
                DoNotCallState { key: *key, ..DoNotCallState::default() }
            }
            (None, _) => return Err(missing("DoNotCallState.key")),
        };
        let is_marketing_only = matches!(command, DoNotCallCommand::ImportMarketing { .. });
        match command {
            DoNotCallCommand::SetKey { .. } => {}
            DoNotCallCommand::AddMarketing { hash } => {
                self.check_may_list(sender.principal, state.key, hash)?;
                self.put_do_not_call_entry(sender, self.now(), marketing_hash(hash), true)?;
            }
            DoNotCallCommand::OptOut { hash } => {
                let reason = Label::new("opt-out key").ok();
                let sender = Sender { reason: reason.as_ref(), ..sender };
                self.put_do_not_call_entry(sender, self.now(), marketing_hash(hash), true)?;
            }
            DoNotCallCommand::Add { hash } => {
                self.check_may_list(sender.principal, state.key, hash)?;
                self.put_do_not_call_entry(sender, self.now(), hash, true)?;
            }
            DoNotCallCommand::Remove { hash } => {
                self.put_do_not_call_entry(sender, self.now(), hash, false)?
            }
            DoNotCallCommand::Import { list, parts }
            | DoNotCallCommand::ImportMarketing { list, parts } => {
                state.imports.retain(|import| import.id != list);
                limit("do-not-call lists", state.imports.len() + 1, limits::IMPORTS_MAX)?;
                limit("parts of a list", parts.len(), limits::PARTS_MAX)?;
                let all = state.imports.iter().flat_map(|import| &import.parts).chain(&parts);
                let numbers = all.map(|part| part.bytes as usize / size_of::<u64>()).sum();
                limit("do-not-call numbers", numbers, limits::IMPORTED_NUMBERS_MAX)?;
                let change = self.new_change(sender, self.now());
                state.assets_revision = change.revision;
                let at = state.imports.partition_point(|import| import.id < list);
                state
                    .imports
                    .insert(at, DoNotCallImport { id: list, parts, change, is_marketing_only });
            }
            DoNotCallCommand::DeleteImport { list } => {
                let at = state.imports.iter().position(|import| import.id == list);
                state
                    .imports
                    .remove(at.ok_or_else(|| unknown_object("do-not-call list", list.as_str()))?);
                state.assets_revision = Revision(self.next_seq().0);
            }
            DoNotCallCommand::Archive { assets_revision, through, archive } => {
                check_revision("do-not-call", Some(assets_revision), Some(state.assets_revision))?;
                limit("parts of a list", state.archives.len() + 1, limits::ARCHIVES_MAX)?;
                state.archives.push(archive);
                state.assets_revision = Revision(self.next_seq().0);
                Arc::make_mut(&mut self.features.do_not_call.recent)
                    .retain(|_, it| it.change.revision > through);
            }
            DoNotCallCommand::Withdraw { contacts } => {
                limit("contacts", contacts.len(), limits::WITHDRAWN_AT_ONCE_MAX)?;
                contacts.iter().for_each(|contact| self.withdraw_listed_call(contact));
            }
        }
        self.features.do_not_call.state = Some(state);
        Ok(())
    }

    /// Checks that `principal` is a manager, or an agent who has a contact with the hashed number.
    ///
    /// Wrap-up can end while an agent records an objection. A closed contact has no number, so for
    /// as long as it is remembered, its agent may list any.
    fn check_may_list(
        &self,
        principal: &PrincipalId,
        key: u128,
        hash: u64,
    ) -> Result<(), Rejection> {
        let work = self.agents.by_key(principal.as_str()).into_iter().flat_map(|agent| &agent.work);
        let is_number = |name: &str| [DIALLED_ATTRIBUTE, "from", "callback"].contains(&name);
        let mut numbers =
            work.flat_map(|slot| self.contacts.get(*slot).attributes.items(is_number));
        let was_own = |contact: &ClosedContact| {
            contact.agent.as_ref().is_some_and(|agent| agent.as_str() == principal.as_str())
        };
        let needed = Roles::of(MANAGERS);
        if self.has_any_role(principal, needed)
            || numbers.any(|(_, it)| hash_number(key, it) == hash)
            || self.supports_level(level::OUTBOUND_GATE) && self.closed.iter().any(was_own)
        {
            return Ok(());
        }
        Err(Rejection::NotPermitted { principal: principal.to_string(), needed })
    }

    fn new_change(&mut self, sender: Sender<'_>, at: LogTime) -> DoNotCallChange {
        let (by, reason) = (sender.principal.clone(), sender.reason.cloned());
        DoNotCallChange { revision: Revision(self.next_seq().0), by, at, reason }
    }

    pub(super) fn put_do_not_call_entry(
        &mut self,
        sender: Sender<'_>,
        at: LogTime,
        hash: u64,
        listed: bool,
    ) -> Result<(), Rejection> {
        let key = self.do_not_call().ok_or_else(|| missing("DoNotCallState.key"))?.key;
        limit("do-not-call numbers", self.recent_do_not_call().len() + 1, limits::RECENT_MAX)?;
        let entry = DoNotCallEntry { hash, listed, change: self.new_change(sender, at) };
        Arc::make_mut(&mut self.features.do_not_call.recent).insert(hash, entry);
        if listed {
            let calls = self.pending_calls().into_iter().filter(|(call, it)| {
                let own = hash_number(key, it);
                own == hash || marketing_hash(own) == hash && self.is_marketing_call(call)
            });
            let contacts: Vec<_> = calls.map(|(contact, _)| contact.id.clone()).collect();
            contacts.iter().for_each(|contact| self.withdraw_listed_call(contact));
        }
        Ok(())
    }
}

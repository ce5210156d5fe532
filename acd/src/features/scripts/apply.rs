//! Handlers for changes to scripts, and for agents' answers.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Script, ScriptId, ScriptProgress, ScriptRevision, ScriptText, limits};
use crate::apply::configuration::objects::check_revision;
use crate::apply::contacts::closing::disposition_event;
use crate::apply::{Outcome, unknown_object};
use crate::config::limit;
use crate::contact::Contact;
use crate::event::{ContactEvent, Event, ObjectKind};
use crate::ids::{ContactId, Revision};
use crate::record::{Amended, Amendment};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    pub(super) fn put_script(&mut self, script: Script, expected: Option<Revision>) -> Outcome {
        script.validate().map_err(|error| error.why)?;
        let id = script.id.clone();
        let current = self.script(&id).map(|entry| entry.revision);
        check_revision(id.as_str(), expected, current)?;
        self.check_script_queues(&script)?;
        let count = self.scripts().count() + usize::from(current.is_none());
        limit("scripts", count, limits::SCRIPTS_MAX)?;
        // A re-created script must not reuse a revision that a contact still refers to.
        let latest = self.features.scripts.latest(&id).map_or(0, |entry| entry.revision.0);
        let revision = Revision(latest + 1);
        self.retire_script(&id);
        self.features.scripts.insert(ScriptRevision::new(Arc::new(script), revision, false));
        self.emit_revised(ObjectKind::Script, id.as_str(), revision)
    }

    pub(super) fn delete_script(&mut self, id: &ScriptId, expected: Option<Revision>) -> Outcome {
        let entry = self.script(id).ok_or_else(|| unknown_object("script", id.as_str()))?;
        check_revision(id.as_str(), expected, Some(entry.revision))?;
        self.retire_script(id);
        self.emit_deleted(ObjectKind::Script, id.as_str())
    }

    pub(super) fn check_script_queues(&self, script: &Script) -> Result<(), Rejection> {
        script.queues.iter().try_for_each(|queue| self.find_queue(queue).map(drop))
    }

    /// Retires a script's current revision, and drops the retired revisions that no contact uses.
    fn retire_script(&mut self, id: &ScriptId) {
        let Some(ScriptRevision { script, revision, .. }) = self.script(id).cloned() else {
            return;
        };
        let state = &mut self.features.scripts;
        state.insert(ScriptRevision::new(script, revision, true));
        let started = self.contacts.iter().filter_map(Contact::script_progress);
        let in_use: BTreeSet<_> = started.map(|it| (it.script.clone(), it.revision)).collect();
        let mut room = 0..limits::RETIRED_MAX;
        state.revisions.retain(|key, entry| {
            !entry.is_retired || in_use.contains(key) && room.next().is_some()
        });
    }

    /// Replaces an island's answers by those in `copy`, the cluster's version of the contact, if
    /// the island has none or the contact's agent kept working in the cluster.
    pub(crate) fn merge_script_progress(
        &self,
        copy: Option<&Contact>,
        on_island: &mut Option<Box<ScriptProgress>>,
    ) {
        let newer = copy.filter(|it| on_island.is_none() || self.remote_agent_input(it).is_some());
        if let Some(progress) = newer.and_then(Contact::script_progress) {
            *on_island = Some(Box::new(progress.clone()));
        }
    }

    /// Replaces a contact's answers. Reaching an ending sets the disposition, and going back from
    /// the ending clears it.
    pub(crate) fn answer_script(
        &mut self,
        slot: Slot<Contact>,
        script: &ScriptId,
        revision: Revision,
        answers: Vec<ScriptText>,
    ) -> Outcome {
        let entry = self.script_for(self.contacts.get(slot)).filter(|it| it.script.id == *script);
        let entry = entry.ok_or_else(|| unknown_object("script", script.as_str()))?;
        check_revision(script.as_str(), Some(revision), Some(entry.revision))?;
        let progress = entry.follow(answers)?;
        let ending = progress.ending.clone();
        let details = self.contacts.get_mut(slot).details_mut();
        let previous = details.script.replace(Box::new(progress)).and_then(|it| it.ending);
        if ending == previous {
            return Ok(Reply::Done);
        }
        if ending.is_some() || details.disposition == previous {
            details.disposition.clone_from(&ending);
        }
        if let Some(disposition) = ending {
            self.emit_contact_event(slot, ContactEvent::SubjectSet { disposition });
        }
        Ok(Reply::Done)
    }

    /// Amends a closed contact's record with its last agent's answers. An ending sets the
    /// disposition.
    pub(crate) fn answer_script_after_close(
        &mut self,
        contact: &ContactId,
        script: &ScriptId,
        revision: Revision,
        answers: Vec<ScriptText>,
    ) -> Outcome {
        let entry = self.features.scripts.revisions.get(&(script.clone(), revision));
        let entry = entry.ok_or_else(|| unknown_object("script", script.as_str()))?;
        let progress = entry.follow(answers)?;
        if self.erasures.has_contact(contact) {
            return Ok(Reply::Done);
        }
        let resolved = self.resolution(progress.ending.as_ref(), None);
        let ending = disposition_event(progress.ending.clone(), resolved);
        self.events.extend(ending.map(|what| Event::Contact { contact: contact.clone(), what }));
        let what = Amended::Script(Box::new(progress));
        self.history_chunks.push(Amendment { contact: contact.clone(), what });
        Ok(Reply::Done)
    }
}

//! Agent scripts: branching conversation guides whose answers end up in the contact's record.
//!
//! A script is a configuration object, which [`Put`](crate::command::Put) writes. The answers are
//! part of their contact, so they follow it through transfers, failovers and islands. A desktop
//! always sends the whole path, which makes retries idempotent and going back a shorter path.
//!
//! The first answer pins the script's revision. A changed or deleted script is therefore *retired*,
//! and dropped by a later change once no contact uses it.

mod answers;
mod apply;
mod codec;
pub mod limits;
mod object_kind;
#[cfg(test)]
mod samples;
mod script;
mod validation;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use prost::Message;
use proto::stored::v1;
use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::collections::digest::Digest;
use crate::command::metadata::centre_wide_metadata;
use crate::command::{Command, CommandMetadata, ConfigCommand, Subject};
use crate::config::limit;
use crate::contact::Contact;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::object_kind::FeatureObject;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, QueueId, Revision};
use crate::island::Island;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::HashMode;

pub(crate) use self::answers::limited_values;
pub use self::answers::{ScriptAnswer, ScriptProgress};
pub use self::script::{
    Script, ScriptChoice, ScriptField, ScriptId, ScriptLink, ScriptObjection, ScriptStep,
    ScriptText,
};
pub use self::validation::ScriptError;

/// One revision of a valid script.
#[derive(Clone, Debug)]
pub struct ScriptRevision {
    /// The script.
    pub script: Arc<Script>,
    /// The revision, which each change increments.
    pub revision: Revision,
    is_retired: bool,
    hash: u128,
}

impl ScriptRevision {
    fn new(script: Arc<Script>, revision: Revision, is_retired: bool) -> Self {
        let entry = Self { script, revision, is_retired, hash: 0 };
        let mut digest = Digest::default();
        digest.start(ItemKind::ScriptRevision as u8);
        digest.bytes(&v1::ScriptRevision::from(&entry).encode_to_vec());
        Self { hash: digest.finish(), ..entry }
    }
}

/// The current and retired revisions of all scripts.
#[derive(Clone, Default)]
pub(crate) struct Scripts {
    revisions: BTreeMap<(ScriptId, Revision), ScriptRevision>,
}

impl Scripts {
    fn insert(&mut self, entry: ScriptRevision) {
        self.revisions.insert((entry.script.id.clone(), entry.revision), entry);
    }

    fn latest(&self, id: &ScriptId) -> Option<&ScriptRevision> {
        self.revisions.values().rfind(|entry| entry.script.id == *id)
    }
}

impl Contact {
    /// Returns the contact's path through its script, if an agent has started the script.
    pub fn script_progress(&self) -> Option<&ScriptProgress> {
        self.details.as_ref()?.script.as_deref()
    }
}

impl Centre {
    /// Iterates over the current revisions of the agent scripts, in id order.
    pub fn scripts(&self) -> impl Iterator<Item = &ScriptRevision> {
        self.features.scripts.revisions.values().filter(|entry| !entry.is_retired)
    }

    /// Returns the current revision of the agent script `id`.
    pub fn script(&self, id: &ScriptId) -> Option<&ScriptRevision> {
        self.features.scripts.latest(id).filter(|entry| !entry.is_retired)
    }

    /// Returns the revision that `contact` has started, or else the script of its campaign or
    /// queue. Consultations have no script.
    ///
    /// While a queue moves between two scripts, both may name it, and the lower id wins.
    pub fn script_for(&self, contact: &Contact) -> Option<&ScriptRevision> {
        if let Some(ScriptProgress { script, revision, .. }) = contact.script_progress() {
            // The revision is missing if it was replaced while the contact was on an island.
            let pinned = self.features.scripts.revisions.get(&(script.clone(), *revision));
            return pinned.or_else(|| self.script(script));
        }
        if contact.consult_of().is_some() {
            return None;
        }
        let of_campaign = self
            .campaign_of_call(&contact.id)
            .and_then(|id| self.scripts().find(|entry| entry.script.campaigns.contains(id)));
        of_campaign.or_else(|| self.queue_script(self.queues.get(contact.queue).id()))
    }

    /// Returns the script that names `queue`.
    pub(crate) fn queue_script(&self, queue: &QueueId) -> Option<&ScriptRevision> {
        self.scripts().find(|entry| entry.script.queues.contains(queue))
    }
}

impl Feature for Scripts {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Config(ConfigCommand::DeleteScript { script, .. }) = command else {
            misrouted()
        };
        centre_wide_metadata("script delete", Script::KIND.since, Script::KIND.roles)
            .with_subject(Subject::Other(script.as_str()))
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        let Command::Config(ConfigCommand::DeleteScript { script, expected }) = command else {
            misrouted()
        };
        centre.delete_script(&script, expected)
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // The core undoes the deletion of any configuration object, by putting it back.
        None
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        samples::commands()
    }

    fn hash(&self, _: HashMode, _: &mut Digest) -> u128 {
        self.revisions.values().map(|entry| entry.hash).fold(0, u128::wrapping_add)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.revisions.values().for_each(|entry| out(Item::ScriptRevision(entry.into())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::ScriptRevision(stored) = item else { misrouted() };
        let entry = ScriptRevision::try_from(stored)?;
        if !entry.is_retired {
            centre.check_script_queues(&entry.script)?;
        }
        // A space precedes all bytes of an id.
        let key = ItemKey::Text(format!("{} {:020}", entry.script.id, entry.revision.0));
        let state = &mut centre.features.scripts;
        state.insert(entry);
        limit("scripts", state.revisions.len(), limits::SCRIPTS_MAX + limits::RETIRED_MAX)?;
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        centre.scripts().try_for_each(|ScriptRevision { script, .. }| {
            centre.check_script_queues(script).map_err(|why| format!("script {}: {why}", script.id))
        })
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // Scripts are the same at all sites. Answers are work commands, which an island accepts.
        false
    }

    fn on_island_start(_: &mut Centre) {
        // The island's agents use the scripts that it knows.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // The core merges answers with their contacts and records.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Scripts hold no customer data, and the core erases answers with their contacts.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Scripts grant no access.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A queue that a script names cannot be deleted.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Scripts belong to the centre, not to a principal.
        false
    }
}

//! Voicemail: contacts on the message channel that have a recording.
//!
//! The core routes a voicemail like any other message, with one difference: its caller has gone and
//! cannot be turned away. Like a callback, a voicemail therefore outlasts closures and `wait_max`.
//! Its audio is an [asset](crate::asset), which the state names while the contact is live. From
//! [`level::CONTACT_FILES`], a [record](crate::record::ContactFile) keeps the audio afterwards.

mod apply;
mod command;
pub mod limits;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1;
use proto::stored::v1::snapshot_item::Item;

use crate::apply::{Outcome, unknown_object};
use crate::asset::Asset;
use crate::collections::digest::Digest;
use crate::command::metadata::unaudited_metadata;
use crate::command::{Command, CommandMetadata};
use crate::config::limit;
use crate::contact::Contact;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::table::{HashMode, Slot};

pub use self::command::VoicemailCommand;

/// The contact attribute that holds a voicemail's duration in seconds.
pub const DURATION_ATTRIBUTE: &str = "voicemail";

/// Returns whether a closed contact was a voicemail.
pub fn is_voicemail(record: &crate::record::ContactRecord) -> bool {
    record.ingress.as_str() == apply::INGRESS
}

/// The audio of live voicemails, and of recently discarded ones.
#[derive(Clone, Default)]
pub(crate) struct Voicemails {
    live: BTreeMap<ContactId, Asset>,
    /// Oldest first.
    discarded: VecDeque<Asset>,
}

impl Centre {
    /// Returns the audio of the live contact `id`, if the contact is a voicemail.
    pub fn voicemail(&self, id: &ContactId) -> Option<Asset> {
        self.features.voicemail.live.get(id).copied()
    }

    /// Returns the live voicemails, sorted by contact.
    pub(crate) fn live_voicemails(&self) -> Vec<(ContactId, Asset)> {
        self.features.voicemail.live.iter().map(|(id, audio)| (id.clone(), *audio)).collect()
    }

    /// Returns whether the contact is a voicemail that the handling timeout requeues, because its
    /// agent may never have played it.
    pub(crate) fn is_unfinished_voicemail(&self, slot: Slot<Contact>) -> bool {
        self.supports_level(level::CONTACT_FILES)
            && self.voicemail(&self.contacts.get(slot).id).is_some()
    }

    /// Returns the number of live voicemails.
    pub fn voicemail_count(&self) -> usize {
        self.features.voicemail.live.len()
    }

    /// Returns the audio of the voicemails that were closed or erased last. It is customer data, so
    /// nodes delete it sooner than other unreferenced assets.
    pub fn discarded_voicemails(&self) -> impl Iterator<Item = Asset> {
        self.features.voicemail.discarded.iter().copied()
    }
}

impl Feature for Voicemails {
    type Fork = Self;

    fn metadata(_: &Command) -> CommandMetadata<'_> {
        unaudited_metadata(level::VOICEMAIL, Roles::of(&[Role::Ingress]))
            .via_dedicated_method("a voicemail must be sent with Voicemails.Deliver")
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::Voicemail(command) = command else { misrouted() };
        centre.deliver_voicemail(sender.principal, command)
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        None
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        let deliver = VoicemailCommand::Deliver {
            contact: ContactId::new("pbx1-1.vm2").unwrap(),
            queue: crate::ids::QueueId::new("support").unwrap(),
            attributes: crate::text::Attributes::default()
                .with_prepended("from", "+380441234567")
                .unwrap(),
            audio: Asset { id: crate::asset::AssetId([7; 32]), bytes: 16_044 },
        };
        alloc::vec![deliver.into()]
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        if self.live.is_empty() && self.discarded.is_empty() {
            return 0;
        }
        digest.start(ItemKind::Voicemail as u8);
        digest.u64(self.live.len() as u64);
        for contact in self.live.keys() {
            digest.str(contact.as_str());
        }
        for audio in self.live.values().chain(&self.discarded) {
            digest.bytes(&audio.id.0).u64(audio.bytes);
        }
        digest.finish()
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, kind: ItemKind, out: &mut impl FnMut(Item)) {
        if kind == ItemKind::Voicemail {
            for (contact, audio) in &fork.live {
                let (contact, audio) = (contact.as_str().into(), Some((*audio).into()));
                out(Item::Voicemail(v1::Voicemail { contact, audio }));
            }
        } else if !fork.discarded.is_empty() {
            let audio = fork.discarded.iter().copied().map(Into::into).collect();
            out(Item::DiscardedVoicemails(v1::DiscardedVoicemails { audio }));
        }
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        match item {
            Item::Voicemail(v1::Voicemail { contact, audio }) => {
                let id = ContactId::new(&contact)?;
                centre.contact(&id).ok_or_else(|| unknown_object("contact", &contact))?;
                centre.features.voicemail.live.insert(id, audio.unwrap_or_default().try_into()?);
                limit("voicemails", centre.voicemail_count(), limits::VOICEMAILS_MAX)?;
                Ok(ItemKey::Text(contact))
            }
            Item::DiscardedVoicemails(v1::DiscardedVoicemails { audio }) => {
                limit("voicemails", audio.len(), limits::DISCARDED_MAX)?;
                centre.features.voicemail.discarded =
                    audio.into_iter().map(Asset::try_from).collect::<Result<_, _>>()?;
                Ok(ItemKey::Number(0))
            }
            _ => misrouted(),
        }
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let orphan = centre.features.voicemail.live.keys().find(|id| centre.contact(id).is_none());
        orphan.map_or(Ok(()), |id| Err(format!("voicemail {id} has no contact")))
    }

    fn add_assets(&self, assets: &mut BTreeSet<Asset>) {
        assets.extend(self.live.values());
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // The recording stays on the site's PBX until the merge.
        false
    }

    fn on_island_start(centre: &mut Centre) {
        centre.features.voicemail = Self::default();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island has no voicemails.
    }

    fn on_erasure(centre: &mut Centre, _: &[u128], contacts: &[ContactId]) {
        contacts.iter().for_each(|contact| centre.erase_voicemail(contact));
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Messages survive a recovery, and backups include their audio.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A voicemail refers only to its contact.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Voicemails hold no credentials.
        false
    }

    fn on_contact_closed(centre: &mut Centre, contact: &ContactId) {
        if centre.supports_level(level::CONTACT_FILES) {
            centre.features.voicemail.live.remove(contact);
        } else {
            centre.discard_voicemail(contact);
        }
    }
}

//! The requested and confirmed state of each call's recording, mute and hold.
//!
//! ```text
//! desktop ─ Record, Hold ─▶ pending ─ ControlsRequested ─▶ ingress ─ ReportControls ─▶ confirmed
//! ```
//!
//! Every report is answered with the requested state, so an ingress that has missed events catches
//! up by reporting. Only pending requests bind the ingress, because the agent's phone controls the
//! call too.
//!
//! The periods in which a pause was pending outlive their contact, because the connector that must
//! discard their audio may return after the call has ended.

mod apply;
mod codec;
mod flows;
mod merge;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::island_item::Item as IslandItem;
use proto::stored::v1::snapshot_item::Item;
use proto::stored::v1::{ConfirmedControls, ContactControls, RecordingState, UnconfirmedPause};

use crate::apply::Outcome;
use crate::collections::digest::Digest;
use crate::command::{Command, CommandMetadata, ContactCommand};
use crate::config::limit;
use crate::contact::Contact;
use crate::event::ObjectKind;
use crate::features::dispatch::{hash_items, misrouted};
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::HashMode;

/// The most unconfirmed pauses of one contact. A further pause displaces the shortest.
const PAUSES_MAX: usize = 32;

/// The controls of the contacts that have used any.
#[derive(Clone, Default)]
pub(crate) struct CallControls {
    by_contact: BTreeMap<ContactId, ContactControls>,
}

impl Centre {
    /// Returns the state that the ingress has confirmed for the current offer of `contact`.
    pub fn confirmed_controls(&self, contact: &Contact) -> Option<ConfirmedControls> {
        let mut confirmed = self.current_controls(contact)?.confirmed?;
        if contact.orphaned {
            // A partitioned connector still obeys the phone's keys.
            confirmed.set_recording(RecordingState::Unspecified);
        }
        Some(confirmed)
    }

    /// Returns the current agent's unconfirmed request to record (`true`) or to pause (`false`).
    pub fn recording_request(&self, contact: &Contact) -> Option<bool> {
        self.current_controls(contact)?.recording_request
    }

    /// Returns the periods to discard from the recordings of a live or closed contact.
    pub fn unconfirmed_pauses(&self, contact: &ContactId) -> &[UnconfirmedPause] {
        let controls = self.features.call_controls.by_contact.get(contact);
        controls.map(|controls| controls.unconfirmed_pauses.as_slice()).unwrap_or_default()
    }

    fn current_controls(&self, contact: &Contact) -> Option<&ContactControls> {
        let controls = self.features.call_controls.by_contact.get(&contact.id)?;
        (controls.token == contact.stage.engagement()?.token.0).then_some(controls)
    }
}

impl Feature for CallControls {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        // The core describes all contact commands.
        command.metadata()
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        let Command::Contact(command) = command else { misrouted() };
        match command {
            ContactCommand::ReportControls { contact, token, state } => {
                centre.on_controls_reported(sender.principal, &contact, token, state)
            }
            ContactCommand::LeaveQueue { contact, key } => {
                centre.leave_queue_by_key(sender.principal, &contact, &key)
            }
            ContactCommand::FinishFlow { contact, id, result, attributes } => {
                centre.finish_flow(sender.principal, &contact, id, &result, &attributes)
            }
            _ => misrouted(),
        }
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        None
    }

    #[cfg(test)]
    fn samples() -> Vec<Command> {
        let (contact, token) = (ContactId::new("c1").unwrap(), crate::ids::OfferToken(7));
        let state =
            ConfirmedControls { recording: 3, muted: true, held: true, recording_request_id: 9 };
        let report =
            |state| ContactCommand::ReportControls { contact: contact.clone(), token, state };
        let label = |text| crate::text::Label::new(text).unwrap();
        let leave = ContactCommand::LeaveQueue { contact: contact.clone(), key: label("9") };
        let attributes = crate::text::Attributes::default().with_prepended("receipt", "7").unwrap();
        let finish = ContactCommand::FinishFlow {
            contact: contact.clone(),
            id: 8,
            result: label("paid"),
            attributes,
        };
        [report(None), report(Some(state)), leave, finish].map(Command::from).into()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        hash_items::<Self>(self, &[ItemKind::ContactControls], digest)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.by_contact.values().for_each(|controls| out(Item::ContactControls(controls.clone())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::ContactControls(controls) = item else { misrouted() };
        limit("unconfirmed pauses", controls.unconfirmed_pauses.len(), PAUSES_MAX)?;
        let id = ContactId::new(&controls.contact)?;
        let key = ItemKey::Text(controls.contact.clone());
        centre.features.call_controls.by_contact.insert(id, controls);
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        let is_consistent = |controls: &ContactControls| {
            let open = controls.unconfirmed_pauses.iter().filter(|it| it.until_ms.is_none());
            open.count() == usize::from(controls.recording_request == Some(false))
        };
        match centre.features.call_controls.by_contact.values().all(is_consistent) {
            true => Ok(()),
            false => Err("open pause periods do not match the pending requests".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        true
    }

    fn on_island_start(_: &mut Centre) {
        // The site's calls continue with their pending requests.
    }

    fn on_island_merge(centre: &mut Centre, _: &Island, merged: Merged<'_>) {
        if let Merged::FeatureItem(IslandItem::ContactControls(controls)) = merged {
            centre.merge_controls(controls.clone());
        }
    }

    fn export_from_island(&self, island: &Island, items: &mut Vec<IslandItem>) {
        let all = self.by_contact.values();
        let changed = all.filter(|controls| merge::has_changed_since(controls, island.began));
        items.extend(changed.cloned().map(IslandItem::ContactControls));
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Flags and times are not customer data.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Connectors report each call's state again when they reattach.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // Controls name no configuration object.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Controls hold no credentials.
        false
    }

    fn on_contact_closed(centre: &mut Centre, contact: &ContactId) {
        if centre.unconfirmed_pauses(contact).is_empty() {
            centre.features.call_controls.by_contact.remove(contact);
        }
    }
}

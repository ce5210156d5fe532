//! Delivery and removal of voicemails.

use alloc::string::ToString;

use super::{DURATION_ATTRIBUTE, VoicemailCommand, limits};
use crate::apply::Outcome;
use crate::apply::contacts::enqueue::NewContact;
use crate::asset::Asset;
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::config::{Priority, Requirements, limit};
use crate::contact::Stage;
use crate::event::OfferEnd;
use crate::features::prompts::wav;
use crate::ids::{ContactId, PrincipalId, QueueId};
use crate::level;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::state::centre::Centre;

/// The ingress of all voicemail contacts. It is not the connector, which would treat their offers
/// as calls to place, and whose island would claim them.
pub(super) const INGRESS: &str = "quorumcall.voicemail";

impl Centre {
    /// Checks that `queue` can take a new voicemail with `audio`. Nodes call this before they
    /// replicate the audio.
    ///
    /// # Errors
    ///
    /// Fails if the queue is unknown or lacks the message channel, or if a limit is reached.
    pub fn check_voicemail(&self, queue: &QueueId, audio: Asset) -> Result<(), Rejection> {
        if !self.queues.get(self.find_queue(queue)?).config.channels.contains(Channel::Message) {
            return Err(Rejection::ChannelNotTaken { queue: queue.as_str().into() });
        }
        let live = &self.features.voicemail.live;
        limit("voicemails", live.len() + 1, limits::VOICEMAILS_MAX)?;
        let total_ms: u64 = live.values().chain([&audio]).map(|it| wav::duration(it.bytes).0).sum();
        limit(
            "minutes of voicemail",
            total_ms.div_ceil(60_000) as usize,
            limits::TOTAL_MINUTES_MAX,
        )?;
        self.check_contact_limit()
    }

    pub(super) fn deliver_voicemail(
        &mut self,
        principal: &PrincipalId,
        VoicemailCommand::Deliver { contact, queue, attributes, audio }: VoicemailCommand,
    ) -> Outcome {
        // A restarted connector retries with fewer attributes, so only the audio identifies a retry.
        let mut digest = Digest::default();
        digest.str("voicemail").bytes(&audio.id.0);
        let fingerprint = digest.finish() as u64;
        if let Some(reply) = self.enqueue_retry_reply(&contact, fingerprint)? {
            return Ok(reply);
        }
        self.check_voicemail(&queue, audio)?;
        let site = self.manual_principal(principal).and_then(|own| own.site.as_ref());
        let seconds = (wav::duration(audio.bytes).0 / 1_000).to_string();
        let queue = self.find_queue(&queue)?;
        let new = NewContact {
            id: contact.clone(),
            channel: Channel::Message,
            priority: Priority::default(),
            queue,
            site: self.find_site(site.ok_or(Rejection::NoSite)?)?,
            ingress: PrincipalId::new(INGRESS)?,
            requirements: Requirements::default(),
            attributes: attributes.with_prepended(DURATION_ATTRIBUTE, &seconds)?,
            fingerprint,
            effective_arrival: self.arrival_now(),
            consult_of: None,
        };
        self.check_demand_limit(&new)?;
        let (slot, reply) = self.create_contact(new);
        if self.supports_level(level::CONTACT_FILES) {
            self.record_voicemail(&contact, audio);
        }
        self.features.voicemail.live.insert(contact, audio);
        self.contacts.get_mut(slot).wait_deadline = self.wait_deadline(queue, Channel::Callback);
        self.start_waiting(slot);
        Ok(reply)
    }

    /// Marks the audio of `contact` for deletion. Returns `false` if the contact has none.
    pub(super) fn discard_voicemail(&mut self, contact: &ContactId) -> bool {
        let state = &mut self.features.voicemail;
        let Some(audio) = state.live.remove(contact) else { return false };
        if state.discarded.len() == limits::DISCARDED_MAX {
            state.discarded.pop_front();
        }
        state.discarded.push_back(audio);
        true
    }

    /// Discards an erased customer's audio, and withdraws its contact unless an agent has answered.
    pub(super) fn erase_voicemail(&mut self, contact: &ContactId) {
        if self.discard_voicemail(contact)
            && let Some(slot) = self.find_contact(contact)
            && matches!(self.contacts.get(slot).stage, Stage::Queued | Stage::Offered { .. })
        {
            self.close_before_answer(slot, Ending::Withdrawn, OfferEnd::Abandoned);
        }
    }
}

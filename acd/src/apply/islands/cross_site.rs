//! Conversations between a caller on an island and a remote agent, who works at another site. Since
//! feature level 5.
//!
//! A partition between the nodes says nothing about the trunk between the PBXs, so both sides keep
//! the conversation:
//!
//! - The island keeps the contact connected until the caller's connector reports a hang-up or a lost line. After a lost line
//!   the caller is back in their place in the queue.
//! - The cluster keeps the agent busy until the connector at the agent's phone reports the end of the call.
//! - The merge takes the contact from the island, and the disposition and notes from the cluster.

use crate::command::WorkCommand;
use crate::contact::{Contact, ContactSegment, Engagement, Stage};
use crate::event::OfferEnd;
use crate::ids::OfferToken;
use crate::level;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::Millis;

impl Centre {
    // -- On the island ------------------------------------------------------------------------------

    /// Returns a contact's engagement (its agent and offer token) if this node is in island mode
    /// and that agent works at another site.
    pub(crate) fn remote_engagement(&self, contact: &Contact) -> Option<Engagement> {
        let own = self.island.as_ref().filter(|_| self.supports_level(level::CROSS_SITE_CALLS))?;
        contact.stage.engagement().filter(|with| *self.sites.get(with.site).id() != own.island.site)
    }

    /// In island mode, requeues a caller whose agent at another site accepted the call before the
    /// partition. Does nothing if `bridged` is that offer's token, which means that the connector
    /// has bridged the call.
    ///
    /// The trunk may be down, and the caller must not wait for the connect timeout.
    pub(crate) fn withdraw_unbridged_remote_offer(
        &mut self,
        slot: Slot<Contact>,
        bridged: Option<OfferToken>,
    ) {
        let contact = self.contacts.get(slot);
        if let Some(with) = self.remote_engagement(contact)
            && matches!(contact.stage, Stage::Accepted { .. })
            && bridged != Some(with.token)
        {
            self.end_offer(slot, with, OfferEnd::AgentLost);
            self.return_to_queue(slot);
        }
    }

    /// In island mode, requeues a caller whose connector no longer has a channel to the caller's
    /// agent at another site. A restarted connector uses this to report a trunk that failed while
    /// the connector was down. Returns `false` if `token` does not identify such a conversation.
    pub(crate) fn requeue_lost_remote_call(
        &mut self,
        slot: Slot<Contact>,
        token: OfferToken,
    ) -> bool {
        let contact = self.contacts.get(slot);
        let is_connected = matches!(contact.stage, Stage::Connected { .. } | Stage::Held { .. });
        match self.remote_engagement(contact).filter(|with| is_connected && with.token == token) {
            Some(with) => self.split_cross_site_call(slot, with),
            None => return false,
        }
        true
    }

    // -- In the cluster -----------------------------------------------------------------------------

    /// Returns whether `command` takes the agent off a call while the agent's phone may stay
    /// connected, because the connector that would hang it up is at a partitioned site and does not
    /// receive the command.
    ///
    /// An `End` from anyone but the agent does not qualify, since it reports that the call has
    /// already ended.
    pub(crate) fn leaves_phone_connected(
        &self,
        slot: Slot<Contact>,
        command: &WorkCommand,
        is_by_agent: bool,
    ) -> bool {
        let leaves = match command {
            WorkCommand::End { .. } | WorkCommand::Complete { .. } => is_by_agent,
            WorkCommand::Transfer { .. } => true,
            _ => false,
        };
        leaves && self.supports_level(level::CROSS_SITE_CALLS) && self.may_continue_on_island(slot)
    }

    // -- The merge ----------------------------------------------------------------------------------

    /// Returns the disposition and notes that an agent entered in the cluster while their caller's
    /// site was in island mode, for a conversation that is still open in the cluster. `copy` is the
    /// cluster's version of the contact that is being merged.
    pub(crate) fn remote_agent_input(&self, copy: &Contact) -> Option<ContactSegment> {
        let with =
            copy.stage.engagement().filter(|_| self.supports_level(level::CROSS_SITE_CALLS))?;
        // An agent without a session worked on the island, which has the newer data.
        self.agents.get(with.agent).live_session()?;
        let details = copy.details.as_deref()?;
        Some(ContactSegment {
            token: with.token,
            disposition: details.disposition.clone(),
            resolved: details.resolved,
            wrap_up: Millis::ZERO,
            notes: details.notes.clone(),
        })
    }

    /// Returns whether the cluster ended offer `token`, and so freed its agent, while the caller's
    /// site was in island mode. `copy` is the cluster's version of the contact that is being
    /// merged.
    pub(crate) fn was_released(&self, copy: &Contact, token: OfferToken) -> bool {
        self.supports_level(level::CROSS_SITE_CALLS)
            && copy.past_offers.iter().any(|past| past.token == token)
    }

    /// Ends an agent's wrap-up and their not-ready state for a non-ACD call, when an island merge
    /// gives the agent back a conversation that the cluster took from them during the partition.
    pub(crate) fn resume_conversation(&mut self, engagement: Engagement) {
        self.end_wrap_up(engagement.agent, engagement.token);
        self.end_other_call(engagement.agent);
    }
}

/// During an island merge, adds the disposition and notes that an agent entered in the cluster
/// (`input`) to the island's version of the contact.
pub(crate) fn add_remote_input(contact: &mut Contact, input: ContactSegment) {
    let ContactSegment { token, disposition, resolved, notes, .. } = input;
    if contact.stage.engagement().is_some_and(|with| with.token == token) {
        let details = contact.details_mut();
        details.disposition = disposition.or(details.disposition.take());
        details.resolved = resolved.or(details.resolved);
        details.notes = notes.or(details.notes.take());
        return;
    }
    // Both sides have the notes from before the partition.
    let notes = notes.filter(|notes| !contact.notes().as_str().contains(notes.as_str()));
    if disposition.is_some() || resolved.is_some() || notes.is_some() {
        let earlier = contact.segment_mut(token);
        earlier.disposition = disposition.or(earlier.disposition.take());
        earlier.resolved = resolved.or(earlier.resolved);
        earlier.notes = notes.or(earlier.notes.take());
    }
}

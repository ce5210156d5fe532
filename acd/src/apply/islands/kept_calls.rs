//! Calls at a lost site that may be serving them as an [island](crate::island), or whose callers
//! await a rescue.
//!
//! The cluster keeps their queue positions until the site returns, but does not count them as
//! waiting. Otherwise they would be given up here while being served there.

use alloc::string::String;
use alloc::{format, vec::Vec};

use crate::agent::Agent;
use crate::channel::{Channel, Medium};
use crate::contact::{Contact, Engagement, Stage};
use crate::event::SiteState;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::Millis;
use crate::{level, limits};

impl Centre {
    /// Returns whether the cluster must keep a call whose ingress is unreachable, because its site
    /// may be serving it as an island or its caller awaits a rescue.
    fn is_kept_for_lost_site(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        let is_on_line = contact.channel.medium() == Medium::Voice
            && contact.waits_as() != Channel::Callback
            && self.is_ingress_detached(&contact.ingress);
        let site = self.site_of_connector(&contact.ingress).filter(|_| is_on_line);
        let site = site.and_then(|site| self.sites.by_key(site.as_str()));
        site.is_some_and(|site| site.may_be_island(self.clocks.now))
            || self.awaits_rescue(slot)
            || !contact.stage.is_live() && self.is_visitor_cut_off(slot)
    }

    /// Postpones the deadline of a call that an island may be serving. Returns `false` if the
    /// cluster should handle the deadline as usual.
    pub(crate) fn postpone_call_deadline(&mut self, slot: Slot<Contact>) -> bool {
        if !self.is_kept_for_lost_site(slot) {
            return false;
        }
        let later = self.attended_time_after(limits::KEPT_CALL_SEEN_AFTER);
        match self.contacts.get(slot).stage {
            Stage::Stranded { .. } => self.mark_kept_for_island(slot),
            Stage::Connected { with, .. }
            | Stage::Held { with, .. }
            | Stage::WrapUp { with, .. }
                if self.agents.get(with.agent).live_session().is_none() =>
            {
                self.agents.get_mut(with.agent).activity_since = self.clocks.now;
            }
            Stage::Connected { with, .. } | Stage::Held { with, .. } if self.is_customer(slot) => {
                self.mark_phone_in_use(slot, with.agent);
                self.split_cross_site_call(slot, with);
                return true;
            }
            // The connector may have bridged the two without being able to report it.
            Stage::Accepted { with, .. }
                if self.supports_level(level::CROSS_SITE_CALLS)
                    && self.is_customer(slot)
                    && self.agents.get(with.agent).live_session().is_some() =>
            {
                self.mark_phone_in_use(slot, with.agent);
                return false;
            }
            _ => return false,
        }
        if let Stage::Stranded { deadline }
        | Stage::Connected { deadline, .. }
        | Stage::Held { deadline, .. }
        | Stage::WrapUp { deadline, .. } = &mut self.contacts.get_mut(slot).stage
        {
            *deadline = later;
        }
        true
    }

    /// Returns a description, for each site that may be in island mode, of the calls that the site
    /// may be serving without the cluster's knowledge. Such calls may use any queue or skill, so
    /// the descriptions serve as reasons to reject deleting one.
    pub(crate) fn describe_island_calls(&self) -> impl Iterator<Item = String> {
        let now = self.clocks.now;
        let sites = self.sites.iter().filter(move |site| site.may_be_island(now));
        sites.map(|site| format!("calls that {} may be serving alone", site.id()))
    }

    /// Returns whether a disconnected agent's handling and available time is being counted on the
    /// other side of a network partition, and so must not be counted here.
    ///
    /// In the cluster, this holds if the agent's site may be in island mode. On an island, it holds
    /// if the island has none of the agent's calls, since another island at the site may have them.
    ///
    /// A partial partition moves sessions to other sites, so since feature level 5 the site of the
    /// agent's phone, or else their home site, decides as well.
    pub(crate) fn is_counted_elsewhere(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        if agent.live_session().is_some() {
            return false;
        }
        if self.supports_level(level::RELAYS) {
            let site = agent.effective_phone().map_or(agent.home_site(), |phone| &phone.site);
            let is_elsewhere = match &self.island {
                Some(own) => own.island.site != *site,
                None => self.site(site).is_some_and(|site| self.may_have_served(site)),
            };
            if is_elsewhere {
                return true;
            }
        }
        if self.island.is_some() {
            let is_here = |call: &Slot<Contact>| {
                let call = self.contacts.try_get(*call);
                call.is_some_and(|call| {
                    self.has_calls_of(&call.ingress) && self.remote_engagement(call).is_none()
                })
            };
            return !agent.work.iter().any(is_here);
        }
        let with = |contact: &Slot<Contact>| self.contacts.try_get(*contact)?.stage.engagement();
        let left = || agent.work.iter().find_map(with).map(|with| with.site);
        let site = agent.session.map(|session| session.host).or_else(left);
        site.is_some_and(|site| self.may_have_served(self.sites.get(site)))
    }

    /// Excludes `gap`, a period in which the cluster had no leader, from the time statistics of
    /// agents whose sites may have counted that period in island mode.
    ///
    /// A site may have done so if the gap was long enough to start island mode, or if the site was
    /// already unresponsive before the gap.
    pub(crate) fn exclude_island_gap(&mut self, gap: Millis) {
        let may_have_served = |slot: &Slot<Agent>| {
            let session = self.agents.get(*slot).session.filter(|_| self.island.is_none());
            session.map(|session| self.sites.get(session.host)).is_some_and(|site| {
                let is_suspect = site.state == SiteState::Suspect;
                self.island_delay(site).is_some_and(|after| after <= gap || is_suspect)
            })
        };
        let agents: Vec<_> = self.agents.slots().filter(may_have_served).collect();
        for agent in agents {
            let agent = self.agents.get_mut(agent);
            agent.activity_since = agent.activity_since.plus(gap).min(self.clocks.now);
        }
    }

    /// Returns whether the contact is a conversation whose customer is at a partitioned site that
    /// may be in island mode. Such a call may continue there after its agent, who is still
    /// connected to the cluster, ends it.
    pub(crate) fn may_continue_on_island(&self, slot: Slot<Contact>) -> bool {
        matches!(self.contacts.get(slot).stage, Stage::Connected { .. } | Stage::Held { .. })
            && self.is_customer(slot)
            && self.is_kept_for_lost_site(slot)
    }

    /// Excludes a contact from its queue's length if the contact's ingress is disconnected and its
    /// site may be serving it in island mode.
    pub(crate) fn mark_kept_for_island(&mut self, slot: Slot<Contact>) {
        if !self.contacts.get(slot).is_kept() && self.is_kept_for_lost_site(slot) {
            self.set_kept(slot, true);
        }
    }

    /// Resumes counting a contact as waiting after it was excluded because an island may have been
    /// serving it.
    pub(crate) fn unmark_kept_for_island(&mut self, slot: Slot<Contact>) {
        if self.contacts.get(slot).is_kept() {
            self.set_kept(slot, false);
        }
    }

    fn set_kept(&mut self, slot: Slot<Contact>, kept: bool) {
        let is_customer = u32::from(self.is_customer(slot));
        let contact = self.contacts.get_mut(slot);
        contact.orphaned = kept;
        let queue = self.queues.get_mut(contact.queue);
        queue.length = if kept { queue.length - is_customer } else { queue.length + is_customer };
    }

    /// Separates a customer from an agent on the other side of a partition. The customer is
    /// requeued unless the ingress reports that the conversation continues.
    pub(crate) fn split_cross_site_call(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        self.separate_from_agent(slot, engagement);
        self.return_to_queue(slot);
    }
}

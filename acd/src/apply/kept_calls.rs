//! Calls of a city that is lost, and may serve them itself as an [island](crate::island): the cluster keeps their places until
//! it is back, and counts them among nobody who waits. Otherwise they would be given up here, and served there.

use alloc::string::String;
use alloc::{format, vec::Vec};

use crate::agent::Agent;
use crate::centre::Centre;
use crate::channel::{Channel, Medium};
use crate::contact::{Contact, Engagement, Stage};
use crate::event::{OfferEnd, SiteState};
use crate::table::Slot;
use crate::time::Millis;
use crate::{limits, rules};

impl Centre {
    /// Whether the city of a call may serve it, as nobody hears of its front end.
    fn may_be_on_island(&self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        let is_on_line = contact.channel.medium() == Medium::Voice
            && contact.waits_as() != Channel::Callback
            && self.is_gone(&contact.ingress);
        let city = self.site_of_connector(&contact.ingress).filter(|_| is_on_line);
        let city = city.and_then(|city| self.sites.by_key(city.as_str()));
        city.is_some_and(|city| city.may_be_island(self.clocks.now))
    }

    /// Keeps a call that is due in its city, if that may serve it. False: the cluster goes on with it.
    pub(super) fn keep_call(&mut self, slot: Slot<Contact>) -> bool {
        if !self.may_be_on_island(slot) {
            return false;
        }
        let later = self.attended_in(limits::KEPT_CALL_SEEN_AFTER);
        match self.contacts.get(slot).stage {
            Stage::Stranded { .. } => self.keep_place(slot),
            Stage::Connected { with, .. }
            | Stage::Held { with, .. }
            | Stage::WrapUp { with, .. }
                if self.agents.get(with.agent).live_session().is_none() =>
            {
                self.agents.get_mut(with.agent).activity_since = self.clocks.now;
            }
            Stage::Connected { with, .. } | Stage::Held { with, .. } if self.is_customer(slot) => {
                self.may_talk_on(slot, with.agent);
                self.part_cities(slot, with);
                return true;
            }
            // The connector may have bridged the two without being able to report it.
            Stage::Accepted { with, .. }
                if self.goes_by(rules::LEVEL_5)
                    && self.is_customer(slot)
                    && self.agents.get(with.agent).live_session().is_some() =>
            {
                self.may_talk_on(slot, with.agent);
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

    /// Calls in such cities, of which nobody here knows. They may be in any queue, and come back to it.
    pub(super) fn calls_of_islands(&self) -> impl Iterator<Item = String> {
        let now = self.clocks.now;
        let cities = self.sites.iter().filter(move |city| city.may_be_island(now));
        cities.map(|city| format!("calls that {} may be serving alone", city.id()))
    }

    /// Whether the time of an agent who is gone counts elsewhere: in such a city, where they may work; on an island also if it has
    /// none of their calls, which another one of the city may have.
    pub(super) fn counts_elsewhere(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        if agent.live_session().is_some() {
            return false;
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
        let site = agent.session.map(|session| session.site).or_else(left);
        site.is_some_and(|site| self.sites.get(site).may_have_served(self.clocks.now))
    }

    /// Nobody led for a while. Cities that may have served themselves meanwhile count that time of their agents. One that was
    /// suspect before has been cut off for longer than that.
    pub(super) fn leave_time_to_islands(&mut self, gap: Millis) {
        let may_have_served = |slot: &Slot<Agent>| {
            let session = self.agents.get(*slot).session.filter(|_| self.island.is_none());
            session.map(|session| self.sites.get(session.site)).is_some_and(|city| {
                let is_suspect = city.state == SiteState::Suspect;
                city.options.island.is_some_and(|after| after <= gap || is_suspect)
            })
        };
        let agents: Vec<_> = self.agents.slots().filter(may_have_served).collect();
        for agent in agents {
            let agent = self.agents.get_mut(agent);
            agent.activity_since = agent.activity_since.plus(gap).min(self.clocks.now);
        }
    }

    /// Whether an agent elsewhere ends a conversation with a customer whose city may serve them on.
    pub(super) fn may_go_on_there(&self, slot: Slot<Contact>) -> bool {
        matches!(self.contacts.get(slot).stage, Stage::Connected { .. } | Stage::Held { .. })
            && self.is_customer(slot)
            && self.may_be_on_island(slot)
    }

    /// A contact has lost its front end: if its city may serve it, it is nobody who waits here.
    pub(super) fn keep_place(&mut self, slot: Slot<Contact>) {
        if !self.contacts.get(slot).is_kept() && self.may_be_on_island(slot) {
            self.set_kept(slot, true);
        }
    }

    /// A contact goes on here.
    pub(super) fn keep_no_longer(&mut self, slot: Slot<Contact>) {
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

    /// Parts a customer from an agent in a city that theirs does not hear: they are back in their place, unless the front end
    /// says that the two talk on.
    pub(super) fn part_cities(&mut self, slot: Slot<Contact>, with: Engagement) {
        let queue = self.contacts.get(slot).queue;
        self.leave_agent(slot, with, queue);
        if let Some(last) = self.contacts.get_mut(slot).past_offers.last_mut() {
            last.end = OfferEnd::IngressLost;
        }
        self.return_to_queue(slot);
    }
}

//! The `empty` rule: the handling of calls and chats while no agent is on duty for a queue.
//!
//! An empty queue counts as closed. The rule applies on arrival, and to waiting contacts at their
//! next review. It needs no state of its own, and costs nothing in queues without the rule.
//!
//! An outage must not eject callers, so agents whose state is unknown count as on duty: unreachable
//! agents who were ready, the agents of a site that was lost without a drain, and, in island mode,
//! all agents. So do agents whose sessions are leaving a draining site.

use crate::agent::{Agent, Presence};
use crate::apply::contacts::admission::Admission;
use crate::channel::{Channel, Medium};
use crate::config::{Overflow, QueueConfig};
use crate::contact::{Contact, Stage};
use crate::event::{NotReadyReason, OverflowCause, SiteState};
use crate::ids::QueueId;
use crate::queue::Queue;
use crate::record::{Outcome, RejectReason};
use crate::rejection::Rejection;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::LogTime;

/// The interval at which waiting contacts check whether their queue is empty, in ms.
const CHECK_INTERVAL_MS: u64 = 5_000;

impl Centre {
    /// Returns the queue's `empty` rule if it currently applies to contacts of `channel`.
    pub(super) fn active_empty_rule(
        &self,
        slot: Slot<Queue>,
        channel: Channel,
    ) -> Option<&Overflow> {
        let queue = self.queues.get(slot);
        let rule = queue.treatment.empty.as_ref()?;
        let applies = is_real_time(channel)
            && self.island.is_none()
            && !self.has_agent_on_duty(&queue.config, channel.medium());
        applies.then_some(rule)
    }

    /// Returns whether any agent of the queue, or of a queue that its routing steps add, takes
    /// `medium` now or once they are free.
    fn has_agent_on_duty(&self, queue: &QueueConfig, medium: Medium) -> bool {
        let is_source = |id: &QueueId| {
            *id == queue.id || queue.steps.iter().any(|step| step.extra_queues.contains(id))
        };
        let serves = |agent: &Agent| agent.queues().iter().any(|served| is_source(&served.queue));
        // The members of a routing class serve the same queues, which avoids a scan of the roster
        // while the queue is staffed.
        let is_staffed = self.matcher.supply_classes().any(|(_, members)| {
            members.first().is_some_and(|first| serves(self.agents.get(*first)))
                && members.iter().any(|agent| self.media_waited_for(*agent).contains(medium))
        });
        is_staffed
            || self.agents.iter().any(|agent| {
                let is_expected = self.is_cut_off(agent)
                    && agent.media_when_ready().contains(medium)
                    || self.is_changing_host(agent, medium);
                is_expected && serves(agent)
            })
    }

    /// Returns whether an agent will take `medium` once their session has left a draining site. A
    /// session that stays until the drain's deadline is no longer expected to move.
    fn is_changing_host(&self, agent: &Agent, medium: Medium) -> bool {
        let Some(session) = agent.live_session() else { return false };
        // The softphone moves with its page.
        let media = match agent.softphone_site(self.feature_level) {
            Some(_) => agent.media_on_duty_with_phone(),
            None => agent.media_on_duty(),
        };
        self.sites.get(session.host).drain.is_some_and(|drain| !drain.deadline_passed)
            && self.supports_level(crate::level::WORK_SITES)
            && !self.sites.get(session.site).is_off_duty()
            && media.contains(medium)
            && self.sites.iter().any(|site| site.state.takes_offers())
    }

    /// Returns whether an agent may be on duty, but is disconnected by an outage.
    fn is_cut_off(&self, agent: &Agent) -> bool {
        let is_in_outage = |site: &Site| {
            matches!(site.state, SiteState::Lost | SiteState::Returning { .. })
                && site.drain.is_none()
        };
        match &agent.presence {
            Presence::Unreachable { before, .. } => {
                matches!(before, None | Some(NotReadyReason::OtherCall))
            }
            Presence::Offline => self.site(agent.home_site()).is_some_and(is_in_outage),
            Presence::Ready | Presence::NotReady(_) => false,
        }
    }

    /// Returns when a waiting contact must next check whether its queue is empty. All contacts
    /// check at the same times, so that they share a log entry.
    pub(super) fn next_empty_check(&self, contact: &Contact) -> Option<LogTime> {
        self.queues.get(contact.queue).treatment.empty.as_ref()?;
        let next = (self.clocks.now.0 / CHECK_INTERVAL_MS + 1).saturating_mul(CHECK_INTERVAL_MS);
        is_real_time(contact.waits_as()).then_some(LogTime(next))
    }

    /// Applies the `empty` rule to a queued contact. Returns `false` if the contact keeps waiting.
    pub(crate) fn leave_empty_queue(&mut self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        let (queue, channel) = (contact.queue, contact.waits_as());
        let Some(rule) = self.active_empty_rule(queue, channel) else { return false };
        // A contact waits for its preferred agent only while that agent is on duty.
        if contact.preferred.is_some() || !self.is_customer(slot) {
            return false;
        }
        let cause = OverflowCause::Closed;
        match self.admit_by_rule(queue, channel, rule, RejectReason::Closed) {
            Admission::Admitted => return false,
            Admission::Overflow(other, _) => {
                self.move_unanswered(slot, other, cause, Admission::Admitted);
            }
            _ if self.is_asynchronous_conversation(slot) => return false,
            Admission::AsCallback(_) if !self.is_conversation(slot) => {
                self.convert_to_callback(slot, Some(cause));
                self.return_to_queue(slot);
            }
            Admission::AsCallback(_) | Admission::NotAdmitted(_) => {
                self.stop_waiting(slot);
                self.close_unanswered(slot, Outcome::Flushed);
            }
        }
        true
    }

    /// Rejects an `empty` rule that names an unknown queue, or the queue `own` itself.
    pub(crate) fn check_empty_rule(
        &self,
        own: &QueueId,
        rule: Option<&Overflow>,
    ) -> Result<(), Rejection> {
        match rule {
            Some(Overflow::Queue(to)) if to == own => {
                Err(Rejection::InvalidConfig { what: "a queue overflows into itself" })
            }
            Some(Overflow::Queue(to)) => self.find_queue(to).map(drop),
            _ => Ok(()),
        }
    }

    /// Starts the periodic check for the contacts that were waiting before `queue` got its rule.
    pub(crate) fn schedule_empty_checks(&mut self, queue: Slot<Queue>) {
        for contact in self.contacts_of(queue) {
            if self.contacts.get(contact).stage == Stage::Queued {
                self.refresh_demand(contact);
            }
        }
    }
}

/// Returns whether customers of `channel` wait on the line.
fn is_real_time(channel: Channel) -> bool {
    matches!(channel, Channel::Voice | Channel::Chat)
}

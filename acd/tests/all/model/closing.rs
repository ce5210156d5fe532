//! Closing of contacts.

use acd::config::ServiceTarget;
use acd::event::{ContactEvent, OfferEnd};
use acd::ids::{ContactId, PrincipalId, QueueId};
use acd::metrics::QueueCounters;
use acd::record::{ContactRecord, Outcome as Ending};
use acd::rejection::{ContactNow, Rejection};
use acd::time::Millis;

use super::entities::{ClosedEntry, Stage};
use super::metrics::{WaitEnd, count_abandoned, count_unserved};
use super::{Model, unknown_object};

impl Model {
    pub fn close(&mut self, id: &ContactId, outcome: Ending) {
        let now = self.now;
        let wrap_up = match self.c(id).stage {
            Stage::WrapUp { since } => now.since(since),
            _ => Millis::ZERO,
        };
        let with = self.c(id).with.clone();
        if with.is_some() {
            self.count_handled(id, wrap_up);
            self.release(id);
        }
        // End the contact's consultations, unless they are connected.
        self.withdraw_consultations(id);
        let contact = self.contacts.remove(id).expect("a live contact");
        if let Some(parent) = contact.consult_of.as_ref().and_then(|p| self.contacts.get_mut(p)) {
            parent.consults.retain(|consult| consult != id);
        }
        let customer = contact.clone();
        let is_passed_out = contact.transferred_out && outcome == Ending::Handled;
        let outcome = if is_passed_out { Ending::PassedOut } else { outcome };
        let agent = with.as_ref().map(|w| w.agent.clone());
        let token = with.as_ref().map(|w| w.token);
        let written = contact.all_notes().written();
        let chunks = contact.chunk_summary().map(Box::new);
        self.closed.push(ClosedEntry {
            id: id.clone(),
            seq: contact.seq,
            ingress: contact.ingress.clone(),
            arrived: contact.arrived,
            closed: now,
            request: contact.request,
            channel: contact.channel,
            outcome,
            token,
            agent: agent.clone(),
        });
        // The last agent's disposition takes precedence over earlier ones.
        let mut notes: Vec<_> =
            contact.earlier.iter().map(|e| (e.disposition.clone(), e.resolved)).collect();
        notes.push((contact.disposition, contact.resolved));
        let disposition = notes.iter().filter_map(|note| note.0.clone()).next_back();
        let resolved = notes.iter().filter_map(|note| note.1).next_back();
        let spent = contact.earlier.iter().map(|earlier| {
            let mut all = self.agents.values().flat_map(|agent| &agent.transferred);
            let ongoing = all.find(|transferred| transferred.token == earlier.token);
            ongoing.map_or(earlier.wrap_up.0, |transferred| now.since(transferred.since).0)
        });
        let wrap_up = Millis(wrap_up.0 + spent.sum::<u64>());
        let mut record = ContactRecord {
            contact: id.clone(),
            seq: acd::ids::Seq(contact.seq),
            channel: contact.channel,
            priority: contact.priority,
            ingress: contact.ingress,
            site: contact.site,
            queue: contact.queue,
            agent,
            agent_site: with.map(|w| w.site),
            token,
            outcome,
            arrived: contact.arrived,
            entered_queue: contact.entered_queue,
            answered: contact.answered,
            closed: now,
            talk: Millis(contact.talk + contact.talk_here),
            hold: Millis(contact.hold + contact.hold_here),
            wrap_up,
            transfers: contact.transfers,
            failed_offers: contact.failed_offers,
            disposition: disposition.clone(),
            resolved,
            recording: contact.recording,
            consult_of: contact.consult_of,
            attributes: contact.attributes,
            passages: chunks,
            way: contact.history[contact.recorded..].to_vec(),
            notes: written,
            origin: contact.origin,
            targets: Vec::new(),
            about: contact.about,
            conversation: None,
            script: None,
        };
        if let Some(who) = contact.erased {
            self.anonymise(&mut record, who);
        }
        if self.feature_level >= 3 {
            // A deleted queue gets a target that cannot be met.
            let (within, short_abandon) = (Millis::ZERO, Millis::ZERO);
            let gone = ServiceTarget { percent: 1, within, short_abandon };
            let (channel, level) = (record.channel, self.feature_level);
            let target =
                |id: &QueueId| self.queues.get(id).map_or(gone, |q| q.target(channel, level));
            record.targets = record.queues().into_iter().map(target).collect();
        }
        self.emit_contact_event(id, ContactEvent::Closed(Box::new(record)));
        for (code, was_resolved) in notes {
            let other_subject = code.is_some() && code != disposition;
            if other_subject || was_resolved.is_some() && was_resolved != resolved {
                self.emit_disposition(id, code, was_resolved);
            }
        }
        self.release_callbacks(&customer);
    }

    /// Cancels a contact's unanswered consultations.
    pub fn withdraw_consultations(&mut self, id: &ContactId) {
        for consult in self.c(id).consults.clone() {
            self.end_consultation(&consult);
        }
    }

    pub fn close_unanswered(&mut self, id: &ContactId, outcome: Ending) {
        let contact = self.c(id);
        let (queue, site) = (contact.queue.clone(), contact.site.clone());
        let target = self.queues[&queue].target(contact.channel, self.feature_level);
        let waited = self.now.since(contact.entered_queue);
        let knows_closed = self.feature_level >= 4;
        let add = |c: &mut QueueCounters| match outcome {
            Ending::Abandoned => count_abandoned(c, waited, target.within, target.short_abandon),
            Ending::WaitedTooLong | Ending::TurnedAwayFull => {
                count_unserved(c, waited, WaitEnd::Rejected);
            }
            Ending::TurnedAwayClosed | Ending::Flushed => {
                count_unserved(c, waited, WaitEnd::Rejected);
                c.closed += u32::from(knows_closed);
            }
            Ending::Discarded => {}
            _ => count_unserved(c, waited, WaitEnd::Lost),
        };
        if self.is_customer(id) {
            self.count_queue(&queue, add);
            self.count_site(&site, add);
            self.count_drill(add);
        }
        self.close(id, outcome);
    }

    /// Closes a contact that is waiting or offered.
    pub fn close_before_answer(&mut self, id: &ContactId, outcome: Ending, end: OfferEnd) {
        if self.c(id).is_before_answer() {
            self.end_offer(id, end);
        }
        self.close_unanswered(id, outcome);
    }

    /// Counts a contact as handled by its current agent, adding its talk, hold and `wrap_up` time
    /// to the statistics.
    pub fn count_handled(&mut self, id: &ContactId, wrap_up: Millis) {
        if self.c(id).is_outbound() && !self.c(id).is_external_consultation() {
            let contact = self.c(id).clone();
            let spent = contact.talk_here + contact.hold_here + wrap_up.0;
            let agent = contact.with.expect("an agent").agent;
            return self.count_outbound(&contact.queue, &agent, |c| {
                c.handling_ms += spent;
                c.talk_ms += contact.talk_here;
            });
        }
        if !self.is_customer(id) {
            return;
        }
        let contact = self.c(id);
        let (talk, hold) = (contact.talk_here, contact.hold_here);
        let (queue, with) = (contact.queue.clone(), contact.with.clone().expect("an agent"));
        let add = |c: &mut QueueCounters| {
            c.handled += 1;
            c.talk_ms += talk;
            c.hold_ms += hold;
            c.wrap_up_ms += wrap_up.0;
        };
        self.count_queue(&queue, add);
        self.count_site(&with.site, add);
        self.count_agent(&with.agent, |c| {
            c.handled += 1;
            c.talk_ms += talk;
            c.hold_ms += hold;
            c.wrap_up_ms += wrap_up.0;
        });
    }

    /// Checks that `who` is the ingress that owns or owned the contact, and returns whether the
    /// contact is live.
    pub fn check_contact_owner(
        &mut self,
        who: &PrincipalId,
        id: &ContactId,
    ) -> Result<bool, Rejection> {
        self.fire_overdue_contact(id);
        if let Some(contact) = self.contacts.get(id) {
            self.check_owner(who, contact.ingress.as_str())?;
            return Ok(true);
        }
        if let Some(closed) = self.find_closed(id) {
            self.check_owner(who, closed.ingress.as_str())?;
        }
        Ok(false)
    }

    pub fn closed_or_unknown(&self, id: &ContactId) -> Rejection {
        match self.find_closed(id) {
            Some(_) => Rejection::StaleToken { contact: id.clone(), now: ContactNow::Closed },
            None => unknown_object("contact", id.as_str()),
        }
    }
}

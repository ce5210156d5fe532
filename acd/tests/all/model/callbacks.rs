//! Callbacks, opening hours and admission to closed queues.

use acd::channel::{Channel, Medium};
use acd::config::{CallbackRules, Overflow, PhoneNumber};
use acd::contact::Callback;
use acd::event::{ContactEvent, ObjectKind, OfferEnd, OverflowCause};
use acd::ids::{ContactId, PrincipalId, QueueId, Revision, SiteId};
use acd::limits;
use acd::record::{Outcome as Ending, RejectReason};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use prost::Message;
use proto::stored::v1;

use super::config::check_revision;
use super::entities::{Contact, CreateRequest, Stage};
use super::sites::is_out_of_service;
use super::waiting::takes_callbacks;
use super::{Model, Outcome, unknown_object};

/// A queue's admission decision for an arriving contact.
#[derive(Clone)]
pub enum Admission {
    Admitted,
    Other(QueueId, OverflowCause),
    Callback(OverflowCause),
    Rejected,
}

impl Model {
    fn has_hours_at(&self, queue: &QueueId, at: LogTime) -> bool {
        let calendar = self.queues[queue].config.calendar.as_ref().map(|id| &self.calendars[id]);
        calendar.is_none_or(|calendar| {
            let hours = &calendar.config;
            at >= hours.covers_until || hours.open.iter().any(|i| i.start <= at && at < i.end)
        })
    }

    /// Returns the first instant at or after `from` at which the queue is known to be open.
    fn next_opening(&self, queue: &QueueId, from: LogTime) -> LogTime {
        let closed_until = self.queues[queue].closed_until;
        let mut instants = vec![from];
        instants.extend(closed_until);
        if let Some(id) = &self.queues[queue].config.calendar {
            let hours = &self.calendars[id].config;
            instants.push(hours.covers_until);
            instants.extend(hours.open.iter().map(|i| i.start));
        }
        let is_open = |at: &LogTime| {
            *at >= from
                && closed_until.is_none_or(|until| *at >= until)
                && self.has_hours_at(queue, *at)
        };
        instants.into_iter().filter(is_open).min().expect("every queue opens")
    }

    /// Returns the time at which a pending callback's queue next closes. Returns `None` if
    /// `contact` is not a pending callback or its queue is already outside its opening hours.
    pub fn closing_time(&self, contact: &Contact) -> Option<LogTime> {
        let queue = &contact.queue;
        if self.feature_level < 3
            || contact.queueing_channel() != Channel::Callback
            || !self.has_hours_at(queue, self.now)
        {
            return None;
        }
        let hours = &self.calendars[self.queues[queue].config.calendar.as_ref()?].config;
        let ends = hours.open.iter().map(|i| i.end);
        ends.filter(|end| *end > self.now && !self.has_hours_at(queue, *end)).min()
    }

    pub fn hold_if_closed(&mut self, id: &ContactId) -> bool {
        let contact = self.c(id);
        if self.feature_level < 3 || contact.queueing_channel() != Channel::Callback {
            return false;
        }
        let opens = self.next_opening(&contact.queue, self.now);
        if opens == self.now {
            return false;
        }
        self.cm(id).callback.get_or_insert_default().held = true;
        self.schedule(id, opens);
        true
    }

    pub fn review_callbacks(&mut self, queue: &QueueId) {
        if self.feature_level < 3 {
            return;
        }
        for contact in self.select_contacts(|c| c.queue == *queue, Contact::queue_position) {
            let found = self.c(&contact);
            if found.stage == Stage::Queued && found.queueing_channel() == Channel::Callback {
                self.start_waiting(&contact);
            } else {
                self.review_held(&contact);
            }
        }
    }

    /// Converts existing callbacks when the cluster is upgraded to feature level 3: records whether
    /// each customer is connected, applies opening hours, and requeues stranded callbacks whose
    /// ingress is connected.
    pub fn migrate_callbacks(&mut self) {
        let callbacks = self.contacts.values_mut().filter(|c| c.channel == Channel::Callback);
        callbacks.for_each(|contact| {
            let on_the_line = contact.is_live() || contact.consult_of.is_some();
            let callback = contact.callback.get_or_insert_default();
            (callback.had_called, callback.on_the_line) = (true, on_the_line);
        });
        let mut queues: Vec<_> = self.queues.values().collect();
        queues.sort_by_key(|queue| queue.seq);
        let queues: Vec<_> = queues.into_iter().map(|queue| queue.config.id.clone()).collect();
        queues.iter().for_each(|queue| self.review_callbacks(queue));
        for id in self.select_contacts(|c| c.stage == Stage::Stranded, Contact::queue_position) {
            let Some(contact) = self.contacts.get(&id) else { continue };
            if contact.queueing_channel() != Channel::Callback {
                continue;
            }
            if self.is_ingress_lost(&contact.ingress.clone()) {
                self.strand(&id);
            } else {
                self.emit_contact_event(&id, ContactEvent::Resumed);
                self.return_to_queue(&id);
            }
        }
    }

    pub fn review_held(&mut self, id: &ContactId) {
        let contact = self.c(id);
        let Stage::Scheduled { until } = contact.stage else { return };
        if contact.callback.is_none_or(|callback| !callback.held) {
            return;
        }
        let opens = self.next_opening(&contact.queue, self.now).max(self.now.plus(Millis(1)));
        if opens != until {
            self.schedule(id, opens);
        }
    }

    pub fn withdraw_callback(&mut self, who: &PrincipalId, id: &ContactId) -> Outcome {
        if !self.check_contact_owner(who, id)? {
            let existing = self.find_closed(id).is_some();
            return if existing {
                Ok(Reply::Done)
            } else {
                Err(unknown_object("contact", id.as_str()))
            };
        }
        if self.c(id).is_live() || self.c(id).queueing_channel() != Channel::Callback {
            return Err(self.wrong_state(id));
        }
        self.close_before_answer(id, Ending::Withdrawn, OfferEnd::Abandoned);
        Ok(Reply::Done)
    }

    /// Schedules a callback at `at` that the agent handling contact `id` has promised to its
    /// customer. `callback` is the new contact's id.
    pub fn schedule_agent_callback(
        &mut self,
        id: &ContactId,
        callback: ContactId,
        at: LogTime,
        number: Option<PhoneNumber>,
    ) -> Outcome {
        let request = CreateRequest::AgentCallback(id.clone(), at, number.clone());
        if let Some(repeat) = self.retry_reply(&callback, &request)? {
            return Ok(repeat);
        }
        let customer = self.c(id).clone();
        if customer.channel.medium() != Medium::Voice || customer.consult_of.is_some() {
            return Err(Rejection::WrongState { contact: id.clone(), state: "no call" });
        }
        let config = self.queues[&customer.queue].config.clone();
        if !config.channels.contains(Channel::Callback) {
            return Err(Rejection::ChannelNotTaken { queue: config.id.as_str().into() });
        }
        let wait = at.since(self.now).0;
        if wait > limits::DURATION_MAX.0 {
            let max = limits::DURATION_MAX.0;
            return Err(Rejection::OutOfRange { what: "time", value: wait, min: 0, max });
        }
        if self.feature_level >= 4 && at > self.now && self.next_opening(&customer.queue, at) != at
        {
            return Err(self.closed_rejection(&customer.queue));
        }
        let mut existing =
            v1::Attributes::decode(customer.attributes.as_bytes()).expect("attributes").items;
        let was_called =
            |item: &&v1::Attribute| customer.channel == Channel::Outgoing && item.name == "to";
        let called = existing.iter().find(was_called).map(|item| item.value.clone());
        if let Some(value) = number.map(|number| number.as_str().to_owned()).or(called) {
            existing.insert(0, v1::Attribute { name: "callback".into(), value });
        }
        let attributes = Attributes::new(&v1::Attributes { items: existing }.encode_to_vec())?;

        let Contact { queue, site, ingress, priority, requirements, with, erased, .. } = customer;
        let agent = with.expect("an agent").agent;
        let from = at.max(self.now);
        let reply = self.create(Contact {
            priority,
            requirements,
            attributes,
            effective_arrival: self.now.0 as i64 - config.head_start(priority).0 as i64,
            preferred: Some((agent, from.plus(config.preferred_wait))),
            callback: Some(Callback { had_called: true, ..Callback::default() }),
            erased,
            ..self.blank_contact(callback.clone(), Channel::Callback, queue, site, ingress, request)
        });
        if at > self.now {
            self.schedule(&callback, at);
        } else if self.lacks_ingress(&callback) {
            self.strand(&callback);
        } else {
            self.start_waiting(&callback);
        }
        Ok(reply)
    }

    /// Requeues the callbacks that were waiting for `ingress` to reconnect. If `ingress` is a PBX
    /// connector, it also takes over callbacks that disconnected ingresses have left behind.
    pub fn resume_callbacks(&mut self, ingress: &PrincipalId) {
        if self.feature_level < 3 {
            return;
        }
        let is_attached = self.ingresses.get(ingress).is_some_and(|nodes| !nodes.is_empty());
        let site_name = self.connector_site(ingress).filter(|_| is_attached);
        if site_name.is_some() {
            self.expedite_callbacks(ingress);
        }
        let waits = |c: &Contact| {
            let is_stranded =
                c.stage == Stage::Stranded && c.queueing_channel() == Channel::Callback;
            let is_left = c.deadline.is_some_and(|deadline| deadline >= c.wait_deadline)
                && self.attended() >= c.callback.unwrap_or_default().called_until
                && self.is_replaceable(&c.ingress);
            is_stranded && (c.ingress == *ingress || site_name.is_some() && is_left)
        };
        for id in self.select_contacts(waits, Contact::queue_position) {
            if !self.contacts.contains_key(&id) {
                continue;
            }
            if self.c(&id).ingress != *ingress {
                let site = site_name.clone().expect("the connector has a site");
                self.assign_connector(&id, ingress.clone(), site);
            }
            self.emit_contact_event(&id, ContactEvent::Resumed);
            self.return_to_queue(&id);
        }
    }

    /// Brings forward to one minute from now the retry of each callback that `connector` was
    /// dialling when it disconnected. Called when the connector reattaches.
    fn expedite_callbacks(&mut self, connector: &PrincipalId) {
        let soon = self.now.plus(limits::NO_LINE_FOR);
        let waits = |c: &Contact| {
            let has_hung_up = c.callback.is_some_and(|callback| callback.hung_up);
            let is_later = c.unreported_retry_time().is_some_and(|until| until > soon);
            c.ingress == *connector && !has_hung_up && is_later
        };
        for id in self.select_contacts(waits, Contact::queue_position) {
            self.schedule(&id, soon);
        }
    }

    /// Returns whether any PBX connector may take over the callbacks of `ingress`, because
    /// `ingress` is itself a connector or can no longer reconnect.
    pub fn is_replaceable(&self, ingress: &PrincipalId) -> bool {
        let held = self.roles_of(ingress);
        let may_come_back = held.contains(Role::Ingress) || held.contains(Role::Gateway);
        self.connector_site(ingress).is_some() || !may_come_back
    }

    /// Returns whether another PBX connector may now take over a callback whose own ingress is
    /// disconnected.
    pub fn can_change_connector(&self, id: &ContactId) -> bool {
        let contact = self.c(id);
        let is_callback =
            self.feature_level >= 3 && contact.queueing_channel() == Channel::Callback;
        is_callback && self.attended() < contact.wait_deadline
    }

    /// Handles an operator's confirmation that the lost PBX `connectors` have no calls in progress.
    /// The callbacks that they were dialling are rescheduled, on another connector if possible.
    pub fn release_calls(&mut self, connectors: &[PrincipalId]) {
        let may_talk = |c: &Contact| {
            let called_until = c.callback.unwrap_or_default().called_until;
            connectors.contains(&c.ingress) && called_until.0 > 0
        };
        for id in self.select_contacts(may_talk, Contact::queue_position) {
            let contact = self.c(&id).clone();
            let callback = self.cm(&id).callback.get_or_insert_default();
            callback.called_until = Default::default();
            let has_hung_up = callback.hung_up;
            self.on_possible_hang_up(&id);
            let is_called = match contact.stage {
                Stage::Accepted | Stage::Stranded => true,
                Stage::Scheduled { .. } => {
                    contact.unreported_retry_time().is_some() && !has_hung_up
                }
                _ => false,
            };
            if contact.stage == Stage::Accepted {
                self.end_offer(&id, OfferEnd::IngressLost);
            }
            if is_called {
                self.assign_next_connector(&id);
                self.schedule(&id, self.now.plus(limits::NO_LINE_FOR));
            }
        }
    }

    /// Reassigns a callback to the next attached PBX connector, round-robin by name, and returns
    /// whether it was reassigned. Connectors at out-of-service sites are used only if there is no
    /// other.
    pub fn assign_next_connector(&mut self, id: &ContactId) -> bool {
        let own = self.c(id).ingress.clone();
        if !self.is_replaceable(&own) {
            return false;
        }
        let attached = self.ingresses.iter().filter(|(_, nodes)| !nodes.is_empty());
        let all: Vec<_> = attached
            .filter_map(|(name, _)| Some((name.clone(), self.connector_site(name)?)))
            .collect();
        let (before, after): (Vec<_>, Vec<_>) = all.into_iter().partition(|(name, _)| *name < own);
        let circle: Vec<_> = after.into_iter().chain(before).filter(|(n, _)| *n != own).collect();
        let in_service = circle.iter().find(|(_, site)| !is_out_of_service(self.sites[site].state));
        let Some((next, site)) = in_service.or(circle.first()).cloned() else { return false };
        self.assign_connector(id, next, site);
        true
    }

    fn assign_connector(&mut self, id: &ContactId, to: PrincipalId, site: SiteId) {
        let contact = self.cm(id);
        (contact.ingress, contact.site) = (to, site);
    }

    /// Counts a failed attempt to call a customer back. Schedules a retry, or closes the callback
    /// as unreached if the queue allows no more attempts.
    pub fn count_failed_attempt(&mut self, id: &ContactId) {
        self.end_offer(id, OfferEnd::BridgeFailed);
        let CallbackRules { attempts, pause } = self.queues[&self.c(id).queue].callbacks;
        let callback = self.cm(id).callback.get_or_insert_default();
        callback.attempts += 1;
        if callback.attempts < attempts {
            self.schedule(id, self.now.plus(pause));
        } else {
            self.close_unanswered(id, Ending::Unreached);
        }
    }

    pub fn put_callbacks(
        &mut self,
        id: &QueueId,
        rules: CallbackRules,
        expected: Option<Revision>,
    ) -> Outcome {
        let rules = rules.normalise()?;
        check_revision(id.as_str(), expected, Some(self.find_queue(id)?.revision))?;
        let queue = self.qm(id);
        queue.callbacks = rules;
        queue.revision += 1;
        let revision = queue.revision;
        self.emit_revised(ObjectKind::Queue, id.as_str(), revision)
    }

    // -- Admission --------------------------------------------------------------------------------

    /// Decides whether `queue` admits a new contact on `channel` or, being closed or full,
    /// redirects it, converts it to a callback or rejects it.
    pub fn admit(&self, queue: &QueueId, channel: Channel) -> Admission {
        let Some(why) = self.rejection_cause(queue) else { return Admission::Admitted };
        let config = &self.queues[queue].config;
        let (rule, cause) = match why {
            RejectReason::Closed => (&config.closed, OverflowCause::Closed),
            RejectReason::Full => (&config.overflow, OverflowCause::Full),
        };
        match rule {
            _ if self.feature_level >= 3
                && why == RejectReason::Closed
                && channel == Channel::Callback =>
            {
                Admission::Admitted
            }
            Overflow::Callback if channel == Channel::Callback => Admission::Admitted,
            Overflow::Callback if takes_callbacks(config, channel) => Admission::Callback(cause),
            Overflow::Queue(other) if self.has_room(other, channel) => {
                Admission::Other(other.clone(), cause)
            }
            _ => Admission::Rejected,
        }
    }

    /// Decides whether the queue `to` admits a contact that is moved from the queue `from`. A full
    /// queue admits it; a closed queue applies its out-of-hours rule, but never redirects back to
    /// `from`.
    pub fn admit_from(&self, from: &QueueId, to: &QueueId, channel: Channel) -> Admission {
        let is_closed = self.rejection_cause(to) == Some(RejectReason::Closed);
        if self.feature_level < 3 || !is_closed {
            return Admission::Admitted;
        }
        match self.admit(to, channel) {
            Admission::Other(other, _) if other == *from => Admission::Rejected,
            admission => admission,
        }
    }

    pub fn apply_admission(
        &mut self,
        id: &ContactId,
        to: &QueueId,
        cause: OverflowCause,
        admission: Admission,
    ) {
        match admission {
            Admission::Admitted => self.overflow_to(id, to, cause),
            Admission::Other(other, why) => self.overflow_to(id, &other, why),
            Admission::Callback(why) => {
                self.overflow_to(id, to, cause);
                self.become_callback(id, Some(why));
            }
            Admission::Rejected => panic!("no contact passes a shut door"),
        }
    }

    /// Moves an unanswered contact to the queue `to` as `admission` directs, withdrawing any
    /// pending offer.
    pub fn move_unanswered(
        &mut self,
        id: &ContactId,
        to: &QueueId,
        cause: OverflowCause,
        admission: Admission,
    ) {
        let stage = self.c(id).stage;
        if self.c(id).is_before_answer() {
            self.end_offer(id, OfferEnd::Withdrawn);
        }
        self.apply_admission(id, to, cause, admission);
        let is_callback =
            self.feature_level >= 3 && self.c(id).queueing_channel() == Channel::Callback;
        let stays = match stage {
            Stage::Scheduled { .. } => true,
            Stage::Stranded => !is_callback,
            _ => false,
        };
        if stays {
            self.review_held(id);
        } else {
            self.return_to_queue(id);
        }
    }

    /// Shortens the maximum wait of a contact that was transferred to a specific agent in a closed
    /// queue, to the preferred-agent wait plus one offer timeout. E-mails and messages are exempt.
    pub fn limit_wait(&mut self, id: &ContactId) {
        let queue = self.c(id).queue.clone();
        let is_written = matches!(self.c(id).channel, Channel::Email | Channel::Message);
        let is_closed = self.rejection_cause(&queue) == Some(RejectReason::Closed);
        if self.feature_level >= 3 && is_closed && !is_written {
            let config = &self.queues[&queue].config;
            let longest = Millis(config.preferred_wait.0 + config.offer_timeout.0);
            let deadline = self.attended_in(longest).min(self.c(id).wait_deadline);
            self.cm(id).wait_deadline = deadline;
        }
    }

    pub fn closed_rejection(&self, queue: &QueueId) -> Rejection {
        Rejection::QueueClosed { queue: queue.as_str().into() }
    }
}

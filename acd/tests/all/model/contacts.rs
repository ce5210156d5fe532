//! Ingress commands about contacts.

use acd::channel::Channel;
use acd::command::{ContactCommand, Enqueue};
use acd::config::Overflow;
use acd::event::{ContactEvent, Event, OfferEnd, OverflowCause};
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::ids::{ContactId, OfferToken, PrincipalId, QueueId};
use acd::limits;
use acd::record::{Outcome as Ending, RejectReason};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use acd::time::{LogTime, Millis};
use prost::Message;
use proto::stored::v1;

use super::callbacks::Admission;
use super::entities::{Contact, CreateRequest, Stage};
use super::waiting::takes_callbacks;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn contact_command(
        &mut self,
        who: &PrincipalId,
        reason: Option<&Label>,
        command: ContactCommand,
    ) -> Outcome {
        match command {
            ContactCommand::Enqueue(enqueue) => self.enqueue(who, enqueue),
            ContactCommand::HangUp { contact } | ContactCommand::Interrupted { contact } => {
                self.hang_up(who, &contact)
            }
            ContactCommand::ReportControls { .. }
            | ContactCommand::LeaveQueue { .. }
            | ContactCommand::FinishFlow { .. } => unreachable!("the model has no PBX state"),
            ContactCommand::ReportIvrSession { .. } => unreachable!("the model has no IVR"),
            ContactCommand::Dismiss { .. } => unreachable!("the model has no stored records"),
            ContactCommand::ReportCaller { .. } | ContactCommand::ScreenRescues { .. } => {
                unreachable!("the model has no complete telephone numbers")
            }
            ContactCommand::Bridged { contact, token } => self.on_bridged(who, &contact, token),
            ContactCommand::BridgeFailed { contact, token } => {
                self.on_bridge_failed(who, &contact, token, None)
            }
            ContactCommand::BridgeFailedBecause { contact, token, why } => {
                self.on_bridge_failed(who, &contact, token, Some(why))
            }
            ContactCommand::WithdrawCallback { contact } => self.withdraw_callback(who, &contact),
            ContactCommand::RequestCallback { contact, not_before } => {
                self.request_callback(who, &contact, not_before)
            }
            ContactCommand::SetRecording { contact, reference } => {
                let what = ContactEvent::RecordingSet { reference: reference.clone() };
                match self.check_contact_owner(who, &contact)? {
                    true if self.is_called_by_another(who, &contact) => return Ok(Reply::Done),
                    true => {}
                    false if self.feature_level >= 3 => {
                        let erased = self.erased.1.values_mut();
                        let mut erased: Vec<_> =
                            erased.filter(|(_, _, contacts)| contacts.contains(&contact)).collect();
                        for (_, recordings, _) in &mut erased {
                            recordings.retain(|existing| *existing != reference);
                            recordings.insert(0, reference.clone());
                        }
                        if !erased.is_empty() {
                            return Ok(Reply::Done);
                        }
                        self.events.push(Event::Contact { contact, what });
                        return Ok(Reply::Done);
                    }
                    false => return Err(self.closed_or_unknown(&contact)),
                }
                self.cm(&contact).recording = Some(reference);
                self.emit_contact_event(&contact, what);
                Ok(Reply::Done)
            }
            ContactCommand::RecordCsat { score, .. } if score > 100 => {
                let value = u64::from(score);
                Err(Rejection::OutOfRange { what: "CSAT score", value, min: 0, max: 100 })
            }
            ContactCommand::RecordCsat { contact, score } => {
                // The owner of a closed contact is remembered only for a while.
                self.check_contact_owner(who, &contact)?;
                let what = ContactEvent::CsatReceived { score };
                self.events.push(Event::Contact { contact, what });
                Ok(Reply::Done)
            }
            ContactCommand::Attach { ingress, node } => self.attach(who, ingress, node),
            ContactCommand::Detach { ingress, node } => {
                self.check_stream(who, &ingress)?;
                self.lose_stream(&ingress, node);
                Ok(Reply::Done)
            }
            ContactCommand::Reattach { contacts } => self.reattach(who, &contacts),
            ContactCommand::Move { contact, to } => self.move_contact(&contact, &to),
            ContactCommand::Remove { contact } => {
                self.fire_overdue_contact(&contact);
                self.check_waiting(&contact)?;
                self.close_before_answer(&contact, Ending::Removed, OfferEnd::Withdrawn);
                Ok(Reply::Done)
            }
            ContactCommand::Overhear { contact, phone, how } => {
                self.monitor(who, reason, &contact, phone, how)
            }
            ContactCommand::PlayRecording { contact, recording, phone } => {
                self.play_recording(who, reason, contact, recording, phone)
            }
            ContactCommand::ListenerCalled { contact, phone, outcome } => {
                self.find_site(&phone.site)?;
                self.emit_contact_event(&contact, ContactEvent::ListenerCalled { phone, outcome });
                Ok(Reply::Done)
            }
            ContactCommand::Update { contact, priority, queue, .. } => {
                self.update(who, &contact, priority, queue)
            }
            ContactCommand::Discard { contact } => self.discard(who, &contact),
            ContactCommand::Annotate { .. } | ContactCommand::RecordSurvey { .. } => {
                unreachable!("annotations and surveys do not affect routing")
            }
            ContactCommand::PickUp { .. } | ContactCommand::SetQueueOpen { .. } => {
                unreachable!("the generator sends no phone features")
            }
            ContactCommand::OnTheLine { contact, number, stays } => {
                self.update_call_lease(contact, number.as_str().to_owned(), stays);
                Ok(Reply::Done)
            }
        }
    }

    fn enqueue(&mut self, who: &PrincipalId, command: Enqueue) -> Outcome {
        let what = match command.asked_for.filter(|_| self.feature_level >= 3) {
            // Only this field identifies the request.
            Some(asked_for) => {
                let any = QueueId::new("any").expect("a slug");
                let blank = Enqueue::new(command.contact.clone(), any, Channel::Voice);
                Enqueue { asked_for: Some(asked_for), ..blank }
            }
            None => Enqueue { asked_for: None, ..command.clone() },
        };
        let request = CreateRequest::Enqueue(who.clone(), what);
        if let Some(repeat) = self.retry_reply(&command.contact, &request)? {
            return Ok(repeat);
        }
        let Enqueue { contact: id, queue, channel, priority, preferred, .. } = command;
        let config = self.find_queue(&queue)?.config.clone();
        if !config.channels.contains(channel) {
            return Err(Rejection::ChannelNotTaken { queue: queue.as_str().into() });
        }
        let own_site = self.principals.get(who).and_then(|p| p.site.clone());
        let site = command.site.or(own_site).ok_or(Rejection::NoSite)?;
        self.find_site(&site)?;
        let mut requirements = command.requirements.to_vec();
        requirements.sort();
        if requirements.len() > limits::REQUIREMENTS_MAX {
            let max = limits::REQUIREMENTS_MAX as u64;
            return Err(Rejection::LimitReached { what: "required skills", max });
        }
        if let Some(twice) = requirements.windows(2).find(|w| w[0].skill == w[1].skill) {
            let id = twice[0].skill.as_str().into();
            return Err(Rejection::NamedTwice { what: "skill", id });
        }
        if let Some(r) = requirements.iter().find(|r| !self.skills.contains_key(&r.skill)) {
            return Err(unknown_object("skill", r.skill.as_str()));
        }
        if let Some(agent) = &preferred {
            self.find_agent(agent)?;
        }
        let too_long = |value: u64| Rejection::OutOfRange {
            what: "duration",
            value,
            min: 0,
            max: limits::DURATION_MAX.0,
        };
        if let Some(wait) = command.preferred_wait.filter(|w| *w > limits::DURATION_MAX) {
            return Err(too_long(wait.0));
        }
        let later = command.not_before.filter(|at| *at > self.now);
        if let Some(at) = later {
            if channel != Channel::Callback {
                return Err(Rejection::InvalidConfig { what: "only callbacks can be scheduled" });
            }
            if at.since(self.now) > limits::DURATION_MAX {
                return Err(too_long(at.since(self.now).0));
            }
        }
        // A callback waits for a closed queue to open.
        let waits_for = |why: &RejectReason| {
            self.feature_level < 3 || channel != Channel::Callback || *why != RejectReason::Closed
        };
        let obstacle = self.rejection_cause(&queue).filter(waits_for).filter(|_| later.is_none());
        self.on_ingress_seen(who);
        let head_start = config.head_start(priority);
        let reply = self.create(Contact {
            requirements,
            attributes: command.attributes,
            priority,
            effective_arrival: self.now.0 as i64 - head_start.0 as i64,
            ..self.blank_contact(id.clone(), channel, queue.clone(), site, who.clone(), request)
        });
        if let Some(why) = obstacle {
            let (overflow, cause) = match why {
                RejectReason::Closed => (config.closed.clone(), OverflowCause::Closed),
                RejectReason::Full => (config.overflow.clone(), OverflowCause::Full),
            };
            let turned_away = match overflow {
                Overflow::Callback if channel == Channel::Callback => false,
                Overflow::Callback if takes_callbacks(&config, channel) => {
                    self.become_callback(&id, Some(cause));
                    false
                }
                // Overflow is a single hop, and happens only if the target queue has room.
                Overflow::Queue(other) if self.has_room(&other, channel) => {
                    self.overflow_to(&id, &other, cause);
                    false
                }
                _ => true,
            };
            if turned_away {
                let outcome = match why {
                    RejectReason::Closed => Ending::TurnedAwayClosed,
                    RejectReason::Full => Ending::TurnedAwayFull,
                };
                self.close_unanswered(&id, outcome);
                return Ok(Reply::TurnedAway { why });
            }
        }
        if let Some(agent) = preferred {
            let wait = command.preferred_wait.unwrap_or(config.preferred_wait);
            self.cm(&id).preferred = Some((agent, later.unwrap_or(self.now).plus(wait)));
        }
        self.on_customer_connected(&id);
        match later {
            Some(until) => self.schedule(&id, until),
            None => self.start_waiting(&id),
        }
        Ok(reply)
    }

    pub fn has_room(&self, queue: &QueueId, channel: Channel) -> bool {
        let accepts_channel =
            self.queues.get(queue).is_some_and(|q| q.config.channels.contains(channel));
        accepts_channel && self.rejection_cause(queue).is_none()
    }

    pub fn rejection_cause(&self, id: &QueueId) -> Option<RejectReason> {
        let queue = &self.queues[id];
        let now = self.now;
        let out_of_hours = queue.config.calendar.as_ref().is_some_and(|calendar| {
            let calendar = &self.calendars[calendar].config;
            now < calendar.covers_until
                && !calendar.open.iter().any(|i| i.start <= now && now < i.end)
        });
        if out_of_hours || queue.closed_until.is_some() {
            return Some(RejectReason::Closed);
        }
        (self.length_of(id) >= queue.config.length_max).then_some(RejectReason::Full)
    }

    /// Detects a retry of the `request` that created contact `id`, and returns the original reply.
    /// Returns `None` if the id is unused, and an error if a different request used it.
    pub fn retry_reply(
        &self,
        id: &ContactId,
        request: &CreateRequest,
    ) -> Result<Option<Reply>, Rejection> {
        let reply = |seq, arrived| Reply::Enqueued { seq: acd::ids::Seq(seq), arrived };
        let (first, answer) = if let Some(live) = self.contacts.get(id) {
            (&live.request, reply(live.seq, live.arrived))
        } else if let Some(closed) = self.find_closed(id) {
            let answer = match closed.outcome {
                Ending::TurnedAwayClosed => Reply::TurnedAway { why: RejectReason::Closed },
                Ending::TurnedAwayFull => Reply::TurnedAway { why: RejectReason::Full },
                _ => reply(closed.seq, closed.arrived),
            };
            (&closed.request, answer)
        } else {
            return Ok(None);
        };
        if first == request {
            return Ok(Some(answer));
        }
        Err(Rejection::ContactIdReused { contact: id.clone() })
    }

    /// Returns a contact with default fields that is not yet enqueued.
    pub fn blank_contact(
        &self,
        id: ContactId,
        channel: Channel,
        queue: QueueId,
        site: acd::ids::SiteId,
        ingress: PrincipalId,
        request: CreateRequest,
    ) -> Contact {
        Contact {
            id,
            seq: 0,
            channel,
            priority: acd::config::Priority::default(),
            wait_deadline: self.wait_deadline(&queue, channel),
            queue,
            site,
            ingress,
            requirements: Vec::new(),
            attributes: Attributes::default(),
            request,
            arrived: self.now,
            effective_arrival: self.now.0 as i64,
            entered_queue: self.now,
            step: 0,
            spilled: false,
            orphaned: false,
            preferred: None,
            review: None,
            stage: Stage::Queued,
            deadline: None,
            with: None,
            past_offers: Vec::new(),
            failed_offers: 0,
            answered: None,
            talk: 0,
            hold: 0,
            talk_here: 0,
            hold_here: 0,
            transfers: 0,
            disposition: None,
            resolved: None,
            recording: None,
            consult_of: None,
            consults: Vec::new(),
            callback: None,
            earlier: Vec::new(),
            muted: false,
            in_conference: false,
            transferred_out: false,
            notes: None,
            origin: None,
            about: Attributes::default(),
            erased: None,
            history: Vec::new(),
            recorded: 0,
        }
    }

    pub fn create(&mut self, mut contact: Contact) -> Reply {
        for (_, _, of_erased) in self.erased.1.values_mut() {
            of_erased.retain(|existing| *existing != contact.id);
        }
        contact.seq = self.next_seq();
        let customer = contact.consult_of.as_ref().and_then(|customer| self.contacts.get(customer));
        if let Some(customer) = customer.filter(|_| self.feature_level >= 3) {
            (contact.about, contact.erased) = (customer.named(), customer.erased);
        }
        if contact.consult_of.is_none() {
            self.copy_customer_identifiers(&mut contact);
        }
        let (id, seq) = (contact.id.clone(), acd::ids::Seq(contact.seq));
        let event = ContactEvent::Enqueued {
            queue: contact.queue.clone(),
            channel: contact.channel,
            priority: contact.priority,
            effective: contact.effective_arrival,
            site: contact.site.clone(),
            ingress: contact.ingress.clone(),
        };
        self.contacts.insert(id.clone(), contact);
        self.note_new_callback(&id);
        self.emit_contact_event(&id, event);
        Reply::Enqueued { seq, arrived: self.now }
    }

    /// Copies the values of the attributes that are configured to identify customers, such as an
    /// account number, into the contact's standard `customer` attribute.
    fn copy_customer_identifiers(&self, contact: &mut Contact) {
        for attribute in &self.customer_attributes {
            let Some(value) = contact.attributes.value(attribute.as_str()) else { continue };
            if !acd::record::customers(contact.channel, &contact.attributes).contains(&value) {
                let bytes = contact.attributes.as_bytes();
                let mut all = v1::Attributes::decode(bytes).expect("attributes");
                all.items.push(v1::Attribute { name: "customer".to_owned(), value });
                contact.attributes =
                    Attributes::new(&all.encode_to_vec()).expect("the attributes fit");
            }
        }
    }

    pub fn schedule(&mut self, id: &ContactId, until: LogTime) {
        let contact = self.cm(id);
        contact.stage = Stage::Scheduled { until };
        contact.deadline = None;
        contact.review = Some(until);
        self.emit_contact_event(id, ContactEvent::Scheduled { until });
    }

    /// Returns whether contact `id` is a callback and `who` is a PBX connector other than the one
    /// that owns it.
    fn is_called_by_another(&self, who: &PrincipalId, id: &ContactId) -> bool {
        let is_connector = self.feature_level >= 3 && self.connector_site(who).is_some();
        let contact = self.c(id);
        is_connector && contact.channel == Channel::Callback && contact.ingress != *who
    }

    /// Returns whether `token` identifies the latest attempt of a callback, and `who` is a PBX
    /// connector that does not own that callback. Returns `false` if the owning connector is
    /// disconnected and so cannot report the attempt itself.
    pub fn is_foreign_report(&self, who: &PrincipalId, id: &ContactId, token: OfferToken) -> bool {
        let contact = self.c(id);
        let latest = match contact.stage {
            Stage::Accepted => contact.with.as_ref().map(|with| with.token),
            _ if contact.unreported_retry_time().is_some() => {
                contact.past_offers.last().map(|o| o.token)
            }
            _ => None,
        };
        let is_attached = !self.is_ingress_lost(&contact.ingress);
        latest == Some(token) && is_attached && self.is_called_by_another(who, id)
    }

    fn hang_up(&mut self, who: &PrincipalId, id: &ContactId) -> Outcome {
        if !self.check_contact_owner(who, id)? {
            let existing = self.find_closed(id).is_some();
            return if existing {
                Ok(Reply::Done)
            } else {
                Err(unknown_object("contact", id.as_str()))
            };
        }
        if self.is_called_by_another(who, id) {
            return Ok(Reply::Done);
        }
        if self.c(id).is_live() {
            if self.c(id).is_talking() {
                self.append_history(id, HistoryEvent::Plain(SimpleEvent::HungUp));
            }
            return self.end_conversation(id);
        }
        if self.is_calling(id) {
            self.end_call(id, None);
            return Ok(Reply::Done);
        }
        let waits_for_call = self.c(id).queueing_channel() == Channel::Callback;
        if waits_for_call && self.c(id).callback.is_some_and(|callback| callback.had_called) {
            if self.c(id).stage == Stage::Accepted {
                self.cm(id).callback.get_or_insert_default().hung_up = true;
            }
            return Ok(Reply::Done);
        }
        self.close_before_answer(id, Ending::Abandoned, OfferEnd::Abandoned);
        Ok(Reply::Done)
    }

    fn request_callback(
        &mut self,
        who: &PrincipalId,
        id: &ContactId,
        not_before: Option<LogTime>,
    ) -> Outcome {
        if !self.check_contact_owner(who, id)? {
            return Err(self.closed_or_unknown(id));
        }
        let contact = self.c(id);
        let was_called = contact.channel == Channel::Callback && contact.is_live();
        if was_called || contact.queueing_channel() == Channel::Callback {
            return Ok(Reply::Done);
        }
        if !self.may_become_callback(id) {
            return Err(Rejection::ChannelNotTaken { queue: contact.queue.as_str().into() });
        }
        if contact.is_live() {
            return Err(self.wrong_state(id));
        }
        let later = not_before.filter(|at| *at > self.now);
        if let Some(Millis(wait)) = later.map(|at| at.since(self.now))
            && wait > limits::DURATION_MAX.0
        {
            let max = limits::DURATION_MAX.0;
            return Err(Rejection::OutOfRange { what: "time", value: wait, min: 0, max });
        }
        let was_stranded = contact.stage == Stage::Stranded;
        self.convert_to_callback(id, None);
        match later {
            Some(until) => self.schedule(id, until),
            None if was_stranded && self.feature_level < 3 => self.strand(id),
            None => self.return_to_queue(id),
        }
        Ok(Reply::Done)
    }

    pub fn convert_to_callback(&mut self, id: &ContactId, cause: Option<OverflowCause>) {
        if self.c(id).is_before_answer() {
            self.end_offer(id, OfferEnd::Withdrawn);
        }
        self.cm(id).review = None;
        self.become_callback(id, cause);
    }

    /// Checks that the contact is waiting or offered.
    fn check_waiting(&self, id: &ContactId) -> Result<(), Rejection> {
        match self.contacts.get(id) {
            None => Err(self.closed_or_unknown(id)),
            Some(contact) if contact.is_live() => Err(self.wrong_state(id)),
            Some(_) => Ok(()),
        }
    }

    fn move_contact(&mut self, id: &ContactId, to: &QueueId) -> Outcome {
        let config = self.find_queue(to)?.config.clone();
        self.fire_overdue_contact(id);
        let Some(contact) = self.contacts.get(id) else {
            return Err(self.closed_or_unknown(id));
        };
        if !contact.is_accepted_by(&config) {
            return Err(Rejection::ChannelNotTaken { queue: to.as_str().into() });
        }
        self.check_waiting(id)?;
        if self.c(id).is_outbound() {
            return Err(self.wrong_state(id));
        }
        if contact.queue == *to {
            return Ok(Reply::Done);
        }
        let admission = self.admit_from(&contact.queue, to, contact.queueing_channel());
        if let Admission::Rejected = admission {
            return Err(self.closed_rejection(to));
        }
        self.move_unanswered(id, to, OverflowCause::Moved, admission);
        Ok(Reply::Done)
    }
}

//! Merging an island into the cluster.
//!
//! Closed contacts become records, counted where they ended. Live contacts continue with their
//! queue position, agent and token.
//!
//! The cluster may have moved on: it may have closed a call after an operator declared the site
//! lost or given a callback to another connector, or the contact's connector may never have left
//! the cluster. The cluster's version then wins, and the island's conversation becomes a
//! [second record](super::second_record).
//!
//! Erasures, revocations and deletions made in the meantime stay in effect.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use bytes::Bytes;
use prost::Message;
use proto::stored::v1;
use v1::island_item::Item;

use crate::agent::{Agent, Presence};
use crate::apply::Outcome;
use crate::apply::contacts::closing::disposition_event;
use crate::apply::islands::cross_site::add_remote_input;
use crate::codec::decode_record;
use crate::codec::stored::{Stored, malformed};
use crate::contact::{Contact, ContactSegment, Details, Engagement, Stage};
use crate::dedup::ClosedContact;
use crate::event::{AgentEvent, ContactEvent, Event, OfferEnd};
use crate::features::{Merged, dispatch};
use crate::ids::{ContactId, PrincipalId, Seq};
use crate::island::{Island, IslandMerge};
use crate::record::{AgentRecord, Amended, Amendment, AuditRecord, ContactRecord, Record};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Notes;
use crate::{level, limits};

impl Centre {
    /// Merges chunk number `part` of the state that a site built up in island mode into the
    /// cluster. A repeated chunk is ignored, and a chunk that skips ahead is rejected. `drawn` is
    /// the last sequence number that the island assigned.
    pub(crate) fn merge_island_part(
        &mut self,
        island: Island,
        drawn: Seq,
        part: u32,
        last: bool,
        items: &[Bytes],
    ) -> Outcome {
        self.find_site(&island.site)?;
        let (at, index) = (self.clocks.now, self.entry.index);
        let mut progress = match self.merges.get(&island.epoch) {
            // More ingresses may have joined the island since the previous part.
            Some(progress) => IslandMerge { island, at, index, ..*progress },
            None => IslandMerge { island, next: 0, whole: false, at, index, closed: 0, live: 0 },
        };
        if !mutated!(self, AdoptRepeats) {
            if progress.whole || part < progress.next {
                return Ok(Reply::Done);
            }
            if part > progress.next {
                return Err(Rejection::PartMissing { next: progress.next });
            }
        }
        self.last_seq = self.last_seq.max(drawn);
        for item in items {
            // Skip a bad item: a retry would fail the same way and block the rest.
            let _ = self.merge_item(&mut progress, item);
        }
        (progress.next, progress.whole) = (part.saturating_add(1), last);
        if last {
            dispatch::on_island_merged(self, &progress);
        }
        self.prune_merged_islands();
        self.merges.insert(progress.island.epoch, progress);
        Ok(Reply::Done)
    }

    /// Removes the progress records of island merges that completed long ago. If the table of such
    /// records is still full, evicts one to make room.
    fn prune_merged_islands(&mut self) {
        let now = self.clocks.now;
        let is_recent = |progress: &IslandMerge| now.since(progress.at) <= limits::GIVEN_BACK_KEPT;
        // Incomplete merges are kept so that they can resume.
        self.merges.retain(|_, progress| !progress.whole || is_recent(progress));
        if self.merges.len() >= limits::GIVEN_BACK_MAX {
            // Prefer to evict a complete merge, since an incomplete one has more parts to come.
            let order =
                |progress: &&IslandMerge| (!progress.whole, progress.at, progress.island.epoch);
            let first = self.merges.values().min_by_key(order);
            if let Some(first) = first.map(|progress| progress.island.epoch) {
                self.merges.remove(&first);
            }
        }
    }

    fn merge_item(&mut self, progress: &mut IslandMerge, item: &Bytes) -> Result<(), Rejection> {
        let item = v1::IslandItem::decode(item.clone());
        let item = item.ok().and_then(|item| item.item);
        match item.ok_or_else(|| malformed("not an IslandItem message".into()))? {
            Item::Record(record) => match decode_record(record)? {
                Record::Contact(record) => {
                    progress.closed +=
                        u32::from(self.merge_closed_contact(&progress.island, record));
                }
                Record::Amendment(amendment) => self.merge_amendment(*amendment),
                Record::Agent(state) => self.merge_agent_record(*state),
                Record::Audit(entry) => self.merge_audit_entry(&progress.island, entry),
                Record::Tally(stats) => Arc::make_mut(&mut self.stats).add_from_island(&stats),
                record => {
                    let name = record.as_feature().map_or("such records", |(kind, _)| kind.name);
                    return Err(malformed(alloc::format!("an island has no {name}")));
                }
            },
            Item::ClosedContact(closed) => {
                self.remember_closed(Stored::from_stored(closed, "IslandItem.closed_contact")?);
            }
            Item::Contact(contact) => {
                let contact = self.read_island_contact(contact)?;
                progress.live += u32::from(self.merge_live_contact(&progress.island, contact)?);
            }
            Item::Agent(agent) => self.merge_agent(&progress.island, agent)?,
            item => dispatch::on_island_merge(self, &progress.island, Merged::FeatureItem(&item)),
        }
        Ok(())
    }

    // -- Contacts -----------------------------------------------------------------------------------

    /// Removes a contact without emitting a record or an event. Used when island mode starts or is
    /// merged, for a contact whose authoritative copy is on the other side of the partition.
    pub(crate) fn remove_contact_silently(&mut self, slot: Slot<Contact>) -> Contact {
        self.end_parallel_offers(slot, crate::event::OfferEnd::Withdrawn);
        let stage = self.contacts.get(slot).stage;
        if stage == Stage::Queued {
            self.stop_waiting(slot);
        }
        if let Some(with) = stage.engagement() {
            self.accrue_agent_time(with);
            self.release(slot, with);
        }
        let contact = self.contacts.remove(slot);
        self.calls.remove(slot, &contact);
        let queue = self.queues.get_mut(contact.queue);
        queue.contacts -= 1;
        queue.length -= u32::from(contact.is_queued(self.feature_level));
        contact
    }

    /// Updates the time statistics of an agent whose contact is changed by an island merge, unless
    /// the other side of the partition counts that time.
    fn accrue_agent_time(&mut self, engagement: Engagement) {
        if self.agents.get(engagement.agent).live_session().is_some() {
            self.account_time(engagement.agent);
        } else {
            self.agents.get_mut(engagement.agent).activity_since = self.clocks.now;
        }
    }

    /// Removes and returns the cluster's copy of a contact that is being merged from an island.
    ///
    /// Returns `Ok(None)` if the contact is new to the cluster. Fails if the cluster has closed the
    /// contact or is still handling it, in which case the cluster's version wins.
    fn take_cluster_copy(
        &mut self,
        island: &Island,
        id: &ContactId,
        seq: Seq,
        ingress: &PrincipalId,
    ) -> Result<Option<Contact>, ()> {
        match self.contacts.find(id.as_str()) {
            Some(slot) => {
                self.withdraw_rescue_offer(slot);
                let local = self.contacts.get(slot);
                let continues = match local.ingress == *ingress {
                    // The ingress never joined the island, or has left it.
                    true => !self.streams_of(ingress).is_empty(),
                    false => local.stage.engagement().is_some(),
                };
                if continues { Err(()) } else { Ok(Some(self.remove_contact_silently(slot))) }
            }
            None if self.was_known_before_island(island, seq) || self.closed.find(id).is_some() => {
                Err(())
            }
            None => Ok(None),
        }
    }

    /// Returns whether the cluster knew the contact with sequence number `seq` before `island` was
    /// partitioned from it. If the cluster has since been restored from a backup, contacts created
    /// after that backup count as unknown.
    fn was_known_before_island(&self, island: &Island, seq: Seq) -> bool {
        let progress =
            self.recovery.map(|recovery| recovery.known).filter(|progress| progress.0 > 0);
        let is_lost =
            progress.is_some_and(|progress| seq > progress && self.is_from_previous_epoch(island));
        seq <= island.after && !is_lost
    }

    /// Returns whether `island` began before the cluster's last disaster recovery. A recovery skips
    /// a range of sequence numbers, so an island that started from a number below the end of that
    /// range predates it.
    fn is_from_previous_epoch(&self, island: &Island) -> bool {
        self.recovery.is_some_and(|recovery| {
            island.after.0 <= recovery.known.0.saturating_add(limits::NUMBERS_LEFT_OUT)
        })
    }

    /// Merges the record of a contact that closed at a site in island mode into the cluster.
    /// Returns whether a record was added.
    fn merge_closed_contact(&mut self, island: &Island, mut record: Box<ContactRecord>) -> bool {
        let id = record.contact.clone();
        let erased = self.erased_since(island, || record.erasure_identifiers(self.feature_level));
        let call = self.contacts.find(id.as_str());
        let others = call.map(|call| self.other_calls(call, self.contacts.get(call)));
        let local = self.take_cluster_copy(island, &id, record.seq, &record.ingress);
        if let Some(customer) = erased {
            self.anonymise_record(&mut record, customer);
        }
        let Ok(local) = local else {
            if record.answered.is_some() {
                self.note_served_on_island(&id, &record.attributes);
            }
            let is_recorded = self.record_island_conversation(island, &record);
            if !is_recorded && self.contacts.find(id.as_str()).is_none() {
                self.emit_island_input(&id, *record);
            }
            return is_recorded;
        };
        Arc::make_mut(&mut self.stats).add_earlier_contact(&record, self.feature_level);
        let merged = Merged::ClosedContact { record: &record, copy: local.as_ref() };
        dispatch::on_island_merge(self, island, merged);
        let input = local.as_ref().and_then(|local| self.remote_agent_input(local));
        if erased.is_none() {
            self.merge_script_progress(local.as_ref(), &mut record.script);
        }
        let input = input.map(|input| without_recorded(input, &record));
        let recorded = record.notes.clone().unwrap_or_default();
        let added = integration_notes(local.as_ref()).and_then(|it| it.beyond(&recorded).written());
        let added =
            added.filter(|_| erased.is_none()).map(|notes| ContactEvent::NotesSet { notes });
        for what in [ContactEvent::Closed(record)].into_iter().chain(added) {
            self.events.push(Event::Contact { contact: id.clone(), what });
        }
        let agent_input =
            input.or_else(|| local.and_then(separated_agent_input)).filter(|_| erased.is_none());
        if let Some(ContactSegment { disposition, resolved, notes, .. }) = agent_input {
            let notes = notes.map(|notes| ContactEvent::NotesSet { notes });
            let resolved = self.resolution(disposition.as_ref(), resolved);
            for what in disposition_event(disposition, resolved).into_iter().chain(notes) {
                self.events.push(Event::Contact { contact: id.clone(), what });
            }
        }
        // The customer hung up on the island.
        let mut others = others.unwrap_or_default();
        others.retain(|other| self.contacts.try_get(*other).is_some());
        self.review_held_callbacks(others);
        true
    }

    /// Emits the disposition and notes that agents entered on an island for a contact that the
    /// cluster has closed.
    fn emit_island_input(&mut self, id: &ContactId, record: ContactRecord) {
        let ContactRecord { disposition, resolved, notes, recording, .. } = record;
        let notes = notes.map(|notes| ContactEvent::NotesSet { notes });
        let recording = recording.map(|reference| ContactEvent::RecordingSet { reference });
        let agent_input =
            disposition_event(disposition, resolved).into_iter().chain(notes).chain(recording);
        let agent_input = agent_input.map(|what| Event::Contact { contact: id.clone(), what });
        self.events.extend(agent_input);
    }

    fn merge_amendment(&mut self, amendment: Amendment) {
        let id = &amendment.contact;
        let is_erased = self.erasures.has_contact(id);
        match &amendment.what {
            Amended::Notes(_) | Amended::Script(_) if is_erased => return,
            Amended::Recording(reference) if is_erased => {
                let erasures = Arc::make_mut(&mut self.erasures);
                for customer in erasures.customers_of(id) {
                    erasures.add_recording(customer, reference.clone());
                }
                return;
            }
            Amended::Passage(chunk) => {
                // The cluster's copy may already have recorded this history chunk.
                let local =
                    self.contacts.by_key(id.as_str()).and_then(|local| local.way.chunk_summary());
                if local.is_some_and(|chunks| chunks.moments > chunk.earlier) {
                    return;
                }
                Arc::make_mut(&mut self.stats).add_earlier_chunk(chunk, self.feature_level);
            }
            _ => {}
        }
        self.history_chunks.push(amendment);
    }

    fn remember_closed(&mut self, closed: ClosedContact) {
        let is_known = self.contacts.find(closed.id.as_str()).is_some()
            || self.closed.find(&closed.id).is_some();
        if !is_known {
            let closed = ClosedContact { closed: self.clocks.now, ..closed };
            self.closed.insert(closed, &mut self.digest);
        }
    }

    /// Merges an open contact from a site that was in island mode into the cluster. Returns `false`
    /// if the cluster has already closed the contact or is handling it itself.
    fn merge_live_contact(
        &mut self,
        island: &Island,
        mut contact: Contact,
    ) -> Result<bool, Rejection> {
        let Ok(local) = self.take_cluster_copy(island, &contact.id, contact.seq, &contact.ingress)
        else {
            self.note_served_on_island(&contact.id, &contact.attributes);
            if self.tracks_continuity() && contact.answered.is_some() {
                let erased = self.erased_since(island, || contact.erasure_ids(self.feature_level));
                contact.details_mut().erased = erased.or(contact.details_mut().erased);
                self.record_live_island_contact(island, contact);
            }
            return Ok(false);
        };
        self.check_contact_limit()?;
        let merged = Merged::LiveContact { contact: &contact, copy: local.as_ref() };
        dispatch::on_island_merge(self, island, merged);
        let was_released =
            |with: &Engagement| local.as_ref().is_some_and(|it| self.was_released(it, with.token));
        let resumed = contact.stage.engagement().filter(was_released);
        if let Some(input) = local.as_ref().and_then(|local| self.remote_agent_input(local)) {
            add_remote_input(&mut contact, input);
        }
        if local.as_ref().is_some_and(|local| local.script_progress().is_some()) {
            self.merge_script_progress(local.as_ref(), &mut contact.details_mut().script);
        }
        if let Some(notes) = integration_notes(local.as_ref()) {
            // If the notes of both sides do not fit together, those of the island's agent win.
            let _ = contact.details_mut().add_integration_notes(&notes);
        }
        if let Some(ContactSegment { token, disposition, resolved, wrap_up, notes }) =
            local.and_then(separated_agent_input)
        {
            let earlier = contact.segment_mut(token);
            earlier.disposition = earlier.disposition.take().or(disposition);
            earlier.resolved = earlier.resolved.or(resolved);
            earlier.wrap_up = earlier.wrap_up.max(wrap_up);
            earlier.notes = earlier.notes.take().or(notes);
        }
        let erased = self.erased_since(island, || contact.erasure_ids(self.feature_level));
        let (id, queue, stage) = (contact.id.clone(), contact.queue, contact.stage);
        let in_line = contact.is_queued(self.feature_level);
        let slot = self.contacts.insert(contact);
        self.calls.add(slot, self.contacts.get(slot));
        let queue = self.queues.get_mut(queue);
        queue.contacts += 1;
        queue.length += u32::from(in_line);
        if let Some(with) = stage.engagement() {
            self.accrue_agent_time(with);
            self.assign_to_agent(slot, with);
        }
        if let Some(with) = resumed {
            self.resume_conversation(with);
        }
        match stage {
            // Its ingress had no stream.
            Stage::Queued => self.wait_or_strand(slot),
            // Islands place no callbacks.
            _ => self.review_held_callback(slot),
        }
        self.schedule_automatic_rescue(slot);
        if let Some(customer) = erased {
            self.erase_live(&id, customer);
        }
        Ok(true)
    }

    /// Returns the hash of one of `customer_ids` if that customer's data was erased in the cluster
    /// after `island` began. If the cluster has been recovered since the island began, the order is
    /// unknown, so every erasure counts as later.
    fn erased_since(
        &self,
        island: &Island,
        customer_ids: impl FnOnce() -> Vec<String>,
    ) -> Option<u128> {
        let key = self.erasures.key()?;
        let mut customers =
            customer_ids().into_iter().map(|name| proto::erased::hashed(key, &name));
        let is_later = |index: u64| index > island.index || self.is_from_previous_epoch(island);
        customers.find(|customer| self.erasures.of(*customer).is_some_and(is_later))
    }

    // -- Agents and users -------------------------------------------------------------------------

    /// Merges an agent state period from an island, recording only the time that the cluster has
    /// not already recorded.
    fn merge_agent_record(&mut self, mut state: AgentRecord) {
        if let Some(slot) = self.agents.find(state.agent.as_str()) {
            let agent = self.agents.get(slot);
            let since = agent.stretch.as_deref().map(|period| period.began);
            state.began = state.began.max(since.unwrap_or(agent.activity_since));
            if agent.live_session().is_some() || state.ended <= state.began {
                return;
            }
            let agent = self.agents.get_mut(slot);
            match &mut agent.stretch {
                Some(period) => period.began = state.ended,
                None => agent.activity_since = state.ended,
            }
        }
        Arc::make_mut(&mut self.stats).states.push(state.clone());
        let agent = state.agent.clone();
        self.events.push(Event::Agent { agent, what: AgentEvent::StateEnded(Box::new(state)) });
    }

    /// Merges an agent's state from the island, unless the agent has since logged in elsewhere.
    fn merge_agent(&mut self, island: &Island, stored: v1::IslandAgent) -> Result<(), Rejection> {
        let Some(slot) = self.agents.find(&stored.id) else { return Ok(()) };
        let agent = self.agents.get(slot);
        // Includes a login on another island of the same site.
        let is_later = agent.session.is_some_and(|session| session.epoch.0 > island.after.0);
        if agent.live_session().is_some() || is_later {
            return Ok(());
        }
        // A remote agent is offline on the island, but has not logged out.
        let is_remote = self.supports_level(level::CROSS_SITE_CALLS)
            && agent
                .session
                .is_some_and(|session| *self.sites.get(session.host).id() != island.site)
            && agent.effective_phone().is_none_or(|phone| phone.site != island.site);
        let was_there = agent.session.is_some() && !is_remote;
        let island_agent = self.read_island_agent(agent, stored)?;
        if island_agent.presence == Presence::Offline {
            if was_there {
                // The agent logged out on the island.
                self.agents.get_mut(slot).stretch = None;
                self.go_offline(slot, AgentEvent::LoggedOut);
            }
            return Ok(());
        }
        let Agent { session, presence, pending, closed_media, session_phone, .. } = island_agent;
        // On the island, the agent's call was on the new phone.
        self.switch_phone(slot, false, |agent| {
            (agent.session, agent.session_phone) = (session, session_phone);
        });
        let agent = self.agents.get_mut(slot);
        agent.activity_since = self.clocks.now;
        (agent.presence, agent.pending) = (presence, pending);
        (agent.closed_media, agent.stretch) = (closed_media, island_agent.stretch);
        agent.phone_in_use = island_agent.phone_in_use;
        // The cluster has already ended the wrap-ups from before the island.
        for transferred in
            island_agent.passed_on.into_iter().filter(|one| one.token.0 > island.after.0)
        {
            agent.load[transferred.medium.index()] += 1;
            self.transfer_wrap_ups.insert(transferred.token, slot);
            agent.passed_on.push(transferred);
        }
        self.touch(slot);
        Ok(())
    }

    /// Appends an audit entry that was recorded in island mode to the cluster's audit log.
    fn merge_audit_entry(&mut self, island: &Island, mut entry: Box<AuditRecord>) {
        dispatch::on_island_merge(self, island, Merged::AuditEntry(&entry));
        let retention = self.retention.audit;
        self.audit_trail.append(&mut entry, retention, retention);
        self.events.push(Event::Audit(entry));
    }
}

/// Returns the notes that integrations have added to `local`, the cluster's copy of a contact.
fn integration_notes(local: Option<&Contact>) -> Option<Notes> {
    local?.details.as_deref()?.integration_notes()
}

/// Clears the disposition and notes in an agent's `input` if the contact's `record` already
/// contains them, so that an island merge does not record them twice.
fn without_recorded(mut input: ContactSegment, record: &ContactRecord) -> ContactSegment {
    if (&input.disposition, input.resolved) == (&record.disposition, record.resolved) {
        (input.disposition, input.resolved) = (None, None);
    }
    let recorded = record.notes.as_ref().map_or("", |notes| notes.as_str());
    input.notes = input.notes.filter(|notes| !recorded.contains(notes.as_str()));
    input
}

/// Returns the disposition and notes of an agent who was [separated](Centre::split_cross_site_call)
/// from a customer by a network partition. They are in `local`, the cluster's copy of the contact;
/// the island's copy lacks them.
fn separated_agent_input(local: Contact) -> Option<ContactSegment> {
    let parted = local.past_offers.last().filter(|past| past.end == OfferEnd::IngressLost)?.token;
    let Details { earlier, .. } = *local.details?;
    earlier.into_iter().find(|earlier| earlier.token == parted)
}

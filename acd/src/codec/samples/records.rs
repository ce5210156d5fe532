//! Sample contact, agent and audit records.

use alloc::{boxed::Box, vec, vec::Vec};

use super::submissions;
use super::values::{
    TIMESTAMP, TOKEN, agent, attributes, contact, label, notes, principal, queue, site,
};
use crate::audit_log::AuditLink;
use crate::call_quality::CallQuality;
use crate::channel::Channel;
use crate::command::Submission;
use crate::config::{Priority, ServiceTarget};
use crate::contact::Origin;
use crate::event::{NotReadyReason, OfferEnd, OverflowCause};
use crate::event_history::{
    CarryOver, ChunkSummary, HistoryChunk, HistoryEntry, HistoryEvent, OpenWrapUp, SimpleEvent,
    WithAgent,
};
use crate::ids::{ContactId, Seq};
use crate::record::{AgentRecord, AgentState, AuditRecord, ContactRecord, Outcome};
use crate::text::Attributes;
use crate::time::{LogTime, Millis};

/// Returns a fully populated contact record and a minimal one.
pub(crate) fn contact_records() -> Vec<ContactRecord> {
    let abandoned = ContactRecord {
        contact: contact(),
        seq: Seq(200),
        channel: Channel::Voice,
        priority: Priority::new(2).unwrap(),
        ingress: principal(),
        site: site(),
        queue: queue(),
        agent: None,
        agent_site: None,
        token: None,
        outcome: Outcome::Abandoned,
        arrived: TIMESTAMP,
        entered_queue: TIMESTAMP,
        answered: None,
        closed: TIMESTAMP,
        talk: Millis::ZERO,
        hold: Millis::ZERO,
        wrap_up: Millis::ZERO,
        transfers: 0,
        failed_offers: 0,
        disposition: None,
        resolved: None,
        recording: None,
        consult_of: None,
        attributes: attributes(),
        passages: None,
        way: vec![],
        notes: None,
        origin: None,
        targets: vec![],
        about: Attributes::default(),
        conversation: None,
        script: None,
    };
    let target =
        |ms| ServiceTarget { percent: 80, within: Millis(ms), short_abandon: Millis::ZERO };
    let handled = ContactRecord {
        agent: Some(agent()),
        agent_site: Some(site()),
        token: Some(TOKEN),
        outcome: Outcome::Handled,
        answered: Some(TIMESTAMP),
        // Computed, so it may exceed the maximum timestamp.
        closed: LogTime(u64::MAX),
        talk: Millis(u64::MAX),
        hold: Millis(1),
        wrap_up: Millis(2),
        transfers: 255,
        failed_offers: 7,
        disposition: Some(label()),
        resolved: Some(false),
        recording: Some(label()),
        consult_of: Some(ContactId::new("c-1").unwrap()),
        passages: Some(Box::new(chunk_summary())),
        way: history_events(),
        notes: Some(notes()),
        origin: Some(Origin { channel: Channel::Outgoing, site: site() }),
        targets: vec![target(0), target(20_000)],
        about: attributes(),
        ..abandoned.clone()
    };
    vec![handled, abandoned]
}

/// Returns one of every kind of history event.
fn history_events() -> Vec<HistoryEntry> {
    use HistoryEvent as H;
    let mut all = vec![
        H::Enqueued(queue()),
        H::Overflowed { to: queue(), cause: OverflowCause::Drained },
        H::Transferred(queue()),
        H::Offered { agent: agent(), site: site() },
        H::OfferEnded(OfferEnd::Rona),
        H::Consulted(contact()),
        H::Conferred(contact()),
        H::RedialOf(contact()),
        H::Redialled(contact()),
        H::CallQuality(CallQuality { connection: 7, packets: 1_500, lost: 3, jitter_ms: 4 }),
        H::BecameCallback(Some(OverflowCause::SiteLost)),
        H::WrappedUp(agent()),
        H::BecameCallback(None),
        H::BecameCallback(Some(OverflowCause::Closed)),
        H::LeftOut(3),
        H::Shortened { count: 4, hold: Millis(5_000) },
    ];
    let plain = [
        SimpleEvent::Connected,
        SimpleEvent::Held,
        SimpleEvent::Retrieved,
        SimpleEvent::HungUp,
        SimpleEvent::Ended,
    ];
    all.extend(plain.map(H::Plain));
    let plain = [SimpleEvent::PassedOut, SimpleEvent::Scheduled, SimpleEvent::Stranded];
    all.extend(plain.map(H::Plain));
    all.extend(
        [
            SimpleEvent::Resumed,
            SimpleEvent::Orphaned,
            SimpleEvent::Adopted,
            SimpleEvent::WrapUp,
            SimpleEvent::Due,
            SimpleEvent::CalledDespiteIsland,
            SimpleEvent::PriorityRaised,
            SimpleEvent::PriorityLowered,
            SimpleEvent::AttributesChanged,
            SimpleEvent::Annotated,
            SimpleEvent::TurnedAway,
            SimpleEvent::RefusedToCarrier,
            SimpleEvent::InIvr,
            SimpleEvent::IslandConversation,
            SimpleEvent::AgentInitiated,
        ]
        .map(H::Plain),
    );
    let after = |(n, what)| HistoryEntry { after: Millis(1_000 * n), what };
    (0_u64..).zip(all).map(after).collect()
}

/// Returns two sample chunks of a long contact history, one minimal and one fully populated.
pub(crate) fn history_chunks() -> Vec<HistoryChunk> {
    let first = HistoryChunk {
        arrived: TIMESTAMP,
        origin: Origin { channel: Channel::Voice, site: site() },
        channel: Channel::Callback,
        is_question: false,
        earlier: 0,
        carried: CarryOver::at_arrival(queue(), Channel::Voice),
        moments: history_events(),
        targets: vec![],
    };
    let target = ServiceTarget { percent: 80, within: Millis(1), short_abandon: Millis(2) };
    let next = HistoryChunk {
        is_question: true,
        earlier: 32,
        carried: chunk_summary().carried,
        targets: vec![target],
        ..first.clone()
    };
    vec![first, next]
}

/// Returns a sample summary of the earlier chunks of a long contact history.
fn chunk_summary() -> ChunkSummary {
    let with = WithAgent {
        agent: agent(),
        site: site(),
        answered: Some(Millis(3)),
        held: Some(Millis(4)),
        hold: Millis(5),
        over: Some(Millis(u64::MAX)),
    };
    let wrap_up = OpenWrapUp {
        agent: agent(),
        site: site(),
        queue: queue(),
        since: Millis(1),
        has_called: true,
    };
    let carried = CarryOver {
        queue: queue(),
        entered: Millis(2),
        is_call: true,
        with: Some(with),
        wrap_ups: vec![wrap_up],
    };
    let (queues, agents, sites) = (vec![queue()], vec![agent()], vec![site()]);
    ChunkSummary { moments: 32, queues, agents, sites, carried }
}

/// Returns a record of every agent state, some set by the agent and some by a supervisor.
pub(crate) fn agent_records() -> Vec<AgentRecord> {
    let states = [
        AgentState::Ready,
        AgentState::NotReady(NotReadyReason::Said(label())),
        AgentState::Unreachable,
    ];
    let record = |(set_by, state)| AgentRecord {
        agent: agent(),
        site: site(),
        state,
        began: TIMESTAMP,
        ended: LogTime(u64::MAX),
        set_by,
    };
    [None, Some(principal()), None].into_iter().zip(states).map(record).collect()
}

/// Returns an audit entry for every command, with every optional field both present and absent.
pub(crate) fn audit_records() -> Vec<AuditRecord> {
    let record = |submission: Submission| AuditRecord {
        at: TIMESTAMP,
        principal: submission.principal,
        request: submission.request,
        reason: submission.reason,
        inverse: submission.request.map(|_| Box::new(submission.command.clone())),
        before: submission.request.map(|_| Box::new(submission.command.clone())),
        command: submission.command,
        refused: None,
        link: submission.way.is_some().then_some(AuditLink { number: 7, hash: u128::MAX - 9 }),
        way: submission.way,
    };
    submissions().into_iter().map(record).collect()
}

//! K4: an inbox's lease and cursor. K5: the outbox. K6: set-aside mail. K8: parking and picking.

use std::collections::{BTreeMap, BTreeSet};

use acd::command::Command;
use acd::event::{ContactEvent, Event};
use acd::features::conversations::ConversationCommand;
use acd::features::conversations::limits::LEASE_DURATION;
use acd::ids::ContactId;
use acd::reply::Reply;
use acd::text::Label;
use acd::time::LogTime;

use super::{event_index, executed};
use crate::checks::{Findings, Verdict};
use crate::history::{AgreedLog, CustomerLedger, MailKind};

/// Iterates over the commands that posted a message, with its contact and sequence number.
fn posted(log: &AgreedLog) -> impl Iterator<Item = (&ConversationCommand, &ContactId, u32)> {
    executed(log).filter_map(|(_, command, reply)| match (command, reply) {
        (Command::Conversation(command), Reply::Posted { contact, seq }) => {
            Some((command, contact, *seq))
        }
        _ => None,
    })
}

/// Returns the messages as which the mail at `position` was stored.
fn copies_of(log: &AgreedLog, position: usize) -> BTreeSet<(&ContactId, u32)> {
    let wanted = position.to_string();
    let copies = posted(log).filter(|(command, ..)| {
        matches!(command, ConversationCommand::Receive { id, .. } if id.as_str() == wanted)
    });
    copies.map(|(_, contact, seq)| (contact, seq)).collect()
}

/// Returns the agents' replies.
fn replies(log: &AgreedLog) -> BTreeSet<(&ContactId, u32)> {
    let sent =
        posted(log).filter(|(command, ..)| matches!(command, ConversationCommand::Send { .. }));
    sent.map(|(_, contact, seq)| (contact, seq)).collect()
}

pub(super) fn check_inbox(ledger: &CustomerLedger, log: &AgreedLog) -> Verdict {
    let (mut findings, mut has_changed_hands) = (Findings::default(), false);
    let mut lease: Option<(&Label, LogTime)> = None;
    for (entry, command, _) in executed(log) {
        let Command::Conversation(command) = command else { continue };
        let place = format!("index {}", entry.index);
        match command {
            ConversationCommand::Lease { holder, .. } => {
                if let Some((_, until)) = lease.filter(|(current, _)| *current != holder) {
                    findings.require(entry.stamp >= until, place, "two gateways have the lease");
                    has_changed_hands = true;
                }
                lease = Some((holder, entry.stamp.plus(LEASE_DURATION)));
            }
            ConversationCommand::Receive { progress: Some(progress), .. } => {
                let is_holder = lease.is_some_and(|(holder, _)| *holder == progress.holder);
                findings.require(is_holder, place, "a gateway without the lease moved the cursor");
            }
            _ => {}
        }
    }
    let replies = replies(log);
    for (position, mail) in ledger.mailbox.iter().enumerate() {
        let (copies, place) = (copies_of(log, position), format!("mail {position}"));
        findings.require(copies.len() == 1, &place, "not stored exactly once");
        for (contact, seq) in copies.into_iter().filter(|_| mail.kind == MailKind::Question) {
            let is_answered = replies.iter().any(|reply| reply.0 == contact && reply.1 > seq);
            findings.require(is_answered, &place, "never answered");
        }
    }
    findings.verdict_if(has_changed_hands, "takeover of the inbox")
}

pub(super) fn check_outbox(ledger: &CustomerLedger, log: &AgreedLog) -> Verdict {
    let (mut findings, replies) = (Findings::default(), replies(log));
    for (contact, seq) in replies.iter().copied() {
        let is_sent =
            ledger.outgoing.iter().any(|mail| mail.contact == *contact && mail.seq == seq);
        findings.require(is_sent, contact, "a reply never reached the mail server");
    }
    for (at, rejected) in ledger.outgoing.iter().enumerate().filter(|(_, mail)| mail.is_rejected) {
        let mut later = ledger.outgoing[at..].iter().filter(|mail| mail.thread == rejected.thread);
        let is_redone = later.any(|it| !it.is_rejected && replies.contains(&(&it.contact, it.seq)));
        findings.require(
            is_redone,
            &rejected.contact,
            "a rejected reply did not return to an agent",
        );
    }
    findings.verdict_if(ledger.outgoing.iter().any(|mail| mail.is_rejected), "rejected reply")
}

pub(super) fn check_set_aside(ledger: &CustomerLedger, log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    let mails = ledger.mailbox.iter().enumerate();
    for (position, mail) in mails.filter(|(_, mail)| mail.kind != MailKind::Question) {
        let place = format!("mail {position}");
        for (contact, _) in copies_of(log, position) {
            let offer = event_index(log, contact, |it| matches!(it, ContactEvent::Offered { .. }));
            findings.require(offer.is_none(), &place, "offered without a release");
        }
        let sent = ledger.outgoing.iter().filter(|reply| reply.thread == mail.thread);
        let conversations: BTreeSet<_> = sent.map(|reply| &reply.contact).collect();
        let (count, expected) =
            (conversations.len(), usize::from(mail.kind == MailKind::Misclassified));
        let violation = format!("answered in {count} conversations instead of {expected}");
        findings.require(count == expected, &place, &violation);
    }
    let has_release = ledger.mailbox.iter().any(|mail| mail.kind == MailKind::Misclassified);
    findings.verdict_if(has_release, "mail to release")
}

pub(super) fn check_parking(ledger: &CustomerLedger, log: &AgreedLog) -> Verdict {
    let (mut findings, mut has_pick) = (Findings::default(), false);
    let threads: BTreeMap<_, _> =
        ledger.outgoing.iter().map(|mail| (&mail.contact, &mail.thread)).collect();
    let mut promised = BTreeMap::new();
    let mut parked = BTreeSet::new();
    for (_, command, _) in executed(log) {
        let Command::Conversation(command) = command else { continue };
        match command {
            ConversationCommand::Park { contact, .. } if parked.insert(contact) => {
                promised.insert(threads.get(contact), contact);
            }
            ConversationCommand::Send { contact, .. } if !parked.contains(contact) => {
                promised.remove(&threads.get(contact));
            }
            ConversationCommand::Pick { .. } => has_pick = true,
            _ => {}
        }
    }
    for contact in promised.into_values() {
        findings.require(false, contact, "a parked conversation was forgotten");
    }
    let mut connected = BTreeSet::new();
    for event in log.entries.values().flat_map(|entry| &entry.events) {
        let Event::Contact { contact, what } = event else { continue };
        let Some(thread) = threads.get(contact) else { continue };
        match what {
            ContactEvent::Connected { .. } => {
                findings.require(connected.insert(thread), contact, "a thread has two agents")
            }
            ContactEvent::Transferred { .. } | ContactEvent::Closed(_) => {
                connected.remove(thread);
            }
            _ => {}
        }
    }
    findings.verdict_if(has_pick, "picked conversation")
}

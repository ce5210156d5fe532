//! I6: idempotency. A repeated request gets the original reply within the deduplication window.
//!
//! This holds across failover, snapshots and restarts, since they all share one log.

use std::collections::BTreeMap;

use acd::command::{Command, ContactCommand, Submission, WorkCommand};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd};
use acd::ids::{ContactId, OfferToken, PrincipalId, RequestId};
use acd::limits;

use super::entities::PastOffer;
use super::ledger::{self, Ledger};
use super::{Findings, Verdict};
use crate::history::{AgreedLog, AppliedEntry, CommandResult};

/// A submission and its first reply.
type FirstReply = (Submission, CommandResult);

#[derive(Default)]
struct FirstReplies {
    enqueues: BTreeMap<ContactId, FirstReply>,
    requests: BTreeMap<RequestId, FirstReply>,
    work: BTreeMap<(ContactId, OfferToken, PrincipalId, &'static str), FirstReply>,
}

/// Checks that a repeated request gets its original reply within the deduplication window
/// (invariant I6).
pub(super) fn check_idempotency(log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    let mut firsts = FirstReplies::default();
    ledger::replay(log, |ledger, entry, event| {
        if event.is_some() {
            return; // Check once per entry, against the state before it.
        }
        for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
            if let Err(why) = firsts.check(ledger, entry, submission, answer) {
                findings.report_at_index(entry.index, || why);
            }
        }
    });
    findings.verdict()
}

impl FirstReplies {
    fn check(
        &mut self,
        ledger: &Ledger,
        entry: &AppliedEntry,
        submission: &Submission,
        answer: &CommandResult,
    ) -> Result<(), String> {
        if let Some(request) = submission.request {
            return self.check_request(ledger, request, submission, answer);
        }
        match &submission.command {
            Command::Contact(ContactCommand::Enqueue(enqueue)) => {
                self.check_enqueue(ledger, &enqueue.contact, submission, answer)
            }
            Command::Work(work) => self.check_work(ledger, entry, work, submission, answer),
            _ => Ok(()),
        }
    }

    fn check_enqueue(
        &mut self,
        ledger: &Ledger,
        contact: &ContactId,
        submission: &Submission,
        answer: &CommandResult,
    ) -> Result<(), String> {
        let Some((first, first_answer)) = self.enqueues.get(contact) else {
            if answer.is_ok() {
                self.enqueues.insert(contact.clone(), (submission.clone(), answer.clone()));
            }
            return Ok(());
        };
        if !is_remembered(ledger, contact) {
            return Ok(());
        }
        if is_retry(first, submission) {
            return check_same_reply("enqueue", contact.as_str(), first_answer, answer);
        }
        match answer {
            Ok(reply) => Err(format!("another contact under the id {contact} got {reply:?}")),
            Err(_) => Ok(()),
        }
    }

    fn check_request(
        &mut self,
        ledger: &Ledger,
        request: acd::command::Request,
        submission: &Submission,
        answer: &CommandResult,
    ) -> Result<(), String> {
        // Rejections that precede the request lookup do not count as the first reply.
        let is_no_answer = |answer: &CommandResult| {
            answer.as_ref().is_err_and(|rejection| {
                matches!(
                    rejection.code(),
                    "not-permitted"
                        | "not-initialised"
                        | "already-initialised"
                        | "request-too-old"
                        | "request-from-future"
                        | "request-reused"
                        | "limit-reached"
                )
            })
        };
        let Some((first, first_answer)) = self.requests.get(&request.id) else {
            if !is_no_answer(answer) {
                self.requests.insert(request.id, (submission.clone(), answer.clone()));
            }
            return Ok(());
        };
        let age = ledger.clocks.now.since(request.issued_at);
        if !is_retry(first, submission) || age > limits::REQUEST_WINDOW {
            return Ok(());
        }
        check_same_reply("request", &format!("{:x}", request.id.0), first_answer, answer)
    }

    fn check_work(
        &mut self,
        ledger: &Ledger,
        entry: &AppliedEntry,
        work: &WorkCommand,
        submission: &Submission,
        answer: &CommandResult,
    ) -> Result<(), String> {
        let kind = match work {
            WorkCommand::Accept { .. } => "accept",
            WorkCommand::Complete { .. } => "complete",
            WorkCommand::Decline { .. } => "decline",
            WorkCommand::Transfer { .. } => "transfer",
            _ => return Ok(()),
        };
        let (contact, token) = work.subject();
        let key = (contact.clone(), token, submission.principal.clone(), kind);
        let Some((_, first_answer)) = self.work.get(&key) else {
            if answer.is_ok() {
                self.work.insert(key, (submission.clone(), answer.clone()));
            }
            return Ok(());
        };
        let promised = match work {
            WorkCommand::Accept { .. } => {
                stays_assigned(ledger, entry, submission, contact, token)
                    || was_closed_with(ledger, contact, token)
            }
            WorkCommand::Complete { .. } => was_closed_with(ledger, contact, token),
            WorkCommand::Decline { .. } => {
                offer_ended_with(ledger, entry, contact, token, OfferEnd::Declined)
            }
            _ => offer_ended_with(ledger, entry, contact, token, OfferEnd::Transferred),
        };
        if promised {
            check_same_reply(kind, contact.as_str(), first_answer, answer)
        } else {
            Ok(())
        }
    }
}

/// Returns whether a client sent `first` again. The receiving nodes' annotations can differ.
fn is_retry(first: &Submission, second: &Submission) -> bool {
    let as_sent = |it: &Submission| Submission {
        way: None,
        numbers: Vec::new(),
        screening: None,
        ..it.clone()
    };
    as_sent(first) == as_sent(second)
}

fn check_same_reply(
    what: &str,
    id: &str,
    first: &CommandResult,
    answer: &CommandResult,
) -> Result<(), String> {
    let is_same = match (first, answer) {
        (Ok(first), Ok(reply)) => first == reply,
        (Err(first), Err(rejection)) => {
            first.code() == rejection.code() && first.to_string() == rejection.to_string()
        }
        _ => false,
    };
    if is_same {
        return Ok(());
    }
    Err(format!("{what} {id} was first answered {first:?}, then {answer:?}"))
}

/// Returns whether a contact is live, or closed so recently that its ID is still deduplicated.
fn is_remembered(ledger: &Ledger, contact: &ContactId) -> bool {
    let closed = ledger.closed.get(contact);
    let ago = closed.map(|record| ledger.clocks.now.since(record.closed));
    ledger.contacts.contains_key(contact) || ago.is_some_and(|ago| ago <= limits::REMEMBERED_FOR)
}

/// Returns whether the contact was assigned under `token` when it was closed.
fn was_closed_with(ledger: &Ledger, contact: &ContactId, token: OfferToken) -> bool {
    let closed = ledger.closed.get(contact);
    is_remembered(ledger, contact)
        && !ledger.contacts.contains_key(contact)
        && closed.is_some_and(|record| record.token == Some(token))
}

/// Returns whether `contact` stays assigned under `token`, in the session that sent `submission`,
/// throughout `entry`.
fn stays_assigned(
    ledger: &Ledger,
    entry: &AppliedEntry,
    submission: &Submission,
    contact: &ContactId,
    token: OfferToken,
) -> bool {
    let Some(with) = ledger.contacts.get(contact).and_then(|c| c.stage.offer()) else {
        return false;
    };
    let session = ledger.agents.get(&with.agent).and_then(|agent| agent.session.as_ref());
    let in_session = submission.session.is_none() || submission.session == session.map(|s| s.epoch);
    let disturbed = entry.events.iter().any(|event| match event {
        Event::Contact { what: ContactEvent::OfferEnded { token: ended, .. }, .. } => {
            *ended == token
        }
        Event::Agent { agent, what: AgentEvent::LoggedIn { .. } | AgentEvent::LoggedOut } => {
            *agent == with.agent
        }
        Event::Agent { agent, what: AgentEvent::Offline } => *agent == with.agent,
        _ => false,
    });
    with.token == token && in_session && !disturbed
}

/// Returns whether the offer with `token` ended with outcome `end` before `entry`, and `contact` is
/// still live after `entry`.
fn offer_ended_with(
    ledger: &Ledger,
    entry: &AppliedEntry,
    contact: &ContactId,
    token: OfferToken,
    end: OfferEnd,
) -> bool {
    let Some(live) = ledger.contacts.get(contact) else { return false };
    // An offer that ends within the entry may evict the oldest remembered offer.
    let disturbed = entry.events.iter().any(|event| match event {
        Event::Contact { contact: id, what } => {
            id == contact
                && matches!(what, ContactEvent::Closed(_) | ContactEvent::OfferEnded { .. })
        }
        _ => false,
    });
    let ended = |past: &PastOffer| past.offer.token == token && past.end == end;
    !disturbed && live.past_offers.iter().any(ended)
}

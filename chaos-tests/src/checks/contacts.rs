//! I1: every acknowledged contact is in exactly one place. I2: each contact has at most one live
//! offer or connection.

use std::collections::BTreeMap;

use acd::codec;
use acd::command::{AgentCommand, Command, ContactCommand, Submission, WorkCommand};
use acd::event::{ContactEvent, Event};
use acd::ids::ContactId;
use acd::limits;
use acd::reply::Reply;

use super::ledger::{self, Ledger};
use super::{Findings, Verdict, records};
use crate::history::{AgreedLog, AppliedEntry, ContactPlace, Contacts, History, Outcome};

/// Checks that every acknowledged contact is in exactly one place, and that none is lost or
/// invented (invariant I1).
pub(super) fn check_one_place(history: &History, log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    let ledger = ledger::replay(log, |ledger, entry, event| {
        if let Some(Event::Contact { contact, what }) = event {
            check_lifecycle(&mut findings, ledger, entry, contact, what);
        }
    });
    for operation in &history.operations {
        let Outcome::Committed { index, reply } = &operation.outcome else { continue };
        let Some(contact) = enqueued_contact(&operation.submission, reply) else { continue };
        if !ledger.contacts.contains_key(contact) && !ledger.closed.contains_key(contact) {
            findings
                .report_at_index(*index, || format!("{contact} was acknowledged but is missing"));
        }
    }
    for node in history.final_state.iter().flat_map(|ending| &ending.nodes) {
        if node.applied >= log.last_index()
            && let Err(why) = check_same_contacts(&ledger, &node.contacts)
        {
            findings.at(|| why, || format!("node {} at the end", node.node));
        }
    }
    check_unavailable_not_logged(history, log, &mut findings);
    records::check_recorded_once(history, log, &mut findings);
    findings.verdict()
}

/// Checks that a contact event refers to a contact that exists.
fn check_lifecycle(
    findings: &mut Findings,
    ledger: &Ledger,
    entry: &AppliedEntry,
    id: &ContactId,
    event: &ContactEvent,
) {
    let index = entry.index;
    let live = ledger.contacts.contains_key(id);
    match event {
        // Surveys, recordings and playback can be reported after a contact has closed.
        ContactEvent::CsatReceived { .. }
        | ContactEvent::NpsReceived { .. }
        | ContactEvent::Reviewed(_)
        | ContactEvent::RecordingSet { .. }
        | ContactEvent::RecordingPlayed { .. }
        | ContactEvent::Annotated
        | ContactEvent::NotesSet { .. }
        | ContactEvent::DispositionSet { .. }
        | ContactEvent::SubjectSet { .. }
        | ContactEvent::ResolvedSet { .. } => {}
        ContactEvent::Enqueued { .. } => {
            if live {
                findings.report_at_index(index, || format!("{id} was enqueued twice"));
            }
            let now = ledger.clocks.now;
            let closed = ledger.closed.get(id).map(|record| now.since(record.closed));
            if closed.is_some_and(|ago| ago <= limits::REMEMBERED_FOR) {
                findings.report_at_index(index, || {
                    format!("{id} was enqueued again after it was closed")
                });
            }
            let mut answers = entry.submissions.iter().zip(&entry.results);
            let requested = answers.any(|(submission, answer)| {
                answer.as_ref().is_ok_and(|reply| enqueued_contact(submission, reply) == Some(id))
            });
            if !requested {
                findings.report_at_index(index, || format!("no command enqueued {id}"));
            }
        }
        _ if !live => {
            findings.report_at_index(index, || {
                format!("{event:?} happened to {id}, which does not exist")
            });
        }
        ContactEvent::Closed(record) if record.contact != *id => {
            let other = &record.contact;
            findings
                .report_at_index(index, || format!("{id} was closed with the record of {other}"));
        }
        _ => {}
    }
}

/// Returns the contact that `submission` enqueued, according to its reply.
pub(super) fn enqueued_contact<'a>(
    submission: &'a Submission,
    reply: &Reply,
) -> Option<&'a ContactId> {
    if !matches!(reply, Reply::Enqueued { .. } | Reply::TurnedAway { .. }) {
        return None;
    }
    match &submission.command {
        Command::Contact(ContactCommand::Enqueue(enqueue)) => Some(&enqueue.contact),
        Command::Work(WorkCommand::Consult { consult, .. }) => Some(consult),
        Command::Work(WorkCommand::CallBackAt { callback, .. }) => Some(callback),
        Command::Agent(AgentCommand::Call { contact, .. }) => Some(contact),
        _ => None,
    }
}

/// Checks that a submission is absent from the log if every attempt to send it was reported as
/// unavailable.
fn check_unavailable_not_logged(history: &History, log: &AgreedLog, findings: &mut Findings) {
    let mut possible: BTreeMap<Vec<u8>, bool> = BTreeMap::new();
    for operation in &history.operations {
        let bytes = codec::encode_submission(&operation.submission);
        *possible.entry(bytes).or_default() |= operation.outcome != Outcome::Unavailable;
    }
    for entry in log.entries.values() {
        for submission in &entry.submissions {
            if possible.get(&codec::encode_submission(submission)) == Some(&false) {
                let command = &submission.command;
                findings.report_at_index(entry.index, || {
                    format!("{command:?} is in the log although its response ruled that out")
                });
            }
        }
    }
}

/// Checks that a replica has exactly the contacts of the ledger, in the same places.
pub(super) fn check_same_contacts(ledger: &Ledger, contacts: &Contacts) -> Result<(), String> {
    for (id, contact) in &ledger.contacts {
        let is = match contact.stage.offer() {
            Some(with) => ContactPlace::WithAgent {
                agent: with.agent.clone(),
                token: with.token,
                stage: contact.stage.name(),
            },
            None => match contact.stage.name() {
                "scheduled" => ContactPlace::Scheduled,
                "stranded" => ContactPlace::Stranded,
                _ => ContactPlace::Queued,
            },
        };
        match contacts.get(id) {
            None => return Err(format!("{id} is lost; it was {is:?}")),
            Some(place) if *place != is => {
                return Err(format!("{id} is {place:?}, not {is:?}"));
            }
            Some(_) => {}
        }
    }
    match contacts.keys().find(|id| !ledger.contacts.contains_key(*id)) {
        Some(invented) => Err(format!("{invented} exists, but was closed or never enqueued")),
        None => Ok(()),
    }
}

/// Checks that each contact has at most one live offer or connection (invariant I2).
pub(super) fn check_one_engagement(log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    let mut last_token = 0;
    ledger::replay(log, |ledger, entry, event| {
        let Some(Event::Contact { contact: id, what }) = event else { return };
        let stage = ledger.contacts.get(id).map(|contact| &contact.stage);
        let with = stage.and_then(|stage| stage.offer());
        match what {
            ContactEvent::Offered { token, agent, .. } => {
                if let Some(with) = with {
                    let other = &with.agent;
                    findings.report_at_index(entry.index, || {
                        format!("{id} was offered to {agent} while with {other}")
                    });
                }
                if token.0 <= last_token {
                    findings.report_at_index(entry.index, || format!("{token:?} was issued twice"));
                }
                last_token = last_token.max(token.0);
            }
            ContactEvent::OfferEnded { token, agent, .. }
            | ContactEvent::Accepted { token, agent }
            | ContactEvent::Connected { token, agent, .. }
                if with.is_none_or(|with| with.token != *token || with.agent != *agent) =>
            {
                findings.report_at_index(entry.index, || {
                    format!("{what:?} happened to {id}, which was with {with:?}")
                });
            }
            _ => {}
        }
    });
    findings.verdict()
}

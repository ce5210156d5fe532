//! I8: a stale token or epoch has no effect.
//!
//! The check has two parts. A command whose fencing token expired before its entry is rejected, or
//! gets the reply to an earlier identical command. And every user-initiated event has a command
//! with the current fencing token in the same entry.

use std::collections::BTreeSet;

use acd::command::{AgentCommand, BridgeFailure, Command, ContactCommand, Submission, WorkCommand};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd};
use acd::ids::{AgentId, ContactId, OfferToken, SessionEpoch};
use acd::record::Outcome;

use super::entities::{PassedOn, Presence, Stage};
use super::ledger::{self, Ledger};
use super::{Findings, Verdict};
use crate::history::{AppliedEntry, Log};

/// Checks I8.
pub(super) fn stale_changes_nothing(log: &Log) -> Verdict {
    let mut findings = Findings::default();
    ledger::walk(log, |ledger, entry, event| match event {
        None => {
            let fresh = Fresh::of(entry);
            for (submission, answer) in entry.submissions.iter().zip(&entry.answers) {
                if answer.is_ok()
                    && let Err(why) = was_carried_out(ledger, &fresh, submission)
                {
                    findings.at_index(entry.index, || why);
                }
            }
        }
        Some(event) => {
            if !has_cause(ledger, entry, event) {
                findings.at_index(entry.index, || {
                    format!("{event:?}, and nobody with the present fence asked for it")
                });
            }
        }
    });
    findings.verdict()
}

/// Fencing tokens issued within an entry, and other mid-entry changes that the state before the
/// entry does not reflect.
struct Fresh {
    entry: u64,
    offers: BTreeSet<(ContactId, OfferToken)>,
    sessions: BTreeSet<(AgentId, SessionEpoch)>,
    closed: BTreeSet<ContactId>,
}

impl Fresh {
    fn of(entry: &AppliedEntry) -> Self {
        let (mut offers, mut sessions) = (BTreeSet::new(), BTreeSet::new());
        let mut closed = BTreeSet::new();
        for event in &entry.events {
            match event {
                Event::Contact { contact, what: ContactEvent::Offered { token, .. } } => {
                    offers.insert((contact.clone(), *token));
                }
                Event::Contact { contact, what: ContactEvent::Closed(_) } => {
                    closed.insert(contact.clone());
                }
                Event::Agent { agent, what: AgentEvent::LoggedIn { epoch, .. } } => {
                    sessions.insert((agent.clone(), *epoch));
                }
                _ => {}
            }
        }
        Self { entry: entry.index, offers, sessions, closed }
    }
}

/// Checks that a successful command carried a current fencing token or repeats an earlier success.
fn was_carried_out(ledger: &Ledger, fresh: &Fresh, submission: &Submission) -> Result<(), String> {
    let stale = || Err(format!("{:?} was carried out under an old fence", submission.command));
    match &submission.command {
        Command::Work(work) => {
            let (contact, token) = work.subject();
            if let Some(passed_on) = has_wrap_up(ledger, fresh, work) {
                let is_old = |epoch| is_old_session(ledger, fresh, &passed_on.agent, epoch, false);
                return if submission.session.is_some_and(is_old) { stale() } else { Ok(()) };
            }
            if is_over(ledger, fresh, contact, token) {
                let repeats = repeats_work(ledger, work);
                return if repeats { Ok(()) } else { stale() };
            }
            let owner = ledger.contacts.get(contact).and_then(|c| c.stage.with());
            match (owner, submission.session) {
                (Some(with), Some(epoch)) if !fresh.closed.contains(contact) => {
                    let is_stale = is_old_session(ledger, fresh, &with.agent, epoch, false);
                    if is_stale { stale() } else { Ok(()) }
                }
                _ => Ok(()),
            }
        }
        Command::Contact(
            ContactCommand::Bridged { contact, token }
            | ContactCommand::BridgeFailed { contact, token }
            | ContactCommand::BridgeFailedBecause { contact, token, .. },
        ) if is_over(ledger, fresh, contact, *token) => {
            // A bridge failure may be reported after the connect timeout.
            let is_failure =
                !matches!(submission.command, Command::Contact(ContactCommand::Bridged { .. }));
            let repeats = closed_with(ledger, contact, *token)
                || past_end(ledger, contact, *token, OfferEnd::BridgeFailed)
                || is_failure && past_end(ledger, contact, *token, OfferEnd::BridgeTimeout)
                || rang_in_vain(&submission.command, contact, *token)
                    && past_end(ledger, contact, *token, OfferEnd::Rona);
            if repeats { Ok(()) } else { stale() }
        }
        // A retry gets its original reply, whichever session sends it.
        Command::Agent(AgentCommand::Call { contact, .. })
            if ledger.contacts.contains_key(contact) || ledger.closed.contains_key(contact) =>
        {
            Ok(())
        }
        Command::Agent(command) => match fence_of(command) {
            Some((agent, epoch)) if is_old_session(ledger, fresh, agent, epoch, true) => stale(),
            _ => Ok(()),
        },
        _ => Ok(()),
    }
}

/// Returns the post-transfer wrap-up that `work` refers to, if any.
fn has_wrap_up<'a>(ledger: &'a Ledger, fresh: &Fresh, work: &WorkCommand) -> Option<&'a PassedOn> {
    let (WorkCommand::End { contact, token }
    | WorkCommand::Complete { contact, token, .. }
    | WorkCommand::SetDisposition { contact, token, .. }
    | WorkCommand::SetNotes { contact, token, .. }) = work
    else {
        return None;
    };
    let passed_on = ledger.passed_on.get(token)?;
    let is_present = passed_on.over.is_none_or(|entry| entry == fresh.entry);
    (is_present && passed_on.contact == *contact).then_some(passed_on)
}

/// Returns whether an offer ended before the entry or never existed.
fn is_over(ledger: &Ledger, fresh: &Fresh, contact: &ContactId, token: OfferToken) -> bool {
    let with = ledger.contacts.get(contact).and_then(|c| c.stage.with());
    let is_present = with.is_some_and(|with| with.token == token);
    !is_present && !fresh.offers.contains(&(contact.clone(), token))
}

/// Returns whether `command` is an ingress's report that the agent did not answer the phone. For
/// agents who accept by phone, this ends the offer.
pub(super) fn rang_in_vain(command: &Command, id: &ContactId, offer: OfferToken) -> bool {
    matches!(
        command,
        Command::Contact(ContactCommand::BridgeFailedBecause {
            contact,
            token,
            why: BridgeFailure::AgentNoAnswer,
        }) if contact == id && *token == offer
    )
}

fn closed_with(ledger: &Ledger, contact: &ContactId, token: OfferToken) -> bool {
    ledger.closed.get(contact).is_some_and(|record| record.token == Some(token))
}

fn past_end(ledger: &Ledger, contact: &ContactId, token: OfferToken, end: OfferEnd) -> bool {
    let past = ledger.contacts.get(contact).map(|contact| &contact.past);
    past.is_some_and(|past| past.iter().any(|p| p.with.token == token && p.end == end))
}

fn repeats_work(ledger: &Ledger, work: &WorkCommand) -> bool {
    let (contact, token) = work.subject();
    match work {
        WorkCommand::Accept { .. } => closed_with(ledger, contact, token),
        // Both the last agent and an agent who transferred the contact may still complete it.
        WorkCommand::End { .. }
        | WorkCommand::Complete { .. }
        | WorkCommand::SetDisposition { .. }
        | WorkCommand::SetNotes { .. } => {
            closed_with(ledger, contact, token)
                || past_end(ledger, contact, token, OfferEnd::Transferred)
        }
        WorkCommand::Decline { .. } => past_end(ledger, contact, token, OfferEnd::Declined),
        WorkCommand::Transfer { .. } => past_end(ledger, contact, token, OfferEnd::Transferred),
        WorkCommand::Consult { consult: second, .. }
        | WorkCommand::CallBackAt { callback: second, .. } => {
            ledger.contacts.contains_key(second) || ledger.closed.contains_key(second)
        }
        WorkCommand::Hold { .. }
        | WorkCommand::Retrieve { .. }
        | WorkCommand::Conference { .. }
        | WorkCommand::EndConsult { .. }
        | WorkCommand::Mute { .. }
        | WorkCommand::Record { .. } => false,
    }
}

/// Returns whether a session ended before the entry. If `connected` is set, a lost session counts
/// as ended.
fn is_old_session(
    ledger: &Ledger,
    fresh: &Fresh,
    agent: &AgentId,
    epoch: SessionEpoch,
    connected: bool,
) -> bool {
    let known = ledger.agents.get(agent);
    let is_lost = known.is_none_or(|agent| {
        connected && matches!(agent.presence, Presence::Offline | Presence::Unreachable)
    });
    let session = known.and_then(|agent| agent.session.as_ref());
    let is_present = session.is_some_and(|session| session.epoch == epoch) && !is_lost;
    !is_present && !fresh.sessions.contains(&(agent.clone(), epoch))
}

fn fence_of(command: &AgentCommand) -> Option<(&AgentId, SessionEpoch)> {
    match command {
        AgentCommand::LogOut { agent, epoch }
        | AgentCommand::Ready { agent, epoch }
        | AgentCommand::NotReady { agent, epoch, .. }
        | AgentCommand::OpenMedium { agent, epoch, .. }
        | AgentCommand::SessionLost { agent, epoch }
        | AgentCommand::UsePhone { agent, epoch, .. } => Some((agent, *epoch)),
        AgentCommand::Call { agent, epoch, .. } => epoch.map(|epoch| (agent, epoch)),
        AgentCommand::LogIn { .. }
        | AgentCommand::SetReady { .. }
        | AgentCommand::SetNotReady { .. }
        | AgentCommand::ForceLogOut { .. }
        | AgentCommand::PhoneInUse { .. } => None,
    }
}

/// Returns whether a successful command in this entry caused `event`, using the fencing token that
/// was current at the time.
fn has_cause(ledger: &Ledger, entry: &AppliedEntry, event: &Event) -> bool {
    let mut asked = entry.submissions.iter().zip(&entry.answers).filter(|(_, a)| a.is_ok());
    match event {
        Event::Contact { contact: id, what } => {
            let contact = ledger.contacts.get(id);
            let with = contact.and_then(|contact| contact.stage.with());
            let present = with.map(|with| with.token);
            let over = |what| asked_for(what, id, present);
            match what {
                ContactEvent::Accepted { token, agent } => {
                    let calls = |command: &Command| match command {
                        Command::Agent(AgentCommand::Call { contact, .. }) => contact == id,
                        // A consultation with an external number is dialled immediately.
                        Command::Work(WorkCommand::Consult { consult, .. }) => {
                            consult == id && ledger.asks_outside(id)
                        }
                        _ => false,
                    };
                    let is_call = asked.clone().any(|(submission, _)| calls(&submission.command));
                    Some(*token) == present
                        && (is_call
                            || asked.any(over(Asked::Accept))
                            || ledger.is_taken_over(entry, id, agent))
                }
                ContactEvent::Connected { token, agent, .. } => {
                    Some(*token) == present
                        && (asked.any(over(Asked::Connect))
                            || ledger.is_taken_over(entry, id, agent))
                }
                ContactEvent::OfferEnded { end: OfferEnd::Declined, .. } => {
                    asked.any(over(Asked::Decline))
                }
                // A decline ends this way if the phone rejected the call as busy.
                ContactEvent::OfferEnded { end: OfferEnd::BridgeFailed, .. } => {
                    asked.any(|answered| {
                        over(Asked::BridgeFailed)(answered) || over(Asked::Decline)(answered)
                    })
                }
                ContactEvent::OfferEnded { end: OfferEnd::Transferred, .. } => {
                    let is_left = ledger::is_passed_on(entry, id);
                    let is_left_alone = contact.is_some_and(|contact| {
                        let is_written = !contact.channel.needs_bridging();
                        is_written && ledger.attended() >= contact.due
                    });
                    is_left_alone
                        || asked.any(|answered| {
                            over(Asked::Transfer)(answered) || is_left && over(Asked::End)(answered)
                        })
                }
                ContactEvent::Held => asked.any(over(Asked::Hold)),
                ContactEvent::Retrieved => asked.any(|answered| {
                    let joins = matches!(&answered.0.command,
                        Command::Work(WorkCommand::Conference { consult, .. }) if consult == id);
                    joins || over(Asked::Retrieve)(answered)
                }),
                ContactEvent::WrapUpStarted { .. } => asked
                    .any(|answered| over(Asked::End)(answered) || over(Asked::Transfer)(answered)),
                ContactEvent::Closed(record) if record.outcome == Outcome::Handled => {
                    let timed_out = contact.is_some_and(|contact| {
                        matches!(contact.stage, Stage::WrapUp(_))
                            && ledger.attended() >= contact.due
                    });
                    let is_cut =
                        entry.events.iter().any(|e| matches!(e, Event::DrainDeadline { .. }));
                    // The consulted colleague takes over the customer.
                    let customer = ledger.consults.get(id);
                    let is_taken_over =
                        customer.is_some_and(|customer| ledger::is_passed_on(entry, customer));
                    // Conferences and external consultations end with the customer's conversation.
                    let is_over = (ledger.conferences.contains(id) || ledger.asks_outside(id))
                        && customer.is_some_and(|customer| {
                            ledger::has_happened(entry, customer, |what| {
                                let ends = matches!(what, ContactEvent::WrapUpStarted { .. });
                                ends || matches!(what, ContactEvent::Closed(_))
                            })
                        });
                    let has_cause = timed_out || is_cut || is_taken_over || is_over;
                    has_cause
                        || asked.any(|answered| {
                            let is_ended = matches!(&answered.0.command,
                                Command::Work(WorkCommand::EndConsult { consult, .. }) if consult == id);
                            is_ended || over(Asked::End)(answered)
                        })
                }
                _ => true,
            }
        }
        Event::Agent { agent: id, what } => {
            let agent = ledger.agents.get(id);
            let present = agent.and_then(|a| a.session.as_ref()).map(|session| session.epoch);
            let about = |command: &AgentCommand| {
                command.subject() == id
                    && fence_of(command).is_none_or(|(_, epoch)| Some(epoch) == present)
            };
            let mut any = |which: fn(&AgentCommand) -> bool| {
                asked.any(|(submission, _)| match &submission.command {
                    Command::Agent(command) => about(command) && which(command),
                    _ => false,
                })
            };
            use AgentCommand as A;
            match what {
                AgentEvent::LoggedIn { .. } => any(|c| matches!(c, A::LogIn { .. })),
                AgentEvent::LoggedOut => {
                    any(|c| matches!(c, A::LogOut { .. } | A::ForceLogOut { .. }))
                }
                AgentEvent::Ready => any(|c| {
                    let is_other_call_over = matches!(c, A::PhoneInUse { in_use: false, .. });
                    is_other_call_over
                        || matches!(c, A::Ready { .. } | A::SetReady { .. } | A::LogIn { .. })
                }),
                AgentEvent::MediumOpened { .. } => any(|c| matches!(c, A::OpenMedium { .. })),
                _ => true,
            }
        }
        _ => true,
    }
}

/// Requests that require an offer token.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Asked {
    Accept,
    /// Bridged, or accepted where no bridge is needed.
    Connect,
    Decline,
    BridgeFailed,
    Transfer,
    Hold,
    Retrieve,
    /// Ended by the agent, with or without wrap-up, or by the customer, who needs no token.
    End,
}

type Answered<'a> = (&'a Submission, &'a crate::history::Answer);

fn asked_for<'a>(
    what: Asked,
    id: &'a ContactId,
    present: Option<OfferToken>,
) -> impl FnMut(Answered<'a>) -> bool {
    move |(submission, _)| {
        let (contact, token, fits) = match &submission.command {
            Command::Work(work) => {
                let (contact, token) = work.subject();
                let fits = match work {
                    WorkCommand::Accept { .. } => matches!(what, Asked::Accept | Asked::Connect),
                    WorkCommand::Decline { .. } => what == Asked::Decline,
                    WorkCommand::Transfer { .. } => what == Asked::Transfer,
                    WorkCommand::Hold { .. } => what == Asked::Hold,
                    WorkCommand::Retrieve { .. } | WorkCommand::Conference { .. } => {
                        what == Asked::Retrieve
                    }
                    WorkCommand::End { .. } | WorkCommand::Complete { .. } => what == Asked::End,
                    WorkCommand::SetDisposition { .. }
                    | WorkCommand::Consult { .. }
                    | WorkCommand::Mute { .. }
                    | WorkCommand::Record { .. }
                    | WorkCommand::SetNotes { .. }
                    | WorkCommand::CallBackAt { .. }
                    | WorkCommand::EndConsult { .. } => false,
                };
                (contact, Some(token), fits)
            }
            Command::Contact(ContactCommand::Bridged { contact, token }) => {
                (contact, Some(*token), what == Asked::Connect)
            }
            Command::Contact(
                ContactCommand::BridgeFailed { contact, token }
                | ContactCommand::BridgeFailedBecause { contact, token, .. },
            ) => (contact, Some(*token), what == Asked::BridgeFailed),
            Command::Contact(ContactCommand::HangUp { contact }) => {
                (contact, present, what == Asked::End)
            }
            _ => return false,
        };
        fits && contact == id && token == present
    }
}

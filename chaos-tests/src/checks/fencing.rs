//! I8: a stale token or epoch has no effect.
//!
//! The check has two parts. A command whose fencing token expired before its entry is rejected, or
//! gets the reply to an earlier identical command. And every user-initiated event has a command
//! with the current fencing token in the same entry.

use std::collections::BTreeSet;

use acd::command::{AgentCommand, BridgeFailure, Command, ContactCommand, Submission, WorkCommand};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd, OverflowCause};
use acd::ids::{AgentId, ContactId, OfferToken, SessionEpoch};
use acd::record::Outcome;

use super::entities::{Presence, Stage, TransferWrapUp};
use super::ledger::{self, Ledger};
use super::{Findings, Verdict};
use crate::history::{AgreedLog, AppliedEntry};

/// Checks that stale offer tokens and session epochs have no effect (invariant I8).
pub(super) fn check_fencing(log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    ledger::replay(log, |ledger, entry, event| match event {
        None => {
            let fresh = EntryChanges::of(entry);
            for (submission, answer) in entry.submissions.iter().zip(&entry.results) {
                if answer.is_ok()
                    && let Err(why) = check_executed(ledger, &fresh, submission)
                {
                    findings.report_at_index(entry.index, || why);
                }
            }
        }
        Some(event) => {
            if !has_cause(ledger, entry, event) {
                findings.report_at_index(entry.index, || {
                    format!("no command with the current fencing token caused {event:?}")
                });
            }
        }
    });
    findings.verdict()
}

/// Changes made within one log entry, such as newly issued fencing tokens, that the state before
/// that entry does not reflect.
struct EntryChanges {
    entry: u64,
    offers: BTreeSet<(ContactId, OfferToken)>,
    sessions: BTreeSet<(AgentId, SessionEpoch)>,
    closed: BTreeSet<ContactId>,
}

impl EntryChanges {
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
fn check_executed(
    ledger: &Ledger,
    changes: &EntryChanges,
    submission: &Submission,
) -> Result<(), String> {
    let stale = || Err(format!("{:?} succeeded with a stale fencing token", submission.command));
    match &submission.command {
        Command::Work(work) => {
            let (contact, token) = work.subject();
            if let Some(wrap_up) = transfer_wrap_up(ledger, changes, work) {
                let is_old =
                    |epoch| is_stale_session(ledger, changes, &wrap_up.agent, epoch, false);
                return if submission.session.is_some_and(is_old) { stale() } else { Ok(()) };
            }
            if is_stale_offer(ledger, changes, contact, token) {
                let repeats = repeats_work(ledger, work);
                return if repeats { Ok(()) } else { stale() };
            }
            let owner = ledger.contacts.get(contact).and_then(|c| c.stage.offer());
            match (owner, submission.session) {
                (Some(with), Some(epoch)) if !changes.closed.contains(contact) => {
                    let is_stale = is_stale_session(ledger, changes, &with.agent, epoch, false);
                    if is_stale { stale() } else { Ok(()) }
                }
                _ => Ok(()),
            }
        }
        Command::Contact(
            ContactCommand::Bridged { contact, token }
            | ContactCommand::BridgeFailed { contact, token }
            | ContactCommand::BridgeFailedBecause { contact, token, .. },
        ) if is_stale_offer(ledger, changes, contact, *token) => {
            // A bridge failure may be reported after the connect timeout.
            let is_failure =
                !matches!(submission.command, Command::Contact(ContactCommand::Bridged { .. }));
            let repeats = was_closed_with(ledger, contact, *token)
                || offer_ended_with(ledger, contact, *token, OfferEnd::BridgeFailed)
                || is_failure && offer_ended_with(ledger, contact, *token, OfferEnd::BridgeTimeout)
                || is_no_answer_report(&submission.command, contact, *token)
                    && offer_ended_with(ledger, contact, *token, OfferEnd::Rona);
            if repeats { Ok(()) } else { stale() }
        }
        // A retry gets its original reply, whichever session sends it.
        Command::Agent(AgentCommand::Call { contact, .. })
            if ledger.contacts.contains_key(contact) || ledger.closed.contains_key(contact) =>
        {
            Ok(())
        }
        Command::Agent(command) => match fence_of(command) {
            Some((agent, epoch)) if is_stale_session(ledger, changes, agent, epoch, true) => {
                stale()
            }
            _ => Ok(()),
        },
        _ => Ok(()),
    }
}

/// Returns the post-transfer wrap-up that `work` refers to, if any.
fn transfer_wrap_up<'a>(
    ledger: &'a Ledger,
    changes: &EntryChanges,
    work: &WorkCommand,
) -> Option<&'a TransferWrapUp> {
    let (WorkCommand::End { contact, token }
    | WorkCommand::Complete { contact, token, .. }
    | WorkCommand::SetDisposition { contact, token, .. }
    | WorkCommand::SetNotes { contact, token, .. }) = work
    else {
        return None;
    };
    let wrap_up = ledger.transfer_wrap_ups.get(token)?;
    let is_present = wrap_up.ended_index.is_none_or(|entry| entry == changes.entry);
    (is_present && wrap_up.contact == *contact).then_some(wrap_up)
}

/// Returns whether the offer with `token` never existed, or ended before the log entry being
/// checked.
fn is_stale_offer(
    ledger: &Ledger,
    changes: &EntryChanges,
    contact: &ContactId,
    token: OfferToken,
) -> bool {
    let with = ledger.contacts.get(contact).and_then(|c| c.stage.offer());
    let is_present = with.is_some_and(|with| with.token == token);
    !is_present && !changes.offers.contains(&(contact.clone(), token))
}

/// Returns whether `command` is an ingress's report that the agent did not answer the phone. For
/// agents who accept by phone, this ends the offer.
pub(super) fn is_no_answer_report(command: &Command, id: &ContactId, offer: OfferToken) -> bool {
    matches!(
        command,
        Command::Contact(ContactCommand::BridgeFailedBecause {
            contact,
            token,
            why: BridgeFailure::AgentNoAnswer,
        }) if contact == id && *token == offer
    )
}

fn was_closed_with(ledger: &Ledger, contact: &ContactId, token: OfferToken) -> bool {
    ledger.closed.get(contact).is_some_and(|record| record.token == Some(token))
}

fn offer_ended_with(
    ledger: &Ledger,
    contact: &ContactId,
    token: OfferToken,
    end: OfferEnd,
) -> bool {
    let past = ledger.contacts.get(contact).map(|contact| &contact.past_offers);
    past.is_some_and(|past| past.iter().any(|p| p.offer.token == token && p.end == end))
}

fn repeats_work(ledger: &Ledger, work: &WorkCommand) -> bool {
    let (contact, token) = work.subject();
    match work {
        WorkCommand::Accept { .. } => was_closed_with(ledger, contact, token),
        // Both the last agent and an agent who transferred the contact may still complete it.
        WorkCommand::End { .. }
        | WorkCommand::Complete { .. }
        | WorkCommand::SetDisposition { .. }
        | WorkCommand::SetNotes { .. } => {
            was_closed_with(ledger, contact, token)
                || offer_ended_with(ledger, contact, token, OfferEnd::Transferred)
        }
        WorkCommand::Decline { .. } => offer_ended_with(ledger, contact, token, OfferEnd::Declined),
        WorkCommand::Transfer { .. } => {
            offer_ended_with(ledger, contact, token, OfferEnd::Transferred)
        }
        WorkCommand::Consult { consult: second, .. }
        | WorkCommand::CallBackAt { callback: second, .. } => {
            ledger.contacts.contains_key(second) || ledger.closed.contains_key(second)
        }
        WorkCommand::Hold { .. }
        | WorkCommand::Retrieve { .. }
        | WorkCommand::Conference { .. }
        | WorkCommand::EndConsult { .. }
        | WorkCommand::Mute { .. }
        | WorkCommand::SendDtmf { .. }
        | WorkCommand::ReportQuality { .. }
        | WorkCommand::AnswerScript { .. }
        | WorkCommand::Record { .. } => false,
    }
}

/// Returns whether the agent's session `epoch` ended before the log entry being checked. If
/// `must_be_connected` is set, a lost session counts as ended.
fn is_stale_session(
    ledger: &Ledger,
    changes: &EntryChanges,
    agent: &AgentId,
    epoch: SessionEpoch,
    must_be_connected: bool,
) -> bool {
    let ledger_agent = ledger.agents.get(agent);
    let is_lost = ledger_agent.is_none_or(|agent| {
        must_be_connected && matches!(agent.presence, Presence::Offline | Presence::Unreachable)
    });
    let session = ledger_agent.and_then(|agent| agent.session.as_ref());
    let is_present = session.is_some_and(|session| session.epoch == epoch) && !is_lost;
    !is_present && !changes.sessions.contains(&(agent.clone(), epoch))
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

/// Returns whether a successful command in `entry` caused `event`, using the fencing token that was
/// current at the time.
fn has_cause(ledger: &Ledger, entry: &AppliedEntry, event: &Event) -> bool {
    let mut executed = entry.submissions.iter().zip(&entry.results).filter(|(_, a)| a.is_ok());
    match event {
        Event::Contact { contact: id, what } => {
            let contact = ledger.contacts.get(id);
            let with = contact.and_then(|contact| contact.stage.offer());
            let present = with.map(|with| with.token);
            let over = |what| matches_request(what, id, present);
            match what {
                ContactEvent::Accepted { token, agent } => {
                    let calls = |command: &Command| match command {
                        Command::Agent(AgentCommand::Call { contact, .. }) => contact == id,
                        // A consultation with an external number is dialled immediately.
                        Command::Work(WorkCommand::Consult { consult, .. }) => {
                            consult == id && ledger.is_external_consult(id)
                        }
                        _ => false,
                    };
                    let is_call =
                        executed.clone().any(|(submission, _)| calls(&submission.command));
                    Some(*token) == present
                        && (is_call
                            || executed.any(over(FencedRequest::Accept))
                            || ledger.completes_transfer(entry, id, agent))
                }
                ContactEvent::Connected { token, agent, .. } => {
                    Some(*token) == present
                        && (executed.any(over(FencedRequest::Connect))
                            || ledger.completes_transfer(entry, id, agent))
                }
                ContactEvent::OfferEnded { end: OfferEnd::Declined, .. } => {
                    executed.any(over(FencedRequest::Decline))
                }
                // A decline ends this way if the phone rejected the call as busy.
                ContactEvent::OfferEnded { end: OfferEnd::BridgeFailed, .. } => {
                    executed.any(|answered| {
                        over(FencedRequest::BridgeFailed)(answered)
                            || over(FencedRequest::Decline)(answered)
                    })
                }
                ContactEvent::OfferEnded { end: OfferEnd::Transferred, .. }
                | ContactEvent::WrapUpStarted { .. }
                    if is_split_at_deadline(ledger, entry, id, what) =>
                {
                    true
                }
                ContactEvent::OfferEnded { end: OfferEnd::Transferred, .. } => {
                    let is_left = ledger::is_transferred(entry, id);
                    let is_left_alone = contact.is_some_and(|contact| {
                        let is_written = !contact.channel.needs_bridging();
                        is_written && ledger.attended() >= contact.due
                    });
                    is_left_alone
                        || executed.any(|answered| {
                            over(FencedRequest::Transfer)(answered)
                                || is_left && over(FencedRequest::End)(answered)
                        })
                }
                ContactEvent::Held => executed.any(over(FencedRequest::Hold)),
                ContactEvent::Retrieved => executed.any(|answered| {
                    let joins = matches!(&answered.0.command,
                        Command::Work(WorkCommand::Conference { consult, .. }) if consult == id);
                    joins || over(FencedRequest::Retrieve)(answered)
                }),
                ContactEvent::WrapUpStarted { .. } => executed.any(|answered| {
                    over(FencedRequest::End)(answered) || over(FencedRequest::Transfer)(answered)
                }),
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
                        customer.is_some_and(|customer| ledger::is_transferred(entry, customer));
                    // Conferences and external consultations end with the customer's conversation.
                    let is_over = (ledger.conferences.contains(id)
                        || ledger.is_external_consult(id))
                        && customer.is_some_and(|customer| {
                            ledger::has_event(entry, customer, |what| {
                                let ends = matches!(what, ContactEvent::WrapUpStarted { .. });
                                ends || matches!(what, ContactEvent::Closed(_))
                            })
                        });
                    let has_cause = timed_out || is_cut || is_taken_over || is_over;
                    has_cause
                        || executed.any(|answered| {
                            let is_ended = matches!(&answered.0.command,
                                Command::Work(WorkCommand::EndConsult { consult, .. }) if consult == id);
                            is_ended || over(FencedRequest::End)(answered)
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
                executed.any(|(submission, _)| match &submission.command {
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
                // The phone that was presumed to have the lost call is released.
                AgentEvent::Ready if entry.events.iter().any(is_rescue_or_redial) => true,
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

/// Returns whether `event` is part of stranding a conversation whose deadline has passed, as happens
/// to an orphaned call that awaits a rescue or an island merge.
fn is_split_at_deadline(
    ledger: &Ledger,
    entry: &AppliedEntry,
    id: &ContactId,
    event: &ContactEvent,
) -> bool {
    let Some(contact) = ledger.contacts.get(id) else { return false };
    let is_due = match contact.stage {
        Stage::Connected(_) | Stage::Held(_) => ledger.attended() >= contact.due,
        // The start of the wrap-up replaced the deadline, and was itself checked against it.
        Stage::WrapUp(_) if matches!(event, ContactEvent::OfferEnded { .. }) => {
            ledger::has_event(entry, id, |what| matches!(what, ContactEvent::WrapUpStarted { .. }))
        }
        _ => false,
    };
    is_due && ledger::has_event(entry, id, |what| matches!(what, ContactEvent::Stranded { .. }))
}

fn is_rescue_or_redial(event: &Event) -> bool {
    let Event::Contact { what, .. } = event else { return false };
    match what {
        ContactEvent::BecameCallback { cause } => *cause == Some(OverflowCause::SiteLost),
        ContactEvent::Closed(record) => record.outcome == Outcome::Redialled,
        _ => false,
    }
}

/// Requests that require an offer token.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FencedRequest {
    Accept,
    /// Connects the contact: the call is bridged, or the offer is accepted if no bridge is needed.
    Connect,
    Decline,
    BridgeFailed,
    Transfer,
    Hold,
    Retrieve,
    /// Ends the conversation, at the request of the agent (with or without wrap-up) or of the
    /// customer, who needs no token.
    End,
}

type SubmissionResult<'a> = (&'a Submission, &'a crate::history::CommandResult);

fn matches_request<'a>(
    what: FencedRequest,
    id: &'a ContactId,
    present: Option<OfferToken>,
) -> impl FnMut(SubmissionResult<'a>) -> bool {
    move |(submission, _)| {
        let (contact, token, fits) = match &submission.command {
            Command::Work(work) => {
                let (contact, token) = work.subject();
                let fits = match work {
                    WorkCommand::Accept { .. } => {
                        matches!(what, FencedRequest::Accept | FencedRequest::Connect)
                    }
                    WorkCommand::Decline { .. } => what == FencedRequest::Decline,
                    WorkCommand::Transfer { .. } => what == FencedRequest::Transfer,
                    WorkCommand::Hold { .. } => what == FencedRequest::Hold,
                    WorkCommand::Retrieve { .. } | WorkCommand::Conference { .. } => {
                        what == FencedRequest::Retrieve
                    }
                    WorkCommand::End { .. } | WorkCommand::Complete { .. } => {
                        what == FencedRequest::End
                    }
                    WorkCommand::SetDisposition { .. }
                    | WorkCommand::Consult { .. }
                    | WorkCommand::Mute { .. }
                    | WorkCommand::Record { .. }
                    | WorkCommand::SetNotes { .. }
                    | WorkCommand::CallBackAt { .. }
                    | WorkCommand::SendDtmf { .. }
                    | WorkCommand::ReportQuality { .. }
                    | WorkCommand::AnswerScript { .. }
                    | WorkCommand::EndConsult { .. } => false,
                };
                (contact, Some(token), fits)
            }
            Command::Contact(ContactCommand::Bridged { contact, token }) => {
                (contact, Some(*token), what == FencedRequest::Connect)
            }
            Command::Contact(
                ContactCommand::BridgeFailed { contact, token }
                | ContactCommand::BridgeFailedBecause { contact, token, .. },
            ) => (contact, Some(*token), what == FencedRequest::BridgeFailed),
            Command::Contact(ContactCommand::HangUp { contact }) => {
                (contact, present, what == FencedRequest::End)
            }
            _ => return false,
        };
        fits && contact == id && token == present
    }
}

//! Node-side checks on the contacts that clients enqueue.
//!
//! **Re-enqueueing a closed contact.** A repeated request gets the original response, and whatever
//! the customer has written since reaches no agent. The response therefore flags the contact as
//! closed.
//!
//! **Numbers without a country code.** Unless a number plan is configured, `044 123 45 67` is a
//! different customer from `+380441234567`. A warning is logged once for each client that sends
//! such numbers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use acd::command::{Command, ContactCommand, Submission, WorkCommand};
use acd::config::NumberSource;
use acd::customer_id::lacks_country;
use acd::ids::{PrincipalId, Seq};
use acd::level;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Attributes;
use i18n::numbers::to_e164;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer as Wire;

use super::answer::Answer;
use super::phone_numbers::{with_completed_numbers, with_screening};
use super::service::answer_to_wire;
use crate::replica::ReplicaState;

/// Maximum number of clients remembered as already warned about telephone numbers without a country
/// code.
const WARNED_CLIENTS_MAX: usize = 256;

/// Inspects the contacts that clients enqueue. Clones share state.
#[derive(Clone)]
pub struct ArrivalChecks {
    state: ReplicaState,
    named: Arc<Mutex<BTreeSet<PrincipalId>>>,
}

impl ArrivalChecks {
    pub fn new(state: ReplicaState) -> Self {
        Self { state, named: Arc::default() }
    }

    /// Returns a copy of `submission` annotated with the E.164 form of its telephone numbers and
    /// with their do-not-call lookup, or `None` if it needs no change.
    pub fn complete_numbers(&self, submission: &Submission) -> Option<Submission> {
        let completed = with_completed_numbers(&self.state, submission);
        with_screening(&self.state, completed.as_ref().unwrap_or(submission)).or(completed)
    }

    /// Rejects a callback that an agent promises outside its campaign's calling hours. The state
    /// machine cannot, because it has no time zone data.
    pub fn check_calling_hours(&self, command: &Command) -> Result<(), Rejection> {
        let Command::Work(WorkCommand::CallBackAt { contact, callback, at, .. }) = command else {
            return Ok(());
        };
        let view = self.state.view();
        let centre = view.centre();
        // A retry gets the original response.
        let contact = centre.contact(contact).filter(|_| centre.contact(callback).is_none());
        let at = centre.now().max(*at);
        match contact.and_then(|contact| dialler::promises::closed_until(centre, contact, at)) {
            Some(_) => Err(Rejection::OutsideCallingHours),
            None => Ok(()),
        }
    }

    /// Returns the sequence number of the contact that a command enqueues, if this node knows that
    /// it has already closed. A follower learns of this slightly late.
    ///
    /// Call this before submitting the command, because a new contact may close before its response
    /// arrives.
    pub fn closed_seq(&self, principal: &PrincipalId, command: &Command) -> Option<Seq> {
        let contact = match command {
            Command::Contact(ContactCommand::Enqueue(new)) => {
                if self.should_warn_no_country(principal, &new.attributes) {
                    tracing::warn!(
                        %principal,
                        "client enqueues phone numbers without a country code, which count as \
                         different customers from the same numbers with one. Prefix them with + \
                         and the code, or set `numbers` in centre.toml; put customer IDs in the \
                         `customer` attribute"
                    );
                }
                &new.contact
            }
            Command::Work(WorkCommand::CallBackAt { callback, .. }) => callback,
            _ => return None,
        };
        self.state.view().centre().closed_contact(contact).map(|closed| closed.seq)
    }

    /// Returns whether to warn that `attributes` has a caller's telephone number without a country
    /// code: only for the first such number from `principal` since startup.
    fn should_warn_no_country(&self, principal: &PrincipalId, attributes: &Attributes) -> bool {
        let mut numbers = attributes.items(|name| name == "from");
        let Some((_, number)) = numbers.next().filter(|(_, number)| lacks_country(number)) else {
            return false;
        };
        let plans: Vec<_> = {
            let view = self.state.view();
            if view.centre().completes(number) {
                return false;
            }
            let plans = view
                .centre()
                .number_plans()
                .filter(|_| view.centre().version() >= level::CANONICAL_CUSTOMERS);
            plans.map(|(_, plan)| plan.clone()).collect()
        };
        if plans.iter().any(|plan| to_e164(plan, number, NumberSource::Telephone).is_some()) {
            return false;
        }
        let mut named = self.named.lock().unwrap_or_else(PoisonError::into_inner);
        named.len() < WARNED_CLIENTS_MAX && named.insert(principal.clone())
    }
}

/// Returns whether `response` repeats the original enqueue response of the already closed contact
/// with sequence number `closed_seq`.
pub fn is_already_closed(closed_seq: Option<Seq>, response: &Answer) -> bool {
    matches!(response, Answer::Committed { reply: Reply::Enqueued { seq, .. }, .. } if closed_seq == Some(*seq))
}

/// Encodes a response, flagging whether the contact has already closed.
pub fn encode_response(answer: Answer, already_closed: bool) -> api::Answer {
    let mut response = answer_to_wire(answer);
    if let Some(Wire::Committed(committed)) = &mut response.answer {
        committed.over = already_closed;
    }
    response
}

/// A stream's commands that re-enqueue closed contacts, keyed by command number.
#[derive(Default)]
pub struct Reenqueues(BTreeMap<u64, Seq>);

impl Reenqueues {
    pub fn insert(&mut self, number: u64, ended: Option<Seq>) {
        self.0.extend(ended.map(|ended| (number, ended)));
    }

    /// Forgets command `number`, and returns whether its response shows that it re-enqueued an
    /// already closed contact.
    pub fn take_already_closed(&mut self, number: u64, response: &Answer) -> bool {
        is_already_closed(self.0.remove(&number), response)
    }
}

#[cfg(test)]
mod tests {
    use acd::channel::Channel;
    use acd::command::{ClusterCommand, ConfigCommand, Enqueue, Put};
    use acd::config::{NumberPlan, QueueConfig, WholeSettings};
    use acd::ids::{ContactId, OfferToken, QueueId, SiteId};
    use acd::roles::{Role, Roles};
    use acd::text::Label;
    use acd::time::{LogTime, Millis};

    use super::*;

    #[test]
    fn missing_country_code_is_logged_once_per_client() {
        let arrivals = ArrivalChecks::new(ReplicaState::standalone(10));
        let [crm, desk] = ["crm", "desk"].map(|who| PrincipalId::new(who).unwrap());
        let is_named = |who: &PrincipalId, number: &str| {
            let from = Attributes::default().with_appended("from", number).unwrap();
            arrivals.should_warn_no_country(who, &from)
        };
        assert!(!is_named(&crm, "+380441234567"));
        assert!(is_named(&crm, "0441234567") && !is_named(&crm, "0441234568"));
        assert!(is_named(&desk, "380441234567"));
        assert!(!arrivals.should_warn_no_country(&crm, &Attributes::default()));

        // No warning is needed if the centre completes numbers.
        let (now, admin) = (LogTime(1_795_420_800_000), PrincipalId::new("olena").unwrap());
        let init = ClusterCommand::Init {
            cluster: Label::new("test").unwrap(),
            site: SiteId::new("kyiv").unwrap(),
            admin: admin.clone(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        let mut settings = WholeSettings::default();
        settings.options.numbers = Some(NumberPlan::new("380"));
        for command in [init.into(), Put::new(settings).into()] {
            arrivals.state.apply(now, Submission::new(admin.clone(), command)).1.unwrap();
        }
        let other = PrincipalId::new("bot").unwrap();
        assert!(!is_named(&other, "0441234567") && is_named(&other, "1234567"));
    }

    #[test]
    fn promised_callback_is_rejected_outside_the_customers_hours() -> Result<(), Rejection> {
        let arrivals = ArrivalChecks::new(ReplicaState::standalone(10));
        // A Monday, 18:00 in Tokyo.
        let now = LogTime(1_799_053_200_000);
        let apply = |who: &str, command: Command| {
            arrivals.state.apply(now, Submission::new(PrincipalId::new(who).unwrap(), command)).1
        };
        let init = ClusterCommand::Init {
            cluster: Label::new("test")?,
            site: SiteId::new("kyiv")?,
            admin: PrincipalId::new("olena")?,
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        apply("olena", init.into())?;
        let ingress = ConfigCommand::PutPrincipal {
            principal: PrincipalId::new("pbx")?,
            roles: Roles::of(&[Role::Ingress]),
            site: Some(SiteId::new("kyiv")?),
            expected: None,
        };
        apply("olena", ingress.into())?;
        let config = QueueConfig::new(QueueId::new("sales")?, Label::new("Sales")?);
        let mut call = Enqueue::new(ContactId::new("call")?, config.id.clone(), Channel::Voice);
        apply("olena", ConfigCommand::PutQueue { config, expected: None }.into())?;
        call.attributes = Attributes::default()
            .with_appended("campaign", "renewals")?
            .with_appended("attempt", "1")?
            .with_appended("campaign.hours", "09:00-20:00 12345")?
            .with_appended("campaign.time_zone", "Asia/Tokyo")?;
        apply("pbx", ContactCommand::Enqueue(call).into())?;

        for (hours, expected) in [(1, Ok(())), (3, Err(Rejection::OutsideCallingHours))] {
            let promise = Command::Work(WorkCommand::CallBackAt {
                contact: ContactId::new("call")?,
                token: OfferToken(1),
                callback: ContactId::new("later")?,
                at: now.plus(Millis::hours(hours)),
                number: None,
            });
            assert_eq!(arrivals.check_calling_hours(&promise), expected, "in {hours} h");
        }
        Ok(())
    }
}

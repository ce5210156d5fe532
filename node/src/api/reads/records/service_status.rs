//! Defines whether a closed contact served its customer, for all channels.

use acd::channel::Channel;
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::features::voicemail::DURATION_ATTRIBUTE;
use acd::record::{Amended, ContactRecord, LEFT_FLOW_ATTRIBUTE, Outcome, Record};
use acd::time::LogTime;
use storage::records::{ContactFlag, LoggedRecord};

/// The outcomes of contacts that ended against their customers' will, or without an agent.
const UNSERVED_OUTCOMES: [Outcome; 10] = [
    Outcome::Abandoned,
    Outcome::WaitedTooLong,
    Outcome::TurnedAwayClosed,
    Outcome::TurnedAwayFull,
    Outcome::Flushed,
    Outcome::LostIngress,
    Outcome::Orphaned,
    Outcome::Removed,
    Outcome::Cut,
    Outcome::Unreached,
];

/// What a closed contact means for its customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServiceStatus {
    /// An agent answered at this time, and finished the conversation.
    Served(LogTime),
    /// The customer has been owed a call or a reply since this time.
    Unserved(LogTime),
    /// The contact neither creates nor settles a need, like an outbound call to a busy line.
    Neutral,
}

impl ServiceStatus {
    pub fn of(contact: &ContactRecord) -> Self {
        let has = |name| contact.attributes.value(name).is_some();
        let is_voicemail = contact.channel == Channel::Message
            && contact.conversation.is_none()
            && has(DURATION_ATTRIBUTE);
        let lacks_reply = contact.conversation.as_ref().is_some_and(|it| it.first_reply.is_none());
        let served = contact.answered.map_or(Self::Neutral, Self::Served);
        match contact.outcome {
            _ if contact.consult_of.is_some() => Self::Neutral,
            _ if contact.channel == Channel::Outgoing && contact.answered.is_none() => {
                Self::Neutral
            }
            Outcome::Discarded if has(LEFT_FLOW_ATTRIBUTE) => Self::Unserved(contact.arrived),
            // Listening to a voicemail does not reach its caller.
            Outcome::Handled if is_voicemail => Self::Unserved(contact.arrived),
            Outcome::Handled if lacks_reply && contact.channel == Channel::Chat => {
                Self::Unserved(contact.arrived)
            }
            // An agent has decided that the mail or message needs no reply, or has parked it.
            Outcome::Handled if lacks_reply => Self::Neutral,
            Outcome::Handled | Outcome::PassedOut => served,
            // An orphan without an agent is a conversation that its ingress reported late.
            Outcome::Orphaned if contact.answered.is_none() || contact.agent.is_none() => served,
            outcome if UNSERVED_OUTCOMES.contains(&outcome) => Self::Unserved(match is_voicemail {
                true => contact.arrived,
                false => cut_off_time(contact).unwrap_or(contact.entered_queue),
            }),
            _ => Self::Neutral,
        }
    }
}

/// Returns index flags of which every unserved contact has at least one. The frequent flags come
/// first, which lets a search read fewer records for the others.
pub(super) fn unserved_flags() -> Vec<ContactFlag> {
    let outcomes = UNSERVED_OUTCOMES.into_iter().chain([Outcome::Discarded]);
    let channels = [Channel::Message, Channel::Chat].map(ContactFlag::Channel);
    channels.into_iter().chain(outcomes.map(ContactFlag::Ended)).collect()
}

/// Returns whether a contact's `amendments` show that it was dismissed, or served on an island.
pub(super) fn is_settled(amendments: &[LoggedRecord]) -> bool {
    amendments.iter().any(|logged| {
        matches!(&logged.record, Record::Amendment(amendment)
            if matches!(amendment.what, Amended::Dismissed | Amended::ServedOnIsland))
    })
}

/// Returns when a contact permanently lost its ingress or agent, or `None` if it did not.
fn cut_off_time(contact: &ContactRecord) -> Option<LogTime> {
    use SimpleEvent::{Orphaned, Stranded, TurnedAway};
    // A rejected call had no access to the cluster from its arrival, and is recorded late.
    if contact.way.iter().any(|it| it.what == HistoryEvent::Plain(TurnedAway)) {
        return Some(contact.arrived);
    }
    let last =
        contact.way.iter().rfind(|it| matches!(it.what, HistoryEvent::Plain(Stranded | Orphaned)));
    match contact.outcome {
        Outcome::LostIngress | Outcome::Orphaned => {
            Some(last.map_or(contact.closed, |event| contact.arrived.plus(event.after)))
        }
        Outcome::Cut => Some(contact.closed),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use acd::text::Attributes;
    use storage::testing::contact;

    use super::ServiceStatus::{Neutral, Served, Unserved};
    use super::*;

    #[test]
    fn status_depends_on_service_and_unserved_contacts_are_indexed() {
        use Channel::{Callback, Email, Message, Outgoing, Voice};
        let (arrived, answered) = (LogTime(3), LogTime(9));
        for (channel, outcome, is_answered, attribute, expected) in [
            (Voice, Outcome::Handled, true, "name", Served(answered)),
            (Voice, Outcome::PassedOut, true, "name", Served(answered)),
            (Voice, Outcome::WaitedTooLong, false, "name", Unserved(arrived)),
            (Voice, Outcome::TurnedAwayClosed, false, "name", Unserved(arrived)),
            (Voice, Outcome::Cut, true, "name", Unserved(arrived)),
            // Abandoned after a transfer.
            (Voice, Outcome::Abandoned, true, "name", Unserved(arrived)),
            // A rescue callback that failed.
            (Callback, Outcome::Unreached, true, "name", Unserved(arrived)),
            (Callback, Outcome::Withdrawn, false, "name", Neutral),
            (Voice, Outcome::Redialled, false, "name", Neutral),
            (Voice, Outcome::Discarded, false, "name", Neutral),
            (Voice, Outcome::Discarded, false, LEFT_FLOW_ATTRIBUTE, Unserved(arrived)),
            (Message, Outcome::Handled, true, DURATION_ATTRIBUTE, Unserved(arrived)),
            (Message, Outcome::Handled, true, "name", Served(answered)),
            (Email, Outcome::Flushed, false, "name", Unserved(arrived)),
            (Outgoing, Outcome::Unreached, false, "name", Neutral),
            (Outgoing, Outcome::Handled, true, "name", Served(answered)),
        ] {
            let record = ContactRecord {
                channel,
                outcome,
                answered: is_answered.then_some(answered),
                attributes: Attributes::default().with_prepended(attribute, "1").unwrap(),
                ..contact(3)
            };
            assert_eq!(ServiceStatus::of(&record), expected, "{channel:?}, {outcome:?}");
            let own = [ContactFlag::Ended(outcome), ContactFlag::Channel(channel)];
            let is_indexed = unserved_flags().iter().any(|flag| own.contains(flag));
            assert!(is_indexed || !matches!(expected, Unserved(_)), "{channel:?}, {outcome:?}");
        }
    }
}

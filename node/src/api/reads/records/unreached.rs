//! Finds unserved customers, so that they can be called back or written to.
//!
//! The list is derived from the records, so it follows retention, erasure, restores and island
//! merges. [`ServiceStatus`] classifies each contact.
//!
//! Each closed contact costs one index lookup per customer name, usually an id and a phone number.

use std::collections::{BTreeMap, BTreeSet};

use acd::board::Board;
use acd::channel::{Channel, Medium};
use acd::contact::{Contact, Stage};
use acd::customer_id::{canonical, plain};
use acd::features::conversations::CLAIMED_EMAIL_ATTRIBUTE;
use acd::ids::PrincipalId;
use acd::record::{self, ContactRecord, Record};
use acd::text::Attributes;
use acd::time::LogTime;
use storage::StorageError;
use storage::records::LoggedRecord;

use super::customers::CustomerLookup;
use super::service_status::ServiceStatus;

/// Maximum number of other customers' later contacts that are examined per phone number. A number
/// with more is assumed to be shared by a company.
const OTHER_CONTACTS_MAX: usize = 100;

pub(crate) struct UnreachedFilter<'a> {
    customers: CustomerLookup<'a>,
    /// The centre's state tables, which provide the telephone numbering plans.
    board: &'a Board,
    /// Customers with a live contact, keyed by each of their ids and numbers.
    live_customers: BTreeMap<String, Vec<CustomerIdentifiers>>,
    /// Whether every unanswered contact counts as unserved, because the query names the outcomes.
    includes_unanswered: bool,
}

impl<'a> UnreachedFilter<'a> {
    pub fn new(customers: CustomerLookup<'a>, board: &'a Board) -> Self {
        let mut live_customers: BTreeMap<String, Vec<CustomerIdentifiers>> = BTreeMap::new();
        // An outbound call may await its lost connector's report for hours.
        let is_present =
            |it: &&Contact| it.consult_of().is_none() && !(it.is_outgoing() && it.is_kept());
        for contact in board.contacts().filter(is_present) {
            let names = CustomerIdentifiers::new(
                board,
                contact.channel,
                &contact.attributes,
                contact.customers(),
            );
            for name in names.all() {
                live_customers.entry(name.clone()).or_default().push(names.clone());
            }
        }
        Self { customers, board, live_customers, includes_unanswered: false }
    }

    /// Sets whether every unanswered contact counts as unserved, such as a failed outbound call.
    pub fn including_unanswered(self, includes_unanswered: bool) -> Self {
        Self { includes_unanswered, ..self }
    }

    fn status_of(&self, contact: &ContactRecord) -> ServiceStatus {
        // An unanswered orphan is a conversation that its ingress reported late.
        let is_unanswered = contact.answered.is_none()
            && contact.consult_of.is_none()
            && contact.outcome != record::Outcome::Orphaned;
        match ServiceStatus::of(contact) {
            ServiceStatus::Neutral if self.includes_unanswered && is_unanswered => {
                ServiceStatus::Unserved(contact.entered_queue)
            }
            status => status,
        }
    }

    /// Returns whether `contact` left its customer unserved, no agent has served the customer since,
    /// and no later contact stands for the customer in the list.
    ///
    /// `supersedes` decides whether a later unserved contact does: it is listed or was dismissed.
    ///
    /// # Errors
    ///
    /// Returns any error from [`CustomerLookup::any`] or `supersedes`.
    pub fn matches(
        &self,
        logged: &LoggedRecord,
        contact: &ContactRecord,
        supersedes: impl FnMut(&LoggedRecord, &ContactRecord) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        let ServiceStatus::Unserved(since) = self.status_of(contact) else { return Ok(false) };
        let Some(names) = self.reachable_identifiers(contact) else { return Ok(false) };
        Ok(!self.is_customer_present(&names)
            && self.is_outstanding(logged, since, &names, supersedes)?)
    }

    /// Returns whether any query can list `logged`, now or later. Unlike [`matches`](Self::matches),
    /// this ignores what can be undone: live contacts, later unserved contacts and customer links.
    ///
    /// # Errors
    ///
    /// Returns any error from [`CustomerLookup::any`] or `is_dismissed`.
    pub fn is_open(
        &self,
        logged: &LoggedRecord,
        is_dismissed: impl Fn(&LoggedRecord) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        let Record::Contact(contact) = &logged.record else { return Ok(false) };
        let ServiceStatus::Unserved(since) = self.status_of(contact) else { return Ok(false) };
        let Some(names) = self.reachable_identifiers(contact) else { return Ok(false) };
        let ids: Vec<_> = names.all().cloned().collect();
        let is_outstanding = !self.board.customer_links(&ids).is_empty()
            || self.is_outstanding(logged, since, &names, |later, _| is_dismissed(later))?;
        Ok(is_outstanding && !is_dismissed(logged)?)
    }

    /// Returns whether no contact after `since` has served the customer, or `supersedes` `logged`.
    fn is_outstanding(
        &self,
        logged: &LoggedRecord,
        since: LogTime,
        names: &CustomerIdentifiers,
        mut supersedes: impl FnMut(&LoggedRecord, &ContactRecord) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        // Contacts are compared by time, because a voicemail or a cut call may close after the
        // call that settles it.
        let own = (since, logged.index, logged.ordinal);
        // Dismissing spam that claims a customer's address must not dismiss that customer.
        let is_claim = |it: &ContactRecord| it.attributes.value("unverified").is_some();
        let is_own_claim = matches!(&logged.record, Record::Contact(it) if is_claim(it));
        for name in names.all() {
            let mut others = 0;
            let is_settled = |later: &LoggedRecord| -> Result<bool, StorageError> {
                let Record::Contact(other) = &later.record else { return Ok(false) };
                if !names.is_same_customer(&CustomerIdentifiers::of(self.board, other)) {
                    others += 1;
                    return Ok(others > OTHER_CONTACTS_MAX);
                }
                Ok(match self.status_of(other) {
                    ServiceStatus::Served(answered) => answered >= since,
                    ServiceStatus::Unserved(other_since) => {
                        (other_since, later.index, later.ordinal) > own
                            && (is_own_claim || !is_claim(other))
                            && self.reachable_identifiers(other).is_some()
                            && supersedes(later, other)?
                    }
                    ServiceStatus::Neutral => false,
                })
            };
            let time = since.min(logged.timestamp)..LogTime(u64::MAX);
            if self.customers.any(name, time, is_settled)? && others <= OTHER_CONTACTS_MAX {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the identifiers under which a contact's customer can be reached, or `None` for a
    /// withheld number without a voicemail, and for a chat visitor who left no address.
    fn reachable_identifiers(&self, contact: &ContactRecord) -> Option<CustomerIdentifiers> {
        let mut names = CustomerIdentifiers::of(self.board, contact);
        if contact.channel == Channel::Chat && contact.conversation.is_some() {
            // The address is unverified: a reply to it settles the chat, but the chat never
            // settles the contacts of that address.
            let address = contact.attributes.value(CLAIMED_EMAIL_ATTRIBUTE)?;
            names.numbers.push(canonical(&address).into_owned());
            return Some(names);
        }
        let Some(customer) = contact.customer() else {
            // The message may name a number, so it stays listed until it is dismissed.
            let unknown = CustomerIdentifiers { ids: Vec::new(), numbers: Vec::new() };
            return acd::features::voicemail::is_voicemail(contact).then_some(unknown);
        };
        // Placeholders such as `anonymous` are shared by all callers who withhold their number.
        names.numbers.retain(|number| *number == customer || !is_withheld(number));
        Some(names)
    }

    fn is_customer_present(&self, names: &CustomerIdentifiers) -> bool {
        let mut live = names.all().filter_map(|name| self.live_customers.get(name)).flatten();
        live.any(|other| names.is_same_customer(other))
    }
}

/// Returns whether an identifiable customer waits at an unreachable ingress or site, or has a call
/// with an agent on one of the `lost_connectors`.
pub(super) fn is_stranded_customer(contact: &Contact, lost_connectors: &[PrincipalId]) -> bool {
    let is_cut_off = match contact.stage {
        Stage::Stranded { .. } => true,
        Stage::Accepted { .. } | Stage::Connected { .. } | Stage::Held { .. } => {
            contact.channel.medium() == Medium::Voice && lost_connectors.contains(&contact.ingress)
        }
        _ => false,
    };
    // An agent's call that was never answered creates no need.
    is_cut_off
        && (!contact.is_outgoing() || contact.answered.is_some())
        && record::customer(contact.channel, &contact.attributes).is_some()
}

/// The identifiers under which a customer may have been reached.
#[derive(Clone)]
struct CustomerIdentifiers {
    /// Customer ids, each unique to one customer.
    ids: Vec<String>,
    /// The originating number or address, and any callback number. These may be shared by a family
    /// or company.
    numbers: Vec<String>,
}

impl CustomerIdentifiers {
    fn of(board: &Board, contact: &ContactRecord) -> Self {
        Self::new(board, contact.channel, &contact.attributes, contact.customers())
    }

    fn new(board: &Board, channel: Channel, attributes: &Attributes, names: Vec<String>) -> Self {
        // The additional ids of these channels are for erasure: a visitor's unverified address, or
        // the address of a web form that many customers share.
        let names = match channel {
            Channel::Email | Channel::Chat => record::customers(channel, attributes),
            _ => names,
        };
        let number = if channel == Channel::Outgoing { "to" } else { "from" };
        // A customer who was promised two callbacks may have left two numbers.
        let left = attributes.items(|name| name == number || name == "callback");
        let callback_numbers: Vec<_> = left.map(|(_, value)| canonical(value)).collect();
        let is_number = |name: &String| callback_numbers.iter().any(|number| number == name);
        let (numbers, ids): (Vec<String>, _) = names.into_iter().partition(is_number);
        // Some ingresses omit the `+` before the country code, whereas agents dial it.
        let abroad = numbers.iter().map(|number| plain(&format!("00{number}")).into_owned());
        let abroad = abroad.filter(|number| number.starts_with('+'));
        // Contacts recorded before number normalisation was configured use other forms.
        let recorded =
            numbers.iter().flat_map(|number| i18n::numbers::customer_id_variants(board, number));
        let numbers: BTreeSet<_> = recorded.chain(abroad).collect();
        Self { ids, numbers: numbers.into_iter().collect() }
    }

    fn all(&self) -> impl Iterator<Item = &String> {
        self.ids.iter().chain(&self.numbers)
    }

    /// Returns whether `self` and `other` identify the same customer. A shared number suffices only
    /// if at least one of them has no customer id.
    fn is_same_customer(&self, other: &Self) -> bool {
        let has_id_of = |one: &Self, other: &Self| one.all().any(|name| other.ids.contains(name));
        let may_differ = !self.ids.is_empty() && !other.ids.is_empty();
        has_id_of(self, other)
            || has_id_of(other, self)
            || !may_differ && self.numbers.iter().any(|number| other.numbers.contains(number))
    }
}

/// Returns whether `number` is a PBX placeholder for a withheld number.
fn is_withheld(number: &str) -> bool {
    let number_only = Attributes::default().with_prepended("from", number);
    number_only.is_ok_and(|number_only| record::customer(Channel::Voice, &number_only).is_none())
}

#[cfg(test)]
mod tests {
    use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
    use std::sync::Arc;

    use acd::Centre;
    use acd::ids::SiteId;
    use acd::record::Outcome;
    use acd::time::Millis;
    use proto::api::v1 as api;
    use proto::stored::v1 as stored;
    use storage::testing::{chunk_summary, contact, declined_history, history_chunk};

    use super::*;
    use crate::api::common::contact_history::HistoryReader;
    use crate::api::reads::records::list_position::ListPositions;
    use crate::api::reads::records::search::SearchPlan;
    use crate::api::reads::service::testing::{board_for_country, store_of};

    #[test]
    fn customer_answered_under_any_name_is_reached() {
        use Channel::{Outgoing, Voice};
        let named = |names: &[(&str, &str)]| {
            let mut names = names.iter();
            names.try_fold(Attributes::default(), |all, (name, value)| {
                all.with_appended(name, value)
            })
        };
        let (id, number) = (("customer", "C-17"), ("from", "0441234567"));
        let (withheld, left) = (("from", "anonymous"), ("callback", "0671234567"));
        let board = Centre::new().board();
        for (gave_up, channel, later, is_same) in [
            (&[id, number][..], Outgoing, &[("to", "0441234567")][..], true),
            (&[id, number], Outgoing, &[("to", "0442222222")], false),
            (&[("from", "380441234567")], Outgoing, &[("to", "+380441234567")], true),
            (&[id, number], Voice, &[number], true),
            (&[id, number], Voice, &[number, left, ("callback", "0501234567")], true),
            (&[id, number], Voice, &[id, ("from", "0442222222")], true),
            // This name did not fit into the attributes.
            (&[id, number], Voice, &[("customer", "4711")], true),
            (&[id, withheld, left], Outgoing, &[("to", "0671234567")], true),
            (&[id, withheld], Voice, &[("customer", "C-18"), withheld], false),
            // Two customers share a number.
            (&[id, number], Voice, &[("customer", "C-18"), number], false),
        ] {
            for (on_disk, is_answered) in [(0, true), (2, true), (0, false)] {
                let gave_up = ContactRecord {
                    outcome: Outcome::Abandoned,
                    attributes: named(gave_up).unwrap(),
                    about: named(&[("customer", "4711")]).unwrap(),
                    ..contact(1)
                };
                let later = ContactRecord {
                    channel,
                    answered: is_answered.then_some(LogTime(2_000)),
                    attributes: named(later).unwrap(),
                    ..contact(2)
                };
                let logged = (1..).zip([&gave_up, &later]).map(|(index, record)| {
                    let (timestamp, record) = (LogTime(1_000 * index), Box::new(record.clone()));
                    LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(record) }
                });
                let all: Vec<_> = logged.collect();
                let (_dir, store) = store_of(&all[..on_disk]);
                let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
                let customers = CustomerLookup::new(&store, &recent);
                let unreached = UnreachedFilter::new(customers, &board);
                let is_unreached = unreached.matches(&all[0], &gave_up, |_, _| Ok(false)).unwrap();
                let (before, after) = (gave_up.customers(), later.customers());
                let is_expected = !(is_same && is_answered);
                assert_eq!(is_unreached, is_expected, "{before:?}, {after:?}, {on_disk} on disk");
            }
        }
    }

    #[test]
    fn shared_or_claimed_address_settles_no_other_customer() {
        const FORM: &str = "form@shop.test";
        const OLENA: &str = "olena@x.test";
        let written = |n: u64, channel, outcome, names: &[(&str, &str)], about: &str| {
            let append = |all: Attributes, (name, value): &(&str, &str)| {
                all.with_appended(name, value).unwrap()
            };
            ContactRecord {
                channel,
                outcome,
                entered_queue: LogTime(1_000 * n),
                answered: (outcome == Outcome::Handled).then_some(LogTime(1_000 * n)),
                attributes: names.iter().fold(Attributes::default(), append),
                about: Attributes::default().with_appended("customer", about).unwrap(),
                ..contact(n)
            }
        };
        let by_form = |n, outcome, from: &str| {
            let names = [("from", from), ("sender", FORM), ("unverified", "true")];
            written(n, Channel::Email, outcome, &names, FORM)
        };
        let form = by_form(1, Outcome::Removed, OLENA);
        let direct = written(1, Channel::Email, Outcome::Removed, &[("from", OLENA)], OLENA);
        let chat = written(2, Channel::Chat, Outcome::Handled, &[("customer", "web-1")], OLENA);
        let board = Centre::new().board();
        let cases = [
            (&form, by_form(2, Outcome::Handled, "taras@x.test"), true),
            (&form, by_form(2, Outcome::Removed, "taras@x.test"), true),
            (&form, by_form(2, Outcome::Handled, OLENA), false),
            (&form, by_form(2, Outcome::Removed, OLENA), false),
            (&direct, by_form(2, Outcome::Removed, OLENA), true),
            (&direct, chat, true),
        ];
        for (case, (first, later, is_listed)) in cases.into_iter().enumerate() {
            let logged = (1..).zip([first, &later]).map(|(index, record)| {
                let (timestamp, record) = (LogTime(1_000 * index), Box::new(record.clone()));
                LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(record) }
            });
            let recent: Vec<_> = logged.map(Arc::new).collect();
            let (_dir, store) = store_of(&[]);
            let unreached = UnreachedFilter::new(CustomerLookup::new(&store, &recent), &board);
            let matches = unreached.matches(&recent[0], first, |_, _| Ok(true)).unwrap();
            assert_eq!(matches, is_listed, "case {case}");
        }
    }

    #[test]
    fn cut_off_caller_is_listed_unless_answered_since() {
        let call = |n: u64, outcome: Outcome, answered: Option<u64>| ContactRecord {
            outcome,
            arrived: LogTime(60),
            answered: answered.map(LogTime),
            agent: answered.map(|_| acd::ids::AgentId::new("anna").unwrap()),
            attributes: Attributes::default().with_prepended("from", "+380441234567").unwrap(),
            ..contact(n)
        };
        let board = Centre::new().board();
        for (outcome, event, answered) in [
            (Outcome::LostIngress, SimpleEvent::Stranded, None),
            (Outcome::LostIngress, SimpleEvent::TurnedAway, None),
            (Outcome::Abandoned, SimpleEvent::TurnedAway, None),
            (Outcome::Orphaned, SimpleEvent::Orphaned, Some(100)),
        ] {
            let way = [HistoryEntry { after: Millis(500), what: HistoryEvent::Plain(event) }];
            let cut_off = ContactRecord { way: way.into(), ..call(2, outcome, answered) };
            // The other call closes first, and was answered before or after the cut.
            for (other_answered, is_listed, on_disk) in
                [(50, true, 0), (50, true, 2), (600, false, 0), (600, false, 2)]
            {
                let other = call(1, Outcome::Handled, Some(other_answered));
                let logged = (1..).zip([&other, &cut_off]).map(|(index, record)| {
                    let (timestamp, record) = (LogTime(1_000 * index), Box::new(record.clone()));
                    LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(record) }
                });
                let all: Vec<_> = logged.collect();
                let (_dir, store) = store_of(&all[..on_disk]);
                let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
                let customers = CustomerLookup::new(&store, &recent);
                let unreached = UnreachedFilter::new(customers, &board);
                let matches = unreached.matches(&all[1], &cut_off, |_, _| Ok(false)).unwrap();
                assert_eq!(matches, is_listed, "{outcome:?}, {other_answered}, {on_disk} on disk");
            }
        }
    }

    #[test]
    fn voicemail_is_listed_until_its_return_call_is_answered() {
        let number = |name| Attributes::default().with_prepended(name, "+380441234567").unwrap();
        let voicemail = ContactRecord {
            channel: Channel::Message,
            answered: Some(LogTime(500)),
            attributes: number("from").with_prepended("voicemail", "8").unwrap(),
            ..contact(1)
        };
        let board = Centre::new().board();
        for (outcome, answered) in [(Outcome::Busy, None), (Outcome::Handled, Some(LogTime(600)))] {
            let (channel, attributes) = (Channel::Outgoing, number("to"));
            let call = ContactRecord { channel, outcome, answered, attributes, ..contact(2) };
            // The return call closes first.
            let logged = (1..).zip([&call, &voicemail]).map(|(index, record)| {
                let (timestamp, record) = (LogTime(1_000 * index), Box::new(record.clone()));
                LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(record) }
            });
            let all: Vec<_> = logged.collect();
            let (_dir, store) = store_of(&all);
            let customers = CustomerLookup::new(&store, &[]);
            let unreached = UnreachedFilter::new(customers, &board);
            let is_listed = unreached.matches(&all[1], &voicemail, |_, _| Ok(true)).unwrap();
            assert_eq!(is_listed, answered.is_none(), "{outcome:?}");
        }
    }

    #[test]
    fn withheld_number_is_listed_only_with_a_voicemail() {
        let (board, (_dir, store)) = (Centre::new().board(), store_of(&[]));
        for (ingress, is_listed) in [("quorumcall.voicemail", true), ("pbx", false)] {
            let record = ContactRecord {
                outcome: Outcome::Removed,
                ingress: acd::ids::PrincipalId::new(ingress).unwrap(),
                attributes: Attributes::default().with_prepended("from", "anonymous").unwrap(),
                ..contact(1)
            };
            let own = Record::Contact(Box::new(record.clone()));
            let logged = LoggedRecord { index: 1, ordinal: 0, timestamp: LogTime(1), record: own };
            let customers = CustomerLookup::new(&store, &[]);
            let unreached = UnreachedFilter::new(customers, &board);
            assert_eq!(unreached.matches(&logged, &record, |_, _| Ok(true)).unwrap(), is_listed);
        }
    }

    #[test]
    fn failed_outbound_call_is_listed_only_by_its_outcome() {
        let call = ContactRecord {
            channel: Channel::Outgoing,
            outcome: Outcome::Busy,
            answered: None,
            attributes: Attributes::default().with_prepended("to", "+380441234567").unwrap(),
            ..contact(1)
        };
        let record = Record::Contact(Box::new(call.clone()));
        let logged = LoggedRecord { index: 1, ordinal: 0, timestamp: LogTime(1_000), record };
        let ((_dir, store), board) = (store_of(&[]), Centre::new().board());
        for has_outcomes in [false, true] {
            let unreached = UnreachedFilter::new(CustomerLookup::new(&store, &[]), &board)
                .including_unanswered(has_outcomes);
            assert_eq!(unreached.matches(&logged, &call, |_, _| Ok(true)).unwrap(), has_outcomes);
        }
    }

    #[test]
    fn earlier_attempt_stays_open_until_the_later_one_is_dismissed() {
        let logged = |index: u64| {
            let record = Record::Contact(Box::new(ContactRecord {
                outcome: Outcome::Abandoned,
                attributes: Attributes::default().with_prepended("from", "+380441234567").unwrap(),
                ..contact(index)
            }));
            LoggedRecord { index, ordinal: 0, timestamp: LogTime(1_000 * index), record }
        };
        let (all, board) = ([logged(1), logged(2)], Centre::new().board());
        let (_dir, store) = store_of(&all);
        let unreached = UnreachedFilter::new(CustomerLookup::new(&store, &[]), &board);
        for (dismissed, expected) in [(0, [true, true]), (1, [false, true]), (2, [false, false])] {
            let is_open = |logged| unreached.is_open(logged, |it| Ok(it.index == dismissed));
            assert_eq!(all.each_ref().map(|logged| is_open(logged).unwrap()), expected);
        }
    }

    #[test]
    fn normalised_number_matches_earlier_national_form() {
        let call = |n: u64, channel: Channel, (name, number): (&str, &str)| ContactRecord {
            channel,
            outcome: if channel == Channel::Voice { Outcome::Abandoned } else { Outcome::Handled },
            answered: (channel == Channel::Outgoing).then_some(LogTime(2_000)),
            attributes: Attributes::default().with_prepended(name, number).unwrap(),
            ..contact(n)
        };
        let all = [
            call(1, Channel::Voice, ("from", "0441234567")),
            call(2, Channel::Outgoing, ("to", "+380441234567")),
        ];
        let logged = (1..).zip(&all).map(|(index, record)| {
            let (timestamp, record) = (LogTime(1_000 * index), Box::new(record.clone()));
            Arc::new(LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(record) })
        });
        let recent: Vec<_> = logged.collect();
        let (_dir, store) = store_of(&[]);
        for (board, is_listed) in [(Centre::new().board(), true), (board_for_country("380"), false)]
        {
            let customers = CustomerLookup::new(&store, &recent);
            let unreached = UnreachedFilter::new(customers, &board);
            let matches = unreached.matches(&recent[0], &all[0], |_, _| Ok(false)).unwrap();
            assert_eq!(matches, is_listed);
        }
    }

    #[test]
    fn repeat_caller_matched_via_history_chunk_is_listed_once() {
        let abandoned = |n: u64, site: &str| ContactRecord {
            site: SiteId::new(site).unwrap(),
            outcome: Outcome::Abandoned,
            attributes: Attributes::default().with_prepended("from", "+380441234567").unwrap(),
            ..contact(n)
        };
        let later = ContactRecord { passages: chunk_summary(2), ..abandoned(2, "kyiv") };
        let all = [
            Record::Contact(Box::new(abandoned(1, "lviv"))),
            history_chunk(&later, 0, declined_history(Millis(10))),
            Record::Contact(Box::new(later)),
        ];
        let logged = (1..).zip(all).map(|(index, record)| {
            let timestamp = LogTime(1_000 * index);
            LoggedRecord { index, ordinal: 0, timestamp, record }
        });
        let all: Vec<_> = logged.collect();
        let request = api::ListRecordsRequest {
            site: Some("lviv".to_owned()),
            outcomes: vec![stored::Outcome::Abandoned.into()],
            ..api::ListRecordsRequest::default()
        };
        let SearchPlan { filter, by, .. } = SearchPlan::parse(&request).unwrap();
        let board = Centre::new().board();
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            let histories = HistoryReader::new(&store, recent.iter().map(Arc::as_ref));
            let mut places = ListPositions::new(&store, &recent, &histories, &filter, false, &by);
            let customers = CustomerLookup::new(&store, &recent);
            let unreached = UnreachedFilter::new(customers, &board);
            let mut listed = Vec::new();
            for logged in &all {
                let Some(own) = places.contact_at(logged).unwrap() else { continue };
                let Record::Contact(record) = &own.record else { panic!("{own:?}") };
                if unreached.matches(&own, record, |_, other| places.check_listed(other)).unwrap() {
                    listed.push(record.contact.to_string());
                }
            }
            assert_eq!(listed, ["call-2"], "{on_disk} on the disk");
        }
    }
}

//! Parses a search for closed contacts and selects the index to use.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use acd::channel::Channel;
use acd::codec::{channel_from_stored, outcome_from_stored};
use acd::customer_id::canonical;
use acd::ids::{AgentId, QueueId, SiteId};
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::record::{ContactRecord, Outcome};
use acd::report::{Counter, ReportFigure, Sums};
use acd::time::{LogTime, Millis};
use i18n::error_text;
use proto::api::v1 as api;
use storage::records::{ColumnFilter, ContactFlag, FlagScope, SearchKey, Tag};
use tonic::Status;

use super::repeats::RepeatKind;
use super::service_status::unserved_flags;
use crate::api::reads::report::{expand_to_quarters, repeat_window};
use crate::api::reads::service::{malformed, parse_optional_id};
use crate::errors;

/// The report figure to drill down into.
#[derive(Clone, Copy)]
enum DrillDownFigure {
    In(Counter),
    /// A repeat-contact figure and its repeat window.
    Repeats(RepeatKind, Millis),
}

impl DrillDownFigure {
    fn parse(counted_as: i32, repeat_days: Option<u32>) -> Result<Self, Status> {
        use api::CountedAs as As;
        let unknown = || errors::invalid_argument(error_text!("search-counter-unknown"));
        let repeats = |kind| {
            let within = repeat_window(repeat_days.unwrap_or(0))?;
            Ok(Self::Repeats(kind, within))
        };
        let counter: Counter = match As::try_from(counted_as).map_err(|_| unknown())? {
            As::Unspecified => return Err(unknown()),
            As::Repeat => return repeats(RepeatKind::Repeat),
            As::FirstContact => return repeats(RepeatKind::FirstContact),
            As::Resolved => return repeats(RepeatKind::Resolved),
            As::TooEarly => return repeats(RepeatKind::Undecided),
            As::UnknownCustomer => return repeats(RepeatKind::UnknownCustomer),
            As::Offered => |sums| sums.contacts.offered,
            As::Answered => |sums| sums.contacts.answered,
            As::AnsweredInTarget => |sums| sums.contacts.answered_in_target,
            As::Abandoned => |sums| sums.contacts.abandoned,
            As::AbandonedInTarget => |sums| sums.contacts.abandoned_in_target,
            As::ShortAbandon => |sums| sums.contacts.short_abandons,
            As::Overflowed => |sums| sums.contacts.overflowed,
            As::Rejected => |sums| sums.contacts.rejected,
            As::Callback => |sums| sums.contacts.callbacks,
            As::Lost => |sums| sums.contacts.lost,
            As::Transferred => |sums| sums.contacts.transferred,
            As::Declined => |sums| sums.contacts.declined,
            As::Rona => |sums| sums.contacts.rona,
            As::Handled => |sums| sums.contacts.handled,
            As::Called => |sums| sums.outgoing.calls,
            As::Reached => |sums| sums.outgoing.reached,
        };
        Ok(Self::In(counter))
    }
}

/// Returns the index tag under which the contacts that count towards a report figure can be looked
/// up. Only figures that count rare contacts have a tag.
fn index_tag_for(counted_as: api::CountedAs) -> Option<ContactFlag> {
    use api::CountedAs as As;
    Some(match counted_as {
        As::Abandoned | As::AbandonedInTarget | As::ShortAbandon => {
            ContactFlag::Ended(Outcome::Abandoned)
        }
        As::Rejected | As::Lost => ContactFlag::OtherOutcome,
        As::Overflowed => ContactFlag::Overflowed,
        As::Callback => ContactFlag::Callback,
        As::Transferred => ContactFlag::Transferred,
        As::Declined => ContactFlag::Declined,
        As::Rona => ContactFlag::Rona,
        As::Called | As::Reached => ContactFlag::Called,
        _ => return None,
    })
}

/// The criteria that a closed contact must meet to appear in search results.
pub(crate) struct RecordFilter {
    pub queue: Option<QueueId>,
    agent: Option<AgentId>,
    /// The site that must have hosted a contact's media. Contacts that count towards `figure` match
    /// regardless.
    site: Option<SiteId>,
    /// The report figure that contacts must count towards.
    pub figure: Option<ReportFigure>,
    /// The ids under which the customer may be recorded.
    pub customer: Option<Vec<String>>,
    /// The outcomes to match. Empty matches all.
    outcomes: Vec<Outcome>,
    pub channel: Option<Channel>,
    /// The range of closing times. Contacts merged from an island are recorded later than they
    /// closed.
    closed: Range<LogTime>,
    pub arrived_before: LogTime,
}

impl RecordFilter {
    /// Returns whether a contact matches, based on its own record alone.
    pub fn matches_record(&self, record: &ContactRecord) -> bool {
        let Self { site, figure, channel, .. } = self;
        self.matches_basic(record)
            && channel.is_none_or(|channel| record.channel == channel)
            && (site.as_ref() == Some(&record.site)
                || figure.as_ref().is_none_or(|figure| figure.counts(record)))
    }

    /// Adds the criteria that the columns can check to `columns`. Not valid for a drill-down, in
    /// which a contact counts under the channel that it had at the time.
    pub fn narrow(&self, columns: &mut ColumnFilter) {
        columns.require_any(self.queue.as_ref().map(Tag::Queue));
        columns.require_any(self.agent.as_ref().map(Tag::Agent));
        columns.require_any(self.site.as_ref().map(Tag::Site));
        columns.require_any(self.channel.map(Tag::Channel));
        columns.require_any(self.outcomes.iter().copied().map(Tag::Outcome));
    }

    /// Returns whether a contact passes all filters other than channel, site and report figure.
    pub fn matches_basic(&self, record: &ContactRecord) -> bool {
        let Self { queue, agent, customer, outcomes, closed, arrived_before, .. } = self;
        closed.contains(&record.closed)
            && record.arrived < *arrived_before
            && queue.as_ref().is_none_or(|queue| record.queues().contains(&queue))
            && agent.as_ref().is_none_or(|agent| record.agents().contains(&agent))
            && customer.as_ref().is_none_or(|names| has_any(&record.customers(), names))
            && (outcomes.is_empty() || outcomes.contains(&record.outcome))
    }
}

/// Returns whether any of `customers` is in `wanted_ids`.
pub(in crate::api) fn has_any(customers: &[String], wanted_ids: &[String]) -> bool {
    customers.iter().any(|customer| wanted_ids.contains(customer))
}

/// The query plan for a search of closed contacts.
pub(crate) struct SearchPlan {
    pub filter: RecordFilter,
    /// The most selective index key for the search. `filter` also checks everything that this key
    /// guarantees.
    pub by: SearchKey,
    /// The period in which the contacts closed.
    pub time: Range<LogTime>,
    /// Whether `time` is the period in which the contacts counted towards a report figure, rather
    /// than the period in which they closed.
    pub is_drill_down: bool,
    /// Restricts the search to one repeat-contact figure with the given window.
    pub repeats: Option<(RepeatKind, Millis)>,
}

impl SearchPlan {
    pub fn parse(request: &api::ListRecordsRequest) -> Result<Self, Status> {
        let customer = request.customer.as_deref().map(|name| canonical(name).into_owned());
        if customer.as_ref().is_some_and(|customer| customer.len() > CUSTOMER_BYTES_MAX) {
            return Err(errors::invalid_argument(error_text!(
                "search-customer-id-length",
                max = CUSTOMER_BYTES_MAX
            )));
        }
        let queue = parse_optional_id(request.queue.clone(), QueueId::new)?;
        let agent = parse_optional_id(request.agent.clone(), AgentId::new)?;
        let site = parse_optional_id(request.site.clone(), SiteId::new)?;
        let outcomes = request.outcomes.iter().copied().map(outcome_from_stored);
        let outcomes = outcomes.collect::<Result<Vec<_>, _>>().map_err(malformed)?;
        let channel = request.channel.map(channel_from_stored).transpose().map_err(malformed)?;
        let counted = request.counted_as.map(|it| DrillDownFigure::parse(it, request.repeat_days));
        let counted = counted.transpose()?;
        if request.repeat_days.is_some() && !matches!(counted, Some(DrillDownFigure::Repeats(..))) {
            return Err(errors::invalid_argument(error_text!("search-repeat-window-unused")));
        }
        let mut time = LogTime(request.from_ms)..LogTime(request.to_ms.unwrap_or(u64::MAX));
        if counted.is_some() {
            time = expand_to_quarters(&time);
        }

        let is_in_vain =
            matches!(request.counted_as(), api::CountedAs::Declined | api::CountedAs::Rona);
        let rare = match outcomes[..] {
            [outcome] if outcome != Outcome::Handled => Some(ContactFlag::Ended(outcome)),
            _ => index_tag_for(request.counted_as()),
        };
        // The channel is the last choice, since most contacts may share one channel.
        let mark = rare.or(channel.map(ContactFlag::Channel));
        let by = match (&customer, &agent, mark, &queue, &site) {
            (Some(customer), ..) => SearchKey::Customer(customer.clone()),
            (_, Some(agent), ..) if is_in_vain => SearchKey::FailedOffer(agent.clone()),
            (_, Some(agent), ..) => SearchKey::Agent(agent.clone()),
            (_, _, Some(mark), Some(queue), _) => {
                SearchKey::Marked(mark, FlagScope::Queue(queue.clone()))
            }
            (_, _, Some(mark), _, Some(site)) => {
                SearchKey::Marked(mark, FlagScope::Site(site.clone()))
            }
            (_, _, Some(mark), ..) => SearchKey::Marked(mark, FlagScope::All),
            (.., Some(queue), _) => SearchKey::Queue(queue.clone()),
            (.., Some(site)) => SearchKey::Site(site.clone()),
            _ => SearchKey::Time,
        };
        let distinct: Vec<_> =
            outcomes.iter().copied().collect::<BTreeSet<_>>().into_iter().collect();
        let are_rare =
            distinct.len() > 1 && !distinct.contains(&Outcome::Handled) && counted.is_none();
        let flags = match request.unreached && distinct.is_empty() && counted.is_none() {
            true => Some(unserved_flags()),
            false => are_rare.then(|| distinct.into_iter().map(ContactFlag::Ended).collect()),
        };
        let by = match (by, flags) {
            (SearchKey::Marked(_, scope), Some(flags)) => SearchKey::AnyFlag(flags, scope),
            (SearchKey::Queue(queue), Some(flags)) => {
                SearchKey::AnyFlag(flags, FlagScope::Queue(queue))
            }
            (SearchKey::Site(site), Some(flags)) => {
                SearchKey::AnyFlag(flags, FlagScope::Site(site))
            }
            (SearchKey::Time, Some(flags)) => SearchKey::AnyFlag(flags, FlagScope::All),
            (by, _) => by,
        };
        let figure = |counter, queue, agent, site, time| {
            let targets = BTreeMap::new();
            ReportFigure { counter, queue, agent, site, time, targets }
        };
        let is_drill_down = matches!(counted, Some(DrillDownFigure::In(_)));
        let repeats = match counted {
            Some(DrillDownFigure::Repeats(kind, within)) => Some((kind, within)),
            _ => None,
        };
        if repeats.is_some() && (agent.is_some() || site.is_some()) {
            return Err(errors::invalid_argument(error_text!("report-repeats-queues-only")));
        }
        let (queue, agent, site, figure) = match counted {
            Some(DrillDownFigure::In(counter)) => {
                (None, None, None, Some(figure(counter, queue, agent, site, time.clone())))
            }
            _ => {
                // A site's figures include callers from other sites whom its agents answered.
                let any: Counter = |sums| u32::from(*sums != Sums::default());
                let always = LogTime(0)..LogTime(u64::MAX);
                let of_site = site.clone().map(|site| figure(any, None, None, Some(site), always));
                (queue, agent, site, of_site)
            }
        };
        let customer = customer.map(|name| vec![name]);
        let closed = if is_drill_down { LogTime(0)..LogTime(u64::MAX) } else { time.clone() };
        let arrived_before = LogTime(request.arrived_before_ms.unwrap_or(u64::MAX));
        let filter = RecordFilter {
            queue,
            agent,
            site,
            figure,
            customer,
            outcomes,
            channel,
            closed,
            arrived_before,
        };
        Ok(Self { filter, by, time, is_drill_down, repeats })
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;
    use storage::testing::contact;

    use super::*;

    /// Returns whether `request` finds a sample contact: a call in Kyiv that an agent in Dnipro
    /// (Anna) answered in the first 15-minute interval and that ended in the third.
    fn is_found(request: &api::ListRecordsRequest) -> bool {
        let record = ContactRecord {
            queue: QueueId::new("billing").unwrap(),
            agent: Some(AgentId::new("anna").unwrap()),
            agent_site: Some(SiteId::new("dnipro").unwrap()),
            answered: Some(LogTime(60_000)),
            closed: LogTime(2_000_000),
            ..contact(0)
        };
        SearchPlan::parse(request).unwrap().filter.matches_record(&record)
    }

    #[test]
    fn site_filter_matches_origin_and_answering_site() {
        for (site, expected) in [("kyiv", true), ("dnipro", true), ("lviv", false)] {
            let site = Some(site.to_owned());
            let request = api::ListRecordsRequest { site, ..Default::default() };
            assert_eq!(is_found(&request), expected, "{request:?}");
        }
    }

    #[test]
    fn time_filter_uses_closing_time() {
        for (from_ms, to_ms, expected) in
            [(0, 2_000_001, true), (0, 2_000_000, false), (2_000_001, u64::MAX, false)]
        {
            let to_ms = Some(to_ms);
            let request = api::ListRecordsRequest { from_ms, to_ms, ..Default::default() };
            assert_eq!(is_found(&request), expected, "{request:?}");
        }
    }

    #[test]
    fn arrived_before_filter_uses_arrival_time() {
        // The caller arrived at time zero and stayed for 2,000 s.
        for (arrived_before_ms, expected) in [(None, true), (Some(0), false), (Some(60_000), true)]
        {
            let request = api::ListRecordsRequest { arrived_before_ms, ..Default::default() };
            assert_eq!(is_found(&request), expected, "{request:?}");
        }
    }

    #[test]
    fn drill_down_matches_when_and_where_contact_counted() {
        use api::CountedAs as As;
        let of = |counted: As, from_ms: u64| api::ListRecordsRequest {
            from_ms,
            to_ms: Some(from_ms + 1),
            counted_as: Some(counted.into()),
            ..Default::default()
        };
        let some = |id: &str| Some(id.to_owned());
        let (first, third) = (of(As::Answered, 0), of(As::Handled, 1_800_000));
        let found = [
            api::ListRecordsRequest { site: some("dnipro"), ..first.clone() },
            api::ListRecordsRequest { queue: some("billing"), ..first.clone() },
            api::ListRecordsRequest { agent: some("anna"), ..third.clone() },
            first.clone(),
            third,
        ];
        assert!(found.iter().all(is_found));
        let missed = [
            api::ListRecordsRequest { site: some("kyiv"), ..first.clone() },
            api::ListRecordsRequest { agent: some("borys"), ..first },
            of(As::Answered, 1_800_000),
            of(As::Handled, 0),
            of(As::Abandoned, 0),
        ];
        assert!(!missed.iter().any(is_found));
    }

    #[test]
    fn search_uses_most_selective_index() {
        use api::CountedAs as As;
        let by = |request: api::ListRecordsRequest| SearchPlan::parse(&request).unwrap().by;
        let all = api::ListRecordsRequest::default;
        let (sales, lviv) = (QueueId::new("sales").unwrap(), SiteId::new("lviv").unwrap());
        let of_sales = || api::ListRecordsRequest { queue: Some("sales".to_owned()), ..all() };
        let of_lviv = || api::ListRecordsRequest { site: Some("lviv".to_owned()), ..all() };
        let counted = |counted: As| Some(counted.into());
        for (counted_as, mark) in [
            (As::ShortAbandon, ContactFlag::Ended(Outcome::Abandoned)),
            (As::Lost, ContactFlag::OtherOutcome),
            (As::Overflowed, ContactFlag::Overflowed),
            (As::Callback, ContactFlag::Callback),
            (As::Transferred, ContactFlag::Transferred),
            (As::Declined, ContactFlag::Declined),
            (As::Rona, ContactFlag::Rona),
            (As::Reached, ContactFlag::Called),
        ] {
            let counted_as = counted(counted_as);
            assert_eq!(
                by(api::ListRecordsRequest { counted_as, ..all() }),
                SearchKey::Marked(mark, FlagScope::All)
            );
            assert_eq!(
                by(api::ListRecordsRequest { counted_as, ..of_sales() }),
                SearchKey::Marked(mark, FlagScope::Queue(sales.clone()))
            );
            assert_eq!(
                by(api::ListRecordsRequest { counted_as, ..of_lviv() }),
                SearchKey::Marked(mark, FlagScope::Site(lviv.clone()))
            );
        }
        let chat = ContactFlag::Channel(Channel::Chat);
        let (channel, counted_as) = (Some(stored::Channel::Chat.into()), counted(As::Answered));
        let chats = api::ListRecordsRequest { channel, counted_as, ..of_sales() };
        assert_eq!(by(chats), SearchKey::Marked(chat, FlagScope::Queue(sales.clone())));
        assert_eq!(by(api::ListRecordsRequest { counted_as, ..of_lviv() }), SearchKey::Site(lviv));
        assert_eq!(
            by(api::ListRecordsRequest { counted_as, ..of_sales() }),
            SearchKey::Queue(sales)
        );
        assert_eq!(by(all()), SearchKey::Time);
    }

    #[test]
    fn unknown_report_figure_is_rejected() {
        let of = |counted: i32, repeat_days| api::ListRecordsRequest {
            counted_as: Some(counted),
            repeat_days,
            ..Default::default()
        };
        let repeat = api::CountedAs::Repeat.into();
        let agent = Some("anna".to_owned());
        let repeats_of_anna = api::ListRecordsRequest { agent, ..of(repeat, Some(7)) };
        let answered = api::CountedAs::Answered.into();
        for invalid in [
            of(0, None),
            of(99, None),
            of(repeat, None),
            of(repeat, Some(32)),
            of(answered, Some(7)),
            repeats_of_anna,
        ] {
            assert!(SearchPlan::parse(&invalid).is_err(), "{invalid:?}");
        }
        assert!(SearchPlan::parse(&of(repeat, Some(7))).is_ok());
    }
}

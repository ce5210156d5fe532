//! Filtering, sorting and pagination of dashboard rows.

use std::cmp::{Ordering, Reverse};

use acd::agent::Agent;
use acd::board::{AgentActivity, Board};
use acd::channel::Channel;
use acd::contact::{Contact, Stage};
use acd::explain::{Exclusions, Rule};
use acd::ids::QueueId;
use acd::scope::Scope;
use acd::time::LogTime;
use i18n::error_text;
use i18n::{CollationKey, fold};
use proto::api::v1 as api;
use proto::api::v1::follow_request::{AgentWindow, ContactWindow, Rows};
use proto::api::v1::{AgentOrder, ContactOrder};
use tonic::Status;

use crate::api::reads::live::agents::AgentFilter;
use crate::api::reads::live::wait_explanation::rule_subject;
use crate::api::reads::service::text_filter::TextFilter;
use crate::api::reads::service::{malformed, page, page_rows, parse_search_text};
use crate::errors;

/// The rows that a client has requested.
#[derive(Default)]
pub(super) enum RowWindow {
    #[default]
    Nothing,
    Agents {
        filter: AgentFilter,
        order: AgentOrder,
        descending: bool,
        range: RowRange,
    },
    /// A queue's waiting contacts that match a text filter and an id substring.
    Contacts {
        queue: QueueId,
        text_filter: TextFilter,
        text: String,
        order: ContactOrder,
        descending: bool,
        range: RowRange,
    },
}

/// The requested range of rows.
#[derive(Clone, Copy)]
pub(super) struct RowRange {
    skip: usize,
    size: usize,
}

/// One page of agents or contacts.
#[derive(Default)]
pub(super) struct Page<'a> {
    pub(super) agents: Vec<&'a Agent>,
    /// Contacts with their queue positions.
    pub(super) contacts: Vec<(u64, &'a Contact)>,
    /// The total number of matching rows.
    pub(super) total: usize,
    /// The number of rows before the page.
    pub(super) skipped: usize,
}

impl RowRange {
    fn parse(skip: u64, size: u32) -> Result<Self, Status> {
        Ok(Self { skip: usize::try_from(skip).unwrap_or(usize::MAX), size: page_rows(size)? })
    }

    /// Sorts `rows` and returns the page, the total row count and the page's offset. A range past
    /// the end yields the last page.
    fn paginate<R>(
        self,
        rows: Vec<R>,
        order: impl Fn(&R, &R) -> Ordering,
    ) -> (Vec<R>, usize, usize) {
        let total = rows.len();
        let end = total.saturating_sub(self.size);
        let skipped = if self.skip < total { self.skip } else { end };
        (page(rows, skipped, self.size, order), total, skipped)
    }
}

impl RowWindow {
    pub(super) fn parse(request: api::FollowRequest) -> Result<Self, Status> {
        match request.rows {
            None => Ok(Self::Nothing),
            Some(Rows::Agents(window)) => {
                let AgentWindow { order, newer_order, descending, skip, size, .. } = window;
                let order = parse_order(if newer_order == 0 { order } else { newer_order })?;
                let (filter, range) = (AgentFilter::of(window)?, RowRange::parse(skip, size)?);
                Ok(Self::Agents { filter, order, descending, range })
            }
            Some(Rows::Contacts(window)) => {
                let ContactWindow {
                    queue,
                    text,
                    skip,
                    size,
                    words: text_filter,
                    order,
                    descending,
                } = window;
                let text_filter = TextFilter::parse(text_filter)?;
                Ok(Self::Contacts {
                    queue: QueueId::new(&queue).map_err(malformed)?,
                    text: if text_filter.is_empty() {
                        parse_search_text(&text)?
                    } else {
                        String::new()
                    },
                    text_filter,
                    order: parse_order(order)?,
                    descending,
                    range: RowRange::parse(skip, size)?,
                })
            }
        }
    }

    /// Returns the waiting contacts whose reasons for waiting must be computed because the text
    /// filter may match them, or `None` if there is no text filter.
    pub(super) fn contacts_to_explain<'a>(
        &'a self,
        board: &'a Board,
    ) -> Option<impl Iterator<Item = &'a Contact>> {
        match self {
            Self::Contacts { queue, text_filter, .. } if !text_filter.is_empty() => {
                Some(waiting_contacts(board, queue))
            }
            _ => None,
        }
    }

    /// Returns the current page of rows within `scope`. Scans all agents or contacts.
    pub(super) fn page<'a>(
        &'a self,
        board: &'a Board,
        scope: &Scope,
        exclusions: &Exclusions,
    ) -> Page<'a> {
        match self {
            Self::Nothing => Page::default(),
            Self::Agents { filter, order, descending, range } => {
                let agents = board.agents().filter(|agent| scope.has_agent(agent));
                let wanted = agents.filter(|agent| filter.matches(board, agent));
                let wanted = wanted
                    .map(|agent| (agent_sort_key(board, scope, *order, agent), agent))
                    .collect();
                let (rows, total, skipped) = range.paginate(wanted, |(a, one), (b, other)| {
                    let compared = if *descending { b.cmp(a) } else { a.cmp(b) };
                    compared.then_with(|| one.id().cmp(other.id()))
                });
                let agents = rows.into_iter().map(|(_, agent)| agent).collect();
                Page { agents, total, skipped, ..Page::default() }
            }
            Self::Contacts { queue, .. } if !scope.has_queue(queue) => Page::default(),
            Self::Contacts { queue, text_filter, text, order, descending, range } => {
                let has_text = |c: &&Contact| fold(c.id.as_str()).contains(text);
                let matches_filter = |c: &&Contact| {
                    text_filter.is_empty() || matches_text(board, c, exclusions, text_filter)
                };
                let all = || waiting_contacts(board, queue);
                let wanted = all().filter(has_text).filter(matches_filter);
                let wanted = wanted
                    .map(|contact| {
                        ((contact_key(board, *order, contact), contact.place()), contact)
                    })
                    .collect();
                let (rows, total, skipped) =
                    range.paginate(
                        wanted,
                        |(a, _), (b, _)| if *descending { b.cmp(a) } else { a.cmp(b) },
                    );
                let is_whole = text.is_empty() && text_filter.is_empty();
                let is_by_place = *order == ContactOrder::Unspecified && !descending;
                let numbers = match is_whole && is_by_place {
                    true => (skipped as u64 + 1..).take(rows.len()).collect(),
                    false => {
                        let places: Vec<_> = rows.iter().map(|((_, place), _)| *place).collect();
                        ranks(all().map(Contact::place), &places)
                    }
                };
                let contacts = rows.into_iter().map(|(_, contact)| contact);
                let contacts = numbers.into_iter().zip(contacts).collect();
                Page { contacts, total, skipped, ..Page::default() }
            }
        }
    }
}

/// Returns the customer contacts waiting in a queue.
fn waiting_contacts<'a>(board: &'a Board, queue: &'a QueueId) -> impl Iterator<Item = &'a Contact> {
    board.customers().filter(move |contact| {
        matches!(contact.stage, Stage::Queued | Stage::Stranded { .. })
            && board.queue(contact.queue).id() == queue
    })
}

/// Returns whether the displayed fields of a waiting contact match `text_filter`.
fn matches_text(
    board: &Board,
    contact: &Contact,
    exclusions: &Exclusions,
    text_filter: &TextFilter,
) -> bool {
    let excluded = exclusions.of(board, contact).unwrap_or_default();
    let rules = || excluded.keys();
    let is_nobody = !excluded.is_empty()
        && rules().all(|rule| matches!(rule, Rule::Offline | Rule::QueueNotServed));
    let texts = [contact.id.as_str(), board.site(contact.site).id().as_str()];
    let texts: Vec<_> = texts.into_iter().chain(rules().map(rule_subject)).collect();
    let kinds = [contact.channel.word(), if is_nobody { "nobody" } else { contact.stage.word() }];
    let kinds: Vec<_> = kinds.into_iter().chain(rules().map(Rule::code)).collect();
    text_filter.matches_row(&texts, &kinds)
}

/// Parses a sort order from its protobuf value.
fn parse_order<O: TryFrom<i32>>(order: i32) -> Result<O, Status> {
    O::try_from(order)
        .map_err(|_| errors::invalid_argument(error_text!("read-sort-order-unsupported", order)))
}

/// Returns the 1-based rank of each of `keys` among `all`.
fn ranks<P: Ord + Copy>(all: impl Iterator<Item = P>, keys: &[P]) -> Vec<u64> {
    let mut sorted = keys.to_vec();
    sorted.sort_unstable();
    // For each position, count the elements of `all` between it and its predecessor.
    let mut between = vec![0; sorted.len() + 1];
    for place in all {
        between[sorted.partition_point(|other| *other <= place)] += 1;
    }
    let mut before = 0;
    let number = |more: &u64| {
        before += more;
        before + 1
    };
    let numbers: Vec<u64> = between[..sorted.len()].iter().map(number).collect();
    keys.iter().map(|place| numbers[sorted.partition_point(|other| other < place)]).collect()
}

/// A row's sort key, precomputed because deriving an agent's activity inspects each of the agent's
/// contacts.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum SortKey<'a> {
    /// All rows compare equal.
    Nothing,
    Text(&'a str),
    Name(CollationKey),
    Activity(AgentActivity, LogTime),
    Time(LogTime),
    Channel(Channel),
    /// A numeric key that sorts in descending order.
    Descending(Reverse<u32>),
}

/// Returns the sort key of a waiting contact. Ties are broken by queue position.
fn contact_key<'a>(board: &'a Board, order: ContactOrder, contact: &'a Contact) -> SortKey<'a> {
    match order {
        ContactOrder::Unspecified => SortKey::Nothing,
        ContactOrder::Id => SortKey::Text(contact.id.as_str()),
        ContactOrder::Channel => SortKey::Channel(contact.channel),
        ContactOrder::Priority => SortKey::Descending(Reverse(contact.priority.get().into())),
        ContactOrder::Arrived => SortKey::Time(contact.arrived),
        ContactOrder::Step => SortKey::Descending(Reverse(contact.step.into())),
        ContactOrder::Site => SortKey::Text(board.site(contact.site).id().as_str()),
    }
}

/// Returns the sort key of an agent as seen within `scope`. Ties are broken by id.
fn agent_sort_key<'a>(
    board: &'a Board,
    scope: &Scope,
    order: AgentOrder,
    agent: &'a Agent,
) -> SortKey<'a> {
    match order {
        AgentOrder::Unspecified => SortKey::Text(agent.id().as_str()),
        AgentOrder::Name => SortKey::Name(CollationKey::new(agent.name().as_str())),
        AgentOrder::Site => SortKey::Text(board.works_at(agent).as_str()),
        AgentOrder::Presence => {
            let (activity, since) = board.activity(agent);
            SortKey::Activity(activity, since)
        }
        AgentOrder::Since => SortKey::Time(board.activity(agent).1),
        AgentOrder::Contacts => SortKey::Descending(Reverse(contact_count(agent))),
        // Counters are visible only to the agent's supervisors.
        AgentOrder::LetRing if !scope.manages(agent) => SortKey::Descending(Reverse(0)),
        AgentOrder::LetRing => SortKey::Descending(Reverse(board.missed_offers(agent))),
        AgentOrder::Queues => {
            let queues = agent.queues().iter().map(|served| served.queue.as_str());
            SortKey::Text(queues.min().unwrap_or_default())
        }
        AgentOrder::Moved => {
            let until = agent.moved.as_deref().map(|moved| moved.until);
            SortKey::Time(until.unwrap_or(LogTime(u64::MAX)))
        }
    }
}

fn contact_count(agent: &Agent) -> u32 {
    agent.load().into_iter().map(u32::from).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offset_past_end_returns_last_page() {
        let take = |skip, size, total: u32| {
            let part = RowRange::parse(skip, size).unwrap();
            part.paginate((0..total).rev().collect(), u32::cmp)
        };
        assert_eq!(take(2, 3, 10), (vec![2, 3, 4], 10, 2));
        assert_eq!(take(8, 3, 10), (vec![8, 9], 10, 8));
        assert_eq!(take(10, 3, 10), (vec![7, 8, 9], 10, 7));
        assert_eq!(take(u64::MAX, 3, 2), (vec![0, 1], 2, 0));
        assert_eq!(take(5, 3, 0), (vec![], 0, 0));
    }

    #[test]
    fn rank_is_relative_to_unfiltered_list() {
        let all = [40, 10, 30, 20, 50];
        assert_eq!(ranks(all.into_iter(), &[20, 50]), [2, 5]);
        assert_eq!(ranks(all.into_iter(), &[50, 10, 30]), [5, 1, 3], "the order does not matter");
        assert_eq!(ranks([10, 20].into_iter(), &[10, 20]), [1, 2]);
    }
}

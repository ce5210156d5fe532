//! The rows that the console requests from the node.

use acd::board::AgentActivity;
use acd::ids::{QueueId, SiteId};
use acd::limits::LABEL_BYTES_MAX;
use cli::status::state_keywords;
use cli::text::labels;
use i18n::{SearchTerm, localise_static, tr};
use proto::api::v1 as api;
use proto::api::v1::follow_request::{AgentWindow, ContactWindow, Rows, Word};
use proto::stored::v1::Channel;

use crate::components::layout;
use crate::components::list::{ListState, MARKED_MAX};
use crate::data::dashboard::Site;
use crate::data::views::View;
use crate::state::columns::{AGENT_COLUMNS, CONTACT_COLUMNS};
use crate::state::model::Model;
use crate::view;

impl Model {
    /// Returns the subscription request for the open view. It covers more rows than fit on screen,
    /// so that scrolling is immediate.
    pub(crate) fn subscription(&self) -> api::FollowRequest {
        let place = self.list_state();
        let height = usize::from(layout::body_height(self.size)).max(1);
        // Align to whole screens, so that the request does not change on every step.
        let skip = ((place.top / height).saturating_sub(1) * height) as u64;
        let size = (height * 4).min(1_000) as u32;
        let (skip, size) =
            if place.mark_all_pending { (0, MARKED_MAX as u32) } else { (skip, size) };
        let rows = match self.view() {
            View::Agents => Some(Rows::Agents(agent_window(&place, skip, size))),
            View::Operations => {
                let moved = AgentWindow { moved: true, size: 1_000, ..AgentWindow::default() };
                Some(Rows::Agents(moved))
            }
            View::Contacts(queue) => {
                let sites = self.dashboard().map_or(&[][..], |dashboard| &dashboard.sites);
                Some(Rows::Contacts(contact_window(queue, &place, sites, skip, size)))
            }
            // Keep the rows of the list behind a text view, so that keys work as soon as it is
            // closed.
            text if text.is_text() => self.last_subscription.rows.clone(),
            _ => None,
        };
        // These views are drawn at most once a second, and urgent changes still arrive immediately.
        let patient = self.is_low_bandwidth && rows.is_none()
            || matches!(self.view(), View::Overview | View::WallDisplay);
        let mut wanted = api::FollowRequest { rows, tag: self.last_subscription.tag, patient };
        // Until new rows arrive, the console may show other rows of the same list, but not rows of
        // a different list.
        if without_row_range(&wanted) != without_row_range(&self.last_subscription) {
            wanted.tag += 1;
        } else if self.frozen && self.fills_screen(&place, height) {
            // Keep the request unchanged, since a new window would be sorted afresh.
            return self.last_subscription.clone();
        }
        wanted
    }

    /// Returns whether all agents in the viewport are loaded.
    fn fills_screen(&self, list_state: &ListState, height: usize) -> bool {
        let Some(dashboard) = self.dashboard().filter(|dashboard| self.has_rows(dashboard)) else {
            return false;
        };
        let needed = list_state.top..(list_state.top + height).min(dashboard.total);
        let loaded = dashboard.skipped..dashboard.skipped + dashboard.agents.len();
        *self.view() == View::Agents && loaded.start <= needed.start && needed.end <= loaded.end
    }
}
const AGENT_ORDERS: [api::AgentOrder; 8] = [
    api::AgentOrder::Name,
    api::AgentOrder::Site,
    api::AgentOrder::Presence,
    api::AgentOrder::Since,
    api::AgentOrder::Contacts,
    api::AgentOrder::LetRing,
    api::AgentOrder::Queues,
    api::AgentOrder::Moved,
];
const CONTACT_ORDERS: [api::ContactOrder; 6] = [
    api::ContactOrder::Id,
    api::ContactOrder::Channel,
    api::ContactOrder::Priority,
    api::ContactOrder::Arrived,
    api::ContactOrder::Step,
    api::ContactOrder::Site,
];

/// Returns the columns that the node sorts by for a view, or `None` if the console sorts locally.
pub(crate) fn node_sorted_columns(view: &View) -> Option<&'static [usize]> {
    match view {
        View::Agents => Some(AGENT_COLUMNS),
        View::Contacts(_) => Some(CONTACT_COLUMNS),
        _ => None,
    }
}

/// Returns the sort order for a column, or `None` for the default order.
fn sort_order_for_column<O: Copy>(column: usize, columns: &[usize], orders: &[O]) -> Option<O> {
    let mut all = columns.iter().zip(orders);
    all.find(|(other, _)| **other == column).map(|(_, order)| *order)
}

/// The values of the `is:` filter that name an agent presence state.
const PRESENCES: [&str; 4] = ["offline", "ready", "not-ready", "unreachable"];

/// The maximum number of filter words that a node accepts.
const WORDS_MAX: usize = 32;

/// Builds a filter term from `text`, together with the states or kinds in `localised_names` whose
/// translations match it.
fn filter_word<'a>(
    text: &str,
    localised_names: impl IntoIterator<Item = (&'a str, String)>,
) -> Word {
    let sought = SearchTerm::new(text);
    let matching =
        localised_names.into_iter().filter(|(_, name)| sought.occurs_in(&i18n::fold(name)));
    Word {
        text: truncate_search(text),
        means: matching.map(|(state, _)| state.to_owned()).collect(),
    }
}

/// Builds the agent request for a filter such as `anna site:lviv queue:billing is:ready`.
fn agent_window(list_state: &ListState, skip: u64, size: u32) -> AgentWindow {
    const NOT_READY: &str = "not-ready";
    let order = sort_order_for_column(list_state.sort_column, AGENT_COLUMNS, &AGENT_ORDERS)
        .unwrap_or_default();
    let is_of_old = order <= api::AgentOrder::Contacts;
    let older_order = if is_of_old { order } else { api::AgentOrder::Presence };
    let mut window = AgentWindow {
        order: older_order.into(),
        newer_order: order.into(),
        descending: list_state.descending,
        skip,
        size,
        ..AgentWindow::default()
    };
    if list_state.filter.is_empty() {
        return window;
    }
    let states = state_keywords();
    let not_ready = states.iter().find(|(state, _)| *state == NOT_READY);
    // Replace "not ready" as a phrase, since "ready" alone is another state.
    let filter = not_ready.map_or_else(
        || list_state.filter.clone(),
        |(state, name)| list_state.filter.replace(name.as_str(), &format!("is:{state}")),
    );
    let mut text = Vec::new();
    for word in filter.split_whitespace() {
        match word.split_once(':') {
            // An invalid value such as `is:busy` is treated as text, and so matches no agent.
            Some(("site" | "city", site)) if SiteId::new(site).is_ok() => {
                window.site = Some(site.into());
            }
            Some(("queue", queue)) if QueueId::new(queue).is_ok() => {
                window.queue = Some(queue.into());
            }
            Some(("is", word))
                if AgentActivity::ALL.iter().any(|activity| activity.word() == word) =>
            {
                window.doing = Some(word.into());
                // Nodes of earlier releases support only this field, and count busy agents as
                // ready.
                window.presence = PRESENCES.contains(&word).then(|| word.into());
            }
            _ => text.push(word),
        }
    }
    let called = || {
        let states = states.iter().filter(|(state, _)| *state != NOT_READY).cloned();
        states.chain([("long", tr!("console-filter-long").to_owned())])
    };
    window.words = text.iter().take(WORDS_MAX).map(|text| filter_word(text, called())).collect();
    window.text = truncate_search(&text.join(" "));
    window
}

/// Builds the request for the contacts waiting in a queue.
fn contact_window(
    queue: &str,
    list_state: &ListState,
    sites: &[Site],
    skip: u64,
    size: u32,
) -> ContactWindow {
    let order = sort_order_for_column(list_state.sort_column, CONTACT_COLUMNS, &CONTACT_ORDERS)
        .unwrap_or_default();
    let kinds = || {
        let all = client::labels::all::<Channel>().map(labels::channel);
        all.map(|kind| (kind, localise_static(kind).to_owned())).chain(view::reasons(sites))
    };
    let words = list_state.filter.split_whitespace().take(WORDS_MAX);
    ContactWindow {
        queue: queue.to_owned(),
        text: truncate_search(&list_state.filter),
        skip,
        size,
        words: words.map(|text| filter_word(text, kinds())).collect(),
        order: order.into(),
        descending: list_state.descending,
    }
}

/// Truncates `text` to the maximum length that a node searches for.
fn truncate_search(text: &str) -> String {
    let mut end = text.len().min(LABEL_BYTES_MAX);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    text[..end].to_owned()
}

/// Returns the list that a request refers to, without its row range.
fn without_row_range(request: &api::FollowRequest) -> Option<Rows> {
    Some(match request.rows.clone()? {
        Rows::Agents(window) => Rows::Agents(AgentWindow { skip: 0, size: 0, ..window }),
        Rows::Contacts(window) => Rows::Contacts(ContactWindow { skip: 0, size: 0, ..window }),
    })
}

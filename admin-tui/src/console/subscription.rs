//! The rows that the console requests from the node.

use acd::board::Doing;
use acd::ids::{QueueId, SiteId};
use acd::limits::LABEL_BYTES_MAX;
use language::{Sought, fixed, tr};
use proto::api::v1 as api;
use proto::api::v1::follow_request::{AgentWindow, ContactWindow, Rows, Word};
use proto::stored::v1::Channel;

use super::list::{MARKED_MAX, Place};
use super::model::Model;
use super::view;
use super::views::{BY_STATE, View};
use crate::cli::{SiteRow, states};
use crate::labels;

impl Model {
    /// The request for the open view. It covers more rows than fit on the screen, so that moving
    /// shows something at once.
    pub(crate) fn subscription(&self) -> api::FollowRequest {
        let place = self.place();
        let height = usize::from(view::body_height(self.size)).max(1);
        // In whole screens, so that not every step changes the request.
        let skip = ((place.top / height).saturating_sub(1) * height) as u64;
        let size = (height * 4).min(1_000) as u32;
        let (skip, size) = if place.marks_all { (0, MARKED_MAX as u32) } else { (skip, size) };
        let rows = match self.view() {
            View::Agents => Some(Rows::Agents(agents(&place, skip, size))),
            View::Wallboard if view::has_agents(self.size) => Some(Rows::Agents(AgentWindow {
                order: api::AgentOrder::Presence.into(),
                size: height.min(1_000) as u32,
                ..AgentWindow::default()
            })),
            View::Operations => {
                let moved = AgentWindow { moved: true, size: 1_000, ..AgentWindow::default() };
                Some(Rows::Agents(moved))
            }
            View::Contacts(queue) => {
                let sites = self.board().map_or(&[][..], |board| &board.sites);
                Some(Rows::Contacts(contacts(queue, &place, sites, skip, size)))
            }
            // The list behind a text is to be there at once: keys act on it as soon as the text is left.
            text if text.is_text() => self.looked_at.rows.clone(),
            _ => None,
        };
        // They are drawn once a second at most, and what is urgent comes at once all the same.
        let patient = matches!(self.view(), View::Wallboard | View::Wall);
        let mut wanted = api::FollowRequest { rows, tag: self.looked_at.tag, patient };
        // Until new rows arrive, the console can show other rows of the same list, but not those of
        // another one.
        if list_of(&wanted) != list_of(&self.looked_at) {
            wanted.tag += 1;
        } else if self.frozen && self.fills_screen(&place, height) {
            // Other rows of the list are sorted anew.
            return self.looked_at.clone();
        }
        wanted
    }

    /// Whether the screen has all agents that fit on it.
    fn fills_screen(&self, place: &Place, height: usize) -> bool {
        let Some(board) = self.board().filter(|board| self.has_rows(board)) else { return false };
        let needed = place.top..(place.top + height).min(board.total);
        let here = board.skipped..board.skipped + board.agents.len();
        *self.view() == View::Agents && here.start <= needed.start && needed.end <= here.end
    }
}

/// Columns by which the node can sort agents, and the order for each.
pub(super) const AGENT_COLUMNS: &[usize] = &[1, 2, BY_STATE, 4, 6, 7, 8, 9];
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
/// The same for waiting contacts.
pub(super) const CONTACT_COLUMNS: &[usize] = &[1, 2, 3, 4, 5, 6];
const CONTACT_ORDERS: [api::ContactOrder; 6] = [
    api::ContactOrder::Id,
    api::ContactOrder::Channel,
    api::ContactOrder::Priority,
    api::ContactOrder::Arrived,
    api::ContactOrder::Step,
    api::ContactOrder::Site,
];

/// Columns by which the node sorts the rows of a view. None: the console sorts them.
pub(crate) fn columns_of_node(view: &View) -> Option<&'static [usize]> {
    match view {
        View::Agents => Some(AGENT_COLUMNS),
        View::Contacts(_) => Some(CONTACT_COLUMNS),
        _ => None,
    }
}

/// The order for a column. None: rows stay as they come.
fn order_of<O: Copy>(column: usize, columns: &[usize], orders: &[O]) -> Option<O> {
    let mut all = columns.iter().zip(orders);
    all.find(|(other, _)| **other == column).map(|(_, order)| *order)
}

/// Values of the filter `is:` that also say whether agents can be offered contacts.
const PRESENCES: [&str; 4] = ["offline", "ready", "not-ready", "unreachable"];

/// The most words that a node takes.
const WORDS_MAX: usize = 32;

/// A word of a filter, with those of these states and kinds that the operator's language calls so.
fn word<'a>(text: &str, called: impl IntoIterator<Item = (&'a str, String)>) -> Word {
    let sought = Sought::new(text);
    let meant = called.into_iter().filter(|(_, name)| sought.is_in(&language::fold(name)));
    Word { text: short(text), means: meant.map(|(state, _)| state.to_owned()).collect() }
}

/// Translates a filter such as `anna site:lviv queue:billing is:ready` for the node.
fn agents(place: &Place, skip: u64, size: u32) -> AgentWindow {
    const NOT_READY: &str = "not-ready";
    let order = order_of(place.order, AGENT_COLUMNS, &AGENT_ORDERS).unwrap_or_default();
    let is_of_old = order <= api::AgentOrder::Contacts;
    let older_order = if is_of_old { order } else { api::AgentOrder::Presence };
    let mut window = AgentWindow {
        order: older_order.into(),
        newer_order: order.into(),
        descending: place.descending,
        skip,
        size,
        ..AgentWindow::default()
    };
    if place.filter.is_empty() {
        return window;
    }
    let states = states();
    let not_ready = states.iter().find(|(state, _)| *state == NOT_READY);
    // Of its two words, one means something else.
    let filter = not_ready.map_or_else(
        || place.filter.clone(),
        |(state, name)| place.filter.replace(name.as_str(), &format!("is:{state}")),
    );
    let mut text = Vec::new();
    for word in filter.split_whitespace() {
        match word.split_once(':') {
            // An invalid value, such as `is:busy`, counts as text, which no agent contains.
            Some(("site" | "city", site)) if SiteId::new(site).is_ok() => {
                window.site = Some(site.into());
            }
            Some(("queue", queue)) if QueueId::new(queue).is_ok() => {
                window.queue = Some(queue.into());
            }
            Some(("is", word)) if Doing::ALL.iter().any(|doing| doing.word() == word) => {
                window.doing = Some(word.into());
                // Nodes of earlier releases take only this, and count agents who have contacts as ready.
                window.presence = PRESENCES.contains(&word).then(|| word.into());
            }
            _ => text.push(word),
        }
    }
    let called = || {
        let states = states.iter().filter(|(state, _)| *state != NOT_READY).cloned();
        states.chain([("long", tr!("long").to_owned())])
    };
    window.words = text.iter().take(WORDS_MAX).map(|text| word(text, called())).collect();
    window.text = short(&text.join(" "));
    window
}

/// The same for contacts that wait in a queue.
fn contacts(queue: &str, place: &Place, sites: &[SiteRow], skip: u64, size: u32) -> ContactWindow {
    let order = order_of(place.order, CONTACT_COLUMNS, &CONTACT_ORDERS).unwrap_or_default();
    let kinds = || {
        let all = client::labels::all::<Channel>().map(labels::channel);
        all.map(|kind| (kind, fixed(kind).to_owned())).chain(view::reasons(sites))
    };
    let words = place.filter.split_whitespace().take(WORDS_MAX);
    ContactWindow {
        queue: queue.to_owned(),
        text: short(&place.filter),
        skip,
        size,
        words: words.map(|text| word(text, kinds())).collect(),
        order: order.into(),
        descending: place.descending,
    }
}

/// The text, cut to the length that a node searches for.
fn short(text: &str) -> String {
    let mut end = text.len().min(LABEL_BYTES_MAX);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    text[..end].to_owned()
}

/// The list that a request is about, without the range of rows.
fn list_of(request: &api::FollowRequest) -> Option<Rows> {
    Some(match request.rows.clone()? {
        Rows::Agents(window) => Rows::Agents(AgentWindow { skip: 0, size: 0, ..window }),
        Rows::Contacts(window) => Rows::Contacts(ContactWindow { skip: 0, size: 0, ..window }),
    })
}

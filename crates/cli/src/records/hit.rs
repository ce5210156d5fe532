//! Search results.

use std::borrow::Cow;

use acd::customer_id::plain;
use acd::features::conversations::CLAIMED_EMAIL_ATTRIBUTE;
use i18n::{SearchTerm, text, tr};
use proto::api::v1 as api;
use serde::Serialize;

use super::record::Attribute;
use crate::output::time;
use crate::status::agent::AgentRow;
use crate::text::labels;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum SearchHitKind {
    #[default]
    Contact,
    Agent,
    Queue,
    Site,
    /// An error or alarm code.
    Code,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SearchHit {
    pub kind: SearchHitKind,
    pub id: String,
    /// The channel, for a contact.
    pub channel: Option<String>,
    /// The arrival time, for a contact.
    pub arrived_ms: Option<u64>,
    /// The name of the customer, agent, queue or site, if known.
    pub name: Option<String>,
    /// The customer's number or other id, if known.
    pub number: Option<String>,
    /// The unverified e-mail address that a chat's visitor left.
    #[serde(skip)]
    pub claimed_email: Option<String>,
    /// The last queue, for a contact.
    pub queue: Option<String>,
    /// The last agent to handle the contact, if any.
    pub agent: Option<String>,
    /// The time waited in the last queue, for a contact. `None` for a live contact that is not
    /// waiting.
    pub waited_ms: Option<u64>,
    /// The talk time excluding hold, for a closed contact.
    pub talk_ms: Option<u64>,
    /// A contact's stage or outcome, an agent's activity, or the state of a queue or site. Empty
    /// for a code.
    pub state: String,
    /// The human-readable form of `state`.
    #[serde(skip)]
    pub state_text: String,
}

impl SearchHit {
    /// Creates a result for a contact, taking the customer's name and number from `attributes`.
    pub fn contact(id: &str, channel: &str, attributes: &[Attribute]) -> Self {
        let value = |name: &str| {
            let found = attributes.iter().find(|attribute| attribute.name == name);
            found.map(|attribute| attribute.value.clone())
        };
        let own = if channel == "outgoing" { "to" } else { "from" };
        let number = value("callback").or_else(|| value(own)).or_else(|| value("customer"));
        Self {
            id: id.to_owned(),
            channel: Some(channel.to_owned()),
            name: value("name"),
            number,
            claimed_email: value(CLAIMED_EMAIL_ATTRIBUTE),
            ..Self::default()
        }
    }

    /// Returns the address or number at which the customer can be reached, or else their id.
    pub fn address(&self) -> Option<&str> {
        self.claimed_email.as_deref().or(self.number.as_deref())
    }

    /// Sets the contact's stage or outcome.
    pub(crate) fn with_state(self, state: &str) -> Self {
        Self { state: state.to_owned(), state_text: text(state).into_owned(), ..self }
    }

    pub fn agent(agent: &AgentRow) -> Self {
        Self {
            kind: SearchHitKind::Agent,
            id: agent.id.clone(),
            name: Some(agent.name.clone()),
            state: agent.doing.clone(),
            state_text: agent.state_text(),
            ..Self::default()
        }
    }

    /// Creates a search result for a queue. Returns `None` if the queue has no configuration.
    pub fn queue(queue: &api::QueueStatus) -> Option<Self> {
        let config = queue.config.as_ref()?;
        let found = Self {
            kind: SearchHitKind::Queue,
            id: config.id.clone(),
            name: Some(config.name.clone()),
            ..Self::default()
        };
        let found = found.with_state(if queue.open { "open" } else { "closed" });
        Some(match queue.opens_ms.or(queue.closed_until_ms).filter(|_| !queue.open) {
            Some(until) => {
                Self { state_text: tr!("queue-closed-until", time = time(until)), ..found }
            }
            None => found,
        })
    }

    pub fn site(site: api::SiteStatus) -> Self {
        let state = labels::site_state(site.state.as_ref());
        let found = Self {
            kind: SearchHitKind::Site,
            id: site.id,
            name: Some(site.name),
            ..Self::default()
        };
        found.with_state(state)
    }

    pub fn code(code: &'static str) -> Self {
        // Show the command that gives the details.
        let state_text = format!("explain {code}");
        Self { kind: SearchHitKind::Code, id: code.to_owned(), state_text, ..Self::default() }
    }

    /// Returns whether every word occurs in the id or name.
    pub(crate) fn matches_all(&self, terms: &[SearchTerm]) -> bool {
        let name = self.name.as_deref().unwrap_or_default();
        let text = i18n::fold(&format!("{} {name}", self.id));
        terms.iter().all(|word| word.occurs_in(&text))
    }

    pub(crate) fn number_ends_with(&self, digits: &str) -> bool {
        self.number.as_ref().is_some_and(|number| plain(number).ends_with(digits))
    }

    /// Returns the human-readable kind. For a contact, this is its channel.
    pub fn kind_text(&self) -> Cow<'_, str> {
        text(match self.kind {
            SearchHitKind::Contact => self.channel.as_deref().unwrap_or("contact"),
            SearchHitKind::Agent => "agent",
            SearchHitKind::Queue => "queue",
            SearchHitKind::Site => "site",
            SearchHitKind::Code => "code",
        })
    }
}

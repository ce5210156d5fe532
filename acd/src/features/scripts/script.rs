//! The definition of an agent script.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::limits::TEXT_BYTES_MAX;
use crate::codec::stored::malformed;
use crate::config::{WebUrl, limit};
use crate::features::ivr::{AttributeName, StepId};
use crate::ids::{CampaignId, ChoiceId, QueueId, is_slug, text_type};
use crate::rejection::Rejection;
use crate::text::Label;

text_type!(
    /// Id of an agent script: a slug.
    ScriptId,
    "script",
    is_slug
);

/// A step's text or an answer: up to 2,000 bytes, with no control characters except line breaks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScriptText(String);

impl ScriptText {
    /// Parses a text, normalising `\r\n` to `\n`.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let text = text.replace("\r\n", "\n");
        limit("bytes per script text", text.len(), TEXT_BYTES_MAX)?;
        if text.chars().any(|c| c.is_control() && c != '\n') {
            return Err(malformed("the script text has control characters".into()));
        }
        Ok(Self(text))
    }

    /// Returns the text as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// A branching conversation guide for agents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Script {
    /// The script's id.
    pub id: ScriptId,
    /// The display name.
    pub name: Label,
    /// The queues whose contacts use the script.
    pub queues: Vec<QueueId>,
    /// The campaigns whose calls use the script instead of their queue's. They need not exist.
    pub campaigns: Vec<CampaignId>,
    /// The steps. The script starts at the first.
    pub steps: Vec<ScriptStep>,
    /// Replies that the agent can look up at any step.
    pub objections: Vec<ScriptObjection>,
}

/// One step of a script: a text to say and, optionally, a field or choices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptStep {
    /// The step's id, which names its answer in exports and webhooks.
    pub id: StepId,
    /// Plain text, in which `{name}` stands for an earlier answer or a contact attribute.
    pub say: ScriptText,
    /// The type of the answer. `None` in a step that has choices or records nothing.
    pub field: Option<ScriptField>,
    /// Whether the field may stay empty.
    pub is_optional: bool,
    /// The contact attribute that prefills the field.
    pub prefill: Option<AttributeName>,
    /// The possible answers of a step without a field.
    pub choices: Vec<ScriptChoice>,
    /// The following step, unless the choice has its own `next` or `end`.
    pub next: Option<StepId>,
    /// Instead of `next`: the disposition with which the script ends.
    pub end: Option<Label>,
    /// Links to a knowledge base.
    pub links: Vec<ScriptLink>,
}

/// The type of a step's answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScriptField {
    /// One line of text.
    Text,
    /// A decimal number, such as `-12.5`.
    Number,
    /// A date as `YYYY-MM-DD`.
    Date,
    /// 3–15 digits, optionally after a `+`.
    Phone,
}

/// A possible answer to a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptChoice {
    /// The choice's id, which is stored as the answer.
    pub id: ChoiceId,
    /// The display name.
    pub name: Label,
    /// The following step.
    pub next: Option<StepId>,
    /// Instead of `next`: the disposition with which the script ends.
    pub end: Option<Label>,
}

/// A link to a knowledge base article.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptLink {
    /// The display name.
    pub name: Label,
    /// The article's address.
    pub url: WebUrl,
}

/// A customer's objection and the reply to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptObjection {
    /// The objection.
    pub name: Label,
    /// The reply, with placeholders as in [`ScriptStep::say`].
    pub say: ScriptText,
}

/// What follows an answer. In a valid script, exactly one field is set.
#[derive(Clone, Copy)]
pub(super) struct Transition<'a> {
    pub next: Option<&'a StepId>,
    pub end: Option<&'a Label>,
}

impl Script {
    pub(super) fn step(&self, id: &StepId) -> Option<&ScriptStep> {
        self.steps.iter().find(|step| step.id == *id)
    }

    /// Returns the id of a queue or campaign that both scripts name, if any.
    pub fn shared_assignment(&self, other: &Self) -> Option<&str> {
        let queue = self.queues.iter().find(|queue| other.queues.contains(queue));
        let campaign = self.campaigns.iter().find(|campaign| other.campaigns.contains(campaign));
        queue.map(QueueId::as_str).or(campaign.map(CampaignId::as_str))
    }
}

impl ScriptStep {
    /// Returns the transition of `choice` if it has one, and otherwise the step's.
    pub(super) fn transition<'a>(&'a self, choice: Option<&'a ScriptChoice>) -> Transition<'a> {
        match choice.filter(|choice| choice.next.is_some() || choice.end.is_some()) {
            Some(choice) => Transition { next: choice.next.as_ref(), end: choice.end.as_ref() },
            None => Transition { next: self.next.as_ref(), end: self.end.as_ref() },
        }
    }

    /// Iterates over the transitions that an answer can take.
    pub(super) fn transitions(&self) -> impl Iterator<Item = Transition<'_>> {
        let choices = self.choices.iter().map(Some).chain(self.choices.is_empty().then_some(None));
        choices.map(|choice| self.transition(choice))
    }
}
